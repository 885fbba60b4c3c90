/* Alerts about services, on three recorders with a group, disks and agents that the test plays.
 * SEEDS in the environment sets the number of seeds of the last test, and SEED its first one. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "lib/common/score.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "tools/alerts/alert_core.h"

constexpr unsigned NODES = 3;
constexpr unsigned SERVICES_MAX = 1000;
constexpr unsigned DEFAULT_SEEDS = 60;
constexpr int64_t EPOCH_MS = 1'800'000'000'000;

struct node {
    alert_core_t *core; /* nullptr: it is off */
    xmlNode *disk;
    GPtrArray *running; /* struct alert_call */
    bool is_cut, is_hung, has_view;
    unsigned seen_version;
    int64_t clock_error_ms;
};

static struct {
    struct node nodes[NODES + 1]; /* by their ids */
    GPtrArray *alerts;
    int64_t ms;
    unsigned services, version;
    enum health health[SERVICES_MAX];
    bool is_starting, agents_hang, agents_fail, lacks_disks, loses_entries;
    GString *said;    /* "STATE " for each message */
    GHashTable *last; /* key -> the last state that the recipient got */
    unsigned most_at_once;
    int64_t since, at; /* of the last message, in seconds of the test */
} w;

static struct alert_now now_of(unsigned id)
{
    return (struct alert_now){w.ms, EPOCH_MS + w.ms + w.nodes[id].clock_error_ms};
}

static bool reaches(unsigned a, unsigned b)
{
    bool are_on = w.nodes[a].core != nullptr && w.nodes[b].core != nullptr;

    return are_on && (a == b || (!w.nodes[a].is_cut && !w.nodes[b].is_cut));
}

static bool has_quorum(unsigned id)
{
    return reaches(id, 1) + reaches(id, 2) + reaches(id, 3) >= 2;
}

static void tell_members(void)
{
    for (unsigned a = 1; a <= NODES; a++) {
        for (unsigned b = 1; w.nodes[a].core != nullptr && b <= NODES; b++) {
            if (reaches(a, b)) {
                alert_core_joined(w.nodes[a].core, b, now_of(a));
            } else {
                alert_core_left(w.nodes[a].core, b, 0);
            }
        }
    }
    w.version++;
}

static void power_on(unsigned id)
{
    w.nodes[id].core = alert_core_new();
    alert_core_receive(w.nodes[id].core, w.nodes[id].disk, now_of(id));
    tell_members();
}

static void power_off(unsigned id)
{
    struct node *n = &w.nodes[id];

    while (n->running->len > 0) {
        alert_call_free(g_ptr_array_steal_index(n->running, 0));
    }
    g_clear_pointer(&n->core, alert_core_free);
    n->has_view = false;
    tell_members();
}

static void cut(unsigned id, bool is_cut)
{
    w.nodes[id].is_cut = is_cut;
    tell_members();
}

static void add_sighting(xmlNode *view, const char *subject, enum health health)
{
    xmlNode *sighting = xml_add(view, "sighting");

    xml_set(sighting, "subject", subject);
    xml_set_int(sighting, "health", health);
    xml_set(sighting, "state",
            same_text(subject, ALERT_QUORUM) ? "no-quorum"
            : health == HEALTH_DOWN          ? "down"
                                             : "degraded");
    xml_set_bool(sighting, "starting", w.is_starting);
}

static void look(unsigned id)
{
    struct node *n = &w.nodes[id];

    if (n->has_view && n->seen_version == w.version && !alert_core_wants_view(n->core, now_of(id))) {
        return;
    }
    XML_AUTO xmlNode *view = xml_new("view");

    xml_set(view, "cluster", "web");
    xml_set_bool(view, "quorum", has_quorum(id));
    add_sighting(view, ALERT_QUORUM, has_quorum(id) ? HEALTH_WELL : HEALTH_DOWN);
    for (unsigned i = 0; has_quorum(id) && i < w.services; i++) {
        g_autofree char *subject = g_strdup_printf("service/s%u", i);

        add_sighting(view, subject, w.health[i]);
    }
    alert_core_judge(n->core, view, w.alerts, now_of(id));
    n->seen_version = w.version;
    n->has_view = true;
}

