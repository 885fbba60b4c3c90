/* What has happened to one resource or node: its latest entries, and how often lately. Pure. */
#include "config.h"
#include "tools/incidents/list_parts.h"

#include "pacemaker/common/text.h"

#define ENTRIES_TOLD 2u
#define LINES_TOLD 3u /* troubles of others, own actions, or differences, of one entry */
#define LATELY_S (24LL * 3600)

static bool is_about(const xmlNode *line, const struct incident_subject *subject)
{
    const char *resource = xml_get(line, "resource");

    if (subject->resources == NULL) {
        return same_name(xml_get(line, "node"), subject->name);
    }
    return resource != NULL && g_hash_table_contains(subject->resources, resource);
}

/* An instance of a clone and a live migration leave a node without an outage. */
static bool is_departure(const xmlNode *action)
{
    return is_departing_task(xml_get(action, "task"));
}

/* The subject's part in one entry. */
struct share {
    unsigned downs; /* of the resource that went down most often; of a node, its losses */
    unsigned failures;
    long long first; /* when it began; 0: the entry is not about the subject */
};

static void note_time(struct share *share, long long at)
{
    share->first = share->first == 0 ? at : MIN(share->first, at);
}

static struct share share_of(const struct entry *e, const struct incident_subject *subject)
{
    struct share share = {0};
    GHashTableIter iter;
    gpointer value;

    xml_foreach(line, e->xml, NULL) {
        bool counts = xml_is(line, "trouble") || (subject->resources != NULL && is_departure(line));

        if (counts && is_about(line, subject)) {
            unsigned count = (unsigned)event_number(line, "count");

            share.failures += same_text(xml_get(line, "kind"), "failed") ? count : 0;
            share.downs += same_text(xml_get(line, "kind"), "lost") ? count : 0;
            note_time(&share, event_number(line, "at"));
        }
    }
    for (g_hash_table_iter_init(&iter, e->outages); g_hash_table_iter_next(&iter, NULL, &value);) {
        const struct outage *outage = value;

        if (subject->resources != NULL && g_hash_table_contains(subject->resources, outage->resource)) {
            share.downs = MAX(share.downs, outage->times);
            note_time(&share, outage->first);
        }
    }
    /* an entry lists only its first actions */
    for (unsigned i = 0; subject->resources != NULL && share.first == 0 && i < e->reasons->len; i++) {
        if (is_about(e->reasons->pdata[i], subject)) {
            note_time(&share, event_number(e->reasons->pdata[i], "at"));
        }
    }
    return share;
}

/* The loss or fencing of a node that took the subject with it. */
static bool is_of_its_lost_node(const xmlNode *line)
{
    const char *kind = xml_get(line, "kind");

    return (same_text(kind, "lost") || same_text(kind, "fenced")) &&
           xml_find(line->parent, "reason", "lost", text_of(line, "node")) != NULL;
}

/* Keeps the first few children of that name that are not the subject's, and counts the rest. */
static void shorten(xmlNode *item, const char *name, const char *counter,
                    const struct incident_subject *subject)
{
    unsigned others = 0;

    for (xmlNode *line = xml_first(item, name), *next; line != NULL; line = next) {
        next = xml_next(line, name);
        if (!is_about(line, subject) && ++others > LINES_TOLD && !is_of_its_lost_node(line)) {
            xml_free(line);
            xml_set_int(item, counter, event_number(item, counter) + 1);
        }
    }
}

/* The failure of another resource can be the reason only if it came first, and the subject has none. */
static void drop_unrelated_failures(xmlNode *item, struct share share, const struct incident_subject *subject)
{
    for (xmlNode *line = xml_first(item, "trouble"), *next; line != NULL; line = next) {
        bool may_be_reason = share.failures == 0 && event_number(line, "at") <= share.first + 1;

        next = xml_next(line, "trouble");
        if (same_text(xml_get(line, "kind"), "failed") && !is_about(line, subject) && !may_be_reason) {
            xml_free(line);
            xml_set_int(item, "more-troubles", event_number(item, "more-troubles") + 1);
        }
    }
}

/* They are needed only where no outage tells what became of the subject. */
static void keep_own_actions(xmlNode *item, const struct incident_subject *subject)
{
    bool are_needed = subject->resources != NULL && xml_first(item, "service") == NULL;
    unsigned kept = 0;

    for (xmlNode *action = xml_first(item, "action"), *next; action != NULL; action = next) {
        next = xml_next(action, "action");
        if (!are_needed || !is_about(action, subject) || ++kept > LINES_TOLD) {
            xml_free(action);
        }
    }
    xml_unset(item, "more-actions");
}

/* The latest one shortly before; or NULL. The record has whole seconds, of different clocks. */
static const xmlNode *change_before(const incident_list_t *list, long long at)
{
    for (unsigned i = list->changes->len; i > 0; i--) {
        long long changed = event_number(list->changes->pdata[i - 1], "at");

        if (changed <= at + 1) {
            return changed >= at - QUIET_S ? list->changes->pdata[i - 1] : NULL;
        }
    }
    return NULL;
}

static gboolean is_of_another(gpointer key, gpointer outage, gpointer resources)
{
    (void)key;
    return !g_hash_table_contains(resources, ((const struct outage *)outage)->resource);
}

/* The entry's beginning and its outage are then not those of the subject. */
static bool concerns_others(const struct entry *e, const struct incident_subject *subject)
{
    return g_hash_table_find(e->outages, is_of_another, subject->resources) != NULL;
}

static void add_entry(xmlNode *report, const incident_list_t *list, const struct entry *e, struct share share,
                      const struct incident_subject *subject)
{
    g_autoptr(GHashTable) none = g_hash_table_new(g_str_hash, g_str_equal);
    xmlNode *item = entry_report(list, e, subject->resources != NULL ? subject->resources : none);
    const xmlNode *change = change_before(list, share.first);

    if (subject->resources != NULL && concerns_others(e, subject)) {
        xml_set_bool(item, "excerpt", true);
        xml_set_int(item, "at", share.failures > 0 ? share.first : e->at);
    }
    drop_unrelated_failures(item, share, subject);
    shorten(item, "trouble", "more-troubles", subject);
    keep_own_actions(item, subject);
    xml_add_taken(report, item);
    if (change != NULL && xml_find(report, "change", "version", xml_get(change, "version")) == NULL) {
        shorten(xml_add_copy(report, change), "part", "more", subject);
    }
}

xmlNode *incident_list_about(const incident_list_t *list, const struct incident_subject *subject,
                             long long now)
{
    xmlNode *report = xml_new("history");
    struct share lately = {0};
    unsigned told = 0;

    for (unsigned i = list->entries->len; i > 0; i--) {
        const struct entry *e = list->entries->pdata[i - 1];
        struct share share = e->at >= list->begin ? share_of(e, subject) : (struct share){0};

        if (share.first != 0 && told++ < ENTRIES_TOLD) {
            add_entry(report, list, e, share, subject);
        }
        if (share.first != 0 && e->end >= now - LATELY_S) {
            lately.downs += share.downs;
            lately.failures += share.failures;
            note_time(&lately, share.first);
        }
    }
    if (lately.downs > 1 || lately.failures > 1) {
        xmlNode *count = xml_add(report, "lately");

        xml_set(count, subject->resources != NULL ? "resource" : "node", subject->name);
        xml_set_int(count, "at", lately.first);
        xml_set_int(count, "downs", lately.downs);
        xml_set_int(count, "failures", lately.failures);
    }
    return report;
}
