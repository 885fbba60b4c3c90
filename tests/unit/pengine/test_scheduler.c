/* The scheduler as a library: several clusters in one process, and configurations that make no sense. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>

#include "lib/common/xml/xml.h"
#include "pengine/pengine.h"

#define NODES "<nodes><node id='1' uname='a'/><node id='2' uname='b'/></nodes>"
#define NO_FENCING                                                                  \
    "<crm_config><cluster_property_set id='o'>"                                     \
    "<nvpair id='os' name='stonith-enabled' value='false'/>"                        \
    "</cluster_property_set></crm_config>"
#define FREEZE                                                                      \
    "<crm_config><cluster_property_set id='o'>"                                     \
    "<nvpair id='os' name='startup-fencing' value='false'/>"                        \
    "<nvpair id='oq' name='no-quorum-policy' value='freeze'/>"                      \
    "</cluster_property_set></crm_config>"
#define SWITCH "<primitive id='switch' class='stonith' type='fence_dummy'/>"
#define UP(id, name)                                                                \
    "<node_state id='" id "' uname='" name "' in_ccm='true' crmd='online' "         \
    "join='member' expected='member'/>"
#define CIB(resources, constraints)                                                 \
    "<cib have-quorum='1' dc-uuid='1' validate-with='pacemaker-3.9'><configuration>" \
    NO_FENCING NODES "<resources>" resources "</resources>"                         \
    "<constraints>" constraints "</constraints></configuration>"                    \
    "<status>" UP("1", "a") UP("2", "b") "</status></cib>"
#define DUMMY(id) "<primitive id='" id "' class='ocf' provider='pacemaker' type='Dummy'/>"

struct cluster {
    xmlNode *cib;
    pe_sched *s;
    int messages;
};

static void count_message(void *arg, enum pe_severity severity, const char *function, const char *text)
{
    (void)function;
    (void)severity;
    assert_non_null(text);
    ((struct cluster *)arg)->messages++;
}

static void decide(struct cluster *c, const char *text)
{
    struct pe_hooks hooks = {.message = count_message, .least = PE_WARNING, .arg = c};

    *c = (struct cluster){.cib = xml_parse_strict(text, strlen(text), NULL)};
    assert_non_null(c->cib);
    c->s = pe_schedule(&(struct pe_input){.cib = c->cib, .now = {.epoch = 1700000000}, .sort_lists = true,
                                          .hooks = &hooks});
    assert_non_null(c->s);
    assert_non_null(c->s->graph);
}

static void done(struct cluster *c)
{
    pe_free(c->s);
    xml_free(c->cib);
}

static const char *place_of(const struct cluster *c, const char *id)
{
    pe_rsc *r = pe_rsc_by_id(c->s, id);

    assert_non_null(r);
    return r->assigned != NULL ? r->assigned->name : "nowhere";
}

static void a_preference_decides(void **state)
{
    struct cluster c;

    (void)state;
    decide(&c, CIB(DUMMY("x") DUMMY("y"), "<rsc_location id='l' rsc='x' node='b' score='10'/>"
                   "<rsc_colocation id='k' rsc='y' with-rsc='x' score='INFINITY'/>"));
    assert_string_equal(place_of(&c, "x"), "b");
    assert_string_equal(place_of(&c, "y"), "b");
    done(&c);
}

static void two_clusters_do_not_mix(void **state)
{
    struct cluster one, two;

    (void)state;
    decide(&one, CIB(DUMMY("x"), "<rsc_location id='l' rsc='x' node='a' score='10'/>"));
    decide(&two, CIB(DUMMY("x"), "<rsc_location id='l' rsc='x' node='b' score='10'/>"));
    assert_string_equal(place_of(&one, "x"), "a");
    assert_string_equal(place_of(&two, "x"), "b");
    done(&one);
    done(&two);
}

#define LAST(id, op, rc)                                                            \
    "<lrm id='x'><lrm_resources><lrm_resource id='" id "' class='ocf' provider='pacemaker' type='Stateful'>" \
    "<lrm_rsc_op id='" id "_last_0' operation='" op "' operation_key='" id "_" op "_0' interval='0' " \
    "op-status='0' rc-code='" rc "' call-id='5' crm_feature_set='3.16.1' "          \
    "transition-key='1:1:" rc ":00000000-0000-4000-8000-000000000000' "             \
    "op-digest='f2317cad3d54cec5d7d7aa7d0bf35cf8'/>"                                \
    "</lrm_resource></lrm_resources></lrm>"

/* The controller of a is away. */
static void nothing_is_promoted_beside_what_cannot_be_demoted(void **state)
{
    static const char cib[] =
        "<cib have-quorum='1' dc-uuid='2' validate-with='pacemaker-3.9'><configuration>" NODES
        "<resources><clone id='c'><meta_attributes id='m'><nvpair id='n' name='promotable' value='true'/>"
        "</meta_attributes><primitive id='db' class='ocf' provider='pacemaker' type='Stateful'/></clone>"
        DUMMY("x") "<primitive id='f' class='stonith' type='fence_ipmilan'/></resources>"
        "<constraints><rsc_location id='l' rsc='c' role='Promoted' node='b' score='10'/>"
        "</constraints></configuration><status>"
        "<node_state id='1' uname='a' in_ccm='%s' crmd='offline' join='down' expected='down'>%s</node_state>"
        "<node_state id='2' uname='b' in_ccm='true' crmd='online' join='member' expected='member'>"
        LAST("db", "start", "0") "</node_state></status></cib>";
    static const struct {
        const char *up, *history;
        int promoted;
    } cases[] = {
        {"true", LAST("db", "promote", "0"), 0}, {"false", LAST("db", "promote", "0"), 1},
        {"true", LAST("db", "start", "0"), 1}, {"true", "", 1},
        {"true", LAST("x", "monitor", "7"), 1},
    };

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        char text[sizeof(cib) + 1000];
        struct cluster c;

        snprintf(text, sizeof(text), cib, cases[i].up, cases[i].history);
        decide(&c, text);
        assert_int_equal(pe_rsc_by_id(c.s, "c")->clone->n_promoted, cases[i].promoted);
        done(&c);
    }
}

