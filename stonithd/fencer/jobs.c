/* Carries out a client's or a peer's request with this node's devices (fencer.md §6.4, §7.3). */
#include "config.h"
#include "stonithd/fencer/fencer_internal.h"

#include <string.h>

#include "pacemaker/common/config/fence_action.h"
#include "pacemaker/common/log.h"
#include "pacemaker/common/results.h"
#include "pacemaker/common/text.h"
#include "pacemaker/common/xml/xml.h"

/* A request being carried out: device after device. */
typedef struct {
    fencer_t *fencer;
    xmlNode *request;
    char *from; /* peer that asked, or NULL: a client of ours, or stand-alone */
    char *op;   /* st_execute or st_fence */
    char *target, *action, *client_name;
    int timeout_s, delay_s;
    GPtrArray *devices; /* char *: ids to try */
    guint next;
} job_t;

static void job_free(job_t *job)
{
    xml_free(job->request);
    g_ptr_array_unref(job->devices);
    g_free(job->from);
    g_free(job->op);
    g_free(job->target);
    g_free(job->action);
    g_free(job->client_name);
    g_free(job);
}

static job_t *job_new(fencer_t *f, const xmlNode *request, const char *from, const char *op)
{
    job_t *job = g_new0(job_t, 1);

    *job = (job_t){
        .fencer = f,
        .request = xml_copy(request),
        .from = g_strdup(from),
        .op = g_strdup(op),
        .target = g_strdup(message_value(request, "st_target")),
        .action = g_strdup(message_value(request, "st_device_action")),
        .client_name = g_strdup(xml_get(request, "st_clientname")),
        .timeout_s = xml_int_or(request, "st_timeout", 0),
        .delay_s = xml_int_or(request, "st_delay", -1),
        .devices = g_ptr_array_new_with_free_func(g_free),
    };
    return job;
}

/* The answer to who asked (§3 "async command reply"). */
static xmlNode *job_reply(const job_t *job, const char *device, const fence_result_t *result, bool merged)
{
    xmlNode *reply = xml_new("st-reply");

    xml_set(reply, "st_origin", job->from != NULL ? job->from : "fenced_local");
    xml_set(reply, "t", "stonith-ng");
    xml_set(reply, "st_op", job->op);
    xml_set(reply, "st_device_id", device);
    xml_set(reply, "st_remote_op", xml_get(job->request, "st_remote_op"));
    xml_set(reply, "st_clientid", xml_get(job->request, "st_clientid"));
    xml_set(reply, "st_clientname", job->client_name);
    xml_set(reply, "st_target", job->target);
    xml_set(reply, "st_device_action", job->op);
    xml_set(reply, "st_callid", xml_get(job->request, "st_callid"));
    xml_set(reply, "st_callopt", xml_get(job->request, "st_callopt"));
    fence_result_to_xml(reply, result);
    if (merged) {
        xml_set(reply, "st_op_merged", "true");
    }
    return reply;
}

static void notify_stand_alone(const job_t *job, const fence_result_t *result)
{
    fencer_t *f = job->fencer;
    XML_AUTO xmlNode *data = xml_new(ST_NOTIFY_FENCE);

    xml_set_int(data, "state", fence_result_ok(result) ? FENCING_DONE : FENCING_FAILED);
    xml_set(data, "st_target", job->target);
    xml_set(data, "st_device_action", job->action);
    xml_set(data, "st_delegate", "localhost");
    xml_set(data, "st_remote_op", xml_get(job->request, "st_remote_op"));
    xml_set(data, "st_clientid", xml_get(job->request, "st_clientid"));
    xml_set(data, "st_clientname", job->client_name);
    fencer_notify(f, ST_NOTIFY_FENCE, result, data);
    fencer_notify(f, ST_NOTIFY_HISTORY, NULL, NULL);
}

/* A target that has asked for its own fencing may not live to pass the result on. But one power strip that is
 * off is no fencing: only the owner knows whether the level has more devices. A reboot is a whole level. */
static bool result_goes_to_all(const job_t *job, const fence_result_t *result)
{
    bool target_asked = job->from != NULL && same_word(job->from, job->target);
    bool in_level = ((unsigned)xml_int_or(job->request, "st_callopt", 0) & ST_OPT_TOPOLOGY) != 0;
    bool level_may_go_on = in_level && fence_result_ok(result) && !same_text(job->action, "reboot");

    return target_asked && action_fences(job->action) && !level_may_go_on;
}

static void job_end(job_t *job, const char *device, const fence_result_t *result, bool merged)
{
    fencer_t *f = job->fencer;
    XML_AUTO xmlNode *reply = job_reply(job, device, result, merged);

    if (result_goes_to_all(job, result)) {
        log_debug("Broadcasting result of '%s' for %s: who asked is the target", job->action, job->target);
        xml_set(reply, "subt", "broadcast");
        xml_set(reply, "st_op", "st_notify");
        fencer_send(f, NULL, reply);
    } else {
        fencer_answer(f, job->request, job->from, reply);
    }
    if (fencer_stands_alone(f)) {
        notify_stand_alone(job, result);
    }
    job_free(job);
}

static void job_fail(job_t *job, int exit_status, int op_status, const char *reason)
{
    fence_result_t result = {0};

    fence_result_set(&result, exit_status, op_status, reason);
    job_end(job, NULL, &result, false);
    fence_result_clear(&result);
}

