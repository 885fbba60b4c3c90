/* Follows the role of each resource on each node through the events, and so finds the outages: a service
 * is down from when its last instance begins to go until the first one has come (doc/design/history.md,
 * rule 4). Pure. */
#include "config.h"
#include "tools/incidents/list_parts.h"

#include <stdlib.h>

#include "lib/common/results.h"
#include "lib/common/text.h"

/* A resource on a node. */
struct place {
    struct node_state *node;
    struct service_state *service;
    const char *resource;
    enum role role;
    enum role left_as;   /* when its node left in order, until something shows its end */
    enum role when_lost; /* with its node, until something shows its end */
    long long call, well;
    long long started;                    /* the end of its last start */
    long long stated;                     /* when its node last stated it, or left with it */
    bool is_unconfirmed;                  /* no event has named it since a gap */
    bool has_others;                      /* as the last event said */
    struct entry *failed_in;              /* until an operation succeeds there */
    const struct event *held;             /* a state that its node has given while it was absent */
    struct spell *ended_by[PROMOTED + 1]; /* a start on another node, while this one was lost */
};

/* What changes the role. */
struct step {
    const struct event *event;
    struct entry *entry;     /* NULL: the node's incident, if an outage begins */
    const struct loss *loss; /* or NULL */
    long long at;
    bool is_unseen; /* the role had changed before that time; after it, if it ends */
};

/* ---- outages ---- */

static guint outage_hash(gconstpointer outage)
{
    return g_str_hash(((const struct outage *)outage)->resource);
}

static gboolean outage_equal(gconstpointer a, gconstpointer b)
{
    const struct outage *x = a, *y = b;

    return x->promoted == y->promoted && same_text(x->resource, y->resource);
}

static void outage_free(gpointer outage)
{
    g_ptr_array_unref(((struct outage *)outage)->spells);
    g_free(outage);
}

GHashTable *outage_set_new(void)
{
    return g_hash_table_new_full(outage_hash, outage_equal, outage_free, nullptr);
}

struct outage *outage_find(GHashTable *set, const char *resource, bool promoted)
{
    return g_hash_table_lookup(set, &(struct outage){.resource = resource, .promoted = promoted});
}

static void add_spell(struct entry *e, const struct place *place, enum role level, struct spell *spell)
{
    struct outage *outage = outage_find(e->outages, place->resource, level == PROMOTED);

    if (outage == nullptr) {
        outage = g_new(struct outage, 1);
        *outage =
            (struct outage){e, .resource = place->resource, .from = spell->from,
                            .promoted = level == PROMOTED, .spells = g_ptr_array_new_with_free_func(g_free)};
        g_hash_table_add(e->outages, outage);
        g_hash_table_add(e->named, (gpointer)place->resource);
    }
    g_ptr_array_add(outage->spells, spell);
    outage->open = true;
    outage->deleted = false;
    outage->of_instances = place->service->is_clone;
    place->service->open[level] = outage;
    place->service->latest = e;
}

/* A fault has met an outage that began with other activity. */
static void hand_over(const struct place *place, enum role level, struct entry *incident)
{
    struct outage *outage = place->service->open[level];
    struct spell *spell = g_ptr_array_steal_index(outage->spells, outage->spells->len - 1);

    outage->open = false;
    if (outage->spells->len == 0) {
        g_hash_table_remove(outage->entry->outages, outage);
    }
    add_spell(incident, place, level, spell);
    place->service->open[level]->prolonged = true;
}

static void set_doubt(struct spell *spell, enum doubt doubt, const char *node)
{
    if (spell->doubt == DOUBT_NONE) {
        spell->doubt = doubt;
        spell->gap_of = node;
    }
}

