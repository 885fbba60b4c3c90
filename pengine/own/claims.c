/* The scheduler's rules for claims (doc/design/claims.md). It says what a claim names. Where the history
 * does not account for a claim, the state of the resource on that node is unknown. The node is probed if
 * it can be reached, and else fenced. Starts and promotions wait for that.
 *
 * The scenarios that the comments name are in tests/unit/pengine/decisions/claims.txt. */
#include "lib/common/config/claim.h"
#include "lib/common/config/left_running.h"
#include "pengine/own/own.h"

/* ---- what a claim names ---- */

static bool is_anonymous(const pe_rsc *r)
{
    return pe_is_anonymous_clone(pe_top((pe_rsc *)r));
}

pe_rsc *own_instance_of(pe_sched *s, pe_rsc *r, uint32_t i)
{
    pe_rsc *top = pe_top(r);

    if (!pe_is_clone(top)) {
        return i == 0 ? r : NULL;
    }
    return i < top->children.n ? pe_find_member(s, top->children.v[i], pe_config_id(s, r)) : NULL;
}

/* The instances of an anonymous clone have one name. The claim is for the instance that runs on n, or else
 * for the one that has a history there (a_claim_is_probed_once_and_for_its_own_instance). */
static pe_rsc *claimed_resource(pe_sched *s, const char *id, const pe_node *n)
{
    pe_rsc *r = own_named_resource(s, id), *instance, *known = NULL;

    if (r != NULL && own_shadows_replica(s, r, n)) {
        r = own_former_clone(s, r)->children.v[0];
    }
    if (r == NULL || r->variant != PE_PRIMITIVE || !is_anonymous(r)) {
        return r != NULL && r->variant == PE_PRIMITIVE ? r : NULL;
    }
    if (pe_bundled(r)) {
        const struct pe_replica *replica = pe_replica_on_node(pe_top(r)->parent, n);

        return replica != NULL ? replica->child : NULL;
    }
    for (uint32_t i = 0; (instance = own_instance_of(s, r, i)) != NULL; i++) {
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
    const struct pe_history_vec *histories = pe_histories(s, n->state);
    struct history_entry latest = {0};

    for (uint32_t i = 0; i < histories->n; i++) {
        const char *id = text_or(histories->v[i]->rsc, "");

        if (strcmp(pe_base_name(s, id), plain) != 0) {
            continue;
        }
        pe_foreach_entry(op, histories->v[i]) {
            const struct history_entry entry = entry_strictly(op);

            if (entry.transition >= 0 && (latest.xml == NULL || entry_is_later(&entry, &latest))) {
                latest = entry;
                name = id;
            }
        }
    }
    return name;
}

/* The name under which n reports on r.
 * 1. A unique clone runs as db:1 on n, and the claim has that name.
 * 2. The administrator makes the clone anonymous. After its next stop the node reports on it as db.
 * 3. No result would ever release the claim for db:1, so it takes the new name.
 * Scenario: a_claim_of_an_anonymous_clone_takes_the_name_that_its_node_reports. */
static const char *present_name(pe_sched *s, const char *claimed, const pe_rsc *r, const pe_node *n)
{
    bool runs_as_claimed;

    if (r == NULL || !is_anonymous(r)) {
        return claimed;
    }
    const struct history_entry last = pe_latest_entry(pe_history_on(s, n->name, claimed));

    runs_as_claimed = pe_runs_on(r, n) &&
                      (last.xml != NULL ? entry_shows(&last) != SHOWS_STOPPED : same_text(r->hname, claimed));
    return runs_as_claimed ? claimed : latest_name(s, r, n);
}

/* 1. A resource is deleted, and a refresh erases its history before it has stopped.
 * 2. Nobody probes what is not configured, so no result will come. NULL has the DC drop the claim.
 * Scenario: a_claim_that_no_result_would_release_is_dropped. */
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
    return pe_history_on(s, n->name, name)->n > 0 ? name : NULL;
}

/* The history of an offline host can keep a connection, and so its node, as an orphan. */
static bool is_deleted(const pe_node *n)
{
    return n == NULL || (n->conn != NULL && n->conn->orphan && n->conn->running.n == 0);
}

