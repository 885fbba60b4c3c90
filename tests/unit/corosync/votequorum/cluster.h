/*
 * A cluster of votequorum cores for the tests of this folder.
 *
 * Partitions are lists of nodes; messages are delivered in one order to the sender's partition.
 * The narration says, for each node, what it reported to the quorum service and what it logged.
 */
#ifndef TESTS_UNIT_VOTEQUORUM_CLUSTER_H
#define TESTS_UNIT_VOTEQUORUM_CLUSTER_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include <corosync/votequorum.h>

#include "corosync/services/votequorum_core.h"

#define NODES 9
#define UNPUBLISHED UINT32_MAX
#define WINDOW_MS 7000
#define DEVICE_TIMEOUT_MS 10000
#define DEVICE_SYNC_TIMEOUT_MS 30000

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))
#define TEST(name) cmocka_unit_test_teardown(name, cluster_end)

struct node {
    uint32_t id; /* 0: not started */
    struct vq *vq;
    uint32_t partition[NODES];
    size_t partition_size;
    struct totem_ring ring;
    unsigned no_room_for; /* set by the test: which of its next messages is refused, from 1 */

    /* The effects so far. */
    uint32_t timer[2]; /* ms, 0 = off */
    cs_error_t register_answer;
    uint32_t expected_event;
    unsigned nodelist_events;
    unsigned resumptions;
    bool quorate; /* as reported to the quorum service */
    bool quorate_for_trackers;
    uint32_t published[VQ_VALUE_QDEVICE_MASTER_WINS + 1];
    struct vq_wire_nodeinfo said; /* its last message about itself */
};

extern struct node nodes[NODES + 1]; /* by id */
extern struct vq_majority disk[NODES + 1];

/* ---- events ---- */

/* One vote for each of n nodes. */
struct vq_config config_of(uint32_t n);
/* Returns what vq_start() does. */
const char *node_start(uint32_t id, const struct vq_config *config);
void node_crash(uint32_t id);
/* Replaces the cluster with nodes 1 to n, which have empty disks and have not met. */
void cluster_start(uint32_t n, const struct vq_config *config);
int cluster_end(void **state);
/* All running nodes get this configuration. */
void reload(const struct vq_config *config);

/* These nodes, a digit each, form a ring and synchronise. Messages that were under way are lost. */
void form(const char *ids);
/* The same in two steps. */
void sync_begin(const char *ids);
void sync_finish(const char *ids);
/* Those of nodes 1 to n whose bit is set; node 1 has the lowest. Valid until the next call. */
const char *subset(uint32_t n, unsigned bits);

/* Every message to all of its sender's partition. */
void deliver(void);
void deliver_latest_first(void);
/* Only node 1 receives a message of a node about itself. */
void hear(const struct vq_wire_nodeinfo *message);
/* On every node where it runs. */
void timer_ends(enum vq_timer timer);

/* ---- observations ---- */

struct vq_info info_of(uint32_t id, uint32_t about);
uint32_t quorum_of(uint32_t id);
/* flag: one of VOTEQUORUM_INFO_* */
bool shows(uint32_t id, uint32_t flag);

/* Returns the narration since the last call. */
const char *take_narration(void);
#define expect(text) assert_string_equal(take_narration(), text)
/* Returns the messages that were sent since the last call, and are still under way. */
const char *take_sent(void);
#define expect_sent(text) assert_string_equal(take_sent(), text)
/* Fails unless the quorum service, the trackers and a query agree on each node. */
const char *quorate_nodes(void);
#define expect_quorate(ids) assert_string_equal(quorate_nodes(), ids)

#endif