static void begin_outage(incident_list_t *list, struct place *place, enum role level, const struct step *step)
{
    struct spell *spell = g_new(struct spell, 1);
    struct outage *earlier = place->service->open[level];
    struct entry *e = step->entry != nullptr ? step->entry : list_take_unseen(list, place->node, step->event);

    *spell = (struct spell){place->node->name,
                            step->event,
                            step->loss,
                            step->at,
                            .gaps = list->gaps_ended,
                            .found = place->role < level,
                            .unseen = step->is_unseen};
    /* the service may have started there while a slow fencing was under way */
    if (step->loss != nullptr && step->loss->since > 0) {
        spell->begin = MIN(MAX(step->loss->since, place->well), step->at);
        spell->is_bound = true;
    } else if (step->is_unseen) {
        spell->begin = MAX(step->at, MAX(place->well, place->stated));
    }
    spell->well = spell->found ? 0 : MIN(place->well, spell->begin);
    set_doubt(spell,
              step->is_unseen     ? DOUBT_UNSEEN
              : step->event->told ? DOUBT_TOLD
                                  : DOUBT_NONE,
              spell->from);
    add_spell(e, place, level, spell);
    place->service->open[level]->earlier = earlier != place->service->open[level] ? earlier : nullptr;
    place->service->fenced_at = 0;
    if (step->loss != nullptr && !spell->found) {
        g_ptr_array_add(step->loss->services, (gpointer)place->resource);
    }
}

/* A start has failed, or its node was lost, while no other node has the service. */
static void prolong(incident_list_t *list, struct place *place, enum role level, const struct step *step)
{
    struct outage *open = place->service->open[level];

    if (open != nullptr && !open->entry->incident &&
        (!outage_was_to_last(open) || last_spell(open)->down == step->event)) {
        hand_over(place, level, step->entry);
    } else if (open == nullptr || !open->entry->incident) {
        if (open != nullptr) {
            open->entry->disturbed = true;
        }
        begin_outage(list, place, level, step);
    }
}

/* Its result has not arrived, so the service may have run. */
static void note_lost_start(const struct service_state *s)
{
    for (const struct outage *o = s->open[STARTED]; o != nullptr; o = o->earlier) {
        last_spell(o)->is_bound = true;
    }
}

static bool is_start(const struct event *event)
{
    const char *task = event->kind == EVENT_DONE ? event->operation.task : nullptr;

    return same_text(task, "start") || same_text(task, "promote") || same_text(task, "migrate_from");
}

/* The start was made without a fencing, so the first copy may never have stopped. */
static void note_first_copies(struct spell *spell, const struct place *started, enum role level)
{
    for (unsigned i = 0; i < started->service->places->len; i++) {
        struct place *place = started->service->places->pdata[i];

        if (place != started && place->when_lost >= level && place->node->is_absent &&
            !place->node->is_down && place->node->loss != nullptr && !place->node->loss->event->remote) {
            spell->beside = place->node->name;
            spell->first_copy = COPY_MAY_RUN;
            place->ended_by[level] = spell;
        }
    }
}

static void end_spell(const incident_list_t *list, struct outage *outage, const struct place *place,
                      const struct step *step)
{
    struct spell *spell = last_spell(outage);
    enum role level = outage->promoted ? PROMOTED : STARTED;

    outage->open = false;
    outage->to = spell->to = place->node->name;
    spell->end = MAX(step->at, spell->begin);
    spell->resumed = !is_start(step->event) && place->when_lost >= level;
    set_doubt(spell,
              !is_start(step->event) ? DOUBT_UNSEEN
              : step->event->told    ? DOUBT_TOLD
                                     : DOUBT_NONE,
              spell->to);
    spell->is_bound = spell->is_bound || spell->gaps != list->gaps_ended;
    /* each of the two times is cut to its second */
    if (llabs(step->event->ahead - spell->down->ahead) > 1 || step->at + 1 < spell->begin) {
        set_doubt(spell, DOUBT_CLOCKS, nullptr);
    }
    if (is_start(step->event)) {
        note_first_copies(spell, place, level);
    }
}

