/* The controller's part in watchdog fencing (controller.md §9.4). */
#ifndef PCMK_CRMD_WATCHDOG_H
#define PCMK_CRMD_WATCHDOG_H

#include "pacemaker/crmd/private.h"

struct watchdog *watchdog_new(void);
void watchdog_free(struct watchdog *watchdog);

/* The cluster options were read. recorded: the configuration has a record of some node's sbd. */
void watchdog_options_read(struct crmd *c, bool recorded);
void watchdog_cib_changed(struct crmd *c, const xmlNode *patchset);
void watchdog_review(struct crmd *c); /* quorum or membership has changed */
void watchdog_tick(struct crmd *c);

/* The first message that a controller sends to a new peer says that this node keeps its own record. */
void watchdog_introduce(xmlNode *msg);
void watchdog_peer_message(struct crmd *c, const char *sender, const xmlNode *msg);
void watchdog_peer_left(struct crmd *c, const char *name);

/* Have a remote node compare stonith-watchdog-timeout with its sbd. */
void watchdog_check_remote(struct crmd *c, const char *name);
/* Nothing may start on that remote node, which is about to leave. NULL is the local node. */
bool watchdog_bars_remote(struct crmd *c, const char *name);

/* A resource is about to start here: a node that must not run any begins to leave instead. */
void watchdog_before_start(struct crmd *c);
bool watchdog_made_us_leave(const struct crmd *c);

#endif
