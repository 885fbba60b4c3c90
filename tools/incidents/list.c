/* Groups events into incidents and other activity, and reports them with the changes and the gaps. Pure. */
#include "config.h"
#include "tools/incidents/list_parts.h"

#include <stdlib.h>

#include "pacemaker/common/config/agent_output.h"
#include "pacemaker/common/score.h"
#include "pacemaker/common/text.h"

#define STUCK_S 3600 /* the same, for an event about what the incident has not recovered yet */
#define MAX_ACTIONS 40
#define MAX_SERVICES 100

static void outage_free(gpointer data)
{
    struct outage *outage = data;

    g_free(outage->resource);
    g_free(outage->from);
    g_free(outage->to);
    g_free(outage);
}

static void entry_free(gpointer data)
{
    struct entry *e = data;

    xml_free(e->xml);
    xml_free(e->node_events);
    g_hash_table_unref(e->troubles);
    g_hash_table_unref(e->outages);
    g_hash_table_unref(e->departures);
    g_hash_table_unref(e->multiple);
    g_ptr_array_unref(e->reasons);
    g_free(e);
}

incident_list_t *incident_list_new(void)
{
    incident_list_t *list = g_new0(incident_list_t, 1);

    list->entries = g_ptr_array_new_with_free_func(entry_free);
    list->changes = g_ptr_array_new_with_free_func((GDestroyNotify)xml_free);
    list->facts = xml_new("facts");
    list->unrecorded = g_array_new(FALSE, FALSE, sizeof(struct span));
    list->gaps = g_ptr_array_new_with_free_func((GDestroyNotify)xml_free);
    list->clusters = g_ptr_array_new_with_free_func((GDestroyNotify)xml_free);
    list->open = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    list->unfenced = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    list->returned = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    list->known = g_hash_table_new_full(g_str_hash, g_str_equal, free, NULL);
    return list;
}

void incident_list_free(incident_list_t *list)
{
    g_ptr_array_unref(list->entries);
    g_ptr_array_unref(list->changes);
    g_ptr_array_unref(list->gaps);
    g_array_unref(list->unrecorded);
    g_ptr_array_unref(list->clusters);
    xml_free(list->fencing);
    xml_free(list->facts);
    g_hash_table_unref(list->open);
    g_hash_table_unref(list->unfenced);
    g_hash_table_unref(list->returned);
    g_hash_table_unref(list->known);
    g_free(list);
}

/* ---- which entry an event belongs to ---- */

static char *outage_key(const xmlNode *event, bool promoted)
{
    return g_strconcat(promoted ? "promoted " : "started ", text_of(event, "resource"), NULL);
}

static struct entry *stuck_entry(const incident_list_t *list, const xmlNode *event)
{
    struct entry *e = NULL;

    if (xml_is(event, "fencing")) {
        e = g_hash_table_lookup(list->unfenced, text_of(event, "node"));
    }
    /* A node may be back before its fence agent answers. Only the controller asks because of a loss. */
    if (xml_is(event, "fencing") && e == NULL && xml_get(event, "client") == NULL) {
        e = g_hash_table_lookup(list->returned, text_of(event, "node"));
    }
    for (int promoted = 0; promoted <= 1 && e == NULL; promoted++) {
        g_autofree char *key = outage_key(event, promoted);
        const struct outage *outage = g_hash_table_lookup(list->open, key);

        e = outage != NULL && outage->entry->incident ? outage->entry : NULL;
    }
    return e != NULL && llabs(event_number(event, "at") - e->end) <= STUCK_S ? e : NULL;
}

static struct entry *recent_entry(const incident_list_t *list, long long at, long long end, bool incident)
{
    for (unsigned i = list->entries->len; i > 0 && i + RECENT > list->entries->len; i--) {
        struct entry *e = list->entries->pdata[i - 1];
        /* what was done before the trouble is no part of it */
        long long begin = e->incident && !incident ? e->at : e->at - QUIET_S;

        if ((e->incident || !incident) && end >= begin && at <= e->end + QUIET_S) {
            return e;
        }
    }
    return NULL;
}

struct entry *entry_for(incident_list_t *list, const xmlNode *event, bool incident)
{
    long long at = event_number(event, "at"), end = at + event_number(event, "took") / 1000;
    struct entry *e = stuck_entry(list, event);

