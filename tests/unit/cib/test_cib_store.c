/* The CIB on disk: what is found again after writes, damage and interruptions. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>
#include <glib.h>
#include <glib/gstdio.h>
#include "cib/document/store.h"
#include "cib/document/version.h"
#include "lib/common/results.h"

static char dir[64];
/* The names that end so cannot be made, by a rename or a link. NULL: all can. */
static const char *refused_ending;

static char *in_dir(const char *name)
{
    return g_strdup_printf("%s/%s", dir, name);
}

static int setup(void **state)
{
    (void)state;
    refused_ending = NULL;
    strcpy(dir, "/tmp/test-cib-store.XXXXXX");
    return mkdtemp(dir) == NULL;
}

static int teardown(void **state)
{
    GDir *stream = g_dir_open(dir, 0, NULL);
    const char *name;

    (void)state;
    while ((name = g_dir_read_name(stream)) != NULL) {
        char *path = in_dir(name);

        unlink(path);
        g_free(path);
    }
    g_dir_close(stream);
    return rmdir(dir);
}

static void write_epoch(long long epoch)
{
    XML_AUTO xmlNode *cib = cib_empty(epoch);

    xml_set(xml_first(cib, "status"), "noise", "x");
    assert_int_equal(store_write(dir, cib), 0);
}

/* Epoch of what a start finds, -1 for nothing. */
static long long loaded_epoch(void)
{
    xmlNode *cib;
    long long epoch = -1;

    assert_int_equal(store_load(dir, &cib), 0);
    if (cib != NULL) {
        epoch = cib_version_of(cib, -1).epoch;
    }
    xml_free(cib);
    return epoch;
}

static void put(const char *name, const char *text)
{
    char *path = in_dir(name);

    assert_true(g_file_set_contents(path, text, -1, NULL));
    g_free(path);
}

static char *get(const char *name)
{
    char *path = in_dir(name), *text = NULL;

    g_file_get_contents(path, &text, NULL, NULL);
    g_free(path);
    return text;
}

static bool exists_like(const char *prefix)
{
    GDir *stream = g_dir_open(dir, 0, NULL);
    const char *name;
    bool found = false;

    while ((name = g_dir_read_name(stream)) != NULL) {
        found = found || g_str_has_prefix(name, prefix);
    }
    g_dir_close(stream);
    return found;
}

static void test_nothing_there(void **state)
{
    (void)state;
    assert_int_equal(loaded_epoch(), -1);
}

static void test_file_and_signature(void **state)
{
    char *path = in_dir("cib.xml"), *text, *signature, *digest;
    XML_AUTO xmlNode *cib = NULL;
    struct stat info;

    (void)state;
    write_epoch(3);
    text = get("cib.xml");
    signature = get("cib.xml.sig");
    assert_null(strstr(text, "<status"));
    assert_non_null(strstr(text, "num_updates=\"0\""));
    assert_non_null(strstr(text, "cib-last-written=\""));
    assert_int_equal(strlen(signature), 32);
    assert_int_equal(store_read(path, &cib), 0);
    digest = xml_digest_v1(cib, false, false, SPELLING_2_1_5);
    assert_string_equal(digest, signature);
    assert_int_equal(stat(path, &info), 0);
    assert_int_equal(info.st_mode & 0777, 0600);
    free(digest);
    g_free(signature);
    g_free(text);
    g_free(path);
}

/* No room for the new file: tried again and again, it must not take the places of the earlier versions. */
static void test_failed_write(void **state)
{
    XML_AUTO xmlNode *cib = cib_empty(4);
    struct rlimit before, none;
    char *last;

    (void)state;
    write_epoch(1);
    write_epoch(2);
    assert_int_equal(getrlimit(RLIMIT_FSIZE, &before), 0);
    none = before;
    none.rlim_cur = 10;
    signal(SIGXFSZ, SIG_IGN);
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &none), 0);
    for (int i = 0; i < 3; i++) {
        assert_int_equal(store_write(dir, cib), -PCMK_ERR_CIB_SAVE);
    }
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &before), 0);
    signal(SIGXFSZ, SIG_DFL);
    last = get("cib.last");
    assert_string_equal(last, "2");
    g_free(last);
    assert_int_equal(loaded_epoch(), 2);
}

