/* Chooses the fencers that rehearse a request, and puts their result into words (rehearse.h). */
#include "config.h"
#include "stonithd/fencer/rehearse_internal.h"

#include "lib/common/log.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "stonithd/devices/cib_devices.h"
#include "stonithd/devices/self_fencing.h"

/* ---- the configuration ---- */

static bool has_attribute(void *cib, const char *node, const char *attribute, const char *value)
{
    return cib_node_has_attribute(cib, node, attribute, value);
}

/* Besides devices and levels, a fencer reads the options and its target's entry. In the whole CIB, it would
 * search through all nodes for that entry several times for each request. */
static void prepare_excerpt(rehearser_t *r, xmlNode *cib)
{
    r->excerpt = xml_new("cib");
    r->entries = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    xmlNode *configuration = xml_add(r->excerpt, "configuration");

    xml_add(configuration, "nodes");
    if (cib_section(cib, "crm_config") != NULL) {
        xml_add_copy(configuration, cib_section(cib, "crm_config"));
    }
    xml_foreach(entry, cib_section(cib, "nodes"), "node") {
        g_autofree char *key = g_ascii_strdown(text_or(xml_get(entry, "uname"), ""), -1);

        if (!g_hash_table_contains(r->entries, key)) {
            g_hash_table_insert(r->entries, g_steal_pointer(&key), entry);
        }
    }
}

static void put_into_excerpt(const rehearser_t *r, const char *target)
{
    g_autofree char *key = g_ascii_strdown(target, -1);
    const xmlNode *entry = g_hash_table_lookup(r->entries, key);
    xmlNode *nodes = cib_section(r->excerpt, "nodes");

    xml_free(xml_first(nodes, "node"));
    if (entry != NULL) {
        xml_add_copy(nodes, entry);
    }
}

rehearser_t *rehearser_new(xmlNode *cib, struct iso_now now, fence_metadata_fn metadata, void *arg)
{
    log_sink_fn sink = log_set_sink(NULL);
    rehearser_t *r = g_new(rehearser_t, 1);

    *r = (rehearser_t){
        .map = device_map_new(cib, now),
        .topology = topology_new(has_attribute, cib),
        .watchdog_ms = watchdog_timeout_of(cib, now),
        .metadata = metadata,
        .arg = arg,
    };
    prepare_excerpt(r, cib);
    topology_read(r->topology, cib_section(cib, "fencing-topology"), NULL, NULL);
    log_set_sink(sink);
    return r;
}

void rehearser_free(rehearser_t *r)
{
    xml_free(r->excerpt);
    g_hash_table_unref(r->entries);
    topology_free(r->topology);
    device_map_free(r->map);
    g_free(r);
}

const device_map_t *rehearser_devices(const rehearser_t *r)
{
    return r->map;
}

const topology_entry_t *rehearser_levels(const rehearser_t *r, const char *target)
{
    log_sink_fn sink = log_set_sink(NULL);
    const topology_entry_t *levels = topology_find(r->topology, target);

    log_set_sink(sink);
    return levels;
}

char *rehearser_device_flaw(const rehearser_t *r, const device_t *device)
{
    const char *refusal = watchdog_refusal(device, r->watchdog_ms);

    if (refusal != NULL) {
        return g_strdup_printf("the device %s is not used, because %s", device->id, refusal);
    }
    if (device_check_of(device) == HOST_CHECK_INVALID) {
        return g_strdup_printf("the device %s is not used, because its pcmk_host_check is invalid",
                               device->id);
    }
    return NULL;
}

/* ---- who takes part ---- */

static bool is_other_fencer(const fence_question_t *q, const device_user_t *node)
{
    return !same_name(node->name, q->target) && (q->is_present == NULL || q->is_present(q->arg, node->name));
}

/* NULL: it has no fencer that is present. */
static device_user_t *present_target(const rehearser_t *r, const fence_question_t *q)
{
    device_user_t *target = device_map_user(r->map, q->target);

    return target != NULL && q->is_present != NULL && q->is_present(q->arg, target->name) ? target : NULL;
}

/* A fencer decides by the replies of all, but by its own watchdog device. So one node stands for all that
 * have the same such device, or none. */
static GPtrArray *choose_askers(const rehearser_t *r, const fence_question_t *q)
{
    device_user_t *named = q->asker != NULL ? device_map_user(r->map, q->asker) : NULL;
    GPtrArray *askers = g_ptr_array_new();

    if (named != NULL && is_other_fencer(q, named)) {
        g_ptr_array_add(askers, named);
        return askers;
    }
    g_autoptr(GHashTable) seen = g_hash_table_new(NULL, NULL);

    for (guint i = 0; i < r->map->users->len; i++) {
        device_user_t *node = r->map->users->pdata[i];

        if (!g_hash_table_contains(seen, node->watchdog) && is_other_fencer(q, node)) {
            g_hash_table_add(seen, (gpointer)node->watchdog);
            g_ptr_array_add(askers, node);
        }
    }
    if (askers->len == 0 && present_target(r, q) != NULL) {
        g_ptr_array_add(askers, present_target(r, q));
    }
    return askers;
}

static void add_node(GPtrArray *nodes, device_user_t *node)
{
    if (node != NULL && !g_ptr_array_find(nodes, node, NULL)) {
        g_ptr_array_add(nodes, node);
    }
}

/* A fencer for each node would make the cost of asking about all nodes grow with their square. An operation
 * needs one node for a device, and another each time that the levels name it again, because it asks no node
 * twice for the same. So that many take part: those on which the agent does best. */