    e = e != NULL ? e : recent_entry(list, at, end, incident);
    if (e == NULL) {
        e = g_new(struct entry, 1);
        *e = (struct entry){incident, at, end, -1, .xml = xml_new(incident ? "incident" : "activity")};
        e->troubles = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
        e->outages = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, outage_free);
        e->departures = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
        e->multiple = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
        e->reasons = g_ptr_array_new_with_free_func((GDestroyNotify)xml_free);
        e->node_events = xml_new("events");
        g_ptr_array_add(list->entries, e);
    }
    e->at = incident || !e->incident ? MIN(e->at, at) : e->at;
    /* a node that comes back does not keep the incident open for the next trouble */
    e->end = e->incident && xml_is(event, "joined") ? e->end : MAX(e->end, end);
    list->last = e;
    return e;
}

/* ---- events ---- */

xmlNode *add_trouble(struct entry *e, const xmlNode *event, const char *kind, char *text)
{
    xmlNode *trouble = g_hash_table_lookup(e->troubles, text);

    if (trouble == NULL) {
        trouble = xml_add(e->xml, "trouble");
        xml_set(trouble, "kind", kind);
        xml_set(trouble, "at", xml_get(event, "at"));
        xml_set(trouble, "node", xml_get(event, "node"));
        xml_set(trouble, "resource", xml_get(event, "resource"));
        xml_set(trouble, "text", text);
    }
    xml_set_int(trouble, "count", event_number(trouble, "count") + 1);
    g_hash_table_insert(e->troubles, text, trouble);
    return trouble;
}

static void add_failure(incident_list_t *list, const xmlNode *event)
{
    const char *reason = xml_get(event, "reason");
    struct entry *e = entry_for(list, event, true);
    g_autofree char *output = output_unescape(xml_get(event, "output"), OUTPUT_LINE_MAX);
    const char *task =
        same_text(xml_get(event, "task"), "asyncmon") ? "external check" : text_of(event, "task");
    char *text = g_strdup_printf("%s of %s on %s failed (%s)%s%s", task, text_of(event, "resource"),
                                 text_of(event, "node"), text_of(event, "result"), reason != NULL ? ": " : "",
                                 text_of(event, "reason"));

    xmlNode *trouble = add_trouble(e, event, "failed", text);

    list_note_departure(e, event);
    xml_unset(trouble, "output"); /* of an earlier time */
    xml_set(trouble, "output", output);
    g_hash_table_remove(list->returned, text_of(event, "node"));
    if (same_text(xml_get(event, "task"), "stop")) {
        g_hash_table_insert(list->unfenced, g_strdup(text_of(event, "node")), e);
    }
}

static void add_action(incident_list_t *list, const xmlNode *event)
{
    struct entry *e = entry_for(list, event, false);

    list_note_departure(e, event);
    if (++e->actions <= MAX_ACTIONS) {
        xmlNode *action = xml_add(e->xml, "action");

        xml_copy_attrs(action, event);
        xml_unset(action, "call");
        xml_unset(action, "dc");
    }
}

static void add_down(incident_list_t *list, const xmlNode *event)
{
    bool promoted = xml_get(event, "role") != NULL;
    g_autofree char *key = outage_key(event, promoted);
    struct outage *open = g_hash_table_lookup(list->open, key), *outage;
    long long since = event_number(event, "at");
    struct entry *e = list->last;

    if (e != NULL && since > e->end + QUIET_S) { /* a probe has found it, and that is no event */
        e = entry_for(list, event, false);
    }
    outage = e != NULL ? g_hash_table_lookup(e->outages, key) : NULL;
    if (e == NULL) {
        return;
    }
    if (outage != NULL && outage->open) {
        outage->loss = NULL; /* a failure has confirmed it */
        return;
    }
    /* a move whose start fails: the outage has begun with the planned stop */
    bool goes_on = open != NULL && !open->entry->incident && since - open->entry->end <= QUIET_S;

    if (outage == NULL) {
        outage = g_new(struct outage, 1);
        *outage = (struct outage){e,
                                  NULL,
                                  g_strdup(text_of(event, "resource")),
                                  g_strdup(goes_on ? open->from : text_of(event, "node")),
                                  .promoted = promoted,
                                  .first = since};
        g_hash_table_insert(e->outages, g_strdup(key), outage);
    }
    outage->open = true;
    outage->of_instances =
        xml_get_true(event, "clone") || g_hash_table_contains(e->multiple, outage->resource);
    outage->times += goes_on ? open->times : 1;
    outage->last_unnoticed = event_number(event, "unnoticed");
    outage->unnoticed += outage->last_unnoticed;
    outage->loss = same_text(xml_get(list->loss, "node"), xml_get(event, "node")) ? list->loss : NULL;
    if (outage->loss != NULL) {
        list_note_lost_service(e, event);
    }
    outage->since = goes_on ? open->since : since;
    outage->earlier = goes_on ? open->earlier : open;
    g_hash_table_insert(list->open, g_strdup(key), outage);
    if (goes_on) {
        g_hash_table_remove(open->entry->outages, key);
    }
}

