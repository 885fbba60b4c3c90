/* What the collectors of the cluster's metrics share. */
#ifndef TOOLS_METRICS_INTERNAL_H
#define TOOLS_METRICS_INTERNAL_H

#include <math.h>

#include "tools/metrics/metrics.h"
#include "lib/common/xml/xml.h"
#include "pengine/inspect.h"
#include "tools/status/status.h"

#define GAUGE(variable, name, help) \
    static const struct metric_family variable = {"pacemaker_" name, METRIC_GAUGE, help}

/* Scores and counts from here on mean "always". */
static inline double metric_score(double value)
{
    return value >= SCORE_INF ? INFINITY : value <= -SCORE_INF ? -INFINITY : value;
}

/* What the status section tells of operations: failures, durations, and whether a node can save the CIB. */
void metrics_history(metrics_t *m, pe_sched *s);
/* The state of each top-level resource, and the root causes where something is amiss. */
void metrics_diagnosis(metrics_t *m, const struct pe_input *input, bool live);

#endif
