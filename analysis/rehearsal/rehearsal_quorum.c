/* Whether the nodes that remain keep quorum. votequorum's own core decides; this file gives it the votes,
 * live or assumed, and says what its answer rests on. */
#include "analysis/rehearsal/rehearsal_parts.h"

#include <corosync/votequorum.h>
#include <string.h>

#include "lib/common/config/node_state.h"
#include "lib/common/must_hold.h"
#include "lib/common/xml/xml.h"
#include "pengine/model/pe.h"

G_GNUC_PRINTF(3, 4)
static struct quorum_answer answer(enum votes_outcome outcome, const char *basis, const char *format, ...)
{
    struct quorum_answer result = {.outcome = outcome, .basis = basis};
    va_list arguments;

    va_start(arguments, format);
    g_vsnprintf(result.text, sizeof(result.text), format, arguments);
    va_end(arguments);
    return result;
}

static struct vq_forecast forecast(const struct vq_census *census)
{
    struct vq_forecast result;
    int rc = vq_forecast(census, &result);

    must_hold(rc == 0, "there is memory to count the votes");
    return result;
}

static bool all_quorate(const struct vq_forecast *f)
{
    return f->some_quorate && !f->some_inquorate;
}

static size_t number_that(const struct vq_census *census, enum vq_fate fate)
{
    size_t count = 0;

    for (size_t i = 0; i < census->n_members; i++) {
        count += census->members[i].fate == fate;
    }
    return count;
}

/* remark: appended to the text */
static struct quorum_answer counted(const struct vq_forecast *f, const char *basis, const char *remark)
{
    const char *plural = f->votes == 1 ? "" : "s";

    if (!f->some_quorate && !f->some_inquorate) {
        return answer(VOTES_LOST, basis, "No node remains that could have quorum");
    }
    if (!f->some_quorate) {
        return answer(VOTES_LOST, basis, "The remaining nodes lose quorum: they have %u vote%s and need %u%s",
                      f->votes, plural, f->needed, remark);
    }
    return answer(VOTES_SURVIVE, basis, "The remaining nodes keep quorum with %u vote%s%s", f->votes, plural,
                  remark);
}

/* Some members vote but cannot be named in a failure: they run only corosync, or are about to be fenced. In a
 * split they are with the nodes that were not named, or alone if all links fail. */
static bool loses_bystanders(const struct rehearsal_failure *what)
{
    return what->link && (what->n_side == 0 || !failure_loses(what, what->side[0]));
}

/* ---- assumed votes ---- */

static struct quorum_answer count_assumed(uint32_t members, uint32_t remaining)
{
    struct vq_census census;
    struct vq_forecast f;

    if (members > RING_NODES_MAX) {
        return answer(VOTES_NOT_CHECKED, "assumed", "Quorum was not checked: a ring has at most %d nodes",
                      RING_NODES_MAX);
    }
    assume_census(&census, members, remaining);
    f = forecast(&census);
    return counted(&f, "assumed", "");
}

/* ---- live votes ---- */

static struct vq_voter *voter_of(struct vq_census *census, const pe_node *n)
{
    int64_t nodeid = int_parse(n->id, 0);

    for (size_t i = 0; i < census->n_members; i++) {
        if (census->members[i].nodeid == nodeid) {
            return &census->members[i];
        }
    }
    return NULL;
}

/* A member votes even if it runs only corosync. It has left if the CIB says so, as after --node-down.
 * Returns a node that the scheduler counts on although it is no member, or NULL. */
static const pe_node *set_fates(const rehearsal_t *r, const struct rehearsal_failure *what,
                                struct vq_census *census)
{
    for (size_t i = 0; loses_bystanders(what) && i < census->n_members; i++) {
        census->members[i].fate = VQ_LEAVES;
    }
    for (uint32_t i = 0; i < r->present->nodes.n; i++) {
        const pe_node *n = r->present->nodes.v[i];
        struct vq_voter *voter = n->type == PE_MEMBER ? voter_of(census, n) : NULL;

        if (voter == NULL) {
            if (n->type == PE_MEMBER && pe_clean(n)) {
                return n;
            }
        } else if (failure_loses(what, n->name)) {
            voter->fate = VQ_LEAVES;
        } else if (node_state_member_since(n->state, 1) == 0) {
            voter->fate = VQ_LEFT_BEFORE;
        } else if (pe_clean(n)) {
            voter->fate = VQ_STAYS;
        }
    }
    return NULL;
}

/* A device that gives no vote now is not expected to begin. */
static const char *device_remark(const struct rehearsal_votes *votes, const struct vq_census *census)
{
    for (size_t i = 0; votes->model[0] != '\0' && i < census->n_members; i++) {
        uint32_t flags = census->members[i].flags;

        if (census->members[i].fate != VQ_STAYS || (flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE) != 0) {
            continue;
        }
        if ((flags & VOTEQUORUM_INFO_QDEVICE_REGISTERED) == 0) {
            return "; the quorum device is not registered (does corosync-qdevice run?)";
        }
        return (flags & VOTEQUORUM_INFO_QDEVICE_ALIVE) == 0
                   ? "; the quorum device does not answer (see corosync-qdevice-tool -s)"
                   : "; the quorum device gives no vote (see corosync-qdevice-tool -s)";
    }
    return "";
}

