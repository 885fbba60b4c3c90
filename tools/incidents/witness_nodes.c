/* Turns the states of nodes, and the fencer's history, into events (witness.h). Pure. */
#include "config.h"
#include "tools/incidents/witness_parts.h"

#include "lib/common/config/node_state.h"
#include "lib/common/results.h"
#include "pengine/fence_reasons.h"
#include "stonithd/devices/cib_devices.h"

/* ---- who writes what ---- */

static bool has_id(const GArray *ids, uint32_t id)
{
    for (unsigned i = 0; i < ids->len; i++) {
        if (g_array_index(ids, uint32_t, i) == id) {
            return true;
        }
    }
    return false;
}

bool witness_is_cut_off(const witness_t *w, uint32_t id)
{
    return w->ring->len > 0 && !has_id(w->ring, id);
}

bool witness_is_scribe(const witness_t *w, const struct node *subject)
{
    uint32_t scribe = UINT32_MAX;

    for (unsigned i = 0; i < w->recorders->len && scribe != w->dc; i++) {
        uint32_t id = g_array_index(w->recorders, uint32_t, i);

        if ((subject == NULL || id != subject->id) && (id == w->dc || id < scribe)) {
            scribe = id;
        }
    }
    return w->own == NULL || scribe == w->own->id;
}

bool witness_speaks_for(const witness_t *w, const struct node *via)
{
    if (w->own == NULL || via == w->own) {
        return true;
    }
    bool is_reached = via->remote || has_id(w->ring, via->id);

    return is_reached && !has_id(w->recorders, via->id) && witness_is_scribe(w, NULL);
}

void witness_see_recorders(witness_t *w, const uint32_t *ids, size_t count)
{
    g_array_append_vals(g_array_set_size(w->recorders, 0), ids, (guint)count);
    w->members_due = w->states_due = true;
}

static void unwrite(gpointer resource, gpointer place, gpointer unused)
{
    ((struct place *)place)->is_written = false;
}

/* A partition that merges with this one may have taken its nodes for lost, so they state what they run. */
void witness_see_ring(witness_t *w, const uint32_t *ids, size_t count, long long now)
{
    g_autoptr(GArray) before = w->ring;
    bool has_grown = false;
    GHashTableIter iter;
    gpointer value;

    w->ring = g_array_append_vals(g_array_new(FALSE, FALSE, sizeof(uint32_t)), ids, (guint)count);
    w->has_lost_dc = w->has_lost_dc || witness_is_cut_off(w, w->dc);
    for (size_t i = 0; i < count && before->len > 0; i++) {
        has_grown = has_grown || !has_id(before, ids[i]);
    }
    for (g_hash_table_iter_init(&iter, w->nodes); g_hash_table_iter_next(&iter, NULL, &value);) {
        struct node *n = value;

        if (has_id(before, n->id) && !has_id(w->ring, n->id) && n->present) {
            n->dropped = now;
            n->when_dropped = n->threat;
            n->when_dropped.is_unknown = n->threat.is_unknown || w->fencings == NULL;
        }
        if (has_grown) {
            g_hash_table_foreach(n->places, unwrite, NULL);
        }
    }
    w->members_due = w->states_due = true;
}

void witness_see_drop(witness_t *w, uint32_t id, long long now)
{
    g_autoptr(GArray) others = g_array_new(FALSE, FALSE, sizeof(uint32_t));

    for (unsigned i = 0; i < w->ring->len; i++) {
        if (g_array_index(w->ring, uint32_t, i) != id) {
            g_array_append_val(others, g_array_index(w->ring, uint32_t, i));
        }
    }
    witness_see_ring(w, (const void *)others->data, others->len, now);
}

/* ---- membership ---- */

const char *node_state_name(const xmlNode *state)
{
    return text_or(xml_get(state, "uname"), text_or(xml_id(state), "?"));
}

/* The attribute is erased when the node goes, so its absence ends no request. */
void witness_see_shutdown(witness_t *w, const xmlNode *state)
{
    struct node *n = witness_node(w, node_state_name(state));

    xml_foreach(set, xml_first(state, "transient_attributes"), "instance_attributes") {
        const xmlNode *request = xml_find(set, "nvpair", "name", "shutdown");

        if (request != NULL && n->present) {
            n->shutdown = event_number(request, "value");
        }
    }
}

