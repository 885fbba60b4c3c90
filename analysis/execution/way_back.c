/* Takes back a change that has taken a service down. Each stage is a plan, which is judged and followed:
 *
 * 1. Revert the configuration. Erase the failures that the change has caused where a service ran before.
 * 2. While a service is down, or runs where it has failed, move or switch back what helps it.
 * 3. Erase the other failures that the change has caused, unless that interrupts a service for nothing.
 *
 * The other failures stay until the end, because they keep a service from the nodes where it cannot run. */
#include "analysis/execution/parts.h"

#include "analysis/execution/cleanups.h"
#include "analysis/execution/concern.h"
#include "lib/common/results.h"
#include "lib/common/shell_words.h"

/* Each costs a forecast. */
constexpr unsigned FUTILE_MOVES_MAX = 20;

struct retreat {
    const struct run *first;
    struct execution *e;
    progress_t *latest;  /* of the last plan that was carried out; NULL: none was */
    GPtrArray *plans;    /* that were carried out: struct attempt */
    GHashTable *lost;    /* ids of the services for which it is made */
    GHashTable *spared;  /* ids of the services whose failures stage 3 leaves */
    const char *refusal; /* the first one of stage 2; or NULL */
};

/* A plan, and the CIB from which it is made. */
struct attempt {
    struct reading reading;
    plan_t *plan;
};

static void attempt_free(gpointer data)
{
    struct attempt *attempt = data;

    plan_free(attempt->plan);
    reading_clear(&attempt->reading);
    g_free(attempt);
}
typedef struct attempt attempt_t;
G_DEFINE_AUTOPTR_CLEANUP_FUNC(attempt_t, attempt_free)

/* ---- when ---- */

/* Nothing tells which new service is to replace one that was deleted. */
static bool is_lost(const struct execution *e, const struct progress_trouble *trouble)
{
    bool is_new = pe_rsc_by_id(e->plan->model, trouble->service) == nullptr;

    return !trouble->is_forecast && (observation_had_worked(e->observation, trouble->service) ||
                                     (is_new && observation_has_deletion(e->observation)));
}

/* A service that has failed to arrive was stopped for nothing, also if it runs again by now. */
bool has_taken_down(const struct run *first)
{
    const struct execution *e = first->e;

    for (guint i = 0; i < e->troubles->len; i++) {
        if (is_lost(e, &g_array_index(e->troubles, struct progress_trouble, i))) {
            return true;
        }
    }
    return progress_has_failed_to_arrive(first->progress);
}

/* ---- plans ---- */

/* Nobody is asked, so it may only bring back a lack that was there before the change. */
static bool is_tolerable(const struct execution *e, const struct obstacle *obstacle)
{
    switch (obstacle->code) {
    case OBSTACLE_SERVICE_DOWN:
    case OBSTACLE_NO_PROMOTED:
        return obstacle->resource != nullptr && !observation_had_worked(e->observation, obstacle->resource);
    case OBSTACLE_NO_FENCING: return true; /* the failed change had brought that fencing */
    default: return false;
    }
}

static bool is_refused(const struct execution *e, const plan_t *plan)
{
    for (guint i = 0; i < plan->obstacles->len; i++) {
        if (!is_tolerable(e, &g_array_index(plan->obstacles, struct obstacle, i))) {
            return true;
        }
    }
    return false;
}

/* NULL: the cluster cannot be reached. */
static struct attempt *plan_attempt(struct retreat *r, struct intent intent)
{
    g_autoptr(attempt_t) attempt = g_new0(struct attempt, 1);
    int rc = reading_take(&attempt->reading, r->e->access, true);

    if (rc != 0) {
        add_line(r->e, "The cluster cannot be followed any more: %s.", pcmk_strerror(rc));
        r->e->is_cut_off = true;
        return nullptr;
    }
    attempt->plan = plan_new(&attempt->reading.input, &intent);
    return g_steal_pointer(&attempt);
}

/* Takes the attempt. */
static struct run carry_out(struct retreat *r, struct attempt *attempt)
{
    const struct cluster_access *access = r->e->access;
    plan_t *plan = attempt->plan;
    struct run run = {r->e, plan, progress_new(plan, r->e->observation), is_refused, .is_way_back = true};

