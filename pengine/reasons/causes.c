/* Root causes that are states: of the cluster, of a node, or of the resource itself. */
#include "pengine/reasons/trace.h"

#include "pacemaker/common/config/history_entry.h"

/* ---- failures ---- */

static bool is_probe_entry(const xmlNode *op)
{
    return pe_is_probe(text_or(xml_get(op, "operation"), ""), pe_op_interval(op));
}

/* r may be collective, and n NULL for any node. */
bool trace_failure(struct trace *t, const pe_rsc *r, const pe_node *n)
{
    for (uint32_t i = t->s->n_failed; i > 0; i--) {
        const struct pe_failed_op *f = &t->s->failed[i - 1];
        const pe_rsc *failed =
            n == NULL || same_text(f->node, n->name) ? pe_rsc_by_id(t->s, f->rsc_id) : NULL;
        const char *task = text_or(xml_get(f->xml, "operation"), "operation");

        t->reader->work++;
        if (is_within(failed, r)) {
            task = same_text(task, "asyncmon") ? "external check" : task;
            trace_end(t, ROOT_FAILURE, "the %s of %s had failed on %s",
                      is_probe_entry(f->xml) ? "probe" : task, name_of(t->s, failed), f->node);
            return true;
        }
    }
    return false;
}

struct counting {
    pe_sched *s;
    const pe_node *node;
};

static int fail_count(const pe_rsc *r, const struct counting *on)
{
    return pe_fail_count(on->s, (pe_rsc *)r, (pe_node *)on->node, NULL, PE_FC_EFFECTIVE | PE_FC_FILLERS,
                         NULL);
}

static bool has_failed_too_often(const pe_rsc *r, const void *on)
{
    return r->threshold > 0 && fail_count(r, on) >= r->threshold;
}

static void trace_threshold(struct trace *t, const pe_rsc *banned, const pe_node *n)
{
    const struct counting on = {t->s, n};
    const pe_rsc *r = trace_find(t, banned, has_failed_too_often, &on);

    if (r != NULL && pe_is_banned_by_start(t->s, r, n)) {
        trace_end(t, ROOT_THRESHOLD, "a failed start had banned %s from %s (start-failure-is-fatal)",
                  name_of(t->s, r), n->name);
    } else if (r != NULL) {
        trace_end(
            t, ROOT_THRESHOLD, "the fail count of %s on %s (%s) had reached its migration-threshold (%s)",
            name_of(t->s, r), n->name, trace_score(t, fail_count(r, &on)), trace_score(t, r->threshold));
    }
}

void trace_failure_note(struct trace *t, const pe_rsc *r, const struct pe_note *note)
{
    const pe_rsc *banned = r->unique ? r : pe_top(r);
    const char *name = name_of(t->s, r), *node = note->node->name;
    bool is_everywhere = meaning_of(note).is_for_all_nodes;

    if (t->root != ROOT_FAILURE) {
        trace_failure(t, banned, is_everywhere ? NULL : note->node);
    }
    t->root = ROOT_FAILURE;
    switch (note->why) {
    case WHY_THRESHOLD: trace_threshold(t, banned, note->node); break;
    case WHY_ON_FAIL_STOP:
        trace_say(t, "%s kept %s stopped", r->reconnect_ms > 0 ? "reconnect_interval" : "on-fail", name);
        break;
    case WHY_FATAL_ERROR: trace_say(t, "a fatal error of the agent had banned %s everywhere", name); break;
    case WHY_NOT_INSTALLED: trace_say(t, "the agent was not installed on %s", node); break;
    default: trace_say(t, "the agent's error had banned %s from %s", name, node); break;
    }
}

/* ---- the cluster and its nodes ---- */

bool trace_quorum(struct trace *t)
{
    if (!t->s->quorum) {
        trace_end(t, ROOT_QUORUM, "the partition had no quorum (no-quorum-policy %s)",
                  pe_option(t->s, "no-quorum-policy"));
    }
    return !t->s->quorum;
}

static void trace_unclean(struct trace *t, const pe_node *n)
{
    g_autofree char *key = g_strdup_printf("stonith-%s-%s", n->name, t->s->stonith_action);
    const pe_action *fencing = g_hash_table_lookup(t->s->priv->singletons, key);

    trace_end(t, ROOT_NODE, "%s was unclean", n->name);
    if (fencing != NULL && fencing->reason != NULL) {
        g_string_append_printf(t->text, " (%s)", fencing->reason);
    }
}

