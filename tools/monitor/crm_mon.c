/* crm_mon: shows the state of the cluster, once or continuously. */
#include "config.h"
#include "tools/monitor/crm_mon.h"
#include "tools/monitor/crm_mon_agent.h"

#include <errno.h>
#include <glib-unix.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "cib/document/acl.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/iso8601.h"
#include "lib/common/output/terminal.h"
#include "lib/common/score.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "stonithd/client/stonith_client.h"

#define FORMATS "console,text,html,xml,prometheus,none"
#define LETTERS "ehimpxEILU"
#define REDRAW_AFTER_MS 2000         /* a change is shown this much later at the latest */

struct section_change {
    bool include;
    char *list;
};

static struct {
    struct tool_args args;
    char *interval, *xml_file, *pid_file;
    char *agent, *recipient;
    gboolean watch_fencing, one_shot, daemonize, no_ncurses, xml_legacy;
    enum { PLAIN, LEGACY_XML, CGI, SIMPLE } variant;        /* of the format in args.output_as */
    GQueue section_changes;         /* applied when the format is known, on which "all" depends */
    unsigned reconnect_ms;
} options = {.reconnect_ms = 5000};

static struct mon_view view = {.fence_level = 1, .show = SHOW_PENDING};
static struct mon_data data;
static bool xml_output, console, metrics;
static GMainLoop *loop;
static cib_t *cib;
static stonith_client_t *fencer, *watcher;
static guint redraw_timer;
static xmlNode *reported; /* the CIB whose results the external agent has had, while patches are withheld */

/* ---- options ---- */

static void change_sections(bool include, const char *list)
{
    struct section_change *change = g_new(struct section_change, 1);

    *change = (struct section_change){include, g_strdup(list)};
    g_queue_push_tail(&options.section_changes, change);
}

static gboolean parse_sections(const gchar *name, const gchar *value, gpointer user, GError **error)
{
    change_sections(same_text(name, "-I") || same_text(name, "--include"), value);
    return TRUE;
}

static gboolean hide_headers(const gchar *name, const gchar *value, gpointer user, GError **error)
{
    change_sections(false, "summary");
    return TRUE;
}

/* The older options for a format write the variables of --output-as and --output-to, so the last one counts.
 * An earlier value is not freed, since the parser may do that. */
static gboolean parse_format(const gchar *name, const gchar *value, gpointer user, GError **error)
{
    const char *format = "html";

    if (same_text(name, "-X") || same_text(name, "--as-xml")) {
        format = "xml";
        options.variant = LEGACY_XML;
    } else if (same_text(name, "-s") || same_text(name, "--simple-status")) {
        format = "text";
        options.variant = SIMPLE;
    } else if (same_text(name, "-w") || same_text(name, "--web-cgi")) {
        options.variant = CGI;
    } else {
        options.variant = PLAIN;
        options.args.output_to = g_strdup(value);
    }
    options.args.output_as = g_strdup(format);
    return TRUE;
}

static const struct {
    const char *option, *letter, *sections;
    unsigned show;
} toggles[] = {
    {"--group-by-node", "-n", "", SHOW_BY_NODE}, {"--inactive", "-r", "", SHOW_INACTIVE},
    {"--failcounts", "-f", "failcounts", 0},  {"--operations", "-o", "failcounts,operations", 0},
    {"--timing-details", "-t", "operations", SHOW_TIMING}, {"--tickets", "-c", "tickets", 0},
    {"--show-node-attributes", "-A", "attributes", 0}, {"--show-detail", "-R", "", SHOW_DETAIL},
    {"--brief", "-b", "", SHOW_BRIEF}, {"--pending", "-j", "", SHOW_PENDING},
    {"--show-description", "", "", SHOW_DESCRIPTION},
};

