/* What a restart waits for (restart_wait.h).
 *
 * A service is a primitive as it is configured, so the instances of a clone are one service. They are told
 * apart by their nodes, since the numbers of anonymous instances change from one decision to the next. */
#include "config.h"
#include "tools/resource/restart_wait.h"

#include "analysis/execution/progress.h"
#include "lib/common/text.h"
#include "pengine/inspect.h"
#include "pengine/primitives.h"
#include "tools/resource/crm_resource.h"

/* One that the restart stops or demotes. */
struct instance {
    const pe_rsc *rsc; /* in the plan's model */
    const char *node;
    bool is_subject;
    bool has_to_stop; /* and has not been seen to; one that only moves need not */
};

struct restart_wait {
    xmlNode *before, *held;
    plan_t *plan; /* its steps stop the subject, and let it start again */
    observation_t *observation;
    progress_t *progress;
    GArray *instances;
    bool only_role, is_starting;
};

/* ---- the subject ---- */

/* An instance of a unique clone is a service of its own. */
static const char *service_id(const pe_rsc *primitive)
{
    return primitive->unique ? primitive->id : xml_id(primitive->xml);
}

static bool is_within(const pe_rsc *rsc, const char *id)
{
    for (; rsc != NULL; rsc = rsc->parent) {
        if (g_strcmp0(xml_id(rsc->xml), id) == 0) {
            return true;
        }
    }
    return false;
}

/* What runs inside a bundle is where its container is. */
static const pe_node *host_of(const pe_node *node)
{
    const pe_node *host = pe_is_bundle_node(node) ? pe_current(pe_node_container(node), NULL, NULL) : NULL;

    return host != NULL ? host : node;
}

static bool belongs_to(const struct restart_subject *subject, const pe_rsc *rsc, const pe_node *node)
{
    /* These depend on the container, and can stay on their nodes while it moves. */
    bool follows_container = pe_bundled(rsc) && (rsc->is_conn || pe_is_clone(rsc->parent));

    if (!is_within(rsc, subject->id) ||
        (subject->promoted ? rsc->role != ROLE_PROMOTED : follows_container)) {
        return false;
    }
    return subject->node == NULL || strcmp(host_of(node)->name, subject->node) == 0;
}

bool subject_is_active(const pe_sched *s, const struct restart_subject *subject, bool managed)
{
    g_autoptr(GPtrArray) primitives = pe_all_primitives(s);

    for (guint i = 0; i < primitives->len; i++) {
        const pe_rsc *rsc = primitives->pdata[i];

        for (uint32_t k = 0; (rsc->managed || !managed) && k < rsc->running.n; k++) {
            if (belongs_to(subject, rsc, rsc->running.v[k])) {
                return true;
            }
        }
    }
    return false;
}

/* ---- the plan ---- */

/* The command writes this by itself, so it is only forecast. */
static void become(xmlNode *configuration, const struct step *step)
{
    xmlNodeSetContent(configuration, nullptr);
    xml_foreach(section, step->arg, nullptr) {
        xml_add_copy(configuration, section);
    }
}

static void intend_stop(plan_t *plan, const struct intent *intent)
{
    const restart_wait_t *w = intent->arg;

    plan_add_step(plan, (struct step){"stop it", become, .arg = w->held,
                                      .aim = {AIM_REST, .resource = intent->resource}});
}

static void intend_restart(plan_t *plan, const struct intent *intent)
{
    const restart_wait_t *w = intent->arg;

    intend_stop(plan, intent);
    plan_add_step(plan, (struct step){"start it", become, .arg = xml_first(w->before, "configuration"),
                                      .is_checkpoint = true});
}

/* node NULL: anywhere. */
static bool is_forecast(const plan_t *plan, const pe_rsc *rsc, const char *task, const char *node)
{
    const struct forecast_service *service = forecast_of(plan->forecast, pe_outer(rsc)->id);

    for (guint i = 0; service != nullptr && i < service->actions->len; i++) {
        const struct forecast_action *action = &g_array_index(service->actions, struct forecast_action, i);

        if (same_text(action->resource, service_id(rsc)) && same_text(action->task, task) &&
            (node == nullptr || same_text(action->node, node))) {
            return true;
        }
    }
    return false;
}

static void add_instance(restart_wait_t *w, const plan_t *stop, struct instance instance,
                         GPtrArray *left_alone)
{
    const pe_rsc *rsc = instance.rsc;
    bool stops = is_forecast(stop, rsc, "stop", instance.node);
    bool is_demoted = is_forecast(stop, rsc, "demote", instance.node);

    if (instance.is_subject && !stops && !(w->only_role && is_demoted)) {
        g_ptr_array_add(left_alone, g_strdup_printf("%s on %s", rsc->id, instance.node));
        return;
    }
    if (instance.is_subject ||
        ((stops || is_demoted) && !rsc->failed && progress_concerns(w->progress, pe_outer(rsc)->id))) {
        instance.has_to_stop = instance.is_subject || (stops && !is_forecast(stop, rsc, "start", nullptr));
        g_array_append_val(w->instances, instance);
    }
}

