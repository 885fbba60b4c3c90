/* Which devices a fencer offers for a target. */
#include "config.h"
#include "tests/unit/stonithd/fencer/shell.h"

#define LIST "run a list - 10s\n"

static void a_device_is_offered_only_for_what_it_can_do(void **state)
{
    static const struct {
        const char *agent, *params, *query;
        bool offered;
    } cases[] = {
        {"fence_list", "pcmk_host_list=node2,NODE3", "", true},
        {"fence_list", "pcmk_host_map=node3:1", "", true},
        {"fence_list", "pcmk_host_list=node30", "", false},
        {"fence_list", "pcmk_host_list=node2", "st_target", true},
        {"fence_list", "pcmk_host_list=node2 pcmk_host_check=none", "", true},
        {"fence_list", "pcmk_host_list=node3 pcmk_host_check=static", "", false},
        {"fence_off", "", "", true},
        {"fence_off", "", "st_device_action", true},
        {"fence_off", "", "st_device_action=on", false},
        {"fence_plain", "", "st_device_action=on", true},
        {"fence_missing", "", "st_device_action=on", false},
        {"fence_plain", "", "st_target=node1", false},
        {"fence_plain", "", "st_target=node1 st_callopt=2", true},
        {"fence_slow", "pcmk_host_list=node2", "", false},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        add_device("a", cases[i].agent, cases[i].params);
        forget();
        query(cases[i].query);
        expect(cases[i].offered ? "offer a\n" : "offer\n");
    }
}

static void a_list_must_name_the_port_of_a_mapped_target(void **state)
{
    static const struct {
        const char *list, *offer;
    } cases[] = {{"vm2\nvm3", LIST "offer a*\n"}, {"node3", LIST "offer\n"}, {"vm2", LIST "offer\n"}};

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        start_over();
        add_device("a", "fence_list", "pcmk_host_check=dynamic-list pcmk_host_map=node3:vm3");
        query("");
        agent_prints("a", cases[i].list);
        expect(cases[i].offer);
    }
}

static void a_list_is_trusted_for_a_minute_or_until_there_is_a_better_one(void **state)
{
    add_device("a", "fence_list", "pcmk_list_retries=1");
    query("st_timeout=0");
    agent_prints("a", "node3");
    expect("run a list - 60s\noffer a*\n");
    pass(60);
    query("");
    query("st_target=node4");
    expect("offer a*\noffer\n");
    pass(1);
    query("");
    agent_exits("a", 1);
    expect(LIST "offer a*\n");
    query("");
    agent_prints("a", "node4");
    expect(LIST "offer\n");
}

static void status_replaces_a_list_that_never_worked_unless_that_is_configured(void **state)
{
    for (int configured = 0; configured <= 1; configured++) {
        start_over();
        add_device("a", "fence_list", configured ? "pcmk_host_check=dynamic-list" : "");
        query("");
        agent_ends("a", (proc_result_t){.timed_out = true, .out = "node3"});
        expect(LIST "offer\n");
        query("");
        expect(configured ? LIST : RUN("a", "status"));
    }
}

static void status_must_find_the_target_on_or_off(void **state)
{
    add_device("a", "fence_list", "pcmk_host_check=status pcmk_status_retries=1");
    add_device("b", "fence_plain", "");
    for (int status = 0; status <= 3; status++) {
        query("");
        expect(RUN("a", "status"));
        assert_string_equal(shell.passed, "- 3 -");
        agent_exits("a", status);
        expect(status == 0 || status == 2 ? "offer b a*\n" : "offer b\n");
    }
}

static bool refuse_arguments(void *arg, const fencer_run_t *run, fence_result_t *failure)
{
    fence_result_set(failure, CRM_EX_INVALID_PARAM, EXEC_ERROR, NULL);
    return false;
}

static void a_status_that_did_not_run_has_not_found_the_target_off(void **state)
{
    shell.effects.run_agent = refuse_arguments;
    add_device("a", "fence_list", "pcmk_host_check=status");
    query("");
    pass(1);
    expect("offer\n");
}

static void a_search_outlives_its_devices(void **state)
{
    add_device("a", "fence_list", "");
    add_device("b", "fence_slow", "");
    query("");
    remove_device("a");
    remove_device("b");
    agent_prints("a", "node3");
    expect("read fence_slow\n" LIST "offer\n");
}

static void a_late_list_does_not_overwrite_a_new_host_list(void **state)
{
    add_device("a", "fence_list", "");
    query("");
    query("");
    configure(RESOURCES(PRIMITIVE("a", "fence_list", "pcmk_host_list", "node3")));
    agent_prints("a", "node4");
    agent_prints("a", "node4");
    expect(LIST LIST "offer a\noffer a*\n");
    query("");
    query("st_target=node4");
    expect("offer a*\noffer\n");
}

