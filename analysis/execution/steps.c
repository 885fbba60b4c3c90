/* The steps of one plan: each is judged again, written, and followed until the cluster has done it. */
#include "analysis/execution/parts.h"

#include <errno.h>

#include "analysis/execution/cleanups.h"
#include "analysis/execution/concern.h"
#include "cib/document/compare.h"
#include "lib/common/results.h"

/* Without a change of the CIB, before the DC is asked whether it is idle. */
constexpr int64_t STILL_US = G_USEC_PER_SEC;
/* A temporary step outlasts the wait for it, also by another node's clock. */
constexpr int EXPIRY_MARGIN_S = 10;

int reading_take(struct reading *reading, const struct cluster_access *access, bool checks_view)
{
    reading_clear(reading);
    int rc = access->read(access->arg, checks_view, &reading->input);

    reading->access = rc == 0 ? access : nullptr;
    return rc;
}

void reading_clear(struct reading *reading)
{
    if (reading->access != nullptr) {
        reading->access->release(&reading->input);
        reading->access = nullptr;
    }
}

/* Returns false, for the callers' convenience. */
G_GNUC_PRINTF(3, 4) static bool end_run(struct run *run, enum execution_end end, const char *format, ...)
{
    va_list args;

    va_start(args, format);
    g_autofree char *text = g_strdup_vprintf(format, args);
    va_end(args);
    run->end = end;
    run->text = plan_keep(run->e->plan, text);
    return false;
}

unsigned step_limit_s(const struct execution *e, const struct step *step)
{
    return e->options->timeout_s > 0 ? e->options->timeout_s : step->limit_s + MARGIN_S;
}

const struct step *latest_step(const struct run *run)
{
    return plan_step(run->plan, run->steps_written - 1);
}

static int64_t clock_us(const struct execution *e)
{
    return e->access->clock_us(e->access->arg);
}

/* ---- writing ---- */

/* step NULL: only what is temporary is taken back. */
static int write_step(struct run *run, const struct plan_input *input, struct step *step)
{
    struct execution *e = run->e;
    const xmlNode *before = xml_first(input->cib, "configuration");
    const struct step *temporary = step != nullptr && step->take_back != nullptr ? step : nullptr;

    if (temporary != nullptr) {
        step->until = input->now.epoch + step_limit_s(e, step) + EXPIRY_MARGIN_S;
    }
    XML_AUTO xmlNode *after = plan_edit(before, e->temporary, step);
    bool differs = !tree_equal(before, after);
    int rc = differs ? e->access->write(e->access->arg, input, after) : 0;

    if (rc == -EINPROGRESS) {
        e->lacks_disks = true;
    } else if (rc != 0) {
        /* without an answer it may have been written all the same */
        e->temporary = (rc == -ETIME || rc == -ENOTCONN) && temporary != nullptr ? temporary : e->temporary;
        return rc;
    }
    if (differs) {
        XML_AUTO xmlNode *lasting_before = plan_edit(before, e->temporary, nullptr);
        XML_AUTO xmlNode *lasting_after = plan_edit(after, step, nullptr);

        e->access->has_written(e->access->arg, lasting_before, lasting_after);
    }
    e->temporary = temporary;
    run->steps_written += step != nullptr;
    e->result.changed = e->result.changed || differs;
    return 0;
}

static bool fail_to_write(struct run *run, const struct step *step, int rc)
{
    run->rc = rc;
    return end_run(run, EXECUTION_FAILED, "Failed to %s: %s.", step->text, pcmk_strerror(rc));
}

static void remove_temporary(struct run *run)
{
    struct execution *e = run->e;
    READING_AUTO struct reading now = {};
    int rc = -EAGAIN;
    char end[48];

    for (int attempt = 0; rc == -EAGAIN && attempt < CONFLICTS_MAX; attempt++) {
        rc = reading_take(&now, e->access, false);
        rc = rc == 0 ? write_step(run, &now.input, nullptr) : rc;
    }
    if (rc == 0) {
        run->has_removed_temporary = true;
        return;
    }
    until_text(e->temporary, end);
    add_line(e, "The temporary change cannot be taken back (%s). It expires at %s.", pcmk_strerror(rc), end);
    e->temporary = nullptr;
    e->is_cut_off = true;
}

