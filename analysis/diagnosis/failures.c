/* Causes that are failed operations, with the agent's words. */
#include "analysis/diagnosis/parts.h"

#include <stdlib.h>

#include "lib/common/results.h"
#include "lib/common/text.h"
#include "lib/common/config/agent_output.h"
#include "lib/common/config/history_entry.h"
#include "pengine/fence_reasons.h"

/* A resource keeps failing if it has failed so often on a node, and the last time so recently. */
#define REPEATED_FAILURES 3
#define RECENT_S 600

bool failure_concerns(pe_sched *s, const struct pe_failed_op *failed, const pe_rsc *r, const pe_node *n)
{
    const pe_rsc *which = pe_rsc_by_id(s, failed->rsc_id);

    if (which == NULL || (n != NULL && strcmp(failed->node, n->name) != 0)) {
        return false;
    }
    /* what fails inside a guest counts against its machine */
    return is_within(which, r) || which->container == r || (!r->unique && pe_top(which) == pe_top(r));
}

static const char *result_text(const struct history_entry *op)
{
    enum exec_status status = entry_shown_status(op->xml);

    return status != EXEC_DONE ? exec_status_str(status) : ocf_exit_str(op->rc);
}

static enum pe_why kind_of_failure(const struct history_entry *op)
{
    if (op->rc == OCF_NOT_INSTALLED) {
        g_autofree char *output = output_of_history(op->xml);

        /* some agents say that of a mistake in their service's settings */
        return output != NULL && op->task != TASK_MONITOR ? WHY_NOT_INSTALLED_WITH_OUTPUT : WHY_NOT_INSTALLED;
    }
    switch (op->task) {
    case TASK_MONITOR: return entry_is_probe(op) ? WHY_PROBE : WHY_MONITOR_FAILED;
    case TASK_START: return WHY_START_FAILED;
    case TASK_STOP: return WHY_STOP_FAILED;
    default: return same_text(op->task_text, "asyncmon") ? WHY_REPORTED_FAILED : WHY_OPERATION_FAILED;
    }
}

struct clause failure_clause(pe_sched *s, const struct pe_failed_op *failed)
{
    const char *words = text_or(xml_get(failed->xml, "exit-reason"), "");
    struct clause clause = {kind_of_failure(failed->entry), .rsc = pe_rsc_by_id(s, failed->rsc_id),
                            .node = pe_node_by_name(s, failed->node), .failed = failed,
                            .value =
                                failed->entry->task == TASK_PROMOTE ? "promotion" : failed->entry->task_text};

    if (words[0] != '\0') {
        const char *meaning = unit_verdict_meaning(clause.rsc, words);

        clause.evidence = words;
        clause.detail = meaning != NULL ? pe_printf(s, " (%s)", meaning) : NULL;
    } else {
        clause.detail = pe_printf(s, " (%s)", result_text(failed->entry));
    }
    return in_present(s, clause);
}

struct clause stop_cause(const pe_rsc *r, enum pe_why why)
{
    return (struct clause){why == WHY_ON_FAIL_STOP && r->reconnect_ms > 0 ? WHY_RECONNECT : why, .rsc = r};
}

struct clause threshold_cause(pe_sched *s, const pe_rsc *r, const pe_node *n, int count)
{
    return (struct clause){pe_is_banned_by_start(s, r, n) ? WHY_BANNED_BY_START : WHY_THRESHOLD, .rsc = r,
                           .node = n, .value = number_text(s, r->threshold), .detail = number_text(s, count)};
}

static bool is_supposed_to_fail(const diagnosis_t *d, const pe_rsc *r)
{
    for (uint32_t i = 0; i < d->supposed_failed.n; i++) {
        if (d->supposed_failed.v[i] == r) {
            return true;
        }
    }
    return false;
}

bool failure_is_supposed(const diagnosis_t *d, const struct pe_failed_op *failed)
{
    return same_text(xml_get(failed->xml, "crm-debug-origin"), "crm_simulate") &&
           is_supposed_to_fail(d, pe_rsc_by_id(d->s, failed->rsc_id));
}

