/* Findings as text and XML, and the notes of the scheduler in words. */
#include "pengine/diagnosis/parts.h"

const char *diagnosis_state_name(enum diagnosis_state state)
{
    static const char *const names[DIAGNOSIS_STATES] = {
        [DIAGNOSIS_RUNNING] = "running",   [DIAGNOSIS_PROMOTED] = "promoted",
        [DIAGNOSIS_DISABLED] = "disabled", [DIAGNOSIS_UNMANAGED] = "unmanaged",
        [DIAGNOSIS_DEGRADED] = "degraded", [DIAGNOSIS_DOWN] = "down",
        [DIAGNOSIS_BLOCKED] = "blocked",
    };

    return names[state];
}

char *diagnosis_text(const struct diagnosis_finding *finding)
{
    GString *text = g_string_new(finding->text);

    for (size_t i = 0; finding->state > DIAGNOSIS_PROMOTED && i < finding->n_remedies; i++) {
        const struct diagnosis_remedy *remedy = &finding->remedies[i];

        g_string_append_printf(text, "\n%s", remedy->when != NULL ? remedy->when : "To change that");
        if (remedy->effect != NULL) {
            g_string_append_printf(text, " (this %s)", remedy->effect);
        }
        g_string_append_printf(text, ": %s", remedy->command);
    }
    return g_string_free(text, FALSE);
}

static void add_cause(xmlNode *parent, const struct diagnosis_cause *cause)
{
    xmlNode *xml = xml_add(parent, "cause");

    xml_set(xml, "code", cause->code);
    xml_set(xml, "resource", cause->resource);
    xml_set(xml, "node", cause->node);
    xml_set(xml, "source", cause->source);
    xml_set(xml, "text", cause->text);
    xml_set(xml, "evidence", cause->evidence);
    xml_set_bool(xml, "root", cause->root);
    xml_set_bool(xml, "intended", cause->intended);
}

xmlNode *diagnosis_add_finding(xmlNode *parent, const struct diagnosis_finding *finding)
{
    xmlNode *xml = xml_add(parent, "finding");

    xml_set(xml, "kind", finding->of_node ? "node" : "resource");
    xml_set(xml, "id", finding->subject);
    xml_set(xml, "state", diagnosis_state_name(finding->state));
    xml_set_bool(xml, "should-run", finding->should_run);
    xml_set_bool(xml, "active", finding->active);
    xml_set_bool(xml, "lacks-promoted", finding->lacks_promoted);
    xml_set_bool(xml, "recovering", finding->recovering);
    xml_set(xml, "text", finding->text);
    for (size_t i = 0; i < finding->n_causes; i++) {
        add_cause(xml, &finding->causes[i]);
    }
    for (size_t i = 0; i < finding->n_remedies; i++) {
        xmlNode *remedy = xml_add(xml, "remedy");

        xml_set(remedy, "when", finding->remedies[i].when);
        xml_set(remedy, "command", finding->remedies[i].command);
        xml_set(remedy, "effect", finding->remedies[i].effect);
        xml_set_int(remedy, "cause", (int64_t)finding->remedies[i].cause);
    }
    return xml;
}

int by_configuration(gconstpointer a, gconstpointer b)
{
    const pe_rsc *x = *(const pe_rsc *const *)a, *y = *(const pe_rsc *const *)b;

    return x->serial < y->serial ? -1 : x->serial > y->serial;
}

GPtrArray *diagnosis_all(diagnosis_t *d)
{
    g_autoptr(GPtrArray) resources = g_ptr_array_new(), found = g_ptr_array_new();
    GPtrArray *sorted = g_ptr_array_new();
    const pe_sched *s = d->s;

    for (uint32_t i = 0; i < s->resources.n; i++) {
        if (!s->resources.v[i]->orphan || s->resources.v[i]->running.n > 0) {
            g_ptr_array_add(resources, s->resources.v[i]);
        }
    }
    g_ptr_array_sort(resources, by_configuration);
    for (guint i = 0; i < resources->len; i++) {
        g_ptr_array_add(found, (void *)diagnosis_of_resource(d, ((pe_rsc *)resources->pdata[i])->id));
    }
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (!pe_is_bundle_node(s->nodes.v[i])) {
            g_ptr_array_add(found, (void *)diagnosis_of_node(d, s->nodes.v[i]->name));
        }
    }
    for (int state = DIAGNOSIS_STATES - 1; state >= 0; state--) {
        for (guint i = 0; i < found->len; i++) {
            const struct diagnosis_finding *f = found->pdata[i];

            if (f != NULL && (int)f->state == state) {
                g_ptr_array_add(sorted, found->pdata[i]);
            }
        }
    }
    return sorted;
}

