/* Attribute managers of several nodes in one process, told as stories (messaging.md §5).
 *
 * The network delivers every message of the group to all members in one order, as corosync does; a node's
 * write to the CIB is told and ends when the story says so. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <cmocka.h>
#include <glib.h>
#include "pacemaker/attrd/attrd_core.h"
#include "lib/cluster/election.h"
#include "lib/common/xml/xml.h"
#include "tests/unit/story.h"

#define NODES 3
#define MESSAGES_MAX 2000

struct node {
    uint32_t id;
    char name[4];
    peers_t *peers;
    attrd_t *attrd;
    bool up;
    unsigned partition;         /* nodes of the same number hear each other */
    unsigned reads;             /* of what the CIB has of it */
    unsigned status_reads;
    long long started;
    int next_call, last_call;
    char last_attribute[64];
    char last_update[2048];
    char last_path[1024];       /* of a deletion */
    int erase_call;
    unsigned erasures, erase_ms;
    bool stalled;               /* gets no messages */
};

static struct story story;
static struct node nodes[NODES + 1];        /* by id */
static long long now;

static struct {
    uint32_t from;
    unsigned partition;
    char to[4];
    xmlNode *msg;
} queue[MESSAGES_MAX];

static unsigned sent, delivered;

/* ---- effects ---- */

static void send_message(void *arg, const char *to, const xmlNode *msg, bool election)
{
    const struct node *node = arg;

    assert_true(sent < MESSAGES_MAX);
    assert_int_equal(election, xml_get(msg, "crm_task") != NULL);
    queue[sent].from = node->id;
    queue[sent].partition = node->partition;
    queue[sent].msg = xml_copy(msg);
    snprintf(queue[sent].to, sizeof(queue[sent].to), "%s", to != NULL ? to : "");
    sent++;
}

static void shorten(const xmlNode *update, char *text, size_t size)
{
    size_t used = 0;

    text[0] = '\0';
    xml_foreach(state, update, "node_state") {
        const xmlNode *set = xml_first(xml_first(state, "transient_attributes"), NULL);
        const xmlNode *pair = xml_first(set, "nvpair");

        assert_null(xml_get(pair, "__delete__"));
        used += (size_t)snprintf(text + used, size - used, " %s:%s=%s", xml_id(state), xml_id(pair),
                                 xml_get(pair, "value"));
    }
}

static int write_update(void *arg, const char *attribute, const xmlNode *update, const char *user)
{
    struct node *node = arg;
    char text[1024];

    shorten(update, text, sizeof(text));
    node->last_call = ++node->next_call;
    snprintf(node->last_attribute, sizeof(node->last_attribute), "%s", attribute);

    char *whole = xml_text(update);

    snprintf(node->last_update, sizeof(node->last_update), "%s", whole);
    free(whole);
    tell(&story, "%s writes %s:%s%s%s", node->name, attribute, text, user != NULL ? " as " : "",
         user != NULL ? user : "");
    return node->last_call;
}

/* That the attributes of a whole node are erased is counted, and no part of the story. */
static int remove_path(void *arg, const char *attribute, const char *path, const char *user)
{
    struct node *node = arg;
    g_auto(GStrv) parts = g_strsplit(path, "node_state[@id='", -1);
    g_autoptr(GString) ids = g_string_new("");

    snprintf(node->last_path, sizeof(node->last_path), "%s", path);
    if (attribute == NULL) {
        node->erasures++;
        return node->erase_call = ++node->next_call;
    }
    for (char **part = parts + 1; *part != NULL; part++) {
        g_string_append_printf(ids, " %.*s", (int)strcspn(*part, "'"), *part);
    }
    snprintf(node->last_attribute, sizeof(node->last_attribute), "%s", attribute);
    tell(&story, "%s removes %s:%s", node->name, attribute, ids->str);
    return node->last_call = ++node->next_call;
}

static void arm_erase(void *arg, unsigned ms)
{
    ((struct node *)arg)->erase_ms = ms;
}

static void arm(void *arg, const char *attribute, unsigned ms)
{
    tell(&story, "%s waits %u ms with %s", ((struct node *)arg)->name, ms, attribute);
}

static void cancel(void *arg, const char *attribute)
{
    tell(&story, "%s waits no longer with %s", ((struct node *)arg)->name, attribute);
}

static void arm_election(void *arg, unsigned ms)
{
}

static void cancel_election(void *arg)
{
}

static void cpu_time(void *arg, long long *sec, long long *usec)
{
    *sec = now - ((struct node *)arg)->started;
    *usec = 0;
}

static long long clock_now(void *arg)
{
    return now;
}

static void read_own(void *arg)
{
    ((struct node *)arg)->reads++;
}

static int read_status(void *arg)
{
    return (int)++((struct node *)arg)->status_reads;
}

static void answer_client(void *arg, int call, crm_exit_t status)
{
    tell(&story, "%s answers %d", ((struct node *)arg)->name, (int)status);
}

static const attrd_ops_t ops = {
    .answer = answer_client,
    .send = send_message,
    .write = write_update,
    .remove = remove_path,
    .arm = arm,
    .cancel = cancel,
    .arm_erase = arm_erase,
    .arm_election = arm_election,
    .cancel_election = cancel_election,
    .cpu_time = cpu_time,
    .now = clock_now,
    .read_own = read_own,
    .read_status = read_status,
};

/* ---- the virtual cluster ---- */

static void deliver_until(unsigned end)
{
    while (delivered < MIN(sent, end)) {
        const struct node *from = &nodes[queue[delivered].from];

        for (uint32_t id = 1; id <= NODES; id++) {
            struct node *node = &nodes[id];

            if (!node->up || node->stalled || node->partition != queue[delivered].partition ||
                (queue[delivered].to[0] != '\0' && strcmp(queue[delivered].to, node->name) != 0)) {
                continue;
            }
            XML_AUTO xmlNode *msg = xml_copy(queue[delivered].msg);
            const peer_t *peer = peers_get(node->peers, from->id, from->name);

            xml_set(msg, "src", from->name);
            attrd_peer_message(node->attrd, peer, msg);
        }
        delivered++;
    }
}

static void deliver(void)
{
    deliver_until(MESSAGES_MAX);
}

static void see(struct node *node, const struct node *other, bool present)
{
    peer_t *peer = peers_get(node->peers, other->id, other->name);

    peers_set_processes(node->peers, peer, present ? PEER_PROC_CPG : 0);
}

/* A node starts its manager: everybody there sees it, it sees everybody, and announces itself. status: it
 * replaces one that died, and that is in the CIB; NULL: the node has just started. */
static void start_with(uint32_t id, const char *status)
{
    struct node *node = &nodes[id];

    node->id = id;
    snprintf(node->name, sizeof(node->name), "n%u", (unsigned)id % 100);
    node->peers = peers_new(true, NULL);
    node->attrd = attrd_new(node->peers, id, node->name, &ops, node);
    node->up = true;
    node->started = now;
    if (status != NULL) {
        XML_AUTO xmlNode *cib = xml_parse(status, NULL);

        attrd_recover(node->attrd, cib);
    }
    attrd_start(node->attrd);
    for (uint32_t other = 1; other <= NODES; other++) {
        if (nodes[other].up && nodes[other].partition == node->partition) {
            see(&nodes[other], node, true);
            if (other != id) {
                see(node, &nodes[other], true);
            }
        }
    }
}

static void join_with(uint32_t id, const char *status)
{
    start_with(id, status);
    deliver();
}

static void join(uint32_t id)
{
    join_with(id, NULL);
}

static void leave(uint32_t id)
{
    struct node *node = &nodes[id];

    node->up = false;
    for (uint32_t other = 1; other <= NODES; other++) {
        if (nodes[other].up) {
            see(&nodes[other], node, false);
        }
    }
    deliver();
    attrd_free(node->attrd);
    peers_free(node->peers);
    *node = (struct node){.id = 0};
}

static int begin(void **state)
{
    now = 100;
    sent = delivered = 0;
    memset(nodes, 0, sizeof(nodes));
    forget(&story);
    return 0;
}

static int end(void **state)
{
    for (uint32_t id = 1; id <= NODES; id++) {
        if (nodes[id].up) {
            attrd_free(nodes[id].attrd);
            peers_free(nodes[id].peers);
        }
    }
    for (unsigned i = 0; i < sent; i++) {
        xml_free(queue[i].msg);
    }
    return 0;
}

/* ---- clients ---- */

static enum attrd_answer_kind ask(uint32_t id, const char *text, xmlNode **reply)
{
    XML_AUTO xmlNode *request = xml_parse(text, NULL);
    struct attrd_answer answer;

    assert_non_null(request);
    attrd_request(nodes[id].attrd, request, &answer);
    if (reply != NULL) {
        *reply = answer.reply;
    } else {
        xml_free(answer.reply);
    }
    deliver();
    return answer.kind;
}

