/*
 * Reload of the configuration and changes made through cmap at run time (config-and-tools.md 7).
 */
#include "config.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "corosync/engine/conf/conf_digest.h"
#include "corosync/engine/engine.h"
#include "corosync/engine/conf/names.h"

#define NAMES_TOKEN_SHARE 5             /* part of the token time that names may take */
#define NAMES_WAIT_MAX_MS 1000
#define KEPT_NAMES_MAX 400
#define ERROR_MESSAGE "config.reload_error_message"
#define RELOADING "config.totemconfig_reload_in_progress"

/* Keys that keep their value; the second list are prefixes of deletions, in order. */
static const char *const fixed_keys[] = {
    "totem.version",
    "totem.threads",
    "totem.ip_version",
    "totem.ip_dscp",
    "totem.rrp_mode",
    "totem.netmtu",
    "totem.interface.ringnumber",
    "totem.interface.bindnetaddr",
    "totem.interface.mcastaddr",
    "totem.interface.broadcast",
    "totem.interface.mcastport",
    "totem.interface.ttl",
    "totem.transport",
    "totem.cluster_name",
    "quorum.provider",
    "system.move_to_root_cgroup",
    "system.allow_knet_handle_fallback",
    "system.sched_rr",
    "system.priority",
    "system.qb_ipc_type",
    "system.state_dir",
};
static const char *const deleted_prefixes[] = {
    "logging.", "totem.", "nodelist.", "quorum.", "uidgid.config.", "nozzle.",
};

/* The file of the last reload. */
static struct {
    struct icmap *waiting;              /* its keys, while a host name in it has no address */
    bool parsed;
    uint64_t digest;
} file;

void reload_mark_read_only(struct icmap *map)
{
    static const char *const prefixes[] = {
        "internal_configuration.", "runtime.services.", "runtime.config.", "runtime.totem.", "uidgid.config.",
        "system.", "nodelist.", "runtime.reload.",
    };
    static const char *const keys[] = {
        "totem.crypto_cipher", "totem.crypto_hash", "totem.crypto_model", "totem.keyfile", "totem.key",
        "totem.secauth", "totem.ip_version", "totem.rrp_mode", "totem.transport", "totem.cluster_name",
        "totem.netmtu", "totem.threads", "totem.version", "totem.nodeid", "totem.clear_node_high_bit",
        "totem.ip_dscp", "config.reload_in_progress", RELOADING, "nodelist.local_node_pos",
    };

    for (size_t i = 0; i < sizeof(prefixes) / sizeof(prefixes[0]); i++) {
        icmap_set_ro(map, prefixes[i], true, true);
    }
    for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++) {
        icmap_set_ro(map, keys[i], false, true);
    }
}

/* ---- steps of a reload ---- */

/* Remembers, in a map of its own, the live keys that the new configuration lacks. */
static void collect_deletions(const struct icmap *staging, struct icmap *deletions)
{
    struct icmap_value unused;

    for (size_t i = 0; i < sizeof(deleted_prefixes) / sizeof(deleted_prefixes[0]); i++) {
        struct icmap_iter iter;
        const char *key;

        icmap_iter_init(&iter, engine.map, deleted_prefixes[i]);
        while ((key = icmap_iter_next(&iter, NULL)) != NULL) {
            if (icmap_get(staging, key, &unused) != CS_OK) {
                (void)icmap_set_u8(deletions, key, 1);
            }
        }
    }
}

static void delete_keys(const struct icmap *deletions)
{
    for (size_t i = 0; i < sizeof(deleted_prefixes) / sizeof(deleted_prefixes[0]); i++) {
        struct icmap_iter iter;
        const char *key;

        icmap_iter_init(&iter, deletions, deleted_prefixes[i]);
        while ((key = icmap_iter_next(&iter, NULL)) != NULL) {
            (void)icmap_delete(engine.map, key);
        }
    }
}

static bool same(const struct icmap_value *a, const struct icmap_value *b)
{
    return a->type == b->type && a->len == b->len && memcmp(a->data, b->data, a->len) == 0;
}

