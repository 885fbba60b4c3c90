/* Memory for the tree of a large CIB, which lives until the process ends.
 *
 * The tree is two or three small blocks an attribute. Cutting them from one pool costs much less than
 * the heap, and with attributes next to each other the scheduler finds one in fewer cache lines. libxml2
 * may free or resize such a block like any other; the pool does not use its room again. */
#include "config.h"
#include "tools/simulate/crm_simulate.h"

#include <stdint.h>
#include <string.h>
#include <libxml/xmlmemory.h>

#include "pacemaker/common/xml/xml.h"
#include "pacemaker/common/xml/xml_lasting.h"

#define SMALLEST_TEXT (256u * 1024) /* below it there is little to gain */
#define LONGEST_TEXT (200u << 20)   /* the pool is not made for more */
#define POOL_PER_BYTE 10u           /* what the tree takes for each byte of text */
#define RUN (256u * 1024)           /* bytes that blocks of one kind take from the pool at a time */
#define LARGEST_BLOCK 256u
#define AHEAD 1024u /* bytes between the block that is taken and the memory that is prefetched */

struct run {
    char *next;
    size_t left;
};

static struct {
    char *start;
    size_t size, used;
    struct run attributes, others;
} pool;

/* What libxml2 used before. */
static struct {
    xmlFreeFunc release;
    xmlMallocFunc take;
    xmlReallocFunc resize;
    xmlStrdupFunc copy;
} heap;

static bool in_pool(const void *block)
{
    return (uintptr_t)block - (uintptr_t)pool.start < pool.size;
}

/* Large blocks, and all once the pool is used up, come from the heap. */
static void *take(size_t size)
{
    struct run *run = size == sizeof(xmlAttr) ? &pool.attributes : &pool.others;
    size_t rounded = (size + 7) & ~(size_t)7;

    if (size == 0 || size > LARGEST_BLOCK) {
        return heap.take(size);
    }
    if (run->left < rounded) {
        if (pool.size - pool.used < RUN) {
            return heap.take(size);
        }
        *run = (struct run){pool.start + pool.used, RUN};
        pool.used += RUN;
    }
    run->next += rounded;
    run->left -= rounded;
    __builtin_prefetch((const void *)((uintptr_t)run->next + AHEAD), 1);
    return run->next - rounded;
}

static void release(void *block)
{
    if (!in_pool(block)) {
        heap.release(block);
    }
}

/* The pool does not know the size of a block, so that some bytes behind it may be copied as well. */
static void *resize(void *block, size_t size)
{
    void *moved;

    if (!in_pool(block)) {
        return heap.resize(block, size);
    }
    moved = heap.take(size);
    if (moved != NULL) {
        memcpy(moved, block, MIN(size, MIN(LARGEST_BLOCK, (size_t)(pool.start + pool.size - (char *)block))));
    }
    return moved;
}

xmlNode *sim_parse_cib(const char *text, char **error)
{
    size_t length = strnlen(text, LONGEST_TEXT);
    xmlNode *cib;

    if (pool.start != NULL || length < SMALLEST_TEXT) {
        return xml_parse_input(text, error);
    }
    pool.start = g_try_malloc(length * POOL_PER_BYTE);
    pool.size = pool.start != NULL ? length * POOL_PER_BYTE : 0;
    xmlMemGet(&heap.release, &heap.take, &heap.resize, &heap.copy);
    xmlMemSetup(release, take, resize, heap.copy);
    cib = xml_parse_lasting(text, in_pool, error);
    xmlMemSetup(release, heap.take, resize, heap.copy);
    return cib;
}
