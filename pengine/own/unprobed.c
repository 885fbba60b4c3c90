/* Nodes and resources that seem to be down only because history is missing.
 *
 * A refresh, a cleanup or a new controller erases what a host knew of a connection or a container, while the
 * node behind it goes on running resources. So the cluster looks before it recovers anything. */
#include "lib/common/config/claim.h"
#include "pengine/own/own.h"

/* ---- a recovery that a probe may make needless ---- */

/* The container or connection whose absence is why n is to be fenced, or NULL. */
static pe_rsc *missing_part(const pe_node *n)
{
    pe_rsc *connection = n->conn;

    if (connection == NULL || connection->failed || !n->reset_needed) {
        return NULL;
    }
    if (!pe_is_guest(n) && !n->unclean) {
        return NULL; /* its fencing is revoked */
    }
    if (pe_is_guest(n) && connection->container->running.n == 0) {
        return connection->container;
    }
    return connection->running.n == 0 ? connection : NULL;
}

static bool has_claim(const pe_sched *s, const pe_node *n)
{
    xml_foreach(claim, claims_of(s->cib), "claim") {
        if (claim_counts(claim) && same_text(xml_get(claim, "node"), n->name)) {
            return true;
        }
    }
    return false;
}

/* Such an action closes no circle, whatever waits for it. */
static bool begins_at_once(pe_sched *s, const pe_action *a)
{
    for (uint32_t i = 0; i < a->before.n; i++) {
        uint32_t flags = a->before.v[i].action->flags;

        if (!(flags & AF_OPTIONAL) || (flags & AF_PRINT)) {
            return false;
        }
    }
    return pe_eligible(s, a);
}

static pe_action *planned_fencing(const pe_sched *s, const pe_node *n)
{
    for (uint32_t i = 0; i < s->actions.n; i++) {
        pe_action *a = s->actions.v[i];

        if (a->task == TASK_STONITH && a->node == n && !(a->flags & AF_OPTIONAL) &&
            !same_text(pe_table_get(&a->meta, "stonith_action"), "on")) {
            return a;
        }
    }
    return NULL;
}

/* Adds the probes of r that can begin at once. */
static void add_probes(pe_sched *s, pe_rsc *r, struct pe_action_vec *probes)
{
    const struct pe_action_vec *monitors = pe_actions_of(r, TASK_MONITOR);

    for (uint32_t i = 0; i < monitors->n; i++) {
        if (begins_at_once(s, monitors->v[i])) {
            PE_PUSH(s, probes, monitors->v[i]);
        }
    }
}

/* Orders the fencing of n after the probes of r, and collects these. */
static void probe_before_fencing(pe_sched *s, pe_rsc *r, pe_node *n, struct pe_action_vec *probes)
{
    pe_action *fencing = planned_fencing(s, n);
    uint32_t first = probes->n;

    add_probes(s, r, probes);
    for (uint32_t i = first; i < probes->n; i++) {
        pe_link(s, probes->v[i], fencing, LF_SEQ);
    }
}

/* Notifications are pseudo actions at this stage. The one after an action must not wait: the probe's answer
 * aborts the transition, and no later one would send it. A connection's stop waits for its container's
 * probes. */
static bool disturbs_a_service(pe_sched *s, const pe_action *a)
{
    if (a->rsc == NULL || a->rsc->is_conn || !pe_eligible(s, a)) {
        return false;
    }
    if (a->flags & AF_PSEUDO) {
        return a->task == TASK_NOTIFY && same_text(pe_table_get(&a->meta, "notify_type"), "pre");
    }
    return a->task == TASK_STOP || a->task == TASK_DEMOTE || a->task == TASK_MIGRATE_TO;
}

/* A probe that finds what is missing aborts the transition. One pseudo action between the probes and what
 * waits for them keeps the links few. */
static void await_probes(pe_sched *s, const struct pe_action_vec *probes, const char *name,
                         const struct pe_action_vec *waiting)
{
    if (probes->n == 0 || waiting->n == 0) {
        return;
    }
    pe_action *probed = pe_pseudo(s, name, name);

    probed->flags &= ~(uint32_t)AF_OPTIONAL;
    for (uint32_t i = 0; i < waiting->n; i++) {
        pe_link(s, probed, waiting->v[i], LF_SEQ);
    }
    for (uint32_t i = 0; i < probes->n; i++) {
        pe_link(s, probes->v[i], probed, LF_SEQ);
    }
}

