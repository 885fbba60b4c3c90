/* How far the cluster has come with a step (progress.h). The rest of the cluster may be as busy as it likes:
 * only the services that the plan concerns are awaited. */
#include "analysis/plan/progress.h"

#include "analysis/plan/parts.h"
#include "cib/document/compare.h"
#include "pengine/primitives.h"
#include "pengine/summary.h"

struct progress {
    plan_t *plan;
    guint step;
    GHashTable *concerned; /* ids of top-level resources */
    GHashTable *places;    /* id of such a one -> places_text() at the last look */
    GHashTable *known;     /* failure_key() of those that have been seen */
    GHashTable *histories; /* that a REQUEST_PROBE erases: "NODE RESOURCE" -> its text */
    GArray *failures;
    guint failures_before; /* this step */
    GPtrArray *news;
};

char *places_text(const struct places *places)
{
    GString *promoted = g_string_new(NULL), *others = g_string_new(NULL);

    for (guint i = 0; i < places->v->len; i++) {
        const struct place *place = &g_array_index(places->v, struct place, i);
        GString *list = place->role == ROLE_PROMOTED ? promoted : others;

        g_string_append_printf(list, "%s%s", list->len > 0 ? " " : "", place->node);
    }
    if (promoted->len > 0) {
        g_string_prepend(promoted, "promoted on ");
        g_string_append(promoted, others->len > 0 ? ", " : "");
    }
    if (others->len > 0) {
        g_string_append_printf(promoted, "running on %s", others->str);
    }
    g_string_append(promoted, places->v->len == 0 ? "stopped" : "");
    g_string_free(others, TRUE);
    return g_string_free(promoted, FALSE);
}

static const char *failure_key(plan_t *plan, const struct pe_failed_op *failed)
{
    return plan_text(plan, "%s %s %s %s", failed->node, failed->rsc_id,
                     text_or(xml_get(failed->xml, "call-id"), ""),
                     text_or(xml_get(failed->xml, "transition-key"), ""));
}

static const pe_rsc *outer_named(const pe_sched *s, const char *id)
{
    g_autoptr(GPtrArray) named = id != NULL ? resources_named(s, id) : NULL;

    return named != NULL && named->len > 0 ? pe_outer(named->pdata[0]) : NULL;
}

/* Each is made when it is needed. */
struct plays {
    struct play *anyway, *usual;
};

/* The service changes without the plan too, which adds nothing to that, and leaves its definition alone. */
static bool is_unrelated(plan_t *plan, const char *id, struct plays *plays)
{
    const xmlNode *before = resource_element(present_configuration(plan), id);
    const xmlNode *after = resource_element(plan->configuration, id);

    if (before != NULL && after != NULL ? !tree_equal(before, after) : before != after) {
        return false;
    }
    plays->anyway = plays->anyway != NULL ? plays->anyway : play_new(plan, AS_USUAL, false);
    const struct destiny *without = g_hash_table_lookup(plays->anyway->by_id, id);

    if (without == NULL || without->deeds->len == 0) {
        return false;
    }
    plays->usual = plays->usual != NULL ? plays->usual : play_new(plan, AS_USUAL, true);
    const struct destiny *with = g_hash_table_lookup(plays->usual->by_id, id);
    bool adds_nothing = with != NULL;

    for (guint i = 0; adds_nothing && i < with->deeds->len; i++) {
        adds_nothing = destiny_has_deed(without, with->deeds->pdata[i]);
    }
    return adds_nothing;
}

static void concern(progress_t *p, const pe_rsc *r)
{
    if (r != NULL) {
        g_hash_table_add(p->concerned, (gpointer)plan_keep(p->plan, pe_outer(r)->id));
    }
}

/* A command that is repeated changes nothing, and waits for what its first run has begun. */
void progress_expect(progress_t *p, plan_t *plan)
{
    struct plays plays = {0};

    for (guint i = 0; i < plan->steps->len; i++) {
        concern(p, outer_named(plan->model, plan_step(plan, i)->aim.resource));
    }
    for (guint i = 0; plan->forecast != NULL && i < plan->forecast->services->len; i++) {
        const struct forecast_service *service = plan->forecast->services->pdata[i];

        if (service->changes == CERTAINLY_NOT || g_hash_table_contains(p->concerned, service->id)) {
            continue;
        }
        if (!plan_changes(plan) || !is_unrelated(plan, service->id, &plays)) {
            g_hash_table_add(p->concerned, (gpointer)plan_keep(p->plan, service->id));
        }
    }
    play_free(plays.anyway);
    play_free(plays.usual);
}

