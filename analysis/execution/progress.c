/* How far the cluster has come with a step (progress.h). The rest of the cluster may be as busy as it likes:
 * only the services that the plan concerns are awaited. */
#include "analysis/execution/progress_parts.h"

#include "analysis/diagnosis/health.h"
#include "analysis/execution/concern.h"
#include "lib/common/config/health_check.h"
#include "pengine/primitives.h"
#include "pengine/summary.h"

void add_concern(progress_t *p, const char *id)
{
    g_hash_table_add(p->concerned, (gpointer)plan_keep(p->plan, id));
}

bool drop_concern(progress_t *p, const char *id)
{
    g_hash_table_remove(p->concerned, id);
    return !progress_concerns(p, id);
}

void progress_expect(progress_t *p, plan_t *remainder, bool replaces)
{
    g_autoptr(GPtrArray) ids = plan_concerns(remainder);
    const struct forecast *f = remainder->forecast;

    for (guint i = 0; i < ids->len; i++) {
        add_concern(p, ids->pdata[i]);
    }
    for (guint i = 0; replaces && f != nullptr && i < f->services->len; i++) {
        const struct forecast_service *service = f->services->pdata[i];
        struct expectation expected = {!service->is_down && service->after.active > 0, service->is_down,
                                       MIN(service->before.active, service->after.active)};

        g_hash_table_insert(p->expectations, (gpointer)plan_keep(p->plan, service->id),
                            g_memdup2(&expected, sizeof(expected)));
    }
}

void progress_inherit(progress_t *p, const progress_t *earlier)
{
    GHashTableIter iter;
    gpointer id;

    for (g_hash_table_iter_init(&iter, earlier->concerned); g_hash_table_iter_next(&iter, &id, nullptr);) {
        add_concern(p, id);
    }
    p->failures_seen = earlier->failures_seen;
    p->change = earlier->change;
}

progress_t *progress_new(plan_t *plan, observation_t *observation)
{
    progress_t *p = g_new(progress_t, 1);

    *p = (progress_t){.plan = plan,
                      .change = plan,
                      .observation = observation,
                      .concerned = g_hash_table_new(g_str_hash, g_str_equal),
                      .redefined = plan_redefines(plan),
                      .expectations = g_hash_table_new_full(g_str_hash, g_str_equal, nullptr, g_free),
                      .places = g_hash_table_new_full(g_str_hash, g_str_equal, nullptr, g_free),
                      .histories = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, free),
                      .setbacks = g_hash_table_new(g_str_hash, g_str_equal),
                      .failed = g_hash_table_new(g_str_hash, g_str_equal),
                      .given_up = g_hash_table_new(g_str_hash, g_str_equal),
                      .unstable = g_hash_table_new(g_str_hash, g_str_equal),
                      .first_own_failure = G_MAXUINT,
                      .troubles = g_array_new(FALSE, FALSE, sizeof(struct progress_trouble)),
                      .news = g_ptr_array_new()};
    for (guint i = 0; plan->forecast != NULL && i < plan->forecast->services->len; i++) {
        const struct forecast_service *service = plan->forecast->services->pdata[i];

        g_hash_table_insert(p->places, (gpointer)service->id, places_text(&service->before));
    }
    progress_expect(p, plan, true);
    return p;
}

void progress_free(progress_t *p)
{
    if (p == nullptr) {
        return;
    }
    GHashTable *const tables[] = {p->concerned, p->expectations, p->places,    p->histories, p->setbacks,
                                  p->failed,    p->unstable,     p->redefined, p->given_up};

    for (size_t i = 0; i < G_N_ELEMENTS(tables); i++) {
        g_hash_table_unref(tables[i]);
    }
    g_array_unref(p->troubles);
    g_ptr_array_unref(p->news);
    g_free(p);
}

const GArray *progress_troubles(const progress_t *p)
{
    return p->troubles;
}

