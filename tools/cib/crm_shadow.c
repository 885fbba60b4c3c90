/* crm_shadow: try configuration changes on a copy. */
#include "config.h"

#include <errno.h>
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>
#include <glib.h>
#include <glib/gstdio.h>
#include "cib/cib_client.h"
#include "cib/document/compare.h"
#include "cib/document/patch.h"
#include "lib/identity/written.h"
#include "lib/common/daemon/new_file.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/output/output.h"
#include "lib/common/output/terminal.h"
#include "lib/common/results.h"
#include "lib/common/command/tool.h"
#include "lib/common/xml/xml.h"
#include "tools/cib/patch_text.h"
#include "tools/cib/print.h"

#define FORCE_HINT "Nothing was done; add --force to go ahead."
#define PROMPT_NAME_MAX 40

enum { OPTION_OUTPUT_AS = 256, OPTION_OUTPUT_TO };

struct settings {
    char command;                   /* option letter, 0 = none */
    const char *name;               /* of the copy, for commands that name one */
    const char *schema;
    bool force, batch, all, usage_error;
    struct tool_args args;
    output_t *out;
};

/* ---- options ---- */

static void print_help(FILE *out)
{
    fprintf(out, "crm_shadow - prepare changes in a copy of the CIB, and commit them together\n\n"
            "Configuration tools work on the copy named in CIB_shadow instead of the live cluster.\n\n"
            "Usage: crm_shadow <query>|<command> [options]\nOptions:\n"
            " -?, --help\t\t\tShow this help\n"
            " -$, --version\t\t\tShow version information\n"
            " -V, --verbose\t\t\tShow more of what happens (can be repeated)\n\n"
            "Queries:\n"
            " -w, --which\t\t\tPrint the name of the active copy\n"
            " -p, --display\t\t\tPrint the active copy\n"
            " -E, --edit\t\t\tEdit the active copy with $EDITOR\n"
            " -d, --diff\t\t\tPrint what the active copy changes\n"
            " -F, --file\t\t\tPrint the file name of the active copy\n\n"
            "Commands:\n"
            " -c, --create=name\t\tMake a copy of the live configuration\n"
            " -e, --create-empty=name\tMake an empty copy (see --validate-with)\n"
            " -C, --commit=name\t\tMake a copy the live configuration\n"
            " -D, --delete=name\t\tDelete a copy\n"
            " -r, --reset=name\t\tDiscard the changes in a copy; needs --force\n"
            " -s, --switch=name\t\tMake another copy the active one\n\n"
            "Additional options:\n"
            " -f, --force\t\t\tDo it although it is dangerous\n"
            " -b, --batch\t\t\tDo not start a shell\n"
            " -a, --all\t\t\tCommit the status too\n"
            " -v, --validate-with=schema\tSchema of an empty copy\n"
            " --output-as=format\t\tPrint text (default) or xml, which implies --batch\n"
            " --output-to=file\t\tWrite to that file instead of standard output\n\n"
            "Examples:\n"
            "  crm_shadow -c try            copy the configuration, and a shell that works on the copy\n"
            "  crm_shadow -d                what has changed in it\n"
            "  crm_shadow -C try --force    make the cluster use it\n");
}

static const struct option long_options[] = {
    {"help", no_argument, NULL, 'h'},
    {"help-all", no_argument, NULL, 'h'},
    {"help-queries", no_argument, NULL, 'h'},
    {"help-commands", no_argument, NULL, 'h'},
    {"help-additional", no_argument, NULL, 'h'},
    {"version", no_argument, NULL, '$'},
    {"verbose", no_argument, NULL, 'V'},
    {"which", no_argument, NULL, 'w'},
    {"display", no_argument, NULL, 'p'},
    {"edit", no_argument, NULL, 'E'},
    {"diff", no_argument, NULL, 'd'},
    {"file", no_argument, NULL, 'F'},
    {"create", required_argument, NULL, 'c'},
    {"create-empty", required_argument, NULL, 'e'},
    {"commit", required_argument, NULL, 'C'},
    {"delete", required_argument, NULL, 'D'},
    {"reset", required_argument, NULL, 'r'},
    {"switch", required_argument, NULL, 's'},
    {"force", no_argument, NULL, 'f'},
    {"batch", no_argument, NULL, 'b'},
    {"all", no_argument, NULL, 'a'},
    {"validate-with", required_argument, NULL, 'v'},
    {"output-as", required_argument, NULL, OPTION_OUTPUT_AS},
    {"output-to", required_argument, NULL, OPTION_OUTPUT_TO},
    {NULL, 0, NULL, 0},
};

