/* The effects of a controller in the virtual cluster. Most of them queue an event. */
#include "tests/unit/pacemaker/crmd/crmd_cluster_private.h"

long long vc_wall(void *arg)
{
    const struct vnode *node = arg;

    return 1700000000 + node->vc->now / 1000;
}

static struct iso_now op_rule_time(void *arg)
{
    return (struct iso_now){.epoch = vc_wall(arg)};
}

static long long op_mono(void *arg)
{
    const struct vnode *node = arg;

    return node->vc->now + 1000000;
}

static void op_cpu(void *arg, long long *sec, long long *usec)
{
    *sec = 0;
    *usec = 0;
}

static void op_uuid(void *arg, char out[37])
{
    const struct vnode *node = arg;

    snprintf(out, 37, "%08u-0000-0000-0000-000000000000", node->id);
}

static void op_timestamp(void *arg, const char *format, char **text, long long *epoch, int *usec)
{
    *text = strdup("now");
    *epoch = vc_wall(arg);
    *usec = 0;
}

static void op_wake_fsa(void *arg)
{
    ((struct vnode *)arg)->fsa = true;
}

static void op_wake_graph(void *arg)
{
    ((struct vnode *)arg)->graph = true;
}

static void op_timer_start(void *arg, unsigned id, unsigned ms)
{
    struct vnode *node = arg;
    long long *at = g_new(long long, 1);

    *at = node->vc->now + ms;
    g_hash_table_replace(node->timers, GUINT_TO_POINTER(id), at);
}

static void op_timer_stop(void *arg, unsigned id)
{
    g_hash_table_remove(((struct vnode *)arg)->timers, GUINT_TO_POINTER(id));
}

static int op_cluster_connect(void *arg)
{
    struct vnode *node = arg;

    crmd_set_identity(node->core, node->id, node->name, node->uuid);
    for (unsigned i = 0; i < node->vc->n; i++) {
        peers_get(node->peers, node->vc->nodes[i].id, node->vc->nodes[i].name)->configured =
            node->vc->configured;
    }
    node->in_group = true;
    vc_membership_changed(node->vc);
    return 0;
}

static void op_cluster_disconnect(void *arg)
{
    struct vnode *node = arg;

    node->in_group = false;
    vc_membership_changed(node->vc);
}

static unsigned group_size(const struct vnode *node)
{
    unsigned size = 0;

    for (unsigned i = 0; i < node->vc->n; i++) {
        size += vc_reachable(node, &node->vc->nodes[i]);
    }
    return size;
}

bool vc_quorate(void *arg)
{
    const struct vnode *node = arg;

    return group_size(node) * 2 > node->vc->n;
}

static void disguise(xmlNode *msg, const char *feature_set)
{
    xml_unset(msg, "quorate-follows");
    xml_set(msg, "version", feature_set);
    if (xml_get(msg, "crm_feature_set")) {
        xml_set(msg, "crm_feature_set", feature_set);
    }
}

static void op_send(void *arg, const char *to, enum cluster_msg_type type, const xmlNode *msg)
{
    struct vnode *node = arg;

    node->vc->votes += g_strcmp0(xml_get(msg, "crm_task"), "vote") == 0;
    for (unsigned i = 0; i < node->vc->n; i++) {
        struct vnode *other = &node->vc->nodes[i];

        if (vc_reachable(node, other) && (to == NULL || strcmp(to, other->name) == 0)) {
            struct event *event = vc_event_new(node->vc, K_CPG, i, node->id - 1);

            event->xml = xml_copy(msg);
            if (node->upstream) {
                xml_unset(event->xml, "keeps-lineage");
                xml_unset(event->xml, "keeps-claims");
            }
            if (node->generation) {
                disguise(event->xml, node->generation);
            }
            vc_post(node->vc, event);
        }
    }
}

static char *op_cluster_name(void *arg)
{
    return strdup("test");
}

