/* Causes that are constraints: locations and their rules, tickets, colocations and orderings. */
#include "analysis/diagnosis/parts.h"

#include "pengine/fitness.h"

#include "lib/common/text.h"
#include "pengine/fence_reasons.h"

#define RULES_MAX 4u /* that are named as not applying to a node */

/* ---- locations ---- */

/* An attribute that some node has in the configuration describes the nodes; others report their state. */
static bool is_permanent_somewhere(const pe_sched *s, const char *name)
{
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (pe_attr(s->nodes.v[i], name) != NULL && !is_transient(s->nodes.v[i], name)) {
            return true;
        }
    }
    return false;
}

struct rule_inputs {
    bool reads_state;     /* an attribute that no node has in the configuration */
    bool lacks_attribute; /* on the node in question */
};

static struct rule_inputs inputs_of(const pe_sched *s, const pe_location *c, const pe_node *n)
{
    g_autoptr(GArray) attributes = attributes_read(c, n);
    struct rule_inputs inputs = {0};

    for (guint i = 0; i < attributes->len; i++) {
        const struct attribute_read *a = &g_array_index(attributes, struct attribute_read, i);

        if (!a->is_built_in) {
            inputs.reads_state = inputs.reads_state || !is_permanent_somewhere(s, a->name);
            inputs.lacks_attribute = inputs.lacks_attribute || (a->is_shown && a->value == NULL);
        }
    }
    return inputs;
}

/* The rule has matched a node that is down, by attributes that the node lacks for that reason. */
static bool is_misled_by_absence(pe_sched *s, const pe_location *c, const pe_node *n)
{
    if (n->online || node_can_run(n)) {
        return false;
    }
    struct rule_inputs inputs = inputs_of(s, c, n);

    return (inputs.reads_state && inputs.lacks_attribute) || location_misses_name(s, c, n);
}

bool is_allowed_when_up(pe_sched *s, const pe_rsc *r, const pe_node *n)
{
    for (uint32_t i = 0; i < r->locations.n; i++) {
        if (location_is_allowing_rule(r->locations.v[i]) && location_misses_name(s, r->locations.v[i], n)) {
            return true;
        }
    }
    return r->parent != NULL && is_allowed_when_up(s, r->parent, n);
}

static bool applies_to(const pe_location *location, const pe_node *n)
{
    for (uint32_t i = 0; i < location->n_nodes; i++) {
        if (location->nodes[i].node == n) {
            return true;
        }
    }
    return false;
}

const char *unmatched_rules(pe_sched *s, const pe_rsc *r, const pe_node *n)
{
    g_autoptr(GPtrArray) named = g_ptr_array_new();
    const char *text = "";

    for (; r != NULL; r = r->parent) {
        for (uint32_t i = 0; i < r->locations.n && named->len < RULES_MAX; i++) {
            const pe_location *location = r->locations.v[i];
            bool allows = location->role != ROLE_PROMOTED && location_is_allowing_rule(location);

            if (!allows || applies_to(location, n) || g_ptr_array_find(named, location->rule, NULL)) {
                continue;
            }
            text = pe_printf(s, "%s; rule %s of constraint %s does not apply %s", text, location->id,
                             xml_id(location->constraint),
                             text_or(attributes_text(s, location, n, "is"), "there"));
            g_ptr_array_add(named, (void *)location->rule);
        }
    }
    return text;
}

bool attribute_may_allow(struct inquiry *q, const pe_rsc *r, const pe_node *n)
{
    for (uint32_t i = 0; i < r->locations.n; i++) {
        const pe_location *c = r->locations.v[i];

        if (location_is_allowing_rule(c) && inputs_of(q->s, c, n).reads_state) {
            return true;
        }
    }
    return r->parent != NULL && attribute_may_allow(q, r->parent, n);
}

void why_location(struct inquiry *q, const pe_rsc *r, const struct pe_note *note, bool of_promotion)
{
    const pe_location *c = location_of(q->s, r, note);
    enum author author = author_of(c->constraint);
    struct clause clause = {WHY_LOCATION, xml_id(c->constraint), .rsc = r, .node = note->node,
                            .value = of_promotion ? "be promoted" : "run"};

    if (location_is_health(c)) {
        why_unhealthy(q, note->node);
        return;
    }
    if (is_misled_by_absence(q->s, c, note->node)) {
        why_unavailable(q, note->node);
        return;
    }
    const char *where = attributes_text(q->s, c, note->node, "is"), *moved = xml_get(c->constraint, "rsc");

    if (author != AUTHOR_UNKNOWN) {
        clause.why = author == AUTHOR_DRBD ? WHY_DRBD_FENCE : WHY_LEFTOVER_BAN;
    } else if (c->rule != NULL) {
        struct rule_inputs inputs = inputs_of(q->s, c, note->node);

        clause.why = inputs.lacks_attribute ? WHY_ATTRIBUTE_MISSING : WHY_RULE;
        clause.intended = !inputs.reads_state;
    }
    clause.detail = where != NULL ? pe_printf(q->s, ", %s", where) : NULL;
    if (is_hold(clause.source)) {
        clause.node = NULL;
        clause.says = pe_printf(
            q->s, "is kept stopped by quorate for a restart or a deletion (constraint %s)", clause.source);
    }
    tell(q, clause);
    if (clause.why == WHY_LEFTOVER_BAN && moved != NULL) {
        offer(q, is_hold(clause.source) ? "If no command is at work on it" : NULL, REMEDY_CLEAR,
              .resource = moved);
    }
}

