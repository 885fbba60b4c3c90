/* What the glib-style command-line tools share: option parsing, version and output options
 * (agents-and-tools.md B1). */
#ifndef PCMK_TOOL_H
#define PCMK_TOOL_H

#include <stdbool.h>
#include <glib.h>
#include "lib/common/output/output.h"

struct tool_args {
    gboolean version, quiet;
    unsigned verbosity;
    char *output_as, *output_to;        /* --output-as, --output-to */
    gboolean text_fancy, xml_simple_list, xml_substitute, html_cgi;
    char *html_title, *html_stylesheet;
    char **argv;                        /* as typed */
    const char *quiet_help;             /* set before tool_context(): what -q does, NULL = the usual */
    bool is_daemon;                     /* set before parsing: the program starts its logging itself */
};

/* A context with the common options. formats: NULL (the tool has no --output-as) or e.g. "text,xml".
 * quiet_short: 'q', 'Q' or 0. Help is -h, or -? when help_question. */
GOptionContext *tool_context(struct tool_args *args, const char *formats, const char *arguments,
                             const char *summary, char quiet_short);
/* Add a group of options: name e.g. "commands", heading "Commands:", its --help-NAME text. The group "main"
 * is the context's own. */
void tool_add_group(GOptionContext *context, const char *name, const char *heading, const char *help,
                    const GOptionEntry *entries);

/* Split clusters of short options, then parse. letters: short options that take a value. On failure prints
 * "TOOL: MESSAGE" and returns CRM_EX_USAGE. *rest (may be NULL pointer): remaining words, free with
 * g_strfreev(); without it their being ignored is told. Also sets args->argv. */
crm_exit_t tool_parse(GOptionContext *context, struct tool_args *args, int argc, char **argv,
                      const char *letters, char ***rest);

/* Output for the parsed options; exits with the message when the format is unknown. formats as given to
 * tool_context(). */
output_t *tool_output(const struct tool_args *args, const char *formats);
/* Prints the version when asked to, else calls run; finishes the output with its status. */
crm_exit_t tool_run(const struct tool_args *args, const char *formats, crm_exit_t (*run)(output_t *out));
void tool_args_clear(struct tool_args *args);

/* The environment names another cluster (CIB_server, CIB_port): what is meant for that one must never be
 * done to this one, whose other daemons must not be asked either. */
bool tool_is_elsewhere(void);
/* The same before a program asks a daemon that can only be reached where it runs: says why it does not. */
bool tool_refuse_elsewhere(output_t *out);

/* "CIB_shadow" or "CIB_file" if that variable names a copy of the CIB to work on, else NULL. */
const char *tool_copy_variable(void);
/* After a daemon has made a change for which no copy can stand in: warns if the environment names one. */
void tool_warn_copy_ignored(output_t *out);

/* quorate-test-agent sets this variable, so that an agent under test needs no cluster and changes none.
 * attrd_updater then works on CIB_file, and stonith_admin only queries. */
#define AGENT_TEST_VARIABLE "QUORATE_AGENT_TEST"
bool tool_is_under_test(void);

/* For a tool that goes on to call getopt_long(), which cannot tell -? from a mistake: whether -? is given, or
 * an option with the value help. letters must not contain the question mark. */
struct option;
bool tool_wants_help(int argc, char **argv, const char *letters, const struct option *options, int help);

/* The help that GLib prints is text that every locale can show; tool_context() sees to it, too. */
void tool_plain_help(void);

/* A word after which a daemon prints something and ends, like "metadata". */
struct daemon_command {
    const char *word; /* NULL ends the list */
    void (*print)(void);
};
/* What a daemon was started with: -V (returns how many), --version, --help, its own options and commands
 * (either may be NULL). Does not return when only asked, or for a word it does not know. */
unsigned daemon_parse(int argc, char **argv, const char *summary, const GOptionEntry *options,
                      const struct daemon_command *commands);

/* A moment in local time, e.g. "2026-01-31 10:00:00 +01:00", with "Z" where that is UTC. */
const char *tool_time_text(long long epoch, char out[48]);

/* Print help on stderr (a command is missing). */
void tool_usage(GOptionContext *context);

#endif
