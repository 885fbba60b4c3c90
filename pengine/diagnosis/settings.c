/* Causes that are cluster options and meta-attributes. */
#include "pengine/diagnosis/parts.h"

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

void offer_setting(struct inquiry *q, const char *when, const struct setting *now, struct remedy remedy)
{
    g_autoptr(GPtrArray) pairs = g_ptr_array_new();

    xml_foreach(set, now->parent, now->set) {
        xml_foreach(pair, set, "nvpair") {
            if (g_strcmp0(xml_get(pair, "name"), now->name) == 0) {
                g_ptr_array_add(pairs, pair);
            }
        }
    }
    remedy.name = now->name;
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

static void tell_meta(struct inquiry *q, const pe_rsc *r, enum cause_code code, const char *name,
                      const char *cure)
{
    const pe_rsc *holder = holder_of(r, name);
    const xmlNode *xml = (holder->is_conn && holder->container != NULL ? holder->container : holder)->xml;

    tell(q, (struct clause){code, name, .rsc = holder, .intended = true,
                            .says = pe_printf(q->s, "has %s=%s", name, pe_meta(r, name))});
    offer_setting(q, NULL, &(struct setting){xml, "meta_attributes", name, pe_meta(r, name)},
                  (struct remedy){REMEDY_META, .resource = xml_id(xml), .value = cure});
}

static void tell_option(struct inquiry *q, enum cause_code code, const char *name)
{
    struct setting now = {xml_first(xml_first(q->s->cib, "configuration"), "crm_config"),
                          "cluster_property_set", name, pe_option(q->s, name)};

    tell(q, (struct clause){code, name, .says = pe_printf(q->s, "the cluster option %s is on", name),
                            .intended = true});
    offer_setting(q, NULL, &now, (struct remedy){REMEDY_OPTION, .value = "false"});
}

bool is_disabled(const pe_sched *s, const pe_rsc *r)
{
    return r->orphan || pe_target_role(r) == ROLE_STOPPED || (s->stop_all && r->managed);
}

void why_target_role(struct inquiry *q, const pe_rsc *r)
{
    tell_meta(q, r, CAUSE_TARGET_ROLE, "target-role", "Started");
}

void why_disabled(struct inquiry *q, const pe_rsc *r)
{
    if (r->orphan) {
        tell(q, (struct clause){CAUSE_REMOVED, .rsc = r, .intended = true,
                                .says = r->parent != NULL ? "is an instance more than are configured"
                                                          : "is no longer configured"});
    } else if (pe_target_role(r) == ROLE_STOPPED) {
        why_target_role(q, r);
    } else {
        tell_option(q, CAUSE_STOP_ALL_RESOURCES, "stop-all-resources");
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
        tell_option(q, CAUSE_MAINTENANCE_MODE, "maintenance-mode");
    } else if (pe_is_true_meta(r, "maintenance")) {
        tell_meta(q, r, CAUSE_MAINTENANCE, "maintenance", "false");
    } else if (bool_parse(pe_meta(r, "is-managed")) == 0) {
        tell_meta(q, r, CAUSE_UNMANAGED, "is-managed", "true");
    } else if (lacks_fence_device(q->s)) {
        tell(q, (struct clause){CAUSE_NO_FENCE_DEVICE,
                                .says = "fencing is enabled and there is no fence device, so "
                                        "the cluster starts and stops nothing until one is "
                                        "configured or stonith-enabled is false"});
    } else if (r->orphan && !q->s->stop_orphans) {
        why_disabled(q, r);
    } else if (!why_node_maintenance(q, r) && pe_meta(r, "is-managed") != NULL) {
        tell_meta(q, r, CAUSE_UNMANAGED, "is-managed", "true");
    }
    answered(q);
}