static void set(uint32_t id, const char *name, const char *value)
{
    char text[256];

    snprintf(text, sizeof(text), "<x task='update' attr_name='%s' attr_value='%s'/>", name, value);
    assert_int_equal(ask(id, text, NULL), ATTRD_ANSWER_ACK_ALWAYS);
}

/* What node id answers about an attribute, as "n1=a n2=b" or "unknown". */
static void shown(uint32_t id, const char *name, const char *expected)
{
    char text[256], found[512] = "";
    xmlNode *reply = NULL;

    snprintf(text, sizeof(text), "<x task='query' attr_name='%s'/>", name);
    assert_int_equal(ask(id, text, &reply), ATTRD_ANSWER_REPLY);
    xml_foreach(node, reply, "node") {
        const char *value = xml_get(node, "attr_value");
        size_t used = strlen(found);

        snprintf(found + used, sizeof(found) - used, "%s%s=%s", used > 0 ? " " : "",
                 xml_get(node, "attr_host"), value != NULL ? value : "-");
    }
    assert_string_equal(xml_get(reply, "attr_name") != NULL ? found : "unknown", expected);
    xml_free(reply);
}

static void shown_everywhere(const char *name, const char *expected)
{
    for (uint32_t id = 1; id <= NODES; id++) {
        if (nodes[id].up) {
            shown(id, name, expected);
        }
    }
}

static void written(uint32_t id, int rc)
{
    attrd_written(nodes[id].attrd, nodes[id].last_attribute, nodes[id].last_call, rc);
}

/* ---- stories ---- */

static void test_alone(void **state)
{
    join(1);
    assert_true(attrd_is_writer(nodes[1].attrd));
    set(1, "a", "1");
    set(1, "b#c:d", "x");
    assert_string_equal(
        nodes[1].last_update,
        "<status><node_state id=\"1\"><transient_attributes id=\"1\"><instance_attributes id=\"status-1\">"
        "<nvpair id=\"status-1-b.c.d\" name=\"b#c:d\" value=\"x\"/></instance_attributes>"
        "</transient_attributes></node_state></status>");
    expect_story(&story, "n1 writes a: 1:status-1-a=1\nn1 writes b#c:d: 1:status-1-b.c.d=x\n");
    shown(1, "a", "n1=1");
    shown(1, "nothing", "unknown");
}

static void test_one_write_at_a_time(void **state)
{
    join(1);
    set(1, "a", "1");
    set(1, "a", "2");
    set(1, "a", "3");
    expect_story(&story, "n1 writes a: 1:status-1-a=1\n");
    written(1, 0);
    expect_story(&story, "n1 writes a: 1:status-1-a=3\n");
    written(1, 0);
    set(1, "a", "3");
    set(1, "case", "Abc");
    written(1, 0);
    forget(&story);
    /* only another case: unchanged */
    set(1, "case", "ABC");
    expect_story(&story, "");
}

static void test_failed_write(void **state)
{
    join(1);
    set(1, "a", "1");
    forget(&story);
    written(1, -ETIME);
    expect_story(&story, "n1 waits 2000 ms with a\n");
    attrd_timer_expired(nodes[1].attrd, "a");
    expect_story(&story, "n1 writes a: 1:status-1-a=1\n");
    /* an answer to an older call changes nothing */
    attrd_written(nodes[1].attrd, "a", 1, -ETIME);
    expect_story(&story, "");
}

static void test_dampening(void **state)
{
    join(1);
    ask(1, "<x task='update-both' attr_name='a' attr_value='1' attr_dampening='5s'/>", NULL);
    ask(1, "<x task='update' attr_name='a' attr_value='2'/>", NULL);
    expect_story(&story, "n1 waits 5000 ms with a\nn1 waits 5000 ms with a\n");
    attrd_timer_expired(nodes[1].attrd, "a");
    expect_story(&story, "n1 writes a: 1:status-1-a=2\n");
    written(1, 0);
    ask(1, "<x task='update' attr_name='a' attr_value='3'/>", NULL);
    ask(1, "<x task='refresh'/>", NULL);
    expect_story(&story, "n1 waits 5000 ms with a\nn1 waits no longer with a\nn1 writes a: 1:status-1-a=3\n");
    written(1, 0);
    ask(1, "<x task='update-delay' attr_name='a' attr_dampening='0'/>", NULL);
    ask(1, "<x task='update-delay' attr_name='new' attr_dampening='3'/>", NULL);
    ask(1, "<x task='update-both' attr_name='a' attr_value='9'/>", NULL);      /* no delay given: refused */
    ask(1, "<x task='update-both' attr_name='a' attr_value='9' attr_dampening='soon'/>", NULL);
    expect_story(&story, "n1 writes a: 1:status-1-a=3\n");
    shown(1, "new", "unknown");
    shown(1, "a", "n1=3");
}

static void test_a_new_delay_ends_the_wait(void **state)
{
    join(1);
    ask(1, "<x task='update-both' attr_name='a' attr_value='1' attr_dampening='600s'/>", NULL);
    ask(1, "<x task='update-delay' attr_name='a' attr_dampening='600s'/>", NULL);
    expect_story(&story, "n1 waits 600000 ms with a\n");
    ask(1, "<x task='update-delay' attr_name='a' attr_dampening='2s'/>", NULL);
    expect_story(&story, "n1 waits no longer with a\nn1 writes a: 1:status-1-a=1\n");
}

static void test_a_join_ends_no_delay(void **state)
{
    join(1);
    ask(1, "<x task='update-both' attr_name='a' attr_value='0' attr_dampening='5s'/>", NULL);
    join(2);
    forget(&story);
    ask(2, "<x task='refresh' attr_keep_delays='true'/>", NULL);
    expect_story(&story, "");
    set(2, "a", "2");
    forget(&story);
    ask(2, "<x task='refresh' attr_keep_delays='true'/>", NULL);
    written(2, 0);
    expect_story(&story, "n2 writes a: 2:status-2-a=2\n");
    attrd_timer_expired(nodes[1].attrd, "a");
    expect_story(&story, "n1 writes a: 1:status-1-a=0 2:status-2-a=2\n");
}

static void test_unset_and_private(void **state)
{
    join(1);
    set(1, "a", "1");
    written(1, 0);
    forget(&story);
    ask(1, "<x task='update' attr_name='a'/>", NULL);
    ask(1, "<x task='update' attr_name='p' attr_value='1' attr_is_private='1'/>", NULL);
    expect_story(&story, "n1 removes a: 1\n");
    shown(1, "a", "n1=-");
    shown(1, "p", "n1=1");
}

static void test_arithmetic(void **state)
{
    join(1);
    ask(1, "<x task='update' attr_name='f' attr_value='value++'/>", NULL);
    shown(1, "f", "n1=1");
    ask(1, "<x task='update' attr_name='f' attr_value='value+=10'/>", NULL);
    shown(1, "f", "n1=11");
    ask(1, "<x task='update' attr_name='f' attr_value='value+=INFINITY'/>", NULL);
    shown(1, "f", "n1=1000000");
    ask(1, "<x task='update' attr_name='f' attr_value='value+'/>", NULL);
    shown(1, "f", "n1=value+");
}

static void test_three_nodes(void **state)
{
    join(1);
    join(2);
    join(3);
    assert_true(attrd_is_writer(nodes[1].attrd));
    assert_string_equal(attrd_writer(nodes[3].attrd), "n1");
    set(3, "a", "x");
    ask(2, "<x task='update' attr_name='a' attr_value='y' attr_host='n3'/>", NULL);
    set(2, "a", "z");
    expect_story(&story, "n1 writes a: 3:status-3-a=x\n");
    written(1, 0);
    /* all nodes' values are in each write */
    expect_story(&story, "n1 writes a: 2:status-2-a=z 3:status-3-a=y\n");
    shown_everywhere("a", "n2=z n3=y");
    shown_everywhere("#attrd-protocol", "n1=7 n2=7 n3=7");
}

static void test_newcomer_calls_no_election(void **state)
{
    join(1);
    unsigned before = sent;

    join(2);
    attrd_election_timer_expired(nodes[2].attrd);
    for (unsigned i = before; i < sent; i++) {
        assert_null(xml_get(queue[i].msg, "crm_task"));
    }
    assert_string_equal(attrd_writer(nodes[2].attrd), "n1");
}

static void test_newcomer_learns_the_values_of_a_manager_that_returns(void **state)
{
    join(1);
    join(2);
    set(2, "a", "1");
    leave(2);
    join(3);
    join_with(2, "<status/>");
    shown_everywhere("a", "n2=1");
}

static void test_newcomers_without_a_writer_elect_one(void **state)
{
    start_with(1, NULL);
    start_with(2, NULL);
    deliver();
    set(2, "a", "1");
    expect_story(&story, "");
    attrd_election_timer_expired(nodes[2].attrd);
    deliver();
    expect_story(&story, "n1 writes a: 2:status-2-a=1\n");
}

