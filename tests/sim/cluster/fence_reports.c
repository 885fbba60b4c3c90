/* Is the reported result of a fencing true? After a success its target must have been without power, or cut
 * off from the data, at some moment since the request, and stays out until it is started again. A failure
 * must not come before the devices have had their time and their retries. Every fencer notifies its clients
 * of each result that it answers a request with, so the notifications are checked. */
#include "tests/sim/cluster/fencing.h"

#include "lib/common/results.h"
#include "lib/common/text.h"
#include "lib/common/xml/message.h"
#include "tests/sim/cluster/excuses.h"
#include "tests/sim/cluster/shapes.h"

#define STACK_STOP_US (2 * SIM_SECOND) /* what was under way may still begin */
#define REQUEST_US SIM_MS              /* from a controller to its fencer */

struct operation {
    uint64_t asked_at;
    uint64_t timeout_us;         /* of the request; 0 until its owner has asked the peers */
    uint64_t fenced_at;          /* when a fencer last reported its success; 0: none has */
    const struct host *to_fence; /* the target in its order to a peer, unless that was only to unfence */
    struct host *target;         /* NULL until a result is reported */
    bool queried;                /* its owner has asked the peers: it was not merged into another operation */
    const struct daemon *owner;  /* if so, that fencer ... */
    uint32_t owner_life;         /* ... and its life */
    bool ordered;                /* the owner has then asked a peer to use a device */
    uint32_t target_boot;        /* in which the target answered the query; 0: it has not */
    bool command_merged;         /* a peer has answered with the result of another operation's command */
    bool target_was_left;  /* when it was reported, the CIB recorded services that were left running there */
    bool target_returned;  /* to a ring, after the order to a peer and before any result */
    bool required_offered; /* a peer has answered with a device that must unfence */
};

void reports_operation_begins(struct world *c, const char *id)
{
    struct operation *op = g_new0(struct operation, 1);

    op->asked_at = c->sim->now;
    g_hash_table_insert(c->fence_operations, g_strdup(id), op);
}

static struct operation *operation_of(struct world *c, const xmlNode *element)
{
    return g_hash_table_lookup(c->fence_operations, text_or(xml_get(element, "st_remote_op"), ""));
}

/* A host that has stood still may have no time left for them. */
static void check_retries(struct host *sender, const struct operation *op, const xmlNode *reply)
{
    const struct fence_device *device = fence_device_find(sender->cluster, xml_get(reply, "st_device_id"));
    bool agent_failed =
        xml_int_or(reply, "op-status", 0) == EXEC_DONE && xml_int_or(reply, "rc-code", 0) != 0;

    if (device != NULL && device->runs_needed > 0 && agent_failed &&
        sender->node->paused_until < op->asked_at) {
        cluster_fail(sender->cluster, sender, "gives %s up before its retries are used", device->id);
    }
}

static void see_order(struct world *c, struct operation *op, const xmlNode *msg)
{
    const xmlNode *order = xml_find_with(msg, "st_target", 4);

    if (order != NULL && !same_text(xml_get(order, "st_device_action"), "on")) {
        op->to_fence = host_find(c, xml_get(order, "st_target"));
    }
}

void reports_see_message(struct host *sender, const xmlNode *msg)
{
    struct operation *op = operation_of(sender->cluster, msg);
    const xmlNode *offer = xml_find_with(msg, "st-available-devices", 4);

    if (op != NULL) {
        check_retries(sender, op, msg);
        if (same_text(xml_get(offer, "st_target"), sender->name)) {
            op->target_boot = sender->boot;
        }
        if (!op->ordered && same_text(xml_get(msg, "st_op"), "st_fence")) {
            op->ordered = true;
            see_order(sender->cluster, op, msg);
        }
        if (!op->queried && same_text(xml_get(msg, "st_op"), "st_query")) {
            op->queried = true;
            op->owner = daemon_of(sender, FENCED);
            op->owner_life = op->owner->life;
            op->timeout_us = (uint64_t)xml_int_or(msg, "st_timeout", 0) * SIM_SECOND;
        }
        op->command_merged = op->command_merged || xml_get_true(msg, "st_op_merged");
        op->required_offered = op->required_offered || xml_find_with(msg, "st_required", 4) != NULL;
    }
}

