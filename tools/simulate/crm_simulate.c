/* crm_simulate: what would the cluster do? */
#include "config.h"
#include "tools/simulate/crm_simulate.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "cib/cib_client.h"
#include "cib/cib_view.h"
#include "cib/schema/schema.h"
#include "lib/common/command/keep.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/command/tool.h"
#include "lib/common/daemon/local_time.h"
#include "lib/common/xml/xml.h"
#include "pengine/dot.h"
#include "analysis/rehearsal/live_quorum.h"
#include "pengine/simulate.h"
#include "tools/status/status.h"
#include "lib/common/score.h"

#define FORMATS "text,xml"
#define VALUE_LETTERS "udfiFtqwgrbeIOGDxPN"

static struct {
    struct tool_args args;
    gboolean run, simulate, in_place, live, pipe;
    gboolean attributes, failcounts, scores, utilization, all_actions, pending;
    char *profile, *date, *quorum, *watchdog, *save_input, *save_output, *graph, *dot, *file, *explain;
    int repeat;
    GPtrArray *what_if;                 /* values of --what-if; NULL: not given */
    char **up, **down, **fail, **inject, **op_fail, **grant, **revoke, **standby, **activate;
} opt;

static gboolean add_what_if(const gchar *option, const gchar *value, gpointer data, GError **error)
{
    (void)option;
    (void)data;
    (void)error;
    if (opt.what_if == NULL) {
        opt.what_if = g_ptr_array_new();
    }
    g_ptr_array_add(opt.what_if, g_strdup(value != NULL ? value : ""));
    return TRUE;
}

/* Of --live-check, --xml-file and --xml-pipe the last one counts. */
static gboolean choose_input(const gchar *option, const gchar *value, gpointer data, GError **error)
{
    opt.live = strcmp(option, "-L") == 0 || strcmp(option, "--live-check") == 0;
    opt.pipe = !opt.live && value == NULL;
    g_free(opt.file);
    opt.file = g_strdup(value);
    return TRUE;
}

