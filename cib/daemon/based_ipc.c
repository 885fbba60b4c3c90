/* pacemaker-based: local clients (cib.md §3.1, §8.1; messaging.md §3.5). */
#include "config.h"
#include "cib/daemon/based.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include "cib/cib_client.h"
#include "cib/document/acl.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/config/cib_clients.h"
#include "lib/common/log.h"
#include "lib/common/results.h"

/* Synchronous calls of one client that may be unanswered: it can only wait for one, older ones have timed
 * out. */
#define MAX_SYNC_CALLS 16u

enum { SERVICE_RO, SERVICE_RW, SERVICE_SHM, SERVICES };

static ipc_server_t *servers[SERVICES];

struct sync_call {
    long long call_id;
    uint32_t ipc_id, ipc_flags;
};

struct client {
    unsigned subscriptions;         /* bits by type */
    unsigned only_configuration;    /* those that need not tell of what daemons write into the status */
    char *subscriber;               /* the user; on a remote node it is not the owner of the connection */
    GQueue sync_calls;              /* struct sync_call, oldest first */
};

static struct client *client_of(ipc_client_t *ipc)
{
    if (ipc->data == NULL) {
        struct client *client = g_new0(struct client, 1);

        g_queue_init(&client->sync_calls);
        ipc->data = client;
    }
    return ipc->data;
}

int based_notify_bit(const char *type)
{
    static const char *const types[] = {
        CIB_NOTIFY_PRE, CIB_NOTIFY_POST, CIB_NOTIFY_REFRESH, CIB_NOTIFY_CONFIRM, CIB_NOTIFY_DIFF,
    };

    for (size_t i = 0; type != NULL && i < G_N_ELEMENTS(types); i++) {
        if (strcmp(type, types[i]) == 0) {
            return (int)i;
        }
    }
    return -1;
}

/* ---- requests ---- */

static void register_client(ipc_client_t *ipc, uint32_t id, uint32_t flags)
{
    XML_AUTO xmlNode *reply = xml_new("cib_common_callback_worker");

    xml_set(reply, "cib_op", "register");
    xml_set(reply, "cib_clientid", ipc->id);
    ipc_respond(ipc, id, flags, reply);
}

static void set_subscription(ipc_client_t *ipc, uint32_t id, uint32_t flags, xmlNode *request)
{
    const char *type = xml_get(request, "cib_notify_type");
    const char *only = xml_get(request, "cib_notify_only");
    bool on = xml_get_true(request, "cib_notify_activate");
    struct client *client = client_of(ipc);
    int bit = based_notify_bit(type);

    if (bit < 0) {
        log_warn("Client %s asks for unknown notifications %s", ipc->name, type != NULL ? type : "(none)");
    } else if (on) {
        g_free(client->subscriber);
        client->subscriber = g_strdup(ipc_stamp_user(ipc, request, "cib_user"));
        client->subscriptions |= 1u << bit;
        client->only_configuration &= ~(1u << bit);
        client->only_configuration |= g_strcmp0(only, "configuration") == 0 ? 1u << bit : 0;
    } else {
        client->subscriptions &= ~(1u << bit);
    }
    ipc_ack(ipc, id, flags, "ack", bit < 0 ? CRM_EX_INVALID_PARAM : CRM_EX_OK);
}

static bool is_daemon(const ipc_client_t *ipc)
{
    return ipc->privileged && cib_is_daemon_name(ipc->name);
}

static void set_queue_limit(ipc_client_t *ipc)
{
    unsigned long limit = based.ipc_limit != NULL ? strtoul(based.ipc_limit, NULL, 10) : 0;

    ipc->stays_while_reading = is_daemon(ipc);
    if (limit > 0 && limit <= G_MAXINT && is_daemon(ipc)) {
        ipc->queue_limit = (unsigned)limit;
    }
}

