/* Actions that wait for each other.
 *
 * What happens on a remote node waits for its connection, which is a resource that waits for others. Orders
 * that are right one by one can so close a circle, and nothing in or behind it would ever be done. Some
 * orders only spare a service some of its time down: in a circle, one of these gives way. None does
 * if a circle remains all the same: the cluster would stop services, and then stall before their starts. */
#include "pengine/own/own.h"

/* What is lost without an order, the least first. */
enum loss {
    NOTHING,       /* the two actions do not need each other */
    STOPS_EARLY,   /* a service stops before it is known that its next node can be reached */
    STOPS_UNASKED, /* ... before it is known what runs on a remote node */
    ASKS_LATER,    /* a node is asked through its next connection */
    MAY_RESTART,   /* a live migration may lose its connection, and end as a stop and a start */
    CLOSES_EARLY,  /* the old host closes a connection that has migrated before a service has stopped */
    INDISPENSABLE,
};

enum visit { UNSEEN, ON_PATH, DONE };

/* An action on the path, which waits for the next one by this input. */
struct step {
    pe_action *action;
    uint32_t input;
};

struct search {
    struct step *path;
    uint32_t length;
    uint8_t *visit;   /* by serial */
    GArray *given_up; /* struct step */
    bool is_hopeless; /* a circle has only indispensable orders */
};

static bool takes_down(const pe_action *a)
{
    return a->task == TASK_STOP || a->task == TASK_STOPPED || a->task == TASK_DEMOTE ||
           a->task == TASK_DEMOTED || a->task == TASK_MIGRATE_TO;
}

static bool ends_connection_migration(const pe_action *a)
{
    return a->task == TASK_STOP && (a->flags & AF_MIG) && a->rsc != NULL && a->rsc->is_conn;
}

static enum loss loss_without_link(const pe_action *then, const struct pe_link *link)
{
    const pe_action *first = link->action;

    if (first->task == TASK_STONITH && (first->flags & AF_PSEUDO) && then->task == TASK_START &&
        then->rsc != NULL && then->rsc->is_conn && then->rsc->container == NULL) {
        return NOTHING; /* the connection to a remote node never ran in that guest */
    }
    if (first->task == TASK_START && first->rsc != NULL && first->rsc->is_conn &&
        then->task == TASK_CLEAR_FAILCOUNT) {
        return NOTHING; /* controllers do that without the node */
    }
    if (first->rsc == NULL || first->rsc == then->rsc || !takes_down(then) || (link->flags & LF_RUN_LEFT)) {
        return INDISPENSABLE;
    }
    if (takes_down(first) && (first->flags & AF_PSEUDO) && first->node != NULL && first->node->conn != NULL &&
        first->node->conn == then->rsc) {
        return NOTHING;
    }
    if (first->task == TASK_START && first->rsc->is_conn) {
        return STOPS_EARLY;
    }
    if (is_probe(first->task, first->interval) && first->node != NULL && first->node->conn != NULL) {
        return first->node->conn != then->rsc ? STOPS_UNASKED : ASKS_LATER;
    }
    if ((first->flags & AF_MIG) && then->task == TASK_MIGRATE_TO && first->node != NULL &&
        first->node->conn == then->rsc) {
        return MAY_RESTART;
    }
    if (takes_down(first) && ends_connection_migration(then)) {
        return CLOSES_EARLY;
    }
    return INDISPENSABLE;
}

static enum loss loss_without(const struct step *step)
{
    return loss_without_link(step->action, &step->action->inputs[step->input]);
}

static void give_way(const struct step *step)
{
    struct pe_link *link = &step->action->inputs[step->input];

    link->flags = LF_NONE;
    xml_foreach(trigger, step->action->triggers, "trigger") {
        if (xml_int_or(xml_first(trigger, NULL), "id", -1) == link->action->id) {
            xml_free(trigger);
            return;
        }
    }
}

