/* libstonithd.so.26 for dlm_stonith: the two functions that it looks up (fencer.md §13). */
#include "config.h"
#include "stonithd/client/libstonithd.h"

#include <errno.h>

#include "stonithd/client/stonith_client.h"

#define CLIENT_NAME "stonith-api"
#define HISTORY_TIMEOUT_S 120u

/* A connection to the fencer, and the node as the fencer is told it. */
struct request {
    stonith_client_t *client;
    char *target;
    unsigned options;
};

static int request_open(struct request *request, uint32_t nodeid, const char *uname)
{
    if (uname == NULL && nodeid == 0) {
        return -EINVAL;
    }
    request->target = uname != NULL ? g_strdup(uname) : g_strdup_printf("%u", (unsigned)nodeid);
    request->options = ST_OPT_SYNC_CALL | (uname != NULL ? 0 : ST_OPT_CS_NODEID);
    request->client = stonith_client_new(NULL, NULL);
    return stonith_connect(request->client, CLIENT_NAME, false);
}

static void request_close(struct request *request)
{
    stonith_client_free(request->client);
    g_free(request->target);
}

int stonith_api_kick(uint32_t nodeid, const char *uname, int timeout, bool off)
{
    struct request request = {0};
    int rc = timeout < 0 ? -EINVAL : request_open(&request, nodeid, uname);

    if (rc == 0) {
        rc = stonith_fence(request.client, request.options | ST_OPT_ALLOW_SUICIDE, request.target,
                           off ? "off" : "reboot", (unsigned)timeout, 0, 0, NULL);
    }
    request_close(&request);
    return rc;
}

static time_t latest_fencing(const GPtrArray *history, bool in_progress)
{
    time_t latest = 0;

    for (guint i = 0; i < history->len; i++) {
        const stonith_history_t *event = g_ptr_array_index(history, i);
        bool ended = event->state == FENCING_DONE || event->state == FENCING_FAILED;

        /* DLM releases a node's locks on this answer, and an unfenced node may still write. */
        if (g_strcmp0(event->action, "on") == 0) {
            continue;
        }
        if (in_progress && !ended) {
            return time(NULL);
        }
        if (!in_progress && event->state == FENCING_DONE) {
            latest = MAX(latest, (time_t)event->completed);
        }
    }
    return latest;
}

time_t stonith_api_time(uint32_t nodeid, const char *uname, bool in_progress)
{
    struct request request = {0};
    g_autoptr(GPtrArray) history = NULL;
    int rc = request_open(&request, nodeid, uname);

    if (rc == 0) {
        rc = stonith_history(request.client, request.options, request.target, HISTORY_TIMEOUT_S, &history);
    }
    request_close(&request);
    return rc == 0 ? latest_fencing(history, in_progress) : 0;
}
