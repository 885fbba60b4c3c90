/*
 * What agents say about themselves. A child of ours asks them, so that a slow agent delays nothing else.
 *
 * The core wants to know anew before each start, because an agent may have been replaced since. One answer
 * serves all resources that ask while the child runs.
 */
#include "pacemaker/crmd/daemon/shell.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>
#include <glib-unix.h>
#include "lib/common/daemon/daemon.h"
#include "lib/common/log.h"
#include "lib/services/agents.h"

#define TIMEOUT_MS (30u * 1000)
#define MAX_BYTES (4u * 1024 * 1024)

struct agent {
    struct shell *shell;
    GString *text;   /* NULL: no answer */
    GArray *waiting; /* cookies of the core's questions */
    bool asking;

    int fd; /* what the child writes */
    bool eof, ended, failed;
};

static void agent_free(gpointer data)
{
    struct agent *agent = data;

    if (agent->text) {
        g_string_free(agent->text, TRUE);
    }
    g_array_free(agent->waiting, TRUE);
    g_free(agent);
}

GHashTable *shell_agents_new(void)
{
    return g_hash_table_new_full(g_str_hash, g_str_equal, g_free, agent_free);
}

/* ---- the answer ---- */

static gboolean answer(gpointer data)
{
    struct agent *agent = data;
    GArray *waiting = agent->waiting;

    agent->waiting = g_array_new(FALSE, FALSE, sizeof(unsigned));
    agent->asking = false;
    for (guint i = 0; i < waiting->len; i++) {
        crmd_metadata_done(agent->shell->core, g_array_index(waiting, unsigned, i),
                           agent->text ? agent->text->str : NULL);
    }
    g_array_free(waiting, TRUE);
    return G_SOURCE_REMOVE;
}

static void finish(struct agent *agent)
{
    if (!agent->eof || !agent->ended) {
        return;
    }
    if (agent->failed || agent->text->len == 0) {
        g_string_free(agent->text, TRUE);
        agent->text = NULL;
    }
    answer(agent);
}

/* ---- asking ---- */

static gboolean on_output(gint fd, GIOCondition condition, gpointer data)
{
    struct agent *agent = data;
    char buffer[16384];
    ssize_t n = read(fd, buffer, sizeof(buffer));

    (void)condition;
    if (n < 0 && (errno == EINTR || errno == EAGAIN)) {
        return G_SOURCE_CONTINUE;
    }
    if (n > 0 && agent->text->len + (size_t)n <= MAX_BYTES) {
        g_string_append_len(agent->text, buffer, n);
        return G_SOURCE_CONTINUE;
    }
    if (n != 0) {
        log_warn("Reading agent metadata failed (%s)", n > 0 ? "it is too long" : strerror(errno));
    }
    agent->failed = agent->failed || n != 0;
    agent->eof = true;
    close(fd);
    finish(agent);
    return G_SOURCE_REMOVE;
}

static void on_ended(pid_t pid, int exit_status, int signo, bool timed_out, void *arg)
{
    struct agent *agent = arg;

    (void)pid;
    if (signo || timed_out || exit_status) {
        log_warn("Reading agent metadata failed (%s)", timed_out ? "timeout" : signo ? "killed" : "error");
        agent->failed = true;
    }
    agent->ended = true;
    finish(agent);
}

static _Noreturn void run_child(int fd, const struct lrmd_rsc_info *info, const char *node)
{
    char *text = NULL;
    size_t done = 0, length;

    if (rsc_get_metadata_of(info->id, info->class, info->provider, info->type, node, TIMEOUT_MS, &text) < 0 ||
        text == NULL) {
        _exit(1);
    }
    length = strlen(text);
    while (done < length) {
        ssize_t n = write(fd, text + done, length - done);

        if (n < 0 && errno != EINTR) {
            _exit(1);
        }
        done += n > 0 ? (size_t)n : 0;
    }
    _exit(0);
}

static pid_t start_child(struct agent *agent, const struct lrmd_rsc_info *info)
{
    const cluster_t *cluster = agent->shell->cluster;
    int fds[2];
    pid_t pid;

    if (!g_unix_open_pipe(fds, FD_CLOEXEC, NULL)) {
        return -1;
    }
    pid = fork();
    if (pid == 0) {
        close(fds[0]);
        process_drop_sockets(-1);
        run_child(fds[1], info, cluster ? cluster_local_name(cluster) : NULL);
    }
    close(fds[1]);
    if (pid < 0) {
        close(fds[0]);
    }
    agent->fd = fds[0];
    return pid;
}

static void ask(struct agent *agent, const struct lrmd_rsc_info *info)
{
    pid_t pid;

    if (agent->text) {
        g_string_free(agent->text, TRUE);
        agent->text = NULL;
    }
    pid = start_child(agent, info);
    if (pid < 0) {
        log_err("Could not start a process for the metadata of %s: %s", info->type, strerror(errno));
        g_idle_add(answer, agent);
        return;
    }
    agent->text = g_string_new(NULL);
    agent->eof = agent->ended = agent->failed = false;
    g_unix_fd_add(agent->fd, G_IO_IN | G_IO_HUP | G_IO_ERR, on_output, agent);
    child_watch(pid, TIMEOUT_MS + 5000, false, "metadata", on_ended, agent);
}

static struct agent *agent_of(struct shell *shell, const struct lrmd_rsc_info *info)
{
    const char *provider = info->provider ? info->provider : "";
    char *key = g_strdup_printf("%s:%s:%s", info->class, provider, info->type);
    struct agent *agent = g_hash_table_lookup(shell->agents, key);

    if (agent) {
        g_free(key);
        return agent;
    }
    agent = g_new0(struct agent, 1);
    agent->shell = shell;
    agent->waiting = g_array_new(FALSE, FALSE, sizeof(unsigned));
    g_hash_table_insert(shell->agents, key, agent);
    return agent;
}

void shell_metadata(void *arg, unsigned cookie, const struct lrmd_rsc_info *info)
{
    struct agent *agent = agent_of(arg, info);

    g_array_append_val(agent->waiting, cookie);
    if (!agent->asking) {
        agent->asking = true;
        ask(agent, info);
    }
}
