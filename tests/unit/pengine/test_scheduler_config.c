/* What the scheduler makes of options, meta-attributes, operations and location rules. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>
#include <glib.h>

#include "config_defaults.h"
#include "lib/common/xml/xml.h"
#include "pengine/inspect.h"
#include "pengine/pengine.h"

#define NOW 1700000000
#define OLD "validate-with='pacemaker-3.9' crm_feature_set='3.19.6'"
#define NEW "validate-with='pacemaker-4.0'"
#define MARKED "validate-with='pacemaker-3.9' crm_feature_set='3.20.0'"

#define PAIR(name, value) "<nvpair id='" name "' name='" name "' value='" value "'/>"
#define BLOCK(tag, score, body) "<" tag " id='block' score='" score "'>" body "</" tag ">"
#define META(body) BLOCK("meta_attributes", "0", body)
#define DUMMY(body) "<primitive id='x' class='ocf' provider='pacemaker' type='Dummy'>" body "</primitive>"
#define OP(attributes, body) "<operations><op id='op' " attributes ">" body "</op></operations>"
#define START(body) DUMMY(OP("name='start' interval='0'", body))
#define TIMEOUT(score, value) BLOCK("meta_attributes", score, PAIR("timeout", value))
#define DEVICE "<primitive id='f' class='stonith' type='fence_dummy'/>"
#define IS(node) "<expression id='e' attribute='#uname' operation='eq' value='" node "'/>"
#define RULE(attributes, body)                                                                               \
    "<rsc_location id='l' rsc='x'><rule id='r' " attributes ">" body "</rule></rsc_location>"
#define PREFER(node) "<rsc_location id='p' rsc='x' node='" node "' score='5'/>"
#define UP(id, name, body)                                                                                   \
    "<node_state id='" id "' uname='" name                                                                   \
    "' in_ccm='true' crmd='online' join='member' expected='member'>" body "</node_state>"
#define LOST(id, name)                                                                                       \
    "<node_state id='" id "' uname='" name "' in_ccm='false' crmd='offline' join='down' expected='member'/>"
#define TRANSIENT(body) "<transient_attributes id='t'>" body "</transient_attributes>"
#define FENCING PAIR("fencing-enabled", "true")

/* What is left out has a default: three nodes that are up, with quorum, without fencing. */
struct input {
    const char *marks, *options, *resources, *constraints, *status;
    bool no_quorum;
};

static xmlNode *cib;
static pe_sched *s;
static unsigned errors;

static void count_error(void *arg, enum pe_severity severity, const char *function, const char *text)
{
    (void)arg;
    (void)function;
    (void)text;
    errors += severity == PE_ERROR;
}

static int forget(void **state)
{
    (void)state;
    if (s != NULL) {
        pe_free(s);
    }
    xml_free(cib);
    s = NULL;
    cib = NULL;
    errors = 0;
    return 0;
}

static const char *given_or(const char *text, const char *fallback)
{
    return text != NULL ? text : fallback;
}

static void decide(struct input in)
{
    static const struct pe_hooks hooks = {.message = count_error, .least = PE_WARNING};
    g_autofree char *text = g_strdup_printf(
        "<cib %s have-quorum='%d' dc-uuid='1'><configuration><crm_config><cluster_property_set id='o'>%s"
        "</cluster_property_set></crm_config><nodes><node id='1' uname='a'/><node id='2' uname='b' "
        "score='7'/>"
        "<node id='3' uname='c'/></nodes><resources>%s</resources><constraints>%s</constraints>"
        "</configuration><status>%s</status></cib>",
        given_or(in.marks, OLD), !in.no_quorum, given_or(in.options, PAIR("stonith-enabled", "false")),
        given_or(in.resources, DUMMY("")), given_or(in.constraints, ""),
        given_or(in.status, UP("1", "a", "") UP("2", "b", "") UP("3", "c", "")));

    forget(NULL);
    cib = xml_parse_strict(text, strlen(text), NULL);
    assert_non_null(cib);
    s = pe_schedule(&(struct pe_input){.cib = cib, .now = {.epoch = NOW}, .hooks = &hooks});
    assert_non_null(s);
}

#define DECIDE(...) decide((struct input){__VA_ARGS__})

static const char *place(void)
{
    const pe_rsc *r = pe_rsc_by_id(s, "x");

    return r->assigned != NULL ? r->assigned->name : "nowhere";
}

/* An attribute of the graph's action for that task, and for that node unless it is NULL. */
static const char *in_graph(const char *task, const char *node, const char *name)
{
    xml_foreach(synapse, s->graph, "synapse") {
        const xmlNode *action = xml_first(xml_first(synapse, "action_set"), NULL);

        if (g_strcmp0(xml_get(action, "operation"), task) == 0 &&
            (node == NULL || g_strcmp0(xml_get(action, "on_node"), node) == 0)) {
            return given_or(xml_get(xml_first(action, "attributes"), name), "unset");
        }
    }
    return "no action";
}