/* Values that cannot change go back to what is in force. */
static void keep_fixed(struct icmap *staging)
{
    for (size_t i = 0; i < sizeof(fixed_keys) / sizeof(fixed_keys[0]); i++) {
        struct icmap_value given, live;
        bool has_live = icmap_get(engine.map, fixed_keys[i], &live) == CS_OK;

        if (icmap_get(staging, fixed_keys[i], &given) != CS_OK || (has_live && same(&given, &live))) {
            continue;
        }
        log_msg(SUBSYS_CFG, LOG_NOTICE, "Modified entry '%s' in corosync.conf cannot be changed at run-time",
                fixed_keys[i]);
        (void)icmap_delete(staging, fixed_keys[i]);
        if (has_live) {
            (void)icmap_set(staging, fixed_keys[i], live.type, live.data, live.len);
        }
    }
}

static bool check_link_addresses(const struct net_conf *old, const struct net_conf *next, unsigned link)
{
    bool ok = true;

    for (size_t i = 0; i < old->node_count; i++) {
        const struct net_addr *before = &old->nodes[i].addr[link];
        const struct net_node *node = net_conf_node(next, old->nodes[i].nodeid);
        char from[NET_ADDR_TEXT], to[NET_ADDR_TEXT];

        if (node == NULL || !net_addr_set(before) || !net_addr_set(&node->addr[link]) ||
            net_addr_equal(before, &node->addr[link])) {
            continue;
        }
        log_msg(SUBSYS_TOTEM, LOG_ERR,
                "A reload cannot change an address of link %u: %s stays, and %s is refused", link,
                net_addr_text(before, from), net_addr_text(&node->addr[link], to));
        ok = false;
    }
    return ok;
}

static int check_addresses(const struct net_conf *old, const struct net_conf *next, char *err,
                           size_t err_size)
{
    bool ok = true;

    for (unsigned link = 0; link < NET_LINKS; link++) {
        if (!old->links[link].configured || !next->links[link].configured) {
            continue;
        }
        ok = check_link_addresses(old, next, link) && ok;
        if (old->transport == NET_KNET && old->links[link].sctp != next->links[link].sctp) {
            log_msg(SUBSYS_TOTEM, LOG_ERR, "A reload cannot change the knet_transport of link %u", link);
            ok = false;
        }
    }
    if (!ok) {
        snprintf(err, err_size,
                 "To change a link, remove it and reload, then add it and reload again. Another link must "
                 "carry the traffic in the meantime");
    }
    return ok ? 0 : -1;
}

bool engine_is_member(uint32_t nodeid)
{
    char key[ICMAP_KEY_MAX + 1];
    const char *status;

    snprintf(key, sizeof(key), "runtime.members.%u.status", nodeid);
    status = icmap_get_string(engine.map, key);
    return status != NULL && strcmp(status, "joined") == 0;
}

/* The id of the node in conf that has an address of this one; 0 = none. */
static uint32_t id_at_address(const struct net_conf *conf, const struct net_node *node)
{
    for (size_t i = 0; i < conf->node_count; i++) {
        for (unsigned link = 0; link < NET_LINKS; link++) {
            if (net_addr_set(&node->addr[link]) &&
                net_addr_equal(&node->addr[link], &conf->nodes[i].addr[link])) {
                return conf->nodes[i].nodeid;
            }
        }
    }
    return 0;
}

/* A running node cannot take another id. Its peers refuse that, too: they would cut it off. */
static int check_nodeids(const struct net_conf *old, const struct net_conf *next, char *err, size_t err_size)
{
    uint32_t from = old->nodeid;
    uint32_t to = next->local_position >= 0 && next->nodeid != from ? next->nodeid : 0;

    for (size_t i = 0; i < old->node_count && to == 0; i++) {
        from = old->nodes[i].nodeid;
        if (net_conf_node(next, from) == NULL && (from == old->nodeid || engine_is_member(from))) {
            to = id_at_address(next, &old->nodes[i]);
        }
    }
    if (to == 0) {
        return 0;
    }
    snprintf(err, err_size, "the nodeid of running node %u cannot be changed to %u. Stop corosync on that "
             "node first", from, to);
    return -1;
}