progress_t *progress_new(plan_t *plan)
{
    progress_t *p = g_new0(progress_t, 1);

    p->plan = plan;
    p->concerned = g_hash_table_new(g_str_hash, g_str_equal);
    p->places = g_hash_table_new_full(g_str_hash, g_str_equal, NULL, g_free);
    p->known = g_hash_table_new(g_str_hash, g_str_equal);
    p->histories = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, free);
    p->failures = g_array_new(FALSE, FALSE, sizeof(struct progress_failure));
    p->news = g_ptr_array_new();
    for (guint i = 0; plan->forecast != NULL && i < plan->forecast->services->len; i++) {
        const struct forecast_service *service = plan->forecast->services->pdata[i];

        g_hash_table_insert(p->places, (gpointer)service->id, places_text(&service->before));
    }
    progress_expect(p, plan);
    for (uint32_t i = 0; i < plan->model->n_failed; i++) {
        g_hash_table_add(p->known, (gpointer)failure_key(plan, &plan->model->failed[i]));
    }
    return p;
}

void progress_free(progress_t *p)
{
    if (p != NULL) {
        g_hash_table_unref(p->concerned);
        g_hash_table_unref(p->places);
        g_hash_table_unref(p->known);
        g_hash_table_unref(p->histories);
        g_array_unref(p->failures);
        g_ptr_array_unref(p->news);
        g_free(p);
    }
}

const GArray *progress_failures(const progress_t *p)
{
    return p->failures;
}

static xmlNode *as_scheduled(const progress_t *p, xmlNode *cib, xmlNode **copy)
{
    return p->plan->input.as_scheduled != NULL ? p->plan->input.as_scheduled(cib, copy) : cib;
}

void progress_begin(progress_t *p, guint step, xmlNode *cib, struct iso_now now)
{
    p->step = step;
    p->failures_before = p->failures->len;
    g_hash_table_remove_all(p->histories);
    if (plan_step(p->plan, step)->request != REQUEST_PROBE) {
        return;
    }
    XML_AUTO xmlNode *copy = NULL;
    pe_sched *s = pe_unpack(&(struct pe_input){.cib = as_scheduled(p, cib, &copy), .now = now});
    g_autoptr(GArray) probes = plan_probes(s, plan_step(p->plan, step));

    for (guint i = 0; i < probes->len; i++) {
        const struct probe *probe = &g_array_index(probes, struct probe, i);
        const char *name = text_or(probe->rsc->hname, probe->rsc->id);
        const xmlNode *history = pe_history_on(s, probe->node->name, name)->xml;

        concern(p, probe->rsc);
        if (history != NULL) {
            g_hash_table_insert(p->histories, g_strjoin(" ", probe->node->name, name, NULL),
                                xml_text(history));
        }
    }
    pe_free(s);
}

/* ---- what goes on ---- */

/* After the maintenance of the whole cluster, each service is. */
static bool is_concerned(const progress_t *p, const pe_rsc *r)
{
    const struct step *first = plan_step(p->plan, 0);
    bool has_scope = first->resource != NULL || first->node != NULL || first->managed != NULL;
    bool is_each = (first->request == REQUEST_PROBE && !has_scope) || p->plan->forecast == NULL;

    return r != NULL && (is_each || g_hash_table_contains(p->concerned, pe_outer(r)->id));
}

