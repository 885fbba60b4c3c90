/* Puts questions about the scheduler's model to the fencer's rehearsal (fence_survey.h). */
#include "analysis/diagnosis/fence_survey.h"

#include "lib/common/config/node_state.h"
#include "lib/common/text.h"
#include "pengine/model/pe.h"

struct fence_survey {
    pe_sched *s;
    bool as_configured;
    fence_metadata_fn metadata;
    void *arg;
    rehearser_t *rehearser; /* made when needed */
    GHashTable *answers;    /* by key_of() */
};

fence_survey_t *fence_survey_new(pe_sched *s)
{
    fence_survey_t *survey = g_new0(fence_survey_t, 1);

    survey->s = s;
    survey->answers =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)fence_answer_free);
    return survey;
}

fence_survey_t *fence_survey_as_configured(pe_sched *s, fence_metadata_fn metadata, void *arg)
{
    fence_survey_t *survey = fence_survey_new(s);

    survey->as_configured = true;
    survey->metadata = metadata;
    survey->arg = arg;
    return survey;
}

void fence_survey_free(fence_survey_t *survey)
{
    g_hash_table_unref(survey->answers);
    if (survey->rehearser != NULL) {
        rehearser_free(survey->rehearser);
    }
    g_free(survey);
}

const rehearser_t *fence_survey_rehearser(fence_survey_t *survey)
{
    if (survey->rehearser == NULL) {
        survey->rehearser = rehearser_new(survey->s->cib, survey->s->now, survey->metadata, survey->arg);
    }
    return survey->rehearser;
}

/* ---- what the model knows ---- */

struct asking {
    const fence_survey_t *survey;
    const struct fence_request *request;
};

/* The scheduler requests no fencing without a device. sbd counts as one, but shows only once the cluster has
 * run. */
static bool fencers_are_asked(const fence_survey_t *survey)
{
    return survey->s->stonith_enabled && (survey->as_configured || survey->s->fence_device_exists);
}

/* The fencer of an unclean node works until that node is fenced, unless its Pacemaker has died. */
static bool has_fencer(const pe_node *n)
{
    return n->online && (!n->unclean || node_state_controller_online(n->state));
}

static bool takes_part(void *arg, const char *node)
{
    const struct asking *asking = arg;
    const fence_survey_t *survey = asking->survey;
    const pe_node *n = pe_node_by_name(survey->s, node);

    if (!fencers_are_asked(survey) || n == NULL || n->type != PE_MEMBER) {
        return false;
    }
    for (size_t i = 0; i < asking->request->n_lost; i++) {
        if (same_name(asking->request->lost[i], node)) {
            return false;
        }
    }
    return survey->as_configured || has_fencer(n);
}

/* A fencer also uses a device that has failed, but will probably get the same answer. A failure counts on the
 * node that has given the device up, and everywhere if the device runs nowhere since. */
static bool has_failed(pe_sched *s, const char *id, const char *node)
{
    pe_rsc *device = pe_rsc_by_id(s, id);

    if (device == NULL) {
        return false;
    }
    if (pe_top(device)->running.n > 0 && !device->failed) {
        int failures = pe_fail_count(s, device, pe_node_by_name(s, node), NULL, PE_FC_EFFECTIVE, NULL);

        return device->threshold > 0 && failures >= device->threshold;
    }
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (pe_fail_count(s, device, s->nodes.v[i], NULL, PE_FC_EFFECTIVE, NULL) > 0) {
            return true;
        }
    }
    return false;
}

static enum fence_agent_mode mode_of(void *arg, const device_t *device, const char *node)
{
    const struct asking *asking = arg;

    switch (asking->request->agents) {
    case AGENTS_AS_RECORDED:
        return has_failed(asking->survey->s, device->id, node) ? FENCE_AGENT_FAILS : FENCE_AGENT_WORKS;
    case AGENTS_ONLY_LISTED:
        return device_check_of(device) == HOST_CHECK_STATIC ? FENCE_AGENT_WORKS : FENCE_AGENT_LACKS_TARGET;
    case AGENTS_FAIL: return FENCE_AGENT_FAILS;
    default: return FENCE_AGENT_WORKS;
    }
}

