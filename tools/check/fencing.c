/* The fence devices that a node may use, and how a node would be fenced. */
#include "config.h"

#include <string.h>

#include "lib/common/config/secrets.h"
#include "lib/common/must_hold.h"
#include "lib/common/text.h"
#include "lib/services/agents.h"
#include "lib/services/fence_agents.h"
#include "lib/services/services.h"
#include "pengine/inspect.h"
#include "stonithd/devices/cib_devices.h"
#include "stonithd/devices/self_fencing.h"
#include "tools/check/parts.h"

#define DIGEST_LENGTH 16u

static const xmlNode *agent_metadata(void *c, const char *agent)
{
    return metadata_of(c, NULL, agent);
}

static const device_map_t *device_map(const struct cluster *c)
{
    return rehearser_devices(fence_survey_rehearser(c->survey));
}

static bool is_listed(const device_t *device)
{
    return device_check_of(device) == HOST_CHECK_STATIC;
}

void begin_fence_survey(struct cluster *c)
{
    c->survey = fence_survey_as_configured(c->s, agent_metadata, c);
    for (guint i = 0; c->s->stonith_enabled && i < device_map(c)->devices->len; i++) {
        device_t *device = ((shared_device_t *)device_map(c)->devices->pdata[i])->device;
        const xmlNode *metadata = metadata_of(c, NULL, device->agent);

        if (metadata != NULL) {
            device_apply_metadata(device, metadata);
        }
    }
}

static GList *sorted_keys(GHashTable *table)
{
    return g_list_sort(g_hash_table_get_keys(table), (GCompareFunc)g_strcmp0);
}

/* ---- what a node may use ---- */

/* Option -> value, as the agent reads them: under their current names, and the last line counts. */
static GHashTable *options_in(const char *input, const xmlNode *metadata)
{
    GHashTable *options = rsc_params_new();
    g_auto(GStrv) lines = g_strsplit(input, "\n", -1);

    for (char **line = lines; *line != NULL; line++) {
        char *value = strchr(*line, '=');

        if (value != NULL) {
            *value++ = '\0';
            g_hash_table_replace(options, g_strdup(fence_agent_current_name(metadata, *line)),
                                 g_strdup(value));
        }
    }
    return options;
}

/* The address and plug that the agent is given. NULL: they are not known, or are secret. */
static char *machine_of(const device_t *device, const char *input, const xmlNode *metadata)
{
    g_autoptr(GHashTable) options = options_in(input, metadata);
    const char *port = g_hash_table_lookup(options, fence_agent_current_name(metadata, "port"));
    const char *plug = port != NULL ? port : g_hash_table_lookup(options, "plug");
    bool is_for_one = xml_find(xml_first(metadata, "parameters"), "parameter", "name", "port_as_ip") != NULL;
    bool plug_is_address = is_for_one && bool_true(g_hash_table_lookup(options, "port_as_ip"));
    const char *parts[] = {plug_is_address ? plug : g_hash_table_lookup(options, "ip"),
                           g_hash_table_lookup(options, "ipport"),
                           g_hash_table_lookup(options, is_for_one ? "target" : "devices"),
                           is_for_one ? NULL : "plug", is_for_one ? NULL : plug};
    g_autoptr(GString) machine = g_string_new(NULL);

    if (!is_for_one && (plug == NULL || (device->flags & (DEVICE_PLUG | DEVICE_PORT)) == 0)) {
        return NULL;
    }
    for (size_t i = 0; i < G_N_ELEMENTS(parts); i++) {
        if (same_text(parts[i], SECRET_MARK) || secret_inside(parts[i])) {
            return NULL;
        }
        if (parts[i] != NULL) {
            g_string_append_printf(machine, "%s%s", machine->len > 0 ? " " : "", parts[i]);
        }
    }
    return g_strdup(machine->str);
}

