/* The configuration's syntax of schema 4.0 instead of 3.10 (cib.md §1.13). Every node transforms its own
 * copy, so the result must be that of Pacemaker 3.0 to the byte, with its ids, its order and its oddities.
 * Whatever is lost or changes its meaning gets a warning. Pure. */
#include "cib/schema/schema_to_4_0.h"

#include <math.h>
#include <stdarg.h>
#include <string.h>
#include <libxml/xpath.h>

void upgrade_warn(struct upgrade *u, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    char *text = g_strdup_vprintf(format, arguments);

    va_end(arguments);
    if (g_hash_table_add(u->warned, text) && u->warn != NULL) {
        u->warn(u->arg, text);
    }
}

void upgrade_rename_attribute(xmlNode *node, const char *from, const char *to)
{
    xmlAttr *attribute = xmlHasProp(node, (const xmlChar *)from);

    if (attribute != NULL) {
        xmlNodeSetName((xmlNode *)attribute, (const xmlChar *)to);
    }
}

static bool has_value(const xmlNode *node, const char *attribute, const char *value)
{
    return g_strcmp0(xml_get(node, attribute), value) == 0;
}

/* The status has no schema, so anything may be missing there. */
static const char *shown(const char *text)
{
    return text != NULL ? text : "(none)";
}

/* ---- sets of name/value pairs ---- */

static bool is_set(const xmlNode *node)
{
    return xml_is(node, "cluster_property_set") || xml_is(node, "instance_attributes") ||
           xml_is(node, "meta_attributes") || xml_is(node, "utilization");
}

/* Numbers are read as XPath reads them: one with a plus sign is none. */
static double number_of(const char *text)
{
    return xmlXPathCastStringToNumber((const xmlChar *)text);
}

struct ranked {
    xmlNode *set;
    enum { RANK_NO_NUMBER, RANK_MINUS_INFINITY, RANK_NUMBER, RANK_INFINITY, RANK_BOOTSTRAP } rank;
    double score;
};

static struct ranked ranked(xmlNode *set)
{
    const char *text = xml_get(set, "score");
    double score = text != NULL ? number_of(text) : 0;

    if (xml_is(set, "cluster_property_set") && has_value(set, "id", "cib-bootstrap-options")) {
        return (struct ranked){set, RANK_BOOTSTRAP, 0};
    }
    if (has_value(set, "score", "INFINITY") || has_value(set, "score", "+INFINITY")) {
        return (struct ranked){set, RANK_INFINITY, 0};
    }
    if (isnan(score)) {
        return (struct ranked){
            set, has_value(set, "score", "-INFINITY") ? RANK_MINUS_INFINITY : RANK_NO_NUMBER, 0};
    }
    return (struct ranked){set, RANK_NUMBER, score};
}

static gint by_falling_rank(gconstpointer a, gconstpointer b)
{
    const struct ranked *x = a, *y = b;

    if (x->rank != y->rank) {
        return x->rank > y->rank ? -1 : 1;
    }
    return (x->score < y->score) - (x->score > y->score);
}

/* The sets go behind their siblings, in the order in which they count. GLib's sort is stable. */
static void sort_sets(xmlNode *parent)
{
    g_autoptr(GArray) sets = g_array_new(FALSE, FALSE, sizeof(struct ranked));

    xml_foreach(child, parent, NULL) {
        if (is_set(child)) {
            struct ranked entry = ranked(child);

            g_array_append_val(sets, entry);
        }
    }
    g_array_sort(sets, by_falling_rank);
    for (guint i = 0; i < sets->len; i++) {
        xmlNode *set = g_array_index(sets, struct ranked, i).set;

        xmlUnlinkNode(set);
        xmlAddChild(parent, set);
    }
}