    progress_inherit(run.progress, r->latest != nullptr ? r->latest : r->first->progress);
    progress_free(r->latest);
    r->latest = run.progress;
    g_ptr_array_add(r->plans, attempt);
    for (guint i = 0; i < plan->steps->len; i++) {
        if (plan_step(plan, i)->changes) {
            access->say(access->arg, plan_text(plan, "going back: %s", plan_step(plan, i)->text));
        }
    }
    run_steps(&run);
    if (r->e->is_cut_off) {
        add_line(r->e, "%s", text_or(run.text, ""));
    } else if (run.has_removed_temporary) {
        run_to_rest(&run);
    }
    return run;
}

/* ---- failures ---- */

/* Where the service ran before the change, or with promoted its promoted instance; node NULL: the first. */
static const char *home_of(const struct retreat *r, const char *service, const char *node, bool promoted)
{
    const struct forecast *f = r->e->plan->forecast;
    const struct forecast_service *known = f != nullptr ? forecast_of(f, service) : nullptr;

    for (guint i = 0; known != nullptr && i < known->before.v->len; i++) {
        const struct place *place = &g_array_index(known->before.v, struct place, i);

        if ((node == nullptr || same_name(place->node, node)) &&
            (!promoted || place->role == ROLE_PROMOTED)) {
            return place->node;
        }
    }
    return nullptr;
}

static bool is_promotable(const struct retreat *r, const char *service)
{
    return home_of(r, service, nullptr, true) != nullptr;
}

static bool is_at_home(const struct retreat *r, const char *service, const char *node)
{
    return home_of(r, service, node, is_promotable(r, service)) != nullptr;
}

/* struct cleanup: of the failures that the change has caused, and that are still recorded. */
static GArray *due_cleanups(const struct retreat *r, plan_t *plan, bool only_at_home)
{
    const GArray *failures = observation_failures(r->e->observation);
    const progress_t *progress = r->latest != nullptr ? r->latest : r->first->progress;
    g_autoptr(GHashTable) listed = g_hash_table_new(g_str_hash, g_str_equal);
    GArray *cleanups = g_array_new(FALSE, FALSE, sizeof(struct cleanup));

    for (guint i = 0; i < failures->len; i++) {
        const struct observed_failure *failure = &g_array_index(failures, struct observed_failure, i);
        struct cleanup cleanup = {failure->service, failure->node};
        const char *key = plan_text(plan, "%s %s", failure->node, failure->service);
        bool is_meant = only_at_home ? is_at_home(r, failure->service, failure->node)
                                     : !g_hash_table_contains(r->spared, failure->service);

        if (is_meant && progress_concerns(progress, failure->service) &&
            !g_hash_table_contains(r->e->cleaned, key) && g_hash_table_add(listed, (gpointer)key) &&
            cleanup_is_due(plan->model, &cleanup)) {
            g_array_append_val(cleanups, cleanup);
        }
    }
    return cleanups;
}

static void add_cleanups(const struct retreat *r, plan_t *plan, bool only_at_home)
{
    g_autoptr(GArray) cleanups = due_cleanups(r, plan, only_at_home);
    g_autoptr(GPtrArray) names = g_ptr_array_new();

    for (guint i = 0; i < cleanups->len; i++) {
        const struct cleanup *one = &g_array_index(cleanups, struct cleanup, i);

        g_ptr_array_add(names, (gpointer)plan_text(plan, "%s on %s", one->service, one->node));
    }
    if (cleanups->len > 0) {
        plan_add_step(
            plan, (struct step){plan_text(plan, "erase the failures of %s", list_text(plan->model, names)),
                                .request = REQUEST_CLEANUP, .cleanups = cleanups,
                                .arg = g_array_ref(cleanups), .free_arg = (GDestroyNotify)g_array_unref});
    }
}

/* ---- 1: the configuration ---- */

/* A standby that only a transient attribute had set comes back as a permanent one. */
static void add_standby(const struct retreat *r, plan_t *plan)
{
    const struct step *first = plan_step(r->e->plan, 0);
    const pe_node *n = first->aim.kind == AIM_NODE_ACTIVE && first->request == REQUEST_UNSET
                           ? pe_node_by_name(plan->model, first->node)
                           : nullptr;

    if (n != nullptr) {
        plan_add_step(plan, node_switch(plan, n, "standby", "on"));
    }
}

static void intend_reversal(plan_t *plan, const struct intent *intent)
{
    const struct retreat *r = intent->arg;

    r->e->access->add_reversal(r->e->access->arg, plan);
    add_standby(r, plan);
    if (plan->steps->len == 0) {
        plan_add_step(plan, (struct step){.text = "wait for the cluster"});
    }
    add_cleanups(r, plan, true);
}

