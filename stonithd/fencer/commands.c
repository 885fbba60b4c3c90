/* The commands for a device: its queue, delays, the action limit and retries (fencer.md §6.3). */
#include "config.h"
#include "stonithd/fencer/fencer_internal.h"

#include <string.h>

#include "lib/common/config/fence_action.h"
#include "lib/common/config/secrets.h"
#include "lib/common/log.h"
#include "lib/common/must_hold.h"
#include "lib/common/results.h"
#include "lib/common/text.h"
#include "lib/common/time_format.h"
#include "stonithd/fencer/agent_error.h"

#define QUEUE_MAX 10000u /* commands of one device */
#define RETRY_PAUSE_S 1u
#define DEFAULT_TIMEOUT_S 60
#define WARNED_LINES_MAX 200U /* the last ones of a failed agent; the detail log has all */

struct command {
    fencer_t *fencer;
    device_t *device;
    char *action;             /* as requested */
    char *target, *client_id; /* or NULL */
    int timeout_s;            /* the request's, until it begins */
    unsigned nodeid;
    unsigned attempts;
    long long first_start_s; /* monotonic */
    bool waiting;            /* for its delay */
    bool merged;
    unsigned target_joins; /* since it was queued, or since its last run began */
    fencer_timer_t timer;
    unsigned run_id;    /* of its last run */
    GHashTable *params; /* what the last run got, with the secrets; or NULL */
    command_done_fn done;
    void *arg;
};

/* What device_t.data is. */
typedef struct {
    GQueue pending;  /* command_t */
    unsigned active; /* commands out of pending, not done */
    bool released;   /* not in the table any more */
    fencer_timer_t trigger;
} queue_t;

static queue_t *queue_of(device_t *device)
{
    if (device->data == NULL) {
        queue_t *queue = g_new0(queue_t, 1);
        g_queue_init(&queue->pending);
        device->data = queue;
    }
    return device->data;
}

static void drop_params(command_t *command)
{
    if (command->params != NULL) {
        g_hash_table_unref(command->params);
    }
}

static void command_free(command_t *command)
{
    fencer_disarm(command->fencer, &command->timer);
    drop_params(command);
    g_free(command->action);
    g_free(command->target);
    g_free(command->client_id);
    g_free(command);
}

/* Of a device that has been released, so nothing waits for it. */
static void free_if_idle(fencer_t *f, device_t *device)
{
    queue_t *queue = queue_of(device);

    if (queue->active == 0) {
        fencer_disarm(f, &queue->trigger);
        g_free(queue);
        device_free(device);
    }
}

/* The command has left its queue, and counts against the device's limit until it ends. */
static void activate(command_t *command)
{
    fencer_t *f = command->fencer;

    queue_of(command->device)->active++;
    f->active = g_list_prepend(f->active, command);
}

/* ---- end of a command ---- */

static void trigger(fencer_t *f, device_t *device);

static void log_result(const command_t *command, const fence_result_t *result)
{
    const char *target = command->target != NULL ? command->target : "";
    bool only_looks = same_text(command->action, "monitor") || same_text(command->action, "list") ||
                      same_text(command->action, "status") || same_text(command->action, "metadata");

    if (fence_result_ok(result) && only_looks) {
        log_debug("Operation '%s' using %s returned %d", command->action, command->device->id,
                  result->exit_status);
    } else if (fence_result_ok(result)) {
        log_notice("Operation '%s'%s%s using %s returned %d", command->action,
                   target[0] != '\0' ? " targeting " : "", target, command->device->id, result->exit_status);
    } else {
        log_warn("Operation '%s'%s%s using %s returned %d (%s%s%s)", command->action,
                 target[0] != '\0' ? " targeting " : "", target, command->device->id, result->exit_status,
                 exec_status_str(result->op_status), result->exit_reason != NULL ? ": " : "",
                 result->exit_reason != NULL ? result->exit_reason : "");
    }
}

