/* A survey of units (systemd_survey.h). It has one call in flight, because the bus limits the calls of a
 * connection, and ends because it visits no unit twice. */
#include "config.h"
#include "lib/services/systemd_survey.h"

#include "lib/services/systemd_bus.h"

struct survey {
    const survey_plan_t *plan;
    GPtrArray *units;
    GHashTable *names;    /* of these units */
    guint unit, question; /* the indexes of the call in flight */
    sd_bus_slot *slot;
    survey_done_fn done;
    void *arg;
};

static int on_answer(sd_bus_message *reply, void *data, sd_bus_error *ret);

static void add_unit(survey_t *survey, const char *name, bool was_followed)
{
    if (g_hash_table_add(survey->names, g_strdup(name))) {
        unit_t *unit = systemd_unit_new(name);

        unit->was_followed = was_followed;
        g_ptr_array_add(survey->units, unit);
    }
}

static void add_related(survey_t *survey, const unit_t *unit)
{
    if (survey->plan->follows == NULL) {
        return;
    }
    for (guint i = 0; i < unit->related->len; i++) {
        if (survey->plan->follows(unit, unit->related->pdata[i])) {
            add_unit(survey, unit->related->pdata[i], true);
        }
    }
}

static bool ask(survey_t *survey)
{
    const unit_t *unit = survey->units->pdata[survey->unit];
    sd_bus_message *call = systemd_unit_ask(unit, survey->plan->questions[survey->question]);

    return systemd_send(call, &survey->slot, on_answer, survey);
}

static int on_answer(sd_bus_message *reply, void *data, sd_bus_error *ret)
{
    survey_t *survey = data;
    g_autoptr(GPtrArray) units = g_ptr_array_ref(survey->units);
    unit_t *unit = units->pdata[survey->unit];

    if (systemd_unreached(sd_bus_message_get_error(reply))) {
        survey->done(NULL, survey->arg);
        return 1;
    }
    systemd_unit_read(unit, survey->plan->questions[survey->question], reply);
    survey->question++;
    if (survey->plan->questions[survey->question] == ASK_END) {
        add_related(survey, unit);
        survey->unit++;
        survey->question = 0;
    }
    if (survey->unit == units->len) {
        survey->done(units, survey->arg);
    } else if (!ask(survey)) {
        survey->done(NULL, survey->arg);
    }
    return 1;
}

survey_t *systemd_survey(const char *const *names, const survey_plan_t *plan, survey_done_fn done, void *arg)
{
    survey_t *survey = g_new0(survey_t, 1);

    survey->plan = plan;
    survey->units = g_ptr_array_new_with_free_func(systemd_unit_free);
    survey->names = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    survey->done = done;
    survey->arg = arg;
    for (const char *const *name = names; *name != NULL; name++) {
        add_unit(survey, *name, false);
    }
    if (!ask(survey)) {
        systemd_survey_free(survey);
        return NULL;
    }
    return survey;
}

void systemd_survey_free(survey_t *survey)
{
    sd_bus_slot_unref(survey->slot);
    g_hash_table_unref(survey->names);
    g_ptr_array_unref(survey->units);
    g_free(survey);
}

bool systemd_survey_found_busy(const GPtrArray *units)
{
    for (guint i = 0; i < units->len; i++) {
        const unit_t *unit = units->pdata[i];

        if (unit->was_followed && (!systemd_unit_is_down(unit) || systemd_unit_has_job(unit))) {
            return true;
        }
    }
    return false;
}
