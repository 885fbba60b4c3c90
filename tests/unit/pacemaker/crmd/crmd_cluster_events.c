/* The events of the virtual cluster: their queue, their delivery, and the time that passes. */
#include "tests/unit/pacemaker/crmd/crmd_cluster_private.h"

#define CIB_LOCAL_OPS "cib_query cib_slave cib_master"
#define MAX_STEPS 200000

struct event *vc_event_new(vcluster_t *vc, enum kind kind, unsigned to, unsigned from)
{
    struct event *event = g_new0(struct event, 1);

    event->kind = kind;
    event->to = to;
    event->from = from;
    event->at = vc->now;
    return event;
}

void vc_event_free(struct event *event)
{
    xml_free(event->xml);
    g_free(event->op);
    g_free(event->section);
    g_free(event->host);
    g_free(event->user);
    g_free(event->rsc);
    g_free(event->action);
    g_free(event->user_data);
    if (event->params) {
        g_hash_table_unref(event->params);
    }
    g_free(event);
}

void vc_post(vcluster_t *vc, struct event *event)
{
    g_queue_push_tail(vc->events, event);
}

bool vc_reachable(const struct vnode *a, const struct vnode *b)
{
    return a->in_group && b->in_group && a->group == b->group;
}

/* ---- delivery ---- */

static void deliver_confchg(struct vnode *node)
{
    vcluster_t *vc = node->vc;
    bool member[VC_MAX_NODES] = {false};

    for (unsigned i = 0; i < vc->n; i++) {
        member[i] = vc_reachable(node, &vc->nodes[i]);
        peer_t *peer = peers_get(node->peers, vc->nodes[i].id, vc->nodes[i].name);

        if (!member[i]) {
            peer->went_dark =
                peer->went_dark || ((peer->processes & PEER_PROC_CPG) != 0 && vc->nodes[i].exit_status != 0);
            peers_set_processes(node->peers, peer, peer->processes & ~PEER_PROC_CPG);
        }
    }
    for (unsigned i = 0; i < vc->n; i++) {
        peer_t *peer = peers_get(node->peers, vc->nodes[i].id, vc->nodes[i].name);

        if (member[i]) {
            peer->life = vc->nodes[i].lives;
            peers_set_processes(node->peers, peer, peer->processes | PEER_PROC_CPG);
        }
    }
    for (unsigned i = 0; i < vc->n; i++) {
        peer_t *peer = peers_get(node->peers, vc->nodes[i].id, vc->nodes[i].name);

        if (member[i] || vc->nodes[i].in_ring) {
            peers_set_state(node->peers, peer, PEER_MEMBER, vc->seq, 0);
        } else if (peer->state != PEER_UNKNOWN) {
            peers_set_state(node->peers, peer, PEER_LOST, vc->seq, vc_wall(node));
        }
    }
    crmd_quorum(node->core, vc_quorate(node), vc->seq);
}

void vc_membership_changed(vcluster_t *vc)
{
    vc->seq += 4;
    for (unsigned i = 0; i < vc->n; i++) {
        if (vc->nodes[i].in_group) {
            vc_post(vc, vc_event_new(vc, K_CONFCHG, i, i));
        }
    }
}

static void notify_diff(struct vnode *node, const struct cib_result *result)
{
    if (result->patch && node->core && !node->ended) {
        crmd_cib_diff(node->core, result->rc, result->patch);
    }
}

/* Execute one operation on one replica. */
static int perform(struct vnode *node, const struct event *event, xmlNode **output)
{
    struct cib_change change = {
        .op = event->op,
        .section = event->section,
        .options = (uint32_t)event->call.options,
        .user = event->user,
        .privileged = true,
        .count_versions = true,
        .input = event->xml,
        .origin = "test",
        .client = "crmd",
    };
    struct cib_result result = {0};
    int rc;

    cib_perform(&node->vc->env, &change, node->cib, &result);
    rc = result.rc;
    if ((change.options & CIB_DRYRUN) != 0) {
        cib_result_clear(&result);
        return rc;
    }
    if (rc == 0 && result.cib) {
        xmlNode *old = node->cib;

        node->cib = result.cib;
        result.cib = NULL;
        if (old != node->cib) {
            xml_free(old);
        }
    }
    notify_diff(node, &result);
    *output = result.output ? xml_copy(result.output) : NULL;
    cib_result_clear(&result);
    return rc;
}