/* Its start may then have waited for the recovery of a node, or of another instance. */
static bool has_met_fault(const incident_list_t *list, const struct service_state *s,
                          const struct event *down)
{
    return (list->loss != nullptr && list->loss->index > down->index) ||
           (list->blackout != nullptr && list->blackout->index > down->index) ||
           (s->incident != nullptr && s->incident->index > down->index);
}

static void end_outage(incident_list_t *list, struct place *place, enum role level, const struct step *step)
{
    const struct outage *open = place->service->open[level];

    if (open == nullptr) {
        return;
    }
    if (!open->entry->incident && step->entry != nullptr && step->entry->incident &&
        !outage_was_to_last(open)) {
        hand_over(place, level, step->entry);
    }
    for (struct outage *outage = g_steal_pointer(&place->service->open[level]); outage != nullptr;
         outage = g_steal_pointer(&outage->earlier)) {
        end_spell(list, outage, place, step);
        if (!outage->entry->incident && has_met_fault(list, place->service, last_spell(outage)->down) &&
            (!outage_was_to_last(outage) || entry_is_recent(list->troubled, step->event))) {
            outage->entry->disturbed = true;
        }
    }
}

static void close_as_deleted(struct service_state *s, long long at)
{
    for (enum role level = STARTED; level <= PROMOTED; level++) {
        for (struct outage *outage = g_steal_pointer(&s->open[level]); outage != nullptr;
             outage = g_steal_pointer(&outage->earlier)) {
            outage->open = false;
            outage->deleted = true;
            last_spell(outage)->end = MAX(at, s->deleted_at);
        }
    }
}

/* ---- roles ---- */

/* NULL: nothing has been said of it. */
static struct place *place_find(incident_list_t *list, const struct event *event)
{
    const struct service_state *s = list_service(list, event->resource);

    for (unsigned i = 0; i < s->places->len; i++) {
        struct place *place = s->places->pdata[i];

        if (same_text(place->node->name, event->node)) {
            return place;
        }
    }
    return nullptr;
}

static struct place *place_of(incident_list_t *list, const struct event *event)
{
    struct place *place = place_find(list, event);

    if (place == nullptr) {
        place = g_new(struct place, 1);
        *place = (struct place){list_node(list, event->node), list_service(list, event->resource),
                                .resource = event->resource};
        g_ptr_array_add(place->service->places, place);
        g_ptr_array_add(place->node->places, place);
    }
    place->service->is_clone = event->operation.clone;
    place->service->is_deleted = event->operation.orphan;
    place->is_unconfirmed = false;
    place->node->is_guest = event->operation.guest;
    if (event->told && !event->is_plain && place->node->told == nullptr && !place->node->is_absent) {
        place->node->told = event;
    }
    place->has_others = event->operation.others;
    place->call = event->operation.call;
    return place;
}

static void set_role(incident_list_t *list, struct place *place, enum role role, const struct step *step)
{
    struct service_state *s = place->service;

    for (enum role level = STARTED; level <= PROMOTED; level++) {
        bool had = place->role >= level, has = role >= level;
        /* the start of another instance may have been deleted from the record */
        bool may_run_elsewhere = level == STARTED && list->is_cut && place->has_others;

        if (has && !had && s->count[level]++ == 0) {
            end_outage(list, place, level, step);
        } else if (had && !has && --s->count[level] == 0 && !may_run_elsewhere) {
            begin_outage(list, place, level, step);
        }
    }
    place->role = role;
    if (s->is_deleted) {
        close_as_deleted(s, step->at);
    }
}

/* For a role that it has had since an unknown time. */
static void assume_role(incident_list_t *list, struct place *place, enum role role, const struct step *step)
{
    struct step unseen = {step->event, .at = step->at, .is_unseen = true};

    set_role(list, place, MAX(role, place->role), &unseen);
}

