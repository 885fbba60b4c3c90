/* Instance attributes every fence device takes from the cluster (fencer.md §12). */
#include "config.h"
#include "stonithd/fenced_options.h"

#include <stdio.h>
#include <glib.h>

#include "pacemaker/common/daemon.h"

#define FIXED 7
#define ACTIONS 6

static const struct option_def fixed[FIXED] = {
    {"pcmk_host_argument", "string", NULL, "port", NULL,
     "Advanced use only: the agent's parameter that gets the target's name",
     "Set it for an agent that has neither 'port' nor 'plug'. With none, the target is passed in no such "
     "parameter."},
    {"pcmk_host_map", "string", NULL, "", NULL,
     "The device's own name for each node, such as an outlet's number",
     "Entries are NODE:NAME, with semicolons between. With alpha:4;beta:5,6 the agent gets 4 to fence "
     "alpha, and 5,6 to fence beta."},
    {"pcmk_host_list", "string", NULL, "", NULL,
     "Nodes the device can fence, for example node1,node2,node3",
     "Together with the nodes of pcmk_host_map, these are the targets when pcmk_host_check is static-list."},
    {"pcmk_host_check", "string", NULL, "dynamic-list", NULL,
     "How to find out which machines the device controls",
     "Allowed values: dynamic-list (ask the device with the 'list' command), static-list (pcmk_host_list and "
     "pcmk_host_map), "
     "status (ask the device with the 'status' command), none (it controls every machine)"},
    {"pcmk_delay_max", "time", NULL, "0s", NULL, "Upper limit of a random delay before off and reboot",
     "The delay lies between pcmk_delay_base and this time, so that two nodes rarely shoot at once. In "
     "seconds or with a unit."},
    {"pcmk_delay_base", "string", NULL, "0s", NULL, "Fixed delay before off and reboot",
     "When two nodes race to fence each other, the one whose fencing is delayed survives. Give one time "
     "for all targets, or one for each, as in alpha:10s;beta:0. In seconds or with a unit."},
    {"pcmk_action_limit", "integer", NULL, "1", NULL,
     "How many actions may run on the device at the same time",
     "With -1, any number may. The cluster fences several nodes at once only if concurrent-fencing is true."},
};

void fenced_print_metadata(void)
{
    static const char *const actions[ACTIONS] = {"reboot", "off", "on", "list", "monitor", "status"};
    struct option_def all[FIXED + 3 * ACTIONS];
    GPtrArray *texts = g_ptr_array_new_with_free_func(g_free);
    size_t n = 0;

    for (; n < FIXED; n++) {
        all[n] = fixed[n];
    }
#define TEXT(...)                                                                                            \
    (g_ptr_array_add(texts, g_strdup_printf(__VA_ARGS__)), g_ptr_array_index(texts, texts->len - 1))
    for (size_t i = 0; i < ACTIONS; i++) {
        const char *action = actions[i];

        all[n++] = (struct option_def){
            .name = TEXT("pcmk_%s_action", action), .type = "string", .default_value = action,
            .short_desc = TEXT("Advanced use only: command the agent gets instead of '%s'", action),
            .long_desc = TEXT("For devices that know '%s' under another name.", action)};
        all[n++] = (struct option_def){
            .name = TEXT("pcmk_%s_timeout", action), .type = "time", .default_value = "60s",
            .short_desc = TEXT("Advanced use only: timeout of '%s' instead of stonith-timeout", action),
            .long_desc = TEXT("For devices that need much more or less time than usual for '%s'.", action)};
        all[n++] = (struct option_def){
            .name = TEXT("pcmk_%s_retries", action),
            .type = "integer",
            .default_value = "2",
            .short_desc = TEXT("Advanced use only: how many times '%s' is tried within its timeout", action),
            .long_desc = TEXT("A device that is busy with another connection may fail '%s'; it is then tried "
                              "again while there is "
                              "time left.",
                              action)};
    }
#undef TEXT
    option_metadata_print(
        "pacemaker-fenced", "Parameters that every fence device has",
        "The fencer itself interprets these parameters of a stonith resource, whatever its agent is.",
        all, n);
    g_ptr_array_unref(texts);
}
