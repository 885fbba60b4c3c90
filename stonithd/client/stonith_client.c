/* The fencer's client: connection, calls and their results, notifications (fencer.md §3). */
#include "config.h"
#include "stonithd/client/stonith_client.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "pacemaker/common/daemon/daemon.h"
#include "pacemaker/common/ipc/ipc.h"
#include "pacemaker/common/log.h"
#include "pacemaker/common/xml/message.h"
#include "pacemaker/common/results.h"
#include "pacemaker/common/xml/xml.h"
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
    xmlNode **reply;                 /* gets a copy of the whole answer; may be NULL */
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
    XML_AUTO xmlNode *of_no_node = xml_new("history");

    xml_set(of_no_node, "st_target", "#none");
    call->probed = true;
    call->wait_s = EXTRA_TIMEOUT_S;
    (void)stonith_call(call->client, "st_fence_history", of_no_node, ST_OPT_NONE, 0, NULL);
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

static void handle_reply(stonith_client_t *client, const xmlNode *msg)
{
    int call_id = xml_int_or(msg, "st_callid", 0);
    pending_t *call = g_hash_table_lookup(client->pending, GINT_TO_POINTER(call_id));
    fence_result_t result = {0};

    g_hash_table_foreach(client->pending, note_answer, NULL);
    if (call == NULL) {
        log_debug("Nobody waits for the result of fencer call %d", call_id);
        return;
    }
    if (!fence_result_from_xml(msg, &result)) {
        fence_result_set(&result, CRM_EX_ERROR, EXEC_ERROR, "Fencer reply contained no result");
    }
    if (call->reply != NULL) {
        *call->reply = xml_copy(msg);
    }
    finish_call(call, &result, message_child(msg, "st_calldata"));
    fence_result_clear(&result);
}

/* ---- notifications ---- */

static void handle_notification(stonith_client_t *client, const xmlNode *msg)
{
    const char *type = xml_get(msg, "subt");
    const xmlNode *data = message_child(msg, "st_calldata");
    fence_result_t result = {0};

    if (type == NULL || client->event == NULL) {
        return;
    }
    fence_result_from_xml(msg, &result);
    stonith_event_t event = {
        .type = type,
        .operation_id = xml_get(data, "st_remote_op"),
        .target = xml_get(data, "st_target"),
        .action = xml_get(data, "st_device_action"),
        .executioner = xml_get(data, "st_delegate"),
        .origin = xml_get(data, "st_origin"),
        .client_origin = xml_get(data, "st_clientname"),
        .device = xml_get(data, "st_device_id"),
        .state = xml_int_or(data, "state", FENCING_DONE),
        .target_joined = xml_get_true(data, "st_target_joined"),
        .age_ms = xml_int_or(data, "st_age_ms", 0),
        .result = &result,
        .xml = msg,
    };
    client->event(client, &event, client->arg);
    fence_result_clear(&result);
}

