/* The fencer's client: connection, calls and their results, notifications (fencer.md §3). */
#include "config.h"
#include "stonithd/client/stonith_client.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/common/daemon/daemon.h"
#include "lib/common/ipc/ipc.h"
#include "lib/common/log.h"
#include "lib/common/results.h"
#include "lib/common/xml/xml.h"
#include "stonithd/client/stonith_internal.h"

#define EXTRA_TIMEOUT_S 60u          /* what we wait longer than the fencer may take */
#define TIMEOUT_MAX_S 1000000u
#define CONNECT_PAUSE_S 2u

/* A call whose result is still to come. */
typedef struct {
    stonith_client_t *client;
    int call_id;
    void *arg;
    stonith_done_fn fn;
    void (*free_arg)(void *);
    unsigned wait_s;                 /* until the next check of the fencer */
    guint timer;                     /* for that, in a main loop */
    bool probed;                     /* the fencer has been asked, and has been silent since */
    stonith_take_fn take;            /* gets the whole answer; may be NULL */
    void *take_arg;
} pending_t;

struct stonith_client {
    stonith_event_fn event;
    void *arg;
    int connect_limit_ms;
    ipc_conn_t *ipc;
    bool attached;
    char *token;
    int last_call_id;
    unsigned last_timeout_s;
    GHashTable *pending;             /* call id -> pending_t */
};

/* ---- results of calls ---- */

static void pending_free(gpointer data)
{
    pending_t *call = data;

    g_clear_handle_id(&call->timer, g_source_remove);
    if (call->free_arg != NULL) {
        call->free_arg(call->arg);
    }
    g_free(call);
}

static void finish_call(pending_t *call, const fence_result_t *result, const xmlNode *data)
{
    stonith_client_t *client = call->client;

    g_hash_table_steal(client->pending, GINT_TO_POINTER(call->call_id));
    call->fn(client, call->call_id, result, data, call->arg);
    pending_free(call);
}

static void fail_call(pending_t *call, int op_status, const char *reason)
{
    fence_result_t result = {0};

    fence_result_set(&result, CRM_EX_ERROR, op_status, reason);
    finish_call(call, &result, NULL);
    fence_result_clear(&result);
}

/* Only the fencer knows the devices' timeouts and queues, so a call outlasts its own timeout while the fencer
 * answers a question each minute. False: it has not, and the call has ended. */
static bool check_fencer(pending_t *call)
{
    if (call->probed) {
        log_err("The fencer has not answered call %d, nor anything else for %us", call->call_id,
                call->wait_s);
        fail_call(call, EXEC_TIMEOUT, "The fencer does not answer");
        return false;
    }
    fence_message_t of_no_node = {.kind = ST_HISTORY, .target = "#none"};

    call->probed = true;
    call->wait_s = EXTRA_TIMEOUT_S;
    (void)stonith_call(call->client, ST_OPT_NONE, &of_no_node, NULL, NULL);
    return true;
}

static void note_answer(gpointer call_id, gpointer call, gpointer unused)
{
    ((pending_t *)call)->probed = false;
}

static gboolean on_check_due(gpointer data);

/* A client that has paused reads its messages first. */
static void arm_check(pending_t *call)
{
    call->timer = g_timeout_add_full(G_PRIORITY_LOW, call->wait_s * 1000, on_check_due, call, NULL);
}

static gboolean on_check_due(gpointer data)
{
    pending_t *call = data;

    call->timer = 0;
    if (check_fencer(call)) {
        arm_check(call);
    }
    return G_SOURCE_REMOVE;
}

static pending_t *add_pending(stonith_client_t *client, int call_id, void *arg, stonith_done_fn fn)
{
    pending_t *call = g_new(pending_t, 1);

    *call = (pending_t){
        .client = client, .call_id = call_id, .arg = arg, .fn = fn, .wait_s = MAX(client->last_timeout_s, 1),
    };
    g_hash_table_replace(client->pending, GINT_TO_POINTER(call_id), call);
    return call;
}

void stonith_on_done(stonith_client_t *client, int call_id, void *arg, stonith_done_fn fn,
                     void (*free_arg)(void *))
{
    pending_t *call = add_pending(client, call_id, arg, fn);

    call->free_arg = free_arg;
    arm_check(call);
}

static void handle_reply(stonith_client_t *client, fence_message_t *reply)
{
    pending_t *call = g_hash_table_lookup(client->pending, GINT_TO_POINTER(reply->caller.call_id));

    g_hash_table_foreach(client->pending, note_answer, NULL);
    if (call == NULL) {
        log_debug("Nobody waits for the result of fencer call %d", reply->caller.call_id);
        return;
    }
    if (!reply->has_result) {
        fence_result_set(&reply->result, CRM_EX_ERROR, EXEC_ERROR, "Fencer reply contained no result");
    }
    if (call->take != NULL) {
        call->take(reply, call->take_arg);
    }
    finish_call(call, &reply->result, reply->payload);
}

