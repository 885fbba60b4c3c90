/* Findings as text and XML, and the notes of the scheduler in words. */
#include "analysis/diagnosis/parts.h"

#include "lib/common/text.h"

#define FAILURES_TOLD 3u /* in the text of a finding */
#define UNIT_LINES 4U    /* of a unit's journal, in the short text */

const char *diagnosis_state_name(enum diagnosis_state state)
{
    static const char *const names[DIAGNOSIS_STATES] = {
        [DIAGNOSIS_RUNNING] = "running",   [DIAGNOSIS_PROMOTED] = "promoted",
        [DIAGNOSIS_DISABLED] = "disabled", [DIAGNOSIS_UNMANAGED] = "unmanaged",
        [DIAGNOSIS_DEGRADED] = "degraded", [DIAGNOSIS_DOWN] = "down",
        [DIAGNOSIS_BLOCKED] = "blocked",
    };

    return names[state];
}

/* To g_free(). */
static char *without_stamps(const char *output)
{
    g_autoptr(GRegex) stamps = g_regex_new("\\[\\d+\\]|\\d+:\\d\\d:\\d\\d([.,]\\d+)?", G_REGEX_RAW, 0, NULL);

    return g_regex_replace_literal(stamps, text_or(output, ""), -1, 0, "", 0, NULL);
}

/* Nodes on which the agent said the same are named together. The short text ignores times and process IDs. */
static bool same_words(const struct diagnosis_failure *a, const struct diagnosis_failure *b, bool is_short)
{
    if (!a->is_cause || !b->is_cause || !same_text(a->task, b->task) ||
        !same_text(a->resource, b->resource)) {
        return false;
    }
    if (!is_short) {
        return same_text(a->output, b->output);
    }
    g_autofree char *of_a = without_stamps(a->output), *of_b = without_stamps(b->output);

    return same_text(of_a, of_b);
}

enum { OF_SYSTEMD, OF_UNIT, OF_ERROR };

/* The exit reason has systemd's verdict already. */
static int worth_of(const char *line)
{
    static const char errors[] = "err|fatal|fail|emerg|crit|denied|refused|invalid|unable|n't |not |no such";

    if (strstr(line, "systemd[1]:") != NULL) {
        return OF_SYSTEMD;
    }
    return g_regex_match_simple(errors, line, G_REGEX_CASELESS | G_REGEX_RAW, 0) ? OF_ERROR : OF_UNIT;
}

/* The lines that are worth most, in their order: the first errors, and then the last other lines. */
static void add_quotation(GString *text, char **lines, unsigned kept)
{
    unsigned count = g_strv_length(lines);
    bool *is_chosen = g_new0(bool, count + 1); /* clang-tidy takes g_autofree for a leak here */

    for (int worth = OF_ERROR; worth >= OF_SYSTEMD; worth--) {
        for (unsigned k = 0; k < count && kept > 0; k++) {
            unsigned i = worth == OF_ERROR ? k : count - 1 - k;

            if (worth_of(lines[i]) == worth) {
                is_chosen[i] = true;
                kept--;
            }
        }
    }
    for (unsigned i = 0; i < count; i++) {
        if (is_chosen[i]) {
            g_string_append_printf(text, "\n" DIAGNOSIS_QUOTE "%s", lines[i]);
        }
    }
    g_free(is_chosen);
}

static void add_failure_text(GString *text, const struct diagnosis_finding *f, size_t index, bool *done,
                             bool is_short)
{
    const struct diagnosis_failure *failure = &f->failures[index];
    g_auto(GStrv) lines = g_strsplit(text_or(failure->output, ""), "\n", -1);
    bool is_cut = is_short && failure->is_cause && failure->log != NULL && g_strv_length(lines) > UNIT_LINES;

    if (failure->is_cause) {
        g_string_append_printf(text, "\nOutput of the %s of %s on %s", failure->task, failure->resource,
                               failure->node);
        for (size_t i = index + 1; i < f->n_failures; i++) {
            done[i] = done[i] || same_words(failure, &f->failures[i], is_short);
            if (same_words(failure, &f->failures[i], false)) {
                g_string_append_printf(text, ", %s", f->failures[i].node);
            }
        }
        g_string_append(text, is_cut ? " (in part; -V shows all):" : ":");
    } else {
        g_string_append_printf(text, "\nEarlier%s%s: %s.%s%s", failure->age != NULL ? ", " : "",
                               text_or(failure->age, ""), failure->text, failure->outlook != NULL ? " " : "",
                               text_or(failure->outlook, ""));
    }
    add_quotation(text, lines, is_cut ? UNIT_LINES : g_strv_length(lines));
    /* for a cause, that command is among the remedies */
    if (!failure->is_cause && failure->output == NULL && failure->log != NULL) {
        g_string_append_printf(text, "\n" UNIT_LOG_WHEN ": %s", failure->node, failure->log);
    }
}

