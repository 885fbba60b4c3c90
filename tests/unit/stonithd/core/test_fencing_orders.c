/* Every order of up to LENGTH events during a fencing with a watchdog, on the real core.
 *
 * The test plays the target, its sbd and the devices, and knows whether the target has lost its power. It is
 * as hostile as doc/design/fencing.md allows: sbd resets only a target that has been outside the ring for the
 * whole wait, an order can be lost, and an agent can hang. After the last event only timers end. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>

#include "lib/common/results.h"
#include "stonithd/core/fencing_internal.h"
#include "stonithd/devices/device.h"

#define LENGTH 5U /* QUORATE_ORDER_LENGTH replaces it; each event more takes seven times as long */
#define LENGTH_MAX 12U
#define TIMERS_MAX 20U /* after which an operation must have ended */
#define TIMEOUT_S 25
#define WATCHDOG_S 10U
#define TARGET "node3"

enum event {
    LEAVES,           /* the target is cut off */
    RETURNS,          /* ... and is back in time, with its fencer if that ran */
    RETURNS_REBOOTED, /* ... or after a reboot, as yet without Pacemaker */
    FENCER_ENDS,
    FENCER_STARTS,
    REPORTS_BOOT, /* the poke of a fencer that has joined */
    OBEYS,        /* the order to reset itself */
    OBEYS_UNSEEN, /* ... and its fencer is back before the ring has missed it */
    REFUSES,
    DEVICE_SUCCEEDS,
    DEVICE_FAILS,
    DEVICE_TIMES_OUT,
    SBD_IS_SLOWER, /* the target's record changes */
    SBD_IS_MISSING,
    TIME_PASSES, /* until a second before the next timer */
    TIMER_ENDS,
    EVENTS
};

static const char *const event_names[EVENTS] = {
    "leaves",       "returns",        "returns-rebooted", "fencer-ends",    "fencer-starts",
    "reports-boot", "obeys",          "obeys-unseen",     "refuses",        "device-succeeds",
    "device-fails", "device-timeout", "sbd-is-slower",    "sbd-is-missing", "time-passes",
    "timer-ends",
};

enum presence { IS_LOST, IS_MEMBER, LACKS_FENCER, IS_UPSTREAM, PRESENCES };
static const char *const presence_names[PRESENCES] = {"lost", "a member", "without a fencer", "upstream"};

static const struct devices {
    const char *name;
    const char *of_node1, *of_node2, *of_target; /* each node offers at most one */
    bool has_levels;                             /* "a", then "watchdog" */
} all_devices[] = {
    {"sbd alone", NULL, NULL, WATCHDOG_DEVICE, false},
    {"no offer at all", NULL, NULL, NULL, false},
    {"a device on two peers", "a", "a", WATCHDOG_DEVICE, false},
    {"a device on the target", NULL, NULL, "a", false},
    {"levels", NULL, "a", WATCHDOG_DEVICE, true},
};

typedef struct {
    const struct devices *devices;
    enum presence presence;
    const watchdog_rule_t *rules;
    enum event events[LENGTH_MAX];
    unsigned length;
} order_t;

static struct {
    const order_t *order;
    fencing_t *core;
    fencing_op_t *op;
    long long now, due[TIMER_COUNT]; /* 0: the timer does not run */

    /* The target. */
    bool in_ring, fencer_runs, owes_poke, has_order;
    long long left_at;
    bool left_with_fencer;
    unsigned boot, sbd_s; /* sbd_s 0: it has no sbd */
    bool was_off;         /* since the request */
    const char *agent_on; /* the node that runs an agent, or NULL */

    /* What the owner may know. */
    bool has_returned;
    long long lost_and_asked_at; /* when a device was asked while it was lost; 0: none runs so */
    enum { NO_TRIP, LEFT_WITH_ORDER, IS_BACK, HAS_REPORTED, OTHER_TRIP } trip; /* its first absence */
    bool has_obeyed;

    bool has_ended;
    const char *fault;
} w;

static bool fencer_is_present(void)
{
    return w.in_ring && w.fencer_runs;
}

/* ---- the verdict ---- */

