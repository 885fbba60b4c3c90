/* What the files of the diagnosis share. An inquiry starts at its subject and asks "why" until it comes to
 * causes that have none in the cluster; each why_*() adds the clauses that answer one such question. */
#ifndef PE_DIAGNOSIS_PARTS_H
#define PE_DIAGNOSIS_PARTS_H

#include <glib.h>

#include "analysis/diagnosis/causes.h"
#include "analysis/diagnosis/diagnosis.h"
#include "analysis/diagnosis/fence_survey.h"
#include "analysis/diagnosis/judgement.h"
#include "analysis/diagnosis/reader.h"

struct diagnosis {
    pe_sched *s;
    bool owns_model;
    bool is_simulated;    /* a node that is lost in the model may be alive */
    GHashTable *findings; /* pe_rsc or pe_node -> struct diagnosis_finding, in the arena */
    struct reader reader;
    fence_survey_t *fencing; /* made when needed */
    struct diagnosis_live live;
    diagnosis_unit_lines_fn unit_lines; /* or NULL */
    void *unit_lines_arg;
    GHashTable *failures; /* outermost pe_rsc -> array of struct pe_failed_op; made when needed */
    struct pe_rsc_vec supposed_failed; /* see diagnosis_suppose_lost() */
    const char *supposed_standby;      /* a node whose standby is only planned; or NULL */
    /* set by foresee_remedies() of the plan */
    foresight_t *foresight;
    const char *(*foresee)(foresight_t *f, const struct remedy *remedy); /* NULL: no effect is computed */
    void (*free_foresight)(foresight_t *f);
    bool uses_clock; /* see diagnosis_use_clock() */
};

/* One link of a chain of causes. Its row has the words, unless `says` is set. By what is set, it reads:
 *   rsc and node    "RSC says NODES after"
 *   rsc             "RSC says"
 *   node            "NODES says", or "NODES say"
 *   neither         "says"
 * Clauses that differ only in their node are told as one. */
struct clause {
    enum pe_why why;
    const char *source, *evidence;
    const pe_rsc *rsc;
    const pe_node *node;
    const char *value, *detail; /* for the words of its row; NULL: nothing */
    const char *says, *say, *after;
    const char *briefly;    /* of a node: stands for a long clause where that has been told; or NULL */
    const pe_rsc *leads_to; /* of a step: the resource that it names last */
    bool step, intended;
    bool was_shut_down;                /* the absent node */
    const char *ready;                 /* see struct diagnosis_cause */
    const struct pe_failed_op *failed; /* that it tells of, or NULL */
};

struct offer {
    struct diagnosis_remedy shown;
    struct remedy remedy;
};

struct inquiry {
    diagnosis_t *d;
    pe_sched *s;
    GArray *clauses;  /* struct clause */
    GArray *remedies; /* struct offer */
    GHashTable *asked;
    GHashTable *said; /* the field "says" of each clause */
    unsigned depth;
    bool is_about_node; /* what keeps the subject from it matters, even if it runs elsewhere */
    unsigned roots;     /* found so far, repeated ones included */
    guint latest;       /* index of the clause that was told last */
};

/* ---- diagnosis.c ---- */

const struct diagnosis_finding *finding_of(diagnosis_t *d, const pe_rsc *r); /* NULL for NULL */

/* ---- judgement.c, judgement_services.c ---- */

struct judged_as {
    enum judged_condition condition;
    const char *words;
};

bool sees_other_nodes(const pe_sched *s); /* without quorum nobody here knows what the others run */
const void *judgement_keep(pe_sched *s, const GArray *array); /* its elements, in the arena */
bool finding_is_problem(const struct diagnosis_finding *f);
void judgement_add_services(diagnosis_t *d, judgement_t *j);

/* ---- causes.c ---- */

