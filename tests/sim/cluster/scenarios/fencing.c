/* Scenarios of nodes that are lost, fenced, or back before their fencing is confirmed. */
#include "tests/sim/cluster/scenarios/devices.h"

#include "tests/sim/cluster/fencing.h"

/* Messages between the daemons of a host take long. */
static const struct plan busy = {
    .fencing = true, .singles = 2, .no_quorum_policy = "stop", .spread_us = 200000};

/* Hosts that are up again before their fence agent has answered. */
static const struct plan hasty = {
    .fencing = true, .singles = 2, .no_quorum_policy = "stop", .boot_ms = 5000, .switch_waits_ms = 12000};

static const struct plan very_hasty = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .boot_ms = 5000, .switch_waits_ms = 25000};

/* The power is cut long after the request, and the answer is there before the ring stands still. */
static const struct plan late_cut = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .switch_late_ms = 15000, .power_lasts_ms = 50};

/* The first node asks another to use the slow switch. */
static const struct fence_plan kept_from_first = {.devices = {{.id = "Fencing", .banned = 1U << 0}}};
static const struct plan delegated = {.fencing = true,
                                      .singles = 1,
                                      .no_quorum_policy = "stop",
                                      .fence = &kept_from_first,
                                      .switch_late_ms = 15000};

/* A split goes unnoticed for longer than the controllers take to start. */
static const struct plan long_token = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .token_ms = 10000};

/* A fenced host stays off. */
static const struct plan for_good = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .stays_off = true};

/* A quorum device has the vote that decides. */
static const struct plan judged = {
    .fencing = true, .singles = 2, .no_quorum_policy = "stop", .device = true, .stays_off = true};

/* The DC's host loses its power: its services run elsewhere, after it was fenced. */
static bool dc_dies(struct world *c)
{
    struct host *h = dc_of(c);
    uint64_t before = c->fencings;

    host_power_off(h, "power fails");
    seconds(c, 120);
    return expect(c, c->fencings > before, "the DC was not fenced");
}

/* An administrator reboots a node that is back at once. */
static bool returns_at_once(struct world *c)
{
    struct host *h = not_dc(c);

    admin_fence(dc_of(c), h->name);
    seconds(c, 90);
    return expect(c, c->fencings == 1, "the node was fenced again");
}

/* It was told that it had been fenced, and stopped until somebody started it by hand. */
static bool returns_before_the_answer(struct world *c)
{
    struct host *h = not_dc(c);

    host_power_off(h, "power fails");
    seconds(c, 120);
    return expect(c, c->fencings == 1, "the node was not fenced once") &&
           expect(c, has_joined(c, h), "the node does not serve");
}

/* Its controller arrives with a merge of rings, and has the process ID of the former one. */
static bool merges_before_the_answer(struct world *c)
{
    c->plan.network_late_ms = 8000;
    return returns_before_the_answer(c);
}

/* The DC once took it for lost while it was in the ring, so that node-pending-timeout did not apply. */
static bool returns_without_a_controller(struct world *c)
{
    struct host *h = not_dc(c);

    admin_option(h, "node-pending-timeout", "60s");
    seconds(c, 5);
    host_power_off(h, "power fails");
    h->lasting = DAEMON_CANNOT_START;
    h->broken_part = CONTROLD;
    seconds(c, 120);
    h->lasting = NO_LASTING_FAULT;
    return expect(c, h->fencings == 2, "the pending node was not fenced once more");
}

/* The ring never misses the node, and its old time as a member had it fenced at every decision. */
static bool pending_node_reboots_at_once(struct world *c)
{
    struct host *h = not_dc(c);

    admin_option(h, "node-pending-timeout", "60s");
    host_stop_pacemaker(h);
    seconds(c, 30);
    h->lasting = DAEMON_CANNOT_START;
    h->broken_part = CONTROLD;
    host_power_on(h, SIM_SECOND);
    seconds(c, 80);
    admin_change(c, dc_of(c));
    seconds(c, 20);
    expect(c, h->fencings == 1, "the node was not fenced once");
    seconds(c, 50);
    h->lasting = NO_LASTING_FAULT;
    return expect(c, h->fencings == 2, "the timeout has not begun again");
}

static bool reboots_before_the_answer(struct world *c)
{
    struct host *h = not_dc(c);

    admin_fence(dc_of(c), h->name);
    seconds(c, 120);
    return expect(c, c->fencings == 1, "the node was not fenced once") &&
           expect(c, has_joined(c, h), "the node does not serve");
}

