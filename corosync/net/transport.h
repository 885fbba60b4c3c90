/*
 * Inside corosync/net: the table of functions each transport fills in. Missing ones are NULL and do nothing.
 */
#ifndef COROSYNC_NET_TRANSPORT_H
#define COROSYNC_NET_TRANSPORT_H

#include <endian.h>
#include <string.h>

#include "corosync/net/net.h"

/* How frames travel to a node at present. */
struct net_route {
    unsigned link;
    uint32_t packet;                    /* bytes of a frame that go into one datagram */
};

struct net_transport_ops {
    void (*free)(struct net *net);
    void (*send_all)(struct net *net, const void *frame, size_t len);
    void (*send_token)(struct net *net, uint32_t nodeid, const void *frame, size_t len);
    /* To another node, in order with send_all; before a token that is sent later. */
    void (*send_one)(struct net *net, uint32_t nodeid, const void *frame, size_t len);
    struct net_route (*route)(struct net *net, uint32_t nodeid);
    bool (*flush)(struct net *net);
    void (*set_members)(struct net *net, unsigned count);
    void (*check_iface)(struct net *net);
    void (*reconfigure)(struct net *net, const struct net_conf *conf);
    int (*crypto_prepare)(struct net *net, const struct net_crypto *crypto, char *err, size_t err_size);
    void (*crypto_phase)(struct net *net, unsigned phase);
    int (*node_status)(struct net *net, uint32_t nodeid, struct net_node_status *status);
    void (*link_text)(struct net *net, unsigned link, char *text, size_t size);
    void (*stats)(struct net *net, net_stat_fn fn, void *ctx);
    void (*stats_clear)(struct net *net);
    /* True if the calling thread is not the ring's, and has passed the line on to that. */
    bool (*pass_log)(bool knet, int priority, const char *text);
};

/* First member of every transport's own structure. */
struct net {
    const struct net_transport_ops *ops;
    const struct net_conf *conf;
    qb_loop_t *loop;
    struct net_callbacks callbacks;
    void *ctx;
    uint32_t send_failures;
    struct paths *paths;                /* what is received goes through it: paths.h */
};

struct net *net_knet_new(const struct net_conf *conf, qb_loop_t *loop, const struct net_callbacks *callbacks,
                         void *ctx, char *err, size_t err_size);
struct net *net_udp_new(const struct net_conf *conf, qb_loop_t *loop, char *err, size_t err_size);

#define NET_LOG_MAX 512                 /* bytes of a line of the log, with NUL */

/* knet: set as LOG_* priority; text without newline. */
void net_log(struct net *net, bool knet, int priority, const char *format, ...)
    __attribute__((format(printf, 4, 5)));

/* Frame header fields the transports look at (totem.md 3.2). */
#define NET_OFF_TYPE 3
#define NET_OFF_NODEID 5
#define NET_OFF_TARGET 9
#define NET_OFF_MCAST_SEQ 17
#define NET_TYPE_MCAST 1

static inline uint32_t net_get32(const unsigned char *field)
{
    uint32_t value;

    memcpy(&value, field, sizeof(value));
    return le32toh(value);
}

static inline void net_put32(unsigned char *field, uint32_t value)
{
    value = htole32(value);
    memcpy(field, &value, sizeof(value));
}

#endif
