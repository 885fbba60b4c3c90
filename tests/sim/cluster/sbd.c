/* sbd, and the watchdog that it feeds, after the table in doc/design/fencing.md.
 *
 * Without a disk it stops feeding when corosync is gone, when quorum is lost, and when the local CIB shows
 * the node as unclean. A disk that it can read is enough for it to go on. After an orderly stop of Pacemaker
 * it watches only corosync, and it ends when that is stopped too. On a remote node with services it stops
 * feeding when no quorate host is connected, or that host's CIB shows either as unclean or has no history of
 * the connection. A host that does not run cannot feed either. */
#include "tests/sim/cluster/controld.h"

#include "lib/common/config/history_entry.h"
#include "lib/common/config/left_running.h"
#include "pengine/pengine.h"
#include "stonithd/client/stonith_client.h"
#include "stonithd/devices/self_fencing.h"
#include "tests/sim/cluster/excuses.h"
#include "tests/sim/cluster/statuses.h"

#define LOOK_US (250 * SIM_MS)
#define USUAL_S 5U
#define PERCENT_OF_SEEDS 10

/* ---- the configuration ---- */

/* With two nodes sbd needs a disk, and with a quorum device much longer timeouts. */
void plan_watchdog(struct world *c)
{
    struct sim *s = c->sim;
    struct plan *p = &c->plan;

    if (c->n == 2) {
        return;
    }
    p->fencing = true;
    p->device = false;
    p->watchdog_s = sim_chance(s, 30) ? -1 : 20;
    p->no_switch = sim_chance(s, 75);
    p->sbd_varies = sim_chance(s, 70);
}

/* Out of a stream of its own, so that the other seeds keep their course. */
void plan_pick_watchdog(struct world *c)
{
    struct sim *s = c->sim;
    uint64_t others = s->rng;

    s->rng = s->seed * 0x9e3779b97f4a7c15ULL + 13;
    if (sim_chance(s, PERCENT_OF_SEEDS)) {
        plan_watchdog(c);
    }
    s->rng = others;
}

static bool uses_sbd(const struct world *c)
{
    return c->plan.watchdog_s != 0 || c->plan.sbd;
}

/* ---- the daemon ---- */

bool host_has_services(const struct host *h)
{
    GHashTableIter iter;
    gpointer service;

    g_hash_table_iter_init(&iter, h->services);
    while (g_hash_table_iter_next(&iter, NULL, &service)) {
        if (service_active(service)) {
            return true;
        }
    }
    return false;
}

/* Upstream's library knows the option only as stonith-enabled. */
static void drop_new_names(xmlNode *cib)
{
    xml_foreach(set, xml_first(xml_first(cib, "configuration"), "crm_config"), "cluster_property_set") {
        xml_free(xml_find(set, "nvpair", "name", "fencing-enabled"));
    }
}

/* For upstream's library a remote node is online only while some history shows its connection as active. */
static bool lacks_connection(const xmlNode *cib, const struct host *remote)
{
    xml_foreach(state, xml_first(cib, "status"), "node_state") {
        const xmlNode *histories = xml_first(xml_first(state, "lrm"), "lrm_resources");
        const xmlNode *history = xml_find(histories, "lrm_resource", "id", remote->name);
        const struct history_entry last = entry_latest(history);

        if (last.xml != NULL && entry_shows(&last) != SHOWS_STOPPED) {
            return false;
        }
    }
    return true;
}

/* sbd reads the CIB with the scheduler's library; on a remote node, that of the connection's host. */
static bool is_unclean(struct host *h, struct host *with_cib)
{
    const xmlNode *cib = based_cib(with_cib);

    if (cib == NULL || xml_get(cib, "dc-uuid") == NULL) {
        return false;
    }
    long long version = xml_int_or(cib, "epoch", 0) * 1000000LL + xml_int_or(cib, "num_updates", 0);

    if (version != h->sbd.cib_version) {
        XML_AUTO xmlNode *copy = xml_copy(cib);
        struct pe_hooks hooks = {0};
        struct pe_input input = {.cib = copy, .now = {.epoch = host_wall(h)}, .hooks = &hooks};

        drop_new_names(copy);
        pe_sched *s = pe_unpack(&input);
        const pe_node *node = pe_node_by_name(s, h->name);

        h->sbd.cib_version = version;
        h->sbd.unclean = node != NULL && node->unclean && !node->unseen;
        h->sbd.offline = host_is_remote(h) && lacks_connection(cib, h);
        pe_free(s);
    }
    return h->sbd.unclean;
}

