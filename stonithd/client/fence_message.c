/* The XML of each message of the fencers, with its reader and its writer side by side (fence_message.h). */
#include "config.h"
#include "stonithd/client/fence_message.h"

#include <errno.h>
#include <stdlib.h>

#include "lib/common/log.h"
#include "lib/common/score.h"
#include "lib/common/text.h"
#include "lib/common/xml/message.h"
#include "lib/common/xml/xml.h"
#include "lib/services/agents.h"

#define SECONDS_MAX 100000000
#define OFFER_ON 0x20U       /* DEVICE_ON; assumed of a fencer that reports no flags */
#define FLAGS_OF_3_0_1 0xc0U /* from that version on, each device has one of these */
#define FENCE_DATA "st_calldata"

/* ---- fields ---- */

static void refuse(fence_message_t *msg, const char *field)
{
    msg->bad_field = text_or(msg->bad_field, field);
}

/* Senders differ in where they put a field, so the first element that has it counts. */
static const xmlNode *holder_of(const xmlNode *xml, const char *field)
{
    return xml_find_with(xml, field, FENCE_SEARCH_DEPTH);
}

static const char *find_text(const xmlNode *xml, const char *field)
{
    return xml_get(holder_of(xml, field), field);
}

static const char *need_text(fence_message_t *msg, const xmlNode *element, const char *field)
{
    if (xml_get(element, field) == NULL) {
        refuse(msg, field);
    }
    return xml_get(element, field);
}

static int get_number(fence_message_t *msg, const xmlNode *element, const char *field, int missing)
{
    long long unused;

    if (xml_get_int(element, field, &unused) == -EINVAL) {
        refuse(msg, field);
    }
    return xml_int_or(element, field, missing);
}

static void set_positive(xmlNode *element, const char *field, long long value)
{
    if (value > 0) {
        xml_set_int(element, field, value);
    }
}

static void set_flag(xmlNode *element, const char *field, bool value)
{
    xml_set(element, field, value ? "true" : NULL);
}

static xmlNode *add_data(xmlNode *xml, const char *name)
{
    return xml_add(xml_add(xml, FENCE_DATA), name);
}

/* ---- what most messages have ---- */

static void read_caller(fence_message_t *msg, const xmlNode *xml)
{
    msg->caller = (fence_caller_t){
        .id = xml_get(xml, "st_clientid"),
        .name = xml_get(xml, "st_clientname"),
        .node = xml_get(xml, "st_clientnode"),
        .token = xml_get(xml, "st_async_id"),
        .call_id = get_number(msg, xml, "st_callid", 0),
        .options = (unsigned)get_number(msg, xml, "st_callopt", 0),
    };
}

static void write_client(xmlNode *xml, const fence_message_t *msg)
{
    xml_set(xml, "st_clientid", msg->caller.id);
    xml_set(xml, "st_clientname", msg->caller.name);
}

static void write_call(xmlNode *xml, const fence_message_t *msg)
{
    xml_set_int(xml, "st_callid", msg->caller.call_id);
    xml_set_int(xml, "st_callopt", msg->caller.options);
}

static xmlNode *new_command(const char *op, const char *token)
{
    xmlNode *xml = xml_new("stonith_command");

    xml_set(xml, "__name__", "stonith_command");
    xml_set(xml, "t", "stonith-ng");
    xml_set(xml, "st_async_id", token);
    xml_set(xml, "st_op", op);
    return xml;
}

static void write_deed(xmlNode *element, const fence_message_t *msg)
{
    xml_set(element, "st_target", msg->target);
    xml_set(element, "st_device_action", msg->action);
}

/* ---- a client's requests ---- */

static xmlNode *new_call(const fence_message_t *msg, const char *op)
{
    xmlNode *xml = new_command(op, msg->caller.token);

    write_call(xml, msg);
    xml_set_int(xml, "st_timeout", msg->timeout_s);
    return xml;
}

static xmlNode *write_hello(const fence_message_t *msg, const char *op)
{
    xmlNode *xml = xml_new("stonith_command");

    xml_set(xml, "t", "stonith-ng");
    xml_set(xml, "st_op", op);
    write_client(xml, msg);
    return xml;
}

static void read_subscription(fence_message_t *msg, const xmlNode *xml)
{
    msg->activate = xml_get(xml, "st_notify_activate");
    msg->deactivate = xml_get(xml, "st_notify_deactivate");
}

