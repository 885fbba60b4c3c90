/* The record of incidents: which node writes what, a node's facts, who may read it, and the answer for one
 * subject. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <glib/gstdio.h>
#include <signal.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "cib/document/patch.h"
#include "lib/common/command/tool.h"
#include "lib/common/results.h"
#include "tools/incidents/fact_writer.h"
#include "lib/common/text.h"
#include "tools/incidents/record.h"
#include "tools/incidents/report.h"
#include "tools/incidents/witness.h"
#include "stonithd/devices/cib_devices.h"

#define OP(task, call, rc, at) OP_WITH(task, call, rc, at, "")
#define OP_WITH(task, call, rc, at, more)                                                                    \
    "<lrm_rsc_op id='db_" task "' operation='" task "' call-id='" #call "' rc-code='" #rc                    \
    "' op-status='0' " more " "                                                                              \
    "interval='0' last-rc-change='" #at                                                                      \
    "' exec-time='0' transition-key='1:7:0:12345678-0000-8000-0000-000000000000'/>"
#define DB(ops) "<lrm_resource id='db' class='ocf' provider='pacemaker' type='Dummy'>" ops "</lrm_resource>"
#define RUNS(node, id, more) "<holds at='1' node='" node "' resource='" id "' role='started' " more "/>"
#define UP "in_ccm='true' crmd='online' join='member' expected='member'"
#define ON_A "/cib/status/node_state[@id='1']"
#define DB_ON_A ON_A "/lrm[@id='1']/lrm_resources/lrm_resource[@id='db']"

static const char cluster[] =
    "<cib crm_feature_set='3.16.1' validate-with='pacemaker-3.9' epoch='1' update-user='bob' "
    "have-quorum='1' dc-uuid='2'>"
    "<configuration><crm_config><cluster_property_set id='o'><nvpair id='acl' name='enable-acl' "
    "value='true'/></cluster_property_set></crm_config>"
    "<nodes><node id='1' uname='a'/><node id='2' uname='b'/></nodes><resources>"
    "<primitive id='db' class='ocf' provider='pacemaker' type='Dummy'/>"
    "<primitive id='power' class='stonith' type='fence_dummy'/></resources><constraints/><acls>"
    "<acl_role id='all'><acl_permission id='p1' kind='read' xpath='/cib'/></acl_role>"
    "<acl_role id='no-db'><acl_permission id='p2' kind='deny' reference='db'/></acl_role>"
    "<acl_target id='bob'><role id='all'/></acl_target>"
    "<acl_target id='cy'><role id='all'/><role id='no-db'/></acl_target></acls></configuration><status>"
    "<node_state id='1' uname='a' " UP "><lrm id='1'><lrm_resources>" DB(
        OP("start", 1, 0, 10)) "</lrm_resources></lrm></node_state><node_state id='2' uname='b' " UP
                               "/></status></cib>";

static struct {
    xmlNode *cib, *events;
    witness_t *witness;
    GString *told;
    char *folder;
} t;

/* Each event as "KIND NODE AT;", with a fencing's reason or a change's user. */
static void note(void *text, xmlNode *event)
{
    const char *why = xml_get(event, xml_is(event, "change") ? "user" : "why");

    g_string_append_printf(text, "%s%s%s %s %s%s%s;", xml_get_true(event, "told") ? "told " : "",
                           xml_get_true(event, "offline") ? "offline " : "", xml_name(event),
                           text_or(xml_get(event, "node"), "-"), xml_get(event, "at"), why != NULL ? " " : "",
                           text_or(why, ""));
    xml_add_taken(t.events, xml_copy(event));
}

static void expect_told(const char *events)
{
    assert_string_equal(t.told->str, events);
    g_string_truncate(t.told, 0);
}

static bool has_quorum(void *unused)
{
    return true;
}

