/* What the files of the planning engine share. */
#ifndef PE_PLAN_PARTS_H
#define PE_PLAN_PARTS_H

#include "analysis/diagnosis/parts.h"
#include "analysis/plan/plan.h"
#include "analysis/play/play.h"
#include "lib/common/text.h"

struct plan_private {
    xmlNode *scheduled, *upgraded; /* the result and the copy of plan_input.as_scheduled() */
    GPtrArray *configurations;     /* xmlNode: after each step */
    const struct step *earlier;    /* of a remainder: the step before its first one; else NULL */
    bool data_at_stake;            /* without a forecast, the change could promote or start the wrong copy */
    GHashTable *redefined;         /* plan_redefines(), for the forecast */
    GHashTable *fencings;          /* pe_node -> struct diagnosis_fencings, as the fencer has reported them */
    GPtrArray *attributes;         /* as in struct play_setup */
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
/* Those of them whose definition it changes. To g_hash_table_unref(). */
GHashTable *plan_redefines(const plan_t *plan);
/* Whether it changes that top-level resource itself, and not only a default or a template. */
bool plan_edits_resource(const plan_t *plan, const char *id);
/* A plan with the steps of the intent and their configurations, but without a forecast and a verdict. */
plan_t *plan_draft(const struct plan_input *input, const struct intent *intent);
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
xmlNode *outermost_element(xmlNode *element);           /* the top-level resource around it; NULL for NULL */
bool runs_in(const pe_sched *s, const char *primitive); /* an instance of it */
/* r: of a later configuration. Whether the present one has one of its primitives, and lets it run. */
bool was_enabled(const plan_t *plan, const pe_rsc *r);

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

/* ---- steps.c ---- */

struct play_setup setup_for(plan_t *plan, struct variant variant); /* without a CIB */
/* Plays the steps, or without them what the cluster does anyway. To play_free(). */
struct play *play_steps(plan_t *plan, struct play_setup setup, bool with_steps);
/* The same, concluded, and with all destinies judged. */
struct play *play_new(plan_t *plan, struct variant variant, bool with_steps);

/* ---- protection.c ---- */

/* Adds to the forecast what guards the services less than before. */
void foresee_protection(plan_t *plan, struct forecast *f, const struct play *usual);
void judge_protection(plan_t *plan, const struct play *usual);

/* ---- forecast.c ---- */

/* usual: the play with AS_USUAL. */
struct forecast *forecast_new(plan_t *plan, const struct play *usual);
void forecast_free(struct forecast *f);

/* ---- verdict.c ---- */

void judge_play(plan_t *plan, const struct play *usual);

/* ---- patch.c ---- */

void set_plan_id(plan_t *plan);

#endif
