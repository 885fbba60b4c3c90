/* The local executor of solo.h, and those of remote nodes. */
#include "tests/unit/pacemaker/crmd/solo_private.h"

static GHashTable *known; /* by key_of(): each registered <resource>, and its <run> that recurs */
static int last_call;

static xmlNode *add_effect(const char *name, const char *node)
{
    xmlNode *effect = xml_add(solo.effects, name);

    xml_set(effect, "node", node);
    return effect;
}

static char *key_of(const char *kind, const char *node, const char *rsc)
{
    return g_strjoin(" ", kind, text_or(node, ""), rsc, NULL);
}

static xmlNode *find(const char *kind, const char *node, const char *rsc)
{
    g_autofree char *key = key_of(kind, node, rsc);

    return g_hash_table_lookup(known, key);
}

/* Takes the entry; NULL removes it. */
static void keep(const char *kind, const char *node, const char *rsc, xmlNode *entry)
{
    g_hash_table_insert(known, key_of(kind, node, rsc), entry);
}

static void deliver_reply(xmlNode *reply, int rc)
{
    crmd_remote_reply(solo.core, xml_get(reply, "node"), reply);
}

/* What a request returns. A remote executor replies later, with the attributes of details. */
static int reply_with(const char *node, int rc, const xmlNode *details)
{
    if (node == NULL) {
        return rc;
    }
    XML_AUTO xmlNode *reply = details != NULL ? xml_copy(details) : xml_new("reply");

    xml_set(reply, "node", node);
    xml_set_int(reply, "lrmd_rc", rc);
    await_answer(reply, deliver_reply);
    return 0;
}

/* ---- resources ---- */

static int op_rsc_info(void *arg, const char *node, const char *id, struct lrmd_rsc_info *info)
{
    const xmlNode *resource = find("resource", node, id);

    if (solo.executors_are_gone) {
        return -ENOTCONN;
    }
    if (resource != NULL && node == NULL) {
        *info = (struct lrmd_rsc_info){.id = g_strdup(id),
                                       .class = g_strdup(xml_get(resource, "lrmd_class")),
                                       .provider = g_strdup(xml_get(resource, "lrmd_provider")),
                                       .type = g_strdup(xml_get(resource, "lrmd_type"))};
    }
    return reply_with(node, resource != NULL ? 0 : -ENODEV, resource);
}

static int op_register(void *arg, const char *node, const struct lrmd_rsc_info *info)
{
    if (solo.executors_are_gone) {
        return -ENOTCONN;
    }
    xmlNode *resource = xml_new("resource");

    keep("resource", node, info->id, resource);
    xml_set(resource, "lrmd_class", info->class);
    xml_set(resource, "lrmd_provider", info->provider);
    xml_set(resource, "lrmd_type", info->type);
    return reply_with(node, 0, NULL);
}

static int op_unregister(void *arg, const char *node, const char *id)
{
    keep("resource", node, id, NULL);
    return reply_with(node, 0, NULL);
}

static void deliver_metadata(xmlNode *request, int rc)
{
    crmd_metadata_done(solo.core, xml_get_unsigned(request, "cookie"),
                       "<resource-agent name='Dummy'><version>1.1</version><parameters>"
                       "<parameter name='state' reloadable='1'/><parameter name='passwd' private='1'/>"
                       "<parameter name='fake'/></parameters>"
                       "<actions><action name='reload-agent'/></actions></resource-agent>");
}

static void op_metadata(void *arg, unsigned cookie, const struct lrmd_rsc_info *info)
{
    XML_AUTO xmlNode *request = xml_new("metadata");

    xml_set_int(request, "cookie", cookie);
    await_answer(request, deliver_metadata);
}

/* ---- operations ---- */

static void deliver_result(xmlNode *op, int rc)
{
    g_autoptr(GHashTable) params = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    const lrmd_event_t result = {
        .node = xml_get(op, "node"),
        .rsc_id = xml_get(op, "rsc"),
        .op_type = xml_get(op, "task"),
        .task = task_named(xml_get(op, "task")),
        .user_data = xml_get(op, "key"),
        .interval_ms = xml_get_unsigned(op, "interval"),
        .call_id = xml_int_or(op, "call", 0),
        .rc = rc,
        .status = xml_is(op, "cancel") ? EXEC_CANCELLED : EXEC_DONE,
        .params = params,
        .run_time = WALL_START + solo.now_ms / 1000,
        .rcchange_time = WALL_START + solo.now_ms / 1000,
    };

    xml_foreach(param, op, "param") {
        g_hash_table_insert(params, g_strdup(xml_get(param, "name")), g_strdup(xml_get(param, "value")));
    }
    crmd_exec_result(solo.core, &result);
}

static void add_param(gpointer name, gpointer value, gpointer op)
{
    xmlNode *param = xml_add(op, "param");

    xml_set(param, "name", name);
    xml_set(param, "value", value);
}

