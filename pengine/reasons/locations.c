/* Root causes that are location constraints, rules with what they read, and node health. */
#include "pengine/reasons/trace.h"

#include "pacemaker/common/config/secrets.h"

#define OF_DRBD "drbd-fence-by-handler-"

/* ---- what a rule reads ---- */

static void add_value(const struct trace *t, GPtrArray *values, const pe_node *n, const char *name)
{
    const char *value = pe_attr(n, name);
    bool is_secret = value != NULL && (secret_name(name, NULL) || secret_inside(value));
    char *text = pe_printf(t->s, "%s was %s", name, is_secret ? SECRET_MASK : text_or(value, "not defined"));

    if (!g_ptr_array_find_with_equal_func(values, text, g_str_equal, NULL)) {
        g_ptr_array_add(values, text);
    }
}

static void add_rule_values(const struct trace *t, GPtrArray *values, const pe_node *n, const xmlNode *part)
{
    const char *name = xml_get(part, xml_is(part, "rule") ? "score-attribute" : "attribute");

    /* with %, the name is made from the match of rsc-pattern */
    if (name != NULL && !same_text(name, "#uname") && strchr(name, '%') == NULL) {
        add_value(t, values, n, name);
    }
    xml_foreach(child, part, NULL) {
        add_rule_values(t, values, n, child);
    }
}

const char *trace_location_node(const struct trace *t, const pe_location *c, const pe_node *n)
{
    g_autoptr(GPtrArray) values = g_ptr_array_new();

    add_rule_values(t, values, n, c->rule);
    for (uint32_t i = 0; c->constraint == NULL && i < n->attrs.n; i++) {
        if (g_str_has_prefix(n->attrs.pairs[i].name, "#health")) {
            add_value(t, values, n, n->attrs.pairs[i].name);
        }
    }
    return values->len > 0 ? pe_printf(t->s, "%s (where %s)", n->name, list_text(t->s, values)) : n->name;
}

static bool reads_time(const xmlNode *rule)
{
    return rule != NULL && xml_find_below(rule, "date_expression", PE_MAX_DEPTH) != NULL;
}

static const xmlNode *rule_on_meta(const xmlNode *owner, const char *name)
{
    xml_foreach(set, owner, "meta_attributes") {
        if (xml_first(set, "rule") != NULL && xml_find(set, "nvpair", "name", name) != NULL) {
            return xml_first(set, "rule");
        }
    }
    return NULL;
}

const char *trace_meta_rule(const struct trace *t, const pe_rsc *r, const char *name)
{
    const xmlNode *rule = NULL;

    for (; r != NULL && rule == NULL; r = r->parent) {
        rule = rule_on_meta(r->xml, name);
    }
    rule = rule != NULL ? rule : rule_on_meta(t->s->rsc_defaults, name);
    if (xml_id(rule) == NULL) {
        return "";
    }
    return pe_printf(t->s, " (subject to the %srule %s)", reads_time(rule) ? "time-based " : "",
                     xml_id(rule));
}

/* ---- constraints ---- */

bool location_is_health(const pe_sched *s, const pe_location *c)
{
    return c->id == s->health_strategy;
}

const char *trace_location_name(const struct trace *t, const pe_location *c)
{
    const char *id = xml_id(c->constraint), *origin = "";

    if (id == NULL) {
        return pe_printf(t->s, "node-health-strategy %s", c->id);
    }
    if (g_str_has_prefix(id, OF_DRBD)) {
        origin = " (from DRBD's fence handler)";
    } else if (g_str_has_prefix(id, "cli-")) {
        origin = news_of_constraint(t->d, id) ? " (from a move or ban)" : " (left by a move or ban)";
    }
    return pe_printf(t->s, "the %slocation constraint %s%s", reads_time(c->rule) ? "time-based " : "", id,
                     origin);
}

static const pe_location *location_of(struct factor f)
{
    for (const pe_rsc *r = f.rsc; r != NULL; r = r->parent) {
        for (uint32_t i = 0; i < r->locations.n; i++) {
            if (r->locations.v[i]->id == f.note->source) {
                return r->locations.v[i];
            }
        }
    }
    return NULL;
}

void trace_location(struct trace *t, struct factor f, struct contest contest)
{
    const pe_location *c = location_of(f);

    if (c == NULL || (c->constraint == NULL && !location_is_health(t->s, c))) {
        return;
    }
    const char *id = xml_id(c->constraint), *name = trace_location_name(t, c);
    const char *from = trace_location_node(t, c, contest.from);
    const char *whom = id == NULL ? "resources" : c->rsc->id;
    const char *role = c->role == ROLE_PROMOTED ? "the promoted " : "";

    if (f.from <= -SCORE_INF) {
        trace_say(t, "%s banned %s%s from %s", name, role, whom, from);
    } else if (contest.to == NULL || f.to == 0) {
        trace_say(t, "%s gave %s%s %s on %s", name, role, whom, trace_score(t, f.from), from);
    } else {
        trace_say(t, "%s gave %s%s %s on %s", name, role, whom, trace_score(t, f.to),
                  trace_location_node(t, c, contest.to));
        if (id == NULL || c->rule != NULL) {
            g_string_append_printf(t->text, " and %s on %s", trace_score(t, f.from), from);
        }
    }
    if (id == NULL) {
        t->root = ROOT_HEALTH;
        return;
    }
    t->source = id;
    t->root = c->rule != NULL ? ROOT_RULE : ROOT_LOCATION;
    if (news_of_constraint(t->d, id) && !g_str_has_prefix(id, OF_DRBD)) {
        t->planned = true;
    }
}

void trace_not_allowed(struct trace *t, const pe_rsc *r, const pe_node *n)
{
    if (t->s->symmetric) {
        return;
    }
    trace_end(t, ROOT_LOCATION, "symmetric-cluster was false, and no location constraint allowed %s on %s",
              pe_outer(r)->id, n->name);
    for (; r != NULL; r = r->parent) {
        for (uint32_t i = 0; i < r->locations.n; i++) {
            const pe_location *c = r->locations.v[i];
            bool allows = c->role == ROLE_UNKNOWN && score_parse(xml_get(c->rule, "score"), NULL) >= 0;

            if (c->rule != NULL && allows && pe_entry_of(&r->allowed, n) == NULL && trace_may_step(t)) {
                trace_end(t, ROOT_RULE, "%s did not apply to %s", trace_location_name(t, c),
                          trace_location_node(t, c, n));
            }
        }
    }
}
