/* Checking users who come over the network. */
#include "config.h"
#include "cib/daemon/login.h"

#include <glib.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/common/daemon/accounts.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/log.h"

#define CHECKS_MAX 8u /* at the same time */
/* A check keeps its place so long after its client has left, so that leaving does not evade PAM's delay. */
#define ABANDONED_S 10u

struct login {
    char *user, *password;
    void (*done)(bool accepted, void *arg); /* NULL: cancelled */
    void *arg;
    child_t *check; /* NULL while it waits */
    guint timer;
};

static GQueue waiting = G_QUEUE_INIT;
static unsigned running;

static void check_next(void);

static void login_free(login_t *login)
{
    g_clear_handle_id(&login->timer, g_source_remove);
    explicit_bzero(login->password, strlen(login->password));
    g_free(login->password);
    g_free(login->user);
    g_free(login);
}

static void finish(login_t *login, bool accepted)
{
    if (login->done != NULL) {
        login->done(accepted, login->arg);
    }
    login_free(login);
}

static void ended(pid_t pid, int exit_status, int signo, bool timed_out, void *arg)
{
    bool accepted = signo == 0 && exit_status == 0;

    running--;
    if (!accepted) {
        log_warn("Remote client: %s", signo != 0 ? "the check of the password did not finish"
                                                 : "the password of that user is not accepted");
    }
    finish(arg, accepted);
    check_next();
}

static bool begin_check(login_t *login)
{
    const char *chosen = getenv("CIB_pam_service");
    const char *service = chosen != NULL ? chosen : "login";
    pid_t pid = process_fork();

    if (pid == 0) {
        process_drop_sockets(-1);
        _exit(account_has_password(service, login->user, login->password, NULL) ? 0 : 1);
    }
    if (pid < 0) {
        log_err("Could not check a remote client: no new process");
        return false;
    }
    running++;
    login->check = child_watch(pid, 0, false, "login", ended, login);
    return true;
}

static void check_next(void)
{
    while (running < CHECKS_MAX && !g_queue_is_empty(&waiting)) {
        login_t *login = g_queue_pop_head(&waiting);

        if (!begin_check(login)) {
            finish(login, false);
        }
    }
}

login_t *login_start(const char *user, const char *password, void (*done)(bool accepted, void *arg),
                     void *arg)
{
    if (!account_is_member(user)) {
        log_warn("Refusing a remote client: its user is not in the group " DAEMON_GROUP);
        return NULL;
    }
    login_t *login = g_new(login_t, 1);

    *login = (login_t){.user = g_strdup(user), .password = g_strdup(password), .done = done, .arg = arg};
    if (running >= CHECKS_MAX) {
        g_queue_push_tail(&waiting, login);
    } else if (!begin_check(login)) {
        login_free(login);
        return NULL;
    }
    return login;
}

static gboolean end_abandoned(gpointer data)
{
    login_t *login = data;

    login->timer = 0;
    (void)child_kill(login->check, SIGKILL);
    return G_SOURCE_REMOVE;
}

void login_cancel(login_t *login)
{
    if (g_queue_remove(&waiting, login)) {
        login_free(login);
        return;
    }
    login->done = NULL;
    login->timer = g_timeout_add_seconds(ABANDONED_S, end_abandoned, login);
}
