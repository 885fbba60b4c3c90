/* Fence agents of the RHCS kind: "name=value" lines on stdin, metadata as XML on stdout (fencer.md §6.3,
 * §11). Stonith plug-ins of cluster-glue (external/ipmi, ...) run through one of them, fence_legacy. */
#include "config.h"
#include "lib/services/fence_agents.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>

#include "lib/common/log.h"
#include "lib/common/results.h"
#include "lib/common/xml/xml.h"
#include "lib/common/xml/xml_substitutes.h"
#include "lib/services/services.h"

#define DEFAULT_TIMEOUT_S 120u
#define METADATA_INPUT "action=metadata\n"
#define VALIDATE_ACTION "validate-all"
#define RENAMES_MAX 8u                   /* of one parameter; faulty metadata may have a cycle */

/* ---- which there are ---- */

#define PLUGIN_AGENT "fence_legacy"

static bool is_file(const char *path)
{
    struct stat st;

    return stat(path, &st) == 0 && S_ISREG(st.st_mode);
}

/* Scripts are external/NAME or rhcs/NAME. The others are libraries, but for the two that load the scripts. */
static bool is_plugin(const char *agent)
{
    bool is_script = g_str_has_prefix(agent, "external/") || g_str_has_prefix(agent, "rhcs/");
    const char *name = is_script ? strchr(agent, '/') + 1 : agent;
    bool loader = strcmp(agent, "external") == 0 || strcmp(agent, "rhcs") == 0;
    char *path = g_str_has_prefix(agent, "rhcs/") ? g_strdup_printf(PLUGIN_DIR "/rhcs/fence_%s", name) :
                 is_script ? g_strdup_printf(PLUGIN_DIR "/external/%s", name) :
                 g_strdup_printf(PLUGIN_DIR "/stonith2/%s.so", name);
    bool found = !loader && name[0] != '\0' && strchr(name, '/') == NULL && is_file(path);

    g_free(path);
    return found;
}

char *fence_agent_path(const char *agent)
{
    char *base = is_plugin(agent) ? g_strdup(PLUGIN_AGENT) : g_path_get_basename(agent);
    char *path = g_build_filename(FENCE_AGENT_DIR, base, NULL);

    g_free(base);
    return path;
}

bool fence_agent_exists(const char *agent)
{
    char *path = fence_agent_path(agent);
    bool exists = agent[0] != '\0' && is_file(path);

    g_free(path);
    return exists;
}

static bool is_fence_agent(const char *name)
{
    return g_str_has_prefix(name, "fence_") && fence_agent_exists(name);
}

static void add_agents(GPtrArray *names, bool (*is_one)(const char *name), const char *folder,
                       const char *prefix, const char *suffix)
{
    struct dirent **entries = NULL;
    int count = scandir(folder, &entries, NULL, alphasort);

    for (int i = 0; i < count; i++) {
        const char *file = entries[i]->d_name;
        char *name = g_strdup_printf("%s%.*s", prefix, (int)(strlen(file) - strlen(suffix)), file);

        if (g_str_has_suffix(file, suffix) && is_one(name)) {
            g_ptr_array_add(names, g_steal_pointer(&name));
        }
        g_free(name);
        free(entries[i]);
    }
    free(entries);
}

char **fence_agents_list(void)
{
    GPtrArray *names = g_ptr_array_new();

    add_agents(names, is_fence_agent, FENCE_AGENT_DIR, "", "");
    add_agents(names, is_plugin, PLUGIN_DIR "/stonith2", "", ".so");
    add_agents(names, is_plugin, PLUGIN_DIR "/external", "external/", "");
    g_ptr_array_add(names, NULL);
    return (char **)g_ptr_array_free(names, FALSE);
}

/* ---- what they read ---- */

/* pcmk_X_action, pcmk_X_timeout, pcmk_X_retries */
static bool is_action_option(const char *name)
{
    if (strncmp(name, "pcmk_", 5) != 0) {
        return false;
    }
    const char *end = strchr(name + 5, '_');
    return end != NULL
           && (strcmp(end, "_action") == 0 || strcmp(end, "_timeout") == 0 || strcmp(end, "_retries") == 0);
}

/* Parameters that are for us, not for the agent. */
static bool is_internal(const char *name)
{
    static const char *const ours[] = {
        "provides",           "stonith-timeout", "pcmk_action_limit", "pcmk_delay_base", "pcmk_delay_max",
        "pcmk_host_argument", "pcmk_host_check", "pcmk_host_list",    "pcmk_host_map",   "crm_feature_set",
    };

    for (size_t i = 0; i < G_N_ELEMENTS(ours); i++) {
        if (strcmp(name, ours[i]) == 0) {
            return true;
        }
    }
    return strcasecmp(name, "action") == 0 || strstr(name, "CRM_meta") != NULL || is_action_option(name);
}