static void a_list_from_the_old_address_says_nothing_about_the_new(void **state)
{
    add_device("a", "fence_list", "ip=1");
    query("");
    add_device("a", "fence_list", "ip=2");
    agent_prints("a", "node3");
    expect(LIST LIST);
    agent_prints("a", "node4");
    expect("offer\n");
}

static void searches_and_commands_wait_for_their_own_agents_metadata(void **state)
{
    add_device("a", "fence_slow1", "");
    add_device("b", "fence_slow2", "");
    query("");
    order("st_device_id=a st_device_action=reboot");
    order("st_device_id=b st_device_action=reboot");
    expect("read fence_slow1\nread fence_slow2\n");
    metadata_ends("fence_slow1", true);
    expect(RUN("a", "off"));
    metadata_ends("fence_slow2", false);
    expect("offer a b\n" RUN("b", "off"));
}

static void a_search_goes_on_when_a_hanging_agent_is_replaced(void **state)
{
    add_device("b", "fence_plain", "");
    add_device("a", "fence_slow", "");
    query("");
    add_device("a", "fence_plain", "");
    expect("read fence_slow\noffer b a\n");
}

static void metadata_is_read_again_only_while_a_device_needs_it(void **state)
{
    add_device("a", "fence_slow", "");
    metadata_ends("fence_slow", false);
    pass(10);
    expect("read fence_slow\nread fence_slow\n");
    remove_device("a");
    metadata_ends("fence_slow", false);
    pass(200);
    expect("");
}

static void an_empty_list_is_not_kept(void **state)
{
    add_device("a", "fence_list", "");
    query("");
    agent_prints("a", "\n");
    expect(LIST "offer\n");
    query("");
    agent_prints("a", "node3");
    expect(LIST "offer a*\n");
}

#define LISTING PRIMITIVE("a", "fence_list", "pcmk_list_retries", "1")

static void a_change_of_the_resources_gives_a_failed_list_another_chance(void **state)
{
    configure(RESOURCES(LISTING));
    query("");
    agent_exits("a", 1);
    configure(RESOURCES(LISTING "<primitive id='web' class='ocf' provider='p' type='t'/>"));
    forget();
    query("");
    expect(LIST);
}

/* Pacemaker 3.0.1 looks for it in 2, which was "status". The older ones look in 32. */
static void an_offer_to_a_peer_has_on_in_both_places(void **state)
{
    add_device("a", "fence_plain", "pcmk_host_list=node3");
    query("st_target=node3 st_device_action=on");
    assert_string_equal(field(shell.sent, "st_device_support_flags"), "38");
    add_device("a", "fence_status", "pcmk_host_list=node3");
    query("st_target=node3 st_device_action=off");
    assert_string_equal(field(shell.sent, "st_device_support_flags"), "0");
}

static void a_user_with_acls_gets_no_parameters(void **state)
{
    fence_message_t request = {.kind = ST_FIND, .op = "st_query", .action = "off", .caller.id = "c1"};

    assert_true(add_device("power", "fence_plain", "password=sesame"));
    fencer_on_request(shell.fencer, &request, false);
    assert_string_equal(field(shell.sent, "password"), "sesame");
    request.hides_params = true;
    fencer_on_request(shell.fencer, &request, false);
    assert_string_equal(field(shell.sent, "id"), "power");
    assert_string_equal(field(shell.sent, "password"), "-");
    forget();
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_device_is_offered_only_for_what_it_can_do),
        TEST(a_list_must_name_the_port_of_a_mapped_target),
        TEST(a_list_is_trusted_for_a_minute_or_until_there_is_a_better_one),
        TEST(status_replaces_a_list_that_never_worked_unless_that_is_configured),
        TEST(status_must_find_the_target_on_or_off),
        TEST(a_status_that_did_not_run_has_not_found_the_target_off),
        TEST(a_search_outlives_its_devices),
        TEST(a_late_list_does_not_overwrite_a_new_host_list),
        TEST(a_list_from_the_old_address_says_nothing_about_the_new),
        TEST(searches_and_commands_wait_for_their_own_agents_metadata),
        TEST(a_search_goes_on_when_a_hanging_agent_is_replaced),
        TEST(metadata_is_read_again_only_while_a_device_needs_it),
        TEST(an_empty_list_is_not_kept),
        TEST(a_change_of_the_resources_gives_a_failed_list_another_chance),
        TEST(an_offer_to_a_peer_has_on_in_both_places),
        TEST(a_user_with_acls_gets_no_parameters),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
