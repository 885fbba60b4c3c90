/* Actions on remote and guest nodes wait for the connection. */
#include "pengine/actions/actions.h"

/* Several hosts may have the connection, and only one has: it is of no use before it was made anew. */
bool pe_host_in_doubt(const pe_rsc *connection)
{
    return connection->container == NULL && connection->managed && connection->running.n > 1;
}

enum pe_remote_state pe_remote_state(const pe_node *n)
{
    const pe_rsc *c = n->conn;
    pe_node *host = pe_current(c, NULL, NULL);

    if (c->next == ROLE_STOPPED || c->assigned == NULL) {
        if (host != NULL && host->unclean) {
            return REMOTE_FAILED;
        }
        if (!c->failed) {
            return REMOTE_STOPPED;
        }
        if (c->next == ROLE_STOPPED && c->reconnect_ms != 0 && n->was_fenced && !pe_shutdown_requested(n)) {
            return REMOTE_UNKNOWN;
        }
        return REMOTE_FAILED;
    }
    if (host == NULL) {
        return REMOTE_UNKNOWN;
    }
    if (host->unclean || !host->online || (c->failed && !n->unclean)) {
        return REMOTE_RESTING;
    }
    if (pe_host_in_doubt(c) || (c->running.n > 1 && c->partial_target != NULL)) {
        return REMOTE_RESTING;
    }
    return REMOTE_ALIVE;
}

static bool lacks_probe(pe_sched *s, pe_rsc *r, pe_node *n)
{
    if (r->variant == PE_PRIMITIVE) {
        return r->req_fencing && pe_may_probe(s, r, n);
    }
    bool any = false, all = r->children.n > 0;

    for (uint32_t i = 0; i < r->children.n; i++) {
        bool is_contained = r->variant == PE_BUNDLE && r->children.v[i] == r->bundle->child;
        bool lacks = !is_contained && lacks_probe(s, r->children.v[i], n);

        any = any || lacks;
        all = all && lacks;
    }
    return pe_is_anonymous_clone(r) ? all : any; /* one instance answers for all */
}

/* Services that require fencing may run there, and nobody has looked for them. */
static bool may_hide_services(pe_sched *s, pe_node *n)
{
    for (uint32_t i = 0; n->discovery_enabled && i < s->resources.n; i++) {
        if (lacks_probe(s, s->resources.v[i], n)) {
            return true;
        }
    }
    return false;
}

/* Nobody has reached the node since the cluster started, so no claim says what it runs. The first failure of
 * its connection called for its fencing, which the connection's stop has not made needless. */
static bool is_abandoned(pe_sched *s, const pe_node *n)
{
    if (!n->use_unknown || n->was_fenced || !s->stonith_enabled || n->maintenance ||
        pe_remote_state(n) != REMOTE_STOPPED) {
        return false;
    }
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (pe_fail_count(s, n->conn, s->nodes.v[i], NULL, 0, NULL) > 0) {
            return true;
        }
    }
    return false;
}

/* If no device can fence the node, the DC records it as unused, and the next decision does not fence it. That
 * holds for a failed connection only if this transition stops it. */
static bool can_do_without_fencing(pe_sched *s, pe_node *n)
{
    if (n->use_unknown) {
        return true;
    }
    bool dc_records_use = xml_get(n->state, "in_use") != NULL;
    bool may_be_running = n->in_use && !n->was_fenced;
    bool is_empty = !pe_has_resources(s, n) && !(may_be_running && may_hide_services(s, n));

    return dc_records_use && is_empty && n->conn->assigned == NULL && n->conn->running.n > 0;
}

void pe_fence_if_unreachable(pe_sched *s, pe_node *n)
{
    if (pe_remote_state(n) != REMOTE_FAILED && !(is_abandoned(s, n) && may_hide_services(s, n))) {
        return;
    }
    pe_fence_request(s, n, "the connection is unrecoverable", false);
    if (can_do_without_fencing(s, n)) {
        pe_table_set(s, &pe_fence_action(s, n, NULL, true, NULL, false)->meta, "unseen", "true");
    }
}

static void after_start(pe_sched *s, pe_rsc *x, pe_action *a, uint32_t extra)
{
    pe_order_full(s, NULL, x, pe_key(s, x, TASK_START), NULL, a->rsc, NULL, a, LF_KEEP | LF_RUN_LEFT | extra);
}

static void before_stop(pe_sched *s, pe_action *a, pe_rsc *x, uint32_t extra)
{
    pe_order_full(s, NULL, a->rsc, NULL, a, x, pe_key(s, x, TASK_STOP), NULL, LF_KEEP | extra);
    if (a->flags & AF_MIG) { /* the old host loses a connection that migrates before it stops it */
        pe_order_full(s, NULL, a->rsc, NULL, a, x, pe_key(s, x, TASK_MIGRATE_TO), NULL, LF_KEEP | LF_SEQ);
    }
}

