/* The probes before the end of a maintenance: which histories are erased, and what follows from those that
 * have to stay. */
#include "analysis/plan/parts.h"
#include "lib/common/shell_words.h"

#include "pengine/primitives.h"

/* A guest whose container is stopped can count as online, so that something is placed there. */
bool node_is_present(const pe_node *n)
{
    return pe_clean(n) && !n->pending && (n->conn == NULL || serves(n->conn));
}

GPtrArray *primitives_in(const pe_sched *s, const char *id)
{
    GPtrArray *primitives = g_ptr_array_new();
    g_autoptr(GPtrArray) named = id != NULL ? resources_named(s, id) : g_ptr_array_new();

    for (guint i = 0; i < named->len; i++) {
        pe_add_primitives(named->pdata[i], primitives);
    }
    for (uint32_t i = 0; id == NULL && i < s->resources.n; i++) {
        pe_add_primitives(s->resources.v[i], primitives);
    }
    return primitives;
}

enum due { DUE_NOTHING, DUE_RELOAD, DUE_RESTART };

/* The history also has the parameters with which the resource was started. If they have changed, the cluster
 * needs it to know that a reload or a restart is due. What is older than that start does not count. */
static enum due due_for_parameters(pe_sched *s, const pe_rsc *r, const pe_node *n)
{
    if (!pe_runs_on(r, n)) {
        return DUE_NOTHING;
    }
    struct pe_history history = *pe_history_on(s, n->name, text_or(r->hname, r->id));
    enum due due = DUE_NOTHING;

    pe_sort_history(s, &history);
    for (int i = MAX(history.start, 0); i < history.n; i++) {
        const struct history_entry *entry = history.by_age[i];

        if (xml_get(entry->xml, "op-digest") == nullptr || entry->interval_ms > 0) {
            continue;
        }
        enum pe_digest_result rc = pe_digest_compare(s, (pe_rsc *)r, entry, (pe_node *)n)->rc;
        bool can_reload = rc != DIGEST_RESTART && xml_get(entry->xml, "op-restart-digest") != nullptr;

        if (rc != DIGEST_MATCH) {
            due = MAX(due, can_reload ? DUE_RELOAD : DUE_RESTART);
        }
    }
    return due;
}

static bool runs_with_old_parameters(pe_sched *s, const pe_rsc *r, const pe_node *n)
{
    return due_for_parameters(s, r, n) != DUE_NOTHING;
}

/* It is left for a cleanup. */
static bool has_open_failure(pe_sched *s, const pe_rsc *r, const pe_node *n)
{
    for (uint32_t i = 0; i < s->n_failed; i++) {
        if (failure_concerns(s, &s->failed[i], r, n) && !failure_is_recovered(&s->failed[i])) {
            return true;
        }
    }
    return false;
}

static bool can_be_probed(pe_sched *s, const pe_rsc *r, const pe_node *n)
{
    return !has_open_failure(s, r, n) && !runs_with_old_parameters(s, r, n);
}

/* To erase the history of a connection, or of a running guest's container, would cut that node off. That of
 * a deleted resource is all that the cluster knows of it. A node's maintenance marks only the resources that
 * run there. */
static bool needs_probe(const pe_rsc *r, const pe_node *n)
{
    bool carries_node = r->is_conn || (r->is_container && pe_runs_on(r, n));

    return (!r->managed || n->maintenance) && !r->orphan && !r->fencedev && !carries_node &&
           pe_known_on(r, n);
}

static bool runs_on_one_node(const pe_rsc *r)
{
    return pe_top(r)->variant != PE_CLONE || pe_top(r)->unique;
}

/* Those that are needed, and are possible or not. The maintenance of a member ends with that of its group.
 * A node's services may have been moved by hand, so they are sought on the other nodes too. Those come first,
 * because the cluster manages a service again as soon as it is not recorded on that node. */
