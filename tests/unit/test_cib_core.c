/* Several CIB managers in one process, joined by a virtual process group: what each of them does, told line
 * by line. */
#include "config.h"

#include "tests/unit/cib_managers.h"

static void n1_compares_and_has_the_resource(void)
{
    cib_core_digest_timer(nodes[0].core);
    deliver();
    expect_equal_copies();
    assert_non_null(xml_find_below(cib_core_cib(nodes[0].core), "primitive", 4));
}

static void test_change_is_executed_everywhere(void **state)
{
    (void)state;
    request(1, CIB_OP_CREATE, "resources", "<primitive id='a' class='ocf'/>", NULL);
    expect_story("n2 sends cib_create to all\n");
    deliver();
    expect_story("n1 writes 0.1.0\n"
                 "n1 notifies cib_diff_notify cib_create 0\n"
                 "n2 writes 0.1.0\n"
                 "n2 notifies cib_diff_notify cib_create 0\n"
                 "n2 replies to c: cib_create 0\n"
                 "n3 writes 0.1.0\n"
                 "n3 notifies cib_diff_notify cib_create 0\n");
    expect_equal_copies();
}

/* Counted like the reference does, as if the status had changed; but kept. */
static void test_creation_by_modify_is_written(void **state)
{
    (void)state;
    request(0, CIB_OP_MODIFY, "crm_config", "<cluster_property_set id='a'/>", "cib_callopt='8'");
    deliver();
    expect_story("n1 sends cib_modify to all\n"
                 "n1 writes 0.0.1\n"
                 "n1 reads its options again\n"
                 "n1 notifies cib_diff_notify cib_modify 0\n"
                 "n1 replies to c: cib_modify 0\n"
                 "n2 writes 0.0.1\n"
                 "n2 reads its options again\n"
                 "n2 notifies cib_diff_notify cib_modify 0\n"
                 "n3 writes 0.0.1\n"
                 "n3 reads its options again\n"
                 "n3 notifies cib_diff_notify cib_modify 0\n");
    expect_equal_copies();
}

static void test_status_is_not_written(void **state)
{
    (void)state;
    request(0, CIB_OP_MODIFY, "status", "<node_state id='1' uname='n1'/>", "cib_callopt='8'");
    deliver();
    g_string_truncate(story, 0);
    request(0, CIB_OP_MODIFY, "status", "<node_state id='1' crmd='online'/>", NULL);
    deliver();
    expect_story("n1 sends cib_modify to all\n"
                 "n1 notifies cib_diff_notify cib_modify 0\n"
                 "n1 replies to c: cib_modify 0\n"
                 "n2 notifies cib_diff_notify cib_modify 0\n"
                 "n3 notifies cib_diff_notify cib_modify 0\n");
    expect_equal_copies();
}

static void test_refused_change_leaves_everything_alone(void **state)
{
    char *before = cib_digest(cib_core_cib(nodes[0].core), CRM_FEATURE_SET, SPELLING_2_1_5), *after;

    (void)state;
    request(0, CIB_OP_CREATE, "resources", "<bogus id='a'/>", NULL);
    deliver();
    expect_story("n1 sends cib_create to all\n"
                 "n1 notifies cib_diff_notify cib_create -203\n"
                 "n1 replies to c: cib_create -203\n"
                 "n2 notifies cib_diff_notify cib_create -203\n"
                 "n3 notifies cib_diff_notify cib_create -203\n");
    after = cib_digest(cib_core_cib(nodes[0].core), CRM_FEATURE_SET, SPELLING_2_1_5);
    assert_string_equal(before, after);
    free(before);
    free(after);
}

static void test_query_is_local(void **state)
{
    (void)state;
    request(2, CIB_OP_QUERY, "nodes", NULL, NULL);
    expect_story("n3 replies to c: cib_query 0\n");
}

static void test_query_of_another_node(void **state)
{
    (void)state;
    request(2, CIB_OP_QUERY, "nodes", NULL, "cib_host='n1'");
    deliver();
    expect_story("n3 sends cib_query to n1\n"
                 "n1 sends cib_query to n3\n"
                 "n3 replies to c: cib_query 0\n");
}

/* The reference changes the one node's copy only and does not reply. */
static void test_change_for_another_node_concerns_all(void **state)
{
    (void)state;
    request(2, CIB_OP_MODIFY, "nodes", "<node id='7' uname='seven'/>", "cib_host='n1' cib_callopt='4'");
    deliver();
    expect_equal_copies();
    assert_non_null(strstr(story->str, "n3 replies to c: cib_modify "));
    assert_null(strstr(story->str, "n1 replies"));
    g_string_truncate(story, 0);
}

static void test_primary_is_a_private_flag(void **state)
{
    (void)state;
    request(0, CIB_OP_IS_PRIMARY, NULL, NULL, NULL);
    request(0, CIB_OP_PRIMARY, NULL, NULL, NULL);
    request(0, CIB_OP_IS_PRIMARY, NULL, NULL, NULL);
    request(0, CIB_OP_SECONDARY, NULL, NULL, NULL);
    request(0, CIB_OP_IS_PRIMARY, NULL, NULL, NULL);
    expect_story("n1 replies to c: cib_ismaster -1\n"
                 "n1 replies to c: cib_master 0\n"
                 "n1 replies to c: cib_ismaster 0\n"
                 "n1 replies to c: cib_slave 0\n"
                 "n1 replies to c: cib_ismaster -1\n");
}

/* n3 misses a change; the primary's digest check finds out and sends it a copy. */
static void test_digest_check_repairs_a_copy(void **state)
{
    (void)state;
    request(0, CIB_OP_PRIMARY, NULL, NULL, NULL);
    cut[2] = true;
    request(0, CIB_OP_CREATE, "resources", "<primitive id='a'/>", NULL);
    deliver();
    cut[2] = false;
    assert_true(nodes[0].timer);
    g_string_truncate(story, 0);
    cib_core_digest_timer(nodes[0].core);
    deliver();
    expect_story("n1 sends ping to all\n"
                 "n1 sends ping to n1\n"
                 "n2 sends ping to n1\n"
                 "n3 sends ping to n1\n"
                 "n1 sends cib_replace to n3\n"
                 "n3 writes 0.1.0\n"
                 "n3 notifies cib_diff_notify cib_replace 0\n");
    expect_equal_copies();
    cib_core_digest_timer(nodes[1].core);
    expect_story("");
}

