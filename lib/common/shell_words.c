/* Quoting for a shell (shell_words.h). */
#include "config.h"
#include "lib/common/shell_words.h"

#include <glib.h>
#include <string.h>

#include "lib/common/printable.h"

#define PLAIN_IN_SHELL G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS "-_.:/@=,+%"

/* An apostrophe is written as a number too, so that a shell without $'...' also sees only one word. */
static char *with_escapes(const char *word)
{
    GString *quoted = g_string_new("$'");

    for (const char *c = word; *c != '\0'; c++) {
        if (g_ascii_isprint(*c) && *c != '\'' && *c != '\\') {
            g_string_append_c(quoted, *c);
        } else {
            g_string_append_printf(quoted, "\\%03o", (unsigned char)*c);
        }
    }
    g_string_append_c(quoted, '\'');
    return g_string_free(quoted, FALSE);
}

char *shell_word(const char *word)
{
    if (word[0] != '\0' && word[strspn(word, PLAIN_IN_SHELL)] == '\0') {
        return g_strdup(word);
    }
    return is_printable(word, "") ? g_shell_quote(word) : with_escapes(word);
}

char *shell_command(const char *const *words)
{
    GString *line = g_string_new(nullptr);

    for (; *words != nullptr; words++) {
        g_autofree char *word = shell_word(*words);

        g_string_append_printf(line, "%s%s", line->len > 0 ? " " : "", word);
    }
    return g_string_free(line, FALSE);
}
