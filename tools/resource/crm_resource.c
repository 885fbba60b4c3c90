/* crm_resource: everything about the cluster's resources from the command line. */
#include "config.h"
#include "tools/resource/crm_resource.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "cib/schema/schema.h"
#include "lrmd/client/lrmd_client.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/daemon/local_time.h"

#define FORMATS "text,xml,none"
#define LETTERS "GHINSTdginpstuvx"

enum need {
    NEED_CIB = 1 << 0,
    NEED_RSC = 1 << 1,
    NEED_RSC_IF_NAMED = 1 << 2,
    NEED_ARGUMENT = 1 << 3,
    NEED_NODE = 1 << 4,
    NOT_IN_HELP = 1 << 5,
    TAKES_PARAMETERS = 1 << 6,         /* NAME=VALUE words */
    ANY_INSTANCE = 1 << 7,             /* -r may name what all instances of a clone are made of */
    NO_INSTANCE = 1 << 8,              /* -r must not name one instance, as a constraint cannot */
    ONLY_READS = 1 << 9,               /* it makes no call to the CIB after the first query */
    READS_CIB = NEED_CIB | ONLY_READS,
};

struct command {
    const char *name;
    char letter;
    crm_exit_t (*run)(struct res *r);
    unsigned need;
    const char *help, *argument;
    bool optional_argument;
};