/* A text of a row, with the clause's fields in it. NULL for NULL. */
const char *fill_in(pe_sched *s, const char *text, const struct clause *c);
struct clause in_present(pe_sched *s, struct clause c);
void offer_of_row(struct inquiry *q, const struct clause *c);

/* ---- inquiry.c ---- */

void inquiry_begin(struct inquiry *q, diagnosis_t *d);
void inquiry_end(struct inquiry *q);
void tell(struct inquiry *q, struct clause clause); /* and offers the remedy of its row */
static inline const struct clause *clause_at(const struct inquiry *q, guint i)
{
    return &g_array_index(q->clauses, struct clause, i);
}
void drop_middle_steps(struct inquiry *q); /* of a long chain, when all has been told */
bool has_cause(const struct inquiry *q, enum pe_why why);
/* A node that the subject waits for cannot be fenced, or its fencing fails. */
bool awaits_administrator(const struct inquiry *q);
/* What removes the cause that was told last. Its texts must outlive the inquiry. remedy_condition() is added
 * to when, which may be NULL. */
void offer_remedy(struct inquiry *q, const char *when, const struct remedy *remedy);
#define offer(q, when, ...) offer_remedy((q), (when), &(struct remedy){__VA_ARGS__})
/* The same for a program and its arguments, up to the first NULL. */
void offer_words(struct inquiry *q, const char *when, const char *const *words);
#define offer_outside(q, when, ...) offer_words((q), (when), (const char *[]){__VA_ARGS__, NULL})
#define WHEN_FIXED "When that is fixed"
#define UNIT_LOG_WHEN "To see the unit's log, on %s"

enum question { ASK_STOPPED, ASK_UNPROMOTED, ASK_NOT_ON, ASK_UNRUNNABLE, ASK_NODE, ASK_UNMANAGED };
/* False: this has been asked before, or the chain is too long. True must be followed by answered(). */
bool ask(struct inquiry *q, enum question what, const void *about, const pe_node *node);
void answered(struct inquiry *q);

/* As users know it: without the number of an anonymous instance. */
const char *name_of(pe_sched *s, const pe_rsc *r);
bool same_name_of(pe_sched *s, const pe_rsc *a, const pe_rsc *b);

/* ---- outlook.c: what runs now, and what will when the transition is done ---- */

/* Marks the actions that are planned but can never begin, because the transition is invalid: AF_STUCK. */
void mark_stuck_actions(pe_sched *s);
/* An input that keeps a stuck action from beginning; NULL: it is not stuck. */
const pe_action *awaited_by(const pe_action *a);
bool is_executed(const pe_action *a); /* by the transition; false for NULL */
/* The node where a primitive does its work now, or NULL. */
const pe_node *serving_node(const pe_rsc *r);
bool serves(const pe_rsc *r);     /* a group: all members; a clone or bundle: one instance */
bool will_serve(const pe_rsc *r); /* likewise */
/* With multiple-active=stop_unexpected and another node than those it is on; a later transition starts it. */
bool is_stopped_everywhere_first(const pe_rsc *r);
bool is_promoted(const pe_rsc *r);
bool will_be_promoted(const pe_rsc *r);
/* The instances of a clone, or what makes each replica of a bundle useful: its primitive or container. */
uint32_t instances_of(const pe_rsc *r);
const pe_rsc *instance_of(const pe_rsc *r, uint32_t i);
/* The promotable clone that r is, or that the bundle r contains; or NULL. */
const pe_rsc *promotable_of(const pe_rsc *r);
const pe_rsc *first_leaf(const pe_rsc *r);

/* ---- stopped.c ---- */

void why_stopped(struct inquiry *q, const pe_rsc *r);

/* ---- planned.c ---- */

/* Of one that does not serve now, and that the transition starts. */
void why_not_yet(struct inquiry *q, const pe_rsc *r);
/* Tells that the plan has r "started" or "promoted" there, what comes first, and whether the DC is idle. */
void tell_planned(struct inquiry *q, const pe_rsc *r, const pe_node *n, enum pcmk_task task);

