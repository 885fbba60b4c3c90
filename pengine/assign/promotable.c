/* Promotion: scores and choice of the instances to promote. */
#include "pengine/assign/assign.h"

/* ---- promotion scores ---- */

static pe_rsc *member_named(pe_sched *s, pe_rsc *instance, const char *base)
{
    return pe_find_member(s, instance, base);
}

static bool score_applies(pe_sched *s, pe_rsc *r, pe_node *n)
{
    struct pe_entry *e = pe_entry_of(&r->allowed, n);
    pe_rsc *clone = pe_top(r);

    if (e == NULL || e->score < 0) {
        return false;
    }
    if (!r->unique) {
        const char *base = pe_config_id(s, r);
        pe_rsc *active = NULL;
        bool known = false;

        for (uint32_t i = 0; i < clone->children.n && active == NULL; i++) {
            pe_rsc *m = member_named(s, clone->children.v[i], base);

            if (m != NULL && pe_runs_on(m, n)) {
                active = m;
            }
            known = known || (m != NULL && pe_known_on(m, n));
        }
        if (active == r) {
            return true;
        }
        if (active == NULL && known) {
            return true;
        }
    }
    if (r->running.n == 0 && r->known.next_seq == 0) {
        return true;
    }
    return pe_known_on(r, n) || pe_runs_on(r, n);
}

/* A score that is kept on the host is that of the container's next host, as soon as that is known. */
static const char *score_attribute(pe_sched *s, pe_node *n, const char *name, pe_rsc *r)
{
    const pe_rsc *container = pe_node_container(n);
    char *attr = g_strdup_printf("master-%s", name);
    const char *value;

    if (container != NULL && !r->provisional && pe_wants_host_attributes(r)) {
        value = container->assigned != NULL ? pe_attr(container->assigned, attr) : NULL;
    } else {
        value = pe_node_attr(s, n, attr, r);
    }
    g_free(attr);
    return value;
}

const char *pe_agent_score(pe_sched *s, pe_rsc *r, pe_node *n)
{
    const char *name = r->hname != NULL ? r->hname : r->id;
    const char *value = score_attribute(s, n, name, r);

    if (value == NULL && !r->unique) {
        const char *base = pe_base_name(s, name);

        if (strcmp(base, name) != 0) {
            value = score_attribute(s, n, base, r);
        }
    }
    return value;
}

int pe_promotion_score(pe_sched *s, pe_rsc *r, pe_node *n, bool *is_default)
{
    const char *value;

    if (is_default != NULL) {
        *is_default = true;
    }
    if (r->children.n > 0) {
        int sum = 0;

        /* no overflow: 1000 scores fit an int */
        for (uint32_t i = 0; i < r->children.n && i < 1000; i++) {
            bool child_default;
            int score = pe_promotion_score(s, r->children.v[i], n, &child_default);

            sum += score;       /* plain: -INFINITY of one member does not rule */
            if (is_default != NULL && !child_default) {
                *is_default = false;
            }
        }
        return sum;
    }
    if (!score_applies(s, r, n)) {
        return 0;
    }
    value = pe_agent_score(s, r, n);
    if (value == NULL) {
        return 0;
    }
    if (is_default != NULL) {
        *is_default = false;
    }
    return score_parse(value, &s->health);
}

void pe_add_promotion_scores(pe_sched *s, pe_rsc *r)
{
    if (r->clone->scores_added) {
        return;
    }
    r->clone->scores_added = true;
    for (uint32_t i = 0; i < r->children.n; i++) {
        pe_rsc *child = r->children.v[i];

        for (uint32_t k = 0; k < s->nodes.n; k++) {
            pe_node *n = s->nodes.v[k];
            struct pe_entry *e = pe_own_entry(s, &child->allowed, n);
            int score, before;

            if (e == NULL || !pe_node_available(n, e->score, false)) {
                continue;
            }
            score = pe_promotion_score(s, child, n, NULL);
            if (score <= 0) {
                continue;
            }
            before = e->score;
            e->score = score_add(e->score, score);
            pe_explain(s, child, n, before, score, e->score, WHY_PROMOTION_SCORE);
            if (score > child->priority) {
                child->priority = score;
            }
        }
    }
}

/* ---- priorities ---- */

