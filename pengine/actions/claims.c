/* The scheduler's rules for claims (doc/design/claims.md). It says what a claim names. Where the history does
 * not account for a claim, the state of the resource on that node is unknown. The node is probed if it can be
 * reached, and else fenced. Starts and promotions wait for that. */
#include "pacemaker/common/config/claim.h"
#include "pengine/actions/actions.h"
#include "pengine/unpack/history.h"

/* ---- what a claim names ---- */

static bool is_anonymous(const pe_rsc *r)
{
    return pe_is_anonymous_clone(pe_top((pe_rsc *)r));
}

/* What the clone around r has in its place: r itself and its like in the other instances. NULL after the
 * last. */
static pe_rsc *instance_of(pe_sched *s, pe_rsc *r, uint32_t i)
{
    pe_rsc *top = pe_top(r);

    if (!pe_is_clone(top)) {
        return i == 0 ? r : NULL;
    }
    return i < top->children.n ? pe_find_member(s, top->children.v[i], pe_config_id(s, r)) : NULL;
}

/* The instances of an anonymous clone have one name, and the one that counts is the one on that node. */
static pe_rsc *claimed_resource(pe_sched *s, const char *id, const pe_node *n)
{
    pe_rsc *r = pe_rsc_by_id(s, id), *instance, *known = NULL;

    if (r == NULL) {
        r = pe_rsc_by_id(s, pe_printf(s, "%s:0", pe_base_name(s, id)));
        r = r != NULL && !r->unique ? r : NULL;
    }
    if (r == NULL || r->variant != PE_PRIMITIVE || !is_anonymous(r)) {
        return r != NULL && r->variant == PE_PRIMITIVE ? r : NULL;
    }
    if (pe_bundled(r)) {
        const struct pe_replica *replica = pe_replica_on_node(pe_top(r)->parent, n);

        return replica != NULL ? replica->child : NULL;
    }
    for (uint32_t i = 0; (instance = instance_of(s, r, i)) != NULL; i++) {
        if (pe_runs_on(instance, n)) {
            return instance;
        }
        known = known == NULL && pe_known_on(instance, n) ? instance : known;
    }
    return known != NULL ? known : r;
}

/* The name under which n has last recorded something for that primitive of an anonymous clone. */
static const char *latest_name(pe_sched *s, const pe_rsc *r, const pe_node *n)
{
    const char *plain = pe_config_id(s, r), *name = plain;
    int latest = -1;

    xml_foreach(history, xml_first(xml_first(n->state, "lrm"), "lrm_resources"), "lrm_resource") {
        const char *id = xml_id(history) != NULL ? xml_id(history) : "";

        xml_foreach(op, strcmp(pe_base_name(s, id), plain) == 0 ? history : NULL, "lrm_rsc_op") {
            if (entry_transition(op) > latest) {
                latest = entry_transition(op);
                name = id;
            }
        }
    }
    return name;
}

/* The name under which n reports on r. In an anonymous clone that has no instance number, unless the executor
 * still knows one from the time when the clone was unique. */
static const char *present_name(pe_sched *s, const char *claimed, const pe_rsc *r, const pe_node *n)
{
    bool runs_as_claimed;

    if (r == NULL || !is_anonymous(r)) {
        return claimed;
    }
    const struct history_entry last = entry_latest(pe_history_of(s, n->name, claimed));

    runs_as_claimed = pe_runs_on(r, n) &&
                      (last.xml != NULL ? entry_shows(&last) != SHOWS_STOPPED : same_text(r->hname, claimed));
    return runs_as_claimed ? claimed : latest_name(s, r, n);
}