static bool is_merged(const struct operation *op)
{
    return !op->queried || op->command_merged;
}

/* The last operation before it that has gone to a device for that target. One that had ended cannot be
 * shared, but its agent can outlast it. */
static const struct operation *shared_by(const struct operation *merged)
{
    const struct operation *last = NULL;
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, merged->target->cluster->fence_operations);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct operation *op = value;
        bool is_earlier = op->to_fence == merged->target && op->asked_at <= merged->asked_at;

        if (is_earlier && !is_merged(op) && (last == NULL || op->asked_at > last->asked_at)) {
            last = op;
        }
    }
    bool had_ended = last != NULL && last->fenced_at > 0 && last->fenced_at < merged->asked_at;

    return had_ended && !merged->command_merged ? NULL : last;
}

int64_t reports_first_request(const struct host *h, int64_t from, int64_t to)
{
    int64_t first = from;
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, h->cluster->fence_operations);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct operation *op = value;
        bool is_meant = op->target == h && (int64_t)op->asked_at >= from && (int64_t)op->asked_at <= to;
        const struct operation *shared =
            is_meant && op->fenced_at > 0 && is_merged(op) ? shared_by(op) : NULL;

        if (shared != NULL) {
            first = MIN(first, (int64_t)shared->asked_at);
        }
    }
    return first;
}

void reports_target_returns(const struct host *h)
{
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, h->cluster->fence_operations);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        struct operation *op = value;

        op->target_returned |= op->to_fence == h && op->target == NULL;
    }
}

/* The last operation that was asked for until then, and has gone to a device for that target; or NULL. */
static const struct operation *last_ordered(const struct host *h, uint64_t until)
{
    const struct operation *last = NULL;
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, h->cluster->fence_operations);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct operation *op = value;

        if (op->to_fence == h && op->asked_at <= until && (last == NULL || op->asked_at > last->asked_at)) {
            last = op;
        }
    }
    return last;
}

bool reports_returned_since_request(const struct host *h)
{
    const struct operation *last = last_ordered(h, UINT64_MAX);

    return last != NULL && last->target == NULL && last->target_returned;
}

#define LONGEST_DELAY_US (30 * SIM_SECOND)

static bool has_lost_its_owner(const struct operation *op)
{
    return op != NULL && op->fenced_at == 0 && op->owner != NULL && op->owner->life != op->owner_life;
}

bool reports_owner_was_lost(const struct host *h, uint64_t ordered_at)
{
    const struct operation *last = last_ordered(h, ordered_at);
    /* The order can be for the request before, if the next DC has asked again during the device's delay. */
    const struct operation *former = last != NULL ? last_ordered(h, last->asked_at - 1) : NULL;

    return has_lost_its_owner(last) ||
           (has_lost_its_owner(former) && ordered_at - former->asked_at < LONGEST_DELAY_US);
}

bool reports_request_crossed(const struct host *h, uint64_t ordered_at, uint64_t heard_at)
{
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, h->cluster->fence_operations);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct operation *op = value;
        bool was_under_way = op->asked_at > ordered_at && op->asked_at <= heard_at + REQUEST_US;

        if (op->to_fence == h && op->target == NULL && was_under_way) {
            return true;
        }
    }
    return false;
}

bool reports_returned_before_success(const struct host *h, int64_t from, int64_t to)
{
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, h->cluster->fence_operations);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct operation *op = value;
        int64_t fenced_at = (int64_t)op->fenced_at;
        bool succeeded_then = fenced_at > 0 && fenced_at >= from && fenced_at <= to;

        if (op->to_fence == h && op->target_returned && succeeded_then) {
            return true;
        }
    }
    return false;
}

