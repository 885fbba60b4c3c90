/* Messages in XML over corosync's process groups (alert_group.h). */
#include "config.h"
#include "tools/alerts/alert_group.h"

#include <glib-unix.h>
#include <stdlib.h>
#include <string.h>

#include "corosync/cpg.h"
#include "lib/common/xml/xml.h"

#define GROUP "quorate-alerts-v1"
constexpr size_t MESSAGE_MAX = 1024UL * 1024;
constexpr unsigned PACE_MS = 20; /* between two messages, which leaves the ring to the daemons */

static struct {
    const struct alert_group_ops *ops;
    cpg_handle_t handle;
    guint source, pace; /* source 0: not joined */
    GQueue waiting;     /* texts */
} self;

static void delivered(cpg_handle_t, const struct cpg_name *, uint32_t node, uint32_t pid, void *text,
                      size_t length)
{
    XML_AUTO xmlNode *message = length <= MESSAGE_MAX ? xml_parse_strict(text, length, nullptr) : nullptr;

    if (message != nullptr) {
        self.ops->receive(message, node, pid);
    }
}

static void changed(cpg_handle_t, const struct cpg_name *, const struct cpg_address *, size_t,
                    const struct cpg_address *left, size_t n_left, const struct cpg_address *joined,
                    size_t n_joined)
{
    for (size_t i = 0; self.ops->left != nullptr && i < n_left; i++) {
        self.ops->left(left[i].nodeid, left[i].pid);
    }
    for (size_t i = 0; self.ops->joined != nullptr && i < n_joined; i++) {
        self.ops->joined(joined[i].nodeid);
    }
}

static gboolean ready(gint, GIOCondition condition, gpointer)
{
    if (cpg_dispatch(self.handle, CS_DISPATCH_ALL) != CS_OK || condition != G_IO_IN) {
        alert_group_leave();
        if (self.ops->lost != nullptr) {
            self.ops->lost();
        }
    }
    return G_SOURCE_CONTINUE;
}

uint32_t alert_group_join(const struct alert_group_ops *ops)
{
    static const struct cpg_name name = {.length = sizeof(GROUP) - 1, .value = GROUP};
    unsigned node = 0;
    int fd = -1;

    if (cpg_initialize(&self.handle, &(cpg_callbacks_t){delivered, changed}) != CS_OK) {
        return 0;
    }
    if (cpg_local_get(self.handle, &node) != CS_OK || cpg_fd_get(self.handle, &fd) != CS_OK ||
        cpg_join(self.handle, &name) != CS_OK) {
        cpg_finalize(self.handle);
        return 0;
    }
    self.ops = ops;
    self.source = g_unix_fd_add(fd, G_IO_IN | G_IO_HUP | G_IO_ERR, ready, nullptr);
    return node;
}

void alert_group_leave(void)
{
    if (self.source != 0) {
        g_clear_handle_id(&self.source, g_source_remove);
        g_clear_handle_id(&self.pace, g_source_remove);
        g_queue_clear_full(&self.waiting, free);
        cpg_finalize(self.handle);
    }
}

static gboolean send_next(gpointer)
{
    char *text = g_queue_peek_head(&self.waiting);

    if (text == nullptr) {
        self.pace = 0;
        return G_SOURCE_REMOVE;
    }
    if (cpg_mcast_joined(self.handle, CPG_TYPE_AGREED, &(struct iovec){text, strlen(text)}, 1) !=
        CS_ERR_TRY_AGAIN) {
        free(g_queue_pop_head(&self.waiting));
    }
    return G_SOURCE_CONTINUE;
}

void alert_group_send(xmlNode *message)
{
    if (self.source != 0) {
        g_queue_push_tail(&self.waiting, xml_text(message));
        self.pace = self.pace != 0 ? self.pace : g_timeout_add(PACE_MS, send_next, nullptr);
    }
    xml_free(message);
}

bool alert_group_is_busy(void)
{
    return self.waiting.length > 0;
}
