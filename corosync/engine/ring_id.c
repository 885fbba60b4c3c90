/*
 * The ring's sequence number on disk (totem.md 5.2): no ring may get the identity of an earlier one, not even
 * after all nodes were down.
 *
 * So a number is synced before a ring uses it. To keep a slow disk out of the ring's way, the file holds a
 * reservation: a number that is some rings ahead, which a thread raises after each new ring. A daemon that
 * starts continues above it. The ring waits only for a number beyond the reservation, which a peer can bring.
 *
 * A state folder that cannot be written does not end the daemon, which would take down one node after the
 * other as each change of the membership reaches them. The number is then kept in the runtime folder, where
 * it outlives the process, though not the machine.
 */
#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <time.h>
#include <unistd.h>

#include "corosync/engine/conf/deadline.h"
#include "corosync/engine/engine.h"

#define RUNTIME_DIR LOCALSTATEDIR "/run"
#define RESERVE 256                     /* numbers; a ring takes 4 */
#define WAIT_TOKEN_SHARE 5              /* part of the token time that the ring waits for the disk */

static uint64_t first_seq;              /* what the daemon found at its start */

/* Shared with the thread that writes. */
static struct {
    pthread_mutex_t lock;
    pthread_cond_t written;
    char path[PATH_MAX];
    uint64_t wanted;                    /* the reservation */
    uint64_t synced;                    /* the part of it that is on disk */
    bool writing;
    int error;                          /* errno of the last write, or 0 */
} disk = {.lock = PTHREAD_MUTEX_INITIALIZER, .written = PTHREAD_COND_INITIALIZER};

static const char *state_path(char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/ringid_%u", engine_state_dir(), engine.conf->net.nodeid);
    return path;
}

static const char *runtime_path(char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, RUNTIME_DIR "/corosync.ringid_%u", engine.conf->net.nodeid);
    return path;
}

/* Over the old number: that needs no room on a full disk. 0 or the errno. */
static int write_seq(const char *path, uint64_t seq, bool sync)
{
    int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    int error = 0;

    if (fd < 0) {
        return errno;
    }
    if (write(fd, &seq, sizeof(seq)) != (ssize_t)sizeof(seq)) {
        error = errno != 0 ? errno : ENOSPC;
    } else if (sync && fdatasync(fd) != 0) {
        error = errno;
    }
    close(fd);
    return error;
}

/*
 * A damaged file, or a damaged frame once taken for good, must not keep the node out for ever. The time is
 * higher than the number of any ring there has been.
 */
static void replace_seq(const char *path, uint64_t *seq)
{
    uint64_t now = (uint64_t)time(NULL);

    log_msg(SUBSYS_MAIN, LOG_WARNING, "The ring id %" PRIx64 " in %s cannot be right, it becomes %" PRIx64,
            *seq, path, now);
    *seq = now;
    (void)write_seq(path, now, false);
}

static bool read_seq(const char *path, uint64_t *seq)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    bool complete;

    if (fd < 0) {
        return false;
    }
    complete = read(fd, seq, sizeof(*seq)) == (ssize_t)sizeof(*seq);
    close(fd);
    if (complete && *seq > TOTEM_RING_SEQ_MAX) {
        replace_seq(path, seq);
    }
    return complete;
}

/* The file may be new: its name must be on disk, too. 0 or the errno. */
static int sync_folder(const char *path)
{
    char folder[PATH_MAX];
    int fd, error;

    snprintf(folder, sizeof(folder), "%.*s", (int)(strrchr(path, '/') + 1 - path), path);
    fd = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd < 0) {
        return errno;
    }
    error = fsync(fd) == 0 || errno == EINVAL ? 0 : errno;
    close(fd);
    return error;
}

/* Brings the reservation to disk; one caller at a time, who has set disk.writing. */
static void *write_reservation(void *unused)
{
    int error = 0;

    pthread_mutex_lock(&disk.lock);
    while (error == 0 && disk.synced < disk.wanted) {
        uint64_t seq = disk.wanted;
        bool may_be_new = disk.synced == 0 || disk.error != 0;

        pthread_mutex_unlock(&disk.lock);
        error = write_seq(disk.path, seq, true);
        if (error == 0 && may_be_new) {
            error = sync_folder(disk.path);
        }
        pthread_mutex_lock(&disk.lock);
        disk.error = error;
        if (error == 0) {
            disk.synced = seq;
        }
        pthread_cond_signal(&disk.written);
    }
    disk.writing = false;
    pthread_mutex_unlock(&disk.lock);
    return unused;
}

/* With the lock held. */
static void start_writing(void)
{
    pthread_t thread;
    int error;

    if (disk.writing) {
        return;
    }
    error = pthread_create(&thread, NULL, write_reservation, NULL);
    if (error != 0) {
        disk.error = error;
        return;
    }
    disk.writing = true;
    pthread_detach(thread);
}

/*
 * 0 when seq is on disk, else the errno. Each ring adds to the reservation before, not to its own number: the
 * nodes that outlive one see more rings than it did, so that they are ahead of the number it returns with.
 */
static int reserve(uint64_t seq)
{
    struct timespec until = deadline_after_ms(engine.conf->totem.token / WAIT_TOKEN_SHARE);
    int error = 0;

    pthread_mutex_lock(&disk.lock);
    disk.wanted = MAX(disk.wanted, seq) + RESERVE;
    start_writing();
    while (disk.synced < seq && error == 0) {
        error = disk.writing ? pthread_cond_clockwait(&disk.written, &disk.lock, CLOCK_MONOTONIC, &until)
                             : disk.error;
    }
    if (disk.synced >= seq) {
        error = 0;
    }
    pthread_mutex_unlock(&disk.lock);
    return error;
}

/* After an attempt to store seq in the state folder. Whether the number is anywhere a restart finds it. */
static bool keep(uint64_t seq, int error)
{
    static bool failing;
    char runtime[PATH_MAX];
    bool kept = error == 0 || write_seq(runtime_path(runtime), seq, false) == 0;

    if (error != 0 && !failing) {
        log_msg(SUBSYS_MAIN, LOG_ERR, "Couldn't store new ring id %" PRIx64 " to stable storage in %s: %s. "
                "%s%s until that works again", seq, disk.path,
                error == ETIMEDOUT ? "The disk is too slow" : strerror(error),
                kept ? "It is kept in " : "It is kept in memory only", kept ? runtime : "");
    } else if (error == 0 && failing) {
        log_msg(SUBSYS_MAIN, LOG_NOTICE, "Ring ids are stored in %s again", disk.path);
    }
    failing = error != 0;
    return kept;
}

void ring_id_store(uint64_t seq)
{
    (void)keep(seq, reserve(seq));
}

void ring_id_open(void)
{
    char path[PATH_MAX];
    uint64_t seq = 0, runtime_seq = 0;
    bool stored = read_seq(state_path(disk.path), &seq);

    if (!stored) {
        seq = 0;
    }
    if (read_seq(runtime_path(path), &runtime_seq) && runtime_seq > seq) {
        seq = runtime_seq;
    }
    first_seq = seq;
    disk.wanted = seq + RESERVE;
    disk.synced = 0;
    disk.writing = true;
    (void)write_reservation(NULL);
    if (!keep(seq, disk.error) && !stored) {
        ENGINE_FAIL(ENGINE_EXIT_RING_ID);
    }
}

uint64_t ring_id_load(void)
{
    return first_seq;
}
