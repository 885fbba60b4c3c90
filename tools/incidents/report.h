/* Reading this node's record, and printing what the list reports of it; for crm_incidents and
 * crm_resource --why. */
#ifndef TOOLS_INCIDENTS_REPORT_H
#define TOOLS_INCIDENTS_REPORT_H

#include "lib/common/output/output.h"
#include "lib/common/places.h"
#include "tools/incidents/incidents.h"

#define RECORD_FOLDER PCMK_STATE_DIR "/incidents"

/* verbose: with every action and reason. shown (may be NULL): a text whose quotations of
 * agents are not repeated. */
void report_print(output_t *out, const xmlNode *report, bool verbose, const char *shown);
/* Only the heading of the latest incident, which must exist, and the change before it. */
void report_print_latest(output_t *out, const xmlNode *report);
/* Of a node's history: one line on why it was fenced. False: the history does not say that. */
bool report_print_cause(output_t *out, const xmlNode *history, const char *node);
/* Of the same: only the entry of its loss, fencing or shutdown, or else the latest, in so many lines. */
void report_print_departure(output_t *out, const xmlNode *history, const char *node, int room);
/* incident_list_about(), from the end of the record in that folder. NULL: there is no record,
 * or this user may not read it. */
xmlNode *report_about(const char *folder, const struct incident_subject *subject, long long now);

#endif