/* With the partition whose view it is. n may be NULL. */
static xmlNode *view_new(const witness_t *w, const char *kind, long long at, const struct node *n)
{
    xmlNode *event = event_new(kind, at, n != NULL ? n->name : NULL, NULL);
    g_autoptr(GString) members = g_string_new(NULL);

    xml_foreach(node, xml_first(w->configuration, "nodes"), "node") {
        if (has_id(w->ring, xml_get_unsigned(node, "id"))) {
            g_string_append_printf(members, "%s%s", members->len > 0 ? " " : "", node_state_name(node));
        }
    }
    event_set_long_text(event, "members", members->str, G_MAXUINT16);
    set_if_true(event, "quorum", w->own == NULL || w->setup.has_quorum(w->setup.arg));
    if (n != NULL) {
        set_if_true(event, "remote", n->remote);
        set_if_positive(event, "shutdown", n->shutdown);
    }
    return event;
}

struct use {
    bool is_busy, has_pending, has_locks;
};

static struct use use_of(const struct node *n)
{
    struct use use = {};
    GHashTableIter iter;
    gpointer value;

    for (g_hash_table_iter_init(&iter, n->places); g_hash_table_iter_next(&iter, NULL, &value);) {
        const struct place *place = value;

        use.is_busy = use.is_busy || place->role != STOPPED;
        use.has_pending = use.has_pending || place->is_pending;
        use.has_locks = use.has_locks || (place->role != STOPPED && place->is_dlm);
    }
    return use;
}

static bool is_threatened(const struct node *n)
{
    return n->threat.asked > 0 || n->threat.has_succeeded;
}

/* The node's recorder may not have sent its last results, so the loss states what the cluster knew of it. */
static void write_loss(witness_t *w, const struct node *n, bool is_written_off)
{
    struct threat threat = n->dropped > 0 ? n->when_dropped : n->threat;
    xmlNode *event = view_new(w, "lost", n->dropped > 0 ? n->dropped : w->now, n);
    g_autoptr(GList) resources = g_list_sort(g_hash_table_get_keys(n->places), (GCompareFunc)strcmp);
    bool is_in_ring = n->dropped == 0 && has_id(w->ring, n->id);

    set_if_true(event, "locks", use_of(n).has_locks);
    set_if_true(event, "written-off", is_written_off);
    set_if_true(event, "offline", !n->remote && (is_in_ring || threat.asked > 0 || threat.has_succeeded));
    set_if_true(event, "returned", threat.asked > 0 && threat.asked <= n->joined);
    set_if_positive(event, "asked", threat.asked > 0 ? MAX(threat.asked, n->joined) : 0);
    set_if_true(event, "given-up", threat.is_unknown || (n->remote ? is_threatened(n) : n->dropped == 0));
    xml_set_int(event, "unnoticed", w->setup.noticing);
    for (const GList *i = resources; i != NULL; i = i->next) {
        const struct place *place = g_hash_table_lookup(n->places, i->data);

        if (!place->is_device && (place->role != STOPPED || place->is_starting)) {
            xml_add_taken(event, witness_state(w, n, i->data, place));
        }
    }
    witness_emit(w, event);
}

static gboolean is_via(gpointer resource, gpointer place, gpointer host)
{
    return ((const struct place *)place)->via == host;
}

/* The status keeps a guest's history until the guest counts as fenced. */
static void forget_guests(const witness_t *w, struct node *host)
{
    GHashTableIter iter;
    gpointer value;

    for (g_hash_table_iter_init(&iter, w->nodes); g_hash_table_iter_next(&iter, NULL, &value);) {
        if (witness_is_guest(w, value)) {
            g_hash_table_foreach_remove(((struct node *)value)->places, is_via, host);
        }
    }
}

