/* What the files behind plan_execute() share. */
#ifndef PE_EXECUTION_PARTS_H
#define PE_EXECUTION_PARTS_H

#include "analysis/execution/execution.h"
#include "analysis/plan/parts.h"

/* Beside the timeouts of the operations: for the scheduler, probes, and the agents' scores. */
constexpr unsigned MARGIN_S = 60;
constexpr int64_t POLL_US = 20'000;
/* Each is another command that has written meanwhile. */
constexpr int CONFLICTS_MAX = 100;

/* One command. */
struct execution {
    const struct cluster_access *access;
    const struct execution_options *options;
    plan_t *plan; /* the confirmed one, which keeps all texts */
    observation_t *observation;
    const struct step *temporary; /* that is in effect; or NULL */
    bool lacks_disks;
    bool is_cut_off;     /* it was interrupted, or the cluster cannot be reached */
    GPtrArray *lines;    /* of the message, on how it has ended */
    GArray *troubles;    /* struct progress_trouble, at the last end of a wait */
    GHashTable *cleaned; /* "NODE SERVICE" of the cleanups that were sent */
    struct execution_result result;
};

/* One plan of it: the confirmed one, or one of the way back. */
struct run {
    struct execution *e;
    plan_t *plan;
    progress_t *progress;
    /* Whether a remainder of the plan must not be carried out. */
    bool (*is_refused)(const struct execution *e, const plan_t *plan);
    bool is_way_back;
    enum execution_end end;
    const char *text; /* why it has not ended with EXECUTION_DONE */
    int rc;
    guint steps_written;
    bool is_followed;
    bool has_removed_temporary;
};

/* A CIB that has been read. */
struct reading {
    const struct cluster_access *access; /* NULL: there is none */
    struct plan_input input;
};

/* ---- steps.c ---- */

/* The one that was written last. There must be one. */
const struct step *latest_step(const struct run *run);
int reading_take(struct reading *reading, const struct cluster_access *access, bool checks_view);
void reading_clear(struct reading *reading);
#define READING_AUTO [[gnu::cleanup(reading_clear)]]

/* Writes and follows the steps of the plan, and leaves nothing temporary. */
void run_steps(struct run *run);
/* After a failure: follows the cluster until it has come to rest. */
void run_to_rest(struct run *run);
unsigned step_limit_s(const struct execution *e, const struct step *step);

/* ---- way_back.c ---- */

/* first: the run of the confirmed plan. */
bool has_taken_down(const struct run *first);
void go_back(const struct run *first);

/* ---- execution.c ---- */

void add_line(struct execution *e, const char *format, ...) G_GNUC_PRINTF(2, 3);

/* ---- report.c ---- */

/* Fills the lists and the message of the result. */
void make_report(const struct run *first);

#endif
