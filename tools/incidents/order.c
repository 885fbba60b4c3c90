/* Brings the events of all witnesses into one order, and joins them by their keys (doc/design/history.md,
 * rules 3 and 5). The result does not depend on the order in which the files have arrived. Pure. */
#include "config.h"
#include "tools/incidents/event.h"

#include "lib/common/text.h"

static struct event *event_at(const GPtrArray *events, unsigned i)
{
    return events->pdata[i];
}

/* ---- the order ---- */

static int by_tick(gconstpointer a, gconstpointer b)
{
    const struct event *x = *(struct event *const *)a, *y = *(struct event *const *)b;

    if (x->tick != y->tick) {
        return x->tick < y->tick ? -1 : 1;
    }
    return x->is_plain || y->is_plain ? y->is_plain - x->is_plain : strcmp(x->witness, y->witness);
}

static bool is_of_earlier_patch(const struct event *a, const struct event *b)
{
    return a != nullptr && a->cib.dc != 0 && a->cib.dc == b->cib.dc &&
           (a->cib.epoch != b->cib.epoch ? a->cib.epoch < b->cib.epoch : a->cib.updates < b->cib.updates);
}

static bool keeps_its_place(const struct event *event)
{
    return event->is_plain || event->kind == EVENT_FACT;
}

/* A busy recorder takes its tick late. So the next event of another witness comes first if it is of an
 * earlier patch. No event passes one of its own witness, such as the break before versions that begin
 * again. */
static void follow_versions(GPtrArray *events)
{
    g_autoptr(GHashTable) by_witness = g_hash_table_new(g_str_hash, g_str_equal);
    g_autoptr(GPtrArray) queues = g_ptr_array_new_with_free_func((GDestroyNotify)g_queue_free);
    g_autofree struct event **sorted = g_memdup2(events->pdata, events->len * sizeof(gpointer));

    for (unsigned i = 0; i < events->len; i++) {
        sorted[i]->index = G_MAXUINT;
        if (!keeps_its_place(sorted[i]) && !g_hash_table_contains(by_witness, sorted[i]->witness)) {
            g_ptr_array_add(queues, g_queue_new());
            g_hash_table_insert(by_witness, (gpointer)sorted[i]->witness, queues->pdata[queues->len - 1]);
        }
        if (!keeps_its_place(sorted[i])) {
            g_queue_push_tail(g_hash_table_lookup(by_witness, sorted[i]->witness), sorted[i]);
        }
    }
    for (unsigned i = 0, placed = 0; i < events->len; i++) {
        while (sorted[i]->index == G_MAXUINT) {
            struct event *next = sorted[i];

            for (unsigned k = 0; k < queues->len; k++) {
                struct event *head = g_queue_peek_head(queues->pdata[k]);

                next = is_of_earlier_patch(head, next) ? head : next;
            }
            if (!keeps_its_place(next)) {
                g_queue_pop_head(g_hash_table_lookup(by_witness, next->witness));
            }
            next->index = placed;
            events->pdata[placed++] = next;
        }
    }
}

/* An old file has the order of its writing, and names its node only in the facts. */
static void complete_plain(GPtrArray *events)
{
    const char *node = "this node";
    long long latest = 0;

    for (unsigned i = 0; i < events->len; i++) {
        const struct event *event = event_at(events, i);

        node = event->is_plain && event->kind == EVENT_FACT ? text_or(event->fact.node, node) : node;
    }
    for (unsigned i = 0; i < events->len; i++) {
        struct event *event = event_at(events, i);

        if (event->is_plain && event->kind == EVENT_FACT) {
            event->fact.node = node;
        } else if (event->is_plain && event->kind != EVENT_CHANGE && event->kind != EVENT_GAP) {
            event->tick = latest = MAX(latest, event->tick + 1);
        }
        event->witness = event->is_plain ? node : event->witness;
    }
}

/* ---- keys ---- */

static guint place_hash(gconstpointer event)
{
    const struct event *e = event;

    return 31 * g_str_hash(text_or(e->node, "")) + g_str_hash(text_or(e->resource, "")) +
           g_str_hash(text_or(e->transition, ""));
}

static gboolean is_same_action(gconstpointer a, gconstpointer b)
{
    const struct event *x = a, *y = b;

    return same_text(x->node, y->node) && same_text(x->resource, y->resource) &&
           same_text(x->transition, y->transition);
}

/* Each fencer has its own time for the end. Upstream's has none for the request. */
static long long time_key(const struct event *e)
{
    if (e->kind == EVENT_CHANGE) {
        return g_str_hash(text_or(e->change.version, ""));
    }
    return e->kind == EVENT_FENCING && e->fencing.asked > 0 ? e->fencing.asked : e->at;
}

static guint report_hash(gconstpointer event)
{
    return place_hash(event) + (guint)time_key(event);
}

