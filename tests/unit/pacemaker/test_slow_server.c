/* Clients of local IPC while their server, a child process, stands still or is replaced. */
#include "config.h"

#include <errno.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>
#include <glib-unix.h>

#include "lib/common/ipc/ipc.h"
#include "lib/common/ipc/ipc_handshake.h"
#include "lib/common/xml/xml.h"
#include "pacemaker/attrd/attrd_queue.h"

#define REQUESTS 2000 /* more than a connection's buffer holds */

static char service[64];
static pid_t server;
static unsigned events, responses, ends, restarts, emptyings;

/* ---- the server: it counts the requests whose numbers come in order ---- */

static void on_request(ipc_client_t *client, uint32_t id, uint32_t flags, xmlNode *msg)
{
    static int in_order;

    if (xml_get(msg, "number") != NULL && xml_int_or(msg, "number", 0) != in_order++) {
        _exit(1);
    }
    if (xml_is(msg, "notify")) {
        ipc_send_event(client, msg);
    }
    xml_set_int(msg, "in-order", in_order);
    ipc_respond(client, id, flags, msg);
}

static gboolean quit(gpointer loop)
{
    g_main_loop_quit(loop);
    return G_SOURCE_REMOVE;
}

/* It listens, and then stands still. */
static int serve(const char *name)
{
    static const ipc_server_ops_t ops = {.request = on_request};

    prctl(PR_SET_PDEATHSIG, SIGKILL);
    (void)signal(SIGPIPE, SIG_IGN);
    ipc_server_t *own = ipc_server_new(name, false, &ops, NULL, &(int){0});
    GMainLoop *loop = g_main_loop_new(NULL, FALSE);

    g_unix_signal_add(SIGTERM, quit, loop);
    (void)raise(SIGSTOP);
    g_main_loop_run(loop);
    ipc_server_free(own);
    while (g_main_context_iteration(NULL, FALSE)) {
        /* libqb removes the files of its connections */
    }
    _exit(0);
}

static void start_paused_server(void)
{
    g_autofree char *program = g_file_read_link("/proc/self/exe", NULL);
    char *argv[] = {"/bin/sh", "-c", "exec $QUORATE_EMULATOR \"$0\" \"$1\"", program, service, NULL};

    assert_true(g_spawn_async(NULL, argv, NULL, G_SPAWN_DO_NOT_REAP_CHILD, NULL, NULL, &server, NULL));
    assert_int_equal(waitpid(server, NULL, WUNTRACED), server);
}

static void end_server(int signal_number)
{
    if (server != 0) {
        kill(server, signal_number);
        kill(server, SIGCONT);
        waitpid(server, NULL, 0);
        server = 0;
    }
}

static int set_up(void **state)
{
    events = responses = ends = restarts = emptyings = 0;
    start_paused_server();
    return 0;
}

static int tear_down(void **state)
{
    end_server(SIGTERM);
    return 0;
}

/* ---- the clients ---- */

static void on_event(ipc_conn_t *conn, xmlNode *msg, void *arg)
{
    events++;
}

static void on_response(ipc_conn_t *conn, xmlNode *msg, void *arg)
{
    responses++;
}

static void on_closed(ipc_conn_t *conn, void *arg)
{
    ends++;
}

static void on_restart(void *arg)
{
    restarts++;
}

static void on_emptied(void *arg)
{
    emptyings++;
}

static void on_answered(void *arg)
{
    responses++;
}

static void on_missing(void *arg)
{
    ends++;
}

static const ipc_conn_ops_t counting = {.event = on_event, .closed = on_closed, .response = on_response};

static int received_in_order(void)
{
    XML_AUTO xmlNode *question = xml_new("question"), *answer = NULL;
    ipc_conn_t *conn = ipc_connect(service, 0, NULL, NULL, &(int){0});

    assert_non_null(conn);
    assert_int_equal(ipc_call(conn, question, 0, IPC_NO_LIMIT, &answer), 0);
    ipc_disconnect(conn);
    return xml_int_or(answer, "in-order", -1);
}

static void fill_queue_of_connections(void)
{
    for (bool is_full = false; !is_full;) {
        struct ipc_handshake handshake = {.service = service, .buffer_size = 4096};
        qb_ipcc_connection_t *qb = NULL;

        assert_int_equal(ipc_handshake_continue(&handshake, 0, &qb), -ETIME);
        is_full = handshake.request == NULL;
        ipc_handshake_abandon(&handshake);
    }
}

