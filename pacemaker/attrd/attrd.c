/* pacemaker-attrd: the attribute manager's daemon around its core (attrd_core.h). */
#include "config.h"

#include <errno.h>
#include <glib.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>
#include "cib/cib_client.h"
#include "pacemaker/attrd/attrd_access.h"
#include "pacemaker/attrd/attrd_alerts.h"
#include "pacemaker/attrd/attrd_core.h"
#include "lib/cluster/cluster.h"
#include "lib/common/config/acl_user.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/ipc/ipc.h"
#include "lib/common/log.h"
#include "lib/common/xml/message.h"
#include "lib/common/score.h"
#include "lib/common/command/tool.h"
#include "lib/common/xml/xml.h"
#include "lib/common/daemon/local_time.h"

#define DAEMON_NAME "pacemaker-attrd"
#define SERVICE "attrd"
#define CIB_TRIES 60
#define CIB_PAUSE_MAX_MS 2000u
#define CIB_TIMEOUT_SEC 120u
#define ALERTS_DELAY_MS 100u            /* changes of the alerts are read together */

static struct {
    GMainLoop *loop;
    cluster_t *cluster;
    peers_t *peers;
    cib_t *cib;                 /* NULL when stand-alone */
    attrd_t *core;
    ipc_server_t *server;
    GHashTable *timers;         /* attribute -> GLib source */
    GHashTable *waiting;        /* call -> struct waiting */
    guint election_timer, erase_timer, alerts_source;
    bool stopping;
    crm_exit_t status;
} self;

/* A request that is acknowledged at its sync point. The client may be gone by then. */
struct waiting {
    int call;
    char *client;
    uint32_t id, flags;
    guint timer;
};

static void stop(crm_exit_t status)
{
    self.stopping = true;
    if (self.status == CRM_EX_OK) {
        self.status = status;
    }
    if (self.core != NULL) {
        attrd_shut_down(self.core);
    }
    if (self.server != NULL) {
        ipc_server_stop_accepting(self.server);
    }
    g_main_loop_quit(self.loop);
}

/* ---- effects of the core ---- */

static void send_to_peers(void *arg, const char *to, const xmlNode *msg, bool election)
{
    const peer_t *peer = to != NULL ? peers_find(self.peers, 0, to) : NULL;

    if (to != NULL && peer == NULL) {
        log_warn("Cannot send to unknown node %s", to);
        return;
    }
    cluster_send(self.cluster, peer, election ? CMSG_CRMD : CMSG_ATTRD, msg);
}

static void write_done(cib_t *cib, int call_id, int rc, xmlNode *output, void *arg)
{
    attrd_written(self.core, arg, call_id, rc);
}

static int change_cib(const char *op, const char *section, const xmlNode *data, uint32_t options,
                      const char *attribute, const char *user)
{
    if (self.cib == NULL) {
        return -ENOTCONN;
    }
    cib_set_user(self.cib, user);

    int call = cib_send(self.cib, op, NULL, section, data, options | CIB_OPT_QUORUM_OVERRIDE, CIB_TIMEOUT_SEC,
                        write_done, g_strdup(attribute), g_free);

    cib_set_user(self.cib, NULL);
    return call;
}

static int write_to_cib(void *arg, const char *attribute, const xmlNode *update, const char *user)
{
    return change_cib(CIB_OP_MODIFY, "status", update, 0, attribute, user);
}

static int remove_from_cib(void *arg, const char *attribute, const char *path, const char *user)
{
    return change_cib(CIB_OP_DELETE, path, NULL, CIB_OPT_XPATH | CIB_OPT_MULTIPLE, attribute, user);
}

static gboolean erase_expired(gpointer data)
{
    self.erase_timer = 0;
    attrd_erase_timer_expired(self.core);
    return G_SOURCE_REMOVE;
}

static void arm_erase(void *arg, unsigned ms)
{
    g_clear_handle_id(&self.erase_timer, g_source_remove);
    self.erase_timer = g_timeout_add(ms, erase_expired, NULL);
}

static gboolean timer_expired(gpointer data)
{
    char *attribute = g_strdup(data);       /* the table's key goes now */

    g_hash_table_remove(self.timers, attribute);
    attrd_timer_expired(self.core, attribute);
    g_free(attribute);
    return G_SOURCE_REMOVE;
}

static void cancel_timer(void *arg, const char *attribute)
{
    guint source = GPOINTER_TO_UINT(g_hash_table_lookup(self.timers, attribute));

    if (source != 0) {
        g_hash_table_remove(self.timers, attribute);
        g_source_remove(source);
    }
}

