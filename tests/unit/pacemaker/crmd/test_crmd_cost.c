/* The controllers' work for a transition grows as the transition does. Work is counted, not timed: the linker
 * sends calls of xml_get(), which every look at an action makes, through this file. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <cmocka.h>
#include "cib/document/perform.h"
#include "tests/unit/pacemaker/crmd/crmd_story.h"
#include "tests/unit/in_range.h"

static unsigned long reads, whole_queries;

__typeof__(xml_get) real_get __asm__("__real_xml_get");
__typeof__(xml_get) counted_get __asm__("__wrap_xml_get");
__typeof__(cib_perform) real_perform __asm__("__real_cib_perform");
__typeof__(cib_perform) uncounted_perform __asm__("__wrap_cib_perform");

const char *counted_get(const xmlNode *node, const char *name)
{
    reads++;
    return real_get(node, name);
}

/* This is not the controller's work. */
void uncounted_perform(struct cib_env *env, const struct cib_change *change, xmlNode *current,
                       struct cib_result *result)
{
    unsigned long before = reads;

    whole_queries += g_str_equal(change->op, "cib_query") && change->section == NULL;
    real_perform(env, change, current, result);
    reads = before;
}

/* Takes the action. It waits for the one before it, unless it is the first of its resource. */
static void add_synapse(GString *graph, unsigned id, char *action, bool waits)
{
    g_string_append_printf(graph, "<synapse id='%u'><action_set>%s</action_set><inputs>", id, action);
    if (waits) {
        g_string_append_printf(graph, "<trigger><rsc_op id='%u'/></trigger>", id - 1);
    }
    g_string_append(graph, "</inputs></synapse>");
    free(action);
}

/* Each resource is probed, started and monitored on one of three nodes. */
static unsigned long reads_for(unsigned resources)
{
    vcluster_t *vc = cluster_of(3);
    g_autoptr(GString) graph = g_string_new(NULL);
    g_autofree char *last = g_strdup_printf("//lrm_rsc_op[@id='r%u_monitor_10000']", resources - 1);
    unsigned long counted;

    for (unsigned i = 0; i < resources; i++) {
        g_autofree char *rsc = g_strdup_printf("r%u", i), *node = g_strdup_printf("%u", 1 + i % 3);
        unsigned id = 3 * i + 1;

        add_synapse(graph, id, rsc_op(id, rsc, "monitor", 0, 0, node, ""), false);
        add_synapse(graph, id + 1, rsc_op(id + 1, rsc, "start", 0, 0, node, ""), true);
        add_synapse(graph, id + 2, rsc_op(id + 2, rsc, "monitor", 10000, 0, node, ""), true);
    }
    vc_next_graph(vc, graph->str);
    reads = 0;
    poke(vc, 1);
    vc_run(vc, 5 * MINUTE);
    counted = reads;
    assert_string_equal(vc_cib_get(vc, 1, last, "rc-code"), "0");
    vc_free(vc);
    return counted;
}

static void test_ten_times_the_resources_are_ten_times_the_work(void **state)
{
    unsigned long few = reads_for(15), many = reads_for(150);

    (void)state;
    assert_uint_in_range(many, 5 * few + 1, 11 * few);
}

/* Each change makes the DC decide again, and the last decision knows all of them. */
static void test_a_burst_of_changes_is_not_a_burst_of_queries(void **state)
{
    vcluster_t *vc = cluster_of(3);

    (void)state;
    vc_slow_cib(vc, 1, 500);
    whole_queries = 0;
    for (unsigned i = 0; i < 50; i++) {
        g_autofree char *rsc = g_strdup_printf("<primitive id='r%u' class='ocf' type='Dummy'/>", i);

        vc_cib_modify(vc, 1, "resources", rsc);
        vc_run(vc, 2);
    }
    vc_run(vc, MINUTE);
    assert_uint_in_range(whole_queries, 1, 10);
    assert_non_null(vc_scheduler_given(vc, "//primitive[@id='r49']", "type"));
    state_is(vc, 1, "S_IDLE");
    vc_free(vc);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_ten_times_the_resources_are_ten_times_the_work),
        cmocka_unit_test(test_a_burst_of_changes_is_not_a_burst_of_queries),
    };

    cmocka_set_message_output(CM_OUTPUT_TAP);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
