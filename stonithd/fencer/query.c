/* The answer to a query: the capable devices, with their timeouts and delays (fencer.md §7.2). */
#include "config.h"
#include "stonithd/fencer/fencer_internal.h"

#include <string.h>

#include "pacemaker/common/log.h"
#include "pacemaker/common/results.h"
#include "pacemaker/common/xml/xml.h"
#include "pacemaker/services/agents.h"

typedef struct {
    fencer_t *fencer;
    xmlNode *request;
    char *from; /* peer, or NULL: a client of ours */
    char *target, *action;
} query_t;

static void query_free(query_t *query)
{
    xml_free(query->request);
    g_free(query->from);
    g_free(query->target);
    g_free(query->action);
    g_free(query);
}

/* What goes for one action on that device. */
static void add_action_info(fencer_t *f, xmlNode *node, const device_t *device, const char *action,
                            const char *target, bool allow_suicide)
{
    int timeout_s = device_own_timeout(device, action), delay_base_s = 0, delay_max_s = 0;

    device_delays(device, action, target, &delay_base_s, &delay_max_s);
    if (device_requires_on(device, action)) {
        xml_set_int(node, "st_required", 1);
    }
    if (timeout_s > 0) {
        xml_set_int(node, "st_action_timeout", timeout_s);
    }
    /* who asks adds the longest delay to the time it waits for us */
    if (delay_max_s > 0) {
        xml_set_int(node, "st_delay_max", delay_max_s);
    }
    if (delay_base_s > 0) {
        xml_set_int(node, "st_delay_base", delay_base_s);
    }
    if (!device_may_do_alone(device, action, target, f->own_name, allow_suicide)) {
        xml_set(node, "st_action_disallowed", "true");
    }
}

static void add_device(xmlNode *list, const device_t *device, const query_t *query, bool allow_suicide)
{
    fencer_t *f = query->fencer;
    xmlNode *node = xml_add(list, "st_device_id");
    const char *action = query->action;

    xml_set(node, "id", device->id);
    xml_set(node, "namespace", device->name_space);
    xml_set(node, "agent", device->agent);
    xml_set_int(node, "st_monitor_verified", device->verified);
    xml_set_int(node, "st_device_support_flags", device->flags);
    if (action != NULL) {
        add_action_info(f, node, device, device_real_action(device, action), query->target, allow_suicide);
    }
    if (action != NULL && strcmp(action, "reboot") == 0) {
        static const char *const parts[] = {"off", "on"};

        for (size_t i = 0; i < G_N_ELEMENTS(parts); i++) {
            xmlNode *part = xml_add(node, "st_device_action");
            xml_set(part, "id", parts[i]);
            add_action_info(f, part, device, parts[i], query->target, allow_suicide && i == 0);
        }
    }
    if (query->target == NULL) {
        rsc_params_to_xml(node, device->params);
    }
}

static void on_query_done(GPtrArray *ids, void *arg)
{
    query_t *query = arg;
    fencer_t *f = query->fencer;
    bool allow_suicide = (xml_int_or(query->request, "st_callopt", 0) & (int)ST_OPT_ALLOW_SUICIDE) != 0;
    fence_result_t ok = {.exit_status = CRM_EX_OK, .op_status = EXEC_DONE};
    XML_AUTO xmlNode *list = xml_new("stonith_query_capable_device_cb");
    unsigned count = 0;

    xml_set(list, "st_target", query->target);
    for (guint i = 0; i < ids->len; i++) {
        const device_t *device = devices_find(f, g_ptr_array_index(ids, i));
        if (device != NULL) {
            count++;
            add_device(list, device, query, allow_suicide);
        }
    }
    xml_set_int(list, "st-available-devices", count);
    log_debug("Found %u matching device%s for '%s' targeting %s", count, count == 1 ? "" : "s",
              query->action != NULL ? query->action : "*", query->target != NULL ? query->target : "*");
    XML_AUTO xmlNode *reply = fencer_new_reply(query->request, &ok, list);
    if (query->from != NULL) {
        xml_set(reply, "st_boot_id", fencer_boot_id(f));
    }
    fencer_answer(f, query->request, query->from, reply);
    query_free(query);
}

void query_answer(fencer_t *f, const xmlNode *request, const char *from)
{
    query_t *query = g_new0(query_t, 1);
    bool allow_suicide = (xml_int_or(request, "st_callopt", 0) & (int)ST_OPT_ALLOW_SUICIDE) != 0;

    *query = (query_t){
        .fencer = f,
        .request = xml_copy(request),
        .from = g_strdup(from),
        .target = g_strdup(message_value(request, "st_target")),
        .action = g_strdup(message_value(request, "st_device_action")),
    };
    search_start(f, query->target, query->action, allow_suicide, xml_int_or(request, "st_timeout", 0),
                 on_query_done, query);
}