static bool asks_for(const struct cluster *c, const char *key)
{
    xml_foreach(synapse, c->s->graph, "synapse") {
        if (xml_find(xml_first(synapse, "action_set"), "rsc_op", "operation_key", key) != NULL) {
            return true;
        }
    }
    return false;
}

/* It may run in the part that has quorum. */
static void a_failed_probe_is_no_reason_to_start_without_quorum(void **state)
{
    static const char cib[] =
        "<cib have-quorum='%d' dc-uuid='2' validate-with='pacemaker-3.9'><configuration>"
        FREEZE NODES
        "<resources>" SWITCH DUMMY("x") "</resources><constraints/></configuration><status>"
        "<node_state id='2' uname='b' in_ccm='true' crmd='online' join='member' expected='member'>"
        LAST("x", "monitor", "1") "</node_state></status></cib>";

    (void)state;
    for (int quorum = 0; quorum < 2; quorum++) {
        char text[sizeof(cib)];
        struct cluster c;

        snprintf(text, sizeof(text), cib, quorum);
        decide(&c, text);
        assert_true(asks_for(&c, "x_stop_0"));
        assert_int_equal(asks_for(&c, "x_start_0"), quorum);
        done(&c);
    }
}

/* x is wanted on b: it moves there, but not when b has come since quorum was lost, for c is missing. */
static void a_part_without_quorum_uses_no_new_node(void **state)
{
    static const char cib[] =
        "<cib have-quorum='0' dc-uuid='1' validate-with='pacemaker-3.9'><configuration>"
        FREEZE "<nodes><node id='1' uname='a'/><node id='2' uname='b'/><node id='3' uname='c'/></nodes>"
        "<resources>" SWITCH "<primitive id='x' class='ocf' provider='pacemaker' type='Stateful'/>"
        "</resources>"
        "<constraints><rsc_location id='l' rsc='x' node='b' score='INFINITY'/></constraints></configuration>"
        "<status>"
        "<node_state id='1' uname='a' in_ccm='true' crmd='online' join='member' expected='member'>"
        LAST("x", "start", "0") "</node_state>"
        "<node_state id='2' uname='b' in_ccm='true' crmd='online' join='member' expected='member' %s>"
        LAST("x", "monitor", "7") "</node_state></status></cib>";

    (void)state;
    for (int late = 0; late < 2; late++) {
        char text[sizeof(cib) + 30];
        struct cluster c;

        snprintf(text, sizeof(text), cib, late ? "never-quorate='true'" : "");
        decide(&c, text);
        assert_int_equal(asks_for(&c, "x_start_0"), !late);
        assert_int_equal(asks_for(&c, "x_stop_0"), !late);
        done(&c);
    }
}

