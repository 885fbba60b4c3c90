/* A server and clients of local IPC in one process, over libqb (messaging.md §1). Nothing leaves the process;
 * the service's name is its own. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>
#include <glib.h>
#include <pthread.h>
#include <unistd.h>
#include <qb/qbipcc.h>
#include "lib/common/daemon/daemon.h"
#include "lib/common/ipc/ipc.h"
#include "lib/common/ipc/ipc_parts.h"
#include "lib/common/ipc/ipc_wire.h"
#include "lib/common/log.h"
#include "lib/common/xml/xml.h"
#include "tests/unit/ipc_encode.h"

#define FLOOD 700u
#define PATIENCE_MS 600000

static char service[64];
static GMainLoop *loop;
static ipc_server_t *server;
static _Atomic unsigned requests;
static unsigned unusable, opened, closed;
static bool refuse;
static volatile int respond_rc;

static int accept_client(ipc_server_t *s, pid_t pid, uid_t uid, gid_t gid)
{
    return refuse ? -EPERM : 0;
}

static void connected(ipc_client_t *client)
{
    opened++;
}

static void disconnected(ipc_client_t *client)
{
    closed++;
}

static void flood(ipc_client_t *client, unsigned count)
{
    XML_AUTO xmlNode *event = xml_new("event");

    for (unsigned i = 0; i < count; i++) {
        xml_set_int(event, "n", i);
        ipc_send_event(client, event);
    }
}

/* Text that cannot be compressed; freed by the caller. */
static char *noise(size_t size)
{
    char *text = malloc(size + 1);
    uint32_t seed = 7;

    for (size_t i = 0; i < size; i++) {
        seed = seed * 1103515245 + 12345;
        text[i] = (char)('0' + (seed >> 16) % 70);
        text[i] = text[i] == '<' || text[i] == '>' ? '.' : text[i];
    }
    text[size] = '\0';
    return text;
}

static void request(ipc_client_t *client, uint32_t id, uint32_t flags, xmlNode *msg)
{
    long long count = 0;

    if (msg == NULL) {
        unusable++;
        ipc_ack(client, id, flags, "nack", CRM_EX_PROTOCOL);
        return;
    }
    requests++;
    if (xml_get_int(msg, "flood", &count) == 0) {
        client->stays_while_reading = xml_get_true(msg, "daemon");
        flood(client, (unsigned)count);
    }
    if (xml_get_true(msg, "silent")) {
        return;
    }
    if (xml_get_true(msg, "hang_up")) {
        ipc_client_disconnect(client);
        return;
    }
    if (xml_get_int(msg, "swell", &count) == 0) {
        char *text = noise((size_t)count);

        xml_set(msg, "text", text);
        free(text);
        ipc_send_event(client, msg);
    }
    xml_set(msg, "user", ipc_stamp_user(client, msg, "attr_user"));
    respond_rc = ipc_respond(client, id, flags, msg);
}

static const ipc_server_ops_t server_ops = {accept_client, connected, request, disconnected};

static void *serve(void *arg)
{
    g_main_loop_run(loop);
    return NULL;
}

static pthread_t thread;

static gboolean quit(gpointer data)
{
    g_main_loop_quit(loop);
    return G_SOURCE_REMOVE;
}

static int start(void **state)
{
    int rc = 0;

    snprintf(service, sizeof(service), "quorate-test-%d", (int)getpid());
    requests = unusable = opened = closed = 0;
    refuse = false;
    loop = g_main_loop_new(NULL, FALSE);
    server = ipc_server_new(service, false, &server_ops, &requests, &rc);
    assert_int_equal(rc, 0);
    assert_ptr_equal(ipc_server_data(server), &requests);
    return pthread_create(&thread, NULL, serve, NULL);
}

static int end(void **state)
{
    g_idle_add(quit, NULL);
    pthread_join(thread, NULL);
    ipc_server_free(server);
    while (g_main_context_iteration(NULL, FALSE)) {
        /* let libqb release what is left */
    }
    g_main_loop_unref(loop);
    return 0;
}

static unsigned events;
static long long last_event;

static void event(ipc_conn_t *conn, xmlNode *msg, void *arg)
{
    events++;
    xml_get_int(msg, "n", &last_event);
}

