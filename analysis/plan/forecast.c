/* From the plays to one forecast: what they agree on is certain. */
#include "analysis/plan/parts.h"

#include "pengine/primitives.h"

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

/* Whether no instance is left at some moment of that step. The order within a step is not known, so its own
 * starts do not count. */
static bool ends_all_instances(const struct destiny *destiny, const struct places *before, guint step)
{
    g_autoptr(GHashTable) hosts = g_hash_table_new(nullptr, nullptr);

    for (guint i = 0; i < before->v->len; i++) {
        g_hash_table_add(hosts, (gpointer)g_array_index(before->v, struct place, i).node);
    }
    for (guint i = 0; i < destiny->deeds->len; i++) {
        const struct deed *deed = destiny->deeds->pdata[i];

        if (deed->ends_instance && deed->step <= step) {
            g_hash_table_remove(hosts, deed->node);
            g_hash_table_remove(hosts, deed->host);
        } else if (deed->step < step && same_text(deed->task, "start")) {
            g_hash_table_add(hosts, (gpointer)deed->host);
        }
    }
    return before->v->len > 0 && g_hash_table_size(hosts) == 0;
}

/* Of instances that are alike, one that goes on running is enough. */
static bool is_interrupted(const struct destiny *destiny, const struct places *before)
{
    const struct deed *judged = nullptr;

    for (guint i = 0; i < destiny->deeds->len; i++) {
        const struct deed *deed = destiny->deeds->pdata[i];
        bool begins_step = judged == nullptr || judged->step != deed->step;

        if (deed->interrupts || (begins_step && ends_all_instances(destiny, before, deed->step))) {
            return true;
        }
        judged = deed;
    }
    return false;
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

/* A start that is stopped again, or a promotion that is demoted again, is left out if the DC decides early
 * enough. So is that stop or demotion. But of the same deed twice, one is no detour. */
static bool is_detour(const struct play *play, const struct deed *first)
{
    static const char *const pairs[][2] = {{"start", "stop"}, {"promote", "demote"}};

    for (size_t i = 0; first->last_number == first->number && i < G_N_ELEMENTS(pairs); i++) {
        const struct deed *doing = first_deed(play, first->resource, pairs[i][0], first->node);
        const struct deed *undoing = first_deed(play, first->resource, pairs[i][1], first->node);

        if (doing != NULL && undoing != NULL && (first == doing || first == undoing)) {
            return doing->number < undoing->last_number;
        }
    }
    return false;
}

/* is_first: the play is the first one, so that what it does can still be certain. */
static void merge_actions(struct forecast_service *service, const struct destiny *destiny, bool is_first)
{
    const struct play *play = destiny->play;

    if (service->actions->len == 0 && destiny->deeds->len == 0) {
        return;
    }
    g_autoptr(GHashTable) listed = g_hash_table_new(NULL, NULL);

    for (guint k = 0; k < service->actions->len; k++) {
        struct forecast_action *action = &g_array_index(service->actions, struct forecast_action, k);
        const struct deed *deed = first_deed(play, action->resource, action->task, action->node);

        action->is_certain = action->is_certain && deed != NULL && !is_detour(play, deed);
        g_hash_table_add(listed, (gpointer)deed);
    }
    for (guint i = 0; i < destiny->deeds->len; i++) {
        const struct deed *any = destiny->deeds->pdata[i];
        const struct deed *deed = first_deed(play, any->resource, any->task, any->node);

        if (g_hash_table_add(listed, (gpointer)deed)) {
            struct forecast_action action = {deed->resource, deed->task, deed->node,
                                             is_first && !is_detour(play, deed)};

            g_array_append_val(service->actions, action);
        }
    }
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

/* An old failure also keeps down what the change has corrected. */
static const char *cleanup_for(plan_t *plan, const struct destiny *destiny)
{
    const struct diagnosis_finding *f = finding_of(play_diagnosis(destiny->play), destiny->rsc);

    for (size_t i = 0; i < f->n_remedies; i++) {
        if (g_str_has_prefix(f->remedies[i].command, REMEDY_CLEANUP_COMMAND " ")) {
            return plan_keep(plan, f->remedies[i].command);
        }
    }
    return NULL;
}

/* The members with that task that run in the one cluster and not in the other, as a list; or NULL. */
static const char *members_only_in(plan_t *plan, const struct destiny *destiny, const char *task,
                                   const pe_sched *one, const pe_sched *other)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    g_autoptr(GHashTable) seen = g_hash_table_new(NULL, NULL);

    for (guint i = 0; i < destiny->deeds->len; i++) {
        const struct deed *deed = destiny->deeds->pdata[i];

        if (same_text(deed->task, task) && g_hash_table_add(seen, (gpointer)deed->primitive) &&
            runs_in(one, deed->primitive) && !runs_in(other, deed->primitive)) {
            g_ptr_array_add(names, (gpointer)deed->primitive);
        }
    }
    return names->len > 0 ? plan_keep(plan, list_text(plan->model, names)) : NULL;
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
    service->lacks_new |= destiny->is_down && service->changes == CERTAINLY_NOT &&
                          g_hash_table_contains(plan->private->redefined, destiny->id);
    if (service->before.active > 0 && service->after.active > 0 && destiny->deeds->len > 0) {
        service->ended = members_only_in(plan, destiny, "stop", plan->model, destiny->play->end);
        service->begun = members_only_in(plan, destiny, "start", destiny->play->end, plan->model);
    }
    service->cleanup = service->lacks_new ? cleanup_for(plan, destiny) : NULL;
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
    if (other->is_down && !service->is_down && service->before.active > 0) {
        service->may_stay_down = true;
        service->doubt = text_or(service->doubt, other->reason);
    }
    if (!are_same_places(&service->after, &other->after) || has_uncertain_action(service)) {
        service->depends_on = text_or(service->depends_on, cause);
    }
}

static struct forecast_fencing *fencing_of(const struct forecast *f, const char *node)
{
    for (guint i = 0; i < f->fencings->len; i++) {
        if (g_array_index(f->fencings, struct forecast_fencing, i).node == node) {
            return &g_array_index(f->fencings, struct forecast_fencing, i);
        }
    }
    return NULL;
}

/* is_first: as for merge_actions(). */
static void merge_fencings(struct forecast *f, const struct play *play, bool is_first)
{
    for (guint i = 0; i < f->fencings->len; i++) {
        struct forecast_fencing *fencing = &g_array_index(f->fencings, struct forecast_fencing, i);

        fencing->is_certain = fencing->is_certain && play_fencing_of(play, fencing->node) != NULL;
    }
    for (guint i = 0; i < play->fencings->len; i++) {
        const struct play_fencing *due = &g_array_index(play->fencings, struct play_fencing, i);
        struct forecast_fencing fencing = {due->node, due->reason, is_first && due->fails == NULL,
                                           due->fails};

        if (fencing_of(f, due->node) == NULL) {
            g_array_append_val(f->fencings, fencing);
        }
    }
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
    merge_fencings(f, other, false);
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
 * with that role, or with such a service in turn, may be moved by the others. They also change an attribute
 * on all nodes at once, whereas a service that needs it may follow it from node to node. */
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

static void add_doubts(struct forecast *f, const pe_sched *end, const char *variables)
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
        bool is_single = r != NULL && (r->variant == PE_PRIMITIVE || r->variant == PE_GROUP);

        if (is_single && has_uncertain_action(service) && same_text(service->depends_on, variables)) {
            spread_doubt(f, r, false, variables);
        }
    }
}

