/* When the DC has been idle for 10 s, a new decision has nothing to run. Otherwise that work would wait for
 * cluster-recheck-interval, or for ever. */
#include "tests/sim/cluster/idle.h"

#include "lib/common/config/claim.h"
#include "lib/common/config/node_state.h"
#include "lib/common/results.h"
#include "lib/common/text.h"
#include "pacemaker/crmd/transition/transition_private.h"
#include "tests/sim/cluster/controld.h"
#include "tests/sim/cluster/excuses.h"

#define IDLE_S 10U
#define FENCING_ATTEMPTS 10U /* the default of stonith-max-attempts, which no run changes */

/* ---- what a graph would run ---- */

static const xmlNode *action_of(const xmlNode *synapse)
{
    return xml_first(xml_first(synapse, "action_set"), NULL);
}

static bool is_ready(const xmlNode *synapse, GHashTable *done)
{
    xml_foreach(trigger, xml_first(synapse, "inputs"), "trigger") {
        if (!g_hash_table_contains(done, xml_id(xml_first(trigger, NULL)))) {
            return false;
        }
    }
    return true;
}

/* The first action that waits for nothing but pseudo-actions, or NULL. */
static const xmlNode *first_work(const pe_sched *s)
{
    g_autoptr(GHashTable) done = g_hash_table_new(g_str_hash, g_str_equal);
    guint before;

    do {
        before = g_hash_table_size(done);
        xml_foreach(synapse, s->graph, "synapse") {
            const xmlNode *action = action_of(synapse);

            if (!is_ready(synapse, done)) {
                continue;
            }
            if (!xml_is(action, "pseudo_event")) {
                return action;
            }
            g_hash_table_add(done, (gpointer)xml_id(action));
        }
    } while (g_hash_table_size(done) > before);
    return NULL;
}

static const char *complaint_about(const xmlNode *action)
{
    static char complaint[200];

    if (action == NULL) {
        return NULL;
    }
    snprintf(complaint, sizeof complaint, "the DC is idle, but %s could run on %s",
             xml_get(action, "operation_key"), xml_get(action, "on_node"));
    return complaint;
}

/* ---- what the DC did last ---- */

static void add_places(struct placement *p, const struct pe_rsc_vec *resources)
{
    for (uint32_t i = 0; i < resources->n; i++) {
        const pe_rsc *rsc = resources->v[i];

        add_places(p, &rsc->children);
        if (rsc->children.n == 0 && rsc->assigned != NULL) {
            bool is_promoted = rsc->next == ROLE_PROMOTED;
            unsigned hash = g_str_hash(xml_id(rsc->xml)) + is_promoted;

            p->places += hash * g_str_hash(rsc->assigned->name);
            p->active++;
            p->promoted += is_promoted;
        }
    }
}

static struct placement placement_of(const pe_sched *s)
{
    struct placement p = {.basis = (unsigned)xml_int_or(s->cib, "epoch", 0)};

    for (uint32_t i = 0; i < s->nodes.n; i++) {
        const pe_node *node = s->nodes.v[i];

        if (node->online && !node->unclean && !node->shutdown) {
            p.basis += g_str_hash(node->name);
        }
    }
    add_places(&p, &s->resources);
    return p;
}

/* Its resources count as active until the failed connection has been stopped, even if it is not unclean. */
static bool is_lost_unfenced(const pe_sched *s, const pe_node *remote)
{
    if (s->stonith_enabled || remote->conn == NULL || !remote->conn->failed) {
        return false;
    }
    bool stays_down = remote->conn->assigned == NULL || !s->quorum;

    return stays_down && remote->running.n > 0;
}

void idle_see_decision(struct host *dc, const pe_sched *s)
{
    const struct world *c = dc->cluster;

    dc->idle = (struct idle){
        .decided_at = host_wall(dc),
        .placement = placement_of(s),
        .had_work = first_work(s) != NULL,
    };
    for (unsigned i = 0; i < c->remotes; i++) {
        const pe_node *node = pe_node_by_name(s, c->host[c->n + i].name);

        dc->idle.remote_leaves[i] = node != NULL && node->shutdown;
        dc->idle.had_unclean_remote |= node != NULL && (node->unclean || is_lost_unfenced(s, node));
    }
}

/* ---- the exceptions ---- */

static bool is_probe_action(const xmlNode *action)
{
    return g_str_has_suffix(text_or(xml_get(action, "operation_key"), ""), "_monitor_0");
}

static struct te_graph *last_graph(struct host *dc)
{
    return controld_core(dc)->te->graph;
}

