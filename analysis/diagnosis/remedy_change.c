/* What a remedy does to a CIB (remedy.h). */
#include "analysis/diagnosis/remedy.h"

#include "analysis/diagnosis/parts.h"
#include "lib/common/config/left_running.h"
#include "lib/common/text.h"
#include "pengine/primitives.h"

struct change {
    const struct remedy *remedy;
    xmlNode *configuration, *status;
    const pe_sched *model;
    GHashTable *meant; /* of a cleanup or refresh: the ids of the primitives; NULL: all */
};

/* name NULL: any resource. */
static xmlNode *find(xmlNode *parent, const char *name, const char *id)
{
    xml_foreach(child, parent, NULL) {
        bool fits = name != NULL ? xml_is(child, name) : !xml_is(child, "nvpair") && !xml_is(child, "op");
        xmlNode *found = fits && same_text(xml_id(child), id) ? child : find(child, name, id);

        if (found != NULL) {
            return found;
        }
    }
    return NULL;
}

static xmlNode *child_of(xmlNode *parent, const char *name)
{
    return xml_first(parent, name) != NULL ? xml_first(parent, name) : xml_add(parent, name);
}

/* Removes the elements below the parent, at any depth, that are unwanted. */
static void prune(xmlNode *parent, bool (*unwanted)(const struct change *, const xmlNode *),
                  const struct change *c)
{
    for (xmlNode *child = xml_first(parent, NULL), *next; child != NULL; child = next) {
        next = xml_next(child, NULL);
        if (unwanted(c, child)) {
            xml_free(child);
        } else {
            prune(child, unwanted, c);
        }
    }
}

/* ---- the configuration ---- */

static void set_pair(const struct remedy *r, xmlNode *owner, const char *set_name)
{
    xmlNode *pair = r->pair != NULL ? find(owner, "nvpair", r->pair) : NULL;

    xml_foreach(set, owner, set_name) {
        pair = pair != NULL ? pair : xml_find(set, "nvpair", "name", r->name);
    }
    if (pair == NULL && owner != NULL) {
        xmlNode *set = child_of(owner, set_name);

        xml_set(set, "id", xml_id(set) != NULL ? xml_id(set) : "remedy-set");
        pair = xml_add(set, "nvpair");
        xml_set(pair, "id", "remedy-pair");
        xml_set(pair, "name", r->name);
    }
    if (pair != NULL) {
        xml_set(pair, "value", r->value);
    }
}

static void set_option(const struct change *c)
{
    const char *section = text_or(c->remedy->section, "crm_config");

    set_pair(c->remedy, child_of(c->configuration, section),
             same_text(section, "crm_config") ? "cluster_property_set" : "meta_attributes");
}

static void set_node_attribute(const struct change *c)
{
    const char *id = pe_node_by_name(c->model, c->remedy->node)->id;
    xmlNode *owner = c->remedy->is_transient
                         ? xml_first(xml_find(c->status, "node_state", "id", id), "transient_attributes")
                         : xml_find(xml_first(c->configuration, "nodes"), "node", "id", id);

    set_pair(c->remedy, owner, "instance_attributes");
}

static bool is_same_meta(const struct change *c, const xmlNode *element)
{
    return xml_is(element->parent, "meta_attributes") && same_text(xml_get(element, "name"), c->remedy->name);
}

/* The members of a group or clone lose their own value of a meta-attribute. */
static void set_on_resource(const struct change *c)
{
    xmlNode *resource = find(xml_first(c->configuration, "resources"), NULL, c->remedy->resource);

    if (c->remedy->kind == REMEDY_PARAMETER) {
        set_pair(c->remedy, resource, "instance_attributes");
        return;
    }
    xml_foreach(member, resource, NULL) {
        if (xml_is(member, "primitive") || xml_is(member, "group")) {
            prune(member, is_same_meta, c);
        }
    }
    set_pair(c->remedy, resource, "meta_attributes");
}

