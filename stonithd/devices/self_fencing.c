/* Which nodes may be counted on to reset themselves by watchdog (self_fencing.h). */
#include "config.h"
#include "stonithd/devices/self_fencing.h"

#include <string.h>

#include "lib/common/config/cluster_options.h"
#include "lib/common/config/left_running.h"
#include "lib/common/must_hold.h"
#include "lib/common/score.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "lib/services/fence_agents.h"
#include "stonithd/devices/cib_devices.h"

#define TIMEOUT_MAX_MS 1000000000LL
#define SBD_REACTION_MS 10000LL /* until sbd stops feeding the watchdog, with a margin */

long long watchdog_timeout_parse(const char *text)
{
    long long ms = msec_parse(text);

    if (ms < 0 && text != NULL && text[0] != '\0') {
        return -1; /* also for a word such as "auto", as upstream */
    }
    return CLAMP(ms, 0, TIMEOUT_MAX_MS);
}

long long watchdog_timeout_of(xmlNode *cib, struct iso_now now)
{
    return watchdog_timeout_parse(cluster_option_in(cib, now, "fencing-watchdog-timeout"));
}

long long watchdog_timeout_formerly(xmlNode *cib, struct iso_now now)
{
    return watchdog_timeout_parse(cluster_option_formerly_in(cib, now, "fencing-watchdog-timeout"));
}

bool sbd_suits(long long sbd, long long timeout_ms)
{
    if (sbd == SBD_UNKNOWN || sbd == SBD_ASSUMED) {
        return true;
    }
    return sbd != SBD_NONE && (timeout_ms < 0 || sbd <= timeout_ms);
}

/* ---- records ---- */

static const xmlNode *pair_of(const xmlNode *entry, const char *name)
{
    xml_foreach(set, entry, "instance_attributes") {
        const xmlNode *pair = xml_find(set, "nvpair", "name", name);

        if (pair != NULL) {
            return pair;
        }
    }
    return NULL;
}

const xmlNode *sbd_record_pair(xmlNode *cib, const char *node)
{
    return pair_of(cib_node_entry(cib, node), SBD_ATTRIBUTE);
}

const xmlNode *sbd_disk_pair(xmlNode *cib, const char *node)
{
    return pair_of(cib_node_entry(cib, node), SBD_DISK_ATTRIBUTE);
}

enum sbd_disk sbd_disk_recorded(xmlNode *cib, const char *node)
{
    return (enum sbd_disk)bool_parse(xml_get(sbd_disk_pair(cib, node), "value"));
}

static long long sbd_of(const xmlNode *entry)
{
    const char *value = xml_get(pair_of(entry, SBD_ATTRIBUTE), "value");
    long long ms = msec_parse(value);

    if (same_word(value, "none")) {
        return SBD_NONE;
    }
    if (same_word(value, "assumed")) {
        return SBD_ASSUMED;
    }
    return ms > 0 ? ms : SBD_UNKNOWN;
}

long long sbd_recorded(xmlNode *cib, const char *node)
{
    return sbd_of(cib_node_entry(cib, node));
}

static char *sbd_text(long long sbd)
{
    if (sbd <= 0) {
        return g_strdup("none");
    }
    return sbd % 1000 == 0 ? g_strdup_printf("%llds", sbd / 1000) : g_strdup_printf("%lldms", sbd);
}

/* An attribute that the entry has already keeps its set and its id. */
static void add_pair(xmlNode *update, const xmlNode *entry, const char *name, const char *value)
{
    must_hold(node_attribute_is_record(name), "the tools know every attribute that a daemon writes");
    const xmlNode *old = pair_of(entry, name);
    g_autofree char *set_id =
        old != NULL ? g_strdup(xml_id(old->parent)) : g_strdup_printf("nodes-%s", xml_id(update));
    xmlNode *set = xml_find(update, "instance_attributes", "id", set_id);

    if (set == NULL) {
        set = xml_add(update, "instance_attributes");
        xml_set(set, "id", set_id);
    }
    xmlNode *pair = xml_add(set, "nvpair");

    if (old != NULL) {
        xml_set(pair, "id", xml_id(old));
    } else {
        g_autofree char *id = g_strdup_printf("%s-%s", set_id, name);

        xml_set(pair, "id", g_strdelimit(id, ":#", '.'));
    }
    xml_set(pair, "name", name);
    xml_set(pair, "value", value);
}

