/* The operations of node1's fencer (owner.h). */
#include "config.h"
#include "tests/unit/stonithd/core/owner.h"

#include <stdio.h>

#include "lib/common/text.h"
#include "lib/common/xml/message.h"

struct world world;
static GString *narration, *observed;
static GQueue catching_up; /* fencing_op_t */

/* ---- effects ---- */

static void tell(const char *fmt, ...) __attribute__((format(printf, 1, 2)));

static void tell(const char *fmt, ...)
{
    va_list args;

    va_start(args, fmt);
    g_string_append_vprintf(narration, fmt, args);
    va_end(args);
    g_string_append_c(narration, '\n');
}

static const char *get(const xmlNode *node, const char *name)
{
    const char *value = xml_get(node, name);
    return value != NULL ? value : "-";
}

static void w_send(void *arg, const char *node, const fence_message_t *message)
{
    XML_AUTO xmlNode *msg = fence_message_write(message);
    const char *op = get(msg, "st_op");

    xml_free(world.sent);
    world.sent = xml_copy(msg);
    g_strlcpy(world.receiver, text_or(node, "all"), sizeof(world.receiver));
    if (strcmp(op, "st_query") == 0) {
        tell("query %s of %s", get(msg, "st_device_action"), get(msg, "st_target"));
    } else if (strcmp(op, "st_notify") == 0) {
        const xmlNode *data = message_child(msg, "st_calldata");
        tell("broadcast %s of %s: rc=%s status=%s%s%s", get(data, "st_device_action"), get(data, "st_target"),
             get(data, "rc-code"), get(data, "op-status"),
             xml_get(data, "exit-reason") != NULL ? " because " : "",
             xml_get(data, "exit-reason") != NULL ? xml_get(data, "exit-reason") : "");
        xml_free(world.broadcast);
        world.broadcast = xml_copy(msg);
    } else if (strcmp(op, "st_relay") == 0) {
        tell("relay to %s", node);
    } else {
        tell("ask %s to %s %s using %s within %s%s", node, get(msg, "st_device_action"),
             get(msg, "st_target"), get(msg, "st_device_id"), get(msg, "st_timeout"),
             strcmp(get(msg, "st_delay"), "-1") == 0 ? " at once" : "");
    }
}

static void w_reply(void *arg, const fence_message_t *message)
{
    XML_AUTO xmlNode *msg = fence_message_write(message);
    const char *client = message->caller.id;

    if (xml_is(msg, "st-async-timeout-value")) {
        tell("client %s may have to wait %s", client, get(msg, "st_timeout"));
    } else {
        tell("client %s hears rc=%s st_rc=%s", client, get(msg, "rc-code"), get(msg, "st_rc"));
    }
}

static void w_notify(void *arg, const fence_message_t *notice)
{
    XML_AUTO xmlNode *msg = fence_message_write(notice);
    const xmlNode *data = message_child(msg, "st_calldata");
    const char *type = notice->op;

    world.history_changes += strcmp(type, ST_NOTIFY_HISTORY) == 0;
    if (strcmp(type, ST_NOTIFY_FENCE) == 0) {
        tell("notify %s of %s by %s state=%s", get(data, "st_device_action"), get(data, "st_target"),
             get(data, "st_delegate"), get(data, "state"));
        if (xml_get_true(data, "st_target_joined")) {
            tell("it was back meanwhile");
        }
    }
}

static const char *const timer_names[] = {"query", "total", "device", "beside"};

static void w_arm(void *arg, fencing_op_t *op, enum fencing_timer timer, unsigned seconds)
{
    if (timer == TIMER_CATCH_UP) {
        g_queue_push_tail(&catching_up, op);
        return;
    }
    if (timer < G_N_ELEMENTS(timer_names)) {
        tell("timer %s %u", timer_names[timer], seconds);
    }
    world.timers[timer] = op;
    world.seconds[timer] = seconds;
}

