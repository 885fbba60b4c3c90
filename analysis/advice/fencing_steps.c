/* Steps of a fencing that always fail: a level with a useless device, and a device that waits too long. */
#include "analysis/advice/parts.h"

#include "stonithd/devices/self_fencing.h"

/* Whether the device would fence the target as its only level, if need be with the target's own help. */
static bool is_usable(fence_survey_t *survey, const char *id, const char *target)
{
    const struct fence_request alone = {.target = target, .allow_suicide = true, .only_device = id};
    enum fence_outcome wanted = same_text(id, WATCHDOG_DEVICE) ? FENCE_BY_WATCHDOG : FENCE_BY_DEVICES;

    return fence_ask(survey, &alone)->outcome == wanted;
}

/* That is on purpose, as for a repair. The plan itself finds out whether the node can still be fenced. */
static bool is_switched_off(const struct adviser *a, const char *id)
{
    for (guint i = 0; i < a->primitives->len; i++) {
        const pe_rsc *r = a->primitives->pdata[i];

        if (r->fencedev && same_text(configured_id(r), id)) {
            return pe_target_role(r) == ROLE_STOPPED;
        }
    }
    return false;
}

static void check_levels(struct adviser *a, fence_survey_t *survey, const char *target)
{
    const topology_entry_t *entry = rehearser_levels(fence_survey_rehearser(survey), target);

    for (unsigned i = 1; entry != nullptr && i <= TOPOLOGY_LEVEL_MAX; i++) {
        for (guint k = 0; entry->levels[i] != nullptr && k < entry->levels[i]->len; k++) {
            const char *id = entry->levels[i]->pdata[k];

            if (!is_usable(survey, id, target)) {
                advise(a, is_switched_off(a, id) ? "level-disabled" : "level-unusable", target, nullptr,
                       "A fencing level of %s always fails: its device %s does not exist, is disabled, or is "
                       "not for that node. Correct the level or the device.",
                       target, id);
            }
        }
    }
}

/* The fencer adds its own delays to the timeout, but not the agent's. */
static void check_delays(struct adviser *a, fence_survey_t *survey, const char *target)
{
    g_autoptr(GPtrArray) devices = fence_devices_for(survey, target, false);

    for (guint i = 0; i < devices->len; i++) {
        const device_t *device = ((const shared_device_t *)devices->pdata[i])->device;
        long long delay_s = int_parse(device_param(device, "delay"), 0);
        long long timeout_s = device_own_timeout(device, a->s->stonith_action);

        if (timeout_s <= 0) {
            timeout_s = msec_parse(pe_option(a->s, "fencing-timeout")) / 1000;
        }
        if (delay_s > 0 && delay_s >= timeout_s) {
            advise(a, "device-too-slow", device->id, nullptr,
                   "%s waits %lld s before it acts, but times out after %lld s, so each fencing fails. Use "
                   "pcmk_delay_base in place of delay.",
                   device->id, delay_s, timeout_s);
        }
    }
}

void advise_on_fencing_steps(struct adviser *a, fence_survey_t *survey)
{
    for (uint32_t i = 0; i < a->s->nodes.n; i++) {
        const pe_node *n = a->s->nodes.v[i];

        if (n->type == PE_MEMBER || pe_is_remote(n)) {
            check_levels(a, survey, n->name);
            check_delays(a, survey, n->name);
        }
    }
}
