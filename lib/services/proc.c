/* Running a program: fork, capture, limit, reap. */
#include "config.h"
#include "lib/services/proc.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <spawn.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>
#include <glib.h>
#include <glib-unix.h>

#include "lib/common/daemon/daemon.h"
#include "lib/common/log.h"

#define KILL_PATIENCE_MS 5000u     /* after SIGKILL, until we complain */
#define REAP_PATIENCE_MS 2000u     /* proc_kill(): wait that long for the end */
#define DESCRIPTORS_WANTED 65536u
#define DESCRIPTORS_EACH 3u        /* of a program that runs: two pipes, and one for its end */
#define WAITING_MAX 100000u

/* Head and tail of one output stream. */
typedef struct {
    GString *head;                 /* first half of the limit */
    GString *tail;                 /* what came after; trimmed at the front */
    size_t half;                   /* the limit of each, bytes */
    bool cut;                      /* something between them is gone */
    int fd;                        /* -1 once closed */
    guint source;
} capture_t;

struct proc {
    char *name;
    pid_t pid;
    bool kill_child_only;
    bool timed_out;
    unsigned timeout_ms;
    capture_t out, err;
    guint child_source, timer;
    proc_done_fn done;
    void *arg;
    proc_spec_t *waiting;          /* a copy, until there are descriptors for it */
    proc_spec_t *watched;          /* a copy, while a watcher runs it */
};

static struct rlimit usual_limit;  /* of descriptors, if ours was raised */
static unsigned running;
static GQueue waiting;             /* of proc_t */

void proc_raise_descriptor_limit(void)
{
    struct rlimit limit;

    if (getrlimit(RLIMIT_NOFILE, &limit) == 0 && limit.rlim_cur < MIN(limit.rlim_max, DESCRIPTORS_WANTED)) {
        usual_limit = limit;
        limit.rlim_cur = MIN(limit.rlim_max, DESCRIPTORS_WANTED);
        (void)setrlimit(RLIMIT_NOFILE, &limit);
    }
}

/* Programs that use select(), or close every possible descriptor, need the usual limit. The present one is
 * returned. */
static struct rlimit use_usual_limit(void)
{
    struct rlimit present = {0};

    if (usual_limit.rlim_cur != 0 && getrlimit(RLIMIT_NOFILE, &present) == 0) {
        (void)setrlimit(RLIMIT_NOFILE, &usual_limit);
    }
    return present;
}

/* A quarter of the descriptors is left for everything else. */
static bool has_descriptors(void)
{
    struct rlimit limit;

    return running == 0 || getrlimit(RLIMIT_NOFILE, &limit) != 0
           || (rlim_t)(running + 1) * DESCRIPTORS_EACH <= limit.rlim_cur - limit.rlim_cur / 4;
}

void proc_result_clear(proc_result_t *result)
{
    free(result->out);
    free(result->err);
    *result = (proc_result_t){0};
}

static size_t output_max(const proc_spec_t *spec)
{
    return spec->output_max != 0 ? spec->output_max : PROC_OUTPUT_MAX;
}

static void capture_init(capture_t *c, int fd, size_t max)
{
    c->half = max / 2;
    c->head = g_string_new(NULL);
    c->tail = g_string_new(NULL);
    c->fd = fd;
}

static void capture_trim(capture_t *c)
{
    if (c->tail->len > c->half) {
        g_string_erase(c->tail, 0, (gssize)(c->tail->len - c->half));
        c->cut = true;
    }
}

static void capture_add(capture_t *c, const char *data, size_t length)
{
    size_t room = c->half - c->head->len;
    size_t first = length < room ? length : room;

    g_string_append_len(c->head, data, (gssize)first);
    g_string_append_len(c->tail, data + first, (gssize)(length - first));
    if (c->tail->len > 2 * c->half) {
        capture_trim(c);
    }
}

/* Read what is there; false at the end of the stream. */
static bool capture_read(capture_t *c)
{
    char buffer[8192];

    for (unsigned rounds = 0; rounds < 128; rounds++) {
        ssize_t n = read(c->fd, buffer, sizeof(buffer));

        if (n > 0) {
            capture_add(c, buffer, (size_t)n);
        } else if (n < 0 && errno == EINTR) {
            continue;
        } else {
            return n < 0 && errno == EAGAIN;
        }
    }
    return true;       /* a flood: let others run too */
}

static void capture_close(capture_t *c)
{
    if (c->source != 0) {
        g_source_remove(c->source);
        c->source = 0;
    }
    if (c->fd >= 0) {
        close(c->fd);
        c->fd = -1;
    }
}

