/* A run of --healthy: the cluster starts, and rounds of the administrator's work follow. A round begins and
 * ends with an idle cluster in which everything runs. */
#include "tests/sim/cluster/healthy/model.h"
#include "tests/sim/cluster/incidents.h"

#define ROUNDS 8u
#define ROUTINES_MAX 2u /* in a row */

void plan_healthy(struct world *c)
{
    c->plan = (struct plan){.healthy = true, .fencing = true, .counted = true, .no_quorum_policy = "stop"};
    c->plan.reloads = true;
    c->plan.remote = sim_chance(c->sim, 30);
    c->plan.guest = sim_chance(c->sim, c->guests);
    c->plan.bundle = sim_chance(c->sim, c->guests);
    c->plan.spread_us = sim_chance(c->sim, 60) ? 0 : (unsigned)sim_below(c->sim, 5000);
}

void plan_one_failure(struct world *c)
{
    plan_healthy(c);
    c->plan.one_failure = true;
}

static void do_routines(struct healthy *m, unsigned count, bool with_failure)
{
    if (with_failure) {
        pass_up_to(m, 3);
        failure_comes(m);
    }
    for (unsigned i = 0; i < count && !m->c->sim->failed; i++) {
        pass_up_to(m, chance(m, 50) ? 2 : 10);
        do_a_routine(m);
    }
    await_idle(m);
    m->doomed = 0;
}

/* A start may wait for its probe on a node that has corosync but no Pacemaker. */
static void expect_all_to_run(struct healthy *m)
{
    if (missing_service(m) != NULL && m->spare != NULL && m->spare->node->alive) {
        host_start_stack(m->spare);
        await_idle(m);
    }
    const struct member *missing = missing_service(m);

    if (missing != NULL) {
        cluster_fail(m->c, NULL, "[not-running] the DC is idle, and %s does not run as configured",
                     missing->id);
    }
}

static void play_round(struct healthy *m)
{
    bool fails = m->c->plan.one_failure;

    sim_note(m->c->sim, NULL, "* a round begins");
    m->released = m->reloaded = 0;
    m->has_restarted = m->amid_handover = m->left_connection = false;
    excuses_reset(m);
    if (chance(m, fails ? 80 : 50)) {
        bool fails_first = fails && chance(m, 50);

        request_something(m);
        do_routines(m, draw(m, ROUTINES_MAX + 1), fails_first);
        requests_undo(m);
        do_routines(m, draw(m, ROUTINES_MAX), fails && !fails_first);
    } else {
        do_routines(m, 1 + draw(m, ROUTINES_MAX), fails);
    }
    admin_cleanup_failed(console(m));
    await_idle(m);
    expect_all_to_run(m);
}

static void play(struct healthy *m)
{
    struct world *c = m->c;

    excuses_reset(m);
    cluster_begin(c);
    await_joins(m);
    do_routines(m, draw(m, ROUTINES_MAX), false);
    expect_all_to_run(m);
    incidents_watch(c);
    for (m->round = 1; m->round <= ROUNDS && !c->sim->failed; m->round++) {
        play_round(m);
    }
    if (m->spare != NULL) {
        host_start_stack(m->spare);
    }
    requests_undo(m);
    await_idle(m);
    incidents_unwatch(c);
    cluster_rests(c);
}

bool healthy_run(struct world *c)
{
    struct healthy *m = c->healthy = g_new0(struct healthy, 1);

    m->c = c;
    m->constraints = g_string_new(NULL);
    m->workers = c->n;
    if (c->n > 2 && chance(m, 70)) {
        m->spare = &c->host[--m->workers];
    }
    generate(m);
    play(m);
    if (c->sim->failed && strchr(c->sim->reason, '[') == NULL) { /* a check that all modes have */
        g_strlcat(c->sim->reason, " [general]", sizeof c->sim->reason);
    }
    g_string_free(m->constraints, TRUE);
    g_free(m->excuses);
    g_free(m);
    c->healthy = NULL;
    return !c->sim->failed;
}
