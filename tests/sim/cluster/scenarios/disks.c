/* Scenarios of changes while disks are slow or full, or the power fails. ../changes.c checks every
 * acknowledgement, and in the end that no acknowledged change is lost. */
#include "tests/sim/cluster/scenarios/common.h"

#define ANSWER_LIMIT_S 120u /* of the tools */

/* Three hosts in each of their roles. */
static const unsigned roles[][3] = {{0, 1, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}};

typedef bool (*act_fn)(struct world *c, struct host *one, struct host *two, struct host *three);

static bool in_each_role(struct world *c, act_fn act)
{
    for (size_t i = 0; i < G_N_ELEMENTS(roles); i++) {
        if (!act(c, &c->host[roles[i][0]], &c->host[roles[i][1]], &c->host[roles[i][2]]) ||
            !cluster_calm(c) || !changes_are_kept(c)) {
            return false;
        }
    }
    return true;
}

static const struct change *change_and_wait(struct world *c, struct host *h)
{
    const struct change *change = admin_change(c, h);

    for (unsigned ms = 0; ms < 1000 * ANSWER_LIMIT_S && change->acked_at == 0 && !c->sim->failed; ms++) {
        cluster_advance(c, SIM_MS);
    }
    expect(c, change->acked_at > 0, "the administrator gets no answer");
    return change;
}

static bool succeeds(struct world *c, struct host *h)
{
    return expect(c, change_and_wait(c, h)->counts, "the change is not acknowledged with quorum") &&
           !c->sim->failed;
}

static bool fails(struct world *c, struct host *h)
{
    return expect(c, change_and_wait(c, h)->rc != 0, "the change is acknowledged") && !c->sim->failed;
}

static void blackout(struct world *c)
{
    for (unsigned i = 0; i < c->n; i++) {
        host_power_off(&c->host[i], "power fails everywhere");
    }
    disks_repair(c);
}

/* other may be NULL. */
static void boot(struct host *one, struct host *other)
{
    host_power_on(one, SIM_SECOND);
    if (other != NULL) {
        host_power_on(other, SIM_SECOND);
    }
    seconds(one->cluster, 60);
}

/* Only that host's disk gets them before the power fails. */
static void piles_up_changes(struct world *c, struct host *h)
{
    for (unsigned i = 0; i < c->n; i++) {
        disk_set_health(&c->host[i], &c->host[i] == h ? DISK_GOOD : DISK_STALLED);
    }
    for (unsigned i = 0; i < 8; i++) {
        admin_change(c, h);
    }
    seconds(c, 1);
    blackout(c);
}

/* ---- slow and full disks ---- */

static bool only_disk_is_lost(struct world *c, struct host *one, struct host *two, struct host *three)
{
    disk_set_health(two, DISK_STALLED);
    if (!succeeds(c, one)) {
        return false;
    }
    disk_set_health(three, DISK_STALLED);
    if (!fails(c, one)) {
        return false;
    }
    blackout(c);
    disk_replace(one);
    boot(two, three);
    return succeeds(c, two);
}

static bool peers_are_slow_and_a_disk_is_lost(struct world *c)
{
    return in_each_role(c, only_disk_is_lost);
}

static bool disks_fill_up(struct world *c, struct host *one, struct host *two, struct host *three)
{
    disk_set_health(two, DISK_FULL);
    if (!succeeds(c, one)) {
        return false;
    }
    disk_set_health(three, DISK_FULL);
    if (!fails(c, one) || !fails(c, two)) {
        return false;
    }
    disk_set_health(two, DISK_GOOD);
    return succeeds(c, one);
}

static bool disks_are_full(struct world *c)
{
    return in_each_role(c, disks_fill_up);
}

/* The second command changes nothing, but its success would be taken for that of the change. */
static bool failed_change_is_repeated_elsewhere(struct world *c)
{
    const struct change *change;

    disk_set_health(&c->host[1], DISK_FULL);
    disk_set_health(&c->host[2], DISK_FULL);
    change = change_and_wait(c, &c->host[0]);
    if (!expect(c, change->rc != 0, "the change is acknowledged")) {
        return false;
    }
    for (unsigned i = 0; i < c->n; i++) {
        const struct change *again = admin_repeat(&c->host[i], change);

        seconds(c, 30);
        if (!expect(c, again->rc != 0, "the repeated change is acknowledged")) {
            return false;
        }
    }
    return true;
}

