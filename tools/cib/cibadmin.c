/* cibadmin: query and change the cluster configuration. */
#include "config.h"

#include <errno.h>
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>
#include <glib.h>
#include "cib/document/acl.h"
#include "cib/cib_client.h"
#include "cib/schema/schema.h"
#include "cib/document/version.h"
#include "lib/identity/written.h"
#include "lib/common/config/cib_clients.h"
#include "lib/common/command/keep.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/output/terminal.h"
#include "lib/common/xml/input.h"
#include "lib/common/output/output.h"
#include "lib/common/results.h"
#include "lib/common/command/tool.h"
#include "lib/common/xml/xml.h"
#include "tools/cib/access_view.h"
#include "tools/cib/print.h"

#define DEFAULT_TIMEOUT 30u

/* They have no letter. */
enum { OPTION_SCORE = 256, OPTION_OUTPUT_AS, OPTION_OUTPUT_TO, OPTION_UPDATE_STATUS, OPTION_HELP };
enum { PLAIN_WORD = 1 };        /* what getopt_long() returns for a word that is no option */
enum action { ACTION_CALL, ACTION_EMPTY, ACTION_MD5, ACTION_MD5_VERSIONED, ACTION_FEATURES };

struct settings {
    enum action action;
    const char *op;
    const char *section, *host, *user, *schema;
    const char *file, *text;
    bool standard_input, force, dangerous, sync, updates_status;
    bool usage_error, has_command;
    GPtrArray *words;               /* those that belong to no option, and NULL */
    uint32_t options;
    unsigned timeout;
    enum access_format access;
    struct tool_args args;
    output_t *out;
};

struct tool_option {
    int short_name;
    const char *long_name;
    int argument;                   /* no_argument, required_argument, optional_argument */
    const char *value, *help;       /* help NULL: hidden; a heading has no short_name */
};

static const struct tool_option options[] = {
    {OPTION_HELP, "help", no_argument, NULL, "Show this help"},
    {'$', "version", no_argument, NULL, "Show version information"},
    {'V', "verbose", no_argument, NULL, "Show more of what happens (can be repeated)"},
    {0, NULL, 0, NULL, "Commands (the last one given counts; default: --query):"},
    {'u', "upgrade", no_argument, NULL, "Convert the CIB to the newest schema that all nodes can read"},
    {'Q', "query", no_argument, NULL, "Print the configuration and status, or a part of it"},
    {'E', "erase", no_argument, NULL, "Erase the whole configuration"},
    {'B', "bump", no_argument, NULL, "Raise the epoch by 1"},
    {'C', "create", no_argument, NULL, "Create an object; fails if it exists"},
    {'M', "modify", no_argument, NULL, "Merge the XML into an existing object (see -c)"},
    {'P', "patch", no_argument, NULL, "Apply a patch made by crm_diff"},
    {'R', "replace", no_argument, NULL, "Replace an object by the one given"},
    {'D', "delete", no_argument, NULL, "Delete the first object with the name and all attributes given"},
    {'d', "delete-all", no_argument, NULL, "With --xpath: delete all objects that match"},
    {'a', "empty", optional_argument, "[=schema]", "Print an empty configuration"},
    {'5', "md5-sum", no_argument, NULL, "Print the digest the configuration has on disk"},
    {'6', "md5-sum-versioned", no_argument, NULL, "Print the digest peers compare"},
    {'S', "show-access", optional_argument, "[=form]",
     "With -Q and -U: show what the user may read and change; form is color, text, namespace or auto"},
    {0, NULL, 0, NULL, "Additional options:"},
    {'f', "force", no_argument, NULL, "Do it although it is dangerous"},
    {'t', "timeout", required_argument, "=seconds", "Seconds to wait for the result (default: 30)"},
    {'U', "user", required_argument, "=name",
     "Act with the permissions of that user (for root and hacluster)"},
    {'s', "sync-call", no_argument, NULL, "Wait for the call to complete"},
    {'l', "local", no_argument, NULL, "Use the local node's copy (for queries)"},
    {'c', "allow-create", no_argument, NULL, "Let --modify create what does not exist"},
    {OPTION_SCORE, "score", no_argument, NULL,
     "With --modify: count NAME=\"NAME++\" and NAME=\"NAME+=N\" up from the old value, as is the default"},
    {'n', "no-children", no_argument, NULL, "Print an object without its children"},
    {OPTION_UPDATE_STATUS, "update-status", no_argument, NULL,
     "Keep a change of the status section, which the daemons would otherwise write again"},
    {'N', "node", required_argument, "=name", "Send the command to that node"},
    {OPTION_OUTPUT_AS, "output-as", required_argument, "=format",
     "Print text (default) or xml"},
    {OPTION_OUTPUT_TO, "output-to", required_argument, "=file",
     "Write to that file instead of standard output"},
    {0, NULL, 0, NULL, "Data:"},
    {'X', "xml-text", required_argument, "=text", "XML from the command line"},
    {'x', "xml-file", required_argument, "=file", "XML from a file"},
    {'p', "xml-pipe", no_argument, NULL, "XML from standard input"},
    {'o', "scope", required_argument, "=section",
     "Section to work on: acls, alerts, configuration, constraints, crm_config, fencing-topology, nodes, "
     "op_defaults, resources, rsc_defaults, status, tags"},
    {'A', "xpath", required_argument, "=expression", "Objects to work on, instead of a section"},
    {'e', "node-path", no_argument, NULL, "Print the paths of the objects --xpath matches"},
    {OPTION_HELP, "help-all", no_argument, NULL, NULL},
    {OPTION_HELP, "help-commands", no_argument, NULL, NULL},
    {OPTION_HELP, "help-data", no_argument, NULL, NULL},
    {OPTION_HELP, "help-additional", no_argument, NULL, NULL},
    /* abbreviations of --upgrade that --update-status would make ambiguous */
    {'u', "up", no_argument, NULL, NULL},
    {'!', "features", no_argument, NULL, NULL},
    {'h', "host", required_argument, NULL, NULL},
    {'b', "no-bcast", no_argument, NULL, NULL},
    /* abbreviations of --scope that --score would make ambiguous */
    {'o', "sc", required_argument, NULL, NULL},
    {'o', "sco", required_argument, NULL, NULL},
};