/* role: that it has turned out to have had until now. */
static void settle_first_copy(struct place *place, enum role role)
{
    for (enum role level = STARTED; level <= PROMOTED; level++) {
        if (place->ended_by[level] != nullptr) {
            place->ended_by[level]->first_copy = role >= level ? COPY_RAN_ON : COPY_ENDED;
        }
        place->ended_by[level] = nullptr;
    }
    place->when_lost = place->left_as = STOPPED;
    place->held = nullptr;
}

/* It has stopped since that time, and nobody saw when. */
static void end_unseen(incident_list_t *list, struct place *place, const struct step *step)
{
    struct outage *const *open = place->service->open;
    /* an outage that has begun on another node since then stays as it is */
    enum role limit = open[STARTED] != nullptr ? STOPPED : open[PROMOTED] != nullptr ? STARTED : PROMOTED;

    assume_role(list, place, MIN(place->left_as, limit), step);
    set_role(list, place, STOPPED, step);
    place->left_as = STOPPED;
}

/* A guest's services end with the guest, whatever the CIB says. */
static void end_guest(incident_list_t *list, const struct place *connection, const struct step *step)
{
    const struct node_state *guest = g_hash_table_lookup(list->nodes, connection->resource);

    for (unsigned i = 0; guest != nullptr && guest->is_guest && i < guest->places->len; i++) {
        struct place *place = guest->places->pdata[i];

        place->when_lost = MAX(place->when_lost, place->role);
        set_role(list, place, STOPPED, step);
    }
}

/* An instance goes some time before corosync misses its node, or a monitor fails. If the other instances have
 * started only since then, none may have run in between. */
static void note_unnoticed_time(incident_list_t *list, const struct place *lost, const struct step *step)
{
    long long since = step->loss != nullptr ? step->loss->since : 0;
    long long gone = MAX(earliest(since, step->at - step->event->noticing - 1), lost->well);

    for (unsigned i = 0; i < lost->service->places->len; i++) {
        const struct place *place = lost->service->places->pdata[i];

        if (place->role != STOPPED && place->started <= gone) {
            return;
        }
    }
    struct entry *e = step->entry != nullptr ? step->entry : list_take_unseen(list, lost->node, step->event);

    entry_add(
        e, &(struct trouble){HINT_UNNOTICED, gone, lost->node->name, lost->resource, .event = step->event});
    g_hash_table_add(e->named, (gpointer)lost->resource);
}

/* ---- operations ---- */

struct entry *list_awaiting(incident_list_t *list, const struct event *operation)
{
    const struct service_state *s = list_service(list, operation->resource);
    const struct place *place = place_find(list, operation);

    for (enum role level = STARTED; level <= PROMOTED; level++) {
        if (s->open[level] != nullptr && s->open[level]->entry->incident) {
            return s->open[level]->entry;
        }
    }
    return place != nullptr ? place->failed_in : nullptr;
}

struct entry *list_failure_on(incident_list_t *list, const struct node_state *n)
{
    const struct outage *connection = list_service(list, n->name)->open[STARTED];
    struct entry *e = connection != nullptr && connection->entry->incident ? connection->entry : nullptr;

    for (unsigned i = 0; i < n->places->len; i++) {
        struct entry *other = ((const struct place *)n->places->pdata[i])->failed_in;

        e = other != nullptr && (e == nullptr || other->index > e->index) ? other : e;
    }
    return e;
}

bool list_is_news(incident_list_t *list, const struct event *operation)
{
    const struct place *place = place_find(list, operation);
    const char *task = operation->operation.task;
    bool is_reload =
        same_text(task, "start") && place != nullptr && place->role != STOPPED && !place->node->is_absent;

    return operation->kind == EVENT_FAILED ||
           !(same_text(task, "probe") || same_text(task, "monitor") || is_reload);
}

/* The cluster starts it here, so it no longer runs on a node that has gone. And the cluster acts only when it
 * knows the state on every node, so what no node has stated after a gap has ended in that gap. */
