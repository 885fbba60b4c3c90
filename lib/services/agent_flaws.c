/* What is wrong with an agent's file and metadata (agent_flaws.h). */
#include "config.h"
#include "lib/services/agent_flaws.h"

#include <libxml/parser.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/common/printable.h"
#include "lib/common/score.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "lib/services/agent_file.h"
#include "lib/services/proc.h"

#define FLAWS_MAX 50u
#define TEXT_MAX 400u
#define SYNTAX_TIMEOUT_MS 20000u
#define PYTHON_SYNTAX                                                                                        \
    "import sys\n"                                                                                           \
    "try: compile(open(sys.argv[1], 'rb').read(), sys.argv[1], 'exec')\n"                                    \
    "except SyntaxError as e: sys.exit('line %s: %s' % (e.lineno, e.msg))"

static void flaw_free(void *data)
{
    struct agent_flaw *flaw = data;

    g_free(flaw->text);
    g_free(flaw);
}

GPtrArray *agent_flaws_new(void)
{
    return g_ptr_array_new_with_free_func(flaw_free);
}

static void add(GPtrArray *flaws, const char *id, enum flaw_weight weight, const char *fmt, ...)
    __attribute__((format(printf, 4, 5)));

static void add(GPtrArray *flaws, const char *id, enum flaw_weight weight, const char *fmt, ...)
{
    va_list args;

    if (flaws->len >= FLAWS_MAX) {
        return;
    }
    va_start(args, fmt);
    g_autofree char *text = g_strdup_vprintf(fmt, args);
    va_end(args);
    struct agent_flaw *flaw = g_new(struct agent_flaw, 1);

    *flaw = (struct agent_flaw){id, weight, printable(g_strchomp(text), "")};
    flaw->text[printable_cut(flaw->text, TEXT_MAX)] = '\0';
    g_ptr_array_add(flaws, flaw);
}

const struct agent_flaw *agent_flaws_worst(const GPtrArray *flaws)
{
    const struct agent_flaw *worst = NULL;

    for (guint i = 0; i < flaws->len; i++) {
        const struct agent_flaw *flaw = g_ptr_array_index(flaws, i);

        if (flaw->weight > (worst != NULL ? worst->weight : FLAW_INVALID)) {
            worst = flaw;
        }
    }
    return worst;
}

/* ---- the file ---- */

/* NULL: no way is known to check that language without running it. */
static GStrv syntax_command(const char *interpreter, const char *path)
{
    g_autofree char *name = g_path_get_basename(interpreter);

    if (same_text(name, "bash")) { /* a script may turn the option on, which changes the grammar */
        return g_strdupv((GStrv)(const char *[]){interpreter, "-O", "extglob", "-n", path, NULL});
    }
    if (same_text(name, "sh") || same_text(name, "dash") || same_text(name, "ksh")) {
        return g_strdupv((GStrv)(const char *[]){interpreter, "-n", path, NULL});
    }
    if (g_str_has_prefix(name, "python")) {
        const char *script = PYTHON_SYNTAX;

        return g_strdupv((GStrv)(const char *[]){interpreter, "-I", "-c", script, path, NULL});
    }
    return NULL;
}

static bool changes_to_bash(const char *path)
{
    g_autofree char *text = NULL;

    return g_file_get_contents(path, &text, NULL, NULL) &&
           g_regex_match_simple("\\bexec +(\\S*env +)?\\S*bash\\b", text, G_REGEX_RAW, 0);
}

static void check_syntax(GPtrArray *flaws, const char *path)
{
    g_auto(GStrv) interpreter = agent_file_interpreter(path);
    g_auto(GStrv) command =
        interpreter != NULL ? syntax_command(changes_to_bash(path) ? "bash" : interpreter[0], path) : NULL;
    proc_spec_t spec = {.argv = command, .input = "", .timeout_ms = SYNTAX_TIMEOUT_MS};
    proc_result_t run = {0};

    if (command == NULL || access(path, R_OK) < 0) {
        return;
    }
    spec.path = command[0];
    if (proc_run(&spec, &run) == 0 && run.signo == 0 && run.exit_status != 0) {
        const char *said = g_str_has_prefix(run.err, path) ? run.err + strlen(path) : run.err;

        said += strspn(said, ": ");
        add(flaws, "syntax", FLAW_HARMFUL, "%s has a syntax error for %s: %s%.*s", path, command[0],
            g_ascii_isdigit(said[0]) ? "line " : "", (int)strcspn(said, "\n"), said);
    }
    proc_result_clear(&run);
}

