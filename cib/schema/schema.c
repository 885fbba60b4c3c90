/* Schemas of the CIB: the known versions and validation. */
#include "config.h"
#include "cib/schema/schema.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>
#include <glib.h>
#include <libxml/relaxng.h>
#include "cib/schema/schema_fault.h"
#include "cib/schema/schema_transform.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/log.h"
#include "lib/common/places.h"
#include "lib/common/results.h"
#include "lib/common/xml/xml_error.h"

#define DEPRECATED "pacemaker-next"
/* The newest that nodes of all generations know: an upgrade goes further only when it is asked to. */
#define NEWEST_SHARED "pacemaker-3.9"
#define BEFORE_4_0 "pacemaker-3.10"
#define GRAMMAR_ERROR "Relax-NG validity " /* in a message's place; a dangling reference has other words */
#define WITHOUT_CHILDREN 2          /* for xmlDocCopyNode(): attributes and namespaces are copied */

struct schema {
    char *name;
    unsigned major, minor;
    bool fetched;                   /* it is in schema_remote_directory() */
    bool tried;                     /* loading was tried */
    xmlRelaxNG *rng;                /* NULL: not loaded, unusable, or "none" */
};

static GPtrArray *schemas;          /* struct schema; the last two are pacemaker-next and none */
static char *directory;             /* where the schemas are */

static bool has_schemas(const char *dir)
{
    char *file = g_build_filename(dir, "pacemaker-3.0.rng", NULL);
    bool has = access(file, R_OK) == 0;

    g_free(file);
    return has;
}

/* The first of the places, relative to this program, that has schemas; NULL: none. */
static char *directory_beside_program(const char *const *places)
{
    char *program = g_file_read_link("/proc/self/exe", NULL);
    char *folder = program != NULL ? g_path_get_dirname(program) : NULL;
    char *found = NULL;

    for (size_t i = 0; folder != NULL && found == NULL && places[i] != NULL; i++) {
        found = g_build_filename(folder, places[i], NULL);
        if (!has_schemas(found)) {
            g_clear_pointer(&found, g_free);
        }
    }
    g_free(folder);
    g_free(program);
    return found;
}

const char *schema_remote_directory(void)
{
    const char *dir = env_option("remote_schema_directory");

    return dir != NULL && *dir != '\0' ? dir : PCMK_STATE_DIR "/schemas";
}

/* A build tree's schemas come before the installed ones, which are another release's or upstream's. */
static char *find_directory(void)
{
    static const char *const in_build_tree[] = {"xml", "../xml", "../../xml", NULL};
    static const char *const in_own_folder[] = {"../share/pacemaker", "../../share/pacemaker", NULL};
    const char *chosen = getenv("PCMK_schema_directory");

    if (chosen != NULL && *chosen != '\0') {
        return g_strdup(chosen);
    }
    char *found = directory_beside_program(in_build_tree);

    if (found == NULL && !has_schemas(PCMK_SCHEMA_DIR)) {
        found = directory_beside_program(in_own_folder);
    }
    return found != NULL ? found : g_strdup(PCMK_SCHEMA_DIR);
}

const char *schema_directory(void)
{
    if (directory == NULL) {
        directory = find_directory();
    }
    return directory;
}

static void schema_free(void *data)
{
    struct schema *schema = data;

    xmlRelaxNGFree(schema->rng);
    g_free(schema->name);
    g_free(schema);
}

static void add_schema(const char *name, unsigned major, unsigned minor)
{
    struct schema *schema = g_new0(struct schema, 1);

    schema->name = g_strdup(name);
    schema->major = major;
    schema->minor = minor;
    g_ptr_array_add(schemas, schema);
}

static gint by_version(gconstpointer a, gconstpointer b)
{
    const struct schema *x = *(const struct schema *const *)a, *y = *(const struct schema *const *)b;

    if (x->major != y->major) {
        return x->major < y->major ? -1 : 1;
    }
    return (x->minor > y->minor) - (x->minor < y->minor);
}

/* "pacemaker-X.Y.rng" */
static bool is_schema_file(const char *file, unsigned *major, unsigned *minor)
{
    int end = 0;

    return sscanf(file, "pacemaker-%3u.%3u.rng%n", major, minor, &end) == 2 && end > 0 && file[end] == '\0';
}

