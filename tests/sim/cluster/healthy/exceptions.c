/* The exceptions to the aim: what a setting or an agent asks for, and the harm of doc/known-faults.md. Each
 * has a cause, which is looked for at every decision. It allows only its own kinds of harm, to the resources
 * that the cause can reach, and mostly only until the next decision. */
#include "lib/common/config/node_state.h"
#include "lib/common/score.h"
#include "tests/sim/cluster/excuses.h"
#include "tests/sim/cluster/healthy/model.h"

#define NEEDLESS                                                                                             \
    (1U << NEEDLESS_STOP | 1U << NEEDLESS_DEMOTION | 1U << NEEDLESS_PROMOTION | 1U << NEEDLESS_MIGRATION)
#define DISORDER (1U << EARLY_START | 1U << EARLY_STOP | 1U << OVERLAP | 1U << HALF_OF_THE_ANSWERS)

#define TURN_US (60 * SIM_SECOND) /* a demotion and a promotion with their notifications */
#define ENDLESS_TURNS 10U
#define WRITE_US (100 * SIM_MS) /* of an attribute without a delay */

struct decision {
    struct healthy *m;
    const xmlNode *cib;
    bool has_new_dc;
};

static const xmlNode *state_of(const struct decision *d, const struct copy *copy)
{
    return xml_find(xml_first(d->cib, "status"), "node_state", "uname", copy->host->name);
}

static const xmlNode *history_of(const struct decision *d, const struct copy *copy)
{
    const xmlNode *histories = xml_first(xml_first(state_of(d, copy), "lrm"), "lrm_resources");

    return xml_find(histories, "lrm_resource", "id", copy->member->id);
}

/* Its score or attribute as the CIB has it, or NULL. */
static const char *written_value(const struct decision *d, const struct copy *copy)
{
    const xmlNode *set = xml_first(xml_first(state_of(d, copy), "transient_attributes"), NULL);
    const char *prefix = copy->member->unit->kind == PROMOTABLE ? "master-" : "";
    g_autofree char *name = g_strconcat(prefix, copy->member->id, NULL);

    return xml_get(xml_find(set, "nvpair", "name", name), "value");
}

static bool has_pair(const xmlNode *parent, const char *name, const char *value)
{
    xml_foreach(set, parent, NULL) {
        if (same_text(xml_get(xml_find(set, "nvpair", "name", name), "value"), value)) {
            return true;
        }
    }
    return false;
}

/* A guest is in maintenance with its container, and a remote node with its connection. */
static bool is_unmanaged(const struct decision *d, const struct copy *copy)
{
    const xmlNode *configuration = xml_first(d->cib, "configuration");
    const xmlNode *rsc = xml_find(xml_first(configuration, "resources"), NULL, "id", copy->member->unit->id);
    const xmlNode *node = xml_find(xml_first(configuration, "nodes"), "node", "uname", copy->host->name);
    const struct copy *base = base_of(d->m, copy->host);

    return has_pair(xml_first(configuration, "crm_config"), "maintenance-mode", "true") ||
           has_pair(node, "maintenance", "true") || has_pair(rsc, "maintenance", "true") ||
           has_pair(rsc, "is-managed", "false") || (base != NULL && is_unmanaged(d, base));
}

/* The units that this one follows directly. */
static unit_set leaders_of(struct healthy *m, const struct unit *u)
{
    unit_set leaders = 0;

    foreach_unit(other, m) {
        if ((other->followers & u->bit) != 0) {
            leaders |= other->bit;
        }
    }
    return leaders;
}

/* ---- causes: each returns the units that may be harmed because of this copy ---- */

static unit_set any_of_collectives(const struct decision *d, const struct copy *copy)
{
    const struct unit *u = copy->member->unit;
    unit_set units = 0;

    for (const struct order *order = d->m->orders; order < d->m->orders + d->m->n_orders; order++) {
        bool is_in_set = order->either != NULL && (u == order->first || u == order->either);
        bool is_counted = order->minimum > 0 && u == order->first;

        if ((is_in_set && is_cloned(u)) || ((is_in_set || is_counted) && u->n_members > 1)) {
            units |= order->then->bit | u->bit;
        }
    }
    return units;
}

static bool follows_weaker_order(const struct healthy *m, const struct order *second)
{
    for (const struct order *order = m->orders; order < second; order++) {
        bool is_weaker = order->kind == OPTIONAL || (order->kind == MANDATORY && !order->symmetrical);

        if (order->first == second->first && order->then == second->then && is_weaker) {
            return true;
        }
    }
    return false;
}