static void command_end(command_t *command, const fence_result_t *result)
{
    fencer_t *f = command->fencer;
    device_t *device = command->device;

    f->active = g_list_remove(f->active, command);
    log_result(command, result);
    if (fence_result_ok(result) &&
        (strcmp(command->action, "list") == 0 || strcmp(command->action, "monitor") == 0 ||
         strcmp(command->action, "status") == 0)) {
        device->verified = true;
    }
    command->done(command, result, command->arg);
    command_free(command);
    queue_of(device)->active--;
    if (queue_of(device)->released) {
        free_if_idle(f, device);
    } else {
        trigger(f, device);
    }
}

static void end_with(command_t *command, int exit_status, int op_status, const char *reason)
{
    fence_result_t result = {0};

    fence_result_set(&result, exit_status, op_status, reason);
    command_end(command, &result);
    fence_result_clear(&result);
}

/* ---- one run of the agent ---- */

static void run_agent(command_t *command, int timeout_s);

static void on_retry(void *data)
{
    command_t *command = data;
    int left = command->timeout_s - (int)(fencer_monotonic_s(command->fencer) - command->first_start_s);

    run_agent(command, left > 0 ? left : 1);
}

/* Another attempt, if the configuration and the time left allow one. */
static bool retry(command_t *command)
{
    fencer_t *f = command->fencer;
    int max = device_retries(command->device, command->action);
    long long elapsed = fencer_monotonic_s(f) - command->first_start_s;
    long long left = command->timeout_s - elapsed;

    if ((int)command->attempts >= max) {
        log_info("Attempted to execute agent %s (%s) the maximum number of times (%d) allowed",
                 command->device->agent, command->action, max);
        return false;
    }
    if (elapsed * 10 >= (long long)command->timeout_s * 7) {
        return false;
    }
    log_info("Attempt %u to execute %s (%s), with %llds left", command->attempts + 1, command->device->agent,
             command->action, left);
    fencer_arm(f, &command->timer, RETRY_PAUSE_S, on_retry, command);
    return true;
}

static void set_result(const command_t *command, const proc_result_t *run, int timeout_s,
                       fence_result_t *result)
{
    char text[64], reason[128];

    if (run->timed_out) {
        g_snprintf(reason, sizeof(reason), "Fence agent did not complete within %s",
                   interval_text((unsigned long long)timeout_s * 1000, text, sizeof(text)));
        fence_result_set(result, CRM_EX_ERROR, EXEC_TIMEOUT, reason);
    } else if (run->signo != 0) {
        g_snprintf(reason, sizeof(reason), "Fence agent interrupted by %s signal", strsignal(run->signo));
        fence_result_set(result, CRM_EX_ERROR, EXEC_ERROR, reason);
    } else {
        g_autofree char *line = agent_error_line(run->err, command->params);

        fence_result_set(result, run->exit_status, EXEC_DONE, run->exit_status != 0 ? line : NULL);
    }
    result->output = run->out[0] != '\0' ? g_strdup(run->out) : NULL;
    result->errors = run->err[0] != '\0' ? g_strdup(run->err) : NULL;
}

static command_t *find_run(const fencer_t *f, unsigned run_id)
{
    for (GList *item = f->active; item != NULL; item = item->next) {
        command_t *command = item->data;

        if (command->run_id == run_id) {
            return command;
        }
    }
    return NULL;
}

/* A warning reaches the system log too. What a password script has printed cannot be masked. */
static void log_errors(const command_t *command, int pid, const char *errors, bool succeeded)
{
    g_auto(GStrv) lines = g_strsplit(errors, "\n", -1);
    guint count = g_strv_length(lines);
    bool is_public = !succeeded && !secret_from_script(command->params);

    for (guint i = 0; i < count; i++) {
        if (lines[i][0] == '\0') {
            continue;
        }
        if (is_public && count - i <= WARNED_LINES_MAX) {
            log_warn("%s[%d] stderr: %s", command->device->agent, pid, lines[i]);
        } else {
            log_info("%s[%d] stderr: %s", command->device->agent, pid, lines[i]);
        }
    }
}

