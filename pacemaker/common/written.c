/* Whether what was printed has arrived (written.h). */
#include "config.h"
#include "pacemaker/common/written.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio_ext.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int failure_status;
static bool failed;

bool written_close(FILE *file, const char *name)
{
    bool pending = __fpending(file) > 0, lost = ferror(file) != 0;

    errno = 0;
    /* it may have been closed from the start */
    if (fclose(file) != 0 && (pending || errno != EBADF)) {
        lost = true;
    }
    if (lost) {
        fprintf(stderr, "%s: Could not write all of %s%s%s\n", program_invocation_short_name, name,
                errno != 0 ? ": " : "", errno != 0 ? strerror(errno) : "");
        failed = true;
    }
    return !lost;
}

static void check_at_exit(void)
{
    written_close(stdout, "the output");
    if (failed) {
        fflush(NULL);
        _exit(failure_status);
    }
}

/* A caller that has closed the output wants none. Otherwise the next file or socket would get it. */
static void discard_closed_output(void)
{
    if (fcntl(STDOUT_FILENO, F_GETFD) >= 0) {
        return;
    }
    int sink = open("/dev/null", O_WRONLY);

    if (sink >= 0 && sink != STDOUT_FILENO) {
        dup2(sink, STDOUT_FILENO);
        close(sink);
    }
}

void written_check_at_exit(int failure)
{
    discard_closed_output();
    if (failure_status == 0 && atexit(check_at_exit) == 0) {
        failure_status = failure;
    }
}
