/* One bzip2 stream from blocks that were compressed separately (bz_series.h).
 *
 * A stream is "BZh" and a digit, the blocks, a mark, a checksum of the blocks' checksums, and zeros up to the
 * next byte. A block begins with a mark and its checksum, and has any number of bits. */
#include "config.h"
#include "pengine/daemon/bz_series.h"

#include <bzlib.h>
#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#define HEADER "BZh1"
#define HEADER_BYTES 4u
#define BLOCK_100K 1
#define WORK_FACTOR 30
#define MARK_BITS 48u
#define CHECKSUM_BITS 32u
#define END_MARK 0x177245385090ULL
/* Shorter pieces compress worse. The longest fits into one block, also if bzip2's first step lengthens it. */
#define PIECE_MIN 12000u
#define PIECE_MAX 64000u
#define CUT_EVERY 32u /* lines after the minimum, on average */

struct block {
    size_t bits;
    uint32_t checksum;
    guint8 stream[]; /* of this block alone */
};

static uint64_t bits_at(const guint8 *bytes, size_t at, unsigned count)
{
    uint64_t value = 0;

    for (size_t bit = at; bit < at + count; bit++) {
        value = value << 1 | ((bytes[bit / 8] >> (7 - bit % 8)) & 1u);
    }
    return value;
}

static struct block *compress_piece(const char *text, size_t length)
{
    unsigned size = (unsigned)(length + length / 100 + 600);
    struct block *block = g_malloc(sizeof(*block) + size);

    if (BZ2_bzBuffToBuffCompress((char *)block->stream, &size, (char *)text, (unsigned)length, BLOCK_100K, 0,
                                 WORK_FACTOR) == BZ_OK) {
        block->checksum = (uint32_t)bits_at(block->stream, 8 * HEADER_BYTES + MARK_BITS, CHECKSUM_BITS);
        for (unsigned zeros = 0; zeros < 8; zeros++) {
            size_t end = 8 * (size_t)size - zeros - CHECKSUM_BITS - MARK_BITS;

            if (bits_at(block->stream, end, MARK_BITS) == END_MARK &&
                bits_at(block->stream, end + MARK_BITS, CHECKSUM_BITS) == block->checksum) {
                block->bits = end - 8 * (size_t)HEADER_BYTES;
                return g_realloc(block, sizeof(*block) + size);
            }
        }
    }
    g_free(block);
    return NULL;
}

/* It ends after a line that its hash chooses, so that the cuts stay where they are when text is inserted. */
static size_t piece_length(const char *text, size_t length)
{
    const char *end = text + MIN(length, PIECE_MAX);
    const char *line =
        length > PIECE_MIN ? memchr(text + PIECE_MIN, '\n', (size_t)(end - text) - PIECE_MIN) : NULL;

    for (const char *next; line != NULL && (next = memchr(line + 1, '\n', (size_t)(end - line) - 1)) != NULL;
         line = next) {
        uint32_t hash = 0;

        for (const char *c = line; c < next; c++) {
            hash = hash * 33 + (guint8)*c;
        }
        if ((hash * 2654435761u >> 16) % CUT_EVERY == 0) {
            return (size_t)(next + 1 - text);
        }
    }
    return (size_t)(end - text);
}

struct writer {
    GByteArray *bytes;
    uint64_t pending;
    unsigned pending_bits;
};

/* At most 48 bits. */
static void write_bits(struct writer *w, uint64_t value, unsigned count)
{
    w->pending = w->pending << count | value;
    for (w->pending_bits += count; w->pending_bits >= 8; w->pending_bits -= 8) {
        guint8 byte = (guint8)(w->pending >> (w->pending_bits - 8));

        g_byte_array_append(w->bytes, &byte, 1);
    }
}

static void write_block(struct writer *w, const struct block *block)
{
    const guint8 *bytes = block->stream + HEADER_BYTES;

    for (size_t i = 0; i < block->bits / 8; i++) {
        write_bits(w, bytes[i], 8);
    }
    write_bits(w, bits_at(bytes, block->bits / 8 * 8, block->bits % 8), block->bits % 8);
}

/* GLib's own would take a byte at a time. */
static guint hash_piece(gconstpointer piece)
{
    gsize length = 0;
    const guint8 *text = g_bytes_get_data((GBytes *)piece, &length);
    guint hash = (guint)length;

    for (gsize i = 0; i < length; i += 13) {
        hash = hash * 33 + text[i];
    }
    return hash;
}

static GHashTable *blocks_new(void)
{
    return g_hash_table_new_full(hash_piece, g_bytes_equal, (GDestroyNotify)g_bytes_unref, g_free);
}

static const struct block *block_of(GHashTable *now, GHashTable *before, const char *text, size_t length)
{
    g_autoptr(GBytes) piece = g_bytes_new_static(text, length);
    gpointer key = NULL, block = g_hash_table_lookup(now, piece);

    if (block != NULL) {
        return block;
    }
    if (!g_hash_table_steal_extended(before, piece, &key, &block)) {
        block = compress_piece(text, length);
        key = block != NULL ? g_bytes_new(text, length) : NULL;
    }
    if (block != NULL) {
        g_hash_table_insert(now, key, block);
    }
    return block;
}

GByteArray *bz_series_compress(GHashTable **blocks, const char *text, size_t length)
{
    g_autoptr(GHashTable) before = *blocks != NULL ? *blocks : blocks_new();
    struct writer w = {.bytes = g_byte_array_new()};
    uint32_t checksum = 0;

    *blocks = blocks_new();
    g_byte_array_append(w.bytes, (const guint8 *)HEADER, HEADER_BYTES);
    for (size_t done = 0, piece; done < length; done += piece) {
        piece = piece_length(text + done, length - done);
        const struct block *block = block_of(*blocks, before, text + done, piece);

        if (block == NULL) {
            g_byte_array_unref(w.bytes);
            return NULL;
        }
        write_block(&w, block);
        checksum = (checksum << 1 | checksum >> 31) ^ block->checksum;
    }
    write_bits(&w, END_MARK, MARK_BITS);
    write_bits(&w, checksum, CHECKSUM_BITS);
    write_bits(&w, 0, (8 - w.pending_bits) % 8);
    return w.bytes;
}
