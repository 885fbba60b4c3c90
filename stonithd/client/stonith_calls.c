/* The fencer's client: one function a request, history, agents (fencer.md §3.1, §10, §11). */
#include "config.h"
#include "stonithd/client/stonith_internal.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "lib/common/daemon/daemon.h"
#include "lib/common/log.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "lib/services/agents.h"
#include "lib/services/fence_agents.h"

#define DEVICES_MAX 10000

/* ---- fencing ---- */

int stonith_fence(stonith_client_t *client, unsigned options, const char *target, const char *action,
                  unsigned timeout_s, unsigned tolerance_s, int delay_s, const char *why)
{
    g_autofree char *reason = g_strdup(why);
    fence_message_t request = {.kind = ST_FENCE, .target = target, .action = action, .grounds.why = reason,
                               .timeout_s = (int)timeout_s, .tolerance_s = (int)tolerance_s,
                               .delay_s = delay_s};

    return stonith_call(client, options, &request, NULL, NULL);
}

int stonith_confirm(stonith_client_t *client, unsigned options, const char *target)
{
    return stonith_fence(client, options | ST_OPT_MANUAL_ACK, target, "off", 0, 0, 0, NULL);
}

/* ---- one device ---- */

static void take_output(const fence_message_t *reply, void *output)
{
    *(char **)output = g_strdup(reply->result.output);
}

static int device_action(stonith_client_t *client, unsigned options, const char *device, const char *action,
                         const char *target, unsigned timeout_s, char **output)
{
    fence_message_t request = {.kind = ST_EXECUTE, .device = device, .action = action, .target = target,
                               .timeout_s = (int)timeout_s};

    if (output == NULL) {
        return stonith_call(client, options, &request, NULL, NULL);
    }
    *output = NULL;
    return stonith_call(client, options, &request, take_output, output);
}

int stonith_list(stonith_client_t *client, unsigned options, const char *device, unsigned timeout_s,
                 char **output)
{
    return device_action(client, options, device, "list", NULL, timeout_s, output);
}

int stonith_monitor(stonith_client_t *client, unsigned options, const char *device, unsigned timeout_s)
{
    return device_action(client, options, device, "monitor", NULL, timeout_s, NULL);
}

static void take_ids(const fence_message_t *reply, void *ids)
{
    for (guint i = 0; i < MIN(reply->offers->len, DEVICES_MAX); i++) {
        g_ptr_array_add(ids, g_strdup(g_array_index(reply->offers, fence_device_info_t, i).id));
    }
}

int stonith_query(stonith_client_t *client, const char *target, unsigned timeout_s, char ***devices)
{
    fence_message_t request = {.kind = ST_FIND, .target = target, .action = "off",
                               .timeout_s = (int)timeout_s};
    GPtrArray *ids = g_ptr_array_new_with_free_func(g_free);
    int rc = stonith_call(client, ST_OPT_SYNC_CALL | ST_OPT_ALLOW_SUICIDE, &request, take_ids, ids);
    int count = (int)ids->len;

    g_ptr_array_add(ids, NULL);
    *devices = (char **)g_ptr_array_free(ids, rc < 0);
    return rc < 0 ? rc : count;
}

int stonith_register_device(stonith_client_t *client, unsigned options, const char *id,
                            const char *name_space, const char *agent, GHashTable *params)
{
    fence_message_t request = {
        .kind = ST_DEVICE_ADD, .origin = program_name(),
        .definition = {.id = id, .agent = agent, .name_space = name_space, .params = params}};

    return stonith_call(client, options, &request, NULL, NULL);
}

int stonith_remove_device(stonith_client_t *client, unsigned options, const char *id)
{
    fence_message_t request = {.kind = ST_DEVICE_REMOVE, .origin = program_name(), .definition.id = id};

    return stonith_call(client, options, &request, NULL, NULL);
}

/* ---- topology ---- */

static xmlNode *level_data(const char *node, const char *pattern, const char *attr, const char *value,
                           int level)
{
    xmlNode *data = xml_new("fencing-level");

    xml_set_int(data, "id", level);
    xml_set_int(data, "index", level);
    if (node != NULL) {
        xml_set(data, "target", node);
    } else if (pattern != NULL) {
        xml_set(data, "target-pattern", pattern);
    } else {
        xml_set(data, "target-attribute", attr);
        xml_set(data, "target-value", value);
    }
    return data;
}

static bool valid_target(const char *node, const char *pattern, const char *attr, const char *value)
{
    return node != NULL || pattern != NULL || (attr != NULL && value != NULL);
}