static bool was_down_since(const struct host *h, uint64_t since)
{
    return !h->power || h->powered_at >= since || h->cut_off || h->unfenced_at >= since;
}

/* The earlier one may switch a strip on between the two that this one switches off. */
static bool overlaps_a_success(const struct operation *op)
{
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, op->target->cluster->fence_operations);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct operation *other = value;

        if (other->to_fence == op->target && other->asked_at < op->asked_at &&
            other->fenced_at > op->asked_at) {
            return true;
        }
    }
    return false;
}

/* The protocol has three ways to a success without an act after the request: a request shares the result of
 * an earlier one, overlaps with it, or the fencer only waits for a watchdog. All are harmless if the target
 * was down before, and had started no service between that and the request. */
static bool was_down_before(const struct operation *op)
{
    const struct host *h = op->target;
    bool had_run_nothing = h->first_service_at == 0 || h->first_service_at > op->asked_at;

    return (is_merged(op) || overlaps_a_success(op) || h->sbd.watched) && had_run_nothing;
}

/* The cluster has forgotten a service that was renamed and then refreshed, and so records nothing of it. */
static bool runs_only_released(const struct host *h)
{
    GHashTableIter iter;
    gpointer name, service;

    g_hash_table_iter_init(&iter, h->services);
    while (g_hash_table_iter_next(&iter, &name, &service)) {
        bool was_refreshed = ((const struct service *)service)->refreshed_at > 0;

        if (service_active(service) && !(was_refreshed && shape_is_forgotten(h, name))) {
            return false;
        }
    }
    return true;
}

static void check_success(void *owner, void *data)
{
    struct world *c = owner;
    const struct operation *op = data;

    if (was_down_since(op->target, op->asked_at)) {
        return;
    }
    if (was_down_before(op)) {
        note(op->target, "counts as fenced, and was last down before the request");
        c->fenced_beforehand++;
        return;
    }
    if (op->target->sbd.timeout_s > 0 && sbd_spares(op->target)) {
        note(op->target, "counts as fenced, and all its resources have been stopped");
        return;
    }
    if (op->target->sbd.passive && runs_only_released(op->target)) {
        note(op->target, "counts as fenced, and runs only what the administrator has released");
        return;
    }
    if (op->target_was_left) {
        note(op->target, "counts as fenced, except for what was left running there");
        return;
    }
    cluster_fail(c, op->target, "is reported as fenced, but has had power and its data since the request");
}

/* A known fault leaves the node cut off, and the administrator reboots it.
 * After any other that does so the cluster cannot come to rest. */
static void check_unfencing(const struct operation *op)
{
    if (op->target->cut_off && op->queried && !op->required_offered) {
        note(op->target, "counts as unfenced, but no fencer has offered its storage");
        excuse(op->target->cluster, KNOWN("unfencing-missed"));
        power_needs_reboot(op->target);
    }
}

static uint64_t shortest_timeout_us(const struct world *c)
{
    unsigned seconds = c->fence->devices[0].timeout_s;

    for (const struct fence_device *device = c->fence->devices; device->id != NULL; device++) {
        seconds = MIN(seconds, device->timeout_s);
    }
    return seconds * SIM_SECOND;
}

/* A merged request is reported right after the one that it shares. Peers that do not answer a query or a
 * relay have only the request's timeout. */