/* n3 starts with an old disk and has the others' changes before any controller joined; n1 heard messages. */
static void test_a_newcomer_takes_the_copy_of_the_first_it_meets(void **state)
{
    (void)state;
    cut[2] = true;
    request(0, CIB_OP_CREATE, "resources", "<primitive id='a'/>", NULL);
    request(0, CIB_OP_CREATE, "status", "<node_state id='2'/>", NULL);
    deliver();
    cut[2] = false;
    g_string_truncate(story, 0);
    cib_core_peer_joined(nodes[0].core, "n3");
    cib_core_peer_joined(nodes[2].core, "n3");
    cib_core_peer_joined(nodes[2].core, "n2");
    cib_core_peer_joined(nodes[2].core, "n1");
    deliver();
    expect_story("n3 sends cib_sync_one to n2\n"
                 "n2 sends cib_replace to n3\n"
                 "n2 sends cib_sync_one to n3\n"
                 "n3 writes 0.1.1\n"
                 "n3 notifies cib_diff_notify cib_replace 0\n"
                 "n3 notifies cib_refresh_notify cib_replace 0\n");
    expect_equal_copies();
}

/* ... or gives them its own, when it has made changes while they were away. */
static void test_a_newcomer_has_the_newest_copy(void **state)
{
    (void)state;
    request(1, CIB_OP_CREATE, "status", "<node_state id='1'/>", NULL);
    cut[0] = cut[1] = true;
    request(2, CIB_OP_CREATE, "resources", "<primitive id='a'/>", NULL);
    deliver();
    cut[0] = cut[1] = false;
    restart(2);
    cib_core_peer_joined(nodes[2].core, "n2");
    deliver();
    expect_equal_copies();
    assert_int_equal(cib_version_of(cib_core_cib(nodes[0].core), 0).epoch, 1);
}

/* ... but not because n1, which missed a change, sends all an older one just then. */
static void test_a_newcomer_waits_for_the_copy_it_asked_for(void **state)
{
    (void)state;
    request(1, CIB_OP_CREATE, "status", "<node_state id='2'/>", NULL);
    deliver();
    cut[0] = true;
    request(1, CIB_OP_CREATE, "resources", "<primitive id='a'/>", NULL);
    deliver();
    cut[0] = false;
    restart(2);
    xml_free(xml_find_below(cib_core_cib(nodes[2].core), "node_state", 4));     /* not on disk */
    request(0, CIB_OP_SYNC, NULL, NULL, "cib_host='n1'");
    cib_core_peer_joined(nodes[2].core, "n2");
    deliver();
    assert_non_null(xml_find_below(cib_core_cib(nodes[1].core), "node_state", 4));
    assert_non_null(xml_find_below(cib_core_cib(nodes[2].core), "node_state", 4));
}

/* A change that it makes before the copy came does not make its own the newer one. */
static void test_a_newcomer_makes_a_change_at_once(void **state)
{
    (void)state;
    request(1, CIB_OP_CREATE, "status", "<node_state id='2'/>", NULL);
    deliver();
    restart(2);
    xml_free(xml_find_below(cib_core_cib(nodes[2].core), "node_state", 4));     /* not on disk */
    cib_core_peer_joined(nodes[2].core, "n2");
    request(2, CIB_OP_CREATE, "resources", "<primitive id='a'/>", NULL);
    deliver();
    expect_equal_copies();
    assert_non_null(xml_find_below(cib_core_cib(nodes[2].core), "node_state", 4));
    assert_non_null(xml_find_below(cib_core_cib(nodes[2].core), "primitive", 4));
}

/* n3 has counted a change more than the others, who would be refused as older for ever. */
static void test_digest_check_takes_the_newer_copy(void **state)
{
    (void)state;
    request(0, CIB_OP_PRIMARY, NULL, NULL, NULL);
    cut[0] = cut[1] = true;
    request(2, CIB_OP_CREATE, "resources", "<primitive id='a'/>", NULL);
    deliver();
    cut[0] = cut[1] = false;
    cib_core_digest_timer(nodes[0].core);
    deliver();
    expect_equal_copies();
    assert_non_null(strstr(story->str, "n1 sends cib_sync to n3\n"));
    assert_non_null(strstr(story->str, "n1 writes 0.1.0\n"));
}

/* n1 was alone. A change that means nothing to the others counts in its copy: they agree before. */
static void test_parts_of_the_cluster_agree_when_they_meet(void **state)
{
    const char *again = "<resources><primitive id='a'/></resources>";

    (void)state;
    request(0, CIB_OP_PRIMARY, NULL, NULL, NULL);
    cut[0] = true;
    request(1, CIB_OP_CREATE, "resources", "<primitive id='a'/>", NULL);
    request(1, CIB_OP_CREATE, "constraints", "<rsc_location id='b'/>", NULL);
    deliver();
    cut[0] = nodes[0].timer = false;
    cib_core_peer_joined(nodes[0].core, "n1");
    assert_false(nodes[0].timer);
    cib_core_peer_joined(nodes[0].core, "n2");
    cib_core_peer_joined(nodes[0].core, "n3");
    assert_true(nodes[0].timer);
    cib_core_digest_timer(nodes[0].core);
    request(2, CIB_OP_CREATE, "status", "<node_state id='3'/>", NULL);
    g_string_truncate(story, 0);
    deliver();
    assert_non_null(strstr(story->str, "n1 sends cib_sync to n2\n"));
    assert_null(strstr(story->str, "n1 sends cib_sync to n3\n"));
    request(2, CIB_OP_REPLACE, "resources", again, NULL);
    deliver();
    expect_equal_copies();
    assert_non_null(xml_find_below(cib_core_cib(nodes[0].core), "rsc_location", 4));
}

/* n1 was away, and has a change of a CIB manager that died then. Had it made it, its copy would seem as new
 * as what is on the others' disks. */
static void test_an_outdated_copy_does_not_count_changes(void **state)
{
    (void)state;
    cut[0] = true;
    request(1, CIB_OP_CREATE, "resources", "<primitive id='a'/>", NULL);
    deliver();
    cut[0] = nodes[0].timer = false;
    request(0, CIB_OP_PRIMARY, NULL, NULL, NULL);
    cut[1] = cut[2] = true;
    request(1, CIB_OP_CREATE, "constraints", "<rsc_location id='b'/>", NULL);
    deliver();
    assert_int_equal(cib_version_of(cib_core_cib(nodes[0].core), 0).epoch, 0);
    assert_true(nodes[0].timer);
    cut[1] = cut[2] = false;
    n1_compares_and_has_the_resource();
}

