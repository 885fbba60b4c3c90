/* A wall clock for one lab host, since all hosts share the kernel's. It is preloaded into Pacemaker and the
 * commands. The clock is ahead by the seconds in the file /etc/twin-clock, one native 64-bit number. */
#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include <dlfcn.h>
#include <fcntl.h>
#include <semaphore.h>
#include <stdint.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

static const volatile int64_t *offset;

__attribute__((constructor)) static void map_offset(void)
{
    int fd = open("/etc/twin-clock", O_RDONLY | O_CLOEXEC);

    if (fd >= 0) {
        void *mapped = mmap(NULL, sizeof(*offset), PROT_READ, MAP_SHARED, fd, 0);

        offset = mapped == MAP_FAILED ? NULL : mapped;
        close(fd);
    }
}

static time_t ahead(void)
{
    return offset ? (time_t)*offset : 0;
}

int clock_gettime(clockid_t clock, struct timespec *now)
{
    static int (*next)(clockid_t, struct timespec *);

    if (!next) {
        *(void **)&next = dlsym(RTLD_NEXT, "clock_gettime");
    }
    int rc = next(clock, now);

    if (rc == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) {
        now->tv_sec += ahead();
    }
    return rc;
}

int gettimeofday(struct timeval *restrict now, void *restrict zone)
{
    struct timespec exact;
    int rc = clock_gettime(CLOCK_REALTIME, &exact);

    (void)zone;
    TIMESPEC_TO_TIMEVAL(now, &exact);
    return rc;
}

time_t time(time_t *result)
{
    struct timespec now;

    clock_gettime(CLOCK_REALTIME, &now);
    if (result) {
        *result = now.tv_sec;
    }
    return now.tv_sec;
}

/* libqb computes this deadline from the wall clock, and the kernel compares it with its own. */
int sem_timedwait(sem_t *restrict semaphore, const struct timespec *restrict deadline)
{
    struct timespec for_kernel = *deadline;

    for_kernel.tv_sec -= ahead();
    return sem_clockwait(semaphore, CLOCK_REALTIME, &for_kernel);
}
