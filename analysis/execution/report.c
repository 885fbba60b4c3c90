/* The result of a command: what has happened, beside what its plan had forecast. */
#include "analysis/execution/parts.h"

/* Of one list in the message. The result itself has all. */
constexpr guint LINES_MAX = 12;

static GArray *new_events()
{
    return g_array_new(FALSE, FALSE, sizeof(struct execution_event));
}

static void list_failures(const struct run *first)
{
    const GArray *failures = observation_failures(first->e->observation);
    GArray *own = g_array_new(FALSE, FALSE, sizeof(struct observed_failure));

    for (guint i = 0; i < failures->len; i++) {
        const struct observed_failure *failure = &g_array_index(failures, struct observed_failure, i);

        if (progress_concerns(first->progress, failure->service) ||
            progress_has_failed(first->progress, failure->service)) {
            g_array_append_vals(own, failure, 1);
        }
    }
    first->e->result.failures = own;
}

static void list_fencings(struct execution *e)
{
    const GPtrArray *fencings = observation_fencings(e->observation);

    e->result.fencings = new_events();
    for (guint i = 0; i < fencings->len; i++) {
        const struct observed_fencing *f = fencings->pdata[i];
        struct execution_event event = {f->node,
                                        plan_text(e->plan, "%s %s%s%s%s.", f->node,
                                                  f->is_done ? "was fenced" : "has yet to be fenced",
                                                  f->is_forecast ? "" : ", which the plan did not say",
                                                  f->reason != nullptr ? ": " : "", text_or(f->reason, "")),
                                        f->is_forecast, .is_over = f->is_done};

        g_array_append_val(e->result.fencings, event);
    }
}

/* A service that was deleted, or that was only to stop, is not interrupted. */
static void list_interruptions(struct execution *e)
{
    const GPtrArray *absences = observation_absences(e->observation);
    bool is_taken_back = e->result.way_back == BACK_DONE;

    e->result.interruptions = new_events();
    for (guint i = 0; e->plan->forecast != nullptr && i < absences->len; i++) {
        const struct observed_absence *a = absences->pdata[i];
        const char *time =
            a->seconds > 0 ? plan_text(e->plan, "%" G_GINT64_FORMAT " s", a->seconds) : "a moment";
        const char *surprise = a->is_forecast || is_taken_back ? "" : ", which the plan did not say";
        struct execution_event event = {a->service, nullptr, a->is_forecast, a->is_over, a->seconds};

        if (a->places == nullptr) {
            continue;
        }
        event.text = a->is_over
                         ? plan_text(e->plan, "%s was interrupted for %s%s. It is %s.", a->service, time,
                                     surprise, a->places)
                         : plan_text(e->plan, "%s has been away for %s%s.", a->service, time, surprise);
        g_array_append_val(e->result.interruptions, event);
    }
}

/* A plan of the way back may forecast that a service stays down, but that is not what was confirmed. */
static void list_down(const struct run *first)
{
    struct execution *e = first->e;

    e->result.down = new_events();
    for (guint i = 0; i < e->troubles->len; i++) {
        const struct progress_trouble *trouble = &g_array_index(e->troubles, struct progress_trouble, i);
        bool is_lost =
            e->result.way_back == BACK_DONE && observation_had_worked(e->observation, trouble->service);
        struct execution_event event = {trouble->service, trouble->text,
                                        .is_forecast = trouble->is_forecast && !is_lost};

        g_array_append_val(e->result.down, event);
    }
}

/* ---- the message ---- */

struct message {
    GString *text;
    GHashTable *said;
    guint lines, left_out; /* of the present list */
};

static void say(struct message *m, const char *line)
{
    g_string_append_printf(m->text, "%s%s", m->text->len > 0 ? "\n" : "", line);
}

static void say_item(struct message *m, const char *line)
{
    if (!g_hash_table_add(m->said, (gpointer)line)) {
        return;
    }
    if (m->lines++ < LINES_MAX) {
        say(m, line);
    } else {
        m->left_out++;
    }
}

static void end_list(struct message *m)
{
    if (m->left_out > 0) {
        g_string_append_printf(m->text, "\n%u more such lines are left out. --json has all.", m->left_out);
    }
    m->lines = m->left_out = 0;
}

