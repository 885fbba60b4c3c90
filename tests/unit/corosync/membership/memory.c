/*
 * The core's memory: it is counted, is not zero by chance, and can run out (peers.h).
 */
#include "peers.h"

int blocks_in_use;
bool out_of_memory;

/* The linker's --wrap gives these names. */
void *__real_realloc(void *old, size_t size);
void __real_free(void *block);
void *__wrap_realloc(void *old, size_t size);
void *__wrap_malloc(size_t size);
void *__wrap_calloc(size_t n, size_t size);
void __wrap_free(void *block);

void *__wrap_realloc(void *old, size_t size)
{
    if (out_of_memory) {
        return NULL;
    }
    blocks_in_use += old == NULL;
    return __real_realloc(old, size);
}

static void *filled(size_t size, int byte)
{
    void *block = __wrap_realloc(NULL, size);

    return block == NULL ? NULL : memset(block, byte, size);
}

void *__wrap_malloc(size_t size)
{
    return filled(size, 0x55);
}

void *__wrap_calloc(size_t n, size_t size)
{
    return filled(n * size, 0);
}

void __wrap_free(void *block)
{
    blocks_in_use -= block != NULL;
    __real_free(block);
}
