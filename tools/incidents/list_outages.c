/* The outages of the list: when each begins and ends, and which entry has it. Pure. */
#include "config.h"
#include "tools/incidents/list_parts.h"

#include "lib/common/text.h"

#define ROUNDING_S 1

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

static struct outage *outage_new(struct entry *e, const struct event *down)
{
    struct outage *outage = g_new(struct outage, 1);

    *outage = (struct outage){.entry = e,
                              .resource = down->resource,
                              .from = down->node,
                              .promoted = down->service.promoted,
                              .spells = g_array_new(FALSE, FALSE, sizeof(struct spell))};
    g_hash_table_add(e->outages, outage);
    return outage;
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

/* Or else the service was found running, or has come back with its node. */
static bool is_started(const incident_list_t *list, const struct event *up, long long since)
{
    const struct event *done = list->done;

    return done != NULL && done->at >= since && same_text(done->resource, up->resource) &&
           same_text(done->node, up->node);
}

/* The service may then have run all the time. */
static bool is_back_without_start(const incident_list_t *list, const struct outage *outage,
                                  const struct event *up)
{
    const struct event *joined = g_hash_table_lookup(list->joins, up->node);
    bool was_lost = outage->loss != NULL && same_text(outage->loss->event->node, up->node);
    bool with_its_node = joined != NULL && joined->at >= outage->since &&
                         (outage->of_instances || llabs(up->at - joined->at) <= ROUNDING_S);

    return (was_lost || with_its_node) && !is_started(list, up, outage->since);
}

static void note_running(incident_list_t *list, const struct event *up)
{
    GHashTable *running = list->running[up->service.promoted];
    struct restart restart = {g_hash_table_lookup(running, up->resource), up, list->recording};
    const struct event *departed = g_hash_table_lookup(list->departed, up->resource);
    /* this node has missed a start on another node, and this is a later move */
    bool ran_elsewhere = restart.before != NULL && departed != NULL && departed->at > restart.before->at &&
                         !same_name(departed->node, restart.before->node);

    if (restart.before != NULL && !ran_elsewhere && is_started(list, up, restart.before->at + 1) &&
        same_text(list->done->operation.task, up->service.promoted ? "promote" : "start")) {
        g_array_append_val(list->restarts, restart);
    }
    g_hash_table_insert(running, (gpointer)up->resource, (gpointer)up);
}

static void end_outage(incident_list_t *list, struct outage *outage, const struct event *event)
{
    if (outage != NULL) {
        g_hash_table_remove(list->open, outage);
    }
    for (; outage != NULL; outage = g_steal_pointer(&outage->earlier)) {
        outage->open = false;
        outage->deleted = event->kind == EVENT_DELETED;
        last_spell(outage)->resumed = !outage->deleted && is_back_without_start(list, outage, event);
        last_spell(outage)->end = event->at;
        last_spell(outage)->seen_since = outage->deleted ? 0 : event->service.seen_since;
        last_spell(outage)->beside = !outage->deleted && event->service.unfenced != NULL ? event : NULL;
        bool ends_in_incident = !outage->deleted && lasts_into(outage, list->last);

        if (ends_in_incident && (follows_closely(list->last, outage) || is_to_return(outage))) {
            hand_over(outage, list->last);
        } else if (ends_in_incident) {
            outage->entry->disturbed = true; /* it was to last, but the fault may have delayed its end */
        }
        outage->since = MAX(event->at, spell_begin(last_spell(outage))); /* the event may be an old one */
        outage->to = event->node;
    }
}

void list_begin_outage(incident_list_t *list, const struct event *down)
{
    struct outage *unended = outage_find(list->open, down->resource, down->service.promoted);
    struct entry *e = list->last;

    if (unended != NULL && !down->service.found && down->service.well > unended->since) {
        struct event up = {.kind = EVENT_UP, .node = down->node, .at = down->service.well};

        up.service.seen_since = up.at; /* this node has missed the start */
        end_outage(list, unended, &up);
    }
    bool was_running = g_hash_table_remove(list->running[down->service.promoted], down->resource);

    if (e == NULL && list->repeated != NULL &&
        down->at <= list->repeated->at + list->repeated->took_ms / 1000 + QUIET_S) {
        return;
    }
    if (e == NULL || down->at > e->end + QUIET_S) { /* a probe has found it, and that is no event */
        e = entry_for(list, down, false);
    }
    struct outage *open = outage_find(list->open, down->resource, down->service.promoted);
    struct outage *outage = outage_find(e->outages, down->resource, down->service.promoted);
    bool with_its_node = list->loss != NULL && same_text(list->loss->event->node, down->node);

    if (outage != NULL && (outage->open || (outage->deleted && !was_running))) {
        if (!with_its_node) {
            outage->loss = NULL; /* a failure has confirmed it */
        }
        return;
    }
    /* a move whose start fails: the outage has begun with the planned stop */
    bool goes_on = open != NULL && !open->entry->incident && down->at - open->entry->end <= QUIET_S;

    if (outage == NULL) {
        outage = outage_new(e, down);
        outage->from = goes_on ? open->from : down->node;
    }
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

void list_end_outage(incident_list_t *list, const struct event *event, bool promoted)
{
    if (event->kind == EVENT_UP) {
        note_running(list, event);
    } else {
        g_hash_table_remove(list->running[promoted], event->resource);
    }
    end_outage(list, outage_find(list->open, event->resource, promoted), event);
}

/* ---- the times that were observed ---- */

/* The end of the node's first fencing since that time; G_MAXINT64 if the entry has none. */
static long long fenced_at(const struct entry *e, const char *node, long long since)
{
    long long at = G_MAXINT64;

    for (unsigned i = 0; i < e->fencings->len; i++) {
        const struct event *event = e->fencings->pdata[i];

        if (event->at >= since && !event->fencing.failed && same_name(event->node, node)) {
            at = MIN(at, event->at);
        }
    }
    return at;
}

/* A node that is cut off may run the service until its fencing, and so may one where it has failed. */
static void measure_open(const incident_list_t *list, struct outage *outage)
{
    const struct entry *e = outage->entry;
    const struct spell *spell = last_spell(outage);
    long long certain = outage->since = spell_begin(spell);

    outage->from = spell->down->node; /* where it ran last */
    for (unsigned i = 0; i < e->losses->len; i++) {
        const struct loss *loss = e->losses->pdata[i];
        bool may_have_instance = outage->of_instances && !outage->promoted && loss->at <= spell->down->at;

        if ((spell->loss != NULL && loss == spell->loss) || may_have_instance) {
            long long since = earliest(loss->at, loss->fencing != NULL ? loss->fencing->at : 0);

            certain = MAX(certain, MIN(fenced_at(e, loss->event->node, since),
                                       loss->event->loss.written_off ? loss->at : G_MAXINT64));
        }
    }
    for (unsigned i = 0; i < e->troubles->len; i++) {
        const struct trouble *t = e->troubles->pdata[i];
        bool is_its_failure = t->kind == TROUBLE_FAILED && same_text(t->resource, outage->resource);

        if (is_its_failure && t->last + t->event->took_ms / 1000 >= outage->since &&
            !entry_has_stop_after(e, t->event)) {
            certain = MAX(certain, fenced_at(e, t->node, t->last));
        }
    }
    if (certain != G_MAXINT64) {
        outage->certain = certain;
    } else if (spell->loss != NULL && !spell->loss->event->remote &&
               g_hash_table_lookup(list->unfenced, spell->down->node) == e) {
        outage->may_run_on = spell->down->node;
    }
}

/* Whether this node has recorded from the beginning of the spell to a start that has ended it. */
static bool is_bounded(const incident_list_t *list, const struct spell *spell)
{
    long long begin = spell_begin(spell);
    bool is_in_order = spell->end + ROUNDING_S >= begin; /* an old history may come back after a merge */
    bool is_recorded = list->replayed || !list_meets_gap(list, begin, spell->end);

    return is_in_order && is_recorded && !spell->resumed && !spell->unseen &&
           spell->first_copy != COPY_RAN_ON;
}

static void measure(const incident_list_t *list, struct outage *outage)
{
    struct spell *spells = (void *)outage->spells->data;

    if (outage->open) {
        measure_open(list, outage);
    }
    outage->downs = 0;
    outage->first = spell_begin(&spells[0]);
    outage->seconds = 0;
    for (unsigned i = 0; i < outage->spells->len; i++) {
        struct spell *spell = &spells[i];
        bool is_recovered = i + 1 < outage->spells->len || !(outage->open || outage->deleted);
        bool repeats = i > 0 && spell_begin(spell) + ROUNDING_S < spells[i - 1].end;

        spell->first_copy = spell->beside != NULL ? list_first_copy(list, spell->beside) : COPY_ENDED;
        outage->recovery = outage->at_most = UNTIMED;
        if (is_recovered && !repeats && is_bounded(list, spell)) {
            outage->at_most = MAX(0, spell->end - spell_begin(spell));
        }
        if (outage->at_most != UNTIMED && spell->seen_since < spell_begin(spell)) {
            outage->recovery = outage->at_most;
            outage->seconds += outage->recovery;
        }
        if (spell->unseen && spell->noticed > 0) { /* the start that is remembered may not be the first */
            outage->at_most = spell->end - spell->noticed;
        }
        bool may_run =
            (!is_recovered && outage->open && outage->certain == 0) || spell->first_copy != COPY_ENDED;
        bool was_over = outage->prolonged && spell->end > 0 && spell->end < outage->entry->at;

        outage->downs += !repeats && !spell->resumed && !spell->down->service.found && !may_run && !was_over;
    }
    outage->times = MAX(1, outage->downs);
}

/* If all nodes go down together, none is left to record that. Only the starts after the boot show it. And
 * of the recovery of its own services, a node has only the starts that the cluster remembers. */
void list_add_outages_of_boot(incident_list_t *list, struct entry *e, const char *node, long long alive,
                              long long boot)
{
    for (unsigned i = 0; i < list->restarts->len; i++) {
        const struct restart *r = &g_array_index(list->restarts, struct restart, i);
        bool is_across_boot = r->before->at <= boot && boot <= r->up->at;
        bool is_of_boot = is_across_boot && r->up->at <= MAX(boot, r->recording) + STUCK_S;
        bool is_failover = same_name(r->before->node, node) && !same_name(r->up->node, node) &&
                           r->before->at <= boot && alive < r->up->at && r->up->at <= e->faults_end + QUIET_S;

        if (!is_of_boot && !is_failover) {
            continue;
        }
        struct outage *outage = outage_find(e->outages, r->up->resource, r->up->service.promoted);
        struct event *down = g_memdup2(r->before, sizeof(*down));
        struct spell spell = {down, .end = r->up->at, .unseen = true};

        if (is_failover && e->note != NULL && same_name(e->note->node, node) && e->note->at <= spell.end) {
            spell.noticed = e->note->at;
        }
        down->kind = EVENT_DOWN;
        down->at = down->service.well = MAX(alive, r->before->at);
        g_ptr_array_add(list->events, down);
        if (outage == NULL) {
            outage = outage_new(e, down);
            outage->of_instances = r->up->service.clone;
        }
        if (!outage->open && outage->since <= spell.end) {
            g_array_append_val(outage->spells, spell);
            outage->since = spell.end;
            outage->to = r->up->node;
            measure(list, outage);
        }
    }
}

/* ---- planned outages that a fault has met ---- */

/* Of an outage of that entry, which is no incident. */
static void join_to_faults(incident_list_t *list, unsigned entry, struct outage *outage)
{
    for (unsigned i = entry - MIN(entry, RECENT); i < list->entries->len && i < entry + RECENT; i++) {
        struct entry *e = list->entries->pdata[i];

        if (!e->incident || (i < entry && e->faults_end < outage->first)) {
            continue;
        }
        if (outage->open && lasts_into(outage, e) && follows_closely(e, outage) && is_to_return(outage)) {
            hand_over(outage, e);
            measure(list, outage);
            return;
        }
        bool came_meanwhile = !outage->open && e->at <= outage->since;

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
            measure(list, k->data);
            if (!e->incident) {
                join_to_faults(list, i - 1, k->data);
            }
        }
    }
}

void list_withdraw_outages(incident_list_t *list, struct entry *e, const char *node, long long before)
{
    GHashTableIter iter;
    gpointer value;

    for (g_hash_table_iter_init(&iter, e->outages); g_hash_table_iter_next(&iter, NULL, &value);) {
        struct outage *outage = value;
        bool ran_there = outage->loss != NULL && same_text(outage->loss->event->node, node);
        bool may_have_instance_there = outage->of_instances && !outage->promoted;
        bool is_in_doubt = (ran_there || may_have_instance_there) && outage->since < before;

        if (g_hash_table_lookup(list->open, outage) != outage || !is_in_doubt) {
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

        if (same_text(loss->event->node, node) && loss->event->at < before) {
            g_ptr_array_set_size(loss->services, 0);
        }
    }
}
