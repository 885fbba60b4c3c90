/* The fencer as client of the CIB: keeps a copy without the status, and devices and topology as it says
 * (fencer.md §4.5).
 *
 * A change that may matter makes us fetch the CIB anew rather than patch our copy: such changes are rare, and
 * a fetched copy cannot be wrong. */
#include "config.h"
#include "stonithd/daemon/fenced.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "cib/cib_client.h"
#include "pacemaker/common/daemon/daemon.h"
#include "pacemaker/common/log.h"
#include "pacemaker/common/results.h"
#include "pacemaker/common/score.h"
#include "pacemaker/common/xml/xml.h"
#include "pacemaker/services/fence_agents.h"
#include "stonithd/devices/cib_devices.h"
#include "stonithd/devices/self_fencing.h"

#define CONNECT_ATTEMPTS 240u           /* two minutes, as the attribute manager waits */
#define PAUSE_MS 500u
#define QUERY_TIMEOUT_S 120u

static cib_t *cib;
static bool querying, again;             /* a query is under way; the CIB has changed since */

/* ---- what follows from a new CIB ---- */

static void update_watchdog(void)
{
    long long ms = watchdog_timeout_of(fenced.cib);

    if (ms != fenced.watchdog_ms) {
        if (ms < 0) {
            log_notice("New watchdog timeout: twice the SBD_WATCHDOG_TIMEOUT of the target");
        } else {
            log_notice("New watchdog timeout %llds (was %llds)", ms / 1000, fenced.watchdog_ms / 1000);
        }
        fenced.watchdog_ms = ms;
        if (ms == 0) {
            g_ptr_array_set_size(fenced.watchdog_targets, 0);
            devices_remove(WATCHDOG_DEVICE, true);
        }
    }
}

static void add_device(device_t *device, const char *node, void *arg)
{
    bool *has_watchdog = arg;

    if (strcmp(device->id, WATCHDOG_DEVICE) == 0) {
        *has_watchdog = true;
        if (fenced.watchdog_ms == 0) {
            device_free(device);
            return;
        }
    }
    if (!fence_agent_exists(device->agent)) {
        g_free(device->name_space);
        device->name_space = NULL;
    }
    devices_add(device, true);
}

static struct iso_now current_time(void)
{
    time_t now = time(NULL);
    struct tm local;

    localtime_r(&now, &local);
    return (struct iso_now){.epoch = now, .offset = (int32_t)local.tm_gmtoff};
}

/* The device that stands for every node's watchdog, when none is configured. */
static void add_implicit_watchdog(void)
{
    GHashTable *params = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);

    g_hash_table_insert(params, g_strdup("pcmk_host_list"), g_strdup(fenced.own_name));
    device_t *device = device_new(WATCHDOG_DEVICE, FENCE_WATCHDOG_AGENT, "internal", params, false);
    devices_add(device, true);
    g_ptr_array_set_size(fenced.watchdog_targets, 0);    /* every node */
}

static void add_devices(void)
{
    bool has_watchdog = false;

    cib_devices(fenced.cib, fenced.own_name, current_time(), add_device, &has_watchdog);
    if (!has_watchdog && fenced.watchdog_ms != 0) {
        add_implicit_watchdog();
    }
}

static void notify_level(const char *desc, const fence_result_t *result)
{
    XML_AUTO xmlNode *data = xml_new(ST_NOTIFY_LEVEL_ADD);

    xml_set(data, "st_device_id", desc);
    xml_set_int(data, "st_active", topology_size(fencing_topology(fenced.core)));
    fenced_notify(ST_NOTIFY_LEVEL_ADD, result, data);
}

static void update_topology(void)
{
    topology_t *topology = fencing_topology(fenced.core);

    topology_clear(topology);
    xml_foreach (level, cib_section(fenced.cib, "fencing-topology"), "fencing-level") {
        fence_result_t result = {0};
        char *desc = NULL;

        topology_add(topology, level, &result, &desc);
        notify_level(desc, &result);
        fence_result_clear(&result);
        g_free(desc);
    }
}

bool fenced_node_has_attribute(const char *node, const char *attribute, const char *value)
{
    return fenced.cib != NULL && cib_node_has_attribute(fenced.cib, node, attribute, value);
}

/* ---- fetching ---- */

/* *last is the section's text at the last call. */
static bool section_changed(const char *name, char **last)
{
    const xmlNode *section = cib_section(fenced.cib, name);
    char *text = section != NULL ? xml_text(section) : NULL;
    bool changed = g_strcmp0(text, *last) != 0;

    free(*last);
    *last = text;
    return changed;
}

/* Upstream's fencer keeps its devices when only an option, a default or a node attribute changes, so a
 * cluster can still fence after symmetric-cluster=false, for example. */
static void update_devices(void)
{
    static char *last_resources, *last_constraints;
    bool new_resources = section_changed("resources", &last_resources);
    bool new_constraints = section_changed("constraints", &last_constraints);

    if (!new_resources && !new_constraints) {
        add_devices();
        return;
    }
    devices_begin_cib_update();
    add_devices();
    devices_end_cib_update();
}

