/* Which configuration wins, and when a change is acknowledged (doc/design/cib-stamps.md): three CIB managers
 * that meet, part and restart. Sets of nodes are written as their digits. */
#include "config.h"

#include "tests/unit/cib/cib_managers.h"

#define SUCCESS "replies to c: cib_create 0"
#define FAILURE "replies to c: cib_create -202"
#define WARNING "warns: The change is in effect, but not known to be durable: "

#define NODE(n) "<node id='" #n "' uname='n" #n "'/>"

static struct {
    xmlNode *cib;
    char *stamp;
    bool knows[NODES]; /* who it has been told is in the group */
} hosts[NODES];
static unsigned total, quorum;        /* votes */
static uint32_t nodelist, node_hosts; /* the hashes of corosync.conf */

static bool in(const char *set, int node)
{
    return strchr(set, '1' + node) != NULL;
}

static bool told(const char *text)
{
    return strstr(story->str, text) != NULL;
}

static void forget(void)
{
    g_string_truncate(story, 0);
}

static const xmlNode *find(int node, const char *section, const char *id)
{
    return xml_find(xml_find_below(cib_core_cib(nodes[node].core), section, 3), NULL, "id", id);
}

/* Those disks finish a write. */
static void write_on(const char *set)
{
    for (int i = 0; i < NODES; i++) {
        if (in(set, i)) {
            xml_free(hosts[i].cib);
            g_free(hosts[i].stamp);
            hosts[i].cib = xml_copy(cib_core_cib(nodes[i].core));
            hosts[i].stamp = cib_core_stamp(nodes[i].core);
            cib_core_write_begins(nodes[i].core);
            cib_core_write_ends(nodes[i].core, true);
        }
    }
    deliver();
}

/* Enough for every round. */
static void work(const char *disks)
{
    deliver();
    for (int i = 0; i < 3; i++) {
        write_on(disks);
    }
}

static void restart(int node)
{
    xmlNode *cib = hosts[node].cib != NULL ? xml_copy(hosts[node].cib) : cib_empty(0);

    xml_free(xml_first(cib, "status"));
    xml_add(cib, "status");
    xml_set(cib, "num_updates", "0");
    cib_core_free(nodes[node].core);
    nodes[node].core = cib_core_new(nodes[node].name, &ops, &nodes[node], &nodes[node].env, cib, 0);
    cib_core_set_stamp(nodes[node].core, hosts[node].stamp);
    memset(hosts[node].knows, 0, sizeof(hosts[node].knows));
}

/* The managers learn that they are the group now; corosync runs on so many nodes of their ring. */
static void announce(const char *set, unsigned in_ring)
{
    for (int i = 0; i < NODES; i++) {
        cut[i] = !in(set, i);
        if (cut[i]) {
            continue;
        }
        nodes[i].votes =
            (struct cib_votes){1,        total,      in_ring,           in_ring - MIN(quorum, in_ring),
                               nodelist, node_hosts, in_ring >= quorum, false};
        cib_core_peer_changed(nodes[i].core, "passing", true); /* the same nodes may form a new group */
        cib_core_peer_changed(nodes[i].core, "passing", false);
        for (int j = 0; j < NODES; j++) {
            if (hosts[i].knows[j] != in(set, j)) {
                hosts[i].knows[j] = in(set, j);
                cib_core_peer_changed(nodes[i].core, nodes[j].name, in(set, j));
            }
        }
    }
}

static void form(const char *set)
{
    announce(set, strlen(set));
    deliver();
}

static void create(int node, const char *section, const char *id)
{
    g_autofree char *element = g_strdup_printf("<primitive id='%s'/>", id);

    forget();
    request(node, CIB_OP_CREATE, section, element, NULL);
}

static void change(const char *set, const char *id)
{
    create(set[0] - '1', "resources", id);
    work(set);
    assert_true(told(SUCCESS));
}

static void time_out(int node, enum cib_timer timer)
{
    cib_core_timer(nodes[node].core, timer);
    deliver();
}

/* So many milliseconds pass for the commands that wait there. */
static void pass(int node, unsigned ms)
{
    for (unsigned i = 0; i < ms / 250; i++) {
        time_out(node, CIB_TIMER_COMMIT);
    }
}

static void write_fails_on(int node)
{
    cib_core_write_begins(nodes[node].core);
    cib_core_write_ends(nodes[node].core, false);
    deliver();
}

static bool acknowledged(void)
{
    return told(SUCCESS) && !told("warns");
}

static void cluster_of(const char *set, unsigned needed)
{
    total = strlen(set);
    quorum = needed;
    form(set);
    work(set);
    request(0, CIB_OP_MODIFY, "nodes",
            total == 2 ? "<nodes>" NODE(1) NODE(2) "</nodes>" : "<nodes>" NODE(1) NODE(2) NODE(3) "</nodes>",
            NULL);
    change(set, "common");
    forget();
}

static int begin(void **state)
{
    waits_for_disks = true;
    nodelist = node_hosts = 7;
    return setup(state);
}

static int end(void **state)
{
    for (int i = 0; i < NODES; i++) {
        xml_free(hosts[i].cib);
        g_free(hosts[i].stamp);
    }
    memset(hosts, 0, sizeof(hosts));
    return teardown(state);
}