bool progress_has_failed(const progress_t *p, const char *service)
{
    return g_hash_table_contains(p->failed, service);
}

bool progress_has_failed_to_arrive(const progress_t *p)
{
    return p->has_failed_to_arrive;
}

static xmlNode *as_scheduled(const progress_t *p, xmlNode *cib, xmlNode **copy)
{
    return p->plan->input.as_scheduled != NULL ? p->plan->input.as_scheduled(cib, copy) : cib;
}

static bool is_assigned_to(pe_sched *s, const char *name, const char *node)
{
    g_autoptr(GPtrArray) primitives = pe_all_primitives(s);

    for (guint i = 0; i < primitives->len; i++) {
        const pe_rsc *r = primitives->pdata[i];

        if (r->assigned != nullptr && same_name(r->assigned->name, node) && same_text(name_of(s, r), name)) {
            return true;
        }
    }
    return false;
}

bool kept_failing_before(const progress_t *p, const struct observed_failure *failure)
{
    const struct plan_input *input = &p->change->input;
    XML_AUTO xmlNode *copy = nullptr;
    diagnosis_t *d =
        diagnosis_new(&(struct pe_input){.cib = as_scheduled(p, input->cib, &copy), .now = input->now});
    const struct diagnosis_finding *f = diagnosis_of_resource(d, failure->service);
    const pe_rsc *top = pe_rsc_by_id(d->s, failure->service);
    bool has_instances = top != nullptr && (top->variant == PE_CLONE || top->variant == PE_BUNDLE);
    bool kept_failing = false;

    for (size_t i = 0; f != nullptr && !kept_failing && i < f->n_causes; i++) {
        const struct diagnosis_cause *cause = &f->causes[i];

        kept_failing = same_text(cause->code, "keeps-failing") &&
                       same_text(cause->resource, failure->resource) &&
                       (!has_instances || same_name(cause->node, failure->node)) &&
                       is_assigned_to(d->s, cause->resource, cause->node);
    }
    diagnosis_free(d);
    return kept_failing;
}

void progress_begin(progress_t *p, guint step, xmlNode *cib, struct iso_now now)
{
    p->step = step;
    p->phase = PHASE_STEP;
    p->failures_before = observation_failures(p->observation)->len;
    g_hash_table_remove_all(p->histories);
    g_hash_table_remove_all(p->setbacks);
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

        add_concern(p, pe_outer(probe->rsc)->id);
        if (history != NULL) {
            g_hash_table_insert(p->histories, g_strjoin(" ", probe->node->name, name, NULL),
                                xml_text(history));
        }
    }
    pe_free(s);
}

void progress_watch(progress_t *p)
{
    p->phase = PHASE_WATCH;
}

void progress_give_up(progress_t *p)
{
    p->phase = PHASE_GIVEN_UP;
    g_hash_table_remove_all(p->histories);
}

/* ---- what goes on ---- */

/* After the maintenance of the whole cluster, each service is. */
bool progress_concerns(const progress_t *p, const char *service)
{
    const struct step *first = plan_step(p->plan, 0);
    bool has_scope = first->resource != NULL || first->node != NULL || first->managed != NULL;
    bool is_each = (first->request == REQUEST_PROBE && !has_scope) || p->plan->forecast == NULL;

    return is_each || g_hash_table_contains(p->concerned, service);
}

bool is_concerned(const progress_t *p, const pe_rsc *r)
{
    return r != NULL && progress_concerns(p, pe_outer(r)->id);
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
 * erased history counts as stopped until it is probed. A service that has failed keeps its place until its
 * stop, but does not run there. */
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

        if (places.v->len > 0 && !serves(r)) {
            places_free(&places);
            continue;
        }
        char *text = places_text(&places);

        if (!same_text(text, text_or(g_hash_table_lookup(p->places, r->id), "stopped"))) {
            g_ptr_array_add(p->news, (gpointer)plan_text(p->plan, "%s is %s", r->id, text));
        }
        g_hash_table_insert(p->places, (gpointer)plan_keep(p->plan, r->id), text);
        places_free(&places);
    }
}