/* The node's element in a new modification of the nodes section. */
static xmlNode *new_update(const xmlNode *entry, const char *node, const char *id)
{
    xmlNode *update = xml_add(xml_new("nodes"), "node");

    if (entry != NULL) {
        xml_copy_attrs(update, entry);
    } else {
        xml_set(update, "id", id != NULL ? id : node);
        xml_set(update, "uname", node);
        xml_set(update, "type", id != NULL ? NULL : "remote");
    }
    return update;
}

xmlNode *sbd_record_new(xmlNode *cib, const char *node, const char *id, long long sbd, enum sbd_disk disk)
{
    const xmlNode *entry = cib_node_entry(cib, node);
    xmlNode *update = new_update(entry, node, id);
    g_autofree char *value = sbd_text(sbd);

    add_pair(update, entry, SBD_ATTRIBUTE, value);
    if (disk != SBD_DISK_UNKNOWN) {
        add_pair(update, entry, SBD_DISK_ATTRIBUTE, disk == SBD_DISK_YES ? "true" : "false");
    }
    return update->parent;
}

static GPtrArray *left_on(const xmlNode *entry)
{
    GPtrArray *pairs = g_ptr_array_new();

    xml_foreach(set, entry, "instance_attributes") {
        xml_foreach(pair, set, "nvpair") {
            if (left_running_is(xml_get(pair, "name"))) {
                g_ptr_array_add(pairs, pair);
            }
        }
    }
    return pairs;
}

GPtrArray *left_running_pairs(xmlNode *cib, const char *node)
{
    return left_on(cib_node_entry(cib, node));
}

static const char *type_of(const xmlNode *resources, const xmlNode *xml)
{
    const char *template = xml_get(xml, "template");

    if (xml_is(xml, "bundle")) {
        return LEFT_RUNNING_BUNDLE;
    }
    return xml_get(template != nullptr ? xml_find(resources, "template", "id", template) : xml, "type");
}

static void list_configured(const xmlNode *resources, const xmlNode *parent, GString *list)
{
    xml_foreach(xml, parent, NULL) {
        if ((xml_is(xml, "primitive") || xml_is(xml, "bundle")) && xml_id(xml) != NULL) {
            g_string_append_printf(list, "%s%s=%s", list->len > 0 ? " " : "", xml_id(xml),
                                   text_or(type_of(resources, xml), ""));
        }
        list_configured(resources, xml, list);
    }
}

xmlNode *left_running_new(xmlNode *cib, const char *node, const char *id, GTree *left)
{
    const xmlNode *entry = cib_node_entry(cib, node);
    xmlNode *update = new_update(entry, node, id);

    for (GTreeNode *item = g_tree_node_first(left); item != NULL; item = g_tree_node_next(item)) {
        add_pair(update, entry, g_tree_node_key(item), g_tree_node_value(item));
    }
    const xmlNode *resources = cib_section(cib, "resources");
    g_autoptr(GString) list = g_string_new(NULL);

    list_configured(resources, resources, list);
    add_pair(update, entry, LEFT_RUNNING_CONFIGURED, list->str);
    return update->parent;
}

xmlNode *left_running_without(xmlNode *cib, const char *node, const char *rsc)
{
    const xmlNode *entry = cib_node_entry(cib, node);
    const char *configured = xml_get(pair_of(entry, LEFT_RUNNING_CONFIGURED), "value");

    if (configured == nullptr || left_running_lists(configured, rsc)) {
        return NULL;
    }
    xmlNode *update = new_update(entry, node, NULL);
    g_autofree char *ids = g_strjoin(" ", rsc, configured, NULL);

    add_pair(update, entry, LEFT_RUNNING_CONFIGURED, ids);
    return update->parent;
}

