/* progress_probe start|stop|cleanup RESOURCE CIB LATER...: makes the plan from the CIB, and follows its first
 * step through the later versions, and prints what the command would say of each. The CIBs are given as
 * texts. The DC is busy, unless the environment has DC_IS_IDLE. */
#include "config.h"

#include <stdio.h>

#include "analysis/execution/progress.h"
#include "lib/common/daemon/local_time.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"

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
    }
    progress_free(progress);
    return 0;
}
