/* Metrics of what corosync on this node tells: votes, links, and how the ring does. */
#include "config.h"
#include "tools/metrics/metrics.h"

#include <stdlib.h>
#include <string.h>

#include "corosync/cfg.h"
#include "corosync/cmap.h"
#include "lib/ring/nodes.h"
#include "corosync/votequorum.h"

#define EVENT_TIMEOUT_MS 1000
#define FAMILY(variable, type, name, help) \
    static const struct metric_family variable = {"corosync_" name, type, help}

struct node {
    uint32_t id;
    char *name;                    /* its first address when it has none */
    struct corosync_cfg_node_status_v1 status;
};

struct engine {
    cmap_handle_t config, stats;
    corosync_cfg_handle_t cfg;
    uint32_t local;
    votequorum_ring_id_t ring;
    struct node nodes[RING_NODES_MAX];
    size_t n_nodes;
};

/* ---- connections ---- */

static bool engine_open(struct engine *e)
{
    return cmap_initialize_map(&e->config, CMAP_MAP_ICMAP) == CS_OK &&
           cmap_initialize_map(&e->stats, CMAP_MAP_STATS) == CS_OK &&
           corosync_cfg_initialize(&e->cfg, NULL) == CS_OK &&
           corosync_cfg_local_get(e->cfg, &e->local) == CS_OK;
}

static void engine_close(struct engine *e)
{
    for (size_t i = 0; i < e->n_nodes; i++) {
        free(e->nodes[i].name);
    }
    if (e->cfg != 0) {
        corosync_cfg_finalize(e->cfg);
    }
    if (e->stats != 0) {
        cmap_finalize(e->stats);
    }
    if (e->config != 0) {
        cmap_finalize(e->config);
    }
    g_free(e);
}

/* ---- values ---- */

static bool number(cmap_handle_t map, const char *key, double *value)
{
    union {
        uint8_t u8;
        uint32_t u32;
        uint64_t u64;
    } raw;
    size_t size = sizeof(raw);
    cmap_value_types_t type;

    if (cmap_get(map, key, &raw, &size, &type) != CS_OK) {
        return false;
    }
    switch (type) {
    case CMAP_VALUETYPE_UINT8:
        *value = raw.u8;
        return true;
    case CMAP_VALUETYPE_UINT32:
        *value = raw.u32;
        return true;
    case CMAP_VALUETYPE_UINT64:
        *value = (double)raw.u64;
        return true;
    default:
        return false;
    }
}

static char *node_text(struct engine *e, unsigned position, const char *item)
{
    char key[CMAP_KEYNAME_MAXLEN + 1];
    char *text = NULL;

    snprintf(key, sizeof(key), "nodelist.node.%u.%s", position, item);
    return cmap_get_string(e->config, key, &text) == CS_OK ? text : NULL;
}

static void read_nodes(struct engine *e)
{
    char key[CMAP_KEYNAME_MAXLEN + 1];
    cmap_iter_handle_t iter;

    if (cmap_iter_init(e->config, "nodelist.node.", &iter) != CS_OK) {
        return;
    }
    while (e->n_nodes < RING_NODES_MAX && cmap_iter_next(e->config, iter, key, NULL, NULL) == CS_OK) {
        struct node *n = &e->nodes[e->n_nodes];
        unsigned position;
        char item[16];

        if (sscanf(key, "nodelist.node.%u.%15s", &position, item) == 2 && strcmp(item, "nodeid") == 0 &&
            cmap_get_uint32(e->config, key, &n->id) == CS_OK) {
            n->name = node_text(e, position, "name");
            n->name = n->name != NULL ? n->name : node_text(e, position, "ring0_addr");
            if (corosync_cfg_node_status_get(e->cfg, n->id, CFG_NODE_STATUS_V1, &n->status) != CS_OK) {
                n->status = (struct corosync_cfg_node_status_v1){0};
            }
            e->n_nodes++;
        }
    }
    cmap_iter_finalize(e->config, iter);
}

