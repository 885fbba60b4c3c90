/* A file system fills up under each writer of files. With any amount of room, the writer either succeeds or
 * leaves the files as they were. With room it succeeds again. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cib/document/store.h"
#include "pengine/daemon/saved_inputs.h"
#include "tools/incidents/record.h"
#include "tools/monitor/crm_mon.h"
#include "web/web.h"

#define DISK "disk"
#define FILLER DISK "/filler"
#define CIB_TEXT                                                                                             \
    "<cib validate-with='none' admin_epoch='0' epoch='1' num_updates='0'><configuration><crm_config/>"       \
    "<nodes/><resources/><constraints/></configuration><status/></cib>"

static bool has_namespace;
static xmlNode *cib;

/* ---- the disk ---- */

static void mount_disk(void)
{
    if (!has_namespace) {
        skip();
    }
    (void)umount2(DISK, MNT_DETACH);
    assert_int_equal(mount("tmpfs", DISK, "tmpfs", 0, "nr_blocks=64"), 0);
}

static void leave_room(int pages)
{
    static const char zeros[1024];
    int fd = open(FILLER, O_WRONLY | O_CREAT | O_APPEND, 0600);

    while (write(fd, zeros, sizeof(zeros)) > 0) {
    }
    assert_int_equal(ftruncate(fd, lseek(fd, 0, SEEK_END) - (off_t)pages * getpagesize()), 0);
    close(fd);
}

static void put(const char *path, const char *text)
{
    assert_true(g_file_set_contents(path, text, -1, NULL));
}

/* "" for a file that is not there */
static char *text_of(const char *path)
{
    char *text = NULL;

    return g_file_get_contents(path, &text, NULL, NULL) ? text : g_strdup("");
}

static void expect_only_files(const char *pattern)
{
    g_autoptr(GDir) folder = g_dir_open(DISK, 0, NULL);
    g_autofree char *whole = g_strdup_printf("^(filler|%s)$", pattern);

    for (const char *name = g_dir_read_name(folder); name != NULL; name = g_dir_read_name(folder)) {
        if (!g_regex_match_simple(whole, name, 0, 0)) {
            fail_msg("%s is left behind", name);
        }
    }
}

/* path: what the writer changes; files: a pattern for all that it may leave. */
static void fill_under(bool (*writer)(void), const char *path, const char *files)
{
    g_autofree char *before = text_of(path);
    int pages = 0;

    for (leave_room(pages); !writer(); leave_room(++pages)) {
        g_autofree char *now = text_of(path);

        assert_string_equal(now, before);
        expect_only_files(files);
        assert_true(pages < 32);
    }
    g_autofree char *after = text_of(path);

    assert_true(pages > 0);
    assert_string_not_equal(after, before);
    expect_only_files(files);
}

/* ---- the writers ---- */

static bool store_cib(void)
{
    xml_set_int(cib, "epoch", xml_get_unsigned(cib, "epoch") + 1LL);
    return store_write(DISK, cib) == 0;
}

static void the_stored_cib(void **state)
{
    mount_disk();
    assert_true(store_cib());
    fill_under(store_cib, DISK "/cib.xml", "cib.xml|cib.xml.sig|cib.last|cib-\\d+.raw(.sig)?");
}

static bool change_cib_file(void)
{
    g_autofree char *description = g_strnfill(2 * (size_t)getpagesize(), 'x');
    XML_AUTO xmlNode *node = xml_parse("<node id='1' uname='one'/>", NULL);
    cib_t *client = cib_new_file(DISK "/copy.xml");

    xml_set(node, "description", description);
    assert_int_equal(cib_connect(client, "test", CIB_CHANNEL_RW), 0);
    assert_int_equal(cib_create(client, "nodes", node, 0), 0);
    int rc = cib_disconnect(client);

    cib_free(client);
    return rc == 0;
}

static void a_cib_file(void **state)
{
    mount_disk();
    put(DISK "/copy.xml", CIB_TEXT);
    fill_under(change_cib_file, DISK "/copy.xml", "copy.xml");
}

