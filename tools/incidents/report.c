/* Prints a report as text, and reads the record for one subject (report.h). */
#include "config.h"
#include "tools/incidents/report.h"

#include <string.h>

#include "lib/common/command/tool.h"
#include "lib/common/text.h"
#include "tools/incidents/record.h"
#include "tools/incidents/node_facts.h"

#define END_BYTES (1024L * 1024) /* of each series: the last thousand restarts or more */
#define LINE_WORDS 25            /* a longer line is printed as steps */
#define CLOCK_WIDTH 8            /* HH:MM:SS */

static void print_more(output_t *out, const xmlNode *item, const char *name, const char *what)
{
    long long more = event_number(item, name);

    if (more > 0) {
        out_info(out, "    and %lld more %s%s", more, what, more > 1 ? "s" : "");
    }
}

static void print_output(output_t *out, const char *output, const char *shown)
{
    g_auto(GStrv) lines = g_strsplit(text_or(output, ""), "\n", -1);
    bool is_new = false;

    for (char **line = lines; *line != NULL; line++) {
        is_new = is_new || shown == NULL || strstr(shown, *line) == NULL;
    }
    for (char **line = lines; is_new && *line != NULL; line++) {
        out_info(out, "    %*s    | %s", CLOCK_WIDTH, "", *line);
    }
}

static unsigned count_words(const char *text)
{
    unsigned words = 1;

    for (; *text != '\0'; text++) {
        words += *text == ' ';
    }
    return words;
}

/* Up to the first semicolon outside parentheses. */
static int step_length(const char *text)
{
    int length = 0;

    for (int depth = 0; text[length] != '\0' && (depth > 0 || strncmp(text + length, "; ", 2) != 0);
         length++) {
        depth += (text[length] == '(') - (text[length] == ')');
    }
    return length;
}

static void print_steps(output_t *out, const char *label, const char *text)
{
    int length = count_words(text) > LINE_WORDS ? step_length(text) : (int)strlen(text);

    out_info(out, "    %-*s  %.*s", CLOCK_WIDTH, label, length, text);
    while (text[length] != '\0') {
        text += length + strlen("; ");
        length = step_length(text);
        out_info(out, "    %*s    - %.*s", CLOCK_WIDTH, "", length, text);
    }
}

/* Within one second. Hints come after all times. */
enum rank { RANK_SEEN, RANK_TROUBLE, RANK_FENCING, RANK_REASON, RANK_ACTION, RANK_SERVICE, RANK_HINT };

struct line {
    const xmlNode *xml;
    long long at;
    enum rank rank;
};

/* A node that is fenced alive goes offline, and may even boot, before the result of its fencing arrives. That
 * line then has the time of the request. */
static long long fenced_at(const xmlNode *fencing)
{
    long long asked = event_number(fencing, "asked"), at = event_number(fencing, "at");

    xml_foreach(other, fencing->parent, "trouble") {
        long long then = event_number(other, "at");
        bool is_boot = same_text(xml_get(other, "fact"), node_fact_name(FACT_RECORDER_STARTED)) && then < at;
        bool was_alive = same_text(xml_get(other, "kind"), "offline");

        if ((is_boot || was_alive) && same_name(xml_get(other, "node"), xml_get(fencing, "node")) &&
            asked > 0 && asked <= then) {
            return asked;
        }
    }
    return at;
}

static struct line line_of(const xmlNode *xml)
{
    long long at = MAX(event_number(xml, "at"), event_number(xml, "end"));
    const char *kind = xml_get(xml, "kind");

    if (same_text(kind, "hint")) {
        return (struct line){xml, G_MAXINT64, RANK_HINT};
    }
    if (same_text(kind, "fenced") || same_text(kind, "offline")) {
        return (struct line){xml, same_text(kind, "fenced") ? fenced_at(xml) : at, RANK_FENCING};
    }
    if (xml_is(xml, "trouble")) {
        return (struct line){xml, at, same_text(kind, "seen") ? RANK_SEEN : RANK_TROUBLE};
    }
    if (xml_is(xml, "reason")) {
        return (struct line){xml, at, RANK_REASON};
    }
    return (struct line){xml, at, xml_is(xml, "action") ? RANK_ACTION : RANK_SERVICE};
}

