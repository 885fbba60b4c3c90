/* When the drop-in may order a unit before the cluster's own units. */
#ifndef PCMK_SERVICES_SYSTEMD_ORDER_H
#define PCMK_SERVICES_SYSTEMD_ORDER_H

#include "lib/services/systemd_survey.h"

extern const char *const systemd_cluster_units[]; /* ends with NULL */

/* Whether a unit has one of the cluster's among its related units. */
bool systemd_order_names_cluster(const unit_t *unit);

/* Finds the units that a unit is ordered after, directly or through others that a shutdown would stop now. */
extern const survey_plan_t systemd_earlier_units;

/* Whether these include the running cluster, so that Before= would close a cycle. At a shutdown systemd would
 * break that by dropping a job, which can be the stop of the cluster. */
bool systemd_order_closes_cycle(const GPtrArray *units);

/* Finds the units whose stops a unit's job may wait for, directly or through others. */
extern const survey_plan_t systemd_later_units;

/* While the cluster stops, any job of a unit that is ordered before the cluster waits for that stop, and so
 * does a job that waits for such a job. This removes the order from the units of systemd_later_units that
 * have a job, and returns whether a drop-in has changed. */
bool systemd_order_release(const GPtrArray *units);

/* Whether the stop of the first unit of systemd_later_units waits for the cluster's own, and no longer for
 * that of a dependent which can stop before the cluster. */
bool systemd_order_awaits_only_cluster(const GPtrArray *units);

/* The names of the units whose jobs a systemctl among the surveyed processes waits for. systemd does not
 * report who waits for a job, so they come from the command lines, and some may name nothing.
 * To g_strfreev(). */
char **systemd_order_awaited(const GPtrArray *units);

#endif