restart_wait_t *wait_new(xmlNode *before, struct iso_now now, const xmlNode *held,
                         const struct restart_subject *subject, GPtrArray *left_alone)
{
    restart_wait_t *w = g_new(restart_wait_t, 1);
    const struct plan_input input = {.cib = before, .now = now, .is_live = true};

    *w = (restart_wait_t){before, xml_copy(held),
                          .instances = g_array_new(FALSE, FALSE, sizeof(struct instance)),
                          .only_role = subject->promoted};
    g_autoptr(plan_t) stop = plan_new(&input, &(struct intent){intend_stop, subject->id, .arg = w});

    w->plan = plan_new(&input, &(struct intent){intend_restart, subject->id, .arg = w});
    w->observation = observation_new(w->plan);
    w->progress = progress_new(w->plan, w->observation);
    progress_begin(w->progress, 0, before, now);
    g_autoptr(GPtrArray) primitives = pe_all_primitives(w->plan->model);

    for (guint i = 0; i < primitives->len; i++) {
        const pe_rsc *rsc = primitives->pdata[i];

        for (uint32_t k = 0; k < rsc->running.n; k++) {
            const pe_node *node = rsc->running.v[k];
            struct instance instance = {rsc, node->name, .is_subject = belongs_to(subject, rsc, node)};

            add_instance(w, stop, instance, left_alone);
        }
    }
    return w;
}

void wait_free(restart_wait_t *w)
{
    if (w != nullptr) {
        progress_free(w->progress);
        observation_free(w->observation);
        plan_free(w->plan);
        g_array_unref(w->instances);
        xml_free(w->before);
        xml_free(w->held);
        g_free(w);
    }
}

bool wait_stops_subject(const restart_wait_t *w)
{
    for (guint i = 0; i < w->instances->len; i++) {
        if (g_array_index(w->instances, struct instance, i).is_subject) {
            return true;
        }
    }
    return false;
}

unsigned wait_limit_s(const restart_wait_t *w)
{
    return plan_step(w->plan, 1)->limit_s;
}

/* ---- looking ---- */

/* The instances of one service. */
struct census {
    unsigned active, up, promoted;
};

/* node NULL: on all. An instance whose demotion or promotion runs does not count as promoted. */
static struct census count(const pe_sched *s, const pe_rsc *of, const char *node)
{
    g_autoptr(GPtrArray) primitives = g_ptr_array_new();
    struct census census = {};

    pe_add_primitives(pe_rsc_by_id(s, pe_outer(of)->id), primitives);
    for (guint i = 0; i < primitives->len; i++) {
        const pe_rsc *rsc = primitives->pdata[i];
        bool is_there = node != nullptr ? pe_runs_on(rsc, pe_node_by_name(s, node)) : rsc->running.n > 0;
        bool is_changing = rsc->pending_task != nullptr && !same_text(rsc->pending_task, "monitor");

        if (is_there && same_text(service_id(rsc), service_id(of))) {
            census.active++;
            census.up += !rsc->failed && !is_changing;
            census.promoted += rsc->role == ROLE_PROMOTED && !is_changing;
        }
    }
    return census;
}

/* The ban of a role goes as soon as the demotion runs, before another instance is promoted. And another
 * command may have restarted the service between two looks. */
static bool is_still_active(restart_wait_t *w, struct instance *instance, const pe_sched *s, bool has_work)
{
    struct census now = count(s, instance->rsc, instance->node);
    const struct observed_absence *absence = observation_absence(w->observation, pe_outer(instance->rsc)->id);
    bool has_stopped = (w->only_role && instance->is_subject ? now.promoted : now.active) == 0;

    if (has_stopped || (!has_work && absence != nullptr && absence->is_over && now.up > 0)) {
        instance->has_to_stop = false;
    }
    return instance->has_to_stop;
}

static bool has_trouble(const restart_wait_t *w, const pe_rsc *rsc)
{
    const GArray *troubles = progress_troubles(w->progress);

    for (guint i = 0; i < troubles->len; i++) {
        if (same_text(g_array_index(troubles, struct progress_trouble, i).service, pe_outer(rsc)->id)) {
            return true;
        }
    }
    return false;
}

/* An instance may be missing by the forecast, as when it was leaving anyway. And whether one may be promoted
 * is up to its agent, so that is awaited only while the cluster works, or if the role is restarted. */
static bool is_still_down(restart_wait_t *w, struct instance *instance, const pe_sched *s, bool has_work)
{
    struct census before = count(w->plan->model, instance->rsc, nullptr),
                  now = count(s, instance->rsc, nullptr);
    bool awaits_role = has_work || (w->only_role && instance->is_subject);

    return now.up == 0 || (now.up < before.active && (has_work || has_trouble(w, instance->rsc))) ||
           (awaits_role && now.promoted < before.promoted);
}

typedef bool (*awaits_fn)(restart_wait_t *w, struct instance *instance, const pe_sched *s, bool has_work);

static struct wait_look look_at(restart_wait_t *w, xmlNode *cib, struct iso_now now, awaits_fn is_awaited)
{
    struct progress_look seen = progress_look(w->progress, cib, now, false);
    struct wait_look look = {g_ptr_array_new(), .has_work = seen.has_work,
                             .is_hopeless = seen.state != PROGRESS_WAITS};
    pe_sched *s = pe_unpack(&(struct pe_input){.cib = cib, .now = now});

    for (guint i = 0; i < w->instances->len; i++) {
        struct instance *instance = &g_array_index(w->instances, struct instance, i);
        const pe_rsc *outer = pe_outer(instance->rsc);
        const char *name = outer->variant == PE_GROUP ? instance->rsc->id : outer->id;

        if (!is_awaited(w, instance, s, look.has_work)) {
            continue;
        }
        if (!g_ptr_array_find(look.names, name, nullptr)) {
            g_ptr_array_add(look.names, (gpointer)name);
        }
        look.has_subject = look.has_subject || instance->is_subject;
    }
    pe_free(s);
    return look;
}

struct wait_look wait_stopping(restart_wait_t *w, xmlNode *cib, struct iso_now now)
{
    return look_at(w, cib, now, is_still_active);
}

struct wait_look wait_starting(restart_wait_t *w, xmlNode *cib, struct iso_now now)
{
    if (!w->is_starting) {
        progress_begin(w->progress, 1, cib, now);
        w->is_starting = true;
    }
    return look_at(w, cib, now, is_still_down);
}