static void index_primitives(plan_t *plan, struct forecast *f, const struct destiny *destiny)
{
    g_autoptr(GPtrArray) primitives = g_ptr_array_new();

    pe_add_primitives(destiny->rsc, primitives);
    for (guint i = 0; i < primitives->len; i++) {
        g_hash_table_insert(f->by_primitive, (gpointer)plan_keep(plan, primitive_id(primitives->pdata[i])),
                            g_hash_table_lookup(f->by_id, destiny->id));
    }
    for (guint i = 0; i < destiny->deeds->len; i++) {
        const struct deed *deed = destiny->deeds->pdata[i];

        if (same_text(deed->task, "start")) {
            g_hash_table_add(f->started, (gpointer)deed->primitive);
        }
    }
}

struct forecast *forecast_new(plan_t *plan, const struct play *usual)
{
    struct forecast *f = g_new0(struct forecast, 1);

    f->services = g_ptr_array_new_with_free_func(free_service);
    f->by_id = g_hash_table_new(g_str_hash, g_str_equal);
    f->fencings = g_array_new(FALSE, FALSE, sizeof(struct forecast_fencing));
    f->unfenceable = g_array_new(FALSE, FALSE, sizeof(struct forecast_unfenceable));
    f->by_primitive = g_hash_table_new(g_str_hash, g_str_equal);
    f->started = g_hash_table_new(g_str_hash, g_str_equal);
    merge_fencings(f, usual, true);
    for (guint i = 0; i < usual->destinies->len; i++) {
        struct forecast_service *service = new_service(plan, usual->lineage, usual->destinies->pdata[i]);

        g_ptr_array_add(f->services, service);
        g_hash_table_insert(f->by_id, (gpointer)service->id, service);
        index_primitives(plan, f, usual->destinies->pdata[i]);
    }
    foresee_protection(plan, f, usual);
    const char *variables = plan_keep(plan, list_text(plan->model, play_variables(usual)));