static void test_earlier_versions_are_kept(void **state)
{
    char *last;

    (void)state;
    for (int i = 0; i < 103; i++) {
        write_epoch(i);
    }
    last = get("cib.last");
    assert_string_equal(last, "3");
    g_free(last);
    assert_true(exists_like("cib-99.raw"));
    assert_false(exists_like("cib-100.raw"));
    put("cib.xml", "");
    assert_int_equal(loaded_epoch(), 101);
}

static void test_damaged_file_is_set_aside(void **state)
{
    static const char *const damages[] = {
        "", "not xml at all", "<cib epoch='9'>", "<cib epoch='9' admin_epoch='0' num_updates='0'/>",
        "<cib><configuration></cib>",
    };

    (void)state;
    for (size_t i = 0; i < G_N_ELEMENTS(damages); i++) {
        write_epoch(1);
        write_epoch(2);
        put("cib.xml", damages[i]);
        assert_int_equal(loaded_epoch(), 1);
        assert_true(exists_like("cib.auto."));
        assert_false(exists_like("cib.xml"));
    }
}

static void expect_no_start(void)
{
    g_autofree char *before = get("cib.xml");
    xmlNode *cib;

    for (int i = 0; i < 2; i++) {
        g_autofree char *after = NULL;

        assert_int_equal(store_load(dir, &cib), -PCMK_ERR_CIB_MODIFIED);
        assert_null(cib);
        after = get("cib.xml");
        assert_string_equal(before, after);
    }
}

static void edit(const char *old, const char *fresh)
{
    g_autofree char *text = get("cib.xml");
    g_autoptr(GString) edited = g_string_new(text);

    assert_int_equal(g_string_replace(edited, old, fresh, 1), 1);
    put("cib.xml", edited->str);
}

static void test_damaged_signature(void **state)
{
    g_autofree char *signature = in_dir("cib.xml.sig");

    (void)state;
    write_epoch(1);
    write_epoch(2);
    put("cib.xml.sig", "00000000000000000000000000000000");
    expect_no_start();
    unlink(signature);
    assert_int_equal(loaded_epoch(), 2);
}

static void an_edited_file_is_not_replaced_by_an_older_one(void **state)
{
    (void)state;
    write_epoch(1);
    write_epoch(2);
    edit("epoch=\"2\"", "epoch=\"3\"");
    expect_no_start();
}

/* Two writes in one second make equal files, so the signature is also that of the newest backup. */
static void an_edited_file_is_not_replaced_by_what_it_was(void **state)
{
    g_autofree char *text = NULL, *signature = NULL;

    (void)state;
    write_epoch(2);
    text = get("cib.xml");
    signature = get("cib.xml.sig");
    put("cib-1.raw", text);
    put("cib-1.raw.sig", signature);
    edit("epoch=\"2\"", "epoch=\"3\"");
    expect_no_start();
}

static void a_truncated_file_is_damage(void **state)
{
    (void)state;
    write_epoch(1);
    write_epoch(2);
    g_autofree char *text = get("cib.xml");

    edit(strstr(text, "<constraints/>"), "");
    assert_int_equal(loaded_epoch(), 1);
}

#define AWKWARD "the shop's\tZo\xc3\xab \"x\"\n"

static xmlNode *awkward_cib(long long epoch)
{
    xmlNode *cib = cib_empty(epoch);

    xml_set(xml_add(xml_find_below(cib, "nodes", 2), "node"), "description", AWKWARD);
    return cib;
}

#define STAMP "4 4 majority 7 6 2 6 2 1f 2e"

static void write_awkward(long long epoch)
{
    XML_AUTO xmlNode *cib = awkward_cib(epoch), *loaded = NULL;
    g_autofree char *stamp = NULL;

    assert_int_equal(store_write_stamped(dir, cib, STAMP), 0);
    assert_int_equal(store_load(dir, &loaded), 0);
    assert_string_equal(xml_get(xml_find_below(loaded, "node", 3), "description"), AWKWARD);
    stamp = store_stamp(dir);
    assert_string_equal(stamp, STAMP);
}

