/* Inside of the CIB client library: what its files share. */
#ifndef CIB_CLIENT_PRIVATE_H
#define CIB_CLIENT_PRIVATE_H

#include <glib.h>
#include "cib/cib_client.h"
#include "cib/document/env.h"
#include "lib/common/ipc/ipc.h"

/* Calls a client may have under way. */
#define CIB_MAX_PENDING 100000u

struct cib_call_args {
    const char *op, *host, *section;
    const xmlNode *data;
    uint32_t options;
    unsigned timeout;               /* seconds, > 0 */
};

struct subscription {
    char *event;
    cib_notify_fn fn;
    void *arg;
};

/* An asynchronous call waiting for its reply. */
struct pending {
    cib_t *cib;
    int call_id;
    guint timer;
    cib_done_fn done;
    void *arg;
    void (*free_arg)(void *);
};

enum cib_kind { CIB_KIND_DAEMON, CIB_KIND_FILE, CIB_KIND_REMOTE };

struct cib {
    enum cib_kind kind;
    char *name, *user;
    bool connected;
    int next_call;
    GPtrArray *subscriptions;
    bool only_configuration;        /* asked for when subscribing */
    GHashTable *pending;            /* call id -> struct pending */
    void (*lost)(cib_t *cib, void *arg);
    void *lost_arg;
    unsigned depth;                 /* callbacks being executed */
    bool doomed;                    /* cib_free() called inside a callback */

    /* file */
    char *path;
    xmlNode *tree;
    bool changed, read_once;
    struct cib_env env;

    /* daemon */
    int connect_limit_ms;
    size_t least_buffer;        /* of the connection to the local daemon; 0: the default */
    ipc_conn_t *ipc;
    bool attached;
    char *token;

    /* remote */
    struct cib_remote *remote;
};

/* A request message; NULL never. */
xmlNode *cib_request_new(cib_t *cib, int call_id, const struct cib_call_args *args);
int cib_next_call(cib_t *cib);

int file_connect(cib_t *cib);
int file_disconnect(cib_t *cib);
int file_call(cib_t *cib, const struct cib_call_args *args, xmlNode **output);

int daemon_connect(cib_t *cib, enum cib_channel channel);
void daemon_disconnect(cib_t *cib);
int daemon_call(cib_t *cib, const struct cib_call_args *args, xmlNode **output);
int daemon_send(cib_t *cib, const struct cib_call_args *args, int call_id);
int daemon_set_notify(cib_t *cib, const char *event, bool on);

int remote_connect(cib_t *cib);
void remote_disconnect(cib_t *cib);
int remote_call(cib_t *cib, const struct cib_call_args *args, xmlNode **output);
int remote_send(cib_t *cib, const struct cib_call_args *args, int call_id);
int remote_set_notify(cib_t *cib, const char *event, bool on);
int remote_attach(cib_t *cib);

/* Prints the warning that the reply to a change may have. */
void cib_show_warning(const xmlNode *reply);
/* A reply or a notification that came by itself. */
void cib_handle_event(cib_t *cib, xmlNode *msg);
/* An asynchronous reply or the end of waiting for it. */
void cib_call_over(cib_t *cib, int call_id, int rc, xmlNode *output);
void cib_deliver_notification(cib_t *cib, xmlNode *msg);

/* Around callbacks: cib_leave() frees an object whose end was asked for meanwhile. */
void cib_enter(cib_t *cib);
void cib_leave(cib_t *cib);

#endif