/* ---- what a command reports ---- */

static void most_disks_have_it_first(void **state)
{
    cluster_of("123", 2);
    create(0, "resources", "a");
    work("1");
    assert_false(told("replies"));
    write_on("3");
    assert_true(acknowledged());
    create(0, "resources", "b");
    work("23");
    assert_false(told("replies"));
    write_on("1");
    assert_true(acknowledged());
}

static const char *root_setting(int node, const char *name)
{
    const char *value = xml_get(cib_core_cib(nodes[node].core), name);

    return value != NULL ? value : "unset";
}

/* The epoch stays, so only the stamp shows that n3 has missed the change. */
static void a_setting_of_the_root_is_kept_like_any_change(void **state)
{
    static const char *const settings[][2] = {
        {"remote-tls-port", "5560"},
        {"remote-clear-port", "5561"},
        {"validate-with", "none"},
    };

    cluster_of("123", 2);
    for (size_t i = 0; i < G_N_ELEMENTS(settings); i++) {
        g_autofree char *root = g_strdup_printf("<cib %s='%s'/>", settings[i][0], settings[i][1]);

        form("12");
        work("12");
        forget();
        request(0, CIB_OP_MODIFY, NULL, root, NULL);
        work("1");
        assert_false(told("replies"));
        write_on("2");
        assert_true(told("replies to c: cib_modify 0") && !told("warns"));
        for (int node = 0; node < NODES; node++) {
            restart(node);
        }
        form("23");
        work("23");
        assert_string_equal(root_setting(2, settings[i][0]), settings[i][1]);
    }
}

static void what_the_cluster_records_in_the_root_waits_for_no_disk(void **state)
{
    cluster_of("123", 2);
    request(0, CIB_OP_MODIFY, NULL, "<cib have-quorum='1' dc-uuid='2'/>", NULL);
    deliver();
    assert_true(told("replies to c: cib_modify 0"));
}

/* The request is one trip around the ring, and the reports of the disks are the other. */
static void a_change_in_a_settled_term_takes_one_write_and_two_messages(void **state)
{
    cluster_of("123", 2);
    form("12");
    write_on("12");
    create(0, "resources", "a");
    deliver_next();
    assert_true(g_queue_is_empty(&group));
    write_on("12");
    assert_true(acknowledged());
}

static struct stamp stamp_on(int node)
{
    struct stamp stamp;

    assert_true(stamp_parse(hosts[node].stamp, &stamp));
    return stamp;
}

static void a_term_is_promised_before_it_is_used(void **state)
{
    cluster_of("123", 2);
    form("12");
    create(0, "resources", "a");
    deliver();
    write_on("12");
    assert_true(stamp_on(1).promise.id == stamp_on(1).terms.term[0].id);
    assert_int_equal(stamp_on(1).terms.term[0].committed, 0);
    assert_false(told("replies"));
    write_on("12");
    assert_int_equal(stamp_on(1).terms.term[0].committed, 2);
    assert_true(acknowledged());
}

static void what_is_not_written_does_not_wait(void **state)
{
    cluster_of("123", 2);
    form("12");
    create(0, "status", "s");
    deliver();
    assert_true(acknowledged());
    assert_false(told("writes"));
    create(0, "resources", "common");
    deliver();
    assert_true(told("replies to c: cib_create -17"));
    request(0, CIB_OP_MODIFY, "resources", "<primitive id='common'/>", NULL);
    deliver();
    assert_true(told("replies to c: cib_modify 0"));
    assert_false(told("writes") || told("warns"));
}

static void stalled_disks_hold_up_one_command_for_two_seconds(void **state)
{
    cluster_of("123", 2);
    create(0, "resources", "a");
    work("1");
    pass(0, 1750);
    assert_false(told("replies"));
    pass(0, 250);
    assert_true(told(SUCCESS) && told(WARNING "it is not on the disks of n2, n3\n"));
    create(0, "resources", "b");
    work("1");
    assert_true(told(SUCCESS) && told(WARNING));

    write_on("2");
    create(0, "resources", "c");
    work("1");
    assert_false(told("replies"));
    write_on("2");
    assert_true(acknowledged());
}

static void a_full_disk_of_two_holds_up_nothing(void **state)
{
    cluster_of("12", 1);
    create(0, "resources", "a");
    work("1");
    write_fails_on(1);
    assert_true(told(SUCCESS) && told(WARNING "it is not on the disks of n2\n"));
    create(1, "resources", "b");
    deliver();
    assert_true(told(SUCCESS) && told(WARNING));
}

static void a_slow_disk_of_its_own_is_no_reason_to_warn(void **state)
{
    cluster_of("123", 2);
    create(0, "resources", "a");
    work("23");
    pass(0, 2000);
    assert_true(acknowledged());
    create(0, "resources", "b");
    work("23");
    assert_true(acknowledged());
}

/* A command that changes nothing would else be taken for the success of the first. */
static void a_repetition_warns_until_the_change_is_durable(void **state)
{
    cluster_of("123", 2);
    create(0, "resources", "a");
    work("1");
    pass(0, 2000);
    forget();
    request(0, CIB_OP_MODIFY, "resources", "<primitive id='a'/>", NULL);
    deliver();
    assert_true(told("n1 replies to c: cib_modify 0") && told(WARNING));
    forget();
    request(1, CIB_OP_MODIFY, "resources", "<primitive id='a'/>", NULL);
    deliver();
    assert_false(told("replies"));
    write_on("2");
    assert_true(told("n2 replies to c: cib_modify 0") && !told("warns"));
}