static const GOptionEntry operations[] = {
    {"run", 'R', 0, G_OPTION_ARG_NONE, &opt.run,
     "Run the scheduler on the CIB and print the actions it plans", NULL},
    {"simulate", 'S', 0, G_OPTION_ARG_NONE, &opt.simulate,
     "Also play the planned actions through, and print the state after them", NULL},
    {"in-place", 'X', 0, G_OPTION_ARG_NONE, &opt.in_place,
     "Simulate, and overwrite the file of --xml-file with the outcome", NULL},
    {"show-attrs", 'A', 0, G_OPTION_ARG_NONE, &opt.attributes, "Add the attributes of each node to the state",
     NULL},
    {"show-failcounts", 'c', 0, G_OPTION_ARG_NONE, &opt.failcounts,
     "Add how often each resource has failed to the state", NULL},
    {"show-scores", 's', 0, G_OPTION_ARG_NONE, &opt.scores, "Print the score of each resource on each node",
     NULL},
    {"show-utilization", 'U', 0, G_OPTION_ARG_NONE, &opt.utilization,
     "Print each node's capacity and what resources take of it", NULL},
    {"profile", 'P', 0, G_OPTION_ARG_FILENAME, &opt.profile, "Time the scheduler on each *.xml file of DIR",
     "DIR"},
    {"repeat", 'N', 0, G_OPTION_ARG_INT, &opt.repeat,
     "With --profile: schedule each file N times (default: 1)", "N"},
    {"explain", 0, 0, G_OPTION_ARG_STRING, &opt.explain,
     "Show where the scores and actions of the resource come from", "RSC"},
    {"what-if", 0, G_OPTION_FLAG_OPTIONAL_ARG, G_OPTION_ARG_CALLBACK, (gpointer)add_what_if,
     "Show what would run where, and what would stay down, if a node failed now: each node alone, or 'pairs' "
     "for each two, NODE,... for some that fail together, link:NODE,... for a network that parts them from "
     "the others, link: for one that parts all nodes, ticket:TICKET for a revoked ticket, "
     "standby:NODE for a standby; --verbose adds a table", "FAILURE"},
    {"pending", 'j', G_OPTION_FLAG_HIDDEN, G_OPTION_ARG_NONE, &opt.pending, "Display pending state", NULL},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

static const GOptionEntry synthetic[] = {
    {"node-up", 'u', 0, G_OPTION_ARG_STRING_ARRAY, &opt.up, "Suppose that NODE has joined", "NODE"},
    {"node-down", 'd', 0, G_OPTION_ARG_STRING_ARRAY, &opt.down,
     "Suppose that NODE has left after a clean shutdown", "NODE"},
    {"node-fail", 'f', 0, G_OPTION_ARG_STRING_ARRAY, &opt.fail, "Suppose that NODE was lost without warning",
     "NODE"},
    {"op-inject", 'i', 0, G_OPTION_ARG_STRING_ARRAY, &opt.inject,
     "Suppose that an operation has ended with the exit status RC; OPSPEC is RSC_TASK_MS@NODE=RC", "OPSPEC"},
    {"op-fail", 'F', 0, G_OPTION_ARG_STRING_ARRAY, &opt.op_fail,
     "Let a planned action end with RC when it is played through; OPSPEC as for --op-inject", "OPSPEC"},
    {"set-datetime", 't', 0, G_OPTION_ARG_STRING, &opt.date,
     "Suppose that it is this ISO 8601 date and time, for rules and expiry", "DATETIME"},
    {"quorum", 'q', 0, G_OPTION_ARG_STRING, &opt.quorum,
     "Suppose that the partition is quorate (true) or is not (false)", "QUORUM"},
    {"watchdog", 'w', 0, G_OPTION_ARG_STRING, &opt.watchdog,
     "Suppose that nodes can fence themselves by watchdog (true) or cannot (false)", "DEVICE"},
    {"ticket-grant", 'g', 0, G_OPTION_ARG_STRING_ARRAY, &opt.grant, "Suppose that this site holds TICKET",
     "TICKET"},
    {"ticket-revoke", 'r', 0, G_OPTION_ARG_STRING_ARRAY, &opt.revoke,
     "Suppose that this site has lost TICKET", "TICKET"},
    {"ticket-standby", 'b', 0, G_OPTION_ARG_STRING_ARRAY, &opt.standby, "Suppose that TICKET is in standby",
     "TICKET"},
    {"ticket-activate", 'e', 0, G_OPTION_ARG_STRING_ARRAY, &opt.activate,
     "Suppose that TICKET is out of standby", "TICKET"},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

static const GOptionEntry artifacts[] = {
    {"save-input", 'I', 0, G_OPTION_ARG_FILENAME, &opt.save_input,
     "Write the CIB that the scheduler gets to FILE", "FILE"},
    {"save-output", 'O', 0, G_OPTION_ARG_FILENAME, &opt.save_output,
     "Write the CIB as the simulation leaves it to FILE", "FILE"},
    {"save-graph", 'G', 0, G_OPTION_ARG_FILENAME, &opt.graph, "Write the planned transition to FILE as XML",
     "FILE"},
    {"save-dotfile", 'D', 0, G_OPTION_ARG_FILENAME, &opt.dot,
     "Write the planned transition to FILE for Graphviz", "FILE"},
    {"all-actions", 'a', 0, G_OPTION_ARG_NONE, &opt.all_actions,
     "With --save-dotfile: also draw the actions that need not run", NULL},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

static const GOptionEntry sources[] = {
    {"live-check", 'L', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, (gpointer)choose_input,
     "Take the CIB from the cluster, which is not changed", NULL},
    {"xml-file", 'x', G_OPTION_FLAG_FILENAME, G_OPTION_ARG_CALLBACK, (gpointer)choose_input,
     "Read the CIB from FILE, such as a saved scheduler input", "FILE"},
    {"xml-pipe", 'p', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, (gpointer)choose_input,
     "Read the CIB from standard input", NULL},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

/* ---- time ---- */

/* Time of the calculation; says so when it is not the real one. */
static void effective_time(output_t *out, const xmlNode *cib, bool print, struct iso_now *now)
{
    struct iso_time t;
    char text[48];
    int64_t recorded = pe_cib_time(cib);

    *now = local_time_now();
    if (opt.date != NULL) {
        if (iso_parse(opt.date, now, &t)) {     /* else it stays at the real time, like the reference's */
            now->epoch = iso_epoch(&t);
            now->offset = local_time_at((time_t)now->epoch).offset;
        }
        if (print) {
            out_info(out, "Setting effective cluster time: %s", opt.date);
        }
    } else if (recorded >= 0) {
        now->epoch = recorded;
        now->offset = local_time_at((time_t)recorded).offset;
        if (print) {
            t = iso_from_epoch(recorded, now->offset);
            out_info(out, "Using the original execution date of: %s", iso_text(&t, text));
        }
    }
}

/* ---- injections ---- */

static void attribute_line(void *arg, const char *path, const char *node, const char *name, const char *value)
{
    output_t *out = arg;

    if (out->kind == OUTPUT_XML) {
        out_xml(out, "inject_attr", "name", name, "value", value, "node_path", path, "cib_node", node, NULL);
    } else {
        out_list_item(out, NULL, "Injecting attribute %s=%s into %s '%s'", name, value, path, node);
    }
}

static void node_line(output_t *out, const char *verb, const char *state, const char *action,
                      const char *node)
{
    if (out->kind == OUTPUT_XML) {
        out_xml(out, "modify_node", "action", action, "node", node, NULL);
    } else {
        out_list_item(out, NULL, "%s node %s%s", verb, node, state);
    }
}

static bool node_events(output_t *out, const pe_sched *model, xmlNode *cib, char **nodes,
                        enum pe_node_event what)
{
    for (size_t i = 0; nodes != NULL && nodes[i] != NULL; i++) {
        if (what == PE_NODE_UP) {
            node_line(out, "Bringing", " online", "Online", nodes[i]);
        } else if (what == PE_NODE_DOWN) {
            node_line(out, "Taking", " offline", "Offline", nodes[i]);
        } else {
            node_line(out, "Failing", "", "Failing", nodes[i]);
        }
        if (!pe_sim_node_event(model, cib, nodes[i], what, opt.up != NULL)) {
            out_err(out, "No node is named '%s'", nodes[i]);
            return false;
        }
    }
    return true;
}

static void ticket_events(output_t *out, xmlNode *cib, char **tickets, const char *verb, const char *action,
                          const char *name, bool value, int64_t now)
{
    for (size_t i = 0; tickets != NULL && tickets[i] != NULL; i++) {
        if (out->kind == OUTPUT_XML) {
            out_xml(out, "modify_ticket", "action", action, "ticket", tickets[i], NULL);
        } else {
            out_list_item(out, NULL, "%s ticket %s%s", verb, tickets[i],
                          strcmp(verb, "Making") == 0 ? " standby" : "");
        }
        pe_sim_ticket(cib, tickets[i], name, value, now);
    }
}

/* As the reference sees it: quorum is only set together with something else. */
static bool any_injection(void)
{
    return opt.up != NULL || opt.down != NULL || opt.fail != NULL || opt.inject != NULL ||
           opt.grant != NULL || opt.revoke != NULL || opt.standby != NULL || opt.activate != NULL ||
           opt.watchdog != NULL;
}

/* Specifications that make no sense are reported and left out; an unknown node ends it. */
static bool inject_operations(output_t *out, const pe_sched *model, xmlNode *cib, int64_t now)
{
    bool unknown = false;

    for (size_t i = 0; opt.inject != NULL && opt.inject[i] != NULL && !unknown; i++) {
        char *error;

        if (out->kind == OUTPUT_XML) {
            out_xml(out, "inject_spec", "spec", opt.inject[i], NULL);
        } else {
            out_list_item(out, NULL, "Injecting %s into the configuration", opt.inject[i]);
        }
        error = pe_sim_inject_operation(model, cib, opt.inject[i], now, opt.up != NULL, &unknown,
                                        attribute_line, out);
        if (error != NULL) {
            fflush(stdout);
            out_err(out, "%s", error);
            g_free(error);
        }
    }
    return !unknown;
}

static bool inject(output_t *out, const pe_sched *model, xmlNode *cib, int64_t now)
{
    bool ok;

    if (out->kind == OUTPUT_XML) {
        out_xml_push(out, "modifications", "quorum", opt.quorum, "watchdog", opt.watchdog, NULL);
    } else {
        out_list_begin(out, NULL, NULL, "Performing Requested Modifications");
    }
    if (opt.quorum != NULL) {
        if (out->kind != OUTPUT_XML) {
            out_list_item(out, NULL, "Setting quorum: %s", opt.quorum);
        }
        xml_set(cib, "have-quorum", opt.quorum);
    }
    if (opt.watchdog != NULL) {
        if (out->kind != OUTPUT_XML) {
            out_list_item(out, NULL, "Setting watchdog: %s", opt.watchdog);
        }
        pe_sim_option(cib, "have-watchdog", opt.watchdog);
    }
    ok = node_events(out, model, cib, opt.up, PE_NODE_UP) &&
         node_events(out, model, cib, opt.down, PE_NODE_DOWN) &&
         node_events(out, model, cib, opt.fail, PE_NODE_FAIL);
    ticket_events(out, cib, opt.grant, "Granting", "Granting", "granted", true, now);
    ticket_events(out, cib, opt.revoke, "Revoking", "Revoking", "granted", false, now);
    ticket_events(out, cib, opt.standby, "Making", "Standby", "standby", true, now);
    ticket_events(out, cib, opt.activate, "Activating", "Activating", "standby", false, now);
    ok = ok && inject_operations(out, model, cib, now);
    if (out->kind == OUTPUT_XML) {
        out_xml_pop(out);
    } else {
        out_list_end(out);
    }
    return ok;
}

/* ---- stages of a run ---- */

/* enum pe_once: each warning of these once, although the cluster is looked at twice */
static unsigned said;

static const char *score_heading(void)
{
    return opt.scores && opt.utilization ? "Allocation Scores and Utilization Information" :
        opt.scores ? "Allocation Scores" : "Utilization Information";
}

static unsigned status_flags(bool pending)
{
    return pending ? SHOW_PENDING : 0;
}

static void show_current(struct sim_print *p, pe_sched *s)
{
    if (sim_print_banner(p->out, s)) {
        out_spacer(p->out);
    }
    sim_print_status(p->out, s, status_flags(true), "Current cluster status", opt.attributes, opt.failcounts);
}

static crm_exit_t save_results(output_t *out, pe_sched *s)
{
    if (opt.graph != NULL && !sim_write_xml(opt.graph, s->graph)) {
        out_err(out, "Could not write the graph to %s", opt.graph);
        return CRM_EX_CANTCREAT;
    }
    if (opt.dot != NULL) {
        char *text = pe_dot(s, opt.all_actions, opt.args.verbosity > 0);
        bool ok = sim_write_text(opt.dot, text);

        g_free(text);
        if (!ok) {
            out_err(out, "Could not write the graph to %s", opt.dot);
            return CRM_EX_CANTCREAT;
        }
    }
    return CRM_EX_OK;
}

static void print_event(void *arg, const struct pe_event *event)
{
    struct sim_print *p = arg;

    p->executed = true;
    if (!p->quiet) {
        sim_print_event(p->out, event);
    }
}

static void print_attribute(void *arg, const char *path, const char *node, const char *name,
                            const char *value)
{
    struct sim_print *p = arg;

    if (!p->quiet) {
        attribute_line(p->out, path, node, name, value);
    }
}

/* Executes the graph on cib, then shows the status it leads to. */
static crm_exit_t simulate(struct sim_print *p, pe_sched *s, xmlNode *cib)
{
    struct pe_simulation sim = {
        .graph = s->graph,
        .cib = cib,
        .model = s,
        .failures = (const char *const *)opt.op_fail,
        .now = time(NULL),
        .add_nodes = opt.up != NULL,
        .event = print_event,
        .attribute = print_attribute,
        .arg = p,
    };
    struct pe_hooks all = sim_hooks(p), hooks = {.message = all.message, .least = all.least, .arg = p};
    struct pe_input input;
    struct iso_now now;
    pe_sched *after;
    bool complete;

    if (!p->quiet) {
        fflush(stdout);
        out_spacer(p->out);
        out_list_begin(p->out, NULL, NULL, "Executing Cluster Transition");
    }
    complete = pe_simulate(&sim);
    if (!p->quiet) {
        out_list_end(p->out);
    }
    if (!complete) {
        /* where both channels go one way what was done comes first, a mere heading does not */
        if (p->executed) {
            fflush(stdout);
        }
        fprintf(stderr, "Transition failed: terminated\nAn invalid transition was produced\n");
    }
    effective_time(p->out, cib, !p->quiet, &now);
    if (p->quiet) {
        return complete ? CRM_EX_OK : CRM_EX_ERROR;
    }
    input = (struct pe_input){.cib = cib, .now = now, .sort_lists = true, .status_only = true,
                              .hooks = &hooks, .said = &said};
    after = pe_unpack(&input);
    out_spacer(p->out);
    sim_print_status(p->out, after, status_flags(false), "Revised Cluster Status", opt.attributes,
                     opt.failcounts);
    keep_until_exit(after);
    return complete ? CRM_EX_OK : CRM_EX_ERROR;
}

/* s: the model of the input, or NULL when that changed since; taken over. */
static crm_exit_t schedule(struct sim_print *p, pe_sched *s, const struct pe_input *input)
{
    bool list = opt.scores || opt.utilization;
    crm_exit_t rc;

    if (s == NULL) {
        s = pe_unpack(input);
    }
    if (list) {
        if (!p->quiet) {
            out_spacer(p->out);
        }
        out_list_begin(p->out, NULL, NULL, "%s", score_heading());
    }
    p->deciding = true;
    pe_decide(s);
    p->deciding = false;
    if (list) {
        out_list_end(p->out);
    }
    if (!p->quiet) {
        out_spacer(p->out);
        sim_print_summary(p, s);
    }
    if (p->explain != NULL) {
        out_spacer(p->out);
        sim_explain_print(p, s);
    }
    rc = save_results(p->out, s);
    if (rc == CRM_EX_OK && opt.simulate) {
        rc = simulate(p, s, input->cib);
    }
    keep_until_exit(s);
    return rc;
}

static crm_exit_t save_cib(output_t *out, const char *path, const xmlNode *cib)
{
    if (path != NULL && !sim_write_xml(path, cib)) {
        out_err(out, "Could not write the configuration to %s", path);
        return CRM_EX_CANTCREAT;
    }
    return CRM_EX_OK;
}

static bool reads_shadow(void)
{
    return opt.live && g_strcmp0(getenv("CIB_shadow"), "") > 0;
}

/* A shadow CIB is there for trying things, so it keeps what was supposed or simulated: Hawk's batch mode
 * draws its pages from it. */
static bool saves_in_place(void)
{
    return opt.in_place || (reads_shadow() && (opt.simulate || any_injection()));
}

/* Back to where the input came from. The cluster itself never gets what was simulated. */
static crm_exit_t save_in_place(output_t *out, const xmlNode *cib)
{
    const char *shadow = getenv("CIB_shadow");
    cib_t *target;
    int rc;

    if (!reads_shadow()) {
        return save_cib(out, opt.file, cib);
    }
    target = cib_new_shadow(shadow);
    rc = cib_connect(target, "crm_simulate", CIB_CHANNEL_RW);
    if (rc == 0) {
        rc = cib_replace(target, NULL, cib, 0);
    }
    if (rc == 0) {
        rc = cib_disconnect(target);
    }
    cib_free(target);
    if (rc != 0) {
        out_err(out, "Could not write the configuration to shadow CIB %s: %s", shadow, pcmk_strerror(rc));
        return CRM_EX_CANTCREAT;
    }
    return CRM_EX_OK;
}

static bool asks_cluster(void)
{
    return opt.live && g_strcmp0(getenv("CIB_file"), "") <= 0;
}

static enum rehearsal_quorum quorum_left(void)
{
    if (opt.quorum != NULL) {
        return bool_true(opt.quorum) ? REHEARSAL_QUORATE : REHEARSAL_INQUORATE;
    }
    return REHEARSAL_COUNT_VOTES;
}

/* NULL: they are assumed, or not needed. corosync knows nothing of a node that is only supposed to be up. */
static const struct rehearsal_votes *votes_now(void)
{
    static struct rehearsal_votes votes;

    if (!asks_cluster() || opt.quorum != NULL || opt.up != NULL) {
        return NULL;
    }
    if (tool_is_elsewhere()) {
        votes.error = "CIB_server or CIB_port names another cluster";
    } else {
        live_quorum(&votes);
    }
    return &votes;
}

static crm_exit_t what_if(output_t *out, xmlNode *cib, pe_sched *model, const struct iso_now *now)
{
    struct sim_what_if question = {
        .cib = cib, .model = model, .now = *now, .sanitized = !opt.live, .quorum = quorum_left(),
        .votes = votes_now(), .table = opt.args.verbosity > 0,
        .may_settle = !asks_cluster() || g_strcmp0(getenv("CIB_shadow"), "") > 0,
    };

    g_ptr_array_add(opt.what_if, NULL);
    question.wanted = (char **)opt.what_if->pdata;
    return sim_what_if(out, &question);
}

static crm_exit_t run(output_t *out)
{
    struct sim_print p = {.out = out,
                          .scores = opt.scores,
                          .utilization = opt.utilization,
                          .quiet = opt.args.quiet || opt.what_if != NULL,
                          .explain = opt.explain};
    bool process = opt.run || opt.simulate || opt.scores || opt.utilization || opt.graph != NULL ||
                   opt.dot != NULL || opt.explain != NULL;
    struct pe_hooks hooks = sim_hooks(&p);
    struct pe_input input = {.sanitized = !opt.live, .sort_lists = true, .hooks = &hooks, .said = &said,
                             .keep_notes = opt.explain != NULL};
    crm_exit_t rc = CRM_EX_OK;

    if ((opt.what_if != NULL || opt.explain != NULL) && opt.live && cib_view_is_partial("crm_simulate")) {
        out_err(out, "%s, and the answer depends on all of it", CIB_VIEW_IS_PARTIAL);
        return CRM_EX_INSUFFICIENT_PRIV;
    }
    xmlNode *cib = sim_read_cib(out, opt.pipe ? "-" : opt.file, opt.live, p.quiet, &rc);
    pe_sched *model;

    if (cib == NULL) {
        return rc;
    }
    keep_until_exit(cib);
    effective_time(out, cib, !p.quiet, &input.now);
    input.cib = cib;
    model = pe_unpack(&input);
    if (!p.quiet) {
        show_current(&p, model);
    }
    if (any_injection()) {
        bool ok;

        out_spacer(out);
        ok = inject(out, model, cib, time(NULL));
        pe_free(model);
        model = NULL;
        if (!ok) {
            return CRM_EX_NOSUCH;
        }
        effective_time(out, cib, !p.quiet, &input.now);
    }
    rc = save_cib(out, opt.save_input, cib);
    if (rc == CRM_EX_OK && opt.what_if != NULL) {
        return what_if(out, cib, model, &input.now);
    }
    if (rc == CRM_EX_OK && process) {
        rc = schedule(&p, model, &input);
    } else {
        pe_free(model);
    }
    if (rc == CRM_EX_OK && saves_in_place()) {
        rc = save_in_place(out, cib);
    }
    if (rc == CRM_EX_OK) {
        rc = save_cib(out, opt.save_output, cib);
    }
    return rc;
}

/* ---- profiling ---- */

static double seconds(void)
{
    return (double)clock() / CLOCKS_PER_SEC;
}

static crm_exit_t profile_file(output_t *out, const char *path)
{
    crm_exit_t rc = CRM_EX_OK;
    xmlNode *cib = sim_read_cib(out, path, false, true, &rc);
    struct pe_input input = {.sanitized = true, .sort_lists = true};
    double start;

    if (cib == NULL) {
        return rc;
    }
    effective_time(out, cib, false, &input.now);
    input.cib = cib;
    start = seconds();
    for (int i = 0; i < (opt.repeat > 0 ? opt.repeat : 1); i++) {
        pe_free(pe_schedule(&input));
    }
    if (out->kind == OUTPUT_XML) {
        char text[32];

        snprintf(text, sizeof(text), "%f", seconds() - start);
        out_xml(out, "timing", "file", path, "duration", text, NULL);
    } else {
        out_list_item(out, NULL, "Testing %s ... %.2f secs", path, seconds() - start);
    }
    xml_free(cib);
    return CRM_EX_OK;
}

static crm_exit_t profile(output_t *out)
{
    struct dirent **entries;
    int n = scandir(opt.profile, &entries, NULL, alphasort);
    crm_exit_t rc = CRM_EX_OK;

    if (n < 0) {
        return CRM_EX_OK;           /* nothing to profile, and like the reference nothing to say about it */
    }
    out_list_begin(out, NULL, NULL, "Timings");
    for (int i = n - 1; i >= 0; i--) {      /* in the reference's order: the last name first */
        size_t length = strlen(entries[i]->d_name);

        if (length > 4 && strcmp(entries[i]->d_name + length - 4, ".xml") == 0 &&
            entries[i]->d_name[0] != '.') {
            char *path = g_build_filename(opt.profile, entries[i]->d_name, NULL);

            if (g_file_test(path, G_FILE_TEST_IS_REGULAR) && profile_file(out, path) != CRM_EX_OK) {
                rc = CRM_EX_ERROR;
            }
            g_free(path);
        }
        free(entries[i]);
    }
    free(entries);
    out_list_end(out);
    return rc;
}

/* ---- program ---- */

static void finish_options(void)
{
    if (opt.in_place) {
        opt.simulate = TRUE;
    }
    if (!opt.live && opt.file == NULL && !opt.pipe && opt.profile == NULL) {
        opt.live = TRUE;
    }
}

static const char notes[] =
    "Examples:\n"
    "\n"
    "  crm_simulate -LS                                what the cluster would do now\n"
    "  crm_simulate -L --explain web                   why web is where it is\n"
    "  crm_simulate -S -x pe-input-17.bz2              what was decided then\n"
    "  crm_simulate --what-if                          which services a node's failure would leave down\n"
    "  crm_simulate -LS -f node1                       if node1 failed\n"
    "  crm_simulate -LS -i web_monitor_10000@node1=7   if its monitor found web dead\n"
    "\n"
    "OPSPEC is RESOURCE_TASK_INTERVAL@NODE=RESULT: the task (start, stop, monitor, promote ...), its\n"
    "interval in milliseconds (0: it does not recur), and what its agent returns (0 it runs, 1 it failed,\n"
    "7 it does not run).\n";

int main(int argc, char **argv)
{
    GOptionContext *context = tool_context(&opt.args, FORMATS, NULL,
        "crm_simulate - show what the cluster would do, without doing it", 'Q');
    crm_exit_t status;
    output_t *out;

    g_option_context_set_description(context, notes);
    tool_add_group(context, "operations", "Operations:", "Help on what to calculate and print", operations);
    tool_add_group(context, "synthetic", "Supposed events:", "Help on supposing failures and changes",
                   synthetic);
    tool_add_group(context, "artifact", "Artifact Options:", "Help on saving CIBs and graphs", artifacts);
    tool_add_group(context, "source", "Data Source:", "Help on where the CIB comes from", sources);
    status = tool_parse(context, &opt.args, argc, argv, VALUE_LETTERS, NULL);
    g_option_context_free(context);
    if (status != CRM_EX_OK) {
        return status;
    }
    finish_options();
    process_allow_deep_recursion();
    out = tool_output(&opt.args, FORMATS);
    out->quiet = opt.args.quiet;
    out->simple_lists = true;
    out->fancy = out->kind == OUTPUT_TEXT && !opt.scores && !opt.utilization;
    if (opt.args.version) {
        out_version(out, false);
    } else {
        status = opt.profile != NULL ? profile(out) : run(out);
    }
    output_finish(out, status, true);
    output_free(out);
    return status;
}
