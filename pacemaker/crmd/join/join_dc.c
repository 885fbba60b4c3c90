/* Taking members in as the DC: offers, requests, synchronisation, acknowledgement (controller.md §3.7,
 * §3.8). */
#include "pacemaker/crmd/join/join_private.h"

struct join *join_new(void)
{
    return g_new0(struct join, 1);
}

void join_free(struct join *join)
{
    xml_free(join->best_generation);
    g_free(join->best_node);
    g_free(join->mark_limit);
    g_free(join);
}

bool feature_set_ok(const char *dc, const char *joiner)
{
    int dc_major = (int)int_leading(dc, -1), joiner_major = (int)int_leading(joiner, -1);
    const char *dc_dot = dc ? strchr(dc, '.') : NULL;
    const char *joiner_dot = joiner ? strchr(joiner, '.') : NULL;

    if (dc_major < 0 || dc_major != joiner_major || dc_dot == NULL || joiner_dot == NULL) {
        return false;
    }
    return int_leading(dc_dot + 1, -1) <= int_leading(joiner_dot + 1, -1);
}

void join_log_unfinished(struct crmd *c)
{
    unsigned welcomed = join_count(c, JOIN_WELCOMED);

    if (welcomed) {
        log_warn("%u cluster node%s failed to respond to join offer", welcomed, welcomed == 1 ? "" : "s");
    } else {
        log_info("All %u cluster nodes responded to the join offer", join_count(c, JOIN_INTEGRATED));
    }
}

/* Entering S_POLICY_ENGINE: is everybody in? */
void join_count_check(struct crmd *c)
{
    unsigned finalized = join_count(c, JOIN_FINALIZED);
    unsigned confirmed = join_count(c, JOIN_CONFIRMED);
    unsigned active = peers_active_count(c->peers);

    if (finalized) {
        log_err("%u cluster nodes are still being finalized", finalized);
    } else if (confirmed > active) {
        log_err("The cluster has %u confirmed nodes but only %u active ones", confirmed, active);
        FSA_INTERNAL(c, I_ELECTION);
    } else if (confirmed < active && c->join->seq != c->peer_seq) {
        log_info("New nodes appeared during the join");
        fsa_prepend(c, C_FSA_INTERNAL, I_NODE_JOIN, NULL, __func__);
    } else if (confirmed < active) {
        log_warn("Only %u of %u active cluster nodes are eligible to run resources", confirmed, active);
    }
}

bool join_check(struct crmd *c, const char *source)
{
    if (c->join->seq != c->peer_seq) {
        if (c->peer_seq > c->join->seq_raised) {
            log_debug("%s: membership changed during join-%d: %" PRIu64 " -> %" PRIu64, source, join_round(c),
                      c->join->seq, c->peer_seq);
            c->join->seq_raised = c->peer_seq;
            fsa_prepend(c, C_FSA_INTERNAL, I_NODE_JOIN, NULL, __func__);
        }
        return false;
    }
    if (c->state == S_INTEGRATION) {
        if (join_count(c, JOIN_WELCOMED) == 0) {
            log_debug("join-%d: Integration of %u peers complete (%s)", join_round(c),
                      join_count(c, JOIN_INTEGRATED), source);
            fsa_prepend(c, C_FSA_INTERNAL, I_INTEGRATED, NULL, __func__);
            return true;
        }
    } else if (c->state == S_FINALIZE_JOIN) {
        if (!crmd_has(c, F_HAVE_CIB)) {
            return true;
        }
        if (join_count(c, JOIN_WELCOMED) == 0 && join_count(c, JOIN_INTEGRATED) == 0
            && join_count(c, JOIN_FINALIZED) == 0) {
            log_debug("join-%d: Complete (%s)", join_round(c), source);
            fsa_append(c, C_FSA_INTERNAL, I_FINALIZED, NULL, __func__);
            return true;
        }
    }
    return false;
}

/* ---- offers ---- */