/* ---- notifications ---- */

static void handle_notification(stonith_client_t *client, const fence_message_t *notice, const xmlNode *xml)
{
    stonith_event_t event = {
        .type = notice->op,
        .operation_id = notice->operation,
        .target = notice->target,
        .action = notice->action,
        .executioner = notice->delegate,
        .origin = notice->origin,
        .client_origin = notice->caller.name,
        .device = notice->device,
        .state = (int)notice->state,
        .target_joined = notice->target_joined,
        .by_watchdog = notice->grounds.by_watchdog,
        .by_disk = notice->grounds.by_disk,
        .age_ms = (int)notice->age_ms,
        .result = &notice->result,
        .xml = xml,
    };

    if (client->event != NULL) {
        client->event(client, &event, client->arg);
    }
}

static void on_event(ipc_conn_t *conn, xmlNode *xml, void *arg)
{
    stonith_client_t *client = arg;
    g_autoptr(fence_message_t) msg = fence_message_read(xml, SENT_BY_OWN_FENCER, NULL);

    if (msg->bad_field != NULL) {
        return;
    }
    if (msg->kind == ST_REPLY) {
        handle_reply(client, msg);
    } else if (msg->kind == ST_NOTICE) {
        handle_notification(client, msg, xml);
    } else if (msg->kind != ST_TIMEOUT) {
        log_warn("Ignoring unknown message '%s' of the fencer", msg->op);
    }
}

static void fail_pending(stonith_client_t *client)
{
    GHashTableIter iter;
    gpointer call;

    for (g_hash_table_iter_init(&iter, client->pending); g_hash_table_iter_next(&iter, NULL, &call);
         g_hash_table_iter_init(&iter, client->pending)) {
        fail_call(call, EXEC_NOT_CONNECTED, "Lost connection to fencer");
    }
}

static void on_closed(ipc_conn_t *conn, void *arg)
{
    stonith_client_t *client = arg;
    stonith_event_t event = {.type = ST_NOTIFY_DISCONNECT};

    log_debug("Connection with the fencer closed");
    g_free(client->token);
    client->token = NULL;
    if (client->event != NULL) {
        client->event(client, &event, client->arg);
    }
    fail_pending(client);
}

static const ipc_conn_ops_t ipc_ops = {.event = on_event, .closed = on_closed};

/* ---- connection ---- */

stonith_client_t *stonith_client_new(stonith_event_fn event, void *arg)
{
    stonith_client_t *client = g_new0(stonith_client_t, 1);

    client->connect_limit_ms = IPC_PATIENCE_MS;
    client->event = event;
    client->arg = arg;
    client->pending = g_hash_table_new_full(NULL, NULL, NULL, pending_free);
    return client;
}

static void close_connection(stonith_client_t *client)
{
    if (client->ipc != NULL) {
        ipc_disconnect(client->ipc);
        client->ipc = NULL;
    }
    g_free(client->token);
    client->token = NULL;
}

void stonith_client_free(stonith_client_t *client)
{
    if (client != NULL) {
        close_connection(client);
        g_hash_table_unref(client->pending);
        g_free(client);
    }
}

void stonith_disconnect(stonith_client_t *client)
{
    close_connection(client);
    fail_pending(client);
}

bool stonith_connected(const stonith_client_t *client)
{
    return client->token != NULL && client->ipc != NULL && ipc_conn_alive(client->ipc);
}

static int say_hello(stonith_client_t *client, const char *name)
{
    XML_AUTO xmlNode *hello = fence_message_write(&(fence_message_t){.kind = ST_HELLO, .caller.name = name});
    XML_AUTO xmlNode *reply = NULL;
    int rc = ipc_call(client->ipc, hello, 0, client->connect_limit_ms, &reply);
    if (rc < 0) {
        return rc == -ETIMEDOUT ? -ETIME : rc;
    }
    g_autoptr(fence_message_t) welcome = fence_message_read(reply, SENT_BY_OWN_FENCER, NULL);

    if (welcome->kind != ST_WELCOME || welcome->bad_field != NULL) {
        log_err("The fencer gave an unexpected answer to our registration");
        return -EPROTO;
    }
    client->token = g_strdup(welcome->caller.id);
    return 0;
}

void stonith_connect_briefly(stonith_client_t *client)
{
    client->connect_limit_ms = IPC_ATTEMPT_MS;
}

int stonith_connect(stonith_client_t *client, const char *name, bool attach)
{
    int rc = 0;

    close_connection(client);
    client->attached = attach;
    client->ipc = ipc_connect_within(client->connect_limit_ms, "stonith-ng", 0, &ipc_ops, client, &rc);
    if (client->ipc == NULL) {
        log_debug("Cannot reach the fencer: %s", pcmk_strerror(rc));
        return rc == -ETIME ? rc : -ENOTCONN;
    }
    rc = attach ? ipc_conn_attach(client->ipc) : 0;
    if (rc >= 0) {
        rc = say_hello(client, name != NULL ? name : program_name());
    }
    if (rc < 0) {
        close_connection(client);
    }
    return rc;
}

