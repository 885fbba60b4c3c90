/* The rules that decide which configuration wins, and when a change is durable (doc/terms.md). Pure, and
 * without state: tests/unit/cib/test_cib_term_cases.c explores these very functions. */
#ifndef CIB_STAMP_H
#define CIB_STAMP_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include "cib/document/version.h"

/* Changes by administrators that a copy remembers. */
#define STAMP_MARKS 64u

enum term_kind {
    TERM_MAJORITY, /* of nodes that share a disk with every other majority */
    TERM_HALF,     /* of exactly half of the votes: two_node, a quorum device, a tie breaker */
    TERM_QUORUM,   /* of any other quorum: a new disk, last_man_standing */
    TERM_FOREIGN,  /* the copy was changed by something that keeps no stamp */
};

struct term {
    long long number; /* even for a majority */
    enum term_kind kind;
    uint32_t nodelist; /* hash of the nodes that could vote */
    long long after;   /* of a half: the last majority's term in which the copy was committed */
};

/* Of a change by an administrator. The count orders changes that leave the epoch alone. */
struct place {
    long long epoch, count;
};

struct stamp {
    struct term term;       /* of the last change that was made with quorum */
    struct place committed; /* that change */
    struct place changed;   /* the last change, with or without quorum */
    uint64_t mark;          /* hash of all changes; 0 = there was none */
};

/* What a CIB manager tells the others in an exchange. */
struct offer {
    const char *node;
    struct stamp stamp;
    long long promised; /* the last majority's term that it took part in; 0 = none, as on a new disk */
    struct cib_version version;
    bool has_status, had_quorum;
    unsigned votes, total; /* its own, and those of all configured nodes */
    uint32_t nodelist;
};

/* >0 when a wins, <0 when b does, 0 when either will do. */
int stamp_compare(const struct offer *a, const struct offer *b);
bool stamp_equal(const struct stamp *a, const struct stamp *b);

/* The term of an exchange among these managers, in which that stamp won. */
struct term stamp_next_term(const struct offer *offers, size_t count, const struct stamp *winner);
/* A manager that has the winning copy, of that epoch, enters the term. */
void stamp_enter_term(struct stamp *stamp, long long *promised, const struct term *term, long long epoch);
/* An administrator's change with this hash has left the configuration at that epoch. */
void stamp_change(struct stamp *stamp, long long epoch, uint64_t hash);
/* All changes of a copy of that epoch count as made with quorum, in this term. */
void stamp_commit(struct stamp *stamp, const struct term *term, long long epoch);
/* Likewise those of an earlier state of the copy, which is on all disks of the term. */
void stamp_commit_saved(struct stamp *stamp, const struct term *term, long long epoch, struct place saved);
/* So many managers with stamps commit in this term only what all of them have on disk. */
bool stamp_saves_first(const struct term *term, size_t managers);
/* Managers with so many of the total votes have a change on disk; all: nobody else is there to write it. */
bool stamp_is_durable(unsigned saved, unsigned total, bool all);

uint64_t stamp_hash(uint64_t hash, const char *text);

/* ---- as text (cib.md §7.6); what is returned is for g_free(), and malformed text changes nothing ---- */

/* The marks before a stamp's own, newest first; 0 ends them. */
struct past {
    uint64_t marks[STAMP_MARKS];
};

/* past may be NULL. */
char *stamp_text(long long promised, const struct stamp *stamp, const struct past *past);
bool stamp_parse(const char *text, long long *promised, struct stamp *stamp, struct past *past);

#endif
