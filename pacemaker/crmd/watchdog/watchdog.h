/* The controller's part in watchdog fencing: the records of each node's sbd, and whether sbd allows a node to
 * run resources (controller.md §9.4). */
#ifndef PCMK_CRMD_WATCHDOG_H
#define PCMK_CRMD_WATCHDOG_H

#include "pacemaker/crmd/base/base.h"

/* The claims, as a new table from each node to a table from each resource to "Started" or "Promoted". */
typedef GHashTable *(*watchdog_claimed_fn)(struct crmd *c);

/* The cluster node that holds the connection of a remote node; NULL: unknown. */
typedef const char *(*watchdog_host_fn)(const struct crmd *c, const char *node);

void watchdog_init(struct crmd *c, watchdog_claimed_fn claimed,
                   watchdog_host_fn host_of); /* after lrm_init() */
void watchdog_clear(struct crmd *c);

/* The cluster options were read. recorded: the configuration has a record of some node's sbd. */
void watchdog_options_read(struct crmd *c, bool recorded);
void watchdog_cib_changed(struct crmd *c, const xmlNode *patchset);
void watchdog_review(struct crmd *c);          /* a peer has changed */
void watchdog_quorum_reported(struct crmd *c); /* for a new ring, or because it has changed */
void watchdog_tick(struct crmd *c);
/* The first message that a controller sends to a new peer says that this node keeps its own record. */
void watchdog_introduce(xmlNode *msg);
void watchdog_peer_message(struct crmd *c, const char *sender, const xmlNode *msg);
void watchdog_peer_left(struct crmd *c, const char *name);
/* This controller stops, and leaves remote nodes in maintenance ... */
void watchdog_leave_unmanaged(struct crmd *c);
/* ... or resources of its own node. False: it must wait, and the state machine is woken. */
bool watchdog_leave_self(struct crmd *c);
/* What was left running on that node has ended, or one resource of it has. */
void watchdog_forget_left(struct crmd *c, const char *node, const char *why);
void watchdog_forget_left_resource(struct crmd *c, const char *node, const char *rsc);
bool watchdog_is_recording(const struct crmd *c);
/* Is that a remote node whose record promises that it resets itself when its connection ends? */
bool watchdog_guards_remote(const struct crmd *c, const char *node);

/* ---- remote nodes that are connected here ---- */
struct exec_node;
/* Have a remote node compare stonith-watchdog-timeout with its sbd. */
void watchdog_check_remote(struct crmd *c, const char *name);
/* Its connection is about to be ended on purpose. */
void watchdog_leave_remote(struct crmd *c, const struct exec_node *node);
/* That remote node asks to be shut down. goes_down: so does its machine. */
void watchdog_remote_quits(struct crmd *c, const char *name, bool goes_down);

#endif
