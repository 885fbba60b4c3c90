/* systemd's service watchdog (keepalive.h).
 *
 * The unit has no WatchdogSec. With it, systemd would also kill a pacemakerd that waits for corosync at its
 * start, or that a wrapper runs as its child, and every agent would inherit the watchdog's variables. */
#include "config.h"

#include "pacemaker/pacemakerd/keepalive.h"
#include <glib.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

/* Started by hand, pacemakerd may have inherited the socket of another service. */
static bool is_main_process(void)
{
    const char *pid = getenv("SYSTEMD_EXEC_PID");

    return pid != nullptr && g_ascii_strtoll(pid, nullptr, 10) == getpid();
}

/* sd_notify() would block when systemd hangs, and sbd would then reset the node. */
static void notify(const char *path, const char *message)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    size_t length = g_strlcpy(address.sun_path, path, sizeof(address.sun_path));
    int fd = length < sizeof(address.sun_path) ? socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0) : -1;

    if (fd < 0) {
        return;
    }
    if (path[0] == '@') {
        address.sun_path[0] = '\0';
    }
    (void)sendto(fd, message, strlen(message), MSG_DONTWAIT | MSG_NOSIGNAL, (struct sockaddr *)&address,
                 (socklen_t)(offsetof(struct sockaddr_un, sun_path) + length));
    close(fd);
}

void keepalive_send(unsigned limit_s)
{
    const char *path = getenv("NOTIFY_SOCKET");

    if (path != nullptr && is_main_process()) {
        g_autofree char *message =
            g_strdup_printf("WATCHDOG_USEC=%llu\nWATCHDOG=1", (unsigned long long)limit_s * G_USEC_PER_SEC);

        notify(path, message);
    }
}
