/* Stories of the fencing core: clients' requests and peers' messages, and what the owner of the operation did
 * about them. Also the parsing of device configurations and topology. */
#include "config.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>

#include "pacemaker/common/xml/message.h"
#include "pacemaker/common/results.h"
#include "pacemaker/common/xml/xml.h"
#include "pengine/fence_devices.h"
#include "stonithd/devices/cib_devices.h"
#include "stonithd/devices/device.h"
#include "stonithd/core/fencing_core.h"

/* ---- a world: we are node1 of as many fencers as a story says ---- */

static struct {
    fencing_t *fencing;
    GString *story;
    long long now;
    unsigned peers;                      /* active fencers, node1 included */
    unsigned uuids;
    bool may_turn_on;
    int delay_max_s;
    int asked_delay_s;                   /* in every request of a client */
    unsigned watchdog_s;
    const char *lost;                    /* the node without a fencer */
    xmlNode *broadcast;                  /* the last one sent to everybody, to be delivered */
    fencing_op_t *timers[TIMER_COUNT];   /* the operation whose timer runs */
} world;

static void tell(const char *fmt, ...) __attribute__((format(printf, 1, 2)));

static void tell(const char *fmt, ...)
{
    va_list args;

    va_start(args, fmt);
    g_string_append_vprintf(world.story, fmt, args);
    va_end(args);
    g_string_append_c(world.story, '\n');
}

static const char *get(const xmlNode *node, const char *name)
{
    const char *value = xml_get(node, name);
    return value != NULL ? value : "-";
}

