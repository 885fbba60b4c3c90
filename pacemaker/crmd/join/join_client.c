/* Joining as a member: announce, request, confirm (controller.md §3.4, §3.5). */
#include "pacemaker/crmd/join/join_private.h"

static void announce(struct crmd *c)
{
    set_dc(c, NULL, NULL);
    send_crmd(c, NULL, "join_announce", SYS_DC, SYS_CRMD);
}

/* A moment for the cluster to settle before the first announcement. */
void act_join_query(struct crmd *c, const struct fsa_entry *entry)
{
    (void)entry;
    fsa_timer_run(c, CRMD_TIMER_JOIN_QUERY);
}

void join_query_now(struct crmd *c)
{
    /* somebody may have offered or won meanwhile; a node that is to leave needs a DC too */
    if (c->state == S_PENDING && !crmd_has(c, F_THE_DC) && c->dc == NULL) {
        note_first_announcement(c);
        announce(c);
    }
}

void act_join_announce(struct crmd *c, const struct fsa_entry *entry)
{
    (void)entry;
    if (c->state == S_PENDING) {
        announce(c);
    }
}

struct absentees {
    const struct crmd *c;
    xmlNode *msg;
};

static void list_absentee(peer_t *peer, void *arg)
{
    const struct absentees *report = arg;
    bool has_vanished = has_vanished_unfenced(peer);
    const char *list = has_vanished ? "vanished" : "left-in-order";

    if (has_vanished || has_left_in_order(report->c, peer)) {
        g_autofree char *before = g_strdup(xml_get(report->msg, list));

        xml_setf(report->msg, list, "%s%s%u", text_or(before, ""), before ? " " : "", (unsigned)peer->id);
    }
}

/* The DC may not have seen how a node has gone: it was in another partition, or came to the group later. */
static void report_absentees(struct crmd *c, xmlNode *msg)
{
    peers_foreach(c->peers, list_absentee, &(struct absentees){c, msg});
}

static void query_generation(struct crmd *c);

static void mark_lowered(struct crmd *c, int call_id, int rc, const xmlNode *output, void *data)
{
    if (rc != 0) {
        log_warn("Could not lower the CIB's feature set for the DC: %s", pcmk_strerror(rc));
    }
    query_generation(c);
}

/* A foreign DC cannot fetch a CIB whose feature set is above its own, and ours may be the newest copy. */
static void lower_mark(struct crmd *c, int call_id, int rc, const xmlNode *output, void *limit)
{
    xmlNode *change XML_AUTO = rc == 0 && output ? generations_mark_change(output, limit, false) : NULL;

    if (change == NULL) {
        query_generation(c);
        return;
    }
    c->join->query =
        core_cib_call(c, "cib_modify", "cib", change, CIB_QUORUM_OVERRIDE, mark_lowered, NULL, NULL);
}

static void generation_done(struct crmd *c, int call_id, int rc, const xmlNode *output, void *data)
{
    xmlNode *tuple XML_AUTO = xml_new("generation_tuple");

    (void)data;
    c->join->query = 0;
    if (rc != 0 || output == NULL) {
        log_err("Could not retrieve the CIB's version for join-%d: %s | call=%d", c->join->query_id,
                pcmk_strerror(rc), call_id);
        FSA_ERROR(c, I_ERROR);
        return;
    }
    if (c->dc == NULL) {
        log_debug("Membership is in flux, not continuing join-%d", c->join->query_id);
        return;
    }
    if (c->join->mark_limit
        && feature_set_compare(xml_get(output, "crm_feature_set"), c->join->mark_limit) > 0) {
        c->join->query = core_cib_call(c, "cib_query", NULL, NULL, CIB_SCOPE_LOCAL, lower_mark,
                                      g_steal_pointer(&c->join->mark_limit), g_free);
        return;
    }
    xml_copy_attrs(tuple, output);

    xmlNode *msg XML_AUTO = message_request("join_request", tuple, c->dc, SYS_DC, SYS_CRMD, NULL);

    xml_set_int(msg, "join_id", c->join->query_id);
    xml_set(msg, "crm_feature_set", OWN_FEATURE_SET);
    election_introduce(msg);
    report_absentees(c, msg);
    watchdog_introduce(msg);
    c->ops.cluster_send(c->arg, c->dc, CMSG_CRMD, msg);
}

/* The others must not fence a DC that stops in good order. The DC itself still waits for its services to be
 * moved away: were it expected down before its wish is in the CIB, the scheduler would take it for a node
 * that is only about to join, and promote elsewhere what it still runs promoted. */
static void expect_leaving_dc(struct crmd *c, const xmlNode *msg)
{
    const char *dc = xml_get(msg, "src");

    if (xml_get_true(msg, "dc-leaving") && !same_name(dc, c->name)) {
        note_shutdown_request(c, peers_find(c->peers, 0, dc));
    }
}

static void query_generation(struct crmd *c)
{
    c->join->query = core_cib_call(c, "cib_query", NULL, NULL, CIB_SCOPE_LOCAL | CIB_NO_CHILDREN,
                                  generation_done, NULL, NULL);
}

static void former_known(struct crmd *c, int call_id, int rc, const xmlNode *output, void *host)
{
    if (rc == 0 && output) {
        former_keep(c, output);
    } else if (host == NULL && c->dc) {         /* our CIB manager may be as new as we are */
        c->join->query = former_query(c, c->dc, former_known);
        return;
    }
    query_generation(c);
}