static xmlNode *write_subscription(const fence_message_t *msg, const char *op)
{
    xmlNode *xml = xml_new("stonith_command");

    xml_set(xml, "__name__", "stonith_command");
    xml_set(xml, "st_op", op);
    xml_set(xml, "st_notify_activate", msg->activate);
    xml_set(xml, "st_notify_deactivate", msg->deactivate);
    return xml;
}

static void read_execute(fence_message_t *msg, const xmlNode *xml)
{
    const xmlNode *data = holder_of(xml, "st_device_id");

    msg->device = need_text(msg, data, "st_device_id");
    msg->action = need_text(msg, data, "st_device_action");
    msg->target = find_text(xml, "st_target");
    msg->timeout_s = get_number(msg, xml, "st_timeout", 0);
    msg->delay_s = get_number(msg, xml, "st_delay", -1);
}

static xmlNode *write_execute(const fence_message_t *msg, const char *op)
{
    xmlNode *xml = new_call(msg, op), *data = add_data(xml, "device_action");

    xml_set(data, "st_origin", "stonith_api_call");
    xml_set(data, "st_device_id", msg->device);
    write_deed(data, msg);
    return xml;
}

static void read_find(fence_message_t *msg, const xmlNode *xml)
{
    msg->target = find_text(xml, "st_target");
    msg->action = find_text(xml, "st_device_action");
    msg->timeout_s = get_number(msg, xml, "st_timeout", 0);
}

static xmlNode *write_find(const fence_message_t *msg, const char *op)
{
    xmlNode *xml = new_call(msg, op), *data = add_data(xml, "stonith_query");

    xml_set(data, "st_origin", "stonith_api_query");
    write_deed(data, msg);
    return xml;
}

static void read_fence(fence_message_t *msg, const xmlNode *xml)
{
    const xmlNode *data = holder_of(xml, "st_target");

    msg->target = need_text(msg, data, "st_target");
    msg->action = need_text(msg, data, "st_device_action");
    msg->device = find_text(xml, "st_device_id");
    msg->timeout_s = get_number(msg, xml, "st_timeout", 0);
    msg->delay_s = get_number(msg, xml, "st_delay", msg->kind == ST_ORDER ? -1 : 0);
    msg->tolerance_s = get_number(msg, data, "st_tolerance", 0);
    fence_grounds_from_xml(data, &msg->grounds);
}

static xmlNode *write_fence(const fence_message_t *msg, const char *op)
{
    xmlNode *xml = new_call(msg, op), *data = add_data(xml, "stonith_fence");

    xml_set_int(xml, "st_delay", msg->delay_s);
    write_deed(data, msg);
    xml_set_int(data, "st_timeout", msg->timeout_s);
    xml_set_int(data, "st_tolerance", msg->tolerance_s);
    xml_set_int(data, "st_delay", msg->delay_s);
    fence_grounds_to_xml(data, &msg->grounds);
    return xml;
}

static void read_history_request(fence_message_t *msg, const xmlNode *xml)
{
    msg->target = xml_get(message_child(xml, FENCE_DATA), "st_target");
}

static xmlNode *write_history_request(const fence_message_t *msg, const char *op)
{
    xmlNode *xml = new_call(msg, op);

    if (msg->target != NULL) {
        xml_set(add_data(xml, "history"), "st_target", msg->target);
    }
    return xml;
}

static void read_definition(fence_message_t *msg, const xmlNode *xml)
{
    const xmlNode *data = xml_find_below(xml, "st_device_id", FENCE_SEARCH_DEPTH);

    if (msg->kind == ST_DEVICE_REMOVE) {
        msg->definition.id = xml_id(data);
        return;
    }
    msg->definition.id = need_text(msg, data, "id");
    msg->definition.agent = need_text(msg, data, "agent");
    msg->definition.name_space = xml_get(data, "namespace");
    msg->definition.provides_unfencing = same_word(xml_get(data, "rsc_provides"), "unfencing");
    msg->definition.params = rsc_params_from_xml(xml_first(data, "attributes"));
}

static xmlNode *write_definition(const fence_message_t *msg, const char *op)
{
    xmlNode *xml = new_call(msg, op), *data = add_data(xml, "st_device_id");

    xml_set(data, "id", msg->definition.id);
    xml_set(data, "st_origin", msg->origin);
    if (msg->kind == ST_DEVICE_ADD) {
        xml_set(data, "agent", msg->definition.agent);
        xml_set(data, "namespace", msg->definition.name_space);
        rsc_params_to_xml(data, msg->definition.params);
    }
    return xml;
}