static void print_help(FILE *out)
{
    fprintf(out, "cibadmin - read and change the CIB as raw XML\nUsage: cibadmin <command> "
                 "[options]\nOptions:\n");
    for (size_t i = 0; i < G_N_ELEMENTS(options); i++) {
        const struct tool_option *option = &options[i];

        if (option->short_name == 0) {
            fprintf(out, "\n%s\n", option->help);
        } else if (option->help != NULL) {
            if (option->short_name == OPTION_HELP) {
                fputs(" -?,", out);
            } else if (option->short_name < OPTION_SCORE) {
                fprintf(out, " -%c,", option->short_name);
            }
            fprintf(out, " --%s%s\t\t%s\n", option->long_name, option->value != NULL ? option->value : "",
                    option->help);
        }
    }
    fprintf(out, "\nExamples:\n"
            "\tcibadmin --query --scope resources\n"
            "\tcibadmin --query --xpath \"//nvpair[@name='target-role']\"\n"
            "\tcibadmin --delete --xml-text '<primitive id=\"old\"/>'\n"
            "\tcibadmin --replace --xml-file pacemaker.xml\n");
}

/* ---- options ---- */

static void command(struct settings *settings, const char *op)
{
    settings->action = ACTION_CALL;
    settings->has_command = true;
    settings->op = op;
}

static void set_scope(struct settings *settings, const char *section, bool xpath)
{
    settings->section = section;
    settings->options &= ~(uint32_t)CIB_OPT_XPATH;
    if (xpath) {
        settings->options |= CIB_OPT_XPATH;
    }
}

static enum access_format access_format(const char *text)
{
    if (text == NULL || strcasecmp(text, "auto") == 0) {
        return isatty(STDOUT_FILENO) ? ACCESS_COLOR : ACCESS_TEXT;
    }
    if (strcasecmp(text, "color") == 0) {
        return ACCESS_COLOR;
    }
    if (strcasecmp(text, "text") == 0) {
        return ACCESS_TEXT;
    }
    return strcasecmp(text, "namespace") == 0 ? ACCESS_NAMESPACE : ACCESS_NONE;
}

