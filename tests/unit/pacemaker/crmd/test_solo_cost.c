/* The controller's work for a transition grows as the transition does. Work is counted, not timed: the
 * linker sends calls of xml_get(), which every look at an action makes, through this file. */
#include "tests/unit/pacemaker/crmd/solo.h"

#include "cib/document/perform.h"
#include "tests/unit/in_range.h"

#define WHOLE_QUERY "cib_query[not(@section)]"

static unsigned long reads;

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

    real_perform(env, change, current, result);
    reads = before;
}

/* Each resource is probed, started and monitored. */
static unsigned long reads_for(int resources)
{
    g_autoptr(GString) graph = g_string_new(NULL);

    begin_dc();
    for (int i = 0; i < 3 * resources; i++) {
        int step = i % 3;
        struct op op = {.task = step == 1 ? "start" : "monitor",
                        .node = "node1",
                        .rsc = text("r%d", i / 3),
                        .interval = step == 2 ? 10000 : 0,
                        .action = i + 1,
                        .after = step > 0 ? i : 0};

        g_string_append(graph, synapse_text(&op));
    }
    solo.graph_children = graph->str;
    reads = 0;
    decide();
    assert_int_equal(matches(solo.cib, "//lrm_rsc_op[@interval=10000][@rc-code=0]"), resources);
    return reads;
}

static void ten_times_the_resources_are_ten_times_the_work(void **state)
{
    unsigned long few = reads_for(15), many = reads_for(150);

    assert_uint_in_range(many, 5 * few + 1, 11 * few);
}

/* Each change makes the DC decide again, and the last decision knows all of them. */
static void a_burst_of_changes_is_not_a_burst_of_queries(void **state)
{
    begin_dc();
    for (int i = 0; i < 50; i++) {
        hold(WHOLE_QUERY);
        add_resource(text("r%d", i));
        pass(2);
    }
    hold(NULL);
    for (unsigned waiting = times(WHOLE_QUERY); waiting > 0; waiting--) {
        answer(0);
    }
    pass(MINUTE);
    assert_uint_in_range(times(WHOLE_QUERY), 1, 10);
    assert_true(input_has("//primitive[@id='r49']"));
    assert_state("S_IDLE");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(ten_times_the_resources_are_ten_times_the_work),
        cmocka_unit_test(a_burst_of_changes_is_not_a_burst_of_queries),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
