/* Why an instance that runs is not promoted. */
#include "analysis/diagnosis/parts.h"

#include "lib/common/config/history_entry.h"
#include "lib/common/text.h"
#include "pengine/fitness.h"

const char *promotion_attribute(pe_sched *s, const pe_rsc *instance)
{
    return pe_printf(s, "master-%s", name_of(s, first_leaf(instance)));
}

struct clause promotion_cause(pe_sched *s, const pe_rsc *instance, const pe_node *n)
{
    bool is_missing = false;
    int score = pe_promotion_score(s, (pe_rsc *)instance, (pe_node *)n, &is_missing);

    return (struct clause){is_missing ? WHY_NO_PROMOTION_SCORE : WHY_PROMOTION_SCORE,
                           promotion_attribute(s, instance), .rsc = instance, .node = n,
                           .value = number_text(s, score)};
}

/* Only the agent knows why it has set no score, or a negative one. The log of one node is enough. */
static void offer_log_of_instance(struct inquiry *q, const pe_rsc *leaf, const pe_node *n)
{
    const xmlNode *op = pe_latest_entry(pe_history_on(q->s, n->name, text_or(leaf->hname, leaf->id))).xml;

    if (op != NULL && pe_runs_on(leaf, n)) {
        offer_agent_log(q, op, n);
    }
}

static void why_score(struct inquiry *q, const pe_rsc *instance, const struct pe_note *note)
{
    struct clause clause = promotion_cause(q->s, instance, note->node);

    clause.value = number_text(q->s, note->after);
    bool is_first = !has_cause(q, clause.why);

    tell(q, clause);
    if (is_first && !q->d->is_simulated) {
        offer_log_of_instance(q, first_leaf(instance), note->node);
    }
}

static bool stays_replica(const struct pe_rating *rating)
{
    return will_serve(rating->instance) && !will_be_promoted(rating->instance);
}

/* An agent that scores no replica at all, such as MariaDB's, chooses one only when it is needed. */
void why_replicas_are_unfit(struct inquiry *q, const pe_rsc *r)
{
    g_autoptr(GArray) ratings = pe_ratings(q->s, r);
    bool are_scored = false;

    for (guint i = 0; i < ratings->len; i++) {
        const struct pe_rating *rating = &g_array_index(ratings, struct pe_rating, i);

        are_scored = are_scored || (stays_replica(rating) && rating->has_score);
    }
    for (guint i = 0; are_scored && i < ratings->len; i++) {
        const struct pe_rating *rating = &g_array_index(ratings, struct pe_rating, i);

        if (stays_replica(rating) && rating->fitness == PE_UNFIT) {
            struct clause clause = promotion_cause(q->s, rating->instance, rating->node);

            clause.why = rating->has_score ? WHY_UNFIT_REPLICA : WHY_NO_PROMOTION_SCORE;
            tell(q, clause);
        }
    }
}

static const pe_rsc *unmanaged_part(const pe_rsc *instance)
{
    for (uint32_t i = 0; i < instance->children.n; i++) {
        if (!instance->children.v[i]->managed) {
            return instance->children.v[i];
        }
    }
    return instance->variant == PE_PRIMITIVE && !instance->managed ? instance : NULL;
}

/* Its next role was settled before the scores were looked at. */
static void why_role(struct inquiry *q, const pe_rsc *instance)
{
    if (pe_target_role(first_leaf(instance)) == ROLE_UNPROMOTED) {
        why_target_role(q, first_leaf(instance));
    } else if (unmanaged_part(instance) != NULL) {
        why_unmanaged(q, unmanaged_part(instance));
    } else if (!why_failed(q, instance, NULL) && !q->s->quorum) {
        why_no_quorum(q);
    }
}

static void why_negative(struct inquiry *q, const pe_rsc *instance, const struct pe_notes *notes,
                         const pe_node *n)
{
    for (uint32_t i = 0; i < notes->n; i++) {
        const struct pe_note *note = &notes->v[i];

        if (note->node != n || note->added >= 0) {
            continue;
        }
        if (note->why == WHY_PROMOTION_SCORE) {
            why_score(q, instance, note);
        } else if (note->why == WHY_TO_BE_STOPPED) {
            why_role(q, instance);
        } else if (note->why == WHY_LOCATION) {
            why_location(q, instance, note, true);
        } else {
            why_banned(q, instance, note);
        }
    }
}

