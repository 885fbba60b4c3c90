/* What the history says of a live migration.
 *
 * A migration has a departure (migrate_to, on the source), an arrival (migrate_from, on the target), and a
 * stop on the source. The entries of the first two stay for good, and a refresh or a restart can erase the
 * history of either node. read_migration() gives the migration one state, and apply() draws the consequences.
 * tests/unit/pengine/decisions/migration_states.txt has cases for each step. */
#include "pengine/unpack/history.h"

enum migration_state {
    MIGRATION_SETTLED,    /* later entries say where the resource is */
    MIGRATION_LOCAL,      /* it was active on this node, and the migration says nothing of the other */
    MIGRATION_ARRIVED,    /* only the stop on the source is left */
    MIGRATION_UNFINISHED, /* it has left, and its arrival can still be requested */
    MIGRATION_UNPROBED,   /* it has left for a node that has yet to be probed */
    MIGRATION_BROKEN,     /* one half has failed, so it may be active on both nodes */
    MIGRATION_STRANDED,   /* the departure has failed, and only the source needs a stop */
    MIGRATION_LOST,       /* it has left, and is not on the target */
};

struct migration {
    struct evaluation *e;
    enum migration_entry entry; /* the one that is being read, in the history of e->node */
    const char *source, *target;
    const struct history_entry *departure, *arrival; /* the half of the other node may be NULL */
};

/* ---- finding entries ---- */

static const struct pe_history *history_on(const struct migration *m, const char *node)
{
    return pe_history_on(m->e->s, node, m->e->r->id);
}

/* The one entry of that task there; two count as none. A half of a migration must name the partner. */
static const struct history_entry *only_entry(const struct migration *m, enum pcmk_task task,
                                              const char *node, const char *partner)
{
    const char *field = task == TASK_MIGRATE_TO ? "migrate_target" : "migrate_source";
    const struct history_entry *found = NULL;
    const struct pe_history *history = history_on(m, node);

    pe_foreach_entry(op, history) {
        if (op->task != task || (partner != NULL && !same_word(xml_get(op->xml, field), partner))) {
            continue;
        }
        if (found != NULL) {
            return NULL;
        }
        found = op;
    }
    return found;
}

static bool has_returned(const struct history_entry *op, enum ocf_exit rc)
{
    return op != NULL && op->rc == rc && op->status == EXEC_DONE;
}

static const struct history_entry *if_successful(const struct history_entry *op)
{
    return has_returned(op, OCF_OK) ? op : NULL;
}

/* Whether the arrival belongs to an earlier migration from the same source. Between DCs whose transitions
 * cannot be compared only the clocks say so, and they may differ. They are overruled if the DC that asked for
 * the arrival went on to ask the source for something that followed the departure. */
static bool is_of_earlier_migration(const struct migration *m)
{
    const struct history_entry *arrival = m->arrival, *departure = m->departure;

    if (!history_earlier_transition(arrival, departure)) {
        return false;
    }
    if (if_successful(arrival) == NULL || history_is_numbered_with(arrival, departure)) {
        return true;
    }
    pe_foreach_entry(op, m->e->history) {
        if (history_compare(op, departure, true) > 0 && history_same_dc(op, arrival) &&
            !history_earlier_transition(op, arrival)) {
            return false;
        }
    }
    return true;
}

/* False: the entry lacks a node's name, or is in the history of another node than the one that ran it. */
static bool find_halves(struct migration *m, const struct history_entry *op)
{
    m->source = xml_get(op->xml, "migrate_source");
    m->target = xml_get(op->xml, "migrate_target");
    if (m->source == NULL || m->target == NULL ||
        !same_word(m->entry == ARRIVAL_FAILED ? m->target : m->source, m->e->node->name)) {
        return false;
    }
    if (m->entry == ARRIVAL_FAILED) {
        m->departure = if_successful(only_entry(m, TASK_MIGRATE_TO, m->source, m->target));
        m->arrival = op;
        return true;
    }
    m->departure = op;
    m->arrival = only_entry(m, TASK_MIGRATE_FROM, m->target, m->source);
    if (m->entry == DEPARTURE_FAILED) {
        m->arrival = if_successful(m->arrival);
    } else if (m->arrival != NULL && is_of_earlier_migration(m)) {
        m->arrival = NULL;
    }
    return true;
}

/* ---- what has happened since ---- */

/* An entry is compared with its own node's half of the migration, and with the other if that is missing. */
static bool is_later(const struct migration *m, const char *node, const struct history_entry *op)
{
    bool is_target = same_word(node, m->target);
    const struct history_entry *own = is_target ? m->arrival : m->departure,
                               *other = is_target ? m->departure : m->arrival;

    return own != NULL ? history_compare(op, own, true) > 0 : history_surely_later(op, other);
}