static int earlier_first(gconstpointer a, gconstpointer b)
{
    const struct line *x = a, *y = b;

    return x->at != y->at ? (x->at > y->at) - (x->at < y->at) : (int)x->rank - (int)y->rank;
}

static const char *brief_of(const xmlNode *xml)
{
    return text_or(xml_get(xml, "brief"), xml_get(xml, "text"));
}

/* Without the zone, and without the date if the heading has the same. */
static const char *clock_text(long long at, const char *heading, char out[48])
{
    size_t date = strcspn(tool_time_text(at, out), " ") + 1;

    out[date + CLOCK_WIDTH] = '\0';
    return strncmp(out, heading, date) == 0 ? out + date : out;
}

/* To g_free(). */
static char *line_text(const xmlNode *xml, const char *heading, bool verbose)
{
    const char *text = verbose && xml_is(xml, "service") ? xml_get(xml, "text") : brief_of(xml);
    char room[48];

    if (xml_is(xml, "action")) {
        g_autofree char *took = g_strdup_printf("took %.1f s", (double)event_number(xml, "took") / 1000);

        return g_strdup_printf("%s of %s on %s %s", or_unknown(xml_get(xml, "task")),
                               xml_get(xml, "resource"), xml_get(xml, "node"), verbose ? took : "succeeded");
    }
    if (event_number(xml, "count") > 1) {
        return g_strdup_printf("%s (%lld times, the last at %s)", text, event_number(xml, "count"),
                               clock_text(event_number(xml, "last"), heading, room));
    }
    if (event_number(xml, "times") > 1) {
        return g_strdup_printf("%s; it went down at least %lld times", text, event_number(xml, "times"));
    }
    return g_strdup(text);
}

/* A resource that fails on one node after the other gives the same reason on each, and the failures have
 * their own lines. */
static bool repeats_reason(const xmlNode *xml)
{
    if (!xml_is(xml, "reason") || !same_text(xml_get(xml, "cause"), "threshold")) {
        return false;
    }
    xml_foreach(earlier, xml->parent, "reason") {
        if (same_text(xml_get(earlier, "cause"), xml_get(xml, "cause")) &&
            same_text(xml_get(earlier, "resources"), xml_get(xml, "resources"))) {
            return earlier != xml;
        }
    }
    return false;
}

/* Unless all are asked for, an action is printed only if no outage tells what became of its resource. */
static void print_lines(output_t *out, const xmlNode *entry, const char *heading, bool verbose,
                        const char *shown)
{
    g_autoptr(GArray) lines = g_array_new(FALSE, FALSE, sizeof(struct line));
    bool with_actions = xml_is(entry, "activity") || xml_is(entry->parent, "history");
    char room[48];

    xml_foreach(xml, entry, NULL) {
        struct line line = line_of(xml);

        if (!verbose && repeats_reason(xml)) {
            continue;
        }
        if (line.rank != RANK_ACTION || verbose ||
            (with_actions && xml_find(entry, "service", "id", xml_get(xml, "resource")) == NULL)) {
            g_array_append_val(lines, line);
        }
    }
    g_array_sort(lines, earlier_first);
    for (unsigned i = 0; i < lines->len; i++) {
        const struct line *line = &g_array_index(lines, struct line, i);
        g_autofree char *text = line_text(line->xml, heading, verbose);

        print_steps(out, line->rank == RANK_HINT ? "Hint:" : clock_text(line->at, heading, room), text);
        print_output(out, xml_get(line->xml, "output"), shown);
    }
    print_more(out, entry, "more-troubles", "event");
    print_more(out, entry, "more-reasons", "reason");
    print_more(out, entry, "more-services", "service");
    if (with_actions || verbose) {
        print_more(out, entry, "more-actions", "successful action");
    }
}