static void add_failures_text(GString *text, const struct diagnosis_finding *f, bool is_short)
{
    bool done[FAILURES_MAX] = {false};
    unsigned told = 0;

    for (size_t i = 0; i < f->n_failures && told < FAILURES_TOLD; i++) {
        if (!done[i] && (f->failures[i].output != NULL || !f->failures[i].is_cause)) {
            add_failure_text(text, f, i, done, is_short);
            told++;
        }
    }
}

/* A unit that has failed on several nodes needs one command for its log, and none if that is quoted. */
static bool is_needless_log(const struct diagnosis_finding *f, const struct diagnosis_remedy *remedy)
{
    const char *resource = f->causes[remedy->cause].resource, *first = NULL;
    bool is_log = false, is_quoted = false;

    for (size_t i = 0; i < f->n_failures; i++) {
        const struct diagnosis_failure *failure = &f->failures[i];

        if (failure->is_cause && same_text(failure->resource, resource)) {
            first = first != NULL ? first : failure->log;
            is_log = is_log || same_text(failure->log, remedy->command);
            is_quoted = is_quoted || failure->output != NULL;
        }
    }
    return is_log && (is_quoted || !same_text(first, remedy->command));
}

static const char *sentences_once(const struct diagnosis_finding *f, GHashTable *told)
{
    bool has_news = false;

    for (size_t i = 0; i < f->n_causes; i++) {
        const struct diagnosis_cause *c = &f->causes[i];

        if (c->shortened && g_hash_table_add(told, g_strjoin(" ", c->code, c->node, NULL))) {
            has_news = true;
        }
    }
    return has_news || f->brief == NULL ? f->text : f->brief;
}

char *diagnosis_text(const struct diagnosis_finding *finding)
{
    g_autoptr(GHashTable) told = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);

    return diagnosis_text_once(finding, told);
}

static char *text_of(const struct diagnosis_finding *finding, GHashTable *told, bool is_short)
{
    bool needs_remedy = finding->state > DIAGNOSIS_PROMOTED || finding->node != NULL;
    GString *text = g_string_new(needs_remedy ? sentences_once(finding, told) : finding->text);

    add_failures_text(text, finding, is_short);
    for (size_t i = 0; needs_remedy && i < finding->n_remedies; i++) {
        const struct diagnosis_remedy *remedy = &finding->remedies[i];

        if ((is_short && is_needless_log(finding, remedy)) ||
            !g_hash_table_add(told, g_strdup(remedy->command))) {
            continue;
        }
        g_string_append_printf(text, "\n%s", remedy->when != NULL ? remedy->when : "To change that");
        if (remedy->effect != NULL) {
            g_string_append_printf(text, " (this %s)", remedy->effect);
        }
        g_string_append_printf(text, ": %s", remedy->command);
    }
    return g_string_free(text, FALSE);
}

char *diagnosis_text_once(const struct diagnosis_finding *finding, GHashTable *told)
{
    return text_of(finding, told, false);
}

char *diagnosis_text_short(const struct diagnosis_finding *finding, GHashTable *told)
{
    return text_of(finding, told, true);
}

static void add_cause(xmlNode *parent, const struct diagnosis_cause *cause)
{
    xmlNode *xml = xml_add(parent, "cause");

    xml_set(xml, "code", cause->code);
    xml_set(xml, "resource", cause->resource);
    xml_set(xml, "node", cause->node);
    xml_set(xml, "source", cause->source);
    xml_set(xml, "text", cause->text);
    xml_set(xml, "evidence", cause->evidence);
    xml_set_bool(xml, "root", cause->root);
    xml_set_bool(xml, "intended", cause->intended);
    xml_set(xml, "shortened", cause->shortened ? "true" : NULL);
}

static void add_failure(xmlNode *parent, const struct diagnosis_failure *failure)
{
    xmlNode *xml = xml_add(parent, "failure");

    xml_set(xml, "resource", failure->resource);
    xml_set(xml, "node", failure->node);
    xml_set(xml, "task", failure->task);
    xml_set_int(xml, "at", failure->at);
    xml_set(xml, "text", failure->text);
    xml_set(xml, "output", failure->output);
    xml_set(xml, "outlook", failure->outlook);
}