static bool send_request(struct run *run, const struct plan_input *input, const struct step *step)
{
    struct execution *e = run->e;
    g_autofree char *complaint = e->access->request(e->access->arg, input, step, &run->rc);

    if (complaint != nullptr) {
        return end_run(run, EXECUTION_FAILED, "%s", complaint);
    }
    if (!e->result.changed) {
        const xmlNode *configuration = xml_first(input->cib, "configuration");

        e->access->has_written(e->access->arg, configuration, configuration);
    }
    e->result.changed = true;
    return true;
}

/* Much may have failed since the step was planned. It keeps only the cleanups that were sent. */
static bool send_cleanups(struct run *run, const struct plan_input *input, const struct step *step)
{
    XML_AUTO xmlNode *copy = nullptr;
    xmlNode *cib = input->as_scheduled != nullptr ? input->as_scheduled(input->cib, &copy) : input->cib;
    pe_sched *s = pe_unpack(&(struct pe_input){.cib = cib, .now = input->now});
    bool is_sent = true;

    for (guint i = step->cleanups->len; is_sent && i-- > 0;) {
        const struct cleanup *one = &g_array_index(step->cleanups, struct cleanup, i);

        if (!cleanup_is_safe(s, one)) {
            g_array_remove_index(step->cleanups, i);
            continue;
        }
        g_hash_table_add(run->e->cleaned,
                         (gpointer)plan_text(run->e->plan, "%s %s", one->node, one->service));
        is_sent = send_request(run, input,
                               &(struct step){step->text, .request = REQUEST_CLEANUP,
                                              .resource = one->service, .node = one->node});
    }
    pe_free(s);
    return is_sent;
}

static bool send_requests(struct run *run, const struct plan_input *input, const struct step *step)
{
    if (step->cleanups != nullptr) {
        return send_cleanups(run, input, step);
    }
    return step->request == REQUEST_NONE || send_request(run, input, step);
}

/* Much may have happened since the plan was confirmed, and probes may have found something. */
static bool is_still_wanted(struct run *run, const struct plan_input *input, guint number)
{
    struct execution *e = run->e;
    struct step *step = plan_step(run->plan, number);

    if (step->edit == nullptr || !input->is_live) {
        return true;
    }
    g_autoptr(plan_t) rest = plan_remainder(input, run->plan, number);
    bool follows_probes = plan_step(run->plan, number - 1)->request == REQUEST_PROBE;

    if (follows_probes && !run->is_way_back) {
        observation_correct(e->observation, rest->model);
    }
    if (run->is_refused(e, rest)) {
        g_autofree char *text = obstacles_text(rest);

        return end_run(run, EXECUTION_REFUSED, "Refused to %s: %s", step->text, text);
    }
    bool is_worse = !run->is_way_back && plan_is_worse(rest, run->plan);

    if (is_worse && !e->options->accepts_worse) {
        return end_run(run, EXECUTION_OUTDATED, "%s, so the command has stopped before it would %s.",
                       follows_probes ? "The probes have changed the forecast" : "The forecast has changed",
                       step->text);
    }
    step->limit_s = plan_step(rest, 0)->limit_s;
    if (follows_probes || is_worse) {
        progress_expect(run->progress, rest, follows_probes);
        observation_expect(e->observation, rest);
        e->access->show_forecast(e->access->arg,
                                 follows_probes ? "After the probes:" : "The cluster has changed:", rest);
    }
    return true;
}

static bool begin_first_step(struct run *run)
{
    struct execution *e = run->e;
    const struct plan_input *input = &run->plan->input;
    struct step *step = plan_step(run->plan, 0);

    progress_begin(run->progress, 0, input->cib, input->now);
    int rc = e->access->pause(e->access->arg, 0) ? write_step(run, input, step) : -EINTR;

    if (rc == -EAGAIN) {
        return end_run(run, EXECUTION_CONFLICT, "Others keep changing the configuration.");
    }
    return rc == 0 ? send_requests(run, input, step) : fail_to_write(run, step, rc);
}