static void trace_standby_on_fail(struct trace *t, const pe_node *n)
{
    trace_end(t, ROOT_FAILURE, "%s was in standby because of a failure with on-fail=standby", n->name);
    for (uint32_t i = 0; i < n->running.n; i++) {
        if (n->running.v[i]->failed && trace_failure(t, n->running.v[i], n)) {
            return;
        }
    }
}

/* The scheduler also takes a remote node as shutting down when its connection is to stop. */
static void trace_connection(struct trace *t, const pe_node *n)
{
    const pe_rsc *container = pe_node_container(n);
    const pe_rsc *needed =
        container != NULL && trace_required(container, TASK_STOP, NULL) ? container : n->conn;
    const pe_action *stop = trace_required(needed, TASK_STOP, NULL);

    trace_end(t, ROOT_NODE, "the node %s was not available without the resource %s", n->name, needed->id);
    if (stop != NULL) {
        trace_action(t, stop);
    }
}

static bool trace_shutdown(struct trace *t, const pe_node *n)
{
    bool is_asked_for = n != NULL && n->shutdown && int_parse(pe_attr(n, "shutdown"), 0) != 0;

    if (is_asked_for) {
        trace_end(t, ROOT_SHUTDOWN, "Pacemaker was shutting down on %s", n->name);
        t->planned = true;
    }
    return is_asked_for;
}

bool trace_node(struct trace *t, const pe_node *n)
{
    if (pe_node_available(n, 0, false) && pe_guest_can_run(n)) {
        return false;
    }
    if (n->unclean) {
        trace_unclean(t, n);
    } else if (trace_shutdown(t, n)) {
        return true;
    } else if (n->conn != NULL && (n->shutdown || !n->online || !pe_guest_can_run(n))) {
        trace_connection(t, n);
    } else if (!n->online || n->pending || n->shutdown) {
        trace_end(t, ROOT_NODE, "%s was not a full member of the cluster", n->name);
    } else if (n->standby_onfail) {
        trace_standby_on_fail(t, n);
    } else {
        trace_end(t, ROOT_STANDBY, "%s was in %s", n->name, n->standby ? "standby" : "maintenance");
        t->planned = true;
    }
    return true;
}

/* ---- settings ---- */

bool trace_disabled(struct trace *t, const pe_rsc *r, enum pcmk_role role)
{
    if (pe_target_role(r) == role) {
        const char *rule = trace_meta_rule(t, r, "target-role");

        while (r->parent != NULL && pe_target_role(r->parent) == role) {
            r = r->parent;
        }
        trace_end(t, ROOT_DISABLED, "the target-role of %s was %s%s", name_of(t->s, r), role_text(role),
                  rule);
        t->planned = t->planned || *rule == '\0';
    } else if (r->orphan && pe_outer(r)->orphan) {
        trace_end(t, ROOT_DELETED, "%s was not in the configuration", name_of(t->s, r));
        t->planned = true;
    } else if (t->s->stop_all) {
        trace_end(t, ROOT_DISABLED, "the cluster option stop-all-resources was set");
        t->planned = true;
    } else {
        return r->is_conn && trace_shutdown(t, pe_node_by_name(t->s, r->id));
    }
    return true;
}

void trace_tickets(struct trace *t, const pe_rsc *r)
{
    for (; r != NULL; r = r->parent) {
        for (uint32_t i = 0; i < r->n_tickets; i++) {
            const pe_ticket *ticket = r->tickets[i]->ticket;

            if (!ticket->granted || ticket->standby) {
                trace_end(t, ROOT_TICKET, "the ticket %s was %s", ticket->id,
                          ticket->granted ? "in standby" : "not granted");
            }
        }
    }
}

void trace_capacity(struct trace *t, const pe_rsc *r, const pe_node *n)
{
    g_autoptr(GPtrArray) users = g_ptr_array_new();

    t->reader->work += n->assigned.n;
    for (uint32_t i = 0; i < n->assigned.n; i++) {
        const pe_rsc *user = n->assigned.v[i];

        if (user->utilization.n > 0) { /* those that are new there come first */
            g_ptr_array_insert(users, pe_runs_on(user, n) ? -1 : 0, (char *)name_of(t->s, user));
        }
    }
    trace_end(t, ROOT_CAPACITY, "%s had too little capacity left for the utilization of %s%s", n->name,
              name_of(t->s, r),
              r->with_this.n + r->this_with.n > 0 || r->parent != NULL ? " and what runs with it" : "");
    if (users->len > 0) {
        trace_say(t, "its capacity went to %s", list_text(t->s, users));
    }
}