static bool job_run_next(job_t *job);

static void on_job_done(command_t *command, const fence_result_t *result, void *arg)
{
    job_t *job = arg;
    fencer_t *f = job->fencer;
    const device_t *device = devices_find(f, command_device(command));
    bool ok = fence_result_ok(result), merged = command_was_merged(command);
    bool go_on = false;

    if (ok) {
        /* unfencing needs every device that asks for it */
        while (job->next < job->devices->len) {
            const device_t *next = devices_find(f, g_ptr_array_index(job->devices, job->next));
            if (next != NULL && device_requires_on(next, job->action)) {
                go_on = true;
                break;
            }
            job->next++;
        }
    } else {
        go_on = device == NULL || !device_requires_on(device, job->action);
    }
    if (go_on && job_run_next(job)) {
        return;
    }
    if (!merged) {
        commands_merge(command, result);
    }
    job_end(job, command_device(command), result, merged);
}

/* Queue the job on its next device; false when none is left. */
static bool job_run_next(job_t *job)
{
    fencer_t *f = job->fencer;

    while (job->next < job->devices->len) {
        device_t *device = devices_find(f, g_ptr_array_index(job->devices, job->next++));
        command_spec_t spec = {
            .action = job->action,
            .target = job->target,
            .timeout_s = job->timeout_s,
            .delay_s = job->delay_s,
            .client_id = job->client_name,
            .nodeid = fencer_node_id(f, job->target),
        };

        if (device != NULL) {
            job->delay_s = MIN(job->delay_s, 0); /* the client's own delay is for the first device */
            command_start(f, device, &spec, on_job_done, job);
            return true;
        }
    }
    return false;
}

static void job_begin(job_t *job)
{
    if (!job_run_next(job)) {
        char *reason = g_strdup_printf("No device configured for target '%s'", job->target);
        job_fail(job, CRM_EX_ERROR, EXEC_NO_FENCE_DEVICE, reason);
        g_free(reason);
    }
}

static void execute_watchdog(fencer_t *f, const char *action, fence_result_t *result)
{
    if (f->watchdog_ms == 0) {
        fence_result_set(result, CRM_EX_ERROR, EXEC_NO_FENCE_DEVICE, "Watchdog fence device not configured");
        return;
    }
    fence_result_set(result, CRM_EX_OK, EXEC_DONE, NULL);
    if (strcmp(action, "list") == 0) {
        GString *text = g_string_new(NULL);

        for (guint i = 0; i < f->watchdog_targets->len; i++) {
            g_string_append_printf(text, "%s\n", (char *)g_ptr_array_index(f->watchdog_targets, i));
        }
        result->output = g_strdup(text->str);
        g_string_free(text, TRUE);
    }
}

bool job_execute(fencer_t *f, const xmlNode *request, fence_result_t *result)
{
    const xmlNode *data = xml_find_with(request, "st_device_id", DATA_DEPTH);
    const char *id = xml_get(data, "st_device_id"), *action = xml_get(data, "st_device_action");
    const device_t *device = devices_find(f, id);
    char *reason = NULL;

    if (id == NULL || action == NULL) {
        fencer_set_incomplete(result);
    } else if (strcmp(id, WATCHDOG_DEVICE) == 0 &&
               (strcmp(action, "list") == 0 || strcmp(action, "monitor") == 0)) {
        execute_watchdog(f, action, result);
    } else if (device == NULL) {
        reason = g_strdup_printf("'%s' not found", id);
    } else if (!device->api_registered && strcmp(action, "monitor") == 0) {
        reason = g_strdup_printf("'%s' not active", id);
    } else {
        job_t *job = job_new(f, request, NULL, "st_execute");
        g_ptr_array_add(job->devices, g_strdup(id));
        job_begin(job);
        return true;
    }
    if (reason != NULL) {
        fence_result_set(result, CRM_EX_ERROR, EXEC_NO_FENCE_DEVICE, reason);
        g_free(reason);
    }
    return false;
}

static void on_devices_found(GPtrArray *ids, void *arg)
{
    job_t *job = arg;

    for (guint i = 0; i < ids->len; i++) {
        g_ptr_array_add(job->devices, g_strdup(g_ptr_array_index(ids, i)));
    }
    job_begin(job);
}

void job_fence(fencer_t *f, const xmlNode *request, const char *from)
{
    job_t *job = job_new(f, request, from, "st_fence");
    const char *id = message_value(request, "st_device_id");

    if (job->target == NULL || job->action == NULL) {
        job_fail(job, CRM_EX_PROTOCOL, EXEC_INVALID,
                 "Fencer API request missing required information (bug?)");
    } else if (id != NULL && devices_find(f, id) == NULL) {
        char *reason = g_strdup_printf("Requested device '%s' not found", id);
        log_err("Requested device '%s' is not available", id);
        job_fail(job, CRM_EX_ERROR, EXEC_NO_FENCE_DEVICE, reason);
        g_free(reason);
    } else if (id != NULL) {
        g_ptr_array_add(job->devices, g_strdup(id));
        job_begin(job);
    } else {
        search_start(f, job->target, job->action, true, job->timeout_s, on_devices_found, job);
    }
}
