/* Root causes that are location constraints, rules with what they read, and node health. */
#include "analysis/reasons/trace.h"

/* ---- what a rule reads ---- */

const char *trace_location_node(const struct trace *t, const pe_location *c, const pe_node *n)
{
    const char *where = attributes_text(t->s, c, n, "was");

    return where != NULL ? pe_printf(t->s, "%s (%s)", n->name, where) : n->name;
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

const char *trace_location_name(const struct trace *t, const pe_location *c)
{
    const char *id = xml_id(c->constraint), *origin = "";

    if (id == NULL) {
        return pe_printf(t->s, "node-health-strategy %s", c->id);
    }
    if (author_of(c->constraint) == AUTHOR_DRBD) {
        origin = " (from DRBD's fence handler)";
    } else if (is_hold(id)) {
        origin = " (from a restart or deletion by quorate)";
    } else if (author_of(c->constraint) != AUTHOR_UNKNOWN) {
        origin = news_of_constraint(t->compared, id) ? " (from a move or ban)" : " (left by a move or ban)";
    }
    return pe_printf(t->s, "the %slocation constraint %s%s", reads_time(c->rule) ? "time-based " : "", id,
                     origin);
}

void trace_location(struct trace *t, struct factor f, struct contest contest)
{
    const pe_location *c = location_of(t->s, f.rsc, f.note);
    const char *id = xml_id(c->constraint), *name = trace_location_name(t, c);
    const char *from = trace_location_node(t, c, contest.from);
    const char *whom = id == NULL ? "resources" : c->rsc->id;
    const char *role = c->role == ROLE_PROMOTED ? "the promoted " : "";

    if (f.from <= -SCORE_INF) {
        trace_say(t, "%s banned %s%s from %s", name, role, whom, from);
    } else if (contest.to == NULL || f.to == 0) {
        trace_say(t, "%s gave %s%s %s on %s", name, role, whom, number_text(t->s, f.from), from);
    } else {
        trace_say(t, "%s gave %s%s %s on %s", name, role, whom, number_text(t->s, f.to),
                  trace_location_node(t, c, contest.to));
        if (id == NULL || c->rule != NULL) {
            g_string_append_printf(t->text, " and %s on %s", number_text(t->s, f.from), from);
        }
    }
    if (id == NULL) {
        t->root = WHY_NODE_HEALTH;
        return;
    }
    t->source = id;
    t->root = c->rule != NULL ? WHY_RULE : WHY_LOCATION;
    if (news_of_constraint(t->compared, id) && author_of(c->constraint) != AUTHOR_DRBD) {
        t->planned = true;
    }
}

void trace_not_allowed(struct trace *t, const pe_rsc *r, const pe_node *n)
{
    if (t->s->symmetric) {
        return;
    }
    trace_cause(t, (struct clause){WHY_OPT_IN, .rsc = pe_outer(r), .node = n});
    for (; r != NULL; r = r->parent) {
        for (uint32_t i = 0; i < r->locations.n; i++) {
            const pe_location *c = r->locations.v[i];
            bool allows = c->role == ROLE_UNKNOWN && location_is_allowing_rule(c);

            if (allows && pe_entry_of(&r->allowed, n) == NULL && trace_may_step(t)) {
                trace_end(t, WHY_RULE, "%s did not apply to %s", trace_location_name(t, c),
                          trace_location_node(t, c, n));
            }
        }
    }
}
