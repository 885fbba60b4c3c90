/* Where a daemon's log goes: syslog gets the first part of a message, a log file behind root's link is shared
 * by the daemons as any other, and anybody else's link is refused. Runs in a mount namespace of its own with
 * a syslog socket of the test. [log-link] */
#include "config.h"
#include <fcntl.h>
#include <sched.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>
#include <cmocka.h>
#include <qb/qblog.h>

#include "lib/common/daemon/daemon.h"
#include "lib/common/log.h"

#define CLUSTER_ID 64123             /* of user and group */
#define LOG_LINK "/dev/log-link"
#define LOG_FILE "/dev/disk/pacemaker.log"

/* The same file with a line more at its front, for this namespace. */
static bool prepend(const char *path, const char *line)
{
    char copy[64], text[65536];
    FILE *in = fopen(path, "r");

    snprintf(copy, sizeof(copy), "/dev%s", strrchr(path, '/'));
    FILE *out = fopen(copy, "w");
    size_t length = in != NULL ? fread(text, 1, sizeof(text), in) : 0;
    bool good = out != NULL && fputs(line, out) >= 0 && fwrite(text, 1, length, out) == length;

    good = out != NULL && fclose(out) == 0 && good;
    if (in != NULL) {
        fclose(in);
    }
    return good && mount(copy, path, "none", MS_BIND, NULL) == 0;
}

/* Devices, the cluster's user, a syslog socket and room for files; -1 where that is not allowed. */
static int enter_namespace(void)
{
    const struct sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = "/dev/log"};
    int fd = -1;

    if (unshare(CLONE_NEWNS) < 0 || mount("none", "/", "none", MS_REC | MS_PRIVATE, NULL) < 0
        || mount("none", "/dev", "tmpfs", 0, NULL) < 0
        || mknod("/dev/null", S_IFCHR | 0666, makedev(1, 3)) < 0
        || mkdir("/dev/shm", 0777) < 0 || mkdir("/dev/disk", 0755) < 0
        || !prepend("/etc/passwd", "hacluster:x:64123:64123::/:/bin/false\n")
        || !prepend("/etc/group", "haclient:x:64123:\n")) {
        return -1;
    }
    fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0);
    return bind(fd, (const struct sockaddr *)&address, sizeof(address)) < 0 ? -1 : fd;
}

/* Run in a child; status 77 skips. */
static void run_apart(int (*body)(int syslog_fd))
{
    int status = 0;
    pid_t pid = fork();

    if (pid == 0) {
        int fd = enter_namespace();

        _exit(fd < 0 ? 77 : body(fd));
    }
    assert_int_equal(waitpid(pid, &status, 0), pid);
    if (WIFEXITED(status) && WEXITSTATUS(status) == 77) {
        skip();
    }
    assert_int_equal(status, 0);
}

static int log_some(int syslog_fd)
{
    char text[1000] = "", all[4000] = "";
    ssize_t length;

    setenv("PCMK_logfile", LOG_FILE, 1);
    daemon_log_init("pacemaker-execd", 0);
    log_notice("first %s | detail %d", "message", 1);
    log_notice("second message");
    qb_log_from_external_source("setup", "setup.c", "failed to chown directory (%s)", LOG_WARNING, 1, 0, "x");
    log_notice("third message (in brackets)| detail 2");
    while ((length = recv(syslog_fd, text, sizeof(text) - 1, 0)) > 0) {
        text[length] = '\0';
        strncat(all, text, sizeof(all) - strlen(all) - 1);
    }
    FILE *file = fopen(LOG_FILE, "r");
    size_t in_file = file != NULL ? fread(text, 1, sizeof(text) - 1, file) : 0;

    text[in_file] = '\0';
    return strstr(all, "notice: first message") != NULL && strstr(all, "second message") != NULL
                   && strstr(all, "detail") == NULL && strchr(all, '|') == NULL
                   && strstr(all, "chown") == NULL
                   && strstr(text, "first message | detail 1\n") != NULL
               ? 0 : 1;
}

static void syslog_gets_the_first_part(void **state)
{
    run_apart(log_some);
}

static int log_behind_link(int syslog_fd)
{
    struct stat info;

    if (symlink("disk/pacemaker.log", LOG_LINK) < 0) {
        return 2;
    }
    setenv("PCMK_logfile", LOG_LINK, 1);
    daemon_log_init("pacemakerd", 0);
    bool is_written = stat(LOG_FILE, &info) == 0 && info.st_size > 0;

    return is_written && info.st_gid == CLUSTER_ID && (info.st_mode & 0660) == 0660 ? 0 : 1;
}

