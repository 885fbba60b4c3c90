/* crm_attribute: query and change node attributes and cluster options (cib.md
 * §11.6). */
#include "config.h"

#include <errno.h>
#include <regex.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <glib.h>
#include "cib/cib_client.h"
#include "pacemaker/attrd/attrd_client.h"
#include "lib/cluster/cluster.h"
#include "lib/common/config/node_state.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/output/option_list.h"
#include "lib/common/results.h"
#include "lib/common/command/tool.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "tools/cib/pairs.h"
#include "tools/cluster/controller_client.h"

#define FORMATS "text,xml"
#define VALUE_LETTERS "LNUPWdilnstvp:"

enum command { COMMAND_QUERY, COMMAND_UPDATE, COMMAND_DELETE, COMMAND_LIST };

static struct {
    struct tool_args args;
    enum command command;
    char *name, *pattern, *id, *set, *value, *fallback, *node;
    char *section;                  /* the last of --type, --lifetime and --utilization */
    int wait;                       /* enum attrd_flags */
    gboolean utilization, promotion, ignored;
    gboolean all;
} opt;

/* What is worked on, after all defaults. */
struct target {
    const char *section;            /* crm_config, nodes, status, tickets, rsc_defaults, op_defaults */
    char *node_name, *node_id;      /* NULL for cluster options */
    bool remote;
    char *name;
    output_t *out;
    cib_t *cib;
};

/* ---- options ---- */

static gboolean take_command(const gchar *option, const gchar *value, gpointer data, GError **error)
{
    const char *name = option + strspn(option, "-");

    (void)data;
    (void)error;
    if (*name == 'G' || strcmp(name, "query") == 0 || strcmp(name, "get-value") == 0) {
        opt.command = COMMAND_QUERY;
    } else if (*name == 'D' || strncmp(name, "delete", 6) == 0) {
        opt.command = COMMAND_DELETE;
    } else if (*name == 'L' || strcmp(name, "list-options") == 0) {
        opt.command = COMMAND_LIST;
    } else {
        opt.command = COMMAND_UPDATE;
    }
    if (value != NULL) {
        g_free(opt.value);
        opt.value = g_strdup(value);
    }
    return TRUE;
}

static gboolean take_wait(const gchar *option, const gchar *value, gpointer data, GError **error)
{
    opt.wait = attrd_wait_flag(value);
    if (opt.wait < 0) {
        g_set_error_literal(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE, ATTRD_WAIT_USAGE);
    }
    return opt.wait >= 0;
}

static gboolean take_section(const gchar *option, const gchar *value, gpointer data, GError **error)
{
    if (same_name(value, "reboot")) {
        value = "status";
    } else if (same_name(value, "forever")) {
        value = "nodes";
    }
    g_free(opt.section);
    opt.section = g_strdup(value);
    return TRUE;
}

static gboolean take_utilization(const gchar *option, const gchar *value, gpointer data, GError **error)
{
    opt.utilization = TRUE;
    return take_section(option, "nodes", data, error);
}

static gboolean take_promotion(const gchar *option, const gchar *value, gpointer data, GError **error)
{
    (void)option;
    (void)data;
    (void)error;
    opt.promotion = TRUE;
    /* as --name: the last one counts (an earlier name is released by the parser) */
    opt.name = value != NULL && *value != '\0' ? g_strdup_printf("master-%s", value) : NULL;
    return TRUE;
}

