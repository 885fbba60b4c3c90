/* progress_probe start|stop|cleanup RESOURCE CIB LATER...: makes the plan from the CIB, and follows its first
 * step through the later versions, and prints what the command would say of each. The CIBs are given as
 * texts. The DC is busy, unless the environment has DC_IS_IDLE. With PROBES_HAVE_ENDED, the last version is
 * the result of probes, and the services that still count as interrupted are printed. With FIRST_CIB, the
 * plan goes on from an earlier one for that CIB, as a way back does. */
#include "config.h"

#include <stdio.h>

#include "analysis/execution/progress.h"
#include "lib/common/daemon/local_time.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"

static void end_probes(observation_t *observation, const char *text, struct iso_now now)
{
    XML_AUTO xmlNode *cib = xml_parse_input(text, NULL);
    pe_sched *s = pe_unpack(&(struct pe_input){.cib = cib, .now = now});
    const GPtrArray *absences = observation_absences(observation);

    observation_correct(observation, s);
    for (guint i = 0; i < absences->len; i++) {
        printf("Interrupted: %s\n", ((const struct observed_absence *)absences->pdata[i])->service);
    }
    pe_free(s);
}

int main(int argc, char **argv)
{
    if (argc < 5) {
        return 64;
    }
    XML_AUTO xmlNode *cib = xml_parse_input(argv[3], NULL);
    struct plan_input input = {.cib = cib, .now = local_time_now(), .is_live = true};
    struct intent intent = {same_text(argv[1], "start")  ? intent_start
                            : same_text(argv[1], "stop") ? intent_stop
                                                         : intent_cleanup,
                            .resource = argv[2]};
    g_autoptr(plan_t) plan = plan_new(&input, &intent);
    g_autoptr(observation_t) observation = observation_new(plan);
    progress_t *progress = progress_new(plan, observation);

    XML_AUTO xmlNode *first_cib = xml_parse_input(text_or(g_getenv("FIRST_CIB"), argv[3]), NULL);
    g_autoptr(plan_t) first =
        plan_new(&(struct plan_input){.cib = first_cib, .now = input.now, .is_live = true}, &intent);
    progress_t *earlier = progress_new(first, observation);

    progress_inherit(progress, earlier);
    progress_free(earlier);
    progress_begin(progress, 0, cib, input.now);
    for (int i = 4; i < argc; i++) {
        XML_AUTO xmlNode *later = xml_parse_input(argv[i], NULL);
        struct progress_look look = progress_look(progress, later, input.now, g_getenv("DC_IS_IDLE") != NULL);

        for (guint k = 0; k < look.news->len; k++) {
            puts(look.news->pdata[k]);
        }
        if (look.state == PROGRESS_FAILED) {
            puts("Failed");
        }
        if (look.linger_s > 0) {
            printf("Lingers for %u s\n", look.linger_s);
        }
    }
    if (g_getenv("PROBES_HAVE_ENDED") != NULL) {
        end_probes(observation, argv[argc - 1], input.now);
    }
    progress_free(progress);
    return 0;
}
