/*
 * A digest of what all nodes' corosync.conf must agree on, to tell after a reload who read another file
 * (config-and-tools.md 7.1). It travels between nodes: its definition cannot change.
 */
#ifndef COROSYNC_ENGINE_CONF_DIGEST_H
#define COROSYNC_ENGINE_CONF_DIGEST_H

#include "corosync/engine/conf/icmap.h"

/* file: as conf_load() left it. The order of keys and of nodes does not count. */
uint64_t conf_digest(const struct icmap *file);

#endif
