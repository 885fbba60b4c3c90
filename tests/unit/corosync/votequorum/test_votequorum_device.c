/*
 * Votequorum: the quorum device (services.md 4.7, 4.8).
 */
#include "tests/unit/corosync/votequorum/cluster.h"

enum {
    REGISTERED = VOTEQUORUM_INFO_QDEVICE_REGISTERED,
    ALIVE = VOTEQUORUM_INFO_QDEVICE_ALIVE,
    VOTES = VOTEQUORUM_INFO_QDEVICE_CAST_VOTE,
    MASTER_WINS = VOTEQUORUM_INFO_QDEVICE_MASTER_WINS,
};

static uint32_t device_flags(uint32_t id, uint32_t about)
{
    return info_of(id, about).flags & (REGISTERED | ALIVE | VOTES | MASTER_WINS);
}

static struct vq_config device_start(uint32_t n)
{
    struct vq_config config = config_of(n);

    config.device = true;
    cluster_start(n, &config);
    return config;
}

static void device_registers(uint32_t id)
{
    nodes[id].register_answer = 0;
    assert_int_equal(vq_qdevice_register(nodes[id].vq, "Qdevice"), 0);
    deliver();
    assert_int_equal(nodes[id].register_answer, CS_OK);
}

static void device_polls(uint32_t id, bool vote)
{
    assert_int_equal(vq_qdevice_poll(nodes[id].vq, "Qdevice", vote, &nodes[id].ring), CS_OK);
}

/* Node 1 of a pair is alone, and has quorum by the device's vote. */
static struct vq_config alone_with_device(void)
{
    struct vq_config config = device_start(2);

    form("1");
    device_registers(1);
    device_polls(1, true);
    deliver();
    expect_quorate("1");
    take_narration();
    return config;
}

/* ---- its vote ---- */

static void the_device_votes_in_a_split_pair(void **state)
{
    device_start(2);
    form("12");
    assert_int_equal(info_of(1, 0).expected_votes, 3);
    assert_int_equal(quorum_of(1), 2);
    for (uint32_t id = 1; id <= 2; id++) {
        device_registers(id);
        device_polls(id, true);
        deliver();
    }
    assert_int_equal(info_of(1, 0).total_votes, 3);
    sync_begin("1");
    sync_begin("2");
    for (uint32_t id = 1; id <= 2; id++) {
        assert_int_equal(nodes[id].timer[VQ_TIMER_QDEVICE], DEVICE_SYNC_TIMEOUT_MS);
        assert_int_equal(vq_sync_process(nodes[id].vq), -1);
        assert_int_equal(vq_sync_process(nodes[id].vq), -1);
        device_polls(id, id == 1);
        assert_int_equal(nodes[id].timer[VQ_TIMER_QDEVICE], DEVICE_TIMEOUT_MS);
    }
    take_narration();
    sync_finish("12");
    expect("1 quorate: 1\n"
           "2 blocked: 2\n");
}

static void a_node_does_not_count_the_vote_that_only_its_peer_has(void **state)
{
    device_start(4);
    form("12");
    device_registers(1);
    device_registers(2);
    device_polls(1, true);
    device_polls(2, false);
    deliver();
    expect_quorate("1");
    assert_int_equal(device_flags(2, 1), REGISTERED | ALIVE | VOTES);
    assert_int_equal(device_flags(1, 2), REGISTERED | ALIVE);
    assert_int_equal(info_of(2, 1).total_votes, 5);
    assert_int_equal(info_of(1, 2).total_votes, 2);
}

static void a_silent_device_loses_its_vote(void **state)
{
    alone_with_device();
    timer_ends(VQ_TIMER_QDEVICE);
    deliver();
    expect("1 log: lost contact with quorum device Qdevice\n"
           "1 blocked: 1\n");
    assert_int_equal(device_flags(1, 1), REGISTERED);
    vq_timer_expired(nodes[1].vq, VQ_TIMER_QDEVICE);
    expect_sent("");
    form("1"); /* does not wait for it */
}

