/* The list of subjects, and the frame in which every scenario runs. */
#include "tests/sim/cluster/scenarios/devices.h"

#include "tests/sim/totem/names.h"

static const struct scenario *const subjects[] = {
    by_hand_scenarios,       cib_scenarios,          daemons_scenarios,         devices_scenarios,
    disks_scenarios,         fencing_scenarios,      levels_scenarios,          losses_scenarios,
    membership_scenarios,    migration_scenarios,    orders_scenarios,          reasons_scenarios,
    remote_scenarios,        remote_stop_scenarios,  resources_scenarios,       restarts_scenarios,
    shutdown_scenarios,      transitions_scenarios,  unprobed_scenarios,        watchdog_scenarios,
    known_fencing_scenarios, known_remote_scenarios, known_resources_scenarios, what_if_scenarios,
    lists_scenarios,         values_scenarios,       known_watchdog_scenarios,  known_daemons_scenarios,
    watchdog_left_scenarios, waits_scenarios,        refencing_scenarios,       supervisor_scenarios,
    again_scenarios,
};

GPtrArray *scenarios_select(const char *wanted)
{
    GPtrArray *selected = g_ptr_array_new();

    for (size_t i = 0; i < G_N_ELEMENTS(subjects); i++) {
        for (const struct scenario *scenario = subjects[i]; scenario->name != NULL; scenario++) {
            if (name_is_selected(scenario->name, wanted)) {
                g_ptr_array_add(selected, (gpointer)scenario);
            }
        }
    }
    return selected;
}

bool scenario_play(struct world *c, const struct scenario *scenario)
{
    c->plan = *scenario->plan;
    return cluster_start(c) && scenario->run(c) && !c->sim->failed && cluster_calm(c) && changes_are_kept(c);
}
