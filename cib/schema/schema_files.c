/* Schemas for remote nodes (schema_files.h). */
#include "config.h"

#include "cib/schema/schema_files.h"

#include <errno.h>
#include <glib.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cib/schema/schema.h"
#include "lib/common/generation.h"
#include "lib/common/log.h"

#define NAME_PREFIX "pacemaker-"
#define FILES_MAX 500u
#define FILE_BYTES_MAX 1048576u
#define TOTAL_BYTES_MAX 16777216u

/* No path and no hidden file passes. */
static bool is_schema_file(const char *file)
{
    return file != NULL && g_regex_match_simple("\\A\\w[\\w.-]{0,100}\\.(rng|xsl)\\z", file, G_REGEX_RAW, 0);
}

/* "3.9" of "pacemaker-3.9"; NULL for any other kind of name. */
static const char *version_of(const char *name)
{
    bool numbered =
        name != NULL && g_regex_match_simple("\\A" NAME_PREFIX "\\d+\\.\\d+\\z", name, G_REGEX_RAW, 0);

    return numbered ? name + strlen(NAME_PREFIX) : NULL;
}

static bool is_installed(const char *name)
{
    g_autofree char *path = g_strdup_printf("%s/%s.rng", schema_directory(), name);

    return version_of(name) != NULL && access(path, R_OK) == 0;
}

const char *schema_files_newest(void)
{
    const char *newest = NULL;

    for (int i = 0; schema_name(i) != NULL; i++) {
        newest = is_installed(schema_name(i)) ? schema_name(i) : newest;
    }
    return newest;
}

/* ---- the answer ---- */

static void queue_references(const char *text, GQueue *wanted)
{
    g_autoptr(GRegex) reference =
        g_regex_new("<(?:externalRef|include)\\s[^>]*href=[\"']([^\"']+)", G_REGEX_RAW, 0, NULL);
    g_autoptr(GMatchInfo) match = NULL;

    for (g_regex_match(reference, text, 0, &match); g_match_info_matches(match);
         g_match_info_next(match, NULL)) {
        g_queue_push_tail(wanted, g_match_info_fetch(match, 1));
    }
}

static void add_file(xmlNode *schema, const char *file, GQueue *wanted)
{
    g_autofree char *path = g_build_filename(schema_directory(), file, NULL);
    g_autofree char *text = NULL;
    gsize length = 0;

    if (!is_schema_file(file) || !g_file_get_contents(path, &text, &length, NULL) ||
        length > FILE_BYTES_MAX) {
        log_warn("Schema file %s cannot be sent to a remote node", path);
        return;
    }
    xmlNode *element = xml_add(schema, "file");

    xml_set(element, "path", file);
    xmlAddChild(element, xmlNewCDataBlock(element->doc, (const xmlChar *)text, (int)length));
    queue_references(text, wanted);
}

/* sent: the files that the answer has already. */
static void add_schema(xmlNode *schemas, const char *name, GHashTable *sent)
{
    xmlNode *schema = xml_add(schemas, "schema");
    GQueue wanted = G_QUEUE_INIT;

    xml_setf(schema, "version", "%s.rng", name);
    g_queue_push_tail(&wanted, g_strdup(xml_get(schema, "version")));
    while (!g_queue_is_empty(&wanted)) {
        g_autofree char *file = g_queue_pop_head(&wanted);

        if (g_hash_table_add(sent, g_strdup(file))) {
            add_file(schema, file, &wanted);
        }
    }
}

/* 0 for a schema without a number. */
static long major_of(const char *name)
{
    return version_of(name) != NULL ? strtol(version_of(name), NULL, 10) : 0;
}

/* Upstream's tools bring their copy of the CIB to the highest major version that they have a schema of, and
 * fail if it does not conform. */
xmlNode *schema_files_after(const char *name, const char *in_use)
{
    const char *known = version_of(name);

    if (known == NULL) {
        return NULL;
    }
    g_autoptr(GHashTable) sent = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    xmlNode *schemas = xml_new("schemas");
    long highest_major = MAX(major_of(name), major_of(in_use));

    for (int i = 0; schema_name(i) != NULL; i++) {
        bool is_later = feature_set_compare(version_of(schema_name(i)), known) > 0;

        if (is_later && major_of(schema_name(i)) <= highest_major && is_installed(schema_name(i))) {
            add_schema(schemas, schema_name(i), sent);
        }
    }
    return schemas;
}

