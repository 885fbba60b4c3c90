/* crm_incidents: lists what happened in the cluster, or keeps this node's record of it (doc/incidents.md). */
#include "config.h"
#include "tools/incidents/record.h"

#include <errno.h>
#include <string.h>
#include <time.h>

#include "pacemaker/common/daemon/daemon.h"
#include "pacemaker/common/iso8601.h"
#include "pacemaker/common/text.h"
#include "pacemaker/common/command/tool.h"

#define FORMATS "text,xml"
#define DEFAULT_LIMIT 200

static struct {
    struct tool_args args;
    gboolean record, all;
    char *from, *to, *folder, *inputs;
    int limit;
} opt = {.limit = DEFAULT_LIMIT};

static const GOptionEntry options[] = {
    {"from", 'f', 0, G_OPTION_ARG_STRING, &opt.from, "Leave out what ended before this time", "TIME"},
    {"to", 't', 0, G_OPTION_ARG_STRING, &opt.to, "Leave out what began after this time", "TIME"},
    {"limit", 'n', 0, G_OPTION_ARG_INT, &opt.limit,
     "List at most the latest N entries of each kind (default: " G_STRINGIFY(DEFAULT_LIMIT) ")", "N"},
    {"all", 'a', 0, G_OPTION_ARG_NONE, &opt.all, "Also list what this node recorded of earlier clusters",
     NULL},
    {"folder", 0, 0, G_OPTION_ARG_FILENAME, &opt.folder, "Use the record in this folder", "FOLDER"},
    {"inputs", 0, 0, G_OPTION_ARG_FILENAME, &opt.inputs,
     "Without a record, read the scheduler's saved inputs in this folder", "FOLDER"},
    {"record", 0, 0, G_OPTION_ARG_NONE, &opt.record, "Keep the record, as quorate-incidents.service does",
     NULL},
    {NULL},
};

/* ---- words, which the web view shows, too ---- */

static const char *length_text(long long seconds, char out[48])
{
    if (seconds < 120) {
        g_snprintf(out, 48, "%lld s", seconds);
    } else if (seconds < 7200) {
        g_snprintf(out, 48, "%lld min %lld s", seconds / 60, seconds % 60);
    } else {
        g_snprintf(out, 48, "%lld h %lld min", seconds / 3600, seconds / 60 % 60);
    }
    return out;
}

/* Nobody knows when a fault began that a monitor or the token timeout has found. To g_free(). */
static char *outage_text(const xmlNode *element)
{
    long long least = event_number(element, "outage"), most = event_number(element, "outage-at-most");
    char room[2][48];

    if (strcmp(length_text(least, room[0]), length_text(most, room[1])) != 0) {
        return g_strdup_printf("%s to %s", room[0], room[1]);
    }
    return g_strdup(least > 0 ? room[0] : "about 1 s or less");
}

static void word_service(xmlNode *service, bool incident)
{
    const char *id = xml_id(service), *from = xml_get(service, "from"), *to = xml_get(service, "to");
    bool promoted = xml_get(service, "role") != NULL;
    g_autofree char *length = outage_text(service);

    if (xml_get_true(service, "deleted")) {
        xml_setf(service, "text", "%s was %s for %s and then deleted", id, promoted ? "not promoted" : "down",
                 length);
    } else if (to == NULL && incident) {
        xml_setf(service, "text", "%s has not %s since", id, promoted ? "been promoted" : "run");
    } else if (to == NULL) {
        xml_setf(service, "text", "%s was %s on %s", id, promoted ? "demoted" : "stopped", from);
    } else if (promoted) {
        xml_setf(service, "text", "%s was promoted on %s after %s without a promoted instance (before: %s)",
                 id, to, length, from);
    } else if (same_text(from, to)) {
        xml_setf(service, "text", "%s was down for %s and started again on %s", id, length, to);
    } else {
        xml_setf(service, "text", "%s was down for %s and moved from %s to %s", id, length, from, to);
    }
}

