/* Turns the states of nodes, and the fencer's history, into events. Pure. */
#include "config.h"
#include "tools/incidents/observer_parts.h"

#include "lib/common/config/node_state.h"
#include "lib/common/results.h"
#include "pengine/fence_reasons.h"

#define TARGETED_S 120  /* for which a fencing explains that a node goes without having asked to */
#define GIVEN_UP_S 3600 /* for which a device may still carry out a fencing that nobody waits for */

/* ---- membership ---- */

void observer_own_node(observer_t *o, const char *name)
{
    observer_node(o, name)->own = true;
}

/* The attribute is erased when the node goes, so its absence ends no request. */
void observer_see_shutdown(observer_t *o, const char *name, const xmlNode *state)
{
    struct node *n = observer_node(o, name);

    xml_foreach(set, xml_first(state, "transient_attributes"), "instance_attributes") {
        const xmlNode *request = xml_find(set, "nvpair", "name", "shutdown");

        if (request != NULL && n->present) {
            n->shutdown = event_number(request, "value");
        }
    }
}

static void add_circumstances(xmlNode *event, const struct node *n)
{
    set_if_true(event, "remote", n->remote);
    set_if_positive(event, "shutdown", n->shutdown);
}

static bool is_targeted(const observer_t *o, const struct node *n)
{
    bool ended_before_return = !n->being_fenced && n->targeted < n->joined;

    return n->targeted > 0 && o->now - n->targeted <= TARGETED_S && !ended_before_return;
}

/* A node that shuts down says so before it goes. Fencing marks it as expected to be down only afterwards. */
static void node_gone(observer_t *o, const char *name, struct node *n, bool may_go)
{
    struct node_use use = observer_node_use(n);
    bool is_fenced = is_targeted(o, n) && (n->shutdown == 0 || use.busy) && !n->remote;
    bool in_order = n->why_fenced == NULL && !is_fenced && (n->leaving || (may_go && !use.busy));
    xmlNode *event = event_new(in_order ? "left" : "lost", o->now, name, NULL);

    xml_set(event, "locks", use.has_locks && !in_order ? "true" : NULL);
    set_if_true(event, "written-off", !in_order && may_go && !n->leaving && !n->remote);
    set_if_positive(event, "asked", in_order ? 0 : n->asked);
    set_if_true(event, "given-up", !in_order && n->given_up > 0 && o->now - n->given_up <= GIVEN_UP_S);
    n->gone_at = o->now;
    n->shutdown = in_order ? 0 : n->shutdown;
    add_circumstances(event, n);
    observer_emit(o, event);
    observer_end_resources(o, name, in_order);
    o->fencing_likely = o->fencing_likely || !in_order;
}

/* A controller that ends after an error marks its node as expected to be down, too. The node is still in the
 * ring and runs its services, until a new controller joins or the node is fenced. */
static bool lacks_only_controller(const observer_t *o, struct node *n, const xmlNode *state)
{
    bool was_to_go = n->leaving || n->shutdown > 0 || is_targeted(o, n);

    return node_state_is_member(state) && !was_to_go && observer_node_use(n).busy;
}

