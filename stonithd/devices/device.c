/* A fence device's configuration: parsing and the decisions that follow from it. */
#include "config.h"
#include "stonithd/devices/device.h"

#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "lib/common/config/fence_action.h"
#include "lib/common/log.h"
#include "lib/common/score.h"
#include "lib/common/xml/xml.h"

#define SECONDS_MAX 100000000
#define NUMBER_MAX 1000000

/* ---- lists and maps ---- */

static bool name_char(char c)
{
    return isalnum((unsigned char)c) || c == '_' || c == '-' || c == '.';
}

/* False: there is no room for it. */
static bool add_name(GPtrArray *names, const char *word, size_t length)
{
    size_t used = 0;

    while (used < length && name_char(word[used])) {
        used++;
    }
    if (used == 0 || (used == 2 && strncasecmp(word, "on", 2) == 0)
        || (used == 3 && strncasecmp(word, "off", 3) == 0)) {
        return true;
    }
    if (names->len >= DEVICE_TARGETS_MAX) {
        return false;
    }
    g_ptr_array_add(names, g_strndup(word, used));
    return true;
}

static bool parse_line(const char *line, size_t length, GPtrArray *names)
{
    char *text = g_strndup(line, length);
    bool complete = true;

    if (strstr(text, "invalid") == NULL && strstr(text, "variable") == NULL) {
        for (const char *p = text; *p != '\0';) {
            size_t word = strcspn(p, " \t\r\n\v\f,;");
            complete = add_name(names, p, word) && complete;
            p += word;
            p += strspn(p, " \t\r\n\v\f,;");
        }
    }
    g_free(text);
    return complete;
}

bool parse_target_list(const char *text, GPtrArray *names)
{
    const char *p = text != NULL ? text : "";
    bool complete = true;

    while (*p != '\0') {
        const char *end = p;

        while (*end != '\0' && *end != '\n' && !(end[0] == '\\' && end[1] == 'n')) {
            end++;
        }
        complete = parse_line(p, (size_t)(end - p), names) && complete;
        p = end + (*end == '\n' ? 1 : *end == '\\' ? 2 : 0);
    }
    return complete;
}

static char *without_backslashes(const char *text, size_t length)
{
    char *result = g_malloc(length + 1);
    size_t used = 0;

    for (size_t i = 0; i < length; i++) {
        if (text[i] != '\\') {
            result[used++] = text[i];
        }
    }
    result[used] = '\0';
    return result;
}

/* In "a:1,b:2" a comma has the place of a semicolon. Upstream takes neither node for a target. */
static bool has_entry_after_comma(const char *value, const char *end)
{
    bool after_comma = false;

    for (const char *p = value; p < end; p += *p == '\\' ? 2 : 1) {
        if (after_comma && (*p == ':' || *p == '=')) {
            return true;
        }
        after_comma = after_comma || *p == ',';
    }
    return false;
}

/* "node1:1;node2:2,3": both parts may be escaped with backslashes. */
static void parse_map(device_t *device, const char *map)
{
    char *name = NULL;
    const char *begin = map;

    for (const char *p = map; p != NULL; p++) {
        if (*p == '\\' && p[1] != '\0') {
            p++;
        } else if ((*p == '=' || *p == ':') && p > begin && name == NULL) {
            name = g_ascii_strdown(begin, p - begin);
            begin = p + 1;
        } else if (*p == '\0' || *p == ';' || *p == ' ' || *p == '\t') {
            if (name != NULL && has_entry_after_comma(begin, p)) {
                g_clear_pointer(&name, g_free);
            }
            device->incomplete_mappings += name != NULL ? p == begin : p > begin;
            if (name != NULL && g_hash_table_size(device->aliases) < DEVICE_TARGETS_MAX) {
                char *value = without_backslashes(begin, (size_t)(p - begin));
                g_ptr_array_add(device->targets, g_strdup(value));
                g_hash_table_replace(device->aliases, name, value);
                name = NULL;
            }
            begin = p + 1;
            if (*p == '\0') {
                break;
            }
        }
    }
    g_free(name);
}

