/* A user's change of the configuration is acknowledged when most nodes have it on disk: on one node alone it
 * may be lost, for that one may have been cut off without knowing yet. Pure; it stands between the CIB core
 * and its clients and peers.
 *
 * The request asks for confirmation, and the peers answer when they have written it. Only peers that have
 * said that they do so are waited for: the original's and earlier versions do not. */
#ifndef CIB_CONFIRM_H
#define CIB_CONFIRM_H

#include <stdbool.h>
#include <stdint.h>
#include "pacemaker/common/xml.h"

/* A peer that is slower than this, while messages get through, is not waited for until it answers again. */
#define CONFIRM_PATIENCE_MS 5000u

typedef struct confirm confirm_t;

struct confirm_ops {
    /* As in struct cib_core_ops. */
    void (*reply)(void *arg, const char *client_id, const xmlNode *reply, bool sync);
    int (*send)(void *arg, const char *node, const xmlNode *message);
    /* (Re)start the one timer, for confirm_timer(). */
    void (*arm_timer)(void *arg, unsigned ms);
};

confirm_t *confirm_new(const char *own_name, const struct confirm_ops *ops, void *arg);
void confirm_free(confirm_t *confirm);

/* A user's request, before the core gets it. */
void confirm_ask(const confirm_t *confirm, xmlNode *request);
/* A message of the process group, before the core gets it; cib: the present document. True: the core does not
 * get it, for it was for us, or is a change that was meant for most nodes and has come to only a few. */
bool confirm_take(confirm_t *confirm, const char *from, const xmlNode *message, const xmlNode *cib);
/* The same after the core. change: the number that the disk gave to what it changed, 0 = nothing is written.
 */
void confirm_executed(confirm_t *confirm, const char *from, const xmlNode *message, uint64_t change);
/* The disk has the changes up to this one, or could not take them. */
void confirm_written(confirm_t *confirm, uint64_t up_to, bool saved);
/* Every reply of the core, when this node's disk no longer holds it up; changed: it had to wait for that. */
void confirm_reply(confirm_t *confirm, const char *client_id, const xmlNode *reply, bool sync, bool changed);

/* How many nodes there are now, this one included, whenever that changes. */
void confirm_peers_present(confirm_t *confirm, unsigned count);
/* node is NULL while its name is not known: without names in corosync.conf, until it has sent something. */
void confirm_peer_joined(confirm_t *confirm, const char *node);
void confirm_peer_left(confirm_t *confirm, const char *node);
void confirm_timer(confirm_t *confirm);

#endif
