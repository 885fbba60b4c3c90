/* What crm_resource --restart waits for, by the names that it prints. The forecast of a plan says what stops,
 * and the progress of that plan says whether the cluster still works on it, as for quorate. */
#ifndef TOOLS_RESTART_WAIT_H
#define TOOLS_RESTART_WAIT_H

#include <glib.h>

#include "pengine/pengine.h"

typedef struct restart_wait restart_wait_t;

struct restart_subject {
    const char *id;   /* as configured; of a member of a cloned group, it means all instances */
    const char *node; /* only what runs there; NULL: wherever it runs */
    bool promoted;    /* only the promoted role there */
};

/* Whether something of the subject is active; with managed, something that the cluster manages. */
bool subject_is_active(const pe_sched *s, const struct restart_subject *subject, bool managed);

/* before: the CIB without the restart, which it takes. held: the <configuration> that is to stop the subject.
 * What of the subject that does not stop is not awaited, and is added to left_alone as texts for g_free(). */
restart_wait_t *wait_new(xmlNode *before, struct iso_now now, const xmlNode *held,
                         const struct restart_subject *subject, GPtrArray *left_alone);
void wait_free(restart_wait_t *w);
bool wait_stops_subject(const restart_wait_t *w);
/* The timeouts of the operations that start it again, added up. */
unsigned wait_limit_s(const restart_wait_t *w);

struct wait_look {
    GPtrArray *names; /* of the resources that are awaited, as users know them; the caller's */
    bool has_subject; /* one of those belongs to the subject */
    bool has_work;    /* the cluster has yet to do something for the restart */
    bool is_hopeless; /* something keeps failing, or only an administrator can help */
};

/* What has yet to stop, and what has yet to come back. */
struct wait_look wait_stopping(restart_wait_t *w, xmlNode *cib, struct iso_now now);
struct wait_look wait_starting(restart_wait_t *w, xmlNode *cib, struct iso_now now);

#endif
