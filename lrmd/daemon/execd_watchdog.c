/* A remote node's part in watchdog fencing (controller.md §9.4). */
#include "config.h"
#include "lrmd/daemon/execd.h"

#include <time.h>

#include "lib/common/daemon/daemon.h"
#include "lib/common/log.h"
#include "lib/common/xml/message.h"
#include "lib/common/daemon/watchdog.h"
#include "lib/common/xml/xml.h"
#include "lib/services/systemd.h"
#include "stonithd/devices/self_fencing.h"

#define CHECK_INTERVAL_MS 1000U
#define MARGIN_MS 3000 /* of the cluster's wait: for the interval of the checks, and the reset itself */
#define START_POLLS 20U
#define START_POLL_US 100000U

static bool reported; /* the cluster was told that sbd runs here */
static bool checked, lacking, stopping;
static guint check_timer;
static long long longest_silence_ms;
static long long heard_ms, connected_ms; /* monotonic: when that was last true of the cluster */

/* systemd starts sbd at the same time as this daemon. It cannot be ordered before: its start is complete
 * only when it has found this daemon. */
static void await_sbd_once(void)
{
    static unsigned polls;

    for (; polls < START_POLLS && sbd_configured_ms() > 0 && sbd_pid() == 0; polls++) {
        g_usleep(START_POLL_US);
    }
    polls = START_POLLS;
}

void execd_report_sbd(xmlNode *reply)
{
    static long long sbd;

    await_sbd_once();
    /* check_sbd_runs() resets a node whose sbd has ended, so the cluster may go on counting on it */
    if (check_timer == 0 || sbd_timeout_ms() > 0) {
        sbd = sbd_timeout_ms();
    }
    reported = sbd > 0;
    checked = false;
    xml_set_int(reply, "lrmd_sbd_timeout", MIN(sbd, G_MAXINT));
    xml_set_bool(reply, "lrmd_sbd_disk", sbd_has_disk());
}

bool execd_lacks_sbd(void)
{
    return lacking;
}

void execd_expect_sbd_to_stop(void)
{
    stopping = true;
}

/* An upstream controller sends the timeout only when a client connects, which sbd does after its ping. */
bool execd_serves_sbd(bool connected)
{
    return check_timer != 0 || (connected && reported && !checked);
}

/* The cluster has said that it does not count on the watchdog. */
static bool is_released(void)
{
    return checked && check_timer == 0;
}

/* With a disk the watcher resets nothing, and lets the node survive the loss of that disk. */
bool execd_dismisses_sbd(void)
{
    return is_released() && !sbd_has_disk();
}

static bool has_resources(void)
{
    return lrmd_core_has_active(execd_core());
}

/* sbd watches the cluster only after pacemakerd has answered its ping. Upstream refuses that connection on a
 * remote node, where sbd then feeds the watchdog whatever happens to the cluster. A node whose sbd has lost
 * the CIB counts as shut down, and is not reset, if it is released or all its resources have stopped. */
void execd_answer_ping(ipc_client_t *client, uint32_t id, uint32_t flags, const xmlNode *request,
                       bool has_cib)
{
    bool down = !has_cib && (is_released() || !has_resources());

    if (g_strcmp0(xml_get(request, "crm_task"), "ping") != 0) {
        ipc_ack(client, id, flags, "ack", CRM_EX_INVALID_PARAM);
        return;
    }
    XML_AUTO xmlNode *data = xml_new("ping_response");

    xml_set(data, "crm_subsystem", xml_get(request, "crm_sys_to"));
    xml_set(data, "pacemakerd_state", down ? "shutdown_complete" : "running");
    xml_set_int(data, "crm-timestamp", time(NULL));
    xml_set(data, "result", "ok");

    XML_AUTO xmlNode *reply = message_reply(request, data);

    ipc_ack(client, id, flags, "ack", CRM_EX_INDETERMINATE);
    ipc_send_event(client, reply);
}

/* sbd begins to watch the cluster some seconds after each connection, when resources may run already. If the
 * connection breaks before that, sbd waits for ever. So this daemon resets the node, after sbd's timeout
 * without a connection, or after a silence that is nearly as long as the cluster's wait. That wait may have
 * begun together with the silence.
 *
 * A node without resources gives a silent connection up early. It then counts as shut down, before sbd resets
 * it for the lack of answers. */
static void check_connection(void)
{
    long long now_ms = g_get_monotonic_time() / 1000;
    long long silence_ms = execd_remote_watch(true, has_resources() ? longest_silence_ms : 0);

    if (silence_ms >= 0) {
        connected_ms = now_ms;
        heard_ms = now_ms - silence_ms;
    }
    bool is_alone = now_ms - connected_ms > MAX(sbd_timeout_ms(), CHECK_INTERVAL_MS) + CHECK_INTERVAL_MS / 2;

    if (has_resources() && (is_alone || now_ms - heard_ms > longest_silence_ms)) {
        node_reset("the loss of the cluster while it counts on this node's watchdog");
    }
}

/* Only on a node with sbd does the cluster need to know, so no other node asks systemd. */
bool execd_sbd_ends_with_machine(void)
{
    return reported && systemd_machine_is_stopping();
}

/* An sbd that is stopped disarms the watchdog. The cluster may already be waiting for this node to reset
 * itself, and cannot be told otherwise. When systemd stops both, this daemon may be the second to hear of
 * it. */
static gboolean check_sbd_runs(gpointer data)
{
    static bool missed_before;
    bool missed = !stopping && sbd_timeout_ms() == 0;

    if (missed && missed_before) {
        node_panic("the end of sbd while the cluster counts on its watchdog");
    }
    missed_before = missed;
    check_connection();
    return G_SOURCE_CONTINUE;
}

/* Resources that were left running would be started elsewhere by a cluster that counts on the watchdog. */
static void leave(long long sbd, long long timeout_ms)
{
    g_autofree char *problem = self_fencing_problem("This node", sbd, timeout_ms);

    if (lacking) {
        return;
    }
    lacking = true;
    log_crit("Shutting down: %s", problem);
    if (!execd_remote_shutdown()) {
        daemon_exit(CRM_EX_FATAL);
    }
}

void execd_check_watchdog(const xmlNode *request)
{
    const xmlNode *data = xml_first(xml_first(request, "lrmd_calldata"), NULL);
    long long timeout_ms = watchdog_timeout_parse(xml_get(data, "lrmd_watchdog"));
    long long sbd = sbd_timeout_ms();

    checked = true;
    if (timeout_ms == 0) {
        g_clear_handle_id(&check_timer, g_source_remove);
        (void)execd_remote_watch(false, 0);
        return;
    }
    long long wait_ms = timeout_ms > 0 ? timeout_ms : 2 * sbd;

    longest_silence_ms = MAX(MAX(wait_ms - MARGIN_MS, sbd), MARGIN_MS);
    if (check_timer == 0 && (reported || sbd > 0)) {
        check_timer = g_timeout_add(CHECK_INTERVAL_MS, check_sbd_runs, NULL);
        heard_ms = connected_ms = g_get_monotonic_time() / 1000;
    }
    if (!sbd_suits(sbd, timeout_ms)) {
        leave(sbd, timeout_ms);
    }
}
