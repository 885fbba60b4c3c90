/* Scenarios of live migration between cluster nodes; remote.c has those with remote and guest nodes. */
#include "tests/sim/cluster/scenarios/common.h"

static const struct plan moving_unfenced = {
    .singles = 1, .migration = true, .no_quorum_policy = "stop", .start_s = 15};

static const struct plan two_moving_unfenced = {
    .singles = 2, .migration = true, .no_quorum_policy = "stop", .start_s = 18, .move_s = 2};

static const struct plan moving_slowly = {
    .fencing = true, .singles = 1, .migration = true, .no_quorum_policy = "stop", .move_s = 15};

/* Only the source's history told that the service had moved; it was erased, and the service started again. */
static bool source_forgets(struct world *c)
{
    struct host *source = host_of(c, "single1"), *target = third(c, source, dc_of(c));

    if (!move(c, target)) {
        return false;
    }
    daemon_kill(daemon_of(source, CONTROLD));
    return fetch(c, third(c, source, target)) && reached(c, "Interrupted live migration ended");
}

static const struct plan moving_slowly_unfenced = {
    .singles = 1, .migration = true, .no_quorum_policy = "stop", .move_s = 15};

static bool is_recovered_by_monitor(struct world *c, const struct host *target)
{
    seconds(c, 120);
    g_autofree char *path = g_strdup_printf(
        "//node_state[@uname='%s']//nvpair[starts-with(@name, 'fail-count-single1#monitor')]", target->name);
    XML_AUTO xmlNode *cib = xml_copy(based_cib(dc_of(c)));
    xpath_result_t *counts = xpath_eval(cib, path, NULL);
    bool has_failed = xpath_count(counts) > 0;

    xpath_free(counts);
    return expect(c, has_failed, "no monitor has failed on the target") &&
           expect(c, host_of(c, "single1") != NULL, "the service was not recovered");
}

static bool controller_ends_before_the_stop(struct world *c)
{
    c->plan.switch_holds = true;
    c->plan.boot_ms = 100000;
    struct host *target = break_migration(c);

    daemon_pause(daemon_of(target, CONTROLD), c->sim->now + 20 * SIM_SECOND);
    seconds(c, 15);
    daemon_kill(daemon_of(target, CONTROLD));
    seconds(c, 5);
    c->plan.switch_holds = false;
    return is_recovered_by_monitor(c, target);
}

static bool migration_breaks_without_fencing(struct world *c)
{
    return is_recovered_by_monitor(c, break_migration(c));
}

static bool source_is_fenced(struct world *c)
{
    struct host *source = third(c, dc_of(c), host_of(c, "single1")), *target = third(c, source, dc_of(c));

    if (!move(c, source)) {
        return false;
    }
    seconds(c, 60);
    if (!move(c, target)) {
        return false;
    }
    admin_move(dc_of(c), "single1", third(c, source, target)->name);
    cluster_advance(c, 5 * SIM_MS);
    host_power_off(source, "power fails");
    return fetch(c, third(c, source, target));
}

static bool knows_of_move(struct host *h, const struct host *to)
{
    char *path = g_strdup_printf("//lrm_rsc_op[@operation='migrate_to'][@op-status='0']"
                                 "[@migrate_target='%s']",
                                 to->name);
    xpath_result_t *found = xpath_eval((xmlNode *)based_cib(h), path, NULL);
    bool known = xpath_count(found) > 0;

    xpath_free(found);
    g_free(path);
    return known;
}

/* The first move took two transitions, and seemed unfinished when all rejoined: they forgot what was known of
 * the DC, where it had come to. But it had already moved on, and now the DC was out of reach. */
static bool moves_on(struct world *c)
{
    struct host *dc = dc_of(c), *source = third(c, dc, NULL), *target = third(c, dc, source);

    if (host_of(c, "single1") != source && !move(c, source)) {
        return false;
    }
    seconds(c, 60);
    if (!move(c, dc)) {
        return false;
    }
    admin_change(c, dc);
    seconds(c, 60);
    if (!move(c, target)) {
        return false;
    }
    for (unsigned i = 0; i < 1000 && !knows_of_move(target, target); i++) {
        cluster_advance(c, SIM_MS / 10);
    }
    isolate(dc);
    return fetch(c, &c->host[c->n - 1] == dc ? &c->host[c->n - 2] : &c->host[c->n - 1]);
}