static void merge(xmlNode *target, const xmlNode *update)
{
    xml_copy_attrs(target, update);
    xml_foreach(part, update, NULL) {
        xmlNode *known = xml_id(part) != NULL ? xml_find(target, xml_name(part), "id", xml_id(part))
                                              : xml_first(target, xml_name(part));

        merge(known != NULL ? known : xml_add(target, xml_name(part)), part);
    }
}

static void edit(const struct change *c)
{
    XML_AUTO xmlNode *given = xml_parse(c->remedy->xml, NULL);
    xmlNode *target = given != NULL ? find(c->configuration, xml_name(given), xml_id(given)) : NULL;

    if (given != NULL && c->remedy->kind == REMEDY_CONSTRAIN) {
        xml_add_copy(child_of(c->configuration, "constraints"), given);
    } else if (target != NULL && c->remedy->kind == REMEDY_DELETE) {
        xml_free(target);
    } else if (target != NULL) {
        merge(target, given);
    }
}

static bool is_left_by_move(const struct change *c, const xmlNode *element)
{
    return xml_is(element, "rsc_location") && same_text(xml_get(element, "rsc"), c->remedy->resource) &&
           xml_id(element) != NULL && g_str_has_prefix(xml_id(element), "cli-");
}

/* ---- the status ---- */

static void add_ids_of_primitives(GHashTable *ids, const pe_rsc *top)
{
    g_autoptr(GPtrArray) primitives = g_ptr_array_new();

    pe_add_primitives(top, primitives);
    for (guint i = 0; i < primitives->len; i++) {
        const pe_rsc *r = primitives->pdata[i];

        g_hash_table_add(ids, g_strndup(r->id, strcspn(r->id, ":")));
    }
}

/* name: as in the status, where it may go on with ':' or '#'. */
static bool is_meant(const struct change *c, const char *name)
{
    g_autofree char *id = name != NULL ? g_strndup(name, strcspn(name, ":#")) : NULL;
    g_autofree char *instance = name != NULL ? g_strndup(name, strcspn(name, "#")) : NULL;

    return id != NULL && (c->meant == NULL || g_hash_table_contains(c->meant, id) ||
                          g_hash_table_contains(c->meant, instance));
}

/* A refresh is offered for what is active several times, when the administrator has stopped all but one. */
static bool is_well_on(const struct change *c, const xmlNode *history)
{
    const pe_node *n = pe_node_by_name(c->model, xml_get(history->parent->parent->parent, "uname"));
    bool only_first = c->remedy->kind == REMEDY_REFRESH;

    for (uint32_t i = 0; n != NULL && pe_clean(n) && i < n->running.n; i++) {
        const pe_rsc *r = n->running.v[i];
        bool is_it = same_text(r->id, xml_id(history)) || same_text(r->hname, xml_id(history));

        for (uint32_t k = 0; is_it && k < r->sound_on.n; k++) {
            if (r->sound_on.v[k] == n || (only_first && pe_clean(r->sound_on.v[k]))) {
                return r->sound_on.v[k] == n;
            }
        }
    }
    return false;
}

static bool is_failure(const struct change *c, const xmlNode *entry)
{
    const char *node = xml_get(entry->parent->parent->parent->parent, "uname");

    for (uint32_t i = 0; i < c->model->n_failed; i++) {
        if (same_text(c->model->failed[i].node, node) &&
            same_text(xml_id(c->model->failed[i].xml), xml_id(entry))) {
            return true;
        }
    }
    return false;
}

static bool has_failure(const struct change *c, const xmlNode *history)
{
    xml_foreach(entry, history, "lrm_rsc_op") {
        if (is_failure(c, entry)) {
            return true;
        }
    }
    return false;
}

/* Where a resource runs well, the probe after a cleanup finds that again. */
static bool is_forgotten(const struct change *c, const xmlNode *element)
{
    const char *name = xml_get(element, "name");

    if (xml_is(element, "nvpair")) {
        return name != NULL && g_str_has_prefix(name, "fail-count-") &&
               is_meant(c, name + strlen("fail-count-"));
    }
    if (xml_is(element, "lrm_rsc_op")) {
        return is_meant(c, xml_id(element->parent)) && is_failure(c, element);
    }
    if (!xml_is(element, "lrm_resource") || !is_meant(c, xml_id(element))) {
        return false;
    }
    return (c->remedy->kind == REMEDY_REFRESH || has_failure(c, element)) && !is_well_on(c, element);
}

