/* getaddrinfo() in a few threads (name_lookup.h). */
#include "config.h"
#include "lrmd/client/name_lookup.h"

#include <stdio.h>
#include <glib.h>

#define THREADS_MAX 16

/* The main loop frees it when the result is back, even if nobody wants that any more. */
struct name_lookup {
    char *name, port[16];
    name_lookup_fn done;
    void *arg;
    gint cancelled;
    int rc;
    struct addrinfo *addresses;
};

static gboolean tell(gpointer data)
{
    name_lookup_t *lookup = data;

    if (!lookup->cancelled) {
        lookup->done(lookup->rc, lookup->addresses, lookup->arg);
    } else if (lookup->addresses != NULL) {
        freeaddrinfo(lookup->addresses);
    }
    g_free(lookup->name);
    g_free(lookup);
    return G_SOURCE_REMOVE;
}

static int resolve(name_lookup_t *lookup, int flags)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = flags};

    lookup->rc = getaddrinfo(lookup->name, lookup->port, &hints, &lookup->addresses);
    return lookup->rc;
}

static void in_thread(gpointer data, gpointer unused)
{
    name_lookup_t *lookup = data;

    if (!g_atomic_int_get(&lookup->cancelled)) {
        resolve(lookup, 0);
    }
    g_idle_add_full(G_PRIORITY_DEFAULT, tell, lookup, NULL);
}

name_lookup_t *name_lookup_start(const char *name, int port, name_lookup_fn done, void *arg)
{
    static GThreadPool *threads;
    name_lookup_t *lookup = g_new(name_lookup_t, 1);

    *lookup = (name_lookup_t){.name = g_strdup(name), .done = done, .arg = arg};
    snprintf(lookup->port, sizeof(lookup->port), "%d", port);
    if (resolve(lookup, AI_NUMERICHOST) == 0) {
        g_idle_add_full(G_PRIORITY_DEFAULT, tell, lookup, NULL);
        return lookup;
    }
    if (threads == NULL) {
        threads = g_thread_pool_new(in_thread, NULL, THREADS_MAX, FALSE, NULL);
    }
    g_thread_pool_push(threads, lookup, NULL);
    return lookup;
}

void name_lookup_cancel(name_lookup_t *lookup)
{
    g_atomic_int_set(&lookup->cancelled, 1);
}