static void on_event(ipc_conn_t *conn, xmlNode *msg, void *arg)
{
    stonith_client_t *client = arg;
    const char *type = xml_get(msg, "t");

    if (type == NULL) {
        log_warn("Ignoring message of the fencer without type");
    } else if (strcmp(type, "stonith-ng") == 0) {
        handle_reply(client, msg);
    } else if (strcmp(type, "st_notify") == 0) {
        handle_notification(client, msg);
    } else if (strcmp(type, "st-async-timeout-value") != 0) {
        log_warn("Ignoring message of the fencer of type '%s'", type);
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
    XML_AUTO xmlNode *hello = xml_new("stonith_command");
    XML_AUTO xmlNode *reply = NULL;

    xml_set(hello, "t", "stonith-ng");
    xml_set(hello, "st_op", "register");
    xml_set(hello, "st_clientname", name);
    int rc = ipc_call(client->ipc, hello, 0, client->connect_limit_ms, &reply);
    if (rc < 0) {
        return rc == -ETIMEDOUT ? -ETIME : rc;
    }
    const char *op = xml_get(reply, "st_op");
    const char *token = xml_get(reply, "st_clientid");
    if (op == NULL || strcmp(op, "register") != 0 || token == NULL) {
        log_err("The fencer gave an unexpected answer to our registration");
        return -EPROTO;
    }
    client->token = g_strdup(token);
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
    XML_AUTO xmlNode *msg = xml_new("stonith_command");

    if (!stonith_connected(client)) {
        return -ENOTCONN;
    }
    xml_set(msg, "__name__", "stonith_command");
    xml_set(msg, "st_op", "st_notify");
    xml_set(msg, on ? "st_notify_activate" : "st_notify_deactivate", type);
    return ipc_call(client->ipc, msg, 0, IPC_PATIENCE_MS, NULL);
}

/* ---- calls ---- */

static xmlNode *new_command(const stonith_client_t *client, int call_id, const char *op, const xmlNode *data,
                            unsigned options, unsigned timeout_s)
{
    xmlNode *msg = xml_new("stonith_command");

    xml_set(msg, "__name__", "stonith_command");
    xml_set(msg, "t", "stonith-ng");
    xml_set(msg, "st_async_id", client->token);
    xml_set(msg, "st_op", op);
    xml_set_int(msg, "st_callid", call_id);
    xml_set_int(msg, "st_callopt", options);
    xml_set_int(msg, "st_timeout", timeout_s);
    xml_set(msg, "st_delay", xml_get(data, "st_delay"));
    if (data != NULL) {
        message_add_child(msg, "st_calldata", data);
    }
    return msg;
}

static int next_call_id(stonith_client_t *client)
{
    client->last_call_id = client->last_call_id == INT32_MAX ? 1 : client->last_call_id + 1;
    return client->last_call_id;
}

/* A request that may run an agent waits for the device's queue and has the device's own timeouts. */
static bool may_run_agent(const char *op)
{
    return strcmp(op, "st_fence") == 0 || strcmp(op, "st_execute") == 0 || strcmp(op, "st_query") == 0;
}

static void keep_rc(stonith_client_t *client, int call_id, const fence_result_t *result, const xmlNode *data,
                    void *rc)
{
    *(int *)rc = result->op_status == EXEC_NOT_CONNECTED ? -ECOMM : fence_result_legacy(result);
}

/* As stonith_on_done(), without a main loop. */
static int await_result(stonith_client_t *client, int call_id, xmlNode **reply)
{
    int rc = -ECOMM;
    pending_t *call = add_pending(client, call_id, &rc, keep_rc);

    call->reply = reply;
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

static int call_and_wait(stonith_client_t *client, const xmlNode *msg, unsigned timeout_s, xmlNode **reply)
{
    XML_AUTO xmlNode *answer = NULL;
    fence_result_t result = {0};
    int rc = ipc_call(client->ipc, msg, 0, (int)((timeout_s + EXTRA_TIMEOUT_S) * 1000), &answer);

    if (rc < 0) {
        log_err("Could not call the fencer (%s): %s", xml_get(msg, "st_op"), pcmk_strerror(rc));
        return rc == -ETIMEDOUT ? -ETIME : -ECOMM;
    }
    rc = fence_result_from_xml(answer, &result) ? fence_result_legacy(&result) : -ENODATA;
    fence_result_clear(&result);
    if (reply != NULL) {
        *reply = answer;
        answer = NULL;
    }
    return rc;
}

int stonith_call(stonith_client_t *client, const char *op, const xmlNode *data, unsigned options,
                 unsigned timeout_s, xmlNode **reply)
{
    if (!stonith_connected(client)) {
        return -ENOTCONN;
    }
    int call_id = next_call_id(client);
    bool waits_for_agent = (options & ST_OPT_SYNC_CALL) != 0 && may_run_agent(op);

    if (waits_for_agent) {
        options &= ~ST_OPT_SYNC_CALL;    /* the connection must stay free for check_fencer() */
    }
    XML_AUTO xmlNode *msg = new_command(client, call_id, op, data, options, timeout_s);
    client->last_timeout_s = MIN(timeout_s, TIMEOUT_MAX_S);
    if ((options & ST_OPT_SYNC_CALL) != 0) {
        return call_and_wait(client, msg, client->last_timeout_s, reply);
    }
    int rc = ipc_send(client->ipc, msg, 0);
    if (rc < 0) {
        log_err("Could not call the fencer (%s): %s", op, pcmk_strerror(rc));
        return rc;
    }
    return waits_for_agent ? await_result(client, call_id, reply) : call_id;
}
