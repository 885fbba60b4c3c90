/* A random intent, and its plan carried out as tools/quorate does (forecasts.h). */
#include "tests/sim/cluster/forecasts/forecasts.h"

#include "analysis/plan/parts.h"
#include "analysis/plan/progress.h"
#include "cib/cib_client.h"
#include "lib/common/text.h"
#include "pengine/primitives.h"

#define LOOK_US (200 * SIM_MS)
#define IDLE_US SIM_SECOND
#define MARGIN_S 60u
#define ATTEMPTS_MAX 200u

enum subject { OF_RESOURCE = 1, OF_NODE = 2 };

/* What takes a change back is tried more often, since it mostly has nothing to do. */
static const struct choice {
    const char *name;
    intent_fn intent;
    unsigned subjects, weight;
} choices[] = {
    {"stop", intent_stop, OF_RESOURCE, 2},
    {"start", intent_start, OF_RESOURCE, 24},
    {"restart", intent_restart, OF_RESOURCE, 3},
    {"cleanup", intent_cleanup, OF_RESOURCE, 12},
    {"move", intent_move, OF_RESOURCE | OF_NODE, 6},
    {"switchover", intent_switchover, OF_RESOURCE | OF_NODE, 20},
    {"switchover", intent_switchover, OF_RESOURCE, 8},
    {"pin", intent_pin, OF_RESOURCE | OF_NODE, 1},
    {"ban", intent_ban, OF_RESOURCE | OF_NODE, 2},
    {"clear", intent_clear, OF_RESOURCE, 8},
    {"standby", intent_standby, OF_NODE, 4},
    {"unstandby", intent_unstandby, OF_NODE, 20},
    {"maintenance on", intent_maintenance_on, OF_RESOURCE, 1},
    {"maintenance off", intent_maintenance_off, OF_RESOURCE, 12},
    {"maintenance off", intent_maintenance_off, 0, 12},
};