/* The arrival of the first move was taken for that of the last one. */
static bool moves_again(struct world *c)
{
    struct host *source = host_of(c, "single1"), *target = third(c, source, NULL);

    for (unsigned i = 0; i < 2; i++) {
        if (!move(c, target)) {
            return false;
        }
        seconds(c, 60);
        if (!move(c, source)) {
            return false;
        }
        seconds(c, 60);
    }
    return move(c, target) && fetch(c, third(c, source, target));
}

/* A clean-up erased the source's history, which alone told that the service had moved: it was started there
 * again. */
static bool source_is_cleaned_up(struct world *c)
{
    struct host *source = host_of(c, "single1"), *target;

    service_die(source, "single1");
    seconds(c, 60);
    source = host_of(c, "single1");
    target = third(c, source, dc_of(c));
    if (!move(c, target)) {
        return false;
    }
    admin_move(dc_of(c), "single1", third(c, source, target)->name);
    cluster_advance(c, 5 * SIM_MS);
    admin_cleanup(c, source);
    return fetch(c, third(c, source, target));
}

/* The move is given up during its first half, so only the source's history tells where the service is. */
static bool move_on_meanwhile(struct world *c, struct host *target)
{
    struct host *source = host_of(c, "single1"), *next = third(c, source, target);
    xpath_result_t *arrivals;
    bool second_half;

    admin_move(dc_of(c), "single1", target->name);
    seconds(c, 4);
    admin_move(dc_of(c), "single1", next->name);
    for (unsigned i = 0; i < 60000 && !knows_of_move(dc_of(c), target); i++) {
        cluster_advance(c, SIM_MS);
    }
    arrivals = xpath_eval((xmlNode *)based_cib(dc_of(c)), "//lrm_rsc_op[@operation='migrate_from']", NULL);
    second_half = xpath_count(arrivals) > 0;
    xpath_free(arrivals);
    return expect(c, host_of(c, "single1") == target && !second_half, "the move was not interrupted") &&
           fetch(c, next);
}

/* "Not running" is what the target had said long before, but by its clock that was after the move. */
static bool clocks_differ(struct world *c)
{
    struct host *source = host_of(c, "single1"), *target = third(c, source, dc_of(c));

    source->wall_offset -= 900;
    target->wall_offset += 900;
    return move_on_meanwhile(c, target);
}

/* ... or in the very transition that moved it, which is given up meanwhile. */
static bool clocks_differ_after_a_probe(struct world *c)
{
    struct host *source = host_of(c, "single1"), *target = third(c, source, dc_of(c));

    source->wall_offset -= 900;
    target->wall_offset += 900;
    admin_refresh(target, target->name);
    return move_on_meanwhile(c, target);
}

/* ... or it had said so to another DC, or to the same before its controller died. */
static bool clocks_differ_for_the_next_dc(struct world *c)
{
    struct host *old = dc_of(c), *source = host_of(c, "single1"), *target = third(c, old, source);

    daemon_kill(daemon_of(old, CONTROLD));
    seconds(c, 60);
    source->wall_offset -= 900;
    target->wall_offset += 900;
    return move_on_meanwhile(c, target);
}

/* Two halves without quorum. One stops the service before it has come there, and the other forgets where it
 * went: its controllers die one after the other. */
