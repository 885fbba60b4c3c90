/* The transition graph: its synapses and their inputs, in their order (decisions §14.1). */
#include "pengine/graph/graph.h"

#include "lib/common/config/claim.h"
#include "pengine/graph/graph_xml.h"

static int by_id(const void *va, const void *vb, void *arg)
{
    const struct pe_link *a = va, *b = vb;

    (void)arg;
    return a->action->id < b->action->id ? -1 : a->action->id > b->action->id;
}

/* Inputs by id, one per action. */
static void sort_inputs(pe_sched *s, pe_action *a)
{
    struct pe_link **order;
    uint32_t n = a->before.n;

    a->sorted = true;
    if (n == 0) {
        return;
    }
    order = g_new(struct pe_link *, n);
    for (uint32_t i = 0; i < n; i++) {
        order[i] = &a->before.v[n - 1 - i];
    }
    pe_sort((void **)order, n, by_id, NULL);
    a->inputs = pe_alloc(s, n * sizeof(*a->inputs));
    for (uint32_t i = 0; i < n; i++) {
        struct pe_link *last = a->n_inputs > 0 ? &a->inputs[a->n_inputs - 1] : NULL;

        if (last != NULL && last->action == order[i]->action) {
            last->flags |= order[i]->flags;
        } else {
            a->inputs[a->n_inputs++] = *order[i];
        }
    }
    g_free(order);
}

/* A claim that is left without its action causes a probe, which must not come where none is wanted. */
static bool is_claimed_late(const pe_sched *s, const pe_action *a)
{
    if ((a->task != TASK_START && a->task != TASK_PROMOTE) || (a->flags & AF_PSEUDO)) {
        return false;
    }
    return !(s->startup_probes && pe_is_discovered(a->rsc, a->node)) && claims_of(s->cib) != NULL;
}

/* 1. A slow notification or reload runs on a node, and the DC is lost. No history shows either of them.
 * 2. The next DC probes that node for a claim. The executor queues the probe behind that operation.
 * 3. If the DC took the probe for failed after the usual time, it would stop a healthy service. */
static uint32_t unseen_operation_ms(pe_sched *s, pe_rsc *r)
{
    uint32_t notify_ms = r->notify ? pe_timeout_ms(s, r, "notify") : 0;
    uint32_t reload_ms = same_word(r->class, "ocf") ? pe_timeout_ms(s, r, "reload-agent") : 0;

    return MAX(notify_ms, reload_ms);
}

static void add_action(pe_sched *s, pe_action *a, int *synapses)
{
    xmlNode *synapse, *set, *inputs;
    int priority;

    if (!a->sorted) {
        sort_inputs(s, a);
    }
    if ((a->flags & AF_IN_GRAPH) || !pe_eligible(s, a)) {
        return;
    }
    a->flags |= AF_IN_GRAPH;
    synapse = xml_add(s->graph, "synapse");
    xml_set_int(synapse, "id", (*synapses)++);
    priority = a->rsc != NULL && a->rsc->priority > a->priority ? a->rsc->priority : a->priority;
    if (priority > 0) {
        xml_set_int(synapse, "priority", priority);
    }
    if (is_claimed_late(s, a)) {
        xml_set(synapse, CLAIM_WHEN_READY, "true");
    }
    if (a->answers_claim && unseen_operation_ms(s, a->rsc) > 0) {
        xml_set_int(synapse, CLAIM_PROBE_QUEUED, unseen_operation_ms(s, a->rsc));
    }
    if (a->task == TASK_STONITH && a->node != NULL && a->node->fenced_for_claims) {
        xml_set(synapse, CLAIM_ONLY_FENCING, "true");
    }
    set = xml_add(synapse, "action_set");
    pe_action_xml(s, set, a, true);
    inputs = a->triggers = xml_add(synapse, "inputs");
    for (uint32_t i = 0; i < a->n_inputs; i++) {
        if (pe_input_accepted(s, a, &a->inputs[i])) {
            a->inputs[i].accepted = true;
            pe_action_xml(s, xml_add(inputs, "trigger"), a->inputs[i].action, false);
        }
    }
}

