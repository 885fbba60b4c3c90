/*
 * Finding paths that lose large packets (totem.md 14.8).
 *
 * The problem: such a path passes pings and tokens, so the link counts as connected and the ring stays, but
 * no large frame arrives however often it is sent. libknet takes up to a minute to find the new MTU, and udp
 * and udpu never do.
 *
 * The rule: while large frames have to be sent again, each peer gets pairs of probes, a large and a small
 * one. A path is narrow when MISSES small ones were answered and no large one. Large frames then also go to
 * that peer in pieces, until a large probe is answered.
 *
 * Why that is enough: random loss takes small probes too, so it almost never looks like this. A peer that
 * answers knows pieces, and the others never get any. A wrong verdict costs only bandwidth.
 */
#include "config.h"

#include <qb/qbutil.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "corosync/net/paths.h"

#define TICK_NS (50 * QB_TIME_NS_IN_MSEC)
#define ROUND_TICKS 20u /* between probes to all; a peer that missed a large one is probed at the next tick */
#define MISSES 16u
#define ROUNDS_UNANSWERED 10u /* after which a peer is gone, and may come back as another program */

struct path {
    uint32_t nodeid;
    bool narrow;
    bool due;              /* to be probed at the next tick */
    unsigned misses;       /* small probes answered since the last large one */
    unsigned unanswered;   /* pairs of probes in a row */
    uint32_t number, size; /* of the last large probe */
    uint32_t passed;       /* number of the last large probe that was answered */
    struct pieces *pieces; /* of the frame that is coming from that node, or NULL */
};

struct paths {
    struct net *net;
    qb_loop_timer_handle timer;
    uint32_t ticks;        /* since the timer was started */
    unsigned ticks_left;   /* until the last repeated frame is forgotten */
    uint32_t largest;      /* bytes of the frames repeated since the timer was started */
    uint32_t last_seq;     /* of the last large multicast */
    uint32_t probe_number; /* the last one used */
    uint32_t frame_number;
    size_t count;
    struct path path[RING_NODES_MAX];
    unsigned char probe[NET_FRAME_MAX]; /* random, so that compression does not make it smaller */
};

/* NULL for this node and for one that is not configured. */
static struct path *path_to(struct paths *paths, uint32_t nodeid)
{
    const struct net_conf *conf = paths->net->conf;

    for (size_t i = 0; i < paths->count; i++) {
        if (paths->path[i].nodeid == nodeid) {
            return &paths->path[i];
        }
    }
    if (nodeid == conf->nodeid || net_conf_node(conf, nodeid) == NULL || paths->count == RING_NODES_MAX) {
        return NULL;
    }
    paths->path[paths->count] = (struct path){.nodeid = nodeid};
    return &paths->path[paths->count++];
}

/* ---- probing ---- */

static struct net_route route_to(struct net *net, uint32_t nodeid)
{
    const struct net_route one_link = {.packet = NET_FRAME_MAX};

    return net->ops->route == NULL ? one_link : net->ops->route(net, nodeid);
}

static void send_probe(struct paths *paths, const struct path *path, uint32_t size)
{
    struct net *net = paths->net;
    const struct path_header header = {.kind = PATH_PROBE,
                                       .from = net->conf->nodeid,
                                       .to = path->nodeid,
                                       .number = path->number,
                                       .size = size};

    path_header_write(paths->probe, &header);
    net->ops->send_one(net, path->nodeid, paths->probe, size);
}

/* The large probe is as large as the packets in which the repeated frames travel. */
static void probe(struct paths *paths, struct path *path)
{
    uint32_t packet = route_to(paths->net, path->nodeid).packet;

    if (path->unanswered++ >= ROUNDS_UNANSWERED) {
        path->narrow = false;
        path->misses = 0;
    }
    path->due = false;
    path->number = ++paths->probe_number;
    path->size = paths->largest < packet ? paths->largest : packet;
    path->size = path->size > PATH_SMALL ? path->size : PATH_SMALL + 1;
    send_probe(paths, path, path->size);
    send_probe(paths, path, PATH_SMALL);
}

static void on_timer(void *data)
{
    struct paths *paths = data;

    paths->timer = 0;
    paths_tick(paths);
}

static void tick_later(struct paths *paths)
{
    if (paths->timer == 0) {
        qb_loop_timer_add(paths->net->loop, QB_LOOP_MED, TICK_NS, paths, on_timer, &paths->timer);
    }
}

void paths_tick(struct paths *paths)
{
    const struct net_conf *conf = paths->net->conf;
    bool round = paths->ticks++ % ROUND_TICKS == 0;
    bool suspect = paths->ticks_left > 0;
    bool go_on = suspect;

    paths->ticks_left -= suspect;
    for (size_t i = 0; i < conf->node_count; i++) {
        struct path *path = path_to(paths, conf->nodes[i].nodeid);

        if (path == NULL) {
            continue;
        }
        go_on = go_on || path->narrow || path->due;
        if (path->due || (round && (suspect || path->narrow))) {
            probe(paths, path);
        }
    }
    if (go_on) {
        tick_later(paths);
    } else {
        paths->ticks = paths->largest = 0;
    }
}