/* ---- votes ---- */

static void ring_is(votequorum_handle_t handle, uint64_t context, votequorum_ring_id_t ring, uint32_t n,
                    uint32_t list[])
{
    void *e = NULL;

    (void)context;
    (void)n;
    (void)list;
    if (votequorum_context_get(handle, &e) == CS_OK && e != NULL) {
        ((struct engine *)e)->ring = ring;
    }
}

/* The ring's name comes as an event, soon after it was asked for. */
static void read_ring(struct engine *e, votequorum_handle_t handle)
{
    GPollFD event = {.events = G_IO_IN};

    if (votequorum_context_set(handle, e) == CS_OK && votequorum_fd_get(handle, &event.fd) == CS_OK &&
        votequorum_trackstart(handle, 0, CS_TRACK_CURRENT) == CS_OK) {
        while (e->ring.seq == 0 && g_poll(&event, 1, EVENT_TIMEOUT_MS) > 0 &&
               votequorum_dispatch(handle, CS_DISPATCH_ALL) == CS_OK) {
        }
    }
}

static void collect_member(metrics_t *m, const struct engine *e, const struct node *n, unsigned votes)
{
    FAMILY(member, METRIC_GAUGE, "member_votes", "Votes of each member.");
    char *id = g_strdup_printf("%u", n->id);

    metric_set(m, &member, votes, "local", n->id == e->local ? "true" : "false", "node", n->name,
               "node_id", id, NULL);
    g_free(id);
}

static bool collect_votes(metrics_t *m, struct engine *e)
{
    FAMILY(quorate, METRIC_GAUGE, "quorate", "Whether this node's part of the cluster has quorum.");
    FAMILY(votes, METRIC_GAUGE, "quorum_votes", "Votes: expected, there, and needed for quorum.");
    votequorum_callbacks_t callbacks = {.votequorum_nodelist_notify_fn = ring_is};
    votequorum_handle_t handle;
    struct votequorum_info info;
    bool ok;

    if (votequorum_initialize(&handle, &callbacks) != CS_OK) {
        return false;
    }
    ok = votequorum_getinfo(handle, 0, &info) == CS_OK;
    if (ok) {
        metric_set(m, &quorate, (info.flags & VOTEQUORUM_INFO_QUORATE) != 0, NULL);
        metric_set(m, &votes, info.node_expected_votes, "type", "expected_votes", NULL);
        metric_set(m, &votes, info.highest_expected, "type", "highest_expected", NULL);
        metric_set(m, &votes, info.total_votes, "type", "total_votes", NULL);
        metric_set(m, &votes, info.quorum, "type", "quorum", NULL);
    }
    for (size_t i = 0; i < e->n_nodes; i++) {
        if (votequorum_getinfo(handle, e->nodes[i].id, &info) == CS_OK &&
            info.node_state == VOTEQUORUM_NODESTATE_MEMBER) {
            collect_member(m, e, &e->nodes[i], info.node_votes);
        }
    }
    read_ring(e, handle);
    votequorum_finalize(handle);
    return ok;
}

/* ---- links ---- */

static void collect_peer_link(metrics_t *m, const struct engine *e, const struct node *n, unsigned link)
{
    FAMILY(connected, METRIC_GAUGE, "link_connected", "Whether a node answers on a link.");
    FAMILY(latency, METRIC_GAUGE, "link_latency_seconds", "Average time until a node answers on a link.");
    FAMILY(downs, METRIC_COUNTER, "link_downs_total", "How often a link to a node was lost.");
    char *number_text = g_strdup_printf("%u", link), *id = g_strdup_printf("%u", n->id);
    char key[CMAP_KEYNAME_MAXLEN + 1];
    double value;

    metric_set(m, &connected, n->status.link_status[link].connected != 0, "node", n->name, "node_id", id,
               "number", number_text, NULL);
    snprintf(key, sizeof(key), "stats.knet.node%u.link%u.latency_ave", n->id, link);
    if (number(e->stats, key, &value)) {
        metric_set(m, &latency, value / 1e6, "node", n->name, "node_id", id, "number", number_text, NULL);
    }
    snprintf(key, sizeof(key), "stats.knet.node%u.link%u.down_count", n->id, link);
    if (number(e->stats, key, &value)) {
        metric_set(m, &downs, value, "node", n->name, "node_id", id, "number", number_text, NULL);
    }
    g_free(number_text);
    g_free(id);
}