/* A refresh makes every node write. n2's write is older than n1's, and may end later. */
static void test_an_old_write_is_made_good(void **state)
{
    join(1);
    join(2);
    set(2, "a", "1");
    written(1, 0);
    forget(&story);
    ask(2, "<x task='refresh'/>", NULL);
    set(2, "a", "2");
    expect_story(&story, "n2 writes a: 2:status-2-a=1\nn1 writes a: 2:status-2-a=2\n");
    written(1, 0);
    written(2, 0);
    expect_story(&story, "n2 writes a: 2:status-2-a=2\n");
    written(2, 0);
    expect_story(&story, "");
}

static void test_late_node_learns(void **state)
{
    join(1);
    set(1, "a", "1");
    set(1, "b", "2");
    join(2);
    shown(2, "a", "n1=1");
    shown(2, "b", "n1=2");
    assert_string_equal(attrd_writer(nodes[2].attrd), "n1");
}

static void test_writer_dies(void **state)
{
    join(1);
    join(2);
    join(3);
    set(1, "a", "1");
    set(2, "a", "2");
    written(1, 0);
    set(3, "b", "3");
    forget(&story);
    now += 60;
    leave(1);
    assert_true(attrd_is_writer(nodes[2].attrd));
    assert_string_equal(attrd_writer(nodes[3].attrd), "n2");
    /* the new writer writes all it knows; the dead node's values are gone from memory only */
    expect_story(&story, "n2 writes a: 2:status-2-a=2\nn2 writes b: 3:status-3-b=3\n");
    shown_everywhere("a", "n2=2");
    join(1);
    assert_false(attrd_is_writer(nodes[1].attrd));
    shown_everywhere("a", "n2=2");
    shown_everywhere("b", "n3=3");
}

/* Only the manager dies: what it knew is kept, whether or not it was written or ever is. */
static void test_manager_is_replaced(void **state)
{
    for (uint32_t victim = 1; victim <= 2; victim++) {      /* the writer, then another */
        begin(NULL);
        join(1);
        join(2);
        join(3);
        set(victim, "a", "1");
        ask(victim, "<x task='update' attr_name='p' attr_value='secret' attr_is_private='1'/>", NULL);
        ask(3, "<x task='update' attr_name='a' attr_value='9' attr_host='r1' attr_is_remote='1'/>", NULL);
        set(3, "a", "3");
        now += 60;
        leave(victim);
        shown_everywhere("a", "n3=3 r1=9");
        set(3, "a", "4");
        join_with(victim, "<status/>");
        shown_everywhere("a", victim == 1 ? "n1=1 n3=4 r1=9" : "n2=1 n3=4 r1=9");
        shown_everywhere("p", victim == 1 ? "n1=secret" : "n2=secret");
        set(victim, "a", "2");
        shown_everywhere("a", victim == 1 ? "n1=2 n3=4 r1=9" : "n2=2 n3=4 r1=9");
        end(NULL);
    }
    begin(NULL);
}

/* Nobody else knows: the CIB does. */
static void test_lone_manager_is_replaced(void **state)
{
    join_with(1, "<status><node_state id='1' uname='n1'><transient_attributes id='1'>"
                 "<instance_attributes id='status-1'><nvpair id='status-1-a.b' name='a#b' value='1'/>"
                 "<nvpair id='own' name='c' value='2'/></instance_attributes></transient_attributes>"
                 "</node_state>"
                 "<node_state id='r1' uname='r1' remote_node='true'><transient_attributes id='r1'>"
                 "<instance_attributes id='status-r1'><nvpair id='status-r1-a.b' name='a#b' value='3'/>"
                 "</instance_attributes></transient_attributes></node_state>"
                 "<node_state id='2' uname='n2'><transient_attributes id='2'>"
                 "<instance_attributes id='status-2'><nvpair id='status-2-a.b' name='a#b' value='4'/>"
                 "</instance_attributes></transient_attributes></node_state></status>");
    expect_story(&story, "n1 writes a#b: 1:status-1-a.b=1 r1:status-r1-a.b=3\nn1 writes c: 1:own=2\n");
    shown(1, "a#b", "n1=1 r1=3");
    join(2);
    shown_everywhere("a#b", "n1=1 r1=3");
}

/* The CIB may be older than what the others remember. */
static void test_others_know_better_than_the_cib(void **state)
{
    join(1);
    join(2);
    set(2, "a", "new");
    ask(1, "<x task='update' attr_name='a' attr_value='new' attr_host='r1' attr_is_remote='1'/>", NULL);
    leave(2);
    join_with(2, "<status><node_state id='2' uname='n2'><transient_attributes id='2'>"
                 "<instance_attributes id='status-2'><nvpair id='status-2-a' name='a' value='old'/>"
                 "</instance_attributes></transient_attributes></node_state>"
                 "<node_state id='r1' uname='r1' remote_node='true'><transient_attributes id='r1'>"
                 "<instance_attributes id='status-r1'><nvpair id='status-r1-a' name='a' value='old'/>"
                 "<nvpair id='status-r1-b' name='b' value='gone'/>"
                 "</instance_attributes></transient_attributes></node_state></status>");
    shown_everywhere("a", "n2=new r1=new");
    shown(2, "b", "");
}

/* The node began a new life: what a write under way may still have put into the CIB is removed there. */
static void test_old_life_is_removed_from_the_cib(void **state)
{
    join(1);
    join(2);
    set(2, "a", "1");
    leave(2);
    written(1, 0);
    forget(&story);
    join(2);
    expect_story(&story, "n1 removes a: 2\n");
    shown(1, "a", "");
}

/* A value that changes while a sync is under way is newer than what the sync says, on every node. */
static void test_change_during_a_sync(void **state)
{
    join(1);
    join(2);
    join(3);
    set(2, "a", "1");
    ask(2, "<x task='update' attr_name='a' attr_value='1' attr_host='r1' attr_is_remote='1'/>", NULL);
    for (unsigned late = 0; late < 3; late++) {
        XML_AUTO xmlNode *sync = xml_parse("<x task='sync'/>", NULL);
        XML_AUTO xmlNode *own = xml_parse("<x task='update' attr_name='b' attr_value='2'/>", NULL);
        XML_AUTO xmlNode *remote = xml_parse(
            "<x task='update' attr_name='a' attr_value='2' attr_host='r1' attr_is_remote='1'/>", NULL);
        struct attrd_answer answer;

        attrd_peer_message(nodes[1].attrd, peers_find(nodes[1].peers, 0, late == 0 ? "n3" : "n2"), sync);
        attrd_request(nodes[1 + late].attrd, own, &answer);
        attrd_request(nodes[1 + late].attrd, remote, &answer);
        deliver();
        shown_everywhere("a", "n2=1 r1=2");
        shown_everywhere("b", late == 0 ? "n1=2" : late == 1 ? "n1=2 n2=2" : "n1=2 n2=2 n3=2");
    }
}

/* The writer n1 has put its list for n2 together, and that list is still under way. */
static void begin_sync(void)
{
    XML_AUTO xmlNode *sync = xml_parse("<x task='sync'/>", NULL);

    attrd_peer_message(nodes[1].attrd, peers_find(nodes[1].peers, 0, "n2"), sync);
    deliver_until(sent);
    assert_string_equal(xml_get(queue[delivered].msg, "task"), "sync-response");
}

static void test_node_leaves_during_a_sync(void **state)
{
    join(1);
    join(2);
    join(3);
    set(1, "a", "1");
    set(3, "a", "3");
    begin_sync();
    leave(3);
    shown_everywhere("a", "n1=1");
    join(3);
    shown_everywhere("a", "n1=1");
}

static void test_remote_node_is_removed_during_a_sync(void **state)
{
    XML_AUTO xmlNode *removal = xml_parse("<x task='peer-remove' attr_host='r1'/>", NULL);

    join(1);
    join(2);
    ask(1, "<x task='update' attr_name='a' attr_value='1' attr_host='r1' attr_is_remote='1'/>", NULL);
    begin_sync();
    for (uint32_t id = 1; id <= 2; id++) {
        attrd_peer_message(nodes[id].attrd, peers_find(nodes[id].peers, 0, "n2"), removal);
    }
    deliver();
    shown_everywhere("a", "");
}

/* The node leaves just before the mark, so the list has only what was set for it since. */
static void test_sync_tells_what_was_set_for_an_absent_node(void **state)
{
    join(1);
    join(2);
    join(3);
    leave(3);
    nodes[2].stalled = true;
    ask(1, "<x task='update' attr_name='a' attr_value='3' attr_host='n3'/>", NULL);
    nodes[2].stalled = false;
    begin_sync();
    deliver();
    shown_everywhere("a", "n3=3");
}

/* A message that was under way when its node left brings that node's value back on one node only; the next
 * synchronisation by a writer removes it there. */