static void a_linked_log_file_is_shared(void **state)
{
    run_apart(log_behind_link);
}

/* Root must neither write to the file nor give it away, and its agents must not be sent there. */
static int log_is_refused(int syslog_fd, const char *path)
{
    char text[1000] = "";
    struct stat info;

    setenv("PCMK_logfile", path, 1);
    daemon_log_init("pacemakerd", 0);
    bool is_untouched = stat(LOG_FILE, &info) == 0 && info.st_uid == 0 && info.st_gid == 0 &&
                        (info.st_mode & 0777) == 0600 && info.st_size == 0;
    bool is_reported = recv(syslog_fd, text, sizeof(text) - 1, 0) > 0 && strstr(text, "Refusing") != NULL;

    return is_untouched && is_reported && strcmp(env_option("logfile"), "none") == 0 ? 0 : 1;
}

static bool make_foreign_link(const char *target, const char *path)
{
    return creat(LOG_FILE, 0600) >= 0 && symlink(target, path) == 0 &&
           lchown(path, CLUSTER_ID, CLUSTER_ID) == 0;
}

static int log_behind_foreign_link(int syslog_fd)
{
    return make_foreign_link(LOG_FILE, LOG_LINK) ? log_is_refused(syslog_fd, LOG_LINK) : 2;
}

static int log_in_foreign_linked_folder(int syslog_fd)
{
    return make_foreign_link("disk", LOG_LINK) ? log_is_refused(syslog_fd, LOG_LINK "/pacemaker.log") : 2;
}

static int log_behind_own_and_foreign_link(int syslog_fd)
{
    bool is_made = make_foreign_link(LOG_FILE, "/dev/next") && symlink("next", LOG_LINK) == 0;

    return is_made ? log_is_refused(syslog_fd, LOG_LINK) : 2;
}

static int log_behind_hard_link(int syslog_fd)
{
    bool is_made = creat(LOG_FILE, 0600) >= 0 && link(LOG_FILE, LOG_LINK) == 0;

    return is_made ? log_is_refused(syslog_fd, LOG_LINK) : 2;
}

static void a_link_of_others_is_refused(void **state)
{
    run_apart(log_behind_foreign_link);
    run_apart(log_in_foreign_linked_folder);
    run_apart(log_behind_own_and_foreign_link);
    run_apart(log_behind_hard_link);
}

/* As /dev/stdout in a container. */
static int log_to_pipe(int syslog_fd)
{
    char text[1000] = "", target[64];
    int ends[2];

    if (pipe2(ends, O_NONBLOCK) < 0) {
        return 2;
    }
    snprintf(target, sizeof(target), "/proc/self/fd/%d", ends[1]);
    if (symlink(target, LOG_LINK) < 0) {
        return 2;
    }
    setenv("PCMK_logfile", LOG_LINK, 1);
    daemon_log_init("pacemaker-remoted", 0);
    return read(ends[0], text, sizeof(text) - 1) > 0 && strstr(text, "This is") != NULL ? 0 : 1;
}

static void the_log_can_be_a_pipe(void **state)
{
    run_apart(log_to_pipe);
}

static int log_with_chosen_mode(int syslog_fd)
{
    struct stat info;
    int fd = creat(LOG_FILE, 0600);

    if (fd < 0 || fchown(fd, CLUSTER_ID, CLUSTER_ID) < 0 || fchmod(fd, 0660) < 0) {
        return 2;
    }
    setenv("PCMK_logfile", LOG_FILE, 1);
    setenv("PCMK_logfile_mode", "0644", 1);
    daemon_log_init("pacemakerd", 0);
    return fstat(fd, &info) == 0 && (info.st_mode & 0777) == 0644 ? 0 : 1;
}

static void an_existing_log_gets_the_chosen_mode(void **state)
{
    run_apart(log_with_chosen_mode);
}

static int log_to_none(int syslog_fd)
{
    if (chdir("/dev/disk") < 0) {
        return 2;
    }
    setenv("PCMK_logfile", "NONE", 1);
    daemon_log_init("pacemakerd", 0);
    return access("/dev/disk/NONE", F_OK) < 0 ? 0 : 1;
}

static void none_in_capitals_is_no_file(void **state)
{
    run_apart(log_to_none);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(syslog_gets_the_first_part),
        cmocka_unit_test(a_linked_log_file_is_shared),
        cmocka_unit_test(a_link_of_others_is_refused),
        cmocka_unit_test(the_log_can_be_a_pipe),
        cmocka_unit_test(an_existing_log_gets_the_chosen_mode),
        cmocka_unit_test(none_in_capitals_is_no_file),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
