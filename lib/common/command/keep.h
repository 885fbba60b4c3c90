/* What a command needs until its exit is not freed: taking a large CIB apart costs as much as reading it. */
#ifndef PCMK_KEEP_H
#define PCMK_KEEP_H

#include <glib.h>

/* Returns its argument, which stays reachable, so that a leak checker still reports only real leaks. */
static inline void *keep_until_exit(void *data)
{
    static GSList *volatile kept;

    kept = g_slist_prepend(kept, data);
    return data;
}

#endif
