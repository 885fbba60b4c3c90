/* The requests of a fencer's clients (fencer.md §3). */
#include "config.h"
#include "stonithd/fencer/fencer_internal.h"

#include <errno.h>
#include <string.h>

#include "lib/common/log.h"
#include "lib/common/results.h"
#include "lib/common/text.h"

/* One request of a client, on its way. */
typedef struct {
    fencer_t *fencer;
    bool privileged;
    fence_message_t *request;
    fence_result_t result; /* the answer ... */
    GPtrArray *records;    /* ... and what goes with it; freed by the dispatcher */
    bool answered;         /* somebody else answers, now or later */
} call_t;

static bool refuses_malformed(call_t *call)
{
    if (call->request->bad_field == NULL) {
        return false;
    }
    fencer_set_incomplete(&call->result);
    call->answered = false;
    return true;
}

static void do_execute(call_t *call)
{
    call->answered = job_execute(call->fencer, call->request, &call->result);
}

/* What is postponed needs no privilege. */
static void resume(fencer_t *f, fence_message_t *request)
{
    fencer_on_request(f, request, false);
}

static void do_query(call_t *call)
{
    call->answered = true;
    if (refuses_malformed(call)) {
        return;
    }
    if (!fencer_postpone(call->fencer, call->request, resume)) {
        query_answer(call->fencer, call->request);
    }
}

static void do_fence(call_t *call)
{
    fencer_t *f = call->fencer;

    call->answered = true;
    if (fencer_stands_alone(f)) {
        job_fence(f, call->request);
    } else if (!refuses_malformed(call) && !fencer_postpone(f, call->request, resume)) {
        call->answered = fencing_request(f->core, call->request, &call->result);
    }
}

static void do_history(call_t *call)
{
    fencer_t *f = call->fencer;
    unsigned options = call->request->caller.options;
    const char *target = call->request->target;

    if (refuses_malformed(call)) {
        return;
    }
    fence_result_set(&call->result, CRM_EX_OK, EXEC_DONE, NULL);
    if ((options & ST_OPT_CLEANUP) != 0) {
        if (fencer_stands_alone(f)) {
            fencing_history_clean(f->core, target);
        } else {
            fencer_broadcast_cleanup(f, target);
        }
    } else if ((options & ST_OPT_BROADCAST) != 0) {
        fencer_notify_history(f, ST_NOTIFY_HISTORY_SYNCED);
        fencer_broadcast_history(f);
    } else {
        call->records = fencing_history_list(f->core, target);
    }
}

static bool must_be_privileged(call_t *call, const char *text)
{
    if (call->privileged) {
        return true;
    }
    log_warn("Rejecting request of unprivileged client %s", call->request->caller.name);
    fence_result_set(&call->result, CRM_EX_INSUFFICIENT_PRIV, EXEC_INVALID, text);
    return false;
}

static device_t *defined_device(const fence_device_info_t *definition)
{
    return device_new(definition->id, definition->agent, definition->name_space,
                      g_hash_table_ref(definition->params), definition->provides_unfencing);
}

static void do_device_register(call_t *call)
{
    fencer_t *f = call->fencer;
    const fence_device_info_t *definition = &call->request->definition;

    if (must_be_privileged(call, "Unprivileged users must register device via CIB") &&
        !refuses_malformed(call)) {
        int rc = devices_add(f, defined_device(definition), false);
        fence_result_set(&call->result, rc == 0 ? CRM_EX_OK : CRM_EX_ERROR,
                         rc == 0         ? EXEC_DONE
                         : rc == -ENODEV ? EXEC_NO_FENCE_DEVICE
                                         : EXEC_ERROR,
                         rc == 0 ? NULL : pcmk_strerror(rc));
    }
    fencer_notify_change(f, ST_NOTIFY_DEVICE_REGISTER, &call->result, definition->id, f->devices->len);
}

static void do_device_remove(call_t *call)
{
    fencer_t *f = call->fencer;
    const char *id = call->request->definition.id;

    if (must_be_privileged(call, "Unprivileged users must delete device via CIB") &&
        !refuses_malformed(call)) {
        devices_remove(f, id, false);
        fence_result_set(&call->result, CRM_EX_OK, EXEC_DONE, NULL);
    }
    fencer_notify_change(f, ST_NOTIFY_DEVICE_REMOVE, &call->result, id, f->devices->len);
}

static void change_level(call_t *call, const char *refusal, const char *type,
                         void (*change)(topology_t *, const xmlNode *, fence_result_t *, char **))
{
    fencer_t *f = call->fencer;
    char *desc = NULL;

    if (must_be_privileged(call, refusal) && !refuses_malformed(call)) {
        change(fencing_topology(f->core), call->request->level, &call->result, &desc);
    }
    fencer_notify_change(f, type, &call->result, desc, topology_size(fencing_topology(f->core)));
    g_free(desc);
}

static void do_level_add(call_t *call)
{
    change_level(call, "Unprivileged users must add level via CIB", ST_NOTIFY_LEVEL_ADD, topology_add);
}

static void do_level_remove(call_t *call)
{
    change_level(call, "Unprivileged users must delete level via CIB", ST_NOTIFY_LEVEL_REMOVE,
                 topology_remove);
}

/* Every fencer forgets the node, this one when the request comes back. */
static void do_forget_node(call_t *call)
{
    call->answered = true;
    fencer_send(call->fencer, NULL, call->request);
}

static void refuse_unknown(call_t *call)
{
    g_autofree char *reason = g_strdup_printf("Unknown IPC request type '%s' (bug?)", call->request->op);

    log_err("Unknown request type '%s' of client %s", call->request->op, call->request->caller.name);
    fence_result_set(&call->result, CRM_EX_PROTOCOL, EXEC_INVALID, reason);
}

static void dispatch(call_t *call)
{
    switch (call->request->kind) {
    case ST_EXECUTE: do_execute(call); break;
    case ST_FIND: do_query(call); break;
    case ST_FENCE: do_fence(call); break;
    case ST_HISTORY: do_history(call); break;
    case ST_DEVICE_ADD: do_device_register(call); break;
    case ST_DEVICE_REMOVE: do_device_remove(call); break;
    case ST_LEVEL_ADD: do_level_add(call); break;
    case ST_LEVEL_REMOVE: do_level_remove(call); break;
    case ST_FORGET_NODE: do_forget_node(call); break;
    default: refuse_unknown(call); break;
    }
}

static void answer(fencer_t *f, const fence_message_t *request, const fence_result_t *result,
                   GPtrArray *records)
{
    if ((request->caller.options & ST_OPT_DISCARD_REPLY) == 0) {
        fence_message_t reply = fencer_new_reply(request, ST_REPLY);

        reply.result = *result;
        reply.records = records;
        fencer_reply(f, &reply);
    }
}

void fencer_refuse(fencer_t *f, const fence_message_t *request, const fence_result_t *result)
{
    answer(f, request, result, NULL);
}

void fencer_on_request(fencer_t *f, fence_message_t *request, bool privileged)
{
    call_t call = {.fencer = f, .privileged = privileged, .request = request};

    request->caller.node = f->own_name;
    fencing_name_target(f->core, request);
    log_debug("Processing %s of client %s (call options 0x%x)", request->op, request->caller.name,
              request->caller.options);
    dispatch(&call);
    if (!call.answered) {
        answer(f, request, &call.result, call.records);
    }
    if (call.records != NULL) {
        g_ptr_array_unref(call.records);
    }
    fence_result_clear(&call.result);
}
