/* The process group of the alerts about services. The recorders send <beat> and <outages> to it. `quorate
 * alert test` sends <trial>, and gets <accepted> and a <result> for each recipient. No daemon reads it. */
#ifndef TOOLS_ALERT_GROUP_H
#define TOOLS_ALERT_GROUP_H

#include <libxml/tree.h>
#include <stdint.h>

/* Called from the default main loop; all but receive may be nullptr. A process has one connection. */
struct alert_group_ops {
    void (*receive)(const xmlNode *message, uint32_t node, uint32_t pid); /* also this process's own */
    void (*joined)(uint32_t node);
    void (*left)(uint32_t node, uint32_t pid);
    void (*lost)(void); /* the connection, which is closed */
};

/* Returns this node's id; 0: corosync cannot be reached. */
uint32_t alert_group_join(const struct alert_group_ops *ops);
void alert_group_leave(void);
/* Takes the message, and keeps it while corosync is busy. */
void alert_group_send(xmlNode *message);
bool alert_group_is_busy(void);

#endif
