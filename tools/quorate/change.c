/* A changing subcommand: plan, show, ask, execute; and after a conflict the same again. */
#include "config.h"
#include "tools/quorate/parts.h"

#include <stdio.h>
#include <unistd.h>

#include "lib/common/command/keep.h"
#include "lib/common/command/tool.h"

/* Each conflict is another command that has succeeded, so this many at once all get their turn. */
#define PLANS_MAX 100

struct run {
    const struct invocation *call;
    const struct change *change;
    cib_t *cib;
    struct snapshot *snapshot;
    plan_t *plan;
    char *shown, *confirmed; /* ids of plans */
    plan_t *outdated; /* the last one that was given up halfway, which keeps texts of the result; or NULL */
    struct snapshot *its_snapshot;
    int status;
    struct execution_result result;
};

static void describe(const struct run *run, GString *text, json_t *object)
{
    add_steps_text(run->plan, text);
    if (run->change->describe != NULL) {
        run->change->describe(run->plan, text, object, run->change->arg);
    }
    add_forecast_text(run->plan, text);
}

static bool asks(const struct run *run)
{
    return !run->call->yes && !run->call->dry_run && !run->change->only_compares && isatty(STDIN_FILENO);
}

static void show(struct run *run)
{
    if (same_text(run->shown, run->plan->id) || (run->call->json && !asks(run))) {
        return;
    }
    g_autoptr(GString) text =
        g_string_new(run->shown != NULL ? "The cluster has changed. The plan is now:\n" : "");
    json_auto_t *unused = json_object();

    describe(run, text, unused);
    if (text->len > 0) {
        say(run->call, "%s", g_strchomp(text->str));
    }
    replace_text(&run->shown, run->plan->id);
}

static const char *result_name(const struct run *run)
{
    bool only_plans = run->call->dry_run || run->change->only_compares;

    switch (run->status) {
    case QUORATE_DONE:
        return run->result.changed                     ? "done"
               : only_plans && plan_changes(run->plan) ? "planned"
                                                       : "nothing-to-do";
    case QUORATE_DIFFERS: return "planned";
    case QUORATE_REFUSED: return "refused";
    case QUORATE_TIMED_OUT: return "timed-out";
    case QUORATE_NOT_CONFIRMED: return "not-confirmed";
    case CRM_EX_NOSUCH: return "refused";
    default: return "failed";
    }
}

static void print_result(const struct run *run)
{
    if (!run->call->json) {
        bool is_well = run->status == QUORATE_DONE || run->status == QUORATE_DIFFERS;

        print_wrapped(is_well ? stdout : stderr, run->result.message);
        return;
    }
    g_autoptr(GString) text = g_string_new(NULL);
    json_t *plan = plan_json(run->plan);

    describe(run, text, plan);
    json_object_set_new(plan, "text", json_text(text->str));
    json_t *object = result_json(result_name(run), &run->result);

    json_object_set_new(object, "plan", plan);
    print_json(object);
}

/* Returns true, for the callers' convenience. */
G_GNUC_PRINTF(3, 4) static bool conclude(struct run *run, int status, const char *format, ...)
{
    va_list args;

    va_start(args, format);
    g_autofree char *text = g_strdup_vprintf(format, args);
    va_end(args);
    g_autofree char *earlier = run->result.message;
    bool adds = earlier != NULL && run->call->expect != NULL; /* otherwise that has been said */

    run->status = status;
    run->result.message = adds ? g_strjoin("\n", earlier, text, NULL) : g_steal_pointer(&text);
    run->result.is_notable = status != QUORATE_DONE;
    return true;
}

static bool refuse(struct run *run)
{
    g_autofree char *text = obstacles_text(run->plan);

    if (g_array_index(run->plan->obstacles, struct obstacle, 0).code == OBSTACLE_NO_SUCH_NAME) {
        return conclude(run, CRM_EX_NOSUCH, "%s", text);
    }
    return conclude(run, QUORATE_REFUSED, "Refused: %s%s", text,
                    plan_is_refused(run->plan, true) ? "" : "\n--force overrides this.");
}

static bool answer_is_yes(const struct run *run)
{
    g_autofree char *line = NULL;
    size_t size = 0;

    fputs("Go on? [y/N] ", run->call->json ? stderr : stdout);
    fflush(stdout);
    if (getline(&line, &size, stdin) < 0) {
        return false; /* NOLINT(clang-analyzer-unix.Malloc): it does not see g_autofree */
    }
    /* NOLINTNEXTLINE(clang-analyzer-unix.Malloc) */
    return same_word(g_strstrip(line), "y") || same_word(line, "yes");
}

/* A file has no daemons, and nothing happens in it between two steps. */
static const char *lacks_daemons(const struct run *run)
{
    const plan_t *plan = run->plan;
    const struct step *last = plan_step(plan, plan->steps->len - 1);

    for (guint i = 0; i < plan->steps->len; i++) {
        bool has_request = plan_step(plan, i)->request != REQUEST_NONE;

        if (!run->snapshot->is_live && (has_request || (plan->steps->len > 1 && last->edit == NULL))) {
            return "This needs a running cluster, but the environment names a copy. Use --dry-run.";
        }
        if (has_request && tool_is_elsewhere()) {
            return "This cannot be done from another machine. Run the command on a node of the cluster.";
        }
    }
    return NULL;
}

