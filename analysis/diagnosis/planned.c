/* A start or promotion that the transition has. What is said of it follows from the actions before it. */
#include "analysis/diagnosis/parts.h"

#include "lib/common/text.h"
#include "lib/common/time_format.h"

/* What an action waits for, through however many others. */
struct prerequisites {
    const pe_action *nearest; /* NULL: it waits for nothing */
    const pe_action *retried; /* the nearest one of another resource that has failed before, or NULL */
    struct pe_node_vec to_fence, to_unfence;
};

/* Notifications, and the beginning and end of recurring monitors, only accompany other actions. */
static bool is_work(const pe_action *a)
{
    bool accompanies =
        a->task == TASK_NOTIFY || a->task == TASK_CANCEL || (a->task == TASK_MONITOR && a->interval > 0);

    return (a->flags & (AF_IN_GRAPH | AF_PSEUDO)) == AF_IN_GRAPH && a->node != NULL && !accompanies;
}

static bool has_failed_before(diagnosis_t *d, const pe_action *a)
{
    const GPtrArray *failures = failures_within(d, a->rsc);

    for (guint i = 0; i < failures->len; i++) {
        const struct pe_failed_op *failed = g_ptr_array_index(failures, i);

        if (a->task != TASK_OTHER && failed->entry->task == a->task &&
            failure_concerns(d->s, failed, a->rsc, a->node)) {
            return true;
        }
    }
    return false;
}

static bool is_unfencing(const pe_action *a)
{
    return a->task == TASK_STONITH && a->node != NULL &&
           same_text(pe_table_get(&a->meta, "stonith_action"), "on");
}

static void add_prerequisite(diagnosis_t *d, struct prerequisites *found, const pe_action *a,
                             const pe_rsc *waiting)
{
    bool is_of_another = a->rsc != NULL && !same_name_of(d->s, a->rsc, waiting);

    if (a->task == TASK_STONITH && a->node != NULL && a->node->unclean) {
        PE_PUSH(d->s, &found->to_fence, a->node);
    } else if (is_unfencing(a)) {
        PE_PUSH(d->s, &found->to_unfence, a->node);
    }
    if (!is_work(a)) {
        return;
    }
    if (found->nearest == NULL) {
        found->nearest = a;
    }
    if (found->retried == NULL && is_of_another && has_failed_before(d, a)) {
        found->retried = a;
    }
}

static struct prerequisites prerequisites_of(diagnosis_t *d, const pe_action *planned)
{
    g_autoptr(GHashTable) seen = g_hash_table_new(NULL, NULL);
    g_autoptr(GPtrArray) open = g_ptr_array_new();
    struct prerequisites found = {0};

    g_ptr_array_add(open, (void *)planned);
    for (guint next = 0; next < open->len; next++) {
        const pe_action *a = open->pdata[next];

        for (uint32_t i = 0; i < a->n_inputs; i++) {
            if (a->inputs[i].accepted && g_hash_table_add(seen, a->inputs[i].action)) {
                add_prerequisite(d, &found, a->inputs[i].action, planned->rsc);
                g_ptr_array_add(open, a->inputs[i].action);
            }
        }
    }
    return found;
}

static bool any_unclean(const pe_sched *s)
{
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (s->nodes.v[i]->unclean) {
            return true;
        }
    }
    return false;
}

static bool any_unfencing_fails(const diagnosis_t *d)
{
    if (!d->s->unfencing_enabled) {
        return false;
    }
    for (uint32_t i = 0; i < d->s->nodes.n; i++) {
        if (fencings_of(d, d->s->nodes.v[i]).unfencings_failed > 0) {
            return true;
        }
    }
    return false;
}

/* ---- in words ---- */

static const char *next_attempt(pe_sched *s)
{
    uint32_t recheck_ms = interval_parse(pe_option(s, "cluster-recheck-interval"), NULL);
    char text[INTERVAL_TEXT_SIZE];

    if (recheck_ms == 0) {
        return "at the next change only (cluster-recheck-interval is 0)";
    }
    return pe_printf(s, "at the next change, or within %s (cluster-recheck-interval)",
                     interval_text(recheck_ms, text, sizeof(text)));
}

static const char *action_text(pe_sched *s, const pe_action *a)
{
    if (a->task == TASK_STONITH) {
        return pe_printf(s, "the %s of %s", is_unfencing(a) ? "unfencing" : "fencing", a->node->name);
    }
    if (a->rsc == NULL) {
        return pe_printf(s, "%s for %s", a->key, a->node->name);
    }
    return pe_printf(s, "the %s of %s", a->task == TASK_MONITOR ? "probe" : task_noun(a->task),
                     name_of(s, a->rsc));
}

static const char *done_text(enum pcmk_task task)
{
    return task == TASK_START ? "started" : "promoted";
}

static void tell_retried(struct inquiry *q, const pe_rsc *r, const pe_action *retried)
{
    tell(q, ordering_step(q, r, retried->rsc, retried->task));
    why_failed(q, retried->rsc, retried->node);
    offer_cleanup(q, retried->rsc);
}

static void tell_idle(struct inquiry *q, struct clause clause, enum pcmk_task task, const pe_action *first)
{
    bool has_failed = why_failed(q, clause.rsc, clause.node);

    clause.why = WHY_DC_IDLE;
    clause.after = pe_printf(q->s, ", but the DC is idle: it tries again %s", next_attempt(q->s));
    if (first == NULL) {
        clause.ready = task_name(task);
        clause.says = pe_printf(q->s, "could be %s on", done_text(task));
    } else {
        clause.says = pe_printf(q->s, "is to be %s on", done_text(task));
        clause.after = pe_printf(q->s, " after %s%s", action_text(q->s, first), clause.after);
    }
    tell(q, clause);
    if (has_failed) {
        offer_cleanup(q, clause.rsc);
    }
}

