/* A process group of corosync that no daemon reads: that of the record, and that of the alerts. */
#ifndef TOOLS_PROCESS_GROUP_H
#define TOOLS_PROCESS_GROUP_H

#include <glib.h>
#include <libxml/tree.h>

#include "corosync/cpg.h"

/* The recorders send <beat> and <outages> to it. `quorate alert test` sends <trial>, and gets <accepted> and
 * a <result> for each recipient. */
#define ALERT_GROUP "quorate-alerts-v1"

/* The caller sets the functions, which the default main loop calls. Only `lost` and one of the first two are
 * required. A process also receives its own messages. */
struct process_group {
    cpg_deliver_fn_t receive;
    void (*receive_xml)(const xmlNode *message, uint32_t node, uint32_t pid);
    cpg_confchg_fn_t members_changed;
    cpg_totem_confchg_fn_t ring_changed;
    GString *(*next)(void); /* message to send when none waits, or nullptr */
    void (*lost)(void);     /* the connection, which is closed */

    cpg_handle_t handle;
    guint source, pace; /* source 0: not joined */
    GQueue waiting;     /* GString, while corosync is busy */
};

/* Returns this node's id; 0: corosync cannot be reached. */
uint32_t process_group_join(struct process_group *g, const char *name);
/* Drops the messages that wait. */
void process_group_leave(struct process_group *g);
/* Passes on what corosync has delivered so far. */
void process_group_dispatch(struct process_group *g);
/* Takes the message. */
void process_group_send_xml(struct process_group *g, xmlNode *message);
/* `next` may have a message. */
void process_group_wake(struct process_group *g);
/* Without a pause. False: there was no message. */
bool process_group_send_now(struct process_group *g);

#endif
