/* What the cluster adds to a unit while it runs it: a drop-in below /run (executor.md §8.2). Inside lrmd/. */
#ifndef PCMK_SERVICES_SYSTEMD_DROPIN_H
#define PCMK_SERVICES_SYSTEMD_DROPIN_H

#include <stdbool.h>
#include <glib.h>

/* Each returns whether it has changed the file. Failures are logged: the unit runs without, too.
 * unit: full name; agent: as the cluster knows it; ordered: before the cluster's own units. */
bool systemd_dropin_write(const char *unit, const char *agent, bool ordered);
bool systemd_dropin_remove_order(const char *unit);
bool systemd_dropin_remove(const char *unit);

bool systemd_dropin_lacks_order(const char *unit); /* false if there is no drop-in */
bool systemd_dropin_is_among(const GPtrArray *paths);

#endif
