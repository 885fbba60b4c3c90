/* The CIB on disk: cib.xml, its signature and numbered earlier versions (cib.md §6).
 *
 * A write is durable and all-or-nothing: whatever moment the power fails, the next start finds either the old
 * or the new version, and a version whose write was reported is never lost. */
#ifndef CIB_STORE_H
#define CIB_STORE_H

#include <stdbool.h>
#include <stdint.h>
#include "lib/common/places.h"
#include "lib/common/xml/xml.h"

#define CIB_DIR PCMK_STATE_DIR "/cib"
/* Earlier versions kept: numbers 0 .. STORE_BACKUPS - 1 are used in turn. */
#define STORE_BACKUPS 100
/* Likewise for configurations that were replaced. */
#define STORE_REPLACED 20

/* Read file and check it against file.sig, or without that against the signature in its last line.
 * 0; -errno when it cannot be read; -PCMK_ERR_CIB_CORRUPT empty or unparsable; -PCMK_ERR_CIB_MODIFIED
 * signature differs (*cib is NULL in all these cases). A missing or unreadable signature is accepted. */
int store_read(const char *file, xmlNode **cib);

/* Write cib as dir/cib.xml, keeping the present version as a backup if that is possible, or as cib.auto.* if
 * it cannot be read. 0; -PCMK_ERR_CIB_MODIFIED: the present file was changed by somebody else, nothing was
 * written; -PCMK_ERR_CIB_SAVE. */
[[nodiscard]] int store_write(const char *dir, const xmlNode *cib);

/* The same, with its stamp in a comment after the document, unless that is NULL. */
[[nodiscard]] int store_write_stamped(const char *dir, const xmlNode *cib, const char *stamp);
/* The stamp of dir/cib.xml, for g_free(); NULL when it has none, or the document was edited since. */
char *store_stamp(const char *dir);

/* Keep a configuration that another one replaces as dir/cib.replaced.N.xml; *path, for g_free(), names the
 * file. 0 or negative errno. */
[[nodiscard]] int store_keep_replaced(const char *dir, const xmlNode *cib, char **path);

/* What to start with: the file, or after damage (which is set aside as cib.auto.*) the newest good backup;
 * *cib is NULL when there is none. 0, or -EACCES when this process may not read the file or the
 * directory; -PCMK_ERR_CIB_MODIFIED when the file is a whole configuration that does not match its signature:
 * it stays in place, and the log says what the administrator can do. */
int store_load(const char *dir, xmlNode **cib);

/* Is dir/cib.xml the file path names? */
bool store_is_live(const char *path);

#endif
