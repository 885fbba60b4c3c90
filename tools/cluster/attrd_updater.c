/* attrd_updater: set and query transient node attributes. */
#include "config.h"

#include <errno.h>
#include <regex.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "pacemaker/attrd/attrd_client.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/command/tool.h"
#include "lib/common/text.h"

#define FORMATS "text,xml"

static struct {
    struct tool_args common;
    char command;               /* option letter; the last one given wins */
    char *name, *pattern, *value, *delay, *set, *node;
    gboolean all, private, utilization, quiet;
    int wait;                   /* enum attrd_flags */
} options = {.command = 'Q'};

static output_t *out;
static unsigned shown;

static gboolean take_command(const gchar *option, const gchar *value, gpointer data, GError **error)
{
    static const struct {
        const char *option;
        char letter;
    } names[] = {{"--update", 'U'},       {"-U", 'U'}, {"-v", 'U'}, {"--update-both", 'B'}, {"-B", 'B'},
                 {"--update-delay", 'Y'}, {"-Y", 'Y'}, {"--query", 'Q'}, {"-Q", 'Q'},
                 {"--delete", 'D'},       {"-D", 'D'}, {"--refresh", 'R'}, {"-R", 'R'}};

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        if (strcmp(option, names[i].option) == 0) {
            options.command = names[i].letter;
        }
    }
    if (value != NULL) {
        g_free(options.value);
        options.value = g_strdup(value);
    }
    return TRUE;
}

/* Accepted for compatibility; attributes of this daemon live until the next reboot in any case. */
static gboolean take_section(const gchar *option, const gchar *value, gpointer data, GError **error)
{
    static const char *const known[] = {"nodes", "forever", "status", "reboot", NULL};

    if (!g_strv_contains(known, value)) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_FAILED, "Unknown value for --lifetime: %s", value);
        return FALSE;
    }
    return TRUE;
}

static gboolean take_wait(const gchar *option, const gchar *value, gpointer data, GError **error)
{
    options.wait = attrd_wait_flag(value);
    if (options.wait < 0) {
        g_set_error_literal(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE, ATTRD_WAIT_USAGE);
    }
    return options.wait >= 0;
}

static void add_commands(GOptionContext *context)
{
    const GOptionEntry entries[] = {
        {"update", 'U', 0, G_OPTION_ARG_CALLBACK, take_command,
         "Set the attribute to VALUE; the CIB follows after the\n"
         "                              attribute's delay",
         "VALUE"},
        {"update-both", 'B', 0, G_OPTION_ARG_CALLBACK, take_command,
         "Set the attribute to VALUE and its delay to that of --delay", "VALUE"},
        {"update-delay", 'Y', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, take_command,
         "Keep the value, and change only the delay to that of --delay", NULL},
        {"query", 'Q', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, take_command,
         "Print the value that pacemaker-attrd holds, which may be\n"
         "                              newer than the CIB's (the default command)",
         NULL},
        {"delete", 'D', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, take_command,
         "Remove the attribute's value from the node", NULL},
        {"refresh", 'R', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, take_command,
         "Write every attribute to the CIB again, changed or not", NULL},
        {"legacy-update", 'v', G_OPTION_FLAG_HIDDEN, G_OPTION_ARG_CALLBACK, take_command, NULL, NULL},
        {NULL, 0, 0, 0, NULL, NULL, NULL},
    };

    tool_add_group(context, "command", "Command:", "Help on the commands; give only one", entries);
}

