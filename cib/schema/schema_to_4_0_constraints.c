/* The constraints of schema 4.0 instead of 3.10 (cib.md §1.13): one rule in a location, no lifetime, a ban in
 * place of a ping node, nothing about resources that were dropped. Pure. */
#include "cib/schema/schema_to_4_0.h"

#include <string.h>

static xmlNode *constraints_of(const struct upgrade *u)
{
    return xml_first(u->configuration, "constraints");
}

static void move(xmlNode *node, xmlNode *to)
{
    xmlUnlinkNode(node);
    xmlAddChild(to, node);
}

static void drop_comments(xmlNode *parent)
{
    for (xmlNode *child = parent->children, *next; child != NULL; child = next) {
        next = child->next;
        if (child->type != XML_ELEMENT_NODE) {
            xml_free(child);
        }
    }
}

void upgrade_ping_nodes(struct upgrade *u)
{
    xml_foreach(node, xml_first(u->configuration, "nodes"), "node") {
        if (g_strcmp0(xml_get(node, "type"), "ping") != 0) {
            continue;
        }
        xmlNode *ban = xml_add(constraints_of(u), "rsc_location");

        xml_set(node, "type", "member");
        xml_setf(ban, "id", SCHEMA_4_0_ID "ping-node-ban-%s", xml_get(node, "uname"));
        xml_set(ban, "rsc-pattern", ".*");
        xml_set(ban, "node", xml_get(node, "uname"));
        xml_set(ban, "score", "-INFINITY");
        xml_set(ban, "resource-discovery", "never");
    }
}

/* ---- locations with several rules ---- */

static void point_permissions_to(struct upgrade *u, const char *id, const char *xpath)
{
    xml_foreach(role, xml_first(u->configuration, "acls"), "acl_role") {
        xml_foreach(permission, role, "acl_permission") {
            if (g_strcmp0(xml_get(permission, "reference"), id) == 0) {
                upgrade_rename_attribute(permission, "reference", "xpath");
                xml_set(permission, "xpath", xpath);
            }
        }
    }
}

/* The sets and the lifetime are defined in the first part. */
static xmlNode *add_part(xmlNode *location, const xmlNode *rule, unsigned number)
{
    xmlNode *part = xml_add(location->parent, "rsc_location");

    xmlAddPrevSibling(location, part);
    xml_copy_attrs(part, location);
    xml_setf(part, "id", SCHEMA_4_0_ID "%s-%u", xml_id(location), number);
    xml_foreach(child, location, NULL) {
        if (child == rule) {
            xml_add_copy(part, child);
        } else if (!xml_is(child, "rule")) {
            xmlNode *shared = xml_add_copy(part, child);

            if (number > 1) {
                schema_mark_copy(shared);
            }
        }
    }
    return part;
}

static void split_location(struct upgrade *u, xmlNode *location)
{
    g_autoptr(GString) xpath = g_string_new("//*[");
    unsigned number = 0;

    xml_foreach(rule, location, "rule") {
        const xmlNode *part = add_part(location, rule, ++number);

        g_string_append_printf(xpath, "%s@id = '%s'", number > 1 ? " or " : "", xml_id(part));
    }
    g_string_append_c(xpath, ']');
    point_permissions_to(u, xml_id(location), xpath->str);
    xml_free(location);
}

void upgrade_split_locations(struct upgrade *u)
{
    for (xmlNode *location = xml_first(constraints_of(u), "rsc_location"), *next; location != NULL;
         location = next) {
        const xmlNode *rule = xml_first(location, "rule");

        next = xml_next(location, "rsc_location");
        if (rule != NULL && xml_next(rule, "rule") != NULL) {
            split_location(u, location);
        }
    }
}

/* ---- lifetimes ---- */

static xmlNode *add_rule(xmlNode *parent, const char *owner, const char *what)
{
    xmlNode *rule = xml_add(parent, "rule");

    xml_setf(rule, "id", SCHEMA_4_0_ID "%s-%s", owner, what);
    return rule;
}

static void add_node_rule(xmlNode *parent, xmlNode *location)
{
    xmlNode *rule = add_rule(parent, xml_id(location), "node-score-rule");
    xmlNode *expression = xml_add(rule, "expression");

    xml_set(rule, "score", xml_get(location, "score"));
    xml_setf(expression, "id", "%s-expr", xml_id(rule));
    xml_set(expression, "attribute", "#uname");
    xml_set(expression, "operation", "eq");
    xml_set(expression, "value", xml_get(location, "node"));
    xml_unset(location, "node");
    xml_unset(location, "score");
}

