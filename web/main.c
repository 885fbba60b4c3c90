/* quorate-web: start of both processes. */
#include "config.h"
#include "web/web.h"

#include <errno.h>
#include <glib-unix.h>
#include <grp.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <systemd/sd-daemon.h>
#include <unistd.h>

#include "lib/identity/identity.h"
#include "lib/identity/written.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/log.h"
#include "lib/common/command/tool.h"
#include "lib/common/text.h"

static struct {
    char *address, *certificate, *key, *pages, *user;
    int port;
    gboolean version;
} options = {.port = WEB_PORT};

static const GOptionEntry entries[] = {
    {"address", 'a', 0, G_OPTION_ARG_STRING, &options.address,
     "Listen on this address only (default: all of the machine's)", "ADDRESS"},
    {"port", 'p', 0, G_OPTION_ARG_INT, &options.port, "Listen on this port (default: 7630)", "PORT"},
    {"certificate", 'c', 0, G_OPTION_ARG_FILENAME, &options.certificate,
     "Certificate and those that sign it, in PEM form\n"
     "(default: " WEB_STATE_DIR "/certificate.pem, made at the first start)", "FILE"},
    {"key", 'k', 0, G_OPTION_ARG_FILENAME, &options.key,
     "Its private key (default: " WEB_STATE_DIR "/key.pem)", "FILE"},
    {"pages", 0, 0, G_OPTION_ARG_FILENAME, &options.pages, "Where the page's files are", "FOLDER"},
    {"user", 'u', 0, G_OPTION_ARG_STRING, &options.user,
     "User as whom the process that speaks with browsers runs (default: quorate-web)", "NAME"},
    {"version", 0, 0, G_OPTION_ARG_NONE, &options.version, "Print the version", NULL},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

/* The server needs no rights at all; what it may do with the cluster the keeper decides. */
static bool drop_rights(void)
{
    const struct passwd *user = getpwnam(options.user);

    if (user == NULL || user->pw_uid == 0) {
        log_err("There is no unprivileged user %s to run as", options.user);
        return false;
    }
    if (setgroups(0, NULL) != 0 || setgid(user->pw_gid) != 0 || setuid(user->pw_uid) != 0 || setuid(0) == 0) {
        log_err("Cannot become the user %s: %s", options.user, strerror(errno));
        return false;
    }
    return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0;
}

static gboolean stop(gpointer loop)
{
    g_main_loop_quit(loop);
    return G_SOURCE_CONTINUE;
}

static gboolean keeper_gone(gint fd, GIOCondition condition, gpointer loop)
{
    return stop(loop);
}

static int serve(const struct web_options *web, int keeper)
{
    GMainLoop *loop = g_main_loop_new(NULL, FALSE);
    int listener = server_listen(web);    /* ports below 1024 are root's */

    prctl(PR_SET_PDEATHSIG, SIGTERM);
    signal(SIGPIPE, SIG_IGN);
    if (listener < 0 || !drop_rights() || !server_start(web, listener, keeper)) {
        return CRM_EX_ERROR;
    }
    explicit_bzero(web->key, strlen(web->key));
    g_unix_signal_add(SIGTERM, stop, loop);
    g_unix_signal_add(SIGINT, stop, loop);
    g_unix_fd_add(keeper, G_IO_HUP | G_IO_ERR, keeper_gone, loop);
    log_notice("Listening on port %u", web->port);
    sd_notify(0, "READY=1");
    g_main_loop_run(loop);
    return CRM_EX_OK;
}

static bool parse(int argc, char **argv)
{
    GOptionContext *context = g_option_context_new(NULL);
    GError *error = NULL;

    tool_plain_help();
    g_option_context_set_summary(context, "The cluster in a browser.");
    g_option_context_add_main_entries(context, entries, NULL);
    if (!g_option_context_parse(context, &argc, &argv, &error)) {
        fprintf(stderr, "quorate-web: %s\n", error->message);
        g_error_free(error);
        return false;
    }
    g_option_context_free(context);
    if (argc > 1) {
        fprintf(stderr, "quorate-web: unexpected argument '%s'\n", argv[1]);
        return false;
    }
    if (options.port < 1 || options.port > 65535) {
        fprintf(stderr, "quorate-web: --port=%d: a port is a number from 1 to 65535\n", options.port);
        return false;
    }
    if ((options.certificate == NULL) != (options.key == NULL)) {
        fprintf(stderr, "quorate-web: --certificate and --key belong together\n");
        return false;
    }
    return true;
}

int main(int argc, char **argv)
{
    struct web_options web;
    int ends[2], status = 0;
    pid_t server;

    written_require_at_exit(CRM_EX_IOERR);
    if (!parse(argc, argv)) {
        return CRM_EX_USAGE;
    }
    if (options.version) {
        printf("quorate-web %s\n%s\n", quorate_version, quorate_version_line);
        return CRM_EX_OK;
    }
    if (geteuid() != 0) {
        fprintf(stderr, "quorate-web: must be started by root: it checks passwords and acts for users\n");
        return CRM_EX_INSUFFICIENT_PRIV;
    }
    options.user = options.user != NULL ? options.user : g_strdup("quorate-web");
    web = (struct web_options){.address = options.address, .port = (unsigned)options.port,
                               .pages = options.pages != NULL ? options.pages : WEB_PAGE_DIR};
    tool_log_init("quorate-web", 3);      /* notices on stderr, for the journal */
    log_notice("This is %s", quorate_identity);
    if (!certificate_load(text_or(options.certificate, WEB_STATE_DIR "/certificate.pem"),
                          text_or(options.key, WEB_STATE_DIR "/key.pem"),
                          options.certificate != NULL, &web.certificate, &web.key)) {
        return CRM_EX_CONFIG;
    }
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0 || (server = process_fork()) < 0) {
        log_err("Cannot start: %s", strerror(errno));
        return CRM_EX_OSERR;
    }
    if (server == 0) {
        close(ends[0]);
        return serve(&web, ends[1]);
    }
    close(ends[1]);
    explicit_bzero(web.key, strlen(web.key));
    keeper_run(ends[0]);
    waitpid(server, &status, 0);
    return WIFEXITED(status) ? WEXITSTATUS(status) : CRM_EX_ERROR;
}