void report_print(output_t *out, const xmlNode *report, bool verbose, const char *shown)
{
    char heading[48];

    xml_foreach(item, report, NULL) {
        tool_time_text(event_number(item, xml_is(item, "gap") ? "end" : "at"), heading);
        out_info(out, "%s  %s", heading, brief_of(item));
        if (xml_is(item, "change")) {
            xml_foreach(part, item, "part") {
                out_info(out, "    %s", brief_of(part));
            }
            print_more(out, item, "more", "difference");
        } else {
            print_lines(out, item, heading, verbose, shown);
        }
    }
    if (event_number(report, "omitted") > 0) {
        out_info(out, "%lld older entries are left out: see --limit", event_number(report, "omitted"));
    }
    if (event_number(report, "folded") > 0) {
        out_info(out,
                 "Changes of promotion scores and of a roll's records are folded (%lld): see --kind=routine",
                 event_number(report, "folded"));
    }
}

static void print_heading(output_t *out, const xmlNode *item)
{
    const xmlNode *part = xml_first(item, "part");
    char time[48];

    out_info(out, "%s  %s%s%s%s", tool_time_text(event_number(item, "at"), time), brief_of(item),
             part != NULL ? ": " : "", part != NULL ? brief_of(part) : "",
             part != NULL && xml_next(part, "part") != NULL ? "; and more" : "");
}

/* The change that came just before the entry; or NULL. */
static const xmlNode *change_below(const xmlNode *entry)
{
    const xmlNode *next = xml_next(entry, NULL);

    return xml_is(next, "change") && xml_first(next, "part") != NULL ? next : NULL;
}

void report_print_latest(output_t *out, const xmlNode *report)
{
    const xmlNode *entry = xml_first(report, "incident");

    print_heading(out, entry);
    if (change_below(entry) != NULL) {
        print_heading(out, change_below(entry));
    }
}

/* ---- the short answer for a node ---- */

static bool is_fencing_of(const xmlNode *trouble, const char *node)
{
    bool is_fencing = same_text(xml_get(trouble, "kind"), "fenced") && !xml_get_true(trouble, "unfencing");
    bool is_request = same_text(xml_get(trouble, "fact"), node_fact_name(FACT_OWN_FENCING_ASKED));

    return (is_fencing || is_request) && same_name(xml_get(trouble, "node"), node);
}

bool report_print_cause(output_t *out, const xmlNode *history, const char *node)
{
    const xmlNode *latest = NULL;
    char time[48], end[48];

    xml_foreach(trouble, xml_find(history, NULL, "departure", "true"), "trouble") {
        bool is_better = latest == NULL || same_text(xml_get(trouble, "kind"), "fenced");

        latest = is_fencing_of(trouble, node) && is_better ? trouble : latest;
    }
    if (latest == NULL) {
        return false;
    }
    long long asked = event_number(latest, "asked"), at = event_number(latest, "at");

    if (is_slow_fencing(asked, at)) {
        tool_time_text(asked, time);
        out_info(out, "Between %s and %s, %s.", time, clock_text(at, time, end), xml_get(latest, "cause"));
    } else {
        out_info(out, "At %s, %s.", tool_time_text(at, time), xml_get(latest, "cause"));
    }
    return true;
}

/* How much a line says about why the node went. */
enum worth { WORTH_NONE, WORTH_ASIDE, WORTH_FACT, WORTH_FINDING, WORTH_CAUSE, WORTH_LOSS, WORTH_FENCING };

static enum worth worth_of(const xmlNode *trouble, const char *node)
{
    static const char *const asides[] = {"link-up", "token-lost", "stack-started", "daemon-replaced", NULL};
    const char *kind = xml_get(trouble, "kind");

