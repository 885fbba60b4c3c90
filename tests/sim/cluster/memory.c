/* Memory for XML trees (memory.h). What is made together lies together and mostly ends together, so a page
 * is handed out from its beginning to its end, and used again when all of it has come back. One thread. */
#include "tests/sim/cluster/memory.h"

#include <assert.h>
#include <glib.h>
#include <libxml/xmlmemory.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include "tests/sim/cluster/texts.h"

#define PAGE ((size_t)4096)
/* 2 GiB, or 512 MiB of a 32-bit address space */
#define PAGES ((size_t)1 << (sizeof(void *) > 4 ? 19 : 17))
#define LARGEST (PAGE / 4) /* what is larger is malloc's */

static char *pages;
static uint16_t in_use[PAGES]; /* blocks of each; one more while it is the open one */
static uint32_t spares[PAGES];
static size_t n_spares, n_pages;
static size_t open_page, open_used;

char *memory_reserve(size_t size)
{
    char *memory =
        mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);

    assert(memory != MAP_FAILED);
    madvise(memory, size, MADV_HUGEPAGE);
    return memory;
}

static size_t offset_of(const void *memory)
{
    return (uintptr_t)memory - (uintptr_t)pages;
}

static bool in_pages(const void *memory)
{
    return offset_of(memory) < PAGES * PAGE;
}

static void release(size_t page)
{
    if (--in_use[page] == 0) {
        spares[n_spares++] = (uint32_t)page;
    }
}

static void open_another(void)
{
    open_page = n_spares > 0 ? spares[--n_spares] : n_pages++;
    assert(open_page < PAGES);
    in_use[open_page] = 1;
    open_used = 0;
}

void *memory_take(size_t size)
{
    if (size > LARGEST) {
        return g_malloc(size);
    }
    size = (MAX(size, 1) + sizeof(void *) - 1) & ~(sizeof(void *) - 1);
    if (open_used + size > PAGE) {
        release(open_page);
        open_another();
    }
    in_use[open_page]++;
    open_used += size;
    return pages + open_page * PAGE + open_used - size;
}

void memory_give(void *memory)
{
    if (in_pages(memory)) {
        release(offset_of(memory) / PAGE);
    } else if (!text_is_shared(memory)) {
        free(memory);
    }
}

/* Blocks do not know their size, only that they end with their page at the latest. */
static void *resize(void *memory, size_t size)
{
    void *other;

    if (!in_pages(memory)) {
        return realloc(memory, size);
    }
    other = memory_take(size);
    memmove(other, memory, MIN(size, PAGE - offset_of(memory) % PAGE));
    memory_give(memory);
    return other;
}

static char *duplicate(const char *text)
{
    size_t size = strlen(text) + 1;

    return memcpy(memory_take(size), text, size);
}

void memory_init(void)
{
    if (QUICK_TREES) {
        pages = memory_reserve(PAGES * PAGE);
        open_another();
        texts_init();
        xmlMemSetup(memory_give, memory_take, resize, duplicate);
    }
}
