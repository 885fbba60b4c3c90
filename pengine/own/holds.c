/* Which resources have to wait for a node that is away (doc/design/claims.md). This is settled before nodes
 * and roles are chosen.
 * 1. db may be active on beta, which can be neither probed nor fenced. So no start of db will be sent.
 * 2. If db were assigned like any other resource, the cluster would still make room for that start. It would
 *    stop db where it runs now, and what must not run beside it on its next node.
 * 3. So db gets no other node or role than it has. assign/own_holds.c applies that to each choice.
 * own_block_for_claims() is what guarantees that nothing starts. The scenarios are in decisions/holds.txt. */
#include "lib/common/config/claim.h"
#include "pengine/own/own.h"

/* The doubts that stay open wherever the resources are placed. Behind an unclean node all starts wait, as
 * they do upstream. A guest whose machine is off may count as fenced. */
static bool outlasts_transition(pe_sched *, const struct pe_doubt *doubt)
{
    const pe_node *n = doubt->node;

    if (doubt->left_on != nullptr) {
        return true;
    }
    if (!doubt->waits_for_fencing || n->unclean) {
        return false;
    }
    bool may_be_off = pe_is_guest(n) && n->conn->container->running.n == 0;

    return n->pending || (!n->online && n->maintenance && !may_be_off);
}

static enum pe_why cause_of(const struct pe_doubt *doubt)
{
    return doubt->left_on != nullptr ? WHY_LEFT_RUNNING : WHY_CLAIM;
}

/* ---- one primitive ---- */

/* 1. db was left on beta, and the administrator has started it on alpha by hand.
 * 2. Until beta's fencing erases its history, db seems to be active twice, and both copies would be stopped.
 * 3. No stop reaches beta, and the doubt stands for that copy. So only the one on alpha counts.
 * Scenario: a_copy_that_was_left_does_not_make_a_resource_multiply_active. */
static void forget_left_copy(pe_rsc *r, const struct pe_doubt *doubt)
{
    if (doubt->left_on == nullptr || r->running.n != 2 || pe_top(r)->promotable ||
        !pe_runs_on(r, doubt->node)) {
        return;
    }
    pe_node *other = r->running.v[r->running.v[0] == doubt->node ? 1 : 0];

    if (pe_clean(other)) {
        r->running.v[0] = other;
        r->running.n = 1;
    }
}

/* A remote node is offline until its connection is assigned. */
static bool has_other_node(const pe_sched *s, const pe_rsc *r)
{
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        const pe_node *n = s->nodes.v[i];
        const struct pe_entry *e = pe_entry_of(&r->allowed, n);
        bool may_connect = n->conn != nullptr && !n->standby && !n->shutdown && !n->maintenance;

        if (e != nullptr && e->score >= 0 && !pe_runs_on(r, n) &&
            (pe_node_available(n, 0, false) || may_connect)) {
            return true;
        }
    }
    return false;
}

static void ban_other_nodes(pe_sched *s, pe_rsc *r, const struct pe_doubt *doubt)
{
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        pe_node *n = s->nodes.v[i];

        if (!pe_runs_on(r, n) || (n == doubt->node && doubt->left_on != nullptr)) {
            pe_ban(s, r, n, cause_of(doubt));
        }
    }
}

static void keep_in_place(pe_sched *s, pe_rsc *r, const struct pe_doubt *doubt);

/* The parts of a primary that run on that node. */
static void hold_parts_on(pe_sched *s, pe_rsc *r, const pe_node *n, enum pcmk_role role,
                          const struct pe_doubt *doubt)
{
    for (uint32_t i = 0; i < r->children.n; i++) {
        hold_parts_on(s, r->children.v[i], n, role, doubt);
    }
    if (r->variant != PE_PRIMITIVE || own_node_to_keep(r) != n) {
        return;
    }
    keep_in_place(s, r, doubt);
    if (role == ROLE_PROMOTED && r->role == ROLE_PROMOTED && r->held_on != nullptr && pe_top(r)->promotable) {
        (r->parent == pe_top(r) ? r : r->parent)->keeps_role = true;
    }
}