static bool op_watchdog(void *arg)
{
    const struct vnode *node = arg;

    return node->vc->watchdog;
}

static int op_ok(void *arg)
{
    return 0;
}

/* The scripted executors do not tell. */
static int op_list_recurring(void *arg, const char *node)
{
    return -EOPNOTSUPP;
}

static bool op_attr_pending(void *arg)
{
    return ((struct vnode *)arg)->vc->attrd_is_slow;
}

static void op_attr_refresh(void *arg)
{
    ((struct vnode *)arg)->vc->refreshes++;
}

static void op_nothing(void *arg)
{
}

static void op_cib_call(void *arg, const struct crmd_cib_call *call)
{
    struct vnode *node = arg;
    struct event *event = vc_event_new(node->vc, K_CIB_OP, node->id - 1, node->id - 1);

    event->at += node->cib_ms;
    event->call = *call;
    event->op = g_strdup(call->op);
    event->section = g_strdup(call->section);
    event->host = g_strdup(call->host);
    event->user = g_strdup(call->user);
    event->xml = call->data ? xml_copy(call->data) : NULL;
    vc_post(node->vc, event);
}

static bool op_ipc_send(void *arg, const char *client, const xmlNode *msg)
{
    struct vnode *node = arg;

    if (strncmp(client, "client", 6) != 0) {
        return false;
    }
    xml_free(node->client_reply);
    node->client_reply = xml_copy(msg);
    return true;
}

/* What a request to an executor returns. A remote one replies later, and knows only Dummy. */
static int answer(struct vnode *node, const char *remote, int rc)
{
    if (remote == NULL) {
        return rc;
    }
    struct event *event = vc_event_new(node->vc, K_REMOTE_REPLY, node->id - 1, node->id - 1);

    event->host = g_strdup(remote);
    event->xml = xml_parse("<reply lrmd_class='ocf' lrmd_provider='pacemaker' lrmd_type='Dummy'/>", NULL);
    xml_set_int(event->xml, "lrmd_rc", rc);
    vc_post(node->vc, event);
    return 0;
}

static int op_rsc_info(void *arg, const char *remote, const char *id, struct lrmd_rsc_info *info)
{
    struct vnode *node = arg;

    if (node->no_executor) {
        return -ENOTCONN;
    }
    if (!g_hash_table_contains(node->registered, id)) {
        return answer(node, remote, -ENODEV);
    }
    if (remote != NULL) {
        return answer(node, remote, 0);
    }
    *info = (struct lrmd_rsc_info){
        .id = g_strdup(id),
        .class = g_strdup(g_hash_table_lookup(node->registered, id)),
        .provider = g_strdup("pacemaker"),
        .type = g_strdup("Dummy"),
    };
    return 0;
}

static int op_register(void *arg, const char *remote, const struct lrmd_rsc_info *info)
{
    struct vnode *node = arg;

    if (node->no_executor) {
        return -ENOTCONN;
    }
    g_hash_table_insert(node->registered, g_strdup(info->id), (char *)g_intern_string(info->class));
    return answer(node, remote, 0);
}

static int op_unregister(void *arg, const char *remote, const char *id)
{
    g_hash_table_remove(((struct vnode *)arg)->registered, id);
    return answer(arg, remote, 0);
}

static const struct outcome *outcome_of(vcluster_t *vc, const char *rsc, const char *op)
{
    char *key = g_strdup_printf("%s %s", rsc, op);
    const struct outcome *outcome = g_hash_table_lookup(vc->outcomes, key);

    g_free(key);
    return outcome;
}

