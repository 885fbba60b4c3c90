/* Whole graphs beside an operation of an earlier DC. decisions/in_flight.txt has the single rules.
 * The entries also have the mark "carried" of inputs that release 0.8 has saved, which is ignored. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>
#include <glib.h>

#include "lib/common/xml/xml.h"
#include "pengine/pengine.h"

#define DUMMY(id) "<primitive id='" id "' class='ocf' provider='pacemaker' type='Dummy'/>"
#define HISTORY(id, ops)                                                                                     \
    "<lrm_resource id='" id "' class='ocf' provider='pacemaker' type='Dummy'>" ops "</lrm_resource>"
#define OP(id, op, status, rc, target, call)                                                                 \
    "<lrm_rsc_op id='" id "_last_0' operation_key='" id "_" op "_0' operation='" op "' interval='0' "        \
    "op-status='" status "' rc-code='" rc "' call-id='" call "' under-way='true' carried='true' "            \
    "crm_feature_set='3.16.1' op-digest='f2317cad3d54cec5d7d7aa7d0bf35cf8' "                                 \
    "transition-key='1:1:" target ":00000000-0000-4000-8000-000000000000'/>"
#define NOT_THERE(id) HISTORY(id, OP(id, "monitor", "0", "7", "7", "5"))
#define UNDER_WAY(id, op) HISTORY(id, OP(id, op, "-1", "193", "0", "-1"))

static char *cib_text(const char *resources, const char *constraints, const char *on_a, const char *on_b)
{
    return g_strdup_printf(
        "<cib have-quorum='1' dc-uuid='1' validate-with='pacemaker-3.9'><configuration>"
        "<crm_config><cluster_property_set id='o'><nvpair id='os' name='stonith-enabled' value='false'/>"
        "</cluster_property_set></crm_config><nodes><node id='1' uname='a'/><node id='2' uname='b'/></nodes>"
        "<resources>%s</resources><constraints>%s</constraints></configuration><status>"
        "<node_state id='1' uname='a' in_ccm='true' crmd='online' join='member' expected='member'>"
        "<lrm id='1'><lrm_resources>%s</lrm_resources></lrm></node_state>"
        "<node_state id='2' uname='b' in_ccm='true' crmd='online' join='member' expected='member'>"
        "<lrm id='2'><lrm_resources>%s</lrm_resources></lrm></node_state></status></cib>",
        resources, constraints, on_a, on_b);
}

/* "ACTION on NODE < what it waits for", a line each. */
static void tell(GString *text, const xmlNode *synapse)
{
    const xmlNode *action = xml_first(xml_first(synapse, "action_set"), NULL);

    g_string_append_printf(text, "%s%s%s", xml_get(action, "operation_key"),
                           xml_get(action, "on_node") ? " on " : "",
                           xml_get(action, "on_node") ? xml_get(action, "on_node") : "");
    xml_foreach(trigger, xml_first(synapse, "inputs"), "trigger") {
        g_string_append_printf(text, " < %s", xml_get(xml_first(trigger, NULL), "operation_key"));
    }
    g_string_append(text, xml_get(synapse, "held-by") != NULL ? " (held)\n" : "\n");
}

static void graph_is(const char *resources, const char *constraints, const char *on_a, const char *on_b,
                     const char *expected)
{
    char *text = cib_text(resources, constraints, on_a, on_b);
    XML_AUTO xmlNode *cib = xml_parse_strict(text, strlen(text), NULL);
    GString *told = g_string_new(NULL);
    pe_sched *s;

    assert_non_null(cib);
    s = pe_schedule(&(struct pe_input){.cib = cib, .now = {.epoch = 1700000000}, .sort_lists = true});
    xml_foreach(synapse, s->graph, "synapse") {
        tell(told, synapse);
    }
    assert_string_equal(told->str, expected);
    g_string_free(told, TRUE);
    pe_free(s);
    g_free(text);
}

static void what_is_ordered_after_a_start_waits(void **state)
{
    (void)state;
    graph_is(DUMMY("r") DUMMY("s") DUMMY("t"), "<rsc_order id='o' first='r' then='s'/>",
             UNDER_WAY("r", "start") NOT_THERE("s") NOT_THERE("t"),
             NOT_THERE("r") NOT_THERE("s") NOT_THERE("t"),
             "r_start_0 on a (held)\n"
             "s_start_0 on b < r_start_0 (held)\n"
             "t_start_0 on a\n");
}

static void what_stops_is_started_again(void **state)
{
    (void)state;
    graph_is(DUMMY("r"), "", UNDER_WAY("r", "stop"), NOT_THERE("r"),
             "r_start_0 on a < r_stop_0 (held)\n"
             "r_stop_0 on a (held)\n");
}

static void a_start_that_is_not_wanted_is_undone(void **state)
{
    (void)state;
    graph_is(DUMMY("r"), "<rsc_location id='l' rsc='r' node='a' score='-INFINITY'/>", UNDER_WAY("r", "start"),
             NOT_THERE("r"),
             "r_stop_0 on a (held)\n"
             "r_start_0 on b < r_stop_0 (held)\n");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(what_is_ordered_after_a_start_waits),
        cmocka_unit_test(what_stops_is_started_again),
        cmocka_unit_test(a_start_that_is_not_wanted_is_undone),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
