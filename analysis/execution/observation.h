/* What happens to all resources and nodes while a change is carried out, beside what was forecast. The caller
 * shows it each new version of the CIB. Pure. */
#ifndef PE_OBSERVATION_H
#define PE_OBSERVATION_H

#include "analysis/plan/plan.h"

typedef struct observation observation_t;

/* An operation that has failed since the plan was made. */
struct observed_failure {
    const char *resource, *service, *node, *task;
    const char *text; /* a clause, with the agent's reason */
};

/* A top-level resource has lacked a primitive that served before, or its promoted instance. */
struct observed_absence {
    const char *service;
    bool is_forecast;
    bool is_over;
    guint failures_before; /* so many had been seen when it first began */
    int64_t seconds;       /* all of its absences together, until the last look */
    const char *places;    /* places_text() at the last look; NULL: it is no longer configured */
    int64_t since;         /* of the one that is not over */
};

struct observed_fencing {
    const char *node;
    const char *reason; /* a clause; or NULL */
    bool is_forecast;
    bool is_done; /* false: the node is still unclean */
};

/* It begins with the plan's CIB. The plan must outlive it, and keeps its texts. */
observation_t *observation_new(plan_t *plan);
void observation_free(observation_t *o);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(observation_t, observation_free)

/* Probes have found where the unmanaged services really run. That is no interruption, but how they were at
 * the beginning. */
void observation_correct(observation_t *o, pe_sched *s);
/* What that plan forecasts is no surprise either. */
void observation_expect(observation_t *o, const plan_t *plan);
/* s: a decision. */
void observation_look(observation_t *o, pe_sched *s);
/* Takes the fencer's history: a node's name -> a text that differs for each fencing that has succeeded. The
 * first one is the state at the beginning. It shows a fencing that no look has seen. NULL is ignored. */
void observation_take_history(observation_t *o, GHashTable *history);

const GArray *observation_failures(const observation_t *o);    /* struct observed_failure */
const GPtrArray *observation_absences(const observation_t *o); /* struct observed_absence */
const GPtrArray *observation_fencings(const observation_t *o); /* struct observed_fencing */
const struct observed_absence *observation_absence(const observation_t *o, const char *service); /* or NULL */
bool observation_has_surprise_fencing(const observation_t *o);
/* Whether the service worked at the beginning, or lacks now what it had then. */
bool observation_had_worked(const observation_t *o, const char *service);
/* Whether a primitive that served at the beginning is no longer configured. */
bool observation_has_deletion(const observation_t *o);
/* Whether the node is on its way into the cluster. One that was pending all along need not be. */
bool observation_is_joining(const observation_t *o, const pe_node *n);
/* Whether it is there, and has been seen away. */
bool observation_has_returned(const observation_t *o, const pe_node *n);

/* Such as "alpha", "promoted on alpha, running on beta" or "stopped". To g_free(). */
char *places_text(const struct places *places);

#endif
