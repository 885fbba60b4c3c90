/* Memory for XML trees, which is where a run's time goes. */
#ifndef TESTS_SIM_MEMORY_H
#define TESTS_SIM_MEMORY_H

#include <libxml/xmlversion.h>
#include <stddef.h>

/* The sanitizer must see each block: with it, trees are libxml2's own. The quick trees also rely on the
 * inner workings of libxml2 2.9. */
#if defined(__SANITIZE_ADDRESS__) || defined(SIM_PLAIN_TREES) || LIBXML_VERSION >= 21000
#define QUICK_TREES 0
#else
#define QUICK_TREES 1
#endif

void memory_init(void); /* before the first tree */
void *memory_take(size_t size);
void memory_give(void *memory);
/* Zeroes that cost nothing until they are used, and stay to the end of the run. */
char *memory_reserve(size_t size);

#endif
