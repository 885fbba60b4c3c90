/* What the files of the planning engine share. */
#ifndef PE_PLAN_PARTS_H
#define PE_PLAN_PARTS_H

#include "analysis/diagnosis/parts.h"
#include "analysis/plan/plan.h"
#include "analysis/rehearsal/rehearsal_parts.h"
#include "lib/common/text.h"

struct plan_private {
    xmlNode *scheduled, *upgraded; /* the result and the copy of plan_input.as_scheduled() */
    GPtrArray *configurations;     /* xmlNode: after each step */
    const struct step *earlier;    /* of a remainder: the step before its first one; else NULL */
    bool data_at_stake;            /* without a forecast, the change could promote or start the wrong copy */
    GStringChunk *texts;
    GPtrArray *blocks; /* to g_free() */
};

/* ---- plan.c ---- */

/* Equal texts get the same address. NULL for NULL. */
const char *plan_keep(plan_t *plan, const char *text);
/* A list that ends with NULL, and lives as long as the plan. */
const char *const *plan_keep_list(plan_t *plan, const GPtrArray *texts);
void plan_note(plan_t *plan, const char *text); /* of plan_text() */
xmlNode *present_configuration(const plan_t *plan);
/* For an intent that has a choice: the usual play of the steps that it has added. To play_free(). */
struct play *play_so_far(plan_t *plan);

/* ---- names.c ---- */

/* What has that id in the configuration: one resource, or all instances of it. To g_ptr_array_unref(). */
GPtrArray *resources_named(const pe_sched *s, const char *id);
/* NULL after a refusal. Of a cloned resource it is the first instance. */
const pe_rsc *known_resource(plan_t *plan, const char *id);
const pe_node *known_node(plan_t *plan, const char *name);
/* The clone or bundle around r; else r. */
const pe_rsc *placed_as(const pe_rsc *r);
bool is_resource_element(const xmlNode *element);
xmlNode *resource_element(const xmlNode *configuration, const char *id); /* or NULL */
xmlNode *outermost_element(xmlNode *element); /* the top-level resource around it; NULL for NULL */

/* ---- settings.c ---- */

/* A name in the sets of one kind that an element has. */
struct setting {
    xmlNode *owner;
    const char *sets, *name;
};
/* A new id that begins with the stem. To g_free(). */
char *unused_id(const xmlNode *configuration, const char *stem);
/* Gives it that value for this owner alone, whatever rules and references its sets have. */
void setting_put(struct setting setting, const char *value);
/* Removes its nvpairs, or overrules them with the default where others share them or a rule applies. */
void setting_reset(struct setting setting, const char *default_value);
/* Whether a set of the owner, or of its template, gives it a value for which the test (or NULL) holds. */
bool setting_has(struct setting setting, bool (*test)(const char *value));
/* Calls the function for the elements of the resources within one. */
void each_member(xmlNode *resource, void (*fn)(xmlNode *element));

/* ---- hold.c ---- */

/* Removes what a hold of that resource has left. */
void remove_hold(xmlNode *configuration, const char *id);
/* A temporary step that keeps a clone or bundle off one node. The texts must live as long as the plan. */
void plan_add_hold_on(plan_t *plan, const char *id, const char *node, const char *text);
bool plan_may_ban(const plan_t *plan, const char *id); /* whether the user may write such a constraint */
xmlNode *constraints_in(xmlNode *configuration);
/* The time in the form of a date_expression. */
void until_text(const struct step *step, char out[48]);

/* ---- intent_node.c ---- */

/* The step, without an aim, that gives a node's attribute a true value, or with NULL removes it. */
struct step node_switch(plan_t *plan, const pe_node *n, const char *name, const char *value);

/* ---- probes.c ---- */

struct play;

bool node_is_present(const pe_node *n);
/* Of that resource, or with NULL of all. To g_ptr_array_unref(). */
GPtrArray *primitives_in(const pe_sched *s, const char *id);
/* Whether the node is in maintenance because that service, which has its connection, is unmanaged. */
bool is_unmanaged_with(const pe_node *n, const char *service);
/* The field spared of a step that probes those services. It notes each reload that becomes a restart. */
const char *const *spare_for_reloads(plan_t *plan, const char *const *ids, const xmlNode *after);
/* Both are about what the end of a maintenance with that aim cannot probe. */
void note_unprobed(plan_t *plan, const struct aim *aim);
void judge_unprobed(plan_t *plan, const struct play *usual, const struct aim *aim);

/* ---- aim.c ---- */

bool aim_holds(diagnosis_t *d, const struct aim *aim);
/* Why it does not, in full sentences; lives as long as the diagnosis. is_forecast: they say "would". */
const char *aim_obstacle(diagnosis_t *d, const struct aim *aim, bool is_forecast);
/* Why a part of r that should stop or be demoted cannot be; NULL: there is none. */
const char *blocked_text(diagnosis_t *d, const pe_rsc *r);
bool has_failures(pe_sched *s, const pe_rsc *r); /* that a cleanup would erase */