static bool arrives_after_its_stop(struct world *c)
{
    struct host *source = host_of(c, "single1"), *target = third(c, source, NULL);
    struct host *beside = third(c, source, target);

    admin_move(dc_of(c), "single1", target->name);
    seconds(c, 2);
    for (unsigned i = 0; i < c->n; i++) {
        for (unsigned k = 0; k < c->n; k++) {
            bool here = &c->host[i] == source || &c->host[i] == beside;

            c->sim->link[i][k].cut = here != (&c->host[k] == source || &c->host[k] == beside);
        }
    }
    seconds(c, 60);
    if (!expect(c, host_of(c, "single1") == target, "the service has not come to its target")) {
        return false;
    }
    daemon_kill(daemon_of(beside, CONTROLD));
    seconds(c, 20);
    daemon_kill(daemon_of(source, CONTROLD));
    seconds(c, 3);
    memset(c->sim->link, 0, sizeof c->sim->link);
    for (unsigned i = 0; i < 60000 && !host_quorate(source); i++) {
        cluster_advance(c, SIM_MS);
    }
    admin_move(source, "single1", source->name);
    return true;
}

/* Its new controller, which had not joined yet, knew of no move, and erased the CIB's record of it. */
static bool source_is_refreshed_before_it_joins(struct world *c)
{
    struct host *source = host_of(c, "single1"), *target = third(c, source, dc_of(c));

    if (!move(c, target)) {
        return false;
    }
    admin_move(target, "single1", third(c, source, target)->name);
    daemon_kill(daemon_of(source, CONTROLD));
    while (!c->sim->failed && (controld_core(source) == NULL || !daemon_of(source, CONTROLD)->serving)) {
        cluster_advance(c, SIM_MS / 10);
    }
    admin_refresh(source, source->name);
    return fetch(c, third(c, source, target)) && reached(c, "Interrupted live migration ended");
}

/* The first half of a live move; the rest waits for another service to start, and for a new decision. */
static void begin_to_move(struct world *c, struct host *to)
{
    admin_role(dc_of(c), "single2", "Stopped");
    seconds(c, 30);
    admin_role(dc_of(c), "single2", "Started");
    admin_move(dc_of(c), "single1", to->name);
    seconds(c, 1);
    admin_change(c, dc_of(c));
    seconds(c, 2);
}

/* It might have come to a node after its stop there, so what that node told when it returned was dropped:
 * also that the service had moved on from there. It was started a second time. */
static bool moves_on_from_a_doubted_node(struct world *c)
{
    struct host *doubted = &c->host[3], *source = &c->host[1]; /* in the order of the status */

    admin_move(dc_of(c), "single2", dc_of(c)->name);
    admin_move(dc_of(c), "single1", source->name);
    seconds(c, 60);
    begin_to_move(c, doubted);
    seconds(c, 60);
    begin_to_move(c, &c->host[2]);
    isolate(doubted);
    seconds(c, 8);
    memset(c->sim->link, 0, sizeof c->sim->link);
    return fetch(c, source);
}

/* The record of the move reached its CIB alone. The service left all the same, and the others, who had fenced
 * the DC, started it again. */
static bool cut_off_before_its_move(struct world *c)
{
    struct host *dc = dc_of(c), *target = not_dc(c);
    uint64_t decisions;

    if (!fetch(c, dc)) {
        return false;
    }
    decisions = c->scheduler_runs;
    admin_move(dc, "single1", target->name);
    while (c->scheduler_runs == decisions && !c->sim->failed) {
        cluster_advance(c, 100);
    }
    isolate(dc);
    return fetch(c, third(c, dc, target));
}

/* The token still passes, so the DC gets its own claim, and has missed no node when it begins. */
static bool unheard_before_its_move(struct world *c)
{
    struct host *dc = dc_of(c), *target = not_dc(c), *other = third(c, dc, target);

    expect_fault(KNOWN("migration-unheard"));
    if (!fetch(c, dc)) {
        return false;
    }
    c->sim->link[dc->index][target->index].no_multicast = true;
    c->sim->link[dc->index][other->index].no_multicast = true;
    admin_move(dc, "single1", target->name);
    for (unsigned ms = 0; ms < 1000 && !service_find(target, "single1")->half_received; ms++) {
        cluster_advance(c, SIM_MS);
    }
    isolate(dc);
    seconds(c, 120);
    return true;
}

