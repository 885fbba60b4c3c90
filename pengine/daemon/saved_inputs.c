/* Numbered series of saved scheduler inputs.
 *
 * The last inputs of a DC that is fenced are those that explain it, so each is synced to the disk. A thread
 * compresses and writes them, so that the next decision waits for neither. The scheduler forks, and its child
 * would wait for ever for a lock that the thread held: so the thread does not log, and uses none of GLib's
 * containers. */
#include "config.h"
#include "pengine/daemon/saved_inputs.h"

#include <errno.h>
#include <glib.h>
#include <inttypes.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>
#include <unistd.h>

#include "lib/common/daemon/new_file.h"
#include "lib/common/ipc/bz.h"
#include "lib/common/log.h"
#include "lib/common/xml/xml.h"

#define INPUT_PATH SAVED_INPUTS_DIR "/%s-%u.bz2" /* series, number */

static void last_path(const char *series, char *path, size_t size)
{
    snprintf(path, size, "%s/%s.last", SAVED_INPUTS_DIR, series);
}

/* Number of the next file; 0 when the series is new or its file cannot be read.
 * A limit that is lower than that works from the file after it. */
static unsigned read_number(const char *series)
{
    char path[512];
    unsigned long long n = 0;
    FILE *f;

    last_path(series, path, sizeof(path));
    f = fopen(path, "re");
    if (f != NULL) {
        if (fscanf(f, "%20llu", &n) != 1 || n > UINT32_MAX) {
            log_warn("%s does not hold a number: series %s starts at 0", path, series);
            n = 0;
        }
        fclose(f);
    }
    return (unsigned)n;
}

/* ---- the thread ---- */

struct job {
    STAILQ_ENTRY(job) entry;
    const char *series;
    unsigned next_number;
    char *path, *text;
    size_t size;
    int rc;
};

static struct {
    pthread_mutex_t lock;
    pthread_cond_t changed;
    STAILQ_HEAD(, job) waiting; /* the first is being written */
    STAILQ_HEAD(, job) ended;   /* for the scheduler, which logs the failures */
    size_t waiting_bytes;
} queue = {
    .lock = PTHREAD_MUTEX_INITIALIZER,
    .changed = PTHREAD_COND_INITIALIZER,
    .waiting = STAILQ_HEAD_INITIALIZER(queue.waiting),
    .ended = STAILQ_HEAD_INITIALIZER(queue.ended),
};

static int write_files(const struct job *job)
{
    g_autofree char *number = g_strdup_printf("%u", job->next_number);
    g_autofree char *bytes = NULL;
    char path[512];
    size_t size = 0;
    int rc = bz_compress(job->text, job->size, SIZE_MAX, &bytes, &size);

    unlink(job->path); /* whatever happens, the log must not lead to an input of the series' last round */
    if (rc == 0) {
        rc = file_replace(job->path, bytes, size, 0666);
    }
    last_path(job->series, path, sizeof(path));
    return rc != 0 ? rc : file_replace(path, number, strlen(number), 0666);
}

static void write_next(void)
{
    pthread_mutex_lock(&queue.lock);
    while (STAILQ_EMPTY(&queue.waiting)) {
        pthread_cond_wait(&queue.changed, &queue.lock);
    }
    struct job *job = STAILQ_FIRST(&queue.waiting);

    pthread_mutex_unlock(&queue.lock);
    job->rc = write_files(job);
    free(job->text);

    pthread_mutex_lock(&queue.lock);
    STAILQ_REMOVE_HEAD(&queue.waiting, entry);
    STAILQ_INSERT_TAIL(&queue.ended, job, entry);
    queue.waiting_bytes -= job->size;
    pthread_cond_broadcast(&queue.changed);
    pthread_mutex_unlock(&queue.lock);
}

static void *write_inputs(void *arg)
{
    for (;;) {
        write_next();
    }
    return NULL;
}

/* ---- the scheduler's side ---- */

static guint report_timer; /* runs while there are jobs */

/* Returns whether further jobs will end. */
static bool report_ended(void)
{
    pthread_mutex_lock(&queue.lock);
    struct job *next = STAILQ_FIRST(&queue.ended);
    bool more = !STAILQ_EMPTY(&queue.waiting);

    STAILQ_INIT(&queue.ended);
    pthread_mutex_unlock(&queue.lock);
    while (next != NULL) {
        struct job *job = next;

        next = STAILQ_NEXT(job, entry);
        if (job->rc != 0) {
            log_err("Could not save the scheduler's input in %s: %s", job->path, strerror(-job->rc));
        }
        g_free(job->path);
        g_free(job);
    }
    return more;
}

static gboolean on_report_timer(gpointer data)
{
    if (report_ended()) {
        return G_SOURCE_CONTINUE;
    }
    report_timer = 0;
    return G_SOURCE_REMOVE;
}

static void wait_until_at_most(size_t bytes)
{
    pthread_mutex_lock(&queue.lock);
    while (queue.waiting_bytes > bytes) {
        pthread_cond_wait(&queue.changed, &queue.lock);
    }
    pthread_mutex_unlock(&queue.lock);
}

static bool has_thread(void)
{
    static bool started;
    pthread_t thread;

    if (!started && pthread_create(&thread, NULL, write_inputs, NULL) == 0) {
        pthread_detach(thread);
        started = true;
    }
    return started;
}

/* The file with the number is behind while inputs of its series wait. */
static unsigned next_number(const char *series)
{
    bool is_behind = false;
    unsigned number = 0;

    pthread_mutex_lock(&queue.lock);
    for (const struct job *job = STAILQ_FIRST(&queue.waiting); job != NULL; job = STAILQ_NEXT(job, entry)) {
        if (strcmp(job->series, series) == 0) {
            is_behind = true;
            number = job->next_number;
        }
    }
    pthread_mutex_unlock(&queue.lock);
    return is_behind ? number : read_number(series);
}

void saved_input_next(struct saved_input *input, const char *series, long long limit)
{
    *input = (struct saved_input){.series = series, .limit = limit, .number = next_number(series)};
    input->path = g_strdup_printf(INPUT_PATH, series, input->number);
}

void saved_input_write(const struct saved_input *input, const xmlNode *cib)
{
    bool is_last = input->limit > 0 && input->number + 1LL >= input->limit;
    struct job *job = g_new0(struct job, 1);

    job->series = input->series;
    job->next_number = is_last ? 0 : input->number + 1;
    job->path = g_strdup(input->path);
    job->text = xml_text_pretty(cib);
    job->size = strlen(job->text);

    wait_until_at_most(SAVED_INPUTS_WAITING_BYTES);
    pthread_mutex_lock(&queue.lock);
    STAILQ_INSERT_TAIL(&queue.waiting, job, entry);
    queue.waiting_bytes += job->size;
    pthread_cond_broadcast(&queue.changed);
    pthread_mutex_unlock(&queue.lock);

    if (!has_thread()) {
        write_next();
    }
    if (report_timer == 0) {
        report_timer = g_timeout_add_seconds(1, on_report_timer, NULL);
    }
}

void saved_inputs_flush(void)
{
    wait_until_at_most(0);
    report_ended();
}