static void test_a_change_overtakes_the_copy_for_an_outdated_node(void **state)
{
    (void)state;
    request(1, CIB_OP_PRIMARY, NULL, NULL, NULL);
    cut[0] = true;
    request(1, CIB_OP_CREATE, "resources", "<primitive id='a'/>", NULL);
    deliver();
    cut[0] = false;
    cib_core_digest_timer(nodes[1].core);
    deliver_next();
    request(2, CIB_OP_CREATE, "constraints", "<rsc_location id='b'/>", NULL);
    deliver();
    expect_equal_copies();
}

/* n1 counted more changes, but had no quorum; late: its controller says that it has before copies are
 * compared. */
static void meet_after_a_split(bool late)
{
    request(0, CIB_OP_PRIMARY, NULL, NULL, NULL);
    request(1, CIB_OP_PRIMARY, NULL, NULL, NULL);
    cut[0] = true;
    request(1, CIB_OP_MODIFY, "cib", "<cib have-quorum='1'/>", NULL);
    request(1, CIB_OP_CREATE, "resources", "<primitive id='a'/>", NULL);
    deliver();
    cut[0] = false;
    cut[1] = cut[2] = true;
    request(0, CIB_OP_MODIFY, "cib", "<cib have-quorum='0'/>", NULL);
    request(0, CIB_OP_CREATE, "resources", "<primitive id='b'/>", NULL);
    request(0, CIB_OP_CREATE, "status", "<node_state id='1'/>", NULL);
    deliver();
    cut[1] = cut[2] = false;
    if (late) {
        cib_core_peer_joined(nodes[0].core, "n2");
        cib_core_peer_joined(nodes[1].core, "n1");
        request(0, CIB_OP_MODIFY, "cib", "<cib have-quorum='1'/>", NULL);
        deliver();
    }
    for (int i = 0; i < 2; i++) {
        cib_core_digest_timer(nodes[i].core);
        deliver();
    }
    expect_equal_copies();
    assert_string_equal(xml_id(xml_find_below(cib_core_cib(nodes[0].core), "primitive", 4)), "a");
}

/* Both parts have changed the configuration once. A change of the status is under way when the one with
 * quorum sends its copy. */
static void test_what_had_quorum_is_not_overtaken(void **state)
{
    (void)state;
    request(1, CIB_OP_PRIMARY, NULL, NULL, NULL);
    cut[0] = true;
    request(1, CIB_OP_MODIFY, "cib", "<cib have-quorum='1'/>", NULL);
    request(1, CIB_OP_CREATE, "resources", "<primitive id='a'/>", NULL);
    deliver();
    cut[0] = false;
    cut[1] = cut[2] = true;
    request(0, CIB_OP_CREATE, "resources", "<primitive id='b'/>", NULL);
    deliver();
    cut[1] = cut[2] = false;
    cib_core_digest_timer(nodes[1].core);
    deliver_next();
    request(2, CIB_OP_CREATE, "status", "<node_state id='3'/>", NULL);
    deliver();
    expect_equal_copies();
    assert_string_equal(xml_id(xml_find_below(cib_core_cib(nodes[0].core), "primitive", 4)), "a");
}

static void test_a_change_does_not_put_off_the_comparison_with_a_newcomer(void **state)
{
    (void)state;
    request(0, CIB_OP_PRIMARY, NULL, NULL, NULL);
    cib_core_peer_joined(nodes[0].core, "n2");
    request(1, CIB_OP_CREATE, "status", "<node_state id='2'/>", NULL);
    deliver();
    assert_int_equal(nodes[0].timer_ms, 0);
    cib_core_digest_timer(nodes[0].core);
    request(1, CIB_OP_CREATE, "status", "<node_state id='3'/>", NULL);
    deliver();
    assert_int_equal(nodes[0].timer_ms, CIB_DIGEST_DELAY_MS);
}

static void test_what_had_quorum_counts(void **state)
{
    (void)state;
    meet_after_a_split(false);
}

static void test_what_has_quorum_since_does_not_count(void **state)
{
    (void)state;
    meet_after_a_split(true);
}

static void configure_nodes(void)
{
    for (int i = 1; i <= 3; i++) {
        char *node = g_strdup_printf("<node id='%d' uname='n%d'/>", i, i);

        request(0, CIB_OP_CREATE, "nodes", node, NULL);
        g_free(node);
    }
}

/* n1 and another will be the primary of their parts. */
static void start_with_quorum(int other)
{
    request(0, CIB_OP_PRIMARY, NULL, NULL, NULL);
    request(other, CIB_OP_PRIMARY, NULL, NULL, NULL);
    request(0, CIB_OP_MODIFY, "cib", "<cib have-quorum='1'/>", NULL);
    configure_nodes();
    deliver();
    cib_core_peers_present(nodes[0].core, 3);
}

/* n1's host did not run for a while: it had quorum before, and the others lost theirs later. */
static void test_what_had_quorum_long_ago_does_not_count(void **state)
{
    (void)state;
    start_with_quorum(1);
    cut[0] = true;
    request(1, CIB_OP_CREATE, "resources", "<primitive id='a'/>", NULL);
    request(1, CIB_OP_MODIFY, "nodes", "<node id='1' type='member'/>", NULL);
    request(1, CIB_OP_MODIFY, "cib", "<cib have-quorum='0'/>", NULL);
    deliver();
    cut[0] = false;
    cib_core_peers_present(nodes[0].core, 1);
    cib_core_peers_present(nodes[0].core, 2);
    for (int i = 0; i < 2; i++) {
        cib_core_digest_timer(nodes[i].core);
        deliver();
    }
    expect_equal_copies();
    assert_non_null(xml_find_below(cib_core_cib(nodes[0].core), "primitive", 4));
}

/* n1 has been alone for long, and its controller has not said yet that it has no quorum. */
static void test_what_a_lost_dc_said_of_quorum_does_not_count(void **state)
{
    (void)state;
    start_with_quorum(1);
    request(1, CIB_OP_MODIFY, "cib", "<cib dc-uuid='2'/>", NULL);
    deliver();
    cut[0] = true;
    cib_core_peers_present(nodes[0].core, 1);
    request(1, CIB_OP_CREATE, "resources", "<primitive id='a'/>", NULL);
    request(1, CIB_OP_MODIFY, "cib", "<cib have-quorum='0'/>", NULL);
    deliver();
    seconds += 10;
    cut[0] = false;
    cib_core_peers_present(nodes[0].core, 2);
    n1_compares_and_has_the_resource();
}

