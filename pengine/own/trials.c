/* A guest's container runs, but nothing shows a connection to the guest.
 *
 * Upstream recovers the guest at once. Quorate tries the connection first. A live migration is the usual
 * cause, so the mark of the stop that precedes one is here too. */
#include "lib/common/config/claim.h"
#include "pengine/own/own.h"

static bool must_do(pe_rsc *r, enum pcmk_task task)
{
    const pe_action *a = pe_find_first(r, task, NULL);

    return a != NULL && !(a->flags & AF_OPTIONAL);
}

/* Whether the connection can start, and will then find the same machine. */
static bool can_connect(pe_sched *s, pe_rsc *connection)
{
    pe_rsc *container = connection->container;

    if (connection->assigned == NULL || pe_effective_quorum_policy(s, connection) != QUORUM_IGNORE) {
        return false;
    }
    if (!own_may_try_connection(s, connection, connection->assigned)) {
        return false;
    }
    if (container->assigned == NULL || must_do(container, TASK_STOP) || must_do(container, TASK_START)) {
        return false;
    }
    if (container->partial_target != NULL) {
        return container->assigned == container->partial_target &&
               pe_can_migrate(container, container->partial_source);
    }
    return pe_runs_on(container, container->assigned) || pe_moves_live(container);
}

/* The connection's start does not wait for that of its container. */
static void drop_ordering(pe_sched *s, pe_rsc *connection)
{
    const struct pe_keyset *first = pe_key(s, connection->container, TASK_START);
    const struct pe_keyset *then = pe_key(s, connection, TASK_START);

    for (uint32_t i = 0; i < s->n_orderings; i++) {
        pe_ordering *o = s->orderings[i];

        if (o->first_key == first && o->then_key == then) {
            o->flags = LF_NONE;
        }
    }
}

static bool migrates(const pe_rsc *container)
{
    return container->partial_target != NULL || pe_moves_live(container);
}

/* An ordering may yet restart the container, and the guest's resources have to stop before that. So the
 * connection comes first. Its start ends the transition, and the next one has an ordinary guest node. */
static void connect_or_fence(pe_sched *s, pe_node *guest)
{
    pe_rsc *connection = guest->conn;

    if (!can_connect(s, connection)) {
        pe_fence_request(s, guest, "resources are active there, and it cannot be connected", false);
    } else if (!migrates(connection->container)) {
        drop_ordering(s, connection);
        pe_order(s, connection, TASK_START, connection->container, TASK_STOP, LF_SEQ);
    }
}

static bool runs_managed(const pe_node *n)
{
    for (uint32_t i = 0; i < n->running.n; i++) {
        if (n->running.v[i]->managed) {
            return true;
        }
    }
    return false;
}

void own_connect_guests(pe_sched *s)
{
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        pe_node *n = s->nodes.v[i];

        if (own_guest_awaits_connection(s, n) && runs_managed(n)) {
            connect_or_fence(s, n);
        }
    }
}

/* The orderings may have turned the migration into a restart, or may let it wait for a stop or a probe in the
 * guest, which needs the connection. */
static bool can_migrate_first(pe_sched *s, pe_action *connect)
{
    const pe_action *arrival = pe_find_first(connect->rsc->container, TASK_MIGRATE_FROM, NULL);
    g_autoptr(GHashTable) awaited = g_hash_table_new(NULL, NULL);

    for (uint32_t i = 0; i < connect->before.n; i++) {
        if (connect->before.v[i].flags != LF_NONE) {
            own_add_with_inputs(s, awaited, connect->before.v[i].action);
        }
    }
    return arrival != NULL && pe_eligible(s, arrival) && !g_hash_table_contains(awaited, connect);
}

/* Any host can connect, wherever the machine is. The next decision then has an ordinary guest node. */
static void connect_before_migration(pe_sched *s, pe_action *connect)
{
    static const enum pcmk_task steps[] = {TASK_MIGRATE_TO, TASK_MIGRATE_FROM, TASK_STOP};
    pe_rsc *container = connect->rsc->container;

    for (uint32_t i = 0; i < connect->before.n; i++) {
        const pe_action *first = connect->before.v[i].action;

        if (first->rsc == container && first->task != TASK_MONITOR) {
            connect->before.v[i].flags = LF_NONE;
        }
    }
    for (size_t i = 0; i < G_N_ELEMENTS(steps); i++) {
        const struct pe_action_vec *actions = pe_actions_of(container, steps[i]);

        for (uint32_t k = 0; k < actions->n; k++) {
            pe_link(s, connect, actions->v[k], LF_SEQ);
        }
    }
}

/* Upstream would recover these guests at once, so the starts of their connections must cost no more than a
 * probe. The host makes one attempt, and records a stop if that fails. */
void own_mark_trials(pe_sched *s)
{
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        pe_node *n = s->nodes.v[i];
        bool is_tried = own_guest_awaits_connection(s, n) && runs_managed(n);
        pe_action *start = is_tried ? pe_find_first(n->conn, TASK_START, NULL) : NULL;

        if (start == NULL) {
            continue;
        }
        pe_table_set(s, &start->meta, "trial", "true");
        if (migrates(n->conn->container) && !can_migrate_first(s, start)) {
            connect_before_migration(s, start);
        }
    }
}

/* The stop of a connection erases the node's attributes, such as its promotion scores. Only the scheduler
 * knows that the guest goes on running. A guest that stops must lose them, or the next decision would promote
 * an instance there by its former score. */
void own_mark_migrating_guests(pe_sched *s)
{
    if (claims_of(s->cib) == nullptr) { /* the input is not from Quorate's DC */
        return;
    }
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        pe_node *n = s->nodes.v[i];

        if (!pe_is_guest(n) || n->shutdown) {
            continue;
        }
        const pe_action *departure = pe_find_first(n->conn->container, TASK_MIGRATE_TO, nullptr);
        pe_action *stop = pe_find_first(n->conn, TASK_STOP, nullptr);

        if (departure != nullptr && stop != nullptr && pe_eligible(s, departure)) {
            pe_table_set(s, &stop->meta, "guest_migrates", "true");
        }
    }
}
