/* crm_diff: the difference of two configurations as a patch, or a configuration with a patch
 * applied. */
#include "config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <glib.h>
#include "cib/document/compare.h"
#include "cib/document/patch.h"
#include "lib/common/command/keep.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/xml/input.h"
#include "lib/common/output/output.h"
#include "lib/common/results.h"
#include "lib/common/command/tool.h"
#include "tools/cib/print.h"

#define FORMATS "text,xml"
#define VALUE_LETTERS "nopNO"

static struct {
    struct tool_args args;
    char *original_file, *original_text, *new_file, *new_text, *patch_file;
    gboolean as_cib, standard_input, no_version;
} opt;

static const GOptionEntry xml_entries[] = {
    {"original", 'o', 0, G_OPTION_ARG_FILENAME, &opt.original_file, "XML in the named file is the original",
     "FILE"},
    {"original-string", 'O', 0, G_OPTION_ARG_STRING, &opt.original_text, "The original XML itself", "STRING"},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

static const GOptionEntry operation_entries[] = {
    {"new", 'n', 0, G_OPTION_ARG_FILENAME, &opt.new_file,
     "XML in the named file is compared with the original", "FILE"},
    {"new-string", 'N', 0, G_OPTION_ARG_STRING, &opt.new_text, "The XML to compare with the original",
     "STRING"},
    {"patch", 'p', 0, G_OPTION_ARG_FILENAME, &opt.patch_file,
     "Patch in the named file is applied to the original", "FILE"},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

static const GOptionEntry additional_entries[] = {
    {"cib", 'c', 0, G_OPTION_ARG_NONE, &opt.as_cib,
     "Both are configurations: the order of attributes does not matter, versions and digests do", NULL},
    {"stdin", 's', 0, G_OPTION_ARG_NONE, &opt.standard_input, "Read both from standard input", NULL},
    {"no-version", 'u', 0, G_OPTION_ARG_NONE, &opt.no_version, "Leave versions out (not with --cib)", NULL},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

/* The document from whichever source is given. NULL when it cannot be read. */
static xmlNode *read_document(output_t *out, const char *file, const char *given, const char *which)
{
    char *text = NULL, *error = NULL;
    xmlNode *root = NULL;

    if (given != NULL) {
        text = g_strdup(given);
    } else if (opt.standard_input) {
        fprintf(stderr, "Input %s XML fragment:", which);
        text = input_read_stream(stdin);
    } else if (file != NULL) {
        text = input_read_file(file);
    }
    if (text != NULL) {
        root = xml_parse_input(text, &error);
    }
    free(text);
    if (root == NULL) {
        out_err(out, "Could not parse the %s XML fragment", which);
        if (error != NULL) {
            out_err(out, "%s", error);
        }
        free(error);
        return NULL;
    }
    tree_strip(root);
    return root;
}

static crm_exit_t apply(output_t *out, xmlNode *original, const xmlNode *patch)
{
    int rc = patch_apply(original, patch, opt.as_cib);

    if (rc != 0) {
        out_err(out, "Could not apply patch: %s", pcmk_strerror(rc));
        return pcmk_rc_to_exit(rc);
    }
    print_document(out, "updated", original);
    return CRM_EX_OK;
}

static void forget_versions(const xmlNode *original, xmlNode *fresh)
{
    static const char *const names[] = {"admin_epoch", "epoch", "num_updates"};

    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        xml_set(fresh, names[i], xml_get(original, names[i]));
    }
}

/* 0: by the feature set. A CIB that was written by hand has none, and gets today's when a tool opens it. */
static int format_for(const xmlNode *original)
{
    return opt.no_version && xml_is(original, "cib") && xml_get(original, "crm_feature_set") == NULL ? 2 : 0;
}

static crm_exit_t compare(output_t *out, const xmlNode *original, xmlNode *fresh)
{
    XML_AUTO xmlNode *patch = NULL;

    if (strcmp(xml_name(original), xml_name(fresh)) != 0 || g_strcmp0(xml_id(original), xml_id(fresh)) != 0) {
        out_err(out, "Could not compare %s with %s: the outermost elements must have the same name and id",
                xml_name(original), xml_name(fresh));
        return CRM_EX_DATAERR;
    }
    if (opt.no_version) {
        forget_versions(original, fresh);
    }
    track_begin(fresh)->lazy = opt.as_cib;
    tree_compare(original, fresh);
    patch = patch_create(format_for(original), original, fresh, false, NULL);
    track_end(fresh);
    if (patch == NULL) {
        return CRM_EX_OK;
    }
    if (opt.as_cib || patch_format(patch) == 1) {
        patch_add_digest(patch, original, fresh);
    }
    if (opt.no_version && patch_format(patch) == 1) {
        patch1_forget_versions(patch);
    } else if (opt.no_version) {
        xml_free(xml_first(patch, "version"));
    }
    print_document(out, "patchset", patch);
    return CRM_EX_ERROR;
}

static crm_exit_t run(output_t *out)
{
    xmlNode *original = NULL, *other = NULL;

    if (opt.no_version && opt.as_cib) {
        out_err(out, "error: -u/--no-version incompatible with -c/--cib");
        return CRM_EX_USAGE;
    }
    if (opt.no_version && opt.patch_file != NULL) {
        out_err(out, "warning: -u/--no-version ignored with -p/--patch");
    }
    original = keep_until_exit(read_document(out, opt.original_file, opt.original_text, "first"));
    if (original != NULL) {
        const char *file = opt.patch_file != NULL ? opt.patch_file : opt.new_file;

        other = keep_until_exit(read_document(out, file, opt.new_text, "second"));
    }
    if (other == NULL) {
        return CRM_EX_DATAERR;
    }
    return opt.patch_file != NULL ? apply(out, original, other) : compare(out, original, other);
}

static const char notes[] =
    "Examples:\n"
    "\n"
    "  crm_diff -o old.xml -n new.xml                       what changed\n"
    "  crm_diff -o old.xml -p change.xml                    old.xml with that change\n"
    "  crm_diff -u -o old.xml -n new.xml | cibadmin -P -p   make the change in the cluster\n";

int main(int argc, char **argv)
{
    GOptionContext *context =
        tool_context(&opt.args, FORMATS, NULL,
                     "Print the patch between two XML documents, or apply a patch",
                     0);
    crm_exit_t status;

    g_option_context_set_description(context, notes);
    tool_add_group(context, "xml", "Original XML:", "Help on giving the original", xml_entries);
    tool_add_group(context, "operation", "Operation:", "Help on comparing and patching", operation_entries);
    tool_add_group(context, "additional", "Additional Options:", "Help on the other options",
                   additional_entries);
    status = tool_parse(context, &opt.args, argc, argv, VALUE_LETTERS, NULL);
    g_option_context_free(context);
    if (status != CRM_EX_OK) {
        return status;
    }
    status = tool_run(&opt.args, FORMATS, run);
    tool_args_clear(&opt.args);
    daemon_exit(status);
}