static void lost(ipc_conn_t *conn, void *arg)
{
    *(bool *)arg = true;
}

static bool gone;

/* A client trusts no server of an ordinary user. */
static ipc_conn_t *connect_as_root(const ipc_conn_ops_t *ops, int *rc)
{
    if (geteuid() != 0) {
        skip();
    }
    return ipc_connect(service, 0, ops, &gone, rc);
}

static ipc_conn_t *open_conn(void)
{
    static const ipc_conn_ops_t ops = {.event = event, .closed = lost};
    int rc = 0;
    ipc_conn_t *conn = connect_as_root(&ops, &rc);

    gone = false;
    events = 0;
    assert_int_equal(rc, 0);
    assert_non_null(conn);
    return conn;
}

static void test_call(void **state)
{
    ipc_conn_t *conn = open_conn();
    XML_AUTO xmlNode *msg = xml_parse("<hello text='ö &lt;x&gt;'/>", NULL);
    xmlNode *reply = NULL;

    assert_true(ipc_conn_alive(conn));
    for (unsigned i = 0; i < 100; i++) {
        assert_int_equal(ipc_call(conn, msg, 0, PATIENCE_MS, &reply), 0);
        assert_string_equal(xml_get(reply, "text"), "ö <x>");
        assert_string_equal(xml_get(reply, "user"), xml_get(reply, "acl_target"));
        assert_string_equal(xml_get(reply, "user"), xml_get(reply, "attr_user"));
        xml_free(reply);
    }
    assert_int_equal(ipc_send(conn, msg, 0), 0);
    ipc_disconnect(conn);
}

static void test_not_running(void **state)
{
    int rc = 0;

    assert_null(ipc_connect("quorate-test-nobody", 0, NULL, NULL, &rc));
    assert_int_equal(rc, -ECONNREFUSED);
}

static void test_refused(void **state)
{
    int rc = 0;

    refuse = true;
    assert_null(ipc_connect(service, 0, NULL, NULL, &rc));
    assert_true(rc < 0);
    assert_int_equal(opened, 0);
}

static void test_large(void **state)
{
    ipc_conn_t *conn = open_conn();
    XML_AUTO xmlNode *msg = xml_new("large");
    xmlNode *reply = NULL;
    size_t size = 2 * 1024 * 1024;
    char *text = malloc(size + 1);

    memset(text, 'x', size);
    text[size] = '\0';
    xml_set(msg, "text", text);
    assert_int_equal(ipc_call(conn, msg, 0, PATIENCE_MS, &reply), 0);
    assert_string_equal(xml_get(reply, "text"), text);
    xml_free(reply);

    free(text);
    ipc_disconnect(conn);
}

static _Atomic size_t event_size;

static void large_event(ipc_conn_t *conn, xmlNode *msg, void *arg)
{
    event_size = strlen(xml_get(msg, "text"));
}

/* Requests, responses and events that no buffer holds. */
static void test_larger_than_the_buffer(void **state)
{
    static const ipc_conn_ops_t ops = {.event = large_event, .closed = lost};
    int rc = 0;
    ipc_conn_t *conn = connect_as_root(&ops, &rc);
    XML_AUTO xmlNode *msg = xml_new("large"), *swell = xml_parse("<x swell='3000000'/>", NULL);
    xmlNode *reply = NULL;
    char *text = noise(2500000), *more = noise(3000000);

    event_size = 0;
    assert_int_equal(ipc_call(conn, swell, 0, PATIENCE_MS, &reply), 0);
    assert_string_equal(xml_get(reply, "text"), more);
    xml_free(reply);
    xml_set(msg, "text", text);
    for (unsigned i = 0; i < 3; i++) {
        assert_int_equal(ipc_call(conn, msg, 0, PATIENCE_MS, &reply), 0);
        assert_string_equal(xml_get(reply, "text"), text);
        xml_free(reply);
    }
    while (event_size == 0 && ipc_conn_dispatch(conn) == 0) {
        g_usleep(1000);
    }
    assert_int_equal(event_size, 3000000);
    free(text);
    free(more);
    ipc_disconnect(conn);
}

