/* What must hold of the changes that an administrator asks for.
 *
 * Success without a warning is a promise: the change is synced on most disks at that moment, is in every copy
 * that acknowledges a later one, and is on all disks in the end. Where a quorum device gives quorum to halves
 * of several nodes, it may be lost to a change that one disk of such a half has got. A command fails only if
 * its change is no longer in effect. */
#include "tests/sim/cluster/cluster.h"

#include "lib/common/results.h"

/* An administrator was at work in a quorate partition of half of the nodes. */
struct half {
    uint64_t at;
};

bool change_is_in(const xmlNode *cib, const struct change *change)
{
    const xmlNode *options = xml_first(xml_first(cib, "configuration"), "crm_config");
    char id[24];

    snprintf(id, sizeof id, "change-%u", change->number);
    return xml_find(xml_find(options, "cluster_property_set", "id", "changes"), "nvpair", "id", id) != NULL;
}

static uint32_t disks_with(const struct world *c, const struct change *change)
{
    uint32_t disks = 0;

    for (unsigned i = 0; i < c->n; i++) {
        disks |= (uint32_t)change_is_in(c->host[i].disk, change) << i;
    }
    return disks;
}

static unsigned count(uint32_t hosts)
{
    return (unsigned)__builtin_popcount(hosts);
}

bool change_is_on_most_disks(const struct world *c, const struct change *change)
{
    return 2 * count(change->disks) > c->n;
}

/* ---- halves ---- */

static void note_half(struct host *h)
{
    struct world *c = h->cluster;
    struct half half = {.at = c->sim->now};

    if (host_quorate(h) && 2 * h->node->vote_members.n <= c->n) {
        g_ptr_array_add(c->halves, g_memdup2(&half, sizeof half));
    }
}

/* Of two nodes, each has all that was acknowledged. */
static bool has_rival(const struct world *c, const struct change *change)
{
    for (guint i = 0; i < c->halves->len && c->n > 2; i++) {
        if (((const struct half *)g_ptr_array_index(c->halves, i))->at < change->acked_at) {
            return true;
        }
    }
    return false;
}

/* ---- events ---- */

void changes_call_begins(struct host *h)
{
    h->open_calls++;
    note_half(h);
}

void changes_call_ends(struct host *h)
{
    h->open_calls--;
}

void changes_quorum(struct host *h)
{
    if (h->open_calls > 0) {
        note_half(h);
    }
}

void change_asked(struct host *h, struct change *change)
{
    change->manager = daemon_of(h, BASED)->life;
}

static bool is_lost(struct host *h, const xmlNode *cib, const struct change *change, const char *where)
{
    if (change_is_in(cib, change)) {
        return false;
    }
    cluster_fail(h->cluster, h, "change %u, acknowledged by node%u at %llu ms, is lost: it is not %s",
                 change->number, change->host + 1, (unsigned long long)(change->acked_at / SIM_MS), where);
    return true;
}

static void check_earlier_ones(struct host *h, const struct change *later)
{
    struct world *c = h->cluster;

    for (guint i = 0; i < c->changes->len; i++) {
        const struct change *change = g_ptr_array_index(c->changes, i);

        if (change->counts && change->acked_at < later->asked_at && !has_rival(c, change) &&
            is_lost(h, based_cib(h), change, "in a copy that acknowledges a later one")) {
            return;
        }
    }
}

void change_answered(struct host *h, struct change *change, int rc)
{
    struct world *c = h->cluster;

    change->rc = rc;
    change->acked_at = c->sim->now;
    change->disks = disks_with(c, change);
    change->warned = h->was_warned;
    change->counts = rc == 0 && !change->warned;
    if (rc == -PCMK_ERR_CIB_SAVE || rc == -PCMK_ERR_NO_QUORUM) {
        cluster_fail(c, h, "change %u fails although it is in effect", change->number);
    } else if (change->counts && !change_is_on_most_disks(c, change)) {
        cluster_fail(c, h, "change %u is acknowledged while it is on %u of %u disks", change->number,
                     count(change->disks), c->n);
    } else if (change->counts) {
        check_earlier_ones(h, change);
    }
}

/* ---- at rest ---- */

static bool is_kept(struct world *c, const struct change *change)
{
    for (unsigned i = 0; i < c->n; i++) {
        struct host *h = &c->host[i];

        if (is_lost(h, based_cib(h), change, "in this node's CIB") ||
            is_lost(h, h->disk, change, "on this node's disk")) {
            return false;
        }
    }
    return true;
}

bool changes_are_kept(struct world *c)
{
    for (guint i = 0; i < c->changes->len; i++) {
        const struct change *change = g_ptr_array_index(c->changes, i);
        struct host *h = &c->host[change->host];

        if (change->acked_at == 0 && change->manager == daemon_of(h, BASED)->life) {
            cluster_fail(c, h, "change %u is never answered", change->number);
            return false;
        }
        if (change->counts && !has_rival(c, change) && !is_kept(c, change)) {
            return false;
        }
    }
    return true;
}
