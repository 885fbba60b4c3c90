/* The rules of one health check: when it is tried, and what its answers prove (doc/design/hints.md). Times
 * are monotonic milliseconds. checks.h ties it to a resource's operations. */
#ifndef LRMD_HEALTH_H
#define LRMD_HEALTH_H

#include "lib/common/config/health_check.h"
#include "lrmd/checker/checker.h"

static constexpr unsigned HEALTH_INTERVAL_MS = 3000;
/* An attempt that begins or ends so much too late shows that this process or its machine has paused. */
static constexpr unsigned HEALTH_PAUSE_MS = 2000;
static constexpr long long HEALTH_NEVER = LLONG_MAX;

/* Only health.c changes it. */
struct health {
    char *url, *digest;
    unsigned timeout_ms;

    bool is_proven;  /* it has passed since the service may last have changed */
    bool is_expired; /* the monitor must fail */
    enum health_state state;
    char *fault;        /* of the last attempt, as in struct health_record; NULL: it has passed */
    unsigned failures;  /* in a row */
    long long since_ms; /* when the first of them began */

    bool is_trying;
    long long began_ms; /* the last attempt */
    long long due_ms;   /* of the next one, or of the answer while it is trying; 0: at once */
};

/* The URL is well-formed, or NULL for no check. Another URL has proven nothing. */
void health_configure(struct health *health, const char *url, unsigned timeout_ms);
/* The service may have changed. The attempt under way no longer counts. */
void health_reset(struct health *health);
/* The agent has found a failure. The attempts go on. */
void health_unprove(struct health *health);

/* A start that waits for the check. */
struct health_start {
    long long since_ms;    /* the agent's end */
    long long deadline_ms; /* or HEALTH_NEVER */
};

/* Begins an attempt, and returns the time that it may take. start may be NULL. */
unsigned health_begin(struct health *health, const struct health_start *start, long long now_ms);
/* Ends it. False if the answer came too late to count. */
bool health_end(struct health *health, struct check_answer answer, const struct health_start *start,
                long long now_ms);
/* Whether the attempt under way has been given up now, because no answer has come. */
bool health_abandon(struct health *health, long long now_ms);
/* When health_begin() or health_abandon() is next due. */
long long health_wake_ms(const struct health *health);

/* "/healthz has answered 500 for 15 s", after a failure. To g_free(). */
char *health_reason(const struct health *health, long long now_ms);

#endif
