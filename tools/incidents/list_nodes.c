/* The lines of an entry about nodes: their loss, fencing and return. They belong together until the node has
 * joined again, and no fencing is under way. Pure. */
#include "config.h"
#include "tools/incidents/list_parts.h"

#include "lib/common/text.h"

void loss_free(gpointer loss)
{
    g_ptr_array_unref(((struct loss *)loss)->services);
    g_free(loss);
}

struct entry *node_incident(const struct node_state *n, const struct event *event)
{
    bool is_of_same_release = n->incident != nullptr && n->incident->is_plain == event->is_plain;

    return is_of_same_release && (n->incident_lasts || entry_is_recent(n->incident, event)) ? n->incident
                                                                                            : nullptr;
}

static struct entry *take_for_node(incident_list_t *list, struct node_state *n, struct entry *e,
                                   const struct event *event)
{
    e = entry_take(list, e, event, true);
    n->fenced = e == n->incident ? n->fenced : nullptr;
    return n->incident = e;
}

/* The nodes whose records had ended before the first of them came back have gone down together. */
struct entry *list_take_unseen(incident_list_t *list, struct node_state *n, const struct event *event)
{
    struct entry *e = node_incident(n, event);

    if (event->resource != nullptr) { /* a probe has found that */
        return e != nullptr ? e : entry_take(list, nullptr, event, false);
    }
    if (e == nullptr && list->blackout != nullptr && n->last != nullptr &&
        n->last->index < list->blackout->index) {
        e = list->blackout;
    }
    if (e == nullptr) {
        e = list->blackout = entry_take(list, nullptr, event, true);
    }
    n->incident_lasts = true;
    return n->incident = e;
}

/* Of several requests, the first one counts. */
static void keep_circumstances(struct trouble *t, const struct event *event)
{
    t->shutdown = earliest(t->shutdown, event->shutdown);
    t->remote = t->remote || event->remote;
    if (event->kind == EVENT_LOST) { /* its services may have been down since then */
        t->asked = earliest(t->asked, event->loss.asked);
    } else if (event->kind == EVENT_FENCING) {
        t->asked = earliest(t->asked, event->fencing.asked);
        t->by_client = t->by_client || event->fencing.client != nullptr;
        trouble_add_request(t, event);
    }
}

/* ---- losses ---- */

static struct entry *entry_of_loss(incident_list_t *list, struct node_state *n, const struct event *event)
{
    const struct service_state *connection = list_service(list, event->node);
    const struct event *before = list->loss;
    struct entry *e = node_incident(n, event);

    if (e == nullptr && event->remote && connection->open[STARTED] != nullptr &&
        connection->open[STARTED]->entry->incident) {
        e = connection->open[STARTED]->entry;
    }
    /* one change of the ring has taken both */
    if (e == nullptr && before != nullptr && before->members != nullptr &&
        same_text(before->members, event->members) && list_node(list, before->node)->is_absent &&
        before->at == event->at) {
        e = list_node(list, before->node)->incident;
    }
    if (e == nullptr && !event->quorum) {
        e = node_incident(list_node(list, event->witness), event);
    }
    return take_for_node(list, n, e, event);
}

/* When the node may have gone, if that was well before the cluster noticed it; or 0. */
static long long gone_since(incident_list_t *list, const struct event *event)
{
    const struct outage *connection =
        event->remote ? list_service(list, event->node)->open[STARTED] : nullptr;
    long long since = connection != nullptr ? earliest(event->loss.asked, last_spell(connection)->begin)
                                            : event->loss.asked;

    return is_slow_fencing(since, event->at) ? since : 0;
}

static void add_loss(incident_list_t *list, struct node_state *n, const struct event *event)
{
    const struct loss_event *how = &event->loss;

    if (n->loss != nullptr && !event->is_plain) { /* another partition has seen it too */
        return;
    }
    struct entry *e = entry_of_loss(list, n, event);
    struct loss *loss = g_new(struct loss, 1);
    enum trouble_kind kind = !how->offline   ? TROUBLE_LOST
                             : how->returned ? TROUBLE_RETURNED
                                             : TROUBLE_OFFLINE;

    *loss = (struct loss){event,
                          gone_since(list, event),
                          n->is_down && n->fenced != nullptr ? n->fenced->event : nullptr,
                          entry_add_event(e, kind, event),
                          n->earlier_boot,
                          g_ptr_array_new()};
    loss->trouble->incomplete =
        kind == TROUBLE_LOST &&
        (loss->trouble->incomplete || how->given_up || n->awaits_fencing || event->kind == EVENT_RECOVERY ||
         (event->is_plain && (how->written_off || how->asked > 0)));
    keep_circumstances(loss->trouble, event);
    g_ptr_array_add(e->losses, loss);
    if (how->locks) {
        entry_add_event(e, TROUBLE_LOCKS, event);
    }
    n->loss = loss;
    n->gone = event;
    n->is_absent = n->incident_lasts = true;
    n->is_down = n->is_down || how->written_off;
    list->loss = event;
    list_add_facts_of(list, e, event);
    if (!event->is_plain && event->kind == EVENT_LOST) {
        list_apply_loss(list, n);
    }
}