static void whoever_asks_for_it_gets_a_failure_after_ten_seconds(void **state)
{
    cluster_of("123", 2);
    request(0, CIB_OP_CREATE, "resources", "<primitive id='a'/>", "cib_durable='required'");
    work("1");
    pass(0, 9750);
    assert_false(told("replies"));
    pass(0, 250);
    assert_true(told(FAILURE));
    assert_non_null(find(1, "resources", "a"));
    forget();
    request(0, CIB_OP_CREATE, "resources", "<primitive id='b'/>", "cib_durable='required'");
    work("1");
    pass(0, 5000);
    write_on("3");
    assert_true(acknowledged());
}

static const char *notice_on(int node)
{
    return attr(xml_find_below(cib_core_cib(nodes[node].core), "cib_unreplicated", 3), "nodes");
}

static void the_status_names_the_nodes_until_a_majority_has_the_change(void **state)
{
    cluster_of("123", 2);
    request(0, CIB_OP_CREATE, "status", "<node_state id='1' uname='n1'/>", NULL);
    create(0, "resources", "a");
    work("1");
    assert_string_equal(notice_on(1), "-");
    pass(0, 2000);
    assert_string_equal(notice_on(1), "n2, n3");
    form("23"); /* the node that wrote the notice is gone */
    write_on("2");
    assert_string_equal(notice_on(1), "n2, n3");
    write_on("3");
    assert_string_equal(notice_on(1), "-");
}

static void a_change_outlasts_the_loss_of_a_peer(void **state)
{
    cluster_of("123", 2);
    create(0, "resources", "a");
    work("1");
    form("12");
    work("12");
    assert_true(acknowledged());
}

static void a_node_that_was_cut_off_warns(void **state)
{
    cluster_of("123", 2);
    create(0, "resources", "a");
    work("1");
    form("1");
    assert_true(told(SUCCESS) && told(WARNING));
    create(0, "resources", "b");
    work("1");
    assert_true(told(SUCCESS) && told(WARNING));
}

static void one_of_two_waits_only_for_its_own_disk(void **state)
{
    cluster_of("12", 1);
    form("1");
    create(0, "resources", "a");
    deliver();
    assert_false(told("replies"));
    write_on("1");
    assert_true(told(SUCCESS) && told(WARNING "it is not on the disks of n2\n"));
}

/* Its manager cannot tell whether it is still in effect. */
static void a_change_that_another_copy_replaces_warns(void **state)
{
    cluster_of("12", 1);
    cut[1] = true;
    create(0, "resources", "a");
    work("1");
    form("2");
    change("2", "b");
    forget();
    form("12");
    assert_true(told(SUCCESS) && told("copy has replaced this one and may lack it"));
    assert_non_null(find(0, "resources", "b"));
}

static void nodes_without_a_cib_manager_are_not_waited_for(void **state)
{
    cluster_of("123", 2);
    announce("1", 3);
    create(0, "resources", "a");
    work("1");
    assert_true(told(SUCCESS) && told(WARNING "it is not on the disks of n2, n3\n"));
}

static void a_silent_member_is_no_disk(void **state)
{
    cluster_of("123", 2);
    form("12");
    cib_core_peer_changed(nodes[0].core, "n3", true);
    cib_core_peer_changed(nodes[1].core, "n3", true);
    create(0, "resources", "a");
    work("12");
    assert_false(told("replies"));
    time_out(1, CIB_TIMER_EXCHANGE);
    work("12");
    assert_true(acknowledged());

    form("1");
    nodes[0].votes.quorate = true;
    cib_core_peer_changed(nodes[0].core, "frozen", true);
    create(0, "resources", "b");
    work("1");
    pass(0, 2000);
    assert_true(told(SUCCESS) && told(WARNING));
}

/* ---- peers without stamps ---- */

static void hears(const char *attributes, const xmlNode *copy)
{
    g_autofree char *text = g_strdup_printf("<cib_command %s/>", attributes);
    XML_AUTO xmlNode *message = xml_parse_strict(text, strlen(text), NULL);

    if (copy != NULL) {
        xml_add_copy(xml_add(message, "cib_calldata"), copy);
    }
    cib_core_peer_message(nodes[0].core, "old", message);
}

static void beside(const char *first_message)
{
    cluster_of("12", 1);
    restart(0);
    announce("1", 2);
    cib_core_peer_changed(nodes[0].core, "old", true);
    deliver();
    time_out(0, CIB_TIMER_EXCHANGE);
    assert_true(told("n1 sends ping to old"));
    hears(first_message, NULL);
    deliver();
    assert_true(told("n1 sends cib_sync_one to old"));
    assert_true(cib_core_awaits_copy(nodes[0].core));
}

#define UPSTREAM "cib_op='ping' cib_isreplyto='n1'"
#define COPY "cib_op='cib_replace' cib_update='true' cib_isreplyto='n1'"

static void upstream_is_not_waited_for(void **state)
{
    beside(UPSTREAM);
    change("1", "a");
    assert_true(acknowledged());
}

