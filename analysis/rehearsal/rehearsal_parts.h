/* What the files of the rehearsal share: services and where they run. */
#ifndef PE_REHEARSAL_PARTS_H
#define PE_REHEARSAL_PARTS_H

#include <glib.h>
#include "analysis/diagnosis/diagnosis.h"
#include "analysis/diagnosis/fence_survey.h"
#include "pengine/pengine.h"
#include "analysis/rehearsal/rehearsal.h"
#include "analysis/rehearsal/services.h"
#include "stonithd/devices/self_fencing.h"

#define ROUNDS_MAX 12u /* decisions until the cluster must have come to rest */

/* ---- rehearsal_rest.c ---- */

/* Whether nothing is left to be moved in a cluster that has placed everything, as far as that is certain
 * without its plan. */
bool rest_is_certain(const pe_sched *s);

/* ---- rehearsal_settle.c ---- */

/* Whether the status has no history of any resource. */
bool records_nothing(const xmlNode *cib);
/* The CIB once its nodes are up and have started what they can; the caller's. */
xmlNode *settled_copy(const struct rehearsal_input *input);
/* The <nvpair> of a transient attribute in a <node_state>. It is added, without a value, if there is none. */
xmlNode *transient_attribute(xmlNode *state, const char *name);
/* Writes into the status what the controller records after the unfencings that s has planned. */
void record_unfencing(const pe_sched *s, const xmlNode *status);

/* ---- rehearsal_now.c ---- */

/* Of a service before anything fails. */
enum condition { CONDITION_SERVES, CONDITION_DISABLED, CONDITION_STARTING, CONDITION_DOWN };
/* NULL for one that serves. */
const char *condition_text(enum condition condition);
bool any_enabled(const rehearsal_t *r);
/* Sets conditions and findings; all else is prepared. */
void look_at_present(rehearsal_t *r);
/* It should run or be promoted, and is not. */
bool finding_is_down(const struct diagnosis_finding *f);
/* Of a service of which less runs than before: whether that is what its target roles ask for. */
bool lost_only_disabled(const pe_rsc *service, const struct diagnosis_finding *f);
/* Of a service that is down after the last round: whether a promotion score or a transient node attribute
 * would cure it. Agents set those, and the analysis runs none. */
bool waits_for_agent(const struct diagnosis_finding *f);
const struct diagnosis_cause *cause_up_to_agent(const struct diagnosis_finding *f); /* that cause, or NULL */
/* An element, the caller's, around the <finding> about a failure that has not happened.
 * standby: the node whose standby is only supposed, or NULL. */
xmlNode *supposed_finding(const struct diagnosis_finding *f, const char *standby);

/* ---- rehearsal_quorum.c ---- */

enum votes_outcome { VOTES_LOST, VOTES_NOT_CHECKED, VOTES_SURVIVE }; /* the worst first */
struct quorum_answer {
    enum votes_outcome outcome;
    const char *basis; /* as in crm_simulate(8) */
    char text[512];
};
/* Of the nodes that remain: by the votes, or as the user has said. */
struct quorum_answer quorum_after(const rehearsal_t *r, const struct rehearsal_failure *what);
/* Whether the nodes that a split cuts off keep quorum as well as those that remain. */
bool quorum_on_both_sides(const rehearsal_t *r, const struct rehearsal_failure *what);
/* Whether so many of all cluster nodes have quorum, by the votes that are assumed for a file. */
bool quorum_assumed(uint32_t members, uint32_t remaining);
/* Whether corosync runs with two_node, or is assumed to. */
bool quorum_has_two_node(const rehearsal_t *r);
void quorum_add_xml(xmlNode *failure, const struct quorum_answer *quorum);

/* ---- rehearsal_risks.c: each adds <risk> elements to a <failure> ---- */

/* Returns whether sbd resets the cluster nodes that remain. */
bool risk_of_reset(const rehearsal_t *r, const struct rehearsal_failure *what, enum votes_outcome votes,
                   xmlNode *failure);
/* Also <assumption> elements, which rehearsal_add() moves to the report. */
void risks_of_fencing(const rehearsal_t *r, const struct rehearsal_failure *what, xmlNode *failure);
/* number: of the service, from 0; after: where the nodes that remain run it. */
void risk_of_running_twice(const rehearsal_t *r, const struct rehearsal_failure *what, guint number,
                           const struct places *after, xmlNode *failure);

/* ---- rehearsal.c: what is prepared once, for rehearsal_play.c ---- */

struct rehearsal {
    xmlNode *cib;
    bool settled; /* cib is a settled_copy() */
    struct iso_now now;
    bool sanitized;
    enum rehearsal_quorum quorum;
    const struct rehearsal_votes *votes; /* NULL: they are assumed */
    pe_sched *present;        /* the cluster as it is */
    GPtrArray *nodes;         /* pe_node that may fail */
    bool as_configured;       /* no definition changed since things were started */
    uint32_t members, online; /* cluster nodes that are configured, and that are there */
    GPtrArray *services;      /* pe_rsc of present */
    struct places *places;    /* of each service */
    GHashTable *numbers;      /* id of a service -> its number, from 1 */
    GHashTable *durations;    /* "RSC TASK" -> ms, the longest that is recorded */
    enum condition *conditions; /* of each service */
    xmlNode *findings;          /* around those of the services and fence devices that are down */
    fence_survey_t *fencing;
    enum sbd_form sbd;
    xmlNode *work;       /* a CIB: the configuration, and the status that failures are played in */
    xmlNode *states;     /* in work, under another name: what the status begins with */
    GHashTable *touched; /* names of nodes whose states in the status may differ from that */
};

bool failure_loses(const struct rehearsal_failure *what, const char *node);
/* Whether a task starts, stops, moves or changes the role of a resource. */
bool rehearsal_is_move(enum pcmk_task task);
/* The key in durations; to g_free(). All instances of a clone share theirs. */
char *rehearsal_duration_key(const char *rsc, const char *task);

#endif