/* The arbiter decides again after a loss, and cannot be asked beforehand. Both algorithms of
 * corosync-qdevice(8) vote for a partition without a rival. Returns why that is not assumed here, or NULL. */
static const char *doubt_about_arbiter(const struct rehearsal_votes *votes, bool split)
{
    bool lms = strcmp(votes->algorithm, "lms") == 0;

    if (split) {
        return "the arbiter chooses one side, among those that still reach it";
    }
    if (!lms && strcmp(votes->algorithm, "ffsplit") != 0) {
        return "its algorithm is neither ffsplit nor lms";
    }
    if ((votes->census.flags & VOTEQUORUM_INFO_QDEVICE_MASTER_WINS) != 0) {
        return "with master_wins its vote alone gives quorum";
    }
    if (lms && (votes->census.flags & VOTEQUORUM_INFO_WAIT_FOR_ALL) != 0) {
        return "with lms and wait_for_all its present vote does not show that the arbiter answers";
    }
    return NULL;
}

/* Changes the census. */
static struct quorum_answer count_live(const struct rehearsal_votes *votes, struct vq_census *census,
                                       bool split)
{
    const char *remark = device_remark(votes, census);
    const char *doubt = doubt_about_arbiter(votes, split);
    struct vq_forecast with_device = forecast(census), alone;

    if (!with_device.some_quorate) {
        return counted(&with_device, "live", remark);
    }
    if (with_device.some_inquorate) {
        return answer(VOTES_NOT_CHECKED, "live",
                      "Quorum was not checked: only some of the remaining nodes would have it%s", remark);
    }
    for (size_t i = 0; i < census->n_members; i++) {
        census->members[i].flags &= ~(uint32_t)VOTEQUORUM_INFO_QDEVICE_CAST_VOTE;
    }
    alone = forecast(census);
    if (all_quorate(&alone)) {
        return counted(&alone, "live", "");
    }
    if (doubt != NULL) {
        return answer(VOTES_NOT_CHECKED, "arbiter",
                      "Quorum was not checked: the remaining nodes need the quorum device, and %s", doubt);
    }
    return counted(&with_device, "arbiter", ", if the arbiter of the quorum device goes on voting for them");
}

static struct quorum_answer from_live_votes(const rehearsal_t *r, const struct rehearsal_failure *what)
{
    struct vq_census census = r->votes->census;
    const pe_node *stranger;

    if (r->votes->error != NULL) {
        return answer(VOTES_NOT_CHECKED, "live", "Quorum was not checked: the votes could not be read (%s)",
                      r->votes->error);
    }
    if ((census.flags & VOTEQUORUM_INFO_QUORATE) == 0) {
        return answer(VOTES_LOST, "live", "The partition has no quorum now");
    }
    stranger = set_fates(r, what, &census);
    if (stranger != NULL) {
        return answer(VOTES_NOT_CHECKED, "live",
                      "Quorum was not checked: %s is online in the CIB, but corosync has no member with "
                      "its ID %s",
                      stranger->name, stranger->id);
    }
    if (number_that(&census, VQ_STAYS) == census.n_members) {
        return answer(VOTES_SURVIVE, "live", "No vote is lost");
    }
    return count_live(r->votes, &census, what->split);
}

/* ---- the answer ---- */

static struct quorum_answer quorum_count(const rehearsal_t *r, const struct rehearsal_failure *what)
{
    uint32_t remaining = 0;

    if (!r->present->quorum) {
        return answer(VOTES_LOST, r->votes != NULL ? "live" : "assumed", "The partition has no quorum now");
    }
    if (r->votes != NULL) {
        return from_live_votes(r, what);
    }
    for (uint32_t i = 0; i < r->present->nodes.n; i++) {
        const pe_node *n = r->present->nodes.v[i];
        bool lost = pe_clean(n) ? failure_loses(what, n->name) : loses_bystanders(what);

        remaining += n->type == PE_MEMBER && n->online && !lost;
    }
    if (remaining == r->online) {
        return answer(VOTES_SURVIVE, "assumed", "No vote is lost");
    }
    return count_assumed(r->members, remaining);
}

struct quorum_answer quorum_after(const rehearsal_t *r, const struct rehearsal_failure *what)
{
    switch (r->quorum) {
    case REHEARSAL_QUORATE:
        return answer(VOTES_SURVIVE, "given", "The remaining nodes have quorum (--quorum)");
    case REHEARSAL_INQUORATE:
        return answer(VOTES_LOST, "given", "The remaining nodes have no quorum (--quorum)");
    default: return quorum_count(r, what);
    }
}

