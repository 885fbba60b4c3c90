/*
 * Mistakes that show in the whole of a configuration (conf_check.h).
 */
#include "corosync/engine/conf/conf_check.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#define PROVIDER "corosync_votequorum"
#define TOKEN_SHORT_MS 300 /* up to this, seconds were probably meant */
#define MTU_MIN 576        /* bytes that every IPv4 host takes */

/* ---- nodes ---- */

static const char *node_text(const struct icmap *map, unsigned position, const char *field)
{
    char key[ICMAP_KEY_MAX + 1];

    (void)snprintf(key, sizeof(key), "nodelist.node.%u.%s", position, field);
    return icmap_get_string(map, key);
}

/* The address as the file has it: a number or a name. */
static const char *written_address(const struct icmap *map, const struct net_node *node, unsigned link)
{
    char field[32];

    (void)snprintf(field, sizeof(field), "ring%u_addr", link);
    const char *text = node_text(map, node->position, field);

    return text != NULL ? text : "";
}

static bool is_loopback(const struct net_addr *addr)
{
    if (addr->sa.sa_family == AF_INET) {
        return ntohl(addr->in.sin_addr.s_addr) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET;
    }
    return addr->sa.sa_family == AF_INET6 && IN6_IS_ADDR_LOOPBACK(&addr->in6.sin6_addr);
}

/* Nodes that are all on loopback are a test on one machine. */
static bool link_leaves_machine(const struct net_conf *net, unsigned link)
{
    for (size_t i = 0; i < net->node_count; i++) {
        if (net_addr_set(&net->nodes[i].addr[link]) && !is_loopback(&net->nodes[i].addr[link])) {
            return true;
        }
    }
    return false;
}

static void check_address(const struct icmap *map, const struct net_conf *net, const struct net_node *node,
                          unsigned link, struct conf_notes *notes)
{
    const struct net_addr *addr = &node->addr[link];
    const char *written = written_address(map, node, link);
    char text[NET_ADDR_TEXT];

    net_addr_text(addr, text);
    if (is_loopback(addr) && link_leaves_machine(net, link)) {
        conf_note(notes, LOG_WARNING,
                  "ring%u_addr of node %u (%s) is the loopback address %s, which other nodes cannot reach. "
                  "Write the node's address on the network%s.",
                  link, node->nodeid, written, text,
                  strcmp(written, text) != 0 ? ", or correct the name in /etc/hosts" : "");
    }
    if ((int)node->position == net->local_position && !is_loopback(addr) && totem_conf_lacks_address(addr)) {
        conf_note(notes, LOG_WARNING,
                  "ring%u_addr of this node (node %u) is %s, but no interface of this machine has that "
                  "address: link %u cannot work. Compare with 'ip address'.",
                  link, node->nodeid, text, link);
    }
    for (const struct net_node *other = net->nodes; other < node; other++) {
        if (net_addr_equal(&other->addr[link], addr)) {
            conf_note(notes, LOG_WARNING,
                      "Nodes %u and %u have the same ring%u_addr, %s. Give each node its own address.",
                      other->nodeid, node->nodeid, link, text);
            break;
        }
    }
}

static void check_name(const struct icmap *map, const struct net_conf *net, const struct net_node *node,
                       struct conf_notes *notes)
{
    const char *name = node_text(map, node->position, "name");

    for (const struct net_node *other = net->nodes; name != NULL && other < node; other++) {
        const char *other_name = node_text(map, other->position, "name");

        if (other_name != NULL && strcmp(other_name, name) == 0) {
            conf_note(notes, LOG_WARNING,
                      "Nodes %u and %u have the same name, %s. Give each the name that 'uname -n' prints "
                      "there.",
                      other->nodeid, node->nodeid, name);
            break;
        }
    }
}

static void check_nodes(const struct icmap *map, const struct net_conf *net, struct conf_notes *notes)
{
    if (net->node_count == 0) {
        conf_note(notes, LOG_WARNING, "There is no nodelist with a node that has a ring0_addr.");
    }
    for (size_t i = 0; i < net->node_count; i++) {
        check_name(map, net, &net->nodes[i], notes);
        for (unsigned link = 0; link < NET_LINKS; link++) {
            if (net_addr_set(&net->nodes[i].addr[link])) {
                check_address(map, net, &net->nodes[i], link, notes);
            }
        }
    }
}

/* ---- links ---- */

static void check_link(const struct net_conf *net, unsigned number, struct conf_notes *notes)
{
    const struct net_link *link = &net->links[number];

    if (net->node_count > 0 && net_conf_members(net, number) == 0) {
        conf_note(notes, LOG_WARNING,
                  "There is an interface section for link %u, but no node has that link. Add ring%u_addr to "
                  "each node, or remove the section.",
                  number, number);
    }
    for (unsigned other = 0; other < number && net_addr_set(&link->local); other++) {
        if (net->links[other].port == link->port && net_addr_equal(&net->links[other].local, &link->local)) {
            conf_note(notes, LOG_WARNING,
                      "Links %u and %u have the same address and the same port, %u. Give each link its own "
                      "network or mcastport.",
                      other, number, link->port);
        }
    }
}

/* Without a nodelist, only the node's own address tells where the ring is. */
static bool ring_leaves_machine(const struct net_conf *net)
{
    for (unsigned link = 0; link < NET_LINKS; link++) {
        const struct net_addr *local = &net->links[link].local;

        if (link_leaves_machine(net, link) || (net_addr_set(local) && !is_loopback(local))) {
            return true;
        }
    }
    return false;
}