static const char *param(GHashTable *params, const char *name)
{
    return params != NULL ? g_hash_table_lookup(params, name) : NULL;
}

static bool declares(const xmlNode *metadata, const char *name)
{
    return xml_find(xml_first(metadata, "parameters"), "parameter", "name", name) != NULL;
}

/* The parameter that replaces a deprecated one, in the notation of fence agents or of OCF 1.1; or NULL. */
static const char *successor(const xmlNode *metadata, const char *name)
{
    const xmlNode *parameters = xml_first(metadata, "parameters");
    const xmlNode *newer = xml_find(parameters, "parameter", "obsoletes", name);

    if (newer == NULL) {
        const xmlNode *own = xml_find(parameters, "parameter", "name", name);

        newer = xml_first(xml_first(own, "deprecated"), "replaced-with");
    }
    return xml_get(newer, "name");
}

const char *fence_agent_current_name(const xmlNode *metadata, const char *name)
{
    for (unsigned i = 0; i < RENAMES_MAX && successor(metadata, name) != NULL; i++) {
        name = successor(metadata, name);
    }
    return name;
}

/* Add a value of the fencer's, unless that option is configured under any of its names. The configured value
 * "dynamic" asks for the fencer's value, and is removed. */
static void supply(GHashTable *supplied, GHashTable *configured, const xmlNode *metadata, const char *name,
                   const char *value)
{
    const char *option = fence_agent_current_name(metadata, name);
    bool wanted = true;
    GHashTableIter iter;
    gpointer other, other_value;

    g_hash_table_iter_init(&iter, configured);
    while (g_hash_table_iter_next(&iter, &other, &other_value)) {
        if (strcmp(fence_agent_current_name(metadata, other), option) != 0) {
            continue;
        }
        if (strcasecmp(other_value, "dynamic") == 0) {
            g_hash_table_iter_remove(&iter);
        } else {
            wanted = false;
        }
    }
    if (wanted) {
        g_hash_table_replace(supplied, (gpointer)name, (gpointer)value);
    }
}

/* The parameter that gets the target, or NULL. */
static const char *host_argument(const fence_call_t *call)
{
    const char *name = param(call->params, "pcmk_host_argument");

    if (strcmp(call->agent, PLUGIN_AGENT) == 0 || is_plugin(call->agent)) {
        return NULL;
    }
    if (name == NULL) {
        return declares(call->metadata, "plug") && !declares(call->metadata, "port") ? "plug" : "port";
    }
    if (strcasecmp(name, "none") == 0) {
        /* as on upstream, validation does not fail for want of a target */
        return strcmp(call->action, VALIDATE_ACTION) == 0 ? "port" : NULL;
    }
    return name;
}

/* By name, but plug last: as on upstream, it counts when port is configured too. */
static gint compare_names(gconstpointer a, gconstpointer b)
{
    int order = (strcmp(a, "plug") == 0) - (strcmp(b, "plug") == 0);

    return order != 0 ? order : strcmp(a, b);
}

/* The lines have no quoting, so what follows a line break would be another parameter, such as the plug. The
 * message leaves the value out, which may be a password. */
static bool append_line(GString *text, const char *name, const char *value, char **refusal)
{
    if (strpbrk(name, "\r\n") != NULL || strpbrk(value, "\r\n") != NULL) {
        g_autofree char *shown = g_strescape(name, NULL);

        *refusal = g_strdup_printf("The fence agent's parameter %s has a line break", shown);
        return false;
    }
    g_string_append_printf(text, "%s=%s\n", name, value);
    return true;
}

static bool append_lines(GString *text, GHashTable *lines, char **refusal)
{
    g_autoptr(GList) names = g_list_sort(g_hash_table_get_keys(lines), compare_names);

    for (const GList *item = names; item != NULL; item = item->next) {
        if (!append_line(text, item->data, g_hash_table_lookup(lines, item->data), refusal)) {
            return false;
        }
    }
    return true;
}

/* The parameters for the agent; the strings are those of params. */
static GHashTable *agent_params(GHashTable *params)
{
    GHashTable *result = g_hash_table_new(g_str_hash, g_str_equal);
    GHashTableIter iter;
    gpointer name, value;

    if (params != NULL) {
        g_hash_table_iter_init(&iter, params);
        while (g_hash_table_iter_next(&iter, &name, &value)) {
            if (!is_internal(name)) {
                g_hash_table_insert(result, name, value);
            }
        }
    }
    return result;
}

