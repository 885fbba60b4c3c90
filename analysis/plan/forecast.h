/* What the cluster does after a change, until it is at rest (doc/design/plans.md). Pure. */
#ifndef PE_FORECAST_H
#define PE_FORECAST_H

#include <glib.h>

#include "analysis/play/services.h"
#include "pengine/fitness.h"

enum certainty { CERTAINLY_NOT, POSSIBLY, CERTAINLY };

enum watch { WATCH_KEPT, WATCH_NOT_RECOVERED, WATCH_NOT_MONITORED };

/* A start, stop, promote, demote, migrate_to, migrate_from or reload. */
struct forecast_action {
    const char *resource; /* a primitive, without the number of an anonymous instance */
    const char *task, *node;
    bool is_certain;
};

/* A top-level resource: a service, a fence device or a connection. */
struct forecast_service {
    const char *id, *kind;
    bool is_service;             /* false: a fence device or a connection */
    bool is_deleted;             /* from the configuration, at the end */
    struct places before, after; /* after: if the agents do as expected */
    enum outcome outcome;
    enum certainty changes;     /* whether anything is done to it */
    enum certainty interrupted; /* whether its users notice */
    const char *depends_on; /* a score, an attribute or a timing that decides `after`; NULL: it is certain */
    GArray *actions;        /* struct forecast_action, each once */
    bool is_down;           /* at the end it should run or be promoted, and is not */
    bool lacks_new;         /* it is down, and so is what the change adds to it or edits in it */
    bool is_blocked;        /* at the end it should stop or move, and cannot */
    const char *diagnosis;  /* of either: a clause that says why; else NULL */
    bool may_stay_down;     /* it runs now, and is down at the end if an agent sets nothing */
    const char *doubt;      /* of that: a clause that says why; else NULL */
    const char *cleanup;    /* with lacks_new: the command that erases a failure which keeps it down */
    const char *ended, *begun; /* if it runs before and after: the members that stop or start; or NULL */
    bool probably_fails;       /* by the advice */
    bool loses_replicas;       /* only its promoted instances are left */
    enum watch watch;          /* WATCH_KEPT, or what the cluster no longer does for a part that runs */
};

struct forecast_fencing {
    const char *node, *reason;
    bool is_certain;
    const char *fails; /* a clause on why it is due but does not come about; NULL: it does */
};

/* A node that could be fenced before the change, and cannot afterwards. */
struct forecast_unfenceable {
    const char *node, *reason;
};

struct forecast {
    GPtrArray *services;         /* struct forecast_service, in the order of the configuration */
    GArray *fencings;            /* struct forecast_fencing */
    GArray *unfenceable;         /* struct forecast_unfenceable */
    unsigned fenced_on_failure;  /* so many more nodes are fenced if certain starts fail */
    unsigned unclean_on_failure; /* so many would have to be fenced then, and cannot be */
    GHashTable *by_id;
    GHashTable *by_primitive; /* the id of a primitive at the end -> its struct forecast_service */
    GHashTable *started;      /* the ids of the primitives that the usual play starts */
};

const struct forecast_service *forecast_of(const struct forecast *f, const char *id); /* or NULL */

#endif
