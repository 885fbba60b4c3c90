/* The CIB manager among peers of later generations: digests, transactions, counting up, the feature set. */
#include "config.h"

#include "cib/document/patch.h"
#include "cib/document/transaction.h"
#include "lib/common/config/cluster_options.h"
#include "tests/unit/cib/cib_managers.h"

#define APOSTROPHE "<primitive id='a' description=\"the shop's\"/>"
#define INNER(op, section, options, data)                                                                    \
    "<cib_command cib_op='" op "' cib_section='" section "' cib_callopt='" #options                          \
    "' cib_user='root'><cib_calldata>" data "</cib_calldata></cib_command>"
#define TRANSACTION(requests) "<cib_transaction>" requests "</cib_transaction>"
#define NEW_STATE(id) INNER("cib_modify", "status", 1032, "<node_state id='" id "' join='down'/>")
#define NEW_RESOURCE(id) INNER("cib_create", "resources", 1024, "<primitive id='" id "'/>")
#define META(pairs) "<clone id='c'><meta_attributes id='m'>" pairs "</meta_attributes></clone>"
#define TWO_A_NODE "<nvpair id='n' name='clone-node-max' value='2'/>"
#define ANONYMOUS "<nvpair id='u' name='globally-unique' value='false'/>"

static xmlNode *parse(const char *text)
{
    xmlNode *tree = xml_parse_strict(text, strlen(text), NULL);

    assert_non_null(tree);
    return tree;
}

static xmlNode *cib_with(const char *mark, long long epoch, const char *resource)
{
    xmlNode *cib = cib_empty(epoch);

    xml_set(cib, "crm_feature_set", mark);
    if (resource != NULL) {
        xml_add_taken(xml_find_below(cib, "resources", 2), parse(resource));
    }
    return cib;
}

static void start_all(const char *mark, const char *resource)
{
    for (int i = 0; i < NODES; i++) {
        cib_core_free(nodes[i].core);
        nodes[i].core =
            cib_core_new(nodes[i].name, &ops, &nodes[i], &nodes[i].env, cib_with(mark, 1, resource), 0);
    }
}

static const xmlNode *cib_of(int node)
{
    return cib_core_cib(nodes[node].core);
}

static const xmlNode *last_sent(void)
{
    assert_false(g_queue_is_empty(&group));
    return ((struct letter *)g_queue_peek_tail(&group))->message;
}

static void expect_version(long long epoch, long long num_updates)
{
    assert_int_equal(cib_version_of(cib_of(2), -1).epoch, epoch);
    assert_int_equal(cib_version_of(cib_of(2), -1).num_updates, num_updates);
    expect_equal_copies();
}

/* A client of n1 asks, and gets rc. */
static void call(const char *op, const char *section, const char *data, const char *more, int rc)
{
    g_autofree char *reply = g_strdup_printf("n1 replies to c: %s %d\n", op, rc);

    g_string_truncate(story, 0);
    request(0, op, section, data, more);
    deliver();
    if (strstr(story->str, reply) == NULL) {
        fail_msg("%s is missing in %s", reply, story->str);
    }
}

/* The node "other" sends its copy to all. */
static void receive_copy(const xmlNode *cib, const char *digest)
{
    for (int i = 0; i < NODES; i++) {
        XML_AUTO xmlNode *message = parse("<copy t='cib' cib_op='cib_replace' original_cib_op='cib_sync' "
                                          "cib_update='true' crm_feature_set='3.20.0'/>");

        xml_set(message, "digest", digest);
        xml_add_copy(xml_add(message, "cib_calldata"), cib);
        cib_core_peer_message(nodes[i].core, "other", message);
    }
}

/* ---- digests ---- */

