/* Groups the events into incidents and other activity, and keeps the changes and the gaps. Pure. */
#include "config.h"
#include "tools/incidents/summary.h"

#include <errno.h>

#include "lib/common/score.h"
#include "lib/common/text.h"

#define MAX_ACTIONS 40

struct transition {
    GPtrArray *operations; /* the latest first */
    struct entry *entry;   /* or NULL */
};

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
    g_hash_table_unref(e->named);
    g_free(e);
}

static void node_free(gpointer data)
{
    struct node_state *n = data;

    g_ptr_array_unref(n->places);
    fact_state_free(n->facts);
    g_free(n);
}

static void service_free(gpointer service)
{
    g_ptr_array_unref(((struct service_state *)service)->places);
    g_free(service);
}

static void transition_free(gpointer transition)
{
    g_ptr_array_unref(((struct transition *)transition)->operations);
    g_free(transition);
}

incident_list_t *incident_list_new(time_text_fn time_text)
{
    incident_list_t *list = g_new0(incident_list_t, 1);

    list->texts = g_string_chunk_new(4096);
    list->events = g_ptr_array_new_with_free_func(event_free);
    list->changes = g_ptr_array_new();
    list->gaps = g_ptr_array_new_with_free_func(g_free);
    list->clusters = g_ptr_array_new();
    list->tails = g_array_new(FALSE, FALSE, sizeof(struct tail));
    list->entries = g_ptr_array_new_with_free_func(entry_free);
    list->time_text = time_text;
    list->nodes = g_hash_table_new_full(g_str_hash, g_str_equal, NULL, node_free);
    list->services = g_hash_table_new_full(g_str_hash, g_str_equal, NULL, service_free);
    list->transitions = g_hash_table_new_full(g_str_hash, g_str_equal, NULL, transition_free);
    return list;
}

void incident_list_free(incident_list_t *list)
{
    g_ptr_array_unref(list->changes);
    g_ptr_array_unref(list->gaps);
    g_ptr_array_unref(list->clusters);
    g_array_unref(list->tails);
    g_ptr_array_unref(list->entries);
    g_hash_table_unref(list->nodes);
    g_hash_table_unref(list->services);
    g_hash_table_unref(list->transitions);
    g_ptr_array_unref(list->events);
    g_string_chunk_free(list->texts);
    g_free(list);
}

struct node_state *list_node(incident_list_t *list, const char *name)
{
    struct node_state *n = g_hash_table_lookup(list->nodes, name);

    if (n == NULL) {
        n = g_new(struct node_state, 1);
        *n = (struct node_state){name, .places = g_ptr_array_new()};
        g_hash_table_insert(list->nodes, (gpointer)name, n);
    }
    return n;
}

struct service_state *list_service(incident_list_t *list, const char *id)
{
    struct service_state *s = g_hash_table_lookup(list->services, id);

    if (s == NULL) {
        s = g_new0(struct service_state, 1);
        s->places = g_ptr_array_new_with_free_func(g_free);
        g_hash_table_insert(list->services, (gpointer)id, s);
    }
    return s;
}

/* ---- entries ---- */

static struct entry *entry_new(incident_list_t *list, const struct event *event, bool incident)
{
    struct entry *e = g_new(struct entry, 1);

    *e = (struct entry){
        .incident = incident,
        .is_plain = event->is_plain,
        .at = event->at,
        .index = event->index,
        .troubles = g_ptr_array_new_with_free_func(trouble_free),
        .distinct = g_hash_table_new(trouble_hash, trouble_equal),
        .actions = g_ptr_array_new(),
        .outages = outage_set_new(),
        .losses = g_ptr_array_new_with_free_func(loss_free),
        .fencings = g_ptr_array_new(),
        .departures = departures_new(),
        .reasons = g_ptr_array_new(),
        .named = g_hash_table_new(g_str_hash, g_str_equal),
    };
    g_ptr_array_add(list->entries, e);
    list->activity = incident ? NULL : e;
    list->incident = incident ? e : list->incident;
    return e;
}

bool entry_is_recent(const struct entry *e, const struct event *event)
{
    return e != NULL && e->is_plain == event->is_plain &&
           event->tick - event->took_ms <= e->last_tick + QUIET_S * 1000LL;
}

/* Plain events have no keys, so their time is all that can group them. */
struct entry *entry_take(incident_list_t *list, struct entry *e, const struct event *event, bool incident)
{
    if (e == NULL && !incident && entry_is_recent(list->activity, event)) {
        e = list->activity;
    } else if (e == NULL && event->is_plain && entry_is_recent(list->incident, event)) {
        e = list->incident;
    }
    e = e != NULL ? e : entry_new(list, event, incident);
    e->at = incident || !e->incident ? MIN(e->at, event->at) : e->at;
    e->end = MAX(e->end, event->at + event->took_ms / 1000);
    e->last_index = event->index;
    list->troubled = e->incident ? e : list->troubled;
    e->last_tick = MAX(e->last_tick, event->tick);
    if (event->resource != NULL) {
        g_hash_table_add(e->named, (gpointer)event->resource);
        list_service(list, event->resource)->latest = e;
        e->has_told = e->has_told || event->told;
    }
    return e;
}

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

