/* The judgement of a service: where its instances are, and how it does (judgement.h). The diagnosis has the
 * state. The instances add what is under way, and stand in for the diagnosis within a clone or bundle. */
#include "analysis/diagnosis/parts.h"

#include "lib/common/text.h"
#include "pengine/primitives.h"

bool finding_is_problem(const struct diagnosis_finding *f)
{
    return f->state >= DIAGNOSIS_DEGRADED || f->lacks_replicas;
}

/* ---- instances ---- */

static const char *under_way(const pe_rsc *r)
{
    static const struct {
        const char *task, *word;
    } words[] = {{"start", "Starting"},         {"stop", "Stopping"},     {"migrate_to", "Migrating"},
                 {"migrate_from", "Migrating"}, {"promote", "Promoting"}, {"demote", "Demoting"}};

    for (size_t i = 0; i < G_N_ELEMENTS(words); i++) {
        if (same_text(words[i].task, r->pending_task)) {
            return words[i].word;
        }
    }
    return nullptr;
}

static struct judged_as judge_instance(const judgement_t *j, const pe_rsc *r, const pe_node *n)
{
    const char *role =
        role_text(r->role == ROLE_STARTED && pe_top(r)->promotable ? ROLE_UNPROMOTED : r->role);

    /* what ran on a lost node may still run until that is fenced */
    if (!n->online) {
        return (struct judged_as){JUDGED_UNKNOWN, "not known, the node is lost"};
    }
    if (under_way(r) != nullptr) {
        return (struct judged_as){JUDGED_WORKING, under_way(r)};
    }
    if (r->blocked && !j->is_partial) {
        return (struct judged_as){JUDGED_FAILED, pe_printf(j->s, "%s, blocked", role)};
    }
    if (r->failed && !r->fail_ignored) {
        return (struct judged_as){JUDGED_FAILED, pe_printf(j->s, "%s, failed", role)};
    }
    if (!r->managed && !j->is_partial) {
        return (struct judged_as){JUDGED_PAUSED, pe_printf(j->s, "%s, not managed", role)};
    }
    return (struct judged_as){r->role == ROLE_PROMOTED ? JUDGED_PROMOTED : JUDGED_STARTED, role};
}

static void add_instances(const judgement_t *j, const pe_rsc *r, GArray *instances)
{
    for (uint32_t i = 0; i < r->running.n; i++) {
        const pe_node *n = r->running.v[i];
        const pe_node *host = pe_is_guest(n) ? pe_current(pe_node_container(n), nullptr, nullptr) : nullptr;
        const struct judged_as verdict = judge_instance(j, r, n);
        const struct judged_instance instance = {
            .rsc = r,
            .node = n,
            .host = host != nullptr ? host : n,
            .id = pe_base_name(j->s, r->id),
            .condition = verdict.condition,
            .words = verdict.words,
            .is_working = pe_clean(n) && !r->failed,
            .is_promoted = r->role == ROLE_PROMOTED,
        };

        g_array_append_val(instances, instance);
    }
}

static const struct judged_instance *instance_in(const struct judged_service *service,
                                                 enum judged_condition condition)
{
    for (size_t i = 0; i < service->n_instances; i++) {
        if (service->instances[i].condition == condition) {
            return &service->instances[i];
        }
    }
    return nullptr;
}

/* ---- a service by its instances ---- */

/* What the instances of a service show. */
struct sight {
    bool is_active;    /* at least one primitive is, on a node that is there */
    bool is_complete;  /* all are; of a clone or bundle, at least one */
    bool lacks_member; /* a member of a group runs nowhere */
    bool has_promoted;
    bool has_failed; /* also one that is active nowhere */
};

static bool is_cloned(const pe_rsc *r)
{
    return pe_outer(r)->variant == PE_CLONE || pe_outer(r)->variant == PE_BUNDLE;
}