static void a_copy_without_a_stamp_counts_by_its_version(void **state)
{
    XML_AUTO xmlNode *older = cib_empty(0), *newer = cib_empty(9);

    beside(UPSTREAM);
    hears(COPY, older);
    assert_true(told("n1 sends cib_replace to all"));
    deliver();
    assert_false(cib_core_awaits_copy(nodes[0].core));
    hears(COPY, newer);
    assert_true(told("n1 keeps epoch 2, replaced by old"));
    deliver();
    form("2");
    change("2", "a");
    cib_core_peer_changed(nodes[0].core, "old", false);
    form("12");
    assert_null(find(1, "resources", "a"));
}

/* ---- the exchange ---- */

static void a_loss_costs_two_small_messages_and_a_write_a_node(void **state)
{
    cluster_of("123", 2);
    form("12");
    work("12");
    expect_story("n1 sends noop to all\n"
                 "n2 sends noop to all\n"
                 "n1 writes 0.2.0\n"
                 "n2 writes 0.2.0\n"
                 "n1 sends noop to all\n"
                 "n2 sends noop to all\n");
}

/* Changes come before the end of the exchange, and between that and the copy. */
static void a_newcomer_gets_the_copy_and_what_overtakes_it(void **state)
{
    cluster_of("123", 2);
    form("12");
    change("12", "a");
    create(1, "status", "s");
    deliver();
    restart(2);
    create(0, "status", "before");
    announce("123", 3);
    create(1, "resources", "after");
    assert_true(cib_core_awaits_copy(nodes[2].core));
    work("123");
    assert_false(cib_core_awaits_copy(nodes[2].core));
    assert_true(told(SUCCESS));
    assert_false(told("keeps") || told("cib_replace to all"));
    assert_non_null(find(2, "status", "s"));
    expect_equal_copies();
}

static void a_newcomer_brings_its_configuration_and_the_status_stays(void **state)
{
    cluster_of("123", 2);
    form("12");
    change("12", "a");
    form("3");
    create(2, "status", "s");
    change("3", "b");
    restart(0);
    restart(1);
    form("123");
    assert_non_null(find(2, "resources", "a"));
    assert_non_null(find(0, "status", "s"));
    expect_equal_copies();
}

/* [majority-status] */
static void the_status_of_the_majority_stays(void **state)
{
    cluster_of("123", 2);
    form("12");
    create(0, "status", "s");
    deliver();
    form("3");
    create(2, "status", "t");
    create(2, "status", "u");
    deliver();
    form("123");
    assert_non_null(find(2, "status", "s"));
    expect_equal_copies();
}

/* As when it has entered its new name or id. Until it has a DC, its copy says that it has quorum. */
static void the_status_of_the_majority_stays_if_a_lone_node_has_the_higher_epoch(void **state)
{
    cluster_of("123", 2);
    request(0, CIB_OP_MODIFY, "cib", "<cib have-quorum='1'/>", NULL);
    work("123");
    form("12");
    create(0, "status", "ticket");
    deliver();
    form("3");
    create(2, "status", "own");
    change("3", "entry");
    form("123");
    assert_non_null(find(0, "resources", "entry"));
    assert_non_null(find(2, "status", "ticket"));
    expect_equal_copies();
}

/* The controllers of n1 and n2 have not acted on their quorum, so their status knows no more. */
static void a_status_without_quorum_goes_with_its_configuration(void **state)
{
    cluster_of("123", 2);
    form("12");
    create(0, "status", "stale");
    deliver();
    form("3");
    create(2, "status", "own");
    change("3", "entry");
    form("123");
    assert_non_null(find(0, "status", "own"));
    assert_null(find(0, "status", "stale"));
    expect_equal_copies();
}

/* With two_node, both had quorum. */
static void a_status_goes_with_a_configuration_that_lacks_a_commit(void **state)
{
    cluster_of("12", 1);
    form("1");
    request(0, CIB_OP_MODIFY, "cib", "<cib have-quorum='1'/>", NULL);
    create(0, "status", "stale");
    deliver();
    form("2");
    create(1, "status", "own");
    change("2", "commit");
    form("12");
    assert_non_null(find(0, "status", "own"));
    assert_null(find(0, "status", "stale"));
    assert_null(find(1, "status", "stale"));
}

static void an_overtaken_copy_is_not_repeated_among_equals(void **state)
{
    cluster_of("123", 2);
    create(1, "status", "s");
    request(0, CIB_OP_SYNC, NULL, NULL, NULL);
    forget();
    deliver();
    assert_false(told("sends cib_replace"));
    expect_equal_copies();
}

static void a_copy_that_does_not_come_is_asked_for_again(void **state)
{
    cluster_of("123", 2);
    form("12");
    change("12", "a");
    announce("123", 3);
    for (int i = 0; i < NODES; i++) {
        deliver_next();
    }
    letter_free(g_queue_pop_head(&group));
    time_out(2, CIB_TIMER_EXCHANGE);
    expect_equal_copies();
}