bool quorum_has_two_node(const rehearsal_t *r)
{
    if (r->votes != NULL) {
        return (r->votes->census.flags & VOTEQUORUM_INFO_TWONODE) != 0;
    }
    return r->members == 2 && r->quorum == REHEARSAL_COUNT_VOTES;
}

void quorum_add_xml(xmlNode *failure, const struct quorum_answer *quorum)
{
    static const char *const outcomes[] = {
        [VOTES_LOST] = "lost", [VOTES_NOT_CHECKED] = "not-checked", [VOTES_SURVIVE] = "survives"};
    xmlNode *xml = xml_add(failure, "quorum");

    xml_set_bool(failure, "quorum", quorum->outcome == VOTES_SURVIVE);
    xml_set(xml, "outcome", outcomes[quorum->outcome]);
    xml_set(xml, "basis", quorum->basis);
    xml_set(xml, "text", quorum->text);
}

/* ---- the sides of a split ---- */

/* The cluster nodes that are online and not lost. const char *, to g_ptr_array_unref(). */
static GPtrArray *remaining_nodes(const rehearsal_t *r, const struct rehearsal_failure *what)
{
    GPtrArray *names = g_ptr_array_new();

    for (guint i = 0; i < r->nodes->len; i++) {
        const pe_node *n = g_ptr_array_index(r->nodes, i);

        if (n->type == PE_MEMBER && !failure_loses(what, n->name)) {
            g_ptr_array_add(names, (char *)n->name);
        }
    }
    return names;
}

/* What becomes of the other side of the split if these nodes are the lost ones. */
static enum votes_outcome parted_from(const rehearsal_t *r, struct rehearsal_failure split,
                                      const GPtrArray *nodes)
{
    split.nodes = (const char **)nodes->pdata;
    split.n_nodes = nodes->len;
    return quorum_count(r, &split).outcome;
}

static struct rehearsal_failure split_at(const char *const *side, size_t n)
{
    return (struct rehearsal_failure){.split = true, .link = true, .side = (const char **)side, .n_side = n};
}

static GPtrArray *all_but(const rehearsal_t *r, const pe_node *n)
{
    return remaining_nodes(r, &(struct rehearsal_failure){.nodes = (const char *[]){n->name}, .n_nodes = 1});
}

/* Each node is alone. All are lost but the last of those that fare best. */
static GPtrArray *lost_of_all(const rehearsal_t *r)
{
    GPtrArray *lost = g_ptr_array_new();
    enum votes_outcome best = VOTES_LOST;

    for (guint i = 0; i < r->nodes->len; i++) {
        const pe_node *n = g_ptr_array_index(r->nodes, i);
        g_autoptr(GPtrArray) others = all_but(r, n);
        enum votes_outcome outcome = parted_from(r, split_at(NULL, 0), others);

        if (n->type == PE_MEMBER && outcome >= best) {
            best = outcome;
            g_ptr_array_unref(lost);
            lost = g_steal_pointer(&others);
        }
    }
    return lost;
}

GPtrArray *rehearsal_parted(const rehearsal_t *r, const char *const *side, size_t n)
{
    const struct rehearsal_failure named = {.nodes = (const char **)side, .n_nodes = n};
    g_autoptr(GPtrArray) these = NULL;
    g_autoptr(GPtrArray) others = NULL;

    if (n == 0) {
        return lost_of_all(r);
    }
    these = g_ptr_array_new();
    for (size_t i = 0; i < rehearsal_nodes(r); i++) {
        if (failure_loses(&named, rehearsal_node(r, i))) {
            g_ptr_array_add(these, (char *)rehearsal_node(r, i));
        }
    }
    others = remaining_nodes(r, &named);
    if (parted_from(r, split_at(side, n), others) > parted_from(r, split_at(side, n), these)) {
        return g_steal_pointer(&others);
    }
    return g_steal_pointer(&these);
}

bool rehearsal_two_equals(const rehearsal_t *r)
{
    g_autoptr(GPtrArray) one = NULL;
    g_autoptr(GPtrArray) other = NULL;

    if (r->members != 2 || r->online != 2) {
        return false;
    }
    one = lost_of_all(r);
    other = remaining_nodes(
        r, &(struct rehearsal_failure){.nodes = (const char **)one->pdata, .n_nodes = one->len});
    return parted_from(r, split_at(NULL, 0), one) == parted_from(r, split_at(NULL, 0), other);
}

bool quorum_on_both_sides(const rehearsal_t *r, const struct rehearsal_failure *what)
{
    g_autoptr(GPtrArray) remaining = remaining_nodes(r, what);

    return r->quorum == REHEARSAL_COUNT_VOTES && quorum_count(r, what).outcome == VOTES_SURVIVE &&
           parted_from(r, *what, remaining) == VOTES_SURVIVE;
}