static int sync_from(struct vnode *requester, const char *host)
{
    vcluster_t *vc = requester->vc;
    struct vnode *source = requester;

    for (unsigned i = 0; i < vc->n; i++) {
        if (host && strcmp(vc->nodes[i].name, host) == 0) {
            source = &vc->nodes[i];
        }
    }
    for (unsigned i = 0; i < vc->n && source->sync_rc == 0; i++) {
        if (&vc->nodes[i] != source && vc_reachable(requester, &vc->nodes[i])) {
            xml_free(vc->nodes[i].cib);
            vc->nodes[i].cib = xml_copy(source->cib);
        }
    }
    return source->sync_rc;
}

static void deliver_cib_op(struct vnode *node, struct event *event)
{
    struct event *reply = vc_event_new(node->vc, K_CIB_REPLY, event->to, event->from);
    xmlNode *output = NULL, *ignored = NULL;

    reply->call = event->call;
    if (strcmp(event->op, "cib_sync") == 0) {
        reply->rc = sync_from(node, event->host);
    } else if (strcmp(event->op, "cib_query") == 0) {
        reply->rc = perform(node, event, &output);
    } else if (strstr(CIB_LOCAL_OPS, event->op) == NULL) {
        for (unsigned i = 0; i < node->vc->n; i++) {
            struct vnode *other = &node->vc->nodes[i];

            if (other == node || (vc_reachable(node, other) && other->core)) {
                vc_speaking = other;
                int rc = perform(other, event, other == node ? &output : &ignored);

                xml_free(ignored);
                ignored = NULL;
                reply->rc = other == node ? rc : reply->rc;
            }
        }
    }
    reply->xml = output;
    vc_post(node->vc, reply);
}

static void deliver_result(struct vnode *node, const struct event *event)
{
    lrmd_event_t result = {
        .node = event->host,
        .rsc_id = event->rsc,
        .op_type = event->action,
        .user_data = event->user_data,
        .interval_ms = event->interval_ms,
        .call_id = (int)event->cookie,
        .rc = event->rc < 0 ? 0 : event->rc,
        .params = event->params,
        .status = event->rc < 0 ? EXEC_CANCELLED : EXEC_DONE,
        .run_time = vc_wall(node),
        .rcchange_time = vc_wall(node),
        .exec_time_ms = 20,
    };

    crmd_exec_result(node->core, &result);
}

static void tell_of_fencing(vcluster_t *vc, const struct crmd_fence_event *notice)
{
    for (unsigned i = 0; i < vc->n; i++) {
        if (vc->nodes[i].core && !vc->nodes[i].ended) {
            vc_speaking = &vc->nodes[i];
            crmd_fence_notify(vc->nodes[i].core, notice);
        }
    }
}

void vc_fence_by_hand(vcluster_t *vc, unsigned node)
{
    struct crmd_fence_event notice = {
        .target = vc->nodes[node - 1].name,
        .action = "reboot",
        .client = "stonith_admin.2",
        .id = "by-hand",
        .operation = "st_notify_fence",
        .status = EXEC_DONE,
    };

    tell_of_fencing(vc, &notice);
}

static void deliver_fenced(struct vnode *node, const struct event *event)
{
    vcluster_t *vc = node->vc;
    bool works = vc->fencing_works;
    struct crmd_fence_event notice = {
        .target = event->rsc,
        .action = event->action,
        .executioner = node->name,
        .client = "pacemaker-controld.1",
        .origin = node->name,
        .id = "id",
        .operation = "st_notify_fence",
        .exit_status = works ? 0 : 1,
        .status = works ? EXEC_DONE : EXEC_NO_FENCE_DEVICE,
    };

    if (works && vc->fencing_ms == 0) {
        vc_cut_power(vc, event->rsc);
    }
    vc_speaking = node;
    crmd_fence_result(node->core, (int)event->cookie, notice.exit_status, notice.status,
                      works ? NULL : "none");
    tell_of_fencing(vc, &notice);
}

