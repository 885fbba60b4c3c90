/* What the files of the cluster status display share. */
#ifndef TOOLS_STATUS_INTERNAL_H
#define TOOLS_STATUS_INTERNAL_H

#include "lib/common/results.h"
#include "lib/common/xml/xml.h"
#include "pengine/inspect.h"
#include "tools/status/status.h"

enum pcmk_role displayed_role(const pe_rsc *r);
bool monitor_pending(const pe_rsc *r);             /* a recurring monitor is under way */
bool rsc_runs_where_wanted(const struct status_view *v, const pe_rsc *r);
bool rsc_name_wanted(const struct status_view *v, const char *name);
bool rsc_wanted_whole(const struct status_view *v, const pe_rsc *r);    /* not for a part of it alone */
/* A clone or bundle has the history of all that is in it. */
bool rsc_history_wanted(const struct status_view *v, const pe_rsc *r);
bool replica_wanted(const struct status_view *v, const struct pe_replica *p);

void resource_xml(const struct status_view *v, pe_rsc *r);
/* The connection to a guest is not shown in text: its container stands for it. */
bool status_container_stands_for(const struct status_view *v, const pe_rsc *r);
/* Lines that count primitives per agent and node; false when there is nothing to count. */
bool status_brief(const struct status_view *v, pe_rsc **resources, uint32_t n);

#endif