static xmlNode *dc_message(struct crmd *c, const char *task, const char *node)
{
    xmlNode *msg = message_request(task, NULL, node, SYS_CRMD, SYS_DC, NULL);

    xml_set_int(msg, "join_id", join_round(c));
    xml_set_bool(msg, "dc-leaving", is_shutting_down(c));
    election_introduce(msg);
    return msg;
}

static void make_offer(peer_t *peer, void *arg)
{
    struct crmd *c = arg;

    if (!peer_active(peer)) {
        log_info("Not making join-%d offer to inactive node %s", join_round(c),
                 text_or(peer->name, "with unknown name"));
        note_absence_from_join(peer);
        return;
    }
    if (peer->name == NULL) {
        log_info("Not making join-%d offer to node %u with unknown name", join_round(c), peer->id);
        return;
    }
    c->join->seq = c->peer_seq;
    join_phase_set(c, peer, JOIN_NONE, __func__);

    xmlNode *offer XML_AUTO = dc_message(c, "join_offer", peer->name);

    xml_set(offer, "crm_feature_set", CRM_FEATURE_SET);
    watchdog_introduce(offer);
    log_info("Sending join-%d offer to %s", join_round(c), peer->name);
    c->ops.cluster_send(c->arg, peer->name, CMSG_CRMD, offer);
    join_phase_set(c, peer, JOIN_WELCOMED, __func__);
}

static void make_offer_if_new(peer_t *peer, void *arg)
{
    if (peer->join_phase <= JOIN_NONE) {
        make_offer(peer, arg);
    }
}

static void forget_phase(peer_t *peer, void *arg)
{
    join_phase_set(arg, peer, JOIN_NONE, __func__);
}

static void forget_best(struct crmd *c)
{
    g_clear_pointer(&c->join->best_node, g_free);
    xml_free(c->join->best_generation);
    c->join->best_generation = NULL;
}

void act_join_offer_all(struct crmd *c, const struct fsa_entry *entry)
{
    (void)entry;
    join_round_next(c);
    log_debug("Starting new join round join-%d", join_round(c));
    peers_foreach(c->peers, forget_phase, c);
    forget_best(c);
    fsa_timer_halt(c, CRMD_TIMER_JOIN_RETRY);
    crmd_clear_flag(c, F_HAVE_CIB | F_CIB_ASKED);
    set_dc(c, NULL, NULL);
    peers_foreach(c->peers, make_offer, c);
    log_info("Waiting on join-%d requests from %u outstanding nodes", join_round(c),
             join_count(c, JOIN_WELCOMED));
}

/* The DC's own generation must be counted in every round, or an older CIB of the newcomer looks like the best
 * one: its synchronisation is refused and costs an election. The answer to a second offer would come after
 * the round, and begin another. */
static void offer_to_self(struct crmd *c)
{
    peer_t *self = local_peer(c);

    if (self->join_phase != JOIN_WELCOMED) {
        make_offer(self, c);
    }
}

void act_join_offer_one(struct crmd *c, const struct fsa_entry *entry)
{
    const char *name = entry->msg ? xml_get(entry->msg, "src") : NULL;
    peer_t *peer = name ? peers_find(c->peers, 0, name) : NULL;

    if (entry->msg == NULL) {
        log_info("A node has appeared: offering join-%d to all nodes that have not joined yet",
                 join_round(c));
        /* who only left needs no offer; waiting for an answer to none would never end */
        c->join->seq = c->peer_seq;
        peers_foreach(c->peers, make_offer_if_new, c);
        if (join_count(c, JOIN_WELCOMED) > 0) {
            offer_to_self(c);
        }
        join_check(c, __func__);
        return;
    }
    if (peer == NULL) {
        log_err("Can't make join-%d offer because the sender is not known", join_round(c));
        return;
    }
    join_phase_set(c, peer, JOIN_NONE, __func__);
    make_offer(peer, c);
    offer_to_self(c);
    te_abort(c, SCORE_INF, DONE_RESTART, "Node join", NULL);
    log_debug("Waiting on join-%d requests from %u outstanding nodes", join_round(c),
              join_count(c, JOIN_WELCOMED));
}