static void unpromoted_role(pe_rsc *r)
{
    if (r->role == ROLE_STARTED) {
        r->role = ROLE_UNPROMOTED;
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        unpromoted_role(r->children.v[i]);
    }
}

/* The instance's priority has just been changed from note.before. */
static void note_priority(pe_sched *s, pe_rsc *instance, struct pe_note note)
{
    note.after = instance->priority;
    if (s->keep_notes) {
        PE_PUSH(s, &instance->promotion, note);
    }
}

static void add_promoted_locations(pe_sched *s, const struct pe_location_vec *v, pe_rsc *instance,
                                   const pe_node *n)
{
    for (uint32_t i = v->n; i > 0; i--) {
        const pe_location *c = v->v[i - 1];

        for (uint32_t k = 0; c->role == ROLE_PROMOTED && k < c->n_nodes; k++) {
            if (c->nodes[k].node == n) {
                struct pe_note note = {WHY_LOCATION, instance->priority, c->nodes[k].score, .node = n,
                                       .source = c->id};

                instance->priority = score_add(c->nodes[k].score, instance->priority);
                note_priority(s, instance, note);
                break;
            }
        }
    }
}

/* Returns whether only a primary that has to wait on another node rules the instance out. */
static bool set_priority(pe_sched *s, pe_rsc *r, pe_rsc *instance)
{
    struct pe_colocation_vec primaries;
    enum pcmk_role next;
    bool is_default;
    pe_node *n;

    if (pe_state(instance, true) == ROLE_STARTED) {
        unpromoted_role(instance);
    }
    n = pe_where_is(instance, WHERE_NEXT);
    if (n == NULL) {
        return false;
    }
    next = pe_state(instance, false);
    instance->promotion.n = 0;
    switch (next) {
        case ROLE_STARTED:
        case ROLE_UNKNOWN:
            instance->priority = pe_promotion_score(s, instance, n, &is_default);
            if (is_default) {
                instance->priority = -1;
            }
            note_priority(s, instance,
                          (struct pe_note){WHY_PROMOTION_SCORE, 0, instance->priority, .node = n});
            break;
        case ROLE_UNPROMOTED:
        case ROLE_STOPPED:
            instance->priority = -SCORE_INF;
            note_priority(s, instance, (struct pe_note){WHY_TO_BE_STOPPED, 0, -SCORE_INF, .node = n});
            break;
        default:
            break;
    }
    add_promoted_locations(s, &instance->locations, instance, n);
    add_promoted_locations(s, &r->locations, instance, n);
    primaries = pe_colocations(instance, PRIMARIES);
    int without_waits = instance->priority;

    for (uint32_t i = 0; i < primaries.n; i++) {
        struct pe_note note = {WHY_PRIMARY, instance->priority, .node = n, .colocation = primaries.v[i]};

        note.added = pe_apply_colocation(s, instance, primaries.v[i]->primary, primaries.v[i]);
        instance->keeps_role = instance->keeps_role && note.added > -SCORE_INF;
        if (s->doubts.n == 0 || !own_has_held_part(primaries.v[i]->primary)) {
            without_waits = score_add(note.added, without_waits);
        }
        if (instance->priority != note.before) {
            note_priority(s, instance, note);
        }
    }
    g_free(primaries.v);
    instance->sort_index = instance->priority;
    if (next == ROLE_PROMOTED) {
        instance->sort_index = SCORE_INF;
    }
    return instance->priority < 0 && without_waits >= 0;
}

/* ---- order of promotion ---- */

static int by_promotion(const void *va, const void *vb, void *arg)
{
    const pe_rsc *a = va, *b = vb;
    enum pcmk_role x, y;

    if (a->sort_index != b->sort_index) {
        return a->sort_index > b->sort_index ? -1 : 1;
    }
    x = pe_state(a, true);
    y = pe_state(b, true);
    if (x != y) {
        return x > y ? -1 : 1;
    }
    return pe_compare_instances(arg, a, b);
}

/* The primaries are in the priorities of the instances already. */
static void add_dependents_of_promoted(pe_sched *s, pe_rsc *r)
{
    struct pe_colocation_vec dependents = pe_colocations(r, DEPENDENTS);

    for (uint32_t i = 0; i < dependents.n; i++) {
        if (dependents.v[i]->primary_role == ROLE_PROMOTED) {
            pe_add_dependent_scores(s, r, dependents.v[i], AC_ACTIVE | AC_NONNEG);
        }
    }
    g_free(dependents.v);
}

