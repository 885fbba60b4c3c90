/* A plan as text, and as JSON. */
#include "config.h"
#include "tools/quorate/parts.h"

#include <stdio.h>

void say(const struct invocation *call, const char *format, ...)
{
    va_list args;

    va_start(args, format);
    g_autofree char *text = g_strdup_vprintf(format, args);
    va_end(args);
    print_wrapped(call->json ? stderr : stdout, text);
}

/* ---- text ---- */

static const struct place *place_at(const struct places *places, guint i)
{
    return &g_array_index(places->v, struct place, i);
}

static bool is_on(const struct places *places, const char *node, bool promoted)
{
    for (guint i = 0; places != NULL && i < places->v->len; i++) {
        if (same_text(place_at(places, i)->node, node) &&
            (!promoted || place_at(places, i)->role == ROLE_PROMOTED)) {
            return true;
        }
    }
    return false;
}

/* The nodes of some places, without those of others (or NULL). To g_free(). */
static char *nodes_of(const struct places *some, const struct places *others, bool promoted)
{
    GString *names = g_string_new(NULL);

    for (guint i = 0; i < some->v->len; i++) {
        const char *node = place_at(some, i)->node;
        bool is_repeated = i > 0 && same_text(node, place_at(some, i - 1)->node);

        if (is_on(some, node, promoted) && !is_on(others, node, promoted) && !is_repeated) {
            g_string_append_printf(names, "%s%s", names->len > 0 ? " " : "", node);
        }
    }
    return g_string_free(names, FALSE);
}

G_GNUC_PRINTF(2, 3) static void add_phrase(GString *text, const char *format, ...)
{
    va_list args;

    g_string_append(text, text->len > 0 ? ", " : "");
    va_start(args, format);
    g_string_append_vprintf(text, format, args);
    va_end(args);
}

/* Such as "stops" or "may stop". */
static void add_verb(GString *text, bool may, const char *verb)
{
    add_phrase(text, "%s%s%s", may ? "may " : "", verb, may ? "" : "s");
}

static bool has_action(const struct forecast_service *service, const char *task, bool only_certain)
{
    for (guint i = 0; i < service->actions->len; i++) {
        const struct forecast_action *action = &g_array_index(service->actions, struct forecast_action, i);

        if (same_text(action->task, task) && (action->is_certain || !only_certain)) {
            return true;
        }
    }
    return false;
}

static void add_places(GString *text, const struct forecast_service *service)
{
    g_autofree char *left = nodes_of(&service->before, &service->after, false);
    g_autofree char *reached = nodes_of(&service->after, &service->before, false);
    g_autofree char *kept = nodes_of(&service->after, NULL, false);
    bool may_start = !has_action(service, "start", true) && service->depends_on != NULL;
    bool may_stop = !has_action(service, "stop", true) && service->depends_on != NULL;

    if (*left != '\0' && *reached != '\0') {
        add_phrase(text, "%s%s -> %s", may_start ? "may move " : "", left, reached);
    } else if (*left != '\0' && service->after.active >= service->before.active &&
               has_action(service, "start", false)) {
        add_phrase(text, "%s%s -> %s in part", may_start ? "may move " : "", left, kept);
    } else if (*left != '\0') {
        add_verb(text, may_stop, "stop");
        g_string_append_printf(text, " on %s", left);
    } else if (*reached != '\0') {
        add_verb(text, may_start, "start");
        g_string_append_printf(text, " on %s", reached);
    } else if (service->before.active != service->after.active || service->ended != NULL) {
        bool grows = service->ended == NULL && service->after.active > service->before.active;

        add_verb(text, grows ? may_start : may_stop, grows ? "start" : "stop");
        g_string_append_printf(text, " in part on %s", kept);
    } else if (has_action(service, "stop", false) && service->outcome != OUTCOME_NONE) {
        add_verb(text, may_stop, "restart");
        g_string_append_printf(text, " on %s", kept);
    }
}

static void add_roles(GString *text, const struct forecast_service *service)
{
    g_autofree char *demoted = nodes_of(&service->before, &service->after, true);
    g_autofree char *promoted = nodes_of(&service->after, &service->before, true);
    g_autofree char *kept = nodes_of(&service->after, NULL, true);
    const char *may = has_action(service, "promote", true) ? "" : "may be ";

    if (*demoted != '\0' && *promoted != '\0') {
        add_phrase(text, "%spromoted on %s -> %s", may, demoted, promoted);
    } else if (*promoted != '\0' || (*kept != '\0' && has_action(service, "promote", false))) {
        add_phrase(text, "%spromoted on %s", may, kept);
    } else if (*demoted != '\0' && service->after.active > 0) {
        add_phrase(text, "%sdemoted on %s", has_action(service, "demote", true) ? "" : "may be ", demoted);
    }
}

