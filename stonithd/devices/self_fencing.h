/* Which nodes may be counted on to reset themselves by watchdog (fencer.md §8.11). Pure.
 *
 * Every node may, as upstream has it, unless it is known to lack sbd; one whose sbd is known to be slow is
 * given longer. That is known from a permanent node attribute that the controllers maintain. A missing one
 * proves nothing: administrators replace the nodes section, and a node that is away cannot write its record
 * again. */
#ifndef STONITHD_SELF_FENCING_H
#define STONITHD_SELF_FENCING_H

#include <stdbool.h>
#include <glib.h>
#include <libxml/tree.h>
#include "lib/common/config/node_records.h"
#include "lib/common/iso8601.h"
#include "stonithd/devices/device.h"

/* What is known of a node's sbd: its watchdog timeout in milliseconds, or one of these. */
enum {
    SBD_NONE = 0,     /* the node reported that sbd does not run */
    SBD_UNKNOWN = -1, /* there is no record */
    SBD_ASSUMED = -2, /* set by an administrator or by release 0.3 for a node that cannot report */
};

/* Whether that sbd has a disk, numbered as by bool_parse(). Upstream does not say. */
enum sbd_disk { SBD_DISK_UNKNOWN = -1, SBD_DISK_NO = 0, SBD_DISK_YES = 1 };

/* A value of stonith-watchdog-timeout in milliseconds; 0: off; negative: twice the node's own timeout.
 * A value that is no time counts as negative. */
long long watchdog_timeout_parse(const char *text);
long long watchdog_timeout_of(xmlNode *cib, struct iso_now now);
/* The same for a node that knows only the name stonith-watchdog-timeout. */
long long watchdog_timeout_formerly(xmlNode *cib, struct iso_now now);
/* Is a node with that sbd reset when the timeout is over? */
bool sbd_suits(long long sbd, long long timeout_ms);

long long sbd_recorded(xmlNode *cib, const char *node);
const xmlNode *sbd_record_pair(xmlNode *cib, const char *node); /* its nvpair, or NULL */
enum sbd_disk sbd_disk_recorded(xmlNode *cib, const char *node);
const xmlNode *sbd_disk_pair(xmlNode *cib, const char *node);
/* The modification of the nodes section that records it. id NULL: a remote node. The caller frees it. */
xmlNode *sbd_record_new(xmlNode *cib, const char *node, const char *id, long long sbd, enum sbd_disk disk);

/* The nvpairs that record what was left running on a node (left_running.h). The array is the caller's. */
GPtrArray *left_running_pairs(xmlNode *cib, const char *node);
/* The modification of the nodes section that adds such attributes. left: name -> value. */
xmlNode *left_running_new(xmlNode *cib, const char *node, const char *id, GTree *left);
/* The one that says that a resource is none of those under a new name; NULL: the record says so already. */
xmlNode *left_running_without(xmlNode *cib, const char *node, const char *rsc);

/* Calls fn for each node of the nodes section that is not a remote node; is it true for one of them? */
bool any_cluster_node(xmlNode *cib, bool (*fn)(xmlNode *cib, const char *node, void *arg), void *arg);

/* Whom the watchdog covers. A fencer takes the targets of its watchdog device for its list. Without such a
 * device the list is empty, which stands for every node. */
bool device_is_watchdog(const device_t *device);
bool watchdog_list_covers(const GPtrArray *list, const char *node);
bool watchdog_leaves_out(const device_t *device, const char *node); /* by those two; of any device */
/* Why a fencer refuses a device that has the watchdog's id or agent, as a clause; NULL: it does not. */
const char *watchdog_refusal(const device_t *device, long long timeout_ms);

/* Would the fencer of some cluster node use watchdog fencing for this node? */
bool self_fencing_expected(xmlNode *cib, const char *node, struct iso_now now);
/* Whether it would be with any timeout other than 0. */
bool self_fencing_covers(xmlNode *cib, const char *node, struct iso_now now);
/* Does its record let the node count as reset after some wait? */
bool self_fencing_counts_on(xmlNode *cib, const char *node);
/* Does its record show that sbd resets it when it is cut off? That needs an sbd without a disk. */
bool self_fencing_is_certain(xmlNode *cib, const char *node);
/* Seconds after which the node counts as reset; 0: it never does. own_sbd_ms is the local
 * SBD_WATCHDOG_TIMEOUT, 0 if it is not set. timeout_ms is watchdog_timeout_of(). */
unsigned self_fencing_wait_s(xmlNode *cib, const char *node, long long timeout_ms, long long own_sbd_ms);
/* What follows if that sbd does not suit the timeout, as a sentence; NULL if it does. The caller frees it. */
char *self_fencing_problem(const char *node, long long sbd, long long timeout_ms);
/* Those sentences for the nodes that are expected to self-fence, but lack sbd ... */
GPtrArray *self_fencing_problems(xmlNode *cib, struct iso_now now);
/* ... and for those that are given longer than the timeout, or were left with resources. */
GPtrArray *self_fencing_delays(xmlNode *cib, struct iso_now now);
/* Why the change from one CIB to the other would make the node leave the cluster, or be counted on in error,
 * as a sentence; NULL: it would not. has_sbd: that is known although the node has no record. To g_free(). */
char *self_fencing_objection(xmlNode *before, xmlNode *after, const char *node, bool has_sbd,
                             struct iso_now now);

/* ---- the nodes that remain ---- */

/* The CIB does not have sbd's settings. A disk shows only by the fence device that writes to it. */
enum sbd_form { SBD_UNUSED, SBD_WITHOUT_DISK, SBD_WITH_DISK };
enum sbd_form sbd_form_of(xmlNode *cib, struct iso_now now);
/* Why sbd resets the nodes that remain when a member has left the ring, as a clause; NULL: it does not. */
const char *sbd_resets_remaining(enum sbd_form form, bool two_node, bool keep_quorum);
#define SBD_RESET_REMEDY "Add a node or a quorum device, or give sbd a shared disk and a fence_sbd device"

#endif