/* As Pacemaker 2.1.5 and earlier releases of Quorate sign, and as Pacemaker 3.0 does. */
static void both_spellings_open_and_move_into_the_file(void **state)
{
    (void)state;
    for (enum spelling spelling = SPELLING_2_1_5; spelling <= SPELLING_2_1_8; spelling++) {
        XML_AUTO xmlNode *cib = awkward_cib(5);
        g_autofree char *text = xml_text_pretty(cib), *digest = xml_digest_v1(cib, false, false, spelling);

        put("cib.xml", text);
        put("cib.xml.sig", digest);
        assert_int_equal(loaded_epoch(), 5);
        write_awkward(6);
        assert_false(exists_like("cib.xml.sig"));
        put("cib.xml", "");
        assert_int_equal(loaded_epoch(), 5);
    }
    write_awkward(7);
    write_epoch(8);
    assert_true(exists_like("cib.xml.sig"));
    assert_int_equal(loaded_epoch(), 8);
}

static void the_signature_in_the_file_protects_it(void **state)
{
    XML_AUTO xmlNode *cib = cib_empty(5);

    (void)state;
    write_awkward(1);
    write_awkward(2);
    edit("shop", "ship");
    assert_int_equal(store_write(dir, cib), -PCMK_ERR_CIB_MODIFIED);
    expect_no_start();
    edit("<!-- signature ", "<!-- ");
    assert_int_equal(loaded_epoch(), 2);
}

static void expect_stored_mark(xmlNode *cib, const char *mark)
{
    XML_AUTO xmlNode *loaded = NULL;

    assert_int_equal(store_write(dir, cib), 0);
    assert_int_equal(store_load(dir, &loaded), 0);
    assert_string_equal(xml_get(loaded, "crm_feature_set"), mark);
}

static void the_stored_mark_is_low_unless_the_meaning_needs_it(void **state)
{
    XML_AUTO xmlNode *cib = cib_empty(5);

    (void)state;
    xml_set(cib, "crm_feature_set", "3.20.1");
    expect_stored_mark(cib, "3.16.1");
    xml_set(xml_add(xml_find_below(cib, "constraints", 2), "rule"), "score-attribute", "a");
    expect_stored_mark(cib, "3.20.1");
}

static void test_damaged_backups_are_skipped(void **state)
{
    (void)state;
    write_epoch(1);
    write_epoch(2);
    write_epoch(3);
    put("cib.xml", "x");
    put("cib-2.raw", "<cib");
    assert_int_equal(loaded_epoch(), 1);
}

static void test_missing_signature_is_accepted(void **state)
{
    char *path = in_dir("cib.xml.sig");

    (void)state;
    write_epoch(4);
    unlink(path);
    g_free(path);
    assert_int_equal(loaded_epoch(), 4);
}

static void test_file_changed_by_hand_is_not_overwritten(void **state)
{
    const char *by_hand = "<cib epoch=\"77\" admin_epoch=\"0\" num_updates=\"0\"/>\n";
    XML_AUTO xmlNode *cib = cib_empty(5);
    char *text;

    (void)state;
    write_epoch(4);
    put("cib.xml", by_hand);
    assert_int_equal(store_write(dir, cib), -PCMK_ERR_CIB_MODIFIED);
    text = get("cib.xml");
    assert_string_equal(text, by_hand);
    g_free(text);
}

static void test_left_over_temporary_files(void **state)
{
    (void)state;
    write_epoch(1);
    put(".cib.new-aB3xYz", "<cib epoch=");
    put("cib.aB3xYz", "<cib epoch=");
    put("cib.backup", "<cib/>");
    assert_int_equal(loaded_epoch(), 1);
    assert_false(exists_like(".cib.new-"));
    assert_true(exists_like("cib.aB3xYz"));
    assert_true(exists_like("cib.backup"));
}

/* Power failed between the renames of the file and of its signature. */
static void cut_write_between_renames(const char *temporary_name)
{
    char *old_signature, *new_signature;

    write_epoch(1);
    old_signature = get("cib.xml.sig");
    write_epoch(2);
    new_signature = get("cib.xml.sig");
    put("cib.xml.sig", old_signature);
    put(temporary_name, new_signature);
    assert_int_equal(loaded_epoch(), 2);
    assert_int_equal(loaded_epoch(), 2);
    assert_false(exists_like(".cib.new-"));
    assert_false(exists_like("cib.auto."));
    g_free(old_signature);
    g_free(new_signature);
}

