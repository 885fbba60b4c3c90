/* Lines that are no wider than the terminal. */
#include "config.h"
#include "tools/quorate/parts.h"

#include <sys/ioctl.h>
#include <unistd.h>

/* 0: it is no terminal, so a program may be reading the lines. */
static size_t width_of(int fd)
{
    struct winsize size = {};

    if (!isatty(fd)) {
        return 0;
    }
    return ioctl(fd, TIOCGWINSZ, &size) == 0 && size.ws_col > 0 ? size.ws_col : 80;
}

/* A row of a table goes on below its second column, and any other indented line a little deeper. */
static size_t hanging_indent(const char *line, size_t width)
{
    size_t own = strspn(line, " ");
    const char *gap = own > 0 ? strstr(line + own, "  ") : nullptr;
    size_t column = gap != nullptr ? (size_t)(gap - line) + strspn(gap, " ") : width;

    if (column <= width / 2) {
        return column;
    }
    return own > 0 ? MIN(own + 2, width / 2) : 0;
}

/* After the last word that fits into so many columns, or within one that is too long for any line. */
static const char *end_of_row(const char *text, size_t room)
{
    const char *blank = nullptr, *c = text;
    bool has_word = false;

    for (size_t used = 0; *c != '\0'; c = g_utf8_next_char(c)) {
        blank = *c == ' ' && has_word ? c : blank;
        has_word = has_word || *c != ' ';
        used += g_unichar_iswide(g_utf8_get_char(c)) ? 2 : 1;
        if (used > room && c > text) {
            return blank != nullptr ? blank : c;
        }
    }
    return c;
}

static void print_line(FILE *out, const char *line, size_t width)
{
    size_t indent = 0, hanging = hanging_indent(line, width);

    do {
        const char *end = end_of_row(line, width - indent);

        fprintf(out, "%*s%.*s\n", (int)indent, "", (int)(end - line), line);
        line = end + strspn(end, " ");
        indent = hanging;
    } while (*line != '\0');
}

void print_wrapped(FILE *out, const char *text)
{
    size_t width = width_of(out == stderr ? STDERR_FILENO : STDOUT_FILENO);

    if (width == 0 || *text == '\0') {
        fprintf(out, "%s\n", text);
    } else {
        g_autofree char *valid = g_utf8_make_valid(text, -1);
        g_auto(GStrv) lines = g_strsplit(valid, "\n", -1);

        for (char **line = lines; *line != nullptr; line++) {
            print_line(out, *line, width);
        }
    }
    fflush(out);
}
