/* Why a node takes no resources, and what may still run there. */
#include "analysis/diagnosis/parts.h"

#include "lib/common/config/history_entry.h"
#include "lib/common/config/node_state.h"

bool is_transient(const pe_node *n, const char *attribute)
{
    xml_foreach(set, xml_first(n->state, "transient_attributes"), "instance_attributes") {
        if (xml_find(set, "nvpair", "name", attribute) != NULL) {
            return true;
        }
    }
    return false;
}

bool node_can_run(const pe_node *n)
{
    return pe_node_available(n, 0, false) && !n->pending && (n->conn == NULL || will_serve(n->conn));
}

const xmlNode *histories_of(const pe_node *n)
{
    return xml_first(xml_first(n->state, "lrm"), "lrm_resources");
}

static void add_service(pe_sched *s, GPtrArray *names, const pe_rsc *r)
{
    if (r == NULL || r->fencedev || r->is_conn) {
        return;
    }
    const char *name = name_of(s, r);

    if (!g_ptr_array_find_with_equal_func(names, name, g_str_equal, NULL)) {
        g_ptr_array_add(names, (char *)name);
    }
}

/* Without fencing the scheduler ignores the histories of a lost node, so its own list is not enough. */
GPtrArray *services_left_on(pe_sched *s, const pe_node *n)
{
    GPtrArray *names = g_ptr_array_new();

    if (pe_is_guest(n) && pe_node_container(n)->running.n == 0) {
        return names;
    }
    xml_foreach(history, histories_of(n), "lrm_resource") {
        const struct history_entry latest = entry_latest(history);
        enum entry_shows shows = entry_shows(&latest);
        bool is_unfinished_stop = latest.task == TASK_STOP && shows != SHOWS_STOPPED;

        if (shows == SHOWS_ACTIVE || shows == SHOWS_PROMOTED || is_unfinished_stop) {
            add_service(s, names, pe_rsc_by_id(s, xml_id(history)));
        }
    }
    for (uint32_t i = 0; i < s->doubts.n; i++) {
        if (s->doubts.v[i].node == n) {
            add_service(s, names, s->doubts.v[i].rsc);
        }
    }
    return names;
}

static bool has_open_claim(const pe_sched *s, const pe_node *n)
{
    for (uint32_t i = 0; i < s->doubts.n; i++) {
        if (s->doubts.v[i].node == n) {
            return true;
        }
    }
    return false;
}

/* The DC expects a node to be down once it has asked to shut down, and also once it is fenced. The histories
 * tell these apart: a fencing erases them, and a shutdown leaves every managed resource stopped in them. */
static bool has_shut_down(const diagnosis_t *d, const pe_node *n)
{
    if (d->is_simulated || !same_text(xml_get(n->state, "expected"), "down") ||
        node_state_controller_online(n->state) || has_open_claim(d->s, n)) {
        return false;
    }
    xml_foreach(history, histories_of(n), "lrm_resource") {
        const struct history_entry latest = entry_latest(history);
        const pe_rsc *r = pe_rsc_by_id(d->s, xml_id(history));

        if (entry_shows(&latest) != SHOWS_STOPPED && r != NULL && r->managed && !n->maintenance) {
            return false;
        }
    }
    return xml_first(histories_of(n), "lrm_resource") != NULL;
}

/* The scheduler calls a member without a joined controller pending, or offline without fencing. */
static void why_absent(struct inquiry *q, const pe_node *n)
{
    struct clause clause = {n->pending ? WHY_NODE_PENDING : WHY_NODE_OFFLINE, .node = n};
    bool is_up = n->pending || (n->type == PE_MEMBER && node_state_is_member(n->state));
    int64_t fenced = 0;

    if (is_up && node_state_controller_online(n->state)) {
        clause.says = "is up, but its controller has not joined";
        clause.say = "are up, but their controllers have not joined";
    } else if (has_shut_down(q->d, n)) {
        clause.was_shut_down = true;
        clause.says = is_up ? "is up" : "is offline";
        clause.say = is_up ? "are up" : "are offline";
        clause.after = is_up ? ", but Pacemaker was shut down there and has not started again"
                             : " (Pacemaker was shut down there)";
    } else {
        fenced = fencings_of(q->d, n).succeeded;
        clause.says = is_up ? "runs corosync, but no Pacemaker controller" : "is offline";
        clause.say = is_up ? "run corosync, but no Pacemaker controller" : "are offline";
        clause.after = fenced > 0 ? pe_printf(q->s, " (last fenced %s)", age_text(q->d, fenced)) : NULL;
    }
    tell(q, clause);
    if (is_up && !node_state_controller_online(n->state)) {
        offer_outside(q, "If it should have started", "quorate", "check", "--cluster");
    }
    if (fenced > 0) {
        offer_outside(q, "To see why it was fenced", DIAGNOSIS_PAST_COMMAND);
    }
}

const pe_node *guest_in(const pe_sched *s, const pe_rsc *container)
{
    const pe_rsc *connection = container->is_container ? pe_contained_connection(s, container) : NULL;

    return connection != NULL ? pe_node_by_name(s, connection->id) : NULL;
}