static bool has_reverted(const struct run *run)
{
    for (guint i = run->steps_written; i < run->plan->steps->len; i++) {
        if (plan_step(run->plan, i)->edit != nullptr) {
            return false;
        }
    }
    return true;
}

/* Nothing has failed, and all that is lost stays down without the change too, as when somebody has stopped
 * what it depends on. Returns the id of such a service, or NULL. */
static const char *lost_by_other_cause(const struct execution *e, const plan_t *reversal)
{
    bool has_mishap =
        observation_failures(e->observation)->len > 0 || observation_fencings(e->observation)->len > 0;
    const char *found = nullptr;

    if (has_mishap || reversal->forecast == nullptr) {
        return nullptr;
    }
    for (guint i = 0; i < e->troubles->len; i++) {
        const struct progress_trouble *trouble = &g_array_index(e->troubles, struct progress_trouble, i);
        const struct forecast_service *then = forecast_of(reversal->forecast, trouble->service);

        if (!is_lost(e, trouble)) {
            continue;
        }
        if (trouble->is_up_to_agent || then == nullptr || !then->is_down || then->depends_on != nullptr) {
            return nullptr;
        }
        found = text_or(found, trouble->service);
    }
    return found;
}

/* That a service stays down after a failure is no reason to stop here. */
static enum way_back revert(struct retreat *r)
{
    for (int conflicts = 0;; conflicts++) {
        g_autoptr(attempt_t) attempt = plan_attempt(r, (struct intent){intend_reversal, .arg = r});

        if (attempt == nullptr) {
            return BACK_FAILED;
        }
        if (is_refused(r->e, attempt->plan)) {
            g_autofree char *text = obstacles_text(attempt->plan);

            add_line(r->e, "The change was not taken back, because that is refused: %s", text);
            return BACK_REFUSED;
        }
        const char *lost = lost_by_other_cause(r->e, attempt->plan);

        if (lost != nullptr) {
            add_line(r->e, "The change was not taken back, because %s would be down without it too.", lost);
            return BACK_REFUSED;
        }
        struct run run = carry_out(r, g_steal_pointer(&attempt));

        if (run.end == EXECUTION_CONFLICT && conflicts < CONFLICTS_MAX) {
            continue;
        }
        if (!has_reverted(&run)) {
            add_line(r->e, "The change was not taken back. %s", r->e->is_cut_off ? "" : run.text);
            return run.end == EXECUTION_REFUSED ? BACK_REFUSED : BACK_FAILED;
        }
        add_line(r->e, "The change was taken back.");
        if (run.end == EXECUTION_TIMED_OUT || run.rc != 0) {
            add_line(r->e, "%s", run.text);
        }
        return BACK_DONE;
    }
}

/* ---- 2: the places ---- */

static bool has_failed_on(const struct retreat *r, const char *service, const char *node)
{
    const GArray *failures = observation_failures(r->e->observation);

    for (guint i = 0; i < failures->len; i++) {
        const struct observed_failure *failure = &g_array_index(failures, struct observed_failure, i);

        if (same_text(failure->service, service) && same_name(failure->node, node)) {
            return true;
        }
    }
    return false;
}

/* Whether it is complete in one of these places, which is its home or has not seen it fail. */
static bool is_well_placed(const struct retreat *r, const char *service, const struct places *places)
{
    const struct forecast_service *known = forecast_of(r->e->plan->forecast, service);

    for (guint i = 0; known != nullptr && i < places->v->len; i++) {
        const struct place *place = &g_array_index(places->v, struct place, i);
        bool is_complete =
            place->active >= known->before.best && (place->role == ROLE_PROMOTED || !known->before.promoted);

        if (is_complete && (is_at_home(r, service, place->node) || !has_failed_on(r, service, place->node))) {
            return true;
        }
    }
    return known == nullptr || known->before.active == 0;
}

/* Whether the service is badly placed in the model; and with a forecast, well placed after it. */
static bool is_wanted_for(const struct retreat *r, const char *id, const pe_sched *s,
                          const struct forecast *f)
{
    const pe_rsc *rsc = pe_rsc_by_id(s, id);
    const struct forecast_service *then = f != nullptr ? forecast_of(f, id) : nullptr;

    if (rsc == nullptr) {
        return false;
    }
    struct places now = places_of(rsc, s);
    bool is_well = is_well_placed(r, id, &now);

    places_free(&now);
    return !is_well && (f == nullptr || (then != nullptr && is_well_placed(r, id, &then->after)));
}