static bool has_action_on(const struct forecast_service *service, const char *task, const char *node)
{
    for (guint i = 0; i < service->actions->len; i++) {
        const struct forecast_action *action = &g_array_index(service->actions, struct forecast_action, i);

        if (same_text(action->task, task) && same_text(action->node, node)) {
            return true;
        }
    }
    return false;
}

/* The nodes where it runs, or is promoted, only between the beginning and the end. */
static void add_detours(GString *text, const struct forecast_service *service, bool promoted)
{
    g_autoptr(GHashTable) seen = g_hash_table_new(NULL, NULL);

    for (guint i = 0; i < service->actions->len && !same_text(service->kind, "bundle"); i++) {
        const char *node = g_array_index(service->actions, struct forecast_action, i).node;

        if (g_hash_table_add(seen, (gpointer)node) && !is_on(&service->before, node, promoted) &&
            !is_on(&service->after, node, promoted) &&
            has_action_on(service, promoted ? "promote" : "start", node) &&
            has_action_on(service, promoted ? "demote" : "stop", node)) {
            add_phrase(text, "may %s on %s in between", promoted ? "be promoted" : "run", node);
        }
    }
}

static bool is_shown(const struct forecast_service *service)
{
    return service->changes != CERTAINLY_NOT || service->is_blocked || service->lacks_new ||
           service->probably_fails || service->watch != WATCH_KEPT;
}

static void add_members(GString *text, const struct forecast_service *service)
{
    if (service->ended != NULL && service->begun != NULL) {
        g_string_append_printf(text, " (stopped: %s; started: %s)", service->ended, service->begun);
    } else if (service->ended != NULL) {
        g_string_append_printf(text, " (stopped: %s)", service->ended);
    } else if (service->begun != NULL) {
        g_string_append_printf(text, " (started: %s)", service->begun);
    }
}

static void add_protection(GString *text, const struct forecast_service *service)
{
    if (service->loses_replicas) {
        add_phrase(text, "loses its last replica");
    }
    if (service->watch != WATCH_KEPT) {
        add_phrase(text, service->watch == WATCH_NOT_MONITORED ? "is neither monitored nor recovered"
                                                               : "is not recovered if it fails");
    }
    if (service->probably_fails) {
        add_phrase(text, "will probably fail");
    }
}

/* To g_free(); NULL: there is nothing to say. */
static char *service_text(const struct forecast_service *service)
{
    if (!is_shown(service)) {
        return NULL;
    }
    GString *text = g_string_new(NULL);

    add_places(text, service);
    add_members(text, service);
    add_roles(text, service);
    if (text->len == 0 && service->changes != CERTAINLY_NOT) {
        add_phrase(text, "%s",
                   has_action(service, "reload", true) ? "is reloaded"
                   : service->changes == CERTAINLY     ? "is stopped where it has failed"
                                                       : "may move or stop");
    }
    add_detours(text, service, false);
    add_detours(text, service, true);
    if (service->interrupted != CERTAINLY_NOT && service->after.active > 0) {
        add_phrase(text, "%sinterrupted", service->interrupted == POSSIBLY ? "may be " : "");
    }
    if (service->is_deleted) {
        add_phrase(text, "deleted");
    }
    add_protection(text, service);
    if (service->depends_on != NULL) {
        add_phrase(text, "how it ends depends on %s", service->depends_on);
    }
    if (service->is_down || service->is_blocked) {
        const char *down = text->len > 0 || !service->lacks_new ? "then down"
                           : service->after.active > 0          ? "stays down in part"
                                                                : "stays down";

        add_phrase(text, "%s: %s", service->is_down ? down : "blocked",
                   text_or(service->diagnosis, "unknown"));
    }
    if (service->cleanup != NULL) {
        g_string_append_printf(text, ". When that is fixed: %s", service->cleanup);
    }
    return g_string_free(text, FALSE);
}

void add_steps_text(const plan_t *plan, GString *text)
{
    const char *lead = "Plan:";

    for (guint i = 0; i < plan->steps->len; i++) {
        if (plan_step(plan, i)->changes) {
            g_string_append_printf(text, "%s %s.\n", lead, plan_step(plan, i)->text);
            lead = "Then:";
        }
    }
}