static GArray *needed_probes(pe_sched *s, const char *resource, const char *node, bool are_possible)
{
    GArray *probes = g_array_new(FALSE, FALSE, sizeof(struct probe));
    g_autoptr(GPtrArray) named = resource != NULL ? resources_named(s, resource) : g_ptr_array_new();
    g_autoptr(GPtrArray) primitives =
        primitives_in(s, named->len > 0 ? pe_outer(named->pdata[0])->id : resource);

    const pe_node *meant = node != NULL ? pe_node_by_name(s, node) : NULL;
    g_autoptr(GArray) last = g_array_new(FALSE, FALSE, sizeof(struct probe));

    for (uint32_t k = 0; k < s->nodes.n; k++) {
        const pe_node *n = s->nodes.v[k];

        for (guint i = 0; node_is_present(n) && i < primitives->len; i++) {
            const pe_rsc *r = primitives->pdata[i];
            bool may_have_come = meant != NULL && pe_runs_on(r, meant) && runs_on_one_node(r);

            if ((node == NULL || n == meant || may_have_come) && needs_probe(r, n) &&
                can_be_probed(s, r, n) == are_possible) {
                g_array_append_vals(n == meant ? last : probes, &(struct probe){r, n}, 1);
            }
        }
    }
    g_array_append_vals(probes, last->data, last->len);
    return probes;
}

bool is_unmanaged_with(const pe_node *n, const char *service)
{
    if (n->conn == nullptr || !n->maintenance || n->conn->managed) {
        return false;
    }
    return same_text(pe_outer(pe_is_guest(n) ? n->conn->container : n->conn)->id, service);
}

static const char *place_text(pe_sched *s, const struct probe *one)
{
    return pe_printf(s, "%s %s", one->node->name, text_or(one->rsc->hname, one->rsc->id));
}

static void add_probes(GArray *probes, pe_sched *s, const struct step *step, const char *resource,
                       const char *node)
{
    g_autoptr(GArray) more = needed_probes(s, resource, node, true);

    for (guint i = 0; i < more->len; i++) {
        const struct probe *one = &g_array_index(more, struct probe, i);
        bool is_new = step->spared == nullptr || !g_strv_contains(step->spared, place_text(s, one));

        for (guint k = 0; is_new && k < probes->len; k++) {
            const struct probe *other = &g_array_index(probes, struct probe, k);

            is_new = other->rsc != one->rsc || other->node != one->node;
        }
        if (is_new) {
            g_array_append_vals(probes, one, 1);
        }
    }
}

GArray *plan_probes(pe_sched *s, const struct step *step)
{
    if (step->managed == NULL) {
        return needed_probes(s, step->resource, step->node, true);
    }
    GArray *probes = g_array_new(FALSE, FALSE, sizeof(struct probe));

    for (uint32_t i = 0; i < s->nodes.n; i++) { /* first, for the order in which needed_probes() puts them */
        for (const char *const *id = step->managed; *id != nullptr; id++) {
            if (is_unmanaged_with(s->nodes.v[i], *id)) {
                add_probes(probes, s, step, nullptr, s->nodes.v[i]->name);
            }
        }
    }
    for (const char *const *id = step->managed; *id != NULL; id++) {
        add_probes(probes, s, step, *id, nullptr);
    }
    return probes;
}

/* ---- what is not probed ---- */

/* The instances of an anonymous clone may have other numbers in that model. */
static bool is_reloaded_in(pe_sched *after, const struct probe *one)
{
    const pe_node *n = pe_node_by_name(after, one->node->name);
    const char *name = text_or(one->rsc->hname, one->rsc->id);

    for (uint32_t i = 0; n != nullptr && i < n->running.n; i++) {
        const pe_rsc *r = n->running.v[i];

        if (same_text(text_or(r->hname, r->id), name) && !r->orphan) {
            return due_for_parameters(after, r, n) == DUE_RELOAD;
        }
    }
    return false;
}

/* The scheduler restarts what a probe has found, also where a reload would do. So a resource that is to be
 * reloaded keeps its history where it runs, and counts as active there. But a role has to be probed. */
const char *const *spare_for_reloads(plan_t *plan, const char *const *ids, const xmlNode *after)
{
    XML_AUTO xmlNode *cib = xml_copy(after);

    xml_free(xml_first(cib, "status"));
    xml_add_copy(cib, xml_first(plan->model->cib, "status"));
    pe_sched *changed = pe_unpack(&(struct pe_input){.cib = cib, .now = plan->input.now});
    pe_sched *s = plan->model;
    g_autoptr(GArray) probes = plan_probes(s, &(struct step){.managed = ids});
    g_autoptr(GPtrArray) spared = g_ptr_array_new();

    for (guint i = 0; i < probes->len; i++) {
        const struct probe *one = &g_array_index(probes, struct probe, i);

        if (!is_reloaded_in(changed, one)) {
            continue;
        }
        if (pe_top(one->rsc)->promotable) {
            plan_note(plan,
                      plan_text(plan, "%s is restarted on %s and not reloaded, because its role is probed.",
                                name_of(s, one->rsc), one->node->name));
        } else {
            g_ptr_array_add(spared, (gpointer)plan_keep(plan, place_text(s, one)));
        }
    }
    pe_free(changed);
    return plan_keep_list(plan, spared);
}