/* The actions that may be needless if those resources run after all. except: a set of actions, or NULL. */
static struct pe_action_vec disturbances(pe_sched *s, const struct pe_rsc_vec *doubted, GHashTable *except)
{
    g_autoptr(GHashTable) related = own_related_to(s, doubted);
    struct pe_action_vec found = {0};

    for (uint32_t i = 0; i < s->actions.n; i++) {
        pe_action *a = s->actions.v[i];
        bool is_excepted = except != NULL && g_hash_table_contains(except, a);

        if (disturbs_a_service(s, a) && g_hash_table_contains(related, pe_outer(a->rsc)) && !is_excepted) {
            PE_PUSH(s, &found, a);
        }
    }
    return found;
}

static void add_resources_of(pe_sched *s, const pe_node *n, struct pe_rsc_vec *resources)
{
    for (uint32_t i = 0; i < n->running.n; i++) {
        PE_PUSH(s, resources, n->running.v[i]);
    }
    for (uint32_t i = 0; i < s->doubts.n; i++) {
        if (s->doubts.v[i].node == n) {
            PE_PUSH(s, resources, s->doubts.v[i].rsc);
        }
    }
}

/* 1. A cleanup erases the history of a guest's machine, and that of a bundle's container in the guest.
 * 2. The container cannot be probed yet, and seems stopped, so the fencing of its node waits for nothing.
 * 3. That would release the claims of services that still run in the container. */
static void add_fencings_of_nested_guests(pe_sched *s, struct pe_action_vec *waiting)
{
    for (uint32_t i = 0; i < s->doubts.n; i++) {
        const struct pe_doubt *doubt = &s->doubts.v[i];

        for (uint32_t k = 0; missing_part(doubt->node) != NULL && k < doubt->rsc->fillers.n; k++) {
            const pe_node *inner = pe_node_by_name(s, doubt->rsc->fillers.v[k]->id);
            pe_action *fencing = inner != NULL ? planned_fencing(s, inner) : NULL;

            if (fencing != NULL) {
                PE_PUSH(s, waiting, fencing);
            }
        }
    }
}

/* A node without a claim runs nothing that is worth the wait. */
void own_probe_missing_nodes_first(pe_sched *s)
{
    struct pe_action_vec probes = {0};
    struct pe_rsc_vec doubted = {0};

    for (uint32_t i = 0; i < s->nodes.n; i++) {
        pe_rsc *missing = missing_part(s->nodes.v[i]);

        if (missing != NULL && has_claim(s, s->nodes.v[i])) {
            probe_before_fencing(s, missing, s->nodes.v[i], &probes);
            PE_PUSH(s, &doubted, missing);
            add_resources_of(s, s->nodes.v[i], &doubted);
        }
    }
    if (probes.n > 0) {
        struct pe_action_vec waiting = disturbances(s, &doubted, NULL);

        add_fencings_of_nested_guests(s, &waiting);
        await_probes(s, &probes, "remote_nodes_probed", &waiting);
    }
}

/* ---- a resource that probably runs, although the history does not show it ---- */

/* The stops for a lost node or a lost quorum are due whatever a probe finds. */
static bool is_whole(const pe_sched *s)
{
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (s->nodes.v[i]->unclean) {
            return false;
        }
    }
    return s->quorum;
}

/* The plan starts or promotes that resource again, and restarts what is ordered after it. If a refresh has
 * also erased the history of the connection to its node, the probes of that connection answer first. */