/* False: the action waits for no fencing that has been told. */
static bool tell_fencings(struct inquiry *q, struct clause clause, const struct pe_node_vec *to_fence)
{
    for (uint32_t i = 0; i < to_fence->n; i++) {
        why_unavailable(q, to_fence->v[i]);
    }
    if (awaits_administrator(q)) {
        return true;
    }
    if (to_fence->n == 0 || !has_cause(q, WHY_FENCING)) {
        return false;
    }
    bool was_told_last = clause_at(q, q->clauses->len - 1)->why == WHY_FENCING;

    clause.says = clause.why == WHY_STARTING ? "can start on" : "can be promoted on";
    clause.after = was_told_last ? " only when that has succeeded" : " only after the fencing";
    tell(q, clause);
    return true;
}

/* False: none of them has failed. */
static bool tell_unfencings(struct inquiry *q, const struct pe_node_vec *to_unfence)
{
    bool has_failed = false;

    for (uint32_t i = 0; i < to_unfence->n; i++) {
        const pe_node *n = to_unfence->v[i];
        const struct diagnosis_fencings fencings = fencings_of(q->d, n);
        const char *words = fencings.unfencing_words;

        if (fencings.unfencings_failed == 0) {
            continue;
        }
        tell(q, (struct clause){WHY_FENCING_FAILED, .node = n,
                                .says = "has to be unfenced first, but that has failed",
                                .say = "have to be unfenced first, but that has failed",
                                .evidence = words != NULL ? pe_strdup(q->s, words) : NULL});
        if (!has_failed) {
            offer_outside(q,
                          pe_printf(q->s, "The cluster tries again %s. To test a repair", next_attempt(q->s)),
                          "stonith_admin", "--unfence", n->name);
        }
        has_failed = true;
    }
    return has_failed;
}

/* Of a group, that of the first member which needs it. */
static const pe_action *planned_action(const pe_rsc *r, const pe_node *n, enum pcmk_task task)
{
    const pe_action *a = r->variant == PE_PRIMITIVE ? pe_find_first((pe_rsc *)r, task, (pe_node *)n) : NULL;

    for (uint32_t i = 0; !is_executed(a) && i < r->children.n; i++) {
        a = planned_action(r->children.v[i], n, task);
    }
    return a;
}

void tell_planned(struct inquiry *q, const pe_rsc *r, const pe_node *n, enum pcmk_task task)
{
    const struct diagnosis_live *live = &q->d->live;
    const pe_action *a = planned_action(r, n, task);
    struct clause clause = {task == TASK_START ? WHY_STARTING : WHY_PROMOTING, .rsc = r, .node = n};
    /* The search is long in a large cluster that starts, where it would add nothing. */
    bool is_troubled = q->s->n_failed > 0 || any_unclean(q->s) || any_unfencing_fails(q->d);
    struct prerequisites first = {0};

    if (a != NULL && is_troubled) {
        first = prerequisites_of(q->d, a);
    }
    if (tell_fencings(q, clause, &first.to_fence) || tell_unfencings(q, &first.to_unfence)) {
        return; /* without a question to the DC, which may be the lost node */
    }
    if (task == TASK_START && r->start_pending) {
        clause.node = r->running.n > 0 ? r->running.v[0] : n; /* the plan may move it afterwards */
        clause.says = "is being started on";
        clause.after = awaited_check_text(q->s, r, clause.node);
        tell(q, clause);
        return;
    }
    bool is_idle = live->dc_is_idle != NULL && live->dc_is_idle(live->arg);
    bool follows_failure = first.retried != NULL && (is_idle || first.retried->rsc->failed);

    if (follows_failure) {
        tell_retried(q, r, first.retried);
    }
    if (is_idle) {
        if (a != NULL && !is_troubled) {
            first = prerequisites_of(q->d, a);
        }
        tell_idle(q, clause, task, follows_failure ? first.retried : first.nearest);
        return;
    }
    bool waits = why_action_waits(q, r, task) || follows_failure;

    clause.says = pe_printf(q->s, "is %s to be %s on", waits ? "then" : "about", done_text(task));
    tell(q, clause);
}

static void why_primitive_not_yet(struct inquiry *q, const pe_rsc *r)
{
    if (r->failed) {
        why_failed_now(q, r);
    }
    for (uint32_t i = 0; i < r->running.n; i++) {
        if (r->running.v[i]->unclean) {
            tell(q, (struct clause){WHY_ON_LOST_NODE, .rsc = r, .says = "was active on",
                                    .node = r->running.v[i], .step = true});
            why_unavailable(q, r->running.v[i]);
        } else if (pe_is_guest(r->running.v[i])) {
            why_guest_is_lost(q, r->running.v[i]);
        }
    }
    why_claimed(q, r);
    tell_planned(q, r, r->assigned, TASK_START);
}

void why_not_yet(struct inquiry *q, const pe_rsc *r)
{
    if (r->variant == PE_PRIMITIVE) {
        why_primitive_not_yet(q, r);
        return;
    }
    for (uint32_t i = 0; i < instances_of(r); i++) {
        const pe_rsc *part = instance_of(r, i);

        if (!serves(part) && will_serve(part)) {
            why_not_yet(q, part);
            if (r->variant == PE_GROUP) {
                return;
            }
        }
    }
}
