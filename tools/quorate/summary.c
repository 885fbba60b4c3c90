/* The last line of a plan. It counts everything that ends, with the worst first. */
#include "config.h"
#include "tools/quorate/parts.h"

enum harm : uint8_t {
    IS_FENCED,
    MAY_BE_FENCED,
    IS_FENCED_ON_FAILURE,
    IS_UNCLEAN_ON_FAILURE,
    IS_DELETED,
    STAYS_DOWN,
    PROBABLY_FAILS,
    IS_PREDICTED,
    STOPS_IN_PART,
    IS_BLOCKED,
    CANNOT_BE_FENCED,
    MAY_STAY_DOWN,
    IS_INTERRUPTED,
    MAY_BE_INTERRUPTED,
    LOSES_REPLICAS,
    IS_UNWATCHED,
    HARMS
};

static const struct {
    const char *noun, *of_one, *of_several;
    bool ends; /* it is not true that no service stays down */
} words[HARMS] = {
    [IS_FENCED] = {"node", "is fenced", "are fenced", false},
    [MAY_BE_FENCED] = {"node", "may be fenced", "may be fenced", false},
    [IS_FENCED_ON_FAILURE] = {"node", "is fenced if a start fails", "are fenced if a start fails", false},
    [IS_UNCLEAN_ON_FAILURE] = {"node", "stays unclean if a start fails", "stay unclean if a start fails",
                               false},
    [IS_DELETED] = {"service", "is stopped and deleted", "are stopped and deleted", true},
    [STAYS_DOWN] = {"service", "stays down", "stay down", true},
    [PROBABLY_FAILS] = {"resource", "will probably fail", "will probably fail", true},
    [IS_PREDICTED] = {"check", "predicts harm beyond the forecast", "predict harm beyond the forecast", true},
    [STOPS_IN_PART] = {"service", "stops in part", "stop in part", true},
    [IS_BLOCKED] = {"service", "is blocked", "are blocked", true},
    [CANNOT_BE_FENCED] = {"node", "cannot be fenced", "cannot be fenced", false},
    [MAY_STAY_DOWN] = {"service", "may stay down", "may stay down", true},
    [IS_INTERRUPTED] = {"service", "is interrupted", "are interrupted", false},
    [MAY_BE_INTERRUPTED] = {"service", "may be interrupted", "may be interrupted", false},
    [LOSES_REPLICAS] = {"service", "loses its last replica", "lose their last replicas", false},
    [IS_UNWATCHED] = {"service", "is left unwatched", "are left unwatched", false},
};

/* The worst that happens to what it does for its users; HARMS: nothing. */
static enum harm harm_of(const struct forecast_service *service)
{
    bool changes = service->changes != CERTAINLY_NOT, has_run = service->before.active > 0;

    if (service->probably_fails) {
        return PROBABLY_FAILS;
    }
    if (!service->is_service) {
        return HARMS;
    }
    if (service->is_deleted) {
        return has_run ? IS_DELETED : HARMS;
    }
    if (service->lacks_new || (has_run && (service->after.active == 0 || (service->is_down && changes)))) {
        return STAYS_DOWN;
    }
    if (service->ended != nullptr) {
        return STOPS_IN_PART;
    }
    if (service->is_blocked) {
        return IS_BLOCKED;
    }
    if (service->may_stay_down) {
        return MAY_STAY_DOWN;
    }
    static const enum harm interruptions[] = {
        [CERTAINLY_NOT] = HARMS, [POSSIBLY] = MAY_BE_INTERRUPTED, [CERTAINLY] = IS_INTERRUPTED};

    return interruptions[service->interrupted];
}

/* The obstacles that come from no play, unless the forecast has their resource as one that will fail. */
static unsigned count_predictions(const plan_t *plan)
{
    unsigned count = 0;

    for (guint i = 0; i < plan->obstacles->len; i++) {
        const struct obstacle *obstacle = &g_array_index(plan->obstacles, struct obstacle, i);
        const struct forecast_service *service =
            g_hash_table_lookup(plan->forecast->by_primitive, text_or(obstacle->resource, ""));

        count += obstacle->code == OBSTACLE_NO_SBD ||
                 (obstacle->code == OBSTACLE_ADVICE && (service == nullptr || !service->probably_fails));
    }
    return count;
}

static void count_harms(const plan_t *plan, unsigned counts[HARMS + 1])
{
    const struct forecast *f = plan->forecast;

    counts[IS_PREDICTED] = count_predictions(plan);
    counts[IS_FENCED_ON_FAILURE] = f->fenced_on_failure;
    counts[IS_UNCLEAN_ON_FAILURE] = f->unclean_on_failure;
    for (guint i = 0; i < f->services->len; i++) {
        const struct forecast_service *service = f->services->pdata[i];

        counts[harm_of(service)]++;
        counts[LOSES_REPLICAS] += service->loses_replicas;
        counts[IS_UNWATCHED] += service->watch != WATCH_KEPT;
    }
    for (guint i = 0; i < f->fencings->len; i++) {
        const struct forecast_fencing *fencing = &g_array_index(f->fencings, struct forecast_fencing, i);

        counts[fencing->fails != nullptr ? CANNOT_BE_FENCED
               : fencing->is_certain     ? IS_FENCED
                                         : MAY_BE_FENCED]++;
    }
    counts[CANNOT_BE_FENCED] = MAX(counts[CANNOT_BE_FENCED], f->unfenceable->len);
}

char *summary_text(const plan_t *plan)
{
    unsigned counts[HARMS + 1] = {};
    g_autoptr(GPtrArray) parts = g_ptr_array_new_with_free_func(g_free);
    const char *noun = nullptr;
    bool ends = false;

    count_harms(plan, counts);
    for (size_t harm = 0; harm < HARMS; harm++) {
        if (counts[harm] == 0) {
            continue;
        }
        bool is_one = counts[harm] == 1;
        g_autofree char *subject = same_text(noun, words[harm].noun)
                                       ? g_strdup("")
                                       : g_strconcat(words[harm].noun, is_one ? " " : "s ", nullptr);

        g_ptr_array_add(parts, g_strdup_printf("%u %s%s", counts[harm], subject,
                                               is_one ? words[harm].of_one : words[harm].of_several));
        noun = words[harm].noun;
        ends = ends || words[harm].ends;
    }
    if (parts->len == 0) {
        return g_strdup("No service is interrupted, and none stays down.");
    }
    if (!ends) {
        g_ptr_array_add(parts,
                        g_strdup(same_text(noun, "service") ? "none stays down" : "no service stays down"));
    }
    GString *text = g_string_new(nullptr);

    for (guint i = 0; i < parts->len; i++) {
        g_string_append_printf(text, "%s%s",
                               i == 0               ? ""
                               : i + 1 < parts->len ? ", "
                                                    : ", and ",
                               (const char *)parts->pdata[i]);
    }
    return g_string_free(g_string_append_c(text, '.'), FALSE);
}
