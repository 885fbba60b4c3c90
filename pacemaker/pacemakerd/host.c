/* What pacemakerd does to its host (host.h). */
#include "config.h"

#include "pacemaker/pacemakerd/host.h"
#include <errno.h>
#include <fcntl.h>
#include <glib-unix.h>
#include <grp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>
#include <corosync/cfg.h>
#include <corosync/cmap.h>
#include <corosync/cpg.h>
#include "lib/common/daemon/daemon.h"
#include "lib/common/ipc/ipc.h"
#include "lib/common/log.h"
#include "lib/common/places.h"
#include "pacemaker/pacemakerd/process.h"

#define COROSYNC_LOCK "/run/corosync.pid"
#define CHECK_LIMIT_MS 2000
#define BUSY_PAUSE_MS 250U              /* corosync refuses some requests while a ring forms ... */
#define BUSY_TRIES 1860U                /* ... and gets as long as upstream gives it */

/* ---- directories, limits ---- */

static int make_dir(const char *path, mode_t mode, uid_t user, gid_t group)
{
    if (mkdir(path, mode) < 0 && errno != EEXIST) {
        log_warn("Could not create folder %s: %s", path, strerror(errno));
        return -errno;
    }
    if (chown(path, user, group) < 0) {
        log_warn("Could not give folder %s to " DAEMON_USER ": %s", path, strerror(errno));
    }
    return 0;
}

int host_make_dirs(void)
{
    static const char *const paths[] = {
        LOCALSTATEDIR "/run/crm", PCMK_STATE_DIR, PCMK_STATE_DIR "/cores", PCMK_STATE_DIR "/blackbox",
        PCMK_STATE_DIR "/pengine", PCMK_STATE_DIR "/cib",
    };
    uid_t user = 0;
    gid_t group = 0;
    int rc = daemon_user_ids(&user, &group);

    if (rc < 0) {
        log_crit("Cluster user " DAEMON_USER " does not exist");
        return rc;
    }
    for (size_t i = 0; i < sizeof(paths) / sizeof(paths[0]); i++) {
        make_dir(paths[i], 0750, user, group);
    }
    return 0;
}

void host_raise_core_limit(void)
{
    struct rlimit limit;

    if (getrlimit(RLIMIT_CORE, &limit) < 0) {
        return;
    }
    limit.rlim_max = limit.rlim_max != 0 ? limit.rlim_max : RLIM_INFINITY;
    limit.rlim_cur = limit.rlim_max;
    if (setrlimit(RLIMIT_CORE, &limit) < 0) {
        log_info("A daemon that crashes will leave no core file: %s", strerror(errno));
    }
}

/* ---- corosync ---- */

int host_configure_from_map(unsigned tries)
{
    cmap_handle_t map = 0;
    cs_error_t rc = CS_OK;
    char *debug = NULL;
    char key[64];
    gid_t group = 0;

    for (unsigned try = 1; try <= tries; try++) {
        rc = cmap_initialize(&map);
        if (rc == CS_OK || try == tries) {
            break;
        }
        sleep(try);
    }
    if (rc != CS_OK) {
        return -ENOTCONN;
    }
    if (env_option("debug") == NULL) {
        bool on = cmap_get_string(map, "logging.debug", &debug) == CS_OK && strcmp(debug, "on") == 0;

        env_option_set("debug", on ? "1" : "0");
        free(debug);
    }
    if (daemon_user_ids(NULL, &group) == 0) {
        snprintf(key, sizeof(key), "uidgid.gid.%u", (unsigned)group);
        rc = cmap_set_uint8(map, key, 1);
        if (rc != CS_OK) {
            log_warn("Could not allow group " DAEMON_GROUP " to use corosync | cmap error %d", (int)rc);
        }
    }
    cmap_finalize(map);
    return 0;
}

static corosync_cfg_handle_t cfg;
static guint cfg_source;
static void (*cfg_lost)(void);
static bool lock_was_stale;             /* while corosync ran: it uses another file */

/* Corosync holds a lock on this file, and removes the file at the end of its shutdown. The kernel releases
 * the lock of a process that dies before it closes that process's connections. */
static bool is_lock_stale(void)
{
    struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
    struct stat file;
    int fd = open(COROSYNC_LOCK, O_RDONLY | O_CLOEXEC);

    if (fd < 0) {
        return false;
    }
    bool unlocked = fcntl(fd, F_GETLK, &lock) == 0 && lock.l_type == F_UNLCK;
    bool remains = fstat(fd, &file) == 0 && file.st_nlink > 0;

    close(fd);
    return unlocked && remains;
}