/* ---- building ---- */

const char *device_param(const device_t *device, const char *name)
{
    return g_hash_table_lookup(device->params, name);
}

/* As Pacemaker 3.0 does. Run in place of a reboot, an action such as "status" would count as a fencing. */
static void ignore_action(device_t *device)
{
    if (g_hash_table_remove(device->params, "action")) {
        log_warn("Device %s: parameter 'action' is ignored; use pcmk_off_action or pcmk_reboot_action",
                 device->id);
    }
}

/* Without aliases and targets. */
static device_t *bare_device(const char *id, const char *agent, const char *name_space, GHashTable *params,
                             bool automatic_unfencing)
{
    device_t *device = g_new0(device_t, 1);

    device->id = g_strdup(id);
    device->agent = g_strdup(agent);
    device->name_space = g_strdup(name_space);
    device->params = params;
    device->on_target_actions = g_ptr_array_new_with_free_func(g_free);
    device->automatic_unfencing = automatic_unfencing;
    return device;
}

device_t *device_new(const char *id, const char *agent, const char *name_space, GHashTable *params,
                     bool automatic_unfencing)
{
    device_t *device = bare_device(id, agent, name_space, params, automatic_unfencing);

    device->aliases = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    device->targets = g_ptr_array_new_with_free_func(g_free);
    ignore_action(device);
    parse_target_list(device_param(device, "pcmk_host_list"), device->targets);
    if (device_param(device, "pcmk_host_map") != NULL) {
        parse_map(device, device_param(device, "pcmk_host_map"));
    }
    if (device->targets->len >= DEVICE_TARGETS_MAX) {
        log_warn("Device %s: pcmk_host_list and pcmk_host_map are each read only up to %u names", device->id,
                 DEVICE_TARGETS_MAX);
    }
    return device;
}

device_t *device_copy(const device_t *device)
{
    GHashTable *params = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    GHashTableIter iter;
    gpointer name, value;

    g_hash_table_iter_init(&iter, device->params);
    while (g_hash_table_iter_next(&iter, &name, &value)) {
        g_hash_table_insert(params, g_strdup(name), g_strdup(value));
    }
    bool unfences = device->automatic_unfencing;

    if (device->metadata_known || device->listed) {   /* its targets are no longer as configured */
        return device_new(device->id, device->agent, device->name_space, params, unfences);
    }
    device_t *copy = bare_device(device->id, device->agent, device->name_space, params, unfences);

    copy->aliases = g_hash_table_ref(device->aliases);
    copy->targets = g_ptr_array_ref(device->targets);
    copy->incomplete_mappings = device->incomplete_mappings;
    return copy;
}

/* Copies may share the array, so it is replaced. */
static void forget_targets(device_t *device)
{
    g_ptr_array_unref(device->targets);
    device->targets = g_ptr_array_new_with_free_func(g_free);
}

void device_free(device_t *device)
{
    if (device != NULL) {
        g_hash_table_unref(device->params);
        g_hash_table_unref(device->aliases);
        g_ptr_array_unref(device->targets);
        g_ptr_array_unref(device->on_target_actions);
        g_free(device->id);
        g_free(device->agent);
        g_free(device->name_space);
        g_free(device);
    }
}

static void apply_action(device_t *device, const xmlNode *action)
{
    static const struct {
        const char *name;
        unsigned flag;
    } known[] = {
        {"list", DEVICE_LIST}, {"status", DEVICE_STATUS}, {"reboot", DEVICE_REBOOT}, {"on", DEVICE_ON}};
    const char *name = xml_get(action, "name");

    for (size_t i = 0; name != NULL && i < G_N_ELEMENTS(known); i++) {
        if (strcmp(name, known[i].name) == 0) {
            device->flags |= known[i].flag;
        }
    }
    if (name != NULL && strcmp(name, "on") == 0
        && (xml_get_true(action, "automatic") || xml_get_true(action, "required"))) {
        device->automatic_unfencing = true;
    }
    if (name != NULL && xml_get_true(action, "on_target")) {
        g_ptr_array_add(device->on_target_actions, g_strdup(name));
    }
}

