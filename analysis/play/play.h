/* The one loop that plays a cluster to rest: the scheduler decides and the transition is simulated, in turns,
 * until nothing is left to do (doc/design/plans.md). The caller first writes a step or a failure into the
 * play's CIB. Afterwards the play says what has become of each service. Pure. */
#ifndef ANALYSIS_PLAY_H
#define ANALYSIS_PLAY_H

#include "analysis/diagnosis/diagnosis.h"
#include "analysis/diagnosis/fence_survey.h"
#include "analysis/play/services.h"
#include "pengine/fitness.h"

/* What agents do with scores and attributes. */
enum conduct : uint8_t {
    AGENTS_AS_USUAL,
    AGENTS_KEEP_ALL,
    AGENTS_ONLY_DELETE,
    AGENTS_SET_ONLY_SCORES, /* the other attributes come later, as with a dampening */
    AGENTS_FAVOUR_NEW,
};

/* When the DC decides. An event can make it decide again in the middle of a transition. Without any event, it
 * does not decide again after a transition, until cluster-recheck-interval has passed. */
enum timing : uint8_t {
    DECIDES_UNTIL_REST,
    DECIDES_AFTER_STOPS,
    DECIDES_DURING_MOVES, /* likewise, but the resources without a stop have started */
    DECIDES_EARLY,        /* when only the actions have run that wait for no other */
    DECIDES_ONLY_ON_EVENTS,
};

struct variant {
    enum conduct conduct;
    enum timing timing;
};
#define AS_USUAL ((struct variant){AGENTS_AS_USUAL, DECIDES_UNTIL_REST})

/* All of it must outlive the play. */
struct play_setup {
    xmlNode *cib; /* is changed; the play takes it, unless it is brief */
    struct iso_now now;
    bool sanitized;      /* as in pe_input */
    pe_sched *present;   /* the cluster before the step or failure, unpacked */
    GStringChunk *texts; /* gets the names, so that equal ones have the same address in all plays */
    struct variant variant;
    const GPtrArray *attributes; /* those that rules read and agents may set, from texts; or nullptr */
    GHashTable *durations;       /* duration_key() -> ms; or nullptr */

    /* What fails. Everything else succeeds. */
    const char *const *lost; /* nodes that stay away */
    size_t n_lost;
    const char *standby;         /* a node whose standby is only supposed; or nullptr */
    const char *const *failures; /* as in pe_simulation */
    bool fences_all;             /* no fencing fails, and the following three are not used */
    enum fence_agents devices;
    fence_survey_t *fencing; /* of the present, if neither devices nor fencers change; or nullptr */
    struct diagnosis_fencings (*fencings)(void *arg, const char *node); /* so far; or nullptr */

    /* For many plays of a large cluster. Nothing is probed, no agent is played, and reasons are kept only
     * where has_loss(), which may be nullptr, asks for them. It sees each later state, undecided. */
    bool is_brief;
    bool as_configured; /* as in pe_sched */
    bool (*has_loss)(void *arg, const pe_sched *s);

    void *arg;
};

/* An operation that changes a primitive's role or place. */
struct deed {
    const char *service, *resource, *task, *node;
    const char *primitive;  /* primitive_id() */
    const char *host;       /* for a part of a bundle: where its container is; otherwise the node */
    const char *guest;      /* the node that a start of this container brings up, empty; or nullptr */
    bool interrupts;        /* the service, whatever its other instances do */
    bool ends_instance;     /* it stops what has served */
    struct pe_rating offer; /* of a promotion; only the score and the fitness are set */
    uint32_t done_ms;       /* from the beginning of the play, by the durations */
    guint step;             /* of the plan */
    guint number;           /* in play.deeds */
    guint last_number;      /* of a first_deed(): that of its last repetition */
};

struct play_fencing {
    const char *node, *reason;
    const char *fails; /* a clause on why it does not come about; nullptr: it does */
};

/* What becomes of a top-level resource. */
struct destiny {
    const struct play *play;
    const char *id, *kind;
    const pe_rsc *rsc; /* in the last decision; nullptr: it is gone */
    bool is_service, is_deleted, has_instances;
    struct places after;
    GPtrArray *deeds; /* struct deed */