static void add_options(GOptionContext *context)
{
    const GOptionEntry required[] = {
        {"name", 'n', 0, G_OPTION_ARG_STRING, &options.name,
         "Attribute to work on; every command but --refresh needs it,\n"
         "                              or --pattern",
         "NAME"},
        {"pattern", 'P', 0, G_OPTION_ARG_STRING, &options.pattern,
         "Change every existing attribute whose name matches this\n"
         "                              regular expression, in place of --name",
         "PATTERN"},
        {NULL, 0, 0, 0, NULL, NULL, NULL},
    };
    const GOptionEntry additional[] = {
        {"delay", 'd', 0, G_OPTION_ARG_STRING, &options.delay,
         "Hold a change back from the CIB for this long, so that a\n"
         "                              flapping value moves nothing (seconds, or with a unit). With\n"
         "                              --update, it counts only for a new attribute",
         "SECONDS"},
        {"set", 's', 0, G_OPTION_ARG_STRING, &options.set, "ID of the set in the CIB that gets the attribute",
         "SET"},
        {"node", 'N', 0, G_OPTION_ARG_STRING, &options.node,
         "Node whose attribute it is (default: this node)", "NODE"},
        {"all", 'A', 0, G_OPTION_ARG_NONE, &options.all, "With --query: print one line for each node", NULL},
        {"lifetime", 'l', 0, G_OPTION_ARG_CALLBACK, take_section,
         "Has no effect: these attributes last until the node leaves\n"
         "                              the cluster",
         "SECTION"},
        {"private", 'p', 0, G_OPTION_ARG_NONE, &options.private,
         "Keep a new attribute in pacemaker-attrd only, where the\n"
         "                              scheduler does not see it",
         NULL},
        {"wait", 'W', 0, G_OPTION_ARG_CALLBACK, take_wait,
         "When to return: no (at once; the default), local (when a\n"
         "                              query on this node shows the change) or cluster (when one\n"
         "                              on any node does)",
         "UNTIL"},
        {"utilization", 'z', 0, G_OPTION_ARG_NONE, &options.utilization,
         "Put a new attribute into a utilization set", NULL},
        {"section", 'S', G_OPTION_FLAG_HIDDEN, G_OPTION_ARG_CALLBACK, take_section, NULL, NULL},
        {"quiet", 'q', G_OPTION_FLAG_HIDDEN, G_OPTION_ARG_NONE, &options.quiet, NULL, NULL},
        {NULL, 0, 0, 0, NULL, NULL, NULL},
    };

    tool_add_group(context, "required", "Required Arguments:", "Help on naming the attribute", required);
    add_commands(context);
    tool_add_group(context, "additional", "Additional Options:", "Help on the other options", additional);
}

static void show_value(const char *node, const char *name, const char *value, void *arg)
{
    const char *text = value != NULL ? value : "";

    shown++;
    if (out->kind == OUTPUT_TEXT) {
        fprintf(out->dest, "name=\"%s\" host=\"%s\" value=\"%s\"\n", name, node != NULL ? node : "", text);
    } else {
        out_xml(out, "attribute", "name", name, "value", text, "host", node, NULL);
    }
}

/* For an agent under test, crm_attribute does the command on the file. Delays and patterns mean nothing
 * there. */
static int in_test_file(void)
{
    bool is_query = options.command == 'Q', deletes = options.command == 'D' || options.value == NULL;
    g_autofree char *update = g_strconcat("--update=", options.value, NULL), *value = NULL;
    const char *argv[] = {"crm_attribute", "--quiet", "--lifetime=reboot", "--node", g_get_host_name(),
                          "--name",
                          options.name, is_query ? "--query" : deletes ? "--delete" : update, NULL};
    int status = 0;

    if (options.name == NULL || options.command == 'Y') {
        return 0;
    }
    if (!g_spawn_sync(NULL, (char **)argv, NULL, G_SPAWN_SEARCH_PATH | G_SPAWN_STDERR_TO_DEV_NULL, NULL, NULL,
                      &value, NULL, &status, NULL)) {
        return -ENOENT;
    }
    if (is_query && status == 0) {
        show_value(g_get_host_name(), options.name, g_strchomp(value), NULL);
    }
    return status == 0 || is_query || deletes ? 0 : -EIO;
}

static crm_exit_t query(void)
{
    /* To the daemon, no node means all nodes. */
    const char *node = options.all ? NULL : attrd_default_node(text_or(options.node, "localhost"));
    int rc = tool_is_under_test() ? in_test_file()
                                  : attrd_client_query(options.name, node, show_value, NULL);

    if (rc == -ECONNREFUSED) {
        out_tool_err(out, "Could not connect to attrd: %s", pcmk_strerror(rc));
        return CRM_EX_DISCONNECT;
    }
    if (rc == -ENXIO || (rc == 0 && shown == 0)) {
        out_tool_err(out, "Could not query value of %s: attribute does not exist", options.name);
        return CRM_EX_CONFIG;
    }
    if (rc < 0) {
        out_tool_err(out, "Could not query value of %s: %s (%d)", options.name, pcmk_strerror(rc), -rc);
    }
    return pcmk_rc_to_exit(rc);
}