static void patch_by(const char *call, const char *client, const char *operation, const char *path,
                     const char *inner)
{
    g_autofree char *text = g_strdup_printf(
        "<notify cib_op='%s' cib_clientname='%s' cib_object_type='cib'><cib_generation><tuple "
        "update-user='ada'/></cib_generation>"
        "<cib_update_result><diff format='2'><change operation='%s' path=\"%s\" "
        "position='0'>%s</change></diff></cib_update_result></notify>",
        call, client, operation, path, inner);
    XML_AUTO xmlNode *notification = xml_parse(text, NULL);

    assert_int_equal(patch_apply(t.cib, xml_find_below(notification, "diff", 3), false), 0);
    witness_see_patch(t.witness, t.cib, NULL, notification, 100);
}

static void patch(const char *operation, const char *path, const char *inner)
{
    patch_by("cib_modify", "crmd", operation, path, inner);
}

static const uint32_t both[] = {1, 2};

/* The node with that ID; b is the DC. recorders: how many nodes have one, counted from b. */
static void witness_as(uint32_t id, size_t recorders)
{
    g_autoptr(GPtrArray) history = g_ptr_array_new();

    witness_free(t.witness);
    t.witness = witness_new(
        &(struct witness_setup){note, has_quorum, NULL, t.told, id == 1 ? "a" : "b", .node_id = id}, t.cib,
        60);
    witness_see_ring(t.witness, both, 2, 60);
    witness_see_recorders(t.witness, both + 2 - recorders, recorders);
    witness_see_fencing(t.witness, t.cib, history, 60);
    patch("create", "/cib/status", "<tickets/>");
    g_string_truncate(t.told, 0);
}

static int set_up(void **state)
{
    t.cib = xml_parse(cluster, NULL);
    t.told = g_string_new(NULL);
    t.events = xml_new("events");
    t.folder = g_dir_make_tmp("incidents-XXXXXX", NULL);
    t.witness = NULL;
    witness_as(2, 2);
    return 0;
}

static int tear_down(void **state)
{
    g_autoptr(GDir) dir = g_dir_open(t.folder, 0, NULL);

    for (const char *name; (name = g_dir_read_name(dir)) != NULL;) {
        g_autofree char *path = g_build_filename(t.folder, name, NULL);

        g_unlink(path);
    }
    g_rmdir(t.folder);
    g_free(t.folder);
    witness_free(t.witness);
    g_string_free(t.told, TRUE);
    xml_free(t.events);
    xml_free(t.cib);
    return 0;
}

/* completed 0: it is under way. */
static void fence_a(long long completed, long long now)
{
    stonith_history_t fencing = {(char *)"a", (char *)"reboot", .client = (char *)"pacemaker-controld.7",
                                 .completed = completed,
                                 .state = completed > 0 ? FENCING_DONE : FENCING_EXEC};
    g_autoptr(GPtrArray) history = g_ptr_array_new();

    g_ptr_array_add(history, &fencing);
    witness_see_fencing(t.witness, t.cib, history, now);
    witness_see_fencing(t.witness, t.cib, history, now + 1);
}

static void see_a_absent(void)
{
    xml_set(xml_find(xml_first(t.cib, "status"), "node_state", "id", "1"), "in_ccm", "false");
    patch("delete", "/cib/status/tickets", "");
}

static void test_operation_is_written_once_by_its_node(void **state)
{
    patch("create", DB_ON_A, OP("stop", 2, 0, 90));
    expect_told("");
    witness_as(1, 2);
    patch("create", DB_ON_A, OP("promote", 3, 1, 95));
    patch("create", DB_ON_A, OP("last_failure", 3, 1, 95));
    expect_told("failed a 95;");
}

static void test_dc_writes_the_results_of_a_node_without_a_recorder(void **state)
{
    witness_as(2, 1);
    patch("create", DB_ON_A, OP("stop", 2, 0, 90));
    expect_told("told done a 90;");
}

static void test_history_that_is_copied_or_written_again_is_no_event(void **state)
{
    witness_as(1, 2);
    patch("create", DB_ON_A, OP("stop", 5, 0, 90));
    patch_by("cib_replace", "crmd", "create", DB_ON_A, OP("promote", 3, 0, 20));
    patch("create", DB_ON_A, OP_WITH("demote", 4, 0, 30, "crm-debug-origin='build_active_RAs'"));
    expect_told("done a 90;break - 100;");
    patch("create", DB_ON_A, OP_WITH("migrate_from", 6, 0, 95, "crm-debug-origin='build_active_RAs'"));
    expect_told("done a 95;"); /* its own update was lost */
}

