/* Inside of the controller core: its state, and what all of its files need. What they offer one another is in
 * membership.h, transition.h and executor.h. */
#ifndef PCMK_CRMD_PRIVATE_H
#define PCMK_CRMD_PRIVATE_H

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include "pacemaker/cluster/election.h"
#include "pacemaker/common/log.h"
#include "pacemaker/common/xml/message.h"
#include "pacemaker/common/results.h"
#include "pacemaker/common/score.h"
#include "pacemaker/common/text.h"
#include "pacemaker/common/xml/xml.h"
#include "pacemaker/crmd/core.h"
#include "pacemaker/crmd/fsa.h"

#define INFINITY_TEXT "INFINITY"

/* Limits on what peers and clients can make the core keep. */
#define MAX_QUEUE 100000u               /* queued FSA inputs */
#define MAX_GRAPH_ACTIONS 1000000u      /* actions and inputs of one graph */
#define MAX_SCHEDULER_WAIT_MS (120 * 1000)

/* The input register (§1.8). */
enum crmd_flag {
    F_THE_DC = 1u << 0,
    F_SHUTDOWN = 1u << 1,
    F_STAYDOWN = 1u << 2,
    F_READ_CONFIG = 1u << 3,
    F_CIB_CONNECTED = 1u << 4,
    F_PE_CONNECTED = 1u << 5,
    F_TE_CONNECTED = 1u << 6,
    F_LRM_CONNECTED = 1u << 7,
    F_PE_REQUIRED = 1u << 8,
    F_ST_REQUIRED = 1u << 9,
    F_HAVE_CIB = 1u << 10,
    F_CIB_ASKED = 1u << 11,
    F_MEMBERSHIP = 1u << 12,
    F_PEER_DATA = 1u << 13,
    F_HA_CONNECTED = 1u << 14,
    F_IN_RECOVERY = 1u << 16,
    F_IPC_OPEN = 1u << 17,
    F_ST_CONNECTED = 1u << 18,
};

struct claims;
struct te_action;
struct te_graph;
struct exec_node;
struct watchdog;

typedef void (*core_cib_done_fn)(struct crmd *c, int call_id, int rc, const xmlNode *output, void *data);

struct crmd {
    struct crmd_settings settings;
    peers_t *peers;
    struct crmd_ops ops;
    void *arg;
    bool stopped;                       /* quit was called: nothing more happens */

    /* state machine */
    enum fsa_state state;
    GQueue *queue;                      /* of struct fsa_entry */
    uint64_t actions;                   /* pending set */
    bool stall, in_fsa;
    struct fsa_entry *current;
    unsigned flags;
    unsigned wait_count;                /* attempts to reach the CIB manager or the executor */
    unsigned election_pops;

    /* ourselves and the DC */
    uint32_t id;
    char *name, *uuid;
    char *dc, *dc_version;
    char *dialect;                      /* dc_version of the last DC: it outlasts an election */

    /* CIB calls on their way */
    int next_call;
    GHashTable *calls;                  /* id -> struct cib_pending */
    int last_history_call;              /* the last resource history update, 0 = none outstanding */

    /* membership */
    uint64_t peer_seq;
    bool quorate, ever_quorate;
    GHashTable *with_lineage;           /* DC: names of nodes whose CIB manager keeps a lineage */
    GHashTable *known_nodes;            /* lower-case name -> uuid of the CIB's nodes section */
    GHashTable *gone;                   /* uuids whose process left since the last FSA run */
    bool moves_known;                   /* the last decision was based on live migrations, too */
    bool looked_again;                  /* it was made because probes may have changed what they mean */
    GHashTable *quorate_with;           /* nodes that have been here since there was quorum */
    GHashTable *losses;                 /* node -> long long, epoch seconds, see recovery.c */
    GHashTable *under_way;              /* "RSC" and "NODE\nRSC", see under_way.c */

    /* election and join */
    election_t *election;
    int join_id;
    uint64_t join_seq, join_seq_raised;
    char *best_node;
    xmlNode *best_generation;
    unsigned failed_syncs;              /* DC: in a row */
    GHashTable *generations;            /* DC: node -> what its join request said, see generations.c */
    char *mark_limit;                   /* of the foreign DC whose offer is being answered, or NULL */
    int join_query, join_query_id;      /* outstanding generation query and the offer it answers */
    bool first_join_done;
    bool leaves_after_join;
    bool signal_expected;               /* SIGTERM will say what we know already */
    xmlNode *former_history;            /* see former.c; may be NULL */
    bool hello_under_way;               /* ours has not come back yet */
    GHashTable *announced;              /* names of peers (and ours) that said they have no DC */
    GHashTable *wishes;                 /* names of nodes that want to leave, while nobody takes attributes */
    long long wishes_from;              /* epoch seconds: newer wishes have no earlier time */
    long long pending_due;              /* epoch seconds at which CRMD_TIMER_NODE_PENDING runs out */
    long long controller_left_at;       /* mono_ms: when a peer's controller last left the group */

