/* The table of devices, the levels and the watchdog's list as they change (fencer.md §8.11). */
#include "config.h"
#include "tests/unit/stonithd/fencer/shell.h"

#include "lib/common/text.h"

#define A_AT(ip) RESOURCES(PRIMITIVE("a", "fence_plain", "ip", ip))
#define TIMEOUT(value) OPTION("stonith-watchdog-timeout", value)
#define WATCHDOG_FOR(list) RESOURCES(PRIMITIVE("watchdog", "fence_watchdog", "pcmk_host_list", list))
#define LEVEL(devices)                                                                                       \
    "<fencing-topology><fencing-level id='l' target='node3' index='1' devices='" devices                     \
    "'/></fencing-topology>"
#define MONITOR_A "st_device_id=a st_device_action=monitor"

static const char *all_devices(void)
{
    forget();
    query("st_target");
    return take_narration();
}

static void change_device_a(char event)
{
    switch (event) {
    case 'C': configure(A_AT("1")); break;
    case 'D': configure(A_AT("2")); break;
    case 'c': configure(RESOURCES("")); break;
    case 'o': configure(A_AT("1") OPTION("symmetric-cluster", "false")); break;
    case 'b':
        configure(
            A_AT("1") "<constraints><rsc_location id='l' rsc='a' node='node1' score='-1'/></constraints>");
        break;
    case 'R': assert_true(add_device("a", "fence_plain", "ip=1")); break;
    default: remove_device("a"); break;
    }
}

/* C configures the device, D changes it, c deletes it, b bans it, and o does so by an option. R registers it,
 * as its start does, and r takes that back. */
static void a_device_stays_while_it_is_configured_or_only_registered(void **state)
{
    static const struct {
        const char *events, *ip;
        bool started;
    } cases[] = {
        {"r", "-", false},    {"C", "1", false},   {"R", "1", true},    {"Rr", "-", false},
        {"Rc", "1", true},    {"Cc", "-", false},  {"Cb", "-", false},  {"Co", "1", false},
        {"oC", "1", false},   {"CR", "1", true},   {"CRr", "1", false}, {"RCr", "1", false},
        {"CRc", "1", true},   {"CD", "2", false},  {"CRD", "2", true},  {"DR", "1", true},
        {"CRcr", "-", false}, {"CRb", "-", false},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        start_over();
        for (const char *event = cases[i].events; *event != '\0'; event++) {
            change_device_a(*event);
        }
        assert_string_equal(all_devices(), cases[i].ip[0] == '-' ? "offer\n" : "offer a\n");
        assert_string_equal(field(shell.sent, "ip"), cases[i].ip);
        client_asks("st_execute", MONITOR_A);
        assert_int_equal(strcmp(take_narration(), RUN("a", "monitor")) == 0, cases[i].started);
    }
}

static void a_waiting_command_follows_only_a_started_devices_new_configuration(void **state)
{
    static const struct {
        const char *before;
        char change;
        const char *at_once, *after_the_first;
    } cases[] = {
        {"C", 'R', "", SUCCEEDED("a") RUN("a", "off")}, {"CR", 'D', RUN("a", "off"), SUCCEEDED("a")},
        {"C", 'D', REMOVED("a"), SUCCEEDED("a")},       {"RD", 'R', REMOVED("a"), SUCCEEDED("a")},
        {"CR", 'b', REMOVED("a"), SUCCEEDED("a")},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        start_over();
        for (const char *event = cases[i].before; *event != '\0'; event++) {
            change_device_a(*event);
        }
        order("");
        order("");
        forget();
        change_device_a(cases[i].change);
        expect(cases[i].at_once);
        agent_exits("a", 0);
        expect(cases[i].after_the_first);
    }
}

static void a_delayed_command_uses_the_corrected_password(void **state)
{
    add_device("a", "fence_plain", "password=wrong");
    order("st_delay=5");
    configure(RESOURCES(PRIMITIVE("a", "fence_plain", "password", "right")));
    pass(4);
    expect("");
    pass(1);
    assert_string_equal(shell.passed, "- 0 right");
}