static void read_level(fence_message_t *msg, const xmlNode *xml)
{
    msg->level = xml_find_below(xml, "fencing-level", FENCE_SEARCH_DEPTH);
    if (msg->level == NULL) {
        refuse(msg, "fencing-level");
    }
}

static xmlNode *write_level(const fence_message_t *msg, const char *op)
{
    xmlNode *xml = new_call(msg, op), *data = add_data(xml, "fencing-level");

    xml_set(data, "st_origin", msg->origin);
    xml_copy_attrs(data, msg->level);
    return xml;
}

/* ---- the history ---- */

static void record_free(gpointer data)
{
    fence_record_t *record = data;

    g_free(record->event.target);
    g_free(record->event.action);
    g_free(record->event.origin);
    g_free(record->event.delegate);
    g_free(record->event.client);
    fence_result_clear(&record->event.result);
    fence_grounds_clear(&record->event.grounds);
    g_free(record->id);
    g_free(record);
}

GPtrArray *fence_records_new(void)
{
    return g_ptr_array_new_with_free_func(record_free);
}

static GPtrArray *read_records(const xmlNode *history, enum fencing_state usual_state)
{
    GPtrArray *records = fence_records_new();

    xml_foreach(entry, history, NULL) {
        fence_record_t *record = g_new0(fence_record_t, 1);
        stonith_history_t *event = &record->event;

        record->id = g_strdup(xml_get(entry, "st_remote_op"));
        event->target = g_strdup(xml_get(entry, "st_target"));
        event->action = g_strdup(xml_get(entry, "st_device_action"));
        event->origin = g_strdup(xml_get(entry, "st_origin"));
        event->delegate = g_strdup(xml_get(entry, "st_delegate"));
        event->client = g_strdup(xml_get(entry, "st_clientname"));
        (void)xml_get_int(entry, "st_date", &event->completed);
        event->completed_nsec = xml_int_or(entry, "st_date_nsec", 0);
        event->state = xml_int_or(entry, "st_state", (int)usual_state);
        fence_result_from_xml(entry, &event->result);
        fence_grounds_from_xml(entry, &event->grounds);
        g_ptr_array_add(records, record);
    }
    return records;
}

/* A record begins with its event. */
GPtrArray *stonith_history_from_xml(const xmlNode *history)
{
    return read_records(history, FENCING_FAILED);
}

static xmlNode *write_records(xmlNode *xml, const GPtrArray *records, bool with_ids)
{
    xmlNode *history = add_data(xml, "st_history");

    for (guint i = 0; i < records->len; i++) {
        const fence_record_t *record = records->pdata[i];
        const stonith_history_t *event = &record->event;
        xmlNode *entry = xml_add(history, "st_execute");

        xml_set(entry, "st_remote_op", with_ids ? record->id : NULL);
        xml_set(entry, "st_target", event->target);
        xml_set(entry, "st_device_action", event->action);
        xml_set(entry, "st_origin", event->origin);
        xml_set(entry, "st_delegate", event->delegate);
        xml_set(entry, "st_clientname", event->client);
        xml_set_int(entry, "st_date", event->completed);
        xml_set_int(entry, "st_date_nsec", event->completed_nsec);
        xml_set_int(entry, "st_state", event->state);
        fence_result_to_xml(entry, &event->result);
        fence_grounds_to_xml(entry, &event->grounds);
    }
    return history;
}

static void read_peer_history(fence_message_t *msg, const xmlNode *xml)
{
    const xmlNode *history = xml_find_below(xml, "st_history", FENCE_SEARCH_DEPTH);

    read_history_request(msg, xml);
    msg->records = read_records(history, FENCING_QUERY);
    msg->differential = xml_get_true(history, "st_differential");
}

static xmlNode *write_peer_history(const fence_message_t *msg, const char *op)
{
    xmlNode *xml = xml_new("stonith_command");

    xml_set(xml, "t", "stonith-ng");
    xml_set(xml, "subt", "broadcast");
    xml_set(xml, "st_op", op);
    xml_set_int(xml, "st_callopt", msg->caller.options);
    if (msg->records != NULL) {
        set_flag(write_records(xml, msg->records, true), "st_differential", msg->differential);
    } else {
        xml_set(add_data(xml, "stonith_send_broadcast_history"), "st_target", msg->target);
    }
    return xml;
}

