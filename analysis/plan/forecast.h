/* What the cluster does after a change, until it is at rest (doc/design/plans.md). Pure. */
#ifndef PE_FORECAST_H
#define PE_FORECAST_H

#include <glib.h>

#include "analysis/rehearsal/services.h"
#include "pengine/fitness.h"

enum certainty { CERTAINLY_NOT, POSSIBLY, CERTAINLY };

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
    bool lacks_new;         /* it is down, and so is a primitive that the change adds to it */
    bool is_blocked;        /* at the end it should stop or move, and cannot */
    const char *diagnosis;  /* of either: a clause that says why; else NULL */
    bool may_stay_down;     /* it runs now, and is down at the end if an agent sets nothing */
};

struct forecast_fencing {
    const char *node, *reason;
    bool is_certain;
};

struct forecast {
    GPtrArray *services; /* struct forecast_service, in the order of the configuration */
    GArray *fencings;    /* struct forecast_fencing */
    GHashTable *by_id;
};

const struct forecast_service *forecast_of(const struct forecast *f, const char *id); /* or NULL */

#endif
