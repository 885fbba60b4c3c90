/* The scheduler's data model and entry points: from a CIB to a model of the cluster, and from there to a
 * transition graph. A pure library: no I/O, no clock ("now" is given), no global state; several working sets
 * may exist side by side. Its rules: scheduler input, and decisions (doc/protocol).
 *
 * Ownership: everything hangs off a pe_sched and lives in its arena until pe_free(). The CIB tree is the
 * caller's, is not modified and must outlive the working set, since strings point into it. Lists are arrays;
 * those its rules build by prepending are stored oldest first and walked backwards. */
#ifndef PENGINE_H
#define PENGINE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <time.h>
#include <libxml/tree.h>

#include "lib/common/iso8601.h"
#include "lib/common/config/rules.h"
#include "lib/common/score.h"
#include "lib/common/task.h"
#include "pengine/notes.h"

typedef struct pe_sched pe_sched;
typedef struct pe_node pe_node;
typedef struct pe_rsc pe_rsc;
typedef struct pe_action pe_action;
typedef struct pe_ordering pe_ordering;
typedef struct pe_colocation pe_colocation;
typedef struct pe_location pe_location;
typedef struct pe_ticket pe_ticket;
struct history_entry;

/* ---- small containers ---- */

/* Name/value pairs in order of insertion; few entries scan, many are hashed. */
struct pe_table {
    struct pe_pair {
        const char *name, *value;
    } *pairs;
    uint32_t n, cap;
    uint32_t *index;                /* open addressing over pairs, NULL while small */
    uint32_t index_size;
};
const char *pe_table_get(const struct pe_table *t, const char *name);

struct pe_node_vec {
    pe_node **v;
    uint32_t n, cap;
};
struct pe_rsc_vec {
    pe_rsc **v;
    uint32_t n, cap;
};
struct pe_action_vec {
    pe_action **v;
    uint32_t n, cap;
};
struct pe_colocation_vec {
    pe_colocation **v;
    uint32_t n, cap;
};
struct pe_location_vec {
    pe_location **v;
    uint32_t n, cap;
};

/* ---- nodes ---- */

enum pe_node_type { PE_MEMBER, PE_REMOTE, PE_PING };
enum pe_discover { DISCOVER_ALWAYS, DISCOVER_NEVER, DISCOVER_EXCLUSIVE };

struct pe_node {
    const char *id, *name;
    uint32_t index;                 /* position in node tables: order of creation */
    enum pe_node_type type;
    int score;                      /* of the node object: what new table entries start with */
    bool fixed;
    enum pe_discover discover;
    bool online, standby, standby_onfail, pending, unclean, unseen, shutdown, expected_up, is_dc, maintenance;
    bool never_quorate;             /* came to this part of the cluster when it had no quorum */
    bool lacks_changes;             /* of the configuration, which are not on a majority of the disks */
    bool in_use;                    /* remote: was connected, and not given up in order since */
    bool use_unknown;               /* ... or nobody knows: the cluster has started anew */
    bool asked;                     /* whether it can be fenced is being found out */
    bool fenced_for_claims;         /* it is unclean for no other reason */
    bool discovery_enabled, reset_needed, unpacked;
    int was_fenced, remote_maintenance;
    pe_rsc *conn;                   /* connection resource of a remote or guest node */
    struct pe_rsc_vec running;      /* in order of detection */
    struct pe_rsc_vec assigned;
    int n_assigned;
    int64_t priority;               /* the plain sum of its resources' priorities */
    int weight;                     /* internal: while nodes are sorted */
    struct pe_table attrs, utilization;
    struct {
        struct pe_pair *v;
        uint32_t n, cap;
    } failures;                     /* internal: the fail counts among attrs, by resource */
    bool failures_parsed;
    void *digests;                  /* internal: digest cache */
    xmlNode *state;                 /* node_state, may be NULL */
};