/* Such output must stay whole, also if a password resembles the name of a node. */
static bool is_read_by_program(const command_t *command, const proc_result_t *end)
{
    bool succeeded = !end->timed_out && end->signo == 0 && end->exit_status == 0;

    return succeeded && (same_text(command->action, "list") || same_text(command->action, "metadata"));
}

void fencer_on_agent_end(fencer_t *f, unsigned run_id, int pid, const proc_result_t *end)
{
    command_t *command = find_run(f, run_id);

    if (command == NULL) {
        log_info("Process %d of a fence agent has ended after it was given up", pid);
        return;
    }
    const device_t *device = command->device;
    const xmlNode *metadata = metadata_known(f, device->agent);
    g_autofree char *errors = agent_output_shown(end->err, device->params, command->params, metadata);
    g_autofree char *output = is_read_by_program(command, end)
                                  ? g_strdup(end->out)
                                  : agent_output_shown(end->out, device->params, command->params, metadata);
    proc_result_t shown = *end;
    fence_result_t result = {0};

    if (end->out_cut) {
        log_err("Output of %s for '%s' is too long: its middle is lost", device->id, command->action);
    }
    shown.out = output;
    shown.err = errors;
    set_result(command, &shown, command->timeout_s, &result);
    log_errors(command, pid, errors, fence_result_ok(&result));
    if (fence_result_ok(&result) || end->timed_out || !retry(command)) {
        command_end(command, &result);
    }
    fence_result_clear(&result);
}

static bool agent_is_watchdog(const device_t *device)
{
    return strcmp(device->agent, FENCE_WATCHDOG_AGENT) == 0 || strcmp(device->agent, "#watchdog") == 0;
}

/* Gives the command the device's parameters with their secrets. */
static bool load_params(command_t *command)
{
    fencer_t *f = command->fencer;
    GHashTableIter iter;
    gpointer name, value;

    drop_params(command);
    command->params = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    g_hash_table_iter_init(&iter, command->device->params);
    while (g_hash_table_iter_next(&iter, &name, &value)) {
        g_hash_table_insert(command->params, g_strdup(name), g_strdup(value));
    }
    return f->fx->load_secrets == NULL || f->fx->load_secrets(f->arg, command->device->id, command->params);
}

static void on_agent_stuck(void *command)
{
    end_with(command, CRM_EX_ERROR, EXEC_TIMEOUT, "Fence agent timed out, and does not end");
}

/* A start that fails, as for a shortage of processes, counts as an attempt. */
static void run_agent(command_t *command, int timeout_s)
{
    fencer_t *f = command->fencer;
    const device_t *device = command->device;

    if (!load_params(command)) {
        end_with(command, CRM_EX_ERROR, EXEC_NO_SECRETS, "Failed to get CIB secrets");
        return;
    }
    const fence_call_t call = {
        .agent = device->agent,
        .metadata = metadata_known(f, device->agent),
        .action = device_real_action(device, command->action),
        .target = command->target,
        .alias = command->target != NULL ? device_alias(device, command->target) : NULL,
        .nodeid = device->wants_nodeid ? command->nodeid : 0,
        .params = command->params,
    };
    const fencer_run_t run = {++f->last_run_id, device, call, (unsigned)timeout_s};
    fence_result_t failure = {0};

    if (call.nodeid > 0) {
        log_info("Passing '%u' as nodeid with fence action '%s' targeting %s", call.nodeid, call.action,
                 call.target);
    }
    command->attempts++;
    command->target_joins = 0;
    command->run_id = run.id;
    if (f->fx->run_agent(f->arg, &run, &failure)) {
        fencer_arm(f, &command->timer, run.timeout_s + KILLED_AGENT_WAIT_S, on_agent_stuck, command);
    } else if (failure.op_status == EXEC_NOT_INSTALLED || !retry(command)) {
        command_end(command, &failure);
    }
    fence_result_clear(&failure);
}