/* The next DC knows nothing of that fencing, and gives the node a service. When it is lost again the old
 * answer once counted, also for the new request: the service was started a second time. */
static bool lost_again_before_the_answer(struct world *c)
{
    struct host *h = not_dc(c), *dc = dc_of(c);

    admin_move(dc, "single1", h->name);
    seconds(c, 30);
    admin_fence(dc, h->name);
    seconds(c, 10);
    daemon_kill(daemon_of(dc, CONTROLD));
    seconds(c, 8);
    if (!expect(c, c->fencings == 1 && host_of(c, "single1") == h, "the node does not serve again")) {
        return false;
    }
    isolate(h);
    h->node->paused_until = c->sim->now + 60 * SIM_SECOND;
    seconds(c, 120);
    return expect(c, c->fencings == 2, "the node was not fenced anew");
}

/* Two of five: what the second one ran is started only after it was fenced, too. */
static bool lost_with_the_dc(struct world *c)
{
    struct host *dc = dc_of(c), *h = not_dc(c);

    host_power_off(dc, "power fails");
    host_power_off(h, "power fails");
    seconds(c, 120);
    return expect(c, c->fencings >= 2, "not both nodes were fenced");
}

/* One of two nodes comes back, knows of no status, and loses the other before there is a DC again. It once
 * took it for one that had left in good order, and started its services beside it. */
static bool lost_without_a_dc(struct world *c)
{
    struct host *h = not_dc(c), *other = dc_of(c);

    host_stop_pacemaker(h);
    seconds(c, 60);
    host_power_on(h, SIM_SECOND);
    for (unsigned i = 0; i < 60000 && controld_core(h) == NULL; i++) {
        cluster_advance(c, SIM_MS);
    }
    daemon_kill(daemon_of(other, CONTROLD));
    seconds(c, 3);
    if (!expect(c, controld_core(h) && controld_core(other) && dc_of(c) == NULL, "there is a DC")) {
        return false;
    }
    c->sim->link[0][1].cut = c->sim->link[1][0].cut = true;
    seconds(c, 120);
    memset(c->sim->link, 0, sizeof c->sim->link);
    return expect(c, c->fencings >= 1, "nobody was fenced");
}

/* Two nodes have met, but their controllers have not when the network fails. Each once took the other for one
 * that does nothing, and both started all services. The price is [idle-node-fenced]. */
static bool split_while_starting(struct world *c)
{
    for (unsigned i = 0; i < 2; i++) {
        host_power_off(&c->host[i], "power fails");
        host_power_on(&c->host[i], SIM_SECOND);
    }
    for (unsigned i = 0; i < 60000 && (!controld_core(&c->host[0]) || !controld_core(&c->host[1])); i++) {
        cluster_advance(c, SIM_MS);
    }
    c->sim->link[0][1].cut = c->sim->link[1][0].cut = true;
    seconds(c, 5);
    const peer_t *other = peers_find(daemon_of(&c->host[0], CONTROLD)->peers, 2, NULL);

    expect(c, other != NULL && other->state == PEER_MEMBER && !peer_was_seen(other),
           "the controller has not found a member without a controller");
    seconds(c, 120);
    memset(c->sim->link, 0, sizeof c->sim->link);
    return expect(c, c->fencings >= 1, "nobody was fenced");
}

/* The DC does not run for a while. The next one came back only then, and took it for one that had left in
 * good order. The old DC is in standby, so that no history of a service gives another reason to fence it. */
static bool lost_unseen_by_the_next_dc(struct world *c)
{
    struct host *dc = dc_of(c), *next = third(c, dc, NULL), *witness = third(c, dc, next);
    bool known = false;
    uint64_t before;

    admin_standby(dc, dc->name, true);
    seconds(c, 60);
    c->chaos = true; /* the old DC shall not get the next one fenced */
    c->plan.fence_fails = 1000;
    host_kill_corosync(next);
    cluster_advance(c, 1150 * SIM_MS);
    daemon_kill(daemon_of(witness, BASED));
    for (unsigned i = 0; i < 60000 && !known; i++) {
        cluster_advance(c, SIM_MS);
        known = controld_core(witness) && strcmp(crmd_state_name(controld_core(witness)), "S_PENDING") == 0 &&
                crmd_dc(controld_core(witness)) != NULL;
    }
    c->chaos = false;
    before = c->fencings;
    dc->node->paused_at = c->sim->now;
    dc->node->paused_until = c->sim->now + 60 * SIM_SECOND;
    for (unsigned i = 0; i < 60000 && controld_core(next) == NULL; i++) {
        cluster_advance(c, SIM_MS);
    }
    next->cpu_us = 100 * SIM_SECOND;
    seconds(c, 30);
    return expect(c, known && dc_of(c) == next, "the node that never met the DC is not the next one") &&
           expect(c, c->fencings > before, "the lost DC was not fenced");
}

