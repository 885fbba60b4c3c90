/* What the files of the rehearsal share: services and where they run. */
#ifndef PE_REHEARSAL_PARTS_H
#define PE_REHEARSAL_PARTS_H

#include <glib.h>
#include "analysis/diagnosis/diagnosis.h"
#include "analysis/diagnosis/fence_survey.h"
#include "pengine/pengine.h"
#include "analysis/rehearsal/rehearsal.h"
#include "analysis/play/play.h"
#include "stonithd/devices/self_fencing.h"

/* ---- rehearsal_now.c ---- */

/* Of a service before anything fails. */
enum condition { CONDITION_SERVES, CONDITION_DISABLED, CONDITION_STARTING, CONDITION_DOWN };
/* NULL for one that serves. */
const char *condition_text(enum condition condition);
bool any_enabled(const rehearsal_t *r);
/* Sets conditions and findings; all else is prepared. */
void look_at_present(rehearsal_t *r);
/* Adds the <finding> about a failure that has not happened. standby: the node whose standby is only supposed,
 * or NULL. */
void add_supposed_finding(xmlNode *parent, const struct diagnosis_finding *f, const char *standby);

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

/* ---- rehearsal.c: what is prepared once, for rehearsal_failure.c ---- */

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
    struct places nowhere;
    GStringChunk *texts;      /* of all plays */
    void (*consult)(diagnosis_t *d, void *arg);
    void *arg;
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

#endif