static void a_poll_without_news_only_restarts_the_timer(void **state)
{
    alone_with_device();
    nodes[1].timer[VQ_TIMER_QDEVICE] = 1;
    device_polls(1, true);
    assert_int_equal(nodes[1].timer[VQ_TIMER_QDEVICE], DEVICE_TIMEOUT_MS);
    expect_sent("");
}

/* The message that this node has the vote waited in the queue while the vote was lost. */
static void an_old_message_does_not_bring_a_vote_back(void **state)
{
    device_start(2);
    form("1");
    device_registers(1);
    device_polls(1, true);
    timer_ends(VQ_TIMER_QDEVICE);
    take_narration();
    deliver();
    expect_quorate("");
    expect("");
}

static void a_device_that_a_reload_forbids_cannot_vote_until_the_next(void **state)
{
    struct vq_config right = alone_with_device();
    struct vq_config wrong = right;

    wrong.expected_votes = 3;
    reload(&wrong);
    assert_int_equal(vq_qdevice_poll(nodes[1].vq, "Qdevice", true, &nodes[1].ring), CS_ERR_ACCESS);
    assert_int_equal(vq_qdevice_master_wins(nodes[1].vq, "Qdevice", true), CS_ERR_ACCESS);
    reload(&right);
    device_polls(1, true);
}

static void two_node_does_not_override_a_registered_device(void **state)
{
    struct vq_config config = device_start(2);

    form("12");
    device_registers(1);
    config.two_node = true;
    reload(&config);
    form("1");
    assert_false(nodes[1].quorate);
    device_polls(1, true);
}

static void a_device_that_is_not_configured_is_a_third_voter_for_two_node(void **state)
{
    struct vq_config config = config_of(2);

    config.two_node = true;
    cluster_start(2, &config);
    form("12");
    device_registers(1);
    device_polls(1, true);
    deliver();
    assert_int_equal(quorum_of(1), 2);
}

static void only_a_quorate_peer_lowers_the_device_votes_of_a_node_without_quorum(void **state)
{
    struct vq_config config = config_of(3);

    config.device = config.device_votes_set = true;
    config.device_votes = 2;
    for (unsigned i = 0; i < 8; i++) {
        bool quorate = (i & 1) != 0, peer_quorate = (i & 2) != 0, more = (i & 4) != 0;
        const struct vq_wire_nodeinfo device = {.votes = more ? 6 : 1};
        bool follows = more || (peer_quorate && !quorate);

        cluster_start(3, &config);
        form(quorate ? "123" : "12");
        hear(&(struct vq_wire_nodeinfo){
            .nodeid = 2, .votes = 1, .expected_votes = 5, .flags = peer_quorate ? VQ_FLAG_QUORATE : 0});
        assert_int_equal(nodes[1].quorate, quorate);
        vq_receive(nodes[1].vq, VQ_FN_NODEINFO, &device, sizeof(device), 7); /* an unknown sender */
        assert_int_equal(info_of(1, 0).qdevice_votes, 2);
        vq_receive(nodes[1].vq, VQ_FN_NODEINFO, &device, sizeof(device), 2);
        assert_int_equal(info_of(1, 0).qdevice_votes, follows ? device.votes : 2);
        assert_int_equal(quorum_of(1), more ? 5 : 3);
    }
}

/* ---- master_wins ---- */

static void a_minority_follows_only_a_present_master_that_has_the_vote(void **state)
{
    for (unsigned i = 0; i < 8; i++) {
        bool follows = (i & 1) != 0, is_master = (i & 2) != 0, has_vote = (i & 4) != 0;

        device_start(4);
        form("12");
        device_registers(1);
        device_registers(2);
        assert_int_equal(vq_qdevice_master_wins(nodes[1].vq, "Qdevice", follows), CS_OK);
        expect_sent(follows ? "node 1" : "");
        assert_int_equal(nodes[1].published[VQ_VALUE_QDEVICE_MASTER_WINS], follows);
        assert_int_equal(vq_qdevice_master_wins(nodes[2].vq, "Qdevice", is_master), CS_OK);
        device_polls(2, has_vote);
        deliver();
        assert_int_equal(device_flags(2, 1), follows ? REGISTERED | MASTER_WINS : REGISTERED);
        assert_int_equal(nodes[1].quorate, follows && is_master && has_vote);
        form("1");
        assert_false(nodes[1].quorate);
    }
}

