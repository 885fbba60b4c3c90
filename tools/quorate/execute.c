/* Carrying out a plan: each step is written, and followed until the cluster has done it. */
#include "config.h"
#include "tools/quorate/parts.h"

#include <errno.h>
#include <signal.h>

#include "cib/document/compare.h"
#include "lib/common/command/tool.h"

#define POLL_US 20000
#define STILL_US G_USEC_PER_SEC /* without a change of the CIB, before the DC is asked whether it is idle */
/* Beside the timeouts of the operations: for the scheduler, probes, and the agents' scores. */
#define MARGIN_S 60u
/* A temporary step outlasts the wait for it, also by another node's clock. */
#define EXPIRY_MARGIN_S 10
#define CONFLICTS_MAX 100

struct execution {
    const struct invocation *call;
    cib_t *cib;
    plan_t *plan;
    progress_t *progress;
    struct result *result;
    const struct step *temporary; /* that is in effect; or NULL */
    bool has_written, lacks_disks;
};

static volatile sig_atomic_t is_interrupted;

static void on_signal(int number)
{
    (void)number;
    is_interrupted = 1;
}

/* A terminal or a reader that goes away must not leave a move half done. */
static void catch_signals(void)
{
    struct sigaction action = {.sa_handler = on_signal, .sa_flags = SA_RESTART | SA_RESETHAND};

    sigaction(SIGINT, &action, NULL);
    sigaction(SIGTERM, &action, NULL);
    signal(SIGHUP, SIG_IGN);
    signal(SIGPIPE, SIG_IGN);
}

/* Adds to the message. The first failure gives the exit status. Returns false. */
G_GNUC_PRINTF(3, 4) static bool fail(struct execution *e, int status, const char *format, ...)
{
    va_list args;

    va_start(args, format);
    g_autofree char *text = g_strdup_vprintf(format, args);
    va_end(args);
    g_autofree char *earlier = e->result->message;

    e->result->message = earlier != NULL ? g_strjoin("\n", earlier, text, NULL) : g_steal_pointer(&text);
    e->result->status = earlier != NULL ? e->result->status : status;
    return false;
}

static unsigned limit_s(const struct execution *e, const struct step *step)
{
    return e->call->timeout_s > 0 ? e->call->timeout_s : step->limit_s + MARGIN_S;
}

static gint64 deadline_of(const struct execution *e, const struct step *step)
{
    return g_get_monotonic_time() + (gint64)limit_s(e, step) * G_USEC_PER_SEC;
}

/* ---- writing ---- */

static void record(struct execution *e, const xmlNode *before, const xmlNode *after, const struct step *step)
{
    XML_AUTO xmlNode *lasting_before = plan_edit(before, e->temporary, NULL);
    XML_AUTO xmlNode *lasting_after = plan_edit(after, step, NULL);

    record_written(&(struct written){e->call, lasting_before, lasting_after, !e->has_written});
}

/* step NULL: only what is temporary is taken back. */
static int write_step(struct execution *e, const struct snapshot *snapshot, struct step *step)
{
    const xmlNode *before = xml_first(snapshot->cib, "configuration");
    const struct step *temporary = step != NULL && step->take_back != NULL ? step : NULL;

    if (temporary != NULL) {
        step->until = snapshot->now.epoch + limit_s(e, step) + EXPIRY_MARGIN_S;
    }
    XML_AUTO xmlNode *after = plan_edit(before, e->temporary, step);
    bool differs = !tree_equal(before, after);
    int rc = differs ? cluster_write(e->cib, snapshot, after) : 0;

    if (rc == -EINPROGRESS) {
        e->lacks_disks = true;
    } else if (rc != 0) {
        /* without an answer it may have been written all the same */
        e->temporary = (rc == -ETIME || rc == -ENOTCONN) && temporary != NULL ? temporary : e->temporary;
        return rc;
    }
    if (differs && record_written != NULL) {
        record(e, before, after, step);
    }
    e->temporary = temporary;
    e->has_written = e->has_written || differs;
    e->result->changed = e->result->changed || differs;
    return 0;
}

static bool fail_to_write(struct execution *e, const struct step *step, int rc)
{
    return fail(e, cluster_exit_status(rc), "Failed to %s: %s.", step->text, pcmk_strerror(rc));
}