static void end_outage(incident_list_t *list, const xmlNode *event, bool promoted)
{
    g_autofree char *key = outage_key(event, promoted);
    struct outage *outage = g_hash_table_lookup(list->open, key);
    long long at = event_number(event, "at");

    for (; outage != NULL; outage = g_steal_pointer(&outage->earlier)) {
        outage->open = false;
        outage->deleted = xml_is(event, "deleted");
        outage->seconds += MAX(0, at - outage->since);
        outage->since = at;
        g_free(outage->to);
        outage->to = g_strdup(text_of(event, "node"));
    }
    g_hash_table_remove(list->open, key);
}

void list_withdraw_outages(incident_list_t *list, struct entry *e, const char *node)
{
    GHashTableIter iter;
    gpointer key, value;

    for (g_hash_table_iter_init(&iter, e->outages); g_hash_table_iter_next(&iter, &key, &value);) {
        struct outage *outage = value;
        bool ran_there = same_text(xml_get(outage->loss, "node"), node);
        bool may_have_instance_there = outage->of_instances && !outage->promoted;

        if (g_hash_table_lookup(list->open, key) != outage || !(ran_there || may_have_instance_there)) {
            continue;
        }
        g_hash_table_remove(list->open, key);
        if (outage->earlier != NULL) {
            g_hash_table_insert(list->open, g_strdup(key), g_steal_pointer(&outage->earlier));
        }
        outage->open = false;
        outage->unnoticed -= outage->last_unnoticed;
        outage->times--;
        if (outage->to == NULL) { /* no earlier time has ended */
            g_hash_table_iter_remove(&iter);
        }
    }
    list_withdraw_lost_services(e, node);
}

static void add_up(incident_list_t *list, const xmlNode *event)
{
    end_outage(list, event, xml_get(event, "role") != NULL);
}

static void add_deletion(incident_list_t *list, const xmlNode *event)
{
    end_outage(list, event, false);
    end_outage(list, event, true);
}

static void add_cluster(incident_list_t *list, const xmlNode *event)
{
    g_ptr_array_add(list->clusters, xml_copy(event));
}

static void add_change(incident_list_t *list, const xmlNode *event)
{
    g_ptr_array_add(list->changes, xml_copy(event));
}

