/* Instance attributes every fence device takes from the cluster. */
#include "config.h"
#include "stonithd/daemon/fenced_options.h"

#include <glib.h>

#include "lib/common/daemon/daemon.h"

#define ACTION_OPTION(action, suffix, value_type, fallback, short_text, long_text)                           \
    {                                                                                                        \
        .name = "pcmk_" action suffix, .type = (value_type), .default_value = (fallback),                    \
        .flags = OPTION_ADVANCED, .short_desc = (short_text), .long_desc = (long_text)                       \
    }
#define ACTION_OPTIONS(action)                                                                               \
    ACTION_OPTION(action, "_action", "string", action, "Command the agent gets instead of '" action "'",     \
                  "For devices that know '" action "' under another name."),                                 \
        {.name = "pcmk_" action "_timeout", .type = "timeout", .default_value = "60s",                       \
         .flags = OPTION_ADVANCED | OPTION_DEFAULT_UNUSED,                                                   \
         .short_desc = "This device's own timeout for '" action "'",                                         \
         .long_desc = "If it is not set, the timeout of the request applies, which for a fencing is "        \
                      "stonith-timeout."},                                                                   \
        ACTION_OPTION(action, "_retries", "integer", "2",                                                    \
                      "How many times '" action "' is tried within its timeout",                             \
                      "A device that is busy with another connection may fail '" action                      \
                      "'; it is then tried again while there is time left.")

static const struct cluster_option options[] = {
    {.name = "pcmk_host_argument",
     .type = "string",
     .default_value = "port",
     .flags = OPTION_ADVANCED | OPTION_NO_DEFAULT_IN_LIST,
     .short_desc = "The agent's parameter that gets the target's name",
     .long_desc = "Set it for an agent that has neither 'port' nor 'plug'. With none, the target is passed "
                  "in no such parameter."},
    {.name = "pcmk_host_map",
     .type = "string",
     .default_value = "",
     .flags = OPTION_NO_DEFAULT_IN_LIST,
     .short_desc = "The device's own name for each node, such as an outlet's number",
     .long_desc = "Entries are NODE:NAME, with semicolons between. With alpha:4;beta:5,6 the agent gets 4 to "
                  "fence alpha, and 5,6 to fence beta."},
    {.name = "pcmk_host_list",
     .type = "string",
     .default_value = "",
     .flags = OPTION_NO_DEFAULT_IN_LIST,
     .short_desc = "Nodes the device can fence, for example node1,node2,node3",
     .long_desc = "Together with the nodes of pcmk_host_map, these are the targets when pcmk_host_check is "
                  "static-list."},
    {.name = "pcmk_host_check",
     .type = "select",
     .values = "dynamic-list, static-list, status, none",
     .default_value = "dynamic-list",
     .flags = OPTION_LISTED_AS_STRING | OPTION_NO_DEFAULT_IN_LIST,
     .short_desc = "How to find out which machines the device controls",
     .long_desc = "Allowed values: dynamic-list (ask the device with the 'list' command), static-list "
                  "(pcmk_host_list and pcmk_host_map), status (ask the device with the 'status' command), "
                  "none (it controls every machine)"},
    {.name = "pcmk_delay_max",
     .type = "duration",
     .default_value = "0s",
     .short_desc = "Upper limit of a random delay before off and reboot",
     .long_desc = "The delay lies between pcmk_delay_base and this time, so that two nodes rarely shoot at "
                  "once. In seconds or with a unit."},
    {.name = "pcmk_delay_base",
     .type = "string",
     .default_value = "0s",
     .short_desc = "Fixed delay before off and reboot",
     .long_desc = "When two nodes race to fence each other, the one whose fencing is delayed survives. Give "
                  "one time for all targets, or one for each, as in alpha:10s;beta:0. In seconds or with a "
                  "unit."},
    {.name = "pcmk_action_limit",
     .type = "integer",
     .default_value = "1",
     .short_desc = "How many actions may run on the device at the same time",
     .long_desc = "With -1, any number may. The cluster fences several nodes at once only if "
                  "concurrent-fencing is true. Above 1, two agents can reboot a node at the same time "
                  "if the DC's fencer crashes."},
    ACTION_OPTIONS("reboot"),
    ACTION_OPTIONS("off"),
    ACTION_OPTIONS("on"),
    ACTION_OPTIONS("list"),
    ACTION_OPTIONS("monitor"),
    ACTION_OPTIONS("status"),
};

const struct option_list fence_device_options = {
    .name = "fence-attributes",
    .title = "Parameters that every fence device has",
    .description = "The fencer itself interprets these parameters of a stonith resource, whatever its agent "
                   "is.",
    .options = options,
    .n = G_N_ELEMENTS(options),
};

void fenced_print_metadata(void)
{
    struct option_def defs[G_N_ELEMENTS(options)];

    for (size_t i = 0; i < G_N_ELEMENTS(options); i++) {
        defs[i] = cluster_option_def(&options[i]);
        defs[i].mark = (options[i].flags & OPTION_ADVANCED) != 0 ? "Advanced use only: " : NULL;
    }
    option_metadata_print("pacemaker-fenced", fence_device_options.title, fence_device_options.description,
                          defs, G_N_ELEMENTS(defs));
}
