/* Attempts to connect to a remote node that has left in order (doc/design/remote-connections.md).
 *
 * A start of the connection would make the node count as online, so that services would prepare to move
 * there each time, and its failure would use up hosts and have the node fenced. So the connection stays
 * stopped for the scheduler, and an attempt is a probe with the meta-attribute "connect": the host connects
 * as for a start, and reports the connection as running or not. "Not running" is the expected result, so no
 * scheduler of any version sees a failure, and a host that does not know the attribute just probes. */
#include "pengine/actions/actions.h"

#include "pacemaker/common/config/history_entry.h"
#include "pacemaker/common/results.h"

#define DEFAULT_INTERVAL_S 30

struct turn {
    pe_node *host;
    bool pending;     /* its attempt has no result yet */
    bool known;       /* it has a result of the connection: that is not so after a refresh */
    int64_t tried_at; /* the date of that result */
};

/* Whether an order constraint keeps the connection from starting. */
static bool follows_stopped(const pe_sched *s, pe_rsc *connection)
{
    for (uint32_t i = 0; i < s->n_orderings; i++) {
        const struct pe_ordering *order = s->orderings[i];
        bool concerns = order->then_rsc == connection || order->then_rsc == pe_top(connection);

        if (!concerns || order->first_rsc == NULL || order->first_key == NULL) {
            continue;
        }
        bool needs_start =
            (order->flags & LF_RUN_LEFT) && (pe_ends_with(order->first_key->key, "_start_0") ||
                                             pe_ends_with(order->first_key->key, "_running_0"));

        if (needs_start && pe_top(order->first_rsc) != pe_top(connection) &&
            order->first_rsc->running.n == 0) {
            return true;
        }
    }
    return false;
}

static int64_t interval_of(const pe_rsc *connection)
{
    return connection->reconnect_ms >= 1000 ? connection->reconnect_ms / 1000 : DEFAULT_INTERVAL_S;
}

int64_t pe_attempt_interval(const pe_sched *s, const pe_node *remote)
{
    if (!remote->left || remote->unclean || remote->hosts.n == 0 || remote->conn->running.n > 0) {
        return 0;
    }
    pe_rsc *connection = remote->conn;
    bool disabled = s->stop_all || !connection->managed || pe_target_role(connection) == ROLE_STOPPED;
    bool lacks_quorum = !s->quorum && s->no_quorum_policy != QUORUM_IGNORE;

    if (disabled || lacks_quorum || follows_stopped(s, connection)) {
        return 0;
    }
    return interval_of(connection);
}

static struct turn turn_of(pe_sched *s, const pe_rsc *connection, pe_node *host, int64_t interval)
{
    struct turn turn = {.host = host, .known = pe_known_on(connection, host)};

    xml_foreach(op, pe_history_of(s, host->name, connection->id), "lrm_rsc_op") {
        int64_t when = int_parse(xml_get(op, "last-rc-change"), 0);

        turn.pending = turn.pending || entry_status(op) == EXEC_PENDING;
        if (when <= s->now.epoch + interval) { /* a clock that is ahead must not put the attempts off */
            turn.tried_at = MAX(turn.tried_at, when);
        }
    }
    return turn;
}

/* A pending attempt has to end before another begins. Then comes the host that has waited longest, so that
 * each gets its turn although rounds are aborted. */
static int compare_turns(const void *va, const void *vb)
{
    const struct turn *a = va, *b = vb;

    if (a->pending != b->pending) {
        return a->pending ? -1 : 1;
    }
    return a->tried_at < b->tried_at ? -1 : a->tried_at > b->tried_at;
}

/* Rounds begin at multiples of the interval, so that one transition serves all nodes that have left, and at
 * least half an interval after the last attempt, so that the DC comes to rest in between. */
static int64_t next_round(int64_t last, int64_t interval)
{
    return ((last + interval / 2) / interval + 1) * interval;
}

/* One host after the other, since an executor serves one host. A success aborts the transition. */
static void plan_round(pe_sched *s, pe_rsc *connection, const GArray *turns)
{
    pe_action *previous = NULL;

    for (guint i = 0; i < turns->len; i++) {
        pe_action *attempt = pe_probe_action(s, connection, g_array_index(turns, struct turn, i).host);

        pe_table_set(s, &attempt->meta, "connect", "true");
        if (previous != NULL) {
            pe_link(s, previous, attempt, LF_SEQ);
        }
        previous = attempt;
    }
}

static void try_node(pe_sched *s, const pe_node *remote, int64_t interval)
{
    g_autoptr(GArray) turns = g_array_new(FALSE, FALSE, sizeof(struct turn));
    bool unanswered = false;
    int64_t last = 0;

    for (uint32_t i = 0; i < remote->hosts.n; i++) {
        struct turn turn = turn_of(s, remote->conn, remote->hosts.v[i], interval);

        unanswered = unanswered || turn.pending || !turn.known;
        last = MAX(last, turn.tried_at);
        g_array_append_val(turns, turn);
    }
    if (unanswered || s->now.epoch >= next_round(last, interval)) {
        g_array_sort(turns, compare_turns); /* it is stable: the better host wins a tie */
        plan_round(s, remote->conn, turns);
        last = s->now.epoch;
    }
    pe_note_recheck(s, next_round(last, interval));
}

void pe_try_left_nodes(pe_sched *s)
{
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        const pe_node *n = s->nodes.v[i];

        if (n->conn == NULL) {
            continue;
        }
        bool is_leaving = n->in_use && n->conn->running.n > 0 && pe_shutdown_requested(n);
        int64_t interval = pe_attempt_interval(s, n);

        if (is_leaving) { /* the stop of its connection leads to no further transition */
            pe_note_recheck(s, next_round(s->now.epoch, interval_of(n->conn)));
        } else if (interval > 0) {
            try_node(s, n, interval);
        }
    }
}
