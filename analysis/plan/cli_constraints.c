/* The location constraints of crm_resource --move and --ban (cli_constraints.h). */
#include "analysis/plan/cli_constraints.h"

#include <string.h>

#include "lib/common/text.h"
#include "lib/common/score.h"
#include "lib/common/xml/xml.h"

char *cli_prefer_id(const char *resource)
{
    return g_strconcat(CLI_PREFER, resource, NULL);
}

char *cli_ban_id(const char *resource, const char *node)
{
    return g_strconcat(CLI_BAN, resource, "-on-", node, NULL);
}

struct ids {
    const char *location, *rule, *expression, *date;
};

static xmlNode *add_location(xmlNode *parent, struct ids ids, const char *score,
                             const struct cli_constraint *c)
{
    xmlNode *location = xml_add(parent, "rsc_location");

    xml_set(location, "id", ids.location);
    xml_set(location, "rsc", c->resource);
    xml_set(location, "role", c->role);
    if (c->end == NULL) {
        xml_set(location, "node", c->node);
        xml_set(location, "score", score);
        return location;
    }
    xmlNode *rule = xml_add(location, "rule");
    xmlNode *expression = xml_add(rule, "expression");
    xmlNode *date = xml_add(rule, "date_expression");

    xml_set(rule, "id", ids.rule);
    xml_set(rule, "score", score);
    xml_set(rule, "boolean-op", "and");
    xml_set(expression, "id", ids.expression);
    xml_set(expression, "attribute", "#uname");
    xml_set(expression, "operation", "eq");
    xml_set(expression, "value", c->node);
    xml_set(expression, "type", "string");
    xml_set(date, "id", ids.date);
    xml_set(date, "operation", "lt");
    xml_set(date, "end", c->end);
    return location;
}

xmlNode *cli_add_prefer(xmlNode *parent, const struct cli_constraint *c)
{
    g_autofree char *id = cli_prefer_id(c->resource);
    g_autofree char *rule = g_strconcat(CLI_PREFER "rule-", c->resource, NULL);
    g_autofree char *expression = g_strconcat(CLI_PREFER "expr-", c->resource, NULL);
    g_autofree char *date = g_strconcat(CLI_PREFER "lifetime-end-", c->resource, NULL);

    return add_location(parent, (struct ids){id, rule, expression, date}, "INFINITY", c);
}

xmlNode *cli_add_ban(xmlNode *parent, const char *id, const struct cli_constraint *c)
{
    g_autofree char *rule = g_strconcat(id, "-rule", NULL);
    g_autofree char *expression = g_strconcat(id, "-expr", NULL);
    g_autofree char *date = g_strconcat(id, "-lifetime", NULL);
    xmlNode *location = add_location(parent, (struct ids){id, rule, expression, date}, "-INFINITY", c);

    /* Schedulers ignore the role of a constraint that has a rule, so the ban would stop the instance. */
    if (c->end != NULL && c->role != NULL && role_parse(c->role) == ROLE_PROMOTED) {
        xml_set(xml_first(location, "rule"), "role", c->role);
    }
    return location;
}

static bool rule_names_node(const xmlNode *location, const char *node)
{
    xml_foreach(rule, location, "rule") {
        xml_foreach(expression, rule, "expression") {
            if (same_text(xml_get(expression, "attribute"), "#uname") &&
                same_name(xml_get(expression, "value"), node)) {
                return true;
            }
        }
    }
    return false;
}

static bool names_node(const xmlNode *location, const char *node)
{
    const char *at = xml_get(location, "node");

    return at != NULL ? same_name(at, node) : rule_names_node(location, node);
}

/* When the shells group or clone a resource, its constraint keeps its id and names the group or clone. It
 * then belongs to both. */
static bool belongs_to(const xmlNode *location, const char *id, const char *resource)
{
    g_autofree char *preference = cli_prefer_id(resource), *ban_stem = cli_ban_id(resource, "");

    return same_text(xml_get(location, "rsc"), resource) || same_text(id, preference) ||
           (g_str_has_prefix(id, ban_stem) && names_node(location, id + strlen(ban_stem)));
}

bool cli_constraint_is_for(const xmlNode *location, const char *resource, const char *node)
{
    const char *id = text_or(xml_id(location), "");

    if (!g_str_has_prefix(id, CLI_PREFER) && !g_str_has_prefix(id, CLI_BAN)) {
        return false;
    }
    if (resource != NULL && !belongs_to(location, id, resource)) {
        return false;
    }
    return node == NULL || names_node(location, node);
}