/* The scheduler takes a second link between two actions for a duplicate of the first. */
static unit_set second_order_ignored(const struct decision *d, const struct copy *copy)
{
    for (const struct order *order = d->m->orders; order < d->m->orders + d->m->n_orders; order++) {
        if (order->then == copy->member->unit && follows_weaker_order(d->m, order)) {
            return order->first->bit | order->then->bit;
        }
    }
    return 0;
}

/* The bundle counts as started with its containers, whose connections wait for the pending node's probes. */
static unit_set bundle_order_while_pending(const struct decision *d, const struct copy *copy)
{
    const xmlNode *state = state_of(d, copy);
    bool is_pending = !host_is_remote(copy->host) && node_state_is_member(state) &&
                      !same_text(xml_get(state, "join"), "member");

    for (const struct order *order = d->m->orders; order < d->m->orders + d->m->n_orders; order++) {
        if (is_pending && order->first->kind == BUNDLE && order->then == copy->member->unit) {
            return order->then->bit;
        }
    }
    return 0;
}

/* The scheduler takes the clone with the absent instance for one that has yet to start. */
static unit_set restart_beside_absent_instance(const struct decision *d, const struct copy *copy)
{
    const struct unit *u = copy->member->unit;
    bool is_absent = !host_is_remote(copy->host) && !same_text(xml_get(state_of(d, copy), "join"), "member");

    if (!u->interleaved || !is_absent || true_role(copy) == DOWN || !is_unmanaged(d, copy)) {
        return 0;
    }
    for (const struct order *order = d->m->orders; order < d->m->orders + d->m->n_orders; order++) {
        if (order->then == u && order->kind == MANDATORY && !order->symmetrical) {
            return u->family & ~u->bit;
        }
    }
    return 0;
}

/* Another instance is promoted, so the clone keeps its role, and a dependent that need not move stays. */
static unit_set switchover_beneath(const struct decision *d, const struct copy *copy)
{
    const struct unit *u = copy->member->unit;

    for (const struct order *order = d->m->orders; order < d->m->orders + d->m->n_orders; order++) {
        bool is_colocated = (order->then->followers & u->bit) != 0;

        if (order->first == u && order->action == PROMOTE && !is_colocated && !u->is_disabled) {
            return u->bit;
        }
    }
    return 0;
}

/* The graph lacks the link from the clone's last notification to the stop that should follow. */
static unit_set restart_of_notifying_clone(const struct decision *d, const struct copy *copy)
{
    const struct unit *u = copy->member->unit;
    unit_set units = 0;

    for (const struct order *order = d->m->orders; order < d->m->orders + d->m->n_orders; order++) {
        if (order->then == u && u->notifies && !order->first->is_disabled && !u->is_disabled) {
            units |= order->first->bit | u->bit;
        }
    }
    return units;
}

static bool is_about_to_start(const struct decision *d, const struct copy *copy)
{
    const struct unit *u = copy->member->unit;
    bool meets_rule =
        u->sensor == NULL || written_value(d, &u->sensor->members[0].on[copy->host->index]) != NULL;

    return copy->role == DOWN && may_run_on(d->m, u, copy->host) && !u->is_disabled && meets_rule &&
           !is_unmanaged(d, copy);
}

/* When an instance of a clone starts, a clone after it restarts as a whole unless it is interleaved. Any
 * other resource after it restarts if it runs on that instance's node. */
static unit_set new_instance_restarts(const struct decision *d, const struct copy *copy)
{
    const struct unit *u = copy->member->unit;
    unit_set units = 0;

    if (!is_cloned(u) || !is_about_to_start(d, copy)) {
        return 0;
    }
    for (const struct order *order = d->m->orders; order < d->m->orders + d->m->n_orders; order++) {
        const struct unit *then = order->then;
        bool runs_there = true_role(&then->members[0].on[copy->host->index]) != DOWN;
        bool restarts = is_cloned(then) ? !then->interleaved : then->kind == PLAIN && runs_there;

        if (order->first == u && order->kind == MANDATORY && restarts) {
            units |= then->bit;
        }
    }
    return with_followers(d->m, units);
}

/* It is to move or to be recovered, or a further instance of it starts. */
static bool may_start(const struct decision *d, struct unit *u)
{
    if ((d->m->released & u->bit) != 0) {
        return !u->is_disabled;
    }
    foreach_copy(copy, d->m, u->members) {
        if (is_cloned(u) && is_about_to_start(d, copy)) {
            return true;
        }
    }
    return false;
}