static void w_send(void *arg, const char *node, const xmlNode *msg)
{
    const char *op = get(msg, "st_op");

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

static void w_reply(void *arg, const char *client, unsigned options, const xmlNode *msg)
{
    if (xml_is(msg, "st-async-timeout-value")) {
        tell("client %s may have to wait %s", client, get(msg, "st_timeout"));
    } else {
        tell("client %s hears rc=%s st_rc=%s", client, get(msg, "rc-code"), get(msg, "st_rc"));
    }
}

static void w_notify(void *arg, const char *type, const fence_result_t *result, const xmlNode *data)
{
    if (strcmp(type, ST_NOTIFY_FENCE) == 0) {
        tell("notify %s of %s by %s state=%s", get(data, "st_device_action"), get(data, "st_target"),
             get(data, "st_delegate"), get(data, "state"));
        if (xml_get_true(data, "st_target_joined")) {
            tell("it was back meanwhile");
        }
    }
}

static const char *const timer_names[] = {"query", "total", "device"};

static void w_arm(void *arg, fencing_op_t *op, enum fencing_timer timer, unsigned seconds)
{
    tell("timer %s %u", timer_names[timer], seconds);
    world.timers[timer] = op;
}

static void w_disarm(void *arg, fencing_op_t *op, enum fencing_timer timer)
{
    if (world.timers[timer] == op) {
        world.timers[timer] = NULL;
    }
}

static void w_now(void *arg, long long *seconds, long *nsec)
{
    *seconds = world.now;
    *nsec = 0;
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
    return world.delay_max_s;
}

static bool w_attribute(void *arg, const char *node, const char *attribute, const char *value)
{
    return strcmp(node, "node3") == 0 && strcmp(attribute, "rack") == 0 && strcmp(value, "7") == 0;
}

static unsigned w_watchdog(void *arg, const char *target)
{
    return world.watchdog_s;
}

static const fencing_ops_t effects = {
    .send = w_send,
    .reply = w_reply,
    .notify = w_notify,
    .arm = w_arm,
    .disarm = w_disarm,
    .now = w_now,
    .uuid = w_uuid,
    .active_peers = w_active,
    .peer_active = w_peer_active,
    .other_peer = w_other,
    .node_name = w_node_name,
    .may_turn_on = w_may_turn_on,
    .delay_max_s = w_delay_max,
    .node_has_attribute = w_attribute,
    .watchdog_s = w_watchdog,
};

static int begin(void **state)
{
    memset(&world, 0, sizeof(world));
    world.story = g_string_new(NULL);
    world.now = 1000;
    world.peers = 2;
    world.fencing = fencing_new("node1", "pacemaker-fenced.1", &effects, NULL);
    return 0;
}

static int finish(void **state)
{
    fencing_free(world.fencing);
    xml_free(world.broadcast);
    g_string_free(world.story, TRUE);
    return 0;
}

static void expect(const char *story)
{
    assert_string_equal(world.story->str, story);
    g_string_truncate(world.story, 0);
}

static bool request_as(const char *client, const char *target, const char *action, unsigned timeout,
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
    fencing_name_target(world.fencing, msg);
    return fencing_request(world.fencing, msg, result);
}

static void ask(const char *target, const char *action, unsigned timeout)
{
    fence_result_t result = {0};

    assert_true(request_as("admin.1", target, action, timeout, ST_OPT_ALLOW_SUICIDE, 0, &result));
}

static const char *last_id(void)
{
    static char id[37];

    snprintf(id, sizeof(id), "00000000-0000-0000-0000-%012u", world.uuids);
    return id;
}

/* devices: elements as a peer would send them, e.g. "<st_device_id id='d1' st_monitor_verified='1'/>" */
static void answer(const char *from, const char *devices)
{
    char *text = g_strdup_printf("<st-reply st_op='st_query' st_remote_op='%s'><st_calldata>"
                                 "<x st-available-devices='1'>%s</x></st_calldata></st-reply>",
                                 last_id(), devices);
    XML_AUTO xmlNode *msg = xml_parse(text, NULL);

    fencing_on_query_reply(world.fencing, from, msg);
    g_free(text);
}

static void done_because(const char *from, const char *device, int rc, int status, const char *reason)
{
    XML_AUTO xmlNode *msg = xml_new("st-reply");

    xml_set(msg, "st_op", "st_fence");
    xml_set(msg, "st_remote_op", last_id());
    xml_set(msg, "st_device_id", device);
    xml_set_int(msg, "rc-code", rc);
    xml_set_int(msg, "op-status", status);
    xml_set(msg, "exit-reason", reason);
    fencing_on_exec_reply(world.fencing, from, msg);
}

static void done(const char *from, const char *device, int rc, int status)
{
    done_because(from, device, rc, status, NULL);
}

/* Everybody gets the result, we too. */
static void deliver(void)
{
    xmlNode *msg = world.broadcast;

    world.broadcast = NULL;
    assert_non_null(msg);
    fencing_on_broadcast(world.fencing, "node1", msg);
    xml_free(msg);
}

static void ring(enum fencing_timer timer)
{
    fencing_op_t *op = world.timers[timer];

    assert_non_null(op);
    world.timers[timer] = NULL;
    fencing_on_timer(op, timer);
}

static void level(const char *target, int index, const char *devices)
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

/* ---- stories ---- */

static void test_simple(void **state)
{
    ask("node3", "off", 10);
    answer("node1", "");
    expect("query off of node3\n"
           "timer query 12\n");
    answer("node2", "<st_device_id id='d1' st_monitor_verified='1' st_device_support_flags='63'/>");
    expect("timer total 12\n"
           "client admin.1 may have to wait 12\n"
           "timer device 12\n"
           "ask node2 to off node3 using - within 10\n");
    done("node2", "d1", 0, EXEC_DONE);
    expect("broadcast off of node3: rc=0 status=0\n");
    deliver();
    expect("client admin.1 hears rc=0 st_rc=0\n"
           "notify off of node3 by node2 state=2\n");
}

/* Who knows only the corosync id means the node with all that is configured for its name. */
static void test_target_by_corosync_id(void **state)
{
    fence_result_t result = {0};

    level("node3", 1, "d1");
    assert_true(request_as("dlm.1", "3", "off", 10, ST_OPT_CS_NODEID, 0, &result));
    answer("node1", "");
    answer("node2", "<st_device_id id='d1'/>");
    done("node2", "d1", 0, EXEC_DONE);
    expect("query off of node3\n"
           "timer query 12\n"
           "timer total 12\n"
           "client dlm.1 may have to wait 12\n"
           "timer device 12\n"
           "ask node2 to off node3 using d1 within 10\n"
           "broadcast off of node3: rc=0 status=0\n");
    /* nobody has that one */
    assert_true(request_as("dlm.1", "33", "off", 10, ST_OPT_CS_NODEID, 0, &result));
    expect("query off of 33\n"
           "timer query 12\n");
}

static void test_verified_peer_need_not_wait(void **state)
{
    world.peers = 5;
    ask("node3", "off", 10);
    answer("node2", "<st_device_id id='d1' st_monitor_verified='0'/>");
    expect("query off of node3\ntimer query 12\n");
    answer("node4",
           "<st_device_id id='d1' st_monitor_verified='1'/><st_device_id id='d2' st_monitor_verified='1'/>");
    expect("timer total 24\n"
           "client admin.1 may have to wait 24\n"
           "timer device 24\n"
           "ask node4 to off node3 using - within 10\n");
}

static void test_nobody_can(void **state)
{
    ask("node3", "off", 10);
    answer("node1", "");
    answer("node2", "");
    expect("query off of node3\ntimer query 12\n"
           "broadcast off of node3: rc=1 status=10\n");
    deliver();
    expect("client admin.1 hears rc=1 st_rc=-19\n"
           "notify off of node3 by - state=4\n");
}

static void test_nobody_answers(void **state)
{
    ask("node3", "off", 10);
    g_string_truncate(world.story, 0);
    ring(TIMER_QUERY);
    expect("broadcast off of node3: rc=1 status=2 because No capable peers replied to device query within "
           "timeout\n");
}

static void test_next_peer_after_failure(void **state)
{
    ask("node3", "off", 10);
    answer("node1", "<st_device_id id='d1'/>");
    answer("node2", "<st_device_id id='d1'/>");
    g_string_truncate(world.story, 0);
    done("node2", "d1", 1, EXEC_DONE);
    expect("timer device 12\n"
           "ask node1 to off node3 using - within 10\n");
    done("node1", "d1", 1, EXEC_DONE);
    expect("broadcast off of node3: rc=1 status=0\n");
}

static void test_peer_is_silent(void **state)
{
    ask("node3", "off", 10);
    answer("node1", "<st_device_id id='d1'/>");
    answer("node2", "<st_device_id id='d1'/>");
    g_string_truncate(world.story, 0);
    ring(TIMER_DEVICE);
    expect("timer device 12\n"
           "ask node1 to off node3 using - within 10\n");
    ring(TIMER_TOTAL);
    expect("broadcast off of node3: rc=1 status=2 because Fencing did not complete within a total timeout "
           "based on the configured"
           " timeout and retries for any devices attempted\n");
    done("node1", "d1", 0, EXEC_DONE);                   /* late, but it is off */
    expect("broadcast off of node3: rc=0 status=0\n");
}

/* The first device was given up, or the whole operation was, and then it reports success. */
static void test_late_success_counts(void **state)
{
    ask("node3", "off", 10);
    answer("node1", "");
    answer("node2", "<st_device_id id='d1'/>");
    ring(TIMER_TOTAL);
    deliver();
    g_string_truncate(world.story, 0);
    done("node2", "d1", 1, EXEC_DONE);
    expect("");
    done("node2", "d1", 0, EXEC_DONE);
    expect("broadcast off of node3: rc=0 status=0\n");
    deliver();
    expect("notify off of node3 by node2 state=2\n");    /* the client has its answer */
    done("node2", "d1", 0, EXEC_DONE);
    expect("");
}

/* It was rebooted long ago. */
static void test_late_success_of_a_node_that_is_back(void **state)
{
    ask("node3", "reboot", 10);
    answer("node1", "");
    answer("node2", "<st_device_id id='d1'/>");
    ring(TIMER_TOTAL);
    deliver();
    fencing_peer_joined(world.fencing, "node3");
    g_string_truncate(world.story, 0);
    done("node2", "d1", 0, EXEC_DONE);
    expect("");
}

static void test_late_success_of_a_level(void **state)
{
    level("node3", 1, "a");
    level("node3", 2, "b");
    ask("node3", "off", 10);
    answer("node1", "");
    answer("node2", "<st_device_id id='a'/><st_device_id id='b'/>");
    ring(TIMER_DEVICE);
    g_string_truncate(world.story, 0);
    done("node2", "a", 0, EXEC_DONE);
    expect("broadcast off of node3: rc=0 status=0\n");
}

/* With two devices a level both must succeed. */
static void test_late_success_of_half_a_level(void **state)
{
    level("node3", 1, "a,b");
    level("node3", 2, "c");
    ask("node3", "off", 10);
    answer("node1", "");
    answer("node2", "<st_device_id id='a'/><st_device_id id='b'/><st_device_id id='c'/>");
    ring(TIMER_DEVICE);
    g_string_truncate(world.story, 0);
    done("node2", "a", 0, EXEC_DONE);
    expect("");
}

/* Delays come on top of the time that the agent has; Debian's fencers do not say how long theirs are. */
static void test_delays_have_their_own_time(void **state)
{
    world.delay_max_s = 30;
    ask("node3", "off", 10);
    answer("node1", "");
    answer("node2", "<st_device_id id='d1' st_delay_max='20' st_delay_base='20'/>");
    expect("query off of node3\n"
           "timer query 12\n"
           "timer total 36\n"
           "client admin.1 may have to wait 36\n"
           "timer device 36\n"
           "ask node2 to off node3 using - within 10\n");
    done("node2", "d1", 0, EXEC_DONE);
    ask("node4", "off", 10);
    answer("node1", "");
    g_string_truncate(world.story, 0);
    answer("node2", "<st_device_id id='d1' st_delay_max='0' st_delay_base='0'/>");
    expect("timer total 48\n"
           "client admin.1 may have to wait 48\n"
           "timer device 48\n"
           "ask node2 to off node4 using - within 10\n");
}

/* Who asks for fencing without delays gets that of every device of every level. */
static void test_no_delay_in_any_level(void **state)
{
    world.asked_delay_s = -1;
    world.delay_max_s = 30;
    level("node3", 1, "a");
    level("node3", 2, "b,c");
    ask("node3", "off", 10);
    answer("node1", "");
    answer("node2", "<st_device_id id='a'/><st_device_id id='b'/><st_device_id id='c'/>");
    expect("query off of node3\n"
           "timer query 12\n"
           "timer total 36\n"
           "client admin.1 may have to wait 36\n"
           "timer device 12\n"
           "ask node2 to off node3 using a within 10 at once\n");
    done("node2", "a", 1, EXEC_DONE);
    expect("timer device 12\n"
           "ask node2 to off node3 using b within 10 at once\n");
    done("node2", "b", 0, EXEC_DONE);
    expect("timer device 12\n"
           "ask node2 to off node3 using c within 10 at once\n");
}

static void test_target_is_asked_last(void **state)
{
    ask("node2", "off", 5);
    answer("node2", "<st_device_id id='d1' st_monitor_verified='1'/>");
    expect("query off of node2\ntimer query 6\n");
    answer("node1", "");
    expect("timer total 6\n"
           "client admin.1 may have to wait 6\n"
           "timer device 6\n"
           "ask node2 to off node2 using - within 5\n");
}

static void test_levels(void **state)
{
    level("node3", 1, "a,b");
    level("node3", 3, "c");
    ask("node3", "off", 5);
    answer("node1", "");
    answer("node2",
           "<st_device_id id='a'/><st_device_id id='b' st_action_timeout='10'/><st_device_id id='c'/>");
    expect("query off of node3\n"
           "timer query 6\n"
           "timer total 24\n"
           "client admin.1 may have to wait 24\n"
           "timer device 6\n"
           "ask node2 to off node3 using a within 5\n");
    done("node2", "z", 0, EXEC_DONE);                    /* about something else */
    expect("");
    done("node2", "a", 0, EXEC_DONE);
    expect("timer device 12\n"
           "ask node2 to off node3 using b within 10\n");
    done("node2", "b", 1, EXEC_DONE);
    expect("timer device 6\n"
           "ask node2 to off node3 using c within 5\n");
    done("node2", "c", 0, EXEC_DONE);
    expect("broadcast off of node3: rc=0 status=0\n");
}

static void test_reason_outlives_a_level_without_devices(void **state)
{
    level("node3", 1, "a");
    level("node3", 2, "b");
    ask("node3", "off", 5);
    answer("node1", "");
    answer("node2", "<st_device_id id='a'/>");
    g_string_truncate(world.story, 0);
    done_because("node2", "a", 1, EXEC_DONE, "no power");
    expect("broadcast off of node3: rc=1 status=10 because no power\n");
}

static void test_reason_outlives_a_silent_peer(void **state)
{
    ask("node3", "off", 5);
    answer("node2", "<st_device_id id='a'/>");
    ring(TIMER_QUERY);
    g_string_truncate(world.story, 0);
    done_because("node2", "a", 1, EXEC_DONE, "no power");
    expect("broadcast off of node3: rc=1 status=2 because All nodes failed, or are unable, to fence target: "
           "no power\n");
}

static const char *const two_devices =
    "<st_device_id id='a' st_device_support_flags='63'><st_device_action id='off' "
    "st_action_timeout='1'/><st_device_action id='on'/></st_device_id>"
    "<st_device_id id='b' st_device_support_flags='63'><st_device_action id='off' "
    "st_action_timeout='2'/><st_device_action id='on'/></st_device_id>";

static void test_reboot_becomes_off_and_on(void **state)
{
    world.may_turn_on = true;
    level("node3", 1, "a,b");
    ask("node3", "reboot", 10);
    answer("node1", "");
    answer("node2", two_devices);
    expect("query reboot of node3\n"
           "timer query 12\n"
           "timer total 3\n"
           "client admin.1 may have to wait 3\n"
           "timer device 1\n"
           "ask node2 to off node3 using a within 1\n");
    done("node2", "a", 0, EXEC_DONE);
    done("node2", "b", 0, EXEC_DONE);
    expect("timer device 2\n"
           "ask node2 to off node3 using b within 2\n"
           "timer device 12\n"
           "ask node2 to on node3 using a within 10\n");
    done("node2", "a", 1, EXEC_DONE);                    /* it was off: that is what counts */
    expect("timer device 12\n"
           "ask node2 to on node3 using b within 10\n");
    done("node2", "b", 0, EXEC_DONE);
    expect("broadcast reboot of node3: rc=0 status=0\n");
}

static void test_reboot_stays_off(void **state)
{
    level("node3", 1, "a,b");
    ask("node3", "reboot", 10);
    answer("node1", "");
    answer("node2", two_devices);
    g_string_truncate(world.story, 0);
    done("node2", "a", 0, EXEC_DONE);
    done("node2", "b", 0, EXEC_DONE);
    expect("timer device 2\n"
           "ask node2 to off node3 using b within 2\n"
           "broadcast reboot of node3: rc=0 status=0\n");
}

#define SWITCH "<st_device_id id='pdu' st_monitor_verified='1'/>"
#define KEY "<st_device_id id='key' st_required='1'/>"

/* Only the target has the device that gives it its key, and it answers last. */
static void test_unfencing_waits_for_all_answers(void **state)
{
    level("node2", 1, "pdu");
    ask("node2", "on", 10);
    answer("node1", SWITCH);
    expect("query on of node2\n"
           "timer query 12\n");
    answer("node2", KEY);
    done("node1", "pdu", 0, EXEC_DONE);
    done("node2", "key", 0, EXEC_DONE);
    expect("timer total 24\n"
           "client admin.1 may have to wait 24\n"
           "timer device 12\n"
           "ask node1 to on node2 using pdu within 10\n"
           "timer device 12\n"
           "ask node2 to on node2 using key within 10\n"
           "broadcast on of node2: rc=0 status=0\n");
}

static void test_unfencing_without_topology(void **state)
{
    ask("node2", "on", 10);
    answer("node1", SWITCH);
    answer("node2", KEY);
    done("node1", "pdu", 0, EXEC_DONE);
    done("node2", "key", 0, EXEC_DONE);
    expect("query on of node2\n"
           "timer query 12\n"
           "timer total 24\n"
           "client admin.1 may have to wait 24\n"
           "timer device 12\n"
           "ask node1 to on node2 using - within 10\n"
           "timer device 12\n"
           "ask node2 to on node2 using key within 10\n"
           "broadcast on of node2: rc=0 status=0\n");
}

static void test_no_level_makes_up_for_a_required_device(void **state)
{
    level("node2", 1, "pdu");
    level("node2", 2, "other");
    ask("node2", "on", 10);
    answer("node1", SWITCH "<st_device_id id='other'/>");
    answer("node2", KEY);
    done("node1", "pdu", 0, EXEC_DONE);
    done("node2", "key", 1, EXEC_DONE);
    g_string_truncate(world.story, 0);
    done("node1", "other", 0, EXEC_DONE);
    expect("broadcast on of node2: rc=1 status=10\n");
}

/* The first one may have cut the power long ago. Who hears of its end is told so. */
static void test_no_merge_when_the_target_was_back(void **state)
{
    fence_result_t result = {0};

    ask("node3", "off", 10);
    answer("node2", "<st_device_id id='d1' st_monitor_verified='1'/>");
    fencing_peer_joined(world.fencing, "node3");
    assert_true(request_as("other.2", "node3", "off", 10, 0, 0, &result));
    g_string_truncate(world.story, 0);
    world.uuids = 1;
    done("node2", "d1", 0, EXEC_DONE);
    deliver();
    expect("broadcast off of node3: rc=0 status=0\n"
           "client admin.1 hears rc=0 st_rc=0\n"
           "notify off of node3 by node2 state=2\n"
           "it was back meanwhile\n");
}

#define RETRY "timer device 12\nask node1 to off node3 using - within 10\n"
#define SUCCESS "broadcast off of node3: rc=0 status=0\n"

/* node2 runs the agent for our request. The target returns, and node2 begins an operation of its own. */
static void begin_two_operations(const char *later_action)
{
    XML_AUTO xmlNode *query =
        xml_parse("<q st_remote_op='later' st_origin='node2' st_target='node3'/>", NULL);

    ask("node3", "off", 10);
    answer("node2", "<st_device_id id='d1' st_monitor_verified='1'/>");
    answer("node1", "<st_device_id id='d1'/>");
    fencing_peer_joined(world.fencing, "node3");
    xml_set(query, "st_device_action", later_action);
    fencing_on_query(world.fencing, query);
    g_string_truncate(world.story, 0);
}

static void end_later_operation(int rc)
{
    XML_AUTO xmlNode *msg = xml_parse("<st-reply st_remote_op='later' op-status='0'/>", NULL);

    xml_set_int(msg, "rc-code", rc);
    fencing_on_broadcast(world.fencing, "node2", msg);
}

static void test_no_retry_after_a_later_success(void **state)
{
    begin_two_operations("off");
    end_later_operation(0);
    expect("notify off of node3 by node2 state=2\n");
    done("node2", "d1", 1, EXEC_DONE);
    expect(SUCCESS);
}

static void test_retry_waits_for_a_later_operation(void **state)
{
    begin_two_operations("off");
    done("node2", "d1", 1, EXEC_DONE);
    expect("timer device 5\n");
    end_later_operation(0);
    expect("notify off of node3 by node2 state=2\n" SUCCESS);
}

static void test_retry_when_the_later_operation_fails(void **state)
{
    begin_two_operations("off");
    done("node2", "d1", 1, EXEC_DONE);
    end_later_operation(1);
    expect("timer device 5\nnotify off of node3 by node2 state=4\n" RETRY);
}

static void test_retry_when_the_later_operation_hangs(void **state)
{
    begin_two_operations("off");
    done("node2", "d1", 1, EXEC_DONE);
    ring(TIMER_DEVICE);
    expect("timer device 5\n" RETRY);
}

static void test_retry_when_the_target_is_back_again(void **state)
{
    begin_two_operations("off");
    end_later_operation(0);
    fencing_peer_joined(world.fencing, "node3");
    done("node2", "d1", 1, EXEC_DONE);
    expect("notify off of node3 by node2 state=2\n" RETRY);
}

static void test_retry_after_another_action(void **state)
{
    begin_two_operations("on");
    end_later_operation(0);
    done("node2", "d1", 1, EXEC_DONE);
    expect("notify on of node3 by node2 state=2\n" RETRY);
}

static void test_equal_requests_merge(void **state)
{
    fence_result_t result = {0};

    ask("node3", "off", 10);
    answer("node2", "<st_device_id id='d1' st_monitor_verified='1'/>");
    g_string_truncate(world.story, 0);
    assert_true(request_as("other.2", "node3", "off", 10, 0, 0, &result));
    expect("timer total 12\n"
           "client other.2 may have to wait 12\n");
    world.uuids = 1;
    done("node2", "d1", 0, EXEC_DONE);
    deliver();
    expect("broadcast off of node3: rc=0 status=0\n"
           "client admin.1 hears rc=0 st_rc=0\n"
           "notify off of node3 by node2 state=2\n"
           "client other.2 hears rc=0 st_rc=0\n"
           "notify off of node3 by node2 state=2\n");
    assert_int_equal(fencing_history_size(world.fencing), 2);
    /* a recent success will do for who tolerates it */
    world.now += 5;
    assert_false(request_as("third.3", "node3", "off", 10, 0, 10, &result));
    assert_true(fence_result_ok(&result));
    assert_true(request_as("third.3", "node3", "off", 10, 0, 3, &result));
    /* its age is not known after the clock was set back */
    world.now -= 500;
    assert_true(request_as("fourth.4", "node3", "off", 10, 0, 10, &result));
}

static void test_confirmation_by_hand(void **state)
{
    fence_result_t result = {0};

    assert_true(request_as("admin.1", "node3", "off", 0, ST_OPT_MANUAL_ACK | ST_OPT_SYNC_CALL, 0, &result));
    deliver();
    expect("broadcast off of node3: rc=0 status=0\n"
           "client admin.1 hears rc=0 st_rc=0\n"
           "notify off of node3 by a human state=2\n");
}

static void test_own_fencing_is_relayed(void **state)
{
    ask("node1", "off", 10);
    expect("relay to node2\n"
           "timer query 12\n");
    ring(TIMER_QUERY);
    expect("broadcast off of node1: rc=1 status=2 because No capable peers replied to device query within "
           "timeout\n");
}

static void test_watchdog_stands_in(void **state)
{
    world.lost = "node3";
    world.watchdog_s = 15;
    ask("node3", "reboot", 10);
    answer("node1", "");
    answer("node2", "");
    expect("query reboot of node3\ntimer query 12\n"
           "timer total 28\nclient admin.1 may have to wait 28\n"
           "timer device 15\n");
    ring(TIMER_DEVICE);
    expect("broadcast reboot of node3: rc=0 status=0\n");
}

/* The total timeout would end the operation before the watchdog has had its time. */
static void test_long_watchdog_extends_the_timeouts(void **state)
{
    fence_result_t result = {0};

    world.watchdog_s = 100;
    level("node3", 1, "a");
    level("node3", 2, "watchdog");
    ask("node3", "off", 10);
    answer("node1", "");
    answer("node2", "<st_device_id id='a'/><st_device_id id='watchdog'/>");
    assert_true(request_as("other.2", "node3", "off", 10, 0, 0, &result));
    world.uuids = 1;
    g_string_truncate(world.story, 0);
    done("node2", "a", 1, EXEC_DONE);
    expect("timer total 144\nclient admin.1 may have to wait 144\n"
           "timer total 144\nclient other.2 may have to wait 144\n"
           "timer device 100\n"
           "ask node2 to off node3 using watchdog within 10\n");
}

static void test_requested_delay_is_for_the_first_device(void **state)
{
    world.asked_delay_s = 20;
    level("node3", 2, "a");
    level("node3", 3, "b");
    ask("node3", "off", 10);
    answer("node1", "");
    answer("node2", "<st_device_id id='a'/><st_device_id id='b'/>");
    expect("query off of node3\ntimer query 12\n"
           "timer total 44\nclient admin.1 may have to wait 44\n"
           "timer device 32\n"
           "ask node2 to off node3 using a within 10\n");
    done("node2", "a", 1, EXEC_DONE);
    expect("timer device 12\n"
           "ask node2 to off node3 using b within 10\n");
}

static void test_merged_request_waits_for_the_delay(void **state)
{
    fence_result_t result = {0};

    world.asked_delay_s = 20;
    ask("node3", "off", 10);
    g_string_truncate(world.story, 0);
    assert_true(request_as("other.2", "node3", "off", 10, 0, 0, &result));
    expect("timer total 32\nclient other.2 may have to wait 32\n");
}

static void wait_for_the_watchdog(const char *then)
{
    g_autofree char *story =
        g_strconcat("query reboot of node3\ntimer query 12\ntimer total 28\n"
                    "client admin.1 may have to wait 28\ntimer device 15\n", then, NULL);

    world.watchdog_s = 15;
    ask("node3", "reboot", 10);
    answer("node1", "");
    answer("node2", "");
    expect(story);
}

static void test_watchdog_is_withdrawn(void **state)
{
    world.lost = "node3";
    wait_for_the_watchdog("");
    world.watchdog_s = 0;
    ring(TIMER_DEVICE);
    expect("broadcast reboot of node3: rc=1 status=10 because The target's watchdog can no longer be counted "
           "on\n");
}

static void test_watchdog_turns_out_slower(void **state)
{
    world.lost = "node3";
    wait_for_the_watchdog("");
    world.now += 15;
    world.watchdog_s = 60;
    ring(TIMER_DEVICE);
    expect("timer total 82\nclient admin.1 may have to wait 82\ntimer device 45\n");
    ring(TIMER_DEVICE);
    expect("broadcast reboot of node3: rc=0 status=0\n");
}

static void test_request_merged_into_a_peers_outlasts_the_watchdog(void **state)
{
    XML_AUTO xmlNode *query =
        xml_parse("<stonith_command st_op='st_query' st_remote_op='theirs' st_origin='node2' "
                  "st_clientname='other.2' st_timeout='10'><st_calldata><q st_remote_op='theirs' "
                  "st_origin='node2' st_target='node3' st_device_action='off'/></st_calldata>"
                  "</stonith_command>",
                  NULL);

    world.watchdog_s = 100;
    fencing_on_query(world.fencing, query);
    ask("node3", "off", 10);
    expect("timer total 12\nclient admin.1 may have to wait 12\n"
           "timer total 132\nclient admin.1 may have to wait 132\n");
}

static void test_watchdog_target_that_returns_is_not_fenced(void **state)
{
    world.lost = "node3";
    wait_for_the_watchdog("");
    fencing_peer_joined(world.fencing, "node3");
    ring(TIMER_DEVICE);
    expect("broadcast reboot of node3: rc=1 status=4 because The target rejoined the cluster, and may not "
           "have been reset\n");
}

static void test_watchdog_target_that_is_here_is_told_to_reset(void **state)
{
    wait_for_the_watchdog("ask node3 to reboot node3 using watchdog within 15\n");
    fencing_peer_joined(world.fencing, "node3");
    ring(TIMER_DEVICE);
    expect("broadcast reboot of node3: rc=0 status=0\n");
}

static void test_watchdog_target_that_refuses_is_left_to_sbd(void **state)
{
    wait_for_the_watchdog("ask node3 to reboot node3 using watchdog within 15\n");
    done("node3", NULL, CRM_EX_ERROR, EXEC_NO_FENCE_DEVICE);
    expect("");
    ring(TIMER_DEVICE);
    expect("broadcast reboot of node3: rc=0 status=0\n");
}

static void test_history_is_agreed(void **state)
{
    XML_AUTO xmlNode *theirs =
        xml_parse("<st_history>"
                  "<st_execute st_remote_op='x1' st_target='n9' st_device_action='off' st_origin='node2' "
                  "st_clientname='c' st_date='900'"
                  " st_state='2' op-status='0' rc-code='0'/>"
                  "<st_execute st_remote_op='x2' st_target='n8' st_device_action='off' st_origin='node1' "
                  "st_clientname='c' st_state='1'"
                  " op-status='-1' rc-code='0'/>"
                  "<st_execute st_target='n7'/></st_history>",
                  NULL);
    XML_AUTO xmlNode *ours = NULL;

    ask("node3", "off", 10);
    g_string_truncate(world.story, 0);
    ours = fencing_history_merge(world.fencing, theirs);
    expect("broadcast off of n8: rc=110 status=9 because Initiated by earlier fencer process and presumed "
           "failed\n");
    assert_non_null(ours);                               /* what they do not have */
    assert_string_equal(xml_get(xml_first(ours, NULL), "st_target"), "node3");
    assert_int_equal(fencing_history_size(world.fencing), 3);
    fencing_history_clean(world.fencing, "n9");
    assert_int_equal(fencing_history_size(world.fencing), 2);
}

static void test_history_is_trimmed(void **state)
{
    fence_result_t result = {0};

    for (unsigned i = 0; i < FENCING_HISTORY_MAX * 2; i++) {
        world.now++;
        request_as("admin.1", "node3", "off", 0, ST_OPT_MANUAL_ACK, 0, &result);
        deliver();
        g_string_truncate(world.story, 0);
    }
    assert_true(fencing_history_size(world.fencing) <= FENCING_HISTORY_MAX);
}

static void test_odd_messages(void **state)
{
    static const char *const texts[] = {
        "<st-reply/>", "<st-reply st_remote_op='none'/>", "<stonith_command st_op='st_query'/>",
        "<st-reply st_remote_op='none' rc-code='0' op-status='0'/>",
        "<st-reply st_remote_op='none' rc-code='x' op-status='y'/>", "<a><b><c st_target='t'/></b></a>",
    };
    fence_result_t result = {0};

    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        XML_AUTO xmlNode *msg = xml_parse(texts[i], NULL);

        fencing_on_query(world.fencing, msg);
        fencing_on_query_reply(world.fencing, "node2", msg);
        fencing_on_exec_reply(world.fencing, "node2", msg);
        fencing_on_broadcast(world.fencing, "node2", msg);
        fencing_on_relay(world.fencing, msg);
        xml_free(fencing_history_merge(world.fencing, msg));
        assert_false(fencing_request(world.fencing, msg, &result));
        fence_result_clear(&result);
    }
    expect("");
}