static bool crypto_equal(const struct net_crypto *a, const struct net_crypto *b)
{
    return strcmp(a->model, b->model) == 0 && strcmp(a->cipher, b->cipher) == 0 &&
           strcmp(a->hash, b->hash) == 0 && a->key_len == b->key_len &&
           memcmp(a->key, b->key, a->key_len) == 0;
}

/* A node that is taken out of its own node list keeps its links until it is stopped. */
static void keep_local_addresses(const struct net_conf *now, struct net_conf *next)
{
    for (unsigned link = 0; next->local_position < 0 && link < NET_LINKS; link++) {
        if (next->links[link].configured && now->links[link].configured) {
            next->links[link].local = now->links[link].local;
            next->links[link].port = now->links[link].port;
        }
    }
}

static void keep_entry(struct icmap *staging, const char *name, enum icmap_type type, const void *value,
                       size_t len)
{
    char key[ICMAP_KEY_MAX + 1];

    snprintf(key, sizeof(key), "totem.interface.0.%s", name);
    log_msg(SUBSYS_CFG, LOG_NOTICE, "Modified entry '%s' in corosync.conf cannot be changed at run-time",
            key);
    (void)icmap_set(staging, key, type, value, len);
}

static bool is_broadcast(const struct net_addr *addr)
{
    return addr->sa.sa_family == AF_INET && addr->in.sin_addr.s_addr == INADDR_BROADCAST;
}

static void keep_group(struct icmap *staging, const struct net_addr *now, const struct net_addr *next)
{
    char text[NET_ADDR_TEXT];

    if (is_broadcast(now) != is_broadcast(next)) {
        snprintf(text, sizeof(text), "%s", is_broadcast(now) ? "yes" : "no");
        keep_entry(staging, "broadcast", ICMAP_STRING, text, strlen(text));
    } else if (!net_addr_equal(now, next)) {
        net_addr_text(now, text);
        keep_entry(staging, "mcastaddr", ICMAP_STRING, text, strlen(text));
    }
}

/* A file may be prepared for a restart with knet. Until then its further links and its keys do not count. */
static void drop_knet_settings(const struct net_conf *now, struct net_conf *next)
{
    for (unsigned link = 1; link < NET_LINKS; link++) {
        next->links[link] = (struct net_link){0};
        for (size_t i = 0; i < next->node_count; i++) {
            memset(&next->nodes[i].addr[link], 0, sizeof(next->nodes[i].addr[link]));
        }
    }
    next->crypto = now->crypto;
}

static void keep_link_mode(const struct net_conf *now, struct net_conf *next)
{
    if (!totem_conf_is_link_mode(next->link_mode)) {
        log_msg(SUBSYS_CFG, LOG_ERR, "Unknown link mode \"%s\": %s stays, and the next start will fail",
                next->link_mode, now->link_mode);
        memcpy(next->link_mode, now->link_mode, sizeof(next->link_mode));
    }
}

/* The sockets of udp and udpu stay as they were opened at the start, and the other nodes' sockets, too. */
static void keep_udp_link(struct icmap *staging, const struct net_conf *now, struct net_conf *next)
{
    const struct net_link *old = &now->links[0];
    struct net_link *link = &next->links[0];

    if (now->transport == NET_KNET) {
        return;
    }
    drop_knet_settings(now, next);
    if (link->port != old->port) {
        keep_entry(staging, "mcastport", ICMAP_U16, &old->port, sizeof(old->port));
    }
    if (link->ttl != old->ttl) {
        keep_entry(staging, "ttl", ICMAP_U8, &old->ttl, sizeof(old->ttl));
    }
    if (now->transport == NET_UDP) {
        keep_group(staging, &old->mcast, &link->mcast);
    }
    link->local = old->local;
    link->port = old->port;
    link->ttl = old->ttl;
    link->mcast = old->mcast;
}

/* With knet a new port is good for new nodes only. */
static void warn_of_ports(const struct net_conf *now, const struct net_conf *next)
{
    for (unsigned number = 0; number < NET_LINKS; number++) {
        const struct net_link *old = &now->links[number], *link = &next->links[number];

        if (old->configured && link->configured && old->port != 0 && link->port != old->port) {
            log_msg(SUBSYS_CFG, LOG_WARNING, "The port of link %u is now %u in corosync.conf. Nodes that run "
                    "keep the one they started with, and do not hear a node that starts with another: to "
                    "change it, stop all nodes", number, link->port);
        }
    }
}