static void enter(struct search *search, pe_action *a)
{
    search->visit[a->serial] = ON_PATH;
    search->path[search->length++] = (struct step){a, 0};
}

/* The end of the path waits for an action on it. The search goes on behind the order that gave way. */
static void open_circle(struct search *search, const pe_action *begin)
{
    struct step *step = &search->path[search->length - 1], *weakest = step;

    while (step > search->path && step->action != begin) {
        step--;
        weakest = loss_without(step) < loss_without(weakest) ? step : weakest;
    }
    search->is_hopeless = loss_without(weakest) == INDISPENSABLE;
    weakest->action->inputs[weakest->input].accepted = false;
    g_array_append_val(search->given_up, *weakest);
    while (&search->path[search->length - 1] != weakest) {
        search->visit[search->path[--search->length].action->serial] = UNSEEN;
    }
    weakest->input++;
}

static void take_step(struct search *search)
{
    struct step *step = &search->path[search->length - 1];
    const struct pe_link *link;

    if (step->input == step->action->n_inputs) {
        search->visit[step->action->serial] = DONE;
        search->length--;
        return;
    }
    link = &step->action->inputs[step->input];
    if (!link->accepted || search->visit[link->action->serial] == DONE) {
        step->input++;
    } else if (search->visit[link->action->serial] == ON_PATH) {
        open_circle(search, link->action);
    } else {
        enter(search, link->action);
    }
}

void own_open_circles(pe_sched *s)
{
    if (!s->have_remotes) {
        return;
    }
    size_t n = (size_t)s->priv->action_serial + 1;
    g_autoptr(GArray) given_up = g_array_new(false, false, sizeof(struct step));
    struct search search = {
        .path = g_new0(struct step, n), .visit = g_new0(uint8_t, n), .given_up = given_up};

    for (uint32_t i = 0; i < s->actions.n && !search.is_hopeless; i++) {
        if (search.visit[s->actions.v[i]->serial] == UNSEEN) {
            enter(&search, s->actions.v[i]);
        }
        while (search.length > 0 && !search.is_hopeless) {
            take_step(&search);
        }
    }
    for (guint i = 0; i < given_up->len; i++) {
        const struct step *step = &g_array_index(given_up, struct step, i);

        if (search.is_hopeless) {
            step->action->inputs[step->input].accepted = true;
        } else {
            give_way(step);
        }
    }
    g_free(search.visit);
    g_free(search.path);
}

/* ---- live migrations that wait for themselves ---- */

static bool has_instance_with(pe_sched *s, pe_rsc *r, enum pcmk_task task)
{
    for (uint32_t i = 0; i < r->children.n; i++) {
        if (has_instance_with(s, r->children.v[i], task)) {
            return true;
        }
    }
    const pe_action *a = r->children.n == 0 ? pe_find_first(r, task, NULL) : NULL;

    return a != NULL && !(a->flags & AF_OPTIONAL) && pe_eligible(s, a);
}

/* The pseudo actions of a notification can still be optional here. pe_notifications() requires them later, if
 * an instance has the action that they announce. */
static bool is_due_notification(pe_sched *s, const pe_action *a)
{
    bool is_notification = (a->task == TASK_NOTIFY || a->task == TASK_NOTIFIED) && (a->flags & AF_PSEUDO);

    return is_notification && (a->flags & AF_RUNNABLE) &&
           has_instance_with(s, a->rsc, task_named(pe_table_get(&a->meta, "notify_operation")));
}

static bool will_be_in_graph(pe_sched *s, const pe_action *a)
{
    return pe_eligible(s, a) || is_due_notification(s, a);
}