/* The same of any lost service. */
static bool is_wanted(const struct retreat *r, const pe_sched *s, const struct forecast *f)
{
    GHashTableIter iter;
    gpointer id;

    for (g_hash_table_iter_init(&iter, r->lost); g_hash_table_iter_next(&iter, &id, nullptr);) {
        if (is_wanted_for(r, id, s, f)) {
            return true;
        }
    }
    return false;
}

/* A service that the cluster is about to start anyway gains nothing from the move of another. */
static bool move_helps(const struct retreat *r, plan_t *move)
{
    g_autoptr(GPtrArray) concerned = plan_concerns(move);

    for (guint i = 0; i < concerned->len; i++) {
        const char *id = concerned->pdata[i];

        if (g_hash_table_contains(r->lost, id) && is_wanted_for(r, id, move->model, move->forecast)) {
            return true;
        }
    }
    return false;
}

static bool is_away_from_home(const struct retreat *r, const pe_sched *s, const pe_rsc *rsc)
{
    bool promoted = is_promotable(r, rsc->id),
         has_instances = rsc->variant == PE_CLONE || rsc->variant == PE_BUNDLE;
    struct places now = places_of(rsc, s);
    bool is_away = promoted && !now.promoted;

    for (guint i = 0; i < now.v->len; i++) {
        const struct place *place = &g_array_index(now.v, struct place, i);

        is_away =
            is_away || ((!promoted || place->role == ROLE_PROMOTED) && !is_at_home(r, rsc->id, place->node));
    }
    places_free(&now);
    return is_away && (promoted || !has_instances) && home_of(r, rsc->id, nullptr, promoted) != nullptr;
}

/* The services that the change has moved. Others follow a promoted instance, so these come first. */
static GPtrArray *moved_services(const struct retreat *r, const pe_sched *s)
{
    GPtrArray *promoted = g_ptr_array_new(), *lost = g_ptr_array_new(), *others = g_ptr_array_new();

    for (uint32_t i = 0; i < s->resources.n; i++) {
        const pe_rsc *rsc = s->resources.v[i];

        if (progress_concerns(r->latest, rsc->id) && is_away_from_home(r, s, rsc)) {
            GPtrArray *list = g_hash_table_contains(r->lost, rsc->id) ? lost : others;

            g_ptr_array_add(is_promotable(r, rsc->id) ? promoted : list,
                            (gpointer)plan_keep(r->e->plan, rsc->id));
        }
    }
    g_ptr_array_extend_and_steal(promoted, lost);
    g_ptr_array_extend_and_steal(promoted, others);
    return promoted;
}

static bool lacks_only_score(const plan_t *plan)
{
    return plan->obstacles->len == 1 &&
           g_array_index(plan->obstacles, struct obstacle, 0).code == OBSTACLE_UNFIT_REPLICA;
}

/* The former primary may have been restarted, and its agent needs a monitor or two to offer it again. */
static struct attempt *plan_return(struct retreat *r, const char *service)
{
    const struct cluster_access *access = r->e->access;
    bool promoted = is_promotable(r, service);
    struct intent intent = {promoted ? intent_switchover : intent_move, service,
                            .node = home_of(r, service, nullptr, promoted)};
    int64_t limit_us = (int64_t)step_limit_s(r->e, &(struct step){}) * G_USEC_PER_SEC;
    int64_t deadline = access->clock_us(access->arg) + limit_us;
    struct attempt *attempt = plan_attempt(r, intent);

    while (attempt != nullptr && lacks_only_score(attempt->plan) &&
           access->clock_us(access->arg) < deadline && access->pause(access->arg, G_USEC_PER_SEC)) {
        if (access->has_changed(access->arg, attempt->reading.input.cib)) {
            attempt_free(attempt);
            attempt = plan_attempt(r, intent);
        }
    }
    return attempt;
}

static void intend_nothing(plan_t *, const struct intent *)
{
}

static void move_back(struct retreat *r)
{
    g_autoptr(attempt_t) present = plan_attempt(r, (struct intent){.add_steps = intend_nothing});
    bool is_needed = present != nullptr && is_wanted(r, present->plan->model, nullptr);
    g_autoptr(GPtrArray) moved = is_needed ? moved_services(r, present->plan->model) : g_ptr_array_new();

    for (guint i = 0, futile = 0; i < moved->len && futile < FUTILE_MOVES_MAX && !r->e->is_cut_off; i++) {
        g_autoptr(attempt_t) attempt = plan_return(r, moved->pdata[i]);

        if (attempt == nullptr || !is_wanted(r, attempt->plan->model, nullptr)) {
            return;
        }
        if (is_refused(r->e, attempt->plan)) {
            g_autofree char *text = obstacles_text(attempt->plan);

            r->refusal = text_or(r->refusal, plan_text(r->e->plan, "%s was not moved back: %s",
                                                       (const char *)moved->pdata[i], text));
            futile++;
        } else if (!move_helps(r, attempt->plan)) {
            futile++;
        } else {
            carry_out(r, g_steal_pointer(&attempt));
        }
    }
}

