/* The operations of node1's fencer, for the tests of this folder. The test plays the clients, the peers and
 * the clock. Each effect adds a line to a narration. The usual target is node3, the usual timeout 10 s. */
#ifndef TESTS_UNIT_STONITHD_OWNER_H
#define TESTS_UNIT_STONITHD_OWNER_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <cmocka.h>

#include "lib/common/results.h"
#include "lib/common/xml/xml.h"
#include "stonithd/core/fencing_core.h"

#define TEST(name) cmocka_unit_test_setup_teardown(name, owner_begin, owner_end)

/* Devices in an answer to a query. */
#define DEVICE_WITH(id, attributes) "<st_device_id id='" id "' " attributes "/>"
#define DEVICE(id) DEVICE_WITH(id, "")
#define VERIFIED(id) DEVICE_WITH(id, "st_monitor_verified='1'")
#define REQUIRED(id) DEVICE_WITH(id, "st_required='1'")
#define STRIP(id, off, on)                                                                                   \
    "<st_device_id id='" id "'><st_device_action id='off' " off "/><st_device_action id='on' " on            \
    "/></st_device_id>"

/* Lines of the narration. */
#define QUERY(action) "query " action " of node3\n"
#define ASK(node, action, device) "ask " node " to " action " node3 using " device " within 10\n"
#define SUCCEEDED(action) "broadcast " action " of node3: rc=0 status=0\n"
#define AGENT_FAILED(action) "broadcast " action " of node3: rc=1 status=0\n"
#define NO_DEVICE(action) "broadcast " action " of node3: rc=1 status=10\n"
#define TIMED_OUT(action, reason) "broadcast " action " of node3: rc=1 status=2 because " reason "\n"
#define SILENT_PEER "Peer did not return fence result within timeout"
#define MISSING_ANSWER "All nodes failed, or are unable, to fence target"
#define TOTAL_TIMEOUT "Fencing did not complete in the time allowed for all its devices together"

extern struct world {
    fencing_t *fencing;

    /* Set by the test. */
    long long now;
    unsigned peers; /* active fencers, node1 included */
    unsigned uuids; /* the number of the last operation, which answer() and done() are about */
    bool may_turn_on;
    int delay_max_s;   /* of each device, in node1's own table */
    int asked_delay_s; /* in every request of a client */
    unsigned watchdog_s;
    bool behind;         /* the ring's messages wait until catch_up() */
    const char *lost;    /* the node without a fencer */
    bool lost_is_member; /* of the ring */
    bool sbd_is_known, was_left;
    const char *remote; /* the name of a remote node */

    /* The effects so far. */
    xmlNode *broadcast; /* the last result, until it is delivered */
    xmlNode *sent;      /* the last message */
    char receiver[16];  /* of that message */
    unsigned history_changes;
    fencing_op_t *timers[TIMER_COUNT]; /* the operation that armed it last, while it runs */
    unsigned seconds[TIMER_COUNT];
} world;

int owner_begin(void **state);
int owner_end(void **state);
void start_over(void);

/* ---- events ---- */

void level(const char *target, int index, const char *devices);
bool request_as(const char *client, const char *target, const char *action, unsigned timeout,
                unsigned options, unsigned tolerance, fence_result_t *result);
void ask(const char *target, const char *action, unsigned timeout); /* as admin.1 */
void ask_as(const char *client, const char *target, const char *action);
const char *last_id(void);
void answer(const char *from, const char *devices);
/* A request for node3 and the answers of node1 and node2, without their narration. */
void under_way(const char *action, const char *of_node1, const char *of_node2);
void done(const char *from, const char *device, int rc, int status);
void done_because(const char *from, const char *device, int rc, int status, const char *reason);
void succeeds(const char *from, const char *device);
void fails(const char *from, const char *device);
/* A peer's message of that kind, whatever its root is called. Malformed ones are dropped. */
void hear(enum fence_kind kind, const char *from, const xmlNode *xml);
/* A peer's <st_history>. Returns the targets of what only node1 has. */
const char *hear_history(const xmlNode *list);
/* node1 receives its own broadcast. */
void deliver(void);
void catch_up(void);
void ring(enum fencing_timer timer);
/* The query and the result of another node's operation. The result comes from node2. */
void peer_begins(const char *id, const char *owner, const char *target, const char *action);
void peer_ends(const char *id, int rc, int status, const char *attributes);

/* ---- observations ---- */

/* Returns the narration since the last call, with or without the lines about timeouts. */
const char *take_narration(bool with_times);
#define expect(text) assert_string_equal(take_narration(true), text)
#define expect_steps(text) assert_string_equal(take_narration(false), text)
void forget(void);
/* An attribute of the last message, and of each entry of the history; "-" where it is missing. */
const char *sent(const char *attribute);
const char *history(const char *attribute);

#endif
