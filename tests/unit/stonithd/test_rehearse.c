/* The rehearsal of a request to fence c, in a cluster of a, b and c. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <cmocka.h>

#include "lib/common/log.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "stonithd/fencer/rehearse.h"

#define PAIR(name, value) "<nvpair id='p' name='" name "' value='" value "'/>"
#define DEVICE(id, agent, pairs)                                                                             \
    "<primitive id='" id "' class='stonith' type='" agent "'><instance_attributes id='i'>" pairs             \
    "</instance_attributes></primitive>"
#define POWER(id, hosts) DEVICE(id, "fence_x", PAIR("pcmk_host_list", hosts))
#define WATCHDOG(hosts) DEVICE("watchdog", "fence_watchdog", PAIR("pcmk_host_list", hosts))
#define BAN(id, node) "<rsc_location id='" id node "' rsc='" id "' node='" node "' score='-INFINITY'/>"
#define LEVEL(index, ids) "<fencing-level id='l' target-pattern='^c' index='" #index "' devices='" ids "'/>"
#define NO_DEVICE "no remaining node has a device for that"

struct setup {
    const char *devices, *bans, *levels;
    const char *timeout, *record; /* stonith-watchdog-timeout, and what c has recorded of its sbd */
    const char *present;          /* NULL: a and b */
    const char *asker, *only_device;
    bool allow_suicide;
};

static unsigned lines_logged;

static void count_line(const struct log_site *site, va_list args)
{
    lines_logged++;
}

static bool is_present(void *arg, const char *node)
{
    return strstr(text_or(((const struct setup *)arg)->present, "ab"), node) != NULL;
}

static enum fence_agent_mode mode_by_name(void *arg, const device_t *device, const char *node)
{
    if (same_text(device->id, "broken") || (same_text(device->id, "far") && same_text(node, "a"))) {
        return FENCE_AGENT_FAILS;
    }
    return same_text(device->id, "foreign") ? FENCE_AGENT_LACKS_TARGET : FENCE_AGENT_WORKS;
}

static xmlNode *cib_of(const struct setup *s)
{
    g_autofree char *text = g_strdup_printf(
        "<cib><configuration><crm_config><cluster_property_set id='o'>"
        "<nvpair id='t' name='stonith-watchdog-timeout' value='%s'/></cluster_property_set></crm_config>"
        "<nodes><node id='1' uname='a'/><node id='2' uname='b'/><node id='3' uname='c'>"
        "<instance_attributes id='n'><nvpair id='r' name='sbd-watchdog-timeout' value='%s'/>"
        "</instance_attributes></node></nodes><resources>%s</resources><constraints>%s</constraints>"
        "<fencing-topology>%s</fencing-topology></configuration></cib>",
        text_or(s->timeout, "0"), text_or(s->record, "5s"), text_or(s->devices, ""), text_or(s->bans, ""),
        text_or(s->levels, ""));

    return xml_parse(text, NULL);
}

/* A question mark stands for an assumption. */
static char *in_words(const fence_answer_t *answer)
{
    if (!answer->is_fenced) {
        return g_strdup(answer->why_not);
    }
    GString *text = g_string_new(answer->by);

    g_string_append_printf(text, ", level %u:", answer->level);
    for (guint i = 0; i < answer->devices->len; i++) {
        const device_t *device = answer->devices->pdata[i];

        g_string_append_printf(text, " %s%s", device->id,
                               g_ptr_array_find(answer->unlisted, device, NULL) ? "?" : "");
    }
    if (answer->outcome == FENCE_BY_WATCHDOG) {
        g_string_append(text, answer->assumes_sbd ? " sbd?" : " sbd");
    }
    return g_string_free(text, FALSE);
}

static void check(const char *wanted, struct setup s)
{
    XML_AUTO xmlNode *cib = cib_of(&s);
    const fence_question_t question = {.target = "c",
                                       .asker = s.asker,
                                       .allow_suicide = s.allow_suicide,
                                       .only_device = s.only_device,
                                       .is_present = is_present,
                                       .agent = mode_by_name,
                                       .arg = &s};

    log_set_sink(count_line);
    rehearser_t *r = rehearser_new(cib, (struct iso_now){0}, NULL, NULL);
    g_autoptr(fence_answer_t) answer = fencer_rehearse(r, &question);
    g_autofree char *got = in_words(answer);

    rehearser_free(r);
    assert_true(log_set_sink(NULL) == count_line);
    assert_int_equal(lines_logged, 0);
    assert_string_equal(got, wanted);
}
#define ANSWER(wanted, ...) check(wanted, (struct setup){__VA_ARGS__})

static void a_present_node_needs_the_device(void **state)
{
    ANSWER("a, level 0: p", .devices = POWER("p", "c"));
    ANSWER(NO_DEVICE, .devices = POWER("p", "a b"));
    ANSWER("b, level 0: p", .devices = POWER("p", "c"), .bans = BAN("p", "a"));
    ANSWER(NO_DEVICE, .devices = POWER("p", "c"), .bans = BAN("p", "a"), .present = "a");
    ANSWER(NO_DEVICE, .devices = POWER("p", "c"), .present = "");
}