void act_join_request(struct crmd *c, const struct fsa_entry *entry)
{
    long long join_id = 0;
    const xmlNode *offer = entry->msg;

    if (offer == NULL || xml_get_int(offer, "join_id", &join_id) != 0 || join_id < 0 || join_id > INT32_MAX) {
        log_warn("Ignoring join offer without join_id");
        return;
    }
    if (c->join->query) {       /* the call for an earlier offer gets no callback */
        core_cib_forget(c, c->join->query);
        c->join->query = 0;
    }
    if (!accept_dc(c, offer)) {
        return;
    }
    expect_leaving_dc(c, offer);
    c->join->query_id = (int)join_id;
    replace_text(&c->join->mark_limit, election_is_foreign(offer) ? xml_get(offer, "crm_feature_set") : NULL);
    if (c->end.reason == END_REQUESTED_EARLY && !c->first_join_done) {
        c->join->query = former_query(c, NULL, former_known);
    } else {
        query_generation(c);
    }
    fsa_timer_halt(c, CRMD_TIMER_ELECTION_TRIGGER);
}

static void announce_feature_set(struct crmd *c)
{
    struct crmd_attr feature = {"#feature-set", OWN_FEATURE_SET};

    c->ops.attr_update(c->arg, c->name, false, &feature, 1);
}

void crmd_attrd_restarted(crmd_t *c)
{
    if (c->first_join_done) {
        announce_feature_set(c);
    }
}

static void end_attrd_wait(struct crmd *c, bool is_missing)
{
    c->attrd_is_missing = is_missing;
    if (!c->stopped && !quit_without_attrd(c)) {
        fsa_timer_halt(c, CRMD_TIMER_ATTRD);
        remote_report_results(c);
        te_resume(c);
    }
}

void crmd_attrd_caught_up(crmd_t *c)
{
    c->attrd_is_needed = false;
    end_attrd_wait(c, false);
}

void crmd_attrd_answered(crmd_t *c)
{
    c->attrd_is_missing = false;
    if (!c->stopped && fsa_timer_running(c, CRMD_TIMER_ATTRD)) {
        fsa_timer_halt(c, CRMD_TIMER_ATTRD);
        fsa_timer_run(c, CRMD_TIMER_ATTRD);
    }
}

void crmd_attrd_missing(crmd_t *c)
{
    if (!c->attrd_is_missing) {
        log_err("Going on without the attribute manager, which neither answers nor is replaced");
        end_attrd_wait(c, true);
    }
}

static void confirm(struct crmd *c, long long join_id)
{
    xmlNode *state XML_AUTO = history_node_state(c);

    if (state == NULL) {
        log_err("Could not send our resource history: it is not available");
        FSA_ERROR(c, I_FAIL);
        return;
    }

    lrm_late_begin(c, xml_first(state, "lrm"));
    history_respell_remotes(c);

    xmlNode *msg XML_AUTO = message_request("join_confirm", state, c->dc, SYS_DC, SYS_CRMD, NULL);

    log_debug("Confirming join-%lld: sending local operation history to %s", join_id, c->dc);
    announce_feature_set(c);
    xml_set_int(msg, "join_id", join_id);
    claims_report(c, msg);
    dc_version_introduce(msg);
    election_introduce(msg);
    if (!c->first_join_done && !is_shutting_down(c)) {
        struct crmd_attr leaving = {"shutdown", NULL};

        c->first_join_done = true;
        if (c->end.reason == END_REQUESTED_EARLY) {
            start_shutdown(c);
        } else {
            /* what an earlier controller wanted, and others still remember, would make us leave again */
            c->ops.attr_update(c->arg, c->name, false, &leaving, 1);
            apply_start_state(c, NULL, c->settings.node_start_state);
            /* if only the controller was lost here, the DC has erased values that the attribute manager still
             * has */
            c->ops.attr_refresh(c->arg);
        }
    }
    c->ops.cluster_send(c->arg, c->dc, CMSG_CRMD, msg);
    remote_restore_histories_at_join(c);
    if (!crmd_has(c, F_THE_DC)) {
        fsa_prepend(c, C_FSA_INTERNAL, I_NOT_DC, NULL, __func__);
    }
}

void act_join_result(struct crmd *c, const struct fsa_entry *entry)
{
    const xmlNode *msg = entry->msg;
    long long join_id = -1;

    if (msg == NULL || !same_text(xml_get(msg, "crm_task"), "join_ack_nack")) {
        return;
    }
    xml_get_int(msg, "join_id", &join_id);
    if (!xml_get_true(msg, "join_ack_nack")) {
        log_err("Shutting down because %s rejected our join request (join-%lld)",
                text_or(xml_get(msg, "src"), "the DC"), join_id);
        if (!election_is_foreign(msg) || generation_has(xml_get(msg, "version"), TRAIT_SYNC_POINTS)) {
            stay_down(c);       /* these DCs refuse only for reasons that last */
        }
        FSA_ERROR(c, I_ERROR);
        return;
    }
    if (!crmd_has(c, F_THE_DC) && same_name(xml_get(msg, "src"), c->name)) {
        log_warn("Discarding this node's join confirmation: it is no longer the DC");
        return;
    }
    if (!accept_dc(c, msg)) {
        return;
    }
    expect_leaving_dc(c, msg);
    claims_joined(c, msg);
    c->new_spelling = xml_get_true(msg, "new-spelling");
    confirm(c, join_id);
}
