/* Constraints on roles that will not do what they say: the resource is not promotable, or its promoted
 * instance would not follow. */
#include "analysis/advice/parts.h"

#include "pengine/fitness.h"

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

/* A dependent that cannot run on the primary's node lowers the primary's score to 1, and a tie keeps the
 * primary where it is. */
static bool has_only_tying_replicas(pe_sched *s, const pe_rsc *clone)
{
    g_autoptr(GArray) ratings = pe_ratings(s, clone);
    int best = 0;

    for (guint i = 0; i < ratings->len; i++) {
        const struct pe_rating *one = &g_array_index(ratings, struct pe_rating, i);

        if (one->fitness == PE_FIT && pe_state(one->instance, true) != ROLE_PROMOTED) {
            best = MAX(best, one->score);
        }
    }
    return best == 1;
}

static void check_follower(struct adviser *a, const xmlNode *c)
{
    const char *follower = xml_get(c, "rsc"), *id = xml_get(c, "with-rsc");
    const pe_rsc *clone = id != NULL && follower != NULL ? pe_rsc_by_id(a->s, id) : NULL;
    bool needs_primary = role_parse(xml_get(c, "with-rsc-role")) == ROLE_PROMOTED &&
                         score_parse(xml_get(c, "score"), NULL) >= SCORE_INF;

    if (clone != NULL && needs_primary && has_only_tying_replicas(a->s, clone)) {
        advise(
            a, "primary-stays", follower, NULL,
            "The replicas of %s have the promotion score 1, so its primary will not move if %s cannot run "
            "on the primary's node. %s then stays down until a switchover. Let the agent give its replicas "
            "a score of at least 2.",
            id, follower, follower);
    }
}

void advise_on_roles(struct adviser *a)
{
    xml_foreach(colocation, cib_section(a->cib, "constraints"), "rsc_colocation") {
        check_follower(a, colocation);
    }
    xml_foreach(constraint, cib_section(a->cib, "constraints"), NULL) {
        check_constraint(a, constraint);
    }
}
