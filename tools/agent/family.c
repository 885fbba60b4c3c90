/* The processes that an agent has started. A process of the tool adopts them when they detach, and reaps
 * them at once as init would: to an agent's "kill -0", a zombie is alive. */
#include "config.h"
#include "tools/agent/tester.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/common/printable.h"
#include "lib/common/text.h"

#define COMMAND_MAX 100u
#define KILL_ROUNDS 250
#define KILL_ROUND_US 20000

static pid_t ancestor;
static volatile sig_atomic_t child;

static char *read_proc(pid_t pid, const char *name, gsize *length)
{
    g_autofree char *path = g_strdup_printf("/proc/%d/%s", (int)pid, name);
    char *text = NULL;

    return g_file_get_contents(path, &text, length, NULL) ? text : NULL;
}

/* 0: it is gone. */
static pid_t read_parent(pid_t pid, bool *is_zombie)
{
    g_autofree char *stat = read_proc(pid, "stat", NULL);
    const char *state = stat != NULL ? strrchr(stat, ')') : NULL;

    if (state == NULL || strlen(state) < 5 || state[2] == 'X') {
        return 0;
    }
    *is_zombie = state[2] == 'Z';
    return (pid_t)strtol(state + 4, NULL, 10);
}

/* 0: it has ended. */
static pid_t parent_of(pid_t pid)
{
    bool is_zombie = false;
    pid_t parent = read_parent(pid, &is_zombie);

    return is_zombie ? 0 : parent;
}

pid_t family_parent_of_zombie(pid_t pid)
{
    bool is_zombie = false;
    pid_t parent = read_parent(pid, &is_zombie);

    return is_zombie ? parent : 0;
}

static char *command_of(pid_t pid)
{
    gsize length = 0;
    g_autofree char *words = read_proc(pid, "cmdline", &length);

    for (gsize i = 0; words != NULL && i < length; i++) {
        words[i] = (char)(words[i] != '\0' ? words[i] : ' ');
    }
    char *shown = printable(text_or(words, ""), "");

    shown[printable_cut(shown, COMMAND_MAX)] = '\0';
    return g_strstrip(shown);
}

static bool descends(pid_t pid)
{
    while (pid > 1 && pid != ancestor) {
        pid = parent_of(pid);
    }
    return pid == ancestor;
}

static void member_clear(void *data)
{
    g_free(((struct member *)data)->command);
}

GArray *family_list(void)
{
    GArray *family = g_array_new(FALSE, FALSE, sizeof(struct member));
    g_autoptr(GDir) processes = g_dir_open("/proc", 0, NULL);
    const char *name;

    g_array_set_clear_func(family, member_clear);
    while (processes != NULL && (name = g_dir_read_name(processes)) != NULL) {
        pid_t pid = (pid_t)strtol(name, NULL, 10), parent = pid > 0 ? parent_of(pid) : 0;

        if (pid != getpid() && descends(parent)) {
            struct member member = {pid, parent == ancestor, command_of(pid)};

            g_array_append_val(family, member);
        }
    }
    return family;
}

bool family_has(pid_t pid)
{
    return pid != getpid() && descends(parent_of(pid));
}

bool family_is_empty(void)
{
    g_autoptr(GArray) family = family_list();

    return family->len == 0;
}

void family_kill(void)
{
    for (int round = 0; round < KILL_ROUNDS; round++) {
        g_autoptr(GArray) family = family_list();

        for (guint i = 0; i < family->len; i++) {
            (void)kill(g_array_index(family, struct member, i).pid, SIGKILL);
        }
        g_usleep(KILL_ROUND_US); /* also for the last to be reaped */
        if (family->len == 0) {
            return;
        }
    }
}

static bool reads(pid_t pid, const char *pipe)
{
    g_autofree char *folder = g_strdup_printf("/proc/%d/fd", (int)pid);
    g_autoptr(GDir) descriptors = g_dir_open(folder, 0, NULL);
    const char *name;

    while (descriptors != NULL && (name = g_dir_read_name(descriptors)) != NULL) {
        g_autofree char *link = g_build_filename(folder, name, NULL), *target = g_file_read_link(link, NULL);
        struct stat access;

        if (same_text(target, pipe) && lstat(link, &access) == 0 && (access.st_mode & S_IRUSR) != 0) {
            return true;
        }
    }
    return false;
}