static enum pcmk_task effective_task(const pe_action *a)
{
    return a->task == TASK_MIGRATE_TO || a->task == TASK_MIGRATE_FROM ? TASK_STOP : a->task;
}

static bool known_task(enum pcmk_task t)
{
    switch (t) {
        case TASK_OTHER:
        case TASK_CANCEL:
        case TASK_DELETE:
        case TASK_MIGRATE_TO:
        case TASK_MIGRATE_FROM:
        case TASK_RELOAD:
        case TASK_LEGACY_RELOAD:
        case TASK_CLEAR_FAILCOUNT:
        case TASK_LRM_DELETE:
            return false;
        default:
            return true;
    }
}

static bool is_working(const pe_rsc *connection)
{
    return connection->running.n == 1 && pe_clean(connection->running.v[0]) && !connection->failed &&
           !connection->start_pending;
}

bool pe_guest_is_connected(const pe_node *guest)
{
    const pe_rsc *machine = guest->conn->container;

    return is_working(guest->conn) && machine->running.n > 0 && !machine->failed && !guest->reset_needed;
}

/* What a claim names probably runs, and has to be stopped before its machine is. */
bool pe_probes_before_move(const pe_action *a)
{
    const pe_rsc *connection = a->node->conn;

    if (a->precedes_reconnection) {
        return true;
    }
    if (a->task != TASK_MONITOR || a->interval > 0 || connection->container == NULL) {
        return false;
    }
    if (a->answers_claim && pe_guest_is_connected(a->node)) {
        return true;
    }
    return connection->running.n > 0 && !connection->failed && pe_moves_live(connection->container);
}

/* Its machine goes on, so that nothing can be asked for in it before it is connected again. */
static bool is_reconnected(const pe_rsc *connection)
{
    const pe_action *stop = pe_find_first(connection->container, TASK_STOP, NULL);

    return (connection->failed || connection->running.n == 0) && connection->assigned != NULL &&
           connection->next != ROLE_STOPPED && connection->container->running.n > 0 &&
           (stop == NULL || (stop->flags & (AF_OPTIONAL | AF_DANGLE)) ||
            connection->container->partial_target != NULL || pe_moves_live(connection->container));
}

static void order_guest_action(pe_sched *s, pe_action *a)
{
    pe_rsc *c = a->node->conn, *container = c->container;

    switch (effective_task(a)) {
        case TASK_START:
        case TASK_PROMOTE:
            after_start(s, container, a, LF_PULL_THEN);
            after_start(s, c, a, 0);
            break;
        case TASK_STOP:
        case TASK_DEMOTE:
            if (!container->failed && is_reconnected(c)) {
                after_start(s, c, a, 0);
            } else if (!container->failed) {
                before_stop(s, a, c, 0);
            }
            break;
        default:
            if (a->interval > 0) {
                if (known_task(a->task)) {
                    after_start(s, c, a, LF_PULL_THEN);
                }
            } else if (pe_probes_before_move(a)) {
                before_stop(s, a, c, 0);
            } else {
                after_start(s, c, a, 0);
            }
    }
}

static void order_remote_other(pe_sched *s, pe_action *a, enum pe_remote_state state)
{
    pe_rsc *c = a->node->conn;

    if (a->interval > 0) {
        after_start(s, c, a, LF_PULL_THEN);
        return;
    }
    if (a->task == TASK_MONITOR && state == REMOTE_FAILED) {
        pe_fence_request(s, a->node, "resources are in unknown state and connection is unrecoverable", false);
    }
    if (c->running.n > 0 && state == REMOTE_STOPPED) {
        before_stop(s, a, c, LF_RUN_LEFT);
    } else {
        after_start(s, c, a, 0);
    }
}

static void order_remote_action(pe_sched *s, pe_action *a)
{
    pe_rsc *c = a->node->conn;
    enum pe_remote_state state = pe_remote_state(a->node);

    switch (effective_task(a)) {
        case TASK_START:
        case TASK_PROMOTE:
            after_start(s, c, a, state == REMOTE_FAILED ? LF_PULL_THEN : 0);
            break;
        case TASK_STOP:
            if (state == REMOTE_ALIVE) {
                before_stop(s, a, c, LF_PULL_FIRST);
            } else if (state == REMOTE_FAILED) {
                pe_fence_request(s, a->node, "resources are active but connection is unrecoverable", false);
            } else if (c->next == ROLE_STOPPED) {
                before_stop(s, a, c, LF_PULL_FIRST);
            } else {
                after_start(s, c, a, 0);
            }
            break;
        case TASK_DEMOTE:
            if (state == REMOTE_RESTING || state == REMOTE_UNKNOWN) {
                after_start(s, c, a, 0);
            }
            break;
        default:
            order_remote_other(s, a, state);
    }
}

