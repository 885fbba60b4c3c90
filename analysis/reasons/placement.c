/* Why a resource has not been given a node, or the promoted role there. */
#include "analysis/reasons/trace.h"

#include "pengine/assign/assign.h"

/* ---- colocations ---- */

static bool leaves(const pe_rsc *r, const void *n)
{
    return r->running.n > 0 &&
           (n == NULL ? !pe_runs_on(r, r->assigned) : pe_runs_on(r, n) && r->assigned != n);
}

static bool comes_to(const pe_rsc *r, const void *n)
{
    return r->assigned == n && !pe_runs_on(r, n);
}

static bool is_placed_on(const pe_rsc *r, const void *n)
{
    return r->assigned == n;
}

static bool is_not_placed_on(const pe_rsc *r, const void *n)
{
    return r->assigned != n;
}

static bool is_blocked_on(const pe_rsc *r, const void *n)
{
    return r->blocked && pe_runs_on(r, n);
}

static bool is_unpromoted_on(const pe_rsc *r, const void *n)
{
    bool is_inside = r->assigned != NULL && pe_is_bundle_node(r->assigned);
    const pe_node *host = is_inside ? pe_node_container(r->assigned)->assigned : r->assigned;

    return host == n && r->next == ROLE_UNPROMOTED;
}

static bool is_of_group(const pe_colocation *c)
{
    return !c->is_explicit && c->primary->parent != NULL && c->primary->parent->variant == PE_GROUP &&
           c->primary->parent == c->dependent->parent;
}

static const char *role_words(enum pcmk_role role)
{
    return role == ROLE_PROMOTED ? "the promoted " : role == ROLE_UNPROMOTED ? "an unpromoted " : "";
}

static void say_colocation(struct trace *t, const pe_colocation *c)
{
    const char *dependent = name_of(t->s, c->dependent), *primary = name_of(t->s, c->primary);

    if (is_of_group(c)) {
        trace_say(t, "the members of group %s run together", name_of(t->s, c->primary->parent));
    } else if (!c->is_explicit) {
        if (!is_bundle_plumbing(c->dependent) || !is_bundle_plumbing(c->primary)) {
            trace_say(t, "%s runs with %s", dependent, primary);
        }
    } else {
        trace_say(t, "%s%s is %s %s%s (constraint %s)", role_words(c->dependent_role), dependent,
                  c->score > 0 ? "colocated with" : "kept apart from", role_words(c->primary_role), primary,
                  c->id);
    }
    if (c->is_explicit && news_of_constraint(t->compared, c->id)) {
        t->planned = true;
    }
}

/* Why the primary is not on n, in the role that the colocation asks for. */
static void trace_absent_primary(struct trace *t, const pe_colocation *c, const pe_node *n)
{
    bool by_node = c->node_attr == NULL || same_text(c->node_attr, "#uname");
    const pe_rsc *r = trace_find(t, c->primary, leaves, by_node ? n : NULL);

    if (r != NULL) {
        trace_own_cause(t, r, by_node ? n : r->running.v[0]);
        return;
    }
    if (!by_node) {
        trace_end(t, WHY_PRIMARY, "that colocation compares the node attribute %s", c->node_attr);
        return;
    }
    r = c->primary_role == ROLE_PROMOTED ? trace_find(t, c->primary, is_unpromoted_on, n) : NULL;
    if (r != NULL) {
        if (!pe_runs_on(r, r->assigned) || !r->failed || !trace_own_cause(t, r, r->assigned)) {
            trace_not_promoted(t, r, r->assigned);
        }
        return;
    }
    r = trace_find(t, c->primary, is_blocked_on, n);
    if (r != NULL) {
        trace_say(t, "%s was blocked on %s", name_of(t->s, r), n->name);
        trace_failure(t, r, n);
        return;
    }
    if (c->primary->variant >= PE_CLONE && trace_find(t, c->primary, is_placed_on, n) != NULL) {
        trace_end(t, WHY_PRIMARY, "the instance of %s on %s did not qualify", c->primary->id, n->name);
        return;
    }
    r = c->primary->variant >= PE_CLONE ? trace_find(t, c->primary, is_placed_on, NULL)
                                        : trace_find(t, c->primary, is_not_placed_on, n);
    if (r != NULL) {
        trace_not_placed(t, r, n);
    }
}

