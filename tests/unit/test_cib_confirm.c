/* When a change of the configuration is acknowledged: n1 is asked, and hears from its peers. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <glib.h>
#include "cib/cib_client.h"
#include "cib/confirm.h"

static confirm_t *confirm;
static xmlNode *cib;
static GString *story;

static void on_reply(void *arg, const char *client, const xmlNode *reply, bool sync)
{
    (void)arg;
    (void)sync;
    g_string_append_printf(story, "reply %s to %s;", xml_get(reply, "cib_rc"), client);
}

static int on_send(void *arg, const char *node, const xmlNode *message)
{
    (void)arg;
    g_string_append_printf(story, "%s to %s;", xml_get(message, "cib_confirmation"), node ? node : "all");
    return 0;
}

static void on_arm_timer(void *arg, unsigned ms)
{
    (void)arg;
    (void)ms;
}

static void story_is(const char *expected)
{
    assert_string_equal(story->str, expected);
    g_string_truncate(story, 0);
}

static void hears(const char *from, const char *what, const char *call)
{
    XML_AUTO xmlNode *message = xml_new("cib_command");

    xml_set(message, "cib_op", CIB_OP_NOOP);
    xml_set(message, "cib_confirmation", what);
    xml_set(message, "cib_confirmed_call", call);
    assert_true(confirm_take(confirm, from, message, cib));
}

/* So many nodes are configured, so many are there, and so many of the first confirm changes. */
static void cluster_of(unsigned nodes, unsigned present, unsigned confirming)
{
    static const struct confirm_ops ops = {.reply = on_reply, .send = on_send, .arm_timer = on_arm_timer};
    xmlNode *list;

    story = g_string_new(NULL);
    cib = xml_new("cib");
    list = xml_add(xml_add(cib, "configuration"), "nodes");
    xml_set(xml_add(list, "node"), "type", "remote");
    confirm = confirm_new("n1", &ops, NULL);
    confirm_peers_present(confirm, present);
    for (unsigned i = 1; i <= nodes; i++) {
        g_autofree char *name = g_strdup_printf("n%u", i);

        xml_add(list, "node");
        if (i <= present) {
            confirm_peer_joined(confirm, name);
        }
        if (i > 1 && i <= confirming) {
            hears(name, "hello", NULL);
        }
    }
    g_string_truncate(story, 0);
}

static int teardown(void **state)
{
    (void)state;
    confirm_free(confirm);
    xml_free(cib);
    g_string_free(story, TRUE);
    return 0;
}

static xmlNode *request_new(const char *client, const char *section)
{
    xmlNode *request = xml_new("cib_command");

    xml_set(request, "cib_op", CIB_OP_MODIFY);
    xml_set(request, "cib_section", section);
    xml_set(request, "cib_clientid", client);
    xml_set(request, "cib_callid", "1");
    xml_set(request, "cib_rc", "0"); /* it serves as its own reply */
    confirm_ask(confirm, request);
    return request;
}

/* The request comes back from the process group, and our own disk has done its part. */
static void asks(const char *client, const char *section, bool changes)
{
    XML_AUTO xmlNode *request = request_new(client, section);

    assert_false(confirm_take(confirm, "n1", request, cib));
    confirm_executed(confirm, "n1", request, changes);
    confirm_reply(confirm, client, request, true, changes);
}

static void most_nodes_have_it_first(void **state)
{
    (void)state;
    cluster_of(5, 5, 5);
    asks("a", "resources", true);
    hears("n2", "saved", "a/1");
    hears("n2", "saved", "a/1");
    hears("n3", "unsaved", "a/1");
    hears("n4", "saved", "b/1");
    story_is("");
    hears("N5", "saved", "a/1");
    story_is("reply 0 to a;");
}

static void peers_may_be_quicker_than_our_disk(void **state)
{
    XML_AUTO xmlNode *request = NULL;

    (void)state;
    cluster_of(3, 3, 3);
    request = request_new("a", NULL);
    assert_false(confirm_take(confirm, "n1", request, cib));
    hears("n2", "saved", "a/1");
    story_is("");
    confirm_reply(confirm, "a", request, true, true);
    story_is("reply 0 to a;");
}

static void what_is_not_written_does_not_wait(void **state)
{
    (void)state;
    cluster_of(3, 3, 3);
    asks("a", "status", true);
    asks("b", "resources", false);
    story_is("reply 0 to a;reply 0 to b;");
}

static void peers_that_never_answer_are_not_waited_for(void **state)
{
    (void)state;
    cluster_of(3, 3, 1);
    asks("a", "resources", true);
    story_is("reply 0 to a;");
}

