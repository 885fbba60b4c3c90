/* How a resource that waits for a claim keeps its node and its role. own/holds.c says which resources wait,
 * and why. The scenarios are in decisions/holds.txt. */
#include "pengine/assign/assign.h"

/* ---- nodes ---- */

static bool can_stay_on(const pe_node *n)
{
    return pe_clean(n) && !n->pending && !n->shutdown;
}

pe_node *own_node_to_keep(const pe_rsc *r)
{
    bool is_well = r->role >= ROLE_STARTED && !(r->failed && r->stop_wanted) && !r->stop_under_way;

    return r->running.n == 1 && is_well && can_stay_on(r->running.v[0]) ? r->running.v[0] : nullptr;
}

/* A ban or a standby asks for a move, and the move has to wait. */
void own_allow_held_node(pe_sched *s, pe_rsc *r)
{
    if (r->held_on == nullptr || pe_entry_available(&r->allowed, r->held_on, true)) {
        return;
    }
    struct pe_entry *e = pe_entry_add(s, &r->allowed, r->held_on);

    e->score = MAX(e->score, 0);
    r->has_deferred_change = true;
}

/* It still stops if it is disabled, or loses something that it needs. */
bool own_stays_held(const pe_rsc *r)
{
    return r->held_on != nullptr && r->allowed.e[r->held_on->index].score > -SCORE_INF &&
           can_stay_on(r->held_on) && pe_guest_can_run(r->held_on);
}

/* The wait because of which the primary stays on that node, or starts nowhere; or NULL. A clone with a
 * waiting instance may have others, so only an instance that stays counts. */
static const struct pe_doubt *wait_of_primary(const pe_rsc *p, const pe_node *n, enum pcmk_role role)
{
    if (p->variant == PE_PRIMITIVE) {
        bool stays =
            n != nullptr && p->held_on == n && p->assigned == n && (role == ROLE_UNKNOWN || p->next == role);
        bool is_not_started = p->held_on == nullptr && p->assigned == nullptr &&
                              pe_top(p)->variant != PE_CLONE && !pe_bundled(p);

        return stays || is_not_started ? p->waits_for : nullptr;
    }
    const struct pe_doubt *doubt = nullptr;
    uint32_t first = p->variant == PE_GROUP && p->children.n > 0 ? p->children.n - 1 : 0;

    for (uint32_t i = first; doubt == nullptr && i < p->children.n; i++) {
        doubt = wait_of_primary(p->children.v[i], n, role);
    }
    return doubt;
}

static bool may_run_elsewhere(const pe_sched *s, const pe_rsc *r, const pe_node *n)
{
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (s->nodes.v[i] != n && pe_entry_available(&r->allowed, s->nodes.v[i], true)) {
            return true;
        }
    }
    return false;
}

/* 1. web is colocated with db, and their node goes into standby.
 * 2. db waits and stays there, so the colocation leaves web no node.
 * 3. web would be stopped until the wait ends. So it stays too.
 * Scenario: what_is_colocated_with_a_waiting_resource_stays_with_it. */
void own_wait_with_primary(pe_sched *s, pe_rsc *r, const pe_colocation *c)
{
    pe_node *n = own_node_to_keep(r);

    if (!r->provisional || r->next == ROLE_STOPPED || may_run_elsewhere(s, r, n)) {
        return;
    }
    const struct pe_doubt *doubt = wait_of_primary(c->primary, n, c->primary_role);

    if (doubt != nullptr) {
        r->waits_for = r->waits_for != nullptr ? r->waits_for : doubt;
        r->held_on = n;
        own_allow_held_node(s, r);
    }
}

/* ---- orders ---- */

bool own_is_new_and_waits(const pe_rsc *r)
{
    for (uint32_t i = 0; r->variant == PE_GROUP && i < r->children.n; i++) {
        if (own_is_new_and_waits(r->children.v[i])) {
            return true;
        }
    }
    return r->waits_for != nullptr && r->waits_for->former_name != nullptr && r->running.n == 0;
}

/* 1. The administrator inserts ip before app in a running group. ip may be a left resource, so it waits.
 * 2. app would be stopped, in order to start again after ip. But it has run without ip so far.
 * 3. So the order takes effect when the wait ends, or when app has to start for another reason.
 * The same holds for what is ordered after the group.
 * Scenario: a_new_resource_that_waits_stops_nothing. */
bool own_order_is_deferred(const pe_action *first, const pe_action *then)
{
    if (first->rsc == nullptr || then->rsc == nullptr || !own_is_new_and_waits(first->rsc)) {
        return false;
    }
    const pe_rsc *parent = first->rsc->parent;
    bool is_in_group = parent != nullptr && parent->variant == PE_GROUP && parent == then->rsc->parent;
    bool is_after_group = first->rsc->variant == PE_GROUP && first->rsc != then->rsc->parent &&
                          first->rsc != then->rsc && first->rsc->running.n > 0;
    bool activates = then->task == TASK_START || then->task == TASK_PROMOTE;

    return (is_in_group || is_after_group) && activates && (then->flags & AF_OPTIONAL) &&
           then->rsc->running.n > 0;
}

/* ---- roles ---- */

bool own_has_held_part(const pe_rsc *r)
{
    for (uint32_t i = 0; i < r->children.n; i++) {
        if (own_has_held_part(r->children.v[i])) {
            return true;
        }
    }
    return r->held_on != nullptr && r->assigned == r->held_on;
}

bool own_is_promoted_in_place(const pe_rsc *instance)
{
    const pe_node *n = pe_where_is(instance, WHERE_NEXT);

    return n != nullptr && pe_state(instance, true) == ROLE_PROMOTED &&
           pe_where_is(instance, WHERE_CURRENT) == n;
}

static bool has_failed(const pe_rsc *r)
{
    for (uint32_t i = 0; i < r->children.n; i++) {
        if (has_failed(r->children.v[i])) {
            return true;
        }
    }
    return r->variant == PE_PRIMITIVE && r->failed;
}

/* A demotion that is due without any switchover still happens. Only the agent knows whether its instance may
 * go on taking writes, so a negative score is obeyed too. */
bool own_may_keep_role(pe_sched *s, pe_rsc *instance)
{
    enum pcmk_role next = pe_state(instance, false);

    if (!own_is_promoted_in_place(instance) || has_failed(instance) || next == ROLE_UNPROMOTED) {
        return false;
    }
    return pe_promotion_score(s, instance, pe_where_is(instance, WHERE_NEXT), nullptr) >= 0;
}

bool own_doubts_leave_place(const pe_rsc *instance, int taken)
{
    const struct pe_clone_data *clone = instance->parent->clone;

    if (clone->doubted.are_too_many) {
        return own_is_promoted_in_place(instance);
    }
    return clone->doubted.count == 0 || taken + clone->doubted.count < clone->promoted_max;
}
