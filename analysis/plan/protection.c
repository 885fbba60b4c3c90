/* Protection counts like a service: that a node can be fenced, that a promoted instance has a replica, and
 * that the cluster watches what runs. */
#include "analysis/plan/parts.h"

#include "lib/common/shell_words.h"
#include "pengine/primitives.h"

/* ---- fencing ---- */

/* A clause; nullptr: it can, or need not be. */
static const char *why_unfenceable(const pe_sched *s, fence_survey_t *survey, const pe_node *n)
{
    return s->stonith_enabled ? fence_why_unprotected(survey, n) : "stonith-enabled is false";
}

/* A node that is away now counts too, since it will be back. */
static void find_unfenceable(plan_t *plan, struct forecast *f, pe_sched *end)
{
    if (!plan->model->stonith_enabled) {
        return;
    }
    fence_survey_t *before = fence_survey_as_configured(plan->model, nullptr, nullptr);
    fence_survey_t *after = fence_survey_as_configured(end, nullptr, nullptr);

    for (uint32_t i = 0; i < end->nodes.n; i++) {
        const pe_node *n = end->nodes.v[i];
        const pe_node *former = pe_node_by_name(plan->model, n->name);
        bool is_machine = n->type == PE_MEMBER || (pe_is_remote(n) && n->conn != nullptr && !n->conn->orphan);
        const char *reason = is_machine && former != nullptr ? why_unfenceable(end, after, n) : nullptr;

        if (reason != nullptr && why_unfenceable(plan->model, before, former) == nullptr) {
            struct forecast_unfenceable loss = {plan_keep(plan, n->name), plan_keep(plan, reason)};

            g_array_append_val(f->unfenceable, loss);
        }
    }
    fence_survey_free(before);
    fence_survey_free(after);
}

/* ---- replicas and monitors ---- */

static bool has_replica(const struct places *places)
{
    for (guint i = 0; i < places->v->len; i++) {
        if (g_array_index(places->v, struct place, i).role == ROLE_UNPROMOTED) {
            return true;
        }
    }
    return false;
}

static enum watch watch_of(const pe_rsc *r)
{
    if (r->managed || !serves(r)) {
        return WATCH_KEPT;
    }
    return r->maint || serving_node(r)->maintenance ? WATCH_NOT_MONITORED : WATCH_NOT_RECOVERED;
}

/* The worst that is new for one of its primitives. */
static enum watch lost_watch(const plan_t *plan, const pe_rsc *top)
{
    g_autoptr(GPtrArray) primitives = g_ptr_array_new();
    enum watch worst = WATCH_KEPT;

    pe_add_primitives(top, primitives);
    for (guint i = 0; i < primitives->len; i++) {
        const pe_rsc *r = primitives->pdata[i];
        enum watch watch = watch_of(r);
        g_autoptr(GPtrArray) former = watch > worst ? resources_named(plan->model, primitive_id(r)) : nullptr;

        for (guint k = 0; former != nullptr && k < former->len; k++) {
            const pe_rsc *instance = former->pdata[k];
            const pe_node *n = serving_node(instance);

            if (n != nullptr && same_name(n->name, serving_node(r)->name) && watch_of(instance) < watch) {
                worst = watch;
            }
        }
    }
    return worst;
}

void foresee_protection(plan_t *plan, struct forecast *f, const struct play *usual)
{
    if (!plan_changes(plan)) {
        return;
    }
    find_unfenceable(plan, f, usual->end);
    for (guint i = 0; i < usual->destinies->len; i++) {
        const struct destiny *destiny = usual->destinies->pdata[i];
        struct forecast_service *service = g_hash_table_lookup(f->by_id, destiny->id);

        service->loses_replicas = has_replica(&service->before) && service->after.promoted &&
                                  !has_replica(&service->after) &&
                                  service->after.v->len < service->before.v->len;
        service->watch = service->is_service ? lost_watch(plan, destiny->rsc) : WATCH_KEPT;
    }
}

/* One obstacle for all nodes with the same reason. */
static void refuse_unfenceable(plan_t *plan)
{
    const GArray *losses = plan->forecast->unfenceable;
    g_autoptr(GHashTable) told = g_hash_table_new(nullptr, nullptr);

    for (guint i = 0; i < losses->len; i++) {
        const char *reason = g_array_index(losses, struct forecast_unfenceable, i).reason;
        g_autoptr(GPtrArray) nodes = g_ptr_array_new();

        if (!g_hash_table_add(told, (gpointer)reason)) {
            continue;
        }
        for (guint k = i; k < losses->len; k++) {
            const struct forecast_unfenceable *loss = &g_array_index(losses, struct forecast_unfenceable, k);

            if (loss->reason == reason) {
                g_ptr_array_add(nodes, (gpointer)loss->node);
            }
        }
        plan_refuse(plan, OBSTACLE_NO_FENCING, nullptr, nodes->len == 1 ? nodes->pdata[0] : nullptr,
                    "%s could not be fenced any more: %s.", list_text(plan->model, nodes), reason);
    }
}

/* ---- starts whose failure gets a node fenced ---- */

