/* Why a resource got no node: for each node, what took it away. */
#include "analysis/diagnosis/parts.h"

/* The node's table has what is left when all resources are placed. */
static const char *capacity_text(pe_sched *s, const pe_node *n, const char *name)
{
    long long left = int_parse(pe_table_get(&n->utilization, name), 0), offered = left;

    for (uint32_t i = 0; i < n->assigned.n; i++) {
        offered += int_parse(pe_table_get(&n->assigned.v[i]->utilization, name), 0);
    }
    return pe_printf(s, "%lld offered, %lld left", offered, left);
}

static const char *capacities_text(pe_sched *s, const pe_node *n)
{
    g_autoptr(GPtrArray) all = g_ptr_array_new();

    for (uint32_t i = 0; i < n->utilization.n; i++) {
        const char *name = n->utilization.pairs[i].name;

        g_ptr_array_add(all, pe_printf(s, "%s: %s", name, capacity_text(s, n, name)));
    }
    return pe_printf(s, " (%s)", all->len > 0 ? list_text(s, all) : "no capacity is set");
}

static void why_no_capacity(struct inquiry *q, const pe_rsc *r, const pe_node *n)
{
    unsigned roots = q->roots;

    for (uint32_t i = 0; i < r->utilization.n; i++) {
        const struct pe_pair *need = &r->utilization.pairs[i];
        const char *left = pe_table_get(&n->utilization, need->name);

        if (int_parse(need->value, 0) > int_parse(left, 0)) {
            tell(q, (struct clause){left != NULL ? WHY_CAPACITY_USED : WHY_CAPACITY_UNSET, need->name,
                                    .rsc = r, .node = n, .value = need->value,
                                    .detail = capacity_text(q->s, n, need->name)});
        }
    }
    if (q->roots == roots) {
        tell(q, (struct clause){WHY_CAPACITY, .rsc = r, .node = n, .detail = capacities_text(q->s, n)});
    }
}

static void why_failure_stops(struct inquiry *q, const pe_rsc *r, enum pe_why why)
{
    why_failed(q, r, NULL);
    tell(q, stop_cause(r, why));
}

static void why_failure_bans(struct inquiry *q, const pe_rsc *r, const struct pe_note *note)
{
    if (cause_row(note->why)->is_for_all_nodes) {
        why_failure_stops(q, r, note->why);
    } else if (note->why == WHY_THRESHOLD || !why_failed(q, r, note->node)) {
        why_fail_count(q, r, note->node);
    }
}

/* Only a ban that leads to further questions, or whose words need more than the note, has a case. */
void why_banned(struct inquiry *q, const pe_rsc *r, const struct pe_note *note)
{
    const struct cause *row = cause_row(note->why);
    const pe_node *n = note->node;

    switch (note->why) {
    case WHY_LOCATION: why_location(q, r, note, false); break;
    case WHY_PRIMARY:
    case WHY_DEPENDENT: why_colocation(q, r, note); break;
    case WHY_TICKET:
    case WHY_TICKET_STANDBY:
    case WHY_TICKET_PROMOTION: why_ticket(q, r); break;
    case WHY_CLAIM:
    case WHY_LEFT_RUNNING: why_claimed(q, r); break;
    case WHY_FREEZE: why_no_quorum(q); break;
    case WHY_CAPACITY: why_no_capacity(q, r, n); break;
    case WHY_LOCKED: tell(q, (struct clause){WHY_LOCKED, .rsc = r, .node = r->lock_node}); break;
    case WHY_EXCLUSIVE:
        tell(q, (struct clause){WHY_EXCLUSIVE, .rsc = r, .node = n, .detail = unmatched_rules(q->s, r, n)});
        break;
    case WHY_PARENT_BANNED:
    case WHY_PARENT_NOT_ALLOWED:
        why_not_on(q, r->parent->variant == PE_GROUP ? r->parent->parent : r->parent, n);
        break;
    case WHY_ORPHAN: /* these three say nothing about a node: see why_nowhere() */
    case WHY_ORPHAN_INSTANCE:
    case WHY_ENOUGH:
    case WHY_PROMOTION_SCORE: break; /* see why_unpromoted() */
    default:
        if (row->is_failure) {
            why_failure_bans(q, r, note);
        } else if (row->is != NULL) {
            tell(q, (struct clause){note->why, note->source, .rsc = r, .node = n});
        }
    }
}

static bool bans(const struct pe_note *note, const pe_node *n)
{
    return note->node == n && note->added < 0 && note->why != WHY_UNAVAILABLE;
}

static bool is_intended_since(const struct inquiry *q, unsigned roots)
{
    return q->roots > roots && q->latest < q->clauses->len && clause_at(q, q->latest)->intended;
}

/* A ban that the configuration asks for is all there is to say about a node. */
static bool why_own_bans(struct inquiry *q, const pe_rsc *r, const pe_node *n)
{
    const struct pe_notes *notes = &r->allowed.notes;

    for (uint32_t i = 0; i < notes->n; i++) {
        unsigned roots = q->roots;
        /* no cleanup reaches a node that is offline, and it reports a new history when it returns */
        bool is_outdated = !n->online && cause_row(notes->v[i].why)->is_failure;

        if (bans(&notes->v[i], n) && notes->v[i].colocation == NULL && !is_outdated) {
            why_banned(q, r, &notes->v[i]);
            if (is_intended_since(q, roots)) {
                return true;
            }
        }
    }
    return false;
}

