/* What happens while a change is carried out (observation.h).
 *
 * A change can regroup primitives, and the numbers of anonymous instances differ from one decision to the
 * next. So the unit that is followed is a part: a configured primitive with all of its anonymous instances,
 * or all replicas of a bundle. A service is away while one of its parts lacks what it had at the
 * beginning. */
#include "analysis/execution/observation.h"

#include "analysis/plan/parts.h"
#include "pengine/fence_reasons.h"

struct part {
    bool serves, is_promoted;
    const char *node, *history; /* of an instance that serves, by preference of a promoted one */
    /* The transition key of its start or promotion; or NULL. It shows a restart between two looks. */
    const char *activation;
};

struct observation {
    plan_t *plan;
    GHashTable *parts;        /* name -> struct part, of those that served at the beginning */
    GHashTable *worked;       /* ids of the services that did */
    GHashTable *interrupted;  /* ids of the services for which that is forecast */
    GHashTable *reloaded;     /* likewise. A history records a reload as a start. */
    GHashTable *to_be_fenced; /* names of nodes, likewise */
    GHashTable *known;        /* failure_key() of those that have been seen */
    GHashTable *history;      /* the fencer's at the beginning; NULL: unknown */
    GHashTable *was_out;      /* names of the nodes that have been seen outside of the cluster */
    GHashTable *reasons;      /* name of a node -> why it was last to be fenced */
    GHashTable *by_service;   /* id -> struct observed_absence */
    GArray *failures;
    GPtrArray *absences, *fencings;
    guint parts_found; /* at the last look */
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

/* ---- parts ---- */

static const char *part_name(const pe_rsc *r)
{
    const pe_rsc *outer = pe_outer(r);

    if (outer->variant == PE_BUNDLE) {
        return outer->id;
    }
    return outer->variant == PE_CLONE && outer->unique ? r->id : primitive_id(r);
}

static const char *activation_of(pe_sched *s, const pe_rsc *r, const pe_node *n, const char *task)
{
    const char *name = text_or(r->hname, r->id);
    g_autofree char *id = g_strconcat(name, "_last_0", nullptr);
    const xmlNode *entry = xml_find(pe_history_on(s, n->name, name)->xml, "lrm_rsc_op", "id", id);

    return same_text(xml_get(entry, "operation"), task) ? xml_get(entry, "transition-key") : nullptr;
}

static bool is_under_way(const pe_rsc *r, const pe_node *n, const char *task)
{
    return r->pending_node == n && same_text(r->pending_task, task);
}

static void add_instance(pe_sched *s, const pe_rsc *r, struct part *part)
{
    const pe_node *n = serving_node(r);
    const pe_rsc *outer = pe_outer(r);
    bool is_alone = outer->variant != PE_BUNDLE && (outer->variant != PE_CLONE || outer->unique);

    if (n == nullptr || is_under_way(r, n, "stop")) {
        return;
    }
    part->serves = true;
    if (!part->is_promoted) {
        part->node = n->name;
        part->history = text_or(r->hname, r->id);
    }
    if (is_promoted(r) && !is_under_way(r, n, "demote") && !is_under_way(r, n, "promote")) {
        part->activation = part->is_promoted ? nullptr : activation_of(s, r, n, "promote");
        part->is_promoted = true;
    } else if (is_alone) {
        part->activation = activation_of(s, r, n, "start");
    }
}

/* parts: name -> struct part. */
static void add_parts(pe_sched *s, const pe_rsc *r, GHashTable *parts)
{
    for (uint32_t i = 0; i < instances_of(r); i++) {
        add_parts(s, instance_of(r, i), parts);
    }
    if (r->variant != PE_PRIMITIVE || (r->orphan && !pe_is_clone(pe_top(r)))) {
        return;
    }
    if (!g_hash_table_contains(parts, part_name(r))) {
        g_hash_table_insert(parts, (gpointer)part_name(r), g_new0(struct part, 1));
    }
    add_instance(s, r, g_hash_table_lookup(parts, part_name(r)));
}

static GHashTable *parts_of(pe_sched *s, const pe_rsc *top)
{
    GHashTable *parts = g_hash_table_new_full(g_str_hash, g_str_equal, nullptr, g_free);

    add_parts(s, top, parts);
    return parts;
}

/* ---- the beginning ---- */

static const char *failure_key(plan_t *plan, const struct pe_failed_op *failed)
{
    return plan_text(plan, "%s %s %s %s", failed->node, failed->rsc_id,
                     text_or(xml_get(failed->xml, "call-id"), ""),
                     text_or(xml_get(failed->xml, "transition-key"), ""));
}

static void add_name(const observation_t *o, GHashTable *set, const char *name)
{
    g_hash_table_add(set, (gpointer)plan_keep(o->plan, name));
}

static void begin_service(observation_t *o, pe_sched *s, const pe_rsc *top)
{
    g_autoptr(GHashTable) parts = parts_of(s, top);
    GHashTableIter iter;
    gpointer name, value;

    for (g_hash_table_iter_init(&iter, parts); g_hash_table_iter_next(&iter, &name, &value);) {
        struct part *part = value;

        if (part->serves) {
            part->node = plan_keep(o->plan, part->node);
            part->history = plan_keep(o->plan, part->history);
            part->activation = plan_keep(o->plan, part->activation);
            g_hash_table_iter_steal(&iter);
            g_hash_table_insert(o->parts, (gpointer)plan_keep(o->plan, name), part);
        }
    }
    if (serves(top) && (promotable_of(top) == nullptr || is_promoted(top))) {
        add_name(o, o->worked, top->id);
    }
}

static void forget_service(observation_t *o, pe_sched *s, const pe_rsc *top)
{
    g_autoptr(GHashTable) parts = parts_of(s, top);
    GHashTableIter iter;
    gpointer name;

    for (g_hash_table_iter_init(&iter, parts); g_hash_table_iter_next(&iter, &name, nullptr);) {
        g_hash_table_remove(o->parts, name);
    }
    gpointer absence = g_hash_table_lookup(o->by_service, top->id);

    g_hash_table_remove(o->worked, top->id);
    g_hash_table_remove(o->by_service, top->id);
    g_ptr_array_remove(o->absences, absence);
}

static bool is_all_managed(const pe_sched *s, const char *service)
{
    g_autoptr(GPtrArray) primitives = primitives_in(s, service);

    for (guint i = 0; i < primitives->len; i++) {
        if (!((const pe_rsc *)primitives->pdata[i])->managed) {
            return false;
        }
    }
    return true;
}

/* Only what is unmanaged is probed. Any other service that has gone away meanwhile was really interrupted. */
static bool was_really_interrupted(const observation_t *o, const pe_sched *s, const char *service)
{
    return g_hash_table_contains(o->by_service, service) && is_all_managed(o->plan->model, service) &&
           is_all_managed(s, service);
}

void observation_correct(observation_t *o, pe_sched *s)
{
    for (uint32_t i = 0; i < s->resources.n; i++) {
        const pe_rsc *top = s->resources.v[i];

        if (!was_really_interrupted(o, s, top->id)) {
            forget_service(o, s, top);
            begin_service(o, s, top);
        }
    }
    o->parts_found = g_hash_table_size(o->parts);
}

void observation_expect(observation_t *o, const plan_t *plan)
{
    const struct forecast *f = plan->forecast;

    for (guint i = 0; f != nullptr && i < f->services->len; i++) {
        const struct forecast_service *service = f->services->pdata[i];
        bool ends = service->after.active == 0 || service->may_stay_down || service->is_deleted;

        if (service->interrupted != CERTAINLY_NOT || (service->changes != CERTAINLY_NOT && ends)) {
            add_name(o, o->interrupted, service->id);
        }
        for (guint k = 0; k < service->actions->len; k++) {
            const struct forecast_action *a = &g_array_index(service->actions, struct forecast_action, k);

            if (same_text(a->task, "reload")) {
                add_name(o, o->reloaded, service->id);
            }
        }
    }
    for (guint i = 0; f != nullptr && i < f->fencings->len; i++) {
        add_name(o, o->to_be_fenced, g_array_index(f->fencings, struct forecast_fencing, i).node);
    }
}

static GHashTable *new_set()
{
    return g_hash_table_new(g_str_hash, g_str_equal);
}

static bool is_out(const pe_node *n)
{
    return !n->online || n->unclean;
}

observation_t *observation_new(plan_t *plan)
{
    observation_t *o = g_new(observation_t, 1);
    pe_sched *s = plan->model;

    *o = (observation_t){.plan = plan,
                         .parts = g_hash_table_new_full(g_str_hash, g_str_equal, nullptr, g_free),
                         .worked = new_set(),
                         .interrupted = new_set(),
                         .reloaded = new_set(),
                         .to_be_fenced = new_set(),
                         .known = new_set(),
                         .was_out = new_set(),
                         .reasons = new_set(),
                         .by_service = new_set(),
                         .failures = g_array_new(FALSE, FALSE, sizeof(struct observed_failure)),
                         .absences = g_ptr_array_new_with_free_func(g_free),
                         .fencings = g_ptr_array_new_with_free_func(g_free)};
    observation_correct(o, s);
    for (uint32_t i = 0; i < s->n_failed; i++) {
        add_name(o, o->known, failure_key(plan, &s->failed[i]));
    }
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (s->nodes.v[i]->unclean) {
            add_name(o, o->to_be_fenced, s->nodes.v[i]->name);
        }
        if (is_out(s->nodes.v[i])) {
            add_name(o, o->was_out, s->nodes.v[i]->name);
        }
    }
    observation_expect(o, plan);
    return o;
}

