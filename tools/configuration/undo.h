/* The record of the last change that a user has made with quorate, from which `quorate undo` takes it back.
 * doc/design/configuration-files.md has its format. Errors are sentences, to g_free(). */
#ifndef CONFIGURATION_UNDO_H
#define CONFIGURATION_UNDO_H

#include <stdbool.h>

#include "lib/common/xml/xml.h"

/* ---- undo_record.c, which is pure ---- */

/* A new record. before and after: <configuration>. command: such as "stop db". */
xmlNode *undo_record_new(const xmlNode *before, const xmlNode *after, const char *command, long long now);

/* NULL with *error if the text is no record, or one of a later version. */
xmlNode *undo_record_parse(const char *text, char **error);

/* Whether the change has left the configuration as it was, as a move does. */
bool undo_record_is_empty(const xmlNode *record);

/* The present <configuration> without the recorded change, as a new one. NULL with *error if the change has
 * left nothing to take back, or if its elements have changed since. */
xmlNode *undo_record_revert(const xmlNode *record, const xmlNode *present, char **error);

/* ---- undo_file.c ---- */

/* Notes in it which CIB is meant, and replaces this user's record. If that fails, the earlier
 * record is gone too. */
[[nodiscard]] bool undo_save(xmlNode *record, char **error);

/* This user's record. NULL without *error: there is none. One that cannot be removed is an error. */
xmlNode *undo_load(char **error);

void undo_forget(void);

#endif