bool any_cluster_node(xmlNode *cib, bool (*fn)(xmlNode *cib, const char *node, void *arg), void *arg)
{
    xml_foreach(node, cib_section(cib, "nodes"), "node") {
        const char *name = xml_get(node, "uname");

        if (name != NULL && !same_word(xml_get(node, "type"), "remote") && fn(cib, name, arg)) {
            return true;
        }
    }
    return false;
}

/* ---- who is expected to self-fence ---- */

bool device_is_watchdog(const device_t *device)
{
    return same_text(device->id, WATCHDOG_DEVICE) && same_text(device->agent, FENCE_WATCHDOG_AGENT);
}

bool watchdog_list_covers(const GPtrArray *list, const char *node)
{
    for (guint i = 0; i < list->len; i++) {
        if (same_name(g_ptr_array_index(list, i), node)) {
            return true;
        }
    }
    return list->len == 0;
}

bool watchdog_leaves_out(const device_t *device, const char *node)
{
    return device_is_watchdog(device) && !watchdog_list_covers(device->targets, node);
}

const char *watchdog_refusal(const device_t *device, long long timeout_ms)
{
    if (device_is_watchdog(device)) {
        return timeout_ms == 0 ? "stonith-watchdog-timeout is not set" : NULL;
    }
    if (same_text(device->id, WATCHDOG_DEVICE) || same_text(device->agent, FENCE_WATCHDOG_AGENT)) {
        return "watchdog fencing needs id watchdog and agent " FENCE_WATCHDOG_AGENT;
    }
    return NULL;
}

struct exclusion {
    const char *node;
    GHashTable *fencers; /* those whose watchdog device has a host list without the node */
};

static void read_host_list(device_t *device, const char *fencer, void *arg)
{
    const struct exclusion *exclusion = arg;

    if (watchdog_leaves_out(device, exclusion->node)) {
        g_hash_table_add(exclusion->fencers, g_strdup(fencer));
    }
    device_free(device);
}

/* A fencer that may not use the configured device has the implicit one, which stands for all nodes. */
static bool fencer_expects(xmlNode *cib, const char *fencer, void *excluding)
{
    return !g_hash_table_contains(excluding, fencer);
}

bool self_fencing_covers(xmlNode *cib, const char *node, struct iso_now now)
{
    g_autoptr(GHashTable) fencers = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    struct exclusion exclusion = {node, fencers};

    cib_devices(cib, NULL, now, read_host_list, &exclusion);
    return any_cluster_node(cib, fencer_expects, fencers);
}

bool self_fencing_expected(xmlNode *cib, const char *node, struct iso_now now)
{
    return watchdog_timeout_of(cib, now) != 0 && self_fencing_covers(cib, node, now);
}

/* ---- who can be counted on ---- */

/* Guests are none: they are fenced by stopping their containers. */
static bool is_machine(xmlNode *cib, const xmlNode *entry)
{
    const char *name = xml_get(entry, "uname");

    if (!same_word(xml_get(entry, "type"), "remote")) {
        return name != NULL;
    }
    xpath_result_t *connections = xpath_eval(
        cib, "configuration/resources//primitive[@provider='pacemaker'][@type='remote'][@id]", NULL);
    bool found = false;

    for (size_t i = 0; i < xpath_count(connections) && !found; i++) {
        found = same_word(xml_id(xpath_get(connections, i)), name);
    }
    xpath_free(connections);
    return found;
}

/* The wait for an sbd that is slower than the option: twice its timeout, as is usual for the option itself,
 * but a short timeout must leave room for sbd's reaction, too. */
static long long wait_for_slow_sbd_ms(long long sbd)
{
    long long timeout_ms = MIN(sbd, TIMEOUT_MAX_MS);

    return timeout_ms + MAX(timeout_ms, SBD_REACTION_MS);
}

static bool counts_on(long long sbd)
{
    return sbd != SBD_NONE;
}

bool self_fencing_counts_on(xmlNode *cib, const char *node)
{
    return counts_on(sbd_recorded(cib, node));
}

