/* Fence devices and topology as a CIB configures them. Pure. */
#ifndef STONITHD_CIB_DEVICES_H
#define STONITHD_CIB_DEVICES_H

#include <stdbool.h>
#include <stdint.h>
#include <libxml/tree.h>
#include "lib/common/iso8601.h"
#include "stonithd/devices/device.h"

struct pe_device;
device_t *cib_device_new(const struct pe_device *found);

/* One device that the node may use; device is the callee's. */
typedef void (*cib_device_fn)(device_t *device, const char *node, void *arg);

/* What pe_fence_devices() allows that node, or each cluster node if it is NULL. */
void cib_devices(xmlNode *cib, const char *node, struct iso_now now, cib_device_fn fn, void *arg);
/* Whether a device of any node, or priority-fencing-delay, may delay the fencing of that target. */
bool has_fence_delay(xmlNode *cib, const char *target, struct iso_now now);

const xmlNode *cib_node_entry(xmlNode *cib, const char *name); /* of the nodes section, or NULL */
/* Does the configuration give that node the attribute value? */
bool cib_node_has_attribute(xmlNode *cib, const char *node, const char *attribute, const char *value);
/* Between a cluster node's name and its corosync id; NULL, 0 = unknown. */
const char *cib_node_name(xmlNode *cib, unsigned id);
unsigned cib_node_id(xmlNode *cib, const char *name);
xmlNode *cib_section(xmlNode *cib, const char *name);        /* of the configuration, NULL = none */
/* Can the change a patch describes matter to the fencer? */
bool cib_patch_matters(const xmlNode *patch);

#endif
