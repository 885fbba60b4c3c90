/* The scheduler's reasons within an entry: one line for the resources that share one. Pure. */
#include "config.h"
#include "tools/incidents/summary.h"

#include "lib/common/score.h"
#include "lib/common/text.h"

#define MAX_LINES 20
#define CHANGES_SEARCHED 1000u

/* ---- events ---- */

static guint place_hash(gconstpointer event)
{
    const struct event *e = event;

    return 31 * g_str_hash(e->node) + g_str_hash(e->resource);
}

static gboolean is_same_place(gconstpointer a, gconstpointer b)
{
    const struct event *x = a, *y = b;

    return same_text(x->resource, y->resource) && same_text(x->node, y->node);
}

/* The latest stop, demotion or migration of each resource on each node. Its value is its reason, or NULL. */
GHashTable *departures_new(void)
{
    return g_hash_table_new(place_hash, is_same_place);
}

void list_note_departure(struct entry *e, const struct event *event)
{
    const struct event *reason = event->operation.reason;

    if (is_departing_task(event->operation.task)) {
        g_hash_table_replace(e->departures, (gpointer)event, (gpointer)reason);
    }
    if (reason != NULL) {
        g_ptr_array_add(e->reasons, (gpointer)reason);
    }
}

bool is_apart_from_faults(const struct event *operation)
{
    static const char *const causes[] = {"rule", "ticket", "health", NULL};

    if (operation->operation.reason == NULL) {
        return false;
    }
    const struct reason_event *reason = &operation->operation.reason->reason;
    bool follows_change = reason->version != NULL && same_text(reason->cause, "capacity");

    return reason->planned || follows_change || g_strv_contains(causes, text_or(reason->cause, ""));
}

bool outage_was_to_last(const struct outage *outage)
{
    const struct event *down = last_spell(outage)->down;
    const struct event *reason =
        down->kind == EVENT_DONE || down->kind == EVENT_FAILED ? down->operation.reason : NULL;

    return reason != NULL && reason->reason.planned && same_text(reason->reason.plan, "stop");
}

/* ---- the change that came before ---- */