static bool has_run(const struct cluster *c, const xmlNode *trigger)
{
    const char *id = xml_get(xml_first(trigger, NULL), "id");

    xml_foreach(synapse, c->s->graph, "synapse") {
        xmlNode *actions = xml_first(synapse, "action_set");

        if (xml_get(synapse, "done") != NULL && strcmp(xml_get(xml_first(actions, NULL), "id"), id) == 0) {
            return true;
        }
    }
    return false;
}

static bool may_run(const struct cluster *c, const xmlNode *synapse)
{
    xml_foreach(trigger, xml_first(synapse, "inputs"), "trigger") {
        if (!has_run(c, trigger)) {
            return false;
        }
    }
    return true;
}

/* How many steps of the graph wait for each other. */
static int stuck(const struct cluster *c)
{
    int left = 0, before;

    do {
        before = left;
        left = 0;
        xml_foreach(synapse, c->s->graph, "synapse") {
            if (xml_get(synapse, "done") == NULL && may_run(c, synapse)) {
                xml_set(synapse, "done", "1");
            }
            left += xml_get(synapse, "done") == NULL;
        }
    } while (left != before);
    return left;
}

/* The machine has to be looked for on the remote node, too, whose connection starts after all fencing. */
static void a_guest_fails_while_a_remote_node_is_away(void **state)
{
    static const char cib[] =
        "<cib have-quorum='1' dc-uuid='2' validate-with='pacemaker-3.9'><configuration><crm_config/>" NODES
        "<resources><primitive id='f' class='stonith' type='fence_ipmilan'/>"
        "<primitive id='far' class='ocf' provider='pacemaker' type='remote'/>"
        "<primitive id='vm' class='ocf' provider='pacemaker' type='Dummy'><meta_attributes id='m'>"
        "<nvpair id='n' name='remote-node' value='guest'/></meta_attributes></primitive></resources>"
        "<constraints/></configuration><status>" UP("1", "a")
        "<node_state id='2' uname='b' in_ccm='true' crmd='online' join='member' expected='member'>"
        "<lrm id='2'><lrm_resources><lrm_resource id='vm' class='ocf' provider='pacemaker' type='Dummy'>"
        "<lrm_rsc_op id='vm_last_0' operation='monitor' operation_key='vm_monitor_0' interval='0' "
        "transition-key='2:1:7:u' transition-magic='0:1;2:1:7:u' call-id='5' rc-code='1' op-status='0'/>"
        "</lrm_resource><lrm_resource id='guest' class='ocf' provider='pacemaker' type='remote'>"
        "<lrm_rsc_op id='guest_last_0' operation='start' operation_key='guest_start_0' interval='0' "
        "transition-key='2:1:0:u' transition-magic='0:0;2:1:0:u' call-id='6' rc-code='0' op-status='0'/>"
        "</lrm_resource></lrm_resources></lrm></node_state></status></cib>";
    struct cluster c;

    (void)state;
    decide(&c, cib);
    assert_true(asks_for(&c, "far_start_0"));
    assert_true(asks_for(&c, "vm_stop_0"));
    assert_int_equal(stuck(&c), 0);
    done(&c);
}

#define MONITORED(when, call, rc, id) \
    "<lrm_rsc_op id='" id "' operation='monitor' operation_key='x_monitor_10000' interval='10000' " \
    "transition-key='3:1:0:u' transition-magic='0:" rc ";3:1:0:u' call-id='" call "' rc-code='" rc "' " \
    "op-status='0' op-digest='4811cef7f7f94e3a35a70be7916cb2fd' last-rc-change='" when "'/>"
#define STARTED(when, call) \
    "<lrm_rsc_op id='x_last_0' operation='start' operation_key='x_start_0' interval='0' " \
    "transition-key='2:1:0:u' transition-magic='0:0;2:1:0:u' call-id='" call "' rc-code='0' op-status='0' " \
    "op-digest='f2317cad3d54cec5d7d7aa7d0bf35cf8' last-rc-change='" when "'/>"

