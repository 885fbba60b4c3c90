/* The judgement in JSON (judgement_json.h). */
#include "config.h"

#include "tools/live/judgement_json.h"

#include "analysis/play/services.h"
#include "lib/common/output/json_text.h"
#include "pengine/primitives.h"
#include "pengine/summary.h"

/* What depends on the whole CIB is null in a partial view. */
static json_t *verdict_json(const judgement_t *j, bool value)
{
    return j->is_partial ? json_null() : json_boolean(value);
}

static json_t *diagnosis_json(const struct diagnosis_finding *f)
{
    return json_text(f != nullptr && (f->state > DIAGNOSIS_PROMOTED || f->lacks_replicas) ? f->text
                                                                                          : nullptr);
}

json_t *judgement_node_json(const struct judged_node *judged)
{
    const pe_node *n = judged->node;
    const char *kind = pe_is_guest(n) ? "guest" : n->type == PE_REMOTE ? "remote" : "cluster";

    return json_pack("{so so ss so ss ss ss sb sb sb sb so so}", "name", json_text(n->name), "id",
                     json_text(n->id), "kind", kind, "container",
                     json_text(pe_is_guest(n) ? pe_node_container(n)->id : nullptr), "state",
                     judged->presence, "condition", judged_condition_name(judged->condition), "words",
                     judged->words, "standby", judged->is_in_standby, "maintenance", n->maintenance,
                     "shutting_down", judged->is_shutting_down, "problem", judged->is_problem, "unfenceable",
                     json_text(judged->unfenceable), "diagnosis", diagnosis_json(judged->finding));
}

static json_t *instance_json(const judgement_t *j, const struct judged_instance *instance)
{
    const pe_rsc *r = instance->rsc;
    bool is_of_bundle = pe_outer(r)->variant == PE_BUNDLE && !pe_is_clone(pe_top(r));
    bool is_unique = r->unique && pe_is_clone(pe_top(r));
    const char *kind = is_of_bundle  ? "bundle"
                       : r->fencedev ? "device"
                       : r->is_conn  ? "connection"
                                     : "service";

    return json_pack("{so so ss so so ss ss sb sb sb so}", "resource", json_text(instance->id), "name",
                     json_text(is_unique ? r->id : instance->id), "kind", kind, "node",
                     json_text(instance->node->name), "host", json_text(instance->host->name), "condition",
                     judged_condition_name(instance->condition), "words", instance->words, "working",
                     instance->is_working, "promoted", instance->is_promoted, "unique", is_unique, "managed",
                     verdict_json(j, r->managed));
}

/* The ids of those that it contains or is, each once. */
static json_t *primitives_json(const judgement_t *j, const struct judged_service *service)
{
    g_autoptr(GPtrArray) primitives = g_ptr_array_new();
    g_autoptr(GHashTable) seen = g_hash_table_new(g_str_hash, g_str_equal);
    json_t *ids = json_array();

    pe_add_primitives(service->rsc, primitives);
    for (guint i = 0; i < primitives->len; i++) {
        const char *id = pe_base_name(j->s, ((const pe_rsc *)primitives->pdata[i])->id);

        if (g_hash_table_add(seen, (char *)id)) {
            json_array_append_new(ids, json_text(id));
        }
    }
    return ids;
}

static json_t *agent_json(const pe_rsc *r)
{
    if (r->variant != PE_PRIMITIVE) {
        return json_null();
    }
    g_autofree char *agent = r->provider != nullptr ? g_strjoin(":", r->class, r->provider, r->type, nullptr)
                                                    : g_strjoin(":", r->class, r->type, nullptr);

    return json_text(agent);
}

json_t *judgement_service_json(diagnosis_t *d, const judgement_t *j, const struct judged_service *service)
{
    g_autoptr(GPtrArray) parts = judgement_parts(d, j, service);
    const struct diagnosis_finding *f = service->finding;
    json_t *instances = json_array(), *inner = json_array();

    for (size_t i = 0; i < service->n_instances; i++) {
        json_array_append_new(instances, instance_json(j, &service->instances[i]));
    }
    for (guint i = 0; i < parts->len; i++) {
        json_array_append_new(inner, judgement_service_json(d, j, parts->pdata[i]));
    }
    json_t *object = json_pack("{so ss so sb sb so ss ss so so so}", "id", json_text(service->id), "kind",
                               service_kind(service->rsc), "agent", agent_json(service->rsc), "service",
                               is_service(pe_outer(service->rsc)), "promotable", service->is_promotable,
                               "state", json_text(f != nullptr ? diagnosis_state_name(f->state) : nullptr),
                               "condition", judged_condition_name(service->condition), "words",
                               service->words, "problem", verdict_json(j, service->is_problem), "intended",
                               verdict_json(j, service->is_intended), "diagnosis", diagnosis_json(f));

    json_object_update_new(
        object, json_pack("{so sb sb sb sb so so so}", "managed", verdict_json(j, service->is_managed),
                          "disabled", service->is_disabled, "kept_unpromoted", service->is_kept_unpromoted,
                          "removed", service->rsc->orphan, "awaits_fencing", service->awaits_fencing,
                          "primitives", primitives_json(j, service), "instances", instances, "parts", inner));
    return object;
}

json_t *judgement_json(diagnosis_t *d, const judgement_t *j)
{
    const pe_sched *s = j->s;
    json_t *nodes = json_array(), *services = json_array(), *problems = json_array(),
           *recovered = json_array();

    for (size_t i = 0; i < j->n_nodes; i++) {
        json_array_append_new(nodes, judgement_node_json(&j->nodes[i]));
    }
    for (size_t i = 0; i < j->n_services; i++) {
        json_array_append_new(services, judgement_service_json(d, j, &j->services[i]));
    }
    for (size_t i = 0; i < j->n_problems; i++) {
        json_array_append_new(problems, json_text(j->problems[i].text));
    }
    for (size_t i = 0; i < j->n_recovered; i++) {
        json_array_append_new(recovered, json_text(j->recovered[i]));
    }
    return json_pack("{so so sb so so so so so so so so}", "cluster", json_text(s->cluster_name), "dc",
                     json_text(s->dc != nullptr ? s->dc->name : nullptr), "partial", j->is_partial, "quorum",
                     verdict_json(j, s->quorum), "maintenance", verdict_json(j, s->maintenance_mode),
                     "at_rest", verdict_json(j, pe_at_rest(s)), "healthy",
                     verdict_json(j, judgement_is_healthy(j)), "nodes", nodes, "services", services,
                     "problems", problems, "recovered", recovered);
}
