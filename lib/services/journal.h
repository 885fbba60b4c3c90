/* The last entries that the journal has of a unit or an agent in a span of time. journalctl reads them, with
 * the rights of this process, so that a slow or damaged journal can be given up. */
#ifndef PCMK_SERVICES_JOURNAL_H
#define PCMK_SERVICES_JOURNAL_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

/* The command that reads an agent's messages since that time; to g_strfreev(). */
char **journal_command_for_agent(const char *identifier, int64_t since_us);
/* The entries that journalctl has printed, the oldest first; NULL: there are none. To g_free(). */
char *journal_lines(const char *printed, bool with_senders);

/* The lines of a unit between two times (epoch seconds), the oldest first; NULL: there are none that this
 * user may read. has_ended: the unit is known to have ended, so a start after its last end is the recovery,
 * and is left out. Blocks for at most four seconds. To g_free(). */
char *journal_of_unit(const char *agent, int64_t since, int64_t until, bool has_ended);
/* From systemd's entries about a unit: when it was started after its last end, in microseconds; or 0. */
int64_t journal_recovery_time(const char *printed);

#endif