static void add_users(trial_t *trial, const shared_device_t *shared)
{
    const fence_question_t *q = trial->question;
    const device_user_t *asker = trial->nodes->pdata[0];
    unsigned needed = trial->levels != NULL ? topology_uses(trial->levels, shared->device->id) : 1;
    unsigned found = 0;

    for (enum fence_agent_mode mode = FENCE_AGENT_WORKS; mode <= FENCE_AGENT_LACKS_TARGET; mode++) {
        if (g_ptr_array_find(shared->users, asker, NULL) &&
            agent_mode(q, shared->device, asker->name) == mode) {
            found++;
        }
        for (guint i = 0; found < needed && i < shared->users->len; i++) {
            device_user_t *node = shared->users->pdata[i];

            if (node != asker && is_other_fencer(q, node) &&
                agent_mode(q, shared->device, node->name) == mode) {
                add_node(trial->nodes, node);
                found++;
            }
        }
    }
}

static void choose_nodes(trial_t *trial, device_user_t *asker)
{
    device_user_t *target = present_target(trial->rehearser, trial->question);

    g_ptr_array_set_size(trial->nodes, 0);
    add_node(trial->nodes, asker);
    add_node(trial->nodes, target);
    for (guint i = 0; i < trial->devices->len; i++) {
        add_users(trial, trial->devices->pdata[i]);
    }
    trial->allow_suicide = trial->question->allow_suicide || asker == target;
}

/* ---- the answer ---- */

static fence_answer_t *answer_new(void)
{
    fence_answer_t *answer = g_new0(fence_answer_t, 1);

    answer->devices = g_ptr_array_new();
    answer->unlisted = g_ptr_array_new();
    return answer;
}

void fence_answer_free(fence_answer_t *answer)
{
    g_ptr_array_unref(answer->devices);
    g_ptr_array_unref(answer->unlisted);
    g_free(answer->why_not);
    g_free(answer);
}

static void explain_success(const trial_t *trial, fence_answer_t *answer)
{
    if (answer->devices->len == 0) {
        answer->outcome = FENCE_BY_WATCHDOG;
        answer->assumes_sbd = sbd_recorded(trial->rehearser->excerpt, trial->question->target) <= 0;
        return;
    }
    answer->outcome = FENCE_BY_DEVICES;
    for (guint i = 0; i < answer->devices->len; i++) {
        if (device_check_of(answer->devices->pdata[i]) != HOST_CHECK_STATIC) {
            g_ptr_array_add(answer->unlisted, answer->devices->pdata[i]);
        }
    }
}

static char *first_flaw(const trial_t *trial)
{
    char *flaw = NULL;

    for (guint i = 0; flaw == NULL && i < trial->devices->len; i++) {
        const shared_device_t *shared = trial->devices->pdata[i];

        flaw = rehearser_device_flaw(trial->rehearser, shared->device);
    }
    return flaw;
}

static const char *why_no_watchdog(const trial_t *trial)
{
    if (trial->rehearser->watchdog_ms == 0 || trial->nodes->len == 0) {
        return NULL;
    }
    const device_user_t *asker = trial->nodes->pdata[0];
    const char *target = trial->question->target;

    if (asker->watchdog != NULL && watchdog_leaves_out(asker->watchdog->device, target)) {
        return "the device watchdog lists only other nodes";
    }
    return self_fencing_counts_on(trial->rehearser->excerpt, target) ? NULL : "sbd does not run there";
}

/* The fencers have refused, and report no more than that. This names the most specific cause. */
static void explain_failure(const trial_t *trial, fence_answer_t *answer)
{
    g_autofree char *flaw = first_flaw(trial);
    const char *no_watchdog = why_no_watchdog(trial);

    if (answer->failed != NULL) {
        answer->outcome = FENCE_DEVICE_FAILED;
        answer->why_not = g_strdup_printf("the device %s has failed", answer->failed->id);
    } else if (flaw != NULL) {
        answer->outcome = FENCE_DEVICE_FLAWED;
        answer->why_not = g_steal_pointer(&flaw);
    } else if (no_watchdog != NULL) {
        answer->outcome = FENCE_NO_WATCHDOG;
        answer->why_not = g_strdup(no_watchdog);
    } else if (trial->levels != NULL) {
        answer->outcome = FENCE_NO_LEVEL;
        answer->why_not = g_strdup("the remaining nodes lack a device of each fencing level");
    } else {
        answer->outcome = FENCE_NO_DEVICE;
        answer->why_not = g_strdup("no remaining node has a device for that");
    }
}

static fence_answer_t *worst_answer(trial_t *trial)
{
    g_autoptr(GPtrArray) askers = choose_askers(trial->rehearser, trial->question);
    fence_answer_t *answer = answer_new();

    for (guint i = 0; i < askers->len; i++) {
        choose_nodes(trial, askers->pdata[i]);
        trial_run(trial, answer);
        if (!answer->is_fenced) {
            break;
        }
    }
    if (answer->is_fenced) {
        explain_success(trial, answer);
    } else {
        explain_failure(trial, answer);
    }
    return answer;
}

fence_answer_t *fencer_rehearse(const rehearser_t *r, const fence_question_t *question)
{
    g_autoptr(GPtrArray) devices = device_map_for_target(r->map, question->target);
    g_autoptr(GPtrArray) nodes = g_ptr_array_new();
    g_autoptr(GPtrArray) only_level = g_ptr_array_new();
    const topology_entry_t replacement = {.levels[1] = only_level};
    trial_t trial = {r, question, rehearser_levels(r, question->target), devices, nodes, false};

    if (question->only_device != NULL) {
        g_ptr_array_add(only_level, (gpointer)question->only_device);
        trial.levels = &replacement;
    }
    put_into_excerpt(r, question->target);
    log_sink_fn sink = log_set_sink(NULL);
    fence_answer_t *answer = worst_answer(&trial);

    log_set_sink(sink);
    return answer;
}