/* A node that shuts down says so before it goes. Fencing marks it as expected to be down only afterwards. */
static void node_gone(witness_t *w, struct node *n, bool may_go)
{
    struct use use = use_of(n);
    bool is_fenced = is_threatened(n) && (n->shutdown == 0 || use.is_busy) && !n->remote;
    bool has_finished = n->leaving ? !use.has_pending : may_go && !use.is_busy;
    bool in_order = n->why_fenced == NULL && !is_fenced && has_finished;

    if (witness_is_scribe(w, n) && in_order) {
        witness_emit(w, event_new("left", w->now, n->name, NULL));
    } else if (witness_is_scribe(w, n)) {
        write_loss(w, n, may_go && !n->leaving && !n->remote);
    }
    n->shutdown = in_order ? 0 : n->shutdown;
    w->fencing_likely = w->fencing_likely || !in_order;
    g_hash_table_remove_all(n->places);
    forget_guests(w, n);
}

/* Whether it is a loss that the ring confirms, a fencing or a shutdown. Else the CIB has the view of another
 * partition; or a controller has ended after an error, and its node still runs its services. */
static bool has_gone(const witness_t *w, const struct node *n, const xmlNode *state)
{
    bool was_to_go = n->leaving || n->shutdown > 0 || is_threatened(n);
    bool is_expected_down = same_text(xml_get(state, "expected"), "down");

    if (node_state_is_member(state)) {
        return was_to_go || !use_of(n).is_busy;
    }
    return n->remote || n->dropped > 0 || !has_id(w->ring, n->id) || (is_expected_down && n != w->own);
}

static void node_joined(witness_t *w, struct node *n)
{
    if (n->known && witness_is_scribe(w, NULL)) {
        xmlNode *event = event_new("joined", w->now, n->name, NULL);

        set_if_true(event, "being-fenced", n->is_being_fenced);
        witness_emit(w, event);
    }
    g_clear_pointer(&n->why_fenced, g_free);
    n->threat = (struct threat){.asked = n->is_being_fenced ? n->threat.asked : 0};
    n->shutdown = n->dropped = 0;
    n->joined = n->known ? w->now : 0;
}

static void see_node(witness_t *w, const xmlNode *state)
{
    struct node *n = witness_node(w, node_state_name(state));

    n->remote = xml_get_true(state, "remote_node");
    n->id = n->remote ? 0 : xml_get_unsigned(state, "id");
    bool leaving = same_text(xml_get(state, "expected"), "down");
    bool stopped = !n->remote && !node_state_controller_online(state) && (leaving || !n->present);
    bool present = node_state_is_member(state) && !stopped;
    bool is_outside = !n->remote && witness_is_cut_off(w, n->id);

    if (node_state_member_since(state, 1) < 0 || (present && !n->present && is_outside) ||
        (n->present && !present && !has_gone(w, n, state))) {
        return;
    }
    if (n->present && !present) {
        /* a whole CIB can bring the last stop together with the end of the shutdown */
        n->leaving = n->leaving || (leaving && n->shutdown > 0 && !is_threatened(n));
        if (n->leaving && use_of(n).is_busy) { /* unmanaged services, or an unfinished shutdown */
            witness_ask_why_fenced(w, state->parent->parent);
        }
        node_gone(w, n, leaving || n->remote);
    } else if (!n->present && present) {
        node_joined(w, n);
    } else if (present && !is_outside && same_text(xml_get(state, "join"), "down")) {
        n->dropped = 0; /* it has come back before a DC could note its loss */
    }
    bool has_joined = same_text(xml_get(state, "join"), "member");

    /* a node that boots before corosync misses it is never absent */
    if (has_joined && !n->has_joined && n->threat.has_succeeded && !n->is_being_fenced) {
        node_joined(w, n);
    }
    n->has_joined = has_joined;
    n->known = true;
    n->present = present;
    n->leaving = leaving;
}