    /* set by play_diagnose() */
    bool is_down;
    const char *awaits; /* the score or attribute by which an agent could end that it is down; or nullptr */
    const char *reason; /* why it is down or blocked: a clause; or nullptr */

    /* set by the plan */
    bool is_blocked;
    bool is_excused; /* it is disabled, or depends on something that the change disables */
    const char
        *unstarted; /* a primitive that the change adds, and that should run but does not; or nullptr */
};

typedef struct lineage lineage_t;

struct play {
    xmlNode *cib;
    pe_sched *end;       /* the last decision */
    GPtrArray *deeds;    /* struct deed: all that were done */
    GPtrArray *implied;  /* struct deed: the stops and demotions for which a fencing stands */
    GArray *fencings;    /* struct play_fencing */
    GHashTable *touched; /* the names of the nodes whose states it has changed */
    unsigned limit_s;    /* the timeouts of the operations of the last play_to_rest(), added up */
    bool comes_to_rest;
    bool has_event;   /* that can interrupt a transition with stops and starts */
    bool lacks_event; /* that would make the DC plan a transition which has deeds */

    /* set by play_conclude() */
    GPtrArray *destinies; /* struct destiny, in the order of the configuration */
    GHashTable *by_id;
    lineage_t *lineage;

    /* set by the plan */
    const char *missed; /* why the first aim that is missed is; or nullptr */
    guint missed_step;
    guint step; /* the one that is being played */

    struct player *player;
};

/* ---- play.c ---- */

struct play *play_begin(const struct play_setup *setup);
/* Before the caller changes play->cib again. */
void play_resume(struct play *play);
void play_to_rest(struct play *play);
void play_free(struct play *play);
/* Of the last decision; the play's own. nullptr: it is brief, and has kept no reasons. */
diagnosis_t *play_diagnosis(const struct play *play);
/* The names of the scores and attributes that agents have changed, or might have. */
const GPtrArray *play_variables(const struct play *play);
/* resource and node: from the setup's texts. nullptr: that was not done. */
const struct deed *first_deed(const struct play *play, const char *resource, const char *task,
                              const char *node);
const struct play_fencing *play_fencing_of(const struct play *play, const char *node); /* or nullptr */
/* Whether a task starts, stops, moves or changes the role of a resource. */
bool task_is_move(enum pcmk_task task);
char *duration_key(const char *resource, const char *task); /* to g_free() */

/* ---- destiny.c ---- */

void play_conclude(struct play *play);
/* Returns the finding, which lives as long as the play; nullptr: it is deleted, or there are no reasons. */
const struct diagnosis_finding *play_diagnose(struct destiny *destiny);
bool destiny_has_deed(const struct destiny *destiny, const struct deed *wanted); /* false for nullptr */
/* The same places, with names from the texts. */
struct places lasting_places(GStringChunk *texts, struct places places);
/* It should run or be promoted, and is not. */
bool finding_is_down(const struct diagnosis_finding *f);
bool finding_has_cause(const struct diagnosis_finding *f, const char *code);
/* Of a service of which less runs than before: whether that is what its target roles ask for. */
bool lost_only_disabled(const pe_rsc *service, const struct diagnosis_finding *f);
/* Of a service that is down: whether a promotion score or a transient node attribute would cure it. */
bool waits_for_agent(const struct diagnosis_finding *f);

/* ---- lineage.c: which service each primitive belongs to now, and at the end of a play ---- */

const char *primitive_id(const pe_rsc *r); /* in the configuration, and so alike for all instances */
bool is_added(const lineage_t *l, const char *primitive);
bool is_removed(const lineage_t *l, const char *primitive);
/* Where the primitives of that service run in s, which has the present configuration. */
struct places inherited_places(const lineage_t *l, const pe_sched *s, const char *service);

/* ---- settle.c ---- */

/* Whether the status has no history of any resource. */
bool records_nothing(const xmlNode *cib);
/* The CIB once its nodes are up and have started what they can; the caller's. */
xmlNode *settled_copy(const xmlNode *cib, struct iso_now now, bool sanitized);
/* The votes that are assumed for a file, of which so many remain. members: at most RING_NODES_MAX. */
struct vq_census;
void assume_census(struct vq_census *census, uint32_t members, uint32_t remaining);

#endif
