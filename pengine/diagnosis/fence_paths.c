/* Who can fence whom, as the fencers would find out: each uses the devices that the configuration lets its
 * node use. */
#include "pengine/diagnosis/fence_paths.h"

#include <glib.h>
#include <string.h>
#include <strings.h>

#include "pacemaker/common/config/node_state.h"
#include "pacemaker/common/results.h"
#include "pacemaker/common/xml/xml.h"
#include "stonithd/devices/cib_devices.h"

struct fence_paths {
    xmlNode *cib;
    GArray *paths; /* struct fence_path */
    topology_t *topology;
    bool watchdog; /* nodes that are lost end themselves */
};

struct collector {
    fence_paths_t *paths;
    const pe_sched *s;
    bool also_absent;
};

/* The fencer of an unclean node works until that node is fenced, unless its Pacemaker has died. */
static bool has_fencer(const pe_node *n)
{
    return n->online && (!n->unclean || node_state_controller_online(n->state));
}

static void add_device(device_t *device, const char *node, void *arg)
{
    const struct collector *c = arg;
    const pe_node *n = pe_node_by_name(c->s, node);

    if (n != NULL && n->type == PE_MEMBER && (c->also_absent || has_fencer(n))) {
        struct fence_path path = {device, n->name};

        g_array_append_val(c->paths->paths, path);
    } else {
        device_free(device);
    }
}

static bool has_attribute(void *arg, const char *node, const char *attribute, const char *value)
{
    const fence_paths_t *p = arg;

    return cib_node_has_attribute(p->cib, node, attribute, value);
}

static void read_topology(fence_paths_t *p)
{
    xml_foreach(level, cib_section(p->cib, "fencing-topology"), "fencing-level") {
        fence_result_t result = {0};

        topology_add(p->topology, level, &result, NULL);
        fence_result_clear(&result);
    }
}

static fence_paths_t *paths_of(const pe_sched *s, bool also_absent)
{
    fence_paths_t *p = g_new0(fence_paths_t, 1);
    const char *timeout = cib_option(s->cib, "fencing-watchdog-timeout");

    p->cib = s->cib;
    p->paths = g_array_new(FALSE, FALSE, sizeof(struct fence_path));
    p->topology = topology_new(has_attribute, p);
    p->watchdog = s->have_watchdog && timeout != NULL && int_parse(timeout, 0) != 0;
    read_topology(p);
    if (s->stonith_enabled) {
        struct collector c = {p, s, also_absent};

        cib_devices(s->cib, NULL, s->now, add_device, &c);
    }
    return p;
}

fence_paths_t *fence_paths_new(const pe_sched *s)
{
    return paths_of(s, false);
}

fence_paths_t *fence_paths_as_configured(const pe_sched *s)
{
    return paths_of(s, true);
}

void fence_paths_free(fence_paths_t *p)
{
    for (guint i = 0; i < p->paths->len; i++) {
        device_free(g_array_index(p->paths, struct fence_path, i).device);
    }
    g_array_unref(p->paths);
    topology_free(p->topology);
    g_free(p);
}

size_t fence_path_count(const fence_paths_t *p)
{
    return p->paths->len;
}

const struct fence_path *fence_path_at(const fence_paths_t *p, size_t i)
{
    return &g_array_index(p->paths, struct fence_path, i);
}

const topology_entry_t *fence_levels(const fence_paths_t *p, const char *target)
{
    return topology_find(p->topology, target);
}

/* Without its agent's metadata a device that names no nodes has the check "none". */
bool fence_tells_targets(const device_t *device)
{
    return strcmp(device_host_check(device), "static-list") == 0;
}

static bool is_lost(const char *node, const char *const *lost, size_t n_lost)
{
    for (size_t i = 0; i < n_lost; i++) {
        if (strcasecmp(lost[i], node) == 0) {
            return true;
        }
    }
    return false;
}

bool fence_may_reach(const device_t *device, const char *target)
{
    return !fence_tells_targets(device) || device_has_target(device, target) ||
           device_alias(device, target) != NULL;
}

/* Adds that device, or any (id NULL), if it reaches the target. */
static bool reaches(const fence_paths_t *p, const char *id, const struct fence_request *request,
                    GPtrArray *devices)
{
    for (guint i = 0; i < p->paths->len; i++) {
        const struct fence_path *path = &g_array_index(p->paths, struct fence_path, i);

        if ((id == NULL || strcmp(id, path->device->id) == 0) &&
            !is_lost(path->node, request->lost, request->n_lost) &&
            fence_may_reach(path->device, request->target) &&
            (request->usable == NULL || request->usable(request->arg, path->device->id, path->node))) {
            g_ptr_array_add(devices, path->device);
            return true;
        }
    }
    return false;
}

GPtrArray *fence_devices(const fence_paths_t *p, const struct fence_request *request)
{
    const topology_entry_t *entry = topology_find(p->topology, request->target);
    GPtrArray *devices = g_ptr_array_new();
    bool found = entry == NULL && reaches(p, NULL, request, devices);

    for (unsigned i = 1; entry != NULL && !found && i <= TOPOLOGY_LEVEL_MAX; i++) {
        const GPtrArray *level = entry->levels[i];

        found = level != NULL && level->len > 0;
        for (guint k = 0; found && k < level->len; k++) {
            found = reaches(p, g_ptr_array_index(level, k), request, devices);
        }
        if (!found) {
            g_ptr_array_set_size(devices, 0);
        }
    }
    if (!found && !p->watchdog) {
        g_ptr_array_unref(devices);
        return NULL;
    }
    return devices;
}

bool fence_possible(const fence_paths_t *p, const char *target, const char *const *lost, size_t n_lost)
{
    struct fence_request request = {target, lost, n_lost, NULL, NULL};
    g_autoptr(GPtrArray) devices = fence_devices(p, &request);

    return devices != NULL;
}

static bool is_in_levels(const topology_entry_t *entry, const char *id)
{
    bool found = false;

    for (unsigned i = 1; !found && i <= TOPOLOGY_LEVEL_MAX; i++) {
        found = entry->levels[i] != NULL &&
                g_ptr_array_find_with_equal_func(entry->levels[i], id, g_str_equal, NULL);
    }
    return found;
}

GPtrArray *fence_device_names(const fence_paths_t *p, const char *target)
{
    const topology_entry_t *entry = topology_find(p->topology, target);
    GPtrArray *names = g_ptr_array_new();

    for (guint i = 0; i < p->paths->len; i++) {
        const device_t *device = g_array_index(p->paths, struct fence_path, i).device;

        if (fence_may_reach(device, target) && (entry == NULL || is_in_levels(entry, device->id)) &&
            !g_ptr_array_find_with_equal_func(names, device->id, g_str_equal, NULL)) {
            g_ptr_array_add(names, device->id);
        }
    }
    return names;
}

const char *fence_untold_device(const fence_paths_t *p)
{
    for (guint i = 0; i < p->paths->len; i++) {
        const device_t *device = g_array_index(p->paths, struct fence_path, i).device;

        if (!fence_tells_targets(device)) {
            return device->id;
        }
    }
    return NULL;
}