static void trace_primary(struct trace *t, const pe_colocation *c, const pe_node *n)
{
    if (is_of_group(c)) {
        pe_colocation with_first = *c;

        with_first.primary = (pe_rsc *)trace_find(t, c->primary->parent, is_not_placed_on, n);
        if (with_first.primary != NULL) {
            trace_group(t, with_first.primary);
            trace_absent_primary(t, &with_first, n);
        }
        return;
    }
    say_colocation(t, c);
    if (c->is_explicit && news_of_constraint(t->compared, c->id)) {
        t->root = WHY_PRIMARY;
    } else if (c->score > 0) {
        trace_absent_primary(t, c, n);
    } else {
        const pe_rsc *r = trace_find(t, c->primary, comes_to, n);

        t->root = WHY_PRIMARY;
        if (r != NULL) {
            trace_say(t, "%s was to start on %s", name_of(t->s, r), n->name);
        }
        if (r != NULL && r->running.n > 0) {
            trace_own_cause(t, r, r->running.v[0]);
        }
    }
}

static void trace_factor(struct trace *t, struct factor f, struct contest contest);

static void trace_dependent(struct trace *t, const pe_colocation *c, struct contest contest)
{
    say_colocation(t, c);
    struct factor f = scores_of_dependents(t->reader, c, contest);

    if (c->score < 0 || f.is_reversed) {
        if (c->score > 0 && f.via != NULL) {
            say_colocation(t, f.via);
        }
        trace_end(t, WHY_PRIMARY, "the scores of %s favoured %s",
                  name_of(t->s, c->score < 0 ? c->dependent : f.rsc), contest.from->name);
        return;
    }
    if (f.note != NULL && pe_outer(f.rsc) != pe_outer(c->dependent)) {
        trace_say(t, "%s depends on %s in turn", name_of(t->s, f.rsc), name_of(t->s, c->dependent));
    }
    if (f.note == NULL && !t->s->symmetric && pe_entry_of(&c->dependent->allowed, contest.from) == NULL) {
        trace_not_allowed(t, c->dependent, contest.from);
    }
    trace_factor(t, f, contest);
}

/* ---- the factor that has decided ---- */

static void trace_promotion_score(struct trace *t, struct factor f, struct contest contest)
{
    struct clause clause = promotion_cause(t->s, f.rsc, contest.from);

    if (contest.to != NULL) {
        clause.detail = pe_printf(t->s, " and %s on %s", number_text(t->s, f.to), contest.to->name);
    }
    trace_cause(t, clause);
}

static void trace_no_partner(struct trace *t, const pe_rsc *r, const pe_rsc *first, const pe_node *n)
{
    trace_say(t, "%s is ordered after the instance of %s on its node", pe_outer(r)->id, first->id);
    trace_absent_primary(t, &(pe_colocation){.primary = (pe_rsc *)first}, n);
}

/* Only a note that leads to further steps, or whose words need more than the note, has a case. */
static void trace_factor(struct trace *t, struct factor f, struct contest contest)
{
    if (f.note == NULL || !trace_may_step(t)) {
        return;
    }
    const struct cause *row = cause_row(f.note->why);
    const pe_node *n = f.note->node;

    switch (f.note->why) {
    case WHY_LOCATION: trace_location(t, f, contest); break;
    case WHY_PRIMARY: trace_primary(t, f.note->colocation, contest.from); break;
    case WHY_DEPENDENT: trace_dependent(t, f.note->colocation, contest); break;
    case WHY_NO_PARTNER: trace_no_partner(t, f.rsc, f.note->other, contest.from); break;
    case WHY_PROMOTION_SCORE: trace_promotion_score(t, f, contest); break;
    case WHY_PARENT_NOT_ALLOWED: trace_not_allowed(t, f.rsc, contest.from); break;
    case WHY_PARENT_BANNED:
        contest.to = NULL;
        trace_factor(t, scores_strongest(t->reader, pe_outer(f.rsc), contest), contest);
        break;
    case WHY_MULTIPLE_ACTIVE: trace_multiple(t, f.rsc); break;
    case WHY_TICKET:
    case WHY_TICKET_STANDBY:
    case WHY_TICKET_PROMOTION: trace_tickets(t, f.rsc); break;
    case WHY_ORPHAN_INSTANCE:
    case WHY_ENOUGH:
    case WHY_ENOUGH_THERE: trace_instances(t, f.rsc); break;
    case WHY_CAPACITY: trace_capacity(t, f.rsc, n); break;
    case WHY_FREEZE: trace_quorum(t); break;
    case WHY_UNAVAILABLE: trace_node(t, n); break;
    default:
        if (row->is_failure) {
            trace_failure_note(t, f.rsc, f.note);
        } else if (row->was != NULL) {
            trace_cause(t, (struct clause){f.note->why, f.note->source, .rsc = f.rsc, .node = n});
        }
    }
}

/* ---- the node ---- */

static const char *stickiness_text(const struct trace *t, const pe_rsc *r)
{
    return pe_printf(t->s, "resource-stickiness %s%s", number_text(t->s, r->stickiness),
                     trace_meta_rule(t, r, "resource-stickiness"));
}