/* ---- a fencer's requests to its peers ---- */

static xmlNode *new_operation_command(const fence_message_t *msg, const char *op)
{
    xmlNode *xml = new_command(op, msg->operation);

    write_call(xml, msg);
    xml_set(xml, "st_remote_op", msg->operation);
    write_deed(xml, msg);
    xml_set(xml, "st_origin", msg->origin);
    write_client(xml, msg);
    return xml;
}

static void read_query(fence_message_t *msg, const xmlNode *xml)
{
    read_find(msg, xml);
    msg->operation = find_text(xml, "st_remote_op");
    msg->origin = find_text(xml, "st_origin");
    msg->relayed = find_text(xml, "st_remote_op_relay");
    fence_grounds_from_xml(holder_of(xml, "st_target"), &msg->grounds);
}

static xmlNode *write_query(const fence_message_t *msg, const char *op)
{
    xmlNode *xml = new_operation_command(msg, op);

    xml_set_int(xml, "st_timeout", msg->timeout_s);
    xml_set(xml, "st_remote_op_relay", msg->relayed);
    fence_grounds_to_xml(xml, &msg->grounds);
    return xml;
}

static xmlNode *write_order(const fence_message_t *msg, const char *op)
{
    xmlNode *xml = new_operation_command(msg, op);

    xml_set_int(xml, "st_timeout", msg->timeout_s);
    xml_set_int(xml, "st_delay", msg->delay_s);
    xml_set(xml, "st_device_id", msg->device);
    return xml;
}

static xmlNode *write_relay(const fence_message_t *msg, const char *op)
{
    xmlNode *xml = write_fence(msg, op);

    write_client(xml, msg);
    xml_set(xml, "st_clientnode", msg->caller.node);
    xml_set(xml, "st_remote_op", msg->operation);
    return xml;
}

static void read_timeout(fence_message_t *msg, const xmlNode *xml)
{
    msg->timeout_s = get_number(msg, xml, "st_timeout", 0);
}

static xmlNode *write_timeout(const fence_message_t *msg, const char *op)
{
    xmlNode *xml = xml_new(msg->kind == ST_TIMEOUT ? op : "stonith_command");

    if (msg->kind == ST_TIMEOUT) {
        xml_set(xml, "t", op);
    } else {
        xml_set(xml, "st_op", op);
        xml_set(xml, "st_clientid", msg->caller.id);
    }
    xml_set_int(xml, "st_callid", msg->caller.call_id);
    xml_set_int(xml, "st_timeout", msg->timeout_s);
    return xml;
}

static void read_forget_node(fence_message_t *msg, const xmlNode *xml)
{
    msg->node_id = xml_get_unsigned(xml, "id");
    msg->target = xml_get(xml, "uname");
}

static xmlNode *write_forget_node(const fence_message_t *msg, const char *op)
{
    xmlNode *xml = new_command(op, NULL);

    xml_set(xml, "crm_task", op);
    set_positive(xml, "id", msg->node_id);
    xml_set(xml, "uname", msg->target);
    return xml;
}

static void read_poke(fence_message_t *msg, const xmlNode *xml)
{
    msg->boot_id = xml_get(xml, "st_boot_id");
}

static xmlNode *write_poke(const fence_message_t *msg, const char *op)
{
    xmlNode *xml = msg->operation != NULL ? new_operation_command(msg, op) : new_command(op, NULL);

    xml_set(xml, "st_boot_id", msg->boot_id);
    return xml;
}

/* ---- offers of devices ---- */

static int get_seconds(const xmlNode *element, const char *field)
{
    long long value = 0;

    (void)xml_get_int(element, field, &value);
    return (int)CLAMP(value, 0, SECONDS_MAX);
}

static bool get_truth(const xmlNode *element, const char *field)
{
    return xml_get_true(element, field) || xml_int_or(element, field, 0) != 0;
}

static fence_terms_t read_terms(const xmlNode *element)
{
    return (fence_terms_t){
        .required = get_truth(element, "st_required"),
        .disallowed = get_truth(element, "st_action_disallowed"),
        .timeout_s = get_seconds(element, "st_action_timeout"),
        .delay_base_s = get_seconds(element, "st_delay_base"),
        .delay_max_s = get_seconds(element, "st_delay_max"),
        .has_delay = xml_get(element, "st_delay_max") != NULL || xml_get(element, "st_delay_base") != NULL,
    };
}

