/* Option parsing of the glib-style tools (tool.h). */
#include "config.h"

#include "lib/common/command/tool.h"
#include <getopt.h>
#include <locale.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include "lib/identity/written.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/log.h"
#include "lib/common/output/terminal.h"

static char *format_help;               /* GLib keeps pointers to the texts of entries */
static struct tool_args *parsing;       /* GOption callbacks get no data from entries of the main group */

static gboolean count_verbose(const gchar *option, const gchar *value, gpointer data, GError **error)
{
    parsing->verbosity++;
    return TRUE;
}

static void add_output_group(GOptionContext *context, struct tool_args *args, const char *formats)
{
    char **names = g_strsplit(formats, ",", -1);
    GString *list = g_string_new("Print in this format: ");

    for (char **name = names; *name != NULL; name++) {
        g_string_append_printf(list, "%s%s%s", name == names ? "" : ", ", *name,
                               name == names ? " (default)" : "");
    }
    g_strfreev(names);
    g_free(format_help);
    format_help = g_string_free(list, FALSE);

    const int html = strstr(formats, "html") != NULL ? 0 : G_OPTION_FLAG_HIDDEN;
    const GOptionEntry entries[] = {
        {"output-as", 0, 0, G_OPTION_ARG_STRING, &args->output_as, format_help, "FORMAT"},
        {"output-to", 0, 0, G_OPTION_ARG_STRING, &args->output_to,
         "Write to the file DEST (default, or \"-\": standard output)", "DEST"},
        {"html-cgi", 0, html, G_OPTION_ARG_NONE, &args->html_cgi,
         "Begin with the header of a CGI answer (requires --output-as=html)", NULL},
        {"html-stylesheet", 0, html, G_OPTION_ARG_STRING, &args->html_stylesheet,
         "Link to a style sheet (requires --output-as=html)", "URI"},
        {"html-title", 0, html, G_OPTION_ARG_STRING, &args->html_title,
         "Title of the page (requires --output-as=html)", "TITLE"},
        {"text-fancy", 0, 0, G_OPTION_ARG_NONE, &args->text_fancy,
         "With --output-as=text: add headings, bullets and indentation", NULL},
        {"xml-simple-list", 0, G_OPTION_FLAG_HIDDEN, G_OPTION_ARG_NONE, &args->xml_simple_list, NULL, NULL},
        {"xml-substitute", 0, G_OPTION_FLAG_HIDDEN, G_OPTION_ARG_NONE, &args->xml_substitute, NULL, NULL},
        {NULL, 0, 0, 0, NULL, NULL, NULL},
    };
    GOptionGroup *group = g_option_group_new("output", "Output Options:", "Help on the output", NULL, NULL);

    g_option_group_add_entries(group, entries);
    g_option_context_add_group(context, group);
}

/* GLib's usage line has a character that not every locale can show. */
static void put_help(FILE *file, const char *help)
{
    static const char options[] = "[OPTION\u2026]";
    const char *at = strstr(help, options);

    if (at == NULL) {
        fputs(help, file);
    } else {
        fprintf(file, "%.*s[OPTION]...%s", (int)(at - help), help, at + strlen(options));
    }
}

static void print_help(const gchar *help)
{
    put_help(stdout, help);
}

void tool_plain_help(void)
{
    g_set_print_handler(print_help);
}

GOptionContext *tool_context(struct tool_args *args, const char *formats, const char *arguments,
                             const char *summary, char quiet_short)
{
    GOptionContext *context = g_option_context_new(arguments);
    const GOptionEntry common[] = {
        {"version", '$', 0, G_OPTION_ARG_NONE, &args->version, "Print the version, and do nothing else",
         NULL},
        {"verbose", 'V', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, count_verbose,
         "Report in more detail; each repetition adds a level", NULL},
        {NULL, 0, 0, 0, NULL, NULL, NULL},
    };
    const GOptionEntry quiet[] = {
        {"quiet", quiet_short, 0, G_OPTION_ARG_NONE, &args->quiet,
         args->quiet_help != NULL ? args->quiet_help : "Print less: results without explanations", NULL},
        {NULL, 0, 0, 0, NULL, NULL, NULL},
    };

    process_merge_freed_memory();
    tool_plain_help();
    written_check_at_exit(CRM_EX_IOERR);
    terminal_guard();
    g_option_context_set_summary(context, summary);
    g_option_context_add_main_entries(context, common, NULL);
    if (quiet_short != 0) {
        g_option_context_add_main_entries(context, quiet, NULL);
    }
    if (formats != NULL) {
        add_output_group(context, args, formats);
    }
    return context;
}

