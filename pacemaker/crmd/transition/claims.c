/* When the DC makes and releases claims. The rules have the numbers of doc/design/claims.md. */
#include "pacemaker/crmd/transition/claims.h"
#include "lib/common/config/claim.h"
#include "lib/common/must_hold.h"
#include "lib/common/config/node_state.h"
#include "lib/common/op_key.h"
#include "lib/common/config/connection.h"

/* So many released claims stay in the CIB: always, and while a lost node may still remember them. */
#define RELEASED_KEPT 100u
#define RELEASED_KEPT_FOR_LOST 10000u

/* A fence device does no harm where it is twice, and a connection ends with its controller. */
static bool needs_claims(const xmlNode *rsc)
{
    return xml_id(rsc) != NULL && !same_text(xml_get(rsc, "class"), "stonith") && !xml_is_connection(rsc);
}

/* All that has been requested so far has this number or a lower one. */
static int last_transition(const struct crmd *c)
{
    return c->te->next_transition - 1;
}

/* ---- rule 6: the scheduler says what a claim names ---- */

static struct claim *find_by_id(const struct crmd *c, const xmlNode *xml)
{
    struct claim *claim =
        claim_is_valid(xml) ? claims_at(c, xml_get(xml, "rsc"), xml_get(xml, "node")) : NULL;

    while (claim != NULL && strcmp(claim->id, xml_id(xml)) != 0) {
        claim = claim->next;
    }
    return claim;
}

static void correct_names(struct crmd *c, const xmlNode *graph)
{
    xml_foreach(xml, graph, CLAIM_MISNAMED) {
        struct claim *claim = find_by_id(c, xml), renamed;

        if (claim == NULL) {
            continue;
        }
        renamed = *claim;
        renamed.rsc = (char *)xml_get(xml, "name");
        if (renamed.rsc != NULL) {
            log_info("Renaming the claim for %s on %s to %s", claim->rsc, claim->node, renamed.rsc);
            claim_make(c, &renamed);
        } else {
            log_info("Dropping the claim for %s on %s: the resource was removed", claim->rsc, claim->node);
        }
        claim_release(c, claim, renamed.rsc != NULL ? "it is renamed" : "the resource was removed");
    }
}

/* ---- rule 1: claim first ---- */

/* False: the action activates nothing. */
static bool claim_for(const struct crmd *c, const struct te_action *action, struct claim *wanted)
{
    const xmlNode *rsc = xml_first(action->xml, "primitive");
    bool migrates = action->task == TASK_MIGRATE_TO;

    *wanted = (struct claim){
        .rsc = (char *)xml_id(rsc),
        .node = (char *)(migrates ? te_meta(action, "CRM_meta_migrate_target") : te_node(action)),
        .from = (char *)(migrates ? te_node(action) : NULL),
        .promoted = action->task == TASK_PROMOTE,
        .transition = c->te->graph->id,
    };
    return action->type == TE_RSC && (migrates || wanted->promoted || action->task == TASK_START) &&
           wanted->node != NULL && needs_claims(rsc);
}

static struct claim *find_own(const struct crmd *c, const struct claim *wanted)
{
    for (struct claim *claim = claims_at(c, wanted->rsc, wanted->node); claim != NULL; claim = claim->next) {
        if (claim->serial > 0 && claim->transition == wanted->transition &&
            claim->promoted == wanted->promoted && same_text(claim->from, wanted->from)) {
            return claim;
        }
    }
    return NULL;
}

bool claims_allow(struct crmd *c, const struct te_action *action)
{
    struct claim wanted, *claim;

    if (!claim_for(c, action, &wanted)) {
        return true;
    }
    claim = find_own(c, &wanted);
    if (claim == NULL) {
        claim = claim_make(c, &wanted);
        claim->unused = true;
    }
    return claim->serial <= c->te->claims->stored;
}

/* Not for a remote node: it may never be connected, and would be fenced for the claim if the DC were lost.
 * Nor for a migration, whose claim a stop or probe of its source would take for ended before it has begun.
 * Nor where the resource is not to be probed: the next DC would probe it there, before what it needs. */
static void claim_ahead(struct te_action *action, void *c)
{
    const xmlNode *synapse = action->xml->parent->parent;

    if (!action->executed && action->synapse->held_by == NULL && !xml_get_true(synapse, CLAIM_WHEN_READY) &&
        xml_get(action->xml, "router_node") == NULL && action->task != TASK_MIGRATE_TO) {
        claims_allow(c, action);
    }
}

