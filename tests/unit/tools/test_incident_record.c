/* The record of incidents: what patches mean, the size on the disk, a full disk, and who may read it. */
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
#include "stonithd/devices/cib_devices.h"

#define OP(task, call, rc, at)                                                                               \
    "<lrm_rsc_op id='db_" task "' operation='" task "' call-id='" #call "' rc-code='" #rc "' op-status='0' " \
    "interval='0' last-rc-change='" #at "' exec-time='0' transition-key='1:1:0:x'/>"
#define DB(ops) "<lrm_resource id='db' class='ocf' provider='pacemaker' type='Dummy'>" ops "</lrm_resource>"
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

/* Each event as "KIND NODE AT;", with a fencing's reason, a change's user, or the last success. */
static void note(void *text, const xmlNode *event)
{
    const char *node = xml_get(event, "node"), *why = xml_get(event, "why");

    why = why != NULL ? why : xml_get(event, xml_is(event, "change") ? "user" : "well");
    g_string_append_printf(text, "%s%s %s %s%s%s;", xml_get_true(event, "own") ? "own " : "", xml_name(event),
                           node != NULL ? node : "-", xml_get(event, "at"), why != NULL ? " " : "",
                           why != NULL ? why : "");
}

static struct {
    xmlNode *cib;
    observer_t *observer;
    GString *told;
    char *folder;
} t;

static void expect_told(const char *events)
{
    assert_string_equal(t.told->str, events);
    g_string_truncate(t.told, 0);
}

static int set_up(void **state)
{
    t.cib = xml_parse(cluster, NULL);
    t.told = g_string_new(NULL);
    t.observer = observer_new(note, t.told);
    t.folder = g_dir_make_tmp("incidents-XXXXXX", NULL);
    observer_since(t.observer, 50, 60);
    observer_noticing(t.observer, 8);
    observer_see_all(t.observer, t.cib, 60);
    expect_told("cluster - 60;");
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
    observer_free(t.observer);
    g_string_free(t.told, TRUE);
    xml_free(t.cib);
    return 0;
}

static void patch(const char *operation, const char *path, const char *inner)
{
    g_autofree char *text =
        g_strdup_printf("<diff format='2'><change operation='%s' path=\"%s\" position='0'>%s</change></diff>",
                        operation, path, inner);
    XML_AUTO xmlNode *diff = xml_parse(text, NULL);
    XML_AUTO xmlNode *notification =
        xml_parse("<notify><cib_generation><tuple update-user='ada'/></cib_generation></notify>", NULL);

    assert_int_equal(patch_apply(t.cib, diff, false), 0);
    observer_see_patch(t.observer, t.cib, NULL, diff, notification, 100);
}

static void fence_a(void)
{
    stonith_history_t fencing = {(char *)"a", (char *)"reboot", .client = (char *)"pacemaker-controld.7",
                                 .completed = 110, .state = FENCING_DONE};
    g_autoptr(GPtrArray) history = g_ptr_array_new();

    g_ptr_array_add(history, &fencing);
    observer_see_fencing(t.observer, t.cib, history, 110);
    observer_see_fencing(t.observer, t.cib, history, 111);
}

static void test_fencing_keeps_its_reason_when_the_cib_has_lost_it(void **state)
{
    patch("create", DB_ON_A, OP("stop", 2, 1, 90));
    expect_told("failed a 90;down a 90 10;down a 90;");
    patch("delete", ON_A "/lrm[@id='1']", "");
    fence_a();
    expect_told("fencing a 110 db failed there;");
}

static void decide(const char *dc, int transition, const char *node)
{
    XML_AUTO xmlNode *decision =
        xml_parse("<decision><reason resources='www db' plan='stop'/></decision>", NULL);

    xml_set(decision, "dc", dc);
    xml_set_int(decision, "transition", transition);
    xml_set(xml_first(decision, NULL), "node", node);
    observer_see_decision(t.observer, decision, 100);
}

static void stop_db_in_transition_7(void)
{
    patch("create", DB_ON_A,
          "<lrm_rsc_op id='s' operation='stop' call-id='2' rc-code='0' op-status='0' last-rc-change='90' "
          "transition-key='1:7:0:00000000-0000-8000-8000-000000000000'/>");
}

