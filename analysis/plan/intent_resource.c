/* The intents start, stop and cleanup. */
#include "analysis/plan/parts.h"

static struct setting target_role(xmlNode *element)
{
    return (struct setting){element, "meta_attributes", "target-role"};
}

static bool is_stopped(const char *value)
{
    return same_word(value, "Stopped");
}

static bool is_not_stopped(const char *value)
{
    return !is_stopped(value);
}

static bool holds_back(const char *value)
{
    return is_stopped(value) || same_word(value, "Unpromoted") || same_word(value, "Slave");
}

static void undo_stop(xmlNode *element)
{
    if (setting_has(target_role(element), holds_back)) {
        setting_put(target_role(element), "Started");
    }
}

static bool is_held_back_by_default(xmlNode *configuration)
{
    xmlNode *defaults = xml_first(configuration, "rsc_defaults");

    return defaults != NULL && setting_has(target_role(defaults), holds_back);
}

/* A member runs only if its group does, so the setting is corrected above the resource too. */
static void enable(xmlNode *configuration, const struct step *step)
{
    xmlNode *element = resource_element(configuration, step->resource);

    if (element == NULL) {
        return;
    }
    for (xmlNode *around = element; is_resource_element(around); around = around->parent) {
        remove_hold(configuration, xml_id(around));
        undo_stop(around);
    }
    each_member(element, undo_stop);
    struct setting inherited = target_role(outermost_element(element));

    if (is_held_back_by_default(configuration) && !setting_has(inherited, NULL)) {
        setting_put(inherited, "Started");
    }
}

void intent_start(plan_t *plan, const struct intent *intent)
{
    const char *id = plan_keep(plan, intent->resource);

    if (known_resource(plan, id) != NULL) {
        plan_add_step(plan, (struct step){plan_text(plan, "set target-role=Started for %s", id), enable,
                                          .resource = id, .aim = {AIM_RUNS, .resource = id}});
    }
}

/* As with crm_resource, a member loses its own value, so that any tool can start the group again. */
static void follow_parent(xmlNode *member)
{
    if (setting_has(target_role(member), is_not_stopped)) {
        setting_reset(target_role(member), "Stopped");
    }
}

static void disable(xmlNode *configuration, const struct step *step)
{
    xmlNode *element = resource_element(configuration, step->resource);

    if (element != NULL) {
        remove_hold(configuration, step->resource);
        setting_put(target_role(element), "Stopped");
        each_member(element, follow_parent);
    }
}

void intent_stop(plan_t *plan, const struct intent *intent)
{
    const char *id = plan_keep(plan, intent->resource);

    if (known_resource(plan, id) != NULL) {
        plan_add_step(plan, (struct step){plan_text(plan, "set target-role=Stopped for %s", id), disable,
                                          .resource = id, .aim = {AIM_STOPPED, .resource = id}});
    }
}

void intent_cleanup(plan_t *plan, const struct intent *intent)
{
    const char *id = plan_keep(plan, intent->resource);
    const pe_rsc *r = known_resource(plan, id);

    if (r != NULL) {
        plan_add_step(plan, (struct step){plan_text(plan, "erase the failures of %s", id),
                                          .request = has_failures(plan->model, pe_top(r)) ? REQUEST_CLEANUP
                                                                                          : REQUEST_NONE,
                                          .resource = id, .aim = {AIM_NO_FAILURE, .resource = id}});
    }
}
