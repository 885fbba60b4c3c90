/* totem.ip_dscp: the class of service in the headers of the ring's packets. */
#include "config.h"

#include "corosync/net/dscp.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <sys/socket.h>

int dscp_mark_socket(int fd, sa_family_t family, uint8_t dscp)
{
    int class = dscp << 2, priority = 0;
    socklen_t size = sizeof(priority);

    if (dscp == 0) {
        return 0;
    }
    /* The kernel derives a new queueing priority from IP_TOS; the ring keeps the one it has. */
    if (getsockopt(fd, SOL_SOCKET, SO_PRIORITY, &priority, &size) != 0 ||
        setsockopt(fd, family == AF_INET ? IPPROTO_IP : IPPROTO_IPV6,
                   family == AF_INET ? IP_TOS : IPV6_TCLASS, &class, sizeof(class)) != 0 ||
        setsockopt(fd, SOL_SOCKET, SO_PRIORITY, &priority, size) != 0) {
        return -errno;
    }
    return 0;
}

static bool is_on_a_link(const struct net_conf *conf, const struct net_addr *addr)
{
    for (unsigned number = 0; number < NET_LINKS; number++) {
        if (net_addr_set(addr) && net_addr_equal(addr, &conf->links[number].local)) {
            return true;
        }
    }
    return false;
}

int dscp_mark_links(const struct net_conf *conf)
{
    if (conf->dscp == 0) {
        return 0;
    }
    DIR *open_files = opendir("/proc/self/fd");
    int rc = 0;

    if (open_files == NULL) {
        return -errno;
    }
    for (const struct dirent *entry = readdir(open_files); entry != NULL && rc == 0;
         entry = readdir(open_files)) {
        int fd = (int)strtol(entry->d_name, NULL, 10);
        struct net_addr addr = {0};
        socklen_t size = sizeof(addr);

        if (getsockname(fd, &addr.sa, &size) == 0 && is_on_a_link(conf, &addr)) {
            rc = dscp_mark_socket(fd, addr.sa.sa_family, conf->dscp);
        }
    }
    closedir(open_files);
    return rc;
}
