/* From a CIB and an intent to the change, its forecast and a verdict (doc/design/plans.md). Pure. */
#ifndef PE_PLAN_H
#define PE_PLAN_H

#include "analysis/diagnosis/diagnosis.h"
#include "analysis/plan/forecast.h"

typedef struct change_plan plan_t;

/* ---- the intent ---- */

struct intent;
/* Adds the steps of an intent to an empty plan, or refuses. It is called again for each new plan. */
typedef void (*intent_fn)(plan_t *plan, const struct intent *intent);

struct intent {
    intent_fn add_steps;
    const char *resource, *node; /* as the user has typed them; or NULL */
    void *arg;                   /* for an add_steps() outside of this directory */
    intent_fn judge;             /* adds obstacles of its own once the forecast is made; or NULL */
};

void intent_start(plan_t *plan, const struct intent *intent);
void intent_stop(plan_t *plan, const struct intent *intent);
void intent_restart(plan_t *plan, const struct intent *intent);
void intent_restart_at_once(plan_t *plan, const struct intent *intent); /* all instances of a clone */
void intent_cleanup(plan_t *plan, const struct intent *intent);
void intent_move(plan_t *plan, const struct intent *intent);
void intent_switchover(plan_t *plan, const struct intent *intent); /* the node may be NULL */
void intent_pin(plan_t *plan, const struct intent *intent);
void intent_ban(plan_t *plan, const struct intent *intent);
void intent_clear(plan_t *plan, const struct intent *intent);
void intent_standby(plan_t *plan, const struct intent *intent);
void intent_unstandby(plan_t *plan, const struct intent *intent);
/* Of the resource, of the node, or without either of the cluster. */
void intent_maintenance_on(plan_t *plan, const struct intent *intent);
void intent_maintenance_off(plan_t *plan, const struct intent *intent);
void intent_confirm_off(plan_t *plan, const struct intent *intent);

/* ---- steps ---- */

/* What must hold when the cluster has come to rest after a step. */
enum aim_kind {
    AIM_REST, /* nothing more */
    AIM_RUNS,
    AIM_STOPPED,
    AIM_RUNS_ON,
    AIM_PROMOTED_ON,
    AIM_NOT_ON,
    AIM_NODE_EMPTY,
    AIM_NODE_ACTIVE,
    AIM_NODE_DOWN,
    AIM_MANAGED,   /* the resource, the node or the cluster */
    AIM_UNMANAGED, /* likewise */
    AIM_NO_FAILURE,
};
struct aim {
    enum aim_kind kind;
    const char *resource, *node;
    const char *const *resources; /* of AIM_STOPPED, in the place of one; ends with NULL */
};

/* What only a daemon can do. It is asked after the step's write. */
enum request {
    REQUEST_NONE,
    REQUEST_CLEANUP,     /* of step.resource, on step.node if that is set; or of step.cleanups */
    REQUEST_PROBE,       /* of plan_probes() */
    REQUEST_CONFIRM_OFF, /* of step.node */
    REQUEST_UNSET,       /* the transient attribute step.name of step.node */
};

struct cleanup {
    const char *service, *node;
};

struct step;
/* Changes a <configuration>. It runs on a copy for the forecast, and again on the present configuration just
 * before the write, so it must find its elements by their ids. */
typedef void (*edit_fn)(xmlNode *configuration, const struct step *step);

/* One write. The cluster comes to rest before the next one. */
struct step {
    const char *text; /* such as "set target-role=Stopped for web" */
    edit_fn edit;     /* or NULL */
    enum request request;
    const char *resource, *node, *name, *value; /* for the edit and the request */
    void *arg;                                  /* for the edit */
    GDestroyNotify free_arg;                    /* or NULL */
    struct aim aim;
    /* The services that the edit lets the cluster manage again, or that a REQUEST_PROBE is for in the place
     * of one resource. It ends with NULL; or is NULL. */
    const char *const *managed;
    /* Of a REQUEST_PROBE: the histories that a later reload needs, each as "NODE RESOURCE". Likewise. */
    const char *const *spared;
    GArray *cleanups;   /* of a REQUEST_CLEANUP, in the place of one resource: struct cleanup; or NULL */
    bool is_checkpoint; /* the instance of step.resource on step.node must be back before the next step */
    /* Of a temporary step: it runs before the edit of the next step, or alone if the plan is given up. */
    edit_fn take_back;
    /* What others have changed in that <configuration>, and the edit would
     * overwrite. To g_free(); NULL: nothing. The function may be NULL. */
    char *(*conflicts)(const xmlNode *configuration, const struct step *step);

    /* set by the engine */
    int64_t until;    /* epoch seconds: when what a temporary step writes expires */
    bool changes;     /* its edit changes the configuration, or it has a request */
    unsigned limit_s; /* the timeouts of the operations that are forecast for it, added up */
};

/* ---- the verdict ---- */

enum obstacle_code {
    OBSTACLE_NO_SUCH_NAME,
    OBSTACLE_NOT_APPLICABLE,
    OBSTACLE_CANNOT_FORECAST,
    OBSTACLE_AIM_MISSED,
    OBSTACLE_FENCING,
    OBSTACLE_UNFIT_REPLICA,
    OBSTACLE_SERVICE_DOWN,
    OBSTACLE_NO_PROMOTED,
    OBSTACLE_UNMANAGED_DEPENDENT,
    OBSTACLE_NODE_AWAY,
    OBSTACLE_NOT_PROBED,
    OBSTACLE_NOT_CONFIRMABLE,
    OBSTACLE_NO_SBD,
    OBSTACLE_STALE_PLAN,
    OBSTACLE_CHANGED_SINCE,
    OBSTACLE_NO_FENCING,
    OBSTACLE_ADVICE,
};
const char *obstacle_name(enum obstacle_code code); /* such as "aim-missed" */

