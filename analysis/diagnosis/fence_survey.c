/* Puts questions about the scheduler's model to the fencer's rehearsal (fence_survey.h). */
#include "analysis/diagnosis/fence_survey.h"

#include "lib/common/config/node_state.h"
#include "lib/common/text.h"
#include "pengine/fence_devices.h"
#include "pengine/model/pe.h"
#include "pengine/primitives.h"
#include "stonithd/devices/cib_devices.h"

struct fence_survey {
    pe_sched *s;
    bool as_configured;
    fence_metadata_fn metadata;
    void *arg;
    rehearser_t *rehearser; /* made when needed */
    GHashTable *answers;    /* by key_of() */
    GPtrArray *disabled;    /* pe_rsc: fence devices; made when needed */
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
    g_clear_pointer(&survey->disabled, g_ptr_array_unref);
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

/* ---- devices that are disabled ---- */

static const GPtrArray *disabled_devices(fence_survey_t *survey)
{
    if (survey->disabled != NULL) {
        return survey->disabled;
    }
    g_autoptr(GPtrArray) primitives = pe_all_primitives(survey->s);

    survey->disabled = g_ptr_array_new();
    for (guint i = 0; i < primitives->len; i++) {
        const pe_rsc *r = primitives->pdata[i];

        if (r->fencedev && !r->orphan && pe_target_role(r) == ROLE_STOPPED) {
            g_ptr_array_add(survey->disabled, (void *)r);
        }
    }
    return survey->disabled;
}

const pe_rsc *fence_disabled_device(fence_survey_t *survey, const char *target)
{
    const GPtrArray *disabled = disabled_devices(survey);

    for (guint i = 0; i < disabled->len; i++) {
        pe_rsc *r = disabled->pdata[i];
        const topology_entry_t *levels = rehearser_levels(fence_survey_rehearser(survey), target);
        device_t *device = cib_device_new(
            &(struct pe_device){.id = r->id, .agent = r->type, .params = pe_params(survey->s, r, NULL)});
        bool is_meant = !device_leaves_out(device, target) &&
                        (levels == NULL || topology_uses(levels, xml_id(r->xml)) > 0);

        device_free(device);
        if (is_meant) {
            return r;
        }
    }
    return NULL;
}

/* The fencers know nothing of such a device, so their answer cannot name it. */
static void name_disabled_device(fence_survey_t *survey, const char *target, fence_answer_t *answer)
{
    bool lacks_device = answer->outcome == FENCE_NO_DEVICE || answer->outcome == FENCE_NO_LEVEL;
    const pe_rsc *device = lacks_device ? fence_disabled_device(survey, target) : NULL;

    if (device != NULL) {
        g_free(answer->why_not);
        answer->why_not =
            g_strdup_printf("the device %s is disabled by its target-role", xml_id(device->xml));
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
    name_disabled_device(survey, request->target, answer);
    g_hash_table_insert(survey->answers, g_steal_pointer(&key), answer);
    return answer;
}

const fence_answer_t *fence_ask_if_lost(fence_survey_t *survey, const char *target, enum fence_agents agents)
{
    const struct fence_request request = {.target = target, .lost = &target, .n_lost = 1, .agents = agents};

    return fence_ask(survey, &request);
}

static bool has_other_member(const fence_survey_t *survey, const pe_node *n)
{
    for (uint32_t i = 0; i < survey->s->nodes.n; i++) {
        const pe_node *other = survey->s->nodes.v[i];

        if (other != n && other->type == PE_MEMBER && (survey->as_configured || has_fencer(other))) {
            return true;
        }
    }
    return false;
}

const char *fence_why_unprotected(fence_survey_t *survey, const pe_node *n)
{
    bool needs_device = n->type == PE_MEMBER || (pe_is_remote(n) && n->conn != NULL);

    if (!survey->s->stonith_enabled || !needs_device || !has_other_member(survey, n)) {
        return NULL;
    }
    if (!fencers_are_asked(survey)) {
        return "there is no fence device";
    }
    return fence_ask_if_lost(survey, n->name, AGENTS_AS_RECORDED)->why_not;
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