/* An agent takes several names for one option, such as plug and port, and obeys the last line. A value of the
 * fencer's that followed the configured one would fence another machine. So the fencer supplies no option
 * that is configured under any name in the metadata. Its lines also come first, which protects the configured
 * value when the metadata is unknown or omits a name. */
char *fence_agent_input(const fence_call_t *call, char **refusal)
{
    g_autoptr(GHashTable) supplied = g_hash_table_new(g_str_hash, g_str_equal);
    g_autoptr(GHashTable) configured = agent_params(call->params);
    g_autofree char *nodeid = g_strdup_printf("%u", call->nodeid);
    const char *own_action = fence_agent_own_action(call->params, call->action);
    GString *text = g_string_new(NULL);

    if (is_plugin(call->agent)) {
        supply(supplied, configured, call->metadata, "plugin", call->agent);
    }
    if (call->target != NULL) {
        const char *host_arg = host_argument(call);

        supply(supplied, configured, call->metadata, "nodename", call->target);
        if (call->nodeid > 0) {
            supply(supplied, configured, call->metadata, "nodeid", nodeid);
        }
        if (host_arg != NULL) {
            supply(supplied, configured, call->metadata, host_arg,
                   call->alias != NULL ? call->alias : call->target);
        }
    }
    bool is_whole = append_line(text, "action", own_action != NULL ? own_action : call->action, refusal) &&
                    append_lines(text, supplied, refusal) && append_lines(text, configured, refusal);

    return g_string_free(text, !is_whole);
}

/* ---- running one without a main loop ---- */

static proc_spec_t agent_spec(const char *agent, const char *path, const char *input, unsigned timeout_s)
{
    return (proc_spec_t){.name = agent, .path = path, .input = input,
                         .timeout_ms = (timeout_s != 0 ? timeout_s : DEFAULT_TIMEOUT_S) * 1000};
}

static int run_agent(const char *agent, const char *input, unsigned timeout_s, proc_result_t *run)
{
    char *path = fence_agent_path(agent);
    proc_spec_t spec = agent_spec(agent, path, input, timeout_s);
    int rc = !is_file(path) ? -ENOENT : -proc_run(&spec, run);

    if (rc == 0 && run->timed_out) {
        rc = -ETIME;
    }
    g_free(path);
    return rc;
}

/* Mark a parameter as optional: the cluster supplies it. */
static void make_optional(xmlNode *root, const char *name)
{
    xmlNode *parameter = xml_find(xml_first(root, "parameters"), "parameter", "name", name);

    if (parameter != NULL) {
        xml_set(parameter, "required", "0");
    }
}

static void add_action(xmlNode *actions, const char *name)
{
    xmlNode *action = xml_add(actions, "action");

    xml_set(action, "name", name);
    xml_set(action, "timeout", "20s");
}

/* Well-formed metadata may declare any encoding. Of other metadata libxml2 would pass on any byte. */
static xmlDoc *read_document(const char *metadata)
{
    const int options = XML_PARSE_NOBLANKS | XML_PARSE_NOERROR | XML_PARSE_NOWARNING | XML_PARSE_NONET;
    xmlDoc *doc = xmlReadMemory(metadata, (int)strlen(metadata), "metadata", NULL, options);

    if (doc != NULL) {
        return doc;
    }
    g_autofree char *text = xml_characters(metadata);

    return xmlReadMemory(text, (int)strlen(text), "metadata", NULL, options | XML_PARSE_RECOVER);
}

/* What crm shells expect of every stonith agent (§11), as indented text without declaration. Works on the
 * libxml2 tree, so that descriptions stay. */
static char *touch_up(const char *metadata)
{
    xmlDoc *doc = read_document(metadata);
    xmlNode *root = doc != NULL ? xmlDocGetRootElement(doc) : NULL;
    char *text = NULL;

    if (root != NULL) {
        xmlNode *actions = xml_first(root, "actions");
        xmlBuffer *buffer = xmlBufferCreate();

        if (actions != NULL && xml_find(actions, "action", "name", "stop") == NULL) {
            add_action(actions, "stop");
            add_action(actions, "start");
        }
        make_optional(root, "action");
        make_optional(root, "plug");
        make_optional(root, "port");
        if (xmlNodeDump(buffer, doc, root, 0, 1) > 0) {
            xmlBufferCat(buffer, BAD_CAST "\n");
            text = g_strdup((const char *)xmlBufferContent(buffer));
        }
        xmlBufferFree(buffer);
    }
    xmlFreeDoc(doc);
    return text;
}

