/* Carries out a plan, compares what happens with it, and takes a change back that has taken a service down
 * (doc/design/plans.md). Pure: it reaches the cluster, the clock and the user only through its caller. */
#ifndef PE_EXECUTION_H
#define PE_EXECUTION_H

#include "analysis/execution/progress.h"

/* Each int is 0 or a negative errno. */
struct cluster_access {
    /* The CIB as it is now, until release(). checks_view: it finds out whether the user sees all of it. */
    int (*read)(void *arg, bool checks_view, struct plan_input *input);
    void (*release)(const struct plan_input *input);
    /* Whether the CIB has another version now; also if that cannot be found out. */
    bool (*has_changed)(void *arg, const xmlNode *cib);
    bool (*dc_is_idle)(void *arg, const xmlNode *cib);
    /* For observation_take_history(). It may be NULL, and may return NULL. */
    GHashTable *(*fencings)(void *arg);

    /* -EAGAIN: the configuration is no longer that of the input. -EINPROGRESS: the change is in effect, but
     * not known to be durable. */
    int (*write)(void *arg, const struct plan_input *input, const xmlNode *configuration);
    bool (*is_durable)(void *arg);
    /* Asks a daemon for the step's request. NULL, or a sentence to g_free(), with the cause in *rc. */
    char *(*request)(void *arg, const struct plan_input *input, const struct step *step, int *rc);
    /* After each write or request. What is temporary is in neither <configuration>. */
    void (*has_written)(void *arg, const xmlNode *before, const xmlNode *after);
    /* Adds the steps that revert all that has_written() was told, or refuses. */
    void (*add_reversal)(void *arg, plan_t *plan);

    int64_t (*clock_us)(void *arg);       /* monotonic */
    bool (*pause)(void *arg, int64_t us); /* false: the user has interrupted the command, now or earlier */
    void (*say)(void *arg, const char *line);
    void (*show_forecast)(void *arg, const char *heading, const plan_t *plan);
    void *arg;
};

struct execution_options {
    bool force;         /* as for plan_is_refused() */
    bool accepts_worse; /* a later forecast needs no confirmation, and only has to be allowed */
    bool goes_back;     /* the change is one of those that are taken back */
    bool keeps;         /* but the user wants it left */
    unsigned timeout_s; /* of each step; 0: by the timeouts of its operations */
    unsigned stable_s;  /* for which nothing may fail afterwards */
};

enum execution_end : uint8_t {
    EXECUTION_DONE,
    EXECUTION_FAILED,
    EXECUTION_REFUSED, /* a later step was */
    EXECUTION_TIMED_OUT,
    EXECUTION_CONFLICT, /* the configuration is no longer that of the plan, and nothing was done */
    EXECUTION_OUTDATED, /* it has stopped before a step whose forecast is worse than the confirmed one */
};

enum way_back : uint8_t { BACK_NOT_NEEDED, BACK_DONE, BACK_KEPT, BACK_REFUSED, BACK_FAILED };

/* One thing that has happened. */
struct execution_event {
    const char *subject; /* a service or a node */
    const char *text;    /* sentences */
    bool is_forecast;
    bool is_over;    /* the service is back, or the node has been fenced */
    int64_t seconds; /* of an interruption */
};

/* Its texts live as long as the plan. */
struct execution_result {
    enum execution_end end;
    int rc; /* of the write or request that has failed; else 0 */
    bool changed;
    enum way_back way_back;
    bool is_notable;                         /* there is more to say than that it is done */
    char *message;                           /* all of it in lines, without a last newline */
    GArray *failures;                        /* struct observed_failure, of the services that it concerns */
    GArray *fencings, *interruptions, *down; /* struct execution_event */
};

/* The plan must have a step. Its input is the CIB to which the first step is written. */
struct execution_result plan_execute(plan_t *plan, const struct cluster_access *access,
                                     const struct execution_options *options);
void execution_result_clear(struct execution_result *result);
const char *way_back_name(enum way_back way_back); /* such as "refused"; NULL for BACK_NOT_NEEDED */

#endif
