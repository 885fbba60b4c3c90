/* The state of the transition engine, its graphs, and what only the files of this sub-folder call. */
#ifndef PCMK_CRMD_TRANSITION_PRIVATE_H
#define PCMK_CRMD_TRANSITION_PRIVATE_H

#ifdef PCMK_CRMD_ONE_PART
#error "A file sees the private header of its own part only"
#endif
#define PCMK_CRMD_ONE_PART

#include "pacemaker/crmd/executor/executor.h"
#include "pacemaker/crmd/membership/membership.h"
#include "pacemaker/crmd/remote/remote.h"
#include "pacemaker/crmd/transition/transition.h"
#include "pacemaker/crmd/watchdog/watchdog.h"

#define INFINITY_TEXT "INFINITY"
#define MAX_GRAPH_ACTIONS 1000000u /* actions and inputs of one graph */

enum te_type { TE_PSEUDO, TE_RSC, TE_CRM };

struct te_synapse;

struct te_action {
    int id;
    enum te_type type;
    enum pcmk_task task;
    xmlNode *xml; /* within graph->xml */
    struct te_synapse *synapse;
    unsigned timeout_ms; /* CRM_meta_timeout + CRM_meta_start_delay */
    unsigned interval_ms;
    unsigned timer; /* running timer's id, 0 = none */
    bool executed, confirmed, failed, counted;
    bool listens_again; /* of a connection's stop: the node's executor is back */
    bool is_overdue;    /* a claim's probe that may be queued, and whose usual time is over */
    uint32_t closer;    /* of a fencing: the node that has yet to close the target's connection; 0 = none */
};

enum synapse_state { SYNAPSE_WAITING, SYNAPSE_READY, SYNAPSE_UNDER_WAY, SYNAPSE_CONFIRMED, SYNAPSE_FAILED };

struct te_synapse {
    int id;
    int priority;        /* with which it fires: see highest_priority_for() */
    int stated_priority; /* in the graph; a failure skips all synapses up to this one */
    bool executed, confirmed, failed;
    const char *held_by; /* it is skipped for an earlier DC's operation of this resource; or NULL */
    GPtrArray *actions;  /* of struct te_action, owned */
    GPtrArray *inputs;   /* of struct te_action, owned */
    unsigned number;     /* its place in the graph, from 1 */
    unsigned open_inputs;
    enum synapse_state state; /* follows the flags: see graph_sort_in() */
    GTree *lane;              /* the one of graph->lanes that has it while it is ready */
};

struct te_graph {
    int id;
    xmlNode *xml; /* own copy; the actions point into it */
    char *source; /* file the scheduler saved its input in */
    bool complete;
    int abort_priority;
    long long connects_until; /* monotonic ms until which connections are made in spite of the abort */
    enum completion completion;
    char *reason;
    bool holds_back;      /* an action of this pass waits for its claim, or for the attribute manager */
    bool gave_up;         /* a fencing has failed, and is not tried again at once */
    unsigned kept_places; /* for the actions of this pass that wait for their claim */
    unsigned network_delay_ms, stonith_timeout_ms;
    int batch_limit, migration_limit;
    unsigned completed, pending, fired, skipped, incomplete;
    GPtrArray *synapses; /* of struct te_synapse, owned */
    unsigned in_state[SYNAPSE_FAILED + 1];
    GTree *ready;      /* synapses by number */
    GHashTable *lanes; /* the same again, in one tree for each jobs_lane() */
    /* These have a GPtrArray of struct te_action for each key, in the order of the graph. */
    GHashTable *by_id, *inputs_by_id, *by_resource, *by_key;
};

struct transition {
    char uuid[37];
    int next_transition; /* number of the next one, at least */
    struct te_graph *graph;
    struct claims *claims;      /* claims.h */
    GHashTable *action_timers;  /* timer id -> struct te_action */
    GHashTable *guest_machines; /* resources of the last input that are guest nodes; a bundle has none */
    char *failed_stop_offset, *failed_start_offset;
    char *delayed_abort;   /* text, or NULL */
    char *last_unexpected; /* identity of the last result nobody asked for */

    /* the scheduler */
    int pe_query; /* outstanding CIB query for it */
    struct {      /* earlier ones, until the last of them is answered */
        unsigned count;
        int last;
        bool holds_query; /* the next one is sent then */
    } superseded;
    char *sched_ref;               /* reference of the expected reply */
    xmlNode *sched_reply;          /* reply waiting for TE_INVOKE */
    long long remote_report_due;   /* monotonic ms; see pe_await_remote_report() */
    long long sched_missing_since; /* monotonic ms of the first attempt to connect that failed, 0 = none */
    long long recheck_by;
    long long retries_since;  /* monotonic ms since which each transition has given a fencing up; 0 = not */
    bool moves_known;         /* the last decision was based on live migrations, too */
    bool looked_after_probes; /* it, or one just before it, was made because of probes; see look_again() */
    bool looked_after_marked; /* or because of an action that the scheduler had marked */

    /* job limits */
    GHashTable *jobs;     /* node -> struct node_jobs */
    GHashTable *throttle; /* node -> struct throttle_record */
    int own_mode;
    int job_max;

    /* fencing and lost nodes */
    GHashTable *fence_failures; /* target -> count */
    GList *fence_cleanup;       /* names */
    GHashTable *fence_calls;    /* call id -> transition key */
    GHashTable *fence_lives;    /* node -> the last request to fence it (fencing.c) */
    GHashTable *losses;         /* node -> struct loss of outage_time.c */
};

