/* Sums up an entry, and chooses the entries, changes and gaps of a report. Pure. */
#include "config.h"
#include "tools/incidents/summary.h"

#include "pacemaker/common/text.h"

#define MAX_SERVICES 100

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
    s.partial = e->unobserved ||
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

/* ---- the report ---- */

enum item_kind { ITEM_INCIDENT, ITEM_ACTIVITY, ITEM_CHANGE, ITEM_GAP, ITEM_KINDS };

struct item {
    enum item_kind kind;
    long long at, end;
    const struct entry *entry;
    const struct event *event; /* of a change or gap */
};

/* A gap stands above what the cluster remembers of it. */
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
        struct item item = {ITEM_CHANGE, event->at, event->at, .event = event};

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

xmlNode *incident_list_report(const incident_list_t *list, long long from, long long to, unsigned limit)
{
    g_autoptr(GArray) items = items_of(list);
    xmlNode *report = xml_new("incidents");
    unsigned counts[ITEM_KINDS] = {0}, omitted = 0;

    for (unsigned i = 0; i < items->len; i++) {
        const struct item *item = &g_array_index(items, struct item, i);
        bool lasts = item->kind == ITEM_GAP && item->event->gap.open;

        if (item->at > to || MAX(item->at, item->end) < from || (item->at < list->begin && !lasts)) {
            continue;
        }
        if (counts[item->kind]++ >= limit) {
            omitted++;
        } else if (item->kind == ITEM_GAP) {
            report_add_gap(report, item->event);
        } else if (item->kind == ITEM_CHANGE) {
            report_add_change(report, item->event, G_MAXUINT);
        } else {
            struct summary s = summary_of(list, item->entry, NULL);

            report_add_entry(report, list, &s);
            summary_clear(&s);
        }
    }
    xml_set_int(report, "omitted", omitted);
    return report;
}