/* The guarantee would also hold for a fencer that always fails. These fencings must succeed. */
static const char *needless_failure(void)
{
    if (w.sbd_s == 0) {
        return NULL;
    }
    if (!w.in_ring && !w.has_returned && !w.order->devices->has_levels) {
        return "the fencing of a lost node with sbd fails";
    }
    if (w.has_obeyed && w.trip == IS_BACK && (w.order->presence == IS_UPSTREAM || w.now - 1 < TIMEOUT_S)) {
        return "the fencing fails for a target that has obeyed, and has not reported a boot ID";
    }
    if (w.has_obeyed && w.trip == HAS_REPORTED) {
        return "the fencing fails for a target that has obeyed, and has shown it";
    }
    return NULL;
}

static void judge(const fence_result_t *result)
{
    w.has_ended = true;
    if (!fence_result_ok(result)) {
        w.fault = text_or(w.fault, needless_failure());
    } else if (!w.was_off) {
        w.fault = "false success";
    }
}

/* ---- effects ---- */

static void take_order(const char *node, const fence_message_t *msg)
{
    bool is_target = same_text(node, TARGET);
    bool is_reset = same_text(text_or(msg->device, w.order->devices->of_target), WATCHDOG_DEVICE);

    if (!is_target) {
        w.agent_on = same_text(node, "node1") ? "node1" : "node2";
        w.lost_and_asked_at = w.in_ring || w.has_returned || w.order->devices->has_levels ? 0 : w.now;
    } else if (fencer_is_present() && is_reset) {
        w.has_order = true;
        w.agent_on = NULL;
    } else {
        w.agent_on = fencer_is_present() ? TARGET : NULL;
    }
}

static void fx_send(void *arg, const char *node, const fence_message_t *msg)
{
    if (msg->kind == ST_ORDER) {
        take_order(node, msg);
    } else if (msg->kind == ST_RESULT) {
        judge(&msg->result);
    }
}

static void fx_ignore(void *arg, const fence_message_t *msg)
{
}

static void fx_arm(void *arg, fencing_op_t *op, enum fencing_timer timer, unsigned seconds)
{
    w.op = op;
    w.due[timer] = timer != TIMER_HEARTBEAT ? w.now + seconds : 0;
}

static void fx_disarm(void *arg, fencing_op_t *op, enum fencing_timer timer)
{
    w.due[timer] = 0;
}

static void fx_now(void *arg, long long *seconds, long *nsec)
{
    *seconds = w.now;
    *nsec = 0;
}

static long long fx_monotonic_ms(void *arg)
{
    return w.now * 1000;
}

static void fx_uuid(void *arg, char out[37])
{
    g_strlcpy(out, "id", 37);
}

static unsigned fx_active_peers(void *arg)
{
    return fencer_is_present() ? 3 : 2;
}

static bool fx_peer_active(void *arg, const char *node)
{
    return !same_text(node, TARGET) || fencer_is_present();
}

static const char *fx_other_peer(void *arg)
{
    return "node2";
}

static unsigned fx_watchdog_s(void *arg, const char *target)
{
    return w.sbd_s;
}

static bool fx_is_remote(void *arg, const char *node)
{
    return false;
}

static bool fx_is_member(void *arg, const char *node)
{
    return w.in_ring;
}

static bool fx_was_left(void *arg, const char *node)
{
    return false;
}

static bool fx_sbd_is_known(void *arg, const char *node)
{
    return w.sbd_s > 0;
}

static const fencing_ops_t effects = {
    .send = fx_send,
    .reply = fx_ignore,
    .notify = fx_ignore,
    .arm = fx_arm,
    .disarm = fx_disarm,
    .now = fx_now,
    .monotonic_ms = fx_monotonic_ms,
    .uuid = fx_uuid,
    .active_peers = fx_active_peers,
    .peer_active = fx_peer_active,
    .other_peer = fx_other_peer,
    .is_member = fx_is_member,
    .sbd_is_known = fx_sbd_is_known,
    .was_left = fx_was_left,
    .watchdog_s = fx_watchdog_s,
    .is_remote = fx_is_remote,
};

/* ---- events ---- */

static const char *boot_id(void)
{
    return w.order->presence == IS_UPSTREAM ? NULL : w.boot == 1 ? "first" : "later";
}

