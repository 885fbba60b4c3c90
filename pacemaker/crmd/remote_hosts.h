/* Which cluster node holds the connection of each remote node (controller.md §5.13). */
#ifndef CRMD_REMOTE_HOSTS_H
#define CRMD_REMOTE_HOSTS_H

#include <libxml/tree.h>
#include <stdbool.h>

struct crmd;

/* Any message of a controller: remote_state and a positive join_ack_nack name hosts. */
void remote_hosts_learn(struct crmd *c, const xmlNode *msg);
void remote_hosts_add_to_welcome(struct crmd *c, xmlNode *ack);

/* Was the node's former host lost, and has its executor, of that uptime, run since well before? */
bool remote_outlived_host(struct crmd *c, const char *node, long long uptime_s);

#endif