/* ---- bans.c ---- */

void why_not_on(struct inquiry *q, const pe_rsc *r, const pe_node *n);
void why_unassigned(struct inquiry *q, const pe_rsc *r);
/* Of a note that has lowered a score. */
void why_banned(struct inquiry *q, const pe_rsc *r, const struct pe_note *note);

/* ---- bundles.c ---- */

/* A container, address or connection that the cluster has made for a bundle. */
bool is_bundle_plumbing(const pe_rsc *r);
/* The step leads from one part of a bundle to another. */
bool is_step_within_bundle(const struct clause *c);
/* The clause with the bundle as its subject, unless it is about a fault of that very part. */
struct clause as_of_bundle(struct clause c);
/* For a ticket. They run until then, and are started again. */
void why_replicas_are_fenced(struct inquiry *q, const pe_rsc *r);
/* A sentence, after a blank, that names the replicas of r that do not work; NULL: there are none. */
const char *idle_replicas_text(pe_sched *s, const pe_rsc *r);

/* ---- constraints.c ---- */

void why_location(struct inquiry *q, const pe_rsc *r, const struct pe_note *note, bool of_promotion);
/* Whether a location rule of r or of a parent allows nodes by an attribute that is not permanent. */
bool attribute_may_allow(struct inquiry *q, const pe_rsc *r, const pe_node *n);
/* The rules that would give r a score, but that the scheduler has not applied to n; each after "; ". */
const char *unmatched_rules(pe_sched *s, const pe_rsc *r, const pe_node *n);
/* Whether a rule of r or of a parent would allow the node by its name, if it were up. */
bool is_allowed_when_up(pe_sched *s, const pe_rsc *r, const pe_node *n);
/* Why r does not have the ticket; WHY_UNKNOWN: it has. */
struct clause ticket_cause(const pe_sched *s, const pe_rsc *r, const pe_ticket *t);
void why_ticket(struct inquiry *q, const pe_rsc *r);
/* The tickets for whose lack loss-policy asks for the fencing of n. */
void why_ticket_fences(struct inquiry *q, const pe_node *n);
/* r depends on a primary that does not run, or not in the role. False: the primary does. */
bool why_primary_is_missing(struct inquiry *q, const pe_rsc *r, const pe_colocation *c);
/* An instance that got no node knows why the clone or bundle has none on a certain one. Or NULL. */
const pe_rsc *spare_instance(const pe_rsc *r);
/* The colocation keeps r from the node, or from being promoted there. */
/* Whether subject needs r on its own node, and the configuration bans something else there that it needs. */
bool is_banned_anyway(const pe_sched *s, const pe_rsc *subject, const pe_rsc *r, const pe_node *n);
void why_colocation(struct inquiry *q, const pe_rsc *r, const struct pe_note *note);
struct clause ordering_step(struct inquiry *q, const pe_rsc *r, const pe_rsc *first, enum pcmk_task task);
void why_ordered_after(struct inquiry *q, const pe_rsc *r, const pe_rsc *first, enum pcmk_task task);

/* ---- failures.c ---- */

/* Whether it is one of those that why_failed() tells. */
bool failure_concerns(pe_sched *s, const struct pe_failed_op *failed, const pe_rsc *r, const pe_node *n);
struct clause failure_clause(pe_sched *s, const struct pe_failed_op *failed);
const struct pe_failed_op *latest_failure(diagnosis_t *d, const pe_rsc *r, const pe_node *n); /* or NULL */
/* Failed operations of r, or of the clone that it is an anonymous instance of. n NULL: anywhere. False:
 * there are none. */
