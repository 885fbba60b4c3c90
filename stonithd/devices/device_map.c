/* The fence devices of all cluster nodes (device_map.h). */
#include "config.h"
#include "stonithd/devices/device_map.h"

#include "lib/common/text.h"
#include "pengine/fence_devices.h"
#include "stonithd/devices/cib_devices.h"
#include "stonithd/devices/self_fencing.h"

static void user_free(gpointer data)
{
    device_user_t *user = data;

    g_ptr_array_unref(user->devices);
    g_free(user);
}

static void shared_free(gpointer data)
{
    shared_device_t *shared = data;

    device_free(shared->device);
    g_ptr_array_unref(shared->users);
    g_free(shared);
}

device_user_t *device_map_user(const device_map_t *map, const char *name)
{
    g_autofree char *key = g_ascii_strdown(name, -1);

    return g_hash_table_lookup(map->user_by_name, key);
}

GPtrArray *device_map_for_target(const device_map_t *map, const char *target)
{
    GPtrArray *devices = g_ptr_array_new();

    for (guint i = 0; i < map->devices->len; i++) {
        shared_device_t *shared = map->devices->pdata[i];

        if (!device_leaves_out(shared->device, target)) {
            g_ptr_array_add(devices, shared);
        }
    }
    return devices;
}

static bool add_user(xmlNode *cib, const char *name, void *arg)
{
    device_map_t *map = arg;

    if (device_map_user(map, name) == NULL) {
        device_user_t *user = g_new(device_user_t, 1);

        *user = (device_user_t){.name = name, .devices = g_ptr_array_new()};
        g_ptr_array_add(map->users, user);
        g_hash_table_insert(map->user_by_name, g_ascii_strdown(name, -1), user);
    }
    return false;
}

struct reading {
    device_map_t *map;
    GHashTable *by_params; /* the address of the scheduler's table -> shared_device_t */
    GHashTable *by_id;     /* -> GPtrArray of shared_device_t, which differ by rules */
};

/* device is taken. */
static shared_device_t *share(const struct reading *reading, device_t *device)
{
    GPtrArray *variants = g_hash_table_lookup(reading->by_id, device->id);

    if (variants == NULL) {
        variants = g_ptr_array_new();
        g_hash_table_insert(reading->by_id, device->id, variants);
    }
    for (guint i = 0; i < variants->len; i++) {
        shared_device_t *known = variants->pdata[i];

        if (device_equal(known->device, device)) {
            device_free(device);
            return known;
        }
    }
    shared_device_t *shared = g_new(shared_device_t, 1);

    *shared = (shared_device_t){device, g_ptr_array_new()};
    g_ptr_array_add(variants, shared);
    g_ptr_array_add(reading->map->devices, shared);
    return shared;
}

static void add_use(const struct pe_device *found, void *arg)
{
    const struct reading *reading = arg;

    if (found->use != PE_DEVICE_ALLOWED || found->node == NULL) {
        return;
    }
    device_user_t *user = device_map_user(reading->map, found->node);
    shared_device_t *shared = g_hash_table_lookup(reading->by_params, found->params);

    if (user == NULL) {
        return;
    }
    if (shared == NULL) {
        shared = share(reading, cib_device_new(found));
        g_hash_table_insert(reading->by_params, (gpointer)found->params, shared);
    }
    g_ptr_array_add(shared->users, user);
    g_ptr_array_add(user->devices, shared);
    if (same_text(found->id, WATCHDOG_DEVICE)) {
        user->watchdog = shared;
    }
}

device_map_t *device_map_new(xmlNode *cib, struct iso_now now)
{
    device_map_t *map = g_new(device_map_t, 1);
    g_autoptr(GHashTable) by_params = g_hash_table_new(NULL, NULL);
    g_autoptr(GHashTable) by_id =
        g_hash_table_new_full(g_str_hash, g_str_equal, NULL, (GDestroyNotify)g_ptr_array_unref);
    struct reading reading = {map, by_params, by_id};

    map->users = g_ptr_array_new_with_free_func(user_free);
    map->devices = g_ptr_array_new_with_free_func(shared_free);
    map->user_by_name = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    any_cluster_node(cib, add_user, map);
    pe_fence_devices(cib, NULL, now, add_use, &reading);
    return map;
}

void device_map_free(device_map_t *map)
{
    g_hash_table_unref(map->user_by_name);
    g_ptr_array_unref(map->devices);
    g_ptr_array_unref(map->users);
    g_free(map);
}
