/* Why a resource got no node: for each node, what took it away. */
#include "pengine/diagnosis/parts.h"

static void why_no_capacity(struct inquiry *q, const pe_rsc *r, const pe_node *n)
{
    unsigned roots = q->roots;

    for (uint32_t i = 0; i < r->utilization.n; i++) {
        const struct pe_pair *need = &r->utilization.pairs[i];
        const char *left = pe_table_get(&n->utilization, need->name);

        if (int_parse(need->value, 0) > int_parse(left, 0)) {
            const char *says =
                left != NULL ? pe_printf(q->s, "needs more %s (%s) than is free on", need->name, need->value)
                             : pe_printf(q->s, "needs %s (%s), but that capacity is not set for", need->name,
                                         need->value);

            tell(q, (struct clause){CAUSE_CAPACITY, need->name, .rsc = r, .node = n, .says = says});
        }
    }
    if (q->roots > roots) {
        return;
    }
    tell(q, (struct clause){CAUSE_CAPACITY, .rsc = r, .node = n,
                            .says = "does not fit, with the resources that must run with it, on"});
}

static void why_locked(struct inquiry *q, const pe_rsc *r)
{
    tell(q, (struct clause){CAUSE_SHUTDOWN_LOCK, "shutdown-lock", .rsc = r, .node = r->lock_node,
                            .says = "is locked to", .after = " until that node is back (shutdown-lock)"});
    if (!pe_runs_on(r, r->lock_node)) { /* until it has stopped there, the lock comes back */
        offer(q, NULL, REMEDY_REFRESH, .resource = r->id, .node = r->lock_node->name,
              .only_if = pe_printf(q->s, "it is stopped on %s for certain", r->lock_node->name));
    }
}

static void why_exclusive(struct inquiry *q, const pe_rsc *r, const pe_node *n)
{
    const char *after = " (a constraint has resource-discovery=exclusive for other nodes)";

    tell(q, (struct clause){CAUSE_EXCLUSIVE_DISCOVERY, .rsc = r, .node = n, .intended = true,
                            .says = "may not run on", .after = with_unmatched_rules(q->d, after, r, n)});
}

static void why_node_type(struct inquiry *q, const pe_rsc *r, const struct pe_note *note)
{
    struct clause clause = {CAUSE_REMOTE_NODE, .rsc = r, .node = note->node, .intended = true,
                            .says = "runs on cluster nodes only, not on"};

    if (note->why == WHY_NOT_NESTED) {
        clause.says = "holds a guest node, and so may not run on";
    } else if (note->why == WHY_CONTAINER_ONLY) {
        clause.code = CAUSE_CONTAINER;
        clause.says = "runs in its container only, not on";
    }
    tell(q, clause);
}

static void why_enough(struct inquiry *q, const pe_rsc *r, const struct pe_note *note)
{
    if (!meaning_of(note).is_for_all_nodes) {
        tell(q, (struct clause){CAUSE_ENOUGH_INSTANCES, .rsc = r, .node = note->node, .intended = true,
                                .says = "has all the instances that are allowed on"});
    }
}

static void why_failure_stops(struct inquiry *q, const pe_rsc *r, bool fatal)
{
    why_failed(q, r, NULL);
    if (r->reconnect_ms != 0 && !fatal) {
        tell(q, (struct clause){CAUSE_RECONNECT, "reconnect_interval", .rsc = r,
                                .says = "is tried again after its reconnect_interval"});
        return;
    }
    tell(q, (struct clause){CAUSE_FAILURE_STOPS, .rsc = r,
                            .says = fatal ? "is started nowhere after such an error"
                                          : "stays stopped after a failure (on-fail)"});
    offer_cleanup(q, r);
}

static void why_failure_bans(struct inquiry *q, const pe_rsc *r, const struct pe_note *note)
{
    if (meaning_of(note).is_for_all_nodes) {
        why_failure_stops(q, r, note->why == WHY_FATAL_ERROR);
    } else if (note->why == WHY_THRESHOLD || !why_failed(q, r, note->node)) {
        why_fail_count(q, r, note->node);
    }
}

