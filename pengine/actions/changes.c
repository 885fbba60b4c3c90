/* Differences between what ran and what is configured now. */
#include "lib/common/time_format.h"
#include "lib/common/text.h"
#include "pengine/actions/actions.h"

struct named {
    pe_rsc *r;
    struct named *next;         /* resources found earlier in the walk */
};

void pe_schedule_cleanup(pe_sched *s, pe_rsc *r, pe_node *n, bool optional)
{
    uint32_t flags = optional ? LF_PULL_THEN : LF_SEQ;

    if (r->failed || n == NULL || !pe_clean(n)) {
        return;
    }
    pe_message(s, PE_NOTICE, "pcmk__schedule_cleanup", "Scheduling clean-up of %s on %s", r->id, n->name);
    pe_act(s, r, TASK_DELETE, n, optional, "its history is cleaned up");
    pe_order(s, r, TASK_STOP, r, TASK_DELETE, flags);
    pe_order(s, r, TASK_DELETE, r, TASK_START, flags);
}

pe_action *pe_schedule_cancel(pe_sched *s, pe_rsc *r, const char *task, uint32_t interval, pe_node *n,
                              const char *call)
{
    pe_action *a = pe_action_get(s, r, pe_key_op(s, r, task, interval), "cancel", n, false,
                                 "no longer wanted");

    a->task = TASK_CANCEL;
    a->task_text = "cancel";
    a->cancelled_task = pe_strdup(s, task);
    pe_table_set(s, &a->meta, "operation", a->cancelled_task);
    pe_table_set(s, &a->meta, "interval", pe_printf(s, "%u", interval));
    if (call != NULL) {
        pe_table_set(s, &a->meta, "call-id", call);
    }
    return a;
}

/* As the reference words it, including that it repeats the text of the operation before,
 * told or cancelled, for an interval of 0. */
static const char *interval_words(pe_sched *s, uint32_t ms)
{
    if (ms > 0 || s->priv->last_interval == NULL) {
        char text[INTERVAL_TEXT_SIZE];

        s->priv->last_interval = pe_strdup(s, interval_text(ms, text, sizeof(text)));
    }
    return s->priv->last_interval;
}

/* A demotion that keeps earlier digests shows the running service's parameters, as a start does. */
static const char *task_of_digests(const struct history_entry *op)
{
    return entry_keeps_digests(op) ? task_name(TASK_START) : op->task_text;
}

static void cancel_entry(pe_sched *s, pe_rsc *r, pe_node *n, const struct history_entry *op)
{
    if (own_is_cancelled(op)) {
        return;
    }
    pe_action *a = pe_schedule_cancel(s, r, task_of_digests(op), op->interval_ms, n, NULL);

    (void)interval_words(s, op->interval_ms);
    pe_table_add(s, &a->meta, "call-id", xml_get(op->xml, "call-id"));
    pe_order_full(s, NULL, r, pe_key(s, r, TASK_STOP), NULL, NULL, NULL, a, LF_SEQ);
}

void pe_schedule_reload(pe_sched *s, pe_rsc *r, pe_node *n)
{
    pe_action *a;

    if (r->children.n > 0) {
        for (uint32_t i = 0; i < r->children.n; i++) {
            pe_schedule_reload(s, r->children.v[i], n);
        }
        return;
    }
    if (n == NULL || !r->managed || r->failed) {
        return;
    }
    if (r->start_pending) {
        r->upset = UPSET_PARAMETERS;
        pe_act(s, r, TASK_STOP, n, false, "its parameters changed while it was starting");
        return;
    }
    r->reload = true;
    a = pe_act(s, r, TASK_RELOAD, n, false, "its parameters changed");
    pe_action_reason(s, a, "resource definition change", true);
    pe_order_full(s, NULL, NULL, NULL, a, r, pe_key(s, r, TASK_STOP), NULL, LF_SEQ | LF_CANCELS);
    pe_order_full(s, NULL, NULL, NULL, a, r, pe_key(s, r, TASK_DEMOTE), NULL, LF_SEQ | LF_CANCELS);
}

/* Whether the entry has the parameters with which the service runs. */
static bool stands_for_start(const struct history_entry *op)
{
    return op->interval_ms == 0 && (op->task == TASK_START || op->task == TASK_MONITOR ||
                                    op->task == TASK_MIGRATE_FROM || op->task == TASK_PROMOTE ||
                                    entry_keeps_digests(op));
}

/* The task that has to run anew when the parameters of this one changed. */
static const char *task_to_repeat(const struct history_entry *op)
{
    return stands_for_start(op) ? task_name(TASK_START) : task_of_digests(op);
}

