/* Probes: finding out what runs where nobody has looked yet. */
#include "pengine/actions/actions.h"

pe_action *pe_probe_action(pe_sched *s, pe_rsc *r, pe_node *n)
{
    pe_rsc *after = pe_top(r);
    uint32_t flags = LF_SEQ;
    pe_action *probe;

    probe = pe_act(s, r, TASK_MONITOR, n, false, "its state on the node is not known");
    probe->flags &= ~(uint32_t)AF_OPTIONAL;
    pe_order_unfence(s, r, n, probe, LF_SEQ);
    if (!pe_runs_on(r, n) || r->role == ROLE_STOPPED) {
        pe_expect_result(s, probe, OCF_NOT_RUNNING);
    } else if (r->role == ROLE_PROMOTED) {
        pe_expect_result(s, probe, OCF_RUNNING_PROMOTED);
    }
    if (!pe_is_clone(after)) {
        after = r;
    }
    if (!(probe->flags & AF_RUNNABLE) && after->running.n == 0) {
        flags |= LF_RUN_LEFT;
    }
    pe_order_full(s, NULL, r, NULL, probe, after, pe_key(s, after, TASK_START), NULL, flags);
    pe_order_full(s, NULL, r, NULL, probe, after, pe_key(s, after, TASK_RELOAD), NULL, LF_SEQ);
    return probe;
}

static void probe_resource(pe_sched *s, pe_rsc *r, pe_node *n);

/* NULL: it is not probed there. */
static pe_action *probe_primitive(pe_sched *s, pe_rsc *r, pe_node *n)
{
    return pe_may_probe(s, r, n) ? pe_probe_action(s, r, n) : NULL;
}

static void probe_clone(pe_sched *s, pe_rsc *r, pe_node *n)
{
    struct pe_entry *e = pe_entry_of(&r->allowed, n);
    pe_rsc *chosen = NULL;

    if (!r->clone->sorted_by_number) {
        pe_sort_by_number(r->children.v, r->children.n);
        r->clone->sorted_by_number = true;
    }
    if (r->exclusive && (e == NULL || e->discover != DISCOVER_EXCLUSIVE)) {
        pe_entry_remove(&r->allowed, n);
        return;
    }
    if (r->unique) {
        for (uint32_t i = 0; i < r->children.n; i++) {
            probe_resource(s, r->children.v[i], n);
        }
        return;
    }
    for (uint32_t i = 0; chosen == NULL && i < r->children.n; i++) {
        chosen = pe_known_anywhere(r->children.v[i], n) ? r->children.v[i] : NULL;
    }
    for (uint32_t i = 0; chosen == NULL && i < r->children.n; i++) {
        chosen = pe_where_is(r->children.v[i], WHERE_NEXT) == n ? r->children.v[i] : NULL;
    }
    if (chosen == NULL && r->children.n > 0) {
        chosen = r->children.v[0];
    }
    if (chosen != NULL) {
        probe_resource(s, chosen, n);
    }
}

/* Then the probes of its connection decide whether the container is restarted, so they cannot follow that. */
static bool works_unconnected(const struct pe_replica *p)
{
    return p->container->running.n > 0 && p->remote->running.n == 0 && p->node->running.n > 0;
}

static void probe_bundle(pe_sched *s, pe_rsc *r, pe_node *n)
{
    for (uint32_t i = 0; i < r->bundle->n; i++) {
        struct pe_replica *p = &r->bundle->replicas[i];

        if (p->ip != NULL) {
            probe_primitive(s, p->ip, n);
        }
        if (p->child != NULL && p->node == n) {
            probe_primitive(s, p->child, n);
        }
        if (probe_primitive(s, p->container, n) != NULL) {
            for (uint32_t k = 0; r->bundle->per_host == 1 && k < r->bundle->n; k++) {
                if (k != i) {
                    pe_order(s, p->container, TASK_MONITOR, r->bundle->replicas[k].container, TASK_START,
                             LF_SEQ | LF_SAME_NODE);
                }
            }
        }
        pe_action *probe = p->remote != NULL ? probe_primitive(s, p->remote, n) : NULL;

        if (probe != NULL && !works_unconnected(p)) {
            pe_order_full(s, NULL, p->container, pe_key(s, p->container, TASK_START), NULL, p->remote, NULL,
                          probe, LF_PROBE);
        }
    }
}

static void probe_resource(pe_sched *s, pe_rsc *r, pe_node *n)
{
    if (r->variant == PE_CLONE) {
        probe_clone(s, r, n);
    } else if (r->variant == PE_BUNDLE) {
        probe_bundle(s, r, n);
    } else if (r->children.n == 0) {
        probe_primitive(s, r, n);       /* upstream probes an empty group, too */
    } else {
        for (uint32_t i = 0; i < r->children.n; i++) {
            probe_resource(s, r->children.v[i], n);
        }
    }
}

static void probe_again(pe_sched *s, pe_node *n)
{
    char *key = pe_printf(s, "probe_again-%s", n->name);
    pe_action *a = pe_pseudo(s, key, "probe_again");

    a->node = n;
    a->flags &= ~(uint32_t)(AF_PSEUDO | AF_OPTIONAL);
    pe_table_set(s, &a->meta, "op_no_wait", "true");
}

static bool node_needs_probes(pe_sched *s, pe_node *n)
{
    const char *complete = pe_attr(n, "probe_complete");

    if (!n->online) {
        if (pe_is_remote(n) && n->conn != NULL) {
            pe_fence_if_unreachable(s, n);
        }
        return false;
    }
    if (n->unclean || !n->discovery_enabled) {
        return false;
    }
    if (complete != NULL && !bool_true(complete)) {
        probe_again(s, n);
        return false;
    }
    return true;
}

void pe_create_probes(pe_sched *s)
{
    for (uint32_t i = 0; s->startup_probes && i < s->nodes.n; i++) {
        pe_node *n = s->nodes.v[i];

        if (!node_needs_probes(s, n)) {
            continue;
        }
        for (uint32_t k = 0; k < s->resources.n; k++) {
            probe_resource(s, s->resources.v[k], n);
        }
    }
}
