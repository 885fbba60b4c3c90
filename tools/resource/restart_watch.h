/* What a restart waits for: its subject, and what has to stop with it. The rest of the cluster may be as busy
 * as it likes. This reads the scheduler's decisions, and changes nothing. */
#ifndef TOOLS_RESTART_WATCH_H
#define TOOLS_RESTART_WATCH_H

#include <glib.h>

#include "pengine/pengine.h"

typedef struct restart_watch restart_watch_t;

struct restart_subject {
    const char *id;   /* as configured; of a member of a cloned group, it means all instances */
    const char *node; /* only what runs there; NULL: wherever it runs */
    bool promoted;    /* only the promoted role there */
};

/* before: the decision on the cluster without the restart. NULL: nothing of the subject is active. */
restart_watch_t *watch_new(pe_sched *before, const struct restart_subject *subject);
void watch_free(restart_watch_t *w);
/* False: all of the subject that is active is unmanaged. */
bool watch_is_managed(const restart_watch_t *w);
/* after: the decision on the same status, with the change that is to stop the subject. Returns whether that
 * stops any of it. The rest is not awaited, and is added to left_alone as texts for g_free(). */
bool watch_plan(restart_watch_t *w, pe_sched *after, GPtrArray *left_alone);

struct watch_look {
    GPtrArray *names;    /* of the resources that are awaited, as users know them; the caller's */
    unsigned instances;  /* how many of their primitives are awaited */
    bool subject;        /* one of those belongs to the subject */
    bool has_work;       /* for one of them, an action is scheduled or under way */
    bool keeps_failing;  /* something that the restart concerns has failed more often than there are nodes */
    uint32_t longest_ms; /* of their timeouts for a start, stop or promotion */
};

/* now: a decision. What has yet to stop, and what has yet to come back. */
struct watch_look watch_stopping(restart_watch_t *w, pe_sched *now);
struct watch_look watch_starting(restart_watch_t *w, pe_sched *now);

#endif