static void a_copy_counts_in_either_spelling(void **state)
{
    XML_AUTO xmlNode *damaged = cib_with(CRM_FEATURE_SET, 9, APOSTROPHE);

    for (enum spelling spelling = SPELLING_2_1_5; spelling <= SPELLING_2_1_8; spelling++) {
        XML_AUTO xmlNode *cib = cib_with(CRM_FEATURE_SET, 5 + spelling, APOSTROPHE);
        g_autofree char *digest = xml_digest_v2(cib, true, spelling);

        receive_copy(cib, digest);
        receive_copy(damaged, digest);
        expect_version(5 + spelling, 0);
    }
}

static void a_copy_has_a_digest_only_where_all_agree_on_it(void **state)
{
    request(0, CIB_OP_SYNC, NULL, NULL, NULL);
    assert_non_null(xml_get(last_sent(), "digest"));
    start_all(CRM_FEATURE_SET, APOSTROPHE);
    request(0, CIB_OP_SYNC, NULL, NULL, NULL);
    assert_null(xml_get(last_sent(), "digest"));
}

static xmlNode *response_in(const xmlNode *reply)
{
    return xml_find_below(reply, "ping_response", 1);
}

static void a_ping_is_answered_in_the_spelling_of_who_asks(void **state)
{
    static const char *const askers[] = {[SPELLING_2_1_5] = "3.19.0", [SPELLING_2_1_8] = "3.19.5"};

    start_all(CRM_FEATURE_SET, APOSTROPHE);
    for (enum spelling spelling = SPELLING_2_1_5; spelling <= SPELLING_2_1_8; spelling++) {
        XML_AUTO xmlNode *ping = parse("<ping t='cib' cib_op='ping' cib_ping_id='1'/>");
        g_autofree char *digest = xml_digest_v2(cib_of(0), true, spelling);

        xml_set(ping, "crm_feature_set", askers[spelling]);
        cib_core_peer_message(nodes[0].core, "other", ping);
        assert_string_equal(xml_get(response_in(last_sent()), "digest"), digest);
    }
}

static bool answer_brings_a_copy(const char *digest)
{
    g_string_truncate(story, 0);
    cib_core_digest_timer(nodes[0].core);
    deliver_next();
    xml_set(response_in(last_sent()), "digest", digest);
    deliver();
    return strstr(story->str, "n1 sends cib_replace to n3") != NULL;
}

static void the_primary_takes_an_answer_in_either_spelling(void **state)
{
    start_all(CRM_FEATURE_SET, APOSTROPHE);
    call(CIB_OP_PRIMARY, NULL, NULL, NULL, 0);
    for (enum spelling spelling = SPELLING_2_1_5; spelling <= SPELLING_2_1_8; spelling++) {
        g_autofree char *digest = xml_digest_v2(cib_of(0), true, spelling);

        assert_false(answer_brings_a_copy(digest));
    }
    assert_true(answer_brings_a_copy("00000000000000000000000000000000"));
}

static char *patch_to(const xmlNode *target, const char *digest)
{
    g_autofree char *resource = xml_text(xml_find_below(target, "primitive", 3));

    return g_strdup_printf("<diff format='2' digest='%s'><version><source admin_epoch='0' epoch='1' "
                           "num_updates='0'/><target admin_epoch='0' epoch='2' num_updates='0'/></version>"
                           "<change operation='create' path='/cib/configuration/resources' position='0'>%s"
                           "</change></diff>",
                           digest, resource);
}

static void a_patch_is_checked_and_travels_without_its_digest(void **state)
{
    XML_AUTO xmlNode *target = cib_with(CRM_FEATURE_SET, 1, APOSTROPHE);
    g_autofree char *wrong = patch_to(target, "00000000000000000000000000000000");

    for (enum spelling spelling = SPELLING_2_1_5; spelling <= SPELLING_2_1_8; spelling++) {
        g_autofree char *digest = xml_digest_v2(target, true, spelling), *patch = patch_to(target, digest);

        start_all(CRM_FEATURE_SET, NULL);
        call(CIB_OP_APPLY_DIFF, NULL, wrong, NULL, -PCMK_ERR_DIFF_FAILED);
        request(0, CIB_OP_APPLY_DIFF, NULL, patch, NULL);
        assert_null(xml_get(cib_request_input(last_sent()), "digest"));
        deliver();
        expect_version(2, 0);
    }
}