static void test_change_is_written_by_the_dc_and_a_copy_is_none(void **state)
{
    patch_by("cib_replace", "cibadmin", "delete", "/cib/configuration/acls", "");
    expect_told("change - 100 ada;");
    patch_by("cib_replace", "crmd", "delete", "/cib/configuration/resources/primitive[@id='power']", "");
    expect_told("break - 100;members - 100;");
    witness_as(1, 2);
    patch("delete", "/cib/configuration/resources/primitive[@id='db']", "");
    expect_told("");
}

static void test_fencing_keeps_its_reason_when_the_cib_has_lost_it(void **state)
{
    patch("create", DB_ON_A, OP("stop", 2, 1, 90));
    patch("delete", ON_A "/lrm[@id='1']", "");
    fence_a(110, 110);
    expect_told("fencing a 110 db failed there;");
}

static void decide(int transition, const char *node)
{
    g_autofree char *text = g_strdup_printf(
        "<decision transition='%d'><reason resources='db' node='%s' plan='stop' text='t'/></decision>",
        transition, node);
    XML_AUTO xmlNode *decision = xml_parse(text, NULL);

    witness_see_decision(t.witness, decision, 80);
}

static void test_reason_waits_for_its_result(void **state)
{
    decide(7, "a");
    expect_told("");
    patch("create", DB_ON_A, OP("stop", 2, 0, 90));
    expect_told("reason a 100;");
}

static void test_result_takes_only_its_own_reason(void **state)
{
    decide(6, "a");
    decide(7, "b");
    patch("create", DB_ON_A, OP("stop", 2, 0, 90));
    expect_told("");
    decide(7, "a");
    expect_told("reason a 100;");
}

static void test_loss_has_the_time_at_which_the_ring_dropped_the_node(void **state)
{
    witness_see_ring(t.witness, both + 1, 1, 70);
    fence_a(0, 75);
    see_a_absent();
    expect_told("lost a 70;members - 100;");
}

static void test_node_whose_fencing_came_first_is_not_lost(void **state)
{
    fence_a(0, 65);
    witness_see_ring(t.witness, both + 1, 1, 70);
    see_a_absent();
    expect_told("offline lost a 70;members - 100;");
}

static void test_view_of_another_partition_is_no_loss(void **state)
{
    see_a_absent();
    expect_told("");
}

static void test_fencing_of_a_node_that_the_status_lacks_is_noted(void **state)
{
    xml_free(xml_find(xml_first(t.cib, "status"), "node_state", "id", "1"));
    witness_as(2, 1);
    fence_a(0, 65);
    patch("create", "/cib/status", "<node_state id='1' uname='a' " UP "/>");
    witness_see_ring(t.witness, both + 1, 1, 70);
    see_a_absent();
    assert_non_null(xml_find(t.events, "lost", "offline", "true"));
}

static void test_versions_do_not_count_after_the_dc_was_out_of_the_ring(void **state)
{
    witness_as(1, 2);
    patch("create", DB_ON_A, OP("stop", 2, 0, 90));
    witness_see_ring(t.witness, both, 1, 91);
    witness_see_ring(t.witness, both, 2, 92);
    patch("create", DB_ON_A, OP("migrate_from", 3, 0, 95));
    assert_non_null(xml_get(xml_find(t.events, "done", "task", "stop"), "cib"));
    assert_non_null(xml_find(t.events, "done", "task", "migrate_from"));
    assert_null(xml_get(xml_find(t.events, "done", "task", "migrate_from"), "cib"));
}

static void test_start_of_a_failed_resource_without_a_stop_is_a_reload(void **state)
{
    witness_as(1, 2);
    patch("create", DB_ON_A,
          "<lrm_rsc_op id='db_failure' operation='monitor' call-id='2' rc-code='1' op-status='0' "
          "interval='10000' exec-time='20' last-rc-change='90' transition-key='1:7:0:1'/>");
    patch("delete", DB_ON_A "/lrm_rsc_op[@id='db_start']", "");
    patch("create", DB_ON_A, OP("start", 3, 0, 95));
    assert_non_null(xml_find(t.events, "failed", "unnoticed", "11"));
    assert_non_null(xml_find(t.events, "done", "task", "reload"));
}

