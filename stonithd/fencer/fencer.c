/* A fencer's life, its timers and messages, and what its operations ask of the rest of it. */
#include "config.h"
#include "stonithd/fencer/fencer_internal.h"

#include <stdlib.h>

#include "lib/common/log.h"
#include "lib/common/must_hold.h"
#include "lib/common/results.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "pengine/fence_devices.h"
#include "stonithd/devices/cib_devices.h"
#include "stonithd/devices/self_fencing.h"

bool fencer_stands_alone(const fencer_t *f)
{
    return f->peers == NULL;
}

/* ---- time ---- */

void fencer_arm(fencer_t *f, fencer_timer_t *timer, unsigned seconds, void (*fire)(void *data), void *data)
{
    fencer_disarm(f, timer);
    *timer = (fencer_timer_t){.armed = true, .fire = fire, .data = data};
    timer->handle = f->fx->arm(f->arg, timer, seconds);
}

void fencer_disarm(fencer_t *f, fencer_timer_t *timer)
{
    if (timer->armed) {
        timer->armed = false;
        f->fx->disarm(f->arg, timer->handle);
    }
}

void fencer_on_timer(fencer_timer_t *timer)
{
    must_hold(timer->armed, "timer %llu of the fencer fires, but is not armed",
              (unsigned long long)timer->handle);
    timer->armed = false;
    timer->fire(timer->data);
}

long long fencer_wall_s(const fencer_t *f)
{
    return f->fx->wall_us(f->arg) / G_USEC_PER_SEC;
}

long long fencer_monotonic_s(const fencer_t *f)
{
    return f->fx->monotonic_us(f->arg) / G_USEC_PER_SEC;
}

const char *fencer_boot_id(const fencer_t *f)
{
    return f->fx->boot_id != NULL ? f->fx->boot_id(f->arg) : NULL;
}

/* ---- messages ---- */

void fencer_send(fencer_t *f, const char *node, const fence_message_t *msg)
{
    if (!f->silent) {
        XML_AUTO xmlNode *xml = fence_message_write(msg);

        f->fx->send(f->arg, node, xml);
    }
}

void fencer_reply(fencer_t *f, const fence_message_t *msg)
{
    if (!f->silent) {
        XML_AUTO xmlNode *xml = fence_message_write(msg);

        f->fx->reply(f->arg, msg->caller.id, msg->caller.options, xml);
    }
}

void fencer_answer(fencer_t *f, const fence_message_t *request, const fence_message_t *reply)
{
    if (request->from != NULL) {
        fencer_send(f, request->from, reply);
    } else {
        fencer_reply(f, reply);
    }
}

void fencer_notify(fencer_t *f, const fence_message_t *notice)
{
    if (!f->silent && f->fx->notify != NULL) {
        XML_AUTO xmlNode *xml = fence_message_write(notice);

        f->fx->notify(f->arg, notice->op, xml);
    }
}

void fencer_notify_history(fencer_t *f, const char *type)
{
    fencer_notify(f, &(fence_message_t){.kind = ST_NOTICE, .op = type});
}

void fencer_notify_change(fencer_t *f, const char *type, const fence_result_t *result, const char *id,
                          unsigned active)
{
    const fence_message_t notice = {
        .kind = ST_NOTICE, .op = type, .result = *result, .device = id, .count = active};

    fencer_notify(f, &notice);
}

fence_message_t fencer_new_reply(const fence_message_t *request, enum fence_kind kind)
{
    return (fence_message_t){
        .kind = kind,
        .op = request->op,
        .caller = request->caller,
        .operation = request->operation,
        .target = request->target,
        .action = request->action,
    };
}

void fencer_set_incomplete(fence_result_t *result)
{
    fence_result_set(result, CRM_EX_PROTOCOL, EXEC_INVALID,
                     "Fencer API request missing required information (bug?)");
}

/* ---- what the operations ask for; arg is the fencer ---- */

static void core_send(void *arg, const char *node, const fence_message_t *msg)
{
    fencer_send(arg, node, msg);
}

static void core_reply(void *arg, const fence_message_t *msg)
{
    fencer_reply(arg, msg);
}

static void core_notify(void *arg, const fence_message_t *notice)
{
    fencer_notify(arg, notice);
}

typedef struct {
    fencer_timer_t timer;
    fencing_op_t *op;
    enum fencing_timer which;
} op_timer_t;

static void on_op_timer(void *data)
{
    g_autofree op_timer_t *timer = data;

    timer->op->timer[timer->which] = NULL;
    fencing_on_timer(timer->op, timer->which);
}

static void core_disarm(void *arg, fencing_op_t *op, enum fencing_timer which)
{
    g_autofree op_timer_t *timer = g_steal_pointer(&op->timer[which]);

    if (timer != NULL) {
        fencer_disarm(arg, &timer->timer);
    }
}

static void core_arm(void *arg, fencing_op_t *op, enum fencing_timer which, unsigned seconds)
{
    op_timer_t *timer = g_new(op_timer_t, 1);

    core_disarm(arg, op, which);
    *timer = (op_timer_t){.op = op, .which = which};
    op->timer[which] = timer;
    fencer_arm(arg, &timer->timer, seconds, on_op_timer, timer);
}

static void core_now(void *arg, long long *seconds, long *nsec)
{
    const fencer_t *f = arg;
    int64_t now = f->fx->wall_us(f->arg);

    *seconds = now / G_USEC_PER_SEC;
    *nsec = (long)(now % G_USEC_PER_SEC) * 1000;
}