static bool changes_keys(const struct icmap *staging)
{
    struct net_crypto crypto;
    char err[TOTEM_CONF_ERROR_MAX];

    if (engine.conf->net.transport != NET_KNET) {
        return false;
    }
    return totem_conf_read_crypto(staging, &crypto, err, sizeof(err)) != 0 ||
           !crypto_equal(&crypto, &engine.conf->net.crypto);
}

/*
 * The ring waits meanwhile: a name that is not resolved in time keeps the address it has. A reload that
 * changes the keys cannot go on later (may_wait()), so it holds the ring for a new name, as upstream does.
 */
static int read_with_names(struct icmap *staging, struct engine_conf *next, char *err, size_t err_size)
{
    struct totem_conf_warnings warnings;
    char kept[KEPT_NAMES_MAX];
    int result;

    if (file.waiting == NULL) {
        totem_conf_ask_names(staging, engine.conf->net.transport);
        names_wait(MIN(engine.conf->totem.token / NAMES_TOKEN_SHARE, NAMES_WAIT_MAX_MS));
        if (changes_keys(staging)) {
            names_wait_for_new();
        }
    } else {
        names_wait(0);
    }
    next->net.nodeid = engine.conf->net.nodeid;
    next->net.transport = engine.conf->net.transport;
    result = totem_conf_read(staging, true, next, &warnings, err, err_size);
    names_end(kept, sizeof(kept));
    if (kept[0] != '\0') {
        log_msg(SUBSYS_CFG, LOG_WARNING, "These names cannot be resolved now, their nodes keep the addresses "
                "they have: %s", kept);
    }
    return result;
}

/*
 * Nodes change to new keys in step, by the order of the ring's messages. One that did it later, when a name
 * is resolved, would be cut off: such a reload cannot wait.
 */
static bool may_wait(const struct icmap *staging)
{
    if (!changes_keys(staging)) {
        return true;
    }
    log_msg(SUBSYS_CFG, LOG_ERR, "A reload that changes the encryption cannot wait for the name '%s'. Reload "
            "again when it can be resolved", names_missing());
    return false;
}

/* The new configuration from the staging map. 0; -EAGAIN when a name has no address yet; else -1, logged. */
static int read_next(struct icmap *staging, struct engine_conf *next)
{
    const struct engine_conf *now = engine.conf;
    char err[TOTEM_CONF_ERROR_MAX];
    bool plain;
    int result = read_with_names(staging, next, err, sizeof(err));

    if (result != 0 && names_missing() != NULL && (file.waiting != NULL || may_wait(staging))) {
        log_msg(SUBSYS_CFG, LOG_NOTICE, "The reload waits for the address of '%s'", names_missing());
        return -EAGAIN;
    }
    if (result != 0 || check_nodeids(&now->net, &next->net, err, sizeof(err)) != 0 ||
        check_addresses(&now->net, &next->net, err, sizeof(err)) != 0) {
        log_msg(SUBSYS_CFG, LOG_ERR, "Cannot configure new interface definitions: %s", err);
        return -1;
    }
    totem_conf_find_scripts(engine.config_path, &next->net);
    next->net.nodeid = next->totem.my_id = now->net.nodeid;
    next->net.dscp = now->net.dscp;
    next->net.netmtu = next->totem.netmtu = now->net.netmtu;
    keep_local_addresses(&now->net, &next->net);
    if (file.waiting != NULL) {
        next->net.crypto = now->net.crypto;     /* see may_wait(); a newer key file is for the next reload */
    } else if (totem_conf_read_crypto(staging, &next->net.crypto, err, sizeof(err)) != 0) {
        log_msg(SUBSYS_CFG, LOG_ERR, "Crypto configuration is not valid: %s", err);
        return -1;
    }
    if (totem_conf_validate(staging, true, next, &plain, err, sizeof(err)) != 0) {
        log_msg(SUBSYS_CFG, LOG_ERR, "Configuration is not valid: %s", err);
        return -1;
    }
    keep_link_mode(&now->net, &next->net);
    totem_conf_ping_defaults(&next->net, &next->totem);
    keep_udp_link(staging, &now->net, &next->net);
    warn_of_ports(&now->net, &next->net);
    totem_conf_publish_pings(staging, &next->net);
    totem_conf_publish(staging, next);
    return 0;
}

