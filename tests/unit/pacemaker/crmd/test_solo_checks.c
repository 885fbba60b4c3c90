/* Health checks: which executor gets which, and how its findings reach the history. */
#include "tests/unit/pacemaker/crmd/solo.h"

#include "lib/common/config/health_check.h"

#define RECORD "//lrm_resource[@id='r']"
#define READ "cib_query[@section='configuration']"

static const char *with_check(const char *url)
{
    return text("<primitive id='r' class='ocf' provider='pacemaker' type='Dummy'><meta_attributes id='m'>"
                "<nvpair id='check' name='health-check' value='%s'/></meta_attributes></primitive>",
                url);
}

static void configure(const char *url)
{
    forget();
    cib_modify("resources", with_check(url));
}

static void executor_finds(const char *node, const char *url, enum health_state state)
{
    XML_AUTO xmlNode *msg = xml_new("lrmd_notify");
    g_autofree char *digest = health_url_digest(url);

    health_record_write(msg, &(struct health_record){state, digest, "", 0});
    crmd_exec_health(solo.core, &(lrmd_event_t){.node = node, .rsc_id = "r", .xml = msg});
    settle();
}

static void run_r(void)
{
    dc_requests("start", "node1", .uuid = UPSTREAM_UUID);
    dc_requests("monitor", "node1", .interval = 10000, .uuid = UPSTREAM_UUID);
}

static void a_cluster_without_checks_reads_none(void **)
{
    begin_pending();
    add_resource("r");
    assert_false(did(READ));
}

static void a_check_is_there_when_the_controller_starts(void **)
{
    XML_AUTO xmlNode *resource = parsed(with_check("tcp:1"));

    create((struct crmd_settings){.first_life = true});
    xml_add_copy(xml_find_below(solo.cib, "resources", 3), resource);
    settle();
    assert_true(did(READ));
}

static void a_start_brings_the_check_and_a_probe_does_not(void **)
{
    begin_member();
    configure("tcp:1");
    dc_requests("monitor", "node1", .target_rc = OCF_NOT_RUNNING);
    assert_false(did("health"));
    run_r();
    assert_int_equal(times("health"), 1);
    assert_true(
        did("health[@rsc='r'][@url='tcp:1'][@timeout='15000'][following-sibling::run[@task='start']]"));
}

static void an_instance_has_the_check_of_its_primitive(void **)
{
    begin_member();
    configure("tcp:1");
    dc_requests("start", "node1", .rsc = "r:3");
    assert_true(did("health[@rsc='r:3']"));
}

static void a_running_resource_gets_each_change(void **)
{
    begin_member();
    run_r();
    configure("tcp:1");
    assert_true(did("health[@url='tcp:1']"));
    configure("tcp:2");
    assert_true(did("health[@url='tcp:2']"));
    assert_false(did("run") || did("cancel"));
    forget();
    add_resource("other");
    assert_false(did("health"));
    configure("malformed");
    assert_true(did("health[not(@url)]"));
    configure("tcp:2");
    cib_delete("//meta_attributes");
    assert_true(did("health[not(@url)]"));
    forget();
    add_resource("third");
    assert_false(did(READ));
}

static void a_read_is_repeated_if_it_fails_or_is_overtaken(void **)
{
    begin_member();
    run_r();
    hold(READ);
    configure("tcp:1");
    configure("tcp:2");
    answer(0);
    assert_true(did("health[@url='tcp:2']"));
    hold(READ);
    configure("tcp:3");
    answer(-ETIME);
    expire(CRMD_TIMER_CHECKS);
    assert_true(did("health[@url='tcp:3']"));
}

static void a_rule_changes_the_check_in_time(void **)
{
    begin_member();
    run_r();
    cib_modify("resources",
               "<primitive id='r' class='ocf' provider='pacemaker' type='Dummy'>"
               "<meta_attributes id='m'><rule id='rule' score='0'><date_expression id='d' "
               "operation='gt' start='2023-11-14 22:15:00Z'/></rule>"
               "<nvpair id='check' name='health-check' value='tcp:1'/></meta_attributes></primitive>");
    assert_false(did("health"));
    pass(2 * MINUTE);
    assert_true(did("health"));
}

static void a_finding_is_recorded_and_causes_no_transition(void **)
{
    begin_dc();
    configure("tcp:1");
    start_and_monitor("node1");
    forget();
    executor_finds(nullptr, "tcp:1", HEALTH_STATE_UNPROVEN);
    assert_true(cib_has(RECORD "[@health='unproven']"));
    assert_false(did("pe_calc"));
    configure("tcp:2");
    executor_finds(nullptr, "tcp:1", HEALTH_STATE_PASSING);
    assert_true(cib_has(RECORD "[@health='unknown']"));
}

static void a_finding_creates_no_history_and_returns_with_it(void **)
{
    begin_member();
    configure("tcp:1");
    run_r();
    cib_delete(RECORD);
    executor_finds(nullptr, "tcp:1", HEALTH_STATE_PASSING);
    assert_false(cib_has(RECORD));
    monitor_finds("r", OCF_OK);
    assert_true(cib_has(RECORD "[@health='passing']"));
}

static void a_finding_outlasts_a_join(void **)
{
    begin_member();
    configure("tcp:1");
    run_r();
    executor_finds(nullptr, "tcp:1", HEALTH_STATE_PASSING);
    forget();
    hear_offer(2, AS_QUORATE);
    hear_welcome(2, "keeps-claims='true'");
    assert_true(did("join_confirm" RECORD "[@health='passing']"));
    g_autofree char *reported =
        xml_text(xml_find_below(xml_first(solo.effects, "join_confirm"), "node_state", 3));

    executor_finds(nullptr, "tcp:1", HEALTH_STATE_FAILING);
    cib_modify("status", reported);
    assert_true(cib_has(RECORD "[@health='failing']"));
}

static void only_a_remote_executor_of_quorate_gets_checks(void **)
{
    begin_connected();
    configure("tcp:1");
    carry_out("start", "far", ROUTED);
    configure("tcp:2");
    assert_false(did("health"));

    begin_dc();
    solo.hello.executor_life = "first";
    carry_out("start", "node1", CONNECTION);
    configure("tcp:1");
    carry_out("start", "far", ROUTED);
    assert_true(did("health[@node='far']"));
    carry_out("monitor", "far", ROUTED, .interval = 5000);
    executor_finds("far", "tcp:1", HEALTH_STATE_PASSING);
    assert_true(cib_has(FAR RECORD "[@health='passing']"));

    carry_out("migrate_from", "node1", CONNECTION); /* the new host inherits the monitor */
    assert_true(did("health[@node='far']"));
    carry_out("migrate_to", "node1", CONNECTION);
    configure("tcp:2");
    assert_false(did("health"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_cluster_without_checks_reads_none),
        cmocka_unit_test(a_check_is_there_when_the_controller_starts),
        cmocka_unit_test(a_start_brings_the_check_and_a_probe_does_not),
        cmocka_unit_test(an_instance_has_the_check_of_its_primitive),
        cmocka_unit_test(a_running_resource_gets_each_change),
        cmocka_unit_test(a_read_is_repeated_if_it_fails_or_is_overtaken),
        cmocka_unit_test(a_rule_changes_the_check_in_time),
        cmocka_unit_test(a_finding_is_recorded_and_causes_no_transition),
        cmocka_unit_test(a_finding_creates_no_history_and_returns_with_it),
        cmocka_unit_test(a_finding_outlasts_a_join),
        cmocka_unit_test(only_a_remote_executor_of_quorate_gets_checks),
    };

    return cmocka_run_group_tests(tests, nullptr, solo_end);
}