static void word_entry(xmlNode *entry)
{
    bool incident = xml_is(entry, "incident"), partial = xml_get_true(entry, "partial");
    long long open = event_number(entry, "not-back");
    GString *text = g_string_new(incident ? "Incident" : "Planned activity");
    g_autofree char *length = outage_text(entry);

    if (incident && open > 0) {
        g_string_append(text, ": not all services are back");
    } else if (incident && xml_get(entry, "outage") != NULL) {
        g_string_append_printf(text, ": services were up again after %s", length);
    } else if (incident && xml_first(entry, "service") != NULL) {
        g_string_append(text, ": what went down was deleted");
    } else if (incident && !partial) {
        g_string_append(text, ": no service went down");
    }
    g_string_append(text, partial ? " (not recorded in full on this node)" : "");
    xml_set(entry, "text", text->str);
    g_string_free(text, TRUE);
    xml_foreach(service, entry, "service") {
        word_service(service, incident);
    }
}

static const char *known(const xmlNode *element, const char *name)
{
    return xml_get(element, name) != NULL ? xml_get(element, name) : "(unknown)";
}

static void word_gap(xmlNode *gap)
{
    static const char filled[] = "Only what the cluster remembers is listed; another node may have more.";
    char room[48];

    if (xml_get_true(gap, "open")) {
        xml_setf(gap, "text",
                 "This node is not recording: it needs a running cluster, disk space, and "
                 "\"systemctl enable --now quorate-incidents\".");
    } else if (same_text(xml_get(gap, "only"), "cluster")) {
        xml_set(gap, "text",
                "This cluster's record begins here. crm_incidents --all also lists an earlier cluster's.");
    } else if (xml_get(gap, "only") != NULL) {
        xml_set(gap, "text", "This node keeps no earlier changes of the configuration.");
    } else if (event_number(gap, "at") == 0) {
        xml_set(gap, "text", "This node's record of incidents begins here.");
    } else {
        xml_setf(gap, "text", "This node recorded nothing for the %s before this. %s",
                 length_text(event_number(gap, "end") - event_number(gap, "at"), room), filled);
    }
}

static void add_words(xmlNode *report)
{
    xml_foreach(item, report, NULL) {
        if (xml_is(item, "gap")) {
            word_gap(item);
        } else if (xml_is(item, "change")) {
            xml_setf(item, "text", "Configuration %s, %schanged by %s with %s on %s", known(item, "version"),
                     xml_get_true(item, "several") ? "last " : "", known(item, "user"), known(item, "client"),
                     known(item, "origin"));
        } else {
            word_entry(item);
        }
    }
}

/* ---- the list ---- */

static void print_more(output_t *out, const xmlNode *item, const char *name, const char *what)
{
    if (event_number(item, name) > 0) {
        out_info(out, "    and %lld more %s", event_number(item, name), what);
    }
}

static void print_text(output_t *out, const xmlNode *report)
{
    char room[48];

    xml_foreach(item, report, NULL) {
        out_info(out, "%s  %s", tool_time_text(event_number(item, xml_is(item, "gap") ? "end" : "at"), room),
                 xml_get(item, "text"));
        xml_foreach(line, item, NULL) {
            if (event_number(line, "count") > 1) {
                out_info(out, "    %s (%lld times)", known(line, "text"), event_number(line, "count"));
            } else if (!xml_is(line, "action")) {
                out_info(out, "    %s", known(line, "text"));
            }
        }
        print_more(out, item, "more-services", "services");
        print_more(out, item, "more", "differences");
        if (xml_is(item, "activity") || opt.args.verbosity > 0) {
            xml_foreach(action, item, "action") {
                out_info(out, "    %s of %s on %s took %.1f s", known(action, "task"),
                         known(action, "resource"), known(action, "node"),
                         (double)event_number(action, "took") / 1000);
            }
            print_more(out, item, "more-actions", "actions, which succeeded");
        }
    }
    if (event_number(report, "omitted") > 0) {
        out_info(out, "%lld older entries are left out: see --limit", event_number(report, "omitted"));
    }
}

static bool take_time(output_t *out, const char *text, long long now, long long *epoch)
{
    time_t present = (time_t)now;
    struct tm local;
    struct iso_time given;

    if (text == NULL) {
        return true;
    }
    struct iso_now here = {.epoch = now, .offset = (int)localtime_r(&present, &local)->tm_gmtoff};

    if (!iso_parse(text, &here, &given)) {
        out_tool_err(out, "'%s' is no time: write it as \"2026-01-31 10:00:00\"", text);
        return false;
    }
    *epoch = iso_epoch(&given);
    return true;
}