/* The last step that can fail, so that keys which libknet refuses change nothing, in cmap either. */
static int prepare_crypto(const struct engine_conf *next, bool *crypto_changed)
{
    char err[TOTEM_CONF_ERROR_MAX];

    if (crypto_equal(&engine.conf->net.crypto, &next->net.crypto)) {
        return 0;
    }
    if (ring_crypto_prepare(&next->net.crypto, err, sizeof(err)) != 0) {
        log_msg(SUBSYS_TOTEM, LOG_ERR, "%s: the old keys stay in use", err);
        (void)icmap_set_string(engine.map, ERROR_MESSAGE, err);
        return -1;
    }
    *crypto_changed = true;
    return 0;
}

static void activate(struct engine_conf *next)
{
    struct engine_conf *old = engine.conf;

    engine.conf = next;
    ring_reconfigure(next);
    net_conf_free(&old->net);
    free(old);
}

static cs_error_t reload_from(struct icmap *staging, bool *crypto_changed)
{
    struct icmap *deletions = icmap_new();
    struct engine_conf *next = calloc(1, sizeof(*next));
    int result;

    if (deletions == NULL || next == NULL) {
        icmap_free(deletions);
        free(next);
        return CS_ERR_NO_MEMORY;
    }
    collect_deletions(staging, deletions);
    keep_fixed(staging);
    result = read_next(staging, next);
    if (result == 0) {
        result = prepare_crypto(next, crypto_changed);
    }
    if (result != 0) {
        net_conf_free(&next->net);
        free(next);
        icmap_free(deletions);
        return result == -EAGAIN ? CS_ERR_TRY_AGAIN : CS_ERR_INVALID_PARAM;
    }
    delete_keys(deletions);
    icmap_free(deletions);
    (void)icmap_set_all(engine.map, staging);
    activate(next);
    conf_log_mistakes();
    return CS_OK;
}

/* Takes over the keys of the file. A reading changes its map, so it gets a copy: there may be another. */
static cs_error_t attempt(struct icmap *keys, bool *crypto_changed)
{
    struct icmap *staging = icmap_new();
    cs_error_t result = staging == NULL ? CS_ERR_NO_MEMORY : icmap_set_all(staging, keys);

    (void)icmap_set_u8(engine.map, "config.reload_in_progress", 1);
    if (result == CS_OK) {
        result = reload_from(staging, crypto_changed);
    }
    icmap_free(staging);
    file.waiting = result == CS_ERR_TRY_AGAIN ? keys : NULL;
    if (file.waiting == NULL) {
        icmap_free(keys);
    }
    return result;
}

static cs_error_t announce_end(cs_error_t result)
{
    (void)icmap_set_i32(engine.map, "config.reload_status", (int32_t)result);
    (void)icmap_set_u8(engine.map, RELOADING, 0);
    (void)icmap_set_u8(engine.map, "config.reload_in_progress", 0);
    return result;
}

cs_error_t engine_reload(uint32_t requested_by, bool *crypto_changed)
{
    struct icmap *keys = icmap_new();
    struct conf_choices choices = engine_conf_choices();
    struct conf_notes notes = {0};
    char err[CONF_ERROR_MAX];
    int result;

    *crypto_changed = false;
    icmap_free(file.waiting);
    file.waiting = NULL;
    file.parsed = false;
    log_msg(SUBSYS_CFG, LOG_NOTICE, "Config reload requested by node %u", requested_by);
    (void)icmap_delete(engine.map, ERROR_MESSAGE);
    (void)icmap_set_u8(engine.map, RELOADING, 1);
    if (keys == NULL) {
        return announce_end(CS_ERR_NO_MEMORY);
    }
    result = conf_load(keys, engine.config_path, &choices, &notes, err, sizeof(err));
    conf_log_notes(&notes);
    if (result != 0) {
        log_msg(SUBSYS_CFG, LOG_ERR, "Unable to reload config file: %s", err);
        icmap_free(keys);
        return announce_end(CS_ERR_INVALID_PARAM);
    }
    file.parsed = true;
    file.digest = conf_digest(keys);
    return announce_end(attempt(keys, crypto_changed));
}