/* The captured text; NULs inside become blanks so that it is one string. */
static char *capture_take(capture_t *c)
{
    capture_trim(c);
    if (c->cut) {
        log_warn("Keeping only the beginning and end of an output of more than %zu bytes", 2 * c->half);
    }
    size_t length = c->head->len + c->tail->len;
    char *text = g_malloc(length + 1);

    memcpy(text, c->head->str, c->head->len);
    memcpy(text + c->head->len, c->tail->str, c->tail->len);
    text[length] = '\0';
    for (size_t i = 0; i < length; i++) {
        if (text[i] == '\0') {
            text[i] = ' ';
        }
    }
    return text;
}

static void capture_free(capture_t *c)
{
    capture_close(c);
    g_string_free(c->head, TRUE);
    g_string_free(c->tail, TRUE);
}

/* ---- the child's side ---- */

static void reset_scheduling(void)
{
    struct sched_param param = {0};

    if (sched_getscheduler(0) != SCHED_OTHER) {
        (void)sched_setscheduler(0, SCHED_OTHER, &param);
    }
    (void)setpriority(PRIO_PROCESS, 0, 0);
}

_Noreturn static void run_child(const proc_spec_t *spec, char *const *env, int in, int out, int err)
{
    char *const plain_argv[] = {(char *)(uintptr_t)spec->path, NULL};
    sigset_t none;
    int status = 1;

    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
    signal(SIGPIPE, SIG_DFL);
    reset_scheduling();
    setpgid(0, 0);
    if ((in >= 0 && dup2(in, STDIN_FILENO) < 0) || dup2(out, STDOUT_FILENO) < 0
        || dup2(err, STDERR_FILENO) < 0) {
        _exit(1);
    }
    process_close_from(3);
    use_usual_limit();
    if (spec->as_user
        && (setgroups(0, NULL) < 0 || setgid(spec->gid) < 0 || setuid(spec->uid) < 0)) {
        _exit(1);
    }
    execvpe(spec->path, spec->argv != NULL ? spec->argv : plain_argv, env);
    if (spec->exec_failed != NULL) {
        status = spec->exec_failed(errno, spec->exec_failed_arg);
    }
    _exit(status);
}

static int spawn_files(posix_spawn_file_actions_t *files, int in, int out, int err)
{
    int rc = in < 0 ? 0 : posix_spawn_file_actions_adddup2(files, in, STDIN_FILENO);

    rc = rc != 0 ? rc : posix_spawn_file_actions_adddup2(files, out, STDOUT_FILENO);
    rc = rc != 0 ? rc : posix_spawn_file_actions_adddup2(files, err, STDERR_FILENO);
    return rc != 0 ? rc : posix_spawn_file_actions_addclosefrom_np(files, 3);
}

static void spawn_attributes(posix_spawnattr_t *how)
{
    const short flags = POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF
                        | POSIX_SPAWN_SETSCHEDULER;
    const struct sched_param param = {0};
    sigset_t signals;

    posix_spawnattr_setflags(how, flags);
    posix_spawnattr_setpgroup(how, 0);
    posix_spawnattr_setschedpolicy(how, SCHED_OTHER);
    posix_spawnattr_setschedparam(how, &param);
    sigemptyset(&signals);
    posix_spawnattr_setsigmask(how, &signals);
    sigaddset(&signals, SIGPIPE);
    posix_spawnattr_setsigdefault(how, &signals);
}

/*
 * As run_child(), without a copy of this process, which would cost as much as a small agent. 0 when it cannot
 * be done so, or the program cannot be executed: fork() then comes to the same end, and says why.
 */
static pid_t spawn_child(const proc_spec_t *spec, char *const *env, int in, int out, int err)
{
    char *const plain_argv[] = {(char *)(uintptr_t)spec->path, NULL};
    posix_spawn_file_actions_t files;
    posix_spawnattr_t how;
    pid_t pid = 0;

    if (spec->as_user || getpriority(PRIO_PROCESS, 0) != 0) {
        return 0;
    }
    posix_spawn_file_actions_init(&files);
    posix_spawnattr_init(&how);
    spawn_attributes(&how);
    if (spawn_files(&files, in, out, err) == 0) {
        struct rlimit own = use_usual_limit();      /* a spawned child can only inherit it */

        if (posix_spawnp(&pid, spec->path, &files, &how, spec->argv != NULL ? spec->argv : plain_argv, env)
            != 0) {
            pid = 0;
        }
        if (own.rlim_cur != 0) {
            (void)setrlimit(RLIMIT_NOFILE, &own);
        }
    }
    posix_spawnattr_destroy(&how);
    posix_spawn_file_actions_destroy(&files);
    return pid;
}