/* As record_read(). */
static int read_events(incident_list_t *list, long long now)
{
    int files[RECORD_FILES], rc = record_open(opt.folder, files);

    rc = rc == -EACCES ? access_ask(opt.folder, files) : rc;
    if (rc != 0) {
        return rc;
    }
    if (files[RECORD_EVENTS] < 0 && files[RECORD_OLD_EVENTS] < 0) {
        rc = replay_inputs(opt.inputs != NULL ? opt.inputs : LOCALSTATEDIR "/lib/pacemaker/pengine", now,
                           incident_list_add, list);
    } else {
        rc = record_read(opt.folder, files, now, incident_list_add, list);
    }
    record_close(files);
    return rc;
}

static crm_exit_t refuse(output_t *out, int rc)
{
    if (rc == -EACCES) {
        out_tool_err(out, "Permission denied: the list is for users who may read the whole CIB");
        return CRM_EX_INSUFFICIENT_PRIV;
    }
    if (rc == -ENOTCONN) {
        out_tool_err(out, "Only root can read the list while the cluster or quorate-incidents.service does "
                          "not run on this node");
        return CRM_EX_DISCONNECT;
    }
    out_tool_err(out, "Cannot use the record in %s: %s", opt.folder,
                 rc == -EBUSY ? "another process keeps it" : strerror(-rc));
    return CRM_EX_ERROR;
}

static crm_exit_t run(output_t *out)
{
    long long now = g_get_real_time() / G_USEC_PER_SEC, from = 0, to = G_MAXINT64;

    if (tool_refuse_elsewhere(out)) {
        return CRM_EX_USAGE;
    }
    if (opt.record) {
        int rc = recorder_run(opt.folder);

        return rc == 0 ? CRM_EX_OK : refuse(out, rc == -EACCES ? -EPERM : rc);
    }
    if (opt.limit < 1) {
        out_tool_err(out, "--limit must be 1 or more");
        return CRM_EX_USAGE;
    }
    if (!take_time(out, opt.from, now, &from) || !take_time(out, opt.to, now, &to)) {
        return CRM_EX_USAGE;
    }
    incident_list_t *list = incident_list_new();
    int rc = read_events(list, now);
    long long begin = opt.all ? 0 : incident_list_cluster_begin(list);

    if (begin > 0) {
        incident_list_begin_at(list, begin);
    }
    XML_AUTO xmlNode *report = incident_list_report(list, from, to, (unsigned)opt.limit);

    incident_list_free(list);
    if (rc < 0) {
        return refuse(out, rc);
    }
    add_words(report);
    xml_set_int(report, "damaged", rc);
    if (out->kind == OUTPUT_XML) {
        out_xml_copy(out, report);
        return CRM_EX_OK;
    }
    print_text(out, report);
    if (rc > 0) {
        out_info(out, "%d damaged lines of the record are left out", rc);
    }
    return CRM_EX_OK;
}

static const char notes[] =
    "Each node keeps its own record, of at most 20 MiB, while quorate-incidents.service runs.\n"
    "The latest entry is first. -V adds the actions of incidents.\n"
    "\n"
    "Examples:\n"
    "\n"
    "  crm_incidents                             what has happened\n"
    "  crm_incidents -f '2026-01-31 22:00:00'    since that evening\n";

int main(int argc, char **argv)
{
    GOptionContext *context =
        tool_context(&opt.args, FORMATS, NULL, "List incidents and changes of the configuration", 0);
    crm_exit_t status;

    g_option_context_set_description(context, notes);
    tool_add_group(context, "main", NULL, NULL, options);
    status = tool_parse(context, &opt.args, argc, argv, "ftn", NULL);
    g_option_context_free(context);
    if (status != CRM_EX_OK) {
        return status;
    }
    if (opt.folder == NULL) {
        opt.folder = g_strdup(LOCALSTATEDIR "/lib/pacemaker/incidents");
    }
    status = tool_run(&opt.args, FORMATS, run);
    tool_args_clear(&opt.args);
    daemon_exit(status);
}
