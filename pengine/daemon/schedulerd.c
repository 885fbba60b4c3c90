/* pacemaker-schedulerd: computes transition graphs for the controller (messaging.md §3.3). */
#include "config.h"

#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "cib/schema/schema.h"
#include "lib/common/config/cluster_options.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/daemon/local_time.h"
#include "lib/common/ipc/ipc.h"
#include "lib/common/log.h"
#include "lib/common/xml/message.h"
#include "lib/common/results.h"
#include "lib/common/command/tool.h"
#include "lib/common/xml/xml.h"
#include "pengine/fence_reasons.h"
#include "pengine/model/pe.h"
#include "pengine/daemon/saved_inputs.h"
#include "pengine/daemon/schedulerd_reasons.h"
#include "pengine/daemon/schedulerd_rehearsal.h"
#include "analysis/reasons/reasons.h"


static struct {
    GMainLoop *loop;
    ipc_server_t *server;
    int next_id;                   /* of a transition */
    unsigned said;                 /* enum pe_once */
    char *digest;                  /* of the last input */
    struct saved_input saved;      /* where it is saved; path NULL: nowhere */
} schedulerd;

/* ---- one calculation ---- */

static void message(void *arg, enum pe_severity severity, const char *function, const char *text)
{
    (void)arg;
    pe_log(severity, function, text);
}

static xmlNode *empty_graph(void)
{
    xmlNode *graph = xml_new("transition_graph");

    xml_set(graph, "transition_id", "0");
    xml_set(graph, "cluster-delay", "0");
    return graph;
}

/* Chooses where the input will be saved: errors of the configuration alone do not make a pe-error. False when
 * saving is disabled. */
static bool choose_file(unsigned findings, const pe_sched *s)
{
    const char *milder = findings & PE_GRAPH_WARNING ? "pe-warn" : "pe-input";
    const char *series = findings & PE_GRAPH_ERROR ? "pe-error" : milder;
    char option[32];
    long long limit = -1;

    snprintf(option, sizeof(option), "%s-series-max", series);
    if (s != NULL) {
        limit = int_parse(pe_option(s, option), -1);
    }
    free(schedulerd.saved.path);
    schedulerd.saved.path = NULL;
    if (limit != 0) {
        saved_input_next(&schedulerd.saved, series, limit);
    }
    return limit != 0;
}

static void save(xmlNode *cib, int64_t now)
{
    xml_setf(cib, "execution-date", "%lld", (long long)now);
    saved_input_write(&schedulerd.saved, cib);
}

static void log_end(unsigned findings, int id)
{
    const char *where = schedulerd.saved.path != NULL ? schedulerd.saved.path : "nowhere";

    if (findings & PE_GRAPH_ERROR) {
        log_err("Calculated transition %d (with errors), saving inputs in %s", id, where);
    } else if (findings & PE_GRAPH_WARNING) {
        log_warn("Calculated transition %d (with warnings), saving inputs in %s", id, where);
    } else {
        log_notice("Calculated transition %d, saving inputs in %s", id, where);
    }
    if (findings & PE_CONFIG_ERROR) {
        log_notice("Configuration errors found: \"crm_verify -LV\" lists them");
    }
}

/* The configuration to decide, not the caller's when that had to be upgraded; NULL: it cannot be used. */
static xmlNode *usable(xmlNode *cib, enum schema_use *use)
{
    const char *name = xml_get(cib, "validate-with");
    bool old = schema_is_outdated(cib);
    xmlNode *prepared = old ? xml_copy(cib) : cib;

    *use = schema_prepare(&prepared, NULL, NULL);
    if (*use == SCHEMA_UNCHECKED) {
        log_as("cli_config_update", LOG_WARNING, "%s", SCHEMA_DISABLED);
    } else if (*use == SCHEMA_UNUSABLE) {
        xml_free(prepared);
        return NULL;
    } else if (old) {
        log_as("cli_config_update", LOG_INFO,
               "Configuration with schema %s was internally upgraded to latest version %s", name,
               xml_get(prepared, "validate-with"));
    }
    return prepared;
}

static void answer(ipc_client_t *client, const xmlNode *request, const xmlNode *graph, unsigned findings,
                   int id)
{
    xmlNode *reply = message_reply(request, graph);

    if (schedulerd.saved.path != NULL) {
        xml_set(reply, "crm-tgraph-in", schedulerd.saved.path);
    }
    xml_set_int(reply, "graph-errors", (findings & PE_GRAPH_ERROR) != 0);
    xml_set_int(reply, "graph-warnings", (findings & PE_GRAPH_WARNING) != 0);
    xml_set_int(reply, "config-errors", (findings & PE_CONFIG_ERROR) != 0);
    xml_set_int(reply, "config-warnings", (findings & PE_CONFIG_WARNING) != 0);
    if (ipc_send_event(client, reply) != 0) {
        log_err("Could not send the graph of transition %d to client %s", id, client->id);
    }
    xml_free(reply);
}

/* What our controller wants the transition to be called at least; others do not say. */
static int next_transition(const xmlNode *request)
{
    long long number = 0;

    return xml_get_int(request, "next-transition", &number) == 0 && number > 0 && number < INT_MAX ?
        (int)number : 0;
}

/* Calculates for a cib and answers the request. The cib itself gets nothing but its execution date.
 * The answer does not wait until the input is compressed and saved. */