static void force_restart(pe_sched *s, pe_rsc *r, const struct history_entry *op)
{
    const char *task = task_to_repeat(op);
    uint32_t interval = op->interval_ms;
    pe_action *a;

    if (interval == 0 && r->upset == UPSET_NONE) {
        r->upset = UPSET_PARAMETERS;
    }
    a = pe_action_get(s, r, pe_key_op(s, r, task, interval), task, NULL, false, "its definition changed");
    pe_action_reason(s, a, "resource definition change", true);
}

static void reschedule(pe_sched *s, pe_rsc *r, const char *task, uint32_t interval, pe_node *n)
{
    pe_action *a;

    pe_trigger_unfencing(s, r, n, "Device parameters changed (reschedule)", NULL);
    a = pe_action_get(s, r, pe_key_op(s, r, task, interval), task, n, true, "its parameters changed");
    a->flags |= AF_RESCHEDULE;
}

static bool only_secret(pe_sched *s, const struct pe_digest *d, const xmlNode *op)
{
    const char *secure = xml_get(op, "op-secure-digest");

    return s->sanitized && d->rc != DIGEST_MATCH && secure != NULL && d->secure != NULL &&
           pe_digest_matches(s, secure, d->secure, &d->secure_params);
}

static bool entry_changed(pe_sched *s, pe_rsc *r, pe_node *n, const struct history_entry *op)
{
    const char *task = task_of_digests(op);
    uint32_t interval = op->interval_ms;
    struct pe_digest *d;

    if (interval > 0 && pe_find_op(r, task, interval, false) == NULL) {
        if (s->stop_orphan_actions) {
            cancel_entry(s, r, n, op);
        }
        return true;
    }
    d = pe_digest_compare(s, r, op, n);
    if (only_secret(s, d, op->xml)) {
        pe_message(s, PE_TOLD, __func__, "Only 'private' parameters to %s-interval %s for %s on %s changed: "
                   "%s", interval_words(s, interval), task_to_repeat(op), r->id, n->name,
                   xml_get(op->xml, "transition-magic"));
        return false;
    }
    bool needs_restart = d->rc == DIGEST_RESTART ||
                         (d->rc != DIGEST_MATCH && interval == 0 && pe_op_restart_digest(s, op->xml) == NULL);

    /* A monitor with the new parameters would not find the service, and so have it stopped. */
    if (r->held_on != NULL && d->rc != DIGEST_MATCH && (needs_restart || r->defers_restart)) {
        r->defers_restart = r->has_deferred_change = true;
        return false;
    }
    switch (d->rc) {
        case DIGEST_MATCH:
            return false;
        case DIGEST_RESTART:
            force_restart(s, r, op);
            pe_trigger_unfencing(s, r, n, "Device parameters changed", NULL);
            return true;
        default:
            if (interval > 0) {
                reschedule(s, r, task, interval, n);
            } else if (pe_op_restart_digest(s, op->xml) != NULL) {
                pe_trigger_unfencing(s, r, n, "Device parameters changed (reload)", NULL);
                pe_schedule_reload(s, r, n);
            } else {
                force_restart(s, r, op);
                pe_trigger_unfencing(s, r, n, "Device parameters changed", NULL);
            }
            return true;
    }
}

static void check_entry(pe_sched *s, pe_rsc *r, pe_node *n, const struct history_entry *op)
{
    if (entry_changed(s, r, n, op) && pe_fail_count(s, r, n, NULL, PE_FC_EFFECTIVE, NULL) != 0) {
        pe_clear_failcount(s, r, n, "action definition changed");
    }
}

static bool attribute_changed(pe_sched *s, const pe_rsc *r, const pe_node *n, const char *now,
                              const xmlNode *lrm_rsc, const char *name, bool active)
{
    const char *before = xml_get(lrm_rsc, name);

    if (same_text(now, before)) {
        return false;
    }
    if (active) {
        pe_message(s, PE_NOTICE, "pcmk__rsc_agent_changed", "Forcing restart of %s on %s because %s changed "
                   "from '%s' to '%s'", r->id, n->name, name, before != NULL ? before : "",
                   now != NULL ? now : "");
    }
    return true;
}

static bool agent_changed(pe_sched *s, pe_rsc *r, pe_node *n, xmlNode *lrm_rsc, bool active)
{
    bool changed = attribute_changed(s, r, n, r->class, lrm_rsc, "class", active);

    changed = attribute_changed(s, r, n, r->provider, lrm_rsc, "provider", active) || changed;
    changed = attribute_changed(s, r, n, r->type, lrm_rsc, "type", active) || changed;
    if (changed) {
        pe_trigger_unfencing(s, r, n, "Device definition changed", NULL);
        if (active) {
            pe_act(s, r, TASK_STOP, n, false, "its agent changed");
            r->start_pending = true;
            r->upset = UPSET_AGENT;
        }
    }
    return changed;
}