static void sort_for_promotion(pe_sched *s, pe_rsc *r)
{
    if (r->clone->roles_sorted) {
        return;
    }
    r->clone->roles_sorted = true;
    r->merging = true;
    for (uint32_t i = 0; i < r->children.n; i++) {
        pe_rsc *instance = r->children.v[i];
        pe_node *n = pe_where_is(instance, WHERE_NEXT);
        struct pe_entry *e = n == NULL ? NULL : pe_entry_of(&r->allowed, n);

        if (e != NULL && instance->sort_index >= 0) {
            int before = e->score;

            e->score = score_add(instance->sort_index, e->score);
            pe_explain(s, r, n, before, instance->sort_index, e->score, WHY_PROMOTION_SCORE);
        }
    }
    add_dependents_of_promoted(s, r);
    for (uint32_t i = 0; i < r->n_tickets; i++) {
        const struct pe_ticket_constraint *t = r->tickets[i];

        if (t->role == ROLE_PROMOTED && (!t->ticket->granted || t->ticket->standby)) {
            pe_ban(s, r, NULL, WHY_TICKET_PROMOTION);
        }
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        pe_rsc *instance = r->children.v[i];
        pe_node *n = pe_where_is(instance, WHERE_NEXT);

        if (!instance->managed && instance->next == ROLE_PROMOTED) {
            instance->sort_index = SCORE_INF;
        } else if (n == NULL) {
            instance->sort_index = -SCORE_INF;
        } else if (instance->sort_index >= 0) {
            struct pe_entry *e = pe_entry_of(&r->allowed, n);

            if (e != NULL) {
                instance->sort_index = e->score;
            }
        }
    }
    pe_sort((void **)r->children.v, r->children.n, by_promotion, s);
    r->merging = false;
}

/* ---- choice ---- */

/* A guest in maintenance keeps its history when its machine ends
 * (a_promoted_group_in_a_machine_that_is_off_keeps_no_place). */
bool pe_is_switched_off(const pe_sched *s, const pe_node *n)
{
    const pe_rsc *machine = n != NULL && pe_is_guest(n) ? n->conn->container : NULL;

    for (uint32_t i = 0; machine != NULL && i < machine->running.n; i++) {
        if (!machine->running.v[i]->unclean) {
            return false;
        }
    }
    for (uint32_t i = 0; i < s->doubts.n; i++) {
        if (s->doubts.v[i].rsc == machine) {
            return false;
        }
    }
    return machine != NULL;
}

/* The maintenance of a node marks the members of a group there, and not the group. */
static bool is_unmanaged(const pe_sched *s, const pe_rsc *r)
{
    bool all_members = r->children.n > 0;

    for (uint32_t i = 0; i < r->children.n; i++) {
        all_members = all_members && !r->children.v[i]->managed;
    }
    return !r->managed || (all_members && !pe_is_switched_off(s, pe_where_is(r, WHERE_CURRENT)));
}

static struct pe_entry *promotion_candidate(pe_sched *s, pe_rsc *r)
{
    pe_rsc *top = pe_top(r);
    struct pe_entry *e;
    pe_node *n;

    for (uint32_t i = 0; i < r->children.n; i++) {
        if (promotion_candidate(s, r->children.v[i]) == NULL) {
            return NULL;
        }
    }
    n = pe_where_is(r, WHERE_NEXT);
    if (n == NULL) {
        return NULL;
    }
    if (is_unmanaged(s, r)) {
        if (pe_state(r, true) != ROLE_PROMOTED) {
            return NULL;
        }
        pe_message(s, PE_NOTICE, "node_to_be_promoted_on", "Unmanaged instance %s will be left promoted on "
                   "%s", r->id, n->name);
    } else if (r->priority < 0 || !pe_node_available(n, 0, false) || !pe_guest_can_run(n)) {
        return NULL;
    }
    e = pe_entry_of(&top->allowed, n);
    if (e == NULL || (e->count >= top->clone->promoted_node_max && !is_unmanaged(s, r))) {
        return NULL;
    }
    return e;
}