static bool has_lasting_ban(const pe_sched *s, const pe_rsc *r, const pe_node *n)
{
    for (uint32_t i = 0; i < r->allowed.notes.n; i++) {
        const struct pe_note *note = &r->allowed.notes.v[i];

        if (note->why == WHY_LOCATION && note->node == n && note->added <= -SCORE_INF) {
            const pe_location *c = location_of(s, r, note);

            if (!location_is_health(c) && (c->rule == NULL || !inputs_of(s, c, n).reads_state)) {
                return true;
            }
        }
    }
    return false;
}

static bool needs_same_node(const pe_colocation *c)
{
    bool is_by_node = c->node_attr == NULL || strcmp(c->node_attr, "#uname") == 0;

    return c->score >= SCORE_INF && is_by_node && c->dependent_role == ROLE_UNKNOWN;
}

/* Adds r, and all that must run on the same node for r to be complete. */
static void add_companions(const pe_sched *s, const pe_rsc *r, GHashTable *companions)
{
    if (!g_hash_table_add(companions, (gpointer)r)) {
        return;
    }
    for (uint32_t i = 0; r->variant == PE_GROUP && r->group->colocated && i < r->children.n; i++) {
        if (!is_disabled(s, r->children.v[i])) {
            add_companions(s, r->children.v[i], companions);
        }
    }
    for (uint32_t i = 0; i < r->this_with.n; i++) {
        if (needs_same_node(r->this_with.v[i])) {
            add_companions(s, r->this_with.v[i]->primary, companions);
        }
    }
}

bool is_banned_anyway(const pe_sched *s, const pe_rsc *subject, const pe_rsc *r, const pe_node *n)
{
    g_autoptr(GHashTable) companions = g_hash_table_new(NULL, NULL);
    bool needs_r = false, is_banned = false;
    GHashTableIter each;
    gpointer companion;

    add_companions(s, subject, companions);
    g_hash_table_iter_init(&each, companions);
    while (g_hash_table_iter_next(&each, &companion, NULL)) {
        needs_r = needs_r || is_within(r, companion);
        is_banned = is_banned || has_lasting_ban(s, companion, n);
    }
    return needs_r && is_banned;
}

/* ---- tickets ---- */

/* booth keeps the owner and the end of its lease in the ticket's state. */
static bool is_of_booth(const pe_ticket *t)
{
    return pe_table_get(&t->state, "booth-cfg-name") != NULL || pe_table_get(&t->state, "owner") != NULL ||
           pe_table_get(&t->state, "term") != NULL;
}

struct clause ticket_cause(const pe_sched *s, const pe_rsc *r, const pe_ticket *t)
{
    const char *owner = pe_table_get(&t->state, "owner"), *expires = pe_table_get(&t->state, "expires");
    bool owned = owner != NULL && strcmp(owner, "0") != 0 && strcmp(owner, "-1") != 0;
    struct clause clause = {is_of_booth(t) ? WHY_TICKET_OF_BOOTH : WHY_TICKET, t->id, .rsc = r};

    if (t->granted) {
        clause.why = t->standby ? WHY_TICKET_STANDBY : WHY_UNKNOWN;
    } else if (owned && expires != NULL && g_ascii_strtoll(expires, NULL, 10) > s->now.epoch) {
        clause.why = WHY_TICKET_ELSEWHERE;
    }
    return clause;
}

void why_ticket(struct inquiry *q, const pe_rsc *r)
{
    for (const pe_rsc *holder = r; holder != NULL; holder = holder->parent) {
        for (uint32_t i = 0; i < holder->n_tickets; i++) {
            struct clause clause = ticket_cause(q->s, r, holder->tickets[i]->ticket);

            if (clause.why != WHY_UNKNOWN) {
                tell(q, clause);
            }
        }
    }
}

