/* The scheduler's reasons within an entry: one line for the resources that share one. Pure. */
#include "config.h"
#include "tools/incidents/list_parts.h"

#include "pacemaker/common/score.h"
#include "pacemaker/common/text.h"

#define MAX_LINES 20
#define CHANGES_SEARCHED 1000u
#define PARTS_TOLD 3u

/* What is known of the latest stop, demotion or migration of a resource on a node. */
enum departure { NO_DEPARTURE, EXPLAINED, UNRECORDED, BY_UPSTREAM };

/* ---- events ---- */

static char *place_key(const xmlNode *event)
{
    return g_strconcat(text_of(event, "resource"), " ", text_of(event, "node"), NULL);
}

void list_note_departure(struct entry *e, const xmlNode *event)
{
    if (is_departing_task(xml_get(event, "task"))) {
        enum departure known = same_text(xml_get(event, "dc"), "upstream") ? BY_UPSTREAM : UNRECORDED;

        g_hash_table_insert(e->departures, place_key(event), GINT_TO_POINTER(known));
    }
}

/* No stop is executed on a lost node, so no reason of the scheduler is recorded. */
void list_note_lost_service(struct entry *e, const xmlNode *event)
{
    g_ptr_array_add(e->reasons, xml_copy(event));
}

static bool is_loss(const xmlNode *reason)
{
    return xml_is(reason, "down");
}

void list_withdraw_lost_services(struct entry *e, const char *node)
{
    for (unsigned i = e->reasons->len; i > 0; i--) {
        const xmlNode *reason = e->reasons->pdata[i - 1];

        if (is_loss(reason) && same_text(xml_get(reason, "node"), node)) {
            g_ptr_array_remove_index(e->reasons, i - 1);
        }
    }
}

/* Just after a join only the scheduler knows that the histories are up to date. */
static void note_multiple(struct entry *e, const xmlNode *reason)
{
    if (same_text(xml_get(reason, "cause"), "multiple-active")) {
        e->incident = true;
        xmlNodeSetName(e->xml, BAD_CAST "incident");
        g_hash_table_add(e->multiple, g_strdup(text_of(reason, "resource")));
    }
}

/* keep-off has no result of its own, and may overtake that of the stop before it. */
void list_add_reason(incident_list_t *list, const xmlNode *event)
{
    g_autofree char *key = place_key(event);
    bool is_of_result = !same_text(xml_get(event, "plan"), "keep-off");
    long long at = event_number(event, "at");

    for (unsigned i = list->entries->len; i > 0 && i + RECENT > list->entries->len; i--) {
        struct entry *e = list->entries->pdata[i - 1];

        if (at > e->end + QUIET_S || (is_of_result && !g_hash_table_contains(e->departures, key))) {
            continue;
        }
        if (is_of_result) {
            g_hash_table_insert(e->departures, g_strdup(key), GINT_TO_POINTER(EXPLAINED));
        }
        note_multiple(e, event);
        g_ptr_array_add(e->reasons, xml_copy(event));
        return;
    }
}

void list_add_multiple(incident_list_t *list, const xmlNode *event)
{
    struct entry *e = entry_for(list, event, true);

    g_hash_table_add(e->multiple, g_strdup(text_of(event, "resource")));
    add_trouble(e, event, "multiple",
                g_strdup_printf("%s was active on several nodes, by its latest results on %s",
                                text_of(event, "resource"), text_of(event, "nodes")));
}

/* ---- the change that came before ---- */