static void refuse_shutdown(corosync_cfg_handle_t handle, corosync_cfg_shutdown_flags_t flags)
{
    log_warn("Not letting corosync shut down while Pacemaker runs");
    corosync_cfg_replyto_shutdown(handle, COROSYNC_CFG_SHUTDOWN_FLAG_NO);
}

static gboolean cfg_ready(gint fd, GIOCondition condition, gpointer data)
{
    if (corosync_cfg_dispatch(cfg, CS_DISPATCH_ALL) == CS_OK) {
        return G_SOURCE_CONTINUE;
    }
    fact_report(is_lock_stale() && !lock_was_stale ? FACT_COROSYNC_DIED : FACT_COROSYNC_GONE, 0, 0, NULL);
    log_warn("Lost connection to cluster layer: trying to reach corosync again every second");
    cfg_source = 0;
    corosync_cfg_finalize(cfg);
    cfg = 0;
    cfg_lost();
    return G_SOURCE_REMOVE;
}

/* Whether to repeat a request with that answer, after a pause that a signal ends. */
static bool waited_for_ring(cs_error_t rc, unsigned try)
{
    if (rc != CS_ERR_TRY_AGAIN || try == BUSY_TRIES) {
        return false;
    }
    if (try == 1) {
        log_notice("Waiting for corosync, which takes no requests while its ring forms");
    }
    return mainloop_pause(BUSY_PAUSE_MS);
}

int host_track_corosync(void (*lost)(void), bool patiently)
{
    static const corosync_cfg_callbacks_t callbacks = {.corosync_cfg_shutdown_callback = refuse_shutdown};
    int fd = -1;
    cs_error_t rc = corosync_cfg_initialize(&cfg, &callbacks);

    cfg_lost = lost;
    if (rc == CS_OK) {
        rc = corosync_cfg_fd_get(cfg, &fd);
        if (rc == CS_OK) {
            unsigned try = 0;

            do {
                rc = corosync_cfg_trackstart(cfg, 0);
            } while (patiently && waited_for_ring(rc, ++try));
        }
        if (rc != CS_OK) {
            corosync_cfg_finalize(cfg);
        }
    }
    if (rc != CS_OK) {
        cfg = 0;
        return -ENOTCONN;
    }
    lock_was_stale = is_lock_stale();
    cfg_source = g_unix_fd_add(fd, G_IO_IN | G_IO_HUP | G_IO_ERR, cfg_ready, NULL);
    return 0;
}

void host_untrack_corosync(void)
{
    if (cfg_source != 0) {
        g_source_remove(cfg_source);
        cfg_source = 0;
    }
    if (cfg != 0) {
        corosync_cfg_finalize(cfg);
        cfg = 0;
    }
}

bool host_cluster_up(void)
{
    cpg_handle_t cpg = 0;

    if (cfg == 0) {
        return false;                   /* lost: the map has to be prepared again first */
    }
    if (cpg_initialize(&cpg, NULL) != CS_OK) {
        return false;
    }
    cpg_finalize(cpg);
    return true;
}

void host_stop_corosync(void)
{
    corosync_cfg_handle_t handle = 0;
    cs_error_t rc = CS_OK;
    unsigned try = 0;

    if (corosync_cfg_initialize(&handle, NULL) != CS_OK) {
        return;
    }
    log_info("Asking corosync to shut down");
    do {
        rc = corosync_cfg_try_shutdown(handle, COROSYNC_CFG_SHUTDOWN_FLAG_IMMEDIATE);
    } while (waited_for_ring(rc, ++try));
    corosync_cfg_finalize(handle);
}

/* ---- daemons ---- */

static process_t daemons[CHILDREN];          /* those that the launcher knows */
static ipc_conn_t *unanswered[CHILDREN];     /* the check that each still owes an answer to */
static struct look {
    gint64 at_ms;
    struct process_usage usage;
} looks[CHILDREN];                           /* when each last answered, was started or was looked at */

static guint end_sources[CHILDREN];          /* of those that are no children of this process */
static void (*adopted_ended)(pid_t pid);

void host_watch_adopted(void (*ended)(pid_t pid))
{
    adopted_ended = ended;
}

