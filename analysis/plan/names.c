/* From the names that users type to resources and nodes. */
#include "analysis/plan/parts.h"

#include "lib/identity/nearest_name.h"
#include "pengine/primitives.h"

/* The instances of a clone or bundle are numbered from 0 without a gap. */
GPtrArray *resources_named(const pe_sched *s, const char *id)
{
    GPtrArray *found = g_ptr_array_new();
    const pe_rsc *r = pe_rsc_by_id(s, id);

    if (r != NULL && !r->orphan && same_text(r->id, id) && same_text(xml_id(r->xml), id)) {
        g_ptr_array_add(found, (gpointer)r);
        return found;
    }
    for (unsigned number = 0;; number++) {
        g_autofree char *instance = g_strdup_printf("%s:%u", id, number);

        r = pe_rsc_by_id(s, instance);
        if (r == NULL || r->orphan || !same_text(r->id, instance) || !same_text(xml_id(r->xml), id)) {
            return found;
        }
        g_ptr_array_add(found, (gpointer)r);
    }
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

bool runs_in(const pe_sched *s, const char *primitive)
{
    g_autoptr(GPtrArray) instances = resources_named(s, primitive);

    for (guint i = 0; i < instances->len; i++) {
        if (serves(instances->pdata[i])) {
            return true;
        }
    }
    return false;
}

bool was_enabled(const plan_t *plan, const pe_rsc *r)
{
    g_autoptr(GPtrArray) primitives = g_ptr_array_new();

    pe_add_primitives(r, primitives);
    for (guint i = 0; i < primitives->len; i++) {
        g_autoptr(GPtrArray) named = resources_named(plan->model, primitive_id(primitives->pdata[i]));

        if (named->len > 0 && !is_disabled(plan->model, named->pdata[0])) {
            return true;
        }
    }
    return false;
}
