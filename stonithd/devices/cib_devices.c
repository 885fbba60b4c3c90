/* What the CIB says to a fencer: nodes, and the devices that the scheduler lets a node use. */
#include "config.h"
#include "stonithd/devices/cib_devices.h"

#include <stdlib.h>
#include <string.h>

#include "lib/common/config/cluster_options.h"
#include "lib/common/log.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "pengine/fence_devices.h"
#include "lib/common/score.h"

xmlNode *cib_section(xmlNode *cib, const char *name)
{
    return cib != NULL ? xml_first(xml_first(cib, "configuration"), name) : NULL;
}

/* ---- the node ---- */

const xmlNode *cib_node_entry(xmlNode *cib, const char *name)
{
    xml_foreach (node, cib_section(cib, "nodes"), "node") {
        if (same_word(xml_get(node, "uname"), name)) {
            return node;
        }
    }
    return NULL;
}

static bool is_remote(const xmlNode *node)
{
    return same_word(xml_get(node, "type"), "remote");
}

const char *cib_node_name(xmlNode *cib, unsigned id)
{
    xml_foreach (node, cib_section(cib, "nodes"), "node") {
        if (id > 0 && !is_remote(node) && xml_get_unsigned(node, "id") == id) {
            return xml_get(node, "uname");
        }
    }
    return NULL;
}

unsigned cib_node_id(xmlNode *cib, const char *name)
{
    const xmlNode *node = name != NULL ? cib_node_entry(cib, name) : NULL;

    return node != NULL && !is_remote(node) ? xml_get_unsigned(node, "id") : 0;
}

bool cib_node_has_attribute(xmlNode *cib, const char *node, const char *attribute, const char *value)
{
    xml_foreach (set, cib_node_entry(cib, node), "instance_attributes") {
        xml_foreach (pair, set, "nvpair") {
            if (same_text(xml_get(pair, "name"), attribute) && same_text(xml_get(pair, "value"), value)) {
                return true;
            }
        }
    }
    return false;
}

/* ---- devices ---- */

device_t *cib_device_new(const struct pe_device *found)
{
    GHashTable *params = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);

    for (uint32_t i = 0; i < found->params->n; i++) {
        const struct pe_pair *pair = &found->params->pairs[i];

        if (pair->value != NULL) {
            g_hash_table_insert(params, g_strdup(pair->name), g_strdup(pair->value));
        }
    }
    return device_new(found->id, found->agent, "stonith-ng", params, found->provides_unfencing);
}

struct receiver {
    cib_device_fn fn;
    void *arg;
};

static void hand_over(const struct pe_device *found, void *arg)
{
    const struct receiver *receiver = arg;

    if (found->use != PE_DEVICE_ALLOWED) {
        log_info("Device %s is %s", found->id,
                 found->use == PE_DEVICE_BANNED ? "not allowed on this node" : "disabled");
        return;
    }
    receiver->fn(cib_device_new(found), found->node, receiver->arg);
}

void cib_devices(xmlNode *cib, const char *node, struct iso_now now, cib_device_fn fn, void *arg)
{
    struct receiver receiver = {fn, arg};

    pe_fence_devices(cib, node, now, hand_over, &receiver);
}

/* ---- patches ---- */

static bool change_matters(const xmlNode *change)
{
    const char *path = xml_get(change, "path");

    if (path == NULL || strstr(path, "/status") != NULL) {
        return false;
    }
    if (strstr(path, "/configuration") != NULL) {
        return true;    /* a move, too: the first of several sets wins */
    }
    /* the whole CIB or its configuration is replaced; a change of the root's attributes is not ours */
    return !same_word(xml_get(change, "operation"), "modify");
}

bool cib_patch_matters(const xmlNode *patch)
{
    if (patch == NULL || xml_get(patch, "format") == NULL || atoi(xml_get(patch, "format")) < 2) {
        return true;
    }
    xml_foreach (change, patch, "change") {
        if (change_matters(change)) {
            return true;
        }
    }
    return false;
}

struct delay_search {
    const char *target;
    bool is_delayed;
};

static void look_for_delay(device_t *device, const char *node, void *arg)
{
    struct delay_search *search = arg;

    search->is_delayed = search->is_delayed || device_whole_delay(device, search->target).most_s > 0;
    device_free(device);
}

bool has_fence_delay(xmlNode *cib, const char *target, struct iso_now now)
{
    const char *by_priority = cluster_option_in(cib, now, "priority-fencing-delay");
    struct delay_search search = {target, interval_parse(by_priority, NULL) > 0};

    cib_devices(cib, NULL, now, look_for_delay, &search);
    return search.is_delayed;
}