static bool has_acted_since(const struct migration *m, const char *node)
{
    const struct pe_history *history = history_on(m, node);

    pe_foreach_entry(op, history) {
        if ((op->task == TASK_START || op->task == TASK_STOP || task_is_migration(op->task)) &&
            is_later(m, node, op)) {
            return true;
        }
    }
    return false;
}

/* A monitor for the role Stopped has an entry beside the probe's. */
static bool was_found_stopped_since(const struct migration *m, const char *node)
{
    const struct pe_history *history = history_on(m, node);
    bool is_stopped = false;

    pe_foreach_entry(op, history) {
        if (op->task != TASK_MONITOR || op->status == EXEC_PENDING) {
            continue;
        }
        if (!has_returned(op, OCF_NOT_RUNNING) || !is_later(m, node, op)) {
            return false;
        }
        is_stopped = true;
    }
    return is_stopped;
}

static bool has_gone_on(const struct migration *m, const char *node)
{
    return has_acted_since(m, node) || was_found_stopped_since(m, node);
}

/* Anything but pending operations is recorded there. */
static bool is_known_on(const struct migration *m, const char *node)
{
    const struct pe_history *history = history_on(m, node);

    pe_foreach_entry(op, history) {
        if (op->rc != OCF_UNKNOWN && xml_get(op->xml, "rc-code") != NULL) {
            return true;
        }
    }
    return false;
}

/* A recurring monitor begins only where the cluster has accepted the resource as started. Any other result
 * must be later than the source's: a probe before that may have seen a resource that was half received. */
static bool has_looked_at_target(const struct migration *m, const struct history_entry *on_source)
{
    const struct pe_history *history = history_on(m, m->target);

    pe_foreach_entry(op, history) {
        const struct history_entry entry = entry_strictly(op);
        bool is_result = entry.status == EXEC_DONE && entry_shows(&entry) != SHOWS_NOTHING;
        bool is_monitored = entry.interval_ms > 0 && has_returned(op, OCF_OK);

        if ((is_result && history_earlier_transition(on_source, op)) ||
            (is_monitored && history_earlier_transition(m->departure, op))) {
            return true;
        }
    }
    return false;
}

/* The source has stopped or started the resource since, and the cluster has looked at the target too. */
static bool is_superseded(const struct migration *m)
{
    pe_foreach_entry(op, m->e->history) {
        const struct history_entry entry = entry_strictly(op);
        bool sets_state = entry_shows(&entry) == SHOWS_STOPPED || entry.task == TASK_START;

        if (sets_state && is_later(m, m->source, op) && has_looked_at_target(m, op)) {
            return true;
        }
    }
    return false;
}

/* The migration's own transition went on to the stop on the source, which waits for the arrival. */
static bool was_completed(const struct migration *m)
{
    const struct history_entry *stop = if_successful(only_entry(m, TASK_STOP, m->source, NULL));

    return stop != NULL && history_same_transition(stop, m->departure);
}

/* A probe for a claim takes the place of the stop that followed the departure. */
static bool was_source_found_empty(const struct migration *m)
{
    const struct history_entry last = pe_latest_entry(m->e->history);
    int departed = m->departure->transition;

    return departed >= 0 && last.transition > departed && last.task == TASK_MONITOR &&
           entry_shows(&last) == SHOWS_STOPPED;
}

/* That probe can also find the resource, which a failed migration back to the source has left there. */
static bool was_source_found_active(const struct migration *m)
{
    const struct history_entry last = pe_latest_entry(m->e->history);
    int departed = m->departure->transition;

    return departed >= 0 && last.transition > departed && last.task == TASK_MONITOR &&
           last.interval_ms == 0 && has_returned(&last, OCF_OK);
}

/* ---- the other node ---- */

static const char *other_name(const struct migration *m)
{
    return m->entry == ARRIVAL_FAILED ? m->source : m->target;
}

/* A remote node's own history may be read later, so this finds out whether that node is up. */
static pe_node *other_node(const struct migration *m)
{
    pe_node *n = pe_node_by_name(m->e->s, other_name(m));

    if (n != NULL && n->type == PE_REMOTE && !n->unpacked) {
        pe_remote_online(n);
    }
    return n;
}

static bool is_online(const pe_node *n)
{
    return n != NULL && n->online;
}

/* ---- the state ---- */

static enum migration_state read_migration(const struct migration *m)
{
    bool source_has_acted = has_acted_since(m, m->source);
    bool other_is_known = is_known_on(m, other_name(m));
    bool other_has_gone_on = has_gone_on(m, other_name(m));

