/* The whole stack in one process: hosts that run a corosync of real cores (tests/sim) and the real cores of
 * pacemaker's daemons, in virtual time, driven by one seed. tests/sim/README.md tells what is real and what
 * is modelled. Files:
 *   tasks.c        what happens later, and to whom
 *   host.c         power, corosync, launcher; daemons that start and end
 *   groups.c       process groups and membership: from corosync to the daemons and back
 *   based.c        the CIB manager and its clients;  disks.c: what it writes to
 *   controld.c     the controller;  controld_parts.c: what it wants of the other daemons
 *   execd.c        the executor;    agents.c: services and the agents that manage them
 *   remote.c       remote nodes and the connections to them;    guests.c: those in services of the cluster
 *   attrd.c        the attribute manager
 *   fenced.c       the fencer;  fence_agents.c: its agents;  power.c: their devices;  sbd.c: watchdogs
 *   fence_plans.c  a cluster's devices and levels;  fence_seeds.c: those that a seed chooses
 *   schedulerd.c   the scheduler
 *   config.c       the cluster's configuration, from the seed
 *   admin.c        a simulated administrator;  shapes.c: who renames, groups and clones a resource
 *   by_hand.c      an administrator who stops, starts and moves services without the cluster
 *   faults.c       what goes wrong;  pauses.c: a run in which things are only slow
 *   invariants.c   what must hold;  graphs.c: of what the scheduler decides;  changes.c: of the CIB's changes
 *   claims.c       what must hold of claims;  caution.c: of what they change in a decision
 *   fence_reports.c  what must hold of a successful fencing;  fence_rehearsals.c: of the tools' forecast
 *   excuses.c      the known faults that a run has met
 *   scenario.c     a seed's run;  scenarios/: named runs;  main.c: command line, TAP
 *   healthy/       runs without faults, in which services must be left alone
 *   busy/          runs that are never at rest, in which time counts
 *   unattended/    runs in which the faults stay;  idle.c: what must hold of an idle DC
 *   sweep.c        one fault at every moment;  pending/: every event while an operation is pending
 *   traffic.c      the messages of a start, by the number of nodes
 *   rehearsals.c   what the rehearsal says and what really happens
 *   trees.c        quick XML trees;  texts.c: their names and values;  memory.c: their memory
 *   repeats.c      what all hosts do alike is done once
 */
#ifndef TESTS_SIM_CLUSTER_H
#define TESTS_SIM_CLUSTER_H

#include <glib.h>
#include <libxml/tree.h>
#include "tests/sim/totem/sim.h"
#include "cib/replication/cib_core.h"
#include "lrmd/core/lrmd_core.h"
#include "pacemaker/attrd/attrd_core.h"
#include "lib/cluster/cluster.h"
#include "lib/common/xml/xml.h"
#include "pacemaker/crmd/core.h"
#include "pacemaker/pacemakerd/launcher.h"

#define HOSTS_MAX 32u               /* of the cluster; those of remote nodes come after them */
#define SEED_HOSTS_MAX 16u          /* unless more are asked for */
#define REMOTES_MAX 4u
#define REMOTE_NAME "far"           /* a machine */
#define GUEST_NAME "guest"          /* a virtual machine: the resource "vm" */
#define REPLICAS 2u                 /* of the bundle "box" */

/* In the order of the launcher's children. */
enum part { BASED, FENCED, EXECD, ATTRD, SCHEDULERD, CONTROLD, PARTS };
/* Ends of channels besides the daemons. */
enum { COROSYNC = PARTS, QUORUM, TOOL, ENDS };

struct world;
struct host;
typedef uint64_t task_id;               /* 0 = none */

struct daemon {
    struct host *host;
    enum part part;
    bool running;                   /* there is a process */
    bool serving;                   /* it accepts clients */
    bool ending;                    /* its process ends now: nothing reaches it any more */
    uint32_t life;                  /* grows with every start and end */
    pid_t pid;
    uint64_t paused_until;          /* 0 = it is not paused */
    GQueue held;                    /* the tasks that have become due meanwhile */

    /* groups.c; the executor and the scheduler are in no group */
    peers_t *peers;
    struct cpg_conn conn;
    bool connected;                 /* conn is known to the process groups */
    bool asked;                     /* its wish to join was taken */
    uint32_t next_id;
    GQueue outbox;                  /* struct cluster_bytes */
    task_id flush;
};

/* What an agent manages on one host. */
enum service_state { SERVICE_STOPPED, SERVICE_STARTING, SERVICE_STARTED, SERVICE_PROMOTED, SERVICE_STOPPING,
                     SERVICE_FAILED };

enum agent_file { AGENT_SOUND, AGENT_NOT_EXECUTABLE, AGENT_MISSING };

/* How a scenario wants the next call of one task to go. "monitor" means a probe. */
struct next_call {
    const char *task;               /* NULL: as it comes */
    unsigned seconds;               /* it takes so long, whatever its timeout is */
    bool stays_pending;             /* it has no result, as for a systemd unit that is activating */
};