/* What a remote node got from its cluster counts only if it is newer than all that are installed. */
static void add_fetched(void)
{
    g_autoptr(GDir) dir = schemas->len > 0 ? g_dir_open(schema_remote_directory(), 0, NULL) : NULL;
    const struct schema *newest = dir != NULL ? schemas->pdata[schemas->len - 1] : NULL;
    const char *file;

    while (dir != NULL && (file = g_dir_read_name(dir)) != NULL) {
        struct schema found = {0}, *pointer = &found;

        if (is_schema_file(file, &found.major, &found.minor) && by_version(&pointer, &newest) > 0) {
            g_autofree char *name = g_strndup(file, strlen(file) - strlen(".rng"));

            add_schema(name, found.major, found.minor);
            ((struct schema *)schemas->pdata[schemas->len - 1])->fetched = true;
        }
    }
    g_ptr_array_sort(schemas, by_version);
}

static void load_names(void)
{
    DIR *stream;
    const struct dirent *entry;

    if (schemas != NULL) {
        return;
    }
    schemas = g_ptr_array_new_with_free_func(schema_free);
    stream = opendir(schema_directory());
    if (stream == NULL) {
        log_err("Could not read the schema directory %s: %s", schema_directory(), strerror(errno));
    }
    while (stream != NULL && (entry = readdir(stream)) != NULL) {
        unsigned major, minor;

        if (is_schema_file(entry->d_name, &major, &minor)) {
            char *name = g_strndup(entry->d_name, strlen(entry->d_name) - strlen(".rng"));

            add_schema(name, major, minor);
            g_free(name);
        }
    }
    if (stream != NULL) {
        closedir(stream);
    }
    g_ptr_array_sort(schemas, by_version);
    add_fetched();
    add_schema(DEPRECATED, 0, 0);
    add_schema("none", 0, 0);
}

void schema_cleanup(void)
{
    g_clear_pointer(&schemas, g_ptr_array_unref);
    g_clear_pointer(&directory, g_free);
}

static struct schema *schema_at(int index)
{
    load_names();
    return (index >= 0 && index < (int)schemas->len) ? schemas->pdata[index] : NULL;
}

const char *schema_name(int index)
{
    const struct schema *schema = schema_at(index);

    return schema != NULL ? schema->name : NULL;
}

int schema_index(const char *name)
{
    load_names();
    for (guint i = 0; name != NULL && i < schemas->len; i++) {
        if (strcasecmp(name, schema_name((int)i)) == 0) {
            return (int)i;
        }
    }
    return -1;
}

int schema_latest(void)
{
    int shared = schema_index(NEWEST_SHARED);

    return shared >= 0 ? shared : (int)schemas->len - 3;
}

bool schema_at_least(const char *name, const char *least)
{
    int index = schema_index(name), wanted = schema_index(least);

    return index >= 0 && index >= wanted;
}

/* ---- validation ---- */

struct reporter {
    schema_report_fn report;
    void *arg;
};

static void log_report(void *arg, const char *place, const char *text)
{
    (void)arg;
    if (strcmp(place, SCHEMA_WARNING) == 0) {
        log_warn("%s", text);
    } else if (*place != '\0') {
        log_as("xml_log", LOG_ERR, "%s", text);
    } else {
        log_as("cli_config_update", LOG_ERR, "%s", text);
    }
}

void schema_print(void *arg, const char *place, const char *text)
{
    (void)arg;
    fprintf(stderr, "%s%s\n", place, text);
}

/* In libxml2's own words. */
static char *place_of(const xmlError *error)
{
    const xmlNode *node = error->node;
    GString *place = g_string_new(NULL);

    if (error->file != NULL) {
        g_string_append_printf(place, "%s:%d: ", error->file, error->line);
    } else if (error->line != 0 && error->domain != XML_FROM_VALID) {
        g_string_append_printf(place, "Entity: line %d: ", error->line);
    }
    if (node != NULL && node->type == XML_ELEMENT_NODE) {
        g_string_append_printf(place, "element %s: ", (const char *)node->name);
    }
    g_string_append_printf(place, "%s%s : ", error->domain == XML_FROM_RELAXNGV ? GRAMMAR_ERROR :
                           error->domain == XML_FROM_RELAXNGP ? "Relax-NG parser " : "validity ",
                           error->level == XML_ERR_WARNING ? "warning" : "error");
    return g_string_free(place, FALSE);
}

void schema_name_file(xmlNode *cib, const char *path)
{
    if (!g_str_has_suffix(path, ".bz2")) {
        cib->doc->URL = xmlStrdup((const xmlChar *)path);
    }
}

