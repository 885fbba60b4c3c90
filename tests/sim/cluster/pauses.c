/* A run whose only faults are slow disks and pauses of one daemon at a time, within the timeouts. No node
 * may be fenced, no operation fail, no daemon end, and no service stop unless the administrator wants it. */
#include "tests/sim/cluster/pauses.h"

#include "lib/common/results.h"
#include "tests/sim/cluster/incidents.h"

#define PAUSE_MAX_US (24 * SIM_SECOND)
#define REMOTE_PAUSE_MAX_US (9 * SIM_SECOND) /* a reply is due within 10 s, as with upstream */
#define RECOVERY_US (7 * SIM_SECOND)         /* between two pauses: pacemakerd checks each daemon once */
#define TOO_LONG_US (60 * SIM_SECOND)        /* beside other faults: pacemakerd replaces the daemon */
#define TIMEOUT "60s"
#define MOVED "single1" /* the one service that the administrator moves and stops */

/* ---- the cluster ---- */

void plan_pauses(struct world *c)
{
    const struct plan picked = c->plan;

    c->plan = (struct plan){
        .only_pauses = true,
        .fencing = true,
        .counted = true,
        .no_quorum_policy = picked.no_quorum_policy,
        .singles = picked.singles + 1,
        .group = picked.group,
        .clone = picked.clone,
        .promotable = picked.promotable,
        .migration = picked.migration,
        .guest = picked.guest,
        .bundle = picked.bundle,
        .spread_us = picked.spread_us,
        .chaos_s = 300,
    };
    c->plan.remote = sim_chance(c->sim, 70);
    c->plan.pause_odds = (unsigned)(10 + sim_below(c->sim, 600));
}

static void lengthen_timeouts(xmlNode *parent)
{
    xml_foreach(child, parent, NULL) {
        if (xml_is(child, "op")) {
            xml_set(child, "timeout", TIMEOUT);
        }
        lengthen_timeouts(child);
    }
}

void pauses_configure(xmlNode *configuration)
{
    lengthen_timeouts(configuration);
    config_default(configuration, "op_defaults", "timeout", TIMEOUT);
    config_default(configuration, "rsc_defaults", "resource-stickiness", "1000");
}

/* ---- faults and work ---- */

/* All others depend on the CIB manager, so it pauses most often. */
static enum part some_part(struct world *c)
{
    return draw_chance(c, STREAM_FAULTS, 30) ? BASED : (enum part)draw_below(c, STREAM_FAULTS, PARTS);
}

void pauses_strike(struct daemon *d, unsigned odds)
{
    struct world *c = d->host->cluster;
    bool may_pause = c->plan.pause_odds > 0 && c->chaos && c->sim->now >= c->next_pause_at;

    if (!may_pause || draw_below(c, STREAM_FAULTS, odds) != 0) {
        return;
    }
    bool is_remote = host_is_remote(d->host);
    struct daemon *victim = is_remote ? d : daemon_of(d->host, some_part(c));
    uint64_t longest = is_remote ? REMOTE_PAUSE_MAX_US : PAUSE_MAX_US;

    if (!c->plan.only_pauses && draw_chance(c, STREAM_FAULTS, 30)) {
        longest = TOO_LONG_US;
    }
    uint64_t us = draw_chance(c, STREAM_FAULTS, 50) ? longest : draw_below(c, STREAM_FAULTS, longest);

    daemon_pause(victim, c->sim->now + us);
    c->next_pause_at = c->sim->now + us + RECOVERY_US;
}

static void change_a_disk(struct world *c)
{
    struct host *h = &c->host[draw_below(c, STREAM_DISKS, c->n)];

    disk_set_health(h, draw_chance(c, STREAM_DISKS, 30) ? DISK_SLOW : DISK_GOOD);
}

static void administer(struct world *c)
{
    struct host *h = &c->host[draw_below(c, STREAM_ADMIN, c->n)];
    const char *node = c->host[draw_below(c, STREAM_ADMIN, c->n)].name;
    bool often = draw_chance(c, STREAM_ADMIN, 70);
    /* a live migration to a remote node fails if the connection moves too [migration-with-connection] */
    bool connection_moves = c->plan.remote && !c->plan.migration;

    switch (draw_below(c, STREAM_ADMIN, 10)) {
    case 0: admin_change(c, h); break;
    case 1: admin_attribute(h, "attribute0", often ? node : NULL); break;
    case 2: admin_refresh_some(h, node, "single"); break;
    case 3: admin_role(h, MOVED, often ? "Started" : "Stopped"); break;
    case 4:
        if (c->plan.promotable) {
            admin_role(h, "db", often ? "Promoted" : "Unpromoted");
        }
        break;
    case 5: admin_move(h, connection_moves ? REMOTE_NAME : MOVED, node); break;
    case 6: admin_move(h, MOVED, c->plan.guest ? GUEST_NAME : node); break;
    case 7: admin_move(h, MOVED, node); break;
    default: admin_move(h, MOVED, c->plan.remote ? REMOTE_NAME : node); break;
    }
}

/* ---- what must hold ---- */

void pauses_check_service(struct host *h, const struct service *service)
{
    bool stops = service->state == SERVICE_STOPPING || service->state == SERVICE_STOPPED;

    if (h->cluster->plan.only_pauses && h->cluster->next_pause_at > 0 && stops &&
        strcmp(service->name, MOVED) != 0) {
        cluster_fail(h->cluster, h, "%s stops because of a pause", service->name);
    }
}

static void check_results(struct host *h, const xmlNode *parent)
{
    xml_foreach(child, parent, NULL) {
        if (xml_is(child, "lrm_rsc_op") && xml_int_or(child, "op-status", 0) > EXEC_CANCELLED) {
            g_autofree char *text = xml_text(child);

            cluster_fail(h->cluster, h, "an operation fails because of a pause: %s", text);
        }
        check_results(h, child);
    }
}

/* data: the number of processes started before the pauses */
static void check_cluster(void *owner, void *data)
{
    struct world *c = owner;

    if (c->fencings > 0) {
        cluster_fail(c, NULL, "a node is fenced because of a pause");
    } else if (c->processes != GPOINTER_TO_UINT(data)) {
        cluster_fail(c, NULL, "a daemon is restarted because of a pause");
    } else {
        check_results(&c->host[0], xml_first(based_cib(&c->host[0]), "status"));
    }
    world_task(c, SIM_SECOND, check_cluster, data, NULL);
}

bool pauses_run(struct world *c)
{
    if (!cluster_start(c)) {
        return false;
    }
    uint64_t end = c->sim->now + c->plan.chaos_s * SIM_SECOND;

    check_cluster(c, GUINT_TO_POINTER(c->processes));
    incidents_watch(c);
    c->chaos = true;
    while (!c->sim->failed && c->sim->now < end) {
        change_a_disk(c);
        administer(c);
        cluster_advance(c, draw_below(c, STREAM_ADMIN, 16 * SIM_SECOND));
    }
    bool is_calm = !c->sim->failed && cluster_calm(c);

    incidents_unwatch(c);
    return is_calm && !c->sim->failed && changes_are_kept(c);
}
