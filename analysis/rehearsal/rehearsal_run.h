/* Rehearses many failures, each in a process of its own: nothing has to be copied or taken apart, and all
 * processors can take part. */
#ifndef PE_REHEARSAL_RUN_H
#define PE_REHEARSAL_RUN_H

#include "analysis/rehearsal/rehearsal.h"

/* Adds a <failure> for each to the report, in their order. workers: processes at a time, at least 1. False:
 * one of them failed. */
bool rehearse_all(rehearsal_t *r, const struct rehearsal_failure *failures, size_t n, unsigned workers,
                  xmlNode *report);

#endif