/* A remote node with a permanent attribute stands among the nodes, but has no vote: n1 is one of two, and
 * keeps quorum when n2 leaves. */
static void test_a_remote_node_does_not_take_the_quorum_of_a_pair(void **state)
{
    (void)state;
    request(0, CIB_OP_PRIMARY, NULL, NULL, NULL);
    request(1, CIB_OP_PRIMARY, NULL, NULL, NULL);
    request(0, CIB_OP_MODIFY, "cib", "<cib have-quorum='1'/>", NULL);
    request(0, CIB_OP_CREATE, "nodes", "<node id='1' uname='n1'/>", NULL);
    request(0, CIB_OP_CREATE, "nodes", "<node id='2' uname='n2'/>", NULL);
    request(0, CIB_OP_CREATE, "nodes", "<node id='far' uname='far' type='remote'/>", NULL);
    deliver();
    cib_core_peers_present(nodes[0].core, 2);
    cib_core_peers_present(nodes[0].core, 1);
    cut[1] = cut[2] = true;
    request(0, CIB_OP_CREATE, "resources", "<primitive id='a'/>", NULL);
    deliver();
    cut[0] = true;
    cut[1] = cut[2] = false;
    request(1, CIB_OP_MODIFY, "cib", "<cib have-quorum='0'/>", NULL);
    request(1, CIB_OP_CREATE, "resources", "<primitive id='b'/>", NULL);
    request(1, CIB_OP_CREATE, "resources", "<primitive id='c'/>", NULL);
    deliver();
    cut[0] = false;
    cib_core_peers_present(nodes[0].core, 2);
    for (int i = 0; i < 2; i++) {
        cib_core_digest_timer(nodes[i].core);
        deliver();
    }
    expect_equal_copies();
    assert_string_equal(xml_id(xml_find_below(cib_core_cib(nodes[0].core), "primitive", 4)), "a");
}

/* Both others were alone. n2 comes to n1, which gives them quorum, and n3 a moment later. */
static void test_a_part_with_new_quorum_counts(void **state)
{
    (void)state;
    start_with_quorum(2);
    cib_core_peers_present(nodes[0].core, 1);
    cut[0] = cut[1] = true;
    request(2, CIB_OP_MODIFY, "cib", "<cib have-quorum='0'/>", NULL);
    request(2, CIB_OP_CREATE, "resources", "<primitive id='b'/>", NULL);
    request(2, CIB_OP_CREATE, "status", "<node_state id='3'/>", NULL);
    deliver();

    seconds = 20;
    cut[0] = cut[1] = false;
    cut[2] = true;
    restart(1);
    cib_core_peers_present(nodes[0].core, 1);
    cib_core_peers_present(nodes[0].core, 2);
    cib_core_peer_joined(nodes[0].core, "n2");
    cib_core_peer_joined(nodes[1].core, "n1");
    deliver();
    request(0, CIB_OP_CREATE, "resources", "<primitive id='a'/>", NULL);
    deliver();

    seconds = 21;
    cut[2] = false;
    for (int i = 0; i < 2; i++) {
        cib_core_peer_joined(nodes[i].core, "n3");
        cib_core_peer_joined(nodes[2].core, nodes[i].name);
    }
    request(2, CIB_OP_MODIFY, "cib", "<cib have-quorum='1'/>", NULL);
    deliver();
    for (int i = 2; i >= 0; i -= 2) {
        cib_core_digest_timer(nodes[i].core);
        deliver();
    }
    expect_equal_copies();
    assert_string_equal(xml_id(xml_find_below(cib_core_cib(nodes[0].core), "primitive", 4)), "a");
}

/* n3 missed a change that was made with quorum, and changed more without. n1 comes back with the former. */
static void test_a_newcomer_had_quorum(void **state)
{
    (void)state;
    request(0, CIB_OP_MODIFY, "cib", "<cib have-quorum='1'/>", NULL);
    configure_nodes();
    deliver();
    cut[2] = true;
    cib_core_peers_present(nodes[0].core, 2);
    request(0, CIB_OP_CREATE, "resources", "<primitive id='a'/>", NULL);
    deliver();
    cut[0] = cut[1] = true;
    cut[2] = false;
    restart(2);
    cib_core_peers_present(nodes[2].core, 1);
    request(2, CIB_OP_PRIMARY, NULL, NULL, NULL);
    request(2, CIB_OP_CREATE, "resources", "<primitive id='b'/>", NULL);
    request(2, CIB_OP_MODIFY, "cib", "<cib have-quorum='0'/>", NULL);
    request(2, CIB_OP_CREATE, "status", "<node_state id='3'/>", NULL);
    deliver();
    cut[0] = false;
    restart(0);
    cib_core_peer_joined(nodes[0].core, "n3");
    cib_core_peer_joined(nodes[2].core, "n1");
    deliver();
    for (int i = 0; i < 3; i += 2) {
        const xmlNode *cib = cib_core_cib(nodes[i].core);

        assert_null(xml_find(xml_find_below(cib, "resources", 3), "primitive", "id", "b"));
        assert_string_equal(xml_id(xml_find_below(cib, "primitive", 4)), "a");
        assert_string_equal(xml_id(xml_find_below(cib, "node_state", 4)), "3");
        assert_false(cib_core_awaits_copy(nodes[i].core));
    }
    assert_string_equal(xml_get(cib_core_cib(nodes[0].core), "epoch"),
                        xml_get(cib_core_cib(nodes[2].core), "epoch"));
}

/* n2 and n3 made a change with quorum, and lost it. n1 has missed that, and is told that it has quorum. */
static void outdated_primary_meets_others(bool sent_a_copy)
{
    request(0, CIB_OP_PRIMARY, NULL, NULL, NULL);
    request(0, CIB_OP_MODIFY, "cib", "<cib have-quorum='0'/>", NULL);
    deliver();
    cut[0] = true;
    request(1, CIB_OP_MODIFY, "cib", "<cib have-quorum='1'/>", NULL);
    request(1, CIB_OP_CREATE, "resources", "<primitive id='a'/>", NULL);
    request(1, CIB_OP_MODIFY, "cib", "<cib have-quorum='0'/>", NULL);
    deliver();
    cut[0] = false;
    cut[1] = cut[2] = true;
    if (sent_a_copy) {
        request(0, CIB_OP_SYNC, NULL, NULL, NULL);
        cib_core_peer_joined(nodes[0].core, "n2");
    }
    for (int i = 1; i < NODES && !sent_a_copy; i++) {
        cib_core_peers_present(nodes[i].core, 2);
        cib_core_peers_present(nodes[i].core, 1);
    }
    request(0, CIB_OP_MODIFY, "cib", "<cib have-quorum='1'/>", NULL);
    deliver();
    cut[1] = cut[2] = false;
    n1_compares_and_has_the_resource();
}