static void validator_error(void *data, xml_error_t *error)
{
    const struct reporter *reporter = data;
    char *place, *text;

    if (reporter == NULL) {
        return;
    }
    place = place_of(error);
    text = g_strchomp(g_strdup(error->message != NULL ? error->message : "unknown error"));
    reporter->report(reporter->arg, place, text);
    g_free(text);
    g_free(place);
}

static xmlRelaxNG *load_schema(struct schema *schema)
{
    struct reporter reporter = {log_report, NULL};
    xmlRelaxNGParserCtxt *parser;
    char *file;

    if (schema->tried) {
        return schema->rng;
    }
    schema->tried = true;
    file = g_strdup_printf("%s/%s.rng", schema->fetched ? schema_remote_directory() : schema_directory(),
                           schema->name);
    parser = xmlRelaxNGNewParserCtxt(file);
    if (parser != NULL) {
        xmlRelaxNGSetParserStructuredErrors(parser, validator_error, &reporter);
        schema->rng = xmlRelaxNGParse(parser);
        xmlRelaxNGFreeParserCtxt(parser);
    }
    if (schema->rng == NULL) {
        log_err("Could not load schema %s", file);
    }
    g_free(file);
    return schema->rng;
}

/* libxml2 gets a copy: it leaves tables of ids and references in the document, which would point to freed
 * attributes after a change. The copy's status is empty, because every schema allows anything there. */
static xmlNode *copy_to_validate(const xmlNode *cib)
{
    xmlDoc *doc = xmlNewDoc(BAD_CAST "1.0");
    xmlNode *copy = doc != NULL ? xmlDocCopyNode((xmlNode *)cib, doc, WITHOUT_CHILDREN) : NULL;

    if (copy == NULL) {
        abort();
    }
    xmlDocSetRootElement(doc, copy);
    doc->URL = xmlStrdup(cib->doc->URL);
    for (const xmlNode *child = cib->children; child != NULL; child = child->next) {
        if (xml_is(child, "status")) {
            xml_add(copy, "status")->line = child->line;
        } else {
            xml_add_copy(copy, child);
        }
    }
    return copy;
}

static bool run_validator(const xmlNode *cib, struct schema *schema, const struct reporter *reporter)
{
    xmlRelaxNGValidCtxt *validator;
    xmlRelaxNG *rng;
    int rc;

    if (strcmp(schema->name, "none") == 0) {
        return true;
    }
    rng = load_schema(schema);
    if (rng == NULL) {
        return false;
    }
    XML_AUTO xmlNode *copy = copy_to_validate(cib);

    validator = xmlRelaxNGNewValidCtxt(rng);
    if (validator == NULL) {
        abort();
    }
    /* not the validator's own function: the check of references would not call it */
    xmlSetStructuredErrorFunc((void *)reporter, validator_error);
    rc = xmlRelaxNGValidateDoc(validator, copy->doc);
    xmlSetStructuredErrorFunc(NULL, NULL);
    if (rc < 0) {
        log_err("Internal error of the validator");
    }
    xmlRelaxNGFreeValidCtxt(validator);
    return rc <= 0;
}

static bool conforms(const xmlNode *cib, struct schema *schema, const struct reporter *reporter)
{
    if (strcmp(schema->name, DEPRECATED) == 0) {
        log_as("validate_with", LOG_WARNING,
               "The " DEPRECATED " schema is deprecated and will be removed in a future release.");
    }
    return run_validator(cib, schema, reporter);
}

int schema_validate(xmlNode *cib, schema_report_fn report, void *arg)
{
    struct reporter reporter = {report != NULL ? report : log_report, arg};
    const char *name = xml_get(cib, "validate-with");
    struct schema *schema;

    load_names();
    if (name == NULL) {
        for (int i = 0; i < (int)schemas->len; i++) {
            if (conforms(cib, schema_at(i), &reporter)) {
                xml_set(cib, "validate-with", schema_name(i));
            }
        }
        return 0;
    }
    schema = schema_at(schema_index(name));
    if (schema == NULL) {
        char *text = schema_latest() < 0 ? g_strdup_printf("There are no schemas in %s", schema_directory()) :
                     g_strdup_printf("Unknown schema %s", name);

        reporter.report(reporter.arg, "", text);
        g_free(text);
        return -PCMK_ERR_SCHEMA_VALIDATION;
    }
    return conforms(cib, schema, &reporter) ? 0 : -PCMK_ERR_SCHEMA_VALIDATION;
}

/* ---- the place of a fault ---- */