static unsigned changes_until(const incident_list_t *list, long long at)
{
    unsigned low = 0, high = list->changes->len;

    while (low < high) {
        unsigned middle = low + (high - low) / 2;

        if (event_number(list->changes->pdata[middle], "at") <= at) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* Those between the decision that first had the reason and the one before it, the latest first. */
static GPtrArray *changes_of(const incident_list_t *list, const xmlNode *reason)
{
    GPtrArray *changes = g_ptr_array_new();
    unsigned end = changes_until(list, event_number(reason, "at") + QUIET_S);

    for (unsigned i = end; i > 0 && i + CHANGES_SEARCHED > end; i--) {
        xmlNode *change = list->changes->pdata[i - 1];

        if (same_text(xml_get(reason, "after"), xml_get(reason, "version")) &&
            same_text(xml_get(change, "version"), xml_get(reason, "version"))) {
            g_ptr_array_add(changes, change); /* it has not raised the epoch */
            break;
        }
        if (version_compare(text_of(change, "version"), text_of(reason, "after")) <= 0 ||
            event_number(change, "at") < list->begin) {
            break;
        }
        if (version_compare(text_of(change, "version"), text_of(reason, "version")) <= 0) {
            g_ptr_array_add(changes, change);
        }
    }
    return changes;
}

static void append_changes(GString *text, const incident_list_t *list, const xmlNode *reason)
{
    g_autoptr(GPtrArray) changes = changes_of(list, reason);
    const xmlNode *latest = changes->len > 0 ? changes->pdata[0] : NULL;
    unsigned parts = 0;

    if (changes->len > 1) {
        g_string_append_printf(text, "; this followed configurations %s to %s",
                               text_of(changes->pdata[changes->len - 1], "version"),
                               text_of(latest, "version"));
    } else if (latest != NULL || xml_get_true(reason, "planned")) {
        g_string_append_printf(text, "; this followed configuration %s",
                               text_of(latest != NULL ? latest : reason, "version"));
    }
    if (changes->len == 1 && xml_get(latest, "user") != NULL && !xml_get_true(latest, "several")) {
        g_string_append_printf(text, " by %s", xml_get(latest, "user"));
    }
    for (unsigned i = changes->len; i > 0; i--) {
        xml_foreach(part, changes->pdata[i - 1], "part") {
            if (++parts <= PARTS_TOLD) {
                g_string_append_printf(text, "%s%s", parts == 1 ? " (" : "; ", text_of(part, "text"));
            }
        }
    }
    g_string_append(text, parts > PARTS_TOLD ? "; and more)" : parts > 0 ? ")" : "");
}

/* ---- the report ---- */

/* names: a set of texts. To g_free(). */
static char *set_text(GHashTable *names, char **for_programs)
{
    g_autoptr(GList) sorted = g_list_sort(g_hash_table_get_keys(names), (GCompareFunc)strcmp);
    g_autoptr(GPtrArray) array = g_ptr_array_new();

    for (const GList *i = sorted; i != NULL; i = i->next) {
        g_ptr_array_add(array, i->data);
    }
    char *text = names_text(array);

    g_ptr_array_add(array, NULL);
    *for_programs = g_strjoinv(" ", (char **)array->pdata);
    return text;
}

struct line {
    const xmlNode *reason; /* the first of its events */
    GHashTable *resources, *nodes;
};

static void line_free(gpointer data)
{
    struct line *line = data;

    g_hash_table_unref(line->resources);
    g_hash_table_unref(line->nodes);
    g_free(line);
}

static const char *plan_words(const char *plan)
{
    static const char *const words[][2] = {{"move", "to move from"},
                                           {"restart", "to restart on"},
                                           {"demote", "to be demoted on"},
                                           {"keep-off", "then not to start again on"}};

    for (size_t i = 0; i < G_N_ELEMENTS(words); i++) {
        if (same_text(plan, words[i][0])) {
            return words[i][1];
        }
    }
    return "to stop on";
}

static void report_line(xmlNode *report, const incident_list_t *list, const struct line *line)
{
    static const char *const copied[] = {"plan", "cause", "planned", "version"};
    g_autofree char *ids = NULL, *unames = NULL;
    g_autofree char *resources = set_text(line->resources, &ids), *nodes = set_text(line->nodes, &unames);
    g_autoptr(GString) text = g_string_new(NULL);
    xmlNode *xml = xml_add(report, "reason");

    if (is_loss(line->reason)) {
        g_string_printf(text, "%s went down on %s because that node was lost", resources, nodes);
        xml_set(xml, "cause", "node");
        xml_set(xml, "lost", unames);
    } else {
        g_string_printf(text, "%s %s %s %s because %s", resources,
                        g_hash_table_size(line->resources) > 1 ? "were" : "was",
                        plan_words(xml_get(line->reason, "plan")), nodes, text_of(line->reason, "text"));
    }
    if (xml_get(line->reason, "version") != NULL) {
        append_changes(text, list, line->reason);
    }
    xml_set(xml, "resources", ids);
    xml_set(xml, "nodes", unames);
    for (size_t i = 0; i < G_N_ELEMENTS(copied); i++) {
        xml_set(xml, copied[i], xml_get(line->reason, copied[i]));
    }
    xml_set(xml, "text", text->str);
}

static GPtrArray *lines_of(const struct entry *e, GHashTable *resources)
{
    g_autoptr(GHashTable) known = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    GPtrArray *lines = g_ptr_array_new_with_free_func(line_free);

    for (unsigned i = 0; i < e->reasons->len; i++) {
        const xmlNode *reason = e->reasons->pdata[i];

        if (resources != NULL && !g_hash_table_contains(resources, text_of(reason, "resource"))) {
            continue;
        }
        if (resources == NULL && is_loss(reason)) { /* the whole entry shows the loss and its services */
            continue;
        }
        char *key = g_strjoin(" ", text_of(reason, "plan"), text_of(reason, "version"),
                              text_of(reason, is_loss(reason) ? "node" : "text"), NULL);
        struct line *line = g_hash_table_lookup(known, key);

        if (line == NULL) {
            line = g_new(struct line, 1);
            *line = (struct line){reason, g_hash_table_new(g_str_hash, g_str_equal),
                                  g_hash_table_new(g_str_hash, g_str_equal)};
            g_ptr_array_add(lines, line);
        }
        g_hash_table_insert(known, key, line);
        g_hash_table_add(line->resources, (char *)text_of(reason, "resource"));
        g_hash_table_add(line->nodes, (char *)text_of(reason, "node"));
    }
    return lines;
}

/* A resource with a trouble of its own in the entry needs no such line. */
static void report_unknown(xmlNode *report, const struct entry *e, GHashTable *resources, enum departure kind)
{
    g_autoptr(GHashTable) names = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    GHashTableIter iter;
    gpointer key, value;

    for (g_hash_table_iter_init(&iter, e->departures); g_hash_table_iter_next(&iter, &key, &value);) {
        g_autofree char *name = g_strndup(key, strcspn(key, " "));

        if (value == GINT_TO_POINTER(kind) && (resources == NULL || g_hash_table_contains(resources, name))) {
            g_hash_table_add(names, g_steal_pointer(&name));
        }
    }
    xml_foreach(trouble, e->xml, "trouble") {
        g_hash_table_remove(names, text_of(trouble, "resource"));
    }
    if (g_hash_table_size(names) > 0) {
        g_autofree char *ids = NULL, *text = set_text(names, &ids);
        xmlNode *xml = xml_add(report, "reason");

        xml_set(xml, "resources", ids);
        xml_set(xml, "cause", "unrecorded");
        xml_setf(xml, "text", "the scheduler's reason for %s is not known: %s", text,
                 kind == BY_UPSTREAM ? "the DC ran upstream Pacemaker, which passes on none"
                                     : "this node has not recorded one");
    }
}

void list_report_reasons(xmlNode *report, const incident_list_t *list, const struct entry *e,
                         GHashTable *resources)
{
    g_autoptr(GPtrArray) lines = lines_of(e, resources);
    bool planned = lines->len > 0;

    for (unsigned i = 0; i < lines->len; i++) {
        const struct line *line = lines->pdata[i];

        planned = planned && xml_get_true(line->reason, "planned");
        if (i < MAX_LINES) {
            report_line(report, list, line);
        }
    }
    report_unknown(report, e, resources, BY_UPSTREAM);
    report_unknown(report, e, resources, UNRECORDED);
    if (lines->len > MAX_LINES) {
        xml_set_int(report, "more-reasons", lines->len - MAX_LINES);
    }
    if (planned && !e->incident && xml_find(report, "reason", "cause", "unrecorded") == NULL) {
        xml_set_bool(report, "planned", true);
    }
}