static void apply_parameter(device_t *device, const xmlNode *parameter)
{
    const char *name = xml_get(parameter, "name");

    if (name == NULL) {
        return;
    }
    if (strcmp(name, "plug") == 0) {
        device->flags |= DEVICE_PLUG;
    } else if (strcmp(name, "port") == 0) {
        device->flags |= DEVICE_PORT;
    } else if (strcmp(name, "nodeid") == 0 && device_param(device, "nodeid") == NULL) {
        device->wants_nodeid = true;
    }
}

void device_apply_metadata(device_t *device, const xmlNode *metadata)
{
    device->metadata_known = true;
    xml_foreach (action, xml_first(metadata, "actions"), "action") {
        apply_action(device, action);
    }
    xml_foreach (parameter, xml_first(metadata, "parameters"), "parameter") {
        apply_parameter(device, parameter);
    }
    if (device_check_of(device) != HOST_CHECK_STATIC) {
        forget_targets(device);
    }
    if (device->on_target_actions->len > 0) {
        log_info("Fencing device '%s' requires actions (%s) to be executed on target", device->id,
                 (char *)g_ptr_array_index(device->on_target_actions, 0));
    }
    if (device->automatic_unfencing) {
        log_info("Fencing device '%s' requires unfencing", device->id);
    }
    if ((device->flags & DEVICE_REBOOT) == 0) {
        log_info("Agent '%s' of device '%s' does not support reboot", device->agent, device->id);
    }
}

static bool ignored_in_comparison(const char *name)
{
    return strncmp(name, "CRM_meta", 8) == 0 || strcmp(name, "crm_feature_set") == 0;
}

static bool params_within(const device_t *a, const device_t *b)
{
    GHashTableIter iter;
    gpointer name, value;

    g_hash_table_iter_init(&iter, a->params);
    while (g_hash_table_iter_next(&iter, &name, &value)) {
        const char *other = device_param(b, name);

        if (!ignored_in_comparison(name) && (other == NULL || strcmp(other, value) != 0)) {
            return false;
        }
    }
    return true;
}

bool device_equal(const device_t *a, const device_t *b)
{
    return strcmp(a->id, b->id) == 0 && strcmp(a->agent, b->agent) == 0 && params_within(a, b)
           && params_within(b, a);
}

/* ---- targets ---- */

const char *device_alias(const device_t *device, const char *node)
{
    char *lower = g_ascii_strdown(node, -1);
    const char *alias = g_hash_table_lookup(device->aliases, lower);

    g_free(lower);
    return alias;
}

const char *device_host_check(const device_t *device)
{
    const char *configured = device_param(device, "pcmk_host_check");

    if (configured != NULL) {
        return configured;
    }
    if (device_param(device, "pcmk_host_list") != NULL || device_param(device, "pcmk_host_map") != NULL) {
        return "static-list";
    }
    if ((device->flags & DEVICE_LIST) != 0 && !device->dynamic_to_status) {
        return "dynamic-list";
    }
    return (device->flags & DEVICE_STATUS) != 0 ? "status" : device->dynamic_to_status ? "status" : "none";
}

enum host_check device_check_of(const device_t *device)
{
    static const char *const names[] = {
        [HOST_CHECK_STATIC] = "static-list",
        [HOST_CHECK_DYNAMIC] = "dynamic-list",
        [HOST_CHECK_STATUS] = "status",
        [HOST_CHECK_NONE] = "none",
    };
    const char *name = device_host_check(device);

    for (enum host_check check = 0; check < HOST_CHECK_INVALID; check++) {
        if (strcasecmp(name, names[check]) == 0) {
            return check;
        }
    }
    return HOST_CHECK_INVALID;
}

bool device_has_target(const device_t *device, const char *name)
{
    for (guint i = 0; i < device->targets->len; i++) {
        if (strcasecmp(g_ptr_array_index(device->targets, i), name) == 0) {
            return true;
        }
    }
    return false;
}

