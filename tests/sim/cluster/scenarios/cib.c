/* Scenarios of changes of the CIB, and of copies that meet again; disks.c has those with failing disks. */
#include "tests/sim/cluster/scenarios/common.h"

static const struct change *last_change(const struct world *c)
{
    return g_ptr_array_index(c->changes, c->changes->len - 1);
}

static void await_answer(struct world *c)
{
    for (unsigned i = 0; i < 60000 && last_change(c)->acked_at == 0; i++) {
        cluster_advance(c, SIM_MS);
    }
}

/* It made the change alone and acknowledged it; the others never had it. */
static bool change_is_not_heard(struct world *c)
{
    struct host *h = not_dc(c);

    for (unsigned i = 0; i < c->n; i++) {
        c->sim->link[h->index][i].cut = true;
    }
    admin_change(c, h);
    await_answer(c);
    return expect(c, last_change(c)->warned, "the administrator is not told of the doubt");
}

/* It was on the disk of one node alone, and the others started without that one. */
static bool change_outlives_its_node(struct world *c)
{
    c->plan.disk_ms = 800;
    for (unsigned round = 0; round < 12; round++) {
        admin_change(c, &c->host[round % c->n]);
        await_answer(c);
        if (!expect(c, last_change(c)->counts && change_is_on_most_disks(c, last_change(c)),
                    "the change is acknowledged before most nodes have written it")) {
            return false;
        }
    }
    for (unsigned i = 0; i < c->n; i++) {
        host_power_off(&c->host[i], "power fails everywhere");
    }
    for (unsigned i = 0; i < c->n; i++) {
        host_power_on(&c->host[i], (i == last_change(c)->host ? 120 : 1) * SIM_SECOND);
    }
    seconds(c, 60);
    return true;
}

static void all_lose_their_power(struct world *c)
{
    for (unsigned i = 0; i < c->n; i++) {
        if (c->host[i].power) {
            host_power_off(&c->host[i], "power fails everywhere");
        }
    }
}

/* Asks for a change, and cuts the power of all when the first has written it. */
static struct host *alone_with_a_change(struct world *c)
{
    long long epoch = xml_int_or(based_cib(dc_of(c)), "epoch", 0);

    admin_change(c, dc_of(c));
    for (unsigned us = 0; us < 10 * SIM_SECOND; us += 100) {
        cluster_advance(c, 100);
        for (unsigned i = 0; i < c->n; i++) {
            if (xml_int_or(c->host[i].disk, "epoch", 0) > epoch) {
                all_lose_their_power(c);
                return &c->host[i];
            }
        }
    }
    return NULL;
}

/* The other two made their next change under the same epoch. When one of them met that node, both fresh from
 * their disks, either copy won. */
static bool two_changes_have_one_epoch(struct world *c)
{
    admin_change(c, dc_of(c)); /* the first only creates, and has no new epoch */
    seconds(c, 1);
    c->plan.disk_ms = 800;
    for (unsigned round = 0; round < 6 && changes_are_kept(c); round++) {
        struct host *alone = alone_with_a_change(c), *one, *other;

        if (alone == NULL) {
            return expect(c, false, "nobody has written the change");
        }
        one = third(c, alone, NULL);
        other = third(c, alone, one);
        host_power_on(one, SIM_SECOND);
        host_power_on(other, SIM_SECOND);
        seconds(c, 60);
        admin_change(c, one);
        await_answer(c);
        if (!expect(c, last_change(c)->counts && !alone->power, "the change was not made by the two")) {
            return false;
        }
        all_lose_their_power(c);
        host_power_on(alone, (round % 3 == 0 ? 3 : 1) * SIM_SECOND);
        host_power_on(one, (round % 3 == 1 ? 3 : 1) * SIM_SECOND);
        seconds(c, 60);
        host_power_on(other, SIM_SECOND);
        seconds(c, 120);
    }
    return true;
}

/* A node was down while the configuration changed. Its CIB once looked like the best one when it came back:
 * the synchronisation was refused, and the DC had to be elected again. */
static bool returning_node(struct world *c)
{
    struct host *h = not_dc(c);
    uint64_t before;

    host_power_off(h, "power fails");
    seconds(c, 3);
    admin_change(c, dc_of(c));
    before = c->elections;
    seconds(c, 90);
    if (!expect(c, h->power && c->changes->len == 1, "the node was not fenced by a reboot")) {
        return false;
    }
    return expect(c, c->elections == before, "the return of a node cost an election");
}

/* A change that only creates something in the configuration is not counted in the epoch, and was once not
 * written to disk: the power failed everywhere, and it was gone. */
static bool created_and_dark(struct world *c)
{
    admin_change(c, &c->host[0]);
    seconds(c, 10);
    for (unsigned i = 0; i < c->n; i++) {
        host_power_off(&c->host[i], "power fails everywhere");
    }
    seconds(c, 1);
    for (unsigned i = 0; i < c->n; i++) {
        host_power_on(&c->host[i], (1 + i) * SIM_SECOND);
    }
    return expect(c, c->changes->len == 1 && ((struct change *)g_ptr_array_index(c->changes, 0))->counts,
                  "the change was not acknowledged");
}

/* A clean-up notes its time in the configuration. In a part without quorum that once made its copy win over
 * what had been changed elsewhere meanwhile. */