static void end_absence(incident_list_t *list, struct node_state *n)
{
    n->is_absent = n->is_down = n->awaits_fencing = false;
    n->loss = nullptr;
    list_apply_return(list, n);
}

static void add_membership(incident_list_t *list, struct node_state *n, const struct event *event)
{
    bool has_joined = event->kind == EVENT_JOINED;
    /* a ring with the node may have ended its absence just before */
    bool awaits_fencing = has_joined && event->loss.being_fenced && node_incident(n, event) != nullptr;
    bool is_recovery =
        awaits_fencing || (has_joined && n->incident_lasts && entry_is_recent(n->incident, event));

    entry_add_event(is_recovery ? n->incident : entry_take(list, nullptr, event, false),
                    has_joined ? TROUBLE_JOINED : TROUBLE_LEFT, event);
    n->incident_lasts = awaits_fencing;
    if (has_joined) {
        n->joined = event;
        list_forget_requests(list, n->name);
        end_absence(list, n);
    } else {
        n->is_absent = true;
        n->gone = event;
        list_apply_leaving(list, n, event);
    }
}

/* A node without a recorder is watched by a recorder in its ring. If that one has gone and nobody has missed
 * it, then that ring had no other. */
static void see_unwatched(incident_list_t *list, struct node_state *n, const struct event *ring)
{
    const struct node_state *watcher = list_node(list, n->told->witness);
    bool has_restarted = watcher->begin != nullptr && watcher->begin->index > n->told->index;

    if (!n->is_absent && !watcher->is_absent && (has_restarted || !has_word(ring->members, watcher->name))) {
        long long since = has_restarted ? MAX(watcher->begin->begin.since, n->told->at) : watcher->last->at;

        list_add_gap(list, &(struct event){EVENT_GAP, n->name, .at = since,
                                           .gap = {.end = ring->at, .scope = GAP_OF_NODE}});
        list_apply_gap(list, n->name);
    }
    n->told = ring;
}

/* The partition that has lost the node will not write its return, unless it is the one that finds it. */
static bool overturns(incident_list_t *list, const struct event *ring, const struct event *loss)
{
    return !same_text(loss->witness, ring->witness) &&
           (has_word(ring->members, loss->witness) || !loss->quorum ||
            list_node(list, loss->witness)->is_down);
}

/* A ring with quorum has these nodes. It may lack one whose loss nobody has seen, as after a power cut. */
static void see_members(incident_list_t *list, const struct event *event)
{
    g_autoptr(GList) names = g_list_sort(g_hash_table_get_keys(list->nodes), (GCompareFunc)strcmp);

    for (const GList *i = names; i != nullptr; i = i->next) {
        struct node_state *n = list_node(list, i->data);

        if (n->told != nullptr && has_word(event->members, n->name)) {
            see_unwatched(list, n, event);
        }
    }
    for (const GList *i = names; event->quorum && i != nullptr; i = i->next) {
        struct node_state *n = list_node(list, i->data);
        bool is_member = has_word(event->members, n->name);

        if (is_member && n->loss != nullptr && !n->is_down && overturns(list, event, n->loss->event)) {
            n->incident_lasts = false;
            end_absence(list, n);
        } else if (!is_member && n->is_in_ring) {
            n->is_absent = true;
            list_apply_unseen_end(list, n, event, n->last != nullptr ? n->last->at : event->at);
        } else if (is_member && n->loss == nullptr && !n->is_in_ring) {
            end_absence(list, n);
        }
        n->is_in_ring = is_member;
    }
}

static bool was_seen_to_go(const struct node_state *n)
{
    return n->gone != nullptr && (n->last == nullptr || n->gone->index > n->last->index);
}

/* A boot takes the events that were not on the node's disk. A peer that saw the node go has them. But if the
 * node's record had ended well before that, its disk has failed, and the peer's may have too. */
static void note_tail(incident_list_t *list, const struct node_state *n, const struct event *begin)
{
    long long since = MAX(begin->begin.since, n->begin->at);

    if (!was_seen_to_go(n)) {
        long long last = n->last != nullptr ? MAX(since, n->last->at) : since;

        g_array_append_val(list->tails, ((struct tail){since, last + UNMARKED_S}));
    } else if (n->gone->at - since > longest_silence(n->gone)) {
        g_array_append_val(list->tails, ((struct tail){since, n->gone->at}));
    }
}