/* The texts for what is not given are part of a message that scripts look for. */
static crm_exit_t updated(int rc)
{
    const char *name = options.pattern != NULL ? options.pattern : options.name;

    if (rc < 0) {
        out_tool_err(out, "Could not update %s=%s: %s (%d)", name != NULL ? name : "(null)",
                     options.value != NULL ? options.value : "(null)", pcmk_strerror(rc), -rc);
    } else if (!tool_is_under_test()) {
        tool_warn_copy_ignored(out);
    }
    return pcmk_rc_to_exit(rc);
}

static crm_exit_t update(void)
{
    const struct attrd_update request = {
        .node = attrd_default_node(options.node),
        .name = options.pattern != NULL ? options.pattern : options.name,
        .value = options.command == 'D' ? NULL : options.value,
        .dampen = options.command == 'D' ? NULL : options.delay,
        .set = options.set,
        .flags = (options.command == 'B' ? ATTRD_BOTH : options.command == 'Y' ? ATTRD_DELAY : 0) |
                 (options.private ? ATTRD_PRIVATE : 0) | (options.pattern != NULL ? ATTRD_PATTERN : 0) |
                 (options.utilization ? ATTRD_UTILIZATION : 0) | (unsigned)options.wait,
    };

    if (options.delay == NULL && (options.command == 'B' || options.command == 'Y')) {
        out_info(out, "Warning: '%c' command given without required --delay", options.command);
    }
    return updated(tool_is_under_test() ? in_test_file() : attrd_client_update(&request));
}

static bool check_pattern(void)
{
    regex_t regex;

    if (options.name != NULL) {
        out_tool_err(out, "Error: --name and --pattern cannot be used at the same time");
    } else if (options.command == 'Q' || options.command == 'R') {
        out_tool_err(out, "Error: pattern can only be used with delete or update");
    } else if (regcomp(&regex, options.pattern, REG_EXTENDED | REG_NOSUB) != 0) {
        out_tool_err(out, "Error: --pattern '%s' is not a valid regular expression", options.pattern);
    } else {
        regfree(&regex);
        return true;
    }
    return false;
}

static crm_exit_t run(void)
{
    if (options.common.version) {
        out_version(out, false);
        return CRM_EX_OK;
    }
    if (tool_refuse_elsewhere(out)) {
        return CRM_EX_DISCONNECT;
    }
    if (options.pattern != NULL && !check_pattern()) {
        return CRM_EX_USAGE;
    }
    if (options.command == 'R') {
        return updated(tool_is_under_test() ? 0 : attrd_client_refresh());
    }
    if (options.name == NULL && options.pattern == NULL) {
        out_tool_err(out, "Command requires --name argument");
        return CRM_EX_USAGE;
    }
    return options.command == 'Q' ? query() : update();
}

static const char notes[] =
    "Examples:\n"
    "\n"
    "  attrd_updater -n site -U east       this node gets the attribute site=east\n"
    "  attrd_updater -n site -Q -A         what it is on all nodes\n"
    "  attrd_updater -n load -B 5 -d 10s   set when it has not changed for 10 seconds\n";

int main(int argc, char **argv)
{
    GOptionContext *context =
        tool_context(&options.common, FORMATS, NULL, "Set and read transient node attributes", 0);
    g_option_context_set_description(context, notes);
    add_options(context);

    crm_exit_t rc = tool_parse(context, &options.common, argc, argv, "dlnsvBNPUSW", NULL);

    g_option_context_free(context);
    if (rc != CRM_EX_OK) {
        return (int)rc;
    }
    out = tool_output(&options.common, FORMATS);
    rc = run();
    attrd_client_close();
    output_finish(out, rc, true);
    output_free(out);
    return (int)rc;
}
