/* The simulated cluster as the execution of a plan reaches it, in the place of tools/quorate
 * (forecasts.h). */
#include "tests/sim/cluster/forecasts/parts.h"

#include <errno.h>

#include "analysis/plan/parts.h"
#include "cib/cib_client.h"
#include "cib/document/compare.h"
#include "lib/common/text.h"
#include "pengine/primitives.h"
#include "tools/configuration/steps.h"

constexpr uint64_t LOOK_US = 200 * SIM_MS;
constexpr unsigned ATTEMPTS_MAX = 200;

struct seat {
    struct host *host;
    uint32_t boot;
    struct own_writes own;
};

/* NULL: the command has ended with its host. */
static const xmlNode *cib_of(const struct seat *seat)
{
    return seat->host->boot == seat->boot && !seat->host->cluster->sim->failed ? based_cib(seat->host)
                                                                               : nullptr;
}

static int read_input(void *arg, bool, struct plan_input *input)
{
    const struct seat *seat = arg;

    if (cib_of(seat) == nullptr) {
        return -ENOTCONN;
    }
    *input = (struct plan_input){
        .cib = xml_copy(cib_of(seat)), .now = {.epoch = host_wall(seat->host)}, .is_live = true};
    input->blind = xml_get(input->cib, "dc-uuid") == nullptr ? "The cluster has no DC yet." : nullptr;
    return 0;
}

static void release_input(const struct plan_input *input)
{
    xml_free(input->cib);
}

static bool has_changed(void *arg, const xmlNode *known)
{
    const xmlNode *cib = cib_of(arg);

    return !same_text(xml_get(cib, "epoch"), xml_get(known, "epoch")) ||
           !same_text(xml_get(cib, "num_updates"), xml_get(known, "num_updates"));
}

static bool dc_is_idle(void *arg, const xmlNode *known)
{
    struct host *dc = forecasts_dc(((struct seat *)arg)->host->cluster);

    return dc != nullptr && same_text(crmd_state_name(controld_core(dc)), "S_IDLE") &&
           !has_changed(arg, known);
}

static void note_result(struct host *, int rc, const xmlNode *, void *arg)
{
    *(int *)arg = rc;
}

static int write_configuration(void *arg, const struct plan_input *input, const xmlNode *configuration)
{
    static int rc;
    const struct seat *seat = arg;

    for (unsigned attempt = 0; attempt < ATTEMPTS_MAX && cib_of(seat) != nullptr; attempt++) {
        if (!tree_equal(xml_first(cib_of(seat), "configuration"), xml_first(input->cib, "configuration"))) {
            return -EAGAIN;
        }
        XML_AUTO xmlNode *patch = plan_patch(cib_of(seat), configuration);

        rc = 1;
        based_tool_call(seat->host, CIB_OP_APPLY_DIFF, nullptr, patch, 0, note_result, &rc);
        for (unsigned waited = 0; rc == 1 && waited < ATTEMPTS_MAX; waited++) {
            cluster_advance(seat->host->cluster, LOOK_US);
        }
        if (rc == 0 || rc == 1) {
            return rc == 0 ? 0 : -ETIME;
        }
    }
    return cib_of(seat) != nullptr ? rc : -ENOTCONN;
}

static bool is_durable(void *)
{
    return true;
}

/* As crm_resource --cleanup. */
static void clean_up(struct host *h, pe_sched *s, const struct step *step)
{
    g_autoptr(GPtrArray) named = resources_named(s, step->resource);
    g_autoptr(GPtrArray) primitives = g_ptr_array_new();

    pe_add_primitives(pe_top(named->pdata[0]), primitives);
    for (guint i = 0; i < primitives->len; i++) {
        const pe_rsc *r = primitives->pdata[i];
        xmlNode *request = xml_new("attrd_request");

        xml_set(request, "task", "clear-failure");
        xml_set(request, "attr_resource", name_of(s, r));
        xml_set(request, "attr_host", step->node);
        xml_set_int(request, "attr_is_remote", 0);
        attrd_call(h, request, nullptr);
        for (uint32_t k = 0; k < s->n_failed; k++) {
            const struct pe_failed_op *failed = &s->failed[k];

            if ((same_text(failed->rsc_id, r->id) || same_text(failed->rsc_id, r->hname)) &&
                (step->node == nullptr || same_text(step->node, failed->node))) {
                admin_refresh_some(h, failed->node, name_of(s, r));
            }
        }
    }
}

static char *request(void *arg, const struct plan_input *input, const struct step *step, int *)
{
    struct host *h = ((struct seat *)arg)->host;
    pe_sched *s = pe_unpack(&(struct pe_input){.cib = input->cib, .now = input->now});
    g_autoptr(GArray) probes = step->request == REQUEST_PROBE ? plan_probes(s, step) : nullptr;

    if (step->request == REQUEST_CLEANUP) {
        clean_up(h, s, step);
    }
    for (guint i = 0; probes != nullptr && i < probes->len; i++) {
        const struct probe *probe = &g_array_index(probes, struct probe, i);

        admin_refresh_some(h, probe->node->name, text_or(probe->rsc->hname, probe->rsc->id));
    }
    pe_free(s);
    return nullptr;
}

static void has_written(void *arg, const xmlNode *before, const xmlNode *after)
{
    own_writes_add(&((struct seat *)arg)->own, before, after);
}

static void add_reversal(void *arg, plan_t *plan)
{
    const struct seat *seat = arg;
    XML_AUTO xmlNode *wanted = own_writes_reverted(&seat->own, plan);

    mishap_turn();
    if (wanted != nullptr && !tree_equal(wanted, present_configuration(plan))) {
        configuration_add_steps(plan, wanted, "restore the configuration", nullptr);
    }
}

static int64_t clock_us(void *arg)
{
    return (int64_t)((struct seat *)arg)->host->cluster->sim->now;
}

static bool pause_for(void *arg, int64_t us)
{
    struct world *c = ((struct seat *)arg)->host->cluster;

    if (us > 0) {
        cluster_advance(c, MAX((uint64_t)us, LOOK_US));
    }
    return !c->sim->failed;
}

static void say(void *arg, const char *line)
{
    note(((struct seat *)arg)->host, "quorate: %s", line);
}

static void show_forecast(void *arg, const char *heading, const plan_t *)
{
    say(arg, heading);
}

/* It has no history of the fencer, so only the CIB can show a fencing. */
struct execution_result forecasts_execute(struct host *host, plan_t *plan,
                                          const struct execution_options *options)
{
    struct seat seat = {host, .boot = host->boot};
    const struct cluster_access access = {.read = read_input,
                                          .release = release_input,
                                          .has_changed = has_changed,
                                          .dc_is_idle = dc_is_idle,
                                          .write = write_configuration,
                                          .is_durable = is_durable,
                                          .request = request,
                                          .has_written = has_written,
                                          .add_reversal = add_reversal,
                                          .clock_us = clock_us,
                                          .pause = pause_for,
                                          .say = say,
                                          .show_forecast = show_forecast,
                                          .arg = &seat};
    struct execution_result result = plan_execute(plan, &access, options);

    say(&seat, result.message);
    own_writes_clear(&seat.own);
    return result;
}
