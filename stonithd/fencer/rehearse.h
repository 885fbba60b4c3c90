/* What would come of a request to fence a node? Real fencers answer that in memory, with a virtual clock and
 * without agents (doc/design/fencing.md). Pure, and it logs nothing. */
#ifndef STONITHD_REHEARSE_H
#define STONITHD_REHEARSE_H

#include "stonithd/devices/device_map.h"
#include "stonithd/devices/topology.h"

/* One configuration, read once for any number of questions. */
typedef struct rehearser rehearser_t;

/* If it is NULL or returns NULL, the agent is assumed to have on, off, reboot, list and status. */
typedef const xmlNode *(*fence_metadata_fn)(void *arg, const char *agent);

/* cib must stay unchanged. Its status is not read, and neither is stonith-enabled. */
rehearser_t *rehearser_new(xmlNode *cib, struct iso_now now, fence_metadata_fn metadata, void *arg);
void rehearser_free(rehearser_t *r);
const device_map_t *rehearser_devices(const rehearser_t *r);
const topology_entry_t *rehearser_levels(const rehearser_t *r, const char *target); /* NULL: it has none */
/* Why the fencers use the device for no node, as a clause to g_free(); NULL if nothing is wrong with it. */
char *rehearser_device_flaw(const rehearser_t *r, const device_t *device);

/* The best comes first. */
enum fence_agent_mode {
    FENCE_AGENT_WORKS,
    FENCE_AGENT_FAILS,        /* it lists the target, but fails to switch it */
    FENCE_AGENT_LACKS_TARGET, /* it does not list the target either */
};
typedef enum fence_agent_mode (*fence_agent_fn)(void *arg, const device_t *device, const char *node);

typedef struct {
    const char *target;
    const char *action; /* NULL: reboot */
    int timeout_s;      /* 0: the default of stonith-timeout */
    /* The node whose fencer gets the request. If it is NULL, absent or the target, any other node may get it,
     * and the answer is the worst of theirs. */
    const char *asker;
    bool allow_suicide;      /* as stonith_admin does; a target that is alone always may, as a DC has it */
    const char *only_device; /* the target's only level in place of the configured ones, or NULL */
    bool (*is_present)(void *arg, const char *node); /* its fencer; NULL: all but the target's are */
    fence_agent_fn agent;                            /* NULL: each works */
    void *arg;
} fence_question_t;

enum fence_outcome {
    FENCE_BY_DEVICES,
    FENCE_BY_WATCHDOG,
    FENCE_NO_DEVICE,     /* no present node has one for the target */
    FENCE_NO_LEVEL,      /* each level lacks a device */
    FENCE_DEVICE_FLAWED, /* see rehearser_device_flaw() */
    FENCE_DEVICE_FAILED,
    FENCE_NO_WATCHDOG, /* watchdog fencing is on, but not for this target */
};

/* Its devices and names are the rehearser's. */
typedef struct {
    bool is_fenced;
    enum fence_outcome outcome;
    GPtrArray *devices;     /* const device_t that did it, in order; the watchdog is not among them */
    unsigned level;         /* of those; 0: none */
    const char *by;         /* a node that may run the last of them, or the one that waits for the watchdog */
    const device_t *failed; /* the first whose agent failed, or NULL */
    char *why_not;          /* a clause; NULL if it is fenced */

    /* What a success assumes, besides that the agents behave as the question says. */
    GPtrArray *unlisted; /* those of the devices whose agents alone know whether they reach the target */
    bool assumes_sbd;    /* the target has not recorded that sbd runs there */
} fence_answer_t;

fence_answer_t *fencer_rehearse(const rehearser_t *r, const fence_question_t *question);
void fence_answer_free(fence_answer_t *answer);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(fence_answer_t, fence_answer_free)

#endif
