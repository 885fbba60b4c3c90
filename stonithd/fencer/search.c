/* Which of this node's devices can do an action for a target. */
#include "config.h"
#include "stonithd/fencer/fencer_internal.h"

#include <string.h>

#include "lib/common/log.h"
#include "lib/common/results.h"
#include "lib/common/text.h"
#include "stonithd/devices/self_fencing.h"

#define QUERY_TIMEOUT_S 60

/* A search that may have to ask agents first. */
typedef struct {
    fencer_t *fencer;
    char *target, *action; /* NULL = any */
    bool allow_suicide;
    int timeout_s;
    unsigned open;      /* answers to come, and one while we go through the table */
    GPtrArray *capable; /* char *: ids */
    search_done_fn done;
    void *arg;
} search_t;

/* One device of a search. */
typedef struct {
    search_t *search;
    char *id;
} probe_t;

static void search_close(search_t *search)
{
    if (--search->open > 0) {
        return;
    }
    search->done(search->capable, search->arg);
    g_ptr_array_unref(search->capable);
    g_free(search->target);
    g_free(search->action);
    g_free(search);
}

static void judge(search_t *search, const char *id, bool capable)
{
    log_debug("Device %s is %s to '%s' %s", id, capable ? "able" : "not able",
              search->action != NULL ? search->action : "*", search->target != NULL ? search->target : "*");
    if (capable) {
        g_ptr_array_add(search->capable, g_strdup(id));
    }
}

/* Has the agent listed the plug that it would be given? */
static bool in_list(const device_t *device, const char *target)
{
    const char *alias = device_alias(device, target);

    return device->listed && device_has_target(device, alias != NULL ? alias : target);
}

static void close_probe(probe_t *probe)
{
    search_close(probe->search);
    g_free(probe->id);
    g_free(probe);
}

static void end_probe(probe_t *probe, bool capable)
{
    judge(probe->search, probe->id, capable);
    close_probe(probe);
}

static void look_at(device_t *device, search_t *search);

/* Starts over with the device as it is now. */
static void repeat_probe(probe_t *probe)
{
    device_t *device = devices_find(probe->search->fencer, probe->id);

    if (device != NULL) {
        look_at(device, probe->search);
    }
    close_probe(probe);
}

static void on_listed(command_t *command, const fence_result_t *result, void *arg)
{
    probe_t *probe = arg;
    fencer_t *f = probe->search->fencer;
    device_t *device = devices_find(f, probe->id);

    /* A command that waited may have moved to a replacement that has a host list. */
    if (command_device_is_outdated(command) || device_check_of(device) == HOST_CHECK_STATIC) {
        repeat_probe(probe);
        return;
    }
    if (fence_result_ok(result)) {
        if (!device_set_targets(device, result->output, fencer_wall_s(f))) {
            log_err("Device %s lists more than %u names: machines after those cannot be fenced with it",
                    device->id, DEVICE_TARGETS_MAX);
        }
    } else if (!device->listed && device_param(device, "pcmk_host_check") == NULL) {
        log_notice("Switching to 'status' for fence device %s: it cannot list its targets", device->id);
        device->dynamic_to_status = true;
    }
    end_probe(probe, in_list(device, probe->search->target));
}

static void on_status(command_t *command, const fence_result_t *result, void *arg)
{
    bool known = result->op_status == EXEC_DONE && (result->exit_status == 0 || result->exit_status == 2);

    end_probe(arg, known);
}

static void ask_agent(search_t *search, device_t *device, const char *action, command_done_fn done)
{
    fencer_t *f = search->fencer;
    probe_t *probe = g_new0(probe_t, 1);
    command_spec_t spec = {.action = action, .timeout_s = search->timeout_s, .delay_s = -1};

    if (strcmp(action, "status") == 0) {
        spec.target = search->target;
        spec.nodeid = fencer_node_id(f, search->target);
    }
    *probe = (probe_t){search, g_strdup(device->id)};
    search->open++;
    command_start(f, device, &spec, done, probe);
}

static void suspend(search_t *search, const char *id)
{
    fencer_t *f = search->fencer;
    probe_t *probe = g_new0(probe_t, 1);

    *probe = (probe_t){search, g_strdup(id)};
    search->open++;
    f->suspended = g_list_append(f->suspended, probe);
}

static void look_at(device_t *device, search_t *search)
{
    fencer_t *f = search->fencer;
    enum host_check check = device_check_of(device);

    if (search->target == NULL) {
        judge(search, device->id, true);
    } else if (device_is_watchdog(device) && !same_name(search->target, f->own_name)) {
        judge(search, device->id, false); /* whatever its parameters say, it resets only this node */
    } else if (device_leaves_out(device, search->target)) {
        judge(search, device->id, false);
    } else if (device->metadata_awaited) {
        suspend(search, device->id);
    } else if (same_text(search->action, "on") && device_lacks(device, DEVICE_ON)) {
        judge(search, device->id, false);
    } else if (!device_may_do(device, search->action, search->target, f->own_name, search->allow_suicide)) {
        judge(search, device->id, false);
    } else if (check == HOST_CHECK_NONE || check == HOST_CHECK_STATIC) {
        judge(search, device->id, true);
    } else if (check == HOST_CHECK_DYNAMIC) {
        if (!device->listed || device->listed_at + DYNAMIC_LIST_AGE_S < fencer_wall_s(f)) {
            ask_agent(search, device, "list", on_listed);
        } else {
            judge(search, device->id, in_list(device, search->target));
        }
    } else if (check == HOST_CHECK_STATUS) {
        ask_agent(search, device, "status", on_status);
    } else {
        log_err("Device %s: pcmk_host_check has the invalid value '%s'", device->id,
                device_host_check(device));
        judge(search, device->id, false);
    }
}

void searches_resume(fencer_t *f, const char *id)
{
    GList *before = f->suspended;

    f->suspended = NULL;
    for (GList *item = before; item != NULL; item = item->next) {
        probe_t *probe = item->data;

        if (strcmp(probe->id, id) != 0) {
            f->suspended = g_list_append(f->suspended, probe);
        } else {
            repeat_probe(probe);
        }
    }
    g_list_free(before);
}

void search_start(fencer_t *f, const char *target, const char *action, bool allow_suicide, int timeout_s,
                  search_done_fn done, void *arg)
{
    search_t *search = g_new0(search_t, 1);

    *search = (search_t){
        .fencer = f,
        .target = g_strdup(target),
        .action = g_strdup(action),
        .allow_suicide = allow_suicide,
        .timeout_s = timeout_s > 0 ? timeout_s : QUERY_TIMEOUT_S,
        .open = 1,
        .capable = g_ptr_array_new_with_free_func(g_free),
        .done = done,
        .arg = arg,
    };
    for (guint i = 0; i < f->devices->len; i++) {
        look_at(g_ptr_array_index(f->devices, i), search);
    }
    search_close(search);
}
