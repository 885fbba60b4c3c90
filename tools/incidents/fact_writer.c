/* The thread that brings this node's facts to disk (fact_writer.h).
 *
 * A node may have only a second between a fact and its fencing. The recorder's main thread can wait much
 * longer for a daemon that hangs, so this thread talks to no daemon. */
#include "config.h"
#include "tools/incidents/fact_writer.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "lib/common/daemon/watchdog.h"
#include "lib/common/text.h"
#include "tools/incidents/record.h"

#define BATCH 64            /* facts that one sync covers at most */
#define OOM_PERIOD_MS 60000 /* between two readings of the kernel's count */
#define LATE_MS 1000        /* by which this thread may wake late on a machine that runs */

struct fact_writer {
    int fd;
    GThread *thread;
    GSourceFunc written;

    GMutex lock;       /* for these two */
    GHashTable *names; /* of nodes, by id */
    char *own;

    /* the thread's alone; times are monotonic ms */
    record_t *record;
    GString *lines;      /* not written yet */
    long long unwritten; /* epoch seconds, as record_unwritten() */
    long long marked;    /* what the disk has of that */
    pid_t corosync, stopping_corosync;
    long long heartbeat, heartbeat_due; /* due 0: none is expected */
    long long oom_kills, oom_read;
};

static long long monotonic_ms(void)
{
    return g_get_monotonic_time() / 1000;
}

static void keep(fact_writer_t *w, struct node_fact fact, uint32_t peer)
{
    g_autofree char *unnamed = peer != 0 ? g_strdup_printf("node %u", peer) : NULL;

    g_mutex_lock(&w->lock);
    fact.at = fact.at != 0 ? fact.at : g_get_real_time() / G_USEC_PER_SEC;
    fact.node = w->own;
    fact.unwritten = w->lines->len == 0 ? w->unwritten : 0;
    fact.peer = peer != 0 ? text_or(g_hash_table_lookup(w->names, GUINT_TO_POINTER(peer)), unnamed) : NULL;
    g_autofree char *line = node_fact_line(&fact);

    g_mutex_unlock(&w->lock);
    g_string_append(w->lines, line);
}

/* The next fact that reaches the disk says that some are missing, also if the machine is reset before. */
static void write_lines(fact_writer_t *w)
{
    if (w->lines->len > 0) {
        w->unwritten = record_add_facts(w->record, w->lines->str) ? 0 : g_get_real_time() / G_USEC_PER_SEC;
        g_string_truncate(w->lines, 0);
        if (w->written != NULL) {
            g_idle_add_full(G_PRIORITY_DEFAULT, w->written, NULL, NULL);
        }
    }
    /* a disk that has refused the mark may have recovered */
    if (w->marked != w->unwritten && record_set_unwritten(w->record, w->unwritten)) {
        w->marked = w->unwritten;
    }
}

static void read_oom_kills(fact_writer_t *w)
{
    long long kills = machine_oom_kills(), now = monotonic_ms();

    if (kills > w->oom_kills) {
        keep(w, (struct node_fact){.kind = FACT_OUT_OF_MEMORY, .number = (now - w->oom_read) / 1000 + 1}, 0);
    }
    w->oom_kills = kills;
    w->oom_read = now;
}

/* On the main thread. */
static gboolean ask_if_machine_stops(gpointer unused)
{
    if (machine_is_stopping()) {
        fact_report(FACT_MACHINE_STOPPING, 0, 0, NULL);
    }
    return G_SOURCE_REMOVE;
}

static void take_heartbeat(fact_writer_t *w, const struct fact *fact)
{
    if (fact->pid <= 0 || fact->pid == w->stopping_corosync) {
        return;
    }
    if (fact->pid != w->corosync) {
        keep(w, (struct node_fact){.kind = FACT_HEARD, .sbd = sbd_pid() > 0}, 0);
    }
    w->corosync = fact->pid;
    w->heartbeat = monotonic_ms();
    w->heartbeat_due = w->heartbeat + CLAMP(fact->number, 1, G_MAXINT);
}

static void take_fact(fact_writer_t *w, const struct fact *fact)
{
    struct node_fact kept = {.kind = fact->kind, .at = fact->at, .number = fact->number, .text = fact->text};
    char interface[IF_NAMESIZE] = "";

    switch (kept.kind) {
    case FACT_HEARTBEAT: take_heartbeat(w, fact); return;
    case FACT_LINK_DOWN:
    case FACT_TOKEN_LOST:
        kept.state = machine_interface(fact->text, interface);
        kept.interface = interface;
        break;
    case FACT_QUORUM_LOST: kept.sbd = sbd_pid() > 0; break;
    case FACT_COROSYNC_STOP:
    case FACT_COROSYNC_FAILED:
    case FACT_COROSYNC_CRASHED:
        w->stopping_corosync = fact->pid;
        w->heartbeat_due = 0;
        break;
    case FACT_COROSYNC_DIED:
        w->heartbeat_due = 0;
        read_oom_kills(w);
        break;
    case FACT_DAEMON_KILLED:
    case FACT_PAUSED: read_oom_kills(w); break;
    case FACT_STACK_STOPPING: g_idle_add_full(G_PRIORITY_HIGH, ask_if_machine_stops, NULL, NULL); break;
    default: break;
    }
    keep(w, kept, fact->peer);
}

