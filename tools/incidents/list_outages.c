/* The outages of the list: when each begins and ends, and which entry has it. Pure. */
#include "config.h"
#include "tools/incidents/list_parts.h"

#include "pacemaker/common/text.h"

static guint outage_hash(gconstpointer outage)
{
    return g_str_hash(((const struct outage *)outage)->resource);
}

static gboolean outage_equal(gconstpointer a, gconstpointer b)
{
    const struct outage *x = a, *y = b;

    return x->promoted == y->promoted && same_text(x->resource, y->resource);
}

void outage_free(gpointer outage)
{
    g_array_unref(((struct outage *)outage)->spells);
    g_free(outage);
}

GHashTable *outage_set_new(GDestroyNotify free_outage)
{
    return g_hash_table_new_full(outage_hash, outage_equal, free_outage, NULL);
}

struct outage *outage_find(GHashTable *set, const char *resource, bool promoted)
{
    return g_hash_table_lookup(set, &(struct outage){.resource = resource, .promoted = promoted});
}

/* Returns whether earlier spells are left. */
static bool drop_open_spell(struct outage *outage)
{
    g_array_set_size(outage->spells, outage->spells->len - 1);
    outage->open = false;
    outage->earlier = NULL;
    if (outage->spells->len > 0) {
        outage->since = last_spell(outage)->end;
    }
    return outage->spells->len > 0;
}

static bool belongs_to(const struct event *down, const struct event *cause)
{
    return down->at <= cause->at + cause->took_ms / 1000 + QUIET_S;
}

void list_begin_outage(incident_list_t *list, const struct event *down)
{
    struct entry *e = list->last;

    if (e == NULL && list->repeated != NULL && belongs_to(down, list->repeated)) {
        return;
    }
    if (e == NULL || down->at > e->end + QUIET_S) { /* a probe has found it, and that is no event */
        e = entry_for(list, down, false);
    }
    struct outage *open = outage_find(list->open, down->resource, down->service.promoted);
    struct outage *outage = outage_find(e->outages, down->resource, down->service.promoted);

    if (outage != NULL && outage->open) {
        outage->loss = NULL; /* a failure has confirmed it */
        return;
    }
    /* a move whose start fails: the outage has begun with the planned stop */
    bool goes_on = open != NULL && !open->entry->incident && down->at - open->entry->end <= QUIET_S;
    bool with_its_node = list->loss != NULL && same_text(list->loss->event->node, down->node);

    if (outage == NULL) {
        outage = g_new(struct outage, 1);
        *outage = (struct outage){.entry = e,
                                  .resource = down->resource,
                                  .from = goes_on ? open->from : down->node,
                                  .promoted = down->service.promoted,
                                  .spells = g_array_new(FALSE, FALSE, sizeof(struct spell))};
        g_hash_table_add(e->outages, outage);
    }
    outage->unbounded = outage->unbounded || outage->deleted; /* the time until its new start is missing */
    outage->open = true;
    outage->of_instances = down->service.clone || g_hash_table_contains(e->multiple, outage->resource);
    outage->loss = with_its_node ? list->loss : NULL;
    if (with_its_node) {
        g_ptr_array_add(list->loss->services, (gpointer)down);
    }
    struct spell spell = goes_on ? *last_spell(open) : (struct spell){down, .loss = outage->loss};

    g_array_append_val(outage->spells, spell);
    outage->since = spell.down->at;
    outage->earlier = goes_on ? open->earlier : open;
    g_hash_table_add(list->open, outage);
    if (goes_on && !drop_open_spell(open)) {
        g_hash_table_remove(open->entry->outages, open);
    }
}

static bool is_to_return(const struct outage *outage)
{
    return entry_plans_return(outage->entry, outage->resource, outage->from);
}

static bool follows_closely(const struct entry *incident, const struct outage *outage)
{
    return incident->at - outage->entry->end <= QUIET_S;
}

/* Whether the outage is of other activity, and was open at a fault of that entry. */
static bool lasts_into(const struct outage *outage, const struct entry *e)
{
    return !outage->entry->incident && e != NULL && e->incident && e->end >= outage->since;
}