/* The diagnosis of a service that is down has named its failures. */
static void say_failures(struct message *m, struct execution *e, const char *ending)
{
    for (guint i = 0; i < e->result.failures->len; i++) {
        const struct observed_failure *failure =
            &g_array_index(e->result.failures, struct observed_failure, i);
        bool is_named =
            ending != nullptr &&
            (strstr(ending, failure->text) != nullptr ||
             (g_str_has_prefix(ending, plan_text(e->plan, "Failed: %s is down:", failure->service)) &&
              strstr(ending, failure->node) != nullptr));

        if (!is_named) {
            say_item(m, plan_text(e->plan, "%s.", failure->text));
        }
    }
    end_list(m);
}

static void say_events(struct message *m, const GArray *events, bool says_all)
{
    for (guint i = 0; i < events->len; i++) {
        const struct execution_event *event = &g_array_index(events, struct execution_event, i);

        if (!event->is_forecast || (says_all && event->is_over)) {
            say_item(m, event->text);
        }
    }
    end_list(m);
}

static const char *subjects_text(const struct execution *e, const GArray *events, bool forecast, guint *count)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new();

    for (guint i = 0; i < events->len; i++) {
        const struct execution_event *event = &g_array_index(events, struct execution_event, i);

        if (event->is_forecast == forecast) {
            g_ptr_array_add(names, (gpointer)event->subject);
        }
    }
    *count = names->len;
    return list_text(e->plan->model, names);
}

static const char *last_line_of_success(const struct execution *e)
{
    const struct plan_input *input = &e->plan->input;
    guint interrupted = 0, down = 0, failed = e->result.failures->len;
    const char *surprises = subjects_text(e, e->result.interruptions, false, &interrupted);
    const char *left = subjects_text(e, e->result.down, true, &down);

    if (interrupted > 0) {
        return plan_text(e->plan, "Done, but %s %s interrupted.", surprises,
                         interrupted == 1 ? "was" : "were");
    }
    if (failed > 0) {
        return plan_text(e->plan, "Done, but %u %s failed on the way.", failed,
                         failed == 1 ? "operation has" : "operations have");
    }
    if (!e->result.changed) {
        return "Nothing to do.";
    }
    if (down > 0) {
        return plan_text(e->plan, "Done. As the plan said, %s %s down.", left, down == 1 ? "is" : "are");
    }
    return input->is_live && !input->is_partial ? "Done." : "The change is written.";
}

static void say_ending(struct message *m, const struct run *first)
{
    const struct execution *e = first->e;

    if (first->has_removed_temporary && e->result.way_back != BACK_DONE) {
        say(m, "The temporary change was taken back.");
    }
    if (e->result.way_back == BACK_KEPT) {
        say(m, "The change is kept, as you have asked.");
    }
    for (guint i = 0; i < e->lines->len; i++) {
        say(m, e->lines->pdata[i]);
    }
}

/* What has failed comes first, then what was done about it, and then how things are. */
static char *message_of(const struct run *first)
{
    struct execution *e = first->e;
    const struct execution_result *result = &e->result;
    g_autoptr(GHashTable) said = g_hash_table_new(g_str_hash, g_str_equal);
    struct message m = {g_string_new(first->text), .said = said};

    for (guint i = 0; first->text != nullptr && result->way_back != BACK_DONE && i < result->down->len; i++) {
        const char *text = g_array_index(result->down, struct execution_event, i).text;

        if (strstr(first->text, text) != nullptr) {
            g_hash_table_add(said, (gpointer)text);
        }
    }
    say_failures(&m, e, first->text);
    say_events(&m, result->fencings, false);
    say_ending(&m, first);
    say_events(&m, result->interruptions, result->end == EXECUTION_FAILED);
    say_events(&m, result->down, false);
    if (result->end == EXECUTION_DONE) {
        say(&m, last_line_of_success(e));
    }
    return g_string_free(m.text, FALSE);
}

void make_report(const struct run *first)
{
    struct execution *e = first->e;

    list_failures(first);
    list_fencings(e);
    list_interruptions(e);
    list_down(first);
    e->result.message = message_of(first);
    e->result.is_notable = e->result.end != EXECUTION_DONE || strchr(e->result.message, '\n') != nullptr;
}