static char *fencing_text(const struct forecast_fencing *fencing)
{
    if (fencing->fails != NULL) {
        return g_strdup_printf("has to be fenced (%s), but is not: %s", fencing->reason, fencing->fails);
    }
    return g_strdup_printf("%s fenced: %s", fencing->is_certain ? "is" : "may be", fencing->reason);
}

static char *unfenceable_text(const struct forecast_unfenceable *loss)
{
    return g_strconcat("cannot be fenced any more: ", loss->reason, NULL);
}

/* A name and a text in turns. To g_ptr_array_unref(). */
static GPtrArray *rows_of(const struct forecast *f)
{
    GPtrArray *rows = g_ptr_array_new_with_free_func(g_free);

    for (guint i = 0; i < f->services->len; i++) {
        const struct forecast_service *service = f->services->pdata[i];

        if (is_shown(service)) {
            g_ptr_array_add(rows, g_strdup(service->id));
            g_ptr_array_add(rows, service_text(service));
        }
    }
    for (guint i = 0; i < f->fencings->len; i++) {
        const struct forecast_fencing *fencing = &g_array_index(f->fencings, struct forecast_fencing, i);

        g_ptr_array_add(rows, g_strdup(fencing->node));
        g_ptr_array_add(rows, fencing_text(fencing));
    }
    for (guint i = 0; i < f->unfenceable->len; i++) {
        const struct forecast_unfenceable *loss =
            &g_array_index(f->unfenceable, struct forecast_unfenceable, i);

        g_ptr_array_add(rows, g_strdup(loss->node));
        g_ptr_array_add(rows, unfenceable_text(loss));
    }
    return rows;
}

static void add_table(const struct forecast *f, GString *text)
{
    g_autoptr(GPtrArray) rows = rows_of(f);
    int width = 0;

    for (guint i = 0; i < rows->len; i += 2) {
        width = MAX(width, (int)strlen(rows->pdata[i]));
    }
    for (guint i = 0; i < rows->len; i += 2) {
        g_string_append_printf(text, "%s  %-*s  %s\n", i == 0 ? "Forecast:\n" : "", width,
                               (const char *)rows->pdata[i], (const char *)rows->pdata[i + 1]);
    }
}

/* To g_free(); NULL: the plan has none. */
static char *last_line(const plan_t *plan)
{
    return plan->forecast != NULL && plan_changes(plan) ? summary_text(plan) : NULL;
}

void add_forecast_text(const plan_t *plan, GString *text)
{
    g_autofree char *summary = last_line(plan);

    if (plan->forecast != NULL) {
        add_table(plan->forecast, text);
    }
    for (guint i = 0; i < plan->notes->len; i++) {
        g_string_append_printf(text, "%s\n", (const char *)plan->notes->pdata[i]);
    }
    if (summary != NULL) {
        g_string_append_printf(text, "%s\n", summary);
    }
}

/* ---- JSON ---- */

json_t *places_json(const struct places *places)
{
    json_t *list = json_array();

    for (guint i = 0; i < places->v->len; i++) {
        const struct place *place = place_at(places, i);

        json_array_append_new(list, json_pack("{ss ss ss si}", "node", place->node, "host", place->host,
                                              "role", role_text(place->role), "active", (int)place->active));
    }
    return list;
}

json_t *replicas_json(pe_sched *s, const pe_rsc *r)
{
    json_t *list = json_array();
    g_autoptr(GArray) ratings = r != NULL ? pe_ratings(s, r) : NULL;

    for (guint i = 0; ratings != NULL && i < ratings->len; i++) {
        const struct pe_rating *one = &g_array_index(ratings, struct pe_rating, i);
        const pe_node *host =
            pe_is_guest(one->host) ? pe_current(pe_node_container(one->host), NULL, NULL) : NULL;
        enum pcmk_role role =
            pe_state(one->instance, true) == ROLE_PROMOTED ? ROLE_PROMOTED : ROLE_UNPROMOTED;

        json_array_append_new(
            list, json_pack("{ss ss ss so so}", "node", one->host->name, "host",
                            (host != NULL ? host : one->host)->name, "role", role_text(role), "score",
                            one->has_score ? json_integer(one->score) : json_null(), "fit",
                            one->fitness == PE_UNRATED ? json_null() : json_boolean(one->fitness == PE_FIT)));
    }
    return list;
}

static json_t *actions_json(const GArray *actions)
{
    json_t *list = json_array();

    for (guint i = 0; i < actions->len; i++) {
        const struct forecast_action *action = &g_array_index(actions, struct forecast_action, i);

        json_array_append_new(list,
                              json_pack("{ss ss ss sb}", "resource", action->resource, "task", action->task,
                                        "node", action->node, "certain", action->is_certain));
    }
    return list;
}