/* What a resource thinks of one node. */
struct pe_entry {
    int score;
    int count;
    uint32_t seq;                   /* order of insertion into the table */
    bool present, fixed;
    uint8_t discover;
};
struct pe_node_table {
    struct pe_entry *e;             /* indexed by node->index */
    uint32_t n, next_seq;
    struct pe_notes notes;          /* how the scores came about; taken back with them */
};

/* ---- resources ---- */

enum pe_variant { PE_PRIMITIVE, PE_GROUP, PE_CLONE, PE_BUNDLE };
enum pe_on_fail {                   /* in order of severity */
    ONFAIL_IGNORE,
    ONFAIL_DEMOTE,
    ONFAIL_RECOVER,
    ONFAIL_RESET_REMOTE,
    ONFAIL_RESTART_CONTAINER,
    ONFAIL_MIGRATE,
    ONFAIL_BLOCK,
    ONFAIL_STOP,
    ONFAIL_STANDBY,
    ONFAIL_FENCE,
};
enum pe_multiple { MULTIPLE_STOP_START, MULTIPLE_STOP_ONLY, MULTIPLE_BLOCK, MULTIPLE_STOP_UNEXPECTED };

/* One configured operation. */
struct pe_op {
    xmlNode *xml;
    const char *id, *name;
    enum pcmk_task task;
    const char *role_text;
    uint32_t interval;              /* ms */
    bool enabled;
};

/* Actions of one key. */
struct pe_keyset {
    const char *key;
    /* What the key names last: stop for ID_stop_0 and for ID_pre_notify_stop_0. TASK_OTHER if it recurs. */
    enum pcmk_task subject;
    struct pe_action_vec actions;   /* oldest first */
};

struct pe_group_data {
    bool ordered, colocated;
};

/* The instances that may be promoted on nodes that are away (own/holds.c). */
struct pe_doubted_roles {
    const struct pe_doubt *first;   /* NULL: there are none */
    int count;
    bool are_too_many;              /* with the promoted instances, they exceed promoted-max */
};

struct pe_clone_data {
    int max, node_max, promoted_max, promoted_node_max;
    bool ordered;
    int next_number;                /* number of the next instance */
    xmlNode *child_xml;
    bool scores_added;              /* promotion scores merged into placement */
    bool roles_sorted;
    int n_promoted;
    struct pe_doubted_roles doubted;
    bool sorted_by_number;
    struct pe_notify_pseudo *notify_start, *notify_stop, *notify_promote, *notify_demote;
};

struct pe_mount {
    const char *source, *target, *options;
    bool per_replica;
};
struct pe_port {
    const char *source, *target;
};
struct pe_replica {
    int offset;
    pe_rsc *ip, *container, *remote, *child;
    const char *ipaddr;
    pe_node *node;                  /* the bundle node */
};
struct pe_bundle_data {
    const char *agent;              /* docker, rkt, podman */
    int promoted_max, n_replicas, per_host;
    const char *image, *run_command, *options, *network, *ip_start, *netmask, *interface, *control_port;
    bool add_host;
    const char *host_entries, *attribute_target;
    struct pe_mount *mounts;
    struct pe_port *ports;
    uint32_t n_mounts, n_ports;
    pe_rsc *child;                  /* the inner clone */
    struct pe_replica *replicas;
    uint32_t n;
};

struct pe_rsc {
    const char *id, *hname;         /* hname: name in the history when different, or NULL */
    const char *class, *provider, *type;
    xmlNode *xml;                   /* configuration element with any template expanded */
    int clone_number;               /* -1 when not a clone instance */
    uint32_t serial;                /* order of creation */
    pe_rsc *parent;
    enum pe_variant variant;
    int priority, stickiness, sort_index;
    int64_t failure_timeout;        /* seconds */
    int threshold;                  /* migration-threshold */
    uint32_t reconnect_ms;
    const char *pending_task;
    pe_node *pending_node;
    pe_node *arrives_on, *arrives_from;     /* of a migrate_to that has no result yet */
    enum pe_multiple multiple;
    bool restart_type_restart;