/* The graph of a restart that an order causes has the demotion, but no promotion. */
static unit_set restart_of_promoted(const struct decision *d, const struct copy *copy)
{
    const struct unit *u = copy->member->unit;

    if (true_role(copy) != PROMOTED || u->is_disabled) {
        return 0;
    }
    for (const struct order *order = d->m->orders; order < d->m->orders + d->m->n_orders; order++) {
        bool is_per_node = is_cloned(order->first) && u->interleaved;

        if (order->then == u && order->kind == MANDATORY && !is_per_node && may_start(d, order->first)) {
            return u->bit;
        }
    }
    return 0;
}

/* A stop waits for the probes of a primitive that is ordered after it, but not for those of a group. */
static unit_set refreshed_group(const struct decision *d, const struct copy *copy)
{
    const struct unit *u = copy->member->unit;
    unit_set units = 0;

    if (u->kind != PLAIN || u->n_members == 1 || true_role(copy) == DOWN || history_of(d, copy) != NULL) {
        return 0;
    }
    for (const struct order *order = d->m->orders; order < d->m->orders + d->m->n_orders; order++) {
        if (order->then == u) {
            units |= order->first->bit & d->m->released;
        }
    }
    return units;
}

/* The graph lacks the link from the clone's stop to the stop that should follow. */
static unit_set changed_cloned_group(const struct decision *d, const struct copy *copy)
{
    const struct unit *u = copy->member->unit;
    const struct copy *last = &u->members[u->n_members - 1].on[copy->host->index];
    unit_set units = 0;

    if (u->kind != CLONE || (d->m->reloaded & u->bit) == 0 || copy->role == DOWN || last->role != DOWN) {
        return 0;
    }
    for (const struct order *order = d->m->orders; order < d->m->orders + d->m->n_orders; order++) {
        if (order->then == u && (d->m->released & order->first->bit) != 0) {
            units |= order->first->bit | u->bit;
        }
    }
    return units;
}

static unit_set lacks_remote_state(const struct decision *d, const struct copy *copy)
{
    const struct unit *u = copy->member->unit;

    if (!host_is_remote(copy->host) || true_role(copy) == DOWN) {
        return 0;
    }
    bool lacks_value = copy->value > 0 && written_value(d, copy) == NULL;

    return lacks_value || history_of(d, copy) == NULL ? with_followers(d->m, u->bit) : 0;
}

/* No probe can restore its history and attributes while maintenance keeps the connection down. */
static unit_set remote_state_lost(const struct decision *d, const struct copy *copy)
{
    return d->m->has_restarted ? lacks_remote_state(d, copy) : 0;
}

/* Nothing probes or starts the connection to a guest whose machine is unmanaged. */
static unit_set unmanaged_guest_refreshed(const struct decision *d, const struct copy *copy)
{
    const struct copy *base = base_of(d->m, copy->host);

    if (base == NULL || base->member->unit->kind != MACHINE || !is_unmanaged(d, base)) {
        return 0;
    }
    bool has_lost_connection = d->m->has_restarted && remote_router(copy->host) == NULL;

    if (has_lost_connection && true_role(copy) != DOWN) {
        return with_followers(d->m, copy->member->unit->bit);
    }
    return lacks_remote_state(d, copy);
}

/* The new host has yet to read which executor the guest's attributes came from, so it erases them. */
static unit_set guest_answers_first(const struct decision *d, const struct copy *copy)
{
    const struct copy *base = base_of(d->m, copy->host);

    if (base == NULL || base->member->unit->kind != MACHINE || !copy->host->outran_cib) {
        return 0;
    }
    bool has_migrated = base->member->unit->migrates && (d->m->released & base->member->unit->bit) != 0;
    bool lacks_value = true_role(copy) != DOWN && copy->value > 0 && written_value(d, copy) == NULL;

    return has_migrated && lacks_value ? with_followers(d->m, copy->member->unit->bit) : 0;
}

/* The former host drops all results, so a probe through it is recorded as failed. */
static unit_set handover_interrupted(const struct decision *d, const struct copy *copy)
{
    const struct unit *u = copy->member->unit;

    if (!d->m->amid_handover || !same_text(copy->host->name, REMOTE_NAME) || copy->last != PROBE) {
        return 0;
    }
    return with_followers(d->m, u->bit | residents_of(d->m, u));
}

