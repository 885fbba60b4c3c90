/* Root causes that are states: of the cluster, of a node, or of the resource itself. */
#include "analysis/reasons/trace.h"

#include "lib/common/config/history_entry.h"
#include "pengine/fence_reasons.h"

/* ---- failures ---- */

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
            trace_cause(t, (struct clause){WHY_OPERATION_FAILED, .rsc = failed,
                                           .node = pe_node_by_name(t->s, f->node),
                                           .value = entry_is_probe(f->entry) ? "probe" : task});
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

static bool ends_with(const struct trace *t, const char *recorded)
{
    return same_text(cause_row(t->root)->recorded, recorded);
}

void trace_failure_note(struct trace *t, const pe_rsc *r, const struct pe_note *note)
{
    const pe_rsc *banned = r->unique ? r : pe_top(r);
    const struct counting on = {t->s, note->node};
    bool is_everywhere = cause_row(note->why)->is_for_all_nodes;

    if (!ends_with(t, "failure")) {
        trace_failure(t, banned, is_everywhere ? NULL : note->node);
    }
    t->root = WHY_OPERATION_FAILED;
    if (is_everywhere) {
        trace_cause(t, stop_cause(r, note->why));
    } else if (note->why != WHY_THRESHOLD) {
        trace_cause(t, (struct clause){note->why, .rsc = r, .node = note->node});
    } else if ((r = trace_find(t, banned, has_failed_too_often, &on)) != NULL) {
        trace_cause(t, threshold_cause(t->s, r, note->node, fail_count(r, &on)));
    }
}

/* ---- the cluster and its nodes ---- */

bool trace_quorum(struct trace *t)
{
    if (!t->s->quorum) {
        trace_cause(t, (struct clause){WHY_NO_QUORUM, .value = pe_option(t->s, "no-quorum-policy")});
    }
    return !t->s->quorum;
}

static void trace_unclean(struct trace *t, const pe_node *n)
{
    g_autofree char *key = g_strdup_printf("stonith-%s-%s", n->name, t->s->stonith_action);
    const pe_action *fencing = g_hash_table_lookup(t->s->priv->singletons, key);
    const char *why = fencing != NULL ? pe_fence_reason(t->s, fencing) : NULL;

    trace_cause(t, (struct clause){WHY_FENCING, .node = n,
                                   .detail = why != NULL ? pe_printf(t->s, " (%s)", why) : NULL});
}

static void trace_standby_on_fail(struct trace *t, const pe_node *n)
{
    trace_cause(t, (struct clause){WHY_STANDBY_ON_FAIL, .node = n});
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

    if (!pe_is_bundle_node(n) || stop == NULL) {
        trace_cause(t, (struct clause){WHY_CONNECTION, .node = n, .value = needed->id});
    }
    if (stop != NULL) {
        trace_action(t, stop);
    }
}

static bool trace_shutdown(struct trace *t, const pe_node *n)
{
    bool is_asked_for = n != NULL && n->shutdown && int_parse(pe_attr(n, "shutdown"), 0) != 0;

    if (is_asked_for) {
        trace_cause(t, (struct clause){WHY_SHUTDOWN, .node = n});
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
        trace_cause(t, (struct clause){WHY_NODE_OFFLINE, .node = n});
    } else if (n->standby_onfail) {
        trace_standby_on_fail(t, n);
    } else {
        trace_cause(t, (struct clause){n->standby ? WHY_NODE_STANDBY : WHY_NODE_MAINTENANCE, .node = n});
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
        trace_cause(t, (struct clause){WHY_TARGET_ROLE, .rsc = r, .value = role_text(role), .detail = rule});
        t->planned = t->planned || *rule == '\0';
    } else if (r->orphan && pe_outer(r)->orphan) {
        trace_cause(t, (struct clause){WHY_ORPHAN, .rsc = r});
    } else if (t->s->stop_all) {
        trace_cause(t, (struct clause){.why = WHY_STOP_ALL_RESOURCES});
    } else {
        return r->is_conn && trace_shutdown(t, pe_node_by_name(t->s, r->id));
    }
    return true;
}