void tool_add_group(GOptionContext *context, const char *name, const char *heading, const char *help,
                    const GOptionEntry *entries)
{
    if (strcmp(name, "main") == 0) {
        g_option_context_add_main_entries(context, entries, NULL);
        return;
    }
    GOptionGroup *group = g_option_group_new(name, heading, help, NULL, NULL);

    g_option_group_add_entries(group, entries);
    g_option_context_add_group(context, group);
}

/* One word beginning with a single dash: -abc as -a -b -c, a letter that takes a value with the rest of the
 * word. Returns true when the value is the next word, whatever that begins with. */
static bool split_cluster(GPtrArray *words, const char *word, const char *letters)
{
    for (const char *c = word + 1; *c != '\0'; c++) {
        const char *letter = letters != NULL ? strchr(letters, *c) : NULL;

        g_ptr_array_add(words, g_strdup_printf("-%c", *c));
        if (letter == NULL) {
            continue;
        }
        if (c[1] == '\0') {
            return letter[1] != ':';
        }
        g_ptr_array_add(words, g_strdup(c + 1));
        return false;
    }
    return false;
}

static bool is_negative_number(const char *word)
{
    if (g_ascii_strcasecmp(word, "-INFINITY") == 0) {
        return true;
    }
    return word[1] >= '1' && word[1] <= '9' && word[1 + strspn(word + 1, "0123456789")] == '\0';
}

static char **split_words(char **argv, const char *letters)
{
    GPtrArray *words = g_ptr_array_new();
    bool verbatim = false, value_next = false;

    for (; *argv != NULL; argv++) {
        const char *word = *argv;

        if (strcmp(word, "--") == 0) {
            verbatim = true;
        }
        /* a word that begins with a dash is no value, but the value may be missing */
        if (verbatim || word[0] != '-' || word[1] == '\0' || word[1] == '-' || is_negative_number(word) ||
            value_next) {
            g_ptr_array_add(words, g_strdup(word));
            value_next = false;
            continue;
        }
        value_next = split_cluster(words, word, letters);
    }
    g_ptr_array_add(words, NULL);
    return (char **)g_ptr_array_free(words, FALSE);
}

/* A forgotten option or missing quotes. No error, as scripts that pass such a word have always worked; many
 * pass an empty one. */
static void tell_ignored(char **words)
{
    for (; *words != NULL; words++) {
        if (**words != '\0') {
            fprintf(stderr, "%s: '%s' belongs to no option and is ignored\n", program_name(), *words);
        }
    }
}

/* GLib converts arguments from the locale's character set. Names are UTF-8 in every locale, as in the CIB. */
static bool parse_as_utf8(GOptionContext *context, char ***words, GError **error)
{
    locale_t utf8 = newlocale(LC_CTYPE_MASK, "C.UTF-8", (locale_t)0);
    locale_t before = uselocale(utf8);
    bool parsed = g_option_context_parse_strv(context, words, error);

    if (utf8 != (locale_t)0) {
        uselocale(before);
        freelocale(utf8);
    }
    return parsed;
}

crm_exit_t tool_parse(GOptionContext *context, struct tool_args *args, int argc, char **argv,
                      const char *letters, char ***rest)
{
    GError *error = NULL;
    char **words = split_words(argv, letters);

    args->argv = g_strdupv(argv);
    parsing = args;
    if (!parse_as_utf8(context, &words, &error)) {
        fprintf(stderr, "%s: %s\n", program_name(), error->message);
        g_clear_error(&error);
        g_strfreev(words);
        return CRM_EX_USAGE;
    }
    if (!args->is_daemon) {
        tool_log_init(program_name(), args->verbosity);
    }
    /* without the program's own name and the "--" */
    char **other = words[0] != NULL && words[1] != NULL && strcmp(words[1], "--") == 0 ? words + 2
        : words[0] != NULL ? words + 1 : words;

    if (rest != NULL) {
        *rest = g_strdupv(other);
    } else if (g_strcmp0(args->output_as, "xml") != 0) {      /* its readers may parse both streams */
        tell_ignored(other);
    }
    g_strfreev(words);
    return CRM_EX_OK;
}

