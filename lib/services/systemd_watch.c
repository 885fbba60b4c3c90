/* Noticing that a unit has crashed (services_watch_unit() in services.h).
 *
 * A unit has crashed if it leaves "active" without a job and then becomes "failed". The final state alone
 * misleads: a server that exits with 143 is "failed" after an ordinary stop. Whatever an administrator or a
 * package asks of systemd is a job. One who asks the server itself is known by the way in which it ends.
 *
 * systemd's signals carry the state and the job, so nothing is asked while a unit runs. One match serves all
 * units, and one survey is in flight, because the bus limits both for a connection. A crash while systemd or
 * the bus is away goes unnoticed here, and is left to the regular monitor. */
#include "config.h"

#include <stdlib.h>
#include <string.h>
#include <systemd/sd-daemon.h>

#include "lib/common/log.h"
#include "lib/services/services.h"
#include "lib/services/systemd.h"
#include "lib/services/systemd_bus.h"
#include "lib/services/systemd_survey.h"

static constexpr unsigned RETRY_MS = 1000; /* while systemd cannot be reached */

typedef enum : uint8_t {
    WATCH_UNKNOWN, /* systemd is to be asked for the unit's state */
    WATCH_DOWN,    /* it does not run, and there is nothing to report */
    WATCH_ACTIVE,
    WATCH_ENDING, /* it has left "active" without a job */
    WATCH_FAILED, /* then it has failed; systemd is to be asked whether something starts it again */
} watch_state_t;

struct services_unit_watch {
    char *unit;
    char *path; /* of its signals, which bear the unit's own name and no alias; to free() */
    watch_state_t state;
    void (*crashed)(void *data);
    void *data;
};

static GList *watches;
static sd_bus_slot *match;
static survey_t *survey;
static services_unit_watch *surveyed; /* whom the survey is for */
static guint timer;

static gboolean ask_next(gpointer unused);

static void ask_after(unsigned ms)
{
    if (timer == 0 && survey == nullptr) {
        timer = g_timeout_add(ms, ask_next, nullptr);
    }
}

static void end_survey(unsigned next_ms)
{
    g_clear_pointer(&survey, systemd_survey_free);
    surveyed = nullptr;
    ask_after(next_ms);
}

/* ---- signals ---- */

static watch_state_t state_after(watch_state_t before, const unit_t *unit)
{
    if (systemd_state_is_running(unit->state)) {
        return WATCH_ACTIVE;
    }
    if (before == WATCH_DOWN || before == WATCH_UNKNOWN || systemd_unit_has_job(unit)) {
        return WATCH_DOWN;
    }
    if (strcmp(unit->state, "failed") == 0) {
        return WATCH_FAILED;
    }
    return strcmp(unit->state, "deactivating") == 0 ? WATCH_ENDING : WATCH_DOWN;
}

static void note_change(services_unit_watch *watch, sd_bus_message *signal)
{
    unit_t *unit = systemd_unit_new(watch->unit);

    if (systemd_unit_read_change(unit, signal)) {
        watch->state = state_after(watch->state, unit);
    }
    if (watch->state == WATCH_FAILED) {
        ask_after(0);
    }
    systemd_unit_free(unit);
}

static int on_changed(sd_bus_message *signal, void *data, sd_bus_error *ret)
{
    const char *path = sd_bus_message_get_path(signal);

    for (GList *item = watches; item != nullptr; item = item->next) {
        services_unit_watch *watch = item->data;

        if (watch->state != WATCH_UNKNOWN && g_strcmp0(watch->path, path) == 0) {
            note_change(watch, signal);
        }
    }
    return 0;
}

/* Without a callback, sd-bus would close the connection, which the operations share. */
static int on_match_added(sd_bus_message *reply, void *data, sd_bus_error *ret)
{
    const sd_bus_error *error = sd_bus_message_get_error(reply);

    if (error != nullptr && !systemd_unreached(error)) {
        log_warn("Only their monitors will notice crashes of units: the bus answers %s", error->name);
    }
    return 0;
}

static void on_interruption(void)
{
    match = sd_bus_slot_unref(match);
    for (GList *item = watches; item != nullptr; item = item->next) {
        ((services_unit_watch *)item->data)->state = WATCH_UNKNOWN;
    }
    end_survey(RETRY_MS);
}

