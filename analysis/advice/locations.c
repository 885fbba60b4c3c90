/* Location constraints that are left over, or that ask for a node or an attribute that does not exist. */
#include "analysis/advice/parts.h"

#include "analysis/diagnosis/reader.h"

static const char *resource_of(const xmlNode *constraint)
{
    return xml_get(constraint, "rsc") != NULL ? xml_get(constraint, "rsc") : "its resources";
}

static void check_leftover(struct adviser *a, const xmlNode *constraint)
{
    const char *id = xml_id(constraint), *rsc = xml_get(constraint, "rsc");
    const char *node = xml_get(constraint, "node");

    if (rsc == NULL || xml_find_below(constraint, "date_expression", 3) != NULL) {
        return;
    }
    if (node == NULL) {
        node = xml_get(xml_find(xml_first(constraint, "rule"), "expression", "attribute", "#uname"), "value");
    }
    if (author_of(constraint) == AUTHOR_DRBD) {
        advise(a, "leftover-ban", id, cure(a, REMEDY_OUTSIDE, .command = "drbdadm status"),
               "The constraint %s, left by DRBD's fence handler, keeps %s from failing over. Its handler "
               "crm-unfence-peer removes it when the data is up to date on all nodes: see why it is not.",
               id, rsc);
    } else if (node != NULL && author_of(constraint) == AUTHOR_BAN) {
        advise(a, "leftover-ban", id, cure(a, REMEDY_CLEAR, .resource = rsc),
               "The constraint %s, left by a move or ban, never ends: %s cannot %s %s.", id, rsc,
               role_parse(xml_get(constraint, "role")) == ROLE_PROMOTED ? "be promoted on" : "fail over to",
               node);
    } else if (node != NULL && author_of(constraint) == AUTHOR_MOVE) {
        advise(a, "leftover-move", id, cure(a, REMEDY_CLEAR, .resource = rsc),
               "The constraint %s, left by a move, never ends: %s can move back whenever %s returns. Is that "
               "meant?",
               id, rsc, node);
    }
}

static void check_node(struct adviser *a, const xmlNode *constraint, const xmlNode *part,
                       const char *attribute)
{
    const char *name = xml_get(part, attribute);
    struct nearest nearest = {.wrong = name};

    /* A file without nodes is a part of a configuration. */
    if (name == NULL || xml_id(part) == NULL || a->members->len == 0 || pe_node_by_name(a->s, name) != NULL) {
        return;
    }
    for (uint32_t i = 0; i < a->s->nodes.n; i++) {
        consider_host(&nearest, a->s->nodes.v[i]->name);
    }
    advise(a, "unknown-node", xml_id(constraint),
           nearest.name != NULL ? edit(a, REMEDY_MODIFY, "<%s id=\"%s\" %s=\"%s\"/>", xml_name(part),
                                       xml_id(part), attribute, nearest.name)
                                : NULL,
           "The constraint %s names the node %s, which does not exist, so %s.%s", xml_id(constraint), name,
           part == constraint ? "it has no effect" : "no node matches that name",
           nearest.name != NULL ? words(a, " Is %s meant?", nearest.name)
                                : " Correct the name, or delete it.");
}

const char *ping_attribute(struct adviser *a, pe_rsc *r)
{
    if (!same_text(r->type, "ping") && !same_text(r->type, "pingd")) {
        return NULL;
    }
    const char *name = pe_table_get(pe_params(a->s, r, NULL), "name");

    return name != NULL ? name : "pingd";
}

static void check_attribute(struct adviser *a, const xmlNode *constraint, const xmlNode *expression)
{
    const char *name = xml_get(expression, "attribute"), *of_ping = NULL;
    struct nearest nearest = {.wrong = name};
    bool running = false;

    for (uint32_t i = 0; i < a->s->nodes.n; i++) {
        const pe_node *n = a->s->nodes.v[i];

        if (pe_attr(n, name) != NULL) {
            return;
        }
        running = running || n->online;
        for (uint32_t k = 0; k < n->attrs.n; k++) {
            consider(&nearest, n->attrs.pairs[k].name);
        }
    }
    for (guint i = 0; i < a->primitives->len; i++) {
        const char *set = ping_attribute(a, g_ptr_array_index(a->primitives, i));

        if (same_text(set, name)) {
            return;
        }
        of_ping = set != NULL ? set : of_ping;
    }
    /* Any agent may set any attribute: without a status only that of ping is known to be missing. */
    if (!running && !same_text(name, "pingd")) {
        return;
    }
    const char *meant = nearest.name != NULL ? nearest.name : strstr(name, "ping") != NULL ? of_ping : NULL;
    bool is_of_promotion = role_parse(xml_get(constraint, "role")) == ROLE_PROMOTED ||
                           role_parse(xml_get(xml_first(constraint, "rule"), "role")) == ROLE_PROMOTED;

    advise(a, "unset-attribute", xml_id(constraint),
           meant != NULL
               ? edit(a, REMEDY_MODIFY, "<expression id=\"%s\" attribute=\"%s\"/>", xml_id(expression), meant)
               : NULL,
           "The constraint %s bans %s%s wherever the attribute %s is not defined, and no node has it.%s",
           xml_id(constraint), is_of_promotion ? "the promoted " : "", resource_of(constraint), name,
           meant != NULL ? words(a, " Is %s meant? Then change it in each expression.", meant)
                         : " Set it on the nodes where that may run.");
}

/* bans: this rule alone, if it passes, bans the resource. */
static void check_rule(struct adviser *a, const xmlNode *constraint, const xmlNode *rule, bool bans)
{
    const xmlNode *first = xml_first(rule, NULL);

    bans = bans &&
           (same_word(xml_get(rule, "boolean-op"), "or") || first == NULL || xml_next(first, NULL) == NULL);
    xml_foreach(expression, rule, "expression") {
        const char *attribute = xml_get(expression, "attribute"), *test = xml_get(expression, "operation");
        const char *source = xml_get(expression, "value-source");

        if (attribute == NULL || xml_id(expression) == NULL) {
            continue;
        }
        if (same_text(attribute, "#uname") && (same_text(test, "eq") || same_text(test, "ne")) &&
            (source == NULL || same_text(source, "literal"))) {
            check_node(a, constraint, expression, "value");
        } else if (bans && same_text(test, "not_defined") && strpbrk(attribute, "#%") == NULL) {
            check_attribute(a, constraint, expression);
        }
    }
    xml_foreach(inner, rule, "rule") {
        check_rule(a, constraint, inner, bans);
    }
}

void advise_on_locations(struct adviser *a)
{
    xml_foreach(constraint, cib_section(a->cib, "constraints"), "rsc_location") {
        if (xml_id(constraint) == NULL) {
            continue;
        }
        check_leftover(a, constraint);
        check_node(a, constraint, constraint, "node");
        xml_foreach(rule, constraint, "rule") {
            check_rule(a, constraint, rule, score_parse(xml_get(rule, "score"), NULL) <= -SCORE_INF);
        }
    }
}