static void test_left_over_value(void **state)
{
    static const char old[] = "<x task='update' attr_name='a' attr_host='n9' attr_value='old'/>";
    static const char new[] = "<x task='update' attr_name='b' attr_host='n3' attr_value='3'/>";
    XML_AUTO xmlNode *stale = xml_parse(old, NULL);
    XML_AUTO xmlNode *own = xml_parse(new, NULL);

    join(1);
    join(2);
    join(3);
    set(1, "a", "1");
    written(1, 0);
    attrd_peer_message(nodes[3].attrd, peers_find(nodes[3].peers, 0, "n1"), stale);
    attrd_peer_message(nodes[3].attrd, peers_find(nodes[3].peers, 0, "n1"), own);
    shown(3, "a", "n1=1 n9=old");
    now += 60;
    leave(1);
    assert_true(attrd_is_writer(nodes[2].attrd));
    shown(3, "a", "");
    /* but what a node that lives knows of itself comes back through that node */
    shown_everywhere("b", "n3=3");
}

/* n2 answers an earlier snapshot while that for n3 alone is under way. So n2 will not answer this one. */
static void test_own_value_crosses_a_snapshot(void **state)
{
    g_autofree char *snapshot =
        g_strdup_printf("<x task='sync-response' attr_writer='%d' attr_snapshot='new'/>", ELECTION_WON);
    const char *const messages[][2] = {
        {"n1", "<x task='update' attr_name='#attrd-protocol' attr_host='n1' attr_mark='new'/>"},
        {"n2", "<x task='sync-response' attr_as_of='old'>"
               "<op task='update' attr_name='a' attr_host='n2' attr_value='2'/>"
               "<op task='update' attr_name='a' attr_host='n9' attr_value='9'/></x>"},
        {"n1", snapshot},
    };

    join(1);
    join(2);
    join(3);
    for (size_t i = 0; i < G_N_ELEMENTS(messages); i++) {
        XML_AUTO xmlNode *msg = xml_parse(messages[i][1], NULL);

        attrd_peer_message(nodes[3].attrd, peers_find(nodes[3].peers, 0, messages[i][0]), msg);
    }
    shown(3, "a", "n2=2");
}

/* Two writers meet after a partition: one remains, and each node's own values hold. */
static void test_healed_partition(void **state)
{
    join(1);
    join(2);
    nodes[2].partition = 1;
    see(&nodes[1], &nodes[2], false);
    see(&nodes[2], &nodes[1], false);
    deliver();
    set(1, "a", "one");
    set(2, "a", "two");
    assert_true(attrd_is_writer(nodes[1].attrd));
    assert_true(attrd_is_writer(nodes[2].attrd));
    now += 60;
    nodes[2].partition = 0;
    see(&nodes[1], &nodes[2], true);
    see(&nodes[2], &nodes[1], true);
    deliver();
    assert_true(attrd_is_writer(nodes[1].attrd));
    assert_false(attrd_is_writer(nodes[2].attrd));
    shown_everywhere("a", "n1=one n2=two");
}

/* The node began a new life while it was apart: nothing of the old one comes back when its manager dies. */
static void test_old_life_ended_elsewhere(void **state)
{
    join(1);
    join(2);
    set(2, "a", "1");
    leave(2);
    nodes[2].partition = 1;
    join(2);
    nodes[2].partition = 0;
    see(&nodes[1], &nodes[2], true);
    see(&nodes[2], &nodes[1], true);
    deliver();
    shown(1, "a", "");
    now += 60;
    leave(2);
    join_with(2, "<status/>");
    shown(1, "a", "");
}

/* What node 2 finds of itself in a CIB that was replaced. */
static void compare(const char *name, const char *value)
{
    char text[300];

    snprintf(text, sizeof text,
             "<transient_attributes id='2'><instance_attributes id='status-2'><nvpair id='status-2-%s' "
             "name='%s' value='%s'/></instance_attributes></transient_attributes>",
             name, name, value);
    XML_AUTO xmlNode *transient = xml_parse(text, NULL);

    attrd_compare(nodes[2].attrd, transient);
}

/* The writer had written its values again, and was lost before it told the new manager. */
static void test_value_that_only_the_cib_has(void **state)
{
    join(1);
    join(2);
    set(2, "a", "1");
    leave(2);
    now += 60;
    nodes[1].partition = 1;
    join_with(2, "<status/>");
    assert_true(attrd_is_writer(nodes[2].attrd));
    assert_int_equal(nodes[2].reads, 1);
    compare("a", "1");
    deliver();
    shown(2, "a", "n2=1");
}

/* Another copy of the CIB brought back what nobody knows any more: whoever is writer removes it. */
static void test_stale_value_in_the_cib(void **state)
{
    for (uint32_t writer = 1; writer <= 2; writer++) {
        begin(NULL);
        join(writer);
        now += 60;
        join(3 - writer);
        join(3);
        set(2, "a", "1");
        written(writer, 0);
        forget(&story);
        compare("a", "0");              /* known: the writer writes it again by itself */
        deliver();
        expect_story(&story, "");
        compare("shutdown", "1700000000");
        deliver();
        expect_story(&story, writer == 1 ? "n1 removes shutdown: 2\n"
                                         : "n2 removes shutdown: 2\n");
        shown_everywhere("shutdown", "n2=-");
        end(NULL);
    }
    begin(NULL);
}

static void edit_cib(uint32_t id, const char *client, const char *op, const char *object, const char *text)
{
    XML_AUTO xmlNode *notification = xml_new("notify");
    XML_AUTO xmlNode *patch = xml_parse(text, NULL);

    xml_set(notification, "cib_clientname", client);
    xml_set(notification, "cib_op", op);
    xml_set(notification, "cib_object_type", object);
    attrd_cib_changed(nodes[id].attrd, notification, patch);
}

static void set_in_cib(const char *client, const char *op, const char *object)
{
    static const char patch[] =
        "<diff format='2'><change operation='create' path=\"/cib/status/node_state[@id='2']\">"
        "<transient_attributes id='2'><instance_attributes id='status-2'>"
        "<nvpair id='status-2-site' name='site' value='a'/></instance_attributes></transient_attributes>"
        "</change></diff>";

    edit_cib(2, client, op, object, patch);
}

static void test_edit_from_outside(void **state)
{
    static const char in_status[] = "<diff><change operation='delete' path='/cib/status/node_state'/></diff>";
    static const char in_tags[] = "<diff><change operation='delete' path='/cib/configuration/tags'/></diff>";

    join(1);
    join(2);
    set(1, "a", "1");
    written(1, 0);
    forget(&story);
    edit_cib(1, "crmd", "cib_delete", NULL, in_status);
    edit_cib(1, "crm_resource", "cib_delete", NULL, in_status);
    edit_cib(1, "cibadmin", "cib_delete", NULL, in_tags);
    edit_cib(2, "cibadmin", "cib_delete", NULL, in_status);
    expect_story(&story, "");
    edit_cib(1, "cibadmin", "cib_delete", NULL, in_status);
    expect_story(&story, "n1 writes a: 1:status-1-a=1\n");
}

/* Also if the same edit deletes another value, after which all are written again. */
static void test_edited_value_stays(void **state)
{
    static const char patch[] =
        "<diff format='2'><change operation='delete' "
        "path=\"/cib/status/node_state[@id='1']/transient_attributes[@id='1']\"/>"
        "<change operation='modify' path=\"/cib/status/node_state[@id='2']/transient_attributes[@id='2']"
        "/instance_attributes[@id='status-2']/nvpair[@id='status-2-standby']\">"
        "<change-result><nvpair id='status-2-standby' name='standby' value='off'/></change-result>"
        "</change></diff>";

    join(1);
    join(2);
    set(2, "standby", "on");
    written(1, 0);
    forget(&story);
    edit_cib(1, "cibadmin", "cib_apply_diff", "diff", patch);
    edit_cib(2, "cibadmin", "cib_apply_diff", "diff", patch);
    deliver();
    expect_story(&story, "n1 writes standby: 2:status-2-standby=off\n");
    shown_everywhere("standby", "n2=off");

    /* A whole CIB may be an old copy. */
    written(1, 0);
    set(2, "standby", "on");
    written(1, 0);
    forget(&story);
    edit_cib(1, "cibadmin", "cib_modify", "cib", patch);
    expect_story(&story, "n1 writes standby: 2:status-2-standby=on\n");
}

/* As on upstream, what cibadmin has written stays. A saved copy that it brings back does not count. */
static void test_value_that_was_written_directly(void **state)
{
    join(1);
    for (int replaced = false; replaced <= true; replaced++) {
        join(2);
        set_in_cib("cibadmin", replaced ? "cib_replace" : "cib_modify", "transient_attributes");
        forget(&story);
        compare("site", "a");
        deliver();
        expect_story(&story, "");
        leave(2);
    }
    join(2);
    set_in_cib("cibadmin", "cib_replace", "cib");
    set_in_cib("cibadmin", "cib_replace", "status");
    set_in_cib("attrd", "cib_modify", "status");
    forget(&story);
    compare("site", "a");
    deliver();
    shown_everywhere("site", "n2=-");
}