static void test_fencing_is_over_when_its_target_has_joined_again(void **state)
{
    xmlNode *a = xml_find(xml_first(t.cib, "status"), "node_state", "id", "1");

    fence_a(0, 61);
    fence_a(65, 65);
    xml_set(a, "join", "down");
    patch("create", "/cib/status", "<one/>");
    xml_set(a, "join", "member");
    g_string_truncate(t.told, 0);
    patch("create", "/cib/status", "<two/>");
    expect_told("joined a 100;");
    witness_see_ring(t.witness, both + 1, 1, 90);
    see_a_absent();
    expect_told("lost a 90;members - 100;");
}

static void add_guest_of_a(void)
{
    xml_add_taken(
        xml_first(t.cib, "status"),
        xml_parse("<node_state id='g' uname='g' remote_node='true' in_ccm='true'><lrm id='g'>"
                  "<lrm_resources>" DB(OP_WITH("start", 1, 0, 10, "on_node='a'")) "</lrm_resources>"
                                                                                  "</lrm></node_state>",
                  NULL));
}

static void test_guest_is_not_stated_after_the_boot_of_its_host(void **state)
{
    add_guest_of_a();
    for (long long booted = 20; booted >= 0; booted -= 20) {
        witness_free(
            witness_new(&(struct witness_setup){note, .arg = t.told, "a", 1, .booted = booted}, t.cib, 60));
        assert_int_equal(xml_find(t.events, "holds", "node", "g") != NULL, booted == 0);
    }
}

static void test_guest_is_not_stated_after_the_loss_of_its_host(void **state)
{
    add_guest_of_a();
    witness_as(2, 1);
    witness_see_ring(t.witness, both + 1, 1, 70);
    see_a_absent();
    witness_see_ring(t.witness, both, 2, 80);
    g_string_truncate(t.told, 0);
    patch("create", "/cib/status", "<tickets/>");
    expect_told("members - 100;");
}

/* As the recorder passes them on. */
static void take_facts(void)
{
    record_t *record = record_new(t.folder);

    record_take_facts(record, note, t.told);
    assert_true(record_sync(record));
    record_free(record);
}

static void test_readers_need_the_whole_cib(void **state)
{
    assert_true(access_granted(t.cib, "bob"));
    assert_false(access_granted(t.cib, "cy"));
    assert_false(access_granted(t.cib, "eve"));
    xml_set(xml_find_below(t.cib, "nvpair", 9), "value", "false");
    assert_true(access_granted(t.cib, "eve"));
}

static void send_to_writer(const struct fact *fact, size_t size)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    int fd = socket(AF_UNIX, SOCK_DGRAM, 0);

    g_snprintf(address.sun_path, sizeof(address.sun_path), "%s/socket", t.folder);
    assert_int_equal(sendto(fd, fact, size, 0, (struct sockaddr *)&address, sizeof(address)), size);
    close(fd);
}

static void test_writer_writes_facts_and_drops_what_is_none(void **state)
{
    g_autofree char *socket_path = g_build_filename(t.folder, "socket", NULL);
    g_autofree char *path = g_build_filename(t.folder, "own-facts-v13", NULL);
    g_autofree char *text = NULL;
    fact_writer_t *writer = fact_writer_start(t.folder, socket_path, NULL);
    struct fact link = {.at = 7, .kind = FACT_LINK_DOWN, .peer = 2, .text = "192.0.2.213"};

    fact_writer_set_names(writer, xml_find_below(t.cib, "nodes", 3), "a");
    send_to_writer(&link, sizeof(link));
    send_to_writer(&link, sizeof(link) - 1);
    send_to_writer(&(struct fact){.at = 8, .kind = FACT_KINDS}, sizeof(link));
    send_to_writer(&(struct fact){.at = 9, .kind = FACT_PANIC, .text = "\"<\n\xff"}, sizeof(link));
    fact_writer_stop(writer);
    take_facts();
    assert_true(g_regex_match_simple("^fact - \\d+;fact a 7;fact a 9;fact a \\d+;$", t.told->str, 0, 0));
    assert_true(g_file_get_contents(path, &text, NULL, NULL));
    assert_non_null(strstr(text, "peer=\"b\" text=\"192.0.2.213\" state=\"no-address\""));
}

