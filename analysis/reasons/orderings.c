/* From an action to the one that has made it required or unrunnable, and so on to the first of them. */
#include "analysis/reasons/trace.h"

#define MAX_LINKS (4 * PE_MAX_MEMBERS)

static bool can_run(const pe_action *a)
{
    return (a->flags & AF_RUNNABLE) != 0;
}

static bool is_of_primitive(const pe_action *a)
{
    return a->rsc != NULL && a->rsc->variant == PE_PRIMITIVE;
}

/* ---- one link back ---- */

/* A collective resource's action is made required by the parts that need it for reasons of their own. */
static bool leads(const pe_rsc *r, const void *task)
{
    const pe_action *a = trace_required(r, *(const enum pcmk_task *)task, NULL);

    return a != NULL && a->required_by == NULL;
}

static bool is_blocked(const pe_rsc *r, const void *task)
{
    const pe_action *a = pe_find_first((pe_rsc *)r, *(const enum pcmk_task *)task, NULL);

    return a != NULL && r->assigned != NULL && !can_run(a);
}

static const pe_action *cause_among_parts(struct trace *t, const pe_action *a, bool blocked)
{
    enum pcmk_task task = pe_task_uncompleted(a->task);
    const pe_rsc *part = trace_find(t, a->rsc, blocked ? is_blocked : leads, &task);

    if (part == NULL) {
        return NULL;
    }
    return blocked ? pe_find_first((pe_rsc *)part, task, NULL) : trace_required(part, task, NULL);
}

/* Notifications stand for the action that they follow; clone-min and sets wait for any of several. */
static const pe_action *cause_among_inputs(const pe_action *a, bool blocked)
{
    for (uint32_t i = 0; i < a->before.n; i++) {
        const pe_action *first = a->before.v[i].action;
        bool is_awaited = (a->before.v[i].flags & LF_ANY_OF) != 0 && blocked && !can_run(first);
        bool is_notified =
            a->rsc != NULL && first->rsc == a->rsc && (a->before.v[i].flags & LF_PULL_THEN) != 0;

        if (is_awaited || is_notified) {
            return first;
        }
    }
    return NULL;
}

static const pe_action *cause_of(struct trace *t, const pe_action *a, bool blocked)
{
    const pe_action *noted = blocked ? a->blocked_by : a->required_by;

    if (noted != NULL || is_of_primitive(a)) {
        return noted;
    }
    if (a->rsc == NULL || a->task == TASK_NOTIFY || a->task == TASK_NOTIFIED) {
        return cause_among_inputs(a, blocked);
    }
    return cause_among_parts(t, a, blocked);
}

/* ---- the words for a link ---- */

static bool are_in_one_group(const pe_rsc *a, const pe_rsc *b)
{
    return a->parent != NULL && a->parent == b->parent && a->parent->variant == PE_GROUP;
}

/* Within a group, any number of links are one step. */
static void say_step_within(struct trace *t, const pe_rsc *from, const pe_rsc *to)
{
    if (are_in_one_group(from, to) && to->serial < from->serial) {
        trace_group(t, to);
    }
}

static void say_step_across(struct trace *t, const pe_rsc *from, const pe_rsc *to)
{
    const pe_ordering *o = ordering_between(t->reader, to, from);

    if (o == NULL) {
        trace_say(t, "%s depends on %s", name_of(t->s, from), name_of(t->s, to));
        return;
    }
    bool waits_for_all =
        pe_is_clone(o->first_rsc) && pe_is_clone(o->then_rsc) && !pe_is_true_meta(o->then_rsc, "interleave");

    trace_say(t, "%s is ordered after %s (constraint %s)%s", o->then_rsc->id, o->first_rsc->id, o->id,
              waits_for_all ? ", and without interleave=true depends on its instances on all nodes" : "");
}

/* ---- the first action ---- */

static bool loses_its_node(const pe_rsc *r, const void *unused)
{
    return r->assigned == NULL && r->running.n > 0;
}

static bool has_no_node(const pe_rsc *r, const void *unused)
{
    return r->assigned == NULL && !r->orphan;
}

static bool is_demoted(const pe_rsc *r, const void *unused)
{
    return r->role == ROLE_PROMOTED && r->next != ROLE_PROMOTED && r->running.n > 0;
}

static bool lacks_quorum(const pe_action *a)
{
    return a != NULL && !can_run(a) && same_text(a->reason, PE_NO_QUORUM);
}