/* ---- 3: the other failures ---- */

static void intend_cleanup(plan_t *plan, const struct intent *intent)
{
    add_cleanups(intent->arg, plan, false);
}

static bool ends_at_home(const struct retreat *r, const struct forecast_service *service)
{
    const struct forecast_service *known = forecast_of(r->e->plan->forecast, service->id);

    return known != nullptr && places_equal(&known->before, &service->after);
}

/* Returns whether the plan interrupts nothing, or brings a lost service back and only moves others to where
 * they were. Otherwise it spares the failures of what is interrupted. */
static bool is_harmless(struct retreat *r, const plan_t *plan)
{
    bool is_so = !is_refused(r->e, plan) && plan->forecast != nullptr;
    bool helps = is_so && is_wanted(r, plan->model, plan->forecast);

    for (guint i = 0; plan->forecast != nullptr && i < plan->forecast->services->len; i++) {
        const struct forecast_service *service = plan->forecast->services->pdata[i];

        if (service->interrupted != CERTAINLY_NOT && progress_concerns(r->latest, service->id) &&
            !(helps && ends_at_home(r, service))) {
            g_hash_table_add(r->spared, (gpointer)plan_keep(r->e->plan, service->id));
            is_so = false;
        }
    }
    return is_so;
}

static void note_what_is_left(struct retreat *r)
{
    g_autoptr(attempt_t) present = plan_attempt(r, (struct intent){.add_steps = intend_nothing});

    if (present != nullptr && r->refusal != nullptr && is_wanted(r, present->plan->model, nullptr)) {
        add_line(r->e, "%s", r->refusal);
    }
    g_hash_table_remove_all(r->spared);
    g_autoptr(GArray) left = present != nullptr ? due_cleanups(r, present->plan, false) : nullptr;

    for (guint i = 0; left != nullptr && i < left->len; i++) {
        const struct cleanup *one = &g_array_index(left, struct cleanup, i);
        g_autofree char *word = shell_word(one->service);

        if (cleanup_is_safe(present->plan->model, one)) {
            add_line(r->e,
                     "The failure of %s on %s is kept, since a cleanup would interrupt a service. `quorate "
                     "cleanup %s` erases it.",
                     one->service, one->node, word);
        }
    }
}

static void clean_up(struct retreat *r)
{
    for (int round = 0; round < 2 && !r->e->is_cut_off; round++) {
        g_autoptr(attempt_t) attempt = plan_attempt(r, (struct intent){intend_cleanup, .arg = r});

        if (attempt == nullptr || attempt->plan->steps->len == 0) {
            break;
        }
        if (is_harmless(r, attempt->plan)) {
            carry_out(r, g_steal_pointer(&attempt));
            break;
        }
    }
}

static void add_lost(struct retreat *r)
{
    for (guint i = 0; i < r->e->troubles->len; i++) {
        const struct progress_trouble *trouble = &g_array_index(r->e->troubles, struct progress_trouble, i);

        if (observation_had_worked(r->e->observation, trouble->service)) {
            g_hash_table_add(r->lost, (gpointer)trouble->service);
        }
    }
}

void go_back(const struct run *first)
{
    struct execution *e = first->e;
    g_autoptr(GPtrArray) plans = g_ptr_array_new_with_free_func(attempt_free);
    g_autoptr(GHashTable) lost = g_hash_table_new(g_str_hash, g_str_equal);
    g_autoptr(GHashTable) spared = g_hash_table_new(g_str_hash, g_str_equal);
    struct retreat r = {first, e, .plans = plans, .lost = lost, .spared = spared};

    add_lost(&r);
    e->result.way_back = revert(&r);
    if (e->result.way_back == BACK_DONE && !e->is_cut_off && e->plan->forecast != nullptr) {
        add_lost(&r);
        move_back(&r);
        clean_up(&r);
    }
    if ((g_hash_table_size(spared) > 0 || r.refusal != nullptr) && !e->is_cut_off) {
        note_what_is_left(&r);
    }
    progress_free(r.latest);
}
