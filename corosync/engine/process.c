/*
 * The daemon as a process: scheduling, memory, background, lock file, pause detector (config-and-tools.md 6).
 */
#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include "corosync/engine/clock.h"
#include "corosync/engine/engine.h"
#include "lib/facts/facts.h"

#define STACK_TOUCHED (128u * 1024)     /* bytes */
#define STACK_STEP 4096u                /* not more than a page */
#define CGROUP_RT "/sys/fs/cgroup/cpu/cpu.rt_runtime_us"
#define CGROUP_V1 "/sys/fs/cgroup/cpu/tasks"
#define CGROUP_V2 "/sys/fs/cgroup/cgroup.procs"

#ifndef MADV_POPULATE_READ
#define MADV_POPULATE_READ 22           /* Linux 5.14 */
#endif

static int lock_fd = -1;

static void move_to_root_cgroup(void)
{
    const char *path = access(CGROUP_RT, F_OK) == 0   ? CGROUP_V1
                       : access(CGROUP_V2, F_OK) == 0 ? CGROUP_V2
                                                      : NULL;
    FILE *file = path != NULL ? fopen(path, "we") : NULL;

    if (path == NULL) {
        return;
    }
    if (file == NULL) {
        log_msg(SUBSYS_MAIN, LOG_WARNING, "Can't open cgroups tasks file for writing");
        return;
    }
    if (fprintf(file, "%jd\n", (intmax_t)getpid()) <= 0) {
        log_msg(SUBSYS_MAIN, LOG_WARNING, "Can't write corosync pid into cgroups tasks file");
    }
    if (fclose(file) != 0) {
        log_msg(SUBSYS_MAIN, LOG_WARNING, "Can't close cgroups tasks file");
    }
}

void process_move_to_root_cgroup(const struct icmap *map)
{
    const char *mode = icmap_get_string(map, "system.move_to_root_cgroup");

    if (mode != NULL && strcmp(mode, "yes") == 0) {
        move_to_root_cgroup();
    }
}

static bool set_realtime(void)
{
    struct sched_param param = {.sched_priority = sched_get_priority_max(SCHED_RR)};

    return sched_setscheduler(0, SCHED_RR, &param) == 0;
}

static void set_sched_rr(bool retry_in_root_cgroup)
{
    if (set_realtime()) {
        return;
    }
    if (retry_in_root_cgroup) {
        move_to_root_cgroup();
        if (set_realtime()) {
            return;
        }
    }
    log_msg(SUBSYS_MAIN, LOG_WARNING, "Could not set SCHED_RR at priority %d: %s (%d)",
            sched_get_priority_max(SCHED_RR), strerror(errno), errno);
    if (setpriority(PRIO_PGRP, 0, INT_MIN) != 0) {
        log_msg(SUBSYS_MAIN, LOG_WARNING, "Could not set priority %d: %s (%d)", INT_MIN, strerror(errno),
                errno);
    }
}

static void set_nice(const char *text)
{
    char *end;
    long value;

    if (strcmp(text, "max") == 0) {
        value = INT_MIN;
    } else if (strcmp(text, "min") == 0) {
        value = INT_MAX;
    } else {
        errno = 0;
        value = strtol(text, &end, 10);
        if (errno != 0 || *end != '\0' || value < INT_MIN || value > INT_MAX) {
            log_msg(SUBSYS_MAIN, LOG_ERR, "Priority value %s is invalid", text);
            ENGINE_FAIL(ENGINE_EXIT_CONFIG);
        }
    }
    if (value != 0 && setpriority(PRIO_PGRP, 0, (int)value) != 0) {
        log_msg(SUBSYS_MAIN, LOG_WARNING, "Could not set priority %ld: %s (%d)", value, strerror(errno),
                errno);
    }
}

void process_set_priority(const struct icmap *map)
{
    const char *sched_rr = icmap_get_string(map, "system.sched_rr");
    const char *cgroup = icmap_get_string(map, "system.move_to_root_cgroup");
    const char *priority = icmap_get_string(map, "system.priority");

    if (sched_rr == NULL || strcmp(sched_rr, "no") != 0) {
        set_sched_rr(cgroup == NULL || strcmp(cgroup, "auto") == 0);
    } else if (priority != NULL) {
        set_nice(priority);
    }
}

