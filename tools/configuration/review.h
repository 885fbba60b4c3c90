/* What the scheduler and the advice say of a configuration, wherever its resources run. Pure. */
#ifndef CONFIGURATION_REVIEW_H
#define CONFIGURATION_REVIEW_H

#include "analysis/advice/advice.h"

/* A configuration as the scheduler has read it. */
struct review {
    xmlNode *cib;
    pe_sched *model;
    GPtrArray *errors; /* the scheduler's messages */
};

/* cib: without histories, as schema_as_scheduled() gives it. The review takes it. */
struct review *review_new(xmlNode *cib, struct iso_now now);
void review_free(struct review *review);
typedef struct review review_t;
G_DEFINE_AUTOPTR_CLEANUP_FUNC(review_t, review_free)

/* Whether only the later configuration is larger than the scheduler supports. */
bool review_passes_limit(const struct review *before, const struct review *after);

/* struct advice, without remedies: all that the later configuration gets. What the earlier one does not get
 * is also added to the set new. */
GPtrArray *review_advice(const struct review *before, const struct review *after,
                         const struct advice_host *host, GHashTable *new);

/* The following return what only the later configuration has, in arrays that own their elements. */

/* Texts. A circle of orders is among them. */
GPtrArray *review_new_errors(const struct review *before, const struct review *after);

/* Of the cluster if both are NULL. */
struct maintenance {
    const char *resource, *node;
};
/* struct maintenance: those that end. The names belong to before. */
GArray *review_ended_maintenances(const struct review *before, const struct review *after);

/* The ids of the top-level resources with a part that the cluster manages only afterwards. They belong to
 * before. */
GPtrArray *review_managed_again(const struct review *before, const struct review *after);

#endif
