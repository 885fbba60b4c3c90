/* pacemaker-remoted as the first process of a container (executor.md §13.3): environment from a file, a
 * parent that reaps. */
#include "config.h"
#include "lrmd/daemon/execd.h"

#include <ctype.h>
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/common/daemon/daemon.h"
#include "lib/common/results.h"

#define INIT_ENV_FILE SYSCONFDIR "/pacemaker/pcmk-init.env"
#define INIT_LOG_FILE LOCALSTATEDIR "/log/pcmk-init.log"
#define LINE_MAX_BYTES 4096

static bool ends_value(char c, char quote)
{
    return quote != '\0' ? c == quote : isspace((unsigned char)c);
}

/* Value at text: bare up to a blank, or quoted. A backslash protects that blank or quote, and stays in the
 * value, as upstream. Only a comment may follow. NULL: malformed. Changes the line. */
static char *parse_value(char *text)
{
    char quote = *text == '\'' || *text == '"' ? *text++ : '\0';
    char *end = text;

    while (*end != '\0' && !ends_value(*end, quote)) {
        end += end[0] == '\\' && ends_value(end[1], quote) ? 2 : 1;
    }
    const char *rest = end;

    if (quote != '\0' && *rest++ != quote) {
        return NULL;
    }
    while (isspace((unsigned char)*rest)) {
        rest++;
    }
    bool clean = *rest == '\0' || *rest == '#';
    *end = '\0';
    return clean ? text : NULL;
}

/* NAME=value; anything else is ignored. Variables that exist stay as they are. */
static void parse_line(char *line)
{
    while (isspace((unsigned char)*line)) {
        line++;
    }
    char *equals = strchr(line, '=');
    if (*line == '#' || equals == NULL || equals == line || isdigit((unsigned char)*line)) {
        return;
    }
    for (const char *c = line; c < equals; c++) {
        if (!isalnum((unsigned char)*c) && *c != '_') {
            return;
        }
    }
    *equals = '\0';
    char *value = parse_value(equals + 1);
    if (value != NULL) {
        setenv(line, value, 0);
    }
}

static void load_environment(void)
{
    FILE *file = fopen(INIT_ENV_FILE, "re");
    char line[LINE_MAX_BYTES];

    while (file != NULL && fgets(line, sizeof(line), file) != NULL) {
        line[strcspn(line, "\n")] = '\0';
        parse_line(line);
    }
    if (file != NULL) {
        fclose(file);
    }
}

static void on_sigint(int signum)
{
    _exit(CRM_EX_OK);
}

/* Everybody's parent: reap until the executor ends. SIGTERM is ignored, as upstream: an executor that left in
 * order would end the container while the cluster takes it for running. */
_Noreturn static void reap_all(pid_t executor)
{
    signal(SIGINT, on_sigint);
    signal(SIGTERM, SIG_IGN);
    for (;;) {
        int status = 0;
        pid_t pid = waitpid(-1, &status, 0);

        if (pid == executor) {
            _exit(WIFEXITED(status) ? WEXITSTATUS(status) : CRM_EX_ERROR);
        }
        if (pid < 0 && errno == ECHILD) {
            _exit(CRM_EX_ERROR);
        }
    }
}

void execd_early(int argc, char **argv)
{
    const char *mode = getenv("PCMK_remote_pid1");
    bool is_init = getpid() == 1 || g_strcmp0(mode, "full") == 0;

    if (is_init || g_strcmp0(mode, "vars") == 0) {
        load_environment();
    }
    if (!is_init) {
        return;
    }
    if (env_option("logfile") == NULL) {
        setenv("PCMK_logfile", INIT_LOG_FILE, 0);
    }
    pid_t executor = fork();

    if (executor < 0) {
        perror("pacemaker-remoted: fork");
        exit(CRM_EX_OSERR);
    }
    if (executor > 0) {
        reap_all(executor);
    }
    setsid();
    setenv("PCMK_remote_pid1", "none", 1);
}