    for (enum conduct conduct = AGENTS_KEEP_ALL;
         play_variables(usual)->len > 0 && conduct <= AGENTS_FAVOUR_NEW; conduct++) {
        bool repeats_a_play = conduct == AGENTS_SET_ONLY_SCORES && play_variables(usual)->len == 1;

        if (!repeats_a_play) {
            merge_play(plan, f, (struct variant){conduct, DECIDES_UNTIL_REST}, variables);
        }
    }
    if (usual->has_event) {
        merge_play(plan, f, (struct variant){AGENTS_AS_USUAL, DECIDES_AFTER_STOPS}, ORDER_OF_EVENTS);
    }
    if (usual->has_event && play_variables(usual)->len > 0) {
        merge_play(plan, f, (struct variant){AGENTS_AS_USUAL, DECIDES_DURING_MOVES}, ORDER_OF_EVENTS);
        merge_play(plan, f, (struct variant){AGENTS_AS_USUAL, DECIDES_EARLY}, ORDER_OF_EVENTS);
    }
    if (usual->lacks_event) {
        merge_play(plan, f, (struct variant){AGENTS_AS_USUAL, DECIDES_ONLY_ON_EVENTS},
                   "the cluster's next decision");
    }
    add_doubts(f, usual->end, variables);
    return f;
}

const struct forecast_service *forecast_of(const struct forecast *f, const char *id)
{
    return g_hash_table_lookup(f->by_id, id);
}

bool plan_brings_up(const plan_t *plan, const char *primitive)
{
    return plan->forecast != NULL && g_hash_table_contains(plan->forecast->started, primitive) &&
           !runs_in(plan->model, primitive);
}

bool plan_expect_failure(plan_t *plan, const char *resource)
{
    struct forecast_service *service =
        plan->forecast != NULL ? g_hash_table_lookup(plan->forecast->by_primitive, resource) : NULL;

    if (service == NULL) {
        return true;
    }
    service->probably_fails = service->after.active > 0;
    return service->probably_fails;
}

void forecast_free(struct forecast *f)
{
    if (f != NULL) {
        g_ptr_array_unref(f->services);
        g_hash_table_unref(f->by_id);
        g_array_unref(f->fencings);
        g_array_unref(f->unfenceable);
        g_hash_table_unref(f->by_primitive);
        g_hash_table_unref(f->started);
        g_free(f);
    }
}