static bool take_command(struct settings *settings, int letter)
{
    static const struct {
        char letter;
        const char *op;
    } commands[] = {
        {'u', CIB_OP_UPGRADE}, {'Q', CIB_OP_QUERY},  {'E', CIB_OP_ERASE},      {'B', CIB_OP_BUMP},
        {'C', CIB_OP_CREATE},  {'M', CIB_OP_MODIFY}, {'P', CIB_OP_APPLY_DIFF}, {'R', CIB_OP_REPLACE},
        {'D', CIB_OP_DELETE},  {'d', CIB_OP_DELETE},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(commands); i++) {
        if (letter == commands[i].letter) {
            command(settings, commands[i].op);
            settings->options &= ~(uint32_t)CIB_OPT_MULTIPLE;
            if (letter == 'd') {
                settings->options |= CIB_OPT_MULTIPLE;
            }
            settings->dangerous = strchr("uEd", letter) != NULL;
            return true;
        }
    }
    return false;
}

static void take_option(struct settings *settings, int letter, const char *value)
{
    switch (letter) {
    case PLAIN_WORD: g_ptr_array_add(settings->words, (char *)value); break;
    case 'V': settings->args.verbosity++; break;
    case '$': settings->args.version = true; break;
    case OPTION_OUTPUT_AS: settings->args.output_as = (char *)value; break;
    case OPTION_OUTPUT_TO: settings->args.output_to = (char *)value; break;
    case OPTION_SCORE: break;       /* the library asks for it with every modify */
    case '!': settings->action = ACTION_FEATURES; break;
    case 'a': settings->action = ACTION_EMPTY; settings->schema = value; break;
    case '5': settings->action = ACTION_MD5; break;
    case '6': settings->action = ACTION_MD5_VERSIONED; break;
    case 'f': settings->force = true; settings->options |= CIB_OPT_QUORUM_OVERRIDE; break;
    case 't': settings->timeout = (unsigned)MIN(strtoul(value, NULL, 10), 1000000); break;
    case 'U': settings->user = value; break;
    case 's': settings->sync = true; break;
    case 'l': settings->options |= CIB_OPT_SCOPE_LOCAL; break;
    case 'c': settings->options |= CIB_OPT_CAN_CREATE; break;
    case 'n': settings->options |= CIB_OPT_NO_CHILDREN; break;
    case OPTION_UPDATE_STATUS: settings->updates_status = true; break;
    case 'h':
    case 'N': settings->host = value; break;
    case 'X': settings->text = value; break;
    case 'x': settings->file = value; break;
    case 'p': settings->standard_input = true; break;
    case 'o': set_scope(settings, value, false); break;
    case 'A': set_scope(settings, value, true); break;
    case 'e': settings->options |= CIB_OPT_XPATH_ADDRESS; break;
    case 'b':
        settings->options |= CIB_OPT_INHIBIT_BCAST | CIB_OPT_SCOPE_LOCAL;
        break;
    case 'S':
        settings->access = access_format(value);
        if (settings->access == ACCESS_NONE) {
            fprintf(stderr, "Unrecognized value for --show-access: \"%s\"\n", value);
            settings->usage_error = true;
        }
        break;
    default: settings->usage_error = true; break;
    }
}

static void take_arguments(struct settings *settings, int argc, char **argv, const char *letters,
                           const struct option *long_options)
{
    bool form_may_follow = false;
    int letter;

    while ((letter = getopt_long(argc, argv, letters, long_options, NULL)) != -1) {
        if (letter == PLAIN_WORD && form_may_follow) {
            letter = 'S';
        }
        form_may_follow = letter == 'S' && optarg == NULL;
        if (!take_command(settings, letter)) {
            take_option(settings, letter, optarg);
        }
    }
    for (int i = optind; i < argc; i++) {       /* after "--" */
        take_option(settings, PLAIN_WORD, argv[i]);
    }
    g_ptr_array_add(settings->words, NULL);
}

static void parse_options(struct settings *settings, int argc, char **argv)
{
    struct option long_options[G_N_ELEMENTS(options) + 1];
    GString *letters = g_string_new(NULL);
    size_t count = 0;

    for (size_t i = 0; i < G_N_ELEMENTS(options); i++) {
        if (options[i].short_name != 0) {
            long_options[count++] = (struct option){options[i].long_name, options[i].argument, NULL,
                                                    options[i].short_name};
        }
        if (options[i].short_name != 0 && options[i].short_name < OPTION_SCORE) {
            /* other letters may follow -a */
            bool is_flag = options[i].argument == no_argument || options[i].short_name == 'a';

            g_string_append_c(letters, (char)options[i].short_name);
            g_string_append(letters, is_flag ? "" : options[i].argument == required_argument ? ":" : "::");
        }
    }
    long_options[count] = (struct option){NULL, 0, NULL, 0};
    if (tool_wants_help(argc, argv, letters->str, long_options, OPTION_HELP)) {
        print_help(stdout);
        exit(CRM_EX_OK);
    }
    g_string_prepend_c(letters, '-');       /* yields each PLAIN_WORD in its place */
    take_arguments(settings, argc, argv, letters->str, long_options);
    g_string_free(letters, TRUE);
}

