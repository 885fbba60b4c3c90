/* Why a resource does not run, by its kind. */
#include "pengine/diagnosis/parts.h"

#include "pacemaker/common/time_format.h"

/* ---- it stays stopped ---- */

static void why_primitive(struct inquiry *q, const pe_rsc *r)
{
    const pe_action *start = r->assigned != NULL ? pe_find_first((pe_rsc *)r, TASK_START, r->assigned) : NULL;

    if (r->blocked) {
        why_blocked(q, r);
    } else if (is_disabled(q->s, r)) {
        why_disabled(q, r);
    } else if (!r->managed) {
        why_failed(q, r, NULL);
        why_unmanaged(q, r);
    } else if (r->assigned == NULL) {
        why_unassigned(q, r);
    } else if (is_stopped_everywhere_first(r)) {
        tell(q, (struct clause){
                    CAUSE_MULTIPLE_ACTIVE, "multiple-active", .rsc = r,
                    .says = "is active on several nodes, and is stopped on all before it starts again"});
    } else {
        why_unrunnable(q, r, start);
    }
}

/* The members after the first that stays stopped depend on it, if the group is a usual one. */
static void why_group(struct inquiry *q, const pe_rsc *group)
{
    if (group->children.n == 0) {
        tell(q, (struct clause){CAUSE_EMPTY, .rsc = group, .says = "has no members", .intended = true});
    }
    for (uint32_t i = 0; i < group->children.n; i++) {
        if (!will_serve(group->children.v[i])) {
            why_stopped(q, group->children.v[i]);
            if (group->group->colocated || group->group->ordered) {
                return;
            }
        }
    }
}

/* Anonymous instances that got no node are all alike. */
static void why_instances(struct inquiry *q, const pe_rsc *r)
{
    bool asked = false, any = false;

    for (uint32_t i = 0; i < instances_of(r); i++) {
        const pe_rsc *instance = instance_of(r, i), *leaf = first_leaf(instance);
        bool like_others = r->variant == PE_CLONE && !r->unique && leaf->assigned == NULL &&
                           leaf->running.n == 0 && leaf->managed;

        if (instance->orphan) {
            continue;
        }
        any = true;
        if (!will_serve(instance) && !(like_others && asked)) {
            why_stopped(q, instance);
            asked = asked || like_others;
        }
    }
    if (!any) {
        tell(q, (struct clause){CAUSE_NO_INSTANCES, .rsc = r, .says = "is configured to have no instances",
                                .intended = true});
    }
}

void why_stopped(struct inquiry *q, const pe_rsc *r)
{
    if (!ask(q, ASK_STOPPED, r, NULL)) {
        return;
    }
    why_not_stopped(q, r);
    switch (r->variant) {
    case PE_PRIMITIVE: why_primitive(q, r); break;
    case PE_GROUP: why_group(q, r); break;
    default: why_instances(q, r);
    }
    answered(q);
}

/* ---- it is about to start ---- */

/* The nodes whose fencing the action waits for, through however many others. */
static void why_fencing_comes_first(struct inquiry *q, const pe_action *a)
{
    g_autoptr(GHashTable) seen = g_hash_table_new(NULL, NULL);
    g_autoptr(GPtrArray) open = g_ptr_array_new();

    for (g_ptr_array_add(open, (void *)a); open->len > 0;) {
        a = g_ptr_array_remove_index(open, open->len - 1);
        if (a->task == TASK_STONITH && a->node != NULL && a->node->unclean) {
            why_unavailable(q, a->node);
        }
        for (uint32_t i = 0; i < a->n_inputs; i++) {
            if (a->inputs[i].accepted && g_hash_table_add(seen, a->inputs[i].action)) {
                g_ptr_array_add(open, a->inputs[i].action);
            }
        }
    }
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

void tell_planned(struct inquiry *q, const pe_rsc *r, const pe_node *n, enum pe_task task)
{
    const struct diagnosis_live *live = &q->d->live;
    const char *done = task == TASK_START ? "started" : "promoted";

    if (live->dc_is_idle != NULL && live->dc_is_idle(live->arg)) {
        bool has_failed = why_failed(q, r, n);
        const char *idle = pe_printf(q->s, ", but the DC is idle: it tries again %s", next_attempt(q->s));

        tell(q, (struct clause){CAUSE_DC_IDLE, .rsc = r, .node = n,
                                .says = pe_printf(q->s, "could be %s on", done), .after = idle});
        if (has_failed) {
            offer_cleanup(q, r);
        }
    } else {
        const char *when = why_action_waits(q, r, task) ? "is then" : "is about";

        tell(q, (struct clause){task == TASK_START ? CAUSE_STARTING : CAUSE_PROMOTING, .rsc = r, .node = n,
                                .says = pe_printf(q->s, "%s to be %s on", when, done)});
    }
}

static void why_primitive_not_yet(struct inquiry *q, const pe_rsc *r)
{
    const pe_action *start = pe_find_first((pe_rsc *)r, TASK_START, r->assigned);

    if (r->failed) {
        why_failed(q, r, NULL);
    }
    for (uint32_t i = 0; i < r->running.n; i++) {
        if (r->running.v[i]->unclean) {
            tell(q, (struct clause){CAUSE_ON_LOST_NODE, .rsc = r, .says = "was active on",
                                    .node = r->running.v[i], .step = true});
            why_unavailable(q, r->running.v[i]);
        }
    }
    why_claimed(q, r);
    if (start != NULL && any_unclean(q->s)) {
        why_fencing_comes_first(q, start);
    }
    if (awaits_administrator(q)) {
        return;
    }
    if (has_code(q, CAUSE_FENCING)) {
        tell(q,
             (struct clause){CAUSE_STARTING, .rsc = r, .node = r->assigned, .says = "can start on",
                             .after = has_code(q, CAUSE_AWAITED_ACTION) ? " only after the fencing"
                                                                        : " only when that has succeeded"});
    } else if (r->start_pending) {
        tell(q,
             (struct clause){CAUSE_STARTING, .rsc = r, .node = r->assigned, .says = "is being started on"});
    } else {
        tell_planned(q, r, r->assigned, TASK_START);
    }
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
