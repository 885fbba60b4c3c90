/* Integers of cmap, whose width is known only at run time, in either byte order. */
#ifndef COROSYNC_ENGINE_LOW_BYTES_H
#define COROSYNC_ENGINE_LOW_BYTES_H

#include <endian.h>
#include <stddef.h>
#include <stdint.h>

/* The part of *number that is its value as an integer of size bytes (at most 8). */
static inline void *low_bytes(uint64_t *number, size_t size)
{
    return (uint8_t *)number + (BYTE_ORDER == BIG_ENDIAN ? sizeof(*number) - size : 0);
}

#endif
