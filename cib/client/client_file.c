/* Client of the CIB that works on a file: operations are executed here, the file is written at the end
 * (cib.md §11.1). */
#include "config.h"
#include "cib/client/client_private.h"

#include <bzlib.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <glib/gstdio.h>
#include "cib/schema/schema.h"
#include "cib/document/acl.h"
#include "cib/document/store.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/daemon/new_file.h"
#include "lib/common/ipc/bz.h"
#include "lib/common/xml/input.h"
#include "lib/common/log.h"
#include "lib/common/results.h"
#include "lib/common/xml/xml.h"

/* ---- bzip2 ---- */

static bool is_compressed(const char *path)
{
    return g_str_has_suffix(path, ".bz2");
}

/* Contents of a .bz2 file, g_free()d by the caller; NULL when damaged or too big. */
static char *read_bz2(const char *path)
{
    FILE *stream = fopen(path, "rbe");
    GByteArray *text = g_byte_array_new();
    int rc = BZ_OK, length;
    char block[65536];
    BZFILE *bz = (stream == NULL) ? NULL : BZ2_bzReadOpen(&rc, stream, 0, 0, NULL, 0);

    while (bz != NULL && rc == BZ_OK && text->len < XML_MAX_BYTES) {
        length = BZ2_bzRead(&rc, bz, block, sizeof(block));
        if (rc == BZ_OK || rc == BZ_STREAM_END) {
            g_byte_array_append(text, (const guint8 *)block, (guint)length);
        }
    }
    if (bz == NULL || rc != BZ_STREAM_END) {
        log_err("Could not uncompress %s", path);
        g_byte_array_free(text, TRUE);
        text = NULL;
    }
    if (bz != NULL) {
        int ignored;

        BZ2_bzReadClose(&ignored, bz);
    }
    if (stream != NULL) {
        fclose(stream);
    }
    if (text == NULL) {
        return NULL;
    }
    g_byte_array_append(text, (const guint8 *)"", 1);
    return (char *)g_byte_array_free(text, FALSE);
}

static bool is_standard_input(const char *path)
{
    return strcmp(path, "-") == 0;
}

/* It can be read only once, and a tool may connect several times. */
static char *read_standard_input(void)
{
    static char *text;

    if (text == NULL) {
        text = input_read_stream(stdin);
    }
    return g_strdup(text);
}

static char *read_plain(const char *path)
{
    if (is_standard_input(path)) {
        return read_standard_input();
    }
    FILE *stream = fopen(path, "re");
    char *text = (stream == NULL) ? NULL : input_read_stream(stream);

    if (stream != NULL) {
        fclose(stream);
    }
    return text;
}

/* ---- connection ---- */

int file_connect(cib_t *cib)
{
    struct stat info;
    char *text, *error = NULL;

    cib_env_init(&cib->env, false);
    if (!is_standard_input(cib->path) && stat(cib->path, &info) != 0) {
        return -ENXIO;
    }
    text = is_compressed(cib->path) ? read_bz2(cib->path) : read_plain(cib->path);
    cib->tree = (text == NULL) ? NULL : xml_parse_input(text, &error);
    g_free(text);
    if (cib->tree == NULL) {
        fprintf(stderr, "%s: %s\n", cib->path, error != NULL ? error : "cannot be read");
        free(error);
        return -PCMK_ERR_SCHEMA_VALIDATION;
    }
    if (xml_first(cib->tree, "status") == NULL) {
        xml_add(cib->tree, "status");
    }
    cib->changed = false;
    if (schema_validate(cib->tree, NULL, NULL) != 0) {
        log_as("load_file_cib", LOG_ERR, "CIB does not validate against %s",
               xml_get(cib->tree, "validate-with"));
        xml_free(cib->tree);
        cib->tree = NULL;
        return -PCMK_ERR_SCHEMA_VALIDATION;
    }
    return 0;
}

/* ---- writing ---- */

static int write_bytes(const char *path, const char *bytes, size_t size)
{
    g_autofree char *copy = NULL;
    int rc = file_update(path, bytes, size, 0666, &copy);

    if (rc != 0) {
        log_err("Could not write %s: %s%s%s", path, strerror(-rc), copy != NULL ? "; the whole is in " : "",
                copy != NULL ? copy : "");
    }
    return rc;
}

