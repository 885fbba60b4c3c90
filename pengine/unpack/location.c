/* Location constraints: unpacking and application. */
#include "pengine/unpack/unpack.h"

#include <regex.h>
#include <stdlib.h>

struct pattern_match {
    const char *sub[10];
    size_t n;
};

static void add_node(pe_sched *s, pe_location *c, pe_node *n, int score)
{
    if (c->n_nodes == c->cap_nodes) {
        c->nodes = pe_grow(s, c->nodes, &c->cap_nodes, c->n_nodes, sizeof(*c->nodes));
    }
    c->nodes[c->n_nodes++] = (struct pe_location_node){n, score, c->discover};
}

pe_location *pe_location_new(pe_sched *s, const char *id, pe_rsc *r, int score, enum pe_discover discover,
                             bool has_discover, pe_node *node)
{
    pe_location *c = pe_alloc(s, sizeof(*c));

    c->id = id;
    c->rsc = r;
    c->discover = discover;
    c->has_discover = has_discover;
    if (discover == DISCOVER_EXCLUSIVE) {
        r->exclusive = true;
    }
    if (node != NULL) {
        add_node(s, c, node, score);
    }
    PE_PUSH(s, &s->locations, c);
    PE_PUSH(s, &r->locations, c);
    return c;
}

/* ---- node health ---- */

void pe_node_health_locations(pe_sched *s)
{
    if (strcasecmp(s->health_strategy, "none") == 0) {
        return;
    }
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        pe_node *n = s->nodes.v[i];
        int health = pe_node_health_score(s, n);

        if (health > 0 && pe_is_bundle_node(n)) {
            continue; /* any resource could then run in that container, even the container itself */
        }
        for (uint32_t k = 0; health != 0 && k < s->resources.n; k++) {
            pe_rsc *r = s->resources.v[k];

            if (health >= 0 || !pe_is_true_meta(r, "allow-unhealthy-nodes")) {
                pe_location_new(s, s->health_strategy, r, health, DISCOVER_ALWAYS, false, n);
            }
        }
    }
}

/* ---- unpacking ---- */

static const char *node_attribute(void *arg, const char *name)
{
    return pe_attr(arg, name);
}

static const char *rsc_parameter(void *arg, const char *name)
{
    return pe_table_get(arg, name);
}

struct rsc_tables {
    const struct pe_table *params, *meta;
};

static const char *lookup_param(void *arg, const char *name)
{
    return rsc_parameter((void *)((struct rsc_tables *)arg)->params, name);
}

static const char *lookup_meta(void *arg, const char *name)
{
    return rsc_parameter((void *)((struct rsc_tables *)arg)->meta, name);
}

static bool rule_holds(pe_sched *s, xmlNode *rule, pe_rsc *r, pe_node *n, const struct pattern_match *match)
{
    struct rule_context ctx = pe_rule_context(s);
    struct rsc_tables tables = {pe_params(s, r, n), &r->meta};
    bool passes;

    ctx.node_attribute = node_attribute;
    ctx.node = n;
    ctx.resource = &tables;
    ctx.parameter = lookup_param;
    ctx.meta = lookup_meta;
    ctx.role = ROLE_UNKNOWN;
    if (match != NULL) {
        ctx.submatches = match->sub;
        ctx.n_submatches = match->n;
    }
    passes = rule_passes(rule, &ctx);
    if (ctx.next_change != 0) {
        pe_note_recheck(s, ctx.next_change);
    }
    return passes;
}

/* The role a constraint is limited to. Started and Unpromoted are as good as none. */
static enum pcmk_role role_filter(const char *text)
{
    enum pcmk_role role = role_parse(text);

    return role == ROLE_STARTED || role == ROLE_UNPROMOTED ? ROLE_UNKNOWN : role;
}

static bool rule_is_valid(pe_sched *s, xmlNode *rule, const struct rule_context *ctx)
{
    if (xml_get(rule, "score") == NULL && xml_get(rule, "score-attribute") == NULL) {
        pe_config_error(s, __func__, "Ignoring location rule '%s' because it has neither score nor "
                        "score-attribute", xml_id(rule));
        return false;
    }
    return pe_constraint_is_valid(s, rule) && rule_operator_valid(rule, ctx);
}