static const struct choice *choose(struct world *c)
{
    static const struct choice of_cluster = {"maintenance on", intent_maintenance_on, 0, 0};
    unsigned total = 0;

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

static struct iso_now now_of(const struct host *h)
{
    return (struct iso_now){.epoch = host_wall(h)};
}

/* ---- carrying out ---- */

static void note_result(struct host *h, int rc, const xmlNode *output, void *arg)
{
    *(int *)arg = rc;
}

static void write_step(struct world *c, const struct step *earlier, const struct step *step)
{
    static int rc;
    struct host *dc = forecasts_dc(c);

    for (unsigned attempt = 0; attempt < ATTEMPTS_MAX && dc != NULL; attempt++) {
        XML_AUTO xmlNode *after = plan_edit(xml_first(based_cib(dc), "configuration"), earlier, step);
        XML_AUTO xmlNode *patch = plan_patch(based_cib(dc), after);

        rc = patch != NULL ? 1 : 0;
        if (patch != NULL) {
            based_tool_call(dc, CIB_OP_APPLY_DIFF, NULL, patch, 0, note_result, &rc);
        }
        for (unsigned waited = 0; rc == 1 && waited < ATTEMPTS_MAX; waited++) {
            cluster_advance(c, LOOK_US);
        }
        if (rc == 0) {
            return;
        }
    }
    cluster_fail(c, dc, "the step cannot be written: %d", rc);
}

/* As crm_resource --cleanup. */
static void clean_up(struct host *dc, const plan_t *plan, const char *id)
{
    g_autoptr(GPtrArray) named = resources_named(plan->model, id);
    g_autoptr(GPtrArray) primitives = g_ptr_array_new();

    pe_add_primitives(pe_top(named->pdata[0]), primitives);
    for (guint i = 0; i < primitives->len; i++) {
        const pe_rsc *r = primitives->pdata[i];
        xmlNode *request = xml_new("attrd_request");

        xml_set(request, "task", "clear-failure");
        xml_set(request, "attr_resource", name_of(plan->model, r));
        xml_set_int(request, "attr_is_remote", 0);
        attrd_call(dc, request, NULL);
        for (uint32_t k = 0; k < plan->model->n_failed; k++) {
            if (same_text(plan->model->failed[k].rsc_id, r->id) ||
                same_text(plan->model->failed[k].rsc_id, r->hname)) {
                admin_refresh_some(dc, plan->model->failed[k].node, name_of(plan->model, r));
            }
        }
    }
}

static void send_request(struct host *dc, const plan_t *plan, const struct step *step)
{
    if (step->request == REQUEST_CLEANUP) {
        clean_up(dc, plan, step->resource);
    } else if (step->request == REQUEST_PROBE) {
        g_autoptr(GArray) probes = plan_probes(plan->model, step);

        for (guint i = 0; i < probes->len; i++) {
            const struct probe *probe = &g_array_index(probes, struct probe, i);

            admin_refresh_some(dc, probe->node->name, text_or(probe->rsc->hname, probe->rsc->id));
        }
    }
}

static struct progress_look follow(struct world *c, progress_t *progress, const struct step *step)
{
    uint64_t began = c->sim->now, end = began + (uint64_t)(step->limit_s + MARGIN_S) * SIM_SECOND;
    struct progress_look look = {.state = PROGRESS_WAITS, .text = "there is no DC"};
    g_autofree char *seen = NULL;

    for (; !c->sim->failed && c->sim->now < end; cluster_advance(c, LOOK_US)) {
        struct host *dc = forecasts_dc(c);
        const xmlNode *cib = dc != NULL ? based_cib(dc) : NULL;

        bool is_idle = c->sim->now > began + IDLE_US && invariants_idle(c, IDLE_US);
        g_autofree char *version =
            g_strjoin(".", is_idle ? "idle" : "", xml_get(cib, "epoch"), xml_get(cib, "num_updates"), NULL);

        if (cib != NULL && !same_text(seen, version)) {
            replace_text(&seen, version);
            look = progress_look(progress, (xmlNode *)cib, now_of(dc), is_idle);
        }
        if (look.state != PROGRESS_WAITS) {
            break;
        }
    }
    return look;
}

static void carry_out(struct world *c, plan_t *plan, struct forecast_trial *trial)
{
    progress_t *progress = progress_new(plan);
    const struct step *earlier = NULL;

    trial->is_done = true;
    for (guint i = 0; i < plan->steps->len && trial->is_done && forecasts_dc(c) != NULL; i++) {
        const struct step *step = plan_step(plan, i);
        struct host *dc = forecasts_dc(c);

        note(dc, "quorate: %s", step->text);
        progress_begin(progress, i, (xmlNode *)based_cib(dc), now_of(dc));
        write_step(c, earlier, step);
        send_request(dc, plan, step);
        struct progress_look look = follow(c, progress, step);

        trial->is_done = look.state == PROGRESS_DONE;
        trial->ending = look.text;
        earlier = step;
    }
    write_step(c, earlier, NULL);
    progress_free(progress);
}

void forecasts_try_one(struct world *c)
{
    struct host *dc = forecasts_dc(c);
    XML_AUTO xmlNode *cib = xml_copy(based_cib(dc));
    struct plan_input input = {.cib = cib, .now = now_of(dc), .is_live = true};
    pe_sched *s = pe_unpack(&(struct pe_input){.cib = cib, .now = input.now});

    for (unsigned attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
        const struct choice *choice = choose(c);
        struct intent intent = {.add_steps = choice->intent};

        intent.resource = choice->subjects & OF_RESOURCE ? any_name(c, s, false) : NULL;
        intent.node = choice->subjects & OF_NODE ? any_name(c, s, true) : NULL;
        g_autoptr(plan_t) plan = plan_new(&input, &intent);
        g_autofree char *words =
            g_strjoin(" ", choice->name, text_or(intent.resource, ""), text_or(intent.node, ""), NULL);
        struct forecast_trial trial = {.plan = plan, .words = words, .fencings = c->fencings};

        if (!plan_changes(plan) || plan->forecast == NULL) {
            continue;
        }
        note(dc, "quorate %s", words);
        g_hash_table_remove_all(forecasts_calls());
        carry_out(c, plan, &trial);
        if (forecasts_wait_for_rest(c)) {
            trial.fencings = c->fencings - trial.fencings;
            forecasts_compare(c, &trial);
        }
        break;
    }
    pe_free(s);
}