static struct sight sight_of(const judgement_t *j, const struct judged_service *service,
                             const GPtrArray *primitives)
{
    g_autoptr(GHashTable) active = g_hash_table_new(g_str_hash, g_str_equal);
    struct sight sight = {};
    bool has_idle = false;

    for (size_t i = 0; i < service->n_instances; i++) {
        const struct judged_instance *instance = &service->instances[i];
        bool is_there = instance->condition != JUDGED_UNKNOWN;

        g_hash_table_add(active, (char *)instance->id);
        sight.is_active = sight.is_active || is_there;
        sight.has_promoted = sight.has_promoted || (is_there && instance->is_promoted);
        sight.has_failed = sight.has_failed || instance->condition == JUDGED_FAILED;
        has_idle = has_idle || !is_there;
    }
    for (guint i = 0; i < primitives->len; i++) {
        const pe_rsc *r = primitives->pdata[i];
        bool is_member = r != service->rsc && r->parent != nullptr && r->parent->variant == PE_GROUP;

        if (r->running.n == 0) {
            has_idle = true;
            sight.has_failed = sight.has_failed || r->blocked || (r->failed && !r->fail_ignored);
            sight.lacks_member = sight.lacks_member ||
                                 (is_member && !g_hash_table_contains(active, pe_base_name(j->s, r->id)));
        }
    }
    sight.is_complete = sight.is_active && (is_cloned(service->rsc) || !has_idle);
    return sight;
}

static const struct diagnosis_finding *nearest_finding(const struct judged_service *service)
{
    while (service->finding == nullptr) {
        service = service->parent;
    }
    return service->finding;
}

/* A node's maintenance concerns only the instances on that node. */
static bool is_managed_elsewhere(const struct judged_service *service)
{
    const struct diagnosis_finding *f = nearest_finding(service);

    for (size_t i = 0; i < f->n_causes; i++) {
        if (!same_text(f->causes[i].code, cause_row(WHY_NODE_MAINTENANCE)->code)) {
            return false;
        }
    }
    return is_cloned(service->rsc) && f->n_causes > 0 &&
           (instance_in(service, JUDGED_STARTED) != nullptr ||
            instance_in(service, JUDGED_PROMOTED) != nullptr);
}

/* Nobody knows what runs on a node that waits for fencing, or in another partition. */
static const char *unpromoted_words(const pe_sched *s)
{
    bool is_certain = sees_other_nodes(s);

    for (uint32_t i = 0; i < s->nodes.n; i++) {
        is_certain = is_certain && !s->nodes.v[i]->unclean;
    }
    return is_certain ? "none is promoted" : "none known as promoted";
}

static struct judged_as running_verdict(const struct judged_service *service, const struct sight *sight)
{
    if (sight->lacks_member) {
        return (struct judged_as){JUDGED_PARTIAL, "runs in part"};
    }
    if (service->is_kept_unpromoted && !sight->has_promoted) {
        return (struct judged_as){JUDGED_PARTIAL, "kept unpromoted"};
    }
    return (struct judged_as){sight->has_promoted ? JUDGED_PROMOTED : JUDGED_STARTED, "running"};
}

static struct judged_as judge_by_instances(const judgement_t *j, const struct judged_service *service,
                                           const struct sight *sight)
{
    const struct judged_instance *busy = instance_in(service, JUDGED_WORKING);

    if (sight->has_failed) {
        return (struct judged_as){JUDGED_FAILED, "failed"};
    }
    if (busy != nullptr) {
        return (struct judged_as){JUDGED_WORKING, busy->words};
    }
    if (service->awaits_fencing) {
        return (struct judged_as){JUDGED_DOWN,
                                  sees_other_nodes(j->s) ? "waits for fencing" : "not known here"};
    }
    if (!sight->is_complete) {
        return service->is_disabled
                   ? (struct judged_as){JUDGED_OFF, "disabled"}
                   : (struct judged_as){JUDGED_DOWN, sight->is_active ? "partly down" : "down"};
    }
    if (instance_in(service, JUDGED_PAUSED) != nullptr && !is_managed_elsewhere(service)) {
        return (struct judged_as){JUDGED_PAUSED, "not managed"};
    }
    return running_verdict(service, sight);
}

static struct judged_as judge_what_is_seen(const struct judged_service *service, const struct sight *sight)
{
    if (instance_in(service, JUDGED_FAILED) != nullptr) {
        return (struct judged_as){JUDGED_FAILED, "failed"};
    }
    if (!sight->is_complete) {
        return (struct judged_as){JUDGED_UNKNOWN, sight->is_active ? "seen in part" : "not seen running"};
    }
    return (struct judged_as){sight->has_promoted ? JUDGED_PROMOTED : JUDGED_STARTED, "running"};
}

/* ---- a service by its finding ---- */

