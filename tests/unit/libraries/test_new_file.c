/* A user's file is updated although another program opens it at the worst moment. */
#include "config.h"

#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <unistd.h>

#include <cmocka.h>

#include "lib/common/daemon/new_file.h"

int real_close(int fd) __asm__("__real_close");
int disturbed_close(int fd) __asm__("__wrap_close");

static char *path;
static bool lease_was_broken;

/* To open a file signals the holder of its lease. */
int disturbed_close(int fd)
{
    if (fcntl(fd, F_GETLEASE) == F_WRLCK) {
        lease_was_broken = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC) < 0;
    }
    return real_close(fd);
}

static void a_reader_during_the_lease_ends_nothing(void **state)
{
    g_autofree char *text = NULL;

    (void)state;
    close(g_file_open_tmp("test_new_file.XXXXXX", &path, NULL));
    assert_int_equal(file_update(path, "new", 3, 0600, NULL), 0);
    assert_true(g_file_get_contents(path, &text, NULL, NULL));
    assert_int_equal(unlink(path), 0);
    g_free(path);
    assert_string_equal(text, "new");
    if (!lease_was_broken) {
        skip(); /* this file system gives none */
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_reader_during_the_lease_ends_nothing),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