/* Without a device, an unseen remote node counts as unused, and the DC decides again. */
static bool is_fencing_given_up(struct te_action *action, const void *host)
{
    const struct host *dc = host;

    if (!action->failed || action->task != TASK_STONITH) {
        return false;
    }
    const struct host *target = host_find(dc->cluster, te_node(action));

    return dc->controld->fencings_failed[target->index] >= FENCING_ATTEMPTS ||
           (dc->idle.lacked_fence_device && te_meta(action, "CRM_meta_unseen") == NULL);
}

/* The entry of the cancelled monitor was the only one that showed the resource's role. */
static bool probes_after_cancellation(const xmlNode *graph, const xmlNode *work)
{
    if (!is_probe_action(work)) {
        return false;
    }
    xml_foreach(synapse, graph, "synapse") {
        const xmlNode *action = action_of(synapse);

        if (same_text(xml_get(action, "operation"), "cancel") &&
            same_text(xml_get(action, "on_node"), xml_get(work, "on_node")) &&
            same_text(xml_id(xml_first(action, "primitive")), xml_id(xml_first(work, "primitive")))) {
            return true;
        }
    }
    return false;
}

/* After an orderly stop of a remote node's daemon, the DC waits until the former host finds it listening. */
static bool awaits_remote_reboot(const struct host *dc)
{
    const struct world *c = dc->cluster;

    for (unsigned i = 0; i < c->remotes; i++) {
        const struct host *remote = &c->host[c->n + i];
        bool is_away = !remote->daemon[EXECD].serving || remote->leaving;

        for (unsigned host = 0; host < c->n; host++) {
            is_away |= remote->line[host].cut;
        }
        if (dc->idle.remote_leaves[i] && is_away) {
            return true;
        }
    }
    return false;
}

/* A remote node is out of reach too while its connection is on an unclean node. */
static bool is_lost(const pe_node *n)
{
    bool is_connected = n->conn != nullptr && n->conn->running.n > 0;

    return n->unclean || (is_connected && n->conn->running.v[0]->unclean);
}

/* Each decision probes the target of a migration whose source is lost, but no result counts before that is
 * fenced. Without quorum the probe brings nothing forward. */
static bool probes_in_vain(const struct host *dc, const pe_sched *s, const xmlNode *work)
{
    for (uint32_t i = 0; i < s->doubts.n; i++) {
        const xmlNode *claim = s->doubts.v[i].claim;
        const pe_node *source = pe_node_by_name(s, xml_get(claim, "from"));
        g_autofree char *probe = g_strdup_printf("%s_monitor_0", xml_get(claim, "rsc"));

        if (source != NULL && is_lost(source) && same_text(xml_get(work, "operation_key"), probe)) {
            return !host_quorate(dc);
        }
    }
    return false;
}

/* The last graph had the stop of a numbered instance, which still runs. The node also knows the resource by
 * its plain name, and that one got the stop. The work is for that resource on that node. */
static bool stops_former_instance(const xmlNode *graph, struct host *target, const xmlNode *work)
{
    const char *plain = xml_id(xml_first(work, "primitive"));

    if (target == NULL || plain == NULL || service_find(target, plain) == NULL) {
        return false;
    }
    xml_foreach(synapse, graph, "synapse") {
        const xmlNode *action = action_of(synapse), *rsc = xml_first(action, "primitive");
        const char *instance = xml_get(rsc, "long-id");

        if (same_text(xml_get(action, "operation"), "stop") && same_text(xml_id(rsc), plain) &&
            same_text(xml_get(action, "on_node"), target->name) && instance != NULL &&
            service_active(service_find(target, instance))) {
            return true;
        }
    }
    return false;
}

/* The work is for a resource whose live migration lacks only the stop on its source. */
static bool has_just_migrated(const pe_sched *s, const xmlNode *work)
{
    const char *id = xml_id(xml_first(work, "primitive"));
    const pe_rsc *rsc = id != nullptr ? pe_rsc_by_id(s, id) : nullptr;

    return rsc != nullptr && rsc->dangling.n > 0;
}

/* The last graph has ended with actions that waited for a group, one of whose members is unmanaged. */
static bool was_blocked_by_unmanaged_member(struct host *dc, const pe_sched *s, const xmlNode *work)
{
    const struct te_graph *graph = last_graph(dc);
    const char *task = xml_get(work, "operation");
    bool was_stuck = graph->incomplete > 0 && graph->abort_priority == 0;

    for (uint32_t i = 0; was_stuck && i < s->resources.n; i++) {
        const pe_rsc *group = s->resources.v[i];

        for (uint32_t k = 0; group->variant == PE_GROUP && k < group->children.n; k++) {
            const pe_rsc *member = group->children.v[k];

            if (!member->managed && !member->blocked && member->running.n > 0) {
                return same_text(task, "stop") || same_text(task, "start") || has_just_migrated(s, work);
            }
        }
    }
    return false;
}