static void count_unwritten(void *count, xmlNode *event)
{
    *(unsigned *)count += event_number(event, "unwritten") > 0;
}

static void test_next_fact_says_once_that_some_were_not_written(void **state)
{
    g_autofree char *socket_path = g_build_filename(t.folder, "socket", NULL);
    struct rlimit usual;
    unsigned count = 0;

    getrlimit(RLIMIT_FSIZE, &usual);
    signal(SIGXFSZ, SIG_IGN);
    for (int life = 0; life < 4; life++) {
        setrlimit(RLIMIT_FSIZE, life == 1 ? &(struct rlimit){0, usual.rlim_max} : &usual);
        fact_writer_stop(fact_writer_start(t.folder, socket_path, NULL));
    }
    record_t *record = record_new(t.folder);

    record_take_facts(record, count_unwritten, &count);
    record_free(record);
    assert_int_equal(count, 1);
}

/* Sends more than the socket holds, so that the writer has gone through its loop. None of it is a fact. */
static void keep_writer_busy(void)
{
    for (int i = 0; i < 2000; i++) {
        send_to_writer(&(struct fact){.kind = FACT_KINDS}, sizeof(struct fact));
    }
}

static void test_refused_mark_is_set_when_the_disk_recovers(void **state)
{
    g_autofree char *socket_path = g_build_filename(t.folder, "socket", NULL);
    g_autofree char *mark = g_build_filename(t.folder, "unwritten-v1", NULL);
    struct rlimit usual;

    assert_int_equal(symlink("nowhere", mark), 0);
    getrlimit(RLIMIT_FSIZE, &usual);
    signal(SIGXFSZ, SIG_IGN);
    setrlimit(RLIMIT_FSIZE, &(struct rlimit){0, usual.rlim_max});
    fact_writer_t *writer = fact_writer_start(t.folder, socket_path, NULL);

    keep_writer_busy();
    unlink(mark);
    keep_writer_busy();
    long long unwritten = record_unwritten(t.folder);

    setrlimit(RLIMIT_FSIZE, &usual);
    fact_writer_stop(writer);
    assert_true(unwritten > 0);
}

static void test_facts_stay_within_their_size(void **state)
{
    record_t *record = record_new(t.folder);

    for (int at = 1; at <= 8; at++) {
        g_autofree char *line = g_strdup_printf("<fact at='%d'%*s/>\n", at, (int)RECORD_FACTS_BYTES / 3, "");

        assert_true(record_add_facts(record, line));
    }
    record_free(record);
    take_facts();
    expect_told("fact - 5;fact - 6;fact - 7;fact - 8;");
    take_facts();
    expect_told("");
}

/* The DC b is the witness of each event that names none. */
static xmlNode *history_of(const struct incident_subject *subject, const char *text)
{
    XML_AUTO xmlNode *events = xml_parse(text, NULL);
    incident_list_t *list = incident_list_new(tool_time_text);
    int count = 0;

    xml_foreach(event, events, NULL) {
        xml_set_int(event, "tick", event_number(event, "at") * 1000 + count++);
        xml_set(event, "witness", xml_get(event, "witness") == NULL ? "b" : NULL);
        incident_list_add(list, event);
    }
    incident_list_finish(list);
    xmlNode *history = incident_list_about(list, subject, 90);

    incident_list_free(list);
    return history;
}

/* Of the resources db and www. */
static xmlNode *history_after(const char *text)
{
    g_autoptr(GHashTable) ids = g_hash_table_new(g_str_hash, g_str_equal);

    g_hash_table_add(ids, (char *)"db");
    g_hash_table_add(ids, (char *)"www");
    return history_of(&(struct incident_subject){"group", ids}, text);
}