bool device_names_target(const device_t *device, const char *node)
{
    return device_has_target(device, node)
           || (g_hash_table_size(device->aliases) > 0 && device_alias(device, node) != NULL);
}

bool device_leaves_out(const device_t *device, const char *node)
{
    return device_check_of(device) == HOST_CHECK_STATIC && !device_names_target(device, node);
}

bool device_set_targets(device_t *device, const char *list, long long now)
{
    forget_targets(device);
    bool complete = parse_target_list(list, device->targets);

    device->listed = device->targets->len > 0;       /* an agent that lists nobody is asked again */
    device->listed_at = now;
    return complete;
}

/* ---- who may ---- */

bool device_may_do_alone(const device_t *device, const char *action, const char *target, const char *own_name,
                         bool allow_suicide)
{
    bool self = target != NULL && strcasecmp(target, own_name) == 0;

    for (guint i = 0; i < device->on_target_actions->len; i++) {
        if (strstr(g_ptr_array_index(device->on_target_actions, i), action) != NULL) {
            return self;
        }
    }
    return !self || allow_suicide;
}

bool device_may_do(const device_t *device, const char *action, const char *target, const char *own_name,
                   bool allow_suicide)
{
    if (action == NULL) {
        return true;
    }
    if (strcmp(action, "reboot") == 0) {
        return device_may_do_alone(device, "reboot", target, own_name, allow_suicide)
               || device_may_do_alone(device, "off", target, own_name, allow_suicide)
               || device_may_do_alone(device, "on", target, own_name, false);
    }
    return device_may_do_alone(device, action, target, own_name, allow_suicide);
}

bool device_lacks(const device_t *device, unsigned flag)
{
    return (device->metadata_known || device->metadata_failed) && (device->flags & flag) == 0;
}

const char *device_real_action(const device_t *device, const char *action)
{
    return strcmp(action, "reboot") == 0 && device_lacks(device, DEVICE_REBOOT) ? "off" : action;
}

bool device_requires_on(const device_t *device, const char *action)
{
    return device->automatic_unfencing && action != NULL && strcmp(action, "on") == 0;
}

/* ---- times and limits ---- */

/* A configured time in whole seconds, rounded up so that a short one is not none; -1 when missing or no
 * time. */
static int seconds_of(const char *text)
{
    bool valid = false;
    uint32_t ms = interval_parse(text, &valid);
    uint32_t seconds = ms / 1000 + (ms % 1000 != 0);

    return text == NULL || !valid ? -1 : seconds > SECONDS_MAX ? SECONDS_MAX : (int)seconds;
}

/* A configured integer; fallback when missing or no integer. */
static int number_of(const char *text, int fallback)
{
    char *end = NULL;
    long value = text != NULL ? strtol(text, &end, 10) : 0;

    if (text == NULL || end == text || end[strspn(end, " \t\r\n")] != '\0') {
        return fallback;
    }
    return value > NUMBER_MAX ? NUMBER_MAX : value < -1 ? -1 : (int)value;
}

/* A setting of the action that is really run. */
static const char *action_option(const device_t *device, const char *action, const char *suffix)
{
    char *name = g_strdup_printf("pcmk_%s_%s", device_real_action(device, action), suffix);
    const char *value = device_param(device, name);

    g_free(name);
    return value;
}

int device_own_timeout(const device_t *device, const char *action)
{
    int seconds = seconds_of(action_option(device, action, "timeout"));

    return seconds > 0 ? seconds : 0;
}

int device_action_limit(const device_t *device)
{
    int limit = number_of(device_param(device, "pcmk_action_limit"), 1);

    return limit == 0 ? 1 : limit;
}

int device_retries(const device_t *device, const char *action)
{
    return number_of(action_option(device, action, "retries"), 2);
}

/* A duration such as P0000-00-00T00:00:12 has colons too. */
static bool is_delay_map(const char *value)
{
    bool is_duration = value[0] == 'P' && seconds_of(value) >= 0;

    return value[strcspn(value, ":;")] != '\0' && !is_duration;
}

/* The delay that a map "node1:1s;node2:5" has for target: its own entry, else the first whose name target
 * begins with, else a first word without a name; 0 without any. */