/* ---- the end of a step ---- */

static struct progress_look outcome(progress_t *p, enum progress_state state, const char *text)
{
    return (struct progress_look){state, plan_keep(p->plan, text), p->news, .has_setback = p->has_setback};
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

static bool is_fit_on(pe_sched *s, const char *id, const char *node)
{
    const pe_rsc *r = outer_named(s, id);
    g_autoptr(GArray) ratings = r != nullptr ? pe_ratings(s, r) : nullptr;

    for (guint i = 0; ratings != nullptr && i < ratings->len; i++) {
        const struct pe_rating *one = &g_array_index(ratings, struct pe_rating, i);

        if (same_name(one->host->name, node)) {
            return one->fitness != PE_UNFIT;
        }
    }
    return true;
}

/* What an agent has yet to set before the next step may begin; or NULL. */
static const char *awaited_score(const progress_t *p, pe_sched *s, const xmlNode *cib)
{
    const struct step *step = plan_step(p->plan, p->step);
    bool is_released_next = step->take_back != NULL && plan_step(p->plan, p->step + 1)->edit == NULL;

    if (step->aim.kind == AIM_PROMOTED_ON && is_released_next && would_fall_back(p, cib, s->now)) {
        return plan_text(p->plan, "%s is promoted on %s, but its score there is too low to keep it so.",
                         step->aim.resource, step->aim.node);
    }
    if (step->is_checkpoint && is_fit_on(p->plan->model, step->resource, step->node) &&
        !is_fit_on(s, step->resource, step->node)) {
        return plan_text(p->plan, "The agent does not yet offer %s on %s for promotion again.",
                         step->resource, step->node);
    }
    return nullptr;
}

/* Of the services whose definition the plan changes. A new check fails no monitor before it has passed once,
 * so here it gets the time that it would have afterwards. */
static struct progress_look judge_health(progress_t *p, pe_sched *s)
{
    struct health_view worst = {};

    for (uint32_t i = 0; p->phase != PHASE_GIVEN_UP && i < s->resources.n; i++) {
        const pe_rsc *r = s->resources.v[i];
        struct health_view view = g_hash_table_contains(p->redefined, r->id) ? health_of(s, r) : worst;

        /* that is the plan's to refuse, and no waiting would help */
        worst = view.standing > worst.standing && view.standing != HEALTH_MALFORMED ? view : worst;
    }
    if (worst.standing < HEALTH_UNTRIED) {
        return outcome(p, PROGRESS_DONE, nullptr);
    }
    struct progress_look look = outcome(p, PROGRESS_WAITS, plan_text(p->plan, "%s.", worst.text));

    if (worst.standing == HEALTH_NOT_PASSED) {
        add_trouble(p, (struct progress_trouble){pe_outer(worst.rsc)->id, .text = look.text});
        look.patience_s = health_timeout_parse(pe_meta(worst.rsc, META_HEALTH_CHECK_TIMEOUT)) / 1000;
    }
    return look;
}

static struct progress_look judge_services(progress_t *p, diagnosis_t *d, bool dc_is_idle)
{
    const struct diagnosis_finding *awaited = find_troubles(p, d, dc_is_idle);

