/*
 * Status and counters of the knet transport (totem.md 14.7, 15). The worker reads them from libknet into a
 * sample, and the ring's thread answers from that.
 */
#include "config.h"

#include <qb/qbutil.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "corosync/net/knet.h"

#define RECENT_NS (2 * 1000000ull)

struct host_sample {
    uint32_t nodeid;
    struct knet_host_status status;
    bool has_link[NET_LINKS];
    struct knet_link_status links[NET_LINKS];   /* set only where has_link is */
};

struct knet_sample {
    uint64_t taken_ns;                          /* monotonic */
    unsigned data_mtu;
    struct knet_handle_stats handle;
    size_t count;
    struct host_sample hosts[] __attribute__((counted_by(count))); /* ascending */
};

/* ---- the worker's thread ---- */

static int compare_ids(const void *a, const void *b)
{
    knet_node_id_t left = *(const knet_node_id_t *)a;
    knet_node_id_t right = *(const knet_node_id_t *)b;

    return left < right ? -1 : left > right;
}

/* Known hosts ascending, malloc'ed; count may be 0. */
static knet_node_id_t *sorted_hosts(struct net_knet *knet, size_t *count)
{
    knet_node_id_t *hosts = malloc(KNET_MAX_HOST * sizeof(*hosts));

    *count = 0;
    if (hosts != NULL && knet_host_get_host_list(knet->handle, hosts, count) == 0) {
        qsort(hosts, *count, sizeof(*hosts), compare_ids);
    }
    return hosts;
}

static void sample_host(struct net_knet *knet, knet_node_id_t id, struct host_sample *host)
{
    host->nodeid = id;
    host->status = (struct knet_host_status){0};
    (void)knet_host_get_status(knet->handle, id, &host->status);
    for (uint8_t number = 0; number < NET_LINKS; number++) {
        struct knet_link_status *status = &host->links[number];

        host->has_link[number] = knet_has_link(knet, id, number);
        if (host->has_link[number]) {
            *status = (struct knet_link_status){.size = sizeof(*status)};
            (void)knet_link_get_status(knet->handle, id, number, status, sizeof(*status));
        }
    }
}

static void report_links(const struct net_knet *knet, const struct host_sample *host,
                         struct net_knet_seen *seen)
{
    if (seen->nodeid != host->nodeid) {
        *seen = (struct net_knet_seen){.nodeid = host->nodeid};
    }
    for (unsigned number = 0; number < NET_LINKS; number++) {
        const struct knet_link_status *link = &host->links[number];

        if (!host->has_link[number] || !link->enabled) {
            seen->up[number] = seen->ever_up[number] = false;
            continue;
        }
        bool up = link->connected;

        if (seen->ever_up[number] && up != seen->up[number]) {
            knet->net.callbacks.link_changed(host->nodeid, number, up, link->src_ipaddr);
        }
        seen->up[number] = up;
        seen->ever_up[number] = seen->ever_up[number] || up;
    }
}

void knet_take_sample(struct net_knet *knet, const struct net_conf *conf)
{
    size_t count;
    knet_node_id_t *ids = sorted_hosts(knet, &count);
    struct knet_sample *sample = malloc(sizeof(*sample) + count * sizeof(sample->hosts[0]));

    if (sample != NULL && ids != NULL) {
        *sample = (struct knet_sample){.handle.size = sizeof(sample->handle), .count = count};
        sample->taken_ns = qb_util_nano_current_get();
        (void)knet_handle_pmtud_get(knet->handle, &sample->data_mtu);
        (void)knet_handle_get_stats(knet->handle, &sample->handle, sizeof(sample->handle));
        for (size_t i = 0; i < count; i++) {
            sample_host(knet, ids[i], &sample->hosts[i]);
            if (knet->net.callbacks.link_changed != NULL && ids[i] != knet->nodeid && i < RING_NODES_MAX) {
                report_links(knet, &sample->hosts[i], &knet->seen[i]);
            }
        }
        sample = atomic_exchange(&knet->new_sample, sample);
    }
    free(sample);
    free(ids);
}

static void clear_counters(struct net_knet *knet, const struct net_conf *conf)
{
    (void)knet_handle_clear_stats(knet->handle, KNET_CLEARSTATS_HANDLE_AND_LINK);
}

/* ---- the ring's thread ---- */

/* Valid until the next call. */
static const struct knet_sample *last_sample(struct net *net)
{
    static const struct knet_sample none;
    struct net_knet *knet = (struct net_knet *)net;
    struct knet_sample *newer = atomic_exchange(&knet->new_sample, NULL);

    if (newer != NULL) {
        free(knet->sample);
        knet->sample = newer;
    }
    return knet->sample != NULL ? knet->sample : &none;
}

static const struct knet_sample *fresh_sample(struct net *net)
{
    (void)knet_worker_call(((struct net_knet *)net)->worker, knet_take_sample, NULL);
    return last_sample(net);
}