struct service {
    char *name;                     /* of the resource as the executor knows it */
    enum service_state state;
    bool promotable;
    bool died;                      /* nobody stopped it: it is down and the cluster may not know */
    bool was_found_dead;            /* ... but a monitor has seen it (busy/run.c) */
    bool is_unannounced;            /* it has migrated here, and no migrate_from has had its address */
    bool was_overlooked;            /* ... and an agent with another address has missed it */
    bool by_hand;                   /* the administrator has brought it into its state */
    bool half_received;             /* a live migration has left a paused guest, which is not the service */
    struct host *stop_owed_by;      /* ... the DC that has planned to stop it, or NULL ... */
    uint32_t stop_owed_life;        /* ... and the life of its controller */
    uint32_t stop_router_life;      /* ... and of the controller here */
    int stop_owed_in;               /* ... and the transition that has the stop */
    uint64_t arrives_since;         /* when that migration began */
    struct host *source;            /* of that migration ... */
    unsigned source_fencings;       /* ... and its count of reported successes then */
    uint64_t refreshed_at;          /* when the administrator last erased its history here */
    bool stop_was_planned;          /* by any decision since then */
    bool seems_older;               /* than the start on its source, whose clock was set back */
    long long started_at;           /* by its host's clock */
    bool start_is_planned;          /* here, by the last decision */
    uint64_t seen_stopped_at;       /* by an agent, and no start has been planned since; or 0 */
    enum agent_file file;
    struct next_call next_call;
    const char *address, *setting;  /* the parameters that it runs with, interned; NULL: it has none */
    struct agent *agent;            /* at work, or NULL */
};

/* A controller's connection to a remote node's executor: which lives of the two it joins. */
struct remote_line {
    uint32_t client, executor;
    uint32_t connection;            /* counts them */
    uint32_t open_in, client_boot;  /* the executor's life that has not seen its end, or 0; the host's boot */
    uint64_t last, last_call;       /* when the last message to the controller arrives, and from it */
    bool cut;                       /* the network between the two hosts, if the remote one is a machine */
};

struct sbd {
    unsigned timeout_s;             /* 0: it does not run */
    bool has_disk;
    uint64_t fed_at;                /* the watchdog */
    bool watched, had_quorum, killed;
    bool vanished;                  /* it was killed, and the controller can see that */
    bool unused;                    /* a remote node's executor was sent 0, and does not answer sbd */
    bool passive;                   /* Pacemaker has stopped in good order, and has not started again ... */
    bool ended;                     /* ... and corosync was stopped too, and sbd with it */
    bool controller_failed;         /* the last one has not ended in good order */
    bool abandoned;                 /* Pacemaker has ended and left services running */
    long long cib_version;          /* of the copy that it read last ... */
    bool unclean, offline;          /* ... and what that says of this host */
    long long lasting_version;      /* statuses.c saves that copy ... */
    uint64_t save_at;               /* ... if it is still there then; 0: never */
    unsigned resets;
};

enum disk_health { DISK_GOOD, DISK_SLOW, DISK_STALLED, DISK_FULL, DISK_FAILING };

/* A fault that stays (unattended/lasting.c). Those of a daemon come last. */
enum lasting { NO_LASTING_FAULT, STAYS_OFF, STAYS_CUT_OFF, STAYS_MUTE, STAYS_DEAF, DISK_STAYS_STALLED,
               DAEMON_HANGS, DAEMON_CANNOT_START, DAEMON_KEEPS_ENDING };

struct placement {
    unsigned basis;                 /* a hash of the configuration's version and the usable nodes */
    unsigned places;                /* a hash of each resource's node and role */
    unsigned active, promoted;
};

/* A DC's last decision, and what has followed it (idle.c). */
struct idle {
    long long decided_at;           /* by its own clock */
    struct placement placement;
    bool had_work;
    bool remote_leaves[REMOTES_MAX];
    bool had_unclean_remote;
    bool lacked_fence_device;       /* its fencer has answered so */
    unsigned seconds;               /* for which it has been idle */
    const char *complaint;
};