void observation_free(observation_t *o)
{
    if (o == nullptr) {
        return;
    }
    GHashTable *const tables[] = {o->parts, o->worked,  o->interrupted, o->reloaded, o->to_be_fenced,
                                  o->known, o->was_out, o->by_service,  o->reasons};

    for (size_t i = 0; i < G_N_ELEMENTS(tables); i++) {
        g_hash_table_unref(tables[i]);
    }
    g_clear_pointer(&o->history, g_hash_table_unref);
    g_array_unref(o->failures);
    g_ptr_array_unref(o->absences);
    g_ptr_array_unref(o->fencings);
    g_free(o);
}

/* ---- services ---- */

/* What has an erased history counts as stopped until it is probed, but nobody has seen it stop. */
static bool awaits_probe(pe_sched *s, const struct part *part)
{
    const pe_node *n = pe_node_by_name(s, part->node);

    if (n == nullptr || !node_is_present(n)) {
        return false;
    }
    xml_foreach(entry, pe_history_on(s, part->node, part->history)->xml, "lrm_rsc_op") {
        if (!same_text(xml_get(entry, "op-status"), "-1") ||
            !same_text(xml_get(entry, "operation"), "monitor")) {
            return false;
        }
    }
    return true;
}

static struct observed_absence *absence_for(observation_t *o, const char *service)
{
    struct observed_absence *absence = g_hash_table_lookup(o->by_service, service);