/* A command asks for the status of one node after the other, and a sample has all of them. */
static const struct knet_sample *recent_sample(struct net *net)
{
    const struct knet_sample *sample = last_sample(net);

    return qb_util_nano_current_get() - sample->taken_ns < RECENT_NS ? sample : fresh_sample(net);
}

static const struct host_sample *find_host(const struct knet_sample *sample, uint32_t nodeid)
{
    for (size_t i = 0; i < sample->count; i++) {
        if (sample->hosts[i].nodeid == nodeid) {
            return &sample->hosts[i];
        }
    }
    return NULL;
}

/*
 * libknet has one loopback link for this node. Clients learn the node's addresses from its links to a peer;
 * one without peers shows them here.
 */
static void show_own_addresses(const struct net_conf *conf, struct net_node_status *status)
{
    const struct net_link_status loopback = status->links[0];

    for (unsigned number = 0; number < NET_LINKS; number++) {
        status->links[number] = (struct net_link_status){0};
        if (conf->links[number].configured && net_addr_set(&conf->links[number].local)) {
            status->links[number] = loopback;
            net_addr_text(&conf->links[number].local, status->links[number].src);
            net_addr_text(&conf->links[number].local, status->links[number].dst);
        }
    }
}

int knet_node_status(struct net *net, uint32_t nodeid, struct net_node_status *status)
{
    const struct host_sample *host = find_host(recent_sample(net), nodeid);

    if (host == NULL) {
        return -1;
    }
    status->reachable = host->status.reachable;
    status->remote = host->status.remote;
    status->external = host->status.external;
    for (unsigned number = 0; number < NET_LINKS; number++) {
        struct net_link_status *link = &status->links[number];
        const struct knet_link_status *knet_status = &host->links[number];

        if (!host->has_link[number]) {
            continue;
        }
        link->configured = true;
        link->enabled = knet_status->enabled;
        link->connected = knet_status->connected;
        link->dynconnected = knet_status->dynconnected;
        link->mtu = knet_status->mtu;
        snprintf(link->src, sizeof(link->src), "%.63s", knet_status->src_ipaddr);
        snprintf(link->dst, sizeof(link->dst), "%.63s", knet_status->dst_ipaddr);
    }
    if (nodeid == net->conf->nodeid && net->conf->node_count == 1) {
        show_own_addresses(net->conf, status);
    }
    return 0;
}

/* The link is the one that link_mode passive chooses; with the other modes it is one of those in use. */
struct net_route knet_route(struct net *net, uint32_t nodeid)
{
    const struct knet_sample *sample = last_sample(net);
    const struct host_sample *host = find_host(sample, nodeid);
    struct net_route route = {.packet = sample->data_mtu};
    int best = -1;

    for (unsigned number = 0; host != NULL && number < NET_LINKS; number++) {
        if (net->conf->links[number].priority > best && host->has_link[number] &&
            host->links[number].connected) {
            best = net->conf->links[number].priority;
            route.link = number;
        }
    }
    return route;
}

void knet_link_text(struct net *net, unsigned link, char *text, size_t size)
{
    const struct knet_sample *sample = recent_sample(net);
    size_t used = 0;

    for (size_t i = 0; i < sample->count && used + 1 < size; i++) {
        const struct host_sample *host = &sample->hosts[i];
        const struct knet_link_status *status = &host->links[link];

        if (host->nodeid == net->conf->nodeid) {
            text[used++] = 'n';
        } else if (!host->has_link[link]) {
            text[used++] = 'd';
        } else {
            int bits = status->enabled | status->connected << 1 | status->dynconnected << 2;

            text[used++] = (char)('0' + bits);
        }
    }
    text[used] = '\0';
}

static void emit(net_stat_fn fn, void *ctx, const char *prefix, const char *name, unsigned size,
                 uint64_t value)
{
    char full[128];

    snprintf(full, sizeof(full), "%s%s", prefix, name);
    fn(ctx, full, size, value);
}

