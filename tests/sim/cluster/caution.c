/* Claims add caution to a decision, and change nothing else (doc/design/claims.md). The scheduler gets an
 * input once more without its claims, and the two decisions may differ only in these ways:
 *
 * 1. The claims add a probe or a fencing where a claim is open: a migration is under way, or the node's
 *    history is not known to be later than the claim.
 * 2. While any claim is open, actions that activate a resource wait for a later transition.
 * 3. A stop or a demotion is left to the fencing of its node.
 * 4. What follows from those: a guest node is fenced by a restart of its container, and what depends on a
 *    delayed start is stopped and not started.
 * 5. A guest node does not count as fenced while its container has an open claim.
 * 6. A resource that has to wait for a node keeps its place, and the others are placed around it.
 * 7. A DC that keeps claims lets the first promotion wait for a pending member that nobody has met.
 *
 * Every resource has the same role and the same nodes in both, apart from a node that it was left on. */
#include "tests/sim/cluster/caution.h"

#include "lib/common/config/claim.h"
#include "lib/common/config/left_running.h"
#include "lib/common/op_key.h"
#include "stonithd/devices/self_fencing.h"
#include "tests/sim/cluster/excuses.h"

#define ONE_IN 16u /* of the decisions for which the scheduler itself doubts no claim */

struct comparison {
    struct host *dc;
    const xmlNode *cib;
    const pe_sched *with, *without;
    GHashTable *steps_with, *steps_without; /* "OPERATION-KEY NODE" -> the action */
};

/* ---- which claims are open ---- */

static const xmlNode *history_of(const xmlNode *cib, const char *rsc, const char *node)
{
    const xmlNode *state = xml_find(xml_first(cib, "status"), "node_state", "uname", node);

    return xml_find(xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource", "id", rsc);
}

/* Only results that the agent gave and that cannot expire, and the monitor that followed a claimed start. */
static bool is_known_to_be_later(const xmlNode *op, const xmlNode *claim)
{
    const struct history_entry entry = entry_of(op);
    int ahead = entry.transition - xml_int_or(claim, "transition", 0);
    int expected = transition_key_target_rc(xml_get(op, "transition-key"), -1);

    if (entry.status != EXEC_DONE) {
        return false;
    }
    if (entry.interval_ms > 0) {
        return ahead > 0 ||
               (ahead == 0 && expected == (claim_is_for_promotion(claim) ? OCF_RUNNING_PROMOTED : OCF_OK));
    }
    return ahead > 0 && entry.rc == expected;
}

static bool is_open(const xmlNode *cib, const xmlNode *claim)
{
    const xmlNode *history = history_of(cib, xml_get(claim, "rsc"), xml_get(claim, "node"));
    const struct history_entry latest = entry_latest(history);
    bool was_reloaded = claim_is_for_promotion(claim) && latest.task == TASK_START;

    if (xml_get(claim, "from") != NULL || (claim_is_for_promotion(claim) && latest.xml == NULL)) {
        return true;
    }
    xml_foreach(op, history, "lrm_rsc_op") {
        if ((!was_reloaded || entry_of(op).call_id > latest.call_id) && is_known_to_be_later(op, claim)) {
            return false;
        }
    }
    return true;
}

static bool is_same_primitive(const char *a, const char *b)
{
    return rsc_id_length(a) == rsc_id_length(b) && strncmp(a, b, rsc_id_length(a)) == 0;
}

static bool was_left_running(const xmlNode *cib, const char *rsc, const char *node)
{
    xml_foreach(entry, xml_first(xml_first(cib, "configuration"), "nodes"), "node") {
        g_autoptr(GPtrArray) pairs = left_running_pairs((xmlNode *)cib, xml_get(entry, "uname"));

        for (guint i = 0; i < pairs->len && (node == NULL || same_text(xml_get(entry, "uname"), node)); i++) {
            g_autofree char *left = left_running_resource(xml_get(pairs->pdata[i], "name"));

            if (rsc == NULL || is_same_primitive(left, rsc)) {
                return true;
            }
        }
    }
    return false;
}

/* NULL stands for any resource, or any node. The record of what was left running counts as open claims. */
static bool has_open_claim(const xmlNode *cib, const char *rsc, const char *node)
{
    if (was_left_running(cib, rsc, node)) {
        return true;
    }
    xml_foreach(claim, claims_of(cib), "claim") {
        bool is_there = node == NULL || same_text(xml_get(claim, "node"), node) ||
                        same_text(xml_get(claim, "from"), node);

        if (is_there && (rsc == NULL || is_same_primitive(xml_get(claim, "rsc"), rsc)) &&
            is_open(cib, claim)) {
            return true;
        }
    }
    return false;
}

/* ---- the actions ---- */

/* What the DC sends to an executor, and fencing. A guest's fencing is a pseudo action. */
static GHashTable *steps_of(const xmlNode *graph)
{
    GHashTable *steps = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);

    xml_foreach(synapse, graph, "synapse") {
        xmlNode *action = xml_first(xml_first(synapse, "action_set"), NULL);

        if (xml_is(action, "rsc_op") || same_text(xml_get(action, "operation"), "stonith")) {
            g_hash_table_insert(steps,
                                g_strdup_printf("%s %s on %s", xml_get(action, "operation"),
                                                xml_get(action, "operation_key"), xml_get(action, "on_node")),
                                action);
        }
    }
    return steps;
}