/* One vote is a quorum here, but the survivor of the two must have the change. */
static bool one_of_two_disks_is_slow(struct world *c)
{
    c->plan.disk_ms = 1500;
    for (unsigned round = 0; round < 12; round++) {
        const struct change *change = change_and_wait(c, &c->host[round % 2]);

        if (!expect(c, change->counts && change_is_on_most_disks(c, change), "one disk lacks the change")) {
            return false;
        }
    }
    return true;
}

/* ---- power failures ---- */

/* At moments between the request and the last sync. Two start again and are changed before the third does. */
static bool power_fails_during_changes(struct world *c)
{
    c->plan.disks = true;
    for (unsigned round = 0; round < 24; round++) {
        const unsigned *role = roles[round % G_N_ELEMENTS(roles)];

        admin_change(c, &c->host[round % 3]);
        admin_change(c, &c->host[round % 3]);
        cluster_advance(c, 4 * SIM_MS * round);
        blackout(c);
        boot(&c->host[role[0]], &c->host[role[1]]);
        if (!succeeds(c, &c->host[role[0]])) {
            return false;
        }
        boot(&c->host[role[2]], NULL);
    }
    return true;
}

/* Changes that only one disk gets raise its epoch above any that the other two reach afterwards. */
static bool grows_apart(struct world *c, struct host *one, struct host *two, struct host *three)
{
    piles_up_changes(c, one);
    boot(two, three);
    if (!succeeds(c, two)) {
        return false;
    }
    blackout(c);
    boot(one, three);
    return succeeds(c, one);
}

static bool higher_epoch_has_grown_apart(struct world *c)
{
    return in_each_role(c, grows_apart);
}

/* Two of four hosts have the device's vote, and only the first gets their last changes. The second and the
 * third start again. */
static bool first_half_diverges(struct world *c)
{
    struct host *h = c->host;

    host_power_off(&h[2], "power fails");
    host_power_off(&h[3], "power fails");
    seconds(c, 60);
    if (!succeeds(c, &h[0])) {
        return false;
    }
    piles_up_changes(c, &h[0]);
    boot(&h[1], &h[2]);
    return true;
}

/* Three others are a majority later, and have all that the half has acknowledged. */
static bool half_has_grown_apart(struct world *c)
{
    struct host *h = c->host;

    if (!first_half_diverges(c)) {
        return false;
    }
    boot(&h[3], NULL);
    return succeeds(c, &h[1]);
}

/* The majority's change is carried by a later half when it meets the copy of the earlier one. */
static bool half_meets_an_earlier_half(struct world *c)
{
    struct host *h = c->host;

    if (!half_has_grown_apart(c)) {
        return false;
    }
    host_power_off(&h[3], "power fails");
    seconds(c, 60);
    if (!succeeds(c, &h[1])) {
        return false;
    }
    blackout(c);
    boot(&h[0], &h[1]);
    return succeeds(c, &h[1]);
}

/* Changes that one half never acknowledged meet those of a later half, which shares a node with it. */
static bool halves_share_a_node(struct world *c)
{
    struct host *h = c->host;

    if (!first_half_diverges(c)) {
        return false;
    }
    if (!succeeds(c, &h[1])) {
        return false;
    }
    blackout(c);
    boot(&h[0], &h[1]);
    return succeeds(c, &h[1]);
}

/* The first node's unacknowledged change was made in a later ring than the others can remember. */
static bool rings_repeat(struct world *c, struct host *one, struct host *two, struct host *three)
{
    disk_set_health(two, DISK_STALLED);
    disk_set_health(three, DISK_STALLED);
    for (unsigned i = 0; i < 4; i++) {
        isolate(one);
        seconds(c, 10);
        memset(c->sim->link, 0, sizeof c->sim->link);
        seconds(c, 30);
    }
    admin_change(c, one);
    seconds(c, 1);
    blackout(c);
    boot(two, three);
    return succeeds(c, two);
}

static bool ring_numbers_are_lost(struct world *c)
{
    return in_each_role(c, rings_repeat);
}

/* ---- nodes that lack a change ---- */

/* Its corosync has quorum with a node whose Pacemaker has not started. */
static bool is_changed_before_meeting(struct world *c, struct host *one, struct host *two, struct host *three)
{
    bool refused;

    host_power_off(one, "power fails");
    seconds(c, 30);
    if (!succeeds(c, two)) {
        return false;
    }
    blackout(c);
    three->corosync_only = true;
    boot(one, three);
    refused = expect(c, host_quorate(one), "the two have no quorum") && fails(c, one) && fails(c, one);
    three->corosync_only = false;
    seconds(c, 60);
    return refused && succeeds(c, one);
}