    /* transition engine */
    char te_uuid[37];
    int next_transition;                /* number of the next one, at least */
    struct te_graph *graph;
    struct claims *claims;              /* claims.h */
    char *sched_ref;                    /* reference of the expected scheduler reply */
    int pe_query;                       /* outstanding CIB query for the scheduler */
    struct {                            /* earlier ones, until the last of them is answered */
        unsigned count;
        int last;
        bool holds_query;               /* the next one is sent then */
    } superseded;
    /* monotonic ms of the first attempt to connect that failed, 0 = none */
    long long sched_missing_since;
    xmlNode *sched_reply;               /* reply waiting for TE_INVOKE */
    char *failed_stop_offset, *failed_start_offset;
    long long recheck_by;
    char *delayed_abort;                /* text, or NULL */
    char *last_unexpected;              /* identity of the last result nobody asked for */
    GHashTable *jobs;                   /* node -> struct node_jobs */
    GHashTable *action_timers;          /* timer id -> struct te_action */
    unsigned next_timer;
    struct timer_slot *timers;

    /* throttle */
    GHashTable *throttle;               /* node -> struct throttle_record */
    int own_mode;
    int job_max;

    /* fencing */
    GHashTable *fence_failures;         /* target -> count */
    GList *fence_cleanup;               /* names */
    GHashTable *fence_calls;            /* call id -> transition key */
    GHashTable *fence_lives;            /* node -> our last request to fence it (fencing.c) */
    struct watchdog *watchdog;          /* watchdog.c */

    /* options */
    GHashTable *options;
    GPtrArray *alerts;                  /* of struct alert, NULL = none */

    /* executors */
    struct exec_node *local;
    long long dc_ahead_s;               /* the DC's clock is ahead of ours; 0: they agree */
    GHashTable *remotes;                /* node -> struct exec_node */
    GPtrArray *late_records;            /* since we told the DC our history, until it is in the CIB */
    char *report_id;                    /* of that history, see lrm_late.c; may be NULL */
    GHashTable *remote_hosts;           /* remote node -> the node that holds its connection */
    bool check_remotes;                 /* their histories, when all our writes are answered */
    GHashTable *metadata;               /* class:provider:type -> struct agent_metadata */
    GHashTable *waiting;                /* cookie -> struct lrm_waiting */
    unsigned next_cookie;
    int remote_call_id;                 /* last call id of a connection resource */
    GHashTable *remote_sessions;        /* proxy session -> struct proxy_session */
};

static inline bool crmd_has(const struct crmd *c, unsigned flag)
{
    return (c->flags & flag) != 0;
}

static inline const char *text_or(const char *text, const char *other)
{
    return text ? text : other;
}

void replace_text(char **slot, const char *text);      /* free and duplicate */
GHashTable *name_table(GDestroyNotify free_value);      /* owned text keys, compared without case */

/* ---- control.c: start, stop, connections; timers.c ---- */
void fsa_timers_set(struct crmd *c, unsigned id, unsigned period_ms);
void fsa_timer_run(struct crmd *c, unsigned id);           /* a running one keeps running */
void fsa_timer_run_for(struct crmd *c, unsigned id, unsigned ms);
void fsa_timer_halt(struct crmd *c, unsigned id);
bool fsa_timer_running(const struct crmd *c, unsigned id);
unsigned fsa_timer_period(const struct crmd *c, unsigned id);
void recheck_timer_run(struct crmd *c);
void join_query_now(struct crmd *c);
void fsa_timers_init(struct crmd *c);
void fsa_timers_clear(struct crmd *c);
unsigned dynamic_timer(struct crmd *c);                /* a fresh id */
void crmd_quit(struct crmd *c, int status);
void crmd_set_flag(struct crmd *c, unsigned flag);
void crmd_clear_flag(struct crmd *c, unsigned flag);
void start_shutdown(struct crmd *c);