/* ---- devices ---- */

static GHashTable *params(const char *first, ...)
{
    GHashTable *table = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    va_list args;

    va_start(args, first);
    for (const char *name = first; name != NULL; name = va_arg(args, const char *)) {
        g_hash_table_replace(table, g_strdup(name), g_strdup(va_arg(args, const char *)));
    }
    va_end(args);
    return table;
}

static void test_lists(void **state)
{
    GPtrArray *names = g_ptr_array_new_with_free_func(g_free);

    parse_target_list("a b,c;d\\ne on OFF\n an invalid line\nf.x-1_y(p) \t g", names);
    g_ptr_array_add(names, NULL);
    char *joined = g_strjoinv(" ", (char **)names->pdata);
    assert_string_equal(joined, "a b c d e f.x-1_y g");
    g_free(joined);
    g_ptr_array_unref(names);
}

static void test_host_map(void **state)
{
    device_t *d = device_new(
        "d", "fence_x", NULL,
        params("pcmk_host_map", "Node1:1,2;node2=p\\ 2 node3:3", "pcmk_host_list", "x", NULL), false);

    assert_string_equal(device_alias(d, "NODE1"), "1,2");
    assert_string_equal(device_alias(d, "node2"), "p 2");
    assert_string_equal(device_alias(d, "node3"), "3");
    assert_null(device_alias(d, "node4"));
    assert_true(device_has_target(d, "X") && device_has_target(d, "3"));
    assert_string_equal(device_host_check(d), "static-list");
    assert_int_equal(device_check_values(d), 0);
    device_free(d);
    d = device_new("d", "fence_x", NULL, params("pcmk_host_map", "a:1;\tb:2; c;:4;d:;", NULL), false);
    assert_string_equal(device_alias(d, "b"), "2");
    assert_int_equal(d->incomplete_mappings, 3);
    assert_int_equal(device_check_values(d), 1);
    device_free(d);
}