static void share(unsigned id)
{
    struct node *n = &w.nodes[id];
    xmlNode *stored = w.lacks_disks ? nullptr : alert_core_to_store(n->core);

    if (stored != nullptr) {
        xml_free(n->disk);
        n->disk = stored;
    }
    for (unsigned to = 1; to <= NODES; to++) {
        if (reaches(id, to) && !w.nodes[to].is_hung) {
            alert_core_heard(w.nodes[to].core, id, 0, now_of(to));
        }
    }
    for (xmlNode *part; (part = alert_core_to_send(n->core, now_of(id))) != nullptr; xml_free(part)) {
        for (unsigned to = 1; to <= NODES; to++) {
            if (reaches(id, to) && !w.loses_entries) {
                alert_core_receive(w.nodes[to].core, part, now_of(to));
            }
        }
    }
}

/* The recipient has a message from the start of its agent on, and the core learns that a second later. */
static void step_of(unsigned id)
{
    struct node *n = &w.nodes[id];

    while (!w.agents_hang && n->running->len > 0) {
        alert_core_called(n->core, g_ptr_array_steal_index(n->running, 0), !w.agents_fail, now_of(id));
    }
    if (alert_core_sends(n->core, id, now_of(id))) {
        look(id);
    } else {
        n->has_view = false;
    }
    share(id);
    if (!n->has_view) {
        return;
    }
    g_autoptr(GPtrArray) calls = alert_core_calls(n->core, w.alerts, now_of(id));

    for (guint i = 0; i < calls->len; i++) {
        struct alert_call *call = calls->pdata[i];

        g_string_append_printf(w.said, "%s ", call->state);
        g_hash_table_insert(w.last, g_strdup(call->key), g_strdup(call->state));
        w.since = call->since - EPOCH_MS / 1000;
        w.at = call->at - EPOCH_MS / 1000;
        g_ptr_array_add(n->running, call);
    }
    w.most_at_once = MAX(w.most_at_once, n->running->len);
}

static void pass(unsigned seconds)
{
    for (unsigned i = 0; i < seconds; i++, w.ms += 1000) {
        for (unsigned id = 1; id <= NODES; id++) {
            if (w.nodes[id].core != nullptr && !w.nodes[id].is_hung) {
                step_of(id);
            }
        }
    }
}

static void be(enum health health, unsigned seconds)
{
    for (unsigned i = 0; i < w.services; i++) {
        w.health[i] = health;
    }
    w.version++;
    pass(seconds);
}

#define expect_said(text) (assert_string_equal(w.said->str, (text)), g_string_truncate(w.said, 0))

static void configure(const char *recipients)
{
    g_autofree char *text =
        g_strdup_printf("<alerts><alert id='a' path='/a'>%s</alert></alerts>", recipients);
    XML_AUTO xmlNode *alerts = xml_parse(text, nullptr);

    g_clear_pointer(&w.alerts, g_ptr_array_unref);
    w.alerts = alerts_parse(alerts, (struct iso_now){0});
    w.version++;
}

/* It ends at the second 10 of the test. */
static int set_up(void **)
{
    w = (typeof(w)){.services = 1, .said = g_string_new("")};
    w.last = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    configure("");
    for (unsigned id = 1; id <= NODES; id++) {
        w.nodes[id].running = g_ptr_array_new();
        power_on(id);
    }
    be(HEALTH_WELL, 10);
    return 0;
}

static int tear_down(void **)
{
    for (unsigned id = 1; id <= NODES; id++) {
        power_off(id);
        xml_free(w.nodes[id].disk);
        g_ptr_array_unref(w.nodes[id].running);
    }
    g_ptr_array_unref(w.alerts);
    g_string_free(w.said, TRUE);
    g_hash_table_unref(w.last);
    return 0;
}