int fence_agent_take_metadata(const char *agent, const proc_result_t *run, char **output)
{
    *output = NULL;
    if (run->timed_out) {
        return -ETIME;
    }
    if (run->signo != 0 || run->exit_status != 0) {
        log_err("Fence agent %s ended with %s %d when asked for its metadata", agent,
                run->signo != 0 ? "signal" : "status", run->signo != 0 ? run->signo : run->exit_status);
        return -EIO;
    }
    *output = touch_up(run->out);
    if (*output == NULL) {
        log_err("Metadata of fence agent %s is no XML", agent);
        return -EIO;
    }
    return 0;
}

static int ask_metadata(const char *agent, const char *input, unsigned timeout_s, char **output)
{
    proc_result_t run = {0};
    int rc = run_agent(agent, input, timeout_s, &run);

    *output = NULL;
    if (rc == 0) {
        rc = fence_agent_take_metadata(agent, &run, output);
    }
    proc_result_clear(&run);
    return rc;
}

int fence_agent_metadata(const char *agent, unsigned timeout_s, char **output)
{
    return ask_metadata(agent, METADATA_INPUT, timeout_s, output);
}

int fence_agent_resource_metadata(const char *agent, unsigned timeout_s, char **output)
{
    g_autofree char *of_plugin = g_strdup_printf(METADATA_INPUT "plugin=%s\n", agent);

    return ask_metadata(agent, is_plugin(agent) ? of_plugin : METADATA_INPUT, timeout_s, output);
}

proc_t *fence_agent_start_metadata(const char *agent, unsigned timeout_s, proc_done_fn done, void *arg)
{
    char *path = fence_agent_path(agent);
    proc_spec_t spec = agent_spec(agent, path, METADATA_INPUT, timeout_s);
    int error = 0;
    proc_t *proc = is_file(path) ? proc_start(&spec, done, arg, &error) : NULL;

    g_free(path);
    return proc;
}

/* Move all elements of a name into the root's section for them. */
static void gather(xmlNode *root, const char *name, const char *section_name)
{
    g_autofree char *path = g_strconcat("/*//", name, NULL);
    xpath_result_t *found = xpath_eval(root, path, NULL);
    xmlNode *section = xml_first(root, section_name);

    if (found == NULL) {
        return;
    }
    if (section == NULL) {
        section = xml_add(root, section_name);
    }
    for (size_t i = 0; i < xpath_count(found); i++) {
        xmlNode *element = xpath_get(found, i);

        xmlUnlinkNode(element);
        xmlAddChild(section, element);
    }
    xpath_free(found);
}

/* A stray tag in a description, such as <ip>, is never closed, so all that follows it lies too deep. Upstream
 * finds actions and parameters at any depth. */
xmlNode *fence_agent_parse_metadata(const char *text)
{
    xmlNode *root = xml_parse(text, NULL);

    if (root != NULL) {
        gather(root, "parameter", "parameters");
        gather(root, "action", "actions");
    }
    return root;
}

/* NULL when the agent gives none. */
static xmlNode *read_metadata(const char *agent, unsigned timeout_s)
{
    proc_result_t run = {0};
    bool answered = run_agent(agent, METADATA_INPUT, timeout_s, &run) == 0 && run.exit_status == 0;
    g_autofree char *text = answered ? touch_up(run.out) : NULL;

    proc_result_clear(&run);
    return text != NULL ? fence_agent_parse_metadata(text) : NULL;
}

int fence_agent_validate(const char *rsc_id, const char *agent, GHashTable *params, unsigned timeout_s,
                         char **output, char **error_output)
{
    proc_result_t run = {0};
    XML_AUTO xmlNode *metadata = read_metadata(agent, timeout_s);
    fence_call_t call = {
        .agent = agent, .metadata = metadata, .action = VALIDATE_ACTION, .target = "node1", .params = params};
    g_autofree char *refusal = NULL;
    g_autofree char *input = fence_agent_input(&call, &refusal);
    int rc = input != NULL ? run_agent(agent, input, timeout_s, &run) : -EINVAL;

    if (input == NULL) {
        run.err = g_strconcat(refusal, "\n", NULL);
    }
    if (rc == 0 && (run.signo != 0 || run.exit_status != 0)) {
        rc = -PCMK_ERR_GENERIC;
    }
    log_debug("Validation of %s%s%s: %s", agent, rsc_id != NULL ? " on " : "", rsc_id != NULL ? rsc_id : "",
              rc == 0 ? "ok" : "failed");
    if (output != NULL) {
        *output = run.out;
        run.out = NULL;
    }
    if (error_output != NULL) {
        *error_output = run.err;
        run.err = NULL;
    }
    proc_result_clear(&run);
    return rc;
}