static void emit_link(net_stat_fn fn, void *ctx, const char *prefix, const struct knet_link_status *status)
{
    const struct knet_link_stats *s = &status->stats;
    const struct {
        const char *name;
        unsigned size;
        uint64_t value;
    } values[] = {
        {"enabled", 1, status->enabled},
        {"connected", 1, status->connected},
        {"mtu", 4, status->mtu},
        {"tx_data_packets", 8, s->tx_data_packets},
        {"rx_data_packets", 8, s->rx_data_packets},
        {"tx_data_bytes", 8, s->tx_data_bytes},
        {"rx_data_bytes", 8, s->rx_data_bytes},
        {"tx_ping_packets", 8, s->tx_ping_packets},
        {"rx_ping_packets", 8, s->rx_ping_packets},
        {"tx_ping_bytes", 8, s->tx_ping_bytes},
        {"rx_ping_bytes", 8, s->rx_ping_bytes},
        {"tx_pong_packets", 8, s->tx_pong_packets},
        {"rx_pong_packets", 8, s->rx_pong_packets},
        {"tx_pong_bytes", 8, s->tx_pong_bytes},
        {"rx_pong_bytes", 8, s->rx_pong_bytes},
        {"tx_pmtu_packets", 8, s->tx_pmtu_packets},
        {"rx_pmtu_packets", 8, s->rx_pmtu_packets},
        {"tx_pmtu_bytes", 8, s->tx_pmtu_bytes},
        {"rx_pmtu_bytes", 8, s->rx_pmtu_bytes},
        {"tx_total_packets", 8, s->tx_total_packets},
        {"rx_total_packets", 8, s->rx_total_packets},
        {"tx_total_bytes", 8, s->tx_total_bytes},
        {"rx_total_bytes", 8, s->rx_total_bytes},
        {"tx_total_errors", 8, s->tx_total_errors},
        {"rx_total_retries", 8, s->tx_total_retries},
        {"tx_pmtu_errors", 4, s->tx_pmtu_errors},
        {"tx_pmtu_retries", 4, s->tx_pmtu_retries},
        {"tx_ping_errors", 4, s->tx_ping_errors},
        {"tx_ping_retries", 4, s->tx_ping_retries},
        {"tx_pong_errors", 4, s->tx_pong_errors},
        {"tx_pong_retries", 4, s->tx_pong_retries},
        {"tx_data_errors", 4, s->tx_data_errors},
        {"tx_data_retries", 4, s->tx_data_retries},
        {"latency_min", 4, s->latency_min},
        {"latency_max", 4, s->latency_max},
        {"latency_ave", 4, s->latency_ave},
        {"latency_samples", 4, s->latency_samples},
        {"down_count", 4, s->down_count},
        {"up_count", 4, s->up_count},
    };

    for (size_t i = 0; i < sizeof(values) / sizeof(values[0]); i++) {
        emit(fn, ctx, prefix, values[i].name, values[i].size, values[i].value);
    }
}

static void emit_handle(net_stat_fn fn, void *ctx, const struct knet_handle_stats *s)
{
    const struct {
        const char *name;
        uint64_t value;
    } values[] = {
        {"tx_uncompressed_packets", s->tx_uncompressed_packets},
        {"tx_compressed_packets", s->tx_compressed_packets},
        {"tx_compressed_original_bytes", s->tx_compressed_original_bytes},
        {"tx_compressed_size_bytes", s->tx_compressed_size_bytes},
        {"tx_compress_time_min", s->tx_compress_time_min},
        {"tx_compress_time_max", s->tx_compress_time_max},
        {"tx_compress_time_ave", s->tx_compress_time_ave},
        {"rx_compressed_packets", s->rx_compressed_packets},
        {"rx_compressed_original_bytes", s->rx_compressed_original_bytes},
        {"rx_compressed_size_bytes", s->rx_compressed_size_bytes},
        {"rx_compress_time_min", s->rx_compress_time_min},
        {"rx_compress_time_max", s->rx_compress_time_max},
        {"rx_compress_time_ave", s->rx_compress_time_ave},
        {"tx_crypt_packets", s->tx_crypt_packets},
        {"tx_crypt_byte_overhead", s->tx_crypt_byte_overhead},
        {"tx_crypt_time_min", s->tx_crypt_time_min},
        {"tx_crypt_time_max", s->tx_crypt_time_max},
        {"tx_crypt_time_ave", s->tx_crypt_time_ave},
        {"rx_crypt_packets", s->rx_crypt_packets},
        {"rx_crypt_time_min", s->rx_crypt_time_min},
        {"rx_crypt_time_max", s->rx_crypt_time_max},
        {"rx_crypt_time_ave", s->rx_crypt_time_ave},
    };

    for (size_t i = 0; i < sizeof(values) / sizeof(values[0]); i++) {
        emit(fn, ctx, "handle.", values[i].name, 8, values[i].value);
    }
}

void knet_stats(struct net *net, net_stat_fn fn, void *ctx)
{
    const struct knet_sample *sample = fresh_sample(net);

    for (size_t i = 0; i < sample->count; i++) {
        const struct host_sample *host = &sample->hosts[i];

        for (unsigned number = 0; number < NET_LINKS; number++) {
            char prefix[64];

            if (host->has_link[number]) {
                snprintf(prefix, sizeof(prefix), "node%u.link%u.", host->nodeid, number);
                emit_link(fn, ctx, prefix, &host->links[number]);
            }
        }
    }
    emit_handle(fn, ctx, &sample->handle);
}

void knet_stats_clear(struct net *net)
{
    (void)knet_worker_call(((struct net_knet *)net)->worker, clear_counters, NULL);
}