/* Debian's writers do not remove it. */
static void test_stale_value_and_a_foreign_writer(void **state)
{
    XML_AUTO xmlNode *list = xml_parse("<x task='sync-response' attr_writer='3'/>", NULL);

    join(1);
    join(2);
    attrd_peer_message(nodes[2].attrd, peers_find(nodes[2].peers, 0, "n1"), list);
    nodes[1].up = false;                /* what our writer does is another story */
    compare("old", "1");
    deliver();
    nodes[1].up = true;
    expect_story(&story, "n2 removes old: 2\n");
}

/* The CIB may have a value before the manager of its node has heard of it. */
static void test_new_value_in_the_cib(void **state)
{
    static const char before[] = "<x task='update' attr_name='a' attr_value='1' attr_host='n2'/>";
    static const char after[] = "<x task='update' attr_name='b' attr_value='2' attr_host='n2'/>";
    XML_AUTO xmlNode *first = xml_parse(before, NULL);
    XML_AUTO xmlNode *second = xml_parse(after, NULL);
    struct attrd_answer answer;

    join(1);
    join(2);
    join(3);
    attrd_request(nodes[1].attrd, first, &answer);
    compare("a", "1");
    deliver();
    shown_everywhere("a", "n2=1");
    compare("b", "1");                  /* it is set anew just then */
    attrd_request(nodes[1].attrd, second, &answer);
    deliver();
    shown_everywhere("b", "n2=2");
}

/* A manager that replaces another first has to hear what that one knew. */
static void test_replaced_manager_compares_later(void **state)
{
    join(1);
    join(2);
    set(2, "a", "1");
    leave(2);
    start_with(2, "<status><node_state id='2' uname='n2'><transient_attributes id='2'>"
                  "<instance_attributes id='status-2'><nvpair id='status-2-b' name='b' value='1'/>"
                  "</instance_attributes></transient_attributes></node_state></status>");
    compare("a", "1");
    deliver();
    shown_everywhere("a", "n2=1");
    compare("c", "1");
    deliver();
    shown_everywhere("c", "n2=-");
}

/* The controllers had erased the node's state, and only the attributes were written again. */
static void test_replaced_manager_knows_its_node_by_id(void **state)
{
    join_with(2, "<status><node_state id='2'><transient_attributes id='2'><instance_attributes id='status-2'>"
                 "<nvpair id='status-2-a' name='a' value='1'/></instance_attributes></transient_attributes>"
                 "</node_state></status>");
    shown(2, "a", "n2=1");
}

/* Another writer may have put into the CIB what this one does not know, so that all have dropped it. */
static void test_all_read_their_values_after_a_writers_list(void **state)
{
    join(1);
    now += 60;
    join(2);
    assert_true(attrd_is_writer(nodes[1].attrd));
    assert_int_not_equal(nodes[1].reads, 0);
    assert_int_not_equal(nodes[2].reads, 0);
}

/* The CIB manager died, too, and came back without a status: the copy it gets later tells what there was. */
static void test_manager_is_replaced_without_cib(void **state)
{
    join(1);
    now += 60;
    join_with(2, "<status/>");
    compare("a", "1");
    deliver();
    shown_everywhere("a", "n2=1");
    compare("b", "1");
    deliver();
    shown_everywhere("b", "n2=-");
}

static void test_patterns(void **state)
{
    join(1);
    join(2);
    set(1, "fail-count-r1#start_0", "1");
    set(2, "fail-count-r1#start_0", "2");
    set(2, "last-failure-r1#start_0", "99");
    set(2, "fail-count-r1#monitor_10000", "4");
    set(2, "fail-count-r10#start_0", "3");
    set(2, "other", "x");
    assert_int_equal(
        ask(1, "<x task='clear-failure' attr_resource='r1' attr_clear_operation='start'/>", NULL),
        ATTRD_ANSWER_ACK);
    shown_everywhere("fail-count-r1#start_0", "n1=- n2=-");
    shown_everywhere("fail-count-r1#monitor_10000", "n2=4");
    ask(1,
        "<x task='clear-failure' attr_resource='r1' attr_clear_operation='monitor' attr_clear_interval='10s' "
        "attr_host='n1'/>",
        NULL);
    ask(2,
        "<x task='clear-failure' attr_resource='r1' attr_clear_operation='monitor' "
        "attr_clear_interval='10000ms' "
        "attr_host='n2'/>",
        NULL);
    shown_everywhere("fail-count-r1#monitor_10000", "n1=- n2=-");
    shown_everywhere("fail-count-r10#start_0", "n2=3");
    ask(2, "<x task='clear-failure'/>", NULL);
    shown_everywhere("fail-count-r10#start_0", "n2=-");
    shown_everywhere("other", "n2=x");
    ask(2, "<x task='update' attr_regex='^oth' attr_value='y'/>", NULL);
    shown_everywhere("other", "n2=y");
    ask(2, "<x task='update' attr_regex='(' attr_value='z'/>", NULL);
    ask(2, "<x task='clear-failure' attr_resource='(('/>", NULL);
    shown_everywhere("other", "n2=y");
}

static void test_batch(void **state)
{
    join(1);
    join(2);
    ask(2,
        "<x task='update'><op attr_name='a' attr_value='1'/><op attr_name='b' attr_value='2' attr_host='n1'/>"
        "<op attr_value='nameless'/></x>",
        NULL);
    shown_everywhere("a", "n2=1");
    shown_everywhere("b", "n1=2");
    ask(2, "<x task='update'><op/></x>", NULL);
}

/* A message of node id that no manager of Quorate has made. */
static void say(uint32_t id, const char *text)
{
    XML_AUTO xmlNode *msg = xml_parse(text, NULL);

    assert_non_null(msg);
    send_message(&nodes[id], NULL, msg, false);
    deliver();
}

static void confirm(uint32_t id, int call)
{
    g_autofree char *text = g_strdup_printf("<x task='confirm' call-id='%d'/>", call);

    say(id, text);
}

/* A private update with a sync point on node 1; nothing is delivered yet. */
static struct attrd_answer begin_waiting(const char *point)
{
    XML_AUTO xmlNode *request =
        xml_parse("<x task='update' attr_name='w' attr_value='1' attr_is_private='1'/>", NULL);
    struct attrd_answer answer;

    xml_set(request, "attr_sync_point", point);
    attrd_request(nodes[1].attrd, request, &answer);
    return answer;
}

static int wait_on(const char *point)
{
    struct attrd_answer answer = begin_waiting(point);

    assert_int_equal(answer.kind, ATTRD_ANSWER_LATER);
    deliver();
    return answer.call;
}

static void join_all(void)
{
    for (uint32_t id = 1; id <= NODES; id++) {
        join(id);
    }
}

static void test_local_sync_point(void **state)
{
    join_all();
    nodes[2].stalled = true;

    int call = begin_waiting("local").call;
    g_autofree char *alike = g_strdup_printf("<x task='flush' call-id='%d'/>", call);
    XML_AUTO xmlNode *of_a_peer = xml_parse(alike, NULL);

    attrd_peer_message(nodes[1].attrd, peers_find(nodes[1].peers, 3, NULL), of_a_peer);
    expect_story(&story, "");
    deliver();
    expect_story(&story, "n1 answers 112\n");
    shown(1, "w", "n1=1");
    attrd_wait_expired(nodes[1].attrd, call);
    expect_story(&story, "");
}

static void test_cluster_sync_point(void **state)
{
    join_all();
    wait_on("cluster");
    expect_story(&story, "n1 answers 112\n");
    shown_everywhere("w", "n1=1");
    nodes[3].stalled = true;

    int call = wait_on("cluster");

    confirm(2, call);
    confirm(3, call - 1);
    expect_story(&story, "");
    confirm(3, call);
    expect_story(&story, "n1 answers 112\n");
}

static void test_sync_point_times_out(void **state)
{
    join_all();
    nodes[3].stalled = true;

    int call = wait_on("cluster");

    attrd_wait_expired(nodes[1].attrd, call);
    confirm(3, call);
    expect_story(&story, "n1 answers 124\n");
}

static void test_peer_that_leaves_is_not_waited_for(void **state)
{
    join_all();
    nodes[3].stalled = true;
    wait_on("cluster");
    expect_story(&story, "");
    leave(3);
    expect_story(&story, "n1 answers 112\n");
}

static void test_newcomer_is_not_waited_for(void **state)
{
    join(1);
    join(2);
    nodes[2].stalled = true;

    int call = wait_on("cluster");

    join(3);
    confirm(2, call);
    expect_story(&story, "n1 answers 112\n");
}

