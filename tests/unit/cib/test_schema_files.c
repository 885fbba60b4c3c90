/* A remote node that lacks the newest schemas gets them from its cluster, and refuses what is no schema. */
#include "config.h"

#include <errno.h>
#include <glib.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#include "cib/schema/schema.h"
#include "cib/schema/schema_files.h"

static char *work, *installed, *fetched;

static void put(const char *folder, const char *file)
{
    g_autofree char *path = g_build_filename(folder, file, NULL);

    assert_int_equal(g_mkdir_with_parents(folder, 0700), 0);
    assert_true(g_file_set_contents(path, "", -1, NULL));
}

static bool has(const char *folder, const char *file)
{
    g_autofree char *path = g_build_filename(folder, file, NULL);

    return access(path, F_OK) == 0;
}

static void remove_folder(const char *folder)
{
    g_autoptr(GDir) dir = g_dir_open(folder, 0, NULL);
    const char *file;

    while (dir != NULL && (file = g_dir_read_name(dir)) != NULL) {
        g_autofree char *path = g_build_filename(folder, file, NULL);

        unlink(path);
    }
    rmdir(folder);
}

static void use_schemas(const char *folder)
{
    setenv("PCMK_schema_directory", folder, 1);
    schema_cleanup();
}

static int set_up(void **state)
{
    work = g_dir_make_tmp(NULL, NULL);
    fetched = g_build_filename(work, "fetched", NULL);
    setenv("PCMK_remote_schema_directory", fetched, 1);
    use_schemas(installed);
    return 0;
}

static int tear_down(void **state)
{
    remove_folder(fetched);
    remove_folder(work);
    g_free(fetched);
    g_free(work);
    schema_cleanup();
    return 0;
}

static int validate(const char *resources)
{
    g_autofree char *text = g_strdup_printf(
        "<cib validate-with='pacemaker-4.0' epoch='1' num_updates='0' admin_epoch='0'><configuration>"
        "<crm_config/><nodes/><resources>%s</resources><constraints/></configuration><status/></cib>",
        resources);
    XML_AUTO xmlNode *cib = xml_parse(text, NULL);

    return schema_validate(cib, NULL, NULL);
}

static void an_older_node_validates_with_what_it_fetched(void **state)
{
    XML_AUTO xmlNode *answer = schema_files_after("pacemaker-3.9", "pacemaker-4.0");
    g_autofree char *wire = xml_text(answer);
    XML_AUTO xmlNode *received = xml_parse(wire, NULL);

    assert_string_equal(xml_get(xml_first(received, "schema"), "version"), "pacemaker-3.10.rng");
    put(work, "pacemaker-3.9.rng");
    put(fetched, "pacemaker-9.0.rng");
    put(fetched, "notes");
    use_schemas(work);
    assert_int_not_equal(validate(""), 0);
    assert_int_equal(schema_files_store(received), 2);
    assert_false(has(fetched, "pacemaker-9.0.rng"));
    assert_true(has(fetched, "notes"));
    use_schemas(work);
    assert_int_equal(validate("<primitive id='a' class='lsb' type='a'/>"), 0);
    assert_int_not_equal(validate("<nonsense/>"), 0);
    assert_string_equal(schema_files_newest(), "pacemaker-3.9");
}

static void a_node_that_lacks_nothing_gets_nothing(void **state)
{
    XML_AUTO xmlNode *same = schema_files_after(schema_files_newest(), "pacemaker-4.0");
    XML_AUTO xmlNode *newer = schema_files_after("pacemaker-99.0", "pacemaker-4.0");

    assert_true(same != NULL && same->children == NULL);
    assert_true(newer != NULL && newer->children == NULL);
    assert_null(schema_files_after(NULL, "pacemaker-4.0"));
    assert_null(schema_files_after("none", "pacemaker-4.0"));
}