/* It is promoted, but the CIB has a better score for another instance. */
static bool is_outscored(const struct decision *d, const struct copy *copy)
{
    if (true_role(copy) != PROMOTED) {
        return false;
    }
    foreach_copy(other, d->m, copy->member) {
        if (int_parse(written_value(d, other), 0) > int_parse(written_value(d, copy), 0)) {
            return true;
        }
    }
    return false;
}

/* A better score than this instance's was written during its promotion. The score that the promotion has set
 * would outweigh that, but its delay has not passed. */
static unit_set score_delayed(const struct decision *d, const struct copy *copy)
{
    const struct unit *u = copy->member->unit;
    bool is_delayed = d->m->c->sim->now < copy->changed_at + u->delay_s * SIM_SECOND;

    return is_delayed && is_outscored(d, copy) ? with_followers(d->m, u->bit) : 0;
}

/* The same without a delay: the result of the promotion has reached the CIB before the score. */
static unit_set score_overtaken(const struct decision *d, const struct copy *copy)
{
    const struct unit *u = copy->member->unit;
    bool is_on_its_way = u->delay_s == 0 && d->m->c->sim->now < copy->changed_at + WRITE_US;

    return is_on_its_way && copy->last == PROMOTE && is_outscored(d, copy) ? with_followers(d->m, u->bit) : 0;
}

/* An unmanaged resource holds no stop back, and its agent gets no notification. */
static unit_set unmanaged_in_between(const struct decision *d, const struct copy *copy)
{
    const struct unit *u = copy->member->unit;

    if (!is_unmanaged(d, copy) || true_role(copy) == DOWN) {
        return 0;
    }
    return u->bit | leaders_of(d->m, u);
}

/* The transition was aborted between two members, and the next one has nothing left to do for the first. */
static unit_set interrupted_group(const struct decision *d, const struct copy *copy)
{
    const struct unit *u = copy->member->unit;

    return u->n_members > 1 && copy->owed != 0 ? u->bit : 0;
}

/* The same between two stops of an ordered clone that was to restart. The next transition stops no more. */
static unit_set interrupted_restart(const struct decision *d, const struct copy *copy)
{
    const struct unit *u = copy->member->unit;

    return u->ordered && (copy->owed & 1U << STOP) != 0 ? u->bit : 0;
}

/* The graph sends these notifications through the connection's old host, and the move does not await them. */
static unit_set connection_moved(const struct decision *d, const struct copy *copy)
{
    bool has_moved = copy->router != NULL && copy->router != remote_router(copy->host);

    return has_moved && (copy->owed & (1U << STOP | 1U << DEMOTE)) != 0 ? copy->member->unit->bit : 0;
}

static unit_set new_dc_amid_actions(const struct decision *d, const struct copy *copy)
{
    bool is_at_work =
        (running_call(copy) != NO_ACTION && (running_call(copy) != MONITOR || copy->last != MONITOR)) ||
        copy->owed != 0;

    return d->has_new_dc && is_at_work ? copy->member->unit->family : 0;
}

static const struct {
    const struct known_fault *fault; /* none if the outcome is the right one */
    unit_set (*cause)(const struct decision *d, const struct copy *copy);
    unsigned harms;
    bool lasts; /* until the round ends */
} exceptions[] = {
    {KNOWN("any-of-collectives"), any_of_collectives, 1U << EARLY_START | 1U << EARLY_STOP, false},
    {KNOWN("second-order-ignored"), second_order_ignored, 1U << EARLY_START | 1U << EARLY_STOP, false},
    {KNOWN("bundle-order-while-pending"), bundle_order_while_pending, 1U << EARLY_START, false},
    {KNOWN("restart-beside-absent-instance"), restart_beside_absent_instance, 1U << NEEDLESS_STOP, false},
    {KNOWN("switchover-beneath"), switchover_beneath, 1U << EARLY_STOP, false},
    {KNOWN("restart-of-notifying-clone"), restart_of_notifying_clone, 1U << EARLY_STOP, false},
    {KNOWN("restart-of-promoted"), restart_of_promoted, 1U << EARLY_STOP, false},
    {KNOWN("changed-cloned-group"), changed_cloned_group, 1U << EARLY_STOP, false},
    {KNOWN("refreshed-group"), refreshed_group, 1U << EARLY_STOP, false},
    {KNOWN("score-overtaken"), score_overtaken, NEEDLESS, false},
    {KNOWN("remote-state-lost"), remote_state_lost, NEEDLESS, false},
    {KNOWN("unmanaged-guest-refreshed"), unmanaged_guest_refreshed, NEEDLESS, false},
    {KNOWN("guest-answers-first"), guest_answers_first, NEEDLESS, false},
    {KNOWN("handover-interrupted"), handover_interrupted, NEEDLESS, false},
    {KNOWN("interrupted-group"), interrupted_group, 1U << LOST_NOTIFICATION, true},
    {KNOWN("interrupted-restart"), interrupted_restart, 1U << LOST_NOTIFICATION, true},
    {KNOWN("connection-moved"), connection_moved, 1U << LOST_NOTIFICATION, true},
    {KNOWN("new-dc-amid-actions"), new_dc_amid_actions, NEEDLESS | DISORDER | 1U << LOST_NOTIFICATION, true},
    {.cause = new_instance_restarts, .harms = NEEDLESS},
    {.cause = score_delayed, .harms = NEEDLESS},
    {.cause = unmanaged_in_between, .harms = 1U << EARLY_STOP | 1U << LOST_NOTIFICATION, .lasts = true},
};