static void forget(struct change *c)
{
    const char *resource = c->remedy->resource, *node = c->remedy->node;
    g_autoptr(GHashTable) meant = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);

    if (resource != NULL) {
        g_autofree char *instance = g_strconcat(resource, ":0", NULL);
        const pe_rsc *r = pe_rsc_by_id(c->model, resource);

        r = r != NULL ? r : pe_rsc_by_id(c->model, instance);
        c->meant = meant;
        g_hash_table_add(c->meant, g_strdup(resource));
        if (r != NULL) {
            add_ids_of_primitives(c->meant, pe_top(r)); /* as crm_resource does without --force */
        }
    }
    xml_foreach(state, c->status, "node_state") {
        const pe_node *n = pe_node_by_name(c->model, xml_get(state, "uname"));

        /* a node that is offline keeps its histories, unless the command names it */
        if (node != NULL ? !same_text(node, xml_get(state, "uname")) : n == NULL || !n->online) {
            continue;
        }
        prune(state, is_forgotten, c);
        xml_foreach(history, xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource") {
            if (is_meant(c, xml_id(history))) {
                xml_unset(history, "shutdown-lock");
            }
        }
    }
}

static bool is_left_running(const struct change *c, const xmlNode *xml)
{
    return xml_is(xml, "nvpair") && left_running_is(xml_get(xml, "name"));
}

static void confirm_fencing(const struct change *c)
{
    static const char *const down[][2] = {{"in_ccm", "false"},
                                          {"crmd", "offline"},
                                          {"join", "down"},
                                          {"expected", "down"},
                                          {"node_fenced", "1"}};
    const pe_node *n = pe_node_by_name(c->model, c->remedy->node);
    xmlNode *state = xml_find(c->status, "node_state", "id", n->id);

    if (state == NULL) {
        state = xml_add(c->status, "node_state");
        xml_set(state, "id", n->id);
        xml_set(state, "uname", n->name);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(down); i++) {
        xml_set(state, down[i][0], down[i][1]);
    }
    xml_free(xml_first(state, "lrm"));
    xml_free(xml_first(state, "transient_attributes"));
    prune(xml_find(xml_first(c->configuration, "nodes"), "node", "id", n->id), is_left_running, c);
}

static void set_ticket(const struct change *c, const char *attribute, bool value)
{
    xmlNode *tickets = child_of(c->status, "tickets");
    xmlNode *state = xml_find(tickets, "ticket_state", "id", c->remedy->name);

    state = state != NULL ? state : xml_add(tickets, "ticket_state");
    xml_set(state, "id", c->remedy->name);
    xml_set_bool(state, attribute, value);
}

void remedy_apply(const struct remedy *remedy, xmlNode *cib, const pe_sched *model)
{
    for (; remedy != NULL; remedy = remedy->next) {
        struct change c = {remedy, child_of(cib, "configuration"), child_of(cib, "status"), model, NULL};

        switch (remedy->kind) {
        case REMEDY_OUTSIDE: break;
        case REMEDY_OPTION: set_option(&c); break;
        case REMEDY_NODE_ATTRIBUTE: set_node_attribute(&c); break;
        case REMEDY_META:
        case REMEDY_PARAMETER: set_on_resource(&c); break;
        case REMEDY_MODIFY:
        case REMEDY_EXTEND:
        case REMEDY_DELETE:
        case REMEDY_CONSTRAIN: edit(&c); break;
        case REMEDY_CLEAR: prune(xml_first(c.configuration, "constraints"), is_left_by_move, &c); break;
        case REMEDY_CLEANUP:
        case REMEDY_REFRESH: forget(&c); break;
        case REMEDY_CONFIRM: confirm_fencing(&c); break;
        case REMEDY_GRANT: set_ticket(&c, "granted", true); break;
        case REMEDY_ACTIVATE: set_ticket(&c, "standby", false); break;
        }
    }
}
