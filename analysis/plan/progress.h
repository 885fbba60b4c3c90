/* How far the cluster has come with a step. The caller shows it each new version of the CIB. Pure. */
#ifndef PE_PROGRESS_H
#define PE_PROGRESS_H

#include "analysis/plan/plan.h"

typedef struct progress progress_t;

enum progress_state { PROGRESS_WAITS, PROGRESS_DONE, PROGRESS_FAILED };

/* An operation that has failed since the plan was made. */
struct progress_failure {
    const char *resource, *node, *task;
    const char *text; /* a clause, with the agent's reason */
};

struct progress_look {
    enum progress_state state;
    const char *text;      /* sentences on what has failed, or on what is awaited; NULL when it is done */
    const GPtrArray *news; /* lines on what has happened since the last look */
};

/* The plan must outlive it. Its texts live as long as the plan. */
progress_t *progress_new(plan_t *plan);
void progress_free(progress_t *p);
/* Also awaits the services that this plan concerns: a remainder, which knows what the probes have found. */
void progress_expect(progress_t *p, plan_t *plan);
/* Before the step is written. cib: the one that it is written to. */
void progress_begin(progress_t *p, guint step, xmlNode *cib, struct iso_now now);
/* dc_is_idle: it has said so of this version of the CIB. */
struct progress_look progress_look(progress_t *p, xmlNode *cib, struct iso_now now, bool dc_is_idle);
const GArray *progress_failures(const progress_t *p); /* struct progress_failure */

/* Such as "alpha", "promoted on alpha, running on beta" or "stopped". To g_free(). */
char *places_text(const struct places *places);

#endif