static bool is_fenced(const char *node)
{
    return strcmp(in_graph("stonith", node, "CRM_meta_stonith_action"), "no action") != 0;
}

/* ---- options ---- */

static void a_new_name_wins_even_when_invalid(void **state)
{
    (void)state;
    DECIDE(.options = PAIR("fencing-enabled", "false"));
    assert_false(s->stonith_enabled);
    DECIDE(.options = PAIR("stonith-enabled", "false") PAIR("fencing-enabled", "perhaps"));
    assert_true(s->stonith_enabled);
    DECIDE(.options = PAIR("stonith_enabled", "false")); /* only the upgrade of an old schema renames it */
    assert_true(s->stonith_enabled);
    DECIDE(.options = PAIR("fencing-action", "off") PAIR("fencing-timeout", "7s")
               PAIR("stop-removed-resources", "false") PAIR("cancel-removed-actions", "false"));
    assert_string_equal(s->stonith_action, "off");
    assert_string_equal(xml_get(s->graph, "stonith-timeout"), "7s");
    assert_false(s->stop_orphans || s->stop_orphan_actions);
}

static const char *configured(const void *pairs, const char *name)
{
    for (const char *const *pair = pairs; *pair != NULL; pair += 2) {
        if (strcmp(pair[0], name) == 0) {
            return pair[1];
        }
    }
    return NULL;
}

static const char *misread(const char *new_value, const char *former_value)
{
    const char *pairs[] = {"fencing-watchdog-timeout", new_value, "stonith-watchdog-timeout", former_value,
                           NULL};
    const struct option_source source = {.get = configured, .configured = pairs};

    return given_or(cluster_option_misread(cluster_option_find(pairs[0]), &source), "agrees");
}

static void what_older_nodes_see_is_known(void **state)
{
    (void)state;
    assert_string_equal(misread("10", NULL), "0");
    assert_string_equal(misread("0", "10"), "10");
    assert_string_equal(misread("-1", "0"), "0");
    assert_string_equal(misread("10s", "10"), "agrees");
    assert_string_equal(misread(NULL, "10"), "agrees");
}

static void metadata_has_the_former_names(void **state)
{
    size_t n, found = 0;
    g_autofree struct option_def *defs = cluster_options_listed(OPTION_CONTROLLER, &n);

    (void)state;
    for (size_t i = 0; i < n; i++) {
        assert_false(g_str_has_prefix(defs[i].name, "fencing-"));
        found += strcmp(defs[i].name, "stonith-watchdog-timeout") == 0 && strcmp(defs[i].type, "time") == 0;
    }
    assert_int_equal(found, 1);
}

static void fence_is_another_word_for_suicide(void **state)
{
    (void)state;
    DECIDE(.options = PAIR("no-quorum-policy", "fence"), .resources = DEVICE);
    assert_int_equal(s->no_quorum_policy, QUORUM_SUICIDE);
}

static void a_member_that_never_joins_is_fenced_in_time(void **state)
{
    const char *status = UP("1", "a", "")
        UP("2", "b", "") "<node_state id='3' uname='c' in_ccm='1699999900' crmd='0' join='down'/>";

    (void)state;
    DECIDE(.options = FENCING, .resources = DEVICE, .status = status);
    assert_false(is_fenced("c"));
    DECIDE(.options = PAIR("node-pending-timeout", "101"), .resources = DEVICE, .status = status);
    assert_false(is_fenced("c"));
    assert_int_equal(s->recheck_by, NOW + 1);
    DECIDE(.options = PAIR("node-pending-timeout", "100"), .resources = DEVICE, .status = status);
    assert_true(is_fenced("c"));
}

#define CONNECTION "id='far' class='ocf' provider='pacemaker' type='remote'"
#define RESULT(name, task, interval, call, rc)                                                               \
    "<lrm_rsc_op id='far_" name "' operation='" task "' operation_key='far_" task "_" interval "' "          \
    "interval='" interval "' call-id='" call "' rc-code='" rc "' op-status='0' crm_feature_set='3.16.1' "    \
    "transition-key='1:1:0:00000000-0000-4000-8000-000000000000'/>"
#define HISTORY(body)                                                                                        \
    "<lrm><lrm_resources><lrm_resource " CONNECTION ">" body "</lrm_resource></lrm_resources></lrm>"

