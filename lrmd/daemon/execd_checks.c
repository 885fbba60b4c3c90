/* The effects of health checks (execd_checks.h). The checker runs only while there is something to check. */
#include "config.h"
#include "lrmd/daemon/execd_checks.h"

#include <errno.h>
#include <glib-unix.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/common/log.h"
#include "lib/common/score.h"
#include "lrmd/core/health.h"

#define CHECKER_PATH PCMK_DAEMON_DIR "/" CHECKER_NAME

static constexpr unsigned IDLE_S = 30;
static constexpr size_t ANSWER_MAX = 64;               /* bytes */
static constexpr size_t UNSENT_MAX = 16 * 1024 * 1024; /* bytes */

static checks_t *checks;
static guint timer;

static struct {
    GPid pid; /* 0: it has been reaped */
    int fd;   /* -1: there is no checker */
    guint reader, writer;
    GString *unsent, *received;
    gint64 overdue_us; /* it must have answered something by then; 0: nothing was asked since it did */
} checker = {.fd = -1};

static void stop_checker(void)
{
    if (checker.fd < 0) {
        return;
    }
    if (checker.pid != 0) {
        (void)kill(checker.pid, SIGKILL);
    }
    g_clear_handle_id(&checker.reader, g_source_remove);
    g_clear_handle_id(&checker.writer, g_source_remove);
    close(checker.fd);
    g_string_free(checker.unsent, true);
    g_string_free(checker.received, true);
    checker = (typeof(checker)){.fd = -1};
}

static void on_reaped(GPid pid, int status, void *)
{
    g_autoptr(GError) error = nullptr;

    if (pid == checker.pid) {
        checker.pid = 0;
    }
    if (!g_spawn_check_exit_status(status, &error)) {
        log_debug(CHECKER_NAME " has ended: %s", error->message);
    }
}

/* The checker is not trusted, since it reads what services answer. */
static void take_answer(const char *line)
{
    g_auto(GStrv) words = g_strsplit(line, " ", 4);

    if (g_strv_length(words) >= 3) {
        long long outcome = int_parse(words[1], -1);

        checker.overdue_us = 0;
        checks_answer(checks, (struct check_answer){
                                  .ticket = (unsigned)int_parse(words[0], 0),
                                  .outcome = outcome >= 0 && outcome < CHECK_UNABLE ? outcome : CHECK_UNABLE,
                                  .status = (int)CLAMP(int_parse(words[2], 0), 0, 999),
                              });
    }
}

static gboolean on_readable(int fd, GIOCondition, void *)
{
    char buffer[4096];
    ssize_t n = recv(fd, buffer, sizeof(buffer), MSG_DONTWAIT);

    if (n < 0 && (errno == EAGAIN || errno == EINTR)) {
        return G_SOURCE_CONTINUE;
    }
    if (n <= 0 || checker.received->len > ANSWER_MAX) {
        log_warn(CHECKER_NAME " has ended, or does not answer properly; the next check starts it again");
        stop_checker();
        checks_checker_lost(checks);
        return G_SOURCE_REMOVE;
    }
    g_string_append_len(checker.received, buffer, n);
    const char *end = memrchr(checker.received->str, '\n', checker.received->len);
    size_t whole = end != nullptr ? (size_t)(end - checker.received->str) + 1 : 0;
    g_autofree char *text = g_strndup(checker.received->str, whole);
    g_auto(GStrv) lines = g_strsplit(text, "\n", -1);

    g_string_erase(checker.received, 0, (gssize)whole);
    for (char **line = lines; *line != nullptr; line++) {
        take_answer(*line);
    }
    return G_SOURCE_CONTINUE;
}

/* After an error, the reader finds the connection closed. */
static gboolean on_writable(int fd, GIOCondition, void *)
{
    ssize_t n = send(fd, checker.unsent->str, checker.unsent->len, MSG_DONTWAIT | MSG_NOSIGNAL);

    g_string_erase(checker.unsent, 0, n >= 0 ? n : errno == EAGAIN || errno == EINTR ? 0 : -1);
    if (checker.unsent->len > 0) {
        return G_SOURCE_CONTINUE;
    }
    checker.writer = 0;
    return G_SOURCE_REMOVE;
}

/* It gets no environment, so no variable can name a proxy or a file for the keys of TLS. */
static bool start_checker(void)
{
    static bool has_complained;
    char *argv[] = {(char[]){CHECKER_PATH}, nullptr}, *no_environment[] = {nullptr};
    g_autoptr(GError) error = nullptr;
    int fds[2];

    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, fds) < 0) {
        return false;
    }
    bool is_started = g_spawn_async_with_fds("/", argv, no_environment, G_SPAWN_DO_NOT_REAP_CHILD, nullptr,
                                             nullptr, &checker.pid, fds[1], fds[1], -1, &error);

    close(fds[1]);
    if (!is_started && !has_complained) {
        log_err("Cannot try health checks: %s", error->message);
    }
    has_complained = !is_started;
    if (!is_started) {
        close(fds[0]);
        return false;
    }
    g_child_watch_add(checker.pid, on_reaped, nullptr);
    checker.fd = fds[0];
    checker.unsent = g_string_new(nullptr);
    checker.received = g_string_new(nullptr);
    checker.reader = g_unix_fd_add(checker.fd, G_IO_IN | G_IO_HUP | G_IO_ERR, on_readable, nullptr);
    return true;
}

/* If this process has paused instead, the answers are there. */
static bool checker_hangs(gint64 now_us)
{
    return checker.overdue_us != 0 && now_us >= checker.overdue_us &&
           poll(&(struct pollfd){.fd = checker.fd, .events = POLLIN}, 1, 0) == 0;
}

static bool fx_attempt(void *, unsigned ticket, const char *url, unsigned limit_ms)
{
    gint64 now_us = g_get_monotonic_time();

    if (checker_hangs(now_us)) {
        log_warn("Replacing " CHECKER_NAME ", which does not answer");
        stop_checker();
    }
    if ((checker.fd < 0 && !start_checker()) || checker.unsent->len > UNSENT_MAX) {
        return false;
    }
    if (checker.overdue_us == 0) {
        checker.overdue_us = now_us + ((gint64)limit_ms + 2 * HEALTH_PAUSE_MS) * 1000;
    }
    g_string_append_printf(checker.unsent, "%u %u %s\n", ticket, limit_ms, url);
    if (checker.writer == 0) {
        checker.writer = g_unix_fd_add(checker.fd, G_IO_OUT, on_writable, nullptr);
    }
    return true;
}

static gboolean on_idle(void *)
{
    timer = 0;
    stop_checker();
    return G_SOURCE_REMOVE;
}

static gboolean on_timer(void *)
{
    timer = 0;
    checks_timer(checks);
    if (timer == 0 && checker.fd >= 0) {
        timer = g_timeout_add_seconds(IDLE_S, on_idle, nullptr);
    }
    return G_SOURCE_REMOVE;
}

static void fx_arm(void *, unsigned ms)
{
    g_clear_handle_id(&timer, g_source_remove);
    timer = g_timeout_add(ms, on_timer, nullptr);
}

static bool fx_is_unit(void *, const lrmd_rsc_t *rsc)
{
    return rsc_class_resolve(rsc_class(rsc->standard), rsc->type) == CLASS_SYSTEMD;
}

const struct checks_ops execd_checks_ops = {.attempt = fx_attempt, .arm = fx_arm, .is_unit = fx_is_unit};

void execd_checks_init(checks_t *of_core)
{
    checks = of_core;
}

void execd_checks_end(void)
{
    g_clear_handle_id(&timer, g_source_remove);
    stop_checker();
}