static void take_back(struct execution *e)
{
    int rc = -EAGAIN;

    for (int attempt = 0; rc == -EAGAIN && attempt < CONFLICTS_MAX; attempt++) {
        g_autoptr(snapshot_t) snapshot = snapshot_take(e->cib, false, &rc);

        rc = snapshot != NULL ? write_step(e, snapshot, NULL) : rc;
    }
    if (rc == 0) {
        fail(e, QUORATE_FAILED, "The temporary change was taken back.");
    } else {
        char end[48];

        fail(e, QUORATE_FAILED, "The temporary change cannot be taken back (%s). It expires at %s.",
             pcmk_strerror(rc), tool_time_text(e->temporary->until, end));
    }
}

/* Much may have happened since the plan was made, and probes may have found something. */
static bool is_still_allowed(struct execution *e, struct snapshot *snapshot, guint number)
{
    if (plan_step(e->plan, number)->edit == NULL) {
        return true;
    }
    struct plan_input input = snapshot_input(snapshot);
    g_autoptr(plan_t) rest = plan_remainder(&input, e->plan, number);
    g_autoptr(GString) forecast = g_string_new(NULL);

    if (plan_is_refused(rest, e->call->force)) {
        g_autofree char *text = obstacles_text(rest);

        return fail(e, QUORATE_REFUSED, "Refused to %s: %s", plan_step(e->plan, number)->text, text);
    }
    plan_step(e->plan, number)->limit_s = plan_step(rest, 0)->limit_s;
    if (plan_step(e->plan, number - 1)->request == REQUEST_PROBE) {
        progress_expect(e->progress, rest);
        add_forecast_text(rest, forecast);
        say(e->call, "After the probes:\n%s", g_strchomp(forecast->str));
    }
    return true;
}

static bool send_request(struct execution *e, const struct snapshot *snapshot, const struct step *step)
{
    int status = QUORATE_FAILED;
    g_autofree char *complaint = request_send(step, snapshot, &status);
    bool is_granted = step->request != REQUEST_NONE && complaint == NULL;

    /* It is the user's last change now, although it leaves nothing to take back. */
    if (is_granted && !e->result->changed && record_written != NULL) {
        const xmlNode *configuration = xml_first(snapshot->cib, "configuration");

        record(e, configuration, configuration, NULL);
    }
    e->result->changed = e->result->changed || is_granted;
    return complaint == NULL || fail(e, status, "%s", complaint);
}

static bool begin_later_step(struct execution *e, guint number)
{
    struct step *step = plan_step(e->plan, number);
    int rc = -EAGAIN;

    for (int attempt = 0; rc == -EAGAIN && attempt < CONFLICTS_MAX; attempt++) {
        g_autoptr(snapshot_t) snapshot = snapshot_take(e->cib, step->edit != NULL, &rc);

        if (snapshot == NULL) {
            break;
        }
        if (snapshot->is_live && !is_still_allowed(e, snapshot, number)) {
            return false;
        }
        progress_begin(e->progress, number, snapshot->cib, snapshot->now);
        rc = write_step(e, snapshot, step);
        if (rc == 0) {
            return send_request(e, snapshot, step);
        }
    }
    return fail_to_write(e, step, rc);
}

/* ---- following ---- */

static struct progress_look look_at(struct execution *e, const struct snapshot *snapshot, bool dc_is_idle)
{
    struct progress_look look = progress_look(e->progress, snapshot->cib, snapshot->now, dc_is_idle);

    for (guint i = 0; i < look.news->len; i++) {
        say(e->call, "  %s", (const char *)look.news->pdata[i]);
    }
    return look;
}

