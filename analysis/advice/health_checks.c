/* What notices that a service no longer works: its health check, and a rule on the connectivity. */
#include "analysis/advice/parts.h"

#include "analysis/diagnosis/health.h"
#include "lib/common/config/health_check.h"

/* The element has those of its template too. */
static bool has_own_check(const pe_rsc *r)
{
    xml_foreach(set, r->xml, "meta_attributes") {
        xml_foreach(pair, rule_dereference(set, &(struct rule_context){}), "nvpair") {
            const char *name = xml_get(rule_dereference(pair, &(struct rule_context){}), "name");

            if (same_text(text_or(xml_get(pair, "name"), name), META_HEALTH_CHECK)) {
                return true;
            }
        }
    }
    return false;
}

/* A clone of one primitive is the same service. */
static void check_inheritance(struct adviser *a, const pe_rsc *r)
{
    const pe_rsc *parent = r->parent;
    bool is_of_its_clone =
        parent != nullptr && pe_is_clone(parent) &&
        (has_own_check(parent) || (parent->parent != nullptr && has_own_check(parent->parent)));
    const char *id = configured_id(r);

    if (!has_own_check(r) && !is_of_its_clone) {
        advise(
            a, "inherited-health-check", id,
            only_if(words(a, "the check is not that of %s", id),
                    cure(a, REMEDY_META, .resource = id, .name = META_HEALTH_CHECK, .value = "none")),
            "%s has only inherited its health check. Its start waits for that check, and fails if the URL is "
            "served by a resource that starts later. Set health-check on the primitive that serves it.",
            id);
    }
}

static void check_nodes(struct adviser *a, const pe_rsc *r)
{
    for (uint32_t i = 0; i < a->s->nodes.n; i++) {
        const pe_node *n = a->s->nodes.v[i];
        const pe_node *upstream = health_upstream_node(n);

        if (upstream != nullptr && (pe_bundled(r) || (!pe_is_bundle_node(n) && may_run_on(a, r, n)))) {
            advise(
                a, "health-check-not-run", configured_id(r), nullptr,
                "%s has a health check, but %s runs Pacemaker, which ignores it. There a start does not wait "
                "for the check, and a service that hangs is not noticed.",
                configured_id(r), upstream->name);
            return;
        }
    }
}

static void check_health_check(struct adviser *a, const pe_rsc *r)
{
    const char *flaw = health_flaw_of(r);

    if (flaw != nullptr) {
        advise(a, "bad-health-check", configured_id(r), nullptr,
               "The health check of %s is ignored, because %s. An example is "
               "health-check=http://127.0.0.1:8080/healthz.",
               configured_id(r), flaw);
    } else if (health_url_of(r) != nullptr) {
        check_inheritance(a, r);
        check_nodes(a, r);
    }
}

/* ---- addresses ---- */

static bool reads_attribute(const xmlNode *element, const char *name)
{
    xml_foreach(child, element, nullptr) {
        if (reads_attribute(child, name)) {
            return true;
        }
    }
    return same_text(xml_get(element, "attribute"), name) ||
           same_text(xml_get(element, "score-attribute"), name);
}

/* Whoever has one such rule knows of the danger. Which resources it keeps in reach is not judged. */
static bool minds_connectivity(struct adviser *a)
{
    for (guint i = 0; i < a->primitives->len; i++) {
        pe_rsc *r = g_ptr_array_index(a->primitives, i);
        const char *attribute = ping_attribute(a, r);

        if (same_text(r->type, "ethmonitor") || g_str_has_prefix(text_or(attribute, ""), "#health") ||
            (attribute != nullptr && reads_attribute(cib_section(a->cib, "constraints"), attribute))) {
            return true;
        }
    }
    return false;
}

static bool is_movable_address(const struct adviser *a, const pe_rsc *r)
{
    static const char *const agents[] = {"IPaddr2", "IPaddr", "IPv6addr", nullptr};
    unsigned nodes = 0;

    if (!same_text(r->class, "ocf") || !g_strv_contains(agents, r->type) || pe_is_clone(pe_top(r))) {
        return false;
    }
    for (guint i = 0; i < a->members->len; i++) {
        nodes += may_run_on(a, r, g_ptr_array_index(a->members, i));
    }
    return nodes > 1;
}

void advise_on_health(struct adviser *a)
{
    bool is_minded = minds_connectivity(a);

    for (guint i = 0; i < a->primitives->len; i++) {
        const pe_rsc *r = g_ptr_array_index(a->primitives, i);

        check_health_check(a, r);
        if (!is_minded && is_movable_address(a, r)) {
            advise(a, "no-connectivity-rule", configured_id(r), nullptr,
                   "The address %s stays on a node whose cable is pulled, unless corosync has no other link. "
                   "Add a clone of ocf:pacemaker:ping for the router, and a location rule on pingd.",
                   configured_id(r));
        }
    }
}