static void a_stopped_device_is_no_longer_verified(void **state)
{
    change_device_a('R');
    client_asks("st_execute", MONITOR_A);
    agent_exits("a", 0);
    change_device_a('C');
    assert_string_equal(all_devices(), "offer a*\n");
    change_device_a('r');
    assert_string_equal(all_devices(), "offer a\n");
}

static void only_an_installed_agent_has_a_namespace(void **state)
{
    configure(A_AT("1"));
    query("");
    expect_fields(shell.sent, "namespace=stonith-ng");
    configure(RESOURCES(PRIMITIVE("a", "fence_missing", "ip", "1")));
    query("");
    expect_fields(shell.sent, "agent=fence_missing namespace=-");
}

/* node1 is alone, and answers its own query. */
static void fence_lost_node3(void)
{
    leaves("node2");
    leaves("node3");
    client_asks("st_fence", "");
    loop_back();
    forget();
    loop_back();
}

static void levels_are_read_when_their_section_changes(void **state)
{
    configure(LEVEL("b"));
    configure(LEVEL("b") A_AT("1"));
    assert_string_equal(shell.notices->str, "st_level_add(node3[1]) ");
    fence_lost_node3();
    expect("everybody hears 1/10 of -\n");
    configure(LEVEL("a") A_AT("1"));
    fence_lost_node3();
    expect_fields(shell.sent, "st_op=st_fence st_device_id=a");
    configure(A_AT("1"));
    fence_lost_node3();
    expect_fields(shell.sent, "st_op=st_fence st_device_id=-");
}

static const struct {
    const char *configuration;
    const char *list; /* as an executor gets it, with escaped newlines */
    bool resets_node1;
    unsigned wait_s; /* for node3; 0: it is not fenced */
} watchdogs[] = {
    {"", "-", false, 0},
    {WATCHDOG_FOR("node1 node3"), "-", false, 0},
    {TIMEOUT("5s"), "", true, 5},
    {TIMEOUT("-1") RESOURCES(PRIMITIVE("a", "fence_plain", "pcmk_host_list", "node2")), "", true, 8},
    {TIMEOUT("5s") WATCHDOG_FOR("node1 node3"), "node1\\nnode3\\n", true, 5},
    {TIMEOUT("5s") WATCHDOG_FOR("node1"), "node1\\n", true, 0},
    {TIMEOUT("6s") WATCHDOG_FOR("node3"), "node3\\n", false, 6},
    {TIMEOUT("5s") RESOURCES(PRIMITIVE("watchdog", "fence_watchdog", "x", "y")), "", true, 5},
};

static void check_watchdog(size_t i)
{
    client_asks("st_execute", "st_device_id=watchdog st_device_action=list");
    assert_string_equal(field(shell.sent, "st_output"), watchdogs[i].list);
    client_asks("st_execute", "st_device_id=watchdog st_device_action=monitor");
    expect_fields(shell.sent, watchdogs[i].list[0] == '-' ? "op-status=10" : "op-status=0 st_output=-");
    fence_lost_node3();
    for (unsigned s = 0; s < watchdogs[i].wait_s; s++) {
        expect("");
        pass(1);
    }
    expect(watchdogs[i].wait_s > 0 ? "everybody hears 0/0 of -\n" : "everybody hears 1/10 of -\n");
    order("st_target=node1 st_delay=30");
    expect(watchdogs[i].resets_node1 ? "reset\n"
                                     : "node2 hears 1/10 of -: No device configured for target 'node1'\n");
}

static void the_watchdog_covers_its_present_list_whatever_was_before(void **state)
{
    for (size_t before = 0; before < G_N_ELEMENTS(watchdogs); before += 2) {
        for (size_t i = 0; i < G_N_ELEMENTS(watchdogs); i++) {
            start_over();
            configure(watchdogs[before].configuration);
            configure(watchdogs[i].configuration);
            expect("");
            check_watchdog(i);
        }
    }
}