static void why_node_is_out(struct inquiry *q, const pe_rsc *r, const pe_node *n)
{
    const struct pe_entry *entry = pe_entry_of(&r->allowed, n);
    const struct pe_notes *notes = &r->allowed.notes;
    unsigned roots = q->roots;

    if ((entry == NULL || pe_top(r)->exclusive) && !node_can_run(n) && is_allowed_when_up(q->s, r, n)) {
        why_unavailable(q, n);
        return;
    }
    if (entry == NULL) {
        bool lacks_attribute = node_can_run(n) && attribute_may_allow(q, r, n);

        tell(q, (struct clause){WHY_OPT_IN, .rsc = r, .node = n, .detail = unmatched_rules(q->s, r, n),
                                .intended = !lacks_attribute});
        return;
    }
    if (entry->score < 0 && why_own_bans(q, r, n)) {
        return;
    }
    if (!node_can_run(n)) {
        why_unavailable(q, n);
        return;
    }
    for (uint32_t i = 0; q->roots == roots && entry->score < 0 && i < notes->n; i++) {
        if (bans(&notes->v[i], n) && notes->v[i].colocation != NULL) {
            why_colocation(q, r, &notes->v[i]);
        }
    }
    if (q->roots == roots && entry->score < 0 && n->score < 0) {
        tell(q, (struct clause){WHY_NODE_SCORE, .node = n});
    }
}

void why_not_on(struct inquiry *q, const pe_rsc *r, const pe_node *n)
{
    if (r != NULL && ask(q, ASK_NOT_ON, r, n)) {
        why_node_is_out(q, r, n);
        answered(q);
    }
}

/* ---- all nodes ---- */

/* A failure, or the shutdown of its remote node, made the scheduler stop it before it looked for a node. */
static void why_to_be_stopped(struct inquiry *q, const pe_rsc *r)
{
    const pe_node *remote = r->is_conn ? pe_node_by_name(q->s, r->id) : NULL;

    if (remote != NULL && pe_shutdown_requested(remote)) {
        tell(q, (struct clause){WHY_SHUTDOWN, .node = remote, .intended = true});
    } else {
        why_failure_stops(q, r, WHY_ON_FAIL_STOP);
    }
}

/* What holds for every node, so that the single ones do not matter. */
static bool why_nowhere(struct inquiry *q, const pe_rsc *r, const struct pe_note *note)
{
    unsigned roots = q->roots;

    if (note->why == WHY_NO_PARTNER) {
        why_ordered_after(q, r, note->other, TASK_START);
    } else if (note->why == WHY_TO_BE_STOPPED) {
        why_to_be_stopped(q, r);
    } else if (note->why == WHY_ENOUGH || note->why == WHY_ORPHAN || note->why == WHY_ORPHAN_INSTANCE) {
        tell(q, (struct clause){note->why, .rsc = r});
    } else if (cause_row(note->why)->is_for_all_nodes) {
        why_banned(q, r, note);
    } else if (note->why == WHY_PRIMARY && note->node == NULL) {
        why_colocation(q, r, note);
    } else {
        return note->why == WHY_PRIMARY && note->added < 0 &&
               why_primary_is_missing(q, r, note->colocation) && q->roots > roots;
    }
    return true;
}

/* What a bundle contains has one node, and runs when that does. */
static const pe_node *bundle_node_of(const pe_rsc *r)
{
    const pe_rsc *bundle = pe_bundle_of(r);

    for (uint32_t i = 0; bundle != NULL && i < bundle->bundle->n; i++) {
        if (bundle->bundle->replicas[i].child == r) {
            return bundle->bundle->replicas[i].node;
        }
    }
    return NULL;
}

void why_unassigned(struct inquiry *q, const pe_rsc *r)
{
    const pe_node *only = bundle_node_of(r);
    const pe_colocation *tried = NULL;
    bool any = false;

    /* The other notes of such a connection only follow from the loss. */
    for (uint32_t i = 0; r->is_conn && i < r->allowed.notes.n; i++) {
        if (r->allowed.notes.v[i].why == WHY_REMOTE_LOST) {
            why_banned(q, r, &r->allowed.notes.v[i]);
            return;
        }
    }
    for (uint32_t i = 0; i < r->allowed.notes.n; i++) {
        const struct pe_note *note = &r->allowed.notes.v[i];

        if ((note->colocation == NULL || note->colocation != tried || note->node == NULL) &&
            why_nowhere(q, r, note)) {
            return;
        }
        tried = note->why == WHY_PRIMARY && note->added < 0 ? note->colocation : NULL;
    }
    /* a lost node that had it comes first; then those that could run something, which have more to tell */
    for (uint32_t i = 0; only == NULL && i < r->running.n; i++) {
        if (r->running.v[i]->unclean && !pe_is_bundle_node(r->running.v[i])) {
            why_not_on(q, r, r->running.v[i]);
        }
    }
    for (int available = 1; available >= 0; available--) {
        for (uint32_t i = 0; i < q->s->nodes.n; i++) {
            const pe_node *n = q->s->nodes.v[i];

            if ((only != NULL ? n == only : !pe_is_bundle_node(n)) && node_can_run(n) == available) {
                why_not_on(q, r, n);
                any = true;
            }
        }
    }
    if (!any) {
        tell(q, (struct clause){.why = WHY_NO_NODES});
    }
}