/* ---- requests ---- */

int join_generation_compare(const xmlNode *a, const xmlNode *b)
{
    static const char *const parts[] = {"admin_epoch", "epoch", "num_updates"};

    for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++) {
        long long left = int_parse(xml_get(a, parts[i]), -1);
        long long right = int_parse(xml_get(b, parts[i]), -1);

        if (left != right) {
            return left < right ? -1 : 1;
        }
    }
    return 0;
}

static const char *request_fault(const struct crmd *c, const peer_t *peer, const xmlNode *generation,
                                 const char *version)
{
    if (!peer_active(peer)) {
        return "node is not active";
    }
    if (generation == NULL) {
        return "it has no CIB generation";
    }
    if (version == NULL) {
        return "it has no feature set";
    }
    if (!feature_set_ok(CRM_FEATURE_SET, version)) {
        return "its feature set is incompatible";
    }
    if (generations_cib_refused(c, peer->name)) {
        return "its CIB is the newest and cannot be used here";
    }
    return NULL;
}

static void reject(struct crmd *c, peer_t *peer, const char *fault)
{
    log_err("Rejecting join-%d request from node %s because %s", join_round(c), peer->name, fault);
    join_phase_set(c, peer, JOIN_NACK, __func__);
    expectation_step(peer, ON_REJECTED);
    if (peer_active(peer)) {            /* else the request is only late, and the node may come back */
        xmlNode *nack XML_AUTO = dc_message(c, "join_ack_nack", peer->name);

        xml_set(nack, "join_ack_nack", "false");
        c->ops.cluster_send(c->arg, peer->name, CMSG_CRMD, nack);
    }
}

static void consider_generation(struct crmd *c, const char *node, const xmlNode *generation)
{
    int compared =
        c->join->best_generation ? join_generation_compare(generation, c->join->best_generation) : 1;

    if (compared < 0 || (compared == 0 && !same_name(node, c->name))) {
        return;
    }
    replace_text(&c->join->best_node, node);
    xml_free(c->join->best_generation);
    c->join->best_generation = xml_copy(generation);
}

static void foreach_listed(struct crmd *c, const char *ids, void (*expect)(struct crmd *c, peer_t *peer))
{
    g_auto(GStrv) list = g_strsplit(text_or(ids, ""), " ", -1);

    for (size_t i = 0; list[i]; i++) {
        long long id = int_parse(list[i], 0);
        peer_t *peer = id > 0 && id <= UINT32_MAX ? peers_find(c->peers, (uint32_t)id, NULL) : NULL;

        if (peer != NULL) {
            expect(c, peer);
        }
    }
}

void act_join_process_req(struct crmd *c, const struct fsa_entry *entry)
{
    const char *name = xml_get(entry->msg, "src");
    peer_t *peer = name ? peers_find(c->peers, 0, name) : NULL;
    const xmlNode *generation = message_data(entry->msg);
    const char *version = xml_get(entry->msg, "crm_feature_set");
    long long join_id = -1;

    if (peer == NULL) {
        log_err("Ignoring join request from an unknown node");
        return;
    }
    xml_get_int(entry->msg, "join_id", &join_id);
    if (join_id != join_round(c)) {
        log_debug("Ignoring join-%lld request from %s because we are on join-%d", join_id, name,
                  join_round(c));
        join_check(c, __func__);
        return;
    }
    if (fence_voids_join_request(c, peer)) {
        log_info("Ignoring join-%lld request from %s, which has been fenced since", join_id, name);
        join_check(c, __func__);
        return;
    }

    const char *fault = request_fault(c, peer, generation, version);

    if (fault) {
        reject(c, peer, fault);
    } else {
        generations_note_request(c, name, entry->msg);
        consider_generation(c, name, generation);
        foreach_listed(c, xml_get(entry->msg, "vanished"), hear_of_vanished);
        foreach_listed(c, xml_get(entry->msg, "left-in-order"), hear_of_shutdown);
        join_phase_set(c, peer, JOIN_INTEGRATED, __func__);
        expectation_step(peer, ON_JOINED);
    }
    log_debug("%u nodes currently integrated in join-%d", join_count(c, JOIN_INTEGRATED), join_round(c));
    if (!join_check(c, __func__)) {
        log_debug("join-%d: Still waiting on %u outstanding offers", join_round(c),
                  join_count(c, JOIN_WELCOMED));
    }
}

