/* Why a resource does not run, by its kind. */
#include "analysis/diagnosis/parts.h"

/* A stop that cannot be executed ends a move or a recovery, and leaves no link to the start behind. */
static void why_not_started(struct inquiry *q, const pe_rsc *r)
{
    unsigned roots = q->roots;

    why_unrunnable(q, r, pe_find_first((pe_rsc *)r, TASK_START, r->assigned));
    /* A question that leads back to a guest node counts as answered, even if nothing has been told. */
    bool is_unanswered = q->roots == roots || q->clauses->len == 0;

    if (is_unanswered && blocked_stop(r) != NULL) {
        why_stop_is_blocked(q, blocked_stop(r));
    }
}

static void why_primitive(struct inquiry *q, const pe_rsc *r)
{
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
                    WHY_MULTIPLE_ACTIVE, "multiple-active", .rsc = r,
                    .says = "is active on several nodes, and is stopped on all before it starts again"});
    } else {
        why_not_started(q, r);
    }
}

/* The members after the first that stays stopped depend on it, if the group is a usual one. */
static void why_group(struct inquiry *q, const pe_rsc *group)
{
    if (group->children.n == 0) {
        tell(q, (struct clause){WHY_EMPTY, .rsc = group});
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
        tell(q, (struct clause){WHY_NO_INSTANCES, .rsc = r});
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
