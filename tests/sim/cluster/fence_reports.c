/* Is a fencing that is reported as a success true? Its target must have been without power, or cut off from
 * the data, at some moment since the request. Every fencer notifies its clients of each result that it
 * answers a request with, so the notifications are checked. */
#include "tests/sim/cluster/fencing.h"

#include "pacemaker/common/text.h"
#include "pacemaker/common/xml/message.h"

struct operation {
    uint64_t asked_at;
    struct host *target;
    bool queried;          /* its owner has asked the peers: it was not merged into another operation */
    bool command_merged;   /* a peer has answered with the result of another operation's command */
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

void reports_see_message(struct world *c, const xmlNode *msg)
{
    struct operation *op = operation_of(c, msg);

    if (op != NULL) {
        op->queried = op->queried || same_text(xml_get(msg, "st_op"), "st_query");
        op->command_merged = op->command_merged || xml_get_true(msg, "st_op_merged");
        op->required_offered = op->required_offered || xml_find_with(msg, "st_required", 4) != NULL;
    }
}

static bool was_down_since(const struct host *h, uint64_t since)
{
    return !h->power || h->powered_at >= since || h->cut_off || h->unfenced_at >= since;
}

/* The protocol has two ways to a success without an act after the request: a request shares the result of an
 * earlier one, or the fencer only waits for a watchdog. Both are harmless if the target was down before, and
 * had started no service between that and the request. */
static bool was_down_before(const struct operation *op)
{
    const struct host *h = op->target;
    bool merged = !op->queried || op->command_merged;
    bool had_run_nothing = h->first_service_at == 0 || h->first_service_at > op->asked_at;

    return (merged || h->sbd.watched) && had_run_nothing;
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
    cluster_fail(c, op->target, "is reported as fenced, but has had power and its data since the request");
}

/* A known fault leaves the node cut off (devices/unfencing-missed), and the administrator reboots it.
 * After any other that does so the cluster cannot come to rest. */
static void check_unfencing(const struct operation *op)
{
    if (op->target->cut_off && op->queried && !op->required_offered) {
        note(op->target, "counts as unfenced, but no fencer has offered its storage");
        power_needs_reboot(op->target);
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
    if (!ok) {
        op->target->failures_reported++;
        return;
    }
    op->target->successes_reported++;
    if (c->plan.power_lasts_ms > 0) {
        world_task(c, c->plan.power_lasts_ms * SIM_MS, check_success, op, NULL);
    } else {
        check_success(c, op);
    }
}
