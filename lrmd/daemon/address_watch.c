/* Deleted addresses, as netlink reports them (address_watch.h).
 *
 * An address also goes when its link is set down or configured again, as by "ifdown" and "ifup". A start
 * would then fail, and ban the resource from the node, although the link is back long before the regular
 * monitor. So a deletion counts only if, a moment later, the link still works and has another address. */
#include "config.h"
#include "lrmd/daemon/address_watch.h"

#include <arpa/inet.h>
#include <errno.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <linux/rtnetlink.h>
#include <string.h>
#include <unistd.h>
#include <glib-unix.h>

#include "lib/common/log.h"
#include "lib/services/watcher.h"

/* Enough for the next commands of a script that takes a link down. */
static constexpr unsigned SETTLING_MS = 250;

struct address {
    int family;
    unsigned char bytes[sizeof(struct in6_addr)];
};

struct address_watch {
    struct address address;
    const char *agent;
    unsigned link; /* the index of the one from which it was deleted */
    guint settling;
    void (*deleted)(void *arg);
    void *arg;
};

static GQueue watches;
static int kernel = -1; /* open while there are watches */
static guint kernel_source;

static bool is_address(const struct address *address, int family, const void *bytes)
{
    size_t size = family == AF_INET ? sizeof(struct in_addr) : sizeof(struct in6_addr);

    return address->family == family && memcmp(address->bytes, bytes, size) == 0;
}

/* NULL for a link-local address of IPv6, which a link has without any configuration. */
static const void *bytes_of(const struct sockaddr *address)
{
    if (address->sa_family == AF_INET) {
        return &((const struct sockaddr_in *)(const void *)address)->sin_addr;
    }
    const struct in6_addr *bytes = &((const struct sockaddr_in6 *)(const void *)address)->sin6_addr;

    return IN6_IS_ADDR_LINKLOCAL(bytes) ? nullptr : bytes;
}

static bool is_gone_alone(const address_watch_t *watch)
{
    constexpr unsigned WORKING = IFF_UP | IFF_RUNNING;
    struct ifaddrs *all = nullptr;
    bool is_back = false;
    bool link_works = false;

    if (getifaddrs(&all) < 0) {
        return false;
    }
    for (const struct ifaddrs *one = all; one != nullptr; one = one->ifa_next) {
        bool is_of_family = one->ifa_addr != nullptr && one->ifa_addr->sa_family == watch->address.family;
        const void *bytes = is_of_family ? bytes_of(one->ifa_addr) : nullptr;

        if (bytes == nullptr) {
            continue;
        }
        is_back = is_back || is_address(&watch->address, watch->address.family, bytes);
        link_works = link_works ||
                     ((one->ifa_flags & WORKING) == WORKING && if_nametoindex(one->ifa_name) == watch->link);
    }
    freeifaddrs(all);
    return link_works && !is_back;
}

static gboolean on_settled(gpointer data)
{
    address_watch_t *watch = data;

    watch->settling = 0;
    if (is_gone_alone(watch)) {
        watch->deleted(watch->arg);
    }
    return G_SOURCE_REMOVE;
}

static void take_deletion(const struct ifaddrmsg *deletion, const void *bytes)
{
    for (const GList *item = watches.head; item != nullptr; item = item->next) {
        address_watch_t *watch = item->data;

        if (is_address(&watch->address, deletion->ifa_family, bytes) && !watcher_finds_stop(watch->agent)) {
            watch->link = deletion->ifa_index;
            g_clear_handle_id(&watch->settling, g_source_remove);
            watch->settling = g_timeout_add(SETTLING_MS, on_settled, watch);
        }
    }
}

static void take_message(struct nlmsghdr *message)
{
    struct ifaddrmsg *deletion = NLMSG_DATA(message);
    int left = (int)IFA_PAYLOAD(message);

    for (struct rtattr *part = IFA_RTA(deletion); RTA_OK(part, left); part = RTA_NEXT(part, left)) {
        if (part->rta_type == (deletion->ifa_family == AF_INET ? IFA_LOCAL : IFA_ADDRESS)) {
            take_deletion(deletion, RTA_DATA(part));
        }
    }
}

/* What does not fit into the socket is lost, which costs only time. */
static gboolean on_readable(gint, GIOCondition, gpointer)
{
    alignas(struct nlmsghdr) char buffer[8192];
    int left = (int)recv(kernel, buffer, sizeof(buffer), MSG_DONTWAIT);

    for (struct nlmsghdr *message = (void *)buffer; left > 0 && NLMSG_OK(message, (unsigned)left);
         message = NLMSG_NEXT(message, left)) {
        if (message->nlmsg_type == RTM_DELADDR) {
            take_message(message);
        }
    }
    return G_SOURCE_CONTINUE;
}

static bool listen_to_kernel(void)
{
    const struct sockaddr_nl groups = {.nl_family = AF_NETLINK,
                                       .nl_groups = RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR};

    kernel = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
    if (kernel < 0 || bind(kernel, (const struct sockaddr *)&groups, sizeof(groups)) < 0) {
        log_info("Only the regular monitor will notice a deleted address: %s", g_strerror(errno));
        if (kernel >= 0) {
            close(kernel);
        }
        return false;
    }
    kernel_source = g_unix_fd_add(kernel, G_IO_IN, on_readable, nullptr);
    return true;
}

address_watch_t *address_watch_new(const char *address, const char *agent, void (*deleted)(void *arg),
                                   void *arg)
{
    struct address parsed = {.family = strchr(address, ':') != nullptr ? AF_INET6 : AF_INET};

    if (inet_pton(parsed.family, address, parsed.bytes) != 1 ||
        (watches.length == 0 && !listen_to_kernel())) {
        return nullptr;
    }
    address_watch_t *watch = g_new(address_watch_t, 1);

    *watch = (address_watch_t){.address = parsed, .agent = agent, .deleted = deleted, .arg = arg};
    g_queue_push_tail(&watches, watch);
    return watch;
}

void address_watch_free(address_watch_t *watch)
{
    g_queue_remove(&watches, watch);
    g_clear_handle_id(&watch->settling, g_source_remove);
    g_free(watch);
    if (watches.length == 0) {
        g_source_remove(kernel_source);
        close(kernel);
    }
}