static void w_disarm(void *arg, fencing_op_t *op, enum fencing_timer timer)
{
    if (timer == TIMER_CATCH_UP) {
        g_queue_remove(&catching_up, op);
    } else if (world.timers[timer] == op) {
        world.timers[timer] = NULL;
    }
}

static void w_now(void *arg, long long *seconds, long *nsec)
{
    *seconds = world.now;
    *nsec = 0;
}

static long long w_monotonic_ms(void *arg)
{
    return world.now * 1000;
}

static bool w_is_remote(void *arg, const char *node)
{
    return g_strcmp0(node, world.remote) == 0;
}

static void w_uuid(void *arg, char out[37])
{
    snprintf(out, 37, "00000000-0000-0000-0000-%012u", ++world.uuids);
}

static unsigned w_active(void *arg)
{
    return world.peers;
}

static bool w_peer_active(void *arg, const char *node)
{
    return g_strcmp0(node, world.lost) != 0;
}

static bool w_is_member(void *arg, const char *node)
{
    return w_peer_active(arg, node) || world.lost_is_member;
}

static bool w_was_left(void *arg, const char *node)
{
    return world.was_left;
}

static bool w_sbd_is_known(void *arg, const char *node)
{
    return world.sbd_is_known;
}

static const char *w_other(void *arg)
{
    return world.peers > 1 ? "node2" : NULL;
}

static const char *w_node_name(void *arg, unsigned id)
{
    return id == 3 ? "node3" : NULL;
}

static bool w_may_turn_on(void *arg, const char *device)
{
    return world.may_turn_on;
}

static int w_delay_max(void *arg, const char *device, const char *action, const char *target)
{
    return strcmp(action, "on") == 0 ? 0 : world.delay_max_s;
}

static bool w_attribute(void *arg, const char *node, const char *attribute, const char *value)
{
    return strcmp(node, "node3") == 0 && strcmp(attribute, "rack") == 0 && strcmp(value, "7") == 0;
}

static unsigned w_watchdog(void *arg, const char *target)
{
    return strcmp(target, "node3") == 0 ? world.watchdog_s : 0;
}

static const fencing_ops_t effects = {
    .send = w_send,
    .reply = w_reply,
    .notify = w_notify,
    .arm = w_arm,
    .disarm = w_disarm,
    .now = w_now,
    .monotonic_ms = w_monotonic_ms,
    .is_remote = w_is_remote,
    .uuid = w_uuid,
    .active_peers = w_active,
    .peer_active = w_peer_active,
    .is_member = w_is_member,
    .sbd_is_known = w_sbd_is_known,
    .was_left = w_was_left,
    .other_peer = w_other,
    .node_name = w_node_name,
    .may_turn_on = w_may_turn_on,
    .delay_max_s = w_delay_max,
    .node_has_attribute = w_attribute,
    .watchdog_s = w_watchdog,
};

/* ---- events ---- */

int owner_begin(void **state)
{
    g_log_set_always_fatal(G_LOG_LEVEL_CRITICAL);
    memset(&world, 0, sizeof(world));
    narration = g_string_new(NULL);
    observed = g_string_new(NULL);
    world.now = 1000;
    world.peers = 2;
    world.fencing = fencing_new("node1", "pacemaker-fenced.1", &effects, NULL);
    return 0;
}

int owner_end(void **state)
{
    fencing_free(world.fencing);
    for (int timer = 0; timer < TIMER_COUNT; timer++) {
        assert_null(world.timers[timer]);
    }
    xml_free(world.sent);
    xml_free(world.broadcast);
    g_string_free(narration, TRUE);
    g_string_free(observed, TRUE);
    return 0;
}

void catch_up(void)
{
    while (!g_queue_is_empty(&catching_up)) {
        fencing_on_timer(g_queue_pop_head(&catching_up), TIMER_CATCH_UP);
    }
}

static void end_event(void)
{
    if (!world.behind) {
        catch_up();
    }
}