    if (is_fencing_of(trouble, node)) {
        return WORTH_FENCING;
    }
    if (g_strv_contains(asides, text_or(xml_get(trouble, "fact"), "")) || same_text(kind, "joined")) {
        return WORTH_ASIDE;
    }
    if (same_text(xml_get(trouble, "fact"), "link-down") && event_number(trouble, "count") > 1) {
        return WORTH_CAUSE;
    }
    if (!same_name(xml_get(trouble, "node"), node)) {
        return same_text(kind, "own") ? WORTH_FACT : WORTH_NONE;
    }
    if (same_text(kind, "own") || same_text(kind, "seen") || same_text(kind, "hint")) {
        return same_text(kind, "hint") && xml_get(trouble, "fact") != NULL ? WORTH_FINDING : WORTH_FACT;
    }
    return same_text(kind, "lost") || same_text(kind, "offline") ? WORTH_LOSS : WORTH_CAUSE;
}

/* The last two lines that a failed agent has printed, since the last is often only its verdict; or NULL. */
static const char *last_output(const xmlNode *trouble)
{
    const char *lines = xml_get(trouble, "output");

    while (lines != NULL && strchr(lines, '\n') != strrchr(lines, '\n')) {
        lines = strchr(lines, '\n') + 1;
    }
    return lines != NULL && strstr(brief_of(trouble), lines) == NULL ? lines : NULL;
}

/* The troubles that say most, as far as they fit; *room is what they leave. */
static GArray *best_lines(const xmlNode *entry, const char *node, int *room)
{
    GArray *lines = g_array_new(FALSE, FALSE, sizeof(struct line));

    for (int worth = WORTH_FENCING; worth >= WORTH_NONE; worth--) {
        xml_foreach(trouble, entry, "trouble") {
            const char *output = last_output(trouble);
            int needed = output == NULL ? 1 : 2 + (strchr(output, '\n') != NULL);

            if ((int)worth_of(trouble, node) == worth && needed <= *room) {
                struct line line = line_of(trouble);

                g_array_append_val(lines, line);
                *room -= needed;
            }
        }
    }
    g_array_sort(lines, earlier_first);
    return lines;
}

void report_print_departure(output_t *out, const xmlNode *history, const char *node, int room)
{
    const xmlNode *entry = xml_find(history, NULL, "departure", "true"),
                  *lately = xml_first(history, "lately");
    char heading[48], time[48];

    entry = entry != NULL ? entry : xml_first(history, "incident");
    entry = entry != NULL ? entry : xml_first(history, "activity");
    room -= 1 + (lately != NULL);
    g_autoptr(GArray) lines = best_lines(entry, node, &room);

    print_heading(out, entry);
    tool_time_text(event_number(entry, "at"), heading);
    for (unsigned i = 0; i < lines->len; i++) {
        const struct line *line = &g_array_index(lines, struct line, i);
        g_autofree char *text = line_text(line->xml, heading, false);

        out_info(out, "    %-*s  %s", CLOCK_WIDTH,
                 line->rank == RANK_HINT ? "Hint:" : clock_text(line->at, heading, time), text);
        print_output(out, last_output(line->xml), NULL);
    }
    if (room > 0 && change_below(entry) != NULL && xml_find(entry, "trouble", "kind", "failed") != NULL) {
        print_heading(out, change_below(entry));
    }
    if (lately != NULL) {
        print_heading(out, lately);
    }
}

xmlNode *report_about(const char *folder, const struct incident_subject *subject, long long now)
{
    g_autoptr(GString) text = g_string_new(NULL);

    if (access_load(folder, text) != 0) {
        return NULL;
    }
    incident_list_t *list = incident_list_new(tool_time_text);

    record_read(text, (struct record_choice){.bytes = END_BYTES}, incident_list_add, list);
    incident_list_finish(list);
    incident_list_begin_at(list, incident_list_cluster_begin(list));
    xmlNode *report = incident_list_about(list, subject, now);

    incident_list_free(list);
    return report;
}