void why_banned(struct inquiry *q, const pe_rsc *r, const struct pe_note *note)
{
    switch (meaning_of(note).kind) {
    case NOTE_LOCATION: why_location(q, r, note, false); break;
    case NOTE_PRIMARY:
    case NOTE_DEPENDENT: why_colocation(q, r, note); break;
    case NOTE_EXCLUSIVE: why_exclusive(q, r, note->node); break;
    case NOTE_NODE_TYPE: why_node_type(q, r, note); break;
    case NOTE_INSTANCES: why_enough(q, r, note); break;
    case NOTE_FAILURE: why_failure_bans(q, r, note); break;
    case NOTE_MULTIPLE_ACTIVE:
        tell(q, (struct clause){CAUSE_MULTIPLE_ACTIVE, "multiple-active", .rsc = r,
                                .says = "is active on several nodes, and multiple-active is stop_only"});
        break;
    case NOTE_TICKET: why_ticket(q, r); break;
    case NOTE_QUORUM: why_no_quorum(q); break;
    case NOTE_LOCK: why_locked(q, r); break;
    case NOTE_CAPACITY: why_no_capacity(q, r, note->node); break;
    case NOTE_REMOTE_LOST:
        tell(q, (struct clause){CAUSE_NODE_LOST, .rsc = r, .says = "connects to a node that is lost"});
        break;
    case NOTE_PARENT_BANNED:
    case NOTE_PARENT_NOT_ALLOWED:
        why_not_on(q, r->parent->variant == PE_GROUP ? r->parent->parent : r->parent, note->node);
        break;
    case NOTE_NO_PARTNER:      /* see why_nowhere() */
    case NOTE_TO_BE_STOPPED:   /* likewise */
    case NOTE_PROMOTION_SCORE: /* see why_unpromoted() */
    case NOTE_UNAVAILABLE:     /* the node's state says more than the note */
    case NOTE_STICKINESS:      /* these two hold a resource where it is */
    case NOTE_UNMANAGED: break;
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

        if (bans(&notes->v[i], n) && notes->v[i].colocation == NULL) {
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

        tell(q, (struct clause){CAUSE_OPT_IN, "symmetric-cluster", .rsc = r, .node = n,
                                .intended = !lacks_attribute,
                                .says = "has no location constraint that lets it run on",
                                .after = with_unmatched_rules(q->d, " (symmetric-cluster is false)", r, n)});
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
        tell(q, (struct clause){CAUSE_NODE_SCORE, .node = n, .says = "has a negative score",
                                .say = "have a negative score", .intended = true});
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
        tell(q,
             (struct clause){CAUSE_SHUTDOWN, .node = remote, .says = "is shutting down", .intended = true});
    } else {
        why_failure_stops(q, r, false);
    }
}

/* What holds for every node, so that the single ones do not matter. */
static bool why_nowhere(struct inquiry *q, const pe_rsc *r, const struct pe_note *note)
{
    struct note_meaning meaning = meaning_of(note);
    unsigned roots = q->roots;

    if (meaning.kind == NOTE_NO_PARTNER) {
        why_ordered_after(q, r, note->other, TASK_START);
    } else if (meaning.kind == NOTE_TO_BE_STOPPED) {
        why_to_be_stopped(q, r);
    } else if (meaning.kind == NOTE_INSTANCES && meaning.is_for_all_nodes) {
        tell(q, (struct clause){CAUSE_ENOUGH_INSTANCES, .rsc = r, .intended = true,
                                .says = "has all the instances that are configured"});
    } else if (meaning.is_for_all_nodes) {
        why_banned(q, r, note);
    } else if (meaning.kind == NOTE_PRIMARY && note->node == NULL) {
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
    /* the nodes that could run something have more to tell */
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
        tell(q, (struct clause){CAUSE_NO_NODES, .says = "the cluster has no nodes"});
    }
}
