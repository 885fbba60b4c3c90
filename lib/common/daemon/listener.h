/* Watching a socket that listens. */
#ifndef PCMK_LISTENER_H
#define PCMK_LISTENER_H

#include <glib-unix.h>

/* As g_unix_fd_add_full() for input. Without a free descriptor, accept() fails and leaves the client waiting,
 * so the main loop would spin. fn is then not called, and the socket is looked at again after a second. */
guint listener_add(gint priority, int fd, GUnixFDSourceFunc fn, gpointer data, GDestroyNotify destroy);

#endif