/* A look runs the scheduler, so at most half of the time is spent on looks. */
static bool follow(struct execution *e, const struct step *step)
{
    gint64 deadline = deadline_of(e, step), ask_dc_at = G_MAXINT64;
    g_autoptr(snapshot_t) snapshot = NULL;
    struct progress_look look = {.state = PROGRESS_WAITS};

    while (!is_interrupted) {
        gint64 began = g_get_monotonic_time();

        if (snapshot == NULL || cluster_has_changed(e->cib, snapshot->cib)) {
            int rc = 0;

            snapshot_free(snapshot);
            snapshot = snapshot_take(e->cib, false, &rc);
            if (snapshot == NULL) {
                return fail(e, QUORATE_FAILED, "The cluster cannot be followed any more: %s.",
                            pcmk_strerror(rc));
            }
            look = look_at(e, snapshot, false);
            ask_dc_at = g_get_monotonic_time() + STILL_US;
        } else if (began >= ask_dc_at) {
            bool is_idle = live_dc_is_idle(snapshot->cib);

            look = is_idle ? look_at(e, snapshot, true) : look;
            ask_dc_at = is_idle ? G_MAXINT64 : g_get_monotonic_time() + STILL_US;
        }
        if (look.state != PROGRESS_WAITS) {
            return look.state == PROGRESS_DONE || fail(e, QUORATE_FAILED, "Failed: %s", look.text);
        }
        if (g_get_monotonic_time() >= deadline) {
            return fail(e, QUORATE_TIMED_OUT, "Timed out after %u s. %s", limit_s(e, step), look.text);
        }
        g_usleep((gulong)MAX(g_get_monotonic_time() - began, POLL_US));
    }
    return fail(e, QUORATE_FAILED, "Interrupted. The cluster goes on with what has been written.");
}

static void await_disks(struct execution *e, const struct step *last)
{
    gint64 deadline = deadline_of(e, last);

    while (!cluster_is_durable(e->cib)) {
        if (is_interrupted || g_get_monotonic_time() >= deadline) {
            fail(e, QUORATE_TIMED_OUT,
                 "The change is in effect, but not known to be on a majority of the disks.");
            return;
        }
        g_usleep(G_USEC_PER_SEC);
    }
}

static void note_failures(const struct execution *e)
{
    const GArray *failures = progress_failures(e->progress);

    for (guint i = 0; i < failures->len; i++) {
        const struct progress_failure *f = &g_array_index(failures, struct progress_failure, i);

        json_array_append_new(e->result->failures,
                              json_pack("{so so so so}", "resource", json_text(f->resource), "node",
                                        json_text(f->node), "task", json_text(f->task), "text",
                                        json_text(f->text)));
    }
}

/* A user who sees too little cannot follow either. One step can be left to the cluster. */
static bool follow_steps(struct execution *e, const struct snapshot *first)
{
    bool can_follow = first->is_live && !(first->is_partial && e->plan->steps->len == 1);

    for (guint i = 0; i < e->plan->steps->len; i++) {
        const struct step *step = plan_step(e->plan, i);

        if (i > 0 && !begin_later_step(e, i)) {
            return false;
        }
        if (can_follow && !follow(e, step)) {
            return false;
        }
    }
    return true;
}

static void finish(struct execution *e, const struct snapshot *first)
{
    if (e->temporary != NULL) {
        take_back(e);
    }
    if (e->lacks_disks) {
        await_disks(e, plan_step(e->plan, e->plan->steps->len - 1));
    }
    int rc = first->is_live ? 0 : cib_disconnect(e->cib);

    if (rc != 0) {
        e->result->changed = false;
        fail(e, QUORATE_FAILED, "The file cannot be written: %s.", pcmk_strerror(rc));
    }
    note_failures(e);
    if (e->result->message == NULL) {
        e->result->message = g_strdup(!e->result->changed                    ? "Nothing to do."
                                      : first->is_live && !first->is_partial ? "Done."
                                                                             : "The change is written.");
    }
}

bool execute_plan(const struct invocation *call, cib_t *cib, const struct snapshot *snapshot, plan_t *plan,
                  struct result *result)
{
    struct execution e = {call, cib, plan, progress_new(plan), .result = result};
    struct step *first = plan_step(plan, 0);

    catch_signals();
    progress_begin(e.progress, 0, snapshot->cib, snapshot->now);
    int rc = is_interrupted ? -EINTR : write_step(&e, snapshot, first);

    if (rc == 0 && send_request(&e, snapshot, first)) {
        follow_steps(&e, snapshot);
    } else if (rc != 0 && rc != -EAGAIN) {
        fail_to_write(&e, first, rc);
    }
    if (rc != -EAGAIN) {
        finish(&e, snapshot);
    }
    progress_free(e.progress);
    return rc != -EAGAIN;
}
