/* Lists of node ids, for the daemon, its libraries and their clients. */
#ifndef RING_NODES_H
#define RING_NODES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Of a ring, and so of the nodelist and of each list of members. Wire formats depend on it. */
#define RING_NODES_MAX 384

static inline bool has_node(const uint32_t *ids, size_t count, uint32_t id)
{
    for (size_t i = 0; i < count; i++) {
        if (ids[i] == id) {
            return true;
        }
    }
    return false;
}

#endif