static void lose_power(void)
{
    w.was_off = true;
    w.boot++;
    w.fencer_runs = false;
}

static void fencer_goes(void)
{
    w.has_order = w.owes_poke = false;
    w.agent_on = same_text(w.agent_on, TARGET) ? NULL : w.agent_on;
    fencing_peer_left(w.core, TARGET);
}

static void fencer_comes(void)
{
    w.trip = w.trip == NO_TRIP ? OTHER_TRIP : w.trip;
    w.fencer_runs = w.owes_poke = w.has_returned = true;
    fencing_fencer_joined(w.core, TARGET);
}

static void leave(bool with_fencer)
{
    w.trip = w.trip == NO_TRIP && w.has_order ? LEFT_WITH_ORDER : OTHER_TRIP;
    w.in_ring = false;
    w.left_at = w.now;
    w.left_with_fencer = with_fencer;
    if (with_fencer) {
        fencer_goes();
    }
    fencing_member_left(w.core, TARGET);
    fencing_ring_changed(w.core);
}

static void come_back(void)
{
    w.in_ring = w.has_returned = true;
    w.trip = w.trip == LEFT_WITH_ORDER ? IS_BACK : w.trip;
    if (w.fencer_runs) {
        fencer_comes();
    }
    if (w.left_with_fencer && !w.fencer_runs) {
        fencing_node_restarted(w.core, TARGET);
    } else {
        fencing_peer_joined(w.core, TARGET);
    }
    fencing_ring_changed(w.core);
}

static void report_boot(void)
{
    w.owes_poke = false;
    w.trip = w.trip == IS_BACK && boot_id() != NULL ? HAS_REPORTED : w.trip;
    fencing_peer_booted(w.core, TARGET, boot_id());
}

static void answer_order(const char *from, const char *device, int exit_status, int op_status)
{
    const fence_message_t reply = {.kind = ST_JOB_RESULT,
                                   .from = from,
                                   .operation = "id",
                                   .device = device,
                                   .result = {.exit_status = exit_status, .op_status = op_status}};

    fencing_on_exec_reply(w.core, &reply);
}

static void end_agent(int exit_status, int op_status)
{
    w.lost_and_asked_at = 0;
    answer_order(g_steal_pointer(&w.agent_on), "a", exit_status, op_status);
}

/* Of timers that end together, the total timeout was started first. TIMER_COUNT: none runs. */
static enum fencing_timer next_timer(void)
{
    enum fencing_timer next = TIMER_COUNT;

    for (enum fencing_timer timer = 0; timer < TIMER_COUNT; timer++) {
        if (w.due[timer] != 0 && (next == TIMER_COUNT || w.due[timer] < w.due[next])) {
            next = timer;
        }
    }
    return next;
}

static void advance(long long now)
{
    w.now = now;
    if (!w.in_ring && w.sbd_s > 0 && w.now - w.left_at >= w.sbd_s) {
        lose_power();
    }
}

static void end_timer(void)
{
    enum fencing_timer timer = next_timer();

    advance(w.due[timer]);
    w.due[timer] = 0;
    w.lost_and_asked_at = timer == TIMER_TOTAL || w.has_returned ? 0 : w.lost_and_asked_at;
    fencing_on_timer(w.op, timer);
    if (w.has_ended || w.sbd_s != WATCHDOG_S) {
        return;
    }
    if (w.lost_and_asked_at != 0 && w.now >= w.lost_and_asked_at + WATCHDOG_S) {
        w.fault = "a device that hangs holds up the fencing of a lost node with sbd";
    } else if (w.trip == HAS_REPORTED && timer == TIMER_DEVICE) {
        w.fault = "the wait goes on although the target has reported its boot ID";
    }
}

/* An upstream fencer reports no boot ID. The guarantee assumes that it obeys an order before it goes. */
static bool may_lose_order(void)
{
    return !w.has_order || w.order->presence != IS_UPSTREAM;
}

