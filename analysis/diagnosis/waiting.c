/* The running actions for which a planned one waits. The CIB does not show that, so the DC is asked. */
#include "analysis/diagnosis/parts.h"

#include "lib/common/must_hold.h"
#include "lib/common/text.h"
#include "lib/common/time_format.h"

/* An action of a resource or its parts, or the fencing of a node. */
struct planned {
    const char *task;
    const pe_rsc *rsc;
    const pe_node *node;
};

/* The DC may have numbered the anonymous instances of a clone differently. */
static bool is_same_action(pe_sched *s, const xmlNode *action, const struct planned *planned)
{
    if (!same_text(xml_get(action, "task"), planned->task)) {
        return false;
    }
    if (planned->rsc == NULL) {
        return same_name(xml_get(action, "node"), planned->node->name);
    }
    for (const pe_rsc *r = pe_rsc_by_id(s, xml_get(action, "resource")); r != NULL; r = r->parent) {
        if (same_name_of(s, r, planned->rsc)) {
            return planned->node == NULL || same_name(xml_get(action, "node"), planned->node->name);
        }
    }
    return false;
}

static bool holds_back(pe_sched *s, const xmlNode *awaited, const struct planned *planned)
{
    xml_foreach(later, awaited, "later") {
        if (is_same_action(s, later, planned)) {
            return true;
        }
    }
    return xml_get_true(awaited, "holds-all");
}

static const char *activity_text(pe_sched *s, const char *task)
{
    static const char *const texts[][2] = {
        {"start", "is being started on"},
        {"stop", "is being stopped on"},
        {"promote", "is being promoted on"},
        {"demote", "is being demoted on"},
        {"migrate_to", "is in a live migration from"},
        {"migrate_from", "is completing a live migration to"},
        {"stonith", "is being fenced or unfenced"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(texts); i++) {
        if (same_text(task, texts[i][0])) {
            return texts[i][1];
        }
    }
    return pe_printf(s, "is running its %s action on", task);
}

static bool has_told_fencing(const struct inquiry *q, const pe_node *n)
{
    for (guint i = 0; i < q->clauses->len; i++) {
        const struct clause *c = clause_at(q, i);

        if (c->node == n && (c->why == WHY_FENCING || c->why == WHY_FENCING_FAILED)) {
            return true;
        }
    }
    return false;
}

/* The CIB lacks a resource that the user may not read, and then that is not named. */
static void tell_awaited(struct inquiry *q, const xmlNode *awaited)
{
    const char *task = text_or(xml_get(awaited, "task"), "unknown");
    const pe_rsc *r = pe_rsc_by_id(q->s, xml_get(awaited, "resource"));
    const pe_node *n = pe_node_by_name(q->s, xml_get(awaited, "node"));
    uint32_t timeout_ms = (uint32_t)xml_get_unsigned(awaited, "timeout");
    char text[INTERVAL_TEXT_SIZE];

    if (n == NULL || (same_text(task, "stonith") ? has_told_fencing(q, n) : r == NULL)) {
        return;
    }
    const char *timeout =
        timeout_ms > 0 ? pe_printf(q->s, " (timeout %s)", interval_text(timeout_ms, text, sizeof(text))) : "";

    tell(q, (struct clause){WHY_AWAITED_ACTION, .rsc = r, .node = n, .says = activity_text(q->s, task),
                            .after = pe_printf(q->s, "%s, and the cluster waits for that", timeout)});
}

static bool why_waiting(struct inquiry *q, const struct planned *planned)
{
    const struct diagnosis_live *live = &q->d->live;
    const xmlNode *answer = live->awaited != NULL ? live->awaited(live->arg) : NULL;
    unsigned roots = q->roots;

    xml_foreach(awaited, answer, "awaited") {
        if (is_same_action(q->s, awaited, planned)) {
            return false; /* it has begun */
        }
    }
    xml_foreach(awaited, answer, "awaited") {
        if (holds_back(q->s, awaited, planned)) {
            tell_awaited(q, awaited);
        }
    }
    return q->roots > roots;
}

bool why_action_waits(struct inquiry *q, const pe_rsc *r, enum pcmk_task task)
{
    must_hold(r != NULL, "only a fencing waits without a resource");
    const pe_node *n = task != TASK_STOP ? first_leaf(r)->assigned : NULL;

    return why_waiting(q, &(struct planned){task_name(task), r, n});
}

void why_fencing_waits(struct inquiry *q, const pe_node *n)
{
    bool is_lost_dc = n->is_dc && !n->online; /* the question would only time out */

    if (!is_lost_dc) {
        why_waiting(q, &(struct planned){"stonith", .node = n});
    }
}
