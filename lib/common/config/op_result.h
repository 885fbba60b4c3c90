/* What the result of an operation means. The executor, the controller, the scheduler and the tools all ask
 * here; tests/unit/pacemaker/test_result_readers.c runs one table through them. */
#ifndef PCMK_OP_RESULT_H
#define PCMK_OP_RESULT_H

#include <stdbool.h>

#include "lib/common/results.h"
#include "lib/common/task.h"

struct op_result {
    bool is_probe;
    int status;       /* enum exec_status */
    int rc, expected; /* enum ocf_exit */
};

/* As messages name it. */
static inline const char *task_word(const char *task, unsigned interval_ms)
{
    return is_probe(task_named(task), interval_ms) ? "probe" : task;
}

/* A degraded service counts as a good one of its role. */
static inline int rc_undegraded(int rc)
{
    return rc == OCF_DEGRADED ? OCF_OK : rc == OCF_DEGRADED_PROMOTED ? OCF_RUNNING_PROMOTED : rc;
}

static inline bool rc_is_degraded(int rc)
{
    return rc_undegraded(rc) != rc;
}

/* The code says in which role the service is, and is not an error by itself. */
static inline bool rc_names_role(int rc)
{
    return rc == OCF_NOT_RUNNING || rc_undegraded(rc) == OCF_OK || rc_undegraded(rc) == OCF_RUNNING_PROMOTED;
}

/* The node lacks the agent, the software or its configuration. Of a probe, that counts as "stopped". */
static inline bool result_says_cannot_run(int status, int rc)
{
    return rc == OCF_NOT_INSTALLED || rc == OCF_INVALID_PARAM || status == EXEC_NOT_INSTALLED;
}

/* The operation has ended, and not as the cluster wanted. */
static inline bool result_is_unwanted(struct op_result result)
{
    int rc = rc_undegraded(result.rc);

    /* 1. There is no result. */
    if (result.status == EXEC_PENDING || result.status == EXEC_CANCELLED) {
        return false;
    }
    /* 2. The agent has not answered, or has answered with an error. */
    if ((result.status != EXEC_DONE && result.status != EXEC_ERROR) || !rc_names_role(rc)) {
        return true;
    }
    /* 3. A probe may find any role, unless a promoted instance has lost its promotion. */
    if (result.is_probe && (rc != OCF_OK || result.expected == OCF_NOT_RUNNING)) {
        return false;
    }
    return rc != result.expected;
}

/* The resource has failed, and its on-fail applies. */
static inline bool result_is_failure(struct op_result result)
{
    return result_is_unwanted(result) &&
           !(result.is_probe && result_says_cannot_run(result.status, result.rc));
}

#endif
