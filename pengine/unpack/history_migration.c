/* What entries about migrations say about source and target (scheduler input §11.6). */
#include "pengine/unpack/history.h"

#include "pacemaker/common/config/history_entry.h"

static xmlNode *find_op(struct evaluation *e, const char *task, const char *node, const char *source, int rc)
{
    xmlNode *found = NULL;

    xml_foreach(op, pe_history_of(e->s, node, e->r->id), "lrm_rsc_op") {
        const char *t = xml_get(op, "operation"), *other = NULL;

        if (t == NULL || strcmp(t, task) != 0) {
            continue;
        }
        if (source != NULL) {
            other = xml_get(op, strcmp(task, "migrate_to") == 0 ? "migrate_target" : "migrate_source");
            if (other == NULL || strcasecmp(other, source) != 0) {
                continue;
            }
        }
        if (found != NULL) {
            return NULL;
        }
        found = op;
    }
    if (found != NULL && rc >= 0 && (pe_history_rc(found) != rc || history_status(found) != 0)) {
        return NULL;
    }
    return found;
}

/* The arrival of an earlier migration from the same source says nothing about this one. */
static xmlNode *find_arrival(struct evaluation *e, const xmlNode *to, const char *source, const char *target)
{
    xmlNode *from = find_op(e, "migrate_from", target, source, -1);

    return from != NULL && history_earlier_transition(from, to) ? NULL : from;
}

static bool newer(const xmlNode *op, const xmlNode *reference, bool same_node)
{
    return same_node ? history_compare(op, reference, true) > 0 : history_surely_later(op, reference);
}

static bool non_monitor_newer(struct evaluation *e, const char *node, xmlNode *reference, bool same_node)
{
    xml_foreach(op, pe_history_of(e->s, node, e->r->id), "lrm_rsc_op") {
        const char *task = xml_get(op, "operation");

        if (task != NULL && (strcmp(task, "start") == 0 || strcmp(task, "stop") == 0 ||
                             strcmp(task, "migrate_to") == 0 || strcmp(task, "migrate_from") == 0) &&
            newer(op, reference, same_node)) {
            return true;
        }
    }
    return false;
}

static bool newer_state(struct evaluation *e, const char *node, xmlNode *to, xmlNode *from)
{
    xmlNode *reference = to, *monitor;
    const char *source, *target;
    bool same_node = false;

    source = xml_get(from != NULL ? from : to, "migrate_source");
    target = xml_get(from != NULL ? from : to, "migrate_target");
    if (target != NULL && strcasecmp(node, target) == 0) {
        reference = from != NULL ? from : to;
        same_node = from != NULL;
    } else if (source != NULL && strcasecmp(node, source) == 0) {
        reference = to != NULL ? to : from;
        same_node = to != NULL;
    }
    if (non_monitor_newer(e, node, reference, same_node)) {
        return true;
    }
    monitor = find_op(e, "monitor", node, NULL, 7);
    return monitor != NULL && newer(monitor, reference, same_node);
}

/* Nothing but pending operations (rc 193) is recorded there. */
static bool unknown_on(struct evaluation *e, const char *node)
{
    xml_foreach(op, pe_history_of(e->s, node, e->r->id), "lrm_rsc_op") {
        const char *rc = xml_get(op, "rc-code");

        if (rc != NULL && strcmp(rc, "193") != 0) {
            return false;
        }
    }
    return true;
}

/* A remote node's history may be read before it is known whether the other one is up. */
static pe_node *other_node(struct evaluation *e, const char *name)
{
    pe_node *n = pe_node_by_name(e->s, name);

    if (n != NULL && n->type == PE_REMOTE && !n->unpacked) {
        pe_remote_online(n);
    }
    return n;
}

static void dangle(struct evaluation *e)
{
    struct pe_node_vec *v = &e->r->dangling;

    PE_PUSH(e->s, v, e->node);
    memmove(&v->v[1], &v->v[0], (v->n - 1) * sizeof(*v->v));
    v->v[0] = e->node;
}