static void test_letter_case_changes_a_device(void **state)
{
    device_t *old = device_new("d", "fence_x", NULL, params("plug", "vm-a", NULL), false);
    device_t *same = device_new("d", "fence_x", NULL, params("plug", "vm-a", "CRM_meta_x", "1", NULL), false);
    device_t *changed = device_new("d", "fence_x", NULL, params("plug", "VM-A", NULL), false);

    assert_true(device_equal(old, same));
    assert_false(device_equal(old, changed));
    device_free(old);
    device_free(same);
    device_free(changed);
}

static void test_metadata(void **state)
{
    XML_AUTO xmlNode *metadata = xml_parse(
        "<resource-agent><parameters><parameter name='plug'/><parameter name='nodeid'/></parameters><actions>"
        "<action name='off'/><action name='on' automatic='1' on_target='1'/><action "
        "name='list'/></actions></resource-agent>",
        NULL);
    device_t *d = device_new("d", "fence_x", NULL, params("action", "off", NULL), false);

    device_apply_metadata(d, metadata);
    assert_int_equal(d->flags, DEVICE_PLUG | DEVICE_ON | DEVICE_LIST);
    assert_true(d->automatic_unfencing && d->wants_nodeid);
    assert_string_equal(device_host_check(d), "dynamic-list");
    assert_string_equal(device_real_action(d, "reboot"), "off");
    assert_string_equal(device_param(d, "pcmk_reboot_action"), "off");
    assert_null(device_param(d, "action"));
    assert_true(device_may_do(d, "on", "me", "me", false));
    assert_false(device_may_do(d, "on", "you", "me", true));
    assert_false(device_may_do(d, "off", "me", "me", false));
    assert_true(device_may_do(d, "off", "me", "me", true));
    device_free(d);
}