/* Returns how many datagrams have come. */
static unsigned receive(fact_writer_t *w)
{
    struct fact fact;
    unsigned count = 0;

    for (ssize_t size; count < BATCH && (size = recv(w->fd, &fact, sizeof(fact), MSG_TRUNC)) > 0; count++) {
        if (size == sizeof(fact) && fact.kind < FACT_KINDS) {
            fact.text[sizeof(fact.text) - 1] = '\0';
            take_fact(w, &fact);
        }
    }
    return count;
}

static void miss_heartbeat(fact_writer_t *w)
{
    if (kill(w->corosync, 0) == 0 || errno == EPERM) {
        read_oom_kills(w);
        keep(w, (struct node_fact){.kind = FACT_STALLED, .number = monotonic_ms() - w->heartbeat}, 0);
    }
    w->heartbeat_due = 0;
}

/* One wait, and what follows from it. False: the socket is shut down and empty. */
static bool serve(fact_writer_t *w)
{
    struct pollfd socket = {.fd = w->fd, .events = POLLIN | POLLRDHUP};
    long long began = monotonic_ms();
    /* while this thread waited for the disk, a full queue may have dropped the heartbeat */
    long long patience = w->heartbeat_due != 0 ? MAX(w->heartbeat_due - began, LATE_MS) : OOM_PERIOD_MS;
    bool timed_out = poll(&socket, 1, (int)patience) == 0;
    long long now = monotonic_ms(), late = now - began - patience;

    if (late > LATE_MS) {
        keep(w, (struct node_fact){.kind = FACT_FROZEN, .number = late}, 0);
        w->heartbeat_due = 0;
    } else if (timed_out && w->heartbeat_due != 0) {
        miss_heartbeat(w);
    }
    if (now - w->oom_read >= OOM_PERIOD_MS) {
        read_oom_kills(w);
    }
    return receive(w) > 0 || (socket.revents & POLLRDHUP) == 0;
}

static gpointer run(gpointer writer)
{
    fact_writer_t *w = writer;

    (void)record_set_unwritten(w->record, w->unwritten); /* while there is room for the mark */
    do {
        write_lines(w);
    } while (serve(w));
    keep(w, (struct node_fact){.kind = FACT_RECORDER_ENDED}, 0);
    write_lines(w);
    return NULL;
}

/* Only root and the recorder's user may send. -1 with errno on failure. */
static int open_socket(const char *path)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

    g_strlcpy(address.sun_path, path, sizeof(address.sun_path));
    unlink(path);
    if (fd >= 0 && (fchmod(fd, 0600) < 0 || bind(fd, (struct sockaddr *)&address, sizeof(address)) < 0)) {
        int error = errno;

        close(fd);
        errno = error;
        return -1;
    }
    return fd;
}

fact_writer_t *fact_writer_start(const char *folder, const char *socket_path, GSourceFunc written)
{
    int fd = open_socket(socket_path);

    if (fd < 0) {
        return NULL;
    }
    g_autofree char *boot = machine_boot_id();
    struct node_fact started = {.kind = FACT_RECORDER_STARTED, .number = machine_boot_time(), .text = boot};
    fact_writer_t *w = g_new0(fact_writer_t, 1);

    w->fd = fd;
    w->written = written;
    g_mutex_init(&w->lock);
    w->names = g_hash_table_new_full(NULL, NULL, NULL, g_free);
    w->record = record_new(folder);
    w->lines = g_string_new(NULL);
    w->oom_kills = machine_oom_kills();
    w->oom_read = monotonic_ms();
    w->unwritten = w->marked = record_unwritten(folder);
    started.alive = record_complete_until(folder);
    keep(w, started, 0);
    w->thread = g_thread_new("facts", run, w);
    return w;
}

void fact_writer_stop(fact_writer_t *w)
{
    if (w == NULL) {
        return;
    }
    shutdown(w->fd, SHUT_RD);
    g_thread_join(w->thread);
    close(w->fd);
    record_free(w->record);
    g_string_free(w->lines, TRUE);
    g_hash_table_unref(w->names);
    g_mutex_clear(&w->lock);
    g_free(w->own);
    g_free(w);
}

void fact_writer_set_names(fact_writer_t *w, const xmlNode *nodes, const char *own)
{
    g_mutex_lock(&w->lock);
    g_hash_table_remove_all(w->names);
    xml_foreach(node, nodes, "node") {
        g_hash_table_insert(w->names, GUINT_TO_POINTER(xml_get_unsigned(node, "id")),
                            g_strdup(xml_get(node, "uname")));
    }
    g_free(w->own);
    w->own = g_strdup(own);
    g_mutex_unlock(&w->lock);
}