static void see_begin(incident_list_t *list, struct node_state *n, const struct event *event)
{
    bool has_booted = n->begin != nullptr && !same_text(n->begin->begin.boot, event->begin.boot);

    if (event->begin.gap != nullptr) {
        list_apply_gap(list, event->begin.gap->scope == GAP_OF_NODE ? n->name : nullptr);
    }
    if (has_booted) {
        note_tail(list, n, event);
        n->earlier_boot = event->at;
        list_apply_unseen_end(list, n, event, event->begin.since);
        list_forget_facts(n, event->begin.boot);
        n->is_down = n->is_absent;
    }
    n->begin = event;
    if (event->begin.gap != nullptr && !event->begin.late) { /* nobody will write its return */
        n->is_in_ring = true;
        end_absence(list, n);
    }
    /* after a power cut of all nodes, nobody has missed it, and so nobody writes that it has joined */
    n->incident_lasts = n->incident_lasts && (!has_booted || n->is_absent || n->awaits_fencing);
}

/* ---- fencing ---- */

/* The fencer carries out the requests of several clients, such as DLM and the controller, or of two DCs, as
 * one. Its history has an entry for each. */
static bool is_merged(const struct event *event, const struct event *earlier)
{
    const struct fencing_event *a = &event->fencing, *b = &earlier->fencing;
    bool same_deed = same_text(a->action, b->action) && a->failed == b->failed && same_text(a->by, b->by);
    bool was_under_way =
        a->asked > 0 ? a->asked < earlier->at || event->at == earlier->at : event->at == earlier->at;

    return same_deed && was_under_way && (!a->failed || !same_text(a->client, b->client));
}

/* The controller may ask because of a failure on the node, or of its connection. */
static struct entry *entry_of_fencing(incident_list_t *list, struct node_state *n, const struct event *event)
{
    const struct fencing_event *f = &event->fencing;
    bool is_merged_request = n->fenced != nullptr && is_merged(event, n->fenced->event);
    struct entry *e = is_merged_request ? n->incident : node_incident(n, event);

    if (e == nullptr && f->client == nullptr && !f->late) {
        e = list_failure_on(list, n);
    }
    e = take_for_node(list, n, e, event);
    if (!is_merged_request || n->fenced == nullptr) {
        n->fenced = entry_add_event(e, TROUBLE_FENCING, event);
    }
    return e;
}

static void add_fencing(incident_list_t *list, struct node_state *n, const struct event *event)
{
    const struct fencing_event *f = &event->fencing;

    if (f->unfencing) {
        keep_circumstances(entry_add_event(entry_take(list, node_incident(n, event), event, f->failed),
                                           TROUBLE_FENCING, event),
                           event);
        return;
    }
    struct entry *e = entry_of_fencing(list, n, event);

    keep_circumstances(n->fenced, event);
    g_ptr_array_add(e->fencings, (gpointer)event);
    e->at = earliest(e->at, f->asked);
    if (f->late) {
        return;
    }
    n->incident_lasts = true;
    list_add_facts_of(list, e, event);
    if (f->failed) {
        return;
    }
    n->is_down = true;
    if (n->loss != nullptr && !was_seen_to_go(n)) { /* without a fencing of its own, it has started nothing */
        n->gone = event;
    }
    if (n->loss != nullptr) {
        n->loss->fencing = n->loss->fencing != nullptr ? n->loss->fencing : event;
        /* the witness of the loss may not have heard of the request */
        n->loss->trouble->incomplete |=
            n->loss->trouble->kind == TROUBLE_LOST && f->asked > 0 && f->asked < n->loss->event->at;
    }
    /* else its loss follows, with what it ran */
    if (n->is_absent && !event->is_plain) {
        list_apply_unseen_end(list, n, event, n->loss != nullptr ? n->loss->event->at : f->asked);
    }
}

void list_add_node_event(incident_list_t *list, const struct event *event)
{
    struct node_state *n = list_node(list, text_or(event->node, event->witness));

    switch (event->kind) {
    case EVENT_BEGIN: see_begin(list, n, event); break;
    case EVENT_LOST: add_loss(list, n, event); break;
    case EVENT_RECOVERY:
        if (!event->loss.watched) {
            add_loss(list, n, event);
        }
        break;
    case EVENT_LEFT:
    case EVENT_JOINED: add_membership(list, n, event); break;
    case EVENT_FENCING: add_fencing(list, n, event); break;
    case EVENT_MEMBERS: see_members(list, event); break;
    default: {
        struct entry *e = node_incident(n, event);
        bool follows_loss =
            list->loss != nullptr && same_text(list->loss->witness, n->name) && !list->loss->quorum;

        e = e == nullptr && follows_loss ? node_incident(list_node(list, list->loss->node), event) : e;
        entry_add_event(take_for_node(list, n, e, event), TROUBLE_NO_QUORUM, event);
    }
    }
}