static void an_outage_is_one_pair(void **)
{
    be(HEALTH_DOWN, 30);
    expect_said("");
    pass(970);
    expect_said("down ");
    be(HEALTH_WELL, 100);
    expect_said("back ");
    assert_string_equal(g_hash_table_lookup(w.last, "web/service/s0/1800000010"), "back");
    assert_int_equal(w.since, 10);
    assert_int_equal(w.at, 1010);
    be(HEALTH_DOWN, 40);
    assert_int_equal(g_hash_table_size(w.last), 2);
}

static void short_outages_and_planned_stops_send_nothing(void **)
{
    for (int i = 0; i < 3; i++) {
        be(HEALTH_DOWN, 25);
        be(HEALTH_WELL, 35);
    }
    be(HEALTH_INTENDED, 600);
    w.is_starting = true;
    be(HEALTH_DOWN, 200);
    be(HEALTH_WELL, 100);
    expect_said("");
}

static void a_start_is_not_excused_for_ever_nor_after_a_crash(void **)
{
    w.is_starting = true;
    be(HEALTH_DOWN, 35);
    expect_said("down ");
    be(HEALTH_INTENDED, 100);
    expect_said("closed ");
    be(HEALTH_DOWN, 335);
    expect_said("down ");
}

static void flapping_and_a_crash_loop_are_one_message(void **)
{
    for (int i = 0; i < 50; i++) {
        be(HEALTH_DOWN, 7);
        be(HEALTH_WELL, 20);
    }
    be(HEALTH_CRASHING, 600);
    be(HEALTH_WELL, 40);
    expect_said("down back ");
    assert_int_equal(w.since, 10);
}

static void a_lasting_change_is_reported_under_the_same_key(void **)
{
    be(HEALTH_DEGRADED, 100);
    be(HEALTH_DOWN, 20);
    be(HEALTH_DEGRADED, 100);
    expect_said("degraded ");
    be(HEALTH_DOWN, 100);
    be(HEALTH_DEGRADED, 100);
    be(HEALTH_WELL, 100);
    expect_said("down degraded back ");
    assert_int_equal(g_hash_table_size(w.last), 1);
}

static void maintenance_neither_begins_nor_ends_an_outage(void **)
{
    be(HEALTH_DOWN, 20);
    be(HEALTH_UNKNOWN, 5);
    be(HEALTH_DOWN, 20);
    expect_said("");
    pass(20);
    be(HEALTH_UNKNOWN, 600);
    expect_said("down ");
    w.services = 0;
    be(HEALTH_WELL, 40);
    expect_said("closed ");
}

static void each_recipient_has_its_delay(void **)
{
    configure("<recipient id='r1' value='1'/><recipient id='r2' value='2'><meta_attributes id='m'>"
              "<nvpair id='d' name='service-alert-delay' value='5min'/></meta_attributes></recipient>");
    be(HEALTH_DOWN, 200);
    be(HEALTH_WELL, 40);
    expect_said("down back ");
    be(HEALTH_DOWN, 310);
    be(HEALTH_WELL, 40);
    expect_said("down down back back ");
}

static void the_next_sender_goes_on_counting(void **)
{
    be(HEALTH_DOWN, 20);
    power_off(1);
    pass(12);
    expect_said("down ");
    assert_int_equal(w.since, 10);
    be(HEALTH_WELL, 40);
    power_on(1);
    pass(100);
    expect_said("back ");
}

static void a_slow_start_after_the_loss_of_the_sender_is_an_outage(void **)
{
    w.is_starting = true;
    power_off(1);
    be(HEALTH_DOWN, 35);
    expect_said("down ");
}

static void a_message_under_way_is_repeated(void **)
{
    w.agents_hang = true;
    be(HEALTH_DOWN, 35);
    power_off(1);
    w.agents_hang = false;
    be(HEALTH_WELL, 100);
    power_on(1);
    pass(100);
    expect_said("down down back ");
    assert_int_equal(g_hash_table_size(w.last), 1);
}

static void a_hung_sender_is_replaced(void **)
{
    w.nodes[1].is_hung = true;
    be(HEALTH_DOWN, 65);
    expect_said("down ");
}

