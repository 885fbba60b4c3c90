/* The health checks of an executor's resources, and what they do to starts and monitors
 * (doc/design/hints.md). A check belongs to a resource's name and to the client that has set it, so it
 * outlives a registration. */
#ifndef LRMD_CHECKS_H
#define LRMD_CHECKS_H

#include "lrmd/checker/checker.h"
#include "lrmd/core/lrmd_core.h"

typedef struct checks checks_t;

struct checks_ops {
    /* Make one attempt. checks_answer() follows with that ticket, but never from inside this function. False:
     * it cannot be made. */
    bool (*attempt)(void *arg, unsigned ticket, const char *url, unsigned limit_ms);
    /* (Re)start the one timer; expiry is checks_timer(). */
    void (*arm)(void *arg, unsigned ms);
    bool (*is_unit)(void *arg, const lrmd_rsc_t *rsc);
};

checks_t *lrmd_core_checks(const lrmd_core_t *core);

/* ---- events of the shell ---- */

/* The request lrmd_rsc_health. Returns lrmd_rc. */
int checks_set(checks_t *checks, const char *client_id, const xmlNode *request);
void checks_client_gone(checks_t *checks, const char *client_id);
void checks_timer(checks_t *checks);
void checks_answer(checks_t *checks, struct check_answer answer);
void checks_checker_lost(checks_t *checks); /* no attempt under way will be answered */

/* Whether the operation is a start that will wait for a check. */
bool checks_await(const checks_t *checks, const lrmd_op_t *op);

/* ---- for lrmd_core.c ---- */

checks_t *checks_new(lrmd_core_t *core, const lrmd_core_ops_t *ops, void *arg);
void checks_free(checks_t *checks);
void checks_op_queued(checks_t *checks, const lrmd_op_t *op);
void checks_op_begins(checks_t *checks, const lrmd_op_t *op);
/* The agent has ended with *result, which a check may turn into a failure. True: the operation goes on, and
 * *result is empty. It ends with another lrmd_core_ended(). */
bool checks_op_ended(checks_t *checks, lrmd_op_t *op, svc_result_t *result);
void checks_op_removed(checks_t *checks, const lrmd_op_t *op); /* it has ended for good, or was cancelled */

#endif
