/*
 * Paths that lose large packets: two nodes with a wire between them that loses by size or by chance.
 */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "corosync/net/paths.h"

#define FRAME 4000
#define PACKET 1400

static struct net_node nodes[2] = {{.nodeid = 1}, {.nodeid = 2}};
static struct net_conf confs[2];
static struct net nets[2];

static struct {
    size_t limit;  /* bytes; larger packets to node 2 are lost */
    unsigned loss; /* percent */
    bool upstream; /* node 2 ignores what it does not know */
    unsigned packets, pieces, delivered, lines;
    uint32_t chance;
    unsigned char last[NET_FRAME_MAX];
    size_t last_len;
    char line[256];
} wire;

void net_log(struct net *net, bool knet, int priority, const char *format, ...)
{
    va_list args;

    va_start(args, format);
    vsnprintf(wire.line, sizeof(wire.line), format, args);
    va_end(args);
    wire.lines++;
}

static void send_one(struct net *net, uint32_t nodeid, const void *frame, size_t len)
{
    wire.packets++;
    wire.pieces += ((const unsigned char *)frame)[PATH_OFF_KIND] == PATH_PIECE;
    wire.chance = wire.chance * 1103515245u + 12345u;
    if (len <= wire.limit && (wire.chance >> 16) % 100 >= wire.loss && !wire.upstream) {
        paths_receive(nets[nodeid - 1].paths, frame, len, 0);
    }
}

static struct net_route route(struct net *net, uint32_t nodeid)
{
    return (struct net_route){.link = 3, .packet = PACKET};
}

static void on_frame(void *ctx, const void *frame, size_t len, unsigned flags)
{
    memcpy(wire.last, frame, len);
    wire.last_len = len;
    wire.delivered++;
}

static int set_up(void **state)
{
    static const struct net_transport_ops ops = {.send_one = send_one, .route = route};
    qb_loop_t *loop = qb_loop_create();

    memset(&wire, 0, sizeof(wire));
    wire.limit = NET_FRAME_MAX;
    for (unsigned i = 0; i < 2; i++) {
        confs[i] = (struct net_conf){.nodeid = i + 1, .nodes = nodes, .node_count = 2};
        nets[i] = (struct net){.ops = &ops, .conf = &confs[i], .loop = loop, .callbacks.recv = on_frame};
        nets[i].paths = paths_new(&nets[i]);
    }
    return 0;
}

static int tear_down(void **state)
{
    paths_free(nets[0].paths);
    paths_free(nets[1].paths);
    qb_loop_destroy(nets[0].loop);
    return 0;
}

static const unsigned char *multicast(uint32_t seq)
{
    static unsigned char frame[NET_FRAME_MAX];

    for (size_t i = 0; i < sizeof(frame); i++) {
        frame[i] = (unsigned char)(i % 251 + seq);
    }
    frame[NET_OFF_TYPE] = NET_TYPE_MCAST;
    net_put32(frame + NET_OFF_MCAST_SEQ, seq);
    return frame;
}

/* Node 1 sends the same multicast at each tick. */
static void repeat(unsigned ticks)
{
    const unsigned char *frame = multicast(7);

    for (unsigned i = 0; i < ticks; i++) {
        paths_send(nets[0].paths, 0, frame, FRAME);
        paths_tick(nets[0].paths);
    }
}

static void rest(unsigned ticks)
{
    for (unsigned i = 0; i < ticks; i++) {
        paths_tick(nets[0].paths);
    }
}

static void test_sound_path_is_not_probed(void **state)
{
    for (uint32_t seq = 1; seq < 50; seq++) {
        paths_send(nets[0].paths, 0, multicast(seq), FRAME);
        paths_tick(nets[0].paths);
    }
    assert_int_equal(wire.packets, 0);
}

