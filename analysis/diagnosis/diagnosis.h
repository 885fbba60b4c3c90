/* The diagnosis: for any resource or node its state, the root cause, the evidence and the remedy. Every tool
 * that says why takes it from here. Pure. */
#ifndef PE_DIAGNOSIS_H
#define PE_DIAGNOSIS_H

#include <glib.h>

#include "pengine/pengine.h"

typedef struct diagnosis diagnosis_t;
typedef struct foresight foresight_t;
struct remedy;

/* As things are now; the later, the worse. */
enum diagnosis_state {
    DIAGNOSIS_RUNNING,   /* of a node: online */
    DIAGNOSIS_PROMOTED,  /* promotable, and all that should be promoted is */
    DIAGNOSIS_DISABLED,  /* stopped on purpose; of a node: in standby, or shutting down */
    DIAGNOSIS_UNMANAGED, /* the cluster leaves it alone, whether it runs or not */
    DIAGNOSIS_DEGRADED,  /* it runs, but lacks instances or its promotion, or is to be stopped */
    DIAGNOSIS_DOWN,      /* it should run and does not */
    DIAGNOSIS_BLOCKED,   /* the cluster cannot go on with it: a stop or fencing has failed */
    DIAGNOSIS_STATES
};

/* One step from the subject towards the root cause. */
struct diagnosis_cause {
    const char *code;     /* stable, such as "colocation", "start-failed" or "no-quorum" */
    const char *loss;     /* the coarser code of the what-if analysis, or NULL */
    const char *resource; /* that the step is about, or NULL */
    const char *node;     /* NULL: any */
    const char *source;   /* id of the constraint, or name of the option, attribute or ticket; or NULL */
    const char *text;     /* a clause without a full stop */
    const char *evidence; /* the agent's own words, or NULL */
    bool root;            /* false: a step, such as a dependency, that leads to the next cause */
    bool intended;        /* the configuration asks for it, and nothing is wrong */
    bool is_moot;         /* without it, a lasting ban would still keep the subject off that node */
    bool shortened;       /* in the finding's brief text; such a cause has a node */
    const char *ready;    /* "start" or "promote": that action is said to wait for no other; else NULL */
};

#define DIAGNOSIS_PAST_COMMAND "crm_incidents" /* the remedy that shows why a node was fenced */

struct diagnosis_remedy {
    const char *when;    /* such as "When that is fixed", or NULL */
    const char *command; /* quoted for a shell */
    size_t cause;        /* index of the first cause that it removes, or that it tells more about */
    const char *effect;  /* on what runs, such as "moves web"; NULL: none. See foresee_remedies(). */
};

/* A failed operation that the status still records. */
struct diagnosis_failure {
    const char *resource, *node, *task;
    const char *text;    /* a clause without a full stop, with the exit reason */
    const char *output;  /* the agent's last lines, or NULL */
    const char *log;     /* of a unit: the command that shows its journal on that node; else NULL */
    int64_t at;          /* epoch seconds; 0: unknown */
    const char *age;     /* such as "5 min ago", or NULL */
    const char *outlook; /* after a restart in place: a sentence on when it would move; else NULL */
    bool is_cause;       /* the reason names it; otherwise it is an earlier one of the subject */
};

/* Whether a tool may offer to confirm that a node is off, or why not. */
enum diagnosis_confirmation {
    CONFIRMATION_NOT_NEEDED, /* the subject is no unclean node */
    CONFIRMATION_POSSIBLE,   /* on the condition that it is off */
    CONFIRMATION_MEMBER,
    CONFIRMATION_NO_QUORUM, /* its services may run in another partition */
    CONFIRMATION_PENDING,   /* a fencing of it is under way */
    CONFIRMATION_UNKNOWN,   /* the fencer could not be asked, or the state is simulated */
};

struct diagnosis_finding {
    const char *subject;
    bool of_node;
    const char *node; /* of diagnosis_of_absence(), whose state is that of the resource; else NULL */
    enum diagnosis_state state;
    bool should_run;       /* false: disabled, or removed from the configuration */
    bool active;           /* at least one instance runs; of a group, all members */
    bool lacks_promoted;   /* an instance should be promoted, and none is */
    bool recovering;       /* the next transition cures it */
    const char *text;      /* full sentences, without the remedies */
    const char *brief;     /* the text for a reader who knows the shortened causes; NULL: there are none */
    const char *summary;   /* the first words of that: "NAME is STATE" */
    const char *cause_key; /* equal for problems with the same faults at their roots; NULL: there are none */
    const char *reason;    /* the part of the text after "NAME is STATE: "; NULL: there are no causes */
    const char *unwatched; /* a sentence on the parts that run without a recurring monitor, or NULL */
    const char *deferral;  /* the last sentence of text, if a wait puts off a change of it; or NULL */
    bool may_be_active;    /* it is not active, but it, or resources on that node, may run all the same */
    bool lacks_replicas;   /* of a bundle: the text names those that do not run */
    bool is_asked_for;     /* nothing has failed: its causes are settings, bans, standby or a shutdown */
    enum diagnosis_confirmation confirmation;
    const struct diagnosis_cause *causes;
    size_t n_causes;
    const struct diagnosis_remedy *remedies;
    size_t n_remedies;
    const struct diagnosis_failure *failures;
    size_t n_failures;
};

/* A node of corosync's list that is not in this partition. */
struct diagnosis_peer {
    char *name;
    char *silent_links;      /* on which it does not answer, in words; NULL: none */
    uint64_t config_version; /* when it was last a member; 0: unknown */
};

