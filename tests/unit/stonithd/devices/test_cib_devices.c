/* Which devices the CIB gives to a node. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <cmocka.h>

#include "lib/common/xml/xml.h"
#include "pengine/fence_devices.h"
#include "stonithd/devices/cib_devices.h"

static void note_device(device_t *device, const char *node, void *arg)
{
    const char *ip = device_param(device, "ip");

    g_string_append_printf(arg, "%s(%s,%s) ", device->id, device->agent, ip != NULL ? ip : "-");
    device_free(device);
}

static void test_devices_of_a_cib(void **state)
{
    XML_AUTO xmlNode *cib =
        xml_parse("<cib><configuration><crm_config><cluster_property_set id='o'><nvpair id='o1' "
                  "name='stonith-watchdog-timeout' value='10s'/>"
                  "</cluster_property_set></crm_config>"
                  "<nodes><node id='1' uname='node1'><instance_attributes id='a'><nvpair id='a1' name='rack' "
                  "value='7'/></instance_attributes>"
                  "</node><node id='2' uname='far' type='remote'/></nodes><resources>"
                  "<template id='T' class='stonith' type='fence_t'><instance_attributes id='ti'><nvpair "
                  "id='t1' name='ip' value='1.1.1.1'/>"
                  "</instance_attributes></template>"
                  "<primitive id='p1' class='stonith' type='fence_a'/>"
                  "<primitive id='p2' template='T'/>"
                  "<primitive id='p3' class='stonith' type='fence_a'><meta_attributes id='m'><nvpair id='m1' "
                  "name='target-role' value='Stopped'/>"
                  "</meta_attributes></primitive>"
                  "<primitive id='p4' class='stonith' type='fence_a'/>"
                  "<primitive id='p5' class='ocf' provider='pacemaker' type='Dummy'/>"
                  "<clone id='c'><primitive id='p6' class='stonith' type='fence_a'/></clone>"
                  "<group id='g'><primitive id='p7' class='stonith' type='fence_a'/></group>"
                  "<primitive id='p8' class='stonith' type='fence_a'/>"
                  "</resources><constraints>"
                  "<rsc_location id='l1' rsc='p4' node='node1' score='-INFINITY'/>"
                  "<rsc_location id='l2' rsc='g' node='node1' score='-1'/>"
                  "<rsc_location id='l3' rsc='p8'><rule id='r' score='-INFINITY'><expression id='e' "
                  "attribute='rack' operation='eq' value='7'/>"
                  "</rule></rsc_location>"
                  "</constraints></configuration><status/></cib>",
                  NULL);
    GString *found = g_string_new(NULL);

    cib_devices(cib, "node1", (struct iso_now){.epoch = 1000}, note_device, found);
    assert_string_equal(found->str, "p1(fence_a,-) p2(fence_t,1.1.1.1) p6(fence_a,-) ");
    assert_true(cib_node_has_attribute(cib, "node1", "rack", "7"));
    assert_false(cib_node_has_attribute(cib, "node2", "rack", "7"));
    assert_string_equal(cib_node_name(cib, 1), "node1");
    assert_null(cib_node_name(cib, 2));
    assert_int_equal(cib_node_id(cib, "node1"), 1);
    assert_int_equal(cib_node_id(cib, "far"), 0);
    g_string_free(found, TRUE);
}

static void note_use(device_t *device, const char *node, void *arg)
{
    const char *ip = device_param(device, "ip");

    g_string_append_printf(arg, "%s:%s(%s) ", node, device->id, ip != NULL ? ip : "-");
    device_free(device);
}

/* Two nodes, the device d, and resources that are no devices. */
static xmlNode *cib_with(const char *constraints)
{
    g_autofree char *text = g_strconcat(
        "<cib><configuration><crm_config><cluster_property_set id='o'>"
        "<nvpair id='o1' name='cluster-name' value='wood'/></cluster_property_set></crm_config>"
        "<nodes><node id='1' uname='a'/><node id='2' uname='b'/>"
        "<node id='r' uname='r' type='remote'/></nodes>"
        "<resources><group id='g'><primitive id='m' class='lsb' type='x'/></group>"
        "<primitive id='d' class='stonith' type='fence_a'><instance_attributes id='i'>"
        "<rule id='ir' score='0'><expression id='ie' attribute='#id' operation='eq' value='2'/></rule>"
        "<nvpair id='i1' name='ip' value='2'/></instance_attributes></primitive></resources><constraints>",
        constraints,
        "</constraints></configuration><status><node_state id='1' uname='a'><transient_attributes id='1'>"
        "<instance_attributes id='s'><nvpair id='s1' name='load' value='9'/></instance_attributes>"
        "</transient_attributes></node_state></status></cib>",
        NULL);

    return xml_parse(text, NULL);
}

#define BAN_WHERE(expression)                                                                                \
    "<rsc_location id='l' rsc='d'><rule id='r' score='-1'><expression id='e' " expression "/></rule>"        \
    "</rsc_location>"

