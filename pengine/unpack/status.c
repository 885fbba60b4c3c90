/* The status section: tickets, state of nodes,
 * order in which histories are read. */
#include "pengine/unpack/unpack.h"

#include "lib/common/config/node_state.h"

/* ---- tickets ---- */

pe_ticket *pe_ticket_get(pe_sched *s, const char *id, bool create)
{
    pe_ticket *t;

    for (uint32_t i = 0; i < s->n_tickets; i++) {
        if (strcmp(s->tickets[i]->id, id) == 0) {
            return s->tickets[i];
        }
    }
    if (!create) {
        return NULL;
    }
    t = pe_alloc(s, sizeof(*t));
    t->id = id;
    t->last_granted = -1;
    if (s->n_tickets == s->cap_tickets) {
        s->tickets = pe_grow(s, s->tickets, &s->cap_tickets, s->n_tickets, sizeof(*s->tickets));
    }
    s->tickets[s->n_tickets++] = t;
    return t;
}

static void unpack_tickets(pe_sched *s, xmlNode *section)
{
    xml_foreach(xml, section, "ticket_state") {
        const char *id = xml_id(xml);
        pe_ticket *t;

        if (id == NULL || *id == '\0') {
            continue;
        }
        t = pe_ticket_get(s, id, true);
        t->xml = xml;
        for (const xmlAttr *a = xml->properties; a != NULL; a = a->next) {
            const char *name = (const char *)a->name;

            if (strcmp(name, "id") != 0) {
                pe_table_set(s, &t->state, name, xml_get(xml, name));
            }
        }
        t->granted = bool_true(xml_get(xml, "granted"));
        t->standby = bool_true(xml_get(xml, "standby"));
        t->last_granted = int_parse(xml_get(xml, "last-granted"), -1);
    }
}

/* ---- online status of cluster nodes ---- */

bool pe_shutdown_requested(const pe_node *n)
{
    const char *value = pe_attr(n, "shutdown");

    return value != NULL && strcmp(value, "0") != 0;
}

static bool online_without_fencing(pe_sched *s, pe_node *n, xmlNode *state)
{
    const char *join = xml_get(state, "join");

    if (!node_state_is_member(state)) {
        return false;
    }
    if (node_state_controller_online(state)) {
        return same_word(join, "member");
    }
    if (n->expected_up) {
        pe_fence_request(s, n, "peer is unexpectedly down", false);
    }
    return false;
}

static bool fencing_requested(pe_sched *s, const pe_node *n)
{
    const char *text = pe_attr(n, "terminate");
    long long number;

    if (text == NULL || bool_parse(text) >= 0) {
        return bool_true(text);
    }
    if (!int_scan(text, &number)) {
        pe_message(s, PE_WARNING, __func__, "Ignoring attribute terminate of %s: '%s' is neither a boolean "
                   "nor a number", n->name, text);
    }
    return number > 0;
}

static bool pending_too_long(pe_sched *s, long long member_since)
{
    if (s->node_pending_timeout <= 0 || member_since > INT64_MAX - s->node_pending_timeout) {
        return false;
    }
    pe_note_recheck(s, member_since + s->node_pending_timeout);
    return s->now.epoch >= member_since + s->node_pending_timeout;
}

static bool online_with_fencing(pe_sched *s, pe_node *n, xmlNode *state)
{
    const char *join = xml_get(state, "join"), *expected = xml_get(state, "expected");
    long long member_since = node_state_member_since(state, s->now.epoch);
    bool member = member_since > 0, crmd = node_state_controller_online(state);

    if (n->shutdown) {
        return crmd;
    }
    if (member_since < 0) {
        pe_fence_request(s, n, "peer has not been seen by the cluster", false);
    } else if (same_word(join, "banned")) {
        pe_fence_request(s, n, "peer failed Pacemaker membership criteria", false);
    } else if (fencing_requested(s, n)) {
        if (member || crmd || !same_word(join, "down")) {
            pe_fence_request(s, n, "fencing was requested", false);
        }
    } else if (expected == NULL || same_word(expected, "down")) {
        if (member && !crmd && pending_too_long(s, member_since)) {
            pe_fence_request(s, n, "peer pending timed out on joining the process group", false);
        } else if (member || crmd) {
            n->standby = n->pending = true;
        }
    } else if (!member) {
        pe_fence_request(s, n, "peer is no longer part of the cluster", true);
    } else if (!crmd) {
        pe_fence_request(s, n, "peer process is no longer available", false);
    } else if (same_word(join, "member")) {
        return true;
    } else if (same_word(join, "pending") || same_word(join, "down")) {
        n->standby = n->pending = true;
    } else {
        pe_fence_request(s, n, "peer was in an unknown state", false);
    }
    return member;
}

