/* One command from its first write to its result (execution.h). */
#include "analysis/execution/parts.h"

void add_line(struct execution *e, const char *format, ...)
{
    va_list args;

    va_start(args, format);
    g_autofree char *text = g_strdup_vprintf(format, args);
    va_end(args);
    g_ptr_array_add(e->lines, (gpointer)plan_keep(e->plan, text));
}

static bool is_refused(const struct execution *e, const plan_t *plan)
{
    return plan_is_refused(plan, e->options->force);
}

static bool is_restless(const struct execution *e)
{
    for (guint i = 0; i < e->troubles->len; i++) {
        if (g_array_index(e->troubles, struct progress_trouble, i).is_unstable) {
            return true;
        }
    }
    return false;
}

static bool needs_way_back(const struct run *first)
{
    const struct execution *e = first->e;

    return e->options->goes_back && e->result.changed && !e->is_cut_off && has_taken_down(first);
}

/* A timeout is no failure: the cluster may only be slow, and a second change would not speed it up. */
static void recover(struct run *first)
{
    struct execution *e = first->e;
    bool has_failed = first->end == EXECUTION_FAILED;
    bool has_stopped_halfway = first->end == EXECUTION_REFUSED || first->end == EXECUTION_OUTDATED;

    if (!first->is_followed || e->is_cut_off || (!has_failed && !has_stopped_halfway)) {
        return;
    }
    bool goes_back_at_once = has_failed && needs_way_back(first) && !e->options->keeps;

    if (!goes_back_at_once && !is_restless(e) && (has_failed || first->has_removed_temporary)) {
        run_to_rest(first);
    }
    if (!has_failed || !needs_way_back(first)) {
        return;
    }
    if (e->options->keeps) {
        e->result.way_back = BACK_KEPT;
    } else {
        go_back(first);
    }
}

static void await_disks(struct execution *e)
{
    const struct cluster_access *access = e->access;
    unsigned limit_s = step_limit_s(e, plan_step(e->plan, e->plan->steps->len - 1));
    int64_t deadline = access->clock_us(access->arg) + (int64_t)limit_s * G_USEC_PER_SEC;

    while (!access->is_durable(access->arg)) {
        if (access->clock_us(access->arg) >= deadline || !access->pause(access->arg, G_USEC_PER_SEC)) {
            add_line(e, "The change is in effect, but not known to be on a majority of the disks.");
            e->result.end = e->result.end == EXECUTION_DONE ? EXECUTION_TIMED_OUT : e->result.end;
            return;
        }
    }
}

struct execution_result plan_execute(plan_t *plan, const struct cluster_access *access,
                                     const struct execution_options *options)
{
    g_autoptr(observation_t) observation = observation_new(plan);
    g_autoptr(progress_t) progress = progress_new(plan, observation);
    g_autoptr(GPtrArray) lines = g_ptr_array_new();
    g_autoptr(GArray) troubles = g_array_new(FALSE, FALSE, sizeof(struct progress_trouble));
    g_autoptr(GHashTable) cleaned = g_hash_table_new(g_str_hash, g_str_equal);
    struct execution e = {
        access, options, plan, observation, .lines = lines, .troubles = troubles, .cleaned = cleaned};
    struct run first = {&e, plan, progress, .is_refused = is_refused};

    if (plan->input.is_live && access->fencings != nullptr) {
        observation_take_history(observation, access->fencings(access->arg));
    }
    run_steps(&first);
    e.result.end = first.end;
    e.result.rc = first.rc;
    recover(&first);
    if (e.lacks_disks) {
        await_disks(&e);
    }
    make_report(&first);
    return e.result;
}

void execution_result_clear(struct execution_result *result)
{
    g_clear_pointer(&result->message, g_free);
    g_clear_pointer(&result->failures, g_array_unref);
    g_clear_pointer(&result->fencings, g_array_unref);
    g_clear_pointer(&result->interruptions, g_array_unref);
    g_clear_pointer(&result->down, g_array_unref);
}

const char *way_back_name(enum way_back way_back)
{
    static const char *const names[] = {
        [BACK_DONE] = "done", [BACK_KEPT] = "kept", [BACK_REFUSED] = "refused", [BACK_FAILED] = "failed"};

    return names[way_back];
}