/* A deleted bundle takes its nodes and its resource with it, and nobody erases their histories. */
static const char *name_without_node(pe_sched *s, const char *claimed)
{
    const pe_rsc *r = own_named_resource(s, claimed);

    return r != NULL && !r->orphan ? claimed : NULL;
}

void own_report_misnamed_claims(pe_sched *s)
{
    xml_foreach(claim, claims_of(s->cib), "claim") {
        if (!claim_counts(claim)) {
            continue;
        }
        const pe_node *n = pe_node_by_name(s, xml_get(claim, "node"));
        const char *name =
            is_deleted(n) ? name_without_node(s, xml_get(claim, "rsc")) : name_of_claim(s, claim, n);

        if (!same_text(name, xml_get(claim, "rsc"))) {
            xmlNode *xml = xml_add(s->graph, CLAIM_MISNAMED);

            xml_set(xml, "id", xml_id(claim));
            xml_set(xml, "rsc", xml_get(claim, "rsc"));
            xml_set(xml, "node", xml_get(claim, "node"));
            xml_set(xml, "name", name);
        }
    }
}

bool own_answers_under_other_name(pe_sched *s, const pe_action *probe)
{
    for (uint32_t i = 0; i < s->doubts.n; i++) {
        const struct pe_doubt *doubt = &s->doubts.v[i];

        if (doubt->answer != probe || !is_anonymous(doubt->rsc)) {
            continue;
        }
        const char *plain = pe_config_id(s, doubt->rsc);

        if (!same_text(xml_get(doubt->claim, "rsc"), plain) ||
            !same_text(latest_name(s, doubt->rsc, doubt->node), plain)) {
            return true;
        }
    }
    return false;
}

/* ---- which claims are in doubt ---- */

/* Whether the result of that entry is known to be later than the claim.
 * 1. A probe finds nothing on a node. The DC then starts the resource there.
 * 2. The result of the start is lost, as with a controller that dies, so the probe is the latest entry.
 * 3. To believe that probe would start a second copy. Only a result of a later request counts.
 * Scenario: only_a_later_result_answers_a_claim. */
static bool is_later_than(const struct history_entry *op, const xmlNode *claim)
{
    const struct history_entry entry = entry_strictly(op);
    int requested = entry.transition, claimed = xml_int_or(claim, "transition", 0);

    if (entry.status == EXEC_PENDING) {
        return false;
    }
    /* A failed half of a migration does not replace the older entry. When the failure expires, the
     * scheduler believes that older entry again (a_failed_half_of_a_migration_answers_no_claim). */
    if (task_is_migration(entry.task) && entry.rc != OCF_OK) {
        return false;
    }
    /* Within the claim's own transition, the monitor for the claimed role begins after the claimed action. */
    if (requested == claimed && entry.interval_ms > 0) {
        return op->expected == OCF_RUNNING_PROMOTED ||
               (op->expected == OCF_OK && !claim_is_for_promotion(claim));
    }
    return requested > claimed;
}

/* 1. A promoted instance is reloaded. That is recorded as a start, in place of the promotion.
 * 2. The transition is aborted before the monitor has shown the role again.
 * 3. The instance seems unpromoted, so another could be promoted. Only a call after the reload counts.
 * Scenario: a_reload_does_not_hide_a_promoted_instance. */
static bool is_hidden_by_reload(const struct pe_history *history, const struct history_entry *op)
{
    const struct history_entry entry = entry_strictly(op), latest = pe_latest_entry(history);

    return latest.task == TASK_START && !entry_is_later(&entry, &latest);
}

static bool names_role(const struct history_entry *entry)
{
    return entry->status == EXEC_DONE && rc_names_role(entry->rc);
}

/* 1. A refresh erases the history of a promoted instance.
 * 2. Its recurring monitor fails before the probe is sent, so no probe follows.
 * 3. A plain error names no role, and the instance seems unpromoted. That result does not count either.
 * Scenario: a_failed_monitor_does_not_hide_a_promoted_instance. */
