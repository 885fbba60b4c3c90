/* What a plan concerns (concern.h). The rest of the cluster may be as busy as it likes. */
#include "analysis/execution/concern.h"

#include "analysis/plan/parts.h"

const pe_rsc *outer_named(const pe_sched *s, const char *id)
{
    g_autoptr(GPtrArray) named = id != nullptr ? resources_named(s, id) : nullptr;

    return named != nullptr && named->len > 0 ? pe_outer(named->pdata[0]) : nullptr;
}

/* Each is made when it is needed. */
struct plays {
    struct play *anyway, *usual;
};

static void plays_clear(struct plays *plays)
{
    play_free(plays->anyway);
    play_free(plays->usual);
}

/* The service changes without the plan too, which adds nothing to that. */
static bool is_unrelated(plan_t *plan, const char *id, struct plays *plays)
{
    plays->anyway = plays->anyway != nullptr ? plays->anyway : play_new(plan, AS_USUAL, false);
    const struct destiny *without = g_hash_table_lookup(plays->anyway->by_id, id);

    if (without == nullptr || without->deeds->len == 0) {
        return false;
    }
    plays->usual = plays->usual != nullptr ? plays->usual : play_new(plan, AS_USUAL, true);
    const struct destiny *with = g_hash_table_lookup(plays->usual->by_id, id);
    bool adds_nothing = with != nullptr;

    for (guint i = 0; adds_nothing && i < with->deeds->len; i++) {
        adds_nothing = destiny_has_deed(without, with->deeds->pdata[i]);
    }
    return adds_nothing;
}

/* A definition can change without any action in the forecast, as with the timeout of a monitor. A command
 * that is repeated changes nothing, and waits for what its first run has begun. */
GPtrArray *plan_concerns(plan_t *plan)
{
    GPtrArray *ids = g_ptr_array_new();
    g_autoptr(GHashTable) redefined = plan_redefines(plan);
    struct plays plays = {};

    for (guint i = 0; i < plan->steps->len; i++) {
        const pe_rsc *subject = outer_named(plan->model, plan_step(plan, i)->aim.resource);

        if (subject != nullptr) {
            g_ptr_array_add(ids, (gpointer)subject->id);
        }
    }
    for (guint i = 0; plan->forecast != nullptr && i < plan->forecast->services->len; i++) {
        const struct forecast_service *service = plan->forecast->services->pdata[i];
        bool is_redefined = service->is_deleted || g_hash_table_contains(redefined, service->id);

        if (is_redefined || (service->changes != CERTAINLY_NOT &&
                             (!plan_changes(plan) || !is_unrelated(plan, service->id, &plays)))) {
            g_ptr_array_add(ids, (gpointer)service->id);
        }
    }
    plays_clear(&plays);
    return ids;
}

/* ---- a later forecast ---- */

static bool has_action(const struct forecast_service *service, const struct forecast_action *wanted)
{
    for (guint i = 0; i < service->actions->len; i++) {
        const struct forecast_action *a = &g_array_index(service->actions, struct forecast_action, i);

        if (same_text(a->resource, wanted->resource) && same_text(a->task, wanted->task) &&
            same_text(a->node, wanted->node)) {
            return true;
        }
    }
    return false;
}

/* Where the confirmed plan left open how it ends, only the harm counts, and not the actions. */
static bool is_service_worse(const struct forecast_service *now, const struct forecast_service *confirmed)
{
    if (confirmed == nullptr) {
        return now->changes != CERTAINLY_NOT;
    }
    if ((now->is_down && !confirmed->is_down) || (now->is_blocked && !confirmed->is_blocked) ||
        (now->interrupted != CERTAINLY_NOT && confirmed->interrupted == CERTAINLY_NOT)) {
        return true;
    }
    for (guint i = 0; confirmed->depends_on == nullptr && i < now->actions->len; i++) {
        if (!has_action(confirmed, &g_array_index(now->actions, struct forecast_action, i))) {
            return true;
        }
    }
    return false;
}

static bool has_fencing(const struct forecast *f, const char *node)
{
    for (guint i = 0; i < f->fencings->len; i++) {
        if (same_text(g_array_index(f->fencings, struct forecast_fencing, i).node, node)) {
            return true;
        }
    }
    return false;
}

static bool has_obstacle(const plan_t *plan, const struct obstacle *wanted)
{
    for (guint i = 0; i < plan->obstacles->len; i++) {
        const struct obstacle *one = &g_array_index(plan->obstacles, struct obstacle, i);

        if (one->code == wanted->code && g_strcmp0(one->resource, wanted->resource) == 0 &&
            g_strcmp0(one->node, wanted->node) == 0) {
            return true;
        }
    }
    return false;
}

static bool has_worse_service(plan_t *remainder, const struct forecast *confirmed)
{
    const struct forecast *f = remainder->forecast;
    struct plays plays = {};
    bool is_worse = false;

    for (guint i = 0; !is_worse && i < f->services->len; i++) {
        const struct forecast_service *now = f->services->pdata[i];

        is_worse = now->changes != CERTAINLY_NOT && is_service_worse(now, forecast_of(confirmed, now->id)) &&
                   !is_unrelated(remainder, now->id, &plays);
    }
    plays_clear(&plays);
    return is_worse;
}

bool plan_is_worse(plan_t *remainder, const plan_t *confirmed)
{
    const struct forecast *f = remainder->forecast;

    for (guint i = 0; i < remainder->obstacles->len; i++) {
        if (!has_obstacle(confirmed, &g_array_index(remainder->obstacles, struct obstacle, i))) {
            return true;
        }
    }
    if (f == nullptr || confirmed->forecast == nullptr) {
        return false;
    }
    for (guint i = 0; i < f->fencings->len; i++) {
        if (!has_fencing(confirmed->forecast, g_array_index(f->fencings, struct forecast_fencing, i).node)) {
            return true;
        }
    }
    return has_worse_service(remainder, confirmed->forecast);
}