/* A remote node whose resources the cluster has stopped counts as shut down when it is disconnected.
 * A service that has ended in another way is still active for the executor. */
bool sbd_spares(const struct host *h)
{
    return host_is_remote(h) && !host_has_services(h) && !execd_has_active(h);
}

static bool is_healthy(struct host *h)
{
    if (host_is_remote(h)) {
        struct host *router = remote_router(h);

        return h->sbd.unused || sbd_spares(h) ||
               (router != NULL && !h->line[router->index].cut && host_quorate(router) &&
                router->node->paused_until <= h->cluster->sim->now && !is_unclean(router, router) &&
                !is_unclean(h, router) && !h->sbd.offline);
    }
    if (h->sbd.ended) {
        return true;
    }
    if (h->sbd.has_disk) {
        return h->node->paused_until <= h->cluster->sim->now;
    }
    if (h->sbd.passive) {
        return h->node->alive && h->node->paused_until <= h->cluster->sim->now;
    }
    h->sbd.had_quorum = h->sbd.had_quorum || host_quorate(h);
    if (!h->sbd.had_quorum) {
        return true;
    }
    return host_quorate(h) && h->node->paused_until <= h->cluster->sim->now && !is_unclean(h, h);
}

/* After a fatal error pacemakerd stops corosync itself, and sbd watches on. Where the controller has failed,
 * the administrator keeps the guide's rule, and leaves sbd alone. */
void sbd_stack_stopped(struct host *h, bool fatal)
{
    h->sbd.passive = !fatal && !h->sbd.controller_failed;
    h->sbd.ended = h->sbd.passive && h->node->alive && !h->keeps_corosync;
}

void sbd_stack_starts(struct host *h)
{
    if (h->sbd.passive) {
        h->sbd.passive = h->sbd.ended = h->sbd.had_quorum = false;
    }
}

void sbd_reset(struct host *h)
{
    struct world *c = h->cluster;

    c->fencings++;
    h->sbd.resets++;
    host_power_off(h, "is reset by its watchdog");
    host_power_on(h,
                  c->plan.boot_ms > 0 ? c->plan.boot_ms * SIM_MS : (5 + sim_below(c->sim, 30)) * SIM_SECOND);
}

/* A task of the world: the watchdog runs on while its host does not. */
static void look(void *owner, void *data)
{
    struct host *h = data;
    uint64_t now = h->cluster->sim->now;

    world_task(h->cluster, LOOK_US, look, h, NULL);
    if (h->power && h->leaving && host_is_remote(h) && remote_router(h) == NULL && !host_has_services(h)) {
        host_power_off(h, "has stopped in good order");
    }
    if (h->power && h->sbd.timeout_s > 0) {
        statuses_see_sbd(h);
    }
    if (!h->power || h->sbd.timeout_s == 0 || (!h->sbd.killed && is_healthy(h))) {
        h->sbd.fed_at = now;
    } else if (now - h->sbd.fed_at >= h->sbd.timeout_s * SIM_SECOND) {
        sbd_reset(h);
    }
}

/* Somebody may have disabled sbd or changed its timeout since the last boot. */
static unsigned timeout_at_boot(struct host *h)
{
    static const unsigned choices[] = {0, 0, USUAL_S, USUAL_S, USUAL_S, 10, 10, 30};
    struct world *c = h->cluster;

    if (c->plan.without_sbd & (1U << h->index)) {
        return 0;
    }
    if (c->chaos && c->plan.sbd_varies) {
        return choices[sim_below(c->sim, G_N_ELEMENTS(choices))];
    }
    return c->plan.slow_sbd & (1U << h->index) ? 30 : USUAL_S;
}

void sbd_boot(struct host *h)
{
    if (!uses_sbd(h->cluster) || host_is_guest(h)) {
        return;
    }
    if (!h->sbd.watched) {
        world_task(h->cluster, LOOK_US, look, h, NULL);
    }
    h->sbd = (struct sbd){
        .watched = true,
        .timeout_s = timeout_at_boot(h),
        .has_disk = h->cluster->plan.sbd_disk && !host_is_remote(h),
        .fed_at = h->cluster->sim->now,
        .resets = h->sbd.resets,
    };
    note(h, "the timeout of its sbd is %u s", h->sbd.timeout_s);
}

