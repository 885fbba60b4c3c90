/* What the files of the fencer share. */
#ifndef STONITHD_FENCER_INTERNAL_H
#define STONITHD_FENCER_INTERNAL_H

#include "stonithd/core/fencing_core.h"
#include "stonithd/fencer/fencer.h"

/* An agent is killed at its timeout, but one that is stuck in the kernel does not end. It can do nothing any
 * more, and is awaited only so much longer. */
#define KILLED_AGENT_WAIT_S 10U

struct fencer {
    const fencer_effects_t *fx;
    void *arg;
    char *own_name;
    peers_t *peers;        /* NULL: stand-alone */
    GHashTable *ring;      /* node id -> its name in corosync, or NULL */
    GHashTable *went_dark; /* ids of the nodes that the ring has lost together with their fencers */
    bool poke_under_way;   /* the own one has not come back yet */
    bool silent;           /* it is being freed, and sends nothing any more */

    fencing_t *core; /* the operations and the levels */
    fencing_ops_t core_ops;

    xmlNode *cib; /* the shell's; NULL while unknown */
    struct iso_now configured_at;
    char *resources_text, *constraints_text, *defaults_text, *topology_text; /* as they were last read */
    long long watchdog_ms;       /* watchdog_timeout_of(); 0: no watchdog fencing */
    GPtrArray *watchdog_targets; /* char *; empty: every node */
    GQueue awaiting_cib;         /* fence_message_t: queries that wait for fencer_on_cib_current() */
    bool expects_configuration;
    GQueue postponed; /* the requests that wait for that */

    GHashTable *device_by_id;
    GPtrArray *devices; /* device_t, in the order of registration */
    GHashTable *agents; /* name -> what metadata.c keeps of it */
    GList *suspended;   /* the parts of searches that wait for a device's metadata */
    GList *active;      /* command_t that have left their queues */
    unsigned last_run_id;
};

/* ---- fencer.c: timers, clocks and messages ---- */

struct fencer_timer {
    bool armed;
    uint64_t handle;
    void (*fire)(void *data);
    void *data;
};

void fencer_arm(fencer_t *f, fencer_timer_t *timer, unsigned seconds, void (*fire)(void *data), void *data);
void fencer_disarm(fencer_t *f, fencer_timer_t *timer);
long long fencer_wall_s(const fencer_t *f);
long long fencer_monotonic_s(const fencer_t *f);
const char *fencer_boot_id(const fencer_t *f); /* NULL: unknown */
bool fencer_stands_alone(const fencer_t *f);
bool fencer_is_remote(void *arg, const char *node); /* arg is the fencer */

void fencer_send(fencer_t *f, const char *node, const fence_message_t *msg); /* NULL: to all */
void fencer_reply(fencer_t *f, const fence_message_t *msg);                  /* to its caller */
/* To the peer that has sent the request, or to its client. */
void fencer_answer(fencer_t *f, const fence_message_t *request, const fence_message_t *reply);
void fencer_notify(fencer_t *f, const fence_message_t *notice);
void fencer_notify_history(fencer_t *f, const char *type);
/* Of a device or a level; active is their number afterwards. */
void fencer_notify_change(fencer_t *f, const char *type, const fence_result_t *result, const char *id,
                          unsigned active);
/* A success, with what it repeats of the request. */
fence_message_t fencer_new_reply(const fence_message_t *request, enum fence_kind kind);
void fencer_set_incomplete(fence_result_t *result); /* the answer to a malformed request */

/* ---- peer_messages.c: the fencers of the other nodes ---- */

/* For fencing_ops_t; arg is the fencer. */
unsigned fencer_active_peers(void *arg);
bool fencer_peer_active(void *arg, const char *node);
bool fencer_is_member(void *arg, const char *node);
const char *fencer_other_peer(void *arg);

/* The name and id of a cluster node. Peers that are lost are forgotten, but they are what is fenced: the CIB
 * knows them. NULL, 0: unknown. */
const char *fencer_node_name(void *arg, unsigned id);
unsigned fencer_node_id(fencer_t *f, const char *name);

void fencer_broadcast_history(fencer_t *f);
void fencer_broadcast_cleanup(fencer_t *f, const char *target);

