/* What the files of this folder share. A trace follows one planned action back to its root cause, along what
 * the scheduler has noted, and says a clause for each step. The clauses are read later, so they are in the
 * past tense. A trace that cannot go on ends without a root; it never guesses. */
#ifndef PE_REASONS_TRACE_H
#define PE_REASONS_TRACE_H

#include "analysis/diagnosis/parts.h"
#include "lib/common/text.h"

/* What is kept of one decision, to compare the next one with. */
struct snapshot {
    char *version;           /* of the configuration; NULL: there was no decision */
    GHashTable *constraints; /* id -> hash */
    guint all_constraints;   /* their sum */
    GHashTable *absent;      /* names of the unavailable nodes -> the words for their return */
    GHashTable *health;      /* names of nodes -> their health scores, unless 0 */
    GHashTable *rules;       /* "RULE RESOURCE" -> " NODE NODE ", where it applied */
    GHashTable *failures;    /* "RESOURCE NODE": failures kept that outermost resource from the node */
};

/* The snapshots of the previous decision and of this one. */
struct comparison {
    const struct snapshot *before, *now;
};

struct trace {
    struct reader *reader;
    const struct comparison *compared;
    pe_sched *s;
    GString *text;
    const char *news; /* what has just changed in the status, or NULL */
    enum pe_why root;
    const char *source;    /* the constraint at the root, or NULL */
    const pe_rsc *follows; /* the member of its group with which the chain begins, or NULL */
    size_t last_clause;    /* where it begins in the text */
    bool planned;          /* an administrator's change or command has asked for it */
    unsigned steps;
};

/* ---- trace.c ---- */

void trace_say(struct trace *t, const char *format, ...) G_GNUC_PRINTF(2, 3);
/* Says the clause in the past tense of its row, and makes it the root. */
void trace_cause(struct trace *t, struct clause clause);
/* The same with words that no row has. */
#define trace_end(t, root_, ...) ((t)->root = (root_), trace_say((t), __VA_ARGS__))
/* Counts a step to another resource. False: the chain is too long, or a circle. */
bool trace_may_step(struct trace *t);
/* Says that what follows `member` in its group depends on it. */
void trace_group(struct trace *t, const pe_rsc *member);
/* The first primitive within r for which the test holds, or NULL. */
typedef bool (*primitive_test)(const pe_rsc *primitive, const void *arg);
const pe_rsc *trace_find(struct trace *t, const pe_rsc *r, primitive_test test, const void *arg);
/* The required action of r with that task; n NULL: on any node. Or NULL. */
const pe_action *trace_required(const pe_rsc *r, enum pcmk_task task, const pe_node *n);

/* ---- news.c ---- */

struct snapshot news_gather(pe_sched *s);
void news_clear(struct snapshot *snapshot);
bool news_of_configuration(const struct comparison *compared);
/* Whether the constraint was added or changed since the previous decision. */
bool news_of_constraint(const struct comparison *compared, const char *id);
/* These set t->news: if n has just become available; also if r may just have been let onto contest.to. */
void news_of_node(struct trace *t, const pe_node *n);
void news_of_contest(struct trace *t, const pe_rsc *r, struct contest contest);

/* ---- causes.c: each returns false, and says nothing, if there is no such cause ---- */

bool trace_node(struct trace *t, const pe_node *n);
bool trace_quorum(struct trace *t);
bool trace_disabled(struct trace *t, const pe_rsc *r, enum pcmk_role role);
bool trace_failure(struct trace *t, const pe_rsc *r, const pe_node *n);
bool trace_failure_inside(struct trace *t, const pe_rsc *r);
/* These are for a note that has shown the cause already. */
void trace_failure_note(struct trace *t, const pe_rsc *r, const struct pe_note *note);
void trace_tickets(struct trace *t, const pe_rsc *r);
void trace_capacity(struct trace *t, const pe_rsc *r, const pe_node *n);
void trace_instances(struct trace *t, const pe_rsc *r);
void trace_multiple(struct trace *t, const pe_rsc *r);
/* Why the primitive is stopped or demoted on n, apart from orderings. */
bool trace_own_cause(struct trace *t, const pe_rsc *r, const pe_node *n);

/* ---- orderings.c ---- */

/* Why that action of a primitive is required, or cannot run. */
void trace_action(struct trace *t, const pe_action *a);

/* ---- placement.c ---- */

void trace_not_placed(struct trace *t, const pe_rsc *r, const pe_node *n);
void trace_not_promoted(struct trace *t, const pe_rsc *r, const pe_node *n);

/* ---- locations.c ---- */

void trace_location(struct trace *t, struct factor f, struct contest contest);
/* No constraint lets r run on n, in a cluster that is not symmetric. */
void trace_not_allowed(struct trace *t, const pe_rsc *r, const pe_node *n);
/* "location constraint ID"; the node's name with the values that the rule reads there. */
const char *trace_location_name(const struct trace *t, const pe_location *c);
const char *trace_location_node(const struct trace *t, const pe_location *c, const pe_node *n);
/* " (subject to rule ID)" if a rule decides on that meta-attribute of r, else "". */
const char *trace_meta_rule(const struct trace *t, const pe_rsc *r, const char *name);

#endif