/* The power fails when two changes are on one disk only. */
static void an_acknowledged_change_beats_a_higher_epoch(void **state)
{
    cluster_of("123", 2);
    create(0, "resources", "x");
    create(0, "resources", "y");
    work("1");
    for (int i = 0; i < NODES; i++) {
        restart(i);
    }
    form("23");
    change("23", "a");
    form("123");
    assert_non_null(find(0, "resources", "a"));
    assert_true(told("n1 keeps epoch 4, replaced by n2"));
    assert_int_equal(cib_version_of(cib_core_cib(nodes[1].core), 0).epoch, 5);
    expect_equal_copies();
}

/* The third node is away with more terms than the others, which begin again and reach a higher epoch. */
static void old_node_returns(void (*two_begin_again)(void))
{
    for (int i = 0; i < 4; i++) {
        g_autofree char *id = g_strdup_printf("old%d", i);

        form("123");
        change("123", id);
    }
    two_begin_again();
    restart(0);
    restart(1);
    restart(2);
    form("12");
    for (int i = 0; i < 8; i++) {
        g_autofree char *id = g_strdup_printf("new%d", i);

        change("12", id);
        assert_true(acknowledged());
    }
    form("123");
    assert_non_null(find(2, "resources", "new7"));
    expect_equal_copies();
}

static void lose_stamps(void)
{
    g_clear_pointer(&hosts[0].stamp, g_free);
    g_clear_pointer(&hosts[1].stamp, g_free);
}

static void lose_disks(void)
{
    lose_stamps();
    for (unsigned i = 0; i < 2; i++) {
        xml_free(hosts[i].cib);
        hosts[i].cib = NULL;
    }
}

static xmlNode *snapshot_cib;
static char *snapshot_stamp;

static void restore_snapshots(void)
{
    lose_disks();
    hosts[0].cib = xml_copy(snapshot_cib);
    hosts[0].stamp = g_strdup(snapshot_stamp);
    hosts[1].cib = g_steal_pointer(&snapshot_cib);
    hosts[1].stamp = g_steal_pointer(&snapshot_stamp);
}

static void an_old_node_does_not_undo_a_majority_that_lost_its_stamps(void **state)
{
    cluster_of("123", 2);
    old_node_returns(lose_stamps);
}

static void an_old_node_does_not_undo_a_majority_that_was_installed_again(void **state)
{
    cluster_of("123", 2);
    old_node_returns(lose_disks);
}

static void an_old_node_does_not_undo_a_majority_that_was_restored(void **state)
{
    cluster_of("123", 2);
    snapshot_cib = xml_copy(hosts[0].cib);
    snapshot_stamp = g_strdup(hosts[0].stamp);
    old_node_returns(restore_snapshots);
}

/* Pacemaker is stopped on n3. n1 is cut off during a change, and n2 goes on with n3's vote. */
static void a_change_on_one_disk_does_not_undo_those_of_the_survivor(void **state)
{
    cluster_of("123", 2);
    announce("12", 3);
    work("12");
    cut[1] = true;
    create(0, "resources", "x");
    work("1");
    restart(0);
    announce("2", 2);
    change("2", "a");
    change("2", "b");
    announce("12", 3);
    deliver();
    assert_non_null(find(0, "resources", "b"));
}

static void a_change_is_protected_through_many_changes_of_the_membership(void **state)
{
    cluster_of("123", 2);
    form("1");
    for (unsigned i = 0; i < 5; i++) {
        g_autofree char *id = g_strdup_printf("without-quorum%u", i);

        change("1", id);
    }
    form("23");
    change("23", "a");
    for (unsigned i = 0; i < 3 * STAMP_TERMS; i++) {
        form("23");
        work("23");
    }
    form("123");
    assert_non_null(find(0, "resources", "a"));
}

/* As the algorithm lms does, the device has two votes of five, and gives them to n3. */
static void a_majority_without_quorum_loses_against_the_devices_choice(void **state)
{
    cluster_of("123", 2);
    form("12");
    for (int i = 0; i < 2; i++) {
        nodes[i].votes.device = true;
        nodes[i].votes.quorate = false;
    }
    change("12", "without-1");
    change("12", "without-2");
    quorum = 1;
    form("3");
    change("3", "with-quorum");
    form("123");
    for (int i = 0; i < 3; i++) {
        g_autofree char *has = xml_text(cib_core_cib(nodes[i].core));

        assert_non_null(strstr(has, "with-quorum"));
    }
}

/* n1 comes from an earlier release, and is asked for what it has already. */
static void a_file_without_a_stamp_keeps_its_epoch(void **state)
{
    cluster_of("12", 1);
    form("1");
    change("1", "a");
    g_clear_pointer(&hosts[0].stamp, g_free);
    restart(0);
    form("1");
    request(0, CIB_OP_MODIFY, "resources", "<primitive id='a'/>", NULL);
    work("1");
    form("12");
    assert_non_null(find(1, "resources", "a"));
}

/* ---- other clusters, and other node lists ---- */

static void configure(unsigned votes, uint32_t list, uint32_t its_hosts)
{
    total = votes;
    quorum = votes / 2 + 1;
    nodelist = list;
    node_hosts = its_hosts;
}

static void changes(const char *set, const char *prefix, unsigned count)
{
    form(set);
    for (unsigned i = 0; i < count; i++) {
        g_autofree char *id = g_strdup_printf("%s%u", prefix, i);

        change(set, id);
    }
}

