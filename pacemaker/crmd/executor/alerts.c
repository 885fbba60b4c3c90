/* Telling administrators' agents what happened (controller.md §7). */
#include "pacemaker/crmd/executor/executor_private.h"
#include "lib/common/config/alert_config.h"

void alerts_clear(struct crmd *c)
{
    g_clear_pointer(&c->lrm->alerts, g_ptr_array_unref);
}

void alerts_read(struct crmd *c, const xmlNode *alerts)
{
    alerts_clear(c);
    if (xml_first(alerts, "alert")) {
        c->lrm->alerts = alerts_parse(alerts, c->ops.rule_time(c->arg));
    }
}

/* ---- sending ---- */

static void send_alert(struct crmd *c, const struct alert *alert, const char *kind, GHashTable *details)
{
    struct alert_time when = {0};
    char *text = NULL;

    c->ops.timestamp(c->arg, alert->format, &text, &when.epoch, &when.usec);
    when.text = text;

    GHashTable *values = alert_values_new(alert, kind, &when);

    free(text);
    alert_put_all(values, details);
    alert_put_all(values, alert->environment);
    log_debug("Sending %s alert via %s to %s", kind, alert->id, alert->recipient_id);
    if (c->ops.exec_alert(c->arg, alert->id, alert->path, alert->timeout_ms, values) < 0) {
        log_warn("Could not send %s alert via %s", kind, alert->id);
    }
    g_hash_table_destroy(values);
}

static void send_all(struct crmd *c, enum alert_kind kind, const char *name, GHashTable *details)
{
    for (guint i = 0; i < c->lrm->alerts->len && c->lrm->local->connected; i++) {
        const struct alert *alert = g_ptr_array_index(c->lrm->alerts, i);

        if (alert->kinds & kind) {
            send_alert(c, alert, name, details);
        }
    }
    g_hash_table_destroy(details);
}

static GHashTable *details_new(void)
{
    return g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
}

void alert_node(struct crmd *c, const peer_t *peer)
{
    GHashTable *details;

    if (c->lrm->alerts == NULL) {
        return;
    }
    details = details_new();
    alert_put(details, "node", peer->name);
    alert_put_int(details, "nodeid", peer->id);
    alert_put(details, "desc", peer_state_text(peer));
    send_all(c, ALERT_NODE, "node", details);
}

void alert_resource(struct crmd *c, const char *node, const lrmd_event_t *event)
{
    GHashTable *details;
    int target_rc = event_target_rc(event->user_data);
    bool is_notification = event->task == TASK_NOTIFY; /* the history has no failure of one either */
    int rc = is_notification ? OCF_OK : event->rc;
    int status = is_notification ? EXEC_DONE : event->status;

    if (c->lrm->alerts == NULL || event->task == TASK_META_DATA) {
        return;
    }
    if (is_probe(event->task, event->interval_ms) && event->rc == target_rc) {
        return;
    }
    if (event->status == EXEC_CANCELLED && lrm_is_connection(c, event->rsc_id)) {
        return;
    }
    details = details_new();
    alert_put(details, "node", node);
    alert_put(details, "rsc", event->rsc_id);
    alert_put(details, "task", event->op_type);
    alert_put_int(details, "interval", event->interval_ms);
    alert_put_int(details, "target_rc", target_rc);
    alert_put_int(details, "status", status);
    alert_put_int(details, "rc", rc);
    alert_put_int(details, "exec_time",
                  event->status == EXEC_TIMEOUT && event->exec_time_ms == 0 ? event->timeout_ms
                                                                            : event->exec_time_ms);
    alert_put(details, "desc", status == EXEC_DONE ? ocf_exit_str(rc) : exec_status_str(status));
    send_all(c, ALERT_RESOURCE, "resource", details);
}

void alert_fencing(struct crmd *c, const struct crmd_fence_event *event)
{
    bool ok = event->exit_status == CRM_EX_OK && event->status == EXEC_DONE;
    GHashTable *details;
    char *text;

    if (c->lrm->alerts == NULL) {
        return;
    }
    text = g_strdup_printf(
        "Operation %s of %s by %s for %s@%s: %s%s%s%s (ref=%s)", text_or(event->action, "?"), event->target,
        text_or(event->executioner, "<no-one>"), text_or(event->client, "?"), text_or(event->origin, "?"),
        ok ? "OK" : exec_status_str(event->status), event->reason ? " (" : "", text_or(event->reason, ""),
        event->reason ? ")" : "", text_or(event->id, "?"));
    details = details_new();
    alert_put(details, "node", event->target);
    alert_put(details, "desc", text);
    alert_put(details, "task", text_or(event->operation, "st_notify_fence"));
    alert_put_int(details, "rc", event->legacy_rc);
    send_all(c, ALERT_FENCING, "fencing", details);
    g_free(text);
}