/* The executor tells only changes: nobody would look after the service again. */
static void a_failure_expires_when_something_was_done_about_it(void **state)
{
    static const char cib[] =
        "<cib have-quorum='1' dc-uuid='2' validate-with='pacemaker-3.9' execution-date='9000'><configuration>"
        "<crm_config><cluster_property_set id='o'><nvpair id='os' name='stonith-enabled' value='false'/>"
        "</cluster_property_set></crm_config>" NODES
        "<resources><primitive id='x' class='ocf' provider='pacemaker' type='Dummy'><meta_attributes id='m'>"
        "<nvpair id='n' name='failure-timeout' value='60'/></meta_attributes><operations>"
        "<op id='p' name='monitor' interval='10' on-fail='%s'/></operations></primitive></resources>"
        "<constraints/></configuration><status>"
        "<node_state id='2' uname='b' in_ccm='true' crmd='online' join='member' expected='member'>"
        "<lrm id='2'><lrm_resources><lrm_resource id='x' class='ocf' provider='pacemaker' type='Dummy'>%s"
        MONITORED("1000", "4", "1", "x_last_failure_0") "%s</lrm_resource></lrm_resources></lrm>"
        "</node_state></status></cib>";
    static const struct {
        const char *on_fail, *before, *after;
        bool recovered;
    } cases[] = {
        {"restart", STARTED("500", "3") MONITORED("500", "4", "0", "x_monitor_10000"), "", true},
        {"ignore", STARTED("500", "3"), "", false},
        {"restart", "", STARTED("1100", "5"), false},
        {"restart", STARTED("500", "3"), MONITORED("1100", "4", "0", "x_monitor_10000"), false},
    };

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        char text[sizeof(cib) + 2000];
        struct cluster c;

        snprintf(text, sizeof(text), cib, cases[i].on_fail, cases[i].before, cases[i].after);
        decide(&c, text);
        assert_int_equal(asks_for(&c, "x_stop_0"), cases[i].recovered);
        assert_int_equal(asks_for(&c, "x_start_0"), cases[i].recovered);
        done(&c);
    }
}

/* x ran, was stopped, and failed to start. Only the monitor of its earlier life is left of that. */
static void an_expired_start_revives_no_older_monitor(void **state)
{
    static const char cib[] =
        "<cib have-quorum='1' dc-uuid='2' validate-with='pacemaker-3.9' execution-date='9000'><configuration>"
        "<crm_config><cluster_property_set id='o'><nvpair id='os' name='stonith-enabled' value='false'/>"
        "</cluster_property_set></crm_config>" NODES
        "<resources><primitive id='x' class='ocf' provider='pacemaker' type='Dummy'><meta_attributes id='m'>"
        "<nvpair id='n' name='failure-timeout' value='60'/></meta_attributes><operations>"
        "<op id='p' name='monitor' interval='10'/></operations></primitive></resources>"
        "<constraints/></configuration><status>"
        "<node_state id='2' uname='b' in_ccm='true' crmd='online' join='member' expected='member'>"
        "<lrm id='2'><lrm_resources><lrm_resource id='x' class='ocf' provider='pacemaker' type='Dummy'>"
        MONITORED("500", "4", "0", "x_monitor_10000")
        "<lrm_rsc_op id='x_last_0' operation='start' operation_key='x_start_0' interval='0' call-id='8' "
        "rc-code='1' op-status='0' transition-key='2:3:0:u' transition-magic='0:1;2:3:0:u' "
        "last-rc-change='600' op-digest='f2317cad3d54cec5d7d7aa7d0bf35cf8'/>"
        "</lrm_resource></lrm_resources></lrm></node_state></status></cib>";
    struct cluster c;

    (void)state;
    decide(&c, cib);
    assert_true(asks_for(&c, "x_monitor_0"));
    assert_true(asks_for(&c, "x_start_0"));
    done(&c);
}

static bool forgets_failures(const struct cluster *c)
{
    xml_foreach(synapse, c->s->graph, "synapse") {
        if (xml_find(xml_first(synapse, "action_set"), "crm_event", "operation", "clear_failcount") != NULL) {
            return true;
        }
    }
    return false;
}