static void calculate(ipc_client_t *client, const xmlNode *request, xmlNode *cib)
{
    struct pe_hooks hooks = {.message = message, .least = pe_least_of(daemon_log_level())};
    struct iso_now now = local_time_now();
    char *digest = xml_digest_v2(cib, false, SPELLING_2_1_5);
    bool repeated = schedulerd.digest != NULL && strcmp(digest, schedulerd.digest) == 0, save_it;
    enum schema_use use;
    xmlNode *prepared = usable(cib, &use), *graph = NULL;
    struct pe_input input = {.cib = prepared, .now = now, .hooks = &hooks, .said = &schedulerd.said};
    unsigned findings = PE_CONFIG_ERROR;
    pe_sched *s = NULL;
    int id;

    if (!repeated) {
        rehearsal_outdated();
    }
    free(schedulerd.digest);
    schedulerd.digest = digest;
    if (prepared != NULL) {
        schedulerd.next_id = MAX(schedulerd.next_id, next_transition(request));
        input.transition_id = schedulerd.next_id++;
        input.keep_notes = true;
        s = pe_schedule(&input);
        if (xml_get_true(request, "fence-reasons")) {
            pe_add_fence_reasons(s);
        }
        graph = s->graph;
        findings = s->findings | (use == SCHEMA_UNCHECKED ? PE_CONFIG_WARNING : 0);
    } else {
        graph = empty_graph();
    }
    id = schedulerd.next_id - 1;    /* without a calculation that of the last one, as the reference has it */
    save_it = !repeated && choose_file(findings, s);
    answer(client, request, graph, findings, id);
    log_end(findings, id);
    if (s != NULL) {
        reasons_publish(s);
    }
    if (save_it) {
        save(cib, now.epoch);
    }
    if (s != NULL) {
        rehearsal_request(s, now);
        pe_free(s);
    } else {
        xml_free(graph);
    }
    if (prepared != cib) {
        xml_free(prepared);
    }
}

/* ---- requests ---- */

static void request(ipc_client_t *client, uint32_t id, uint32_t flags, xmlNode *msg)
{
    const char *task = msg != NULL ? xml_get(msg, "crm_task") : NULL;
    const char *to = msg != NULL ? xml_get(msg, "crm_sys_to") : NULL;
    const char *kind = msg != NULL ? xml_get(msg, "subt") : NULL;
    xmlNode *cib;

    if (msg == NULL) {
        ipc_ack(client, id, flags, "ack", CRM_EX_PROTOCOL);
        return;
    }
    if (g_strcmp0(kind, "response") == 0 || (to != NULL && strcmp(to, SYS_PENGINE) != 0) ||
        g_strcmp0(task, "hello") == 0) {
        ipc_ack(client, id, flags, "ack", CRM_EX_INDETERMINATE);
        return;
    }
    if (g_strcmp0(task, REASONS_REQUEST) == 0) {
        ipc_ack(client, id, flags, "ack", client->privileged ? CRM_EX_OK : CRM_EX_INSUFFICIENT_PRIV);
        if (client->privileged) {
            reasons_subscribe(client);
        }
        return;
    }
    cib = message_data(msg);
    if (g_strcmp0(task, "pe_calc") != 0 || cib == NULL) {
        log_warn("Ignored request %s from client %s: %s", task != NULL ? task : "without crm_task",
                 client->id, cib == NULL ? "it has no payload" : "the scheduler knows pe_calc only");
        ipc_ack(client, id, flags, "ack", CRM_EX_INVALID_PARAM);
        return;
    }
    ipc_ack(client, id, flags, "ack", CRM_EX_INDETERMINATE);
    calculate(client, msg, cib);
}

static void terminate(int signum)
{
    (void)signum;
    g_main_loop_quit(schedulerd.loop);
}

static void print_metadata(void)
{
    size_t n;
    g_autofree struct option_def *defs = cluster_options_listed(OPTION_SCHEDULER, &n);

    option_metadata_print("pacemaker-schedulerd", "Options for placement, recovery and fencing",
                          "The scheduler reads these options from the CIB's section crm_config.", defs, n);
}

int main(int argc, char **argv)
{
    static const ipc_server_ops_t ops = {.request = request, .closed = reasons_unsubscribe};
    static const struct daemon_command commands[] = {{"metadata", print_metadata}, {NULL, NULL}};
    static const char summary[] = "pacemaker-schedulerd - decides what the cluster does";
    unsigned verbosity = daemon_parse(argc, argv, summary, NULL, commands);
    int rc;

    daemon_log_init("pacemaker-schedulerd", verbosity);
    log_notice("Starting Pacemaker scheduler");
    process_allow_deep_recursion();
    process_merge_freed_memory();
    schedulerd.server = ipc_server_new("pengine", false, &ops, NULL, &rc);
    if (schedulerd.server == NULL) {
        log_crit("Could not serve the IPC name pengine: %s", pcmk_strerror(rc));
        daemon_exit(daemon_start_status(rc));
    }
    schedulerd.loop = g_main_loop_new(NULL, FALSE);
    mainloop_add_signal(SIGTERM, terminate);
    mainloop_add_signal(SIGINT, terminate);
    log_notice("Pacemaker scheduler successfully started and accepting connections");
    g_main_loop_run(schedulerd.loop);
    ipc_server_free(schedulerd.server);
    saved_inputs_flush();
    free(schedulerd.digest);
    free(schedulerd.saved.path);
    daemon_exit(CRM_EX_OK);
}