/* n2 has made changes with quorum elsewhere, and has got the corosync.conf of a cluster of three. */
static void n2_was_a_cluster_of_one(unsigned count)
{
    configure(1, 1, 1);
    changes("2", "trial", count);
    restart(1);
    configure(3, 7, 7);
}

static void expect_everywhere(const char *id)
{
    form("123");
    assert_non_null(find(0, "resources", id));
    expect_equal_copies();
}

static void a_former_cluster_of_one_does_not_overrule(void **state)
{
    n2_was_a_cluster_of_one(1);
    changes("1", "real", 5);
    expect_everywhere("real4");
}

static void a_cluster_with_the_same_name_and_ids_is_another_one(void **state)
{
    configure(3, 7, 1);
    changes("23", "trial", 1);
    restart(1);
    restart(2);
    configure(3, 7, 7);
    changes("1", "real", 5);
    expect_everywhere("real4");
}

/* n3 has met n1 before, and knows its term. The copy that it takes from n2 does not descend from that. */
static void a_majority_that_takes_a_stray_copy_does_not_make_it_overrule(void **state)
{
    n2_was_a_cluster_of_one(1);
    form("13");
    work("13");
    changes("1", "real", 5);
    form("23");
    work("23");
    restart(1);
    restart(2);
    expect_everywhere("real4");
}

/* A cluster of one grows, and the new nodes are first. */
static void the_commits_of_another_node_list_are_not_overruled(void **state)
{
    n2_was_a_cluster_of_one(5);
    changes("13", "early", 1);
    expect_everywhere("trial4");
}

static void a_commit_under_the_present_list_overrules_a_node_that_was_never_met(void **state)
{
    configure(3, 7, 7);
    changes("12", "acknowledged", 1);
    changes("3", "lonely", 5);
    for (int i = 0; i < NODES; i++) {
        restart(i);
    }
    expect_everywhere("acknowledged0");
}

/* A fourth node is added to corosync.conf. The common term has no commit. */
static void a_commit_under_an_earlier_list_overrules_a_copy_from_a_common_term(void **state)
{
    configure(3, 7, 7);
    form("123");
    work("123");
    changes("12", "acknowledged", 1);
    changes("3", "lonely", 5);
    configure(4, 8, 8);
    for (int i = 0; i < NODES; i++) {
        restart(i);
    }
    expect_everywhere("acknowledged0");
}

/* ---- no-quorum-policy ---- */

#define POLICY(id, rule, value)                                                                              \
    "<cluster_property_set id='" id "'>" rule "<nvpair id='" id "-p' name='no-quorum-policy' value='" value  \
    "'/></cluster_property_set>"
#define EXPIRED "<rule id='r'><date_expression id='d' operation='lt' end='2001-01-01'/></rule>"

static struct iso_now in_2020(void *arg)
{
    return (struct iso_now){.epoch = 1600000000};
}

/* n3 is cut off, gets these options, and makes more changes than the majority. */
static bool minority_wins_with(const char *options)
{
    g_autofree char *section = g_strdup_printf("<crm_config>%s</crm_config>", options);

    end(NULL);
    begin(NULL);
    nodes[2].env.rule_time = in_2020;
    cluster_of("123", 2);
    changes("12", "majority", 1);
    changes("3", "minority", 3);
    request(2, CIB_OP_REPLACE, "crm_config", section, NULL);
    work("3");
    assert_true(told(WARNING));
    form("123");
    expect_equal_copies();
    return find(0, "resources", "minority0") != NULL;
}

static void a_partition_that_ignores_quorum_counts_as_having_it(void **state)
{
    assert_true(minority_wins_with(POLICY("a", "", "ignore")));
    assert_true(minority_wins_with(POLICY("a", "", "IGNORE")));
    assert_false(minority_wins_with(POLICY("a", "", "freeze")));
    assert_false(minority_wins_with(POLICY("a", EXPIRED, "ignore")));
    assert_false(minority_wins_with(POLICY("a", "", "ignore") POLICY("cib-bootstrap-options", "", "stop")));
}

/* ---- a stamp that release 0.4 has stored ---- */

#define STAMP_OF_0_4 "v6 promise=2:b:7 committed=f foreign=0 terms=2:b:open:0:1:1:1 marks=f"

/* n1 has a stamp of format 6, whose commit was made under node list 7. n3 has a higher epoch. */
static bool format_6_overrules_under(uint32_t list)
{
    end(NULL);
    begin(NULL);
    configure(3, list, 9);
    changes("1", "old", 1);
    g_free(hosts[0].stamp);
    hosts[0].stamp = g_strdup(STAMP_OF_0_4);
    restart(0);
    write_on("1");
    restart(0);
    changes("3", "lonely", 5);
    form("13");
    return find(2, "resources", "old0") != NULL;
}

static void the_commits_of_format_6_belong_to_the_node_list_of_its_promise(void **state)
{
    assert_true(format_6_overrules_under(7));
    assert_false(format_6_overrules_under(8));
}

/* ---- n1 and n2 have run apart, and meet ---- */

/* What one does meanwhile, a letter a change: Q an administrator with quorum, q one without, c one with
 * quorum who only creates (the epoch stays), d the controller, s a change of the status, ! a higher
 * admin_epoch without quorum. */