void hear(enum fence_kind kind, const char *from, const xmlNode *xml)
{
    XML_AUTO xmlNode *named = xml_copy(xml);

    xmlNodeSetName(named, BAD_CAST(kind == ST_QUERY || kind == ST_RELAY ? "stonith_command" : "st-reply"));
    xml_set(named, "st_op", fence_kind_name(kind));
    g_autoptr(fence_message_t) msg = fence_message_read(named, SENT_BY_PEER, from);

    assert_int_equal(msg->kind, kind);
    if (msg->bad_field != NULL) {
        return;
    }
    switch (kind) {
    case ST_QUERY: fencing_on_query(world.fencing, msg); break;
    case ST_RELAY: fencing_on_relay(world.fencing, msg); break;
    case ST_OFFER: fencing_on_query_reply(world.fencing, msg); break;
    case ST_JOB_RESULT: fencing_on_exec_reply(world.fencing, msg); break;
    default: fencing_on_broadcast(world.fencing, msg); break;
    }
}

/* The records are taken. */
static const char *list_attribute(GPtrArray *records, const char *attribute)
{
    const fence_message_t history = {.kind = ST_PEER_HISTORY, .records = records};
    XML_AUTO xmlNode *msg = fence_message_write(&history);

    g_ptr_array_unref(records);
    g_string_truncate(observed, 0);
    xml_foreach(entry, message_child(msg, "st_calldata"), NULL) {
        g_string_append_printf(observed, "%s%s", observed->len > 0 ? " " : "", get(entry, attribute));
    }
    return observed->str;
}

const char *hear_history(const xmlNode *list)
{
    XML_AUTO xmlNode *xml = xml_parse("<stonith_command st_op='st_fence_history'/>", NULL);

    xmlNodeSetName(xml_add_copy(xml, list), BAD_CAST "st_history");
    g_autoptr(fence_message_t) msg = fence_message_read(xml, SENT_BY_PEER, "node2");

    return list_attribute(fencing_history_merge(world.fencing, msg->records), "st_target");
}

bool request_as(const char *client, const char *target, const char *action, unsigned timeout,
                unsigned options, unsigned tolerance, fence_result_t *result)
{
    XML_AUTO xmlNode *msg = xml_new("stonith_command");
    xmlNode *data = xml_add(xml_add(msg, "st_calldata"), "stonith_fence");

    xml_set_int(msg, "st_callid", 2);
    xml_set_int(msg, "st_callopt", options);
    xml_set_int(msg, "st_timeout", timeout);
    xml_set_int(msg, "st_delay", world.asked_delay_s);
    xml_set(msg, "st_clientid", client);
    xml_set(msg, "st_clientname", client);
    xml_set(msg, "st_clientnode", "node1");
    xml_set(data, "st_target", target);
    xml_set(data, "st_device_action", action);
    xml_set_int(data, "st_tolerance", tolerance);
    xml_set(msg, "st_op", "st_fence");
    g_autoptr(fence_message_t) request = fence_message_read(msg, SENT_BY_CLIENT, NULL);

    assert_null(request->bad_field);
    fencing_name_target(world.fencing, request);
    bool is_taken = fencing_request(world.fencing, request, result);

    end_event();
    return is_taken;
}

void ask(const char *target, const char *action, unsigned timeout)
{
    fence_result_t result = {0};

    assert_true(request_as("admin.1", target, action, timeout, ST_OPT_ALLOW_SUICIDE, 0, &result));
}

const char *last_id(void)
{
    static char id[37];

    snprintf(id, sizeof(id), "00000000-0000-0000-0000-%012u", world.uuids);
    return id;
}

void answer(const char *from, const char *devices)
{
    char *text = g_strdup_printf("<st-reply st_op='st_query' st_remote_op='%s'><st_calldata>"
                                 "<x st-available-devices='1'>%s</x></st_calldata></st-reply>",
                                 last_id(), devices);
    XML_AUTO xmlNode *msg = xml_parse(text, NULL);

    xml_setf(msg, "st_boot_id", "first of %s", from);
    hear(ST_OFFER, from, msg);
    g_free(text);
}

