/* Streams that keep control characters from a terminal (terminal.h). */
#include "config.h"
#include "lib/common/output/terminal.h"

#include <glib.h>
#include <stdbool.h>
#include <unistd.h>

#include "lib/common/printable.h"

struct guard {
    FILE *terminal;
    GString *pending; /* the first bytes of a character whose rest is still to come */
};

static bool is_steering;

/* stdio empties a full buffer wherever that ends, also within a character. */
static size_t whole_characters(const GString *text)
{
    const char *end = text->str + text->len, *last = g_utf8_find_prev_char(text->str, end);
    bool is_cut =
        last != nullptr && *last != '\0' && g_utf8_get_char_validated(last, end - last) == (gunichar)-2;

    return is_cut ? (size_t)(last - text->str) : text->len;
}

static bool pass_on(struct guard *guard, size_t length)
{
    g_autofree char *valid = g_utf8_make_valid(guard->pending->str, (gssize)length);
    g_autofree char *shown = is_steering ? g_strdup(valid) : printable(valid, "\t\n");

    g_string_erase(guard->pending, 0, (gssize)length);
    return fputs(shown, guard->terminal) != EOF && fflush(guard->terminal) == 0;
}

static ssize_t guard_write(void *cookie, const char *bytes, size_t size)
{
    struct guard *guard = cookie;

    g_string_append_len(guard->pending, bytes, (gssize)size);
    return pass_on(guard, whole_characters(guard->pending)) ? (ssize_t)size : 0;
}

static int guard_close(void *cookie)
{
    g_autofree struct guard *guard = cookie;
    bool is_written = pass_on(guard, guard->pending->len);

    g_string_free(guard->pending, TRUE);
    return fclose(guard->terminal) == 0 && is_written ? 0 : EOF;
}

FILE *terminal_guarded(FILE *file)
{
    if (!isatty(fileno(file))) {
        return file;
    }
    struct guard *guard = g_new(struct guard, 1);

    *guard = (struct guard){file, g_string_new(nullptr)};
    FILE *stream =
        fopencookie(guard, "w", (cookie_io_functions_t){.write = guard_write, .close = guard_close});

    if (stream == nullptr) {
        g_error("out of memory");
    }
    (void)setvbuf(stream, nullptr, file == stderr ? _IONBF : _IOLBF, 0);
    return stream;
}

/* GLib's own handler is silent on a stream without a descriptor. */
static void print_glib_message(const char *domain, GLogLevelFlags level, const char *text, void *unused)
{
    (void)unused;
    if ((level & (G_LOG_LEVEL_INFO | G_LOG_LEVEL_DEBUG)) == 0) {
        (void)fprintf(stderr, "%s: %s\n", domain != nullptr ? domain : "error", text);
    }
}

void terminal_guard(void)
{
    if (isatty(STDERR_FILENO)) {
        g_log_set_default_handler(print_glib_message, nullptr);
    }
    stdout = terminal_guarded(stdout);
    stderr = terminal_guarded(stderr);
}

void terminal_steer(FILE *file, const char *text)
{
    (void)fflush(file);
    is_steering = true;
    (void)fputs(text, file);
    (void)fflush(file);
    is_steering = false;
}
