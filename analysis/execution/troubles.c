/* The failures during a step, and the services that do not work at its end. */
#include "analysis/execution/progress_parts.h"

#include "analysis/execution/concern.h"
#include "pengine/primitives.h"

/* Of one resource on one node. After fewer failures the cluster may still succeed, there or elsewhere. */
constexpr unsigned SETBACKS_MAX = 3;
/* For an agent to raise an attribute from 0. It spans a usual monitor, and ends before a step's limit. */
constexpr unsigned WARM_UP_S = 45;

/* ---- failures ---- */

bool is_arrival(const struct aim *aim)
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

/* It kept failing before, and the change has only moved or restarted it along with others. */
static bool is_old_trouble(const progress_t *p, const pe_sched *s, const struct observed_failure *failure)
{
    const pe_rsc *subject = outer_named(s, plan_step(p->plan, 0)->aim.resource);
    bool is_subject = subject != nullptr && same_text(subject->id, failure->service);

    return !is_subject && !plan_edits_resource(p->plan, failure->service) && kept_failing_before(p, failure);
}

/* The service is no longer awaited, but its other members and instances were healthy. */
static bool is_new_beside_old_trouble(const progress_t *p, const pe_sched *s,
                                      const struct observed_failure *failure)
{
    return g_hash_table_contains(p->given_up, failure->service) && !is_old_trouble(p, s, failure);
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
        if (is_old_trouble(p, s, failure) && drop_concern(p, failure->service)) {
            g_hash_table_add(p->given_up, (gpointer)failure->service);
            g_ptr_array_add(p->news,
                            (gpointer)plan_text(p->plan,
                                                "%s kept failing before the change too, so it is not awaited",
                                                failure->service));
            return nullptr;
        }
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
            add_concern(p, absence->service);
        }
    }
}

/* Returns the sentence on one that ends the step, or NULL. */
const char *note_failures(progress_t *p, pe_sched *s)
{
    const GArray *failures = observation_failures(p->observation);
    const char *fatal = NULL;

    for (; p->failures_seen < failures->len; p->failures_seen++) {
        const struct observed_failure *failure =
            &g_array_index(failures, struct observed_failure, p->failures_seen);

        if (progress_concerns(p, failure->service) || is_new_beside_old_trouble(p, s, failure)) {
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

/* A rule keeps the service from a node by an attribute that has become 0 meanwhile. */
static bool is_kept_by_new_zero(const progress_t *p, const pe_sched *s, const struct diagnosis_finding *f)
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

static bool concerns_ping(const progress_t *p, const pe_sched *s)
{
    g_autoptr(GPtrArray) primitives = pe_all_primitives(s);

    for (guint i = 0; i < primitives->len; i++) {
        const pe_rsc *r = primitives->pdata[i];

        if (same_text(r->type, "ping") && is_concerned(p, r)) {
            return true;
        }
    }
    return false;
}

/* Many an agent begins with 0, and raises it when its service is ready. */
unsigned patience_for(const progress_t *p, const pe_sched *s, const struct diagnosis_finding *f)
{
    return waits_for_agent(f) && is_kept_by_new_zero(p, s, f) ? WARM_UP_S : 0;
}

/* After a corrected parameter the DC erases the old failures. Their fail counts go last, through the
 * attribute manager, and until then they still keep the service from its nodes. */
bool may_await_erasure(const progress_t *p, const struct diagnosis_finding *f, bool dc_is_idle)
{
    bool is_banned = finding_has_cause(f, "start-failed") || finding_has_cause(f, "fail-count");

    return is_banned && !dc_is_idle && g_hash_table_size(p->failed) == 0;
}

/* The agent ping measures before it writes, so its 0 is an answer. */
bool may_come(const progress_t *p, const pe_sched *s, const struct diagnosis_finding *f, bool dc_is_idle)
{
    if (waits_for_agent(f)) {
        return !dc_is_idle || !is_kept_by_new_zero(p, s, f) || !concerns_ping(p, s);
    }
    return (f->recovering && !dc_is_idle) || may_await_erasure(p, f, dc_is_idle);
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

void add_trouble(progress_t *p, struct progress_trouble trouble)
{
    trouble.service = plan_keep(p->plan, trouble.service);
    trouble.text = plan_keep(p->plan, trouble.text);
    g_array_append_val(p->troubles, trouble);
}

/* Lists the troubles. Returns the finding of one that may yet end by itself, or NULL. Once a service is down
 * for good, no agent is awaited: it may be that of this service. */
const struct diagnosis_finding *find_troubles(progress_t *p, diagnosis_t *d, bool dc_is_idle)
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
            add_trouble(p, (struct progress_trouble){r->id, f->text, .is_forecast = expected->is_down,
                                                     .is_up_to_agent = waits_for_agent(f)});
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
