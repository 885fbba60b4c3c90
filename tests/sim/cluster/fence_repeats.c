/* One reboot that works is enough. A node is fenced again only after a further fault, if the cluster has no
 * proof of that reboot, or for a known cause. Those follow from what has become of the last order. */
#include "tests/sim/cluster/excuses.h"
#include "tests/sim/cluster/fencing.h"

#include "lib/common/config/claim.h"
#include "lib/common/results.h"
#include "lib/common/text.h"

static struct last_order *last_order_for(const struct host *h)
{
    return &h->cluster->fence->last_order[h->index];
}

/* Nothing has gone wrong since then, and nothing was wrong with the network or a host. */
static bool is_undisturbed_since(const struct world *c, uint64_t since)
{
    const struct sim *s = c->sim;
    bool disturbed = c->last_fault_at == 0 || MAX(c->last_fault_at, c->next_pause_at) >= since || s->loss > 0;

    for (unsigned i = 0; i < c->n; i++) {
        disturbed = disturbed || c->host[i].node->paused_until >= since;
    }
    return c->chaos && !disturbed && power_network_is_whole(c);
}

/* The status is not stored, and all CIB managers have been down at once since the last order. */
static bool is_forgotten(const struct host *h)
{
    return h->is_unmet && h->cluster->status_lost_at > last_order_for(h)->at;
}

/* No node can know that the last order has worked: whoever knew it is gone, or the agent has not said so.
 * The agent's result goes only to the fencer that took the request, also if that has ended during a delay. */
static bool lacks_proof(const struct host *h)
{
    const struct last_order *last = last_order_for(h);
    bool is_result_lost = !last->agent_ended && last->fencer->life != last->fencer_life;

    return h->cluster->fence->rebooted_itself[h->index] || is_forgotten(h) || is_result_lost ||
           reports_owner_was_lost(h, last->at) || last->agent_failed || last->timed_out;
}

/* 1. beta's agent is slow to fail for a request of alpha, and alpha is lost meanwhile.
 * 2. The next DC cannot get the result of that request, so it asks again, and gamma runs the agent.
 * 3. beta makes its second attempt before gamma's agent has answered. */
static bool repeats_overtaken_attempt(struct host *asker, const struct host *h)
{
    const struct last_order *last = last_order_for(h);

    return last->overtaken == daemon_of(asker, FENCED) && !last->agent_ended;
}

static bool must_fence_own_partition(const struct host *asker)
{
    return same_text(asker->cluster->plan.no_quorum_policy, "suicide") && !host_quorate(asker);
}

static const struct known_fault *known_cause(struct host *asker, const struct host *h)
{
    const struct last_order *last = last_order_for(h);

    if (last->met_migration) {
        return KNOWN("migration-after-reboot");
    }
    if (last->target_served || last->target_was_cut) {
        return KNOWN("returned-node-serves");
    }
    if (reports_request_crossed(h, last->at, last->crossed_at) || repeats_overtaken_attempt(asker, h)) {
        return KNOWN("request-not-merged");
    }
    return NULL;
}

static void check_not_again(struct host *asker, const struct host *h)
{
    struct world *c = h->cluster;
    bool rebooted = !host_is_remote(h) && h->fenced_boot == h->boot && h->fencing_asked_at > 0;
    bool may_deserve_it = h->stop_failed_at != 0 || c->plan.failures_fence;

    if (!rebooted || may_deserve_it || !is_undisturbed_since(c, h->fencing_asked_at)) {
        return;
    }
    if (lacks_proof(h) || must_fence_own_partition(asker)) {
        return;
    }
    const struct known_fault *cause = known_cause(asker, h);

    if (cause != NULL) {
        excuse(c, cause);
    } else if (c->fence->device_fault_at < h->fencing_asked_at) {
        cluster_fail(c, h, "is fenced again although the last fencing worked");
    }
}

/* A migrate_to that has lost its connection may have begun, as far as any node knows. */
static bool may_await_migration(struct host *asker, const struct host *target)
{
    const xmlNode *cib = based_cib(asker);

    xml_foreach(claim, cib != nullptr ? claims_of(cib) : nullptr, "claim") {
        if (same_text(xml_get(claim, "node"), target->name) && xml_get(claim, "from") != nullptr &&
            !claim_is_released(claim)) {
            return true;
        }
    }
    return target->awaits_migration;
}

void fence_order_begins(struct host *asker, const struct host *target)
{
    const struct daemon *fencer = daemon_of(asker, FENCED);
    const struct last_order former = *last_order_for(target);
    bool is_abandoned = former.agent_failed && reports_owner_was_lost(target, former.at);

    check_not_again(asker, target);
    *last_order_for(target) = (struct last_order){
        .at = asker->cluster->sim->now,
        .fencer = fencer,
        .fencer_life = fencer->life,
        .overtaken = is_abandoned ? former.fencer : nullptr,
        .successes_before = target->successes_reported,
        .met_migration = may_await_migration(asker, target),
        .target_returned = reports_returned_since_request(target), /* while the order waited for its turn */
    };
    target->cluster->host[target->index].awaits_migration = false;
}

void fence_order_ends(const struct host *target, uint64_t began_at, bool ok)
{
    struct last_order *last = last_order_for(target);

    if (last->at == began_at) {
        last->agent_ended = true;
        last->agent_failed = !ok;
    }
}

void fence_success_meets_request(const struct host *target)
{
    last_order_for(target)->crossed_at = target->cluster->sim->now;
}

void fence_target_returns(const struct host *h)
{
    struct last_order *last = last_order_for(h);

    reports_target_returns(h);
    if (h->successes_reported == last->successes_before) {
        last->target_returned = true;
    }
}

/* False unless it has returned, and no success has been reported yet. */
static bool observe_target(struct host *h)
{
    struct last_order *last = last_order_for(h);

    if (!last->target_returned || h->successes_reported > last->successes_before) {
        return false;
    }
    last->target_served |= h->first_service_at > last->at;
    return true;
}

void fence_target_is_cut(struct host *h)
{
    last_order_for(h)->target_was_cut |= observe_target(h);
}

void fence_result_is_reported(struct host *h, int op_status)
{
    struct last_order *last = last_order_for(h);

    last->timed_out |= op_status == EXEC_TIMEOUT && !last->agent_ended;
    observe_target(h);
}
