/* Integers as the bytes that they have on this machine, for the initializers of expected messages. */
#ifndef TESTS_UNIT_HOST_ORDER_H
#define TESTS_UNIT_HOST_ORDER_H

#include <endian.h>
#include <stdint.h>
#include <string.h>

#define U8(n) (uint8_t)(n)
#if BYTE_ORDER == BIG_ENDIAN
#define U16(n) U8((n) >> 8), U8(n)
#define U32(n) U16((n) >> 16), U16(n)
#define U64(n) U32((uint64_t)(n) >> 32), U32(n)
#else
#define U16(n) U8(n), U8((n) >> 8)
#define U32(n) U16(n), U16((n) >> 16)
#define U64(n) U32(n), U32((uint64_t)(n) >> 32)
#endif

/* The integer at an offset of a message. */
static inline uint32_t u32_at(const void *message, size_t offset)
{
    uint32_t value;

    memcpy(&value, (const uint8_t *)message + offset, sizeof(value));
    return value;
}

#endif