static void a_notification_has_a_digest_only_where_all_agree_on_it(void **state)
{
    seconds = 100;
    call(CIB_OP_CREATE, "resources", "<primitive id='b'/>", NULL, 0);
    assert_non_null(xml_get(xml_find_below(notified, "diff", 1), "digest"));
    seconds = 200;
    call(CIB_OP_CREATE, "resources", APOSTROPHE, NULL, 0);
    assert_null(xml_get(xml_find_below(notified, "diff", 1), "digest"));
}

static void tabs_and_line_ends_survive_and_keep_the_old_digest(void **state)
{
    XML_AUTO xmlNode *given = parse("<a b='x&#10;y&#9;z&#13;w&#127;'/>");
    XML_AUTO xmlNode *as_2_1_5_sends = parse("<a b='x\\ny    z\\rw\\177'/>");
    g_autofree char *digest = xml_digest_v2(as_2_1_5_sends, true, SPELLING_2_1_5);
    g_autofree char *wire = xml_text(given), *file = xml_text_pretty(given);
    XML_AUTO xmlNode *received = xml_parse(wire, NULL), *read = parse(file);

    assert_string_equal(xml_get(received, "b"), "x\ny\tz\rw\177");
    assert_string_equal(xml_get(read, "b"), "x\ny\tz\rw\177");
    assert_true(cib_has_digest(received, CRM_FEATURE_SET, digest));
}

static void expect_description(const char *given, const char *stored)
{
    g_autofree char *data = g_strdup_printf("<primitive id='a' description='%s'/>", given);

    call(CIB_OP_REPLACE, "resources", data, NULL, 0);
    assert_string_equal(xml_get(xml_find_below(cib_of(2), "primitive", 3), "description"), stored);
    expect_equal_copies();
}

static void no_new_value_keeps_an_old_member_from_storing(void **state)
{
    start_all(CRM_FEATURE_SET, "<primitive id='a' description='Zoë&#10;x'/>");
    expect_description("Zoë&#10;x", "Zoë\nx");
    expect_description("Zoë&#10;y&#9;z", "Zoë\\ny    z");
    expect_description("x&#10;Zoë", "x\nZoë");
    start_all("3.19.5", "<primitive id='a'/>");
    expect_description("Zoë&#10;y", "Zoë\ny");
}

/* ---- transactions ---- */

static void a_transaction_counts_each_request_and_itself(void **state)
{
    XML_AUTO xmlNode *follower = NULL;

    start_all("3.20.0", NULL);
    follower = xml_copy(cib_of(0));
    call(CIB_OP_COMMIT, NULL, TRANSACTION(NEW_STATE("1") NEW_STATE("2")), NULL, 0);
    expect_story("n1 sends cib_commit_transact to all\n"
                 "n1 notifies cib_diff_notify cib_commit_transact 0\n"
                 "n1 replies to c: cib_commit_transact 0\n"
                 "n2 notifies cib_diff_notify cib_commit_transact 0\n"
                 "n3 notifies cib_diff_notify cib_commit_transact 0\n");
    expect_version(1, 3);
    assert_int_equal(patch_apply(follower, xml_find_below(notified, "diff", 1), true), 0);
    assert_int_equal(xmlChildElementCount(xml_first(follower, "status")), 2);
    call(CIB_OP_COMMIT, NULL, TRANSACTION(NEW_STATE("1")), NULL, 0);
    expect_version(1, 3);
}