static void large_answered(struct paths *paths, struct path *path, const struct path_header *answer)
{
    if (answer->size < path->size) {
        return;
    }
    if (path->narrow) {
        net_log(paths->net, false, LOG_NOTICE,
                "Link %u to node %u carries packets with %u bytes of data again",
                route_to(paths->net, path->nodeid).link, path->nodeid, answer->size);
    }
    path->passed = answer->number;
    path->narrow = path->due = false;
    path->misses = 0;
}

static void small_answered(struct paths *paths, struct path *path, const struct path_header *answer)
{
    if (path->narrow || answer->number == path->passed || paths->largest == 0) {
        return;
    }
    path->narrow = ++path->misses >= MISSES;
    path->due = !path->narrow;
    if (path->narrow) {
        net_log(paths->net, false, LOG_WARNING,
                "Link %u to node %u loses packets with %u bytes of data and passes small ones: check the MTU "
                "of the path. Large frames are sent in pieces meanwhile.",
                route_to(paths->net, path->nodeid).link, path->nodeid, path->size);
    }
}

/* ---- frames ---- */

/* New multicasts have rising numbers. Large joins and tokens have none, and are rare. */
static bool may_be_repeated(struct paths *paths, const unsigned char *frame)
{
    uint32_t before = paths->last_seq;

    if (frame[NET_OFF_TYPE] != NET_TYPE_MCAST) {
        return true;
    }
    paths->last_seq = net_get32(frame + NET_OFF_MCAST_SEQ);
    return paths->last_seq <= before;
}

/* Only one node may be sending a frame again, but the paths from the others may be narrow too. */
static void watch(struct paths *paths, const unsigned char *frame, size_t len)
{
    if (len > PATH_SMALL && may_be_repeated(paths, frame)) {
        paths->largest = len > paths->largest ? (uint32_t)len : paths->largest;
        paths->ticks_left = ROUND_TICKS;
        tick_later(paths);
    }
}

void paths_send(struct paths *paths, uint32_t nodeid, const unsigned char *frame, size_t len)
{
    if (len <= PATH_SMALL) {
        return;
    }
    watch(paths, frame, len);
    paths->frame_number++;
    for (size_t i = 0; i < paths->count; i++) {
        if (paths->path[i].narrow && (nodeid == 0 || nodeid == paths->path[i].nodeid)) {
            pieces_send(paths->net, paths->path[i].nodeid, paths->frame_number, frame, len);
        }
    }
}

static void answer_probe(struct net *net, const struct path_header *probe, size_t len)
{
    const struct path_header header = {.kind = PATH_ANSWER,
                                       .from = net->conf->nodeid,
                                       .to = probe->from,
                                       .number = probe->number,
                                       .size = (uint32_t)len};
    unsigned char frame[PATH_HEADER];

    path_header_write(frame, &header);
    net->ops->send_one(net, probe->from, frame, sizeof(frame));
}

/* The frame may carry the reload that removes its path, so it is taken from there first. */
static void deliver_pieces(struct net *net, struct path *path, unsigned flags)
{
    struct pieces *pieces = path->pieces;

    path->pieces = NULL;
    net->callbacks.recv(net->ctx, pieces->frame, pieces->size, flags);
    free(pieces);
}

void paths_receive(struct paths *paths, const unsigned char *frame, size_t len, unsigned flags)
{
    struct net *net = paths->net;
    struct path_header header;
    struct path *path;

    if (!path_header_read(&header, frame, len)) {
        watch(paths, frame, len);
        net->callbacks.recv(net->ctx, frame, len, flags);
        return;
    }
    path = path_to(paths, header.from);
    if (path == NULL) {
        return;
    }
    if (header.kind == PATH_PROBE) {
        answer_probe(net, &header, len);
    } else if (header.kind == PATH_ANSWER) {
        path->unanswered = 0;
        (header.size > PATH_SMALL ? large_answered : small_answered)(paths, path, &header);
    } else if (header.kind == PATH_PIECE) {
        path->pieces = path->pieces != NULL ? path->pieces : calloc(1, sizeof(*path->pieces));
        if (path->pieces != NULL && pieces_add(path->pieces, &header, frame, len)) {
            deliver_pieces(net, path, flags);
        }
    }
}

/* ---- life ---- */

struct paths *paths_new(struct net *net)
{
    struct paths *paths = calloc(1, sizeof(*paths));

    if (paths == NULL) {
        return NULL;
    }
    paths->net = net;
    /* a peer must not take the pieces of this run for those of the last */
    paths->frame_number = (uint32_t)qb_util_nano_current_get();
    for (size_t i = 0; i < sizeof(paths->probe); i++) {
        paths->probe[i] = (unsigned char)random();
    }
    return paths;
}

void paths_reconfigure(struct paths *paths)
{
    for (size_t i = paths->count; i-- > 0;) {
        if (net_conf_node(paths->net->conf, paths->path[i].nodeid) == NULL) {
            free(paths->path[i].pieces);
            paths->path[i] = paths->path[--paths->count];
        }
    }
}

void paths_free(struct paths *paths)
{
    if (paths == NULL) {
        return;
    }
    if (paths->timer != 0) {
        qb_loop_timer_del(paths->net->loop, paths->timer);
    }
    for (size_t i = 0; i < paths->count; i++) {
        free(paths->path[i].pieces);
    }
    free(paths);
}