static void name_client(ipc_client_t *ipc, const xmlNode *request)
{
    const char *name = xml_get(request, "cib_clientname");
    char *text = NULL;

    if (ipc->name != NULL) {
        return;
    }
    if (name == NULL) {
        text = g_strdup_printf("%d", (int)ipc->pid);
        name = text;
    }
    ipc_client_set_name(ipc, name);
    g_free(text);
}

/* A client that waits for a response gets exactly one, with the id of its request. */
static void remember_sync_call(ipc_client_t *ipc, uint32_t id, uint32_t flags, const xmlNode *request)
{
    struct client *client = client_of(ipc);
    struct sync_call *call;
    long long options = 0, call_id = 0;

    if ((flags & IPC_FLAG_CLIENT_RESPONSE) == 0) {
        return;
    }
    if (xml_get_int(request, "cib_callopt", &options) != 0) {
        options = 0;
    }
    if ((options & CIB_OPT_SYNC_CALL) == 0 || xml_get_int(request, "cib_callid", &call_id) != 0) {
        ipc_ack(ipc, id, flags, "ack", CRM_EX_INDETERMINATE);
        return;
    }
    if (client->sync_calls.length >= MAX_SYNC_CALLS) {
        g_free(g_queue_pop_head(&client->sync_calls));
    }
    call = g_new0(struct sync_call, 1);
    call->call_id = call_id;
    call->ipc_id = id;
    call->ipc_flags = flags;
    g_queue_push_tail(&client->sync_calls, call);
}

/* ---- changes that would make the configuration too large ---- */

struct narrowest {
    size_t limit;
    char *name;
};

static void find_narrowest(ipc_client_t *ipc, void *arg)
{
    struct narrowest *narrowest = arg;

    if (is_daemon(ipc) && ipc_client_limit(ipc) < narrowest->limit) {
        narrowest->limit = ipc_client_limit(ipc);
        g_free(narrowest->name);
        narrowest->name = g_strdup(ipc->name);
    }
}

/* The cluster's own daemons must be able to read the configuration. Ours can whatever its size; others, which
 * may run beside this one, have a buffer for it. */
bool based_ipc_refuse_unreadable(const xmlNode *request)
{
    struct narrowest narrowest = {SIZE_MAX, NULL};
    size_t needed;
    bool refused = false;

    for (int i = 0; i < SERVICES; i++) {
        ipc_server_foreach(servers[i], find_narrowest, &narrowest);
    }
    if (narrowest.limit != SIZE_MAX) {
        needed = cib_core_size_after(based.core, request, narrowest.limit);
        refused = (needed > narrowest.limit);
    }
    if (refused) {
        char *why = g_strdup_printf("The configuration would have %zu bytes when compressed, but %s can "
                                    "receive %zu: set PCMK_ipc_buffer=%zu for the cluster on all nodes",
                                    needed, narrowest.name, narrowest.limit, needed * 2);

        log_err("Refusing a change of client %s: %s", xml_get(request, "cib_clientname"), why);
        cib_core_refuse(based.core, request, -EMSGSIZE, why);
        g_free(why);
    }
    g_free(narrowest.name);
    return refused;
}

static void handle_request(ipc_client_t *ipc, uint32_t id, uint32_t flags, xmlNode *request)
{
    const char *op = xml_get(request, "cib_op");
    bool privileged = (ipc->server != servers[SERVICE_RO]);

    if (request == NULL || op == NULL) {
        log_warn("Client %s sent a request that cannot be understood",
                 ipc->name != NULL ? ipc->name : ipc->id);
        ipc_ack(ipc, id, flags, "nack", CRM_EX_PROTOCOL);
        return;
    }
    name_client(ipc, request);
    set_queue_limit(ipc);
    if (strcmp(op, "register") == 0) {
        register_client(ipc, id, flags);
        return;
    }
    if (strcmp(op, "cib_notify") == 0) {
        set_subscription(ipc, id, flags, request);
        return;
    }
    xml_set(request, "cib_clientid", ipc->id);
    xml_set(request, "cib_clientname", ipc->name);
    ipc_stamp_user(ipc, request, "cib_user");
    xml_unset(request, "cib_update");
    xml_unset(request, "cib_isreplyto");
    remember_sync_call(ipc, id, flags, request);
    if (!is_daemon(ipc) && based_ipc_refuse_unreadable(request)) {
        return;
    }
    if (!is_daemon(ipc)) {
        cib_core_ask(request);
    }
    cib_core_request(based.core, request, privileged);
}

