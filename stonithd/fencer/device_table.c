/* The fencer's table of devices: registration, replacement, metadata of agents (fencer.md §4.2). */
#include "config.h"
#include "stonithd/fencer/fencer_internal.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/common/log.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "stonithd/devices/cib_devices.h"
#include "stonithd/devices/self_fencing.h"

#define DEVICES_MAX 10000u

static void take_out(fencer_t *f, device_t *device)
{
    g_hash_table_remove(f->device_by_id, device->id);
    g_ptr_array_remove(f->devices, device);
}

static void discard(fencer_t *f, device_t *device)
{
    char *id = g_strdup(device->id);

    take_out(f, device);
    commands_release_device(f, device, NULL);
    searches_resume(f, id);
    g_free(id);
}

void devices_remove_all(fencer_t *f)
{
    while (f->devices->len > 0) {
        discard(f, g_ptr_array_index(f->devices, 0));
    }
}

device_t *devices_find(fencer_t *f, const char *id)
{
    return id != NULL ? g_hash_table_lookup(f->device_by_id, id) : NULL;
}

/* ---- metadata ---- */

/* Complete the device with its agent's metadata, now or when it has been read. */
static void load_metadata(fencer_t *f, device_t *device)
{
    const xmlNode *metadata = metadata_known(f, device->agent);

    if (metadata != NULL) {
        device_apply_metadata(device, metadata);
    } else if (strcmp(device->agent, FENCE_WATCHDOG_AGENT) != 0 ||
               f->fx->agent_exists(f->arg, device->agent)) {
        device->metadata_awaited = metadata_read(f, device->agent);
        device->metadata_failed = !device->metadata_awaited;
    }
}

bool devices_take_metadata(fencer_t *f, const char *agent, const xmlNode *metadata)
{
    GPtrArray *settled = g_ptr_array_new_with_free_func(g_free);
    bool needed = false;

    for (guint i = 0; i < f->devices->len; i++) {
        device_t *device = g_ptr_array_index(f->devices, i);

        if (device->metadata_known || strcmp(device->agent, agent) != 0) {
            continue;
        }
        needed = true;
        device->metadata_awaited = false;
        device->metadata_failed = metadata == NULL;
        if (metadata != NULL) {
            device_apply_metadata(device, metadata);
        }
        commands_resume(f, device);
        g_ptr_array_add(settled, g_strdup(device->id));
    }
    for (guint i = 0; i < settled->len; i++) {
        searches_resume(f, g_ptr_array_index(settled, i));
    }
    g_ptr_array_unref(settled);
    return needed;
}

/* ---- watchdog devices (§8.11) ---- */

bool fencer_watchdog_covers(fencer_t *f, const char *node)
{
    return f->watchdog_ms != 0 && node != NULL && watchdog_list_covers(f->watchdog_targets, node);
}

/* Settle what a device named watchdog means here. 0: keep it; 1: nothing to keep on this node; else an error.
 */
static int settle_watchdog(fencer_t *f, device_t *device)
{
    const char *refusal = watchdog_refusal(device, f->watchdog_ms);

    if (refusal != NULL) {
        log_err("Device %s with agent %s is invalid: %s", device->id, device->agent, refusal);
        return -ENODEV;
    }
    if (!device_is_watchdog(device)) {
        return 0;
    }
    g_ptr_array_set_size(f->watchdog_targets, 0);
    for (guint i = 0; i < device->targets->len; i++) {
        g_ptr_array_add(f->watchdog_targets, g_strdup(g_ptr_array_index(device->targets, i)));
    }
    if (!fencer_watchdog_covers(f, f->own_name)) {
        return 1;
    }
    g_hash_table_replace(device->params, g_strdup("pcmk_host_list"), g_strdup(f->own_name));
    device_set_targets(device, f->own_name, 0);
    return 0;
}

/* ---- the table ---- */

