/*
 * Inside the knet transport: its state, shared by knet.c (handle, data path, encryption), knet_links.c (hosts
 * and links), knet_stats.c (status and counters) and knet_worker.c (the thread that calls libknet).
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

/* The calls that differ between libknet's API 1 and 2 */
#if KNET_API_VER >= 2
#define NET_KNET_NEW_HANDLE knet_handle_new
#define NET_KNET_ADD_DATAFD(handle, fd, channel) knet_handle_add_datafd(handle, fd, channel, 0)
#else
#define NET_KNET_NEW_HANDLE knet_handle_new_ex
#define NET_KNET_ADD_DATAFD knet_handle_add_datafd
#endif

#define NET_KNET_BATCH 16               /* frames taken from the data socket per wake-up */

/* Immutable once published: the other nodes, read by libknet's threads in the filter. */
struct net_knet_peers {
    struct net_knet_peers *retired;     /* older lists, freed at the end */
    size_t count;
    knet_node_id_t ids[];
};

/* The links to a node, as the last sample had them. */
struct net_knet_seen {
    uint32_t nodeid;
    bool up[NET_LINKS], ever_up[NET_LINKS];
};

struct net_knet {
    struct net net;
    uint32_t nodeid;                    /* own; only the ring's thread may read net.conf */
    knet_handle_t handle;
    int fd;                             /* data socket, channel 0 */
    int log_pipe[2];
    qb_loop_timer_handle links_timer;
    int peer_event;                     /* eventfd: another node has become reachable */
    bool started;                       /* links have been set up */
    bool dropping;                      /* the rest of the batch at hand is stale */
    uint64_t rejects;                   /* messages about rejected packets in the current period */
    uint64_t rejects_since;             /* monotonic ns, its begin */
    uint64_t drops;                     /* frames the data socket did not take */
    struct knet_worker *worker;
    struct knet_sample *sample;         /* the last one that the ring's thread has taken, or NULL */
    unsigned char *buffers;             /* NET_KNET_BATCH frames */
    struct mmsghdr batch[NET_KNET_BATCH];
    struct iovec iov[NET_KNET_BATCH];

    /* from the worker to other threads */
    _Atomic(struct net_knet_peers *) peers;
    _Atomic(struct knet_sample *) new_sample;
    char crypto_error[128];             /* why the last job that loaded keys failed, "" if it did not */

    /* the worker's alone while it exists; times are monotonic ns, 0 = not at present */
    struct net_conf applied;            /* as libknet has it, without the key */
    uint64_t settle_until;              /* new links are pinged fast until they are up, or until then */
    uint64_t new_times_at;              /* until then ping timeouts do not get shorter */
    uint64_t fast_until[RING_NODES_MAX]; /* each of applied.nodes is pinged fast until then */
    struct net_knet_seen seen[RING_NODES_MAX];   /* in the order of the sample */
    uint8_t crypto_slot;                /* 1 or 2 in use, 0 = never any */
    bool crypto_on;
    uint8_t next_slot;                  /* prepared, 0 = none */
    bool next_on;
#ifdef HAVE_LIBNOZZLE
    nozzle_t nozzle;                    /* NULL = no device */
    struct net_nozzle nozzle_conf;      /* what the device was made from */
#endif
};

/* ---- knet_worker.c ---- */

/* What the worker's thread does; conf is a copy of the one given to knet_worker_call(). */
typedef void knet_job_fn(struct net_knet *knet, const struct net_conf *conf);

/* tick runs on the worker's thread four times a second. NULL with errno set on failure. */
struct knet_worker *knet_worker_new(struct net_knet *knet, void (*tick)(struct net_knet *knet));
/* conf may be NULL. 0 = done; -EINPROGRESS = libknet is busy, and the job is done later; -ENOMEM. */
int knet_worker_call(struct knet_worker *worker, knet_job_fn *run, const struct net_conf *conf);
/* These two wait for all jobs without a limit, so they are not for a ring that runs. */
void knet_worker_finish(struct knet_worker *worker);
void knet_worker_free(struct knet_worker *worker);
/* On the worker's thread: passes the line on to the ring's thread. On any other: false. */
bool knet_worker_pass_log(bool knet, int priority, const char *text);

/* ---- on the worker's thread, or without a worker ---- */

void knet_links_init(struct net_knet *knet);
/* Add, change and remove hosts and links until libknet matches conf. */
void knet_links_apply(struct net_knet *knet, const struct net_conf *conf);
/* Ends the fast pings, which begin with the start and with a reload, for nodes that have been reached. */
void knet_links_pace(struct net_knet *knet);
/* False also when the link could not be made, for example with a protocol the kernel has not. */
bool knet_has_link(struct net_knet *knet, uint32_t nodeid, unsigned number);
void knet_links_remove_all(struct net_knet *knet);
void knet_links_free(struct net_knet *knet);
/* Reads the status and counters of all links into new_sample; a job that takes no conf. */
void knet_take_sample(struct net_knet *knet, const struct net_conf *conf);

/* ---- on the ring's thread: while libknet is busy, these answer from the last sample ---- */

int knet_node_status(struct net *net, uint32_t nodeid, struct net_node_status *status);
struct net_route knet_route(struct net *net, uint32_t nodeid);
void knet_link_text(struct net *net, unsigned link, char *text, size_t size);
void knet_stats(struct net *net, net_stat_fn fn, void *ctx);
void knet_stats_clear(struct net *net);

#endif