static void take_option(struct settings *settings, int letter)
{
    switch (letter) {
    case 'V': settings->args.verbosity++; break;
    case 'f': settings->force = true; break;
    case 'b': settings->batch = true; break;
    case 'a': settings->all = true; break;
    case 'v': settings->schema = optarg; break;
    case '$': settings->args.version = true; break;
    case OPTION_OUTPUT_AS: settings->args.output_as = optarg; break;
    case OPTION_OUTPUT_TO: settings->args.output_to = optarg; break;
    case '?':
        settings->usage_error = true;
        break;
    default:
        settings->command = (char)letter;
        settings->name = optarg;
        break;
    }
}

static void parse_options(struct settings *settings, int argc, char **argv)
{
    static const char letters[] = "h$VwpEdFc:e:C:D:r:s:fbav:";
    int letter;

    if (tool_wants_help(argc, argv, letters, long_options, 'h')) {
        print_help(stdout);
        exit(CRM_EX_OK);
    }
    while ((letter = getopt_long(argc, argv, letters, long_options, NULL)) != -1) {
        take_option(settings, letter);
    }
}

/* ---- copies ---- */

static int save(output_t *out, const char *file, const xmlNode *tree)
{
    char *text = xml_text_pretty(tree);
    int rc = file_update(file, text, strlen(text), 0600, NULL);

    if (rc != 0) {
        out_err(out, "Could not write %s: %s", file, strerror(-rc));
    }
    free(text);
    return rc == 0 ? 0 : -EIO;
}

static xmlNode *load(output_t *out, const char *file)
{
    char *text = NULL, *error = NULL;
    xmlNode *tree = NULL;

    if (g_file_get_contents(file, &text, NULL, NULL)) {
        tree = xml_parse_input(text, &error);
    }
    if (tree == NULL) {
        out_err(out, "Could not read shadow file %s: %s", file, error != NULL ? error : strerror(errno));
    } else {
        tree_strip(tree);
    }
    free(error);
    g_free(text);
    return tree;
}

/* The configuration all copies are made from, whatever copy is active. NULL with *status. */
static cib_t *connect_live(output_t *out, crm_exit_t *status)
{
    cib_t *cib = cib_new_original();
    int rc = cib_connect(cib, program_name(), CIB_CHANNEL_RW);

    if (rc != 0) {
        out_err(out, "Could not connect to CIB: %s", pcmk_strerror(rc));
        g_clear_pointer(&cib, cib_free);
    }
    *status = pcmk_rc_to_exit(rc);
    return cib;
}

static crm_exit_t query_live(output_t *out, xmlNode **tree)
{
    crm_exit_t status;
    cib_t *cib = connect_live(out, &status);

    if (cib == NULL) {
        return status;
    }
    int rc = cib_query(cib, NULL, CIB_OPT_SCOPE_LOCAL, tree);

    cib_free(cib);
    if (rc != 0) {
        out_err(out, "Could not query the CIB: %s", pcmk_strerror(rc));
    }
    return pcmk_rc_to_exit(rc);
}

/* ---- the shell that works on a copy ---- */

static char *prompt_for(const char *name)
{
    return g_strdup_printf("shadow[%.*s] # ", PROMPT_NAME_MAX, name);
}

static void instruct(output_t *out, const char *what, const char *command)
{
    g_autofree char *text = g_strdup_printf("%s\n  %s", what, command);

    out_info(out, "%s", text);
    xmlNodeAddContent(out_xml(out, "instruction", NULL), (const xmlChar *)text);
}

static void announce(const struct settings *settings, const char *what)
{
    output_t *out = settings->out;
    const char *shell = getenv("SHELL");
    char *prompt;

    out_info(out, "Setting up shadow instance");
    if (settings->batch || shell == NULL || out->kind == OUTPUT_XML) {
        g_autofree char *command = g_strdup_printf("CIB_shadow=%s ; export CIB_shadow", settings->name);

        instruct(out, what, command);
        return;
    }
    prompt = prompt_for(settings->name);
    out_info(out, "Type Ctrl-D to exit the crm_shadow shell");
    fflush(out->dest);
    g_unsetenv("OCF_OUTPUT_FORMAT");        /* output_new() has set it, for agents */
    g_setenv("PS1", prompt, TRUE);
    g_setenv("CIB_shadow", settings->name, TRUE);
    g_free(prompt);
    if (strstr(shell, "bash") != NULL) {
        execl(shell, shell, "--norc", "--noprofile", NULL);
    } else {
        execl(shell, shell, NULL);
    }
    out_err(out, "Failed to launch shell '%s': %s", shell, strerror(errno));
}