/* The scheduler plans no second probe while one is pending, so only the status shows it. */
static const char *pending_operation(const progress_t *p, pe_sched *s)
{
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        const pe_node *n = s->nodes.v[i];

        xml_foreach(history, pe_clean(n) ? histories_of(n) : NULL, "lrm_resource") {
            const xmlNode *entry = xml_find(history, "lrm_rsc_op", "op-status", "-1");

            if (entry != NULL && entry_read(entry, ENTRY_AS_UPSTREAM).interval_ms == 0 &&
                is_concerned(p, pe_rsc_by_id(s, xml_id(history)))) {
                return plan_text(p->plan, "The %s of %s on %s is under way.",
                                 text_or(xml_get(entry, "operation"), "operation"), xml_id(history), n->name);
            }
        }
    }
    return NULL;
}

/* The scheduler also makes actions for an unmanaged resource that is active twice, but leaves them out of the
 * graph. */
static bool is_due(const pe_action *a)
{
    return pe_action_left(a) && is_executed(a) && (a->flags & AF_IN_GRAPH) && a->interval == 0 &&
           a->node != NULL;
}

static bool has_planned_probe(const progress_t *p, const pe_sched *s)
{
    for (uint32_t i = 0; i < s->actions.n; i++) {
        const pe_action *a = s->actions.v[i];

        if (is_due(a) && a->task == TASK_MONITOR && is_concerned(p, a->rsc)) {
            return true;
        }
    }
    return false;
}

/* all: also for the services that the plan does not concern. */
static const pe_action *planned_action(const progress_t *p, const pe_sched *s, bool all)
{
    for (uint32_t i = 0; i < s->actions.n; i++) {
        const pe_action *a = s->actions.v[i];

        if (is_due(a) && (all || is_concerned(p, a->rsc))) {
            return a;
        }
    }
    return NULL;
}

static const char *action_text(const progress_t *p, const pe_action *a, const char *predicate)
{
    return plan_text(p->plan, "The %s of %s on %s %s.", a->task_text,
                     a->rsc != NULL ? a->rsc->id : "the node", a->node->name, predicate);
}

static void note_active_twice(progress_t *p, pe_sched *s)
{
    g_autoptr(GPtrArray) primitives = primitives_in(s, NULL);

    for (guint i = 0; i < primitives->len; i++) {
        const pe_rsc *r = primitives->pdata[i];

        if (r->running.n < 2 || !is_concerned(p, r)) {
            continue;
        }
        g_autoptr(GPtrArray) nodes = g_ptr_array_new();

        for (uint32_t k = 0; k < s->nodes.n; k++) {
            if (pe_runs_on(r, s->nodes.v[k])) {
                g_ptr_array_add(nodes, (gpointer)s->nodes.v[k]->name);
            }
        }
        g_ptr_array_add(p->news, (gpointer)plan_text(p->plan, "%s counts as active on %s", name_of(s, r),
                                                     list_text(s, nodes)));
    }
}

static bool has_old_history(progress_t *p, pe_sched *s)
{
    GHashTableIter iter;
    gpointer key, old;

    g_hash_table_iter_init(&iter, p->histories);
    while (g_hash_table_iter_next(&iter, &key, &old)) {
        g_auto(GStrv) names = g_strsplit(key, " ", 2);
        const xmlNode *history = pe_history_on(s, names[0], names[1])->xml;
        g_autofree char *text = history != NULL ? xml_text(history) : NULL;

        if (!same_text(text, old)) {
            g_hash_table_iter_remove(&iter);
        }
    }
    return g_hash_table_size(p->histories) > 0;
}

static bool is_changing(const pe_rsc *r)
{
    g_autoptr(GPtrArray) primitives = g_ptr_array_new();
    bool found = false;

    pe_add_primitives(r, primitives);
    for (guint i = 0; i < primitives->len; i++) {
        const pe_rsc *part = primitives->pdata[i];

        found = found || (part->pending_task != NULL && !same_text(part->pending_task, "monitor"));
        for (uint32_t k = 0; k < part->actions.n; k++) {
            const pe_action *a = part->actions.v[k];

            found = found || (is_probe(a->task, a->interval) && pe_action_left(a));
        }
    }
    return found;
}

/* A pending operation replaces the last result, so the role may be an earlier or a later one. And what has an
 * erased history counts as stopped until it is probed. */
