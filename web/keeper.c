/* The keeper: the server's requests, and commands started as the users who have logged in. */
#include "config.h"
#include "web/web.h"

#include <errno.h>
#include <fcntl.h>
#include <glib-unix.h>
#include <grp.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/common/daemon/accounts.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/log.h"
#include "lib/common/results.h"

#define MAX_COMMANDS 64u             /* running at a time, of all users */
#define COMMAND_SECONDS "120"        /* all but the feed and the changes */
#define MAX_ERRORS 4096              /* bytes of what a command prints on stderr */

static unsigned running;
static GMainLoop *loop;

/* ---- commands ---- */

/* For good. The group of the cluster's clients comes first: corosync looks at no other. */
static bool become(const char *name)
{
    bool member = account_is_member(name);
    const struct passwd *user = getpwnam(name);
    const struct group *group = getgrnam(DAEMON_GROUP);

    return member && user != NULL && group != NULL &&
           initgroups(user->pw_name, group->gr_gid) == 0 && setgid(group->gr_gid) == 0 &&
           setuid(user->pw_uid) == 0 &&
           (user->pw_uid == 0 || setuid(0) != 0) && setenv("USER", name, 1) == 0 &&
           setenv("LOGNAME", name, 1) == 0 && setenv("HOME", "/", 1) == 0;
}

static void run_program(char **line, int answer, int errors)
{
    int nothing = open("/dev/null", O_RDONLY);

    dup2(nothing, STDIN_FILENO);
    dup2(answer, STDOUT_FILENO);
    dup2(errors, STDERR_FILENO);
    process_close_from(3);
    signal(SIGPIPE, SIG_DFL);
    execvp(line[0], line);
    fprintf(stderr, "%s: %s\n", line[0], strerror(errno));
    _exit(127);
}

/* The end of an answer: the command's exit status and what it had to say besides. */
static void print_end(int answer, int errors, int status)
{
    char text[MAX_ERRORS + 1];
    ssize_t length = pread(errors, text, MAX_ERRORS, 0);

    text[length > 0 ? length : 0] = '\0';
    dprintf(answer, "%c%d\n%s", 0, WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status), text);
}

/* The recorder passes the record to those who may read it, but it ends with the cluster. Only the cluster's
 * own user can open the files then. Root does not parse what that user can write, so a child decides. */
static const char *reader_for(const char *user)
{
    int status = 1;
    pid_t pid = account_is_member(user) ? fork() : -1;

    if (pid == 0) {
        _exit(become(DAEMON_USER) && access_is_free_while_stopped(user) ? 0 : 1);
    }
    return pid > 0 && waitpid(pid, &status, 0) == pid && status == 0 ? DAEMON_USER : user;
}

/* In a process of its own, as root still. */
static int run_as(const char *user, const char *name, char **line, int answer)
{
    const char *limited[24] = {"timeout", "--kill-after=5", COMMAND_SECONDS};
    int errors = memfd_create("errors", MFD_CLOEXEC), status = 0;
    const char *problem;
    pid_t pid;

    if (access_reads_record(name)) {
        user = reader_for(user);
    }
    if (!become(user) || errors < 0) {
        dprintf(answer, "%c126\n%s may not use the cluster any more", 0, user);
        return 1;
    }
    problem = access_problem(user, name);
    if (problem != NULL) {
        dprintf(answer, "%c%d\n%s", 0, CRM_EX_INSUFFICIENT_PRIV, problem);
        return 1;
    }
    if (strcmp(name, "feed") == 0) {
        run_program(line, answer, STDERR_FILENO);
    }
    for (unsigned i = 0; line[i] != NULL && i + 4 < G_N_ELEMENTS(limited); i++) {
        limited[i + 3] = line[i];
    }
    pid = fork();
    if (pid == 0) {
        /* a move or a restart must not end halfway, and quorate has a timeout of its own */
        run_program(command_change(name) != NULL ? line : (char **)limited, answer, errors);
    }
    if (pid < 0 || waitpid(pid, &status, 0) != pid) {
        status = 125 << 8;
    }
    print_end(answer, errors, status);
    return 0;
}

static void command_ended(pid_t pid, gint status, gpointer unused)
{
    running--;
}

/* user: NULL if nobody is logged in. */
static void run(const char *user, const char *name, const char *const *arguments, int answer)
{
    char **line = command_line(name, arguments);
    const char *problem = NULL;
    pid_t pid;

    if (user == NULL) {
        problem = "126\nlog in first";
    } else if (line == NULL) {
        problem = "64\nno such command, or not with such arguments";
    } else if (running >= MAX_COMMANDS || (pid = process_fork()) < 0) {
        problem = "75\ntoo much is running: try again soon";
    } else if (pid == 0) {
        process_drop_sockets(answer);
        _exit(run_as(user, name, line, answer));
    } else {
        running++;
        g_child_watch_add(pid, command_ended, NULL);
        if (command_change(name) != NULL) {
            char *text = g_strjoinv(" ", line);

            log_notice("%s: %s", user, text);
            g_free(text);
        }
    }
    if (problem != NULL) {
        dprintf(answer, "%c%s", 0, problem);
    }
    close(answer);
    g_strfreev(line);
}