static void a_transaction_on_the_configuration_is_written_and_leaves_a_mark(void **state)
{
    g_autofree char *stamp = NULL;
    struct stamp parsed;

    start_all("3.20.0", NULL);
    call(CIB_OP_COMMIT, "status", TRANSACTION(NEW_RESOURCE("a") NEW_RESOURCE("b")), NULL, 0);
    assert_non_null(strstr(story->str, "n1 writes 0.4.0\nn1 notifies"));
    stamp = cib_core_stamp(nodes[2].core);
    assert_true(stamp_parse(stamp, &parsed));
    assert_true(parsed.marks[1] == parsed.foreign && parsed.marks[0] != 0 && parsed.marks[2] == 0);
    call(CIB_OP_COMMIT, NULL, TRANSACTION(INNER("cib_replace", "nodes", 0, "<nodes><node id='1'/></nodes>")),
         NULL, 0);
    assert_non_null(strstr(story->str, "n3 notifies cib_refresh_notify"));
}

static void the_first_failure_undoes_a_transaction(void **state)
{
    static const struct {
        const char *transaction;
        int rc;
    } cases[] = {
        {TRANSACTION(NEW_STATE("1") NEW_RESOURCE("a") NEW_RESOURCE("a")), -EEXIST},
        {TRANSACTION(NEW_STATE("1") INNER("cib_create", "resources", 0, "<bogus id='a'/>")),
         -PCMK_ERR_SCHEMA_VALIDATION},
        {TRANSACTION(NEW_STATE("1") "<cib_command cib_op='cib_query'/>"), -EOPNOTSUPP},
        {TRANSACTION(NEW_STATE("1") "<cib_command cib_op='cib_bump' cib_host='n1'/>"), -EOPNOTSUPP},
        {TRANSACTION(INNER("cib_commit_transact", "", 0, TRANSACTION(""))), -EOPNOTSUPP},
        {TRANSACTION(NEW_STATE("1") "<cib_command/>"), -EINVAL},
        {NEW_STATE("1"), -EINVAL},
        {NULL, -EINVAL},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        call(CIB_OP_COMMIT, NULL, cases[i].transaction, NULL, cases[i].rc);
        expect_version(0, 0);
        assert_null(xml_find_below(cib_of(0), "node_state", 2));
        assert_null(notified);
    }
    call(CIB_OP_BUMP, NULL, NULL, "cib_callopt='1024'", -EINVAL);
}

static void a_transaction_has_a_limit(void **state)
{
    XML_AUTO xmlNode *transaction = xml_new("cib_transaction");
    g_autofree char *most = NULL, *more = NULL;

    for (unsigned i = 0; i < TRANSACTION_MAX_REQUESTS; i++) {
        xml_add_taken(transaction, parse(NEW_STATE("1")));
    }
    most = xml_text(transaction);
    xml_add_taken(transaction, parse(NEW_STATE("1")));
    more = xml_text(transaction);
    call(CIB_OP_COMMIT, NULL, more, NULL, -E2BIG);
    call(CIB_OP_COMMIT, NULL, most, NULL, 0);
}

static void a_transaction_has_the_rights_of_its_client(void **state)
{
    call(CIB_OP_MODIFY, NULL,
         "<configuration><crm_config><cluster_property_set id='s'><nvpair id='e' name='enable-acl' "
         "value='true'/></cluster_property_set></crm_config><acls><acl_target id='ann'><role id='r'/>"
         "</acl_target><acl_role id='r'><acl_permission id='p' kind='write' xpath='//resources'/></acl_role>"
         "</acls></configuration>",
         NULL, 0);
    call(CIB_OP_COMMIT, NULL, TRANSACTION(NEW_RESOURCE("a") NEW_STATE("1")), "cib_user='ann'", -EACCES);
    expect_version(1, 0);
    call(CIB_OP_COMMIT, NULL, TRANSACTION(NEW_RESOURCE("a")), "cib_user='ann'", 0);
    expect_version(3, 0);
}