static int status_of(const struct execution_result *result)
{
    switch (result->end) {
    case EXECUTION_DONE: return QUORATE_DONE;
    case EXECUTION_REFUSED: return QUORATE_REFUSED;
    case EXECUTION_TIMED_OUT: return QUORATE_TIMED_OUT;
    default: return cluster_exit_status(result->rc);
    }
}

/* A plan that has become worse halfway is made again from its beginning, and needs a new answer. */
static void set_aside(struct run *run)
{
    plan_free(run->outdated);
    snapshot_free(run->its_snapshot);
    run->outdated = g_steal_pointer(&run->plan);
    run->its_snapshot = g_steal_pointer(&run->snapshot);
    g_clear_pointer(&run->confirmed, g_free);
    replace_text(&run->shown, "");
    if (run->call->expect == NULL) {
        say(run->call, "%s", run->result.message);
    }
}

/* False: it has to be planned again. */
static bool carry_out(struct run *run)
{
    struct execution_result result = execute_plan(run->call, run->cib, run->plan);

    if (result.end == EXECUTION_CONFLICT) {
        execution_result_clear(&result);
        return false;
    }
    result.changed = result.changed || run->result.changed;
    execution_result_clear(&run->result);
    run->result = result;
    run->status = status_of(&result);
    if (result.end == EXECUTION_OUTDATED) {
        set_aside(run);
    }
    return result.end != EXECUTION_OUTDATED;
}

/* False: it has to be planned again. */
static bool decide(struct run *run)
{
    const struct invocation *call = run->call;
    plan_t *plan = run->plan;
    bool is_stale = call->expect != NULL && (run->outdated != NULL || !same_text(call->expect, plan->id));

    if (is_stale) {
        plan_refuse(plan, OBSTACLE_STALE_PLAN, NULL, NULL,
                    "The plan is no longer %s. The cluster has changed since.", call->expect);
    }
    show(run);
    if (plan_is_refused(plan, call->force)) {
        return refuse(run);
    }
    if (plan->obstacles->len > 0 && !same_text(run->confirmed, plan->id)) {
        g_autofree char *text = obstacles_text(plan);

        say(call, "Forced: %s", text);
    }
    if (call->dry_run || run->change->only_compares) {
        return !plan_changes(plan)
                   ? conclude(run, QUORATE_DONE, "Nothing to do.")
                   : conclude(run, run->change->only_compares ? QUORATE_DIFFERS : QUORATE_DONE,
                              "Nothing was changed. The id of this plan is %s.", plan->id);
    }
    if (plan->steps->len == 0) {
        return conclude(run, QUORATE_DONE, "Nothing to do.");
    }
    if (lacks_daemons(run) != NULL) {
        return conclude(run, QUORATE_FAILED, "%s", lacks_daemons(run));
    }
    if (plan_changes(plan) && !call->yes && !same_text(run->confirmed, plan->id)) {
        if (!asks(run)) {
            return conclude(run, QUORATE_NOT_CONFIRMED,
                            "Nothing was changed. Without a terminal, add --yes.");
        }
        if (!answer_is_yes(run)) {
            return conclude(run, QUORATE_NOT_CONFIRMED, "%s",
                            run->result.changed ? "Nothing more was changed." : "Nothing was changed.");
        }
        replace_text(&run->confirmed, plan->id);
        return false; /* the answer may have taken long */
    }
    return carry_out(run);
}

static int plan_again(struct run *run)
{
    int rc = 0;

    plan_free(run->plan);
    run->plan = NULL;
    snapshot_free(run->snapshot);
    if (run->call->dry_run || run->change->only_compares) {
        cib_read_once(run->cib);
    }
    run->snapshot = snapshot_take(run->cib, true, &rc);
    if (run->snapshot != NULL) {
        struct plan_input input = snapshot_input(run->snapshot);

        run->plan = plan_new(&input, &run->change->intent);
    }
    return rc;
}

int change_run(const struct invocation *call, const struct change *change)
{
    struct run run = {call, .change = change};
    int status = QUORATE_DONE, rc = 0;
    bool is_over = false;

    run.cib = cluster_connect(call, &status);
    if (run.cib == NULL) {
        return status;
    }
    for (int plans = 0; !is_over; plans++) {
        rc = plan_again(&run);
        if (run.plan == NULL) {
            break;
        }
        is_over = plans < PLANS_MAX
                      ? decide(&run)
                      : conclude(&run, QUORATE_FAILED,
                                 "Nothing was changed: others keep changing the configuration.");
    }
    if (!is_over) {
        status = report_error(call, cluster_exit_status(rc), "The CIB cannot be read: %s", pcmk_strerror(rc));
    } else {
        print_result(&run);
        status = run.status;
    }
    keep_until_exit(run.plan);
    keep_until_exit(run.snapshot);
    cib_free(run.cib);
    keep_until_exit(run.outdated);
    keep_until_exit(run.its_snapshot);
    execution_result_clear(&run.result);
    g_free(run.shown);
    g_free(run.confirmed);
    return status;
}
