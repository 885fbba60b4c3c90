/* Where a part of a score comes from, in words: the constraint or the failure, also behind dependents. */
#include "analysis/diagnosis/parts.h"

#include "lib/common/text.h"

static const char *location_text(diagnosis_t *d, const pe_rsc *r, const struct pe_note *note)
{
    const pe_location *c = location_of(d->s, r, note);

    if (location_is_health(c)) {
        return pe_printf(d->s, "node health, strategy %s", c->id);
    }
    if (c->rule == NULL) {
        return pe_printf(d->s, "location constraint %s", xml_id(c->constraint));
    }
    const char *where = attributes_text(d->s, c, note->node, "is");
    const char *rule = pe_printf(d->s, "rule %s of constraint %s", c->id, xml_id(c->constraint));

    return where != NULL ? pe_printf(d->s, "%s, %s", rule, where) : rule;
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

static const char *dependent_text(diagnosis_t *d, const struct pe_note *note)
{
    struct factor origin = scores_behind(&d->reader, note);
    const char *tie = colocation_text(d, note->colocation);

    if (origin.note == NULL) {
        return tie;
    }
    bool is_further = origin.via != NULL && origin.via != note->colocation;

    return pe_printf(d->s, "%s; it comes from %s%s: %s", tie, name_of(d->s, origin.rsc),
                     is_further ? pe_printf(d->s, " (colocation %s)", origin.via->id) : "",
                     diagnosis_of_note(d, origin.rsc, origin.note));
}

static const char *with_failure(diagnosis_t *d, const pe_rsc *r, const struct pe_note *note, const char *text)
{
    bool is_for_all_nodes = cause_row(note->why)->is_for_all_nodes;
    const struct pe_failed_op *failed = latest_failure(d, r, is_for_all_nodes ? NULL : note->node);
    struct clause clause = failed != NULL ? failure_clause(d->s, failed) : (struct clause){0};

    return clause.node != NULL ? pe_printf(d->s, "%s; %s", text, clause_text(d->s, &clause)) : text;
}

static const char *promotion_text(pe_sched *s, const pe_rsc *r)
{
    return r->variant == PE_CLONE
               ? "promotion score of the instance there"
               : pe_printf(s, "promotion score, from the attribute %s", promotion_attribute(s, r));
}

static const char *note_text(diagnosis_t *d, const pe_rsc *r, const struct pe_note *note)
{
    switch (note->why) {
    case WHY_LOCATION: return location_text(d, r, note);
    case WHY_PRIMARY: return colocation_text(d, note->colocation);
    case WHY_DEPENDENT: return dependent_text(d, note);
    case WHY_PROMOTION_SCORE: return promotion_text(d->s, r);
    default: return text_or(cause_row(note->why)->origin, cause_row(note->why)->code);
    }
}

const char *diagnosis_of_note(diagnosis_t *d, const pe_rsc *r, const struct pe_note *note)
{
    const char *text = note_text(d, r, note);

    return cause_row(note->why)->is_failure ? with_failure(d, r, note, text) : text;
}
