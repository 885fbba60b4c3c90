/* What the files behind progress.h share. */
#ifndef PE_PROGRESS_PARTS_H
#define PE_PROGRESS_PARTS_H

#include "analysis/execution/progress.h"
#include "analysis/plan/parts.h"

enum phase : uint8_t { PHASE_STEP, PHASE_WATCH, PHASE_GIVEN_UP };

/* What the forecast says of a service at the end. */
struct expectation {
    bool works, is_down;
    uint32_t active; /* so many of its primitives run both before and after */
};

struct progress {
    plan_t *plan;
    const plan_t *change; /* the same, or on the way back the plan that is taken back */
    observation_t *observation;
    guint step;
    enum phase phase;
    GHashTable *concerned;    /* ids of top-level resources */
    GHashTable *redefined;    /* those of them whose definition changes */
    GHashTable *expectations; /* id of any such resource -> struct expectation */
    GHashTable *places;       /* id -> places_text() at the last look */
    GHashTable *histories;    /* that a REQUEST_PROBE erases: "NODE RESOURCE" -> its text */
    GHashTable *setbacks;     /* "NODE RESOURCE" -> its failures in this step */
    GHashTable *failed;       /* ids of the services that have had a failure */
    GHashTable *given_up;     /* those of them that are no longer awaited, as they kept failing before */
    GHashTable *unstable;     /* id -> a sentence on that */
    guint failures_seen;      /* of the observation's */
    guint failures_before;    /* this step */
    guint first_own_failure;  /* of a service that is concerned; G_MAXUINT: none */
    bool has_setback;         /* in this look */
    bool has_failed_to_arrive;
    GArray *troubles;
    GPtrArray *news;
};

/* ---- progress.c ---- */

void add_concern(progress_t *p, const char *id);
bool is_concerned(const progress_t *p, const pe_rsc *r); /* false for NULL */
/* Returns whether it is no longer concerned. */
bool drop_concern(progress_t *p, const char *id);
/* Whether that primitive kept failing before the change, on the node where it was then. Failures on a former
 * node do not count, because the move may have cured it. Nor do those of another instance. */
bool kept_failing_before(const progress_t *p, const struct observed_failure *failure);

/* ---- work.c: each text is a sentence on what is awaited, or NULL ---- */

const char *awaited_work(progress_t *p, pe_sched *s, bool dc_is_idle);
const char *pending_operation(const progress_t *p, pe_sched *s);
const char *awaited_monitor(const progress_t *p, pe_sched *s);
const pe_action *planned_action(const progress_t *p, const pe_sched *s, bool all);
unsigned dampening_s(const progress_t *p, pe_sched *s);
bool awaits_node(const progress_t *p, const pe_sched *s);

/* ---- troubles.c ---- */

bool is_arrival(const struct aim *aim);
const char *note_failures(progress_t *p, pe_sched *s);
bool may_await_erasure(const progress_t *p, const struct diagnosis_finding *f, bool dc_is_idle);
/* Whether a service that is down may yet come up by itself. */
bool may_come(const progress_t *p, const pe_sched *s, const struct diagnosis_finding *f, bool dc_is_idle);
/* For how long such a service is awaited at most; 0: as long as the step. */
unsigned patience_for(const progress_t *p, const pe_sched *s, const struct diagnosis_finding *f);
void add_trouble(progress_t *p, struct progress_trouble trouble);
const struct diagnosis_finding *find_troubles(progress_t *p, diagnosis_t *d, bool dc_is_idle);

#endif