    if (absence == nullptr) {
        absence = g_new(struct observed_absence, 1);
        *absence = (struct observed_absence){plan_keep(o->plan, service),
                                             g_hash_table_contains(o->interrupted, service), .is_over = true,
                                             .failures_before = o->failures->len};
        g_ptr_array_add(o->absences, absence);
        g_hash_table_insert(o->by_service, (gpointer)absence->service, absence);
    }
    return absence;
}

struct comparison {
    bool lacks;       /* a part, or its promotion */
    bool is_seen;     /* not only by an erased history */
    bool was_renewed; /* a part was started or promoted again since the last look */
};

static struct comparison compare_parts(observation_t *o, pe_sched *s, const pe_rsc *top)
{
    g_autoptr(GHashTable) parts = parts_of(s, top);
    struct comparison found = {};
    GHashTableIter iter;
    gpointer name, value;

    for (g_hash_table_iter_init(&iter, parts); g_hash_table_iter_next(&iter, &name, &value);) {
        const struct part *now = value;
        struct part *before = g_hash_table_lookup(o->parts, name);

        if (before == nullptr) {
            continue;
        }
        o->parts_found++;
        if (!now->serves || (before->is_promoted && !now->is_promoted)) {
            found.lacks = true;
            found.is_seen = found.is_seen || !awaits_probe(s, before);
            continue;
        }
        before->node = plan_keep(o->plan, now->node);
        before->history = plan_keep(o->plan, now->history);
        if (now->activation != nullptr && !same_text(now->activation, before->activation)) {
            found.was_renewed = found.was_renewed || now->is_promoted == before->is_promoted;
            before->activation = plan_keep(o->plan, now->activation);
        }
    }
    return found;
}

static void look_at_service(observation_t *o, pe_sched *s, const pe_rsc *top)
{
    struct comparison found = compare_parts(o, s, top);
    struct observed_absence *absence = g_hash_table_lookup(o->by_service, top->id);
    bool was_away = absence != nullptr && !absence->is_over;
    bool is_away = found.lacks && (was_away || found.is_seen);

    if (is_away || (found.was_renewed && !g_hash_table_contains(o->reloaded, top->id))) {
        absence = absence_for(o, top->id);
    }
    if (absence == nullptr) {
        return;
    }
    struct places places = places_of(top, s);
    g_autofree char *text = places_text(&places);

    absence->seconds += was_away ? MAX(s->now.epoch - absence->since, 0) : 0;
    absence->since = s->now.epoch;
    absence->is_over = !is_away;
    absence->places = plan_keep(o->plan, text);
    places_free(&places);
}

static void look_at_failures(observation_t *o, pe_sched *s)
{
    for (uint32_t i = 0; i < s->n_failed; i++) {
        const struct pe_failed_op *failed = &s->failed[i];
        const pe_rsc *r = pe_rsc_by_id(s, failed->rsc_id);

        if (!g_hash_table_add(o->known, (gpointer)failure_key(o->plan, failed)) || r == nullptr) {
            continue;
        }
        struct clause clause = failure_clause(s, failed);
        struct observed_failure failure = {
            plan_keep(o->plan, name_of(s, r)), plan_keep(o->plan, pe_outer(r)->id),
            plan_keep(o->plan, failed->node), plan_keep(o->plan, xml_get(failed->xml, "operation")),
            plan_keep(o->plan, clause_text(s, &clause))};

        g_array_append_val(o->failures, failure);
    }
}