void claims_graph_begins(struct crmd *c)
{
    correct_names(c, c->te->graph->xml);
    graph_foreach(c->te->graph, claim_ahead, c);
}

void claims_action_sent(struct crmd *c, const struct te_action *action)
{
    struct claim wanted, *claim;

    if (claim_for(c, action, &wanted)) {
        claim = find_own(c, &wanted);
        must_hold(claim != NULL && claim->serial <= c->te->claims->stored,
                  "%s is sent before the CIB has a claim for %s on %s", text_or(te_key(action), "?"),
                  wanted.rsc, wanted.node);
        claim->unused = false;
    }
}

static void release_unused(struct crmd *c)
{
    g_autoptr(GPtrArray) all = claims_all(c);

    for (guint i = 0; i < all->len; i++) {
        if (((struct claim *)all->pdata[i])->unused) {
            claim_release(c, all->pdata[i], "its action was not sent");
        }
    }
}

void claims_graph_ends(struct crmd *c)
{
    release_unused(c);
    claims_write(c);
}

/* ---- rule 2: only later evidence releases ---- */

static bool shows_stopped(const xmlNode *op)
{
    const struct history_entry entry = entry_of(op);

    return entry_shows(&entry) == SHOWS_STOPPED;
}

static bool shows_unpromoted(const xmlNode *op)
{
    const struct history_entry entry = entry_of(op);

    return (entry.task == TASK_DEMOTE || entry.task == TASK_MONITOR) && entry.status == EXEC_DONE &&
           entry.rc == OCF_OK;
}

static bool releases(const xmlNode *op, const struct claim *claim)
{
    bool later = claim->counted && entry_of(op).transition > claim->transition;

    return later && claim->from == NULL && xml_int_or(op, "interval", 0) == 0 &&
           (shows_stopped(op) || (claim->promoted && shows_unpromoted(op)));
}

/* ---- rule 3: a migration ends first ---- */

/* The same claim, for which nothing counts that has been requested so far. */
static struct claim *renew(struct crmd *c, struct claim *claim, const char *from, const char *why)
{
    struct claim like = *claim;

    like.from = (char *)from;
    like.transition = last_transition(c);
    struct claim *renewed = claim_make(c, &like);

    claim_release(c, claim, why);
    return renewed;
}

/* The target is alive although it has left the ring. So it is cut off, or has booted again. */
static bool has_reached_lost_node(const struct crmd *c, const struct claim *claim, const xmlNode *op)
{
    const peer_t *target = peers_find(c->peers, 0, claim->node);

    if (op == NULL || target == NULL || peer_active(target)) {
        return false;
    }
    const struct history_entry entry = entry_of(op);

    return entry.task == TASK_MIGRATE_TO && entry.status == EXEC_DONE && entry.rc == OCF_OK;
}

/* op NULL: the source is fenced. Returns whether a migration has ended. */
static bool end_migrations(struct crmd *c, const char *source, const char *rsc, const xmlNode *op)
{
    g_autoptr(GPtrArray) all = g_ptr_array_copy(c->te->claims->migrating, NULL, NULL);
    bool any = false;

    for (guint i = 0; i < all->len; i++) {
        struct claim *claim = all->pdata[i];

        if (!same_name(claim->from, source) || claim->unused) {
            continue;
        }
        if (op == NULL || (claim->counted && strcmp(claim->rsc, rsc) == 0 &&
                           claim_migration_ended(entry_of(op), claim->transition))) {
            struct claim *renewed = renew(c, claim, NULL, "the migration has ended");

            renewed->arrived_ms = has_reached_lost_node(c, renewed, op) ? c->ops.mono_ms(c->arg) : 0;
            any = true;
        }
    }
    return any;
}

/* What this transition has asked the target, it may have asked before the resource arrived. */
static void decide_again(struct crmd *c)
{
    te_abort(c, SCORE_INF, DONE_RESTART, "Interrupted live migration ended", NULL);
}

/* Whether the result of a migrate_to also ends a migration of an earlier transition from that node.
 * 1. A migration is claimed, but a controller ends before it begins.
 * 2. The resource then migrates to another node. Only that result shows that the first migration is over.
 * 3. The first target is now due for a probe, which no other event would bring about.
 * Shown by cluster-sim --sweep 0 --every 1. */