/* ---- starting ---- */

static void close_pair(int fds[2])
{
    for (int i = 0; i < 2; i++) {
        if (fds[i] >= 0) {
            close(fds[i]);
            fds[i] = -1;
        }
    }
}

/* A pipe that already holds the whole input and is closed for writing. */
static int input_pipe(const char *input, int fds[2])
{
    size_t length = strlen(input);

    if (length > PROC_INPUT_MAX) {
        return E2BIG;
    }
    if (pipe2(fds, O_CLOEXEC) < 0) {
        return errno;
    }
    if (fcntl(fds[1], F_SETFL, O_NONBLOCK) < 0 || write(fds[1], input, length) != (ssize_t)length) {
        return EIO;
    }
    close(fds[1]);
    fds[1] = -1;
    return 0;
}

static void on_watched_ended(const int *status, void *arg);

/* watched: gets the end of a program that the spec's watcher runs. */
static int fork_program(const proc_spec_t *spec, proc_t *watched, pid_t *pid, int *out_fd, int *err_fd)
{
    char *const *env = spec->envp != NULL ? spec->envp : environ;
    int in[2] = {-1, -1}, out[2] = {-1, -1}, err[2] = {-1, -1};
    int rc = spec->input != NULL ? input_pipe(spec->input, in) : 0;

    if (rc == 0 && (pipe2(out, O_CLOEXEC) < 0 || pipe2(err, O_CLOEXEC) < 0)) {
        rc = errno;
    }
    if (rc == 0 && (watched != NULL || (*pid = spawn_child(spec, env, in[0], out[1], err[1])) == 0)) {
        *pid = watched != NULL ? watcher_fork(spec->watcher, on_watched_ended, watched) : fork();
        if (*pid == 0) {
            run_child(spec, env, in[0], out[1], err[1]);
        }
        rc = *pid < 0 ? errno : 0;
    }
    if (rc == 0) {
        setpgid(*pid, *pid);       /* both sides do it, so that a kill of the group never comes too early */
        *out_fd = out[0];
        *err_fd = err[0];
        out[0] = err[0] = -1;
        (void)fcntl(*out_fd, F_SETFL, O_NONBLOCK);
        (void)fcntl(*err_fd, F_SETFL, O_NONBLOCK);
    }
    close_pair(in);
    close_pair(out);
    close_pair(err);
    return rc;
}

/* A server that left the process group lives on: it may be in crash recovery, and the stop action knows how
 * to end it. */
static void kill_program(pid_t pid, bool child_only)
{
    if (!child_only) {
        (void)kill(-pid, SIGKILL);
    }
    (void)kill(pid, SIGKILL);      /* it may have joined another group */
}

/* A program that has exited before the signal of its time limit reached it has done its work. */
static void decode_status(int status, proc_result_t *result)
{
    if (WIFSIGNALED(status)) {
        result->signo = WTERMSIG(status);
    } else {
        result->timed_out = false;
        result->exit_status = WEXITSTATUS(status);
    }
}

/* ---- in a main loop ---- */

static proc_spec_t *spec_copy(const proc_spec_t *spec)
{
    proc_spec_t *copy = g_memdup2(spec, sizeof(*spec));

    copy->name = NULL;
    copy->path = g_strdup(spec->path);
    copy->argv = g_strdupv((char **)spec->argv);
    copy->envp = g_strdupv((char **)spec->envp);
    copy->input = g_strdup(spec->input);
    return copy;
}

static void spec_free(proc_spec_t *spec)
{
    g_free((char *)spec->path);
    g_strfreev((char **)spec->argv);
    g_strfreev((char **)spec->envp);
    g_free((char *)spec->input);
    g_free(spec);
}

static gboolean start_waiting(gpointer unused);

static void proc_free(proc_t *p)
{
    if (p->child_source != 0) {
        g_source_remove(p->child_source);
    }
    if (p->timer != 0) {
        g_source_remove(p->timer);
    }
    if (p->waiting != NULL) {
        g_queue_remove(&waiting, p);
        spec_free(p->waiting);
    } else {
        capture_free(&p->out);
        capture_free(&p->err);
        running--;
    }
    if (waiting.length > 0) {
        g_idle_add_full(G_PRIORITY_DEFAULT, start_waiting, NULL, NULL);
    }
    g_clear_pointer(&p->watched, spec_free);
    free(p->name);
    free(p);
}

static gboolean on_readable(gint fd, GIOCondition condition, gpointer data)
{
    capture_t *c = data;

    if (capture_read(c)) {
        return G_SOURCE_CONTINUE;
    }
    c->source = 0;
    capture_close(c);
    return G_SOURCE_REMOVE;
}