static bool hides_role(const struct pe_history *history, const struct history_entry *op)
{
    const struct history_entry entry = entry_strictly(op);

    return is_hidden_by_reload(history, op) ||
           (entry.interval_ms > 0 && !names_role(&entry) && pe_latest_entry(history).xml == NULL);
}

/* 1. The probe of a promoted instance fails, and the stop that is due cannot run, as in maintenance.
 * 2. That stop holds promotions back, but not while Pacemaker is stopped on the node.
 * 3. The error names no role, so it does not count then. On a node that is online, a doubt would repeat the
 *    probe without end. A node that has left the ring is fenced for the failure.
 * Scenario: a_failed_probe_does_not_hide_a_promoted_instance. */
static bool is_hidden_by_failed_probe(const pe_rsc *r, const pe_node *n, const struct history_entry *op)
{
    const struct history_entry entry = entry_strictly(op);

    return n->pending && pe_runs_on(r, n) && entry_is_probe(&entry) && !names_role(&entry);
}

/* The history gives the resource a state there, and is later than the claim.
 * 1. Partitions number their transitions separately, so an entry from the other one can seem later.
 * 2. The DC checks that when the node joins, but only for entries under the claim's own name.
 * 3. So an entry under another name counts only if the node cannot be probed.
 * Scenario: an_answer_under_another_name_counts_only_where_no_probe_is_possible. */
static bool is_answered(pe_sched *s, const xmlNode *claim, const pe_rsc *r, const pe_node *n)
{
    const char *name = pe_clean(n) ? xml_get(claim, "rsc") : present_name(s, xml_get(claim, "rsc"), r, n);

    if (!pe_known_on(r, n)) {
        return false;
    }
    const struct pe_history *history = pe_history_on(s, n->name, name);

    pe_foreach_entry(op, history) {
        bool misses_promotion =
            claim_is_for_promotion(claim) && (hides_role(history, op) || is_hidden_by_failed_probe(r, n, op));

        if (is_later_than(op, claim) && !misses_promotion) {
            return true;
        }
    }
    return false;
}

/* The source of a migration that may still go on, or NULL.
 * 1. The source begins a live migration, and its history is lost.
 * 2. A probe or a stop on the target finds nothing, and the resource arrives afterwards.
 * 3. So no result on the target counts until the source shows that the migration has ended.
 * Scenario: no_result_on_the_target_counts_before_a_migration_has_ended. */
static pe_node *open_source(pe_sched *s, const xmlNode *claim)
{
    pe_node *source = xml_get(claim, "from") != NULL ? pe_node_by_name(s, xml_get(claim, "from")) : NULL;

    if (source == NULL) {
        return NULL;
    }
    const struct pe_history *history = pe_history_on(s, source->name, xml_get(claim, "rsc"));

    pe_foreach_entry(op, history) {
        if (claim_migration_ended(entry_strictly(op), xml_int_or(claim, "transition", 0))) {
            return NULL;
        }
    }
    return source;
}

/* While all instances of an anonymous clone run elsewhere, a node's history is read into an orphan. A probe
 * of that instance is one of the clone. Scenario: again/claim-of-surplus-instance of cluster-sim. */
static bool is_surplus_within_reach(const struct pe_doubt *doubt)
{
    pe_rsc *r = doubt->rsc;
    const pe_node *n = doubt->node;

    return is_anonymous(r) && !pe_top(r)->orphan && !pe_bundled(r) && r->running.n == 0 &&
           n->type == PE_MEMBER && pe_clean(n) && !n->pending && doubt->left_on == NULL;
}

