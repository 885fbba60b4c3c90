/* Metrics of the cluster in Prometheus' text exposition format. Names, labels and types are those of
 * ha_cluster_exporter, so that dashboards and alerts made for it work; what it lacks is named in its manner.
 * Library tools/libmetrics.a.
 *
 *     metrics_t *m = metrics_new();
 *     metrics_cluster(m, cib, true);
 *     metrics_write(m, file);
 *     metrics_free(m);
 *
 * One metrics_t is one answer to one scrape, used by one thread. */
#ifndef TOOLS_METRICS_H
#define TOOLS_METRICS_H

#include <glib.h>
#include <libxml/tree.h>
#include <stdbool.h>
#include <stdio.h>

typedef struct metrics metrics_t;

metrics_t *metrics_new(void);
void metrics_free(metrics_t *m);                       /* NULL allowed */
/* 0, or a negative errno of a write that failed. */
[[nodiscard]] int metrics_write(const metrics_t *m, FILE *to);

/* ---- collectors ---- */

/* Which version and commit of Quorate answers. */
void metrics_build(metrics_t *m);
/* What the CIB tells: nodes, resources, constraints, fail counts, operations. cib is not changed; NULL: it
 * could not be had, and the metrics say so. */
void metrics_cluster(metrics_t *m, xmlNode *cib, bool live);
/* The fencer's history (stonith_history_t, see stonith_history()). */
void metrics_fencing(metrics_t *m, const GPtrArray *history);
/* What this node's corosync tells: votes, links, how the ring does. */
void metrics_corosync(metrics_t *m);
/* This node's SBD devices. Runs sbd, which may take some seconds when a device does not answer. */
void metrics_sbd(metrics_t *m);
/* This node's DRBD resources. Runs drbdsetup. */
void metrics_drbd(metrics_t *m);

/* ---- for collectors ---- */

enum metric_type { METRIC_GAUGE, METRIC_COUNTER };

/* All lines of one name. */
struct metric_family {
    const char *name;                                  /* without METRICS_PREFIX */
    enum metric_type type;
    const char *help;
};
#define METRICS_PREFIX "ha_cluster_"

/* A line, with pairs of label name and value (NULL: empty), ended by NULL. Labels that are there already: the
 * value is replaced, by metric_raise() only when the new one is larger. family must live as long as m. */
void metric_set(metrics_t *m, const struct metric_family *family, double value, ...)
    __attribute__((sentinel));
void metric_raise(metrics_t *m, const struct metric_family *family, double value, ...)
    __attribute__((sentinel));
/* How a collector did: seconds since started (g_get_monotonic_time()), and whether it got what it wanted. */
void metrics_collected(metrics_t *m, const char *collector, gint64 started, bool success);

#endif