/* ---- finalisation ---- */

static void welcome_peer(peer_t *peer, void *arg)
{
    struct crmd *c = arg;

    if (peer->join_phase != JOIN_INTEGRATED || peer->name == NULL || peer->uuid == NULL) {
        return;
    }

    xmlNode *node XML_AUTO = xml_new("node");

    xml_set(node, "id", peer->uuid);
    xml_set(node, "uname", peer->name);
    core_cib_call(c, "cib_modify", "nodes", node, CIB_SCOPE_LOCAL | CIB_QUORUM_OVERRIDE | CIB_CAN_CREATE,
                  NULL, NULL, NULL);
    if (!peer_active(peer)) {
        expectation_step(peer, ON_JOIN_BROKEN);
        join_phase_set(c, peer, JOIN_NONE, __func__); /* it will not confirm */
        return;
    }

    xmlNode *ack XML_AUTO = dc_message(c, "join_ack_nack", peer->name);

    xml_set(ack, "join_ack_nack", "true");
    /* Upstream's commands run a scheduler of their own, which knows only its own spelling of digests. */
    xml_set(ack, "new-spelling", generations_upstream_has(c, TRAIT_NEW_SPELLING) ? "true" : NULL);
    remote_hosts_add_to_welcome(c, ack);
    claims_announce(ack);
    log_debug("join-%d: ACK'ing join request from %s", join_round(c), peer->name);
    join_phase_set(c, peer, JOIN_FINALIZED, __func__);
    expectation_step(peer, ON_JOINED);
    c->ops.cluster_send(c->arg, peer->name, CMSG_CRMD, ack);
}

void join_welcome(struct crmd *c)
{
    crmd_set_flag(c, F_HAVE_CIB);
    if (!join_check(c, __func__)) {
        log_debug("Notifying %u nodes of join-%d results", join_count(c, JOIN_INTEGRATED), join_round(c));
        peers_foreach(c->peers, welcome_peer, c);
    }
}

/* Nodes read their versions at different moments, so in a busy cluster the last to answer seems to have the
 * best copy. It has only if ours is still behind it now. */
static void own_version_known(struct crmd *c, int call_id, int rc, const xmlNode *own, void *join_id)
{
    if (!crmd_has(c, F_THE_DC) || c->state != S_FINALIZE_JOIN || join_round(c) != GPOINTER_TO_INT(join_id)) {
        return;
    }
    if (rc == 0 && own != NULL) {
        consider_generation(c, c->name, own);
    }
    if (same_name(c->join->best_node, c->name)) {
        crmd_set_flag(c, F_HAVE_CIB);
        join_sync(c, c->name);
        return;
    }
    log_notice("Restarting the join: the copy of %s may lack the history of nodes that are in already",
               c->join->best_node);
    FSA_INTERNAL(c, I_ELECTION);
}

static bool has_left(const struct crmd *c, const char *node)
{
    const peer_t *peer = peers_find(c->peers, 0, node);

    return peer == NULL || !peer_active(peer);
}

