/* The resources that may run on a node, with what the executor would give their agents. */
#include "config.h"

#include <string.h>

#include "pacemaker/common/config/history_entry.h"
#include "pacemaker/common/text.h"
#include "pacemaker/common/xml/xml.h"
#include "pacemaker/services/agents.h"
#include "pacemaker/services/services.h"
#include "pacemaker/services/systemd.h"
#include "pengine/candidates.h"
#include "tools/check/json.h"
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

static void print_prerequisite(const char *key, const pe_rsc *r)
{
    json_text(key, r != NULL ? xml_id(r->xml) : NULL);
}

static void print_environment(const svc_request_t *request)
{
    bool is_ocf = rsc_class(request->standard) == CLASS_OCF && request->provider != NULL;
    g_auto(GStrv) variables = is_ocf ? svc_ocf_environment(NULL, request) : NULL;

    json_object("environment");
    for (size_t i = 0; variables != NULL && variables[i] != NULL; i++) {
        char *value = strchr(variables[i], '=');

        *value++ = '\0';
        json_text(variables[i], value);
    }
    json_end_object();
}

/* Only the node itself can tell whether a "service" is a script or a unit. */
static void print_agent(const pe_rsc *r)
{
    rsc_class_t class = rsc_class(r->class);
    g_autofree char *standard = g_ascii_strdown(r->class, -1);
    g_autofree char *path = svc_agent_path(class == CLASS_SERVICE ? CLASS_LSB : class, r->provider, r->type);
    g_autofree char *unit = may_be_unit(r) ? systemd_unit_name(r->type, true) : NULL;

    json_text("standard", standard);
    json_text("provider", r->provider);
    json_text("type", r->type);
    json_text("path", path);
    json_text("unit", unit);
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

    if (!entry_is(&latest, "stop")) {
        return found_it_working(&latest);
    }
    xml_foreach(op, history, "lrm_rsc_op") {
        const struct history_entry entry = entry_of(op);
        bool begins = entry_is(&entry, "start") || entry_is(&entry, "migrate_from") ||
                      (entry_is(&entry, "monitor") && !entry.recurs);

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

static void print_resource(struct cluster *c, const struct pe_candidate *found)
{
    const pe_rsc *r = found->rsc;
    g_autoptr(GHashTable) passed = rsc_params_from_xml(xml_first(found->start, "attributes"));
    const svc_request_t request = {.rsc_id = r->unique ? r->id : xml_id(r->xml),
                                   .standard = r->class,
                                   .provider = r->provider,
                                   .agent = r->type,
                                   .params = passed};
    bool may_have_private = r->provider != NULL && found->params->n > 0;

    json_object(NULL);
    json_text("id", xml_id(r->xml));
    print_agent(r);
    json_object("parameters");
    for (uint32_t i = 0; i < found->params->n; i++) {
        if (found->params->pairs[i].value != NULL) {
            json_text(found->params->pairs[i].name, found->params->pairs[i].value);
        }
    }
    json_end_object();
    print_environment(&request);
    json_bool("is_cloned", pe_is_clone(pe_top(r)));
    json_bool("is_connection", r->is_conn);
    json_bool("has_started", has_started(c, r));
    print_prerequisite("after_storage", found->prerequisite[PREREQUISITE_STORAGE]);
    print_prerequisite("after_unit", found->prerequisite[PREREQUISITE_UNIT]);
    print_secrets(c, request.rsc_id, passed, may_have_private ? metadata_of(c, r->provider, r->type) : NULL);
    json_end_object();
}

struct listing {
    struct cluster *c;
    GPtrArray *kept_off; /* ids */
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
        print_resource(listing->c, found);
    }
}

void print_resources(struct cluster *c, const pe_node *node)
{
    g_autoptr(GPtrArray) kept_off = g_ptr_array_new_with_free_func(g_free);

    json_array("resources");
    pe_candidates(&(struct pe_candidate_query){c->s->cib, c->status, c->s->now, node->name, is_prerequisite,
                                               take_candidate, &(struct listing){c, kept_off}});
    json_end_array();
    json_array("kept_off");
    for (guint i = 0; i < kept_off->len; i++) {
        json_text(NULL, g_ptr_array_index(kept_off, i));
    }
    json_end_array();
}

static void print_unplaced_among(struct cluster *c, const struct pe_rsc_vec *resources)
{
    for (uint32_t i = 0; i < resources->n; i++) {
        const pe_rsc *r = resources->v[i];

        if (r->variant == PE_GROUP || r->variant == PE_CLONE) {
            print_unplaced_among(c, &r->children);
        } else if (!r->fencedev && g_hash_table_add(c->placed, g_strdup(xml_id(r->xml)))) {
            json_text(NULL, xml_id(r->xml));
        }
    }
}

void print_unplaced(struct cluster *c)
{
    json_array("unplaced");
    print_unplaced_among(c, &c->s->resources);
    json_end_array();
}

static void print_services_among(const struct pe_rsc_vec *resources, GHashTable *seen)
{
    for (uint32_t i = 0; i < resources->n; i++) {
        const pe_rsc *r = resources->v[i];

        if (r->variant == PE_GROUP || r->variant == PE_CLONE) {
            print_services_among(&r->children, seen);
        } else if (r->variant == PE_PRIMITIVE && has_agent(r) && !r->is_conn && !r->orphan &&
                   g_hash_table_add(seen, (char *)xml_id(r->xml))) {
            json_object(xml_id(r->xml));
            print_agent(r);
            json_end_object();
        }
    }
}

void print_services(const struct cluster *c)
{
    g_autoptr(GHashTable) seen = g_hash_table_new(g_str_hash, g_str_equal);

    json_object("services");
    print_services_among(&c->s->resources, seen);
    json_end_object();
}
