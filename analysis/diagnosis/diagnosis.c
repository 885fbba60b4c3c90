/* Findings: the state of a resource or node, and which questions are asked about it. */
#include "analysis/diagnosis/parts.h"

#include "lib/common/text.h"

diagnosis_t *diagnosis_of_decision(pe_sched *s)
{
    diagnosis_t *d = g_new0(diagnosis_t, 1);

    d->s = s;
    d->reader.s = s;
    d->is_simulated = true;
    d->findings = g_hash_table_new(NULL, NULL);
    mark_stuck_actions(s);
    return d;
}

diagnosis_t *diagnosis_new(const struct pe_input *input)
{
    struct pe_input noted = *input;
    diagnosis_t *d;

    noted.keep_notes = true;
    d = diagnosis_of_decision(pe_schedule(&noted));
    d->owns_model = true;
    d->is_simulated = false;
    return d;
}

void diagnosis_free(diagnosis_t *d)
{
    if (d == NULL) {
        return;
    }
    if (d->fencing != NULL) {
        fence_survey_free(d->fencing);
    }
    reader_clear(&d->reader);
    if (d->failures != NULL) {
        g_hash_table_unref(d->failures);
    }
    if (d->foresight != NULL) {
        d->free_foresight(d->foresight);
    }
    g_hash_table_unref(d->findings);
    if (d->owns_model) {
        pe_free(d->s);
    }
    g_free(d);
}

void diagnosis_consult(diagnosis_t *d, const struct diagnosis_live *live)
{
    d->live = *live;
}

void diagnosis_suppose_lost(diagnosis_t *d, const char *node)
{
    const pe_node *n = pe_node_by_name(d->s, node);

    if (n != NULL && n->conn != NULL) {
        pe_rsc *holder = pe_is_guest(n) ? n->conn->container : n->conn;

        PE_PUSH(d->s, &d->supposed_failed, holder);
    }
}

void diagnosis_use_clock(diagnosis_t *d)
{
    d->uses_clock = true;
}

pe_sched *diagnosis_model(const diagnosis_t *d)
{
    return d->s;
}

/* ---- from an inquiry to a finding ---- */

static bool has_fault(const struct inquiry *q)
{
    for (guint i = 0; i < q->clauses->len; i++) {
        if (!clause_at(q, i)->step && !clause_at(q, i)->intended) {
            return true;
        }
    }
    return false;
}

/* Questions that lead in a circle end without a root. */
static void close_circle(struct inquiry *q, const pe_rsc *r)
{
    for (guint i = 0; i < q->clauses->len; i++) {
        if (!clause_at(q, i)->step) {
            return;
        }
    }
    tell(q, (struct clause){q->clauses->len > 0 ? WHY_CIRCLE : WHY_UNKNOWN, .rsc = r});
}

/* Only of the causes that an attribute can end does anybody need to know. */
static bool is_moot(const pe_sched *s, const pe_rsc *subject, const struct clause *c)
{
    bool is_of_rule = c->why == WHY_RULE || c->why == WHY_ATTRIBUTE_MISSING || c->why == WHY_OPT_IN;

    return is_of_rule && subject != NULL && c->rsc != NULL && is_banned_anyway(s, subject, c->rsc, c->node);
}

