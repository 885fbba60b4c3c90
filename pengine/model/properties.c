/* Properties of a resource: its ancestors, meta-attributes and parameters, and its place in a bundle. */
#include "pengine/model/pe.h"

pe_rsc *pe_top(const pe_rsc *r)
{
    while (r->parent != NULL && r->parent->variant != PE_BUNDLE) {
        r = r->parent;
    }
    return (pe_rsc *)r;
}

pe_rsc *pe_outer(const pe_rsc *r)
{
    while (r->parent != NULL) {
        r = r->parent;
    }
    return (pe_rsc *)r;
}

bool pe_bundled(const pe_rsc *r)
{
    return pe_top(r)->parent != NULL;
}

bool pe_carries_node(const pe_rsc *r)
{
    return r->is_container || r->is_conn || pe_bundled(r);
}

bool pe_is_anonymous_clone(const pe_rsc *r)
{
    return pe_is_clone(r) && !r->unique;
}

bool pe_is_inner_clone(const pe_rsc *r)
{
    return pe_is_clone(r) && r->parent != NULL && r->parent->variant == PE_BUNDLE;
}

const char *pe_meta(const pe_rsc *r, const char *name)
{
    return pe_table_get(&r->meta, name);
}

bool pe_is_true_meta(const pe_rsc *r, const char *name)
{
    return bool_true(pe_meta(r, name));
}

bool pe_is_guest_conn(const pe_rsc *r)
{
    return r->is_conn && pe_meta(r, "container") != NULL;
}

bool pe_connects_remote_node(pe_sched *s, const pe_rsc *r)
{
    const pe_node *n = r->is_conn ? pe_node_by_name(s, r->id) : NULL;

    return n != NULL && pe_is_remote(n);
}

pe_rsc *pe_contained_connection(const pe_sched *s, const pe_rsc *container)
{
    for (uint32_t i = 0; s->have_remotes && i < container->fillers.n; i++) {
        if (container->fillers.v[i]->is_conn) {
            return container->fillers.v[i];
        }
    }
    return NULL;
}

/* ---- parameters ---- */

bool pe_params_have_rules(pe_sched *s, pe_rsc *r)
{
    struct rule_context ctx = pe_rule_context(s);

    if (r->params_have_rules == 0) {
        r->params_have_rules = nvsets_have_rules(s->rsc_defaults, "instance_attributes", &ctx) ? 2 : 1;
        for (const pe_rsc *p = r; p != NULL; p = p->parent) {
            if (nvsets_have_rules(p->xml, "instance_attributes", &ctx)) {
                r->params_have_rules = 2;
            }
        }
    }
    return r->params_have_rules == 2;
}

static const char *node_attribute(void *arg, const char *name)
{
    return pe_attr(arg, name);
}

const struct pe_table *pe_params(pe_sched *s, pe_rsc *r, pe_node *node)
{
    struct rule_context ctx = pe_rule_context(s);
    struct pe_params *p;

    if (node != NULL && !pe_params_have_rules(s, r)) {
        node = NULL;
    }
    for (p = r->params; p != NULL; p = p->next) {
        if (p->node == node) {
            return &p->table;
        }
    }
    p = pe_alloc(s, sizeof(*p));
    p->node = node;
    if (node != NULL) {
        ctx.node_attribute = node_attribute;
        ctx.node = node;
    }
    for (const pe_rsc *from = r; from != NULL; from = from->parent) {
        pe_unpack_table(s, from->xml, "instance_attributes", &ctx, false, &p->table);
    }
    pe_unpack_table(s, s->rsc_defaults, "instance_attributes", &ctx, false, &p->table);
    p->next = r->params;
    r->params = p;
    return &p->table;
}

/* ---- bundles ---- */

pe_rsc *pe_bundle_of(const pe_rsc *r)
{
    for (; r != NULL; r = r->parent) {
        if (r->variant == PE_BUNDLE) {
            return (pe_rsc *)r;
        }
    }
    return NULL;
}

struct pe_replica *pe_replica_of_container(const pe_rsc *bundle, const pe_rsc *container)
{
    for (uint32_t i = 0; i < bundle->bundle->n; i++) {
        if (bundle->bundle->replicas[i].container == container) {
            return &bundle->bundle->replicas[i];
        }
    }
    return NULL;
}

struct pe_replica *pe_replica_on_node(const pe_rsc *bundle, const pe_node *node)
{
    for (uint32_t i = 0; i < bundle->bundle->n; i++) {
        if (bundle->bundle->replicas[i].node == node) {
            return &bundle->bundle->replicas[i];
        }
    }
    return NULL;
}

bool pe_needs_uname_addr(const pe_rsc *r)
{
    struct pe_replica *p;
    const char *addr;

    if (!r->is_conn || r->parent == NULL || r->parent->variant != PE_BUNDLE) {
        return false;
    }
    p = NULL;
    for (uint32_t i = 0; i < r->parent->bundle->n; i++) {
        if (r->parent->bundle->replicas[i].remote == r) {
            p = &r->parent->bundle->replicas[i];
        }
    }
    addr = p == NULL ? NULL : p->ipaddr;
    return p != NULL && addr == NULL;
}

const char *pe_remote_addr(pe_sched *s, pe_rsc *r, struct pe_table *params)
{
    const pe_rsc *container = r->container;
    pe_node *host;

    if (!pe_needs_uname_addr(r) || container == NULL) {
        return NULL;
    }
    host = container->assigned != NULL ? container->assigned
           : container->running.n > 0  ? container->running.v[0]
                                       : NULL;
    if (host == NULL) {
        return NULL;
    }
    if (params != NULL) {
        pe_table_set(s, params, "addr", host->name);
    }
    return host->name;
}
