/* What the start or stop of a unit has to wait for (systemd_pace.h). */
#include "config.h"
#include "lib/services/systemd_pace.h"

#include <string.h>

#include "lib/common/transition_key.h"

static constexpr int64_t PERIOD_MAX_MS = 2000;

static GHashTable *recent_starts; /* the unit's name -> int64_t, the time */

static int64_t period_ms(unsigned timeout_ms)
{
    return timeout_ms == 0 ? PERIOD_MAX_MS : CLAMP(timeout_ms / 10, 1, PERIOD_MAX_MS);
}

/* It is the look at which upstream would notice the end of the job. A job that ends just before a look here
 * may end just after it there, so the unit always gets most of a period. */
int64_t systemd_settled_ms(int64_t job_ms, unsigned timeout_ms)
{
    int64_t period = period_ms(timeout_ms);

    return MAX((job_ms / period + 1) * period, job_ms + period * 3 / 4);
}

bool systemd_unit_is_server(const unit_t *unit)
{
    return g_str_has_suffix(unit->name, ".service") && unit->type[0] != '\0' &&
           strcmp(unit->type, "oneshot") != 0;
}

/* ---- starts ---- */

const survey_plan_t systemd_readiness_plan = {.questions = {ASK_TYPE, ASK_CONSISTS_OF, ASK_BOUND_BY}};

bool systemd_promises_readiness(const unit_t *unit)
{
    static const char *const reporting[] = {"notify", "notify-reload", "dbus", nullptr};

    return systemd_unit_is_server(unit) && g_strv_contains(reporting, unit->type) && unit->related->len == 0;
}

static gboolean is_long_ago(gpointer unit, gpointer started_ms, gpointer now_ms)
{
    return *(int64_t *)now_ms - *(int64_t *)started_ms >= 2 * PERIOD_MAX_MS;
}

void systemd_note_start(const char *unit, int64_t now_ms)
{
    if (recent_starts == nullptr) {
        recent_starts = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    }
    g_hash_table_foreach_remove(recent_starts, is_long_ago, &now_ms);
    g_hash_table_replace(recent_starts, g_strdup(unit), g_memdup2(&now_ms, sizeof(now_ms)));
}

unsigned systemd_start_delay_ms(const char *unit, int64_t now_ms, unsigned timeout_ms)
{
    const int64_t *started_ms = recent_starts != nullptr ? g_hash_table_lookup(recent_starts, unit) : nullptr;

    if (started_ms == nullptr) {
        return 0;
    }
    return (unsigned)MAX(*started_ms + 2 * period_ms(timeout_ms) - now_ms, 0);
}

/* ---- stops ---- */

const survey_plan_t systemd_main_process_plan = {
    .questions = {ASK_TYPE, ASK_KILL_MODE, ASK_MAIN_PID, ASK_CGROUP, ASK_PROCESSES, ASK_STATE, ASK_REQUIRES,
                  ASK_BINDS_TO, ASK_WANTS, ASK_UPHOLDS}};

bool systemd_holds_its_server(const unit_t *unit)
{
    return systemd_unit_is_server(unit) && (unit->main_is_inside || strcmp(unit->state, "failed") == 0);
}

const survey_plan_t systemd_needed_plan = {.questions = {ASK_STOP_WHEN_UNNEEDED}};

char **systemd_needed_units(const unit_t *unit)
{
    g_autoptr(GStrvBuilder) names = g_strv_builder_new();

    for (guint i = 0; i < unit->needs->len; i++) {
        g_strv_builder_add(names, unit->needs->pdata[i]);
    }
    for (guint i = 0; i < unit->related->len; i++) {
        g_strv_builder_add(names, unit->related->pdata[i]);
    }
    return g_strv_builder_end(names);
}

bool systemd_any_stops_when_unneeded(const GPtrArray *units)
{
    for (guint i = 0; i < units->len; i++) {
        if (((const unit_t *)units->pdata[i])->stops_when_unneeded) {
            return true;
        }
    }
    return false;
}

/* A stop also passes through a unit that is down. Behind one that is not, there is nothing more to learn. */
static bool passes_stop_on(const unit_t *from, const char *companion)
{
    return !from->was_followed || systemd_unit_is_down(from);
}

const survey_plan_t systemd_companions_plan = {
    .questions = {ASK_JOB, ASK_STATE, ASK_CONSISTS_OF, ASK_BOUND_BY, ASK_REQUIRED_BY, ASK_REQUISITE_OF,
                  ASK_PROPAGATES_STOP_TO, ASK_TRIGGERED_BY, ASK_UPHELD_BY},
    .follows = passes_stop_on};

/* ---- reloads ---- */

static constexpr int64_t SHARED_MS = 2000; /* an edit so close to a job is a race on upstream too */

static struct {
    char *transition_key; /* NULL: none that can be shared */
    int64_t ended_ms;
    bool is_outdated;
} last_reload;

void systemd_files_reload_begins(void)
{
    g_clear_pointer(&last_reload.transition_key, g_free);
    last_reload.is_outdated = false;
}

void systemd_files_reload_ends(const char *transition_key, int64_t now_ms)
{
    g_free(last_reload.transition_key);
    last_reload.transition_key = g_strdup(transition_key);
    last_reload.ended_ms = now_ms;
}

void systemd_files_may_have_changed(void)
{
    last_reload.is_outdated = true;
}

bool systemd_files_are_known(const char *transition_key, int64_t now_ms)
{
    int order = 0;
    bool is_same_transition =
        transition_keys_in_order(last_reload.transition_key, transition_key, &order) && order == 0;

    return is_same_transition && !last_reload.is_outdated && now_ms - last_reload.ended_ms < SHARED_MS;
}
