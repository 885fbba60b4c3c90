/* What the start and the stop of a connection mean for the remote node: its state in the CIB, its attributes,
 * and what the DC is told (controller.md §5.13). */
#include "pacemaker/crmd/remote/remote_private.h"

#include "lib/common/config/may_run.h"

enum remote_news {
    NEWS_DOWN,
    NEWS_UP,
    NEWS_RESTARTED, /* up, and its executor is not known to be the former one */
};

/* All nodes note the host. Those of Pacemaker 3.0 drop a message for the DC, and those of 2.1.5 log an error
 * for one that is addressed to them. */
static void tell_peers(struct crmd *c, const char *node, enum remote_news news)
{
    const bool up = news != NEWS_DOWN;
    const char *to = elect_peers_have(c, TRAIT_SYNC_POINTS) ? SYS_CRMD : SYS_DC;
    xmlNode *msg XML_AUTO = message_request("remote_state", NULL, NULL, to, SYS_CRMD, NULL);

    xml_set(msg, "id", node);
    xml_set_bool(msg, "in_ccm", up);
    xml_set(msg, "connection_host", up ? c->name : NULL);
    xml_set(msg, "new_executor", news == NEWS_RESTARTED ? "true" : NULL);
    c->ops.cluster_send(c->arg, NULL, CMSG_CRMD, msg);
}

/* What is NULL stays as it is. */
static void write_remote_state(struct crmd *c, const char *name, const char *fenced, const char *life,
                               const char *in_use)
{
    xmlNode *status XML_AUTO = xml_new("status");
    xmlNode *state = node_state_add(c, status, peers_get_remote(c->peers, name), UPDATE_CLUSTER, __func__);

    if (state) {
        xml_set(state, "node_fenced", fenced);
        xml_set(state, "executor_life", life);
        xml_set(state, "executor_host", life != NULL ? c->name : NULL);
        xml_set(state, "in_use", in_use);
        core_cib_call(c, "cib_modify", "status", status, CIB_QUORUM_OVERRIDE | CIB_CAN_CREATE, NULL, NULL,
                      NULL);
    }
}

/* Nobody reports the end of a connection whose host is lost, so a node can reboot and stay a member.
 * It has then joined when its new executor is reached, and a fencing that began earlier does not count. */
static void set_remote_state(struct crmd *c, const char *name, enum remote_news news)
{
    peer_t *peer = peers_get_remote(c->peers, name);

    if (peer != NULL && news == NEWS_RESTARTED) {
        peer->when_member = c->ops.wall(c->arg);
    }
    peers_set_state(c->peers, peer, news == NEWS_DOWN ? PEER_LOST : PEER_MEMBER, 0, c->ops.wall(c->arg));
}

static void announce(struct crmd *c, const char *name, enum remote_news news)
{
    set_remote_state(c, name, news);
    tell_peers(c, name, news);
}

static void last_life_read(struct crmd *c, int call_id, int rc, const xmlNode *output, void *name)
{
    struct exec_node *node = remote_find(c, name);

    if (rc == 0 && node && node->remote) {
        const char *life = text_or(xml_get(output, "executor_life"), "");

        replace_text(&node->remote->last_life, *life != '\0' ? life : NULL);
        replace_text(&node->remote->life_host, xml_get(output, "executor_host"));
        node->remote->was_fenced |= xml_int_or(output, "node_fenced", 0) != 0;
        /* the DC announces only a change, which an earlier host may have recorded */
        node->in_maintenance = xml_get_true(output, "node_in_maintenance");
    }
}

/* Whose attributes does the CIB have? The answer comes before that of the other host, or they are dropped. */
void remote_read_last_life(struct crmd *c, struct exec_node *node)
{
    g_autofree char *xpath = g_strdup_printf(STATE_PATH, node->name);

    replace_text(&node->remote->last_life, NULL);
    node->remote->was_fenced = false;
    core_cib_call(c, "cib_query", xpath, NULL, CIB_XPATH | CIB_SCOPE_LOCAL | CIB_NO_CHILDREN, last_life_read,
                  g_strdup(node->name), g_free);
}

/* A host that runs upstream leaves the life on record as it is, although the executor may restart meanwhile.
 * So another life shows a restart only if the connection's last host has recorded the former one. */
static bool is_other_life(const struct remote_conn *conn, const char *last_host)
{
    bool is_outdated = last_host != NULL && conn->life_host != NULL && !same_name(conn->life_host, last_host);

    return conn->life && conn->last_life && !is_outdated && !same_text(conn->life, conn->last_life);
}

