/* The stories of changes that are acknowledged, or not; stories.c has their plans and names. */
#include "tests/sim/cluster/stories.h"

#include "pacemaker/common/results.h"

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
bool change_is_not_heard(struct world *c)
{
    struct host *h = not_dc(c);

    for (unsigned i = 0; i < c->n; i++) {
        c->sim->link[h->index][i].cut = true;
    }
    admin_change(c, h);
    await_answer(c);
    return expect(c, last_change(c)->rc == -PCMK_ERR_NO_QUORUM, "the administrator is not told of the doubt");
}

/* It was on the disk of one node alone, and the others started without that one. */
bool change_outlives_its_node(struct world *c)
{
    c->plan.disk_ms = 2000;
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
 * their disks, either copy won (seed 814008678). */
bool two_changes_have_one_epoch(struct world *c)
{
    admin_change(c, dc_of(c)); /* the first only creates, and has no new epoch */
    await_answer(c);
    c->plan.disk_ms = 2000;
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
