/* The rules of one health check (health.h). */
#include "config.h"
#include "lrmd/core/health.h"

#include "lib/common/config/secrets.h"
#include "lib/common/must_hold.h"
#include "lib/common/text.h"

static constexpr unsigned ANSWER_LEAST_MS = 1000; /* also if less is left until a timeout */
static constexpr unsigned START_POLL_LEAST_MS = 20;
static constexpr unsigned START_POLL_MOST_MS = 250;
static constexpr unsigned BATCH_MS = 500; /* checks that pass are tried together, which saves wake-ups */
static constexpr int PATH_SHOWN = 100;    /* bytes */

static void restart_count(struct health *health)
{
    health->failures = 0;
}

void health_unprove(struct health *health)
{
    health->is_proven = health->is_expired = false;
}

void health_reset(struct health *health)
{
    health_unprove(health);
    restart_count(health);
    health->state = HEALTH_STATE_UNKNOWN;
    g_clear_pointer(&health->fault, g_free);
    health->is_trying = false;
    health->due_ms = 0;
}

void health_configure(struct health *health, const char *url, unsigned timeout_ms)
{
    if (!same_text(health->url, url)) {
        health_reset(health);
        replace_text(&health->url, url);
        g_free(health->digest);
        health->digest = url != nullptr ? health_url_digest(url) : nullptr;
    }
    health->is_expired = health->is_expired && timeout_ms <= health->timeout_ms;
    health->timeout_ms = timeout_ms;
}

/* When a failure ends the start or fails the monitor; HEALTH_NEVER: none is in sight. */
static long long deadline_of(const struct health *health, const struct health_start *start)
{
    if (start != nullptr) {
        return start->deadline_ms;
    }
    bool is_counting = health->is_proven && !health->is_expired && health->failures > 0;

    return is_counting ? health->since_ms + health->timeout_ms : HEALTH_NEVER;
}

/* An answer gets half of the timeout, so that one slow answer cannot use it up. */
unsigned health_begin(struct health *health, const struct health_start *start, long long now_ms)
{
    must_hold(!health->is_trying, "a health check has one attempt at a time");
    if (health->due_ms != 0 && now_ms > health->due_ms + HEALTH_PAUSE_MS) {
        restart_count(health);
    }
    long long left_ms = MAX(deadline_of(health, start) - now_ms, ANSWER_LEAST_MS);
    unsigned limit_ms = (unsigned)MIN(health->timeout_ms / 2, left_ms);

    health->is_trying = true;
    health->began_ms = now_ms;
    health->due_ms = now_ms + limit_ms;
    return limit_ms;
}

long long health_wake_ms(const struct health *health)
{
    return health->is_trying ? health->due_ms + HEALTH_PAUSE_MS : health->due_ms;
}

bool health_abandon(struct health *health, long long now_ms)
{
    if (!health->is_trying || now_ms < health_wake_ms(health)) {
        return false;
    }
    restart_count(health);
    health->is_trying = false;
    health->due_ms = 0;
    return true;
}

/* The query is left out, since it may have a token. */
static char *fault_of(const char *url, struct check_answer answer)
{
    g_autoptr(GUri) uri = health_url_parse(url, nullptr);
    const char *path = g_uri_get_path(uri);
    g_autofree char *port = g_strdup_printf("port %d", g_uri_get_port(uri));
    g_autofree char *page = secret_hide_inside(strlen(path) > 1 ? path : port);

    switch (answer.outcome) {
    case CHECK_BAD_STATUS: return g_strdup_printf("%.*s has answered %d", PATH_SHOWN, page, answer.status);
    case CHECK_SILENT: return g_strdup_printf("%.*s has not answered", PATH_SHOWN, page);
    case CHECK_BROKEN: return g_strdup_printf("%.*s has given no valid answer", PATH_SHOWN, page);
    case CHECK_REFUSED: return g_strdup_printf("%s has refused connections", port);
    case CHECK_NO_TLS: return g_strdup_printf("%s has failed the TLS handshake", port);
    case CHECK_FOREIGN: return g_strdup_printf("%s is no address of that node", g_uri_get_host(uri));
    case CHECK_UNABLE: return g_strdup(CHECKER_NAME " does not work");
    case CHECK_PASSED: break;
    }
    return nullptr;
}

/* A failure is the service's only if the request could be made. */
static void judge(struct health *health, enum check_outcome outcome, long long now_ms)
{
    if (outcome == CHECK_PASSED || outcome == CHECK_FOREIGN || outcome == CHECK_UNABLE) {
        restart_count(health);
        health->is_expired = false;
        health->is_proven = health->is_proven || outcome == CHECK_PASSED;
        health->state = outcome == CHECK_PASSED ? HEALTH_STATE_PASSING : HEALTH_STATE_UNABLE;
        return;
    }
    if (health->failures++ == 0) {
        health->since_ms = health->began_ms;
    }
    if (!health->is_proven) {
        health->state = HEALTH_STATE_UNPROVEN;
    } else if (health->failures > 1) {
        health->state = HEALTH_STATE_FAILING;
        health->is_expired = health->is_expired || now_ms - health->since_ms >= health->timeout_ms;
    }
}

/* A start is tried often at first, and then after a tenth of the time for which it has waited. */
static long long next_attempt_ms(const struct health *health, const struct health_start *start,
                                 long long now_ms)
{
    if (start != nullptr) {
        return now_ms + CLAMP((now_ms - start->since_ms) / 10, START_POLL_LEAST_MS, START_POLL_MOST_MS);
    }
    unsigned interval_ms = MIN(HEALTH_INTERVAL_MS, health->timeout_ms / 2);
    long long due_ms = health->began_ms + interval_ms;

    return health->state == HEALTH_STATE_PASSING && interval_ms > BATCH_MS ? due_ms - due_ms % BATCH_MS
                                                                           : due_ms;
}

bool health_end(struct health *health, struct check_answer answer, const struct health_start *start,
                long long now_ms)
{
    must_hold(health->is_trying, "an answer belongs to an attempt");
    if (answer.outcome != CHECK_PASSED && health_abandon(health, now_ms)) {
        return false;
    }
    health->is_trying = false;
    g_free(health->fault);
    health->fault = answer.outcome != CHECK_PASSED ? fault_of(health->url, answer) : nullptr;
    judge(health, answer.outcome, now_ms);

    long long due_ms = next_attempt_ms(health, start, now_ms), deadline_ms = deadline_of(health, start);

    health->due_ms = MAX(now_ms, deadline_ms > now_ms ? MIN(due_ms, deadline_ms) : due_ms);
    return true;
}

char *health_reason(const struct health *health, long long now_ms)
{
    return g_strdup_printf("%s for %lld s", health->fault, MAX(1, (now_ms - health->since_ms + 500) / 1000));
}
