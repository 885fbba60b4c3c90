/* Tells a lost node from one that its fencing took away. Pure.
 *
 * The problem: the CIB shows both in the same way, and the fencer's history may arrive before or after it.
 *
 * The rule: when all events have been read, a node counts as lost unless a fencing had been requested
 * while it was still a member, and had succeeded or was still under way. Times are whole seconds, so
 * one second proves no order. */
#include "config.h"
#include "tools/incidents/list_parts.h"

#include "lib/common/text.h"

#define UNHEARD_S 15 /* after a gap, in which a fencing from before may take a node out of the ring */

static long long begin_of(const struct event *fencing)
{
    return earliest(fencing->fencing.asked, fencing->at);
}

/* Within one second, that needs a further sign: the controller and DLM can answer a loss so fast. */
static bool had_ended(const struct event *fencing, const struct loss *loss)
{
    bool is_no_answer =
        fencing->fencing.client != NULL && !loss->event->loss.locks && loss->event->kind == EVENT_LOST;

    if (loss->event->loss.written_off) {
        return fencing->at <= loss->at + 1;
    }
    return fencing->at <= loss->at && (is_no_answer || loss->recorded_after == fencing);
}

static bool was_in_ring(incident_list_t *list, const struct loss *loss, long long at)
{
    const struct node_fact *leaving = list_leaving_of(list, loss);

    if (leaving == NULL || (loss->joined != NULL && leaving->at <= loss->joined->at)) {
        return true;
    }
    return leaving->kind == FACT_PEER_SILENT ? leaving->at > at + 1 : leaving->at >= at;
}

/* Whether the node may still have been away at that time. A return that the record lacks lies in a gap. */
static bool may_have_been_away(const incident_list_t *list, const struct loss *loss,
                               const struct loss *previous, long long at)
{
    if (previous == NULL || previous->joined != loss->joined) {
        return false;
    }
    return !list_meets_gap(list, previous->at, at) || list_meets_gap(list, at, loss->at);
}

/* previous: the node's loss before this one in the entry, or NULL. */
static bool came_first(incident_list_t *list, const struct event *fencing, const struct loss *loss,
                       const struct loss *previous)
{
    /* 1. The fencing is of this time as a member, and not of an earlier one. */
    bool joined_since = loss->joined != NULL && loss->joined->at > fencing->at;
    bool join_is_unknown = may_have_been_away(list, loss, previous, fencing->at);

    if (joined_since || join_is_unknown || loss->at > fencing->at + QUIET_S) {
        return false;
    }
    /* 2. It was requested before the loss, or had ended by then. */
    if (begin_of(fencing) + 1 >= loss->at && !had_ended(fencing, loss)) {
        return false;
    }
    /* 3. The ring had not lost the node by then: the loss of a DC reaches the CIB late. */
    return was_in_ring(list, loss, begin_of(fencing));
}

/* When a fencing was requested that was under way at the loss; or 0. Its result may come later, or never; and
 * an agent that fails may have cut the power all the same. */
static long long under_way_since(incident_list_t *list, const struct entry *e, const struct loss *loss)
{
    long long asked = loss->event->loss.asked;

    for (unsigned i = 0; i < e->fencings->len; i++) {
        const struct event *event = e->fencings->pdata[i];
        bool joined_since = loss->joined != NULL && loss->joined->at > event->at;

        if (event->fencing.failed && same_name(event->node, loss->event->node) && !joined_since &&
            loss->at <= event->at + QUIET_S) {
            asked = earliest(asked, event->fencing.asked);
        }
    }
    return !loss->event->remote && asked + 1 < loss->at && was_in_ring(list, loss, asked) ? asked : 0;
}

/* The CIB may keep a remote node as a member after its connection has failed. The controller asks then. */
static bool found_connected(const struct event *fencing, const struct loss *loss)
{
    return fencing->fencing.client != NULL &&
           (loss->connection.down == NULL || begin_of(fencing) <= loss->connection.down->at);
}

static const struct event *fencing_before(incident_list_t *list, const struct entry *e,
                                          const struct loss *loss, const struct loss *previous)
{
    const struct event *first = NULL;

    for (unsigned i = 0; i < e->fencings->len; i++) {
        const struct event *event = e->fencings->pdata[i];
        bool is_earlier = first == NULL || begin_of(event) < begin_of(first);

        if (is_earlier && !event->fencing.failed && same_name(event->node, loss->event->node) &&
            (!loss->event->remote || found_connected(event, loss)) &&
            came_first(list, event, loss, previous)) {
            first = event;
        }
    }
    return first;
}