bool family_writes_to_nobody(const GArray *family, pid_t pid)
{
    for (int fd = STDOUT_FILENO; fd <= STDERR_FILENO; fd++) {
        g_autofree char *link = g_strdup_printf("/proc/%d/fd/%d", (int)pid, fd);
        g_autofree char *target = g_file_read_link(link, NULL);
        bool is_unread = target != NULL && g_str_has_prefix(target, "pipe:");

        for (guint i = 0; is_unread && i < family->len; i++) {
            is_unread = !reads(g_array_index(family, struct member, i).pid, target);
        }
        if (is_unread) {
            return true;
        }
    }
    return false;
}

bool family_is_filter(pid_t pid)
{
    g_autofree char *link = g_strdup_printf("/proc/%d/fd/%d", (int)pid, STDIN_FILENO);
    g_autofree char *target = g_file_read_link(link, NULL);

    return target != NULL && g_str_has_prefix(target, "pipe:");
}

char *family_program(pid_t pid)
{
    gsize length = 0;
    g_autofree char *words = read_proc(pid, "cmdline", &length), *name = read_proc(pid, "comm", NULL);
    g_autofree char *link = g_strdup_printf("/proc/%d/exe", (int)pid);

    /* the process of a script has the script's name, and its path among the arguments */
    for (gsize at = strlen(text_or(words, "")) + 1; words != NULL && name != NULL && at < length;
         at += strlen(words + at) + 1) {
        if (words[at] == '/' && g_str_has_prefix(strrchr(words + at, '/') + 1, g_strchomp(name)) &&
            g_file_test(words + at, G_FILE_TEST_IS_REGULAR) && access(words + at, X_OK) == 0) {
            return g_strdup(words + at);
        }
    }
    return g_file_read_link(link, NULL);
}

bool family_has_pending(pid_t pid, int signo)
{
    static const char label[] = "\nShdPnd:";
    g_autofree char *status = read_proc(pid, "status", NULL);
    const char *line = status != NULL ? strstr(status, label) : NULL;

    return line != NULL && (g_ascii_strtoull(line + strlen(label), NULL, 16) >> (signo - 1) & 1) != 0;
}

bool is_same_file(const char *one, const char *other)
{
    struct stat a, b;

    return stat(one, &a) == 0 && stat(other, &b) == 0 && a.st_dev == b.st_dev && a.st_ino == b.st_ino;
}

static void pass_on(int signo)
{
    (void)signo;
    (void)kill((pid_t)child, SIGTERM);
}

/* Unlike SIG_IGN, the agent does not inherit it. */
static void overlook(int signo)
{
    (void)signo;
}

/* Returns the exit status of body(). The child gets SIGTERM when this process is interrupted or killed. */
static int run_in_child(int (*body)(void *arg), void *arg)
{
    const struct sigaction passing = {.sa_handler = pass_on};
    int status = 0;
    pid_t ended;

    (void)signal(SIGCHLD, SIG_DFL);
    child = fork();
    if (child < 0) {
        perror(g_get_prgname());
        return CRM_EX_ERROR;
    }
    if (child == 0) {
        (void)prctl(PR_SET_PDEATHSIG, SIGTERM);
        (void)sigaction(SIGQUIT, &(struct sigaction){.sa_handler = overlook}, NULL);
        exit(body(arg));
    }
    (void)sigaction(SIGINT, &passing, NULL);
    (void)sigaction(SIGTERM, &passing, NULL);
    (void)sigaction(SIGHUP, &passing, NULL);
    (void)sigaction(SIGQUIT, &passing, NULL);
    do {
        ended = wait(&status);
    } while (ended != child && (ended > 0 || errno == EINTR));
    return ended == child && WIFEXITED(status) ? WEXITSTATUS(status) : CRM_EX_ERROR;
}

struct job {
    int (*test)(void *arg);
    void *arg;
};

static int adopt(void *data)
{
    const struct job *job = data;

    ancestor = getpid();
    if (prctl(PR_SET_CHILD_SUBREAPER, 1) < 0) {
        perror(g_get_prgname());
        return CRM_EX_ERROR;
    }
    int status = run_in_child(job->test, job->arg);

    (void)signal(SIGCHLD, SIG_IGN);
    family_kill();
    return status;
}

/* The tool's first process cannot be the ancestor. It may have children from the shell that executed it, as
 * after "> >(tee log)", and those must be neither frozen nor killed. */
int family_supervise(int (*test)(void *arg), void *arg)
{
    return run_in_child(adopt, &(struct job){test, arg});
}