static void add_doubt(pe_sched *s, struct pe_doubt doubt)
{
    const pe_rsc *r = doubt.rsc;

    /* nobody probes an orphan, nor what is only watched in its container */
    if ((!r->orphan || is_surplus_within_reach(&doubt)) && r->container == NULL) {
        doubt.waits_for_fencing = pe_waits_for_fencing(s, r);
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
    /* After a failed migration and a stop on its source, the resource is listed on the target but counts
     * as stopped, so nothing would stop it there
     * (the_target_of_a_failed_migration_is_probed_if_only_the_source_was_stopped). */
    shown = pe_runs_on(r, n) && r->role != ROLE_STOPPED &&
            (!claim_is_for_promotion(claim) || r->role == ROLE_PROMOTED);
    if (!shown && (source != NULL || !is_answered(s, claim, r, n))) {
        add_doubt(s, (struct pe_doubt){.claim = claim, .rsc = r, .node = n});
    }
    /* Only the source can show that the migration has ended, so it is probed too. That is needless if its
     * history has the migration as pending, because the result will come. */
    r = source != NULL ? claimed_resource(s, xml_get(claim, "rsc"), source) : NULL;
    if (r != NULL && r->arrives_from != source) {
        add_doubt(s, (struct pe_doubt){.claim = claim, .rsc = r, .node = source});
    }
}

/* ---- what was left running on a node with sbd ---- */

/* The node or guest that such an attribute of the machine is about. NULL: the guest's connection was here,
 * but its virtual machine ran elsewhere. A guest that was renamed or deleted since still runs there. */
static pe_node *place_of_left(pe_sched *s, pe_node *machine, const char *attribute)
{
    const char *name = left_running_guest(attribute);
    pe_node *guest = name != NULL ? pe_node_by_name(s, name) : NULL;

    if (guest == NULL) {
        return machine;
    }
    return pe_is_guest(guest) && own_was_left_on(s, guest->conn->container, machine) ? guest : NULL;
}

/* The attribute has the meaning of a claim, and of a second one if the resource was promoted. */
static void add_left_doubts(pe_sched *s, struct pe_doubt doubt, const char *rsc, const char *role)
{
    xmlNode *claim = xml_add(s->priv->scratch, "claim");

    xml_set(claim, "rsc", rsc);
    xml_set(claim, "node", doubt.node->name);
    doubt.claim = claim;
    add_doubt(s, doubt);
    if (role_parse(role) == ROLE_PROMOTED) {
        claim = xml_add_copy(s->priv->scratch, claim);
        xml_set(claim, "role", "Promoted");
        doubt.claim = claim;
        add_doubt(s, doubt);
    }
}

/* 1. Pacemaker is stopped on a node with sbd, and a resource runs on there.
 * 2. The node's fencing may succeed without a reset, and it releases the claims.
 * 3. So no fencing settles this doubt. The controllers delete the attribute if another device succeeds.
 * When the node is back, the attribute only has the resource probed.
 * Scenarios: what_was_left_running_*. */
static void doubt_left(pe_sched *s, pe_node *machine, struct pe_doubt doubt, const char *rsc,
                       const char *role)
{
    const pe_rsc *r = doubt.rsc;
    bool is_absent = !pe_clean(machine) || machine->pending;

    if (r == NULL || !pe_waits_for_fencing(s, r)) {
        return;
    }
    bool keeps_its_place = pe_runs_on(r, doubt.node) && !r->managed;

    if (is_absent && !keeps_its_place) {
        doubt.left_on = machine;
        add_left_doubts(s, doubt, rsc, role);
    } else if (!is_absent && doubt.node == machine && !pe_known_on(r, machine)) {
        add_left_doubts(s, doubt, rsc, role);
    }
}

/* One record of a name that is no longer configured. */
struct former {
    pe_node *machine, *place;
    const struct pe_pair *attribute;
    const char *name;
    GHashTable *doubted; /* "RESOURCE PLACE ROLE", for all records of the machine */
};

static void doubt_renamed(pe_sched *s, const struct pe_rsc_vec *resources, const struct former *former)
{
    for (uint32_t i = 0; i < resources->n; i++) {
        const pe_rsc *r = resources->v[i];

        doubt_renamed(s, &r->children, former);
        if (r->variant != PE_PRIMITIVE ||
            !own_may_be_renamed(s, r, former->machine, former->attribute->name)) {
            continue;
        }
        const char *name = is_anonymous(r) ? pe_config_id(s, r) : r->id, *role = former->attribute->value;
        struct pe_doubt doubt = {.node = former->place, .former_name = former->name};

        if (g_hash_table_add(former->doubted, g_strjoin(" ", name, former->place->name, role, NULL))) {
            doubt.rsc = claimed_resource(s, name, former->place);
            doubt_left(s, former->machine, doubt, name, role);
        }
    }
}

static void unpack_left(pe_sched *s, pe_node *machine)
{
    g_autoptr(GHashTable) doubted = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);

    for (uint32_t i = 0; i < machine->attrs.n; i++) {
        const struct pe_pair *attribute = &machine->attrs.pairs[i];
        pe_node *n = left_running_is(attribute->name) ? place_of_left(s, machine, attribute->name) : NULL;

        if (n == NULL) {
            continue;
        }
        g_autofree char *rsc = left_running_resource(attribute->name);

        if (own_left_name_is_gone(s, attribute->name)) {
            doubt_renamed(s, &s->resources,
                          &(struct former){machine, n, attribute, pe_strdup(s, rsc), doubted});
        } else {
            doubt_left(s, machine, (struct pe_doubt){.rsc = claimed_resource(s, rsc, n), .node = n}, rsc,
                       attribute->value);
        }
    }
}

