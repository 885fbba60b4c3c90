/* What fails while a plan is carried out (forecasts.h). Each mishap is aimed at an action of the forecast,
 * and lasts until the cluster has come to rest after the command. */
#include "tests/sim/cluster/forecasts/parts.h"

#include "lib/common/text.h"

enum kind : uint8_t {
    NO_MISHAP,
    NEW_VALUE_IS_WRONG, /* each start with it fails */
    NEW_VALUE_CRASHES,  /* each monitor with it does */
    BROKEN_ON_TARGET,   /* the start or promotion there fails */
    CRASHES_ON_TARGET,
    BROKEN_ELSEWHERE, /* on each host where it does not run now */
    BROKEN_EVERYWHERE,
    FAILS_ONCE,
    STOP_FAILS, /* once, so its node is fenced */
    POWER_FAILS,
    KINDS
};

static const struct mishap_facts facts[KINDS] = {
    [NO_MISHAP] = {.name = "nothing fails", .spares_the_past = true},
    [NEW_VALUE_IS_WRONG] = {.name = "the new value is wrong", .spares_the_past = true},
    [NEW_VALUE_CRASHES] = {.name = "it crashes with the new value",
                           .spares_the_past = true,
                           .needs_watching = true},
    [BROKEN_ON_TARGET] = {.name = "it is broken on its target", .spares_the_past = true},
    [CRASHES_ON_TARGET] = {.name = "it crashes on its target",
                           .spares_the_past = true,
                           .needs_watching = true},
    [BROKEN_ELSEWHERE] = {.name = "it is broken elsewhere", .spares_the_past = true},
    [BROKEN_EVERYWHERE] = {.name = "it is broken everywhere"},
    [FAILS_ONCE] = {.name = "it fails once"},
    [STOP_FAILS] = {.name = "its stop fails"},
    [POWER_FAILS] = {.name = "a node loses power"},
};

/* A run has its own process. */
static struct {
    enum kind kind;
    char *rsc, *task, *node;
    GHashTable *old_values; /* of "setting", interned */
    uint64_t homes;         /* a bit for each host where the resource is active at the beginning */
    unsigned fencings_fail; /* so many more */
    bool may_fence;         /* what has happened makes a fencing due */
    task_id power_cut;
} mishap;

static bool is_new(const char *setting)
{
    return setting != nullptr && !g_hash_table_contains(mishap.old_values, setting);
}

bool mishap_strikes(struct host *h, const char *rsc, const char *action, const char *setting)
{
    bool is_it = same_text(rsc, mishap.rsc), is_target = is_it && same_text(h->name, mishap.node);
    bool is_start = same_text(action, "start"), is_monitor = same_text(action, "monitor");

    switch (mishap.kind) {
    case NEW_VALUE_IS_WRONG: return is_start && is_new(setting);
    case NEW_VALUE_CRASHES: return is_monitor && is_new(setting) && is_new(service_find(h, rsc)->setting);
    case BROKEN_ON_TARGET: return is_target && same_text(action, mishap.task);
    case CRASHES_ON_TARGET:
        return is_target && is_monitor && host_wall(h) > service_find(h, rsc)->started_at + 5;
    case BROKEN_ELSEWHERE: return is_it && is_start && (mishap.homes & UINT64_C(1) << h->index) == 0;
    case BROKEN_EVERYWHERE: return is_it && is_start;
    case FAILS_ONCE:
    case STOP_FAILS:
        if (is_target && same_text(action, mishap.task)) {
            mishap.may_fence = !is_start;
            mishap.kind = NO_MISHAP;
            return true;
        }
        return false;
    default: return false;
    }
}

bool mishap_breaks_fencing(void)
{
    bool breaks = mishap.fencings_fail > 0;

    mishap.fencings_fail -= breaks;
    return breaks;
}

static void cut_power(void *, void *data)
{
    mishap.power_cut = 0;
    mishap.may_fence = true;
    host_power_off(data, "power fails during the command");
}

static void note_values(const xmlNode *element)
{
    if (xml_is(element, "nvpair") && same_text(xml_get(element, "name"), "setting")) {
        g_hash_table_add(mishap.old_values, (gpointer)g_intern_string(xml_get(element, "value")));
    }
    xml_foreach(child, element, nullptr) {
        note_values(child);
    }
}