static void end_elsewhere(incident_list_t *list, const struct place *here, const struct step *step)
{
    const struct operation_event *op = &step->event->operation;
    bool is_only_copy = is_start(step->event) && !op->clone;
    bool is_action = !same_text(op->task, "probe") && !same_text(op->task, "monitor");
    bool is_alone = is_action && (!op->others || same_text(op->task, "promote"));

    for (unsigned i = 0; i < here->service->places->len; i++) {
        struct place *place = here->service->places->pdata[i];
        bool has_gone = place->node->is_absent ||
                        (place->node->is_guest && list_service(list, place->node->name)->count[STARTED] == 0);
        bool has_ended = (is_only_copy && has_gone) || (is_alone && place->is_unconfirmed);

        if (place != here && has_ended) {
            end_unseen(list, place,
                       &(struct step){step->event, step->entry, .at = place->stated, .is_unseen = true});
        }
    }
}

/* The role that the operation shows the resource to have had before. */
static enum role role_before(const struct event *event, bool is_known)
{
    const char *task = event->operation.task;

    if (event->kind == EVENT_DONE && same_text(task, "demote") && event->operation.role == STARTED) {
        return is_known ? STOPPED : PROMOTED;
    }
    return !is_known && (same_text(task, "stop") || same_text(task, "monitor")) ? STARTED : STOPPED;
}

void list_apply_operation(incident_list_t *list, struct entry *e, const struct event *event)
{
    const struct operation_event *op = &event->operation;
    bool is_known = place_find(list, event) != nullptr, failed = event->kind == EVENT_FAILED;
    bool is_probe = same_text(op->task, "probe");
    struct place *place = place_of(list, event);
    long long end = event->at + event->took_ms / 1000;
    struct step step = {event, e, .at = op->role > place->role ? end : event->at};

    place->failed_in = failed ? e : nullptr;
    if (op->device) {
        return;
    }
    end_elsewhere(list, place, &step);
    assume_role(list, place, role_before(event, is_known), &step);
    if (is_probe && op->role == STOPPED) {
        end_unseen(list, place, &(struct step){event, e, .at = place->stated, .is_unseen = true});
    } else if (is_departing_task(op->task) && !failed) {
        assume_role(list, place, place->left_as, &step);
    }
    bool was_active = place->role != STOPPED;

    set_role(list, place, op->role, &step);
    if (was_active && event->noticing > 0 && op->role == STOPPED && place->service->count[STARTED] > 0) {
        note_unnoticed_time(list, place, &step);
    }
    settle_first_copy(place, failed || is_start(event)       ? STOPPED
                             : same_text(op->task, "demote") ? PROMOTED
                             : same_text(op->task, "stop")   ? STARTED
                                                             : op->role);
    place->well = op->role == STOPPED ? 0 : failed ? place->well : end;
    place->started = is_start(event) && !was_active ? end : place->started;
    enum role wanted = same_text(op->task, "promote") ? PROMOTED : STARTED;

    if (failed && was_active && op->role == STOPPED) {
        end_guest(list, place, &step);
    }
    bool may_run_elsewhere = wanted == STARTED && list->is_cut && place->has_others;

    if (failed && place->service->count[wanted] == 0 && !may_run_elsewhere && !place->service->is_deleted &&
        !(is_probe && place->service->open[wanted] != nullptr)) {
        prolong(list, place, wanted, &step);
    }
    if (same_text(op->task, "start") && same_text(op->result, exec_status_str(EXEC_NOT_CONNECTED))) {
        note_lost_start(place->service);
    }
}

void list_apply_state(incident_list_t *list, const struct event *holds)
{
    const struct place *known = place_find(list, holds);
    bool was_demoted = known != nullptr && known->is_unconfirmed && holds->operation.role < known->role;
    struct place *place = place_of(list, holds);

    if (was_demoted) {
        set_role(list, place, holds->operation.role,
                 &(struct step){holds, .at = place->stated, .is_unseen = true});
    }
    place->stated = holds->at;
    if (place->node->is_absent) {
        place->held = holds;
        return;
    }
    assume_role(list, place, holds->operation.role, &(struct step){holds, .at = holds->at});
    settle_first_copy(place, holds->operation.role);
}