/* Is it the executor that the node's attributes came from? Upstream's tells only its uptime. */
static bool is_same_executor(struct crmd *c, const char *name, const struct remote_conn *conn)
{
    if (conn->life && same_text(conn->life, conn->last_life)) {
        return true;
    }
    return !is_other_life(conn, remote_host_of(c, name)) && remote_outlived_host(c, name, conn->uptime_s);
}

/* What resources run there is found out anew; what is known of the node stays while its executor does. */
void remote_node_up(struct crmd *c, struct exec_node *node)
{
    const char *name = node->name;
    const struct remote_conn *conn = node->remote;
    bool locked = option_true(c, "shutdown-lock");
    bool same = is_same_executor(c, name, conn);
    struct crmd_attr probed = {"probe_complete", NULL};

    log_info("Announcing Pacemaker Remote node %s", name);
    if (!same) {
        apply_start_state(c, name, conn->start_state);
    }
    if (same && !conn->was_fenced) {
        log_info("Keeping the attributes of %s: only the connection was away", name);
        erase_node_state(c, name, locked ? STATE_LRM_UNLOCKED : STATE_LRM, CIB_SCOPE_LOCAL);
    } else {
        c->ops.attr_purge(c->arg, name);
        erase_node_state(c, name, locked ? STATE_ALL_UNLOCKED : STATE_ALL, CIB_SCOPE_LOCAL);
    }
    c->ops.attr_update(c->arg, name, true, &probed, 1);
    announce(c, name, same ? NEWS_UP : NEWS_RESTARTED);
    write_remote_state(c, name, "0", conn->life ? conn->life : "", node->guest ? NULL : "true");
    node->remote->was_fenced = false;
    exec_list_recurring(c, node, lrm_inherit_recurring);
    if (conn->life != NULL) { /* the executor is Quorate's */
        forgotten_count(c, node);
    }
}

/* An executor ends all monitors with its last connection, and the former host's may have ended before ours
 * was made. Without their entries the scheduler asks for them again. */
static void take_over_monitors(struct crmd *c, struct exec_node *node, const struct exec_call *call, int rc,
                               const xmlNode *reply)
{
    lrm_inherit_recurring(c, node, call, rc, reply);
    if (rc != 0 || xml_find_below(reply, "lrmd_rsc_op", 2) != NULL) {
        return;
    }
    g_autofree char *xpath = g_strdup_printf(
        STATE_PATH "//lrm_rsc_op[@interval!='0'][not(contains(@id,'_last_failure_'))]", node->name);

    core_cib_call(c, "cib_delete", xpath, NULL, CIB_QUORUM_OVERRIDE | CIB_XPATH | CIB_MULTIPLE, NULL, NULL,
                  NULL);
}

void remote_node_taken_over(struct crmd *c, struct exec_node *node, const char *source)
{
    struct remote_conn *conn = node->remote;

    if (is_other_life(conn, source)) {
        log_notice("Remote node %s was restarted while its connection moved", node->name);
        conn->taken_over = false;
        remote_node_up(c, node);
        return;
    }
    node->has_forgotten = false; /* the history stays, so nothing is probed */
    announce(c, node->name, NEWS_UP);
    write_remote_state(c, node->name, NULL, text_or(conn->life, ""), NULL);
    exec_list_recurring(c, node, take_over_monitors);
}

static void mark_down(struct crmd *c, const char *name, bool empty)
{
    log_info("Marking Pacemaker Remote node %s as down", name);
    announce(c, name, NEWS_DOWN);
    write_remote_state(c, name, NULL, NULL, empty ? "false" : NULL);
}

static void erase_attributes(struct crmd *c, const char *name)
{
    c->ops.attr_purge(c->arg, name);
    erase_node_state(c, name, STATE_ATTRS, CIB_SCOPE_LOCAL);
}

void remote_node_stopped(struct crmd *c, struct exec_node *node, const struct remote_end *end)
{
    struct crmd_attr leaving = {"shutdown", NULL};

    if (end->handed_over) {
        if (!crmd_has(c, F_THE_DC)) {
            peers_forget_remote(c->peers, node->name);
        }
        return;
    }
    if (end->keeps_attrs) {
        c->ops.attr_update(c->arg, node->name, true, &leaving, 1);
    } else {
        erase_attributes(c, node->name);
    }
    mark_down(c, node->name, end->empty);
}

