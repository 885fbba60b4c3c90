/* The limits on commands and devices. Filling them is slow, so they have a program of their own. */
#include "config.h"
#include "tests/unit/stonithd/fencer/shell.h"

#define LIMIT 10000

static void a_full_queue_refuses_a_command(void **state)
{
    add_device("a", "fence_plain", "");
    for (int i = 0; i <= LIMIT; i++) {
        order("");
    }
    expect(RUN("a", "off"));
    order("");
    expect("node2 hears 1/4 of a: Too many commands wait for the device\n");
}

static void a_full_table_refuses_only_new_devices(void **state)
{
    shell.effects.notify = NULL;
    for (int i = 0; i <= LIMIT; i++) {
        g_autofree char *id = g_strdup_printf("d%d", i);

        assert_int_equal(add_device(id, "fence_plain", ""), i < LIMIT);
    }
    assert_true(add_device("d0", "fence_plain", "ip=2"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_full_queue_refuses_a_command),
        TEST(a_full_table_refuses_only_new_devices),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
