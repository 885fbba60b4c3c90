/* Printable text (printable.h). */
#include "config.h"
#include "lib/common/printable.h"

#include <glib.h>
#include <string.h>

static bool is_unwanted(gunichar c, const char *kept)
{
    return g_unichar_iscntrl(c) && (c > 0x7f || strchr(kept, (int)c) == NULL);
}

bool is_printable(const char *text, const char *kept)
{
    bool good = g_utf8_validate(text, -1, NULL);

    for (const char *at = text; good && *at != '\0'; at = g_utf8_next_char(at)) {
        good = (*at >= ' ' && *at <= '~') || !is_unwanted(g_utf8_get_char(at), kept);
    }
    return good;
}

char *printable(const char *text, const char *kept)
{
    g_autofree char *valid = g_utf8_make_valid(text, -1);
    GString *shown = g_string_new(NULL);

    for (const char *at = valid; *at != '\0'; at = g_utf8_next_char(at)) {
        gunichar c = g_utf8_get_char(at);

        g_string_append_unichar(shown, is_unwanted(c, kept) ? ' ' : c);
    }
    return g_string_free(shown, FALSE);
}

char *printable_line(const char *text, unsigned characters)
{
    g_autofree char *valid = g_utf8_make_valid(text, -1);
    GString *kept = g_string_new(NULL);
    const char *c = valid;

    for (unsigned n = 0; *c != '\0' && n < characters; c = g_utf8_next_char(c), n++) {
        gunichar character = g_utf8_get_char(c);

        g_string_append_unichar(kept, g_unichar_isprint(character) ? character : ' ');
    }
    g_string_append(kept, *c != '\0' ? "..." : "");
    return g_string_free(kept, FALSE);
}

size_t printable_cut(const char *text, size_t most)
{
    size_t length = strnlen(text, most);

    while (length > 0 && ((unsigned char)text[length] & 0xc0) == 0x80) {
        length--;
    }
    return length;
}
