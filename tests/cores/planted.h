/* Switches on one of the bugs that bugs.py has written into a source, the one numbered PLANTED_BUG.
 * With PLANTED_REACH, the byte of that file is set for each bug that would have changed a value. */
#include <fcntl.h>
#include <stdbool.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

static long planted_bug = -1;
static char *planted_reach;

__attribute__((constructor)) static void planted_start(void)
{
    const char *bug = getenv("PLANTED_BUG"), *path = getenv("PLANTED_REACH");
    int fd = path != NULL ? open(path, O_RDWR) : -1;

    if (bug != NULL) {
        planted_bug = strtol(bug, NULL, 10);
    }
    if (fd >= 0) {
        planted_reach = mmap(NULL, (size_t)lseek(fd, 0, SEEK_END), PROT_WRITE, MAP_SHARED, fd, 0);
        close(fd);
    }
}

static bool planted_choice(long bug, bool right, bool wrong)
{
    if (planted_reach != NULL && right != wrong) {
        planted_reach[bug] = 1;
    }
    return bug == planted_bug ? wrong : right;
}

static bool planted_not(long bug, bool value)
{
    return planted_choice(bug, value, !value);
}

/* The addition turns a bit field into a value that has a type. */
#define PLANTED_EDGE(bug, a, right, wrong, b)                                                                \
    ({                                                                                                       \
        __auto_type left_##bug = (a) + 0;                                                                    \
        __auto_type right_##bug = (b) + 0;                                                                   \
        planted_choice(bug, left_##bug right right_##bug, left_##bug wrong right_##bug);                     \
    })
