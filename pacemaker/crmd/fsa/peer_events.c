/* Changes of quorum, of the membership and of single peers, and what each means for the parts
 * (controller.md §2). */
#include "lib/common/config/cluster_options.h"
#include "pacemaker/crmd/fsa/fsa_private.h"

/* ---- quorum and membership ---- */

void update_quorum(struct crmd *c, bool quorate, bool force)
{
    bool changed = quorate != c->quorate;

    c->quorate = quorate;
    c->ever_quorate = c->ever_quorate || quorate;
    if (!quorate && c->ever_quorate && quorum_policy_fences(option_text(c, "no-quorum-policy")) &&
        c->ops.have_watchdog(c->arg)) {
        log_crit("Quorum lost and no-quorum-policy is %s: panicking this host",
                 option_text(c, "no-quorum-policy"));
        c->ops.panic(c->arg);
        return;
    }
    if (!crmd_has(c, F_THE_DC) || !(force || changed)) {
        return;
    }

    xmlNode *cib XML_AUTO = xml_new("cib");

    xml_set(cib, "have-quorum", quorate ? "1" : "0");
    xml_set(cib, "dc-uuid", c->uuid);
    claims_take_over(c, cib);
    log_debug("Updating quorum status to %s", quorate ? "true" : "false");
    core_cib_call(c, "cib_modify", "cib", cib, CIB_SCOPE_LOCAL | CIB_QUORUM_OVERRIDE, cib_check_error,
                  (void *)"Quorum update", NULL);
    if (!changed) {
        return;
    }
    if (quorate) {
        erase_lost_attributes(c);
        te_delayed_abort(c, "Quorum gained", 5000);
    } else {
        te_abort(c, SCORE_INF, DONE_RESTART, "Quorum lost", NULL);
    }
}

static void check_lost_peer(peer_t *peer, void *arg)
{
    struct crmd *c = arg;

    if (peer_active(peer)) {
        return;
    }
    join_phase_set(c, peer, JOIN_NONE, __func__);
    if (same_name(peer->name, c->name)) {
        log_err("We're not part of the cluster anymore");
        fsa_append(c, C_FSA_INTERNAL, I_ERROR, NULL, __func__);
    } else if (!crmd_has(c, F_THE_DC) && c->dc && same_name(peer->name, c->dc)) {
        log_warn("Our DC node (%s) left the cluster", peer->name);
        fsa_append(c, C_FSA_INTERNAL, I_ELECTION, NULL, __func__);
    }
    if (c->state == S_INTEGRATION || c->state == S_FINALIZE_JOIN) {
        join_check(c, __func__);
    }
    if (peer->uuid) {
        te_fail_incompletable(c, peer->uuid);
    }
}

static void post_membership(struct crmd *c, uint64_t sequence)
{
    c->peer_seq = sequence;
    peers_foreach(c->peers, check_lost_peer, c);
    crmd_set_flag(c, F_MEMBERSHIP);
    if (crmd_has(c, F_THE_DC)) {
        write_node_states(c, UPDATE_CLUSTER | UPDATE_PEER | UPDATE_EXPECTED, __func__);
    }
    fsa_add_actions(c, A_ELECTION_CHECK);
    send_noop(c);
}

void crmd_quorum(crmd_t *c, bool quorate, uint64_t ring_seq)
{
    if (c->stopped) {
        return;
    }
    update_quorum(c, quorate, false);
    if (!c->stopped) {
        note_quorate_peers(c);
        post_membership(c, ring_seq);
        watchdog_quorum_reported(c);
    }
}

/* ---- changes of single peers (§2.4) ---- */

static bool state_changed(struct crmd *c, peer_t *peer, enum peer_state old)
{
    static const char *const words[] = {"unset", "member", "lost"};

    log_info("%s node %s is now %s (was %s)", peer->remote ? "Remote" : "Cluster", peer->name,
             text_or(peer_state_text(peer), "unset"), words[old]);
    if (peer->state != PEER_MEMBER && !peer->remote) {
        elect_peer_lost(c, peer->name);
    }
    alert_node(c, peer);
    return peer->state == PEER_MEMBER;
}

static int alive_score(const peer_t *peer)
{
    if (peer->remote) {
        return peer->state == PEER_MEMBER ? 1 : -1;
    }
    if (peer_active(peer)) {
        return 1;
    }
    return peer->state != PEER_MEMBER && !(peer->processes & PEER_PROC_CPG) ? -1 : 0;
}

static unsigned orderly_down(struct crmd *c, peer_t *peer, struct te_action *down, int alive)
{
    unsigned flags = 0;

    if (!peer->remote) {
        flags = UPDATE_JOIN | UPDATE_EXPECTED;
        join_phase_set(c, peer, JOIN_NONE, __func__);
        expectation_step(peer, ON_SHUTDOWN);
        join_check(c, __func__);
    }
    if (alive < 0) {
        log_notice("do_shutdown of peer %s is complete | action=%d", peer->name, te_id(down));
        te_confirm(c, down);
        claims_node_left(c, peer->name);
        te_trigger(c);
    } else {
        log_info("do_shutdown of peer %s in progress", peer->name);
    }
    /* A probe that waits for other actions has not kept the node, and would get no answer. */
    if (alive <= 0 && !peer->remote) {
        te_fail_incompletable(c, peer->uuid);
    }
    return flags;
}