struct host {
    struct world *cluster;
    struct sim_node *node;          /* its corosync */
    unsigned index;
    char name[16], uuid[16];
    bool power;
    bool leaving;                   /* an orderly stop is under way */
    bool stays_on;                  /* ... of the stack alone, or that is down: the services keep running */
    bool keeps_corosync;            /* ... or only of Pacemaker */
    bool goes_down;                 /* ... or of the whole machine, with whatever still runs there */
    uint32_t boot;                  /* grows when the power comes or goes */
    pid_t last_pid;                 /* every boot gives the same process IDs again */
    uint64_t powered_at, lost_power_at;
    unsigned strips_off;            /* a bit for each of its two power supplies */
    bool cut_off;                   /* from the data: no service can run */
    uint32_t cut_boot;              /* `boot` when the storage last did that */
    uint64_t unfenced_at;           /* when that last ended */
    uint64_t stack_started_at;      /* when the launcher's first controller did */
    uint64_t barred_at;             /* when that stack learnt that it was fenced; 0 = it has not */
    uint64_t told_fenced_at;        /* when any stack here last did, also one that had started meanwhile */
    uint64_t timeout_reported_at;   /* by its fencer, of an operation that others may share */
    uint64_t first_service_at;      /* since it was last without power or cut off; 0 = none has started */
    bool awaits_migration;          /* one has begun, and neither its second half nor a stop has run here */
    unsigned successes_reported, failures_reported;     /* of its fencing, by all fencers together */
    unsigned fencings;
    uint64_t fencing_asked_at;      /* of the last fencing that rebooted it ... */
    uint32_t fenced_boot;           /* ... and `boot` after that */
    long long wall_offset;          /* seconds that its clock is wrong by */
    uint64_t cpu_us;                /* the controller's, for elections */
    launcher_t *launcher;
    task_id launcher_stop;
    struct daemon daemon[PARTS];
    uint64_t channel[ENDS][ENDS];   /* when the last message of each connection arrives */
    struct based *based;
    struct controld *controld;
    struct execd *execd;
    struct attrd_shell *attrd;
    uint32_t attrd_boot, attrd_ring;    /* the host's and corosync's lives that its last manager served in */
    uint32_t controld_boot, controld_ring;      /* as above, of its last controller */
    struct fenced_shell *fenced;
    int scheduler_transition;
    GHashTable *services;           /* name -> struct service; what really runs here */
    GHashTable *saved_values;       /* the executor's files in /run: resource -> text */
    GList *orphans;                 /* struct agent: those at work whose executor has ended */
    unsigned promotion_bonus;       /* what its agents add to their promotion scores */
    xmlNode *disk;                  /* cib.xml as it is synced ... */
    xmlNode *unsynced;              /* ... and a newer one that is not, or NULL */
    uint32_t last_write;            /* the life of a CIB manager that has written before its end */
    enum disk_health disk_health;
    uint64_t synced_ring;           /* corosync's number when the disk ceased to sync it */
    bool ring_unsynced;             /* the power failed in that state */
    xmlNode *replaced;              /* the last configuration that was kept because another replaced it */
    char container[24];             /* of a guest's: the service that it is; empty: a machine */
    struct remote_line line[HOSTS_MAX];     /* of a remote node's */

    enum lasting lasting;
    enum part broken_part;          /* if that is a fault of a daemon */
    bool launcher_hangs;            /* until it is replaced, or the power goes */
    pid_t last_adopted;             /* processes up to this one are no children of the launcher */
    struct idle idle;

    struct sbd sbd;
    unsigned sbd_doubt_s;           /* above 0: a remote node was lately connected without an sbd in use */
    bool corosync_only;             /* Pacemaker waits to be started */
    unsigned open_calls;            /* of the administrator, without an answer */
    bool was_warned;                /* by the last answer of its CIB manager */

    /* invariants.c */
    uint64_t inquorate_since;       /* 0 = quorate, or no power */
    uint64_t extra_released_at;     /* when the resource "extra" was last cleaned up here */
    uint64_t history_lost_at;       /* when its controller or executor last ended, or all who knew of it,
                                     * or "extra" was cleaned up there */
    bool search_is_due;             /* a remote node's history was erased, and no DC has rested since */
    bool search_was_dropped;        /* and its connection has migrated meanwhile */
    bool outran_cib;                /* a remote node has answered its host before that host's CIB */
    bool is_unmet;                  /* it has not joined a DC since all CIB managers were down at once */
    const char *unheard_arrival;    /* a service migrates here, whose claim only its source has got */
    uint64_t stop_failed_at;        /* an agent could not stop something here; 0 = never in this boot */
};

/* A change an administrator made. */
struct change {
    unsigned number;
    unsigned host;                  /* whose client asked */
    uint64_t asked_at, acked_at;    /* 0 = not */
    int rc;
    uint32_t manager;               /* the life of the CIB manager that was asked; 0 = none took it */
    bool warned;                    /* its answer had a warning */
    uint32_t disks;                 /* a bit for each that had it synced when it was answered */
    bool counts;                    /* it succeeded without a warning: it must not be lost */
};

/* The rows of the table in faults.c that config.c knows, and their number. */
enum { FAULT_SPLIT, FAULT_HEAL, FAULTS = 12 };

/* In a random run each purpose has its own chance, so that a change of the code, which draws more delays or
 * fewer, leaves the faults and the administrator's commands as they were. */
enum stream { STREAM_FAULTS, STREAM_ADMIN, STREAM_AGENTS, STREAM_SWITCH, STREAM_DISKS, STREAMS };

