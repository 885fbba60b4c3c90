/* crm_verify: checks a configuration the way the scheduler reads it. */
#include "config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "cib/cib_view.h"
#include "cib/schema/schema.h"
#include "lib/common/command/keep.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/daemon/local_time.h"
#include "lib/common/xml/input.h"
#include "lib/common/log.h"
#include "lib/common/command/tool.h"
#include "lib/common/xml/xml.h"
#include "pengine/pengine.h"
#include "stonithd/devices/self_fencing.h"
#include "tools/cib/cib_source.h"
#include "tools/cib/verify_host.h"

#define FORMATS "text,xml"
#define VALUE_LETTERS "xXS"

static struct {
    struct tool_args args;
    gboolean live, pipe;
    char *file, *text, *save, *silence;
} opt = {.args.quiet_help = "Leave out the summary: the exit status gives the result"};

/* What the checks found (enum pe_finding), and where to say it. */
struct check {
    output_t *out;
    unsigned findings;
    GPtrArray *reasons;     /* errors and warnings, for the XML result of a check that fails */
};

static const GOptionEntry sources[] = {
    {"live-check", 'L', 0, G_OPTION_ARG_NONE, &opt.live, "Take the CIB from the cluster", NULL},
    {"xml-file", 'x', 0, G_OPTION_ARG_FILENAME, &opt.file, "Read the CIB from FILE", "FILE"},
    {"xml-pipe", 'p', 0, G_OPTION_ARG_NONE, &opt.pipe, "Read the CIB from standard input", NULL},
    {"xml-text", 'X', 0, G_OPTION_ARG_STRING, &opt.text, "The argument is the CIB", "XML"},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

static const GOptionEntry additional[] = {
    {"save-xml", 'S', 0, G_OPTION_ARG_FILENAME, &opt.save, "Also write the CIB that was checked to FILE",
     "FILE"},
    {"silence", 0, 0, G_OPTION_ARG_STRING, &opt.silence,
     "Leave out this advice: ID or ID:SUBJECT, separated by commas", "LIST"},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

static void message(void *arg, enum pe_severity severity, const char *function, const char *text)
{
    struct check *c = arg;

    pe_log(severity, function, text);
    if (severity <= PE_WARNING) {
        const char *level = severity == PE_WARNING ? "warning" : "error";

        g_ptr_array_add(c->reasons, g_strdup_printf("%s: %s", level, text));
    }
}

static void error(struct check *c, const char *text)
{
    c->findings |= PE_CONFIG_ERROR;
    log_as("main", LOG_ERR, "%s", text);
    g_ptr_array_add(c->reasons, g_strconcat("error: ", text, NULL));
}

static void schema_message(void *arg, const char *place, const char *text)
{
    struct check *c = arg;

    schema_print(NULL, place, text);
    g_ptr_array_add(c->reasons, g_strconcat("error: ", place, text, NULL));
}

/* ---- input ---- */

static xmlNode *live_cib(output_t *out, crm_exit_t *status)
{
    int rc;
    xmlNode *xml = source_live_cib("crm_verify", &rc);

    if (xml == NULL) {
        out_tool_err(out, "CIB query failed: Input file not available");         /* whatever the reason is */
        *status = CRM_EX_NOINPUT;
    }
    return xml;
}

static xmlNode *parse(output_t *out, const char *text, const char *what, crm_exit_t *status)
{
    char *error = NULL;
    xmlNode *xml = xml_parse_input(text, &error);

    if (xml == NULL) {
        out_tool_err(out, "Couldn't parse input %s", what);
        if (error != NULL) {
            out_err(out, "%s", error);
        }
        *status = CRM_EX_ERROR;
    }
    free(error);
    return xml;
}

static xmlNode *read_input(output_t *out, crm_exit_t *status)
{
    xmlNode *xml = NULL;
    char *text, *what;

    if (opt.live) {
        return live_cib(out, status);
    }
    if (opt.file == NULL && opt.text != NULL) {
        what = g_strdup_printf("string: %s", opt.text);
        xml = parse(out, opt.text, what, status);
        g_free(what);
        return xml;
    }
    text = input_read_file(opt.file == NULL ? "-" : opt.file);
    what = opt.file == NULL ? g_strdup("from stdin") : g_strdup_printf("file: %s", opt.file);
    if (text == NULL) {
        out_tool_err(out, "Couldn't parse input %s", what);
        *status = CRM_EX_ERROR;
    } else {
        xml = parse(out, text, what, status);
        if (xml != NULL && opt.file != NULL) {
            schema_name_file(xml, opt.file);
        }
    }
    free(text);
    g_free(what);
    return xml;
}

/* ---- checks ---- */

/* Is it worth scheduling? */
static bool check_schema(struct check *c, xmlNode **cib)
{
    if (schema_validate_closely(*cib, schema_message, c) < 0) {
        error(c, "CIB did not pass schema validation");
        return false;
    }
    switch (schema_prepare(cib, schema_message, c)) {
    case SCHEMA_UNCHECKED:
        out_err(c->out, SCHEMA_DISABLED);
        return true;
    case SCHEMA_UNUSABLE:
        error(c, "The configuration could not be upgraded to pacemaker-3.0 as needed");
        return false;
    default:
        return true;
    }
}

/* crmsh takes each line of standard error for a warning or an error, so advice goes to standard output. With
 * -VV a value that is not understood is a warning as well, as upstream. s: see advice_input. */
static void give_advice(struct check *c, xmlNode *cib, pe_sched *s)
{
    struct advice_input input = {.cib = cib, .model = s, .silenced = opt.silence};

    if (c->out->kind != OUTPUT_XML && opt.args.verbosity == 0) {
        return;
    }
    if (opt.live && cib_view_is_partial("crm_verify")) {
        out_info(c->out, "%s, so there is no advice.", CIB_VIEW_IS_PARTIAL);
        return;
    }
    /* The shells send each change through a pipe, and must not wait for agents. */
    if (opt.live || opt.file != NULL) {
        input.host = verify_host(s);
    }
    /* What the fencer's code or an agent logs on the way is no finding of the check. */
    log_sink_fn sink = log_set_sink(NULL);
    g_autoptr(GPtrArray) all = advice_for(&input);

    log_set_sink(sink);
    for (guint i = 0; i < all->len; i++) {
        const struct advice *a = g_ptr_array_index(all, i);

        out_xml(c->out, "advice", "id", a->id, "subject", a->subject, "text", a->text, "remedy", a->remedy,
                NULL);
        if (c->out->kind == OUTPUT_TEXT) {
            out_info(c->out, "advice [%s:%s]: %s%s%s", a->id, a->subject, a->text,
                     a->remedy[0] != '\0' ? " Type: " : "", a->remedy);
            if (opt.args.verbosity > 1 && strcmp(a->id, "bad-value") == 0) {
                out_err(c->out, "warning: %s", a->text);
            }
        }
    }
}

/* A cluster without a status is none that runs: its configuration is read, but nothing is decided for it.
 * The shells check the changes of their users that way. */
static void check_content(struct check *c, xmlNode *cib)
{
    struct pe_hooks hooks = {.message = message, .arg = c};
    struct pe_input input = {.cib = cib, .now = local_time_now(), .hooks = &hooks};
    pe_sched *s;

    hooks.least = pe_least_of(MAX(daemon_log_level(), LOG_WARNING));
    s = pe_unpack(&input);
    if (xml_first(cib, "status") != NULL) {
        pe_decide(s);
    } else {
        pe_unpack_constraints(s);
    }
    c->findings |= s->findings;
    give_advice(c, cib, s);
    pe_free(s);
}

/* Only of the running cluster: a shell that checks a change must not be held up by the state of a node. */
static void check_watchdog(struct check *c, xmlNode *cib)
{
    const struct iso_now now = local_time_now();
    g_autoptr(GPtrArray) problems = self_fencing_problems(cib, now);
    g_autoptr(GPtrArray) delays = self_fencing_delays(cib, now);

    for (guint i = 0; i < problems->len; i++) {
        c->findings |= PE_CONFIG_WARNING;
        out_err(c->out, "warning: %s", (const char *)g_ptr_array_index(problems, i));
    }
    /* Nothing is wrong with the configuration of these nodes, so the command does not fail. */
    for (guint i = 0; i < delays->len; i++) {
        out_err(c->out, "notice: %s", (const char *)g_ptr_array_index(delays, i));
    }
}

/* The scheduler also warns of the cluster's state: without a finding of that severity, none is a reason. */
static void add_reasons(const struct check *c)
{
    for (guint i = 0; i < c->reasons->len; i++) {
        const char *reason = g_ptr_array_index(c->reasons, i);

        if (c->findings & (g_str_has_prefix(reason, "warning") ? PE_CONFIG_WARNING : PE_CONFIG_ERROR)) {
            out_err(c->out, "%s", reason);
        }
    }
    if (!c->out->quiet) {
        out_err(c->out, "Configuration invalid (with %s)",
                c->findings & PE_CONFIG_ERROR ? "errors" : "warnings");
    }
}

static crm_exit_t verdict(const struct check *c)
{
    const char *hint = opt.args.verbosity > 0 ? "" : "\n-V may provide more details";
    const char *what = c->findings & PE_CONFIG_ERROR ? "Errors found during check: config not valid" :
        "Warnings found during check: config may not be valid";

    if ((c->findings & (PE_CONFIG_ERROR | PE_CONFIG_WARNING)) == 0) {
        return CRM_EX_OK;
    }
    if (c->out->kind == OUTPUT_XML) {
        add_reasons(c);
    }
    if (!c->out->quiet && c->out->kind != OUTPUT_NONE) {
        fprintf(stderr, "crm_verify: %s%s\n", what, hint);
    }
    return CRM_EX_CONFIG;
}

static crm_exit_t save(output_t *out, const xmlNode *cib)
{
    char *text = xml_text_pretty(cib);
    FILE *f = fopen(opt.save, "w");
    bool ok = f != NULL && text != NULL && fputs(text, f) >= 0;

    ok = (f == NULL || fclose(f) == 0) && ok;
    free(text);
    if (!ok) {
        out_err(out, "Could not save the configuration as %s", opt.save);
    }
    return ok ? CRM_EX_OK : CRM_EX_CANTCREAT;
}

static crm_exit_t run(output_t *out)
{
    g_autoptr(GPtrArray) reasons = g_ptr_array_new_with_free_func(g_free);
    struct check c = {.out = out, .reasons = reasons};
    crm_exit_t status = CRM_EX_OK;
    xmlNode *cib;

    if (!opt.live && opt.file == NULL && !opt.pipe && opt.text == NULL) {
        out_tool_err(out, "No configuration source specified: give --live-check, --xml-file, --xml-pipe or "
                          "--xml-text");
        return CRM_EX_ERROR;
    }
    cib = read_input(out, &status);
    if (cib == NULL) {
        return status;
    }
    if (!xml_is(cib, "cib")) {
        out_tool_err(out, "The input is not a whole configuration: its root element must be cib");
        xml_free(cib);
        return CRM_EX_PROTOCOL;
    }
    if (opt.save != NULL) {
        status = save(out, cib);
    }
    if (status == CRM_EX_OK) {
        if (check_schema(&c, &cib)) {
            check_content(&c, cib);
        } else {
            give_advice(&c, cib, NULL);
        }
        if (opt.live) {
            check_watchdog(&c, cib);
        }
        status = verdict(&c);
    }
    keep_until_exit(cib);
    return status;
}

static const char notes[] =
    "Advice:\n"
    "\n"
    "With --verbose, and in XML, likely mistakes in a valid CIB are named, each with its\n"
    "consequence and a command. Advice never changes the exit status. With --live-check or\n"
    "--xml-file the installed agents are asked for their metadata; on a node of the cluster\n"
    "also systemd and corosync. --silence and the cluster property silenced-advice take\n"
    "these ids, alone or as ID:SUBJECT:\n"
    "\n"
    "  names         unknown-name misplaced-name removed-option bad-value read-otherwise\n"
    "  agents        unknown-parameter missing-parameter agent-missing agent-broken\n"
    "                unit-enabled unit-twice address-twice mount-twice program-missing\n"
    "                secret-missing\n"
    "  operations    no-monitor no-promoted-monitor short-timeout near-timeout unit-timeout\n"
    "  health        bad-health-check inherited-health-check health-check-not-run\n"
    "                no-connectivity-rule\n"
    "  locations     leftover-ban leftover-move unknown-node unset-attribute\n"
    "  dependencies  colocation-without-order order-without-colocation\n"
    "                colocation-without-role order-without-role not-interleaved\n"
    "  fencing       no-fencing quorum-ignored node-without-device device-only-on-target\n"
    "                fence-race watchdog-without-sbd watchdog-with-disk sbd-resets-both\n"
    "                remote-not-unfenced level-unusable device-too-slow\n"
    "                fencing-off no-startup-fencing quorum-ignored-by-two\n"
    "  second copy   fencing-not-required failure-ignored no-probes\n"
    "  lost meaning  masked-value impossible-role primary-stays\n"
    "  access        invalid-permission\n"
    "  leftovers     maintenance unmanaged standby old-failure\n"
    "\n"
    "Examples:\n"
    "\n"
    "  crm_verify -LV             check the configuration of the cluster\n"
    "  crm_verify -V -x new.xml   check a file before it is used\n";

int main(int argc, char **argv)
{
    static const char summary[] =
        "Find mistakes in a CIB\n\n"
        "The CIB is validated against its schema and then read as the scheduler reads it.\n"
        "An error means that part of the configuration cannot take effect; a warning marks\n"
        "something that is probably not intended. --verbose prints each finding;\n"
        "--output-as=xml lists them all when the check fails.";
    GOptionContext *context = tool_context(&opt.args, FORMATS, NULL, summary, 'q');
    crm_exit_t status;

    g_option_context_set_description(context, notes);
    tool_add_group(context, "data", "Data sources:", "Help on the CIB to read", sources);
    tool_add_group(context, "additional", "Additional options:", "Help on the other options", additional);
    status = tool_parse(context, &opt.args, argc, argv, VALUE_LETTERS, NULL);
    g_option_context_free(context);
    if (status != CRM_EX_OK) {
        return status;
    }
    process_allow_deep_recursion();
    status = tool_run(&opt.args, FORMATS, run);
    return status;
}