static void cluster_node_state(pe_sched *s, pe_node *n, xmlNode *state)
{
    pe_node_attributes(s, n, xml_first(state, "transient_attributes"), true);
    if (bool_true(pe_attr(n, "standby"))) {
        n->standby = true;
    }
    if (bool_true(pe_attr(n, "maintenance"))) {
        n->maintenance = true;
    }
    if (bool_parse(pe_attr(n, "resource-discovery-enabled")) == 0) {
        pe_message(s, PE_WARNING, "unpack_transient_attributes",
                   "Ignoring resource-discovery-enabled on %s: only a Pacemaker Remote node can turn probes "
                   "off that way",
                   n->name);
    }
    n->unclean = n->unseen = false;
    n->never_quorate = xml_get_true(state, "never-quorate");
    if (pe_shutdown_requested(n)) {
        n->shutdown = true;
    } else if (same_word(xml_get(state, "expected"), "member")) {
        n->expected_up = true;
    }
    if (n->type == PE_PING) {
        n->online = false;
    } else if (s->stonith_enabled ? online_with_fencing(s, n, state) : online_without_fencing(s, n, state)) {
        n->online = true;       /* and stays it, when another node_state of this node says no */
    }
    if (!n->online || n->shutdown) {
        n->score = -SCORE_INF;
        n->fixed = true;
    }
    if (n->type == PE_PING) {
        n->unclean = false;
    } else if (n->unclean) {
        pe_graph_warn(s, "determine_online_status", "%s is unclean", n->name);
    }
    if (!s->quorum && s->no_quorum_policy == QUORUM_SUICIDE && n->online) {
        pe_fence_request(s, n, "cluster does not have quorum", false);
    }
}

static pe_node *state_node(pe_sched *s, xmlNode *state)
{
    const char *id = xml_id(state), *name = xml_get(state, "uname");
    pe_node *n;

    if (id == NULL) {
        return NULL;
    }
    n = pe_node_by_id(s, id);
    return n != NULL || name == NULL ? n : pe_node_by_name(s, name);
}

/* A node may enter the membership before its name is known; histories refer to nodes by name. A state that
 * is left from a former id must not hide the history in the node's own. */
static pe_node *history_node(pe_sched *s, xmlNode *state)
{
    pe_node *n = xml_get(state, "uname") != NULL ? state_node(s, state) : NULL;
    bool is_former = n != NULL && !same_name(xml_id(state), n->id) &&
                     xml_find(state->parent, "node_state", "id", n->id) != NULL;

    return is_former ? NULL : n;
}

static void report_unused_state(pe_sched *s, const xmlNode *state)
{
    const char *name = xml_get(state, "uname");

    if (name == NULL || xml_id(state) == NULL) {
        pe_message(s, PE_WARNING, "unpack_node_state", "Ignoring malformed node_state entry without %s",
                       xml_id(state) == NULL ? "id" : "uname");
    } else {
        pe_message(s, PE_WARNING, "unpack_node_state",
                   "Ignoring recorded node state for '%s': the nodes section has no such node", name);
    }
}

static void first_pass(pe_sched *s, xmlNode *state)
{
    pe_node *n = state_node(s, state);

    if (n == NULL) {
        report_unused_state(s, state);
        return;
    }
    n->state = state;
    if (n->type == PE_REMOTE) {
        n->was_fenced = int_parse_min(xml_get(state, "node_fenced"), 0);
        n->in_use = xml_get_true(state, "in_use");
        n->use_unknown = s->startup_fencing && same_word(xml_get(state, "in_use"), "unknown");
        return;
    }
    cluster_node_state(s, n, state);
}

/* ---- remote and guest nodes ---- */

bool pe_is_connected(const pe_rsc *connection)
{
    return connection->role == ROLE_STARTED &&
           (connection->container == NULL || connection->container->role == ROLE_STARTED);
}

void pe_remote_online(pe_node *n)
{
    pe_rsc *conn = n->conn, *container = conn != NULL ? conn->container : NULL;
    pe_node *host = NULL;

    if (conn == NULL) {
        n->online = false;
        return;
    }
    if (container != NULL && conn->running.n == 1) {
        host = conn->running.v[0];
    }
    if (conn->role == ROLE_STARTED) {
        n->online = true;
    }
    if (conn->role == ROLE_STARTED && conn->next == ROLE_STOPPED) {
        n->shutdown = true;
    }
    if (container != NULL && container->failed) {
        n->online = false;
        n->reset_needed = true;
    } else if (conn->failed || own_was_fenced_without_host(n)) {
        n->online = false;
    } else if (conn->role == ROLE_STOPPED || (container != NULL && container->role == ROLE_STOPPED)) {
        n->online = false;
        n->reset_needed = false;
    } else if (host != NULL && !host->online && host->unclean) {
        n->online = false;
        n->reset_needed = true;
    }
}