static bool begin_later_step(struct run *run, guint number)
{
    struct step *step = plan_step(run->plan, number);
    READING_AUTO struct reading now = {};
    int rc = -EAGAIN;

    for (int attempt = 0; rc == -EAGAIN && attempt < CONFLICTS_MAX; attempt++) {
        rc = reading_take(&now, run->e->access, step->edit != nullptr);
        if (rc != 0) {
            break;
        }
        if (!is_still_wanted(run, &now.input, number)) {
            return false;
        }
        progress_begin(run->progress, number, now.input.cib, now.input.now);
        rc = write_step(run, &now.input, step);
        if (rc == 0) {
            return send_requests(run, &now.input, step);
        }
    }
    return fail_to_write(run, step, rc);
}

/* ---- following ---- */

struct wait {
    unsigned limit_s;
    bool grows;         /* the limit begins again when the cluster has to recover from a failure */
    int64_t not_before; /* it is not done earlier */
    int64_t deadline, ask_dc_at;
    int64_t fails_at; /* by the look's patience; 0: never */
    bool has_lingered;
    struct reading now;
    struct progress_look look;
    bool dc_was_idle; /* at that look */
};

static void look_at(struct run *run, struct wait *w, bool dc_is_idle)
{
    const struct cluster_access *access = run->e->access;

    w->look = progress_look(run->progress, w->now.input.cib, w->now.input.now, dc_is_idle);
    w->dc_was_idle = dc_is_idle;
    for (guint i = 0; i < w->look.news->len; i++) {
        access->say(access->arg, w->look.news->pdata[i]);
    }
    if (w->look.patience_s == 0 || w->fails_at == 0) {
        w->fails_at =
            w->look.patience_s > 0 ? clock_us(run->e) + (int64_t)w->look.patience_s * G_USEC_PER_SEC : 0;
    }
    if (w->look.linger_s > 0 && !w->has_lingered) {
        w->has_lingered = true;
        w->not_before = clock_us(run->e) + (int64_t)w->look.linger_s * G_USEC_PER_SEC;
        w->deadline += w->grows ? (int64_t)w->look.linger_s * G_USEC_PER_SEC : 0;
    }
    if (w->look.has_setback && w->grows) {
        w->deadline = MAX(w->deadline, clock_us(run->e) + (int64_t)w->limit_s * G_USEC_PER_SEC);
    }
}

static bool has_lost_patience(const struct wait *w, int64_t now)
{
    return w->fails_at != 0 && now >= w->fails_at;
}

/* Looks at the CIB if it has changed, or if the DC has become idle. It also looks when the patience ends,
 * because the look's text says how long the trouble has lasted. */
static int look_again(struct run *run, struct wait *w)
{
    const struct cluster_access *access = run->e->access;
    bool has_changed = w->now.access == nullptr || access->has_changed(access->arg, w->now.input.cib);

    if (has_changed || has_lost_patience(w, clock_us(run->e))) {
        int rc = reading_take(&w->now, access, false);

        if (rc != 0) {
            return rc;
        }
        look_at(run, w, !has_changed && w->dc_was_idle);
        w->ask_dc_at = clock_us(run->e) + STILL_US;
    } else if (w->look.state == PROGRESS_WAITS && clock_us(run->e) >= w->ask_dc_at) {
        bool is_idle = access->dc_is_idle(access->arg, w->now.input.cib);

        if (is_idle) {
            look_at(run, w, true);
        }
        w->ask_dc_at = is_idle ? G_MAXINT64 : clock_us(run->e) + STILL_US;
    }
    return 0;
}

