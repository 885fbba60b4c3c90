/* The fencer: a shell around the real one, as stonithd/daemon is. Its agents are in fence_agents.c. */
#include "tests/sim/cluster/fencing.h"

#include <errno.h>
#include "cib/cib_client.h"
#include "lib/common/results.h"
#include "lib/common/text.h"
#include "lib/common/xml/message.h"
#include "stonithd/devices/cib_devices.h"
#include "stonithd/devices/self_fencing.h"
#include "stonithd/fencer/fencer_internal.h"
#include "tests/sim/cluster/recorders.h"

#define RETRY_US (500 * SIM_MS)
#define METADATA_US (20 * SIM_MS)
#define CIB_TRIES 20U
#define QUERY_TIMEOUT_S 120U

struct fenced_shell {
    fencer_t *fencer; /* NULL until the daemon has joined its group */
    xmlNode *cib;
    unsigned tries;
    bool querying, again; /* a query is under way; the CIB has changed since */
    unsigned rounds_done; /* of await_cib(), which still wait for that query */
    GQueue overtaking;    /* xmlNode: requests to fence that have come during a pause */
};

static struct host *host_of(void *daemon)
{
    return ((struct daemon *)daemon)->host;
}

static fencer_t *fencer_of(void *daemon)
{
    return host_of(daemon)->fenced->fencer;
}

static void free_tree(gpointer data)
{
    xml_free(data);
}

/* ---- clients ---- */

static char *client_name(const struct daemon *client)
{
    return g_strdup_printf("pacemaker-%s.%d", part_name((int)client->part), (int)client->pid);
}

/* It stands for a connection: no other node has it, and a client that outlives a fencer has another one with
 * the next. */
static char *id_of_client(const struct daemon *client)
{
    pid_t later = MAX(client->host->daemon[FENCED].pid, client->pid);
    g_autofree char *name = client_name(client);

    return g_strdup_printf("%s.%d@%s", name, (int)later, client->host->name);
}

static bool is_client(const struct daemon *client, const char *id)
{
    g_autofree char *own = id_of_client(client);

    return client->running && same_text(own, id);
}

static void controller_hears(void *owner, void *data)
{
    controld_fence_message(owner, data);
}

static void executor_hears(void *owner, void *data)
{
    execd_fence_reply(owner, data);
}

/* The controller does not look at the answer to its one synchronous call. */
static void reply(void *arg, const char *client_id, unsigned options, const xmlNode *msg)
{
    struct daemon *d = arg, *controld = daemon_of(d->host, CONTROLD), *execd = daemon_of(d->host, EXECD);

    if (!d->running) {
        return;
    }
    if (is_client(execd, client_id)) {
        daemon_task(execd, 0, executor_hears, xml_copy(msg), free_tree);
    } else if (is_client(controld, client_id) && (options & ST_OPT_SYNC_CALL) == 0) {
        daemon_post(controld, FENCED, controller_hears, xml_copy(msg), free_tree);
    }
}

static void notify(void *arg, const char *type, const xmlNode *msg)
{
    struct daemon *d = arg, *controld = daemon_of(d->host, CONTROLD);
    bool of_devices = same_text(type, ST_NOTIFY_DEVICE_REGISTER) || same_text(type, ST_NOTIFY_DEVICE_REMOVE);

    recorders_see_fencer(d->host);
    if (same_text(type, ST_NOTIFY_FENCE)) {
        reports_check(d->host, msg);
    }
    if (d->running && controld->running && !of_devices) {
        daemon_post(controld, FENCED, controller_hears, xml_copy(msg), free_tree);
    }
}

xmlNode *fenced_command(int call, const char *op, unsigned options, unsigned timeout_s, const xmlNode *data)
{
    xmlNode *msg = xml_new("stonith_command");

    xml_set(msg, "__name__", "stonith_command");
    xml_set(msg, "t", "stonith-ng");
    xml_set(msg, "st_op", op);
    xml_set_int(msg, "st_callid", call);
    xml_set_int(msg, "st_callopt", options);
    xml_set_int(msg, "st_timeout", timeout_s);
    xml_set(msg, "st_delay", xml_get(data, "st_delay"));
    if (data != NULL) {
        message_add_child(msg, "st_calldata", data);
    }
    return msg;
}

