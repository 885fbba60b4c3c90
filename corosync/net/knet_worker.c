/*
 * The thread that calls libknet for the ring (totem.md 14.1).
 *
 * The problem: when a card's queue is full, a thread of libknet tries to send again and again while it holds
 * that link's lock and a share of the handle's. Reading a link's status, changing anything and
 * knet_send_sync() wait for these locks. A ring's thread that waits neither passes the token on over another
 * link nor gives up its quorum.
 *
 * The rule: while the ring runs, its thread uses only libknet's data socket. All calls are jobs for this
 * thread, which does them in order. The ring's thread waits for a job so that a command normally sees its
 * own effect, but only until the job at hand is PATIENCE_NS old. However long a card hangs, that costs the
 * ring PATIENCE_NS once. The exception is a change of the keys (change_keys() in knet.c).
 */
#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <qb/qbutil.h>
#include <stdio.h>
#include <stdlib.h>
#include <syslog.h>
#include <unistd.h>

#include "corosync/net/knet.h"

#define PATIENCE_NS (100 * QB_TIME_NS_IN_MSEC)
#define TICK_NS (250 * QB_TIME_NS_IN_MSEC)

struct job {
    struct job *next;
    knet_job_fn *run;
    struct net_conf conf; /* a copy; its nodes follow */
    struct net_node nodes[];
};

/* Only the ring's thread may log, so the worker's lines reach it through a pipe. */
struct log_line {
    bool knet;
    int priority;
    char text[NET_LOG_MAX];
};

struct knet_worker {
    struct net_knet *knet;
    void (*tick)(struct net_knet *knet);
    pthread_t thread;
    int log_pipe[2];
    pthread_mutex_t mutex; /* for what follows; never held during a call of libknet */
    pthread_cond_t changed;
    struct job *first, *last; /* that have not begun */
    unsigned unfinished;      /* these, and the job that runs */
    uint64_t busy_since;      /* monotonic ns at which the job or tick at hand began, 0 = idle */
    bool stopping;
};

static _Thread_local const struct knet_worker *this_worker;

/* False when the time has come. */
static bool wait_until(struct knet_worker *worker, uint64_t ns)
{
    const struct timespec time = {(time_t)(ns / QB_TIME_NS_IN_SEC), (long)(ns % QB_TIME_NS_IN_SEC)};

    return pthread_cond_timedwait(&worker->changed, &worker->mutex, &time) == 0;
}

/* ---- the worker's thread ---- */

static void run_tick(struct knet_worker *worker)
{
    worker->busy_since = qb_util_nano_current_get();
    pthread_mutex_unlock(&worker->mutex);
    worker->tick(worker->knet);
    pthread_mutex_lock(&worker->mutex);
    worker->busy_since = 0;
}

static void run_first_job(struct knet_worker *worker)
{
    struct job *job = worker->first;

    worker->first = job->next;
    worker->busy_since = qb_util_nano_current_get();
    pthread_mutex_unlock(&worker->mutex);
    job->run(worker->knet, &job->conf);
    explicit_bzero(&job->conf.crypto, sizeof(job->conf.crypto));
    free(job);
    pthread_mutex_lock(&worker->mutex);
    worker->busy_since = 0;
    worker->unfinished--;
    pthread_cond_broadcast(&worker->changed);
}

static void *work(void *data)
{
    struct knet_worker *worker = data;
    uint64_t tick_at = 0;

    this_worker = worker;
    pthread_mutex_lock(&worker->mutex);
    while (worker->first != NULL || !worker->stopping) {
        if (qb_util_nano_current_get() >= tick_at) {
            run_tick(worker);
            tick_at = qb_util_nano_current_get() + TICK_NS;
        } else if (worker->first != NULL) {
            run_first_job(worker);
        } else {
            (void)wait_until(worker, tick_at);
        }
    }
    pthread_mutex_unlock(&worker->mutex);
    return NULL;
}

bool knet_worker_pass_log(bool knet, int priority, const char *text)
{
    struct log_line line = {0};

    if (this_worker == NULL) {
        return false;
    }
    line.knet = knet;
    line.priority = priority;
    snprintf(line.text, sizeof(line.text), "%s", text);
    /* a line that the pipe has no room for is lost, as libknet's are */
    (void)!write(this_worker->log_pipe[1], &line, sizeof(line));
    return true;
}

