/* What the scheduler notes about its scores while it decides, if pe_input.keep_notes asks for it. The
 * diagnosis reads the notes; no decision depends on them. */
#ifndef PE_NOTES_H
#define PE_NOTES_H

#include <stdint.h>

enum pe_why {
#define CAUSE(name, ...) WHY_##name,
#include "pengine/causes.def"
#undef CAUSE
    WHY_COUNT
};

/* Why a resource is stopped whatever its scores are, apart from failures. It is always noted. */
enum pe_upset { UPSET_NONE, UPSET_PARAMETERS, UPSET_AGENT, UPSET_MIGRATION, UPSET_MULTIPLE };

/* One contribution to a score. */
struct pe_note {
    enum pe_why why;
    int before, added, after;
    const struct pe_node *node; /* NULL: the resource gets no node, whatever its scores are */
    const char *source;         /* WHY_LOCATION: the constraint, its rule, or the node health strategy */
    /* WHY_PRIMARY: the resource is its dependent. WHY_DEPENDENT: it is its primary. */
    const struct pe_colocation *colocation;
    const struct pe_rsc *other; /* WHY_NO_PARTNER: the clone that has no instance to start after */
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
