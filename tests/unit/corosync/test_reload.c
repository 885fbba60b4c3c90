/*
 * Reload of corosync.conf: what the new configuration holds afterwards, and what cannot change stays.
 */
#include "config.h"

#include <dlfcn.h>
#include <netdb.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <cmocka.h>

#include "corosync/engine/engine.h"

#define PATH_SIZE 64

struct engine engine;

/* ---- the parts of the daemon that reload.c calls ---- */

struct conf_choices engine_conf_choices(void)
{
    static const char *const crypto_models[] = {"nss", NULL};
    static const char *const compression_models[] = {"zlib", NULL};

    return (struct conf_choices){crypto_models, compression_models};
}

void ring_reconfigure(const struct engine_conf *next)
{
}

int ring_crypto_prepare(const struct net_crypto *crypto, char *err, size_t err_size)
{
    if (strcmp(crypto->hash, "md5") == 0) {
        snprintf(err, err_size, "no md5 here");
        return -1;
    }
    return 0;
}

void log_blackbox_dump(void)
{
}

void services_dump(void)
{
}

void engine_force_gather(void)
{
}

/* No name server is asked: only numeric addresses resolve. */
int getaddrinfo(const char *node, const char *service, const struct addrinfo *hints, struct addrinfo **result)
{
    int (*real)(const char *, const char *, const struct addrinfo *, struct addrinfo **);
    struct addrinfo numeric = *hints;

    *(void **)&real = dlsym(RTLD_NEXT, "getaddrinfo");
    numeric.ai_flags |= AI_NUMERICHOST;
    return real(node, service, &numeric, result);
}

/* ---- a running node ---- */

/* This host is node 1 of so many. */
static int write_conf(unsigned nodes, const char *totem, char path[PATH_SIZE])
{
    int fd = memfd_create("conf", MFD_CLOEXEC);
    struct utsname uts;

    assert_true(fd >= 0);
    assert_int_equal(uname(&uts), 0);
    dprintf(fd, "totem {\nversion: 2\ncluster_name: test\n%s\n}\nnodelist {\n", totem);
    for (unsigned i = 1; i <= nodes; i++) {
        dprintf(fd, "node {\nnodeid: %u\nname: %s%s\nring0_addr: 127.0.0.%u\n}\n", i,
                i == 1 ? uts.nodename : "other", i == 1 ? "" : "s", i);
    }
    dprintf(fd, "}\n");
    snprintf(path, PATH_SIZE, "/proc/self/fd/%d", fd);
    return fd;
}

static void start(unsigned nodes, const char *totem)
{
    struct conf_choices choices = engine_conf_choices();
    struct totem_conf_warnings warnings;
    char err[CONF_ERROR_MAX] = "", path[PATH_SIZE];
    int fd = write_conf(nodes, totem, path);
    bool plain;

    engine.map = icmap_new();
    engine.conf = calloc(1, sizeof(*engine.conf));
    assert_non_null(engine.map);
    assert_non_null(engine.conf);
    assert_int_equal(conf_load(engine.map, path, &choices, NULL, err, sizeof(err)), 0);
    (void)totem_conf_read(engine.map, false, engine.conf, &warnings, err, sizeof(err));
    assert_string_equal(err, "");
    (void)totem_conf_validate(engine.map, false, engine.conf, &plain, err, sizeof(err));
    assert_string_equal(err, "");
    close(fd);
}

static cs_error_t reload(unsigned nodes, const char *totem)
{
    char path[PATH_SIZE];
    int fd = write_conf(nodes, totem, path);
    bool crypto_changed;
    cs_error_t result;

    engine.config_path = path;
    result = engine_reload(1, &crypto_changed);
    close(fd);
    return result;
}

static void end(void)
{
    net_conf_free(&engine.conf->net);
    free(engine.conf);
    icmap_free(engine.map);
}

/* ---- tests ---- */