static void write_terms(xmlNode *element, const fence_terms_t *terms)
{
    set_positive(element, "st_required", terms->required);
    set_positive(element, "st_action_timeout", terms->timeout_s);
    set_positive(element, "st_delay_max", terms->delay_max_s);
    set_positive(element, "st_delay_base", terms->delay_base_s);
    set_flag(element, "st_action_disallowed", terms->disallowed);
}

/* Pacemaker 3.0.1 has renumbered the flags. Of a peer's device only the support of "on" matters. */
static unsigned read_flags(const xmlNode *device)
{
    unsigned flags = (unsigned)xml_int_or(device, "st_device_support_flags", OFFER_ON);

    if ((flags & FLAGS_OF_3_0_1) == 0) {
        return flags;
    }
    return (flags & OFFER_ON_FROM_3_0_1) != 0 ? OFFER_ON : 0;
}

/* An answer that lists nothing still counts as an answer. */
static void read_offers(fence_message_t *msg, const xmlNode *xml)
{
    msg->offers = g_array_new(false, false, sizeof(fence_device_info_t));
    xml_foreach(element, holder_of(xml, "st-available-devices"), NULL) {
        const fence_device_info_t offer = {
            .id = xml_id(element),
            .agent = xml_get(element, "agent"),
            .verified = get_truth(element, "st_monitor_verified"),
            .flags = read_flags(element),
            .asked = read_terms(element),
            .off = read_terms(xml_find(element, "st_device_action", "id", "off")),
            .on = read_terms(xml_find(element, "st_device_action", "id", "on")),
        };

        if (offer.id != NULL) {
            g_array_append_val(msg->offers, offer);
        }
    }
}

static void write_part(xmlNode *device, const char *action, const fence_terms_t *terms)
{
    xmlNode *part = xml_add(device, "st_device_action");

    xml_set(part, "id", action);
    write_terms(part, terms);
}

static void write_offers(xmlNode *xml, const fence_message_t *msg)
{
    xmlNode *list = add_data(xml, "stonith_query_capable_device_cb");

    xml_set(list, "st_target", msg->target);
    xml_set_int(list, "st-available-devices", msg->offers->len);
    for (guint i = 0; i < msg->offers->len; i++) {
        const fence_device_info_t *offer = &g_array_index(msg->offers, fence_device_info_t, i);
        xmlNode *device = xml_add(list, "st_device_id");

        xml_set(device, "id", offer->id);
        xml_set(device, "namespace", offer->name_space);
        xml_set(device, "agent", offer->agent);
        xml_set_int(device, "st_monitor_verified", offer->verified);
        xml_set_int(device, "st_device_support_flags", offer->flags);
        write_terms(device, &offer->asked);
        if (same_text(msg->action, "reboot")) {
            write_part(device, "off", &offer->off);
            write_part(device, "on", &offer->on);
        }
        if (offer->params != NULL) {
            rsc_params_to_xml(device, offer->params);
        }
    }
}

/* ---- replies and results ---- */

static const char *need_operation(fence_message_t *msg, const xmlNode *xml)
{
    return need_text(msg, holder_of(xml, "st_remote_op"), "st_remote_op");
}

static void read_offer(fence_message_t *msg, const xmlNode *xml)
{
    msg->operation = need_operation(msg, xml);
    msg->boot_id = xml_get(xml, "st_boot_id");
    read_offers(msg, xml);
    if (holder_of(xml, "st-available-devices") == NULL) {
        log_err("The answer of %s to a query lacks st-available-devices", msg->from);
    }
}

static void read_reply(fence_message_t *msg, const xmlNode *xml)
{
    msg->has_result = fence_result_from_xml(xml, &msg->result);
    msg->payload = message_child(xml, FENCE_DATA);
    read_offers(msg, xml);
    msg->records = stonith_history_from_xml(xml_find_below(xml, "st_history", FENCE_SEARCH_DEPTH));
}