enum pass_result { PASS_ACTIVE, PASS_PENDING, PASS_COMPLETE, PASS_TERMINATED };

/* ---- graph ---- */
struct te_graph *graph_parse(const xmlNode *xml, const char *source); /* NULL on nonsense */
struct te_graph *graph_blank(void);
void graph_free(struct te_graph *graph);
/* What a pass may do; initiate returns false when the action could not be started. */
struct graph_fns {
    bool (*allowed)(struct crmd *c, struct te_graph *graph, struct te_action *action);
    bool (*initiate)(struct crmd *c, struct te_graph *graph, struct te_action *action);
};
enum pass_result graph_pass(struct crmd *c, struct te_graph *graph, int batch_limit,
                            const struct graph_fns *fns);
void graph_update(struct te_graph *graph, const struct te_action *action);
/* Call when the synapse is new, or one of its flags has changed; graph_update() does so for the action's. */
void graph_sort_in(struct te_graph *graph, struct te_synapse *synapse);
GTree *synapse_tree_new(void);
void graph_log_summary(const struct te_graph *graph, enum pass_result result);
/* The closing line of a graph that is given up before it is complete. */
void graph_log_given_up(struct te_graph *graph);
const char *te_meta(const struct te_action *action, const char *name); /* attribute of <attributes> */
const char *te_task_text(const struct te_action *action);              /* for messages; may be NULL */
const char *te_key(const struct te_action *action);
const char *te_node(const struct te_action *action);
const char *te_node_uuid(const struct te_action *action);
const char *te_router(struct crmd *c, const struct te_action *action);
/* First action in document order that matches. */
typedef bool (*te_match_fn)(struct te_action *action, const void *arg);
struct te_action *graph_find(struct te_graph *graph, te_match_fn match, const void *arg);
/* The same without a walk through the graph, among the actions with that id, resource or operation_key. */
struct te_action *graph_action(struct te_graph *graph, int id);
struct te_action *graph_find_of(struct te_graph *graph, const char *rsc, te_match_fn match, const void *arg);
struct te_action *graph_find_key(struct te_graph *graph, const char *key, te_match_fn match, const void *arg);
struct te_action *actions_find(const GPtrArray *actions, te_match_fn match, const void *arg); /* NULL: none */
void graph_foreach(struct te_graph *graph, void (*fn)(struct te_action *action, void *arg), void *arg);

/* ---- te ---- */
bool te_is_awaited(const struct te_action *action); /* sent, and without a result */
bool te_is_remote_connection(const struct te_action *action);
char *te_transition_key(const struct crmd *c, const struct te_graph *graph, const struct te_action *action);
void te_start_timer(struct crmd *c, const struct te_graph *graph, struct te_action *action);
void te_stop_timer(struct crmd *c, struct te_action *action);
bool te_initiate(struct crmd *c, struct te_graph *graph, struct te_action *action);
bool te_allowed(struct crmd *c, struct te_graph *graph, struct te_action *action);
void te_process_result(struct crmd *c, const xmlNode *op, const char *node);
bool te_confirm_cancel(struct crmd *c, const char *key, const char *uuid);
const char *name_of_uuid(struct crmd *c, const char *uuid);
/* Asks for another decision when the transition has ended, without skipping any of its actions. */
void te_schedule_again(struct crmd *c, const char *text);
void te_graph_complete(struct crmd *c);
void te_drop_graph(struct crmd *c);
bool te_state_idle(const struct crmd *c); /* states in which nothing is executed */
void pe_query_forget(struct crmd *c);
void pe_await_remote_report(struct crmd *c);

/* ---- te_number.c ---- */
void te_number_read(struct crmd *c, const xmlNode *cib);       /* go on after what the histories show */
void te_number_pass(struct crmd *c, int transition, bool own); /* and after that one */
void te_number_graph(struct crmd *c, struct te_graph *graph);

/* ---- throttle.c ---- */
int throttle_batch_limit(struct crmd *c, int limit);
int throttle_job_limit(struct crmd *c, const char *node);
void jobs_add(struct crmd *c, const struct te_action *action, int delta);
void jobs_reset(struct crmd *c);
bool jobs_allowed(struct crmd *c, const struct te_graph *graph, const struct te_action *action);
/* An action that waits for its claim keeps its place under the limits until the next pass. */
bool jobs_have_place(struct crmd *c, const struct te_graph *graph, const struct te_action *action);
void jobs_keep_place(struct crmd *c, struct te_graph *graph, const struct te_action *action);
void jobs_free_places(struct crmd *c, struct te_graph *graph);
/* A text that is equal for actions of which jobs_allowed() always says the same; the caller frees it. */
char *jobs_lane(const struct te_action *action);

/* ---- fencing.c ---- */
bool fence_must_pause(const struct crmd *c, const struct te_action *action);
bool fence_execute(struct crmd *c, struct te_graph *graph, struct te_action *action);
void fence_connection_closed(struct crmd *c, const xmlNode *answer); /* to a ping of fence_execute() */
void fence_update_node(struct crmd *c, const char *target, const char *uuid);
bool fence_is_awaited(struct crmd *c); /* the running transition has requested one that has no result yet */

/* ---- pe_input.c, under_way.c ---- */
void pe_input_prepare(struct crmd *c, xmlNode *cib);
void under_way_mark(struct crmd *c, xmlNode *cib);
bool state_can_report(const xmlNode *state); /* that node may yet record a result */

#endif