void own_unpack_claims(pe_sched *s)
{
    const xmlNode *claims = claims_of(s->cib);

    if (claims == NULL) {
        return;
    }
    xml_foreach(claim, claims, "claim") {
        if (claim_counts(claim)) {
            unpack_claim(s, claim);
        }
    }
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        unpack_left(s, s->nodes.v[i]);
    }
}

/* ---- probing or fencing ---- */

bool pe_doubt_needs_fencing(const struct pe_doubt *doubt)
{
    return doubt->left_on == NULL && !pe_clean(doubt->node) && doubt->waits_for_fencing &&
           doubt->rsc->managed;
}

static bool can_probe(pe_sched *s, const struct pe_doubt *doubt)
{
    const pe_node *n = doubt->node;

    return doubt->left_on == NULL && pe_clean(n) &&
           (!pe_is_guest(n) || own_guest_is_connected(n) || pe_guest_allows_probe(s, doubt->rsc, n));
}

static bool is_required(const pe_action *a)
{
    return a != NULL && !(a->flags & (AF_OPTIONAL | AF_PSEUDO));
}

/* A probe or stop that is planned anyway will do. */
static pe_action *planned_answer(pe_sched *s, const struct pe_doubt *doubt)
{
    pe_rsc *r;

    for (uint32_t i = 0; (r = own_instance_of(s, doubt->rsc, i)) != NULL; i++) {
        pe_action *stop = pe_newest(pe_actions_of(r, TASK_STOP), doubt->node);
        pe_action *probe = pe_newest(pe_actions_of(r, TASK_MONITOR), doubt->node);

        if ((r == doubt->rsc || is_anonymous(r)) && (is_required(probe) || is_required(stop))) {
            return is_required(probe) ? probe : stop;
        }
    }
    return NULL;
}

/* Whether the machine of a guest node is stopped, unless a probe of this transition finds it. */
static bool seems_switched_off(pe_sched *s, const pe_node *guest)
{
    const pe_rsc *machine = guest->conn->container;

    for (uint32_t i = 0; i < s->doubts.n; i++) {
        if (s->doubts.v[i].rsc == machine && planned_answer(s, &s->doubts.v[i]) == NULL) {
            return false;
        }
    }
    return machine->running.n == 0;
}

/* 1. A resource starts on a node, and a cleanup erases that history.
 * 2. The node leaves before its probe. By the history it ran nothing, so nobody would fence it.
 * 3. The claim has it fenced before the resource starts elsewhere.
 * Scenario: a_claimed_node_out_of_reach_is_fenced_or_nothing_starts.
 *
 * A node in maintenance is spared. But to fence a guest whose machine is off only records that it is down
 * (a_claim_in_a_machine_that_is_off_holds_nothing_back). */
