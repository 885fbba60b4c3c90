/* The lines of failed units, from the local journal (unit_lines.h). */
#include "config.h"
#include "tools/resource/unit_lines.h"

#include "lib/common/config/agent_output.h"
#include "lib/common/config/secrets.h"
#include "lib/common/text.h"
#include "lib/services/journal.h"
#include "tools/cluster/controller_client.h"

#define READINGS_MAX 20u /* in one command; each runs journalctl once or twice */

struct unit_lines {
    bool has_asked_name;
    char *own_node;   /* NULL: the controller does not answer */
    GHashTable *read; /* "UNIT SINCE UNTIL" -> the lines, or NULL */
};

static bool is_own_node(unit_lines_t *lines, const char *node)
{
    if (!lines->has_asked_name) {
        lines->has_asked_name = true;
        lines->own_node = controller_own_node_name("crm_resource");
    }
    return same_name(node, lines->own_node);
}

/* The caller could read them as they are. They are masked since answers get passed on. */
static char *read_lines(const struct diagnosis_unit_run *run)
{
    g_autofree char *written = journal_of_unit(run->agent, run->since, run->until, run->has_ended);
    g_autofree char *shown = written != NULL ? secret_hide_inside(written) : NULL;

    return output_choose((const char *[]){shown}, 1, NULL, OUTPUT_LINE_MAX);
}

static const char *lines_of(void *arg, const struct diagnosis_unit_run *run)
{
    unit_lines_t *lines = arg;

    if (!is_own_node(lines, run->node)) {
        return NULL;
    }
    g_autofree char *key =
        g_strdup_printf("%s %lld %lld", run->agent, (long long)run->since, (long long)run->until);

    if (!g_hash_table_contains(lines->read, key) && g_hash_table_size(lines->read) < READINGS_MAX) {
        g_hash_table_insert(lines->read, g_strdup(key), read_lines(run));
    }
    return g_hash_table_lookup(lines->read, key);
}

unit_lines_t *unit_lines_for(diagnosis_t *d)
{
    unit_lines_t *lines = g_new0(unit_lines_t, 1);

    lines->read = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    diagnosis_quote_units(d, lines_of, lines);
    return lines;
}

void unit_lines_free(unit_lines_t *lines)
{
    if (lines != NULL) {
        g_hash_table_unref(lines->read);
        g_free(lines->own_node);
        g_free(lines);
    }
}
