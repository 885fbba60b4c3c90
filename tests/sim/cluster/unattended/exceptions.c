/* The stalls that are known faults, each recognised by its cause. */
#include "lib/common/config/claim.h"
#include "lib/common/text.h"
#include "tests/sim/cluster/controld.h"
#include "tests/sim/cluster/idle.h"
#include "tests/sim/cluster/unattended/unattended.h"

#define TURN_US (60 * SIM_SECOND)
#define PENDING_TURN_US (3 * TURN_US)

static bool is_absent(const struct host *h, enum part part)
{
    return h->lasting >= DAEMON_CANNOT_START && h->broken_part == part;
}

/* A fencer needs its CIB manager. */
static bool lacks_fencer(struct host *h)
{
    return is_absent(h, FENCED) || is_absent(h, BASED);
}

static bool wants_fencing(const struct host *dc, const pe_sched *s)
{
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (s->nodes.v[i]->unclean) {
            return true;
        }
    }
    return g_hash_table_size(dc->controld->fence_calls) > 0;
}

static bool retries_failed_start(const pe_node *node)
{
    for (uint32_t i = 0; i < node->running.n; i++) {
        const pe_rsc *rsc = node->running.v[i];
        const xmlNode *histories = xml_first(xml_first(node->state, "lrm"), "lrm_resources");
        g_autofree char *id = g_strconcat(rsc->id, "_last_failure_0", NULL);
        const xmlNode *failure = xml_find(xml_find(histories, NULL, "id", rsc->id), NULL, "id", id);

        if (rsc->assigned == node && same_text(xml_get(failure, "operation"), "start")) {
            return true;
        }
    }
    return false;
}

static const struct known_fault *cause_on_node(struct host *h, struct host *dc, const pe_sched *s)
{
    const struct plan *p = &h->cluster->plan;
    const pe_node *node = pe_node_by_name(s, h->name);

    if (h == dc && lacks_fencer(h) && wants_fencing(dc, s)) {
        return KNOWN("dc-without-fencer");
    }
    if (node != NULL && is_absent(h, ATTRD) && retries_failed_start(node)) {
        return KNOWN("failures-uncounted");
    }
    /* node-pending-timeout applies only where in_ccm has a time */
    if (node != NULL && node->pending && h->lasting >= DAEMON_CANNOT_START &&
        same_text(xml_get(node->state, "in_ccm"), "true")) {
        return KNOWN("pending-node");
    }
    if (node != NULL && node->unclean && p->no_switch && lacks_fencer(h)) {
        return KNOWN("watchdog-target-without-fencer");
    }
    if (p->no_switch && h->lasting >= DAEMON_CANNOT_START && h->sbd.resets > 1 && h->failures_reported > 0 &&
        wants_fencing(dc, s)) {
        return KNOWN("watchdog-target-returns");
    }
    return NULL;
}

static bool is_fencing_of(const xmlNode *action, const char *node)
{
    return same_text(xml_get(action, "operation"), "stonith") && same_text(xml_get(action, "on_node"), node);
}

/* Fencings are not concurrent, and that of a cluster node waits for that of the remote node. */
static bool member_is_fenced_behind_remote(const struct world *c, const pe_sched *s)
{
    const xmlNode *options = xml_first(xml_first(xml_first(s->cib, "configuration"), "crm_config"), NULL);

    if (xml_get_true(xml_find(options, "nvpair", "name", "concurrent-fencing"), "value")) {
        return false;
    }
    xml_foreach(synapse, s->graph, "synapse") {
        const xmlNode *action = xml_first(xml_first(synapse, "action_set"), NULL);

        for (const struct host *h = c->host; h < c->host + c->n; h++) {
            xml_foreach(trigger, xml_first(synapse, "inputs"), "trigger") {
                if (is_fencing_of(action, h->name) && is_fencing_of(xml_first(trigger, NULL), REMOTE_NAME)) {
                    return true;
                }
            }
        }
    }
    return false;
}