static void a_remote_node_is_not_fenced_without_quorum(void **state)
{
    struct input in = {
        .no_quorum = true,
        .options = FENCING,
        .resources = DEVICE "<primitive " CONNECTION "/>",
        .status = UP("1", "a",
                     HISTORY(RESULT("last_0", "start", "0", "1", "0")
                                 RESULT("last_failure_0", "monitor", "20000", "2", "1"))) LOST("2", "b")
            LOST("3", "c") "<node_state id='far' uname='far' remote_node='true' in_ccm='true'/>",
    };

    (void)state;
    decide(in);
    assert_false(is_fenced("far"));
    in.options = PAIR("fence-remote-without-quorum", "true");
    decide(in);
    assert_true(is_fenced("far"));
}

/* ---- what has another meaning in a CIB of Pacemaker 3.0 ---- */

static void fencing_is_concurrent_by_default(void **state)
{
    (void)state;
    DECIDE(.marks = OLD);
    assert_int_equal(s->concurrent_fencing, DEFAULT_CONCURRENT_FENCING);
    DECIDE(.marks = "validate-with='pacemaker-next'");
    assert_int_equal(s->concurrent_fencing, DEFAULT_CONCURRENT_FENCING);
    DECIDE(.marks = NEW);
    assert_true(s->concurrent_fencing);
    DECIDE(.marks = MARKED);
    assert_true(s->concurrent_fencing);
    DECIDE(.marks = OLD, .options = PAIR("concurrent-fencing", "false"));
    assert_false(s->concurrent_fencing);
    DECIDE(.marks = NEW, .options = PAIR("concurrent-fencing", "false"));
    assert_false(s->concurrent_fencing);
}

#define CLONE(meta) "<clone id='k'>" META(PAIR("clone-node-max", "2") meta) DUMMY("") "</clone>"

static void several_instances_on_a_node_are_unique(void **state)
{
    (void)state;
    DECIDE(.marks = OLD, .resources = CLONE(""));
    assert_false(pe_rsc_by_id(s, "k")->unique);
    DECIDE(.marks = NEW, .resources = CLONE(""));
    assert_true(pe_rsc_by_id(s, "k")->unique && pe_rsc_by_id(s, "x:0")->unique);
    DECIDE(.marks = NEW, .resources = CLONE(PAIR("globally-unique", "false")));
    assert_false(pe_rsc_by_id(s, "k")->unique);
}

static void a_negative_threshold_is_infinite(void **state)
{
    (void)state;
    DECIDE(.marks = OLD, .resources = DUMMY(META(PAIR("migration-threshold", "-1"))));
    assert_int_equal(pe_rsc_by_id(s, "x")->threshold, 1);
    DECIDE(.marks = NEW, .resources = DUMMY(META(PAIR("migration-threshold", "-1"))));
    assert_int_equal(pe_rsc_by_id(s, "x")->threshold, SCORE_INF);
    DECIDE(.marks = OLD, .resources = DUMMY(META(PAIR("migration-threshold", "many"))));
    assert_int_equal(pe_rsc_by_id(s, "x")->threshold, SCORE_INF);
}

static void a_node_without_the_score_attribute_is_left_out(void **state)
{
    const char *constraints = PREFER("c") RULE("score-attribute='speed'", IS("c"));

    (void)state;
    DECIDE(.marks = OLD, .constraints = constraints);
    assert_string_not_equal(place(), "c");
    DECIDE(.marks = NEW, .constraints = "<rsc_location id='p' rsc='x' node='c' score='50'/>" RULE(
                             "score-attribute='speed'", IS("c")));
    assert_string_equal(place(), "c");
}

/* ---- constraints ---- */

static void the_role_started_is_no_role(void **state)
{
    (void)state;
    DECIDE(.constraints = RULE("score='100' role='Started'", IS("c")));
    assert_string_equal(place(), "c");
}

static void or_does_not_add_the_nodes_score(void **state)
{
    (void)state;
    DECIDE(.constraints = RULE("score='100' boolean-op='or'", IS("b")));
    assert_int_equal(pe_rsc_by_id(s, "x")->locations.v[0]->nodes[0].score, 100);
}

static void a_faulty_constraint_is_ignored(void **state)
{
    static const char *const faulty[] = {
        "<rsc_location id='l' rsc='x' node='c' score='much'/>",
        "<rsc_location id='l' rsc='x' node='c' score='100' role='Boss'/>",
        "<rsc_colocation id='l' rsc='x' with-rsc='f' score='much'/>",
        "<rsc_colocation id='l' rsc='x' with-rsc='f' score='INFINITY' rsc-role='Boss'/>",
        "<rsc_ticket id='l' ticket='t'><resource_set id='s' role='Boss'><resource_ref id='x'/></resource_set>"
        "</rsc_ticket>",
        RULE("", IS("c")),
        RULE("score='100' boolean-op='xor'", IS("c")),
    };

    (void)state;
    for (size_t i = 0; i < G_N_ELEMENTS(faulty); i++) {
        DECIDE(.resources = DUMMY("") DEVICE, .constraints = faulty[i]);
        assert_int_equal(errors, 1);
        assert_int_equal(pe_rsc_by_id(s, "x")->locations.n, 0);
        assert_string_not_equal(place(), "nowhere");
    }
}