static const GOptionEntry selecting[] = {
    {"all", 'a', 0, G_OPTION_ARG_NONE, &opt.all,
     "Make --list-options print the advanced and the deprecated ones too; XML always has them", NULL},
    {"id", 'i', 0, G_OPTION_ARG_STRING, &opt.id, "(Advanced) Work on the instance with this XML ID",
     "XML_ID"},
    {"name", 'n', 0, G_OPTION_ARG_STRING, &opt.name,
     "Attribute or option to work on (optional for queries: all that match)", "NAME"},
    {"pattern", 'P', 0, G_OPTION_ARG_STRING, &opt.pattern,
     "Every attribute whose name matches this regular expression", "PATTERN"},
    {"promotion", 'p', G_OPTION_FLAG_OPTIONAL_ARG, G_OPTION_ARG_CALLBACK, take_promotion,
     "Promotion score of this resource, or of the one in OCF_RESOURCE_INSTANCE; lifetime defaults to reboot",
     "RESOURCE"},
    {"set-name", 's', 0, G_OPTION_ARG_STRING, &opt.set, "(Advanced) Work on the set with this XML ID",
     "NAME"},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

static const GOptionEntry commands[] = {
    {"list-options", 'L', 0, G_OPTION_ARG_CALLBACK, take_command,
     "Describe the options of a kind, which must be cluster; no CIB is needed", "TYPE"},
    {"delete", 'D', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, take_command, "Remove it from the CIB",
     NULL},
    {"query", 'G', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, take_command,
     "Print its value (the default command)", NULL},
    {"update", 'v', 0, G_OPTION_ARG_CALLBACK, take_command, "Set it to VALUE, creating it if necessary",
     "VALUE"},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

static const GOptionEntry additional[] = {
    {"default", 'd', 0, G_OPTION_ARG_STRING, &opt.fallback, "(Advanced) Value to show when there is none",
     "VALUE"},
    {"lifetime", 'l', 0, G_OPTION_ARG_CALLBACK, take_section,
     "reboot: the node loses the attribute when it leaves the cluster; forever: it stays", "LIFETIME"},
    {"node", 'N', 0, G_OPTION_ARG_STRING, &opt.node, "Node whose attribute it is (else a cluster option)",
     "NODE"},
    {"type", 't', 0, G_OPTION_ARG_CALLBACK, take_section,
     "Part of the configuration: crm_config, rsc_defaults, op_defaults, tickets; or a lifetime", "SECTION"},
    {"score", 0, 0, G_OPTION_ARG_NONE, &opt.ignored,
     "Count up for -v value++ and -v value+=N, which is done without this option too", NULL},
    {"wait", 'W', 0, G_OPTION_ARG_CALLBACK, take_wait,
     "With -l reboot, return once the attribute manager has the change: no (default), local or cluster",
     "UNTIL"},
    {"utilization", 'z', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, take_utilization,
     "A utilization attribute of the node", NULL},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

/* Names of earlier versions; accepted, not shown. */
static const GOptionEntry legacy[] = {
    {"attr-id", 0, G_OPTION_FLAG_HIDDEN, G_OPTION_ARG_STRING, &opt.id, NULL, NULL},
    {"attr-name", 0, G_OPTION_FLAG_HIDDEN, G_OPTION_ARG_STRING, &opt.name, NULL, NULL},
    {"attr-value", 0, G_OPTION_FLAG_HIDDEN, G_OPTION_ARG_CALLBACK, take_command, NULL, NULL},
    {"delete-attr", 0, G_OPTION_FLAG_HIDDEN | G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, take_command, NULL,
     NULL},
    {"get-value", 0, G_OPTION_FLAG_HIDDEN | G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, take_command, NULL,
     NULL},
    {"node-uname", 'U', G_OPTION_FLAG_HIDDEN, G_OPTION_ARG_STRING, &opt.node, NULL, NULL},
    {"quiet", 'Q', G_OPTION_FLAG_HIDDEN, G_OPTION_ARG_NONE, &opt.args.quiet, NULL, NULL},
    {"inhibit-policy-engine", '!', G_OPTION_FLAG_HIDDEN, G_OPTION_ARG_NONE, &opt.ignored, NULL, NULL},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

/* ---- what to work on ---- */

static bool is_option_section(const struct target *target)
{
    return same_name(target->section, "crm_config") || same_name(target->section, "tickets");
}

static bool is_section(const char *word)
{
    static const char *const names[] = {
        "crm_config", "nodes", "status", "rsc_defaults", "op_defaults", "resources", "constraints", "acls",
        "fencing-topology", "tags", "alerts", "configuration", "cib", "all", NULL,
    };

    return g_strv_contains(names, word) || same_name(word, "tickets");
}

static const char *choose_section(void)
{
    if (opt.section != NULL) {
        return opt.section;
    }
    if (opt.promotion) {
        return "status";
    }
    return opt.node != NULL ? "nodes" : "crm_config";
}

static char *local_node(void)
{
    const char *given = attrd_default_node(NULL);
    char *name, *copy;

    if (given != NULL) {
        return g_strdup(given);
    }
    if (g_strcmp0(getenv("CIB_file"), "") > 0) {
        return g_strdup(g_get_host_name());
    }
    copy = controller_own_node_name("crm_attribute");
    if (copy != NULL) {
        return copy;
    }
    name = cluster_node_name(0);
    copy = g_strdup(name);
    free(name);
    return copy;
}

/* The first element at path whose attribute attr is the node's name in any case, without its children. Agents
 * run this command in each monitor, so it fetches no more. */
static int query_named(const struct target *target, const char *path, const char *attr, xmlNode **found)
{
    g_autofree char *name = g_ascii_strdown(target->node_name, -1);
    char quote = strchr(name, '\'') != NULL ? '"' : '\'';
    g_autofree char *xpath = g_strdup_printf("(%s[translate(@%s,'" G_CSET_A_2_Z "','" G_CSET_a_2_z
                                             "')=%c%s%c])[1]", path, attr, quote, name, quote);

    if (strchr(name, quote) != NULL) {
        return -ENXIO;
    }
    return cib_query(target->cib, xpath, CIB_OPT_XPATH | CIB_OPT_NO_CHILDREN | CIB_OPT_SCOPE_LOCAL, found);
}

/* The node's id from its name. */
static int find_node(struct target *target)
{
    static const struct {
        const char *path, *attr;
        bool remote;
    } places[] = {
        {"/cib/configuration/nodes/node", "uname", false},
        {"/cib/status/node_state[@remote_node='true']", "uname", true},
        {"/cib/configuration/resources//primitive[@provider='pacemaker'][@type='remote']", "id", true},
        {"/cib/configuration/resources//nvpair[@name='remote-node']", "value", true},
        {"/cib/status/node_state", "uname", false},
    };
    XML_AUTO xmlNode *found = NULL;
    const char *spelling = NULL;
    int rc = -ENXIO;

    for (size_t i = 0; i < G_N_ELEMENTS(places) && rc == -ENXIO; i++) {
        rc = query_named(target, places[i].path, places[i].attr, &found);
        target->remote = places[i].remote;
        spelling = xml_get(found, places[i].attr);
    }
    if (rc != 0) {
        return rc;
    }
    target->remote |= same_name(xml_get(found, "type"), "remote") || xml_get_true(found, "remote_node");
    if (target->remote) {       /* its name is its id, in which case matters */
        g_free(target->node_name);
        target->node_name = g_strdup(spelling);
    }
    target->node_id = g_strdup(target->remote ? target->node_name : xml_id(found));
    return target->node_id != NULL ? 0 : -ENXIO;
}

/* ---- finding attributes ---- */

/* The element type of sets in the section, and in *base the path to where they are. */
static const char *set_type(const struct target *target, GString *base)
{
    if (strcmp(target->section, "crm_config") == 0) {
        g_string_assign(base, "/cib/configuration/crm_config");
        return "cluster_property_set";
    }
    if (same_name(target->section, "tickets")) {
        g_string_assign(base, "/cib/status/tickets");
        return opt.utilization ? "utilization" : "instance_attributes";
    }
    if (target->node_id != NULL && strcmp(target->section, "status") == 0) {
        g_string_printf(base, "/cib/status/node_state[@id='%s']/transient_attributes", target->node_id);
        return opt.utilization ? "utilization" : "instance_attributes";
    }
    if (target->node_id != NULL && strcmp(target->section, "nodes") == 0) {
        g_string_printf(base, "/cib/configuration/nodes/node[@id='%s']", target->node_id);
        return opt.utilization ? "utilization" : "instance_attributes";
    }
    g_string_printf(base, "/cib/configuration/%s", target->section);
    return "meta_attributes";
}

static bool wanted(const struct target *target, const xmlNode *nvpair, const regex_t *pattern)
{
    const char *name = pair_name(nvpair);

    if (pattern != NULL) {
        return name != NULL && regexec(pattern, name, 0, NULL, 0) == 0;
    }
    if (opt.id != NULL && g_strcmp0(opt.id, xml_id(nvpair)) != 0) {
        return false;
    }
    return target->name == NULL || g_strcmp0(target->name, name) == 0;
}

static void collect(const struct target *target, xmlNode *set, const char *type, const regex_t *pattern,
                    GPtrArray *found)
{
    if (!xml_is(set, type)) {
        xml_foreach(child, set, NULL) {
            collect(target, child, type, pattern, found);
        }
        return;
    }
    if (opt.set != NULL && g_strcmp0(opt.set, xml_id(set)) != 0) {
        return;
    }
    xml_foreach(nvpair, set, "nvpair") {
        if (wanted(target, nvpair, pattern)) {
            g_ptr_array_add(found, nvpair);
        }
    }
}

/* What a search has found. */
typedef struct matches {
    xmlNode *tree;    /* as queried */
    xmlNode *owner;   /* the element in it that has the sets, or NULL */
    const char *type; /* of the sets */
    GPtrArray *pairs; /* in document order */
} matches_t;

static void matches_clear(struct matches *found)
{
    xml_free(found->tree);
    g_ptr_array_unref(found->pairs);
}
G_DEFINE_AUTO_CLEANUP_CLEAR_FUNC(matches_t, matches_clear)

static bool lacks_ids(const xmlNode *parent, const char *type)
{
    xml_foreach(child, parent, NULL) {
        bool is_setting = xml_is(child, type) || xml_is(child, "nvpair");

        if ((is_setting && xml_id(child) == NULL) || lacks_ids(child, type)) {
            return true;
        }
    }
    return false;
}

/* Only a reference needs the whole CIB: it may lead anywhere. */
static int query_owner(const struct target *target, const char *path, struct matches *found)
{
    int rc = cib_query(target->cib, path, CIB_OPT_XPATH | CIB_OPT_SCOPE_LOCAL, &found->tree);

    if (rc != 0 || !lacks_ids(found->tree, found->type)) {
        found->owner = rc == 0 ? found->tree : NULL;
        return rc;
    }
    g_clear_pointer(&found->tree, xml_free);
    rc = cib_query(target->cib, NULL, CIB_OPT_SCOPE_LOCAL, &found->tree);
    if (rc == 0) {
        xpath_result_t *owners = xpath_eval(found->tree, path, NULL);

        found->owner = owners != NULL && xpath_count(owners) > 0 ? xpath_get(owners, 0) : NULL;
        xpath_free(owners);
    }
    return rc;
}

/* -ENXIO: nothing matches. */
static int find_attributes(const struct target *target, struct matches *found)
{
    g_autoptr(GString) base = g_string_new(NULL);
    regex_t pattern;

    *found = (struct matches){.type = set_type(target, base), .pairs = g_ptr_array_new()};
    if (opt.pattern != NULL && regcomp(&pattern, opt.pattern, REG_EXTENDED | REG_NOSUB) != 0) {
        return -EINVAL;
    }
    int rc = query_owner(target, base->str, found);

    xml_foreach(child, found->owner, NULL) {
        collect(target, child, found->type, opt.pattern != NULL ? &pattern : NULL, found->pairs);
    }
    if (opt.pattern != NULL) {
        regfree(&pattern);
    }
    return rc == 0 && found->pairs->len == 0 ? -ENXIO : rc;
}

/* ---- output ---- */

static void print_attribute(const struct target *target, const char *name, const char *value)
{
    const char *id = opt.id != NULL ? opt.id : NULL;

    if (target->out->kind == OUTPUT_XML) {
        out_xml(target->out, "attribute", "name", name, "value", value, "scope", target->section, "id", id,
                NULL);
    } else if (target->out->kind == OUTPUT_NONE) {
        return;
    } else if (opt.args.quiet) {
        fprintf(target->out->dest, "%s\n", value != NULL ? value : "");
    } else {
        fprintf(target->out->dest, "scope=%s %s%s name=%s value=%s\n", target->section,
                id != NULL ? "id=" : "", id != NULL ? id : "", name != NULL ? name : "",
                value != NULL ? value : "");
    }
}

/* ---- commands ---- */

/* Those that the pattern was tried on. */
static unsigned count_attributes(const struct target *target, const struct matches *found)
{
    g_autoptr(GPtrArray) all = g_ptr_array_new();

    xml_foreach(child, found->owner, NULL) {
        collect(target, child, found->type, NULL, all);
    }
    return all->len;
}

/* A pattern without a match has upstream's status, which depends on the attributes that it was tried on. With
 * none the default applies, with one the query succeeds without output, and with more it fails. */
static int query(const struct target *target)
{
    g_auto(matches_t) found = {0};
    int rc = find_attributes(target, &found);
    unsigned unmatched = rc == -ENXIO && opt.pattern != NULL ? count_attributes(target, &found) : 0;

    if (unmatched > 0) {
        rc = unmatched == 1 ? 0 : rc;
    } else if (rc == -ENXIO && opt.fallback != NULL) {
        print_attribute(target, target->name != NULL ? target->name : opt.pattern, opt.fallback);
        rc = 0;
    }
    for (guint i = 0; i < found.pairs->len; i++) {
        print_attribute(target, pair_name(found.pairs->pdata[i]), pair_value(found.pairs->pdata[i]));
    }
    return rc;
}

static void print_matches(const struct target *target, const GPtrArray *found)
{
    printf("Multiple attributes match name=%s\n", target->name);
    for (guint i = 0; i < found->len; i++) {
        const xmlNode *pair = found->pdata[i];

        printf("  Value: %s \t(%s=%s)\n", text_or(pair_value(pair), ""), pair_key(pair),
               pair_key_value(pair));
    }
}

static char *default_set_id(const struct target *target)
{
    if (strcmp(target->section, "crm_config") == 0) {
        return g_strdup("cib-bootstrap-options");
    }
    if (same_name(target->section, "tickets")) {
        return g_strdup("status-tickets");
    }
    if (strcmp(target->section, "nodes") != 0 && strcmp(target->section, "status") != 0) {
        return g_strdup_printf("%s-options", target->section);
    }
    return g_strdup_printf("%s-%s%s", target->section, target->node_id,
                           opt.utilization ? "-utilization" : "");
}

/* The elements around a new attribute; *inner is where the nvpair goes. */
static xmlNode *new_structure(const struct target *target, const char *set_id, xmlNode **inner)
{
    GString *base = g_string_new(NULL);
    const char *type = set_type(target, base);
    xmlNode *top;

    g_string_free(base, TRUE);
    if (strcmp(target->section, "nodes") == 0 && target->remote) {
        top = xml_new("nodes");
        *inner = xml_add(top, "node");
        xml_set(*inner, "type", "remote");
        xml_set(*inner, "id", target->node_id);
        xml_set(*inner, "uname", target->node_id);
    } else if (strcmp(target->section, "nodes") == 0) {
        top = *inner = xml_new("node");
        xml_set(top, "id", target->node_id);
    } else if (strcmp(target->section, "status") == 0) {
        top = xml_new("node_state");
        xml_set(top, "id", target->node_id);
        *inner = xml_add(top, "transient_attributes");
        xml_set(*inner, "id", target->node_id);
    } else if (same_name(target->section, "tickets")) {
        top = xml_new("status");
        *inner = xml_add(top, "tickets");
    } else {
        top = *inner = xml_new(target->section);
    }
    *inner = xml_add(*inner, type);
    xml_set(*inner, "id", set_id);
    return top;
}

/* set: the one with the id set_id, or NULL if it does not exist yet */
static char *new_pair_id(const xmlNode *set, const char *set_id, const char *name)
{
    if (opt.id != NULL) {
        return g_strdup(opt.id);
    }
    g_autofree char *usual = g_strdup_printf("%s-%s", set_id, name);

    return pair_free_id(set, g_strdelimit(usual, ":#", '.'));
}

static void fill_pair(xmlNode *pair, const char *id, const char *name)
{
    xml_set(pair, "id", id);
    xml_set(pair, "name", name);
    xml_set(pair, "value", opt.value);
}

static const char *cib_section(const struct target *target)
{
    return same_name(target->section, "tickets") ? "status" : target->section;
}

static int create_pair(const struct target *target, const struct matches *found, const char *set_id)
{
    xmlNode *set = NULL;
    XML_AUTO xmlNode *update = new_structure(target, set_id, &set);
    g_autofree char *id =
        new_pair_id(xml_find(found->owner, found->type, "id", set_id), set_id, target->name);

    fill_pair(xml_add(set, "nvpair"), id, target->name);
    return cib_modify(target->cib, cib_section(target), update, CIB_OPT_QUORUM_OVERRIDE);
}

/* A reference gives way to a pair of its own, and what it refers to stays. */
static int update_pair(const struct target *target, const xmlNode *old, const char *name, const char *set_id)
{
    XML_AUTO xmlNode *update = xml_new("nvpair");

    if (xml_id(old) != NULL) {
        fill_pair(update, xml_id(old), name);
        return cib_modify(target->cib, cib_section(target), update, CIB_OPT_QUORUM_OVERRIDE);
    }
    g_autofree char *id = new_pair_id(old->parent, text_or(xml_id(old->parent), set_id), name);

    fill_pair(update, id, name);
    return pair_replace(target->cib, old, update, CIB_OPT_QUORUM_OVERRIDE);
}

/* Whoever names a set or a pair means that one, whether it counts or not. */
static bool is_outranked(const struct target *target, const struct matches *found, const char *name,
                         const char *set_id)
{
    if (opt.set != NULL || opt.id != NULL) {
        return false;
    }
    const xmlNode *winner = pair_outranking(found->owner, found->type, name, set_id, "cib-bootstrap-options");
    bool is_shared = winner != NULL && winner->parent->parent != found->owner;

    if (!is_shared || strcmp(pair_value(winner), opt.value) == 0) {
        return false;
    }
    out_tool_err(target->out, "The new value would not count, because the shared set %s has %s too",
                 xml_id(winner->parent), name);
    return true;
}

/* old: NULL if the attribute does not exist yet */
static int write_one(const struct target *target, const struct matches *found, const xmlNode *old)
{
    g_autofree char *set_id = opt.set != NULL ? g_strdup(opt.set) : default_set_id(target);
    const char *name = opt.pattern != NULL ? pair_name(old) : target->name;

    if (is_outranked(target, found, name, old != NULL ? text_or(xml_id(old->parent), set_id) : set_id)) {
        return -EEXIST;
    }
    int rc = old != NULL ? update_pair(target, old, name, set_id) : create_pair(target, found, set_id);

    if (rc != 0) {
        out_err(target->out, "Error setting %s=%s (section=%s, set=%s): %s", text_or(name, opt.id), opt.value,
                cib_section(target), set_id, pcmk_strerror(rc));
    }
    return rc;
}

/* What is not there needs no deletion. But what a shared set provides is there, and stays. */
static void warn_if_shared(const struct target *target, const struct matches *found)
{
    bool is_chosen = opt.set != NULL || opt.id != NULL;
    const xmlNode *shared = is_chosen ? NULL : pair_in_sets(found->owner, found->type, target->name);

    if (shared != NULL) {
        out_tool_err(target->out, "%s comes from the shared set %s, and can be deleted only there",
                     target->name, xml_id(shared->parent));
    }
}

static int delete_one(const struct target *target, const struct matches *found, const xmlNode *old)
{
    if (old == NULL) {
        warn_if_shared(target, found);
        return 0;
    }
    int rc = pair_delete(target->cib, cib_section(target), old, CIB_OPT_QUORUM_OVERRIDE);

    if (rc == 0) {
        out_info(target->out, "Deleted %s %s: %s=%s%s%s name=%s", target->section,
                 target->node_name != NULL ? "attribute" : "option", pair_key(old), pair_key_value(old),
                 opt.set != NULL ? " set=" : "", text_or(opt.set, ""), pair_name(old));
    }
    return rc;
}

/* A pattern means every attribute that matches it, a name the only one that has it. */
static int change(const struct target *target,
                  int (*change_one)(const struct target *, const struct matches *, const xmlNode *))
{
    g_auto(matches_t) found = {0};
    int rc = find_attributes(target, &found);

    if (rc == -ENXIO && opt.pattern != NULL) {
        return 0;
    }
    if (rc == -ENXIO && target->name != NULL) {
        return change_one(target, &found, NULL);
    }
    if (found.pairs->len > 1 && opt.pattern == NULL) {
        print_matches(target, found.pairs);
        return -ENOTUNIQ;
    }
    for (guint i = 0; i < found.pairs->len && rc == 0; i++) {
        rc = change_one(target, &found, found.pairs->pdata[i]);
    }
    return rc;
}

/* Attributes that last until reboot are the attribute manager's. */
static bool goes_to_manager(const struct target *target)
{
    return opt.command != COMMAND_QUERY && same_name(target->section, "status")
           && cib_is_daemon(target->cib);
}

static int tell_manager(const struct target *target)
{
    const struct attrd_update update = {
        .node = target->node_name,
        .name = opt.pattern != NULL ? opt.pattern : target->name,
        .value = opt.command == COMMAND_DELETE ? NULL : opt.value,
        .set = opt.set,
        .flags = (opt.pattern != NULL ? ATTRD_PATTERN : 0) | (target->remote ? ATTRD_REMOTE : 0)
                 | (opt.utilization ? ATTRD_UTILIZATION : 0) | (unsigned)opt.wait,
    };

    int rc = attrd_client_update(&update);

    if (rc != 0) {
        bool sets = update.value != NULL;

        out_tool_err(target->out, "Could not %s %s%s%s: %s (%d)", sets ? "update" : "delete",
                     update.name, sets ? "=" : "", sets ? update.value : "", pcmk_strerror(rc),
                     abs(rc));
    }
    return rc;
}

/* A node starts without transient attributes. An agent is spared the query, which it would make in each
 * monitor. */
static void warn_if_offline(const struct target *target)
{
    XML_AUTO xmlNode *state = NULL;

    if (opt.command != COMMAND_UPDATE || opt.node == NULL || getenv("OCF_RESOURCE_INSTANCE") != NULL
        || query_named(target, "/cib/status/node_state", "uname", &state) != 0) {
        return;
    }
    if (target->remote ? !node_state_is_member(state) : !node_state_controller_online(state)) {
        out_tool_err(target->out, "Warning: %s is offline, and will start without this value. "
                     "Use --lifetime forever to keep it.", target->node_name);
    }
}

static int run_command(struct target *target)
{
    if (goes_to_manager(target)) {
        int rc = tell_manager(target);

        if (rc == 0) {
            warn_if_offline(target);
        }
        /* writing to the CIB is no substitute for a sync point that a running manager did not reach */
        if (rc == 0 || (opt.wait != ATTRD_NONE && rc != -ECONNREFUSED)) {
            return rc;
        }
    }
    if (!is_section(target->section)) {
        out_tool_err(target->out, "'%s' is no section of the CIB, nor reboot or forever", target->section);
        return -ENOMSG;
    }
    switch (opt.command) {
    case COMMAND_UPDATE:
        return change(target, write_one);
    case COMMAND_DELETE:
        return change(target, delete_one);
    default:
        return query(target);
    }
}

/* ---- main ---- */

static crm_exit_t fail(output_t *out, crm_exit_t status, const char *text)
{
    out_tool_err(out, "%s", text);
    return status;
}

static crm_exit_t check_options(struct target *target)
{
    if (opt.promotion && opt.name == NULL) {
        const char *resource = getenv("OCF_RESOURCE_INSTANCE");

        if (resource == NULL || *resource == '\0') {
            return fail(target->out, CRM_EX_USAGE,
                        "-p/--promotion needs the ID of a resource, unless an OCF agent is the caller");
        }
        target->name = g_strdup_printf("master-%s", resource);
    } else {
        target->name = g_strdup(opt.name);
    }
    target->section = choose_section();
    if (opt.pattern != NULL && target->name != NULL && opt.command != COMMAND_QUERY
        && strcmp(target->section, "status") != 0) {
        return fail(target->out, CRM_EX_USAGE, "Error: --name and --pattern cannot be used at the same time");
    }
    bool updates_by_id = opt.command == COMMAND_UPDATE && opt.id != NULL &&
                         !same_name(target->section, "status");     /* the attribute manager needs a name */

    if (opt.pattern == NULL && target->name == NULL && opt.command != COMMAND_QUERY && !updates_by_id) {
        return fail(target->out, CRM_EX_USAGE, opt.command == COMMAND_DELETE
                    ? "Error: must specify attribute name or pattern to delete"
                    : "Error: must specify attribute name or pattern to update");
    }
    return CRM_EX_OK;
}

static crm_exit_t resolve_node(struct target *target)
{
    char *text;
    int rc;

    if (is_option_section(target)) {
        return CRM_EX_OK;
    }
    target->node_name = opt.node != NULL && attrd_default_node(opt.node) != NULL
        ? g_strdup(attrd_default_node(opt.node)) : local_node();
    if (target->node_name == NULL) {
        return fail(target->out, CRM_EX_NOHOST, "Could not determine the name of the local node");
    }
    rc = find_node(target);
    if (rc == 0) {
        return CRM_EX_OK;
    }
    text = g_strdup_printf("Could not map name=%s to a UUID", target->node_name);
    fail(target->out, CRM_EX_OK, text);
    g_free(text);
    return pcmk_rc_to_exit(rc);
}

static crm_exit_t report(const struct target *target, int rc)
{
    char *text;

    if (rc == 0) {
        return CRM_EX_OK;
    }
    if (rc == -ENOTUNIQ) {
        fail(target->out, CRM_EX_OK, "Several attributes match: select one of them with --id");
        return CRM_EX_MULTIPLE;
    }
    text = g_strdup_printf("Error performing operation: %s", pcmk_strerror(rc));
    fail(target->out, CRM_EX_OK, text);
    g_free(text);
    return pcmk_rc_to_exit(rc);
}

static crm_exit_t run(struct target *target)
{
    crm_exit_t status = check_options(target);
    int rc, written;

    if (status != CRM_EX_OK) {
        return status;
    }
    target->cib = cib_new();
    rc = cib_connect(target->cib, program_name(), CIB_CHANNEL_RW);
    if (rc != 0) {
        char *text = g_strdup_printf("Could not connect to the CIB: %s", pcmk_strerror(rc));

        fail(target->out, CRM_EX_OK, text);
        g_free(text);
        return pcmk_rc_to_exit(rc);
    }
    status = resolve_node(target);
    if (status == CRM_EX_OK) {
        status = report(target, run_command(target));
    }
    written = cib_disconnect(target->cib);
    return written != 0 && status == CRM_EX_OK ? pcmk_rc_to_exit(written) : status;
}

static crm_exit_t list_options(output_t *out)
{
    if (strcmp(opt.value, "cluster") != 0) {
        out_tool_err(out, "Invalid --list-options value '%s': the only list is cluster", opt.value);
        return CRM_EX_USAGE;
    }
    option_list_cluster(out, opt.all);
    return CRM_EX_OK;
}

static const char notes[] =
    "Examples:\n"
    "\n"
    "  crm_attribute -n stonith-enabled -G                what a cluster option is set to\n"
    "  crm_attribute -n maintenance-mode -v true          set it\n"
    "  crm_attribute -N node1 -n site -v east             an attribute of node1 that rules can refer to\n"
    "  crm_attribute -N node1 -n site -v east -l reboot   the same, until node1 leaves the cluster\n";

int main(int argc, char **argv)
{
    GOptionContext *context =
        tool_context(&opt.args, FORMATS, NULL,
                     "crm_attribute - read, set and delete node attributes and cluster options", 'q');
    struct target target = {0};
    crm_exit_t status;

    g_option_context_set_description(context, notes);
    tool_add_group(context, "selections", "Selecting attributes:", "Help on choosing attributes", selecting);
    tool_add_group(context, "command", "Commands:", "Help on the commands", commands);
    tool_add_group(context, "additional", "Additional options:", "Help on the other options", additional);
    tool_add_group(context, "legacy", "Legacy options:", "", legacy);
    status = tool_parse(context, &opt.args, argc, argv, VALUE_LETTERS, NULL);
    g_option_context_free(context);
    if (status != CRM_EX_OK) {
        return status;
    }
    target.out = tool_output(&opt.args, FORMATS);
    if (opt.args.version) {
        out_version(target.out, false);
    } else if (opt.command == COMMAND_LIST) {
        status = list_options(target.out);
    } else {
        target.out->quiet = opt.args.quiet;
        status = run(&target);
    }
    output_finish(target.out, status, true);
    output_free(target.out);
    cib_free(target.cib);
    attrd_client_close();
    g_free(target.name);
    g_free(target.node_name);
    g_free(target.node_id);
    tool_args_clear(&opt.args);
    daemon_exit(status);
}