static bool is(const xmlNode *action, const char *operation)
{
    return same_text(xml_get(action, "operation"), operation);
}

static bool is_probe_action(const xmlNode *action)
{
    return is(action, "monitor") && g_str_has_suffix(xml_get(action, "operation_key"), "_monitor_0");
}

static bool is_fenced(const pe_sched *s, const char *name)
{
    const pe_node *n = pe_node_by_name((pe_sched *)s, name);

    return n != NULL && (n->unclean || n->reset_needed);
}

static bool fences_another_guest(const struct comparison *c)
{
    for (uint32_t i = 0; i < c->with->nodes.n; i++) {
        const pe_node *n = c->with->nodes.v[i];

        if (pe_is_guest(n) && n->reset_needed && !is_fenced(c->without, n->name)) {
            return has_open_claim(c->cib, NULL, n->name);
        }
    }
    return false;
}

/* A guest that has lost its connection's host counts as fenced anyway. But a container on a remote node
 * outlives that host, and only the claim has it stopped. */
static bool restarts_surviving_container(const struct comparison *c)
{
    for (uint32_t i = 0; i < c->with->nodes.n; i++) {
        const pe_node *n = c->with->nodes.v[i], *bare = c->without->nodes.v[i];

        if (!pe_is_guest(n) || !n->conn->container->failed || bare->conn->container->failed) {
            continue;
        }
        const struct pe_node_vec *hosts = &n->conn->container->running;

        if (hosts->n == 1 && pe_is_remote(hosts->v[0]) && has_open_claim(c->cib, NULL, n->name)) {
            excuse(c->dc->cluster, KNOWN("claim-restarts-replica"));
            return true;
        }
    }
    return false;
}

static bool delays_a_start(const struct comparison *c)
{
    GHashTableIter iter;
    gpointer text, action;

    for (g_hash_table_iter_init(&iter, c->steps_without); g_hash_table_iter_next(&iter, &text, &action);) {
        bool activates = is(action, "start") || is(action, "promote") || is(action, "migrate_to");

        if (activates && !g_hash_table_contains(c->steps_with, text)) {
            return true;
        }
    }
    return false;
}

static bool may_be_added(const struct comparison *c, const xmlNode *action)
{
    const char *node = xml_get(action, "on_node");

    if (is_probe_action(action)) {
        return has_open_claim(c->cib, xml_id(xml_first(action, "primitive")), node);
    }
    if (is(action, "stonith")) {
        return has_open_claim(c->cib, NULL, node);
    }
    return fences_another_guest(c) || (is(action, "stop") && delays_a_start(c)) ||
           restarts_surviving_container(c);
}

/* The probe of a replica's connection follows the start of its container. */
static bool awaits_delayed_container(const struct comparison *c, const xmlNode *probe)
{
    const struct host *guest = host_find(c->dc->cluster, xml_id(xml_first(probe, "primitive")));

    if (guest == NULL || !host_is_guest(guest)) {
        return false;
    }
    g_autofree char *start =
        g_strdup_printf("start %s_start_0 on %s", guest->container, xml_get(probe, "on_node"));

    return g_hash_table_contains(c->steps_without, start) && !g_hash_table_contains(c->steps_with, start);
}

/* A guest whose container is not found counts as down only after the fencing of each unclean host. A claim
 * for any resource can make a host unclean. */
static bool awaits_claimed_host(const struct comparison *c, const char *guest)
{
    const pe_rsc *container = pe_node_by_name((pe_sched *)c->with, guest)->conn->container;

    for (uint32_t i = 0; container->running.n == 0 && i < c->with->nodes.n; i++) {
        const pe_node *n = c->with->nodes.v[i];

        if (n->conn == NULL && n->unclean && !is_fenced(c->without, n->name)) {
            return true;
        }
    }
    return false;
}