static void from_rule(pe_sched *s, xmlNode *rule, pe_rsc *r, enum pe_discover discover,
                      const struct pattern_match *match)
{
    struct rule_context ctx = pe_rule_context(s);
    const xmlNode *constraint = rule->parent;

    rule = rule_dereference(rule, &ctx);
    if (rule == NULL || !rule_is_valid(s, rule, &ctx)) {
        return;
    }
    const char *text = xml_get(rule, "score"), *op = xml_get(rule, "boolean-op");
    const char *attribute = text == NULL ? xml_get(rule, "score-attribute") : NULL;
    g_autofree char *expanded =
        match != NULL ? rule_expand_submatches(attribute, match->sub, match->n) : NULL;
    pe_location *c = pe_location_new(s, xml_id(rule), r, 0, discover, true, NULL);
    int score = score_parse(text, &s->health);

    attribute = expanded != NULL ? expanded : attribute;
    c->constraint = constraint;
    c->rule = rule;
    c->role = role_filter(xml_get(rule, "role"));
    c->any_order = op != NULL && strcasecmp(op, "or") == 0;
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        pe_node *n = s->nodes.v[i];

        if (!rule_holds(s, rule, r, n, match)) {
            continue;
        }
        if (attribute == NULL ||
            rule_attribute_score(pe_node_attr(s, n, attribute, r), s->meaning_3_0, &s->health, &score)) {
            add_node(s, c, n, score);
        }
    }
}

static enum pe_discover discovery(pe_sched *s, xmlNode *xml)
{
    const char *value = xml_get(xml, "resource-discovery");

    if (value == NULL || strcasecmp(value, "always") == 0) {
        return DISCOVER_ALWAYS;
    }
    if (strcasecmp(value, "never") == 0) {
        return DISCOVER_NEVER;
    }
    if (strcasecmp(value, "exclusive") == 0) {
        return DISCOVER_EXCLUSIVE;
    }
    pe_error(s, "pcmk__new_location", "Invalid resource-discovery value %s in location constraint", value);
    return DISCOVER_ALWAYS;
}

static void for_rsc(pe_sched *s, xmlNode *xml, pe_rsc *r, const char *role, const char *score,
                    const struct pattern_match *match)
{
    const char *node = xml_get(xml, "node");
    enum pe_discover discover = discovery(s, xml);
    pe_location *c;
    pe_node *n;

    if (r == s->priv->left_out) {
        return;
    }
    score = score != NULL ? score : xml_get(xml, "score");
    role = role != NULL ? role : xml_get(xml, "role");
    if (node != NULL && score != NULL) {
        n = pe_node_by_name(s, node);
        if (n == NULL) {
            return;
        }
        c = pe_location_new(s, xml_id(xml), r, score_parse(score, &s->health), discover, true, n);
        c->constraint = xml;
        c->role = role_filter(role);
        return;
    }
    if (xml_first(xml, "rule") == NULL) {
        pe_config_error(s, "unpack_rsc_location", "Ignoring constraint '%s' because it contains no rules",
                        xml_id(xml));
        return;
    }
    xml_foreach(rule, xml, "rule") {
        from_rule(s, rule, r, discover, match);
    }
}

static void for_pattern(pe_sched *s, xmlNode *xml, const char *pattern)
{
    bool invert = pattern[0] == '!';
    regex_t regex;

    if (regcomp(&regex, pattern + invert, REG_EXTENDED) != 0) {
        pe_config_error(s, "unpack_simple_location", "Ignoring constraint '%s' because rsc-pattern has "
                        "invalid value '%s'", xml_id(xml), pattern);
        return;
    }
    for (uint32_t i = 0; i < s->resources.n; i++) {
        pe_rsc *r = s->resources.v[i];
        regmatch_t m[10];
        bool matches = regexec(&regex, r->id, 10, m, 0) == 0;
        struct pattern_match match = {.n = 0};

        if (matches == invert) {
            continue;
        }
        for (size_t k = 0; !invert && k < 10 && k <= regex.re_nsub; k++) {
            size_t length = m[k].rm_so < 0 ? 0 : (size_t)(m[k].rm_eo - m[k].rm_so);

            match.sub[k] = length == 0 ? "" : pe_strndup(s, r->id + m[k].rm_so, length);
            match.n = k + 1;
        }
        for_rsc(s, xml, r, NULL, NULL, invert ? NULL : &match);
    }
    regfree(&regex);
}

