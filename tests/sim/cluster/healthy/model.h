/* What the files of --healthy share. The checks know the configuration from this model and the services from
 * the agents' calls, so that they do not rest on the scheduler's opinion.
 *   run.c            the rounds of a run;  waiting.c: how time passes in them
 *   generate.c       the resources and constraints of a seed;  configuration.c: their XML
 *   model.c          questions about them
 *   agents.c         how long agents take, and which attributes they set
 *   requests.c       what the administrator asks for: moves, switchovers, stops
 *   routines.c       what should be harmless;  stacks.c: stops and starts of Pacemaker and corosync
 *   failure.c        the failure of --one-failure
 *   harm.c, orders.c, notifications.c    the checks
 *   exceptions.c     the harm that upstream does too, by its cause */
#ifndef TESTS_SIM_CLUSTER_HEALTHY_MODEL_H
#define TESTS_SIM_CLUSTER_HEALTHY_MODEL_H

#include "lib/common/text.h"
#include "tests/sim/cluster/excuses.h"
#include "tests/sim/cluster/healthy/healthy.h"

#define UNITS_MAX 16u
#define MEMBERS_MAX 3u
#define ORDERS_MAX (3 * UNITS_MAX)

enum action {
    NO_ACTION,
    START,
    STOP,
    PROMOTE,
    DEMOTE,
    MIGRATE_TO,
    MIGRATE_FROM,
    RELOAD,
    NOTIFY,
    PROBE,
    MONITOR,
    ACTIONS,
};

enum role { DOWN, STARTED, PROMOTED };

typedef uint32_t unit_set;   /* a bit for each index of a unit */
typedef uint32_t action_set; /* a bit for each action */

/* One primitive on one host. */
struct copy {
    struct member *member;
    struct host *host;
    enum role role;         /* by the calls that have succeeded; a death does not change it */
    enum action call, last; /* the latest call unless it has ended, and the one before */
    uint64_t called_at;
    uint32_t boot;        /* of the host at that time */
    struct host *target;  /* of a migration */
    unsigned value;       /* of its score or attribute; 0 = not set */
    uint64_t reported_at; /* since when that is set */
    uint64_t changed_at;  /* since when it has that value */
    bool dips;            /* the attribute is 0 for a moment */
    action_set announced; /* by a notification before the action */
    action_set owed;      /* announced and begun, so that a notification has to follow */
    struct host *router;  /* of a remote node, at the last decision before that */

    unsigned quiet_before[ACTIONS]; /* the round in which that call may make noise again */
};

/* A primitive. */
struct member {
    char id[24];
    struct unit *unit;
    action_set noisy; /* these change an attribute that no rule uses */
    struct copy on[HOSTS_MAX + REMOTES_MAX];
};

enum unit_kind { PLAIN, CLONE, PROMOTABLE, CONNECTION, MACHINE, BUNDLE };

/* A resource at the top of the configuration. Several members of a plain one or a clone are a group. */
struct unit {
    char id[24];
    unit_set bit;
    enum unit_kind kind;
    struct member members[MEMBERS_MAX];
    unsigned n_members;
    bool anywhere;    /* it may run on the remote and the guest node */
    bool is_disabled; /* by the request of this round */
    bool migrates, ordered, interleaved, notifies;
    unsigned clone_min, reconnect_s;
    action_set reports;  /* these calls of its first member set its score or attribute */
    unsigned delay_s;    /* of its attributes */
    struct unit *sensor; /* a rule needs the attribute of that clone, or NULL */
    unit_set family;     /* all that constraints may tie it to */
    unit_set attracts;   /* promotable clones that it is colocated with, directly or not */
    unit_set followers;  /* what a constraint may stop or move when this one does */
};

enum order_kind { MANDATORY, OPTIONAL, SERIALIZE };

/* `then` starts after that action of `first`, or of `either` if that is set. */
struct order {
    struct unit *first, *either, *then;
    enum action action; /* START or PROMOTE */
    enum order_kind kind;
    bool symmetrical;
    unsigned minimum; /* the clone-min of `first`, which sets ignore */
};