    bool orphan;                    /* in the history, not in the configuration */
    bool managed, maint;            /* is-managed; in maintenance: not monitored either */
    bool blocked;                   /* on-fail=block: nothing is done any more */
    bool filler_orphan;             /* orphan that ran in a container */
    bool notify, unique, promotable;    /* of the clone around it, or its own */
    bool fencedev;                  /* a fence device */
    bool provisional, assigning;    /* no node chosen yet; being chosen */
    bool merging;                   /* its colocations are being followed: ends loops */
    bool restarting;                /* stop and start are being created */
    bool failed, stop_wanted;       /* its state is bad; only a stop mends it */
    bool supposed;                  /* to be active, since a probe failed: nobody has seen it run */
    bool start_pending;             /* a start has no result yet */
    bool stop_under_way;            /* an earlier DC has requested it */
    bool demote_under_way;          /* likewise */
    bool stop_unexpected;           /* active on several nodes: stop it where it should not be */
    bool reload;                    /* changed parameters take effect without a restart */
    bool nested_ok;                 /* connection into a bundle: may run on a remote node itself */
    bool critical;                  /* default of "influence" in its colocations */
    bool migratable, fail_ignored;  /* allow-migrate; on-fail=ignore took effect */
    bool is_container;              /* others run inside it */
    bool req_quorum, req_fencing, req_unfencing;
    bool is_conn;                   /* ocf:pacemaker:remote: the connection to a node */
    bool exclusive;                 /* resource-discovery=exclusive: only where constraints say so */

    struct pe_colocation_vec this_with, with_this;  /* those that name it; see pe_colocations() */
    struct pe_location_vec locations;
    struct pe_ticket_constraint **tickets;
    uint32_t n_tickets;

    struct pe_action_vec actions;   /* oldest first */
    struct pe_keyset *fixed[TASK_COUNT];    /* keys ID_TASK_0 */
    struct pe_keyset **keys;        /* other keys */
    uint32_t n_keys, cap_keys;

    const struct pe_doubt *waits_for;       /* it gets no other node than its own for that reason; or NULL */
    pe_node *held_on;               /* where it stays meanwhile, and is not restarted; or NULL */
    bool keeps_role;                /* of a promoted instance: no switchover takes its role meanwhile */
    bool defers_restart;            /* it goes on running with an earlier definition meanwhile */
    bool has_deferred_change;       /* a move, restart or switchover would be due without the wait */

    pe_node *assigned;
    int assigned_score;             /* of the chosen entry */
    pe_node *partial_source, *partial_target;
    struct pe_node_vec running;     /* may hold duplicates for collective resources */
    struct pe_node_vec sound_on;    /* of those, where its own history shows it active and well */
    struct pe_node_table known;     /* nodes where the state is known */
    struct pe_node_table allowed;
    struct pe_notes promotion;      /* of an instance: how its priority for promotion came about */
    enum pe_upset upset;
    enum pcmk_role role, next;
    struct pe_table meta;
    struct pe_table utilization;
    struct pe_params *params;       /* internal: parameters per node */
    int8_t params_have_rules;       /* internal: 0 not known, 1 no, 2 yes */
    struct pe_ops *ops;
    struct pe_rsc_vec children;
    struct pe_node_vec dangling;
    pe_rsc *container;
    struct pe_rsc_vec fillers;
    pe_node *lock_node;
    int64_t lock_time;

    struct pe_group_data *group;
    struct pe_clone_data *clone;
    struct pe_bundle_data *bundle;
};

/* ---- actions and links ---- */

/* doc/design/scheduler.md has what they do to each other */
enum pe_action_flag {
    AF_PSEUDO = 1 << 0,         /* nothing is executed: a point that others wait for */
    AF_RUNNABLE = 1 << 1,       /* can be executed now */
    AF_OPTIONAL = 1 << 2,       /* need not happen: what would be done has been done */
    AF_PRINT = 1 << 3,          /* in the graph although optional, because something beside it is required */
    AF_MIG = 1 << 4,            /* can happen as part of a live migration */
    AF_IMPLIED = 1 << 5,        /* a stop that fencing its node brings about */
    AF_IN_GRAPH = 1 << 6,
    AF_DANGLE = 1 << 7,         /* stop of what a broken migration may have left on its source */
    AF_ANY_OF = 1 << 8,         /* enough when some of those before it can run (clone-min, require-all) */
    AF_RESCHEDULE = 1 << 9,     /* recurring operation whose parameters changed */
    AF_TRACK = 1 << 10,         /* seen by the search at hand */
    AF_STUCK = 1 << 11,         /* set by the diagnosis: in the graph, but waits for what is not */
    AF_ON_DC = 1 << 12,         /* executed by the DC, for a node that may be offline */
};
enum pe_needs { NEEDS_NOTHING, NEEDS_QUORUM, NEEDS_FENCING };