/* An interface section without a port: new nodes are reached at the default port as the old ones are. */
static void test_default_port(void **state)
{
    static const char priority[] = "interface {\nlinknumber: 0\nknet_link_priority: 10\n}";

    start(2, priority);
    assert_int_equal(engine.conf->net.links[0].port, 5405);
    assert_int_equal(reload(3, priority), CS_OK);
    assert_int_equal(engine.conf->net.node_count, 3);
    assert_int_equal(engine.conf->net.links[0].port, 5405);
    assert_int_equal(engine.conf->net.links[0].priority, 10);
    end();
}

static void expect_link(const char *group, uint16_t port, uint8_t ttl)
{
    const struct net_link *link = &engine.conf->net.links[0];
    char text[NET_ADDR_TEXT];

    assert_string_equal(net_addr_text(&link->mcast, text), group);
    assert_int_equal(link->port, port);
    assert_int_equal(link->ttl, ttl);
}

/* The sockets stay open: group and port are those of the start, whatever the file says. */
static void test_udp(void **state)
{
    static const char other[] =
        "transport: udp\ninterface {\nmcastaddr: 239.1.1.1\nmcastport: 5500\nttl: 3\n}";
    char group[NET_ADDR_TEXT];
    uint16_t port = 0;

    start(2, "transport: udp");
    net_addr_text(&engine.conf->net.links[0].mcast, group);
    assert_memory_equal(group, "239.192.", 8);
    assert_int_equal(reload(2, "transport: udp\ntoken: 5000"), CS_OK);
    assert_int_equal(engine.conf->totem.token, 5000);
    expect_link(group, 5405, 1);
    /* nothing was kept against the file */
    assert_null(icmap_get_string(engine.map, "totem.interface.0.mcastaddr"));
    assert_int_equal(reload(2, other), CS_OK);
    expect_link(group, 5405, 1);
    assert_int_equal(icmap_get_u16(engine.map, "totem.interface.0.mcastport", &port), CS_OK);
    assert_int_equal(port, 5405);
    assert_string_equal(icmap_get_string(engine.map, "totem.interface.0.mcastaddr"), group);
    assert_int_equal(reload(2, "transport: udp\ninterface {\nbroadcast: yes\n}"), CS_OK);
    expect_link(group, 5405, 1);
    assert_string_equal(icmap_get_string(engine.map, "totem.interface.0.broadcast"), "no");
    end();
}

static void test_udpu(void **state)
{
    start(2, "transport: udpu\ninterface {\nmcastport: 5500\n}");
    assert_int_equal(reload(3, "transport: udpu"), CS_OK);
    assert_int_equal(engine.conf->net.node_count, 3);
    assert_int_equal(engine.conf->net.links[0].port, 5500);
    /* prepared for a restart with knet, twice, since the first reload deletes totem.transport */
    for (unsigned i = 0; i < 2; i++) {
        assert_int_equal(reload(3, "crypto_cipher: aes256\ncrypto_hash: sha256\nkeyfile: /dev/zero"), CS_OK);
        assert_int_equal(engine.conf->net.transport, NET_UDPU);
        assert_false(net_crypto_enabled(&engine.conf->net.crypto));
    }
    end();
}

static void refuse(const char *totem)
{
    assert_int_equal(reload(2, totem), CS_ERR_INVALID_PARAM);
    assert_int_equal(engine.conf->totem.token, 3000);
}

/* A link must fail over before the token is missed, so the default ping times follow the token time. */
static void test_ping_times(void **state)
{
    start(2, "token: 40000");
    assert_int_equal(reload(2, "token: 1000"), CS_OK);
    assert_int_equal(engine.conf->net.links[0].ping_timeout, 500);
    assert_int_equal(engine.conf->net.links[0].ping_interval, 250);
    runtime_keys_init();
    assert_int_equal(icmap_set_u32(engine.map, "totem.token", 8000), CS_OK);
    assert_int_equal(engine.conf->net.links[0].ping_timeout, 4000);
    assert_int_equal(icmap_set_u32(engine.map, "totem.interface.0.knet_ping_timeout", 700), CS_OK);
    assert_int_equal(engine.conf->net.links[0].ping_timeout, 700);
    end();
}

