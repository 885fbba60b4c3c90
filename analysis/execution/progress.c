/* How far the cluster has come with a step (progress.h). The rest of the cluster may be as busy as it likes:
 * only the services that the plan concerns are awaited. */
#include "analysis/execution/progress.h"

#include "analysis/diagnosis/health.h"
#include "analysis/execution/cleanups.h"
#include "analysis/execution/concern.h"
#include "analysis/plan/parts.h"
#include "lib/common/config/health_check.h"
#include "pengine/primitives.h"
#include "pengine/summary.h"

/* Of one resource on one node. After fewer failures the cluster may still succeed, there or elsewhere. */
constexpr unsigned SETBACKS_MAX = 3;

#define PING_DAMPEN "5s"          /* the default of that agent */
constexpr unsigned DELIVERY_S = 2; /* of an attribute, after its dampening */

enum phase : uint8_t { PHASE_STEP, PHASE_WATCH, PHASE_GIVEN_UP };

/* What the forecast says of a service at the end. */
struct expectation {
    bool works, is_down;
    uint32_t active; /* so many of its primitives run both before and after */
};

struct progress {
    plan_t *plan;
    observation_t *observation;
    guint step;
    enum phase phase;
    GHashTable *concerned;    /* ids of top-level resources */
    GHashTable *redefined;    /* those of them whose definition changes */
    GHashTable *expectations; /* id of any such resource -> struct expectation */
    GHashTable *places;       /* id -> places_text() at the last look */
    GHashTable *histories;    /* that a REQUEST_PROBE erases: "NODE RESOURCE" -> its text */
    GHashTable *setbacks;     /* "NODE RESOURCE" -> its failures in this step */
    GHashTable *failed;       /* ids of the services that have had a failure */
    GHashTable *unstable;     /* id -> a sentence on that */
    guint failures_seen;      /* of the observation's */
    guint failures_before;    /* this step */
    guint first_own_failure;  /* of a service that is concerned; G_MAXUINT: none */
    bool has_setback;         /* in this look */
    bool has_failed_to_arrive;
    GArray *troubles;
    GPtrArray *news;
};

static void concern(progress_t *p, const char *id)
{
    g_hash_table_add(p->concerned, (gpointer)plan_keep(p->plan, id));
}

void progress_expect(progress_t *p, plan_t *remainder, bool replaces)
{
    g_autoptr(GPtrArray) ids = plan_concerns(remainder);
    const struct forecast *f = remainder->forecast;

    for (guint i = 0; i < ids->len; i++) {
        concern(p, ids->pdata[i]);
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
        concern(p, id);
    }
    p->failures_seen = earlier->failures_seen;
}