/* Returns the target, which has a half-received guest, when the source has lost its power. */
static struct host *lose_source(struct world *c, bool source_is_dc)
{
    struct host *source = source_is_dc ? dc_of(c) : not_dc(c), *target = third(c, source, dc_of(c));

    if (!fetch(c, source)) {
        return NULL;
    }
    admin_move(target, "single1", target->name);
    seconds(c, 5);
    host_power_off(source, "power fails");
    return expect(c, service_find(target, "single1")->half_received, "the migration has not begun") ? target
                                                                                                    : NULL;
}

static bool is_started_again(struct world *c, struct host *target)
{
    seconds(c, 120);
    return expect(c, host_of(c, "single1") == target, "the guest was not started on the target") &&
           reached(c, "Interrupted live migration ended");
}

/* The fencing aborted its transition, and the next one only probed the target. */
static bool source_is_lost_halfway(struct world *c)
{
    struct host *target = lose_source(c, false);

    return target != NULL && is_started_again(c, target);
}

static bool dc_is_lost_halfway(struct world *c)
{
    struct host *target = lose_source(c, true);

    return target != NULL && is_started_again(c, target);
}

/* The fencing erases the history that calls for the stop, so only this transition can do it. */
static bool changed_while_source_is_fenced(struct world *c)
{
    uint64_t fencings = c->fencings;
    struct host *target;

    c->plan.switch_holds = true;
    target = lose_source(c, false);
    for (unsigned i = 0; target != NULL && i < 60 && c->fencings == fencings; i++) {
        seconds(c, 1);
    }
    admin_change(c, dc_of(c));
    seconds(c, 1);
    c->plan.switch_holds = false;
    return target != NULL && is_started_again(c, target);
}

/* The stop had waited for the fencing, and was lost with the controller. */
static bool target_restarts_while_source_is_fenced(struct world *c)
{
    c->plan.switch_holds = true;
    struct host *target = lose_source(c, false);

    if (target == NULL) {
        return false;
    }
    seconds(c, 15);
    expect(c, !service_find(target, "single1")->half_received, "the stop waits for the fencing");
    daemon_kill(daemon_of(target, CONTROLD));
    seconds(c, 5);
    c->plan.switch_holds = false;
    return fetch(c, target);
}

/* The service arrives after the stop on its target, and before its source is fenced. */
static bool arrives_before_the_fencing(struct world *c)
{
    struct host *dc = dc_of(c), *source = not_dc(c), *target = third(c, source, dc);

    fetch(c, source);
    c->plan.switch_late_ms = 25000;
    admin_move(dc, "single1", target->name);
    seconds(c, 1);
    admin_move(dc, "single1", dc->name);
    seconds(c, 1);
    daemon_pause(daemon_of(source, CONTROLD), c->sim->now + 22 * SIM_SECOND);
    isolate(source);
    seconds(c, 20);
    if (!expect(c, host_of(c, "single1") == target && source->fencings == 0, "the service has not arrived")) {
        return false;
    }
    seconds(c, 120);
    return expect(c, host_of(c, "single1") == dc, "the service does not run where it is wanted");
}

static bool arrives_with_the_highest_priority(struct world *c)
{
    admin_meta(dc_of(c), "single1", "priority", "INFINITY");
    return arrives_before_the_fencing(c);
}

/* The target boots without reaching the cluster, and the service reaches it only then. */
static bool is_fenced_during_migration(struct world *c, unsigned answer_s)
{
    struct host *source = dc_of(c), *target = not_dc(c);

    fetch(c, source);
    c->plan.boot_ms = 2000;
    c->plan.switch_waits_ms = answer_s * 1000;
    admin_move(source, "single1", target->name);
    seconds(c, 1);
    isolate(target);
    admin_fence(source, target->name);
    seconds(c, 120);
    return expect(c, target->fencings == 2, "the target was not fenced once more") &&
           expect(c, host_of(c, "single1") != NULL, "the service was not recovered");
}

static bool arrives_after_the_reboot(struct world *c)
{
    return is_fenced_during_migration(c, 0);
}

