/* Settings that Quorate takes as they are written, and that Pacemaker ignores in part. A cluster that comes
 * from Pacemaker acts differently on them. */
#include "analysis/advice/parts.h"

static void check_time(struct adviser *a, const xmlNode *element, const char *attribute)
{
    const char *text = xml_get(element, attribute);

    if (text == NULL || !g_regex_match_simple("\\d[T ]\\d[\\d:.,]*[+-][\\d:]+$", text, 0, 0)) {
        return;
    }
    const char *offset = strrchr(text, strchr(text, '+') != NULL ? '+' : '-');

    advise(
        a, "read-otherwise", xml_id(element),
        edit(a, REMEDY_MODIFY, "<%s id=\"%s\" %s=\"%s\"/>", xml_name(element), xml_id(element), attribute,
             words(a, "%.*s %s", (int)(offset - text), text, offset)),
        "The offset in the time %s of %s counts, but Pacemaker before 3.0.2 takes that time for local. All "
        "versions read an offset behind a blank.",
        text, xml_id(element));
}

static void check_alert(struct adviser *a, const xmlNode *owner)
{
    const xmlNode *first = xml_first(owner, "instance_attributes");

    if (first != NULL &&
        (xml_first(first, "rule") != NULL || xml_next(first, "instance_attributes") != NULL)) {
        advise(a, "read-otherwise", xml_id(owner), NULL,
               "The agent of %s gets each set of parameters whose rule passes. Pacemaker gives it the first "
               "set, whatever its rule, and no other.",
               xml_id(owner));
    }
}

static void check_pair(struct adviser *a, const xmlNode *pair)
{
    const char *name = xml_get(pair, "name"), *value = text_or(xml_get(pair, "value"), "");

    if (same_text(name, "interval-origin")) {
        check_time(a, pair, "value");
    } else if (same_text(name, "timestamp-format") && strstr(value, "%N") != NULL) {
        advise(a, "read-otherwise", xml_id(pair), NULL,
               "%%N in the timestamp-format %s gives six digits, as %%6N does. Pacemaker prints none for it.",
               value);
    }
}

static void check_element(struct adviser *a, const xmlNode *element)
{
    if (xml_is(element, "date_expression")) {
        check_time(a, element, "start");
        check_time(a, element, "end");
    } else if (xml_is(element, "op")) {
        check_time(a, element, "interval-origin");
    } else if (xml_is(element, "nvpair")) {
        check_pair(a, element);
    } else if (xml_is(element, "alert") || xml_is(element, "recipient")) {
        check_alert(a, element);
    }
}

static void check_below(struct adviser *a, const xmlNode *parent)
{
    xml_foreach(element, parent, NULL) {
        if (xml_id(element) != NULL) {
            check_element(a, element);
        }
        check_below(a, element);
    }
}

static bool has_guests(const pe_sched *s)
{
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (pe_is_guest(s->nodes.v[i]) && !pe_is_bundle_node(s->nodes.v[i])) {
            return true;
        }
    }
    return false;
}

static void check_colocation(struct adviser *a, const pe_colocation *c)
{
    bool joins_promoted = c->dependent_role == ROLE_PROMOTED && c->primary_role == ROLE_PROMOTED;
    bool by_attribute = c->node_attr != NULL && !same_text(c->node_attr, "#uname");

    if (!joins_promoted || c->score >= SCORE_INF || c->primary->variant != PE_CLONE) {
        return;
    }
    if (by_attribute || (pe_wants_host_attributes(c->primary) && has_guests(a->s))) {
        advise(a, "read-otherwise", c->id, NULL,
               "The colocation %s of two promoted roles compares %s, but Pacemaker before 3.0.2 compares the "
               "nodes themselves. Another instance may be promoted than with those versions.",
               c->id, by_attribute ? words(a, "the attribute %s", c->node_attr) : "the hosts of guest nodes");
    }
}

/* A group needs a node that all of its members may use. */
static bool may_run_whole_on(const struct adviser *a, const pe_rsc *r, const pe_node *n)
{
    if (r->variant != PE_GROUP) {
        return may_run_on(a, r, n);
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        if (!may_run_on(a, r->children.v[i], n)) {
            return false;
        }
    }
    return true;
}

/* The only node that the resource's location constraints leave it; NULL if there are more, or none. */
static const pe_node *only_node_of(const struct adviser *a, const pe_rsc *r)
{
    const pe_node *only = NULL;

    for (uint32_t i = 0; i < a->s->nodes.n; i++) {
        const pe_node *n = a->s->nodes.v[i];

        if (!pe_is_bundle_node(n) && may_run_whole_on(a, r, n)) {
            if (only != NULL) {
                return NULL;
            }
            only = n;
        }
    }
    return only;
}

/* Whether r may run both on that node and on another. A clone's instance is not moved for this. */
static bool can_make_room(const struct adviser *a, const pe_rsc *r, const pe_node *node)
{
    enum pe_variant outer = pe_outer(r)->variant;

    return may_run_whole_on(a, r, node) && only_node_of(a, r) == NULL &&
           (outer == PE_PRIMITIVE || outer == PE_GROUP);
}

/* The setting that lets needs_room() of the scheduler move a healthy resource, whatever runs where today. */
static void check_anti_colocation(struct adviser *a, const pe_colocation *c)
{
    const pe_node *node = c->score < 0 && c->influence ? only_node_of(a, c->dependent) : NULL;
    const xmlNode *constraints = xml_first(xml_first(a->cib, "configuration"), "constraints");

    if (node == NULL || !can_make_room(a, c->primary, node) || c->primary->stickiness >= -c->score) {
        return;
    }
    bool is_written = xml_find(constraints, "rsc_colocation", "id", c->id) != NULL;
    bool can_edit = is_written && schema_is_at_least(a, "3.6");

    advise(
        a, "read-otherwise", c->id,
        can_edit ? edit(a, REMEDY_MODIFY, "<rsc_colocation id=\"%s\" influence=\"false\"/>", c->id) : NULL,
        "The colocation %s keeps %s away from %s, and %s may run only on %s. So %s prefers every other node, "
        "and can be moved to make room unless something stronger holds it. Pacemaker 3.0 scores that alike, "
        "but 2.1.5 does not. influence=false ends that preference while it runs.",
        c->id, c->dependent->id, c->primary->id, c->dependent->id, node->name, c->primary->id);
}

void advise_on_readings(struct adviser *a)
{
    for (uint32_t i = 0; a->s != NULL && i < a->s->resources.n; i++) {
        const pe_rsc *r = a->s->resources.v[i];

        for (uint32_t k = 0; k < r->this_with.n; k++) {
            check_colocation(a, r->this_with.v[k]);
            check_anti_colocation(a, r->this_with.v[k]);
        }
    }
    check_below(a, xml_first(a->cib, "configuration"));
}