static void test_old_peer_is_not_waited_for(void **state)
{
    join_all();
    nodes[3].stalled = true;
    say(3, "<x task='update' attr_name='#attrd-protocol' attr_host='n3'/>");
    wait_on("cluster");
    expect_story(&story, "");
    say(3, "<x task='update' attr_name='#attrd-protocol' attr_host='n3' attr_value='4'/>");
    expect_story(&story, "n1 answers 112\n");
    ask(1, "<x task='update' attr_regex='.' attr_value='9'/>", NULL);
    wait_on("cluster");
    expect_story(&story, "n1 answers 112\n");
}

static void test_confirmation_for_an_earlier_process(void **state)
{
    join(1);

    int earlier = wait_on("cluster");

    leave(1);
    now++;
    join_all();
    forget(&story);
    nodes[3].stalled = true;
    wait_on("cluster");
    confirm(3, earlier);
    expect_story(&story, "");
}

static void test_sync_points_of_other_requests(void **state)
{
    static const char *const texts[] = {
        "<x task='update' attr_regex='^fail' attr_value='2' attr_sync_point='cluster'/>",
        "<x task='update'><op attr_regex='^fail' attr_value='3' attr_sync_point='cluster'/></x>",
        "<x task='update'><op attr_name='fail-count-a' attr_value='4' attr_sync_point='local'/></x>",
        "<x task='clear-failure' attr_sync_point='cluster'/>",
    };
    static const char *const values[] = {"n1=2", "n1=3", "n1=3", "n1=-"};

    join_all();
    ask(1, "<x task='update' attr_name='fail-count-a' attr_value='1' attr_is_private='1'/>", NULL);
    ask(1, "<x task='update' attr_name='fail-count-b' attr_value='1' attr_is_private='1'/>", NULL);
    for (size_t i = 0; i < G_N_ELEMENTS(texts); i++) {
        assert_int_equal(ask(1, texts[i], NULL), ATTRD_ANSWER_LATER);
        expect_story(&story, "n1 answers 112\n");
        shown_everywhere("fail-count-b", values[i]);
    }
}

static void test_nothing_to_wait_for(void **state)
{
    static const struct {
        const char *text;
        crm_exit_t status;
    } cases[] = {
        {"<x task='update' attr_regex='^none' attr_sync_point='cluster'/>", CRM_EX_INDETERMINATE},
        {"<x task='update' attr_regex='(' attr_sync_point='local'/>", CRM_EX_INVALID_PARAM},
        {"<x task='update-delay' attr_name='none' attr_sync_point='local'/>", CRM_EX_NOSUCH},
        {"<x task='update-delay' attr_name='none'/>", CRM_EX_INDETERMINATE},
    };

    join(1);
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        XML_AUTO xmlNode *request = xml_parse(cases[i].text, NULL);
        struct attrd_answer answer;

        attrd_request(nodes[1].attrd, request, &answer);
        assert_int_equal(answer.kind, ATTRD_ANSWER_ACK_ALWAYS);
        assert_int_equal(answer.status, cases[i].status);
    }
}

static void test_waits_have_a_limit(void **state)
{
    join(1);
    for (unsigned i = 0; i < ATTRD_WAITS_MAX; i++) {
        assert_int_equal(begin_waiting("local").kind, ATTRD_ANSWER_LATER);
    }
    unsigned before = sent;

    assert_int_equal(begin_waiting("local").status, CRM_EX_UNAVAILABLE);
    assert_int_equal(sent, before);
}

static void test_set_type(void **state)
{
    static const char utilization[] = "<utilization id=\"status-2\"><nvpair id=\"status-2-u\" name=\"u\"";

    join(1);
    ask(1, "<x task='update' attr_name='u' attr_value='1' attr_set_type='utilization'/>", NULL);
    join(2);
    leave(1);
    written(2, 0);
    ask(2, "<x task='update' attr_name='u' attr_value='2' attr_set_type='instance_attributes'/>", NULL);
    assert_non_null(strstr(nodes[2].last_update, utilization));
    leave(2);
    join_with(2, "<status><node_state id='2' uname='n2'><transient_attributes id='2'>"
                 "<utilization id='status-2'><nvpair id='status-2-u' name='u' value='2'/></utilization>"
                 "</transient_attributes></node_state></status>");
    shown(2, "u", "n2=2");
    assert_non_null(strstr(nodes[2].last_update, utilization));
}

static void test_ids_beside_pacemaker_3(void **state)
{
    join(1);
    join(2);
    set(1, "a b€×ö", "1");
    expect_story(&story, "n1 removes a b€×ö: 1\nn1 writes a b€×ö: 1:status-1-a b€×ö=1\n");
    written(1, 0);
    say(2, "<x task='update' attr_version='7' attr_name='a b€×ö' attr_host='n1' attr_value='2'/>");
    expect_story(&story, "n1 removes a b€×ö: 1\nn1 writes a b€×ö: 1:status-1-a.b€..ö=2\n");
    assert_non_null(strstr(nodes[1].last_path, "[@name='a b€×ö'][@id!='status-1-a.b€..ö']"));
    ask(1, "<x task='update' attr_name='c' attr_value='1' attr_set='1st'/>", NULL);
    expect_story(&story, "n1 removes c: 1\nn1 writes c: 1:_st-c=1\n");
    assert_non_null(strstr(nodes[1].last_path, "*[@id='1st']/nvpair[@name='c']"));
}

static void test_removal_without_reap(void **state)
{
    join(1);
    join(2);
    ask(1, "<x task='update' attr_name='a' attr_value='1' attr_host='r1' attr_is_remote='1'/>", NULL);
    ask(2, "<x task='peer-remove' attr_host='r1' reap='false'/>", NULL);
    shown_everywhere("a", "");
    assert_non_null(peers_find_remote(nodes[1].peers, "r1"));
    ask(2, "<x task='peer-remove' attr_host='r1' reap='true'/>", NULL);
    assert_null(peers_find_remote(nodes[1].peers, "r1"));
}

static void test_remote_node(void **state)
{
    join(1);
    ask(1, "<x task='update' attr_name='a' attr_value='1' attr_host='r1' attr_is_remote='1'/>", NULL);
    expect_story(&story, "n1 writes a: r1:status-r1-a=1\n");
    written(1, 0);
    join(2);
    shown(2, "a", "r1=1");
    assert_non_null(peers_find_remote(nodes[2].peers, "r1"));
    assert_int_equal(ask(2, "<x task='peer-remove' attr_host='r1'/>", NULL), ATTRD_ANSWER_ACK);
    shown_everywhere("a", "");
    assert_null(peers_find_remote(nodes[1].peers, "r1"));
    expect_story(&story, "");
}

/* A client on a remote node does not say that its node is one. A writer that lacks the value learns it. */
static void test_unmarked_value_of_a_remote_node(void **state)
{
    static const char *const updates[] = {
        "<x task='update' attr_name='early' attr_value='1' attr_host='r1'/>",
        "<x task='update' attr_name='probe_complete' attr_host='r1' attr_is_remote='1'/>",
        "<x task='update' attr_name='ready' attr_value='7' attr_host='r1'/>",
    };

    join(1);
    join(2);
    join(3);
    for (size_t i = 0; i < G_N_ELEMENTS(updates); i++) {
        XML_AUTO xmlNode *update = xml_parse(updates[i], NULL);

        attrd_peer_message(nodes[3].attrd, peers_find(nodes[3].peers, 0, "n1"), update);
    }
    now += 60;
    leave(1);
    assert_true(attrd_is_writer(nodes[2].attrd));
    shown_everywhere("early", "r1=1");
    shown_everywhere("ready", "r1=7");
}

/* Its attributes were erased from the CIB just before a value was written there. */
static void test_remote_node_goes_down_during_a_write(void **state)
{
    join(1);
    ask(1, "<x task='update' attr_name='a' attr_value='1' attr_host='r1' attr_is_remote='1'/>", NULL);
    ask(1, "<x task='peer-remove' attr_host='r1'/>", NULL);
    forget(&story);
    written(1, 0);
    expect_story(&story, "n1 removes a: r1\n");
    written(1, 0);
    expect_story(&story, "");
}

/* A value of a node nobody has seen cannot be written until its id is known. */
static void test_unknown_node(void **state)
{
    join(1);
    ask(1, "<x task='update' attr_name='a' attr_value='1' attr_host='n2'/>", NULL);
    expect_story(&story, "");
    ask(1, "<x task='update' attr_name='b' attr_value='2' attr_host='n2' attr_host_id='2'/>", NULL);
    expect_story(&story, "n1 writes a: 2:status-2-a=1\nn1 writes b: 2:status-2-b=2\n");
}

