/* Client side of the attribute manager (attrd_client.h). */
#include "config.h"

#include "pacemaker/attrd/attrd_client.h"
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include "lib/common/daemon/daemon.h"
#include "lib/common/ipc/ipc.h"
#include "lib/common/log.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"

static ipc_conn_t *conn;

void attrd_client_close(void)
{
    ipc_disconnect(conn);
    conn = NULL;
}

static xmlNode *new_request(const char *task, const char *user)
{
    xmlNode *request = xml_new("attrd_request");

    xml_set(request, "t", "attrd");
    xml_set(request, "src", program_name());
    xml_set(request, "task", task);
    xml_set(request, "attr_user", user);
    return request;
}

/* Send and wait for the answer, reconnecting once when the manager was restarted. A request with a sync
 * point is not repeated: it may have been applied while we waited, and may count up. Frees request. */
static int call(xmlNode *request, xmlNode **reply)
{
    bool waits = xml_get(request, "attr_sync_point") != NULL;
    int rc = -ENOTCONN;

    for (unsigned try = 0; try < (waits ? 1 : 2) && rc == -ENOTCONN; try++) {
        if (conn != NULL && !ipc_conn_alive(conn)) {
            attrd_client_close();
        }
        if (conn == NULL) {
            conn = ipc_connect(ATTRD_SERVICE, 0, NULL, NULL, &rc);
        }
        if (conn == NULL) {
            break;
        }
        rc = ipc_call(conn, request, 0, IPC_PATIENCE_MS, reply);
    }
    if (rc < 0) {
        log_debug("Request %s to the attribute manager failed: %s", xml_get(request, "task"),
                  pcmk_strerror(rc));
    }
    if (rc == -ENOTCONN || rc == -ETIMEDOUT) {
        attrd_client_close();
    }
    xml_free(request);
    return rc;
}

int attrd_ack_result(const xmlNode *reply)
{
    long long status = CRM_EX_INDETERMINATE;

    if (xml_is(reply, "nack")) {
        return -ECOMM;          /* from the node that relays for a remote node */
    }
    xml_get_int(reply, "status", &status);
    switch (status) {
        case CRM_EX_PROTOCOL:
            return -EPROTO;
        case CRM_EX_TIMEOUT:
            return -ETIMEDOUT;
        case CRM_EX_INVALID_PARAM:
            return -EINVAL;
        case CRM_EX_NOSUCH:
            return -ENXIO;
        case CRM_EX_INSUFFICIENT_PRIV:
            return -EACCES;
        case CRM_EX_UNAVAILABLE:
            return -EBUSY;
        default:
            return 0;
    }
}

static int call_acked(xmlNode *request)
{
    XML_AUTO xmlNode *reply = NULL;
    int rc = call(request, &reply);

    return rc != 0 ? rc : attrd_ack_result(reply);
}

int attrd_wait_flag(const char *until)
{
    if (strcmp(until, "local") == 0) {
        return ATTRD_WAIT_LOCAL;
    }
    if (strcmp(until, "cluster") == 0) {
        return ATTRD_WAIT_CLUSTER;
    }
    return strcmp(until, "no") == 0 ? ATTRD_NONE : -EINVAL;
}

xmlNode *attrd_update_request(const struct attrd_update *update)
{
    const char *task = (update->flags & ATTRD_BOTH) != 0    ? "update-both"
                       : (update->flags & ATTRD_DELAY) != 0 ? "update-delay"
                                                            : "update";
    xmlNode *request = new_request(task, update->user);

    xml_set(request, (update->flags & ATTRD_PATTERN) != 0 ? "attr_regex" : "attr_name", update->name);
    if ((update->flags & ATTRD_DELAY) == 0) {
        xml_set(request, "attr_value", update->value);
    }
    xml_set(request, "attr_dampening", update->dampen);
    xml_set(request, "attr_set", update->set);
    xml_set(request, "attr_set_type", (update->flags & ATTRD_UTILIZATION) != 0 ? "utilization" : NULL);
    if ((update->flags & (ATTRD_WAIT_LOCAL | ATTRD_WAIT_CLUSTER)) != 0) {
        xml_set(request, "attr_sync_point", (update->flags & ATTRD_WAIT_CLUSTER) != 0 ? "cluster" : "local");
    }
    xml_set(request, "attr_host", update->node);
    xml_set_int(request, "attr_is_remote", (update->flags & ATTRD_REMOTE) != 0);
    xml_set_int(request, "attr_is_private", (update->flags & ATTRD_PRIVATE) != 0);
    return request;
}

