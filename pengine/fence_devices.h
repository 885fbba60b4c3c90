/* Which fence devices a cluster node may use, and with which parameters. The scheduler's own
 * stages decide that, from the configuration alone: the status is not read. */
#ifndef PE_FENCE_DEVICES_H
#define PE_FENCE_DEVICES_H

#include "pengine/pengine.h"

enum pe_device_use { PE_DEVICE_ALLOWED, PE_DEVICE_DISABLED, PE_DEVICE_BANNED };

/* A device as one node sees it. It is valid during the callback only. Within one pe_fence_devices(), the
 * same address of params means the same device with the same parameters. */
struct pe_device {
    const char *node;
    const char *id; /* as configured, so without the number of a clone instance */
    const char *agent;
    const struct pe_table *params; /* with templates, inheritance, defaults and rules resolved */
    bool provides_unfencing;
    enum pe_device_use use;
};
typedef void (*pe_device_fn)(const struct pe_device *device, void *arg);

/* Calls fn for each device in the order of the CIB. node need not be in the nodes section. If it is NULL,
 * all cluster nodes of that section follow each other, in the order of their names. */
void pe_fence_devices(xmlNode *cib, const char *node, struct iso_now now, pe_device_fn fn, void *arg);

/* Its first half: a working set with only those nodes, the resources that hold devices, and their scores.
 * It cannot be decided. */
pe_sched *pe_locate_devices(const struct pe_input *input, const char *node);

/* Whether a target is a remote, guest or bundle node. The nodes section need not list such a node. */
bool pe_has_remote_node(xmlNode *cib, const char *name);

#endif