static void note_places(progress_t *p, pe_sched *s)
{
    enum request request = plan_step(p->plan, p->step)->request;
    bool is_unknown =
        request == REQUEST_PROBE || (request == REQUEST_CLEANUP && pending_operation(p, s) != NULL);

    for (uint32_t i = 0; !is_unknown && i < s->resources.n; i++) {
        const pe_rsc *r = s->resources.v[i];

        if (!is_concerned(p, r) || is_changing(r)) {
            continue;
        }
        struct places places = places_of(r, s);
        char *text = places_text(&places);

        if (!same_text(text, text_or(g_hash_table_lookup(p->places, r->id), "stopped"))) {
            g_ptr_array_add(p->news, (gpointer)plan_text(p->plan, "%s is %s", r->id, text));
        }
        g_hash_table_insert(p->places, (gpointer)plan_keep(p->plan, r->id), text);
        places_free(&places);
    }
}

/* ---- failures ---- */

/* After most failures the cluster tries again, or elsewhere, and may still reach the aim. */
static bool is_fatal(const progress_t *p, const pe_sched *s, const struct progress_failure *failure,
                     const pe_rsc *r)
{
    const struct aim *aim = &plan_step(p->plan, p->step)->aim;
    bool is_of_subject = outer_named(s, aim->resource) == pe_outer(r);
    bool arrives = aim->kind == AIM_RUNS_ON || aim->kind == AIM_PROMOTED_ON;
    bool keeps_failing =
        p->failures->len - p->failures_before > s->nodes.n * MAX(g_hash_table_size(p->concerned), 1);

    return same_text(failure->task, "stop") || keeps_failing ||
           (is_of_subject &&
            (aim->kind == AIM_NO_FAILURE || (arrives && same_name(failure->node, aim->node))));
}

/* Returns the sentence on one that is fatal, or NULL. */
static const char *note_failures(progress_t *p, pe_sched *s)
{
    const char *fatal = NULL;

    for (uint32_t i = 0; i < s->n_failed; i++) {
        const struct pe_failed_op *failed = &s->failed[i];
        const pe_rsc *r = pe_rsc_by_id(s, failed->rsc_id);

        if (!g_hash_table_add(p->known, (gpointer)failure_key(p->plan, failed)) || !is_concerned(p, r)) {
            continue;
        }
        struct clause clause = failure_clause(s, failed);
        struct progress_failure failure = {plan_keep(p->plan, name_of(s, r)),
                                           plan_keep(p->plan, failed->node),
                                           plan_keep(p->plan, xml_get(failed->xml, "operation")),
                                           plan_keep(p->plan, clause_text(s, &clause))};

        g_array_append_val(p->failures, failure);
        g_ptr_array_add(p->news, (gpointer)failure.text);
        if (fatal == NULL && is_fatal(p, s, &failure, r)) {
            fatal = plan_text(p->plan, "An operation has failed: %s.", failure.text);
        }
    }
    return fatal;
}

/* ---- the end of a step ---- */

static struct progress_look outcome(progress_t *p, enum progress_state state, const char *text)
{
    return (struct progress_look){state, plan_keep(p->plan, text), p->news};
}

/* After a switchover the agent may need until its next monitor to give the new primary the highest score.
 * Without the constraint, the old one would be promoted again meanwhile. */
static bool would_fall_back(const progress_t *p, const xmlNode *cib, struct iso_now now)
{
    const struct step *step = plan_step(p->plan, p->step);
    XML_AUTO xmlNode *released = xml_copy(cib);
    XML_AUTO xmlNode *copy = NULL;

    step->take_back(xml_first(released, "configuration"), step);
    pe_sched *s = pe_schedule(&(struct pe_input){.cib = as_scheduled(p, released, &copy), .now = now});
    g_autoptr(GArray) ratings = pe_ratings(s, outer_named(s, step->aim.resource));
    bool falls_back = false;

    for (guint i = 0; i < ratings->len; i++) {
        const struct pe_rating *one = &g_array_index(ratings, struct pe_rating, i);

        if (same_name(one->host->name, step->aim.node)) {
            falls_back = first_leaf(one->instance)->next != ROLE_PROMOTED;
        }
    }
    pe_free(s);
    return falls_back;
}