/* NULL: no evidence will ever come, since nobody probes what is not configured and has no history. */
static const char *name_of_claim(pe_sched *s, const xmlNode *claim, const pe_node *n)
{
    const char *claimed = xml_get(claim, "rsc"), *name;
    const pe_node *source = pe_node_by_name(s, xml_get(claim, "from"));
    const pe_node *witness = source != NULL ? source : n;
    const pe_rsc *r = claimed_resource(s, claimed, witness);

    name = present_name(s, claimed, r, witness);
    if (r != NULL && !r->orphan) {
        return name;
    }
    return xml_first(pe_history_of(s, n->name, name), "lrm_rsc_op") != NULL ? name : NULL;
}

void pe_report_misnamed_claims(pe_sched *s)
{
    xml_foreach(claim, claims_of(s->cib), "claim") {
        const pe_node *n = claim_counts(claim) ? pe_node_by_name(s, xml_get(claim, "node")) : NULL;
        const char *name = n != NULL ? name_of_claim(s, claim, n) : NULL;

        if (n != NULL && !same_text(name, xml_get(claim, "rsc"))) {
            xmlNode *xml = xml_add(s->graph, CLAIM_MISNAMED);

            xml_set(xml, "id", xml_id(claim));
            xml_set(xml, "rsc", xml_get(claim, "rsc"));
            xml_set(xml, "node", xml_get(claim, "node"));
            xml_set(xml, "name", name);
        }
    }
}

/* ---- which claims are in doubt ---- */

/* Whether the result of that entry is known to be later than the claim. */
static bool is_later_than(const xmlNode *op, const xmlNode *claim)
{
    const struct history_entry entry = entry_of(op);
    int requested = entry_transition(op), claimed = xml_int_or(claim, "transition", 0);

    if (entry.status == EXEC_PENDING) {
        return false;
    }
    /* When such a failure expires, the scheduler reads the older entry that it has not replaced. */
    if (g_str_has_prefix(entry.task, "migrate_") && entry.rc != OCF_OK) {
        return false;
    }
    /* Within the claim's own transition, the monitor for the claimed role begins after the claimed action. */
    if (requested == claimed && entry.recurs) {
        int expected = pe_op_target_rc(op);

        return expected == OCF_RUNNING_PROMOTED || (expected == OCF_OK && !claim_is_for_promotion(claim));
    }
    return requested > claimed;
}

/* A reload is recorded as a start, in place of the promotion. Only a later call shows the role again. */
static bool is_hidden_by_reload(const xmlNode *op)
{
    const struct history_entry entry = entry_of(op), latest = entry_latest(op->parent);

    return entry_is(&latest, "start") && !entry_is_later(&entry, &latest);
}

/* 1. A refresh erases the history of a promoted instance. 2. Its recurring monitor fails before the probe is
 * sent, so no probe follows. 3. A plain error names no role, and the instance counts as unpromoted. Such a
 * result does not answer the claim for the promotion (a_failed_monitor_does_not_hide_a_promoted_instance). */
static bool hides_role(const xmlNode *op)
{
    const struct history_entry entry = entry_of(op);
    bool names_role = entry.status == EXEC_DONE && (entry.rc == OCF_OK || entry.rc == OCF_NOT_RUNNING);

    return is_hidden_by_reload(op) || (entry.recurs && !names_role && entry_latest(op->parent).xml == NULL);
}

/* The history gives the resource a state there, and is later than the claim. The DC has not checked whether
 * an entry under another name is from another partition, so that counts only where no probe is possible. */
static bool is_answered(pe_sched *s, const xmlNode *claim, const pe_rsc *r, const pe_node *n)
{
    const char *name = pe_clean(n) ? xml_get(claim, "rsc") : present_name(s, xml_get(claim, "rsc"), r, n);

    xml_foreach(op, pe_known_on(r, n) ? pe_history_of(s, n->name, name) : NULL, "lrm_rsc_op") {
        if (is_later_than(op, claim) && !(claim_is_for_promotion(claim) && hides_role(op))) {
            return true;
        }
    }
    return false;
}