/* ---- agents.c ---- */

/* What agents do with scores and attributes. */
enum conduct { AGENTS_AS_USUAL, AGENTS_KEEP_ALL, AGENTS_ONLY_DELETE, AGENTS_FAVOUR_NEW };

/* When the DC decides. An event can make it decide again in the middle of a transition. Without any event, it
 * does not decide again after a transition, until cluster-recheck-interval has passed. */
enum timing { DECIDES_UNTIL_REST, DECIDES_AFTER_STOPS, DECIDES_ONLY_ON_EVENTS };

struct variant {
    enum conduct conduct;
    enum timing timing;
};
#define AS_USUAL ((struct variant){AGENTS_AS_USUAL, DECIDES_UNTIL_REST})

/* An operation that changes a primitive's role or place. */
struct deed {
    const char *service, *resource, *task, *node;
    const char *primitive;  /* primitive_id() */
    const char *host;       /* for a part of a bundle: where its container is; otherwise the node */
    const char *guest;      /* the node that a start of this container brings up, empty; or NULL */
    bool interrupts;        /* the service, whatever its other instances do */
    bool ends_instance;     /* it stops what has served */
    struct pe_rating offer; /* of a promotion; only the score and the fitness are set */
};

typedef struct agents agents_t;
agents_t *agents_new(plan_t *plan, enum conduct conduct);
void agents_free(agents_t *agents);
/* Before the transition of s is simulated: notes what the agent will do in that action. */
void agents_expect(agents_t *agents, pe_sched *s, const pe_action *action, const struct deed *deed);
/* Afterwards, for each deed that was done. Returns whether a score or attribute was at stake. */
bool agents_act(agents_t *agents, const struct deed *deed, xmlNode *status);
/* The names of the scores and attributes that they have changed, or might have. */
const GPtrArray *agents_variables(const agents_t *agents);

/* ---- lineage.c ---- */

/* Which service each primitive belongs to now, and at the end of a play. That must outlive it. */
typedef struct lineage lineage_t;
lineage_t *lineage_new(plan_t *plan, const pe_sched *end);
void lineage_free(lineage_t *l);
const char *primitive_id(const pe_rsc *r); /* in the configuration, and so alike for all instances */
bool is_regrouped(const lineage_t *l, const char *service); /* it gains or loses a primitive of another one */
bool is_added(const lineage_t *l, const char *primitive);
bool is_removed(const lineage_t *l, const char *primitive);
/* The service under which a primitive of that one is forecast. */
const char *heir_of(const lineage_t *l, const char *primitive, const char *service);
/* Where the primitives of that service run in s, which has the present configuration. */
struct places inherited_places(const lineage_t *l, const pe_sched *s, const char *service);
bool runs_in(const pe_sched *s, const char *primitive); /* an instance of it */
/* r: of a later configuration. Whether the present one has one of its primitives, and lets it run. */
bool was_enabled(const plan_t *plan, const pe_rsc *r);

/* ---- play.c ---- */

/* What becomes of a top-level resource in one play. */
struct destiny {
    const char *id, *kind;
    bool is_service, is_deleted, has_instances;
    struct places after;
    GPtrArray *deeds; /* struct deed */
    bool is_down, is_blocked;
    const char *unstarted; /* a primitive that the change adds, and that should run but does not; or NULL */
    bool is_excused;       /* it is disabled, or depends on something that the change disables */
    const char *awaits;    /* the score or attribute by which an agent could end that it is down; or NULL */
    const char *reason;    /* why it is down or blocked: a clause; or NULL */
};

struct play {
    GPtrArray *destinies; /* struct destiny, in the order of the configuration */
    GHashTable *by_id;
    GPtrArray *deeds;     /* struct deed: all that were done */
    GArray *fencings;     /* struct forecast_fencing */
    GPtrArray *variables; /* agents_variables() */
    const char *missed;   /* why the first aim that is missed is; or NULL */
    guint missed_step;
    bool comes_to_rest;
    bool has_event;   /* that can interrupt a transition with stops and starts */
    bool lacks_event; /* that would make the DC plan a transition which has deeds */
    pe_sched *end;    /* the decision at the end */
    xmlNode *cib;
    lineage_t *lineage;
};

/* Plays the steps, or without them what the cluster does anyway. */
struct play *play_new(plan_t *plan, struct variant variant, bool with_steps);
void play_free(struct play *play);
bool destiny_has_deed(const struct destiny *destiny, const struct deed *wanted); /* false for NULL */
/* The same places, with names that live as long as the plan. */
struct places lasting_places(plan_t *plan, struct places places);

/* ---- forecast.c ---- */

/* usual: the play with AS_USUAL. */
struct forecast *forecast_new(plan_t *plan, const struct play *usual);
void forecast_free(struct forecast *f);

/* ---- verdict.c ---- */

void judge_play(plan_t *plan, const struct play *usual);

/* ---- patch.c ---- */

void set_plan_id(plan_t *plan);

#endif