/* To move a healthy primary away would stop r just the same (what_a_waiting_resource_needs_stays_with_it). */
static void hold_primaries(pe_sched *s, pe_rsc *r, const struct pe_doubt *doubt)
{
    struct pe_colocation_vec primaries = pe_colocations(r, PRIMARIES);

    for (uint32_t i = 0; i < primaries.n; i++) {
        const pe_colocation *c = primaries.v[i];

        if (c->score >= SCORE_INF) {
            hold_parts_on(s, c->primary, r->held_on, c->primary_role, doubt);
        }
    }
    g_free(primaries.v);
    if (pe_is_bundle_node(r->held_on)) {
        keep_in_place(s, pe_node_container(r->held_on), doubt);
    }
}

/* One that is active in several places, or in a live migration, has no node to keep. */
static bool can_wait(const pe_rsc *r)
{
    return r->managed && !r->orphan && r->running.n <= 1 && r->arrives_on == nullptr;
}

/* A resource that has no node at all is stopped, as it would be without the wait. */
static void keep_in_place(pe_sched *s, pe_rsc *r, const struct pe_doubt *doubt)
{
    pe_node *n = own_node_to_keep(r);
    bool has_node = has_other_node(s, r) || (n != nullptr && pe_entry_available(&r->allowed, n, true));

    if (r->waits_for != nullptr || !can_wait(r) || r->next == ROLE_STOPPED || !has_node) {
        return;
    }
    r->waits_for = doubt;
    if (n != nullptr) {
        r->held_on = n;
        own_allow_held_node(s, r);
        hold_primaries(s, r, doubt);
    }
}

/* own_order_is_deferred() breaks the group's chain of orders at r, so these orders lead across the gap. */
static void order_across(pe_sched *s, pe_rsc *r, uint32_t position, pe_rsc *later)
{
    pe_order(s, r, TASK_START, later, TASK_START, LF_RUN_LEFT);
    for (uint32_t i = 0; i < position; i++) {
        pe_order(s, r->parent->children.v[i], TASK_START, later, TASK_START, LF_PULL_THEN | LF_RUN_LEFT);
    }
}

/* The members after a new one that waits could not start on another node, so the group stays whole. */
static void hold_group_around(pe_sched *s, pe_rsc *r, const struct pe_doubt *doubt)
{
    const struct pe_rsc_vec *members = &r->parent->children;
    const pe_node *n = nullptr;
    uint32_t position = 0;

    while (members->v[position] != r) {
        position++;
    }
    for (uint32_t i = position + 1; i < members->n; i++) {
        n = n != nullptr ? n : own_node_to_keep(members->v[i]);
        if (n != nullptr && r->parent->group->ordered) {
            order_across(s, r, position, members->v[i]);
        }
    }
    if (n != nullptr) {
        hold_parts_on(s, r->parent, n, ROLE_UNKNOWN, doubt);
    }
}

/* Only a resource that is in doubt itself is banned. One that stays for its sake may move if it has to. */
static void hold(pe_sched *s, pe_rsc *r, const struct pe_doubt *doubt)
{
    if (can_wait(r)) {
        keep_in_place(s, r, doubt);
        ban_other_nodes(s, r, doubt);
    }
    if (own_is_new_and_waits(r) && r->parent != nullptr && r->parent->variant == PE_GROUP) {
        hold_group_around(s, r, doubt);
    }
}

/* ---- the places of a clone ---- */

static bool has_place(const pe_sched *s, const pe_rsc *r, enum pcmk_role least)
{
    return r->running.n > 0 && r->role >= least && !own_runs_where_left(s, r);
}

static int count_places(pe_sched *s, const struct pe_doubt *doubt, enum pcmk_role least)
{
    int count = 0;
    pe_rsc *r;

    for (uint32_t i = 0; (r = own_instance_of(s, doubt->rsc, i)) != nullptr; i++) {
        count += has_place(s, r, least);
    }
    return count;
}