static void remote_attributes(pe_sched *s, pe_node *n, xmlNode *state)
{
    const char *discovery;

    n->never_quorate = !pe_is_guest(n) && xml_get_true(state, "never-quorate");
    n->remote_maintenance = int_parse_min(xml_get(state, "node_in_maintenance"), 0);
    if (!n->reset_needed) {
        n->unclean = n->unseen = false;
    }
    pe_node_attributes(s, n, xml_first(state, "transient_attributes"), true);
    if (pe_shutdown_requested(n)) {
        n->shutdown = true;
    }
    if (bool_true(pe_attr(n, "standby"))) {
        n->standby = true;
    }
    if (bool_true(pe_attr(n, "maintenance")) || (n->conn != NULL && !n->conn->managed)) {
        n->maintenance = true;
    }
    if (own_counts_as_in_maintenance(s, n)) {
        n->maintenance = true;
    }
    discovery = pe_attr(n, "resource-discovery-enabled");
    if (discovery != NULL && !bool_true(discovery)) {
        if (pe_is_remote(n) && !s->stonith_enabled) {
            pe_config_warn(s, __func__, "Ignoring resource-discovery-enabled of remote node %s: fencing is "
                           "disabled", n->name);
        } else {
            n->discovery_enabled = false;
        }
    }
}

/* ---- histories ---- */

enum pass : unsigned char { CONNECTED, UNMANAGED_GUESTS, ALL };

static bool ready(pe_sched *s, pe_node *n, enum pass pass)
{
    if (n->unpacked) {
        return false;
    }
    if (pass == ALL) {
        return true;
    }
    if (pass == UNMANAGED_GUESTS) { /* their histories show where a bundle's container is */
        return own_awaits_connection_unmanaged(s, n);
    }
    if (pe_is_guest(n)) {
        return pe_is_connected(n->conn);
    }
    if (pe_is_remote(n)) {
        return n->conn != NULL && (s->shutdown_lock || n->conn->role == ROLE_STARTED);
    }
    return n->online || s->stonith_enabled || s->shutdown_lock;
}

static bool history_pass(pe_sched *s, enum pass pass)
{
    bool any = false;

    xml_foreach(state, s->priv->status, "node_state") {
        pe_node *n = history_node(s, state);

        if (n == NULL || !ready(s, n, pass)) {
            continue;
        }
        if (n->type == PE_REMOTE) {
            pe_remote_online(n);
            remote_attributes(s, n, state);
        }
        n->state = state;       /* the node of an orphaned connection is new */
        n->unpacked = true;
        any = true;
        pe_unpack_history(s, n, state);
    }
    pe_unpack_late_history(s);
    return any;
}

static void stop_failed_containers(pe_sched *s)
{
    for (uint32_t i = s->bundle_restarts.n; i > 0; i--) {
        pe_rsc *container = s->bundle_restarts.v[i - 1];
        pe_node *n = pe_current(container, NULL, NULL);

        if (n != NULL) {
            pe_act(s, container, TASK_STOP, n, false, "its bundle connection failed");
        }
    }
}

/* A node that has left in order, or was fenced, is expected to be down. If it starts again out of our reach,
 * it has to fence this partition before it runs anything. */
static bool may_be_split(const pe_sched *s)
{
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        const pe_node *n = s->nodes.v[i];

        if (n->type == PE_MEMBER && !n->online && !same_word(xml_get(n->state, "expected"), "down")) {
            return true;
        }
    }
    return false;
}

static void unpack_unreplicated(pe_sched *s, const xmlNode *state)
{
    const char *list = xml_get(xml_first(state, "cib_unreplicated"), "nodes");
    g_auto(GStrv) names = g_strsplit_set(list != NULL ? list : "", ", ", -1);

    for (char **name = names; *name != NULL; name++) {
        pe_node *n = pe_node_by_name(s, *name);

        if (n != NULL) {
            n->lacks_changes = n->conn == NULL;
        }
    }
}

void pe_unpack_status(pe_sched *s)
{
    xml_foreach(child, s->priv->status, NULL) {
        if (xml_is(child, "tickets")) {
            unpack_tickets(s, child);
        } else if (xml_is(child, "node_state")) {
            first_pass(s, child);
            unpack_unreplicated(s, child);
        }
    }
    s->may_be_split = may_be_split(s);
    while (history_pass(s, CONNECTED)) {
    }
    if (s->stonith_enabled) {
        history_pass(s, UNMANAGED_GUESTS);
    }
    history_pass(s, s->stonith_enabled ? ALL : CONNECTED);
    stop_failed_containers(s);
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        pe_node *n = s->nodes.v[i];

        if (n->type != PE_REMOTE) {
            continue;
        }
        if (n->shutdown && n->conn != NULL) {
            n->conn->next = ROLE_STOPPED;
        }
        if (!n->unpacked) {
            pe_remote_online(n);
        }
        own_fence_guest_out_of_reach(s, n);
    }
}
