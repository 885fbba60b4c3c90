/*
 * What is probably a mistake in corosync.conf, although the file is accepted. The
 * notes are collected, because the log is set up only when the file has been read.
 */
#ifndef COROSYNC_ENGINE_CONF_NOTES_H
#define COROSYNC_ENGINE_CONF_NOTES_H

#include <stdbool.h>
#include <stddef.h>

#define CONF_NOTES_MAX 32
#define CONF_NOTE_MAX 400 /* bytes, with NUL */

struct conf_note {
    int priority; /* LOG_WARNING or LOG_NOTICE */
    char text[CONF_NOTE_MAX];
};

/* Zeroed before use. */
struct conf_notes {
    struct conf_note items[CONF_NOTES_MAX];
    size_t count;
    size_t dropped;
    bool fatal; /* one has LOG_ERR: the daemon cannot start */
};

/* Notices take at most half of the room, so that they cannot hide the warnings. */
void conf_note(struct conf_notes *notes, int priority, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

#endif