/* A node that is to leave, with a stop that cannot run: it would have to wait forever. */
static void report_blocked_shutdown(pe_sched *s, const pe_action *a)
{
    if (a->rsc == NULL || a->node == NULL || a->task != TASK_STOP || !a->node->shutdown || a->rsc->maint ||
        (a->flags & (AF_OPTIONAL | AF_RUNNABLE)) || (!s->quorum && s->no_quorum_policy != QUORUM_IGNORE)) {
        return;
    }
    pe_message(s, PE_CRIT, "pcmk__create_graph", "Cannot %s %s because of %s:%s%s (%s)",
               a->node->unclean ? "fence" : "shut down", a->node->name, a->rsc->id,
               a->rsc->managed ? " blocked" : " unmanaged", a->rsc->failed ? " failed" : "", a->key);
}

static void add_actions(pe_sched *s, struct pe_action_vec *v, int *synapses)
{
    for (uint32_t i = v->n; i > 0; i--) {
        add_action(s, v->v[i - 1], synapses);
    }
}

static void add_resource(pe_sched *s, pe_rsc *r, int *synapses);

static void add_bundle(pe_sched *s, pe_rsc *r, int *synapses)
{
    if (r->bundle->child != NULL) {
        add_resource(s, r->bundle->child, synapses);
    }
    for (uint32_t i = 0; i < r->bundle->n; i++) {
        struct pe_replica *p = &r->bundle->replicas[i];

        if (p->ip != NULL) {
            add_resource(s, p->ip, synapses);
        }
        add_resource(s, p->container, synapses);
        if (p->remote != NULL) {
            add_resource(s, p->remote, synapses);
        }
    }
}

static void add_clone(pe_sched *s, pe_rsc *r)
{
    for (uint32_t i = r->actions.n; i > 0; i--) {
        pe_variant_flags(s, r->actions.v[i - 1], NULL);
    }
    pe_notifications(s, r, r->clone->notify_start);
    pe_notifications(s, r, r->clone->notify_stop);
    pe_notifications(s, r, r->clone->notify_promote);
    pe_notifications(s, r, r->clone->notify_demote);
}

static void add_resource(pe_sched *s, pe_rsc *r, int *synapses)
{
    if (r->variant == PE_BUNDLE) {
        add_bundle(s, r, synapses);
        return;
    }
    if (r->variant == PE_CLONE) {
        add_clone(s, r);
        for (uint32_t i = 0; i < r->children.n; i++) {
            add_resource(s, r->children.v[i], synapses);
        }
        add_actions(s, &r->actions, synapses);
        return;
    }
    add_actions(s, &r->actions, synapses);
    for (uint32_t i = 0; i < r->children.n; i++) {
        add_resource(s, r->children.v[i], synapses);
    }
}

static void add_maintenance_action(pe_sched *s)
{
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        const pe_node *n = s->nodes.v[i];

        if (n->type == PE_REMOTE && n->maintenance != (n->remote_maintenance != 0)) {
            pe_pseudo(s, "maintenance_nodes", "maintenance_nodes")->flags |= AF_PRINT;
            return;
        }
    }
}

static void start_graph(pe_sched *s)
{
    const char *limit = pe_option(s, "migration-limit");

    s->graph = xml_new("transition_graph");
    xml_set(s->graph, "cluster-delay", pe_option(s, "cluster-delay"));
    xml_set(s->graph, "stonith-timeout", pe_option(s, "fencing-timeout"));
    xml_set(s->graph, "failed-stop-offset", "INFINITY");
    xml_set(s->graph, "failed-start-offset", s->start_failure_fatal ? "INFINITY" : "1");
    xml_set(s->graph, "batch-limit", pe_option(s, "batch-limit"));
    xml_set_int(s->graph, "transition_id", s->transition_id);
    if (int_parse(limit, -1) > 0) {
        xml_set(s->graph, "migration-limit", limit);
    }
    if (s->recheck_by > 0) {
        xml_set_int(s->graph, "recheck-by", s->recheck_by);
    }
}

void pe_make_graph(pe_sched *s)
{
    int synapses = 0;

    start_graph(s);
    for (uint32_t i = 0; i < s->resources.n; i++) {
        add_resource(s, s->resources.v[i], &synapses);
    }
    add_maintenance_action(s);
    for (uint32_t i = s->actions.n; i > 0; i--) {
        report_blocked_shutdown(s, s->actions.v[i - 1]);
        add_action(s, s->actions.v[i - 1], &synapses);
    }
}