struct plan {                       /* what a seed or a scenario chose */
    bool fencing, promotable, clone, group, ordering;
    bool device;                    /* a quorum device votes, too */
    bool remote;                    /* there is a remote node */
    bool remote_unfenced;           /* no device can fence it */
    bool remote_cuts;               /* the network parts for remote and guest nodes, too */
    bool guest, bundle;             /* there is a guest node; a bundle */
    bool ticket;                    /* the last single resource needs one */
    bool shapes;                    /* there is the resource of shapes.c */
    unsigned singles;
    const char *no_quorum_policy;
    unsigned start_fails, stop_fails, monitor_fails, promote_fails, hangs;    /* per thousand */
    const struct fence_plan *fence; /* the devices and levels; NULL: one power switch */
    unsigned fence_fails;           /* percent */
    int watchdog_s;                 /* stonith-watchdog-timeout; hosts have sbd if it is set ... */
    bool sbd;                       /* ... or with this */
    bool sbd_disk;                  /* the sbd of the cluster nodes has a disk, which they always reach */
    bool no_switch;                 /* there is no fence device */
    bool sbd_varies;                /* hosts that boot during the faults may lack sbd, or have a slow one */
    unsigned without_sbd, slow_sbd; /* a bit for each host that boots so */
    unsigned upstream;              /* a bit for each host that records no sbd and counts on every watchdog */
    bool stays_off;                 /* fencing is off, not reboot */
    unsigned boot_ms;               /* how long a fenced host takes to boot, 0 = as it comes */
    unsigned stagger_ms;            /* hosts start one after the other, so far apart; 0 = within 5 s */
    unsigned token_ms;              /* of corosync.conf, 0 = as usual */
    unsigned network_late_ms;       /* a rebooted host runs alone so long, and starts its daemons */
    unsigned switch_late_ms;        /* the power switch takes this much longer to act */
    unsigned power_lasts_ms;        /* a host runs on so long after the switch has acted */
    unsigned switch_waits_ms;       /* the power switch answers so much later than it acts */
    bool switch_holds;              /* ... and not while this is set */
    unsigned start_s, monitor_s, move_s;    /* how long a start, a monitor and a move take, 0 = as it comes */
    unsigned spread_us;             /* how much longer than usual a message between daemons may take */
    unsigned disk_ms;               /* a write of the CIB takes up to this, 0 = as usual */
    bool disks;                     /* disks have faults, and sync a while after they write */
    bool migration;                 /* single resources can be migrated live */
    bool reloads;                   /* agents can reload the parameter "level" */
    unsigned threshold;             /* migration-threshold, 0 = not set */
    bool failure_timeout, start_not_fatal, failures_fence;
    bool failures_demote;           /* the promoted instance has on-fail=demote */
    unsigned fault_interval_ms;
    unsigned chaos_s;               /* how long there are faults */
    unsigned snipe;                 /* one event of a daemon in so many kills it or its host, 0 = none */
    unsigned meddle;                /* after one in so many comes a fault or the administrator, 0 = never */
    bool early;                     /* faults begin while the cluster starts */
    bool newcomer;                  /* the last host starts with an empty disk */
    bool counted;                   /* the set of changes exists, so that each change raises the epoch */
    bool admin;
    bool daemon_kills, power, partitions, clocks, pauses, corosync_kills;
    bool only_pauses;               /* the run is that of pauses.c */
    bool healthy, one_failure;      /* the run is that of healthy/run.c; with a failure in each round */
    bool unattended;                /* the run is that of unattended/run.c */
    bool busy;                      /* the run is that of busy/run.c */
    unsigned pause_odds;            /* after one event in so many a daemon pauses, 0 = never */
    unsigned pending_timeout_s;     /* node-pending-timeout, 0 = not set */
    unsigned reconnect_s;           /* reconnect_interval of the remote node, 0 = not set */
    bool spared[FAULTS];            /* these are never drawn */
};

struct world {
    struct sim *sim;
    unsigned n, remotes;
    struct host host[HOSTS_MAX + REMOTES_MAX];
    struct plan plan;
    struct fence_plan *fence;       /* the devices as they are now */
    struct healthy *healthy;        /* NULL in the other modes */
    struct trial *trial;            /* of the table in pending/, or NULL */
    struct delays *delays;          /* of a busy run that has begun, or NULL */
    GHashTable *fence_operations;   /* fence_reports.c */
    unsigned fenced_beforehand;     /* reports of a success whose target was last down before the request */
    bool is_seed;                   /* a random run, and no scenario, sweep or trial */
    bool chaos;                     /* agents may fail, faults come */
    const char *inputs;             /* folder for the scheduler's inputs, or NULL */
    unsigned guests;                /* percent of the seeds that have a guest node; a bundle */
    unsigned slow_s;                /* many agents take up to this long, 0 = as usual */
    bool leaves_orphans;            /* a new executor does not wait for the agents of the former one */
    void (*worsen)(struct world *c);    /* what is done to a seed's plan, or NULL */
    uint64_t streams[STREAMS];      /* all 0: a scenario, which has one stream */
    GHashTable *logged;             /* the formats of the daemons' messages; of an abort, the text */
    unsigned processes;             /* that were started */
    unsigned next_uuid, next_tool;
    struct daemon *speaker;         /* whose core runs */
    const struct host *speaking_host;
    uint64_t trail;                 /* of all events so far: equal runs have equal trails */