/* Final only when the command begins: by then the metadata has said which action is run. */
static int timeout_of(const command_t *command)
{
    int own_s = device_own_timeout(command->device, command->action);

    return own_s > 0 ? own_s : command->timeout_s;
}

static void begin(command_t *command)
{
    fencer_t *f = command->fencer;

    command->timeout_s = timeout_of(command);
    command->first_start_s = fencer_monotonic_s(f);
    if (agent_is_watchdog(command->device)) {
        if (!action_fences(command->action)) {
            end_with(command, CRM_EX_OK, EXEC_DONE, NULL);
            return;
        }
        if (fencer_watchdog_covers(f, f->own_name)) {
            log_crit("Watchdog self-fencing (%s) of this node", command->action);
            /* at once: a controller that outlived sbd would record that this node has none */
            f->fx->reset_self(f->arg);
            return;
        }
    }
    run_agent(command, command->timeout_s);
}

/* ---- queue ---- */

static void run_queue(void *data)
{
    device_t *device = data;
    queue_t *queue = queue_of(device);
    int limit = device_action_limit(device);

    if (device->metadata_awaited && !agent_is_watchdog(device)) {
        return;
    }
    for (GList *item = queue->pending.head; item != NULL && (limit < 0 || queue->active < (unsigned)limit);) {
        command_t *command = item->data;

        if (command->waiting) {
            item = item->next;
            continue;
        }
        g_queue_delete_link(&queue->pending, item);
        activate(command);
        begin(command);
        item = queue->pending.head; /* beginning may have ended others */
    }
}

static void trigger(fencer_t *f, device_t *device)
{
    queue_t *queue = queue_of(device);

    if (!queue->trigger.armed) {
        fencer_arm(f, &queue->trigger, 0, run_queue, device);
    }
}

void commands_resume(fencer_t *f, device_t *device)
{
    trigger(f, device);
}

static void on_delay_over(void *data)
{
    command_t *command = data;

    command->waiting = false;
    trigger(command->fencer, command->device);
}

/* Delay before the action, seconds. */
static unsigned choose_delay(const device_t *device, const command_spec_t *spec, const command_t *command)
{
    fencer_t *f = command->fencer;
    int base = 0, max = 0;

    if (spec->delay_s < 0 || !action_fences(spec->action)) {
        return 0;
    }
    if (agent_is_watchdog(device)) {
        return 0; /* the owner reports a success after the watchdog's timeout, whatever the delay */
    }
    device_delays(device, spec->action, spec->target, &base, &max);
    if (max < base) {
        log_warn("Base delay (%ds) is larger than maximum delay (%ds) for %s using %s", base, max,
                 spec->action, device->id);
        base = max;
    }
    int delay =
        spec->delay_s + base + (max != base ? (int)f->fx->random_below(f->arg, (unsigned)(max - base)) : 0);
    if (delay > 0) {
        log_notice("Delaying '%s' action targeting %s using %s for %ds | timeout=%ds requested_delay=%ds "
                   "base=%ds max=%ds",
                   spec->action, spec->target != NULL ? spec->target : "(none)", device->id, delay,
                   timeout_of(command), spec->delay_s, base, max);
    }
    return (unsigned)delay;
}

static void on_refused(void *command)
{
    end_with(command, CRM_EX_ERROR, EXEC_ERROR, "Too many commands wait for the device");
}