static void test_its_own_copy_gives_a_primary_no_quorum(void **state)
{
    (void)state;
    outdated_primary_meets_others(true);
}

static void test_what_had_quorum_later_is_not_overruled(void **state)
{
    (void)state;
    outdated_primary_meets_others(false);
}

/* n3 was lost with a change that nobody else had, and has counted more than the others since. */
static void test_a_lost_change_does_not_replace_others(void **state)
{
    (void)state;
    request(1, CIB_OP_PRIMARY, NULL, NULL, NULL);
    request(1, CIB_OP_MODIFY, "cib", "<cib have-quorum='1'/>", NULL);
    deliver();
    cut[0] = cut[1] = true;
    request(2, CIB_OP_CREATE, "resources", "<primitive id='b'/>", NULL);
    request(2, CIB_OP_CREATE, "status", "<node_state id='3'/>", NULL);
    deliver();
    cut[0] = cut[1] = false;
    cut[2] = true;
    request(1, CIB_OP_CREATE, "resources", "<primitive id='a'/>", NULL);
    deliver();
    cut[2] = false;
    restart(2);
    cib_core_peer_joined(nodes[2].core, "n1");
    cib_core_digest_timer(nodes[1].core);
    deliver();
    expect_equal_copies();
    assert_string_equal(xml_id(xml_find_below(cib_core_cib(nodes[2].core), "primitive", 4)), "a");
    assert_false(cib_core_awaits_copy(nodes[2].core));
}

/* n1 and n2 have quorum since they met a moment ago. n3 comes with a change that nobody else had. */
static void test_a_change_right_after_a_meeting_counts(void **state)
{
    (void)state;
    cut[0] = cut[1] = true;
    request(2, CIB_OP_CREATE, "constraints", "<rsc_location id='b'/>", NULL);
    request(2, CIB_OP_CREATE, "status", "<node_state id='3'/>", NULL);
    deliver();
    cut[0] = cut[1] = false;
    cut[2] = true;
    request(0, CIB_OP_PRIMARY, NULL, NULL, NULL);
    cib_core_peer_joined(nodes[0].core, "n2");
    deliver();
    cib_core_peer_joined(nodes[0].core, "n2");
    request(0, CIB_OP_SYNC, NULL, NULL, NULL);
    request(0, CIB_OP_MODIFY, "cib", "<cib have-quorum='1'/>", NULL);
    request(0, CIB_OP_CREATE, "resources", "<primitive id='a'/>", NULL);
    deliver();
    cut[2] = false;
    cib_core_peer_joined(nodes[0].core, "n3");
    n1_compares_and_has_the_resource();
}

/* ---- n1 and n2 have run apart, and meet ---- */

/* What one does meanwhile, a letter a change: Q an administrator with quorum, q one without, c one with
 * quorum who only creates (the epoch stays), d the controller, s a change of the status. */
static void work_alone(int node, const char *changes)
{
    for (int i = 0; i < NODES; i++) {
        cut[i] = i != node;
    }
    for (const char *at = changes; *at != '\0'; at++) {
        g_autofree char *id = g_strdup_printf("<primitive id='n%d-%d'/>", node + 1, (int)(at - changes));
        struct letter *letter;

        request(node, CIB_OP_MODIFY, "cib", *at == 'q' ? "<cib have-quorum='0'/>" : "<cib have-quorum='1'/>",
                NULL);
        request(node, *at == 'c' ? CIB_OP_MODIFY : CIB_OP_CREATE, *at == 's' ? "status" : "resources", id,
                *at == 'c' ? "cib_callopt='8'" : NULL);
        letter = g_queue_peek_tail(&group);
        xml_set(letter->message, "cib_clientname", *at == 'd' ? "crmd" : "test");
        deliver();
    }
}

enum meeting { N1_STARTS, N2_STARTS, BOTH_START, N1_COMPARES, N2_COMPARES, MEETINGS };

/* The primary has quorum when it compares; the other one has none. */
static void meet(enum meeting how)
{
    int primary = how == N1_STARTS || how == N2_COMPARES ? 1 : 0;

    for (int i = 0; i < 2; i++) {
        if (how == BOTH_START || (how < BOTH_START && i != primary)) {
            restart(i);
            xml_set((xmlNode *)cib_core_cib(nodes[i].core), "num_updates", "0");
            continue;
        }
        work_alone(i, "");
        request(i, CIB_OP_MODIFY, "cib", i == primary ? "<cib have-quorum='1'/>" : "<cib have-quorum='0'/>",
                NULL);
        deliver();
    }
    cut[0] = cut[1] = false;
    cut[2] = true;
    request(primary, CIB_OP_PRIMARY, NULL, NULL, NULL);
    cib_core_peer_joined(nodes[0].core, "n2");
    cib_core_peer_joined(nodes[1].core, "n1");
    cib_core_digest_timer(nodes[primary].core);
    deliver();
}

/* Both have the configuration of the winner, however they meet; the other one's is kept if it is to be. */
static void expect_winner(const char *on_n1, const char *on_n2, int winner, bool kept)
{
    for (enum meeting how = 0; how < MEETINGS; how++) {
        g_autofree char *wanted = NULL, *keeps = g_strdup_printf("%s keeps", nodes[1 - winner].name);
        const char *first;

        teardown(NULL);
        setup(NULL);
        request(0, CIB_OP_CREATE, "constraints", "<rsc_location id='common'/>", NULL);
        deliver();
        work_alone(0, on_n1);
        work_alone(1, on_n2);
        wanted = xml_text(xml_first(cib_core_cib(nodes[winner].core), "configuration"));
        meet(how);
        for (int i = 0; i < 2; i++) {
            g_autofree char *has = xml_text(xml_first(cib_core_cib(nodes[i].core), "configuration"));

            if (strcmp(has, wanted) != 0 || cib_core_awaits_copy(nodes[i].core)) {
                fail_msg("'%s' against '%s', meeting %d: n%d has %s\n%s", on_n1, on_n2, how, i + 1, has,
                         story->str);
            }
        }
        first = strstr(story->str, " keeps");
        assert_int_equal(strstr(story->str, keeps) != NULL, kept);
        assert_true(kept ? strstr(first + 1, " keeps") == NULL : first == NULL);
    }
}