/* Of the stopped instances that have, or have not, another active member, all but the free places wait. */
static void hold_stopped(pe_sched *s, const struct pe_doubt *doubt, bool is_begun, int *free_places)
{
    pe_rsc *r;

    for (uint32_t i = 0; (r = own_instance_of(s, doubt->rsc, i)) != nullptr; i++) {
        bool has_active_member = r->parent->variant == PE_GROUP && r->parent->running.n > 0;

        if (r->orphan || has_place(s, r, ROLE_STARTED) || has_active_member != is_begun) {
            continue;
        }
        if (*free_places > 0) {
            --*free_places;
        } else {
            hold(s, r, doubt);
        }
    }
}

/* An instance that is within clone-max may move, because its stop frees the place for its start. */
static void hold_instances(pe_sched *s, const struct pe_doubt *doubt)
{
    int free_places = pe_top(doubt->rsc)->clone->max -
                      own_count_doubted_nodes(s, doubt, outlasts_transition) -
                      count_places(s, doubt, ROLE_STARTED);
    pe_rsc *r;

    for (uint32_t i = 0; free_places < 0 && (r = own_instance_of(s, doubt->rsc, i)) != nullptr; i++) {
        if (has_place(s, r, ROLE_STARTED)) {
            hold(s, r, doubt);
        }
    }
    hold_stopped(s, doubt, true, &free_places);
    hold_stopped(s, doubt, false, &free_places);
}

/* Likewise, a switchover is possible while promoted-max has room for the promoted and the doubted. */
static void hold_roles(pe_sched *s, const struct pe_doubt *doubt)
{
    pe_rsc *clone = pe_top(doubt->rsc);
    struct pe_doubted_roles *roles = &clone->clone->doubted;

    roles->first = roles->first != nullptr ? roles->first : doubt;
    roles->count = MAX(roles->count, own_count_doubted_nodes(s, doubt, outlasts_transition));
    if (count_places(s, doubt, ROLE_PROMOTED) + roles->count <= clone->clone->promoted_max) {
        return;
    }
    roles->are_too_many = true;
    for (uint32_t i = 0; i < clone->children.n; i++) {
        pe_rsc *instance = clone->children.v[i];
        const pe_node *n = pe_where_is(instance, WHERE_CURRENT);

        if (n != nullptr && pe_state(instance, true) == ROLE_PROMOTED) {
            hold_parts_on(s, instance, n, ROLE_PROMOTED, doubt);
        }
    }
}

/* ---- the stage ---- */

/* What runs in a bundle has only its replica's node, so it displaces nothing by a start. */
static void hold_for(pe_sched *s, const struct pe_doubt *doubt)
{
    const pe_rsc *top = pe_top(doubt->rsc);

    if (claim_is_for_promotion(doubt->claim)) {
        if (pe_is_clone(top) && top->promotable) {
            hold_roles(s, doubt);
        }
    } else if (!pe_is_inner_clone(top)) {
        if (pe_is_anonymous_clone(top)) {
            hold_instances(s, doubt);
        } else {
            hold(s, doubt->rsc, doubt);
        }
    }
}

void own_hold_for_claims(pe_sched *s)
{
    for (uint32_t i = 0; i < s->doubts.n; i++) {
        if (s->doubts.v[i].rsc->managed && !pe_is_anonymous_clone(pe_top(s->doubts.v[i].rsc))) {
            forget_left_copy(s->doubts.v[i].rsc, &s->doubts.v[i]);
        }
    }
    for (uint32_t i = 0; i < s->doubts.n; i++) {
        const struct pe_doubt *doubt = &s->doubts.v[i];

        if (!outlasts_transition(s, doubt)) {
            continue;
        }
        if (doubt->rsc->managed) {
            pe_message(s, PE_NOTICE, __func__, "%s may be %s on %s, and waits for that node",
                       xml_get(doubt->claim, "rsc"),
                       claim_is_for_promotion(doubt->claim) ? "promoted" : "active",
                       (doubt->left_on != nullptr ? doubt->left_on : doubt->node)->name);
        }
        hold_for(s, doubt);
    }
}