static bool asks_to_leave(const xmlNode *state)
{
    xml_foreach(set, xml_first(state, "transient_attributes"), "instance_attributes") {
        if (xml_int_or(xml_find(set, "nvpair", "name", "shutdown"), "value", 0) != 0) {
            return true;
        }
    }
    return false;
}

/* A refresh erases the history of a connection that stays up. The host's own report counts until its probe
 * has answered. */
static bool may_be_connected(const struct crmd *c, const xmlNode *status, const char *name)
{
    const char *reporter = remote_is_reported_up(c, name) ? remote_host_of(c, name) : NULL;

    xml_foreach(host, status, "node_state") {
        const xmlNode *histories = xml_first(xml_first(host, "lrm"), "lrm_resources");
        const struct history_entry last = entry_latest(xml_find(histories, "lrm_resource", "id", name));
        bool has_reported = reporter != NULL && same_name(xml_get(host, "uname"), reporter);

        if (last.xml != NULL ? entry_may_run(&last, &may_run_strictly) : has_reported) {
            return true;
        }
    }
    return false;
}

/* The scheduler never starts the connection of a node that has the attribute "shutdown". The stop of the
 * connection deletes it, but there is no stop if the host's controller dies first. So the DC deletes it where
 * no connection is left. That aborts the transition. */
void remote_drop_ended_requests(struct crmd *c, const xmlNode *cib)
{
    const xmlNode *status = xml_first(cib, "status");

    xml_foreach(state, status, "node_state") {
        const char *name = xml_get_true(state, "remote_node") ? xml_get(state, "uname") : NULL;

        if (name != NULL && asks_to_leave(state) && !may_be_connected(c, status, name)) {
            log_notice("The request of remote node %s to be shut down has ended with its connection", name);
            erase_attributes(c, name);
        }
    }
}

void remote_assume_unused(struct crmd *c, const char *node)
{
    log_warn("Assuming that nothing runs on remote node %s: nothing is known to, and no device can fence it",
             node);
    write_remote_state(c, node, NULL, NULL, "false");
}

void remote_guest_down(struct crmd *c, const char *node)
{
    c->ops.attr_purge(c->arg, node);
    erase_node_state(c, node, STATE_ALL, CIB_SCOPE_LOCAL);
    mark_down(c, node, false);
}

/* Only the DC and the host follow a node's state. What another controller has seen earlier is now out of
 * date, and as a later DC it would write that over the host's record in the CIB. */
static void forget_state(struct crmd *c, const char *name, const char *sender)
{
    const struct exec_node *node = remote_find(c, name);
    bool is_host = node != NULL && node->remote != NULL && remote_is_wanted(node->remote);

    if (!is_host && !same_name(sender, c->name)) {
        peers_forget_remote(c->peers, name);
    }
}

void remote_state_message(struct crmd *c, const xmlNode *msg)
{
    const char *node = xml_get(msg, "id");

    if (node == NULL || xml_get(msg, "in_ccm") == NULL) {
        log_warn("Ignoring remote state message without %s", node ? "state" : "node");
        return;
    }
    if (!crmd_has(c, F_THE_DC)) {
        forget_state(c, node, xml_get(msg, "src"));
    } else if (!xml_get_true(msg, "in_ccm")) {
        set_remote_state(c, node, NEWS_DOWN);
    } else {
        set_remote_state(c, node, xml_get_true(msg, "new_executor") ? NEWS_RESTARTED : NEWS_UP);
    }
}

void remote_record_maintenance(struct crmd *c, const xmlNode *action)
{
    xml_foreach(element, xml_first(action, "maintenance"), "node") {
        struct exec_node *node = remote_find(c, xml_id(element));
        xmlNode *status XML_AUTO = xml_new("status");
        xmlNode *state;

        if (xml_id(element) != NULL && xml_get_true(element, "node_in_maintenance")) {
            lrm_forget_recovered_loss(c, xml_id(element));
        }
        if (node == NULL || node->remote == NULL || !remote_is_wanted(node->remote)) {
            continue;
        }
        node->in_maintenance = xml_get_true(element, "node_in_maintenance");
        state = node_state_add(c, status, peers_get_remote(c->peers, node->name), 0, __func__);
        if (state) {
            xml_set(state, "node_in_maintenance", node->in_maintenance ? "1" : "0");
            core_cib_call(c, "cib_modify", "status", status, CIB_QUORUM_OVERRIDE | CIB_CAN_CREATE, NULL, NULL,
                          NULL);
        }
    }
}