bool why_failed(struct inquiry *q, const pe_rsc *r, const pe_node *n);
/* A failure stays in the history after the resource has been started again. */
bool failure_is_recovered(const struct pe_failed_op *failed);
bool why_failed_now(struct inquiry *q, const pe_rsc *r); /* without those that a start has followed */
bool failure_is_supposed(const diagnosis_t *d, const struct pe_failed_op *failed);
/* The failures on n for which on-fail asks for its fencing. */
void why_failure_fences(struct inquiry *q, const pe_node *n);
/* What keeps r stopped everywhere after a failure. why: WHY_FATAL_ERROR or WHY_ON_FAIL_STOP. */
struct clause stop_cause(const pe_rsc *r, enum pe_why why);
/* r has reached its migration-threshold on n, or a failed start counts as that. */
struct clause threshold_cause(pe_sched *s, const pe_rsc *r, const pe_node *n, int count);
/* With the condition that a failed stop needs. */
void offer_cleanup(struct inquiry *q, const pe_rsc *r);
void why_fail_count(struct inquiry *q, const pe_rsc *r, const pe_node *n);
void why_blocked(struct inquiry *q, const pe_rsc *r);
/* The primitives of r that are blocked or have failed to stop, and the fencing that follows. False: none. */
bool why_not_stopped(struct inquiry *q, const pe_rsc *r);
/* The primitives of r that have failed several times, and lately. */
void why_keeps_failing(struct inquiry *q, const pe_rsc *r, bool service_is_active);

/* ---- evidence.c ---- */

#define FAILURES_MAX 20u                                  /* of one finding */
const char *age_text(const diagnosis_t *d, int64_t when); /* such as "5 min ago" */
/* struct pe_failed_op: those of r's outermost ancestor, and of what runs in its guests. */
const GPtrArray *failures_within(diagnosis_t *d, const pe_rsc *r);
/* After a clause was told. op: an entry of the history on n, from whose time on the log is shown. */
void offer_agent_log(struct inquiry *q, const xmlNode *op, const pe_node *n);
/* After the failure's clause was told. */
void offer_log(struct inquiry *q, const struct pe_failed_op *failed, const struct clause *clause);
/* Those of the causes, and then the other ones of r (may be NULL) on n (NULL: anywhere). */
void keep_failures(const struct inquiry *q, struct diagnosis_finding *f, const pe_rsc *r, const pe_node *n);
bool is_watched(const pe_rsc *r); /* the primitive has a recurring monitor where it runs */
const char *unwatched_text(pe_sched *s, const pe_rsc *r); /* for the finding's field of that name */

/* ---- settings.c ---- */

/* Each offers the command that gives the setting remedy.name the value remedy.value. */
void offer_option(struct inquiry *q, const char *when, struct remedy remedy);
void offer_meta(struct inquiry *q, const char *when, const struct clause *c, struct remedy remedy);
void offer_attribute(struct inquiry *q, const char *when, const pe_node *n, struct remedy remedy);
bool is_disabled(const pe_sched *s, const pe_rsc *r);
void why_disabled(struct inquiry *q, const pe_rsc *r);
void why_target_role(struct inquiry *q, const pe_rsc *r);
bool lacks_fence_device(const pe_sched *s);
void why_unmanaged(struct inquiry *q, const pe_rsc *r);

/* ---- quorum.c ---- */

void why_no_quorum(struct inquiry *q);
/* Only what corosync knows of it. */
void why_quorum_is_missing(struct inquiry *q);

/* ---- nodes.c ---- */

const xmlNode *histories_of(const pe_node *n); /* its <lrm_resources>, or NULL */
/* The names of the services that its histories or claims put on the node. The array is the caller's. */
GPtrArray *services_left_on(pe_sched *s, const pe_node *n);
bool node_can_run(const pe_node *n);
void why_unavailable(struct inquiry *q, const pe_node *n);
/* Its host is unclean, its container has failed, or a ticket asks for its fencing. False: none of these. */
bool why_guest_is_lost(struct inquiry *q, const pe_node *n);
const pe_node *guest_in(const pe_sched *s, const pe_rsc *container); /* or NULL */
/* The stops that its shutdown waits for in vain. False: it does not shut down, or will. */
bool why_shutdown_hangs(struct inquiry *q, const pe_node *n);
bool is_transient(const pe_node *n, const char *attribute);
void why_unhealthy(struct inquiry *q, const pe_node *n);
/* Adds nothing if the node has all changes, or a majority of the disks has. */
void why_not_durable(struct inquiry *q, const pe_node *n);

