/* quorate-test-agent: tests an OCF agent without a cluster. */
#include "config.h"
#include "tools/agent/tester.h"

#include <glib/gstdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/common/command/tool.h"
#include "lib/common/printable.h"
#include "lib/common/score.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "lib/identity/written.h"
#include "lib/services/agents.h"

#define FORMATS "text,xml"
#define DEFAULT_NAME "quorate-test"

static struct {
    struct tool_args args;
    char **parameters, **words;
    char *name, *timeout;
    gboolean verbose, debug, trace, inspect, live, force;
} opt;

static const GOptionEntry options[] = {
    {"option", 'o', 0, G_OPTION_ARG_FILENAME_ARRAY, &opt.parameters, "A parameter of the resource; repeat it",
     "NAME=VALUE"},
    {"name", 'n', 0, G_OPTION_ARG_STRING, &opt.name, "Name of the resource [" DEFAULT_NAME "]", "NAME"},
    {"timeout", 't', 0, G_OPTION_ARG_STRING, &opt.timeout,
     "For each action, in place of what the metadata advises", "TIME"},
    {"inspect", 'i', 0, G_OPTION_ARG_NONE, &opt.inspect, "Look only at the file and the metadata", NULL},
    {"live", 0, 0, G_OPTION_ARG_NONE, &opt.live, "Let the agent ask and change this node's running cluster",
     NULL},
    {"force", 0, 0, G_OPTION_ARG_NONE, &opt.force,
     "Test even if this machine's cluster has a resource of the agent", NULL},
    {"calls", 'v', 0, G_OPTION_ARG_NONE, &opt.verbose, "Show each call, with the agent's last lines", NULL},
    {"debug", 'd', 0, G_OPTION_ARG_NONE, &opt.debug, "Show each call, with the agent's debug messages", NULL},
    {"trace", 'X', 0, G_OPTION_ARG_NONE, &opt.trace, "Show each command of a shell agent", NULL},
    {0},
};

static const char notes[] = "AGENT is a path, or ocf:PROVIDER:TYPE. Its service is really started, killed,\n"
                            "frozen and stopped on this machine. The exit status is 0 if the verdict is\n"
                            "\"passed\", and else 1.\n";

struct agent {
    char *path, *provider, *type;
};

static bool locate(output_t *out, const char *word, struct agent *agent)
{
    g_auto(GStrv) parts = g_strsplit(word, ":", -1);

    if (strchr(word, '/') != NULL || strchr(word, ':') == NULL) {
        agent->path = g_canonicalize_filename(word, NULL);
    } else if (g_strv_length(parts) == 3 && same_text(parts[0], "ocf")) {
        agent->path = svc_agent_path(CLASS_OCF, parts[1], parts[2]);
    } else {
        out_tool_err(out, "'%s' is neither a path nor ocf:PROVIDER:TYPE; only OCF agents can be tested",
                     word);
        return false;
    }
    g_autofree char *folder = g_path_get_dirname(agent->path);

    agent->provider = g_path_get_basename(folder);
    agent->type = g_path_get_basename(agent->path);
    return true;
}

static bool read_options(struct test *t)
{
    int64_t timeout = opt.timeout != NULL ? msec_parse(opt.timeout) : 0;

    if (opt.timeout != NULL && (timeout <= 0 || timeout > G_MAXINT / 2)) {
        out_tool_err(t->out, "--timeout '%s' is no time such as 30s or 5min", opt.timeout);
        return false;
    }
    t->timeout_ms = (unsigned)timeout;
    for (char **word = opt.parameters; word != NULL && *word != NULL; word++) {
        size_t length = strcspn(*word, "=");

        if (length == 0 || (*word)[length] == '\0') {
            out_tool_err(t->out, "-o '%s' is not NAME=VALUE", *word);
            return false;
        }
        g_hash_table_insert(t->params, g_strndup(*word, length), g_strdup(*word + length + 1));
    }
    if (opt.debug) {
        setenv("HA_debug", "1", 1);
    }
    if (opt.trace) {
        setenv("OCF_TRACE_RA", "1", 1);
    }
    return true;
}

static const char *verdict(const struct test *t)
{
    if (t->interrupted || t->refused) {
        return t->interrupted ? "interrupted" : "refused";
    }
    return t->errors > 0 ? "failed" : "passed";
}