/* A node that has just come back may not have heard of a request, and its sender may never report on it. */
static bool may_lack_request(const incident_list_t *list, const struct loss *loss)
{
    for (unsigned i = 0; i < list->gaps->len; i++) {
        const struct event *gap = list->gaps->pdata[i];

        if (gap->at > 0 && gap->gap.end <= MAX(loss->at, loss->event->at) &&
            loss->at <= gap->gap.end + UNHEARD_S) {
            return true;
        }
    }
    return false;
}

/* The DC's note is the same for a loss and a fencing, and a gap may hide which loss a fencing is of. */
static bool may_be_fenced(incident_list_t *list, const struct entry *e, const struct loss *loss)
{
    const struct event *fencing = fencing_before(list, e, loss, NULL);

    return loss->event->kind == EVENT_RECOVERY || loss->event->loss.given_up ||
           may_lack_request(list, loss) || (fencing != NULL && list_meets_gap(list, fencing->at, loss->at));
}

static void count_as_offline(struct entry *e, struct loss *loss, const struct loss *previous, long long asked)
{
    struct trouble *lost = loss->trouble;
    long long began = loss->fencing != NULL ? begin_of(loss->fencing) : asked;
    bool is_of_return = previous != NULL || (loss->joined != NULL && loss->joined->at + 1 >= loss->at);
    bool had_returned = is_of_return && loss->joined != NULL && began <= loss->joined->at;

    loss->trouble = entry_add(e, &(struct trouble){had_returned ? TROUBLE_RETURNED : TROUBLE_OFFLINE,
                                                   loss->at, lost->node, .event = loss->event});
    e->at = earliest(e->at, loss->fencing != NULL ? begin_of(loss->fencing) : 0);
    if (--lost->count == 0) {
        g_hash_table_remove(e->distinct, lost);
        g_ptr_array_remove(e->troubles, lost);
        return;
    }
    lost->at = lost->last = 0;
    for (unsigned i = 0; i < e->losses->len; i++) {
        const struct loss *other = e->losses->pdata[i];

        if (other->trouble == lost) {
            lost->at = earliest(lost->at, other->at);
            lost->last = MAX(lost->last, other->at);
        }
    }
}

/* A request that was made during another fencing of the node may only answer what that one had done. */
static void drop_reason_of_effect(const struct entry *e, struct event *request)
{
    const struct trouble *lost =
        g_hash_table_lookup(e->distinct, &(struct trouble){TROUBLE_LOST, .node = request->node});

    for (unsigned i = 0; (lost == NULL || lost->incomplete) && i < e->fencings->len; i++) {
        const struct event *other = e->fencings->pdata[i];
        bool is_during = begin_of(other) < request->fencing.asked && request->fencing.asked <= other->at;

        if (is_during && same_name(other->node, request->node) &&
            !same_text(other->fencing.why, request->fencing.why)) {
            request->fencing.why = NULL;
        }
    }
}

void list_finish_losses(incident_list_t *list)
{
    g_autoptr(GHashTable) latest = g_hash_table_new(g_str_hash, g_str_equal);

    for (unsigned i = 0; i < list->entries->len; i++) {
        struct entry *e = list->entries->pdata[i];

        g_hash_table_remove_all(latest);
        for (unsigned k = 0; k < e->losses->len; k++) {
            struct loss *loss = e->losses->pdata[k];
            const struct loss *previous = g_hash_table_lookup(latest, loss->event->node);
            const struct event *f = loss->fencing = fencing_before(list, e, loss, previous);
            long long asked = f != NULL ? f->fencing.asked : under_way_since(list, e, loss);

            if (is_slow_fencing(asked, f != NULL ? f->at : loss->at)) {
                loss->since = MAX(asked, loss->joined != NULL ? loss->joined->at : 0);
            } else if (loss->connection.down != NULL &&
                       is_slow_fencing(spell_begin(&loss->connection), loss->at)) {
                loss->since = spell_begin(&loss->connection);
            }
            if (!loss->event->remote && (f != NULL || asked > 0)) { /* a remote node may have been dead */
                count_as_offline(e, loss, previous, asked);
                loss->trouble->asked = earliest(loss->trouble->asked, f != NULL ? 0 : asked);
            } else if (f != NULL || may_be_fenced(list, e, loss)) {
                loss->trouble->incomplete = true;
            }
            g_hash_table_insert(latest, (gpointer)loss->event->node, loss);
        }
        for (unsigned k = 0; k < e->fencings->len; k++) {
            drop_reason_of_effect(e, e->fencings->pdata[k]);
        }
    }
}
