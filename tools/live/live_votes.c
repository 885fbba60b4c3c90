/* Asks corosync for its votes, links and members (live_votes.h). */
#include "config.h"
#include "tools/live/live_votes.h"

#include <arpa/inet.h>
#include <corosync/cfg.h>
#include <corosync/cmap.h>
#include <corosync/votequorum.h>
#include <stdlib.h>

#include "lib/ring/nodes.h"

#define LINKS_MAX 8u
#define RECENT_S 60 /* for rejected packets: a peer that tries to join sends some each second */

struct corosync {
    cmap_handle_t map, statistics;
    votequorum_handle_t votes;
    uint32_t own_id;
};

/* A number of any width; 0 if there is none. */
G_GNUC_PRINTF(2, 3) static uint64_t number(cmap_handle_t map, const char *format, ...)
{
    va_list arguments;
    uint64_t wide = 0;
    uint32_t normal = 0;
    uint8_t small = 0;

    va_start(arguments, format);
    g_autofree char *key = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    if (cmap_get_uint32(map, key, &normal) == CS_OK) {
        return normal;
    }
    return cmap_get_uint8(map, key, &small) == CS_OK   ? small
           : cmap_get_uint64(map, key, &wide) == CS_OK ? wide
                                                       : 0;
}

/* NULL if there is none; to g_free(). */
G_GNUC_PRINTF(2, 3) static char *text(cmap_handle_t map, const char *format, ...)
{
    va_list arguments;
    char *value = NULL;

    va_start(arguments, format);
    g_autofree char *key = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    char *copy = cmap_get_string(map, key, &value) == CS_OK ? g_strdup(value) : NULL;

    free(value);
    return copy;
}

static char *silent_links(const struct corosync *c, unsigned position, uint32_t id)
{
    GString *links = g_string_new(NULL);

    for (unsigned link = 0; link < LINKS_MAX; link++) {
        g_autofree char *address = text(c->map, "nodelist.node.%u.ring%u_addr", position, link);

        if (address != NULL && number(c->statistics, "stats.knet.node%u.link%u.connected", id, link) == 0) {
            g_string_append_printf(links, "%slink %u (%s)", links->len > 0 ? " or " : "", link, address);
        }
    }
    return g_string_free(links, links->len == 0);
}

static bool is_loopback(const corosync_cfg_node_address_t *address)
{
    union {
        struct sockaddr_in v4;
        struct sockaddr_in6 v6;
    } is = {};

    memcpy(&is, address->address, MIN(sizeof(is), sizeof(address->address)));
    return is.v4.sin_family == AF_INET
               ? ntohl(is.v4.sin_addr.s_addr) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET
               : is.v6.sin6_family == AF_INET6 && IN6_IS_ADDR_LOOPBACK(&is.v6.sin6_addr);
}

/* The name of the node's first link, if corosync has resolved it to a loopback address. */
static char *loopback_name(const struct corosync *c, unsigned position, uint32_t id)
{
    g_autofree char *name = text(c->map, "nodelist.node.%u.ring0_addr", position);
    corosync_cfg_node_address_t addresses[LINKS_MAX] = {0};
    corosync_cfg_handle_t cfg;
    int count = 0;

    if (name == NULL || g_hostname_is_ip_address(name) || corosync_cfg_initialize(&cfg, NULL) != CS_OK) {
        return NULL;
    }
    bool known = corosync_cfg_get_node_addrs(cfg, id, LINKS_MAX, &count, addresses) == CS_OK && count > 0;

    corosync_cfg_finalize(cfg);
    return known && is_loopback(&addresses[0]) ? g_steal_pointer(&name) : NULL;
}

static void read_nodes(const struct corosync *c, struct diagnosis_quorum *quorum)
{
    GArray *absent = g_array_new(FALSE, FALSE, sizeof(struct diagnosis_peer));
    uint32_t id;

    for (unsigned i = 0;
         i < RING_NODES_MAX && (id = (uint32_t)number(c->map, "nodelist.node.%u.nodeid", i)) != 0; i++) {
        struct votequorum_info info = {0};

        if (id == c->own_id) {
            quorum->loopback = loopback_name(c, i, id);
        } else if (votequorum_getinfo(c->votes, id, &info) != CS_OK ||
                   info.node_state != VOTEQUORUM_NODESTATE_MEMBER) {
            struct diagnosis_peer peer = {text(c->map, "nodelist.node.%u.name", i), silent_links(c, i, id),
                                          number(c->map, "runtime.members.%u.config_version", id)};

            peer.name = peer.name != NULL ? peer.name : g_strdup_printf("%u", id);
            g_array_append_val(absent, peer);
        }
    }
    quorum->n_absent = absent->len;
    quorum->absent = (struct diagnosis_peer *)(void *)g_array_free(absent, FALSE);
}

static struct diagnosis_quorum *read_quorum(const struct corosync *c, const struct votequorum_info *info)
{
    struct diagnosis_quorum *quorum = g_new(struct diagnosis_quorum, 1);
    g_autofree char *device = text(c->map, "quorum.device.model");
    int64_t rejected = (int64_t)number(c->map, "runtime.knet.last_rejected");

    *quorum = (struct diagnosis_quorum){
        .votes = info->total_votes,
        .needed = info->quorum,
        .expected = info->node_expected_votes,
        .two_node = (info->flags & VOTEQUORUM_INFO_TWONODE) != 0,
        .waits_for_all = number(c->map, "runtime.votequorum.wait_for_all_status") != 0,
        .device_silent = device != NULL && (info->flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE) == 0,
        .rejects_packets = g_get_real_time() / G_USEC_PER_SEC - rejected <= RECENT_S,
        .config_version = number(c->map, "totem.config_version"),
    };
    read_nodes(c, quorum);
    return quorum;
}

struct diagnosis_quorum *live_votes_read(void)
{
    struct diagnosis_quorum *quorum = NULL;
    struct votequorum_info info = {0};
    struct corosync c = {0};

    if (votequorum_initialize(&c.votes, NULL) != CS_OK) {
        return NULL;
    }
    if (votequorum_getinfo(c.votes, 0, &info) == CS_OK && (info.flags & VOTEQUORUM_INFO_QUORATE) == 0 &&
        cmap_initialize(&c.map) == CS_OK) {
        c.own_id = info.node_id;
        if (cmap_initialize_map(&c.statistics, CMAP_MAP_STATS) == CS_OK) {
            quorum = read_quorum(&c, &info);
            cmap_finalize(c.statistics);
        }
        cmap_finalize(c.map);
    }
    votequorum_finalize(c.votes);
    return quorum;
}

void live_votes_free(struct diagnosis_quorum *quorum)
{
    if (quorum == NULL) {
        return;
    }
    for (size_t i = 0; i < quorum->n_absent; i++) {
        g_free(quorum->absent[i].name);
        g_free(quorum->absent[i].silent_links);
    }
    g_free((void *)quorum->absent);
    g_free(quorum->loopback);
    g_free(quorum);
}