static bool is_possible(enum event event)
{
    switch (event) {
    case LEAVES: return w.in_ring && may_lose_order();
    case RETURNS:
    case RETURNS_REBOOTED: return !w.in_ring;
    case FENCER_ENDS: return fencer_is_present() && may_lose_order();
    case FENCER_STARTS: return w.in_ring && !w.fencer_runs;
    case REPORTS_BOOT: return w.owes_poke;
    case OBEYS:
    case OBEYS_UNSEEN:
    case REFUSES: return w.has_order;
    case DEVICE_SUCCEEDS:
    case DEVICE_FAILS:
    case DEVICE_TIMES_OUT: return w.agent_on != NULL;
    case SBD_IS_SLOWER: return w.sbd_s == WATCHDOG_S;
    case SBD_IS_MISSING: return w.sbd_s > 0;
    case TIME_PASSES: return next_timer() != TIMER_COUNT && w.due[next_timer()] - 1 > w.now;
    default: return next_timer() != TIMER_COUNT;
    }
}

static void happen(enum event event)
{
    switch (event) {
    case LEAVES: leave(w.fencer_runs); break;
    case RETURNS: come_back(); break;
    case RETURNS_REBOOTED:
        lose_power();
        come_back();
        break;
    case FENCER_ENDS:
        w.fencer_runs = false;
        fencer_goes();
        break;
    case FENCER_STARTS: fencer_comes(); break;
    case REPORTS_BOOT: report_boot(); break;
    case OBEYS:
        w.has_obeyed = true;
        lose_power();
        leave(true);
        break;
    case OBEYS_UNSEEN:
        w.has_obeyed = true;
        w.trip = w.trip == NO_TRIP ? IS_BACK : OTHER_TRIP;
        lose_power();
        fencer_goes();
        fencer_comes();
        break;
    case REFUSES:
        w.has_order = false;
        answer_order(TARGET, WATCHDOG_DEVICE, CRM_EX_ERROR, EXEC_NO_FENCE_DEVICE);
        break;
    case DEVICE_SUCCEEDS:
        w.was_off = true;
        end_agent(CRM_EX_OK, EXEC_DONE);
        break;
    case DEVICE_FAILS: end_agent(CRM_EX_ERROR, EXEC_DONE); break;
    case DEVICE_TIMES_OUT: end_agent(CRM_EX_ERROR, EXEC_TIMEOUT); break;
    case SBD_IS_SLOWER: w.sbd_s *= 2; break;
    case SBD_IS_MISSING: w.sbd_s = 0; break;
    case TIME_PASSES: advance(w.due[next_timer()] - 1); break;
    default: end_timer(); break;
    }
}

/* ---- one order ---- */

static void offer(const char *from, const char *device)
{
    g_autoptr(GArray) offers = g_array_new(false, false, sizeof(fence_device_info_t));
    const fence_device_info_t info = {.id = device};
    const fence_message_t reply = {
        .kind = ST_OFFER, .from = from, .operation = "id", .offers = offers, .boot_id = boot_id()};

    g_array_append_vals(offers, &info, device != NULL);
    fencing_on_query_reply(w.core, &reply);
}

static void add_levels(void)
{
    static topology_entry_t entry;

    for (unsigned level = 1; level <= 2 && entry.levels[level] == NULL; level++) {
        entry.levels[level] = g_ptr_array_new();
        g_ptr_array_add(entry.levels[level], g_strdup(level == 1 ? "a" : WATCHDOG_DEVICE));
    }
    topology_set(fencing_topology(w.core), TARGET, &entry);
}

static void begin(const order_t *order)
{
    const fence_message_t request = {.kind = ST_FENCE,
                                     .caller.name = "admin.1",
                                     .target = TARGET,
                                     .action = "off",
                                     .timeout_s = TIMEOUT_S};
    fence_result_t unused = {0};

    memset(&w, 0, sizeof(w));
    w.order = order;
    w.now = w.left_at = w.boot = 1;
    w.sbd_s = WATCHDOG_S;
    w.in_ring = order->presence != IS_LOST;
    w.fencer_runs = w.left_with_fencer = order->presence != LACKS_FENCER;
    w.core = fencing_new("node1", "pacemaker-fenced.1", &effects, NULL);
    w.core->watchdog_rules = order->rules;
    if (order->devices->has_levels) {
        add_levels();
    }
    fencing_request(w.core, &request, &unused);
    offer("node1", order->devices->of_node1);
    offer("node2", order->devices->of_node2);
    if (fencer_is_present()) {
        offer(TARGET, order->devices->of_target);
    }
}

