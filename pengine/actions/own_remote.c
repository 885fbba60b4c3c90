/* Quorate's own rules within the stages of remote.c and probes.c (doc/design/own-rules.md). They are no
 * stage of their own, because the order in which actions and orderings are made is part of the result. */
#include "pengine/actions/actions.h"

/* Several hosts may have the connection, and only one has: it is of no use before it was made anew. */
bool own_host_in_doubt(const pe_rsc *connection)
{
    return connection->container == NULL && connection->managed && connection->running.n > 1;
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

bool own_is_still_to_be_fenced(pe_sched *s, pe_node *n)
{
    return is_abandoned(s, n) && may_hide_services(s, n);
}

/* The node was fenced, or its connection was stopped with nothing active there, and nobody has connected
 * since. A fencing would prove nothing new. Only Quorate's DC gives every remote node an in_use. */
bool own_is_known_empty(const pe_sched *s, const pe_node *n)
{
    const char *use = xml_get(n->state, "in_use");

    return use != nullptr && (n->was_fenced || same_word(use, "false")) && !pe_has_resources(s, n);
}

/* If no device can fence the node, the DC records it as unused, and the next decision does not fence it. That
 * holds for a failed connection only if this transition stops it. */
bool own_can_do_without_fencing(pe_sched *s, pe_node *n)
{
    if (n->use_unknown) {
        return true;
    }
    bool dc_records_use = xml_get(n->state, "in_use") != NULL;
    bool may_be_running = n->in_use && !n->was_fenced;
    bool is_empty = !pe_has_resources(s, n) && !(may_be_running && may_hide_services(s, n));

    return dc_records_use && is_empty && n->conn->assigned == NULL && n->conn->running.n > 0;
}

bool own_connection_works(const pe_rsc *connection)
{
    return connection->running.n == 1 && pe_clean(connection->running.v[0]) && !connection->failed &&
           !connection->start_pending;
}

bool own_guest_is_connected(const pe_node *guest)
{
    const pe_rsc *machine = guest->conn->container;

    return own_connection_works(guest->conn) && machine->running.n > 0 && !machine->failed &&
           !guest->reset_needed;
}

/* What a claim names probably runs, and has to be stopped before its machine is. */
bool own_probes_before_move(const pe_action *a)
{
    const pe_rsc *connection = a->node->conn;

    if (a->precedes_reconnection) {
        return true;
    }
    if (a->task != TASK_MONITOR || a->interval > 0 || connection->container == NULL) {
        return false;
    }
    if (a->answers_claim && own_guest_is_connected(a->node)) {
        return true;
    }
    return connection->running.n > 0 && !connection->failed && pe_moves_live(connection->container);
}

/* Its machine goes on, so that nothing can be asked for in it before it is connected again. */
bool own_is_reconnected(const pe_rsc *connection)
{
    const pe_action *stop = pe_find_first(connection->container, TASK_STOP, NULL);

    return (connection->failed || connection->running.n == 0) && connection->assigned != NULL &&
           connection->next != ROLE_STOPPED && connection->container->running.n > 0 &&
           (stop == NULL || (stop->flags & (AF_OPTIONAL | AF_DANGLE)) ||
            connection->container->partial_target != NULL || pe_moves_live(connection->container));
}

/* Nobody could tell the target what comes, nor ask it what has come. */
void own_move_after_connection(pe_sched *s, pe_action *migrate_to)
{
    const pe_node *target = migrate_to->rsc->assigned;

    if (target != NULL && target->conn != NULL) {
        pe_after_start(s, target->conn, migrate_to, 0);
    }
}