/* ---- input and output ---- */

/* *input stays NULL when no XML was given. */
static crm_exit_t read_input(const struct settings *settings, xmlNode **input)
{
    const char *source = settings->file;
    char *text = NULL, *error = NULL;

    if (settings->file != NULL) {
        text = input_read_file(settings->file);
    } else if (settings->text != NULL) {
        source = "input string";
        text = g_strdup(settings->text);
    } else if (settings->standard_input) {
        source = "STDIN";
        text = input_read_stream(stdin);
    } else {
        return CRM_EX_OK;
    }
    if (text != NULL) {
        *input = xml_parse_input(text, &error);
    }
    free(text);
    if (*input == NULL) {
        out_err(settings->out, "Couldn't parse input from %s.", source);
        if (error != NULL) {
            out_err(settings->out, "%s", error);
        }
        free(error);
        return CRM_EX_CONFIG;
    }
    return CRM_EX_OK;
}

static void print_schema_message(void *out, const char *place, const char *text)
{
    out_err(out, "%s%s", place, text);
}

static void print_output(const struct settings *settings, const xmlNode *output)
{
    if (output == NULL) {
        return;
    }
    if ((settings->options & CIB_OPT_XPATH_ADDRESS) != 0 && strcmp(settings->op, CIB_OP_QUERY) == 0
        && xml_is(output, "xpath-query")) {
        xml_foreach(match, output, NULL) {
            out_info(settings->out, "%s", xml_id(match) != NULL ? xml_id(match) : "");
            out_xml_copy(settings->out, match);
        }
        return;
    }
    print_document(settings->out, "output", output);
}

/* ---- commands ---- */

static crm_exit_t print_empty(output_t *out, const char *schema)
{
    XML_AUTO xmlNode *cib = cib_empty(1);

    if (schema != NULL) {
        xml_set(cib, "validate-with", schema);
    }
    print_document(out, "output", cib);
    return CRM_EX_OK;
}

static crm_exit_t print_digest(const struct settings *settings, const xmlNode *input)
{
    const char *features = xml_get(input, "crm_feature_set");
    bool as_text = settings->out->kind == OUTPUT_TEXT;
    char *digest;

    if (input == NULL) {
        out_err(settings->out, "Please supply XML to process with -X, -x or -p");
        return CRM_EX_USAGE;
    }
    if (settings->action == ACTION_MD5) {
        fputs(as_text ? "Digest: " : "", stderr);
        digest = xml_digest_v1(input, false, false, SPELLING_2_1_5);
    } else {
        if (as_text) {
            fprintf(stderr, "Versioned (%s) digest: ", features != NULL ? features : "(null)");
        }
        digest = cib_digest(input, features, SPELLING_2_1_5);
    }
    out_info(settings->out, "%s", digest);
    out_xml(settings->out, "md5-sum", "digest", digest, NULL);
    free(digest);
    return CRM_EX_OK;
}

static void print_failure(const cib_t *cib, const struct settings *settings, int rc)
{
    if (settings->sync || !cib_is_daemon(cib)) {
        out_err(settings->out, "Call failed: %s", pcmk_strerror(rc));
    } else {
        out_err(settings->out, "Call %s failed: %s", settings->op, pcmk_strerror(rc));
    }
}

static void print_access(const struct settings *settings, xmlNode *output)
{
    char *text = access_view(output, settings->user, settings->access);

    if (settings->access == ACCESS_COLOR && settings->out->kind == OUTPUT_TEXT) {
        terminal_steer(settings->out->dest, text);
    } else {
        out_xml_block(settings->out, "output", text);
    }
    g_free(text);
}

/* ---- what the cluster would take for something else ---- */