unsigned list_changes_before(const incident_list_t *list, unsigned index)
{
    unsigned low = 0, high = list->changes->len;

    while (low < high) {
        unsigned middle = low + (high - low) / 2;

        if (((const struct event *)list->changes->pdata[middle])->index < index) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* Whether the change has edited that primitive, apart from what only pauses its management. */
static bool edits(const struct event *change, const char *resource)
{
    g_autofree char *id = g_regex_escape_string(resource, (int)strcspn(resource, ":"));
    g_autofree char *pattern =
        g_strdup_printf("^\\w+ (?!(maintenance|is-managed|target-role) )\\S+ of primitive %s[: ]", id);

    for (unsigned i = 0; i < change->change.parts->len; i++) {
        if (g_regex_match_simple(pattern, part_text(&change->change, i), 0, 0)) {
            return true;
        }
    }
    return false;
}

static bool ends_maintenance(const struct event *change)
{
    return change->change.parts->len > 0 &&
           g_regex_match_simple("^\\w+ (maintenance|is-managed)", part_text(&change->change, 0), 0, 0);
}

/* A new definition restarts an unmanaged resource only when it is managed again, so the change that the
 * scheduler names is not the cause. end: of the changes that may be. */
static void prefer_deferred_edit(const incident_list_t *list, const struct event *reason, unsigned end,
                                 GPtrArray *changes)
{
    if (!same_text(reason->reason.cause, "definition") || changes->len != 1 ||
        !ends_maintenance(changes->pdata[0])) {
        return;
    }
    for (unsigned i = end; i > 0 && i + CHANGES_SEARCHED > end; i--) {
        struct event *change = list->changes->pdata[i - 1];

        if (version_compare(text_or(change->change.version, ""), reason->reason.version) <= 0 &&
            edits(change, reason->resource)) {
            changes->pdata[0] = change;
            return;
        }
    }
}

GPtrArray *list_changes_of(const incident_list_t *list, const struct event *reason)
{
    const char *after = text_or(reason->reason.after, ""), *until = reason->reason.version;
    GPtrArray *changes = g_ptr_array_new();
    unsigned end = list_changes_before(list, reason->index);

    for (unsigned i = end; i > 0 && i + CHANGES_SEARCHED > end; i--) {
        struct event *change = list->changes->pdata[i - 1];
        const char *version = change->change.version;

        if (same_text(after, until) && same_text(version, until)) {
            g_ptr_array_add(changes, change); /* it has not raised the epoch */
            break;
        }
        if (version == NULL || version_compare(version, after) <= 0 || change->at < list->begin) {
            break;
        }
        if (version_compare(version, until) <= 0) {
            g_ptr_array_add(changes, change);
        }
    }
    prefer_deferred_edit(list, reason, end, changes);
    return changes;
}

/* ---- the lines ---- */

static void line_free(gpointer data)
{
    struct reason_line *line = data;

    g_hash_table_unref(line->resources);
    g_hash_table_unref(line->nodes);
    g_free(line);
}

/* A reason has the time at which its operation ended. */
static long long begin_of(const struct entry *e, const struct event *event)
{
    gpointer departure, reason;
    bool has_operation =
        g_hash_table_lookup_extended(e->departures, event, &departure, &reason) && reason == event;

    return has_operation ? ((const struct event *)departure)->at : event->at;
}

/* Adds the resource and the event's node to the line, or to a new one if that is NULL. */
static struct reason_line *add_to_line(struct summary *s, struct reason_line *line, enum reason_source source,
                                       const struct event *event, const char *resource)
{
    if (line == NULL) {
        line = g_new0(struct reason_line, 1);
        line->source = source;
        line->event = event;
        line->resources = g_hash_table_new(g_str_hash, g_str_equal);
        line->nodes = g_hash_table_new(g_str_hash, g_str_equal);
        g_ptr_array_add(s->reasons, line);
    }
    line->at = earliest(line->at, source == FROM_LOSS ? event->at : begin_of(s->entry, event));
    g_hash_table_add(line->resources, (gpointer)resource);
    g_hash_table_add(line->nodes, (gpointer)event->node);
    return line;
}

/* In the answer for a bundle, a replica that has gone down stands for what ran in it. */
static bool is_told(const struct summary *s, GHashTable *resources, const struct event *event)
{
    return is_among(resources, event->resource) && !summary_has_replica(s, resources, event->node);
}

/* No stop is executed on a lost node, so no reason of the scheduler is recorded. */
static void add_losses(struct summary *s, GHashTable *resources)
{
    g_autoptr(GHashTable) lines = g_hash_table_new(NULL, NULL);

    for (unsigned i = 0; i < s->entry->losses->len; i++) {
        const struct loss *loss = s->entry->losses->pdata[i];

        for (unsigned k = 0; k < loss->services->len; k++) {
            const char *id = loss->services->pdata[k];
            const struct outage *outage = outage_find(s->entry->outages, id, false);
            bool ran_on = outage != NULL && outage->times == 1 && last_spell(outage)->resumed;

            if (is_told(s, resources, &(struct event){.node = loss->event->node, .resource = id}) &&
                !ran_on) {
                struct reason_line *line = g_hash_table_lookup(lines, loss->trouble);

                line = add_to_line(s, line, FROM_LOSS, loss->event, id);
                line->loss = loss;
                line->at = earliest(loss->since, loss->trouble->at);
                g_hash_table_insert(lines, loss->trouble, line);
            }
        }
    }
}

static guint reason_hash(gconstpointer reason)
{
    return g_str_hash(((const struct reason_event *)reason)->text);
}

static gboolean is_same_reason(gconstpointer a, gconstpointer b)
{
    const struct reason_event *x = a, *y = b;

    return same_text(x->plan, y->plan) && same_text(x->version, y->version) && same_text(x->text, y->text);
}

/* A member of a group that goes only because an earlier member does has that one's reason. */
static const struct event *shared_reason(const struct entry *e, GHashTable *resources,
                                         const struct event *own)
{
    const char *member = own->reason.follows;

    if (member == NULL || !is_among(resources, member)) {
        return own;
    }
    const struct event *other =
        g_hash_table_lookup(e->departures, &(struct event){.node = own->node, .resource = member});
    bool go_together = other != NULL && same_text(own->reason.cause, other->reason.cause) &&
                       same_text(own->reason.version, other->reason.version) &&
                       same_text(own->reason.plan, other->reason.plan);

    return go_together ? other : own;
}

static void add_recorded(struct summary *s, GHashTable *resources)
{
    g_autoptr(GHashTable) lines = g_hash_table_new(reason_hash, is_same_reason);

    for (unsigned i = 0; i < s->entry->reasons->len; i++) {
        struct event *event = s->entry->reasons->pdata[i];

        if (is_told(s, resources, event)) {
            const struct event *shared = shared_reason(s->entry, resources, event);
            struct reason_line *line = g_hash_table_lookup(lines, &shared->reason);

            if (line == NULL) {
                line = add_to_line(s, NULL, FROM_SCHEDULER, shared, shared->resource);
                g_hash_table_insert(lines, (gpointer)&shared->reason, line);
            }
            add_to_line(s, line, FROM_SCHEDULER, event, event->resource);
        }
    }
}

/* A resource with a trouble of its own in the entry needs no such line. */
static void add_unknown(struct summary *s, GHashTable *resources, enum reason_source source)
{
    g_autoptr(GHashTable) troubled = g_hash_table_new(g_str_hash, g_str_equal);
    struct reason_line *line = NULL;
    GHashTableIter iter;
    gpointer key, reason;

    for (unsigned i = 0; i < s->entry->troubles->len; i++) {
        const struct trouble *t = s->entry->troubles->pdata[i];

        if (t->resource != NULL && t->kind != TROUBLE_DOWN && t->kind != TROUBLE_UP) {
            g_hash_table_add(troubled, (gpointer)t->resource);
        }
    }
    for (g_hash_table_iter_init(&iter, s->entry->departures); g_hash_table_iter_next(&iter, &key, &reason);) {
        const struct event *event = key;
        bool is_explained = reason != NULL || g_hash_table_contains(troubled, event->resource);

        if (!is_explained && event->operation.by_upstream == (source == UNKNOWN_UPSTREAM) &&
            is_told(s, resources, event)) {
            line = add_to_line(s, line, source, event, event->resource);
        }
    }
}

void summary_add_reasons(struct summary *s, GHashTable *resources)
{
    s->reasons = g_ptr_array_new_with_free_func(line_free);
    if (resources != NULL) { /* the whole entry shows each loss and its services */
        add_losses(s, resources);
    }
    add_recorded(s, resources);
    unsigned known = s->reasons->len;

    add_unknown(s, resources, UNKNOWN_UPSTREAM);
    add_unknown(s, resources, UNKNOWN_UNRECORDED);
    s->planned = !s->entry->incident && !s->entry->disturbed && known > 0;
    for (unsigned i = 0; i < s->reasons->len; i++) {
        const struct reason_line *line = s->reasons->pdata[i];

        s->planned = s->planned && line->source == FROM_SCHEDULER && line->event->reason.planned;
    }
    if (known > MAX_LINES) {
        s->more_reasons = known - MAX_LINES;
        g_ptr_array_remove_range(s->reasons, MAX_LINES, s->more_reasons);
    }
}