/* The server's thread is kept from its work while the lock is held. */
static GMutex pause_lock;
static _Atomic bool is_paused;

static gboolean wait_for_lock(gpointer data)
{
    is_paused = true;
    g_mutex_lock(&pause_lock);
    g_mutex_unlock(&pause_lock);
    return G_SOURCE_REMOVE;
}

static void pause_server(void)
{
    is_paused = false;
    g_mutex_lock(&pause_lock);
    g_idle_add(wait_for_lock, NULL);
    while (!is_paused) {
        g_usleep(1000);
    }
}

static void test_busy_server(void **state)
{
    static const ipc_conn_ops_t ops = {.event = large_event, .closed = lost};
    int rc = 0;
    ipc_conn_t *conn = connect_as_root(&ops, &rc);
    XML_AUTO xmlNode *msg = xml_parse("<large silent='true'/>", NULL);
    XML_AUTO xmlNode *swell = xml_parse("<x swell='3000000'/>", NULL);
    g_autofree char *text = noise(1000000);

    event_size = 0;
    assert_int_equal(ipc_call(conn, swell, 0, PATIENCE_MS, NULL), 0);
    pause_server();
    assert_int_equal(ipc_conn_dispatch(conn), 0);       /* a part of the event, without waiting for more */
    assert_int_equal(event_size, 0);
    assert_int_equal(ipc_conn_attach(conn), 0);
    xml_set(msg, "text", text);
    for (unsigned i = 0; i < 5; i++) {
        assert_int_equal(ipc_send_latest(conn, msg), 0);
    }
    g_mutex_unlock(&pause_lock);        /* from here on, the connection is that thread's */
    while (event_size == 0 || requests < 3) {
        g_usleep(1000);
    }
    pause_server();
    assert_int_equal(event_size, 3000000);
    assert_int_equal(requests, 3);      /* the call, the input that was begun, and the last */
    ipc_disconnect(conn);
    g_mutex_unlock(&pause_lock);
}

/* A client that knows nothing of parts gets none; both sides learn at once that the answer does not fit. */
static void test_large_for_others(void **state)
{
    static const char text[] = "<x swell='300000'/>";
    qb_ipcc_connection_t *raw = qb_ipcc_connect(service, IPC_BUFFER_DEFAULT);
    struct ipc_header header = {
        .id = 1, .size = sizeof(header) + sizeof(text), .size_uncompressed = sizeof(text), .version = 1,
        .flags = IPC_FLAG_CLIENT_RESPONSE,
    };
    char message[sizeof(header) + sizeof(text)], answer[IPC_BUFFER_DEFAULT];

    assert_non_null(raw);
    memcpy(message, &header, sizeof(header));
    memcpy(message + sizeof(header), text, sizeof(text));
    respond_rc = 0;
    assert_true(qb_ipcc_send(raw, message, sizeof(message)) > 0);
    assert_true(qb_ipcc_recv(raw, answer, sizeof(answer), PATIENCE_MS) > 0);
    assert_non_null(strstr(answer + sizeof(header), "<nack"));
    while (respond_rc == 0) {
        g_usleep(1000);
    }
    assert_int_equal(respond_rc, -EMSGSIZE);
    qb_ipcc_disconnect(raw);
}

/* ---- a client of Pacemaker 3.0.1, written from the offsets in messaging.md §1.4 ---- */

#define PART_ROOM (IPC_BUFFER_DEFAULT - 41)

static uint32_t word_at(const char *message, size_t offset)
{
    uint32_t word;

    memcpy(&word, message + offset, sizeof(word));
    return word;
}

static void send_part(qb_ipcc_connection_t *raw, uint32_t id, uint32_t flags, uint16_t part, const char *text,
                      size_t length)
{
    uint32_t head[8] = {[0] = id, [2] = length + 41, [6] = length + 1,
                        [7] = flags | IPC_FLAG_CLIENT_RESPONSE};
    g_autofree char *message = g_malloc0(length + 41);
    ssize_t sent;

    memcpy(message, head, sizeof(head));
    message[32] = 1;
    memcpy(message + 34, &part, sizeof(part));
    memcpy(message + 40, text, length);
    while ((sent = qb_ipcc_send(raw, message, length + 41)) == -EAGAIN) {
        g_usleep(1000);
    }
    assert_int_equal(sent, length + 41);
}

