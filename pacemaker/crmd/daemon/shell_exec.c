/* The controller as a client of the local executor. */
#include "pacemaker/crmd/daemon/shell.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <glib-unix.h>
#include "lib/common/daemon/daemon.h"
#include "lib/common/log.h"
#include "lib/common/results.h"
#include "lib/services/agents.h"

/* ---- results ---- */

void shell_executor_event(lrmd_client_t *client, const lrmd_event_t *event, void *arg)
{
    struct shell *shell = arg;

    (void)client;
    if (event->type == LRMD_EVENT_DISCONNECT) {
        crmd_exec_lost(shell->core, event->node);
        return;
    }
    if (event->type == LRMD_EVENT_NEW_CLIENT && event->node) {
        crmd_remote_new_client(shell->core, event->node);
        return;
    }
    if (event->type == LRMD_EVENT_REPLY) {
        crmd_remote_reply(shell->core, event->node, event->xml);
        return;
    }
    if (event->type == LRMD_EVENT_POKE && event->node) {
        crmd_remote_poked(shell->core, event->node);
        return;
    }
    if (event->type == LRMD_EVENT_CONNECT && event->node) {
        crmd_remote_connected(shell->core, event->node, event);
        crmd_remote_sbd(shell->core, event->node, event->sbd_ms, event->sbd_disk);
        return;
    }
    if (event->type == LRMD_EVENT_HEALTH) {
        crmd_exec_health(shell->core, event);
        return;
    }
    if (event->type == LRMD_EVENT_EXEC_COMPLETE) {
        crmd_exec_result(shell->core, event);
    }
}

static int do_connect(void *arg)
{
    struct shell *shell = arg;
    int rc;

    if (shell->executor == NULL) {
        shell->executor = lrmd_client_new(shell_executor_event, shell);
    }
    rc = lrmd_connect(shell->executor, "crmd", 0);
    if (rc < 0) {
        log_info("Could not connect to the executor: %s", pcmk_strerror(rc));
    }
    return rc;
}

static void do_disconnect(void *arg)
{
    struct shell *shell = arg;

    if (shell->executor) {
        lrmd_disconnect(shell->executor);
    }
}

/* ---- calls ---- */

static lrmd_client_t *client_of(struct shell *shell, const char *node)
{
    lrmd_client_t *client = node ? shell_remote_client(shell, node) : shell->executor;

    return client && lrmd_connected(client) ? client : NULL;
}

static int do_rsc_info(void *arg, const char *node, const char *id, struct lrmd_rsc_info *info)
{
    lrmd_client_t *client = client_of(arg, node);

    return client ? lrmd_get_rsc_info(client, id, info) : -ENOTCONN;
}

static int do_register(void *arg, const char *node, const struct lrmd_rsc_info *info)
{
    lrmd_client_t *client = client_of(arg, node);

    return client ? lrmd_register_rsc(client, info->id, info->class, info->provider, info->type,
                                      LRMD_OPT_DROP_RECURRING)
                  : -ENOTCONN;
}

static int do_unregister(void *arg, const char *node, const char *id)
{
    lrmd_client_t *client = client_of(arg, node);

    return client ? lrmd_unregister_rsc(client, id) : -ENOTCONN;
}

static int do_run(void *arg, const char *node, const char *rsc_id, const char *action, const char *user_data,
                  unsigned interval_ms, unsigned timeout_ms, unsigned start_delay_ms, GHashTable *params,
                  const struct lrmd_exec_notes *notes)
{
    lrmd_client_t *client = client_of(arg, node);

    return client ? lrmd_exec(client, rsc_id, action, user_data, interval_ms, timeout_ms, start_delay_ms,
                              LRMD_OPT_NOTIFY_CHANGES_ONLY, params, notes)
                  : -ENOTCONN;
}

static int do_cancel(void *arg, const char *node, const char *rsc_id, const char *action,
                     unsigned interval_ms)
{
    lrmd_client_t *client = client_of(arg, node);

    return client ? lrmd_cancel(client, rsc_id, action, interval_ms) : -ENOTCONN;
}

static int do_list_recurring(void *arg, const char *node)
{
    lrmd_client_t *client = client_of(arg, node);
    g_autoptr(GPtrArray) list = NULL;

    return client ? lrmd_get_recurring(client, NULL, &list) : -ENOTCONN;
}

static int do_forgotten(void *arg, const char *node, const char *action)
{
    lrmd_client_t *client = client_of(arg, node);

    return client ? lrmd_forgotten(client, action) : -ENOTCONN;
}

static int do_health(void *arg, const char *node, const char *rsc_id, const char *url, unsigned timeout_ms)
{
    lrmd_client_t *client = client_of(arg, node);

    return client ? lrmd_set_health_check(client, rsc_id, url, timeout_ms) : -ENOTCONN;
}

static int do_alert(void *arg, const char *id, const char *path, unsigned timeout_ms, GHashTable *params)
{
    lrmd_client_t *client = client_of(arg, NULL);

    return client ? lrmd_exec_alert(client, id, path, timeout_ms, params) : -ENOTCONN;
}

void shell_exec_ops(struct crmd_ops *ops)
{
    ops->exec_connect = do_connect;
    ops->exec_disconnect = do_disconnect;
    ops->exec_rsc_info = do_rsc_info;
    ops->exec_register = do_register;
    ops->exec_unregister = do_unregister;
    ops->exec_run = do_run;
    ops->exec_cancel = do_cancel;
    ops->exec_list_recurring = do_list_recurring;
    ops->exec_forgotten = do_forgotten;
    ops->exec_health = do_health;
    ops->exec_alert = do_alert;
    ops->metadata = shell_metadata;
}

void shell_exec_free(struct shell *shell)
{
    lrmd_client_free(shell->executor);
    shell->executor = NULL;
}