static void on_child_ended(GPid pid, gint status, gpointer data)
{
    proc_t *p = data;
    proc_result_t result = {.timed_out = p->timed_out};

    p->child_source = 0;
    decode_status(status, &result);
    for (int i = 0; i < 2; i++) {
        capture_t *c = i == 0 ? &p->out : &p->err;

        if (c->fd >= 0) {
            capture_read(c);
        }
        capture_close(c);
    }
    result.out = capture_take(&p->out);
    result.out_cut = p->out.cut;
    result.err = capture_take(&p->err);
    p->done(p, &result, p->arg);
    proc_result_clear(&result);
    proc_free(p);
}

static gboolean on_kill_ignored(gpointer data)
{
    proc_t *p = data;

    p->timer = 0;
    log_warn("%s[%d] still running %us after it was killed", p->name, (int)p->pid, KILL_PATIENCE_MS / 1000);
    return G_SOURCE_REMOVE;
}

static gboolean on_time_limit(gpointer data)
{
    proc_t *p = data;

    log_warn("%s[%d] timed out after %ums", p->name, (int)p->pid, p->timeout_ms);
    p->timed_out = true;
    kill_program(p->pid, p->kill_child_only);
    p->timer = g_timeout_add(KILL_PATIENCE_MS, on_kill_ignored, p);
    return G_SOURCE_REMOVE;
}

/* 0 or a positive errno. */
static int spawn(proc_t *p, const proc_spec_t *spec)
{
    int out_fd = -1, err_fd = -1;

    if (spec->watcher != NULL && fork_program(spec, p, &p->pid, &out_fd, &err_fd) == 0) {
        p->watched = spec_copy(spec);
    } else {
        int rc = fork_program(spec, NULL, &p->pid, &out_fd, &err_fd);

        if (rc != 0) {
            return rc;
        }
        p->child_source = g_child_watch_add(p->pid, on_child_ended, p);
    }
    capture_init(&p->out, out_fd, output_max(spec));
    capture_init(&p->err, err_fd, PROC_ERRORS_MAX);
    p->out.source = g_unix_fd_add(out_fd, G_IO_IN | G_IO_HUP | G_IO_ERR, on_readable, &p->out);
    p->err.source = g_unix_fd_add(err_fd, G_IO_IN | G_IO_HUP | G_IO_ERR, on_readable, &p->err);
    return 0;
}

/* Within what is left of its time limit. */
static bool run_again_unwatched(proc_t *p)
{
    proc_spec_t *spec = g_steal_pointer(&p->watched);

    log_notice("Running %s again: its result was lost when its watcher ended", p->name);
    spec->watcher = NULL;
    capture_free(&p->out);
    capture_free(&p->err);
    p->out = p->err = (capture_t){0};
    bool runs = spawn(p, spec) == 0;

    if (!runs) {
        capture_init(&p->out, -1, output_max(spec));
        capture_init(&p->err, -1, PROC_ERRORS_MAX);
    }
    spec_free(spec);
    return runs;
}

static void on_watched_ended(const int *status, void *arg)
{
    proc_t *p = arg;

    if (status != NULL) {
        on_child_ended(p->pid, *status, p);
    } else if (p->timed_out || !run_again_unwatched(p)) {
        on_child_ended(p->pid, W_EXITCODE(0, SIGKILL), p);
    }
}

/* 0 or a positive errno. */
static int launch(proc_t *p, const proc_spec_t *spec)
{
    int rc = spawn(p, spec);

    if (rc != 0) {
        return rc;
    }
    running++;
    if (spec->timeout_ms != 0) {
        p->timer = g_timeout_add(spec->timeout_ms, on_time_limit, p);
    }
    return 0;
}

static gboolean start_waiting(gpointer unused)
{
    while (waiting.length > 0 && has_descriptors()) {
        proc_t *p = g_queue_pop_head(&waiting);
        int rc = launch(p, p->waiting);

        if (rc == 0) {
            g_clear_pointer(&p->waiting, spec_free);
        } else {
            proc_result_t result = {.exit_status = 1, .out = g_strdup(""), .err = g_strdup(g_strerror(rc))};

            log_err("Cannot run %s: %s", p->name, result.err);
            p->done(p, &result, p->arg);
            proc_result_clear(&result);
            proc_free(p);
        }
    }
    return G_SOURCE_REMOVE;
}

