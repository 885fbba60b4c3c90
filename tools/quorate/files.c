/* The subcommands export, plan and apply (doc/guide/configuration-in-git.md). */
#include "config.h"
#include "tools/quorate/reconfigure.h"

#include <stdio.h>

#include "lib/common/command/keep.h"
#include "lib/common/results.h"
#include "tools/configuration/configuration.h"
#include "tools/quorate/crmsh.h"

#define NODES_HELP "Include the attributes and utilization of the nodes"

static gboolean with_nodes, in_crm_syntax;

static const GOptionEntry options[] = {
    {"nodes", 0, 0, G_OPTION_ARG_NONE, &with_nodes, NODES_HELP, NULL},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

static const GOptionEntry export_options[] = {
    {"nodes", 0, 0, G_OPTION_ARG_NONE, &with_nodes, NODES_HELP, NULL},
    {"crm", 0, 0, G_OPTION_ARG_NONE, &in_crm_syntax, "Print it in the syntax of crmsh", NULL},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

/* An export of a part would delete the rest when it is applied, and so would an apply to a part. */
static xmlNode *read_whole_cib(const struct invocation *call, int *status)
{
    bool is_partial = false;
    XML_AUTO xmlNode *cib = read_cib(call, &is_partial, status);

    if (cib != NULL && is_partial) {
        *status =
            report_error(call, CRM_EX_NOPERM,
                         "Access control hides a part of the CIB from you, and `quorate %s` needs all of it.",
                         call->subcommand->name);
        return NULL;
    }
    return g_steal_pointer(&cib);
}

static xmlNode *translated(const char *text, const char *path, const xmlNode *cib, char **error)
{
    if (!crmsh_is_installed()) {
        *error =
            g_strdup_printf("%s is no XML. A file in the syntax of crmsh needs crmsh, which this node lacks.",
                            configuration_title(path));
        return NULL;
    }
    xmlNode *file = crmsh_read(text, configuration_title(path), xml_get(cib, "validate-with"), error);

    if (file != NULL) {
        configuration_adopt(file, xml_first(cib, "configuration"));
    }
    return file;
}

/* crmsh alters some values, such as one with two blanks in a row, and an apply of its text would write that.
 * xml: the export. Returns NULL with *error unless the text means the same. */
static char *faithful_crm_text(const char *xml, GHashTable *declared, char **error)
{
    g_autofree char *text = crmsh_print(xml, error);

    if (text == NULL || text[strspn(text, " \n")] == '\0') {
        return g_steal_pointer(&text);
    }
    XML_AUTO xmlNode *exported = xml_parse_input(xml, NULL);
    const xmlNode *present = xml_first(exported, "configuration");
    XML_AUTO xmlNode *file = translated(text, "The export", exported, error);

    if (file == NULL) {
        return NULL;
    }
    XML_AUTO xmlNode *read_back = configuration_owned(file, with_nodes);
    g_autoptr(GPtrArray) differences = configuration_differences(present, read_back, declared);

    if (differences->len == 0) {
        return g_steal_pointer(&text);
    }
    g_ptr_array_add(differences, NULL);
    g_autofree char *list = g_strjoinv("\n  ", (char **)differences->pdata);

    *error = g_strdup_printf(
        "crmsh cannot print this configuration faithfully, so export it as XML. It has:\n  %s", list);
    return NULL;
}

static int run_export(const struct invocation *call)
{
    if (in_crm_syntax && !crmsh_is_installed()) {
        return report_error(call, QUORATE_FAILED, "--crm needs crmsh, which this node lacks.");
    }
    int status = QUORATE_DONE;
    const xmlNode *cib = keep_until_exit(read_whole_cib(call, &status));

    if (cib == NULL) {
        return status;
    }
    g_autoptr(GHashTable) declared = private_parameters(cib);
    g_autofree char *xml = configuration_export(cib, with_nodes, declared), *error = NULL;
    g_autofree char *text = in_crm_syntax ? faithful_crm_text(xml, declared, &error) : g_steal_pointer(&xml);

    if (text == NULL) {
        return report_error(call, QUORATE_FAILED, "%s", error);
    }
    if (call->json) {
        print_json(json_pack("{s:o}", in_crm_syntax ? "crm" : "xml", json_text(text)));
    } else {
        fputs(text, stdout);
    }
    return QUORATE_DONE;
}

static bool has_resources(const xmlNode *configuration)
{
    return xml_first(xml_first(configuration, "resources"), NULL) != NULL;
}

static xmlNode *wanted_by_file(plan_t *plan, const xmlNode *present, void *file)
{
    g_autofree char *error = NULL;
    xmlNode *wanted = configuration_wanted(present, file, with_nodes, &error);

    if (wanted == NULL) {
        plan_refuse(plan, OBSTACLE_NOT_APPLICABLE, NULL, NULL, "%s", error);
    } else if (has_resources(present) && !has_resources(wanted)) {
        /* `pcs -f` makes such a file if its name is mistyped. */
        plan_refuse(plan, OBSTACLE_SERVICE_DOWN, NULL, NULL,
                    "The file has no resources, so all of the cluster's would be deleted.");
    }
    return wanted;
}

/* The file's <configuration> in the cluster's schema, and the notes on it. NULL after report_error(). */
static xmlNode *read_file(const struct invocation *call, GPtrArray **notes, int *status)
{
    const char *path = call->words[0];
    g_autofree char *error = NULL;
    bool is_unreadable = false;
    g_autofree char *text = configuration_read(path, &is_unreadable, &error);
    XML_AUTO xmlNode *root =
        text != NULL && configuration_is_meant_as_xml(text) ? configuration_parse(text, path, &error) : NULL;

    if (error != NULL) {
        *status = report_error(call, is_unreadable ? CRM_EX_NOINPUT : CRM_EX_DATAERR, "%s", error);
        return NULL;
    }
    XML_AUTO xmlNode *cib = read_whole_cib(call, status);

    if (cib == NULL) {
        return NULL;
    }
    root = root != NULL ? root : translated(text, path, cib, &error);
    xmlNode *file =
        root != NULL ? configuration_in_schema(root, path, xml_get(cib, "validate-with"), &error) : NULL;

    if (file == NULL) {
        *status = report_error(call, CRM_EX_DATAERR, "%s", error);
        return NULL;
    }
    *notes = configuration_left_alone(xml_first(cib, "configuration"), file);
    return file;
}

static int run_with_file(const struct invocation *call)
{
    int status = QUORATE_DONE;
    g_autoptr(GPtrArray) notes = NULL;
    XML_AUTO xmlNode *file = read_file(call, &notes, &status);

    if (file == NULL) {
        return status;
    }
    return reconfigure(call,
                       &(struct reconfiguration){.text = "apply the file",
                                                 .wanted = wanted_by_file,
                                                 .arg = file,
                                                 .notes = notes,
                                                 .refuses_errors = true,
                                                 .only_compares = call->subcommand == &subcommand_plan});
}

const struct subcommand subcommand_export = {
    .name = "export",
    .usage = "",
    .summary = "Print the configuration, without its secrets",
    .run = run_export,
    .options = export_options,
};

const struct subcommand subcommand_plan = {
    .name = "plan",
    .usage = "FILE",
    .summary = "Show what the configuration in a file would change",
    .run = run_with_file,
    .words = {WORD_FILE},
    .options = options,
};

const struct subcommand subcommand_apply = {
    .name = "apply",
    .usage = "FILE",
    .summary = "Make a file the configuration",
    .run = run_with_file,
    .words = {WORD_FILE},
    .changes = true,
    .goes_back = true,
    .options = options,
};
