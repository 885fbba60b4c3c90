/* A forecast against what the agents have done, and where the services really run (forecasts.h). */
#include "tests/sim/cluster/forecasts/parts.h"

#include <stdio.h>
#include <sys/mman.h>

#include "analysis/plan/plan.h"
#include "lib/common/text.h"

struct figures {
    unsigned pairs, with_may, refused, harmless, left_out;
};

/* In memory that the runs share. */
static struct figures *figures;

void forecasts_begin_figures(void)
{
    figures = mmap(NULL, sizeof(*figures), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    assert(figures != MAP_FAILED);
}

void forecasts_print_figures(void)
{
    if (figures != NULL) {
        printf("# %u pairs of state and intent; %u forecasts have a \"may\"; %u refusals, of which %u were "
               "harmless; %u more pairs had an operation that failed\n",
               figures->pairs, figures->with_may, figures->refused, figures->harmless, figures->left_out);
    }
}

/* ---- what really runs ---- */

/* The top-level resource of a service on a host; NULL for a connection, which has no agent here. */
static const pe_rsc *owner_of(const pe_sched *s, const char *name)
{
    const pe_rsc *r = pe_rsc_by_id(s, name);

    return r != NULL && !r->is_conn ? pe_outer(r) : NULL;
}

static void count_on(const pe_sched *s, struct host *h, const char *id, struct place *place)
{
    GHashTableIter iter;
    gpointer value;

    for (g_hash_table_iter_init(&iter, h->services);
         h->power && g_hash_table_iter_next(&iter, NULL, &value);) {
        const struct service *service = value;
        const pe_rsc *owner = owner_of(s, service->name);

        if (owner != NULL && same_text(owner->id, id) && service_active(service) &&
            service->state != SERVICE_FAILED) {
            place->active++;
            place->role = service->state == SERVICE_PROMOTED ? ROLE_PROMOTED : place->role;
        }
    }
}

static void add_place(GString *text, struct host *h, struct place place)
{
    /* what runs on a remote node without a connection is beyond the cluster */
    if (place.active > 0 && (!host_is_remote(h) || remote_router(h) != NULL)) {
        g_string_append_printf(text, " %s(%u)%s", h->name, place.active,
                               place.role == ROLE_PROMOTED ? "*" : "");
    }
}

static bool is_replica(const struct host *h)
{
    return host_is_guest(h) && guest_is_container(h);
}

char *forecasts_truth(struct world *c, const pe_sched *s, const char *id)
{
    GString *text = g_string_new(NULL);

    for (struct host *h = c->host; h < c->host + c->n + c->remotes; h++) {
        struct place place = {0};

        for (struct host *inner = c->host; inner < c->host + c->n + c->remotes; inner++) {
            if (is_replica(inner) ? guest_carrier(inner) == h : inner == h) {
                count_on(s, inner, id, &place);
            }
        }
        add_place(text, h, place);
    }
    return g_string_free(text, FALSE);
}

static char *as_forecast(struct world *c, const struct places *places)
{
    GString *text = g_string_new(NULL);

    for (struct host *h = c->host; h < c->host + c->n + c->remotes; h++) {
        struct place sum = {0};

        for (guint i = 0; i < places->v->len; i++) {
            const struct place *place = &g_array_index(places->v, struct place, i);

            if (same_text(place->node, h->name)) {
                sum.active += place->active;
                sum.role = MAX(sum.role, place->role);
            }
        }
        add_place(text, h, sum);
    }
    return g_string_free(text, FALSE);
}

/* ---- the comparison ---- */

static char *call_of(const struct forecast_action *action)
{
    return g_strjoin(" ", action->resource, action->task, action->node, NULL);
}

static bool is_forecast(const struct forecast_service *service, const char *call)
{
    for (guint i = 0; i < service->actions->len; i++) {
        g_autofree char *known = call_of(&g_array_index(service->actions, struct forecast_action, i));

        if (same_text(known, call)) {
            return true;
        }
    }
    return false;
}

static void compare_calls(struct world *c, const struct forecast_trial *trial)
{
    GHashTableIter iter;
    gpointer call;

    for (g_hash_table_iter_init(&iter, forecasts_calls()); g_hash_table_iter_next(&iter, &call, NULL);) {
        g_auto(GStrv) words = g_strsplit(call, " ", 3);
        const pe_rsc *owner = owner_of(trial->plan->model, words[0]);
        const struct forecast_service *service =
            owner != NULL ? forecast_of(trial->plan->forecast, owner->id) : NULL;

        if (service == NULL || is_forecast(service, call)) {
            continue;
        }
        bool is_single = owner->variant == PE_PRIMITIVE || owner->variant == PE_GROUP;
        bool interrupts = same_text(words[1], "demote") || (is_single && same_text(words[1], "stop") &&
                                                            service->before.active > 0 && !owner->migratable);

        if (service->depends_on == NULL || (interrupts && service->interrupted == CERTAINLY_NOT)) {
            cluster_fail(c, NULL, "%s: '%s' was not forecast", trial->words, (const char *)call);
        }
    }
}

static void compare_service(struct world *c, const struct forecast_trial *trial,
                            const struct forecast_service *service)
{
    g_autofree char *is = forecasts_truth(c, trial->plan->model, service->id);
    g_autofree char *told = as_forecast(c, &service->after);

    for (guint i = 0; i < service->actions->len; i++) {
        const struct forecast_action *action = &g_array_index(service->actions, struct forecast_action, i);
        g_autofree char *call = call_of(action);
        bool has_agent = owner_of(trial->plan->model, action->resource) != NULL;

        if (action->is_certain && has_agent && !g_hash_table_contains(forecasts_calls(), call)) {
            cluster_fail(c, NULL, "%s: '%s' was forecast as certain, and did not happen", trial->words, call);
        }
    }
    if (service->depends_on == NULL && !same_text(is, told)) {
        cluster_fail(c, NULL, "%s: %s runs on [%s ], not on [%s ]", trial->words, service->id, is, told);
    }
}

/* Judged by what has happened, and not by the forecast. */
static bool has_come_true(struct world *c, const struct forecast_trial *trial,
                          const struct obstacle *obstacle)
{
    const struct forecast_service *service =
        obstacle->resource != NULL ? forecast_of(trial->plan->forecast, obstacle->resource) : NULL;
    g_autofree char *is = service != NULL ? forecasts_truth(c, trial->plan->model, service->id) : NULL;
    g_autofree char *told = service != NULL ? as_forecast(c, &service->after) : NULL;
    g_autofree char *promotion = g_strconcat("db promote ", obstacle->node, NULL);

    switch (obstacle->code) {
    case OBSTACLE_AIM_MISSED: return !trial->is_done;
    case OBSTACLE_FENCING: return trial->fencings > 0;
    case OBSTACLE_UNFIT_REPLICA: return g_hash_table_contains(forecasts_calls(), promotion);
    case OBSTACLE_SERVICE_DOWN: return same_text(is, told);
    case OBSTACLE_NO_PROMOTED: return is != NULL && strchr(is, '*') == NULL;
    case OBSTACLE_UNMANAGED_DEPENDENT: return g_hash_table_size(forecasts_calls()) > 0;
    default: return false;
    }
}

void forecasts_compare(struct world *c, const struct forecast_trial *trial)
{
    const struct forecast *f = trial->plan->forecast;
    bool has_may = false, is_harmful = false, is_refused = plan_is_refused(trial->plan, false);

    /* as the probe of a broken service does after a cleanup; a forecast assumes success */
    if (g_hash_table_contains(forecasts_calls(), FORECASTS_FAILURE)) {
        figures->left_out++;
        return;
    }
    compare_calls(c, trial);
    for (guint i = 0; i < f->services->len; i++) {
        const struct forecast_service *service = f->services->pdata[i];

        has_may = has_may || service->depends_on != NULL;
        if (service->is_service) {
            compare_service(c, trial, service);
        }
    }
    if (trial->fencings != f->fencings->len) {
        cluster_fail(c, NULL, "%s: %u fencings, and %u were forecast", trial->words,
                     (unsigned)trial->fencings, f->fencings->len);
    }
    if (!is_refused && !has_may && !trial->is_done) {
        cluster_fail(c, NULL, "%s was allowed, and failed: %s", trial->words, trial->ending);
    }
    for (guint i = 0; i < trial->plan->obstacles->len; i++) {
        is_harmful =
            is_harmful || has_come_true(c, trial, &g_array_index(trial->plan->obstacles, struct obstacle, i));
    }
    figures->pairs++;
    figures->with_may += has_may;
    figures->refused += is_refused;
    figures->harmless += is_refused && !is_harmful;
}