/* ---- a new ring ---- */

static void a_vote_for_another_ring_does_not_count(void **state)
{
    alone_with_device();
    sync_begin("1");
    const uint64_t seq = nodes[1].ring.seq;
    const struct totem_ring cases[] = {{.rep = 1, .seq = seq - 1},
                                       {.rep = 1, .seq = seq + 1},
                                       {.rep = 2, .seq = seq},
                                       {.rep = 0, .seq = seq}};

    for (size_t i = 0; i < COUNT(cases); i++) {
        assert_int_equal(vq_qdevice_poll(nodes[1].vq, "Qdevice", true, &cases[i]), CS_ERR_MESSAGE_ERROR);
        assert_int_equal(vq_sync_process(nodes[1].vq), -1);
    }
}

static void a_device_that_is_gone_neither_blocks_the_ring_nor_votes_in_it(void **state)
{
    enum { TIMES_OUT, UNREGISTERS };

    for (int fate = TIMES_OUT; fate <= UNREGISTERS; fate++) {
        for (int had_vote = 0; had_vote <= 1; had_vote++) {
            alone_with_device();
            device_polls(1, had_vote);
            sync_begin("1");
            assert_int_equal(vq_sync_process(nodes[1].vq), -1);
            if (fate == TIMES_OUT) {
                timer_ends(VQ_TIMER_QDEVICE);
            } else {
                assert_int_equal(vq_qdevice_unregister(nodes[1].vq, "Qdevice"), CS_OK);
            }
            assert_int_equal(nodes[1].timer[VQ_TIMER_QDEVICE], 0);
            assert_int_equal(nodes[1].resumptions, 1);
            sync_finish("1");
            expect_quorate("");
        }
    }
}

static void others_hear_of_a_vote_before_the_sync_ends(void **state)
{
    alone_with_device();
    sync_begin("1");
    assert_int_equal(vq_sync_process(nodes[1].vq), -1);
    device_polls(1, false);
    take_sent();
    nodes[1].no_room_for = 1;
    assert_int_equal(vq_sync_process(nodes[1].vq), -1);
    assert_int_equal(vq_sync_process(nodes[1].vq), 0);
    expect_sent("node 1");
    assert_int_equal(nodes[1].said.flags & VQ_FLAG_QDEVICE_CAST_VOTE, 0);
    assert_int_equal(vq_sync_process(nodes[1].vq), 0);
    expect_sent("");
}

/* Node 1 had the vote, and a message that says so waited in its queue until after the synchronisation. */
static void others_do_not_count_a_vote_from_before_the_sync(void **state)
{
    struct vq_config config = device_start(3);

    form("12");
    device_registers(1);
    device_polls(1, true);
    device_polls(1, false);
    deliver_latest_first();
    assert_int_equal(device_flags(2, 1), REGISTERED | ALIVE);

    /* Its numbers begin again after a restart. */
    assert_null(node_start(1, &config));
    form("12");
    assert_int_equal(device_flags(2, 1), 0);
}

/* ---- registration ---- */

static void a_registration_reaches_peers_and_clients(void **state)
{
    struct vq_node_state list[4];
    struct vq_config plain = config_of(2);

    device_start(2);
    assert_null(node_start(2, &plain));
    form("12");
    vq_reconfigure(nodes[2].vq, &plain); /* it forgets the device's votes */
    device_registers(1);
    assert_int_equal(device_flags(2, 1), REGISTERED);
    assert_int_equal(info_of(2, 0).qdevice_votes, 1);
    assert_int_equal(vq_qdevice_register(nodes[1].vq, "Qdevice"), CS_OK);
    assert_int_equal(vq_qdevice_register(nodes[1].vq, "other"), CS_ERR_EXIST);
    memset(list, 0xff, sizeof(list));
    assert_int_equal(vq_nodes(nodes[1].vq, list, 2), 2);
    assert_int_equal(vq_nodes(nodes[1].vq, list, 4), 3);
    assert_true(list[2].nodeid == 0 && list[2].state == 0);
}

