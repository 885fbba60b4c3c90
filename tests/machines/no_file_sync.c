/* Preloaded by test_power_cuts.py: the CIB manager's syncs of files do nothing; those of folders stay. */
#define _GNU_SOURCE
#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

int fsync(int fd)
{
    struct stat st;

    if (strcmp(program_invocation_short_name, "pacemaker-based") == 0 && fstat(fd, &st) == 0 &&
        S_ISREG(st.st_mode)) {
        return 0;
    }
    return (int)syscall(SYS_fsync, fd);
}