static json_t *service_json(const plan_t *plan, const struct forecast_service *service)
{
    static const char *const certainties[] = {
        [CERTAINLY_NOT] = "no", [POSSIBLY] = "may", [CERTAINLY] = "yes"};
    g_autofree char *text = service_text(service);
    json_t *object =
        json_pack("{ss ss sb}", "id", service->id, "kind", service->kind, "service", service->is_service);

    json_object_set_new(object, "before", places_json(&service->before));
    json_object_set_new(object, "after", places_json(&service->after));
    json_object_set_new(object, "outcome", json_text(outcome_text(service->outcome)));
    json_object_set_new(object, "changes", json_text(certainties[service->changes]));
    json_object_set_new(object, "interrupted", json_text(certainties[service->interrupted]));
    json_object_set_new(object, "depends_on", json_text(service->depends_on));
    json_object_set_new(object, "down", json_boolean(service->is_down));
    json_object_set_new(object, "may_stay_down", json_boolean(service->may_stay_down));
    json_object_set_new(object, "blocked", json_boolean(service->is_blocked));
    json_object_set_new(object, "probably_fails", json_boolean(service->probably_fails));
    json_object_set_new(object, "last_replica", json_boolean(service->loses_replicas));
    json_object_set_new(object, "unwatched", json_boolean(service->watch != WATCH_KEPT));
    json_object_set_new(object, "diagnosis", json_text(service->diagnosis));
    json_object_set_new(object, "text", json_text(text));
    json_object_set_new(object, "actions", actions_json(service->actions));
    json_object_set_new(object, "replicas",
                        replicas_json(plan->model, pe_rsc_by_id(plan->model, service->id)));
    return object;
}

static json_t *obstacle_json(const struct obstacle *obstacle)
{
    return json_pack("{ss so so so sb so}", "code", obstacle_name(obstacle->code), "resource",
                     json_text(obstacle->resource), "node", json_text(obstacle->node), "text",
                     json_text(obstacle->text), "forceable", obstacle->can_be_forced, "depends_on",
                     json_text(obstacle->depends_on));
}

static json_t *fencing_json(const struct forecast_fencing *fencing)
{
    g_autofree char *text = fencing_text(fencing);

    return json_pack("{ss so sb so so}", "node", fencing->node, "reason", json_text(fencing->reason),
                     "certain", fencing->is_certain, "fails", json_text(fencing->fails), "text",
                     json_text(text));
}

static json_t *texts_json(const GPtrArray *texts)
{
    json_t *array = json_array();

    for (guint i = 0; i < texts->len; i++) {
        json_array_append_new(array, json_text(texts->pdata[i]));
    }
    return array;
}

static json_t *unfenceable_json(const struct forecast *f)
{
    json_t *list = json_array();

    for (guint i = 0; f != NULL && i < f->unfenceable->len; i++) {
        const struct forecast_unfenceable *loss =
            &g_array_index(f->unfenceable, struct forecast_unfenceable, i);
        g_autofree char *text = unfenceable_text(loss);

        json_array_append_new(list, json_pack("{ss so so}", "node", loss->node, "reason",
                                              json_text(loss->reason), "text", json_text(text)));
    }
    return list;
}

json_t *plan_json(const plan_t *plan)
{
    const struct forecast *f = plan->forecast;
    json_t *steps = json_array(), *obstacles = json_array(), *fencings = json_array(),
           *services = json_array();

    for (guint i = 0; i < plan->steps->len; i++) {
        if (plan_step(plan, i)->changes) {
            json_array_append_new(steps, json_text(plan_step(plan, i)->text));
        }
    }
    for (guint i = 0; i < plan->obstacles->len; i++) {
        json_array_append_new(obstacles, obstacle_json(&g_array_index(plan->obstacles, struct obstacle, i)));
    }
    for (guint i = 0; f != NULL && i < f->fencings->len; i++) {
        json_array_append_new(fencings,
                              fencing_json(&g_array_index(f->fencings, struct forecast_fencing, i)));
    }
    for (guint i = 0; f != NULL && i < f->services->len; i++) {
        json_array_append_new(services, service_json(plan, f->services->pdata[i]));
    }
    g_autofree char *summary = last_line(plan);

    return json_pack("{ss sb so so so so so so so so}", "id", plan->id, "changes", plan_changes(plan),
                     "steps", steps, "obstacles", obstacles, "fencings", fencings, "unfenceable",
                     unfenceable_json(f), "services", services, "notes", texts_json(plan->notes),
                     "removed_pins", texts_json(plan->removed_pins), "summary", json_text(summary));
}
