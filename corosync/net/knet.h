/*
 * Inside the knet transport: its state, shared by knet.c (handle, data path, encryption), knet_links.c (hosts
 * and links), knet_silence.c (who is heard) and knet_stats.c (status and counters).
 */
#ifndef COROSYNC_NET_KNET_H
#define COROSYNC_NET_KNET_H

#include <libknet.h>
#ifdef HAVE_LIBNOZZLE
#include <libnozzle.h>
#endif
#include <stdatomic.h>
#include <sys/socket.h>

#include "corosync/net/transport.h"

#define NET_KNET_BATCH 16               /* frames taken from the data socket per wake-up */

/* Another node, knet_silence.c */
struct net_knet_peer {
    uint32_t nodeid;
    bool reachable;                     /* when a change was last noted */
    unsigned looks;                     /* without a sign from it */
    uint64_t received;                  /* answers to pings when it was last looked at */
};

/* Immutable once published: the other nodes, read by libknet's threads in the filter. */
struct net_knet_peers {
    struct net_knet_peers *retired;     /* older lists, freed at the end */
    size_t count;
    knet_node_id_t ids[];
};

struct net_knet {
    struct net net;
    knet_handle_t handle;
    int fd;                             /* data socket, channel 0 */
    int log_pipe[2];
    qb_loop_timer_handle links_timer;
    qb_loop_timer_handle new_times_timer;   /* while it runs, ping timeouts do not get shorter */
    bool started;                       /* links have been set up */
    int peer_event;                     /* eventfd: a host became reachable or unreachable */
    qb_loop_timer_handle settle_timer;
    bool settling;                      /* new links are pinged fast until they are up */
    unsigned settle_checks;             /* left before settling ends anyway */
    qb_loop_timer_handle greet_timer;   /* while it runs, nodes that have just come are pinged fast */
    bool dropping;                      /* the rest of the batch at hand is stale */
    bool queued;                        /* frames went into the data socket since the last token */
    qb_loop_timer_handle listen_timer;
    struct net_knet_peer *heard;        /* an entry for each node but ourselves */
    size_t heard_count;
    uint64_t rejects;                   /* messages about rejected packets in the current period */
    uint64_t rejects_since;             /* monotonic ns, its begin */
    uint64_t drops;                     /* frames the data socket did not take */
    uint8_t crypto_slot;                /* 1 or 2 in use, 0 = never any */
    bool crypto_on;
    uint8_t next_slot;                  /* prepared, 0 = none */
    bool next_on;
    _Atomic(struct net_knet_peers *) peers;
#ifdef HAVE_LIBNOZZLE
    nozzle_t nozzle;                    /* NULL = no device */
    struct net_nozzle nozzle_conf;      /* what the device was made from */
#endif
    struct net_conf applied;            /* links and nodes as libknet has them */
    unsigned char *buffers;             /* NET_KNET_BATCH frames */
    struct mmsghdr batch[NET_KNET_BATCH];
    struct iovec iov[NET_KNET_BATCH];
};

void knet_links_init(struct net_knet *knet);
/* Add, change and remove hosts and links until libknet matches conf. */
void knet_links_apply(struct net_knet *knet, const struct net_conf *conf);
/* A node has come or gone: how often it is pinged depends on that. */
void knet_links_ping(struct net_knet *knet, uint32_t nodeid);
/* A node has come: it is pinged fast for a moment longer. */
void knet_links_greet(struct net_knet *knet);
/* False also when the link could not be made, for example with a protocol the kernel has not. */
bool knet_has_link(struct net_knet *knet, uint32_t nodeid, unsigned number);
bool knet_reachable(struct net_knet *knet, uint32_t nodeid);
void knet_links_remove_all(struct net_knet *knet);
void knet_links_free(struct net_knet *knet);

/* Node list or times changed. */
void knet_silence_apply(struct net_knet *knet, const struct net_conf *conf);
/* Some node came or went. True if one came. */
bool knet_silence_changed(struct net_knet *knet);
void knet_silence_free(struct net_knet *knet);

int knet_node_status(struct net *net, uint32_t nodeid, struct net_node_status *status);
struct net_route knet_route(struct net *net, uint32_t nodeid);
void knet_link_text(struct net *net, unsigned link, char *text, size_t size);
void knet_stats(struct net *net, net_stat_fn fn, void *ctx);
void knet_stats_clear(struct net *net);

#endif