void act_join_finalize(struct crmd *c, const struct fsa_entry *entry)
{
    unsigned integrated = join_count(c, JOIN_INTEGRATED);
    const char *source = c->name;

    (void)entry;
    if (join_count(c, JOIN_WELCOMED)) {
        log_debug("Waiting on join-%d requests from %u nodes", join_round(c), join_count(c, JOIN_WELCOMED));
        return;
    }
    if (integrated == 0) {
        join_check(c, __func__);
        return;
    }
    crmd_clear_flag(c, F_HAVE_CIB);
    if (c->join->best_node == NULL || same_name(c->join->best_node, c->name)) {
        crmd_set_flag(c, F_HAVE_CIB);
    } else if (has_left(c, c->join->best_node)) {
        log_notice("Restarting the join: %s, which has the newest CIB, has left", c->join->best_node);
        FSA_INTERNAL(c, I_ELECTION);
        return;
    } else if (join_count(c, JOIN_CONFIRMED) > 0) {
        core_cib_call(c, "cib_query", NULL, NULL, CIB_SCOPE_LOCAL | CIB_NO_CHILDREN, own_version_known,
                      GINT_TO_POINTER(join_round(c)), NULL);
        return;
    }
    if (!crmd_has(c, F_HAVE_CIB)) {
        char *text = xml_text(c->join->best_generation);

        source = c->join->best_node;
        crmd_set_flag(c, F_CIB_ASKED);
        log_notice("Finalizing join-%d for %u node%s (sync'ing CIB from %s)", join_round(c), integrated,
                   integrated == 1 ? "" : "s", source);
        log_notice("Requested CIB version: %s", text);
        free(text);
    } else {
        log_debug("Finalizing join-%d for %u nodes (using our CIB)", join_round(c), integrated);
    }
    join_sync(c, source);
}

/* ---- confirmation ---- */

static void history_stored(struct crmd *c, int call_id, int rc, const xmlNode *output, void *node)
{
    (void)output;
    if (rc < 0) {
        log_err("join-%d node history update for %s failed: %s | call=%d", join_round(c), (const char *)node,
                pcmk_strerror(rc), call_id);
        FSA_ERROR(c, I_ERROR);
        return;
    }
    log_debug("join-%d node history update for %s complete | call=%d", join_round(c), (const char *)node,
              call_id);
    join_check(c, __func__);
}

static void store_history(struct crmd *c, const char *node, const xmlNode *state)
{
    bool locked = option_true(c, "shutdown-lock");

    erase_node_state(c, node, locked ? STATE_LRM_UNLOCKED : STATE_LRM, CIB_SCOPE_LOCAL);
    core_cib_call(c, "cib_modify", "status", state, CIB_SCOPE_LOCAL | CIB_QUORUM_OVERRIDE | CIB_CAN_CREATE,
                  history_stored, g_strdup(node), g_free);
}

void act_join_process_ack(struct crmd *c, const struct fsa_entry *entry)
{
    const char *task = xml_get(entry->msg, "crm_task");
    const char *name = xml_get(entry->msg, "src");
    peer_t *peer = name ? peers_find(c->peers, 0, name) : NULL;
    long long join_id = -1;

    if (!same_text(task, "join_confirm") || peer == NULL) {
        return;
    }
    if (xml_get_int(entry->msg, "join_id", &join_id) != 0) {
        log_warn("Ignoring join confirmation from %s without join_id", name);
        return;
    }
    if (peer->join_phase != JOIN_FINALIZED) {
        log_info("Ignoring out-of-sequence join-%lld confirmation from %s (currently %s)", join_id, name,
                 join_phase_text(peer->join_phase));
        return;
    }
    if (join_id != join_round(c)) {
        log_err("Rejecting join-%lld confirmation from %s because currently on join-%d", join_id, name,
                join_round(c));
        join_phase_set(c, peer, JOIN_NACK, __func__);
        return;
    }
    join_phase_set(c, peer, JOIN_CONFIRMED, __func__);
    dc_version_node_joined(c, name, entry->msg);
    claims_merge(c, entry->msg);
    if (same_name(name, c->name)) {
        xmlNode *state XML_AUTO = history_node_state(c);

        store_history(c, name, state);
    } else if (xml_is(message_data(entry->msg), "node_state")) {
        store_history(c, name, message_data(entry->msg));
    } else {
        log_warn("join-%d confirmation from %s has no node history", join_round(c), name);
        join_check(c, __func__);
    }
}
