/* The history of a remote node in a CIB that was replaced or edited, as when partitions merge.
 *
 * A cluster node reports its own history again when it joins. Nobody joins for a remote node, so the host of
 * its connection compares the CIB with its memory, and writes what differs. It erases nothing that it knows:
 * a probe would record the present parameters, and hide a restart that is due. */
#include "pacemaker/crmd/remote/remote_private.h"
#include "lib/common/config/history_entry.h"

/* A host that has started the connection knows the whole history. One that has taken it over does not know
 * the results of the hosts before it, which are true as long as the executor is the same. */
static bool inherits_results(const struct remote_conn *conn, const xmlNode *state)
{
    const char *life = text_or(xml_get(state, "executor_life"), "");

    return conn->taken_over && (*life == '\0' || conn->life == NULL || same_text(life, conn->life));
}

static void erase_entry(struct crmd *c, const struct exec_node *node, const xmlNode *op)
{
    g_autofree char *xpath = g_strdup_printf(STATE_PATH "//lrm_resource[@id='%s']/lrm_rsc_op[@id='%s']",
                                             node->name, xml_id(op->parent), xml_id(op));

    log_notice("Deleting %s of remote node %s from the CIB: it is out of date", xml_id(op), node->name);
    core_cib_call(c, "cib_delete", xpath, NULL, CIB_QUORUM_OVERRIDE | CIB_XPATH, NULL, NULL, NULL);
}

/* A stop leaves the entries of the monitors that it has ended. They are true, and the scheduler passes over
 * them, but their deletion would interrupt the transition. An entry from an earlier life of the executor may
 * have a higher call ID than the stop, and would then count. */
static bool has_ended_with_stop(const xmlNode *op, const xmlNode *known)
{
    struct history_entry entry = entry_of(op), latest = entry_latest(known);

    return latest.xml != NULL && latest.task == TASK_STOP && entry.call_id < latest.call_id &&
           !entry_is_failure(&entry);
}

/* A pending entry that this host does not await would keep the DC waiting. Of a known resource, the results
 * of operations that do not recur stay: the memory may have lost the probe that has its digest. */
static void erase_unknown(struct crmd *c, const struct exec_node *node, const xmlNode *stored,
                          const xmlNode *known, bool inherits)
{
    if (known == NULL && !inherits) {
        log_notice("Deleting the history of %s on remote node %s: it is out of date", xml_id(stored),
                   node->name);
        history_erase(c, node->name, xml_id(stored));
        return;
    }
    xml_foreach(op, stored, "lrm_rsc_op") {
        bool may_be_true =
            (inherits || xml_int_or(op, "interval", 0) == 0 || has_ended_with_stop(op, known)) &&
            entry_status(op) != EXEC_PENDING;

        if (!may_be_true && xml_id(op) != NULL && xml_find(known, "lrm_rsc_op", "id", xml_id(op)) == NULL) {
            erase_entry(c, node, op);
        }
    }
}

static bool has_all(const xmlNode *stored, const xmlNode *known)
{
    xml_foreach(op, known, "lrm_rsc_op") {
        const xmlNode *copy = xml_find(stored, "lrm_rsc_op", "id", xml_id(op));

        if (!same_text(xml_get(copy, "transition-magic"), xml_get(op, "transition-magic"))) {
            return false;
        }
    }
    return true;
}

static void history_read(struct crmd *c, int call_id, int rc, const xmlNode *output, void *name)
{
    struct exec_node *node = remote_find(c, name);

    if ((rc != 0 && rc != -ENXIO) || node == NULL || node->remote->state != REMOTE_UP ||
        lrm_ignores_results(node)) {
        return;
    }
    /* The DC writes the states again, and makes all nodes join. A state that we created before could precede
     * those of the cluster nodes, and with shutdown-lock every scheduler would take the node for offline. */
    if (rc == -ENXIO && !node->remote->lacks_state) {
        node->remote->lacks_state = true;
        return;
    }
    node->remote->lacks_state = false;

    const xmlNode *state = rc == 0 ? output : NULL;
    const xmlNode *stored = xml_first(xml_first(state, "lrm"), "lrm_resources");
    XML_AUTO xmlNode *status = xml_new("status");
    const xmlNode *known = history_add_remote(c, node, status);
    bool is_complete = true;

    xml_foreach(resource, known, "lrm_resource") {
        is_complete =
            is_complete && has_all(xml_find(stored, "lrm_resource", "id", xml_id(resource)), resource);
    }
    if (!is_complete) {
        log_notice("Recording the history of remote node %s again: the CIB lacks results", node->name);
        core_cib_call(c, "cib_modify", "status", status, CIB_QUORUM_OVERRIDE | CIB_CAN_CREATE, NULL, NULL,
                      NULL);
    }
    xml_foreach(resource, stored, "lrm_resource") {
        if (xml_id(resource) != NULL) {
            erase_unknown(c, node, resource, xml_find(known, "lrm_resource", "id", xml_id(resource)),
                          inherits_results(node->remote, state));
        }
    }
}

static void read_history(struct crmd *c, struct exec_node *node)
{
    if (node->connected) {
        g_autofree char *xpath = g_strdup_printf(STATE_PATH, node->name);

        core_cib_call(c, "cib_query", xpath, NULL, CIB_XPATH | CIB_SCOPE_LOCAL, history_read,
                      g_strdup(node->name), g_free);
    }
}

static void read_afresh(struct crmd *c, struct exec_node *node)
{
    if (node->remote != NULL) {
        node->remote->lacks_state = false;
        read_history(c, node);
    }
}

void remote_restore_histories(struct crmd *c)
{
    lrm_foreach_node(c, read_afresh);
}

static void read_if_put_off(struct crmd *c, struct exec_node *node)
{
    if (node->remote != NULL && node->remote->lacks_state) {
        read_history(c, node);
    }
}

void remote_restore_histories_at_join(struct crmd *c)
{
    lrm_foreach_node(c, read_if_put_off);
}