static void work_alone(int node, const char *changes)
{
    const char *set = node == 0 ? "1" : "2";

    form(set);
    for (const char *at = changes; *at != '\0'; at++) {
        g_autofree char *id = g_strdup_printf("<primitive id='n%d-%d'/>", node + 1, (int)(at - changes));

        nodes[node].votes.quorate = *at != 'q' && *at != '!';
        waits_for_disks = *at != 'd';
        if (*at == '!') {
            request(node, CIB_OP_MODIFY, "cib", "<cib admin_epoch='1'/>", NULL);
        } else {
            request(node, *at == 'c' ? CIB_OP_MODIFY : CIB_OP_CREATE, *at == 's' ? "status" : "resources", id,
                    *at == 'c' ? "cib_callopt='8'" : NULL);
        }
        xml_set(((struct letter *)g_queue_peek_tail(&group))->message, "cib_clientname",
                *at == 'd' ? "crmd" : "test");
        work(set);
    }
}

/* Both have the configuration of the winner, whoever has restarted. kept: the other one's is saved. */
static void expect_winner(const char *on_n1, const char *on_n2, int winner, bool kept)
{
    for (int restarts = 0; restarts < 4; restarts++) {
        g_autofree char *wanted = NULL, *keeps = g_strdup_printf("%s keeps", nodes[1 - winner].name);

        end(NULL);
        begin(NULL);
        cluster_of("12", 1);
        work_alone(0, on_n1);
        work_alone(1, on_n2);
        wanted = xml_text(xml_first(cib_core_cib(nodes[winner].core), "configuration"));
        for (int i = 0; i < 2; i++) {
            if ((restarts >> i & 1) != 0) {
                restart(i);
            }
        }
        form("12");
        for (int i = 0; i < 2; i++) {
            g_autofree char *has = xml_text(xml_first(cib_core_cib(nodes[i].core), "configuration"));

            if (strcmp(has, wanted) != 0 || cib_core_awaits_copy(nodes[i].core)) {
                fail_msg("'%s' against '%s', restarts %d: n%d has %s\n%s", on_n1, on_n2, restarts, i + 1, has,
                         story->str);
            }
        }
        assert_int_equal(told(keeps), kept);
        assert_int_equal(told(" keeps"), kept);
    }
}

static void who_changed_nothing_never_wins_against_changes_with_quorum(void **state)
{
    static const char *const nothing[] = {"", "sss", "d", "ddd"}, *const something[] = {"Q", "QQ", "Qq", "c"};

    for (size_t i = 0; i < G_N_ELEMENTS(nothing); i++) {
        for (size_t j = 0; j < G_N_ELEMENTS(something); j++) {
            expect_winner(nothing[i], something[j], 1, false);
        }
    }
}

static void changes_with_quorum_outweigh_those_without(void **state)
{
    g_autofree char *many = g_strnfill(STAMP_MARKS + 6, 'q');

    expect_winner("Q", "q", 0, true);
    expect_winner("Q", many, 0, true);
    expect_winner("c", "qd", 0, true);
}

static void the_higher_epoch_wins_among_equals(void **state)
{
    expect_winner("Q", "QQ", 1, true);
    expect_winner("Q", "Qq", 1, true);
    expect_winner("QQ", "ddQ", 1, true);
    expect_winner("q", "qq", 1, true);
    expect_winner("q", "dd", 1, true);
    expect_winner("", "d", 1, false);
}

static void a_higher_admin_epoch_needs_no_quorum(void **state)
{
    expect_winner("QQ", "q!", 1, true);
}

/* The controllers choose by version alone. */
static void a_copy_that_lacks_a_change_is_refused(void **state)
{
    cluster_of("12", 1);
    work_alone(0, "Q");
    work_alone(1, "dd");
    cut[0] = false;
    request(1, CIB_OP_SYNC, NULL, NULL, NULL);
    deliver();
    assert_non_null(find(0, "resources", "n1-0"));
}

#define BEFORE_TERMS "v6 promise=2:a:7 committed=f foreign=0 terms="

static void a_malformed_stamp_is_ignored(void **state)
{
    g_autoptr(GString) many_marks = g_string_new(BEFORE_TERMS " marks=f"),
                       many_terms = g_string_new(BEFORE_TERMS);
    g_autofree char *before = cib_core_stamp(nodes[0].core);

    for (unsigned i = 0; i < 2 * STAMP_TERMS; i++) {
        g_string_append(many_marks, ",f");
        g_string_append(many_terms, "2:a:open:0:1:1:1,");
    }
    g_string_append(many_terms, "2:a:open:0:1:1:1 marks=f");
    const char *texts[] = {NULL,
                           "",
                           "2 2 majority 7 1 1 1 1",
                           "2 2 majority 7 1 1 1 1 f g",
                           BEFORE_TERMS,
                           BEFORE_TERMS "2:a:ajar:0:1:1:1 marks=f",
                           BEFORE_TERMS "2:a:open:0:-1:1:1 marks=f",
                           BEFORE_TERMS "9223372036854775807:a:open:0:1:1:1 marks=f",
                           BEFORE_TERMS " marks=11111111111111111",
                           "v7 promise=2:a:7 committed=f foreign=0 terms=2:a:open:0:1:1:1 marks=f",
                           "v7 promise=2:a:7 committed=f foreign=0 terms=2:a:open:0:1:1:1:7:7:2 marks=f",
                           "v8 promise=2:a:7 committed=f foreign=0 terms= marks=f",
                           many_marks->str,
                           many_terms->str};

    for (size_t i = 0; i < G_N_ELEMENTS(texts); i++) {
        g_autofree char *after = NULL;

        cib_core_set_stamp(nodes[0].core, texts[i]);
        after = cib_core_stamp(nodes[0].core);
        assert_string_equal(after, before);
    }
}