/* A cleanup or refresh forgets all failures of the outermost resource, whichever it is offered for. */
static const char *when_to_forget(struct inquiry *q, const pe_rsc *r)
{
    const GPtrArray *failures = failures_within(q->d, r);

    for (guint i = 0; i < failures->len; i++) {
        const struct pe_failed_op *failed = g_ptr_array_index(failures, i);

        if (failed->entry->task == TASK_STOP) {
            return failures->len == 1 ? WHEN_FIXED ", and it is stopped there for certain"
                                      : WHEN_FIXED ", and what has failed to stop is stopped for certain";
        }
    }
    return WHEN_FIXED;
}

/* A cleanup leaves the histories of nodes that are offline. */
static bool is_out_of_reach(pe_sched *s, const struct pe_failed_op *failed)
{
    const pe_node *n = pe_node_by_name(s, failed->node);

    return n != NULL && !n->online;
}

void offer_cleanup(struct inquiry *q, const pe_rsc *r)
{
    const struct pe_failed_op *latest = latest_failure(q->d, r, NULL);
    bool is_in_vain = latest != NULL && is_out_of_reach(q->s, latest);

    if (!is_supposed_to_fail(q->d, r) && !is_in_vain) {
        offer(q, when_to_forget(q, r), REMEDY_CLEANUP, .resource = name_of(q->s, r));
    }
}

bool failure_is_recovered(const struct pe_failed_op *failed)
{
    const struct history_entry failure = entry_strictly(failed->entry),
                               latest = entry_latest(failed->xml->parent);

    return latest.xml != NULL && entry_is_later(&latest, &failure) && latest.task != TASK_STOP &&
           !entry_is_failure(&latest);
}

static bool tell_failures(struct inquiry *q, const pe_rsc *r, const pe_node *n, bool also_recovered)
{
    const GPtrArray *failures = failures_within(q->d, r);
    bool any = false;

    for (guint i = 0; i < failures->len; i++) {
        const struct pe_failed_op *failed = g_ptr_array_index(failures, i);

        if (!failure_concerns(q->s, failed, r, n) || (!also_recovered && failure_is_recovered(failed))) {
            continue;
        }
        struct clause clause = failure_clause(q->s, failed);

        any = true;
        if (failure_is_supposed(q->d, failed)) {
            tell(q,
                 (struct clause){clause.rsc->is_conn ? WHY_REMOTE_LOST : WHY_GUEST_LOST, .rsc = clause.rsc});
            continue;
        }
        tell(q, clause);
        offer_log(q, failed, &clause);
        if ((q->is_about_node || !will_serve(clause.rsc) || !will_serve(r)) &&
            !is_out_of_reach(q->s, failed)) {
            /* a cleanup leaves the probes alone that count as "not running" */
            offer(q, when_to_forget(q, clause.rsc),
                  pe_maskable_probe(failed->entry) ? REMEDY_REFRESH : REMEDY_CLEANUP,
                  .resource = name_of(q->s, clause.rsc));
        }
    }
    return any;
}

bool why_failed(struct inquiry *q, const pe_rsc *r, const pe_node *n)
{
    return tell_failures(q, r, n, true);
}

bool why_failed_now(struct inquiry *q, const pe_rsc *r)
{
    return tell_failures(q, r, NULL, false);
}

void why_failure_fences(struct inquiry *q, const pe_node *n)
{
    struct pe_hooks hooks = q->s->hooks;

    q->s->hooks = (struct pe_hooks){0}; /* the scheduler has logged what there is to log */
    for (uint32_t i = 0; i < q->s->n_failed; i++) {
        const struct pe_failed_op *failed = &q->s->failed[i];
        pe_rsc *r = same_text(failed->node, n->name) ? pe_rsc_by_id(q->s, failed->rsc_id) : NULL;

        if (r != NULL && same_text(pe_decisive_on_fail(q->s, failed), "fence")) {
            why_failed(q, r, n);
            tell(q, (struct clause){WHY_ON_FAIL_FENCE, .rsc = r, .value = xml_get(failed->xml, "operation")});
        }
    }
    q->s->hooks = hooks;
}

