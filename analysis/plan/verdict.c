/* The verdict: what stands against a plan. Harm counts only if it would not come without the change. */
#include "analysis/plan/parts.h"

#include "pengine/primitives.h"

struct judge {
    plan_t *plan;
    struct play *anyway;   /* made when needed */
    GPtrArray *disturbed;  /* the destinies of the usual play that have deeds */
    const pe_rsc *deleted; /* a primitive that runs, and that the change deletes; or NULL */
};

static const struct play *anyway(struct judge *j)
{
    if (j->anyway == NULL) {
        j->anyway = play_new(j->plan, AS_USUAL, false);
    }
    return j->anyway;
}

static void judge_fencing(struct judge *j, const struct forecast_fencing *fencing)
{
    if (play_fencing_of(anyway(j), fencing->node) != NULL) {
        return;
    }
    if (fencing->fails != NULL) {
        plan_refuse(j->plan, OBSTACLE_FENCING, NULL, fencing->node,
                    "%s would have to be fenced (%s), which is not possible: %s.", fencing->node,
                    fencing->reason, fencing->fails);
    } else {
        plan_refuse(j->plan, OBSTACLE_FENCING, NULL, fencing->node, "%s %s be fenced: %s.", fencing->node,
                    fencing->is_certain ? "would" : "may", fencing->reason);
    }
}

static bool has_deed(const struct play *play, const struct deed *wanted)
{
    for (guint i = 0; i < play->deeds->len; i++) {
        const struct deed *deed = play->deeds->pdata[i];

        if (deed->primitive == wanted->primitive && deed->task == wanted->task &&
            deed->node == wanted->node) {
            return true;
        }
    }
    return false;
}

static void judge_promotions(struct judge *j, const struct destiny *destiny)
{
    for (guint i = 0; i < destiny->deeds->len; i++) {
        const struct deed *deed = destiny->deeds->pdata[i];

        if (deed->offer.fitness != PE_UNFIT || has_deed(anyway(j), deed)) {
            continue;
        }
        const char *node = same_text(destiny->kind, "bundle") ? deed->host : deed->node;

        plan_refuse(j->plan, OBSTACLE_UNFIT_REPLICA, destiny->id, node,
                    "%s would be promoted on %s, but the agent does not offer %s for promotion (%s%s).",
                    destiny->id, node, node, deed->offer.has_score ? "score " : "no score",
                    deed->offer.has_score ? number_text(j->plan->model, deed->offer.score) : "");
        return;
    }
}

static void refuse_down(struct judge *j, enum obstacle_code code, const struct destiny *destiny,
                        const char *harm)
{
    plan_refuse(j->plan, code, destiny->id, NULL, "%s%s%s.", harm,
                destiny->reason != NULL ? ", because then " : "", text_or(destiny->reason, ""));
    g_array_index(j->plan->obstacles, struct obstacle, j->plan->obstacles->len - 1).depends_on =
        destiny->awaits;
}

/* Whether a member of a group stops that nobody has asked to. To count those that run is not enough, since a
 * new one can make up for it. And a group seems disabled on purpose from its first disabled member on, also
 * if the change has only put that one there. */
static bool loses_member(struct judge *j, const struct play *usual, const struct destiny *destiny,
                         const pe_rsc *top)
{
    const pe_rsc *group = top->variant == PE_CLONE && top->children.n > 0 ? top->children.v[0] : top;
    bool is_harm = destiny->is_down && !destiny->is_excused;

    for (uint32_t i = 0; group->variant == PE_GROUP && i < group->children.n; i++) {
        const pe_rsc *member = group->children.v[i];
        const char *id = primitive_id(member);

        if (is_disabled(usual->end, member)) {
            if (was_enabled(j->plan, member)) {
                return false;
            }
            is_harm = is_harm || group->group->ordered || group->group->colocated;
        } else if (is_harm && !runs_in(usual->end, id) && runs_in(j->plan->model, id) &&
                   runs_in(anyway(j)->end, id)) {
            return true;
        }
    }
    return false;
}