static xmlNode *write_reply(const fence_message_t *msg, const char *op)
{
    xmlNode *xml = xml_new("st-reply");

    xml_set(xml, "st_origin", "fenced_new_reply");
    xml_set(xml, "t", "stonith-ng");
    fence_result_to_xml(xml, &msg->result);
    xml_set(xml, "st_op", msg->kind == ST_OFFER ? op : msg->op);
    write_call(xml, msg);
    write_client(xml, msg);
    xml_set(xml, "st_remote_op", msg->operation);
    xml_set(xml, "st_delegate", msg->delegate);
    xml_set(xml, "st_boot_id", msg->boot_id);
    if (msg->offers != NULL) {
        write_offers(xml, msg);
    } else if (msg->records != NULL && msg->records->len > 0) {
        write_records(xml, msg->records, false);
    } else if (msg->broadcast != NULL) {
        XML_AUTO xmlNode *broadcast = fence_message_write(msg->broadcast);

        message_add_child(xml, FENCE_DATA, broadcast);
    }
    return xml;
}

static void read_job_result(fence_message_t *msg, const xmlNode *xml)
{
    msg->operation = need_operation(msg, xml);
    msg->device = find_text(xml, "st_device_id");
    msg->delegate = find_text(xml, "st_delegate");
    msg->has_result = fence_result_from_xml(xml, &msg->result);
}

static xmlNode *write_job_result(const fence_message_t *msg, const char *op)
{
    xmlNode *xml = xml_new("st-reply");
    bool to_all = msg->kind == ST_JOB_RESULT_TO_ALL;

    xml_set(xml, "st_origin", text_or(msg->origin, "fenced_local"));
    xml_set(xml, "t", "stonith-ng");
    xml_set(xml, "subt", to_all ? "broadcast" : NULL);
    xml_set(xml, "st_op", to_all ? op : msg->op);
    xml_set(xml, "st_device_id", msg->device);
    xml_set(xml, "st_remote_op", msg->operation);
    write_client(xml, msg);
    xml_set(xml, "st_target", msg->target);
    xml_set(xml, "st_device_action", msg->op); /* as upstream */
    write_call(xml, msg);
    fence_result_to_xml(xml, &msg->result);
    set_flag(xml, "st_op_merged", msg->merged);
    return xml;
}

static void read_fencing(fence_message_t *msg, const xmlNode *data)
{
    read_caller(msg, data);
    msg->state = (enum fencing_state)xml_int_or(data, "state", FENCING_DONE);
    msg->target = xml_get(data, "st_target");
    msg->action = xml_get(data, "st_device_action");
    msg->delegate = xml_get(data, "st_delegate");
    msg->operation = xml_get(data, "st_remote_op");
    msg->target_joined = xml_get_true(data, "st_target_joined");
    msg->origin = xml_get(data, "st_origin");
    msg->age_ms = xml_int_or(data, "st_age_ms", 0);
    fence_grounds_from_xml(data, &msg->grounds);
}

static xmlNode *write_fencing(xmlNode *xml, const fence_message_t *msg)
{
    xmlNode *data = add_data(xml, ST_NOTIFY_FENCE);

    xml_set_int(data, "state", msg->state);
    write_deed(data, msg);
    xml_set(data, "st_delegate", msg->delegate);
    xml_set(data, "st_remote_op", msg->operation);
    set_flag(data, "st_target_joined", msg->target_joined);
    xml_set(data, "st_origin", msg->origin);
    write_client(data, msg);
    set_positive(data, "st_age_ms", msg->age_ms);
    set_flag(data, "st_by_watchdog", msg->grounds.by_watchdog);
    set_flag(data, "st_by_disk", msg->grounds.by_disk);
    return data;
}

static void read_result(fence_message_t *msg, const xmlNode *xml)
{
    const xmlNode *data = holder_of(xml, "st_remote_op");

    read_fencing(msg, data);
    msg->operation = need_operation(msg, xml);
    msg->has_result = fence_result_from_xml(xml, &msg->result);
    msg->boot_id = xml_get(data, "st_target_boot");
    msg->merged = xml_get_true(xml, "st_op_merged");
    msg->count = xml_get_unsigned(xml, "count");
}

static xmlNode *write_result(const fence_message_t *msg, const char *op)
{
    xmlNode *xml = xml_new("st-reply"), *data = write_fencing(xml, msg);

    fence_result_to_xml(data, &msg->result);
    fence_grounds_to_xml(data, &msg->grounds);
    xml_set(data, "st_target_boot", msg->boot_id);
    xml_set(xml, "t", "st_notify");
    xml_set(xml, "subt", "broadcast");
    xml_set(xml, "st_op", op);
    xml_set_int(xml, "count", msg->count);
    set_flag(xml, "st_op_merged", msg->merged);
    return xml;
}

static void read_welcome(fence_message_t *msg, const xmlNode *xml)
{
    (void)need_text(msg, xml, "st_clientid");
}

