/* The fencer's table of devices: registration, replacement, metadata of agents (fencer.md §4.1, §4.2). */
#include "config.h"
#include "stonithd/daemon/fenced.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "pacemaker/common/log.h"
#include "pacemaker/common/xml/xml.h"
#include "pacemaker/services/agents.h"
#include "pacemaker/services/fence_agents.h"

#define DEVICES_MAX 10000u

static GHashTable *table;                /* id -> device_t */
static GPtrArray *order;                 /* device_t */

void devices_init(void)
{
    table = g_hash_table_new(g_str_hash, g_str_equal);
    order = g_ptr_array_new();
    metadata_init();
}

static void take_out(device_t *device)
{
    g_hash_table_remove(table, device->id);
    g_ptr_array_remove(order, device);
}

static void discard(device_t *device)
{
    char *id = g_strdup(device->id);

    take_out(device);
    commands_release_device(device, NULL);
    local_device_settled(id);
    g_free(id);
}

void devices_free(void)
{
    while (order->len > 0) {
        discard(g_ptr_array_index(order, 0));
    }
    metadata_free();
    g_ptr_array_unref(order);
    g_hash_table_unref(table);
}

unsigned devices_count(void)
{
    return order->len;
}

device_t *devices_find(const char *id)
{
    return id != NULL ? g_hash_table_lookup(table, id) : NULL;
}

void devices_foreach(void (*fn)(device_t *device, void *arg), void *arg)
{
    for (guint i = 0; i < order->len; i++) {
        fn(g_ptr_array_index(order, i), arg);
    }
}

/* ---- metadata ---- */

/* Complete the device with its agent's metadata, now or when it has been read. */
static void load_metadata(device_t *device)
{
    const xmlNode *metadata = metadata_known(device->agent);

    if (metadata != NULL) {
        device_apply_metadata(device, metadata);
    } else if (strcmp(device->agent, FENCE_WATCHDOG_AGENT) != 0 || fence_agent_exists(device->agent)) {
        device->metadata_awaited = metadata_read(device->agent);
    }
}

bool devices_take_metadata(const char *agent, const xmlNode *metadata)
{
    GPtrArray *settled = g_ptr_array_new_with_free_func(g_free);
    bool needed = false;

    for (guint i = 0; i < order->len; i++) {
        device_t *device = g_ptr_array_index(order, i);

        if (device->metadata_known || strcmp(device->agent, agent) != 0) {
            continue;
        }
        needed = true;
        device->metadata_awaited = false;
        if (metadata != NULL) {
            device_apply_metadata(device, metadata);
        }
        commands_resume(device);
        g_ptr_array_add(settled, g_strdup(device->id));
    }
    for (guint i = 0; i < settled->len; i++) {
        local_device_settled(g_ptr_array_index(settled, i));
    }
    g_ptr_array_unref(settled);
    return needed;
}

/* ---- watchdog devices (§8.11) ---- */

/* Settle what a device named watchdog means here. 0: keep it; 1: nothing to keep on this node; else an error.
 */
static int settle_watchdog(device_t *device)
{
    bool is_agent = strcmp(device->agent, FENCE_WATCHDOG_AGENT) == 0;
    bool is_id = strcmp(device->id, WATCHDOG_DEVICE) == 0;

    if (!is_agent && !is_id) {
        return 0;
    }
    if (!is_agent || !is_id || fenced.watchdog_ms == 0) {
        log_err("Device %s with agent %s is invalid: watchdog fencing %s", device->id, device->agent,
                fenced.watchdog_ms == 0 ? "is disabled"
                                        : "needs id watchdog and agent " FENCE_WATCHDOG_AGENT);
        return -ENODEV;
    }
    g_ptr_array_set_size(fenced.watchdog_targets, 0);
    for (guint i = 0; i < device->targets->len; i++) {
        g_ptr_array_add(fenced.watchdog_targets, g_strdup(g_ptr_array_index(device->targets, i)));
    }
    if (!fenced_watchdog_covers(fenced.own_name)) {
        return 1;
    }
    g_hash_table_replace(device->params, g_strdup("pcmk_host_list"), g_strdup(fenced.own_name));
    device_set_targets(device, fenced.own_name, 0);
    return 0;
}