static void a_watchdog_needs_its_id_its_agent_and_the_option(void **state)
{
    assert_false(add_device("watchdog", "fence_watchdog", ""));
    configure(TIMEOUT("5s"));
    assert_false(add_device("watchdog", "fence_plain", ""));
    assert_false(add_device("a", "fence_watchdog", ""));
    assert_true(add_device("watchdog", "fence_watchdog", ""));
    assert_true(add_device("watchdog", "fence_watchdog", "pcmk_host_list=node2"));
    client_asks("st_execute", "st_device_id=watchdog st_device_action=monitor");
    expect("client hears 0/0 of -\n");
}

static void only_a_fencing_resets_the_node(void **state)
{
    configure(TIMEOUT("5s"));
    add_device("old", "#watchdog", "");
    client_asks("st_execute", "st_device_id=watchdog st_device_action=status");
    order("st_target=node1 st_device_id=watchdog st_device_action=on");
    expect("client hears 0/0 of watchdog\n" SUCCEEDED("watchdog"));
    order("st_target=node1 st_device_id=old");
    expect("reset\n");
}

static void a_started_watchdog_resets_nothing_once_the_option_is_off(void **state)
{
    shell.has_watchdog_agent = true;
    configure(TIMEOUT("5s"));
    add_device("watchdog", "fence_watchdog", "");
    expect("read fence_watchdog\n");
    metadata_ends("fence_watchdog", true);
    configure("");
    order("st_target=node1");
    expect("run watchdog off node1 10s\n");
}

/* The owner's wait is running already. */
static void an_order_to_reset_does_not_wait_for_metadata(void **state)
{
    shell.has_watchdog_agent = true;
    configure(TIMEOUT("5s"));
    order("st_target=node1 st_device_id=watchdog");
    expect("read fence_watchdog\nreset\n");
}

static void a_node_that_leaves_the_list_no_longer_offers_its_watchdog(void **state)
{
    configure(TIMEOUT("5s") WATCHDOG_FOR("node2"));
    add_device("watchdog", "fence_watchdog", "pcmk_host_list=node1");
    assert_string_equal(all_devices(), "offer watchdog\n");
    add_device("watchdog", "fence_watchdog", "pcmk_host_list=node2");
    assert_string_equal(all_devices(), "offer\n");
}

static void the_fencing_of_another_node_never_resets_this_one(void **state)
{
    static const char *const parameters[] = {"pcmk_host_check=none", "pcmk_host_check=status",
                                             "pcmk_host_map=node1:node1;node3:node3"};

    configure(TIMEOUT("5s"));
    for (size_t i = 0; i < G_N_ELEMENTS(parameters); i++) {
        assert_true(add_device("watchdog", "fence_watchdog", parameters[i]));
        order("st_target=node3");
        expect("node2 hears 1/10 of -: No device configured for target 'node3'\n");
    }
}

static void fencing_waits_for_the_first_configuration(void **state)
{
    for (int is_relayed = 0; is_relayed <= 1; is_relayed++) {
        start_over();
        fencer_expect_configuration(shell.fencer);
        if (is_relayed) {
            peer_asks("node3", "st_relay", "st_device_action=reboot");
        } else {
            client_asks("st_fence", "st_device_action=reboot");
        }
        assert_string_not_equal(field(shell.sent, "st_op"), "st_query");
        configure(LEVEL("a,b"));
        expect_fields(shell.sent, "st_op=st_query st_target=node3");
        assert_true(xml_int_or(shell.sent, "st_callopt", 0) & ST_OPT_TOPOLOGY);
    }
}

static void queries_wait_for_the_first_configuration(void **state)
{
    for (int of_peer = 0; of_peer <= 1; of_peer++) {
        start_over();
        fencer_expect_configuration(shell.fencer);
        if (of_peer) {
            query("st_target");
        } else {
            client_asks("st_query", "st_target");
        }
        expect("");
        configure(A_AT("1"));
        expect("offer a\n");
    }
}