/* Of a link from an action "first" to an action "then" */
enum pe_link_flag {
    LF_NONE = 0,                    /* switched off */
    LF_SEQ = 1 << 0,                /* order only */
    LF_PULL_THEN = 1 << 1,          /* first is required: then is, too */
    LF_PULL_FIRST = 1 << 2,         /* then is required: first is, too */
    LF_PULL_FIRST_PROM = 1 << 3,    /* the same, if then's resource is promoted */
    LF_PULL_FIRST_MIG = 1 << 4,     /* first needs then to be runnable and part of a migration */
    LF_RUN_LEFT = 1 << 5,           /* then can run only if first can */
    LF_PSEUDO_LEFT = 1 << 6,        /* then may be pseudo only if first can run */
    LF_PULL_THEN_NODE = 1 << 7,     /* LF_PULL_THEN on first's node alone (unfencing) */
    LF_PROBE = 1 << 8,              /* as LF_RUN_LEFT; off when first cannot run, but its resource does */
    LF_RESTART = 1 << 9,            /* stop and start of one resource: none without the other */
    LF_SERIAL = 1 << 10,            /* kind=Serialize: not at the same time */
    LF_SAME_NODE = 1 << 11,         /* off unless both are on one node */
    LF_SHOW_FIRST = 1 << 12,        /* then is required: first enters the graph (AF_PRINT) */
    LF_SHOW_THEN = 1 << 13,         /* first is required: then enters the graph */
    LF_ASYM = 1 << 14,              /* mandatory order with symmetrical=false */
    LF_LOAD = 1 << 15,              /* first frees capacity that then needs */
    LF_ANY_OF = 1 << 16,            /* first is one of those that then (AF_ANY_OF) counts */
    LF_ANTI = 1 << 17,              /* from a mandatory anti-colocation: counts on one node only */
    LF_KEEP = 1 << 18,              /* the cluster's own, kept between a guest node and its container */
    LF_CANCELS = 1 << 19,           /* then is required: first becomes optional */
    LF_NOMIG_FIRST = 1 << 20,       /* off if first is part of a migration */
};

struct pe_link {
    pe_action *action;              /* the other side */
    uint32_t flags;
    bool accepted;                  /* a trigger in the graph */
};
struct pe_link_vec {
    struct pe_link *v;              /* oldest first */
    uint32_t n, cap;
};

struct pe_action {
    int id;                         /* from 1; 0 for actions that are not saved */
    uint32_t serial;
    uint32_t visited;               /* internal: walk that saw it last */
    bool worthwhile;                /* internal: a walk that comes here may find something */
    const char *key;
    enum pcmk_task task;
    enum pcmk_task subject;         /* that of its resource's pe_keyset */
    const char *task_text;
    uint32_t interval;              /* ms, from meta "interval" */
    pe_rsc *rsc;
    pe_node *node;
    struct pe_table meta, extra;
    bool extra_done;
    uint32_t flags;
    int priority;
    enum pe_needs needs;
    enum pe_on_fail on_fail;
    enum pcmk_role fail_role;
    const char *reason;
    const char *cancelled_task;     /* of a cancel */
    struct pe_link_vec before, after;
    struct pe_link *inputs;         /* before-links sorted for the graph */
    uint32_t n_inputs;
    xmlNode *triggers;              /* the accepted ones in its synapse, while the graph is made */
    bool sorted;
    bool answers_claim;             /* a probe */
    bool precedes_reconnection;     /* a probe that a restart of its node's connection waits for */
    bool needs_recovery;            /* forgets a failure: not before something is done about it */
    int required_runnable, runnable_before;
    const char *created_by;         /* for explanations, as are the next two */
    const pe_action *required_by;   /* the action that has made it required, or NULL */
    const pe_action *blocked_by;    /* the action that has made it unrunnable, or NULL */
};