    GPtrArray *changes;             /* struct change */
    GPtrArray *halves;              /* changes.c */
    uint64_t scheduler_runs, last_scheduler_run;
    uint64_t fencings, starts;
    unsigned adopted;               /* resources that were created for running services */
    uint64_t last_fault_at;         /* of those that come at random */
    uint64_t status_lost_at;        /* when all CIB managers were last down at once */
    uint64_t next_pause_at;         /* pauses.c: at the earliest; 0 = there has been none */
    uint64_t daemon_events;
    uint64_t points;                /* of a sweep that were tried */
    uint64_t elections;             /* how often a controller lost its DC */
    unsigned requests, replies;     /* between tools and controllers */
    uint64_t offers;                /* to join */
    uint64_t two_dcs_since;
};

/* ---- tasks.c ---- */

typedef void (*task_fn)(void *owner, void *data);
struct task;
void tasks_init(void);
void tasks_end(void);
/* After us, unless *guard (may be NULL) has changed by then. host: it does not run while that is paused.
 * data is freed with free_data when not NULL, also of tasks that never run. */
task_id task_after(struct world *c, struct host *host, const uint32_t *guard, uint64_t us, task_fn run,
                        void *owner, void *data, GDestroyNotify free_data);
task_id daemon_task(struct daemon *d, uint64_t us, task_fn run, void *data, GDestroyNotify free_data);
task_id host_task(struct host *h, uint64_t us, task_fn run, void *data, GDestroyNotify free_data);
task_id world_task(struct world *c, uint64_t us, task_fn run, void *data, GDestroyNotify free_data);
void task_cancel(task_id id);               /* 0, or one that ran already: nothing */
void task_needs(task_id id, struct daemon *d);  /* it also waits while that daemon is paused */
void daemon_pause(struct daemon *d, uint64_t until);
void daemon_end_pause(struct daemon *d);    /* its process has ended */
void task_run(struct world *c, struct task *task);
void task_free(struct task *task);
/* Virtual time that a message of this connection needs; messages of one connection stay in order. */
uint64_t channel_delay(struct host *h, int from, int to);
/* A message to a daemon of the same host. */
void daemon_post(struct daemon *d, int from, task_fn run, void *data, GDestroyNotify free_data);
/* What a message's receiver gets, made of the contents that its sender would free next. */
xmlNode *message_passed(const xmlNode *message);

/* ---- host.c ---- */