static void test_narrow_path(void **state)
{
    static const size_t sizes[] = {PATH_SMALL + 1, 2 * (size_t)PIECE_BYTES, FRAME, NET_FRAME_MAX};

    wire.limit = 900;
    repeat(40);
    assert_int_equal(wire.lines, 1);
    assert_non_null(strstr(wire.line, "Link 3 to node 2 loses packets with 1400 bytes"));
    for (unsigned i = 0; i < sizeof(sizes) / sizeof(sizes[0]); i++) {
        paths_send(nets[0].paths, 2, multicast(10 + i), sizes[i]);
        assert_int_equal(wire.last_len, sizes[i]);
        assert_memory_equal(wire.last, multicast(10 + i), sizes[i]);
    }
    rest(200);
    assert_int_equal(wire.lines, 1);

    wire.limit = PACKET;
    rest(20);
    assert_non_null(strstr(wire.line, "Link 3 to node 2 carries packets with 1400 bytes"));
    wire.packets = 0;
    paths_send(nets[0].paths, 0, multicast(20), FRAME);
    rest(200);
    assert_int_equal(wire.packets, 0);
}

/* Another node sends the frames again, and this one sees that it does. */
static void test_repeated_by_another(void **state)
{
    wire.limit = 900;
    for (unsigned i = 0; i < 40; i++) {
        paths_receive(nets[0].paths, multicast(7), FRAME, 0);
        paths_tick(nets[0].paths);
    }
    assert_int_equal(wire.lines, 1);
}

static void test_random_loss_is_not_narrow(void **state)
{
    wire.loss = 30;
    repeat(20000);
    assert_int_equal(wire.lines, 0);
    assert_int_equal(wire.pieces, 0);
}

static void test_upstream_peer_gets_no_pieces(void **state)
{
    wire.limit = 900;
    repeat(40);
    wire.upstream = true;
    repeat(300);
    wire.pieces = wire.packets = 0;
    repeat(200);
    assert_int_equal(wire.pieces, 0);
    assert_int_equal(wire.packets, 20); /* a pair of probes each second */
}

static void give_piece(uint32_t from, uint32_t size, uint32_t index, size_t bytes)
{
    const struct path_header header = {
        .kind = PATH_PIECE, .from = from, .to = 2, .size = size, .index = index};
    static unsigned char piece[2 * PATH_SMALL];

    path_header_write(piece, &header);
    paths_receive(nets[1].paths, piece, PATH_HEADER + bytes, 0);
}

static void test_bad_pieces(void **state)
{
    give_piece(9, 10, 0, 10);
    give_piece(2, 10, 0, 10);
    give_piece(1, 0, 0, 0);
    give_piece(1, 10, 0, 11);
    give_piece(1, 10, 1, 10);
    give_piece(1, UINT32_MAX, 0, PIECE_BYTES);
    give_piece(1, NET_FRAME_MAX, PIECES_MAX, PIECE_BYTES);
    give_piece(1, NET_FRAME_MAX, PIECES_MAX - 1, PIECE_BYTES);
    /* in any order, and a copy does not count twice */
    give_piece(1, PIECE_BYTES + 1, 1, 1);
    give_piece(1, PIECE_BYTES + 1, 1, 1);
    assert_int_equal(wire.delivered, 0);
    give_piece(1, PIECE_BYTES + 1, 0, PIECE_BYTES);
    assert_int_equal(wire.delivered, 1);
}

static void test_removed_node(void **state)
{
    wire.limit = 900;
    repeat(40);
    confs[0].node_count = 1;
    paths_reconfigure(nets[0].paths);
    wire.packets = 0;
    repeat(40);
    assert_int_equal(wire.packets, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_sound_path_is_not_probed, set_up, tear_down),
        cmocka_unit_test_setup_teardown(test_narrow_path, set_up, tear_down),
        cmocka_unit_test_setup_teardown(test_repeated_by_another, set_up, tear_down),
        cmocka_unit_test_setup_teardown(test_random_loss_is_not_narrow, set_up, tear_down),
        cmocka_unit_test_setup_teardown(test_upstream_peer_gets_no_pieces, set_up, tear_down),
        cmocka_unit_test_setup_teardown(test_bad_pieces, set_up, tear_down),
        cmocka_unit_test_setup_teardown(test_removed_node, set_up, tear_down),
    };

    cmocka_set_message_output(CM_OUTPUT_TAP);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