static bool halves_with_a_device(struct world *c)
{
    struct sim *s = c->sim;

    s->link[0][1].cut = s->link[1][0].cut = true;
    seconds(c, 120);
    memset(s->link, 0, sizeof s->link);
    return expect(c, c->host[0].power != c->host[1].power, "not exactly one of the two was fenced") &&
           expect(c, host_quorate(&c->host[c->host[1].power]), "the one that is left has no quorum") &&
           expect(c, host_of(c, "single1") && host_of(c, "single2"), "a service does not run");
}

/* A node is cut off and elects itself. It is back before its power is cut, so the DC that has asked for its
 * fencing has to win an election. It once dropped its transition then, and asked a second time. */
static bool dc_is_elected_again(struct world *c)
{
    struct host *dc = dc_of(c), *h = not_dc(c);

    return_before_the_cut(c, h, dc);
    return reached(c, "Another DC detected") && expect(c, dc_of(c) == dc, "the DC has changed") &&
           expect(c, h->fencings == 1, "the node was not fenced once") &&
           reached(c, "after the election: it awaits results");
}

/* The same, but the target has used more CPU time than the DC. */
static bool target_votes(struct world *c)
{
    struct host *dc = dc_of(c), *h = not_dc(c);

    check_second_fencings(c);
    return_before_the_cut(c, h, h);
    return reached(c, "Another DC detected") && expect(c, dc_of(c) == dc, "the DC has changed") &&
           expect(c, h->fencings == 1, "the node was not fenced once");
}

static const struct fence_plan delayed = {
    .devices = {{.id = "Fencing", .waits_s = 10, .params = "pcmk_delay_base=12"}}};

/* A node starts again between the request for its fencing and the power cut, and joins. It must not
 * stay a member, or it is fenced again when the ring misses it. */
static bool asks_to_join_before_the_cut(struct world *c)
{
    struct host *h = not_dc(c);

    host_power_off(h, "power fails");
    host_power_on(h, 12 * SIM_SECOND);
    seconds(c, 120);
    return expect(c, h->fencings == 1, "the node was not fenced once") &&
           reached(c, "has started again since its fencing was requested");
}

static bool finalizes_a_join(struct host *h)
{
    return h != NULL && strcmp(crmd_state_name(controld_core(h)), "S_FINALIZE_JOIN") == 0;
}

/* The next DC learns of the last one's fencing at the end of its join, and releases that node's claims. Its
 * query for the claims overtakes the release: it once learnt them again, and fenced the node for them. */
static bool claims_are_read_before_their_release(struct world *c)
{
    struct host *former = dc_of(c);

    if (!fetch(c, former)) {
        return false;
    }
    g_hash_table_remove_all(c->logged); /* a query may also overtake the release after a stop */
    c->plan.switch_holds = true;
    admin_fence(not_dc(c), former->name);
    for (unsigned i = 0; i < 300000 && !finalizes_a_join(dc_of(c)); i++) {
        cluster_advance(c, 100);
    }
    c->plan.switch_holds = false;
    for (unsigned i = 0; i < 300000 && finalizes_a_join(dc_of(c)); i++) {
        cluster_advance(c, 100);
    }
    if (!reached(c, "whose release is on its way to the CIB")) {
        return false;
    }
    seconds(c, 60);
    return expect(c, former->fencings == 1, "the former DC was not fenced once");
}

/* The DC decided while the ring still had the fenced node, so the starts waited for probes there. It did not
 * decide again when the node was gone. */
static bool decides_before_the_ring(struct world *c)
{
    struct host *h = not_dc(c);

    if (!fetch(c, h)) {
        return false;
    }
    h->lasting = STAYS_OFF;
    c->plan.power_lasts_ms = 2000;
    admin_fence(dc_of(c), h->name);
    for (unsigned i = 0; i < 60000 && h->power; i++) {
        cluster_advance(c, SIM_MS);
    }
    g_hash_table_remove_all(c->logged);
    seconds(c, 60);
    h->lasting = NO_LASTING_FAULT;
    return expect(c, host_of(c, "single1") != NULL, "the service was not recovered") &&
           reached(c, "Node failure") && expect(c, c->fencings == 1, "more than one fencing");
}

