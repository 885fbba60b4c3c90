/* The calls of an agent that one execution of an operation needs. Most need one. A probe and a stop also look
 * for the service with each set of values that is remembered for it (doc/design/values.md). */
#ifndef LRMD_SEARCH_H
#define LRMD_SEARCH_H

#include "lib/services/services.h"
#include "lrmd/core/value_sets.h"

/* The added calls share what is left of the operation's timeout, but at least this much. The monitors
 * that check failed stops get that once more. Otherwise a slow call would make the next one fail. */
static constexpr unsigned SEARCH_LEAST_MS = 5000;

/* One call of an agent. */
struct lrmd_call {
    struct lrmd_agent agent;
    const char *action;
    GHashTable *params;
    unsigned timeout_ms; /* 0: no limit */
};

typedef struct search search_t;

/* asked: the call that the client has requested. Its parts and rsc_id must outlive the search. */
search_t *search_begin(value_store_t *store, const char *rsc_id, struct lrmd_call asked, unsigned interval_ms,
                       long long now_ms);
/* A probe with the remembered sets alone, for a resource that no client has asked about. */
search_t *search_begin_unasked(value_store_t *store, const char *rsc_id, struct lrmd_call asked,
                               long long now_ms);
void search_free(search_t *search); /* NULL is allowed */

/* The call to make now. It is valid until the next step. */
struct lrmd_call search_call(const search_t *search);
/* That call has ended with *result. Returns true if another one follows; *result is then empty. Otherwise
 * *result is that of the whole operation. */
bool search_step(search_t *search, svc_result_t *result, long long now_ms);
/* After the last step of a probe: the set with which the service was found, if it is not that of the request;
 * otherwise NULL. */
const struct value_set *search_found(const search_t *search);

#endif
