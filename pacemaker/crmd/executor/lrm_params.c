/* The parameters of a request, and the operation that they describe (controller.md §5.4). */
#include "pacemaker/crmd/executor/executor_private.h"

static void add_param(GHashTable *params, const char *name, const char *value)
{
    if (strcmp(name, "CRM_meta_op_target_rc") != 0 && !g_hash_table_contains(params, name)) {
        g_hash_table_insert(params, g_strdup(name), g_strdup(value));
    }
}

GHashTable *request_params(const xmlNode *data)
{
    GHashTable *params = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    const xmlNode *attributes = xml_first(data, "attributes");

    for (const xmlAttr *attr = attributes ? attributes->properties : NULL; attr; attr = attr->next) {
        const char *value = xml_get(attributes, (const char *)attr->name);

        if (value) {
            add_param(params, (const char *)attr->name, value);
        }
    }
    xml_foreach(param, attributes, "param") {
        if (xml_get(param, "name") && xml_get(param, "value")) {
            add_param(params, xml_get(param, "name"), xml_get(param, "value"));
        }
    }
    return params;
}

enum pcmk_task request_task(const xmlNode *msg)
{
    return task_named(xml_get(message_data(msg), "operation"));
}

unsigned request_param_ms(GHashTable *params, const char *name)
{
    long long ms = int_parse(g_hash_table_lookup(params, name), 0);

    return ms < 0 ? 0 : ms > INT32_MAX ? INT32_MAX : (unsigned)ms;
}

/* A stop is requested with the instance parameters that the resource was started with. Quorate's executor
 * remembers them itself, but upstream's on a remote node does not. After an unfinished live migration, the
 * scheduler may know that the service has the configured values. */
static void use_stop_params(GHashTable *params, const struct rsc_history *history)
{
    GHashTableIter iter;
    gpointer name, value;

    if (history == NULL || history->stop_params == NULL ||
        g_hash_table_contains(params, "CRM_meta_as_configured")) {
        return;
    }
    g_hash_table_iter_init(&iter, params);
    while (g_hash_table_iter_next(&iter, &name, NULL)) {
        if (strncmp(name, "CRM_meta_", 9) != 0) {
            g_hash_table_iter_remove(&iter);
        }
    }
    g_hash_table_iter_init(&iter, history->stop_params);
    while (g_hash_table_iter_next(&iter, &name, &value)) {
        g_hash_table_replace(params, g_strdup(name), g_strdup(value));
    }
}

/* Fill event from a request; its params are the caller's to destroy. */
void event_of_request(struct exec_node *node, const xmlNode *data, const char *rsc_id, const char *class,
                      const char *op, lrmd_event_t *event)
{
    GHashTable *params = request_params(data);

    memset(event, 0, sizeof *event);
    event->node = node->name;
    event->rsc_id = rsc_id;
    event->op_type = op;
    event->task = task_named(op);
    event->user_data = xml_get(data, "transition-key");
    event->params = params;
    event->timeout_ms = request_param_ms(params, "CRM_meta_timeout");
    event->interval_ms = request_param_ms(params, "CRM_meta_interval");
    event->start_delay_ms = request_param_ms(params, "CRM_meta_start_delay");
    event->status = EXEC_PENDING;
    event->rc = OCF_UNKNOWN;
    event->call_id = -1;
    if (same_text(class, "stonith") && event->interval_ms > 0 && event->task == TASK_MONITOR) {
        const char *special = g_hash_table_lookup(params, "pcmk_monitor_timeout");

        event->timeout_ms = special ? interval_parse(special, NULL) : event->timeout_ms;
    }
    if (event->timeout_ms == 0) {
        event->timeout_ms = event->interval_ms;
    }
    if (event->task == TASK_STOP || event->task == TASK_START) {
        event->interval_ms = 0;
    }
    if (event->task == TASK_STOP) {
        use_stop_params(params, history_get(node, rsc_id, NULL));
    }
}
