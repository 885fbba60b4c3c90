/* The controller and its options: names and values that Pacemaker added after 2.1.5, and load-threshold. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>
#include <glib.h>
#include "tests/unit/pacemaker/crmd/crmd_story.h"

static void set_option(vcluster_t *vc, const char *name, const char *value)
{
    g_autofree char *xml = g_strdup_printf("<crm_config><cluster_property_set id='cib-bootstrap-options'>"
                                           "<nvpair id='%s' name='%s' value='%s'/>"
                                           "</cluster_property_set></crm_config>",
                                           name, name, value);

    vc_cib_modify(vc, 1, "crm_config", xml);
    vc_run(vc, MINUTE);
}

/* How often the text was logged since the last call. */
static unsigned logged(vcluster_t *vc, const char *text)
{
    g_autofree char *log = vc_story(vc);
    unsigned n = 0;

    for (const char *at = strstr(log, text); at != NULL; at = strstr(at + 1, text)) {
        n++;
    }
    return n;
}

static void a_new_name_alone_is_warned_of_once(void **state)
{
    vcluster_t *vc = cluster_of(1);

    set_option(vc, "fencing-action", "off");
    assert_int_equal(logged(vc, "ignore fencing-action and act on stonith-action=reboot"), 1);
    set_option(vc, "batch-limit", "7");
    assert_int_equal(logged(vc, "ignore fencing-action"), 0);
    vc_free(vc);
}

static void both_names_with_one_value_are_not_warned_of(void **state)
{
    vcluster_t *vc = cluster_of(1);

    set_option(vc, "stonith-action", "off");
    set_option(vc, "fencing-action", "off");
    assert_int_equal(logged(vc, "ignore fencing-action"), 0);
    vc_free(vc);
}

static void policy_fence_is_warned_of(void **state)
{
    vcluster_t *vc = cluster_of(1);

    set_option(vc, "no-quorum-policy", "fence");
    assert_int_equal(logged(vc, "take no-quorum-policy=fence for stop"), 1);
    vc_free(vc);
}

static bool panics_without_quorum(const char *policy)
{
    vcluster_t *vc = cluster_of(3);
    bool panics;

    vc_watchdog(vc, true);
    set_option(vc, "no-quorum-policy", policy);
    vc_partition(vc, (const int[]){0, 0, 1});
    vc_run(vc, MINUTE);
    panics = logged(vc, "node3 panics") > 0;
    vc_free(vc);
    return panics;
}

static void policy_fence_is_suicide(void **state)
{
    assert_true(panics_without_quorum("fence"));
    assert_true(panics_without_quorum("suicide"));
    assert_false(panics_without_quorum("stop"));
}

static void report_load(vcluster_t *vc, const char *node, int mode)
{
    g_autofree char *xml = g_strdup_printf("<m t='crmd' version='3.16.1' subt='request' reference='r' "
                                           "crm_task='throttle' crm_sys_to='crmd' crm_sys_from='crmd' "
                                           "src='%s' crm-limit-mode='%d' crm-limit-max='8'/>",
                                           node, mode);

    for (unsigned i = 1; i <= 3; i++) {
        vc_inject(vc, i, node, xml);
    }
}

/* How many of four slow starts on node2 begin at once while node3 reports that load. */
static unsigned starts_beside(int mode)
{
    vcluster_t *vc = cluster_of(3);
    g_autoptr(GString) graph = g_string_new(NULL);
    unsigned begun;

    for (unsigned id = 1; id <= 4; id++) {
        g_autofree char *rsc = g_strdup_printf("r%u", id);
        char *start = rsc_op(id, rsc, "start", 0, 0, "2", "");

        vc_operation(vc, rsc, "start", 0, 10000);
        g_string_append_printf(graph, "<synapse id='%u'><action_set>%s</action_set><inputs/></synapse>", id,
                               start);
        free(start);
    }
    report_load(vc, "node3", mode);
    vc_next_graph(vc, graph->str);
    vc_forget(vc);
    poke(vc, 1);
    vc_run(vc, 2000);
    begun = logged(vc, "Initiating start operation");
    vc_free(vc);
    return begun;
}

/* [node-throttle] */
static void only_extreme_load_of_one_node_limits_the_others(void **state)
{
    enum { HIGH = 0x0100, EXTREME = 0x1000 };

    assert_int_equal(starts_beside(HIGH), 4);
    assert_int_equal(starts_beside(EXTREME), 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_new_name_alone_is_warned_of_once),
        cmocka_unit_test(both_names_with_one_value_are_not_warned_of),
        cmocka_unit_test(policy_fence_is_warned_of),
        cmocka_unit_test(policy_fence_is_suicide),
        cmocka_unit_test(only_extreme_load_of_one_node_limits_the_others),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
