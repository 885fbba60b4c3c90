/* The reader of the scheduler's notes. It answers with structures, which the diagnosis and the reasons
 * turn into causes. Pure. */
#ifndef PE_DIAGNOSIS_READER_H
#define PE_DIAGNOSIS_READER_H

#include <glib.h>

#include "pengine/assign/assign.h"

/* For one decision, that is, one run of the scheduler. Initialize it with s alone. */
struct reader {
    pe_sched *s;
    uint64_t work;         /* notes, actions and resources that have been looked at */
    GHashTable *orderings; /* outermost resource -> those that make it wait; made when needed */
};

/* ---- reader.c ---- */

void reader_clear(struct reader *reader);
bool is_within(const pe_rsc *r, const pe_rsc *ancestor); /* or is that itself */
/* Of an order constraint that makes `then` wait for `first` or for a part of it; or NULL. */
const pe_ordering *ordering_between(struct reader *reader, const pe_rsc *first, const pe_rsc *then);
/* Adds the ids of all constraints that make `then` wait for `first`, unless they are there. */
void add_ordering_ids(struct reader *reader, const pe_rsc *first, const pe_rsc *then, GPtrArray *ids);

/* Behind a WHY_LOCATION of r. Never NULL. */
const pe_location *location_of(const pe_sched *s, const pe_rsc *r, const struct pe_note *note);
/* Whether the scheduler has made c from a node's health. Every other one has a constraint. */
bool location_is_health(const pe_location *c);
bool location_is_allowing_rule(const pe_location *c);
/* A remote node that is down may have no #uname and no #id. Whether they would change the rule's result. */
bool location_misses_name(pe_sched *s, const pe_location *c, const pe_node *n);

/* What has written a location constraint, to judge by its id. The old bans are cli-standby-*. */
enum author { AUTHOR_UNKNOWN, AUTHOR_MOVE, AUTHOR_BAN, AUTHOR_OLD_BAN, AUTHOR_DRBD };
enum author author_of(const xmlNode *constraint);

/* Ends the id of a ban or a set with which quorate keeps a resource stopped, for a restart or a deletion. */
#define HOLD_SUFFIX "-held-by-quorate"
bool is_hold(const char *id); /* false for NULL */
/* A hold, or a move with an end date. A command of quorate removes both before it ends. */
bool is_temporary(const xmlNode *element);

struct attribute_read {
    const char *name;
    const char *value; /* masked if it is a secret; NULL: not defined */
    bool is_built_in;
    bool is_shown; /* false: it only identifies the node, or its name depends on an rsc-pattern */
};

/* struct attribute_read: those of n that c depends on, each once. The array is the caller's. */
GArray *attributes_read(const pe_location *c, const pe_node *n);

/* ---- scores.c ---- */

/* A resource has lost the node `from` to the node `to`. With one of them NULL, the other is judged alone. */
struct contest {
    const pe_node *from, *to;
};

/* What one constraint or other source has added to the scores of a contest's nodes. */
struct factor {
    const pe_rsc *rsc;
    const struct pe_note *note; /* one of its notes; NULL: there is no such factor */
    int from, to;
    const pe_colocation *via; /* of a dependent: the last colocation constraint on the way to it, or NULL */
    bool is_reversed;         /* a negative colocation on that way has swapped the contest's nodes */
};

/* The note that has ruled n out; or NULL. */
const struct pe_note *scores_ban(struct reader *reader, const pe_rsc *r, const pe_node *n);
/* The factor that speaks most against contest.from: in r's scores; in those of the resources that the
 * colocation makes depend on its primary; in the promotion of two instances, of which winner may be NULL. */
struct factor scores_strongest(struct reader *reader, const pe_rsc *r, struct contest contest);
struct factor scores_of_dependents(struct reader *reader, const pe_colocation *c, struct contest contest);
struct factor scores_of_promotion(struct reader *reader, const pe_rsc *loser, const pe_rsc *winner,
                                  struct contest contest);
/* The factor that gave a dependent the score which it has passed on in that WHY_DEPENDENT. */
struct factor scores_behind(struct reader *reader, const struct pe_note *note);

#endif
