/* How long the fencer's client waits for a result (fencer.md §9). The test plays the connection and the
 * clock. */
#include "config.h"

#include <errno.h>
#include <poll.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "lib/common/ipc/ipc.h"
#include "lib/common/xml/xml.h"
#include "stonithd/client/stonith_client.h"

#define TIMEOUT_S 5
#define NEVER 100000
#define PENDING 1
#define WRAPS(name) __typeof__(name) own_##name __asm__("__wrap_" #name)

WRAPS(ipc_connect_within);
WRAPS(ipc_disconnect);
WRAPS(ipc_call);
WRAPS(ipc_send);
WRAPS(ipc_conn_fd);
WRAPS(ipc_conn_alive);
WRAPS(ipc_conn_dispatch);
WRAPS(g_timeout_add_full);
WRAPS(poll);
/* With _FORTIFY_SOURCE, Clang on Debian 13 calls this in the place of poll(). */
int own_checked_poll(struct pollfd *input, nfds_t count, int ms, size_t size) __asm__("__wrap___poll_chk");

static const struct course {
    unsigned result_at_s, hangs_at_s, dies_at_s;
    int rc;
    unsigned ends_at_s;
} courses[] = {
    {0, NEVER, NEVER, 0, 0},          {605, NEVER, NEVER, 0, 605}, {NEVER, 0, NEVER, -ETIME, 65},
    {NEVER, 100, NEVER, -ETIME, 185}, {NEVER, 0, 5, -ECOMM, 5},
};

static struct world {
    const struct course *course;
    const ipc_conn_ops_t *ops;
    stonith_client_t *client;
    unsigned now_s, timer_s;
    int question; /* the id of a later call that is unanswered, or 0 */
} world;

ipc_conn_t *own_ipc_connect_within(int limit_ms, const char *service, size_t buffer,
                                   const ipc_conn_ops_t *ops, void *arg, int *rc)
{
    world.ops = ops;
    *rc = 0;
    return (ipc_conn_t *)&world;
}

void own_ipc_disconnect(ipc_conn_t *conn)
{
}

int own_ipc_call(ipc_conn_t *conn, const xmlNode *msg, uint32_t flags, int timeout_ms, xmlNode **reply)
{
    assert_string_equal(xml_get(msg, "st_op"), "register");
    *reply = xml_parse("<reply st_op='register' st_clientid='c'/>", NULL);
    return 0;
}

int own_ipc_send(ipc_conn_t *conn, const xmlNode *msg, uint32_t flags)
{
    int call_id = xml_int_or(msg, "st_callid", 0);

    world.question = call_id > 1 ? call_id : 0;
    return 0;
}

int own_ipc_conn_fd(const ipc_conn_t *conn)
{
    return 0;
}

bool own_ipc_conn_alive(const ipc_conn_t *conn)
{
    return true;
}

static int call_to_answer(void)
{
    if (world.now_s >= world.course->hangs_at_s) {
        return 0;
    }
    return world.now_s >= world.course->result_at_s ? 1 : world.question;
}

int own_ipc_conn_dispatch(ipc_conn_t *conn)
{
    XML_AUTO xmlNode *reply = xml_parse("<st-reply t='stonith-ng' rc-code='0' op-status='0'/>", NULL);

    if (call_to_answer() != 0) {
        xml_set_int(reply, "st_callid", call_to_answer());
        world.question = 0;
        world.ops->event(conn, reply, world.client);
    }
    return 0;
}

guint own_g_timeout_add_full(gint priority, guint ms, GSourceFunc fn, gpointer data, GDestroyNotify notify)
{
    world.timer_s = ms / 1000;
    return g_idle_add(fn, data);
}

int own_poll(struct pollfd *input, nfds_t count, int ms)
{
    assert_true(world.now_s < NEVER);
    if (world.now_s >= world.course->dies_at_s) {
        input->revents = POLLHUP;
    } else if (call_to_answer() != 0) {
        input->revents = POLLIN;
    } else {
        world.now_s += (unsigned)ms / 1000;
    }
    return input->revents != 0;
}

int own_checked_poll(struct pollfd *input, nfds_t count, int ms, size_t size)
{
    return own_poll(input, count, ms);
}

static int call(const struct course *course, unsigned options)
{
    world = (struct world){.course = course, .client = stonith_client_new(NULL, NULL)};
    assert_int_equal(stonith_connect(world.client, "test", false), 0);
    return stonith_monitor(world.client, options, "device", TIMEOUT_S);
}

static void expect_end(int rc)
{
    assert_int_equal(rc, world.course->rc);
    assert_int_equal(world.now_s, world.course->ends_at_s);
    assert_false(g_main_context_pending(NULL));
    stonith_client_free(world.client);
}

static void a_command_waits_as_long_as_the_fencer_answers(void **state)
{
    for (size_t i = 0; i < G_N_ELEMENTS(courses); i++) {
        expect_end(call(&courses[i], ST_OPT_SYNC_CALL));
    }
}

static void on_done(stonith_client_t *client, int call_id, const fence_result_t *result, const xmlNode *data,
                    void *rc)
{
    *(int *)rc = fence_result_legacy(result);
}

static void a_daemon_waits_as_long_as_the_fencer_answers(void **state)
{
    for (const struct course *course = courses; course->dies_at_s == NEVER; course++) {
        int rc = PENDING, call_id = call(course, ST_OPT_NONE);

        stonith_on_done(world.client, call_id, &rc, on_done, NULL);
        own_ipc_conn_dispatch(NULL);
        while (rc == PENDING && world.now_s < NEVER) {
            world.now_s += world.timer_s;
            assert_true(g_main_context_iteration(NULL, FALSE));
            own_ipc_conn_dispatch(NULL);
        }
        expect_end(rc);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_command_waits_as_long_as_the_fencer_answers),
        cmocka_unit_test(a_daemon_waits_as_long_as_the_fencer_answers),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