/* x is to be stopped after y, whose stop has failed. */
static void a_failure_is_known_until_something_can_be_done(void **state)
{
    static const char cib[] =
        "<cib have-quorum='1' dc-uuid='2' validate-with='pacemaker-3.9' execution-date='9000'><configuration>"
        "<crm_config><cluster_property_set id='o'><nvpair id='os' name='stonith-enabled' value='false'/>"
        "</cluster_property_set></crm_config>" NODES
        "<resources><primitive id='x' class='ocf' provider='pacemaker' type='Dummy'><meta_attributes id='m'>"
        "<nvpair id='n' name='failure-timeout' value='60'/></meta_attributes><operations>"
        "<op id='p' name='monitor' interval='10'/></operations></primitive>" DUMMY("y") "</resources>"
        "<constraints><rsc_order id='xy' first='x' then='y'/></constraints></configuration><status>"
        "<node_state id='2' uname='b' in_ccm='true' crmd='online' join='member' expected='member'>"
        "<lrm id='2'><lrm_resources><lrm_resource id='x' class='ocf' provider='pacemaker' type='Dummy'>"
        STARTED("500", "3") MONITORED("500", "4", "0", "x_monitor_10000")
        MONITORED("1000", "4", "1", "x_last_failure_0")
        "</lrm_resource><lrm_resource id='y' class='ocf' provider='pacemaker' type='Dummy'>"
        "<lrm_rsc_op id='y_last_0' operation='%s' operation_key='y_%s_0' interval='0' call-id='6' "
        "rc-code='%d' op-status='0' transition-key='2:1:0:u' transition-magic='0:%d;2:1:0:u' "
        "last-rc-change='600' op-digest='f2317cad3d54cec5d7d7aa7d0bf35cf8'/>"
        "</lrm_resource></lrm_resources></lrm><transient_attributes id='2'><instance_attributes id='s'>"
        "<nvpair id='s1' name='fail-count-x' value='1'/><nvpair id='s2' name='last-failure-x' value='1000'/>"
        "</instance_attributes></transient_attributes></node_state></status></cib>";

    (void)state;
    for (int failed = 0; failed < 2; failed++) {
        char text[sizeof(cib) + 100];
        const char *task = failed ? "stop" : "start";
        struct cluster c;

        snprintf(text, sizeof(text), cib, task, task, failed, failed);
        decide(&c, text);
        assert_int_equal(forgets_failures(&c), !failed);
        done(&c);
    }
}

/* The history of its machine was cleaned up on a, which is lost since. */
static void a_guest_may_live_on_a_lost_host(void **state)
{
    static const char cib[] =
        "<cib have-quorum='%d' dc-uuid='2' validate-with='pacemaker-3.9'><configuration>"
        "<crm_config><cluster_property_set id='o'><nvpair id='oq' name='no-quorum-policy' value='freeze'/>"
        "</cluster_property_set></crm_config>" NODES
        "<resources>" DUMMY("x") "<primitive id='fence' class='stonith' type='fence_dummy'/>"
        "<primitive id='vm' class='ocf' provider='pacemaker' type='Dummy'>"
        "<meta_attributes id='m'><nvpair id='n' name='remote-node' value='guest'/></meta_attributes>"
        "</primitive></resources><constraints/></configuration><status>"
        "<node_state id='1' uname='a' in_ccm='false' crmd='offline' join='down' expected='member'>"
        LAST("x", "monitor", "7") "</node_state>"
        "<node_state id='2' uname='b' in_ccm='true' crmd='online' join='member' expected='member'>"
        LAST("vm", "monitor", "7") "</node_state>"
        "<node_state id='guest' uname='guest' remote_node='true' in_ccm='true'>"
        LAST("x", "start", "0") "</node_state></status></cib>";

    (void)state;
    for (int quorum = 0; quorum < 2; quorum++) {
        char text[sizeof(cib)];
        struct cluster c;
        bool waits = false;

        snprintf(text, sizeof(text), cib, quorum);
        decide(&c, text);
        assert_int_equal(asks_for(&c, "x_start_0"), quorum);
        assert_false(asks_for(&c, "x_stop_0"));
        xml_foreach(synapse, c.s->graph, "synapse") {
            if (xml_find(xml_first(synapse, "action_set"), "pseudo_event", "operation", "stonith") != NULL) {
                xml_foreach(trigger, xml_first(synapse, "inputs"), "trigger") {
                    waits = waits || xml_find(trigger, "crm_event", "on_node", "a") != NULL;
                }
            }
        }
        assert_int_equal(waits, quorum);
        done(&c);
    }
}

