/* Changes of the CIB as the transition engine sees them (controller.md §4.7). */
#include "pacemaker/crmd/transition/transition_private.h"
#include "lib/common/config/secrets.h"

/* Whether to look at the remaining changes of the patch. */
enum scan { SCAN_ON, SCAN_STOP };

/* The text in quotes of PATH's component NAME[@id='TEXT'], malloc'ed; NULL when there is none. */
static char *quoted_id(const char *path, const char *component)
{
    char *prefix = g_strdup_printf("/%s[@id='", component);
    const char *start = strstr(path, prefix);
    const char *end = start ? strchr(start + strlen(prefix), '\'') : NULL;
    char *id =
        end ? g_strndup(start + strlen(prefix), (gsize)(end - start - (ptrdiff_t)strlen(prefix))) : NULL;

    g_free(prefix);
    return id;
}

/* The last text in quotes. */
static char *last_quoted(const char *path)
{
    const char *end = strrchr(path, '\'');
    const char *start = end;

    if (end == NULL || end == path) {
        return NULL;
    }
    do {
        start--;
    } while (start > path && *start != '\'');
    return *start == '\'' ? g_strndup(start + 1, (gsize)(end - start - 1)) : NULL;
}

static char *node_of_path(const char *path)
{
    char *id = quoted_id(path, "node_state");

    return id ? id : quoted_id(path, "lrm");
}

static void abort_by_deletion(struct crmd *c, const char *path, const char *text)
{
    char *detail = g_strdup_printf(" by deletion of %s", path);

    te_abort(c, SCORE_INF, DONE_RESTART, text, detail);
    g_free(detail);
}

static void abort_by_change(struct crmd *c, const char *op, const xmlNode *element, const char *path,
                            const char *text)
{
    char *detail = NULL;

    if (same_text(op, "delete") || element == NULL) {
        abort_by_deletion(c, path, text);
        return;
    }
    if (xml_is(element, "nvpair")) {
        g_autoptr(GHashTable) declared = metadata_private_names(c);
        /* This line reaches the system log, and no rule can recognise each secret in a parameter. */
        bool is_parameter = strstr(path, "/instance_attributes") && !g_str_has_prefix(path, "/cib/status/");
        bool is_masked = is_parameter || secret_attribute(element, "value", declared);
        const char *value = is_masked ? SECRET_MASK : xml_get(element, "value");

        detail = g_strdup_printf(" by %s doing %s %s=%s", text_or(xml_id(element), "nvpair"), op,
                                 text_or(xml_get(element, "name"), "?"), text_or(value, ""));
    } else if (xml_id(element)) {
        detail = g_strdup_printf(" by %s.%s '%s'", xml_name(element), xml_id(element), op);
    } else {
        detail = g_strdup_printf(" by %s '%s'", xml_name(element), op);
    }
    te_abort(c, SCORE_INF, DONE_RESTART, text, detail);
    g_free(detail);
}

/* ---- results inside created or changed elements ---- */

static void process_resource(struct crmd *c, const xmlNode *resource, const char *node)
{
    const char *lock = xml_get(resource, "shutdown-lock");

    xml_foreach(op, resource, "lrm_rsc_op") {
        te_process_result(c, op, node);
    }
    if (lock && int_parse(lock, 0) == 0) {
        abort_by_change(c, "modify", resource, "", "Shutdown lock cleared");
    }
}

static void process_resources(struct crmd *c, const xmlNode *resources, const char *node)
{
    const xmlNode *first = xml_first(resources, "lrm_resource");

    /* a whole history at once cannot be the answer to something we asked for */
    if (c->te->graph && c->te->graph->pending == 0 && first && xml_next(first, "lrm_resource")) {
        te_abort(c, SCORE_INF, DONE_RESTART, "History refresh", NULL);
        return;
    }
    xml_foreach(resource, resources, "lrm_resource") {
        process_resource(c, resource, node);
    }
}

static void process_state(struct crmd *c, const xmlNode *state, const char *node)
{
    xml_foreach(lrm, state, "lrm") {
        xml_foreach(resources, lrm, "lrm_resources") {
            process_resources(c, resources, node);
        }
    }
}

static void process_status(struct crmd *c, const xmlNode *status, const char *op)
{
    xml_foreach(state, status, NULL) {
        if (xml_is(state, "node_state") && xml_id(state)) {
            process_state(c, state, xml_id(state));
        } else if (xml_is(state, "tickets")) {
            abort_by_change(c, op, state, "/cib/status/tickets", "Ticket attribute change");
        }
    }
}

