/* The part of quorate-check and quorate-roll that asks the scheduler's and the fencer's code: what may run on
 * each node, and how each is fenced. The output is JSON for quorate_admin/cib.py, and contains passwords.
 * With --generations it says instead which limits of a mixed cluster apply, for quorate_admin/verify.py. */
#include "config.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "cib/schema/schema.h"
#include "lib/common/config/alert_config.h"
#include "lib/identity/written.h"
#include "lib/common/config/secrets.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/daemon/local_time.h"
#include "lib/common/log.h"
#include "lib/common/output/terminal.h"
#include "lib/common/results.h"
#include "lib/common/text.h"
#include "lib/common/tls/tls_keys.h"
#include "lib/common/xml/input.h"
#include "pengine/inspect.h"
#include "stonithd/devices/cib_devices.h"
#include "stonithd/devices/self_fencing.h"
#include "tools/check/parts.h"
#include "tools/cib/cib_source.h"

#define PROGRAM "quorate-check-nodes"
#define FILE_OPTION "--xml-file="
#define NODE_OPTION "--node="
#define GENERATIONS_OPTION "--generations"
#define NAMES_MAX 4096u

/* ---- input ---- */

static xmlNode *read_live(crm_exit_t *status)
{
    int rc = 0;
    xmlNode *cib = source_live_cib(PROGRAM, &rc);

    if (cib == NULL) {
        fprintf(stderr, "the cluster's CIB cannot be read: %s\n", pcmk_strerror(rc));
        *status = rc == -EACCES || rc == -EPERM ? CRM_EX_INSUFFICIENT_PRIV : CRM_EX_DISCONNECT;
    }
    return cib;
}

static xmlNode *read_file(const char *path)
{
    char *text = input_read_file(path), *why = NULL;
    xmlNode *cib = NULL;

    if (text == NULL) {
        fprintf(stderr, "%s: %s\n", path, strerror(errno));
        return NULL;
    }
    cib = xml_parse_input(text, &why);
    if (cib == NULL) {
        fprintf(stderr, "%s is no CIB: %s\n", path, why != NULL ? g_strdelimit(why, "\n", ' ') : "no XML");
    } else if (!xml_is(cib, "cib") || xml_first(cib, "configuration") == NULL) {
        fprintf(stderr, "%s is no CIB: it lacks <cib> with <configuration> in it\n", path);
        xml_free(cib);
        cib = NULL;
    }
    free(why);
    free(text);
    return cib;
}

/* As the DC does when they join. */
static void add_unknown_nodes(xmlNode *cib, const GPtrArray *names, struct iso_now now)
{
    pe_sched *s = pe_unpack(&(struct pe_input){.cib = cib, .now = now, .status_only = true});
    xmlNode *nodes = cib_section(cib, "nodes");

    if (nodes == NULL) {
        nodes = xml_add(xml_first(cib, "configuration"), "nodes");
    }
    for (guint i = 0; i < names->len; i++) {
        if (pe_node_by_name(s, g_ptr_array_index(names, i)) == NULL) {
            xmlNode *node = xml_add(nodes, "node");

            xml_setf(node, "id", PROGRAM "-%u", i);
            xml_set(node, "uname", g_ptr_array_index(names, i));
        }
    }
    pe_free(s);
}

/* ---- output ---- */

static const char *find_name(const GPtrArray *names, const char *name)
{
    for (guint i = 0; i < names->len; i++) {
        if (same_name(g_ptr_array_index(names, i), name)) {
            return g_ptr_array_index(names, i);
        }
    }
    return NULL;
}

const char *name_as_given(const struct cluster *c, const char *node)
{
    const char *given = find_name(c->given, node);

    return given != NULL ? given : node;
}

static void add_node(json_t *parent, struct cluster *c, const pe_node *node)
{
    json_t *item = put(parent, name_as_given(c, node->name), json_object());
    put_text(item, "name", name_as_given(c, node->name));
    put(item, "is_remote", json_boolean(node->type == PE_REMOTE));
    json_t *attributes_json = put(item, "attributes", json_object());
    for (uint32_t i = 0; i < node->attrs.n; i++) {
        if (node->attrs.pairs[i].name[0] != '#') {
            put_text(attributes_json, node->attrs.pairs[i].name, node->attrs.pairs[i].value);
        }
    }
    add_resources(item, c, node);
    add_devices(item, c, node);
    add_fencing(item, c, node);
}

static void add_alerts(json_t *parent, const pe_sched *s)
{
    g_autoptr(GPtrArray) alerts = alerts_parse(cib_section(s->cib, "alerts"), s->now);
    g_autoptr(GHashTable) seen = g_hash_table_new(g_str_hash, g_str_equal);

    json_t *alerts_json = put(parent, "alerts", json_object());
    for (guint i = 0; i < alerts->len; i++) {
        const struct alert *alert = g_ptr_array_index(alerts, i);

        if (g_hash_table_add(seen, alert->id)) { /* there is one for each recipient */
            put_text(alerts_json, alert->id, alert->path);
        }
    }
}

static bool has_promotable(const pe_sched *s)
{
    for (uint32_t i = 0; i < s->resources.n; i++) {
        const pe_rsc *r = s->resources.v[i], *clone = r->variant == PE_BUNDLE ? r->bundle->child : r;

        if (clone != NULL && clone->promotable) {
            return true;
        }
    }
    return false;
}

