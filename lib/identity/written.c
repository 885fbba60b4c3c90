/* Whether what was printed has arrived (written.h). */
#include "config.h"
#include "lib/identity/written.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int failure_status;
static bool failed;

/* A stream remembers that a write has failed, but not why. */
static bool has_lost_its_reader(int fd)
{
    struct pollfd end = {.fd = fd};

    return poll(&end, 1, 0) > 0 && (end.revents & (POLLERR | POLLHUP)) != 0;
}

static void close_and_check(FILE *file, int fd, const char *name)
{
    errno = 0;
    bool is_lost = fflush(file) != 0 || ferror(file) != 0;
    int error = errno;
    bool is_unwanted = is_lost && has_lost_its_reader(fd);

    /* NFS reports a full disk only here. The program may have closed the descriptor itself. */
    if (fclose(file) != 0 && errno != EBADF) {
        is_lost = true;
        error = errno;
    }
    if (is_lost && !is_unwanted) {
        (void)fprintf(stderr, "%s: Could not write all of %s%s%s\n", program_invocation_short_name, name,
                      error != 0 ? ": " : "", error != 0 ? strerror(error) : "");
        failed = true;
    }
}

void written_close(FILE *file, const char *name)
{
    close_and_check(file, fileno(file), name);
}

static void check_at_exit(void)
{
    close_and_check(stdout, STDOUT_FILENO, "the output");
    if (failed) {
        (void)fflush(nullptr);
        _exit(failure_status);
    }
}

/* Otherwise the next file or socket would get the output. With O_RDONLY, writes go on failing. */
static void occupy_closed_output(int mode)
{
    if (fcntl(STDOUT_FILENO, F_GETFD) >= 0) {
        return;
    }
    int sink = open("/dev/null", mode);

    if (sink >= 0 && sink != STDOUT_FILENO) {
        dup2(sink, STDOUT_FILENO);
        close(sink);
    }
}

void written_check_at_exit(int failure)
{
    occupy_closed_output(O_WRONLY);
    if (failure_status == 0 && atexit(check_at_exit) == 0) {
        failure_status = failure;
    }
}

void written_require_at_exit(int failure)
{
    occupy_closed_output(O_RDONLY);
    written_check_at_exit(failure);
}