void observer_see_node(observer_t *o, const char *name, const xmlNode *state)
{
    struct node *n = observer_node(o, name);
    bool remote = xml_get_true(state, "remote_node");
    bool leaving = same_text(xml_get(state, "expected"), "down");
    bool stopped = !remote && !node_state_controller_online(state) && (leaving || !n->present);
    bool present = node_state_is_member(state) && !stopped;
    long long lost = event_number(state, "lost");

    if (node_state_member_since(state, 1) < 0) {
        return;
    }
    bool is_taken_down = leaving && (!n->leaving || n->shutdown > 0);

    if (n->own && n->present && !node_state_is_member(state) && !is_taken_down) {
        o->seen_since =
            o->now; /* a node cannot lose itself: this is another partition's view, or an old one */
        return;
    }
    if (n->present && !present && lacks_only_controller(o, n, state)) {
        return;
    }
    n->remote = remote;
    if (n->present && !present) {
        /* a whole CIB can bring the last stop together with the end of the shutdown */
        n->leaving = n->leaving || (leaving && n->shutdown > 0 && !is_targeted(o, n));
        if (n->leaving && observer_node_use(n).busy) { /* unmanaged services, or an unfinished shutdown */
            observer_ask_why_fenced(o, state->parent->parent);
        }
        node_gone(o, name, n, leaving || remote);
    } else if (n->known && !n->present && present) {
        observer_emit(o, event_new("joined", o->now, name, NULL));
        if (n->unfenced) {
            o->seen_since = o->now;
        }
        g_free(n->why_fenced);
        n->why_fenced = NULL;
        n->shutdown = 0;
        n->joined = o->now;
    }
    if (lost > 0 && lost != n->lost) {
        xmlNode *event = event_new("recovery", lost, name, NULL);

        xml_set_int(event, "took", 1000 * MAX(0, event_number(state, "recovered") - lost));
        xml_set_int(event, "unnoticed", o->noticing);
        xml_set(event, "watched", o->watching > 0 && lost >= o->watching ? "true" : NULL);
        observer_emit(o, event);
        n->lost = lost;
    }
    n->unfenced = !present && !leaving && !remote;
    n->known = true;
    n->present = present;
    n->leaving = leaving;
}

/* ---- fencing ---- */

static void tell_on_fail(observer_t *o, pe_sched *s, const struct pe_failed_op *failed)
{
    const char *value = pe_decisive_on_fail(s, failed);

    if (value != NULL) {
        const char *resource = xml_id(failed->xml->parent); /* without an anonymous instance's number */
        xmlNode *event =
            event_new("on-fail", event_number(failed->xml, "last-rc-change"), failed->node, resource);

        event_set_text(event, "task", xml_get(failed->xml, "operation"));
        xml_set(event, "value", value);
        observer_emit(o, event);
    }
}

