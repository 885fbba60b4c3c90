/*
 * Votequorum: the synchronisation, and messages that are late, short or damaged (services.md 4.5, 4.7).
 */
#include "tests/unit/corosync/votequorum/cluster.h"

/* ---- synchronisation ---- */

static void a_node_calls_itself_new_until_it_has_met_another(void **state)
{
    struct vq_config config = config_of(5);

    assert_null(node_start(1, &config));
    expect_sent("node 1");
    assert_null(node_start(2, &config));
    form("1");
    assert_int_equal(nodes[1].said.flags, VQ_FLAG_FIRST);
    form("12");
    assert_int_equal(nodes[1].said.flags, 0);
    assert_int_equal(nodes[1].said.expected_votes, 5);
    assert_int_equal(nodes[1].said.lowest_id, UINT32_MAX); /* it knows of no majority */
    assert_int_equal(nodes[1].said.highest_id, UINT32_MAX);
}

static void quorum_is_not_reported_before_the_sync_ends(void **state)
{
    struct vq_config config = config_of(3);

    cluster_start(2, &config);
    sync_begin("12");
    assert_int_equal(vq_sync_process(nodes[1].vq), 0);
    assert_int_equal(vq_sync_process(nodes[1].vq), 0);
    assert_int_equal(vq_sync_process(nodes[2].vq), 0);
    expect_sent("node 1, device=0, node 2, device=0");
    assert_int_equal(nodes[1].nodelist_events, 1);
    deliver();
    expect("");
    assert_false(nodes[1].quorate_for_trackers);
    sync_finish("12");
    expect_quorate("12");
}

static void a_sync_does_not_end_before_all_its_messages_are_sent(void **state)
{
    struct vq_config config = config_of(2);

    config.device = true;
    for (unsigned refused = 1; refused <= 3; refused++) {
        cluster_start(2, &config);
        assert_int_equal(vq_qdevice_register(nodes[1].vq, "Qdevice"), 0);
        deliver();
        sync_begin("12");
        nodes[1].no_room_for = refused;
        assert_int_equal(vq_sync_process(nodes[1].vq), -1);
        take_sent();
        assert_int_equal(vq_sync_process(nodes[1].vq), 0);
        expect_sent("node 1, device=1, register Qdevice");
        assert_int_equal(nodes[1].nodelist_events, 1);
    }
}

static void a_ring_that_breaks_during_its_sync_leaves_no_votes_behind(void **state)
{
    struct vq_config config = config_of(3);

    cluster_start(3, &config);
    sync_begin("123");
    assert_int_equal(vq_sync_process(nodes[3].vq), 0);
    deliver();
    form("1");
    expect("1 blocked: 1\n");
}

/* ---- news of a peer ---- */

static void a_peer_that_gives_up_its_vote_ends_the_quorum_at_once(void **state)
{
    struct vq_config config = config_of(3);

    cluster_start(2, &config);
    form("12");
    hear(&(struct vq_wire_nodeinfo){.nodeid = 2, .votes = 0});
    expect_quorate("2");
}

static void a_peer_that_returns_unchanged_counts_at_once(void **state)
{
    struct vq_config config = config_of(3);

    cluster_start(2, &config);
    form("12");
    form("1");
    sync_begin("12");
    hear(&(struct vq_wire_nodeinfo){.nodeid = 2, .votes = 1});
    assert_true(vq_quorate(nodes[1].vq));
}

static void a_peer_that_only_expects_more_raises_the_quorum_at_once(void **state)
{
    struct vq_config config = config_of(3);

    cluster_start(2, &config);
    form("12");
    hear(&(struct vq_wire_nodeinfo){.nodeid = 2, .votes = 1, .flags = VQ_FLAG_QUORATE, .expected_votes = 3});
    hear(&(struct vq_wire_nodeinfo){.nodeid = 2, .votes = 1, .flags = VQ_FLAG_QUORATE, .expected_votes = 4});
    expect_quorate("2");
}