static void take_request(void *owner, void *data)
{
    g_autoptr(fence_message_t) request = fence_message_read(data, SENT_BY_CLIENT, NULL);

    fencer_on_request(fencer_of(owner), request, true);
}

/* The daemon serves its clients before its peers. */
static void take_overtaking(void *owner, void *data)
{
    GQueue *requests = &host_of(owner)->fenced->overtaking;

    while (!g_queue_is_empty(requests)) {
        XML_AUTO xmlNode *request = g_queue_pop_head(requests);

        take_request(owner, request);
    }
}

int fenced_call(struct host *h, int client, xmlNode *request)
{
    struct daemon *d = daemon_of(h, FENCED);

    if (!d->serving) {
        xml_free(request);
        return -ENOTCONN;
    }
    g_autofree char *name = client == TOOL ? g_strdup_printf("stonith_admin.%u", ++h->cluster->next_tool)
                                           : client_name(&h->daemon[client]);
    g_autofree char *id = client == TOOL ? g_strdup(name) : id_of_client(&h->daemon[client]);

    xml_set(request, "st_clientid", id);
    xml_set(request, "st_clientname", name);
    if (client == EXECD) { /* it has waited for the channel already */
        daemon_task(d, 0, take_request, request, free_tree);
    } else if (d->paused_until != 0 && same_text(xml_get(request, "st_op"), "st_fence")) {
        g_queue_push_tail(&h->fenced->overtaking, request);
        daemon_post(d, client, take_overtaking, NULL, NULL);
    } else {
        daemon_post(d, client, take_request, request, free_tree);
    }
    return 0;
}

GPtrArray *fenced_history(struct host *h)
{
    if (!daemon_of(h, FENCED)->serving) {
        return NULL;
    }
    return fencing_history_list(h->fenced->fencer->core, NULL); /* a record begins with its event */
}

/* ---- peers ---- */

static void send_to_peer(void *arg, const char *node, const xmlNode *msg)
{
    struct daemon *d = arg;

    if (d->running) {
        reports_see_message(d->host, msg);
        group_send(d, node, CMSG_STONITH_NG, msg);
    }
}

void fenced_message(struct daemon *d, peer_t *from, xmlNode *msg)
{
    if (fencer_of(d) != NULL) {
        take_overtaking(d, NULL);
        fencer_on_message(fencer_of(d), from, msg);
    }
}

/* In its first ring, only the fencer's own host is new. */
static void note_returns(struct host *h, const GArray *ring)
{
    GHashTable *former = h->fenced->fencer->ring;

    if (g_hash_table_size(former) == 0) {
        fence_target_returns(h);
        return;
    }
    for (guint i = 0; i < ring->len; i++) {
        uint32_t id = g_array_index(ring, uint32_t, i);

        if (!g_hash_table_contains(former, GUINT_TO_POINTER(id))) {
            fence_target_returns(&h->cluster->host[id - 1]);
        }
    }
}

void fenced_take_ring(void *daemon, void *ids)
{
    const GArray *ring = ids;
    const char *names[SIM_MAX_NODES];

    for (guint i = 0; i < ring->len; i++) {
        names[i] = host_of(daemon)->cluster->host[g_array_index(ring, uint32_t, i) - 1].name;
    }
    if (fencer_of(daemon) != NULL) {
        note_returns(host_of(daemon), ring);
        fencer_on_ring(fencer_of(daemon), (const uint32_t *)(const void *)ring->data, names, ring->len);
    }
}

static bool runs_pacemaker(void *arg, uint32_t id)
{
    return daemon_of(&host_of(arg)->cluster->host[id - 1], BASED)->connected;
}

