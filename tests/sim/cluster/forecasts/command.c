/* A random intent, and its plan (forecasts.h). */
#include "tests/sim/cluster/forecasts/parts.h"

#include "analysis/plan/parts.h"
#include "lib/common/text.h"
#include "tools/configuration/steps.h"

#define ATTEMPTS_MAX 200u

enum subject { OF_RESOURCE = 1, OF_NODE = 2 };

static void intent_apply(plan_t *plan, const struct intent *intent);

/* What takes a change back is tried more often, since it mostly has nothing to do. */
static const struct choice {
    const char *name;
    intent_fn intent;
    unsigned subjects, weight;
    bool goes_back;
} choices[] = {
    {"stop", intent_stop, OF_RESOURCE, 2, false},
    {"start", intent_start, OF_RESOURCE, 24, false},
    {"restart", intent_restart, OF_RESOURCE, 3, false},
    {"cleanup", intent_cleanup, OF_RESOURCE, 12, false},
    {"move", intent_move, OF_RESOURCE | OF_NODE, 6, true},
    {"switchover", intent_switchover, OF_RESOURCE | OF_NODE, 20, true},
    {"switchover", intent_switchover, OF_RESOURCE, 8, true},
    {"pin", intent_pin, OF_RESOURCE | OF_NODE, 1, true},
    {"ban", intent_ban, OF_RESOURCE | OF_NODE, 2, true},
    {"clear", intent_clear, OF_RESOURCE, 8, false},
    {"standby", intent_standby, OF_NODE, 4, true},
    {"unstandby", intent_unstandby, OF_NODE, 20, true},
    {"maintenance on", intent_maintenance_on, OF_RESOURCE, 1, false},
    {"maintenance off", intent_maintenance_off, OF_RESOURCE, 12, false},
    {"maintenance off", intent_maintenance_off, 0, 12, false},
};

static const struct choice files[] = {
    {"apply", intent_apply, OF_RESOURCE, 0, true},
    {"apply", intent_apply, OF_RESOURCE | OF_NODE, 0, true},
};

static const struct choice *choose(struct world *c)
{
    static const struct choice of_cluster = {"maintenance on", intent_maintenance_on, 0, 0, false};
    unsigned total = 0;

    if (forecasts_have_mishaps() && sim_chance(c->sim, 8)) {
        return &files[sim_chance(c->sim, 30)];
    }
    for (size_t i = 0; i < G_N_ELEMENTS(choices); i++) {
        total += choices[i].weight;
    }
    uint64_t dice = sim_below(c->sim, total);
    const struct choice *choice = choices;

    for (; dice >= choice->weight; choice++) {
        dice -= choice->weight;
    }
    return choice->intent == intent_maintenance_on && sim_chance(c->sim, 30) ? &of_cluster : choice;
}

static const char *any_name(struct world *c, const pe_sched *s, bool of_node)
{
    g_autoptr(GPtrArray) names = plan_known_names(s, !of_node, of_node);
    const char *name;

    do {
        name = names->pdata[sim_below(c->sim, names->len)];
    } while (of_node ? pe_is_bundle_node(pe_node_by_name(s, name))
                     : pe_rsc_by_id(s, name) != NULL && pe_rsc_by_id(s, name)->fencedev);
    return name;
}

/* ---- a whole configuration ---- */

static void add_member(xmlNode *parent, const char *id, bool is_first)
{
    xmlNode *first = xml_first(parent, "primitive"), *added = xml_add(parent, "primitive");

    xml_set(added, "id", id);
    xml_set(added, "class", "ocf");
    xml_set(added, "provider", "pacemaker");
    xml_set(added, "type", "Dummy");
    config_operation(xml_add(added, "operations"), id, "monitor", "10s", "20s", NULL);
    setting_put((struct setting){added, "instance_attributes", "setting"}, id);
    if (is_first && first != NULL) {
        xmlAddPrevSibling(first, added);
    }
}

/* A new value of a parameter, a new member of a group, or a preference. The value is FORECASTS_NEW and a
 * number, so that a mishap can tell it. */
static void intent_apply(plan_t *plan, const struct intent *intent)
{
    static unsigned count;
    XML_AUTO xmlNode *wanted = xml_copy(present_configuration(plan));
    xmlNode *element = resource_element(wanted, intent->resource);
    g_autofree char *value = g_strdup_printf(FORECASTS_NEW "%u.", ++count);

    if (xml_is(element, "group")) {
        add_member(element, value, count % 2 == 0);
    } else if (intent->node != NULL && xml_is(element->parent, "resources")) {
        xmlNode *location = xml_add(constraints_in(wanted), "rsc_location");

        xml_set(location, "id", value);
        xml_set(location, "rsc", intent->resource);
        xml_set(location, "node", intent->node);
        xml_setf(location, "score", "%u", 2000 + count);
    } else if (xml_is(element, "primitive") && !same_text(xml_get(element, "type"), "remote")) {
        setting_put((struct setting){element, "instance_attributes", "setting"}, value);
    }
    configuration_add_steps(plan, wanted, "apply the file", NULL);
}

/* ---- one pair ---- */

static bool try_choice(struct world *c, const struct plan_input *input, const pe_sched *s,
                       const struct choice *choice)
{
    struct intent intent = {.add_steps = choice->intent};

    intent.resource = choice->subjects & OF_RESOURCE ? any_name(c, s, false) : NULL;
    intent.node = choice->subjects & OF_NODE ? any_name(c, s, true) : NULL;
    g_autoptr(plan_t) plan = plan_new(input, &intent);
    g_autofree char *words =
        g_strjoin(" ", choice->name, text_or(intent.resource, ""), text_or(intent.node, ""), NULL);
    struct forecast_trial trial = {.plan = plan, .words = words, .fencings = c->fencings};

    if (!plan_changes(plan) || plan->forecast == NULL) {
        return false;
    }
    if (forecasts_have_mishaps()) {
        return results_try(c, plan, words, choice->goes_back);
    }
    note(forecasts_dc(c), "quorate %s", words);
    g_hash_table_remove_all(forecasts_calls());
    struct execution_result result = forecasts_execute(
        forecasts_dc(c), plan, &(struct execution_options){.force = true, .accepts_worse = true});

    trial.is_done = result.end == EXECUTION_DONE;
    trial.ending = result.message;
    if (forecasts_wait_for_rest(c) && result.end != EXECUTION_REFUSED) {
        trial.fencings = c->fencings - trial.fencings;
        forecasts_compare(c, &trial);
    }
    execution_result_clear(&result);
    return true;
}

void forecasts_try_one(struct world *c)
{
    struct host *dc = forecasts_dc(c);
    XML_AUTO xmlNode *cib = xml_copy(based_cib(dc));
    struct plan_input input = {.cib = cib, .now = {.epoch = host_wall(dc)}, .is_live = true};
    pe_sched *s = pe_unpack(&(struct pe_input){.cib = cib, .now = input.now});
    bool is_tried = false;

    for (unsigned attempt = 0; !is_tried && attempt < ATTEMPTS_MAX; attempt++) {
        is_tried = try_choice(c, &input, s, choose(c));
    }
    pe_free(s);
}