void trace_instances(struct trace *t, const pe_rsc *r)
{
    const pe_rsc *top = pe_top(r);

    if (pe_is_clone(top)) {
        trace_end(t, ROOT_INSTANCES, "%s had no place for this instance (clone-max %d, clone-node-max %d)",
                  top->id, top->clone->max, top->clone->node_max);
    } else {
        trace_end(t, ROOT_INSTANCES, "%s had no place for this replica", pe_outer(r)->id);
    }
}

/* ---- the resource ---- */

/* If probes have found all copies, as after a refresh, nothing shows which one the cluster has started. */
static void trace_found_copies(struct trace *t, const pe_rsc *r)
{
    g_autoptr(GPtrArray) nodes = g_ptr_array_new();

    for (uint32_t i = 0; i < r->running.n; i++) {
        const char *node = r->running.v[i]->name;
        struct history_entry latest = entry_latest(pe_history_of(t->s, node, text_or(r->hname, r->id)));

        if (entry_is(&latest, "monitor")) {
            g_ptr_array_add(nodes, (char *)node);
        }
    }
    if (nodes->len > 0 && nodes->len < r->running.n) {
        bool is_of_init =
            same_text(r->class, "systemd") || same_text(r->class, "service") || same_text(r->class, "lsb");

        trace_say(t, "a probe had found it on %s, where the cluster had recorded no start%s",
                  list_text(t->s, nodes), is_of_init ? " (check whether it is enabled at boot there)" : "");
    }
}

void trace_multiple(struct trace *t, const pe_rsc *r)
{
    g_autoptr(GPtrArray) nodes = g_ptr_array_new();

    for (uint32_t i = 0; i < r->running.n; i++) {
        g_ptr_array_add(nodes, (char *)r->running.v[i]->name);
    }
    trace_say(t, "%s counted as active on several nodes (%s)", name_of(t->s, r), list_text(t->s, nodes));
    if (r->failed) {
        trace_failure(t, r, NULL);
    } else {
        trace_found_copies(t, r);
    }
    t->root = ROOT_MULTIPLE;
}

/* A container is recovered for what it contains. */
bool trace_failure_inside(struct trace *t, const pe_rsc *r)
{
    for (uint32_t i = 0; i < r->fillers.n; i++) {
        if (r->fillers.v[i]->failed && trace_failure(t, r->fillers.v[i], NULL)) {
            return true;
        }
    }
    return false;
}

static void trace_recovery(struct trace *t, const pe_rsc *r, const pe_node *n)
{
    if (!trace_failure(t, r, n) && !trace_failure_inside(t, r)) {
        trace_end(t, ROOT_FAILURE, "%s counted as failed", name_of(t->s, r));
    }
    if (r->assigned != n) {
        trace_not_placed(t, r, n);
    } else if (r->role == ROLE_PROMOTED && r->next != ROLE_PROMOTED) {
        trace_not_promoted(t, r, n);
    }
    t->root = t->root == ROOT_THRESHOLD ? ROOT_THRESHOLD : ROOT_FAILURE;
    t->planned = false;
}

/* The history has only a digest of the parameters. The recorder adds the change, which names them. */
static void trace_definition(struct trace *t, const pe_rsc *r)
{
    bool has_rules = r->upset == UPSET_PARAMETERS && pe_params_have_rules(t->s, (pe_rsc *)r);

    trace_end(t, ROOT_DEFINITION, "the %s of %s%s had changed since its start",
              r->upset == UPSET_AGENT ? "agent" : "parameters", name_of(t->s, r),
              has_rules ? ", which depend on rules," : "");
    t->planned = t->planned || news_of_configuration(t->compared);
}

bool trace_own_cause(struct trace *t, const pe_rsc *r, const pe_node *n)
{
    const pe_action *stop = trace_required(r, TASK_STOP, n);

    if (n->unclean) {
        trace_node(t, n);
    } else if (r->upset == UPSET_MULTIPLE) {
        trace_multiple(t, r);
    } else if (r->upset == UPSET_MIGRATION || (stop != NULL && (stop->flags & AF_DANGLE) != 0)) {
        trace_end(t, ROOT_MIGRATION, "a live migration of %s had not been completed", name_of(t->s, r));
    } else if (r->failed) {
        trace_recovery(t, r, n);
    } else if (r->assigned != n || !pe_guest_can_run(n)) {
        trace_not_placed(t, r, n);
    } else if (r->upset != UPSET_NONE) {
        trace_definition(t, r);
    } else if (r->role == ROLE_PROMOTED && r->next != ROLE_PROMOTED) {
        trace_not_promoted(t, r, n);
    } else {
        return false;
    }
    return true;
}