static gboolean parse_toggle(const gchar *name, const gchar *value, gpointer user, GError **error)
{
    (void)value;
    (void)user;
    (void)error;
    for (size_t i = 0; i < sizeof(toggles) / sizeof(toggles[0]); i++) {
        if (strcmp(name, toggles[i].option) == 0 || strcmp(name, toggles[i].letter) == 0) {
            change_sections(true, toggles[i].sections);
            view.show |= toggles[i].show;
        }
    }
    return TRUE;
}

static gboolean parse_bans(const gchar *name, const gchar *value, gpointer user, GError **error)
{
    g_autofree char *section = g_strjoin(":", "bans", value, NULL);

    change_sections(true, section);
    return TRUE;
}

static void set_fence_level(int level)
{
    static const char *const kinds[] = {"", "fencing-failed,fencing-pending", "fencing", "fencing"};

    view.fence_level = level;
    view.full_fencing = level >= 2;
    change_sections(false, "fencing");
    change_sections(true, kinds[level]);
}

/* NULL, or the message about an unknown section. */
static char *apply_section_changes(void)
{
    while (!g_queue_is_empty(&options.section_changes)) {
        g_autofree struct section_change *change = g_queue_pop_head(&options.section_changes);
        g_autofree char *list = change->list;
        char *problem = NULL;

        if (!mon_sections_apply(&view, change->include, list, xml_output, &problem)) {
            return problem;
        }
    }
    return NULL;
}

static gboolean parse_fence_history(const gchar *name, const gchar *value, gpointer user, GError **error)
{
    char *end = NULL;
    long level = value != NULL ? strtol(value, &end, 10) : 2;

    (void)name;
    (void)user;
    if (level < 0 || level > 3 || (value != NULL && (end == value || *end != '\0'))) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE, "Fence history must be 0-3");
        return FALSE;
    }
    set_fence_level((int)level);
    return TRUE;
}