/* ---- replies and notifications ---- */

static ipc_client_t *find_client(const char *id)
{
    ipc_client_t *ipc = NULL;

    for (int i = 0; i < SERVICES && ipc == NULL; i++) {
        ipc = (servers[i] == NULL) ? NULL : ipc_server_find(servers[i], id);
    }
    return ipc;
}

static struct sync_call *take_sync_call(struct client *client, long long call_id)
{
    for (GList *link = client->sync_calls.head; link != NULL; link = link->next) {
        struct sync_call *call = link->data;

        if (call->call_id == call_id) {
            g_queue_delete_link(&client->sync_calls, link);
            return call;
        }
    }
    return NULL;
}

/* The reply for a client that cannot receive the whole: an error, unless it was one already. */
static xmlNode *without_data(const xmlNode *reply)
{
    xmlNode *bare = xml_new(xml_name(reply));
    long long rc = 0;

    xml_copy_attrs(bare, reply);
    if (xml_get_int(reply, "cib_rc", &rc) != 0 || rc == 0) {
        xml_set_int(bare, "cib_rc", -EMSGSIZE);
    }
    return bare;
}

void based_reply(void *arg, const char *client_id, const xmlNode *reply, bool sync)
{
    ipc_client_t *ipc = find_client(client_id);
    struct sync_call *call;
    long long call_id = 0;

    (void)arg;
    if (ipc == NULL) {
        if (!based_remote_deliver(client_id, reply)) {
            log_debug("Client %s is gone: nobody to reply to", client_id);
        }
        return;
    }
    if (!sync) {
        if (ipc_send_event(ipc, reply) == -EMSGSIZE) {
            XML_AUTO xmlNode *bare = without_data(reply);

            ipc_send_event(ipc, bare);
        }
        return;
    }
    if (xml_get_int(reply, "cib_callid", &call_id) != 0) {
        return;
    }
    call = take_sync_call(client_of(ipc), call_id);
    if (call == NULL) {
        log_debug("Call %lld of client %s has its reply already", call_id, ipc->name);
        return;
    }
    XML_AUTO xmlNode *bare = without_data(reply);

    ipc_respond_or(ipc, call->ipc_id, call->ipc_flags, reply, bare);
    g_free(call);
}

struct notification {
    int bit;
    const xmlNode *message;
    bool routine;           /* a daemon has changed only the status */
};

/* Whether a notification may tell of a change of the configuration. Each tells of new versions, which are
 * attributes of the root. */
static bool tells_of_configuration(const xmlNode *message)
{
    static const char status[] = "/cib/status";
    const xmlNode *patch = xml_first(xml_first(message, "cib_update_result"), "diff");
    bool other = false;

    xml_foreach (change, patch, "change") {
        const char *path = xml_get(change, "path");
        bool root = g_strcmp0(path, "/cib") == 0 && g_strcmp0(xml_get(change, "operation"), "modify") == 0;

        if (!root && (path == NULL || strncmp(path, status, sizeof(status) - 1) != 0)) {
            return true;
        }
        other = true;
    }
    return !other;
}

/* To filter each change would cost a pass through the whole CIB. So the client learns only that there is a
 * new version, and has to query. No document has that digest, so one that applies patches queries too. */