static void a_late_down_is_followed_by_another_back(void **)
{
    w.agents_hang = true;
    be(HEALTH_DOWN, 35);
    w.nodes[1].is_hung = true;
    w.agents_hang = false;
    be(HEALTH_WELL, 120);
    expect_said("down down back ");
    w.nodes[1].is_hung = false;
    pass(60);
    expect_said("back ");
}

static void no_agent_runs_before_the_group_has_the_entry(void **)
{
    w.loses_entries = true;
    be(HEALTH_DOWN, 100);
    expect_said("");
}

static void the_sender_waits_for_the_entries_of_a_new_member(void **)
{
    power_off(3);
    assert_true(alert_core_sends(w.nodes[1].core, 1, now_of(1)));
    power_on(3);
    assert_false(alert_core_sends(w.nodes[1].core, 1, now_of(1)));
}

static void a_minority_leaves_a_failed_call_to_the_others(void **)
{
    w.agents_fail = true;
    be(HEALTH_DOWN, 35);
    w.agents_fail = false;
    cut(1, true);
    pass(100);
    expect_said("down down no-quorum ");
}

static void a_restart_of_all_nodes_loses_no_back(void **)
{
    be(HEALTH_DOWN, 40);
    for (unsigned id = 1; id <= NODES; id++) {
        power_off(id);
    }
    power_on(2);
    power_on(3);
    be(HEALTH_WELL, 100);
    expect_said("down back ");
}

static void a_minority_reports_only_itself(void **)
{
    cut(1, true);
    be(HEALTH_DOWN, 20);
    be(HEALTH_WELL, 100);
    expect_said("no-quorum ");
    cut(1, false);
    pass(100);
    expect_said("back ");
}

static void a_failed_call_is_repeated_some_times(void **)
{
    w.agents_fail = true;
    be(HEALTH_DOWN, 80);
    expect_said("down ");
    pass(7200);
    expect_said("down down down down down ");
    be(HEALTH_WELL, 40);
    w.agents_fail = false;
    pass(600);
    expect_said("back back ");
}

static void a_failed_call_is_repeated_when_the_outage_ends(void **)
{
    w.agents_fail = true;
    be(HEALTH_DOWN, 1000);
    expect_said("down down down down down ");
    w.agents_fail = false;
    be(HEALTH_WELL, 60);
    expect_said("down back ");
    assert_int_equal(w.at, 1010);
}

static void a_thousand_services_wait_their_turn(void **)
{
    w.services = SERVICES_MAX;
    w.lacks_disks = true; /* which takes most of the time */
    be(HEALTH_DOWN, 170);
    be(HEALTH_WELL, 170);
    assert_int_equal(w.said->len, SERVICES_MAX * strlen("down back "));
    assert_int_equal(g_hash_table_size(w.last), SERVICES_MAX);
    assert_int_equal(w.most_at_once, ALERT_RUNNING_MAX);
}

static void damaged_entries_are_ignored(void **)
{
    static const char *const wrong[] = {nullptr, "-1", "x", "99999999999999999999"};
    static const char *const names[] = {"since", "at", "version", "phase", "health", "reported", "bad-ms"};

    be(HEALTH_DOWN, 40);
    expect_said("down ");
    for (size_t i = 0; i < G_N_ELEMENTS(names) * G_N_ELEMENTS(wrong); i++) {
        XML_AUTO xmlNode *copy = xml_copy(w.nodes[1].disk);
        xmlNode *outage = xml_first(copy, nullptr);

        xml_setf(outage, "key", "%zu", i);
        xml_unset(outage, names[i / G_N_ELEMENTS(wrong)]);
        xml_set(outage, names[i / G_N_ELEMENTS(wrong)], wrong[i % G_N_ELEMENTS(wrong)]);
        alert_core_receive(w.nodes[1].core, copy, now_of(1));
    }
    be(HEALTH_WELL, 40);
    expect_said("back ");
}

/* ---- any order of faults ---- */