static xmlNode *write_welcome(const fence_message_t *msg, const char *op)
{
    xmlNode *xml = xml_new("reply");

    xml_set(xml, "st_op", op);
    write_client(xml, msg);
    return xml;
}

static void read_notice(fence_message_t *msg, const xmlNode *xml)
{
    const xmlNode *data = message_child(xml, FENCE_DATA);

    msg->op = need_text(msg, xml, "subt");
    msg->has_result = fence_result_from_xml(xml, &msg->result);
    read_fencing(msg, data);
    msg->device = xml_get(data, "st_device_id");
}

static xmlNode *write_notice(const fence_message_t *msg, const char *op)
{
    xmlNode *xml = xml_new("notify");
    bool of_history = same_text(msg->op, ST_NOTIFY_HISTORY) || same_text(msg->op, ST_NOTIFY_HISTORY_SYNCED);

    xml_set(xml, "t", op);
    xml_set(xml, "subt", msg->op);
    xml_set(xml, "st_op", msg->op);
    fence_result_to_xml(xml, &msg->result);
    if (same_text(msg->op, ST_NOTIFY_FENCE)) {
        write_fencing(xml, msg);
    } else if (!of_history) {
        xmlNode *data = add_data(xml, msg->op);

        xml_set(data, "st_device_id", msg->device);
        xml_set_int(data, "st_active", msg->count);
    }
    return xml;
}

/* ---- the kinds ---- */

/* The same name means different things in each. */
enum channel { NO_CHANNEL, CLIENT_REQUEST, PEER_REQUEST, PEER_REPLY, TO_CLIENT };

static const struct format {
    enum channel channel;
    const char *op;
    void (*read)(fence_message_t *msg, const xmlNode *xml); /* NULL: it has only a caller */
    xmlNode *(*write)(const fence_message_t *msg, const char *op);
} formats[] = {
    [ST_HELLO] = {CLIENT_REQUEST, "register", NULL, write_hello},
    [ST_SUBSCRIBE] = {CLIENT_REQUEST, "st_notify", read_subscription, write_subscription},
    [ST_EXECUTE] = {CLIENT_REQUEST, "st_execute", read_execute, write_execute},
    [ST_FIND] = {CLIENT_REQUEST, "st_query", read_find, write_find},
    [ST_FENCE] = {CLIENT_REQUEST, "st_fence", read_fence, write_fence},
    [ST_HISTORY] = {CLIENT_REQUEST, "st_fence_history", read_history_request, write_history_request},
    [ST_DEVICE_ADD] = {CLIENT_REQUEST, ST_NOTIFY_DEVICE_REGISTER, read_definition, write_definition},
    [ST_DEVICE_REMOVE] = {CLIENT_REQUEST, ST_NOTIFY_DEVICE_REMOVE, read_definition, write_definition},
    [ST_LEVEL_ADD] = {CLIENT_REQUEST, ST_NOTIFY_LEVEL_ADD, read_level, write_level},
    [ST_LEVEL_REMOVE] = {CLIENT_REQUEST, ST_NOTIFY_LEVEL_REMOVE, read_level, write_level},
    [ST_QUERY] = {PEER_REQUEST, "st_query", read_query, write_query},
    [ST_ORDER] = {PEER_REQUEST, "st_fence", read_fence, write_order},
    [ST_RELAY] = {PEER_REQUEST, "st_relay", read_fence, write_relay},
    [ST_PEER_TIMEOUT] = {PEER_REQUEST, "st_timeout_update", read_timeout, write_timeout},
    [ST_PEER_HISTORY] = {PEER_REQUEST, "st_fence_history", read_peer_history, write_peer_history},
    [ST_FORGET_NODE] = {PEER_REQUEST, "rm_node_cache", read_forget_node, write_forget_node},
    [ST_POKE] = {PEER_REQUEST, "poke", read_poke, write_poke},
    [ST_OFFER] = {PEER_REPLY, "st_query", read_offer, write_reply},
    [ST_JOB_RESULT] = {PEER_REPLY, "st_fence", read_job_result, write_job_result},
    [ST_JOB_RESULT_TO_ALL] = {NO_CHANNEL, "st_notify", NULL, write_job_result},
    [ST_RESULT] = {PEER_REPLY, "st_notify", read_result, write_result},
    [ST_WELCOME] = {TO_CLIENT, "register", read_welcome, write_welcome},
    [ST_REPLY] = {TO_CLIENT, "stonith-ng", read_reply, write_reply},
    [ST_TIMEOUT] = {TO_CLIENT, "st-async-timeout-value", read_timeout, write_timeout},
    [ST_NOTICE] = {TO_CLIENT, "st_notify", read_notice, write_notice},
};

