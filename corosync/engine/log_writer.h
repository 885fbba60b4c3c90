/*
 * Lines for syslog or a log file, written by a thread for each of them.
 *
 * The problem: while libqb's log thread waits for a destination, whoever logs spins on a lock. At real-time
 * priority that stops the ring, and takes the processor from the syslog daemon that it waits for.
 *
 * The rule: a line goes into a pipe without waiting, and is counted as lost when the pipe is full.
 */
#ifndef COROSYNC_ENGINE_LOG_WRITER_H
#define COROSYNC_ENGINE_LOG_WRITER_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <time.h>

#define LOG_WRITER_SYSLOG (-1)

struct log_writer {
    int fd; /* of the file, or LOG_WRITER_SYSLOG */
    bool started;
    int pipe[2];
    pthread_t thread;
    atomic_uint lost;
};

/* The thread has the caller's scheduling policy. 0 or a negative errno. */
int log_writer_start(struct log_writer *writer);
/* priority: for syslog, with the facility. A writer that is not started writes the line at once. */
void log_writer_put(struct log_writer *writer, int priority, const char *text);
/* Waits for the remaining lines, but not beyond the deadline (CLOCK_REALTIME). */
void log_writer_stop(struct log_writer *writer, const struct timespec *deadline);

#endif
