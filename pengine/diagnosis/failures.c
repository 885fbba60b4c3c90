/* Causes that are failed operations, with the agent's words. */
#include "pengine/diagnosis/parts.h"

#include "pacemaker/common/results.h"
#include "pacemaker/common/config/history_entry.h"

static bool concerns(pe_sched *s, const struct pe_failed_op *failed, const pe_rsc *r, const pe_rsc **which)
{
    *which = pe_rsc_by_id(s, failed->rsc_id);
    if (*which == NULL) {
        return false;
    }
    /* what fails inside a guest counts against its machine */
    return is_within(*which, r) || (*which)->container == r || (!r->unique && pe_top(*which) == pe_top(r));
}

static const char *result_text(const xmlNode *op)
{
    int status = entry_shown_status(op);

    return status != 0 ? exec_status_str(status) : ocf_exit_str(pe_history_rc(op));
}

static void describe(pe_sched *s, const xmlNode *op, struct clause *clause)
{
    const char *task = xml_get(op, "operation"), *words = xml_get(op, "exit-reason");
    bool monitor = g_strcmp0(task, "monitor") == 0;

    clause->evidence = words != NULL && words[0] != '\0' ? words : NULL;
    clause->after = clause->evidence == NULL ? pe_printf(s, " (%s)", result_text(op)) : NULL;
    if (pe_history_rc(op) == OCF_NOT_INSTALLED) {
        clause->code = "not-installed";
        clause->says = "lacks its agent, or something that the agent needs, on";
        clause->after = NULL;
    } else if (monitor && pe_op_interval(op) == 0) {
        clause->code = "probe-failed";
        clause->says = "failed its probe on";
    } else if (monitor) {
        clause->code = "monitor-failed";
        clause->says = "failed its monitor on";
    } else if (g_strcmp0(task, "start") == 0 || g_strcmp0(task, "stop") == 0) {
        clause->code = pe_printf(s, "%s-failed", task);
        clause->says = pe_printf(s, "failed to %s on", task);
    } else {
        clause->code = "operation-failed";
        clause->says = pe_printf(s, "failed its %s on", task != NULL ? task : "operation");
    }
}

/* A cleanup leaves the probes alone that count as "not running". */
static void offer_cleanup(struct inquiry *q, const pe_rsc *r, const xmlNode *op)
{
    bool stop = op != NULL && g_strcmp0(xml_get(op, "operation"), "stop") == 0;

    offer(q, stop ? "When it is stopped there for certain" : "When that is fixed", "crm_resource",
          op != NULL && pe_maskable_probe(op) ? "--refresh" : "--cleanup", "-r", name_of(q->s, r), NULL);
}

bool why_failed(struct inquiry *q, const pe_rsc *r, const pe_node *n)
{
    bool any = false;

    for (uint32_t i = 0; i < q->s->n_failed; i++) {
        const struct pe_failed_op *failed = &q->s->failed[i];
        struct clause clause = {0};

        if ((n != NULL && strcmp(failed->node, n->name) != 0) || !concerns(q->s, failed, r, &clause.rsc)) {
            continue;
        }
        clause.node = pe_node_by_name(q->s, failed->node);
        describe(q->s, failed->xml, &clause);
        tell(q, clause);
        if (!will_serve(clause.rsc) || !will_serve(r)) {
            offer_cleanup(q, clause.rsc, failed->xml);
        }
        any = true;
    }
    return any;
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

/* The history may be gone while the count stays; its name still has the operation. */
static bool start_has_failed(pe_sched *s, const pe_rsc *r, const pe_node *n)
{
    g_autofree char *name = g_strdup_printf("fail-count-%s#start_0", name_of(s, r));

    return score_parse(pe_attr(n, name), NULL) > 0;
}

void why_fail_count(struct inquiry *q, const pe_rsc *r, const pe_node *n)
{
    const pe_rsc *counted = counted_one(q->s, r->unique ? r : pe_top(r), n);
    struct clause clause = {"fail-count", .node = n, .says = "has failed on"};
    bool told = why_failed(q, r, n);

    /* one failed start is enough, whatever the threshold */
    if (told && (counted == NULL || counted->threshold >= SCORE_INF)) {
        return;
    }
    r = counted != NULL ? counted : r->unique ? r : pe_top(r);
    if (counted != NULL && r->threshold < SCORE_INF) {
        clause.says = pe_printf(q->s, "has reached its migration-threshold (%d) on", r->threshold);
    } else if (start_has_failed(q->s, r, n)) {
        clause.code = "start-failed";
        clause.says = "failed to start on";
    }
    clause.rsc = r;
    tell(q, clause);
    offer_cleanup(q, r, NULL);
}

static bool why_multiply_active(struct inquiry *q, const pe_rsc *r)
{
    if (r->running.n < 2 || r->multiple != MULTIPLE_BLOCK) {
        return false;
    }
    for (uint32_t i = 0; i < r->running.n; i++) {
        tell(q, (struct clause){"multiple-active", "multiple-active", .rsc = r, .node = r->running.v[i],
                                .says = "is active on", .after = ", and multiple-active is block"});
    }
    offer(q, "When it runs on one node only", "crm_resource", "--refresh", "-r", name_of(q->s, r), NULL);
    return true;
}

void why_blocked(struct inquiry *q, const pe_rsc *r)
{
    unsigned roots = q->roots;

    if (why_multiply_active(q, r)) {
        return;
    }
    if (why_failed(q, r, NULL) && (!q->s->stonith_enabled || lacks_fence_device(q->s))) {
        tell(q, (struct clause){"no-fencing", .says = "nothing can fence the node",
                                .source = q->s->stonith_enabled ? NULL : "stonith-enabled",
                                .after = q->s->stonith_enabled ? " (there is no fence device)"
                                                               : " (stonith-enabled is false)"});
    } else if (q->roots > roots) {
        tell(q, (struct clause){"on-fail-block", "on-fail", .rsc = r,
                                .says = "is left as it is until an administrator acts"});
    }
    why_ticket(q, r);
    for (uint32_t i = 0; q->roots == roots && r->parent != NULL && i < r->parent->children.n; i++) {
        why_multiply_active(q, r->parent->children.v[i]);
    }
    for (uint32_t i = 0; q->roots == roots && i < r->running.n; i++) {
        why_fail_count(q, r, r->running.v[i]);
    }
}