/* The entry of a migrate_to stays for good, and a probe for a claim takes the place of the stop that followed
 * it. Nothing is left to recover on a source where that probe has found nothing. No stop would be sent there,
 * so the resource would count as failed, and be restarted by every transition wherever it runs. */
static void lost_migration(struct evaluation *e, const xmlNode *to)
{
    const struct history_entry last = entry_latest(to->parent);
    bool is_later = entry_transition(to) >= 0 && entry_transition(last.xml) > entry_transition(to);

    if (is_later && entry_is(&last, "monitor") && entry_shows(&last) == SHOWS_STOPPED) {
        return;
    }
    e->r->failed = e->r->stop_wanted = true;
    e->r->migratable = false;
}

/* An entry of another node's migration, or without names, says nothing. */
static bool of_this_node(const struct evaluation *e, const char *here, const char *other)
{
    return here != NULL && other != NULL && strcasecmp(here, e->node->name) == 0;
}

/* A guest node whose machine runs, or a remote node that has neither left nor been fenced, though nobody is
 * connected to it. */
static bool runs_unseen(struct evaluation *e, const pe_node *n)
{
    if (pe_is_guest(n)) {
        return !n->online && n->conn->container->role >= ROLE_STARTED && n->conn->container->running.n > 0;
    }
    return pe_is_remote(n) && !n->online && e->s->stonith_enabled && !n->was_fenced &&
           !unknown_on(e, n->name);
}

/* Every node counts as unclean until its state is read, and that of a remote node is read late. */
static bool awaits_fencing(const pe_node *n)
{
    return n->unclean && !n->was_fenced;
}

/* The transition of the move went on to the stop at its source. Its entry stays for good all the same. */
static bool was_completed(struct evaluation *e, const xmlNode *to)
{
    const xmlNode *stop = find_op(e, "stop", e->node->name, NULL, 0);

    return stop != NULL && history_same_transition(stop, to);
}

/* Whether that node has a result for the resource that a later transition asked for. */
static bool has_result_after(struct evaluation *e, const char *node, const xmlNode *reference)
{
    xml_foreach(op, pe_history_of(e->s, node, e->r->id), "lrm_rsc_op") {
        const struct history_entry entry = entry_of(op);

        if (entry.status == EXEC_DONE && entry_shows(&entry) != SHOWS_NOTHING &&
            history_earlier_transition(reference, op)) {
            return true;
        }
    }
    return false;
}

/* A recurring monitor begins only where the cluster has accepted the resource as started. */
static bool is_monitored_after(struct evaluation *e, const char *node, const xmlNode *to)
{
    xml_foreach(op, pe_history_of(e->s, node, e->r->id), "lrm_rsc_op") {
        const struct history_entry entry = entry_of(op);

        if (entry.recurs && entry.status == EXEC_DONE && entry.rc == OCF_OK &&
            history_earlier_transition(to, op)) {
            return true;
        }
    }
    return false;
}

/* The entry of a migrate_to stays for good, but a refresh or a restart of the target erases the arrival. Once
 * the source has gone on, and the target has been looked at since, their own histories tell all. An earlier
 * probe does not count: it may have seen a resource that was on its way, or half received. */
static bool is_superseded(struct evaluation *e, const xmlNode *to, const char *target)
{
    xml_foreach(op, to->parent, "lrm_rsc_op") {
        const struct history_entry entry = entry_of(op);
        bool goes_on = entry_shows(&entry) == SHOWS_STOPPED || entry_is(&entry, "start");

        if (goes_on && newer(op, to, true) &&
            (has_result_after(e, target, op) || is_monitored_after(e, target, to))) {
            return true;
        }
    }
    return false;
}

