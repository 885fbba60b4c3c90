/* The requests of a fencer's clients (fencer.md §3). */
#include "config.h"
#include "stonithd/fencer/fencer_internal.h"

#include <errno.h>
#include <string.h>

#include "pacemaker/common/log.h"
#include "pacemaker/common/results.h"
#include "pacemaker/common/text.h"
#include "pacemaker/common/xml/message.h"
#include "pacemaker/common/xml/xml.h"
#include "pacemaker/services/agents.h"

/* One request of a client, on its way. */
typedef struct {
    fencer_t *fencer;
    const char *client; /* its name */
    bool privileged;
    xmlNode *request;
    fence_result_t result; /* the answer ... */
    xmlNode *data;         /* ... and what goes with it; freed by the dispatcher */
    bool answered;         /* somebody else answers, now or later */
} call_t;

static void do_execute(call_t *call)
{
    call->answered = job_execute(call->fencer, call->request, &call->result);
}

/* What is postponed needs no privilege. */
static void resume(fencer_t *f, xmlNode *request, const char *from)
{
    fencer_on_request(f, request, false);
}

static void do_query(call_t *call)
{
    call->answered = true;
    if (!fencer_postpone(call->fencer, call->request, NULL, resume)) {
        query_answer(call->fencer, call->request, NULL);
    }
}

static void do_fence(call_t *call)
{
    fencer_t *f = call->fencer;

    call->answered = true;
    if (fencer_stands_alone(f)) {
        job_fence(f, call->request, NULL);
    } else if (!fencer_postpone(f, call->request, NULL, resume)) {
        call->answered = fencing_request(f->core, call->request, &call->result);
    }
}

static void do_history(call_t *call)
{
    fencer_t *f = call->fencer;
    unsigned options = (unsigned)xml_int_or(call->request, "st_callopt", 0);
    const char *target = xml_get(message_child(call->request, "st_calldata"), "st_target");

    fence_result_set(&call->result, CRM_EX_OK, EXEC_DONE, NULL);
    if ((options & ST_OPT_CLEANUP) != 0) {
        if (fencer_stands_alone(f)) {
            fencing_history_clean(f->core, target);
        } else {
            fencer_broadcast_cleanup(f, target);
        }
    } else if ((options & ST_OPT_BROADCAST) != 0) {
        fencer_notify(f, ST_NOTIFY_HISTORY_SYNCED, NULL, NULL);
        fencer_broadcast_history(f);
    } else {
        call->data = xml_new("st_history");
        fencing_history_list(f->core, target, call->data, false);
        if (xml_first(call->data, NULL) == NULL) {
            xml_free(call->data);
            call->data = NULL;
        }
    }
}

static bool must_be_privileged(call_t *call, const char *text)
{
    if (call->privileged) {
        return true;
    }
    log_warn("Rejecting request of unprivileged client %s", call->client);
    fence_result_set(&call->result, CRM_EX_INSUFFICIENT_PRIV, EXEC_INVALID, text);
    return false;
}

static device_t *defined_device(const xmlNode *definition)
{
    return device_new(xml_id(definition), xml_get(definition, "agent"), xml_get(definition, "namespace"),
                      rsc_params_from_xml(xml_first(definition, "attributes")),
                      same_word(xml_get(definition, "rsc_provides"), "unfencing"));
}

static void do_device_register(call_t *call)
{
    fencer_t *f = call->fencer;
    const xmlNode *definition = xml_find_below(call->request, "st_device_id", DATA_DEPTH);

    if (!must_be_privileged(call, "Unprivileged users must register device via CIB")) {
        fencer_notify_change(f, ST_NOTIFY_DEVICE_REGISTER, &call->result, xml_id(definition),
                             f->devices->len);
        return;
    }
    if (definition == NULL || xml_id(definition) == NULL || xml_get(definition, "agent") == NULL) {
        fencer_set_incomplete(&call->result);
    } else {
        int rc = devices_add(f, defined_device(definition), false);
        fence_result_set(&call->result, rc == 0 ? CRM_EX_OK : CRM_EX_ERROR,
                         rc == 0         ? EXEC_DONE
                         : rc == -ENODEV ? EXEC_NO_FENCE_DEVICE
                                         : EXEC_ERROR,
                         rc == 0 ? NULL : pcmk_strerror(rc));
    }
    fencer_notify_change(f, ST_NOTIFY_DEVICE_REGISTER, &call->result, xml_id(definition), f->devices->len);
}