static const struct command commands[] = {
    {"list", 'L', res_cmd_list, READS_CIB, "Print every resource and its state (the default command)", NULL,
     false},
    {"list-raw", 'l', res_cmd_list_ids, READS_CIB,
     "Print the ID of each primitive and clone instance, one a line", NULL, false},
    {"list-cts", 'c', res_cmd_list_cts, READS_CIB | NOT_IN_HELP, NULL, NULL, false},
    {"list-operations", 'O', res_cmd_operations, READS_CIB,
     "Print the operations recorded since each resource last started; -r and -N narrow the list", NULL,
     false},
    {"list-all-operations", 'o', res_cmd_all_operations, READS_CIB,
     "Like --list-operations, with the earlier ones too", NULL, false},
    {"list-options", 0, res_cmd_list_options, NEED_ARGUMENT,
     "Describe the meta-attributes of a resource (primitive) or the parameters of all devices (fencing)",
     "TYPE", false},
    {"list-standards", 0, res_cmd_standards, 0,
     "Print the classes of agents that this node can run, such as ocf and systemd", NULL, false},
    {"list-ocf-providers", 0, res_cmd_providers, 0, "Print the providers whose OCF agents are installed here",
     NULL, false},
    {"list-agents", 0, res_cmd_agents, NEED_ARGUMENT,
     "Print the installed agents of a class, such as systemd or ocf:heartbeat", "STD:PROV", false},
    {"list-ocf-alternatives", 0, res_cmd_alternatives, NEED_ARGUMENT,
     "Print the providers that have an agent called AGENT", "AGENT", false},
    {"show-metadata", 0, res_cmd_metadata, NEED_ARGUMENT,
     "Print the XML in which an agent, such as ocf:heartbeat:IPaddr2, describes itself", "SPEC", false},
    {"query-xml", 'q', res_cmd_query, READS_CIB | NEED_RSC | ANY_INSTANCE,
     "Print the resource's XML, merged with that of its template", NULL, false},
    {"query-xml-raw", 'w', res_cmd_query_raw, READS_CIB | NEED_RSC | ANY_INSTANCE,
     "Print the resource's XML as the CIB stores it", NULL, false},
    {"get-parameter", 'g', res_cmd_get_parameter, READS_CIB | NEED_RSC | NEED_ARGUMENT | ANY_INSTANCE,
     "Print the value of the resource's parameter PARAM; see also --meta, --utilization and --element",
     "PARAM", false},
    {"get-property", 'G', res_cmd_get_property,
     READS_CIB | NEED_RSC | NEED_ARGUMENT | NOT_IN_HELP | ANY_INSTANCE, NULL,
     "PROPERTY", false},
    {"set-property", 'S', res_cmd_set_property,
     NEED_CIB | NEED_RSC | NEED_ARGUMENT | NOT_IN_HELP | ANY_INSTANCE, NULL,
     "PROPERTY", false},
    {"locate", 'W', res_cmd_locate, READS_CIB | NEED_RSC, "Print where the resource is active", NULL, false},
    {"constraints", 'a', res_cmd_constraints, READS_CIB | NEED_RSC,
     "Print what places the resource: its locations and colocations", NULL, false},
    {"stack", 'A', res_cmd_constraints, READS_CIB | NEED_RSC,
     "Like --constraints, and follow each colocation to the resources beyond", NULL, false},
    {"why", 'Y', res_cmd_why, READS_CIB | NEED_RSC_IF_NAMED,
     "Explain what keeps resources stopped; -r and -N narrow the answer", NULL, false},
    {"validate", 0, res_cmd_execute, NEED_CIB | NEED_RSC_IF_NAMED | TAKES_PARAMETERS,
     "Have the agent check the parameters, here; LEVEL becomes its OCF_CHECK_LEVEL", "LEVEL", true},
    {"cleanup", 'C', res_cmd_cleanup, NEED_CIB | NEED_RSC_IF_NAMED,
     "Forget failures, so that failed resources are probed and may run again; -r, -N, -n and -I narrow it",
     NULL, false},
    {"refresh", 'R', res_cmd_refresh, NEED_CIB | NEED_RSC_IF_NAMED,
     "Forget all recorded operations, failed or not, and probe again; -r and -N narrow it", NULL, false},
    {"set-parameter", 'p', res_cmd_set_parameter, NEED_CIB | NEED_RSC | NEED_ARGUMENT | ANY_INSTANCE,
     "Give the resource's parameter PARAM the value of -v", "PARAM", false},
    {"delete-parameter", 'd', res_cmd_delete_parameter, NEED_CIB | NEED_RSC | NEED_ARGUMENT | ANY_INSTANCE,
     "Remove the resource's parameter PARAM, so that its default applies", "PARAM", false},
    {"move", 'M', res_cmd_move, NEED_CIB | NEED_RSC | NO_INSTANCE,
     "Pin the resource to --node, or without one ban it where it runs, until --clear or --lifetime", NULL,
     false},
    {"ban", 'B', res_cmd_ban, NEED_CIB | NEED_RSC | NO_INSTANCE,
     "Forbid the resource on --node (default: where it runs) until --clear or --lifetime", NULL, false},
    {"clear", 'U', res_cmd_clear, NEED_CIB | NEED_RSC_IF_NAMED | NO_INSTANCE,
     "Undo --move and --ban, for --node or for all nodes", NULL, false},
    {"restart", 0, res_cmd_restart, NEED_CIB | NEED_RSC | NO_INSTANCE,
     "Stop the resource and start it again, waiting for both; its dependents restart too", NULL, false},
    {"wait", 0, res_cmd_wait, NEED_CIB, "Return when the cluster has no action left to run", NULL, false},
    {"delete", 'D', res_cmd_delete, NEED_CIB | NEED_RSC | ANY_INSTANCE,
     "Take the resource out of the configuration; -t must name its element", NULL, false},
    {"fail", 'F', res_cmd_fail, NEED_CIB | NEED_RSC | NEED_NODE,
     "Record a failure of the resource on --node, which the cluster then recovers from", NULL, false},
    {"digests", 0, res_cmd_digests, READS_CIB | NEED_RSC | NEED_NODE | TAKES_PARAMETERS,
     "Print the digests by which changed parameters of -r on -N are noticed; NAME=VALUE words stand for "
     "parameters that have changed",
     NULL, false},
    {"force-start", 0, res_cmd_execute, NEED_CIB | NEED_RSC_IF_NAMED | TAKES_PARAMETERS,
     "Run the agent's start here, unknown to the cluster, which may run the resource elsewhere too", NULL,
     false},
    {"force-stop", 0, res_cmd_execute, NEED_CIB | NEED_RSC_IF_NAMED | TAKES_PARAMETERS,
     "Run the agent's stop here, unknown to the cluster", NULL, false},
    {"force-promote", 0, res_cmd_execute, NEED_CIB | NEED_RSC_IF_NAMED | TAKES_PARAMETERS,
     "Run the agent's promote here, unknown to the cluster", NULL, false},
    {"force-demote", 0, res_cmd_execute, NEED_CIB | NEED_RSC_IF_NAMED | TAKES_PARAMETERS,
     "Run the agent's demote here, unknown to the cluster", NULL, false},
    {"force-check", 0, res_cmd_execute, NEED_CIB | NEED_RSC_IF_NAMED | TAKES_PARAMETERS,
     "Run the agent's monitor here, unknown to the cluster; LEVEL becomes its OCF_CHECK_LEVEL", "LEVEL",
     true},
};
#define N_COMMANDS (sizeof(commands) / sizeof(commands[0]))

