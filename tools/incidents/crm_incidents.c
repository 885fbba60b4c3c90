/* crm_incidents: lists what happened in the cluster, or keeps this node's record of it (doc/incidents.md). */
#include "config.h"
#include "tools/incidents/record.h"

#include <errno.h>
#include <string.h>
#include <time.h>

#include "cib/cib_client.h"
#include "lib/identity/written.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/daemon/local_time.h"
#include "lib/common/iso8601.h"
#include "lib/common/text.h"
#include "lib/common/command/tool.h"
#include "lib/common/places.h"
#include "tools/incidents/report.h"

#define FORMATS "text,xml"
#define DEFAULT_LIMIT 200

static struct {
    struct tool_args args;
    gboolean record, all;
    char *from, *to, *folder, *inputs, *kinds, *resource;
    int limit, skip; /* the latter is -1 unless it is given */
} opt = {.limit = DEFAULT_LIMIT, .skip = -1};

static const GOptionEntry options[] = {
    {"from", 'f', 0, G_OPTION_ARG_STRING, &opt.from, "Leave out what ended before this time", "TIME"},
    {"to", 't', 0, G_OPTION_ARG_STRING, &opt.to, "Leave out what began after this time", "TIME"},
    {"limit", 'n', 0, G_OPTION_ARG_INT, &opt.limit,
     "List at most the latest N entries of each kind (default: " G_STRINGIFY(DEFAULT_LIMIT) ")", "N"},
    {"skip", 0, 0, G_OPTION_ARG_INT, &opt.skip,
     "Leave out the latest N entries, and end where a kind reaches the limit", "N"},
    {"kind", 'k', 0, G_OPTION_ARG_STRING, &opt.kinds,
     "List only these kinds, with commas between them: incident, activity, change, routine, gap", "KINDS"},
    {"resource", 'r', 0, G_OPTION_ARG_STRING, &opt.resource,
     "List only what concerns this resource or its parts", "ID"},
    {"all", 'a', 0, G_OPTION_ARG_NONE, &opt.all, "Also list what was recorded of earlier clusters", NULL},
    {"folder", 0, 0, G_OPTION_ARG_FILENAME, &opt.folder, "Use the record in this folder", "FOLDER"},
    {"inputs", 0, 0, G_OPTION_ARG_FILENAME, &opt.inputs,
     "Without a record, read the scheduler's saved inputs in this folder", "FOLDER"},
    {"record", 0, 0, G_OPTION_ARG_NONE, &opt.record, "Keep the record, as quorate-incidents.service does",
     NULL},
    {0},
};

static bool take_time(output_t *out, const char *text, long long now, long long *epoch)
{
    struct iso_time given;

    if (text == NULL) {
        return true;
    }
    struct iso_now here = local_time_at((time_t)now);

    if (!iso_parse(text, &here, &given)) {
        out_tool_err(out, "'%s' is no time: write it as \"2026-01-31 10:00:00\"", text);
        return false;
    }
    *epoch = iso_epoch(&given);
    return true;
}

/* Programs get the routine changes too, which the XML marks. */
static bool take_kinds(output_t *out, bool hidden[ITEM_KINDS])
{
    static const char *const names[ITEM_KINDS] = {
        [ITEM_INCIDENT] = "incident", [ITEM_ACTIVITY] = "activity", [ITEM_CHANGE] = "change",
        [ITEM_ROUTINE] = "routine",   [ITEM_GAP] = "gap",
    };

    if (opt.kinds == NULL) {
        hidden[ITEM_ROUTINE] = out->kind != OUTPUT_XML;
        return true;
    }
    g_auto(GStrv) wanted = g_strsplit(opt.kinds, ",", -1);
    unsigned known = 0;

    for (int kind = 0; kind < ITEM_KINDS; kind++) {
        hidden[kind] = !g_strv_contains((const char *const *)wanted, names[kind]);
        known += !hidden[kind];
    }
    if (known == 0 || known < g_strv_length(wanted)) {
        out_tool_err(out,
                     "--kind takes incident, activity, change, routine and gap, each at most once, not '%s'",
                     opt.kinds);
        return false;
    }
    return true;
}

static void add_parts(GHashTable *ids, const xmlNode *parent, bool is_within)
{
    static const char *const tags[] = {"primitive", "group", "clone", "master", "bundle", NULL};

    xml_foreach(element, parent, NULL) {
        bool is_part = is_within || same_text(xml_id(element), opt.resource);

        if (g_strv_contains(tags, xml_name(element)) && xml_id(element) != NULL) {
            if (is_part) {
                g_hash_table_insert(ids, (gpointer)xml_id(element), element);
            }
            add_parts(ids, element, is_part);
        }
    }
}

/* The record knows only primitives, so the parts of a group, clone or bundle come from the present CIB. Any
 * other id stands for itself: its resource may have been deleted. */
static GHashTable *wanted_resources(output_t *out, xmlNode **cib)
{
    GHashTable *ids = g_hash_table_new(g_str_hash, g_str_equal);
    cib_t *connection = cib_new();

    g_hash_table_insert(ids, opt.resource, NULL);
    if (cib_connect(connection, "crm_incidents", CIB_CHANNEL_RO) != 0 ||
        cib_query(connection, NULL, 0, cib) != 0) {
        out_info(out, "The CIB cannot be read, so the parts of a group, clone or bundle are not included");
    }
    cib_free(connection);
    add_parts(ids, xml_first(xml_first(*cib, "configuration"), "resources"), false);
    return ids;
}

