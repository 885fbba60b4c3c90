/* The recorder subscribes to its node's scheduler, and sends what it gets to a process group that only
 * recorders join. No daemon reads that group, so neither they nor upstream's nodes see anything new. */
#include "config.h"
#include "tools/incidents/record.h"

#include <glib-unix.h>
#include <stdlib.h>
#include <string.h>

#include "analysis/reasons/reasons.h"
#include "corosync/cpg.h"
#include "lib/common/ipc/ipc.h"
#include "lib/common/xml/message.h"

#define GROUP "quorate-reasons-v8"
#define PART_BYTES (32UL * 1024) /* a message ends with the reason that reaches this size */
#define MAX_MESSAGE_BYTES (512UL * 1024)
#define MAX_WAITING 128u
#define PACE_MS 20 /* between two messages, which leaves the ring to the daemons */

static struct {
    void (*receive)(const xmlNode *decision);
    void (*again)(void);
    ipc_conn_t *scheduler;
    cpg_handle_t group;
    guint group_source; /* 0: not joined */
    guint pace;
    unsigned node_id;
    GQueue waiting; /* texts */
} self;

/* ---- the other recorders ---- */

static void delivered(cpg_handle_t handle, const struct cpg_name *group, uint32_t node_id, uint32_t pid,
                      void *text, size_t length)
{
    if (node_id != self.node_id && length <= MAX_MESSAGE_BYTES) {
        XML_AUTO xmlNode *decision = xml_parse_strict(text, length, NULL);

        if (decision != NULL) {
            self.receive(decision);
        }
    }
}

static gboolean group_ready(gint fd, GIOCondition condition, gpointer unused)
{
    if (cpg_dispatch(self.group, CS_DISPATCH_ALL) == CS_OK && condition == G_IO_IN) {
        return G_SOURCE_CONTINUE;
    }
    cpg_finalize(self.group);
    self.group_source = 0;
    self.again();
    return G_SOURCE_REMOVE;
}

static void join_group(void)
{
    static const struct cpg_name name = {.length = sizeof(GROUP) - 1, .value = GROUP};
    int fd = -1;

    if (cpg_initialize(&self.group, &(cpg_callbacks_t){.cpg_deliver_fn = delivered}) != CS_OK) {
        return;
    }
    if (cpg_local_get(self.group, &self.node_id) != CS_OK || cpg_fd_get(self.group, &fd) != CS_OK ||
        cpg_join(self.group, &name) != CS_OK) {
        cpg_finalize(self.group);
        return;
    }
    self.group_source = g_unix_fd_add(fd, G_IO_IN | G_IO_HUP | G_IO_ERR, group_ready, NULL);
}

static gboolean send_next(gpointer unused)
{
    char *text = g_queue_peek_head(&self.waiting);

    self.pace = 0;
    if (text == NULL || self.group_source == 0) {
        return G_SOURCE_REMOVE;
    }
    struct iovec message = {text, strlen(text)};

    if (message.iov_len > MAX_MESSAGE_BYTES ||
        cpg_mcast_joined(self.group, CPG_TYPE_AGREED, &message, 1) != CS_ERR_TRY_AGAIN) {
        free(g_queue_pop_head(&self.waiting));
        self.pace = g_timeout_add(PACE_MS, send_next, NULL);
    } else {
        self.again();
    }
    return G_SOURCE_REMOVE;
}

/* Returns the first reason that is left, or NULL. */
static const xmlNode *queue_part(const xmlNode *reason)
{
    XML_AUTO xmlNode *part = xml_new("decision");

    xml_copy_attrs(part, reason->parent);
    for (size_t bytes = 0; reason != NULL && bytes < PART_BYTES; reason = xml_next(reason, NULL)) {
        xml_add_copy(part, reason);
        for (const xmlAttr *a = reason->properties; a != NULL; a = a->next) {
            bytes += strlen(xml_attr_value(a));
        }
    }
    if (self.waiting.length == MAX_WAITING) {
        free(g_queue_pop_head(&self.waiting));
    }
    g_queue_push_tail(&self.waiting, xml_text(part));
    return reason;
}

/* ---- the scheduler ---- */

static void decided(ipc_conn_t *conn, xmlNode *decision, void *unused)
{
    for (const xmlNode *reason = xml_first(decision, NULL); reason != NULL;) {
        reason = queue_part(reason);
    }
    if (self.pace == 0) {
        send_next(NULL);
    }
    self.receive(decision);
}

static void closed(ipc_conn_t *conn, void *unused)
{
    self.again();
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

void relay_tick(void (*receive)(const xmlNode *decision), void (*again)(void))
{
    self.again = again;
    self.receive = receive;
    if (self.group_source == 0) {
        join_group();
    }
    if (self.scheduler == NULL || !ipc_conn_alive(self.scheduler)) {
        subscribe();
    }
    if (self.group_source == 0 || self.scheduler == NULL) {
        again();
    }
    if (self.pace == 0) {
        send_next(NULL);
    }
}