static unsigned first_ending_after(const incident_list_t *list, long long at)
{
    unsigned low = 0, high = list->unrecorded->len;

    while (low < high) {
        unsigned middle = low + (high - low) / 2;

        if (g_array_index(list->unrecorded, struct span, middle).end <= at) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

static void add_gap(incident_list_t *list, const xmlNode *event)
{
    struct span span = {event_number(event, "at"), event_number(event, "end")};
    unsigned i = first_ending_after(list, span.end);

    g_ptr_array_add(list->gaps, xml_copy(event));
    if (xml_get(event, "only") != NULL) {
        return;
    }
    if (i < list->unrecorded->len) {
        span.at = MIN(span.at, g_array_index(list->unrecorded, struct span, i).at);
    }
    g_array_insert_val(list->unrecorded, i, span);
    for (; i > 0 && g_array_index(list->unrecorded, struct span, i - 1).at > span.at; i--) {
        g_array_index(list->unrecorded, struct span, i - 1).at = span.at;
    }
}

void incident_list_add(void *arg, const xmlNode *event)
{
    static const struct {
        const char *name;
        void (*add)(incident_list_t *list, const xmlNode *event);
        bool remembered; /* by the cluster, so that it can come twice */
    } kinds[] = {
        {"reason", list_add_reason, false},
        {"multiple", list_add_multiple, true},
        {"done", add_action, true},
        {"failed", add_failure, true},
        {"down", add_down, false},
        {"up", add_up, false},
        {"fact", list_add_fact, false},
        {"lost", list_add_loss, false},
        {"left", list_add_membership, false},
        {"fencing", list_add_fencing, true},
        {"recovery", list_add_recovery, true},
        {"joined", list_add_membership, false},
        {"change", add_change, false},
        {"gap", add_gap, false},
        {"no-quorum", list_add_no_quorum, false},
        {"deleted", add_deletion, false},
        {"cluster", add_cluster, false},
    };
    incident_list_t *list = arg;

    if (!xml_is(event, "down") && !xml_is(event, "deleted")) {
        list->loss = NULL;
    }
    for (size_t i = 0; i < G_N_ELEMENTS(kinds); i++) {
        if (!xml_is(event, kinds[i].name)) {
            continue;
        }
        if (kinds[i].remembered) {
            XML_AUTO xmlNode *plain = xml_copy(event);

            xml_unset(plain, "why");
            xml_unset(plain, "dc");
            xml_unset(plain, "own");
            xml_unset(plain, "shutdown");
            if (!g_hash_table_add(list->known, xml_text(plain))) {
                list->last = NULL;
                return;
            }
        }
        kinds[i].add(list, event);
    }
}

/* ---- earlier clusters on this node ---- */

static bool has_later_version(const GPtrArray *events, const xmlNode *cluster, long long since)
{
    for (unsigned i = 0; i < events->len; i++) {
        const xmlNode *event = events->pdata[i];

        if (event_number(event, "at") >= since && event_number(event, "at") < event_number(cluster, "at") &&
            version_compare(text_of(event, "version"), text_of(cluster, "version")) > 0) {
            return true;
        }
    }
    return false;
}

/* A cluster is another one if it has another name, or has begun again with an empty CIB. */
long long incident_list_cluster_begin(const incident_list_t *list)
{
    const char *name = NULL;
    long long begin = 0;

    for (unsigned i = 0; i < list->clusters->len; i++) {
        const xmlNode *cluster = list->clusters->pdata[i];
        bool renamed =
            name != NULL && xml_get(cluster, "name") != NULL && !same_text(name, text_of(cluster, "name"));
        bool empty = event_number(cluster, "resources") == 0;

        if (renamed || (empty && has_later_version(list->changes, cluster, begin))) {
            begin = event_number(cluster, "at");
            name = NULL;
        }
        name = xml_get(cluster, "name") != NULL ? xml_get(cluster, "name") : name;
    }
    return begin;
}

void incident_list_begin_at(incident_list_t *list, long long begin)
{
    xmlNode *gap = xml_new("gap");

    xml_set_int(gap, "at", begin);
    xml_set_int(gap, "end", begin);
    xml_set(gap, "only", "cluster");
    g_ptr_array_add(list->gaps, gap);
    list->begin = begin;
}

/* ---- the report ---- */

static int worst_first(gconstpointer a, gconstpointer b)
{
    const struct outage *x = a, *y = b;

    if (x->open != y->open) {
        return y->open - x->open;
    }
    if (x->seconds != y->seconds) {
        return x->seconds < y->seconds ? 1 : -1;
    }
    return same_text(x->resource, y->resource) ? x->promoted - y->promoted : strcmp(x->resource, y->resource);
}

static bool meets_gap(const incident_list_t *list, long long at, long long end)
{
    const struct span *spans = (const struct span *)(void *)list->unrecorded->data;
    unsigned i = first_ending_after(list, at);

    return i < list->unrecorded->len && end >= spans[i].at;
}

xmlNode *entry_report(const incident_list_t *list, const struct entry *e, GHashTable *resources)
{
    g_autoptr(GList) outages = g_list_sort(g_hash_table_get_values(e->outages), worst_first);
    xmlNode *report = xml_copy(e->xml);
    long long longest = e->remembered, at_most = e->remembered + e->unnoticed, end = e->end;
    unsigned count = 0, open = 0;

    list_report_reasons(report, list, e, resources);
    for (const GList *i = outages; i != NULL; i = i->next) {
        const struct outage *outage = i->data;

        open += outage->open;
        if (!outage->open && !outage->deleted) {
            longest = MAX(longest, outage->seconds);
            at_most = MAX(at_most, outage->seconds + outage->unnoticed);
        }
        end = MAX(end, outage->since);
        if ((resources == NULL || g_hash_table_contains(resources, outage->resource)) &&
            ++count <= MAX_SERVICES) {
            xmlNode *service = xml_add(report, "service");

            xml_set(service, "id", outage->resource);
            xml_set(service, "role", outage->promoted ? "promoted" : NULL);
            xml_set(service, "from", outage->from);
            xml_set(service, "instances", outage->of_instances ? "true" : NULL);
            xml_set_int(service, "times", outage->times);
            if (!outage->open) {
                xml_set(service, "to", outage->deleted ? NULL : outage->to);
                xml_set(service, "deleted", outage->deleted ? "true" : NULL);
                xml_set_int(service, "outage", outage->seconds);
                xml_set_int(service, "outage-at-most", outage->seconds + outage->unnoticed);
            }
        }
    }
    xml_set_int(report, "at", e->at);
    xml_set_int(report, "end", e->incident ? end : e->end);
    if (longest >= 0) {
        xml_set_int(report, "outage", longest);
        xml_set_int(report, "outage-at-most", at_most);
    }
    xml_set_int(report, "not-back", open);
    xml_set_int(report, "more-services", count > MAX_SERVICES ? count - MAX_SERVICES : 0);
    xml_set_int(report, "more-actions", e->actions > MAX_ACTIONS ? e->actions - MAX_ACTIONS : 0);
    xml_set_bool(report, "partial", meets_gap(list, e->at, open > 0 && e->incident ? G_MAXINT64 : end));
    return report;
}

/* A gap stands above what the cluster remembers of it. */
static long long place_of(const xmlNode *item)
{
    return event_number(item, xml_is(item, "gap") ? "end" : "at");
}

static int later_first(gconstpointer a, gconstpointer b)
{
    long long x = place_of(*(xmlNode *const *)a), y = place_of(*(xmlNode *const *)b);

    return (x < y) - (x > y);
}

xmlNode *incident_list_report(const incident_list_t *list, long long from, long long to, unsigned limit)
{
    g_autoptr(GPtrArray) all = g_ptr_array_new_with_free_func((GDestroyNotify)xml_free);
    g_autoptr(GHashTable) counts = g_hash_table_new(g_str_hash, g_str_equal);
    xmlNode *report = xml_new("incidents");
    unsigned omitted = 0;

    /* the sort is stable: of one second, the activity stands above the change that led to it */
    for (unsigned i = list->entries->len; i > 0; i--) {
        g_ptr_array_add(all, entry_report(list, list->entries->pdata[i - 1], NULL));
    }
    for (unsigned i = list->changes->len; i > 0; i--) {
        g_ptr_array_add(all, xml_copy(list->changes->pdata[i - 1]));
    }
    for (unsigned i = list->gaps->len; i > 0; i--) {
        g_ptr_array_add(all, xml_copy(list->gaps->pdata[i - 1]));
    }
    g_ptr_array_sort(all, later_first);
    for (unsigned i = 0; i < all->len; i++) {
        const xmlNode *item = all->pdata[i];
        unsigned count = GPOINTER_TO_UINT(g_hash_table_lookup(counts, xml_name(item)));
        long long at = event_number(item, "at");

        if (at > to || MAX(at, event_number(item, "end")) < from ||
            (at < list->begin && !xml_get_true(item, "open"))) {
            continue;
        }
        if (count < limit) {
            xml_add_copy(report, item);
            g_hash_table_insert(counts, (gpointer)xml_name(item), GUINT_TO_POINTER(count + 1));
        } else {
            omitted++;
        }
    }
    xml_set_int(report, "omitted", omitted);
    return report;
}
