/* The one rule for whether an agent holds a replica fit for promotion. */
#ifndef PE_FITNESS_H
#define PE_FITNESS_H

#include <glib.h>

#include "pengine/pengine.h"

enum pe_fitness {
    PE_UNRATED, /* no node has a score for this resource: constraints alone choose what is promoted */
    PE_UNFIT,   /* its score is 0 or negative, or it has none although another node has one */
    PE_FIT,
};

/* An instance of a promotable clone, or of the promotable primitive in a bundle, on one node. */
struct pe_rating {
    const pe_rsc *instance;
    const pe_node *node; /* in a bundle: the replica's own node */
    const pe_node *host; /* in a bundle: where its container runs, or NULL; otherwise the same node */
    bool has_score;
    int score; /* as the agent has set it, without constraints */
    enum pe_fitness fitness;
};

/* The cluster must be unpacked. It may have decided. */
struct pe_rating pe_rate(pe_sched *s, const pe_rsc *instance, const pe_node *n);
/* struct pe_rating: the active instances of a clone or bundle, by the names of their hosts. It is empty if
 * the resource is not promotable. To g_array_unref(). */
GArray *pe_ratings(pe_sched *s, const pe_rsc *r);

#endif