static char *last_topology;

static void fetch(void);

/* A request that waits for the present configuration. */
typedef struct {
    xmlNode *request;
    void (*handle)(const xmlNode *request);
} waiter_t;

static GQueue waiters = G_QUEUE_INIT;

static void waiter_free(void *data)
{
    waiter_t *waiter = data;

    xml_free(waiter->request);
    g_free(waiter);
}

static void serve_waiters(void)
{
    while (!querying && !g_queue_is_empty(&waiters)) {
        waiter_t *waiter = g_queue_pop_head(&waiters);

        waiter->handle(waiter->request);
        waiter_free(waiter);
    }
}

static xmlNode *next_root;      /* without children; its configuration is asked for next */

static void on_root_fetched(cib_t *client, int call_id, int rc, xmlNode *output, void *arg)
{
    xml_free(next_root);
    next_root = rc >= 0 && output != NULL ? xml_copy(output) : NULL;
}

static void on_fetched(cib_t *client, int call_id, int rc, xmlNode *output, void *arg)
{
    querying = false;
    if (rc < 0 || output == NULL || next_root == NULL) {
        log_err("Cannot read the CIB: %s", pcmk_strerror(rc));
    } else {
        xml_free(fenced.cib);
        fenced.cib = g_steal_pointer(&next_root);
        xml_add_copy(fenced.cib, output);
        update_watchdog();
        if (section_changed("fencing-topology", &last_topology)) {
            update_topology();
        }
        update_devices();
    }
    if (again) {
        fetch();
    }
    serve_waiters();
}

static void fetch(void)
{
    again = querying;
    if (querying) {
        return;
    }
    int rc = cib_send(cib, CIB_OP_QUERY, NULL, NULL, NULL, CIB_OPT_SCOPE_LOCAL | CIB_OPT_NO_CHILDREN,
                      QUERY_TIMEOUT_S, on_root_fetched, NULL, NULL);

    if (rc >= 0) {      /* the status is most of the CIB, and of no concern here */
        rc = cib_send(cib, CIB_OP_QUERY, NULL, "configuration", NULL, CIB_OPT_SCOPE_LOCAL, QUERY_TIMEOUT_S,
                      on_fetched, NULL, NULL);
    }
    if (rc < 0) {
        log_err("Cannot ask for the CIB: %s", pcmk_strerror(rc));
    } else {
        querying = true;
    }
}

static void on_change(cib_t *client, const char *event, xmlNode *msg, void *arg)
{
    int rc = 0;
    const xmlNode *patch = cib_notify_patch(msg, &rc);

    if (rc >= 0 && cib_patch_matters(patch)) {
        fetch();
    }
}

static void on_round_done(cib_t *client, int call_id, int rc, xmlNode *output, void *arg)
{
    waiter_t *waiter = arg;

    g_queue_push_tail(&waiters, g_memdup2(waiter, sizeof *waiter));
    waiter->request = NULL;
    serve_waiters();
}

/* A change of nothing goes round the ring: when it is back, we have been told of all earlier ones. */
void fenced_cib_when_current(const xmlNode *request, void (*handle)(const xmlNode *request))
{
    XML_AUTO xmlNode *nothing = xml_new("status");
    waiter_t waiter = {.handle = handle};

    if (cib != NULL) {
        waiter.request = xml_copy(request);
        if (cib_send(cib, CIB_OP_MODIFY, NULL, "status", nothing, CIB_OPT_QUORUM_OVERRIDE, QUERY_TIMEOUT_S,
                     on_round_done, g_memdup2(&waiter, sizeof waiter), waiter_free) >= 0) {
            return;
        }
    }
    handle(request);
}

static void on_lost(cib_t *client, void *arg)
{
    if (!fenced.stopping) {
        log_ipc_lost("cib_rw");
        log_crit("Lost connection to the CIB manager, shutting down");
        fenced_quit(CRM_EX_OK);
    }
}

int fenced_cib_start(void)
{
    int rc = -ENOTCONN;

    cib = cib_new_daemon();
    for (unsigned i = 0; rc < 0 && i < CONNECT_ATTEMPTS && mainloop_pause(i > 0 ? PAUSE_MS : 0); i++) {
        rc = cib_connect(cib, "stonithd", CIB_CHANNEL_RW);
    }
    if (rc >= 0) {
        rc = cib_attach(cib);
    }
    if (rc >= 0) {
        cib_only_configuration(cib);
        rc = cib_subscribe(cib, CIB_NOTIFY_DIFF, on_change, NULL);
    }
    if (rc < 0) {
        log_err("Could not connect to the CIB manager: %s", pcmk_strerror(rc));
        return rc;
    }
    cib_on_lost(cib, on_lost, NULL);
    fetch();
    return 0;
}

void fenced_cib_stop(void)
{
    cib_free(cib);
    cib = NULL;
    g_queue_clear_full(&waiters, waiter_free);
    xml_free(fenced.cib);
    fenced.cib = NULL;
    xml_free(next_root);
    next_root = NULL;
    free(last_topology);
    last_topology = NULL;
}