static gboolean is_same_report(gconstpointer a, gconstpointer b)
{
    const struct event *x = a, *y = b;

    if (x->kind != y->kind || time_key(x) != time_key(y) || !is_same_action(x, y)) {
        return false;
    }
    switch (x->kind) {
    case EVENT_FENCING:
        return same_text(x->fencing.action, y->fencing.action) &&
               same_text(x->fencing.client, y->fencing.client) && x->fencing.failed == y->fencing.failed;
    case EVENT_CHANGE:
        if (x->is_plain != y->is_plain) { /* during an upgrade, a node has both */
            return same_text(x->change.version, y->change.version) && x->change.parts->len > 0 &&
                   y->change.parts->len > 0 && same_text(part_text(&x->change, 0), part_text(&y->change, 0));
        }
        return x->cib.dc != 0 && x->cib.dc == y->cib.dc && x->cib.updates == y->cib.updates &&
               same_text(x->change.version, y->change.version) && !same_text(x->witness, y->witness);
    case EVENT_DONE:
    case EVENT_FAILED:
        return x->operation.call == y->operation.call && same_text(x->operation.task, y->operation.task);
    default: return x->kind == EVENT_ON_FAIL || x->kind == EVENT_RECOVERY;
    }
}

static bool is_second_hand(const struct event *event)
{
    return event->told || event->is_plain || (event->kind == EVENT_FENCING && event->fencing.late);
}

/* While the recorders of a group change, two may write the same event. */
static void void_repetitions(const GPtrArray *events)
{
    g_autoptr(GHashTable) known = g_hash_table_new(report_hash, is_same_report);

    for (unsigned i = 0; i < events->len; i++) {
        struct event *event = event_at(events, i);

        if (!is_same_report(event, event) && event->kind != EVENT_CHANGE) {
            continue;
        }
        struct event *first = g_hash_table_lookup(known, event);

        if (first != nullptr && (is_second_hand(event) || !is_second_hand(first))) {
            event->is_void = true;
            continue;
        }
        if (first != nullptr) {
            first->is_void = true;
        }
        g_hash_table_add(known, event);
    }
}

/* A plain reason has no transition, and follows its operation. */
static void join_reasons(const GPtrArray *events)
{
    g_autoptr(GHashTable) reasons = g_hash_table_new(place_hash, is_same_action);

    for (int plain = 0; plain <= 1; plain++) {
        for (unsigned i = events->len; i > 0; i--) {
            struct event *event = event_at(events, i - 1);
            bool is_operation = event->kind == EVENT_DONE || event->kind == EVENT_FAILED;

            if (event->kind == EVENT_REASON && event->is_plain == plain &&
                !same_text(event->reason.plan, "keep-off")) {
                g_hash_table_add(reasons, event);
            } else if (plain && is_operation && is_departing_task(event->operation.task)) {
                event->operation.reason = g_hash_table_lookup(reasons, event);
                if (event->is_plain) {
                    g_hash_table_remove(reasons, event);
                }
            }
        }
    }
}

/* ---- the views of partitions ---- */

static bool is_fenced(const struct event *event)
{
    return event->kind == EVENT_FENCING && !event->fencing.failed && !event->fencing.unfencing &&
           !event->fencing.late;
}

/* verdict: the loss or fencing of the witness of that loss. */
static bool overrules(const struct event *verdict, const struct event *loss)
{
    bool had_the_node = loss->remote ? !has_word(loss->members, verdict->witness) /* it was apart */
                                     : has_word(verdict->members, loss->node);

    return had_the_node && !loss->loss.is_certain &&
           (is_fenced(verdict) || (verdict->quorum && !loss->quorum));
}

/* Whether that loss or fencing is over, since its node and its witness are in one ring again. */
static bool is_ended_by(const struct event *view, const struct event *event)
{
    if (event->kind == EVENT_MEMBERS) {
        return !is_fenced(view) && has_word(event->members, view->node) &&
               has_word(event->members, view->witness);
    }
    bool is_return = event->kind == EVENT_JOINED || event->kind == EVENT_BEGIN;

    return (is_return || is_fenced(event)) && same_text(event->node, view->node);
}

/* A node that has been fenced is down, whichever partition says so. */
static bool follows_fencing(const GPtrArray *views, const struct event *loss)
{
    for (unsigned i = 0; i < views->len; i++) {
        if (is_fenced(event_at(views, i)) && same_text(event_at(views, i)->node, loss->node)) {
            return true;
        }
    }
    return false;
}

static void void_wrong_views(const GPtrArray *events)
{
    constexpr unsigned MAX_VIEWS = 2048;
    g_autoptr(GPtrArray) views = g_ptr_array_new();

    for (unsigned i = 0; i < events->len; i++) {
        struct event *event = event_at(events, i);
        bool is_view = event->kind == EVENT_LOST || is_fenced(event);
        bool may_end =
            event->kind == EVENT_MEMBERS || event->kind == EVENT_JOINED || event->kind == EVENT_BEGIN;

        if (event->is_plain || event->is_void || !(is_view || may_end)) {
            continue;
        }
        if (event->kind == EVENT_LOST) {
            event->loss.is_certain = follows_fencing(views, event);
        }
        for (unsigned k = views->len; k > 0; k--) {
            struct event *view = views->pdata[k - 1];

            if (is_view && view->kind == EVENT_LOST && same_text(event->node, view->witness)) {
                view->is_void = view->is_void || overrules(event, view);
            }
            if (event->kind == EVENT_LOST && same_text(view->node, event->witness)) {
                event->is_void = event->is_void || overrules(view, event);
            }
            if (is_ended_by(view, event) || views->len == MAX_VIEWS) {
                g_ptr_array_remove_index(views, k - 1);
            }
        }
        if (is_view) {
            g_ptr_array_add(views, event);
        }
    }
}