static json_t *cluster_as_json(struct cluster *c, const char *schema)
{
    json_t *item = json_object();
    put_text(item, "schema", schema != NULL ? schema : "none");
    put(item, "fencing_is_on", json_boolean(c->s->stonith_enabled));
    put(item, "has_resources", json_boolean(c->s->resources.n > 0));
    put(item, "has_promotable", json_boolean(has_promotable(c->s)));
    put(item, "self_fences", json_boolean(watchdog_timeout_of(c->s->cib, c->s->now) != 0));
    put(item, "panics_when_fenced", json_boolean(same_name(pe_option(c->s, "fencing-reaction"), "panic")));
    json_t *remote_keys_json = put(item, "remote_keys", json_array());
    put_text(remote_keys_json, NULL, TLS_NODE_KEY);
    put_text(remote_keys_json, NULL, TLS_NODE_KEY_FALLBACK);
    add_alerts(item, c->s);
    json_t *nodes_json = put(item, "nodes", json_object());
    for (guint i = 0; i < c->nodes->len; i++) {
        add_node(nodes_json, c, g_ptr_array_index(c->nodes, i));
    }
    add_unplaced(item, c);
    add_services(item, c);
    return item;
}

static json_t *describe(xmlNode *cib, const char *schema, const GPtrArray *given)
{
    XML_AUTO xmlNode *status = xml_first(cib, "status") != NULL ? xml_copy(xml_first(cib, "status")) : NULL;
    g_autoptr(GPtrArray) nodes = g_ptr_array_new();
    g_autoptr(GHashTable) declared = secret_declared_new();
    g_autoptr(GHashTable) placed = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GHashTable) metadata =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)xml_free);
    const struct pe_input input = {.cib = cib, .now = local_time_now(), .status_only = true};

    xml_free(xml_first(cib, "status"));
    add_unknown_nodes(cib, given, input.now);
    pe_sched *s = pe_unpack(&input);
    struct cluster c = {s, status, given, nodes, NULL, declared, metadata, placed};

    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (s->nodes.v[i]->type == PE_MEMBER || find_name(given, s->nodes.v[i]->name) != NULL) {
            g_ptr_array_add(nodes, s->nodes.v[i]);
        }
    }
    secret_declared_add(declared, status);
    begin_fence_survey(&c);
    json_t *result = cluster_as_json(&c, schema);

    fence_survey_free(c.survey);
    pe_free(s);
    return result;
}

/* Frees the result. */
static void print(json_t *result)
{
    json_dumpf(result, stdout, JSON_COMPACT);
    json_decref(result);
    putchar('\n');
}

/* ---- the command ---- */

/* False after a message. */
static bool parse_arguments(char **words, const char **path, GPtrArray *nodes, bool *asks_generations)
{
    for (char **word = words; *word != NULL; word++) {
        char *node = g_str_has_prefix(*word, NODE_OPTION) ? *word + strlen(NODE_OPTION) : NULL;

        if (g_str_has_prefix(*word, FILE_OPTION)) {
            *path = *word + strlen(FILE_OPTION);
        } else if (same_text(*word, GENERATIONS_OPTION)) {
            *asks_generations = true;
        } else if (node == NULL) {
            fprintf(stderr, "Usage: " PROGRAM " [" FILE_OPTION "FILE] [" NODE_OPTION "NAME]...\n"
                            "       " PROGRAM " [" FILE_OPTION "FILE] " GENERATIONS_OPTION "\n"
                            "This program is a part of quorate-check and quorate-roll.\n");
            return false;
        } else if (node[0] == '\0' || !g_utf8_validate(node, -1, NULL)) {
            fprintf(stderr, "the name of a node is empty or is not UTF-8\n");
            return false;
        } else if (nodes->len == NAMES_MAX) {
            fprintf(stderr, "more than %u nodes are named\n", NAMES_MAX);
            return false;
        } else if (find_name(nodes, node) == NULL) {
            g_ptr_array_add(nodes, node);
        } else if (!same_text(find_name(nodes, node), node)) {
            fprintf(stderr, "%s and %s are the same node\n", find_name(nodes, node), node);
            return false;
        }
    }
    return true;
}

/* Without a file the cluster is not asked: a remote node may have no CIB, but has certificates. */
static crm_exit_t print_generations(const char *path)
{
    XML_AUTO xmlNode *cib = path != NULL ? read_file(path) : NULL;

    if (path != NULL && cib == NULL) {
        return CRM_EX_DATAERR;
    }
    print(limits_of_generations(cib));
    return CRM_EX_OK;
}

int main(int argc, char **argv)
{
    g_autoptr(GPtrArray) nodes = g_ptr_array_new();
    crm_exit_t status = CRM_EX_DATAERR;
    const char *path = NULL;
    bool asks_generations = false;

    written_require_at_exit(CRM_EX_IOERR);
    terminal_guard();
    if (argc < 1 || !parse_arguments(argv + 1, &path, nodes, &asks_generations)) {
        return CRM_EX_USAGE;
    }
    process_allow_deep_recursion();
    log_set_sink(NULL); /* crm_verify reports the mistakes of a configuration */
    if (asks_generations) {
        return print_generations(path);
    }
    XML_AUTO xmlNode *cib = path != NULL ? read_file(path) : read_live(&status);

    if (cib == NULL) {
        return status;
    }
    g_autofree char *schema = g_strdup(xml_get(cib, "validate-with"));

    if (schema_prepare(&cib, NULL, NULL) == SCHEMA_UNUSABLE) {
        fprintf(stderr, "%s: the scheduler cannot use a CIB of the schema %s; crm_verify says why\n",
                path != NULL ? path : "the cluster's CIB", schema != NULL ? schema : "none");
    } else {
        print(describe(cib, schema, nodes));
        status = CRM_EX_OK;
    }
    schema_cleanup();
    return status;
}