/* Nothing else goes wrong, so this second fencing is what the rule costs. */
static bool target_is_lost_during_migration(struct world *c)
{
    struct host *source = dc_of(c), *target = not_dc(c);

    expect_fault(KNOWN("migration-after-reboot"));
    fetch(c, source);
    c->plan.boot_ms = 60000;
    admin_move(source, "single1", target->name);
    seconds(c, 1);
    host_power_off(target, "power fails");
    c->last_fault_at = c->sim->now;
    c->chaos = true;
    seconds(c, 1);
    admin_fence(source, target->name);
    seconds(c, 50);
    c->chaos = false;
    return expect(c, host_of(c, "single1") != NULL, "the service was not recovered");
}

/* The DC asks for a fencing after the arrival, but the fencer merges that request with the first. */
static bool arrives_before_the_answer(struct world *c)
{
    return is_fenced_during_migration(c, 20) && reached(c, "Merging fencing action");
}

/* The migration ends during the fencing, but the service cannot have arrived after the power cut. */
static bool is_fenced_once(struct world *c, unsigned cut_s, bool fails)
{
    struct host *source = dc_of(c), *target = not_dc(c);

    fetch(c, source);
    c->plan.boot_ms = 60000;
    c->plan.switch_late_ms = cut_s * 1000;
    c->plan.switch_waits_ms = (20 - cut_s) * 1000;
    admin_move(source, "single1", target->name);
    seconds(c, 1);
    if (fails) {
        service_find(source, "single1")->state = SERVICE_FAILED;
    }
    admin_fence(source, target->name);
    seconds(c, 50);
    return expect(c, target->fencings == 1, "the target was not fenced once") &&
           expect(c, host_of(c, "single1") != NULL, "the service was not recovered");
}

static bool arrives_before_the_cut(struct world *c)
{
    return is_fenced_once(c, 18, false);
}

static bool fails_after_the_cut(struct world *c)
{
    return is_fenced_once(c, 0, true);
}

static const struct plan migrating_guest = {
    .singles = 1, .no_quorum_policy = "stop", .guest = true, .migration = true};

static bool guest_stops_without_quorum(struct world *c)
{
    struct host *guest = host_find(c, GUEST_NAME), *carrier = guest_carrier(guest);

    admin_move(carrier, "vm", carrier->name);
    if (!fetch(c, guest)) {
        return false;
    }
    for (unsigned i = 0; i < c->n; i++) {
        if (&c->host[i] != carrier) {
            host_power_off(&c->host[i], "power fails");
        }
    }
    admin_move(carrier, "single1", carrier->name);
    seconds(c, 60);
    return expect(c, host_of(c, "single1") == NULL && host_of(c, "vm") == NULL, "something still runs");
}

static const struct plan with_bundle = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .bundle = true, .migration = true};

static bool migrates_after_a_bundle(struct world *c)
{
    struct host *h = host_of(c, "box-docker-0");

    admin_move(dc_of(c), "single1", h->name);
    seconds(c, 30);
    admin_modify(dc_of(c), "constraints", "<rsc_order id='box-first' first='box' then='single1'/>");
    admin_standby(dc_of(c), h->name, true);
    seconds(c, 60);
    const struct host *now = host_of(c, "single1");

    return expect(c, now != NULL && now != h, "the service has not moved");
}