static long long core_monotonic_ms(void *arg)
{
    const fencer_t *f = arg;

    return f->fx->monotonic_us(f->arg) / 1000;
}

static void core_uuid(void *arg, char out[37])
{
    const fencer_t *f = arg;

    f->fx->uuid(f->arg, out);
}

static bool leaves_off(const device_t *device)
{
    return same_text(device_param(device, "pcmk_reboot_action"), "off");
}

struct device_search {
    const char *id;
    bool is_found, leaves_off;
};

static void look_for_device(device_t *device, const char *node, void *arg)
{
    struct device_search *search = arg;

    if (same_text(device->id, search->id)) {
        search->is_found = true;
        search->leaves_off = search->leaves_off || leaves_off(device);
    }
    device_free(device);
}

/* No offer has a device's parameters. So for one that is banned from this node, ask the configuration. */
static bool may_turn_on(void *arg, const char *id)
{
    fencer_t *f = arg;
    const device_t *device = devices_find(f, id);
    struct device_search search = {.id = id};

    if (device != NULL) {
        return (device->flags & DEVICE_ON) != 0 && !leaves_off(device);
    }
    if (f->cib != NULL) {
        cib_devices(f->cib, NULL, f->configured_at, look_for_device, &search);
    }
    return search.is_found && !search.leaves_off;
}

static int delay_max_s(void *arg, const char *id, const char *action, const char *target)
{
    const device_t *device = devices_find(arg, id);
    int base_s = 0, max_s = 0;

    if (device != NULL) {
        device_delays(device, action, target, &base_s, &max_s);
    }
    return max_s;
}

static bool node_has_attribute(void *arg, const char *node, const char *attribute, const char *value)
{
    const fencer_t *f = arg;

    return cib_node_has_attribute(f->cib, node, attribute, value);
}

bool fencer_is_remote(void *arg, const char *node)
{
    const fencer_t *f = arg;

    return pe_has_remote_node(f->cib, node);
}

static bool sbd_is_known(void *arg, const char *node)
{
    const fencer_t *f = arg;

    return self_fencing_is_certain(f->cib, node);
}

static bool was_left(void *arg, const char *node)
{
    const fencer_t *f = arg;
    g_autoptr(GPtrArray) pairs = left_running_pairs(f->cib, node);

    return pairs->len > 0;
}

static unsigned watchdog_s(void *arg, const char *target)
{
    fencer_t *f = arg;

    if (!fencer_watchdog_covers(f, target)) {
        return 0;
    }
    unsigned seconds = self_fencing_wait_s(f->cib, target, f->watchdog_ms, f->fx->own_sbd_ms(f->arg));

    if (seconds == 0) {
        g_autofree char *problem = self_fencing_problem(target, sbd_recorded(f->cib, target), f->watchdog_ms);

        log_err("%s", text_or(problem, "A negative stonith-watchdog-timeout needs "
                                       "SBD_WATCHDOG_TIMEOUT here to fence this target"));
    }
    return seconds;
}

/* ---- the fencer itself ---- */

fencer_t *fencer_new(const char *own_name, int pid, peers_t *peers, const fencer_effects_t *effects,
                     void *arg)
{
    fencer_t *f = g_new(fencer_t, 1);
    g_autofree char *client_name = g_strdup_printf(FENCED_NAME ".%d", pid);

    *f = (fencer_t){
        .fx = effects,
        .arg = arg,
        .own_name = g_strdup(own_name),
        .peers = peers,
        .went_dark = g_hash_table_new(NULL, NULL),
        .ring = g_hash_table_new_full(NULL, NULL, NULL, g_free),
        .watchdog_targets = g_ptr_array_new_with_free_func(g_free),
        .device_by_id = g_hash_table_new(g_str_hash, g_str_equal),
        .devices = g_ptr_array_new(),
        .agents = metadata_table_new(),
    };
    f->core_ops = (fencing_ops_t){
        .send = core_send,
        .reply = core_reply,
        .notify = core_notify,
        .arm = core_arm,
        .disarm = core_disarm,
        .now = core_now,
        .monotonic_ms = core_monotonic_ms,
        .uuid = core_uuid,
        .active_peers = fencer_active_peers,
        .peer_active = fencer_peer_active,
        .is_member = fencer_is_member,
        .other_peer = fencer_other_peer,
        .node_name = fencer_node_name,
        .may_turn_on = may_turn_on,
        .delay_max_s = delay_max_s,
        .node_has_attribute = fencer_stands_alone(f) ? NULL : node_has_attribute,
        .watchdog_s = watchdog_s,
        .sbd_is_known = sbd_is_known,
        .was_left = was_left,
        .is_remote = fencer_is_remote,
    };
    f->core = fencing_new(own_name, client_name, &f->core_ops, f);
    return f;
}

void fencer_free(fencer_t *f)
{
    fencing_free(f->core);
    devices_remove_all(f);
    f->silent = true; /* an agent that runs may yet succeed, so no result is reported for it */
    commands_abandon(f);
    while (!g_queue_is_empty(&f->awaiting_cib)) {
        fence_message_free(g_queue_pop_head(&f->awaiting_cib));
    }
    fencer_drop_postponed(f);
    g_hash_table_unref(f->agents);
    g_hash_table_unref(f->ring);
    g_hash_table_unref(f->went_dark);
    g_ptr_array_unref(f->devices);
    g_hash_table_unref(f->device_by_id);
    g_ptr_array_unref(f->watchdog_targets);
    free(f->resources_text);
    free(f->constraints_text);
    free(f->defaults_text);
    free(f->topology_text);
    g_free(f->own_name);
    g_free(f);
}