static void check_failure(struct host *reporter, const struct operation *op, const xmlNode *notification)
{
    struct world *c = reporter->cluster;
    const char *reason = text_or(xml_get(notification, "exit-reason"), "");
    bool was_reset = op->target_boot != 0 && op->target_boot != op->target->boot;
    bool is_back = host_quorate(op->target) && daemon_of(op->target, FENCED)->serving;

    if (op->ordered && was_reset && is_back && strstr(reason, "may not have been reset") != NULL) {
        cluster_fail(c, op->target, "has been reset as requested, but its fencing fails");
    }
    if (xml_int_or(notification, "op-status", 0) != EXEC_TIMEOUT) {
        return;
    }
    bool is_shared = !op->queried && reporter->timeout_reported_at == c->sim->now;
    bool lacks_peers = g_str_has_prefix(reason, "No capable peers") || g_str_has_prefix(reason, "All nodes");
    /* the time that is left for an agent's retry is counted in whole seconds */
    bool is_early = c->sim->now + SIM_SECOND < op->asked_at + shortest_timeout_us(c);

    if (!is_shared && !lacks_peers && is_early) {
        cluster_fail(c, op->target, "its fencing fails by time before any device's timeout has passed");
    }
    reporter->timeout_reported_at = c->sim->now;
}

void reports_controller_hears(struct host *h, const xmlNode *notification)
{
    const xmlNode *data = message_child(notification, "st_calldata");
    const struct operation *op = operation_of(h->cluster, data);
    bool fenced =
        xml_int_or(data, "state", 0) == FENCING_DONE && !same_text(xml_get(data, "st_device_action"), "on");

    if (fenced && op->target == h) {
        h->told_fenced_at = h->cluster->sim->now;
    }
    if (fenced && op->target == h && h->stack_started_at < op->asked_at) {
        h->barred_at = h->cluster->sim->now;
    }
}

/* A node that was apart when it was fenced from its storage never hears of that. */
static bool has_missed_its_fencing(const struct host *h)
{
    const struct last_order *last = &h->cluster->fence->last_order[h->index];
    bool was_fenced = h->cut_boot == h->boot && h->successes_reported > last->successes_before;
    bool has_run_on = MAX(h->powered_at, h->stack_started_at) < last->at;

    return was_fenced && has_run_on && h->barred_at <= h->powered_at;
}

void reports_check_not_barred(struct host *h, const char *deed)
{
    if (has_missed_its_fencing(h) && host_quorate(h)) {
        excuse(h->cluster, KNOWN("rejoins-without-storage"));
    }
    if (h->barred_at > h->powered_at && h->cluster->sim->now > h->barred_at + STACK_STOP_US) {
        cluster_fail(h->cluster, h, "%s, but its cluster services have not started since its fencing", deed);
    }
}

void reports_check(struct host *reporter, const xmlNode *notification)
{
    struct world *c = reporter->cluster;
    const xmlNode *data = message_child(notification, "st_calldata");
    struct operation *op = operation_of(c, data);
    fence_result_t result = {0};

    fence_result_from_xml(notification, &result);
    bool ok = fence_result_ok(&result);

    fence_result_clear(&result);
    op->target = host_find(c, xml_get(data, "st_target"));
    if (same_text(xml_get(data, "st_device_action"), "on")) {
        if (ok) {
            check_unfencing(op);
        }
        return;
    }
    fence_result_is_reported(op->target, xml_int_or(notification, "op-status", 0));
    if (!ok) {
        op->target->failures_reported++;
        check_failure(reporter, op, notification);
        return;
    }
    const char *client = text_or(xml_get(data, "st_clientname"), "");

    /* The target's own fencer relays a request that was made there. */
    if (op->fenced_at == 0 &&
        (g_str_has_prefix(client, "stonith_admin") || g_str_has_prefix(client, "pacemaker-fenced"))) {
        c->fence->fenced_by_hand_at[op->target->index] = c->sim->now;
    }
    op->fenced_at = c->sim->now;
    op->target_was_left = sbd_records_left(based_cib(reporter), op->target, NULL);
    op->target->successes_reported++;
    if (c->plan.power_lasts_ms > 0) {
        world_task(c, c->plan.power_lasts_ms * SIM_MS, check_success, op, NULL);
    } else {
        check_success(c, op);
    }
}
