/* Sums up an entry, and chooses the entries, changes and gaps of a report. Pure. */
#include "config.h"
#include "tools/incidents/summary.h"

#include "lib/common/text.h"

#define MAX_SERVICES 100
#define PARTS_LISTED 40u

static int worst_first(gconstpointer a, gconstpointer b)
{
    const struct outage *x = a, *y = b;

    if (x->open != y->open) {
        return y->open - x->open;
    }
    if (!x->open && x->deleted != y->deleted) {
        return x->deleted - y->deleted;
    }
    if (x->seconds != y->seconds) {
        return x->seconds < y->seconds ? 1 : -1;
    }
    return same_text(x->resource, y->resource) ? x->promoted - y->promoted : strcmp(x->resource, y->resource);
}

/* Of the entry and its outages. */
static long long last_moment(const struct entry *e)
{
    long long end = e->end;
    GHashTableIter iter;
    gpointer outage;

    for (g_hash_table_iter_init(&iter, e->outages); g_hash_table_iter_next(&iter, NULL, &outage);) {
        end = MAX(end, ((const struct outage *)outage)->since);
    }
    return end;
}

/* A boot is listed with the last record before it, and a node's return with its loss. */
static long long last_line(const struct entry *e)
{
    long long end = e->incident ? last_moment(e) : e->end;

    for (unsigned i = 0; i < e->troubles->len; i++) {
        end = MAX(end, ((const struct trouble *)e->troubles->pdata[i])->last);
    }
    return end;
}

struct summary summary_of(const incident_list_t *list, const struct entry *e, GHashTable *resources)
{
    g_autoptr(GList) outages = g_list_sort(g_hash_table_get_values(e->outages), worst_first);
    struct summary s = {
        .entry = e,
        .at = e->at,
        .end = e->incident ? last_moment(e) : e->end,
        .troubles = g_ptr_array_ref(e->troubles),
        .actions = g_ptr_array_ref(e->actions),
        .outages = g_ptr_array_new(),
        .more_troubles = e->more_troubles,
        .more_actions = e->more_actions,
    };

    summary_add_reasons(&s, resources);
    for (const GList *i = outages; i != NULL; i = i->next) {
        const struct outage *outage = i->data;

        s.not_back += outage->open;
        if (!outage->open && !outage->deleted) {
            s.has_outage = true;
            s.seconds = MAX(s.seconds, outage->seconds);
        }
        if (!is_among(resources, outage->resource)) {
            s.excerpt = true;
        } else if (s.outages->len < MAX_SERVICES) {
            g_ptr_array_add(s.outages, i->data);
        } else {
            s.more_outages++;
        }
    }
    s.partial = e->has_told ||
                list_meets_gap(list, e->at, s.not_back > 0 && e->incident ? G_MAXINT64 : last_moment(e));
    return s;
}

void summary_clear(struct summary *s)
{
    g_ptr_array_unref(s->troubles);
    g_ptr_array_unref(s->actions);
    g_ptr_array_unref(s->reasons);
    g_ptr_array_unref(s->outages);
}

/* ---- which changes are routine, and what concerns a resource ---- */

#define SCORE_PREFIX "master-"

/* The record has a difference only as words: "changed NAME of node alpha from ...". */
static bool is_routine_part(const char *text)
{
    g_auto(GStrv) words = g_strsplit(text, " ", 5);

    if (g_strv_length(words) < 5 || !same_text(words[2], "of")) {
        return false;
    }
    bool is_score = g_str_has_prefix(words[1], SCORE_PREFIX) && same_text(words[3], "node");
    bool is_of_roll = same_text(words[1], "quorate-roll") && same_text(words[3], "the");

    return is_score || is_of_roll;
}

bool change_is_routine(const struct event *change)
{
    const GArray *parts = change->change.parts;

    for (unsigned i = 0; i < parts->len; i++) {
        if (!is_routine_part(part_text(&change->change, i))) {
            return false;
        }
    }
    return parts->len > 0 && change->change.more == 0;
}

bool part_concerns(const struct change_event *change, unsigned i, GHashTable *resources)
{
    const char *names = g_array_index(change->parts, struct change_part_event, i).resources;
    g_auto(GStrv) words = g_strsplit(text_or(names, ""), " ", -1);

    for (char **word = words; *word != NULL; word++) {
        size_t prefix =
            g_str_has_prefix(*word, SCORE_PREFIX) ? strlen(SCORE_PREFIX) : 0; /* of a plain event */

        if (is_configured(resources, *word) || is_configured(resources, *word + prefix)) {
            return true;
        }
    }
    return false;
}