void why_ticket_fences(struct inquiry *q, const pe_node *n)
{
    for (uint32_t i = 0; i < n->running.n; i++) {
        const pe_rsc *r = n->running.v[i];
        const struct pe_ticket_constraint *c = pe_deadman_constraint(r);

        if (c != NULL) {
            tell(q, ticket_cause(q->s, r, c->ticket));
            tell(q, (struct clause){WHY_TICKET, c->ticket->id, .rsc = r,
                                    .says = pe_printf(q->s, "has loss-policy=fence (constraint %s)", c->id)});
        }
    }
}

/* ---- colocations ---- */

static const char *primary_text(pe_sched *s, const pe_colocation *c)
{
    const char *name = name_of(s, c->primary);

    if (c->primary_role == ROLE_PROMOTED) {
        return pe_printf(s, "the promoted instance of %s", name);
    }
    return c->primary_role == ROLE_UNPROMOTED ? pe_printf(s, "an unpromoted instance of %s", name) : name;
}

static struct clause colocation_step(pe_sched *s, const pe_rsc *r, const pe_colocation *c)
{
    struct clause clause = {WHY_PRIMARY, c->id, .rsc = r, .leads_to = c->primary, .step = true};
    const char *must = c->score >= SCORE_INF   ? "must"
                       : c->score > 0          ? "should"
                       : c->score > -SCORE_INF ? "should not"
                                               : "must not";

    if (c->is_explicit) {
        clause.says =
            pe_printf(s, "%s %s with %s (colocation %s)", must,
                      c->dependent_role == ROLE_PROMOTED ? "be promoted" : "run", primary_text(s, c), c->id);
    } else if (r->parent != NULL && r->parent->variant == PE_GROUP && c->primary->parent == r->parent) {
        clause.why = WHY_GROUP;
        clause.source = name_of(s, r->parent);
        clause.says = pe_printf(s, "follows %s (group %s)", name_of(s, c->primary), clause.source);
    } else {
        clause.why = WHY_CONTAINER;
        clause.source = NULL;
        clause.says = pe_printf(s, "needs %s", name_of(s, c->primary));
    }
    return clause;
}

/* Of the members of a group before r, the first that stays stopped: a long group is one step. */
static const pe_rsc *first_stopped_before(const pe_rsc *r, const pe_rsc *previous)
{
    for (uint32_t i = 0; r->parent->children.v[i] != previous; i++) {
        if (!will_serve(r->parent->children.v[i])) {
            return r->parent->children.v[i];
        }
    }
    return previous;
}

bool why_primary_is_missing(struct inquiry *q, const pe_rsc *r, const pe_colocation *c)
{
    const pe_rsc *clone = c->primary_role == ROLE_PROMOTED ? promotable_of(c->primary) : NULL;
    pe_colocation told = *c;

    if (c->score < SCORE_INF || (clone != NULL ? will_be_promoted(clone) : will_serve(c->primary))) {
        return false;
    }
    if (!c->is_explicit && r->parent != NULL && r->parent->variant == PE_GROUP &&
        c->primary->parent == r->parent) {
        told.primary = (pe_rsc *)first_stopped_before(r, c->primary);
    }
    tell(q, colocation_step(q->s, r, &told));
    if (clone != NULL && will_serve(clone)) {
        why_unpromoted(q, clone);
    } else {
        why_stopped(q, told.primary);
    }
    return true;
}

/* The nodes where the primary will be, in the role that the colocation asks for. */
static const char *primary_places(pe_sched *s, const pe_colocation *c)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    bool many = c->primary->variant == PE_CLONE || c->primary->variant == PE_BUNDLE;

    for (uint32_t i = 0; i < (many ? instances_of(c->primary) : 1); i++) {
        const pe_rsc *leaf = first_leaf(many ? instance_of(c->primary, i) : c->primary);
        const pe_node *n = leaf->assigned;

        n = n != NULL && pe_is_bundle_node(n) ? pe_node_container(n)->assigned : n;
        if (n != NULL && (c->primary_role < ROLE_UNPROMOTED || leaf->next == c->primary_role) &&
            !g_ptr_array_find(names, n->name, NULL)) {
            g_ptr_array_add(names, (char *)n->name);
        }
    }
    return names->len > 0 ? list_text(s, names) : "no node";
}

const pe_rsc *spare_instance(const pe_rsc *r)
{
    for (uint32_t i = 0; (r->variant == PE_CLONE || r->variant == PE_BUNDLE) && i < instances_of(r); i++) {
        const pe_rsc *leaf =
            r->variant == PE_BUNDLE ? r->bundle->replicas[i].container : first_leaf(r->children.v[i]);

        if (leaf->assigned == NULL && !leaf->orphan && leaf->managed) {
            return leaf;
        }
    }
    return NULL;
}