static void hand_over(struct outage *outage, struct entry *incident)
{
    if (g_hash_table_contains(incident->outages, outage)) {
        outage->entry->disturbed = true;
        return;
    }
    g_hash_table_steal(outage->entry->outages, outage);
    g_hash_table_add(incident->outages, outage);
    outage->entry = incident;
    outage->prolonged = true;
}

/* The service may then have run all the time. */
static bool is_back_without_start(const incident_list_t *list, const struct outage *outage,
                                  const struct event *up)
{
    const struct event *done = list->done;
    bool was_started = done != NULL && done->at >= outage->since && same_text(done->resource, up->resource) &&
                       same_text(done->node, up->node);

    return outage->loss != NULL && same_text(outage->loss->event->node, up->node) && !was_started;
}

void list_end_outage(incident_list_t *list, const struct event *event, bool promoted)
{
    struct outage *outage = outage_find(list->open, event->resource, promoted);

    if (outage != NULL) {
        g_hash_table_remove(list->open, outage);
    }
    for (; outage != NULL; outage = g_steal_pointer(&outage->earlier)) {
        outage->open = false;
        outage->deleted = event->kind == EVENT_DELETED;
        last_spell(outage)->resumed = is_back_without_start(list, outage, event);
        last_spell(outage)->end = event->at;
        last_spell(outage)->seen_since = outage->deleted ? 0 : event->service.seen_since;
        bool ends_in_incident = !outage->deleted && lasts_into(outage, list->last);

        if (ends_in_incident && (follows_closely(list->last, outage) || is_to_return(outage))) {
            hand_over(outage, list->last);
        } else if (ends_in_incident) {
            outage->ended_in = list->last;
        }
        outage->since = MAX(event->at, spell_begin(last_spell(outage))); /* the event may be an old one */
        outage->to = event->node;
    }
}

/* Of an outage of that entry, which is no incident. */
static void join_to_faults(incident_list_t *list, unsigned entry, struct outage *outage)
{
    /* it was to last, but a fault may have delayed the start that has ended it */
    if (outage->ended_in != NULL && !outage_is_disabled_at(list, outage, outage->ended_in->faults_end)) {
        outage->entry->disturbed = true;
    }
    for (unsigned i = entry + 1; i < list->entries->len && i < entry + RECENT; i++) {
        struct entry *e = list->entries->pdata[i];

        if (outage->open && lasts_into(outage, e) && follows_closely(e, outage) && is_to_return(outage)) {
            hand_over(outage, e);
            return;
        }
        bool came_meanwhile = e->incident && !outage->open && e->at <= outage->since;

        if (came_meanwhile && (is_to_return(outage) || g_hash_table_contains(e->outages, outage))) {
            outage->entry->disturbed = true;
        }
    }
}

void list_finish_outages(incident_list_t *list)
{
    /* backwards, because an outage may be handed to a later entry */
    for (unsigned i = list->entries->len; i > 0; i--) {
        const struct entry *e = list->entries->pdata[i - 1];
        g_autoptr(GList) outages = g_hash_table_get_values(e->outages);

        for (const GList *k = outages; k != NULL; k = k->next) {
            outage_measure(list, k->data);
            if (!e->incident) {
                join_to_faults(list, i - 1, k->data);
            }
        }
    }
}

void list_withdraw_outages(incident_list_t *list, struct entry *e, const char *node)
{
    GHashTableIter iter;
    gpointer value;

    for (g_hash_table_iter_init(&iter, e->outages); g_hash_table_iter_next(&iter, NULL, &value);) {
        struct outage *outage = value;
        bool ran_there = outage->loss != NULL && same_text(outage->loss->event->node, node);
        bool may_have_instance_there = outage->of_instances && !outage->promoted;

        if (g_hash_table_lookup(list->open, outage) != outage || !(ran_there || may_have_instance_there)) {
            continue;
        }
        g_hash_table_remove(list->open, outage);
        if (outage->earlier != NULL) {
            g_hash_table_add(list->open, g_steal_pointer(&outage->earlier));
        }
        if (!drop_open_spell(outage)) {
            g_hash_table_iter_remove(&iter);
        }
    }
    for (unsigned i = 0; i < e->losses->len; i++) {
        const struct loss *loss = e->losses->pdata[i];

        if (same_text(loss->event->node, node)) {
            g_ptr_array_set_size(loss->services, 0);
        }
    }
}