static bool listen_to_units(void)
{
    static const char rule[] = "type='signal',sender='" SYSTEMD_NAME "',member='PropertiesChanged',"
                               "path_namespace='" SYSTEMD_PATH "/unit',arg0='" SYSTEMD_UNIT "'";
    sd_bus *bus = systemd_bus();

    if (bus == nullptr) {
        return false;
    }
    systemd_bus_attach(nullptr, nullptr);
    systemd_bus_on_interruption(on_interruption);
    return match != nullptr ||
           sd_bus_add_match_async(bus, &match, rule, on_changed, on_match_added, nullptr) >= 0;
}

/* ---- questions ---- */

/* The state comes last, so that no signal falls between it and the end of the survey. */
static const survey_plan_t state_plan = {.questions = {ASK_ID, ASK_STATE}};

static void take_state(services_unit_watch *watch, const unit_t *unit)
{
    g_clear_pointer(&watch->path, free);
    (void)sd_bus_path_encode(SYSTEMD_PATH "/unit", unit->id != nullptr ? unit->id : unit->name, &watch->path);
    watch->state = state_after(WATCH_UNKNOWN, unit);
}

static bool is_own_trigger(const unit_t *from, const char *trigger)
{
    return !from->was_followed;
}

static const survey_plan_t restart_plan = {.questions = {ASK_RESULT, ASK_MAIN_CODE, ASK_MAIN_STATUS, ASK_JOB,
                                                         ASK_STATE, ASK_ON_FAILURE, ASK_TRIGGERED_BY,
                                                         ASK_UPHELD_BY},
                                           .follows = is_own_trigger};

/* A unit that Restart= applies to is "failed" only for an instant, and "activating" by now. What a unit of
 * OnFailure= does is not known. */
static bool may_start_again(const GPtrArray *units)
{
    const unit_t *unit = units->pdata[0];

    return strcmp(unit->state, "failed") != 0 || systemd_unit_has_job(unit) || unit->on_failure->len > 0 ||
           systemd_survey_found_busy(units);
}

static void on_surveyed(const GPtrArray *units, void *plan)
{
    services_unit_watch *watch = surveyed;

    end_survey(units != nullptr ? 0 : RETRY_MS);
    if (units == nullptr) {
        return;
    }
    if (plan == &state_plan) {
        take_state(watch, units->pdata[0]);
    } else if (watch->state == WATCH_FAILED) {
        watch->state = WATCH_DOWN;
        if (may_start_again(units)) {
            log_info("%s has failed, but systemd may start it again: leaving it to its monitor", watch->unit);
        } else if (systemd_unit_ended_on_request(units->pdata[0])) {
            log_info("%s has failed, but its server has not crashed: leaving it to its monitor", watch->unit);
        } else {
            watch->crashed(watch->data);
        }
    }
}

static services_unit_watch *first_with_question(void)
{
    for (GList *item = watches; item != nullptr; item = item->next) {
        services_unit_watch *watch = item->data;

        if (watch->state == WATCH_UNKNOWN || watch->state == WATCH_FAILED) {
            return watch;
        }
    }
    return nullptr;
}

/* The timer counts as running until the end, since connecting may report an interruption. */
static gboolean ask_next(gpointer unused)
{
    bool has_question = first_with_question() != nullptr && sd_booted() > 0;

    if (has_question && listen_to_units()) {
        surveyed = first_with_question();
        const survey_plan_t *plan = surveyed->state == WATCH_UNKNOWN ? &state_plan : &restart_plan;

        survey = systemd_survey((const char *const[]){surveyed->unit, nullptr}, plan, on_surveyed,
                                (void *)(uintptr_t)plan);
    }
    timer = 0;
    if (has_question) {
        ask_after(RETRY_MS);
    }
    return G_SOURCE_REMOVE;
}

/* ---- from outside ---- */

services_unit_watch *services_watch_unit(const char *agent, void (*crashed)(void *data), void *data)
{
    services_unit_watch *watch = g_new0(services_unit_watch, 1);

    *watch = (services_unit_watch){.unit = systemd_unit_name(agent, false), .crashed = crashed, .data = data};
    watches = g_list_prepend(watches, watch);
    ask_after(0);
    return watch;
}

void services_unwatch_unit(services_unit_watch *watch)
{
    if (watch == nullptr) {
        return;
    }
    watches = g_list_remove(watches, watch);
    if (surveyed == watch) {
        end_survey(0);
    }
    if (watches == nullptr) {
        match = sd_bus_slot_unref(match);
        g_clear_handle_id(&timer, g_source_remove);
    }
    free(watch->path);
    g_free(watch->unit);
    g_free(watch);
}
