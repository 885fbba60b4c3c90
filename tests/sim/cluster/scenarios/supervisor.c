/* [hung-supervisor] A daemon hangs together with pacemakerd. systemd replaces pacemakerd, and the next one
 * replaces the daemon. */
#include "tests/sim/cluster/scenarios/common.h"
#include "tests/sim/cluster/unattended/unattended.h"

static const struct plan with_switch = {.fencing = true, .singles = 1, .no_quorum_policy = "stop"};
static const struct plan with_sbd = {
    .fencing = true, .no_switch = true, .watchdog_s = 10, .singles = 1, .no_quorum_policy = "stop"};

/* The services come back while the faults last. Then those are repaired. */
static bool recovers(struct world *c)
{
    bool has_recovered = unattended_recovers(c, "no-recovery");

    for (struct host *h = c->host; h < c->host + c->n; h++) {
        h->lasting = NO_LASTING_FAULT;
    }
    return has_recovered && reached(c, "Tracking existing");
}

static bool dc_hangs(struct world *c)
{
    service_die(busy_member(c), "single1");
    lasting_strike(dc_of(c), DAEMON_HANGS, CONTROLD);
    return recovers(c);
}

static bool member_hangs_in_election(struct world *c)
{
    struct host *dc = dc_of(c), *h = busy_member(c);

    lasting_strike(third(c, dc, h), DAEMON_HANGS, CONTROLD);
    daemon_kill(daemon_of(dc, CONTROLD));
    service_die(h, "single1");
    return recovers(c);
}

static bool executor_hangs(struct world *c)
{
    struct host *h = busy_member(c);

    lasting_strike(h, DAEMON_HANGS, EXECD);
    service_die(h, "single1");
    return recovers(c);
}

static bool dc_fencer_hangs(struct world *c)
{
    lasting_strike(busy_member(c), STAYS_OFF, EXECD);
    lasting_strike(dc_of(c), DAEMON_HANGS, FENCED);
    return recovers(c);
}

static bool member_fencer_hangs(struct world *c)
{
    struct host *h = busy_member(c);

    lasting_strike(third(c, dc_of(c), h), DAEMON_HANGS, FENCED);
    lasting_strike(h, STAYS_OFF, EXECD);
    return recovers(c);
}

static bool scheduler_hangs(struct world *c)
{
    struct host *dc = dc_of(c), *h = busy_member(c);

    lasting_strike(dc, DAEMON_HANGS, SCHEDULERD);
    lasting_strike(third(c, dc, h), DAEMON_KEEPS_ENDING, CONTROLD);
    service_die(h, "single1");
    return recovers(c);
}

static bool launcher_hangs_alone(struct world *c)
{
    uint64_t starts = c->starts, processes = c->processes;

    host_hang_launcher(dc_of(c));
    seconds(c, 120);
    return reached(c, "Tracking existing") &&
           expect(c, c->fencings == 0 && c->starts == starts && c->processes == processes,
                  "a node was fenced, or a service or daemon restarted");
}

const struct scenario supervisor_scenarios[] = {
    {"supervisor/dc-hangs", 1, 3, &with_switch, dc_hangs, "a service dies while the DC's controller hangs"},
    {"supervisor/member-hangs-in-join", 1, 3, &with_switch, member_hangs_in_election,
     "a member's controller hangs during an election"},
    {"supervisor/executor-hangs", 1, 3, &with_switch, executor_hangs,
     "a service dies behind a hung executor"},
    {"supervisor/dc-fencer-hangs", 1, 3, &with_switch, dc_fencer_hangs,
     "a node is lost while the DC's fencer hangs"},
    {"supervisor/member-fencer-hangs", 1, 3, &with_sbd, member_fencer_hangs,
     "with sbd alone, a node is lost while a member's fencer hangs"},
    {"supervisor/scheduler-hangs", 1, 3, &with_switch, scheduler_hangs,
     "a controller comes and goes while the DC's scheduler hangs"},
    {"supervisor/hangs-alone", 1, 3, &with_switch, launcher_hangs_alone,
     "only pacemakerd hangs, and its replacement disturbs nothing"},
    {0},
};