static void join_lifetime(struct upgrade *u, xmlNode *location, xmlNode *lifetime)
{
    xmlNode *own = xml_first(location, "rule"), *first = xml_first(lifetime, "rule");
    xmlNode *both = add_rule(location, xml_id(location), "lifetime-and-rule"), *any = both;

    xml_set(both, "boolean-op", "and");
    if (own != NULL) {
        move(own, both);
    } else {
        add_node_rule(both, location);
    }
    if (first != NULL && xml_next(first, "rule") != NULL) {
        any = add_rule(both, xml_id(location), "lifetime-or-rule");
        xml_set(any, "boolean-op", "or");
    }
    while (xml_first(lifetime, "rule") != NULL) {
        move(xml_first(lifetime, "rule"), any);
    }
    xml_free(lifetime);
    drop_comments(location);
    /* Upstream leaves the score in the inner rule, where it does not count, and all nodes must agree. */
    upgrade_warn(u,
                 "Constraint %s has no effect until rule %s, which replaces its lifetime, is given the "
                 "score and role of the first rule in it",
                 xml_id(location), xml_id(both));
}

static bool has_doomed_lifetime(const xmlNode *constraint)
{
    return !xml_is(constraint, "rsc_location") && xml_first(constraint, "lifetime") != NULL;
}

/* The ids of the rules that are referred to from anywhere but the lifetimes that are dropped. */
static GHashTable *rules_in_use(const struct upgrade *u)
{
    GHashTable *used = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    xmlNode *node = u->configuration;

    while (node != NULL) {
        if (xml_is(node, "rule") && schema_is_copy(node)) {
            g_hash_table_add(used, g_strdup(xml_id(node)));
        }
        node = xml_is(node, "lifetime") && has_doomed_lifetime(node->parent)
                   ? schema_walk_past(node, u->configuration)
                   : schema_walk(node, u->configuration);
    }
    return used;
}

/* Upstream also keeps a rule that its own lifetime refers to. */
static bool refers_to(const xmlNode *lifetime, const char *id)
{
    for (const xmlNode *node = lifetime; node != NULL; node = schema_walk(node, lifetime)) {
        if (schema_is_copy(node) && g_strcmp0(xml_id(node), id) == 0) {
            return true;
        }
    }
    return false;
}

/* A rule of a location that matches no resource. */
static xmlNode *add_shelter(xmlNode *constraints)
{
    xmlNode *location = xml_add(constraints, "rsc_location"), *rule;

    xml_set(location, "id", SCHEMA_4_0_ID "coloc-order-lifetime-rules");
    xml_set(location, "rsc-pattern", "a^");
    rule = add_rule(location, "coloc-order-lifetime-rules", "rule");
    xml_set(rule, "score", "-INFINITY");
    return rule;
}

void upgrade_lifetimes(struct upgrade *u)
{
    g_autoptr(GHashTable) used = rules_in_use(u);
    xmlNode *shelter = NULL;

    xml_foreach(constraint, constraints_of(u), NULL) {
        xmlNode *lifetime = xml_first(constraint, "lifetime");

        if (has_doomed_lifetime(constraint)) {
            xml_foreach(rule, lifetime, "rule") {
                bool needed = g_hash_table_contains(used, xml_id(rule)) || refers_to(lifetime, xml_id(rule));

                if (needed && !schema_is_copy(rule)) {
                    shelter = shelter != NULL ? shelter : add_shelter(constraints_of(u));
                    xml_add_copy(shelter, rule);
                }
            }
            upgrade_warn(u, "Dropping the lifetime of constraint %s: the constraint now always applies",
                         xml_id(constraint));
            xml_free(lifetime);
        } else if (lifetime != NULL) {
            join_lifetime(u, constraint, lifetime);
        }
    }
}

/* ---- resources that were dropped ---- */

/* Whether any set is left. */
static bool prune_sets(struct upgrade *u, xmlNode *constraint, GHashTable *dropped)
{
    for (xmlNode *set = xml_first(constraint, "resource_set"), *next; set != NULL; set = next) {
        next = xml_next(set, "resource_set");
        for (xmlNode *ref = xml_first(set, "resource_ref"), *following; ref != NULL; ref = following) {
            following = xml_next(ref, "resource_ref");
            if (g_hash_table_contains(dropped, xml_id(ref))) {
                upgrade_warn(u, "Dropping resource %s from constraint %s", xml_id(ref), xml_id(constraint));
                xml_free(ref);
            }
        }
        if (xml_first(set, "resource_ref") == NULL) {
            xml_free(set);
        }
    }
    return xml_first(constraint, "resource_set") != NULL;
}

static bool names_dropped(const xmlNode *constraint, GHashTable *dropped)
{
    static const char *const attributes[] = {"rsc", "with-rsc", "first", "then"};

    for (size_t i = 0; i < G_N_ELEMENTS(attributes); i++) {
        const char *id = xml_get(constraint, attributes[i]);

        if (id != NULL && g_hash_table_contains(dropped, id)) {
            return true;
        }
    }
    return false;
}

void upgrade_prune_constraints(struct upgrade *u, GHashTable *dropped)
{
    for (xmlNode *constraint = xml_first(constraints_of(u), NULL), *next; constraint != NULL;
         constraint = next) {
        bool has_sets = xml_first(constraint, "resource_set") != NULL;

        next = xml_next(constraint, NULL);
        if (has_sets ? !prune_sets(u, constraint, dropped) : names_dropped(constraint, dropped)) {
            upgrade_warn(u, "Dropping constraint %s, which is about a dropped resource", xml_id(constraint));
            xml_free(constraint);
        }
    }
}