#define DEFAULTS(pairs) "<rsc_defaults><meta_attributes id='m'>" pairs "</meta_attributes></rsc_defaults>"
#define STOPPED "<nvpair id='t' name='target-role' value='Stopped'/>"

static void a_change_of_existing_defaults_takes_devices_away(void **state)
{
    configure(A_AT("1"));
    configure(A_AT("1") DEFAULTS(STOPPED));
    assert_string_equal(all_devices(), "offer a\n");
    configure(A_AT("1") DEFAULTS(""));
    configure(A_AT("1") DEFAULTS(STOPPED));
    assert_string_equal(all_devices(), "offer\n");
}

/* How node1's fencing of node3 ends, if no fencer has a device. "-": it has not ended after 60 s. */
static const char *outcome_with_ring(const char *name_of_3, size_t members, size_t members_later,
                                     void (*node3_leaves)(const char *node))
{
    static const uint32_t ids[] = {1, 2, 3};
    const char *const names[] = {"node1", "node2", name_of_3};

    configure(TIMEOUT("20"));
    fencer_on_ring(shell.fencer, ids, names, members);
    leaves("node2");
    node3_leaves("node3");
    client_asks("st_fence", "");
    loop_back(); /* the query */
    loop_back(); /* the answer */
    pass(5);
    fencer_on_ring(shell.fencer, ids, names, members_later);
    for (int i = 0; i < 60 && !same_text(field(shell.sent, "st_op"), "st_notify"); i++) {
        pass(1);
    }
    static char outcome[2];

    g_strlcpy(outcome, field(shell.sent, "rc-code"), sizeof(outcome));
    start_over();
    return outcome;
}

static void a_wait_goes_on_only_for_a_node_that_is_back_without_pacemaker(void **state)
{
    assert_string_equal(outcome_with_ring("node3", 2, 3, goes_dark), "0");
    shell.peers_run_pacemaker = true;
    assert_string_equal(outcome_with_ring("node3", 2, 3, goes_dark), "1");
}

static void only_a_node_outside_the_ring_is_left_to_its_watchdog(void **state)
{
    for (int unnamed = 0; unnamed <= 1; unnamed++) {
        const char *name = unnamed ? NULL : "NODE3";

        assert_string_equal(outcome_with_ring(name, 2, 2, leaves), "0");
        assert_string_equal(outcome_with_ring(name, 3, 2, leaves), "0");
        assert_string_equal(outcome_with_ring(name, 3, 3, leaves), "1");
        assert_string_equal(outcome_with_ring(name, 2, 3, leaves), "1");
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(queries_wait_for_the_first_configuration),
        TEST(fencing_waits_for_the_first_configuration),
        TEST(a_device_stays_while_it_is_configured_or_only_registered),
        TEST(a_waiting_command_follows_only_a_started_devices_new_configuration),
        TEST(a_delayed_command_uses_the_corrected_password),
        TEST(a_stopped_device_is_no_longer_verified),
        TEST(only_an_installed_agent_has_a_namespace),
        TEST(levels_are_read_when_their_section_changes),
        TEST(the_watchdog_covers_its_present_list_whatever_was_before),
        TEST(a_watchdog_needs_its_id_its_agent_and_the_option),
        TEST(only_a_fencing_resets_the_node),
        TEST(a_started_watchdog_resets_nothing_once_the_option_is_off),
        TEST(an_order_to_reset_does_not_wait_for_metadata),
        TEST(a_node_that_leaves_the_list_no_longer_offers_its_watchdog),
        TEST(the_fencing_of_another_node_never_resets_this_one),
        TEST(a_change_of_existing_defaults_takes_devices_away),
        TEST(a_wait_goes_on_only_for_a_node_that_is_back_without_pacemaker),
        TEST(only_a_node_outside_the_ring_is_left_to_its_watchdog),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
