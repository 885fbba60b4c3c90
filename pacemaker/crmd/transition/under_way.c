/* What actions wait for beyond the order of their graph.
 *
 * A promotion waits for the probes of its resource: the scheduler orders only starts after them, and an
 * instance on a node that lost its history may be promoted already. And a start waits for the probes of
 * virtual machines that are nodes: where one runs that was forgotten, so may the resource.
 *
 * A DC lets its own operations end before it decides anew. Those that an earlier DC had sent are known from
 * the history of their nodes: until they end, their resource is left alone, and no instance of its clone is
 * promoted while another one changes its role. Their result aborts the transition, and the scheduler decides
 * with it. If none comes, the DC decides again when it counts as lost. */
#include "pacemaker/crmd/transition/transition_private.h"

#include "pacemaker/common/config/node_state.h"
#include "pacemaker/common/op_key.h"
#include "pacemaker/common/config/history_entry.h"

/* The result of an entry that is older than any timeout by so many seconds was lost. */
#define LIMIT_S 600
#define MOVE_LIMIT_S 3600

static bool changes_state(const char *op)
{
    static const char *const ops[] = {"start", "stop", "promote", "demote", "migrate_to", "migrate_from"};

    for (size_t i = 0; i < G_N_ELEMENTS(ops); i++) {
        if (same_text(op, ops[i])) {
            return true;
        }
    }
    return false;
}

static char *instance_key(const char *node, const char *rsc_id)
{
    return g_strdup_printf("%s\n%s", node, rsc_id);
}

/* What a probe finds where a service is just moving to is of no use when it has arrived. */
static char *target_key(const char *node, const char *rsc_id)
{
    return g_strdup_printf("%s\n%s\nprobe", node, rsc_id);
}

/* Of all instances of a clone, also when they have numbers. */
static char *promotion_key(const char *rsc_id)
{
    return g_strdup_printf("%.*s\npromotion", (int)rsc_id_length(rsc_id), rsc_id);
}

/* A history entry does not have its timeout. None can be longer than the longest that is configured. */
static long long longest_timeout_ms(const xmlNode *xml)
{
    bool is_pair = xml_is(xml, "nvpair") && same_text(xml_get(xml, "name"), "timeout");
    const char *timeout = xml_get(xml, is_pair ? "value" : "timeout");
    long long longest = timeout != NULL ? interval_parse(timeout, NULL) : 0;

    xml_foreach(child, xml, NULL) {
        long long inner = longest_timeout_ms(child);

        longest = MAX(longest, inner);
    }
    return longest;
}

/* What one reading of the CIB has found so far. */
struct reading {
    const xmlNode *cib;
    long long longest_timeout_s;    /* -1 until it is needed */
    long long next_loss_s;          /* from now; 0: nothing is under way */
};

/* 0: the result is lost. */
static long long seconds_until_lost(struct crmd *c, struct reading *reading, const xmlNode *op)
{
    long long now = c->ops.wall(c->arg), since = int_parse(xml_get(op, "last-rc-change"), now);
    long long limit = same_text(xml_get(op, "operation"), "migrate_to") ? MOVE_LIMIT_S : LIMIT_S;

    if (reading->longest_timeout_s < 0) {
        reading->longest_timeout_s = longest_timeout_ms(xml_first(reading->cib, "configuration")) / 1000;
    }
    long long oldest = now - limit - reading->longest_timeout_s;

    return since < oldest || since > now + limit ? 0 : since - oldest + 1;
}

static void read_resource(struct crmd *c, struct reading *reading, const char *node, xmlNode *resource)
{
    xml_foreach(op, resource, "lrm_rsc_op") {
        bool move = same_text(xml_get(op, "operation"), "migrate_to");

        c->te->moves_known = c->te->moves_known || move;

        if (entry_status(op) != EXEC_PENDING
            || !changes_state(xml_get(op, "operation"))
            || xml_get(op, "under-way")) {      /* the graph to come has it */
            continue;
        }
        long long left_s = seconds_until_lost(c, reading, op);

        if (left_s == 0) {
            continue;
        }
        reading->next_loss_s = reading->next_loss_s > 0 ? MIN(reading->next_loss_s, left_s) : left_s;
        log_notice("%s of %s is under way on %s: waiting up to %lld s for its result",
                   xml_get(op, "operation"), xml_id(resource), node, left_s);
        xml_set(op, "under-way", "true");       /* what depends on it is to wait, too */
        g_hash_table_add(c->te->under_way, g_strdup(xml_id(resource)));
        g_hash_table_add(c->te->under_way, instance_key(node, xml_id(resource)));
        if (same_text(xml_get(op, "operation"), "demote") || same_text(xml_get(op, "operation"), "promote")) {
            g_hash_table_add(c->te->under_way, promotion_key(xml_id(resource)));
        }
        if (xml_get(op, "migrate_target")) {
            g_hash_table_add(c->te->under_way, target_key(xml_get(op, "migrate_target"), xml_id(resource)));
        }
    }
}

static bool is_known(const struct crmd *c, char *key)
{
    bool known = g_hash_table_contains(c->te->under_way, key);

    g_free(key);
    return known;
}

static char *machine_key(const char *rsc_id)
{
    return g_strdup_printf("%s\nmachine", rsc_id);
}

bool is_guest_machine(const struct crmd *c, const char *rsc_id)
{
    return rsc_id && is_known(c, machine_key(rsc_id));
}