static int op_run(void *arg, const char *remote, const char *rsc, const char *action, const char *user_data,
                  unsigned interval_ms, unsigned timeout_ms, unsigned start_delay_ms, GHashTable *params)
{
    struct vnode *node = arg;
    const struct outcome *outcome = outcome_of(node->vc, rsc, action);
    struct event *event;

    node->call_id++;
    if (interval_ms) {
        g_hash_table_replace(node->recurring, g_strdup(rsc),
                             g_strdup_printf("%d %u %s", node->call_id, interval_ms, user_data));
    }
    if (outcome && outcome->rc < 0) {
        return answer(node, remote, node->call_id);
    }
    event = vc_event_new(node->vc, K_RESULT, node->id - 1, node->id - 1);
    event->rc = outcome ? outcome->rc : 0;
    event->at += outcome ? outcome->delay_ms : 20;
    event->host = g_strdup(remote);
    event->rsc = g_strdup(rsc);
    event->action = g_strdup(action);
    event->user_data = g_strdup(user_data);
    event->interval_ms = interval_ms;
    event->cookie = (unsigned)node->call_id;
    event->params = params ? g_hash_table_ref(params) : NULL;
    vc_post(node->vc, event);
    return answer(node, remote, node->call_id);
}

static int op_cancel(void *arg, const char *remote, const char *rsc, const char *action, unsigned interval_ms)
{
    struct vnode *node = arg;
    const char *known = g_hash_table_lookup(node->recurring, rsc);
    struct event *event;

    if (known == NULL) {
        return answer(node, remote, -EOPNOTSUPP);
    }
    event = vc_event_new(node->vc, K_RESULT, node->id - 1, node->id - 1);
    event->rc = -1; /* cancelled */
    event->rsc = g_strdup(rsc);
    event->action = g_strdup(action);
    event->interval_ms = interval_ms;
    event->cookie = (unsigned)strtoul(known, NULL, 10);
    event->user_data = g_strdup(strrchr(known, ' ') + 1);
    vc_post(node->vc, event);
    g_hash_table_remove(node->recurring, rsc);
    return answer(node, remote, 0);
}

static int op_alert(void *arg, const char *id, const char *path, unsigned timeout_ms, GHashTable *params)
{
    g_string_append_printf(((struct vnode *)arg)->vc->story, "%s alert %s: %s %s\n",
                           ((struct vnode *)arg)->name, id,
                           (const char *)g_hash_table_lookup(params, "CRM_alert_kind"),
                           (const char *)g_hash_table_lookup(params, "CRM_alert_desc"));
    return 0;
}

static void op_metadata(void *arg, unsigned cookie, const struct lrmd_rsc_info *info)
{
    struct vnode *node = arg;
    struct event *event = vc_event_new(node->vc, K_METADATA, node->id - 1, node->id - 1);

    event->cookie = cookie;
    vc_post(node->vc, event);
}

static int op_sched_send(void *arg, const xmlNode *msg)
{
    struct vnode *node = arg;
    vcluster_t *vc = node->vc;
    struct event *event = vc_event_new(vc, K_GRAPH, node->id - 1, node->id - 1);
    char *text = g_strdup_printf(
        "<transition_graph cluster-delay='60s' stonith-timeout='60s' failed-stop-offset='INFINITY' "
        "failed-start-offset='INFINITY' batch-limit='0' transition_id='%u'>%s</transition_graph>",
        vc->transition++, vc->next_graph ? vc->next_graph : "");
    xmlNode *graph = xml_parse(text, NULL);

    event->xml = message_reply(msg, graph);
    xml_set(event->xml, "crm-tgraph-in", "input");
    event->at += vc->scheduler_ms;
    vc_post(vc, event);
    vc->scheduler_calls++;
    xml_free(vc->scheduler_input);
    vc->scheduler_input = xml_copy(message_data(msg));
    xml_free(graph);
    g_free(text);
    g_clear_pointer(&vc->next_graph, g_free);
    return 0;
}

static void op_fencer_connect(void *arg)
{
    struct vnode *node = arg;

    vc_post(node->vc, vc_event_new(node->vc, K_FENCER_UP, node->id - 1, node->id - 1));
}

