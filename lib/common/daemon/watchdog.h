/* Giving up the whole node, and the watchdog daemon sbd (messaging.md §6.6, §6.7). */
#ifndef PCMK_WATCHDOG_H
#define PCMK_WATCHDOG_H

#include <stdbool.h>
#include <sys/types.h>

/* Process id of a running sbd, 0 if there is none. */
pid_t sbd_pid(void);

/* SBD_WATCHDOG_TIMEOUT in milliseconds, 0 if it is not set. */
long long sbd_configured_ms(void);

/* The watchdog timeout of the sbd daemon in milliseconds, 0 if that does not run or does not watch
 * Pacemaker. Cheap enough for a call each second. */
long long sbd_timeout_ms(void);

/* Do sbd's settings name a disk? While sbd can read that, it does not reset a node that loses quorum. */
bool sbd_has_disk(void);

/* The CIB schema that the libraries of the running sbd do not know; NULL if sbd does not run. */
const char *sbd_unreadable_schema(void);

/* Make this node stop at once in a way that cannot fail to be noticed: by sbd's watchdog if sbd runs, else by
 * the kernel as PCMK_panic_action says (root), else by telling pacemakerd. Ends the process when it returns
 * from that. */
_Noreturn void node_panic(const char *origin);

/* The same without waiting for sbd's watchdog, if this process may. */
_Noreturn void node_reset(const char *origin);

#endif