progress_t *progress_new(plan_t *plan, observation_t *observation)
{
    progress_t *p = g_new(progress_t, 1);

    *p = (progress_t){.plan = plan,
                      .observation = observation,
                      .concerned = g_hash_table_new(g_str_hash, g_str_equal),
                      .redefined = plan_redefines(plan),
                      .expectations = g_hash_table_new_full(g_str_hash, g_str_equal, nullptr, g_free),
                      .places = g_hash_table_new_full(g_str_hash, g_str_equal, nullptr, g_free),
                      .histories = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, free),
                      .setbacks = g_hash_table_new(g_str_hash, g_str_equal),
                      .failed = g_hash_table_new(g_str_hash, g_str_equal),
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
    GHashTable *const tables[] = {p->concerned, p->expectations, p->places,   p->histories,
                                  p->setbacks,  p->failed,       p->unstable, p->redefined};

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

bool progress_has_failed_to_arrive(const progress_t *p)
{
    return p->has_failed_to_arrive;
}

static xmlNode *as_scheduled(const progress_t *p, xmlNode *cib, xmlNode **copy)
{
    return p->plan->input.as_scheduled != NULL ? p->plan->input.as_scheduled(cib, copy) : cib;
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

        concern(p, pe_outer(probe->rsc)->id);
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

static bool is_concerned(const progress_t *p, const pe_rsc *r)
{
    return r != NULL && progress_concerns(p, pe_outer(r)->id);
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

/* The first run of such a monitor may be far away. */
static bool delays_a_monitor(const pe_rsc *r)
{
    for (uint32_t i = 0; r->ops != nullptr && i < r->ops->n; i++) {
        const xmlNode *op = r->ops->v[i].xml;

        if (xml_get(op, "start-delay") != nullptr || xml_get(op, "interval-origin") != nullptr) {
            return true;
        }
    }
    return false;
}

/* Many a start succeeds although the service does not work, and only the monitor after it finds that. */
static const char *awaited_monitor(const progress_t *p, pe_sched *s)
{
    g_autoptr(GPtrArray) primitives = pe_all_primitives(s);

    for (guint i = 0; i < primitives->len; i++) {
        const pe_rsc *r = primitives->pdata[i];
        bool is_awaited = same_text(r->pending_task, "monitor") && serves(r);

        for (uint32_t k = 0; k < r->actions.n; k++) {
            const pe_action *a = r->actions.v[k];

            is_awaited = is_awaited || (a->task == TASK_MONITOR && a->interval > 0 && is_executed(a) &&
                                        (a->flags & AF_IN_GRAPH));
        }
        if (is_awaited && is_concerned(p, r) && !delays_a_monitor(r)) {
            return plan_text(p->plan, "The first monitor of %s has yet to answer.", name_of(s, r));
        }
    }
    return nullptr;
}

/* An agent such as ping has the attribute manager hold back its value for the time of its parameter dampen. So
 * what a new definition of it does to other services is seen only then. */
static unsigned dampening_s(const progress_t *p, pe_sched *s)
{
    g_autoptr(GPtrArray) primitives = pe_all_primitives(s);
    unsigned longest = 0;

    for (guint i = 0; i < primitives->len; i++) {
        pe_rsc *r = primitives->pdata[i];

        if (g_hash_table_contains(p->redefined, pe_outer(r)->id) && serves(r)) {
            const char *dampen = pe_table_get(pe_params(s, r, r->running.v[0]), "dampen");

            dampen = dampen == nullptr && same_text(r->type, "ping") ? PING_DAMPEN : dampen;
            longest = dampen != nullptr ? MAX(longest, interval_parse(dampen, nullptr) / 1000 + DELIVERY_S) : longest;
        }
    }
    return longest;
}

/* The result has to say how it has ended. */
static const char *awaited_fencing(const progress_t *p)
{
    const GPtrArray *fencings = observation_fencings(p->observation);

    for (guint i = 0; i < fencings->len; i++) {
        const struct observed_fencing *fencing = fencings->pdata[i];

        if (!fencing->is_forecast && !fencing->is_done) {
            return plan_text(p->plan, "%s has yet to be fenced.", fencing->node);
        }
    }
    return nullptr;
}

static bool has_failed_in_step(const progress_t *p, const struct cleanup *cleanup)
{
    const GArray *failures = observation_failures(p->observation);

    for (guint i = p->failures_before; i < failures->len; i++) {
        const struct observed_failure *failure = &g_array_index(failures, struct observed_failure, i);

        if (same_text(failure->service, cleanup->service) && same_name(failure->node, cleanup->node)) {
            return true;
        }
    }
    return false;
}

/* The daemon's answer comes before its change of the CIB. */
static bool has_old_failure(const progress_t *p, pe_sched *s)
{
    const GArray *cleanups = plan_step(p->plan, p->step)->cleanups;

    for (guint i = 0; p->phase == PHASE_STEP && cleanups != nullptr && i < cleanups->len; i++) {
        const struct cleanup *cleanup = &g_array_index(cleanups, struct cleanup, i);

        if (cleanup_is_due(s, cleanup) && !has_failed_in_step(p, cleanup)) {
            return true;
        }
    }
    return false;
}

/* Until such a node has joined and has been probed, services wait for it, also while the DC is idle. */
static bool awaits_node(const progress_t *p, const pe_sched *s)
{
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (observation_is_joining(p->observation, s->nodes.v[i])) {
            return true;
        }
    }
    for (uint32_t i = 0; i < s->actions.n; i++) {
        const pe_action *a = s->actions.v[i];

        if (is_due(a) && a->task == TASK_MONITOR && observation_has_returned(p->observation, a->node)) {
            return true;
        }
    }
    return xml_get(s->cib, "dc-uuid") == nullptr;
}

/* ---- failures ---- */

static bool is_arrival(const struct aim *aim)
{
    return aim->kind == AIM_RUNS_ON || aim->kind == AIM_PROMOTED_ON;
}

/* After most failures the cluster tries again, or elsewhere, and may still reach the aim. What follows the
 * subject to a node is as much meant as the subject. */
static bool defeats_aim(const progress_t *p, const pe_sched *s, const struct observed_failure *failure)
{
    const struct aim *aim = &plan_step(p->plan, p->step)->aim;
    const pe_rsc *subject = outer_named(s, aim->resource);
    bool is_of_subject = subject != nullptr && same_text(subject->id, failure->service);

    if (p->phase != PHASE_STEP) {
        return false;
    }
    if (is_arrival(aim) && same_name(failure->node, aim->node)) {
        return is_of_subject || same_text(failure->task, "start");
    }
    return aim->kind == AIM_NO_FAILURE && is_of_subject;
}

/* Returns a sentence if the failure ends the step. */
static const char *note_failure(progress_t *p, pe_sched *s, const struct observed_failure *failure)
{
    const char *place = plan_text(p->plan, "%s %s", failure->node, failure->resource);
    unsigned count = GPOINTER_TO_UINT(g_hash_table_lookup(p->setbacks, place)) + 1;

    g_hash_table_insert(p->setbacks, (gpointer)place, GUINT_TO_POINTER(count));
    g_hash_table_add(p->failed, (gpointer)failure->service);
    g_ptr_array_add(p->news, (gpointer)failure->text);
    p->has_setback = true;
    if (p->phase == PHASE_WATCH || count >= SETBACKS_MAX) {
        const char *text =
            plan_text(p->plan, "%s %s: %s.", failure->service,
                      p->phase == PHASE_WATCH ? "is not stable" : "keeps failing", failure->text);

        g_hash_table_insert(p->unstable, (gpointer)failure->service, (gpointer)text);
        return text;
    }
    if (!defeats_aim(p, s, failure)) {
        return nullptr;
    }
    p->has_failed_to_arrive = is_arrival(&plan_step(p->plan, p->step)->aim);
    return plan_text(p->plan, "%s.", failure->text);
}

static bool has_own_failure(const progress_t *p, const char *service)
{
    const GArray *failures = observation_failures(p->observation);

    for (guint i = 0; i < failures->len; i++) {
        if (same_text(g_array_index(failures, struct observed_failure, i).service, service)) {
            return true;
        }
    }
    return false;
}

/* A guest is fenced within a moment, and the record of the failure that has caused it goes with it. */
static bool has_lost_guest(const progress_t *p)
{
    const pe_sched *s = p->plan->model;

    for (uint32_t i = 0; i < s->nodes.n; i++) {
        const pe_node *n = s->nodes.v[i];
        const struct observed_absence *absence =
            pe_is_guest(n) ? observation_absence(p->observation, pe_outer(n->conn)->id) : nullptr;

        for (uint32_t k = 0; absence != nullptr && !absence->is_forecast && k < n->running.n; k++) {
            if (is_concerned(p, n->running.v[k])) {
                return true;
            }
        }
    }
    return false;
}

/* A failure can cost more than the forecast names, as when its node is fenced. So what goes away afterwards,
 * and has not failed itself, is taken for a consequence. */
static void concern_consequences(progress_t *p)
{
    const GPtrArray *absences = observation_absences(p->observation);
    bool is_each = has_lost_guest(p);

    for (guint i = 0; i < absences->len; i++) {
        const struct observed_absence *absence = absences->pdata[i];

        if ((is_each || absence->failures_before > p->first_own_failure) &&
            !progress_concerns(p, absence->service) && !has_own_failure(p, absence->service)) {
            concern(p, absence->service);
        }
    }
}

/* Returns the sentence on one that ends the step, or NULL. */
static const char *note_failures(progress_t *p, pe_sched *s)
{
    const GArray *failures = observation_failures(p->observation);
    const char *fatal = NULL;

    for (; p->failures_seen < failures->len; p->failures_seen++) {
        const struct observed_failure *failure =
            &g_array_index(failures, struct observed_failure, p->failures_seen);

        if (progress_concerns(p, failure->service)) {
            const char *text = note_failure(p, s, failure);

            fatal = text_or(fatal, text);
            p->first_own_failure = MIN(p->first_own_failure, p->failures_seen);
        }
    }
    concern_consequences(p);
    return fatal;
}

/* ---- services that do not work ---- */

static bool reads_new_zero(const progress_t *p, const xmlNode *element, const pe_node *n)
{
    const char *name = xml_is(element, "expression") ? xml_get(element, "attribute") : nullptr;
    const pe_node *earlier = pe_node_by_name(p->plan->model, n->name);

    if (name != nullptr) {
        return same_text(pe_attr(n, name), "0") && earlier != nullptr &&
               !same_text(pe_attr(earlier, name), "0");
    }
    xml_foreach(child, element, nullptr) {
        if (reads_new_zero(p, child, n)) {
            return true;
        }
    }
    return false;
}

/* A rule keeps the service from a node by an attribute that has become 0 meanwhile. With that value an agent
 * such as ping has given its answer, while one that is missing or older may still change. */
static bool has_answer_of_agent(const progress_t *p, const pe_sched *s, const struct diagnosis_finding *f)
{
    const xmlNode *constraints = xml_first(xml_first(s->cib, "configuration"), "constraints");

    for (size_t i = 0; i < f->n_causes; i++) {
        const struct diagnosis_cause *cause = &f->causes[i];
        bool is_rule = same_text(cause->code, "rule") && cause->source != nullptr;
        const xmlNode *location =
            is_rule ? xml_find(constraints, "rsc_location", "id", cause->source) : nullptr;

        for (uint32_t k = 0; location != nullptr && k < s->nodes.n; k++) {
            const pe_node *n = s->nodes.v[k];

            if ((cause->node == nullptr || same_name(cause->node, n->name)) &&
                reads_new_zero(p, location, n)) {
                return true;
            }
        }
    }
    return false;
}

static bool may_come(const progress_t *p, const pe_sched *s, const struct diagnosis_finding *f,
                     bool dc_is_idle)
{
    if (waits_for_agent(f)) {
        return !dc_is_idle || !has_answer_of_agent(p, s, f);
    }
    return f->recovering && !dc_is_idle;
}

/* It has fewer instances than before, and than the forecast has promised. */
static bool falls_short(const progress_t *p, const pe_sched *s, const pe_rsc *r,
                        const struct expectation *expected)
{
    bool is_checked = plan_step(p->plan, p->step)->is_checkpoint || g_hash_table_contains(p->failed, r->id);

    if (!is_checked || (r->variant != PE_CLONE && r->variant != PE_BUNDLE)) {
        return false;
    }
    struct places places = places_of(r, s);
    bool is_short = places.active < expected->active;

    places_free(&places);
    return is_short;
}

/* Most services need no diagnosis. */
static bool works_plainly(const pe_rsc *r)
{
    return r->variant != PE_CLONE && r->variant != PE_BUNDLE && serves(r) &&
           !is_unit_in_transition(first_leaf(r));
}

static void add_trouble(progress_t *p, struct progress_trouble trouble)
{
    trouble.service = plan_keep(p->plan, trouble.service);
    trouble.text = plan_keep(p->plan, trouble.text);
    g_array_append_val(p->troubles, trouble);
}

/* Lists the troubles. Returns the finding of one that may yet end by itself, or NULL. Once a service is down
 * for good, no agent is awaited: it may be that of this service. */
static const struct diagnosis_finding *find_troubles(progress_t *p, diagnosis_t *d, bool dc_is_idle)
{
    const struct diagnosis_finding *recovering = nullptr, *up_to_agent = nullptr;
    bool has_final = false;

    g_array_set_size(p->troubles, 0);
    for (uint32_t i = 0; i < d->s->resources.n; i++) {
        const pe_rsc *r = d->s->resources.v[i];
        const struct expectation *expected = g_hash_table_lookup(p->expectations, r->id);
        const char *instability = g_hash_table_lookup(p->unstable, r->id);

        if (instability != nullptr) {
            add_trouble(p, (struct progress_trouble){r->id, instability, .is_unstable = true});
            continue;
        }
        if (expected == nullptr || !is_concerned(p, r) || works_plainly(r)) {
            continue;
        }
        const struct diagnosis_finding *f = finding_of(d, r);
        bool is_down = finding_is_down(f) || (f->should_run && falls_short(p, d->s, r, expected));

        if (is_down && (expected->works || expected->is_down)) {
            add_trouble(p, (struct progress_trouble){r->id, f->text, .is_forecast = expected->is_down});
        }
        if (!is_down || !expected->works) {
            continue;
        }
        if (!may_come(p, d->s, f, dc_is_idle)) {
            has_final = true;
        } else if (waits_for_agent(f)) {
            up_to_agent = f;
        } else {
            recovering = f;
        }
    }
    return recovering != nullptr || has_final ? recovering : up_to_agent;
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
        return outcome(p, PROGRESS_WAITS, awaited->text);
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
        awaits_node(p, d->s);

    find_troubles(p, d, dc_is_idle);
    p->has_failed_to_arrive = !is_open && is_arrival(&step->aim) && g_hash_table_size(p->failed) > 0;
    return outcome(p, is_open ? PROGRESS_WAITS : PROGRESS_FAILED, aim_obstacle(d, &step->aim, false));
}

/* What the cluster has yet to do for the step; or NULL. */
static const char *awaited_work(progress_t *p, pe_sched *s, bool dc_is_idle)
{
    const char *pending = pending_operation(p, s);
    const pe_action *planned = planned_action(p, s, false);
    /* An idle DC leaves the rest to its next decision, which may be a quarter of an hour away. One of
     * upstream's may not want it at all. But no maintenance ends without its probes. */
    bool lacks_probe = plan_step(p->plan, p->step)->request == REQUEST_PROBE && has_planned_probe(p, s);

    if (has_old_history(p, s)) {
        return "The probes have yet to begin.";
    }
    if (has_old_failure(p, s)) {
        return "The cleanup has yet to take effect.";
    }
    if (pending != nullptr) {
        return pending;
    }
    if (planned != NULL && (!dc_is_idle || lacks_probe)) {
        return action_text(p, planned, "has yet to be done");
    }
    if (planned != NULL && !awaits_node(p, s)) {
        g_ptr_array_add(p->news,
                        (gpointer)action_text(p, planned, "is left undone by the DC, which is idle"));
    }
    return dc_is_idle ? nullptr : awaited_fencing(p);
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