static int mapped_delay(const char *map, const char *target)
{
    char **entries = g_strsplit_set(map, "; \t", -1);
    int delay = -1;

    for (char **entry = entries; *entry != NULL; entry++) {
        char *colon = strchr(*entry, ':');
        size_t length = colon != NULL ? (size_t)(colon - *entry) : 0;
        bool whole = length == strlen(target);

        if (length > 0 && (whole || delay < 0) && strncasecmp(*entry, target, length) == 0) {
            delay = seconds_of(colon + 1);
            if (whole) {
                break;
            }
        }
    }
    if (delay < 0 && strchr(entries[0], ':') == NULL) {
        delay = seconds_of(entries[0]);
    }
    g_strfreev(entries);
    return delay > 0 ? delay : 0;
}

void device_delays(const device_t *device, const char *action, const char *target, int *base_s, int *max_s)
{
    const char *base = device_param(device, "pcmk_delay_base");
    int max = seconds_of(device_param(device, "pcmk_delay_max"));

    *base_s = *max_s = 0;
    if (!action_fences(action)) {
        return;
    }
    if (base != NULL && is_delay_map(base)) {
        *base_s = target != NULL ? mapped_delay(base, target) : 0;
    } else if (base != NULL) {
        *base_s = seconds_of(base) > 0 ? seconds_of(base) : 0;
    }
    *max_s = max > 0 ? max : *base_s;
}

struct fence_delay device_whole_delay(const device_t *device, const char *target)
{
    long long of_agent = CLAMP(int_parse(device_param(device, "delay"), 0), 0, INT32_MAX);
    int base, max;

    device_delays(device, "off", target, &base, &max);
    return (struct fence_delay){MIN(base, max) + of_agent, max + of_agent};
}

/* ---- values nobody can read ---- */

static bool delay_valid(const char *value)
{
    char **entries = g_strsplit_set(value, "; \t", -1);
    bool map = is_delay_map(value), valid = map || seconds_of(value) >= 0;

    for (char **entry = entries; map && *entry != NULL; entry++) {
        const char *colon = strchr(*entry, ':');
        bool complete = colon != NULL && colon > *entry && seconds_of(colon + 1) >= 0;
        bool is_default = entry == entries && colon == NULL && seconds_of(*entry) >= 0;

        valid = valid && (complete || is_default || (*entry)[0] == '\0');
    }
    g_strfreev(entries);
    return valid;
}

/* What is wrong with the value of one of our parameters, NULL = nothing. */
static const char *value_error(const char *name, const char *value)
{
    if (strncmp(name, "pcmk_", 5) != 0) {
        return NULL;
    }
    if (strcmp(name, "pcmk_delay_base") == 0) {
        return delay_valid(value) ? NULL : "is neither a time nor a list such as node1:1s;node2:5s";
    }
    if (strcmp(name, "pcmk_delay_max") == 0 || g_str_has_suffix(name, "_timeout")) {
        return seconds_of(value) >= 0 ? NULL : "is no time";
    }
    if (strcmp(name, "pcmk_action_limit") == 0 || g_str_has_suffix(name, "_retries")) {
        return number_of(value, INT_MIN) != INT_MIN ? NULL : "is no integer";
    }
    return NULL;
}

unsigned device_check_values(const device_t *device)
{
    GHashTableIter iter;
    gpointer name, value;
    unsigned errors = 0;

    g_hash_table_iter_init(&iter, device->params);
    while (g_hash_table_iter_next(&iter, &name, &value)) {
        const char *error = value_error(name, value);

        if (error != NULL) {
            errors++;
            log_err("Device %s: %s='%s' %s, so the default is used", device->id, (char *)name, (char *)value,
                    error);
        }
    }
    if (device->incomplete_mappings > 0) {
        errors++;
        log_err("Device %s: pcmk_host_map='%s' has an entry that is not NODE:PORT; entries are separated by "
                "semicolons or blanks", device->id, device_param(device, "pcmk_host_map"));
    }
    return errors;
}
