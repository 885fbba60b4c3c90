/* The lines of an entry about nodes: their loss, fencing and return. Pure. */
#include "config.h"
#include "tools/incidents/list_parts.h"

#include <stdlib.h>

#include "lib/common/text.h"

#define NOTICED_S 300 /* a loss is in the CIB at most so long after the controllers saw it */
#define CLOCKS_S 30   /* by which the times of two nodes in the CIB may differ */

/* Of several requests, the first one counts. */
static void keep_circumstances(struct trouble *t, const struct event *event)
{
    t->shutdown = earliest(t->shutdown, event->shutdown);
    t->remote = t->remote || event->remote;
    if (event->kind == EVENT_FENCING) {
        t->asked = earliest(t->asked, event->fencing.asked);
        t->by_client = t->by_client || event->fencing.client != NULL;
        trouble_add_request(t, event);
    }
}

void loss_free(gpointer loss)
{
    g_ptr_array_unref(((struct loss *)loss)->services);
    g_free(loss);
}

/* The fencer's result may reach the record just before the loss. */
static bool is_fenced_already(const struct loss *loss)
{
    const struct event *fencing = loss->recorded_after;

    if (fencing == NULL || fencing->fencing.failed || fencing->fencing.unfencing) {
        return false;
    }
    bool joined_since = loss->joined != NULL && loss->joined->at >= fencing->at;

    return same_name(fencing->node, loss->event->node) && !joined_since && loss->at <= fencing->at + QUIET_S;
}

void list_add_loss(incident_list_t *list, const struct event *event)
{
    struct entry *e = entry_for(list, event, true);
    const struct outage *connection = event->remote ? outage_find(e->outages, event->node, false) : NULL;
    struct loss *loss = g_new(struct loss, 1);

    *loss = (struct loss){.event = event,
                          .at = event->at,
                          .has_note = event->kind == EVENT_RECOVERY,
                          .joined = g_hash_table_lookup(list->joins, event->node),
                          .recorded_after = event->kind == EVENT_LOST ? list->fencing : NULL,
                          .trouble = entry_add_event(e, TROUBLE_LOST, event),
                          .services = g_ptr_array_new()};
    loss->connection = connection != NULL && connection->open ? *last_spell(connection) : loss->connection;
    keep_circumstances(loss->trouble, event);
    g_ptr_array_add(e->losses, loss);
    list->loss = loss;
    if (!event->loss.written_off && !is_fenced_already(loss)) {
        g_hash_table_insert(list->unfenced, (gpointer)event->node, e);
    }
    if (event->loss.locks) {
        entry_add_event(e, TROUBLE_LOCKS, event);
    }
}

void list_add_membership(incident_list_t *list, const struct event *event)
{
    struct entry *unfenced = g_hash_table_lookup(list->unfenced, event->node);

    g_hash_table_remove(list->returned, event->node);
    if (event->kind == EVENT_JOINED) {
        g_hash_table_insert(list->joins, (gpointer)event->node, (gpointer)event);
    }
    if (unfenced != NULL && event->kind == EVENT_JOINED) {
        g_hash_table_insert(list->returned, (gpointer)event->node, unfenced);
    }
    g_hash_table_remove(list->unfenced, event->node);
    entry_add_event(entry_for(list, event, false),
                    event->kind == EVENT_JOINED ? TROUBLE_JOINED : TROUBLE_LEFT, event);
}

/* The fencer carries out the requests of several clients, such as DLM and the controller, or of two DCs, as
 * one. Its history has an entry for each, and they end together. */
static bool is_merged(const struct event *event, const struct event *earlier)
{
    const struct fencing_event *a = &event->fencing, *b = &earlier->fencing;
    bool same_deed = same_text(event->node, earlier->node) && same_text(a->action, b->action);
    bool same_end = llabs(event->at - earlier->at) <= 1 && a->failed == b->failed && same_text(a->by, b->by);
    bool asked_again = !a->failed && a->asked != b->asked;

    return same_deed && same_end && (asked_again || !same_text(a->client, b->client));
}

