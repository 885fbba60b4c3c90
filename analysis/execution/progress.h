/* How far the cluster has come with a step. The caller shows it each new version of the CIB. Pure. */
#ifndef PE_PROGRESS_H
#define PE_PROGRESS_H

#include "analysis/execution/observation.h"

typedef struct progress progress_t;

enum progress_state { PROGRESS_WAITS, PROGRESS_DONE, PROGRESS_FAILED };

struct progress_look {
    enum progress_state state;
    const char *text;      /* sentences on what has failed, or on what is awaited; NULL when it is done */
    const GPtrArray *news; /* lines on what has happened since the last look */
    bool has_work;         /* it waits for an operation or a fencing, and not only for an agent or a node */
    bool has_setback;      /* since then an operation has failed, and the cluster has more to do */
    bool may_end;          /* it waits only for first monitors, whose time may be over without harm */
    unsigned linger_s;     /* it is done only if no later look within this time says otherwise */
    unsigned patience_s;   /* if it waits like this for so long, it has failed; 0: there is no such time */
};

/* A service that the plan concerns, and that does not work at the last look. */
struct progress_trouble {
    const char *service;
    const char *text; /* sentences */
    bool is_forecast;
    bool is_unstable; /* it may run at the moment, but has failed again and again, or while it was watched */
    bool is_up_to_agent; /* a score or an attribute would bring it up */
};

/* Both must outlive it. Its texts live as long as the plan. The observation gets each look. */
progress_t *progress_new(plan_t *plan, observation_t *observation);
void progress_free(progress_t *p);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(progress_t, progress_free)

/* Also awaits the services that a remainder of the plan concerns. replaces: it knows what the probes have
 * found, so its forecast now says which services have to work. */
void progress_expect(progress_t *p, plan_t *remainder, bool replaces);
/* Also awaits those of an earlier one, whose plan must outlive both. */
void progress_inherit(progress_t *p, const progress_t *earlier);
bool progress_concerns(const progress_t *p, const char *service);
/* Whether the service has had a failure while it was concerned. */
bool progress_has_failed(const progress_t *p, const char *service);

/* Before the step is written. cib: the one that it is written to. */
void progress_begin(progress_t *p, guint step, xmlNode *cib, struct iso_now now);
/* After a step that is done: from now on, any failure of a service that the plan concerns fails it. */
void progress_watch(progress_t *p);
/* After a step that has failed: it has no aim any more, and ends when the cluster has come to rest. */
void progress_give_up(progress_t *p);
/* dc_is_idle: it has said so of this version of the CIB. */
struct progress_look progress_look(progress_t *p, xmlNode *cib, struct iso_now now, bool dc_is_idle);
const GArray *progress_troubles(const progress_t *p); /* struct progress_trouble */
/* Whether a failed operation has kept the subject from the node to which a step was to bring it. */
bool progress_has_failed_to_arrive(const progress_t *p);

#endif