cs_error_t engine_reload_resume(void)
{
    enum names_progress progress = names_poll_missing();
    bool crypto_changed = false;

    if (progress != NAMES_RESOLVED) {
        return progress == NAMES_FAILED ? CS_ERR_NAME_NOT_FOUND : CS_ERR_TRY_AGAIN;
    }
    log_msg(SUBSYS_CFG, LOG_NOTICE, "The reload goes on: '%s' is resolved", names_missing());
    (void)icmap_set_u8(engine.map, RELOADING, 1);
    return announce_end(attempt(file.waiting, &crypto_changed));
}

const char *engine_reload_missing_name(void)
{
    return names_missing();
}

bool engine_reload_digest(uint64_t *digest)
{
    *digest = file.digest;
    return file.parsed;
}

/* ---- single keys written through cmap ---- */

static void on_totem_key(int event, const char *key, const struct icmap_value *new_value,
                         const struct icmap_value *old_value, void *data)
{
    struct engine_conf *old = engine.conf;
    struct engine_conf *next;
    char err[TOTEM_CONF_ERROR_MAX];
    uint8_t reloading = 0;

    (void)icmap_get_u8(engine.map, RELOADING, &reloading);
    if (reloading != 0 || (next = malloc(sizeof(*next))) == NULL) {
        return;
    }
    /* the node list goes over to the new structure */
    *next = *old;
    totem_conf_read_values(engine.map, next);
    totem_conf_read_links(engine.map, &next->net);
    if (totem_conf_derive(next, err, sizeof(err)) != 0) {
        log_msg(SUBSYS_TOTEM, LOG_ERR, "new value of %s is not used: %s", key, err);
        free(next);
        return;
    }
    totem_conf_ping_defaults(&next->net, &next->totem);
    totem_conf_publish(engine.map, next);
    totem_conf_publish_pings(engine.map, &next->net);
    engine.conf = next;
    ring_reconfigure(next);
    free(old);
}

static void on_blackbox_key(int event, const char *key, const struct icmap_value *new_value,
                            const struct icmap_value *old_value, void *data)
{
    log_blackbox_dump();
}

static void on_dump_key(int event, const char *key, const struct icmap_value *new_value,
                        const struct icmap_value *old_value, void *data)
{
    services_dump();
}

static void on_gather_key(int event, const char *key, const struct icmap_value *new_value,
                          const struct icmap_value *old_value, void *data)
{
    const char *value = icmap_get_string(engine.map, key);

    if (value != NULL && strcmp(value, "no") == 0) {
        return;
    }
    (void)icmap_set_string(engine.map, key, "no");
    log_msg(SUBSYS_MAIN, LOG_ERR, "Forcing into GATHER state");
    engine_force_gather();
}

static void control_key(const char *key, icmap_notify_fn fn)
{
    (void)icmap_set_string(engine.map, key, "no");
    (void)icmap_track_add(engine.map, key, ICMAP_TRACK_MODIFY, fn, NULL, NULL);
}

void runtime_keys_init(void)
{
    const int32_t all = ICMAP_TRACK_ADD | ICMAP_TRACK_MODIFY | ICMAP_TRACK_DELETE;

    (void)icmap_track_add(engine.map, "totem.", all | ICMAP_TRACK_PREFIX, on_totem_key, NULL, NULL);
    (void)icmap_track_add(engine.map, "logging.logger_subsys.KNET.debug", all, on_totem_key, NULL, NULL);
    control_key("runtime.blackbox.dump_flight_data", on_blackbox_key);
    control_key("runtime.blackbox.dump_state", on_dump_key);
    control_key("runtime.force_gather", on_gather_key);
}