static void on_peer_changed(peers_t *peers, enum peer_change what, peer_t *peer, enum peer_state old_state,
                            uint32_t old_processes, void *arg)
{
    if (fencer_of(arg) != NULL) {
        fencer_on_peer_change(fencer_of(arg), what, peer, old_processes);
    }
}

/* ---- time and chance ---- */

static void fire(void *owner, void *timer)
{
    fencer_on_timer(timer);
}

static uint64_t arm(void *arg, fencer_timer_t *timer, unsigned seconds)
{
    return daemon_task(arg, seconds * SIM_SECOND, fire, timer, NULL);
}

static void disarm(void *arg, uint64_t handle)
{
    task_cancel(handle);
}

static int64_t wall_us(void *arg)
{
    return host_wall(host_of(arg)) * G_USEC_PER_SEC + (int64_t)(host_of(arg)->cluster->sim->now % SIM_SECOND);
}

static int64_t monotonic_us(void *arg)
{
    return host_mono_ms(host_of(arg)) * 1000;
}

static void new_uuid(void *arg, char out[37])
{
    struct host *h = host_of(arg);

    snprintf(out, 37, "%08u-0000-4000-8000-%012x", ++h->cluster->next_uuid, h->index);
    reports_operation_begins(h->cluster, out);
}

static unsigned random_below(void *arg, unsigned limit)
{
    return (unsigned)draw_below(host_of(arg)->cluster, STREAM_SWITCH, limit);
}

/* ---- agents and sbd ---- */

static bool agent_exists(void *arg, const char *agent)
{
    return true;
}

static void metadata_is_read(void *owner, void *agent)
{
    fencer_on_metadata(fencer_of(owner), agent, fence_agent_describe(agent), 0);
}

static bool read_metadata(void *arg, const char *agent, unsigned timeout_s)
{
    daemon_task(arg, METADATA_US, metadata_is_read, g_strdup(agent), g_free);
    return true;
}

static bool run_agent(void *arg, const fencer_run_t *run, fence_result_t *failure)
{
    fence_agent_run(arg, run);
    return true;
}

void fenced_agent_ended(struct daemon *d, unsigned run_id, const proc_result_t *end)
{
    fencer_on_agent_end(fencer_of(d), run_id, 0, end);
}

static long long own_sbd_ms(void *arg)
{
    return host_of(arg)->sbd.timeout_s * 1000LL;
}

static void reset_now(void *owner, void *data)
{
    sbd_reset(owner);
}

static void reset_self(void *arg)
{
    host_task(host_of(arg), 0, reset_now, NULL, NULL);
}

static const char *boot_id(void *arg)
{
    static char id[16];

    snprintf(id, sizeof id, "%u", host_of(arg)->boot);
    return host_is_upstream(host_of(arg)) ? NULL : id;
}

/* ---- the CIB ---- */

/* An upstream fencer knows neither the records of sbd nor the new name of the watchdog's option. */
static void hide_from_upstream(xmlNode *parent)
{
    for (xmlNode *child = xml_first(parent, NULL), *next; child != NULL; child = next) {
        const char *name = xml_get(child, "name");

        next = xml_next(child, NULL);
        if (same_text(name, SBD_ATTRIBUTE) || same_text(name, "fencing-watchdog-timeout")) {
            xml_free(child);
        } else {
            hide_from_upstream(child);
        }
    }
}

static void report_rounds(struct fenced_shell *f)
{
    while (!f->querying && f->rounds_done > 0) {
        f->rounds_done--;
        fencer_on_cib_current(f->fencer);
    }
}

static void fetch(struct daemon *d);

static void fetched(struct daemon *d, int call, int rc, const xmlNode *output, void *arg)
{
    struct fenced_shell *f = d->host->fenced;

    f->querying = false;
    if (rc == 0 && output != NULL) {
        xml_free(f->cib);
        f->cib = message_passed(output);
        xml_free(xml_first(f->cib, "status"));
        if (host_is_upstream(d->host)) {
            hide_from_upstream(f->cib);
        }
        fencer_configure(f->fencer, f->cib, (struct iso_now){.epoch = host_wall(d->host)});
    } else if (f->cib == NULL) {
        daemon_exit_soon(d, CRM_EX_OK);
    }
    if (f->again) {
        fetch(d);
    }
    report_rounds(f);
}