void sbd_panic(struct host *h)
{
    if (h->sbd.timeout_s > 0) {
        h->sbd.killed = true;
    } else {
        host_power_off(h, "panics");
        host_power_on(h, 5 * SIM_SECOND);
    }
}

void sbd_kill(struct host *h)
{
    note(h, "its sbd is killed");
    h->sbd.killed = h->sbd.vanished = true;
}

/* The administrator enables sbd everywhere, and reboots the hosts on which Pacemaker has given up. */
void sbd_repair(struct world *c)
{
    c->plan.without_sbd = c->plan.slow_sbd = 0;
    for (unsigned i = 0; uses_sbd(c) && i < c->n + c->remotes; i++) {
        struct host *h = &c->host[i];
        bool suits = sbd_suits(h->sbd.timeout_s * 1000LL, c->plan.watchdog_s * 1000LL);
        bool lacks = h->sbd.timeout_s == 0 || (c->plan.watchdog_s != 0 && !suits);

        if (h->power && !host_is_guest(h) && (h->sbd.abandoned || lacks || h->leaving)) {
            host_power_off(h, "is rebooted by the administrator");
        }
    }
}

bool sbd_records_left(const xmlNode *cib, const struct host *h, const char *service)
{
    const struct host *machine = host_is_guest(h) ? guest_carrier(h) : h;
    g_autoptr(GPtrArray) pairs = left_running_pairs((xmlNode *)cib, machine != NULL ? machine->name : "");

    for (guint i = 0; i < pairs->len; i++) {
        g_autofree char *left = left_running_resource(xml_get(pairs->pdata[i], "name"));

        if (service == NULL || strcmp(left, service) == 0) {
            return true;
        }
    }
    return false;
}

#define RECORD_S 30U /* the cluster has so long to record the sbd of a connected node */

void sbd_tick(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME);

    if (remote == NULL || remote_router(remote) == NULL) {
        return;
    }
    if (remote->sbd.timeout_s == 0 || remote->sbd.unused) {
        remote->sbd_doubt_s = RECORD_S;
    } else if (remote->sbd_doubt_s > 0) {
        remote->sbd_doubt_s--;
    }
}

/* Nothing can fence a remote node that was lost while it lacked sbd. The administrator switches it off,
 * runs stonith_admin --confirm, and switches it on. Returns whether that was needed. */
bool sbd_confirm_remote(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME), *h = &c->host[0];

    if (!c->plan.no_switch || remote == NULL || remote_router(remote) != NULL || based_cib(h) == NULL) {
        return false;
    }
    XML_AUTO xmlNode *cib = xml_copy(based_cib(h));

    if (sbd_recorded(cib, remote->name) != SBD_NONE || !is_unclean(remote, h)) {
        return false;
    }
    if (remote->sbd_doubt_s == 0) {
        cluster_fail(c, remote, "is recorded without sbd, although it ran sbd");
        return false;
    }
    excuse(c, KNOWN("remote-without-sbd"));
    host_power_off(remote, "is switched off by the administrator, who confirms that");
    admin_fence_with(h, remote->name, ST_OPT_MANUAL_ACK, 0);
    cluster_advance(c, 10 * SIM_SECOND);
    host_power_on(remote, SIM_SECOND);
    return true;
}

/* ---- upstream nodes, as far as watchdog fencing goes ---- */

bool host_is_upstream(const struct host *h)
{
    return (h->cluster->plan.upstream & (1U << h->index)) != 0;
}

bool sbd_is_record(const xmlNode *data)
{
    return xml_find_below(data, "nvpair", 4) != NULL &&
           g_strcmp0(xml_get(xml_find_below(data, "nvpair", 4), "name"), SBD_ATTRIBUTE) == 0;
}

/* ---- a remote node's executor ---- */

static void remote_asks_to_leave(void *owner, void *data)
{
    remote_ask_to_leave(data);
}

void sbd_check_remote(void *controld, const char *node, const char *timeout)
{
    struct host *remote = host_find(((struct daemon *)controld)->host->cluster, node);
    long long timeout_ms = watchdog_timeout_parse(timeout);

    remote->sbd.unused = timeout_ms == 0;
    if (remote->sbd.unused) { /* the connection may end before the next tick */
        remote->sbd_doubt_s = RECORD_S;
    }
    if (timeout_ms != 0 && !sbd_suits(remote->sbd.timeout_s * 1000LL, timeout_ms)) {
        daemon_task(controld, SIM_MS, remote_asks_to_leave, remote, NULL);
    }
}