static gboolean has_ended(gint fd, GIOCondition condition, gpointer data)
{
    unsigned child = GPOINTER_TO_UINT(data);

    end_sources[child] = 0;
    adopted_ended(daemons[child].pid);
    return G_SOURCE_REMOVE;
}

static void remember(unsigned child, pid_t pid)
{
    g_clear_handle_id(&end_sources[child], g_source_remove);
    process_remember(&daemons[child], pid);
}

static void adopt(unsigned child, pid_t pid)
{
    remember(child, pid);
    if (daemons[child].fd > 0 && adopted_ended != NULL) {
        end_sources[child] =
            g_unix_fd_add(daemons[child].fd - 1, G_IO_IN, has_ended, GUINT_TO_POINTER(child));
    }
}

static void look_at(unsigned child)
{
    looks[child] = (struct look){g_get_monotonic_time() / 1000, process_usage(&daemons[child])};
}

struct activity host_child_activity(unsigned child)
{
    const struct look before = looks[child], *now = &looks[child];

    look_at(child);
    return (struct activity){
        .runnable = now->usage.runnable,
        .slept_again = now->usage.sleeps > before.usage.sleeps,
        .percent = (unsigned)(100 * MAX(now->usage.cpu_ms - before.usage.cpu_ms, 0)
                              / MAX(now->at_ms - before.at_ms, 1)),
    };
}

static void become_daemon_user(bool as_root)
{
    uid_t user = 0;
    gid_t group = 0;

    if (daemon_user_ids(&user, &group) < 0) {
        _exit(CRM_EX_FATAL);
    }
    if (as_root) {
        return;
    }
    if (setgid(group) < 0 || initgroups(DAEMON_USER, group) < 0 || setuid(user) < 0) {
        _exit(CRM_EX_FATAL);
    }
}

static _Noreturn void run_child(const struct child_def *def)
{
    char path[256];

    snprintf(path, sizeof(path), "%s/%s", PCMK_DAEMON_DIR, def->name);
    setsid();
    become_daemon_user(def->as_root);
    process_close_from(0);
    if (open("/dev/null", O_RDONLY) != 0 || open("/dev/null", O_WRONLY) != 1 ||
        open("/dev/null", O_WRONLY) != 2) {
        _exit(CRM_EX_FATAL);
    }
    execl(path, path, (char *)NULL);
    _exit(CRM_EX_FATAL);
}

pid_t host_start_child(unsigned child)
{
    pid_t pid = process_fork();

    if (pid == 0) {
        run_child(&child_defs[child]);
    }
    if (pid < 0) {
        log_err("Could not start %s: %s", child_defs[child].name, strerror(errno));
    } else {
        remember(child, pid);
        g_clear_pointer(&unanswered[child], ipc_disconnect);
        look_at(child);
    }
    return pid;
}

static bool may_serve(const struct child_def *def, uid_t server)
{
    uid_t user = 0;
    gid_t group = 0;

    return server == 0 || (!def->as_root && daemon_user_ids(&user, &group) == 0 && server == user);
}

enum check_result host_check_child(unsigned child, pid_t *pid)
{
    const struct child_def *def = &child_defs[child];
    pid_t server = 0;
    uid_t user = 0;
    ipc_conn_t **earlier = &unanswered[child];
    bool late = *earlier != NULL && ipc_probe(def->endpoint, earlier, 0, &server, &user) == 0;
    int rc = ipc_probe(def->endpoint, earlier, CHECK_LIMIT_MS, &server, &user);
    bool hangs = rc == -EAGAIN && server > 0 && *pid == 0;      /* in the way of any daemon that we start */

    if (rc == 0 || hangs) {
        if (*pid == 0 || !process_runs(&daemons[child])) {
            adopt(child, server);
            *pid = server;
        }
        look_at(child);
        return !may_serve(def, user) ? CHECK_UNAUTHORIZED : hangs ? CHECK_PID_ONLY : CHECK_OK;
    }
    if (rc == -ECONNABORTED) {
        return CHECK_UNAUTHORIZED;
    }
    if (*pid <= 0 || !process_runs(&daemons[child])) {
        return CHECK_GONE;
    }
    return late ? CHECK_LATE : CHECK_PID_ONLY;
}

void host_signal_child(unsigned child, int signum)
{
    int rc = process_signal(&daemons[child], signum);

    if (rc < 0 && rc != -ESRCH) {
        log_err("Could not send signal %d to %s[%d]: %s", signum, child_defs[child].name,
                (int)daemons[child].pid, strerror(-rc));
    }
}