/* A link is faulty when a node that is there does not answer on it. */
static void collect_links(metrics_t *m, const struct engine *e)
{
    FAMILY(rings, METRIC_GAUGE, "rings", "Links of this node: 1 healthy, 0 faulty.");
    FAMILY(errors, METRIC_GAUGE, "ring_errors", "Number of faulty links.");
    char *ring = g_strdup_printf("%x.%" G_GINT64_MODIFIER "x", e->ring.nodeid, e->ring.seq),
         *local = g_strdup_printf("%u", e->local);
    unsigned faulty = 0;

    for (unsigned link = 0; link < CFG_MAX_LINKS; link++) {
        const char *address = NULL;
        bool healthy = true;

        for (size_t i = 0; i < e->n_nodes; i++) {
            const struct node *n = &e->nodes[i];
            const struct corosync_knet_link_status_v1 *at = &n->status.link_status[link];

            if (n->id != e->local && at->enabled) {
                address = at->src_ipaddr;
                healthy = healthy && (at->connected || !n->status.reachable);
                collect_peer_link(m, e, n, link);
            }
        }
        if (address != NULL) {
            char *text = g_strdup_printf("%u", link);

            metric_set(m, &rings, healthy, "address", address, "node_id", local, "number", text,
                       "ring_id", ring, NULL);
            g_free(text);
            faulty += !healthy;
        }
    }
    metric_set(m, &errors, faulty, NULL);
    g_free(ring);
    g_free(local);
}

/* ---- the ring ---- */

static void collect_ring(metrics_t *m, const struct engine *e)
{
    static const struct {
        struct metric_family family;
        const char *key;
        double unit;
        bool config;
    } all[] = {
        {{"corosync_retransmits_total", METRIC_COUNTER, "Messages that this node had to send again."},
         "stats.srp.mcast_retx", 1, false},
        {{"corosync_token_losses_total", METRIC_COUNTER, "How often the token did not come in time."},
         "stats.srp.operational_token_lost", 1, false},
        {{"corosync_consensus_timeouts_total", METRIC_COUNTER,
          "How often the nodes could not agree on a membership in time."},
         "stats.srp.consensus_timeouts", 1, false},
        {{"corosync_memberships_total", METRIC_COUNTER, "How often a new membership was formed."},
         "stats.srp.operational_entered", 1, false},
        {{"corosync_token_interval_seconds", METRIC_GAUGE, "Average time between two arrivals of the token."},
         "stats.srp.mtt_rx_token", 1e-3, false},
        {{"corosync_token_timeout_seconds", METRIC_GAUGE,
          "Time without the token after which it counts as lost."},
         "runtime.config.totem.token", 1e-3, true},
    };
    double value;

    for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++) {
        if (number(all[i].config ? e->config : e->stats, all[i].key, &value)) {
            metric_set(m, &all[i].family, value * all[i].unit, NULL);
        }
    }
}

void metrics_corosync(metrics_t *m)
{
    gint64 started = g_get_monotonic_time();
    struct engine *e = g_new0(struct engine, 1);
    bool ok = engine_open(e);

    if (ok) {
        read_nodes(e);
        ok = collect_votes(m, e);
        collect_links(m, e);
        collect_ring(m, e);
    }
    engine_close(e);
    metrics_collected(m, "corosync", started, ok);
}