static void arm_timer(void *arg, const char *attribute, unsigned ms)
{
    char *key = g_strdup(attribute);

    cancel_timer(arg, attribute);
    g_hash_table_insert(self.timers, key,
                        GUINT_TO_POINTER(g_timeout_add_full(G_PRIORITY_DEFAULT, ms, timer_expired,
                                                            g_strdup(attribute), g_free)));
}

static gboolean election_expired(gpointer data)
{
    self.election_timer = 0;
    attrd_election_timer_expired(self.core);
    return G_SOURCE_REMOVE;
}

static void cancel_election(void *arg)
{
    if (self.election_timer != 0) {
        g_source_remove(self.election_timer);
        self.election_timer = 0;
    }
}

static void arm_election(void *arg, unsigned ms)
{
    cancel_election(arg);
    self.election_timer = g_timeout_add(ms, election_expired, NULL);
}

static void waiting_free(gpointer data)
{
    struct waiting *waiting = data;

    g_clear_handle_id(&waiting->timer, g_source_remove);
    g_free(waiting->client);
    g_free(waiting);
}

static void answer_waiting(void *arg, int call, crm_exit_t status)
{
    const struct waiting *waiting = g_hash_table_lookup(self.waiting, &call);
    ipc_client_t *client = waiting != NULL ? ipc_server_find(self.server, waiting->client) : NULL;

    if (client != NULL) {
        ipc_ack_full(client, waiting->id, waiting->flags, "ack", (int)status, ATTRD_PROTOCOL_VERSION);
    }
    g_hash_table_remove(self.waiting, &call);
}

static gboolean wait_expired(gpointer data)
{
    struct waiting *waiting = data;

    waiting->timer = 0;
    attrd_wait_expired(self.core, waiting->call);
    return G_SOURCE_REMOVE;
}

static void answer_later(const ipc_client_t *client, uint32_t id, uint32_t flags, int call)
{
    struct waiting *waiting = g_new0(struct waiting, 1);

    *waiting = (struct waiting){.call = call, .client = g_strdup(client->id), .id = id, .flags = flags};
    waiting->timer = g_timeout_add(ATTRD_WAIT_MS, wait_expired, waiting);
    g_hash_table_replace(self.waiting, &waiting->call, waiting);
}

static void send_alert(void *arg, const char *node, uint32_t node_id, const char *attribute,
                       const char *value)
{
    attrd_alerts_send(node, node_id, attribute, value);
}

static void cpu_time(void *arg, long long *sec, long long *usec)
{
    struct rusage usage;

    getrusage(RUSAGE_SELF, &usage);
    *sec = usage.ru_utime.tv_sec;
    *usec = usage.ru_utime.tv_usec;
}

static long long monotonic_seconds(void *arg)
{
    return g_get_monotonic_time() / G_USEC_PER_SEC;
}

/* ---- events for the core ---- */

static void peer_message(cluster_t *cluster, peer_t *from, xmlNode *msg, void *arg)
{
    if (self.core != NULL) {
        attrd_peer_message(self.core, from, msg);
    }
}

static void cluster_lost(cluster_t *cluster, void *arg)
{
    if (!self.stopping) {
        log_crit("Lost connection to cluster layer, shutting down");
        stop(CRM_EX_DISCONNECT);
    }
}

static void cib_lost(cib_t *cib, void *arg)
{
    if (!self.stopping) {
        log_ipc_lost("cib_rw");
        log_crit("Lost connection to the CIB manager, shutting down");
        stop(CRM_EX_DISCONNECT);
    }
}

/* ---- alerts ---- */

static void alerts_read(cib_t *cib, int call_id, int rc, xmlNode *output, void *arg)
{
    xmlNode *alerts = xml_is(output, "alerts") ? output : xml_first(output, "alerts");

    if (rc == 0 || rc == -ENXIO) {
        attrd_alerts_read(rc == 0 ? alerts : NULL);
    } else if (!self.stopping) {
        log_err("Could not read the alerts: %s", pcmk_strerror(rc));
    }
}

static void read_alerts(void)
{
    int rc = cib_send(self.cib, CIB_OP_QUERY, NULL, "//alerts", NULL, CIB_OPT_XPATH | CIB_OPT_SCOPE_LOCAL,
                      CIB_TIMEOUT_SEC, alerts_read, NULL, NULL);

    if (rc < 0) {
        log_err("Could not ask for the alerts: %s", pcmk_strerror(rc));
    }
}