void history_migrate_to_success(struct evaluation *e, xmlNode *op)
{
    const char *source = xml_get(op, "migrate_source"), *target = xml_get(op, "migrate_target");
    pe_node *target_node;
    bool newer_source, newer_target;
    xmlNode *from;

    if (!of_this_node(e, source, target)) {
        return;
    }
    newer_source = non_monitor_newer(e, source, op, true);
    from = find_arrival(e, op, source, target);
    if (from != NULL ? newer_source : is_superseded(e, op, target)) {
        return;
    }
    newer_target = newer_state(e, target, op, from);
    if (newer_target && newer_state(e, source, op, from)) {
        return;
    }
    e->r->role = ROLE_STARTED;
    target_node = other_node(e, target);
    if (from != NULL && pe_history_rc(from) == 0 && history_status(from) == 0) {
        e->r->role = ROLE_STOPPED;
        dangle(e);
    } else if (from != NULL && history_status(from) != -1) {
        if (!newer_target && target_node != NULL && target_node->online) {
            pe_add_running(e->s, e->r, target_node, true);
        } else {
            lost_migration(e, op);
        }
    } else if (target_node != NULL && target_node->online && unknown_on(e, target)) {
        if (!newer_source) {
            e->r->migratable = false;   /* it left, but nothing is known of it there: it may run nowhere */
        }
    } else if (!newer_target && target_node != NULL && target_node->online) {
        pe_node *source_node = pe_node_by_name(e->s, source);

        pe_add_running(e->s, e->r, target_node, false);
        if (source_node != NULL && source_node->online) {
            e->r->partial_target = target_node;
            e->r->partial_source = source_node;
            e->move_completed = was_completed(e, op);
        }
    } else if (!newer_target && target_node != NULL &&
               (awaits_fencing(target_node) || (runs_unseen(e, target_node) && !was_completed(e, op)))) {
        pe_add_running(e->s, e->r, target_node, false);         /* until it is fenced, or looked into */
        e->r->migratable = false;
    } else if (!newer_source) {
        lost_migration(e, op);
    }
}

void history_migrate_to_failure(struct evaluation *e, xmlNode *op)
{
    const char *source = xml_get(op, "migrate_source"), *target = xml_get(op, "migrate_target");
    xmlNode *from;

    if (!of_this_node(e, source, target)) {
        return;
    }
    e->r->role = ROLE_STARTED;
    from = find_op(e, "migrate_from", target, source, 0);
    if (!unknown_on(e, target) && !newer_state(e, target, op, from)) {
        pe_node *n = other_node(e, target);

        if (n != NULL && n->online) {
            pe_add_running(e->s, e->r, n, false);
        }
    } else if (!non_monitor_newer(e, source, op, true)) {
        dangle(e);
    }
}

void history_migrate_from_failure(struct evaluation *e, xmlNode *op)
{
    const char *source = xml_get(op, "migrate_source"), *target = xml_get(op, "migrate_target");
    xmlNode *to;

    if (!of_this_node(e, target, source)) {
        return;
    }
    e->r->role = ROLE_STARTED;
    to = find_op(e, "migrate_to", source, target, 0);
    if (!unknown_on(e, source) && !newer_state(e, source, to, op)) {
        pe_node *n = other_node(e, source);

        if (n != NULL && n->online) {
            pe_add_running(e->s, e->r, n, true);
        }
    }
}

/* Of a lost node that is not fenced nothing is known, but where a service went before it was lost. */
void pe_unpack_departures(pe_sched *s, pe_node *node, xmlNode *state)
{
    xml_foreach(lrm_rsc, xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource") {
        struct evaluation e = {.s = s, .r = pe_rsc_by_id(s, xml_id(lrm_rsc)), .node = node};
        xmlNode *to = xml_find(lrm_rsc, "lrm_rsc_op", "operation", "migrate_to");
        const char *source = xml_get(to, "migrate_source"), *target = xml_get(to, "migrate_target");
        pe_node *target_node;

        if (e.r == NULL || e.r->variant != PE_PRIMITIVE || to == NULL || !of_this_node(&e, source, target)
            || pe_history_rc(to) != 0 || history_status(to) != 0) {
            continue;
        }
        target_node = other_node(&e, target);
        if (target_node != NULL && target_node->online && !unknown_on(&e, target)
            && find_arrival(&e, to, source, target) == NULL && !newer_state(&e, target, to, NULL)) {
            pe_add_running(s, e.r, target_node, false);
            e.r->role = e.r->role < ROLE_STARTED ? ROLE_STARTED : e.r->role;
        }
    }
}