static void redirect_stdio(void)
{
    int fd = open("/dev/null", O_RDWR);

    if (fd < 0 || dup2(fd, 0) < 0 || dup2(fd, 1) < 0 || dup2(fd, 2) < 0) {
        log_msg(SUBSYS_MAIN, LOG_ERR, "Can't redirect standard streams to /dev/null: %s", strerror(errno));
        ENGINE_FAIL(ENGINE_EXIT_STDIO);
    }
    if (fd > 2) {
        close(fd);
    }
}

void process_daemonize(void)
{
    pid_t pid = fork();

    if (pid < 0) {
        log_msg(SUBSYS_MAIN, LOG_ERR, "Can't fork: %s", strerror(errno));
        ENGINE_FAIL(ENGINE_EXIT_FORK);
    }
    if (pid > 0) {
        _exit(0);
    }
    (void)setsid();
    redirect_stdio();
}

/* What the ring never calls; the rest of the daemon's files is small. */
static bool needed_by_ring(const char *path)
{
    static const char *const others[] = {"/libsystemd.", "/libgcrypt.", "/libsqlite3.", "/libgpg-error."};

    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
        if (strstr(path, others[i]) != NULL) {
            return false;
        }
    }
    return path[0] == '/' && strncmp(path, "/dev/", strlen("/dev/")) != 0 &&
           strncmp(path, "/memfd:", strlen("/memfd:")) != 0;
}

/*
 * Program and libraries are read from disk page by page when first used, and code that forms a ring may be
 * used for the first time when a node is lost: then the disk may be slow, gone, or what the memory is short
 * for. So these pages are read now, and stay.
 */
static void read_programs(void)
{
    FILE *maps = fopen("/proc/self/maps", "re");
    char line[PATH_MAX + 128];

    while (maps != NULL && fgets(line, sizeof(line), maps) != NULL) {
        unsigned long start, end;
        int path = 0;

        if (sscanf(line, "%lx-%lx r%*s %*s %*s %*s %n", &start, &end, &path) == 2 && path > 0 &&
            needed_by_ring(line + path)) {
            (void)madvise((void *)start, end - start, MADV_POPULATE_READ);
        }
    }
    if (maps != NULL) {
        fclose(maps);
    }
}

/* The deepest the main loop gets, many times over. */
static void touch_stack(void)
{
    volatile unsigned char stack[STACK_TOUCHED];

    for (size_t i = 0; i < sizeof(stack); i += STACK_STEP) {
        stack[i] = 0;
    }
}

/*
 * Under a limit that binds, locking future memory makes later allocations fail, such as a client's buffers.
 * So a limit that cannot be lifted is 0 during the call: the kernel then accepts it only from a process that
 * is exempt. Capabilities would not show that, because those of a user namespace do not count.
 */
static int lock_unless_limited(void)
{
    const int flags = MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT;
    struct rlimit limit = {RLIM_INFINITY, RLIM_INFINITY};

    if (setrlimit(RLIMIT_MEMLOCK, &limit) == 0) {
        return mlockall(flags) == 0 ? 0 : -errno;
    }
    if (getrlimit(RLIMIT_MEMLOCK, &limit) != 0 ||
        setrlimit(RLIMIT_MEMLOCK, &(struct rlimit){0, limit.rlim_max}) != 0) {
        return -errno;
    }
    int rc = mlockall(flags) == 0 ? 0 : -errno;

    (void)setrlimit(RLIMIT_MEMLOCK, &limit);
    return rc;
}

/* Other pages are locked when first touched, so that large buffers cost only what is used of them. */
void process_lock_memory(void)
{
    int rc = lock_unless_limited();

    if (rc < 0) {
        log_msg(SUBSYS_MAIN, LOG_WARNING, "Could not lock memory of service to avoid page faults: %s (%d)%s",
                strerror(-rc), -rc, rc == -EPERM ? "; RLIMIT_MEMLOCK could not be increased" : "");
        return;
    }
    read_programs();
    touch_stack();
}