static void some_fault(GRand *dice)
{
    unsigned id = (unsigned)g_rand_int_range(dice, 1, NODES + 1);

    switch (g_rand_int_range(dice, 0, 6)) {
    case 0: (w.nodes[id].core != nullptr ? power_off : power_on)(id); break;
    case 1: cut(id, !w.nodes[id].is_cut && g_rand_boolean(dice)); break;
    case 2: w.agents_hang = g_rand_int_range(dice, 0, 3) == 0; break;
    case 3:
        if (w.nodes[id].core == nullptr) {
            power_on(id);
        }
        break;
    default:
        w.health[id - 1] = (enum health)g_rand_int_range(dice, HEALTH_UNKNOWN, HEALTH_DOWN + 1);
        w.version++;
    }
}

static unsigned open_keys(const char *subject)
{
    GHashTableIter iter;
    gpointer key, state;
    unsigned n = 0;

    for (g_hash_table_iter_init(&iter, w.last); g_hash_table_iter_next(&iter, &key, &state);) {
        n += strstr(key, subject) != nullptr && !same_text(state, "back") && !same_text(state, "closed");
    }
    return n;
}

/* When the faults have ended, the recipient knows of the service that stays down, and the last message of
 * every other key closes it. Then nothing more is sent. */
static void run_seed(unsigned seed)
{
    g_autoptr(GRand) dice = g_rand_new_with_seed(seed);

    w.services = NODES;
    for (unsigned id = 1; id <= NODES; id++) {
        w.nodes[id].clock_error_ms = g_rand_int_range(dice, -2000, 2000);
    }
    for (int i = 0; i < 60; i++) {
        some_fault(dice);
        pass((unsigned)g_rand_int_range(dice, 0, g_rand_boolean(dice) ? 4 : 45));
    }
    w.agents_hang = false;
    for (unsigned id = 1; id <= NODES; id++) {
        cut(id, false);
        if (w.nodes[id].core == nullptr) {
            power_on(id);
        }
    }
    be(HEALTH_WELL, 0);
    w.health[0] = HEALTH_DOWN;
    pass(100);
    bool knows_outage = open_keys("/s0/") > 0 && open_keys("/s0/") == open_keys("");

    be(HEALTH_WELL, 40);
    g_string_truncate(w.said, 0);
    pass(100);
    if (!knows_outage || open_keys("") > 0 || w.said->len > 0) {
        fail_msg("seed %u: the outage is %sknown, %u keys stay open, and later came '%s'", seed,
                 knows_outage ? "" : "not ", open_keys(""), w.said->str);
    }
}

static void every_key_is_closed_in_the_end(void **)
{
    unsigned first = (unsigned)int_parse(g_getenv("SEED"), 1);

    for (unsigned i = 0; i < (unsigned)int_parse(g_getenv("SEEDS"), DEFAULT_SEEDS); i++) {
        set_up(nullptr);
        run_seed(first + i);
        tear_down(nullptr);
    }
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(an_outage_is_one_pair),
        TEST(short_outages_and_planned_stops_send_nothing),
        TEST(a_start_is_not_excused_for_ever_nor_after_a_crash),
        TEST(flapping_and_a_crash_loop_are_one_message),
        TEST(a_lasting_change_is_reported_under_the_same_key),
        TEST(maintenance_neither_begins_nor_ends_an_outage),
        TEST(each_recipient_has_its_delay),
        TEST(the_next_sender_goes_on_counting),
        TEST(a_slow_start_after_the_loss_of_the_sender_is_an_outage),
        TEST(a_message_under_way_is_repeated),
        TEST(a_hung_sender_is_replaced),
        TEST(a_late_down_is_followed_by_another_back),
        TEST(no_agent_runs_before_the_group_has_the_entry),
        TEST(the_sender_waits_for_the_entries_of_a_new_member),
        TEST(a_minority_leaves_a_failed_call_to_the_others),
        TEST(a_restart_of_all_nodes_loses_no_back),
        TEST(a_minority_reports_only_itself),
        TEST(a_failed_call_is_repeated_some_times),
        TEST(a_failed_call_is_repeated_when_the_outage_ends),
        TEST(a_thousand_services_wait_their_turn),
        TEST(damaged_entries_are_ignored),
        cmocka_unit_test(every_key_is_closed_in_the_end),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