static void the_target_fences_itself_only_if_it_may(void **state)
{
    ANSWER(NO_DEVICE, .devices = POWER("p", "c"), .bans = BAN("p", "a"), .present = "ac");
    ANSWER("c, level 0: p", .devices = POWER("p", "c"), .bans = BAN("p", "a"), .present = "ac",
           .allow_suicide = true);
    ANSWER("c, level 0: p", .devices = POWER("p", "c"), .present = "c");
    ANSWER("a, level 0: p", .devices = POWER("p", "c"), .present = "ac", .asker = "c");
}

static void agents_are_asked_for_their_targets(void **state)
{
    ANSWER("a, level 0: p?", .devices = DEVICE("p", "fence_x", ""));
    ANSWER("a, level 0: p?", .devices = DEVICE("p", "fence_x", PAIR("pcmk_host_check", "status")));
    ANSWER("a, level 0: p?",
           .devices =
               DEVICE("p", "fence_x", PAIR("pcmk_host_check", "dynamic-list") PAIR("pcmk_host_map", "c:2")));
    /* no list has two plugs as one name */
    ANSWER(NO_DEVICE,
           .devices = DEVICE("p", "fence_x",
                             PAIR("pcmk_host_check", "dynamic-list") PAIR("pcmk_host_map", "c:2,3")));
    ANSWER("a, level 0: p?", .devices = DEVICE("p", "fence_x", PAIR("pcmk_host_check", "None")));
    ANSWER(NO_DEVICE, .devices = DEVICE("foreign", "fence_x", ""));
    ANSWER("the device p is not used, because its pcmk_host_check is invalid",
           .devices = DEVICE("p", "fence_x", PAIR("pcmk_host_check", "static_list")));
}

static void levels_are_tried_in_order(void **state)
{
    const char *all = POWER("broken", "c") POWER("p", "c") POWER("q", "c") POWER("far", "c");

    ANSWER("a, level 0: p", .devices = all);
    ANSWER("a, level 3: q p", .devices = all, .levels = LEVEL(1, "broken") LEVEL(3, "q,p"));
    ANSWER("b, level 1: far", .devices = all, .levels = LEVEL(1, "far"));
    ANSWER("the device broken has failed", .devices = all, .levels = LEVEL(1, "p,broken"));
    ANSWER("the remaining nodes lack a device of each fencing level", .devices = all,
           .levels = LEVEL(1, "p,typo"));
    ANSWER("a, level 1: q", .devices = all, .levels = LEVEL(1, "p"), .only_device = "q");
}

static void a_device_in_two_levels_needs_two_nodes(void **state)
{
    struct setup s = {.devices = POWER("broken", "c") POWER("p", "c") POWER("q", "c"),
                      .bans = BAN("q", "b"),
                      .levels = LEVEL(1, "p,broken") LEVEL(2, "p,q")};

    check("a, level 2: p q", s);
    s.present = "a";
    check("the device broken has failed", s);
}

static void the_watchdog_is_the_last_resort(void **state)
{
    const char *broken = POWER("broken", "c");

    ANSWER("a, level 0: sbd", .timeout = "10min");
    ANSWER("a, level 0: sbd", .timeout = "10s", .present = "abc");
    ANSWER("a, level 0: sbd?", .timeout = "-1", .record = "assumed");
    ANSWER("sbd does not run there", .timeout = "10s", .record = "none");
    ANSWER("a, level 0: sbd", .timeout = "10s", .devices = broken);
    ANSWER("the device broken has failed", .timeout = "10s", .devices = broken, .levels = LEVEL(1, "broken"));
    ANSWER("a, level 0: sbd", .timeout = "10s", .devices = broken,
           .levels = LEVEL(1, "broken") LEVEL(2, "watchdog"));
    ANSWER("the device watchdog is not used, because stonith-watchdog-timeout is not set",
           .devices = WATCHDOG("a b c"));
}

static void the_askers_watchdog_list_counts(void **state)
{
    struct setup s = {.timeout = "10s", .devices = WATCHDOG("a b"), .bans = BAN("watchdog", "a")};

    check("the device watchdog lists only other nodes", s);
    s.asker = "a";
    check("a, level 0: sbd", s);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_present_node_needs_the_device),
        cmocka_unit_test(the_target_fences_itself_only_if_it_may),
        cmocka_unit_test(agents_are_asked_for_their_targets),
        cmocka_unit_test(levels_are_tried_in_order),
        cmocka_unit_test(a_device_in_two_levels_needs_two_nodes),
        cmocka_unit_test(the_watchdog_is_the_last_resort),
        cmocka_unit_test(the_askers_watchdog_list_counts),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