void own_fence_for_claims(pe_sched *s)
{
    for (uint32_t i = 0; i < s->doubts.n; i++) {
        const struct pe_doubt *doubt = &s->doubts.v[i];
        pe_node *n = doubt->node;

        if (doubt->left_on != NULL || !doubt->waits_for_fencing || !doubt->rsc->managed ||
            can_probe(s, doubt)) {
            continue;
        }
        if (same_name(xml_get(doubt->claim, "node"), n->name) && open_source(s, doubt->claim) != NULL) {
            continue; /* no fencing releases that claim before the migration has ended */
        }
        if (pe_is_guest(n) && (n->maintenance || !n->conn->container->managed) && seems_switched_off(s, n)) {
            n->reset_needed = true;
        } else if (!n->maintenance) {
            bool has_other_reason = n->unclean && !n->fenced_for_claims;

            pe_fence_request(s, n, pe_printf(s, "%s may be active there", xml_get(doubt->claim, "rsc")),
                             false);
            n->fenced_for_claims = !has_other_reason && !pe_is_guest(n);
        }
    }
}

/* Starts wait for probes anyway. Promotions do not, so they get that order here
 * (nothing_is_promoted_while_another_instance_may_be). */
static void probe_before(pe_sched *s, const struct pe_doubt *doubt)
{
    pe_node *target = pe_node_by_name(s, xml_get(doubt->claim, "node"));
    pe_rsc *r;

    for (uint32_t i = 0;
         claim_is_for_promotion(doubt->claim) && (r = own_instance_of(s, doubt->rsc, i)) != NULL; i++) {
        const struct pe_action_vec *promotions = pe_actions_of(r, TASK_PROMOTE);

        for (uint32_t k = 0; k < promotions->n; k++) {
            pe_link(s, doubt->answer, promotions->v[k], LF_SEQ);
        }
    }
    /* If the node left before its probe, only a fencing could settle the claim. So its shutdown waits
     * (a_claimed_node_is_probed_before_the_resource_starts_elsewhere). */
    if (target->type == PE_MEMBER && pe_clean(target) && target->shutdown) {
        pe_link(s, doubt->answer, pe_shutdown_action(s, target), LF_SEQ);
    }
}

/* 1. The administrator stops an unmanaged service by hand.
 * 2. A probe would end its recurring monitor, and none is started for an unmanaged resource that is down.
 * 3. Nothing would see the administrator start it again, and the cluster would later start a second copy.
 * So the claim adds no probe until the resource is managed again, or its node is about to leave. The cluster
 * starts nothing meanwhile. Scenario: no_probe_ends_the_monitor_of_what_an_administrator_handles. */
static bool is_in_administrators_hands(const struct pe_doubt *doubt)
{
    const pe_rsc *r = doubt->rsc;

    return !r->managed && !r->blocked && !doubt->node->maintenance && !doubt->node->shutdown;
}

void own_probe_for_claims(pe_sched *s)
{
    for (uint32_t i = 0; i < s->doubts.n; i++) {
        struct pe_doubt *doubt = &s->doubts.v[i];

        if (!can_probe(s, doubt)) {
            continue;
        }
        doubt->answer = planned_answer(s, doubt);
        if (doubt->answer == NULL && !is_in_administrators_hands(doubt)) {
            doubt->answer = pe_probe_action(s, doubt->rsc, doubt->node);
        }
        if (doubt->answer != NULL && doubt->answer->task == TASK_MONITOR) {
            doubt->answer->answers_claim = true;
            probe_before(s, doubt);
        }
    }
}

/* ---- what has to wait ---- */

/* A resource that requires fencing is ordered after the fencing of a node where it is in doubt. */
static bool is_settled(pe_sched *s, const struct pe_doubt *doubt)
{
    pe_node *n = doubt->node;

    if (doubt->left_on != NULL) {
        return false;
    }
    if (pe_is_guest(n) ? n->reset_needed : n->unclean) {
        return !doubt->waits_for_fencing || pe_can_fence(s, n);
    }
    return doubt->answer != NULL ? (doubt->answer->flags & AF_RUNNABLE) != 0 : !doubt->waits_for_fencing;
}

static void block(pe_sched *s, const struct pe_doubt *doubt, pe_rsc *r, enum pcmk_task task)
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

static void block_activation(pe_sched *s, const struct pe_doubt *doubt, pe_rsc *r)
{
    if (claim_is_for_promotion(doubt->claim)) {
        block(s, doubt, r, TASK_PROMOTE);
    } else {
        block(s, doubt, r, TASK_MIGRATE_TO);
        block(s, doubt, r, TASK_START);
    }
}

