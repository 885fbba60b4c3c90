/* Constraints that name a role, or its action, for a resource that is not promotable. */
#include "analysis/advice/parts.h"

static bool lacks_roles(const struct adviser *a, const char *id)
{
    const pe_rsc *r = id != NULL ? pe_rsc_by_id(a->s, id) : NULL; /* none for a tag or a template */

    if (r != NULL && r->variant == PE_BUNDLE) {
        return r->bundle->child == NULL || !r->bundle->child->promotable;
    }
    return r != NULL && !pe_top(r)->promotable;
}

static void report(struct adviser *a, const xmlNode *constraint, const char *id, const char *name,
                   const char *value)
{
    advise(
        a, "impossible-role", text_or(xml_id(constraint), id), NULL,
        "The constraint %s has %s=%s for %s, which is not promotable, so it does not do what it says. Delete "
        "that attribute, or name the promotable clone instead.",
        text_or(xml_id(constraint), "without id"), name, value, id);
}

/* element: the constraint or a part of it, whose attribute of that name is for the resource. */
static void check_role(struct adviser *a, const xmlNode *constraint, const xmlNode *element, const char *name,
                       const char *id)
{
    const char *value = xml_get(element, name);
    /* a location takes the unpromoted role for any */
    bool is_special = role_parse(value) == ROLE_PROMOTED ||
                      (role_parse(value) == ROLE_UNPROMOTED && !xml_is(constraint, "rsc_location"));

    if (is_special && lacks_roles(a, id)) {
        report(a, constraint, id, name, value);
    }
}

static void check_action(struct adviser *a, const xmlNode *constraint, const xmlNode *element,
                         const char *name, const char *id)
{
    const char *value = xml_get(element, name);

    if ((same_text(value, "promote") || same_text(value, "demote")) && lacks_roles(a, id)) {
        report(a, constraint, id, name, value);
    }
}

static void check_constraint(struct adviser *a, const xmlNode *c)
{
    bool inherits_action = xml_get(c, "then-action") == NULL;

    check_role(a, c, c, "role", xml_get(c, "rsc"));
    check_role(a, c, c, "rsc-role", xml_get(c, "rsc"));
    check_role(a, c, c, "with-rsc-role", xml_get(c, "with-rsc"));
    check_action(a, c, c, "first-action", xml_get(c, "first"));
    check_action(a, c, c, "then-action", xml_get(c, "then"));
    if (inherits_action && same_text(xml_get(c, "first-action"), "promote") &&
        lacks_roles(a, xml_get(c, "then"))) {
        advise(a, "impossible-role", text_or(xml_id(c), "ordering"),
               xml_id(c) != NULL
                   ? edit(a, REMEDY_MODIFY, "<rsc_order id=\"%s\" then-action=\"start\"/>", xml_id(c))
                   : NULL,
               "The ordering %s has no then-action, so it takes promote from its first-action. But %s is not "
               "promotable, and its start does not wait.",
               text_or(xml_id(c), "without id"), xml_get(c, "then"));
    }
    xml_foreach(rule, c, "rule") {
        check_role(a, c, rule, "role", xml_get(c, "rsc"));
    }
    xml_foreach(set, c, "resource_set") {
        xml_foreach(member, set, "resource_ref") {
            check_role(a, c, set, "role", xml_id(member));
            check_action(a, c, set, "action", xml_id(member));
        }
    }
}

void advise_on_roles(struct adviser *a)
{
    xml_foreach(constraint, cib_section(a->cib, "constraints"), NULL) {
        check_constraint(a, constraint);
    }
}
