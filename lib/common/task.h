/* What an action, a request to the executor or a history entry does. Its name is looked up once, where it is
 * read, and the code that decides compares the result. */
#ifndef PCMK_TASK_H
#define PCMK_TASK_H

#include <stdbool.h>
#include <stdint.h>

enum pcmk_task {
    TASK_OTHER, /* an agent may have actions of its own, which only their names tell apart */
    TASK_MONITOR,
    TASK_START,
    TASK_STARTED, /* like the other participles: the pseudo-action that ends that of a group or clone */
    TASK_STOP,
    TASK_STOPPED,
    TASK_PROMOTE,
    TASK_PROMOTED,
    TASK_DEMOTE,
    TASK_DEMOTED,
    TASK_NOTIFY,
    TASK_NOTIFIED,
    TASK_MIGRATE_TO,
    TASK_MIGRATE_FROM,
    TASK_RELOAD,        /* "reload-agent" */
    TASK_LEGACY_RELOAD, /* "reload", which the controller asks of an agent from before OCF 1.1 instead */
    TASK_DELETE,
    TASK_CANCEL,
    TASK_META_DATA,
    TASK_CLEAR_FAILCOUNT,
    TASK_LRM_DELETE,
    TASK_STONITH,
    TASK_SHUTDOWN,
    TASK_PROBE_AGAIN,
    TASK_MAINTENANCE_NODES,
    TASK_COUNT
};

/* As graphs and histories have it; empty for TASK_OTHER. */
const char *task_name(enum pcmk_task task);

/* TASK_OTHER for any other name, and for NULL. */
enum pcmk_task task_named(const char *name);
enum pcmk_task task_named_in_any_case(const char *name);

static inline bool is_probe(enum pcmk_task task, uint32_t interval_ms)
{
    return task == TASK_MONITOR && interval_ms == 0;
}

/* One of the halves of a live migration. */
static inline bool task_is_migration(enum pcmk_task task)
{
    return task == TASK_MIGRATE_TO || task == TASK_MIGRATE_FROM;
}

static inline bool task_is_reload(enum pcmk_task task)
{
    return task == TASK_RELOAD || task == TASK_LEGACY_RELOAD;
}

#endif
