/* The words that a daemon is started with. */
#include "config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/common/daemon/daemon.h"
#include "lib/common/command/daemon_args.h"
#include "lib/common/command/tool.h"

#define FORMATS "text,xml"

static output_t *output;

output_t *daemon_output(void)
{
    return output;
}

static void print_version(void)
{
    out_version(output, false);
}

static _Noreturn void answer(const struct tool_args *args, void (*print)(void))
{
    output = tool_output(args, FORMATS);
    print();
    output_finish(output, CRM_EX_OK, true);
    output_free(output);
    exit(CRM_EX_OK);
}

static _Noreturn void refuse(GOptionContext *context, const char *word)
{
    fprintf(stderr, "%s: unexpected argument '%s'\n", program_name(), word);
    tool_usage(context);
    exit(CRM_EX_USAGE);
}

static void print_and_exit(GOptionContext *context, const struct tool_args *args,
                           const struct daemon_command *commands, const char *word)
{
    for (const struct daemon_command *command = commands; command != NULL && command->word != NULL;
         command++) {
        if (strcmp(command->word, word) == 0) {
            answer(args, command->print);
        }
    }
    refuse(context, word);
}

static gboolean set_logfile(const char *option, const char *value, void *data, GError **error)
{
    (void)option, (void)data, (void)error;
    env_option_set("logfile", value);
    return TRUE;
}

static const GOptionEntry common[] = {
    {"logfile", 'l', 0, G_OPTION_ARG_CALLBACK, set_logfile, "Write the log to this file, too", "FILE"},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

/* The short options that take a value. */
static void add_letters(GString *letters, const GOptionEntry *options)
{
    for (const GOptionEntry *option = options; option != NULL && option->long_name != NULL; option++) {
        if (option->arg != G_OPTION_ARG_NONE) {
            g_string_append_c(letters, option->short_name);
        }
    }
}

unsigned daemon_parse(int argc, char **argv, const char *summary, const GOptionEntry *options,
                      const struct daemon_command *commands)
{
    struct tool_args args = {.is_daemon = true};
    char **words = NULL;
    GOptionContext *context =
        tool_context(&args, FORMATS, commands != NULL ? "[metadata]" : NULL, summary, 0);

    GString *letters = g_string_new(NULL);

    tool_add_group(context, "main", NULL, NULL, common);
    add_letters(letters, common);
    if (options != NULL) {
        tool_add_group(context, "main", NULL, NULL, options);
        add_letters(letters, options);
    }
    if (tool_parse(context, &args, argc, argv, letters->str, &words) != CRM_EX_OK) {
        exit(CRM_EX_USAGE);
    }
    if (args.version) {
        answer(&args, print_version);
    }
    if (words[0] != NULL) {
        print_and_exit(context, &args, commands, words[0]);
    }

    unsigned verbosity = args.verbosity;

    g_string_free(letters, TRUE);
    g_strfreev(words);
    tool_args_clear(&args);
    g_option_context_free(context);
    return verbosity;
}
