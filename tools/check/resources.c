/* The resources that may run on a node, with what the executor would give their agents. */
#include "config.h"

#include <string.h>

#include "lib/common/config/history_entry.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "lib/services/agents.h"
#include "lib/services/services.h"
#include "lib/services/systemd.h"
#include "pengine/candidates.h"
#include "tools/check/parts.h"

static bool has_agent(const pe_rsc *r)
{
    return r->class != NULL && r->type != NULL && !r->fencedev;
}

/* What starts after one of these may find its files only while that runs. */
static bool brings_storage(const pe_rsc *r)
{
    static const char *const agents[] = {"Filesystem", "LVM", "LVM-activate", "lvmlockd", "drbd", "Raid1",
                                         "mdraid",     "ZFS", "iscsi",        "crypt",    NULL};

    return has_agent(r) && g_strv_contains(agents, r->type);
}

static bool may_be_unit(const pe_rsc *r)
{
    return has_agent(r) && (rsc_class(r->class) == CLASS_SYSTEMD || rsc_class(r->class) == CLASS_SERVICE);
}

static bool is_prerequisite(const pe_rsc *r, enum pe_prerequisite kind)
{
    return kind == PREREQUISITE_STORAGE ? brings_storage(r) : may_be_unit(r);
}

static void add_prerequisite(json_t *parent, const char *key, const pe_rsc *r)
{
    put_text(parent, key, r != NULL ? xml_id(r->xml) : NULL);
}

static void add_environment(json_t *parent, const svc_request_t *request)
{
    bool is_ocf = rsc_class(request->standard) == CLASS_OCF && request->provider != NULL;
    g_auto(GStrv) variables = is_ocf ? svc_ocf_environment(NULL, request) : NULL;

    json_t *environment_json = put(parent, "environment", json_object());
    for (size_t i = 0; variables != NULL && variables[i] != NULL; i++) {
        char *value = strchr(variables[i], '=');

        *value++ = '\0';
        put_text(environment_json, variables[i], value);
    }
}

/* Only the node itself can tell whether a "service" is a script or a unit. */
static void add_agent(json_t *parent, const pe_rsc *r)
{
    rsc_class_t class = rsc_class(r->class);
    g_autofree char *standard = g_ascii_strdown(r->class, -1);
    g_autofree char *path = svc_agent_path(class == CLASS_SERVICE ? CLASS_LSB : class, r->provider, r->type);
    g_autofree char *unit = may_be_unit(r) ? systemd_unit_name(r->type, true) : NULL;

    put_text(parent, "standard", standard);
    put_text(parent, "provider", r->provider);
    put_text(parent, "type", r->type);
    put_text(parent, "path", path);
    put_text(parent, "unit", unit);
}

static bool found_it_working(const struct history_entry *entry)
{
    return entry->status == EXEC_DONE && (entry->rc == OCF_OK || entry->rc == OCF_RUNNING_PROMOTED);
}

/* A stop takes the place of the start in a history. It also follows a start or probe that has failed, but
 * that failure keeps an entry of its own. */
static bool shows_good_start(const xmlNode *history)
{
    const struct history_entry latest = entry_latest(history);

    if (latest.task != TASK_STOP) {
        return found_it_working(&latest);
    }
    xml_foreach(op, history, "lrm_rsc_op") {
        const struct history_entry entry = entry_of(op);
        bool begins = entry.task == TASK_START || entry.task == TASK_MIGRATE_FROM ||
                      (entry.task == TASK_MONITOR && entry.interval_ms == 0);

        if (begins && !found_it_working(&entry)) {
            return false;
        }
    }
    return true;
}

/* Whether the status shows r, or another instance of it, as active on the node or as last started well. */
static bool has_started(const struct cluster *c, const pe_rsc *r)
{
    xml_foreach(state, c->status, "node_state") {
        if (!same_name(xml_get(state, "uname"), r->assigned->name)) {
            continue;
        }
        xml_foreach(history, xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource") {
            bool is_its = same_text(xml_get(history, "type"), r->type) &&
                          same_text(pe_base_name(c->s, text_or(xml_id(history), "")), xml_id(r->xml));

            if (is_its && shows_good_start(history)) {
                return true;
            }
        }
    }
    return false;
}