/* The member of r's clone whose fail count keeps all of it from the node. */
static const pe_rsc *counted_one(pe_sched *s, const pe_rsc *r, const pe_node *n)
{
    if (r->variant == PE_PRIMITIVE) {
        return pe_fail_count(s, (pe_rsc *)r, (pe_node *)n, NULL, PE_FC_EFFECTIVE | PE_FC_FILLERS, NULL) > 0
                   ? r
                   : NULL;
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        const pe_rsc *found = counted_one(s, r->children.v[i], n);

        if (found != NULL) {
            return found;
        }
    }
    return NULL;
}

void why_fail_count(struct inquiry *q, const pe_rsc *r, const pe_node *n)
{
    const pe_rsc *counted = counted_one(q->s, r->unique ? r : pe_top(r), n);
    struct clause clause = {WHY_FAIL_COUNT, .rsc = r->unique ? r : pe_top(r), .node = n};

    if (counted != NULL) {
        clause = threshold_cause(q->s, counted, n, 0);
    }
    if (clause.why == WHY_THRESHOLD && clause.rsc->threshold >= SCORE_INF) {
        clause.why = WHY_FAIL_COUNT;
    }
    if (!why_failed(q, r, n) || clause.why == WHY_THRESHOLD) {
        tell(q, clause);
    }
}

const struct pe_failed_op *latest_failure(diagnosis_t *d, const pe_rsc *r, const pe_node *n)
{
    const GPtrArray *failures = failures_within(d, r);

    for (guint i = failures->len; i > 0; i--) {
        if (failure_concerns(d->s, g_ptr_array_index(failures, i - 1), r, n)) {
            return g_ptr_array_index(failures, i - 1);
        }
    }
    return NULL;
}

static void tell_repeated_failures(struct inquiry *q, const pe_rsc *r, const pe_node *n)
{
    time_t last = 0;
    int count = pe_fail_count(q->s, (pe_rsc *)r, (pe_node *)n, &last, PE_FC_EFFECTIVE, NULL);

    if (count >= REPEATED_FAILURES && count < SCORE_INF && llabs(q->s->now.epoch - last) <= RECENT_S) {
        const struct pe_failed_op *latest = latest_failure(q->d, r, n);

        tell(q, (struct clause){WHY_KEEPS_FAILING, .rsc = r, .node = n,
                                .evidence = latest != NULL ? failure_clause(q->s, latest).evidence : NULL,
                                .value = number_text(q->s, count),
                                .detail = number_text(q->s, (int)MAX(q->s->now.epoch - last, 0))});
    }
}

/* A crash loop can follow a service to another node, so a move does not end it. But while the service is on
 * its way, the failures on its former node are no reason to doubt that it will start. In a clone, those on
 * another node are another instance's. */
void why_keeps_failing(struct inquiry *q, const pe_rsc *r, bool service_is_active)
{
    if (r->variant == PE_PRIMITIVE && !r->fail_ignored && r->assigned != NULL) {
        bool may_have_moved = service_is_active && pe_outer(r)->variant != PE_CLONE &&
                              pe_outer(r)->variant != PE_BUNDLE && failures_within(q->d, r)->len > 0;

        tell_repeated_failures(q, r, r->assigned);
        for (uint32_t i = 0; may_have_moved && i < q->s->nodes.n; i++) {
            if (q->s->nodes.v[i] != r->assigned) {
                tell_repeated_failures(q, r, q->s->nodes.v[i]);
            }
        }
    }
    for (uint32_t i = 0; i < instances_of(r); i++) {
        why_keeps_failing(q, instance_of(r, i), service_is_active);
    }
}

static bool why_multiply_active(struct inquiry *q, const pe_rsc *r)
{
    if (r->running.n < 2 || r->multiple != MULTIPLE_BLOCK) {
        return false;
    }
    for (uint32_t i = 0; i < r->running.n; i++) {
        tell(q, (struct clause){WHY_MULTIPLE_ACTIVE, "multiple-active", .rsc = r, .node = r->running.v[i],
                                .says = "is active on", .after = ", and multiple-active is block"});
    }
    offer(q, "When it runs on one node only", REMEDY_REFRESH, .resource = name_of(q->s, r));
    return true;
}