/* Each fencer has its own time for the end of a fencing, and a node that restarts gets one of them. */
static bool is_listed(const incident_list_t *list, const struct event *event)
{
    long long at = event->at;

    for (unsigned i = list->entries->len; i > 0; i--) {
        const struct entry *e = list->entries->pdata[i - 1];

        if (at < e->at - CLOCKS_S || at > e->end + CLOCKS_S) {
            continue;
        }
        for (unsigned k = 0; k < e->troubles->len; k++) {
            const struct trouble *t = e->troubles->pdata[k];

            if (trouble_is_fenced(t) && same_text(t->node, event->node)) {
                return true;
            }
        }
    }
    return false;
}

/* A node that is cut off takes the others for lost, and their services for down. If it is then fenced and
 * they are not, those services may never have stopped, and no start would end their outages. What it
 * has seen since a restart after that fencing is no view of the time when it was cut off. */
static void withdraw_view_of_others(incident_list_t *list, const struct event *own_fencing)
{
    long long restart = list->recording >= own_fencing->at ? list->recording : G_MAXINT64;
    GHashTableIter iter;
    gpointer node, value;

    for (g_hash_table_iter_init(&iter, list->unfenced); g_hash_table_iter_next(&iter, &node, &value);) {
        struct entry *e = value;
        bool came_before = e->at <= own_fencing->at + CLOCKS_S;

        if (came_before && !same_name(node, own_fencing->node)) {
            list_withdraw_outages(list, e, node, restart);
        }
    }
}

static void add_request(incident_list_t *list, const struct event *event)
{
    keep_circumstances(list->fenced, event);
    if (!event->fencing.unfencing) {
        g_ptr_array_add(list->fenced_in->fencings, (gpointer)event);
    }
}

void list_add_fencing(incident_list_t *list, const struct event *event)
{
    const struct fencing_event *f = &event->fencing;

    if (f->own) {
        withdraw_view_of_others(list, event);
    }
    if (list->fencing != NULL && is_merged(event, list->fencing)) {
        add_request(list, event);
        return;
    }
    if (f->late && is_listed(list, event)) {
        return;
    }
    struct entry *e = entry_for(list, event, f->failed || !f->unfencing);

    e->unobserved = e->unobserved || f->own;
    list->fencing = event;
    list->fenced = entry_add_event(e, TROUBLE_FENCING, event);
    list->fenced_in = e;
    add_request(list, event);
    if (!f->failed) {
        g_hash_table_remove(list->returned, event->node);
        g_hash_table_remove(list->unfenced, event->node);
    }
}

/* The loss of a DC reaches the CIB only after an election. The DC's note has the time when the controllers
 * saw it, and that is the same on every node. */
static void move_loss(struct entry *e, struct loss *loss, long long at)
{
    long long noticed = loss->at;

    loss->at = at;
    loss->trouble->at = loss->trouble->last = at;
    loss->has_note = true;
    e->at = e->at == noticed ? at : MIN(e->at, at);
}

static struct loss *first_loss(const struct entry *e, const char *node)
{
    for (unsigned i = 0; i < e->losses->len; i++) {
        struct loss *loss = e->losses->pdata[i];

        if (same_text(loss->event->node, node)) {
            return loss;
        }
    }
    return NULL;
}

void list_add_recovery(incident_list_t *list, const struct event *event)
{
    for (unsigned i = list->entries->len; i > 0 && i + RECENT > list->entries->len; i--) {
        struct entry *e = list->entries->pdata[i - 1];
        struct loss *loss = first_loss(e, event->node);

        if (loss != NULL && event->at <= e->end + CLOCKS_S && event->at >= loss->at - NOTICED_S) {
            /* another note is of another loss; and the ring misses a fenced node later than the CIB */
            bool is_late = event->at > loss->at + (loss->event->loss.written_off ? 0 : CLOCKS_S);
            bool is_older = loss->joined != NULL && loss->joined->at > event->at + 1;

            if (loss->trouble->count == 1 && !loss->has_note && !is_late && !is_older) {
                move_loss(e, loss, event->at);
            }
            return;
        }
    }
    if (event->loss.watched) { /* the note is of a DC that was in another partition then */
        return;
    }
    list_add_loss(list, event);
    list->loss = NULL;
    list->last->note = event;
    list->last->unobserved = true;
}