static void a_faulty_condition_bans_nothing_and_is_reported_once(void **state)
{
    (void)state;
    DECIDE(.constraints = RULE("score='-INFINITY'", "<date_expression id='d' operation='date_spec'>"
                                                    "<date_spec id='s' weekdays='sat'/></date_expression>"));
    assert_string_not_equal(place(), "nowhere");
    assert_int_equal(errors, 1);
}

/* ---- operations and blocks ---- */

static const char *start_timeout(const char *resources, const char *constraints)
{
    DECIDE(.resources = resources, .constraints = constraints);
    return in_graph("start", NULL, "CRM_meta_timeout");
}

static void a_timeout_of_zero_is_the_default(void **state)
{
    (void)state;
    assert_string_equal(start_timeout(DUMMY(OP("name='start' interval='0' timeout='0'", "")), ""), "20000");
}

static void blocks_of_an_operation_rank_like_others(void **state)
{
    (void)state;
    assert_string_equal(
        start_timeout(DUMMY(OP("name='start' interval='0' timeout='3'", TIMEOUT("9", "1"))), ""), "3000");
    assert_string_equal(start_timeout(START(TIMEOUT("9", "1") TIMEOUT("5", "2")), ""), "1000");
    assert_string_equal(start_timeout(START(TIMEOUT("5", "1") TIMEOUT("5", "2")), ""), "2000");
    assert_string_equal(start_timeout(START(META(PAIR("timeout", "1") PAIR("timeout", "2"))), ""), "1000");
    assert_string_equal(start_timeout(START(META("<nvpair id-ref='nowhere' name='timeout' value='1'/>")), ""),
                        "20000");
}

static void a_rule_of_an_operation_sees_no_node(void **state)
{
    const char *resource = DUMMY(OP("name='start' interval='0' timeout='30'",
                                    META("<rule id='r'>" IS("c") "</rule>" PAIR("timeout", "300"))));
    const char *alone = START(META("<rule id='r'>" IS("c") "</rule>" PAIR("timeout", "300")));

    (void)state;
    assert_string_equal(start_timeout(resource, RULE("score='100'", IS("c"))), "30000");
    assert_string_equal(start_timeout(alone, RULE("score='100'", IS("c"))), "20000");
}

static void a_monitor_for_no_role_is_ignored(void **state)
{
    (void)state;
    DECIDE(.resources = DUMMY(OP("name='monitor' interval='10' role='Boss'", "")),
           .options = PAIR("stonith-enabled", "false") PAIR("enable-startup-probes", "false"));
    assert_string_equal(in_graph("monitor", NULL, "CRM_meta_interval"), "no action");
    assert_int_equal(errors, 1);
}

static void transient_attributes_rank_like_others(void **state)
{
    (void)state;
    DECIDE(.status = UP("1", "a",
                        TRANSIENT(BLOCK("instance_attributes", "9", PAIR("standby", "on"))
                                      BLOCK("instance_attributes", "1", PAIR("standby", "off")))));
    assert_string_equal(place(), "nowhere");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_new_name_wins_even_when_invalid),
        cmocka_unit_test(what_older_nodes_see_is_known),
        cmocka_unit_test(metadata_has_the_former_names),
        cmocka_unit_test(fence_is_another_word_for_suicide),
        cmocka_unit_test(a_member_that_never_joins_is_fenced_in_time),
        cmocka_unit_test(a_remote_node_is_not_fenced_without_quorum),
        cmocka_unit_test(fencing_is_concurrent_by_default),
        cmocka_unit_test(several_instances_on_a_node_are_unique),
        cmocka_unit_test(a_negative_threshold_is_infinite),
        cmocka_unit_test(a_node_without_the_score_attribute_is_left_out),
        cmocka_unit_test(the_role_started_is_no_role),
        cmocka_unit_test(or_does_not_add_the_nodes_score),
        cmocka_unit_test(a_faulty_constraint_is_ignored),
        cmocka_unit_test(a_faulty_condition_bans_nothing_and_is_reported_once),
        cmocka_unit_test(a_timeout_of_zero_is_the_default),
        cmocka_unit_test(blocks_of_an_operation_rank_like_others),
        cmocka_unit_test(a_rule_of_an_operation_sees_no_node),
        cmocka_unit_test(a_monitor_for_no_role_is_ignored),
        cmocka_unit_test(transient_attributes_rank_like_others),
    };

    return cmocka_run_group_tests(tests, NULL, forget);
}
