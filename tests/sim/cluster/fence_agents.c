/* Fence agents: what they say about themselves, how long a run takes, and how it ends. An agent that reports
 * a success has done what it was asked to. */
#include "tests/sim/cluster/fencing.h"

#include "tests/sim/cluster/forecasts/forecasts.h"
#include "lib/common/text.h"

#define STREAM STREAM_SWITCH

#define SWITCH_MIN_US (300 * SIM_MS)
#define SWITCH_SPREAD_US (3 * SIM_SECOND)
#define LOOKUP_US (200 * SIM_MS)
#define STORAGE_AGENT "fence_storage"
#define DUMP_AGENT "fence_dump"

const char *fence_agent_of(const struct fence_device *device)
{
    if (device->kind == KIND_WATCHDOG) {
        return FENCE_WATCHDOG_AGENT;
    }
    if (device->runs_needed > 0) {
        return DUMP_AGENT;
    }
    return device->kind == KIND_STORAGE ? STORAGE_AGENT : "fence_switch";
}

/* The storage's agent has the actions of fence_scsi, and the dump's those of fence_kdump. All can list. */
static const char *further_actions(const char *agent)
{
    if (same_text(agent, STORAGE_AGENT)) {
        return "<action name='on' on_target='1' automatic='1'/>";
    }
    return same_text(agent, DUMP_AGENT) ? "" : "<action name='on'/><action name='reboot'/>";
}

xmlNode *fence_agent_describe(const char *agent)
{
    g_autofree char *text = g_strdup_printf(
        "<resource-agent name='%s'><parameters><parameter name='port'/></parameters><actions>%s"
        "<action name='off'/><action name='status'/><action name='list'/><action name='monitor'/>"
        "</actions></resource-agent>",
        agent, further_actions(agent));

    return xml_parse(text, NULL);
}

/* ---- the end of a run ---- */

struct run {
    unsigned id;
    bool switches; /* its action is on, off or reboot */
    enum device_health health;
    uint64_t us; /* until the agent ends by itself */
    bool timed_out;
    const struct host *victim; /* of an off or reboot, or NULL */
    uint64_t began_at;
    char output[(HOSTS_MAX + 1) * 32];
};

static void end_run(void *owner, void *data)
{
    struct daemon *fencer = owner;
    struct world *c = fencer->host->cluster;
    struct run *run = data;
    char nothing[] = "", error[] = "the device does not answer";
    bool ok = run->health == WORKS && !run->timed_out;
    const proc_result_t end = {
        .exit_status = ok ? 0 : 1,
        .timed_out = run->timed_out,
        .out = ok ? run->output : nothing,
        .err = ok ? nothing : error,
    };

    if (run->switches && c->plan.switch_holds) {
        daemon_task(fencer, 100, end_run, g_memdup2(run, sizeof *run), g_free);
        return;
    }
    if (!ok) { /* that is a fault, after which a node may be fenced again */
        c->fence->device_fault_at = c->sim->now;
    }
    if (run->victim != NULL) {
        fence_order_ends(run->victim, run->began_at, ok);
    }
    fenced_agent_ended(fencer, run->id, &end);
}

/* ---- its beginning ---- */

/* NULL: the device has no such port. */
static struct host *host_at_port(struct world *c, const struct fence_device *device, const fence_call_t *call)
{
    const char *prefix = device->naming == BY_HOST_MAP ? PLUG_PREFIX : "";
    const char *port = text_or(call->alias, call->target);
    struct host *h = g_str_has_prefix(port, prefix) ? host_find(c, port + strlen(prefix)) : NULL;

    return h != NULL && fence_device_reaches(device, h) ? h : NULL;
}

static enum device_health health_now(struct world *c, const struct fence_device *device)
{
    if (c->chaos && device->flaky > 0 && draw_chance(c, STREAM, device->flaky)) {
        return (enum device_health)(FAILS + draw_below(c, STREAM, HEALTHS - FAILS));
    }
    return device->health;
}

static void switch_port(struct host *asker, struct fence_device *device, const char *action,
                        struct host *target, struct run *run)
{
    static const char *const outlooks[HEALTHS] = {"works", "fails", "hangs", "acts and fails",
                                                  "acts and hangs"};
    struct world *c = asker->cluster;
    uint64_t us = SWITCH_MIN_US + draw_below(c, STREAM, SWITCH_SPREAD_US) + c->plan.switch_late_ms * SIM_MS +
                  device->late_s * SIM_SECOND;

    if (!same_text(action, "on")) {
        device->orders++;
        fence_order_begins(asker, target);
        run->victim = target;
    } else if (device->kind == KIND_STORAGE) {
        reports_check_not_barred(target, "is unfenced");
    }
    if (device->runs_needed > 0) {
        run->health = ++device->runs[asker->index] % device->runs_needed == 0 ? WORKS : FAILS;
    } else if ((c->chaos && draw_chance(c, STREAM, c->plan.fence_fails)) || mishap_breaks_fencing()) {
        run->health = FAILS;
    }
    note(asker, "asks the device %s: %s %s (it %s)", device->id, action, target->name, outlooks[run->health]);
    if (run->health != FAILS && run->health != HANGS) {
        power_order(asker, device->kind, action, target, us + c->plan.power_lasts_ms * SIM_MS);
    }
    run->switches = true;
    run->us = us + SIM_MS + c->plan.switch_waits_ms * SIM_MS + device->waits_s * SIM_SECOND;
}

static void begin_run(struct host *asker, struct fence_device *device, const fence_call_t *call,
                      struct run *run)
{
    struct world *c = asker->cluster;
    const char *action = text_or(fence_agent_own_action(call->params, call->action), call->action);
    struct host *target = call->target != NULL ? host_at_port(c, device, call) : NULL;

    run->health = health_now(c, device);
    if (same_text(action, "monitor")) {
        run->us = 0; /* the executor has let the time pass */
    } else if (same_text(action, "list")) {
        g_autofree char *targets = fence_device_targets(c, device);

        g_strlcpy(run->output, targets, sizeof run->output);
    } else if (target == NULL) {
        run->health = FAILS;
    } else if (!same_text(action, "status")) {
        switch_port(asker, device, action, target, run);
    }
}

void fence_agent_run(struct daemon *fencer, const fencer_run_t *run)
{
    struct world *c = fencer->host->cluster;
    struct fence_device *device = fence_device_find(c, run->device->id);
    uint64_t limit_us = run->timeout_s * SIM_SECOND;
    struct run *own = g_new(struct run, 1);

    *own = (struct run){.id = run->id, .health = FAILS, .us = LOOKUP_US, .began_at = c->sim->now};
    if (device != NULL && device->kind != KIND_WATCHDOG) {
        begin_run(fencer->host, device, &run->call, own);
    }
    own->timed_out = own->health == HANGS || own->health == ACTS_AND_HANGS || own->us > limit_us;
    uint64_t us = own->timed_out ? limit_us : own->us;

    if (own->switches) {
        c->fence->busy_until = MAX(c->fence->busy_until, c->sim->now + us);
    }
    daemon_task(fencer, us, end_run, own, g_free);
}