static unsigned open_descriptors(void)
{
    g_autoptr(GDir) folder = g_dir_open("/proc/self/fd", 0, NULL);
    unsigned count = 0;

    while (g_dir_read_name(folder) != NULL) {
        count++;
    }
    return count;
}

static void attempts_that_are_given_up_leave_no_descriptor(void **state)
{
    unsigned before = open_descriptors();
    int rc = 0;

    assert_null(ipc_connect_within(1, service, 0, NULL, NULL, &rc));
    assert_int_equal(rc, -ETIME);
    fill_queue_of_connections();
    assert_int_equal(open_descriptors(), before);
}

static void end_pause(int signal_number)
{
    kill(server, SIGCONT);
}

static void a_command_waits_for_room_in_the_queue_of_connections(void **state)
{
    fill_queue_of_connections();
    (void)signal(SIGALRM, end_pause);
    alarm(1);
    assert_int_equal(received_in_order(), 0);
}

static void a_daemon_goes_on_and_gets_its_response_later(void **state)
{
    XML_AUTO xmlNode *request = xml_new("notify");

    fill_queue_of_connections();
    ipc_conn_t *conn = ipc_open(service, &counting, NULL, &(int){0});

    assert_int_equal(ipc_ask(conn, request), 0);
    kill(server, SIGCONT);
    while (events + responses < 2 && ends == 0) {
        g_main_context_iteration(NULL, TRUE);
    }
    assert_int_equal(events, 1);
    assert_int_equal(responses, 1);
    ipc_disconnect(conn);
}

static void a_daemon_learns_that_the_server_ended_before_it_accepted(void **state)
{
    ipc_conn_t *conn = ipc_open(service, &counting, NULL, &(int){0});

    assert_true(ipc_conn_alive(conn));
    end_server(SIGKILL);
    while (ends == 0) {
        g_main_context_iteration(NULL, TRUE);
    }
    assert_false(ipc_conn_alive(conn));
    ipc_disconnect(conn);
}

static attrd_queue_t *queue_of_requests(void)
{
    static const struct attrd_queue_ops ops = {
        .restarted = on_restart, .answered = on_answered, .emptied = on_emptied, .missing = on_missing};
    attrd_queue_t *queue = attrd_queue_new(service, &ops, NULL);

    for (int i = 0; i < REQUESTS; i++) {
        xmlNode *request = xml_new("update");

        xml_set_int(request, "number", i);
        attrd_queue_add(queue, request);
    }
    return queue;
}

/* The main loop delivers the first requests, and the drain the others. */
static void expect_all_in_order(attrd_queue_t *queue)
{
    kill(server, SIGCONT);
    while (received_in_order() == 0) {
        g_main_context_iteration(NULL, TRUE);
    }
    attrd_queue_drain(queue, -1);
    assert_int_equal(received_in_order(), REQUESTS);
    assert_int_equal(emptyings, 1);
    assert_int_equal(responses, REQUESTS - 1);
    assert_int_equal(ends, 0);
    attrd_queue_free(queue);
}

static void attribute_requests_outlast_a_pause(void **state)
{
    expect_all_in_order(queue_of_requests());
    assert_int_equal(restarts, 0);
}

static void attribute_requests_outlast_a_restart(void **state)
{
    attrd_queue_t *queue = queue_of_requests();

    end_server(SIGKILL);
    start_paused_server();
    expect_all_in_order(queue);
    assert_int_equal(restarts, 1);
}

#define TEST(fn) cmocka_unit_test_setup_teardown(fn, set_up, tear_down)

int main(int argc, char **argv)
{
    static const struct CMUnitTest tests[] = {
        TEST(attempts_that_are_given_up_leave_no_descriptor),
        TEST(a_command_waits_for_room_in_the_queue_of_connections),
        TEST(a_daemon_goes_on_and_gets_its_response_later),
        TEST(a_daemon_learns_that_the_server_ended_before_it_accepted),
        TEST(attribute_requests_outlast_a_pause),
        TEST(attribute_requests_outlast_a_restart),
    };

    if (argc > 1) {
        return serve(argv[1]);
    }
    if (geteuid() != 0) {
        print_message("1..0 # SKIP a client trusts no server of an ordinary user\n");
        return 0;
    }
    g_snprintf(service, sizeof(service), "quorate-test-%d", (int)getpid());
    return cmocka_run_group_tests(tests, NULL, NULL);
}