static struct res res;
static const struct command *command;

static gboolean choose_command(const gchar *name, const gchar *value, gpointer user, GError **error)
{
    (void)user;
    for (size_t i = 0; i < N_COMMANDS; i++) {
        if (strcmp(name + 1 + (name[1] == '-'), commands[i].name) == 0 ||
            (name[1] != '-' && commands[i].letter != 0 && name[1] == commands[i].letter)) {
            command = &commands[i];
        }
    }
    if (command->run == res_cmd_execute && value != NULL && !g_ascii_isdigit(value[0])) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE, "Invalid check level setting: %s",
                    value);
        return FALSE;
    }
    g_free(res.o.argument);
    res.o.argument = g_strdup(value);
    if (command->run == res_cmd_execute) {
        res.o.argument = g_strdup_printf("%s%s%s", command->name, value != NULL ? "=" : "",
                                         value != NULL ? value : "");
    }
    return TRUE;
}

static gboolean add_parameter(const gchar *name, const gchar *value, gpointer user, GError **error)
{
    guint n = res.o.parameters != NULL ? g_strv_length(res.o.parameters) : 0;

    (void)name;
    (void)user;
    if (strchr(value, '=') == NULL) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE,
                    "Invalid value for --option: %s (NAME=VALUE is expected)", value);
        return FALSE;
    }
    res.o.parameters = g_renew(char *, res.o.parameters, n + 2);
    res.o.parameters[n] = g_strdup(value);
    res.o.parameters[n + 1] = NULL;
    return TRUE;
}

/* Of --meta, --utilization and --element the last one counts. */
static gboolean choose_set(const gchar *name, const gchar *value, gpointer user, GError **error)
{
    (void)value;
    (void)user;
    (void)error;
    res.o.meta = strcmp(name, "-m") == 0 || strcmp(name, "--meta") == 0;
    res.o.in_element = strcmp(name, "--element") == 0;
    res.o.utilization = !res.o.meta && !res.o.in_element;
    return TRUE;
}

