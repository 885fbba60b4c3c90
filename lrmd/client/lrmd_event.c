/* Result of an operation as its receivers have it: from the executor's message, and kept beyond it. */
#include "config.h"
#include "lrmd/client/lrmd_client.h"

#include <errno.h>

#include "lib/common/results.h"
#include "lib/common/xml/xml.h"
#include "lib/services/agents.h"

static long long get_time(const xmlNode *msg, const char *name)
{
    long long value = 0;

    return xml_get_int(msg, name, &value) == 0 ? value : 0;
}

void lrmd_event_read(lrmd_event_t *event, const xmlNode *msg)
{
    event->type = LRMD_EVENT_EXEC_COMPLETE;
    event->rsc_id = xml_get(msg, "lrmd_rsc_id");
    event->call_id = xml_int_or(msg, "lrmd_callid", 0);
    event->rc = xml_int_or(msg, "lrmd_exec_rc", OCF_UNKNOWN_ERROR);
    event->status = xml_int_or(msg, "lrmd_exec_op_status", EXEC_UNKNOWN);
    event->op_type = xml_get(msg, "lrmd_rsc_action");
    event->task = task_named(event->op_type);
    event->user_data = xml_get(msg, "lrmd_rsc_userdata_str");
    event->timeout_ms = xml_get_unsigned(msg, "lrmd_timeout");
    event->interval_ms = xml_get_unsigned(msg, "lrmd_rsc_interval");
    event->start_delay_ms = xml_get_unsigned(msg, "lrmd_rsc_start_delay");
    event->rsc_deleted = xml_int_or(msg, "lrmd_rsc_deleted", 0) != 0;
    event->run_time = get_time(msg, "lrmd_run_time");
    event->rcchange_time = get_time(msg, "lrmd_rcchange_time");
    event->exec_time_ms = xml_get_unsigned(msg, "lrmd_exec_time");
    event->queue_time_ms = xml_get_unsigned(msg, "lrmd_queue_time");
    event->exit_reason = xml_get(msg, "lrmd_rsc_exit_reason");
    event->output = xml_get(msg, "lrmd_rsc_output");
    event->words = xml_get(msg, "lrmd_rsc_words");
    event->params = rsc_params_from_xml(xml_first(msg, "attributes"));
}

lrmd_event_t *lrmd_event_keep(const lrmd_event_t *event)
{
    lrmd_event_t *kept = g_new0(lrmd_event_t, 1);

    *kept = *event;
    kept->node = g_strdup(event->node);
    kept->rsc_id = g_strdup(event->rsc_id);
    kept->op_type = g_strdup(event->op_type);
    kept->user_data = g_strdup(event->user_data);
    kept->exit_reason = g_strdup(event->exit_reason);
    kept->words = g_strdup(event->words);
    kept->params = event->params != NULL ? rsc_params_copy(event->params) : NULL;
    kept->executor_life = kept->start_state = kept->output = NULL;
    kept->xml = NULL;
    return kept;
}

void lrmd_event_free(void *data)
{
    lrmd_event_t *kept = data;

    if (kept == NULL) {
        return;
    }
    g_free((char *)kept->node);
    g_free((char *)kept->rsc_id);
    g_free((char *)kept->op_type);
    g_free((char *)kept->user_data);
    g_free((char *)kept->exit_reason);
    g_free((char *)kept->words);
    if (kept->params != NULL) {
        g_hash_table_unref(kept->params);
    }
    g_free(kept);
}

struct lrmd_rsc_info lrmd_rsc_info_copy(const struct lrmd_rsc_info *info)
{
    return (struct lrmd_rsc_info){
        .id = g_strdup(info->id),
        .class = g_strdup(info->class),
        .provider = g_strdup(info->provider),
        .type = g_strdup(info->type),
    };
}

void lrmd_rsc_info_clear(struct lrmd_rsc_info *info)
{
    g_free(info->id);
    g_free(info->class);
    g_free(info->provider);
    g_free(info->type);
    *info = (struct lrmd_rsc_info){0};
}

int lrmd_rsc_info_read(struct lrmd_rsc_info *info, const char *rsc_id, const xmlNode *reply)
{
    const char *standard = xml_get(reply, "lrmd_class"), *type = xml_get(reply, "lrmd_type");
    const char *provider = xml_get(reply, "lrmd_provider");
    int rc = xml_int_or(reply, "lrmd_rc", -ENOMSG);

    if (rc < 0) {
        return rc;
    }
    if (standard == NULL || type == NULL || (provider == NULL && g_ascii_strcasecmp(standard, "ocf") == 0)) {
        return -EBADMSG;
    }
    *info = (struct lrmd_rsc_info){
        .id = g_strdup(rsc_id),
        .class = g_strdup(standard),
        .provider = g_strdup(provider),
        .type = g_strdup(type),
    };
    return 0;
}

void lrmd_exec_notes_write(xmlNode *data, const struct lrmd_exec_notes *notes)
{
    xml_set(data, "lrmd_rsc_private", notes->private_names);
    if (notes->failed_ago_ms > 0) {
        xml_set_int(data, "lrmd_rsc_failed_ago", notes->failed_ago_ms);
    }
}
