/* Requests wait for the fencer's first copy of the CIB, so the daemon must end if it cannot get one. The test
 * plays the CIB's client library. */
#include "config.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <cmocka.h>

#include "cib/cib_client.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/results.h"
#include "lib/common/xml/xml.h"
#include "stonithd/daemon/fenced.h"

#define RUNS_ON (-1)
#define WRAPS(name) __typeof__(name) own_##name __asm__("__wrap_" #name)

WRAPS(cib_connect);
WRAPS(cib_attach);
WRAPS(cib_subscribe);
WRAPS(cib_send);
WRAPS(daemon_exit);
WRAPS(fencer_expect_configuration);
WRAPS(fencer_configure);

/* A read is two calls: for the root, and for the configuration. */
enum flaw { NO_FLAW, CANNOT_SEND, ROOT_FAILS, CONFIGURATION_FAILS, FLAWS };

fenced_t fenced;

static struct {
    enum flaw flaw;
    cib_done_fn calls[2];
    unsigned call_count, copies;
    cib_notify_fn on_change;
    bool is_expected;
    jmp_buf end;
    int status;
} world;

void fenced_quit(int status)
{
    fail_msg("the connection is not lost");
}

int own_cib_connect(cib_t *cib, const char *name, enum cib_channel channel)
{
    return 0;
}

int own_cib_attach(cib_t *cib)
{
    return 0;
}

int own_cib_subscribe(cib_t *cib, const char *event, cib_notify_fn fn, void *arg)
{
    world.on_change = fn;
    return 0;
}

int own_cib_send(cib_t *cib, const char *op, const char *host, const char *section, const xmlNode *data,
                 uint32_t options, unsigned timeout, cib_done_fn done, void *arg, void (*free_arg)(void *))
{
    if (world.flaw == CANNOT_SEND) {
        return -ENOTCONN;
    }
    assert_true(timeout > 0 && world.call_count < 2);
    world.calls[world.call_count++] = done;
    return 1;
}

void own_daemon_exit(crm_exit_t status)
{
    world.status = (int)status;
    longjmp(world.end, 1);
}

void own_fencer_expect_configuration(fencer_t *f)
{
    world.is_expected = true;
}

void own_fencer_configure(fencer_t *f, xmlNode *cib, struct iso_now now)
{
    world.copies++;
}

static void answer_calls(xmlNode *output)
{
    for (unsigned i = 0; i < world.call_count; i++) {
        bool fails = world.flaw == (i == 0 ? ROOT_FAILS : CONFIGURATION_FAILS);

        world.calls[i](NULL, 1, fails ? -ETIME : 0, fails ? NULL : output, NULL);
    }
}

/* The first read, or one after a change. Returns the daemon's exit status. */
static int read_cib(enum flaw flaw)
{
    xmlNode *any = xml_parse("<any cib_rc='0'/>", NULL);

    world.flaw = flaw;
    world.call_count = 0;
    world.status = RUNS_ON;
    if (setjmp(world.end) == 0) {
        if (world.on_change == NULL) {
            assert_int_equal(fenced_cib_start(), 0);
        } else {
            world.on_change(NULL, CIB_NOTIFY_DIFF, any, NULL);
        }
        answer_calls(any);
    }
    xml_free(any);
    return world.status;
}

static void disconnect(void)
{
    fenced_cib_stop();
    xml_free(g_steal_pointer(&fenced.cib));
    memset(&world, 0, sizeof(world));
}

/* After this status pacemakerd starts another fencer. */
static void a_failed_first_read_ends_the_fencer(void **state)
{
    for (enum flaw flaw = CANNOT_SEND; flaw < FLAWS; flaw++) {
        assert_int_equal(read_cib(flaw), CRM_EX_OK);
        assert_true(world.is_expected);
        assert_int_equal(world.copies, 0);
        disconnect();
    }
}

static void after_a_later_one_it_keeps_its_copy(void **state)
{
    assert_int_equal(read_cib(NO_FLAW), RUNS_ON);
    for (enum flaw flaw = CANNOT_SEND; flaw < FLAWS; flaw++) {
        assert_int_equal(read_cib(flaw), RUNS_ON);
        assert_non_null(fenced.cib);
    }
    assert_int_equal(read_cib(NO_FLAW), RUNS_ON);
    assert_int_equal(world.copies, 2);
    disconnect();
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_failed_first_read_ends_the_fencer),
        cmocka_unit_test(after_a_later_one_it_keeps_its_copy),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