static xmlNode *receive_parts(qb_ipcc_connection_t *raw, unsigned count,
                              ssize_t (*receive)(qb_ipcc_connection_t *, void *, size_t, int32_t))
{
    g_autofree char *message = g_malloc(IPC_BUFFER_DEFAULT);
    g_autoptr(GString) text = g_string_new(NULL);

    for (unsigned i = 0; i < count; i++) {
        ssize_t size = receive(raw, message, IPC_BUFFER_DEFAULT, PATIENCE_MS);
        uint16_t part;

        assert_true(size > 40);
        memcpy(&part, message + 34, sizeof(part));
        assert_int_equal(part, i);
        assert_int_equal(message[32], 1);
        assert_int_equal(word_at(message, 24), size - 40);
        assert_int_equal(word_at(message, 28) & 0x180000,
                         count == 1 ? 0 : i + 1 < count ? 0x80000 : 0x180000);
        assert_int_equal(message[size - 1], '\0');
        g_string_append(text, message + 40);
    }
    return xml_parse_strict(text->str, text->len, NULL);
}

static void test_parts(void **state)
{
    qb_ipcc_connection_t *raw = qb_ipcc_connect(service, IPC_BUFFER_DEFAULT);
    g_autofree char *filler = g_strnfill(PART_ROOM, 'a'), *expected = noise(400000);
    static const char begin[] = "<x swell='400000' filler='";

    assert_non_null(raw);
    send_part(raw, 1, 0x80000, 0, begin, strlen(begin));
    send_part(raw, 1, 0x80000, 1, filler, PART_ROOM);
    send_part(raw, 1, 0x180000, 2, "'/>", 3);
    XML_AUTO xmlNode *reply = receive_parts(raw, 5, qb_ipcc_recv);
    XML_AUTO xmlNode *notice = receive_parts(raw, 5, qb_ipcc_event_recv);

    assert_string_equal(xml_get(reply, "filler"), filler);
    assert_string_equal(xml_get(reply, "text"), expected);
    assert_string_equal(xml_get(notice, "text"), expected);
    send_part(raw, 2, 0, 0, "<y/>", 4);
    XML_AUTO xmlNode *small = receive_parts(raw, 1, qb_ipcc_recv);

    assert_true(xml_is(small, "y"));
    qb_ipcc_disconnect(raw);
}

/* The request is refused once, and the next one is served. */
static void test_missing_part(void **state)
{
    qb_ipcc_connection_t *raw = qb_ipcc_connect(service, IPC_BUFFER_DEFAULT);

    assert_non_null(raw);
    send_part(raw, 1, 0x80000, 0, "<x", 2);
    send_part(raw, 1, 0x80000, 2, " a='b'", 6);
    send_part(raw, 1, 0x180000, 3, "/>", 2);
    send_part(raw, 2, 0, 0, "<y/>", 4);
    XML_AUTO xmlNode *first = receive_parts(raw, 1, qb_ipcc_recv);
    XML_AUTO xmlNode *second = receive_parts(raw, 1, qb_ipcc_recv);

    assert_true(xml_is(first, "nack") && xml_is(second, "y"));
    qb_ipcc_disconnect(raw);
}

static void test_limit_of_parts(void **state)
{
    XML_AUTO xmlNode *msg = xml_parse("<x text='more than thirty bytes in all'/>", NULL), *copy = NULL;
    g_autofree struct ipc_bytes *whole = NULL;
    struct ipc_assembly assembly = {0};
    struct ipc_header header;

    assert_int_equal(ipc_encode(msg, 1, 0, SIZE_MAX, &whole), 0);
    assert_false(ipc_parts_recognize(whole->data, whole->size));
    for (unsigned i = 0, count = ipc_parts_count(whole, 50); i < count; i++) {
        g_autofree struct ipc_bytes *part = ipc_parts_cut(whole, 50, i);

        assert_int_equal(ipc_parts_receive(&assembly, part->data, part->size, 30, &header, &copy),
                         i + 1 < count ? -EAGAIN : -EMSGSIZE);
        assert_true(assembly.length < 30);
    }
}