void list_apply_deletion(incident_list_t *list, const struct event *event)
{
    struct service_state *s = list_service(list, event->resource);

    s->is_deleted = !event->is_plain;
    s->deleted_at = event->at;
    close_as_deleted(s, event->at);
}

/* ---- nodes ---- */

void list_apply_gap(incident_list_t *list, const char *node)
{
    g_autoptr(GList) nodes = g_hash_table_get_values(list->nodes);

    list->gaps_ended++;
    for (const GList *i = nodes; i != nullptr; i = i->next) {
        struct node_state *n = i->data;

        if (node != nullptr && !same_text(n->name, node)) {
            continue;
        }
        n->told = nullptr;
        for (unsigned k = 0; k < n->places->len; k++) {
            ((struct place *)n->places->pdata[k])->is_unconfirmed = true;
        }
    }
}

/* The node's own record may end before its last results, or know better than the witness of its loss. */
static void take_held(incident_list_t *list, const struct event *held, const struct step *step)
{
    const struct place *known = place_find(list, held);
    bool is_later = known == nullptr || held->operation.call > known->call;
    /* an earlier event may have shown that already: a ring without the node, or the loss of its host */
    bool has_gone = known != nullptr && known->when_lost >= MAX(held->operation.role, STARTED);

    if (is_later && !has_gone) {
        assume_role(list, place_of(list, held), held->operation.role, step);
    }
    struct place *place = place_find(list, held);

    place->service->is_deleted = held->operation.orphan;
    if (held->operation.starting && place->service->count[STARTED] == 0 && !place->service->is_deleted &&
        (is_later || held->operation.call == place->call)) {
        prolong(list, place, STARTED, step);
        note_lost_start(place->service);
        place->when_lost = STARTED;
    }
}

void list_apply_loss(incident_list_t *list, struct node_state *n)
{
    const struct event *event = n->loss->event;
    const struct step step = {event, n->incident, n->loss, .at = event->at};

    for (unsigned i = 0; i < event->loss.held->len; i++) {
        take_held(list, event->loss.held->pdata[i], &step);
    }
    for (unsigned i = 0; i < n->places->len; i++) {
        struct place *place = n->places->pdata[i];
        bool was_active = place->role != STOPPED;

        place->when_lost = n->is_down ? STOPPED : MAX(place->when_lost, place->role);
        set_role(list, place, STOPPED, &step);
        if (was_active && place->service->count[STARTED] == 0) {
            end_guest(list, place, &step);
        } else if (was_active) {
            note_unnoticed_time(list, place, &step);
        }
    }
}

/* What it has left running, as in maintenance, counts for no other instance and is no outage. */
void list_apply_leaving(incident_list_t *list, struct node_state *n, const struct event *event)
{
    for (unsigned i = 0; i < n->places->len; i++) {
        struct place *place = n->places->pdata[i];

        for (enum role level = STARTED; level <= place->role; level++) {
            place->service->count[level]--;
        }
        place->left_as = MAX(place->left_as, place->role);
        place->stated = place->role != STOPPED ? event->at : place->stated;
        place->role = STOPPED;
    }
}

void list_apply_return(incident_list_t *list, struct node_state *n)
{
    for (unsigned i = 0; i < n->places->len; i++) {
        struct place *place = n->places->pdata[i];

        if (place->held != nullptr) {
            struct step step = {place->held,
                                .at = MAX(place->held->at, n->joined != nullptr ? n->joined->at : 0)};

            assume_role(list, place, place->held->operation.role, &step);
            settle_first_copy(place, place->role);
        }
        /* its next result may yet show that the copy ran on */
        for (enum role level = STARTED; level <= PROMOTED; level++) {
            if (place->ended_by[level] != nullptr) {
                place->ended_by[level]->first_copy = COPY_ENDED;
            }
        }
    }
}