void observer_ask_why_fenced(observer_t *o, xmlNode *cib)
{
    pe_sched *s = pe_unpack(&(struct pe_input){.cib = cib, .now = {.epoch = o->now}});

    for (uint32_t i = 0; s != NULL && i < s->actions.n; i++) {
        const pe_action *a = s->actions.v[i];
        const char *reason = pe_fence_reason(s, a);

        if (reason != NULL) {
            struct node *n = observer_node(o, a->node->name);

            n->why_fenced = n->why_fenced != NULL ? n->why_fenced : g_strdup(reason);
        }
    }
    for (uint32_t i = 0; s != NULL && i < s->n_failed; i++) {
        tell_on_fail(o, s, &s->failed[i]);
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

static void tell_fencing(observer_t *o, const stonith_history_t *f)
{
    xmlNode *event = event_new("fencing", f->completed, f->target, NULL);
    const struct node *n = observer_node(o, f->target);
    bool is_own_end = n->own && f->state == FENCING_DONE && !same_text(f->action, "on");

    event_set_text(event, "action", f->action);
    xml_set_bool(event, "failed", f->state != FENCING_DONE);
    event_set_text(event, "by", f->delegate);
    event_set_text(event, "reason", f->state != FENCING_DONE ? f->result.exit_reason : NULL);
    if (!by_controller(f) && !(is_relayed_nameless(f) && n->why_fenced != NULL)) {
        event_set_text(event, "client", text_or(f->grounds.relayed_for, f->client));
        event_set_text(event, "origin", f->grounds.relayed_for != NULL ? f->target : f->origin);
    } else if (!same_text(f->action, "on")) {
        event_set_text(event, "why", text_or(f->grounds.why, n->why_fenced));
    }
    event_set_text(event, "passed-over", f->grounds.passed_over);
    set_if_positive(event, "asked", f->grounds.asked);
    xml_set(event, "own", is_own_end ? "true" : NULL);
    xml_set(event, "watchdog", f->grounds.by_watchdog ? "true" : NULL);
    add_circumstances(event, n);
    if (is_own_end && f->completed < o->since) { /* it has run on, or started again, outside the cluster */
        xml_set_bool(event, "late", true);
        o->emit(o->arg, event);
        xml_free(event);
    } else {
        observer_emit(o, event);
    }
    if (f->state == FENCING_DONE && !same_text(f->action, "on")) {
        observer_end_left_running(o, f->target, f->completed);
    }
}

/* The fencer that owned it has ended. The node that runs the agent goes on all the same, also with its next
 * device, and the history never shows the result. */
static bool is_given_up(const stonith_history_t *f)
{
    return f->state == FENCING_FAILED && f->result.op_status == EXEC_INVALID;
}

static void see_request(const observer_t *o, struct node *n, const stonith_history_t *f)
{
    if (f->completed > 0) {
        n->given_up = is_given_up(f) ? MAX(n->given_up, f->completed) : n->given_up;
        return;
    }
    n->being_fenced = true;
    n->last_asked = MAX(n->last_asked, f->grounds.asked);
    if (o->now - f->grounds.asked <= TARGETED_S) {
        n->asked = earliest(n->asked, f->grounds.asked);
    } else {
        n->given_up = MAX(n->given_up, f->grounds.asked);
    }
}

/* A reboot with several devices has the action "on" in its second half. */
static bool is_unfencing(const struct node *n, const stonith_history_t *f)
{
    bool began_as_fencing = f->completed == 0 && f->grounds.asked > 0 && f->grounds.asked <= n->last_asked;

    return same_text(f->action, "on") && !began_as_fencing;
}

static void see_requests(observer_t *o, const GPtrArray *history)
{
    GHashTableIter iter;
    gpointer value;

    for (g_hash_table_iter_init(&iter, o->nodes); g_hash_table_iter_next(&iter, NULL, &value);) {
        struct node *n = value;

        n->being_fenced = false;
        n->asked = n->given_up = 0;
    }
    for (unsigned i = 0; i < history->len; i++) {
        const stonith_history_t *f = history->pdata[i];
        struct node *n = g_hash_table_lookup(o->nodes, text_or(f->target, ""));

        if (n != NULL && !is_unfencing(n, f)) {
            see_request(o, n, f);
        }
    }
}

void observer_see_fencing(observer_t *o, xmlNode *cib, const GPtrArray *history, long long now)
{
    GHashTable *finished = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    bool asked = cib == NULL;

    o->now = now;
    see_requests(o, history);
    for (unsigned i = history->len; i > 0; i--) {
        const stonith_history_t *f = history->pdata[i - 1];

        if (f->target == NULL || *f->target == '\0') {
            continue;
        }
        g_autofree char *signature =
            g_strdup_printf("%s %lld %ld %d", f->target, f->completed, f->completed_nsec, f->state);
        bool is_new = !g_hash_table_contains(o->fencings, signature);

        if (is_new && !asked && by_controller(f) && observer_node(o, f->target)->why_fenced == NULL) {
            observer_ask_why_fenced(o, cib);
            asked = true;
        }
        if (is_new && f->state != FENCING_FAILED && !same_text(f->action, "on")) {
            struct node *n = observer_node(o, f->target);

            n->targeted = MAX(n->targeted, f->completed > 0 ? f->completed : now);
        }
        /* its owner has the result before the time, which comes with the broadcast */
        if ((f->state == FENCING_DONE || f->state == FENCING_FAILED) && f->completed > 0) {
            if (is_new) {
                tell_fencing(o, f);
            }
            g_hash_table_add(finished, g_steal_pointer(&signature));
        }
    }
    g_hash_table_unref(o->fencings);
    o->fencings = finished;
}
