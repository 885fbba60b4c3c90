/* The connection to a process group, and the pace of its messages (process_group.h). */
#include "config.h"
#include "tools/alerts/process_group.h"

#include <glib-unix.h>

#include "lib/common/xml/xml.h"

constexpr size_t XML_MAX = 1024UL * 1024;
constexpr unsigned PACE_MS = 20; /* between two messages, which leaves the ring to the daemons */

static void receive_xml(cpg_handle_t handle, const struct cpg_name *, uint32_t node, uint32_t pid, void *text,
                        size_t length)
{
    XML_AUTO xmlNode *message = length <= XML_MAX ? xml_parse_strict(text, length, nullptr) : nullptr;
    void *g = nullptr;

    if (message != nullptr && cpg_context_get(handle, &g) == CS_OK) {
        ((struct process_group *)g)->receive_xml(message, node, pid);
    }
}

static void lose(struct process_group *g)
{
    if (g->source != 0) {
        process_group_leave(g);
        g->lost();
    }
}

void process_group_dispatch(struct process_group *g)
{
    if (g->source != 0 && cpg_dispatch(g->handle, CS_DISPATCH_ALL) != CS_OK) {
        lose(g);
    }
}

static gboolean ready(gint, GIOCondition condition, gpointer g)
{
    process_group_dispatch(g);
    if (condition != G_IO_IN) {
        lose(g);
    }
    return G_SOURCE_CONTINUE;
}

uint32_t process_group_join(struct process_group *g, const char *name)
{
    cpg_model_v1_data_t model = {CPG_MODEL_V1, g->receive != nullptr ? g->receive : receive_xml,
                                 g->members_changed, g->ring_changed,
                                 CPG_MODEL_V1_DELIVER_INITIAL_TOTEM_CONF};
    struct cpg_name group = {};
    unsigned node = 0;
    int fd = -1;

    group.length = (uint32_t)g_strlcpy(group.value, name, sizeof(group.value));
    if (cpg_model_initialize(&g->handle, CPG_MODEL_V1, (cpg_model_data_t *)&model, g) != CS_OK) {
        return 0;
    }
    if (cpg_local_get(g->handle, &node) != CS_OK || cpg_fd_get(g->handle, &fd) != CS_OK ||
        cpg_join(g->handle, &group) != CS_OK) {
        cpg_finalize(g->handle);
        return 0;
    }
    g->source = g_unix_fd_add(fd, G_IO_IN | G_IO_HUP | G_IO_ERR, ready, g);
    return node;
}

void process_group_leave(struct process_group *g)
{
    if (g->source != 0) {
        g_clear_handle_id(&g->source, g_source_remove);
        g_clear_handle_id(&g->pace, g_source_remove);
        cpg_finalize(g->handle);
    }
    while (g->waiting.length > 0) {
        g_string_free(g_queue_pop_head(&g->waiting), TRUE);
    }
}

bool process_group_send_now(struct process_group *g)
{
    GString *message = g_queue_pop_head(&g->waiting);

    if (message == nullptr && (g->source == 0 || g->next == nullptr || (message = g->next()) == nullptr)) {
        return false;
    }
    struct iovec bytes = {message->str, message->len};

    if (cpg_mcast_joined(g->handle, CPG_TYPE_AGREED, &bytes, 1) == CS_ERR_TRY_AGAIN) {
        g_queue_push_head(&g->waiting, message);
    } else {
        g_string_free(message, TRUE);
    }
    return true;
}

static gboolean send_next(gpointer group)
{
    struct process_group *g = group;

    g->pace = process_group_send_now(g) ? g_timeout_add(PACE_MS, send_next, g) : 0;
    return G_SOURCE_REMOVE;
}

void process_group_wake(struct process_group *g)
{
    if (g->source != 0 && g->pace == 0) {
        g->pace = g_timeout_add(0, send_next, g);
    }
}

void process_group_send_xml(struct process_group *g, xmlNode *message)
{
    if (g->source != 0) {
        g_autofree char *text = xml_text(message);

        g_queue_push_tail(&g->waiting, g_string_new(text));
        process_group_wake(g);
    }
    xml_free(message);
}