static bool is_intended(const struct diagnosis_finding *f)
{
    for (size_t i = 0; i < f->n_causes; i++) {
        if (f->causes[i].root && !f->causes[i].intended && !is_hold(f->causes[i].source)) {
            return false;
        }
    }
    return f->n_causes > 0;
}

/* Nothing but the hold of a restart keeps it down. */
static bool is_restarting(const struct judged_service *service)
{
    for (size_t i = 0; service->is_intended && i < service->finding->n_causes; i++) {
        if (is_hold(service->finding->causes[i].source)) {
            return true;
        }
    }
    return false;
}

static struct judged_as judge_by_finding(const judgement_t *j, const struct judged_service *service,
                                         const struct sight *sight)
{
    const struct diagnosis_finding *f = service->finding;
    const struct judged_as seen = judge_by_instances(j, service, sight);

    if (seen.condition == JUDGED_DOWN && service->awaits_fencing) {
        return seen;
    }
    if (f->state == DIAGNOSIS_BLOCKED) {
        return (struct judged_as){JUDGED_DOWN, "blocked"};
    }
    if (is_restarting(service) && !sight->has_failed) {
        return (struct judged_as){JUDGED_WORKING, "Restarting"};
    }
    if (seen.condition == JUDGED_WORKING) {
        return seen;
    }
    if (f->recovering) {
        const char *cure = f->lacks_promoted && f->active ? "Promoting" : "Starting";

        return (struct judged_as){JUDGED_WORKING, sight->has_failed ? "Recovering" : cure};
    }
    switch (f->state) {
    case DIAGNOSIS_RUNNING:
    case DIAGNOSIS_PROMOTED: return sight->has_failed ? seen : running_verdict(service, sight);
    case DIAGNOSIS_DISABLED:
        return service->n_instances > 0 ? (struct judged_as){JUDGED_WORKING, "Stopping"}
                                        : (struct judged_as){JUDGED_OFF, "disabled"};
    case DIAGNOSIS_UNMANAGED:
        if (is_managed_elsewhere(service)) {
            return seen;
        }
        return (struct judged_as){JUDGED_PAUSED, f->may_be_active || service->n_instances > 0
                                                     ? "not managed"
                                                     : "stopped, not managed"};
    case DIAGNOSIS_DEGRADED:
        return (struct judged_as){JUDGED_DEGRADED, f->lacks_promoted ? unpromoted_words(j->s) : "degraded"};
    default: return (struct judged_as){JUDGED_DOWN, sees_other_nodes(j->s) ? "down" : "down on this side"};
    }
}

/* ---- services and their parts ---- */

static void take_finding(struct judged_service *service, const struct diagnosis_finding *f)
{
    service->finding = f;
    service->is_problem = finding_is_problem(f);
    service->is_down = f->should_run && !f->active;
    service->lacks_promoted = f->should_run && f->lacks_promoted;
    service->is_intended = is_intended(f);
}

/* members: pe_rsc with the same id in the configuration. */
static struct judged_service judge_service(diagnosis_t *d, const judgement_t *j, const GArray *members,
                                           const struct judged_service *parent)
{
    const pe_rsc *r = g_array_index(members, const pe_rsc *, 0), *clone = promotable_of(r);
    g_autoptr(GPtrArray) primitives = g_ptr_array_new();
    g_autoptr(GArray) instances = g_array_new(FALSE, FALSE, sizeof(struct judged_instance));
    struct judged_service service = {
        .id = parent != nullptr ? pe_base_name(j->s, r->id) : r->id,
        .rsc = r,
        .parent = parent,
        .is_managed = (r->managed && (parent == nullptr || parent->is_managed)) || j->is_partial,
        .is_disabled = pe_target_role(r) == ROLE_STOPPED || (parent != nullptr && parent->is_disabled),
        .is_promotable = clone != nullptr,
        .is_kept_unpromoted = clone != nullptr && pe_target_role(first_leaf(clone)) == ROLE_UNPROMOTED,
        .members = judgement_keep(j->s, members),
        .n_members = members->len,
    };

    for (size_t i = 0; i < service.n_members; i++) {
        pe_add_primitives(service.members[i], primitives);
    }
    for (guint i = 0; i < primitives->len; i++) {
        add_instances(j, primitives->pdata[i], instances);
    }
    service.instances = judgement_keep(j->s, instances);
    service.n_instances = instances->len;
    const struct sight sight = sight_of(j, &service, primitives);

    if (!j->is_partial && (parent == nullptr || !is_cloned(r))) {
        take_finding(&service, finding_of(d, r));
    }
    service.awaits_fencing =
        !j->is_partial && !sight.is_complete && instance_in(&service, JUDGED_UNKNOWN) != nullptr;
    const struct judged_as verdict = j->is_partial                ? judge_what_is_seen(&service, &sight)
                                     : service.finding != nullptr ? judge_by_finding(j, &service, &sight)
                                                                  : judge_by_instances(j, &service, &sight);

    service.condition = verdict.condition;
    service.words = verdict.words;
    return service;
}