static void test_reason_waits_for_its_result(void **state)
{
    decide("2", 7, "a");
    decide("2", 8, "a");
    expect_told("");
    stop_db_in_transition_7();
    expect_told("done a 90;down a 90 10;reason a 90;");
}

static void test_result_takes_only_its_own_reason(void **state)
{
    decide("2", 6, "a");
    decide("1", 7, "a");
    decide("2", 7, "b");
    stop_db_in_transition_7();
    decide("2", 8, "a");
    expect_told("done a 90;down a 90 10;");
    decide("2", 7, "a");
    expect_told("reason a 90;");
}

static void test_node_is_lost_and_its_service_moves(void **state)
{
    patch("modify", ON_A,
          "<change-list/><change-result><node_state id='1' uname='a' in_ccm='false' crmd='offline' "
          "join='down' expected='member'/></change-result>");
    expect_told("lost a 100;down a 100 10;");
    fence_a();
    expect_told("fencing a 110 peer is no longer part of the cluster;");
    patch("create", "/cib/status/node_state[@id='2']",
          "<lrm id='2'><lrm_resources>" DB(OP("start", 1, 0, 112)) "</lrm_resources></lrm>");
    expect_told("done b 112;up b 112;");
}

static void see_a(const char *in_ccm, const char *crmd, long long now)
{
    xmlNode *a = xml_find(xml_first(t.cib, "status"), "node_state", "id", "1");

    xml_set(a, "in_ccm", in_ccm);
    xml_set(a, "crmd", crmd);
    xml_set(a, "expected", "down");
    xml_free(xml_first(a, "lrm"));
    observer_see_all(t.observer, t.cib, now);
}

/* Pacemaker stops in maintenance. The service and its promoted role each go down only with the fencing. */
static void test_promoted_instance_that_was_left_running_ends_with_its_node(void **state)
{
    patch("create", DB_ON_A, OP("promote", 2, 0, 90));
    expect_told("done a 90;up a 90;");
    see_a("true", "online", 104);
    see_a("true", "offline", 105);
    expect_told("left a 105;");
    fence_a();
    assert_non_null(strstr(t.told->str, "down a 110 90;down a 110 90;"));
}

/* Until it has joined, the CIB expects a node that was fenced to be down. */
static void test_fencing_before_a_return_explains_no_later_end(void **state)
{
    fence_a();
    see_a("false", "offline", 111);
    g_string_truncate(t.told, 0);
    see_a("true", "online", 120);
    see_a("true", "offline", 123);
    expect_told("joined a 120;left a 123;");
}

static void test_fencing_under_way_explains_an_end_after_a_return(void **state)
{
    stonith_history_t fencing = {(char *)"a", (char *)"reboot", .client = (char *)"stonith_admin.7"};
    g_autoptr(GPtrArray) history = g_ptr_array_new();

    g_ptr_array_add(history, &fencing);
    observer_see_fencing(t.observer, t.cib, history, 110);
    see_a("false", "offline", 111);
    g_string_truncate(t.told, 0);
    see_a("true", "online", 120);
    see_a("false", "offline", 123);
    expect_told("joined a 120;lost a 123;");
}

static void note_given_up(void *given_up, const xmlNode *event)
{
    *(bool *)given_up = *(bool *)given_up || xml_get_true(event, "given-up");
}

/* Whether the loss of a, at that time, may be the work of that fencing. */
static bool may_come_late(stonith_history_t fencing, long long lost)
{
    bool given_up = false;
    observer_t *observer = observer_new(note_given_up, &given_up);
    XML_AUTO xmlNode *cib = xml_copy(t.cib);
    g_autoptr(GPtrArray) history = g_ptr_array_new();

    fencing.target = (char *)"a";
    fencing.action = (char *)"off";
    fencing.grounds.asked = 70;
    g_ptr_array_add(history, &fencing);
    observer_see_all(observer, cib, 60);
    observer_see_fencing(observer, cib, history, lost);
    xml_set(xml_find(xml_first(cib, "status"), "node_state", "id", "1"), "in_ccm", "false");
    observer_see_all(observer, cib, lost);
    observer_free(observer);
    return given_up;
}

