/* The constraints as links between two resources (dependencies.h). */
#include "pengine/dependencies.h"

#include "lib/common/op_key.h"
#include "lib/common/text.h"
#include "pengine/model/pe.h"

#define MAX_LINKS 5000 /* two large sets have a link for each pair of their members */

struct links {
    xmlNode *report;
    GHashTable *omitted; /* ids of the constraints and sets that have a part which is no such link */
    unsigned count;
};

/* NULL if there is no link to add. */
static xmlNode *add_link(struct links *links, const char *name, const char *id, const pe_rsc *first,
                         const pe_rsc *then)
{
    bool is_between_two = first != NULL && then != NULL && first != then;

    if (!is_between_two || links->count == MAX_LINKS) {
        if (g_hash_table_add(links->omitted, (gpointer)id)) {
            xml_set(xml_add(links->report, "omitted"), "id", id);
        }
        return NULL;
    }
    xmlNode *link = xml_add(links->report, name);

    links->count++;
    xml_set(link, "id", id);
    xml_set(link, "first", first->id);
    xml_set(link, "then", then->id);
    return link;
}

static const char *role_if_any(enum pcmk_role role)
{
    return role != ROLE_UNKNOWN ? role_text(role) : NULL;
}

static void add_colocations(struct links *links, const pe_rsc *r)
{
    for (uint32_t i = 0; i < r->this_with.n; i++) {
        const pe_colocation *c = r->this_with.v[i];

        if (!c->is_explicit) {
            continue;
        }
        xmlNode *link = add_link(links, "colocation", c->id, c->primary, c->dependent);

        if (link != NULL) {
            xml_set(link, "kind", ABS(c->score) >= SCORE_INF ? "mandatory" : "optional");
            xml_set_bool(link, "apart", c->score < 0);
            xml_set(link, "first-role", role_if_any(c->primary_role));
            xml_set(link, "then-role", role_if_any(c->dependent_role));
            xml_set(link, "attribute", c->node_attr);
        }
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        add_colocations(links, r->children.v[i]);
    }
}

/* To g_free(). */
static char *action_of(const struct pe_keyset *key)
{
    struct op_key parsed;

    return key != NULL && op_key_parse(key->key, &parsed) ? g_strndup(parsed.task, parsed.task_length) : NULL;
}

static const char *kind_of(const pe_ordering *o)
{
    if ((o->flags & LF_SERIAL) != 0) {
        return "serialize";
    }
    if ((o->flags & LF_ASYM) != 0) {
        return "asymmetric";
    }
    return (o->flags & (LF_PULL_THEN | LF_PULL_FIRST)) != 0 ? "mandatory" : "optional";
}

static bool brings_up(const char *action)
{
    return same_text(action, "start") || same_text(action, "promote");
}

/* A text that tells the order, or its inverse, from all others. The inverse has the sides swapped, stop for
 * start, and demote for promote. */
static char *signature(const pe_ordering *o, const char *first, const char *then, bool inverse)
{
    const pe_rsc *resources[] = {o->first_rsc, o->then_rsc};
    const char *actions[] = {first, then};
    GString *text = g_string_new(o->id);

    for (unsigned i = 0; i < 2; i++) {
        unsigned side = inverse ? 1 - i : i;
        bool is_of_role = same_text(actions[side], "promote") || same_text(actions[side], "demote");

        g_string_append_printf(text, " %p %d %d", (const void *)resources[side], is_of_role,
                               brings_up(actions[side]) != inverse);
    }
    return g_string_free(text, FALSE);
}

/* The scheduler adds the inverse of a symmetrical order after it, with the same id. */
static void add_orders(struct links *links, const pe_sched *s)
{
    g_autoptr(GHashTable) inverses = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);

    for (uint32_t i = 0; i < s->n_orderings; i++) {
        const pe_ordering *o = s->orderings[i];

        if (o->id == NULL) {
            continue;
        }
        g_autofree char *first = action_of(o->first_key), *then = action_of(o->then_key);
        g_autofree char *own = signature(o, first, then, false);

        if (g_hash_table_contains(inverses, own)) {
            continue;
        }
        xmlNode *link = add_link(links, "order", o->id, o->first_rsc, o->then_rsc);

        if (link != NULL) {
            g_hash_table_add(inverses, signature(o, first, then, true));
            xml_set(link, "kind", kind_of(o));
            xml_set(link, "first-action", first);
            xml_set(link, "then-action", then);
        }
    }
}

xmlNode *pe_dependencies(const pe_sched *s)
{
    g_autoptr(GHashTable) omitted = g_hash_table_new(g_str_hash, g_str_equal);
    struct links links = {.report = xml_new("dependencies"), .omitted = omitted};

    add_orders(&links, s);
    for (uint32_t i = 0; i < s->resources.n; i++) {
        add_colocations(&links, s->resources.v[i]);
    }
    return links.report;
}