/* ---- the remote node's folder ---- */

static const char *content_of(const xmlNode *file)
{
    for (const xmlNode *child = file->children; child != NULL; child = child->next) {
        if (child->type == XML_CDATA_SECTION_NODE && child->content != NULL) {
            return (const char *)child->content;
        }
    }
    return "";
}

/* The file elements, in their order; false if the answer is refused. */
static bool collect_files(const xmlNode *schemas, GPtrArray *files)
{
    size_t total = 0;

    xml_foreach(schema, schemas, "schema") {
        xml_foreach(file, schema, "file") {
            const char *name = xml_get(file, "path");
            size_t length = strlen(content_of(file));

            if (!is_schema_file(name)) {
                log_err("Refusing the cluster's schemas: '%.120s' is not the plain name of a schema file",
                        name != NULL ? name : "");
                return false;
            }
            total += length;
            if (length > FILE_BYTES_MAX || total > TOTAL_BYTES_MAX || files->len == FILES_MAX) {
                log_err("Refusing the cluster's schemas at %s: the limits are %u files, %u bytes each and %u "
                        "in all",
                        name, FILES_MAX, FILE_BYTES_MAX, TOTAL_BYTES_MAX);
                return false;
            }
            g_ptr_array_add(files, file);
        }
    }
    return true;
}

static bool is_same_folder(const char *a, const char *b)
{
    struct stat x, y;

    return stat(a, &x) == 0 && stat(b, &y) == 0 && x.st_dev == y.st_dev && x.st_ino == y.st_ino;
}

/* The folder is the user's choice, so other files in it stay. */
static void remove_schema_files(const char *folder)
{
    g_autoptr(GDir) dir = g_dir_open(folder, 0, NULL);
    const char *file;

    while (dir != NULL && (file = g_dir_read_name(dir)) != NULL) {
        g_autofree char *path = g_build_filename(folder, file, NULL);

        if (is_schema_file(file) && unlink(path) < 0) {
            log_warn("Could not remove %s: %s", path, strerror(errno));
        }
    }
}

static bool write_file(const char *folder, const xmlNode *file)
{
    g_autofree char *path = g_build_filename(folder, xml_get(file, "path"), NULL);
    g_autoptr(GError) error = NULL;

    if (!g_file_set_contents(path, content_of(file), -1, &error)) {
        log_err("Could not store a schema of the cluster: %s", error->message);
        return false;
    }
    (void)chmod(path, 0644); /* for the tools of every user, whatever the umask */
    return true;
}

/* The daemons' umask would keep the tools of other users from listing it. */
static int make_folder(const char *folder)
{
    if (g_file_test(folder, G_FILE_TEST_IS_DIR)) {
        return 0;
    }
    if (g_mkdir_with_parents(folder, 0755) < 0 || chmod(folder, 0755) < 0) {
        int rc = -errno;

        log_err("Could not create %s: %s", folder, strerror(-rc));
        return rc;
    }
    return 0;
}

int schema_files_store(const xmlNode *schemas)
{
    const char *folder = schema_remote_directory();
    g_autoptr(GPtrArray) files = g_ptr_array_new();

    if (!collect_files(schemas, files)) {
        return -EBADMSG;
    }
    if (is_same_folder(folder, schema_directory())) {
        log_err("PCMK_remote_schema_directory must not be %s, which has the installed schemas", folder);
        return -EINVAL;
    }
    remove_schema_files(folder);

    int rc = files->len > 0 ? make_folder(folder) : 0;

    if (rc < 0) {
        return rc;
    }
    /* backwards, so that a schema appears after the parts that came with it */
    for (guint i = files->len; i > 0; i--) {
        if (!write_file(folder, files->pdata[i - 1])) {
            remove_schema_files(folder);
            return -EIO;
        }
    }
    return (int)files->len;
}