static void test_history_counts_fencings_that_took_no_recorded_loss(void **state)
{
    XML_AUTO xmlNode *history =
        history_of(&(struct incident_subject){"a", NULL},
                   "<e><fencing at='10' node='a' action='off'/><fencing at='35' node='a' action='off'/>"
                   "<lost at='80' node='a' written-off='true'/></e>");
    const xmlNode *lately = xml_first(history, "lately");

    assert_int_equal(event_number(lately, "at"), 10);
    assert_string_equal(xml_get(lately, "text"), "Since this time, a was lost or fenced at least 2 times");
}

static void test_history_of_a_bundle_has_a_line_for_a_replica(void **state)
{
    g_autoptr(GHashTable) ids = g_hash_table_new(g_str_hash, g_str_equal);
    g_autoptr(GString) lines = g_string_new(NULL);

    g_hash_table_add(ids, (char *)"db");
    g_hash_table_add(ids, (char *)"box-0");
    g_hash_table_insert(ids, (char *)"box-podman-0", NULL);
    XML_AUTO xmlNode *history = history_of(
        &(struct incident_subject){"box", ids},
        "<e>" RUNS("a", "box-0", "")
            RUNS("box-0", "db",
                 "guest='true'") "<failed at='60' node='a' resource='box-podman-0' task='monitor'/>"
                                 "<done at='60' node='a' resource='box-0' task='stop' transition='1'/>"
                                 "<reason at='60' node='a' resource='box-0' plan='restart' text='it "
                                 "failed' transition='1'/>"
                                 "<lost at='61' node='box-0' remote='true'/>"
                                 "<done at='62' node='a' resource='box-podman-0' task='start' "
                                 "role='started' transition='1'/>"
                                 "<done at='63' node='a' resource='box-0' task='start' role='started' "
                                 "transition='1'/><joined at='63' node='box-0'/>"
                                 "<done at='64' node='box-0' resource='db' task='start' role='started' "
                                 "transition='1'/></e>");

    xml_foreach(line, xml_first(history, "incident"), NULL) {
        g_string_append_printf(
            lines, "%s %s;", xml_name(line),
            text_or(xml_get(line, "resource"), text_or(xml_get(line, "resources"), xml_id(line))));
    }
    assert_string_equal(lines->str, "trouble box-podman-0;reason box-0;service box-0;service db;");
}

static void test_short_answer_for_a_fenced_node(void **state)
{
    g_autoptr(GString) events =
        g_string_new("<e><failed at='100' node='a' resource='old'/><lost at='1000' node='a'/>"
                     "<fencing at='1020' asked='1000' node='a' action='off' why='it is gone'/>"
                     "<joined at='2000' node='a'/>");
    g_autofree char *path = g_build_filename(t.folder, "answer", NULL), *text = NULL;

    for (int i = 0; i < 14; i++) {
        g_string_append_printf(events,
                               "<fact at='%d' kind='link-down' witness='a' peer='b'/>"
                               "<fact at='%d' kind='link-up' witness='a' peer='b'/>",
                               900 + 7 * i, 903 + 7 * i);
    }
    XML_AUTO xmlNode *history =
        history_of(&(struct incident_subject){"a", NULL}, g_string_append(events, "</e>")->str);
    int rc = 0;
    output_t *out = output_new("text", "text", path, (char *[]){NULL}, &rc);

    assert_true(report_print_cause(out, history, "a"));
    report_print_departure(out, history, "a", 4);
    output_finish(out, CRM_EX_OK, true);
    output_free(out);
    assert_true(g_file_get_contents(path, &text, NULL, NULL));
    assert_true(g_regex_match_simple(
        "^Between .*:40.* and .*:00, a was fenced \\(off\\); reason: it is gone.\n"
        ".*Incident: a was lost and fenced after link 0 from a to b went down 14 times.*\n"
        ".*a: link 0 to b went down \\(14 times, the last at .*\n"
        ".*a was lost\n.*a was fenced.*\n$",
        text, 0, 0));
}