/* A claim is stale if an agent has reported the service as stopped, and no start has been planned since. */
static bool has_rightful_claim(struct host *remote, const pe_sched *s)
{
    xml_foreach(claim, claims_of(s->cib), "claim") {
        const struct service *service = service_find(remote, text_or(xml_get(claim, "rsc"), ""));

        if (same_text(xml_get(claim, "node"), remote->name) &&
            (service == NULL || service->seen_stopped_at == 0)) {
            return true;
        }
    }
    return false;
}

static const struct known_fault *cause_on_remote(const struct host *dc, const pe_sched *s)
{
    const struct plan *p = &dc->cluster->plan;
    const pe_node *node = pe_node_by_name(s, REMOTE_NAME);

    if (node == NULL) {
        return NULL;
    }
    if (p->remote_unfenced && dc->idle.had_unclean_remote && xml_first(node->state, "lrm") == NULL &&
        has_rightful_claim(host_find(dc->cluster, REMOTE_NAME), s)) {
        return KNOWN("remote-lost-unprobed");
    }
    bool is_off = !host_find(dc->cluster, REMOTE_NAME)->power;

    if (is_off && p->reconnect_s > 0 && p->reconnect_s < OPERATION_S && node->conn->assigned != NULL) {
        return KNOWN("remote-retried");
    }
    return NULL;
}

bool awaits_unfenceable_remote(struct host *dc)
{
    if (dc == NULL || based_cib(dc) == NULL || !dc->cluster->plan.remote_unfenced) {
        return false;
    }
    XML_AUTO xmlNode *cib = xml_copy(based_cib(dc));
    pe_sched *s = idle_decide(dc, cib);
    const pe_node *node = pe_node_by_name(s, REMOTE_NAME);
    bool may_run_services = node != NULL && dc->idle.had_unclean_remote && node->in_use && !node->was_fenced;
    bool is_first_in_line = node != NULL && node->unclean && member_is_fenced_behind_remote(dc->cluster, s);

    pe_free(s);
    return may_run_services || is_first_in_line;
}

static const struct known_fault *cause_in_decision(struct host *dc)
{
    struct world *c = dc->cluster;
    XML_AUTO xmlNode *cib = xml_copy(based_cib(dc));
    pe_sched *s = idle_decide(dc, cib);
    const struct known_fault *cause = cause_on_remote(dc, s);

    for (unsigned i = 0; i < c->n && cause == NULL; i++) {
        cause = cause_on_node(&c->host[i], dc, s);
    }
    pe_free(s);
    return cause;
}

/* Each is fenced again and again, so that the DC always has one of them to fence or to wait for. A node whose
 * controller cannot start is fenced less often, because each time node-pending-timeout has to pass. */
static bool crashing_nodes_take_turns(const struct world *c)
{
    unsigned crashing = 0, pending = 0;

    for (const struct host *h = c->host; h < c->host + c->n; h++) {
        bool was_just_fenced = c->sim->now < h->lost_power_at + TURN_US;
        bool was_fenced_lately = c->sim->now < h->lost_power_at + PENDING_TURN_US;

        crashing += h->lasting == DAEMON_KEEPS_ENDING && h->fencings > 10 && was_just_fenced;
        pending += is_absent(h, CONTROLD) && h->lasting == DAEMON_CANNOT_START && h->fencings > 3 &&
                   was_fenced_lately;
    }
    return crashing > 0 && crashing + pending > 1;
}

const struct known_fault *stall_exception(struct world *c, struct host *dc, unsigned comebacks)
{
    for (struct host *h = c->host; h < c->host + c->n; h++) {
        if (h->lasting == NO_LASTING_FAULT && !h->power && h->told_fenced_at > h->powered_at) {
            return KNOWN("hears-of-own-fencing");
        }
        if (h->lasting == DAEMON_KEEPS_ENDING && h->fencings > 2 && comebacks > 2) {
            return KNOWN("moves-to-crashing-node");
        }
    }
    if (crashing_nodes_take_turns(c)) {
        return KNOWN("crashing-nodes-take-turns");
    }
    return dc != NULL && based_cib(dc) != NULL ? cause_in_decision(dc) : NULL;
}