static void test_who_changed_nothing_never_wins(void **state)
{
    static const char *const nothing[] = {"", "sss", "d", "ddd"}, *const something[] = {"Q", "QQ", "q", "c"};

    (void)state;
    for (size_t i = 0; i < G_N_ELEMENTS(nothing); i++) {
        for (size_t j = 0; j < G_N_ELEMENTS(something); j++) {
            expect_winner(nothing[i], something[j], 1, false);
        }
    }
}

static void test_changes_with_quorum_outweigh_those_without(void **state)
{
    (void)state;
    expect_winner("Q", "q", 0, true);
    expect_winner("Q", "qqq", 0, true);
    expect_winner("c", "qd", 0, true);
}

static void test_the_higher_epoch_wins_among_equals(void **state)
{
    (void)state;
    expect_winner("Q", "QQ", 1, true);
    expect_winner("Q", "Qq", 1, true);
    expect_winner("q", "qq", 1, true);
    expect_winner("", "d", 1, false);
}

/* Too many changes to tell what the two have in common. */
static void test_the_higher_epoch_wins_without_a_common_change(void **state)
{
    g_autofree char *many = g_strnfill(70, 'q');

    (void)state;
    expect_winner("Q", many, 1, true);
}

static void test_a_higher_admin_epoch_needs_no_quorum(void **state)
{
    (void)state;
    work_alone(0, "QQ");
    work_alone(1, "q");
    request(1, CIB_OP_MODIFY, "cib", "<cib admin_epoch='1'/>", NULL);
    deliver();
    meet(N1_COMPARES);
    assert_string_equal(xml_id(xml_find_below(cib_core_cib(nodes[0].core), "primitive", 4)), "n2-0");
    assert_non_null(strstr(story->str, "n1 keeps epoch 2, replaced by n2\n"));
}

/* As that of upstream or of an earlier release. */
static void test_a_copy_without_a_lineage_counts_by_its_version(void **state)
{
    (void)state;
    work_alone(0, "Q");
    work_alone(1, "qq");
    cut[0] = false;
    request(1, CIB_OP_SYNC, NULL, NULL, NULL);
    xml_unset(((struct letter *)g_queue_peek_tail(&group))->message, "cib_lineage");
    deliver();
    assert_string_equal(xml_id(xml_find_below(cib_core_cib(nodes[0].core), "primitive", 4)), "n2-0");
    assert_non_null(strstr(story->str, "n1 keeps epoch 1, replaced by n2\n"));
}

/* The controllers choose by version alone. */
static void test_a_copy_that_lacks_a_change_is_refused(void **state)
{
    (void)state;
    work_alone(0, "Q");
    work_alone(1, "dd");
    cut[0] = false;
    request(1, CIB_OP_SYNC, NULL, NULL, NULL);
    deliver();
    assert_string_equal(xml_id(xml_find_below(cib_core_cib(nodes[0].core), "primitive", 4)), "n1-0");
}

static void test_a_malformed_lineage_is_ignored(void **state)
{
    GString *too_long = g_string_new(NULL);
    g_autofree char *before = cib_core_lineage(nodes[0].core);

    (void)state;
    for (int i = 0; i < 65; i++) {
        g_string_append(too_long, "0123456789abcdef+");
    }
    const char *texts[] = {NULL, "", "+", "0123456789abcdef", "0123456789abcdef+0", "0123456789abcdef0+",
                           too_long->str};

    for (size_t i = 0; i < G_N_ELEMENTS(texts); i++) {
        g_autofree char *after = NULL;

        cib_core_set_lineage(nodes[0].core, texts[i]);
        after = cib_core_lineage(nodes[0].core);
        assert_string_equal(after, before);
    }
    g_string_free(too_long, TRUE);
}

/* The part with quorum has no DC yet when the other one comes, whose own would soon send its copy to all. */
static void test_who_becomes_primary_in_a_meeting_compares_at_once(void **state)
{
    (void)state;
    request(0, CIB_OP_MODIFY, "cib", "<cib have-quorum='1'/>", NULL);
    deliver();
    cib_core_peer_joined(nodes[0].core, "n3");
    nodes[0].timer = false;
    request(0, CIB_OP_PRIMARY, NULL, NULL, NULL);
    assert_true(nodes[0].timer);
    assert_int_equal(nodes[0].timer_ms, 0);
}

/* The DC asks the node with the best copy to send it to all; its call ends when the copy is in place. */
static void test_sync_from_the_best_node(void **state)
{
    (void)state;
    cut[0] = cut[2] = true;
    request(1, CIB_OP_CREATE, "resources", "<primitive id='a'/>", NULL);
    deliver();
    cut[0] = cut[2] = false;
    g_string_truncate(story, 0);
    request(0, CIB_OP_SYNC, NULL, NULL, "cib_host='n2'");
    deliver();
    expect_story("n1 sends cib_sync to n2\n"
                 "n2 sends cib_replace to all\n"
                 "n2 sends cib_sync to n1\n"
                 "n1 writes 0.1.0\n"
                 "n1 notifies cib_diff_notify cib_replace 0\n"
                 "n1 replies to c: cib_replace 0\n"
                 "n2 writes 0.1.0\n"
                 "n3 writes 0.1.0\n"
                 "n3 notifies cib_diff_notify cib_replace 0\n"
                 "n1 replies to c: cib_sync 0\n");
    expect_equal_copies();
}

/* n2 has led alone with a later generation of the software. */
static void test_copy_of_a_later_generation(void **state)
{
    xmlNode *cib = cib_empty(7);

    (void)state;
    xml_set(cib, "crm_feature_set", "3.99.0");
    cib_core_free(nodes[1].core);
    nodes[1].core = cib_core_new(nodes[1].name, &ops, &nodes[1], &nodes[1].env, cib, 0);
    request(0, CIB_OP_SYNC, NULL, NULL, "cib_host='n2'");
    deliver();
    assert_non_null(strstr(story->str, "n1 replies to c: cib_sync 0\n"));
    for (int i = 0; i < NODES; i++) {
        assert_int_equal(cib_version_of(cib_core_cib(nodes[i].core), 0).epoch, 7);
        assert_string_equal(xml_get(cib_core_cib(nodes[i].core), "crm_feature_set"), CRM_FEATURE_SET);
    }
    request(0, CIB_OP_CREATE, "resources", "<primitive id='a'/>", NULL);
    deliver();
    assert_non_null(strstr(story->str, "n1 replies to c: cib_create 0\n"));
    expect_equal_copies();
}