static bool ends_earlier_migration(const struct crmd *c, const char *source, const char *rsc,
                                   const xmlNode *op)
{
    for (guint i = 0; i < c->te->claims->migrating->len; i++) {
        const struct claim *claim = c->te->claims->migrating->pdata[i];

        if (same_name(claim->from, source) && same_text(claim->rsc, rsc) &&
            claim->transition < entry_of(op).transition) {
            return true;
        }
    }
    return false;
}

void claims_result(struct crmd *c, const xmlNode *op, const char *node)
{
    g_autofree char *rsc = NULL;
    struct op_key parts;

    if (!op_key_parse(xml_get(op, "operation_key"), &parts) || parts.interval_ms != 0) {
        return;
    }
    rsc = g_strndup(parts.rsc, parts.rsc_length);
    bool is_of_earlier = ends_earlier_migration(c, node, rsc, op);
    bool any_ended = end_migrations(c, node, rsc, op);

    if (any_ended && entry_of(op).task != TASK_MIGRATE_TO) {
        decide_again(c);
    } else if (any_ended && is_of_earlier) {
        te_schedule_again(c, "An earlier live migration has ended");
    }
    for (struct claim *claim = claims_at(c, rsc, node), *next; claim != NULL; claim = next) {
        next = claim->next;
        if (releases(op, claim)) {
            claim_release(c, claim, xml_get(op, "operation"));
        }
    }
}

void claims_node_left(struct crmd *c, const char *node)
{
    g_autoptr(GPtrArray) all = claims_all(c);

    for (guint i = 0; i < all->len; i++) {
        if (same_name(((const struct claim *)all->pdata[i])->node, node)) {
            te_abort(c, SCORE_INF, DONE_RESTART, "A node with a claim has left", NULL);
            return;
        }
    }
}

static bool is_unsent_stop_on(struct te_action *action, const void *node)
{
    return action->type == TE_RSC && !action->executed && action->synapse->held_by == NULL &&
           action->task == TASK_STOP && same_name(te_node(action), node);
}

/* Whether the transition has yet to stop each resource on the target to which it was migrating from there. */
static bool will_stop_arrivals(const struct crmd *c, const char *source)
{
    for (guint i = 0; i < c->te->claims->migrating->len; i++) {
        const struct claim *claim = c->te->claims->migrating->pdata[i];

        if (same_name(claim->from, source) && !claim->unused &&
            graph_find_of(c->te->graph, claim->rsc, is_unsent_stop_on, claim->node) == NULL) {
            return false;
        }
    }
    return true;
}

/* A stop that follows the fencing settles the target, and no probe can replace it: an agent calls a
 * half-received guest running. So that transition goes on, and the next decision only releases the claim. */
static void end_migrations_of_fenced(struct crmd *c, const char *source)
{
    bool is_settled = will_stop_arrivals(c, source);

    if (!end_migrations(c, source, NULL, NULL)) {
        return;
    }
    if (is_settled) {
        te_schedule_again(c, "The source of a live migration is fenced");
    } else {
        decide_again(c);
    }
}

/* 1. An administrator fences the target of a migration, and the fence agent is slow to answer.
 * 2. The target boots, and the resource arrives. The DC asks for another fencing.
 * 3. The fencer merges that request with the first, so both succeed without another power cut.
 * So the claim stays until the next decision, whose request for a fencing is a new one.
 * Scenario: migration/arrives-before-answer. */
void claims_fencing_began(struct crmd *c, const char *node, long long began_ms)
{
    g_autoptr(GPtrArray) all = claims_all(c);

    for (guint i = 0; i < all->len; i++) {
        struct claim *claim = all->pdata[i];

        if (same_name(claim->node, node) && claim->arrived_ms > 0 && began_ms < claim->arrived_ms) {
            claim->outlasts = true;
        }
    }
}

