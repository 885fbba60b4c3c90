/*
 * Which nodes do not answer. libknet pings every node on every link and counts the answers; a few looks at
 * its counters without a change make a node silent. Only answers count: a node's own pings also reach one
 * that it cannot hear. Looks are counted, not time: when this process did not run, nobody else is to blame.
 */
#include "config.h"

#include <qb/qbutil.h>
#include <stdlib.h>

#include "corosync/net/knet.h"

#define LOOKS 13u                       /* without a sign make a node silent ... */
#define LOOKS_ALL 16u                   /* ... in so many parts of the configured time */
#define PINGS 4u                        /* a node has at least so many chances to answer */

/* ms between two looks, 0 = never. */
static uint32_t interval(const struct net_conf *conf)
{
    uint32_t shortest = UINT32_MAX;
    uint32_t silence = conf->silence;

    for (unsigned number = 0; number < NET_LINKS; number++) {
        if (conf->links[number].configured && conf->links[number].ping_interval < shortest) {
            shortest = conf->links[number].ping_interval;
        }
    }
    if (silence == 0 || shortest > UINT32_MAX / PINGS) {
        return 0;
    }
    return (silence > PINGS * shortest ? silence : PINGS * shortest) / LOOKS_ALL;
}

static uint64_t answers_received(struct net_knet *knet, uint32_t nodeid)
{
    uint64_t sum = 0;

    for (unsigned number = 0; number < NET_LINKS; number++) {
        struct knet_link_status status = {.size = sizeof(status)};

        if (knet->net.conf->links[number].configured &&
            knet_link_get_status(knet->handle, (knet_node_id_t)nodeid, (uint8_t)number, &status,
                                 sizeof(status)) == 0) {
            sum += status.stats.rx_pong_packets;
        }
    }
    return sum;
}

static void look(struct net_knet *knet, struct net_knet_peer *peer)
{
    uint64_t received = answers_received(knet, peer->nodeid);
    bool was_silent = peer->looks >= LOOKS;

    if (received != peer->received) {
        peer->received = received;
        peer->looks = 0;
    } else if (!was_silent) {
        peer->looks++;
    }
    if (was_silent != (peer->looks >= LOOKS)) {
        knet->net.callbacks.peer_silent(knet->net.ctx, peer->nodeid, peer->looks >= LOOKS);
    }
}

static void listen_later(struct net_knet *knet, const struct net_conf *conf);

static void on_listen(void *data)
{
    struct net_knet *knet = data;

    knet->listen_timer = 0;
    for (size_t i = 0; i < knet->heard_count; i++) {
        look(knet, &knet->heard[i]);
    }
    listen_later(knet, knet->net.conf);
}

static void listen_later(struct net_knet *knet, const struct net_conf *conf)
{
    uint32_t ms = interval(conf);

    if (ms > 0 && knet->listen_timer == 0) {
        qb_loop_timer_add(knet->net.loop, QB_LOOP_MED, ms * QB_TIME_NS_IN_MSEC, knet, on_listen,
                          &knet->listen_timer);
    }
}

static struct net_knet_peer *find(struct net_knet_peer *peers, size_t count, uint32_t nodeid)
{
    for (size_t i = 0; i < count; i++) {
        if (peers[i].nodeid == nodeid) {
            return &peers[i];
        }
    }
    return NULL;
}

/* Nodes that are configured no more are nobody's concern. */
static void forget_removed(struct net_knet *knet, const struct net_conf *conf)
{
    for (size_t i = 0; i < knet->heard_count; i++) {
        if (knet->heard[i].looks >= LOOKS && net_conf_node(conf, knet->heard[i].nodeid) == NULL) {
            knet->net.callbacks.peer_silent(knet->net.ctx, knet->heard[i].nodeid, false);
        }
    }
}

void knet_silence_apply(struct net_knet *knet, const struct net_conf *conf)
{
    struct net_knet_peer *peers = calloc(conf->node_count + 1, sizeof(*peers));
    size_t count = 0;

    if (peers == NULL) {
        return;
    }
    for (size_t i = 0; i < conf->node_count; i++) {
        uint32_t nodeid = conf->nodes[i].nodeid;
        const struct net_knet_peer *known = find(knet->heard, knet->heard_count, nodeid);

        if (nodeid != conf->nodeid) {
            peers[count] = (struct net_knet_peer){.nodeid = nodeid, .looks = LOOKS};
            if (known != NULL) {
                peers[count] = *known;
            } else {
                knet->net.callbacks.peer_silent(knet->net.ctx, nodeid, true);
            }
            count++;
        }
    }
    forget_removed(knet, conf);
    free(knet->heard);
    knet->heard = peers;
    knet->heard_count = count;
    listen_later(knet, conf);
}

bool knet_silence_changed(struct net_knet *knet)
{
    bool came = false;

    for (size_t i = 0; i < knet->heard_count; i++) {
        struct net_knet_peer *peer = &knet->heard[i];
        bool reachable = knet_reachable(knet, peer->nodeid);

        if (reachable != peer->reachable) {
            peer->reachable = reachable;
            came = came || reachable;
            if (reachable) {
                knet_links_greet(knet);
            }
            if (!knet->settling) {
                knet_links_ping(knet, peer->nodeid);
            }
        }
    }
    return came;
}

void knet_silence_free(struct net_knet *knet)
{
    if (knet->listen_timer != 0) {
        qb_loop_timer_del(knet->net.loop, knet->listen_timer);
    }
    free(knet->heard);
}
