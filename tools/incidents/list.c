/* Groups events into incidents and other activity, and keeps the changes and the gaps. Pure. */
#include "config.h"
#include "tools/incidents/list_parts.h"

#include <errno.h>
#include <stdlib.h>

#include "lib/common/score.h"
#include "lib/common/text.h"

#define FOLLOW_S 5 /* within which one action of a recovery follows the other */
#define MAX_ACTIONS 40

static struct entry *entry_new(bool incident, long long at, long long end)
{
    struct entry *e = g_new(struct entry, 1);

    *e = (struct entry){
        .incident = incident,
        .at = at,
        .end = end,
        .troubles = g_ptr_array_new_with_free_func(trouble_free),
        .distinct = g_hash_table_new(trouble_hash, trouble_equal),
        .actions = g_ptr_array_new(),
        .outages = outage_set_new(outage_free),
        .losses = g_ptr_array_new_with_free_func(loss_free),
        .fencings = g_ptr_array_new(),
        .departures = departures_new(),
        .reasons = g_ptr_array_new(),
        .multiple = g_hash_table_new(g_str_hash, g_str_equal),
    };
    return e;
}

static void entry_free(gpointer data)
{
    struct entry *e = data;

    g_ptr_array_unref(e->troubles);
    g_hash_table_unref(e->distinct);
    g_ptr_array_unref(e->actions);
    g_hash_table_unref(e->outages);
    g_ptr_array_unref(e->losses);
    g_ptr_array_unref(e->fencings);
    g_hash_table_unref(e->departures);
    g_ptr_array_unref(e->reasons);
    g_hash_table_unref(e->multiple);
    g_free(e);
}

incident_list_t *incident_list_new(time_text_fn time_text)
{
    incident_list_t *list = g_new0(incident_list_t, 1);

    list->texts = g_string_chunk_new(4096);
    list->events = g_ptr_array_new_with_free_func(event_free);
    list->changes = g_ptr_array_new();
    list->gaps = g_ptr_array_new();
    list->found = g_ptr_array_new();
    list->clusters = g_ptr_array_new();
    list->facts = g_array_new(FALSE, FALSE, sizeof(struct node_fact));
    list->known = g_hash_table_new(event_hash, event_repeats);
    list->entries = g_ptr_array_new_with_free_func(entry_free);
    list->unrecorded = g_array_new(FALSE, FALSE, sizeof(struct span));
    list->time_text = time_text;
    list->open = outage_set_new(NULL);
    list->running[false] = g_hash_table_new(g_str_hash, g_str_equal);
    list->running[true] = g_hash_table_new(g_str_hash, g_str_equal);
    list->departed = g_hash_table_new(g_str_hash, g_str_equal);
    list->restarts = g_array_new(FALSE, FALSE, sizeof(struct restart));
    list->unfenced = g_hash_table_new(g_str_hash, g_str_equal);
    list->joins = g_hash_table_new(g_str_hash, g_str_equal);
    list->returned = g_hash_table_new(g_str_hash, g_str_equal);
    return list;
}

void incident_list_free(incident_list_t *list)
{
    g_string_chunk_free(list->texts);
    g_ptr_array_unref(list->events);
    g_ptr_array_unref(list->changes);
    g_ptr_array_unref(list->gaps);
    g_ptr_array_unref(list->clusters);
    g_array_unref(list->facts);
    g_hash_table_unref(list->known);
    g_ptr_array_unref(list->entries);
    g_array_unref(list->unrecorded);
    g_hash_table_unref(list->open);
    g_hash_table_unref(list->unfenced);
    g_hash_table_unref(list->returned);
    g_hash_table_unref(list->joins);
    g_ptr_array_unref(list->found);
    g_hash_table_unref(list->running[false]);
    g_hash_table_unref(list->running[true]);
    g_hash_table_unref(list->departed);
    g_array_unref(list->restarts);
    g_free(list);
}

/* ---- which entry an event belongs to ---- */

static struct entry *stuck_entry(const incident_list_t *list, const struct event *event)
{
    struct entry *e = NULL;

    if (event->kind == EVENT_FENCING) {
        bool overlaps = list->fencing != NULL && same_text(list->fencing->node, event->node) &&
                        event->fencing.asked > 0 && event->fencing.asked < list->fencing->at;

        e = overlaps ? list->fenced_in : g_hash_table_lookup(list->unfenced, event->node);
    }
    /* A node may be back before its fence agent answers. Only the controller asks because of a loss. */
    if (event->kind == EVENT_FENCING && e == NULL && event->fencing.client == NULL) {
        e = g_hash_table_lookup(list->returned, event->node);
    }
    /* A node that returns reads the whole fencing history, which may have the answer to an earlier loss. And
     * the target may have returned unseen while this node was away. */
    if (e != NULL &&
        (event->at < e->at || (e->faults_end < list->recording && list->recording < event->fencing.asked))) {
        e = NULL;
    }
    /* the CIB may show that fencing before the fencer's history does */
    if (event->kind == EVENT_LOST && event->loss.written_off) {
        e = g_hash_table_lookup(list->returned, event->node);
    }
    for (int promoted = 0; promoted <= 1 && e == NULL && event->resource != NULL; promoted++) {
        const struct outage *outage = outage_find(list->open, event->resource, promoted);

        e = outage != NULL && outage->entry->incident ? outage->entry : NULL;
    }
    return e != NULL && llabs(event->at - e->end) <= STUCK_S ? e : NULL;
}