/* The work starts an instance of a clone, and another instance of it runs on a pending node. */
static bool starts_beside_pending_instance(const pe_sched *s, const xmlNode *work)
{
    const char *instance = xml_get(xml_first(work, "primitive"), "long-id");
    pe_rsc *rsc = instance != nullptr ? pe_rsc_by_id(s, instance) : nullptr;

    if (rsc == nullptr || !same_text(xml_get(work, "operation"), "start") || !pe_is_clone(pe_top(rsc))) {
        return false;
    }
    for (uint32_t i = 0; i < pe_top(rsc)->running.n; i++) {
        if (pe_top(rsc)->running.v[i]->pending) {
            return true;
        }
    }
    return false;
}

/* The work clears the fail count of a remote node, and the attribute manager lacks one that the CIB has. */
static bool clears_unknown_count(struct host *dc, const pe_sched *s, const xmlNode *work)
{
    const struct host *remote = host_find(dc->cluster, xml_get(work, "on_node"));

    if (!same_text(xml_get(work, "operation"), "clear_failcount") || remote == nullptr ||
        !host_is_remote(remote)) {
        return false;
    }
    const xmlNode *state = xml_find(xml_first(s->cib, "status"), "node_state", "id", remote->name);

    xml_foreach(pair, xml_first(xml_first(state, "transient_attributes"), "instance_attributes"), "nvpair") {
        const char *name = xml_get(pair, "name");
        char value[16];

        if (g_str_has_prefix(name, "fail-count-") &&
            *attribute_of(dc, name, remote->name, value, sizeof value) == '\0') {
            return true;
        }
    }
    return false;
}

static const struct known_fault *exception_for(struct host *dc, const pe_sched *s)
{
    const xmlNode *work = first_work(s);
    struct host *target = host_find(dc->cluster, xml_get(work, "on_node"));

    if (dc->idle.had_unclean_remote && !s->stonith_enabled) {
        return KNOWN("remote-lost-without-fencing");
    }
    if (same_text(xml_get(work, "operation"), "clear_failcount") && target != NULL &&
        target->daemon[CONTROLD].paused_until != 0) {
        return KNOWN("clearing-unread");
    }
    if (probes_in_vain(dc, s, work)) {
        return KNOWN("open-migration");
    }
    if (was_blocked_by_unmanaged_member(dc, s, work)) {
        return KNOWN("unmanaged-member-blocks");
    }
    if (probes_after_cancellation(last_graph(dc)->xml, work)) {
        return KNOWN("probe-after-cancellation");
    }
    if (stops_former_instance(last_graph(dc)->xml, target, work)) {
        return KNOWN("former-instance-takes-stop");
    }
    if (starts_beside_pending_instance(s, work)) {
        return KNOWN("pending-instance-takes-node");
    }
    return NULL;
}

/* ---- work that may wait ---- */

/* The last graph has ended with actions that waited for a group, whose member had failed to stop. */
static bool was_blocked_by_failed_stop(struct host *dc, const pe_sched *s, const xmlNode *work)
{
    const struct te_graph *graph = last_graph(dc);
    bool was_stuck = graph->incomplete > 0 && graph->abort_priority == 0;
    xpath_result_t *failed_stops = xpath_eval(
        s->cib, "//lrm_resource[@id=//group/primitive/@id]/lrm_rsc_op[@operation='stop'][@rc-code!=0]", NULL);
    bool has_failed_stop = xpath_count(failed_stops) > 0;

    xpath_free(failed_stops);
    return !s->stonith_enabled && was_stuck && has_failed_stop &&
           same_text(xml_get(work, "operation"), "stop");
}

/* The scheduler's choice depends on where resources run, so it can dislike the result of its own graph. */
static bool only_rebalances(const struct host *dc, const pe_sched *s)
{
    const struct placement last = dc->idle.placement, next = placement_of(s);

    return dc->idle.had_work && next.basis == last.basis && next.places != last.places &&
           next.active == last.active && next.promoted == last.promoted;
}

/* The node has got that order, and its controller waits for a pending operation. */
static bool repeats_shutdown(struct host *dc, const xmlNode *work)
{
    struct host *target = host_find(dc->cluster, xml_get(work, "on_node"));

    return same_text(xml_get(work, "operation"), "do_shutdown") && target != NULL &&
           controld_core(target) != NULL && same_text(crmd_state_name(controld_core(target)), "S_STOPPING");
}