/* ---- configuration.c ---- */

typedef void (*request_fn)(fencer_t *f, fence_message_t *request);

/* True: the devices and levels are not known yet, and the first fencer_configure() will call resume. */
bool fencer_postpone(fencer_t *f, const fence_message_t *request, request_fn resume);
void fencer_drop_postponed(fencer_t *f);

/* In place of the first fencer_configure(), if the caller has located this node's devices (device_t, which
 * are taken). The levels are left to the caller too. */
void fencer_configure_located(fencer_t *f, xmlNode *cib, long long watchdog_ms, const GPtrArray *devices);

/* ---- device_table.c: the devices, and the watchdog's list ---- */

device_t *devices_find(fencer_t *f, const char *id);
/* 0 or a negative errno. device is taken. */
int devices_add(fencer_t *f, device_t *device, bool from_cib);
void devices_remove(fencer_t *f, const char *id, bool from_cib);
void devices_remove_all(fencer_t *f);
/* A read of an agent's metadata (NULL: it failed) has ended. True: there are devices that need it. */
bool devices_take_metadata(fencer_t *f, const char *agent, const xmlNode *metadata);
/* Forgets what the CIB has said, and returns the ids. Those that it has not named again by the end go. */
GPtrArray *devices_begin_cib_update(fencer_t *f);
void devices_end_cib_update(fencer_t *f, GPtrArray *before_update);
bool fencer_watchdog_covers(fencer_t *f, const char *node);

/* ---- metadata.c: what agents say about themselves, read while everything else goes on ---- */

GHashTable *metadata_table_new(void);
const xmlNode *metadata_known(fencer_t *f, const char *name); /* NULL: not yet */
/* Starts to read it, unless that is under way. After a failure it is tried again while devices need it.
 * False: it has failed already, and nobody should wait for it. */
bool metadata_read(fencer_t *f, const char *name);
void metadata_retry(fencer_t *f, const char *name); /* now, if the last attempt has failed */

/* ---- commands.c: a queue for each device ---- */

typedef struct command command_t;
/* Called once, in a later event. */
typedef void (*command_done_fn)(command_t *command, const fence_result_t *result, void *arg);

typedef struct {
    const char *action, *target; /* target may be NULL */
    int timeout_s;               /* unless the device has its own */
    int delay_s;                 /* requested; -1: no delays at all */
    const char *client_id;       /* for merging equal commands; NULL: never merged */
    unsigned nodeid;             /* of the target; 0: unknown */
} command_spec_t;

void command_start(fencer_t *f, device_t *device, const command_spec_t *spec, command_done_fn done,
                   void *arg);
const char *command_device(const command_t *command);
bool command_device_is_outdated(const command_t *command); /* it was replaced or removed meanwhile */
/* Runs what has waited for the device's metadata. */
void commands_resume(fencer_t *f, device_t *device);
/* Takes out of the queue what asks for the same as a command that has succeeded; each gets its result. */
void commands_merge(const command_t *command, const fence_result_t *result);
bool command_was_merged(const command_t *command);
void commands_peer_joined(fencer_t *f, const char *node);
/* The device leaves the table. What waits fails, or moves to the replacement. It is freed once it is idle. */
void commands_release_device(fencer_t *f, device_t *device, device_t *replacement);
void commands_abandon(fencer_t *f); /* those that run */

/* ---- search.c: which devices can act on a target ---- */

typedef void (*search_done_fn)(GPtrArray *ids, void *arg);

/* target and action may be NULL. done may be called before this returns. */
void search_start(fencer_t *f, const char *target, const char *action, bool allow_suicide, int timeout_s,
                  search_done_fn done, void *arg);
/* The device's metadata is known, or cannot be had for now, or the device is gone. */
void searches_resume(fencer_t *f, const char *id);

/* ---- query.c, jobs.c: requests for this node's devices ---- */

void query_answer(fencer_t *f, const fence_message_t *request);
void job_fence(fencer_t *f, const fence_message_t *request);
/* st_execute. True: the job answers the client later; false: *result is the answer. */
bool job_execute(fencer_t *f, const fence_message_t *request, fence_result_t *result);

#endif