/* ---- questions ---- */

static char *key_of(const struct fence_request *request)
{
    GString *key = g_string_new(request->target);

    g_string_append_printf(key, "\n%d %d %s", (int)request->agents, request->allow_suicide,
                           text_or(request->only_device, ""));
    for (size_t i = 0; i < request->n_lost; i++) {
        g_string_append(g_string_append_c(key, '\n'), request->lost[i]);
    }
    return g_string_free(key, FALSE);
}

const fence_answer_t *fence_ask(fence_survey_t *survey, const struct fence_request *request)
{
    g_autofree char *key = key_of(request);
    fence_answer_t *answer = g_hash_table_lookup(survey->answers, key);

    if (answer != NULL) {
        return answer;
    }
    const pe_sched *s = survey->s;
    struct asking asking = {survey, request};
    const fence_question_t question = {
        .target = request->target,
        .action = s->stonith_action,
        .timeout_s = (int)CLAMP(msec_parse(pe_option(s, "fencing-timeout")) / 1000, 0, G_MAXINT),
        .asker = !survey->as_configured && s->dc != NULL ? s->dc->name : NULL,
        .allow_suicide = request->allow_suicide,
        .only_device = request->only_device,
        .is_present = takes_part,
        .agent = mode_of,
        .arg = &asking,
    };

    answer = fencer_rehearse(fence_survey_rehearser(survey), &question);
    g_hash_table_insert(survey->answers, g_steal_pointer(&key), answer);
    return answer;
}

const fence_answer_t *fence_ask_if_lost(fence_survey_t *survey, const char *target, enum fence_agents agents)
{
    const struct fence_request request = {.target = target, .lost = &target, .n_lost = 1, .agents = agents};

    return fence_ask(survey, &request);
}

/* ---- descriptions ---- */

static bool has_user(const struct asking *asking, const shared_device_t *shared)
{
    for (guint i = 0; i < shared->users->len; i++) {
        if (takes_part((void *)asking, ((const device_user_t *)shared->users->pdata[i])->name)) {
            return true;
        }
    }
    return false;
}

GPtrArray *fence_devices_for(fence_survey_t *survey, const char *target, bool also_flawed)
{
    const rehearser_t *r = fence_survey_rehearser(survey);
    const topology_entry_t *levels = rehearser_levels(r, target);
    const struct fence_request request = {.target = target};
    const struct asking asking = {survey, &request};
    g_autoptr(GPtrArray) listing = device_map_for_target(rehearser_devices(r), target);
    GPtrArray *devices = g_ptr_array_new();

    for (guint i = 0; i < listing->len; i++) {
        shared_device_t *shared = listing->pdata[i];
        g_autofree char *flaw = rehearser_device_flaw(r, shared->device);
        bool is_assigned = levels == NULL || topology_uses(levels, shared->device->id) > 0;

        if (is_assigned && (also_flawed || flaw == NULL) && has_user(&asking, shared)) {
            g_ptr_array_add(devices, shared);
        }
    }
    return devices;
}

bool fence_devices_all_name(fence_survey_t *survey, const char *target)
{
    g_autoptr(GPtrArray) devices = fence_devices_for(survey, target, false);

    for (guint i = 0; i < devices->len; i++) {
        if (!device_names_target(((const shared_device_t *)devices->pdata[i])->device, target)) {
            return false;
        }
    }
    return true;
}

GPtrArray *fence_device_names(fence_survey_t *survey, const char *target)
{
    g_autoptr(GPtrArray) devices = fence_devices_for(survey, target, false);
    GPtrArray *names = g_ptr_array_new();

    for (guint i = 0; i < devices->len; i++) {
        char *id = ((const shared_device_t *)devices->pdata[i])->device->id;

        if (!g_ptr_array_find_with_equal_func(names, id, g_str_equal, NULL)) {
            g_ptr_array_add(names, id);
        }
    }
    return names;
}
