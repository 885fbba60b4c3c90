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
        if (!expect(c, last_change(c)->counts && last_change(c)->on_most_disks,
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