/* ---- the working set ---- */

enum pe_quorum_policy { QUORUM_STOP, QUORUM_FREEZE, QUORUM_IGNORE, QUORUM_DEMOTE, QUORUM_SUICIDE };
enum pe_placement { PLACE_DEFAULT, PLACE_UTILIZATION, PLACE_MINIMAL, PLACE_BALANCED };
/* PE_TOLD is no log message but something for the user of a tool, among the scores. */
enum pe_severity { PE_CRIT, PE_ERROR, PE_WARNING, PE_NOTICE, PE_INFO, PE_TOLD };
/* What the messages of a run say about its input. Most say nothing: a failed operation is worth a warning,
 * but puts neither the configuration nor the graph in doubt. */
enum pe_finding { PE_GRAPH_ERROR = 1, PE_GRAPH_WARNING = 2, PE_CONFIG_ERROR = 4, PE_CONFIG_WARNING = 8 };
/* Said only once by a process; see pe_input.said. */
enum pe_once {
    PE_ONCE_BLIND = 1 << 0,
    PE_ONCE_RESTART_TYPE = 1 << 1,
    PE_ONCE_REQUIRE_ALL = 1 << 2,
    PE_ONCE_POWEROFF = 1 << 3,
    PE_ONCE_GROUP_ORDERED = 1 << 4,
    PE_ONCE_GROUP_COLOCATED = 1 << 5,
    PE_ONCE_PING = 1 << 6,
    PE_ONCE_ORDER_INSTANCE = 1 << 7,
    PE_ONCE_COLOCATION_INSTANCE = 1 << 8,
};

struct pe_hooks {
    /* one line without newline; function is the place a reader of logs knows it by */
    void (*message)(void *arg, enum pe_severity severity, const char *function, const char *text);
    enum pe_severity least;         /* messages that are less severe are not made, but for PE_TOLD */
    /* a line of the score output: score lines carry rsc/node/score for structured output */
    void (*score)(void *arg, const char *function, const pe_rsc *rsc, const pe_node *node, int score);
    void (*promotion_score)(void *arg, const pe_rsc *rsc, const pe_node *node, int score);
    void (*capacity)(void *arg, const char *comment, const pe_node *node);
    void (*utilization)(void *arg, const char *function, const pe_rsc *rsc, const pe_node *node);
    void *arg;
};

struct pe_input {
    xmlNode *cib;                   /* not changed; must live as long as the pe_sched made of it */
    /* time of the calculation; the caller applies execution-date (pe_cib_time) */
    struct iso_now now;
    bool sanitized;                 /* secure digests are honoured (crm_simulate on files) */
    bool sort_lists;                /* crm_simulate: true */
    bool keep_notes;                /* for a diagnosis, or for the reasons of a decision */
    bool status_only;               /* the cluster is only displayed, and must not be decided */
    int transition_id;
    const struct pe_hooks *hooks;   /* copied; NULL: none */
    /* enum pe_once of what was said before and is not repeated; NULL: nothing was */
    unsigned *said;
};

struct pe_failed_op {
    xmlNode *xml;                   /* the history entry */
    const struct history_entry *entry;
    const char *node, *rsc_id;
    const char *key_rsc;            /* the resource its operation key names, NULL: the key is invalid */
};

struct pe_tag {
    const char *id;
    const char **refs;
    uint32_t n, cap;
    xmlNode *template;              /* internal: if it stands for the users of one */
};

struct pe_ticket {
    const char *id;
    bool granted, standby;
    int64_t last_granted;           /* -1 unknown */
    struct pe_table state;
    xmlNode *xml;
};

