/* A message is read as it was written, and a malformed one is refused with the name of its field. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <cmocka.h>

#include "lib/common/log.h"
#include "lib/common/xml/xml.h"
#include "stonithd/client/fence_message.h"

static char logged[300];

static void keep_line(const struct log_site *site, va_list args)
{
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
    g_vsnprintf(logged, sizeof(logged), site->format, args);
#pragma GCC diagnostic pop
}

static void a_malformed_message_is_refused_by_the_name_of_its_field(void **state)
{
    static const struct {
        enum fence_sender sender;
        const char *xml, *field;
    } cases[] = {
        {SENT_BY_CLIENT, "<c st_op='st_fence' st_device_action='off'/>", "st_target"},
        {SENT_BY_CLIENT, "<c st_op='st_fence'><d st_target='a'/></c>", "st_device_action"},
        {SENT_BY_CLIENT, "<c st_op='st_fence' st_target='a' st_device_action='off' st_delay='x'/>",
         "st_delay"},
        {SENT_BY_CLIENT, "<c st_op='st_query' st_timeout='1s'/>", "st_timeout"},
        {SENT_BY_CLIENT, "<c st_op='st_fence_history' st_callopt=''/>", "st_callopt"},
        {SENT_BY_CLIENT, "<c st_op='st_execute' st_device_action='list'/>", "st_device_id"},
        {SENT_BY_CLIENT, "<c st_op='st_device_register'><st_device_id id='a'/></c>", "agent"},
        {SENT_BY_CLIENT, "<c st_op='st_level_add'/>", "fencing-level"},
        {SENT_BY_PEER, "<c st_op='st_relay' st_target='a'/>", "st_device_action"},
        {SENT_BY_PEER, "<st-reply st_op='st_query'/>", "st_remote_op"},
        {SENT_BY_PEER, "<st-reply st_op='st_fence' rc-code='0' op-status='0'/>", "st_remote_op"},
        {SENT_BY_PEER, "<st-reply st_op='st_notify' rc-code='0' op-status='0'/>", "st_remote_op"},
        {SENT_BY_OWN_FENCER, "<reply st_op='register'/>", "st_clientid"},
        {SENT_BY_OWN_FENCER, "<notify t='st_notify'/>", "subt"},
    };

    log_set_sink(keep_line);
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        XML_AUTO xmlNode *xml = xml_parse(cases[i].xml, NULL);
        g_autoptr(fence_message_t) msg = fence_message_read(xml, cases[i].sender, NULL);
        g_autofree char *line = g_strdup_printf(": %s is missing or invalid", cases[i].field);

        assert_string_equal(msg->bad_field, cases[i].field);
        assert_non_null(strstr(logged, line));
    }
}

static void a_reply_without_a_result_is_no_success(void **state)
{
    XML_AUTO xmlNode *xml = xml_parse("<st-reply st_op='st_fence' st_remote_op='id' rc-code='x'/>", NULL);
    g_autoptr(fence_message_t) msg = fence_message_read(xml, SENT_BY_PEER, "node2");

    assert_false(fence_result_ok(&msg->result));
}

/* The result outlasts the XML. */
static fence_message_t *pass_on(const fence_message_t *msg, enum fence_sender sender)
{
    XML_AUTO xmlNode *xml = fence_message_write(msg);
    g_autoptr(fence_message_t) heard = fence_message_read(xml, sender, "node2");

    assert_int_equal(heard->kind, msg->kind);
    assert_null(heard->bad_field);
    return fence_message_copy(heard);
}

static void a_relayed_request_keeps_what_the_client_has_asked(void **state)
{
    char why[] = "web failed there";
    const fence_message_t relay = {
        .kind = ST_RELAY,
        .caller = {.id = "c", .name = "admin.1", .node = "node2", .call_id = 4, .options = 2},
        .operation = "id",
        .target = "node2",
        .action = "off",
        .timeout_s = 30,
        .delay_s = -1,
        .grounds.why = why,
    };
    g_autoptr(fence_message_t) msg = pass_on(&relay, SENT_BY_PEER);
    g_autofree char *text =
        g_strdup_printf("%s %s %s %d %u %s %s %s %d %d %s", msg->caller.id, msg->caller.name,
                        msg->caller.node, msg->caller.call_id, msg->caller.options, msg->operation,
                        msg->target, msg->action, msg->timeout_s, msg->delay_s, msg->grounds.why);

    assert_string_equal(text, "c admin.1 node2 4 2 id node2 off 30 -1 web failed there");
}

static void a_node_is_forgotten_by_its_id_and_its_name(void **state)
{
    XML_AUTO xmlNode *xml = xml_parse("<request crm_task='rm_node_cache' id='3' uname='node3'/>", NULL);
    g_autoptr(fence_message_t) request = fence_message_read(xml, SENT_BY_CLIENT, NULL);
    g_autoptr(fence_message_t) msg = pass_on(request, SENT_BY_PEER);

    assert_int_equal(msg->kind, ST_FORGET_NODE);
    assert_int_equal(msg->node_id, 3);
    assert_string_equal(msg->target, "node3");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_malformed_message_is_refused_by_the_name_of_its_field),
        cmocka_unit_test(a_reply_without_a_result_is_no_success),
        cmocka_unit_test(a_relayed_request_keeps_what_the_client_has_asked),
        cmocka_unit_test(a_node_is_forgotten_by_its_id_and_its_name),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
