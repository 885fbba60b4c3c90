/* Do the tools know who can be fenced? A seed generates devices, lists, maps, levels, constraints and sbd,
 * whether they make sense or not. The fencing of one node is rehearsed, and then it is requested. */
#include "tests/sim/cluster/scenarios/devices.h"

#include "analysis/diagnosis/fence_survey.h"

#define NOTICED_S 150 /* for a failure to reach the CIB */

/* ---- the configuration ---- */

static unsigned some_hosts(struct world *c, unsigned percent)
{
    return sim_chance(c->sim, percent) ? (unsigned)sim_below(c->sim, 1ULL << c->n) : 0;
}

static struct fence_device pick_device(struct world *c, const char *id, enum device_kind kind)
{
    struct sim *s = c->sim;
    struct fence_device device = {.id = id, .kind = kind};

    device.naming = kind == KIND_WATCHDOG ? BY_HOST_LIST : (enum device_naming)sim_below(s, NAMINGS);
    device.unwired = some_hosts(c, 50);
    device.banned = some_hosts(c, 50);
    device.disabled = sim_chance(s, 10);
    if (kind != KIND_WATCHDOG && device.naming == BY_HOST_LIST && sim_chance(s, 25)) {
        g_strlcpy(device.params, "pcmk_host_check=static_list", sizeof device.params); /* misspelt */
    }
    return device;
}

static void pick_fencing(struct world *c)
{
    static const char *const ids[] = {"One", "Two", "Three"};
    static const char *const levels[] = {"One", "Two", "Three", "One,Two", "watchdog", "One,watchdog"};
    struct sim *s = c->sim;
    struct fence_plan *plan = c->fence = g_new0(struct fence_plan, 1);
    unsigned n = 0;

    for (size_t i = 0; i < G_N_ELEMENTS(ids); i++) {
        if (sim_chance(s, 65)) {
            plan->devices[n++] = pick_device(c, ids[i], KIND_SWITCH);
        }
    }
    c->plan.watchdog_s = c->n > 2 && sim_chance(s, 50) ? 20 : 0;
    if (n == 0 || sim_chance(s, 35)) {
        plan->devices[n] = pick_device(c, WATCHDOG_DEVICE, KIND_WATCHDOG);
    }
    for (unsigned i = 0; i < FENCE_LEVELS_MAX && sim_chance(s, 55); i++) {
        plan->levels[i] = levels[sim_below(s, G_N_ELEMENTS(levels))];
    }
    plan->levels_target = sim_chance(s, 20) ? "node1" : NULL;
}

static void break_some(struct world *c, struct host *target)
{
    for (struct fence_device *device = c->fence->devices; device->id != NULL; device++) {
        device->health = device->kind != KIND_WATCHDOG && sim_chance(c->sim, 25) ? FAILS : WORKS;
    }
    if (sim_chance(c->sim, 20)) {
        target->sbd.timeout_s = 0;
    }
    seconds(c, NOTICED_S);
}

/* ---- the answers ---- */

static bool only_agent_knows(const struct fence_device *device)
{
    return device->naming == BY_AGENT_LIST || device->naming == BY_AGENT_STATUS;
}

/* A device that fails cannot list its targets either. */
static enum fence_agent_mode agent_mode(void *arg, const device_t *device, const char *node)
{
    struct host *target = arg;
    const struct fence_device *real = fence_device_find(target->cluster, device->id);

    if (real == NULL || (real->health == WORKS && fence_device_reaches(real, target))) {
        return FENCE_AGENT_WORKS;
    }
    return only_agent_knows(real) ? FENCE_AGENT_LACKS_TARGET : FENCE_AGENT_FAILS;
}

static bool is_present(void *arg, const char *node)
{
    const struct host *target = arg;

    return daemon_of(host_find(target->cluster, node), FENCED)->serving;
}

/* The tools assume that an agent lists the target. */
static bool cib_has_all_facts(struct world *c, const struct host *target)
{
    for (const struct fence_device *device = c->fence->devices; device->id != NULL; device++) {
        if (only_agent_knows(device) && (device->health != WORKS || !fence_device_reaches(device, target))) {
            return false;
        }
    }
    return true;
}

/* Without a level the fencer may take any device that reaches the target. */
static void compare(struct world *c, const struct host *target, const fence_answer_t *answer, const char *who)
{
    if (answer->is_fenced != (target->successes_reported > 0)) {
        cluster_fail(c, target, "%s says that it %s", who,
                     answer->is_fenced ? "is fenced, but that fails" : "cannot be fenced, but it is");
        return;
    }
    if (answer->is_fenced && (answer->outcome == FENCE_BY_WATCHDOG) != has_logged(c, "assumed complete")) {
        cluster_fail(c, target, "%s is wrong about whether the watchdog fences it", who);
        return;
    }
    for (guint i = 0; answer->is_fenced && answer->level > 0 && i < answer->devices->len; i++) {
        const device_t *named = g_ptr_array_index(answer->devices, i);
        const struct fence_device *real = fence_device_find(c, named->id);

        if (real->orders == 0 || real->health != WORKS) {
            cluster_fail(c, target, "%s names %s, which has not fenced it", who, named->id);
        }
    }
}

/* ---- the run ---- */

static void forget_the_start(struct world *c, struct host *target)
{
    for (struct fence_device *device = c->fence->devices; device->id != NULL; device++) {
        device->orders = 0;
    }
    target->successes_reported = 0;
    g_hash_table_remove_all(c->logged);
}

/* The DC asks for a node that is lost, and the administrator for one that is there or has left. */
static void rehearse_and_fence(struct world *c, struct host *dc, struct host *target)
{
    XML_AUTO xmlNode *cib = xml_copy(based_cib(dc));
    struct pe_hooks hooks = {0};
    struct pe_input input = {.cib = cib, .now = {.epoch = host_wall(dc)}, .hooks = &hooks};
    pe_sched *model = pe_unpack(&input);
    fence_survey_t *survey = fence_survey_new(model);
    const fence_question_t question = {.target = target->name,
                                       .asker = dc->name,
                                       .is_present = is_present,
                                       .agent = agent_mode,
                                       .arg = target};

    if (target->power && sim_chance(c->sim, 75)) {
        host_power_off(target, "power fails");
    } else {
        admin_fence(dc, target->name);
    }
    bool is_lost = !target->power;
    fence_answer_t *answer = fencer_rehearse(fence_survey_rehearser(survey), &question);

    note(target, "the rehearsal has the outcome %d at level %u", (int)answer->outcome, answer->level);
    await_report(c, target);
    compare(c, target, answer, "the fencer's rehearsal");
    if (is_lost && cib_has_all_facts(c, target)) {
        compare(c, target, fence_ask_if_lost(survey, target->name, AGENTS_AS_RECORDED), "the tools' answer");
    }
    fence_answer_free(answer);
    fence_survey_free(survey);
    pe_free(model);
}

bool fence_rehearsal_run(struct world *c)
{
    c->plan = (struct plan){.fencing = true, .singles = 1, .no_quorum_policy = "stop", .stagger_ms = 100};
    pick_fencing(c);
    if (!cluster_start(c)) {
        return false;
    }
    struct host *target = &c->host[(dc_of(c)->index + 1 + sim_below(c->sim, c->n - 1)) % c->n];

    break_some(c, target);
    if (!c->sim->failed) {
        forget_the_start(c, target);
        rehearse_and_fence(c, dc_of(c), target);
    }
    return !c->sim->failed;
}