bool self_fencing_is_certain(xmlNode *cib, const char *node)
{
    long long sbd = sbd_recorded(cib, node);

    return sbd != SBD_UNKNOWN && counts_on(sbd) && sbd_disk_recorded(cib, node) == SBD_DISK_NO;
}

unsigned self_fencing_wait_s(xmlNode *cib, const char *node, long long timeout_ms, long long own_sbd_ms)
{
    long long sbd = sbd_recorded(cib, node);

    if (timeout_ms == 0 || !counts_on(sbd)) {
        return 0;
    }
    if (timeout_ms < 0) {
        long long longer = MAX(sbd, own_sbd_ms); /* never sooner than upstream, which knows only its own */

        timeout_ms = 2 * CLAMP(longer, 0, TIMEOUT_MAX_MS);
    } else if (!sbd_suits(sbd, timeout_ms)) {
        timeout_ms = wait_for_slow_sbd_ms(sbd);
    }
    return (unsigned)((timeout_ms + 999) / 1000);
}

char *self_fencing_problem(const char *node, long long sbd, long long timeout_ms)
{
    if (sbd_suits(sbd, timeout_ms)) {
        return NULL;
    }
    g_autofree char *own = sbd_text(sbd), *limit = sbd_text(timeout_ms);

    if (sbd > 0) {
        g_autofree char *wait = sbd_text(wait_for_slow_sbd_ms(sbd));

        return g_strdup_printf("%s takes %s to fence by watchdog: its SBD_WATCHDOG_TIMEOUT (%s) is longer "
                               "than stonith-watchdog-timeout (%s)",
                               node, wait, own, limit);
    }
    return g_strdup_printf("%s cannot be fenced by watchdog: stonith-watchdog-timeout is set, but sbd does "
                           "not run there or does not watch Pacemaker",
                           node);
}

/* A node that lacks sbd records no disk. With one, "none" means that its sbd does not watch for now. */
static bool is_released(const xmlNode *entry)
{
    return sbd_of(entry) == SBD_NONE && pair_of(entry, SBD_DISK_ATTRIBUTE) != NULL;
}

static bool has_fencing(xmlNode *cib, struct iso_now now)
{
    return bool_parse(cluster_option_in(cib, now, "fencing-enabled")) != 0;
}

static GPtrArray *unsuitable_records(xmlNode *cib, struct iso_now now, bool is_mistake)
{
    GPtrArray *problems = g_ptr_array_new_with_free_func(g_free);
    long long timeout_ms = watchdog_timeout_of(cib, now);

    if (timeout_ms == 0) {
        return problems;
    }
    xml_foreach(entry, cib_section(cib, "nodes"), "node") {
        const char *node = xml_get(entry, "uname");
        long long sbd = sbd_of(entry);
        bool lacks_sbd = !counts_on(sbd) && !is_released(entry);

        if (sbd_suits(sbd, timeout_ms) || lacks_sbd != is_mistake || !is_machine(cib, entry) ||
            !self_fencing_expected(cib, node, now)) {
            continue;
        }
        if (!is_released(entry)) {
            g_ptr_array_add(problems, self_fencing_problem(node, sbd, timeout_ms));
        } else if (has_fencing(cib, now)) {
            g_ptr_array_add(problems, g_strdup_printf("%s cannot be fenced by watchdog until it is back: its "
                                                      "sbd did not watch the cluster when it was last seen",
                                                      node));
        }
    }
    return problems;
}

GPtrArray *self_fencing_problems(xmlNode *cib, struct iso_now now)
{
    return unsuitable_records(cib, now, true);
}

/* One name of the option: what the nodes of some version read. */
typedef long long (*timeout_fn)(xmlNode *cib, struct iso_now now);

/* A node of upstream exits as soon as the option asks for an sbd that it lacks, and it keeps no record. So a
 * missing record is good enough only for a node that has outlasted the option already. */
