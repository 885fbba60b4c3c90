/* Where a part of a score comes from, in words: the constraint or the failure, also behind dependents. */
#include "pengine/diagnosis/parts.h"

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
    bool is_for_all_nodes = meaning_of(note).is_for_all_nodes;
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
    case WHY_NO_PARTNER: return "no instance of the clone that it is ordered after runs there";
    case WHY_STICKINESS: return "resource-stickiness";
    case WHY_UNMANAGED: return "not managed, so it stays where it is";
    case WHY_TO_BE_STOPPED: return "it is to be stopped";
    case WHY_ORPHAN: return "orphaned resources do not run";
    case WHY_ORPHAN_INSTANCE: return "orphaned instance";
    case WHY_FREEZE: return "quorum freeze";
    case WHY_LOCKED: return "locked to a node that shuts down";
    case WHY_THRESHOLD: return "it has failed there too often, or its start has";
    case WHY_STOP_FAILED: return "its stop failed there";
    case WHY_HARD_ERROR: return "a hard error there";
    case WHY_FATAL_ERROR: return "a fatal error";
    case WHY_NOT_INSTALLED: return "not installed there";
    case WHY_PROBE: return "a probe says it cannot run there";
    case WHY_ON_FAIL_MIGRATE: return "it failed there and on-fail is migrate";
    case WHY_ON_FAIL_STOP: return "it failed and on-fail is stop";
    case WHY_MULTIPLE_ACTIVE: return "it is active on several nodes and multiple-active is stop_only";
    case WHY_EXCLUSIVE: return "exclusive discovery";
    case WHY_NOT_NESTED: return "guests are not nested";
    case WHY_NOT_ON_REMOTE: return "does not run on remote nodes";
    case WHY_CONTAINER_ONLY: return "runs in its container only";
    case WHY_TICKET: return "its ticket is not granted";
    case WHY_TICKET_STANDBY: return "its ticket is in standby";
    case WHY_TICKET_PROMOTION: return "the ticket for promotion is missing";
    case WHY_CAPACITY: return "not enough capacity";
    case WHY_ENOUGH: return "enough instances run";
    case WHY_ENOUGH_THERE: return "another instance is placed there";
    case WHY_UNAVAILABLE: return "node not available";
    case WHY_PARENT_NOT_ALLOWED: return "its clone or bundle is not allowed there";
    case WHY_PARENT_BANNED: return "its clone or bundle has a negative score there";
    case WHY_REMOTE_LOST: return "the remote node is lost";
    case WHY_COUNT: break;
    }
    g_assert_not_reached();
}

const char *diagnosis_of_note(diagnosis_t *d, const pe_rsc *r, const struct pe_note *note)
{
    const char *text = note_text(d, r, note);

    return meaning_of(note).kind == NOTE_FAILURE ? with_failure(d, r, note, text) : text;
}
