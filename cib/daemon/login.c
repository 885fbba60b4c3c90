/* Checking users who come over the network. */
#include "config.h"
#include "cib/daemon/login.h"

#include <glib.h>
#include <stdlib.h>
#include <unistd.h>

#include "pacemaker/common/daemon/accounts.h"
#include "pacemaker/common/daemon/daemon.h"
#include "pacemaker/common/log.h"

#define TIMEOUT_MS 10000u
#define LOGINS_MAX 8u /* being checked at the same time */

struct login {
    void (*done)(bool accepted, void *arg);
    void *arg;
};

static unsigned running;

static void ended(pid_t pid, int exit_status, int signo, bool timed_out, void *arg)
{
    login_t *login = arg;
    bool accepted = signo == 0 && exit_status == 0 && !timed_out;

    (void)pid;
    running--;
    if (!accepted) {
        log_warn("Remote client: %s", timed_out ? "checking the password took too long"
                                                : "the password of that user is not accepted");
    }
    if (login->done != NULL) {
        login->done(accepted, login->arg);
    }
    g_free(login);
}

login_t *login_start(const char *user, const char *password, void (*done)(bool accepted, void *arg),
                     void *arg)
{
    const char *service = getenv("CIB_pam_service");
    login_t *login;
    pid_t pid;

    if (running >= LOGINS_MAX) {
        log_warn("Refusing a remote client: %u others are being checked", running);
        return NULL;
    }
    if (!account_is_member(user)) {
        log_warn("Refusing a remote client: its user is not in the group " DAEMON_GROUP);
        return NULL;
    }
    pid = process_fork();
    if (pid == 0) {
        _exit(account_has_password(service != NULL ? service : "login", user, password, NULL) ? 0 : 1);
    }
    if (pid < 0) {
        log_err("Could not check a remote client: no new process");
        return NULL;
    }
    running++;
    login = g_new0(login_t, 1);
    login->done = done;
    login->arg = arg;
    child_watch(pid, TIMEOUT_MS, false, "login", ended, login);
    return login;
}

void login_cancel(login_t *login)
{
    login->done = NULL;
}