static const GOptionEntry display_options[] = {
    {"include", 'I', 0, G_OPTION_ARG_CALLBACK, parse_sections,
     "Add these sections, separated by commas, such as bans,fencing,tickets,diagnosis or all", "SECTION(s)"},
    {"exclude", 'U', 0, G_OPTION_ARG_CALLBACK, parse_sections,
     "Leave these sections out; --include and --exclude apply in the order given", "SECTION(s)"},
    {"node", 0, 0, G_OPTION_ARG_STRING, &view.only_node,
     "Show only this node, or the nodes with this tag", "NODE"},
    {"resource", 0, 0, G_OPTION_ARG_STRING, &view.only_rsc,
     "Show only this resource, or those with this tag", "RSC"},
    {"group-by-node", 'n', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, parse_toggle,
     "List each node with the resources that run on it", NULL},
    {"inactive", 'r', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, parse_toggle,
     "Also list the resources that are stopped", NULL},
    {"failcounts", 'f', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, parse_toggle,
     "Add how often each resource has failed on each node", NULL},
    {"operations", 'o', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, parse_toggle,
     "Add the operations recorded for each resource", NULL},
    {"timing-details", 't', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, parse_toggle,
     "Like --operations, with when each ran and how long it took", NULL},
    {"tickets", 'c', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, parse_toggle,
     "Add the tickets and whether this site holds them", NULL},
    {"fence-history", 'm', G_OPTION_FLAG_OPTIONAL_ARG, G_OPTION_ARG_CALLBACK, parse_fence_history,
     "Fencing to list: 0 none, 1 failed and pending (the default), 2 or 3 every attempt (as -m alone)",
     "LEVEL"},
    {"neg-locations", 'L', G_OPTION_FLAG_OPTIONAL_ARG, G_OPTION_ARG_CALLBACK, parse_bans,
     "Add the constraints that ban resources from nodes, or those whose ID begins with PREFIX", "PREFIX"},
    {"show-node-attributes", 'A', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, parse_toggle,
     "Add the attributes of each node", NULL},
    {"hide-headers", 'D', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, hide_headers,
     "Leave out the summary at the top", NULL},
    {"show-detail", 'R', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, parse_toggle,
     "Add node IDs and the numbers of clone instances", NULL},
    {"show-description", 0, G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, parse_toggle,
     "Add the description of each resource that has one", NULL},
    {"brief", 'b', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, parse_toggle,
     "Count resources by agent instead of listing each", NULL},
    {"pending", 'j', G_OPTION_FLAG_HIDDEN | G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, parse_toggle,
     "Display pending state", NULL},
    {"simple-status", 's', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, parse_format,
     "Print one line for a monitoring system such as Nagios, and end", NULL},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

static const GOptionEntry mode_options[] = {
    {"interval", 'i', 0, G_OPTION_ARG_STRING, &options.interval,
     "Time between refreshes, and between attempts to reconnect (default: 5s)", "TIMESPEC"},
    {"one-shot", '1', 0, G_OPTION_ARG_NONE, &options.one_shot,
     "Print the state and end, instead of following it", NULL},
    {"daemonize", 'd', 0, G_OPTION_ARG_NONE, &options.daemonize,
     "Detach, and keep --output-to current or feed --external-agent; needs one of them", NULL},
    {"pid-file", 'p', 0, G_OPTION_ARG_FILENAME, &options.pid_file,
     "With --daemonize: file for the process ID (default: /tmp/ClusterMon.pid)", "FILE"},
    {"external-agent", 'E', 0, G_OPTION_ARG_FILENAME, &options.agent,
     "Run FILE when an operation begins or ends, with the facts in CRM_notify_* variables", "FILE"},
    {"external-recipient", 'e', 0, G_OPTION_ARG_STRING, &options.recipient,
     "What --external-agent gets as CRM_notify_recipient", "RCPT"},
    {"watch-fencing", 'W', 0, G_OPTION_ARG_NONE, &options.watch_fencing,
     "Run --external-agent for each fencing as well", NULL},
    {"xml-file", 'x', G_OPTION_FLAG_HIDDEN, G_OPTION_ARG_FILENAME, &options.xml_file,
     "Show the state in this file", "FILE"},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

static const GOptionEntry deprecated_options[] = {
    {"as-html", 'h', G_OPTION_FLAG_FILENAME, G_OPTION_ARG_CALLBACK, parse_format,
     "Write cluster status to FILE as HTML", "FILE"},
    {"as-xml", 'X', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, parse_format,
     "Write cluster status as XML", NULL},
    {"xml-legacy", 0, G_OPTION_FLAG_HIDDEN, G_OPTION_ARG_NONE, &options.xml_legacy, NULL, NULL},
    {"disable-ncurses", 'N', 0, G_OPTION_ARG_NONE, &options.no_ncurses, "Do not use a full screen", NULL},
    {"web-cgi", 'w', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, parse_format,
     "Web mode for use as a CGI program", NULL},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

/* ---- getting the data ---- */

static void forget_data(void)
{
    xml_free(data.cib);
    data.cib = NULL;
    if (data.fencing != NULL) {
        g_ptr_array_unref(data.fencing);
        data.fencing = NULL;
    }
}

/* The metrics must come in time, and a display that follows the cluster tries again. */
static bool may_give_up(void)
{
    return metrics || !options.one_shot;
}

static int fetch_fencing(void)
{
    int rc = 0;

    if ((view.sections & MON_FENCING) == 0) {
        return 0;
    }
    if (fencer == NULL) {
        fencer = stonith_client_new(NULL, NULL);
    }
    if (may_give_up()) {
        stonith_connect_briefly(fencer);
    }
    if (!stonith_connected(fencer)) {
        rc = stonith_connect(fencer, program_name(), false);
    }
    if (rc == 0) {
        rc = stonith_history(fencer, ST_OPT_SYNC_CALL, NULL, 120, &data.fencing);
    }
    if (rc == 0 && data.fencing != NULL) {
        stonith_history_sort(data.fencing);
    }
    return rc;
}

/* Everything anew: CIB and fencing history. */
static int fetch(void)
{
    forget_data();
    if (may_give_up()) {
        cib_connect_briefly(cib);
    }
    if (!cib_connected(cib)) {
        data.cib_rc = cib_connect(cib, program_name(), CIB_CHANNEL_RO);
        if (data.cib_rc != 0) {
            return data.cib_rc;
        }
    }
    data.cib_rc = cib_query(cib, NULL, CIB_OPT_SCOPE_LOCAL, &data.cib);
    if (data.cib_rc == 0 && data.live) {
        data.fencing_rc = fetch_fencing();
    }
    return data.cib_rc;
}

/* ---- output ---- */

static output_t *new_output(const char *file)
{
    struct tool_args args = options.args;
    output_t *out;

    args.output_to = (char *)file;
    if (console) {
        args.output_as = (char *)"text";
    }
    out = tool_output(&args, "text,html,xml,none");
    out->fancy = true;
    out->simple_lists = true;
    out->legacy_xml = options.variant == LEGACY_XML || options.xml_legacy;
    out->html_cgi = out->html_cgi || options.variant == CGI;
    if (out->html_title == NULL) {
        out->html_title = "Cluster Status";
    }
    if (out->kind == OUTPUT_HTML && file != NULL && strcmp(file, "-") != 0) {
        out->html_refresh = (options.reconnect_ms + 999) / 1000;
    }
    return out;
}

static crm_exit_t finish(output_t *out, crm_exit_t status)
{
    output_finish(out, status, true);
    output_free(out);
    return status;
}

/* As launcher_ping(), but a remote node's refusal is no reason for a message: there is no launcher. */
static int ask_launcher(output_t *out)
{
    output_t *silent = output_new("none", "none", NULL, NULL, &(int){0});
    int rc = launcher_ping(&data.launcher, 0, silent);

    output_free(silent);
    if (rc == -EREMOTEIO) {
        data.on_remote_node = true;
        return 0;
    }
    return rc == 0 ? 0 : launcher_ping(&data.launcher, 0, out);
}

static void print_status(output_t *out)
{
    if (options.variant == SIMPLE) {
        mon_print_simple(out, &data);
    } else {
        mon_print(out, &view, &data);
    }
}

static crm_exit_t one_shot(void)
{
    output_t *out;
    int rc = 0;

    cib_read_once(cib);
    if (metrics) {
        fetch();
        return mon_write_metrics(&data, options.args.output_to);
    }
    out = new_output(options.args.output_to);

    if (data.live) {
        rc = ask_launcher(out);
        if (rc != 0 && options.variant == SIMPLE) {
            out_tool_err(out, "CLUSTER CRIT: Connection to cluster failed: %s", pcmk_strerror(rc));
            return finish(out, CRM_EX_INVALID_PARAM);
        }
        if (rc != 0) {
            out_tool_err(out, "Connection to cluster failed: %s", pcmk_strerror(rc));
            return finish(out, rc == -EACCES ? CRM_EX_INSUFFICIENT_PRIV : CRM_EX_DISCONNECT);
        }
        data.have_launcher = !data.on_remote_node;
        if (data.have_launcher && strcmp(data.launcher.state, "running") != 0 &&
            strcmp(data.launcher.state, "shutting_down") != 0) {
            out_info(out, "Status of pacemakerd: '%s'", launcher_state_text(data.launcher.state));
            out_tool_err(out, "Error: cluster is not available on this node");
            return finish(out, CRM_EX_DISCONNECT);
        }
    }
    rc = fetch();
    if (rc != 0 && data.on_remote_node) {
        out_tool_err(out, "Error: remote-node not connected to cluster");
        return finish(out, CRM_EX_DISCONNECT);
    }
    if (rc != 0) {
        bool got_no_answer = data.live && (rc == -ETIME || rc == -ENOTCONN);

        /* Pacemaker 2.1.5 exits with 0 if it cannot read the CIB, and scripts look at the text. */
        out_err(out, "Could not connect to the CIB: %s", pcmk_strerror(rc));
        return finish(out, got_no_answer ? pcmk_rc_to_exit(rc) : CRM_EX_OK);
    }
    print_status(out);
    return finish(out, CRM_EX_OK);
}

/* ---- continuous display ---- */

/* What is there now, or that nothing is: an old state would look like the present one. */
static void print_now(output_t *out)
{
    char *text;

    if (data.cib != NULL) {
        print_status(out);
        return;
    }
    text = g_strdup_printf("Waiting until cluster is available on this node ... (%s)",
                           data.cib_rc == -ETIME ? "the CIB manager does not answer"
                           : data.have_launcher  ? launcher_state_text(data.launcher.state)
                                                 : pcmk_strerror(data.cib_rc));
    out_info(out, "%s", text);
    out_html(out, "p", NULL, "warning", text);
    g_free(text);
}

static char *render(void)
{
    char *text = NULL;
    size_t length = 0;
    FILE *memory = open_memstream(&text, &length);
    output_t *out = new_output(NULL);
    FILE *real = out->dest;

    if (memory == NULL) {
        daemon_exit(CRM_EX_OSERR);
    }
    out->dest = memory;
    print_now(out);
    fclose(memory);
    out->dest = real;
    output_free(out);
    return text;
}

static void redraw(void)
{
    if (metrics) {
        static bool has_failed;
        bool fails = mon_write_metrics(&data, options.args.output_to) == CRM_EX_CANTCREAT;

        if (fails && !has_failed && options.daemonize) { /* a daemon has no standard error */
            syslog(LOG_ERR, "The metrics could not be written to %s", options.args.output_to);
        }
        has_failed = fails;
    } else if (console) {
        char *text = render();

        if (options.no_ncurses) {
            terminal_steer(stdout, "\033[H\033[2J");
            fputs(text, stdout);
            fflush(stdout);
        } else {
            mon_screen_draw(text);
        }
        free(text);
    } else {
        output_t *out = new_output(options.args.output_to);

        print_now(out);
        finish(out, xml_output && data.cib == NULL ? CRM_EX_DISCONNECT : CRM_EX_OK);
    }
}

static void cib_changed(cib_t *c, const char *event, xmlNode *msg, void *arg);

/* Subscriptions end with their connection, so whoever connects has to subscribe. */
static void follow_cib(void)
{
    if (cib_is_daemon(cib) &&
        (cib_attach(cib) != 0 || cib_subscribe(cib, CIB_NOTIFY_DIFF, cib_changed, NULL) != 0)) {
        cib_disconnect(cib);
    }
}

static void refresh_now(void)
{
    bool was_connected = cib_connected(cib);

    if (data.live) {
        output_t *silent = output_new("none", "none", NULL, NULL, &(int){0});

        data.have_launcher = launcher_ping(&data.launcher, 5000, silent) == 0;
        output_free(silent);
    }
    fetch();
    if (!was_connected && cib_connected(cib)) {
        follow_cib();
    }
    redraw();
}

static gboolean redraw_due(gpointer unused)
{
    (void)unused;
    redraw_timer = 0;
    refresh_now();
    return G_SOURCE_REMOVE;
}

static gboolean report_by_query(gpointer source)
{
    xmlNode *present = NULL;

    *(guint *)source = 0;
    if (reported != NULL && cib_query(cib, NULL, CIB_OPT_SCOPE_LOCAL, &present) == 0) {
        mon_agent_compare(reported, present);
        xml_free(reported);
        reported = g_steal_pointer(&present);
    }
    xml_free(present);
    return G_SOURCE_REMOVE;
}

/* A user from whom ACLs hide something gets no patches. One query serves all notifications that wait. */
static void report_results(const xmlNode *patch)
{
    static guint source;

    if (!same_text(xml_get(patch, "digest"), CIB_DIGEST_WITHHELD)) {
        g_clear_pointer(&reported, xml_free);
        mon_agent_patch(patch, data.cib);
        return;
    }
    if (reported == NULL && data.cib != NULL) {
        reported = xml_copy(data.cib);
    }
    if (source == 0) {
        source = g_idle_add(report_by_query, &source);
    }
}

static void cib_changed(cib_t *c, const char *event, xmlNode *msg, void *arg)
{
    int rc;
    const xmlNode *patch = cib_notify_patch(msg, &rc);

    (void)c;
    (void)event;
    (void)arg;
    if (options.agent != NULL && rc == 0 && patch != NULL) {
        report_results(patch);
    }
    /* who reads metrics comes at his own times */
    if (redraw_timer == 0 && !metrics) {
        bool hurry = options.reconnect_ms < REDRAW_AFTER_MS;

        redraw_timer = g_timeout_add(hurry ? options.reconnect_ms : REDRAW_AFTER_MS / 4, redraw_due, NULL);
    }
}

static void fencing_event(stonith_client_t *client, const stonith_event_t *event, void *arg)
{
    (void)client;
    (void)arg;
    if (strcmp(event->type, ST_NOTIFY_FENCE) == 0 && event->result != NULL) {
        mon_agent_fencing(event);
    }
}

/* A connection of its own, for events; the other one is for questions. */
static void watch_fencing(void)
{
    if (!options.watch_fencing || options.agent == NULL) {
        return;
    }
    if (watcher == NULL) {
        watcher = stonith_client_new(fencing_event, NULL);
        stonith_connect_briefly(watcher);
    }
    if (!stonith_connected(watcher) && stonith_connect(watcher, "crm_mon-events", true) == 0) {
        stonith_subscribe(watcher, ST_NOTIFY_FENCE, true);
    }
}

static void cib_lost(cib_t *c, void *arg)
{
    (void)arg;
    cib_disconnect(c);
    forget_data();
    data.cib_rc = -ENOTCONN;
    redraw();
}

static gboolean tick(gpointer unused)
{
    (void)unused;
    refresh_now();
    watch_fencing();
    return G_SOURCE_CONTINUE;
}

static void toggle_key(int key)
{
    switch (key) {
    case 'm':
        set_fence_level((view.fence_level + 1) % 4);
        g_free(apply_section_changes());
        break;
    case 'c':
        view.sections ^= MON_TICKETS;
        break;
    case 'f':
        view.sections ^= MON_FAILCOUNTS;
        break;
    case 'o':
        view.sections ^= MON_OPERATIONS;
        break;
    case 'A':
        view.sections ^= MON_ATTRIBUTES;
        break;
    case 'L':
        view.sections ^= MON_BANS;
        break;
    case 'D':
        view.sections ^= MON_SUMMARY;
        break;
    case 't':
        view.show ^= SHOW_TIMING;
        view.sections |= (view.show & SHOW_TIMING) != 0 ? (unsigned)MON_OPERATIONS : 0u;
        break;
    case 'n':
        view.show ^= SHOW_BY_NODE;
        break;
    case 'r':
        view.show ^= SHOW_INACTIVE;
        break;
    case 'R':
        view.show ^= SHOW_DETAIL;
        break;
    case 'b':
        view.show ^= SHOW_BRIEF;
        break;
    case 'j':
        view.show ^= SHOW_PENDING;
        break;
    default:
        break;
    }
}

static gboolean key_pressed(gint fd, GIOCondition condition, gpointer unused)
{
    static bool help;
    int key = mon_screen_key();

    (void)fd;
    (void)condition;
    (void)unused;
    if (key == 0) {
        return G_SOURCE_CONTINUE;
    }
    if (key == '?' && !help) {
        help = true;
        mon_screen_draw(mon_keys_help());
        return G_SOURCE_CONTINUE;
    }
    help = false;
    toggle_key(key);
    refresh_now();
    return G_SOURCE_CONTINUE;
}

static gboolean stop(gpointer unused)
{
    (void)unused;
    g_main_loop_quit(loop);
    return G_SOURCE_REMOVE;
}

/* The terminal or the reader of a pipe is gone: nobody sees what is shown. */
static gboolean output_gone(gint fd, GIOCondition condition, gpointer unused)
{
    (void)fd;
    (void)condition;
    return stop(unused);
}

static gboolean window_changed(gpointer unused)
{
    (void)unused;
    redraw();
    return G_SOURCE_CONTINUE;
}

static int write_pid_file(const char *path)
{
    FILE *f = fopen(path, "we");

    if (f == NULL) {
        return -errno;
    }
    fprintf(f, "%d\n", (int)getpid());
    return fclose(f) == 0 ? 0 : -errno;
}

static crm_exit_t run_loop(void)
{
    bool screen = console && !options.no_ncurses;

    if (options.daemonize) {
        const char *path = options.pid_file != NULL ? options.pid_file : "/tmp/ClusterMon.pid";
        int rc;

        if (daemon(1, 0) < 0 || (rc = write_pid_file(path)) != 0) {
            fprintf(stderr, "crm_mon: could not write the pid file %s\n", path);
            return CRM_EX_CANTCREAT;
        }
    }
    loop = g_main_loop_new(NULL, FALSE);
    cib_on_lost(cib, cib_lost, NULL);
    if (screen) {
        mon_screen_open();
        if (isatty(STDIN_FILENO)) {
            g_unix_fd_add(STDIN_FILENO, G_IO_IN, key_pressed, NULL);
        }
        g_unix_signal_add(SIGWINCH, window_changed, NULL);
    }
    if (options.args.output_to == NULL || strcmp(options.args.output_to, "-") == 0) {
        g_unix_fd_add(STDOUT_FILENO, G_IO_HUP | G_IO_ERR, output_gone, NULL);
    }
    g_unix_signal_add(SIGINT, stop, NULL);
    g_unix_signal_add(SIGTERM, stop, NULL);
    if (options.agent != NULL) {
        mon_agent_init(options.agent, options.recipient);
    }
    refresh_now();
    watch_fencing();
    g_timeout_add(options.reconnect_ms, tick, NULL);
    g_main_loop_run(loop);
    if (screen) {
        mon_screen_close();
    }
    if (options.daemonize && options.pid_file != NULL) {
        unlink(options.pid_file);
    }
    return CRM_EX_OK;
}

/* ---- main ---- */

/* Milliseconds of a number with a unit or of an ISO 8601 period; negative: it is neither. Not
 * interval_parse(): as the interval of an operation, a period of one day is none at all. */
static long long time_spec(const char *text)
{
    const struct iso_time start = iso_from_epoch(0, 0);
    struct iso_duration period;

    if (text[0] != 'P') {
        return msec_parse(text);
    }
    if (!iso_duration_parse(text, &period)) {
        return -1;
    }
    struct iso_time end = iso_add(&start, &period);
    return iso_epoch(&end) * 1000;
}

static crm_exit_t choose_view(void)
{
    view.sections = xml_output ? MON_ALL : MON_DEFAULT | MON_FENCE_FAILED | MON_FENCE_PENDING;
    if (options.args.quiet) {
        view.sections &= ~(unsigned)MON_TIMES;
    }
    if (xml_output) {
        view.show |= SHOW_INACTIVE | SHOW_TIMING;
    }
    g_autofree char *problem = apply_section_changes();

    if (problem == NULL) {
        return CRM_EX_OK;
    }
    output_t *out = xml_output ? new_output(NULL) : output_new("text", "text", NULL, NULL, &(int){0});

    out_tool_err(out, "%s", problem);
    return finish(out, CRM_EX_USAGE);
}

static crm_exit_t check_options(void)
{
    if (options.interval != NULL) {
        long long ms = time_spec(options.interval);

        if (ms < 0) {
            fprintf(stderr, "crm_mon: Invalid value for -i: %s\n", options.interval);
            return CRM_EX_USAGE;
        }
        options.reconnect_ms = ms < 1 ? 1 : ms > 86400000 ? 86400000u : (unsigned)ms;
    }
    xml_output = same_text(options.args.output_as, "xml");
    metrics = same_text(options.args.output_as, "prometheus");
    bool is_for_program = xml_output || metrics || options.variant != PLAIN;

    options.one_shot = options.one_shot || !data.live || (is_for_program && !options.daemonize);
    if (options.args.output_as == NULL || strcmp(options.args.output_as, "console") == 0) {
        console = !options.one_shot && options.args.output_to == NULL && !options.daemonize;
        g_free(options.args.output_as);
        options.args.output_as = g_strdup("text");
    }
    if (options.agent != NULL && access(options.agent, X_OK) != 0) {
        fprintf(stderr, "crm_mon: warning: --external-agent %s cannot be run now: %s\n", options.agent,
                strerror(errno));
    }
    if (same_text(options.args.output_as, "html")) {
        umask(S_IWGRP | S_IWOTH);   /* the page is for a web server */
    }
    if (options.daemonize && options.agent != NULL && options.args.output_to == NULL) {
        options.args.output_to = g_strdup("/dev/null");
    }
    if (options.daemonize && options.args.output_to == NULL) {
        fprintf(stderr, "crm_mon: --daemonize requires at least one of --output-to and --external-agent\n");
        return CRM_EX_USAGE;
    }
    if (options.daemonize && strcmp(options.args.output_to, "-") == 0) {
        fprintf(stderr, "crm_mon: --daemonize requires --output-to (with value not set to '-')\n");
        return CRM_EX_USAGE;
    }
    return choose_view();
}

static const char notes[] =
    "Examples:\n"
    "\n"
    "  crm_mon -1rf                 the state once, with stopped resources and failures\n"
    "  crm_mon -1 -I diagnosis      with the cause of whatever is amiss (not part of \"all\")\n"
    "  crm_mon -n -i 2s             follow it, node by node\n"
    "  crm_mon -1 --output-as=xml   for programs\n"
    "  crm_mon --output-as=prometheus\n"
    "                               metrics, once; with -d and --output-to a file that is kept fresh\n"
    "\n"
    "TIMESPEC is a number of seconds, a number with a unit (ms, s, min, h), or an ISO 8601 period\n"
    "(PT1M30S).\n";

int main(int argc, char **argv)
{
    GOptionContext *context;
    crm_exit_t status;

    if (g_str_has_suffix(argv[0], "crm_mon.cgi")) {
        parse_format("--web-cgi", NULL, NULL, NULL);
    }
    context = tool_context(&options.args, FORMATS, NULL,
                           "Show the state of nodes and resources, once or as it changes", 'Q');
    g_option_context_set_description(context, notes);
    tool_add_group(context, "display", "Display Options:", "Help on choosing what is shown", display_options);
    tool_add_group(context, "additional", "Additional Options:", "Help on the other options", mode_options);
    tool_add_group(context, "deprecated", "Deprecated Options:", "Help on outdated options",
                   deprecated_options);
    status = tool_parse(context, &options.args, argc, argv, LETTERS, NULL);
    if (status != CRM_EX_OK) {
        return status;
    }
    if (options.args.version) {
        output_t *out = new_output(NULL);

        out_version(out, false);
        return finish(out, CRM_EX_OK);
    }
    cib = options.xml_file != NULL ? cib_new_file(options.xml_file) : cib_new();
    data.live = cib_is_daemon(cib);
    status = check_options();
    if (status == CRM_EX_OK) {
        status = options.one_shot ? one_shot() : run_loop();
    }
    stonith_client_free(fencer);
    stonith_client_free(watcher);
    cib_free(cib);
    g_option_context_free(context);
    tool_args_clear(&options.args);
    return status;
}