static void process_cib(struct crmd *c, const xmlNode *cib, const char *op)
{
    xml_foreach(section, cib, NULL) {
        if (xml_is(section, "status")) {
            process_status(c, section, op);
        } else if (xml_is(section, "configuration")) {
            abort_by_change(c, op, section, "/cib/configuration", "Non-status-only change");
        }
    }
}

static void process_element(struct crmd *c, const xmlNode *element, const char *op, const char *path)
{
    char *node;

    if (xml_is(element, "cib")) {
        process_cib(c, element, op);
        return;
    }
    if (xml_is(element, "status")) {
        process_status(c, element, op);
        return;
    }
    if (xml_is(element, "node_state")) {
        if (xml_id(element)) {
            process_state(c, element, xml_id(element));
        }
        return;
    }
    node = node_of_path(path);
    if (node == NULL && xml_is(element, "lrm") && xml_id(element)) {
        node = g_strdup(xml_id(element));
    }
    if (node == NULL) {
        log_warn("Ignoring change '%s' of %s at %s", op, xml_name(element), path);
        return;
    }
    if (xml_is(element, "lrm")) {
        process_resources(c, xml_first(element, "lrm_resources"), node);
    } else if (xml_is(element, "lrm_resources")) {
        process_resources(c, element, node);
    } else if (xml_is(element, "lrm_resource")) {
        process_resource(c, element, node);
    } else if (xml_is(element, "lrm_rsc_op")) {
        te_process_result(c, element, node);
    } else if (!xml_is(element, PENDING_REPORT)) {
        log_warn("Ignoring change '%s' of %s at %s", op, xml_name(element), path);
    }
    g_free(node);
}

/* ---- deletions ---- */

/* The action of the transition that takes the node down, if that explains deletions in the node's state. It
 * does not while the scheduler works on an input from before the deletion: that plan replaces this one. */
static const struct te_action *expected_down(struct crmd *c, const char *node)
{
    bool is_scheduling = fsa_timer_running(c, CRMD_TIMER_SCHEDULER) || c->te->sched_reply != NULL;

    return is_scheduling ? NULL : te_find_downed(c, node);
}

/* A node that shuts down keeps its history. Fencing erases it, and so does a new remote connection. */
static bool expects_erased_history(struct crmd *c, const char *node)
{
    const struct te_action *down = expected_down(c, node);

    if (down == NULL) {
        return false;
    }
    bool reconnects = te_is_remote_connection(down) && !c->te->graph->complete;

    return down->task == TASK_STONITH || reconnects;
}

static void process_deletion(struct crmd *c, const char *path)
{
    char *node = node_of_path(path);

    if (strstr(path, "/lrm_rsc_op[")) {
        char *key = last_quoted(path);

        if (key == NULL || node == NULL || !te_confirm_cancel(c, key, node)) {
            abort_by_deletion(c, path, "Resource operation removal");
        }
        g_free(key);
    } else if (strstr(path, "/lrm[")) {
        if (!expects_erased_history(c, node)) {
            abort_by_deletion(c, path, "Resource state removal");
        }
    } else if (strstr(path, "/node_state[")) {
        if (!expects_erased_history(c, node)) {
            abort_by_deletion(c, path, "Node state removal");
        }
    }
    g_free(node);
}

static bool is_stop(struct te_action *action, const void *arg)
{
    return action->task == TASK_STOP;
}

/* The executor of a remote node or a virtual machine was stopped, and the cluster does not stop its machine.
 * A decision would start the connection at once, and ban it or restart the machine when that fails. So the
 * node has time to reboot, and its former host reports when it is back. */
static bool only_executor_leaves(struct crmd *c, const struct te_action *down)
{
    const char *machine = te_meta(down, "CRM_meta_container");

    if (machine == NULL) {
        return te_is_remote_connection(down);
    }
    return g_hash_table_contains(c->te->guest_machines, machine) &&
           graph_find_of(c->te->graph, machine, is_stop, NULL) == NULL;
}

static bool is_still_away(struct crmd *c, const struct te_action *action)
{
    return action->task == TASK_STOP && te_is_remote_connection(action) && !action->listens_again &&
           xml_first(action->xml, "downed") != nullptr && only_executor_leaves(c, action);
}

