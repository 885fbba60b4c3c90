/* What the files of scenarios share. */
#ifndef TESTS_SIM_CLUSTER_SCENARIOS_COMMON_H
#define TESTS_SIM_CLUSTER_SCENARIOS_COMMON_H

#include "tests/sim/cluster/excuses.h"
#include "tests/sim/cluster/scenarios/scenarios.h"

/* ---- one table for each subject, in the file of that name ---- */

extern const struct scenario by_hand_scenarios[], cib_scenarios[], daemons_scenarios[], disks_scenarios[],
    fencing_scenarios[], losses_scenarios[], membership_scenarios[], migration_scenarios[],
    orders_scenarios[], reasons_scenarios[], remote_scenarios[], remote_stop_scenarios[],
    resources_scenarios[], restarts_scenarios[], shutdown_scenarios[], transitions_scenarios[],
    unprobed_scenarios[], watchdog_scenarios[];
extern const struct scenario again_scenarios[];
extern const struct scenario known_daemons_scenarios[];
extern const struct scenario known_remote_scenarios[], refencing_scenarios[];
extern const struct scenario known_watchdog_scenarios[], watchdog_left_scenarios[];
extern const struct scenario known_resources_scenarios[];
extern const struct scenario what_if_scenarios[], lists_scenarios[];
extern const struct scenario values_scenarios[], waits_scenarios[], supervisor_scenarios[];

/* ---- plans ---- */

extern const struct plan plain;           /* fencing, and resources of each kind */
extern const struct plan unfenced;        /* no fencing, so a failed stop is left to the administrator */
extern const struct plan moving;          /* single1 can be migrated live, and takes 15 s to start */
extern const struct plan quick;           /* a fenced host is up again before the others miss it */
extern const struct plan judged_unfenced; /* a quorum device, and no fencing */
extern const struct plan sluggish;        /* the power is cut 3 s late, and the answer takes 15 s more */

/* ---- steps ---- */

void seconds(struct world *c, unsigned s); /* lets virtual time pass */
void isolate(const struct host *h);        /* cuts its links to the other cluster nodes */
/* Migrates single1 live, and returns when it is active on the target, before its stop on the source. */
bool move(struct world *c, struct host *to);
/* Asks for single1 on that host, and expects it there 200 s later. */
bool fetch(struct world *c, struct host *to);
/* The source of single1's live migration loses its power. Neither end is the DC. Returns the target. */
struct host *break_migration(struct world *c);
/* Cuts h off until the DC has requested its fencing. The winner of the election that follows is given. */
void return_before_the_cut(struct world *c, struct host *h, struct host *winner);

/* Fails the run unless ok. It is inline so that the static analyzer sees that it returns ok. */
static inline bool expect(struct world *c, bool ok, const char *what)
{
    if (!ok && !c->sim->failed) {
        cluster_fail(c, NULL, "%s", what);
    }
    return ok;
}

/* Fails the run unless a daemon has logged a message whose format has that text: a scenario that misses the
 * defence it was written for proves nothing. */
bool reached(struct world *c, const char *text);
bool has_logged(struct world *c, const char *text); /* the same, but it only asks */

/* ---- hosts ---- */

struct host *dc_of(struct world *c); /* or NULL */
struct host *not_dc(struct world *c);
struct host *busy_member(struct world *c);               /* moves single1 to a node that is not the DC */
struct host *host_of(struct world *c, const char *name); /* where that service is active, or NULL */
struct host *host_of_promoted(struct world *c);          /* or NULL */
struct host *third(struct world *c, const struct host *a, const struct host *b); /* neither a nor b */
bool has_joined(struct world *c, struct host *h); /* it follows a DC, in a ring of all nodes */

#endif
