/*
 * A stand-in for a watchdog device, for LD_PRELOAD: any file answers the watchdog's requests, and each
 * feeding prints a line.
 */
#include <linux/watchdog.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <unistd.h>

int ioctl(int fd, unsigned long request, ...)
{
    va_list args;

    va_start(args, request);
    void *argument = va_arg(args, void *);

    va_end(args);
    if (_IOC_TYPE(request) != WATCHDOG_IOCTL_BASE) {
        return (int)syscall(SYS_ioctl, fd, request, argument);
    }
    if (request == WDIOC_KEEPALIVE) {
        (void)fputs("the watchdog is fed\n", stderr);
    }
    return 0;
}