    /* 1. A failed half may have left the resource on the other node too, unless that has gone on since. */
    if (m->entry != DEPARTED && other_is_known && !other_has_gone_on) {
        return is_online(other_node(m)) ? MIGRATION_BROKEN : MIGRATION_LOCAL;
    }
    /* 2. Otherwise a failed half concerns only its own node. The other steps read a successful departure. */
    if (m->entry != DEPARTED) {
        return m->entry == DEPARTURE_FAILED && !source_has_acted ? MIGRATION_STRANDED : MIGRATION_LOCAL;
    }
    /* 3. The migration is over if both nodes have gone on. The entry of the arrival may be erased by now. */
    if ((m->arrival != NULL ? source_has_acted : is_superseded(m)) ||
        (other_has_gone_on && has_gone_on(m, m->source))) {
        return MIGRATION_SETTLED;
    }
    const pe_node *target = other_node(m);
    bool arrival_has_ended = m->arrival != NULL && m->arrival->status != EXEC_PENDING;

    /* 4. The arrival has succeeded. If the resource is back on the source by now, a stop alone would end it
     *    while it counts as started, so it is recovered. */
    if (has_returned(m->arrival, OCF_OK)) {
        return other_has_gone_on && was_source_found_active(m) ? MIGRATION_LOST : MIGRATION_ARRIVED;
    }
    /* 5. The target has no history, so the resource may run there or nowhere. Its probe will show which. */
    if (is_online(target) && !other_is_known && !arrival_has_ended) {
        return source_has_acted ? MIGRATION_LOCAL : MIGRATION_UNPROBED;
    }
    /* 6. The target has done nothing since, so it has the resource. */
    if (is_online(target) && !other_has_gone_on) {
        return arrival_has_ended ? MIGRATION_BROKEN : MIGRATION_UNFINISHED;
    }
    /* 7. The target does not have it, or cannot be asked, in which case the migration's claim stands for it.
     *    That is a failure, unless the source has nothing left to recover: no stop would be sent there, and
     *    every decision would restart the resource wherever it runs. */
    return source_has_acted || was_source_found_empty(m) ? MIGRATION_LOCAL : MIGRATION_LOST;
}

/* ---- what follows from it ---- */

static void request_stop_here(struct evaluation *e)
{
    struct pe_node_vec *v = &e->r->dangling;

    PE_PUSH(e->s, v, e->node);
    for (uint32_t i = v->n - 1; i > 0; i--) {
        v->v[i] = v->v[i - 1];
    }
    v->v[0] = e->node;
}

static void apply(const struct migration *m, enum migration_state state)
{
    struct evaluation *e = m->e;
    pe_rsc *r = e->r;

    r->role = state == MIGRATION_ARRIVED ? ROLE_STOPPED : ROLE_STARTED;
    switch (state) {
    case MIGRATION_SETTLED:
    case MIGRATION_LOCAL: break;
    case MIGRATION_ARRIVED:
    case MIGRATION_STRANDED: request_stop_here(e); break;
    case MIGRATION_UNFINISHED:
        pe_add_running(e->s, r, other_node(m), false);
        if (e->node->online) {
            r->partial_source = e->node;
            r->partial_target = other_node(m);
            e->move_completed = was_completed(m);
        }
        break;
    case MIGRATION_UNPROBED: r->migratable = false; break;
    case MIGRATION_BROKEN: pe_add_running(e->s, r, other_node(m), m->entry != DEPARTURE_FAILED); break;
    case MIGRATION_LOST:
        r->failed = r->stop_wanted = true;
        r->migratable = false;
        break;
    }
}

void history_migration(struct evaluation *e, const struct history_entry *op, enum migration_entry entry)
{
    static const char *const names[] = {
        [MIGRATION_LOCAL] = "local",
        [MIGRATION_ARRIVED] = "arrived",
        [MIGRATION_UNFINISHED] = "unfinished",
        [MIGRATION_UNPROBED] = "unprobed",
        [MIGRATION_BROKEN] = "broken",
        [MIGRATION_STRANDED] = "stranded",
        [MIGRATION_LOST] = "lost",
    };
    struct migration m = {.e = e, .entry = entry};
    enum migration_state state = find_halves(&m, op) ? read_migration(&m) : MIGRATION_SETTLED;

    if (state != MIGRATION_SETTLED) {
        pe_message(e->s, PE_INFO, __func__, "The migration of %s from %s to %s is recorded on %s as %s",
                   e->r->id, m.source, m.target, e->node->name, names[state]);
        apply(&m, state);
    }
}