static void fetch(struct daemon *d)
{
    struct fenced_shell *f = d->host->fenced;

    f->again = f->querying;
    if (!f->querying) {
        f->querying = based_call(d, CIB_OP_QUERY, NULL, NULL, NULL, CIB_OPT_SCOPE_LOCAL, QUERY_TIMEOUT_S,
                                 fetched, NULL, NULL) > 0;
    }
}

void fenced_cib_notify(struct daemon *d, const char *type, const xmlNode *message)
{
    const xmlNode *patch = xml_first(xml_first(message, "cib_update_result"), NULL);

    if (strcmp(type, CIB_NOTIFY_DIFF) == 0 && d->serving && patch != NULL &&
        xml_int_or(message, "cib_rc", 0) >= 0 && cib_patch_matters(patch)) {
        fetch(d);
    }
}

static void round_is_done(struct daemon *d, int call, int rc, const xmlNode *output, void *arg)
{
    d->host->fenced->rounds_done++;
    report_rounds(d->host->fenced);
}

static bool await_cib(void *arg)
{
    XML_AUTO xmlNode *nothing = xml_new("status");

    if (host_of(arg)->fenced->cib == NULL) {
        fetch(arg); /* the daemon has asked for it before it reads a message */
    }
    return based_call(arg, CIB_OP_MODIFY, NULL, "status", nothing, CIB_OPT_QUORUM_OVERRIDE, QUERY_TIMEOUT_S,
                      round_is_done, NULL, NULL) > 0;
}

static void connect_cib(void *owner, void *data)
{
    struct daemon *d = owner;

    if (daemon_of(d->host, BASED)->serving) {
        fetch(d);
    } else if (++d->host->fenced->tries < CIB_TRIES) {
        daemon_task(d, RETRY_US, connect_cib, NULL, NULL);
    } else {
        daemon_exit_soon(d, CRM_EX_OK);
    }
}

/* ---- start and end ---- */

static const fencer_effects_t effects = {
    .send = send_to_peer,
    .reply = reply,
    .notify = notify,
    .arm = arm,
    .disarm = disarm,
    .wall_us = wall_us,
    .monotonic_us = monotonic_us,
    .uuid = new_uuid,
    .random_below = random_below,
    .agent_exists = agent_exists,
    .read_metadata = read_metadata,
    .run_agent = run_agent,
    .await_cib = await_cib,
    .own_sbd_ms = own_sbd_ms,
    .reset_self = reset_self,
    .boot_id = boot_id,
    .runs_pacemaker = runs_pacemaker,
};

static void begin(void *owner, void *data)
{
    struct daemon *d = owner;

    if (!group_ready(d->host) || !group_join(d, true)) {
        daemon_task(d, RETRY_US, begin, NULL, NULL);
        return;
    }
    d->host->fenced->fencer = fencer_new(d->host->name, (int)d->pid, d->peers, &effects, d);
    fencer_expect_configuration(d->host->fenced->fencer);
    daemon_serves(d);
    connect_cib(d, NULL);
}

void fenced_start(struct daemon *d)
{
    d->host->fenced = g_new0(struct fenced_shell, 1);
    d->peers = peers_new(true, NULL);
    peers_on_change(d->peers, on_peer_changed, d);
    daemon_task(d, SIM_MS, begin, NULL, NULL);
}

void fenced_stop(struct daemon *d)
{
    struct fenced_shell *f = d->host->fenced;

    if (f->fencer != NULL) {
        fencer_free(f->fencer);
        f->fencer = NULL;
    }
    g_queue_clear_full(&f->overtaking, free_tree);
    xml_free(f->cib);
    peers_free(d->peers);
    d->peers = NULL;
    g_free(f);
    d->host->fenced = NULL;
}