/* ---- fencing.c ---- */

fence_survey_t *survey_of(diagnosis_t *d);
struct diagnosis_fencings fencings_of(const diagnosis_t *d, const pe_node *n);
enum diagnosis_confirmation confirmation_of(const diagnosis_t *d, const pe_node *n);
void why_unclean(struct inquiry *q, const pe_node *n);
/* The claims for r on nodes that nobody can probe. */
void why_claimed(struct inquiry *q, const pe_rsc *r);
/* That a change of r is put off by a wait, and why, as a clause; NULL: none is. */
const char *deferral_text(diagnosis_t *d, const pe_rsc *r);

/* ---- actions.c ---- */

void why_unrunnable(struct inquiry *q, const pe_rsc *r, const pe_action *a);
/* A stop of the primitive r on a node that is there, which the scheduler wants and cannot execute; or
 * NULL. */
const pe_action *blocked_stop(const pe_rsc *r);
void why_stop_is_blocked(struct inquiry *q, const pe_action *stop);

/* ---- waiting.c ---- */

/* The running actions for which the DC holds back that task of r, or of its parts. False: none is known. */
bool why_action_waits(struct inquiry *q, const pe_rsc *r, enum pcmk_task task);
void why_fencing_waits(struct inquiry *q, const pe_node *n);

/* ---- units.c ---- */

/* The primitive counts as started, but its monitor has found the unit activating or deactivating. */
/* A clause on the exit reason of a unit, where that says little by itself; or NULL. */
const char *unit_verdict_meaning(const pe_rsc *r, const char *verdict);
bool is_unit_in_transition(const pe_rsc *r);
/* Of all primitives of r. */
void why_unit_in_transition(struct inquiry *q, const pe_rsc *r);

/* ---- health.c ---- */

/* The primitives of r that run, and whose health check fails or is malformed. False: there are none. */
bool why_unhealthy_service(struct inquiry *q, const pe_rsc *r);
/* What follows "is being started on NODE" if that start waits for its health check; or NULL. */
const char *awaited_check_text(pe_sched *s, const pe_rsc *r, const pe_node *n);

/* ---- promotion.c ---- */

/* Of a promotable clone, or one of its instances. */
void why_unpromoted(struct inquiry *q, const pe_rsc *r);
/* Of a promotable clone or bundle that has its promoted instances: the replicas that could not take over. */
void why_replicas_are_unfit(struct inquiry *q, const pe_rsc *r);
struct clause promotion_cause(pe_sched *s, const pe_rsc *instance, const pe_node *n); /* its score there */
const char *promotion_attribute(pe_sched *s, const pe_rsc *instance);

/* ---- sentences.c ---- */

/* "a", "a and b", "a, b and c"; long lists end with "and 7 more". */
const char *list_text(pe_sched *s, const GPtrArray *names);
const char *number_text(pe_sched *s, int score); /* INFINITY by that name */
const char *task_noun(enum pcmk_task task);      /* as in "the promotion of db" */
/* "where pingd is 0", with that verb; NULL if the location reads no attribute that is shown. */
const char *attributes_text(pe_sched *s, const pe_location *c, const pe_node *n, const char *is);
const char *clause_text(pe_sched *s, const struct clause *c);
/* All clauses as they follow "SUBJECT is down: ", without a last full stop. subject: a pe_rsc or pe_node. */
const char *reason_text(const struct inquiry *q, const pe_rsc *rsc, const pe_node *node);

#endif
