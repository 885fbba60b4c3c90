/* crmadmin: state of the controllers and the launcher, and the nodes there are. */
#include "config.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include "cib/cib_client.h"
#include "lib/common/command/keep.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/xml/message.h"
#include "lib/common/score.h"
#include "lib/common/command/tool.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "tools/cluster/controller_client.h"
#include "lib/common/daemon/local_time.h"

#define LOCAL_ANSWER_MS 2000 /* a controller that is slower leaves the status at that of a timeout */
#define FORMATS "text,xml"

enum command { NO_COMMAND, STATUS, PACEMAKERD, DC, NODES };

static struct {
    struct tool_args common;
    enum command command;
    char *node, *types, *timeout, *ipc_name;
    gboolean bash_export;
    bool health;
} options = {.common = {.quiet_help = "Print only the state or name that was asked for"}};

static output_t *out;

static gboolean take_command(const gchar *option, const gchar *value, gpointer data, GError **error)
{
    if (strcmp(option, "--status") == 0 || strcmp(option, "-S") == 0) {
        options.command = STATUS;
        g_free(options.node);
        options.node = g_strdup(value);
    } else if (strcmp(option, "--pacemakerd") == 0 || strcmp(option, "-P") == 0) {
        options.command = PACEMAKERD;
    } else if (strcmp(option, "--dc_lookup") == 0 || strcmp(option, "-D") == 0) {
        options.command = DC;
    } else if (strcmp(option, "--nodes") == 0 || strcmp(option, "-N") == 0) {
        options.command = NODES;
        g_free(options.types);
        options.types = g_strdup(value);
    } else {
        options.health = true;
    }
    return TRUE;
}

static const char notes[] =
    "Examples:\n"
    "\n"
    "  crmadmin -D         the node that coordinates the cluster\n"
    "  crmadmin -S node1   what its controller is doing\n"
    "  crmadmin -N         all nodes\n"
    "\n"
    "TIMESPEC is a number of seconds, a number with a unit (ms, s, min, h), or an ISO 8601 period\n"
    "(PT1M30S).\n";

static void add_options(GOptionContext *context)
{
    const GOptionEntry commands[] = {
        {"status", 'S', 0, G_OPTION_ARG_CALLBACK, take_command,
         "Print the state of the controller on NODE, such as S_IDLE\n"
         "                             (the DC, at rest) or S_NOT_DC",
         "NODE"},
        {"pacemakerd", 'P', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, take_command,
         "Print whether this node's pacemakerd is starting, running\n"
         "                             or shutting down",
         NULL},
        {"dc_lookup", 'D', G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, take_command,
         "Print which node is the Designated Controller (DC)", NULL},
        {"nodes", 'N', G_OPTION_FLAG_OPTIONAL_ARG, G_OPTION_ARG_CALLBACK, take_command,
         "List the nodes of the CIB. TYPE is all (the default), or\n"
         "                             any of cluster, guest and remote with commas between",
         "TYPE"},
        {"health", 'H', G_OPTION_FLAG_NO_ARG | G_OPTION_FLAG_HIDDEN, G_OPTION_ARG_CALLBACK, take_command,
         NULL, NULL},
        {NULL, 0, 0, 0, NULL, NULL, NULL},
    };
    const GOptionEntry additional[] = {
        {"timeout", 't', 0, G_OPTION_ARG_STRING, &options.timeout,
         "Give up when no answer comes in this time (seconds, or with\n"
         "                             a unit; default: 30s)",
         "TIMESPEC"},
        {"bash-export", 'B', 0, G_OPTION_ARG_NONE, &options.bash_export,
         "With --nodes: print a line 'export NAME=ID' for each", NULL},
        {"ipc-name", 'i', 0, G_OPTION_ARG_STRING, &options.ipc_name,
         "With --pacemakerd: connect under this client name (default:\n"
         "                             crmadmin)",
         "NAME"},
        {NULL, 0, 0, 0, NULL, NULL, NULL},
    };

    tool_add_group(context, "command", "Commands:", "Help on the commands", commands);
    tool_add_group(context, "additional", "Additional Options:", "Help on the other options", additional);
    g_option_context_set_description(context, notes);
}

/* ---- controllers and launcher ---- */