static bool save_input(void)
{
    struct saved_input input;

    saved_input_next(&input, "pe-input", -1);
    saved_input_write(&input, cib);
    saved_inputs_flush();
    g_free(input.path);
    return access(DISK "/pe-input.last", F_OK) == 0;
}

static void a_saved_input(void **state)
{
    mount_disk();
    fill_under(save_input, DISK "/pe-input.last", "pe-input-0.bz2|pe-input.last");
}

static bool write_metrics(void)
{
    return mon_write_metrics(&(struct mon_data){.cib = cib, .fencing_rc = -1}, DISK "/a.prom") == CRM_EX_OK;
}

static void the_metrics(void **state)
{
    mount_disk();
    put(DISK "/a.prom", "old 1\n");
    fill_under(write_metrics, DISK "/a.prom", "a.prom");
}

static bool record_fact(void)
{
    record_t *record = record_new(DISK);
    bool written = record_add_facts(record, "<fact at='1' kind='stack-started'/>\n");

    record_free(record);
    return written;
}

static void the_record(void **state)
{
    mount_disk();
    fill_under(record_fact, DISK "/own-facts-v13", "own-facts-v13");
}

static bool load_pair(bool named)
{
    g_autofree char *certificate = NULL;
    g_autofree char *key = NULL;

    return certificate_load(DISK "/certificate", DISK "/key", named, &certificate, &key) && *key != '\0' &&
           *certificate != '\0';
}

static bool load_certificate(void)
{
    return load_pair(false);
}

static bool load_named_certificate(void)
{
    return load_pair(true);
}

static void the_key_of_the_web_view(void **state)
{
    mount_disk();
    fill_under(load_certificate, DISK "/certificate", "key|certificate");
}

/* A mistyped name or a failed copy must not put another certificate in the place of the user's. */
static void named_files_are_made_only_as_a_pair(void **state)
{
    mount_disk();
    fill_under(load_named_certificate, DISK "/certificate", "key|certificate");
    assert_int_equal(unlink(DISK "/certificate"), 0);
    assert_false(load_named_certificate());
    expect_only_files("key");
    put(DISK "/certificate", "");
    assert_false(load_named_certificate());
    assert_int_equal(access(DISK "/key", F_OK), 0);
}

/* Release 0.6 left an empty key, or a key with an empty certificate. */
static void empty_files_are_made_again(void **state)
{
    mount_disk();
    put(DISK "/key", "");
    assert_true(load_certificate());
    g_autofree char *key = text_of(DISK "/key");

    put(DISK "/certificate", "");
    assert_true(load_certificate());
    g_autofree char *same_key = text_of(DISK "/key");

    assert_string_equal(key, same_key);
    assert_int_equal(unlink(DISK "/key"), 0);
    assert_false(load_certificate()); /* the certificate may be the user's own */
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_stored_cib),
        cmocka_unit_test(a_cib_file),
        cmocka_unit_test(a_saved_input),
        cmocka_unit_test(the_metrics),
        cmocka_unit_test(the_record),
        cmocka_unit_test(the_key_of_the_web_view),
        cmocka_unit_test(named_files_are_made_only_as_a_pair),
        cmocka_unit_test(empty_files_are_made_again),
    };
    g_autofree char *folder = g_dir_make_tmp("full-disk-XXXXXX", NULL);

    has_namespace = unshare(CLONE_NEWNS) == 0 && mount("none", "/", "none", MS_REC | MS_PRIVATE, NULL) == 0;
    g_assert_true(folder != NULL && chdir(folder) == 0 && mkdir(DISK, 0700) == 0);
    cib = xml_parse(CIB_TEXT, NULL);

    int failed = cmocka_run_group_tests(tests, NULL, NULL);

    xml_free(cib);
    (void)umount2(DISK, MNT_DETACH);
    rmdir(DISK);
    rmdir(folder);
    return failed;
}
