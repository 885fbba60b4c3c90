/* Where a part of a score comes from, in words: the constraint or the failure, also behind dependents. */
#include "pengine/diagnosis/parts.h"

#include <stdlib.h>

/* ---- behind a dependent ---- */

struct search {
    const pe_node *node;
    GHashTable *seen;
    struct origin best;
};

/* sign: of the notes that can have led to the score in question. */
static void search_from(struct search *search, const pe_rsc *r, int sign, const pe_colocation *via)
{
    if (!g_hash_table_add(search->seen, (void *)r)) {
        return;
    }
    for (uint32_t i = 0; i < r->allowed.notes.n; i++) {
        const struct pe_note *note = &r->allowed.notes.v[i];
        bool is_own = note->node == search->node && note->colocation == NULL && note->why != WHY_UNAVAILABLE;
        int weight = sign * note->added;

        if (is_own && weight > (search->best.note != NULL ? abs(search->best.note->added) : 0)) {
            search->best = (struct origin){r, note, via};
        }
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        search_from(search, r->children.v[i], sign, via);
    }
    for (uint32_t i = 0; i < r->with_this.n; i++) {
        const pe_colocation *c = r->with_this.v[i];

        if (c->score != 0 && pe_influences(c, c->primary)) {
            search_from(search, c->dependent, c->score < 0 ? -sign : sign, c->is_explicit ? c : via);
        }
    }
}

struct origin origin_of(const struct pe_note *of_dependent)
{
    const pe_colocation *c = of_dependent->colocation;
    g_autoptr(GHashTable) seen = g_hash_table_new(NULL, NULL);
    struct search search = {of_dependent->node, seen, {0}};

    g_hash_table_add(seen, c->primary);
    search_from(&search, c->dependent, (of_dependent->added < 0) == (c->score < 0) ? 1 : -1,
                c->is_explicit ? c : NULL);
    return search.best;
}

/* ---- in words ---- */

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

static const char *dependent_text(diagnosis_t *d, const struct pe_note *note)
{
    struct origin origin = origin_of(note);
    const char *tie = colocation_text(d, note->colocation);

    if (origin.note == NULL) {
        return tie;
    }
    bool is_further = origin.colocation != NULL && origin.colocation != note->colocation;

    return pe_printf(d->s, "%s; it comes from %s%s: %s", tie, name_of(d->s, origin.rsc),
                     is_further ? pe_printf(d->s, " (colocation %s)", origin.colocation->id) : "",
                     diagnosis_of_note(d, origin.rsc, origin.note));
}

static const char *with_failure(diagnosis_t *d, const pe_rsc *r, const struct pe_note *note, const char *text)
{
    bool is_for_all_nodes = note->why == WHY_FATAL_ERROR || note->why == WHY_ON_FAIL_STOP;
    const struct pe_failed_op *failed = latest_failure(d, r, is_for_all_nodes ? NULL : note->node);
    struct clause clause = failed != NULL ? failure_clause(d->s, failed) : (struct clause){0};

    return clause.node != NULL ? pe_printf(d->s, "%s; %s", text, clause_text(d->s, &clause)) : text;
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
    if (note->why == WHY_DEPENDENT) {
        return dependent_text(d, note);
    }
    if (note->why >= WHY_THRESHOLD && note->why <= WHY_ON_FAIL_STOP) {
        return with_failure(d, r, note, texts[note->why]);
    }
    return note->colocation != NULL ? colocation_text(d, note->colocation) : texts[note->why];
}