proc_t *proc_start(const proc_spec_t *spec, proc_done_fn done, void *arg, int *error)
{
    proc_t *p = g_malloc0(sizeof(*p));
    bool now = waiting.length == 0 && has_descriptors();
    int rc = now ? launch(p, spec) : waiting.length < WAITING_MAX ? 0 : EMFILE;

    if (rc != 0) {
        free(p);
        *error = rc;
        return NULL;
    }
    p->name = g_strdup(spec->name != NULL ? spec->name : spec->path);
    p->kill_child_only = spec->kill_child_only;
    p->timeout_ms = spec->timeout_ms;
    p->done = done;
    p->arg = arg;
    if (!now) {
        log_info("%s waits for file descriptors: %u programs are running", p->name, running);
        p->waiting = spec_copy(spec);
        g_queue_push_tail(&waiting, p);
    }
    return p;
}

pid_t proc_pid(const proc_t *proc)
{
    return proc->pid;
}

static void reap_quietly(GPid pid, gint status, gpointer data)
{
    log_info("Process %d ended at last after it was killed", (int)pid);
}

void proc_kill(proc_t *proc)
{
    pid_t pid = proc->pid;
    bool reaped = false;

    if (proc->waiting != NULL) {
        proc_free(proc);
        return;
    }
    g_source_remove(proc->child_source);
    proc->child_source = 0;
    kill_program(pid, proc->kill_child_only);
    for (unsigned waited = 0; !reaped && waited < REAP_PATIENCE_MS; waited++) {
        reaped = waitpid(pid, NULL, WNOHANG) != 0;
        if (!reaped) {
            g_usleep(1000);
        }
    }
    if (!reaped) {
        log_warn("%s[%d] does not end although it was killed", proc->name, (int)pid);
        g_child_watch_add(pid, reap_quietly, NULL);
    }
    proc_free(proc);
}

void proc_abandon(proc_t *proc)
{
    if (proc->waiting == NULL) {
        g_clear_handle_id(&proc->child_source, g_source_remove);
        kill_program(proc->pid, proc->kill_child_only);
        g_child_watch_add(proc->pid, reap_quietly, NULL);
    }
    proc_free(proc);
}

/* ---- without a main loop ---- */

/* Wait for output or up to 20 ms, so that the end of a child that keeps its streams open elsewhere is seen.
 */
static void wait_for_output(capture_t *out, capture_t *err)
{
    struct pollfd fds[2] = {{.fd = out->fd, .events = POLLIN}, {.fd = err->fd, .events = POLLIN}};

    (void)poll(fds, 2, 20);
    for (int i = 0; i < 2; i++) {
        capture_t *c = i == 0 ? out : err;

        if (c->fd >= 0 && fds[i].revents != 0 && !capture_read(c)) {
            capture_close(c);
        }
    }
}

int proc_run(const proc_spec_t *spec, proc_result_t *result)
{
    capture_t out = {0}, err = {0};
    int out_fd = -1, err_fd = -1, status = 0;
    pid_t pid = 0, ended = 0;
    gint64 limit = g_get_monotonic_time() + (gint64)spec->timeout_ms * 1000;
    int rc = fork_program(spec, NULL, &pid, &out_fd, &err_fd);

    *result = (proc_result_t){0};
    if (rc != 0) {
        return rc;
    }
    capture_init(&out, out_fd, output_max(spec));
    capture_init(&err, err_fd, PROC_ERRORS_MAX);
    while ((ended = waitpid(pid, &status, WNOHANG)) == 0 || (ended < 0 && errno == EINTR)) {
        wait_for_output(&out, &err);
        if (spec->timeout_ms != 0 && !result->timed_out && g_get_monotonic_time() >= limit) {
            result->timed_out = true;
            kill_program(pid, spec->kill_child_only);
        }
    }
    if (ended < 0) {
        status = 1 << 8;       /* somebody else reaped it: its status is lost */
    }
    wait_for_output(&out, &err);
    decode_status(status, result);
    result->out = capture_take(&out);
    result->out_cut = out.cut;
    result->err = capture_take(&err);
    capture_free(&out);
    capture_free(&err);
    return 0;
}

char **proc_command(pid_t pid)
{
    g_autofree char *path = g_strdup_printf("/proc/%d/cmdline", (int)pid);
    g_autofree char *text = NULL;
    GPtrArray *words = g_ptr_array_new();
    gsize length = 0;

    if (g_file_get_contents(path, &text, &length, NULL)) {
        for (gsize at = 0; at < length; at += strlen(text + at) + 1) {
            g_ptr_array_add(words, g_strdup(text + at));
        }
    }
    g_ptr_array_add(words, NULL);
    return (char **)g_ptr_array_free(words, FALSE);
}
