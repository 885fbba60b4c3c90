/* What stories of controllers have in common (crmd_story.h). */
#define _GNU_SOURCE 1
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>
#include "tests/unit/pacemaker/crmd/crmd_story.h"

vcluster_t *cluster_of(unsigned n)
{
    vcluster_t *vc = vc_new(n, NULL);

    for (unsigned i = 1; i <= n; i++) {
        vc_start(vc, i);
    }
    vc_run(vc, MINUTE);
    vc_forget(vc);
    return vc;
}

void poke(vcluster_t *vc, unsigned node)
{
    char text[200];

    snprintf(text, sizeof text,
             "<cluster_property_set id='poke'><nvpair id='poke-1' name='poke' value='%u'/>"
             "</cluster_property_set>",
             vc_scheduler_calls(vc));
    vc_cib_modify(vc, node, "crm_config", text);
}

void story_is(vcluster_t *vc, const char *expected)
{
    char *story = vc_story(vc);

    if (getenv("CRMD_TEST_TELL")) {
        printf("<<<\n%s>>>\n", story);
    } else {
        assert_string_equal(story, expected);
    }
    free(story);
}

void state_is(vcluster_t *vc, unsigned node, const char *state)
{
    assert_non_null(vc_core(vc, node));
    assert_string_equal(crmd_state_name(vc_core(vc, node)), state);
}

void value_is(vcluster_t *vc, unsigned node, const char *xpath, const char *attribute, const char *expected)
{
    const char *value = vc_cib_get(vc, node, xpath, attribute);

    if (expected == NULL) {
        assert_null(value);
    } else {
        assert_non_null(value);
        assert_string_equal(value, expected);
    }
}

const char *dc_of(vcluster_t *vc, unsigned node)
{
    const char *dc = crmd_dc(vc_core(vc, node));

    return dc ? dc : "none";
}

char *rsc_op(int id, const char *rsc, const char *op, unsigned interval, int target_rc, const char *node,
             const char *extra)
{
    char *text = NULL;

    assert_true(
        asprintf(&text,
                 "<rsc_op id='%d' operation='%s' operation_key='%s_%s_%u' on_node='node%s' on_node_uuid='%s'>"
                 "<primitive id='%s' class='ocf' provider='pacemaker' type='Dummy'/>"
                 "<attributes crm_feature_set='3.16.1' CRM_meta_timeout='20000' CRM_meta_interval='%u' "
                 "CRM_meta_op_target_rc='%d' CRM_meta_on_node='node%s' state='/run/x' %s/></rsc_op>",
                 id, op, rsc, op, interval, node, node, rsc, interval, target_rc, node, extra) > 0);
    return text;
}

void next_action(vcluster_t *vc, char *action)
{
    char *graph = g_strdup_printf("<synapse id='0'><action_set>%s</action_set><inputs/></synapse>", action);

    vc_next_graph(vc, graph);
    g_free(graph);
    free(action);
}

void graph_start_and_monitor(vcluster_t *vc, const char *rsc, const char *node)
{
    char *start = rsc_op(1, rsc, "start", 0, 0, node, "CRM_meta_name='start'");
    char *monitor = rsc_op(2, rsc, "monitor", 10000, 0, node, "CRM_meta_name='monitor'");
    char *graph = NULL;

    assert_true(
        asprintf(
            &graph,
            "<synapse id='0'><action_set>%s</action_set><inputs/></synapse>"
            "<synapse id='1'><action_set>%s</action_set><inputs><trigger>%s</trigger></inputs></synapse>",
            start, monitor, start) > 0);
    vc_next_graph(vc, graph);
    free(graph);
    free(start);
    free(monitor);
}

#define KEY "1:%d:0:00000000-0000-8000-8000-00000000000f"
#define ENTRY                                                                                                \
    "<lrm_resource id='r' type='Dummy' class='ocf' provider='pacemaker'>"                                    \
    "<lrm_rsc_op id='r_%s_0' operation='%s' operation_key='r_%s_0' transition-key='" KEY "' "                \
    "transition-magic='0:0;" KEY "' on_node='node%s' call-id='9' rc-code='0' op-status='0' interval='0' "    \
    "%s/></lrm_resource>"

void history_of_r(vcluster_t *vc, const char *node, const char *op, int transition, const char *more)
{
    char *entry = g_strdup_printf(ENTRY, op, op, op, transition, transition, node, more);
    char *text = g_strdup_printf("<node_state id='%s'><lrm id='%s'><lrm_resources>%s</lrm_resources></lrm>"
                                 "</node_state>",
                                 node, node, entry);

    vc_cib_modify(vc, 1, "status", text);
    vc_run(vc, 5000);
    g_free(text);
    g_free(entry);
}

void configure(vcluster_t *vc, const char *rsc)
{
    g_autofree char *text = g_strdup_printf("<primitive id='%s' class='ocf' type='Dummy'/>", rsc);

    vc_cib_modify(vc, 1, "resources", text);
    vc_run(vc, 5000);
}

bool is_claimed(vcluster_t *vc, unsigned dc, const char *rsc, const char *node)
{
    g_autofree char *xpath = g_strdup_printf("//claim[@rsc='%s'][@node='%s']", rsc, node);

    poke(vc, dc);
    vc_run(vc, 5000);
    return vc_scheduler_given(vc, xpath, "id") != NULL;
}
