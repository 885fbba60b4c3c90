/* The CIB manager as a pure state machine: requests of clients, messages of peers and the digest timer in;
 * replies, messages, notifications and writes out (cib.md §3, §7, §8).
 *
 * Modifications are executed by every node when the process group delivers them, so all copies stay equal
 * without a log; the node whose client asked replies to it then. */
#ifndef CIB_CORE_H
#define CIB_CORE_H

#include <stdbool.h>
#include <stdint.h>
#include "cib/document/perform.h"

/* Milliseconds of silence after a change before the primary compares digests. */
#define CIB_DIGEST_DELAY_MS 5000u
/* So long a peer may take for its offer or its copy. */
#define CIB_EXCHANGE_PATIENCE_MS 5000u
/* So long a reply waits for the disks, and so long if the client would rather have a failure than a
 * warning. */
#define CIB_COMMIT_PATIENCE_MS 2000u
#define CIB_STRICT_PATIENCE_MS 10000u

typedef struct cib_core cib_core_t;

enum cib_timer { CIB_TIMER_EXCHANGE, CIB_TIMER_COMMIT, CIB_TIMERS };

/* As votequorum counts them. */
struct cib_votes {
    unsigned own, total;            /* of this node, and of all configured nodes */
    unsigned in_ring;               /* of the nodes in corosync's membership */
    unsigned spare;                 /* how many the partition could lose and keep quorum */
    uint32_t nodelist;              /* hash of the cluster's name, and of the ids and votes of its nodes */
    uint32_t hosts;                 /* hash of their names and addresses */
    bool quorate;
    bool device;                    /* a quorum device has votes, cast or not */
};

enum cib_notify_bit {               /* of cib_change_section */
    CIB_CHANGED_NODES = 1, CIB_CHANGED_ALERTS = 2, CIB_CHANGED_STATUS = 4,
};

struct cib_core_ops {
    /* To a local client, as its response (sync) or as an event. The message stays the core's. */
    void (*reply)(void *arg, const char *client_id, const xmlNode *reply, bool sync);
    /* To the CIB manager of a node, NULL = of all nodes, own included; 0 or negative errno. */
    int (*send)(void *arg, const char *node, const xmlNode *message);
    /* To local subscribers of type. */
    void (*notify)(void *arg, const char *type, const xmlNode *message);
    /* The configuration changed: write it to disk with its stamp, and try again until that works. */
    void (*write)(void *arg);
    /* The copy of node `by` is about to replace cib, and may lack changes of it: keep cib, and warn. */
    void (*keep_replaced)(void *arg, const xmlNode *cib, const char *by);
    /* (Re)start the one digest timer. */
    void (*arm_digest_timer)(void *arg, unsigned ms);
    /* (Re)start that timer, for cib_core_timer(). */
    void (*arm_timer)(void *arg, enum cib_timer timer, unsigned ms);
    /* Ask votequorum now; without an answer *votes stays as it is. */
    void (*votes)(void *arg, struct cib_votes *votes);
    /* A number that no manager has drawn before, not even this one before its disk was restored. */
    uint64_t (*random)(void *arg);
    /* Cluster options may have changed. */
    void (*options_changed)(void *arg);
    /* A peer acknowledged our wish to leave. */
    void (*may_leave)(void *arg);
};

/* own_name: of this node. env is used, not owned. cib becomes the core's; status: 0, or why the configuration
 * cannot be used (every request is then answered with it). */
cib_core_t *cib_core_new(const char *own_name, const struct cib_core_ops *ops, void *arg, struct cib_env *env,
                         xmlNode *cib, int status);
void cib_core_free(cib_core_t *core);

/* Stand-alone: modifications are executed at once, there are no peers. */
void cib_core_set_alone(cib_core_t *core, bool alone);

/* The present tree, owned by the core, valid until the next event. */
const xmlNode *cib_core_cib(const cib_core_t *core);

/* Before cib_core_request(), for a client that is no daemon: the reply to a change waits for the disks. */
void cib_core_ask(xmlNode *request);
/* A request of a local client (cib_clientid, cib_clientname and user already stamped); changed by the call.
 * privileged: the channel may execute privileged operations. */
void cib_core_request(cib_core_t *core, xmlNode *request, bool privileged);
/* Bytes of the document after that request, compressed as messages are, if they are more than limit and more
 * than now; else 0. */
size_t cib_core_size_after(cib_core_t *core, const xmlNode *request, size_t limit);
/* Reply to a request that is not executed, with a reason for people. */
void cib_core_refuse(cib_core_t *core, const xmlNode *request, int rc, const char *why);
/* A message of the process group, own ones included; from: sender's node name or NULL. */
void cib_core_peer_message(cib_core_t *core, const char *from, xmlNode *message);
/* A CIB manager, perhaps this one, has joined or left the process group.
 * node is NULL while its name is not known: without names in corosync.conf, until it has sent something. */
void cib_core_peer_changed(cib_core_t *core, const char *node, bool joined);
/* The stamp, as text for g_free(): kept on disk with the configuration. NULL or malformed text is ignored. */
char *cib_core_stamp(const cib_core_t *core);
void cib_core_set_stamp(cib_core_t *core, const char *text);
/* Around each write of the document and the stamp, as they are at its beginning; one at a time. */
void cib_core_write_begins(cib_core_t *core);
void cib_core_write_ends(cib_core_t *core, bool saved);
/* Just started, and the peers have yet to tell what we missed. */
bool cib_core_awaits_copy(const cib_core_t *core);
void cib_core_digest_timer(cib_core_t *core);
void cib_core_timer(cib_core_t *core, enum cib_timer timer);
/* Since when (seconds since 1970) this node's copy cannot be written to disk, 0 = it can: all nodes learn it
 * from the status section, <cib_unsaved since=""> in our <node_state>. */
void cib_core_tell_unsaved(cib_core_t *core, long long since);
/* Ask the others for leave: may_leave() follows when one answers. 0 or negative errno. */
int cib_core_leave(cib_core_t *core);

#endif