/* What the local corosync knows while it has no quorum. */
struct diagnosis_quorum {
    unsigned votes, needed, expected;
    bool two_node, waits_for_all;
    bool device_silent;   /* a quorum device is configured, and gives no vote */
    bool rejects_packets; /* lately, because they failed authentication */
    uint64_t config_version;
    char *loopback; /* a name in the node list that stands for a loopback address here, or NULL */
    const struct diagnosis_peer *absent;
    size_t n_absent;
};

/* What the fencer's history has of a node. */
struct diagnosis_fencings {
    int64_t succeeded;           /* when it was last fenced, in epoch seconds; 0: never */
    unsigned failed;             /* how often that has failed since */
    const char *words;           /* the latest reason for that, or NULL */
    bool is_pending;             /* an attempt is under way */
    bool is_unknown;             /* there is a fencer, but its history could not be read */
    unsigned unfencings_failed;  /* since the last one that has succeeded */
    const char *unfencing_words; /* the latest reason for that, or NULL */
    bool found_no_device;        /* in each failed attempt, so no device was asked to fence */
};

/* What the running cluster knows beyond its CIB. Each callback may be NULL, and is called only when its
 * answer matters; what it returns stays its own. */
struct diagnosis_live {
    /* The DC is idle, and the CIB is still the one that the diagnosis has. */
    bool (*dc_is_idle)(void *arg);
    struct diagnosis_fencings (*fencings)(void *arg, const char *node);
    /* NULL: not known, or there is quorum. */
    const struct diagnosis_quorum *(*quorum)(void *arg);
    /* The DC's answer to a ping, with its <awaited> actions (messaging.md); NULL: it gave none. */
    const xmlNode *(*awaited)(void *arg);
    void *arg;
};

/* The time in which a unit wrote what explains a failure. */
struct diagnosis_unit_run {
    const char *node, *agent;
    int64_t since, until; /* epoch seconds, by that node's clock */
    bool has_ended;       /* a monitor found that, so the unit may have been started again within the time */
};

/* The unit's last lines, which stay the callback's own; NULL: it cannot read them. */
typedef const char *(*diagnosis_unit_lines_fn)(void *arg, const struct diagnosis_unit_run *run);

/* Decides on the input's CIB, which must outlive the diagnosis. */
diagnosis_t *diagnosis_new(const struct pe_input *input);
/* For a simulation, which has decided by itself, with pe_input.keep_notes. The working set stays the
 * caller's, and must outlive the diagnosis. */
diagnosis_t *diagnosis_of_decision(pe_sched *s);
void diagnosis_free(diagnosis_t *d);
/* Before the first finding. */
void diagnosis_consult(diagnosis_t *d, const struct diagnosis_live *live);
/* Before the first finding. The caller has made up the loss of that node, and so the failure that stands
 * for the loss of a remote or guest node. */
void diagnosis_suppose_lost(diagnosis_t *d, const char *node);
/* Before the first finding. The CIB has no lines of units; those that this gives are for one user only. */
void diagnosis_quote_units(diagnosis_t *d, diagnosis_unit_lines_fn lines, void *arg);
/* Before the first finding. Texts that stay on a display give the time of an event, and not its age. */
void diagnosis_use_clock(diagnosis_t *d);
/* The working set that the diagnosis is of. */
pe_sched *diagnosis_model(const diagnosis_t *d);

/* Findings are made when first asked for, and live as long as the diagnosis. NULL: no such subject. */
const struct diagnosis_finding *diagnosis_of_resource(diagnosis_t *d, const char *id);
const struct diagnosis_finding *diagnosis_of_node(diagnosis_t *d, const char *name);
/* Why the resource does not run on that node. NULL: it does or is about to, or there is no such subject. */
const struct diagnosis_finding *diagnosis_of_absence(diagnosis_t *d, const char *id, const char *node);
/* The findings of all top-level resources and of all nodes but those of bundles, the worst first. The array
 * is the caller's. */
GPtrArray *diagnosis_all(diagnosis_t *d);

/* For g_ptr_array_sort(): resources in the order of the configuration. */
int by_configuration(gconstpointer a, gconstpointer b);

/* What was noted with a change of a score, in words. Lives as long as the diagnosis. */
const char *diagnosis_of_note(diagnosis_t *d, const pe_rsc *r, const struct pe_note *note);

/* "running", "promoted", "disabled", "unmanaged", "degraded", "down", "blocked" */
const char *diagnosis_state_name(enum diagnosis_state state);
#define DIAGNOSIS_QUOTE "  | " /* before each line of an agent */
/* The finding's text, its failures and its remedies, in lines, without a last newline. To g_free(). */
char *diagnosis_text(const struct diagnosis_finding *finding);
/* The same for one of a list of findings: it repeats no long cause and no remedy of those before it. told:
 * a set of strings that owns them, empty before the first finding. The caller may add the command of a
 * remedy that it does not want. */
char *diagnosis_text_once(const struct diagnosis_finding *finding, GHashTable *told);
/* The same with less evidence: one quotation for each fault, and few lines of a unit's journal. */
char *diagnosis_text_short(const struct diagnosis_finding *finding, GHashTable *told);
/* Adds <finding kind="resource|node" id state should-run active lacks-promoted recovering text> to parent,
 * with its causes, failures and remedies inside (doc/diagnosis.md). */
xmlNode *diagnosis_add_finding(xmlNode *parent, const struct diagnosis_finding *finding);
/* diagnosis_all() as a <diagnosis> element, the caller's. Its attributes count the resources in each state,
 * by the state's name. */
xmlNode *diagnosis_report(diagnosis_t *d);

#endif