void vc_cut_power(vcluster_t *vc, const char *name)
{
    for (unsigned i = 0; i < vc->n; i++) {
        if (strcmp(vc->nodes[i].name, name) == 0) {
            vc_crash(vc, i + 1);
        }
    }
}

static int op_fence(void *arg, const char *target, const char *action, unsigned timeout_s, int delay_s,
                    bool suicide, const char *why)
{
    struct vnode *node = arg;
    struct event *event = vc_event_new(node->vc, K_FENCED, node->id - 1, node->id - 1);

    event->rsc = g_strdup(target);
    event->action = g_strdup(action);
    event->cookie = (unsigned)++node->fence_call;
    event->at += 1000;
    if (node->vc->fencing_ms > 0) {
        event->at += node->vc->fencing_ms;
        vc_cut_power(node->vc, target);
    }
    vc_post(node->vc, event);
    return node->fence_call;
}

/* What the attribute manager would write. */
static void write_attribute(struct vnode *node, const char *target, const struct crmd_attr *attr)
{
    struct event *event = vc_event_new(node->vc, K_CIB_OP, node->id - 1, node->id - 1);
    /* a cluster node's id is the number in its name, a remote node's its name */
    const char *id = g_str_has_prefix(target, "node") ? target + strlen("node") : target;
    char *text = g_strdup_printf(
        "<node_state id='%s' uname='%s'><transient_attributes id='%s'><instance_attributes "
        "id='status-%s'><nvpair id='status-%s-%u' name='%s' value='%s'/></instance_attributes>"
        "</transient_attributes></node_state>",
        id, target, id, id, id, g_str_hash(attr->name), attr->name, attr->value ? attr->value : "");

    event->op = g_strdup("cib_modify");
    event->section = g_strdup("status");
    event->call.options = CIB_CAN_CREATE;
    event->xml = xml_parse(text, NULL);
    event->at += 5;
    vc_post(node->vc, event);
    g_free(text);
}

static void op_attr_update(void *arg, const char *target, bool remote, const struct crmd_attr *attrs,
                           size_t n)
{
    struct vnode *node = arg;

    for (size_t i = 0; i < n; i++) {
        char *name = g_strdup_printf("%s %s", target, attrs[i].name);

        if (attrs[i].value == NULL && !remote && !g_hash_table_contains(node->vc->attributes, name)) {
            g_free(name); /* nothing changes */
            continue;
        }
        write_attribute(node, target, &attrs[i]);
        g_hash_table_replace(node->vc->attributes, name, g_strdup(attrs[i].value ? attrs[i].value : ""));
    }
}

static void op_attr_clear(void *arg, const char *target, bool remote, const char *rsc, const char *op,
                          const char *interval)
{
    struct vnode *node = arg;

    g_string_append_printf(node->vc->story, "%s clears failures of %s %s %s on %s\n", node->name, rsc,
                           op ? op : "-", interval ? interval : "-", target);
}

static void op_attr_purge(void *arg, const char *target)
{
}

/* ---- remote nodes: up while the cluster says so ---- */

static void op_remote_connect(void *arg, const char *remote, const char *server, int port,
                              unsigned timeout_ms)
{
    struct vnode *node = arg;
    struct event *event = vc_event_new(node->vc, K_REMOTE, node->id - 1, node->id - 1);

    event->rsc = g_strdup(remote);
    event->rc = node->vc->remote_up ? 0 : -ECONNREFUSED;
    vc_post(node->vc, event);
}

static void op_remote_disconnect(void *arg, const char *remote)
{
}

static int op_remote_poke(void *arg, const char *remote)
{
    struct vnode *node = arg;
    struct event *event;

    if (node->no_executor) {
        return -ENOTCONN;
    }
    if (!node->vc->remote_up) {
        return 0;
    }
    event = vc_event_new(node->vc, K_REMOTE, node->id - 1, node->id - 1);
    event->rsc = g_strdup(remote);
    event->action = g_strdup("poke");
    vc_post(node->vc, event);
    return 0;
}

