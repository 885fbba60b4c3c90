/* Telling administrators' agents of changed attributes (attrd_alerts.h). */
#include "config.h"

#include "pacemaker/attrd/attrd_alerts.h"
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <time.h>
#include <glib.h>
#include "lib/common/config/alert_config.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/daemon/local_time.h"
#include "lib/common/ipc/ipc.h"
#include "lib/common/log.h"
#include "lib/common/xml/message.h"
#include "lib/common/time_format.h"
#include "lib/common/xml/xml.h"

#define OPTION_NOTIFY_ORIGINATOR "2"    /* the executor tells the outcome to nobody else */

static GPtrArray *alerts;       /* struct alert */
static ipc_conn_t *executor;

static void disconnect(void)
{
    ipc_disconnect(executor);
    executor = NULL;
}

void attrd_alerts_free(void)
{
    g_clear_pointer(&alerts, g_ptr_array_unref);
    disconnect();
}

void attrd_alerts_read(xmlNode *element)
{
    g_clear_pointer(&alerts, g_ptr_array_unref);
    alerts = alerts_parse(element, local_time_now());
}

/* ---- sending ---- */

static void executor_closed(ipc_conn_t *conn, void *arg)
{
    disconnect();
}

static int connect_executor(void)
{
    static const ipc_conn_ops_t ops = {.closed = executor_closed};
    XML_AUTO xmlNode *request = xml_new("lrmd_command");
    int rc = 0;

    if (executor != NULL) {
        return 0;
    }
    executor = ipc_open("lrmd", &ops, NULL, &rc);
    if (executor == NULL) {
        return rc;
    }
    xml_set(request, "t", "lrmd");
    xml_set(request, "lrmd_op", "register");
    xml_set(request, "lrmd_clientname", "attrd");
    xml_set(request, "lrmd_protocol_version", "1.1");
    rc = ipc_ask(executor, request);
    if (rc < 0) {
        disconnect();
    }
    return rc;
}

/* What happened; all agents hear of the same moment. */
struct event {
    const char *node, *attribute, *value;
    uint32_t node_id;
    struct timeval when;
};

static GHashTable *values_of(const struct alert *alert, const struct event *event)
{
    struct tm fields;

    localtime_r(&event->when.tv_sec, &fields);

    char *text = time_format(alert->format, &fields, (unsigned)event->when.tv_usec);
    const struct alert_time when = {text, event->when.tv_sec, (int)event->when.tv_usec};
    GHashTable *values = alert_values_new(alert, "attribute", &when);

    free(text);
    alert_put(values, "node", event->node);
    alert_put_int(values, "nodeid", event->node_id);
    alert_put(values, "attribute_name", event->attribute);
    alert_put(values, "attribute_value", event->value);
    alert_put_all(values, alert->environment);
    return values;
}

static xmlNode *execution(const struct alert *alert, const struct event *event)
{
    xmlNode *request = xml_new("lrmd_command");
    xmlNode *data = xml_add(xml_add(request, "lrmd_calldata"), "lrmd_alert");
    xmlNode *environment = xml_add(data, "attributes");
    GHashTable *values = values_of(alert, event);
    GHashTableIter iter;
    gpointer name = NULL, text = NULL;

    xml_set(request, "t", "lrmd");
    xml_set(request, "lrmd_op", "lrmd_alert_exec");
    xml_set_int(request, "lrmd_timeout", alert->timeout_ms);
    xml_set(request, "lrmd_callopt", OPTION_NOTIFY_ORIGINATOR);
    xml_set(data, "lrmd_origin", program_name());
    xml_set(data, "lrmd_alert_id", alert->id);
    xml_set(data, "lrmd_alert_path", alert->path);
    xml_set_int(data, "lrmd_timeout", alert->timeout_ms);
    g_hash_table_iter_init(&iter, values);
    while (g_hash_table_iter_next(&iter, &name, &text)) {
        xml_set(environment, name, text);
    }
    g_hash_table_unref(values);
    return request;
}

void attrd_alerts_send(const char *node, uint32_t node_id, const char *attribute, const char *value)
{
    struct event event = {.node = node, .attribute = attribute, .value = value, .node_id = node_id};

    gettimeofday(&event.when, NULL);
    for (guint i = 0; alerts != NULL && i < alerts->len; i++) {
        const struct alert *alert = alerts->pdata[i];

        if (!alert_wants_attribute(alert, attribute)) {
            continue;
        }
        int rc = connect_executor();

        if (rc == 0) {
            XML_AUTO xmlNode *request = execution(alert, &event);

            rc = ipc_ask(executor, request);
        }
        if (rc < 0) {
            log_warn("Could not run alert %s for %s[%s]: %s", alert->id, attribute, node, pcmk_strerror(rc));
        }
    }
}