/* quorate-check knows this note by its first words. */
static void check_encryption(const struct net_conf *net, struct conf_notes *notes)
{
    if (strcmp(net->crypto.cipher, "none") != 0 || !ring_leaves_machine(net)) {
        return;
    }
    conf_note(
        notes, LOG_WARNING,
        "The ring is not encrypted: any host on its network can read the cluster's configuration with its "
        "passwords%s. On all nodes, %sset 'crypto_cipher: aes256' and 'crypto_hash: sha256', with the same "
        "key from corosync-keygen.",
        net_crypto_enabled(&net->crypto) ? "" : ", and can join as a node",
        net->transport == NET_KNET ? "" : "change to 'transport: knet', and ");
}

/* ---- times ---- */

static void check_pings(const struct engine_conf *conf, unsigned number, struct conf_notes *notes)
{
    const struct net_link *link = &conf->net.links[number];

    if (link->ping_timeout > conf->totem.token) {
        conf_note(notes, LOG_WARNING,
                  "knet_ping_timeout of link %u (%u ms) is longer than the token time (%u ms): a node is "
                  "lost before a broken link is noticed. Remove it, or make it shorter.",
                  number, link->ping_timeout, conf->totem.token);
    }
    if (link->ping_timeout < link->ping_interval) {
        conf_note(notes, LOG_WARNING,
                  "knet_ping_timeout of link %u (%u ms) is shorter than knet_ping_interval (%u ms): the link "
                  "may count as down between two pings. Remove both, or make the timeout twice the interval.",
                  number, link->ping_timeout, link->ping_interval);
    }
}

/* Changes conf: the times are read again as the file has them, and then derived. */
static void check_times(const struct icmap *map, struct engine_conf *conf, struct conf_notes *notes)
{
    char err[TOTEM_CONF_ERROR_MAX];

    totem_conf_read_values(map, conf);
    totem_conf_read_links(map, &conf->net);
    if (conf->totem.token <= TOKEN_SHORT_MS) {
        conf_note(notes, LOG_WARNING,
                  "totem.token is in milliseconds: a node that pauses for %u ms is lost. For %u seconds "
                  "write %u000.",
                  conf->totem.token, conf->totem.token, conf->totem.token);
    }
    if (conf->totem.consensus != 0 && conf->totem.consensus < conf->totem.token) {
        conf_note(notes, LOG_WARNING,
                  "totem.consensus (%u ms) is shorter than totem.token (%u ms): a slow node can be left out "
                  "before it notices that the ring is broken. Remove consensus; its default follows token.",
                  conf->totem.consensus, conf->totem.token);
    }
    if (conf->net.transport != NET_KNET || totem_conf_derive(conf, err, sizeof(err)) != 0) {
        return;
    }
    totem_conf_ping_defaults(&conf->net, &conf->totem);
    for (unsigned number = 0; number < NET_LINKS; number++) {
        if (conf->net.links[number].configured) {
            check_pings(conf, number, notes);
        }
    }
}

/* ---- quorum ---- */

static uint64_t votes_of_nodes(const struct icmap *map, const struct net_conf *net)
{
    uint64_t sum = 0;

    for (size_t i = 0; i < net->node_count; i++) {
        char key[ICMAP_KEY_MAX + 1];
        uint32_t votes = 1;

        (void)snprintf(key, sizeof(key), "nodelist.node.%u.quorum_votes", net->nodes[i].position);
        (void)icmap_get_u32(map, key, &votes);
        sum += votes;
    }
    return sum;
}

static void check_quorum(const struct icmap *map, const struct net_conf *net, struct conf_notes *notes)
{
    const char *provider = icmap_get_string(map, "quorum.provider");
    uint64_t votes = votes_of_nodes(map, net);
    uint32_t expected = 0;

    if (provider == NULL && net->node_count > 1) {
        conf_note(notes, LOG_WARNING,
                  "There is no quorum.provider: every partition has quorum, which allows a split brain. Add "
                  "'provider: " PROVIDER "' to the section quorum.");
    }
    if (provider != NULL && strcmp(provider, PROVIDER) != 0) {
        conf_note(notes, LOG_ERR,
                  "The daemon cannot start with the quorum.provider '%s'. Write 'provider: " PROVIDER "'.",
                  provider);
    }
    (void)icmap_get_u32(map, "quorum.expected_votes", &expected);
    if (expected != 0 && expected < votes) {
        conf_note(notes, LOG_WARNING,
                  "quorum.expected_votes (%u) is less than the votes of the nodelist (%" PRIu64
                  "): until the nodes have met, quorum may need less than a majority. Remove expected_votes.",
                  expected, votes);
    }
}

void conf_check(const struct icmap *map, const struct engine_conf *conf, struct conf_notes *notes)
{
    const struct net_conf *net = &conf->net;
    struct engine_conf *copy = malloc(sizeof(*copy)); /* shares the nodes */

    check_nodes(map, net, notes);
    for (unsigned number = 0; number < NET_LINKS; number++) {
        if (net->links[number].configured) {
            check_link(net, number, notes);
        }
    }
    check_encryption(net, notes);
    if (net->knet_mtu != 0 && net->knet_mtu < MTU_MIN) {
        conf_note(notes, LOG_WARNING,
                  "totem.knet_mtu (%u bytes) is less than the %u bytes that every network carries, and may "
                  "leave no room for data. Remove it: the size is then found for each link.",
                  net->knet_mtu, MTU_MIN);
    }
    if (copy != NULL) {
        *copy = *conf;
        check_times(map, copy, notes);
        free(copy);
    }
    check_quorum(map, net, notes);
}