output_t *tool_output(const struct tool_args *args, const char *formats)
{
    int rc = 0;
    output_t *out = output_new(args->output_as, formats, args->output_to, args->argv, &rc);

    if (out == NULL) {
        fprintf(stderr, "%s: Error creating output format %s: %s\n", program_name(),
                args->output_as != NULL ? args->output_as : "text", pcmk_strerror(rc));
        exit(CRM_EX_ERROR);
    }
    out->quiet = args->quiet;
    out->fancy = args->text_fancy;
    out->simple_lists = args->xml_simple_list;
    out->html_cgi = args->html_cgi;
    out->html_title = args->html_title;
    out->html_stylesheet = args->html_stylesheet;
    return out;
}

crm_exit_t tool_run(const struct tool_args *args, const char *formats, crm_exit_t (*run)(output_t *out))
{
    output_t *out = tool_output(args, formats);
    crm_exit_t status = CRM_EX_OK;

    if (args->version) {
        out_version(out, false);
    } else {
        status = run(out);
    }
    output_finish(out, status, true);
    output_free(out);
    return status;
}

bool tool_is_elsewhere(void)
{
    const char *server = getenv("CIB_server"), *port = getenv("CIB_port");

    return (server != NULL && *server != '\0') || (port != NULL && *port != '\0');
}

bool tool_refuse_elsewhere(output_t *out)
{
    if (!tool_is_elsewhere()) {
        return false;
    }
    out_err(out, "CIB_server or CIB_port names another cluster, where this command has to be given: it needs "
                 "more than the CIB. Unset both for this cluster.");
    return true;
}

const char *tool_copy_variable(void)
{
    if (g_strcmp0(getenv("CIB_shadow"), "") > 0) {
        return "CIB_shadow";
    }
    return g_strcmp0(getenv("CIB_file"), "") > 0 ? "CIB_file" : NULL;
}

void tool_warn_copy_ignored(output_t *out)
{
    const char *variable = tool_copy_variable();

    /* A reader of XML may parse both streams. */
    if (variable != NULL && out->kind == OUTPUT_TEXT) {
        out_err(out, "warning: %s ignores %s and has acted on the live cluster", program_name(), variable);
    }
}

bool tool_is_under_test(void)
{
    return getenv(AGENT_TEST_VARIABLE) != NULL && getenv("CIB_file") != NULL;
}

bool tool_wants_help(int argc, char **argv, const char *letters, const struct option *options, int help)
{
    g_autofree char *in_order = g_strconcat("-", letters, NULL);
    bool wanted = false;
    int letter;

    opterr = 0;
    while (!wanted && (letter = getopt_long(argc, argv, in_order, options, NULL)) != -1) {
        wanted = letter == help || (letter == '?' && optopt == '?');
    }
    opterr = 1;
    optind = 0;
    return wanted;
}

void tool_args_clear(struct tool_args *args)
{
    g_free(args->output_as);
    g_free(args->output_to);
    g_free(args->html_title);
    g_free(args->html_stylesheet);
    g_strfreev(args->argv);
    *args = (struct tool_args){0};
}

void tool_usage(GOptionContext *context)
{
    char *help = g_option_context_get_help(context, TRUE, NULL);

    put_help(stderr, help);
    g_free(help);
}

const char *tool_time_text(long long epoch, char out[48])
{
    time_t moment = (time_t)epoch;
    struct tm local;

    localtime_r(&moment, &local);
    size_t used = strftime(out, 48, "%Y-%m-%d %H:%M:%S", &local);
    long minutes = labs(local.tm_gmtoff) / 60;

    if (minutes == 0) {
        g_strlcat(out, "Z", 48);
    } else {
        snprintf(out + used, 48 - used, " %c%02ld:%02ld", local.tm_gmtoff < 0 ? '-' : '+', minutes / 60,
                 minutes % 60);
    }
    return out;
}