struct obstacle {
    enum obstacle_code code;
    const char *resource, *node; /* or NULL */
    const char *text;            /* full sentences */
    bool can_be_forced;
    const char *depends_on; /* a score or attribute by which an agent may yet remove it; or NULL */
};

/* ---- the plan ---- */

struct plan_input {
    xmlNode *cib; /* with its status; not changed; must outlive the plan */
    struct iso_now now;
    bool sanitized;        /* as in pe_input */
    bool is_live;          /* false: if the CIB records nothing, its services are started first */
    bool is_partial;       /* access control has hidden a part of it */
    const char *blind;     /* a sentence on why no forecast can be made from this CIB; or NULL */
    bool has_old_roles;    /* its schema knows only "Master" */
    GHashTable *durations; /* as in struct play_setup; or NULL */
    /* whether the user may write that element of that CIB, or of a copy; NULL: any */
    bool (*may_write)(xmlNode *cib, const xmlNode *element);
    /* schema_as_scheduled(); NULL: the CIB needs no upgrade */
    xmlNode *(*as_scheduled)(xmlNode *cib, xmlNode **copy);
    /* lets a diagnosis of the present ask the daemons; or NULL */
    void (*consult)(diagnosis_t *d, void *arg);
    void *arg;
};

struct change_plan {
    struct plan_input input;
    pe_sched *model;           /* the cluster as it is: unpacked, and not decided */
    GArray *steps;             /* struct step */
    xmlNode *configuration;    /* after the last step */
    struct forecast *forecast; /* NULL: none could be made */
    GArray *obstacles;         /* struct obstacle */
    GPtrArray *notes;          /* sentences on what the plan leaves out */
    GPtrArray *removed_pins;   /* the ids of the constraints that a move or switchover deletes for good */
    char id[13];               /* of the change and the forecast */
    struct plan_private *private;
};

plan_t *plan_new(const struct plan_input *input, const struct intent *intent);
/* The steps of a plan from that one on (which is not the first), for the CIB as it is now. The earlier plan
 * must outlive it. */
plan_t *plan_remainder(const struct plan_input *input, const plan_t *earlier, guint first);
void plan_free(plan_t *plan);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(plan_t, plan_free)

bool plan_is_refused(const plan_t *plan, bool force);
char *obstacles_text(const plan_t *plan); /* one on each line; to g_free() */
bool plan_changes(const plan_t *plan);    /* whether one of its steps does */

/* For an intent_fn. The texts of a step must live as long as the plan, as those of plan_text() do. */
void plan_add_step(plan_t *plan, struct step step);
/* Makes the name the intent's resource or its node, or refuses. */
void plan_read_name(plan_t *plan, const char *name, struct intent *intent);
/* That a user may type. To g_ptr_array_unref(). */
GPtrArray *plan_known_names(const pe_sched *s, bool resources, bool nodes);
/* A temporary step that keeps those resources stopped. ids ends with NULL, and is copied. */
void plan_add_hold(plan_t *plan, const char *const *ids, const char *text);
/* What the end of a maintenance does first, before a step that lets the cluster manage those services. ids
 * ends with NULL. after is a CIB with that step's configuration. Returns a copy of ids for that step's
 * field managed. */
const char *const *plan_add_probes(plan_t *plan, const char *const *ids, const xmlNode *after);
void plan_refuse(plan_t *plan, enum obstacle_code code, const char *resource, const char *node,
                 const char *format, ...) G_GNUC_PRINTF(5, 6);
/* For intent.judge. Whether the forecast starts that primitive, of which nothing runs now. */
bool plan_brings_up(const plan_t *plan, const char *primitive);
/* Likewise. Marks the service of that resource in the forecast, which takes its operations to succeed.
 * False: that service does not run at the end. */
bool plan_expect_failure(plan_t *plan, const char *resource);
const char *plan_text(plan_t *plan, const char *format, ...) G_GNUC_PRINTF(2, 3);

/* What a step makes of a configuration, the caller's. earlier: the step before it, or NULL. step NULL: the
 * earlier one is only taken back. */
xmlNode *plan_edit(const xmlNode *configuration, const struct step *earlier, const struct step *step);
static inline struct step *plan_step(const plan_t *plan, guint i)
{
    return &g_array_index(plan->steps, struct step, i);
}

/* The histories that a REQUEST_PROBE erases: struct probe. To g_array_unref(). */
struct probe {
    const pe_rsc *rsc;
    const pe_node *node;
};
GArray *plan_probes(pe_sched *s, const struct step *step);

/* The patch from the configuration of the CIB to another one. It applies only to that version of the CIB.
 * The caller's; NULL: they are the same. */
xmlNode *plan_patch(const xmlNode *cib, const xmlNode *configuration);
/* Makes it apply to the version of another CIB, of which the root element is enough. */
void plan_patch_require(xmlNode *patch, const xmlNode *cib);

#endif
