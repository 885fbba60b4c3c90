/* From the plays to one forecast: what they agree on is certain. */
#include "analysis/plan/parts.h"

#define ORDER_OF_EVENTS "the order of events"

static bool is_same_place(const struct place *a, const struct place *b)
{
    return a->node == b->node && a->host == b->host && a->role == b->role && a->active == b->active;
}

static bool has_place(const struct places *places, const struct place *wanted)
{
    for (guint i = 0; i < places->v->len; i++) {
        if (is_same_place(&g_array_index(places->v, struct place, i), wanted)) {
            return true;
        }
    }
    return false;
}

static bool is_within_places(const struct places *some, const struct places *all)
{
    for (guint i = 0; i < some->v->len; i++) {
        if (!has_place(all, &g_array_index(some->v, struct place, i))) {
            return false;
        }
    }
    return some->v->len <= all->v->len;
}

static bool are_same_places(const struct places *a, const struct places *b)
{
    return a->active == b->active && is_within_places(a, b) && is_within_places(b, a);
}

static bool ends_instance_on(const struct destiny *destiny, const char *node)
{
    for (guint i = 0; i < destiny->deeds->len; i++) {
        const struct deed *deed = destiny->deeds->pdata[i];

        if (deed->ends_instance && (deed->node == node || deed->host == node)) {
            return true;
        }
    }
    return false;
}

/* Of instances that are alike, one that goes on running is enough. */
static bool is_interrupted(const struct destiny *destiny, const struct places *before)
{
    bool all_end = before->v->len > 0;

    for (guint i = 0; i < destiny->deeds->len; i++) {
        if (((const struct deed *)destiny->deeds->pdata[i])->interrupts) {
            return true;
        }
    }
    for (guint i = 0; i < before->v->len; i++) {
        all_end = all_end && ends_instance_on(destiny, g_array_index(before->v, struct place, i).node);
    }
    return all_end;
}

static bool has_task(const struct destiny *destiny, const char *task)
{
    for (guint i = 0; i < destiny->deeds->len; i++) {
        if (same_text(((const struct deed *)destiny->deeds->pdata[i])->task, task)) {
            return true;
        }
    }
    return false;
}

static enum outcome outcome_in(const struct destiny *destiny, const struct places *before)
{
    const struct places *after = &destiny->after;
    bool gains =
        has_task(destiny, "start") || has_task(destiny, "promote") || has_task(destiny, "migrate_from");
    bool loses = has_task(destiny, "stop") || has_task(destiny, "demote");

    if (are_same_places(before, after)) {
        return gains && loses ? OUTCOME_RESTARTS : OUTCOME_NONE;
    }
    if (after->active == 0) {
        return OUTCOME_STOPS;
    }
    if (before->active == 0 || !loses) {
        return OUTCOME_STARTS;
    }
    return gains ? OUTCOME_MOVES : OUTCOME_REDUCED;
}

static bool is_action(const struct forecast_action *action, const struct deed *deed)
{
    return action->resource == deed->resource && action->task == deed->task && action->node == deed->node;
}

/* A start that is stopped again, or a promotion that is demoted again, is left out if the DC decides early
 * enough. So is that stop or demotion. */
static bool is_detour(const GPtrArray *deeds, guint at)
{
    const struct deed *deed = deeds->pdata[at];

    for (guint i = 0; i < deeds->len; i++) {
        const struct deed *other = deeds->pdata[i];
        const char *first = i < at ? other->task : deed->task, *then = i < at ? deed->task : other->task;

        if (other->resource == deed->resource && other->node == deed->node &&
            ((same_text(first, "start") && same_text(then, "stop")) ||
             (same_text(first, "promote") && same_text(then, "demote")))) {
            return true;
        }
    }
    return false;
}

/* Of the same deed twice, one is no detour. */
static bool is_repeated(const GPtrArray *deeds, guint at)
{
    const struct deed *deed = deeds->pdata[at];

    for (guint i = 0; i < at; i++) {
        const struct deed *other = deeds->pdata[i];

        if (other->resource == deed->resource && other->node == deed->node && other->task == deed->task) {
            return true;
        }
    }
    return false;
}

