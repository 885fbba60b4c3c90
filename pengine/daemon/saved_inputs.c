/* Numbered series of saved scheduler inputs.
 *
 * The last inputs of a DC that is fenced are those that explain it, so each is synced to the disk. A thread
 * does that, because no decision may wait for a disk. It shares only a pipe and one number with the
 * scheduler, which forks and so must not depend on the thread's locks. */
#include "config.h"
#include "pengine/daemon/saved_inputs.h"

#include <errno.h>
#include <fcntl.h>
#include <glib.h>
#include <inttypes.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "pacemaker/common/ipc/bz.h"
#include "pacemaker/common/log.h"
#include "pacemaker/common/xml/xml.h"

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

/* In place: emptying the file would wait for a sync that is under way, and a crash could leave it empty. */
static void write_number(const char *series, unsigned n, long long limit)
{
    char path[512], text[16];
    int length = snprintf(text, sizeof(text), "%u", limit > 0 && n >= limit ? 0 : n);
    int fd;

    last_path(series, path, sizeof(path));
    fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0666);
    if (fd < 0 || write(fd, text, (size_t)length) != length ||
        (lseek(fd, 0, SEEK_END) > length && ftruncate(fd, length) != 0)) {
        log_warn("Could not write %s: %s", path, strerror(errno));
    }
    if (fd >= 0) {
        close(fd);
    }
}

static bool write_compressed(const char *path, const char *text)
{
    g_autofree char *bytes = NULL;
    size_t size = 0;
    FILE *f = bz_compress(text, strlen(text), SIZE_MAX, &bytes, &size) == 0 ? fopen(path, "we") : NULL;

    if (f == NULL) {
        return false;
    }
    bool ok = fwrite(bytes, 1, size, f) == size;

    return fclose(f) == 0 && ok;
}

/* ---- syncing ---- */

struct sync_request {
    char series[12];
    unsigned number;
};

static int sync_pipe[2] = {-1, -1}; /* of struct sync_request; its capacity limits those that wait */
static atomic_int sync_error;       /* errno of a failed sync that is not logged yet */

static void sync_path(const char *path)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);

    /* the file may have been deleted since, and some file systems cannot sync */
    if ((fd < 0 || fsync(fd) != 0) && errno != ENOENT && errno != EINVAL) {
        sync_error = errno;
    }
    if (fd >= 0) {
        close(fd);
    }
}

static void *sync_inputs(void *arg)
{
    struct sync_request request;
    char path[512];

    while (TEMP_FAILURE_RETRY(read(sync_pipe[0], &request, sizeof(request))) == sizeof(request)) {
        snprintf(path, sizeof(path), INPUT_PATH, request.series, request.number);
        sync_path(path);
        last_path(request.series, path, sizeof(path));
        sync_path(path);
        sync_path(SAVED_INPUTS_DIR);
    }
    return NULL;
}

static int start_syncing(void)
{
    pthread_t thread;
    int error;

    if (pipe2(sync_pipe, O_CLOEXEC) != 0) {
        return -errno;
    }
    error = fcntl(sync_pipe[1], F_SETFL, O_NONBLOCK) != 0 ? errno
                                                          : pthread_create(&thread, NULL, sync_inputs, NULL);
    if (error != 0) {
        close(sync_pipe[0]);
        close(sync_pipe[1]);
        sync_pipe[0] = sync_pipe[1] = -1;
        return -error;
    }
    pthread_detach(thread);
    return 0;
}

static void sync_later(const struct saved_input *input)
{
    struct sync_request request = {.number = input->number};
    int earlier = atomic_exchange(&sync_error, 0);
    int rc = sync_pipe[1] < 0 ? start_syncing() : 0;

    if (earlier != 0) {
        log_warn("Could not sync an earlier input in %s: %s", SAVED_INPUTS_DIR, strerror(earlier));
    }
    g_strlcpy(request.series, input->series, sizeof(request.series));
    if (rc == 0 && write(sync_pipe[1], &request, sizeof(request)) < 0) {
        rc = -errno;
    }
    if (rc != 0) {
        log_warn("Could not sync %s to the disk: %s", input->path,
                 rc == -EAGAIN ? "too many earlier inputs are waiting for it" : strerror(-rc));
    }
}

/* ---- saving ---- */

void saved_input_next(struct saved_input *input, const char *series, long long limit)
{
    *input = (struct saved_input){.series = series, .limit = limit, .number = read_number(series)};
    input->path = g_strdup_printf(INPUT_PATH, series, input->number);
}

bool saved_input_write(const struct saved_input *input, const xmlNode *cib)
{
    char *text = xml_text_pretty(cib);
    bool ok = write_compressed(input->path, text);

    free(text);
    if (!ok) {
        log_err("Could not save the scheduler's input in %s: %s", input->path, strerror(errno));
        unlink(input->path);
        return false;
    }
    write_number(input->series, input->number + 1, input->limit);
    sync_later(input);
    return true;
}