/* A claim that the history does not account for: the resource's state there is unknown
 * (doc/design/claims.md). */
struct pe_doubt {
    const xmlNode *claim;
    pe_rsc *rsc;
    pe_node *node;                  /* that of the claim, or the source of its migration */
    pe_action *answer;              /* the probe or stop that is planned there, or NULL */
    bool waits_for_fencing;         /* fencing is enabled, and the resource requires it */
    pe_node *left_on;               /* the absent machine on which it was left running, or NULL */
    const char *former_name;        /* under which it may have been left there, or NULL */
};
bool pe_doubt_needs_fencing(const struct pe_doubt *doubt);      /* nobody can probe there now */

/* An operation that an earlier DC has requested, and whose result the present DC awaits. */
struct pe_in_flight {
    pe_rsc *rsc;
    pe_node *node;
    enum pcmk_task task;
    pe_node *target;                /* of a migrate_to */
};

struct pe_sched {
    struct pe_arena *arena;
    xmlNode *cib;
    struct iso_now now;
    bool sanitized, sort_lists, status_only;
    bool keep_notes;                /* may be switched off between the stages */
    /* set between unpacking and deciding: what runs is known to be as it is configured, so the recorded
     * parameters need no comparison (pe_all_as_configured) */
    bool as_configured;
    int transition_id;
    struct pe_hooks hooks;
    unsigned findings;              /* enum pe_finding */
    const char *feature_set;

    /* options */
    struct pe_table options;
    enum pe_quorum_policy no_quorum_policy;
    bool symmetric, maintenance_mode, start_failure_fatal, startup_probes, shutdown_lock, stonith_enabled;
    bool have_watchdog, concurrent_fencing, startup_fencing, stop_all, stop_orphans, stop_orphan_actions;
    bool remove_after_stop;
    int64_t shutdown_lock_limit;    /* seconds */
    const char *stonith_action;
    int64_t priority_fencing_delay; /* seconds */
    int64_t node_pending_timeout;   /* seconds; 0: never */
    bool fence_remote_without_quorum;
    bool meaning_3_0;               /* cib_has_3_0_meaning() */
    enum pe_placement placement;
    const char *health_strategy;
    struct health_scores health;
    int health_base;
    const char *cluster_name;
    bool quorum;
    bool may_be_split; /* an absent cluster node has not left in order, and may be in another partition */
    bool unfencing_enabled, fence_device_exists, have_remotes;
    const char *dc_uuid;
    pe_node *dc;
    xmlNode *op_defaults, *rsc_defaults;

    struct pe_node_vec nodes;       /* in numeric name order */
    struct pe_node_vec nodes_by_index;
    struct pe_rsc_vec resources;    /* top level, in order of processing */
    struct pe_rsc_vec bundle_restarts;      /* internal */
    struct pe_rsc_vec explicit_children;    /* internal */
    struct pe_tag *tags;
    uint32_t n_tags, cap_tags;
    struct pe_ticket **tickets;
    uint32_t n_tickets, cap_tickets;
    struct pe_failed_op *failed;
    uint32_t n_failed, cap_failed;
    struct {
        struct pe_doubt *v;
        uint32_t n, cap;
    } doubts;
    struct {
        struct pe_in_flight *v;
        uint32_t n, cap;
    } in_flight;
    int n_disabled, n_blocked, n_instances;
    int64_t recheck_by;             /* epoch seconds, 0 none */

    struct pe_action_vec actions;   /* all saved actions, oldest first */
    int next_action_id;
    struct pe_ordering **orderings; /* oldest first */
    uint32_t n_orderings, cap_orderings;
    struct pe_location_vec locations;       /* oldest first */
    xmlNode *graph;                 /* the result: <transition_graph>, in its own document */
    int width_name, width_details;  /* columns of the transition summary */
    struct pe_private *priv;
};

