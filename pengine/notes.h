/* What the scheduler notes about its scores while it decides, if pe_input.keep_notes asks for it. The
 * diagnosis reads the notes; no decision depends on them. */
#ifndef PE_NOTES_H
#define PE_NOTES_H

#include <stdint.h>

enum pe_why {
    WHY_LOCATION,   /* source: the constraint, its rule, or the node health strategy */
    WHY_PRIMARY,    /* colocation: the resource is its dependent */
    WHY_DEPENDENT,  /* colocation: the resource is its primary */
    WHY_NO_PARTNER, /* other: an interleaved clone that has no instance for this one to start after */
    WHY_STICKINESS,
    WHY_UNMANAGED,
    WHY_PROMOTION_SCORE, /* source: the node attribute, in notes of promotion */
    WHY_TO_BE_STOPPED,
    WHY_ORPHAN,
    WHY_ORPHAN_INSTANCE,
    WHY_FREEZE,
    WHY_LOCKED,
    WHY_THRESHOLD, /* from here to WHY_ON_FAIL_STOP: failures */
    WHY_STOP_FAILED,
    WHY_HARD_ERROR,
    WHY_FATAL_ERROR,
    WHY_NOT_INSTALLED,
    WHY_PROBE,
    WHY_ON_FAIL_MIGRATE,
    WHY_ON_FAIL_STOP,
    WHY_MULTIPLE_ACTIVE,
    WHY_EXCLUSIVE,
    WHY_NOT_NESTED,
    WHY_NOT_ON_REMOTE,
    WHY_CONTAINER_ONLY,
    WHY_TICKET,
    WHY_TICKET_STANDBY,
    WHY_TICKET_PROMOTION,
    WHY_CAPACITY,
    WHY_ENOUGH,
    WHY_ENOUGH_THERE,
    WHY_UNAVAILABLE,
    WHY_PARENT_NOT_ALLOWED,
    WHY_PARENT_BANNED,
    WHY_REMOTE_LOST,
    WHY_COUNT
};

/* Why a resource is stopped whatever its scores are, apart from failures. It is always noted. */
enum pe_upset { UPSET_NONE, UPSET_PARAMETERS, UPSET_AGENT, UPSET_MIGRATION, UPSET_MULTIPLE };

/* One contribution to a score. */
struct pe_note {
    enum pe_why why;
    int before, added, after;
    const struct pe_node *node; /* NULL: the resource gets no node, whatever its scores are */
    const char *source;
    const struct pe_colocation *colocation;
    const struct pe_rsc *other;
};

struct pe_notes {
    struct pe_note *v; /* oldest first */
    uint32_t n, cap;
};

/* What notes about a single score end with. */
static inline int pe_noted_score(const struct pe_notes *notes)
{
    return notes->n > 0 ? notes->v[notes->n - 1].after : 0;
}

#endif