static void add_resource(json_t *parent, struct cluster *c, const struct pe_candidate *found)
{
    const pe_rsc *r = found->rsc;
    g_autoptr(GHashTable) passed = rsc_params_from_xml(xml_first(found->start, "attributes"));
    const svc_request_t request = {.rsc_id = r->unique ? r->id : xml_id(r->xml),
                                   .standard = r->class,
                                   .provider = r->provider,
                                   .agent = r->type,
                                   .params = passed};
    bool may_have_private = r->provider != NULL && found->params->n > 0;

    json_t *item = put(parent, NULL, json_object());
    put_text(item, "id", xml_id(r->xml));
    add_agent(item, r);
    json_t *parameters_json = put(item, "parameters", json_object());
    for (uint32_t i = 0; i < found->params->n; i++) {
        if (found->params->pairs[i].value != NULL) {
            put_text(parameters_json, found->params->pairs[i].name, found->params->pairs[i].value);
        }
    }
    add_environment(item, &request);
    put(item, "is_cloned", json_boolean(pe_is_clone(pe_top(r))));
    put(item, "is_connection", json_boolean(r->is_conn));
    put(item, "has_started", json_boolean(has_started(c, r)));
    add_prerequisite(item, "after_storage", found->prerequisite[PREREQUISITE_STORAGE]);
    add_prerequisite(item, "after_unit", found->prerequisite[PREREQUISITE_UNIT]);
    add_secrets(item, c, request.rsc_id, passed,
                may_have_private ? metadata_of(c, r->provider, r->type) : NULL);
}

struct listing {
    struct cluster *c;
    GPtrArray *kept_off; /* ids */
    json_t *resources;
};

static void take_candidate(const struct pe_candidate *found, void *arg)
{
    struct listing *listing = arg;

    if (!has_agent(found->rsc)) {
        return;
    }
    g_hash_table_add(listing->c->placed, g_strdup(xml_id(found->rsc->xml)));
    if (found->is_kept_off) {
        g_ptr_array_add(listing->kept_off, g_strdup(xml_id(found->rsc->xml)));
    } else {
        add_resource(listing->resources, listing->c, found);
    }
}

void add_resources(json_t *parent, struct cluster *c, const pe_node *node)
{
    g_autoptr(GPtrArray) kept_off = g_ptr_array_new_with_free_func(g_free);

    json_t *resources_json = put(parent, "resources", json_array());
    pe_candidates(&(struct pe_candidate_query){c->s->cib, c->status, c->s->now, node->name, is_prerequisite,
                                               take_candidate,
                                               &(struct listing){c, kept_off, resources_json}});
    json_t *kept_off_json = put(parent, "kept_off", json_array());
    for (guint i = 0; i < kept_off->len; i++) {
        put_text(kept_off_json, NULL, g_ptr_array_index(kept_off, i));
    }
}

static void add_unplaced_among(json_t *parent, struct cluster *c, const struct pe_rsc_vec *resources)
{
    for (uint32_t i = 0; i < resources->n; i++) {
        const pe_rsc *r = resources->v[i];

        if (r->variant == PE_GROUP || r->variant == PE_CLONE) {
            add_unplaced_among(parent, c, &r->children);
        } else if (!r->fencedev && g_hash_table_add(c->placed, g_strdup(xml_id(r->xml)))) {
            put_text(parent, NULL, xml_id(r->xml));
        }
    }
}

void add_unplaced(json_t *parent, struct cluster *c)
{
    json_t *unplaced_json = put(parent, "unplaced", json_array());
    add_unplaced_among(unplaced_json, c, &c->s->resources);
}

static void add_services_among(json_t *parent, const struct pe_rsc_vec *resources, GHashTable *seen)
{
    for (uint32_t i = 0; i < resources->n; i++) {
        const pe_rsc *r = resources->v[i];

        if (r->variant == PE_GROUP || r->variant == PE_CLONE) {
            add_services_among(parent, &r->children, seen);
        } else if (r->variant == PE_PRIMITIVE && has_agent(r) && !r->is_conn && !r->orphan &&
                   g_hash_table_add(seen, (char *)xml_id(r->xml))) {
            json_t *item = put(parent, xml_id(r->xml), json_object());
            add_agent(item, r);
        }
    }
}

void add_services(json_t *parent, const struct cluster *c)
{
    g_autoptr(GHashTable) seen = g_hash_table_new(g_str_hash, g_str_equal);

    json_t *services_json = put(parent, "services", json_object());
    add_services_among(services_json, &c->s->resources, seen);
}