int attrd_client_update(const struct attrd_update *update)
{
    return update->name != NULL ? call_acked(attrd_update_request(update)) : -EINVAL;
}

int attrd_client_set(const char *node, const char *name, const char *value, unsigned flags)
{
    const struct attrd_update update = {.node = node, .name = name, .value = value, .flags = flags};

    return attrd_client_update(&update);
}

xmlNode *attrd_clear_request(const char *node, const char *resource, const char *operation,
                             const char *interval_spec, const char *user, unsigned flags)
{
    xmlNode *request = new_request("clear-failure", user);

    xml_set(request, "attr_host", node);
    xml_set(request, "attr_resource", resource);
    xml_set(request, "attr_clear_operation", operation);
    xml_set(request, "attr_clear_interval", interval_spec);
    xml_set_int(request, "attr_is_remote", (flags & ATTRD_REMOTE) != 0);
    return request;
}

int attrd_client_clear_failures(const char *node, const char *resource, const char *operation,
                                const char *interval_spec, const char *user, unsigned flags)
{
    return call_acked(attrd_clear_request(node, resource, operation, interval_spec, user, flags));
}

xmlNode *attrd_peer_remove_request(const char *name, unsigned id)
{
    xmlNode *request = new_request("peer-remove", NULL);

    xml_set(request, "attr_host", name);
    if (id != 0) {
        xml_set_int(request, "attr_host_id", id);
    }
    return request;
}

int attrd_client_peer_remove(const char *name, unsigned id)
{
    return name != NULL || id != 0 ? call_acked(attrd_peer_remove_request(name, id)) : -EINVAL;
}

xmlNode *attrd_refresh_request(void)
{
    return new_request("refresh", NULL);
}

int attrd_client_refresh(void)
{
    return call_acked(attrd_refresh_request());
}

int attrd_client_query(const char *name, const char *node,
                       void (*fn)(const char *node, const char *name, const char *value, void *arg),
                       void *arg)
{
    xmlNode *request = new_request("query", NULL);
    XML_AUTO xmlNode *reply = NULL;

    xml_set(request, "attr_name", name);
    xml_set(request, "attr_host", node);

    int rc = call(request, &reply);

    if (rc < 0) {
        return rc;
    }
    if (xml_get(reply, "attr_name") == NULL) {
        rc = attrd_ack_result(reply);
        return rc == -ETIMEDOUT || rc == -EACCES || rc == -EBUSY ? rc : -ENXIO;
    }
    xml_foreach(entry, reply, "node") {
        fn(xml_get(entry, "attr_host"), name, xml_get(entry, "attr_value"), arg);
    }
    return 0;
}

/* An agent gets it with the prefix. Pacemaker 2.1.5 reads it without, so some callers set it that way. */
static const char *agent_variable(const char *name)
{
    g_autofree char *prefixed = g_strconcat("OCF_RESKEY_", name, NULL);

    return text_or(getenv(prefixed), getenv(name));
}

const char *attrd_default_node(const char *node)
{
    const char *found = NULL;

    if (node != NULL && !same_name(node, "auto") && !same_name(node, "localhost")) {
        return node;
    }
    if (same_name(agent_variable("CRM_meta_container_attribute_target"), "host")) {
        found = agent_variable("CRM_meta_physical_host");
    }
    if (found == NULL) {
        found = getenv("OCF_RESKEY_CRM_meta_on_node");
    }
    return found != NULL ? found : node;
}