static const GOptionEntry location_entries[] = {
    {"expired", 'e', 0, G_OPTION_ARG_NONE, &res.o.expired,
     "With --clear: only constraints whose lifetime is over", NULL},
    {"lifetime", 'u', 0, G_OPTION_ARG_STRING, &res.o.lifetime,
     "Lifespan of constraints made by --ban and --move (ISO 8601 period)", "TIMESPEC"},
    {"promoted", 0, 0, G_OPTION_ARG_NONE, &res.o.promoted,
     "Limit scope of --move, --ban or --clear to the promoted role", NULL},
    {"master", 0, 0, G_OPTION_ARG_NONE, &res.o.promoted, "Deprecated: use --promoted", NULL},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

static const GOptionEntry additional_entries[] = {
    {"resource", 'r', 0, G_OPTION_ARG_STRING, &res.o.resource, "Resource to work on", "ID"},
    {"node", 'N', 0, G_OPTION_ARG_STRING, &res.o.node, "Node to work on", "NAME"},
    {"host-uname", 'H', G_OPTION_FLAG_HIDDEN, G_OPTION_ARG_STRING, &res.o.node, NULL, "NAME"},
    {"operation", 'n', 0, G_OPTION_ARG_STRING, &res.o.operation,
     "With --cleanup: only failures of this action, such as monitor (default: all)", "OPERATION"},
    {"interval", 'I', 0, G_OPTION_ARG_STRING, &res.o.interval,
     "With --operation: its interval, in seconds or with a unit (default: 0, not recurring)", "N"},
    {"class", 0, 0, G_OPTION_ARG_STRING, &res.o.agent_class,
     "For --validate and --force-* without -r: the agent's class, such as ocf", "CLASS"},
    {"agent", 0, 0, G_OPTION_ARG_STRING, &res.o.agent_type, "With --class: the agent's name, such as IPaddr2",
     "AGENT"},
    {"provider", 0, 0, G_OPTION_ARG_STRING, &res.o.agent_provider,
     "With --class ocf: the agent's provider, such as heartbeat", "PROVIDER"},
    {"option", 0, 0, G_OPTION_ARG_CALLBACK, add_parameter,
     "With --class: NAME=VALUE, a parameter for the agent; give it once for each", "PARAM"},
    {"set-name", 's', 0, G_OPTION_ARG_STRING, &res.o.set,
     "With -p and -d: ID of the set that holds the parameter", "ID"},
    {"nvpair", 'i', 0, G_OPTION_ARG_STRING, &res.o.prop_id,
     "With -p and -d: ID of the parameter's own element", "ID"},
    {"timeout", 'T', 0, G_OPTION_ARG_STRING, &res.o.timeout_text,
     "Time limit, in seconds or with a unit (default: 1h for --wait and --restart, 20s for an agent)", "N"},
    {"resource-type", 't', 0, G_OPTION_ARG_STRING, &res.o.element,
     "With --delete: the resource's element, such as primitive, group or clone", "ELEMENT"},
    {"parameter-value", 'v', 0, G_OPTION_ARG_STRING, &res.o.value, "What --set-parameter stores", "PARAM"},
    {"meta", 'm', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, choose_set,
     "Make -g, -p and -d work on a meta-attribute, such as target-role", NULL},
    {"utilization", 'z', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, choose_set,
     "Make -g, -p and -d work on what the resource uses of a node's capacity", NULL},
    {"element", 0, G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, choose_set,
     "Make -g, -p and -d work on the resource's own XML tag, as for its description", NULL},
    {"all", 0, 0, G_OPTION_ARG_NONE, &res.o.all,
     "Make --list-options print the advanced ones too; XML always has them", NULL},
    {"recursive", 0, 0, G_OPTION_ARG_NONE, &res.o.recursive,
     "Follow colocation chains (with --constraints, -p -m)", NULL},
    {"force", 'f', 0, G_OPTION_ARG_NONE, &res.o.force,
     "With --move: also ban the present node. With --clear -N: also end a --move to another node. With "
     "--cleanup, --refresh and --meta: the member, not its parent. With -p: even if a meta-attribute has "
     "that name. With --force-*: even for an active clone",
     NULL},
    {"xml-file", 'x', G_OPTION_FLAG_HIDDEN, G_OPTION_ARG_FILENAME, &res.o.xml_file, NULL, "FILE"},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

/* The groups of the help: each begins with the command named first and ends where the next one begins. */
static const struct command_group {
    const char *name, *heading, *help, *first;
    const GOptionEntry *more;
} command_groups[] = {
    {"queries", "Queries:", "Help on the queries", "list", NULL},
    {"commands", "Commands:", "Help on the commands", "cleanup", NULL},
    {"locations", "Locations:", "Help on moving and banning", "move", location_entries},
    {"advanced", "Advanced:", "Help on restarting and on running agents by hand", "restart", NULL},
};
#define N_GROUPS (sizeof(command_groups) / sizeof(command_groups[0]))

static GOptionEntry command_entry(const struct command *c)
{
    int flags = c->optional_argument ? G_OPTION_FLAG_OPTIONAL_ARG : 0;

    flags |= (c->need & NOT_IN_HELP) != 0 ? G_OPTION_FLAG_HIDDEN : 0;
    if (c->argument == NULL) {
        flags |= G_OPTION_FLAG_NO_ARG;
    }
    return (GOptionEntry){
        c->name, c->letter, flags, G_OPTION_ARG_CALLBACK, choose_command, c->help, c->argument,
    };
}

static void add_command_groups(GOptionContext *context)
{
    GOptionEntry entries[N_COMMANDS + sizeof(location_entries) / sizeof(location_entries[0])];
    size_t next = 0, group = 0, count;

    while (group < N_GROUPS) {
        const struct command_group *g = &command_groups[group++];
        const char *end = group < N_GROUPS ? command_groups[group].first : NULL;

        for (count = 0; next < N_COMMANDS && (end == NULL || strcmp(commands[next].name, end) != 0); next++) {
            entries[count++] = command_entry(&commands[next]);
        }
        for (const GOptionEntry *more = g->more; more != NULL && more->long_name != NULL; more++) {
            entries[count++] = *more;
        }
        entries[count] = (GOptionEntry){0};
        tool_add_group(context, g->name, g->heading, g->help, entries);
    }
}

/* ---- the cluster's state ---- */

/* The first resource configured under an id that only its instances have, as "ID:0". */
static pe_rsc *first_instance(pe_rsc *const *list, uint32_t n, const char *id, bool any)
{
    pe_rsc *found = NULL;

    for (uint32_t i = 0; i < n && found == NULL; i++) {
        bool same = (any || !list[i]->unique) && g_strcmp0(xml_id(list[i]->xml), id) == 0;

        found = same ? list[i] : first_instance(list[i]->children.v, list[i]->children.n, id, any);
    }
    return found;
}

static pe_rsc *named_resource(const pe_sched *s, const char *id)
{
    pe_rsc *found = pe_rsc_by_id(s, id);
    bool any = (command->need & ANY_INSTANCE) != 0;

    return found != NULL || id == NULL ? found
        : first_instance(s->resources.v, s->resources.n, id, any);
}

static void unpack(struct res *r, xmlNode *doc)
{
    pe_free(r->s);
    xml_free(r->doc);
    xml_free(r->upgraded);
    r->doc = doc;
    r->scheduled = schema_as_scheduled(doc, &r->upgraded);
    r->s = pe_unpack(&(struct pe_input){.cib = r->scheduled, .now = local_time_now()});
    r->rsc = named_resource(r->s, r->o.resource);
    r->node = r->o.node != NULL ? pe_node_by_name(r->s, r->o.node) : NULL;
}

int res_refresh(struct res *r)
{
    xmlNode *doc = NULL;
    int rc = cib_query(r->cib, NULL, CIB_OPT_SCOPE_LOCAL, &doc);

    if (rc == 0) {
        unpack(r, doc);
    }
    return rc;
}

/* False: the command needs the whole CIB. */
static bool load_excerpt(void)
{
    xmlNode *excerpt = command->run == res_cmd_get_parameter ? res_excerpt(&res) : NULL;

    if (excerpt != NULL) {
        unpack(&res, excerpt);
    }
    return res.rsc != NULL;
}

static crm_exit_t load(void)
{
    int rc;

    res.cib = res.o.xml_file != NULL ? cib_new_file(res.o.xml_file) : cib_new();
    rc = cib_connect(res.cib, program_name(), CIB_CHANNEL_RW);
    if ((command->need & ONLY_READS) != 0) {
        cib_read_once(res.cib);
    }
    if (rc == 0 && !load_excerpt()) {
        rc = res_refresh(&res);
    }
    if (rc != 0) {
        out_tool_err(res.out, "Could not connect to the CIB: %s", pcmk_strerror(rc));
        return pcmk_rc_to_exit(rc);
    }
    return CRM_EX_OK;
}

/* Words that no option takes: the parameters of an agent, or a mistake. */
static crm_exit_t check_words(void)
{
    guint count = g_strv_length(res.words);
    GString *text;

    if ((command->need & TAKES_PARAMETERS) != 0) {
        for (guint i = 0; i < count; i++) {
            const char *equals = strchr(res.words[i], '=');

            if (equals == NULL || equals == res.words[i] || equals[1] == '\0') {
                out_tool_err(res.out, "Error parsing '%s' as a name=value pair", res.words[i]);
                return CRM_EX_USAGE;
            }
        }
        return CRM_EX_OK;
    }
    if (count == 0) {
        return CRM_EX_OK;
    }
    text = g_string_new("non-option ARGV-elements:");
    for (guint i = 0; i < count; i++) {
        g_string_append_printf(text, "\n[%u of %u] %s", i + 1, count, res.words[i]);
    }
    out_tool_err(res.out, "%s", text->str);
    g_string_free(text, TRUE);
    return CRM_EX_USAGE;
}

/* --class, --agent and --provider name an agent to run in place of a resource's. */
static crm_exit_t check_agent(void)
{
    const struct res_options *o = &res.o;

    if (o->agent_class == NULL && o->agent_type == NULL && o->agent_provider == NULL) {
        return CRM_EX_OK;
    }
    if (o->resource != NULL) {
        out_tool_err(res.out, "--resource cannot be used with --class, --agent, and --provider");
        return CRM_EX_USAGE;
    }
    if (command->run != res_cmd_execute) {
        out_tool_err(res.out,
                     "Only --validate and the --force-* commands take --class, --provider and --agent");
        return CRM_EX_USAGE;
    }
    return CRM_EX_OK;
}

static bool lacks_resource(void)
{
    const struct res_options *o = &res.o;

    if (o->resource != NULL) {
        return false;
    }
    return (command->need & NEED_RSC) != 0 || (command->run == res_cmd_clear && !o->expired) ||
           (command->run == res_cmd_execute && o->agent_class == NULL && o->agent_type == NULL);
}

static crm_exit_t check_times(void)
{
    int64_t ms = g_strcmp0(res.o.timeout_text, "") > 0 ? msec_parse(res.o.timeout_text) : 0;
    struct iso_duration lifetime;
    bool valid = true;

    if (ms < 0 || ms > UINT32_MAX) {
        out_tool_err(res.out, "Invalid timeout: %s", res.o.timeout_text);
        return CRM_EX_USAGE;
    }
    res.o.timeout_ms = (unsigned)ms;
    interval_parse(res.o.interval, &valid);
    if (!valid && res.o.interval[0] != '\0') {          /* scripts pass on what they were not given */
        out_tool_err(res.out, "Invalid interval: %s", res.o.interval);
        return CRM_EX_USAGE;
    }
    bool has_lifetime = command->run == res_cmd_move || command->run == res_cmd_ban ||
                        command->run == res_cmd_restart;

    if (has_lifetime && res.o.lifetime != NULL && !iso_duration_parse(res.o.lifetime, &lifetime)) {
        out_tool_err(res.out,
                     "Invalid duration specified: %s (an ISO 8601 period such as PT30M or P1D is expected)",
                     res.o.lifetime);
        return CRM_EX_USAGE;
    }
    return CRM_EX_OK;
}

static crm_exit_t check(void)
{
    crm_exit_t status = check_words();

    if (status == CRM_EX_OK) {
        status = check_agent();
    }
    if (status != CRM_EX_OK) {
        return status;
    }
    if ((command->need & NEED_ARGUMENT) != 0 && res.o.argument == NULL) {
        return CRM_EX_USAGE;
    }
    if (res.o.expired && command->run != res_cmd_clear) {
        out_tool_err(res.out, "--expired requires --clear or -U");
        return CRM_EX_USAGE;
    }
    if (lacks_resource()) {
        out_tool_err(res.out, "Must supply a resource id with -r");
        return CRM_EX_USAGE;
    }
    if ((command->need & NEED_NODE) != 0 && res.o.node == NULL) {
        out_tool_err(res.out, "Must supply a node name with -N");
        return CRM_EX_USAGE;
    }
    return check_times();
}

/* Of a clone, or a member of one instance of a cloned group. */
static bool names_instance(void)
{
    return pe_is_clone(pe_top(res.rsc)) && strchr(res.o.resource, ':') != NULL;
}

/* What -r and -N name must exist. */
static crm_exit_t check_names(void)
{
    bool is_missing = res.rsc == nullptr && res.o.resource != nullptr &&
                      (command->need & (NEED_RSC | NEED_RSC_IF_NAMED)) != 0;

    if (is_missing && !(command->run == res_cmd_refresh && res_names_left_service(&res))) {
        out_tool_err(res.out, "Resource '%s' not found", res.o.resource);
        return CRM_EX_NOSUCH;
    }
    if ((command->need & NO_INSTANCE) != 0 && res.rsc != NULL && names_instance()) {
        out_tool_err(res.out, "Cannot operate on clone resource instance '%s'", res.o.resource);
        return CRM_EX_INVALID_PARAM;
    }
    if (res.node == NULL && res.o.node != NULL && res.s != NULL) {
        out_tool_err(res.out, "Node '%s' not found", res.o.node);
        return CRM_EX_NOSUCH;
    }
    return CRM_EX_OK;
}

static crm_exit_t run(void)
{
    crm_exit_t status = check();

    if (status == CRM_EX_OK && (command->need & NEED_CIB) != 0 &&
        !(command->run == res_cmd_execute && res.o.resource == NULL)) {
        status = load();
    }
    if (status == CRM_EX_OK) {
        status = check_names();
    }
    if (status != CRM_EX_OK) {
        return status;
    }
    status = command->run(&res);
    if (status == CRM_EX_OK && res.cib != NULL) {
        int rc = cib_disconnect(res.cib);

        status = pcmk_rc_to_exit(rc);
    }
    return status;
}

static const char notes[] =
    "Examples:\n"
    "\n"
    "  crm_resource -W -r web                        where web is\n"
    "  crm_resource --why -r web                     why it is there, or nowhere\n"
    "  crm_resource --move -r web -N node2 -u PT2H   there for two hours\n"
    "  crm_resource --clear -r web                   take --move and --ban back\n"
    "  crm_resource --cleanup -r web                 forget its failures\n"
    "  crm_resource --force-check -r web -V          run its agent by hand\n"
    "\n"
    "TIMESPEC is an ISO 8601 period: PT30M are thirty minutes, P2D two days.\n";

int main(int argc, char **argv)
{
    GOptionContext *context;
    crm_exit_t status;

    command = &commands[0];
    context = tool_context(&res.o.args, FORMATS, NULL,
                           "Inspect, change, move and recover resources", 'Q');
    g_option_context_set_description(context, notes);
    add_command_groups(context);
    tool_add_group(context, "additional", "Additional Options:", "Help on the other options",
                   additional_entries);
    status = tool_parse(context, &res.o.args, argc, argv, LETTERS, &res.words);
    if (status != CRM_EX_OK) {
        return status;
    }
    res.out = tool_output(&res.o.args, FORMATS);
    res.out->fancy = command->run == res_cmd_list || command->run == res_cmd_constraints;
    res.out->quiet = res.o.args.quiet;
    res.o.recursive = res.o.recursive || command->letter == 'A';
    if (res.o.args.version) {
        out_version(res.out, false);
    } else {
        status = run();
        if (status != CRM_EX_OK && status != CRM_EX_USAGE && res.out->tool_errors > 0) {
            out_err_more(res.out, "Error performing operation: %s", crm_exit_str(status));
        } else if (status != CRM_EX_OK && status != CRM_EX_USAGE) {
            out_tool_err(res.out, "Error performing operation: %s", crm_exit_str(status));
        }
    }
    output_finish(res.out, status, true);
    output_free(res.out);
    cib_free(res.cib);
    g_option_context_free(context);
    tool_args_clear(&res.o.args);
    g_strfreev(res.words);
    return status;
}