static bool may_fence_on_failure(pe_sched *s, pe_rsc *r)
{
    enum pcmk_role role;

    if (r->is_conn) {
        return r->container == nullptr;
    }
    return pe_op_on_fail(s, r, "start", 0, "start", &role) == ONFAIL_FENCE;
}

/* The primitives (pe_rsc of the play's end) that it starts or migrates, and that are worth a trial. */
static GPtrArray *risky_starts(const struct play *usual)
{
    GPtrArray *risky = g_ptr_array_new();
    g_autoptr(GHashTable) seen = g_hash_table_new(nullptr, nullptr);

    for (guint i = 0; usual->end->stonith_enabled && i < usual->deeds->len; i++) {
        const struct deed *deed = usual->deeds->pdata[i];
        bool arrives = same_text(deed->task, "start") || same_text(deed->task, "migrate_from");
        pe_rsc *r = arrives ? pe_rsc_by_id(usual->end, deed->resource) : nullptr;

        if (r != nullptr && g_hash_table_add(seen, r) && may_fence_on_failure(usual->end, r)) {
            g_ptr_array_add(risky, r);
        }
    }
    return risky;
}

static struct play *play_with_failures(plan_t *plan, const pe_sched *end, const GPtrArray *risky)
{
    g_autoptr(GPtrArray) failures = g_ptr_array_new();
    struct play_setup setup = setup_for(plan, AS_USUAL);

    for (guint i = 0; i < risky->len; i++) {
        const char *name = name_of(plan->model, risky->pdata[i]);

        for (uint32_t k = 0; k < end->nodes.n; k++) {
            const char *node = end->nodes.v[k]->name;

            g_ptr_array_add(failures, (gpointer)plan_text(plan, "%s_start_0@%s=1", name, node));
            g_ptr_array_add(failures, (gpointer)plan_text(plan, "%s_migrate_from_0@%s=1", name, node));
        }
    }
    setup.failures = plan_keep_list(plan, failures);
    return play_steps(plan, setup, true);
}

static bool has_new_address(plan_t *plan, pe_sched *end, pe_rsc *connection)
{
    static const char *const names[] = {"server", "addr", "port"};
    pe_rsc *former = pe_rsc_by_id(plan->model, connection->id);

    for (size_t i = 0; former != nullptr && i < G_N_ELEMENTS(names); i++) {
        if (g_strcmp0(pe_table_get(pe_params(plan->model, former, nullptr), names[i]),
                      pe_table_get(pe_params(end, connection, nullptr), names[i])) != 0) {
            return true;
        }
    }
    return false;
}

/* A connection that has worked is expected to work again. One with another address has never been tried. */
static void tell_of_connection(plan_t *plan, pe_sched *end, pe_rsc *connection,
                               const struct play_fencing *fencing)
{
    const char *node = connection->id;
    g_autofree char *word = shell_word(node);
    const pe_node *n = pe_node_by_name(plan->model, node);
    const char *fate = fencing->fails == nullptr ? "is fenced" : "stays unclean";

    if (n != nullptr && n->running.n > 0 && has_new_address(plan, end, connection)) {
        plan_refuse(plan, OBSTACLE_FENCING, node, node,
                    "%s %s if its connection cannot be started with the new address. Empty it first "
                    "with `quorate standby %s`.",
                    node, fate, word);
    } else {
        plan_note(plan, plan_text(plan, "%s %s if its connection cannot be started.", node, fate));
    }
}

/* The scheduler says what follows: the steps are played once more, and these starts fail. */
static void judge_failed_starts(plan_t *plan, const struct play *usual)
{
    g_autoptr(GPtrArray) risky = risky_starts(usual);
    g_autoptr(GPtrArray) others = g_ptr_array_new();
    struct play *failing = risky->len > 0 ? play_with_failures(plan, usual->end, risky) : nullptr;

    for (guint i = 0; i < risky->len; i++) {
        pe_rsc *r = risky->pdata[i];

        if (!r->is_conn) {
            g_ptr_array_add(others, (gpointer)name_of(usual->end, r));
        } else if (play_fencing_of(failing, r->id) != nullptr && play_fencing_of(usual, r->id) == nullptr) {
            tell_of_connection(plan, usual->end, r, play_fencing_of(failing, r->id));
        }
    }
    for (guint i = 0; failing != nullptr && i < failing->fencings->len; i++) {
        const struct play_fencing *fencing = &g_array_index(failing->fencings, struct play_fencing, i);
        const pe_node *n = pe_node_by_name(failing->end, fencing->node);

        if (play_fencing_of(usual, fencing->node) == nullptr && n != nullptr && !pe_is_guest(n)) {
            plan->forecast->fenced_on_failure += fencing->fails == nullptr;
            plan->forecast->unclean_on_failure += fencing->fails != nullptr;
        }
    }
    if (others->len > 0 && plan->forecast->fenced_on_failure + plan->forecast->unclean_on_failure > 0) {
        plan_note(plan, plan_text(plan, "A node %s if the start of %s fails there (on-fail=fence).",
                                  plan->forecast->fenced_on_failure > 0 ? "is fenced" : "stays unclean",
                                  list_text(plan->model, others)));
    }
    play_free(failing);
}

void judge_protection(plan_t *plan, const struct play *usual)
{
    refuse_unfenceable(plan);
    judge_failed_starts(plan, usual);
}