void list_apply_unseen_end(incident_list_t *list, struct node_state *n, const struct event *event,
                           long long since)
{
    bool is_certain = event->kind != EVENT_MEMBERS;

    for (unsigned i = 0; i < n->places->len; i++) {
        struct place *place = n->places->pdata[i];
        const struct step step = {event, .at = since, .is_unseen = true};
        bool was_in_doubt = place->when_lost != STOPPED || place->failed_in != nullptr;
        enum role role = place->role;

        if (is_certain || role != STOPPED) {
            end_unseen(list, place, &step);
        }
        if (role != STOPPED && place->service->count[STARTED] == 0) {
            end_guest(list, place, &step);
        } else if (role != STOPPED) {
            note_unnoticed_time(list, place, &step);
        }
        if (is_certain) {
            place->service->fenced_at =
                was_in_doubt && event->kind == EVENT_FENCING ? event->at : place->service->fenced_at;
            place->failed_in = nullptr;
            settle_first_copy(place, STOPPED);
        } else {
            place->when_lost = MAX(place->when_lost, role);
        }
    }
}

/* ---- the figures ---- */

/* A node that is cut off may run the service until its fencing, and so may one where it has failed. */
static void measure_open(incident_list_t *list, struct outage *outage)
{
    const struct service_state *s = list_service(list, outage->resource);

    outage->since = last_spell(outage)->begin;
    outage->from = last_spell(outage)->from; /* where it ran last */
    outage->certain = MAX(outage->since, s->fenced_at);
    for (unsigned i = 0; i < s->places->len; i++) {
        const struct place *place = s->places->pdata[i];
        bool was_lost = place->when_lost >= (outage->promoted ? PROMOTED : STARTED);

        outage->certain = was_lost || place->failed_in != nullptr ? 0 : outage->certain;
        if (was_lost && place->node->is_absent && place->node->loss != nullptr &&
            !place->node->loss->event->remote) {
            outage->may_run_on = place->node->name;
        }
    }
}

static bool meets_tail(const incident_list_t *list, const struct spell *spell)
{
    for (unsigned i = 0; i < list->tails->len; i++) {
        const struct tail *tail = &g_array_index(list->tails, struct tail, i);

        if (tail->at < spell->end && spell->begin < tail->end) {
            return true;
        }
    }
    return false;
}

static void measure(incident_list_t *list, struct outage *outage)
{
    outage->first = first_spell(outage)->begin;
    outage->since = last_spell(outage)->end;
    outage->to = last_spell(outage)->to;
    if (outage->open) {
        measure_open(list, outage);
    }
    for (unsigned i = 0; i < outage->spells->len; i++) {
        struct spell *spell = outage->spells->pdata[i];
        bool may_run = (spell->end == 0 && outage->certain == 0) || spell->first_copy != COPY_ENDED;
        bool is_timed =
            spell->to != nullptr && spell->doubt == DOUBT_NONE && spell->first_copy != COPY_RAN_ON;

        spell->is_bound = spell->is_bound || (is_timed && meets_tail(list, spell));
        outage->first = MIN(outage->first, spell->begin); /* two partitions may each have seen one begin */
        outage->recovery = is_timed ? spell->end - spell->begin : UNTIMED;
        outage->seconds += MAX(outage->recovery, 0);
        outage->has_bound = outage->has_bound || (is_timed && spell->is_bound);
        outage->downs += !spell->resumed && !spell->found && !may_run;
    }
    outage->times = MAX(1, outage->downs);
}

void list_finish_outages(incident_list_t *list)
{
    for (unsigned i = 0; i < list->entries->len; i++) {
        GHashTableIter iter;
        gpointer outage;

        g_hash_table_iter_init(&iter, ((struct entry *)list->entries->pdata[i])->outages);
        while (g_hash_table_iter_next(&iter, &outage, nullptr)) {
            measure(list, outage);
        }
    }
}