/* n: where the resource is needed. */
static void trace_blocked(struct trace *t, const pe_action *a, const pe_node *n)
{
    bool promotes = pe_task_uncompleted(a->task) == TASK_PROMOTE;
    const pe_rsc *leaving = trace_find(t, a->rsc, promotes ? is_demoted : loses_its_node, NULL);
    const pe_rsc *stopped = promotes ? NULL : trace_find(t, a->rsc, has_no_node, NULL);

    if (lacks_quorum(a)) {
        trace_quorum(t);
    } else if (leaving != NULL) {
        trace_own_cause(t, leaving, leaving->running.v[0]);
    } else if (stopped != NULL) {
        trace_say(t, "%s had no node to run on", name_of(t->s, stopped));
        trace_not_placed(t, stopped, n);
    } else {
        trace_say(t, "the %s of %s was not possible", task_noun(pe_task_uncompleted(a->task)),
                  name_of(t->s, a->rsc));
        if (a->node != NULL) {
            trace_node(t, a->node);
        }
    }
}

static void trace_first(struct trace *t, const pe_action *a)
{
    const pe_rsc *r = a->rsc;
    const pe_node *current = pe_runs_on(r, a->node) ? a->node : pe_current(r, NULL, NULL);

    if (current != NULL && (trace_own_cause(t, r, current) || trace_failure_inside(t, r))) {
        return;
    }
    if (a->task == TASK_START && current == NULL) {
        trace_end(t, WHY_ORDER, "%s was to start on %s", name_of(t->s, r), a->node->name);
        news_of_node(t, a->node);
    } else if (a->task == TASK_PROMOTE && r->role != ROLE_PROMOTED) {
        const pe_rsc *demoted = trace_find(t, pe_top(r), is_demoted, NULL);

        trace_end(t, WHY_ORDER, "%s was to be promoted on %s", name_of(t->s, r), a->node->name);
        if (demoted != NULL) {
            trace_own_cause(t, demoted, demoted->running.v[0]);
        }
    } else if (r->stop_under_way) {
        trace_say(t, "%s was already stopping", name_of(t->s, r));
    }
}

static void trace_fencing(struct trace *t, const pe_action *a)
{
    bool unfences = same_text(pe_table_get(&a->meta, "stonith_action"), "on");

    trace_end(t, unfences ? WHY_ORDER : WHY_FENCING, "%s was to be %s", a->node->name,
              unfences ? "unfenced" : "fenced");
    if (a->reason != NULL) {
        g_string_append_printf(t->text, " (%s)", a->reason);
    }
}

/* ---- the chain ---- */

/* Returns the first action, or NULL. Once an action cannot run, the question is what has blocked it. */
static const pe_action *follow_links(struct trace *t, const pe_action *a, bool *blocked)
{
    const pe_rsc *entered = a->rsc, *reached = a->rsc; /* both within one outermost resource */

    for (unsigned links = 0; links < MAX_LINKS; links++) {
        const pe_action *cause = cause_of(t, a, *blocked);

        t->reader->work++;
        if (cause == NULL) {
            say_step_within(t, entered, reached);
            return a;
        }
        a = cause;
        *blocked = *blocked || (!can_run(a) && a->task != TASK_STOP && a->task != TASK_DEMOTE);
        if (a->rsc != NULL && pe_outer(a->rsc) != pe_outer(reached)) {
            say_step_within(t, entered, reached);
            say_step_across(t, reached, a->rsc);
            entered = a->rsc;
            if (!trace_may_step(t)) {
                return NULL;
            }
        }
        reached = a->rsc != NULL ? a->rsc : reached;
    }
    return NULL;
}

void trace_action(struct trace *t, const pe_action *a)
{
    const pe_rsc *r = a->rsc;
    const pe_node *n = a->node;
    const pe_action *start = pe_find_first(a->rsc, TASK_START, r->assigned);
    bool blocked = r->assigned != NULL && start != NULL && !can_run(start);

    if (n == NULL || !trace_may_step(t)) {
        return;
    }
    /* What cannot start anywhere is stopped, whether or not another node has a better score. */
    bool could_stay = !r->failed && pe_entry_available(&r->allowed, n, true) && r->upset != UPSET_MULTIPLE;

    if (!(blocked && could_stay) && trace_own_cause(t, r, n)) {
        return;
    }
    a = follow_links(t, blocked ? start : a, &blocked);
    if (a == NULL) {
        return;
    }
    if (a->task == TASK_STONITH && a->node != NULL) {
        trace_fencing(t, a);
    } else if (blocked && a->rsc != NULL) {
        trace_blocked(t, a, n);
    } else if (is_of_primitive(a) && a->node != NULL) {
        trace_first(t, a);
    }
}