/* A failed stop without fencing blocks what the resource needs, and a resource without stickiness may move at
 * any decision. Neither is owed one. */
static bool may_wait(struct host *dc, const pe_sched *s)
{
    return was_blocked_by_failed_stop(dc, s, first_work(s)) || only_rebalances(dc, s) ||
           repeats_shutdown(dc, first_work(s));
}

/* ---- the checks ---- */

/* While a daemon is paused, the DC may not have heard of a change yet. */
static bool is_idle_dc(struct host *h)
{
    for (unsigned part = 0; part < PARTS; part++) {
        if (h->daemon[part].paused_until != 0) {
            return false;
        }
    }
    return controld_core(h) != NULL && same_text(crmd_state_name(controld_core(h)), "S_IDLE") &&
           based_cib(h) != NULL && h->node->paused_until <= h->cluster->sim->now;
}

/* The new decision gets the time of the last one: what only time brings is left to the recheck timer. */
pe_sched *idle_decide(struct host *dc, xmlNode *cib)
{
    pe_input_add_view(controld_core(dc), cib);
    return pe_schedule(&(struct pe_input){.cib = cib, .now = {.epoch = dc->idle.decided_at}});
}

static void decide_again(struct host *dc)
{
    XML_AUTO xmlNode *cib = xml_copy(based_cib(dc));
    pe_sched *s = idle_decide(dc, cib);
    const char *complaint = complaint_about(first_work(s));
    const struct known_fault *exception = exception_for(dc, s);

    if (complaint != NULL && clears_unknown_count(dc, s, first_work(s))) {
        fail_unless_known(dc->cluster, KNOWN("remote-count-unknown"), dc, "%s", complaint);
    } else if (complaint != NULL && exception != NULL) {
        note(dc, "%s", complaint);
        excuse(dc->cluster, exception);
    } else if (complaint != NULL && may_wait(dc, s)) {
        note(dc, "%s, which may wait", complaint);
    } else if (complaint != NULL) {
        dc->idle.complaint = g_intern_string(complaint);
    }
    pe_free(s);
}

/* The ring has yet to miss a dead member, or a member's CIB manager holds its changes back for a while.
 * A DC that has gained quorum leaves the other nodes a few seconds to join, as upstream. One that has given
 * up a fencing pauses before the next attempt. */
static bool awaits_news(struct host *dc)
{
    if (fsa_timer_running(controld_core(dc), CRMD_TIMER_DELAYED_ABORT) || awaits_remote_reboot(dc)) {
        return true;
    }
    if (graph_find(last_graph(dc), is_fencing_given_up, dc) != NULL) {
        return fsa_timer_running(controld_core(dc), CRMD_TIMER_RECHECK);
    }
    for (struct host *h = dc->cluster->host; h < dc->cluster->host + dc->cluster->n; h++) {
        const peer_t *peer = peers_find(dc->daemon[CONTROLD].peers, 0, h->name);
        bool is_held = daemon_of(h, BASED)->paused_until != 0 && !h->launcher_hangs;

        if (peer != NULL && peer->state == PEER_MEMBER && is_held) {
            return true;
        }
        if (!h->node->alive && node_list_has(&dc->node->installed->members, h->node->id)) {
            return true;
        }
    }
    return false;
}

/* The verdict waits two seconds, since the news of a change may just be on its way to the controller. */
void idle_check(struct host *h)
{
    if (!is_idle_dc(h) || awaits_news(h)) {
        h->idle.seconds = 0;
        h->idle.complaint = NULL;
    } else if (++h->idle.seconds == IDLE_S && invariants_pending_operation(based_cib(h)) != NULL) {
        /* A DC that awaits an operation of an earlier DC is in S_IDLE too. The result makes it decide. */
        h->idle.seconds = 0;
    } else if (h->idle.seconds == IDLE_S) {
        for (unsigned i = 0; i < h->cluster->remotes; i++) {
            h->cluster->host[h->cluster->n + i].search_is_due = false;
        }
        decide_again(h);
    } else if (h->idle.seconds == IDLE_S + 2 && h->idle.complaint != NULL) {
        cluster_fail(h->cluster, h, "[idle-with-work] %s", h->idle.complaint);
    }
}

const char *idle_at_rest(struct world *c)
{
    XML_AUTO xmlNode *cib = xml_copy(based_cib(&c->host[0]));
    const struct host *dc = &c->host[int_parse(xml_get(cib, "dc-uuid"), 1) - 1];
    pe_sched *s = pe_schedule(&(struct pe_input){.cib = cib, .now = {.epoch = host_wall(dc)}});
    const char *complaint = complaint_about(first_work(s));

    pe_free(s);
    return complaint;
}