/* It is compared with what it would be without the change, and not with what it is now: a service that is on
 * its way to another node runs nowhere at the moment. Returns whether it has refused. */
static bool judge_service(struct judge *j, const struct play *usual, const struct destiny *destiny)
{
    const pe_rsc *r = pe_rsc_by_id(usual->end, destiny->id);

    if (!destiny->is_service || destiny->is_deleted || r == NULL) {
        return false;
    }
    bool may_lose = destiny->is_down || (r->variant == PE_CLONE && r->unique && destiny->deeds->len > 0);
    bool stops = false, lacks_only_role = false;

    if (may_lose && !destiny->is_excused) {
        struct places without = inherited_places(usual->lineage, anyway(j)->end, destiny->id);

        stops = outcome_of(r, &without, &destiny->after, true) == OUTCOME_STOPS;
        lacks_only_role = destiny->after.active > 0 && without.promoted && !destiny->after.promoted;
        places_free(&without);
    }
    if (!stops && !loses_member(j, usual, destiny, r)) {
        return false;
    }
    refuse_down(j, lacks_only_role ? OBSTACLE_NO_PROMOTED : OBSTACLE_SERVICE_DOWN, destiny,
                plan_text(j->plan, "%s would %s", destiny->id,
                          lacks_only_role             ? "have no promoted instance"
                          : destiny->after.active > 0 ? "stay down in part"
                                                      : "stay down"));
    return true;
}

static const pe_rsc *first_deleted(const plan_t *plan, const struct play *usual)
{
    g_autoptr(GPtrArray) primitives = pe_all_primitives(plan->model);

    for (guint i = 0; i < primitives->len; i++) {
        if (is_removed(usual->lineage, primitive_id(primitives->pdata[i])) && serves(primitives->pdata[i])) {
            return primitives->pdata[i];
        }
    }
    return NULL;
}

/* A primitive that is renamed is deleted and added. Nothing tells which new one is to replace which. */
static void judge_replacement(struct judge *j, const struct destiny *destiny)
{
    if (j->deleted != NULL) {
        refuse_down(j, OBSTACLE_SERVICE_DOWN, destiny,
                    plan_text(j->plan, "%s runs and would be deleted, but the new %s would not start",
                              primitive_id(j->deleted), destiny->unstarted));
    }
}

/* The order constraint by which the dependent needs a primitive that is stopped or demoted; or NULL. */
static const pe_ordering *broken_order(struct reader *reader, const struct destiny *destiny,
                                       const pe_rsc *dependent)
{
    for (guint i = 0; i < destiny->deeds->len; i++) {
        const struct deed *deed = destiny->deeds->pdata[i];
        bool is_lost = deed->interrupts || (deed->ends_instance && destiny->after.active == 0);
        const pe_rsc *first = is_lost ? pe_rsc_by_id(reader->s, deed->resource) : NULL;
        const pe_ordering *order = first != NULL ? ordering_between(reader, first, dependent) : NULL;

        if (order != NULL && (order->flags & LF_RUN_LEFT) && !(order->flags & LF_ASYM) &&
            order->then_key != NULL && strstr(order->then_key->key, "_stop") == NULL &&
            strstr(order->then_key->key, "_demote") == NULL) {
            return order;
        }
    }
    return NULL;
}

/* The scheduler does not always wait for an unmanaged resource, as upstream's does not. It would unmount the
 * file system beneath a database that goes on running. */