void claims_node_fenced(struct crmd *c, const char *node)
{
    g_autoptr(GPtrArray) all = claims_all(c);

    for (guint i = 0; i < all->len; i++) {
        struct claim *claim = all->pdata[i];
        bool may_yet_arrive = claim->from != NULL && !claim->unused; /* when the node has booted again */

        if (same_name(claim->node, node) && !may_yet_arrive && !claim->outlasts) {
            claim_release(c, claim, "the node is fenced");
        }
    }
    /* else the next DC finds that the source is gone */
    if (crmd_has(c, F_THE_DC) && c->te->graph != NULL && !c->te->graph->complete) {
        end_migrations_of_fenced(c, node);
    }
    claims_write(c);
}

/* ---- before each decision ---- */

struct review {
    struct crmd *c;
    GHashTable *states;    /* node -> node_state */
    GHashTable *histories; /* node_state -> (resource -> lrm_resource), made when needed */
    bool lost_node;        /* one that has not been fenced */
};

static bool is_reachable(const xmlNode *state)
{
    return xml_get_true(state, "remote_node") ? node_state_is_member(state)
                                              : node_state_controller_online(state);
}

static xmlNode *histories_of(const xmlNode *state)
{
    return xml_first(xml_first(state, "lrm"), "lrm_resources");
}

static const xmlNode *history_of(struct review *review, const char *rsc, const char *node)
{
    const xmlNode *state = g_hash_table_lookup(review->states, node);
    GHashTable *index = state != NULL ? g_hash_table_lookup(review->histories, state) : NULL;

    if (state != NULL && index == NULL) {
        index = g_hash_table_new(g_str_hash, g_str_equal);
        g_hash_table_insert(review->histories, (gpointer)state, index);
        xml_foreach(history, histories_of(state), "lrm_resource") {
            g_hash_table_insert(index, (gpointer)text_or(xml_id(history), ""), history);
        }
    }
    return index != NULL ? g_hash_table_lookup(index, rsc) : NULL;
}

/* Rule 4. Another copy of the CIB has other transition numbers, so what comes from there counts from now. */
static unsigned merge_stored(struct crmd *c, const xmlNode *stored)
{
    g_autoptr(GPtrArray) all = NULL;
    unsigned released = 0;

    xml_foreach(xml, stored, "claim") {
        struct claim *claim = claim_learn(c, xml);

        released += claim_is_released(xml);
        if (claim != NULL) {
            claim->in_cib = claim->counted = true;
            te_number_pass(c, claim->transition, claim->serial > 0);
        }
    }
    xml_foreach(xml, xml_first(c->te->claims->update, "claims"), "claim") {
        struct claim *claim = claim_learn(c, xml);

        if (claim != NULL) {
            claim->in_cib = true;
        }
    }
    all = claims_all(c);
    for (guint i = 0; i < all->len; i++) {
        struct claim *claim = all->pdata[i];

        if (claim->in_cib) {
            claim->in_cib = false;
        } else {
            log_info("Restoring the claim for %s on %s, which the CIB has lost", claim->rsc, claim->node);
            renew(c, claim, claim->from, "it is replaced");
        }
    }
    return released;
}

static bool has_ended(struct review *review, const struct claim *claim)
{
    const xmlNode *source = g_hash_table_lookup(review->states, claim->from);

    xml_foreach(op, history_of(review, claim->rsc, claim->from), "lrm_rsc_op") {
        if (claim_migration_ended(entry_of(op), claim->transition)) {
            return true;
        }
    }
    /* A source loses its own claim when it is fenced. Without fencing its loss has to do. */
    return !is_reachable(source) && (claims_at(review->c, claim->rsc, claim->from) == NULL ||
                                     !option_true(review->c, "fencing-enabled"));
}

/* A node that has joined may bring entries from another partition, whose higher numbers do not prove that
 * they are later. It can be probed again. */
static bool may_be_from_apart(const struct review *review, const struct claim *claim, const xmlNode *op)
{
    const char *key = text_or(xml_get(op, "transition-key"), "");
    bool both_own = claim->serial > 0 && strstr(key, review->c->te->uuid) != NULL;

    return !both_own && is_reachable(g_hash_table_lookup(review->states, claim->node));
}

static void review_claim(struct review *review, struct claim *claim)
{
    struct crmd *c = review->c;
    const xmlNode *history = history_of(review, claim->rsc, claim->node);

    claim->outlasts = false;
    if (!node_known(c, claim->node)) {
        claim_release(c, claim, "the node was removed");
        return;
    }
    if (claim->from != NULL && has_ended(review, claim)) {
        renew(c, claim, NULL, "the migration has ended");
        return;
    }
    xml_foreach(op, history, "lrm_rsc_op") {
        if (!releases(op, claim)) {
            continue;
        }
        if (may_be_from_apart(review, claim, op)) {
            renew(c, claim, NULL, "it is replaced");
        } else {
            claim_release(c, claim, xml_get(op, "operation"));
        }
        return;
    }
}