void own_probe_claimed_resources_first(pe_sched *s)
{
    struct pe_action_vec probes = {0};
    struct pe_rsc_vec doubted = {0};

    if (!is_whole(s)) {
        return;
    }
    for (uint32_t i = 0; i < s->doubts.n; i++) {
        pe_action *answer = s->doubts.v[i].answer;
        pe_rsc *connection = s->doubts.v[i].node->conn;
        uint32_t before = probes.n;

        if (answer == NULL || answer->task != TASK_MONITOR) {
            continue;
        }
        if (begins_at_once(s, answer)) {
            PE_PUSH(s, &probes, answer);
        } else if (connection != NULL && connection->running.n == 0) {
            add_probes(s, connection, &probes);
        }
        if (probes.n > before) {
            PE_PUSH(s, &doubted, s->doubts.v[i].rsc);
        }
    }
    if (probes.n > 0) {
        g_autoptr(GHashTable) recovery = own_recovery_steps(s);
        const struct pe_action_vec waiting = disturbances(s, &doubted, recovery);

        await_probes(s, &probes, "claims_probed", &waiting);
    }
}

/* ---- a node that leaves before it is probed ---- */

/* A node that has shut down counts as running nothing, so it stays until its probes have answered. One that
 * finds a resource aborts the transition, and the next one stops that resource first. */
static void probe_before_shutdown(pe_sched *s, pe_node *n)
{
    for (uint32_t i = 0; i < s->actions.n; i++) {
        pe_action *a = s->actions.v[i];

        if (is_probe(a->task, a->interval) && a->node == n && begins_at_once(s, a)) {
            pe_link(s, a, pe_shutdown_action(s, n), LF_SEQ);
        }
    }
}

void own_probe_before_shutdowns(pe_sched *s)
{
    if (claims_of(s->cib) == NULL) {
        return;
    }
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        pe_node *n = s->nodes.v[i];

        if (n->type == PE_MEMBER && pe_clean(n) && n->shutdown) {
            probe_before_shutdown(s, n);
        }
    }
}

/* ---- a promoted instance that nobody remembers ---- */

/* Nobody has been connected to the node since the cluster started, and the cluster has not booted it. */
static bool is_unmet(pe_sched *s, const pe_node *n)
{
    if (n->conn == NULL || n->state != NULL) {
        return false;
    }
    const pe_rsc *machine = n->conn->container;

    if (machine == NULL) {
        return true;
    }
    const pe_node *host = pe_current(machine, NULL, NULL);

    return host != NULL && pe_latest_entry(pe_history_on(s, host->name, machine->id)).task == TASK_MONITOR;
}

/* The probe itself, or the first start of the connection to its node. That start aborts the transition if it
 * succeeds, and gets the node fenced if it fails. NULL: there is nothing to wait for. */
static pe_action *first_step_of(pe_sched *s, pe_action *probe)
{
    if (begins_at_once(s, probe)) {
        return probe;
    }
    if (!pe_waits_for_fencing(s, probe->rsc) || !pe_eligible(s, probe) || !is_unmet(s, probe->node)) {
        return NULL;
    }
    pe_action *start = pe_find_first(probe->node->conn, TASK_START, NULL);

    return start != NULL && begins_at_once(s, start) ? start : NULL;
}

/* 1. All nodes restart Pacemaker in maintenance, which loses the claims.
 * 2. The promoted instance is on a node that is probed late.
 * 3. Nothing is to start there, so the order of probes before starts does not hold the promotion back.
 * It gets an order of its own, but only after an action that can begin at once. */
static void probe_before_promotion(pe_sched *s, pe_rsc *r, pe_action *promotion)
{
    const struct pe_action_vec *monitors = pe_actions_of(r, TASK_MONITOR);

    for (uint32_t i = 0; i < monitors->n; i++) {
        pe_action *step = first_step_of(s, monitors->v[i]);

        if (step != NULL && !pe_known_on(r, monitors->v[i]->node)) {
            pe_link(s, step, promotion, LF_SEQ);
        }
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        probe_before_promotion(s, r->children.v[i], promotion);
    }
}

void own_probe_before_promotions(pe_sched *s)
{
    if (claims_of(s->cib) == NULL) {
        return;
    }
    for (uint32_t i = 0; i < s->actions.n; i++) {
        pe_action *a = s->actions.v[i];

        if (a->task == TASK_PROMOTE && !(a->flags & AF_PSEUDO) && pe_eligible(s, a)) {
            probe_before_promotion(s, pe_top(a->rsc), a);
        }
    }
}