/* Does --xpath select attributes, text or comments? The cluster would take the elements that they are in. */
static bool selects_parts(cib_t *cib, const struct settings *settings)
{
    XML_AUTO xmlNode *all = NULL;
    xpath_result_t *parts;
    char *path;
    bool found;

    if (cib_query(cib, NULL, CIB_OPT_SCOPE_LOCAL, &all) != 0 || all == NULL) {
        return false;
    }
    path = g_strdup_printf("(%s)[not(self::*)]", settings->section);
    parts = xpath_eval(all, path, NULL);
    found = xpath_count(parts) > 0;
    xpath_free(parts);
    g_free(path);
    return found;
}

static bool is_refused(cib_t *cib, const struct settings *settings)
{
    bool replaces = strcmp(settings->op, CIB_OP_REPLACE) == 0;

    if ((replaces || strcmp(settings->op, CIB_OP_DELETE) == 0) && (settings->options & CIB_OPT_XPATH) != 0 &&
        selects_parts(cib, settings)) {
        out_err(settings->out,
                "--xpath '%s' must select elements: attributes and text are deleted and replaced "
                "with their element only", settings->section);
        return true;
    }
    return false;
}

/* What a user may see is judged on what we see. Is that everything? */
static bool sees_all(const cib_t *cib, const struct settings *settings)
{
    const char *own = g_get_user_name();

    if (!cib_is_daemon(cib) || !acl_binds(own)) {
        return true;
    }
    out_err(settings->out, "The access of %s is judged on what %s may read, and there may be more%s",
            settings->user, own, settings->force ? "" : ": use --force to see it all the same");
    return settings->force;
}

/* NULL when it cannot be had. */
static xmlNode *query_all(cib_t *cib, const struct settings *settings, unsigned flags)
{
    xmlNode *output = NULL;

    if (cib_call(cib, CIB_OP_QUERY, NULL, NULL, NULL, flags, settings->timeout, &output) != 0) {
        g_clear_pointer(&output, xml_free);
    }
    return output;
}

/* Without validate-with the CIB managers would switch validation off, so the present schema is kept. */
static void complete_replacement(cib_t *cib, const struct settings *settings, xmlNode *input)
{
    if (strcmp(settings->op, CIB_OP_REPLACE) != 0 || !xml_is(input, "cib")) {
        return;
    }
    if (xml_first(input, "status") == NULL) {
        xml_add(input, "status");
    }
    if (xml_get(input, "validate-with") == NULL) {
        XML_AUTO xmlNode *root = query_all(cib, settings, CIB_OPT_NO_CHILDREN);

        xml_set(input, "validate-with", xml_get(root, "validate-with"));
    }
}

/* The CIB managers log what an upgrade drops. The user is shown the same, from a copy. */
static void print_upgrade_warnings(cib_t *cib, const struct settings *settings, const xmlNode *before)
{
    XML_AUTO xmlNode *after = query_all(cib, settings, CIB_OPT_NO_CHILDREN);

    schema_report_upgrade(before, xml_get(after, "validate-with"), print_schema_message, settings->out);
}

static crm_exit_t call(cib_t *cib, const struct settings *settings, xmlNode *input)
{
    xmlNode *output = NULL;
    int rc;

    bool show_access = settings->access != ACCESS_NONE && strcmp(settings->op, CIB_OP_QUERY) == 0;

    complete_replacement(cib, settings, input);
    cib_set_user(cib, show_access ? NULL : settings->user);
    if (is_refused(cib, settings)) {
        return CRM_EX_USAGE;
    }
    if (show_access && !sees_all(cib, settings)) {
        return CRM_EX_UNSAFE;
    }
    XML_AUTO xmlNode *before = strcmp(settings->op, CIB_OP_UPGRADE) == 0 ? query_all(cib, settings, 0) : NULL;

    if (strcmp(settings->op, CIB_OP_QUERY) == 0) {
        cib_read_once(cib);
    }
    rc = cib_call(cib, settings->op, settings->host, settings->section, input, settings->options,
                  settings->timeout, &output);
    keep_until_exit(output);
    if (before != NULL && (rc == 0 || rc == -PCMK_ERR_SCHEMA_VALIDATION)) {
        print_upgrade_warnings(cib, settings, before);
    }
    if (rc == -PCMK_ERR_SCHEMA_UNCHANGED && strcmp(settings->op, CIB_OP_UPGRADE) == 0) {
        if (cib_is_daemon(cib)) {
            out_info(settings->out, "Upgrade unnecessary: %s", pcmk_strerror(rc));
        }
        return CRM_EX_OK;
    }
    if (rc != 0) {
        print_failure(cib, settings, rc);
    }
    if (rc == -PCMK_ERR_SCHEMA_VALIDATION && output != NULL && cib_is_daemon(cib)) {
        schema_validate(output, print_schema_message, settings->out);
    }
    if (rc == 0 && show_access) {
        print_access(settings, output);
    } else if (cib_is_daemon(cib) || rc != -PCMK_ERR_SCHEMA_VALIDATION) {
        print_output(settings, output);
    }
    return pcmk_rc_to_exit(rc);
}