static void trace_tie(struct trace *t, const pe_rsc *r, struct contest contest, int score)
{
    trace_end(t, WHY_BALANCE, "%s and %s had the same score (%s, with %s), and placement-strategy %s %s",
              contest.from->name, contest.to->name, number_text(t->s, score), stickiness_text(t, r),
              pe_option(t->s, "placement-strategy"),
              t->s->placement == PLACE_MINIMAL ? "then uses few nodes" : "then balances the load");
}

/* Scores are beside the point then, and may only reflect the stops that have been made already. */
static bool trace_stop_without_quorum(struct trace *t, const pe_rsc *r)
{
    return (r->req_quorum || r->req_fencing) &&
           pe_effective_quorum_policy(t->s, (pe_rsc *)r) == QUORUM_STOP && trace_quorum(t);
}

void trace_not_placed(struct trace *t, const pe_rsc *r, const pe_node *n)
{
    if (trace_disabled(t, r, ROLE_STOPPED) || trace_node(t, n) || trace_stop_without_quorum(t, r)) {
        return;
    }
    /* a replica's connection only follows its container */
    if (is_bundle_plumbing(r) && r->is_conn && leaves(r->container, n)) {
        trace_own_cause(t, r->container, n);
        return;
    }
    const char *name = name_of(t->s, is_bundle_plumbing(r) ? r->parent : r);
    const struct pe_note *ban = scores_ban(t->reader, r, n);
    const struct pe_entry *here = pe_entry_of(&r->allowed, n);
    const struct pe_entry *there = r->assigned != NULL ? pe_entry_of(&r->allowed, r->assigned) : NULL;
    struct contest contest = {n, r->assigned}, alone = {n, NULL};

    if (ban != NULL) {
        trace_factor(t, (struct factor){r, ban, .from = ban->added}, alone);
    } else if (here == NULL) {
        trace_not_allowed(t, r, n);
    } else if (here->score < 0) {
        trace_say(t, "%s had a negative score on %s (%s)", name, n->name, number_text(t->s, here->score));
        trace_factor(t, scores_strongest(t->reader, r, alone), alone);
    } else if (there != NULL && there->score == here->score) {
        trace_tie(t, r, contest, here->score);
        news_of_contest(t, r, contest);
    } else if (there != NULL && there->score > here->score) {
        trace_say(t, "%s had a higher score on %s (%s) than on %s (%s%s%s)", name, contest.to->name,
                  number_text(t->s, there->score), n->name, number_text(t->s, here->score),
                  pe_runs_on(r, n) ? ", with " : "", pe_runs_on(r, n) ? stickiness_text(t, r) : "");
        trace_factor(t, scores_strongest(t->reader, r, contest), contest);
        news_of_contest(t, r, contest);
    }
}

/* ---- the role ---- */

static bool gets_promoted(const pe_rsc *r, const void *unused)
{
    return r->next == ROLE_PROMOTED && r->role != ROLE_PROMOTED && r->assigned != NULL;
}

static bool will_be_in_role(const pe_rsc *r, const void *unused)
{
    return r->next == ROLE_PROMOTED && r->assigned != NULL;
}

static const pe_rsc *instance_around(const pe_rsc *r)
{
    while (r != NULL && !pe_is_clone(r->parent)) {
        r = r->parent;
    }
    return r;
}

void trace_not_promoted(struct trace *t, const pe_rsc *r, const pe_node *n)
{
    const pe_rsc *instance = instance_around(r);
    struct contest contest = {n, NULL};

    if (instance == NULL || trace_disabled(t, r, ROLE_UNPROMOTED) || trace_stop_without_quorum(t, r) ||
        (t->s->no_quorum_policy == QUORUM_DEMOTE && trace_quorum(t))) {
        return;
    }
    if (instance->sort_index < 0) {
        trace_factor(t, scores_of_promotion(t->reader, instance, NULL, contest), contest);
        return;
    }
    const pe_rsc *clone = instance->parent;
    const pe_rsc *rival =
        trace_find(t, clone, r->role == ROLE_PROMOTED ? gets_promoted : will_be_in_role, NULL);
    const pe_rsc *winner = instance_around(rival);

    if (winner != NULL && winner->sort_index > instance->sort_index && rival->assigned != n) {
        contest.to = rival->assigned;
        trace_say(t, "%s ranked higher for promotion on %s (%s) than on %s (%s)", clone->id, contest.to->name,
                  number_text(t->s, winner->sort_index), n->name, number_text(t->s, instance->sort_index));
        trace_factor(t, scores_of_promotion(t->reader, instance, winner, contest), contest);
        news_of_contest(t, r, contest);
    } else if (clone->clone->n_promoted >= clone->clone->promoted_max) {
        trace_cause(t, (struct clause){WHY_ENOUGH_PROMOTED, .rsc = clone,
                                       .value = number_text(t->s, clone->clone->promoted_max)});
    }
}