xmlNode *diagnosis_add_finding(xmlNode *parent, const struct diagnosis_finding *finding)
{
    static const char *const confirmations[] = {
        [CONFIRMATION_POSSIBLE] = "possible",   [CONFIRMATION_MEMBER] = "member",
        [CONFIRMATION_NO_QUORUM] = "no-quorum", [CONFIRMATION_PENDING] = "pending",
        [CONFIRMATION_UNKNOWN] = "unknown",
    };
    xmlNode *xml = xml_add(parent, finding->node != NULL ? "absence" : "finding");

    xml_set(xml, "kind", finding->of_node ? "node" : "resource");
    xml_set(xml, "id", finding->subject);
    xml_set(xml, "node", finding->node);
    xml_set(xml, "state", diagnosis_state_name(finding->state));
    xml_set_bool(xml, "should-run", finding->should_run);
    xml_set_bool(xml, "active", finding->active);
    xml_set(xml, "may-be-active", finding->may_be_active ? "true" : NULL);
    xml_set_bool(xml, "lacks-promoted", finding->lacks_promoted);
    xml_set_bool(xml, "recovering", finding->recovering);
    xml_set(xml, "confirmation", confirmations[finding->confirmation]);
    xml_set(xml, "text", finding->text);
    xml_set(xml, "brief", finding->brief);
    xml_set(xml, "summary", finding->summary);
    xml_set(xml, "unwatched", finding->unwatched);
    xml_set(xml, "cause-key", finding->cause_key);
    for (size_t i = 0; i < finding->n_causes; i++) {
        add_cause(xml, &finding->causes[i]);
    }
    for (size_t i = 0; i < finding->n_failures; i++) {
        add_failure(xml, &finding->failures[i]);
    }
    for (size_t i = 0; i < finding->n_remedies; i++) {
        xmlNode *remedy = xml_add(xml, "remedy");

        xml_set(remedy, "when", finding->remedies[i].when);
        xml_set(remedy, "command", finding->remedies[i].command);
        xml_set(remedy, "effect", finding->remedies[i].effect);
        xml_set_int(remedy, "cause", (int64_t)finding->remedies[i].cause);
    }
    return xml;
}

int by_configuration(gconstpointer a, gconstpointer b)
{
    const pe_rsc *x = *(const pe_rsc *const *)a, *y = *(const pe_rsc *const *)b;

    return x->serial < y->serial ? -1 : x->serial > y->serial;
}

GPtrArray *diagnosis_all(diagnosis_t *d)
{
    g_autoptr(GPtrArray) resources = g_ptr_array_new(), found = g_ptr_array_new();
    GPtrArray *sorted = g_ptr_array_new();
    const pe_sched *s = d->s;

    for (uint32_t i = 0; i < s->resources.n; i++) {
        if (!s->resources.v[i]->orphan || s->resources.v[i]->running.n > 0) {
            g_ptr_array_add(resources, s->resources.v[i]);
        }
    }
    g_ptr_array_sort(resources, by_configuration);
    for (guint i = 0; i < resources->len; i++) {
        g_ptr_array_add(found, (void *)finding_of(d, resources->pdata[i]));
    }
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (!pe_is_bundle_node(s->nodes.v[i])) {
            g_ptr_array_add(found, (void *)diagnosis_of_node(d, s->nodes.v[i]->name));
        }
    }
    for (int state = DIAGNOSIS_STATES - 1; state >= 0; state--) {
        for (guint i = 0; i < found->len; i++) {
            const struct diagnosis_finding *f = found->pdata[i];

            if (f != NULL && (int)f->state == state) {
                g_ptr_array_add(sorted, found->pdata[i]);
            }
        }
    }
    return sorted;
}

xmlNode *diagnosis_report(diagnosis_t *d)
{
    g_autoptr(GPtrArray) all = diagnosis_all(d);
    xmlNode *report = xml_new("diagnosis");
    int64_t counts[DIAGNOSIS_STATES] = {0};

    for (guint i = 0; i < all->len; i++) {
        const struct diagnosis_finding *f = all->pdata[i];

        counts[f->state] += !f->of_node;
        diagnosis_add_finding(report, f);
    }
    for (int state = 0; state < DIAGNOSIS_STATES; state++) {
        xml_set_int(report, diagnosis_state_name((enum diagnosis_state)state), counts[state]);
    }
    return report;
}
