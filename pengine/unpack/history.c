/* What the histories of a node say about its resources. */
#include "pengine/unpack/history.h"

static void shutdown_lock(struct evaluation *e)
{
    pe_sched *s = e->s;
    int64_t when = int_parse(xml_get(e->history->xml, "shutdown-lock"), 0);

    if (when == 0) {
        return;
    }
    if (s->shutdown_lock_limit > 0 && s->now.epoch > when + s->shutdown_lock_limit) {
        pe_act(s, e->r, TASK_LRM_DELETE, e->node, false, "its shutdown lock expired");
    } else {
        e->r->lock_node = e->node;
        e->r->lock_time = when;
    }
}

static void limit_to_target_role(pe_rsc *r)
{
    enum pcmk_role target = pe_meta(r, "target-role") != NULL ? pe_target_role(r) : ROLE_UNKNOWN;

    if (target != ROLE_UNKNOWN && (r->next == ROLE_UNKNOWN || target < r->next)) {
        r->next = target;
    }
}

static void evaluate(pe_sched *s, pe_rsc *r, pe_node *node, const struct pe_history *history)
{
    struct evaluation e = {.s = s, .r = r, .node = node, .history = history, .on_fail = ONFAIL_IGNORE};

    if (s->shutdown_lock) {
        shutdown_lock(&e);
    }
    enum pcmk_role elsewhere = r->role;

    r->role = ROLE_UNKNOWN;
    for (int i = 0; i < history->n; i++) {
        history_step(&e, history->by_age[i]);
    }
    /* A status does not show these actions, but making them reports errors in their configuration. */
    if (!s->status_only || pe_listening(s, PE_ERROR)) {
        history_recurring_actions(&e);
    }
    history_apply(&e);
    limit_to_target_role(r);
    if (elsewhere > r->role) {
        r->role = elsewhere;
    }
}

/* Returns the resource that it is of, or NULL. */
static pe_rsc *unpack_resource_history(pe_sched *s, pe_node *node, struct pe_history *history)
{
    if (history->rsc == NULL || strchr(history->rsc, '\n') != NULL ||
        (history->n == 0 && !s->shutdown_lock)) {
        return NULL;
    }
    pe_sort_history(s, history);
    pe_rsc *r = history_find_resource(s, node, history->rsc);

    if (r == NULL && history->n > 0) {
        r = history_orphan(s, history->rsc, history->xml);
    }
    if (r != NULL) {
        evaluate(s, r, node, history);
    }
    return r;
}

/* Where a service has moved to counts only if that node is up: of a remote node that shows when the history
 * of its connection, and of its machine, has been read. */
static bool moved_out_of_sight(pe_sched *s, const struct pe_history *history)
{
    pe_foreach_entry(op, history) {
        const pe_node *to =
            op->task == TASK_MIGRATE_TO ? pe_node_by_name(s, xml_get(op->xml, "migrate_target")) : NULL;

        if (to != NULL && to->conn != NULL && !to->unpacked && !pe_is_connected(to->conn)) {
            return true;
        }
    }
    return false;
}

void pe_unpack_history(pe_sched *s, pe_node *node, xmlNode *state)
{
    const struct pe_history_vec *histories = pe_histories(s, state);
    bool orphan_filler = false;

    for (uint32_t i = 0; i < histories->n; i++) {
        if (s->priv->has_connections && moved_out_of_sight(s, histories->v[i])) {
            struct pe_late_history late = {node, histories->v[i]};

            PE_PUSH(s, &s->priv->late, late);
            continue;
        }
        pe_rsc *r = unpack_resource_history(s, node, histories->v[i]);

        orphan_filler = orphan_filler || (r != NULL && r->filler_orphan);
    }
    if (orphan_filler) {
        history_connect_fillers(s, xml_first(xml_first(state, "lrm"), "lrm_resources"));
    }
}

void pe_unpack_late_history(pe_sched *s)
{
    for (uint32_t i = 0; i < s->priv->late.n; i++) {
        unpack_resource_history(s, s->priv->late.v[i].node, s->priv->late.v[i].history);
    }
    s->priv->late.n = 0;
}