void witness_see_members(witness_t *w, xmlNode *cib)
{
    int quorum = bool_parse(xml_get(cib, "have-quorum"));
    bool lacks_loss = false;

    xml_foreach(state, xml_first(cib, "status"), "node_state") {
        const struct node *n = witness_node(w, node_state_name(state));

        see_node(w, state);
        lacks_loss = lacks_loss || (n->present && n->dropped > 0 && !has_id(w->ring, n->id));
    }
    w->members_due = w->members_due || quorum != w->quorum;
    if (quorum == 0 && w->quorum == 1 && witness_is_scribe(w, NULL) &&
        (w->own == NULL || !w->setup.has_quorum(w->setup.arg))) {
        witness_emit(w, view_new(w, "no-quorum", w->now, NULL));
    }
    w->quorum = quorum;
    /* after a cold start nobody reports the loss of a node that stays away */
    if (w->members_due && !lacks_loss && quorum == 1 && w->dc != 0 && w->ring->len > 0) {
        w->members_due = false;
        if (witness_is_scribe(w, NULL)) {
            witness_emit(w, view_new(w, "members", w->now, NULL));
        }
    }
}

/* ---- fencing ---- */

static void tell_on_fail(witness_t *w, pe_sched *s, const struct pe_failed_op *failed)
{
    const char *value = pe_decisive_on_fail(s, failed);

    if (value != NULL) {
        const char *resource = xml_id(failed->xml->parent); /* without an anonymous instance's number */
        xmlNode *event =
            event_new("on-fail", event_number(failed->xml, "last-rc-change"), failed->node, resource);

        event_set_text(event, "task", xml_get(failed->xml, "operation"));
        xml_set(event, "value", value);
        witness_emit(w, event);
    }
}

void witness_ask_why_fenced(witness_t *w, xmlNode *cib)
{
    pe_sched *s = pe_unpack(&(struct pe_input){.cib = cib, .now = {.epoch = w->now}});

    for (uint32_t i = 0; s != NULL && i < s->actions.n; i++) {
        const pe_action *a = s->actions.v[i];
        const char *reason = pe_fence_reason(s, a);

        if (reason != NULL) {
            struct node *n = witness_node(w, a->node->name);

            n->why_fenced = n->why_fenced != NULL ? n->why_fenced : g_strdup(reason);
        }
    }
    for (uint32_t i = 0; s != NULL && i < s->n_failed && witness_is_scribe(w, NULL); i++) {
        tell_on_fail(w, s, &s->failed[i]);
    }
    pe_free(s);
}

static bool by_controller(const stonith_history_t *f)
{
    const char *client = text_or(f->grounds.relayed_for, text_or(f->client, ""));

    return g_str_has_prefix(client, "pacemaker-controld") || g_str_has_prefix(client, "crmd");
}

/* Upstream's fencer puts its own name on a request that the target has passed to it. */
static bool is_relayed_nameless(const stonith_history_t *f)
{
    return f->grounds.relayed_for == NULL && g_str_has_prefix(text_or(f->client, ""), "pacemaker-fenced");
}

/* is_late: it had ended before this witness began. */
static void write_fencing(witness_t *w, const struct node *n, const stonith_history_t *f, bool is_late)
{
    xmlNode *event = view_new(w, "fencing", f->completed, n);

    event_set_text(event, "action", f->action);
    xml_set_bool(event, "failed", f->state != FENCING_DONE);
    event_set_text(event, "by", f->delegate);
    event_set_text(event, "reason", f->state != FENCING_DONE ? f->result.exit_reason : NULL);
    if (!by_controller(f) && !(is_relayed_nameless(f) && n->why_fenced != NULL)) {
        event_set_text(event, "client", text_or(f->grounds.relayed_for, f->client));
        event_set_text(event, "origin", f->grounds.relayed_for != NULL ? f->target : f->origin);
    } else if (!same_text(f->action, "on")) {
        event_set_text(event, "why", text_or(f->grounds.why, is_late ? NULL : n->why_fenced));
    }
    event_set_text(event, "passed-over", f->grounds.passed_over);
    set_if_positive(event, "asked", f->grounds.asked);
    set_if_true(event, "watchdog", f->grounds.by_watchdog);
    set_if_true(event, "late", is_late);
    witness_emit(w, event);
}