bool change_concerns(const struct event *change, GHashTable *resources)
{
    for (unsigned i = 0; i < change->change.parts->len; i++) {
        if (part_concerns(&change->change, i, resources)) {
            return true;
        }
    }
    return change->change.agent != NULL && is_configured(resources, change->change.agent);
}

static gboolean is_named(gpointer id, gpointer unused, gpointer resources)
{
    return is_configured(resources, id);
}

/* ---- the report ---- */

struct item {
    enum item_kind kind;
    long long at, end;
    const struct entry *entry;
    const struct event *event; /* of a change or gap */
};

/* A gap stands above what has happened in it. */
static long long place_of(const struct item *item)
{
    return item->kind == ITEM_GAP ? item->end : item->at;
}

static int later_first(gconstpointer a, gconstpointer b)
{
    return (place_of(a) < place_of(b)) - (place_of(a) > place_of(b));
}

/* The sort is stable: of one second, the activity stands above the change that led to it. */
static GArray *items_of(const incident_list_t *list)
{
    GArray *items = g_array_new(FALSE, FALSE, sizeof(struct item));

    for (unsigned i = list->entries->len; i > 0; i--) {
        const struct entry *e = list->entries->pdata[i - 1];
        struct item item = {e->incident ? ITEM_INCIDENT : ITEM_ACTIVITY, e->at, last_line(e), .entry = e};

        g_array_append_val(items, item);
    }
    for (unsigned i = list->changes->len; i > 0; i--) {
        const struct event *event = list->changes->pdata[i - 1];
        struct item item = {change_is_routine(event) ? ITEM_ROUTINE : ITEM_CHANGE, event->at, event->at,
                            .event = event};

        g_array_append_val(items, item);
    }
    for (unsigned i = list->gaps->len; i > 0; i--) {
        const struct event *event = list->gaps->pdata[i - 1];
        struct item item = {ITEM_GAP, event->at, event->gap.end, .event = event};

        g_array_append_val(items, item);
    }
    g_array_sort(items, later_first);
    return items;
}

/* A gap concerns every resource. */
static bool is_wanted(const incident_list_t *list, const struct item *item,
                      const struct incident_filter *filter)
{
    bool lasts = item->kind == ITEM_GAP && item->event->gap.open;

    if (item->at > filter->to || MAX(item->at, item->end) < filter->from ||
        (item->at < list->begin && !lasts)) {
        return false;
    }
    if (filter->resources == NULL || item->kind == ITEM_GAP) {
        return true;
    }
    return item->entry != NULL ? g_hash_table_find(item->entry->named, is_named, filter->resources) != NULL
                               : change_concerns(item->event, filter->resources);
}

xmlNode *incident_list_report(const incident_list_t *list, const struct incident_filter *filter)
{
    g_autoptr(GArray) items = items_of(list);
    xmlNode *report = xml_new("incidents");
    unsigned counts[ITEM_KINDS] = {0}, omitted = 0, passed = 0;

    for (unsigned i = 0; i < items->len; i++) {
        const struct item *item = &g_array_index(items, struct item, i);

        if (!is_wanted(list, item, filter)) {
            continue;
        }
        if (!filter->hidden[item->kind] && omitted == 0 && passed++ < filter->skip) {
            continue;
        }
        counts[item->kind]++;
        if (filter->hidden[item->kind]) {
            continue;
        }
        /* a list that leaves something out does not reach the beginning of the record */
        bool is_beginning =
            item->kind == ITEM_GAP && (item->event->at == 0 || item->event->gap.scope == GAP_OF_CLUSTER);

        if (counts[item->kind] > filter->limit || (omitted > 0 && (filter->pages || is_beginning))) {
            omitted++;
        } else if (item->kind == ITEM_GAP) {
            report_add_gap(report, item->event);
        } else if (item->entry == NULL) {
            report_add_change(report, item->event, filter->resources,
                              filter->all_parts ? G_MAXUINT : PARTS_LISTED);
        } else {
            struct summary s = summary_of(list, item->entry, NULL);

            report_add_entry(report, list, &s);
            summary_clear(&s);
        }
    }
    xml_set_int(report, "omitted", omitted);
    set_if_positive(report, "next", filter->pages && omitted > 0 ? passed - 1 : 0);
    set_if_positive(report, "folded",
                    filter->hidden[ITEM_ROUTINE] && !filter->hidden[ITEM_CHANGE] ? counts[ITEM_ROUTINE] : 0);
    return report;
}