static void op_remote_send(void *arg, const char *remote, const xmlNode *msg)
{
    struct vnode *node = arg;

    g_string_append_printf(node->vc->story, "%s tells %s: %s\n", node->name, remote,
                           xml_get(msg, "lrmd_ipc_op"));
}

static int op_proxy_open(void *arg, const char *session, const char *channel)
{
    return strcmp(channel, "attrd") == 0 ? 0 : -ECONNREFUSED;
}

static void op_proxy_close(void *arg, const char *session)
{
}

static int op_proxy_send(void *arg, const char *session, const xmlNode *msg, bool wants_response)
{
    struct vnode *node = arg;

    g_string_append_printf(node->vc->story, "%s relays %s for %s\n", node->name, xml_get(msg, "task"),
                           xml_get(msg, "attr_host"));
    return 0;
}

static void op_pe_core(void *arg, const xmlNode *cib)
{
}

static long long op_no_sbd(void *arg)
{
    return 0;
}

static void op_remote_check(void *arg, const char *remote, const char *timeout)
{
}

static void op_panic(void *arg)
{
    struct vnode *node = arg;

    g_string_append_printf(node->vc->story, "%s panics\n", node->name);
}

static void op_quit(void *arg, int status)
{
    struct vnode *node = arg;

    node->ended = true;
    node->exit_status = status;
    g_string_append_printf(node->vc->story, "%s exits with %d\n", node->name, status);
}

const struct crmd_ops vc_ops = {
    .wall = vc_wall,
    .rule_time = op_rule_time,
    .mono_ms = op_mono,
    .cpu_time = op_cpu,
    .uuid = op_uuid,
    .timestamp = op_timestamp,
    .wake_fsa = op_wake_fsa,
    .wake_graph = op_wake_graph,
    .timer_start = op_timer_start,
    .timer_stop = op_timer_stop,
    .cluster_connect = op_cluster_connect,
    .cluster_disconnect = op_cluster_disconnect,
    .cluster_quorate = vc_quorate,
    .cluster_send = op_send,
    .cluster_name = op_cluster_name,
    .have_watchdog = op_watchdog,
    .cib_connect = op_ok,
    .cib_disconnect = op_nothing,
    .cib_call = op_cib_call,
    .ipc_open = op_ok,
    .ipc_close = op_nothing,
    .ipc_send = op_ipc_send,
    .exec_connect = op_ok,
    .exec_disconnect = op_nothing,
    .exec_rsc_info = op_rsc_info,
    .exec_register = op_register,
    .exec_unregister = op_unregister,
    .exec_run = op_run,
    .exec_cancel = op_cancel,
    .exec_list_recurring = op_list_recurring,
    .exec_alert = op_alert,
    .metadata = op_metadata,
    .sched_connect = op_ok,
    .sched_disconnect = op_nothing,
    .sched_send = op_sched_send,
    .fencer_connect = op_fencer_connect,
    .fencer_disconnect = op_nothing,
    .fencer_fence = op_fence,
    .fencer_sync_history = op_nothing,
    .attr_update = op_attr_update,
    .attr_clear_failure = op_attr_clear,
    .attr_purge = op_attr_purge,
    .attr_refresh = op_attr_refresh,
    .attr_pending = op_attr_pending,
    .remote_connect = op_remote_connect,
    .remote_disconnect = op_remote_disconnect,
    .remote_poke = op_remote_poke,
    .remote_send = op_remote_send,
    .remote_check_watchdog = op_remote_check,
    .proxy_open = op_proxy_open,
    .proxy_close = op_proxy_close,
    .proxy_send = op_proxy_send,
    .write_pe_core = op_pe_core,
    .sbd_timeout_ms = op_no_sbd,
    .panic = op_panic,
    .quit = op_quit,
};
