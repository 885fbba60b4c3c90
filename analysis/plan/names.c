/* From the names that users type to resources and nodes. */
#include "analysis/plan/parts.h"

#include "lib/identity/nearest_name.h"

static void add_named(const pe_rsc *r, const char *id, GPtrArray *found)
{
    if (!r->orphan && same_text(xml_id(r->xml), id)) {
        g_ptr_array_add(found, (gpointer)r);
        return;
    }
    const pe_rsc *inner = r->variant == PE_BUNDLE ? r->bundle->child : r;

    for (uint32_t i = 0; inner != NULL && i < inner->children.n; i++) {
        add_named(inner->children.v[i], id, found);
    }
}

GPtrArray *resources_named(const pe_sched *s, const char *id)
{
    GPtrArray *found = g_ptr_array_new();

    for (uint32_t i = 0; i < s->resources.n && found->len == 0; i++) {
        add_named(s->resources.v[i], id, found);
    }
    return found;
}

const pe_rsc *placed_as(const pe_rsc *r)
{
    const pe_rsc *outer = pe_outer(r);

    return outer->variant == PE_CLONE || outer->variant == PE_BUNDLE ? outer : r;
}

bool is_resource_element(const xmlNode *element)
{
    return xml_is(element, "primitive") || xml_is(element, "group") || xml_is(element, "clone") ||
           xml_is(element, "master") || xml_is(element, "bundle");
}

static xmlNode *find_element(const xmlNode *parent, const char *id)
{
    xml_foreach(child, parent, NULL) {
        if (!is_resource_element(child)) {
            continue;
        }
        xmlNode *found = same_text(xml_id(child), id) ? child : find_element(child, id);

        if (found != NULL) {
            return found;
        }
    }
    return NULL;
}

xmlNode *resource_element(const xmlNode *configuration, const char *id)
{
    return find_element(xml_first(configuration, "resources"), id);
}

xmlNode *outermost_element(xmlNode *element)
{
    while (element != NULL && is_resource_element(element->parent)) {
        element = element->parent;
    }
    return element;
}

static void add_resource_ids(const xmlNode *parent, GPtrArray *ids)
{
    xml_foreach(child, parent, NULL) {
        if (is_resource_element(child) && xml_id(child) != NULL) {
            g_ptr_array_add(ids, (gpointer)xml_id(child));
            add_resource_ids(child, ids);
        }
    }
}

GPtrArray *plan_known_names(const pe_sched *s, bool resources, bool nodes)
{
    GPtrArray *names = g_ptr_array_new();

    if (resources) {
        add_resource_ids(xml_first(xml_first(s->cib, "configuration"), "resources"), names);
    }
    for (uint32_t i = 0; nodes && i < s->nodes.n; i++) {
        g_ptr_array_add(names, (gpointer)s->nodes.v[i]->name);
    }
    return names;
}

static void refuse_name(plan_t *plan, const char *name, bool resources, bool nodes)
{
    g_autoptr(GPtrArray) known = plan_known_names(plan->model, resources, nodes);
    const char *kind = !nodes ? "resource" : !resources ? "node" : "node or resource";

    g_ptr_array_add(known, NULL);
    const char *nearest = nearest_name(name, (const char *const *)known->pdata);

    plan_refuse(plan, OBSTACLE_NO_SUCH_NAME, NULL, NULL, "The cluster has no %s %s.%s", kind, name,
                nearest != NULL ? plan_text(plan, " Did you mean %s?", nearest) : "");
}

const pe_rsc *known_resource(plan_t *plan, const char *id)
{
    g_autoptr(GPtrArray) found = resources_named(plan->model, id);
    bool is_configured = resource_element(present_configuration(plan), id) != NULL;

    if (is_configured && found->len > 0) {
        return found->pdata[0];
    }
    if (is_configured) {
        plan_refuse(plan, OBSTACLE_NOT_APPLICABLE, id, NULL,
                    "The scheduler ignores %s, or makes no instance of it. crm_verify -LV shows mistakes.",
                    id);
        return NULL;
    }
    refuse_name(plan, id, true, false);
    return NULL;
}

const pe_node *known_node(plan_t *plan, const char *name)
{
    const pe_node *n = pe_node_by_name(plan->model, name);

    if (n == NULL) {
        refuse_name(plan, name, false, true);
    }
    return n;
}

void plan_read_name(plan_t *plan, const char *name, struct intent *intent)
{
    bool is_resource = resource_element(present_configuration(plan), name) != NULL;
    bool is_node = pe_node_by_name(plan->model, name) != NULL;

    if (is_resource && is_node) {
        plan_refuse(plan, OBSTACLE_NOT_APPLICABLE, name, name,
                    "%s is both a node and a resource. Write node=%s or resource=%s.", name, name, name);
    } else if (!is_resource && !is_node) {
        refuse_name(plan, name, true, true);
    } else {
        *(is_node ? &intent->node : &intent->resource) = name;
    }
}
