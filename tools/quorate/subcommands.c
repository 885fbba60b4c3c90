/* The table of the subcommands. */
#include "config.h"
#include "tools/quorate/parts.h"

#include "tools/quorate/reconfigure.h"

int run_intent(const struct invocation *call)
{
    struct intent intent = {.add_steps = call->subcommand->intent};

    for (size_t i = 0; call->words[i] != NULL; i++) {
        *(call->subcommand->words[i] == WORD_NODE ? &intent.node : &intent.resource) = call->words[i];
    }
    return change_run(call, &(struct change){.intent = intent});
}

/* A remote node has the name of its connection. */
static void intend_maintenance(plan_t *plan, const struct intent *given)
{
    const struct invocation *call = given->arg;
    const char *name = call->words[1];
    struct intent intent = {.add_steps = same_text(call->words[0], "on") ? intent_maintenance_on
                                                                         : intent_maintenance_off};

    if (name != NULL && g_str_has_prefix(name, "node=")) {
        intent.node = name + strlen("node=");
    } else if (name != NULL && g_str_has_prefix(name, "resource=")) {
        intent.resource = name + strlen("resource=");
    } else if (name != NULL) {
        plan_read_name(plan, name, &intent);
    }
    if (plan->obstacles->len == 0) {
        intent.add_steps(plan, &intent);
    }
}

static int run_maintenance(const struct invocation *call)
{
    if (!same_text(call->words[0], "on") && !same_text(call->words[0], "off")) {
        return report_error(call, CRM_EX_USAGE, "Usage: quorate maintenance %s", call->subcommand->usage);
    }
    return change_run(call, &(struct change){.intent = {intend_maintenance, .arg = (void *)call}});
}

static gboolean all_at_once;

static const GOptionEntry restart_options[] = {
    {"all-at-once", 0, 0, G_OPTION_ARG_NONE, &all_at_once, "Stop all instances of a clone together", NULL},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

static int run_restart(const struct invocation *call)
{
    struct intent intent = {all_at_once ? intent_restart_at_once : intent_restart,
                            .resource = call->words[0]};

    return change_run(call, &(struct change){.intent = intent});
}

#define CHANGES(name, usage, summary, intent_fn, ...)                                                        \
    (&(const struct subcommand){                                                                             \
        name, usage, summary, run_intent, {__VA_ARGS__}, .changes = true, .intent = (intent_fn)})
#define PLACES(name, usage, summary, intent_fn, ...)                                                         \
    (&(const struct subcommand){name,                                                                        \
                                usage,                                                                       \
                                summary,                                                                     \
                                run_intent,                                                                  \
                                {__VA_ARGS__},                                                               \
                                .changes = true,                                                             \
                                .goes_back = true,                                                           \
                                .intent = (intent_fn)})
#define RUNS(name, usage, summary, ...) (&(const struct subcommand){name, usage, summary, __VA_ARGS__})

const struct subcommand *const subcommands[] = {
    &(const struct subcommand){"status", "", "Show each service and node, and what is wrong",
                               .run = run_status},
    CHANGES("start", "RESOURCE", "Let a resource run", intent_start, WORD_RESOURCE),
    CHANGES("stop", "RESOURCE", "Stop a resource, and keep it stopped", intent_stop, WORD_RESOURCE),
    &(const struct subcommand){"restart",
                               "RESOURCE",
                               "Stop a resource, and start it again",
                               run_restart,
                               {WORD_RESOURCE},
                               .changes = true,
                               .keeps_undo = true,
                               .options = restart_options},
    &(const struct subcommand){"cleanup",
                               "RESOURCE",
                               "Erase its failures, so that the cluster tries again",
                               run_intent,
                               {WORD_RESOURCE},
                               .changes = true,
                               .keeps_undo = true,
                               .intent = intent_cleanup},
    PLACES("move", "RESOURCE NODE", "Move a resource, and leave no constraint", intent_move, WORD_RESOURCE,
           WORD_NODE),
    &(const struct subcommand){"switchover",
                               "CLONE [NODE]",
                               "Promote another replica",
                               run_intent,
                               {WORD_RESOURCE, WORD_NODE},
                               .optional = 1,
                               .changes = true,
                               .goes_back = true,
                               .intent = intent_switchover},
    PLACES("pin", "RESOURCE NODE", "Keep a resource on a node", intent_pin, WORD_RESOURCE, WORD_NODE),
    PLACES("ban", "RESOURCE NODE", "Keep a resource off a node", intent_ban, WORD_RESOURCE, WORD_NODE),
    CHANGES("clear", "RESOURCE", "Remove its pins and bans", intent_clear, WORD_RESOURCE),
    PLACES("standby", "NODE", "Move all services off a node", intent_standby, WORD_NODE),
    PLACES("unstandby", "NODE", "Let a node run services again", intent_unstandby, WORD_NODE),
    &(const struct subcommand){"maintenance",
                               "on|off [NODE|RESOURCE]",
                               "Have the cluster leave services alone, or manage them again",
                               run_maintenance,
                               {WORD_SWITCH, WORD_NODE_OR_RESOURCE},
                               .optional = 1,
                               .changes = true},
    CHANGES("confirm-off", "NODE", "Confirm that a node which cannot be fenced is off", intent_confirm_off,
            WORD_NODE),
    &subcommand_export,
    &subcommand_plan,
    &subcommand_apply,
    &subcommand_undo,
    &subcommand_alert,
    RUNS("why", "[RESOURCE [NODE]]", "Explain why a resource runs where it does, or does not run",
         .words = {WORD_RESOURCE, WORD_NODE}, .program = "crm_resource", .program_option = "--why",
         .word_options = {"--resource", "--node"}),
    RUNS("history", "", "List the outages, and who changed the configuration", .program = "crm_incidents"),
    RUNS("what-if", "[FAILURE]", "Show what would happen if a node failed", .words = {WORD_NODE},
         .program = "crm_simulate", .program_option = "--what-if", .word_options = {"--what-if"}),
    RUNS("check", "", "Check that each node could take over", .program = "quorate-check"),
    RUNS("roll", "", "Run a command on one node after the other", .program = "quorate-roll"),
    RUNS("test-agent", "", "Test a resource agent", .program = "quorate-test-agent"),
    NULL,
};
