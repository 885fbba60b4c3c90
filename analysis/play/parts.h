/* What the files of the play share. */
#ifndef ANALYSIS_PLAY_PARTS_H
#define ANALYSIS_PLAY_PARTS_H

#include "analysis/diagnosis/parts.h"
#include "analysis/play/play.h"
#include "lib/common/text.h"

/* ---- play.c ---- */

const struct play_setup *setup_of(const struct play *play);

static inline const char *keep_in(GStringChunk *texts, const char *text)
{
    return text != nullptr ? g_string_chunk_insert_const(texts, text) : nullptr;
}

/* ---- agents.c ---- */

typedef struct agents agents_t;
agents_t *agents_new(const struct play_setup *setup);
void agents_free(agents_t *agents);
/* Before the transition of s is simulated: notes what the agent will do in that action. */
void agents_expect(agents_t *agents, pe_sched *s, const pe_action *action, const struct deed *deed);
/* Afterwards, for each deed that was done. Returns whether a score or attribute was at stake. */
bool agents_act(agents_t *agents, const struct deed *deed, xmlNode *status);
const GPtrArray *agents_variables(const agents_t *agents);

/* ---- lineage.c ---- */

/* The setup and the decision must outlive it. */
lineage_t *lineage_new(const struct play_setup *setup, const pe_sched *end);
void lineage_free(lineage_t *l);
bool is_regrouped(const lineage_t *l, const char *service); /* it gains or loses a primitive of another one */
/* The service under which a primitive of that one is forecast. */
const char *heir_of(const lineage_t *l, const char *primitive, const char *service);

/* ---- rest.c ---- */

/* Whether nothing is left to be moved in a cluster that has placed everything, as far as that is certain
 * without its plan. */
bool rest_is_certain(const pe_sched *s);

/* ---- settle.c ---- */

/* The <nvpair> of a transient attribute in a <node_state>. It is added, without a value, if there is none. */
xmlNode *transient_attribute(xmlNode *state, const char *name);
/* Writes into the status what the controller records after that unfencing. */
void record_unfencing(const pe_action *unfencing, const xmlNode *status);

#endif