/* The token stands for no user. The metrics are those of the whole cluster, whatever its ACLs are. */
static void run_for_monitoring(const char *token, int answer)
{
    if (metrics_token_is(token)) {
        run(DAEMON_USER, "metrics", (const char *[]){NULL}, answer);
        return;
    }
    dprintf(answer, "%c%s", 0, WRONG_TOKEN);
    close(answer);
}

/* ---- the server's requests ---- */

/* Words and a descriptor; false: the server is gone. */
static ssize_t receive(int socket, char *text, size_t size, int *descriptor)
{
    union {
        struct cmsghdr header;
        char space[CMSG_SPACE(sizeof(int))];
    } control = {};
    struct iovec part = {text, size};
    struct msghdr message = {.msg_iov = &part, .msg_iovlen = 1, .msg_control = &control,
                             .msg_controllen = sizeof(control)};
    ssize_t length = recvmsg(socket, &message, MSG_CMSG_CLOEXEC);
    const struct cmsghdr *header = length > 0 ? CMSG_FIRSTHDR(&message) : NULL;

    *descriptor = -1;
    if (header != NULL && header->cmsg_type == SCM_RIGHTS && header->cmsg_len == CMSG_LEN(sizeof(int))) {
        memcpy(descriptor, CMSG_DATA(header), sizeof(int));
    }
    return length;
}

static void serve(char **words, unsigned n, int answer)
{
    if (n == 4 && strcmp(words[0], "login") == 0) {
        login_begin(words[1], words[2], words[3], answer);
    } else if (n >= 3 && strcmp(words[0], "run") == 0) {
        run(login_user(words[1]), words[2], (const char *const *)words + 3, answer);
    } else if (n == 2 && strcmp(words[0], "metrics") == 0) {
        run_for_monitoring(words[1], answer);
    } else {
        if (n == 2 && strcmp(words[0], "logout") == 0) {
            login_end(words[1]);
        }
        close(answer);
    }
}

static gboolean request_came(gint socket, GIOCondition condition, gpointer unused)
{
    static char text[MAX_REQUEST + 1];
    char *words[MAX_WORDS + 1] = {NULL};
    unsigned n = 0;
    int answer;
    ssize_t length = receive(socket, text, MAX_REQUEST, &answer);

    if (length <= 0) {
        g_main_loop_quit(loop);
        return G_SOURCE_REMOVE;
    }
    text[length] = '\0';
    for (char *word = text; word < text + length && n < MAX_WORDS; word += strlen(word) + 1) {
        words[n++] = word;
    }
    if (answer >= 0) {
        serve(words, n, answer);
    }
    explicit_bzero(text, sizeof(text));
    return G_SOURCE_CONTINUE;
}

void keeper_run(int socket)
{
    logins_start(socket);
    loop = g_main_loop_new(NULL, FALSE);
    signal(SIGPIPE, SIG_IGN);
    g_unix_fd_add(socket, G_IO_IN | G_IO_HUP, request_came, NULL);
    g_main_loop_run(loop);
    g_main_loop_unref(loop);
    logins_stop();
}

/* ---- the server's end ---- */

static int send_words(int socket, const char *const *words, int descriptor)
{
    union {
        struct cmsghdr header;
        char space[CMSG_SPACE(sizeof(int))];
    } control = {.header = {.cmsg_len = CMSG_LEN(sizeof(int)), .cmsg_level = SOL_SOCKET,
                            .cmsg_type = SCM_RIGHTS}};
    struct iovec parts[MAX_WORDS];
    struct msghdr message = {.msg_iov = parts, .msg_control = &control, .msg_controllen = sizeof(control)};

    memcpy(CMSG_DATA(&control.header), &descriptor, sizeof(int));
    for (; words[message.msg_iovlen] != NULL; message.msg_iovlen++) {
        const char *word = words[message.msg_iovlen];

        if (message.msg_iovlen == MAX_WORDS) {
            return -E2BIG;
        }
        parts[message.msg_iovlen] = (struct iovec){(char *)word, strlen(word) + 1};
    }
    return sendmsg(socket, &message, MSG_NOSIGNAL) < 0 ? -errno : 0;
}

int keeper_ask(int socket, const char *const *words)
{
    int ends[2], rc;

    if (pipe2(ends, O_CLOEXEC) < 0) {
        return -errno;
    }
    rc = send_words(socket, words, ends[1]);
    close(ends[1]);
    if (rc < 0) {
        close(ends[0]);
        return rc;
    }
    g_unix_set_fd_nonblocking(ends[0], TRUE, NULL);
    return ends[0];
}
