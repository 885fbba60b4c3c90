/* Rehearses many failures in processes that answer in XML through pipes. Few processes: each uses its memory
 * again from one failure to the next, while new memory costs as much as deciding. */
#include "config.h"
#include "analysis/rehearsal/rehearsal_run.h"

#include <errno.h>
#include <glib.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/common/xml/xml.h"

struct task {
    rehearsal_t *r;
    const struct rehearsal_failure *failures;
    size_t n;
    unsigned workers;
};

struct worker {
    pid_t pid;  /* -1: there is none */
    FILE *from; /* its answers, each ends with a zero byte */
};

/* Every worker has each so manieth failure. */
static void answer(const struct task *task, unsigned number, int to)
{
    FILE *out = fdopen(to, "w");

    for (size_t i = number; out != NULL && i < task->n; i += task->workers) {
        XML_AUTO xmlNode *failure = rehearse(task->r, &task->failures[i]);
        char *text = xml_text(failure);

        if (fwrite(text, strlen(text) + 1, 1, out) != 1 || fflush(out) != 0) {
            _exit(1);
        }
        free(text);
    }
    _exit(out == NULL);
}

static struct worker start(const struct task *task, unsigned number)
{
    struct worker worker = {-1, NULL};
    int ends[2];

    if (pipe(ends) != 0) {
        return worker;
    }
    worker.pid = fork();
    if (worker.pid == 0) {
        close(ends[0]);
        answer(task, number, ends[1]);
    }
    close(ends[1]);
    if (worker.pid > 0) {
        worker.from = fdopen(ends[0], "r");
    }
    if (worker.from == NULL) {
        close(ends[0]);
    }
    return worker;
}

/* NULL: it did not answer. */
static xmlNode *read_answer(const struct worker *worker)
{
    char *text = NULL;
    size_t size = 0;
    ssize_t length = worker->from != NULL ? getdelim(&text, &size, '\0', worker->from) : -1;
    xmlNode *failure = length > 0 ? xml_parse_strict(text, (size_t)length - 1, NULL) : NULL;

    free(text);
    return failure;
}

/* First all pipes are closed: who still writes, after another one's failure, ends by that. */
static void finish(const struct worker *all, unsigned n)
{
    for (unsigned i = 0; i < n; i++) {
        if (all[i].from != NULL) {
            fclose(all[i].from);
        }
    }
    for (unsigned i = 0; i < n; i++) {
        while (all[i].pid > 0 && waitpid(all[i].pid, NULL, 0) < 0 && errno == EINTR) {
            continue;
        }
    }
}

bool rehearse_all(rehearsal_t *r, const struct rehearsal_failure *failures, size_t n, unsigned workers,
                  xmlNode *report)
{
    struct task task = {r, failures, n, (unsigned)MAX(MIN(workers, n), 1)};
    struct worker *all = g_new0(struct worker, task.workers + 1);
    bool ok = true;

    for (unsigned i = 0; i < task.workers; i++) {
        all[i] = start(&task, i);
    }
    for (size_t i = 0; ok && i < n; i++) {
        const struct worker *worker = &all[i % task.workers];
        xmlNode *failure = worker->pid > 0 ? read_answer(worker) : rehearse(r, &failures[i]);

        ok = failure != NULL;
        if (ok) {
            rehearsal_add(report, failure);
        }
    }
    finish(all, task.workers);
    g_free(all);
    return ok;
}