int stonith_register_level(stonith_client_t *client, unsigned options, const char *node, const char *pattern,
                           const char *attr, const char *value, int level, const char *const *devices)
{
    if (!valid_target(node, pattern, attr, value)) {
        return -EINVAL;
    }
    XML_AUTO xmlNode *data = level_data(node, pattern, attr, value, level);
    char *list = g_strjoinv(",", (char **)(uintptr_t)devices);
    xml_set(data, "devices", list);
    g_free(list);
    fence_message_t request = {.kind = ST_LEVEL_ADD, .origin = program_name(), .level = data};
    return stonith_call(client, options, &request, NULL, NULL);
}

int stonith_remove_level(stonith_client_t *client, unsigned options, const char *node, const char *pattern,
                         const char *attr, const char *value, int level)
{
    if (!valid_target(node, pattern, attr, value)) {
        return -EINVAL;
    }
    XML_AUTO xmlNode *data = level_data(node, pattern, attr, value, level);
    fence_message_t request = {.kind = ST_LEVEL_REMOVE, .origin = program_name(), .level = data};
    return stonith_call(client, options, &request, NULL, NULL);
}

/* ---- history ---- */

static void take_records(const fence_message_t *reply, void *list)
{
    if (list != NULL && fence_result_ok(&reply->result)) {
        *(GPtrArray **)list = g_ptr_array_ref(reply->records);
    }
}

int stonith_history(stonith_client_t *client, unsigned options, const char *target, unsigned timeout_s,
                    GPtrArray **list)
{
    fence_message_t request = {.kind = ST_HISTORY, .target = target, .timeout_s = (int)timeout_s};

    return stonith_call(client, options | ST_OPT_SYNC_CALL, &request, take_records, list);
}

int stonith_sync_history(stonith_client_t *client, unsigned timeout_s)
{
    fence_message_t request = {.kind = ST_HISTORY, .timeout_s = (int)timeout_s};
    int rc = stonith_call(client, ST_OPT_BROADCAST, &request, NULL, NULL);

    return rc < 0 ? rc : 0;
}

static bool is_pending(const stonith_history_t *event)
{
    return event->state != FENCING_DONE && event->state != FENCING_FAILED;
}

static gint compare_events(gconstpointer a, gconstpointer b)
{
    const stonith_history_t *x = *(const stonith_history_t *const *)a;
    const stonith_history_t *y = *(const stonith_history_t *const *)b;

    if (is_pending(x) != is_pending(y)) {
        return is_pending(x) ? -1 : 1;
    }
    if (x->completed != y->completed) {
        return x->completed > y->completed ? -1 : 1;
    }
    return x->completed_nsec > y->completed_nsec ? -1 : x->completed_nsec < y->completed_nsec;
}

void stonith_history_sort(GPtrArray *list)
{
    g_ptr_array_sort(list, compare_events);
}

const char *stonith_later_success(const stonith_history_t *event, const GPtrArray *list)
{
    const char *other = NULL;

    if (event->state != FENCING_FAILED) {
        return NULL;
    }
    for (guint i = 0; i < list->len; i++) {
        const stonith_history_t *later = g_ptr_array_index(list, i);

        if (later == event) {
            break;
        }
        if (later->state != FENCING_DONE || !same_word(later->target, event->target)
            || !same_word(later->action, event->action)) {
            continue;
        }
        if (same_name(later->delegate, event->delegate)) {
            return later->delegate;
        }
        if (other == NULL) {
            other = later->delegate != NULL ? later->delegate : "some node";
        }
    }
    return other;
}

const char *stonith_action_text(const char *action)
{
    return action == NULL ? "fencing" : strcmp(action, "on") == 0 ? "unfencing"
           : strcmp(action, "off") == 0 ? "turning off" : action;
}

const char *stonith_state_text(int state)
{
    return state == FENCING_FAILED ? "failed" : state == FENCING_DONE ? "successful" : "pending";
}

/* ---- agents ---- */

char **stonith_list_agents(void)
{
    return fence_agents_list();
}

bool stonith_agent_exists(const char *agent)
{
    return fence_agent_exists(agent);
}

int stonith_metadata(const char *agent, unsigned timeout_s, char **output)
{
    return fence_agent_resource_metadata(agent, timeout_s, output);
}

int stonith_validate(const char *rsc_id, const char *agent, GHashTable *params, unsigned timeout_s,
                     char **output, char **error_output)
{
    return fence_agent_validate(rsc_id, agent, params, timeout_s, output, error_output);
}