static void pass_grammar_error(void *arg, const char *place, const char *text)
{
    const struct reporter *reporter = arg;

    if (strstr(place, GRAMMAR_ERROR) != NULL) {
        reporter->report(reporter->arg, place, text);
    }
}

static void note_error(void *has_error, const char *place, const char *text)
{
    (void)place;
    (void)text;
    *(bool *)has_error = true;
}

static bool violates_grammar(const xmlNode *cib, void *schema)
{
    bool has_error = false;
    struct reporter noter = {note_error, &has_error};

    return !run_validator(cib, schema, &(struct reporter){pass_grammar_error, &noter}) && has_error;
}

/* Without the value, which may be a secret. */
static void report_attribute(const xmlAttr *attribute, const struct reporter *reporter)
{
    xmlNode *element = attribute->parent;
    const char *id = xml_id(element);
    g_autofree char *place = place_of(&(xmlError){.domain = XML_FROM_RELAXNGV, .level = XML_ERR_ERROR,
                                                  .file = (char *)element->doc->URL,
                                                  .line = (int)xmlGetLineNo(element), .node = element});
    g_autofree char *text = g_strdup_printf("Attribute %s of %s is not allowed here, or not with that value",
                                            attribute->name, id != NULL ? id : (const char *)element->name);

    reporter->report(reporter->arg, place, text);
}

int schema_validate_closely(xmlNode *cib, schema_report_fn report, void *arg)
{
    struct schema *schema = schema_at(schema_index(xml_get(cib, "validate-with")));
    struct reporter reporter = {report, arg};

    if (schema != NULL && conforms(cib, schema, NULL)) {
        return 0;
    }
    if (schema == NULL || !violates_grammar(cib, schema)) {
        return schema_validate(cib, report, arg);
    }
    XML_AUTO xmlNode *faulty = copy_to_validate(cib);
    g_autoptr(GPtrArray) attributes = schema_isolate_fault(faulty, violates_grammar, schema);

    run_validator(faulty, schema, &(struct reporter){pass_grammar_error, &reporter});
    for (guint i = 0; i < attributes->len; i++) {
        report_attribute(attributes->pdata[i], &reporter);
    }
    return -PCMK_ERR_SCHEMA_VALIDATION;
}

/* ---- upgrade ---- */

/* The schemas restrict validate-with to known names only, so it need not be changed for the test. */
static bool conforms_to(const xmlNode *cib, int index, const struct reporter *reporter)
{
    return conforms(cib, schema_at(index), reporter);
}

static void report_warning(void *arg, const char *text)
{
    const struct reporter *reporter = arg;

    reporter->report(reporter->arg, SCHEMA_WARNING, text);
}

static void report_obstacle(void *arg, const char *place, const char *text)
{
    g_autofree char *line = g_strconcat("Cannot transform the configuration for schema 4.0: ", text, NULL);

    (void)place;
    report_warning(arg, line);
}

/* Unlike the earlier steps, this one is made even if cib conforms as it is. If it fails, cib is unchanged,
 * and goes on only if it does conform. */
static int step_to_4_0(xmlNode *cib, int index, const struct reporter *reporter)
{
    struct reporter user = *reporter, obstacles = {report_obstacle, &user};
    XML_AUTO xmlNode *trial = xml_copy(cib);

    if (schema_to_4_0(trial, NULL, NULL) != 0) {
        report_obstacle(&user, "", "its references (id-ref) form a circle or are too many");
    } else if (conforms_to(trial, index + 1, &obstacles)) {
        return schema_to_4_0(cib, report_warning, &user);
    }
    return conforms_to(cib, index + 1, NULL) ? 0 : -PCMK_ERR_SCHEMA_VALIDATION;
}

/* Bring cib from schema index to the next one. */
static int upgrade_step(xmlNode *cib, int index, const struct reporter *reporter)
{
    const char *from = schema_name(index);
    int rc;

    if (strcmp(from, BEFORE_4_0) == 0) {
        return step_to_4_0(cib, index, reporter);
    }
    if (!schema_has_transform(from) || conforms_to(cib, index + 1, NULL)) {
        return 0;
    }
    rc = schema_transform(cib, from);
    if (rc != 0) {
        return -PCMK_ERR_TRANSFORM_FAILED;
    }
    return conforms_to(cib, index + 1, reporter) ? 0 : -PCMK_ERR_SCHEMA_VALIDATION;
}

