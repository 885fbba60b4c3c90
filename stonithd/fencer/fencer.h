/* One node's fencer, whole and pure (doc/design/fencing.md). It owns the devices, the watchdog's list, the
 * searches, the queues, the delays and the operations. The daemon, the simulator and the tools' rehearsal are
 * shells around it: they pass it events, and carry out its effects.
 *
 * An effect never calls back into the fencer. Whatever follows from it is a later event. */
#ifndef STONITHD_FENCER_H
#define STONITHD_FENCER_H

#include <stdbool.h>
#include <stdint.h>
#include <glib.h>
#include <libxml/tree.h>
#include "lib/cluster/peers.h"
#include "lib/common/iso8601.h"
#include "lib/services/fence_agents.h"
#include "stonithd/client/fence_message.h"
#include "stonithd/devices/device.h"

#define FENCED_NAME "pacemaker-fenced"

typedef struct fencer fencer_t;
typedef struct fencer_timer fencer_timer_t;

/* One run of an agent. Only its id outlasts the effect. */
typedef struct {
    unsigned id; /* for fencer_on_agent_end() */
    const device_t *device;
    fence_call_t call; /* fence_agent_own_action() may still replace its action */
    unsigned timeout_s;
} fencer_run_t;

typedef struct {
    /* To a node's fencer, or to all (node NULL), this one included. */
    void (*send)(void *arg, const char *node, const xmlNode *msg);
    /* To a client of this node; nothing if there is no such client. */
    void (*reply)(void *arg, const char *client_id, unsigned options, const xmlNode *msg);
    /* To the clients that have subscribed to that type. NULL: there are none. */
    void (*notify)(void *arg, const char *type, const xmlNode *msg);

    /* Leads to fencer_on_timer(), but only after the ring's waiting messages and changes of membership.
     * Timers of 0 seconds keep their order. It returns what disarm gets. */
    uint64_t (*arm)(void *arg, fencer_timer_t *timer, unsigned seconds);
    void (*disarm)(void *arg, uint64_t handle);
    int64_t (*wall_us)(void *arg);
    int64_t (*monotonic_us)(void *arg);
    void (*uuid)(void *arg, char out[37]);
    unsigned (*random_below)(void *arg, unsigned limit);

    bool (*agent_exists)(void *arg, const char *agent);
    /* Leads to fencer_on_metadata(). False: the agent cannot be started. */
    bool (*read_metadata)(void *arg, const char *agent, unsigned timeout_s);
    /* Puts the values that cibsecret keeps into params. NULL: there are no secrets. */
    bool (*load_secrets)(void *arg, const char *device, GHashTable *params);
    /* Leads to fencer_on_agent_end(), at the timeout at the latest. False: the agent cannot be started, and
     * *failure says why. */
    bool (*run_agent)(void *arg, const fencer_run_t *run, fence_result_t *failure);

    /* Leads to one fencer_on_cib_current(), when fencer_configure() has had every change that any node has
     * made so far. False, or NULL: there is nothing to wait for. */
    bool (*await_cib)(void *arg);
    long long (*own_sbd_ms)(void *arg); /* SBD_WATCHDOG_TIMEOUT of this node, 0 if it is not set */
    void (*reset_self)(void *arg);      /* the order that caused it is never answered */
    /* Differs after each boot of this node. It may be NULL, and may return NULL. */
    const char *(*boot_id)(void *arg);
    /* False only if that member of the ring is known to have no CIB manager. For fencer_on_ring(). */
    bool (*runs_pacemaker)(void *arg, uint32_t id);
} fencer_effects_t;

/* peers is the shell's cache of the fencers' process group; NULL makes a stand-alone fencer. */
fencer_t *fencer_new(const char *own_name, int pid, peers_t *peers, const fencer_effects_t *effects,
                     void *arg);
/* Commands that wait for a device fail, so the effects must still work. Running agents are forgotten. */
void fencer_free(fencer_t *f);

/* ---- events ---- */

/* A configuration is on its way. No fencing begins here before it: without the levels, one of two power
 * supplies would count for both. No query is answered either: without the devices, a peer's fencing would
 * fail. The shell must end the fencer if it cannot get one. */
void fencer_expect_configuration(fencer_t *f);
/* A new configuration; the status is not read. The caller keeps cib unchanged until the next call. */
void fencer_configure(fencer_t *f, xmlNode *cib, struct iso_now now);
void fencer_on_cib_current(fencer_t *f);

/* A client's request (fencer.md §3) with its caller's id and name. The answer is a reply effect, now or
 * later. Only a privileged client may change devices and levels. */
void fencer_on_request(fencer_t *f, fence_message_t *request, bool privileged);
/* In the place of fencer_on_request(): the client gets that result, and nothing is done. */
void fencer_refuse(fencer_t *f, const fence_message_t *request, const fence_result_t *result);
void fencer_on_message(fencer_t *f, const peer_t *from, const xmlNode *xml);
void fencer_on_peer_change(fencer_t *f, enum peer_change what, const peer_t *peer, uint32_t old_processes);
/* The members of the ring, with or without a fencer. A name is NULL if corosync has none for that node. */
void fencer_on_ring(fencer_t *f, const uint32_t *ids, const char *const *names, size_t count);

void fencer_on_timer(fencer_timer_t *timer);
void fencer_on_agent_end(fencer_t *f, unsigned run_id, int pid, const proc_result_t *end);
/* metadata is taken. If it is NULL, the negative errno rc says why. */
void fencer_on_metadata(fencer_t *f, const char *agent, xmlNode *metadata, int rc);

#endif
