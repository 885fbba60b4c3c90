/* What the files behind change_run() and the status share. */
#ifndef TOOLS_QUORATE_PARTS_H
#define TOOLS_QUORATE_PARTS_H

#include "analysis/execution/execution.h"
#include "cib/cib_client.h"
#include "lib/common/results.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "tools/live/live_facts.h"
#include "tools/quorate/quorate.h"

/* ---- main.c ---- */

const struct subcommand *subcommand_named(const char *name); /* or NULL */
/* GOptionEntry: the subcommand's options, which store into call. To g_array_unref(). */
GArray *options_of(struct invocation *call);
/* Beside this program if it is there, else to be found by PATH. To g_free(). */
char *program_path(const char *name);

/* ---- cluster.c ---- */

/* The CIB at one moment. */
struct snapshot {
    xmlNode *cib;
    struct iso_now now;
    bool is_live, is_partial;
    live_facts_t *facts;
};

/* NULL after report_error(), with its *status. */
cib_t *cluster_connect(const struct invocation *call, int *status);
int cluster_exit_status(int rc);
/* NULL with the result in *rc. checks_view: it finds out whether the user sees all. */
struct snapshot *snapshot_take(cib_t *cib, bool checks_view, int *rc);
void snapshot_free(struct snapshot *snapshot);
typedef struct snapshot snapshot_t;
G_DEFINE_AUTOPTR_CLEANUP_FUNC(snapshot_t, snapshot_free)
/* The snapshot must outlive the plan. */
struct plan_input snapshot_input(struct snapshot *snapshot);
/* Whether the CIB has another version now; also if that cannot be found out. */
bool cluster_has_changed(cib_t *cib, const xmlNode *known);

/* Writes the configuration if the present one is still that of the snapshot. -EAGAIN: it is not.
 * -EINPROGRESS: the change is in effect, but not known to be durable. */
[[nodiscard]] int cluster_write(cib_t *cib, const struct snapshot *snapshot, const xmlNode *configuration);
/* Waits some seconds for the disks. */
bool cluster_is_durable(cib_t *cib);

/* ---- requests.c ---- */

/* NULL, or a sentence on the failure to g_free(), with its cause in *rc. */
char *request_send(const struct step *step, const struct snapshot *snapshot, int *rc);

/* ---- execute.c ---- */

/* plan_execute() on the cluster, or on the file. The plan is made from a snapshot. */
struct execution_result execute_plan(const struct invocation *call, cib_t *cib, plan_t *plan);
/* All members but the plan. */
json_t *result_json(const char *name, const struct execution_result *result);

/* ---- wrap.c ---- */

/* With a last newline. out: stdout or stderr. On a terminal, lines that are wider than it are broken. */
void print_wrapped(FILE *out, const char *text);

/* ---- summary.c ---- */

char *summary_text(const plan_t *plan); /* of one with a forecast: a sentence, to g_free() */

/* ---- show.c ---- */

/* For what a person reads: standard error if standard output has JSON. */
void say(const struct invocation *call, const char *format, ...) G_GNUC_PRINTF(2, 3);
/* The lines of the steps, and of the forecast with the notes and the summary. */
void add_steps_text(const plan_t *plan, GString *text);
void add_forecast_text(const plan_t *plan, GString *text);
json_t *plan_json(const plan_t *plan);
json_t *places_json(const struct places *places);
json_t *replicas_json(pe_sched *s, const pe_rsc *r);

/* ---- alert.c ---- */

extern const struct subcommand subcommand_alert;

/* ---- status.c, complete.c ---- */

int run_status(const struct invocation *call);
/* words: after the program's name, up to the one that is being typed. */
int run_completion(char **words);

#endif