static bool has_remote_node(const xmlNode *rsc)
{
    xml_foreach(set, rsc, "meta_attributes") {
        if (xml_find(set, "nvpair", "name", "remote-node")) {
            return true;
        }
    }
    return false;
}

static void read_machines(struct crmd *c, const xmlNode *parent)
{
    xml_foreach(rsc, parent, NULL) {
        if (xml_id(rsc) && xml_is(rsc, "primitive") && has_remote_node(rsc)) {
            g_hash_table_add(c->te->under_way, machine_key(xml_id(rsc)));
        } else if (xml_is(rsc, "group")) {
            read_machines(c, rsc);
        }
    }
}

static bool may_answer(const xmlNode *state)
{
    return xml_get_true(state, "remote_node") ? node_state_is_member(state)
                                              : node_state_controller_online(state);
}

void under_way_read(struct crmd *c, xmlNode *cib)
{
    struct reading reading = {.cib = cib, .longest_timeout_s = -1};

    g_hash_table_remove_all(c->te->under_way);
    if (c->te->graph) {
        g_clear_pointer(&c->te->graph->machine_probes, g_ptr_array_unref);
    }
    c->te->moves_known = false;
    read_machines(c, xml_first(xml_first(cib, "configuration"), "resources"));
    xml_foreach(state, xml_first(cib, "status"), "node_state") {
        const char *node = xml_get(state, "uname");

        if (node == NULL || !may_answer(state)) {
            continue;
        }
        xml_foreach(resource, xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource") {
            if (xml_id(resource)) {
                read_resource(c, &reading, node, resource);
            }
        }
    }
    fsa_timer_halt(c, CRMD_TIMER_UNDER_WAY);
    fsa_timer_run_for(c, CRMD_TIMER_UNDER_WAY, (unsigned)MIN(reading.next_loss_s * 1000, G_MAXINT));
}

/* One that runs or may run at once: another may itself wait for the promotion or the start. */
static bool is_open(const struct te_action *action)
{
    return action->type == TE_RSC && !action->confirmed && action->interval_ms == 0
           && (action->executed || action->synapse->inputs->len == 0)
           && same_text(te_task(action), "monitor");
}

static bool is_open_probe(struct te_action *action, const void *rsc)
{
    return is_open(action) && same_text(xml_id(xml_first(action->xml, "primitive")), rsc);
}

static void list_machine_probe(struct te_action *action, void *arg)
{
    const struct crmd *c = arg;
    const char *rsc = xml_id(xml_first(action->xml, "primitive"));

    if (same_text(te_task(action), "monitor") && is_guest_machine(c, rsc)) {
        g_ptr_array_add(c->te->graph->machine_probes, action);
    }
}

/* Every start asks this, so the graph is searched only once. */
static bool probes_machines(struct crmd *c)
{
    if (c->te->graph->machine_probes == NULL) {
        c->te->graph->machine_probes = g_ptr_array_new();
        graph_foreach(c->te->graph, list_machine_probe, c);
    }
    for (guint i = 0; i < c->te->graph->machine_probes->len; i++) {
        if (is_open(g_ptr_array_index(c->te->graph->machine_probes, i))) {
            return true;
        }
    }
    return false;
}

static bool is_open_probe_on(struct te_action *action, const void *node)
{
    return is_open(action) && same_name(te_node(action), node);
}

/* A node that has shut down counts as running nothing, so it stays until its probes have answered. One that
 * finds a resource aborts the transition, and the next one stops that resource first. */
bool under_way_blocks_shutdown(struct te_graph *graph, const struct te_action *action)
{
    return same_text(te_task(action), "do_shutdown") && te_node(action) != NULL
           && graph_find(graph, is_open_probe_on, te_node(action));
}

bool under_way_blocks(struct crmd *c, struct te_graph *graph, const struct te_action *action)
{
    const char *rsc = xml_id(xml_first(action->xml, "primitive")), *node = te_node(action);

    if (rsc == NULL || node == NULL) {
        return false;
    }
    if (same_text(te_task(action), "monitor") && action->interval_ms == 0) {
        return is_known(c, target_key(node, rsc));
    }
    /* The scheduler has given up on the source, which reports no result. If the service arrives after this
     * stop, the migration's claim has the target probed. */
    if (same_text(te_task(action), "stop") && action->synapse->priority == SCORE_INF &&
        is_known(c, target_key(node, rsc))) {
        log_debug("%s on %s does not wait for the migration", te_key(action), node);
        return false;
    }
    /* what is being stopped is not to be forgotten before it is known whether it has stopped */
    bool forgets = same_text(te_task(action), "delete"), promotes = same_text(te_task(action), "promote");

    if (!changes_state(te_task(action)) && !forgets) {
        return false;
    }
    if (promotes && graph_find_of(graph, rsc, is_open_probe, rsc)) {
        log_debug("%s on %s waits for probes", te_key(action), node);
        return true;
    }
    if (same_text(te_task(action), "start") && probes_machines(c)) {
        log_debug("%s on %s waits for probes of virtual machines", te_key(action), node);
        return true;
    }
    /* else instances of a clone do not care for each other */
    if (is_known(c, forgets || te_meta(action, "CRM_meta_clone") ? instance_key(node, rsc) : g_strdup(rsc))
        || (promotes && is_known(c, promotion_key(rsc)))) {
        log_debug("%s on %s waits for an operation that an earlier DC asked for", te_key(action), node);
        return true;
    }
    return false;
}
