/* What pacemakerd answers its clients (service.h). */
#include "config.h"
#include "config_defaults.h"

#include "pacemaker/pacemakerd/service.h"
#include <errno.h>
#include <glib.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "lib/common/ipc/ipc.h"
#include "lib/common/log.h"
#include "lib/common/xml/message.h"
#include "lib/common/results.h"
#include "lib/common/daemon/watchdog.h"
#include "lib/common/xml/xml.h"
#include "lib/common/score.h"

static ipc_server_t *server;
static launcher_t *launcher;
static const service_ops_t *service_ops;
static char *sbd_asker;             /* id of a client that has pinged as sbd and is still connected */
static char *sbd_client;            /* id of the client that has read "shutdown_complete" */
static bool waiting_for_sbd;

bool service_syncs_with_sbd(void)
{
    const char *setting = getenv("SBD_SYNC_RESOURCE_STARTUP");
    bool is_wanted = setting != NULL ? bool_true(setting) : DEFAULT_SBD_SYNC;

    return is_wanted && sbd_pid() > 0;
}

/* Without SBD_SYNC_RESOURCE_STARTUP sbd goes by the default of its own build. One that pings resets the node
 * unless it reads "shutdown_complete", and one that does not ping would be awaited for ever. So what sbd does
 * counts, besides what the variable says. */
static bool sbd_will_ask(void)
{
    return sbd_asker != NULL || service_syncs_with_sbd();
}

bool service_wait_for_sbd(void)
{
    waiting_for_sbd = sbd_will_ask() && sbd_client == NULL;
    if (waiting_for_sbd) {
        log_notice("Waiting for SBD to pick up shutdown-complete-state");
    }
    return waiting_for_sbd;
}

static void reply(ipc_client_t *client, const xmlNode *request, const xmlNode *data)
{
    XML_AUTO xmlNode *msg = message_reply(request, data);

    ipc_send_event(client, msg);
}

static void handle_ping(ipc_client_t *client, const xmlNode *request)
{
    XML_AUTO xmlNode *data = xml_new("ping_response");
    enum launcher_state state = launcher_state(launcher);
    const char *from = xml_get(request, "crm_sys_from");
    bool sbd = from != NULL && strstr(from, "sbd") != NULL;

    xml_set(data, "crm_subsystem", xml_get(request, "crm_sys_to"));
    xml_set(data, "pacemakerd_state", launcher_state_text(state));
    xml_set_int(data, "crm-timestamp", launcher_progress(launcher));
    xml_set(data, "result", "ok");
    /* sbd may replace its watcher when the CIB manager ends. The new one pings once, and then waits for
     * the CIB, so it would never read "shutdown_complete". */
    if (sbd && sbd_asker == NULL && client->privileged && !launcher_is_stopping_cib(launcher)) {
        log_info("sbd follows the state of pacemakerd");
        sbd_asker = g_strdup(client->id);
    }
    if (sbd && state == LAUNCHER_WAIT_PING) {
        service_ops->start();
    } else if (sbd && state == LAUNCHER_DOWN) {
        free(sbd_client);
        sbd_client = g_strdup(client->id);
    }
    reply(client, request, data);
}

static void handle_quit(ipc_client_t *client, const xmlNode *request)
{
    XML_AUTO xmlNode *data = xml_new("shutdown");

    xml_set_int(data, "op-status", client->privileged ? CRM_EX_OK : CRM_EX_INSUFFICIENT_PRIV);
    reply(client, request, data);
    if (client->privileged) {
        log_notice("Shutting down in response to IPC request %s from %s", xml_get(request, "reference"),
                   xml_get(request, "crm_sys_from"));
        service_ops->shut_down();
    } else {
        log_warn("Ignoring shutdown request from unprivileged client %s", client->id);
    }
}

static void handle_request(ipc_client_t *client, uint32_t id, uint32_t flags, xmlNode *msg)
{
    const char *task = msg != NULL ? xml_get(msg, "crm_task") : NULL;
    const char *to = msg != NULL ? xml_get(msg, "crm_sys_to") : NULL;
    bool for_us = to != NULL && strcmp(to, SYS_PACEMAKERD) == 0;

    if (msg == NULL) {
        ipc_ack(client, id, flags, "ack", CRM_EX_PROTOCOL);
    } else if (task != NULL && strcmp(task, "rm_node_cache") == 0) {
        ipc_ack(client, id, flags, "ack", CRM_EX_OK);
    } else if (task != NULL && for_us && strcmp(task, "ping") == 0) {
        ipc_ack(client, id, flags, "ack", CRM_EX_INDETERMINATE);
        handle_ping(client, msg);
    } else if (task != NULL && for_us && strcmp(task, "quit") == 0) {
        ipc_ack(client, id, flags, "ack", CRM_EX_INDETERMINATE);
        handle_quit(client, msg);
    } else {
        log_debug("Unknown request %s from client %s", task != NULL ? task : "without task", client->id);
        ipc_ack(client, id, flags, "ack", CRM_EX_INVALID_PARAM);
    }
}

static void client_closed(ipc_client_t *client)
{
    if (g_strcmp0(client->id, sbd_asker) == 0) {
        g_clear_pointer(&sbd_asker, g_free);
    }
    if (waiting_for_sbd && (g_strcmp0(client->id, sbd_client) == 0 || !sbd_will_ask())) {
        waiting_for_sbd = false;
        service_ops->sbd_done();
    }
}

int service_start(launcher_t *l, const service_ops_t *ops)
{
    static const ipc_server_ops_t server_ops = {.request = handle_request, .closed = client_closed};
    int rc = 0;

    launcher = l;
    service_ops = ops;
    server = ipc_server_new("pacemakerd", false, &server_ops, NULL, &rc);
    if (server == NULL) {
        log_crit("Could not serve 'pacemakerd': %s", pcmk_strerror(rc));
    }
    return rc;
}

void service_stop(void)
{
    ipc_server_free(server);
    server = NULL;
    g_clear_pointer(&sbd_asker, g_free);
    free(sbd_client);
    sbd_client = NULL;
}
