/* The rules that decide which configuration wins (doc/design/cib-stamps.md). Pure, and without state:
 * tests/unit/cib/test_cib_term_cases.c explores these very functions. */
#ifndef CIB_STAMP_H
#define CIB_STAMP_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include "cib/document/version.h"

/* A copy remembers so many changes by administrators. */
#define STAMP_MARKS 64u
/* It remembers so many terms whose commits it has, and as many others. */
#define STAMP_TERMS 32u

enum term_state {
    TERM_NO_MAJORITY, /* nothing is acknowledged in it, and all its commits count */
    TERM_OPEN,        /* a majority's, which may have acknowledged any of its commits */
    TERM_CLOSED,      /* a majority's, which is known to have acknowledged nothing beyond its limit */
};

/* What corosync.conf says of the cluster, as hashes; 0: not known. */
struct nodelist {
    uint32_t voters; /* the cluster's name, and the ids and votes of its nodes */
    uint32_t hosts;  /* their names and addresses */
};

/* The time between two exchanges of one partition. Its changes and commits are numbered steps, from 1. */
struct term {
    long long number; /* above those of all terms that its members knew; never used to choose a copy */
    uint64_t id;      /* random */
    enum term_state state;
    long long spare;          /* votes of its members beyond a majority */
    long long committed;      /* the last commit that this copy has, or 0 */
    long long acknowledged;   /* the last commit that is known to have reached a majority of the disks */
    long long limit;          /* the last commit that any copy was seen to have, until the term was closed */
    struct nodelist nodelist; /* with which it began */
    bool is_ancestor;         /* this copy descends from the one with which it began */
};

struct terms {
    unsigned length;
    struct term term[2 * STAMP_TERMS]; /* the highest number first */
};

/* The last majority's term that a node was a member of. It stays on the node when a copy is replaced. */
struct term_promise {
    long long number; /* 0: none, as on a new disk */
    uint64_t id;
    uint32_t voters; /* of its node list */
};

/* A mark is a hash of a change and of all before it; 0 stands for the empty configuration. */
struct stamp {
    struct term_promise promise;
    struct terms terms;
    uint64_t marks[STAMP_MARKS]; /* of the last changes, the newest first */
    uint64_t committed;          /* the last change that was, or may have been, made with quorum */
    uint64_t foreign;            /* the last change by something that keeps no stamp */
};

/* What a CIB manager tells the others in an exchange. */
struct offer {
    const char *node;
    struct stamp stamp;
    struct cib_version version;
    bool has_status, had_quorum;
    unsigned votes, total; /* its own, and those of all configured nodes */
    struct nodelist nodelist;
    uint64_t nonce;  /* random: its share of the next term's id */
    char digest[33]; /* of the configuration; empty if the copy has no such section */
};

struct verdict {
    const struct offer *winner;
    const struct offer *overruled; /* the copy of the highest version if that loses, else NULL */
    struct term term;              /* that begins now */
    struct term_promise promise;   /* for the members, if that is a majority's */
    struct terms terms;            /* for the winner's copy */
    uint64_t committed;            /* likewise */
};

/* The order of the offers makes no difference. count is at least 1. */
void stamp_decide(const struct offer *offers, size_t count, struct verdict *verdict);
/* Above 0 if a has the better status: it has one, it was in the later majority, its DC had quorum. */
int stamp_order_statuses(const struct offer *a, const struct offer *b);
/* A manager that has the winner's copy enters the term. */
void stamp_enter_term(struct stamp *stamp, const struct verdict *verdict);

void stamp_change(struct stamp *stamp, uint64_t mark);
/* Nobody knows whether the last change was made with quorum, or in which term. */
void stamp_change_is_foreign(struct stamp *stamp);
/* All changes of the copy count as made with quorum, at that step of the term. */
void stamp_commit(struct stamp *stamp, const struct term *term, long long step);
/* The commits of the term up to that step are on a majority of the disks. */
void stamp_acknowledge(struct stamp *stamp, const struct term *term, long long step);
/* Every change of the copy is known to be acknowledged, or is older than its stamp. */
bool stamp_is_acknowledged(const struct stamp *stamp);
bool stamp_has_mark(const struct stamp *stamp, uint64_t mark);
bool stamp_is_majority(unsigned long long votes, unsigned total);

uint64_t stamp_hash(uint64_t hash, const char *text);

/* ---- stamp_text.c (cib.md §7.6) ---- */

/* For g_free(). */
char *stamp_text(const struct stamp *stamp);
/* It also reads the formats that earlier releases have stored. Malformed text changes nothing. */
bool stamp_parse(const char *text, struct stamp *stamp);

#endif