static void write_lock_file(void)
{
    char text[32];
    int len = snprintf(text, sizeof(text), "%jd\n", (intmax_t)getpid());

    if (ftruncate(lock_fd, 0) != 0 || write(lock_fd, text, (size_t)len) != len) {
        log_msg(SUBSYS_MAIN, LOG_ERR, "Can't write pid to lock file '%s': %s",
                engine.lock_path, strerror(errno));
        ENGINE_FAIL(ENGINE_EXIT_LOCK);
    }
}

void process_take_lock_file(void)
{
    struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET};

    lock_fd = open(engine.lock_path, O_WRONLY | O_CREAT | O_CLOEXEC, 0640);
    if (lock_fd < 0) {
        log_msg(SUBSYS_MAIN, LOG_ERR, "Corosync Executive couldn't create lock file '%s': %s",
                engine.lock_path, strerror(errno));
        ENGINE_FAIL(ENGINE_EXIT_LOCK);
    }
    if (fcntl(lock_fd, F_SETLK, &lock) != 0) {
        if (errno == EAGAIN || errno == EACCES) {
            log_msg(SUBSYS_MAIN, LOG_ERR, "Another Corosync instance is already running.");
            ENGINE_FAIL(ENGINE_EXIT_RUNNING);
        }
        log_msg(SUBSYS_MAIN, LOG_ERR, "Corosync Executive couldn't acquire lock file '%s': %s",
                engine.lock_path, strerror(errno));
        ENGINE_FAIL(ENGINE_EXIT_LOCK);
    }
    write_lock_file();
}

void process_drop_lock_file(void)
{
    if (lock_fd >= 0) {
        unlink(engine.lock_path);
        close(lock_fd);
        lock_fd = -1;
    }
}

/* ---- pause detector ---- */

#define HEARTBEAT_NS 900000000u         /* between two heartbeats, at least */
#define HEARTBEAT_LATE_MS 2000u         /* after which one is missed, at least */

static uint64_t last_heartbeat;         /* monotonic ns */
static uint64_t last_run;               /* monotonic ns */
static uint64_t last_token;             /* ms, when the timer was armed */

static void on_pause_check(void *data);

static struct clock_timer pause_timer = {.fn = on_pause_check};

static void on_pause_check(void *data)
{
    uint64_t token = engine.conf->totem.token;
    uint64_t now = engine_monotonic_ns();
    float waited = (float)(now - last_run) / 1e6f;
    float threshold = (float)last_token * 0.8f;
    struct timespec wall;

    if (waited > threshold) {
        uint64_t stamp;

        clock_gettime(CLOCK_REALTIME, &wall);
        stamp = (uint64_t)wall.tv_sec * 1000 + (uint64_t)wall.tv_nsec / 1000000;
        log_msg(SUBSYS_MAIN, LOG_WARNING,
                "Corosync main process was not scheduled (@%llu) for %0.4f ms (threshold is %0.4f ms). Find "
                "out what stalls this host, or raise totem.token.",
                (unsigned long long)stamp, (double)waited, (double)threshold);
        stats_schedmiss(stamp, waited);
        fact_report(FACT_PAUSED, 0, (int64_t)waited, NULL);
    }
    /* A node that is fenced during a pause cannot report it afterwards. */
    if (now - last_heartbeat >= HEARTBEAT_NS) {
        fact_report(FACT_HEARTBEAT, 0, token > HEARTBEAT_LATE_MS ? (int64_t)token : HEARTBEAT_LATE_MS, NULL);
        last_heartbeat = now;
    }
    last_run = now;
    last_token = token;
    clock_arm(&pause_timer, token * 1000000ull / 3);
}

void process_watch_pauses(void)
{
    last_run = engine_monotonic_ns();
    last_token = engine.conf->totem.token;
    on_pause_check(NULL);
}