static void announce_end(const struct settings *settings)
{
    const char *shown = getenv("PS1");
    char *prompt = prompt_for(settings->name);

    if (shown != NULL && strcmp(shown, prompt) == 0 && settings->out->kind != OUTPUT_XML) {
        out_info(settings->out, "Now type Ctrl-D to exit the crm_shadow shell");
    } else {
        instruct(settings->out, "To make this shell use the live cluster again, run:", "unset CIB_shadow");
    }
    g_free(prompt);
}

/* ---- commands ---- */

static crm_exit_t create(const struct settings *settings, const char *file)
{
    XML_AUTO xmlNode *tree = NULL;
    crm_exit_t status = CRM_EX_OK;

    if (settings->command == 'e') {
        tree = cib_empty(0);
        if (settings->schema != NULL) {
            xml_set(tree, "validate-with", settings->schema);
        }
        out_info(settings->out, "Created new %s configuration", xml_get(tree, "validate-with"));
    } else {
        status = query_live(settings->out, &tree);
    }
    if (status != CRM_EX_OK) {
        return status;
    }
    if (save(settings->out, file, tree) != 0) {
        return CRM_EX_CANTCREAT;
    }
    announce(settings, "The shadow copy is ready. To make this shell use it, run:");
    return CRM_EX_OK;
}

static crm_exit_t commit(const struct settings *settings, const char *file)
{
    XML_AUTO xmlNode *tree = load(settings->out, file);
    const xmlNode *input = (tree == NULL || settings->all) ? tree : xml_first(tree, "configuration");
    crm_exit_t status;
    cib_t *cib;
    int rc;

    if (input == NULL) {
        return CRM_EX_NOINPUT;
    }
    cib = connect_live(settings->out, &status);
    if (cib == NULL) {
        return status;
    }
    rc = cib_replace(cib, settings->all ? NULL : "configuration", input, 0);
    if (rc == 0) {
        rc = cib_disconnect(cib);
    }
    cib_free(cib);
    if (rc != 0) {
        out_err(settings->out, "Could not commit shadow instance '%s' to the CIB: %s", settings->name,
                pcmk_strerror(rc));
        return pcmk_rc_to_exit(rc);
    }
    if (settings->out->kind != OUTPUT_XML) {
        announce_end(settings);
    }
    return CRM_EX_OK;
}

static crm_exit_t delete(const struct settings *settings, const char *file)
{
    if (unlink(file) != 0 && errno != ENOENT) {
        int rc = errno;

        out_err(settings->out, "Could not remove shadow instance '%s': %s", settings->name, strerror(rc));
        return pcmk_rc_to_exit(-rc);
    }
    announce_end(settings);
    return CRM_EX_OK;
}

static crm_exit_t diff(output_t *out, const char *name, const char *file)
{
    XML_AUTO xmlNode *live = NULL, *tree = NULL, *patch = NULL;
    crm_exit_t status = query_live(out, &live);

    if (status != CRM_EX_OK) {
        return status;
    }
    tree = load(out, file);
    if (tree == NULL) {
        return CRM_EX_NOINPUT;
    }
    track_begin(tree);
    tree_compare(live, tree);
    patch = patch_create(2, live, tree, false, NULL);
    track_end(tree);
    out_xml_push(out, "shadow", "instance", name, NULL);
    if (patch != NULL && out->kind == OUTPUT_TEXT) {
        patch_text_print(out->dest, patch);
    } else if (patch != NULL) {
        print_document(out, "xml-patchset", patch);
    }
    out_xml_pop(out);
    return patch != NULL ? CRM_EX_ERROR : CRM_EX_OK;
}

static crm_exit_t edit(output_t *out, const char *file)
{
    char *editor = g_strdup(getenv("EDITOR"));
    int status = -1;
    pid_t pid;

    if (editor == NULL) {
        out_err(out, "No value for EDITOR defined");
        return CRM_EX_NOT_CONFIGURED;
    }
    pid = fork();
    if (pid == 0) {
        execlp(editor, editor, file, NULL);
        fprintf(stderr, "Could not start editor %s: %s\n", editor, strerror(errno));
        _exit(CRM_EX_OSFILE);
    }
    g_free(editor);
    if (pid < 0 || waitpid(pid, &status, 0) < 0) {
        return CRM_EX_OSERR;
    }
    return WIFEXITED(status) ? (crm_exit_t)WEXITSTATUS(status) : CRM_EX_ERROR;
}