static void test_delays_and_limits(void **state)
{
    static const struct {
        const char *action, *target;
        int base_s, max_s;
    } delays[] = {
        {"off", "node1", 5, 60}, {"off", "OTHER", 10, 60}, {"off", "node10", 20, 60},
        {"off", "else", 0, 60},  {"reboot", NULL, 0, 60},  {"on", "node1", 0, 0},
    };
    device_t *d = device_new("d", "fence_x", NULL,
                             params("pcmk_delay_base", "nod:5;other:10s;node10:20", "pcmk_delay_max", "1m",
                                    "pcmk_off_timeout", "2min", "pcmk_reboot_timeout", "1500ms",
                                    "pcmk_action_limit", "0", NULL),
                             false);

    for (size_t i = 0; i < sizeof(delays) / sizeof(delays[0]); i++) {
        int base_s = -1, max_s = -1;

        device_delays(d, delays[i].action, delays[i].target, &base_s, &max_s);
        assert_int_equal(base_s, delays[i].base_s);
        assert_int_equal(max_s, delays[i].max_s);
    }
    assert_int_equal(device_own_timeout(d, "off"), 120);
    assert_int_equal(device_own_timeout(d, "reboot"), 2);
    assert_int_equal(device_own_timeout(d, "on"), 0);
    assert_int_equal(device_action_limit(d), 1);
    assert_int_equal(device_retries(d, "off"), 2);
    assert_int_equal(device_check_values(d), 0);
    device_free(d);
}