/* A guest is fenced by the recovery of its container, or together with its host. */
bool why_guest_is_lost(struct inquiry *q, const pe_node *n)
{
    const pe_rsc *container = pe_node_container(n);
    unsigned roots = q->roots;

    if (why_not_stopped(q, container)) {
        return true;
    }
    for (uint32_t i = 0; i < container->running.n; i++) {
        const pe_node *host = container->running.v[i];

        if (host->unclean) {
            tell(q, (struct clause){WHY_ON_LOST_NODE, .rsc = container, .node = host, .step = true,
                                    .says = "was active on"});
            why_unavailable(q, host);
        }
    }
    if (q->roots == roots && container->failed) {
        why_ticket_fences(q, n);
        why_failed_now(q, container);
    }
    return q->roots > roots;
}

static void why_node(struct inquiry *q, const pe_node *n)
{
    const pe_rsc *holder = n->conn != NULL && n->conn->container != NULL && !will_serve(n->conn->container)
                               ? n->conn->container
                               : n->conn;

    /* nothing waits for the fencing of a remote node on which nothing is known to run */
    if (n->unclean && (n->conn == NULL || (!pe_is_guest(n) && n->running.n > 0))) {
        why_unclean(q, n);
    } else if (n->conn != NULL && !will_serve(n->conn)) {
        tell(q,
             (struct clause){WHY_CONNECTION, .node = n, .leads_to = holder, .value = name_of(q->s, holder)});
        why_stopped(q, holder);
    } else if (n->unclean) {
        if (!pe_is_guest(n) || !why_guest_is_lost(q, n)) {
            why_unclean(q, n);
        }
    } else if (n->type == PE_PING) {
        tell(q, (struct clause){WHY_PING_NODE, .node = n});
    } else if (n->pending || !n->online) {
        why_absent(q, n);
    } else if (n->shutdown) {
        tell(q, (struct clause){WHY_SHUTDOWN, .node = n});
    } else if (n->standby_onfail) {
        tell(q, (struct clause){WHY_STANDBY_ON_FAIL, .node = n});
    } else if (n->standby && !n->maintenance && g_strcmp0(n->name, q->d->supposed_standby) == 0) {
        tell(q, (struct clause){WHY_NODE_STANDBY, "standby", .node = n, .says = "would be in standby"});
    } else if (n->standby && !n->maintenance) {
        tell(q, (struct clause){WHY_NODE_STANDBY, .node = n});
    } else if (n->maintenance && n->conn != NULL && !bool_true(pe_attr(n, "maintenance"))) {
        why_unmanaged(q, n->conn);
    } else if (n->maintenance) {
        tell(q, (struct clause){WHY_NODE_MAINTENANCE, .node = n});
    }
}

void why_unavailable(struct inquiry *q, const pe_node *n)
{
    if (ask(q, ASK_NODE, n, NULL)) {
        why_node(q, n);
        answered(q);
    } else {
        q->roots++; /* it has been told */
    }
}

static const pe_action *shutdown_of(const pe_sched *s, const pe_node *n)
{
    for (uint32_t i = 0; i < s->actions.n; i++) {
        if (s->actions.v[i]->task == TASK_SHUTDOWN && s->actions.v[i]->node == n) {
            return s->actions.v[i];
        }
    }
    return NULL;
}

bool why_shutdown_hangs(struct inquiry *q, const pe_node *n)
{
    const pe_action *shutdown = n->shutdown && pe_clean(n) ? shutdown_of(q->s, n) : NULL;
    bool hangs = false;

    for (uint32_t i = 0; n->shutdown && pe_clean(n) && i < n->running.n; i++) {
        const pe_rsc *r = n->running.v[i];
        const pe_action *stop = blocked_stop(r);
        bool waits_for_failed = r->blocked && shutdown != NULL && !is_executed(shutdown);

        if (stop != NULL && stop->node == n) {
            tell(q, (struct clause){WHY_SHUTDOWN, .rsc = r, .node = n, .step = true,
                                    .says = "cannot be stopped on"});
            why_unrunnable(q, r, stop);
            hangs = true;
        } else if (waits_for_failed) {
            why_blocked(q, r);
            hangs = true;
        }
    }
    return hangs;
}

void why_unhealthy(struct inquiry *q, const pe_node *n)
{
    g_autoptr(GPtrArray) values = g_ptr_array_new(), names = g_ptr_array_new();

    for (uint32_t i = 0; i < n->attrs.n; i++) {
        const struct pe_pair *p = &n->attrs.pairs[i];

        if (p->value != NULL && g_str_has_prefix(p->name, "#health") &&
            score_parse(p->value, &q->s->health) < 0) {
            g_ptr_array_add(values, pe_printf(q->s, "%s is %s", p->name, p->value));
            g_ptr_array_add(names, (char *)p->name);
        }
    }
    tell(q, (struct clause){WHY_NODE_HEALTH, .node = n,
                            .value = values->len > 0 ? list_text(q->s, values) : "node-health-base"});
    for (guint i = 0; i < names->len; i++) {
        offer_attribute(q, WHEN_FIXED ", unless an agent with allow-unhealthy-nodes=true resets it", n,
                        (struct remedy){REMEDY_NODE_ATTRIBUTE, .name = names->pdata[i], .value = "0"});
    }
}

void why_not_durable(struct inquiry *q, const pe_node *n)
{
    if (n->lacks_changes) {
        tell(q, (struct clause){WHY_CIB_UNREPLICATED, .node = n,
                                .detail = xml_first(n->state, "cib_unsaved") != NULL
                                              ? " (its disk does not take them)"
                                              : NULL});
    }
}
