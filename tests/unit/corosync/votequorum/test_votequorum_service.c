/*
 * The votequorum service around its core: the keys that it reads, its timers, and a full send queue.
 * A process loads it only once, so the tests share one node with wait_for_all and last_man_standing.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "corosync/client/proto_votequorum.h"
#include "corosync/services/services.h"
#include "corosync/services/votequorum.h"
#include "tests/unit/corosync/engine_mock.h"

#define CANCEL "quorum.cancel_wait_for_all"
#define RELOADING "config.totemconfig_reload_in_progress"

static struct ipc_conn *client;
static struct totem_ring ring = {.rep = MOCK_NODEID};

static int32_t ask(int32_t id, void *request, size_t size)
{
    ((proto_request *)request)->id = id;
    assert_true(mock_request(client, request, size));
    return mock_answers(client)->response_error;
}

static struct proto_vq_getinfo info(void)
{
    struct proto_vq_number_request request = {0};
    struct proto_vq_getinfo response;

    mock_deliver();
    assert_int_equal(ask(VQ_REQ_GETINFO, &request, sizeof(request)), CS_OK);
    memcpy(&response, mock_answers(client)->response, sizeof(response));
    return response;
}

static int32_t set_expected(uint32_t votes)
{
    struct proto_vq_number_request request = {.value = votes};

    return ask(VQ_REQ_SETEXPECTED, &request, sizeof(request));
}

static void form_ring_of(size_t count)
{
    static const uint32_t members[] = {MOCK_NODEID, 2, 3, 4};

    ring.seq++;
    votequorum_service.sync_init(members, 1, members, count, &ring);
    assert_int_equal(votequorum_service.sync_process(), 0);
    mock_deliver();
    for (size_t i = 1; i < count; i++) {
        const struct vq_wire_nodeinfo message = {.nodeid = members[i], .votes = 1};

        assert_true(mock_message(&votequorum_service, &message, VQ_NODEINFO_MIN_SIZE, members[i]));
    }
    votequorum_service.sync_activate();
}

static int load(void **state)
{
    mock_start();
    icmap_set_u32(engine_map(), "quorum.expected_votes", 4);
    icmap_set_u8(engine_map(), "quorum.wait_for_all", 1);
    icmap_set_u8(engine_map(), "quorum.last_man_standing", 1);
    assert_null(mock_load(&votequorum_service));
    client = mock_connect(&votequorum_service);
    return 0;
}

static int unload(void **state)
{
    mock_stop();
    return 0;
}

static int alone_of_four(void **state)
{
    form_ring_of(1);
    assert_int_equal(set_expected(4), CS_OK);
    mock_deliver();
    return 0;
}

static void only_a_set_key_cancels_the_waiting(void **state)
{
    uint8_t value = 1;

    form_ring_of(3);
    icmap_set_u8(engine_map(), CANCEL, 0);
    assert_false(info().flags & VOTEQUORUM_INFO_QUORATE);
    icmap_set_u8(engine_map(), CANCEL, 1);
    assert_true(info().flags & VOTEQUORUM_INFO_QUORATE);
    icmap_get_u8(engine_map(), CANCEL, &value);
    assert_int_equal(value, 0);
}

static void the_quorum_does_not_shrink_before_the_window_ends(void **state)
{
    form_ring_of(4);
    form_ring_of(3);
    mock_timers_fire_within(9999);
    assert_int_equal(info().quorum, 3);
    mock_timers_fire_within(10000);
    assert_int_equal(info().quorum, 2);
}

static void an_unfinished_or_failed_reload_changes_no_votes(void **state)
{
    for (int succeeds = 0; succeeds <= 1; succeeds++) {
        icmap_set_u8(engine_map(), RELOADING, 1);
        icmap_set_u32(engine_map(), "quorum.expected_votes", 5);
        assert_int_equal(info().expected_votes, 4);
        icmap_set_i32(engine_map(), "config.reload_status", succeeds ? CS_OK : CS_ERR_INVALID_PARAM);
        icmap_set_u8(engine_map(), RELOADING, 0);
        assert_int_equal(info().expected_votes, succeeds ? 5 : 4);
    }
    icmap_set_u32(engine_map(), "quorum.expected_votes", 4);
}

static void messages_that_find_no_room_keep_their_order(void **state)
{
    mock_room(false);
    for (int i = 0; i < 255; i++) {
        assert_int_equal(set_expected(5), CS_OK);
    }
    mock_timers_fire();
    mock_room(true);
    assert_int_equal(set_expected(6), CS_OK);
    assert_int_equal(set_expected(7), CS_ERR_NO_RESOURCES);
    assert_int_equal(votequorum_service.exec_exit(), -1);
    mock_timers_fire();
    assert_int_equal(mock_deliver(), 256);
    assert_int_equal(info().expected_votes, 6);
    assert_int_equal(votequorum_service.exec_exit(), 0);
}

static void a_sync_without_room_does_not_end(void **state)
{
    votequorum_service.sync_init(&ring.rep, 1, &ring.rep, 1, &ring);
    mock_room(false);
    assert_int_equal(votequorum_service.sync_process(), -1);
    mock_room(true);
}

static void a_device_votes_only_while_it_says_so(void **state)
{
    struct proto_vq_qdevice_name name = {.name = "Qdevice"};
    struct proto_vq_qdevice_poll poll = {.name = "Qdevice", .ring = {.nodeid = ring.rep, .seq = ring.seq}};

    ask(VQ_REQ_QDEVICE_REGISTER, &name, sizeof(name));
    mock_deliver();
    for (poll.cast_vote = 0; poll.cast_vote <= 1; poll.cast_vote++) {
        assert_int_equal(ask(VQ_REQ_QDEVICE_POLL, &poll, sizeof(poll)), CS_OK);
        assert_int_equal((info().flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE) != 0, poll.cast_vote);
    }
    mock_timers_fire();
    assert_false(info().flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE);
}

static void each_listed_node_counts_once_with_its_own_votes(void **state)
{
    struct vq_config config;

    icmap_set_u32(engine_map(), "nodelist.node.0.nodeid", 2);
    icmap_set_u32(engine_map(), "nodelist.node.1.nodeid", 3);
    icmap_set_u32(engine_map(), "nodelist.node.1.quorum_votes", 0);
    icmap_set_u32(engine_map(), "nodelist.node.10.nodeid", MOCK_NODEID);
    icmap_set_u32(engine_map(), "nodelist.node.10.quorum_votes", 3);
    icmap_set_u32(engine_map(), "nodelist.node.2.nodeid", 4);
    icmap_set_u32(engine_map(), "nodelist.local_node_pos", 10);
    vq_config_read(&config);
    assert_int_equal(config.node_count, 4);
    assert_int_equal(config.votes_sum, 5);
    assert_int_equal(info().votes, 3);
}

#define TEST(name) cmocka_unit_test_setup(name, alone_of_four)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(only_a_set_key_cancels_the_waiting),
        TEST(the_quorum_does_not_shrink_before_the_window_ends),
        TEST(an_unfinished_or_failed_reload_changes_no_votes),
        TEST(messages_that_find_no_room_keep_their_order),
        TEST(a_sync_without_room_does_not_end),
        TEST(a_device_votes_only_while_it_says_so),
        TEST(each_listed_node_counts_once_with_its_own_votes), /* last: it ends last_man_standing */
    };

    return cmocka_run_group_tests(tests, load, unload);
}