/* NULL: the claim is not for a migration that may still go on. */
static pe_node *open_source(pe_sched *s, const xmlNode *claim)
{
    pe_node *source = xml_get(claim, "from") != NULL ? pe_node_by_name(s, xml_get(claim, "from")) : NULL;

    xml_foreach(op, source != NULL ? pe_history_of(s, source->name, xml_get(claim, "rsc")) : NULL,
                "lrm_rsc_op") {
        if (claim_migration_ended(op, xml_int_or(claim, "transition", 0))) {
            return NULL;
        }
    }
    return source;
}

static void add_doubt(pe_sched *s, struct pe_doubt doubt)
{
    const pe_rsc *r = doubt.rsc;

    /* nobody probes an orphan, nor what is only watched in its container */
    if (!r->orphan && r->container == NULL) {
        PE_PUSH(s, &s->doubts, doubt);
    }
}

static void unpack_claim(pe_sched *s, const xmlNode *claim)
{
    pe_node *n = pe_node_by_name(s, xml_get(claim, "node")), *source = open_source(s, claim);
    pe_rsc *r = n != NULL ? claimed_resource(s, xml_get(claim, "rsc"), n) : NULL;
    bool shown;

    if (r == NULL) {
        return;
    }
    /* After a failed migration and a stop on its source, the resource is listed on the target but counts as
     * stopped, so nothing would stop it there. */
    shown = pe_runs_on(r, n) && r->role != ROLE_STOPPED &&
            (!claim_is_for_promotion(claim) || r->role == ROLE_PROMOTED);
    if (!shown && (source != NULL || !is_answered(s, claim, r, n))) {
        add_doubt(s, (struct pe_doubt){.claim = claim, .rsc = r, .node = n});
    }
    /* Only the source can tell that the migration has ended. One that is known to be at it will. */
    r = source != NULL ? claimed_resource(s, xml_get(claim, "rsc"), source) : NULL;
    if (r != NULL && r->arrives_from != source) {
        add_doubt(s, (struct pe_doubt){.claim = claim, .rsc = r, .node = source});
    }
}

void pe_unpack_claims(pe_sched *s)
{
    xml_foreach(claim, claims_of(s->cib), "claim") {
        if (claim_counts(claim)) {
            unpack_claim(s, claim);
        }
    }
}

/* ---- probing or fencing ---- */

bool pe_doubt_needs_fencing(const struct pe_doubt *doubt)
{
    return !pe_clean(doubt->node) && doubt->rsc->req_fencing && doubt->rsc->managed;
}

static bool can_probe(pe_sched *s, const struct pe_doubt *doubt)
{
    return pe_clean(doubt->node) &&
           (!pe_is_guest(doubt->node) || pe_guest_allows_probe(s, doubt->rsc, doubt->node));
}

void pe_fence_for_claims(pe_sched *s)
{
    for (uint32_t i = 0; i < s->doubts.n; i++) {
        const struct pe_doubt *doubt = &s->doubts.v[i];
        const pe_rsc *r = doubt->rsc;

        if (r->req_fencing && r->managed && !doubt->node->maintenance && !can_probe(s, doubt)) {
            pe_fence_request(s, doubt->node,
                             pe_printf(s, "%s may be active there", xml_get(doubt->claim, "rsc")), false);
        }
    }
}

static bool is_required(const pe_action *a)
{
    return a != NULL && !(a->flags & (AF_OPTIONAL | AF_PSEUDO));
}

/* A probe or stop that is planned anyway will do. */
static pe_action *planned_answer(pe_sched *s, const struct pe_doubt *doubt)
{
    pe_rsc *r;

    for (uint32_t i = 0; (r = instance_of(s, doubt->rsc, i)) != NULL; i++) {
        pe_action *stop = pe_newest(pe_actions_of(r, TASK_STOP), doubt->node);
        pe_action *probe = pe_newest(pe_actions_of(r, TASK_MONITOR), doubt->node);

        if ((r == doubt->rsc || is_anonymous(r)) && (is_required(probe) || is_required(stop))) {
            return is_required(probe) ? probe : stop;
        }
    }
    return NULL;
}