void agent_flaws_of_file(GPtrArray *flaws, const char *path)
{
    static const char *const ids[] = {
        [FILE_MISSING] = "file",        [FILE_NOT_REGULAR] = "file",
        [FILE_MODE] = "mode",           [FILE_NOEXEC] = "mode",
        [FILE_EMPTY] = "file",          [FILE_BYTE_ORDER_MARK] = "byte-order-mark",
        [FILE_LINE_ENDS] = "line-ends", [FILE_INTERPRETER] = "interpreter",
    };
    g_autofree char *why = NULL;
    enum file_fault fault = agent_file_fault(path, &why);
    struct stat file;

    if (fault != FILE_SOUND) {
        add(flaws, ids[fault], fault == FILE_BYTE_ORDER_MARK ? FLAW_HARMFUL : FLAW_FATAL, "%s", why);
        return;
    }
    check_syntax(flaws, path);
    if (stat(path, &file) == 0 && (file.st_mode & (S_IROTH | S_IXOTH)) != (S_IROTH | S_IXOTH)) {
        add(flaws, "private-file", FLAW_ADVISABLE, "%s has the mode %04o, so not every user can run it", path,
            file.st_mode & ALLPERMS);
    }
}

/* ---- the metadata ---- */

static bool is_among(const char *word, const char *const *words)
{
    return word != NULL && g_strv_contains(words, word);
}

#define IS_AMONG(word, ...) is_among(word, (const char *const[]){__VA_ARGS__, NULL})

const xmlNode *agent_action(const xmlDoc *metadata, const char *name, const xmlNode *after)
{
    const xmlNode *root = metadata != NULL ? xmlDocGetRootElement(metadata) : NULL;

    const xmlNode *action =
        after != NULL ? xml_next(after, "action") : xml_first(xml_first(root, "actions"), "action");

    while (action != NULL && !same_text(xml_get(action, "name"), name)) {
        action = xml_next(action, "action");
    }
    return action;
}

static xmlDoc *parse(GPtrArray *flaws, const char *text)
{
    /* The push parser ends at the first error, which is the one to correct. */
    xmlParserCtxt *parser = xmlCreatePushParserCtxt(NULL, NULL, NULL, 0, NULL);
    xmlDoc *doc;

    xmlCtxtUseOptions(parser, XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING);
    (void)xmlParseChunk(parser, text, (int)strlen(text), 1);
    doc = parser->myDoc;
    if (!parser->wellFormed) {
        const xmlError *error = xmlCtxtGetLastError(parser);
        g_auto(GStrv) lines = g_strsplit(text, "\n", -1);
        guint line = error != NULL ? (guint)MAX(error->line, 1) : 1;

        add(flaws, "metadata-no-xml", FLAW_HARMFUL,
            "its metadata is no well-formed XML at line %u: \"%.100s\"", line,
            line <= g_strv_length(lines) ? g_strstrip(lines[line - 1]) : "");
        xmlFreeDoc(doc);
        doc = NULL;
    }
    xmlFreeParserCtxt(parser);
    return doc;
}

/* Whether it names OCF 1.1 or later. */
static bool check_version(GPtrArray *flaws, const xmlNode *root)
{
    const xmlNode *element = xml_first(root, "version");

    if (element == NULL) {
        add(flaws, "ocf-version", FLAW_INVALID, "its metadata has no <version>");
        return false;
    }
    xmlChar *content = xmlNodeGetContent(element);
    g_autofree char *version = g_strstrip(g_strdup(text_or((const char *)content, "")));

    xmlFree(content);
    if (!IS_AMONG(version, "1.0", "1.1")) {
        add(flaws, "ocf-version", g_str_has_prefix(version, "1.") ? FLAW_INVALID : FLAW_HARMFUL,
            "its metadata has <version>%s</version>, which is no version of the OCF standard", version);
    }
    return version_compare(version, "1.1") >= 0;
}

static void check_children(GPtrArray *flaws, const xmlNode *parent, const char *const *allowed)
{
    xml_foreach(child, parent, NULL) {
        if (!is_among(xml_name(child), allowed)) {
            add(flaws, "metadata-invalid", FLAW_INVALID, "<%s> in line %ld does not belong in <%s>",
                xml_name(child), xmlGetLineNo(child), xml_name(parent));
        }
    }
}

static void check_parameter(GPtrArray *flaws, const xmlNode *parameter, const char *name)
{
    static const char *const children[] = {"longdesc", "shortdesc", "content", "deprecated", NULL};
    static const char *const flags[] = {"required", "unique", "reloadable", NULL};
    const char *type = xml_get(xml_first(parameter, "content"), "type");

    check_children(flaws, parameter, children);
    for (const char *const *child = children; !same_text(*child, "deprecated"); child++) {
        if (xml_first(parameter, *child) == NULL) {
            add(flaws, "metadata-invalid", FLAW_INVALID, "the parameter %s has no <%s>", name, *child);
        }
    }
    if (xml_first(parameter, "content") != NULL &&
        !IS_AMONG(type, "string", "integer", "boolean", "select")) {
        add(flaws, "metadata-invalid", same_text(type, "time") ? FLAW_ADVISABLE : FLAW_INVALID,
            "the parameter %s has the type \"%s\", not string, integer, boolean or select", name,
            text_or(type, ""));
    }
    for (const char *const *flag = flags; *flag != NULL; flag++) {
        if (!IS_AMONG(text_or(xml_get(parameter, *flag), "0"), "0", "1")) {
            add(flaws, "metadata-invalid", FLAW_INVALID, "the parameter %s has %s=\"%s\", not 0 or 1", name,
                *flag, xml_get(parameter, *flag));
        }
    }
}