xmlNode *diagnosis_report(diagnosis_t *d)
{
    g_autoptr(GPtrArray) all = diagnosis_all(d);
    xmlNode *report = xml_new("diagnosis");
    int64_t counts[DIAGNOSIS_STATES] = {0};

    for (guint i = 0; i < all->len; i++) {
        const struct diagnosis_finding *f = all->pdata[i];

        counts[f->state] += !f->of_node;
        diagnosis_add_finding(report, f);
    }
    for (int state = 0; state < DIAGNOSIS_STATES; state++) {
        xml_set_int(report, diagnosis_state_name((enum diagnosis_state)state), counts[state]);
    }
    return report;
}

/* ---- notes ---- */

static const char *location_text(diagnosis_t *d, const struct pe_note *note)
{
    const xmlNode *part = constraint_part(d, note->source);
    const char *facts;

    if (part == NULL) {
        return g_strcmp0(note->source, d->s->health_strategy) == 0
                   ? pe_printf(d->s, "node health, strategy %s", note->source)
                   : note->source;
    }
    if (!xml_is(part, "rule")) {
        return pe_printf(d->s, "location constraint %s", xml_id(constraint_around(part)));
    }
    facts = rule_facts(d, part, note->node);
    return pe_printf(d->s, "rule %s of constraint %s%s%s", note->source, xml_id(constraint_around(part)),
                     facts != NULL ? ", " : "", facts != NULL ? facts : "");
}

static const char *colocation_text(diagnosis_t *d, const pe_colocation *c)
{
    if (c->is_explicit) {
        return pe_printf(d->s, "colocation constraint %s", c->id);
    }
    return c->primary->parent != NULL && c->primary->parent->variant == PE_GROUP
               ? "members of a group run on one node"
               : "it runs where its container runs";
}

const char *diagnosis_of_note(diagnosis_t *d, const pe_rsc *r, const struct pe_note *note)
{
    static const char *const texts[WHY_COUNT] = {
        [WHY_NO_PARTNER] = "no instance of the clone that it is ordered after runs there",
        [WHY_STICKINESS] = "resource-stickiness",
        [WHY_UNMANAGED] = "not managed, so it stays where it is",
        [WHY_TO_BE_STOPPED] = "it is to be stopped",
        [WHY_ORPHAN] = "orphaned resources do not run",
        [WHY_ORPHAN_INSTANCE] = "orphaned instance",
        [WHY_FREEZE] = "quorum freeze",
        [WHY_LOCKED] = "locked to a node that shuts down",
        [WHY_THRESHOLD] = "it has failed there too often, or its start has",
        [WHY_STOP_FAILED] = "its stop failed there",
        [WHY_HARD_ERROR] = "a hard error there",
        [WHY_FATAL_ERROR] = "a fatal error",
        [WHY_NOT_INSTALLED] = "not installed there",
        [WHY_PROBE] = "a probe says it cannot run there",
        [WHY_ON_FAIL_MIGRATE] = "it failed there and on-fail is migrate",
        [WHY_ON_FAIL_STOP] = "it failed and on-fail is stop",
        [WHY_MULTIPLE_ACTIVE] = "it is active on several nodes and multiple-active is stop_only",
        [WHY_EXCLUSIVE] = "exclusive discovery",
        [WHY_NOT_NESTED] = "guests are not nested",
        [WHY_NOT_ON_REMOTE] = "does not run on remote nodes",
        [WHY_CONTAINER_ONLY] = "runs in its container only",
        [WHY_TICKET] = "its ticket is not granted",
        [WHY_TICKET_STANDBY] = "its ticket is in standby",
        [WHY_TICKET_PROMOTION] = "the ticket for promotion is missing",
        [WHY_CAPACITY] = "not enough capacity",
        [WHY_ENOUGH] = "enough instances run",
        [WHY_ENOUGH_THERE] = "another instance is placed there",
        [WHY_UNAVAILABLE] = "node not available",
        [WHY_PARENT_NOT_ALLOWED] = "its clone or bundle is not allowed there",
        [WHY_PARENT_BANNED] = "its clone or bundle has a negative score there",
        [WHY_REMOTE_LOST] = "the remote node is lost",
    };

    if (note->why == WHY_PROMOTION_SCORE) {
        return r->variant == PE_CLONE
                   ? "promotion score of the instance there"
                   : pe_printf(d->s, "promotion score, from the attribute %s", promotion_attribute(d->s, r));
    }
    if (note->why == WHY_LOCATION) {
        return location_text(d, note);
    }
    return note->colocation != NULL ? colocation_text(d, note->colocation) : texts[note->why];
}
