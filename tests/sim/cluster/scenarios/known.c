/* Faults that are known and not fixed (doc/known-faults.md). Each scenario fails when its fault is gone. */
#include "tests/sim/cluster/scenarios/common.h"

static const struct plan suicidal = {.fencing = true, .singles = 1, .no_quorum_policy = "suicide"};

static const struct plan suicidal_and_hasty = {
    .fencing = true, .singles = 1, .no_quorum_policy = "suicide", .boot_ms = 5000, .switch_waits_ms = 12000};

static const struct plan late_switch = {.fencing = true,
                                        .singles = 1,
                                        .no_quorum_policy = "stop",
                                        .switch_late_ms = 12000,
                                        .switch_waits_ms = 10000};

static const struct plan without_a_device = {.fencing = true,
                                             .singles = 1,
                                             .no_quorum_policy = "stop",
                                             .remote = true,
                                             .remote_cuts = true,
                                             .remote_unfenced = true};

static const struct plan with_remote = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .remote = true};

static bool switches_itself_off(struct world *c)
{
    struct host *h = not_dc(c);

    isolate(h);
    seconds(c, 30);
    memset(c->sim->link, 0, sizeof c->sim->link);
    seconds(c, 60);
    return still_happens(c, KNOWN("switched-itself-off"), h->fencings > 1);
}

static bool returns_to_a_minority(struct world *c)
{
    struct host *dc = dc_of(c), *other = not_dc(c);

    for (unsigned i = 0; i < c->n; i++) {
        if (&c->host[i] != dc && &c->host[i] != other) {
            host_power_off(&c->host[i], "power fails");
        }
    }
    seconds(c, 60);
    return reached(c, "has started again since its fencing was requested, and has run nothing") &&
           still_happens(c, KNOWN("returns-to-a-minority"), other->fencings > 1);
}

static bool starts_before_the_cut(struct world *c)
{
    struct host *h = not_dc(c);

    host_stop_pacemaker(h);
    seconds(c, 60);
    admin_fence(dc_of(c), h->name);
    host_power_on(h, SIM_SECOND);
    seconds(c, 90);
    return reached(c, "came back while it was being fenced") &&
           still_happens(c, KNOWN("returned-before-the-result"), h->fencings > 1);
}

static bool is_elected_before_the_cut(struct world *c)
{
    struct host *h = not_dc(c);

    return_before_the_cut(c, h, h);
    return reached(c, "it does not count as down") &&
           still_happens(c, KNOWN("returned-before-the-result"), h->fencings > 1);
}

static bool cannot_be_fenced(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME);

    admin_move(dc_of(c), "single1", REMOTE_NAME);
    seconds(c, 60);
    host_power_off(remote, "power fails");
    seconds(c, 300);
    return still_happens(c, KNOWN("remote-without-device"), host_of(c, "single1") == NULL);
}

/* The status is not stored, so the node is unseen, and only a start of its connection would excuse that. */
static bool starts_with_a_disabled_remote(struct world *c)
{
    const struct host *remote = host_find(c, REMOTE_NAME);

    admin_role(dc_of(c), REMOTE_NAME, "Stopped");
    seconds(c, 60);
    for (unsigned i = 0; i < c->n; i++) {
        host_stop_stack(&c->host[i]);
    }
    seconds(c, 60);
    expect(c, remote->fencings == 0, "the remote node was fenced before the start");
    for (unsigned i = 0; i < c->n; i++) {
        host_start_stack(&c->host[i]);
    }
    seconds(c, 60);
    return still_happens(c, KNOWN("disabled-remote-at-start"), remote->fencings > 0);
}

static bool agent_answers_too_late(struct world *c)
{
    struct host *h = not_dc(c);

    c->plan.switch_waits_ms = 60000;
    c->plan.boot_ms = 100000;
    host_power_off(h, "power fails");
    for (unsigned waited = 0; waited < 60 && h->fencings == 0; waited++) {
        seconds(c, 1);
    }
    c->plan.switch_waits_ms = 0;
    seconds(c, 200);
    return reached(c, "Fencing operation %d for %s failed") &&
           still_happens(c, KNOWN("fenced-but-failed"), h->fencings > 1);
}

const struct scenario known_scenarios[] = {
    {"known/switched-itself-off", 1, 3, &suicidal, switches_itself_off,
     "a node that has switched itself off is fenced by the others, too"},
    {"known/returns-to-a-minority", 2, 5, &suicidal_and_hasty, returns_to_a_minority,
     "a node that returns to a partition without quorum is fenced again"},
    {"known/starts-before-the-cut", 4, 3, &late_switch, starts_before_the_cut,
     "a node that starts between the request and the power cut is fenced again"},
    {"known/elected-before-the-cut", 52, 3, &sluggish, is_elected_before_the_cut,
     "a node that returns and becomes the DC between the request and the power cut is fenced again"},
    {"known/remote-without-device", 3, 3, &without_a_device, cannot_be_fenced,
     "the service of a lost remote node that nothing can fence stays down"},
    {"known/disabled-remote-at-start", 1, 3, &with_remote, starts_with_a_disabled_remote,
     "a remote node whose connection is disabled is fenced when the cluster starts"},
    {"known/answer-after-the-timeout", 1, 3, &plain, agent_answers_too_late,
     "a node whose fence agent succeeds after the request's timeout is fenced again"},
    {0},
};