static void show_controller(const xmlNode *answer)
{
    const xmlNode *data = message_data(answer);
    const char *node = text_or(xml_get(answer, "src"), ""), *state = text_or(xml_get(data, "crmd_state"), "");
    const char *result = text_or(xml_get(data, "result"), "");

    if (out->kind == OUTPUT_XML) {
        out_xml(out, text_or(xml_get(data, "crm_subsystem"), "crmd"), "node_name", node, "state", state,
                "result", result, NULL);
    } else if (out->quiet) {
        fprintf(out->dest, "%s\n", state);
    } else {
        out_info(out, "Controller on %s in state %s: %s", node, state, result);
    }
}

static void show_dc(const xmlNode *answer)
{
    const char *node = text_or(xml_get(answer, "src"), "");

    if (out->kind == OUTPUT_XML) {
        out_xml(out, "dc", "node_name", node, NULL);
    } else if (out->quiet) {
        fprintf(out->dest, "%s\n", node);
    } else {
        out_info(out, "Designated Controller is: %s", node[0] != '\0' ? node : "not yet elected");
    }
}

static const char *friendly_state(const char *state)
{
    static const char *const states[][2] = {
        {"init", "Initializing pacemaker"},
        {"starting_daemons", "Pacemaker daemons are starting"},
        {"wait_for_ping", "Waiting for startup trigger from SBD"},
        {"running", "Pacemaker is running"},
        {"shutting_down", "Pacemaker daemons are shutting down"},
        {"shutdown_complete", "Pacemaker daemons are shut down (reporting to SBD)"},
        {"remote", "pacemaker-remoted is running (on a Pacemaker Remote node)"},
    };

    for (size_t i = 0; i < sizeof(states) / sizeof(states[0]); i++) {
        if (strcmp(state, states[i][0]) == 0) {
            return states[i][1];
        }
    }
    return "Invalid pacemakerd state";
}

static void show_daemon(const char *system, const char *state, const char *when)
{
    if (out->kind == OUTPUT_XML) {
        out_xml(out, "pacemakerd", "sys_from", system, "state", state, "last_updated", when, NULL);
    } else if (out->quiet) {
        fprintf(out->dest, "%s\n", state);
    } else {
        out_info(out, "Status of %s: '%s' (last updated %s)", system, friendly_state(state), when);
    }
}

static void show_launcher(const xmlNode *answer)
{
    const xmlNode *data = message_data(answer);
    long long epoch = 0;
    char when[48] = "";

    if (xml_get_int(data, "crm-timestamp", &epoch) == 0) {
        tool_time_text(epoch, when);
    }
    show_daemon(text_or(xml_get(data, "crm_subsystem"), "pacemakerd"),
                text_or(xml_get(data, "pacemakerd_state"), "invalid"), when);
}

static int ask(const char *service, const char *system, const char *node, void (*show)(const xmlNode *answer))
{
    XML_AUTO xmlNode *request = NULL, *answer = NULL;
    int rc = 0;
    bool launcher = strcmp(service, SYS_PACEMAKERD) == 0;
    controller_client_t *client = controller_open(
        service, launcher && options.ipc_name != NULL ? options.ipc_name : "crmadmin", out, &rc);

    if (client == NULL && launcher && rc == -EREMOTEIO) {   /* the refusal comes from the remote daemon */
        char when[48];

        show_daemon("pacemaker-remoted", "remote", tool_time_text(time(NULL), when));
        return 0;
    }
    if (client == NULL) {
        return rc;
    }
    request = controller_new_request(client, "ping", system, node);
    rc = controller_call(client, request, (int)interval_parse(options.timeout, NULL), &answer);
    if (rc == 0) {
        show(answer);
    }
    controller_close(client);
    return rc;
}

/* After the wait for a DC has been in vain: is there none, or does it only not answer? */
static bool lacks_dc(void)
{
    XML_AUTO xmlNode *request = NULL, *answer = NULL;
    int rc = 0;
    controller_client_t *client = controller_open(SYS_CRMD, "crmadmin", out, &rc);

    if (client == NULL) {
        return false;
    }
    request = controller_new_request(client, "node-info", SYS_CRMD, NULL);
    controller_call(client, request, LOCAL_ANSWER_MS, &answer);
    controller_close(client);
    return g_strcmp0(xml_get(message_data(answer), "has-dc"), "false") == 0;
}

/* ---- nodes ---- */

/* Of several types given, remote is always one, as in the reference. */
static bool wanted(const char *type)
{
    if (options.types != NULL && strcmp(type, "remote") == 0 && strchr(options.types, ',') != NULL) {
        return true;
    }
    const char *types = text_or(options.types, "");

    /* anything may separate the words */
    return types[0] == '\0' || strstr(types, "all") != NULL || strstr(types, type) != NULL;
}

