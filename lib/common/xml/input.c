/* Reading whole input files: plain, compressed and standard input. */
#include "config.h"
#include "lib/common/xml/input.h"

#include <bzlib.h>
#include <ctype.h>
#include <errno.h>
#include <glib.h>
#include <iconv.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include "lib/common/xml/xml.h"

/* Up to size bytes into a buffer: how many, 0 at the end, negative on failure. */
typedef int (*read_fn)(void *source, char *buffer, int size);

static int read_plain(void *source, char *buffer, int size)
{
    size_t n = fread(buffer, 1, (size_t)size, source);

    return n == 0 && ferror((FILE *)source) ? -1 : (int)n;
}

static int read_bz2(void *source, char *buffer, int size)
{
    int n = BZ2_bzread(source, buffer, size);

    if (n < 0) {
        errno = EBADMSG;
    }
    return n;
}

/* ---- encodings ---- */

/* The encoding of a text that begins like UTF-16, NULL for any other. */
static const char *utf16_kind(const char *text, size_t size)
{
    if (size < 2) {
        return NULL;
    }
    if (memcmp(text, "\xff\xfe", 2) == 0 || memcmp(text, "\xfe\xff", 2) == 0) {
        return "UTF-16";        /* the mark says which byte comes first */
    }
    return memcmp(text, "<\0", 2) == 0 ? "UTF-16LE" : memcmp(text, "\0<", 2) == 0 ? "UTF-16BE" : NULL;
}

/* Length of the XML declaration text begins with, 0 = none. */
static size_t declaration_length(const char *text)
{
    const char *end = strncmp(text, "<?xml", 5) == 0 && isspace((unsigned char)text[5]) ? strstr(text, "?>")
        : NULL;

    return end != NULL ? (size_t)(end - text) + 2 : 0;
}

/* Frees text. */
static char *from_utf16(char *text, size_t size, const char *encoding)
{
    size_t room = size / 2 * 3, left = size;
    char *result = g_try_malloc(room + 1), *in = text, *out = result;
    iconv_t converter = iconv_open("UTF-8", encoding);
    bool done = result != NULL && converter != (iconv_t)-1
        && iconv(converter, &in, &left, &out, &room) != (size_t)-1;

    if (converter != (iconv_t)-1) {
        iconv_close(converter);
    }
    free(text);
    if (!done) {
        free(result);
        errno = EILSEQ;
        return NULL;
    }
    *out = '\0';
    /* it names the encoding from before */
    memset(result, ' ', declaration_length(result));
    return result;
}

/* Blank lines before the declaration, where XML does not allow them, go behind it: lines keep numbers. */
static void put_declaration_first(char *text)
{
    size_t blank = strspn(text, " \t\r\n"), length = declaration_length(text + blank);
    char *blanks = blank > 0 && length > 0 ? g_strndup(text, blank) : NULL;

    if (blanks != NULL) {
        memmove(text, text + blank, length);
        memcpy(text + length, blanks, blank);
        free(blanks);
    }
}

/* What other systems save, as libxml2 wants it. Frees text when it returns another one. */
static char *as_utf8(char *text, size_t size)
{
    const char *encoding = utf16_kind(text, size);

    if (encoding != NULL) {
        return from_utf16(text, size, encoding);
    }
    put_declaration_first(text);
    return text;
}

/* ---- files ---- */

/* expected: how many bytes there probably are. */
static char *read_all(read_fn fn, void *source, size_t expected)
{
    size_t size = 0, room = expected < XML_MAX_BYTES ? expected + 65536 : 65536;
    char *text = g_try_malloc(room), *more;
    int n;

    while (text != NULL && (n = fn(source, text + size, (int)(room - size - 1))) != 0) {
        size += n > 0 ? (size_t)n : 0;
        if (n < 0 || size > XML_MAX_BYTES) {
            errno = n < 0 ? errno : EFBIG;
            free(text);
            return NULL;
        }
        if (room - size < 2) {
            room *= 2;
            more = g_try_realloc(text, room);
            if (more == NULL) {
                free(text);
            }
            text = more;
        }
    }
    if (text == NULL) {
        return NULL;
    }
    text[size] = '\0';
    return as_utf8(text, size);
}

char *input_read_stream(FILE *stream)
{
    struct stat status;
    bool known = fstat(fileno(stream), &status) == 0 && S_ISREG(status.st_mode) && status.st_size > 0;

    return read_all(read_plain, stream, known ? (size_t)status.st_size : 0);
}

static char *read_bz2_file(const char *path)
{
    BZFILE *file = BZ2_bzopen(path, "re");
    char *text;

    if (file == NULL) {
        return NULL;
    }
    text = read_all(read_bz2, file, 0);
    BZ2_bzclose(file);
    return text;
}

static char *read_plain_file(const char *path)
{
    FILE *file = fopen(path, "re");
    char *text;
    int saved;

    if (file == NULL) {
        return NULL;
    }
    text = input_read_stream(file);
    saved = errno;
    fclose(file);
    errno = saved;
    return text;
}

char *input_read_file(const char *path)
{
    size_t n = strlen(path);

    if (strcmp(path, "-") == 0) {
        return input_read_stream(stdin);
    }
    return n > 4 && strcmp(path + n - 4, ".bz2") == 0 ? read_bz2_file(path) : read_plain_file(path);
}