static void a_repeated_message_causes_a_new_count_only_if_its_sender_is_new(void **state)
{
    struct vq_config config = config_of(4);

    config.wait_for_all_set = config.wait_for_all = true;
    for (int is_new = 0; is_new <= 1; is_new++) {
        const struct vq_wire_nodeinfo message = {
            .nodeid = 2, .votes = 2, .flags = is_new ? VQ_FLAG_FIRST : 0};

        cluster_start(1, &config);
        hear(&message);
        take_narration();
        hear(&message);
        expect(is_new ? "1 log: Waiting for all cluster members: 3 of 4 votes are present\n" : "");
    }
}

static void only_a_message_that_is_known_to_be_older_is_ignored(void **state)
{
    struct vq_config config = config_of(9);
    static const struct {
        uint32_t serial;
        bool counts;
    } cases[] = {{0, true}, {1, false}, {4, false}, {5, true}, {6, true}};

    for (size_t i = 0; i < COUNT(cases); i++) {
        cluster_start(1, &config);
        hear(&(struct vq_wire_nodeinfo){.nodeid = 2, .votes = 1, .serial = 5});
        hear(&(struct vq_wire_nodeinfo){
            .nodeid = 2, .votes = 1, .serial = 1}); /* does not clear the way for other old ones */
        hear(&(struct vq_wire_nodeinfo){.nodeid = 2, .votes = 2, .serial = cases[i].serial});
        assert_int_equal(info_of(1, 2).votes, cases[i].counts ? 2 : 1);
    }
}

static void the_shorter_message_of_an_upstream_node_counts_without_what_follows_it(void **state)
{
    struct vq_config config = config_of(5);
    const struct vq_wire_nodeinfo message = {.nodeid = 2, .votes = 1, .lowest_id = 2, .majority_seq = 9};

    for (size_t size = 31; size <= sizeof(message); size++) {
        cluster_start(1, &config);
        vq_receive(nodes[1].vq, VQ_FN_NODEINFO, &message, size, 2);
        assert_int_equal(info_of(1, 0).total_votes, size >= 32 ? 2 : 1);
        assert_int_equal(nodes[1].published[VQ_VALUE_LOWEST_NODE_ID],
                         size == sizeof(message) ? 2 : UNPUBLISHED);
    }
}

/* ---- damaged input ---- */

static void damaged_messages_are_ignored(void **state)
{
    struct vq_config config = config_of(2);
    uint8_t junk[600];

    cluster_start(2, &config);
    form("12");
    take_narration();
    memset(junk, 0xff, sizeof(junk));
    for (unsigned fn = 0; fn < 8; fn++) {
        for (size_t size = 0; size < 32; size++) {
            vq_receive(nodes[1].vq, fn, junk, size, 2);
        }
    }
    vq_receive(nodes[1].vq, VQ_FN_QDEVICE_REG, junk, 280, 2);
    vq_receive(nodes[1].vq, VQ_FN_QDEVICE_RECONFIGURE, junk, 528, 2);
    expect("");
    assert_int_equal(strlen(info_of(1, 0).qdevice_name), 254);
}

static void an_order_does_nothing_beyond_what_it_says(void **state)
{
    struct vq_config config = config_of(3);
    static const struct vq_wire_reconfigure cases[] = {
        {.param = VQ_PARAM_EXPECTED_VOTES, .nodeid = 2, .value = 0},
        {.param = VQ_PARAM_EXPECTED_VOTES, .nodeid = 2, .value = 3},
        {.param = VQ_PARAM_NODE_VOTES, .nodeid = 2, .value = 1},
        {.param = VQ_PARAM_NODE_VOTES, .nodeid = 7, .value = 2},
        {.param = 4, .nodeid = 2, .value = 2},
    };

    config.wait_for_all_set = config.wait_for_all = true;
    cluster_start(2, &config);
    form("12");
    for (size_t i = 0; i < COUNT(cases); i++) {
        vq_receive(nodes[1].vq, VQ_FN_RECONFIGURE, &cases[i], sizeof(cases[i]), 2);
        assert_int_equal(info_of(1, 0).total_votes, 2);
        expect_quorate("");
    }
}

/* Node 2 gets it whole. Node 1 gets it one byte short, and then as a function of a later release. */
static void receive_damaged(unsigned fn, const void *message, size_t size)
{
    vq_receive(nodes[2].vq, fn, message, size, 3);
    vq_receive(nodes[1].vq, fn, message, size - 1, 2);
    vq_receive(nodes[1].vq, VQ_FN_COUNT, message, size, 2);
}