static bool may_exercise(struct test *t)
{
    if (opt.inspect) {
        report_unchecked(t, EXERCISE, "--inspect was given");
        return false;
    }
    g_autofree char *why = opt.force ? NULL : why_agent_may_be_in_use(t);

    if (why != NULL) {
        out_tool_err(t->out,
                     "The agent was only inspected, because %s. The test could start a second copy of that "
                     "service, or take its address. Use a spare machine, or add --force if the parameters "
                     "name nothing that the cluster uses.",
                     why);
        report_unchecked(t, EXERCISE, "the cluster may use the service");
        t->refused = true;
    }
    return !t->refused && !t->interrupted;
}

static const char *plural(unsigned count)
{
    return count == 1 ? "" : "s";
}

static void print_verdict(const struct test *t, const char *shown)
{
    g_autoptr(GString) more = g_string_new("");

    if (t->warnings > 0) {
        g_string_append_printf(more, "; %u warning%s", t->warnings, plural(t->warnings));
    }
    if (t->unchecked > 0) {
        g_string_append_printf(more, "; %u point%s not checked", t->unchecked, plural(t->unchecked));
    }
    out_info(t->out, "\n%s: %s, with %u error%s and %u note%s%s", shown, verdict(t), t->errors,
             plural(t->errors), t->notes, plural(t->notes), more->str);
}

static crm_exit_t test_agent(struct test *t)
{
    g_autofree char *shown = printable(t->path, "");
    xmlNode *xml = out_xml_push(t->out, "agent-test", "agent", shown, "name", t->name, NULL);

    if (inspect_agent(t) && may_exercise(t)) {
        out_info(t->out,
                 "Testing %s as the resource %s.\nIts service is really started, killed, frozen and stopped "
                 "on this machine.",
                 shown, t->name);
        fflush(t->out->dest);
        exercise_agent(t);
    }
    if (xml != NULL) {
        xml_set(xml, "result", verdict(t));
        out_xml_pop(t->out);
    }
    print_verdict(t, shown);
    return same_text(verdict(t), "passed") ? CRM_EX_OK : CRM_EX_ERROR;
}

static const char *folder;

static crm_exit_t run(output_t *out)
{
    struct agent agent = {0};
    struct test t = {.out = out,
                     .name = text_or(opt.name, DEFAULT_NAME),
                     .params = rsc_params_new(),
                     .verbose = opt.verbose || opt.debug || opt.trace || opt.args.verbosity > 0,
                     .live = opt.live,
                     .folder = folder,
                     .reported = g_hash_table_new(g_str_hash, g_str_equal)};
    crm_exit_t status = CRM_EX_ERROR;

    if (opt.words == NULL || g_strv_length(opt.words) != 1) {
        out_tool_err(out, "Name one agent: a path, or ocf:PROVIDER:TYPE");
    } else if (read_options(&t) && locate(out, opt.words[0], &agent)) {
        t.path = agent.path;
        t.provider = agent.provider;
        t.type = agent.type;
        status = calls_prepare(&t) ? test_agent(&t) : status;
        calls_free(&t);
    }
    xmlFreeDoc(t.metadata);
    g_hash_table_unref(t.reported);
    g_hash_table_unref(t.params);
    g_free(agent.path);
    g_free(agent.provider);
    g_free(agent.type);
    return status;
}

static int run_supervised(void *arg)
{
    (void)arg;
    return (int)tool_run(&opt.args, FORMATS, run);
}

static void remove_folder(const char *path)
{
    g_autoptr(GDir) files = g_dir_open(path, 0, NULL);
    const char *name;

    while (files != NULL && (name = g_dir_read_name(files)) != NULL) {
        g_autofree char *file = g_build_filename(path, name, NULL);

        (void)g_unlink(file);
    }
    (void)g_rmdir(path);
}

int main(int argc, char **argv)
{
    written_require_at_exit(CRM_EX_IOERR);
    opt.args.quiet_help = "Print only the errors";
    GOptionContext *context = tool_context(&opt.args, FORMATS, "AGENT", "Test an OCF resource agent", 'q');
    g_autoptr(GError) error = NULL;

    g_option_context_set_description(context, notes);
    tool_add_group(context, "main", NULL, NULL, options);
    int status = (int)tool_parse(context, &opt.args, argc, argv, "ont", &opt.words);

    g_option_context_free(context);
    if (status != CRM_EX_OK) {
        return CRM_EX_ERROR;
    }
    g_autofree char *own = g_dir_make_tmp("quorate-test-agent.XXXXXX", &error);

    if (own == NULL) {
        fprintf(stderr, "%s: %s\n", g_get_prgname(), error->message);
        return CRM_EX_ERROR;
    }
    folder = own;
    status = family_supervise(run_supervised, NULL);
    remove_folder(own);
    return status;
}
