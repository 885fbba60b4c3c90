/*
 * The list of notes on a configuration (conf_notes.h).
 */
#include "corosync/engine/conf/conf_notes.h"

#include <stdarg.h>
#include <stdio.h>
#include <syslog.h>

void conf_note(struct conf_notes *notes, int priority, const char *format, ...)
{
    va_list args;

    if (notes == NULL) {
        return;
    }
    notes->fatal = notes->fatal || priority == LOG_ERR;
    if (notes->count >= (priority <= LOG_WARNING ? CONF_NOTES_MAX : CONF_NOTES_MAX / 2)) {
        notes->dropped++;
        return;
    }
    struct conf_note *note = &notes->items[notes->count++];

    note->priority = priority;
    va_start(args, format);
    (void)vsnprintf(note->text, sizeof(note->text), format, args);
    va_end(args);
}