static void a_device_can_leave_and_be_renamed(void **state)
{
    device_start(2);
    form("12");
    assert_int_equal(vq_qdevice_unregister(nodes[1].vq, "Qdevice"), CS_ERR_NOT_EXIST);
    assert_int_equal(vq_qdevice_register(nodes[1].vq, "Qdevice"), 0);
    deliver();
    assert_int_equal(vq_qdevice_register(nodes[2].vq, "other"), 0);
    deliver();
    assert_int_equal(nodes[2].register_answer, CS_ERR_EXIST);
    assert_int_equal(vq_qdevice_update(nodes[1].vq, "other", "third"), CS_ERR_INVALID_PARAM);
    assert_int_equal(vq_qdevice_update(nodes[1].vq, "Qdevice", "third"), CS_OK);
    deliver();
    assert_string_equal(info_of(2, 0).qdevice_name, "third");
    assert_int_equal(vq_qdevice_unregister(nodes[1].vq, "Qdevice"), CS_ERR_INVALID_PARAM);
    assert_int_equal(vq_qdevice_unregister(nodes[1].vq, "third"), CS_OK);
    deliver();
    assert_string_equal(info_of(2, 0).qdevice_name, "");
}

static void expect_refusals(const char *name, cs_error_t error)
{
    assert_int_equal(vq_qdevice_poll(nodes[1].vq, name, true, &nodes[1].ring), error);
    assert_int_equal(vq_qdevice_master_wins(nodes[1].vq, name, true), error);
    assert_int_equal(vq_qdevice_update(nodes[1].vq, name, "new"), error);
    assert_int_equal(vq_qdevice_update(nodes[1].vq, name, ""), error);
    assert_int_equal(vq_qdevice_unregister(nodes[1].vq, name), error);
    expect_sent("");
}

static void only_the_registered_device_is_obeyed(void **state)
{
    const struct vq_wire_qdevice_reconfigure to_nothing = {.old_name = "Qdevice"};

    device_start(2);
    form("12");
    device_registers(2);
    expect_refusals("Qdevice", CS_ERR_NOT_EXIST);
    assert_int_equal(vq_qdevice_poll(nodes[1].vq, "Qdevice", true, &(struct totem_ring){0}),
                     CS_ERR_NOT_EXIST);
    device_registers(1);
    expect_refusals("Qdev", CS_ERR_INVALID_PARAM);
    expect_refusals("Qdevice2", CS_ERR_INVALID_PARAM);
    vq_receive(nodes[1].vq, VQ_FN_QDEVICE_RECONFIGURE, &to_nothing, sizeof(to_nothing), 2);
    expect_refusals("", CS_ERR_INVALID_PARAM);
}

static void a_name_arrives_whole_or_is_refused(void **state)
{
    static const size_t lengths[] = {0, 1, 254, 255};

    for (size_t i = 0; i < COUNT(lengths); i++) {
        bool valid = lengths[i] == 1 || lengths[i] == 254;
        char name[256] = "";

        memset(name, 'x', lengths[i]);
        alone_with_device();
        assert_int_equal(vq_qdevice_update(nodes[1].vq, "Qdevice", name),
                         valid ? CS_OK : CS_ERR_INVALID_PARAM);
        assert_int_equal(vq_qdevice_register(nodes[2].vq, name), valid ? 0 : CS_ERR_INVALID_PARAM);
        deliver();
        assert_string_equal(info_of(1, 0).qdevice_name, valid ? name : "Qdevice");
        assert_string_equal(info_of(2, 0).qdevice_name, valid ? name : "");
    }
}

static void a_request_that_cannot_be_sent_now_can_be_repeated(void **state)
{
    device_start(2);
    nodes[1].no_room_for = 1;
    assert_int_equal(vq_qdevice_register(nodes[1].vq, "Qdevice"), CS_ERR_TRY_AGAIN);
    assert_int_equal(vq_qdevice_register(nodes[1].vq, "Qdevice"), 0);
    assert_int_equal(vq_qdevice_register(nodes[1].vq, "Qdevice"), CS_ERR_TRY_AGAIN);
    expect_sent("register Qdevice");
    deliver();
    nodes[1].no_room_for = 1;
    assert_int_equal(vq_qdevice_update(nodes[1].vq, "Qdevice", "new"), CS_ERR_TRY_AGAIN);
}