/* ---- excuses ---- */

struct excuses {
    const struct host *dc; /* of the last decision */
    unit_set units[G_N_ELEMENTS(exceptions)];
    unsigned delayed_scores;   /* the decisions of this round that score_delayed() applies to ... */
    uint64_t delayed_score_at; /* ... and the time of the last one */
};

void excuses_reset(struct healthy *m)
{
    if (m->excuses == NULL) {
        m->excuses = g_new0(struct excuses, 1);
    }
    memset(m->excuses->units, 0, sizeof m->excuses->units);
    m->excuses->delayed_scores = 0;
}

static unit_set reach_of(const struct decision *d, size_t exception)
{
    unit_set units = 0;

    foreach_unit(u, d->m) {
        foreach_member(p, u) {
            foreach_copy(copy, d->m, p) {
                units |= exceptions[exception].cause(d, copy);
            }
        }
    }
    return units;
}

/* A graph sends the notifications of a stop through the host that has the connection when it is made. If
 * the move was interrupted and no host has it, the former one stays on record. */
static void note_routers(struct healthy *m)
{
    foreach_unit(u, m) {
        foreach_member(p, u) {
            foreach_copy(copy, m, p) {
                if (!host_is_remote(copy->host) || copy->owed != 0) {
                    continue;
                }
                if (remote_router(copy->host) != NULL || copy->announced == 0) {
                    copy->router = remote_router(copy->host);
                }
            }
        }
    }
}

void healthy_see_decision(struct host *dc, const xmlNode *cib)
{
    struct excuses *excuses = dc->cluster->healthy->excuses;
    const struct decision d = {dc->cluster->healthy, cib, dc != excuses->dc};

    excuses->dc = dc;
    for (size_t i = 0; i < G_N_ELEMENTS(exceptions); i++) {
        unit_set reach = reach_of(&d, i);

        excuses->units[i] = reach | (exceptions[i].lasts ? excuses->units[i] : 0);
        if (exceptions[i].cause == score_delayed && reach != 0) {
            excuses->delayed_scores++;
            excuses->delayed_score_at = dc->cluster->sim->now;
        }
    }
    note_routers(d.m);
}

/* No decision need follow the transition in which a connection has moved. */
void excuses_see_idle(struct healthy *m)
{
    const struct decision d = {.m = m};

    for (size_t i = 0; i < G_N_ELEMENTS(exceptions); i++) {
        if (exceptions[i].cause == connection_moved) {
            m->excuses->units[i] |= reach_of(&d, i);
        }
    }
}

bool scores_keep_turning(const struct healthy *m)
{
    bool has_repeated = m->excuses->delayed_scores >= ENDLESS_TURNS;
    bool goes_on = m->c->sim->now < m->excuses->delayed_score_at + TURN_US;

    return has_repeated && goes_on;
}

/* What follows from an excused harm is no new one. */
bool is_excused(struct healthy *m, enum harm harm, const struct copy *copy)
{
    const struct unit *u = copy->member->unit;

    for (size_t i = 0; i < G_N_ELEMENTS(exceptions); i++) {
        if ((exceptions[i].harms & 1U << harm) == 0 || (m->excuses->units[i] & u->bit) == 0) {
            continue;
        }
        note(copy->host, "harm to %s", copy->member->id);
        if (exceptions[i].fault != NULL) {
            excuse(m->c, exceptions[i].fault);
        }
        release(m, u->bit | residents_of(m, u));
        return true;
    }
    return false;
}