static void why_pending_nodes(struct inquiry *q, const pe_rsc *clone)
{
    for (uint32_t i = 0; i < q->s->nodes.n; i++) {
        const pe_node *n = q->s->nodes.v[i];

        if (n->pending && !n->unclean) {
            tell(q, (struct clause){WHY_UNPROBED, .rsc = clone, .node = n,
                                    .says = "may be promoted already on", .step = true});
            why_unavailable(q, n);
        }
    }
}

static void why_not_chosen(struct inquiry *q, const pe_rsc *instance, const pe_node *n)
{
    const pe_rsc *clone = pe_top(instance);
    const struct pe_entry *entry = pe_entry_of(&clone->allowed, n);
    const struct pe_doubted_roles *doubted = &clone->clone->doubted;
    bool waits = doubted->first != NULL && instance->sort_index >= 0 &&
                 clone->clone->n_promoted + doubted->count >= clone->clone->promoted_max;

    if (waits) {
        why_claimed(q, doubted->first->rsc);
    } else if (clone->clone->n_promoted >= clone->clone->promoted_max) {
        tell(q, (struct clause){WHY_ENOUGH_PROMOTED, .rsc = clone,
                                .value = number_text(q->s, clone->clone->promoted_max)});
    } else if (unmanaged_part(instance) != NULL) {
        why_unmanaged(q, unmanaged_part(instance));
    } else if (instance->sort_index < 0 || pe_noted_score(&instance->promotion) < 0) {
        why_negative(q, instance,
                     pe_noted_score(&instance->promotion) < 0 ? &instance->promotion : &clone->allowed.notes,
                     n);
    } else if (!node_can_run(n)) {
        why_unavailable(q, n);
    } else if (!q->s->quorum && q->s->no_quorum_policy != QUORUM_IGNORE) {
        why_no_quorum(q);
    } else if (entry != NULL && entry->count >= clone->clone->promoted_node_max) {
        tell(q, (struct clause){WHY_ENOUGH_PROMOTED_THERE, .rsc = clone, .node = n});
    } else if (entry == NULL) {
        why_not_on(q, clone, n);
    } else {
        why_pending_nodes(q, clone);
    }
}

static void why_instance(struct inquiry *q, const pe_rsc *instance)
{
    const pe_rsc *leaf = first_leaf(instance);
    unsigned roots = q->roots;

    if (!will_serve(instance)) {
        why_stopped(q, instance);
        return;
    }
    for (uint32_t i = 0; instance->variant == PE_GROUP && will_be_promoted(leaf) && i < instance->children.n;
         i++) {
        leaf = instance->children.v[i];
    }
    if (leaf->next == ROLE_PROMOTED) {
        why_unrunnable(q, leaf, pe_find_first((pe_rsc *)leaf, TASK_PROMOTE, leaf->assigned));
        return;
    }
    why_not_chosen(q, instance, leaf->assigned);
    if (q->roots == roots) {
        why_role(q, instance);
    }
}

void why_unpromoted(struct inquiry *q, const pe_rsc *r)
{
    if (!pe_top(r)->promotable || !pe_is_clone(pe_top(r))) {
        tell(q, (struct clause){WHY_NOT_PROMOTABLE, .rsc = r});
        return;
    }
    if (!ask(q, ASK_UNPROMOTED, r, NULL)) {
        return;
    }
    if (r->variant != PE_CLONE) {
        why_instance(q, r->parent == pe_top(r) ? r : r->parent);
    }
    for (uint32_t i = 0; r->variant == PE_CLONE && i < r->children.n; i++) {
        const pe_rsc *instance = r->children.v[i];
        /* one that cannot run may have been given the role, and so keep it from the others */
        bool is_candidate = will_serve(instance) || first_leaf(instance)->next == ROLE_PROMOTED;

        if (is_candidate && !will_be_promoted(instance)) {
            why_instance(q, instance);
        }
    }
    answered(q);
}