static void keep_causes(struct inquiry *q, struct diagnosis_finding *f, const pe_rsc *subject)
{
    drop_middle_steps(q);
    struct diagnosis_cause *causes = pe_alloc(q->s, (q->clauses->len + 1) * sizeof(*causes));
    struct diagnosis_remedy *remedies = pe_alloc(q->s, (q->remedies->len + 1) * sizeof(*remedies));

    for (guint i = 0; i < q->clauses->len; i++) {
        const struct clause *c = clause_at(q, i);

        causes[i] = (struct diagnosis_cause){
            .code = cause_row(c->why)->code,
            .loss = cause_row(c->why)->loss,
            .resource = c->rsc != NULL ? name_of(q->s, c->rsc) : NULL,
            .node = c->node != NULL ? c->node->name : NULL,
            .source = c->source,
            .text = clause_text(q->s, c),
            .evidence = c->evidence,
            .root = !c->step,
            .intended = c->intended,
            .is_moot = is_moot(q->s, subject, c),
            .shortened = c->briefly != NULL,
            .ready = c->ready,
        };
    }
    for (guint i = 0; i < q->remedies->len; i++) {
        const struct offer *offer = &g_array_index(q->remedies, struct offer, i);

        remedies[i] = offer->shown;
        remedies[i].effect = q->d->foresee != NULL ? q->d->foresee(q->d->foresight, &offer->remedy)
                                                   : remedy_rough_effect(&offer->remedy, q->s);
    }
    f->causes = causes;
    f->n_causes = q->clauses->len;
    f->remedies = remedies;
    f->n_remedies = q->remedies->len;
}

/* Claims and planned actions are each resource's own, and only follow from a fault. */
static bool is_root_fault(const struct clause *c)
{
    bool follows =
        c->why == WHY_CLAIM || c->why == WHY_STARTING || c->why == WHY_PROMOTING || c->why == WHY_DC_IDLE;

    return !c->step && !c->intended && !follows;
}

static bool is_asked_for(const struct clause *c)
{
    bool is_of_ticket =
        c->why == WHY_TICKET || c->why == WHY_TICKET_STANDBY || c->why == WHY_TICKET_ELSEWHERE;

    return c->intended || cause_row(c->why)->is_planned || c->was_shut_down || is_of_ticket ||
           c->why == WHY_LEFTOVER_BAN;
}

static bool all_roots_are_asked_for(const struct inquiry *q)
{
    bool any = false;

    for (guint i = 0; i < q->clauses->len; i++) {
        const struct clause *c = clause_at(q, i);

        if (is_root_fault(c) && !is_asked_for(c)) {
            return false;
        }
        /* what the configuration always excludes does not explain a start that takes long */
        any = any || (!c->step && is_asked_for(c) && (!c->intended || !has_fault(q)));
    }
    return any;
}

/* The further causes of such a node only describe its absence. */
static bool was_shut_down(const struct inquiry *q)
{
    return q->clauses->len > 0 && clause_at(q, 0)->was_shut_down;
}