static void why_dependent(struct inquiry *q, const pe_rsc *r, const struct pe_note *note)
{
    struct factor origin = scores_behind(&q->d->reader, note);
    const pe_rsc *dependent = origin.note != NULL ? origin.rsc : note->colocation->dependent;
    const pe_colocation *c = origin.via != NULL ? origin.via : note->colocation;
    bool is_banned_too = origin.note != NULL && origin.note->added < 0;

    tell(q, (struct clause){WHY_DEPENDENT, c->id, .rsc = r, .node = note->node,
                            .value = name_of(q->s, dependent),
                            .detail = c->is_explicit ? pe_printf(q->s, " (colocation %s)", c->id) : NULL});
    if (is_banned_too) {
        why_banned(q, origin.rsc, origin.note);
    }
}

/* The promotable resource to whose promoted instance c ties its dependent, also through its primary or that
 * one's group; or NULL. */
static const pe_rsc *promoted_behind(const pe_colocation *c)
{
    if (c->score <= 0 || c->primary_role == ROLE_PROMOTED) {
        return c->score > 0 ? c->primary : NULL;
    }
    for (const pe_rsc *part = c->primary; part != NULL; part = part->parent) {
        for (uint32_t i = 0; i < part->this_with.n; i++) {
            const pe_colocation *next = part->this_with.v[i];

            if (next->score >= SCORE_INF && next->primary_role == ROLE_PROMOTED) {
                return next->primary;
            }
        }
    }
    return NULL;
}

/* r is down because it cannot run on the node of the promoted instance, which the scheduler does not move. */
static void offer_switchover(struct inquiry *q, const pe_rsc *r, const pe_colocation *c)
{
    const pe_rsc *clone = r->assigned == NULL ? promoted_behind(c) : NULL;

    if (clone == NULL) {
        return;
    }
    g_autoptr(GArray) ratings = pe_ratings(q->s, clone);

    for (guint i = 0; i < ratings->len; i++) {
        const struct pe_rating *one = &g_array_index(ratings, struct pe_rating, i);

        if (one->fitness == PE_FIT && !is_promoted(one->instance)) {
            offer_outside(q, "To try it beside another replica", "quorate", "switchover", clone->id);
            return;
        }
    }
}

void why_colocation(struct inquiry *q, const pe_rsc *r, const struct pe_note *note)
{
    const pe_colocation *c = note->colocation;
    const pe_rsc *spare =
        c->score > 0 && c->primary_role < ROLE_UNPROMOTED ? spare_instance(c->primary) : NULL;
    struct clause clause = colocation_step(q->s, r, c);
    unsigned roots = q->roots;

    if (note->why == WHY_DEPENDENT) {
        why_dependent(q, r, note);
        return;
    }
    if (why_primary_is_missing(q, r, c)) {
        return;
    }
    if (spare != NULL) {
        tell(q, clause);
        if (note->node != NULL) {
            why_not_on(q, spare, note->node);
        } else {
            why_stopped(q, spare);
        }
    }
    if (q->roots == roots) {
        clause.says = pe_printf(q->s, "%s, which is placed on %s", clause.says, primary_places(q->s, c));
        clause.step = false;
        clause.intended = true;
        tell(q, clause);
        offer_switchover(q, r, c);
    }
}

/* ---- orderings ---- */

struct clause ordering_step(struct inquiry *q, const pe_rsc *r, const pe_rsc *first, enum pcmk_task task)
{
    const pe_ordering *o = ordering_between(&q->d->reader, first, r);
    const char *id = o != NULL ? o->id : NULL, *name = name_of(q->s, first);
    const char *what = task == TASK_START ? name : pe_printf(q->s, "the %s of %s", task_noun(task), name);
    const char *least = pe_is_clone(pe_outer(first)) ? pe_meta(pe_outer(first), "clone-min") : NULL;

    if (task == TASK_START && int_parse(least, 0) > 1 && pe_outer(r) != pe_outer(first)) {
        what = pe_printf(q->s, "%s instances (clone-min) of %s", least, name);
    }
    return (struct clause){WHY_ORDER,
                           id,
                           .rsc = r,
                           .leads_to = first,
                           .step = true,
                           .says = id != NULL ? pe_printf(q->s, "waits for %s (ordering %s)", what, id)
                                              : pe_printf(q->s, "waits for %s", what)};
}

void why_ordered_after(struct inquiry *q, const pe_rsc *r, const pe_rsc *first, enum pcmk_task task)
{
    tell(q, ordering_step(q, r, first, task));
    if (task == TASK_PROMOTE && will_serve(first)) {
        why_unpromoted(q, first->variant == PE_BUNDLE && promotable_of(first) != NULL ? promotable_of(first)
                                                                                      : first);
    } else if (task == TASK_START || task == TASK_PROMOTE) {
        why_stopped(q, first);
    }
}