void host_init(struct world *c, unsigned index, struct sim_node *node);
void host_free(struct host *h);
void host_power_on(struct host *h, uint64_t boot_us);
void host_power_off(struct host *h, const char *why);
void host_hang_launcher(struct host *h); /* until systemd replaces it; not during a shutdown */
void host_stop_pacemaker(struct host *h);   /* systemctl poweroff */
void host_shut_down(struct host *h);        /* systemctl poweroff */
void host_stop_stack(struct host *h);       /* systemctl stop pacemaker corosync */
void host_start_stack(struct host *h);      /* after that */
void host_kill_corosync(struct host *h);
bool host_quorate(const struct host *h);
struct host *host_find(struct world *c, const char *name);
long long host_wall(const struct host *h);  /* epoch seconds */
long long host_mono_ms(const struct host *h);
void daemon_kill(struct daemon *d);         /* kill -9 */
void host_start_part(struct host *h, enum part part);
/* The process ends after the present event. */
void daemon_exit_soon(struct daemon *d, int status);
void daemon_serves(struct daemon *d);
const char *part_name(int part);
static inline struct daemon *daemon_of(struct host *h, enum part part)
{
    return &h->daemon[part];
}
void note(struct host *h, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* ---- groups.c ---- */

/* Join the daemon's group; what comes goes to the daemon's handler below. False: not now. */
bool group_join(struct daemon *d, bool autoreap);
void group_leave(struct daemon *d);
bool group_ready(struct host *h);           /* corosync takes requests */
void group_send(struct daemon *d, const char *to, enum cluster_msg_type type, const xmlNode *msg);
void group_lost(struct host *h);            /* corosync went away */
void group_track_quorum(struct daemon *d);
void group_quorum(struct sim *s, struct sim_node *n, bool quorate, const uint32_t *members, size_t count,
                  const struct totem_ring *ring);

/* ---- the daemons: start and stop them; each handles what comes from its group ---- */

void based_start(struct daemon *d);
void based_stop(struct daemon *d);
void based_terminate(struct daemon *d);     /* SIGTERM */
void based_message(struct daemon *d, peer_t *from, xmlNode *msg);
const xmlNode *based_cib(struct host *h);   /* NULL: does not run */

typedef void (*cib_done_task)(struct daemon *client, int call, int rc, const xmlNode *output, void *arg);
/* A call of a daemon to its CIB manager: number of the call, or -ENOTCONN. done may be NULL. */
int based_call(struct daemon *client, const char *op, const char *host, const char *section,
               const xmlNode *data, uint32_t options, unsigned timeout_s, cib_done_task done, void *arg,
               GDestroyNotify free_arg);
/* A tool's call; done is told the result unless it gets lost. */
typedef void (*tool_done)(struct host *h, int rc, const xmlNode *output, void *arg);
bool based_tool_call(struct host *h, const char *op, const char *section, const xmlNode *data,
                     uint32_t options, tool_done done, void *arg);
bool based_cibadmin_delete(struct host *h, const char *xpath); /* a client that the daemons do not trust */
bool based_cibadmin_modify(struct host *h, const char *section, const char *text);

void controld_start(struct daemon *d);
void controld_stop(struct daemon *d);
void controld_terminate(struct daemon *d);
void controld_message(struct daemon *d, peer_t *from, xmlNode *msg);
void controld_quorum(struct daemon *d, bool quorate, uint64_t ring_seq);
void controld_after_event(struct daemon *d);
void controld_cib_notify(struct daemon *d, const char *type, const xmlNode *message);
void controld_peer_lost(struct daemon *d, enum part part);     /* a daemon of this host ended */
void controld_lost_cluster(struct daemon *d);
void controld_exec_event(struct daemon *d, const char *node, const xmlNode *msg);   /* NULL: this one */
void controld_fence_message(struct daemon *d, const xmlNode *msg);
crmd_t *controld_core(struct host *h);      /* NULL: does not run */
void controld_request(struct host *h, xmlNode *msg);           /* of a tool; takes msg */
void controld_ops_parts(struct crmd_ops *ops);
void controld_sched_reply(struct daemon *d, xmlNode *msg);

void execd_start(struct daemon *d);
void execd_stop(struct daemon *d);
/* NULL: there is no executor. */
xmlNode *execd_call(struct host *h, const char *client, const char *op, const xmlNode *data,
                    unsigned options);
void execd_client_gone(struct host *h, const char *client);
void execd_last_client_gone(struct host *h);                    /* of a remote node */
void execd_fence_reply(struct daemon *d, const xmlNode *reply);
void execd_fencer_lost(struct host *h);
bool execd_has_active(const struct host *h);                    /* resources, as far as it knows */
bool execd_monitors(const struct host *h, const char *rsc);     /* with a recurring operation */
bool execd_monitors_every(const struct host *h, const char *rsc, unsigned interval_ms); /* 0: any */
#define EXECD_LOCAL_CLIENT "crmd"

/* ---- disks.c ---- */

typedef void (*disk_done)(struct daemon *d, bool saved);
/* Both take the image. done is not called if the daemon ends first. */
void disk_write(struct daemon *d, xmlNode *image, disk_done done);
void disk_write_now(struct host *h, xmlNode *image);    /* no write of that daemon follows */
const xmlNode *disk_read(const struct host *h);         /* NULL: there is no file */
void disk_set_health(struct host *h, enum disk_health health);
void disk_power_off(struct host *h);
void disk_power_on(struct host *h);
void disk_replace(struct host *h);                      /* by an empty one, while the host is off */
void disks_start_faults(struct world *c);
void disks_repair(struct world *c);
void plan_disks(struct world *c);

/* ---- remote.c ---- */

void remote_add(struct world *c, const char *name, const char *container);
bool host_is_remote(const struct host *h);
struct host *remote_router(struct host *remote);        /* the host with a connection, or NULL */
unsigned remote_routers(struct host *remote);           /* how many; two while the connection migrates */
void remote_start(struct host *remote);                 /* it has booted */
void remote_executor_ended(struct host *remote);        /* it was killed */
void remote_ask_to_leave(struct host *remote);          /* its executor is told to end */
void remote_quit(struct host *remote);                  /* ... in maintenance, so it ends at once */
void remote_closed(struct host *remote);                /* whoever is connected notices */
void remote_notify(struct host *remote, const char *client, const xmlNode *msg);
int remote_call(struct daemon *controld, const char *node, const char *op, const xmlNode *data,
                unsigned options);
void remote_ops(struct crmd_ops *ops);

/* ---- traffic.c ---- */

void traffic_count(const struct daemon *d, const xmlNode *msg, size_t bytes);     /* to its group */
bool traffic_of_start(struct world *c, bool staggered);

/* ---- guests.c ---- */

bool host_is_guest(const struct host *h);
struct host *guest_carrier(const struct host *guest);   /* where its container is, or NULL */
bool guest_is_container(const struct host *guest);      /* not a virtual machine */
/* Services started, moved or ended: guests have power while their containers do. */
void guests_follow(struct world *c);

void attrd_shell_start(struct daemon *d);
void attrd_shell_stop(struct daemon *d);
void attrd_terminate(struct daemon *d);
void attrd_message(struct daemon *d, peer_t *from, xmlNode *msg);
void attrd_cib_notify(struct daemon *d, const char *type, const xmlNode *message);
/* A client's request; takes it. 0 or -ENOTCONN; *reply may be NULL. */
int attrd_call(struct host *h, xmlNode *request, xmlNode **reply);
/* What the attribute manager of h has for that node, or "". Returns value. */
const char *attribute_of(struct host *h, const char *name, const char *node, char *value, size_t size);

void fenced_start(struct daemon *d);
void fenced_stop(struct daemon *d);
void fenced_message(struct daemon *d, peer_t *from, xmlNode *msg);
void fenced_take_ring(void *daemon, void *ids); /* a GArray */
void fenced_cib_notify(struct daemon *d, const char *type, const xmlNode *message);
xmlNode *fenced_command(int call, const char *op, unsigned options, unsigned timeout_s, const xmlNode *data);
/* Takes the request of CONTROLD, EXECD or a TOOL. The daemons are answered by controld_fence_message() and
 * execd_fence_reply(). -ENOTCONN: no fencer. */
int fenced_call(struct host *h, int client, xmlNode *request);

void schedulerd_request(struct daemon *d, xmlNode *msg);
/* answers.c: fails the run if the diagnosis of a cluster that has come to a stand is not the truth. */
void answers_check(struct world *c, bool at_rest);
/* The daemons have nothing to do, whatever the services are like. */
bool invariants_standing(struct world *c);
/* All nodes have joined, and the DC has decided nothing for so long. */
bool invariants_idle(struct world *c, uint64_t us);

/* ---- agents.c ---- */

typedef void (*agent_done)(void *arg, int rc, int status, const char *reason);
/* Run an agent; done is called later unless it is abandoned. */
struct agent *agent_start(struct host *h, const lrmd_op_t *op, agent_done done, void *arg);
void agent_kill(struct agent *agent);
void agent_orphan(struct agent *agent);     /* its executor ends; it works on, and nobody hears its result */
void agent_finish(struct agent *agent);     /* now, before its time */
void service_set_score(struct host *h, const char *name, bool on);     /* for its promotion */
void services_power_off(struct host *h);
void services_lose_data(struct host *h);
struct service *service_find(struct host *h, const char *name);
bool service_active(const struct service *service);            /* may be running */
void service_die(struct host *h, const char *name);
void service_set_by_hand(struct host *h, const char *name, enum service_state state);
void service_is_monitored(struct host *h, const char *name);   /* a recurring monitor is about to run */
void agent_file_set(struct host *h, const char *name, enum agent_file file);
void agent_files_repair(struct world *c, const char *name);    /* on all hosts */
const char *service_state_name(enum service_state state);

/* ---- sbd.c ---- */

void plan_watchdog(struct world *c);
void plan_pick_watchdog(struct world *c);   /* for some seeds */
void sbd_boot(struct host *h);
void sbd_stack_stopped(struct host *h, bool fatal);
void sbd_stack_starts(struct host *h);
void sbd_reset(struct host *h);             /* at once */
void sbd_panic(struct host *h);             /* by the watchdog if there is one, else at once */
void sbd_kill(struct host *h);              /* its process ends, and the watchdog stays armed */
void sbd_repair(struct world *c);
void sbd_tick(struct world *c);             /* each second */
bool sbd_spares(const struct host *h);
/* Does that CIB record that a service, or any with NULL, was left running on the host or its carrier? */
bool sbd_records_left(const xmlNode *cib, const struct host *h, const char *service);
bool sbd_confirm_remote(struct world *c);
bool sbd_is_record(const xmlNode *data);    /* of a call to the CIB manager */
void sbd_check_remote(void *controld, const char *node, const char *timeout);
bool host_has_services(const struct host *h);
bool host_is_upstream(const struct host *h);

/* ---- config.c, admin.c, faults.c, invariants.c ---- */

void plan_pick(struct world *c);
void plan_roughen(struct world *c);
void plan_thicken(struct world *c);
xmlNode *config_new(struct world *c);
void config_pair(xmlNode *parent, const char *prefix, const char *name, const char *value);
void config_operation(xmlNode *operations, const char *rsc, const char *name, const char *interval,
                      const char *timeout, const char *role);
void config_default(xmlNode *configuration, const char *section, const char *name, const char *value);
void config_bundle(xmlNode *resources);
void config_ban(xmlNode *constraints, const char *rsc, const char *name);

void admin_act(struct world *c);          /* something at random */
const struct change *admin_change(struct world *c, struct host *h);
const struct change *admin_repeat(struct host *h, const struct change *change);
void admin_cleanup(struct world *c, struct host *h);
void admin_cleanup_failed(struct host *h);  /* not what a probe has only found running */
void admin_reprobe(struct host *h, struct host *node);  /* crm_resource --refresh; NULL: on all nodes */
void admin_refresh(struct host *h, const char *node);   /* all that runs there is looked for anew */
void admin_refresh_some(struct host *h, const char *node, const char *prefix);  /* of the resources' names */
void admin_refresh_offline(struct host *h, const char *node);   /* all resources, one by one */
void admin_vouch(struct host *h, const char *node, const char *rsc);    /* one, also without a history */
bool admin_can_work(struct host *h);        /* it has quorum and has joined */
void admin_modify(struct host *h, const char *section, const char *text);
void admin_replace(struct host *h, const char *section, const xmlNode *xml);
void admin_option(struct host *h, const char *name, const char *value);
void admin_node_attribute(struct host *h, const char *node, const char *name, const char *value);
void admin_standby(struct host *h, const char *node, bool on);
void admin_attribute(struct host *h, const char *name, const char *value);
void admin_wish(struct host *h, const struct host *node);       /* the CIB says that node wants to leave */
void admin_prefer(struct host *h, const char *rsc, const char *node, const char *score);
void admin_move(struct host *h, const char *rsc, const char *node);
void admin_fence(struct host *h, const char *node);
void admin_fence_with(struct host *h, const char *node, unsigned options, unsigned timeout_s);  /* ST_OPT_* */

void admin_meta(struct host *h, const char *rsc, const char *name, const char *value);
void admin_create(struct host *h, const char *rsc);
void admin_parameter(struct host *h, const char *rsc, const char *name, const char *value);
void admin_delete(struct host *h, const char *xpath);
void admin_elect(struct host *h, struct host *winner);
void admin_role(struct host *h, const char *rsc, const char *role);
void admin_extra(struct host *h, bool there);   /* a resource that comes and goes */
void admin_delete_operations(struct host *h, const char *rsc);  /* from the histories, with cibadmin */
void admin_delete_claims(struct host *h);
void admin_ticket(struct host *h, bool granted);
void admin_tidy(struct host *h);            /* undo what was done to resources */

void faults_start(struct world *c);
void faults_after_event(struct daemon *d);
void faults_migration_begins(struct host *source, struct host *target, uint64_t us);
void faults_end(struct world *c);         /* everything is whole again */
void fault_random(struct world *c);

void invariants_service_changed(struct host *h, const struct service *service, enum service_state old);
void invariants_graph(struct host *h, const xmlNode *graph);
void invariants_tick(struct world *c);
/* NULL when everything is as it should be at rest, else what is not. moving: the scheduler had work
 * lately. */
const char *invariants_rest(struct world *c, bool *moving);
const char *invariants_pending_operation(const xmlNode *cib); /* its key, or NULL; monitors do not count */
const char *invariants_records(struct world *c);    /* its part about monitors, histories and claims */

/* ---- changes.c ---- */

bool change_is_in(const xmlNode *cib, const struct change *change);
bool change_is_on_most_disks(const struct world *c, const struct change *change);   /* when it was answered */
void change_asked(struct host *h, struct change *change);
void change_answered(struct host *h, struct change *change, int rc);
/* Of every modification by the administrator. */
void changes_call_begins(struct host *h);
void changes_call_ends(struct host *h);
void changes_quorum(struct host *h);        /* corosync has news of it */
bool changes_are_kept(struct world *c);     /* at rest */

/* ---- scenario.c, sweep.c, rehearsals.c ---- */

void cluster_init(struct world *c, struct sim *s, unsigned nodes);
uint64_t draw_below(struct world *c, enum stream stream, uint64_t limit);
bool draw_chance(struct world *c, enum stream stream, unsigned percent);
void cluster_end(struct world *c);
void cluster_advance(struct world *c, uint64_t us);
/* Power on all hosts with the configuration of c->plan, and wait until everything is at rest. */
bool cluster_start(struct world *c);
void cluster_begin(struct world *c);        /* without the wait */
bool cluster_rests(struct world *c);        /* only the wait */
/* Faults are over: repair, start and tidy everything, and wait until it is at rest. */
bool cluster_calm(struct world *c);
bool scenario_seed(struct world *c);
unsigned sweeps_count(void);
const char *sweeps_name(unsigned sweep);
struct sweep_points {
    unsigned every;                 /* one in so many */
    int only;                       /* or this one, in this process; -1: not */
};
bool sweep_run(struct world *c, unsigned sweep, const struct sweep_points *points);
bool rehearsal_run(struct world *c);
/* Cuts that host's power. Whether the resource then runs where the what-if analysis has said. */
bool rehearsal_foresees(struct world *c, struct host *lost, const char *resource);
void cluster_fail(struct world *c, const struct host *h, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

#endif