static void convert_option(xmlNode *pair)
{
    static const char *const renamed[][2] = {
        {"crmd-integration-timeout", "join-integration-timeout"},
        {"crmd-finalization-timeout", "join-finalization-timeout"},
        {"crmd-transition-delay", "transition-delay"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(renamed); i++) {
        if (has_value(pair, "name", renamed[i][0])) {
            xml_set(pair, "name", renamed[i][1]);
        }
    }
    if (has_value(pair, "name", "stonith-action") && has_value(pair, "value", "poweroff")) {
        xml_set(pair, "value", "off");
    }
}

static bool is_unsupported(const xmlNode *pair, const xmlNode *set)
{
    static const char *const of_resources[] = {"primitive", "template", "group",        "clone",
                                               "master",    "bundle",   "rsc_defaults", NULL};

    if (xml_is(set, "cluster_property_set")) {
        return has_value(pair, "name", "remove-after-stop");
    }
    if (!xml_is(set, "meta_attributes")) {
        return false;
    }
    if (xml_is(set->parent, "op") || xml_is(set->parent, "op_defaults")) {
        return has_value(pair, "name", "can_fail") || has_value(pair, "name", "role_after_failure");
    }
    return g_strv_contains(of_resources, xml_name(set->parent)) && has_value(pair, "name", "restart-type");
}

/* NULL: the pair stays. names: those of the pairs before it that stay. */
static const char *why_dropped(const xmlNode *pair, GHashTable *names)
{
    const char *name = xml_get(pair, "name");

    if (name == NULL) {
        return NULL;
    }
    if (xml_get(pair, "value") == NULL) {
        return "it has no value";
    }
    if (is_unsupported(pair, pair->parent)) {
        return "schema 4.0 does not support it";
    }
    return g_hash_table_add(names, g_strdup(name)) ? NULL : "an earlier pair of the set has the same name";
}

static void convert_pairs(struct upgrade *u, xmlNode *set)
{
    g_autoptr(GHashTable) names = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);

    for (xmlNode *pair = xml_first(set, "nvpair"), *next; pair != NULL; pair = next) {
        next = xml_next(pair, "nvpair");
        if (xml_is(set, "cluster_property_set")) {
            convert_option(pair);
        }
        const char *reason = why_dropped(pair, names);

        if (reason != NULL) {
            upgrade_warn(u, "Dropping %s (nvpair %s) from %s: %s", xml_get(pair, "name"), shown(xml_id(pair)),
                         shown(xml_id(set)), reason);
            xml_free(pair);
        }
    }
}

/* ---- single elements ---- */

static void convert_master(xmlNode *master)
{
    xmlNode *meta = xml_add(master, "meta_attributes"), *pair = xml_add(meta, "nvpair");

    xmlNodeSetName(master, (const xmlChar *)"clone");
    xml_setf(meta, "id", SCHEMA_4_0_ID "promotable-legacy-%s-meta_attributes", xml_id(master));
    xml_set(meta, "score", "INFINITY");
    xml_setf(pair, "id", "%s-promotable", xml_id(meta));
    xml_set(pair, "name", "promotable");
    xml_set(pair, "value", "true");
    if (master->children != meta) {
        xmlAddPrevSibling(master->children, meta);
    }
}

static void drop_high_levels(struct upgrade *u, xmlNode *topology)
{
    for (xmlNode *level = xml_first(topology, "fencing-level"), *next; level != NULL; level = next) {
        next = xml_next(level, "fencing-level");
        if (number_of(xml_get(level, "index")) > 9) {
            upgrade_warn(u, "Dropping fencing level %s: its index is above 9", xml_id(level));
            xml_free(level);
        }
    }
}

static void convert_element(struct upgrade *u, xmlNode *node)
{
    if (xml_is(node, "master")) {
        convert_master(node);
    } else if (xml_is(node, "docker") || xml_is(node, "podman")) {
        upgrade_rename_attribute(node, "masters", "promoted-max");
    } else if (xml_is(node, "fencing-topology")) {
        drop_high_levels(u, node);
    } else if (xml_is(node, "date_spec") && xml_get(node, "moon") != NULL) {
        upgrade_warn(u, "Dropping moon from date_spec %s: it now matches in every phase", xml_id(node));
        xml_unset(node, "moon");
    }
}

/* ---- resources that are no longer supported ---- */

/* NULL: the primitive or template stays. */
static const char *unsupported_class(const xmlNode *rsc, GHashTable *ids)
{
    const char *template = xml_get(rsc, "template");
    const xmlNode *source = template != NULL ? g_hash_table_lookup(ids, template) : rsc;

    return has_value(source, "class", "nagios") || has_value(source, "class", "upstart")
               ? xml_get(source, "class")
               : NULL;
}

static bool is_collective(const xmlNode *node)
{
    return xml_is(node, "group") || xml_is(node, "clone");
}

static bool keeps_a_member(const xmlNode *collective, GHashTable *ids)
{
    for (const xmlNode *node = collective; node != NULL; node = schema_walk(node, collective)) {
        if (xml_is(node, "primitive") && unsupported_class(node, ids) == NULL) {
            return true;
        }
    }
    return false;
}

