/* Nodes that nobody has probed since the status was lost, and that cannot be probed now.
 *
 * When Pacemaker has restarted on all nodes, no claim says what such a node runs. Each rule here holds back
 * only what would have been probed there. */
#include "lib/common/config/claim.h"
#include "pengine/own/own.h"

/* ---- a pending member ---- */

/* A node that has joined, shut down or been fenced since the status was lost is expected to be up or down. */
static bool is_unmet_member(const pe_node *n)
{
    return n->type == PE_MEMBER && n->pending && pe_clean(n) && xml_get(n->state, "expected") == NULL;
}

/* The nodes on which r has been promoted since the status was lost, at present or earlier. */
static int count_known_promotions(pe_sched *s, const pe_rsc *r)
{
    g_autoptr(GHashTable) nodes = g_hash_table_new(g_str_hash, g_str_equal);

    xml_foreach(record, claims_of(s->cib), NULL) {
        bool is_promotion = xml_is(record, CLAIM_WAS_PROMOTED) || claim_is_for_promotion(record);

        if (is_promotion && claim_is_valid(record) &&
            same_text(pe_base_name(s, xml_get(record, "rsc")), pe_config_id(s, r))) {
            g_hash_table_add(nodes, (gpointer)xml_get(record, "node"));
        }
    }
    return (int)g_hash_table_size(nodes);
}

/* A probe of r or of its parts on that node. For a bundle, that of a container stands for its service. */
static pe_action *probe_on(pe_rsc *r, const pe_node *n)
{
    pe_action *probe = r->is_conn ? NULL : pe_newest(pe_actions_of(r, TASK_MONITOR), n);

    for (uint32_t i = 0; probe == NULL && i < r->children.n; i++) {
        probe = probe_on(r->children.v[i], n);
    }
    return probe;
}

/* Whether the pending nodes may hold the place that the promotion needs. They cannot if promoted-max
 * instances have been seen elsewhere, so a failover does not wait. */
static bool may_exceed_limit(pe_sched *s, const pe_rsc *r, int pending)
{
    const pe_rsc *clone = pe_top(r);
    int limit = clone->clone->promoted_max, planned = 0;

    for (uint32_t i = 0; i < clone->children.n; i++) {
        const pe_rsc *instance = pe_find_member(s, clone->children.v[i], pe_config_id(s, r));

        if (instance != NULL && instance->role == ROLE_PROMOTED && instance->next != ROLE_PROMOTED) {
            return false; /* it hands its place on */
        }
        planned += instance != NULL && instance->next == ROLE_PROMOTED;
    }
    return planned + pending * clone->clone->promoted_node_max > limit &&
           count_known_promotions(s, r) < limit;
}

static void promote_after_probes(pe_sched *s, pe_action *promotion, const struct pe_node_vec *unmet)
{
    struct pe_action_vec probes = {0};

    for (uint32_t i = 0; i < unmet->n; i++) {
        pe_action *probe = probe_on(pe_outer(promotion->rsc), unmet->v[i]);

        if (probe != NULL) {
            PE_PUSH(s, &probes, probe);
        }
    }
    if (probes.n == 0 || !may_exceed_limit(s, promotion->rsc, (int)probes.n)) {
        return;
    }
    for (uint32_t i = 0; i < probes.n; i++) {
        pe_link(s, probes.v[i], promotion, LF_SEQ | LF_RUN_LEFT);
    }
}

/* 1. Pacemaker crashes on all nodes, and does not return on the one where an instance is promoted.
 * 2. That node is pending, so it is neither probed nor fenced. A first start waits for it, as upstream.
 * 3. The other instances run already, so the first promotion needs that order too. */
void own_promote_after_pending_nodes(pe_sched *s)
{
    struct pe_node_vec unmet = {0};

    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (is_unmet_member(s->nodes.v[i])) {
            PE_PUSH(s, &unmet, s->nodes.v[i]);
        }
    }
    if (unmet.n == 0 || claims_of(s->cib) == NULL) {
        return;
    }
    for (uint32_t i = 0; i < s->actions.n; i++) {
        pe_action *a = s->actions.v[i];

        if (a->task == TASK_PROMOTE && a->rsc->variant == PE_PRIMITIVE && pe_is_clone(pe_top(a->rsc)) &&
            a->rsc->role != ROLE_PROMOTED && pe_waits_for_fencing(s, a->rsc)) {
            promote_after_probes(s, a, &unmet);
        }
    }
}

/* ---- a guest whose virtual machine is not to run ---- */

/* No connection is planned, and the guest has no history. If it is fenced, the starts wait for that. */
static bool is_unmet_guest(const pe_node *n)
{
    return pe_is_guest(n) && !n->online && !n->reset_needed && n->discovery_enabled &&
           xml_first(n->state, "lrm") == NULL;
}

/* The cluster has not booted the machine on that host, so services may have outlasted the status in it. */
static bool was_found(pe_sched *s, const pe_rsc *machine, const pe_node *host)
{
    const struct history_entry last = pe_latest_entry(pe_history_on(s, host->name, machine->id));

    return pe_runs_on(machine, host) && last.task != TASK_START;
}

/* What has been seen on another node is not in the guest, so its recovery does not wait. */
static bool is_first_activation(pe_sched *s, const pe_action *a)
{
    if (a->rsc == NULL || a->rsc->variant != PE_PRIMITIVE) {
        return false;
    }
    return (a->task == TASK_START && a->rsc->running.n == 0) ||
           (a->task == TASK_PROMOTE && count_known_promotions(s, a->rsc) == 0);
}

static void start_after_stop(pe_sched *s, const pe_node *guest, pe_action *stop)
{
    g_autoptr(GHashTable) earlier = g_hash_table_new(NULL, NULL); /* an order for these would close a cycle */

    own_add_with_inputs(s, earlier, stop);
    for (uint32_t i = 0; i < s->actions.n; i++) {
        pe_action *a = s->actions.v[i];

        if (pe_eligible(s, a) && is_first_activation(s, a) && pe_lacks_probe(a->rsc, guest) &&
            !g_hash_table_contains(earlier, a)) {
            pe_link(s, stop, a, LF_SEQ);
        }
    }
}

/* 1. Pacemaker restarts on all nodes, while a virtual machine runs although it is disabled or banned.
 * 2. Nobody connects to its guest, so nothing is probed there.
 * 3. Its services end only with the machine, so they start elsewhere after that stop. */
void own_start_after_unmet_guests(pe_sched *s)
{
    for (uint32_t i = 0; s->startup_probes && i < s->nodes.n; i++) {
        const pe_node *n = s->nodes.v[i];

        if (!is_unmet_guest(n)) {
            continue;
        }
        const struct pe_action_vec *stops = pe_actions_of(n->conn->container, TASK_STOP);

        for (uint32_t k = 0; k < stops->n; k++) {
            pe_action *stop = stops->v[k];

            if (!(stop->flags & AF_PSEUDO) && pe_eligible(s, stop) && was_found(s, stop->rsc, stop->node)) {
                start_after_stop(s, n, stop);
            }
        }
    }
}