static uint32_t silence_with(const char *link_settings)
{
    char totem[256];

    snprintf(totem, sizeof(totem), "detect_silent_nodes: yes\ninterface {\nlinknumber: 0\n%s\n}",
             link_settings);
    assert_int_equal(reload(16, totem), CS_OK);
    assert_true(engine.conf->net.links[0].ping_timeout > engine.conf->net.links[0].ping_interval);
    return engine.conf->totem.silence;
}

/* The short times are used only on request, and never end before libknet has changed to another link. */
static void test_silence_outlasts_pings(void **state)
{
    start(2, "");
    assert_int_equal(reload(16, ""), CS_OK);
    assert_int_equal(engine.conf->totem.silence, 0);
    assert_int_equal(engine.conf->net.links[0].ping_timeout, 12100 / 2);
    assert_int_equal(silence_with(""), 3650);
    assert_int_equal(silence_with("knet_ping_interval: 200\nknet_ping_timeout: 1000"), 3650);
    assert_int_equal(silence_with("knet_ping_interval: 500\nknet_ping_timeout: 4000"), 8000);
    assert_int_equal(silence_with("knet_ping_interval: 500\nknet_ping_timeout: 9000"), 0);
    assert_int_equal(silence_with("knet_ping_interval: 2500"), 10000);
    end();
}

/* Only what a reload would apply can make it fail. */
static void test_refused(void **state)
{
    start(2, "link_mode: active");
    assert_int_equal(reload(2, "link_mode: x"), CS_OK);
    assert_string_equal(engine.conf->net.link_mode, "active");
    assert_int_equal(reload(2, "interface {\nttl: 3\nknet_transport: x\n}"), CS_OK);
    assert_int_equal(reload(2, "interface {\nlinknumber: 8\nttl: 1\n}"), CS_OK);
    refuse("token: 5000\nwindow_size: 20000");
    assert_int_equal(reload(2, "token: 5000"), CS_OK);
    assert_int_equal(engine.conf->totem.token, 5000);
    end();
}

static void test_keys_that_knet_refuses(void **state)
{
    char totem[256];

    start(2, "");
    snprintf(totem, sizeof(totem), "token: 5000\ncrypto_hash: md5\nkey: %0128d", 7);
    refuse(totem);
    assert_string_equal(icmap_get_string(engine.map, "config.reload_error_message"), "no md5 here");
    assert_null(icmap_get_string(engine.map, "totem.crypto_hash"));
    assert_int_equal(reload(2, ""), CS_OK);
    assert_null(icmap_get_string(engine.map, "config.reload_error_message"));
    end();
}

/* Another node list, without this node: it keeps its links until it is stopped. */
static void test_removed(void **state)
{
    char path[PATH_SIZE];
    int fd = memfd_create("conf", MFD_CLOEXEC);
    bool crypto_changed;

    start(2, "");
    dprintf(fd, "totem {\nversion: 2\n}\nnodelist {\nnode {\nnodeid: 2\nring0_addr: 127.0.0.2\n}\n}\n");
    snprintf(path, PATH_SIZE, "/proc/self/fd/%d", fd);
    engine.config_path = path;
    assert_int_equal(engine_reload(1, &crypto_changed), CS_OK);
    assert_int_equal(engine.conf->net.node_count, 1);
    assert_int_equal(engine.conf->net.links[0].port, 5405);
    close(fd);
    end();
}

#define NODE(id, address) "node {\nnodeid: " #id "\nring0_addr: " address "\n}\n"