/* A move away from a remote node stops there only after the new connection is up. */
static void order_moves(pe_sched *s, pe_action *start)
{
    pe_rsc *r = start->rsc;

    for (uint32_t i = r->actions.n; i > 0; i--) {
        pe_action *other = r->actions.v[i - 1];

        if (other->task == TASK_STOP && other->node != NULL && other->node != start->node) {
            pe_order_full(s, NULL, start->node->conn, pe_key(s, start->node->conn, TASK_START), NULL, r, NULL,
                          other, LF_SEQ);
        }
    }
}

/* Nobody could tell the target what comes, nor ask it what has come. */
static void move_after_connection(pe_sched *s, pe_action *migrate_to)
{
    const pe_node *target = migrate_to->rsc->assigned;

    if (target != NULL && target->conn != NULL) {
        after_start(s, target->conn, migrate_to, 0);
    }
}

void pe_order_remote_actions(pe_sched *s)
{
    if (!s->have_remotes) {
        return;
    }
    for (uint32_t i = s->actions.n; i > 0; i--) {
        pe_action *a = s->actions.v[i - 1];

        if (a->rsc == NULL) {
            continue;
        }
        if (a->rsc->is_conn && a->task == TASK_CLEAR_FAILCOUNT) {
            pe_order_full(s, NULL, a->rsc, NULL, a, a->rsc, pe_key(s, a->rsc, TASK_START), NULL, LF_SEQ);
            continue;
        }
        if (a->task == TASK_MIGRATE_TO) {
            move_after_connection(s, a);
        }
        if (a->node == NULL || a->node->type != PE_REMOTE || (a->flags & AF_PSEUDO) ||
            a->node->conn == NULL) {
            continue;
        }
        if (a->task == TASK_START) {
            order_moves(s, a);
        }
        if (a->task == TASK_MIGRATE_FROM && a->rsc->partial_target == NULL) {
            after_start(s, a->node->conn, a, 0);        /* as its first half: move_after_connection() */
        } else if (a->node->conn->container != NULL) {
            order_guest_action(s, a);
        } else {
            order_remote_action(s, a);
        }
    }
}

void pe_add_with_inputs(pe_sched *s, GHashTable *actions, pe_action *last)
{
    g_autoptr(GPtrArray) open = g_ptr_array_new();

    for (g_ptr_array_add(open, last); open->len > 0;) {
        pe_action *a = g_ptr_array_steal_index(open, open->len - 1);

        if (a == NULL || !pe_eligible(s, a) || !g_hash_table_add(actions, a)) {
            continue;
        }
        for (uint32_t i = 0; i < a->before.n; i++) {
            if (a->before.v[i].flags != LF_NONE) {
                g_ptr_array_add(open, a->before.v[i].action);
            }
        }
    }
}

/* 1. A new resource is ordered before a connection, or before the machine of a guest node.
 * 2. Its start restarts the connection, whose start so waits for the resource's probes.
 * 3. Its probe on that very node would also wait for the connection's start. It uses the present connection.
 * Scenario: a_new_resource_before_a_connection_is_probed_through_the_present_one. */
static void probe_before_reconnection(pe_sched *s, pe_node *n, pe_action *stop)
{
    g_autoptr(GHashTable) awaited = g_hash_table_new(NULL, NULL);
    pe_action *start = pe_find_first(n->conn, TASK_START, NULL);

    pe_add_with_inputs(s, awaited, start);
    for (uint32_t i = 0; start != NULL && i < start->after.n; i++) {
        pe_action *a = start->after.v[i].action;

        if (a->node != n || !is_probe(a->task, a->interval) || !g_hash_table_contains(awaited, a)) {
            continue;
        }
        for (uint32_t k = 0; k < a->before.n; k++) {
            if (a->before.v[k].action == start) {
                a->before.v[k].flags = LF_NONE;
            }
        }
        a->precedes_reconnection = true;
        pe_link(s, a, stop, LF_SEQ);
        pe_link(s, a, pe_find_first(n->conn, TASK_MIGRATE_TO, NULL), LF_SEQ);
    }
}

void pe_probe_before_reconnections(pe_sched *s)
{
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        pe_node *n = s->nodes.v[i];
        bool is_usable = n->conn != NULL && (pe_is_guest(n) ? pe_guest_is_connected(n) : is_working(n->conn));
        pe_action *stop = is_usable ? pe_find_first(n->conn, TASK_STOP, NULL) : NULL;

        if (stop != NULL && pe_eligible(s, stop)) {
            probe_before_reconnection(s, n, stop);
        }
    }
}