static void add_question(json_t *parent, struct cluster *c, const device_t *device, const char *target)
{
    /* An agent that is only installed on other nodes most likely has the action. */
    bool has_status = (device->flags & DEVICE_STATUS) != 0 || !fence_agent_exists(device->agent);
    const fence_call_t call = {.agent = device->agent,
                               .metadata = metadata_of(c, NULL, device->agent),
                               .action = has_status ? "status" : "monitor",
                               .target = target,
                               .alias = device_alias(device, target),
                               .nodeid = device->wants_nodeid ? cib_node_id(c->s->cib, target) : 0,
                               .params = device->params};
    g_autofree char *refusal = NULL;
    g_autofree char *input = fence_agent_input(&call, &refusal);
    g_autofree char *machine = input != NULL ? machine_of(device, input, call.metadata) : NULL;

    json_t *item = put(parent, NULL, json_object());
    put_text(item, "target", name_as_given(c, target));
    put(item, "is_listed", json_boolean(is_listed(device)));
    put_text(item, "input", input);
    put_text(item, "refusal", refusal);
    put_text(item, "machine", machine);
}

static void add_device(json_t *parent, struct cluster *c, const device_t *device, const pe_node *user)
{
    g_autofree char *path = fence_agent_path(device->agent);
    g_autoptr(GList) names = sorted_keys(device->params);

    json_t *item = put(parent, NULL, json_object());
    put_text(item, "id", device->id);
    put_text(item, "agent", device->agent);
    put_text(item, "path", path);
    json_t *parameters_json = put(item, "parameters", json_object());
    for (const GList *name = names; name != NULL; name = name->next) {
        put_text(parameters_json, name->data, device_param(device, name->data));
    }
    put(item, "cuts_storage", json_boolean(device->automatic_unfencing));
    json_t *questions_json = put(item, "questions", json_array());
    for (guint i = 0; !same_text(device->agent, FENCE_WATCHDOG_AGENT) && i < c->nodes->len; i++) {
        const pe_node *target = g_ptr_array_index(c->nodes, i);

        if (target != user && !device_leaves_out(device, target->name)) {
            add_question(questions_json, c, device, target->name);
        }
    }
    add_secrets(item, c, device->id, device->params, metadata_of(c, NULL, device->agent));
}

void add_devices(json_t *parent, struct cluster *c, const pe_node *node)
{
    const device_user_t *user = c->s->stonith_enabled ? device_map_user(device_map(c), node->name) : NULL;

    json_t *devices_json = put(parent, "devices", json_array());
    for (guint i = 0; user != NULL && i < user->devices->len; i++) {
        add_device(devices_json, c, ((const shared_device_t *)user->devices->pdata[i])->device, node);
    }
}

/* ---- how a node is fenced ---- */

/* What the digest is made of is a set of lines. So it does not depend on the order in the CIB, nor on how
 * many nodes use a device alike. */
static void note_device(GHashTable *facts, const device_t *device)
{
    GString *line = g_string_new(NULL);
    g_autoptr(GList) names = sorted_keys(device->params);

    g_string_printf(line, "device %s %s %d", device->id, device->agent, device->automatic_unfencing);
    for (const GList *name = names; name != NULL; name = name->next) {
        const char *value = device_param(device, name->data);

        g_string_append_printf(line, " %s=%zu:%s", (const char *)name->data, strlen(value), value);
    }
    g_hash_table_add(facts, g_string_free(line, FALSE));
}

/* Drills have stored digests. So a device with a flaw still counts, although no fencer uses it. */
static void note_devices(const struct cluster *c, const char *target, GHashTable *facts)
{
    g_autoptr(GPtrArray) devices = fence_devices_for(c->survey, target, true);

    for (guint i = 0; i < devices->len; i++) {
        const shared_device_t *shared = devices->pdata[i];
        const device_user_t *first = shared->users->pdata[0];

        if (shared->users->len > 1 || !same_text(first->name, target)) {
            note_device(facts, shared->device);
        }
    }
}

static void add_digest(json_t *parent, GHashTable *facts)
{
    g_autoptr(GChecksum) sum = g_checksum_new(G_CHECKSUM_SHA256);
    g_autoptr(GList) lines = sorted_keys(facts);

    for (const GList *line = lines; line != NULL; line = line->next) {
        g_checksum_update(sum, line->data, (gssize)strlen(line->data) + 1);
    }
    g_autofree char *digest = g_strndup(g_checksum_get_string(sum), DIGEST_LENGTH);

    put_text(parent, "digest", digest);
}