static void a_major_version_is_sent_only_when_the_cib_has_reached_it(void **state)
{
    static const char *const cases[][3] = {
        /* the node's newest, the CIB's, and what is sent */
        {"pacemaker-3.10", "pacemaker-3.7", ""},
        {"pacemaker-3.10", "pacemaker-3.10", ""},
        {"pacemaker-3.10", "pacemaker-next", ""},
        {"pacemaker-3.10", "none", ""},
        {"pacemaker-3.10", NULL, ""},
        {"pacemaker-3.10", "pacemaker-4.0", " pacemaker-4.0.rng"},
        {"pacemaker-3.9", "pacemaker-2.10", " pacemaker-3.10.rng"},
        {"pacemaker-3.9", "pacemaker-3.9", " pacemaker-3.10.rng"},
        {"pacemaker-3.9", "pacemaker-4.0", " pacemaker-3.10.rng pacemaker-4.0.rng"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        XML_AUTO xmlNode *answer = schema_files_after(cases[i][0], cases[i][1]);
        g_autoptr(GString) sent = g_string_new(NULL);

        xml_foreach(schema, answer, "schema") {
            g_string_append_printf(sent, " %s", xml_get(schema, "version"));
        }
        assert_string_equal(sent->str, cases[i][2]);
    }
}

static int store(const char *path, unsigned count, size_t length)
{
    XML_AUTO xmlNode *answer = xml_new("schemas");
    g_autofree char *text = g_strnfill(length, 'x');

    for (unsigned i = 0; i < count; i++) {
        xmlNode *file = xml_add(xml_add(answer, "schema"), "file");

        xml_set(file, "path", path);
        xmlAddChild(file, xmlNewCDataBlock(file->doc, (xmlChar *)text, (int)length));
    }
    return schema_files_store(answer);
}

static void a_bad_answer_changes_nothing(void **state)
{
    g_autofree char *outside = g_build_filename(work, "a.rng", NULL);
    const char *paths[] = {"../a.rng", outside, "a/b.rng", ".rng", "a.sh", "a.rng\n", "", NULL};

    assert_int_equal(store("kept.rng", 1, 1), 1);
    for (size_t i = 0; i < G_N_ELEMENTS(paths); i++) {
        assert_int_equal(store(paths[i], 1, 1), -EBADMSG);
    }
    assert_int_equal(store("a.rng", 501, 1), -EBADMSG);
    assert_int_equal(store("a.rng", 1, 1048577), -EBADMSG);
    assert_int_equal(store("a.rng", 17, 1048576), -EBADMSG);
    use_schemas(fetched);
    assert_int_equal(store("a.rng", 1, 1), -EINVAL);
    assert_true(has(fetched, "kept.rng"));
    assert_false(has(work, "a.rng"));
}

static void a_link_in_the_folder_is_not_followed(void **state)
{
    g_autofree char *link = g_build_filename(fetched, "a.rng", NULL);

    put(fetched, "notes");
    assert_int_equal(symlink("../a.rng", link), 0);
    assert_int_equal(store("a.rng", 1, 1), 1);
    assert_true(has(fetched, "a.rng"));
    assert_false(has(work, "a.rng"));
}

static void every_user_can_read_them(void **state)
{
    g_autofree char *file = g_build_filename(fetched, "a.rng", NULL);
    mode_t mask = umask(026);
    struct stat status;

    assert_int_equal(store("a.rng", 1, 1), 1);
    umask(mask);
    assert_int_equal(stat(fetched, &status), 0);
    assert_int_equal(status.st_mode & 0777, 0755);
    assert_int_equal(stat(file, &status), 0);
    assert_int_equal(status.st_mode & 0777, 0644);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(an_older_node_validates_with_what_it_fetched, set_up, tear_down),
        cmocka_unit_test_setup_teardown(a_node_that_lacks_nothing_gets_nothing, set_up, tear_down),
        cmocka_unit_test_setup_teardown(a_major_version_is_sent_only_when_the_cib_has_reached_it, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(a_bad_answer_changes_nothing, set_up, tear_down),
        cmocka_unit_test_setup_teardown(a_link_in_the_folder_is_not_followed, set_up, tear_down),
        cmocka_unit_test_setup_teardown(every_user_can_read_them, set_up, tear_down),
    };

    installed = g_build_filename(getenv("top_builddir") != NULL ? getenv("top_builddir") : ".", "xml", NULL);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