static bool has_claim_as(const struct crmd *c, const struct claim *like)
{
    const struct claim *claim = claims_at(c, like->rsc, like->node);

    while (claim != NULL && claim->promoted != like->promoted) {
        claim = claim->next;
    }
    return claim != NULL;
}

/* What a probe has found, or a DC without claims has begun, is claimed as well. */
static void claim_found(struct crmd *c, const xmlNode *history, const char *node)
{
    const struct history_entry latest = entry_latest(history);
    const xmlNode *op = latest.xml;
    bool promoted = entry_shows(&latest) == SHOWS_PROMOTED;
    bool active = promoted || entry_shows(&latest) == SHOWS_ACTIVE;
    int requested;
    struct claim found = {.rsc = (char *)xml_id(history), .node = (char *)node};

    if (!active || !needs_claims(history)) {
        return;
    }
    requested = entry_of(op).transition;
    found.transition = requested >= 0 ? MIN(requested, last_transition(c)) : last_transition(c);
    if (!has_claim_as(c, &found)) {
        struct claim target = found;

        claim_make(c, &found);
        target.node = (char *)xml_get(op, "migrate_target");
        target.from = found.node;
        if (latest.task == TASK_MIGRATE_TO && target.node != NULL) {
            claim_make(c, &target);
        }
    }
    found.promoted = true;
    if (promoted && !has_claim_as(c, &found)) {
        claim_make(c, &found);
    }
}

static void review_all(struct review *review, const xmlNode *status)
{
    g_autoptr(GPtrArray) all = NULL;

    xml_foreach(state, status, "node_state") {
        const char *node = xml_get(state, "uname");
        const xmlNode *histories = is_reachable(state) ? histories_of(state) : NULL;

        if (node == NULL) {
            continue;
        }
        g_hash_table_insert(review->states, g_strdup(node), state);
        review->lost_node |= !is_reachable(state) && same_text(xml_get(state, "expected"), "member");
        xml_foreach(history, histories, "lrm_resource") {
            claim_found(review->c, history, node);
        }
    }
    all = claims_all(review->c);
    for (guint i = 0; i < all->len; i++) {
        review_claim(review, all->pdata[i]);
    }
}

static void add_promotions(xmlNode *claims, const xmlNode *from)
{
    xml_foreach(record, from, CLAIM_WAS_PROMOTED) {
        xml_add_copy(claims, record);
    }
}

void claims_review(struct crmd *c, xmlNode *cib)
{
    struct review review = {
        .c = c,
        .states = name_table(NULL),
        .histories = g_hash_table_new_full(NULL, NULL, NULL, (GDestroyNotify)g_hash_table_destroy),
    };
    xmlNode *status = xml_first(cib, "status"), *claims;
    g_autoptr(GPtrArray) all = NULL;
    unsigned released;

    release_unused(c);
    released = merge_stored(c, claims_of(cib));
    review_all(&review, status);
    if (released > (review.lost_node ? RELEASED_KEPT_FOR_LOST : RELEASED_KEPT)) {
        core_cib_call(c, "cib_delete", "/cib/status/claims/claim[@released]", NULL,
                      CIB_QUORUM_OVERRIDE | CIB_XPATH | CIB_MULTIPLE, NULL, NULL, NULL);
    }
    xmlNode *stored = xml_first(status, "claims");

    all = claims_all(c);
    if (status != NULL) { /* even without a claim: the scheduler then orders probes for this DC's guarantee */
        claims = xml_add(status, "claims");
        xml_set(claims, "dc", c->uuid);
        for (guint i = 0; i < all->len; i++) {
            claim_add_xml(claims, all->pdata[i]);
        }
        add_promotions(claims, claims_of(cib));
        add_promotions(claims, xml_first(c->te->claims->update, "claims"));
    }
    xml_free(stored);
    claims_write(c);
    g_hash_table_destroy(review.states);
    g_hash_table_destroy(review.histories);
}