/* A service that has been recovered is stopped again, after its old node has returned. */
static bool is_failback(const incident_list_t *list, const struct entry *e, const struct event *done)
{
    const struct outage *outage = outage_find(e->outages, done->resource, false);

    if (outage == NULL || outage->open || !is_departing_task(done->operation.task)) {
        return false;
    }
    const struct event *joined = g_hash_table_lookup(list->joins, outage->from);

    return joined != NULL && joined->at > e->faults_end;
}

/* This node was away during the faults, so it has missed their recovery. A service that leaves a node after
 * that has been running there. */
static bool is_move_after_return(const incident_list_t *list, const struct entry *e, const struct event *done)
{
    bool was_away = e->unobserved && e->at <= list->recording;

    return was_away && is_departing_task(done->operation.task) && done->at + 1 >= list->recording;
}

/* An incident ends with its recovery. That may begin some time after the fault, and then goes on without a
 * pause; the start of a service that is still down is left to stuck_entry(). */
static bool is_of_recovery(const incident_list_t *list, const struct entry *e, const struct event *done)
{
    bool is_awaited = !e->restarted && done->at <= e->faults_end + QUIET_S;

    return (is_awaited || done->at <= e->end + FOLLOW_S) && !done->operation.is_apart &&
           !is_failback(list, e, done) && !is_move_after_return(list, e, done);
}

static struct entry *recent_entry(const incident_list_t *list, const struct event *event, bool incident)
{
    long long at = event->at, end = at + event->took_ms / 1000;

    for (unsigned i = list->entries->len; i > 0 && i + RECENT > list->entries->len; i--) {
        struct entry *e = list->entries->pdata[i - 1];
        /* what was done before the trouble is no part of it */
        long long begin = e->incident && !incident ? e->at : e->at - QUIET_S;
        bool ended_by_fault = e->at < list->fault_at && list->fault_at <= at;
        bool takes_it = e->incident ? event->kind != EVENT_DONE || is_of_recovery(list, e, event)
                                    : !incident && !ended_by_fault;

        if (takes_it && end >= begin && at <= e->end + QUIET_S) {
            return e;
        }
    }
    return NULL;
}

struct entry *entry_for(incident_list_t *list, const struct event *event, bool incident)
{
    long long at = event->at, end = at + event->took_ms / 1000;
    struct entry *e = stuck_entry(list, event);

    e = e != NULL ? e : recent_entry(list, event, incident);
    if (e == NULL) {
        e = entry_new(incident, at, end);
        g_ptr_array_add(list->entries, e);
    }
    e->at = incident || !e->incident ? MIN(e->at, at) : e->at;
    /* a node that comes or goes does not keep the incident open for the next trouble */
    if (!e->incident || incident || event->resource != NULL) {
        e->end = MAX(e->end, end);
    }
    if (incident) {
        e->restarted = false;
        list->fault_at = at;
        e->faults_end = MAX(e->faults_end, end);
    }
    list->last = e;
    return e;
}

/* ---- events ---- */

struct trouble *entry_add(struct entry *e, const struct trouble *trouble)
{
    struct trouble *t = g_hash_table_lookup(e->distinct, trouble);

    if (t == NULL) {
        t = g_memdup2(trouble, sizeof(*trouble));
        g_ptr_array_add(e->troubles, t);
        g_hash_table_add(e->distinct, t);
    } else if (trouble->kind == SEEN_LINK_DOWN && trouble->at == t->last) {
        return t; /* the link has stayed down since an earlier loss */
    }
    t->at = MIN(t->at, trouble->at);
    t->last = MAX(t->last, trouble->at);
    t->event = trouble->event;
    t->count++;
    return t;
}

struct trouble *entry_add_event(struct entry *e, enum trouble_kind kind, const struct event *event)
{
    return entry_add(e, &(struct trouble){kind, event->at, event->node, event->resource, .event = event});
}

static void add_failure(incident_list_t *list, const struct event *event)
{
    struct entry *e = entry_for(list, event, true);

    entry_add_event(e, TROUBLE_FAILED, event);
    list_note_departure(e, event);
    g_hash_table_remove(list->returned, event->node);
    if (same_text(event->operation.task, "stop")) {
        g_hash_table_insert(list->unfenced, (gpointer)event->node, e);
    }
}

