/* What a DC knows and the CIB lacks, written into the scheduler's input (controller.md §4.1). The what-if
 * analysis and the simulator prepare their inputs with the same steps. Pure. */
#ifndef PCMK_DC_VIEW_H
#define PCMK_DC_VIEW_H

#include "lib/common/xml/xml.h"

/* A text that is NULL leaves the input as it is in that respect. */
struct dc_view {
    const char *uuid;
    const char *have_watchdog;
    bool quorate;
    bool had_quorum;
    bool records_use; /* a remote node's state has in_use once that node has been connected */
    /* Whether that node has been in this partition while it had quorum. Asked only without quorum. */
    bool (*shared_quorum)(const void *arg, const char *node);
    const void *arg;
};

void dc_view_apply(const struct dc_view *view, xmlNode *cib);

#endif