/* With two_node, the loser of a split has quorum too. That counts no more than its loss of the winner. */
static void void_wrong_rings(const GPtrArray *events)
{
    g_autoptr(GHashTable) wrong = g_hash_table_new(g_str_hash, g_str_equal); /* the loss, by its witness */

    for (unsigned i = 0; i < events->len; i++) {
        struct event *event = event_at(events, i);
        bool is_ring = event->kind == EVENT_MEMBERS && !event->is_plain;
        const struct event *loss = is_ring ? g_hash_table_lookup(wrong, event->witness) : nullptr;

        if (event->kind == EVENT_LOST && event->is_void && !event->remote) {
            g_hash_table_insert(wrong, (gpointer)event->witness, event);
        } else if (loss != nullptr && !has_word(event->members, loss->node)) {
            event->quorum = false;
        } else if (loss != nullptr || event->kind == EVENT_BEGIN) {
            g_hash_table_remove(wrong, event->witness);
        }
    }
}

/* ---- gaps ---- */

/* Of one witness, from its EVENT_BEGIN on. The times are seconds of ticks. */
struct run {
    struct event *begin; /* or NULL */
    long long last;      /* its latest event */
    long long end;       /* G_MAXINT64: nothing says that it has ended */
};

static void add_gap(GPtrArray *events, struct event *begin, long long at, enum gap_scope scope)
{
    struct event *gap = g_new(struct event, 1);

    *gap =
        (struct event){EVENT_GAP,           begin->node,           .at = at,
                       .tick = begin->tick, .index = begin->index, .gap = {.end = begin->at, .scope = scope}};
    g_ptr_array_add(events, gap);
    begin->begin.gap = &gap->gap;
}

static GPtrArray *runs_of(const GPtrArray *events)
{
    g_autoptr(GHashTable) latest = g_hash_table_new(g_str_hash, g_str_equal);
    GPtrArray *runs = g_ptr_array_new_with_free_func(g_free);

    for (unsigned i = 0; i < events->len; i++) {
        struct event *event = event_at(events, i);
        struct run *own = event->is_plain ? nullptr : g_hash_table_lookup(latest, event->witness);
        struct run *absent = event->node != nullptr ? g_hash_table_lookup(latest, event->node) : nullptr;

        if (event->kind == EVENT_BEGIN && !event->is_plain) {
            if (own != nullptr) {
                own->end =
                    CLAMP(event->begin.since + event->ahead, own->last, MAX(own->last, event->tick / 1000));
            }
            own = g_memdup2(&(struct run){event, event->tick / 1000, G_MAXINT64}, sizeof(*own));
            g_ptr_array_add(runs, own);
            g_hash_table_insert(latest, (gpointer)event->witness, own);
        } else if (!keeps_its_place(event)) {
            if (own == nullptr) { /* its beginning has been deleted */
                g_ptr_array_add(runs, own = g_new0(struct run, 1));
                g_hash_table_insert(latest, (gpointer)event->witness, own);
            }
            *own = (struct run){own->begin, event->tick / 1000, G_MAXINT64};
        }
        if (absent != nullptr && absent != own && (event->kind == EVENT_LOST || event->kind == EVENT_LEFT) &&
            !event->is_void) {
            absent->end = MAX(absent->last, event->tick / 1000);
        } else if (absent != nullptr && absent != own && is_fenced(event) && absent->end == G_MAXINT64) {
            absent->end = absent->last;
        }
    }
    return runs;
}

/* While any recorder runs, it writes the results of the nodes that have none. */
static void find_gaps(GPtrArray *events)
{
    g_autoptr(GPtrArray) runs = runs_of(events);
    long long covered = 0;

    for (unsigned i = 0; i < runs->len; i++) {
        const struct run *run = runs->pdata[i];

        covered = run->begin == nullptr ? MAX(covered, run->end) : covered;
    }
    for (unsigned i = 0; i < runs->len; i++) {
        const struct run *run = runs->pdata[i];
        struct event *begin = run->begin;

        if (begin == nullptr) {
            continue;
        }
        if (covered < begin->tick / 1000) {
            add_gap(events, begin, covered > 0 ? covered - begin->ahead : begin->begin.since, GAP_OF_ALL);
        } else if (begin->begin.late && begin->begin.since > 0) {
            add_gap(events, begin, begin->begin.since, GAP_OF_NODE);
        }
        covered = MAX(covered, run->end);
    }
}

void events_order(GPtrArray *events)
{
    complete_plain(events);
    g_ptr_array_sort(events, by_tick);
    follow_versions(events);
    void_repetitions(events);
    join_reasons(events);
    void_wrong_views(events);
    void_wrong_rings(events);
    find_gaps(events);
}