static int op_run(void *arg, const char *node, const char *rsc, const char *task, const char *key,
                  unsigned interval_ms, unsigned timeout_ms, unsigned start_delay_ms, GHashTable *params,
                  const struct lrmd_exec_notes *notes)
{
    if (node == NULL && solo.run_rc < 0) {
        return solo.run_rc;
    }
    xmlNode *op = add_effect("run", node);
    int rc = reply_with(node, ++last_call, NULL);

    xml_set(op, "rsc", rsc);
    xml_set(op, "task", task);
    xml_set(op, "key", key);
    xml_set(op, "private", notes->private_names);
    xml_set_int(op, "failed_ago", notes->failed_ago_ms);
    xml_set_int(op, "interval", interval_ms);
    xml_set_int(op, "call", last_call);
    if (params != NULL) {
        g_hash_table_foreach(params, add_param, op);
    }
    if (interval_ms > 0) {
        keep("run", node, rsc, xml_copy(op));
    }
    await_answer(op, deliver_result);
    return rc;
}

static int op_cancel(void *arg, const char *node, const char *rsc, const char *task, unsigned interval_ms)
{
    const xmlNode *recurring = find("run", node, rsc);

    if (recurring == NULL) {
        return reply_with(node, -EOPNOTSUPP, NULL);
    }
    xmlNode *effect = add_effect("cancel", node);

    xml_copy_attrs(effect, recurring);
    keep("run", node, rsc, NULL);
    await_answer(effect, deliver_result);
    return reply_with(node, 0, NULL);
}

/* It lists only the monitor of r. */
static int op_list_recurring(void *arg, const char *node)
{
    const xmlNode *recurring = find("run", node, "r");

    if (recurring == NULL) {
        return -EOPNOTSUPP;
    }
    XML_AUTO xmlNode *list = parsed(text("<reply><lrmd_rsc lrmd_rsc_id='r'><lrmd_rsc_op lrmd_rsc_action='%s' "
                                         "lrmd_rsc_interval='%s'/></lrmd_rsc></reply>",
                                         xml_get(recurring, "task"), xml_get(recurring, "interval")));

    return reply_with(node, 0, list);
}

static int op_forgotten(void *arg, const char *node, const char *action)
{
    return reply_with(node, 0, NULL);
}

static int op_health(void *arg, const char *node, const char *rsc_id, const char *url, unsigned timeout_ms)
{
    xmlNode *effect = add_effect("health", node);

    xml_set(effect, "rsc", rsc_id);
    xml_set(effect, "url", url);
    xml_set_int(effect, "timeout", timeout_ms);
    return reply_with(node, 0, NULL);
}

void monitor_finds(const char *rsc, int rc)
{
    xmlNode *recurring = find("run", NULL, rsc);

    assert_non_null(recurring);
    deliver_result(recurring, rc);
    settle();
}

/* ---- connections to remote nodes ---- */

static void deliver_hello(xmlNode *effect, int rc)
{
    crmd_remote_connected(solo.core, xml_get(effect, "node"), &solo.hello);
}

static void op_connect(void *arg, const char *node, const char *server, int port, unsigned timeout_ms)
{
    await_answer(add_effect("connect", node), deliver_hello);
}

static void op_knock(void *arg, const char *node, const char *server, int port, unsigned timeout_ms)
{
    add_effect("knock", node);
}

static void op_close(void *arg, const char *node_or_session)
{
}

static void deliver_poke(xmlNode *effect, int rc)
{
    if (solo.hello.connection_rc == 0) {
        crmd_remote_poked(solo.core, xml_get(effect, "node"));
    }
}

static int op_poke(void *arg, const char *node)
{
    if (solo.executors_are_gone) {
        return -ENOTCONN;
    }
    await_answer(add_effect("poke", node), deliver_poke);
    return 0;
}

static void op_check_watchdog(void *arg, const char *node, const char *timeout)
{
    xml_set(add_effect("check_watchdog", node), "timeout", timeout);
}

static void op_remote_send(void *arg, const char *node, const xmlNode *msg)
{
    xml_set(add_effect("to_remote", node), "op", xml_get(msg, "lrmd_ipc_op"));
}

static int op_proxy_open(void *arg, const char *session, const char *channel)
{
    xml_set(add_effect("open", NULL), "server", channel);
    return same_text(channel, "attrd") ? 0 : -ECONNREFUSED;
}

static int op_proxy_send(void *arg, const char *session, const xmlNode *msg, bool wants_response)
{
    xml_copy_attrs(add_effect("relay", NULL), msg);
    return 0;
}

void executors_begin(struct crmd_ops *ops)
{
    known = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)xml_free);
    last_call = 0;
    ops->exec_rsc_info = op_rsc_info;
    ops->exec_register = op_register;
    ops->exec_unregister = op_unregister;
    ops->exec_run = op_run;
    ops->exec_cancel = op_cancel;
    ops->exec_list_recurring = op_list_recurring;
    ops->exec_forgotten = op_forgotten;
    ops->exec_health = op_health;
    ops->metadata = op_metadata;
    ops->remote_connect = op_connect;
    ops->remote_disconnect = op_close;
    ops->remote_poke = op_poke;
    ops->remote_knock = op_knock;
    ops->remote_check_watchdog = op_check_watchdog;
    ops->remote_send = op_remote_send;
    ops->proxy_open = op_proxy_open;
    ops->proxy_close = op_close;
    ops->proxy_send = op_proxy_send;
}

void executors_end(void)
{
    if (known != NULL) {
        g_hash_table_destroy(known);
        known = NULL;
    }
}