/* A look runs the scheduler, so at most half of the time is spent on looks. */
static bool wait_for_end(struct run *run, struct wait *w)
{
    struct execution *e = run->e;

    for (;;) {
        int64_t began = clock_us(e);
        int rc = look_again(run, w);
        int64_t now = clock_us(e);

        if (rc != 0) {
            e->is_cut_off = true;
            return end_run(run, EXECUTION_FAILED, "The cluster cannot be followed any more: %s.",
                           pcmk_strerror(rc));
        }
        if (w->look.state == PROGRESS_FAILED || has_lost_patience(w, began)) {
            return end_run(run, EXECUTION_FAILED, "Failed: %s", w->look.text);
        }
        if (w->look.state == PROGRESS_DONE && now >= w->not_before) {
            return true;
        }
        if (now >= w->deadline && w->look.state == PROGRESS_DONE) {
            e->access->say(e->access->arg, "the timeout has come before the dampening of an attribute has "
                                           "ended, so services may still move");
            return true;
        }
        if (now >= w->deadline) {
            return w->look.may_end ||
                   end_run(run, EXECUTION_TIMED_OUT, "Timed out after %u s. %s", w->limit_s, w->look.text);
        }
        if (!e->access->pause(e->access->arg, MAX(now - began, POLL_US))) {
            e->is_cut_off = true;
            return end_run(run, EXECUTION_FAILED,
                           "Interrupted. The cluster goes on with what has been written.");
        }
    }
}

static void keep_troubles(const struct run *run)
{
    struct execution *e = run->e;
    const GArray *troubles = progress_troubles(run->progress);

    g_array_set_size(e->troubles, 0);
    for (guint i = 0; i < troubles->len; i++) {
        struct progress_trouble trouble = g_array_index(troubles, struct progress_trouble, i);

        trouble.service = plan_keep(e->plan, trouble.service);
        trouble.text = plan_keep(e->plan, trouble.text);
        g_array_append_val(e->troubles, trouble);
    }
}

/* The limit of a temporary step is fixed, since what it has written expires. */
static bool follow(struct run *run, const struct step *step, unsigned at_least_s)
{
    struct execution *e = run->e;
    struct wait w = {step_limit_s(e, step), .grows = e->options->timeout_s == 0 && e->temporary == nullptr,
                     .not_before = clock_us(e) + (int64_t)at_least_s * G_USEC_PER_SEC};

    w.deadline = w.not_before + (int64_t)w.limit_s * G_USEC_PER_SEC;
    bool is_done = wait_for_end(run, &w);

    reading_clear(&w.now);
    keep_troubles(run);
    if (e->access->fencings != nullptr) {
        observation_take_history(e->observation, e->access->fencings(e->access->arg));
    }
    return is_done;
}

static bool watch(struct run *run, const struct step *step)
{
    struct execution *e = run->e;

    e->access->say(e->access->arg, plan_text(e->plan, "watching for %u s", e->options->stable_s));
    progress_watch(run->progress);
    return follow(run, step, e->options->stable_s);
}

static bool follow_step(struct run *run, guint number)
{
    const struct step *step = plan_step(run->plan, number);
    bool is_judged = step->is_checkpoint || number + 1 == run->plan->steps->len;

    if (!follow(run, step, 0)) {
        return false;
    }
    if (run->is_way_back) {
        return true;
    }
    bool is_watched = is_judged && run->e->options->stable_s > 0;

    if (is_watched && !observation_has_surprise_fencing(run->e->observation) && !watch(run, step)) {
        return false;
    }
    return !observation_has_surprise_fencing(run->e->observation) ||
           end_run(run, EXECUTION_FAILED, "Failed: The plan did not forecast a fencing%s.",
                   number + 1 < run->plan->steps->len ? ", so its remaining steps are left out" : "");
}

/* A user who sees too little cannot follow either. One step can be left to the cluster. */
void run_steps(struct run *run)
{
    const struct plan_input *input = &run->plan->input;
    bool can_follow = input->is_live && !(input->is_partial && run->plan->steps->len == 1);
    bool goes_on = true;

    for (guint i = 0; goes_on && i < run->plan->steps->len; i++) {
        goes_on = i == 0 ? begin_first_step(run) : begin_later_step(run, i);
        run->is_followed = run->is_followed || (goes_on && can_follow);
        goes_on = goes_on && (!can_follow || follow_step(run, i));
    }
    if (run->e->temporary != nullptr) {
        remove_temporary(run);
    }
}

void run_to_rest(struct run *run)
{
    struct run rest = *run;

    progress_give_up(run->progress);
    follow(&rest, latest_step(run), 0);
    if (run->e->is_cut_off) {
        add_line(run->e, "%s", rest.text);
    }
}
