/* Orders hold between the agents' calls: those of constraints, of groups and of ordered clones. */
#include "tests/sim/cluster/healthy/model.h"

/* Between interleaved clones an order holds on each node by itself. Else this is NULL, for all nodes. */
static const struct host *scope_of(const struct order *order, const struct copy *copy, bool is_upwards)
{
    const struct unit *later = is_upwards ? order->then : order->first;
    bool is_per_node = is_cloned(order->first) && is_cloned(order->then) && later->interleaved;

    return is_per_node ? copy->host : NULL;
}

static bool is_in(const struct copy *copy, const struct host *scope)
{
    return scope == NULL || copy->host == scope;
}

/* On how many nodes the unit has reached that role. The last member of a group or bundle starts last. */
static unsigned count_ready(struct healthy *m, struct unit *u, enum role role, const struct host *scope)
{
    unsigned ready = 0;

    foreach_copy(copy, m, &u->members[u->n_members - 1]) {
        ready += is_in(copy, scope) && copy->role >= role;
    }
    return ready;
}

static void forbid_overlap(struct healthy *m, const struct copy *copy, struct unit *u, enum action action,
                           const struct host *scope)
{
    foreach_member(p, u) {
        foreach_copy(other, m, p) {
            if (other != copy && is_in(other, scope) && running_call(other) == action &&
                true_role(other) != DOWN) {
                harm_report(m, action == STOP || action == DEMOTE ? EARLY_STOP : OVERLAP, copy,
                            "gets its %s during the %s of %s on %s", action_names[copy->call],
                            action_names[action], p->id, other->host->name);
            }
        }
    }
}

static void check_start_of_then(struct healthy *m, const struct order *order, const struct copy *copy)
{
    unsigned needed = MAX(order->minimum, 1);
    const struct host *scope =
        order->minimum > 0 || order->either != NULL ? NULL : scope_of(order, copy, true);
    unsigned ready = count_ready(m, order->first, order->action == PROMOTE ? PROMOTED : STARTED, scope);

    if (order->either != NULL) {
        ready += count_ready(m, order->either, STARTED, NULL);
    }
    if (order->kind == MANDATORY && ready < needed) {
        harm_report(m, EARLY_START, copy, "starts before the %s of %s%s", action_names[order->action],
                    order->first->id, order->minimum > 0 ? " with clone-min" : "");
    }
}

/* An instance of a clone may stop beneath a dependent while another instance remains. */
static void check_stop_of_first(struct healthy *m, const struct order *order, const struct copy *copy)
{
    const struct unit *first = order->first;
    bool has_instances = is_cloned(first) || first->kind == BUNDLE;

    if (order->action == START && has_instances && !first->is_disabled) {
        return;
    }
    foreach_member(p, order->then) {
        foreach_copy(other, m, p) {
            if (is_in(other, scope_of(order, copy, false)) && true_role(other) != DOWN) {
                harm_report(m, EARLY_STOP, copy, "gets its %s while %s runs on %s", action_names[copy->call],
                            p->id, other->host->name);
            }
        }
    }
}

static void check_upwards(struct healthy *m, const struct order *order, const struct copy *copy)
{
    const struct unit *u = copy->member->unit;
    bool awaits_all = order->either == NULL && order->minimum == 0;

    if (u == order->then && copy->call == START) {
        check_start_of_then(m, order, copy);
        if (awaits_all) {
            forbid_overlap(m, copy, order->first, order->action, scope_of(order, copy, true));
        }
    } else if (u == order->first && copy->call == order->action && awaits_all) {
        forbid_overlap(m, copy, order->then, START, scope_of(order, copy, true));
    }
}

static void check_downwards(struct healthy *m, const struct order *order, const struct copy *copy)
{
    const struct unit *u = copy->member->unit;
    enum action inverse = order->action == PROMOTE ? DEMOTE : STOP;

    if (u == order->then && copy->call == STOP) {
        forbid_overlap(m, copy, order->first, inverse, scope_of(order, copy, false));
    } else if (u == order->first && copy->call == inverse) {
        forbid_overlap(m, copy, order->then, STOP, scope_of(order, copy, false));
        if (order->kind == MANDATORY) {
            check_stop_of_first(m, order, copy);
        }
    }
}

static void check_group(struct healthy *m, const struct copy *copy)
{
    foreach_member(p, copy->member->unit) {
        const struct copy *other = &p->on[copy->host->index];

        if (copy->call == START && p < copy->member && other->role == DOWN) {
            harm_report(m, EARLY_START, copy, "starts before %s", p->id);
        } else if (copy->call == STOP && p > copy->member && true_role(other) != DOWN) {
            harm_report(m, EARLY_STOP, copy, "stops before %s", p->id);
        }
    }
}

void orders_check_call(struct healthy *m, const struct copy *copy)
{
    struct unit *u = copy->member->unit;

    if (copy->call == STOP && copy->role == DOWN) { /* it only cleans up, as after a migration */
        return;
    }
    for (const struct order *order = m->orders; order < m->orders + m->n_orders; order++) {
        check_upwards(m, order, copy);
        if (order->symmetrical && order->either == NULL) {
            check_downwards(m, order, copy);
        }
    }
    if (u->kind != BUNDLE) {
        check_group(m, copy);
    }
    if (u->ordered && (copy->call == START || copy->call == STOP)) {
        forbid_overlap(m, copy, u, copy->call, NULL);
    }
}
