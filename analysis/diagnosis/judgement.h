/* The judgement: how each service and node is now, and what is wrong with the cluster. The status, its JSON,
 * the web view, the metrics, the roll and the alerts show this, and none of them judges again. The states and
 * their causes are those of the diagnosis; this adds where things run and whether nodes can be fenced.
 * Pure. */
#ifndef PE_JUDGEMENT_H
#define PE_JUDGEMENT_H

#include "analysis/diagnosis/diagnosis.h"

/* What a display shows at a glance. It is finer than the diagnosis's state, since it has what is under
 * way. */
enum judged_condition : uint8_t {
    JUDGED_STARTED, /* of a node: online */
    JUDGED_PROMOTED,
    JUDGED_PARTIAL, /* it runs as it should, but without some of its members */
    JUDGED_OFF,     /* disabled */
    JUDGED_STOPPED, /* of a node: offline */
    JUDGED_PAUSED,  /* not managed; of a node: in standby or maintenance */
    JUDGED_WORKING, /* the cluster is changing it */
    JUDGED_UNKNOWN,
    JUDGED_WARNING, /* of a node: it is online, but unhealthy or cannot be fenced */
    JUDGED_DEGRADED,
    JUDGED_FAILED,
    JUDGED_DOWN, /* or blocked */
};

/* A primitive that is, or may be, active on a node. */
struct judged_instance {
    const pe_rsc *rsc;
    const pe_node *node;
    const pe_node *host; /* the same, or the node on which that guest node runs */
    const char *id;      /* without the number of an instance */
    enum judged_condition condition;
    const char *words;
    bool is_working; /* it has not failed, and its node is there */
    bool is_promoted;
};

/* A top-level resource, also a fence device or a connection; or a part of one. */
struct judged_service {
    const char *id;
    const pe_rsc *rsc;                   /* within a clone: one of the instances that this stands for */
    const struct judged_service *parent; /* nullptr: it is a top-level resource */
    /* Its state and the causes. nullptr in a partial view, and for the parts of a clone or bundle. */
    const struct diagnosis_finding *finding;
    enum judged_condition condition;
    const char *words;   /* such as "running", "Stopping" or "down" */
    bool is_problem;     /* it is degraded, down or blocked, or lacks replicas */
    bool is_down;        /* it should run and does not */
    bool lacks_promoted; /* it should have a promoted instance and has none */
    bool is_intended;    /* it has causes, and an administrator or a command of quorate asks for each root */
    bool awaits_fencing; /* it ran on a node that is lost, and nobody knows whether it still does */
    bool is_managed;
    bool is_disabled; /* by a target-role of its own, or of a resource around it */
    bool is_promotable;
    bool is_kept_unpromoted; /* by its target-role */
    const struct judged_instance *instances;
    size_t n_instances;
    const pe_rsc *const *members; /* all that it stands for */
    size_t n_members;
};

struct judged_node {
    const pe_node *node;
    const struct diagnosis_finding *finding; /* nullptr in a partial view */
    const char *presence;                    /* "online", "offline", "pending", "unclean" or "unknown" */
    enum judged_condition condition;
    const char *words; /* such as "standby" or "offline, in maintenance" */
    bool is_in_standby;
    bool is_shutting_down;
    bool is_problem;         /* by its finding */
    const char *unfenceable; /* a sentence on why it cannot be fenced although fencing is on; or nullptr */
};

enum problem_kind : uint8_t {
    PROBLEM_NO_QUORUM,
    PROBLEM_FINDING,     /* a service or node is_problem */
    PROBLEM_UNFENCEABLE, /* nodes that are online; one problem names all that have the same reason */
    PROBLEM_HOLD,        /* a temporary constraint of quorate, whose command is at work or has died */
};

struct judged_problem {
    enum problem_kind kind;
    const char *subject; /* a resource, or the first of the nodes; nullptr: the cluster */
    const char *text;    /* with the remedies, and without what the problems before it have said */
    const char *source;  /* of a hold: the id of its element */
};

typedef struct judgement {
    pe_sched *s;
    /* Access control hides a part of the CIB. What the scheduler decides on the rest means nothing, so there
     * are no findings and no problems, only the instances and nodes that are seen to be active. */
    bool is_partial;
    const struct judged_service *services; /* in the order of the configuration */
    size_t n_services;
    const struct judged_node *nodes; /* without those of bundles */
    size_t n_nodes;
    const struct judged_problem *problems; /* the worst first */
    size_t n_problems;
    const char *const *recovered; /* texts on earlier failures of resources that have no problem now */
    size_t n_recovered;
} judgement_t;

/* It lives as long as the diagnosis, which must have been told what it may consult. */
const judgement_t *judgement_of(diagnosis_t *d, bool is_partial);
/* Whether a tool may say that nothing is wrong. */
bool judgement_is_healthy(const judgement_t *j);
/* The members of a group, or the parts of a clone or bundle, each with all its instances. A clone of one
 * primitive has none. struct judged_service; the array is the caller's, and its elements are the
 * diagnosis's. */
GPtrArray *judgement_parts(diagnosis_t *d, const judgement_t *j, const struct judged_service *service);
/* The node as that of a judgement, also if it is a bundle's. */
struct judged_node judgement_of_node(diagnosis_t *d, const judgement_t *j, const pe_node *n);
const char *judged_condition_name(enum judged_condition condition); /* "started", "promoted", ... */

#define JUDGEMENT_PARTIAL                                                                                    \
    "Access control hides a part of the CIB from you. This shows only what is seen to be active, and "       \
    "cannot say whether anything is wrong."

#endif
