/* Agents like real ones: an operation takes up to 10 s, differently on each node, and may set attributes.
 * What it does to the service is in ../agents.c. */
#include "lib/common/results.h"
#include "tests/sim/cluster/healthy/model.h"

#define PRIMARY_SCORE 100000u /* it outweighs any stickiness, so the promoted copy stays promoted */

const char healthy_metadata[] =
    "<resource-agent name='Service'><version>1.1</version><parameters><parameter name='fixed'/>"
    "<parameter name='level' reloadable='1'/><parameter name='reconnect_interval' reloadable='1'/>"
    "</parameters><actions><action name='reload-agent'/></actions></resource-agent>";

/* ---- attributes ---- */

/* attrd_updater tries again while the attribute manager starts. */
static void send_request(void *owner, void *request)
{
    struct host *h = owner;

    if (attrd_call(h, xml_copy(request), NULL) != 0 && !h->leaving) {
        host_task(h, 100 * SIM_MS, send_request, xml_copy(request), (GDestroyNotify)xml_free);
    }
}

/* As attrd_updater, which a remote node's connection passes on. value NULL: deletes it. */
static void update(const struct copy *copy, const char *prefix, const char *value)
{
    struct host *h = copy->host, *router = host_is_remote(h) ? remote_router(h) : h;

    if (router == NULL) {
        return;
    }
    XML_AUTO xmlNode *request = xml_new("request");

    xml_set(request, "task", "update");
    xml_setf(request, "attr_name", "%s%s", prefix, copy->member->id);
    xml_set(request, "attr_value", value);
    xml_set(request, "attr_host", h->name);
    xml_set_int(request, "attr_is_remote", host_is_remote(h));
    xml_setf(request, "attr_dampening", "%us", copy->member->unit->delay_s);
    send_request(router, request);
}

static void expect_delay(struct healthy *m, const struct copy *copy)
{
    m->busy_until = MAX(m->busy_until, m->c->sim->now + copy->member->unit->delay_s * SIM_SECOND);
}

/* The promotion score, or the attribute for rules. */
static void report(struct healthy *m, struct copy *copy)
{
    enum role role = true_role(copy);
    unsigned value = role == DOWN ? 0 : role == PROMOTED ? PRIMARY_SCORE : 5 + copy->host->index;
    g_autofree char *text = value > 0 ? g_strdup_printf("%u", copy->dips ? 0 : value) : NULL;

    if (copy->value == 0) {
        copy->reported_at = m->c->sim->now;
    }
    if (value != copy->value) {
        copy->changed_at = m->c->sim->now;
    }
    if (value != copy->value || copy->call != MONITOR) {
        expect_delay(m, copy);
    }
    copy->value = value;
    update(copy, copy->member->unit->kind == PROMOTABLE ? "master-" : "", text);
}

static void end_dip(void *owner, void *data)
{
    struct world *c = owner;
    struct copy *copy = data;

    copy->dips = false;
    report(c->healthy, copy);
    expect_delay(c->healthy, copy);
}

void attribute_dip(struct healthy *m, struct copy *copy, uint64_t us)
{
    note(copy->host, "the attribute of %s is 0 for %llu ms", copy->member->id,
         (unsigned long long)us / SIM_MS);
    copy->dips = true;
    report(m, copy);
    expect_delay(m, copy);
    world_task(m->c, us, end_dip, copy, NULL);
}

static void make_noise(void *owner, void *data)
{
    struct host *h = owner;
    g_autofree char *value = g_strdup_printf("%u", ++h->cluster->healthy->serial);

    update(data, "noise-", value);
}

/* Each action once in a round: a notification that aborts its transition is sent again. */
static bool is_noisy(const struct healthy *m, const struct copy *copy)
{
    return (copy->member->noisy & 1U << copy->call) != 0 && copy->quiet_before[copy->call] <= m->round;
}

/* ---- calls ---- */

static uint64_t duration(struct host *h, const char *rsc, enum action action)
{
    static const uint64_t longest_ms[] = {20, 50, 100, 300, 1000, 2000, 4000, 10000};
    uint64_t key = h->cluster->sim->seed + ((uint64_t)g_str_hash(rsc) << 16) + (h->index << 8) + action;
    uint64_t mixed = key * 0x9e3779b97f4a7c15ULL;
    uint64_t longest = longest_ms[((mixed ^ mixed >> 29) * 0xbf58476d1ce4e5b9ULL) >> 61] * SIM_MS;

    return longest - draw_below(h->cluster, STREAM_AGENTS, longest * 3 / 4);
}

uint64_t healthy_call_begins(struct host *h, const lrmd_op_t *op, int *rc)
{
    struct healthy *m = h->cluster->healthy;
    struct copy *copy = copy_find(m, h, op->rsc->id);
    bool is_probe = same_text(op->action, "monitor") && op->interval_ms == 0;
    enum action action = is_probe ? PROBE : action_named(op->action);
    uint64_t us = duration(h, op->rsc->id, action);

    if (copy == NULL) {
        return us;
    }
    if (is_probe) {
        note(h, "agent %s probe", op->rsc->id);
    }
    copy->call = action;
    copy->called_at = h->cluster->sim->now;
    copy->boot = h->boot;
    copy->target = host_find(h->cluster, g_hash_table_lookup(op->params, "CRM_meta_migrate_target"));
    harm_check_call(m, copy);
    orders_check_call(m, copy);
    notifications_see_call(m, copy, op->params);
    if (is_noisy(m, copy)) {
        copy->quiet_before[action] = m->round + 1;
        host_task(h, draw_below(h->cluster, STREAM_AGENTS, us), make_noise, copy, NULL);
    }
    if (failure_hits(m, copy)) {
        *rc = OCF_UNKNOWN_ERROR;
    }
    return us;
}

static void take_success(struct copy *copy)
{
    switch (copy->call) {
    case START:
    case STOP:
    case PROMOTE:
    case DEMOTE: copy->role = true_role(copy); break;
    case MIGRATE_TO:
        copy->role = DOWN;
        copy->member->on[copy->target->index].role = STARTED;
        break;
    default: break;
    }
}

void healthy_call_ends(struct host *h, const char *rsc, int rc)
{
    struct healthy *m = h->cluster->healthy;
    struct copy *copy = copy_find(m, h, rsc);

    if (copy == NULL) {
        return;
    }
    const struct unit *u = copy->member->unit;

    if (rc == OCF_OK) {
        take_success(copy);
    } else if (rc == OCF_NOT_RUNNING && copy->call == PROBE) {
        copy->role = DOWN;
    }
    if (copy->member == u->members && (u->reports & 1U << copy->call) != 0) {
        report(m, copy);
    }
    copy->last = copy->call;
    copy->call = NO_ACTION;
}
