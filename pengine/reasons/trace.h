/* What the files of this folder share. A trace follows one planned action back to its root cause, along what
 * the scheduler has noted, and says a clause for each step. The clauses are read later, so they are in the
 * past tense. A trace that cannot go on ends without a root; it never guesses. */
#ifndef PE_REASONS_TRACE_H
#define PE_REASONS_TRACE_H

#include "pacemaker/common/text.h"
#include "pengine/diagnosis/parts.h"

enum root {
    ROOT_UNKNOWN,
    ROOT_FAILURE,
    ROOT_THRESHOLD,
    ROOT_MULTIPLE,
    ROOT_MIGRATION,
    ROOT_NODE,
    ROOT_QUORUM,
    ROOT_SHUTDOWN,
    ROOT_STANDBY,
    ROOT_DISABLED,
    ROOT_DELETED,
    ROOT_DEFINITION,
    ROOT_LOCATION,
    ROOT_RULE,
    ROOT_HEALTH,
    ROOT_COLOCATION,
    ROOT_ORDER,
    ROOT_PROMOTION_SCORE,
    ROOT_TICKET,
    ROOT_CAPACITY,
    ROOT_STICKINESS,
    ROOT_BALANCE,
    ROOT_INSTANCES,
    ROOTS
};

/* The facts of one decision that the next one is compared with. */
struct facts {
    char *version;           /* of the configuration; NULL: there was no decision */
    GHashTable *constraints; /* id -> hash */
    guint all_constraints;   /* their sum */
    GHashTable *absent;      /* names of the unavailable nodes -> the words for their return */
    GHashTable *health;      /* names of nodes -> their health scores, unless 0 */
    GHashTable *rules;       /* "RULE RESOURCE" -> " NODE NODE ", where it applied */
    GHashTable *failures;    /* "RESOURCE NODE": failures kept that outermost resource from the node */
};

/* What the traces of one decision share. */
struct decision {
    pe_sched *s;
    const struct facts *before, *now;
    GHashTable *orderings; /* outermost resource -> the order constraints' orderings that make it wait */
    uint64_t work;         /* notes, actions and resources that have been looked at */
};

struct trace {
    struct decision *d;
    pe_sched *s;
    GString *text;
    const char *news; /* what has just changed in the status, or NULL */
    enum root root;
    const char *source; /* the constraint at the root, or NULL */
    size_t last_clause; /* where it begins in the text */
    bool planned;       /* an administrator's change or command has asked for it */
    unsigned steps;
};

/* A resource has lost the node `from` to the node `to`. to is NULL if `from` is ruled out by itself. */
struct contest {
    const pe_node *from, *to;
};

/* ---- trace.c ---- */

void trace_say(struct trace *t, const char *format, ...) G_GNUC_PRINTF(2, 3);
#define trace_end(t, root_, ...) ((t)->root = (root_), trace_say((t), __VA_ARGS__))
/* Counts a step to another resource. False: the chain is too long, or a circle. */
bool trace_may_step(struct trace *t);
/* Says that what follows `member` in its group depends on it. */
void trace_group(struct trace *t, const pe_rsc *member);
const char *trace_score(const struct trace *t, int score);
/* The first primitive within r for which the test holds, or NULL. */
typedef bool (*primitive_test)(const pe_rsc *primitive, const void *arg);
const pe_rsc *trace_find(struct trace *t, const pe_rsc *r, primitive_test test, const void *arg);
/* The required action of r with that task; n NULL: on any node. Or NULL. */
const pe_action *trace_required(const pe_rsc *r, enum pe_task task, const pe_node *n);

/* ---- news.c ---- */

struct facts news_gather(pe_sched *s);
void news_clear(struct facts *facts);
bool news_of_configuration(const struct decision *d);
/* Whether the constraint was added or changed since the previous decision. */
bool news_of_constraint(const struct decision *d, const char *id);
/* These set t->news: if n has just become available; also if r may just have been let onto contest.to. */
void news_of_node(struct trace *t, const pe_node *n);
void news_of_contest(struct trace *t, const pe_rsc *r, struct contest contest);

/* ---- causes.c: each returns false, and says nothing, if there is no such cause ---- */

bool trace_node(struct trace *t, const pe_node *n);
bool trace_quorum(struct trace *t);
bool trace_disabled(struct trace *t, const pe_rsc *r, enum pcmk_role role);
bool trace_failure(struct trace *t, const pe_rsc *r, const pe_node *n);
bool trace_failure_inside(struct trace *t, const pe_rsc *r);
/* A note that needs no other resource or constraint to be understood. */
void trace_plain_note(struct trace *t, const pe_rsc *r, const struct pe_note *note);
/* Why the primitive is stopped or demoted on n, apart from orderings. */
bool trace_own_cause(struct trace *t, const pe_rsc *r, const pe_node *n);

/* ---- orderings.c ---- */

/* Why that action of a primitive is required, or cannot run. */
void trace_action(struct trace *t, const pe_action *a);

/* ---- placement.c ---- */

void trace_not_placed(struct trace *t, const pe_rsc *r, const pe_node *n);
void trace_not_promoted(struct trace *t, const pe_rsc *r, const pe_node *n);

/* ---- scores.c ---- */

/* What one constraint or other source has added to the scores of a contest's nodes. */
struct factor {
    const pe_rsc *rsc;
    const struct pe_note *note; /* one of its notes; NULL: there is no such factor */
    int from, to;
};

static inline int factor_weight(struct factor f)
{
    return f.to - f.from;
}

/* The note that has ruled n out; or NULL. */
const struct pe_note *scores_ban(struct trace *t, const pe_rsc *r, const pe_node *n);
/* The factor that speaks most against contest.from: in r's scores; in those of the resources that the
 * colocation makes depend on its primary; in the promotion of two instances, of which winner may be NULL. */
struct factor scores_strongest(struct trace *t, const pe_rsc *r, struct contest contest);
struct factor scores_of_dependents(struct trace *t, const pe_colocation *c, struct contest contest);
struct factor scores_of_promotion(struct trace *t, const pe_rsc *loser, const pe_rsc *winner,
                                  struct contest contest);

/* ---- locations.c ---- */

void trace_location(struct trace *t, struct factor f, struct contest contest);
/* No constraint lets r run on n, in a cluster that is not symmetric. */
void trace_not_allowed(struct trace *t, const pe_rsc *r, const pe_node *n);
/* Whether the scheduler has made c from a node's health. */
bool location_is_health(const pe_sched *s, const pe_location *c);
/* "location constraint ID"; the node's name with the values that the rule reads there. */
const char *trace_location_name(const struct trace *t, const pe_location *c);
const char *trace_location_node(const struct trace *t, const pe_location *c, const pe_node *n);
/* " (subject to rule ID)" if a rule decides on that meta-attribute of r, else "". */
const char *trace_meta_rule(const struct trace *t, const pe_rsc *r, const char *name);

#endif
