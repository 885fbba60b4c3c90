/* Compresses a series of texts of which each is much like the one before. Pure.
 *
 * bzip2 would take most of the scheduler's time. But the blocks of a bzip2 file do not depend on each other,
 * so a text is cut where its content says, and only new pieces are compressed. The result is one ordinary
 * stream. */
#ifndef PE_BZ_SERIES_H
#define PE_BZ_SERIES_H

#include <glib.h>

/* *blocks: what is kept from one call to the next, at first NULL; to g_hash_table_unref(). NULL: no
 * memory. */
GByteArray *bz_series_compress(GHashTable **blocks, const char *text, size_t length);

#endif