/* ---- the ring's thread ---- */

static int on_log(int32_t fd, int32_t revents, void *data)
{
    struct knet_worker *worker = data;
    struct log_line line;

    while (read(fd, &line, sizeof(line)) == (ssize_t)sizeof(line)) {
        net_log(&worker->knet->net, line.knet, line.priority, "%s", line.text);
    }
    return 0;
}

static bool add_job(struct knet_worker *worker, knet_job_fn *run, const struct net_conf *conf)
{
    size_t nodes_size = conf == NULL ? 0 : conf->node_count * sizeof(*conf->nodes);
    struct job *job = calloc(1, sizeof(*job) + nodes_size);

    if (job == NULL) {
        return false;
    }
    job->run = run;
    if (conf != NULL) {
        job->conf = *conf;
        job->conf.nodes = nodes_size == 0 ? NULL : memcpy(job->nodes, conf->nodes, nodes_size);
    }
    if (worker->first == NULL) {
        worker->first = job;
    } else {
        worker->last->next = job;
    }
    worker->last = job;
    worker->unfinished++;
    pthread_cond_broadcast(&worker->changed);
    return true;
}

int knet_worker_call(struct knet_worker *worker, knet_job_fn *run, const struct net_conf *conf)
{
    int result = 0;

    pthread_mutex_lock(&worker->mutex);
    /* clients that keep asking while a card hangs do not make the queue grow */
    bool is_repeat = conf == NULL && worker->first != NULL && worker->last->run == run;
    uint64_t begin = worker->busy_since != 0 ? worker->busy_since : qb_util_nano_current_get();

    if (!is_repeat && !add_job(worker, run, conf)) {
        result = -ENOMEM;
    }
    while (result == 0 && worker->unfinished > 0) {
        result = wait_until(worker, begin + PATIENCE_NS) ? 0 : -EINPROGRESS;
    }
    pthread_mutex_unlock(&worker->mutex);
    on_log(worker->log_pipe[0], POLLIN, worker);
    if (result == -ENOMEM) {
        net_log(&worker->knet->net, false, LOG_ERR, "Cannot pass a request to libknet: out of memory");
    }
    return result;
}

void knet_worker_finish(struct knet_worker *worker)
{
    pthread_mutex_lock(&worker->mutex);
    while (worker->unfinished > 0) {
        pthread_cond_wait(&worker->changed, &worker->mutex);
    }
    pthread_mutex_unlock(&worker->mutex);
    on_log(worker->log_pipe[0], POLLIN, worker);
}

static void release(struct knet_worker *worker)
{
    pthread_cond_destroy(&worker->changed);
    pthread_mutex_destroy(&worker->mutex);
    close(worker->log_pipe[0]);
    close(worker->log_pipe[1]);
    free(worker);
}

struct knet_worker *knet_worker_new(struct net_knet *knet, void (*tick)(struct net_knet *knet))
{
    struct knet_worker *worker = calloc(1, sizeof(*worker));
    pthread_condattr_t monotonic;
    int error;

    if (worker == NULL || pipe2(worker->log_pipe, O_CLOEXEC | O_NONBLOCK) != 0) {
        free(worker);
        return NULL;
    }
    worker->knet = knet;
    worker->tick = tick;
    pthread_mutex_init(&worker->mutex, NULL);
    pthread_condattr_init(&monotonic);
    pthread_condattr_setclock(&monotonic, CLOCK_MONOTONIC);
    pthread_cond_init(&worker->changed, &monotonic);
    pthread_condattr_destroy(&monotonic);
    error = pthread_create(&worker->thread, NULL, work, worker);
    if (error != 0) {
        release(worker);
        errno = error;
        return NULL;
    }
    qb_loop_poll_add(knet->net.loop, QB_LOOP_MED, worker->log_pipe[0], POLLIN, worker, on_log);
    return worker;
}

void knet_worker_free(struct knet_worker *worker)
{
    if (worker == NULL) {
        return;
    }
    pthread_mutex_lock(&worker->mutex);
    worker->stopping = true;
    pthread_cond_broadcast(&worker->changed);
    pthread_mutex_unlock(&worker->mutex);
    pthread_join(worker->thread, NULL);
    qb_loop_poll_del(worker->knet->net.loop, worker->log_pipe[0]);
    release(worker);
}
