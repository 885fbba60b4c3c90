/*
 * Linked with the daemon's objects, this makes a corosync that believes it has 256 MiB of memory. It reaches
 * the limit for a client's unread events without filling a quarter of this machine.
 */
#include <unistd.h>

#define MEMORY (256L * 1024 * 1024)

/* The linker's --wrap gives these names. */
long real_sysconf(int name) __asm__("__real_sysconf");
long small_sysconf(int name) __asm__("__wrap_sysconf");

long small_sysconf(int name)
{
    return name == _SC_PHYS_PAGES ? MEMORY / real_sysconf(_SC_PAGESIZE) : real_sysconf(name);
}