static void test_short_answer_has_no_change_of_an_older_entry(void **state)
{
    XML_AUTO xmlNode *history = history_after(
        "<e><done at='60' node='a' resource='db' task='stop'/>"
        "<change at='60' version='0.1'><part text='added standby of node a: on'/></change>"
        "<done at='61' node='b' resource='db' task='start' role='started'/>"
        "<change at='500' version='0.2'><part text='changed standby of node a from on to off'/></change>"
        "<failed at='900' node='a' resource='db'/></e>");
    g_autofree char *path = g_build_filename(t.folder, "answer", NULL), *text = NULL;
    int rc = 0;
    output_t *out = output_new("text", "text", path, (char *[]){NULL}, &rc);

    report_print_latest(out, history);
    output_finish(out, CRM_EX_OK, true);
    output_free(out);
    assert_true(g_file_get_contents(path, &text, NULL, NULL));
    assert_non_null(strstr(text, "Incident"));
    assert_null(strstr(text, "standby"));
}

static void test_shutdown_supersedes_a_fencing_until_the_node_is_back(void **state)
{
#define FENCED_AND_LEFT                                                                                      \
    "<e><fencing at='10' node='a' action='off'/><joined at='20' node='a'/><left at='80' node='a'/>"
    const struct incident_subject a = {"a", NULL};
    XML_AUTO xmlNode *away = history_of(&a, FENCED_AND_LEFT "</e>");
    XML_AUTO xmlNode *back = history_of(&a, FENCED_AND_LEFT "<joined at='85' node='a'/></e>");

    assert_string_equal(xml_name(xml_find(away, NULL, "departure", "true")), "activity");
    assert_string_equal(xml_name(xml_find(back, NULL, "departure", "true")), "incident");
}

static void test_history_of_a_service_names_its_lost_node(void **state)
{
    XML_AUTO xmlNode *history = history_after(
        "<e>" RUNS("a", "db", "") "<lost at='70' node='x' members='b'/><lost at='70' node='y' members='b'/>"
                                  "<lost at='70' node='z' members='b'/><lost at='70' node='a' members='b'/>"
                                  "<fencing at='72' node='a' action='off'/></e>");
    const xmlNode *incident = xml_first(history, "incident"), *reason = xml_first(incident, "reason");

    assert_non_null(reason);
    assert_string_equal(xml_get(reason, "text"), "db counted as down on a because that node was lost");
    assert_non_null(xml_find(incident, "trouble", "kind", "fenced"));
}

static void test_history_of_a_service_keeps_the_doubt_about_a_loss(void **state)
{
    XML_AUTO xmlNode *history =
        history_after("<e>" RUNS("a", "db", "") "<lost at='70' node='a' given-up='true'/></e>");

    assert_non_null(xml_find(xml_first(history, "incident"), "reason", "text",
                             "db counted as down on a because that node was lost or fenced"));
}

static void test_history_of_a_service_names_a_fencing_that_came_first(void **state)
{
    XML_AUTO xmlNode *history =
        history_after("<e>" RUNS("a", "db", "") "<lost at='70' node='a' written-off='true' offline='true'/>"
                                                "<fencing at='70' asked='70' node='a' action='off'/></e>");

    assert_non_null(xml_find(xml_first(history, "incident"), "reason", "text",
                             "db went down on a because that node was fenced"));
}

static void test_history_of_a_service_does_not_time_a_slow_fencing(void **state)
{
    XML_AUTO xmlNode *history = history_after(
        "<e>" RUNS("a", "db", "") "<lost at='97' node='a' written-off='true' offline='true' asked='70'/>"
                                  "<fencing at='97' asked='70' node='a' action='off'/></e>");
    const xmlNode *reason = xml_first(xml_first(history, "incident"), "reason");

    assert_string_equal(xml_get(reason, "at"), "70");
    assert_string_equal(xml_get(reason, "text"), "db went down on a because that node was fenced, "
                                                 "between this time and the end of the fencing");
}