static void do_device_remove(call_t *call)
{
    fencer_t *f = call->fencer;
    const xmlNode *definition = xml_find_below(call->request, "st_device_id", DATA_DEPTH);

    if (must_be_privileged(call, "Unprivileged users must delete device via CIB")) {
        devices_remove(f, xml_id(definition), false);
        fence_result_set(&call->result, CRM_EX_OK, EXEC_DONE, NULL);
    }
    fencer_notify_change(f, ST_NOTIFY_DEVICE_REMOVE, &call->result, xml_id(definition), f->devices->len);
}

static void change_level(call_t *call, const char *refusal, const char *type,
                         void (*change)(topology_t *, const xmlNode *, fence_result_t *, char **))
{
    fencer_t *f = call->fencer;
    const xmlNode *level = xml_find_below(call->request, "fencing-level", DATA_DEPTH);
    char *desc = NULL;

    if (must_be_privileged(call, refusal)) {
        if (level == NULL) {
            fencer_set_incomplete(&call->result);
        } else {
            change(fencing_topology(f->core), level, &call->result, &desc);
        }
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

static const struct {
    const char *op;
    void (*handle)(call_t *call);
} handlers[] = {
    {"st_execute", do_execute},
    {"st_query", do_query},
    {"st_fence", do_fence},
    {"st_fence_history", do_history},
    {"st_device_register", do_device_register},
    {"st_device_remove", do_device_remove},
    {"st_level_add", do_level_add},
    {"st_level_remove", do_level_remove},
};

static void dispatch(call_t *call, const char *op)
{
    for (size_t i = 0; i < G_N_ELEMENTS(handlers); i++) {
        if (strcmp(op, handlers[i].op) == 0) {
            handlers[i].handle(call);
            return;
        }
    }
    char *reason = g_strdup_printf("Unknown IPC request type '%s' (bug?)", op);
    log_err("Unknown request type '%s' of client %s", op, call->client);
    fence_result_set(&call->result, CRM_EX_PROTOCOL, EXEC_INVALID, reason);
    g_free(reason);
}

/* Every fencer forgets the node, this one when the request comes back. */
static void relay_node_removal(fencer_t *f, xmlNode *request)
{
    xml_set(request, "t", "stonith-ng");
    xml_set(request, "st_op", xml_get(request, "crm_task"));
    fencer_send(f, NULL, request);
}

void fencer_on_request(fencer_t *f, xmlNode *request, bool privileged)
{
    if (same_text(xml_get(request, "crm_task"), "rm_node_cache")) {
        relay_node_removal(f, request);
        return;
    }
    const char *op = text_or(xml_get(request, "st_op"), "");
    unsigned options = (unsigned)xml_int_or(request, "st_callopt", 0);
    call_t call = {.fencer = f,
                   .client = xml_get(request, "st_clientname"),
                   .privileged = privileged,
                   .request = request};

    xml_set(request, "st_clientnode", f->own_name);
    fencing_name_target(f->core, request);
    log_debug("Processing %s of client %s (call options 0x%x)", op, call.client, options);
    dispatch(&call, op);
    if (!call.answered && (options & ST_OPT_DISCARD_REPLY) == 0) {
        XML_AUTO xmlNode *reply = fencer_new_reply(request, &call.result, call.data);

        fencer_answer(f, request, NULL, reply);
    }
    xml_free(call.data);
    fence_result_clear(&call.result);
}