/* The same, but the node leaves while the scheduler computes, and the last graph still has its fencing. */
static bool leaves_during_the_decision(struct world *c)
{
    struct host *dc = dc_of(c), *h = not_dc(c);

    fetch(c, h);
    h->lasting = STAYS_OFF;
    c->plan.power_lasts_ms = 2000;
    c->plan.switch_late_ms = 3000;
    admin_attribute(h, "terminate", "true");
    seconds(c, 2);
    admin_change(c, dc);
    daemon_pause(daemon_of(dc, SCHEDULERD), c->sim->now + 20 * SIM_SECOND);
    seconds(c, 60);
    h->lasting = NO_LASTING_FAULT;
    return expect(c, host_of(c, "single1") != NULL, "the service was not recovered") &&
           reached(c, "Fenced node has left");
}

/* The DC asks again, and the node that runs the agent has both commands from a client of one name. */
static bool requesting_fencer_dies(struct world *c)
{
    struct host *dc = &c->host[0], *h = &c->host[2];

    admin_elect(dc, dc);
    seconds(c, 20);
    host_power_off(h, "power fails");
    for (unsigned i = 0; i < 600 && c->fence->devices[0].orders == 0; i++) {
        cluster_advance(c, 100 * SIM_MS);
    }
    daemon_kill(daemon_of(dc, FENCED));
    seconds(c, 120);
    return expect(c, h->fencings == 1, "the node was not fenced once") &&
           reached(c, "Merging fencing action");
}

const struct scenario fencing_scenarios[] = {
    {"fencing/dc-power-fails", 2, 3, &plain, dc_dies, "the DC's power fails"},
    {"fencing/requesting-fencer-dies", 2, 3, &delegated, requesting_fencer_dies,
     "the DC's fencer dies while another node's agent is at work"},
    {"fencing/back-at-once", 19, 3, &quick, returns_at_once,
     "a node that is back at once is not fenced again"},
    {"fencing/lost-returns-early", 20, 3, &hasty, returns_before_the_answer,
     "a node that was lost returns before its fence agent answers"},
    {"fencing/merges-early", 20, 3, &very_hasty, merges_before_the_answer,
     "such a node first runs alone, and its controller has the former process ID"},
    {"fencing/pending-returns-early", 20, 3, &hasty, returns_without_a_controller,
     "such a node's controller cannot start, and node-pending-timeout applies"},
    {"fencing/pending-reboots-at-once", 1, 3, &quick, pending_node_reboots_at_once,
     "node-pending-timeout begins again for a node that reboots within the token time"},
    {"fencing/rebooted-returns-early", 21, 3, &hasty, reboots_before_the_answer,
     "a node that is rebooted returns before its fence agent answers"},
    /* [idle-lost-with-dc] */
    {"fencing/lost-with-dc", 22, 5, &plain, lost_with_the_dc, "a node is lost with the DC"},
    {"fencing/lost-without-dc", 23, 2, &plain, lost_without_a_dc, "a node is lost while there is no DC"},
    {"fencing/split-at-start", 24, 2, &long_token, split_while_starting,
     "two nodes are split while their controllers start"},
    {"fencing/dc-never-met", 25, 3, &busy, lost_unseen_by_the_next_dc,
     "a DC is lost that the next one never met"},
    {"fencing/split-with-qdevice", 34, 2, &judged, halves_with_a_device,
     "two nodes with a quorum device are split"},
    {"fencing/lost-again-early", 51, 3, &very_hasty, lost_again_before_the_answer,
     "a rebooted node is lost again before its fence agent answers"},
    {"fencing/dc-elected-again", 52, 3, &sluggish, dc_is_elected_again,
     "the DC wins an election while it waits for a fence agent"},
    {"fencing/target-votes-before-cut", 52, 3, &sluggish, target_votes,
     "a node that returns between the request and the power cut does not become the DC"},
    {"fencing/target-votes-before-order", 52, 3, FENCED_BY(&delayed), target_votes,
     "the same if the node returns even before the fence agent has begun"},
    {"fencing/join-request-before-cut", 2, 3, &late_cut, asks_to_join_before_the_cut,
     "a node asks to join between the request for its fencing and the power cut"},
    {"fencing/query-overtakes-release", 3, 3, &for_good, claims_are_read_before_their_release,
     "a new DC reads the claims of its fenced predecessor while it releases them"},
    {"fencing/decided-before-the-ring", 1, 3, &plain, decides_before_the_ring,
     "the DC decides while a fenced node is still in the ring, and that node stays off"},
    {"fencing/leaves-during-the-decision", 1, 3, &plain, leaves_during_the_decision,
     "such a node leaves the ring before the scheduler has answered"},
    {0},
};