/* A value that nobody can read is told, and what holds is what holds without it. */
static void test_unreadable_values(void **state)
{
    device_t *d = device_new("d", "fence_x", NULL,
                             params("pcmk_off_timeout", "soon", "pcmk_off_retries", "3x", "pcmk_action_limit",
                                    "many", "pcmk_delay_base", "node1:5;node2", "pcmk_delay_max", "-4",
                                    "timeout", "its own", NULL),
                             false);
    int base_s = -1, max_s = -1;

    assert_int_equal(device_check_values(d), 5);
    assert_int_equal(device_own_timeout(d, "off"), 0);
    assert_int_equal(device_retries(d, "off"), 2);
    assert_int_equal(device_action_limit(d), 1);
    device_delays(d, "off", "node2", &base_s, &max_s);
    assert_int_equal(base_s, 0);
    assert_int_equal(max_s, 0);
    device_free(d);
}

/* An agent that knows 60,000 machines prints a name and an id of each. */
static void test_long_list(void **state)
{
    GString *list = g_string_new(NULL);
    device_t *d = device_new("d", "fence_x", NULL, params("x", "y", NULL), false);

    for (unsigned i = 1; i <= 60000; i++) {
        g_string_append_printf(list, "machine-%u,4210ab5c-1d1e-7f1a-9a53-%012u\n", i, i);
    }
    assert_true(device_set_targets(d, list->str, 1));
    assert_true(device_has_target(d, "machine-60000"));
    for (unsigned i = 0; i < DEVICE_TARGETS_MAX; i++) {
        g_string_append(list, "m ");
    }
    assert_false(device_set_targets(d, list->str, 1));
    g_string_free(list, TRUE);
    device_free(d);
}