static void insert(fencer_t *f, device_t *device)
{
    g_hash_table_replace(f->device_by_id, device->id, device);
    g_ptr_array_add(f->devices, device);
}

static void keep(device_t *device, bool from_cib)
{
    if (from_cib) {
        device->cib_registered = true;
    } else {
        device->api_registered = true;
    }
}

int devices_add(fencer_t *f, device_t *device, bool from_cib)
{
    int rc = settle_watchdog(f, device);
    device_t *old = devices_find(f, device->id);

    if (rc != 0) {
        devices_remove(f, device->id, from_cib);
        device_free(device);
        return rc > 0 ? 0 : rc;
    }
    if (old != NULL && !from_cib) { /* it is being started, perhaps because its agent is installed now */
        metadata_retry(f, device->agent);
    }
    if (old != NULL && device_equal(old, device)) {
        log_info("Device '%s' already in device list (%u active devices)", old->id, f->devices->len);
        keep(old, from_cib);
        device_free(device);
        return 0;
    }
    if (old == NULL && f->devices->len >= DEVICES_MAX) {
        log_err("Cannot add device '%s': there are %u already", device->id, DEVICES_MAX);
        device_free(device);
        return -ENOSPC;
    }
    keep(device, from_cib);
    (void)device_check_values(device);
    if (old != NULL) {
        bool inherit = from_cib && old->api_registered;

        device->api_registered = device->api_registered || inherit;
        take_out(f, old);
        insert(f, device);
        load_metadata(f, device);
        commands_release_device(f, old, inherit ? device : NULL);
        searches_resume(f, device->id);
    } else {
        insert(f, device);
        load_metadata(f, device);
    }
    log_notice("Added '%s' to device list (%u active device%s)", device->id, f->devices->len,
               f->devices->len == 1 ? "" : "s");
    return 0;
}

static void drop_if_unused(fencer_t *f, device_t *device)
{
    if (!device->api_registered && !device->cib_registered) {
        char *id = g_strdup(device->id);

        discard(f, device);
        log_info("Removed '%s' from device list (%u active device%s)", id, f->devices->len,
                 f->devices->len == 1 ? "" : "s");
        g_free(id);
    }
}

void devices_remove(fencer_t *f, const char *id, bool from_cib)
{
    device_t *device = devices_find(f, id);

    if (device == NULL) {
        log_info("Device '%s' not found (%u active devices)", id != NULL ? id : "", f->devices->len);
        return;
    }
    if (from_cib) {
        device->cib_registered = false;
    } else {
        device->api_registered = false;
        device->verified = false;
    }
    drop_if_unused(f, device);
}

GPtrArray *devices_begin_cib_update(fencer_t *f)
{
    GPtrArray *before_update = g_ptr_array_new_with_free_func(g_free);

    for (guint i = 0; i < f->devices->len; i++) {
        device_t *device = g_ptr_array_index(f->devices, i);

        if (device->cib_registered) {
            g_ptr_array_add(before_update, g_strdup(device->id));
            device->cib_registered = false;
            device->dynamic_to_status = false; /* its list gets another chance */
        }
    }
    return before_update;
}

static bool has_primitive(const xmlNode *parent, const char *id)
{
    xml_foreach(child, parent, NULL) {
        if (xml_is(child, "primitive") ? same_text(xml_id(child), id) : has_primitive(child, id)) {
            return true;
        }
    }
    return false;
}

void devices_end_cib_update(fencer_t *f, GPtrArray *before_update)
{
    for (guint i = 0; i < before_update->len; i++) {
        device_t *device = devices_find(f, g_ptr_array_index(before_update, i));

        if (device != NULL && !device->cib_registered) {
            /* One that is banned or disabled goes at once. One that is deleted works until it is stopped. */
            device->api_registered =
                device->api_registered && !has_primitive(cib_section(f->cib, "resources"), device->id);
            drop_if_unused(f, device);
        }
    }
    g_ptr_array_unref(before_update);
}