/* first: the play is the first one, so that what it does can still be certain. */
static void merge_actions(struct forecast_service *service, const struct destiny *destiny, bool first)
{
    GArray *actions = service->actions;
    bool *is_sure = g_new0(bool, actions->len + destiny->deeds->len + 1);

    for (guint i = 0; i < destiny->deeds->len; i++) {
        const struct deed *deed = destiny->deeds->pdata[i];
        guint k = 0;

        while (k < actions->len && !is_action(&g_array_index(actions, struct forecast_action, k), deed)) {
            k++;
        }
        if (k == actions->len) {
            struct forecast_action action = {deed->resource, deed->task, deed->node, first};

            g_array_append_val(actions, action);
        }
        is_sure[k] = is_sure[k] || !is_detour(destiny->deeds, i) || is_repeated(destiny->deeds, i);
    }
    for (guint k = 0; k < actions->len; k++) {
        g_array_index(actions, struct forecast_action, k).is_certain &= is_sure[k];
    }
    g_free(is_sure);
}

static enum certainty agreed(enum certainty so_far, bool happens)
{
    return so_far == (happens ? CERTAINLY : CERTAINLY_NOT) ? so_far : POSSIBLY;
}

static void free_service(gpointer data)
{
    struct forecast_service *service = data;

    places_free(&service->before);
    places_free(&service->after);
    g_array_unref(service->actions);
    g_free(service);
}

static struct forecast_service *new_service(plan_t *plan, const lineage_t *lineage,
                                            const struct destiny *destiny)
{
    struct forecast_service *service = g_new(struct forecast_service, 1);
    bool has_trouble = destiny->is_down || destiny->is_blocked;

    *service = (struct forecast_service){
        .id = destiny->id,
        .kind = destiny->kind,
        .is_service = destiny->is_service,
        .is_deleted = destiny->is_deleted,
        .before = inherited_places(lineage, plan->model, destiny->id),
        .after = destiny->after,
        .actions = g_array_new(FALSE, FALSE, sizeof(struct forecast_action)),
        .is_down = destiny->is_down,
        .lacks_new = destiny->unstarted != NULL,
        .is_blocked = destiny->is_blocked,
        .diagnosis = has_trouble ? destiny->reason : NULL,
    };
    g_array_ref(service->after.v);
    service->outcome = outcome_in(destiny, &service->before);
    service->changes =
        destiny->deeds->len > 0 || service->outcome != OUTCOME_NONE ? CERTAINLY : CERTAINLY_NOT;
    service->interrupted = is_interrupted(destiny, &service->before) ? CERTAINLY : CERTAINLY_NOT;
    merge_actions(service, destiny, true);
    return service;
}

static bool has_uncertain_action(const struct forecast_service *service)
{
    for (guint i = 0; i < service->actions->len; i++) {
        if (!g_array_index(service->actions, struct forecast_action, i).is_certain) {
            return true;
        }
    }
    return false;
}

static void merge_service(struct forecast_service *service, const struct destiny *other, const char *cause)
{
    merge_actions(service, other, false);
    service->changes = agreed(service->changes,
                              other->deeds->len > 0 || outcome_in(other, &service->before) != OUTCOME_NONE);
    service->interrupted = agreed(service->interrupted, is_interrupted(other, &service->before));
    service->may_stay_down |= other->is_down && !service->is_down && service->before.active > 0;
    if (!are_same_places(&service->after, &other->after) || has_uncertain_action(service)) {
        service->depends_on = text_or(service->depends_on, cause);
    }
}

static void merge_fencings(GArray *known, const GArray *others)
{
    g_autoptr(GArray) left = g_array_new(FALSE, FALSE, sizeof(struct forecast_fencing));

    g_array_append_vals(left, others->data, others->len);
    for (guint i = 0; i < known->len; i++) {
        struct forecast_fencing *fencing = &g_array_index(known, struct forecast_fencing, i);
        guint k = 0;

        while (k < left->len && g_array_index(left, struct forecast_fencing, k).node != fencing->node) {
            k++;
        }
        fencing->is_certain = fencing->is_certain && k < left->len;
        if (k < left->len) {
            g_array_remove_index(left, k);
        }
    }
    for (guint k = 0; k < left->len; k++) {
        g_array_index(left, struct forecast_fencing, k).is_certain = false;
    }
    g_array_append_vals(known, left->data, left->len);
}

