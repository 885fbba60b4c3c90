/* What libstonithd.so.26 exports. A node is named by uname, or by its corosync id when uname is NULL. */
#ifndef STONITHD_LIBSTONITHD_H
#define STONITHD_LIBSTONITHD_H

#include <stdbool.h>
#include <stdint.h>
#include <time.h>

/* Reboot the node or turn it off, and wait for the result: 0 or a negative errno. timeout is in seconds. */
int stonith_api_kick(uint32_t nodeid, const char *uname, int timeout, bool off);

/* When the node was last fenced; with in_progress, the present time if it is being fenced. Otherwise 0, also
 * when the fencer does not answer. */
time_t stonith_api_time(uint32_t nodeid, const char *uname, bool in_progress);

#endif