static enum channel channel_of(const xmlNode *xml, enum fence_sender sender)
{
    if (sender != SENT_BY_PEER) {
        return sender == SENT_BY_CLIENT ? CLIENT_REQUEST : TO_CLIENT;
    }
    bool is_reply = xml_is(xml, "st-reply") || xml_find_below(xml, "st-reply", FENCE_SEARCH_DEPTH) != NULL;

    return is_reply ? PEER_REPLY : PEER_REQUEST;
}

const char *fence_message_name(const xmlNode *xml)
{
    return text_or(xml_get(xml, "st_op"), "");
}

const char *fence_kind_name(enum fence_kind kind)
{
    return formats[kind].op;
}

static enum fence_kind kind_of(const xmlNode *xml, enum channel channel)
{
    const char *name = fence_message_name(xml);

    if (channel == CLIENT_REQUEST && same_text(xml_get(xml, "crm_task"), formats[ST_FORGET_NODE].op)) {
        return ST_FORGET_NODE;
    }
    if (channel == TO_CLIENT && !same_text(name, formats[ST_WELCOME].op)) {
        name = xml_get(xml, "t");
    }
    for (enum fence_kind kind = ST_HELLO; kind <= ST_NOTICE; kind++) {
        if (formats[kind].channel == channel && same_text(formats[kind].op, name)) {
            return kind;
        }
    }
    return ST_UNKNOWN;
}

fence_message_t *fence_message_read(const xmlNode *xml, enum fence_sender sender, const char *from)
{
    fence_message_t *msg = g_new0(fence_message_t, 1);

    msg->kind = kind_of(xml, channel_of(xml, sender));
    msg->op = fence_message_name(xml);
    msg->from = from;
    msg->operation = xml_get(xml, "st_remote_op");
    read_caller(msg, xml);
    if (formats[msg->kind].read != NULL) {
        formats[msg->kind].read(msg, xml);
    }
    if (msg->bad_field != NULL) {
        log_err("Refusing the message %s of %s: %s is missing or invalid", fence_message_name(xml),
                text_or(from, sender == SENT_BY_CLIENT ? "a client" : "the fencer"), msg->bad_field);
    }
    return msg;
}

xmlNode *fence_message_write(const fence_message_t *msg)
{
    return formats[msg->kind].write(msg, formats[msg->kind].op);
}

fence_message_t *fence_message_copy(const fence_message_t *msg)
{
    fence_message_t *copy = g_memdup2(msg, sizeof(*msg));
    const char **texts[] = {
        &copy->op,           &copy->from,      &copy->caller.id, &copy->caller.name, &copy->caller.node,
        &copy->caller.token, &copy->operation, &copy->origin,    &copy->relayed,     &copy->target,
        &copy->action,       &copy->device,    &copy->delegate,  &copy->boot_id,
    };

    copy->texts = g_string_chunk_new(256);
    for (size_t i = 0; i < G_N_ELEMENTS(texts); i++) {
        *texts[i] = *texts[i] != NULL ? g_string_chunk_insert(copy->texts, *texts[i]) : NULL;
    }
    copy->result = (fence_result_t){0};
    fence_result_copy(&copy->result, &msg->result);
    copy->grounds = (fence_grounds_t){0};
    fence_grounds_complete(&copy->grounds, &msg->grounds);
    copy->activate = copy->deactivate = NULL;
    copy->definition = (fence_device_info_t){0};
    copy->level = copy->payload = NULL;
    copy->offers = NULL;
    copy->records = NULL;
    copy->broadcast = NULL;
    return copy;
}

void fence_message_free(fence_message_t *msg)
{
    if (msg == NULL) {
        return;
    }
    fence_result_clear(&msg->result);
    fence_grounds_clear(&msg->grounds);
    if (msg->definition.params != NULL) {
        g_hash_table_unref(msg->definition.params);
    }
    if (msg->offers != NULL) {
        g_array_unref(msg->offers);
    }
    if (msg->records != NULL) {
        g_ptr_array_unref(msg->records);
    }
    if (msg->texts != NULL) {
        g_string_chunk_free(msg->texts);
    }
    g_free(msg);
}