/* As an instance of a clone is. */
static bool is_part_of_one(const xmlNode *cib)
{
    g_autoptr(GHashTable) ids = configured_resources(xml_first(cib, "configuration"));

    return is_configured(ids, opt.resource);
}

/* The number of damaged lines, or a negative errno. */
static int read_events(incident_list_t *list, long long now)
{
    g_autoptr(GString) text = g_string_new(NULL);
    long long until = record_complete_until(opt.folder);
    int rc = access_load(opt.folder, text);

    if (rc == 0 && text->len == 0 && until == 0) {
        rc = replay_inputs(opt.inputs != NULL ? opt.inputs : PCMK_STATE_DIR "/pengine", now,
                           incident_list_add, list);
    } else if (rc == 0) {
        rc = record_read(text, (struct record_choice){.all_clusters = opt.all}, incident_list_add, list);
    }
    if (now - until > 3LL * RECORD_TICK_S) {
        XML_AUTO xmlNode *gap = xml_new("gap");

        xml_set_int(gap, "at", until);
        xml_set_int(gap, "end", now);
        xml_set_bool(gap, "open", true);
        incident_list_add(list, gap);
    }
    incident_list_finish(list);
    return rc < 0 ? rc : rc + (int)incident_list_damaged(list);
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
    long long now = g_get_real_time() / G_USEC_PER_SEC;
    struct incident_filter filter = {.to = G_MAXINT64,
                                     .limit = (unsigned)opt.limit,
                                     .pages = opt.skip >= 0,
                                     .skip = (unsigned)MAX(opt.skip, 0),
                                     .all_parts = opt.args.verbosity > 0};

    if (tool_refuse_elsewhere(out)) {
        return CRM_EX_USAGE;
    }
    if (opt.record) {
        int rc = recorder_run(opt.folder, same_text(opt.folder, RECORD_FOLDER));

        return rc == 0 ? CRM_EX_OK : refuse(out, rc == -EACCES ? -EPERM : rc);
    }
    if (opt.limit < 1 || opt.skip < -1) {
        out_tool_err(out, opt.limit < 1 ? "--limit must be 1 or more" : "--skip must be 0 or more");
        return CRM_EX_USAGE;
    }
    if (!take_time(out, opt.from, now, &filter.from) || !take_time(out, opt.to, now, &filter.to) ||
        !take_kinds(out, filter.hidden)) {
        return CRM_EX_USAGE;
    }
    XML_AUTO xmlNode *cib = NULL;
    g_autoptr(GHashTable) resources = opt.resource != NULL ? wanted_resources(out, &cib) : NULL;
    incident_list_t *list = incident_list_new(tool_time_text);
    int rc = read_events(list, now);
    long long begin = opt.all ? 0 : incident_list_cluster_begin(list);

    bool is_unknown = cib != NULL && g_hash_table_lookup(resources, opt.resource) == NULL &&
                      !is_part_of_one(cib) && !incident_list_names(list, resources);

    incident_list_begin_at(list, begin);
    filter.resources = resources;
    XML_AUTO xmlNode *report = incident_list_report(list, &filter);

    incident_list_free(list);
    if (rc < 0) {
        return refuse(out, rc);
    }
    if (is_unknown) {
        out_tool_err(out, "No such resource: neither the configuration nor the record has %s", opt.resource);
        return CRM_EX_NOSUCH;
    }
    xml_set_int(report, "damaged", rc);
    if (out->kind == OUTPUT_XML) {
        out_xml_copy(out, report);
        return CRM_EX_OK;
    }
    report_print(out, report, opt.args.verbosity > 0, NULL);
    if (rc > 0) {
        out_info(out, "%d damaged lines of the record are left out", rc);
    }
    return CRM_EX_OK;
}

static const char notes[] =
    "The nodes share one record, of at most 27 MiB, while quorate-incidents.service runs.\n"
    "The latest entry is first. -V adds every action, and all differences of a change.\n"
    "\n"
    "Examples:\n"
    "\n"
    "  crm_incidents                             what has happened\n"
    "  crm_incidents -f '2026-01-31 22:00:00'    since that evening\n"
    "  crm_incidents -k change -r db             who has changed db\n";

int main(int argc, char **argv)
{
    written_require_at_exit(CRM_EX_IOERR);
    GOptionContext *context =
        tool_context(&opt.args, FORMATS, NULL, "List incidents and changes of the configuration", 0);
    crm_exit_t status;

    g_option_context_set_description(context, notes);
    tool_add_group(context, "main", NULL, NULL, options);
    status = tool_parse(context, &opt.args, argc, argv, "ftnkr", NULL);
    g_option_context_free(context);
    if (status != CRM_EX_OK) {
        return status;
    }
    if (opt.folder == NULL) {
        opt.folder = g_strdup(RECORD_FOLDER);
    }
    status = tool_run(&opt.args, FORMATS, run);
    tool_args_clear(&opt.args);
    daemon_exit(status);
}