static void who_ignores_transactions_gets_a_copy(void **state)
{
    cut[2] = true;
    request(0, CIB_OP_COMMIT, NULL, TRANSACTION(NEW_RESOURCE("a")), NULL);
    deliver_next();
    cut[2] = false;
    assert_int_equal(group.length, 1);
    g_string_truncate(story, 0);
    deliver();
    expect_version(2, 0);
    assert_null(strstr(story->str, "replies"));
}

/* ---- counting up ---- */

static void expect_stored(const char *op, const char *data, const char *more, const char *value)
{
    call(op, "resources", data, more, 0);
    assert_string_equal(xml_get(xml_find_below(cib_of(2), "primitive", 3), "v"), value);
}

static void values_count_up_as_on_the_dc(void **state)
{
    static const char up[] = "<primitive id='a' v='v++'/>", asked[] = "cib_callopt='2048'";

    start_all("3.19.0", NULL);
    expect_stored(CIB_OP_CREATE, up, NULL, "1");
    expect_stored(CIB_OP_MODIFY, up, NULL, "2");
    expect_stored(CIB_OP_MODIFY, up, asked, "3");
    start_all("3.19.5", "<primitive id='a' v='1'/>");
    expect_stored(CIB_OP_MODIFY, up, asked, "2");
    expect_stored(CIB_OP_MODIFY, up, NULL, "v++");
    expect_stored(CIB_OP_REPLACE, "<primitive id='a' v='v+=2'/>", NULL, "v+=2");
    start_all("3.19.5", "<primitive id='a'/>");
    expect_stored(CIB_OP_MODIFY, up, asked, "v++");
    start_all("3.19.5", NULL);
    expect_stored(CIB_OP_CREATE, up, NULL, "v++");
}

/* ---- what a newer DC expects ---- */

static void changes_name_their_client(void **state)
{
    call(CIB_OP_CREATE, "status", "<node_state id='1' uname='n1'/>", NULL, 0);
    assert_string_equal(attr(notified, "cib_clientid"), "c");
    assert_string_equal(attr(notified, "cib_clientname"), "test");
    cib_core_tell_unsaved(nodes[0].core, 1);
    assert_string_equal(attr(last_sent(), "cib_clientname"), "pacemaker-based");
}

/* Pacemaker 3.0.2 does not answer cib_sync_one. */
static void the_copy_of_the_join_ends_the_wait_for_an_answer(void **state)
{
    XML_AUTO xmlNode *cib = cib_with(CRM_FEATURE_SET, 5, NULL), *noop = parse("<x cib_op='noop'/>");

    cut[1] = cut[2] = true;
    cib_core_peer_changed(nodes[0].core, "n1", true);
    cib_core_peer_changed(nodes[0].core, "other", true);
    cib_core_peer_message(nodes[0].core, "other", noop);
    deliver();
    assert_non_null(strstr(story->str, "n1 sends cib_sync_one to other"));
    cut[1] = cut[2] = false;
    assert_true(cib_core_awaits_copy(nodes[0].core));
    call(CIB_OP_BUMP, NULL, NULL, NULL, 0);
    receive_copy(cib, NULL);
    assert_false(cib_core_awaits_copy(nodes[0].core));
    expect_version(5, 0);
}

/* ---- the feature set ---- */

static void expect_mark_of_copy(const char *mark, const char *resource, const char *expected)
{
    XML_AUTO xmlNode *cib = cib_with(mark, 5, resource);

    start_all(CRM_FEATURE_SET, NULL);
    receive_copy(cib, NULL);
    call(CIB_OP_BUMP, NULL, NULL, NULL, 0);
    expect_version(6, 1);
    assert_string_equal(xml_get(cib_of(2), "crm_feature_set"), expected);
}