/* The failed operation of r that has on-fail=block, or NULL. Without fencing, any failed stop blocks. */
static const char *task_set_to_block(diagnosis_t *d, const pe_rsc *r)
{
    const GPtrArray *failures = failures_within(d, r);
    struct pe_hooks hooks = d->s->hooks;
    const char *found = NULL;

    d->s->hooks = (struct pe_hooks){0}; /* the scheduler has logged what there is to log */
    for (guint i = 0; found == NULL && i < failures->len; i++) {
        const struct pe_failed_op *failed = g_ptr_array_index(failures, i);

        if (failure_concerns(d->s, failed, r, NULL) &&
            same_text(pe_chosen_on_fail(d->s, (pe_rsc *)r, failed), "block")) {
            found = xml_get(failed->xml, "operation");
        }
    }
    d->s->hooks = hooks;
    return found;
}

void why_blocked(struct inquiry *q, const pe_rsc *r)
{
    unsigned roots = q->roots;

    if (why_multiply_active(q, r)) {
        return;
    }
    const char *task = task_set_to_block(q->d, r);
    const char *setting = task != NULL ? pe_printf(q->s, " (its %s has on-fail=block)", task) : NULL;

    if (why_failed(q, r, NULL) && task == NULL && (!q->s->stonith_enabled || lacks_fence_device(q->s))) {
        tell(q, (struct clause){WHY_NO_FENCING, q->s->stonith_enabled ? NULL : "stonith-enabled",
                                .value = q->s->stonith_enabled ? "there is no fence device"
                                                               : "stonith-enabled is false"});
    } else if (q->roots > roots) {
        tell(q, (struct clause){WHY_ON_FAIL_BLOCK, .rsc = r, .detail = setting,
                                .value = r->failure_timeout > 0 ? "that failure is cleared"
                                                                : "an administrator acts"});
    }
    why_ticket(q, r);
    for (uint32_t i = 0; q->roots == roots && r->parent != NULL && i < r->parent->children.n; i++) {
        why_multiply_active(q, r->parent->children.v[i]);
    }
    for (uint32_t i = 0; q->roots == roots && i < r->running.n; i++) {
        why_fail_count(q, r, r->running.v[i]);
    }
}

/* A failure stays in the history after a later stop has succeeded. */
static bool last_stop_failed(diagnosis_t *d, const pe_rsc *r, const pe_node *n)
{
    const GPtrArray *failures = failures_within(d, r);

    for (guint i = 0; i < failures->len; i++) {
        const struct pe_failed_op *failed = g_ptr_array_index(failures, i);

        if (failed->entry->task == TASK_STOP && failure_concerns(d->s, failed, r, n)) {
            const struct history_entry latest = entry_latest(failed->xml->parent);

            if (latest.task == TASK_STOP && entry_shows(&latest) != SHOWS_STOPPED) {
                return true;
            }
        }
    }
    return false;
}

static void why_primitive_not_stopped(struct inquiry *q, const pe_rsc *r)
{
    if (r->blocked) {
        why_blocked(q, r);
        return;
    }
    for (uint32_t i = 0; r->failed && i < r->running.n; i++) {
        const pe_node *n = r->running.v[i];

        if (!last_stop_failed(q->d, r, n)) {
            continue;
        }
        why_failed(q, r, n);
        if (n->unclean) {
            why_unavailable(q, n);
        }
    }
}

bool why_not_stopped(struct inquiry *q, const pe_rsc *r)
{
    unsigned roots = q->roots;

    if (r->variant == PE_PRIMITIVE) {
        why_primitive_not_stopped(q, r);
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        why_not_stopped(q, r->children.v[i]);
    }
    if (r->variant == PE_BUNDLE && r->bundle->child != NULL) {
        why_not_stopped(q, r->bundle->child);
    }
    return q->roots > roots;
}
