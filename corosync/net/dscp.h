/* totem.ip_dscp: the class of service in the headers of the ring's packets. With the value 0 the sockets stay
 * as they are. Both functions return 0 or a negative errno. */
#ifndef COROSYNC_NET_DSCP_H
#define COROSYNC_NET_DSCP_H

#include "corosync/net/net_conf.h"

int dscp_mark_socket(int fd, sa_family_t family, uint8_t dscp);

/* Marks every socket of this process that is bound to the local address of a link. The libknet of Debian 12
 * and 13 has no call for it, and does not hand out its sockets. */
int dscp_mark_links(const struct net_conf *conf);

#endif