static cs_error_t reload_nodes(const char *totem, const char *nodes)
{
    char path[PATH_SIZE];
    int fd = memfd_create("conf", MFD_CLOEXEC);
    bool crypto_changed;
    cs_error_t result;

    dprintf(fd, "totem {\nversion: 2\n%s\n}\nnodelist {\n%s}\n", totem, nodes);
    snprintf(path, PATH_SIZE, "/proc/self/fd/%d", fd);
    engine.config_path = path;
    result = engine_reload(1, &crypto_changed);
    close(fd);
    return result;
}

/* Neither this node nor another member gets a new id; a node that is down does. */
static void test_nodeid(void **state)
{
    start(2, "");
    assert_int_equal(reload_nodes("", NODE(7, "127.0.0.1") NODE(2, "127.0.0.2")), CS_ERR_INVALID_PARAM);
    icmap_set_string(engine.map, "runtime.members.2.status", "joined");
    assert_int_equal(reload_nodes("", NODE(1, "127.0.0.1") NODE(7, "127.0.0.2")), CS_ERR_INVALID_PARAM);
    assert_non_null(net_conf_node(&engine.conf->net, 2));
    icmap_set_string(engine.map, "runtime.members.2.status", "left");
    assert_int_equal(reload_nodes("", NODE(1, "127.0.0.1") NODE(7, "127.0.0.2")), CS_OK);
    assert_non_null(net_conf_node(&engine.conf->net, 7));
    end();
}

/* A reload waits for a name, but not for a mistyped address, and not with new keys. */
static void test_waiting(void **state)
{
    static const char nodes[] = NODE(1, "127.0.0.1") NODE(2, "new.test");
    static const char keys[] = "crypto_cipher: aes256\ncrypto_hash: sha256\nkeyfile: /dev/zero";

    start(1, "");
    assert_int_equal(reload_nodes("", nodes), CS_ERR_TRY_AGAIN);
    assert_string_equal(engine_reload_missing_name(), "new.test");
    assert_int_equal(engine.conf->net.node_count, 1);
    assert_int_equal(reload_nodes("", NODE(1, "127.0.0.1") NODE(2, "127.0.0.256")), CS_ERR_INVALID_PARAM);
    assert_int_equal(reload_nodes(keys, nodes), CS_ERR_INVALID_PARAM);
    assert_int_equal(reload_nodes(keys, NODE(1, "127.0.0.1")), CS_OK);
    end();
}

static uint64_t digest_of(const char *totem, const char *nodes)
{
    uint64_t digest;

    assert_int_equal(reload_nodes(totem, nodes), CS_OK);
    assert_true(engine_reload_digest(&digest));
    return digest;
}

/* The digest tells files apart by what the nodes must agree on. */
static void test_digest(void **state)
{
    static const char nodes[] = NODE(1, "127.0.0.1") NODE(2, "127.0.0.2");
    uint64_t digest;

    start(2, "");
    digest = digest_of("", nodes);
    assert_int_equal(digest_of("", NODE(2, "127.0.0.2") NODE(1, "127.0.0.1")), digest);
    assert_int_equal(digest_of("keyfile: /here\n}\nlogging {\ndebug: on", nodes), digest);
    assert_int_not_equal(digest_of("token: 5000", nodes), digest);
    assert_int_not_equal(digest_of("}\nquorum {\ntwo_node: 1", nodes), digest);
    assert_int_not_equal(digest_of("", NODE(1, "127.0.0.1") NODE(3, "127.0.0.3")), digest);
    end();
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_default_port),
        cmocka_unit_test(test_udp),
        cmocka_unit_test(test_udpu),
        cmocka_unit_test(test_ping_times),
        cmocka_unit_test(test_silence_outlasts_pings),
        cmocka_unit_test(test_refused),
        cmocka_unit_test(test_keys_that_knet_refuses),
        cmocka_unit_test(test_removed),
        cmocka_unit_test(test_nodeid),
        cmocka_unit_test(test_waiting),
        cmocka_unit_test(test_digest),
    };

    return cmocka_run_group_tests_name("reload", tests, NULL, NULL);
}
