/* What the start or stop of a unit has to wait for (doc/design/hints.md).
 *
 * systemd calls a simple service active as soon as it is forked, and an init script inactive as soon as it
 * has sent a signal. Pacemaker 2.1.5 and 3.0.0 look at a unit only once in a period of 2 s, or of a tenth of
 * the timeout, and clusters rely on that time without knowing it. So an operation lets its unit settle for as
 * long, unless one of the rules below shows that the end of the job is the end of the matter. */
#ifndef PCMK_SERVICES_SYSTEMD_PACE_H
#define PCMK_SERVICES_SYSTEMD_PACE_H

#include "lib/services/systemd_survey.h"

/* How long after the request for its job a unit has settled, if the job took job_ms. A timeout of 0 is
 * none. */
int64_t systemd_settled_ms(int64_t job_ms, unsigned timeout_ms);

/* Whether it is a service that has a process while it is active. Needs ASK_TYPE. */
bool systemd_unit_is_server(const unit_t *unit);

/* ---- starts ---- */

/* Whether the end of the start's job means that the service is ready. No unit reports for its parts. */
extern const survey_plan_t systemd_readiness_plan;
bool systemd_promises_readiness(const unit_t *unit);

/* At upstream's pace a start and a stop take a period each, which keeps the cluster's restarts below the
 * start limits of the unit and of those that it pulls in. So two starts of a unit stay as far apart.
 * systemd_start_delay_ms() is what remains of that time. Times are monotonic. */
void systemd_note_start(const char *unit, int64_t now_ms);
unsigned systemd_start_delay_ms(const char *unit, int64_t now_ms, unsigned timeout_ms);

/* ---- stops ----
 *
 * A service is gone when its control group is empty, if three surveys before the job have shown that the stop
 * concerns nothing outside that group. */

/* 1. The unit is a server that has its main process in the group, or has already failed. A oneshot, or a unit
 *    without a main process, may have launched its server anywhere. */
extern const survey_plan_t systemd_main_process_plan;
bool systemd_holds_its_server(const unit_t *unit);

/* 2. None of the units that it needs has StopWhenUnneeded=. systemd_needed_units() takes the unit of the
 *    first survey, and returns the names for this one, to g_strfreev(). */
extern const survey_plan_t systemd_needed_plan;
char **systemd_needed_units(const unit_t *unit);
bool systemd_any_stops_when_unneeded(const GPtrArray *units);

/* 3. No unit is busy that stops with it, or that can start it again: see systemd_survey_found_busy(). */
extern const survey_plan_t systemd_companions_plan;

/* ---- reloads ----
 *
 * Upstream reloads systemd before every job, so an administrator may edit a unit, or a generator's input,
 * and then simply ask the cluster for a restart. NeedDaemonReload cannot replace that: it says nothing about
 * the other units that the job starts or stops, and systemd 252 misses a new drop-in folder.
 *
 * But a reload stops systemd for a fifth of a second, and whatever was edited before a transition began is
 * known after the first one. So the next jobs of that transition share it for a short time, unless something
 * has run meanwhile that may have brought new files. Times are monotonic. */

void systemd_files_reload_begins(void);
/* It has succeeded, for the operation with that transition key, which may be NULL. */
void systemd_files_reload_ends(const char *transition_key, int64_t now_ms);
/* An agent, a oneshot or a mount has done its work. */
void systemd_files_may_have_changed(void);

bool systemd_files_are_known(const char *transition_key, int64_t now_ms);

#endif
