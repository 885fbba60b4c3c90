/* quorate: finds the subcommand, and reads its options. */
#include "config.h"
#include "tools/quorate/parts.h"

#include <errno.h>
#include <stdio.h>
#include <unistd.h>

#include "lib/common/command/tool.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/output/terminal.h"
#include "lib/identity/identity.h"
#include "lib/identity/nearest_name.h"
#include "lib/identity/written.h"

static char *timeout_text, *stable_text;

void print_json(json_t *value)
{
    json_dumpf(value, stdout, JSON_INDENT(2));
    putchar('\n');
    json_decref(value);
}

int report_error(const struct invocation *call, int status, const char *format, ...)
{
    va_list args;

    va_start(args, format);
    g_autofree char *text = g_strdup_vprintf(format, args);
    va_end(args);
    if (call->json) {
        json_t *object =
            result_json("error", &(struct execution_result){.message = text, .is_notable = true});

        json_object_set_new(object, "plan", json_null());
        print_json(object);
    } else {
        fprintf(stderr, "quorate: %s\n", text);
    }
    return status;
}

const struct subcommand *subcommand_named(const char *name)
{
    for (size_t i = 0; subcommands[i] != NULL; i++) {
        if (same_text(subcommands[i]->name, name)) {
            return subcommands[i];
        }
    }
    return NULL;
}

static int print_help(void)
{
    puts("Usage: quorate [SUBCOMMAND] [OPTION...]\n\n"
         "A subcommand that changes something first shows what the cluster will do, and asks.\n");
    for (size_t i = 0; subcommands[i] != NULL; i++) {
        g_autofree char *form = g_strjoin(" ", subcommands[i]->name, subcommands[i]->usage, NULL);

        printf("  %-35s %s\n", form, subcommands[i]->summary);
    }
    puts("\n'quorate SUBCOMMAND --help' lists the options, and quorate(8) has the rest.");
    return QUORATE_DONE;
}

static int refuse_subcommand(const struct invocation *call, const char *name)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new();

    for (size_t i = 0; subcommands[i] != NULL; i++) {
        g_ptr_array_add(names, (gpointer)subcommands[i]->name);
    }
    g_ptr_array_add(names, NULL);
    const char *nearest = nearest_name(name, (const char *const *)names->pdata);

    if (nearest != NULL) {
        return report_error(call, CRM_EX_USAGE, "There is no subcommand %s. Did you mean %s?", name, nearest);
    }
    return report_error(call, CRM_EX_USAGE, "There is no subcommand %s. 'quorate --help' lists them.", name);
}

/* ---- other programs ---- */

char *program_path(const char *name)
{
    g_autofree char *self = g_file_read_link("/proc/self/exe", NULL);
    g_autofree char *folder = g_path_get_dirname(text_or(self, SBINDIR "/quorate"));
    g_autofree char *beside = g_build_filename(folder, name, NULL);

    return access(beside, X_OK) == 0 ? g_steal_pointer(&beside) : g_strdup(name);
}

static int run_program(const struct invocation *call, char **words)
{
    const struct subcommand *sub = call->subcommand;
    g_autoptr(GPtrArray) argv = g_ptr_array_new_with_free_func(g_free);
    bool has_option = sub->program_option == NULL;

    g_ptr_array_add(argv, program_path(sub->program));
    for (size_t i = 0; i < G_N_ELEMENTS(sub->word_options) && sub->word_options[i] != NULL &&
                       *words != NULL && **words != '-';
         i++) {
        has_option = has_option || same_text(sub->word_options[i], sub->program_option);
        g_ptr_array_add(argv, g_strconcat(sub->word_options[i], "=", *words++, NULL));
    }
    for (; *words != NULL; words++) {
        has_option = has_option || g_str_has_prefix(*words, sub->program_option);
        g_ptr_array_add(argv, g_strdup(*words));
    }
    if (!has_option) {
        g_ptr_array_add(argv, g_strdup(sub->program_option));
    }
    g_ptr_array_add(argv, NULL);
    execvp(argv->pdata[0], (char **)argv->pdata);
    return report_error(call, QUORATE_FAILED, "%s cannot be run: %s", sub->program, g_strerror(errno));
}

/* ---- options ---- */