void done_because(const char *from, const char *device, int rc, int status, const char *reason)
{
    XML_AUTO xmlNode *msg = xml_new("st-reply");

    xml_set(msg, "st_op", "st_fence");
    xml_set(msg, "st_remote_op", last_id());
    xml_set(msg, "st_device_id", device);
    xml_set_int(msg, "rc-code", rc);
    xml_set_int(msg, "op-status", status);
    xml_set(msg, "exit-reason", reason);
    hear(ST_JOB_RESULT, from, msg);
}

void done(const char *from, const char *device, int rc, int status)
{
    done_because(from, device, rc, status, NULL);
}

void deliver(void)
{
    xmlNode *msg = world.broadcast;

    world.broadcast = NULL;
    assert_non_null(msg);
    hear(ST_RESULT, "node1", msg);
    end_event();
    xml_free(msg);
}

void ring(enum fencing_timer timer)
{
    fencing_op_t *op = world.timers[timer];

    assert_non_null(op);
    world.timers[timer] = NULL;
    fencing_on_timer(op, timer);
}

void level(const char *target, int index, const char *devices)
{
    XML_AUTO xmlNode *xml = xml_new("fencing-level");
    fence_result_t result = {0};

    xml_set(xml, "id", "level");
    xml_set_int(xml, "index", index);
    xml_set(xml, "target", target);
    xml_set(xml, "devices", devices);
    topology_add(fencing_topology(world.fencing), xml, &result, NULL);
    assert_true(fence_result_ok(&result));
    fence_result_clear(&result);
}

void start_over(void)
{
    owner_end(NULL);
    owner_begin(NULL);
}

void ask_as(const char *client, const char *target, const char *action)
{
    fence_result_t result = {0};

    assert_true(request_as(client, target, action, 10, 0, 0, &result));
}

void under_way(const char *action, const char *of_node1, const char *of_node2)
{
    ask("node3", action, 10);
    answer("node1", of_node1);
    answer("node2", of_node2);
    forget();
}

void succeeds(const char *from, const char *device)
{
    done(from, device, 0, EXEC_DONE);
}

void fails(const char *from, const char *device)
{
    done(from, device, 1, EXEC_DONE);
}

void peer_begins(const char *id, const char *owner, const char *target, const char *action)
{
    XML_AUTO xmlNode *query = xml_new("stonith_command");

    xml_set(query, "st_remote_op", id);
    xml_set(query, "st_origin", owner);
    xml_set(query, "st_target", target);
    xml_set(query, "st_device_action", action);
    xml_set(query, "st_clientname", "theirs.1");
    hear(ST_QUERY, "node2", query);
}

void peer_ends(const char *id, int rc, int status, const char *attributes)
{
    g_autofree char *text = g_strdup_printf("<st-reply st_remote_op='%s' rc-code='%d' op-status='%d' %s/>",
                                            id, rc, status, attributes);
    XML_AUTO xmlNode *msg = xml_parse(text, NULL);

    hear(ST_RESULT, "node2", msg);
    end_event();
}

/* ---- observations ---- */

void forget(void)
{
    g_string_truncate(narration, 0);
}

const char *take_narration(bool with_times)
{
    g_auto(GStrv) lines = g_strsplit(narration->str, "\n", -1);

    g_string_truncate(observed, 0);
    for (char **line = lines; *line != NULL && **line != '\0'; line++) {
        bool is_time = g_str_has_prefix(*line, "timer ") || strstr(*line, "may have to wait") != NULL;

        if (with_times || !is_time) {
            g_string_append_printf(observed, "%s\n", *line);
        }
    }
    forget();
    return observed->str;
}

const char *sent(const char *attribute)
{
    return text_or(xml_get(xml_find_with(world.sent, attribute, FENCE_SEARCH_DEPTH), attribute), "-");
}

const char *history(const char *attribute)
{
    return list_attribute(fencing_history_list(world.fencing, NULL), attribute);
}