/* Unpack only: nodes, resources, status. Never NULL. */
pe_sched *pe_unpack(const struct pe_input *input);
/* Reads the constraints, too, for those that only look at a cluster; pe_decide() does it by itself. */
void pe_unpack_constraints(pe_sched *s);
/* Runs all stages, once, on what was unpacked; the graph is in ->graph. */
void pe_decide(pe_sched *s);
/* Its two halves: where everything shall run, and the way there. */
void pe_place(pe_sched *s);
void pe_plan(pe_sched *s);
/* The halves of pe_place(): each resource's own score for each node, and the choice among the nodes. */
void pe_score(pe_sched *s);
void pe_choose(pe_sched *s);
/* Unpacks and decides. */
pe_sched *pe_schedule(const struct pe_input *input);
void pe_free(pe_sched *s);
/* Writes a message to the log, under the name of that function. */
void pe_log(enum pe_severity severity, const char *function, const char *text);
/* The least severe messages that a log of that level (LOG_ERR and so on) shows. */
enum pe_severity pe_least_of(int log_level);

/* The CIB's execution-date, or -1. */
int64_t pe_cib_time(const xmlNode *cib);

/* Whether nothing that runs has to be changed because its definition changed since it was started. For a
 * cluster that is not to be decided: it leaves actions behind. */
bool pe_all_as_configured(pe_sched *s);

/* ---- questions about an unpacked cluster ---- */

pe_node *pe_node_by_name(const pe_sched *s, const char *name);     /* any case */
pe_node *pe_node_by_id(const pe_sched *s, const char *id);
pe_rsc *pe_rsc_by_id(const pe_sched *s, const char *id);           /* id or name in the history */
bool pe_is_remote(const pe_node *n);        /* remote node */
bool pe_is_guest(const pe_node *n);
/* The container whose connection has the name of the node;
 * a cluster node may have one by mistake. Or NULL. */
pe_rsc *pe_node_container(const pe_node *n);
bool pe_is_bundle_node(const pe_node *n);
int pe_node_health_score(const pe_sched *s, const pe_node *n);    /* what it adds to locations */
int pe_node_health(const pe_sched *s, const pe_node *n);          /* -1 red, 0 yellow, 1 green */
pe_rsc *pe_top(const pe_rsc *r);            /* outermost ancestor below any bundle */
pe_rsc *pe_outer(const pe_rsc *r);          /* outermost ancestor, bundles included */
bool pe_bundled(const pe_rsc *r);
bool pe_carries_node(const pe_rsc *r);      /* a connection, a guest's machine, or a part of a bundle */
static inline bool pe_is_clone(const pe_rsc *r)
{
    return r != NULL && r->variant == PE_CLONE;
}
bool pe_is_anonymous_clone(const pe_rsc *r);
/* Current node and counts of active nodes (all, online and clean); counts may be NULL. */
pe_node *pe_current(const pe_rsc *r, unsigned *all, unsigned *clean);
enum pcmk_role pe_state(const pe_rsc *r, bool current);
bool pe_active(const pe_rsc *r, bool all);
const char *pe_meta(const pe_rsc *r, const char *name);
/* Parameters of a resource on a node (NULL: without node context). */
const struct pe_table *pe_params(pe_sched *s, pe_rsc *r, pe_node *node);
/* Role text of meta target-role that disables or limits the resource; ROLE_UNKNOWN: none. */
enum pcmk_role pe_target_role(const pe_rsc *r);
const char *pe_attr(const pe_node *n, const char *name);
/* Fail count of r on node; PE_FC_EFFECTIVE honours failure-timeout,
 * PE_FC_FILLERS adds those of contained resources. */
enum { PE_FC_EFFECTIVE = 1, PE_FC_FILLERS = 2 };
int pe_fail_count(pe_sched *s, pe_rsc *r, pe_node *node, time_t *last_failure, int flags,
                  const struct history_entry *op);
bool pe_is_banned_by_start(pe_sched *s, const pe_rsc *r, const pe_node *node); /* by one that has failed */
/* The id without an instance number; valid until the working set is freed. */
const char *pe_base_name(pe_sched *s, const char *id);
bool pe_parse_op_key(pe_sched *s, const char *key, const char **rsc, const char **task, uint32_t *interval);

#endif