static gboolean read_alerts_soon(gpointer data)
{
    self.alerts_source = 0;
    read_alerts();
    return G_SOURCE_REMOVE;
}

/* Does a patch touch that section of the configuration? */
static bool touches(const xmlNode *patch, const char *section)
{
    static const char configuration[] = "/cib/configuration";

    xml_foreach(change, patch, "change") {
        const char *path = xml_get(change, "path");

        if (path == NULL || strncmp(path, configuration, sizeof(configuration) - 1) != 0) {
            continue;
        }
        const char *rest = path + sizeof(configuration) - 1;

        if ((rest[0] == '/' && g_str_has_prefix(rest + 1, section)) ||
            (rest[0] == '\0' && xml_is(xml_first(change, NULL), section))) {
            return true;
        }
    }
    return false;
}

static void cib_changed(cib_t *cib, const char *event, xmlNode *msg, void *arg)
{
    int rc = 0;
    const xmlNode *patch = cib_notify_patch(msg, &rc);

    if (rc < 0 || patch == NULL) {
        return;
    }
    attrd_cib_changed(self.core, msg, patch);
    if (touches(patch, "crm_config")) {
        attrd_access_read_option(cib);
    }
    if (self.alerts_source == 0 && touches(patch, "alerts")) {
        self.alerts_source = g_timeout_add(ALERTS_DELAY_MS, read_alerts_soon, NULL);
    }
}

static void own_values_read(cib_t *cib, int call_id, int rc, xmlNode *output, void *arg)
{
    if (rc == 0 && xml_is(output, "transient_attributes")) {
        attrd_compare(self.core, output);
    } else if (rc != 0 && rc != -ENXIO && !self.stopping) {
        log_warn("Could not read the attributes of this node from the CIB: %s", pcmk_strerror(rc));
    }
}

static void compare_own_values(void *arg)
{
    if (self.cib == NULL) {
        return;
    }
    char *path = g_strdup_printf("//node_state[@id='%u']/transient_attributes",
                                 (unsigned)cluster_local_id(self.cluster));
    int rc = cib_send(self.cib, CIB_OP_QUERY, NULL, path, NULL, CIB_OPT_XPATH | CIB_OPT_SCOPE_LOCAL,
                      CIB_TIMEOUT_SEC, own_values_read, NULL, NULL);

    if (rc < 0) {
        log_warn("Could not ask for the attributes of this node in the CIB: %s", pcmk_strerror(rc));
    }
    g_free(path);
}

static void status_read(cib_t *cib, int call_id, int rc, xmlNode *output, void *arg)
{
    if (rc != 0 && !self.stopping) {
        log_warn("Could not look for deleted attributes in the CIB: %s", pcmk_strerror(rc));
    }
    attrd_status_read(self.core, rc == 0 ? output : NULL);
}

static int read_status(void *arg)
{
    if (self.cib == NULL) {
        return -ENOTCONN;
    }
    int rc = cib_send(self.cib, CIB_OP_QUERY, NULL, "status", NULL, CIB_OPT_SCOPE_LOCAL, CIB_TIMEOUT_SEC,
                      status_read, NULL, NULL);

    if (rc < 0) {
        log_warn("Could not ask the CIB for deleted attributes: %s", pcmk_strerror(rc));
    }
    return rc;
}

static void cib_replaced(cib_t *cib, const char *event, xmlNode *msg, void *arg)
{
    long long sections = 0;

    attrd_access_read_option(cib);
    if (xml_get_int(msg, "cib_change_section", &sections) != 0 || (sections & (1 | 4)) != 0) {
        attrd_cib_replaced(self.core);
        compare_own_values(NULL);
    }
    if ((sections & 2) != 0 && self.alerts_source == 0) {
        self.alerts_source = g_timeout_add(ALERTS_DELAY_MS, read_alerts_soon, NULL);
    }
}

static int accept_client(ipc_server_t *server, pid_t pid, uid_t uid, gid_t gid)
{
    return self.stopping ? -EPERM : 0;
}

static bool wants_ack(uint32_t flags)
{
    return (flags & (IPC_FLAG_CLIENT_RESPONSE | IPC_FLAG_PROXIED)) != 0;
}