static void a_part_without_quorum_can_be_configured(void **state)
{
    (void)state;
    cluster_of(5, 2, 2);
    asks("a", "resources", true);
    story_is("");
    hears("n2", "saved", "a/1");
    story_is("reply 0 to a;");
}

static void a_node_that_was_cut_off_says_so(void **state)
{
    (void)state;
    cluster_of(3, 3, 3);
    asks("a", "resources", true);
    confirm_timer(confirm);
    confirm_peer_left(confirm, "n2");
    story_is("overdue to n1;");
    confirm_peer_left(confirm, "n3");
    hears("n1", "overdue", "a/1");
    story_is("reply -202 to a;");
}

static void a_change_for_most_is_not_made_by_few(void **state)
{
    XML_AUTO xmlNode *request = NULL;

    (void)state;
    cluster_of(5, 3, 3);
    request = request_new("a", "resources");
    confirm_peer_left(confirm, "n3");
    confirm_peers_present(confirm, 2);
    assert_true(confirm_take(confirm, "n2", request, cib));
    story_is("");
    assert_true(confirm_take(confirm, "n1", request, cib));
    story_is("reply -202 to a;");
}

static void one_of_two_goes_on(void **state)
{
    (void)state;
    cluster_of(2, 2, 2);
    asks("a", "resources", true);
    confirm_peers_present(confirm, 1);
    confirm_peer_left(confirm, "n2");
    story_is("recount to n1;");
    hears("n1", "recount", "a/1");
    story_is("reply 0 to a;");
}

/* It did not run for a while, and learns at once that the other had left and is back (seed 814021866). */
static void one_of_two_that_was_away_says_so(void **state)
{
    (void)state;
    cluster_of(2, 2, 2);
    asks("a", "resources", true);
    confirm_peers_present(confirm, 1);
    confirm_peer_left(confirm, "n2");
    confirm_peers_present(confirm, 2);
    confirm_peer_joined(confirm, "n2");
    hears("n1", "recount", "a/1");
    story_is("recount to n1;hello to n2;reply -202 to a;");
}

static void a_slow_peer_is_waited_for_once(void **state)
{
    (void)state;
    cluster_of(2, 2, 2);
    asks("a", "resources", true);
    asks("b", "resources", true);
    confirm_timer(confirm);
    story_is("overdue to n1;");
    hears("n1", "overdue", "a/1");
    asks("c", "resources", true);
    story_is("reply 0 to a;reply 0 to b;reply 0 to c;");
    hears("n2", "saved", "a/1");
    asks("d", "resources", true);
    story_is("");
}

static void peers_hear_what_became_of_their_changes(void **state)
{
    XML_AUTO xmlNode *request = NULL;

    (void)state;
    cluster_of(3, 2, 2);
    request = request_new("a", "resources");
    confirm_peer_joined(confirm, "n3");
    confirm_peer_joined(confirm, NULL);
    confirm_executed(confirm, "n2", request, 0);
    story_is("hello to n3;hello to all;unsaved to n2;");
    confirm_executed(confirm, "n2", request, 7);
    confirm_executed(confirm, "n3", request, 8);
    confirm_written(confirm, 6, true);
    story_is("");
    confirm_written(confirm, 7, true);
    confirm_written(confirm, 8, false);
    story_is("saved to n2;unsaved to n3;");
    confirm_executed(confirm, "n3", request, 9);
    confirm_peer_left(confirm, "n3");
    confirm_written(confirm, 9, true);
    xml_unset(request, "cib_confirm");
    confirm_executed(confirm, "n2", request, 0);
    story_is("");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(most_nodes_have_it_first, teardown),
        cmocka_unit_test_teardown(peers_may_be_quicker_than_our_disk, teardown),
        cmocka_unit_test_teardown(what_is_not_written_does_not_wait, teardown),
        cmocka_unit_test_teardown(peers_that_never_answer_are_not_waited_for, teardown),
        cmocka_unit_test_teardown(a_part_without_quorum_can_be_configured, teardown),
        cmocka_unit_test_teardown(a_node_that_was_cut_off_says_so, teardown),
        cmocka_unit_test_teardown(a_change_for_most_is_not_made_by_few, teardown),
        cmocka_unit_test_teardown(one_of_two_goes_on, teardown),
        cmocka_unit_test_teardown(one_of_two_that_was_away_says_so, teardown),
        cmocka_unit_test_teardown(a_slow_peer_is_waited_for_once, teardown),
        cmocka_unit_test_teardown(peers_hear_what_became_of_their_changes, teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