xmlNode *based_notice_for(const char *user, const xmlNode *message)
{
    static const char *const kept[] = {"t", "subt", "cib_op", "cib_rc", "cib_change_section"};

    if (acl_hides_nothing(&based.env, cib_core_cib(based.core), user)) {
        return NULL;
    }
    const xmlNode *patch = xml_first(xml_first(message, "cib_update_result"), "diff");
    xmlNode *bare = xml_new(xml_name(message));

    for (size_t i = 0; i < G_N_ELEMENTS(kept); i++) {
        xml_set(bare, kept[i], xml_get(message, kept[i]));
    }
    if (patch != NULL) {
        xmlNode *empty = xml_add(xml_add(bare, "cib_update_result"), "diff");

        xml_set(empty, "format", "2");
        xml_set(empty, "digest", CIB_DIGEST_WITHHELD);
        if (xml_first(patch, "version") != NULL) {
            xml_add_copy(empty, xml_first(patch, "version"));
        }
    }
    return bare;
}

static void notify_client(ipc_client_t *ipc, void *arg)
{
    const struct notification *notification = arg;
    const struct client *client = ipc->data;
    unsigned bit = 1u << notification->bit;

    if (client != NULL && (client->subscriptions & bit) != 0 &&
        (!notification->routine || (client->only_configuration & bit) == 0)) {
        XML_AUTO xmlNode *bare = based_notice_for(client->subscriber, notification->message);

        ipc_send_event(ipc, bare != NULL ? bare : notification->message);
    }
}

void based_notify(void *arg, const char *type, const xmlNode *message)
{
    bool routine = cib_is_daemon_name(xml_get(message, "cib_clientname")) && !tells_of_configuration(message);
    struct notification notification = {based_notify_bit(type), message, routine};

    (void)arg;
    for (int i = 0; i < SERVICES && notification.bit >= 0; i++) {
        if (servers[i] != NULL) {
            ipc_server_foreach(servers[i], notify_client, &notification);
        }
    }
    if (notification.bit >= 0) {
        based_remote_notify(notification.bit, message);
    }
}

/* ---- connections ---- */

static int accept_client(ipc_server_t *server, pid_t pid, uid_t uid, gid_t gid)
{
    (void)server;
    (void)uid;
    (void)gid;
    return based.stopping ? -EPERM : 0;
}

static void client_closed(ipc_client_t *ipc)
{
    struct client *client = ipc->data;

    if (client != NULL) {
        g_queue_clear_full(&client->sync_calls, g_free);
        g_free(client->subscriber);
        g_free(client);
        ipc->data = NULL;
    }
}

static const ipc_server_ops_t server_ops = {
    .accept = accept_client, .request = handle_request, .closed = client_closed,
};

int based_ipc_start(void)
{
    static const char *const services[SERVICES] = {"cib_ro", "cib_rw", "cib_shm"};
    int rc = 0;

    for (int i = 0; i < SERVICES; i++) {
        servers[i] = ipc_server_new(services[i], false, &server_ops, NULL, &rc);
        if (servers[i] == NULL) {
            log_crit("Could not offer service %s: %s", services[i], strerror(-rc));
            return rc;
        }
    }
    return 0;
}

void based_ipc_stop_accepting(void)
{
    for (int i = 0; i < SERVICES; i++) {
        if (servers[i] != NULL) {
            ipc_server_stop_accepting(servers[i]);
        }
    }
}

static void disconnect(ipc_client_t *ipc, void *arg)
{
    (void)arg;
    ipc_client_disconnect(ipc);
}

void based_ipc_disconnect_all(void)
{
    for (int i = 0; i < SERVICES; i++) {
        if (servers[i] != NULL) {
            ipc_server_foreach(servers[i], disconnect, NULL);
        }
    }
}

void based_ipc_free(void)
{
    for (int i = 0; i < SERVICES; i++) {
        ipc_server_free(servers[i]);
        servers[i] = NULL;
    }
}
