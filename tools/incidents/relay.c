/* The process group that only recorders join, and the subscription to this node's scheduler (record.h). No
 * daemon reads that group, so neither they nor upstream's nodes see anything new. */
#include "config.h"
#include "tools/incidents/record.h"

#include <glib-unix.h>

#include "analysis/reasons/reasons.h"
#include "corosync/cpg.h"
#include "lib/common/ipc/ipc.h"
#include "lib/common/xml/message.h"

#define PACE_MS 20 /* between two messages, which leaves the ring to the daemons */
#define LAST_MESSAGES 8

static struct {
    const struct relay_ops *ops;
    ipc_conn_t *scheduler;
    cpg_handle_t group;
    guint group_source; /* 0: not joined */
    guint pace;
    GArray *ring;     /* its node IDs */
    GString *refused; /* the message that corosync has not taken yet, or NULL */
} self;

/* ---- the other recorders ---- */

static void delivered(cpg_handle_t handle, const struct cpg_name *group, uint32_t node_id, uint32_t pid,
                      void *bytes, size_t length)
{
    self.ops->message(node_id, bytes, length);
}

static void group_changed(cpg_handle_t handle, const struct cpg_name *group,
                          const struct cpg_address *members, size_t count, const struct cpg_address *left,
                          size_t n_left, const struct cpg_address *joined, size_t n_joined)
{
    g_autofree uint32_t *ids = g_new(uint32_t, count);

    for (size_t i = 0; i < count; i++) {
        ids[i] = members[i].nodeid;
    }
    /* a node that restarts at once can leave and join in one change of the ring, which is reported next */
    for (size_t i = 0; i < n_left && self.ring != NULL; i++) {
        g_autoptr(GArray) others = g_array_new(FALSE, FALSE, sizeof(uint32_t));

        for (unsigned k = 0; left[i].reason == CPG_REASON_NODEDOWN && k < self.ring->len; k++) {
            g_array_append_vals(others, &g_array_index(self.ring, uint32_t, k),
                                g_array_index(self.ring, uint32_t, k) != left[i].nodeid);
        }
        if (others->len > 0) {
            self.ops->ring((const void *)others->data, others->len);
            g_array_unref(self.ring);
            self.ring = g_steal_pointer(&others);
        }
    }
    self.ops->recorders(ids, count);
}

static void ring_changed(cpg_handle_t handle, struct cpg_ring_id ring, uint32_t count, const uint32_t *ids)
{
    g_clear_pointer(&self.ring, g_array_unref);
    self.ring = g_array_append_vals(g_array_new(FALSE, FALSE, sizeof(uint32_t)), ids, count);
    self.ops->ring(ids, count);
}

static void close_group(void)
{
    if (self.group_source != 0) {
        g_clear_handle_id(&self.group_source, g_source_remove);
        cpg_finalize(self.group);
        self.ops->recorders(NULL, 0);
    }
}

void relay_dispatch(void)
{
    if (self.group_source != 0 && cpg_dispatch(self.group, CS_DISPATCH_ALL) != CS_OK) {
        close_group();
        self.ops->again();
    }
}

static gboolean group_ready(gint fd, GIOCondition condition, gpointer unused)
{
    relay_dispatch();
    if (condition != G_IO_IN) {
        close_group();
        self.ops->again();
    }
    return G_SOURCE_CONTINUE;
}

static void join_group(const char *group)
{
    cpg_model_v1_data_t model = {CPG_MODEL_V1, delivered, group_changed, ring_changed,
                                 CPG_MODEL_V1_DELIVER_INITIAL_TOTEM_CONF};
    struct cpg_name name = {};
    int fd = -1;

    name.length = (uint32_t)g_strlcpy(name.value, group, sizeof(name.value));
    if (cpg_model_initialize(&self.group, CPG_MODEL_V1, (cpg_model_data_t *)&model, NULL) != CS_OK) {
        return;
    }
    if (cpg_fd_get(self.group, &fd) != CS_OK || cpg_join(self.group, &name) != CS_OK) {
        cpg_finalize(self.group);
        return;
    }
    self.group_source = g_unix_fd_add(fd, G_IO_IN | G_IO_HUP | G_IO_ERR, group_ready, NULL);
}

/* Whether there was a message. */
static bool send_one(void)
{
    if (self.group_source == 0 || (self.refused == NULL && (self.refused = self.ops->next()) == NULL)) {
        return false;
    }
    struct iovec message = {self.refused->str, self.refused->len};

    if (cpg_mcast_joined(self.group, CPG_TYPE_AGREED, &message, 1) != CS_ERR_TRY_AGAIN) {
        g_string_free(g_steal_pointer(&self.refused), TRUE);
    }
    return true;
}

static gboolean send_next(gpointer unused)
{
    self.pace = send_one() ? g_timeout_add(PACE_MS, send_next, NULL) : 0;
    return G_SOURCE_REMOVE;
}

void relay_wake(void)
{
    if (self.pace == 0) {
        self.pace = g_timeout_add(0, send_next, NULL);
    }
}

void relay_leave(void)
{
    for (unsigned sent = 0; sent < LAST_MESSAGES && send_one();) {
        sent++;
    }
    close_group();
}

/* ---- the scheduler ---- */

static void decided(ipc_conn_t *conn, xmlNode *decision, void *unused)
{
    self.ops->decision(decision);
}

static void closed(ipc_conn_t *conn, void *unused)
{
    self.ops->again();
}

static void subscribe(void)
{
    static const ipc_conn_ops_t ops = {.event = decided, .closed = closed};
    XML_AUTO xmlNode *request =
        message_request(REASONS_REQUEST, NULL, NULL, SYS_PENGINE, "crm_incidents", NULL);
    int rc = 0;

    if (self.scheduler != NULL) {
        ipc_disconnect(self.scheduler);
    }
    self.scheduler = ipc_open(SYS_PENGINE, &ops, NULL, &rc);
    if (self.scheduler != NULL && ipc_send(self.scheduler, request, 0) != 0) {
        ipc_disconnect(self.scheduler);
        self.scheduler = NULL;
    }
}

void relay_connect(const struct relay_ops *ops, const char *group)
{
    self.ops = ops;
    if (self.group_source == 0) {
        join_group(group);
    }
    if (self.scheduler == NULL || !ipc_conn_alive(self.scheduler)) {
        subscribe();
    }
    if (self.group_source == 0 || self.scheduler == NULL) {
        ops->again();
    }
}