static void deliver(vcluster_t *vc, struct event *event)
{
    static const char metadata[] =
        "<resource-agent name='Dummy'><version>1.1</version><parameters><parameter name='state' "
        "reloadable='1'/>"
        "<parameter name='passwd' private='1'/><parameter name='fake'/></parameters>"
        "<actions><action name='reload-agent'/></actions></resource-agent>";
    struct vnode *node = &vc->nodes[event->to];

    if (node->core == NULL || node->ended) {
        return;
    }
    vc_speaking = node;
    switch (event->kind) {
    case K_CPG:
        if (vc_reachable(node, &vc->nodes[event->from]) || event->from == event->to) {
            crmd_cluster_message(node->core, vc->nodes[event->from].name, event->xml);
        }
        break;
    case K_CIB_OP: deliver_cib_op(node, event); break;
    case K_CIB_REPLY: crmd_cib_reply(node->core, event->call.id, event->rc, event->xml); break;
    case K_RESULT: deliver_result(node, event); break;
    case K_GRAPH: crmd_sched_reply(node->core, event->xml); break;
    case K_CONFCHG: deliver_confchg(node); break;
    case K_METADATA: crmd_metadata_done(node->core, event->cookie, metadata); break;
    case K_FENCED: deliver_fenced(node, event); break;
    case K_FENCER_UP: crmd_fencer_connected(node->core); break;
    case K_REMOTE_REPLY: crmd_remote_reply(node->core, event->host, event->xml); break;
    case K_REMOTE:
        if (event->action) {
            crmd_remote_poked(node->core, event->rsc);
        } else {
            vc->remote_hello.connection_rc = event->rc;
            crmd_remote_connected(node->core, event->rsc, &vc->remote_hello);
        }
        break;
    }
}

/* ---- time ---- */

static bool run_fsas(vcluster_t *vc)
{
    bool any = false;

    for (unsigned i = 0; i < vc->n; i++) {
        struct vnode *node = &vc->nodes[i];

        if (node->fsa && node->core && !node->ended) {
            node->fsa = false;
            vc_speaking = node;
            crmd_run_fsa(node->core);
            any = true;
        }
    }
    return any;
}

static bool deliver_next(vcluster_t *vc)
{
    for (GList *item = vc->events->head; item; item = item->next) {
        struct event *event = item->data;

        if (event->at <= vc->now) {
            g_queue_delete_link(vc->events, item);
            deliver(vc, event);
            vc_event_free(event);
            return true;
        }
    }
    return false;
}

static bool run_graphs(vcluster_t *vc)
{
    bool any = false;

    for (unsigned i = 0; i < vc->n; i++) {
        struct vnode *node = &vc->nodes[i];

        if (node->graph && node->core && !node->ended) {
            node->graph = false;
            vc_speaking = node;
            crmd_run_graph(node->core);
            any = true;
        }
    }
    return any;
}

struct due {
    long long at;
    struct vnode *node;
    unsigned id;
};

static struct due next_timer(vcluster_t *vc)
{
    struct due due = {INT64_MAX, NULL, 0};

    for (unsigned i = 0; i < vc->n; i++) {
        GHashTableIter iter;
        gpointer id, at;

        if (vc->nodes[i].core == NULL || vc->nodes[i].ended) {
            continue;
        }
        g_hash_table_iter_init(&iter, vc->nodes[i].timers);
        while (g_hash_table_iter_next(&iter, &id, &at)) {
            long long when = *(long long *)at;

            if (when < due.at ||
                (when == due.at && due.node == &vc->nodes[i] && GPOINTER_TO_UINT(id) < due.id)) {
                due = (struct due){when, &vc->nodes[i], GPOINTER_TO_UINT(id)};
            }
        }
    }
    return due;
}

static long long next_event(vcluster_t *vc)
{
    long long at = INT64_MAX;

    for (GList *item = vc->events->head; item; item = item->next) {
        long long when = ((struct event *)item->data)->at;

        at = when < at ? when : at;
    }
    return at;
}

/* Let time pass to whatever comes next; false when nothing comes until the end. */
static bool advance(vcluster_t *vc, long long end)
{
    struct due due = next_timer(vc);
    long long event = next_event(vc);

    if (event <= due.at && event <= end) {
        vc->now = event;
        return true;
    }
    if (due.node == NULL || due.at > end) {
        return false;
    }
    vc->now = due.at > vc->now ? due.at : vc->now;
    g_hash_table_remove(due.node->timers, GUINT_TO_POINTER(due.id));
    vc_speaking = due.node;
    if (due.id == CRMD_TIMER_THROTTLE) {
        crmd_load(due.node->core, 0, 0.1);
    }
    crmd_timer(due.node->core, due.id);
    return true;
}

void vc_run(vcluster_t *vc, unsigned ms)
{
    long long end = vc->now + ms;
    unsigned steps = 0;

    while (steps++ < MAX_STEPS) {
        if (!run_fsas(vc) && !deliver_next(vc) && !run_graphs(vc) && !advance(vc, end)) {
            vc->now = end;
            return;
        }
    }
    fprintf(stderr, "# the virtual cluster does not come to rest\n%s", vc->story->str);
    abort();
}