/* A reference to nothing ends it: members before it count. */
static void for_sets(pe_sched *s, xmlNode *xml)
{
    xml_foreach(ref_set, xml, "resource_set") {
        struct rule_context ctx = pe_rule_context(s);
        xmlNode *set = rule_dereference(ref_set, &ctx);

        xml_foreach(ref, set, "resource_ref") {
            pe_rsc *r = xml_id(ref) == NULL ? NULL : pe_constraint_rsc(s, xml_id(ref));

            if (r == NULL) {
                pe_unknown_member(s, "unpack_location_set", xml, set, ref);
                return;
            }
            for_rsc(s, xml, r, xml_get(set, "role"), xml_get(set, "score"), NULL);
        }
    }
}

void pe_unpack_location(pe_sched *s, xmlNode *xml)
{
    xmlNode *expanded = pe_expand_tag_sets(s, xml);
    const char *id;

    if (expanded == xml) {
        struct pe_tag *tag = NULL;

        id = xml_get(xml, "rsc");
        if (id != NULL && pe_constraint_rsc(s, id) == NULL && (tag = pe_tag_find(s, id)) != NULL) {
            xmlNode *set;
            const char *role;

            expanded = xml_add_copy(s->priv->scratch, xml);
            set = pe_tag_to_set(s, expanded, "rsc", false);
            role = xml_get(expanded, "role");
            if (set != NULL && role != NULL) {
                xml_set(set, "role", role);
                xml_unset(expanded, "role");
            }
        }
    }
    xml = expanded;
    if (xml_first(xml, "resource_set") != NULL) {
        for_sets(s, xml);
        return;
    }
    id = xml_get(xml, "rsc");
    if (id != NULL) {
        pe_rsc *r = pe_constraint_rsc(s, id);

        if (r == NULL) {
            pe_unknown_name(s, "unpack_location_tags", xml, id);
            return;
        }
        for_rsc(s, xml, r, NULL, NULL, NULL);
    }
    if (xml_get(xml, "rsc-pattern") != NULL) {
        for_pattern(s, xml, xml_get(xml, "rsc-pattern"));
    }
}

/* ---- application ---- */

static void apply_here(pe_sched *s, pe_rsc *r, const pe_location *c, bool zero)
{
    for (uint32_t i = 0; i < c->n_nodes; i++) {
        const struct pe_location_node *from = &c->nodes[i];
        struct pe_entry *e = pe_entry_of(&r->allowed, from->node);
        int score = zero ? 0 : from->score, before = e != NULL ? e->score : 0;
        struct pe_note *note;

        if (e == NULL) {
            e = pe_entry_add(s, &r->allowed, from->node);
            e->score = score;
        } else {
            e->score = score_add(e->score, score);
        }
        note = pe_explain(s, r, from->node, before, score, e->score, WHY_LOCATION);
        if (note != NULL) {
            note->source = c->id;
        }
        if (e->discover < c->discover) {
            e->discover = (uint8_t)c->discover;
            if (c->discover == DISCOVER_EXCLUSIVE) {
                r->exclusive = true;
            }
        }
    }
}

static void apply(pe_sched *s, pe_rsc *r, pe_location *c, bool zero)
{
    /* what it contains may have the role all the same */
    if (c->role == ROLE_UNKNOWN || c->role == r->next) {
        apply_here(s, r, c, zero);
    }
    if (r->variant == PE_CLONE) {
        for (uint32_t i = 0; i < r->children.n; i++) {
            apply(s, r->children.v[i], c, zero);
        }
    } else if (r->variant == PE_GROUP) {
        for (uint32_t i = 0; i < r->children.n; i++) {
            apply(s, r->children.v[i], c, zero || (i > 0 && r->group->colocated));
        }
    } else if (r->variant == PE_BUNDLE) {
        for (uint32_t i = 0; i < r->bundle->n; i++) {
            if (r->bundle->replicas[i].container != NULL) {
                apply(s, r->bundle->replicas[i].container, c, zero);
            }
            if (r->bundle->replicas[i].ip != NULL) {
                apply(s, r->bundle->replicas[i].ip, c, zero);
            }
        }
    }
}

void pe_apply_location(pe_sched *s, pe_rsc *r, pe_location *c)
{
    if (r->variant == PE_BUNDLE && r->bundle->child != NULL && (c->role == ROLE_PROMOTED ||
                                                               c->role == ROLE_UNPROMOTED)) {
        apply(s, r, c, false);
        apply(s, r->bundle->child, c, false);
        PE_PUSH(s, &r->bundle->child->locations, c);
        return;
    }
    apply(s, r, c, false);
}
