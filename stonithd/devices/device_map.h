/* The fence devices of all cluster nodes, located at once. Nodes share a device that has the same parameters
 * on each of them. Pure. */
#ifndef STONITHD_DEVICE_MAP_H
#define STONITHD_DEVICE_MAP_H

#include "lib/common/iso8601.h"
#include "stonithd/devices/device.h"

typedef struct {
    device_t *device;
    GPtrArray *users; /* device_user_t */
} shared_device_t;

/* A cluster node. */
typedef struct {
    const char *name;
    GPtrArray *devices;              /* shared_device_t that it may use, in the order of the CIB */
    const shared_device_t *watchdog; /* the one among them with that id, or NULL */
} device_user_t;

typedef struct {
    GPtrArray *users;   /* device_user_t, in the order of the nodes section */
    GPtrArray *devices; /* shared_device_t */
    GHashTable *user_by_name;
} device_map_t;

/* cib must outlive the map. */
device_map_t *device_map_new(xmlNode *cib, struct iso_now now);
void device_map_free(device_map_t *map);
device_user_t *device_map_user(const device_map_t *map, const char *name); /* NULL: no such cluster node */
/* The shared_device_t that do not leave the target out. The array is the caller's. */
GPtrArray *device_map_for_target(const device_map_t *map, const char *target);

#endif
