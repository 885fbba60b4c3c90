/* pacemaker-fenced: the connections of its clients, and their subscriptions (fencer.md §2, §3). */
#include "config.h"
#include "stonithd/daemon/fenced.h"

#include <errno.h>
#include <string.h>

#include "lib/common/ipc/ipc.h"
#include "lib/common/log.h"
#include "lib/common/results.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"

static ipc_server_t *ipc;

/* What we keep of a client. */
typedef struct {
    unsigned subscriptions; /* bits of subscription_bit() */
    uint32_t sync_request;  /* id of the synchronous call under way, 0 = none */
    uint32_t sync_flags;
} client_data_t;

void fenced_reply(void *arg, const char *client_id, unsigned options, const xmlNode *msg)
{
    ipc_client_t *client = client_id != NULL ? ipc_server_find(ipc, client_id) : NULL;
    int rc;

    if (client == NULL || client->data == NULL) {
        log_trace("Client %s is not connected here", client_id != NULL ? client_id : "");
        return;
    }
    client_data_t *data = client->data;
    if ((options & ST_OPT_SYNC_CALL) != 0 && data->sync_request != 0) {
        rc = ipc_respond(client, data->sync_request, data->sync_flags, msg);
        data->sync_request = 0;
    } else {
        rc = ipc_send_event(client, msg);
    }
    if (rc < 0) {
        log_warn("Could not answer client %s: %s", client->name != NULL ? client->name : client->id,
                 pcmk_strerror(rc));
    }
}

/* ---- notifications ---- */

static unsigned subscription_bit(const char *type)
{
    static const struct {
        const char *type;
        unsigned bit;
    } bits[] = {
        {ST_NOTIFY_FENCE, 1},    {ST_NOTIFY_DEVICE_REGISTER, 4}, {ST_NOTIFY_DEVICE_REMOVE, 16},
        {ST_NOTIFY_HISTORY, 32}, {ST_NOTIFY_HISTORY_SYNCED, 64},
    };

    for (size_t i = 0; type != NULL && i < G_N_ELEMENTS(bits); i++) {
        if (strcmp(type, bits[i].type) == 0) {
            return bits[i].bit;
        }
    }
    return 0;
}

typedef struct {
    const xmlNode *msg;
    unsigned bit; /* 0: everybody hears of it */
} notice_t;

static void notify_client(ipc_client_t *client, void *arg)
{
    const notice_t *notice = arg;
    const client_data_t *data = client->data;

    if (data != NULL && (notice->bit == 0 || (data->subscriptions & notice->bit) != 0)) {
        int rc = ipc_send_event(client, notice->msg);
        if (rc < 0) {
            log_warn("Could not notify client %s: %s", client->name != NULL ? client->name : client->id,
                     pcmk_strerror(rc));
        }
    }
}

void fenced_notify(void *arg, const char *type, const xmlNode *msg)
{
    notice_t notice = {msg, subscription_bit(type)};
    ipc_server_foreach(ipc, notify_client, &notice);
}

/* ---- clients ---- */

static void answer_hello(ipc_client_t *client, uint32_t id, uint32_t flags)
{
    const fence_message_t welcome = {.kind = ST_WELCOME, .caller.id = client->id};
    XML_AUTO xmlNode *reply = fence_message_write(&welcome);

    ipc_respond(client, id, flags, reply);
}

static void subscribe(ipc_client_t *client, uint32_t id, uint32_t flags, const fence_message_t *request)
{
    client_data_t *data = client->data;

    data->subscriptions |= subscription_bit(request->activate);
    data->subscriptions &= ~subscription_bit(request->deactivate);
    ipc_ack(client, id, flags, "ack", CRM_EX_OK);
}

static void set_client_name(ipc_client_t *client, const char *name)
{
    if (client->name == NULL) {
        char *full = g_strdup_printf("%s.%u", name != NULL ? name : "unknown", (unsigned)client->pid);
        ipc_client_set_name(client, full);
        g_free(full);
    }
}

static void on_request(ipc_client_t *client, uint32_t id, uint32_t flags, xmlNode *msg)
{
    client_data_t *data = client->data;

    if (msg == NULL) {
        ipc_ack(client, id, flags, "nack", CRM_EX_PROTOCOL);
        return;
    }
    const char *user = ipc_stamp_user(client, msg, "st_user"); /* also one on a remote node */
    g_autoptr(fence_message_t) request = fence_message_read(msg, SENT_BY_CLIENT, NULL);

    set_client_name(client, request->caller.name);
    if (request->kind == ST_HELLO) {
        answer_hello(client, id, flags);
        return;
    }
    if (request->kind == ST_SUBSCRIBE) {
        subscribe(client, id, flags, request);
        return;
    }
    if ((request->caller.options & ST_OPT_SYNC_CALL) != 0) {
        data->sync_request = id;
        data->sync_flags = flags;
    }
    request->caller.id = client->id;
    request->caller.name = client->name;
    if (fenced_cib_may_limit(user)) {
        fenced_limited_request(request, user);
    } else {
        fencer_on_request(fenced.fencer, request, client->privileged);
    }
}

static int on_accept(ipc_server_t *server, pid_t pid, uid_t uid, gid_t gid)
{
    return fenced.stopping ? -EPERM : 0;
}

static void on_connected(ipc_client_t *client)
{
    client->data = g_new0(client_data_t, 1);
}

static void on_closed(ipc_client_t *client)
{
    g_free(client->data);
    client->data = NULL;
}

static const ipc_server_ops_t ipc_ops = {
    .accept = on_accept,
    .connected = on_connected,
    .request = on_request,
    .closed = on_closed,
};

int fenced_clients_start(void)
{
    int rc = 0;

    ipc = ipc_server_new("stonith-ng", true, &ipc_ops, NULL, &rc);
    return ipc != NULL ? 0 : rc;
}

void fenced_clients_stop(void)
{
    ipc_server_free(ipc);
}