static bool must_go(struct upgrade *u, const xmlNode *node, GHashTable *ids)
{
    bool is_agent = xml_is(node, "primitive") || xml_is(node, "template");

    if (is_agent && unsupported_class(node, ids) != NULL) {
        upgrade_warn(u, "Dropping %s %s: schema 4.0 does not support the class %s", xml_name(node),
                     xml_id(node), unsupported_class(node, ids));
    } else if (is_collective(node) && !keeps_a_member(node, ids)) {
        upgrade_warn(u, "Dropping %s %s: none of its members is left", xml_name(node), xml_id(node));
    } else if (xml_is(node, "bundle") && xml_first(node, "rkt") != NULL) {
        const char *inner = xml_id(xml_first(node, "primitive"));

        upgrade_warn(u, "Dropping bundle %s%s%s: schema 4.0 does not support rkt", xml_id(node),
                     inner != NULL ? " with its primitive " : "", inner != NULL ? inner : "");
    } else {
        return false;
    }
    return true;
}

/* As upstream, this leaves the constraints on a dropped template, and on the primitive in a dropped bundle.
 * The result is then invalid and is not used. */
static void drop_resources(struct upgrade *u)
{
    xmlNode *resources = xml_first(u->configuration, "resources");
    g_autoptr(GHashTable) ids = schema_index_ids(resources);
    g_autoptr(GHashTable) dropped = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GPtrArray) doomed = g_ptr_array_new();

    for (xmlNode *node = resources; node != NULL; node = schema_walk(node, resources)) {
        if (must_go(u, node, ids)) {
            g_ptr_array_add(doomed, node);
            if (!xml_is(node, "template")) {
                g_hash_table_add(dropped, g_strdup(xml_id(node)));
            }
        }
    }
    /* children before their parents */
    for (guint i = doomed->len; i > 0; i--) {
        xml_free(doomed->pdata[i - 1]);
    }
    upgrade_prune_constraints(u, dropped);
}

/* ---- access control ---- */

static void warn_of_permissions(struct upgrade *u)
{
    xml_foreach(role, xml_first(u->configuration, "acls"), "acl_role") {
        xml_foreach(permission, role, "acl_permission") {
            if (xml_get(permission, "xpath") != NULL) {
                upgrade_warn(u, "Check that acl_permission %s still matches what it should after the upgrade",
                             xml_id(permission));
            }
        }
    }
}

/* The former masters are the clones that convert_master() has marked. */
static void follow_masters(xmlNode *permission)
{
    const char *attribute = xml_get(permission, "attribute");
    g_autofree char *having = attribute != NULL ? g_strdup_printf("[@%s]", attribute) : g_strdup("");

    upgrade_rename_attribute(permission, "object-type", "xpath");
    xml_setf(permission, "xpath", "//clone[meta_attributes[starts-with(@id, '%s')]]%s",
             SCHEMA_4_0_ID "promotable-legacy-", having);
    xml_unset(permission, "attribute");
}

static void fix_permissions(struct upgrade *u)
{
    g_autoptr(GHashTable) ids = g_hash_table_new(g_str_hash, g_str_equal);

    /* as upstream, this counts the entry of a tag for its resource */
    for (xmlNode *node = u->configuration; node != NULL; node = schema_walk(node, u->configuration)) {
        if (xml_id(node) != NULL) {
            g_hash_table_add(ids, (char *)xml_id(node));
        }
    }
    xml_foreach(role, xml_first(u->configuration, "acls"), "acl_role") {
        xml_foreach(permission, role, "acl_permission") {
            const char *id = xml_get(permission, "reference");

            if (has_value(permission, "object-type", "master")) {
                follow_masters(permission);
            } else if (id != NULL && !g_hash_table_contains(ids, id)) {
                upgrade_warn(u, "acl_permission %s now matches nothing: %s was dropped", xml_id(permission),
                             id);
                upgrade_rename_attribute(permission, "reference", "xpath");
                xml_set(permission, "xpath", "/*[false()]");
            }
        }
    }
}

int schema_to_4_0(xmlNode *cib, schema_warn_fn warn, void *arg)
{
    g_autoptr(GHashTable) warned = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    struct upgrade u = {xml_first(cib, "configuration"), warn, arg, warned};
    int rc = schema_expand_references(u.configuration);

    if (rc != 0) {
        return rc;
    }
    warn_of_permissions(&u);
    /* the sets in the status, too */
    for (xmlNode *node = cib; node != NULL; node = schema_walk(node, cib)) {
        sort_sets(node);
        if (is_set(node)) {
            convert_pairs(&u, node);
        }
    }
    for (xmlNode *node = u.configuration; node != NULL; node = schema_walk(node, u.configuration)) {
        convert_element(&u, node);
    }
    upgrade_split_locations(&u);
    upgrade_ping_nodes(&u);
    upgrade_lifetimes(&u);
    drop_resources(&u);
    schema_restore_references(u.configuration);
    fix_permissions(&u);
    return 0;
}
