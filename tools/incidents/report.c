/* Prints a report as text, and reads the record for one subject (report.h). */
#include "config.h"
#include "tools/incidents/report.h"

#include <string.h>

#include "pacemaker/common/command/tool.h"
#include "pacemaker/common/text.h"
#include "tools/incidents/record.h"

#define END_BYTES (1024L * 1024) /* of each series: the last thousand restarts or more */

static void print_more(output_t *out, const xmlNode *item, const char *name, const char *what)
{
    if (event_number(item, name) > 0) {
        out_info(out, "    and %lld more %s", event_number(item, name), what);
    }
}

static void print_output(output_t *out, const char *output, const char *shown)
{
    g_auto(GStrv) lines = g_strsplit(text_or(output, ""), "\n", -1);
    bool is_new = false;

    for (char **line = lines; *line != NULL; line++) {
        is_new = is_new || shown == NULL || strstr(shown, *line) == NULL;
    }
    for (char **line = lines; is_new && *line != NULL; line++) {
        out_info(out, "      | %s", *line);
    }
}

void report_print(output_t *out, const xmlNode *report, bool all_actions, const char *shown)
{
    char room[48];

    xml_foreach(item, report, NULL) {
        out_info(out, "%s  %s", tool_time_text(event_number(item, xml_is(item, "gap") ? "end" : "at"), room),
                 xml_get(item, "text"));
        xml_foreach(line, item, NULL) {
            if (event_number(line, "count") > 1) {
                out_info(out, "    %s (%lld times)", or_unknown(xml_get(line, "text")),
                         event_number(line, "count"));
            } else if (event_number(line, "times") > 1) {
                out_info(out, "    %s (in %lld outages)", or_unknown(xml_get(line, "text")),
                         event_number(line, "times"));
            } else if (!xml_is(line, "action")) {
                out_info(out, "    %s", or_unknown(xml_get(line, "text")));
            }
            print_output(out, xml_get(line, "output"), shown);
        }
        print_more(out, item, "more-troubles", "events");
        print_more(out, item, "more-reasons", "reasons");
        print_more(out, item, "more-services", "services");
        print_more(out, item, "more", "differences");
        if (xml_is(item, "activity") || all_actions) {
            xml_foreach(action, item, "action") {
                out_info(out, "    %s of %s on %s took %.1f s", or_unknown(xml_get(action, "task")),
                         or_unknown(xml_get(action, "resource")), or_unknown(xml_get(action, "node")),
                         (double)event_number(action, "took") / 1000);
            }
            print_more(out, item, "more-actions", "actions, which succeeded");
        }
    }
    if (event_number(report, "omitted") > 0) {
        out_info(out, "%lld older entries are left out: see --limit", event_number(report, "omitted"));
    }
}

xmlNode *report_about(const char *folder, const struct incident_subject *subject, long long now)
{
    int files[RECORD_FILES];

    if (access_open(folder, files) != 0) {
        return NULL;
    }
    incident_list_t *list = incident_list_new(tool_time_text);

    record_read_end(files, END_BYTES, incident_list_add, list);
    record_close(files);
    incident_list_finish(list);
    incident_list_begin_at(list, incident_list_cluster_begin(list));
    xmlNode *report = incident_list_about(list, subject, now);

    incident_list_free(list);
    return report;
}
