/* Why a fence agent failed, in its own words and without the device's secrets (agent_error.h). */
#include "config.h"
#include "stonithd/daemon/agent_error.h"

#include <stdbool.h>
#include <string.h>

#define HIDDEN '\x01' /* stands for each byte of a secret */
#define PIECE_MIN 4   /* bytes of a secret that are hidden on their own */
#define ELLIPSIS "..."
#define USAGE_HINT "Please use '-h' for usage" /* the common agents print it after the real error */

static bool name_has(const char *name, const char *const *words)
{
    g_autofree char *lower = g_ascii_strdown(name, -1);

    while (*words != NULL && strstr(lower, *words) == NULL) {
        words++;
    }
    return *words != NULL;
}

static bool names_secret(const char *name)
{
    static const char *const words[] = {"pass", "pwd", "secret", "token", "key", "community", "cred", NULL};

    return name_has(name, words);
}

static bool names_script(const char *name)
{
    static const char *const words[] = {"script", NULL};

    return name_has(name, words);
}

/* Searches the unchanged text, so that secrets that overlap are all found. */
static void hide(char *shown, const char *text, const char *secret)
{
    for (const char *at = text; secret[0] != '\0' && (at = strstr(at, secret)) != NULL; at++) {
        memset(shown + (at - text), HIDDEN, strlen(secret));
    }
}

/* An agent may print a secret quoted or escaped, which leaves only its runs of letters and digits alike. */
static void hide_secret(char *shown, const char *text, const char *secret)
{
    g_autofree char *escaped = g_uri_escape_string(secret, NULL, FALSE);
    g_autofree char *words = g_strcanon(g_strdup(secret), G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS, ' ');
    g_auto(GStrv) pieces = g_strsplit(words, " ", -1);

    hide(shown, text, secret);
    hide(shown, text, escaped);
    for (char **piece = pieces; *piece != NULL; piece++) {
        if (strlen(*piece) >= PIECE_MIN) {
            hide(shown, text, *piece);
        }
    }
}

/* False: the agent gets a secret from a script, so that it cannot be recognised. */
static bool hide_secrets(char *shown, const char *text, GHashTable *configured, GHashTable *passed)
{
    GHashTableIter iter;
    gpointer name, value;

    g_hash_table_iter_init(&iter, passed);
    while (g_hash_table_iter_next(&iter, &name, &value)) {
        if (names_secret(name) && names_script(name)) {
            return false;
        }
        if (names_secret(name) || g_strcmp0(g_hash_table_lookup(configured, name), value) != 0) {
            hide_secret(shown, text, value);
        }
    }
    return true;
}

/* Changes text, and points into it. */
static const char *last_line(char *text)
{
    for (;;) {
        char *end = strrchr(g_strchomp(text), '\n');
        char *line = end != NULL ? end + 1 : text;

        if (end == NULL || strstr(line, USAGE_HINT) == NULL) {
            return g_strchug(line);
        }
        *end = '\0';
    }
}

static char *printable(const char *line)
{
    g_autofree char *valid = g_utf8_make_valid(line, -1);
    GString *text = g_string_new(NULL);

    for (const char *at = valid; *at != '\0' && text->len <= AGENT_ERROR_MAX; at = g_utf8_next_char(at)) {
        gunichar c = g_utf8_get_char(at);

        if (c != HIDDEN) {
            g_string_append_unichar(text, g_unichar_isprint(c) ? c : ' ');
        } else if (at[1] != HIDDEN) {
            g_string_append(text, "****");
        }
    }
    if (text->len > AGENT_ERROR_MAX) {
        const char *cut = g_utf8_prev_char(text->str + AGENT_ERROR_MAX - strlen(ELLIPSIS) + 1);

        g_string_append(g_string_truncate(text, (gsize)(cut - text->str)), ELLIPSIS);
    }
    return g_string_free(text, FALSE);
}

char *agent_error_line(const char *errors, GHashTable *configured, GHashTable *passed)
{
    g_autofree char *shown = g_strdup(errors);
    bool all_hidden = hide_secrets(shown, errors, configured, passed);
    const char *line = last_line(shown);

    if (line[0] == '\0') {
        return NULL;
    }
    if (!all_hidden) {
        return g_strdup("The agent's message is in the fencer's log only, as it may contain the output of "
                        "the password script");
    }
    return printable(line);
}
