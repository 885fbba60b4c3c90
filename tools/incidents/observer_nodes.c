/* Turns the states of nodes, and the fencer's history, into events. Pure. */
#include "config.h"
#include "tools/incidents/observer_parts.h"

#include "pacemaker/common/config/node_state.h"
#include "pengine/pengine.h"

/* ---- membership ---- */

/* A node that shuts down says so before it goes. Fencing marks it as expected to be down only afterwards. */
static void node_gone(observer_t *o, const char *name, struct node *n, bool may_go, long long unnoticed)
{
    struct node_use use = observer_node_use(n);
    bool in_order = n->why_fenced == NULL && (n->leaving || (may_go && !use.busy));
    xmlNode *event = event_new(in_order ? "left" : "lost", o->now, name, NULL);

    xml_set(event, "locks", use.has_locks && !in_order ? "true" : NULL);
    observer_emit(o, event);
    observer_end_resources(o, name, in_order, unnoticed);
    o->fencing_likely = o->fencing_likely || !in_order;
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
    if (n->present && !present) {
        node_gone(o, name, n, leaving || remote, remote ? 0 : o->noticing);
    } else if (n->known && !n->present && present) {
        observer_emit(o, event_new("joined", o->now, name, NULL));
        g_clear_pointer(&n->why_fenced, g_free);
    }
    if (lost > 0 && lost != n->lost) {
        xmlNode *event = event_new("recovery", lost, name, NULL);

        xml_set_int(event, "took", 1000 * MAX(0, event_number(state, "recovered") - lost));
        xml_set_int(event, "unnoticed", o->noticing);
        xml_set(event, "watched", o->watching > 0 && lost >= o->watching ? "true" : NULL);
        observer_emit(o, event);
        n->lost = lost;
    }
    n->known = true;
    n->present = present;
    n->leaving = leaving;
}

/* ---- fencing ---- */

void observer_ask_why_fenced(observer_t *o, xmlNode *cib)
{
    pe_sched *s = pe_unpack(&(struct pe_input){.cib = cib, .now = {.epoch = o->now}});

    for (uint32_t i = 0; s != NULL && i < s->actions.n; i++) {
        const pe_action *a = s->actions.v[i];

        if (a->task == TASK_STONITH && a->node != NULL && a->node->unclean && a->reason != NULL) {
            struct node *n = observer_node(o, a->node->name);

            n->why_fenced = n->why_fenced != NULL ? n->why_fenced : g_strdup(a->reason);
        }
    }
    pe_free(s);
}

static bool by_controller(const stonith_history_t *f)
{
    return f->client != NULL &&
           (g_str_has_prefix(f->client, "pacemaker-controld") || g_str_has_prefix(f->client, "crmd"));
}

static void tell_fencing(observer_t *o, const stonith_history_t *f)
{
    xmlNode *event = event_new("fencing", f->completed, f->target, NULL);

    event_set_text(event, "action", f->action);
    xml_set_bool(event, "failed", f->state != FENCING_DONE);
    event_set_text(event, "by", f->delegate);
    event_set_text(event, "reason", f->state != FENCING_DONE ? f->result.exit_reason : NULL);
    if (!by_controller(f)) {
        event_set_text(event, "client", f->client);
        event_set_text(event, "origin", f->origin);
    } else if (!same_text(f->action, "on")) {
        event_set_text(event, "why", observer_node(o, f->target)->why_fenced);
    }
    observer_emit(o, event);
}

void observer_see_fencing(observer_t *o, xmlNode *cib, const GPtrArray *history, long long now)
{
    GHashTable *finished = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    bool asked = cib == NULL;

    o->now = now;
    for (unsigned i = history->len; i > 0; i--) {
        const stonith_history_t *f = history->pdata[i - 1];

        if (f->target == NULL) {
            continue;
        }
        g_autofree char *signature =
            g_strdup_printf("%s %lld %ld %d", f->target, f->completed, f->completed_nsec, f->state);
        bool is_new = !g_hash_table_contains(o->fencings, signature);

        if (is_new && !asked && by_controller(f) && observer_node(o, f->target)->why_fenced == NULL) {
            observer_ask_why_fenced(o, cib);
            asked = true;
        }
        if (f->state == FENCING_DONE || f->state == FENCING_FAILED) {
            if (is_new) {
                tell_fencing(o, f);
            }
            g_hash_table_add(finished, g_steal_pointer(&signature));
        }
    }
    g_hash_table_unref(o->fencings);
    o->fencings = finished;
}
