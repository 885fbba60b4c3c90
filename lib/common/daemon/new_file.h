/* The one way to replace a file: write a new one beside it, sync that, rename it, and sync the folder. A
 * reader, and a start after a power cut, find the old contents or the new. A failure leaves nothing behind.
 *
 * Results are 0 or a negative errno. Nothing here logs, so any thread may call it. */
#ifndef PCMK_NEW_FILE_H
#define PCMK_NEW_FILE_H

#include <glib.h>
#include <stdbool.h>
#include <sys/types.h>

/* All steps. The umask applies to mode. */
[[nodiscard]] int file_replace(const char *path, const void *data, size_t size, mode_t mode);

/* For what cannot be replaced, such as a pipe, or a file that its reader keeps open. This is not atomic,
 * but a full disk is noticed before the old contents are touched, if the file system can tell. */
[[nodiscard]] int file_overwrite(const char *path, const void *data, size_t size);

/* For a user's file, which keeps its owner, mode, extended attributes and links; mode is for a new one. It is
 * replaced where that preserves all of them, and otherwise overwritten. If the latter fails, a complete copy
 * may remain: *kept then gets its name, unless kept is NULL. */
[[nodiscard]] int file_update(const char *path, const void *data, size_t size, mode_t mode, char **kept);

/* Of a file or a folder. It is no failure if the file system cannot sync. */
[[nodiscard]] int file_sync(const char *path);
[[nodiscard]] int file_sync_folder_of(const char *path);

/* ---- the single steps, for a writer that has something to do between them ---- */

/* After a failure the further steps do nothing, and return the same error. */
typedef struct {
    char *path;  /* the temporary name */
    bool exists; /* under that name, and is not kept */
    int fd;      /* -1 once it is synced */
    int rc;
} new_file_t;

#define NEW_FILE_NONE ((new_file_t){.fd = -1})

/* Its name is the pattern, with other characters in the place of "XXXXXX". */
[[nodiscard]] new_file_t new_file_write(const char *pattern, const void *data, size_t size, mode_t mode);
int new_file_sync(new_file_t *file);
/* The file must be synced. Afterwards the caller syncs the folder. */
[[nodiscard]] int new_file_rename(new_file_t *file, const char *path);
/* The file is to stay under its temporary name. */
void new_file_keep(new_file_t *file);
/* Removes the file, unless it was renamed or kept. */
void new_file_end(new_file_t *file);

G_DEFINE_AUTO_CLEANUP_CLEAR_FUNC(new_file_t, new_file_end)

#endif