static void add_action(incident_list_t *list, const struct event *event)
{
    struct entry *e = entry_for(list, event, false);

    list_note_departure(e, event);
    list->done = event;
    if (is_departing_task(event->operation.task)) {
        g_hash_table_insert(list->departed, (gpointer)event->resource, (gpointer)event);
    }
    e->restarted = e->restarted || !is_departing_task(event->operation.task);
    if (e->actions->len < MAX_ACTIONS) {
        g_ptr_array_add(e->actions, (gpointer)event);
    } else {
        e->more_actions++;
    }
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

static void add_gap(incident_list_t *list, const struct event *event)
{
    struct span span = {event->at, event->gap.end};
    unsigned i = first_ending_after(list, span.end);

    g_ptr_array_add(list->gaps, (gpointer)event);
    if (event->gap.scope != GAP_OF_ALL) {
        return;
    }
    list->recording = event->gap.end;
    list->replayed = list->replayed || (event->gap.open && event->at == 0);
    if (i < list->unrecorded->len) {
        span.at = MIN(span.at, g_array_index(list->unrecorded, struct span, i).at);
    }
    g_array_insert_val(list->unrecorded, i, span);
    for (; i > 0 && g_array_index(list->unrecorded, struct span, i - 1).at > span.at; i--) {
        g_array_index(list->unrecorded, struct span, i - 1).at = span.at;
    }
}

bool list_meets_gap(const incident_list_t *list, long long at, long long end)
{
    const struct span *spans = (const struct span *)(void *)list->unrecorded->data;
    unsigned i = first_ending_after(list, at);

    return i < list->unrecorded->len && end >= spans[i].at;
}

static void add_event(incident_list_t *list, struct event *event)
{
    switch (event->kind) {
    case EVENT_DONE: add_action(list, event); break;
    case EVENT_FAILED: add_failure(list, event); break;
    case EVENT_DOWN: list_begin_outage(list, event); break;
    case EVENT_UP: list_end_outage(list, event, event->service.promoted); break;
    case EVENT_REASON: list_add_reason(list, event); break;
    case EVENT_FOUND: g_ptr_array_add(list->found, event); break;
    case EVENT_ON_FAIL: entry_add_event(entry_for(list, event, true), HINT_ON_FAIL, event); break;
    case EVENT_DELETED:
        list_end_outage(list, event, false);
        list_end_outage(list, event, true);
        break;
    case EVENT_MULTIPLE: list_add_multiple(list, event); break;
    case EVENT_LOST: list_add_loss(list, event); break;
    case EVENT_RECOVERY: list_add_recovery(list, event); break;
    case EVENT_LEFT:
    case EVENT_JOINED: list_add_membership(list, event); break;
    case EVENT_FENCING: list_add_fencing(list, event); break;
    case EVENT_NO_QUORUM: entry_add_event(entry_for(list, event, true), TROUBLE_NO_QUORUM, event); break;
    case EVENT_CHANGE: g_ptr_array_add(list->changes, event); break;
    case EVENT_GAP: add_gap(list, event); break;
    case EVENT_CLUSTER: g_ptr_array_add(list->clusters, event); break;
    case EVENT_FACT: g_array_append_val(list->facts, event->fact); break;
    }
}

void incident_list_add(void *arg, const xmlNode *line)
{
    incident_list_t *list = arg;
    struct event *event = NULL;
    int rc = event_read(line, list->texts, &event);

    if (rc != 0) {
        list->damaged += rc == -EINVAL;
        return;
    }
    g_ptr_array_add(list->events, event);
}

static void take_event(incident_list_t *list, struct event *event)
{
    if (event->kind != EVENT_DOWN && event->kind != EVENT_DELETED) {
        list->loss = NULL;
    }
    if (event_may_repeat(event) && !g_hash_table_add(list->known, event)) {
        list->last = NULL;
        list->repeated = event;
        return;
    }
    add_event(list, event);
}

void incident_list_finish(incident_list_t *list)
{
    list_mark_apart(list);
    for (unsigned i = 0; i < list->events->len; i++) {
        take_event(list, list->events->pdata[i]);
    }
    list_finish_losses(list);
    list_finish_outages(list);
    list_join_found(list);
    list_join_facts(list);
}

unsigned incident_list_damaged(const incident_list_t *list)
{
    return list->damaged;
}

/* ---- earlier clusters on this node ---- */

static bool has_later_version(const GPtrArray *events, const struct event *cluster, long long since)
{
    for (unsigned i = 0; i < events->len; i++) {
        const struct event *event = events->pdata[i];

        if (event->at >= since && event->at < cluster->at &&
            version_compare(text_or(event->change.version, ""), cluster->cluster.version) > 0) {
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
        const struct event *cluster = list->clusters->pdata[i];
        bool renamed =
            name != NULL && cluster->cluster.name != NULL && !same_text(name, cluster->cluster.name);
        bool empty = cluster->cluster.resources == 0;

        if (renamed || (empty && has_later_version(list->changes, cluster, begin))) {
            begin = cluster->at;
            name = NULL;
        }
        name = cluster->cluster.name != NULL ? cluster->cluster.name : name;
    }
    return begin;
}

void incident_list_begin_at(incident_list_t *list, long long begin)
{
    struct event *gap = g_new(struct event, 1);

    *gap = (struct event){.kind = EVENT_GAP, .at = begin, .gap = {.end = begin, .scope = GAP_OF_CLUSTER}};
    g_ptr_array_add(list->events, gap);
    add_gap(list, gap);
    list->begin = begin;
}
