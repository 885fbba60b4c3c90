/* Services: the resources that users care for, where their instances run, and what became of them. */
#ifndef ANALYSIS_PLAY_SERVICES_H
#define ANALYSIS_PLAY_SERVICES_H

#include <glib.h>

#include "pengine/pengine.h"

/* Where an instance of a service runs: a primitive, a group, an instance of a clone or bundle. */
struct place {
    const char *node;
    enum pcmk_role role;
    uint32_t active;  /* resources of the instance that run there */
    const char *host; /* of a guest node, where its container runs; otherwise the same node */
};
struct places {
    GArray *v;             /* struct place, in order of nodes and roles */
    uint32_t active, best; /* resources that run; the most in one place */
    bool promoted;
};
/* Names of nodes are those of lasting, which outlives the result; s: an unpacked cluster. */
struct places places_of(const pe_rsc *service, const pe_sched *lasting);
/* Of one service that would consist of the primitives of s for which the test holds. */
typedef bool (*primitive_test)(const pe_rsc *r, const void *arg);
struct places places_of_primitives(const pe_sched *s, primitive_test test, const void *arg);
void places_free(struct places *p);
bool places_equal(const struct places *a, const struct places *b);
void places_add_xml(xmlNode *service, const struct places *p);

enum outcome {
    OUTCOME_NONE,
    OUTCOME_MOVES,
    OUTCOME_RESTARTS,
    OUTCOME_REDUCED,
    OUTCOME_STOPS,
    OUTCOME_STARTS,
    OUTCOME_DISABLED, /* it stops, wholly or in part, as it would without the failure */
};
const char *outcome_text(enum outcome outcome);
enum outcome outcome_of(const pe_rsc *service, const struct places *before, const struct places *after,
                        bool interrupted);

bool is_service(const pe_rsc *top);
/* Top-level resources that are there for users: no fence devices, no connections, nothing orphaned.
 * pe_rsc *, in order of the configuration; the caller's. */
GPtrArray *services_of(const pe_sched *s);
const char *service_kind(const pe_rsc *service);

#endif