void list_add_gap(incident_list_t *list, const struct event *gap)
{
    g_ptr_array_add(list->gaps, g_memdup2(gap, sizeof(*gap)));
}

bool list_meets_gap(const incident_list_t *list, long long at, long long end)
{
    for (unsigned i = 0; i < list->gaps->len; i++) {
        const struct event *gap = list->gaps->pdata[i];
        bool is_of_events = gap->gap.scope == GAP_OF_ALL || gap->gap.scope == GAP_OF_NODE;

        /* the open gap is this node's alone */
        if (is_of_events && !gap->gap.open && gap->at <= end && at < gap->gap.end) {
            return true;
        }
    }
    return false;
}

/* ---- which entry an operation belongs to ---- */

/* A recurring monitor has the key of the transition that has begun it, and a probe is no action. */
static bool is_action(const struct event *event)
{
    return (event->kind == EVENT_DONE || event->kind == EVENT_FAILED) && event->transition != NULL &&
           !event->is_void && !same_text(event->operation.task, "monitor") &&
           !same_text(event->operation.task, "probe");
}

static void index_transitions(incident_list_t *list)
{
    for (unsigned i = list->events->len; i > 0; i--) {
        struct event *event = list->events->pdata[i - 1];

        if (!is_action(event)) {
            continue;
        }
        struct transition *t = g_hash_table_lookup(list->transitions, event->transition);

        if (t == NULL) {
            t = g_memdup2(&(struct transition){.operations = g_ptr_array_new()}, sizeof(*t));
            g_hash_table_insert(list->transitions, (gpointer)event->transition, t);
        }
        g_ptr_array_add(t->operations, event);
    }
}

static bool is_for_quorum(const struct event *operation)
{
    const struct event *reason = operation->operation.reason;

    return reason != NULL && same_text(reason->reason.cause, "quorum");
}

/* A transition is a recovery if one of its actions is, as when it stops what depends on a failed resource. */
static struct entry *recovery_in(incident_list_t *list, const struct transition *t)
{
    for (unsigned i = t->operations->len; i > 0; i--) {
        const struct event *operation = t->operations->pdata[i - 1];
        const struct node_state *n = list_node(list, operation->node);
        struct entry *e = list_awaiting(list, operation);

        if (e == NULL && (n->loss != NULL || is_for_quorum(operation))) {
            e = n->incident_lasts ? n->incident : list->incident;
        }
        if (e != NULL) {
            return e;
        }
    }
    return NULL;
}

/* Unless the start of a move has had to wait for a later transition. open may be NULL. */
static bool ends_planned_outage(const struct outage *open, const struct event *operation)
{
    const struct event *stop = open != NULL ? last_spell(open)->down : NULL;

    return stop != NULL && stop->kind == EVENT_DONE &&
           (outage_was_to_last(open) ||
            (is_apart_from_faults(stop) && same_text(stop->transition, operation->transition)));
}

/* A remote node and its connection have one name. */
static struct entry *incident_of_its_node(incident_list_t *list, const struct event *failure)
{
    const struct node_state *connected = g_hash_table_lookup(list->nodes, failure->resource);
    struct entry *e = node_incident(list_node(list, failure->node), failure);

    if (e == NULL && connected != NULL) {
        e = node_incident(connected, failure);
    }
    return e == NULL && failure->remote
               ? list_awaiting(list, &(struct event){.node = failure->witness, .resource = failure->node})
               : e;
}

static struct entry *entry_of_operation(incident_list_t *list, const struct event *event)
{
    struct transition *t =
        is_action(event) ? g_hash_table_lookup(list->transitions, event->transition) : NULL;
    struct service_state *s = list_service(list, event->resource);
    const struct event *reason = event->operation.reason;
    bool is_fault =
        event->kind == EVENT_FAILED || (reason != NULL && same_text(reason->reason.cause, "multiple-active"));
    struct entry *e = list_awaiting(list, event);

    if (t != NULL && t->entry == NULL) {
        t->entry = recovery_in(list, t);
    }
    bool is_apart = is_apart_from_faults(event) || ends_planned_outage(s->open[STARTED], event);

    if (e == NULL && t != NULL && t->entry != NULL &&
        (t->entry->incident ? is_fault || !is_apart : !is_fault)) {
        e = t->entry;
    }
    if (e == NULL && is_fault) {
        e = entry_is_recent(s->incident, event) ? s->incident : incident_of_its_node(list, event);
    }
    e = entry_take(list, e, event, is_fault);
    if (t != NULL && (t->entry == NULL || (e->incident && !t->entry->incident))) {
        t->entry = e;
    }
    s->incident = is_fault ? e : s->incident;
    return e;
}