    if (awaited != nullptr) {
        struct progress_look look = outcome(p, PROGRESS_WAITS, awaited->text);

        look.patience_s = patience_for(p, d->s, awaited);
        return look;
    }
    for (guint i = 0; i < p->troubles->len; i++) {
        const struct progress_trouble *trouble = &g_array_index(p->troubles, struct progress_trouble, i);

        if (!trouble->is_forecast) {
            bool is_open = !trouble->is_unstable && awaits_node(p, d->s);

            return outcome(p, is_open ? PROGRESS_WAITS : PROGRESS_FAILED, trouble->text);
        }
    }
    return judge_health(p, d->s);
}

static struct progress_look judge_missed_aim(progress_t *p, diagnosis_t *d, bool dc_is_idle)
{
    const struct step *step = plan_step(p->plan, p->step);
    const struct diagnosis_finding *f =
        step->aim.resource != NULL ? diagnosis_of_resource(d, step->aim.resource) : NULL;
    /* the daemon's answer to a request comes before its change of the CIB */
    bool is_open =
        step->request != REQUEST_NONE || (!dc_is_idle && planned_action(p, d->s, true) != NULL) ||
        (f != NULL && finding_is_down(f) && waits_for_agent(f) && may_come(p, d->s, f, dc_is_idle)) ||
        (f != NULL && finding_is_down(f) && may_await_erasure(p, f, dc_is_idle)) || awaits_node(p, d->s);

    find_troubles(p, d, dc_is_idle);
    p->has_failed_to_arrive = !is_open && is_arrival(&step->aim) && g_hash_table_size(p->failed) > 0;
    struct progress_look look =
        outcome(p, is_open ? PROGRESS_WAITS : PROGRESS_FAILED, aim_obstacle(d, &step->aim, false));

    look.patience_s = f != nullptr ? patience_for(p, d->s, f) : 0;
    return look;
}

static struct progress_look judge_end(progress_t *p, diagnosis_t *d, const xmlNode *cib, bool dc_is_idle)
{
    const struct step *step = plan_step(p->plan, p->step);
    bool has_aim = p->phase == PHASE_STEP;
    bool is_last = p->step + 1 == p->plan->steps->len;

    if (has_aim && step->request == REQUEST_PROBE) {
        note_active_twice(p, d->s);
    }
    if (has_aim && !aim_holds(d, &step->aim)) {
        return judge_missed_aim(p, d, dc_is_idle);
    }
    struct progress_look look = is_last || step->is_checkpoint || !has_aim ? judge_services(p, d, dc_is_idle)
                                                                           : outcome(p, PROGRESS_DONE, NULL);
    const char *score = has_aim && look.state == PROGRESS_DONE ? awaited_score(p, d->s, cib) : nullptr;

    if (score != nullptr) {
        return outcome(p, PROGRESS_WAITS, score);
    }
    const char *monitor = look.state == PROGRESS_DONE && !dc_is_idle ? awaited_monitor(p, d->s) : nullptr;

    if (monitor != nullptr) {
        look = outcome(p, PROGRESS_WAITS, monitor);
        look.may_end = true;
    }
    look.linger_s = look.state == PROGRESS_DONE && is_last && has_aim ? dampening_s(p, d->s) : 0;
    return look;
}

static struct progress_look judge(progress_t *p, diagnosis_t *d, const xmlNode *cib, bool dc_is_idle)
{
    const char *fatal = note_failures(p, d->s);

    note_places(p, d->s);
    if (fatal != NULL) {
        find_troubles(p, d, dc_is_idle);
        return outcome(p, PROGRESS_FAILED, fatal);
    }
    const char *awaited = awaited_work(p, d->s, dc_is_idle);
    struct progress_look look =
        awaited != NULL ? outcome(p, PROGRESS_WAITS, awaited) : judge_end(p, d, cib, dc_is_idle);

    look.has_work = awaited != NULL;
    return look;
}

struct progress_look progress_look(progress_t *p, xmlNode *cib, struct iso_now now, bool dc_is_idle)
{
    XML_AUTO xmlNode *copy = NULL;
    diagnosis_t *d = diagnosis_new(&(struct pe_input){.cib = as_scheduled(p, cib, &copy), .now = now});

    g_ptr_array_set_size(p->news, 0);
    g_array_set_size(p->troubles, 0);
    p->has_setback = false;
    observation_look(p->observation, d->s);
    struct progress_look look = judge(p, d, cib, dc_is_idle);

    diagnosis_free(d);
    return look;
}
