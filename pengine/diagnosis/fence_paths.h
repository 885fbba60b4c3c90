/* Who can fence whom, going by the configuration. Pure. */
#ifndef PE_FENCE_PATHS_H
#define PE_FENCE_PATHS_H

#include <glib.h>

#include "pengine/pengine.h"
#include "stonithd/devices/device.h"
#include "stonithd/devices/topology.h"

typedef struct fence_paths fence_paths_t;
/* Which nodes could use which fence devices. s: the unpacked cluster. */
fence_paths_t *fence_paths_new(const pe_sched *s);
/* The same if all cluster nodes were online. */
fence_paths_t *fence_paths_as_configured(const pe_sched *s);
void fence_paths_free(fence_paths_t *p);
/* Whether one of the other nodes can fence the target; lost: nodes that are not there to do it. */
bool fence_possible(const fence_paths_t *p, const char *target, const char *const *lost, size_t n_lost);

struct fence_request {
    const char *target;
    const char *const *lost;
    size_t n_lost;
    bool (*usable)(void *arg, const char *device, const char *node); /* by that node; NULL: each is */
    void *arg;
};
/* The devices (const device_t *) that would do it: one, or all of a level; none if the target's watchdog has
 * to. NULL: it cannot be fenced. The array is the caller's. */
GPtrArray *fence_devices(const fence_paths_t *p, const struct fence_request *request);
/* The ids of all devices that some node would try for the target. The array is the caller's. */
GPtrArray *fence_device_names(const fence_paths_t *p, const char *target);
/* A device that does not tell in the configuration which nodes it fences; NULL: each does. */
const char *fence_untold_device(const fence_paths_t *p);

/* One device as one node has it. Its agent's metadata is not applied, unless the caller does so. */
struct fence_path {
    device_t *device;
    const char *node; /* whose fencer uses it */
};
size_t fence_path_count(const fence_paths_t *p);
const struct fence_path *fence_path_at(const fence_paths_t *p, size_t i);
const topology_entry_t *fence_levels(const fence_paths_t *p, const char *target); /* NULL: it has none */
/* Whether the configuration tells which nodes the device fences; if not, it may reach any. */
bool fence_tells_targets(const device_t *device);
bool fence_may_reach(const device_t *device, const char *target);

#endif
