/* What the controller's files on sbd share. */
#ifndef PCMK_CRMD_WATCHDOG_PRIVATE_H
#define PCMK_CRMD_WATCHDOG_PRIVATE_H

#ifdef PCMK_CRMD_ONE_EXECUTOR_PART
#error "A file sees the private header of its own part only"
#endif
#define PCMK_CRMD_ONE_EXECUTOR_PART

#include "pacemaker/crmd/executor/exec_node.h"
#include "pacemaker/crmd/watchdog/watchdog.h"
#include "stonithd/devices/self_fencing.h"

/* A peer's controller, or a remote node that is connected here. */
struct contact {
    bool reports;  /* of a peer: it keeps its own record, and its fencer follows rule 1 */
    long long sbd; /* of a remote node: what it reported, or SBD_UNKNOWN */
    enum sbd_disk disk;
    bool expected;  /* a remote node is expected to self-fence */
    bool told;      /* a remote node has been sent the option ... */
    bool current;   /* ... and it has checked the one that applies now */
    bool disarmed;  /* it was sent 0, and has not answered since it was sent another timeout */
    bool quits;     /* it has asked to be shut down ... */
    bool goes_down; /* ... because its machine is shutting down */
    unsigned ticks; /* since it came, or since the timeout changed */
};

/* How many cluster nodes are outside the ring. */
struct absent_peers {
    unsigned unfenced; /* they have vanished, and may still run */
    unsigned down;     /* they were stopped or fenced */
};

struct watchdog {
    watchdog_claimed_fn claimed;
    watchdog_host_fn host_of;
    bool involved; /* sbd or the option has been seen; other clusters pay nothing */
    bool querying, query_again;
    xmlNode *cib; /* the configuration alone; NULL before the first answer */
    long long timeout_ms, sbd;
    long long armed_until_ms;    /* monotonic: an sbd that has vanished may reset this node until then */
    long long former_timeout_ms; /* what older nodes take for the timeout */
    bool expected;               /* this node is expected to self-fence */
    GHashTable *peers, *remotes; /* name -> struct contact */
    unsigned writes, pause_ticks, joined_ticks;
    bool warned;
    bool was_required_late; /* the options began to ask for sbd when resources ran here without one */
    bool has_left;          /* this controller stops, and has recorded what stays on its node */
    struct absent_peers absent_with_quorum; /* when this node last had quorum */
};

/* ---- watchdog.c ---- */
/* Ends a CIB call that is counted in writes. */
void watchdog_written(struct crmd *c, int call_id, int rc, const xmlNode *output, void *node);
/* Changes the nodes section, and frees data. */
void watchdog_write(struct crmd *c, const char *node, const char *operation, xmlNode *data);
bool watchdog_may_be_armed(struct crmd *c); /* although sbd no longer runs */
/* May a fencing of this node rest on its sbd, by the wait for the watchdog or by an order on the disk? */
bool watchdog_is_counted_on(struct crmd *c);

/* ---- watchdog_left.c ---- */
void left_forget_if_probed(struct crmd *c, const struct exec_node *node);

/* ---- watchdog_options.c ---- */
void watchdog_translate_options(struct crmd *c); /* on the DC */

#endif