static bool fits(const struct forecast_action *action, enum kind kind)
{
    bool begins = same_text(action->task, "start") || same_text(action->task, "promote");

    return kind == FAILS_ONCE || (kind == STOP_FAILS ? same_text(action->task, "stop") : begins);
}

/* Returns whether the forecast has an action for it. */
static bool aim(struct world *c, const struct forecast *f, enum kind kind)
{
    g_autoptr(GPtrArray) actions = g_ptr_array_new();

    for (guint i = 0; i < f->services->len; i++) {
        const struct forecast_service *service = f->services->pdata[i];

        for (guint k = 0; service->is_service && k < service->actions->len; k++) {
            if (fits(&g_array_index(service->actions, struct forecast_action, k), kind)) {
                g_ptr_array_add(actions, &g_array_index(service->actions, struct forecast_action, k));
            }
        }
    }
    if (actions->len == 0) {
        return false;
    }
    const struct forecast_action *chosen = actions->pdata[sim_below(c->sim, actions->len)];

    replace_text(&mishap.rsc, chosen->resource);
    replace_text(&mishap.task, chosen->task);
    replace_text(&mishap.node, chosen->node);
    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        mishap.homes |= (uint64_t)service_active(service_find(&c->host[i], mishap.rsc)) << i;
    }
    return true;
}

/* Whether the mishap is where the resource has run, or has had the role. */
static bool is_at_home(struct world *c)
{
    const struct service *service = service_find(host_find(c, mishap.node), mishap.rsc);

    return same_text(mishap.task, "promote") && mishap.kind == BROKEN_ON_TARGET
               ? service != nullptr && service->state == SERVICE_PROMOTED
               : service_active(service);
}

struct mishap_facts mishap_begin(struct host *seat, const plan_t *plan)
{
    struct world *c = seat->cluster;
    bool is_file = same_text(plan_step(plan, plan->steps->len - 1)->text, "apply the file");
    enum kind kind = is_file && sim_chance(c->sim, 60)
                         ? (enum kind)(NEW_VALUE_IS_WRONG + sim_chance(c->sim, 30))
                         : (enum kind)(BROKEN_ON_TARGET + sim_below(c->sim, KINDS - BROKEN_ON_TARGET));
    struct host *victim = &c->host[(seat->index + 1 + sim_below(c->sim, c->n - 1)) % c->n];

    mishap.old_values = g_hash_table_new(nullptr, nullptr);
    note_values(xml_first(plan->input.cib, "configuration"));
    mishap.kind = aim(c, plan->forecast, kind) ? kind : NO_MISHAP;
    if (mishap.kind == POWER_FAILS) {
        mishap.power_cut = world_task(c, sim_below(c->sim, 2 * SIM_SECOND), cut_power, victim, nullptr);
    }
    mishap.fencings_fail = sim_chance(c->sim, 60) ? 0 : sim_chance(c->sim, 50) ? 2 : 1000;
    struct mishap_facts chosen = facts[mishap.kind];

    if ((mishap.kind == BROKEN_ON_TARGET || mishap.kind == CRASHES_ON_TARGET) && is_at_home(c)) {
        chosen.spares_the_past = false;
    }
    note(seat, "mishap: %s (%s %s %s)", chosen.name, text_or(mishap.rsc, ""), text_or(mishap.task, ""),
         text_or(mishap.node, ""));
    return chosen;
}

void mishap_turn(void)
{
    if (mishap.kind == FAILS_ONCE || mishap.kind == STOP_FAILS) {
        mishap.kind = NO_MISHAP;
    }
    task_cancel(mishap.power_cut);
    mishap.power_cut = 0;
}

bool mishap_explains_fencing(void)
{
    return mishap.may_fence;
}

void mishap_end(void)
{
    task_cancel(mishap.power_cut);
    g_hash_table_unref(mishap.old_values);
    g_free(mishap.rsc);
    g_free(mishap.task);
    g_free(mishap.node);
    memset(&mishap, 0, sizeof(mishap));
}