/* Release 0.3 wrote it. n2 has missed a change, and its daemons have raised its epoch. */
static void a_stamp_of_format_5_still_shows_who_has_which_change(void **state)
{
    cluster_of("12", 1);
    work_alone(1, "dddd");
    for (int i = 0; i < 2; i++) {
        g_free(hosts[i].stamp);
        hosts[i].stamp = g_strdup(i == 0 ? "4 5 half:4 7 7 3 7 3 3d 1f 2e" : "4 4 majority 7 6 2 6 2 1f 2e");
        restart(i);
    }
    form("1");
    change("1", "a");
    form("12");
    assert_non_null(find(1, "resources", "a"));
    assert_false(told("keeps"));
}

#define terms_test(function) cmocka_unit_test_setup_teardown(function, begin, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        terms_test(most_disks_have_it_first),
        terms_test(a_setting_of_the_root_is_kept_like_any_change),
        terms_test(what_the_cluster_records_in_the_root_waits_for_no_disk),
        terms_test(a_change_in_a_settled_term_takes_one_write_and_two_messages),
        terms_test(a_term_is_promised_before_it_is_used),
        terms_test(what_is_not_written_does_not_wait),
        terms_test(stalled_disks_hold_up_one_command_for_two_seconds),
        terms_test(a_full_disk_of_two_holds_up_nothing),
        terms_test(a_slow_disk_of_its_own_is_no_reason_to_warn),
        terms_test(a_repetition_warns_until_the_change_is_durable),
        terms_test(whoever_asks_for_it_gets_a_failure_after_ten_seconds),
        terms_test(the_status_names_the_nodes_until_a_majority_has_the_change),
        terms_test(a_change_outlasts_the_loss_of_a_peer),
        terms_test(a_node_that_was_cut_off_warns),
        terms_test(one_of_two_waits_only_for_its_own_disk),
        terms_test(a_change_that_another_copy_replaces_warns),
        terms_test(nodes_without_a_cib_manager_are_not_waited_for),
        terms_test(a_silent_member_is_no_disk),
        terms_test(upstream_is_not_waited_for),
        terms_test(a_copy_without_a_stamp_counts_by_its_version),
        terms_test(a_loss_costs_two_small_messages_and_a_write_a_node),
        terms_test(a_newcomer_gets_the_copy_and_what_overtakes_it),
        terms_test(a_newcomer_brings_its_configuration_and_the_status_stays),
        terms_test(the_status_of_the_majority_stays),
        terms_test(the_status_of_the_majority_stays_if_a_lone_node_has_the_higher_epoch),
        terms_test(a_status_without_quorum_goes_with_its_configuration),
        terms_test(a_status_goes_with_a_configuration_that_lacks_a_commit),
        terms_test(an_overtaken_copy_is_not_repeated_among_equals),
        terms_test(a_copy_that_does_not_come_is_asked_for_again),
        terms_test(an_acknowledged_change_beats_a_higher_epoch),
        terms_test(an_old_node_does_not_undo_a_majority_that_lost_its_stamps),
        terms_test(an_old_node_does_not_undo_a_majority_that_was_installed_again),
        terms_test(an_old_node_does_not_undo_a_majority_that_was_restored),
        terms_test(a_change_on_one_disk_does_not_undo_those_of_the_survivor),
        terms_test(a_change_is_protected_through_many_changes_of_the_membership),
        terms_test(a_majority_without_quorum_loses_against_the_devices_choice),
        terms_test(a_file_without_a_stamp_keeps_its_epoch),
        terms_test(a_former_cluster_of_one_does_not_overrule),
        terms_test(a_cluster_with_the_same_name_and_ids_is_another_one),
        terms_test(a_majority_that_takes_a_stray_copy_does_not_make_it_overrule),
        terms_test(the_commits_of_another_node_list_are_not_overruled),
        terms_test(a_commit_under_the_present_list_overrules_a_node_that_was_never_met),
        terms_test(a_commit_under_an_earlier_list_overrules_a_copy_from_a_common_term),
        terms_test(a_partition_that_ignores_quorum_counts_as_having_it),
        terms_test(the_commits_of_format_6_belong_to_the_node_list_of_its_promise),
        terms_test(who_changed_nothing_never_wins_against_changes_with_quorum),
        terms_test(changes_with_quorum_outweigh_those_without),
        terms_test(the_higher_epoch_wins_among_equals),
        terms_test(a_higher_admin_epoch_needs_no_quorum),
        terms_test(a_copy_that_lacks_a_change_is_refused),
        terms_test(a_malformed_stamp_is_ignored),
        terms_test(a_stamp_of_format_5_still_shows_who_has_which_change),
    };

    return cmocka_run_group_tests_name("cib terms", tests, NULL, NULL);
}