static void test_devices_follow_the_scheduler(void **state)
{
    static const struct {
        const char *constraints, *node, *devices;
    } cases[] = {
        {"<rsc_location id='l' rsc-pattern='.*' role='Promoted' node='a' score='-1'/>", "a", "a:d(-) "},
        {"<rsc_location id='l' rsc-pattern='.*' role='Started' node='a' score='-1'/>", NULL, "b:d(2) "},
        {BAN_WHERE("attribute='#cluster-name' operation='ne' value='wood'"), NULL, "a:d(-) b:d(2) "},
        {BAN_WHERE("attribute='#site-name' operation='eq' value='wood'"), NULL, ""},
        {BAN_WHERE("attribute='load' operation='defined'"), "a", "a:d(-) "},
        {BAN_WHERE("attribute='#kind' operation='ne' value='cluster'"), "new", "new:d(-) "},
        {"<rsc_location id='l' rsc='d' node='b' score='0' resource-discovery='exclusive'/>", NULL, "b:d(2) "},
        {"<rsc_location id='l' rsc='d' node='b' score='0' resource-discovery='exclusive'/>", "a", ""},
        {"<rsc_location id='l' rsc='d' node='x' score='0' resource-discovery='exclusive'/>", "a", "a:d(-) "},
        {"<rsc_location id='l' node='a' score='-1'><resource_set id='set'><resource_ref id='g'/>"
         "<resource_ref id='m'/><resource_ref id='d'/></resource_set></rsc_location>",
         NULL, "b:d(2) "},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        XML_AUTO xmlNode *cib = cib_with(cases[i].constraints);
        g_autoptr(GString) found = g_string_new(NULL);

        cib_devices(cib, cases[i].node, (struct iso_now){.epoch = 1000}, note_use, found);
        assert_string_equal(found->str, cases[i].devices);
    }
}

/* Other nodes and resources cost a fencer no more than a look at their names. */
static void test_only_devices_are_unpacked(void **state)
{
    XML_AUTO xmlNode *cib = cib_with("<rsc_location id='l' rsc='g' node='a' score='1'/>");
    pe_sched *s = pe_locate_devices(&(struct pe_input){.cib = cib}, "a");

    assert_int_equal(s->nodes.n, 1);
    assert_int_equal(s->resources.n, 1);
    assert_int_equal(s->locations.n, 0);
    pe_free(s);
}

static void test_patches_that_matter(void **state)
{
    static const struct {
        const char *text;
        bool matters;
    } patches[] = {
        {"<diff format='2'><change operation='modify' path='/cib'/></diff>", false},
        {"<diff format='2'><change operation='create' path='/cib/status'/></diff>", false},
        {"<diff format='2'><change operation='move' path='/cib/configuration/resources/primitive'/></diff>",
         true},
        {"<diff format='2'><change operation='move' path='/cib/status/node_state'/></diff>", false},
        {"<diff format='2'><change operation='create' path='/cib/configuration/resources'/></diff>", true},
        {"<diff format='2'><change operation='create' path='/cib'/></diff>", true},
        {"<diff/>", true},
    };

    for (size_t i = 0; i < sizeof(patches) / sizeof(patches[0]); i++) {
        XML_AUTO xmlNode *patch = xml_parse(patches[i].text, NULL);
        assert_int_equal(cib_patch_matters(patch), patches[i].matters);
    }
}

static void test_remote_nodes(void **state)
{
    static const char *const remote[] = {"listed", "far", "guest", "my-box-0"};
    static const char *const others[] = {"node1", "vm", "my-box", "my-box-1", "my-box-x", "box-0", "unknown"};
    XML_AUTO xmlNode *cib = xml_parse(
        "<cib><configuration><nodes><node id='1' uname='node1'/><node id='l' uname='listed' type='remote'/>"
        "</nodes><resources><primitive id='far' class='ocf' provider='pacemaker' type='remote'/>"
        "<primitive id='vm' class='lsb' type='vm'><meta_attributes id='m'>"
        "<nvpair id='n' name='remote-node' value='guest'/></meta_attributes></primitive>"
        "<bundle id='my-box'><podman image='i'/><network control-port='3122'/>"
        "<primitive id='in' class='lsb' type='in'/></bundle></resources></configuration></cib>",
        NULL);

    for (size_t i = 0; i < G_N_ELEMENTS(remote); i++) {
        assert_true(pe_has_remote_node(cib, remote[i]));
    }
    for (size_t i = 0; i < G_N_ELEMENTS(others); i++) {
        assert_false(pe_has_remote_node(cib, others[i]));
    }
}

static void any_pair_gives_a_node_an_attribute(void **state)
{
    XML_AUTO xmlNode *cib =
        xml_parse("<cib><configuration><nodes><node id='1' uname='node1'>"
                  "<instance_attributes id='a'><nvpair id='a1' name='rack' value='1'/></instance_attributes>"
                  "<instance_attributes id='b'><nvpair id='b1' name='rack' value='2'/>"
                  "<nvpair id='b2' name='row' value='3'/></instance_attributes>"
                  "</node></nodes></configuration></cib>",
                  NULL);

    assert_true(cib_node_has_attribute(cib, "node1", "rack", "2"));
    assert_false(cib_node_has_attribute(cib, "node1", "rack", "3"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_devices_of_a_cib),
        cmocka_unit_test(test_devices_follow_the_scheduler),
        cmocka_unit_test(test_only_devices_are_unpacked),
        cmocka_unit_test(test_patches_that_matter),
        cmocka_unit_test(test_remote_nodes),
        cmocka_unit_test(any_pair_gives_a_node_an_attribute),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