static void test_write_cut_between_renames(void **state)
{
    (void)state;
    cut_write_between_renames(".cib.new-Q1w2E3");
    cut_write_between_renames("cib.Q1w2E3"); /* of an earlier release */
    assert_true(exists_like("cib.Q1w2E3"));
}

static void test_write_cut_and_new_signature_lost(void **state)
{
    char *old_signature;

    (void)state;
    write_epoch(1);
    old_signature = get("cib.xml.sig");
    write_epoch(2);
    put("cib.xml.sig", old_signature);
    g_free(old_signature);
    expect_no_start();
}

/* The second rename reached the disk, and the first did not. */
static void test_write_cut_with_only_the_new_signature(void **state)
{
    g_autofree char *old = NULL;

    (void)state;
    write_epoch(1);
    old = get("cib.xml");
    write_epoch(2);
    put("cib.xml", old);
    assert_int_equal(loaded_epoch(), 1);
}

/* The writer is killed at any moment: the start finds the old or the new version, and the next write
 * works. */
static void test_writer_killed_at_any_moment(void **state)
{
    long long epoch = 1;

    (void)state;
    write_epoch(epoch);
    for (unsigned i = 0; i < 60; i++) {
        long long found;
        pid_t pid = fork();

        assert_true(pid >= 0);
        if (pid == 0) {
            XML_AUTO xmlNode *cib = i % 2 == 0 ? cib_empty(epoch + 1) : awkward_cib(epoch + 1);

            _exit(store_write(dir, cib) != 0);
        }
        g_usleep(i * 37);
        kill(pid, SIGKILL);
        assert_int_equal(waitpid(pid, NULL, 0), pid);
        found = loaded_epoch();
        assert_true(found == epoch || found == epoch + 1);
        epoch = found + 1;
        (i % 4 < 2 ? write_epoch : write_awkward)(epoch);
        assert_int_equal(loaded_epoch(), epoch);
    }
}

static void test_directory_missing(void **state)
{
    XML_AUTO xmlNode *cib = cib_empty(1);
    xmlNode *loaded;

    (void)state;
    assert_int_equal(store_load("/nonexistent/cib", &loaded), -EACCES);
    assert_null(loaded);
    assert_true(store_write("/nonexistent/cib", cib) < 0);
}

/* The comments with which earlier versions followed the document say nothing any more. */
static void a_file_with_a_ring_or_a_lineage_opens_and_gets_a_stamp(void **state)
{
    XML_AUTO xmlNode *cib = NULL;
    g_autofree char *file = in_dir("cib.xml"), *signature = in_dir("cib.xml.sig");
    g_autofree char *text = NULL, *digest = NULL, *earlier = NULL, *stamp = NULL;

    (void)state;
    write_epoch(6);
    assert_true(g_file_get_contents(file, &text, NULL, NULL));
    assert_true(g_file_get_contents(signature, &digest, NULL, NULL));
    earlier = g_strdup_printf("%s<!-- last changed in ring 12 -->\n"
                              "<!-- lineage of %s: 0123456789abcdef+ -->\n",
                              text, digest);
    assert_true(g_file_set_contents(file, earlier, -1, NULL));
    assert_int_equal(store_load(dir, &cib), 0);
    assert_null(store_stamp(dir));
    assert_int_equal(store_write_stamped(dir, cib, STAMP), 0);
    assert_int_equal(loaded_epoch(), 6);
    stamp = store_stamp(dir);
    assert_string_equal(stamp, STAMP);
}

static void a_new_stamp_alone_makes_no_backup(void **state)
{
    XML_AUTO xmlNode *cib = cib_empty(7);
    g_autofree char *last = NULL, *stamp = NULL;

    (void)state;
    assert_int_equal(store_write_stamped(dir, cib, "before"), 0);
    assert_int_equal(store_write_stamped(dir, cib, STAMP), 0);
    last = get("cib.last");
    stamp = store_stamp(dir);
    assert_string_equal(last, "1");
    assert_string_equal(stamp, STAMP);
}

/* Takes the place of the C library's. The two files wait for each other here, so a write that syncs them one
 * after the other would fail. */
static struct {
    bool watched;
    int error;
    gint files, folders;
} syncs;