/* Only the orders count that pe_disable_invalid_links() and own_open_circles() will keep. */
static bool stays_input(pe_sched *s, pe_action *then, uint32_t i)
{
    struct pe_link link = then->before.v[i]; /* a copy, because the question can disable it */
    bool gives_way = link.flags == LF_LOAD && then->task == TASK_MIGRATE_TO;

    if (gives_way || pe_link_is_invalid(then, &link)) {
        return false;
    }
    bool is_accepted =
        pe_input_accepted(s, then, &link) || (link.flags != LF_NONE && is_due_notification(s, link.action));

    return is_accepted && loss_without_link(then, &link) == INDISPENSABLE;
}

static bool waits_for_migration(pe_sched *s, pe_action *last, const pe_rsc *migrant)
{
    g_autoptr(GHashTable) seen = g_hash_table_new(NULL, NULL);
    g_autoptr(GPtrArray) open = g_ptr_array_new();

    for (g_ptr_array_add(open, last); open->len > 0;) {
        pe_action *a = g_ptr_array_steal_index(open, open->len - 1);

        if (a == NULL || !will_be_in_graph(s, a)) {
            continue;
        }
        if (a->rsc == migrant && a->task == TASK_MIGRATE_TO && g_hash_table_size(seen) > 0) {
            return true;
        }
        if (!g_hash_table_add(seen, a)) {
            continue;
        }
        for (uint32_t i = 0; i < a->before.n; i++) {
            if (stays_input(s, a, i)) {
                g_ptr_array_add(open, a->before.v[i].action);
            }
        }
    }
    return false;
}

/* Whether the action is in a cycle, or behind one, that no migration is part of. visit: by serial */
static bool stalls_without_migrations(pe_sched *s, pe_action *a, uint8_t *visit)
{
    if (a->task == TASK_MIGRATE_TO || a->task == TASK_MIGRATE_FROM || !will_be_in_graph(s, a)) {
        return false;
    }
    if (visit[a->serial] != UNSEEN) {
        return visit[a->serial] == ON_PATH;
    }
    visit[a->serial] = ON_PATH;
    for (uint32_t i = 0; i < a->before.n; i++) {
        if (stays_input(s, a, i) && stalls_without_migrations(s, a->before.v[i].action, visit)) {
            return true;
        }
    }
    visit[a->serial] = DONE;
    return false;
}

/* 1. A resource is to migrate into a guest node whose machine restarts, so it waits for the new connection.
 * 2. The machine's stop waits for that of a clone's instance in the guest.
 * 3. The resource is ordered after that clone, so the instance waits for the migration's end.
 * Upstream lacks the first wait: it migrates the resource, and then stops the machine beneath it. */
static bool target_waits_for(pe_sched *s, const pe_action *arrival)
{
    pe_rsc *connection = arrival->node != NULL ? arrival->node->conn : NULL;

    return connection != NULL &&
           waits_for_migration(s, pe_find_first(connection, TASK_START, NULL), arrival->rsc);
}

/* The resource is ordered after something that restarts. So its migration waits for that start, and its stop
 * on the source, which ends the migration, comes before that stop. If its start would stall all the same,
 * the resource had better go on running. */
static bool waits_for_itself(pe_sched *s, pe_rsc *migrant)
{
    pe_action *start = pe_find_first(migrant, TASK_START, NULL);

    if (migrant->is_conn || start == NULL ||
        !waits_for_migration(s, pe_find_first(migrant, TASK_MIGRATE_TO, NULL), migrant)) {
        return false;
    }
    uint8_t *visit = g_new0(uint8_t, (size_t)s->priv->action_serial + 1);
    bool stalls = stalls_without_migrations(s, start, visit);

    g_free(visit);
    return !stalls;
}

/* No order can give way in these cycles, so the resource moves by a stop and a start. */
void own_drop_circular_migrations(pe_sched *s)
{
    for (uint32_t i = 0; i < s->actions.n; i++) {
        pe_action *a = s->actions.v[i];

        if (a->task == TASK_MIGRATE_FROM && (target_waits_for(s, a) || waits_for_itself(s, a->rsc))) {
            pe_block_action(s, a);
        }
    }
}