static void a_short_or_unknown_message_changes_nothing(void **state)
{
    struct vq_config config = config_of(3);
    const struct vq_wire_reconfigure order = {.param = VQ_PARAM_EXPECTED_VOTES, .value = 1};
    const struct vq_wire_qdevice_reg registration = {.operation = 1, .name = "Qdevice"};
    const struct vq_wire_qdevice_reconfigure renaming = {.new_name = "new"};

    cluster_start(2, &config);
    receive_damaged(VQ_FN_RECONFIGURE, &order, sizeof(order));
    receive_damaged(VQ_FN_QDEVICE_REG, &registration, sizeof(registration));
    assert_string_equal(info_of(1, 0).qdevice_name, "");
    receive_damaged(VQ_FN_QDEVICE_RECONFIGURE, &renaming, sizeof(renaming));
    assert_string_equal(info_of(1, 0).qdevice_name, "");
    assert_string_equal(info_of(2, 0).qdevice_name, "Qdevice");
    expect_quorate("2");
}

static void a_name_without_an_end_is_cut(void **state)
{
    struct vq_config config = config_of(3);
    struct vq_wire_qdevice_reg registration = {.operation = 1};
    struct vq_wire_qdevice_reconfigure renaming = {.new_name = "new"};

    memset(registration.name, 'x', sizeof(registration.name));
    memset(renaming.old_name, 'x', sizeof(renaming.old_name));
    cluster_start(1, &config);
    assert_int_equal(vq_qdevice_register(nodes[1].vq, "x"), 0);
    vq_receive(nodes[1].vq, VQ_FN_QDEVICE_REG, &registration, sizeof(registration), 1);
    assert_int_equal(nodes[1].register_answer, CS_OK);
    vq_receive(nodes[1].vq, VQ_FN_QDEVICE_RECONFIGURE, &renaming, sizeof(renaming), 2);
    assert_string_equal(info_of(1, 0).qdevice_name, "new");
}

static void the_list_of_members_has_a_limit(void **state)
{
    struct vq_config config = config_of(3);
    uint32_t ids[RING_NODES_MAX + 1];
    const uint32_t *members;

    for (uint32_t i = 0; i < COUNT(ids); i++) {
        ids[i] = i + 1;
    }
    cluster_start(1, &config);
    vq_sync_init(nodes[1].vq, ids, COUNT(ids), &(struct totem_ring){.rep = 1, .seq = 1});
    assert_int_equal(vq_members(nodes[1].vq, &members), RING_NODES_MAX);
}

static void the_table_of_nodes_has_a_limit(void **state)
{
    struct vq_config config = config_of(2);

    cluster_start(1, &config);
    for (uint32_t id = 2; id < VQ_NODES_MAX + 10; id++) {
        struct vq_wire_nodeinfo message = {.nodeid = id, .votes = 1};

        vq_receive(nodes[1].vq, VQ_FN_NODEINFO, &message, sizeof(message), id);
    }
    struct vq_node_state list[VQ_NODES_MAX + 20];

    assert_int_equal(vq_nodes(nodes[1].vq, list, VQ_NODES_MAX + 20), VQ_NODES_MAX);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_node_calls_itself_new_until_it_has_met_another),
        TEST(quorum_is_not_reported_before_the_sync_ends),
        TEST(a_sync_does_not_end_before_all_its_messages_are_sent),
        TEST(a_ring_that_breaks_during_its_sync_leaves_no_votes_behind),
        TEST(a_peer_that_gives_up_its_vote_ends_the_quorum_at_once),
        TEST(a_peer_that_returns_unchanged_counts_at_once),
        TEST(a_peer_that_only_expects_more_raises_the_quorum_at_once),
        TEST(a_repeated_message_causes_a_new_count_only_if_its_sender_is_new),
        TEST(only_a_message_that_is_known_to_be_older_is_ignored),
        TEST(the_shorter_message_of_an_upstream_node_counts_without_what_follows_it),
        TEST(damaged_messages_are_ignored),
        TEST(an_order_does_nothing_beyond_what_it_says),
        TEST(a_short_or_unknown_message_changes_nothing),
        TEST(a_name_without_an_end_is_cut),
        TEST(the_list_of_members_has_a_limit),
        TEST(the_table_of_nodes_has_a_limit),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