/* cause: on what a difference from that play depends. */
static void merge_play(plan_t *plan, struct forecast *f, struct variant variant, const char *cause)
{
    struct play *other = play_new(plan, variant, true);

    for (guint i = 0; i < other->destinies->len; i++) {
        const struct destiny *destiny = other->destinies->pdata[i];
        struct forecast_service *service = g_hash_table_lookup(f->by_id, destiny->id);

        if (service != NULL) {
            merge_service(service, destiny, cause);
        }
    }
    merge_fencings(f->fencings, other->fencings);
    play_free(other);
}

static bool has_open_promotion(const struct forecast_service *service)
{
    for (guint i = 0; i < service->actions->len; i++) {
        const struct forecast_action *action = &g_array_index(service->actions, struct forecast_action, i);

        if (same_text(action->task, "promote") && !action->is_certain) {
            return true;
        }
    }
    return false;
}

/* The plays try only some of the nodes on which an agent may have an instance promoted. Whatever is colocated
 * with that role, or with such a service in turn, may be moved by the others. */
static void spread_doubt(struct forecast *f, const pe_rsc *r, bool only_of_role, const char *cause)
{
    for (uint32_t i = 0; i < r->with_this.n; i++) {
        const pe_colocation *c = r->with_this.v[i];
        const pe_rsc *dependent = pe_outer(c->dependent);
        struct forecast_service *service = g_hash_table_lookup(f->by_id, dependent->id);
        bool is_free = service != NULL && service->depends_on == NULL && service->after.active > 0;

        if (is_free && c->is_explicit && dependent->managed &&
            (!only_of_role || c->primary_role == ROLE_PROMOTED)) {
            service->depends_on = cause;
            service->changes = MAX(service->changes, POSSIBLY);
            service->interrupted = MAX(service->interrupted, POSSIBLY);
            spread_doubt(f, dependent, false, cause);
        }
    }
}

static void add_doubts(struct forecast *f, const pe_sched *end)
{
    for (guint i = 0; i < f->services->len; i++) {
        struct forecast_service *service = f->services->pdata[i];
        const pe_rsc *r = pe_rsc_by_id(end, service->id);

        if (service->depends_on == NULL && has_uncertain_action(service)) {
            service->depends_on = ORDER_OF_EVENTS;
        }
        if (r != NULL && has_open_promotion(service)) {
            spread_doubt(f, r, true, service->depends_on);
        }
    }
}

struct forecast *forecast_new(plan_t *plan, const struct play *usual)
{
    struct forecast *f = g_new(struct forecast, 1);

    f->services = g_ptr_array_new_with_free_func(free_service);
    f->by_id = g_hash_table_new(g_str_hash, g_str_equal);
    f->fencings = g_array_new(FALSE, FALSE, sizeof(struct forecast_fencing));
    g_array_append_vals(f->fencings, usual->fencings->data, usual->fencings->len);
    for (guint i = 0; i < usual->destinies->len; i++) {
        struct forecast_service *service = new_service(plan, usual->lineage, usual->destinies->pdata[i]);

        g_ptr_array_add(f->services, service);
        g_hash_table_insert(f->by_id, (gpointer)service->id, service);
    }
    const char *variables = plan_keep(plan, list_text(plan->model, usual->variables));

    for (enum conduct conduct = AGENTS_KEEP_ALL; usual->variables->len > 0 && conduct <= AGENTS_FAVOUR_NEW;
         conduct++) {
        merge_play(plan, f, (struct variant){conduct, DECIDES_UNTIL_REST}, variables);
    }
    if (usual->has_event) {
        merge_play(plan, f, (struct variant){AGENTS_AS_USUAL, DECIDES_AFTER_STOPS}, ORDER_OF_EVENTS);
    }
    if (usual->lacks_event) {
        merge_play(plan, f, (struct variant){AGENTS_AS_USUAL, DECIDES_ONLY_ON_EVENTS},
                   "the cluster's next decision");
    }
    add_doubts(f, usual->end);
    return f;
}

const struct forecast_service *forecast_of(const struct forecast *f, const char *id)
{
    return g_hash_table_lookup(f->by_id, id);
}

void forecast_free(struct forecast *f)
{
    if (f != NULL) {
        g_ptr_array_unref(f->services);
        g_hash_table_unref(f->by_id);
        g_array_unref(f->fencings);
        g_free(f);
    }
}