static bool manager_has_not_met_the_others(struct world *c)
{
    return in_each_role(c, is_changed_before_meeting);
}

/* Far more changes than the others make. */
static bool is_changed_without_quorum(struct world *c, struct host *one, struct host *two, struct host *three)
{
    isolate(one);
    seconds(c, 30);
    for (unsigned i = 0; i < 70; i++) {
        if (!expect(c, change_and_wait(c, one)->rc == 0, "a change without quorum is refused")) {
            return false;
        }
    }
    if (!succeeds(c, two)) {
        return false;
    }
    blackout(c);
    memset(c->sim->link, 0, sizeof c->sim->link);
    boot(one, three);
    return succeeds(c, one);
}

static bool partition_without_quorum_is_changed(struct world *c)
{
    return in_each_role(c, is_changed_without_quorum);
}

/* It has quorum alone several times before the other node returns. */
static bool stale_node_has_quorum_alone(struct world *c)
{
    c->sim->votes.wait_for_all = false;
    for (unsigned round = 0; round < 4; round++) {
        struct host *stale = &c->host[round % 2], *current = &c->host[1 - round % 2];

        host_power_off(stale, "power fails");
        seconds(c, 30);
        if (!succeeds(c, current)) {
            return false;
        }
        for (unsigned i = 0; i < 3; i++) {
            blackout(c);
            boot(stale, NULL);
        }
        if (!expect(c, host_quorate(stale), "the node has no quorum alone")) {
            return false;
        }
        if (round >= 2) {
            blackout(c);
        }
        boot(current, stale);
        if (!changes_are_kept(c)) {
            return false;
        }
    }
    return true;
}

/* The stale node and the one with the empty disk have quorum together, more than once. */
static bool meets_an_empty_disk(struct world *c, struct host *one, struct host *two, struct host *three)
{
    host_power_off(one, "power fails");
    seconds(c, 30);
    if (!succeeds(c, three)) {
        return false;
    }
    blackout(c);
    disk_replace(two);
    boot(one, two);
    blackout(c);
    boot(one, two);
    return expect(c, host_quorate(one), "the two have no quorum");
}

static bool stale_node_has_quorum_with_a_new_disk(struct world *c)
{
    return in_each_role(c, meets_an_empty_disk);
}

const struct scenario disks_scenarios[] = {
    {"disks/only-copy-lost", 75, 3, &unfenced, peers_are_slow_and_a_disk_is_lost,
     "the peers' disks are slow, and then the only one with a change is lost"},
    {"disks/full", 76, 3, &unfenced, disks_are_full, "one disk is full, and then most are"},
    {"disks/two-nodes", 77, 2, &unfenced, one_of_two_disks_is_slow,
     "two nodes acknowledge what both disks have"},
    {"disks/power-fails", 78, 3, &unfenced, power_fails_during_changes,
     "the power of all nodes fails during changes"},
    {"disks/higher-epoch", 79, 3, &unfenced, higher_epoch_has_grown_apart,
     "a copy with a higher epoch has diverged"},
    {"disks/ring-number-lost", 80, 3, &unfenced, ring_numbers_are_lost,
     "a power failure takes the ring number back"},
    {"disks/change-before-meeting", 81, 3, &unfenced, manager_has_not_met_the_others,
     "a CIB manager is asked for a change before it has met the others"},
    {"disks/changes-without-quorum", 82, 3, &unfenced, partition_without_quorum_is_changed,
     "a partition without quorum makes more changes than the others"},
    {"disks/stale-two-node", 83, 2, &unfenced, stale_node_has_quorum_alone,
     "a stale node has quorum alone by two_node"},
    {"disks/stale-qdevice", 84, 2, &judged_unfenced, stale_node_has_quorum_alone,
     "a stale node has quorum alone by a quorum device"},
    {"disks/stale-with-new-disk", 85, 3, &unfenced, stale_node_has_quorum_with_a_new_disk,
     "a stale node has quorum with one whose disk is new"},
    {"disks/half-diverged", 86, 4, &judged_unfenced, half_has_grown_apart,
     "a copy has diverged in a half with the quorum device's vote"},
    {"disks/half-meets-half", 87, 4, &judged_unfenced, half_meets_an_earlier_half,
     "a copy that has diverged in a half meets a later half"},
    {"disks/halves-share-a-node", 89, 4, &judged_unfenced, halves_share_a_node,
     "changes that failed in a half meet those of a later half with one of its nodes"},
    {"disks/failed-change-repeated", 88, 3, &unfenced, failed_change_is_repeated_elsewhere,
     "a change that has failed is repeated on each node"},
    {NULL},
};