/* ---- the table ---- */

static void insert(device_t *device)
{
    g_hash_table_replace(table, device->id, device);
    g_ptr_array_add(order, device);
}

static void keep(device_t *device, bool from_cib)
{
    if (from_cib) {
        device->cib_registered = true;
    } else {
        device->api_registered = true;
    }
}

int devices_add(device_t *device, bool from_cib)
{
    int rc = settle_watchdog(device);
    device_t *old = devices_find(device->id);

    if (rc != 0) {
        devices_remove(device->id, from_cib);
        device_free(device);
        return rc > 0 ? 0 : rc;
    }
    if (old != NULL && device_equal(old, device)) {
        log_info("Device '%s' already in device list (%u active devices)", old->id, devices_count());
        keep(old, from_cib);
        device_free(device);
        return 0;
    }
    if (old == NULL && devices_count() >= DEVICES_MAX) {
        log_err("Cannot add device '%s': there are %u already", device->id, DEVICES_MAX);
        device_free(device);
        return -ENOSPC;
    }
    keep(device, from_cib);
    (void)device_check_values(device);
    if (old != NULL) {
        bool inherit = from_cib && old->api_registered;

        device->api_registered = device->api_registered || inherit;
        take_out(old);
        insert(device);
        load_metadata(device);
        commands_release_device(old, inherit ? device : NULL);
        local_device_settled(device->id);
    } else {
        insert(device);
        load_metadata(device);
    }
    log_info("Added '%s' to device list (%u active device%s)", device->id, devices_count(),
             devices_count() == 1 ? "" : "s");
    return 0;
}

int devices_register(const xmlNode *definition, bool from_cib)
{
    const char *id = xml_id(definition), *agent = xml_get(definition, "agent");
    const char *provides = xml_get(definition, "rsc_provides");

    if (id == NULL || agent == NULL) {
        return -EPROTO;
    }
    GHashTable *params = rsc_params_from_xml(xml_first(definition, "attributes"));
    device_t *device = device_new(id, agent, xml_get(definition, "namespace"), params,
                                  provides != NULL && strcasecmp(provides, "unfencing") == 0);
    return devices_add(device, from_cib);
}

static void drop_if_unused(device_t *device)
{
    if (!device->api_registered && !device->cib_registered) {
        char *id = g_strdup(device->id);

        discard(device);
        log_info("Removed '%s' from device list (%u active device%s)", id, devices_count(),
                 devices_count() == 1 ? "" : "s");
        g_free(id);
    }
}

void devices_remove(const char *id, bool from_cib)
{
    device_t *device = devices_find(id);

    if (device == NULL) {
        log_info("Device '%s' not found (%u active devices)", id != NULL ? id : "", devices_count());
        return;
    }
    if (from_cib) {
        device->cib_registered = false;
    } else {
        device->api_registered = false;
        device->verified = false;
    }
    drop_if_unused(device);
}

static GPtrArray *before_update;         /* ids registered by the CIB */

void devices_begin_cib_update(void)
{
    before_update = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < order->len; i++) {
        device_t *device = g_ptr_array_index(order, i);

        if (device->cib_registered) {
            g_ptr_array_add(before_update, g_strdup(device->id));
            device->cib_registered = false;
        }
    }
}

void devices_end_cib_update(void)
{
    for (guint i = 0; i < before_update->len; i++) {
        device_t *device = devices_find(g_ptr_array_index(before_update, i));

        if (device != NULL && !device->cib_registered) {
            device->api_registered = false;     /* the configuration does not have it any more */
            drop_if_unused(device);
        }
    }
    g_ptr_array_unref(before_update);
    before_update = NULL;
}