static void test_fencing_without_an_answer_may_be_carried_out_later(void **state)
{
    stonith_history_t failed = {.completed = 100, .state = FENCING_FAILED, .result.op_status = EXEC_TIMEOUT};

    assert_false(may_come_late(failed, 300));
    failed.result.op_status = EXEC_INVALID;
    assert_true(may_come_late(failed, 300));
    assert_false(may_come_late(failed, 4000));
    assert_true(may_come_late((stonith_history_t){0}, 300));
    assert_false(may_come_late((stonith_history_t){0}, 80));
}

/* That keeps the cost of a patch apart from the number of resources. */
static void test_only_what_a_patch_touches_is_looked_at(void **state)
{
    xml_set(xml_find_below(t.cib, "lrm_rsc_op", 9), "rc-code", "1");
    xml_set(xml_find_below(t.cib, "primitive", 9), "type", "Stateful");
    patch("create", ON_A, "<transient_attributes id='1'/>");
    expect_told("");
    patch("create", "/cib/configuration/constraints", "<rsc_location id='ban'/>");
    expect_told("change - 100 ada;");
}

static void add(record_t *record, const char *kind, long long at, size_t size)
{
    XML_AUTO xmlNode *event = xml_new(kind);
    g_autofree char *filling = g_strnfill(size, 'x');

    xml_set_int(event, "at", at);
    xml_set(event, "filling", filling);
    record_add(record, event);
}

static int read_back(long long now)
{
    int files[RECORD_FILES], damaged;

    assert_int_equal(record_open(t.folder, files), 0);
    damaged = record_read(t.folder, files, now, note, t.told);
    record_close(files);
    return damaged;
}

static void test_changes_stay_within_their_size_and_push_no_incident_out(void **state)
{
    record_t *record = record_new(t.folder);

    add(record, "lost", 1, 0);
    for (int at = 2; at <= 9; at++) {
        add(record, "change", at, RECORD_CHANGES_BYTES / 3);
    }
    record_tick(record, 10);
    record_free(record);
    assert_int_equal(read_back(10), 0);
    expect_told("lost - 1;gap - 0;change - 6;change - 7;gap - 0;change - 8;change - 9;");
}

static void test_full_disk_becomes_a_gap(void **state)
{
    record_t *record = record_new(t.folder);
    struct rlimit usual;

    record_tick(record, 100);
    getrlimit(RLIMIT_FSIZE, &usual);
    signal(SIGXFSZ, SIG_IGN);
    setrlimit(RLIMIT_FSIZE, &(struct rlimit){40, usual.rlim_max});
    add(record, "lost", 105, 100);
    record_tick(record, 200);
    setrlimit(RLIMIT_FSIZE, &usual);
    assert_int_equal(read_back(200), 0);
    expect_told("gap - 0;gap - 100;");

    record_tick(record, 300);
    add(record, "joined", 301, 0);
    record_free(record);
    assert_int_equal(read_back(302), 1);
    expect_told("gap - 0;gap - 100;joined - 301;");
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
    g_autofree char *path = g_build_filename(t.folder, "facts-v8", NULL);
    g_autofree char *text = NULL;
    fact_writer_t *writer = fact_writer_start(t.folder, socket_path);
    struct fact link = {.at = 7, .kind = FACT_LINK_DOWN, .peer = 2, .text = "192.0.2.213"};

    fact_writer_set_names(writer, xml_find_below(t.cib, "nodes", 3), "a");
    send_to_writer(&link, sizeof(link));
    send_to_writer(&link, sizeof(link) - 1);
    send_to_writer(&(struct fact){.at = 8, .kind = FACT_KINDS}, sizeof(link));
    send_to_writer(&(struct fact){.at = 9, .kind = FACT_PANIC, .text = "\"<\n\xff"}, sizeof(link));
    fact_writer_stop(writer);
    assert_int_equal(read_back(0), 0);
    assert_true(g_regex_match_simple("^fact - \\d+;fact a 7;fact a 9;fact a \\d+;$", t.told->str, 0, 0));
    assert_true(g_file_get_contents(path, &text, NULL, NULL));
    assert_non_null(strstr(text, "peer=\"b\" text=\"192.0.2.213\" state=\"no-address\""));
}

static void count_unwritten(void *count, const xmlNode *event)
{
    *(unsigned *)count += event_number(event, "unwritten") > 0;
}

