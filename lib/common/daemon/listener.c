/* Watching a socket that listens (listener.h). */
#include "config.h"

#include "lib/common/daemon/listener.h"
#include <errno.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>
#include "lib/common/log.h"

struct listener {
    GSource source;
    int fd;
    gpointer tag;
    bool has_warned;
};

/* 0, or the errno with which accept() would fail. */
static int lack_of_descriptors(void)
{
    int fd = eventfd(0, EFD_CLOEXEC);

    if (fd < 0) {
        return errno == EMFILE || errno == ENFILE ? errno : 0;
    }
    close(fd);
    return 0;
}

static gboolean dispatch(GSource *source, GSourceFunc callback, gpointer data)
{
    struct listener *l = (struct listener *)source;

    if (g_source_get_ready_time(source) >= 0) { /* the pause is over */
        g_source_set_ready_time(source, -1);
        g_source_modify_unix_fd(source, l->tag, G_IO_IN);
        return G_SOURCE_CONTINUE;
    }
    int error = lack_of_descriptors();

    if (error == 0) {
        l->has_warned = false;
        return ((GUnixFDSourceFunc)(void (*)(void))callback)(l->fd, g_source_query_unix_fd(source, l->tag),
                                                             data);
    }
    if (!l->has_warned) {
        log_err("New clients have to wait: %s", strerror(error));
        l->has_warned = true;
    }
    g_source_modify_unix_fd(source, l->tag, 0);
    g_source_set_ready_time(source, g_source_get_time(source) + G_USEC_PER_SEC);
    return G_SOURCE_CONTINUE;
}

guint listener_add(gint priority, int fd, GUnixFDSourceFunc fn, gpointer data, GDestroyNotify destroy)
{
    static GSourceFuncs funcs = {.dispatch = dispatch};
    g_autoptr(GSource) source = g_source_new(&funcs, sizeof(struct listener));
    struct listener *l = (struct listener *)source;

    l->fd = fd;
    l->tag = g_source_add_unix_fd(source, fd, G_IO_IN);
    g_source_set_priority(source, priority);
    g_source_set_callback(source, G_SOURCE_FUNC(fn), data, destroy);
    return g_source_attach(source, nullptr);
}