int fsync(int fd)
{
    gint64 limit = g_get_monotonic_time() + 60 * G_TIME_SPAN_SECOND;
    struct stat info;

    if (syncs.watched && fstat(fd, &info) == 0) {
        g_atomic_int_inc(S_ISDIR(info.st_mode) ? &syncs.folders : &syncs.files);
    }
    while (syncs.watched && g_atomic_int_get(&syncs.files) < 2) {
        if (g_get_monotonic_time() > limit) {
            errno = EIO;
            return -1;
        }
        g_usleep(1000);
    }
    errno = syncs.error;
    return syncs.error != 0 ? -1 : 0;
}

static void a_write_takes_two_syncs_in_a_row(void **state)
{
    (void)state;
    write_epoch(1);
    syncs.watched = true;
    write_epoch(2);
    syncs.watched = false;
    assert_int_equal(syncs.files, 2);
    assert_int_equal(syncs.folders, 1);
}

static void the_stamp_holds_until_the_file_is_edited(void **state)
{
    XML_AUTO xmlNode *cib = cib_empty(7);
    g_autofree char *file = in_dir("cib.xml"), *signature = in_dir("cib.xml.sig");
    g_autofree char *stamp = NULL, *text = NULL;

    (void)state;
    assert_null(store_stamp(dir));
    write_epoch(6);
    assert_null(store_stamp(dir));
    assert_int_equal(store_write_stamped(dir, cib, STAMP), 0);
    assert_int_equal(loaded_epoch(), 7);
    stamp = store_stamp(dir);
    assert_string_equal(stamp, STAMP);

    assert_true(g_file_get_contents(file, &text, NULL, NULL));
    strstr(text, " epoch=\"7")[strlen(" epoch=\"")] = '9';
    assert_true(g_file_set_contents(file, text, -1, NULL));
    assert_int_equal(unlink(signature), 0);
    assert_int_equal(loaded_epoch(), 9);
    assert_null(store_stamp(dir));
}

static void the_last_replaced_configurations_are_kept(void **state)
{
    XML_AUTO xmlNode *loaded = NULL, *empty = cib_empty(1);
    g_autofree char *nowhere = NULL;

    (void)state;
    for (int epoch = 0; epoch < STORE_REPLACED + 2; epoch++) {
        XML_AUTO xmlNode *cib = cib_empty(epoch), *kept = NULL;
        g_autofree char *expected = g_strdup_printf("%s/cib.replaced.%d.xml", dir, epoch % STORE_REPLACED);
        g_autofree char *path = NULL;

        assert_int_equal(store_keep_replaced(dir, cib, &path), 0);
        assert_string_equal(path, expected);
        assert_int_equal(store_read(path, &kept), 0);
        assert_int_equal(cib_version_of(kept, -1).epoch, epoch);
    }
    assert_int_equal(store_load(dir, &loaded), 0);
    assert_null(loaded);            /* they are no backups */
    assert_int_equal(store_keep_replaced("/nonexistent/cib", empty, &nowhere), -ENOENT);
}

/* ---- disks that fail in part ---- */

static bool is_refused(const char *path)
{
    errno = EIO;
    return refused_ending != NULL && g_str_has_suffix(path, refused_ending);
}

int rename(const char *from, const char *to)
{
    return is_refused(to) ? -1 : renameat(AT_FDCWD, from, AT_FDCWD, to);
}

int link(const char *from, const char *to)
{
    return is_refused(to) ? -1 : linkat(AT_FDCWD, from, AT_FDCWD, to, 0);
}

static void a_sync_on_a_disk_that_has_turned_read_only_is_a_failure(void **state)
{
    XML_AUTO xmlNode *cib = cib_empty(2);

    write_epoch(1);
    syncs.error = EROFS;

    int rc = store_write(dir, cib);

    syncs.error = 0;
    assert_int_equal(rc, -PCMK_ERR_CIB_SAVE);
}