/* Only nodes bring such a copy, no client. */
static void test_client_cannot_raise_the_feature_set(void **state)
{
    char *expected = g_strdup_printf("n1 replies to c: cib_replace %d\n", -EPROTONOSUPPORT);

    (void)state;
    request(0, CIB_OP_REPLACE, NULL,
            "<cib crm_feature_set='3.99.0' epoch='7' num_updates='0' admin_epoch='0'/>", NULL);
    deliver();
    assert_non_null(strstr(story->str, expected));
    g_free(expected);
}

static void test_older_copy_is_refused(void **state)
{
    (void)state;
    cut[0] = cut[1] = true;
    request(2, CIB_OP_BUMP, NULL, NULL, NULL);
    deliver();
    cut[0] = cut[1] = false;
    g_string_truncate(story, 0);
    request(0, CIB_OP_SYNC, NULL, NULL, NULL);
    deliver();
    assert_non_null(strstr(story->str, "n1 replies to c: cib_replace 0\n"));
    assert_null(strstr(story->str, "n3 writes"));
    assert_int_equal(cib_version_of(cib_core_cib(nodes[2].core), 0).epoch, 1);
}

/* A change is under way when the copy is sent: each node makes it on what it has,
 * then finds the copy too old. */
static void test_sync_overtaken_by_a_change(void **state)
{
    (void)state;
    cut[1] = cut[2] = true;
    request(0, CIB_OP_CREATE, "nodes", "<node id='1' uname='n1'/>", NULL);
    deliver();
    cut[0] = cut[2] = true;
    cut[1] = false;
    request(1, CIB_OP_CREATE, "nodes", "<node id='2' uname='n2'/>", NULL);
    deliver();
    cut[0] = cut[2] = false;
    request(1, CIB_OP_CREATE, "resources", "<primitive id='a'/>", NULL);
    request(0, CIB_OP_SYNC, NULL, NULL, "cib_host='n1'");
    deliver();
    expect_equal_copies();
}

static const char *const far_patch =
    "<diff format='2'><version><source admin_epoch='0' epoch='7' num_updates='0'/>"
    "<target admin_epoch='0' epoch='8' num_updates='0'/></version></diff>";

/* Everybody but the primary asks for the whole when a patch is ahead of it, and waits for it. */
static void test_patch_from_the_future(void **state)
{
    (void)state;
    request(0, CIB_OP_PRIMARY, NULL, NULL, NULL);
    g_string_truncate(story, 0);
    cut[2] = true;
    request(1, CIB_OP_APPLY_DIFF, NULL, far_patch, NULL);
    deliver();
    assert_non_null(
        strstr(story->str, "n2 sends cib_sync_one to all\nn2 replies to c: cib_apply_diff -207\n"));
    assert_non_null(strstr(story->str, "n1 sends cib_replace to n2\n"));
    assert_null(strstr(story->str, "n1 sends cib_sync_one"));
    expect_equal_copies();
}

static void test_erase_and_replace_tell_to_refresh(void **state)
{
    (void)state;
    request(0, CIB_OP_REPLACE, "nodes", "<nodes><node id='1' uname='n1'/></nodes>", NULL);
    deliver();
    assert_non_null(strstr(story->str, "n2 notifies cib_refresh_notify cib_replace 0\n"));
    g_string_truncate(story, 0);
    request(0, CIB_OP_REPLACE, "resources", "<resources><primitive id='a'/></resources>", NULL);
    deliver();
    assert_null(strstr(story->str, "cib_refresh_notify"));
    g_string_truncate(story, 0);
    request(0, CIB_OP_ERASE, NULL, NULL, NULL);
    deliver();
    assert_non_null(strstr(story->str, "n3 notifies cib_refresh_notify cib_replace 0\n"));
    expect_equal_copies();
}

static void test_options_are_reread(void **state)
{
    (void)state;
    request(
        0, CIB_OP_MODIFY, "crm_config",
        "<crm_config><cluster_property_set id='s'><nvpair id='i' name='x' value='1'/></cluster_property_set>"
        "</crm_config>",
        NULL);
    deliver();
    assert_non_null(strstr(story->str, "n3 reads its options again\n"));
}

static void test_leaving(void **state)
{
    (void)state;
    assert_int_equal(cib_core_leave(nodes[1].core), 0);
    deliver();
    expect_story("n2 sends cib_shutdown_req to all\n"
                 "n1 sends cib_shutdown_req to n2\n"
                 "n2 sends cib_shutdown_req to n2\n"
                 "n3 sends cib_shutdown_req to n2\n"
                 "n2 may leave\n");
}

static void test_dry_run_changes_nothing(void **state)
{
    (void)state;
    request(0, CIB_OP_CREATE, "resources", "<primitive id='a'/>", NULL);
    deliver();
    g_string_truncate(story, 0);
    request(0, CIB_OP_DELETE, "resources", "<primitive id='a'/>", "cib_callopt='512'");
    deliver();
    expect_story("n1 sends cib_delete to all\n"
                 "n1 replies to c: cib_delete 0\n");
    assert_int_equal(cib_version_of(cib_core_cib(nodes[0].core), 0).epoch, 1);
}

static void test_unusable_configuration_answers_with_its_status(void **state)
{
    (void)state;
    cib_core_free(nodes[0].core);
    nodes[0].core =
        cib_core_new("n1", &ops, &nodes[0], &nodes[0].env, cib_empty(0), -PCMK_ERR_SCHEMA_VALIDATION);
    request(0, CIB_OP_QUERY, NULL, NULL, NULL);
    expect_story("n1 replies to c: cib_query -203\n");
}

static void test_alone_executes_at_once(void **state)
{
    (void)state;
    cib_core_set_alone(nodes[0].core, true);
    request(0, CIB_OP_CREATE, "resources", "<primitive id='a'/>", NULL);
    expect_story("n1 writes 0.1.0\n"
                 "n1 notifies cib_diff_notify cib_create 0\n"
                 "n1 replies to c: cib_create 0\n");
}