/* A reboot with several devices has the action "on" in its second half. */
static bool is_unfencing(const struct node *n, const stonith_history_t *f)
{
    bool began_as_fencing = f->completed == 0 && f->grounds.asked > 0 && f->grounds.asked <= n->last_asked;

    return same_text(f->action, "on") && !began_as_fencing;
}

static void see_requests(witness_t *w, const GPtrArray *history)
{
    GHashTableIter iter;
    gpointer value;

    for (g_hash_table_iter_init(&iter, w->nodes); g_hash_table_iter_next(&iter, NULL, &value);) {
        struct node *n = value;
        bool is_under_way = false;

        for (unsigned i = 0; i < history->len; i++) {
            const stonith_history_t *f = history->pdata[i];

            if (f->completed == 0 && same_name(f->target, n->name) && !is_unfencing(n, f)) {
                n->last_asked = MAX(n->last_asked, f->grounds.asked);
                is_under_way = true;
            }
        }
        n->is_being_fenced = is_under_way;
        if (is_under_way || !n->threat.has_succeeded) {
            n->threat.asked = is_under_way ? earliest(n->threat.asked, w->now) : 0;
        }
    }
}

/* A device that has failed, or whose fencer has ended, may cut the power all the same. */
static void see_result(witness_t *w, xmlNode *cib, const stonith_history_t *f)
{
    struct node *n = witness_node(w, f->target);
    bool is_late = n->threat.asked == 0 && (w->fencings == NULL || f->completed < w->began);

    if (!same_text(f->action, "on")) {
        n->threat.has_succeeded = n->threat.has_succeeded || (f->state == FENCING_DONE && !is_late);
        n->threat.is_unknown = n->threat.is_unknown || f->state != FENCING_DONE;
    }
    /* of what had ended before, no other recorder may have been the witness */
    bool was_missed = w->own == NULL || (w->setup.since > 0 && f->completed >= w->setup.since);

    if (is_late ? !was_missed : !witness_is_scribe(w, n)) {
        return;
    }
    if (!is_late && cib != NULL && by_controller(f) && f->grounds.why == NULL && n->why_fenced == NULL) {
        witness_ask_why_fenced(w, cib);
    }
    write_fencing(w, n, f, is_late);
}

void witness_see_fencing(witness_t *w, xmlNode *cib, const GPtrArray *history, long long now)
{
    GHashTable *finished = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);

    w->now = now;
    for (unsigned i = history->len; i > 0; i--) {
        const stonith_history_t *f = history->pdata[i - 1];

        if (*text_or(f->target, "") == '\0') {
            continue;
        }
        witness_node(w, f->target); /* after a cold start, the status may not have it yet */
        /* its owner has the result before the time, which comes with the broadcast */
        if ((f->state != FENCING_DONE && f->state != FENCING_FAILED) || f->completed <= 0) {
            continue;
        }
        char *signature =
            g_strdup_printf("%s %lld %ld %d", f->target, f->completed, f->completed_nsec, f->state);

        if (w->fencings == NULL || !g_hash_table_contains(w->fencings, signature)) {
            see_result(w, cib, f);
        }
        g_hash_table_add(finished, signature);
    }
    see_requests(w, history);
    g_clear_pointer(&w->fencings, g_hash_table_unref);
    w->fencings = finished;
}

/* The loser of a fence race takes its own request with it, as does the last node when it fences itself. */
void witness_report_requests(const witness_t *w, xmlNode *cib, const GPtrArray *history, struct iso_now now,
                             long long *reported)
{
    long long before = *reported;

    for (unsigned i = 0; i < history->len; i++) {
        const stonith_history_t *f = history->pdata[i];
        bool is_new = f->completed == 0 && f->grounds.asked > before;

        if (!is_new || !same_name(f->origin, w->own->name) || same_text(f->action, "on")) {
            continue;
        }
        if (same_name(f->target, w->own->name)) {
            w->setup.report(w->setup.arg, FACT_OWN_FENCING_ASKED, 0, f->grounds.why);
        } else {
            w->setup.report(w->setup.arg, FACT_FENCING_ASKED, !has_fence_delay(cib, f->target, now),
                            f->target);
        }
        *reported = MAX(*reported, f->grounds.asked);
    }
}