static void judge_unmanaged(struct judge *j, const struct play *usual, const pe_rsc *top)
{
    g_autoptr(GPtrArray) primitives = g_ptr_array_new();
    struct reader reader = {.s = usual->end};
    const pe_rsc *dependent = NULL;

    pe_add_primitives(top, primitives);
    for (guint i = 0; dependent == NULL && i < primitives->len; i++) {
        const pe_rsc *r = primitives->pdata[i];

        dependent = !r->managed && serves(r) ? r : NULL;
    }
    for (guint i = 0; dependent != NULL && i < j->disturbed->len; i++) {
        const struct destiny *destiny = j->disturbed->pdata[i];
        const pe_ordering *order = broken_order(&reader, destiny, dependent);
        const struct destiny *without =
            order != NULL ? g_hash_table_lookup(anyway(j)->by_id, destiny->id) : NULL;

        if (order != NULL && (without == NULL || broken_order(&reader, without, dependent) == NULL)) {
            plan_refuse(j->plan, OBSTACLE_UNMANAGED_DEPENDENT, top->id, NULL,
                        "%s needs %s (order %s), but is not managed. It would go on running while %s stops.",
                        top->id, destiny->id, order->id, destiny->id);
        }
    }
    reader_clear(&reader);
}

static void judge_aim(plan_t *plan, const struct play *usual)
{
    const struct aim *aim = &plan_step(plan, usual->missed_step)->aim;
    bool falls_back = usual->missed_step > 0 && plan_step(plan, usual->missed_step - 1)->take_back != NULL &&
                      plan_step(plan, usual->missed_step - 1)->aim.kind == aim->kind;

    plan_refuse(plan, OBSTACLE_AIM_MISSED, aim->resource, aim->node, "%s%s", usual->missed,
                falls_back ? " So it would leave again as soon as the constraint is removed. Pin it there, or"
                             " give it a higher resource-stickiness."
                           : "");
}

static void judge_management(plan_t *plan, const struct play *usual, const struct step *step)
{
    if (step->aim.kind == AIM_MANAGED && step->changes) {
        judge_unprobed(plan, usual, &step->aim);
    }
    for (guint i = 0; step->edit != NULL && step->managed != NULL && step->managed[i] != NULL; i++) {
        judge_unprobed(plan, usual, &(struct aim){AIM_MANAGED, .resource = step->managed[i]});
    }
}

/* Without this, the forecast would only be silent about a change that has no effect yet. */
static void note_deferrals(plan_t *plan, const struct play *usual)
{
    diagnosis_t *d = usual->end->doubts.n > 0 ? play_diagnosis(usual) : NULL;

    for (uint32_t i = 0; d != NULL && i < usual->end->resources.n; i++) {
        const char *deferral = deferral_text(d, usual->end->resources.v[i]);

        if (deferral != NULL) {
            plan_note(plan, plan_text(plan, "%s.", deferral));
        }
    }
}

void judge_play(plan_t *plan, const struct play *usual)
{
    g_autoptr(GPtrArray) disturbed = g_ptr_array_new();
    struct judge j = {plan, .disturbed = disturbed, .deleted = first_deleted(plan, usual)};

    if (!usual->comes_to_rest) {
        plan_refuse(plan, OBSTACLE_CANNOT_FORECAST, NULL, NULL,
                    "No forecast can be made. The cluster would go on moving or restarting resources.");
        return;
    }
    if (usual->missed != NULL) {
        judge_aim(plan, usual);
    } else {
        note_deferrals(plan, usual);
    }
    if (!plan_changes(plan)) {
        return;
    }
    for (guint i = 0; i < plan->steps->len; i++) {
        judge_management(plan, usual, plan_step(plan, i));
    }
    for (guint i = 0; i < plan->forecast->fencings->len; i++) {
        judge_fencing(&j, &g_array_index(plan->forecast->fencings, struct forecast_fencing, i));
    }
    for (guint i = 0; i < usual->destinies->len; i++) {
        const struct destiny *destiny = usual->destinies->pdata[i];

        if (destiny->deeds->len > 0) {
            g_ptr_array_add(disturbed, (gpointer)destiny);
        }
        judge_promotions(&j, destiny);
        if (!judge_service(&j, usual, destiny) && destiny->unstarted != NULL) {
            judge_replacement(&j, destiny);
        }
    }
    for (uint32_t i = 0; i < usual->end->resources.n; i++) {
        judge_unmanaged(&j, usual, usual->end->resources.v[i]);
    }
    play_free(j.anyway);
    judge_protection(plan, usual);
}