static void test_late_response(void **state)
{
    ipc_conn_t *conn = open_conn();
    XML_AUTO xmlNode *silent = xml_parse("<x silent='true'/>", NULL), *msg = xml_new("x");
    xmlNode *reply = NULL;

    assert_int_equal(ipc_call(conn, silent, 0, 50, &reply), -ETIMEDOUT);
    /* the response of the first is still missing */
    assert_int_equal(ipc_call(conn, msg, 0, 50, &reply), -EALREADY);
    ipc_disconnect(conn);
}

static void test_hang_up(void **state)
{
    ipc_conn_t *conn = open_conn();
    XML_AUTO xmlNode *msg = xml_parse("<x hang_up='true'/>", NULL);
    xmlNode *reply = NULL;

    assert_int_equal(ipc_call(conn, msg, 0, PATIENCE_MS, &reply), -ENOTCONN);
    assert_int_equal(ipc_conn_dispatch(conn), -ENOTCONN);
    assert_true(gone);
    assert_false(ipc_conn_alive(conn));
    assert_int_equal(ipc_call(conn, msg, 0, PATIENCE_MS, &reply), -ENOTCONN);
    ipc_disconnect(conn);
}

/* All events arrive in order however many there are, as long as they are read. */
static void test_events(void **state)
{
    ipc_conn_t *conn = open_conn();
    XML_AUTO xmlNode *msg = xml_new("x");
    xmlNode *reply = NULL;

    xml_set_int(msg, "flood", FLOOD);
    assert_int_equal(ipc_call(conn, msg, 0, PATIENCE_MS, &reply), 0);
    xml_free(reply);
    while (events < FLOOD && ipc_conn_dispatch(conn) == 0) {
        g_usleep(1000);
    }
    assert_int_equal(events, FLOOD);
    assert_int_equal(last_event, FLOOD - 1);
    ipc_disconnect(conn);
}

/* A client that does not read is disconnected when too much waits for it; the others do not notice. */
static void test_eviction(void **state)
{
    ipc_conn_t *lazy = open_conn(), *other = open_conn();
    XML_AUTO xmlNode *many = xml_new("x"), *msg = xml_new("x");
    xmlNode *reply = NULL;

    xml_set_int(many, "flood", 5000);
    for (unsigned i = 0; i < 10 && ipc_call(lazy, many, 0, PATIENCE_MS, &reply) == 0; i++) {
        xml_free(reply);
        g_usleep(400000);       /* the server flushes again while nobody reads */
        if (closed > 0) {
            break;
        }
    }
    while (closed == 0) {
        g_usleep(10000);
    }
    assert_int_equal(ipc_call(other, msg, 0, PATIENCE_MS, &reply), 0);
    xml_free(reply);
    ipc_disconnect(lazy);
    ipc_disconnect(other);
}

/* Its backlog grows at every look of the server, which comes each 1.5 s. */
static void test_daemon_that_reads_stays(void **state)
{
    ipc_conn_t *conn = open_conn();
    XML_AUTO xmlNode *many = xml_parse("<x flood='1500' daemon='true'/>", NULL);
    xmlNode *reply = NULL;

    for (unsigned i = 0; i < 8; i++) {
        assert_int_equal(ipc_call(conn, many, 0, PATIENCE_MS, &reply), 0);
        xml_free(reply);
        assert_int_equal(ipc_conn_dispatch(conn), 0);
        g_usleep(300000);
    }
    assert_int_equal(closed, 0);
    ipc_disconnect(conn);
}