/* client NULL: it has gone meanwhile. */
static void answer_request(ipc_client_t *client, uint32_t id, uint32_t flags, xmlNode *msg)
{
    struct attrd_answer answer = {.kind = ATTRD_ANSWER_NONE};

    /* It is allowed. In its user's name, the attribute's later writes would have only that user's rights. */
    if (acl_binds(xml_get(msg, "attr_user"))) {
        xml_set(msg, "attr_user", DAEMON_USER);
    }
    attrd_request(self.core, msg, &answer);
    if (client == NULL && answer.kind == ATTRD_ANSWER_LATER) {
        attrd_wait_expired(self.core, answer.call);
    } else if (client == NULL) {
        xml_free(answer.reply);
    } else if (answer.kind == ATTRD_ANSWER_REPLY) {
        ipc_respond(client, id, flags, answer.reply);
        xml_free(answer.reply);
    } else if (answer.kind == ATTRD_ANSWER_LATER) {
        answer_later(client, id, flags, answer.call);
    } else if (answer.kind == ATTRD_ANSWER_ACK_ALWAYS ||
               (answer.kind == ATTRD_ANSWER_ACK && wants_ack(flags))) {
        ipc_ack_full(client, id, flags, "ack", (int)answer.status, ATTRD_PROTOCOL_VERSION);
    }
}

static void access_checked(xmlNode *msg, crm_exit_t status, void *arg)
{
    struct waiting *waiting = arg;
    ipc_client_t *client = self.stopping ? NULL : ipc_server_find(self.server, waiting->client);

    if (status == CRM_EX_OK && !self.stopping) {
        answer_request(client, waiting->id, waiting->flags, msg);
    } else if (client != NULL && wants_ack(waiting->flags)) {
        ipc_ack_full(client, waiting->id, waiting->flags, "ack", (int)status, ATTRD_PROTOCOL_VERSION);
    }
    waiting_free(waiting);
}

static void client_request(ipc_client_t *client, uint32_t id, uint32_t flags, xmlNode *msg)
{
    if (msg == NULL) {
        ipc_ack_full(client, id, flags, "ack", CRM_EX_PROTOCOL, ATTRD_PROTOCOL_VERSION);
        return;
    }
    ipc_stamp_user(client, msg, "attr_user");
    if (self.cib != NULL && attrd_access_matters(msg)) {
        struct waiting *waiting = g_new0(struct waiting, 1);

        *waiting = (struct waiting){.client = g_strdup(client->id), .id = id, .flags = flags};
        attrd_access_check(self.cib, cluster_local_name(self.cluster), msg, access_checked, waiting);
    } else {
        answer_request(client, id, flags, msg);
    }
}

static void terminate(int signum)
{
    log_info("Shutting down");
    stop(CRM_EX_OK);
}

/* ---- start ---- */

static int connect_cib(void)
{
    unsigned pause = 50;
    int rc = -ENOTCONN;

    self.cib = cib_new_daemon();
    for (unsigned try = 0; try < CIB_TRIES && rc < 0; try++) {
        if (try > 0) {
            if (!mainloop_pause(pause)) {
                return -EINTR;
            }
            pause = pause * 2 < CIB_PAUSE_MAX_MS ? pause * 2 : CIB_PAUSE_MAX_MS;
        }
        rc = cib_connect(self.cib, SERVICE, CIB_CHANNEL_RW);
    }
    if (rc == 0) {
        cib_on_lost(self.cib, cib_lost, NULL);
        rc = cib_attach(self.cib);
    }
    if (rc == 0) {
        rc = cib_subscribe(self.cib, CIB_NOTIFY_REFRESH, cib_replaced, NULL);
    }
    if (rc == 0) {
        cib_only_configuration(self.cib);
        rc = cib_subscribe(self.cib, CIB_NOTIFY_DIFF, cib_changed, NULL);
    }
    if (rc < 0) {
        log_err("Could not use the CIB manager: %s", pcmk_strerror(rc));
    }
    return rc;
}

static int connect_cluster(void)
{
    static const cluster_ops_t ops = {.message = peer_message, .lost = cluster_lost};
    static const attrd_ops_t core_ops = {
        .send = send_to_peers,
        .write = write_to_cib,
        .remove = remove_from_cib,
        .arm_erase = arm_erase,
        .arm = arm_timer,
        .cancel = cancel_timer,
        .arm_election = arm_election,
        .cancel_election = cancel_election,
        .alert = send_alert,
        .cpu_time = cpu_time,
        .now = monotonic_seconds,
        .read_own = compare_own_values,
        .read_status = read_status,
        .answer = answer_waiting,
    };
    int rc = 0;

    self.peers = peers_new(true, NULL);
    self.cluster = cluster_connect(SERVICE, self.peers, &ops, NULL, &rc);
    if (self.cluster == NULL) {
        return rc;
    }
    self.core = attrd_new(self.peers, cluster_local_id(self.cluster), cluster_local_name(self.cluster),
                          &core_ops, NULL);
    attrd_lead_newer(self.core, bool_true(env_option("lead_newer")));
    return 0;
}