/* Of the services that were forecast to work at the end. */
static struct progress_look judge_services(progress_t *p, diagnosis_t *d, bool dc_is_idle)
{
    const struct forecast *forecast = p->plan->forecast;

    for (guint i = 0; forecast != NULL && i < forecast->services->len; i++) {
        const struct forecast_service *service = forecast->services->pdata[i];
        bool should_work = service->is_service && service->changes != CERTAINLY_NOT && !service->is_down &&
                           service->after.active > 0 && is_concerned(p, pe_rsc_by_id(d->s, service->id));
        const struct diagnosis_finding *f = should_work ? diagnosis_of_resource(d, service->id) : NULL;

        if (f != NULL && finding_is_down(f)) {
            bool may_come = waits_for_agent(f) || (f->recovering && !dc_is_idle);

            return outcome(p, may_come ? PROGRESS_WAITS : PROGRESS_FAILED, f->text);
        }
    }
    return outcome(p, PROGRESS_DONE, NULL);
}

static struct progress_look judge_missed_aim(progress_t *p, diagnosis_t *d, bool dc_is_idle)
{
    const struct step *step = plan_step(p->plan, p->step);
    const struct diagnosis_finding *f =
        step->aim.resource != NULL ? diagnosis_of_resource(d, step->aim.resource) : NULL;
    /* the daemon's answer to a request comes before its change of the CIB */
    bool may_come = step->request != REQUEST_NONE || (!dc_is_idle && planned_action(p, d->s, true) != NULL) ||
                    (f != NULL && finding_is_down(f) && waits_for_agent(f));

    return outcome(p, may_come ? PROGRESS_WAITS : PROGRESS_FAILED, aim_obstacle(d, &step->aim, false));
}

static struct progress_look judge(progress_t *p, diagnosis_t *d, const xmlNode *cib, bool dc_is_idle)
{
    const struct step *step = plan_step(p->plan, p->step);
    const char *fatal = note_failures(p, d->s), *awaited = pending_operation(p, d->s);

    note_places(p, d->s);
    const pe_action *planned = planned_action(p, d->s, false);
    /* An idle DC leaves the rest to its next decision, which may be a quarter of an hour away. One of
     * upstream's may not want it at all. But no maintenance ends without its probes. */
    bool lacks_probe = step->request == REQUEST_PROBE && has_planned_probe(p, d->s);

    if (awaited == NULL && planned != NULL && (!dc_is_idle || lacks_probe)) {
        awaited = action_text(p, planned, "has yet to be done");
    }
    if (fatal != NULL) {
        return outcome(p, PROGRESS_FAILED, fatal);
    }
    if (has_old_history(p, d->s)) {
        return outcome(p, PROGRESS_WAITS, "The probes have yet to begin.");
    }
    if (awaited != NULL) {
        return outcome(p, PROGRESS_WAITS, awaited);
    }
    if (planned != NULL) {
        g_ptr_array_add(p->news,
                        (gpointer)action_text(p, planned, "is left undone by the DC, which is idle"));
    }
    if (step->request == REQUEST_PROBE) {
        note_active_twice(p, d->s);
    }
    if (!aim_holds(d, &step->aim)) {
        return judge_missed_aim(p, d, dc_is_idle);
    }
    if (step->aim.kind == AIM_PROMOTED_ON && step->take_back != NULL && would_fall_back(p, cib, d->s->now)) {
        return outcome(p, PROGRESS_WAITS,
                       plan_text(p->plan,
                                 "%s is promoted on %s, but its score there is too low to keep it so.",
                                 step->aim.resource, step->aim.node));
    }
    return p->step + 1 == p->plan->steps->len ? judge_services(p, d, dc_is_idle)
                                              : outcome(p, PROGRESS_DONE, NULL);
}

struct progress_look progress_look(progress_t *p, xmlNode *cib, struct iso_now now, bool dc_is_idle)
{
    XML_AUTO xmlNode *copy = NULL;
    diagnosis_t *d = diagnosis_new(&(struct pe_input){.cib = as_scheduled(p, cib, &copy), .now = now});

    g_ptr_array_set_size(p->news, 0);
    struct progress_look look = judge(p, d, cib, dc_is_idle);

    diagnosis_free(d);
    return look;
}
