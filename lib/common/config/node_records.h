/* The permanent node attributes that the daemons write (doc/design/fencing.md). They record facts on which
 * the fencing relies, so no tool takes them from a file, or puts an earlier value back. A daemon that writes
 * another one must name it here. */
#ifndef PCMK_NODE_RECORDS_H
#define PCMK_NODE_RECORDS_H

#include <glib.h>
#include <stdbool.h>

#define SBD_ATTRIBUTE "sbd-watchdog-timeout"
#define SBD_DISK_ATTRIBUTE "sbd-has-disk"
#define LEFT_RUNNING_PREFIX "left-running-" /* of several attributes: see left_running.h */

static inline bool node_attribute_is_record(const char *name)
{
    return g_strcmp0(name, SBD_ATTRIBUTE) == 0 || g_strcmp0(name, SBD_DISK_ATTRIBUTE) == 0 ||
           (name != nullptr && g_str_has_prefix(name, LEFT_RUNNING_PREFIX));
}

#endif
