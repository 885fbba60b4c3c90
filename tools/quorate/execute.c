/* Gives the execution of a plan (analysis/execution) the cluster, the clock and the terminal. */
#include "config.h"
#include "tools/quorate/parts.h"

#include <signal.h>

#include "tools/quorate/reconfigure.h"

struct shell {
    const struct invocation *call;
    cib_t *cib;
    struct own_writes *own;
};

static volatile sig_atomic_t is_interrupted;

static void on_signal(int)
{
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

/* A question may follow. */
static void release_signals(void)
{
    signal(SIGINT, SIG_DFL);
    signal(SIGTERM, SIG_DFL);
}

static int read_input(void *arg, bool checks_view, struct plan_input *input)
{
    int rc = 0;
    struct snapshot *snapshot = snapshot_take(((struct shell *)arg)->cib, checks_view, &rc);

    if (snapshot != NULL) {
        *input = snapshot_input(snapshot);
    }
    return rc;
}

static void release_input(const struct plan_input *input)
{
    snapshot_free(input->arg);
}

static bool has_changed(void *arg, const xmlNode *cib)
{
    return cluster_has_changed(((struct shell *)arg)->cib, cib);
}

static bool dc_is_idle(void *, const xmlNode *cib)
{
    return live_dc_is_idle(cib);
}

static GHashTable *fencings(void *)
{
    return live_last_fencings();
}

static int write_configuration(void *arg, const struct plan_input *input, const xmlNode *configuration)
{
    return cluster_write(((struct shell *)arg)->cib, input->arg, configuration);
}

static bool is_durable(void *arg)
{
    return cluster_is_durable(((struct shell *)arg)->cib);
}

static char *request(void *, const struct plan_input *input, const struct step *step, int *rc)
{
    return request_send(step, input->arg, rc);
}

static void has_written(void *arg, const xmlNode *before, const xmlNode *after)
{
    const struct shell *shell = arg;

    own_writes_add(shell->own, before, after);
    undo_remember(shell->call, shell->own);
}

static void reverse(void *arg, plan_t *plan)
{
    add_reversal(plan, ((struct shell *)arg)->own);
}

static int64_t clock_us(void *)
{
    return g_get_monotonic_time();
}

static bool pause_for(void *, int64_t us)
{
    if (!is_interrupted) {
        g_usleep((gulong)us);
    }
    return !is_interrupted;
}

static void say_line(void *arg, const char *line)
{
    say(((struct shell *)arg)->call, "  %s", line);
}

static void show_forecast(void *arg, const char *heading, const plan_t *plan)
{
    g_autoptr(GString) forecast = g_string_new(NULL);

    add_forecast_text(plan, forecast);
    say(((struct shell *)arg)->call, "%s\n%s", heading, g_strchomp(forecast->str));
}

/* A file is written when the connection to it is closed. */
static void close_file(cib_t *cib, struct execution_result *result)
{
    int rc = cib_disconnect(cib);

    if (rc != 0) {
        g_free(result->message);
        result->message = g_strdup_printf("The file cannot be written: %s.", pcmk_strerror(rc));
        result->end = EXECUTION_FAILED;
        result->changed = false;
        result->is_notable = true;
    }
}

struct execution_result execute_plan(const struct invocation *call, cib_t *cib, plan_t *plan)
{
    static struct own_writes own; /* also those of a plan that was given up halfway */
    struct shell shell = {call, cib, &own};
    const struct cluster_access access = {.read = read_input,
                                          .release = release_input,
                                          .has_changed = has_changed,
                                          .dc_is_idle = dc_is_idle,
                                          .fencings = fencings,
                                          .write = write_configuration,
                                          .is_durable = is_durable,
                                          .request = request,
                                          .has_written = has_written,
                                          .add_reversal = reverse,
                                          .clock_us = clock_us,
                                          .pause = pause_for,
                                          .say = say_line,
                                          .show_forecast = show_forecast,
                                          .arg = &shell};
    const struct execution_options options = {.force = call->force,
                                              .accepts_worse = call->yes && call->expect == NULL,
                                              .goes_back = call->subcommand->goes_back,
                                              .keeps = call->keep,
                                              .timeout_s = call->timeout_s,
                                              .stable_s = call->stable_s};

    catch_signals();
    struct execution_result result = plan_execute(plan, &access, &options);

    if (result.end == EXECUTION_OUTDATED) {
        release_signals();
    }
    if (result.way_back == BACK_DONE) {
        undo_restore_earlier();
    }
    if (!plan->input.is_live && result.end != EXECUTION_CONFLICT) {
        close_file(cib, &result);
    }
    return result;
}

/* ---- JSON ---- */

static json_t *failures_json(const GArray *failures)
{
    json_t *list = json_array();

    for (guint i = 0; failures != NULL && i < failures->len; i++) {
        const struct observed_failure *f = &g_array_index(failures, struct observed_failure, i);

        json_array_append_new(list, json_pack("{so so so so}", "resource", json_text(f->resource), "node",
                                              json_text(f->node), "task", json_text(f->task), "text",
                                              json_text(f->text)));
    }
    return list;
}

/* The names of the members for an event's fields; NULL: it is left out. */
struct members {
    const char *subject, *is_over, *seconds;
};

static json_t *events_json(const GArray *events, struct members names)
{
    json_t *list = json_array();

    for (guint i = 0; events != NULL && i < events->len; i++) {
        const struct execution_event *event = &g_array_index(events, struct execution_event, i);
        json_t *object = json_pack("{so sb so}", names.subject, json_text(event->subject), "forecast",
                                   event->is_forecast, "text", json_text(event->text));

        if (names.is_over != NULL) {
            json_object_set_new(object, names.is_over, json_boolean(event->is_over));
        }
        if (names.seconds != NULL) {
            json_object_set_new(object, names.seconds, json_integer(event->seconds));
        }
        json_array_append_new(list, object);
    }
    return list;
}

json_t *result_json(const char *name, const struct execution_result *result)
{
    json_t *object = json_pack("{ss sb so sb}", "result", name, "changed", result->changed, "message",
                               json_text(result->message), "notable", result->is_notable);

    json_object_set_new(object, "failures", failures_json(result->failures));
    json_object_set_new(object, "fencings",
                        events_json(result->fencings, (struct members){"node", .is_over = "done"}));
    json_object_set_new(object, "interruptions",
                        events_json(result->interruptions, (struct members){"resource", "over", "seconds"}));
    json_object_set_new(object, "down", events_json(result->down, (struct members){.subject = "resource"}));
    json_object_set_new(object, "taken_back", json_text(way_back_name(result->way_back)));
    return object;
}