/* Old clients know a failure by a number alone, which is chosen by what the agent wrote on standard error. */
static void test_legacy_codes(void **state)
{
    static const struct {
        int exit_status, op_status;
        char *output, *errors;
        int legacy;
    } cases[] = {
        {0, EXEC_DONE, "timed out", "timed out", 0},
        {1, EXEC_DONE, NULL, NULL, -ENODATA},
        {1, EXEC_DONE, "timed out", NULL, -ENODATA},
        {1, EXEC_DONE, "out", "Connection timed out", -ETIME},
        {2, EXEC_DONE, NULL, "timeout", -ETIME},
        {1, EXEC_DONE, NULL, "unrecognised action", -EOPNOTSUPP},
        {4, EXEC_DONE, NULL, "no", -PCMK_ERR_GENERIC},
        {4, EXEC_INVALID, NULL, NULL, -EACCES},
        {1, EXEC_TIMEOUT, NULL, "no", -ETIME},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const fence_result_t result = {.exit_status = cases[i].exit_status, .op_status = cases[i].op_status,
                                       .output = cases[i].output, .errors = cases[i].errors};
        assert_int_equal(fence_result_legacy(&result), cases[i].legacy);
    }
}

static void test_topology_lookup(void **state)
{
    topology_t *t = fencing_topology(world.fencing);
    static const char *const texts[] = {
        "<fencing-level id='l1' index='1' target='node1' devices='a'/>",
        "<fencing-level id='l2' index='1' target-pattern='^web' devices='b'/>",
        "<fencing-level id='l3' index='9' target-attribute='rack' target-value='7' devices='c,d'/>",
    };
    static const char *const wrong[] = {
        "<fencing-level index='1' target='x'/>", "<fencing-level id='l' index='10' target='x'/>",
        "<fencing-level id='l' index='0' target='x'/>", "<fencing-level id='l' index='1'/>",
        "<fencing-level id='l' index='1' target-attribute='x'/>",
    };
    fence_result_t result = {0};

    for (size_t i = 0; i < 3; i++) {
        XML_AUTO xmlNode *xml = xml_parse(texts[i], NULL);
        topology_add(t, xml, &result, NULL);
        assert_true(fence_result_ok(&result));
    }
    for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
        XML_AUTO xmlNode *xml = xml_parse(wrong[i], NULL);
        topology_add(t, xml, &result, NULL);
        assert_int_equal(result.exit_status, CRM_EX_INVALID_PARAM);
        assert_int_equal(fence_result_legacy(&result), -22);
    }
    fence_result_clear(&result);
    assert_string_equal(topology_find(t, "NODE1")->key, "node1");
    assert_string_equal(topology_find(t, "web4")->key, "^web");
    assert_string_equal(topology_find(t, "node3")->key, "rack=7");
    assert_null(topology_find(t, "node4"));
    XML_AUTO xmlNode *remove = xml_parse("<fencing-level index='0' target-pattern='^web'/>", NULL);
    topology_remove(t, remove, &result, NULL);
    assert_null(topology_find(t, "web4"));
    assert_int_equal(topology_size(t), 2);
}

static void note_device(device_t *device, const char *node, void *arg)
{
    const char *ip = device_param(device, "ip");

    g_string_append_printf(arg, "%s(%s,%s) ", device->id, device->agent, ip != NULL ? ip : "-");
    device_free(device);
}

static void test_devices_of_a_cib(void **state)
{
    XML_AUTO xmlNode *cib =
        xml_parse("<cib><configuration><crm_config><cluster_property_set id='o'><nvpair id='o1' "
                  "name='stonith-watchdog-timeout' value='10s'/>"
                  "</cluster_property_set></crm_config>"
                  "<nodes><node id='1' uname='node1'><instance_attributes id='a'><nvpair id='a1' name='rack' "
                  "value='7'/></instance_attributes>"
                  "</node><node id='2' uname='far' type='remote'/></nodes><resources>"
                  "<template id='T' class='stonith' type='fence_t'><instance_attributes id='ti'><nvpair "
                  "id='t1' name='ip' value='1.1.1.1'/>"
                  "</instance_attributes></template>"
                  "<primitive id='p1' class='stonith' type='fence_a'/>"
                  "<primitive id='p2' template='T'/>"
                  "<primitive id='p3' class='stonith' type='fence_a'><meta_attributes id='m'><nvpair id='m1' "
                  "name='target-role' value='Stopped'/>"
                  "</meta_attributes></primitive>"
                  "<primitive id='p4' class='stonith' type='fence_a'/>"
                  "<primitive id='p5' class='ocf' provider='pacemaker' type='Dummy'/>"
                  "<clone id='c'><primitive id='p6' class='stonith' type='fence_a'/></clone>"
                  "<group id='g'><primitive id='p7' class='stonith' type='fence_a'/></group>"
                  "<primitive id='p8' class='stonith' type='fence_a'/>"
                  "</resources><constraints>"
                  "<rsc_location id='l1' rsc='p4' node='node1' score='-INFINITY'/>"
                  "<rsc_location id='l2' rsc='g' node='node1' score='-1'/>"
                  "<rsc_location id='l3' rsc='p8'><rule id='r' score='-INFINITY'><expression id='e' "
                  "attribute='rack' operation='eq' value='7'/>"
                  "</rule></rsc_location>"
                  "</constraints></configuration><status/></cib>",
                  NULL);
    GString *found = g_string_new(NULL);

    cib_devices(cib, "node1", (struct iso_now){.epoch = 1000}, note_device, found);
    assert_string_equal(found->str, "p1(fence_a,-) p2(fence_t,1.1.1.1) p6(fence_a,-) ");
    assert_string_equal(cib_option(cib, "stonith-watchdog-timeout"), "10s");
    assert_true(cib_node_has_attribute(cib, "node1", "rack", "7"));
    assert_false(cib_node_has_attribute(cib, "node2", "rack", "7"));
    assert_string_equal(cib_node_name(cib, 1), "node1");
    assert_null(cib_node_name(cib, 2));
    assert_int_equal(cib_node_id(cib, "node1"), 1);
    assert_int_equal(cib_node_id(cib, "far"), 0);
    g_string_free(found, TRUE);
}

static void note_use(device_t *device, const char *node, void *arg)
{
    const char *ip = device_param(device, "ip");

    g_string_append_printf(arg, "%s:%s(%s) ", node, device->id, ip != NULL ? ip : "-");
    device_free(device);
}

/* Two nodes, the device d, and resources that are no devices. */
static xmlNode *cib_with(const char *constraints)
{
    g_autofree char *text = g_strconcat(
        "<cib><configuration><crm_config><cluster_property_set id='o'>"
        "<nvpair id='o1' name='cluster-name' value='wood'/></cluster_property_set></crm_config>"
        "<nodes><node id='1' uname='a'/><node id='2' uname='b'/>"
        "<node id='r' uname='r' type='remote'/></nodes>"
        "<resources><group id='g'><primitive id='m' class='lsb' type='x'/></group>"
        "<primitive id='d' class='stonith' type='fence_a'><instance_attributes id='i'>"
        "<rule id='ir' score='0'><expression id='ie' attribute='#id' operation='eq' value='2'/></rule>"
        "<nvpair id='i1' name='ip' value='2'/></instance_attributes></primitive></resources><constraints>",
        constraints,
        "</constraints></configuration><status><node_state id='1' uname='a'><transient_attributes id='1'>"
        "<instance_attributes id='s'><nvpair id='s1' name='load' value='9'/></instance_attributes>"
        "</transient_attributes></node_state></status></cib>", NULL);

    return xml_parse(text, NULL);
}