/* A raw libqb client sends rubbish: it is answered or ignored, and the server lives. */
static void test_rubbish(void **state)
{
    qb_ipcc_connection_t *raw = qb_ipcc_connect(service, IPC_BUFFER_DEFAULT);
    struct ipc_header header = {
        .id = 1, .size = sizeof(header), .version = 1, .flags = IPC_FLAG_CLIENT_RESPONSE};
    char big[4096], answer[IPC_BUFFER_DEFAULT];

    assert_non_null(raw);
    assert_true(qb_ipcc_send(raw, &header, sizeof(header)) > 0);
    assert_true(qb_ipcc_recv(raw, answer, sizeof(answer), 5000) > 0);
    header.version = 9;
    assert_true(qb_ipcc_send(raw, &header, sizeof(header)) > 0);
    assert_true(qb_ipcc_recv(raw, answer, sizeof(answer), 5000) > 0);
    memset(big, 0xff, sizeof(big));
    header.version = 1;
    header.size = sizeof(big);
    header.size_uncompressed = 1000000;
    header.size_compressed = sizeof(big) - sizeof(header);
    memcpy(big, &header, sizeof(header));
    assert_true(qb_ipcc_send(raw, big, sizeof(big)) > 0);
    assert_true(qb_ipcc_recv(raw, answer, sizeof(answer), 5000) > 0);
    assert_non_null(strstr(answer + sizeof(header), "status=\"76\""));
    assert_int_equal(unusable, 3);
    qb_ipcc_disconnect(raw);

    ipc_conn_t *conn = open_conn();
    XML_AUTO xmlNode *msg = xml_new("x");
    xmlNode *reply = NULL;

    assert_int_equal(ipc_call(conn, msg, 0, PATIENCE_MS, &reply), 0);
    xml_free(reply);
    ipc_disconnect(conn);
}

static void count_client(ipc_client_t *client, void *count)
{
    ++*(unsigned *)count;
}

static void test_find_and_count(void **state)
{
    unsigned clients = 0;
    ipc_conn_t *conn = open_conn();
    XML_AUTO xmlNode *msg = xml_new("x");
    xmlNode *reply = NULL;

    assert_int_equal(ipc_call(conn, msg, 0, PATIENCE_MS, &reply), 0);
    xml_free(reply);
    ipc_server_foreach(server, count_client, &clients);
    assert_int_equal(clients, 1);
    assert_null(ipc_server_find(server, "nobody"));
    assert_null(ipc_server_find(server, NULL));
    assert_string_equal(ipc_server_name(server), service);
    ipc_disconnect(conn);
}

/* A second server must not end in a way that the launcher takes as final. */
static void test_served_already(void **state)
{
    int rc = 0;

    assert_null(ipc_server_new(service, false, &server_ops, NULL, &rc));
    assert_int_equal(rc, -EADDRINUSE);
    assert_int_equal(daemon_start_status(rc), CRM_EX_OK);
    assert_int_equal(daemon_start_status(-ENOTCONN), CRM_EX_DISCONNECT);
    assert_int_equal(daemon_start_status(-EACCES), CRM_EX_FATAL);
}

/* The request of a probe outlasts the probe's patience. */
static void test_late_answer_to_a_probe(void **state)
{
    ipc_conn_t *waiting = NULL, *first = NULL;
    pid_t pid = 0;
    uid_t uid = 0;

    if (geteuid() != 0) {
        skip();
    }
    g_idle_add(quit, NULL);
    pthread_join(thread, NULL);
    assert_int_equal(ipc_probe(service, &waiting, 1, &pid, &uid), -EAGAIN);
    first = waiting;
    assert_int_equal(ipc_probe(service, &waiting, 1, &pid, &uid), -EAGAIN);
    assert_true(waiting != NULL && waiting == first && pid == getpid());
    assert_int_equal(pthread_create(&thread, NULL, serve, NULL), 0);
    assert_int_equal(ipc_probe(service, &waiting, PATIENCE_MS, &pid, &uid), 0);
    assert_null(waiting);
}

#define TEST(fn) cmocka_unit_test_setup_teardown(fn, start, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_call),          TEST(test_not_running), TEST(test_refused),  TEST(test_large),
        TEST(test_late_response), TEST(test_hang_up),     TEST(test_events),   TEST(test_eviction),
        TEST(test_rubbish),       TEST(test_find_and_count), TEST(test_served_already),
        TEST(test_larger_than_the_buffer), TEST(test_large_for_others),
        TEST(test_parts), TEST(test_missing_part), cmocka_unit_test(test_limit_of_parts),
        TEST(test_late_answer_to_a_probe), TEST(test_busy_server), TEST(test_daemon_that_reads_stays),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