/* What others remember of a node that starts anew is not true any more. */
static void test_own_value_takes_priority(void **state)
{
    join(1);
    ask(1, "<x task='update' attr_name='a' attr_value='1' attr_host='n2' attr_host_id='2'/>", NULL);
    written(1, 0);
    join(2);
    expect_story(&story, "n1 writes a: 2:status-2-a=1\nn1 removes a: 2\n");
    shown_everywhere("a", "n2=-");
}

static void test_cib_replaced(void **state)
{
    join(1);
    join(2);
    set(1, "a", "1");
    written(1, 0);
    forget(&story);
    attrd_cib_replaced(nodes[2].attrd);
    attrd_cib_replaced(nodes[1].attrd);
    expect_story(&story, "n1 writes a: 1:status-1-a=1\n");
    /* what is being written may have been replaced before the answer comes */
    attrd_cib_replaced(nodes[1].attrd);
    expect_story(&story, "");
    written(1, 0);
    expect_story(&story, "n1 writes a: 1:status-1-a=1\n");
    written(1, 0);
    expect_story(&story, "");
    /* a node that is leaving does not */
    set(1, "shutdown", "1700000000");
    written(1, 0);
    forget(&story);
    attrd_cib_replaced(nodes[1].attrd);
    expect_story(&story, "");
}

/* Node id sets the attribute and deletes it, and the writer n1 has done both. */
static void set_and_delete(uint32_t id, const char *name)
{
    g_autofree char *deletion = g_strdup_printf("<x task='update' attr_name='%s'/>", name);

    set(id, name, "1");
    written(1, 0);
    ask(id, deletion, NULL);
    written(1, 0);
    forget(&story);
}

static void test_deleted_attribute_is_not_written_again(void **state)
{
    join(1);
    join(2);
    set_and_delete(2, "old");
    join(3);
    ask(3, "<x task='refresh'/>", NULL);
    ask(1, "<x task='refresh'/>", NULL);
    attrd_cib_replaced(nodes[1].attrd);
    expect_story(&story, "");
    leave(1);
    assert_true(attrd_is_writer(nodes[2].attrd) || attrd_is_writer(nodes[3].attrd));
    expect_story(&story, "");
    shown_everywhere("old", "n2=-");
}

static void test_deleted_attribute_of_a_node_that_returns(void **state)
{
    join(1);
    join(2);
    set_and_delete(2, "old");
    leave(2);
    join_with(2, "<status/>");
    leave(2);
    join(2);
    expect_story(&story, "");
}

/* Answers the read of node id with a status in which n2 has that attribute. */
static void status_has(uint32_t id, const char *name)
{
    g_autofree char *text =
        g_strdup_printf("<status><node_state id='2'><transient_attributes><instance_attributes>"
                        "<nvpair name='%s' value='1'/></instance_attributes></transient_attributes>"
                        "</node_state></status>", name);
    XML_AUTO xmlNode *status = xml_parse(text, NULL);

    attrd_status_read(nodes[id].attrd, status);
}

static void test_next_writer_removes_what_the_cib_still_has(void **state)
{
    join(1);
    join(2);
    set_and_delete(2, "old");
    set_and_delete(2, "stale");
    leave(1);
    assert_int_equal(nodes[2].status_reads, 1);
    attrd_cib_replaced(nodes[2].attrd); /* the answer to come may be from before */
    status_has(2, "other");
    expect_story(&story, "");
    assert_int_equal(nodes[2].status_reads, 2);
    status_has(2, "stale");
    expect_story(&story, "n2 removes stale: 2\n");
    assert_int_equal(nodes[2].status_reads, 2);
}

static void test_deleted_attribute_of_another_partition(void **state)
{
    XML_AUTO xmlNode *sync =
        xml_parse("<x task='sync-response'><v attr_name='old' attr_host='n2' attr_dampening='0'/></x>", NULL);

    join(1);
    join(2);
    attrd_peer_message(nodes[1].attrd, peers_find(nodes[1].peers, 2, NULL), sync);
    expect_story(&story, "");
    assert_int_equal(nodes[1].status_reads, 1);
    status_has(1, "old");
    expect_story(&story, "n1 removes old: 2\n");
}

static void test_deleted_attributes_make_room(void **state)
{
    join(1);
    set_and_delete(1, "old");
    for (unsigned i = 2; i < ATTRD_ATTRIBUTES_MAX; i++) { /* "old" and the protocol are the others */
        XML_AUTO xmlNode *msg =
            xml_parse("<x task='update' attr_host='n1' attr_value='1' attr_is_private='1'/>", NULL);

        xml_setf(msg, "attr_name", "p%u", i);
        attrd_peer_message(nodes[1].attrd, peers_find(nodes[1].peers, 1, NULL), msg);
    }
    set(1, "new", "1");
    set(1, "too-many", "1");
    shown(1, "new", "n1=1");
    shown(1, "p2", "n1=1");
    shown(1, "old", "unknown");
    shown(1, "too-many", "unknown");
}

/* The ids of the pairs that are left when the last deletion of node id is executed on that node state. */
static void left_of(uint32_t id, const char *state, const char *sets, const char *expected)
{
    g_autofree char *text = g_strdup_printf("<cib><status><node_state %s><transient_attributes>%s"
                                            "</transient_attributes></node_state></status></cib>",
                                            state, sets);
    XML_AUTO xmlNode *cib = xml_parse(text, NULL);
    const char *path = nodes[id].last_path;
    g_autofree char *rest = g_strdup_printf(
        "//nvpair[count(ancestor-or-self::*|%s) = count(ancestor-or-self::*) + count(%s)]", path, path);
    xpath_result_t *pairs = xpath_eval(cib, rest, NULL);
    g_autoptr(GString) ids = g_string_new("");

    assert_non_null(pairs);
    for (size_t i = 0; i < xpath_count(pairs); i++) {
        g_string_append(ids, xml_id(xpath_get(pairs, i)));
    }
    xpath_free(pairs);
    assert_string_equal(ids->str, expected);
}

#define PAIRS_AB                                                                                             \
    "<instance_attributes id='status-2'><nvpair id='A' name='a'/><nvpair id='B' name='b'/>"                  \
    "</instance_attributes>"

static void test_removal_selects_the_value_alone(void **state)
{
    join(2);
    ask(2, "<x task='update' attr_name='a' attr_value='1'/>", NULL);
    written(2, 0);
    ask(2, "<x task='update' attr_name='a'/>", NULL);
    left_of(2, "id='2'", PAIRS_AB, "B");
    left_of(2, "id='3'", PAIRS_AB, "AB");
    left_of(2, "id='2'",
            "<utilization id='status-2'><nvpair id='U' name='a'/></utilization>"
            "<utilization id='other'><nvpair id='O' name='a'/></utilization>",
            "O");
    ask(2, "<x task='update' attr_name='&apos;]|//*[&quot;' attr_value='1'/>", NULL);
    written(2, 0);
    ask(2, "<x task='update' attr_name='&apos;]|//*[&quot;'/>", NULL);
    left_of(2, "id='2'", PAIRS_AB "<x id='status-2'><nvpair id='Q' name='&apos;]|//*[&quot;'/></x>", "AB");
}

static void test_failed_removal_is_repeated(void **state)
{
    join(1);
    join(2);
    set(1, "a", "1");
    set(2, "a", "2");
    ask(2, "<x task='update' attr_name='a'/>", NULL);
    forget(&story);
    written(1, 0);
    expect_story(&story, "n1 removes a: 2\nn1 writes a: 1:status-1-a=1\n");
    attrd_written(nodes[1].attrd, "a", nodes[1].last_call - 1, -ETIME);
    written(1, 0);
    expect_story(&story, "n1 waits 2000 ms with a\n");
    attrd_timer_expired(nodes[1].attrd, "a");
    expect_story(&story, "n1 removes a: 2\nn1 writes a: 1:status-1-a=1\n");
}

static void erased(uint32_t id)
{
    attrd_written(nodes[id].attrd, NULL, nodes[id].erase_call, 0);
}

static void test_lost_node_is_erased(void **state)
{
    join(1);
    join(2);
    join(3);
    leave(2);
    assert_int_equal(nodes[1].erasures, 1);
    assert_int_equal(nodes[3].erasures, 0);
    left_of(1, "id='2' crmd='offline'", PAIRS_AB, "");
    left_of(1, "id='2' crmd='0'", PAIRS_AB, "");
    left_of(1, "id='3' crmd='0'", PAIRS_AB, "AB");
    /* only its manager died, or it is back */
    left_of(1, "id='2' crmd='online'", PAIRS_AB, "AB");
    left_of(1, "id='2' crmd='1700000000'", PAIRS_AB, "AB");
    erased(1);
    ask(1, "<x task='update' attr_name='b' attr_value='new' attr_host='n2' attr_host_id='2'/>", NULL);
    for (unsigned ms = 1000; ms <= 64000; ms *= 4) {
        assert_int_equal(nodes[1].erase_ms, ms);
        nodes[1].erase_ms = 0;
        attrd_erase_timer_expired(nodes[1].attrd);
        left_of(1, "id='2' crmd='0'", PAIRS_AB, "B");
        erased(1);
    }
    assert_int_equal(nodes[1].erase_ms, 0);
    assert_int_equal(nodes[1].erasures, 5);
}