static void test_history_of_a_service_names_the_failure_that_it_waited_for(void **state)
{
    XML_AUTO xmlNode *history = history_after(
        "<e><done at='60' node='a' resource='db' task='stop' transition='1'/>"
        "<failed at='70' node='a' resource='fs' task='stop' transition='1'/>"
        "<done at='79' node='b' resource='fs' task='start' role='started' transition='2'/>"
        "<done at='80' node='b' resource='db' task='start' role='started' transition='2'/></e>");

    assert_non_null(xml_find(xml_first(history, "incident"), "trouble", "resource", "fs"));
}

static bool delays_fencing(const char *name, const char *value)
{
    XML_AUTO xmlNode *cib = xml_parse(cluster, NULL);
    xmlNode *configuration = xml_first(cib, "configuration");
    xmlNode *device = xml_find(xml_first(configuration, "resources"), "primitive", "id", "power");
    xmlNode *options = xml_first(xml_first(configuration, "crm_config"), NULL);
    bool is_option = strcmp(name, "priority-fencing-delay") == 0;
    xmlNode *pair = xml_add(is_option ? options : xml_add(device, "instance_attributes"), "nvpair");

    xml_set(pair, "name", name);
    xml_set(pair, "value", value);
    return has_fence_delay(cib, "b", (struct iso_now){0});
}

static void test_fencing_is_undelayed_only_without_any_delay(void **state)
{
    static const char *const names[] = {"pcmk_delay_base", "pcmk_delay_max", "delay",
                                        "priority-fencing-delay"};

    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        assert_true(delays_fencing(names[i], "10"));
        assert_false(delays_fencing(names[i], "0s"));
        assert_false(delays_fencing(names[i], NULL));
    }
    assert_true(delays_fencing("pcmk_delay_base", "a:0s;b:5s"));
    assert_false(delays_fencing("pcmk_delay_base", "node1:5s;b:0s"));
    assert_false(delays_fencing("pcmk_reboot_timeout", "10"));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_operation_is_written_once_by_its_node),
        TEST(test_dc_writes_the_results_of_a_node_without_a_recorder),
        TEST(test_history_that_is_copied_or_written_again_is_no_event),
        TEST(test_change_is_written_by_the_dc_and_a_copy_is_none),
        TEST(test_fencing_keeps_its_reason_when_the_cib_has_lost_it),
        TEST(test_reason_waits_for_its_result),
        TEST(test_result_takes_only_its_own_reason),
        TEST(test_loss_has_the_time_at_which_the_ring_dropped_the_node),
        TEST(test_node_whose_fencing_came_first_is_not_lost),
        TEST(test_view_of_another_partition_is_no_loss),
        TEST(test_fencing_is_over_when_its_target_has_joined_again),
        TEST(test_guest_is_not_stated_after_the_boot_of_its_host),
        TEST(test_guest_is_not_stated_after_the_loss_of_its_host),
        TEST(test_fencing_of_a_node_that_the_status_lacks_is_noted),
        TEST(test_versions_do_not_count_after_the_dc_was_out_of_the_ring),
        TEST(test_start_of_a_failed_resource_without_a_stop_is_a_reload),
        TEST(test_readers_need_the_whole_cib),
        TEST(test_writer_writes_facts_and_drops_what_is_none),
        TEST(test_next_fact_says_once_that_some_were_not_written),
        TEST(test_refused_mark_is_set_when_the_disk_recovers),
        TEST(test_facts_stay_within_their_size),
        TEST(test_history_counts_fencings_that_took_no_recorded_loss),
        TEST(test_history_of_a_bundle_has_a_line_for_a_replica),
        TEST(test_short_answer_for_a_fenced_node),
        TEST(test_short_answer_has_no_change_of_an_older_entry),
        TEST(test_shutdown_supersedes_a_fencing_until_the_node_is_back),
        TEST(test_history_of_a_service_names_its_lost_node),
        TEST(test_history_of_a_service_keeps_the_doubt_about_a_loss),
        TEST(test_history_of_a_service_names_a_fencing_that_came_first),
        TEST(test_history_of_a_service_does_not_time_a_slow_fencing),
        TEST(test_history_of_a_service_names_the_failure_that_it_waited_for),
        TEST(test_fencing_is_undelayed_only_without_any_delay),
    };

    cmocka_set_message_output(CM_OUTPUT_TAP);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
