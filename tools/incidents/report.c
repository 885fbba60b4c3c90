/* The words of a report, and its text (report.h). */
#include "config.h"
#include "tools/incidents/report.h"

#include <string.h>

#include "pacemaker/common/command/tool.h"
#include "pacemaker/common/text.h"
#include "tools/incidents/node_facts.h"
#include "tools/incidents/record.h"

#define END_BYTES (1024L * 1024) /* of each series: the last thousand restarts or more */

/* ---- words ---- */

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
    } else if (xml_get_true(service, "instances")) {
        xml_setf(service, "text", "%s was down for %s and started again, first on %s", id, length, to);
    } else {
        xml_setf(service, "text", "%s was down for %s and moved from %s to %s", id, length, from, to);
    }
}

static void word_entry(xmlNode *entry)
{
    bool incident = xml_is(entry, "incident"), partial = xml_get_true(entry, "partial");
    long long open = event_number(entry, "not-back");
    const char *activity = xml_get_true(entry, "planned") ? "Planned activity" : "Activity";
    GString *text = g_string_new(incident ? "Incident" : activity);
    g_autofree char *length = outage_text(entry);

    if (incident && xml_get_true(entry, "excerpt")) {
        g_string_append(text, " that concerned other services too");
    } else if (incident && open > 0) {
        g_string_append(text, ": not all services are back");
    } else if (incident && xml_get(entry, "outage") != NULL) {
        g_string_append_printf(text, ": services were up again after %s", length);
    } else if (incident && xml_first(entry, "service") != NULL) {
        g_string_append(text, ": what went down was deleted");
    } else if (xml_find(entry, "trouble", "kind", "locks") != NULL) {
        g_string_append(text, ": shared storage had to wait");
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
    } else if (event_number(gap, "end") < event_number(gap, "at")) {
        xml_setf(gap, "text",
                 "This node recorded nothing for some time before this, and its clock was set back. %s",
                 filled);
    } else {
        xml_setf(gap, "text", "This node recorded nothing for the %s before this. %s",
                 length_text(event_number(gap, "end") - event_number(gap, "at"), room), filled);
    }
}

static void word_lately(xmlNode *lately)
{
    const char *node = xml_get(lately, "node"), *name = node != NULL ? node : known(lately, "resource");
    long long downs = event_number(lately, "downs"), failures = event_number(lately, "failures");

    if (downs < 2) {
        xml_setf(lately, "text", "Since then %s has had %lld failed operations", name, failures);
    } else {
        xml_setf(lately, "text", "Since then %s has %s %lld times%s", name,
                 node != NULL ? "been lost" : "gone down", downs,
                 failures == 0 && node == NULL ? ", without a failure of its own" : "");
    }
}

void report_add_words(xmlNode *report)
{
    xml_foreach(item, report, NULL) {
        if (xml_is(item, "gap")) {
            word_gap(item);
        } else if (xml_is(item, "lately")) {
            word_lately(item);
        } else if (xml_is(item, "change")) {
            xml_setf(item, "text", "Configuration %s, %schanged by %s with %s on %s", known(item, "version"),
                     xml_get_true(item, "several") ? "last " : "", known(item, "user"), known(item, "client"),
                     known(item, "origin"));
        } else {
            word_entry(item);
        }
    }
}

/* ---- text ---- */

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
                out_info(out, "    %s (%lld times)", known(line, "text"), event_number(line, "count"));
            } else if (event_number(line, "times") > 1) {
                out_info(out, "    %s (in %lld outages)", known(line, "text"), event_number(line, "times"));
            } else if (!xml_is(line, "action")) {
                out_info(out, "    %s", known(line, "text"));
            }
            print_output(out, xml_get(line, "output"), shown);
        }
        print_more(out, item, "more-troubles", "events");
        print_more(out, item, "more-reasons", "reasons");
        print_more(out, item, "more-services", "services");
        print_more(out, item, "more", "differences");
        if (xml_is(item, "activity") || all_actions) {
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

xmlNode *report_about(const char *folder, const struct incident_subject *subject, long long now)
{
    int files[RECORD_FILES];

    if (access_open(folder, files) != 0) {
        return NULL;
    }
    incident_list_t *list = incident_list_new();

    record_read_end(files, END_BYTES, incident_list_add, list);
    record_close(files);
    incident_list_join_facts(list, tool_time_text);
    incident_list_begin_at(list, incident_list_cluster_begin(list));
    xmlNode *report = incident_list_about(list, subject, now);

    incident_list_free(list);
    report_add_words(report);
    return report;
}
