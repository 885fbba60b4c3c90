/* Carries out a client's or a peer's request with this node's devices (fencer.md §6.4, §7.3). */
#include "config.h"
#include "stonithd/fencer/fencer_internal.h"

#include <string.h>

#include "lib/common/config/fence_action.h"
#include "lib/common/log.h"
#include "lib/common/results.h"
#include "lib/common/text.h"

/* A request being carried out: device after device. */
typedef struct {
    fencer_t *fencer;
    fence_message_t *request;
    int delay_s;
    GPtrArray *devices; /* char *: ids to try */
    guint next;
} job_t;

static void job_free(job_t *job)
{
    fence_message_free(job->request);
    g_ptr_array_unref(job->devices);
    g_free(job);
}

static job_t *job_new(fencer_t *f, const fence_message_t *request)
{
    job_t *job = g_new0(job_t, 1);

    *job = (job_t){
        .fencer = f,
        .request = fence_message_copy(request),
        .delay_s = request->delay_s,
        .devices = g_ptr_array_new_with_free_func(g_free),
    };
    return job;
}

static void notify_stand_alone(const job_t *job, const fence_result_t *result)
{
    fence_message_t notice = fencer_new_reply(job->request, ST_NOTICE);

    notice.op = ST_NOTIFY_FENCE;
    notice.state = fence_result_ok(result) ? FENCING_DONE : FENCING_FAILED;
    notice.delegate = "localhost";
    notice.result = *result;
    fencer_notify(job->fencer, &notice);
    fencer_notify_history(job->fencer, ST_NOTIFY_HISTORY);
}

/* A target that has asked for its own fencing may not live to pass the result on. But one power strip that is
 * off is no fencing: only the owner knows whether the level has more devices. A reboot is a whole level. */
static bool result_goes_to_all(const job_t *job, const fence_result_t *result)
{
    bool target_asked = job->request->from != NULL && same_word(job->request->from, job->request->target);
    bool in_level = (job->request->caller.options & ST_OPT_TOPOLOGY) != 0;
    bool level_may_go_on = in_level && fence_result_ok(result) && !same_text(job->request->action, "reboot");

    return target_asked && action_fences(job->request->action) && !level_may_go_on;
}

static void job_end(job_t *job, const char *device, const fence_result_t *result, bool merged)
{
    fencer_t *f = job->fencer;
    fence_message_t reply = fencer_new_reply(job->request, ST_JOB_RESULT);

    reply.origin = job->request->from;
    reply.device = device;
    reply.result = *result;
    reply.merged = merged;
    if (result_goes_to_all(job, result)) {
        log_debug("Broadcasting result of '%s' for %s: who asked is the target", job->request->action,
                  job->request->target);
        reply.kind = ST_JOB_RESULT_TO_ALL;
        fencer_send(f, NULL, &reply);
    } else {
        fencer_answer(f, job->request, &reply);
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
            if (next != NULL && device_requires_on(next, job->request->action)) {
                go_on = true;
                break;
            }
            job->next++;
        }
    } else {
        go_on = device == NULL || !device_requires_on(device, job->request->action);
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
            .action = job->request->action,
            .target = job->request->target,
            .timeout_s = job->request->timeout_s,
            .delay_s = job->delay_s,
            .client_id = job->request->caller.id,
            .nodeid = fencer_node_id(f, job->request->target),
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
        char *reason = g_strdup_printf("No device configured for target '%s'", job->request->target);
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

bool job_execute(fencer_t *f, const fence_message_t *request, fence_result_t *result)
{
    const char *id = request->device, *action = request->action;
    const device_t *device = devices_find(f, id);
    char *reason = NULL;

    if (request->bad_field != NULL) {
        fencer_set_incomplete(result);
    } else if (strcmp(id, WATCHDOG_DEVICE) == 0 &&
               (strcmp(action, "list") == 0 || strcmp(action, "monitor") == 0)) {
        execute_watchdog(f, action, result);
    } else if (device == NULL) {
        reason = g_strdup_printf("'%s' not found", id);
    } else if (!device->api_registered && strcmp(action, "monitor") == 0) {
        reason = g_strdup_printf("'%s' not active", id);
    } else {
        job_t *job = job_new(f, request);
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

void job_fence(fencer_t *f, const fence_message_t *request)
{
    job_t *job = job_new(f, request);
    const char *id = request->device;

    if (request->bad_field != NULL) {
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
        search_start(f, request->target, request->action, true, request->timeout_s, on_devices_found, job);
    }
}
