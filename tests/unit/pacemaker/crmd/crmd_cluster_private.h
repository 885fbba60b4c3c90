/* The state of the virtual cluster, and what its files share. */
#ifndef TEST_CRMD_CLUSTER_PRIVATE_H
#define TEST_CRMD_CLUSTER_PRIVATE_H

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "cib/document/perform.h"
#include "pacemaker/common/log.h"
#include "pacemaker/common/xml/message.h"
#include "pacemaker/common/results.h"
#include "pacemaker/common/xml/xml.h"
#include "tests/unit/pacemaker/crmd/crmd_cluster.h"

struct vnode {
    vcluster_t *vc;
    unsigned id;
    char name[16], uuid[16];
    crmd_t *core;
    peers_t *peers;
    xmlNode *cib;
    bool in_group, ended, leaving;
    bool upstream;
    const char *generation; /* NULL: its messages are left as they are */
    int sync_rc;
    bool in_ring; /* although it has no controller */
    int exit_status, group;
    unsigned lives;
    bool fsa, graph;
    GHashTable *timers;     /* id -> virtual time */
    GHashTable *registered; /* resources of the executor */
    GHashTable *recurring;  /* resource -> user data, call id of its monitor */
    int call_id, fence_call;
    unsigned cib_ms; /* until its CIB gets what the controller writes */
    bool no_executor;
    xmlNode *client_reply;
    uint64_t seq;
};

enum kind {
    K_CPG,
    K_CIB_OP,
    K_CIB_REPLY,
    K_RESULT,
    K_GRAPH,
    K_CONFCHG,
    K_METADATA,
    K_FENCED,
    K_FENCER_UP,
    K_REMOTE,
    K_REMOTE_REPLY
};

struct event {
    enum kind kind;
    long long at; /* virtual ms before which it is not delivered */
    unsigned to, from;
    xmlNode *xml;
    struct crmd_cib_call call;
    char *op, *section, *host, *user;
    int rc;
    /* executor */
    char *rsc, *action, *user_data;
    unsigned interval_ms, cookie;
    GHashTable *params;
};

struct outcome {
    int rc;
    unsigned delay_ms;
};

struct vcluster {
    unsigned n;
    struct vnode nodes[VC_MAX_NODES];
    long long now;
    GQueue *events;
    GString *story;
    char *next_graph;
    bool watchdog;
    bool attrd_is_slow;
    unsigned scheduler_calls, refreshes, votes, transition;
    unsigned scheduler_ms;
    xmlNode *scheduler_input;
    GHashTable *outcomes;   /* "rsc op" -> struct outcome */
    GHashTable *attributes; /* "node name" -> value */
    bool fencing_works, remote_up, configured, lead_newer;
    unsigned fencing_ms; /* so long after the power is off its agent answers */
    lrmd_event_t remote_hello;
    uint64_t seq;
    struct cib_env env;
};

/* ---- crmd_cluster_log.c ---- */
extern struct vnode *vc_speaking; /* whose controller runs now */
void vc_narrate(vcluster_t *vc);  /* NULL: no more */

/* ---- crmd_cluster_effects.c ---- */
extern const struct crmd_ops vc_ops; /* their argument is a struct vnode */
long long vc_wall(void *arg);
bool vc_quorate(void *arg);
void vc_cut_power(vcluster_t *vc, const char *name);

/* ---- crmd_cluster_events.c ---- */
struct event *vc_event_new(vcluster_t *vc, enum kind kind, unsigned to, unsigned from);
void vc_event_free(struct event *event);
void vc_post(vcluster_t *vc, struct event *event);
bool vc_reachable(const struct vnode *a, const struct vnode *b);
void vc_membership_changed(vcluster_t *vc);

#endif