static void nonsense_is_reported_and_survived(void **state)
{
    static const char *const inputs[] = {
        CIB("<primitive class='ocf' type='Dummy'/>", ""),
        CIB("<group id='g'/>", ""), CIB("<clone id='c'/>", ""), CIB("<bundle id='b'/>", ""),
        CIB("<bundle id='b'><docker image='i' replicas='99999999999'/>" DUMMY("x") "</bundle>", ""),
        CIB("<primitive id='x' template='x'/>", ""), CIB("<primitive id='x' template='missing'/>", ""),
        CIB("<clone id='c'><meta_attributes id='m'><nvpair id='n' name='promotable' value='true'/>"
            "</meta_attributes><primitive id='x' class='lsb' type='y'/></clone>", ""),
        CIB(DUMMY("x"), "<rsc_order id='o' first='x' then='missing'/>"),
        CIB(DUMMY("x"), "<rsc_colocation id='o' rsc='missing' with-rsc='x' score='1'/>"),
        CIB(DUMMY("x"), "<rsc_location id='l' rsc-pattern='(' node='a' score='1'/>"),
        CIB(DUMMY("x"), "<rsc_location id='l' rsc='x'/>"),
        CIB(DUMMY("x"), "<rsc_ticket id='t' rsc='x'/>"), CIB(DUMMY("x"), "<rsc_order first='x' then='x'/>"),
        CIB(DUMMY("x"), "<nonsense id='n'/>"),
    };

    (void)state;
    for (size_t i = 0; i < sizeof(inputs) / sizeof(inputs[0]); i++) {
        struct cluster c;

        decide(&c, inputs[i]);
        assert_true(c.messages > 0);
        done(&c);
    }
}

static void circles_end(void **state)
{
    static const char *const inputs[] = {
        CIB(DUMMY("x") DUMMY("y"), "<rsc_colocation id='k' rsc='y' with-rsc='x' score='INFINITY'/>"
            "<rsc_colocation id='j' rsc='x' with-rsc='y' score='INFINITY'/>"),
        CIB(DUMMY("x") DUMMY("y"),
            "<rsc_order id='k' first='y' then='x'/><rsc_order id='j' first='x' then='y'/>"),
        CIB(DUMMY("x"), "<rsc_colocation id='k' rsc='x' with-rsc='x' score='INFINITY'/>"
            "<rsc_order id='j' first='x' then='x'/>"),
        CIB("<primitive id='x' class='ocf' provider='pacemaker' type='Dummy'><meta_attributes id='m'>"
            "<nvpair id='n' name='container' value='y'/></meta_attributes></primitive>"
            "<primitive id='y' class='ocf' provider='pacemaker' type='Dummy'><meta_attributes id='m2'>"
            "<nvpair id='n2' name='container' value='x'/></meta_attributes></primitive>",
            ""),
    };

    (void)state;
    for (size_t i = 0; i < sizeof(inputs) / sizeof(inputs[0]); i++) {
        struct cluster c;

        decide(&c, inputs[i]);
        done(&c);
    }
}

static void an_empty_document_is_decided(void **state)
{
    struct cluster c;

    (void)state;
    decide(&c, "<cib/>");
    assert_int_equal(c.s->resources.n, 0);
    done(&c);
    decide(&c, "<cib><configuration/><status><node_state/><node_state id='9' uname='z'><lrm/></node_state>"
           "</status></cib>");
    done(&c);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_preference_decides), cmocka_unit_test(two_clusters_do_not_mix),
        cmocka_unit_test(nothing_is_promoted_beside_what_cannot_be_demoted),
        cmocka_unit_test(a_failed_probe_is_no_reason_to_start_without_quorum),
        cmocka_unit_test(a_part_without_quorum_uses_no_new_node),
        cmocka_unit_test(a_guest_fails_while_a_remote_node_is_away),
        cmocka_unit_test(a_guest_may_live_on_a_lost_host),
        cmocka_unit_test(a_failure_expires_when_something_was_done_about_it),
        cmocka_unit_test(an_expired_start_revives_no_older_monitor),
        cmocka_unit_test(a_failure_is_known_until_something_can_be_done),
        cmocka_unit_test(nonsense_is_reported_and_survived), cmocka_unit_test(circles_end),
        cmocka_unit_test(an_empty_document_is_decided),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
