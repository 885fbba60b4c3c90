/* The scheduler's saved inputs reach the disk, and saving one waits for that only behind too many others. */
#include "config.h"

#include <glib.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#include "lib/common/xml/input.h"
#include "lib/common/xml/xml.h"
#include "pengine/daemon/saved_inputs.h"

#define LIMIT 11 /* files of the series */

struct sync {
    ino_t file;
    off_t size;
};

static GAsyncQueue *syncs; /* struct sync: those that have begun */
static GMutex disk;        /* the test holds it to stall the disk */
static GThread *scheduler;

int fsync(int fd)
{
    struct sync *sync = g_new0(struct sync, 1);
    struct stat st;

    g_assert_true(g_thread_self() != scheduler);
    g_assert_true(fstat(fd, &st) == 0);
    *sync = (struct sync){st.st_ino, st.st_size};
    g_async_queue_push(syncs, sync);
    g_mutex_lock(&disk);
    g_mutex_unlock(&disk);
    return 0;
}

static void save(void)
{
    XML_AUTO xmlNode *cib = xml_new("cib");
    struct saved_input input;

    saved_input_next(&input, "pe-input", LIMIT);
    saved_input_write(&input, cib);
    g_free(input.path);
}

/* The next sync is of that file, when it was complete. path NULL: of a file that is replaced by now. */
static void expect_sync(const char *path)
{
    g_autofree struct sync *sync = g_async_queue_try_pop(syncs);
    struct stat st;

    assert_non_null(sync);
    if (sync != NULL && path != NULL) {
        assert_int_equal(stat(path, &st), 0);
        assert_true(sync->file == st.st_ino && (S_ISDIR(st.st_mode) || sync->size == st.st_size));
    }
}

static void expect_syncs(const char *input, const char *number)
{
    expect_sync(input);
    expect_sync(".");
    expect_sync(number);
    expect_sync(".");
}

static void expect_synced_input(const char *path)
{
    saved_inputs_flush();
    expect_syncs(path, "pe-input.last");
}

/* Two inputs fill the queue. */
static void the_scheduler_waits_only_for_a_full_queue(void **state)
{
    g_mutex_lock(&disk);
    save();
    save();
    assert_int_not_equal(access("pe-input-0.bz2", F_OK), 0);
    g_mutex_unlock(&disk);
    save();
    assert_int_equal(access("pe-input-0.bz2", F_OK), 0);
    saved_inputs_flush();
    expect_syncs("pe-input-0.bz2", NULL);
    expect_syncs("pe-input-1.bz2", NULL);
    expect_syncs("pe-input-2.bz2", "pe-input.last");
}

static void a_series_starts_again_at_its_limit(void **state)
{
    g_autofree char *number = NULL;

    assert_true(g_file_set_contents_full("pe-input.last", "10", -1, G_FILE_SET_CONTENTS_NONE, 0600, NULL));
    save();
    expect_synced_input("pe-input-10.bz2");
    assert_true(g_file_get_contents("pe-input.last", &number, NULL, NULL));
    assert_string_equal(number, "0");
}

static void a_saved_input_opens(void **state)
{
    save();
    expect_synced_input("pe-input-0.bz2");
    g_autofree char *text = input_read_file("pe-input-0.bz2");

    assert_string_equal(text, "<cib/>\n");
}

/* That release joined separately compressed blocks into one stream. The file has 300 padded lines. */
static void an_input_of_release_0_5_opens(void **state)
{
    g_autofree char *text = input_read_file(SPLICED_INPUT);
    XML_AUTO xmlNode *cib = xml_parse(text, NULL);

    assert_int_equal(xmlChildElementCount(cib), 300);
}

int main(void)
{
    static const char *const files[] = {"pe-input-0.bz2", "pe-input-1.bz2", "pe-input-2.bz2",
                                        "pe-input-10.bz2", "pe-input.last"};
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_scheduler_waits_only_for_a_full_queue),
        cmocka_unit_test(a_series_starts_again_at_its_limit),
        cmocka_unit_test(a_saved_input_opens),
        cmocka_unit_test(an_input_of_release_0_5_opens),
    };
    g_autofree char *folder = g_dir_make_tmp("saved-inputs-XXXXXX", NULL);

    g_assert_true(folder != NULL && chdir(folder) == 0);
    syncs = g_async_queue_new();
    scheduler = g_thread_self();

    int failed = cmocka_run_group_tests(tests, NULL, NULL);

    for (size_t i = 0; i < G_N_ELEMENTS(files); i++) {
        unlink(files[i]);
    }
    rmdir(folder);
    return failed;
}