int stonith_connect_retry(stonith_client_t *client, const char *name, unsigned attempts)
{
    int rc = -ENOTCONN;

    for (unsigned i = 0; i < attempts; i++) {
        rc = stonith_connect(client, name, true);
        if (rc == 0) {
            return 0;
        }
        if (i + 1 < attempts) {
            log_notice("Fencer connection attempt %u of %u failed (retrying in %us): %s", i + 1, attempts,
                       CONNECT_PAUSE_S, pcmk_strerror(rc));
            sleep(CONNECT_PAUSE_S);
        }
    }
    return rc;
}

int stonith_subscribe(stonith_client_t *client, const char *type, bool on)
{
    const fence_message_t request = {
        .kind = ST_SUBSCRIBE, .activate = on ? type : NULL, .deactivate = on ? NULL : type};

    if (!stonith_connected(client)) {
        return -ENOTCONN;
    }
    XML_AUTO xmlNode *msg = fence_message_write(&request);

    return ipc_call(client->ipc, msg, 0, IPC_PATIENCE_MS, NULL);
}

/* ---- calls ---- */

static int next_call_id(stonith_client_t *client)
{
    client->last_call_id = client->last_call_id == INT32_MAX ? 1 : client->last_call_id + 1;
    return client->last_call_id;
}

/* A request that may run an agent waits for the device's queue and has the device's own timeouts. */
static bool may_run_agent(enum fence_kind kind)
{
    return kind == ST_FENCE || kind == ST_EXECUTE || kind == ST_FIND;
}

static void keep_rc(stonith_client_t *client, int call_id, const fence_result_t *result, const xmlNode *data,
                    void *rc)
{
    *(int *)rc = result->op_status == EXEC_NOT_CONNECTED ? -ECOMM : fence_result_legacy(result);
}

/* As stonith_on_done(), without a main loop. */
static int await_result(stonith_client_t *client, int call_id, stonith_take_fn take, void *arg)
{
    int rc = -ECOMM;
    pending_t *call = add_pending(client, call_id, &rc, keep_rc);

    call->take = take;
    call->take_arg = arg;
    while ((call = g_hash_table_lookup(client->pending, GINT_TO_POINTER(call_id))) != NULL) {
        struct pollfd input = {.fd = ipc_conn_fd(client->ipc), .events = POLLIN};

        if (poll(&input, 1, (int)(call->wait_s * 1000)) == 0) {
            (void)check_fencer(call);
        } else if (ipc_conn_dispatch(client->ipc) < 0 || (input.revents & ~POLLIN) != 0) {
            fail_pending(client);
        }
    }
    return rc;
}

static int call_and_wait(stonith_client_t *client, const xmlNode *msg, stonith_take_fn take, void *arg)
{
    XML_AUTO xmlNode *answer = NULL;
    int rc = ipc_call(client->ipc, msg, 0, (int)((client->last_timeout_s + EXTRA_TIMEOUT_S) * 1000), &answer);

    if (rc < 0) {
        log_err("Could not call the fencer (%s): %s", fence_message_name(msg), pcmk_strerror(rc));
        return rc == -ETIMEDOUT ? -ETIME : -ECOMM;
    }
    g_autoptr(fence_message_t) reply = fence_message_read(answer, SENT_BY_OWN_FENCER, NULL);

    if (reply->kind != ST_REPLY || !reply->has_result) {
        return -ENODATA;
    }
    if (take != NULL) {
        take(reply, arg);
    }
    return fence_result_legacy(&reply->result);
}

int stonith_call(stonith_client_t *client, unsigned options, fence_message_t *request, stonith_take_fn take,
                 void *arg)
{
    if (!stonith_connected(client)) {
        return -ENOTCONN;
    }
    int call_id = next_call_id(client);
    bool waits_for_agent = (options & ST_OPT_SYNC_CALL) != 0 && may_run_agent(request->kind);

    if (waits_for_agent) {
        options &= ~ST_OPT_SYNC_CALL;    /* the connection must stay free for check_fencer() */
    }
    request->caller = (fence_caller_t){.token = client->token, .call_id = call_id, .options = options};
    XML_AUTO xmlNode *msg = fence_message_write(request);
    client->last_timeout_s = MIN((unsigned)request->timeout_s, TIMEOUT_MAX_S);
    if ((options & ST_OPT_SYNC_CALL) != 0) {
        return call_and_wait(client, msg, take, arg);
    }
    int rc = ipc_send(client->ipc, msg, 0);
    if (rc < 0) {
        log_err("Could not call the fencer (%s): %s", fence_message_name(msg), pcmk_strerror(rc));
        return rc;
    }
    return waits_for_agent ? await_result(client, call_id, take, arg) : call_id;
}