static void a_member_leaves_a_mark_alone_that_it_follows(void **state)
{
    static const char *const marks[] = {"3.16.2", "3.17.4", "3.19.6", "3.20.0", "3.20.9", "3.21.0", "4.0.0"};

    for (size_t i = 0; i < G_N_ELEMENTS(marks); i++) {
        bool followed = generation_followed(marks[i]);
        g_autofree char *by_the_dc = g_strdup_printf("<cib crm_feature_set='%s'/>", marks[i]);

        expect_mark_of_copy(marks[i], NULL, followed ? marks[i] : CRM_FEATURE_SET);
        call(CIB_OP_MODIFY, NULL, by_the_dc, NULL, followed ? 0 : -EPROTONOSUPPORT);
    }
    expect_mark_of_copy("3.20.0", META(TWO_A_NODE), "3.20.0");
    expect_mark_of_copy("3.21.0", META(TWO_A_NODE), "3.21.0");
}

static void a_saved_file_does_not_raise_the_mark(void **state)
{
    XML_AUTO xmlNode *cib = cib_with("3.16.2", 5, NULL);
    g_autofree char *text = xml_text(cib);

    call(CIB_OP_REPLACE, NULL, text, NULL, 0);
    assert_string_equal(xml_get(cib_of(2), "crm_feature_set"), CRM_FEATURE_SET);
}

static void which_configurations_need_their_mark(void **state)
{
    static const struct {
        const char *resource;
        bool needs;
    } cases[] = {
        {NULL, false},
        {META(TWO_A_NODE), true},
        {META(TWO_A_NODE ANONYMOUS), false},
        {META(TWO_A_NODE "</meta_attributes><meta_attributes id='o'>" ANONYMOUS), false},
        {META(TWO_A_NODE "</meta_attributes><meta_attributes id='o'><rule id='r'/>" ANONYMOUS), true},
        {META("<nvpair id='n' name='clone-node-max' value='1'/>"), false},
        {META("<nvpair id='n' name='migration-threshold' value='-INFINITY'/>"), true},
        {META("<nvpair id='n' name='migration-threshold' value='0'/>"), false},
        {"<rule id='r' score-attribute='a'/>", true},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        XML_AUTO xmlNode *cib = cib_with("3.20.0", 1, cases[i].resource);
        XML_AUTO xmlNode *older = cib_with("3.19.6", 1, cases[i].resource);

        assert_int_equal(cib_needs_3_0_mark(cib), cases[i].needs);
        assert_false(cib_needs_3_0_mark(older));
        xml_set(cib, "validate-with", "pacemaker-4.0");
        assert_false(cib_needs_3_0_mark(cib));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        story_test(a_copy_counts_in_either_spelling),
        story_test(a_copy_has_a_digest_only_where_all_agree_on_it),
        story_test(a_ping_is_answered_in_the_spelling_of_who_asks),
        story_test(the_primary_takes_an_answer_in_either_spelling),
        story_test(a_patch_is_checked_and_travels_without_its_digest),
        story_test(a_notification_has_a_digest_only_where_all_agree_on_it),
        story_test(tabs_and_line_ends_survive_and_keep_the_old_digest),
        story_test(no_new_value_keeps_an_old_member_from_storing),
        story_test(a_transaction_counts_each_request_and_itself),
        story_test(a_transaction_on_the_configuration_is_written_and_leaves_a_mark),
        story_test(the_first_failure_undoes_a_transaction),
        story_test(a_transaction_has_a_limit),
        story_test(a_transaction_has_the_rights_of_its_client),
        story_test(who_ignores_transactions_gets_a_copy),
        story_test(values_count_up_as_on_the_dc),
        story_test(changes_name_their_client),
        story_test(the_copy_of_the_join_ends_the_wait_for_an_answer),
        story_test(a_member_leaves_a_mark_alone_that_it_follows),
        story_test(a_saved_file_does_not_raise_the_mark),
        story_test(which_configurations_need_their_mark),
    };

    return cmocka_run_group_tests_name("cib generations", tests, NULL, NULL);
}
