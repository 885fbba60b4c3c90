/* What was switched on for a while, or failed once, and still keeps the cluster from recovering. */
#include "analysis/advice/parts.h"

/* The pair that sets it to that value without a rule, which would end it; or NULL. */
static const xmlNode *switched(const xmlNode *parent, const char *element, const char *name, bool value)
{
    xml_foreach(set, parent, element) {
        const xmlNode *pair = xml_find(set, "nvpair", "name", name);

        if (xml_id(pair) != NULL && xml_first(set, "rule") == NULL) {
            return bool_parse(xml_get(pair, "value")) == value ? pair : NULL;
        }
    }
    return NULL;
}

static void check_unmanaged(struct adviser *a, const xmlNode *owner, const char *name, const char *whom)
{
    static const char *const settings[] = {[false] = "is-managed", [true] = "maintenance"};

    for (int value = false; value <= true; value++) {
        const xmlNode *pair = switched(owner, "meta_attributes", settings[value], value);

        if (pair != NULL) {
            advise(a, "unmanaged", name, only_if(AFTER_WORK_BY_HAND, deletion(a, pair)),
                   "%s has %s=%s: the cluster does not recover %s.", name, settings[value],
                   value ? "true" : "false", whom);
        }
    }
}

/* The management tools leave such a value behind when they end a member's own maintenance. */
static void check_override(struct adviser *a, const xmlNode *member, const char *name, bool pausing)
{
    const xmlNode *own = switched(member, "meta_attributes", name, !pausing);

    for (const xmlNode *above = member->parent; own != NULL && xml_id(above) != NULL; above = above->parent) {
        if (switched(above, "meta_attributes", name, pausing) != NULL) {
            advise(a, "unmanaged", xml_id(member), deletion(a, own),
                   "%s has %s=%s, which overrides %s=%s of %s. Is that meant?", xml_id(member), name,
                   pausing ? "false" : "true", name, pausing ? "true" : "false", xml_id(above));
            return;
        }
    }
}

static void check_resources(struct adviser *a, const xmlNode *parent)
{
    xml_foreach(rsc, parent, NULL) {
        if (xml_id(rsc) != NULL) {
            check_unmanaged(a, rsc, xml_id(rsc), xml_is(rsc, "primitive") ? "it" : "what inherits that");
            check_override(a, rsc, "maintenance", true);
            check_override(a, rsc, "is-managed", false);
            check_resources(a, rsc);
        }
    }
}

static void check_node(struct adviser *a, const pe_node *n)
{
    static const struct {
        const char *attribute, *advice, *outcome;
    } modes[] = {
        {"standby", "standby", "no service can fail over to it"},
        {"maintenance", "maintenance", "what runs there is not recovered"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(modes); i++) {
        const char *name = modes[i].attribute;
        bool transient =
            switched(xml_first(n->state, "transient_attributes"), "instance_attributes", name, true);

        if (bool_true(pe_attr(n, name))) {
            advise(a, modes[i].advice, n->name,
                   cure(a, REMEDY_NODE_ATTRIBUTE, .node = n->name, .name = name, .value = "off",
                        .is_transient = transient),
                   "%s is in %s: %s.", n->name, name, modes[i].outcome);
        }
    }
}

static const char *age_words(struct adviser *a, time_t when)
{
    long long hours = (a->s->now.epoch - when) / 3600;

    if (when <= 0 || hours < 2) {
        return "";
    }
    return hours < 48 ? words(a, " %lld hours ago", hours) : words(a, " %lld days ago", hours / 24);
}

static void check_failures(struct adviser *a, pe_rsc *r, pe_node *n)
{
    const char *id = configured_id(r);
    time_t last = 0;

    if (r->threshold > 0 && r->failure_timeout == 0 && !r->fail_ignored &&
        pe_fail_count(a->s, r, n, &last, PE_FC_EFFECTIVE, NULL) >= r->threshold) {
        advise(a, "old-failure", id, cure(a, REMEDY_CLEANUP, .resource = id, .node = n->name),
               "%s failed on %s%s and has no failure-timeout: its fail count keeps it from that node, even "
               "after a repair. Clean up when that is fixed.",
               id, n->name, age_words(a, last));
    }
}

void advise_on_leftovers(struct adviser *a)
{
    if (a->s->maintenance_mode) {
        advise(a, "maintenance", "maintenance-mode",
               cure(a, REMEDY_OPTION, .name = "maintenance-mode", .value = "false"),
               "maintenance-mode is on: nothing is monitored or recovered.");
    }
    check_unmanaged(a, cib_section(a->cib, "rsc_defaults"), "rsc_defaults", "the resources that inherit it");
    check_resources(a, cib_section(a->cib, "resources"));
    for (uint32_t i = 0; i < a->s->nodes.n; i++) {
        pe_node *n = a->s->nodes.v[i];

        check_node(a, n);
        for (guint k = 0; k < a->primitives->len && !(n->failures_parsed && n->failures.n == 0); k++) {
            check_failures(a, g_ptr_array_index(a->primitives, k), n);
        }
    }
}