const struct scenario migration_scenarios[] = {
    {"migration/after-a-bundle", 1, 2, &with_bundle, migrates_after_a_bundle,
     "a bundle's dependent is to migrate live while the replica on its node stops"},
    {"migration/source-lost-halfway", 1, 3, &moving_slowly, source_is_lost_halfway,
     "a half-received guest is stopped on the target when its source is fenced"},
    {"migration/dc-lost-halfway", 2, 3, &moving_slowly, dc_is_lost_halfway,
     "a half-received guest is stopped on the target when its source was the DC"},
    {"migration/aborted-during-fencing", 3, 3, &moving_slowly, changed_while_source_is_fenced,
     "a half-received guest is stopped although a change aborts the transition that fences its source"},
    {"migration/target-restarts", 1, 3, &moving_slowly, target_restarts_while_source_is_fenced,
     "a half-received guest is stopped although its controller ends while the source is being fenced"},
    {"migration/arrives-before-fencing", 1, 3, &moving_slowly, arrives_before_the_fencing,
     "a service that arrives while its source is being fenced does not start elsewhere too"},
    {"migration/arrives-with-priority", 1, 3, &moving_slowly, arrives_with_the_highest_priority,
     "nor does such a service with priority=INFINITY"},
    {"migration/target-fenced-twice", 1, 3, &moving_slowly, target_is_lost_during_migration,
     "a target that was fenced during a migration, and has not rejoined at its end, is fenced once more"},
    {"migration/arrives-after-reboot", 1, 3, &moving_slowly, arrives_after_the_reboot,
     "a service that reaches its target after the reboot of that node does not start elsewhere too"},
    {"migration/arrives-before-answer", 1, 3, &moving_slowly, arrives_before_the_answer,
     "nor does one that arrives there before the fence agent has answered"},
    {"migration/arrives-before-cut", 1, 3, &moving_slowly, arrives_before_the_cut,
     "one fencing is enough for a target that the service has reached as a member"},
    {"migration/fails-before-answer", 1, 3, &moving_slowly, fails_after_the_cut,
     "and for one whose migration fails before the fence agent has answered"},
    {"migration/source-controller-dies", 9, 4, &moving, source_forgets,
     "a service has migrated when its source's controller dies"},
    {"migration/source-fenced", 10, 4, &moving, source_is_fenced,
     "a service has migrated when its source is fenced"},
    {"migration/onward-from-isolated-dc", 11, 5, &moving_unfenced, moves_on,
     "a service has migrated onward from a DC that is cut off"},
    {"migration/source-cleaned-up", 12, 4, &moving, source_is_cleaned_up,
     "a service has migrated when its source is cleaned up"},
    {"migration/clock-ahead", 13, 4, &moving_slowly, clocks_differ,
     "a service has migrated to a node whose clock is ahead"},
    {"migration/clock-ahead-just-probed", 14, 4, &moving_slowly, clocks_differ_after_a_probe,
     "a service has migrated to a node whose clock is ahead and that was just probed"},
    {"migration/clock-ahead-new-dc", 15, 4, &moving_slowly, clocks_differ_for_the_next_dc,
     "a service has migrated to a node whose clock is ahead and that another DC had probed"},
    {"migration/back-and-forth", 16, 3, &moving, moves_again,
     "a service migrates back and forth several times"},
    {"migration/arrives-after-stop", 50, 4, &moving_slowly, arrives_after_its_stop,
     "a service arrives on its target after another partition has stopped it there"},
    {"migration/dc-cut-off", 54, 3, &moving, cut_off_before_its_move,
     "a DC that is cut off starts no live migration"},
    {"migration/dc-unheard", 54, 3, &moving, unheard_before_its_move,
     "a DC whose messages are lost starts a live migration, and is then cut off"},
    {"migration/onward-from-doubted-node", 58, 4, &two_moving_unfenced, moves_on_from_a_doubted_node,
     "a service has migrated onward from a node whose history is in doubt"},
    {"migration/source-refreshed", 62, 4, &moving, source_is_refreshed_before_it_joins,
     "a service has migrated when its source is refreshed before it has joined"},
    {"migration/stop-lost-with-controller", 1, 3, &moving_slowly, controller_ends_before_the_stop,
     "a monitor ends a half-received guest whose controller has ended with its stop unread"},
    {"migration/half-received-unfenced", 1, 3, &moving_slowly_unfenced, migration_breaks_without_fencing,
     "without fencing, a monitor ends a half-received guest whose source is lost"},
    {"migration/guest-without-quorum", 1, 3, &migrating_guest, guest_stops_without_quorum,
     "without quorum, a guest stops although a service was about to migrate live from it"},
    {0},
};