static void test_next_fact_says_once_that_some_were_not_written(void **state)
{
    g_autofree char *socket_path = g_build_filename(t.folder, "socket", NULL);
    int files[RECORD_FILES];
    struct rlimit usual;
    unsigned count = 0;

    getrlimit(RLIMIT_FSIZE, &usual);
    signal(SIGXFSZ, SIG_IGN);
    for (int life = 0; life < 4; life++) {
        setrlimit(RLIMIT_FSIZE, life == 1 ? &(struct rlimit){0, usual.rlim_max} : &usual);
        fact_writer_stop(fact_writer_start(t.folder, socket_path));
    }
    assert_int_equal(record_open(t.folder, files), 0);
    assert_int_equal(record_read(t.folder, files, 0, count_unwritten, &count), 0);
    record_close(files);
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
    fact_writer_t *writer = fact_writer_start(t.folder, socket_path);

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
    assert_int_equal(read_back(0), 0);
    expect_told("fact - 5;fact - 6;fact - 7;fact - 8;");
}

/* Without fencing, the CIB keeps the history of a lost node until that node has joined again. */
static void test_own_history_from_before_a_boot_hides_no_recovery(void **state)
{
    XML_AUTO xmlNode *recovery =
        xml_parse("<lrm id='2'><lrm_resources>" DB(OP("start", 1, 0, 55)) "</lrm_resources></lrm>", NULL);
    xmlNode *own = xml_first(xml_first(t.cib, "status"), "node_state");

    xml_set_int(own, "lost", 53);
    xml_add_copy(xml_next(own, "node_state"), recovery);
    observer_free(t.observer);
    t.observer = observer_new(note, t.told);
    observer_since(t.observer, 50, 60);
    observer_own_node(t.observer, "a");
    observer_see_all(t.observer, t.cib, 60);
    expect_told("recovery a 53;cluster - 60;done b 55;up b 55;");
}

static void test_own_fencing_is_recorded_however_late(void **state)
{
    XML_AUTO xmlNode *xml =
        xml_parse("<h><e st_target='a' st_date='20' st_state='2' st_clientname='crmd.1' st_why='gone'/>"
                  "<e st_target='a' st_date='0' st_state='2'/>"
                  "<e st_target='' st_date='65' st_state='2'/>"
                  "<e st_target='b' st_date='21' st_state='2'/></h>",
                  NULL);
    g_autoptr(GPtrArray) history = stonith_history_from_xml(xml);

    observer_own_node(t.observer, "a");
    observer_see_fencing(t.observer, t.cib, history, 70);
    expect_told("own fencing a 20 gone;");
}

static xmlNode *history_of(const struct incident_subject *subject, const char *text)
{
    XML_AUTO xmlNode *events = xml_parse(text, NULL);
    incident_list_t *list = incident_list_new(tool_time_text);

    xml_foreach(event, events, NULL) {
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
        "<e><failed at='60' node='a' resource='box-podman-0' task='monitor'/>"
        "<down at='60' node='a' resource='box-podman-0'/>"
        "<done at='60' node='a' resource='box-0' task='stop'/><down at='60' node='a' resource='box-0'/>"
        "<reason at='60' node='a' resource='box-0' plan='restart' text='it failed'/>"
        "<lost at='61' node='box-0' remote='true'/><down at='61' node='box-0' resource='db'/>"
        "<up at='62' node='a' resource='box-podman-0'/><up at='63' node='a' resource='box-0'/>"
        "<joined at='63' node='box-0'/><up at='64' node='box-0' resource='db'/></e>");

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
                               "<fact at='%d' kind='link-down' node='a' peer='b'/>"
                               "<fact at='%d' kind='link-up' node='a' peer='b'/>",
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
    XML_AUTO xmlNode *history =
        history_after("<e><lost at='70' node='x'/><lost at='70' node='y'/><lost at='70' node='z'/>"
                      "<lost at='70' node='a'/><down at='70' node='a' resource='db'/>"
                      "<fencing at='72' node='a' action='off'/>"
                      "<failed at='80' node='a' resource='www'/><down at='80' node='a' resource='www'/></e>");
    const xmlNode *incident = xml_first(history, "incident"), *reason = xml_first(incident, "reason");

    assert_non_null(reason);
    assert_string_equal(xml_get(reason, "text"), "db counted as down on a because that node was lost");
    assert_non_null(xml_find(incident, "trouble", "kind", "fenced"));
}

