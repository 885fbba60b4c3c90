/* What the cluster adds to a unit while it runs it: a drop-in below /run (executor.md §8.2). Inside lrmd/. */
#ifndef PCMK_SERVICES_SYSTEMD_DROPIN_H
#define PCMK_SERVICES_SYSTEMD_DROPIN_H

#include <stdbool.h>

/* unit: full name; agent: as the cluster knows it. Failures are logged: the unit runs without, too. */
void systemd_dropin_write(const char *unit, const char *agent);
bool systemd_dropin_remove(const char *unit);           /* false: there was none */
char *systemd_dropin_path(const char *unit);            /* g_free(); NULL for what is no name of a unit */

#endif
