/* The world around the fencers: the devices that a cluster has, and what they do to its hosts. */
#ifndef TESTS_SIM_CLUSTER_FENCING_H
#define TESTS_SIM_CLUSTER_FENCING_H

#include "tests/sim/cluster/cluster.h"

#include "stonithd/fencer/fencer.h"

#define FENCE_DEVICES_MAX 5U
#define FENCE_LEVELS_MAX 4U
#define PLUG_PREFIX "plug-" /* and the host's name: what a device with a map calls it */

enum device_kind {
    KIND_SWITCH,  /* cuts all power of a host */
    KIND_STRIP_A, /* cuts one of its two power supplies ... */
    KIND_STRIP_B, /* ... or the other */
    KIND_STORAGE, /* cuts it off from the data, until the host unfences itself */
    KIND_WATCHDOG /* fence_watchdog, which only names the hosts that have sbd */
};

/* How a fencer learns the targets of a device. */
enum device_naming { BY_HOST_LIST, BY_HOST_MAP, BY_AGENT_LIST, BY_AGENT_STATUS, NAMINGS };

enum device_health {
    WORKS,
    FAILS,          /* the agent exits with 1 */
    HANGS,          /* the agent is killed at its timeout */
    ACTS_AND_FAILS, /* the same two, although the device has acted */
    ACTS_AND_HANGS,
    HEALTHS
};

struct fence_device {
    const char *id; /* NULL ends the list */
    enum device_kind kind;
    enum device_naming naming;
    unsigned unwired;         /* a bit for each host that it cannot fence */
    unsigned banned;          /* a bit for each host that a constraint keeps it from */
    bool disabled;            /* its target-role is Stopped */
    char params[200];         /* further ones, as "name=value name=value" */
    unsigned timeout_s;       /* pcmk_reboot_timeout and pcmk_off_timeout, unless it is 0 */
    unsigned runs_needed;     /* if set, the agent lacks reboot, and only one in so many runs succeeds */
    unsigned runs[HOSTS_MAX]; /* of that agent, on each host */
    enum device_health health;
    unsigned flaky;   /* percent of its agent's runs during the faults that have another health */
    unsigned late_s;  /* it takes this much longer to act ... */
    unsigned waits_s; /* ... and its agent this much longer to answer */
    unsigned orders;  /* counts the runs of off and reboot */
};

#define KDUMP {.id = "Dump", .runs_needed = 4, .timeout_s = 60, .params = "pcmk_off_retries=8"},
#define TWO_STRIPS {.id = "A", .kind = KIND_STRIP_A}, {.id = "B", .kind = KIND_STRIP_B},

/* The last off or reboot of a host that a device was asked for. */
struct last_order {
    uint64_t at;
    const struct daemon *fencer; /* that runs the agent */
    uint32_t fencer_life;
    unsigned successes_before; /* the host's count of reports */
    bool agent_ended, agent_failed;
    bool met_migration;  /* to the target */
    uint64_t crossed_at; /* when a controller heard of its success, and had an open request of its own */
    bool timed_out;      /* a fencer has reported a timeout before the agent had ended */

    /* The fencer that may still repeat an earlier order, although the owner of that request is lost. */
    const struct daemon *overtaken;

    /* What the target has done before any fencer had reported a success. */
    bool target_returned; /* to a ring; the following only after that */
    bool target_served, target_was_cut;
};

struct fence_plan {
    struct fence_device devices[FENCE_DEVICES_MAX + 1];
    const char *levels[FENCE_LEVELS_MAX + 1]; /* the devices of each; NULL ends the list */
    const char *levels_target;                /* NULL: all nodes, by a pattern */
    unsigned priority_delay_s;
    bool long_timeout;   /* stonith-timeout is 900 s, not 30 s */
    uint64_t busy_until; /* when the last agent that switches will have ended */
    bool
        attended; /* of a seed: devices break, and an administrator restarts hosts that stay off or cut off */
    bool by_hand; /* ... and at times has a node rebooted with stonith_admin */

    struct last_order last_order[HOSTS_MAX + REMOTES_MAX];
    uint64_t fenced_by_hand_at[HOSTS_MAX + REMOTES_MAX];
    bool rebooted_itself[HOSTS_MAX + REMOTES_MAX]; /* its own fencer has ordered its last reboot */
    uint64_t device_fault_at; /* when an agent last failed, or a late device struck a node at work */
};

/* ---- fence_plans.c ---- */

/* Gives the world its own copy of the plan's devices, unless a seed has chosen them. */
void fence_plan_begin(struct world *c);
void fence_plan_configure(struct world *c, xmlNode *configuration);
struct fence_device *fence_device_find(struct world *c, const char *id); /* or NULL */
bool fence_device_reaches(const struct fence_device *device, const struct host *h);
char *fence_device_targets(struct world *c, const struct fence_device *device); /* a list or a map */

/* ---- fence_seeds.c ---- */

void plan_fencing(struct world *c);
void plan_pick_fencing(struct world *c); /* for some seeds */
void fence_faults_start(struct world *c);

/* ---- fence_agents.c ---- */

const char *fence_agent_of(const struct fence_device *device);
xmlNode *fence_agent_describe(const char *agent);
/* Leads to fenced_agent_ended(), unless the fencer is gone by then. */
void fence_agent_run(struct daemon *fencer, const fencer_run_t *run);
void fenced_agent_ended(struct daemon *d, unsigned run_id, const proc_result_t *end);

/* ---- power.c ---- */

/* The device acts after us, whatever becomes of the host that asked. */
void power_order(struct host *asker, enum device_kind kind, const char *action, struct host *target,
                 uint64_t us);
bool power_network_is_whole(const struct world *c);
void power_needs_reboot(struct host *h); /* nothing else will unfence it */
void power_repair(struct world *c);      /* the devices, and the hosts that they have cut off */

/* ---- fence_rehearsals.c ---- */

bool fence_rehearsal_run(struct world *c);

/* ---- fence_repeats.c ---- */

void fence_order_begins(struct host *asker, const struct host *target); /* fails the run if it is needless */
void fence_order_ends(const struct host *target, uint64_t began_at, bool ok);
void fence_success_meets_request(const struct host *target);
void fence_target_returns(const struct host *h);
void fence_target_is_cut(struct host *h);
void fence_result_is_reported(struct host *h, int op_status); /* before it is counted */

/* ---- fence_reports.c ---- */

void reports_operation_begins(struct world *c, const char *id);
void reports_see_message(struct host *sender, const xmlNode *msg); /* from one fencer to others */
void reports_check(struct host *reporter, const xmlNode *notification);
/* If a successful fencing of h was requested between these times, and was merged with an earlier one: when
 * that one was requested. Otherwise `from`. */
int64_t reports_first_request(const struct host *h, int64_t from, int64_t to);
void reports_target_returns(const struct host *h); /* to a ring */
/* Whether the latest request to fence h has no result yet, and h has returned since. */
bool reports_returned_since_request(const struct host *h);
/* Whether the fencer that took the request for that order has ended before it could report a success. */
bool reports_owner_was_lost(const struct host *h, uint64_t ordered_at);
/* Whether a fencing has succeeded between these times, although h had returned since its request. */
bool reports_returned_before_success(const struct host *h, int64_t from, int64_t to);
/* Whether a further request to fence h was made after that order, and before its success was heard. */
bool reports_request_crossed(const struct host *h, uint64_t ordered_at, uint64_t heard_at);
void reports_controller_hears(struct host *h, const xmlNode *notification);
void reports_check_not_barred(struct host *h, const char *deed);

#endif