static void test_unprivileged_channel_cannot_change(void **state)
{
    const char *text =
        "<cib_command t='cib' cib_op='cib_erase' cib_callid='1' cib_callopt='0' cib_clientid='c'/>";
    XML_AUTO xmlNode *message = xml_parse_strict(text, strlen(text), NULL);

    (void)state;
    cib_core_request(nodes[0].core, message, false);
    expect_story("n1 replies to c: cib_erase -13\n");
}

/* Whatever a peer or client sends: no crash, nothing changes, the rest goes on. */
static void test_damaged_messages(void **state)
{
    static const char *const texts[] = {
        "<x/>",
        "<x cib_op=''/>",
        "<x cib_op='nonsense'/>",
        "<x cib_op='cib_replace'/>",
        "<x cib_op='cib_replace' cib_update='true' digest='00'><cib_calldata><cib/></cib_calldata></x>",
        "<x cib_op='cib_replace'><cib_calldata><cib epoch='-5' admin_epoch='x'/></cib_calldata></x>",
        "<x cib_op='cib_modify' cib_section='status'><cib_calldata/></x>",
        "<x cib_op='cib_modify' cib_callopt='-1'><cib_calldata><a/></cib_calldata></x>",
        "<x cib_op='cib_modify' cib_callopt='2' cib_section='//['><cib_calldata><a/></cib_calldata></x>",
        "<x cib_op='cib_delete' cib_callopt='6' cib_section='/'/>",
        "<x cib_op='cib_delete' cib_callopt='6' cib_section='//cib'/>",
        "<x cib_op='cib_apply_diff'><cib_calldata><diff format='9'/></cib_calldata></x>",
        "<x cib_op='cib_apply_diff'><cib_calldata><diff format='2'><change operation='move' path='/cib' "
        "position='3'/>"
        "</diff></cib_calldata></x>",
        "<x cib_op='cib_apply_diff' cib_update='true'><cib_update_diff><diff/></cib_update_diff></x>",
        "<x cib_op='ping' cib_isreplyto='n1'/>",
        "<x cib_op='ping' cib_isreplyto='n1'><cib_calldata><p digest='1'/></cib_calldata></x>",
        "<x cib_op='cib_upgrade' cib_upgrade_rc='x' cib_isreplyto='n1'/>",
        "<x cib_op='cib_shutdown_req' cib_isreplyto='n1'/>",
        "<x cib_op='cib_sync'/>",
        "<x cib_op='cib_create' cib_section='resources'><cib_calldata><!-- c --></cib_calldata></x>",
    };

    (void)state;
    for (size_t i = 0; i < G_N_ELEMENTS(texts); i++) {
        XML_AUTO xmlNode *message = xml_parse_strict(texts[i], strlen(texts[i]), NULL);
        XML_AUTO xmlNode *copy = xml_copy(message);

        assert_non_null(message);
        cib_core_peer_message(nodes[0].core, i % 2 == 0 ? "n2" : NULL, message);
        cib_core_request(nodes[0].core, copy, true);
        deliver();
    }
    request(0, CIB_OP_QUERY, NULL, NULL, NULL);
    assert_true(g_str_has_suffix(story->str, "n1 replies to c: cib_query 0\n"));
    assert_true(xml_is(cib_core_cib(nodes[0].core), "cib"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        story_test(test_change_is_executed_everywhere),
        story_test(test_creation_by_modify_is_written),
        story_test(test_status_is_not_written),
        story_test(test_refused_change_leaves_everything_alone),
        story_test(test_query_is_local),
        story_test(test_query_of_another_node),
        story_test(test_change_for_another_node_concerns_all),
        story_test(test_primary_is_a_private_flag),
        story_test(test_digest_check_repairs_a_copy),
        story_test(test_a_newcomer_waits_for_the_copy_it_asked_for),
        story_test(test_a_newcomer_makes_a_change_at_once),
        story_test(test_digest_check_takes_the_newer_copy),
        story_test(test_parts_of_the_cluster_agree_when_they_meet),
        story_test(test_an_outdated_copy_does_not_count_changes),
        story_test(test_a_change_overtakes_the_copy_for_an_outdated_node),
        story_test(test_what_had_quorum_counts),
        story_test(test_what_had_quorum_is_not_overtaken),
        story_test(test_a_change_does_not_put_off_the_comparison_with_a_newcomer),
        story_test(test_what_has_quorum_since_does_not_count),
        story_test(test_what_had_quorum_long_ago_does_not_count),
        story_test(test_what_a_lost_dc_said_of_quorum_does_not_count),
        story_test(test_a_remote_node_does_not_take_the_quorum_of_a_pair),
        story_test(test_a_part_with_new_quorum_counts),
        story_test(test_a_newcomer_had_quorum),
        story_test(test_its_own_copy_gives_a_primary_no_quorum),
        story_test(test_what_had_quorum_later_is_not_overruled),
        story_test(test_a_lost_change_does_not_replace_others),
        story_test(test_a_newcomer_takes_the_copy_of_the_first_it_meets),
        story_test(test_a_newcomer_has_the_newest_copy),
        story_test(test_sync_from_the_best_node),
        story_test(test_copy_of_a_later_generation),
        story_test(test_client_cannot_raise_the_feature_set),
        story_test(test_sync_overtaken_by_a_change),
        story_test(test_older_copy_is_refused),
        story_test(test_patch_from_the_future),
        story_test(test_erase_and_replace_tell_to_refresh),
        story_test(test_options_are_reread),
        story_test(test_leaving),
        story_test(test_dry_run_changes_nothing),
        story_test(test_unusable_configuration_answers_with_its_status),
        story_test(test_alone_executes_at_once),
        story_test(test_unprivileged_channel_cannot_change),
        story_test(test_damaged_messages),
        story_test(test_a_change_right_after_a_meeting_counts),
        story_test(test_who_becomes_primary_in_a_meeting_compares_at_once),
        story_test(test_who_changed_nothing_never_wins),
        story_test(test_changes_with_quorum_outweigh_those_without),
        story_test(test_the_higher_epoch_wins_among_equals),
        story_test(test_the_higher_epoch_wins_without_a_common_change),
        story_test(test_a_higher_admin_epoch_needs_no_quorum),
        story_test(test_a_copy_without_a_lineage_counts_by_its_version),
        story_test(test_a_copy_that_lacks_a_change_is_refused),
        story_test(test_a_malformed_lineage_is_ignored),
    };

    return cmocka_run_group_tests_name("cib core", tests, NULL, NULL);
}