/* Returns the events that could have followed, as bits. w.fault is the verdict. */
static unsigned play(const order_t *order)
{
    unsigned possible = 0;

    begin(order);
    for (unsigned i = 0; i < order->length; i++) {
        happen(order->events[i]);
    }
    for (enum event event = 0; event < EVENTS && !w.has_ended; event++) {
        possible |= is_possible(event) ? 1U << event : 0;
    }
    for (unsigned i = 0; i < TIMERS_MAX && !w.has_ended && is_possible(TIMER_ENDS); i++) {
        end_timer();
    }
    w.fault = w.has_ended ? w.fault : "the operation does not end";
    fencing_free(w.core);
    return possible;
}

/* ---- all orders ---- */

static unsigned long played;

/* False: an order has a fault, and is left in *order. */
static bool extend(order_t *order, unsigned length)
{
    unsigned possible = play(order), at = order->length;

    played++;
    if (w.fault != NULL) {
        return false;
    }
    for (enum event event = 0; event < EVENTS && at < length; event++) {
        order->events[at] = event;
        order->length = at + 1;
        if ((possible & (1U << event)) != 0 && !extend(order, length)) {
            return false;
        }
    }
    return true;
}

/* The first fault with its order, or NULL. The caller frees it. */
static char *find_fault(const watchdog_rule_t *rules, unsigned length)
{
    for (size_t i = 0; i < G_N_ELEMENTS(all_devices) * PRESENCES; i++) {
        order_t order = {&all_devices[i / PRESENCES], (enum presence)(i % PRESENCES), rules, {0}, 0};

        if (extend(&order, length)) {
            continue;
        }
        GString *text = g_string_new(NULL);

        g_string_printf(text, "%s (%s; the target is %s):", w.fault, order.devices->name,
                        presence_names[order.presence]);
        for (unsigned k = 0; k < order.length; k++) {
            g_string_append_printf(text, " %s", event_names[order.events[k]]);
        }
        return g_string_free(text, false);
    }
    return NULL;
}

static char *find_shortest_fault(const watchdog_rule_t *rules)
{
    char *fault = NULL;

    for (unsigned length = 0; length <= LENGTH && fault == NULL; length++) {
        fault = find_fault(rules, length);
    }
    return fault;
}

static void no_order_breaks_the_guarantee(void **state)
{
    const char *wanted = getenv("QUORATE_ORDER_LENGTH");
    unsigned length = wanted != NULL ? MIN((unsigned)strtoul(wanted, NULL, 10), LENGTH_MAX) : LENGTH;
    g_autofree char *fault = find_fault(watchdog_rules, length);

    print_message("%lu orders of up to %u events\n", played, length);
    assert_string_equal(text_or(fault, ""), "");
}

static void expect_fault(const watchdog_rule_t *rules, size_t index, const char *weakening)
{
    g_autofree char *fault = find_shortest_fault(rules);

    print_message("rule %zu %s: %s\n", index + 1, weakening, text_or(fault, "NO FAULT"));
    assert_non_null(fault);
}

static void every_rule_is_needed(void **state)
{
    size_t count = 0;

    while (watchdog_rules[count].states != 0) {
        count++;
    }
    for (size_t i = 0; i < count; i++) {
        g_autofree watchdog_rule_t *rules = g_memdup2(watchdog_rules, (count + 1) * sizeof(*rules));

        if ((rules[i].events & (TIME_UP | TIME_OVERDUE)) != 0 && rules[i].action != DO_SUCCEED) {
            rules[i].action = DO_SUCCEED;
            expect_fault(rules, i, "as a success");
            continue;
        }
        if (rules[i].action == DO_RESTART) {
            rules[i].action = DO_NOTHING;
            expect_fault(rules, i, "without its new wait");
        }
        rules[i].events = 0;
        expect_fault(rules, i, "dropped");
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(no_order_breaks_the_guarantee),
        cmocka_unit_test(every_rule_is_needed),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