void trace_tickets(struct trace *t, const pe_rsc *r)
{
    for (; r != NULL; r = r->parent) {
        for (uint32_t i = 0; i < r->n_tickets; i++) {
            struct clause clause = ticket_cause(t->s, r, r->tickets[i]->ticket);

            if (clause.why != WHY_UNKNOWN) {
                trace_cause(t, clause);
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
    bool has_company = r->with_this.n + r->this_with.n > 0 || r->parent != NULL;

    trace_cause(t, (struct clause){WHY_CAPACITY, .rsc = r, .node = n,
                                   .detail = has_company ? " and what runs with it" : NULL});
    if (users->len > 0) {
        trace_say(t, "its capacity went to %s", list_text(t->s, users));
    }
}

void trace_instances(struct trace *t, const pe_rsc *r)
{
    const pe_rsc *top = pe_top(r);

    if (pe_is_clone(top)) {
        trace_cause(t, (struct clause){WHY_ENOUGH, .rsc = top, .value = "instance",
                                       .detail = pe_printf(t->s, " (clone-max %d, clone-node-max %d)",
                                                           top->clone->max, top->clone->node_max)});
    } else {
        trace_cause(t, (struct clause){WHY_ENOUGH, .rsc = pe_outer(r), .value = "replica"});
    }
}

/* ---- the resource ---- */

/* If probes have found all copies, as after a refresh, nothing shows which one the cluster has started. */
static void trace_found_copies(struct trace *t, const pe_rsc *r)
{
    g_autoptr(GPtrArray) nodes = g_ptr_array_new();

    for (uint32_t i = 0; i < r->running.n; i++) {
        const char *node = r->running.v[i]->name;
        struct history_entry latest = pe_latest_entry(pe_history_on(t->s, node, text_or(r->hname, r->id)));

        if (latest.task == TASK_MONITOR) {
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
    trace_cause(t, (struct clause){WHY_MULTIPLE_ACTIVE, .rsc = r, .value = list_text(t->s, nodes)});
    if (r->failed) {
        trace_failure(t, r, NULL);
    } else {
        trace_found_copies(t, r);
    }
    t->root = WHY_MULTIPLE_ACTIVE;
}

/* A container is recovered for what it contains. */
bool trace_failure_inside(struct trace *t, const pe_rsc *r)
{
    for (uint32_t i = 0; i < r->fillers.n; i++) {
        if (r->fillers.v[i]->failed && trace_failure(t, r->fillers.v[i], NULL)) {
            return true;
        }
    }
    const pe_node *guest = guest_in(t->s, r);

    for (uint32_t i = 0; guest != NULL && i < guest->running.n; i++) {
        if (guest->running.v[i]->failed && trace_failure(t, guest->running.v[i], guest)) {
            return true;
        }
    }
    return false;
}

/* The scheduler fences a guest by counting its container as failed. */
static bool trace_fencing_for_ticket(struct trace *t, const pe_rsc *container)
{
    const pe_node *guest = guest_in(t->s, container);

    for (uint32_t i = 0; guest != NULL && i < guest->running.n; i++) {
        const struct pe_ticket_constraint *c = pe_deadman_constraint(guest->running.v[i]);

        if (c != NULL) {
            trace_say(t, "%s was to be fenced (constraint %s has loss-policy=fence)", guest->name, c->id);
            trace_cause(t, ticket_cause(t->s, guest->running.v[i], c->ticket));
            return true;
        }
    }
    return false;
}

static bool has_present_failure(const struct trace *t, const pe_rsc *r)
{
    for (uint32_t i = 0; i < t->s->n_failed; i++) {
        t->reader->work++;
        if (pe_rsc_by_id(t->s, t->s->failed[i].rsc_id) == r && !failure_is_recovered(&t->s->failed[i])) {
            return true;
        }
    }
    return false;
}

static void trace_recovery(struct trace *t, const pe_rsc *r, const pe_node *n)
{
    bool is_own = !r->is_container || has_present_failure(t, r);

    if (!is_own && trace_fencing_for_ticket(t, r)) {
        return;
    }
    if (!(is_own && trace_failure(t, r, n)) && !trace_failure_inside(t, r)) {
        trace_end(t, WHY_OPERATION_FAILED, "%s counted as failed", name_of(t->s, r));
    }
    if (r->assigned != n) {
        trace_not_placed(t, r, n);
    } else if (r->role == ROLE_PROMOTED && r->next != ROLE_PROMOTED) {
        trace_not_promoted(t, r, n);
    }
    t->root = ends_with(t, "threshold") ? t->root : WHY_OPERATION_FAILED;
    t->planned = false;
}

/* The history has only a digest of the parameters. The recorder adds the change, which names them. */
static void trace_definition(struct trace *t, const pe_rsc *r)
{
    bool has_rules = r->upset == UPSET_PARAMETERS && pe_params_have_rules(t->s, (pe_rsc *)r);

    trace_cause(t, (struct clause){WHY_DEFINITION, .rsc = r,
                                   .value = r->upset == UPSET_AGENT ? "agent" : "parameters",
                                   .detail = has_rules ? ", which depend on rules," : NULL});
    t->planned = t->planned || news_of_configuration(t->compared);
}

bool trace_own_cause(struct trace *t, const pe_rsc *r, const pe_node *n)
{
    const pe_action *stop = trace_required(r, TASK_STOP, n);

    if (n->unclean) {
        trace_node(t, n);
    } else if (r->upset == UPSET_MULTIPLE &&
               !r->orphan) { /* the instances of a deleted clone are one orphan */
        trace_multiple(t, r);
    } else if (r->upset == UPSET_MIGRATION || (stop != NULL && (stop->flags & AF_DANGLE) != 0)) {
        trace_cause(t, (struct clause){WHY_MIGRATION, .rsc = r});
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