int schema_upgrade(xmlNode *cib, const char *max, bool transform, int *best, schema_report_fn report,
                   void *arg)
{
    struct reporter reporter = {report != NULL ? report : log_report, arg};
    int start = schema_index(xml_get(cib, "validate-with")), latest = schema_latest(), rc = 0;
    int limit = (max == NULL) ? latest : schema_index(max);
    bool accepted = false;

    if (limit > latest && limit < schema_index(DEPRECATED)) {
        latest = limit;
    }
    *best = start;
    if (start < 0) {
        start = 0;
    } else if (start >= latest) {
        return 0;
    }
    limit = (limit < 0 || limit > latest) ? latest : limit;
    for (int i = start; i <= latest; i++) {
        if (!conforms_to(cib, i, &reporter)) {
            if (accepted) {
                break;
            }
            rc = -PCMK_ERR_SCHEMA_VALIDATION;
            continue;
        }
        accepted = true;
        rc = 0;
        *best = i;
        if (!transform || i >= limit) {
            break;
        }
        rc = upgrade_step(cib, i, &reporter);
        if (rc != 0) {
            break;
        }
    }
    if (*best > start || (*best >= 0 && schema_index(xml_get(cib, "validate-with")) != *best)) {
        xml_set(cib, "validate-with", schema_name(*best));
    }
    return rc;
}

static void keep_warning(void *arg, const char *place, const char *text)
{
    if (strcmp(place, SCHEMA_WARNING) == 0) {
        g_ptr_array_add(arg, g_strdup(text));
    }
}

void schema_report_upgrade(const xmlNode *cib, const char *reached, schema_report_fn report, void *arg)
{
    if (!schema_at_least(reached, BEFORE_4_0)) {
        return;
    }
    g_autoptr(GPtrArray) warnings = g_ptr_array_new_with_free_func(g_free);
    XML_AUTO xmlNode *copy = xml_copy(cib);
    int best;

    schema_upgrade(copy, "pacemaker-4.0", true, &best, keep_warning, warnings);
    /* otherwise a member has held it back, and nothing was dropped */
    for (guint i = 0; best == schema_index(reached) && i < warnings->len; i++) {
        report(arg, SCHEMA_WARNING, warnings->pdata[i]);
    }
}

#define OLDEST_FOR_SCHEDULING "pacemaker-3.0"
/* A later one might make it a CIB of Pacemaker 3.0: cib_has_3_0_meaning(). */
#define NEWEST_OF_SAME_MEANING "pacemaker-3.9"

enum schema_use schema_prepare(xmlNode **cib, schema_report_fn report, void *arg)
{
    struct reporter reporter = {report != NULL ? report : log_report, arg};
    const char *name = xml_get(*cib, "validate-with"), *start;
    xmlNode *upgraded;
    char *text;
    int best;

    if (name == NULL || strcasecmp(name, "none") == 0) {
        return SCHEMA_UNCHECKED;
    }
    if (schema_latest() < 0) {
        log_warn("There are no schemas in %s: the configuration is not checked", schema_directory());
        return SCHEMA_MISSING;
    }
    if (schema_at_least(name, OLDEST_FOR_SCHEDULING)) {
        return SCHEMA_USABLE;
    }
    upgraded = xml_copy(*cib);
    schema_upgrade(upgraded, NEWEST_OF_SAME_MEANING, true, &best, report, arg);
    if (schema_at_least(xml_get(upgraded, "validate-with"), OLDEST_FOR_SCHEDULING)) {
        xml_free(*cib);
        *cib = upgraded;
        return SCHEMA_USABLE;
    }
    start = schema_name(schema_index(name));
    text = g_strdup_printf("The configuration names the schema %s, but is valid by none from %s to %s, so it "
                           "cannot be upgraded to " OLDEST_FOR_SCHEDULING " or later",
                           name, start != NULL ? start : "unknown", schema_name(schema_latest()));
    reporter.report(reporter.arg, "", text);
    g_free(text);
    xml_free(upgraded);
    return SCHEMA_UNUSABLE;
}

bool schema_is_outdated(const xmlNode *cib)
{
    const char *name = xml_get(cib, "validate-with");

    return name != NULL && schema_index(name) < schema_index(OLDEST_FOR_SCHEDULING);
}

xmlNode *schema_as_scheduled(xmlNode *cib, xmlNode **copy)
{
    bool has_error = false;

    *copy = NULL;
    if (!schema_is_outdated(cib)) {
        return cib;
    }
    *copy = xml_copy(cib);
    schema_prepare(copy, note_error, &has_error);
    return *copy;
}