static void add_operation(incident_list_t *list, const struct event *event)
{
    struct entry *e = event->is_plain || list_is_news(list, event) ? entry_of_operation(list, event) : NULL;

    if (e != NULL) {
        list_note_departure(e, event);
    }
    if (e != NULL && event->kind == EVENT_FAILED) {
        entry_add_event(e, TROUBLE_FAILED, event);
    } else if (e != NULL && e->actions->len < MAX_ACTIONS) {
        g_ptr_array_add(e->actions, (gpointer)event);
    } else if (e != NULL) {
        e->more_actions++;
    }
    if (event->kind == EVENT_FAILED &&
        same_text(event->operation.task, "stop")) { /* that calls for a fencing */
        struct node_state *n = list_node(list, event->node);

        n->incident = e;
        n->incident_lasts = n->awaits_fencing = true;
    }
    if (!event->is_plain) {
        list_apply_operation(list, e, event);
    }
}

/* ---- events ---- */

static void add_to_service(incident_list_t *list, const struct event *event, enum trouble_kind kind)
{
    struct service_state *s = list_service(list, event->resource);
    bool is_new = kind == TROUBLE_MULTIPLE && !entry_is_recent(s->incident, event);

    s->incident = entry_take(list, is_new ? NULL : s->incident, event, true);
    entry_add_event(s->incident, kind, event);
}

/* keep-off has no operation. */
static void add_reason(incident_list_t *list, const struct event *event)
{
    struct entry *e = list_service(list, event->resource)->latest;

    if (same_text(event->reason.plan, "keep-off") && e != NULL) {
        g_ptr_array_add(e->reasons, (gpointer)event);
    }
}

/* It belongs to the operation or the loss before it. */
static void add_plain_step(incident_list_t *list, const struct event *event)
{
    struct entry *last = list->entries->len > 0 ? list->entries->pdata[list->entries->len - 1] : NULL;

    entry_add_event(entry_take(list, entry_is_recent(last, event) ? last : NULL, event, false),
                    event->kind == EVENT_DOWN ? TROUBLE_DOWN : TROUBLE_UP, event);
}

static void add_event(incident_list_t *list, struct event *event)
{
    switch (event->kind) {
    case EVENT_DONE:
    case EVENT_FAILED: add_operation(list, event); break;
    case EVENT_HOLDS: list_apply_state(list, event); break;
    case EVENT_REASON: add_reason(list, event); break;
    case EVENT_FOUND: add_to_service(list, event, HINT_FOUND); break;
    case EVENT_ON_FAIL: add_to_service(list, event, HINT_ON_FAIL); break;
    case EVENT_MULTIPLE: add_to_service(list, event, TROUBLE_MULTIPLE); break;
    case EVENT_DELETED: list_apply_deletion(list, event); break;
    case EVENT_BREAK: break;
    case EVENT_CHANGE: g_ptr_array_add(list->changes, event); break;
    case EVENT_GAP: list_add_gap(list, event); break;
    case EVENT_CLUSTER: g_ptr_array_add(list->clusters, event); break;
    case EVENT_FACT: list_add_fact(list, event); break;
    case EVENT_DOWN:
    case EVENT_UP: add_plain_step(list, event); break;
    default: list_add_node_event(list, event);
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
    if (event->kind == EVENT_GAP && event->gap.is_horizon && event->gap.scope == GAP_OF_ALL) {
        list->is_cut = true;
    }
}

void incident_list_finish(incident_list_t *list)
{
    events_order(list->events);
    index_transitions(list);
    for (unsigned i = 0; i < list->events->len; i++) {
        struct event *event = list->events->pdata[i];

        if (!event->is_void) {
            add_event(list, event);
        }
        if (event->witness != NULL && event->kind != EVENT_FACT) {
            list_node(list, event->witness)->last = event;
            list_node(list, event->witness)->told = NULL;
        }
    }
    list_finish_outages(list);
    list_finish_facts(list);
}

bool incident_list_names(const incident_list_t *list, GHashTable *resources)
{
    g_autoptr(GList) ids = g_hash_table_get_keys(list->services);

    for (const GList *i = ids; i != NULL; i = i->next) {
        if (is_configured(resources, i->data)) {
            return true;
        }
    }
    for (unsigned i = 0; i < list->changes->len; i++) {
        if (change_concerns(list->changes->pdata[i], resources)) {
            return true;
        }
    }
    return false;
}

unsigned incident_list_damaged(const incident_list_t *list)
{
    return list->damaged;
}

/* ---- earlier clusters ---- */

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
    if (begin > list->begin) {
        list_add_gap(list, &(struct event){EVENT_GAP, .at = begin, .gap = {begin, .scope = GAP_OF_CLUSTER}});
        list->begin = begin;
    }
}