static int write_plain(const char *path, const xmlNode *tree)
{
    g_autofree char *text = xml_text_pretty(tree), *compressed = NULL;
    size_t size = strlen(text);
    int rc = is_compressed(path) ? bz_compress(text, size, SIZE_MAX, &compressed, &size) : 0;

    return rc != 0 ? rc : write_bytes(path, compressed != NULL ? compressed : text, size);
}

/* Most commands exit next, so the tree is freed only when another file is closed. */
int file_disconnect(cib_t *cib)
{
    static xmlNode *closed;
    int rc = 0;

    if (cib->changed && store_is_live(cib->path)) {
        rc = store_write(CIB_DIR, cib->tree);
    } else if (cib->changed) {
        rc = write_plain(cib->path, cib->tree);
    }
    cib->changed = false;
    xml_free(closed);
    closed = g_steal_pointer(&cib->tree);
    return rc;
}

/* ---- operations ---- */

static bool supported(const char *op)
{
    static const char *const ops[] = {
        CIB_OP_QUERY,  CIB_OP_MODIFY, CIB_OP_APPLY_DIFF, CIB_OP_BUMP,    CIB_OP_REPLACE,
        CIB_OP_CREATE, CIB_OP_DELETE, CIB_OP_ERASE,      CIB_OP_UPGRADE, CIB_OP_MAY_CLEAN_UP,
        CIB_OP_MAY_ACCESS,
    };

    for (size_t i = 0; i < G_N_ELEMENTS(ops); i++) {
        if (strcmp(op, ops[i]) == 0) {
            return true;
        }
    }
    return false;
}

static void accept_result(cib_t *cib, const struct cib_call_args *args, struct cib_result *result)
{
    if (result->rc != 0 || (args->options & CIB_OPT_DRYRUN) != 0) {
        return;
    }
    if (result->cib != NULL) {
        xml_free(cib->tree);
        cib->tree = result->cib;
        result->cib = NULL;
        cib->changed = true;
    } else if (result->in_place) {
        cib->changed = true;
    }
}

/* The rejected text with numbered lines, for the validator's messages to refer to. */
static void print_numbered(const xmlNode *tree)
{
    char *text = xml_text_pretty(tree);
    char **lines = g_strsplit(text, "\n", -1);

    for (unsigned i = 0; lines[i] != NULL; i++) {
        fprintf(stderr, "%4u %s\n", i + 1, lines[i]);
    }
    g_strfreev(lines);
    free(text);
}

static bool reads_all(const cib_t *cib, const struct cib_call_args *args)
{
    return strcmp(args->op, CIB_OP_QUERY) == 0 && args->section == NULL &&
           (args->options & (CIB_OPT_XPATH | CIB_OPT_NO_CHILDREN)) == 0 &&
           !acl_applies(&cib->env, cib->tree, cib->user);
}

int file_call(cib_t *cib, const struct cib_call_args *args, xmlNode **output)
{
    struct cib_change change = {
        .op = args->op, .section = args->section,
        .options = args->options | CIB_OPT_NO_MTIME | CIB_OPT_SCOPE_LOCAL,
        .user = cib->user, .privileged = true, .in_file = true,
        /* a later feature set names upstream's DC, and so the release to follow */
        .keeps_comments = feature_set_compare(xml_get(cib->tree, "crm_feature_set"), CRM_FEATURE_SET) <= 0,
        .count_versions = (args->options & CIB_OPT_INHIBIT_BCAST) == 0,
        .input = cib_input_of(args->data, args->section), .client = cib->name,
    };
    struct cib_result result;
    g_autofree char *refusal = NULL;
    int rc;

    if (!supported(args->op)) {
        return -EPROTONOSUPPORT;
    }
    if (cib->read_once && !cib->changed && reads_all(cib, args)) {
        *output = g_steal_pointer(&cib->tree);
        return cib_disconnect(cib);
    }
    rc = cib_op_find(args->op)->modifies ? acl_admit(&cib->env, &change, cib->tree, &refusal) : 0;
    if (rc != 0) {
        fprintf(stderr, "%s\n", refusal);
        return rc;
    }
    cib_perform(&cib->env, &change, cib->tree, &result);
    if (result.rc == -PCMK_ERR_SCHEMA_VALIDATION && result.output != NULL) {
        print_numbered(result.output);
    }
    accept_result(cib, args, &result);
    rc = result.rc;
    *output = result.output;
    result.output = NULL;
    cib_result_clear(&result);
    return rc;
}
