/* Reading the journal (journal.h).
 *
 * With --since and --lines, the journalctl of systemd 252 prints the first lines after that time, and later
 * ones print the last. With --reverse all begin at the end, so the entries are read that way and turned. */
#include "config.h"
#include "lib/services/journal.h"

#include <string.h>

#include "lib/services/proc.h"
#include "lib/services/systemd.h"

#define ENTRIES_READ "--lines=200"
#define PATIENCE_MS 2000u

static char *time_option(const char *name, int64_t us)
{
    return g_strdup_printf("--%s=@%lld.%06d", name, (long long)(us / G_USEC_PER_SEC),
                           (int)(us % G_USEC_PER_SEC));
}

/* until_us 0: up to now. */
static char **command(const char *const *matches, int64_t since_us, int64_t until_us)
{
    static const char *const fixed[] = {"journalctl", "--quiet",       "--all",      "--reverse",
                                        ENTRIES_READ, "--no-hostname", "--no-pager", "--output=short-unix"};
    GPtrArray *words = g_ptr_array_new();

    for (size_t i = 0; i < G_N_ELEMENTS(fixed); i++) {
        g_ptr_array_add(words, g_strdup(fixed[i]));
    }
    g_ptr_array_add(words, time_option("since", since_us));
    if (until_us > 0) {
        g_ptr_array_add(words, time_option("until", until_us));
    }
    for (; *matches != NULL; matches++) {
        g_ptr_array_add(words, g_strdup(*matches));
    }
    g_ptr_array_add(words, NULL);
    return (char **)g_ptr_array_free(words, FALSE);
}

struct entry {
    int64_t at_us;
    char *text; /* "SENDER: MESSAGE" */
};

static void entry_clear(gpointer entry)
{
    g_free(((struct entry *)entry)->text);
}

/* The latest first. journalctl begins each with its time, and indents the further lines of a message. */
static GArray *entries_of(const char *printed)
{
    g_autoptr(GRegex) time =
        g_regex_new("^(\\d{1,12})\\.(\\d{6}) ", G_REGEX_RAW | G_REGEX_MULTILINE, 0, NULL);
    g_auto(GStrv) parts = g_regex_split(time, printed, 0);
    guint count = g_strv_length(parts);
    GArray *entries = g_array_new(FALSE, FALSE, sizeof(struct entry));

    g_array_set_clear_func(entries, entry_clear);
    for (guint i = 1; i + 2 < count; i += 3) {
        const char *seconds = parts[i], *fraction = parts[i + 1];
        struct entry entry = {
            .at_us =
                g_ascii_strtoll(seconds, NULL, 10) * G_USEC_PER_SEC + g_ascii_strtoll(fraction, NULL, 10),
            .text = g_strchomp(g_strdup(parts[i + 2])),
        };

        g_array_append_val(entries, entry);
    }
    return entries;
}

char *journal_lines(const char *printed, bool with_senders)
{
    g_autoptr(GArray) entries = entries_of(printed);
    GString *lines = g_string_new(NULL);

    for (guint i = entries->len; i > 0; i--) {
        const char *text = g_array_index(entries, struct entry, i - 1).text;
        const char *colon = strstr(text, ": ");

        if (with_senders) {
            g_string_append_printf(lines, "%s\n", text);
        } else if (colon != NULL) {
            g_string_append_printf(lines, "%s\n", colon + strlen(": "));
        }
    }
    return g_string_free(lines, lines->len == 0);
}

char **journal_command_for_agent(const char *identifier, int64_t since_us)
{
    g_autofree char *match = g_strconcat("--identifier=", identifier, NULL);

    return command((const char *[]){match, NULL}, since_us, 0);
}

/* ---- units ---- */

static bool is_start(const char *entry)
{
    return g_str_has_prefix(entry, "systemd[1]: Starting ") ||
           g_str_has_prefix(entry, "systemd[1]: Started ");
}

static bool is_end(const char *entry)
{
    return g_str_has_prefix(entry, "systemd[1]: ") &&
           (strstr(entry, ": Failed with result ") != NULL || g_str_has_suffix(entry, ": Succeeded.") ||
            g_str_has_suffix(entry, ": Deactivated successfully."));
}

int64_t journal_recovery_time(const char *printed)
{
    g_autoptr(GArray) entries = entries_of(printed);
    int64_t earliest_start_us = 0;

    for (guint i = 0; i < entries->len; i++) {
        const struct entry *entry = &g_array_index(entries, struct entry, i);

        if (is_end(entry->text)) {
            return earliest_start_us;
        }
        if (is_start(entry->text)) {
            earliest_start_us = entry->at_us;
        }
    }
    return 0;
}

static char *read_journal(const char *const *matches, int64_t since_us, int64_t until_us)
{
    g_auto(GStrv) argv = command(matches, since_us, until_us);
    const proc_spec_t spec = {
        .name = argv[0], .path = argv[0], .argv = argv, .input = "", .timeout_ms = PATIENCE_MS};
    proc_result_t run = {0};
    char *printed = g_strdup(proc_run(&spec, &run) == 0 ? run.out : "");

    proc_result_clear(&run);
    return printed;
}

/* systemd's own entries are read apart, since a talkative unit would push them out. */
static int64_t before_recovery(const char *unit, int64_t since_us, int64_t until_us)
{
    g_autofree char *match = g_strconcat("UNIT=", unit, NULL);
    g_autofree char *printed = read_journal((const char *[]){"_PID=1", match, NULL}, since_us, until_us);
    int64_t recovery_us = journal_recovery_time(printed);

    return recovery_us > 0 ? recovery_us - 1 : until_us;
}

char *journal_of_unit(const char *agent, int64_t since, int64_t until, bool has_ended)
{
    g_autofree char *unit = systemd_unit_name(agent, false), *match = g_strconcat("--unit=", unit, NULL);
    int64_t since_us = since * G_USEC_PER_SEC, until_us = until * G_USEC_PER_SEC;

    if (has_ended) {
        until_us = before_recovery(unit, since_us, until_us);
    }
    g_autofree char *printed = read_journal((const char *[]){match, NULL}, since_us, until_us);

    return journal_lines(printed, true);
}