#define BAN_WHERE(expression) \
    "<rsc_location id='l' rsc='d'><rule id='r' score='-1'><expression id='e' " expression "/></rule>" \
    "</rsc_location>"

static void test_devices_follow_the_scheduler(void **state)
{
    static const struct {
        const char *constraints, *node, *devices;
    } cases[] = {
        {"<rsc_location id='l' rsc-pattern='.*' role='Promoted' node='a' score='-1'/>", "a", "a:d(-) "},
        {"<rsc_location id='l' rsc-pattern='.*' role='Started' node='a' score='-1'/>", NULL, "b:d(2) "},
        {BAN_WHERE("attribute='#cluster-name' operation='ne' value='wood'"), NULL, "a:d(-) b:d(2) "},
        {BAN_WHERE("attribute='#site-name' operation='eq' value='wood'"), NULL, ""},
        {BAN_WHERE("attribute='load' operation='defined'"), "a", "a:d(-) "},
        {BAN_WHERE("attribute='#kind' operation='ne' value='cluster'"), "new", "new:d(-) "},
        {"<rsc_location id='l' rsc='d' node='b' score='0' resource-discovery='exclusive'/>", NULL, "b:d(2) "},
        {"<rsc_location id='l' rsc='d' node='b' score='0' resource-discovery='exclusive'/>", "a", ""},
        {"<rsc_location id='l' rsc='d' node='x' score='0' resource-discovery='exclusive'/>", "a", "a:d(-) "},
        {"<rsc_location id='l' node='a' score='-1'><resource_set id='set'><resource_ref id='g'/>"
         "<resource_ref id='m'/><resource_ref id='d'/></resource_set></rsc_location>", NULL, "b:d(2) "},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        XML_AUTO xmlNode *cib = cib_with(cases[i].constraints);
        g_autoptr(GString) found = g_string_new(NULL);

        cib_devices(cib, cases[i].node, (struct iso_now){.epoch = 1000}, note_use, found);
        assert_string_equal(found->str, cases[i].devices);
    }
}

/* Other nodes and resources cost a fencer no more than a look at their names. */
static void test_only_devices_are_unpacked(void **state)
{
    XML_AUTO xmlNode *cib = cib_with("<rsc_location id='l' rsc='g' node='a' score='1'/>");
    pe_sched *s = pe_locate_devices(&(struct pe_input){.cib = cib}, "a");

    assert_int_equal(s->nodes.n, 1);
    assert_int_equal(s->resources.n, 1);
    assert_int_equal(s->locations.n, 0);
    pe_free(s);
}

static void test_patches_that_matter(void **state)
{
    static const struct {
        const char *text;
        bool matters;
    } patches[] = {
        {"<diff format='2'><change operation='modify' path='/cib'/></diff>", false},
        {"<diff format='2'><change operation='create' path='/cib/status'/></diff>", false},
        {"<diff format='2'><change operation='move' path='/cib/configuration/resources/primitive'/></diff>",
         true},
        {"<diff format='2'><change operation='move' path='/cib/status/node_state'/></diff>", false},
        {"<diff format='2'><change operation='create' path='/cib/configuration/resources'/></diff>", true},
        {"<diff format='2'><change operation='create' path='/cib'/></diff>", true},
        {"<diff/>", true},
    };

    for (size_t i = 0; i < sizeof(patches) / sizeof(patches[0]); i++) {
        XML_AUTO xmlNode *patch = xml_parse(patches[i].text, NULL);
        assert_int_equal(cib_patch_matters(patch), patches[i].matters);
    }
}

#define STORY(name) cmocka_unit_test_setup_teardown(name, begin, finish)

int main(void)
{
    const struct CMUnitTest tests[] = {
        STORY(test_simple),
        STORY(test_target_by_corosync_id),
        STORY(test_verified_peer_need_not_wait),
        STORY(test_nobody_can),
        STORY(test_nobody_answers),
        STORY(test_next_peer_after_failure),
        STORY(test_peer_is_silent),
        STORY(test_late_success_counts),
        STORY(test_late_success_of_a_node_that_is_back),
        STORY(test_late_success_of_a_level),
        STORY(test_late_success_of_half_a_level),
        STORY(test_delays_have_their_own_time),
        STORY(test_no_delay_in_any_level),
        STORY(test_target_is_asked_last),
        STORY(test_levels),
        STORY(test_reason_outlives_a_level_without_devices),
        STORY(test_reason_outlives_a_silent_peer),
        STORY(test_reboot_becomes_off_and_on),
        STORY(test_reboot_stays_off),
        STORY(test_unfencing_waits_for_all_answers),
        STORY(test_unfencing_without_topology),
        STORY(test_no_level_makes_up_for_a_required_device),
        STORY(test_equal_requests_merge),
        STORY(test_no_merge_when_the_target_was_back),
        STORY(test_no_retry_after_a_later_success),
        STORY(test_retry_waits_for_a_later_operation),
        STORY(test_retry_when_the_later_operation_fails),
        STORY(test_retry_when_the_later_operation_hangs),
        STORY(test_retry_when_the_target_is_back_again),
        STORY(test_retry_after_another_action),
        STORY(test_confirmation_by_hand),
        STORY(test_own_fencing_is_relayed),
        STORY(test_watchdog_stands_in),
        STORY(test_long_watchdog_extends_the_timeouts),
        STORY(test_requested_delay_is_for_the_first_device),
        STORY(test_merged_request_waits_for_the_delay),
        STORY(test_watchdog_is_withdrawn),
        STORY(test_watchdog_turns_out_slower),
        STORY(test_request_merged_into_a_peers_outlasts_the_watchdog),
        STORY(test_watchdog_target_that_returns_is_not_fenced),
        STORY(test_watchdog_target_that_is_here_is_told_to_reset),
        STORY(test_watchdog_target_that_refuses_is_left_to_sbd),
        STORY(test_history_is_agreed),
        STORY(test_history_is_trimmed),
        STORY(test_odd_messages),
        STORY(test_topology_lookup),
        cmocka_unit_test(test_legacy_codes),
        cmocka_unit_test(test_lists),
        cmocka_unit_test(test_host_map),
        cmocka_unit_test(test_letter_case_changes_a_device),
        cmocka_unit_test(test_metadata),
        cmocka_unit_test(test_delays_and_limits),
        cmocka_unit_test(test_unreadable_values),
        cmocka_unit_test(test_long_list),
        cmocka_unit_test(test_devices_of_a_cib),
        cmocka_unit_test(test_devices_follow_the_scheduler),
        cmocka_unit_test(test_only_devices_are_unpacked),
        cmocka_unit_test(test_patches_that_matter),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