static bool has_unmet_member(const struct comparison *c)
{
    for (uint32_t i = 0; i < c->with->nodes.n; i++) {
        if (c->with->nodes.v[i]->pending && xml_get(c->with->nodes.v[i]->state, "expected") == NULL) {
            return true;
        }
    }
    return false;
}

static bool may_be_missing(const struct comparison *c, const xmlNode *action)
{
    if (is_probe_action(action) && awaits_delayed_container(c, action)) {
        return true;
    }
    if (is(action, "stop") || is(action, "demote") || is_probe_action(action)) {
        return is_fenced(c->with, xml_get(action, "on_node"));
    }
    if (is(action, "stonith")) {
        const struct host *guest = host_find(c->dc->cluster, xml_get(action, "on_node"));

        return guest != NULL && host_is_guest(guest) &&
               (has_open_claim(c->cib, guest->container, NULL) || awaits_claimed_host(c, guest->name));
    }
    return has_open_claim(c->cib, NULL, NULL) || has_unmet_member(c);
}

static void compare_steps(const struct comparison *c, GHashTable *steps, GHashTable *others,
                          bool (*is_allowed)(const struct comparison *, const xmlNode *), const char *verb)
{
    GHashTableIter iter;
    gpointer text, action;

    for (g_hash_table_iter_init(&iter, steps); g_hash_table_iter_next(&iter, &text, &action);) {
        if (!g_hash_table_contains(others, text) && !is_allowed(c, action)) {
            cluster_fail(c->dc->cluster, c->dc, "claims %s %s", verb, (const char *)text);
        }
    }
}

/* ---- the resources ---- */

static bool has_same_state(const pe_rsc *a, const pe_rsc *b)
{
    bool same = a->role == b->role && a->running.n == b->running.n;

    for (uint32_t i = 0; same && i < a->running.n; i++) {
        same = strcmp(a->running.v[i]->name, b->running.v[i]->name) == 0;
    }
    return same;
}

static void compare_states(const struct comparison *c, const struct pe_rsc_vec *with,
                           const struct pe_rsc_vec *without)
{
    for (uint32_t i = 0; i < with->n; i++) {
        bool may_differ = with->v[i]->running.n == 1 && was_left_running(c->cib, with->v[i]->id, NULL);

        if (i >= without->n || (!may_differ && !has_same_state(with->v[i], without->v[i]))) {
            cluster_fail(c->dc->cluster, c->dc, "claims change the state of %s", with->v[i]->id);
            return;
        }
        compare_states(c, &with->v[i]->children, &without->v[i]->children);
    }
}

static bool holds_something(const struct comparison *c, const struct pe_rsc_vec *resources)
{
    for (uint32_t i = 0; i < resources->n; i++) {
        const pe_rsc *r = resources->v[i];
        const struct pe_doubt *doubt = r->variant == PE_CLONE ? r->clone->doubted.first : r->waits_for;
        bool is_open = doubt != NULL && has_open_claim(c->cib, xml_get(doubt->claim, "rsc"), NULL);

        if (is_open || holds_something(c, &r->children)) {
            return true;
        }
    }
    return false;
}

/* Whatever the placement, the fencing of a machine needs an open claim. */
static bool may_be_added_around_holds(const struct comparison *c, const xmlNode *action)
{
    const struct host *target = host_find(c->dc->cluster, xml_get(action, "on_node"));
    bool fences_machine = is(action, "stonith") && target != NULL && !host_is_guest(target);

    return !fences_machine || may_be_added(c, action);
}

void caution_check(struct host *dc, const struct pe_input *input, const pe_sched *decision)
{
    bool is_sampled = decision->doubts.n > 0 || dc->cluster->scheduler_runs % ONE_IN == 0;

    if (!is_sampled || claims_of(input->cib) == NULL) {
        return;
    }
    xmlNode *bare XML_AUTO = xml_copy(input->cib);

    xml_free(claims_of(bare));

    pe_sched *without = pe_schedule(&(struct pe_input){.cib = bare, .now = input->now});
    struct comparison c = {
        dc, input->cib, decision, without, steps_of(decision->graph), steps_of(without->graph)};

    compare_states(&c, &decision->resources, &without->resources);
    if (holds_something(&c, &decision->resources)) {
        compare_steps(&c, c.steps_with, c.steps_without, may_be_added_around_holds, "add");
    } else {
        compare_steps(&c, c.steps_with, c.steps_without, may_be_added, "add");
        compare_steps(&c, c.steps_without, c.steps_with, may_be_missing, "remove");
    }
    g_hash_table_destroy(c.steps_with);
    g_hash_table_destroy(c.steps_without);
    pe_free(without);
}