static void a_client_that_has_gone_registers_no_device(void **state)
{
    device_start(2);
    assert_int_equal(vq_qdevice_register(nodes[1].vq, "Qdevice"), 0);
    vq_qdevice_register_abandon(nodes[1].vq);
    deliver();
    assert_int_equal(device_flags(1, 1), 0);
    assert_int_equal(nodes[1].register_answer, 0);
}

static void of_two_names_at_once_the_first_wins_everywhere(void **state)
{
    device_start(2);
    form("12");
    assert_int_equal(vq_qdevice_register(nodes[1].vq, "Qdevice"), 0);
    assert_int_equal(vq_qdevice_register(nodes[2].vq, "other"), 0);
    deliver();
    assert_int_equal(nodes[2].register_answer, CS_ERR_EXIST);
    assert_int_equal(device_flags(2, 2), 0);
    device_registers(2);
    assert_int_equal(vq_qdevice_update(nodes[1].vq, "Qdevice", "first"), CS_OK);
    assert_int_equal(vq_qdevice_update(nodes[2].vq, "Qdevice", "second"), CS_OK);
    deliver();
    assert_string_equal(info_of(1, 0).qdevice_name, "first");
    assert_string_equal(info_of(2, 0).qdevice_name, "first");
}

static void a_device_that_unregisters_leaves_no_vote_behind(void **state)
{
    alone_with_device();
    assert_int_equal(vq_qdevice_master_wins(nodes[1].vq, "Qdevice", true), CS_OK);
    deliver();
    assert_int_equal(vq_qdevice_unregister(nodes[1].vq, "Qdevice"), CS_OK);
    deliver();
    expect_quorate("");
    assert_int_equal(device_flags(1, 1), 0);
}

static void the_name_is_kept_as_long_as_a_member_uses_it(void **state)
{
    device_start(3);
    form("123");
    for (uint32_t id = 1; id <= 3; id++) {
        device_registers(id);
    }
    form("12");
    assert_int_equal(vq_qdevice_unregister(nodes[2].vq, "Qdevice"), CS_OK);
    deliver();
    assert_string_equal(info_of(2, 0).qdevice_name, "Qdevice");
    assert_int_equal(vq_qdevice_unregister(nodes[1].vq, "Qdevice"), CS_OK);
    deliver();
    assert_string_equal(info_of(2, 0).qdevice_name, "");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(the_device_votes_in_a_split_pair),
        TEST(a_node_does_not_count_the_vote_that_only_its_peer_has),
        TEST(a_silent_device_loses_its_vote),
        TEST(a_poll_without_news_only_restarts_the_timer),
        TEST(an_old_message_does_not_bring_a_vote_back),
        TEST(a_device_that_a_reload_forbids_cannot_vote_until_the_next),
        TEST(two_node_does_not_override_a_registered_device),
        TEST(a_device_that_is_not_configured_is_a_third_voter_for_two_node),
        TEST(only_a_quorate_peer_lowers_the_device_votes_of_a_node_without_quorum),
        TEST(a_minority_follows_only_a_present_master_that_has_the_vote),
        TEST(a_vote_for_another_ring_does_not_count),
        TEST(a_device_that_is_gone_neither_blocks_the_ring_nor_votes_in_it),
        TEST(others_hear_of_a_vote_before_the_sync_ends),
        TEST(others_do_not_count_a_vote_from_before_the_sync),
        TEST(a_registration_reaches_peers_and_clients),
        TEST(a_device_can_leave_and_be_renamed),
        TEST(only_the_registered_device_is_obeyed),
        TEST(a_name_arrives_whole_or_is_refused),
        TEST(a_request_that_cannot_be_sent_now_can_be_repeated),
        TEST(a_client_that_has_gone_registers_no_device),
        TEST(of_two_names_at_once_the_first_wins_everywhere),
        TEST(a_device_that_unregisters_leaves_no_vote_behind),
        TEST(the_name_is_kept_as_long_as_a_member_uses_it),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