static void no_backup_and_no_counter_hinders_a_write(void **state)
{
    g_autofree char *counter = in_dir("cib.last"), *of_replaced = in_dir("cib.replaced.last"), *path = NULL;
    XML_AUTO xmlNode *cib = cib_empty(1);

    assert_int_equal(mkdir(counter, 0700) | mkdir(of_replaced, 0700), 0);
    write_epoch(1);
    write_epoch(2);
    assert_int_equal(store_keep_replaced(dir, cib, &path), 0);
    assert_int_equal(rmdir(counter) | rmdir(of_replaced), 0);
    refused_ending = ".raw";
    write_epoch(3);
    refused_ending = ".raw.sig";
    write_epoch(4);
    assert_int_equal(loaded_epoch(), 4);
}

static void a_signature_that_cannot_be_renamed_neither_stops_a_start_nor_later_writes(void **state)
{
    XML_AUTO xmlNode *cib = cib_empty(2);

    for (int restarts = 0; restarts < 2; restarts++) {
        write_epoch(1);
        refused_ending = "cib.xml.sig";
        assert_int_equal(store_write_stamped(dir, cib, "mine"), -PCMK_ERR_CIB_SAVE);
        assert_int_equal(store_write_stamped(dir, cib, "mine"), -PCMK_ERR_CIB_SAVE);
        for (int i = 0; i < 2 * restarts; i++) {
            g_autofree char *stamp = store_stamp(dir);

            assert_string_equal(stamp, "mine");
            assert_int_equal(loaded_epoch(), 2);
        }
        refused_ending = NULL;
        write_epoch(3);
        assert_false(exists_like(".cib.new-"));
        assert_int_equal(loaded_epoch(), 3);
    }
}

static void a_write_sets_a_damaged_file_aside(void **state)
{
    write_epoch(1);
    put("cib.xml", "<cib epoch=");
    write_epoch(2);
    assert_true(exists_like("cib.auto."));
    assert_int_equal(loaded_epoch(), 2);
}

/* Nothing could show that what the parser saves of the file is too little. */
static void a_truncated_file_with_an_unreadable_signature_is_damage(void **state)
{
    g_autofree char *signature = in_dir("cib.xml.sig");

    write_epoch(1);
    write_epoch(2);
    put("cib.xml", "<cib epoch='2'><configuration><crm_config/><nodes/><resources/><constraints>");
    assert_int_equal(unlink(signature) | symlink("/dev/null", signature), 0);
    assert_int_equal(loaded_epoch(), 1);
    assert_true(exists_like("cib.auto."));
}

#define store_test(function) cmocka_unit_test_setup_teardown(function, setup, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        store_test(test_nothing_there),
        store_test(test_file_and_signature),
        store_test(test_failed_write),
        store_test(test_earlier_versions_are_kept),
        store_test(test_damaged_file_is_set_aside),
        store_test(test_damaged_signature),
        store_test(an_edited_file_is_not_replaced_by_an_older_one),
        store_test(an_edited_file_is_not_replaced_by_what_it_was),
        store_test(a_truncated_file_is_damage),
        store_test(both_spellings_open_and_move_into_the_file),
        store_test(the_signature_in_the_file_protects_it),
        store_test(the_stored_mark_is_low_unless_the_meaning_needs_it),
        store_test(test_write_cut_with_only_the_new_signature),
        store_test(test_damaged_backups_are_skipped),
        store_test(test_missing_signature_is_accepted),
        store_test(test_file_changed_by_hand_is_not_overwritten),
        store_test(test_left_over_temporary_files),
        store_test(test_write_cut_between_renames),
        store_test(test_write_cut_and_new_signature_lost),
        store_test(test_writer_killed_at_any_moment),
        store_test(a_file_with_a_ring_or_a_lineage_opens_and_gets_a_stamp),
        store_test(the_stamp_holds_until_the_file_is_edited),
        store_test(a_new_stamp_alone_makes_no_backup),
        store_test(a_write_takes_two_syncs_in_a_row),
        store_test(the_last_replaced_configurations_are_kept),
        store_test(test_directory_missing),
        store_test(a_sync_on_a_disk_that_has_turned_read_only_is_a_failure),
        store_test(no_backup_and_no_counter_hinders_a_write),
        store_test(a_signature_that_cannot_be_renamed_neither_stops_a_start_nor_later_writes),
        store_test(a_write_sets_a_damaged_file_aside),
        store_test(a_truncated_file_with_an_unreadable_signature_is_damage),
    };

    return cmocka_run_group_tests_name("cib store", tests, NULL, NULL);
}