static crm_exit_t connect_and_run(const struct settings *settings, xmlNode *input)
{
    cib_t *cib = cib_new();
    const char *name = settings->updates_status ? CIB_CLIENT_OF_STATUS : program_name();
    int rc = cib_connect(cib, name, CIB_CHANNEL_RW), written;
    crm_exit_t status;

    if (rc != 0) {
        out_err(settings->out, "Could not connect to the CIB: %s", pcmk_strerror(rc));
        out_err(settings->out, "Init failed, could not perform requested operations");
        cib_free(cib);
        return pcmk_rc_to_exit(rc);
    }
    status = call(cib, settings, input);
    written = cib_disconnect(cib);
    if (written != 0) {
        out_err(settings->out, "Could not save the configuration: %s", pcmk_strerror(written));
        status = pcmk_rc_to_exit(written);
    }
    cib_free(cib);
    return status;
}

static crm_exit_t check_settings(const struct settings *settings, char *const *rest)
{
    bool stray = settings->action != ACTION_EMPTY && print_stray_words(settings->out, rest);

    if (stray || settings->usage_error) {
        print_help(stderr);
        return CRM_EX_USAGE;
    }
    bool has_input = settings->file != NULL || settings->text != NULL || settings->standard_input;

    if (has_input && settings->action == ACTION_CALL && !settings->has_command) {
        out_err(settings->out, "Must specify a command option, such as --modify or --replace, for that XML");
        return CRM_EX_USAGE;
    }
    if (settings->access != ACCESS_NONE && settings->user == NULL) {
        out_err(settings->out, "The supplied command requires -U user specified.");
        return CRM_EX_USAGE;
    }
    bool is_dangerous = settings->dangerous || (settings->options & CIB_OPT_INHIBIT_BCAST) != 0;

    if (settings->action == ACTION_CALL && is_dangerous && !settings->force) {
        out_err(settings->out, "This command makes a change that cannot be undone.  Nothing was done; add "
                               "--force to go ahead.");
        return CRM_EX_UNSAFE;
    }
    return CRM_EX_OK;
}

/* rest: the words that belong to no option. */
static crm_exit_t run(const struct settings *settings, char *const *rest)
{
    XML_AUTO xmlNode *input = NULL;
    crm_exit_t status;

    if (settings->args.version) {
        out_version(settings->out, false);
        return CRM_EX_OK;
    }
    status = check_settings(settings, rest);
    if (status != CRM_EX_OK) {
        return status;
    }
    if (settings->action == ACTION_FEATURES) {
        out_features_line(settings->out);
        return CRM_EX_OK;
    }
    if (settings->action == ACTION_EMPTY) {
        return print_empty(settings->out, settings->schema != NULL ? settings->schema : *rest);
    }
    status = read_input(settings, &input);
    if (status != CRM_EX_OK) {
        return status;
    }
    return settings->action == ACTION_CALL ? connect_and_run(settings, input) : print_digest(settings, input);
}

int main(int argc, char **argv)
{
    struct settings settings = {
        .action = ACTION_CALL, .op = CIB_OP_QUERY, .timeout = DEFAULT_TIMEOUT, .args.argv = argv,
        .words = g_ptr_array_new(),
    };
    crm_exit_t status;

    process_merge_freed_memory();
    written_check_at_exit(CRM_EX_IOERR);
    terminal_guard();
    parse_options(&settings, argc, argv);
    tool_log_init("cibadmin", settings.args.verbosity);
    settings.out = tool_output(&settings.args, "text,xml");
    if (settings.out->kind == OUTPUT_XML && settings.access == ACCESS_COLOR) {
        settings.access = ACCESS_TEXT;      /* XML cannot hold a terminal's escape character */
    }
    status = run(&settings, (char **)settings.words->pdata);
    output_finish(settings.out, status, true);
    output_free(settings.out);
    g_ptr_array_free(settings.words, TRUE);
    daemon_exit(status);
}