/* A decision starts the connections of all nodes that have left together. So it waits for the last one. */
void te_remote_listens(struct crmd *c, const char *node)
{
    struct te_action *down = te_find_downed(c, node);

    if (down != nullptr) {
        down->listens_again = true;
    }
    for (guint i = 0; c->te->graph != nullptr && i < c->te->graph->synapses->len; i++) {
        const struct te_synapse *synapse = c->te->graph->synapses->pdata[i];

        for (guint k = 0; k < synapse->actions->len; k++) {
            if (is_still_away(c, synapse->actions->pdata[k])) {
                log_notice("Not connecting to %s yet: another node has left too, and is not back", node);
                return;
            }
        }
    }
    te_abort(c, 0, DONE_RESTART, "Pacemaker Remote node is back", nullptr);
}

/* A cluster node that is down returns by a join, which has its own decision. A remote or guest node returns
 * only if the scheduler starts its connection, and the attribute "shutdown" may have kept it from that. */
static enum scan process_transient(struct crmd *c, const char *op, const xmlNode *element, const char *path)
{
    g_autofree char *node = node_of_path(path);

    if (!same_text(op, "delete") || expected_down(c, node) == NULL) {
        abort_by_change(c, op, element, path, "Transient attribute change");
        return SCAN_STOP;
    }
    log_debug("Attributes of %s are deleted because it is going down", node);
    if (peers_find_remote(c->peers, node) && !only_executor_leaves(c, expected_down(c, node))) {
        te_schedule_again(c, "Attributes of a remote node deleted");
    }
    return SCAN_ON;
}

/* ---- a patch ---- */

static const xmlNode *change_element(const xmlNode *change, const char *op)
{
    if (same_text(op, "create")) {
        return xml_first(change, NULL);
    }
    if (same_text(op, "modify")) {
        return xml_first(xml_first(change, "change-result"), NULL);
    }
    return NULL;
}

/* What the CIB managers note about their disks decides nothing. A deletion has only the path. */
static bool is_notice_on_disks(const xmlNode *element, const char *path)
{
    return xml_is(element, "cib_unsaved") || g_str_has_suffix(path, "]/cib_unsaved") ||
           xml_is(element, "cib_unreplicated") || g_str_has_suffix(path, "]/cib_unreplicated");
}

static enum scan process_change(struct crmd *c, const xmlNode *change)
{
    const char *op = xml_get(change, "operation");
    const char *path = xml_get(change, "path");
    const xmlNode *element;

    if (op == NULL || path == NULL || g_str_has_prefix(path, "/cib/status/claims")) {
        return SCAN_ON;
    }
    if (same_text(op, "move") && strstr(path, "/cib/configuration/resources") == NULL) {
        return SCAN_ON;
    }
    element = change_element(change, op);
    if (element == NULL && (same_text(op, "create") || same_text(op, "modify"))) {
        return SCAN_ON;         /* a comment */
    }
    if (xml_is(element, "claims") || is_notice_on_disks(element, path)) {
        return SCAN_ON;
    }
    if (strstr(path, "/cib/configuration")) {
        abort_by_change(c, op, element, path, "Configuration change");
        return SCAN_STOP;
    }
    if (strstr(path, "/tickets") || xml_is(element, "tickets")) {
        abort_by_change(c, op, element, path, "Ticket attribute change");
        return SCAN_STOP;
    }
    if (strstr(path, "/transient_attributes[") || xml_is(element, "transient_attributes")) {
        return process_transient(c, op, element, path);
    }
    if (same_text(op, "delete")) {
        process_deletion(c, path);
    } else if (element) {
        process_element(c, element, op, path);
    }
    return SCAN_ON;
}

/* Where the engine is interested in changes at all. */
static bool te_listens(const struct crmd *c)
{
    if (!crmd_has(c, F_TE_CONNECTED) || c->te->graph == NULL) {
        return false;
    }
    return !c->te->graph->complete || c->state == S_IDLE || c->state == S_TRANSITION_ENGINE
           || c->state == S_POLICY_ENGINE;
}

void te_cib_changed(struct crmd *c, const xmlNode *patchset)
{
    if (!te_listens(c)) {
        return;
    }
    if (int_parse(xml_get(patchset, "format"), 1) < 2) {
        te_abort(c, SCORE_INF, DONE_RESTART, "Change in an old format", NULL);
        return;
    }
    xml_foreach(change, patchset, "change") {
        if (process_change(c, change) == SCAN_STOP) {
            return;
        }
    }
}