static unsigned show_nodes(xmlNode *cib, const char *type, const char *path, const char *name_attr,
                           const char *id_attr)
{
    xpath_result_t *nodes = wanted(type) ? xpath_eval(cib, path, NULL) : NULL;
    unsigned count = (unsigned)xpath_count(nodes);

    for (size_t i = 0; i < count; i++) {
        const xmlNode *node = xpath_get(nodes, i);
        const char *name = text_or(xml_get(node, name_attr), ""), *id = text_or(xml_get(node, id_attr), "");

        if (out->kind == OUTPUT_XML) {
            out_xml(out, "node", "type", type, "name", name, "id", id, NULL);
        } else if (out->quiet) {
            fprintf(out->dest, "%s\n", name);
        } else if (options.bash_export) {
            fprintf(out->dest, "export %s=%s\n", name, id);
        } else {
            out_info(out, "%s node: %s (%s)", type, name, id);
        }
    }
    xpath_free(nodes);
    return count;
}

static int list_nodes(void)
{
    xmlNode *document = NULL;
    cib_t *cib = cib_new();
    int rc = cib_connect(cib, program_name(), CIB_CHANNEL_RO);

    if (rc == 0) {
        cib_read_once(cib);
        rc = cib_query(cib, NULL, CIB_OPT_SCOPE_LOCAL, &document);
        keep_until_exit(document);
    }
    cib_free(cib);
    if (rc < 0 || document == NULL) {
        return rc == -ENOTCONN || rc == -ECONNREFUSED || rc == 0 ? PCMK_RC_NO_INPUT : rc;
    }
    if (out->kind == OUTPUT_TEXT && out->fancy) {
        fprintf(out->dest, "nodes:\n");
    }
    out_xml_push(out, "nodes", NULL);

    unsigned count = show_nodes(
        document, "cluster", "/cib/configuration/nodes/node[not(@type) or @type='member' or @type='normal']",
        "uname", "id");

    count += show_nodes(document, "guest",
                        "/cib/configuration/resources//primitive/meta_attributes/nvpair[@name='remote-node']",
                        "value", "value");
    count += show_nodes(
        document, "remote",
        "/cib/configuration/resources//primitive[@class='ocf'][@provider='pacemaker'][@type='remote']", "id",
        "id");
    out_xml_pop(out);
    if (count == 0) {
        out_info(out, "No nodes configured");
    }
    return 0;
}

static crm_exit_t run(GOptionContext *context)
{
    int rc = 0;
    bool valid = true;

    if (options.common.version) {
        out_version(out, false);
        return CRM_EX_OK;
    }
    interval_parse(options.timeout, &valid);
    if (!valid) {
        out_tool_err(out, "Invalid timeout: %s", options.timeout);
        return CRM_EX_USAGE;
    }
    if (options.health) {
        out_err(out, "Cluster-wide health option not supported");
        if (options.command != NO_COMMAND) {
            return CRM_EX_USAGE;
        }
    }
    switch (options.command) {
        case STATUS:
            rc = ask(SYS_CRMD, SYS_CRMD, options.node, show_controller);
            break;
        case PACEMAKERD:
            rc = ask(SYS_PACEMAKERD, SYS_PACEMAKERD, NULL, show_launcher);
            break;
        case DC:
            rc = ask(SYS_CRMD, SYS_DC, NULL, show_dc);
            if (rc == -ETIMEDOUT && lacks_dc()) {
                out_err(out, "error: The DC is not yet elected");
                return CRM_EX_NO_DC;
            }
            break;
        case NODES:
            rc = list_nodes();
            break;
        default:
            out_err(out, "error: Must specify a command option");
            if (out->kind == OUTPUT_TEXT) {
                tool_usage(context);
            }
            return CRM_EX_USAGE;
    }
    if (rc != 0) {
        out_err(out, "error: Command failed: %s", pcmk_strerror(rc));
    }
    return pcmk_rc_to_exit(rc);
}

int main(int argc, char **argv)
{
    GOptionContext *context =
        tool_context(&options.common, FORMATS, NULL, "Ask for the DC, the nodes or a daemon's state", 'q');

    add_options(context);

    crm_exit_t rc = tool_parse(context, &options.common, argc, argv, "itKNS", NULL);

    if (rc == CRM_EX_OK) {
        message_set_clock(epoch_seconds);
        out = tool_output(&options.common, FORMATS);
        rc = run(context);
        output_finish(out, rc, true);
        output_free(out);
    }
    g_option_context_free(context);
    return (int)rc;
}