static void unexpected_down(struct crmd *c, peer_t *peer)
{
    if (te_has_run(c)) {
        log_warn("Stonith/shutdown of node %s was not expected", peer->name);
    } else {
        log_info("Stonith/shutdown of node %s is unknown to the current DC", peer->name);
    }
    if (!peer->remote) {
        join_phase_set(c, peer, JOIN_NONE, __func__);
        join_check(c, __func__);
    }
    te_abort(c, SCORE_INF, DONE_RESTART, "Node failure", NULL);
    if (peer->uuid) {
        te_fail_incompletable(c, peer->uuid);
    }
}

/* A graph keeps its fencing until the next decision, and by then the node may have returned. No decision
 * comes while the join waits for a controller that has ended. But a node that was back before the result may
 * be about to lose its power: if its next controller joined at once, it would be fenced again. So its offer
 * stays, and that controller gets a new one only when it asks. */
static void fencing_target_changed(struct crmd *c, peer_t *peer)
{
    bool owes_answer = peer->join_phase == JOIN_WELCOMED || peer->join_phase == JOIN_FINALIZED;

    log_info("Node return implies fencing of %s is in progress or done", peer->name);
    if (owes_answer && !peer_active(peer)) {
        log_info("Node %s has left during its join", peer->name);
        if (peer->join_phase == JOIN_FINALIZED || !fence_counted_as_reboot(c, peer)) {
            join_phase_set(c, peer, JOIN_NONE, __func__);
        }
        join_check(c, __func__);
    }
    /* The decision that is being made may have the node as pending, so that starts wait for probes there. */
    if (!peer->remote && peer->state == PEER_LOST && c->state == S_POLICY_ENGINE) {
        te_abort(c, SCORE_INF, DONE_RESTART, "Fenced node has left", NULL);
    }
}

/* What the DC does about any change of a peer. */
static void dc_peer_changed(struct crmd *c, peer_t *peer, bool appeared)
{
    struct te_action *down = peer->uuid ? te_find_downed(c, peer->uuid) : NULL;
    int alive = alive_score(peer);
    unsigned flags = UPDATE_PEER;

    if (appeared && alive > 0 && !peer->remote) {
        fsa_prepend(c, C_FSA_INTERNAL, I_NODE_JOIN, NULL, "peer_update_callback");
    }
    if (down) {
        enum pcmk_task task = te_task(down);

        if (task == TASK_STONITH) {
            fencing_target_changed(c, peer);
        } else if (!appeared && task == TASK_SHUTDOWN) {
            flags |= orderly_down(c, peer, down, alive);
        }
    } else if (!appeared) {
        unexpected_down(c, peer);
    }
    if (peer->remote) {
        flags |= UPDATE_CLUSTER;
        if (appeared) {
            te_remote_integrated(c);
        }
    }

    xmlNode *status XML_AUTO = xml_new("status");

    if (node_state_add(c, status, peer, flags, "peer_update_callback")) {
        core_cib_call(c, "cib_modify", "status", status, CIB_QUORUM_OVERRIDE | CIB_CAN_CREATE,
                      cib_check_error, (void *)"Update of a node state", NULL);
    }
}

/* One hello to all serves every peer that joins the group before it is delivered. */
static void greet_peer(struct crmd *c, const peer_t *peer, uint32_t old)
{
    if (!crmd_has(c, F_THE_DC) && (peer->processes & PEER_PROC_CPG) && !(old & PEER_PROC_CPG) && peer->name &&
        !same_name(peer->name, c->name) && crmd_has(c, F_HA_CONNECTED) && !c->machine->hello_under_way) {
        XML_AUTO xmlNode *hello = message_request("hello", NULL, NULL, SYS_CRMD, SYS_CRMD, NULL);

        watchdog_introduce(hello);
        election_introduce(hello);
        c->machine->hello_under_way = true;
        c->ops.cluster_send(c->arg, NULL, CMSG_CRMD, hello);
    }
}

void peer_changed(peers_t *peers, enum peer_change what, peer_t *peer, enum peer_state old_state,
                  uint32_t old_processes, void *arg)
{
    struct crmd *c = arg;
    bool appeared = false;

    (void)peers;
    if (c->stopped || what == PEER_REMOVED) {
        return;
    }
    node_times_note(c, peer);
    if (!peer->remote) {
        crmd_set_flag(c, F_PEER_DATA);
        if (what == PEER_PROCESSES) {
            greet_peer(c, peer, old_processes);
        } else if (what == PEER_STATE) {
            review_lost_at_start(c, peer);
        }
    }
    if (peer->name == NULL) {
        return;
    }
    switch (what) {
    case PEER_NAME:
        log_info("%s node %s is now known", peer->remote ? "Remote" : "Cluster", peer->name);
        return;
    case PEER_STATE: appeared = state_changed(c, peer, old_state); break;
    default:
        if ((old_processes & PEER_PROC_CPG) && !(peer->processes & PEER_PROC_CPG)) {
            watchdog_peer_left(c, peer->name);
        }
        if (!processes_changed(c, peer, old_processes)) {
            c->ops.wake_fsa(c->arg);
            return;
        }
        appeared = (peer->processes & PEER_PROC_CPG) != 0;
        break;
    }
    if (appeared && !peer->remote) {
        fence_cleanup_remove(c, peer->name);
        peer_arrived(c, peer);
    } else if (!peer->remote) {
        peer_departed(c, peer);
    }
    if (!appeared) {
        recovery_node_lost(c, peer);
    } else if (c->state == S_NOT_DC) {
        recovery_forget_returned(c);
    }
    if (crmd_has(c, F_THE_DC)) {
        dc_peer_changed(c, peer, appeared);
        node_pending_review(c);
    }
    elect_if_complete(c);
    watchdog_review(c);
    c->ops.wake_fsa(c->arg);
}
