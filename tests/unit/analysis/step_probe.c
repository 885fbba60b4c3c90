/* Plans for a running cluster, and prints the obstacles, or what one look at a later CIB says of the first
 * step. usage: step_probe INTENT RESOURCE CIRCUMSTANCE CIB LATER, the last two as XML text. RESOURCE may
 * be empty, or node=NAME. CIRCUMSTANCE is "busy" or "idle" for the DC, or "may-not-probe" for the user.
 * With the INTENT "manage", LATER manages RESOURCE again, and the probes before that are printed. */
#include <stdio.h>

#include "analysis/execution/progress.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"

static void print_look(plan_t *plan, xmlNode *later, bool dc_is_idle)
{
    static const char *const states[] = {"waits", "done", "failed"};
    g_autoptr(observation_t) observation = observation_new(plan);
    progress_t *progress = progress_new(plan, observation);

    progress_begin(progress, 0, plan->input.cib, plan->input.now);
    struct progress_look look = progress_look(progress, later, plan->input.now, dc_is_idle);

    printf("%s\n%s\n", states[look.state], text_or(look.text, ""));
    for (guint i = 0; i < look.news->len; i++) {
        puts(look.news->pdata[i]);
    }
    progress_free(progress);
}

static bool is_not_status(xmlNode *cib, const xmlNode *element)
{
    return element != xml_first(cib, "status");
}

static void intent_manage(plan_t *plan, const struct intent *intent)
{
    plan_add_probes(plan, (const char *[]){intent->resource, nullptr}, intent->arg);
    g_autoptr(GArray) probes = plan_probes(plan->model, plan_step(plan, 0));

    for (guint i = 0; i < probes->len; i++) {
        const struct probe *one = &g_array_index(probes, struct probe, i);

        printf("probe %s %s\n", xml_id(one->rsc->xml), one->node->name);
    }
    for (guint i = 0; i < plan->notes->len; i++) {
        puts(plan->notes->pdata[i]);
    }
}

int main(int argc, char **argv)
{
    if (argc != 6) {
        return 2;
    }
    XML_AUTO xmlNode *cib = xml_parse(argv[4], NULL);
    XML_AUTO xmlNode *later = xml_parse(argv[5], NULL);
    bool is_node = g_str_has_prefix(argv[2], "node=");
    struct intent intent = {same_text(argv[1], "stop") ? intent_stop : intent_maintenance_off,
                            .resource = *argv[2] != '\0' && !is_node ? argv[2] : NULL,
                            .node = is_node ? strchr(argv[2], '=') + 1 : NULL};
    if (same_text(argv[1], "manage")) {
        intent = (struct intent){intent_manage, .resource = argv[2], .arg = later};
    }
    struct plan_input input = {.cib = cib,
                               .now = {.epoch = g_get_real_time() / G_USEC_PER_SEC},
                               .is_live = true,
                               .may_write = same_text(argv[3], "may-not-probe") ? is_not_status : NULL};
    g_autoptr(plan_t) plan = plan_new(&input, &intent);

    for (guint i = 0; i < plan->obstacles->len; i++) {
        const struct obstacle *obstacle = &g_array_index(plan->obstacles, struct obstacle, i);

        printf("%s\n%s\n", obstacle_name(obstacle->code), obstacle->text);
    }
    if (plan->obstacles->len == 0 && intent.add_steps != intent_manage) {
        print_look(plan, later, same_text(argv[3], "idle"));
    }
    return 0;
}