struct healthy {
    struct world *c;
    struct unit units[UNITS_MAX];
    struct order orders[ORDERS_MAX];
    unsigned n_units, n_orders;
    GString *constraints;
    struct host *spare;      /* a node that is always in standby, or NULL */
    unsigned workers;        /* the other cluster nodes, which come first */
    struct host *in_standby; /* by the request of this round, or NULL */
    unit_set released;       /* what a request or the failure of this round may stop or move */
    unit_set reloaded;       /* a reloadable parameter was changed in this round */
    bool has_restarted;      /* Pacemaker on a worker, in this round */
    action_set doomed;       /* the next of these calls fails */
    uint64_t busy_until;     /* an attribute's delay runs, or a monitor has yet to see a death */
    unsigned round;          /* 0 is the start */
    unsigned serial;         /* for values that have to be new */
    struct excuses *excuses;

    /* Pacemaker was stopped in this round ... */
    bool amid_handover;   /* ... while two hosts had the connection to the remote node */
    bool left_connection; /* ... on its host, in maintenance, and no other node could take it */
};

#define foreach_unit(u, m) for (struct unit *u = (m)->units; u < (m)->units + (m)->n_units; u++)
#define foreach_member(p, u) for (struct member *p = (u)->members; p < (u)->members + (u)->n_members; p++)
#define foreach_copy(x, m, p) for (struct copy *x = (p)->on; x < (p)->on + (m)->c->n + (m)->c->remotes; x++)

/* ---- model.c ---- */

extern const char *const action_names[ACTIONS];
enum action action_named(const char *name);
unsigned draw(struct healthy *m, unsigned limit);
bool chance(struct healthy *m, unsigned percent);
struct unit *some_unit(struct healthy *m);
struct host *some_worker(struct healthy *m);
struct unit *unit_of_kind(struct healthy *m, enum unit_kind kind); /* the first, or NULL */
bool is_cloned(const struct unit *u);
bool may_run_on(const struct healthy *m, const struct unit *u, const struct host *h);
struct copy *copy_find(struct healthy *m, const struct host *h, const char *rsc); /* or NULL */
struct copy *base_of(struct healthy *m, struct host *h); /* its container or connection, or NULL */
enum role true_role(const struct copy *copy);
enum action running_call(const struct copy *copy);
const struct member *missing_service(struct healthy *m); /* NULL: all runs as configured */
unit_set units_on(struct healthy *m, const struct host *h);
unit_set with_followers(struct healthy *m, unit_set units);
unit_set residents_of(struct healthy *m, const struct unit *node); /* what may run on the node that it is */
void release(struct healthy *m, unit_set units);                   /* with their followers */

/* ---- generate.c, agents.c ---- */

void generate(struct healthy *m);
void attribute_dip(struct healthy *m, struct copy *copy, uint64_t us);

/* ---- the administrator ---- */

void pass_up_to(struct healthy *m, unsigned seconds);
void await(struct healthy *m, bool (*is_over)(struct healthy *m), const char *complaint);
void await_joins(struct healthy *m); /* and the answer to the last command */
void await_idle(struct healthy *m);
struct host *console(struct healthy *m); /* a node that has joined, once the last command has returned */
void set_meta(struct healthy *m, const struct unit *u, const char *name, const char *value);
void request_something(struct healthy *m);
void requests_undo(struct healthy *m);
void do_a_routine(struct healthy *m);
void spare_takes_a_step(struct healthy *m);
void stack_restart(struct healthy *m, struct host *h);
void stacks_restart_all(struct healthy *m);

/* ---- failure.c ---- */

void failure_comes(struct healthy *m);
bool failure_hits(struct healthy *m, const struct copy *copy); /* the call that begins */

/* ---- the checks, of the call that begins or of the idle cluster ---- */

enum harm {
    NEEDLESS_STOP,
    NEEDLESS_DEMOTION,
    NEEDLESS_PROMOTION,
    NEEDLESS_MIGRATION,
    SECOND_COPY,
    HALF_OF_THE_ANSWERS,
    EARLY_START,
    EARLY_STOP,
    OVERLAP,
    LOST_NOTIFICATION,
    HARMS,
};

/* Fails the run unless an exception applies. The text follows the names of the copy and its host. */
void harm_report(struct healthy *m, enum harm harm, const struct copy *copy, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
void harm_check_call(struct healthy *m, const struct copy *copy);
void orders_check_call(struct healthy *m, const struct copy *copy);
void notifications_see_call(struct healthy *m, struct copy *copy, GHashTable *params);
void notifications_check_idle(struct healthy *m);

/* ---- exceptions.c ---- */

void excuses_reset(struct healthy *m); /* a round begins */
void excuses_see_idle(struct healthy *m);
bool is_excused(struct healthy *m, enum harm harm, const struct copy *copy);
bool scores_keep_turning(const struct healthy *m); /* each delayed score asks for another switchover */

#endif