static void test_history_of_a_service_keeps_the_doubt_about_a_loss(void **state)
{
    XML_AUTO xmlNode *history = history_after(
        "<e><lost at='70' node='a' given-up='true'/><down at='70' node='a' resource='db'/></e>");

    assert_non_null(xml_find(xml_first(history, "incident"), "reason", "text",
                             "db counted as down on a because that node was lost or fenced"));
}

static void test_history_of_a_service_names_a_fencing_that_came_first(void **state)
{
    XML_AUTO xmlNode *history =
        history_after("<e><lost at='70' node='a' written-off='true'/><down at='70' node='a' resource='db'/>"
                      "<fencing at='70' asked='70' node='a' action='off'/></e>");

    assert_non_null(xml_find(xml_first(history, "incident"), "reason", "text",
                             "db went down on a because that node was fenced"));
}

static void test_history_of_a_service_does_not_time_a_slow_fencing(void **state)
{
    XML_AUTO xmlNode *history =
        history_after("<e><lost at='97' node='a' written-off='true'/><down at='97' node='a' resource='db'/>"
                      "<fencing at='97' asked='70' node='a' action='off'/></e>");
    const xmlNode *reason = xml_first(xml_first(history, "incident"), "reason");

    assert_string_equal(xml_get(reason, "at"), "70");
    assert_string_equal(xml_get(reason, "text"), "db went down on a because that node was fenced, "
                                                 "between this time and the end of the fencing");
}

static void test_history_of_a_service_names_the_failure_that_it_waited_for(void **state)
{
    XML_AUTO xmlNode *history =
        history_after("<e><done at='60' node='a' resource='db'/><down at='60' node='a' resource='db'/>"
                      "<failed at='70' node='a' resource='fs' task='stop'/>"
                      "<done at='80' node='b' resource='db'/><up at='80' node='b' resource='db'/></e>");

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
        TEST(test_fencing_keeps_its_reason_when_the_cib_has_lost_it),
        TEST(test_reason_waits_for_its_result),
        TEST(test_result_takes_only_its_own_reason),
        TEST(test_node_is_lost_and_its_service_moves),
        TEST(test_only_what_a_patch_touches_is_looked_at),
        TEST(test_changes_stay_within_their_size_and_push_no_incident_out),
        TEST(test_writer_writes_facts_and_drops_what_is_none),
        TEST(test_facts_stay_within_their_size),
        TEST(test_own_history_from_before_a_boot_hides_no_recovery),
        TEST(test_own_fencing_is_recorded_however_late),
        TEST(test_short_answer_has_no_change_of_an_older_entry),
        TEST(test_shutdown_supersedes_a_fencing_until_the_node_is_back),
        TEST(test_history_of_a_service_names_its_lost_node),
        TEST(test_history_of_a_service_names_a_fencing_that_came_first),
        TEST(test_history_of_a_service_does_not_time_a_slow_fencing),
        TEST(test_history_of_a_service_names_the_failure_that_it_waited_for),
        TEST(test_next_fact_says_once_that_some_were_not_written),
        TEST(test_refused_mark_is_set_when_the_disk_recovers),
        TEST(test_promoted_instance_that_was_left_running_ends_with_its_node),
        TEST(test_fencing_before_a_return_explains_no_later_end),
        TEST(test_fencing_under_way_explains_an_end_after_a_return),
        TEST(test_fencing_without_an_answer_may_be_carried_out_later),
        TEST(test_history_of_a_service_keeps_the_doubt_about_a_loss),
        TEST(test_fencing_is_undelayed_only_without_any_delay),
        TEST(test_history_counts_fencings_that_took_no_recorded_loss),
        TEST(test_history_of_a_bundle_has_a_line_for_a_replica),
        TEST(test_short_answer_for_a_fenced_node),
        TEST(test_full_disk_becomes_a_gap),
        TEST(test_readers_need_the_whole_cib),
    };

    cmocka_set_message_output(CM_OUTPUT_TAP);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