static crm_exit_t display(output_t *out, const char *name, const char *file)
{
    XML_AUTO xmlNode *tree = load(out, file);

    if (tree == NULL) {
        return CRM_EX_NOINPUT;
    }
    out_xml_push(out, "shadow", "instance", name, NULL);
    print_document(out, "content", tree);
    out_xml_pop(out);
    return CRM_EX_OK;
}

/* file: NULL when only the name is asked for. */
static crm_exit_t identify(output_t *out, const char *name, const char *file)
{
    out_info(out, "%s", file != NULL ? file : name);
    out_xml(out, "shadow", "instance", name, "file", file, NULL);
    return CRM_EX_OK;
}

static crm_exit_t run(const struct settings *settings, const char *file)
{
    switch (settings->command) {
    case 'w': return identify(settings->out, settings->name, NULL);
    case 'F': return identify(settings->out, settings->name, file);
    case 'p': return display(settings->out, settings->name, file);
    case 'E': return edit(settings->out, file);
    case 'd': return diff(settings->out, settings->name, file);
    case 'C': return commit(settings, file);
    case 'D': return delete(settings, file);
    case 's': announce(settings, "To make this shell use that shadow copy, run:"); return CRM_EX_OK;
    default: return create(settings, file);
    }
}

/* ---- checks ---- */

static bool is_one_of(char command, const char *letters)
{
    return strchr(letters, command) != NULL;
}

static crm_exit_t check_name(struct settings *settings)
{
    const char *active = getenv("CIB_shadow");

    active = (active != NULL && *active == '\0') ? NULL : active;
    if (is_one_of(settings->command, "wpEdF")) {
        settings->name = active;
        if (active == NULL) {
            out_err(settings->out, "No active shadow configuration defined");
            return CRM_EX_NOSUCH;
        }
        return CRM_EX_OK;
    }
    if (settings->name == NULL || *settings->name == '\0' || strchr(settings->name, '/') != NULL) {
        out_err(settings->out, "No shadow instance provided");
        return CRM_EX_NOSUCH;
    }
    if (!is_one_of(settings->command, "sce") && active != NULL && strcmp(active, settings->name) != 0
        && !settings->force) {
        out_err(settings->out,
                "The command names the shadow copy %s, but CIB_shadow names %s.\n  " FORCE_HINT,
                settings->name, active);
        return CRM_EX_USAGE;
    }
    return CRM_EX_OK;
}

static crm_exit_t check_danger(const struct settings *settings)
{
    if (is_one_of(settings->command, "CDr") && !settings->force) {
        out_err(settings->out, "This command makes a change that cannot be undone.  " FORCE_HINT);
        return CRM_EX_USAGE;
    }
    return CRM_EX_OK;
}

static crm_exit_t check_file(const struct settings *settings, const char *file)
{
    struct stat info;
    bool exists = (stat(file, &info) == 0);
    int error = errno;

    if (is_one_of(settings->command, "ce") && exists && !settings->force) {
        out_err(settings->out, "A shadow instance '%s' already exists.\n  " FORCE_HINT, settings->name);
        return CRM_EX_CANTCREAT;
    }
    if (!exists && is_one_of(settings->command, "pEdCs")) {
        out_err(settings->out, "Could not access shadow instance '%s': %s", settings->name, strerror(error));
        return CRM_EX_NOSUCH;
    }
    return CRM_EX_OK;
}

static crm_exit_t check_and_run(struct settings *settings, char *const *rest)
{
    g_autofree char *file = NULL;
    crm_exit_t status;

    if (settings->args.version) {
        out_version(settings->out, false);
        return CRM_EX_OK;
    }
    if (print_stray_words(settings->out, rest) || settings->usage_error || settings->command == 0) {
        print_help(stderr);
        return CRM_EX_USAGE;
    }
    status = check_name(settings);
    if (status == CRM_EX_OK) {
        status = check_danger(settings);
    }
    if (status == CRM_EX_OK) {
        file = cib_shadow_path(settings->name);
        status = check_file(settings, file);
    }
    return status == CRM_EX_OK ? run(settings, file) : status;
}

int main(int argc, char **argv)
{
    struct settings settings = {.args.argv = g_strdupv(argv)};      /* getopt_long() reorders them */
    crm_exit_t status;

    written_check_at_exit(CRM_EX_IOERR);
    terminal_guard();
    parse_options(&settings, argc, argv);
    tool_log_init("crm_shadow", settings.args.verbosity);
    settings.out = tool_output(&settings.args, "text,xml");
    status = check_and_run(&settings, argv + optind);
    output_finish(settings.out, status, true);
    output_free(settings.out);
    g_strfreev(settings.args.argv);
    daemon_exit(status);
}