static bool is_unsettled(pe_sched *s, const struct pe_doubt *doubt)
{
    return !is_settled(s, doubt);
}

int own_count_doubted_nodes(pe_sched *s, const struct pe_doubt *like,
                            bool (*is_open)(pe_sched *, const struct pe_doubt *))
{
    g_autoptr(GHashTable) nodes = g_hash_table_new(NULL, NULL);

    for (uint32_t i = 0; i < s->doubts.n; i++) {
        const struct pe_doubt *doubt = &s->doubts.v[i];

        if (same_text(pe_config_id(s, doubt->rsc), pe_config_id(s, like->rsc)) && is_open(s, doubt) &&
            claim_is_for_promotion(doubt->claim) == claim_is_for_promotion(like->claim)) {
            g_hash_table_add(nodes, doubt->node);
        }
    }
    return (int)g_hash_table_size(nodes);
}

bool own_runs_where_left(const pe_sched *s, const pe_rsc *r)
{
    for (uint32_t i = 0; i < s->doubts.n; i++) {
        const struct pe_doubt *doubt = &s->doubts.v[i];

        if (doubt->left_on != NULL && doubt->rsc == r && pe_runs_on(r, doubt->node)) {
            return true;
        }
    }
    return false;
}

/* Whether r is active or promoted now, and this transition does not end that for good. */
static bool keeps_place(const pe_sched *s, pe_rsc *r, bool promoted)
{
    enum pcmk_role least = promoted ? ROLE_PROMOTED : ROLE_STARTED;
    const pe_action *end = pe_find_first(r, promoted ? TASK_DEMOTE : TASK_STOP, NULL);
    bool ends = r->next < least && end != NULL && !(end->flags & AF_OPTIONAL) && (end->flags & AF_RUNNABLE);

    return r->running.n > 0 && r->role >= least && !ends && !own_runs_where_left(s, r);
}

/* Each doubted instance counts against clone-max or promoted-max. Only what would exceed that limit waits
 * (a_claim_counts_as_one_instance). */
static void block_surplus(pe_sched *s, const struct pe_doubt *doubt)
{
    const struct pe_clone_data *clone = pe_top(doubt->rsc)->clone;
    bool promoted = claim_is_for_promotion(doubt->claim);
    int places =
        (promoted ? clone->promoted_max : clone->max) - own_count_doubted_nodes(s, doubt, is_unsettled);
    pe_rsc *r;

    for (uint32_t i = 0; (r = own_instance_of(s, doubt->rsc, i)) != NULL; i++) {
        places -= keeps_place(s, r, promoted);
    }
    bool is_exceeded = places < 0;

    for (uint32_t i = 0; (r = own_instance_of(s, doubt->rsc, i)) != NULL; i++) {
        bool is_new = r->next >= (promoted ? ROLE_PROMOTED : ROLE_STARTED) && !keeps_place(s, r, promoted);

        if (is_exceeded || r->assigned == doubt->node || (is_new && places == 0)) {
            block_activation(s, doubt, r);
        } else {
            places -= is_new;
        }
    }
}

/* A node that is joining or in maintenance may be neither probed nor fenced in this transition. Then
 * nothing can be ordered before the start, so it is blocked until a later decision
 * (a_recovery_waits_for_a_claimed_node_that_is_still_joining). */
void own_block_for_claims(pe_sched *s)
{
    bool any = false;

    for (uint32_t i = 0; i < s->doubts.n; i++) {
        const struct pe_doubt *doubt = &s->doubts.v[i];

        if (is_settled(s, doubt)) {
            continue;
        }
        any = true;
        if (pe_is_clone(pe_top(doubt->rsc)) &&
            (is_anonymous(doubt->rsc) || claim_is_for_promotion(doubt->claim))) {
            block_surplus(s, doubt);
        } else {
            block_activation(s, doubt, doubt->rsc);
        }
    }
    if (any) {
        pe_propagate_all(s); /* to what follows the starts of colocated resources */
    }
}