static void next_unpromoted(pe_rsc *r)
{
    if (r->children.n == 0) {
        r->next = r->assigned == NULL ? ROLE_STOPPED : ROLE_UNPROMOTED;
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        next_unpromoted(r->children.v[i]);
    }
}

static void next_promoted(pe_rsc *r)
{
    if (r->next == ROLE_UNKNOWN) {
        r->next = ROLE_PROMOTED;
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        next_promoted(r->children.v[i]);
    }
}

static bool promote(pe_sched *s, pe_rsc *r, pe_rsc *instance)
{
    struct pe_entry *e = promotion_candidate(s, instance);

    if (e == NULL) {
        return false;
    }
    if (pe_state(instance, true) < ROLE_PROMOTED && !s->quorum && s->no_quorum_policy == QUORUM_FREEZE) {
        pe_message(s, PE_NOTICE, "set_instance_role", "Clone instance %s cannot be promoted without quorum",
                   instance->id);
        return false;
    }
    (void)r;
    e->count++;
    next_promoted(instance);
    return true;
}

/* Its primary could follow it, were it not for the wait (what_a_waiting_role_needs_stays_with_it). A lost
 * ticket shows in the clone's score. */
static bool could_succeed(const pe_rsc *instance)
{
    const pe_node *n = pe_where_is(instance, WHERE_NEXT);

    return pe_state(instance, true) < ROLE_PROMOTED &&
           pe_entry_available(&instance->parent->allowed, n, true);
}

static bool has_successor(pe_sched *s, const pe_rsc *r, const struct pe_rsc_vec *kept_out)
{
    for (uint32_t i = 0; i < kept_out->n; i++) {
        if (could_succeed(kept_out->v[i])) {
            return true;
        }
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        pe_rsc *other = r->children.v[i];

        if (pe_state(other, true) < ROLE_PROMOTED && other->sort_index >= 0 &&
            promotion_candidate(s, other) != NULL) {
            return true;
        }
    }
    return false;
}

static void keep_role(pe_sched *s, pe_rsc *instance, bool is_first_choice)
{
    struct pe_entry *e = pe_entry_add(s, &instance->parent->allowed, pe_where_is(instance, WHERE_NEXT));

    e->count++;
    instance->has_deferred_change = instance->has_deferred_change || !is_first_choice;
    next_promoted(instance);
}

/* An instance that stays promoted takes one place, whether or not it is chosen. */
void pe_assign_roles(pe_sched *s, pe_rsc *r)
{
    int promoted = 0, reserved = 0;
    struct pe_rsc_vec kept_out = {};

    for (uint32_t i = 0; i < r->allowed.n; i++) {
        r->allowed.e[i].count = 0;
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        if (set_priority(s, r, r->children.v[i])) {
            PE_PUSH(s, &kept_out, r->children.v[i]);
        }
    }
    sort_for_promotion(s, r);
    for (uint32_t i = 0; i < r->children.n; i++) {
        pe_rsc *instance = r->children.v[i];

        /* A wait only prevents a switchover. Without a successor, the instance is judged as usual. */
        instance->keeps_role =
            instance->keeps_role && own_may_keep_role(s, instance) && has_successor(s, r, &kept_out);
        reserved += instance->keeps_role || own_stays_promoted(s, instance);
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        pe_rsc *instance = r->children.v[i];
        bool stays = instance->keeps_role || own_stays_promoted(s, instance);
        int taken = promoted + (stays ? 0 : reserved);
        bool has_place =
            (taken < r->clone->promoted_max && own_doubts_leave_place(instance, taken)) || !r->managed;

        if (s->hooks.promotion_score != NULL) {
            s->hooks.promotion_score(s->hooks.arg, instance, pe_where_is(instance, WHERE_NEXT),
                                     instance->sort_index);
        }
        if (instance->keeps_role && has_place) {
            keep_role(s, instance, i < (uint32_t)r->clone->promoted_max);
            promoted++;
            reserved--;
        } else if (instance->sort_index >= 0 && has_place && promote(s, r, instance)) {
            promoted++;
            reserved -= stays;
        } else {
            next_unpromoted(instance);
        }
    }
    r->clone->n_promoted = promoted;
}
