/* Reads a file with a configuration, and brings it to the cluster's schema (configuration.h). */
#include "config.h"
#include "tools/configuration/configuration.h"

#include <errno.h>
#include <stdlib.h>

#include "cib/schema/schema.h"
#include "lib/common/config/secrets.h"
#include "lib/common/text.h"
#include "lib/common/xml/input.h"

#define MOST_MESSAGES 5 /* of the validator, whose later ones follow from the first */
#define BYTE_ORDER_MARK "\xef\xbb\xbf"

const char *configuration_title(const char *path)
{
    return same_text(path, "-") ? "The standard input" : path;
}

static char *flaw_of(const xmlNode *root, const char *title)
{
    if (xml_is(root, "cib") && xml_first(root, "configuration") == NULL) {
        return g_strdup_printf("%s has no <configuration>.", title);
    }
    if (xml_next(xml_first(root, "configuration"), "configuration") != NULL) {
        return g_strdup_printf("%s has more than one <configuration>.", title);
    }
    if (!xml_is(root, "cib") && !xml_is(root, "configuration")) {
        return g_strdup_printf("%s is no whole configuration: it begins with <%s>, and not with <cib> or "
                               "<configuration>.",
                               title, xml_name(root));
    }
    return NULL;
}

static bool has_merge_conflict(const char *text)
{
    return g_str_has_prefix(text, "<<<<<<< ") || strstr(text, "\n<<<<<<< ") != NULL;
}

char *configuration_read(const char *path, bool *is_unreadable, char **error)
{
    g_autofree char *text = input_read_file(path);

    *is_unreadable = text == NULL;
    if (text == NULL) {
        *error = g_strdup_printf("%s cannot be read: %s.", configuration_title(path), g_strerror(errno));
        return NULL;
    }
    if (g_str_has_prefix(text, BYTE_ORDER_MARK)) {
        memmove(text, text + strlen(BYTE_ORDER_MARK), strlen(text) - strlen(BYTE_ORDER_MARK) + 1);
    }
    if (text[strspn(text, " \t\r\n")] == '\0') {
        *error = g_strdup_printf("%s is empty.", configuration_title(path));
        return NULL;
    }
    return g_steal_pointer(&text);
}

/* A statement of crmsh begins with a word, and a comment with #. */
bool configuration_is_meant_as_xml(const char *text)
{
    char first = text[strspn(text, " \t\r\n")];

    return (!g_ascii_isalpha(first) && first != '#') || has_merge_conflict(text);
}

xmlNode *configuration_parse(const char *text, const char *path, char **error)
{
    g_autofree char *reason = NULL;
    XML_AUTO xmlNode *root = xml_parse_input(text, &reason);

    if (root == NULL) {
        *error = g_strdup_printf(
            "%s %s (%s).", configuration_title(path),
            has_merge_conflict(text) ? "has a merge conflict" : "is no XML, or is incomplete", reason);
        return NULL;
    }
    *error = flaw_of(root, configuration_title(path));
    return *error == NULL ? g_steal_pointer(&root) : NULL;
}

/* ---- schemas ---- */

static void keep_message(void *messages, const char *place, const char *text)
{
    g_autofree char *line = g_strconcat("\n  ", place, text, NULL);

    if (((GPtrArray *)messages)->len < MOST_MESSAGES) {
        g_ptr_array_add(messages, secret_hide_inside(line));
    }
}

/* The validator's messages, each on a new line. NULL: the CIB is valid. */
static char *violations_of(xmlNode *cib)
{
    g_autoptr(GPtrArray) messages = g_ptr_array_new_with_free_func(g_free);

    if (schema_validate_closely(cib, keep_message, messages) == 0) {
        return NULL;
    }
    g_ptr_array_add(messages, NULL);
    return g_strjoinv("", (char **)messages->pdata);
}

bool configuration_conforms(const xmlNode *configuration, const char *schema, char **error)
{
    XML_AUTO xmlNode *cib = configuration_document(configuration, text_or(schema, "none"));
    g_autofree char *violations = violations_of(cib);

    if (violations != NULL) {
        *error = g_strdup_printf("The result would not be valid by the cluster's schema, %s:%s", schema,
                                 violations);
    }
    return violations == NULL;
}

static bool upgrade(xmlNode *cib, const char *schema)
{
    g_autoptr(GPtrArray) unused = g_ptr_array_new_with_free_func(g_free);
    int reached = -1;

    return schema_upgrade(cib, schema, true, &reached, keep_message, unused) == 0 &&
           reached >= schema_index(schema);
}

static bool is_numbered(const char *schema)
{
    return schema_index(schema) >= 0 && schema_index(schema) < schema_index("pacemaker-next");
}

/* A saved section does not say which schema it has. If the cluster's does not fit, an older one may. */
static xmlNode *upgraded_from_any(const xmlNode *configuration, const char *schema)
{
    XML_AUTO xmlNode *cib = configuration_document(configuration, NULL);

    return upgrade(cib, schema) ? xml_copy(xml_first(cib, "configuration")) : NULL;
}

xmlNode *configuration_in_schema(const xmlNode *file, const char *path, const char *schema, char **error)
{
    const xmlNode *configuration = xml_is(file, "cib") ? xml_first(file, "configuration") : file;
    const char *own = xml_get(file, "validate-with");
    /* Even a cluster that checks nothing must not get a file in which a section is misspelt. */
    const char *goal = is_numbered(schema) ? schema : schema_name(schema_latest());
    XML_AUTO xmlNode *cib = configuration_document(configuration, is_numbered(own) ? own : goal);

    if (!same_text(path, "-")) {
        schema_name_file(cib, path);
    }
    g_autofree char *violations = violations_of(cib);
    xmlNode *older = violations != NULL && own == NULL ? upgraded_from_any(configuration, goal) : NULL;

    if (older != NULL) {
        return older;
    }
    if (violations != NULL) {
        *error = g_strdup_printf("%s is not valid by the schema %s:%s", configuration_title(path),
                                 xml_get(cib, "validate-with"), violations);
        return NULL;
    }
    if (is_numbered(own) && is_numbered(schema) && schema_index(own) < schema_index(schema) &&
        !upgrade(cib, schema)) {
        *error = g_strdup_printf("%s cannot be upgraded from the schema %s to the cluster's, %s.",
                                 configuration_title(path), own, schema);
        return NULL;
    }
    return xml_copy(xml_first(cib, "configuration"));
}