static int by_text(gconstpointer a, gconstpointer b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

static const char *cause_key(const struct inquiry *q, const struct diagnosis_finding *f)
{
    /* these name nothing by which two of them could be told apart */
    if (f->state < DIAGNOSIS_DEGRADED || has_cause(q, WHY_CIRCLE) || has_cause(q, WHY_LONG_CHAIN)) {
        return NULL;
    }
    g_autoptr(GPtrArray) faults = g_ptr_array_new_with_free_func(g_free);
    bool has_root_fault = false;

    for (guint i = 0; i < q->clauses->len; i++) {
        const struct diagnosis_cause *c = &f->causes[i];
        bool is_fault = is_root_fault(clause_at(q, i));
        /* such as a ban, which keeps this subject down when the others with its fault are back */
        bool keeps_down = c->root && c->intended && (!f->active || f->lacks_promoted);

        has_root_fault = has_root_fault || is_fault;
        if (is_fault || keeps_down) {
            g_ptr_array_add(faults, g_strjoin(" ", c->code, text_or(c->resource, ""), text_or(c->node, ""),
                                              c->source, NULL));
        }
    }
    if (!has_root_fault) {
        return NULL;
    }
    g_ptr_array_sort(faults, by_text);
    g_ptr_array_add(faults, NULL);
    g_autofree char *all = g_strjoinv("\n", (char **)faults->pdata);
    g_autofree char *digest = g_compute_checksum_for_string(G_CHECKSUM_MD5, all, -1);

    return pe_strdup(q->s, digest);
}

/* Returns whether any clause has a brief form. */
static bool shorten_clauses(struct inquiry *q)
{
    bool any = false;

    for (guint i = 0; i < q->clauses->len; i++) {
        struct clause *c = &g_array_index(q->clauses, struct clause, i);

        if (c->briefly != NULL) {
            *c = (struct clause){c->why, .node = c->node, .says = c->briefly};
            any = true;
        }
    }
    return any;
}

/* is: what follows the subject's name in the first sentence. */
static void conclude(struct inquiry *q, struct diagnosis_finding *f, const char *is, const pe_rsc *r,
                     const pe_node *n)
{
    bool well = f->state <= DIAGNOSIS_PROMOTED && (r == NULL || r->clone_number < 0);
    const char *replicas = r != NULL && f->should_run ? idle_replicas_text(q->s, r) : NULL;

    f->lacks_replicas = replicas != NULL;
    keep_causes(q, f, r);
    keep_failures(q, f, r, NULL);
    f->summary = pe_printf(q->s, "%s %s", f->subject, is);
    f->cause_key = cause_key(q, f);
    f->is_asked_for = (n != NULL && was_shut_down(q)) || all_roots_are_asked_for(q);
    f->reason = reason_text(q, r, n);
    if (f->reason == NULL || (well && replicas == NULL)) {
        f->text = pe_printf(q->s, "%s.%s", f->summary, text_or(replicas, ""));
    } else {
        f->text = pe_printf(q->s, "%s%s: %s.%s", f->summary, well ? ", but not in all replicas" : "",
                            f->reason, text_or(replicas, ""));
    }
    if (!well && shorten_clauses(q)) {
        f->brief = pe_printf(q->s, "%s: %s.%s", f->summary, reason_text(q, r, n), text_or(replicas, ""));
    }
    g_hash_table_insert(q->d->findings, r != NULL ? (void *)r : (void *)n, f);
    inquiry_end(q);
}

/* ---- resources ---- */

/* What the primitives of a resource are like; the spare instances of a clone do not count. */
struct census {
    const pe_rsc *blocked, *unmanaged;
    const pe_action *blocked_stop;
    const pe_node *maybe_promoted_on; /* an unclean one, or NULL */
    bool is_on_unclean;               /* a part may still run on such a node */
    unsigned enabled, to_serve, starting, stopping;
    GPtrArray *nodes, *promoted_on; /* names */
    GPtrArray *maybe_on;            /* names of the nodes where a history or a claim puts an unmanaged part */
};

static void add_name(GPtrArray *names, const pe_node *n)
{
    const pe_node *host = pe_is_bundle_node(n) ? pe_current(pe_node_container(n), NULL, NULL) : NULL;
    const char *name = (host != NULL ? host : n)->name;

    if (!g_ptr_array_find(names, name, NULL)) {
        g_ptr_array_add(names, (char *)name);
    }
}

static void add_possible_nodes(pe_sched *s, const pe_rsc *r, GPtrArray *names)
{
    for (uint32_t i = 0; i < r->running.n; i++) {
        add_name(names, r->running.v[i]);
    }
    for (uint32_t i = 0; i < s->doubts.n; i++) {
        if (same_name_of(s, s->doubts.v[i].rsc, r)) {
            add_name(names, s->doubts.v[i].node);
        }
    }
}

/* A guest is fenced with its host, or by the stop of its container. */
static bool awaits_fencing(const pe_node *n)
{
    const pe_node *host = pe_is_guest(n) ? pe_current(pe_node_container(n), NULL, NULL) : NULL;

    return n->unclean || (host != NULL && (host->unclean || pe_node_container(n)->failed));
}

static const pe_node *promoted_on_unclean(const pe_rsc *r)
{
    for (uint32_t i = 0; r->role == ROLE_PROMOTED && i < r->running.n; i++) {
        if (awaits_fencing(r->running.v[i])) {
            return r->running.v[i];
        }
    }
    return NULL;
}

static void count_primitive(pe_sched *s, const pe_rsc *r, struct census *c)
{
    const pe_node *n = serving_node(r);
    bool will = will_serve(r);

    c->blocked = c->blocked == NULL && r->blocked ? r : c->blocked;
    c->unmanaged = c->unmanaged == NULL && !r->managed ? r : c->unmanaged;
    c->blocked_stop = c->blocked_stop != NULL ? c->blocked_stop : blocked_stop(r);
    if (n != NULL) {
        add_name(c->nodes, n);
    }
    if (n != NULL && is_promoted(r)) {
        add_name(c->promoted_on, n);
    }
    if (c->maybe_promoted_on == NULL) {
        c->maybe_promoted_on = promoted_on_unclean(r);
    }
    for (uint32_t i = 0; i < r->running.n; i++) {
        c->is_on_unclean = c->is_on_unclean || awaits_fencing(r->running.v[i]);
    }
    if (!r->managed) {
        add_possible_nodes(s, r, c->maybe_on);
    }
    if (is_disabled(s, r)) {
        return;
    }
    c->enabled++;
    c->to_serve += will;
    c->starting += n == NULL && will;
    c->stopping += n != NULL && !will;
}

static void count(pe_sched *s, const pe_rsc *r, struct census *c)
{
    if (r->variant == PE_PRIMITIVE) {
        count_primitive(s, r, c);
    }
    for (uint32_t i = 0; i < instances_of(r); i++) {
        const pe_rsc *part = instance_of(r, i);

        count(s, part, c);
        if (r->variant == PE_BUNDLE && r->bundle->replicas[i].container->blocked) {
            c->blocked = r->bundle->replicas[i].container;
        }
        /* members behind one that is disabled are meant to stop with it */
        if (r->variant == PE_GROUP && is_disabled(s, part) && !part->orphan && i + 1 < r->children.n &&
            !will_serve(r->children.v[i + 1]) && !r->children.v[i + 1]->blocked) {
            return;
        }
    }
}

/* As serves(), but a group does not need the members from a disabled one on. */
static bool works(const pe_sched *s, const pe_rsc *r)
{
    bool any = r->variant == PE_PRIMITIVE && serves(r) && !is_unit_in_transition(r);

    for (uint32_t i = 0; i < instances_of(r); i++) {
        bool one = works(s, instance_of(r, i));

        if (r->variant == PE_GROUP && !one) {
            const pe_rsc *member = r->children.v[i];

            /* all members of an instance beyond clone-max count as disabled */
            return any && (member->orphan ? pe_target_role(member) == ROLE_STOPPED : is_disabled(s, member));
        }
        any = any || one;
    }
    return any;
}

static bool wants_promoted(const pe_rsc *r)
{
    const pe_rsc *clone = promotable_of(r);

    return clone != NULL && clone->clone->promoted_max > 0 &&
           pe_target_role(first_leaf(clone)) == ROLE_UNKNOWN;
}

static void ask_promotion(struct inquiry *q, const pe_rsc *r, struct diagnosis_finding *f)
{
    const pe_rsc *clone = promotable_of(r);
    int promoted = 0, to_promote = 0;

    if (clone == NULL) {
        if (pe_is_clone(pe_top(r)) && pe_top(r)->promotable && will_serve(r) && !will_be_promoted(r)) {
            why_unpromoted(q, r);
        }
        return;
    }
    for (uint32_t i = 0; i < clone->children.n; i++) {
        promoted += is_promoted(clone->children.v[i]);
        to_promote += will_be_promoted(clone->children.v[i]);
    }
    f->lacks_promoted = promoted == 0 && wants_promoted(r);
    if (to_promote < clone->clone->promoted_max || to_promote == 0) {
        why_unpromoted(q, clone);
    } else if (promoted > 0) {
        why_replicas_are_unfit(q, r);
    }
    for (uint32_t i = 0; promoted < to_promote && i < clone->children.n; i++) {
        const pe_rsc *instance = clone->children.v[i];

        if (will_be_promoted(instance) && !is_promoted(instance)) {
            tell_planned(q, instance, first_leaf(instance)->assigned, TASK_PROMOTE);
        }
    }
}

static const char *running_text(pe_sched *s, const struct census *c)
{
    if (c->promoted_on->len == 0) {
        return pe_printf(s, "is running on %s", list_text(s, c->nodes));
    }
    return pe_printf(s, "is running on %s, promoted on %s", list_text(s, c->nodes),
                     list_text(s, c->promoted_on));
}

/* Of a resource that should run and is managed; returns what the first sentence says of it. */
static const char *judge(struct inquiry *q, const pe_rsc *r, const struct census *c,
                         struct diagnosis_finding *f)
{
    bool many = r->variant == PE_CLONE || r->variant == PE_BUNDLE, stays = c->to_serve == c->enabled;

    ask_promotion(q, r, f);
    if (!stays || !will_serve(r)) {
        why_stopped(q, r);
        close_circle(q, r);
    }
    if (c->starting > 0 && (many || stays)) {
        why_not_yet(q, r);
    }
    if (f->lacks_promoted) {
        close_circle(q, r);
    }
    why_replicas_are_fenced(q, r);
    why_keeps_failing(q, r, f->active);
    why_unit_in_transition(q, r);
    bool is_unhealthy = why_unhealthy_service(q, r);

    if (!f->active) {
        close_circle(q, r);
        f->state = awaits_administrator(q) ? DIAGNOSIS_BLOCKED : DIAGNOSIS_DOWN;
        f->recovering = f->state == DIAGNOSIS_DOWN && (many ? c->to_serve > 0 : stays);
        if (f->state == DIAGNOSIS_BLOCKED) {
            return "is blocked";
        }
        return c->is_on_unclean ? "may be down" : "is down";
    }
    f->state = DIAGNOSIS_DEGRADED;
    if (!many && c->stopping > 0) {
        return "is running, but is to be stopped";
    }
    if (f->lacks_promoted) {
        f->recovering = will_be_promoted(r) && !awaits_administrator(q);
        return c->maybe_promoted_on != NULL
                   ? pe_printf(q->s, "may still have its promoted instance on %s", c->maybe_promoted_on->name)
                   : "has no promoted instance";
    }
    if (has_cause(q, WHY_KEEPS_FAILING)) {
        return "is running, but keeps failing";
    }
    if (is_unhealthy) {
        return "is degraded";
    }
    if (many && (has_fault(q) || c->to_serve == 0)) {
        bool is_unfit = has_cause(q, WHY_UNFIT_REPLICA) || has_cause(q, WHY_NO_PROMOTION_SCORE);

        f->recovering = stays && (c->starting > 0 || !is_unfit);
        return "is degraded";
    }
    f->state = c->promoted_on->len > 0 ? DIAGNOSIS_PROMOTED : DIAGNOSIS_RUNNING;
    return running_text(q->s, c);
}

static const char *judge_disabled(struct inquiry *q, const pe_rsc *r, const struct census *c,
                                  struct diagnosis_finding *f)
{
    if (why_not_stopped(q, r)) {
        f->state = DIAGNOSIS_BLOCKED;
        return "is blocked";
    }
    f->state = DIAGNOSIS_DISABLED;
    why_stopped(q, r);
    if (c->nodes->len > 0) {
        why_action_waits(q, r, TASK_STOP);
        return "is disabled, and about to be stopped";
    }
    if (c->maybe_on->len > 0) {
        return pe_printf(q->s, "is disabled, but is not managed and may still be active on %s",
                         list_text(q->s, c->maybe_on));
    }
    return "is disabled";
}

static const char *judge_resource(struct inquiry *q, const pe_rsc *r, const struct census *c,
                                  struct diagnosis_finding *f)
{
    f->active = works(q->s, r);
    f->should_run = c->enabled > 0;
    if (c->blocked != NULL) {
        f->state = DIAGNOSIS_BLOCKED;
        f->lacks_promoted = wants_promoted(r) && c->promoted_on->len == 0;
        why_blocked(q, c->blocked);
        if (f->lacks_promoted) {
            return "is blocked, and has no working promoted instance";
        }
        return instances_of(r) > 1 && r->variant != PE_GROUP && f->active
                   ? "is running, but has a blocked instance"
                   : "is blocked";
    }
    if (c->enabled == 0 && (c->unmanaged == NULL || c->nodes->len == 0)) {
        return judge_disabled(q, r, c, f);
    }
    if (c->unmanaged == NULL || (lacks_fence_device(q->s) && !f->active)) {
        return judge(q, r, c, f);
    }
    f->state = DIAGNOSIS_UNMANAGED;
    f->lacks_promoted = wants_promoted(r) && c->promoted_on->len == 0;
    why_unmanaged(q, c->unmanaged);
    why_unit_in_transition(q, r);
    why_unhealthy_service(q, r);
    if (f->active) {
        return f->lacks_promoted ? "has no promoted instance, and is not managed"
                                 : "is running, but is not managed";
    }
    why_stopped(q, r);
    f->may_be_active = c->maybe_on->len > 0;
    if (f->may_be_active) {
        return pe_printf(q->s, "may still be active on %s, and is not managed", list_text(q->s, c->maybe_on));
    }
    return "is not running, and is not managed";
}

/* A stop that cannot be executed is a problem even if the resource is disabled, unmanaged in part, or
 * runs. */
static const char *judge_blocked_stop(struct inquiry *q, const pe_action *stop, struct diagnosis_finding *f)
{
    diagnosis_t *d = q->d;

    inquiry_end(q);
    inquiry_begin(q, d);
    why_stop_is_blocked(q, stop);
    close_circle(q, stop->rsc);
    f->state = DIAGNOSIS_BLOCKED;
    return f->active ? "is running, but is blocked" : "is blocked";
}

static const pe_rsc *configured_as(const struct pe_rsc_vec *list, const char *id)
{
    for (uint32_t i = 0; i < list->n; i++) {
        const pe_rsc *r = list->v[i], *inner = r->variant == PE_BUNDLE ? r->bundle->child : r;

        if ((!r->orphan && g_strcmp0(xml_id(r->xml), id) == 0) ||
            (inner != NULL && configured_as(&inner->children, id))) {
            return pe_outer(r);
        }
    }
    return NULL;
}

/* The name that all instances of a clone share stands for the clone. That holds also if an old history has
 * made an orphan of that name. */
static const pe_rsc *resource_named(pe_sched *s, const char *id)
{
    const pe_rsc *r = pe_rsc_by_id(s, id);

    r = r != NULL && strcmp(r->id, id) == 0 ? r : NULL;
    const pe_rsc *configured =
        r == NULL || (r->orphan && r->parent == NULL) ? configured_as(&s->resources, id) : NULL;

    return configured != NULL ? configured : r;
}

const struct diagnosis_finding *finding_of(diagnosis_t *d, const pe_rsc *r)
{
    struct diagnosis_finding *f = r != NULL ? g_hash_table_lookup(d->findings, r) : NULL;
    struct census census = {0};
    struct inquiry q;

    if (r == NULL || f != NULL) {
        return f;
    }
    f = pe_alloc(d->s, sizeof(*f));
    f->subject = r->id;
    census.nodes = g_ptr_array_new();
    census.promoted_on = g_ptr_array_new();
    census.maybe_on = g_ptr_array_new();
    count(d->s, r, &census);
    inquiry_begin(&q, d);
    const char *is = judge_resource(&q, r, &census, f);

    if (census.blocked_stop != NULL && f->state < DIAGNOSIS_DEGRADED) {
        is = judge_blocked_stop(&q, census.blocked_stop, f);
    }
    f->recovering = f->recovering && !has_cause(&q, WHY_DC_IDLE) && !has_cause(&q, WHY_KEEPS_FAILING) &&
                    !has_cause(&q, WHY_UNIT_IN_TRANSITION) && !awaits_administrator(&q);
    f->unwatched = f->state <= DIAGNOSIS_PROMOTED ? unwatched_text(d->s, r) : NULL;
    conclude(&q, f, is, r, NULL);
    const char *deferral = deferral_text(d, r);

    if (deferral != NULL) {
        f->deferral = pe_printf(d->s, "%s.", deferral);
        f->text = pe_printf(d->s, "%s %s", f->text, f->deferral);
    }
    g_ptr_array_unref(census.nodes);
    g_ptr_array_unref(census.promoted_on);
    g_ptr_array_unref(census.maybe_on);
    return f;
}

const struct diagnosis_finding *diagnosis_of_resource(diagnosis_t *d, const char *id)
{
    return finding_of(d, resource_named(d->s, id));
}

/* ---- a resource and a node ---- */

static bool is_bound_for(const pe_rsc *r, const pe_node *n)
{
    if (r->variant == PE_BUNDLE) {
        for (uint32_t i = 0; i < r->bundle->n; i++) {
            if (is_bound_for(r->bundle->replicas[i].container, n)) {
                return true;
            }
        }
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        if (is_bound_for(r->children.v[i], n)) {
            return true;
        }
    }
    return r->variant == PE_PRIMITIVE && r->assigned == n;
}

/* The part of the scores that speaks most for where it is, or against that node; NULL: none does. */
static const struct pe_note *deciding_note(const pe_rsc *leaf, const pe_node *n)
{
    const struct pe_note *best = NULL;
    int most = 0;

    for (uint32_t i = 0; i < leaf->allowed.notes.n; i++) {
        const struct pe_note *note = &leaf->allowed.notes.v[i];
        int weight = note->node == leaf->assigned ? note->added : note->node == n ? -note->added : 0;

        if (weight > most) {
            best = note;
            most = weight;
        }
    }
    return best;
}

/* Nothing excludes the node. */
static const char *preference_text(diagnosis_t *d, const pe_rsc *leaf, const pe_node *n)
{
    const struct pe_entry *entry = pe_entry_of(&leaf->allowed, n);
    const pe_rsc *top = pe_top(leaf);
    char here[16], there[16];

    if (!leaf->managed) {
        return "it is not managed, so it stays where it is";
    }
    if (leaf->held_on != NULL && leaf->held_on == leaf->assigned) {
        return pe_printf(d->s, "it stays on %s while %s waits for %s", leaf->held_on->name,
                         name_of(d->s, leaf->waits_for->rsc), leaf->waits_for->node->name);
    }
    if (leaf->assigned == NULL || entry == NULL) {
        return "nothing keeps it from that node in particular";
    }
    const struct pe_note *note = entry->score < leaf->assigned_score ? deciding_note(leaf, n) : NULL;
    const char *origin = note != NULL ? diagnosis_of_note(d, leaf, note)
                         : entry->score == leaf->assigned_score && d->s->placement == PLACE_DEFAULT
                             ? "of equal nodes, it keeps its own or takes an idle one"
                             : NULL;

    return pe_printf(
        d->s, "%sit may run there with the score %s, but is placed on %s with the score %s%s",
        pe_is_clone(top) ? pe_printf(d->s, "all instances are placed (clone-max is %d); ", top->clone->max)
                         : "",
        score_text(entry->score, here), leaf->assigned->name, score_text(leaf->assigned_score, there),
        origin != NULL ? pe_printf(d->s, " (%s)", origin) : "");
}

const struct diagnosis_finding *diagnosis_of_absence(diagnosis_t *d, const char *id, const char *node)
{
    const pe_rsc *r = resource_named(d->s, id);
    const pe_node *n = pe_node_by_name(d->s, node);
    struct inquiry q;

    if (r == NULL || n == NULL || is_bound_for(r, n)) {
        return NULL;
    }
    const pe_rsc *spare = spare_instance(r);
    const pe_rsc *leaf = spare != NULL                                 ? spare
                         : r->variant == PE_BUNDLE && r->bundle->n > 0 ? r->bundle->replicas[0].container
                                                                       : first_leaf(r);
    struct diagnosis_finding *f = pe_alloc(d->s, sizeof(*f));

    *f = *diagnosis_of_resource(d, id);
    inquiry_begin(&q, d);
    q.is_about_node = true;
    why_not_on(&q, leaf, n);
    keep_causes(&q, f, NULL);
    keep_failures(&q, f, r, n);
    f->node = n->name;
    f->summary = pe_printf(d->s, "%s is not placed on %s", f->subject, n->name);
    f->cause_key = f->brief = NULL;
    f->reason = q.clauses->len > 0
                    ? reason_text(&q, r, NULL)
                    : pe_printf(d->s, "%s%s", preference_text(d, leaf, n), unmatched_rules(d->s, leaf, n));
    f->text = pe_printf(d->s, "%s: %s.", f->summary, f->reason);
    inquiry_end(&q);
    return f;
}

/* ---- nodes ---- */

/* Nothing observes such a node, so it is never said to run nothing. */
static const char *judge_inactive_node(pe_sched *s, const pe_node *n, struct diagnosis_finding *f)
{
    g_autoptr(GPtrArray) left = services_left_on(s, n);
    /* the scheduler also calls a remote node unclean that has never been connected */
    bool is_unknown = n->unclean && n->conn == NULL;

    f->may_be_active = left->len > 0 || is_unknown;
    if (!f->may_be_active) {
        return "takes no resources";
    }
    return pe_printf(s, "may still be running %s", left->len > 0 ? list_text(s, left) : "resources");
}

static const char *judge_node(struct inquiry *q, const pe_node *n, struct diagnosis_finding *f)
{
    f->active = pe_clean(n) && !n->pending && (n->conn == NULL || serves(n->conn));
    f->should_run = n->type != PE_PING && (n->conn == NULL || !is_disabled(q->s, n->conn));
    if (why_shutdown_hangs(q, n)) {
        f->state = DIAGNOSIS_BLOCKED;
        return "cannot finish its shutdown";
    }
    if (!node_can_run(n)) {
        why_unavailable(q, n);
        close_circle(q, n->conn);
    } else if (!f->active) {
        why_not_yet(q, n->conn);
        f->recovering = true;
    } else if (pe_node_health(q->s, n) < 0) {
        why_unhealthy(q, n);
    }
    /* Only corosync knows why a node is not in the ring. */
    if (n->type == PE_MEMBER && !n->online && !q->s->quorum && !has_cause(q, WHY_VOTES) &&
        !has_cause(q, WHY_WAIT_FOR_ALL)) {
        why_quorum_is_missing(q);
    }
    bool takes_resources = q->clauses->len == 0;

    why_not_durable(q, n);
    if (!f->active) {
        f->state = awaits_administrator(q) ? DIAGNOSIS_BLOCKED
                   : f->should_run         ? DIAGNOSIS_DOWN
                                           : DIAGNOSIS_DISABLED;
        return judge_inactive_node(q->s, n, f);
    }
    if (takes_resources) {
        f->state = q->clauses->len > 0 ? DIAGNOSIS_DEGRADED : f->state;
        return "is online";
    }
    if (n->maintenance) {
        f->state = DIAGNOSIS_UNMANAGED;
        return "is not managed";
    }
    f->state = (n->standby && !n->standby_onfail) || n->shutdown ? DIAGNOSIS_DISABLED : DIAGNOSIS_DEGRADED;
    return "takes no resources";
}

const struct diagnosis_finding *diagnosis_of_node(diagnosis_t *d, const char *name)
{
    const pe_node *n = pe_node_by_name(d->s, name);
    struct diagnosis_finding *f = n != NULL ? g_hash_table_lookup(d->findings, n) : NULL;
    struct inquiry q;

    if (n == NULL || f != NULL) {
        return f;
    }
    f = pe_alloc(d->s, sizeof(*f));
    f->subject = n->name;
    f->of_node = true;
    f->confirmation = n->unclean && !pe_is_guest(n) ? confirmation_of(d, n) : CONFIRMATION_NOT_NEEDED;
    inquiry_begin(&q, d);
    conclude(&q, f, judge_node(&q, n, f), NULL, n);
    return f;
}