GArray *options_of(struct invocation *call)
{
    const GOptionEntry common[] = {
        {"json", 0, 0, G_OPTION_ARG_NONE, &call->json, "Print one JSON object", NULL},
    };
    const GOptionEntry of_changes[] = {
        {"yes", 'y', 0, G_OPTION_ARG_NONE, &call->yes, "Do not ask", NULL},
        {"dry-run", 'n', 0, G_OPTION_ARG_NONE, &call->dry_run, "Only show the plan", NULL},
        {"force", 0, 0, G_OPTION_ARG_NONE, &call->force, "Override a refusal, unless data is at risk", NULL},
        {"expect", 0, 0, G_OPTION_ARG_STRING, &call->expect, "Refuse unless the plan has this id", "ID"},
        {"timeout", 0, 0, G_OPTION_ARG_STRING, &timeout_text,
         "Wait so long for each step (default: the timeouts of its operations, and a minute)", "TIME"},
        {"stable", 0, 0, G_OPTION_ARG_STRING, &stable_text,
         "Go on watching for so long, and fail if a service that the change concerns fails", "TIME"},
        {"keep", 0, 0, G_OPTION_ARG_NONE, &call->keep,
         "Do not take the change back if it takes a service down", NULL},
    };
    GArray *entries = g_array_new(TRUE, TRUE, sizeof(GOptionEntry));

    g_array_append_vals(entries, common, G_N_ELEMENTS(common));
    g_array_append_vals(entries, of_changes, call->subcommand->changes ? G_N_ELEMENTS(of_changes) : 0);
    for (const GOptionEntry *own = call->subcommand->options; own != NULL && own->long_name != NULL; own++) {
        g_array_append_vals(entries, own, 1);
    }
    return entries;
}

static int read_time(const struct invocation *call, const char *option, const char *text, unsigned *seconds)
{
    bool is_valid = true;

    *seconds = text != NULL ? interval_parse(text, &is_valid) / 1000 : 0;
    if (text != NULL && (!is_valid || *seconds == 0)) {
        return report_error(call, CRM_EX_USAGE, "%s needs a time such as 90s or 10min, not '%s'.", option,
                            text);
    }
    return QUORATE_DONE;
}

static int check_words(struct invocation *call)
{
    const struct subcommand *sub = call->subcommand;
    unsigned most = (sub->words[0] != WORD_NONE) + (sub->words[1] != WORD_NONE);
    unsigned given = g_strv_length(call->words);

    if (given > most || given + sub->optional < most) {
        return report_error(call, CRM_EX_USAGE, "Usage: quorate %s %s", sub->name, sub->usage);
    }
    int status = read_time(call, "--timeout", timeout_text, &call->timeout_s);

    return status != QUORATE_DONE ? status : read_time(call, "--stable", stable_text, &call->stable_s);
}

/* words: the program's name, and what follows that of the subcommand. */
static int run_subcommand(struct invocation *call, char **words)
{
    const struct subcommand *sub = call->subcommand;
    g_autofree char *form = g_strjoin(" ", sub->name, sub->usage, NULL);
    g_autoptr(GOptionContext) context = g_option_context_new(form);
    g_autoptr(GArray) entries = options_of(call);
    g_auto(GStrv) left = g_strdupv(words);
    g_autoptr(GError) error = NULL;

    g_option_context_set_summary(context, sub->summary);
    g_option_context_add_main_entries(context, &g_array_index(entries, GOptionEntry, 0), NULL);
    gboolean wants_json = call->json;

    if (!g_option_context_parse_strv(context, &left, &error)) {
        call->json = wants_json;
        return report_error(call, CRM_EX_USAGE, "%s", error->message);
    }
    call->words = left + 1;
    for (char **word = call->words; *word != NULL; word++) {
        if (same_text(*word, "--")) { /* GLib leaves it if a word after it begins with a hyphen */
            g_free(*word);
            memmove((void *)word, (void *)(word + 1), (g_strv_length(word + 1) + 1) * sizeof(*word));
            break;
        }
    }
    int status = check_words(call);

    tool_log_init("quorate", 0);
    status = status != QUORATE_DONE ? status : sub->run(call);
    g_free(call->expect);
    g_free(timeout_text);
    g_free(stable_text);
    return status;
}

static int run(int argc, char **argv)
{
    struct invocation call = {.json = g_strv_contains((const char *const *)argv, "--json")};
    int at = 1;

    if (same_text(argv[1], "--complete")) {
        return run_completion(argv + 2);
    }
    if (same_text(argv[1], "--version")) {
        puts(quorate_identity);
        return QUORATE_DONE;
    }
    if (same_text(argv[1], "--help") || same_text(argv[1], "-h") || same_text(argv[1], "help")) {
        return print_help();
    }
    while (at < argc && argv[at][0] == '-') {
        at++;
    }
    call.subcommand = subcommand_named(text_or(argv[at], "status"));
    if (call.subcommand == NULL) {
        return refuse_subcommand(&call, argv[at]);
    }
    if (at < argc) {
        memmove((void *)(argv + at), (void *)(argv + at + 1), (size_t)(argc - at) * sizeof(*argv));
    }
    return call.subcommand->program != NULL ? run_program(&call, argv + 1) : run_subcommand(&call, argv);
}

int main(int argc, char **argv)
{
    written_require_at_exit(CRM_EX_IOERR);
    terminal_guard();
    process_merge_freed_memory();
    tool_plain_help();
    return run(argc, argv);
}
