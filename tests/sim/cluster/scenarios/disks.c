/* Scenarios of changes while disks are slow or full, or the power fails. ../changes.c checks every
 * acknowledgement, and in the end that no acknowledged change is lost. */
#include "tests/sim/cluster/scenarios/common.h"

#define ANSWER_LIMIT_S 120u /* of the tools */
#define PROMPT_MS 500u      /* for messages and a good disk */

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

/* The command succeeds with a warning, within so many milliseconds. */
static bool warns_within(struct world *c, struct host *h, unsigned ms)
{
    const struct change *change = change_and_wait(c, h);

    return expect(c, change->rc == 0 && change->warned, "the change does not succeed with a warning") &&
           expect(c, change->acked_at - change->asked_at <= ms * SIM_MS, "the command waits too long") &&
           !c->sim->failed;
}

static bool warns(struct world *c, struct host *h)
{
    return warns_within(c, h, CIB_COMMIT_PATIENCE_MS + PROMPT_MS);
}

static bool shows_notice(struct host *h)
{
    return xml_find_below(xml_first(based_cib(h), "status"), "cib_unreplicated", 2) != NULL;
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
    if (!warns(c, one) || !warns_within(c, one, PROMPT_MS) || !warns(c, two)) {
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
    if (!warns_within(c, one, PROMPT_MS) || !warns_within(c, two, PROMPT_MS)) {
        return false;
    }
    seconds(c, 1);
    if (!expect(c, shows_notice(three), "the status does not show that changes are not durable")) {
        return false;
    }
    disk_set_health(two, DISK_GOOD);
    seconds(c, 70);
    return expect(c, !shows_notice(three), "the notice stays") && succeeds(c, one);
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
    if (!expect(c, change->warned, "the change is acknowledged")) {
        return false;
    }
    for (unsigned i = 0; i < c->n; i++) {
        const struct change *again = admin_repeat(&c->host[i], change);

        seconds(c, 30);
        if (!expect(c, again->warned, "the repeated change is acknowledged")) {
            return false;
        }
    }
    return true;
}

/* One vote is a quorum here, but the survivor of the two must have the change. */
static bool one_of_two_disks_is_slow(struct world *c)
{
    c->plan.disk_ms = 600;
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

/* The first two get back their disks of an earlier day, and are changed more often than the third, which was
 * in later terms. */
static bool is_restored(struct world *c, struct host *one, struct host *two, struct host *three)
{
    xmlNode *snapshots[] = {xml_copy(one->disk), xml_copy(two->disk)};
    const struct change *last = NULL;

    for (unsigned i = 0; i < 3; i++) {
        host_power_off(one, "power fails");
        seconds(c, 30);
        boot(one, NULL);
    }
    change_and_wait(c, three);
    blackout(c);
    xml_free(one->disk);
    xml_free(two->disk);
    one->disk = snapshots[0];
    two->disk = snapshots[1];
    ((struct change *)g_ptr_array_index(c->changes, c->changes->len - 1))->counts = false; /* given up */
    boot(one, two);
    for (unsigned i = 0; i < 5; i++) {
        last = change_and_wait(c, one);
    }
    boot(three, NULL);
    return expect(c, last->counts, "the restored nodes acknowledge nothing");
}

static bool majority_is_restored(struct world *c)
{
    return in_each_role(c, is_restored);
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
    bool warned;

    host_power_off(one, "power fails");
    seconds(c, 30);
    if (!succeeds(c, two)) {
        return false;
    }
    blackout(c);
    three->corosync_only = true;
    boot(one, three);
    warned = expect(c, host_quorate(one), "the two have no quorum") && warns(c, one) && warns(c, one);
    three->corosync_only = false;
    seconds(c, 60);
    return warned && succeeds(c, one);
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

/* No disk has a stamp yet, and the first host has never met the others. */
static bool is_apart_at_the_first_start(struct world *c)
{
    struct host *one = &c->host[0], *two = &c->host[1], *three = &c->host[2];

    blackout(c);
    for (unsigned i = 0; i < c->n; i++) {
        disk_replace(&c->host[i]);
        c->host[i].disk = config_new(c);
    }
    isolate(one);
    boot(one, NULL);
    boot(two, three);
    return is_changed_without_quorum(c, one, two, three);
}

/* It has quorum alone several times before the other node returns. */
static bool stale_node_has_quorum_alone(struct world *c)
{
    c->sim->votes.wait_for_all = false;
    for (unsigned round = 0; round < 4; round++) {
        struct host *stale = &c->host[round % 2], *current = &c->host[1 - round % 2];

        host_power_off(stale, "power fails");
        seconds(c, 30);
        if (!warns_within(c, current, PROMPT_MS)) {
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
        if (!expect(c, change_is_in(stale->disk, g_ptr_array_index(c->changes, c->changes->len - 1)),
                    "the change of the current node is lost")) {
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
    {"disks/apart-at-first-start", 1, 3, &unfenced, is_apart_at_the_first_start,
     "a node that has never met the others makes more changes than they do"},
    {"disks/stale-two-node", 83, 2, &unfenced, stale_node_has_quorum_alone,
     "a stale node has quorum alone by two_node"},
    {"disks/stale-qdevice", 84, 2, &judged_unfenced, stale_node_has_quorum_alone,
     "a stale node has quorum alone by a quorum device"},
    {"disks/stale-with-new-disk", 85, 3, &unfenced, stale_node_has_quorum_with_a_new_disk,
     "a stale node has quorum with one whose disk is new"},
    {"disks/restored-majority", 86, 3, &unfenced, majority_is_restored,
     "two nodes are restored from snapshots and changed, and then the third returns"},
    {"disks/failed-change-repeated", 88, 3, &unfenced, failed_change_is_repeated_elsewhere,
     "a change that got a warning is repeated on each node"},
    {0},
};