/* Whether one is reloadable. */
static bool check_parameters(GPtrArray *flaws, const xmlNode *parameters)
{
    g_autoptr(GHashTable) names = g_hash_table_new(g_str_hash, g_str_equal);
    bool any_reloadable = false;

    check_children(flaws, parameters, (const char *const[]){"parameter", NULL});
    xml_foreach(parameter, parameters, "parameter") {
        const char *name = xml_get(parameter, "name");

        if (name == NULL || name[0] == '\0') {
            add(flaws, "metadata-invalid", FLAW_INVALID, "the parameter in line %ld has no name",
                xmlGetLineNo(parameter));
        } else if (!g_hash_table_add(names, (char *)name)) {
            add(flaws, "metadata-invalid", FLAW_INVALID, "the parameter %s is described twice", name);
        } else {
            check_parameter(flaws, parameter, name);
        }
        any_reloadable = any_reloadable || xml_get_true(parameter, "reloadable");
    }
    return any_reloadable;
}

static void check_action(GPtrArray *flaws, const xmlNode *action)
{
    const char *name = xml_get(action, "name"), *timeout = xml_get(action, "timeout");

    if (name == NULL) {
        add(flaws, "metadata-invalid", FLAW_INVALID, "the action in line %ld has no name",
            xmlGetLineNo(action));
    } else if (timeout == NULL) {
        add(flaws, "metadata-invalid", FLAW_INVALID, "the action %s has no timeout", name);
    } else if (msec_parse(timeout) <= 0) {
        add(flaws, "metadata-invalid", FLAW_INVALID, "the action %s has the timeout \"%s\", which is no time",
            name, timeout);
    }
}

static void check_declared(GPtrArray *flaws, const xmlDoc *doc)
{
    /* The first is needed: always, or if the second is declared. */
    static const char *const needs[][2] = {
        {"start", NULL},
        {"stop", NULL},
        {"monitor", NULL},
        {"meta-data", NULL},
        {"promote", "demote"},
        {"demote", "promote"},
        {"migrate_to", "migrate_from"},
        {"migrate_from", "migrate_to"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(needs); i++) {
        const char *because = needs[i][1];

        if (agent_action(doc, needs[i][0], NULL) == NULL &&
            (because == NULL || agent_action(doc, because, NULL) != NULL)) {
            add(flaws, "action-undeclared", FLAW_INVALID, "its metadata does not declare %s%s%s", needs[i][0],
                because != NULL ? ", but " : "", text_or(because, ""));
        }
    }
}

static void check_reload(GPtrArray *flaws, const xmlDoc *doc, bool is_1_1, bool any_reloadable)
{
    bool is_declared = agent_action(doc, "reload-agent", NULL) != NULL;

    if (!is_1_1 && (is_declared || any_reloadable)) {
        add(flaws, "never-reloaded", FLAW_ADVISABLE, "its metadata has %s, but does not name OCF 1.1",
            is_declared ? "reload-agent" : "a reloadable parameter");
    } else if (any_reloadable && !is_declared) {
        add(flaws, "never-reloaded", FLAW_ADVISABLE,
            "its metadata has a reloadable parameter, but does not declare reload-agent");
    }
}

static void check_agent(GPtrArray *flaws, const xmlDoc *doc, const xmlNode *root)
{
    static const char *const children[] = {"version", "longdesc", "shortdesc", "parameters",
                                           "actions", "special",  NULL};
    bool is_1_1 = check_version(flaws, root);

    if (xml_get(root, "name") == NULL) {
        add(flaws, "metadata-invalid", FLAW_INVALID, "<resource-agent> has no name");
    }
    check_children(flaws, root, children);
    check_reload(flaws, doc, is_1_1, check_parameters(flaws, xml_first(root, "parameters")));
    check_children(flaws, xml_first(root, "actions"), (const char *const[]){"action", NULL});
    xml_foreach(action, xml_first(root, "actions"), "action") {
        check_action(flaws, action);
    }
    check_declared(flaws, doc);
}

xmlDoc *agent_flaws_of_metadata(GPtrArray *flaws, const char *text)
{
    if (text == NULL || text[strspn(text, " \t\n")] == '\0') {
        add(flaws, "metadata-missing", FLAW_HARMFUL, "its action meta-data fails, or prints nothing");
        return NULL;
    }
    xmlDoc *doc = parse(flaws, text);
    const xmlNode *root = doc != NULL ? xmlDocGetRootElement(doc) : NULL;

    if (root != NULL && xml_is(root, "resource-agent")) {
        check_agent(flaws, doc, root);
        return doc;
    }
    if (root != NULL) {
        add(flaws, "metadata-invalid", FLAW_HARMFUL, "its metadata is <%s>, not <resource-agent>",
            xml_name(root));
    }
    xmlFreeDoc(doc);
    return NULL;
}