/* Does this process replace one that died while the rest of the node went on? */
static bool respawned(void)
{
    return bool_true(env_option("respawned"));
}

/* What the process before this one had written to the CIB. */
static void recover_values(void)
{
    xmlNode *status = NULL;
    int rc = cib_query(self.cib, "status", CIB_OPT_SCOPE_LOCAL, &status);

    if (rc < 0) {
        log_warn("Could not read the attributes of this node from the CIB: %s", pcmk_strerror(rc));
    }
    attrd_recover(self.core, status);
    xml_free(status);
}

/* What an earlier life of this node left in the CIB is not true any more. */
static void erase_own_values(void)
{
    char *path =
        g_strdup_printf("//node_state[@uname='%s' or @id='%u']/transient_attributes",
                        cluster_local_name(self.cluster), (unsigned)cluster_local_id(self.cluster));
    int call = cib_send(self.cib, CIB_OP_DELETE, NULL, path, NULL, CIB_OPT_XPATH | CIB_OPT_QUORUM_OVERRIDE,
                        CIB_TIMEOUT_SEC, NULL, NULL, NULL);

    if (call < 0) {
        log_warn("Could not clear the transient attributes of this node: %s", pcmk_strerror(call));
    }
    g_free(path);
}

static void begin_from_cib(void)
{
    if (respawned()) {
        recover_values();
    } else {
        erase_own_values();
    }
    read_alerts();
    attrd_access_read_option(self.cib);
}

static int serve(void)
{
    static const ipc_server_ops_t ops = {.accept = accept_client, .request = client_request};
    int rc = 0;

    self.server = ipc_server_new(SERVICE, false, &ops, NULL, &rc);
    if (self.server == NULL) {
        log_crit("Could not serve '" SERVICE "': %s; verify that pacemaker is not running already",
                 pcmk_strerror(rc));
    }
    return rc;
}

static int start(bool stand_alone)
{
    int rc = stand_alone ? 0 : connect_cib();

    if (rc == 0) {
        rc = connect_cluster();
    }
    if (rc < 0) {
        return rc;
    }
    if (stand_alone) {
        attrd_stand_alone(self.core);
    } else {
        begin_from_cib();
    }
    attrd_start(self.core);
    return serve();
}

static void clean_up(void)
{
    g_hash_table_remove_all(self.waiting);
    ipc_server_free(self.server);
    cancel_election(NULL);
    g_clear_handle_id(&self.erase_timer, g_source_remove);
    if (self.alerts_source != 0) {
        g_source_remove(self.alerts_source);
    }
    attrd_alerts_free();
    cib_free(self.cib);
    attrd_free(self.core);
    cluster_disconnect(self.cluster);
    if (self.peers != NULL) {
        peers_free(self.peers);
    }
    g_hash_table_destroy(self.timers);
    g_hash_table_destroy(self.waiting);
    g_main_loop_unref(self.loop);
}

int main(int argc, char **argv)
{
    static const char summary[] = DAEMON_NAME " - keeps the attributes of nodes; the cluster starts it";
    static gboolean stand_alone;
    static const GOptionEntry options[] = {
        {"stand-alone", 's', 0, G_OPTION_ARG_NONE, &stand_alone, "Without the CIB, for tests", NULL},
        {NULL, 0, 0, 0, NULL, NULL, NULL},
    };

    daemon_log_init(DAEMON_NAME, daemon_parse(argc, argv, summary, options, NULL));
    log_notice("Starting Pacemaker node attribute manager");
    if (ipc_is_served(SERVICE)) {
        log_crit("Aborting start-up because an attribute manager instance is already active");
        daemon_exit(CRM_EX_OK);
    }
    message_set_clock(epoch_seconds);
    self.loop = g_main_loop_new(NULL, FALSE);
    self.timers = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    self.waiting = g_hash_table_new_full(g_int_hash, g_int_equal, NULL, waiting_free);
    mainloop_add_signal(SIGTERM, terminate);
    int rc = start(stand_alone);

    if (rc < 0) {
        clean_up();
        daemon_exit(daemon_start_status(rc));
    }
    log_notice("Pacemaker node attribute manager successfully started and accepting connections");
    g_main_loop_run(self.loop);
    log_info("Shutting down attribute manager");
    clean_up();
    daemon_exit(self.status);
}