void note_unprobed(plan_t *plan, const struct aim *aim)
{
    pe_sched *s = plan->model;
    g_autoptr(GArray) skipped = needed_probes(s, aim->resource, aim->node, false);

    for (guint i = 0; i < skipped->len; i++) {
        const struct probe *one = &g_array_index(skipped, struct probe, i);

        plan_note(plan,
                  plan_text(plan, "%s is not probed on %s, because the cluster would forget %s.",
                            name_of(s, one->rsc), one->node->name,
                            has_open_failure(s, one->rsc, one->node) ? "its failure there"
                                                                     : "that its parameters have changed"));
    }
}

/* A promotion or start on another node, which is safe only if the record of this one is true; or NULL. */
static const struct deed *rival_of(plan_t *plan, const struct play *usual, const struct probe *skipped)
{
    const pe_rsc *r = skipped->rsc;
    const struct destiny *destiny = g_hash_table_lookup(usual->by_id, pe_outer(r)->id);
    /* where it is recorded as active, it is stopped first */
    bool may_run_twice = !pe_runs_on(r, skipped->node) && runs_on_one_node(r);

    for (guint i = 0; destiny != NULL && i < destiny->deeds->len; i++) {
        const struct deed *deed = destiny->deeds->pdata[i];

        if (same_text(deed->resource, name_of(plan->model, r)) &&
            !same_name(deed->node, skipped->node->name) &&
            (same_text(deed->task, "promote") || (may_run_twice && same_text(deed->task, "start")))) {
            return deed;
        }
    }
    return NULL;
}

/* Returns whether it has refused. A plain resource with changed parameters is no risk: it counts as active
 * where it is not probed. But the record of a role can be wrong either way, and a reload does not mend it. */
static bool judge_skipped(plan_t *plan, const struct play *usual, const struct probe *one)
{
    pe_sched *s = plan->model;
    const char *name = name_of(s, one->rsc), *service = pe_outer(one->rsc)->id, *node = one->node->name;
    const struct deed *rival = rival_of(plan, usual, one);
    g_autofree char *word = shell_word(service);

    if (pe_top(one->rsc)->promotable && runs_with_old_parameters(s, one->rsc, one->node)) {
        plan_refuse(
            plan, OBSTACLE_NOT_PROBED, service, node,
            "The role of %s on %s is not known, and a probe would make the cluster forget that its "
            "parameters have changed. Set them back, end the maintenance, and change them then. Or run "
            "`crm_resource --refresh --resource %s`, end the maintenance, and apply them with `quorate "
            "restart %s`.",
            name, node, word, word);
        return true;
    }
    if (rival != NULL) {
        plan_refuse(
            plan, OBSTACLE_NOT_PROBED, service, node,
            "The cluster would %s %s on %s without knowing its state on %s, where a probe would erase a "
            "failure. Run `quorate cleanup %s` first.",
            rival->task, name, rival->node, node, word);
    }
    return rival != NULL;
}

void judge_unprobed(plan_t *plan, const struct play *usual, const struct aim *aim)
{
    g_autoptr(GArray) skipped = needed_probes(plan->model, aim->resource, aim->node, false);
    g_autoptr(GHashTable) refused = g_hash_table_new(NULL, NULL);

    for (guint i = 0; i < skipped->len; i++) {
        const struct probe *one = &g_array_index(skipped, struct probe, i);
        const pe_rsc *at_end = pe_rsc_by_id(usual->end, one->rsc->id);
        bool stays_unmanaged = at_end != NULL && !at_end->managed;

        if (!stays_unmanaged && !g_hash_table_contains(refused, pe_outer(one->rsc)) &&
            judge_skipped(plan, usual, one)) {
            g_hash_table_add(refused, (gpointer)pe_outer(one->rsc));
        }
    }
}
