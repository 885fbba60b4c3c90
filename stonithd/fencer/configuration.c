/* What a new configuration changes: the watchdog, the levels and the devices. */
#include "config.h"
#include "stonithd/fencer/fencer_internal.h"

#include <stdlib.h>
#include <string.h>

#include "lib/common/log.h"
#include "lib/common/xml/xml.h"
#include "stonithd/devices/cib_devices.h"
#include "stonithd/devices/self_fencing.h"

static void update_watchdog(fencer_t *f, long long ms)
{
    if (ms != f->watchdog_ms) {
        if (ms < 0) {
            log_notice("New watchdog timeout: twice the SBD_WATCHDOG_TIMEOUT of the target");
        } else {
            log_notice("New watchdog timeout %llds (was %llds)", ms / 1000, f->watchdog_ms / 1000);
        }
        f->watchdog_ms = ms;
        if (ms == 0) {
            g_ptr_array_set_size(f->watchdog_targets, 0);
            devices_remove(f, WATCHDOG_DEVICE, true);
        }
    }
}

struct reading {
    fencer_t *fencer;
    bool has_watchdog;
};

static void add_device(device_t *device, const char *node, void *arg)
{
    struct reading *reading = arg;
    fencer_t *f = reading->fencer;

    if (strcmp(device->id, WATCHDOG_DEVICE) == 0) {
        reading->has_watchdog = true;
        if (f->watchdog_ms == 0) {
            device_free(device);
            return;
        }
    }
    if (!f->fx->agent_exists(f->arg, device->agent)) {
        g_free(device->name_space);
        device->name_space = NULL;
    }
    devices_add(f, device, true);
}

/* The device that stands for every node's watchdog, when none is configured. */
static void add_implicit_watchdog(const struct reading *reading)
{
    fencer_t *f = reading->fencer;

    if (reading->has_watchdog || f->watchdog_ms == 0) {
        return;
    }
    GHashTable *params = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);

    g_hash_table_insert(params, g_strdup("pcmk_host_list"), g_strdup(f->own_name));
    device_t *device = device_new(WATCHDOG_DEVICE, FENCE_WATCHDOG_AGENT, "internal", params, false);
    devices_add(f, device, true);
    g_ptr_array_set_size(f->watchdog_targets, 0); /* every node */
}

static void add_devices(fencer_t *f, struct iso_now now)
{
    struct reading reading = {.fencer = f};

    cib_devices(f->cib, f->own_name, now, add_device, &reading);
    add_implicit_watchdog(&reading);
}

static void on_level_added(void *arg, const fence_result_t *result, const char *desc)
{
    fencer_t *f = arg;

    fencer_notify_change(f, ST_NOTIFY_LEVEL_ADD, result, desc, topology_size(fencing_topology(f->core)));
}

/* *last is the section's text at the last call. */
static bool section_changed(fencer_t *f, const char *name, char **last)
{
    const xmlNode *section = cib_section(f->cib, name);
    char *text = section != NULL ? xml_text(section) : NULL;
    bool changed = g_strcmp0(text, *last) != 0;

    free(*last);
    *last = text;
    return changed;
}

/* Upstream's fencer keeps its devices when only an option or a node attribute changes, so a cluster can
 * still fence after symmetric-cluster=false, for example. A new section of defaults does not count either. */
static void update_devices(fencer_t *f, struct iso_now now)
{
    bool new_resources = section_changed(f, "resources", &f->resources_text);
    bool new_constraints = section_changed(f, "constraints", &f->constraints_text);
    bool had_defaults = f->defaults_text != NULL;
    bool new_defaults = section_changed(f, "rsc_defaults", &f->defaults_text) && had_defaults;

    if (!new_resources && !new_constraints && !new_defaults) {
        add_devices(f, now);
        return;
    }
    GPtrArray *before = devices_begin_cib_update(f);

    add_devices(f, now);
    devices_end_cib_update(f, before);
}

void fencer_expect_configuration(fencer_t *f)
{
    f->expects_configuration = true;
}

struct postponed {
    fence_message_t *request;
    request_fn resume;
};

static void postponed_free(gpointer data)
{
    struct postponed *p = data;

    fence_message_free(p->request);
    g_free(p);
}

bool fencer_postpone(fencer_t *f, const fence_message_t *request, request_fn resume)
{
    if (!f->expects_configuration) {
        return false;
    }
    struct postponed p = {fence_message_copy(request), resume};

    log_info("The request %s waits until the configuration has been read", request->op);
    g_queue_push_tail(&f->postponed, g_memdup2(&p, sizeof p));
    return true;
}

void fencer_drop_postponed(fencer_t *f)
{
    g_queue_clear_full(&f->postponed, postponed_free);
}

static void resume_postponed(fencer_t *f)
{
    f->expects_configuration = false;
    while (!g_queue_is_empty(&f->postponed)) {
        struct postponed *p = g_queue_pop_head(&f->postponed);

        p->resume(f, p->request);
        postponed_free(p);
    }
}

void fencer_configure(fencer_t *f, xmlNode *cib, struct iso_now now)
{
    f->cib = cib;
    f->configured_at = now;
    update_watchdog(f, watchdog_timeout_of(cib, now));
    if (section_changed(f, "fencing-topology", &f->topology_text)) {
        topology_read(fencing_topology(f->core), cib_section(cib, "fencing-topology"), on_level_added, f);
    }
    update_devices(f, now);
    resume_postponed(f);
}

void fencer_configure_located(fencer_t *f, xmlNode *cib, long long watchdog_ms, const GPtrArray *devices)
{
    struct reading reading = {.fencer = f};

    f->cib = cib;
    update_watchdog(f, watchdog_ms);
    for (guint i = 0; i < devices->len; i++) {
        add_device(g_ptr_array_index(devices, i), f->own_name, &reading);
    }
    add_implicit_watchdog(&reading);
}
