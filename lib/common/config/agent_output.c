/* The last lines of an agent (agent_output.h). */
#include "config.h"
#include "lib/common/config/agent_output.h"

#include <string.h>

#include "lib/common/printable.h"
#include "lib/common/text.h"

#define SCANNED_MAX 200u /* the last lines of each text */
#define MINOR_MAX 2u
#define HISTORY_OUTPUT "agent-output"
#define HISTORY_OUTPUT_OF "agent-output-of"

/* ---- choosing ---- */

struct line {
    char *text;
    bool is_chosen;
};

static void line_clear(gpointer line)
{
    g_free(((struct line *)line)->text);
}

/* Progress that the agent reports, and systemd's own account of a unit. Neither may push a cause out, but how
 * a process has ended is one. */
static bool is_minor(const char *line)
{
    bool is_death = strstr(line, "code=killed") != NULL || strstr(line, "code=dumped") != NULL ||
                    strstr(line, "OOM killer") != NULL;

    return g_str_has_prefix(line, "INFO: ") || g_str_has_prefix(line, "DEBUG: ") ||
           (g_str_has_prefix(line, "systemd[1]: ") && !is_death);
}

/* ocf_exit_reason writes its text twice, with these prefixes. */
static const char *essence(const char *line)
{
    static const char *const prefixes[] = {EXIT_REASON_PREFIX, "ERROR: "};

    for (size_t i = 0; i < G_N_ELEMENTS(prefixes); i++) {
        line += g_str_has_prefix(line, prefixes[i]) ? strlen(prefixes[i]) : 0;
    }
    return line;
}

static char *shown_line(const char *begin, size_t length, size_t most)
{
    g_autofree char *raw = g_strndup(begin, MIN(length, 4 * most));
    g_autofree char *line = g_strstrip(printable(raw, ""));
    const char *text = g_str_has_prefix(line, EXIT_REASON_PREFIX) ? line + strlen(EXIT_REASON_PREFIX) : line;

    if (strlen(text) <= most) {
        return g_strdup(text);
    }
    return g_strdup_printf("%.*s...", (int)printable_cut(text, most - strlen("...")), text);
}

/* The last one first, and without empty ones. */
static GArray *last_lines(const char *text, size_t line_max)
{
    GArray *lines = g_array_new(FALSE, FALSE, sizeof(struct line));
    size_t end = text != NULL ? strlen(text) : 0;

    g_array_set_clear_func(lines, line_clear);
    while (end > 0 && lines->len < SCANNED_MAX) {
        const char *newline = memrchr(text, '\n', end);
        size_t begin = newline != NULL ? (size_t)(newline - text) + 1 : 0;
        struct line line = {shown_line(text + begin, end - begin, line_max), false};

        if (line.text[0] != '\0') {
            g_array_append_val(lines, line);
        } else {
            g_free(line.text);
        }
        end = begin > 0 ? begin - 1 : 0;
    }
    return lines;
}

/* The latest line of that kind that says something new. False: there is none. */
static bool choose_next(GArray *lines, bool minor, GHashTable *said)
{
    for (guint i = 0; i < lines->len; i++) {
        struct line *line = &g_array_index(lines, struct line, i);

        if (is_minor(line->text) == minor && !g_hash_table_contains(said, essence(line->text))) {
            g_hash_table_add(said, (char *)essence(line->text));
            line->is_chosen = true;
            return true;
        }
    }
    return false;
}

/* The texts take turns, so that a talkative one hides no other. Returns how many were chosen. */
static unsigned choose(const GPtrArray *sources, bool minor, unsigned most, GHashTable *said)
{
    unsigned chosen = 0, before;

    do {
        before = chosen;
        for (guint i = 0; i < sources->len && chosen < most; i++) {
            chosen += choose_next(g_ptr_array_index(sources, i), minor, said);
        }
    } while (chosen > before);
    return chosen;
}

static void append_line(GString *output, const char *line)
{
    g_string_append_printf(output, "%s%s", output->len > 0 ? "\n" : "", line);
}

char *output_choose(const char *const *texts, size_t count, const char *reason, size_t line_max)
{
    g_autoptr(GPtrArray) sources = g_ptr_array_new_with_free_func((GDestroyNotify)g_array_unref);
    g_autoptr(GHashTable) said = g_hash_table_new(g_str_hash, g_str_equal);
    GString *output = g_string_new(NULL);

    for (size_t i = 0; i < count; i++) {
        g_ptr_array_add(sources, last_lines(texts[i], line_max));
    }
    if (reason != NULL) {
        g_hash_table_add(said, (char *)essence(reason));
    }
    unsigned room = OUTPUT_LINES_MAX - choose(sources, false, OUTPUT_LINES_MAX, said);

    choose(sources, true, MIN(room, MINOR_MAX), said);
    for (guint i = 0; i < sources->len; i++) {
        const GArray *lines = g_ptr_array_index(sources, i);

        for (guint k = lines->len; k > 0; k--) {
            const struct line *line = &g_array_index(lines, struct line, k - 1);

            if (line->is_chosen) {
                append_line(output, line->text);
            }
        }
    }
    return g_string_free(output, output->len == 0);
}

/* ---- in XML ---- */

char *output_escape(const char *output)
{
    return output != NULL ? g_strescape(output, "\"") : NULL;
}

char *output_unescape(const char *escaped, size_t line_max)
{
    if (escaped == NULL) {
        return NULL;
    }
    g_autofree char *closed = g_strconcat(escaped, " ", NULL); /* GLib warns of a last backslash */
    g_autofree char *text = g_strcompress(closed);
    g_autoptr(GArray) lines = last_lines(text, line_max);
    GString *output = g_string_new(NULL);

    for (guint k = MIN(lines->len, OUTPUT_LINES_MAX); k > 0; k--) {
        append_line(output, g_array_index(lines, struct line, k - 1).text);
    }
    return g_string_free(output, output->len == 0);
}

/* An entry is updated in place, also by a controller that knows no output and so leaves the old one there. */
static char *result_identity(const xmlNode *op)
{
    return g_strjoin(":", text_or(xml_get(op, "call-id"), ""), text_or(xml_get(op, "rc-code"), ""),
                     text_or(xml_get(op, "last-rc-change"), ""), NULL);
}

void output_to_history(xmlNode *op, const char *escaped)
{
    if (escaped != NULL) {
        g_autofree char *identity = result_identity(op);

        xml_set(op, HISTORY_OUTPUT, escaped);
        xml_set(op, HISTORY_OUTPUT_OF, identity);
    }
}

char *output_of_history(const xmlNode *op)
{
    g_autofree char *identity = result_identity(op);
    const xmlNode *holder = xml_find(op->parent, "lrm_rsc_op", HISTORY_OUTPUT_OF, identity);

    return output_unescape(xml_get(holder, HISTORY_OUTPUT), OUTPUT_LINE_MAX);
}