/* ---- nodes ---- */

static struct observed_fencing *fencing_for(observation_t *o, const char *node)
{
    for (guint i = 0; i < o->fencings->len; i++) {
        struct observed_fencing *known = o->fencings->pdata[i];

        if (same_name(known->node, node)) {
            return known;
        }
    }
    struct observed_fencing *fencing = g_new0(struct observed_fencing, 1);

    fencing->node = plan_keep(o->plan, node);
    fencing->reason = g_hash_table_lookup(o->reasons, node);
    fencing->is_forecast = g_hash_table_contains(o->to_be_fenced, node);
    g_ptr_array_add(o->fencings, fencing);
    return fencing;
}

/* A guest is only restarted, which counts as an interruption of its machine. */
static void look_at_nodes(observation_t *o, pe_sched *s)
{
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (is_out(s->nodes.v[i])) {
            add_name(o, o->was_out, s->nodes.v[i]->name);
        }
    }
    for (uint32_t i = 0; i < s->actions.n; i++) {
        const pe_action *a = s->actions.v[i];
        const char *reason = a->task == TASK_STONITH && a->node != nullptr && !pe_is_guest(a->node)
                                 ? pe_fence_reason(s, a)
                                 : nullptr;

        if (reason != nullptr) {
            g_hash_table_insert(o->reasons, (gpointer)plan_keep(o->plan, a->node->name),
                                (gpointer)plan_keep(o->plan, reason));
            fencing_for(o, a->node->name);
        }
    }
    for (guint i = o->fencings->len; i-- > 0;) {
        struct observed_fencing *fencing = o->fencings->pdata[i];
        const pe_node *n = pe_node_by_name(s, fencing->node);

        if (fencing->is_done || (n != nullptr && n->unclean)) {
            continue;
        }
        /* A remote node is spared if its connection comes back in time. */
        if (n != nullptr && (n->type == PE_REMOTE ? n->was_fenced != 0 : !node_is_present(n))) {
            fencing->is_done = true;
        } else {
            g_ptr_array_remove_index(o->fencings, i);
        }
    }
}

void observation_take_history(observation_t *o, GHashTable *history)
{
    GHashTableIter iter;
    gpointer node, latest;

    if (history == nullptr) {
        return;
    }
    if (o->history == nullptr) {
        o->history = history;
        return;
    }
    for (g_hash_table_iter_init(&iter, history); g_hash_table_iter_next(&iter, &node, &latest);) {
        if (!same_text(latest, g_hash_table_lookup(o->history, node))) {
            fencing_for(o, node)->is_done = true;
        }
    }
    g_hash_table_unref(history);
}

void observation_look(observation_t *o, pe_sched *s)
{
    look_at_failures(o, s);
    look_at_nodes(o, s);
    o->parts_found = 0;
    for (guint i = 0; i < o->absences->len; i++) {
        ((struct observed_absence *)o->absences->pdata[i])->places = nullptr;
    }
    for (uint32_t i = 0; i < s->resources.n; i++) {
        if (!s->resources.v[i]->orphan) {
            look_at_service(o, s, s->resources.v[i]);
        }
    }
}

/* ---- what has been seen ---- */

const GArray *observation_failures(const observation_t *o)
{
    return o->failures;
}

const GPtrArray *observation_absences(const observation_t *o)
{
    return o->absences;
}

const GPtrArray *observation_fencings(const observation_t *o)
{
    return o->fencings;
}

const struct observed_absence *observation_absence(const observation_t *o, const char *service)
{
    return g_hash_table_lookup(o->by_service, service);
}

bool observation_has_surprise_fencing(const observation_t *o)
{
    for (guint i = 0; i < o->fencings->len; i++) {
        if (!((const struct observed_fencing *)o->fencings->pdata[i])->is_forecast) {
            return true;
        }
    }
    return false;
}

bool observation_had_worked(const observation_t *o, const char *service)
{
    const struct observed_absence *absence = observation_absence(o, service);

    return g_hash_table_contains(o->worked, service) || (absence != nullptr && !absence->is_over);
}

bool observation_has_deletion(const observation_t *o)
{
    return o->parts_found < g_hash_table_size(o->parts);
}

bool observation_is_joining(const observation_t *o, const pe_node *n)
{
    const char *controller = xml_get(n->state, "crmd");
    bool has_controller =
        controller != nullptr && !same_word(controller, "offline") && !same_text(controller, "0");

    return n->pending && !n->unclean && (has_controller || observation_has_returned(o, n));
}

bool observation_has_returned(const observation_t *o, const pe_node *n)
{
    return !is_out(n) && g_hash_table_contains(o->was_out, n->name);
}