static bool has_same_agent(const pe_rsc *r, const xmlNode *lrm_rsc)
{
    return same_text(r->class, xml_get(lrm_rsc, "class")) &&
           same_text(r->provider, xml_get(lrm_rsc, "provider")) &&
           same_text(r->type, xml_get(lrm_rsc, "type"));
}

static void defer(pe_sched *s, pe_rsc *r, pe_node *n, const struct history_entry *op)
{
    struct pe_private *p = s->priv;

    if (p->n_deferred == p->cap_deferred) {
        p->deferred = pe_grow(s, p->deferred, &p->cap_deferred, p->n_deferred, sizeof(*p->deferred));
    }
    p->deferred[p->n_deferred++] = (struct pe_deferred_check){r, n, op, true};
}

static void check_history(pe_sched *s, pe_rsc *r, pe_node *n, struct pe_history *history)
{
    xmlNode *lrm_rsc = history->xml;

    if (r->orphan) {
        if (!pe_is_anonymous_clone(pe_top(r)) && !own_shadows_replica(s, r, n)) {
            pe_schedule_cleanup(s, r, n, false);
        }
        return;
    }
    if (!pe_runs_on(r, n)) {
        if (agent_changed(s, r, n, lrm_rsc, false)) {
            pe_schedule_cleanup(s, r, n, false);
        }
        return;
    }
    if (r->held_on != NULL && !has_same_agent(r, lrm_rsc)) {
        r->defers_restart = r->has_deferred_change = true;
    } else if (agent_changed(s, r, n, lrm_rsc, true)) {
        pe_schedule_cleanup(s, r, n, false);
    }
    pe_sort_history(s, history);
    if (history->start < history->stop) {
        return;
    }
    for (int i = MAX(history->start, 0); i < history->n; i++) {
        const struct history_entry *op = own_with_restart_digest(history, history->by_age[i]);

        if (op->task_text == NULL) {
            continue;
        }
        if (op->interval_ms > 0 && (r->maint || n->maintenance)) {
            cancel_entry(s, r, n, op);
        } else if (op->interval_ms > 0 || stands_for_start(op)) {
            if (pe_needs_uname_addr(r)) {
                defer(s, r, n, op);
            } else {
                check_entry(s, r, n, op);
            }
        }
    }
}

/* Type "last failure": forget the failure if the parameters changed; type "active":
 * as any running operation. */
void pe_deferred_checks(pe_sched *s)
{
    for (uint32_t i = s->priv->n_deferred; i > 0; i--) {
        struct pe_deferred_check *d = &s->priv->deferred[i - 1];

        if (d->active) {
            check_entry(s, d->rsc, d->node, d->op);
        } else {
            enum pe_digest_result rc = pe_digest_compare(s, d->rsc, d->op, d->node)->rc;

            if (rc != DIGEST_MATCH && rc != DIGEST_UNKNOWN) {
                pe_clear_failcount(s, d->rsc, d->node, "resource parameters have changed");
            }
        }
    }
}

static void add_name(pe_sched *s, GHashTable *names, const char *name, pe_rsc *r)
{
    struct named *entry = pe_alloc(s, sizeof(*entry));

    *entry = (struct named){r, g_hash_table_lookup(names, name)};
    g_hash_table_insert(names, (char *)name, entry);
}

static void index_names(pe_sched *s, GHashTable *names, struct pe_rsc_vec *v)
{
    for (uint32_t i = 0; i < v->n; i++) {
        pe_rsc *r = v->v[i];

        if (r->variant != PE_PRIMITIVE) {
            index_names(s, names, &r->children);
            continue;
        }
        add_name(s, names, r->id, r);
        if (r->hname != NULL && strcmp(r->hname, r->id) != 0) {
            add_name(s, names, r->hname, r);
        }
    }
}

void pe_check_configuration(pe_sched *s)
{
    GHashTable *names;

    if (s->as_configured) {
        return;
    }
    names = g_hash_table_new(g_str_hash, g_str_equal);
    index_names(s, names, &s->resources);
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        pe_node *n = s->nodes.v[i];

        if (!n->maintenance && !pe_node_available(n, 0, false)) {
            continue;
        }
        const struct pe_history_vec *histories = pe_histories(s, n->state);

        for (uint32_t k = 0; k < histories->n; k++) {
            struct pe_history *history = histories->v[k];

            if (history->rsc == NULL || (history->n == 0 && xml_first(history->xml, NULL) == NULL)) {
                continue;
            }
            for (struct named *m = g_hash_table_lookup(names, history->rsc); m != NULL; m = m->next) {
                check_history(s, m->r, n, history);
            }
        }
    }
    g_hash_table_destroy(names);
}

bool pe_all_as_configured(pe_sched *s)
{
    uint32_t before = s->actions.n;

    pe_check_configuration(s);
    return s->actions.n == before && s->priv->n_deferred == 0;
}
