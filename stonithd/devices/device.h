/* A fence device: what its configuration and its agent's metadata say about it (fencer.md §4, §6). Pure. */
#ifndef STONITHD_DEVICE_H
#define STONITHD_DEVICE_H

#include <stdbool.h>
#include <glib.h>
#include <libxml/tree.h>

#define DEVICE_TARGETS_MAX 500000u       /* names in one target list; of each machine agents list two */
#define DEVICE_LIST_MAX (64u << 20)      /* bytes of an agent's list */
#define DYNAMIC_LIST_AGE_S 60            /* older lists are asked for again */
#define WATCHDOG_DEVICE "watchdog"       /* the id of the device that stands for sbd */

/* st_device_support_flags */
#define DEVICE_LIST   0x01u
#define DEVICE_STATUS 0x02u
#define DEVICE_REBOOT 0x04u
#define DEVICE_PLUG   0x08u
#define DEVICE_PORT   0x10u
#define DEVICE_ON     0x20u

typedef struct device {
    char *id, *agent, *name_space;       /* name_space NULL = unknown */
    GHashTable *params;
    GHashTable *aliases;                 /* lower-case node -> port (pcmk_host_map) */
    unsigned incomplete_mappings;        /* its entries without node or port */
    GPtrArray *targets;                  /* char * */
    bool listed;                         /* its agent has listed the targets ... */
    long long listed_at;                 /* ... at this time, in epoch seconds */
    bool dynamic_to_status;              /* its list never worked */
    bool api_registered, cib_registered, verified;
    unsigned flags;                      /* DEVICE_* */
    bool metadata_known;
    bool metadata_awaited;               /* commands and searches wait for it */
    bool metadata_failed;                /* its agent was asked for it in vain */
    bool automatic_unfencing;
    bool wants_nodeid;
    GPtrArray *on_target_actions;        /* char *: run on the target only */
    void *data;                          /* the fencer's queue */
} device_t;

/* params is taken. automatic_unfencing: rsc_provides said so. */
device_t *device_new(const char *id, const char *agent, const char *name_space, GHashTable *params,
                     bool automatic_unfencing);
device_t *device_copy(const device_t *device);   /* of its configuration */
void device_free(device_t *device);
void device_apply_metadata(device_t *device, const xmlNode *metadata);
/* The same device with the same configuration? */
bool device_equal(const device_t *a, const device_t *b);

const char *device_param(const device_t *device, const char *name);
const char *device_alias(const device_t *device, const char *node);      /* NULL = none */
/* "static-list", "dynamic-list", "status", "none", or what is configured. */
const char *device_host_check(const device_t *device);
enum host_check {
    HOST_CHECK_STATIC, HOST_CHECK_DYNAMIC, HOST_CHECK_STATUS, HOST_CHECK_NONE, HOST_CHECK_INVALID
};
enum host_check device_check_of(const device_t *device);                 /* what that text means */
bool device_has_target(const device_t *device, const char *name);
bool device_names_target(const device_t *device, const char *node);      /* in its host list or map */
bool device_leaves_out(const device_t *device, const char *node);        /* those count, and lack the node */
/* False: the list is too long, and machines at its end are left out. */
bool device_set_targets(device_t *device, const char *list, long long now);

/* May this node do action on target with it? */
bool device_may_do(const device_t *device, const char *action, const char *target, const char *own_name,
                   bool allow_suicide);
/* The same for that action alone; above a reboot may also be done as off and on. */
bool device_may_do_alone(const device_t *device, const char *action, const char *target, const char *own_name,
                         bool allow_suicide);
/* Has its agent been asked, and not declared this (DEVICE_*)? One without metadata declares nothing. */
bool device_lacks(const device_t *device, unsigned flag);
/* What really runs: reboot becomes off on agents without it. */
const char *device_real_action(const device_t *device, const char *action);
bool device_requires_on(const device_t *device, const char *action);      /* must unfence in any case */

int device_own_timeout(const device_t *device, const char *action);       /* seconds, 0 = not configured */
int device_action_limit(const device_t *device);                          /* < 0 = unlimited */
int device_retries(const device_t *device, const char *action);           /* attempts in all */
/* Configured delays of fencing target, seconds: it waits from base to max, which wins over a longer base. */
void device_delays(const device_t *device, const char *action, const char *target, int *base_s, int *max_s);
/* The least and the most seconds until the target is switched off, with the agent's own parameter "delay". */
struct fence_delay {
    long long least_s, most_s;
};
struct fence_delay device_whole_delay(const device_t *device, const char *target);
/* Log each parameter for the fencer whose value cannot be read; how many there are. */
unsigned device_check_values(const device_t *device);

/* Names of a target list or of an agent's "list" output into names (char *, §4.4). False: there were more
 * than DEVICE_TARGETS_MAX. */
bool parse_target_list(const char *text, GPtrArray *names);

#endif