typedef void (*fsa_action_fn)(struct crmd *c, const struct fsa_entry *entry);
void act_startup(struct crmd *c, const struct fsa_entry *entry);
void act_cib_start(struct crmd *c, const struct fsa_entry *entry);
void act_cib_stop(struct crmd *c, const struct fsa_entry *entry);
void act_ha_connect(struct crmd *c, const struct fsa_entry *entry);
void act_ha_disconnect(struct crmd *c, const struct fsa_entry *entry);
void act_read_config(struct crmd *c, const struct fsa_entry *entry);
void act_lrm_connect(struct crmd *c, const struct fsa_entry *entry);
void act_lrm_disconnect(struct crmd *c, const struct fsa_entry *entry);
void act_started(struct crmd *c, const struct fsa_entry *entry);
void act_stop(struct crmd *c, const struct fsa_entry *entry);
void act_shutdown(struct crmd *c, const struct fsa_entry *entry);
void act_shutdown_req(struct crmd *c, const struct fsa_entry *entry);
void act_exit_0(struct crmd *c, const struct fsa_entry *entry);
void act_exit_1(struct crmd *c, const struct fsa_entry *entry);
void act_recover(struct crmd *c, const struct fsa_entry *entry);
void act_dc_timer_start(struct crmd *c, const struct fsa_entry *entry);
void act_route(struct crmd *c, const struct fsa_entry *entry);
void act_pe_start(struct crmd *c, const struct fsa_entry *entry);
void act_pe_stop(struct crmd *c, const struct fsa_entry *entry);
void act_pe_invoke(struct crmd *c, const struct fsa_entry *entry);
void act_te_start(struct crmd *c, const struct fsa_entry *entry);
void act_te_stop(struct crmd *c, const struct fsa_entry *entry);
void act_te_invoke(struct crmd *c, const struct fsa_entry *entry);
void act_te_halt(struct crmd *c, const struct fsa_entry *entry);
void act_te_cancel(struct crmd *c, const struct fsa_entry *entry);
void act_election_vote(struct crmd *c, const struct fsa_entry *entry);
void act_election_count(struct crmd *c, const struct fsa_entry *entry);
void act_election_check(struct crmd *c, const struct fsa_entry *entry);
void act_dc_takeover(struct crmd *c, const struct fsa_entry *entry);
void act_dc_release(struct crmd *c, const struct fsa_entry *entry);
void act_dc_released(struct crmd *c, const struct fsa_entry *entry);
void act_join_query(struct crmd *c, const struct fsa_entry *entry);
void act_join_announce(struct crmd *c, const struct fsa_entry *entry);
void act_join_request(struct crmd *c, const struct fsa_entry *entry);
void act_join_result(struct crmd *c, const struct fsa_entry *entry);
void act_join_offer_all(struct crmd *c, const struct fsa_entry *entry);
void act_join_offer_one(struct crmd *c, const struct fsa_entry *entry);
void act_join_process_req(struct crmd *c, const struct fsa_entry *entry);
void act_join_process_ack(struct crmd *c, const struct fsa_entry *entry);
void act_join_finalize(struct crmd *c, const struct fsa_entry *entry);
void act_join_final(struct crmd *c, const struct fsa_entry *entry);

/* ---- cibcalls.c ---- */
/* data is borrowed; done NULL = no reply wanted. free_data frees data_arg (after done, or when dropped). */
int core_cib_call(struct crmd *c, const char *op, const char *section, const xmlNode *data, int options,
             core_cib_done_fn done, void *data_arg, void (*free_arg)(void *));
int core_cib_call_full(struct crmd *c, struct crmd_cib_call *call, core_cib_done_fn done, void *arg,
                  void (*free_arg)(void *));
void core_cib_forget(struct crmd *c, int call_id);
unsigned core_cib_outstanding(const struct crmd *c);        /* calls whose callback did not end yet */
void cib_calls_clear(struct crmd *c);
/* Logs and raises I_ERROR when rc < 0. */
void cib_check_error(struct crmd *c, int call_id, int rc, const xmlNode *output, void *what);
/* Format of the path to a node's state. It begins at the root: a search would go through all histories. */
#define STATE_PATH "/cib/status/node_state[@uname='%s']"
enum state_section { STATE_LRM, STATE_LRM_UNLOCKED, STATE_ATTRS, STATE_ALL, STATE_ALL_UNLOCKED };
void erase_node_state(struct crmd *c, const char *node, enum state_section what, int extra_options);
/* Set one nvpair in crm_config's cib-bootstrap-options (or where a pair of that name is). */
void cib_set_option(struct crmd *c, const char *name, const char *value, const char *user);
/* Soon, unless it shows that quorum is lost: a node that is cut off believes in it for seconds. */
void cib_when_quorate(struct crmd *c, void (*then)(struct crmd *c));

/* ---- messages.c ---- */
void send_to_peer(struct crmd *c, const char *node, const xmlNode *msg);   /* type from crm_sys_to */
void send_crmd(struct crmd *c, const char *node, const char *task, const char *sys_to, const char *sys_from);
bool relay_message(struct crmd *c, xmlNode *msg, bool local);
void handle_message(struct crmd *c, xmlNode *msg, enum fsa_cause cause);
void send_noop(struct crmd *c);
void send_shutdown_req(struct crmd *c);
void update_attr_shutdown(struct crmd *c, const char *node);
void repeat_wishes(struct crmd *c);                    /* the attribute manager is back */

/* ---- options.c ---- */
void options_read(struct crmd *c);
void options_apply(struct crmd *c, const xmlNode *result);
const char *option_text(struct crmd *c, const char *name);
bool option_is_set(struct crmd *c, const char *name); /* under any of its names */
unsigned option_ms(struct crmd *c, const char *name);
bool option_true(struct crmd *c, const char *name);

/* ---- alerts.c ---- */
void alerts_read(struct crmd *c, const xmlNode *alerts);
void alerts_clear(struct crmd *c);
void alert_node(struct crmd *c, const peer_t *peer);
void alert_resource(struct crmd *c, const char *node, const lrmd_event_t *event);
void alert_fencing(struct crmd *c, const struct crmd_fence_event *event);

#endif
