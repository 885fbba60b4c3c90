/*
 * Lines for syslog or a log file, written by a thread (log_writer.h).
 */
#include "config.h"

#include "corosync/engine/log_writer.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/uio.h>
#include <syslog.h>
#include <unistd.h>

#include <qb/qblog.h>

#define PIPE_BYTES (1024 * 1024) /* several thousand lines */

/* What precedes a text in the pipe. Both are written at once, and are shorter than PIPE_BUF. */
struct header {
    int priority;
    unsigned length;
};

static void write_line(const struct log_writer *writer, int priority, const char *text)
{
    struct iovec parts[] = {{(void *)text, strlen(text)}, {(void *)"\n", 1}};

    if (writer->fd == LOG_WRITER_SYSLOG) {
        syslog(priority, "%s", text);
    } else if (writev(writer->fd, parts, 2) < 0) {
        return; /* there is nowhere to report it */
    }
}

static void *write_lines(void *data)
{
    struct log_writer *writer = data;
    struct header header;
    char text[QB_LOG_MAX_LEN + 1];

    while (read(writer->pipe[0], &header, sizeof(header)) == (ssize_t)sizeof(header) &&
           header.length < sizeof(text) &&
           read(writer->pipe[0], text, header.length) == (ssize_t)header.length) {
        unsigned lost = atomic_exchange(&writer->lost, 0);

        text[header.length] = '\0';
        write_line(writer, header.priority, text);
        if (lost > 0) {
            snprintf(text, sizeof(text), "%u lines are missing below: this log was too slow", lost);
            write_line(writer, (header.priority & ~LOG_PRIMASK) | LOG_WARNING, text);
        }
    }
    return NULL;
}

int log_writer_start(struct log_writer *writer)
{
    sigset_t all, before;
    int error;

    if (pipe2(writer->pipe, O_CLOEXEC) != 0) {
        return -errno;
    }
    (void)fcntl(writer->pipe[1], F_SETFL, O_NONBLOCK);
    (void)fcntl(writer->pipe[1], F_SETPIPE_SZ, PIPE_BYTES);
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    error = pthread_create(&writer->thread, NULL, write_lines, writer);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (error != 0) {
        close(writer->pipe[0]);
        close(writer->pipe[1]);
    }
    writer->started = error == 0;
    return -error;
}

void log_writer_put(struct log_writer *writer, int priority, const char *text)
{
    struct header header = {priority, (unsigned)strnlen(text, QB_LOG_MAX_LEN)};
    struct iovec parts[] = {{&header, sizeof(header)}, {(void *)text, header.length}};

    if (!writer->started) {
        write_line(writer, priority, text);
    } else if (writev(writer->pipe[1], parts, 2) < 0) {
        atomic_fetch_add(&writer->lost, 1);
    }
}

void log_writer_stop(struct log_writer *writer, const struct timespec *deadline)
{
    if (!writer->started) {
        return;
    }
    writer->started = false;
    close(writer->pipe[1]);
    if (pthread_timedjoin_np(writer->thread, NULL, deadline) == 0) {
        close(writer->pipe[0]);
    }
}
