/* pacemaker-remoted fetches the schemas that the cluster has and this host lacks (executor.md §13.4). It is
 * a client of the CIB through its own IPC proxy; nothing waits for the answer. */
#include "config.h"

#include <glib.h>

#include "cib/cib_client.h"
#include "cib/schema/schema_files.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/ipc/ipc.h"
#include "lib/common/log.h"
#include "lib/common/results.h"
#include "lib/common/xml/xml.h"
#include "lrmd/daemon/remoted.h"

#define PATIENCE_S 300u

enum step { STEP_REGISTER = 1, STEP_ASK };

static struct {
    remote_peer_t *provider; /* NULL: no fetch is under way */
    char session[37];
    enum step step; /* also the number of the request */
    guint source;   /* begins the fetch, later gives it up */
} fetch;

static void send_simple(const char *op, const char *server)
{
    XML_AUTO xmlNode *msg = remoted_proxy_message(op, fetch.session);

    xml_set(msg, "lrmd_ipc_server", server);
    remoted_notify_peer(fetch.provider, msg);
}

static void send_request(enum step step, const char *token)
{
    XML_AUTO xmlNode *msg = remoted_proxy_message("request", fetch.session);
    xmlNode *request = xml_add(xml_add(msg, "lrmd_ipc_msg"), "cib_command");

    fetch.step = step;
    xml_set(msg, "lrmd_ipc_client", "pacemaker-remoted");
    xml_set(msg, "lrmd_ipc_user", "root");
    xml_set_int(msg, "lrmd_ipc_msg_id", step);
    xml_set_int(msg, "lrmd_ipc_msg_flags", IPC_FLAG_CLIENT_RESPONSE | IPC_FLAG_PROXIED);
    xml_set(request, "t", "cib");
    xml_set(request, "cib_op", step == STEP_REGISTER ? "register" : CIB_OP_SCHEMAS);
    xml_set(request, "cib_clientname", "pacemaker-remoted");
    xml_set_int(request, "cib_callopt", CIB_OPT_SYNC_CALL);
    if (step == STEP_ASK) {
        xml_set(request, "cib_async_id", token);
        xml_set_int(request, "cib_callid", step);
        xml_set(xml_add(xml_add(request, "cib_calldata"), "schema"), "version", schema_files_newest());
    }
    remoted_notify_peer(fetch.provider, msg);
}

static void end_fetch(bool close_session)
{
    if (close_session && fetch.provider != NULL && fetch.step != 0) {
        send_simple("destroy", NULL);
    }
    g_clear_handle_id(&fetch.source, g_source_remove);
    fetch.provider = NULL;
    fetch.step = 0;
}

static gboolean on_timeout(gpointer data)
{
    (void)data;
    log_warn("The cluster did not send its schemas within %u s", PATIENCE_S);
    fetch.source = 0;
    end_fetch(true);
    return G_SOURCE_REMOVE;
}

static gboolean on_begin(gpointer data)
{
    (void)data;
    fetch.source = g_timeout_add_seconds(PATIENCE_S, on_timeout, NULL);
    send_simple("new", "cib_ro");
    send_request(STEP_REGISTER, NULL);
    return G_SOURCE_REMOVE;
}

void remoted_schemas_fetch(remote_peer_t *provider)
{
    end_fetch(true);
    if (schema_files_newest() != NULL) { /* else this host has no tools that would read them */
        fetch.provider = provider;
        uuid_text(fetch.session);
        fetch.source = g_idle_add(on_begin, NULL); /* after the reply to its registration */
    }
}

void remoted_schemas_provider_lost(const remote_peer_t *provider)
{
    if (fetch.provider == provider) {
        end_fetch(false);
    }
}

static void take_answer(const xmlNode *reply)
{
    const xmlNode *schemas = xml_first(xml_first(reply, "cib_calldata"), "schemas");
    int rc = xml_int_or(reply, "cib_rc", -1);

    if (rc != 0 || schemas == NULL) {
        log_warn("The cluster did not send its schemas: %s", rc != 0 ? pcmk_strerror(rc) : "empty answer");
        return;
    }
    rc = schema_files_store(schemas);
    if (rc >= 0) {
        log_info("Stored %d schema files of the cluster that are newer than %s", rc, schema_files_newest());
    }
}

bool remoted_schemas_message(const char *session, const xmlNode *payload)
{
    const char *token = xml_get(payload, "cib_clientid");

    if (fetch.step == 0 || g_strcmp0(session, fetch.session) != 0) {
        return false;
    }
    if (fetch.step == STEP_REGISTER && token != NULL) {
        send_request(STEP_ASK, token);
    } else {
        take_answer(payload);
        end_fetch(payload != NULL);
    }
    return true;
}