static void test_next_writer_erases(void **state)
{
    join(1);
    join(2);
    join(3);
    leave(2);
    now += 60;
    leave(1);
    assert_int_equal(nodes[3].erasures, 2);
}

static void test_node_returns_during_the_erasure(void **state)
{
    join(1);
    now += 60;
    join(2);
    leave(2);
    join(2);
    set(2, "a", "1");
    written(1, 0);
    forget(&story);
    erased(1);
    expect_story(&story, "n1 writes a: 2:status-2-a=1\n");
    attrd_erase_timer_expired(nodes[1].attrd);
    assert_int_equal(nodes[1].erasures, 1);
}

static void test_removed_remote_node_is_erased(void **state)
{
    join(1);
    ask(1, "<x task='update' attr_name='a' attr_value='1' attr_host='r1' attr_is_remote='1'/>", NULL);
    written(1, 0);
    ask(1, "<x task='peer-remove' attr_host='r1'/>", NULL);
    left_of(1, "id='r1' remote_node='true'", PAIRS_AB, "");
    ask(1, "<x task='update' attr_name='a' attr_value='2' attr_host='r1' attr_is_remote='1'/>", NULL);
    written(1, 0);
    forget(&story);
    erased(1);
    expect_story(&story, "n1 writes a: r1:status-r1-a=2\n");
    assert_int_equal(nodes[1].erase_ms, 0);
}

static void test_shutting_down(void **state)
{
    join(1);
    join(2);
    attrd_shut_down(nodes[1].attrd);
    set(2, "a", "1");
    shown(1, "a", "unknown");
    leave(1);
    assert_true(attrd_is_writer(nodes[2].attrd));
    expect_story(&story, "n2 writes a: 2:status-2-a=1\n");
}

static void test_users_and_sets(void **state)
{
    join(1);
    ask(1,
        "<x task='update' attr_name='a' attr_value='1' attr_set='set:1' attr_key='key#1' attr_user='bob'/>",
        NULL);
    assert_non_null(strstr(nodes[1].last_update, "instance_attributes id=\"set.1\"><nvpair id=\"key.1\""));
    expect_story(&story, "n1 writes a: 1:key.1=1 as bob\n");
    written(1, 0);
    ask(1, "<x task='update' attr_name='a' attr_value='2' attr_user='root'/>", NULL);
    expect_story(&story, "n1 writes a: 1:key.1=2\n");
}

static void test_queries(void **state)
{
    xmlNode *reply = NULL;

    join(1);
    set(1, "a", "1");
    assert_int_equal(ask(1, "<x task='query' attr_name='a' attr_host='localhost'/>", &reply),
                     ATTRD_ANSWER_REPLY);
    assert_string_equal(xml_get(xml_first(reply, "node"), "attr_host"), "n1");
    assert_string_equal(xml_get(xml_first(reply, "node"), "attr_value"), "1");
    assert_string_equal(xml_get(reply, "attr_version"), "7");
    xml_free(reply);
    ask(1, "<x task='query' attr_name='a' attr_host='n7'/>", &reply);
    assert_string_equal(xml_get(xml_first(reply, "node"), "attr_host"), "n7");
    assert_null(xml_get(xml_first(reply, "node"), "attr_value"));
    xml_free(reply);
    assert_int_equal(ask(1, "<x task='query'/>", NULL), ATTRD_ANSWER_NONE);
}

static void test_damaged_requests(void **state)
{
    static const char *const texts[] = {
        "<x/>",
        "<x task='dance'/>",
        "<x task='peer-remove'/>",
        "<x task='peer-remove' attr_host_id='zz'/>",
        "<x task='peer-remove' attr_host_id='99999999999'/>",
        "<x task='update'/>",
        "<x task='update' attr_value='1'/>",
        "<x task='update-delay' attr_name='q'/>",
    };

    join(1);
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        ask(1, texts[i], NULL);
    }
    expect_story(&story, "");
}

static void test_damaged_messages(void **state)
{
    static const char *const texts[] = {
        "<x/>",
        "<x task='dance'/>",
        "<x task='update'/>",
        "<x task='peer-remove'/>",
        "<x task='query' attr_name='a'/>",
        "<x task='sync-response'><y/><y attr_name='a'/><y attr_name='a' attr_dampening='-1'/></x>",
        "<x task='sync-response' attr_writer='x'/>",
        "<x crm_task='vote'/>",
        "<x crm_task='dance' src='n2'/>",
        "<x task='clear-failure' attr_resource='('/>",
        "<x task='update'><op/><other attr_name='a' attr_value='1'/></x>",
        "<x task='flush'/>",
    };
    join(1);
    join(2);
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        XML_AUTO xmlNode *msg = xml_parse(texts[i], NULL);

        send_message(&nodes[2], NULL, msg, xml_get(msg, "crm_task") != NULL);
        deliver();
    }
    expect_story(&story, "");
    assert_true(attrd_is_writer(nodes[1].attrd));
}

#define TEST(fn) cmocka_unit_test_setup_teardown(fn, begin, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_alone),            TEST(test_one_write_at_a_time), TEST(test_failed_write),
        TEST(test_dampening),        TEST(test_a_new_delay_ends_the_wait),
        TEST(test_edit_from_outside),
        TEST(test_edited_value_stays),
        TEST(test_a_join_ends_no_delay),   TEST(test_arithmetic),
        TEST(test_dampening),        TEST(test_unset_and_private),   TEST(test_arithmetic),
        TEST(test_an_old_write_is_made_good),
        TEST(test_replaced_manager_knows_its_node_by_id),
        TEST(test_newcomer_calls_no_election), TEST(test_newcomers_without_a_writer_elect_one),
        TEST(test_newcomer_learns_the_values_of_a_manager_that_returns),
        TEST(test_three_nodes),      TEST(test_late_node_learns),    TEST(test_writer_dies),
        TEST(test_left_over_value),
        TEST(test_own_value_crosses_a_snapshot),
        TEST(test_local_sync_point),
        TEST(test_cluster_sync_point),
        TEST(test_sync_point_times_out),
        TEST(test_peer_that_leaves_is_not_waited_for),
        TEST(test_newcomer_is_not_waited_for),
        TEST(test_old_peer_is_not_waited_for),
        TEST(test_confirmation_for_an_earlier_process),
        TEST(test_sync_points_of_other_requests),
        TEST(test_nothing_to_wait_for),
        TEST(test_waits_have_a_limit),
        TEST(test_set_type),
        TEST(test_ids_beside_pacemaker_3),
        TEST(test_removal_without_reap),
        TEST(test_removal_selects_the_value_alone),
        TEST(test_failed_removal_is_repeated),
        TEST(test_lost_node_is_erased),
        TEST(test_next_writer_erases),
        TEST(test_node_returns_during_the_erasure),
        TEST(test_removed_remote_node_is_erased),
        TEST(test_unmarked_value_of_a_remote_node),
        TEST(test_manager_is_replaced),
        TEST(test_lone_manager_is_replaced),
        TEST(test_others_know_better_than_the_cib),
        TEST(test_old_life_is_removed_from_the_cib),
        TEST(test_change_during_a_sync),
        TEST(test_node_leaves_during_a_sync),
        TEST(test_remote_node_is_removed_during_a_sync),
        TEST(test_sync_tells_what_was_set_for_an_absent_node),
        TEST(test_old_life_ended_elsewhere),
        TEST(test_value_that_only_the_cib_has),
        TEST(test_stale_value_in_the_cib),
        TEST(test_value_that_was_written_directly),
        TEST(test_stale_value_and_a_foreign_writer),
        TEST(test_new_value_in_the_cib),
        TEST(test_replaced_manager_compares_later),
        TEST(test_manager_is_replaced_without_cib),
        TEST(test_all_read_their_values_after_a_writers_list),
        TEST(test_healed_partition), TEST(test_patterns),            TEST(test_batch),
        TEST(test_remote_node),      TEST(test_remote_node_goes_down_during_a_write),
        TEST(test_unknown_node),     TEST(test_cib_replaced),
        TEST(test_deleted_attribute_is_not_written_again),
        TEST(test_deleted_attribute_of_a_node_that_returns),
        TEST(test_next_writer_removes_what_the_cib_still_has),
        TEST(test_deleted_attribute_of_another_partition),
        TEST(test_deleted_attributes_make_room),
        TEST(test_own_value_takes_priority),
        TEST(test_shutting_down),    TEST(test_users_and_sets),      TEST(test_queries),
        TEST(test_damaged_requests), TEST(test_damaged_messages),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
