/* The names of tasks. */
#include "config.h"
#include "lib/common/task.h"

#include <string.h>
#include <strings.h>

static const char *const names[TASK_COUNT] = {
    [TASK_OTHER] = "",
    [TASK_MONITOR] = "monitor",
    [TASK_START] = "start",
    [TASK_STARTED] = "running",
    [TASK_STOP] = "stop",
    [TASK_STOPPED] = "stopped",
    [TASK_PROMOTE] = "promote",
    [TASK_PROMOTED] = "promoted",
    [TASK_DEMOTE] = "demote",
    [TASK_DEMOTED] = "demoted",
    [TASK_NOTIFY] = "notify",
    [TASK_NOTIFIED] = "notified",
    [TASK_MIGRATE_TO] = "migrate_to",
    [TASK_MIGRATE_FROM] = "migrate_from",
    [TASK_RELOAD] = "reload-agent",
    [TASK_LEGACY_RELOAD] = "reload",
    [TASK_DELETE] = "delete",
    [TASK_CANCEL] = "cancel",
    [TASK_META_DATA] = "meta-data",
    [TASK_CLEAR_FAILCOUNT] = "clear_failcount",
    [TASK_LRM_DELETE] = "lrm_delete",
    [TASK_STONITH] = "stonith",
    [TASK_SHUTDOWN] = "do_shutdown",
    [TASK_PROBE_AGAIN] = "probe_again",
    [TASK_MAINTENANCE_NODES] = "maintenance_nodes",
};

const char *task_name(enum pcmk_task task)
{
    return names[task];
}

enum pcmk_task task_named(const char *name)
{
    for (enum pcmk_task task = TASK_OTHER + 1; name != NULL && task < TASK_COUNT; task++) {
        if (name[0] == names[task][0] && strcmp(name, names[task]) == 0) {
            return task;
        }
    }
    return TASK_OTHER;
}

enum pcmk_task task_named_in_any_case(const char *name)
{
    for (enum pcmk_task task = TASK_OTHER + 1; name != NULL && task < TASK_COUNT; task++) {
        if (strcasecmp(name, names[task]) == 0) {
            return task;
        }
    }
    return TASK_OTHER;
}