static void add_levels(json_t *parent, const topology_entry_t *entry, GHashTable *facts)
{
    json_t *levels_json = put(parent, "levels", json_array());
    for (unsigned i = 1; entry != NULL && i <= TOPOLOGY_LEVEL_MAX; i++) {
        if (entry->levels[i] == NULL || entry->levels[i]->len == 0) {
            continue;
        }
        json_t *level = put(levels_json, NULL, json_array());
        for (guint k = 0; k < entry->levels[i]->len; k++) {
            const char *id = g_ptr_array_index(entry->levels[i], k);

            put_text(level, NULL, id);
            g_hash_table_add(facts, g_strdup_printf("level %u %u %s", i, k, id));
        }
    }
}

static int cluster_timeout_s(const pe_sched *s)
{
    return (int)CLAMP(msec_parse(pe_option(s, "fencing-timeout")) / 1000, 0, G_MAXINT);
}

/* Rules can give a device other parameters on each node. Those of the first other node are described. */
static void add_step(json_t *parent, const struct cluster *c, const char *id, const char *target)
{
    g_autoptr(GPtrArray) devices = fence_devices_for(c->survey, target, false);
    const char *action = c->s->stonith_action;
    const device_t *device = NULL;
    bool has_other_user = false;
    int base_s = 0, max_s = 0;

    json_t *item = put(parent, NULL, json_object());
    json_t *nodes_json = put(item, "nodes", json_array());
    for (guint i = 0; i < devices->len; i++) {
        const shared_device_t *shared = devices->pdata[i];

        if (!same_text(shared->device->id, id)) {
            continue;
        }
        device = has_other_user ? device : shared->device;
        for (guint k = 0; k < shared->users->len; k++) {
            const device_user_t *user = shared->users->pdata[k];

            if (!same_text(user->name, target)) {
                has_other_user = true;
                put_text(nodes_json, NULL, name_as_given(c, user->name));
            }
        }
    }
    must_hold(device != NULL, "%s is tried for %s, but no node has it", id, target);
    const char *real_action = device_real_action(device, action);
    int own_timeout_s = device_own_timeout(device, action);

    device_delays(device, action, target, &base_s, &max_s);
    put_text(item, "device", id);
    put_text(item, "agent", device->agent);
    put(item, "is_listed", json_boolean(is_listed(device)));
    put_text(item, "action", text_or(fence_agent_own_action(device->params, real_action), real_action));
    put(item, "timeout_s", json_integer(own_timeout_s > 0 ? own_timeout_s : cluster_timeout_s(c->s)));
    put(item, "delay_s", json_integer(max_s));
    put(item, "cuts_storage", json_boolean(device->automatic_unfencing));
    put(item, "has_metadata", json_boolean(device->metadata_known));
}

static void add_answers(json_t *parent, const struct cluster *c, const pe_node *target)
{
    const fence_answer_t *answer = fence_ask_if_lost(c->survey, target->name, AGENTS_WORK);
    bool by_host = c->s->stonith_enabled && pe_is_guest(target);

    put(parent, "is_possible", json_boolean(answer->is_fenced || by_host));
    put_text(parent, "why_not", by_host ? NULL : answer->why_not);
    put(parent, "needs_unlisted",
        json_boolean(answer->is_fenced &&
                     !fence_ask_if_lost(c->survey, target->name, AGENTS_ONLY_LISTED)->is_fenced));
    put(parent, "by_watchdog",
        json_boolean(fence_ask_if_lost(c->survey, target->name, AGENTS_FAIL)->is_fenced));
}

void add_fencing(json_t *parent, struct cluster *c, const pe_node *target)
{
    const pe_sched *s = c->s;
    const topology_entry_t *levels = rehearser_levels(fence_survey_rehearser(c->survey), target->name);
    g_autoptr(GPtrArray) tried = fence_device_names(c->survey, target->name);
    g_autoptr(GHashTable) facts = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);

    note_devices(c, target->name, facts);
    g_hash_table_add(facts, g_strdup_printf("cluster %s %d %lld", s->stonith_action, cluster_timeout_s(s),
                                            watchdog_timeout_of(s->cib, s->now)));
    json_t *fencing_json = put(parent, "fencing", json_object());
    add_answers(fencing_json, c, target);
    put_text(fencing_json, "action", s->stonith_action);
    put(fencing_json, "timeout_s", json_integer(cluster_timeout_s(s)));
    add_levels(fencing_json, levels, facts);
    json_t *steps_json = put(fencing_json, "steps", json_array());
    for (guint i = 0; i < tried->len; i++) {
        add_step(steps_json, c, g_ptr_array_index(tried, i), target->name);
    }
    add_digest(fencing_json, facts);
}
