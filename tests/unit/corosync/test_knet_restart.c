/*
 * A node that restarts twice before its peer has seen the link go down: its frames must not be taken for
 * duplicates of those of its short life before. Each life is a process with the knet transport on loopback.
 * The peer is paused between two lives: a ping to the closed port would get an ICMP error, which no host
 * without power sends, and libknet would take the link down.
 */
#include "config.h"

#include <arpa/inet.h>
#include <qb/qbutil.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "corosync/net/net.h"

#define FRAMES 300u /* of each life */
#define FRAME_INTERVAL_MS 5u
#define LIVES 2u
#define TIME_LIMIT_S 120u
#define SKIP 77

struct test_frame {
    unsigned char header[13]; /* to all nodes */
    unsigned char life;
};

static struct {
    qb_loop_t *loop;
    struct net *net;
    struct net_conf conf;
    struct net_node nodes[2];
    unsigned life, sent, received[LIVES];
    bool sending;
    pid_t peer;
} node;

static void later(qb_loop_timer_dispatch_fn fn)
{
    qb_loop_timer_handle timer;

    qb_loop_timer_add(node.loop, QB_LOOP_MED, FRAME_INTERVAL_MS * QB_TIME_NS_IN_MSEC, NULL, fn, &timer);
}

/* At its end the life waits to be killed, as by a power cut. */
static void send_next(void *data)
{
    struct test_frame frame = {.life = (unsigned char)node.life};

    if (node.sent++ == FRAMES) {
        raise(SIGSTOP);
    }
    net_send_all(node.net, &frame, sizeof(frame));
    later(send_next);
}

static void on_peer_up(void *ctx)
{
    if (node.conf.nodeid == 2 && !node.sending) {
        node.sending = true;
        send_next(NULL);
    }
}

static void on_frame(void *ctx, const void *bytes, size_t len, unsigned flags)
{
    const struct test_frame *frame = bytes;

    if (len == sizeof(*frame) && frame->life < LIVES) {
        node.received[frame->life]++;
    }
}

static void on_ready(void *ctx)
{
    if (node.conf.nodeid == 2) {
        kill(node.peer, SIGCONT);
    }
}

static void on_log(void *ctx, bool knet, int priority, const char *text)
{
}

/* Pings are as rare as with a long token time. The addresses are this run's own. */
static void configure(uint32_t run)
{
    node.conf = (struct net_conf){
        .transport = NET_KNET,
        .link_mode = "passive",
        .netmtu = NET_FRAME_MAX,
        .knet_pmtud_interval = 600,
        .knet_mtu = 1200,
        .compression_model = "none",
        .knet_handle_fallback = true,
        .crypto = {.model = "none", .cipher = "none", .hash = "none"},
        .nodes = node.nodes,
        .node_count = 2,
    };
    node.conf.links[0] = (struct net_link){
        .configured = true,
        .port = 15405,
        .priority = 1,
        .ping_interval = 60000,
        .ping_timeout = 120000,
        .ping_precision = 2048,
        .pong_count = 1,
    };
    for (uint32_t i = 0; i < 2; i++) {
        node.nodes[i].nodeid = i + 1;
        node.nodes[i].addr[0].in.sin_family = AF_INET;
        node.nodes[i].addr[0].in.sin_addr.s_addr = htonl(0x7f000000u | (run & 0x3fffffu) << 2 | (i + 1));
    }
}

static void start(uint32_t nodeid)
{
    static const struct net_callbacks callbacks = {
        .recv = on_frame,
        .ready = on_ready,
        .peer_up = on_peer_up,
        .log = on_log,
    };
    char err[256] = "";

    alarm(TIME_LIMIT_S);
    node.conf.nodeid = nodeid;
    node.conf.links[0].local = node.nodes[nodeid - 1].addr[0];
    node.loop = qb_loop_create();
    node.net = net_new(&node.conf, node.loop, &callbacks, NULL, err, sizeof(err));
    if (node.net == NULL) {
        dprintf(STDERR_FILENO, "cannot start the transport: %s\n", err);
        _exit(geteuid() == 0 ? 1 : SKIP);
    }
}

static int32_t report(int32_t number, void *data)
{
    bool ok = node.received[1] > FRAMES / 2; /* the last few may still be on their way */

    printf("1..1\n%sok 1 - frames arrive after a second restart (%u, then %u of %u)\n", ok ? "" : "not ",
           node.received[0], node.received[1], FRAMES);
    fflush(stdout);
    _exit(!ok);
}

static pid_t spawn(uint32_t nodeid)
{
    pid_t pid = fork();

    if (pid == 0) {
        start(nodeid);
        qb_loop_signal_add(node.loop, QB_LOOP_LOW, SIGTERM, NULL, report, NULL);
        qb_loop_run(node.loop);
        _exit(1);
    }
    return pid;
}

/* False: it has ended instead, with *status. */
static bool has_paused(pid_t pid, int *status)
{
    return waitpid(pid, status, WUNTRACED) == pid && WIFSTOPPED(*status);
}

static int result(int status)
{
    return WIFEXITED(status) ? WEXITSTATUS(status) : 1;
}

int main(void)
{
    int status = 0;

    configure((uint32_t)getpid());
    node.peer = spawn(1);
    for (node.life = 0; node.peer > 0 && node.life < LIVES; node.life++) {
        pid_t life = spawn(2);

        if (life < 0 || !has_paused(life, &status)) {
            kill(node.peer, SIGKILL);
            wait(NULL);
            return life < 0 ? 1 : result(status);
        }
        kill(node.peer, SIGSTOP);
        bool has_peer = has_paused(node.peer, &status);

        kill(life, SIGKILL);
        waitpid(life, NULL, 0);
        if (!has_peer) {
            return result(status);
        }
    }
    if (node.peer < 0) {
        return 1;
    }
    kill(node.peer, SIGTERM);
    kill(node.peer, SIGCONT);
    waitpid(node.peer, &status, 0);
    return result(status);
}
