/* Causes that are cluster options and meta-attributes. */
#include "analysis/diagnosis/parts.h"

static bool has_own_meta(const pe_rsc *r, const char *name)
{
    xml_foreach(set, r->xml, "meta_attributes") {
        if (xml_first(set, "rule") == NULL && xml_find(set, "nvpair", "name", name) != NULL) {
            return true;
        }
    }
    return false;
}

/* Whose meta-attribute counts for r. One that comes from the defaults is best set on the outermost. */
static const pe_rsc *holder_of(const pe_rsc *r, const char *name)
{
    if (pe_bundle_of(r) != NULL && (r->is_conn || !pe_is_inner_clone(pe_top(r)) || !has_own_meta(r, name))) {
        return pe_outer(r); /* its other parts are not in the configuration */
    }
    while (r->parent != NULL && !has_own_meta(r, name) &&
           g_strcmp0(pe_meta(r, name), pe_meta(r->parent, name)) == 0) {
        r = r->parent;
    }
    return r;
}

/* A value in one of the sets of an element. */
struct setting {
    const xmlNode *parent;
    const char *set, *value;
};

/* With the id of the pair, where several sets have the name. */
static void offer_setting(struct inquiry *q, const char *when, const struct setting *now,
                          struct remedy remedy)
{
    g_autoptr(GPtrArray) pairs = g_ptr_array_new();

    xml_foreach(set, now->parent, now->set) {
        xml_foreach(pair, set, "nvpair") {
            if (g_strcmp0(xml_get(pair, "name"), remedy.name) == 0) {
                g_ptr_array_add(pairs, pair);
            }
        }
    }
    if (pairs->len <= 1) {
        offer_remedy(q, when, &remedy);
        return;
    }
    for (guint i = 0; i < pairs->len; i++) {
        if (g_strcmp0(xml_get(pairs->pdata[i], "value"), now->value) == 0) {
            remedy.pair = xml_id(pairs->pdata[i]);
            offer_remedy(q, when, &remedy);
        }
    }
}

void offer_option(struct inquiry *q, const char *when, struct remedy remedy)
{
    const xmlNode *options = xml_first(xml_first(q->s->cib, "configuration"), "crm_config");

    offer_setting(q, when, &(struct setting){options, "cluster_property_set", pe_option(q->s, remedy.name)},
                  remedy);
}

void offer_meta(struct inquiry *q, const char *when, const struct clause *c, struct remedy remedy)
{
    const xmlNode *xml = (c->rsc->is_conn && c->rsc->container != NULL ? c->rsc->container : c->rsc)->xml;

    remedy.resource = xml_id(xml);
    offer_setting(q, when, &(struct setting){xml, "meta_attributes", c->value}, remedy);
}

void offer_attribute(struct inquiry *q, const char *when, const pe_node *n, struct remedy remedy)
{
    const xmlNode *nodes = xml_first(xml_first(q->s->cib, "configuration"), "nodes");

    remedy.node = n->name;
    remedy.is_transient = is_transient(n, remedy.name);
    const xmlNode *parent = remedy.is_transient ? xml_first(n->state, "transient_attributes")
                                                : xml_find(nodes, "node", "id", n->id);

    offer_setting(q, when, &(struct setting){parent, "instance_attributes", pe_attr(n, remedy.name)}, remedy);
}

static void tell_meta(struct inquiry *q, const pe_rsc *r, enum pe_why why)
{
    const char *name = cause_row(why)->source;

    tell(q, (struct clause){why, .rsc = holder_of(r, name), .value = pe_meta(r, name)});
}

bool is_disabled(const pe_sched *s, const pe_rsc *r)
{
    return r->orphan || pe_target_role(r) == ROLE_STOPPED || (s->stop_all && r->managed);
}

void why_target_role(struct inquiry *q, const pe_rsc *r)
{
    tell_meta(q, r, WHY_TARGET_ROLE);
}

void why_disabled(struct inquiry *q, const pe_rsc *r)
{
    if (r->orphan) {
        tell(q, (struct clause){r->parent != NULL ? WHY_ORPHAN_INSTANCE : WHY_ORPHAN, .rsc = r});
    } else if (pe_target_role(r) == ROLE_STOPPED) {
        why_target_role(q, r);
    } else {
        tell(q, (struct clause){.why = WHY_STOP_ALL_RESOURCES});
    }
}

bool lacks_fence_device(const pe_sched *s)
{
    return s->stonith_enabled && !s->fence_device_exists;
}

static bool why_node_maintenance(struct inquiry *q, const pe_rsc *r)
{
    for (uint32_t i = 0; i < r->running.n; i++) {
        if (r->running.v[i]->maintenance) {
            why_unavailable(q, r->running.v[i]);
            return true;
        }
    }
    return false;
}

void why_unmanaged(struct inquiry *q, const pe_rsc *r)
{
    if (!ask(q, ASK_UNMANAGED, r, NULL)) {
        return;
    }
    if (r->blocked) {
        why_blocked(q, r);
    } else if (q->s->maintenance_mode) {
        tell(q, (struct clause){.why = WHY_MAINTENANCE_MODE});
    } else if (pe_is_true_meta(r, "maintenance")) {
        tell_meta(q, r, WHY_MAINTENANCE);
    } else if (bool_parse(pe_meta(r, "is-managed")) == 0) {
        tell_meta(q, r, WHY_IS_MANAGED);
    } else if (lacks_fence_device(q->s)) {
        tell(q, (struct clause){.why = WHY_NO_FENCE_DEVICE});
    } else if (r->orphan && !q->s->stop_orphans) {
        why_disabled(q, r);
    } else if (!why_node_maintenance(q, r) && pe_meta(r, "is-managed") != NULL) {
        tell_meta(q, r, WHY_IS_MANAGED);
    }
    answered(q);
}
