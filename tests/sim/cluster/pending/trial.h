/* A cell of the table names an operation, its outcome, its place and an event. A trial runs one cell at one
 * moment. Files:
 *   table.c          the cells and their moments, a process for each trial, and the report
 *   configuration.c  the cluster
 *   operations.c     how each operation comes to be pending
 *   events.c         what happens then
 *   calls.c          the agents' calls: which is held, and which are needless
 *   verdict.c        what must hold afterwards;  exceptions.c: unless it is a known fault
 */
#ifndef TESTS_SIM_CLUSTER_PENDING_TRIAL_H
#define TESTS_SIM_CLUSTER_PENDING_TRIAL_H

#include "lib/common/text.h"
#include "tests/sim/cluster/excuses.h"
#include "tests/sim/cluster/pending/pending.h"

#define OPERATION_S 15U /* how long the pending operation takes, unless it hangs ... */
#define TIMEOUT_S 100U  /* ... for so long */
#define ESCALATION_S 5U
/* An operation that outlasts succeeds after so long. The DC then gives a probe up after twice PROBE_S, since
 * that is both the probe's timeout and cluster-delay. */
#define OUTLASTING_S 80U
#define PROBE_S 10U

/* The resources. All are sticky, and the subject would otherwise prefer the spare node. */
#define SUBJECT "subject"     /* has the pending operation, if it is a primitive ... */
#define INSTANCE "instance"   /* ... or this, if it is a clone or in a bundle */
#define PARTNER "partner"     /* is tied to a primitive by constraints */
#define NEIGHBOUR "neighbour" /* is unrelated and in the same place; beside a bundle, on its host */
#define STRANGER "stranger"   /* is unrelated and on the spare node */

/* The cluster nodes, by their part when the event comes. The member has the connection or container. */
enum { DC_NODE, MEMBER_NODE, SPARE_NODE, ABSENT_NODE };

enum outcome_kind { SUCCEEDS, FAILS, HANGS, OUTLASTS, OUTCOMES };
enum place { ON_DC, ON_MEMBER, ON_REMOTE, ON_GUEST, ON_REPLICA, PLACES };
enum tie { NO_PARTNER, PARTNER_BEFORE, PARTNER_AFTER, PARTNER_BESIDE };

struct trial;

struct operation {
    const char *name;
    const char *action;
    void (*cause)(struct trial *t); /* NULL: it recurs */
    enum tie tie;
    bool is_promotable, is_migration;
    bool begins_on_spare; /* the service, or its promoted instance */
    bool is_counted;      /* its failure raises the fail count */
};

struct table_event {
    const char *name;
    void (*strike)(struct trial *t);
    const char *(*lacks_meaning)(enum place place); /* why, or NULL; may itself be NULL */
    const char *(*is_unfinished)(struct trial *t);  /* in the same way */
    void (*undo)(struct trial *t);                  /* when the cluster has settled; may be NULL */
};

struct cell {
    const struct operation *operation;
    enum outcome_kind outcome;
    enum place place;
    const struct table_event *event;
    bool has_lock;   /* shutdown-lock */
    bool has_new_dc; /* another DC has requested the operation */
};

struct call {
    struct host *host;
    uint32_t boot;
    struct agent *agent;            /* NULL when it has ended */
    const char *rsc, *action, *key; /* interned; the last is the transition key */
    const char *address;            /* interned */
    int call_id;                    /* of its operation in the executor */
    unsigned interval_ms;
    uint64_t began_at, ended_at;
    int rc;
};

struct trial {
    struct world *c;
    struct cell cell;
    struct host *place;
    struct host *host;   /* the cluster node that is the place, or has its connection */
    uint32_t first_life; /* of its controller, before the event */
    const char *subject; /* SUBJECT or INSTANCE */

    /* What the configuration says now, interned. */
    const char *address, *setting;
    bool is_deleted;

    /* calls.c */
    bool is_armed;     /* the next call of the operation is held, and all calls are judged */
    GPtrArray *calls;  /* struct call, since then */
    struct call *held; /* NULL: it has not begun */
    bool had_dc;       /* when it ended */
    bool is_recorded;  /* a CIB has had its result ... */
    int recorded_rc;   /* ... with this code */

    /* What the event has done. */
    uint64_t struck_at;
    uint64_t commands_end; /* until then it gives further commands */
    uint64_t answered_at;  /* when no answer was last overdue */
    uint64_t disturbed;    /* a bit for each host that may be fenced, and whose services may stop */
    bool is_released;      /* the subject and its partner may stop anywhere */
    bool ends_dc;          /* an election follows */
    bool is_moving;        /* the connection */
    bool needs_no_join;
    bool is_suspended;  /* services need not run until the event is undone */
    bool is_erased;     /* the subject's history was, by the administrator or with a daemon's memory */
    bool is_uncounted;  /* fail counts may be cleared or lost */
    bool is_unanswered; /* a request may have been lost with its connection */
    struct host *lost;  /* whose recovery must begin in time, or NULL */

    bool is_excused; /* the trial has met a known fault */
};

static inline struct host *node_of_trial(const struct trial *t, unsigned part)
{
    return &t->c->host[part];
}

static inline bool is_disturbed(const struct trial *t, const struct host *h)
{
    return (t->disturbed >> h->index & 1U) != 0;
}

static inline bool ends_well(const struct trial *t)
{
    return t->cell.outcome == SUCCEEDS || t->cell.outcome == OUTLASTS;
}

/* In seconds. An operation that hangs ends with its timeout. */
static inline unsigned duration_of(const struct trial *t)
{
    return t->cell.outcome == HANGS ? TIMEOUT_S : t->cell.outcome == OUTLASTS ? OUTLASTING_S : OPERATION_S;
}

/* ---- configuration.c ---- */

/* Starts the cluster of the cell, and leaves it at rest with every resource in its place. */
bool trial_start_cluster(struct trial *t);
void trial_shorten_probes(struct trial *t);

/* ---- operations.c, events.c: each list ends with a row without a name ---- */

extern const struct operation operations[];
extern const struct table_event table_events[];

void trial_disturb(struct trial *t, struct host *h);

/* ---- calls.c ---- */

bool call_is_running(const struct call *call);
bool call_has_failed(const struct call *call);

/* ---- verdict.c ---- */

/* The DC that has finished its join, or NULL. */
struct host *working_dc(struct world *c);
const xmlNode *trial_history(const xmlNode *cib, const struct host *h, const char *rsc);
/* After the event: lets the cluster settle, and fails the run if the outcome is wrong. */
void trial_judge(struct trial *t);

/* ---- exceptions.c ---- */

/* Removes a service that the call is bound to overlook, so that the trial can go on. */
void accept_setting(const struct trial *t, const struct call *call, GHashTable *params);
/* Whether a known fault explains that the failure of the held call is not counted. */
bool excuse_fail_count(struct trial *t);
bool excuse_stop(struct trial *t, const struct call *call);
bool excuse_late_recovery(struct trial *t);

#endif