static bool cleaned_up_without_quorum(struct world *c)
{
    struct host *dc = dc_of(c), *h = not_dc(c);

    admin_move(dc, "single1", h->name);
    seconds(c, 60);
    service_die(h, "single1");
    seconds(c, 60);
    isolate(h);
    for (unsigned i = 0; i < 60000 && host_quorate(h); i++) {
        cluster_advance(c, SIM_MS);
    }
    if (!expect(c, h->power && !host_quorate(h), "the node that is cut off is not there")) {
        return false;
    }
    admin_cleanup(c, h);
    admin_change(c, dc);
    seconds(c, 60);
    memset(c->sim->link, 0, sizeof c->sim->link);
    return expect(c, c->changes->len == 1 && ((struct change *)g_ptr_array_index(c->changes, 0))->counts,
                  "the change was not acknowledged");
}

/* A node that was apart comes back with the newer CIB. Its controller had not been there to erase what the
 * others had, one of which has begun a new life since: its old attributes stayed, though nobody knew them. */
static bool attributes_of_an_earlier_life(struct world *c)
{
    struct host *apart = not_dc(c), *h = third(c, apart, dc_of(c));

    admin_attribute(h, "attribute0", "5");
    seconds(c, 10);
    isolate(apart);
    for (unsigned i = 0; i < 60; i++) {
        daemon_kill(daemon_of(apart, CONTROLD));
        cluster_advance(c, 100 * SIM_MS);
    }
    host_kill_corosync(h);
    for (unsigned i = 0; i < 6; i++) {
        seconds(c, 10);
        admin_role(apart, "single1", i % 2 == 0 ? "Stopped" : "Started");
    }
    memset(c->sim->link, 0, sizeof c->sim->link);
    return true;
}

/* It still believed in its quorum, and came back with a higher epoch than the others. */
static bool cleaned_up_before_the_split_shows(struct world *c)
{
    struct host *h = not_dc(c);
    int epoch = 0;

    if (!fetch(c, h)) {
        return false;
    }
    for (unsigned round = 0; round < 2; round++) { /* the first note of a clean-up is not counted */
        service_die(h, "single1");
        seconds(c, 60);
        epoch = xml_int_or(based_cib(h), "epoch", 0);
        if (round > 0) {
            isolate(h);
        }
        admin_cleanup(c, h);
        seconds(c, 20);
    }
    return expect(c, xml_int_or(based_cib(h), "epoch", 0) == epoch, "the configuration has changed");
}

/* Both partitions make the same change, so their copies are equal and their stamps are not. The next change
 * comes while they merge. It once failed when the other copy, which had it too, replaced that of its node. */
static bool equal_copy_replaces_a_change(struct world *c)
{
    struct host *h = not_dc(c), *other = third(c, h, NULL);
    const struct change *change;

    isolate(h);
    seconds(c, 30);
    admin_repeat(h, admin_change(c, other));
    seconds(c, 30);
    memset(c->sim->link, 0, sizeof c->sim->link);
    for (unsigned i = 0; i < 600000 && h->node->installed->members.n < c->n; i++) {
        cluster_advance(c, 100);
    }
    change = admin_change(c, h);
    await_answer(c);
    return expect(c, change->counts, "the change was not acknowledged") &&
           reached(c, "has the change that awaits its reply");
}

static bool entries_are_deleted(struct world *c)
{
    static const char *const elements[] = {"node", "node_state"};
    uint64_t fencings = c->fencings;

    for (unsigned i = 0; i < c->n * G_N_ELEMENTS(elements); i++) {
        struct host *home = host_of(c, "single1");
        g_autofree char *path =
            g_strdup_printf("//%s[@uname='%s']", elements[i / c->n], c->host[i % c->n].name);

        based_cibadmin_delete(&c->host[0], path);
        seconds(c, 60);
        if (!expect(c, c->fencings == fencings, "a node was fenced") ||
            !expect(c, host_of(c, "single1") == home, "the service has moved")) {
            return false;
        }
    }
    return reached(c, "changed the nodes or status section");
}

const struct scenario cib_scenarios[] = {
    {"cib/older-copy-returns", 1, 3, &plain, returning_node,
     "a node returns with an older CIB without an election"},
    {"cib/created-object-survives", 5, 3, &plain, created_and_dark,
     "a created object survives a power failure everywhere"},
    {"cib/cleanup-without-quorum", 6, 3, &plain, cleaned_up_without_quorum,
     "a clean-up without quorum leaves the configuration alone"},
    {"cib/stale-attributes", 37, 3, &unfenced, attributes_of_an_earlier_life,
     "attributes from before a node's restart come from another partition"},
    {"cib/cleanup-after-split", 55, 3, &unfenced, cleaned_up_before_the_split_shows,
     "a clean-up right after a split leaves the configuration alone"},
    {"cib/node-not-heard", 63, 3, &plain, change_is_not_heard,
     "a node that is no longer heard acknowledges no change"},
    {"cib/change-outlives-node", 64, 3, &plain, change_outlives_its_node,
     "an acknowledged change outlives the node that was asked"},
    {"cib/same-epoch", 67, 3, &unfenced, two_changes_have_one_epoch,
     "an acknowledged change has the epoch of one that only one node wrote"},
    {"cib/equal-copy", 1, 3, &unfenced, equal_copy_replaces_a_change,
     "an equal copy with another stamp replaces one whose change awaits its reply"},
    {"cib/entries-deleted", 2, 3, &plain, entries_are_deleted,
     "cibadmin deletes the entry and then the state of each running node"},
    {0},
};