/* In a partial view, a resource that is hidden looks like one that was deleted. */
static bool is_shown(const judgement_t *j, const pe_rsc *r)
{
    return !r->orphan || (r->running.n > 0 && !j->is_partial);
}

void judgement_add_services(diagnosis_t *d, judgement_t *j)
{
    g_autoptr(GPtrArray) resources = g_ptr_array_new();
    g_autoptr(GArray) services = g_array_new(FALSE, FALSE, sizeof(struct judged_service));
    g_autoptr(GArray) alone = g_array_new(FALSE, FALSE, sizeof(const pe_rsc *));

    for (uint32_t i = 0; i < j->s->resources.n; i++) {
        if (is_shown(j, j->s->resources.v[i])) {
            g_ptr_array_add(resources, j->s->resources.v[i]);
        }
    }
    g_ptr_array_sort(resources, by_configuration);
    for (guint i = 0; i < resources->len; i++) {
        g_array_append_val(g_array_set_size(alone, 0), resources->pdata[i]);
        const struct judged_service service = judge_service(d, j, alone, nullptr);

        g_array_append_val(services, service);
    }
    j->services = judgement_keep(j->s, services);
    j->n_services = services->len;
}

/* The instances of a clone are one part at several places. */
struct sorting {
    GPtrArray *parts; /* of arrays of pe_rsc, in the order of their first ones */
    GHashTable *by_id;
};

static void sort_in(const judgement_t *j, struct sorting *sorting, const pe_rsc *r)
{
    if (r == nullptr || !is_shown(j, r)) {
        return;
    }
    const char *id = pe_base_name(j->s, r->id);
    GArray *members = g_hash_table_lookup(sorting->by_id, id);

    if (members == nullptr) {
        members = g_array_new(FALSE, FALSE, sizeof(const pe_rsc *));
        g_ptr_array_add(sorting->parts, members);
        g_hash_table_insert(sorting->by_id, (char *)id, members);
    }
    g_array_append_val(members, r);
}

static void sort_children_in(const judgement_t *j, struct sorting *sorting, const pe_rsc *r)
{
    if (r->variant != PE_BUNDLE) {
        for (uint32_t i = 0; i < r->children.n; i++) {
            sort_in(j, sorting, r->children.v[i]);
        }
        return;
    }
    for (uint32_t i = 0; i < r->bundle->n; i++) {
        const struct pe_replica *replica = &r->bundle->replicas[i];

        sort_in(j, sorting, replica->ip);
        sort_in(j, sorting, replica->child);
        sort_in(j, sorting, replica->container);
        sort_in(j, sorting, replica->remote);
    }
}

GPtrArray *judgement_parts(diagnosis_t *d, const judgement_t *j, const struct judged_service *service)
{
    g_autoptr(GPtrArray) sorted = g_ptr_array_new_with_free_func((GDestroyNotify)g_array_unref);
    g_autoptr(GHashTable) by_id = g_hash_table_new(g_str_hash, g_str_equal);
    GPtrArray *parts = g_ptr_array_new();

    for (size_t i = 0; i < service->n_members; i++) {
        sort_children_in(j, &(struct sorting){sorted, by_id}, service->members[i]);
    }
    bool has_one_part = sorted->len == 1 && service->rsc->variant != PE_GROUP;

    if (has_one_part &&
        g_array_index((GArray *)sorted->pdata[0], const pe_rsc *, 0)->variant == PE_PRIMITIVE) {
        return parts;
    }
    for (guint i = 0; i < sorted->len; i++) {
        struct judged_service *part = pe_alloc(j->s, sizeof(*part));

        *part = judge_service(d, j, sorted->pdata[i], service);
        g_ptr_array_add(parts, part);
    }
    return parts;
}