static char *objection_by(timeout_fn timeout_of, xmlNode *before, xmlNode *after, const char *node,
                          bool has_sbd, struct iso_now now)
{
    long long old_ms = timeout_of(before, now), new_ms = timeout_of(after, now),
              sbd = sbd_recorded(after, node);

    if (new_ms == 0 || !self_fencing_covers(after, node, now) || is_released(cib_node_entry(after, node))) {
        return NULL;
    }
    bool was_expected = old_ms != 0 && self_fencing_covers(before, node, now);
    bool turns_fencing_on = !has_fencing(before, now) && has_fencing(after, now);

    if (sbd == SBD_UNKNOWN && !was_expected && !has_sbd) {
        return g_strdup_printf("%s has not reported that sbd runs there", node);
    }
    bool is_new = !was_expected || sbd_suits(sbd, old_ms) || turns_fencing_on;

    return is_new ? self_fencing_problem(node, sbd, new_ms) : NULL;
}

char *self_fencing_objection(xmlNode *before, xmlNode *after, const char *node, bool has_sbd,
                             struct iso_now now)
{
    char *objection = objection_by(watchdog_timeout_of, before, after, node, has_sbd, now);

    return objection != NULL ? objection
                             : objection_by(watchdog_timeout_formerly, before, after, node, has_sbd, now);
}

/* A virtual machine stands for the services of its guest. NULL: nothing was left on that node. */
static char *left_sentence(const xmlNode *entry)
{
    g_autoptr(GPtrArray) pairs = left_on(entry);
    g_autoptr(GPtrArray) names = g_ptr_array_new();

    for (guint i = 0; i < pairs->len; i++) {
        const char *attribute = xml_get(pairs->pdata[i], "name");

        if (left_running_guest(attribute) == NULL) {
            g_ptr_array_add(names, (char *)attribute + strlen(LEFT_RUNNING_PREFIX));
        }
    }
    if (names->len == 0) {
        return NULL;
    }
    const char *verb = names->len == 1 ? "was" : "were";

    g_ptr_array_add(names, NULL);
    g_autofree char *list = g_strjoinv(", ", (char **)names->pdata);

    return g_strdup_printf("%s %s left running when the cluster was stopped on %s (see crm_resource --why)",
                           list, verb, text_or(xml_get(entry, "uname"), xml_id(entry)));
}

GPtrArray *self_fencing_delays(xmlNode *cib, struct iso_now now)
{
    GPtrArray *delays = unsuitable_records(cib, now, false);

    if (!has_fencing(cib, now)) {
        return delays;
    }
    xml_foreach(entry, cib_section(cib, "nodes"), "node") {
        char *sentence = left_sentence(entry);

        if (sentence != NULL) {
            g_ptr_array_add(delays, sentence);
        }
    }
    return delays;
}

/* ---- the nodes that remain ---- */

static bool records_disk(xmlNode *cib, const char *node, void *unused)
{
    return sbd_disk_recorded(cib, node) == SBD_DISK_YES;
}

enum sbd_form sbd_form_of(xmlNode *cib, struct iso_now now)
{
    static const char devices[] =
        "configuration/resources//*[@class='stonith'][@type='fence_sbd' or @type='external/sbd']";
    const char *found = cluster_option_in(cib, now, "have-watchdog"); /* NULL until a cluster has run */

    if (found != NULL ? !bool_true(found) : watchdog_timeout_of(cib, now) == 0) {
        return SBD_UNUSED;
    }
    xpath_result_t *writers = xpath_eval(cib, devices, NULL);
    bool has_disk = xpath_count(writers) > 0 || any_cluster_node(cib, records_disk, NULL);

    xpath_free(writers);
    return has_disk ? SBD_WITH_DISK : SBD_WITHOUT_DISK;
}

/* Without a disk, only the ring shows sbd that its node is not the one that is cut off. With two_node both
 * sides of a split have quorum, so sbd asks for both members. It does not obey no-quorum-policy. */
const char *sbd_resets_remaining(enum sbd_form form, bool two_node, bool keep_quorum)
{
    if (form != SBD_WITHOUT_DISK) {
        return NULL;
    }
    if (two_node) {
        return "with two_node, sbd without a disk resets a node that loses the other one";
    }
    return keep_quorum ? NULL : "sbd without a disk resets a node that loses quorum";
}
