/*
 * Named scenarios for what waits during a synchronisation: the ring for a quorum device, a program for room
 * in the send queue.
 */
#include "pains.h"

#include "corosync/client/proto_cpg.h"

#define RESTARTS 6U

static void pass(struct sim *s, uint64_t time)
{
    scenario_advance(s, s->now + time, NULL);
}

static bool waits_for_device(struct sim *s)
{
    return totem_state(s->node[0].totem) == TOTEM_OPERATIONAL && sync_in_progress(s->node[0].sync);
}

/* The token rests as in an idle ring, and moves as soon as the device answers. */
void device_is_slow(struct sim *s)
{
    struct sim_node *slow = &s->node[1];
    const uint64_t wait = 10 * SIM_SECOND;

    good_cluster(s, 2);
    s->calm = true;
    s->votes.device = true;
    s->votes.device_timeout = 10000;
    s->votes.device_sync_timeout = 30000;
    boot_all(s);
    wait_settled(s, 5 * SIM_SECOND, "at first");
    slow->device_fault = DEVICE_HANGS;
    totem_force_gather(slow->totem);
    pass(s, SIM_SECOND);
    const uint64_t before = slow->totem->stats.orf_token_rx;

    pass(s, wait);
    const uint64_t rotations = slow->totem->stats.orf_token_rx - before;

    if (!s->failed && (!waits_for_device(s) || rotations > 2 * wait / (s->config.hold * SIM_MS))) {
        sim_fail(s, slow, "saw %llu tokens while it should wait", (unsigned long long)rotations);
    }
    slow->device_fault = DEVICE_WORKS;
    device_wakeup(s, slow);
    pass(s, 10 * SIM_MS);
    if (!s->failed && waits_for_device(s)) {
        sim_fail(s, slow, "still waits although its device has answered");
    }
}

/*
 * As the daemon does: it reads a program's requests unless it synchronises or the level is critical, and
 * checks such a level again. cpg_mcast_joined has returned by then, so each request must find room.
 */
static void read_requests(struct sim *s, struct sim_node *n, uint32_t size)
{
    if (totem_level(n->totem) == TOTEM_LEVEL_CRITICAL) {
        totem_check_level(n->totem);
    }
    while (!s->failed && !sync_in_progress(n->sync) && totem_level(n->totem) != TOTEM_LEVEL_CRITICAL) {
        int reserved = totem_reserve(n->totem, size + 1);

        if (reserved <= 0 || !app_send(s, n, size, false)) {
            sim_fail(s, n, "has no room for a message of %u bytes that it has accepted", size);
            return;
        }
        totem_release(n->totem, reserved);
    }
}

static void flood(struct sim *s, uint32_t size, uint64_t time)
{
    for (uint64_t end = s->now + time; s->now < end && !s->failed; pass(s, SIM_MS)) {
        read_requests(s, &s->node[0], size);
    }
}

/* Node 1 sends as fast as a slow link to node 2 allows, while node 3 is lost and joins again. */
void full_queue(struct sim *s)
{
    static const uint32_t sizes[] = {600000, 1000000, PROTO_CPG_ATOMIC_MAX};

    start_cluster(s, 3);
    s->node[1].ingress = (struct ingress){.bytes_per_ms = 2500, .queue = 1024 * 1024};
    for (unsigned i = 0; i < RESTARTS && !s->failed; i++) {
        const uint32_t size = sizes[i % (sizeof(sizes) / sizeof(sizes[0]))];

        flood(s, size, SIM_SECOND + sim_below(s, SIM_SECOND));
        node_crash(s, &s->node[2]);
        flood(s, size, detection_time(s) + 2 * SIM_SECOND);
        node_boot(s, &s->node[2]);
    }
    wait_settled(s, 2 * detection_time(s), "after the restarts");
}