static void probe_before(pe_sched *s, const struct pe_doubt *doubt)
{
    pe_node *target = pe_node_by_name(s, xml_get(doubt->claim, "node"));
    pe_rsc *r;

    for (uint32_t i = 0; claim_is_for_promotion(doubt->claim) && (r = instance_of(s, doubt->rsc, i)) != NULL;
         i++) {
        const struct pe_action_vec *promotions = pe_actions_of(r, TASK_PROMOTE);

        for (uint32_t k = 0; k < promotions->n; k++) {
            pe_link(s, doubt->answer, promotions->v[k], LF_SEQ);
        }
    }
    /* a node that has left can only be fenced */
    if (target->type == PE_MEMBER && pe_clean(target) && target->shutdown) {
        pe_link(s, doubt->answer, pe_shutdown_action(s, target), LF_SEQ);
    }
}

/* A probe ends the recurring monitor, and none is started for an unmanaged resource that does not run. That
 * monitor has to see the administrator start the service again. The cluster starts nothing meanwhile, so the
 * probe waits until the resource is managed again, or its node is about to leave. */
static bool is_in_administrators_hands(const struct pe_doubt *doubt)
{
    const pe_rsc *r = doubt->rsc;

    return !r->managed && !r->blocked && !doubt->node->maintenance && !doubt->node->shutdown;
}

void pe_probe_for_claims(pe_sched *s)
{
    for (uint32_t i = 0; i < s->doubts.n; i++) {
        struct pe_doubt *doubt = &s->doubts.v[i];

        if (!can_probe(s, doubt) || is_in_administrators_hands(doubt)) {
            continue;
        }
        doubt->answer = planned_answer(s, doubt);
        if (doubt->answer == NULL) {
            doubt->answer = pe_probe_action(s, doubt->rsc, doubt->node);
        }
        if (doubt->answer->task == TASK_MONITOR) {
            probe_before(s, doubt);
        }
    }
}

/* ---- what has to wait ---- */

/* Whatever requires fencing is ordered after every fencing of the transition. */
static bool is_settled(pe_sched *s, const struct pe_doubt *doubt)
{
    pe_node *n = doubt->node;

    if (pe_is_guest(n) ? n->reset_needed : n->unclean) {
        return !doubt->rsc->req_fencing || pe_can_fence(s, n);
    }
    return doubt->answer != NULL ? (doubt->answer->flags & AF_RUNNABLE) != 0 : !doubt->rsc->req_fencing;
}

static void block(pe_sched *s, const struct pe_doubt *doubt, pe_rsc *r, enum pe_task task)
{
    const struct pe_action_vec *actions = pe_actions_of(r, task);

    for (uint32_t i = 0; i < actions->n; i++) {
        pe_action *a = actions->v[i];

        if (!(a->flags & AF_OPTIONAL) && (a->flags & AF_RUNNABLE)) {
            pe_action_reason(s, a, pe_printf(s, "claim on %s", doubt->node->name), true);
            pe_block_action(s, a);
        }
    }
}

void pe_block_for_claims(pe_sched *s)
{
    for (uint32_t i = 0; i < s->doubts.n; i++) {
        const struct pe_doubt *doubt = &s->doubts.v[i];
        pe_rsc *r;

        for (uint32_t k = 0; !is_settled(s, doubt) && (r = instance_of(s, doubt->rsc, k)) != NULL; k++) {
            if (claim_is_for_promotion(doubt->claim)) {
                block(s, doubt, r, TASK_PROMOTE);
            } else if (r == doubt->rsc || is_anonymous(r)) {
                block(s, doubt, r, TASK_MIGRATE_TO);
                block(s, doubt, r, TASK_START);
            }
        }
    }
}