void command_start(fencer_t *f, device_t *device, const command_spec_t *spec, command_done_fn done, void *arg)
{
    command_t *command = g_new0(command_t, 1);
    queue_t *queue = queue_of(device);

    *command = (command_t){
        .fencer = f,
        .device = device,
        .action = g_strdup(spec->action),
        .target = g_strdup(spec->target),
        .client_id = g_strdup(spec->client_id),
        .timeout_s = spec->timeout_s > 0 ? spec->timeout_s : DEFAULT_TIMEOUT_S,
        .nodeid = spec->nodeid,
        .done = done,
        .arg = arg,
    };
    if (g_queue_get_length(&queue->pending) >= QUEUE_MAX) {
        activate(command);
        fencer_arm(f, &command->timer, 0, on_refused, command);
        return;
    }
    unsigned delay = choose_delay(device, spec, command);
    if (delay > 0) {
        command->waiting = true;
        fencer_arm(f, &command->timer, delay, on_delay_over, command);
    }
    g_queue_push_tail(&queue->pending, command);
    trigger(f, device);
}

const char *command_device(const command_t *command)
{
    return command->device->id;
}

bool command_device_is_outdated(const command_t *command)
{
    return queue_of(command->device)->released;
}

bool command_was_merged(const command_t *command)
{
    return command->merged;
}

static void count_join(GList *commands, const char *node)
{
    for (GList *item = commands; item != NULL; item = item->next) {
        command_t *command = item->data;

        command->target_joins += same_word(command->target, node);
    }
}

void commands_peer_joined(fencer_t *f, const char *node)
{
    count_join(f->active, node);
    for (guint i = 0; i < f->devices->len; i++) {
        count_join(queue_of(g_ptr_array_index(f->devices, i))->pending.head, node);
    }
}

/* An agent may answer long after it has cut the power. If the target came back before the other command was
 * queued, that one is about a life of the target which the agent may not have ended. */
void commands_merge(const command_t *command, const fence_result_t *result)
{
    if (!fence_result_ok(result)) {
        return;
    }
    queue_t *queue = queue_of(command->device);
    GList *copies = g_list_copy(queue->pending.head);

    for (GList *item = copies; item != NULL; item = item->next) {
        command_t *other = item->data;

        if (command->client_id == NULL || other->client_id == NULL ||
            same_word(command->client_id, other->client_id) || !same_word(command->target, other->target) ||
            strcmp(command->action, other->action) != 0) {
            continue;
        }
        if (other->target_joins < command->target_joins) {
            log_info("Not merging '%s' for client %s: %s has joined since the agent began", other->action,
                     other->client_id, other->target);
            continue;
        }
        if (action_fences(other->action) && fencer_is_remote(command->fencer, other->target)) {
            break; /* its return is not known here */
        }
        log_notice("Merging fencing action '%s' targeting %s originating from client %s with identical "
                   "fencing request",
                   other->action, other->target != NULL ? other->target : "(none)", other->client_id);
        g_queue_remove(&queue->pending, other);
        activate(other);
        other->merged = true;
        command_end(other, result);
    }
    g_list_free(copies);
}

void commands_release_device(fencer_t *f, device_t *device, device_t *replacement)
{
    queue_t *queue = queue_of(device);
    command_t *command;

    queue->released = true;
    fencer_disarm(f, &queue->trigger);
    queue->active++; /* keeps the device until we are through */
    while ((command = g_queue_pop_head(&queue->pending)) != NULL) {
        if (replacement != NULL) {
            command->device = replacement;
            g_queue_push_tail(&queue_of(replacement)->pending, command);
            trigger(f, replacement);
        } else {
            activate(command);
            end_with(command, CRM_EX_ERROR, EXEC_NO_FENCE_DEVICE,
                     "Device was removed before action could be executed");
        }
    }
    queue->active--;
    free_if_idle(f, device);
}

void commands_abandon(fencer_t *f)
{
    while (f->active != NULL) {
        end_with(g_list_nth_data(f->active, 0), CRM_EX_ERROR, EXEC_CANCELLED, "The fencer stops");
    }
}
