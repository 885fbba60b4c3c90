/* pacemaker-fenced as a client of the CIB: it keeps a copy without the status.
 *
 * After a change that may matter the copy is fetched again, not patched: such changes are rare, and a fetched
 * copy cannot be wrong. */
#include "config.h"
#include "stonithd/daemon/fenced.h"

#include <errno.h>

#include "cib/cib_client.h"
#include "cib/document/acl.h"
#include "cib/document/env.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/daemon/local_time.h"
#include "lib/common/log.h"
#include "lib/common/results.h"
#include "lib/common/xml/xml.h"
#include "stonithd/devices/cib_devices.h"

#define CONNECT_ATTEMPTS 240u /* two minutes, as the attribute manager waits */
#define PAUSE_MS 500u
#define QUERY_TIMEOUT_S 120u

static cib_t *cib;
static bool querying, again; /* a query is under way; the CIB has changed since */
static unsigned rounds_done; /* of fenced_await_cib(), which still wait for that query */

static void fetch(void);

static void report_rounds(void)
{
    while (!querying && rounds_done > 0) {
        rounds_done--;
        fencer_on_cib_current(fenced.fencer);
    }
}

static xmlNode *next_root; /* without children; its configuration is asked for next */

static void on_root_fetched(cib_t *client, int call_id, int rc, xmlNode *output, void *arg)
{
    xml_free(next_root);
    next_root = rc >= 0 && output != NULL ? xml_copy(output) : NULL;
}

/* Requests wait for the first copy. Without it this process ends, and pacemakerd starts another. */
static void fetch_failed(int rc)
{
    log_err("Cannot read the CIB: %s", pcmk_strerror(rc));
    if (fenced.cib == NULL && !fenced.stopping) {
        daemon_exit(CRM_EX_OK);
    }
}

static void on_fetched(cib_t *client, int call_id, int rc, xmlNode *output, void *arg)
{
    querying = false;
    if (rc < 0 || output == NULL || next_root == NULL) {
        fetch_failed(rc);
    } else {
        xml_free(fenced.cib);
        fenced.cib = g_steal_pointer(&next_root);
        xml_add_copy(fenced.cib, output);
        fencer_configure(fenced.fencer, fenced.cib, local_time_now());
    }
    if (again) {
        fetch();
    }
    report_rounds();
}

static void fetch(void)
{
    again = querying;
    if (querying) {
        return;
    }
    int rc = cib_send(cib, CIB_OP_QUERY, NULL, NULL, NULL, CIB_OPT_SCOPE_LOCAL | CIB_OPT_NO_CHILDREN,
                      QUERY_TIMEOUT_S, on_root_fetched, NULL, NULL);

    if (rc >= 0) { /* the status is most of the CIB, and of no concern here */
        rc = cib_send(cib, CIB_OP_QUERY, NULL, "configuration", NULL, CIB_OPT_SCOPE_LOCAL, QUERY_TIMEOUT_S,
                      on_fetched, NULL, NULL);
    }
    if (rc < 0) {
        fetch_failed(rc);
    } else {
        querying = true;
    }
}

static void on_change(cib_t *client, const char *event, xmlNode *msg, void *arg)
{
    int rc = 0;
    const xmlNode *patch = cib_notify_patch(msg, &rc);

    if (rc >= 0 && cib_patch_matters(patch)) {
        fetch();
    }
}

static void on_round_done(cib_t *client, int call_id, int rc, xmlNode *output, void *arg)
{
    rounds_done++;
    report_rounds();
}

/* A change of nothing goes round the ring: when it is back, we have been told of all earlier ones. */
bool fenced_await_cib(void *arg)
{
    XML_AUTO xmlNode *nothing = xml_new("status");

    return cib != NULL && cib_send(cib, CIB_OP_MODIFY, NULL, "status", nothing, CIB_OPT_QUORUM_OVERRIDE,
                                   QUERY_TIMEOUT_S, on_round_done, NULL, NULL) >= 0;
}

/* While the copy is missing or out of date, only the CIB manager knows whether ACLs are on. */
bool fenced_cib_may_limit(const char *user)
{
    struct cib_env env;

    if (cib == NULL || !acl_binds(user)) {
        return false;
    }
    cib_env_init(&env, false);
    return fenced.cib == NULL || querying || acl_is_enabled(&env, fenced.cib);
}

struct asker {
    void (*done)(int rc, void *arg);
    void *arg;
};

static void on_answer(cib_t *client, int call_id, int rc, xmlNode *output, void *arg)
{
    const struct asker *asker = arg;

    asker->done(rc, asker->arg);
}

void fenced_cib_ask(const char *user, const xmlNode *question, void (*done)(int rc, void *arg), void *arg)
{
    struct asker asker = {done, arg};

    cib_set_user(cib, user);
    int rc = cib_send(cib, CIB_OP_MAY_ACCESS, NULL, NULL, question, CIB_OPT_SCOPE_LOCAL, QUERY_TIMEOUT_S,
                      on_answer, g_memdup2(&asker, sizeof asker), g_free);

    cib_set_user(cib, NULL);
    if (rc < 0) {
        done(rc, arg);
    }
}

static void on_lost(cib_t *client, void *arg)
{
    if (!fenced.stopping) {
        log_ipc_lost("cib_rw");
        log_crit("Lost connection to the CIB manager, shutting down");
        fenced_quit(CRM_EX_OK);
    }
}

int fenced_cib_start(void)
{
    int rc = -ENOTCONN;

    cib = cib_new_daemon();
    for (unsigned i = 0; rc < 0 && i < CONNECT_ATTEMPTS && mainloop_pause(i > 0 ? PAUSE_MS : 0); i++) {
        rc = cib_connect(cib, "stonithd", CIB_CHANNEL_RW);
    }
    if (rc >= 0) {
        rc = cib_attach(cib);
    }
    if (rc >= 0) {
        cib_only_configuration(cib);
        rc = cib_subscribe(cib, CIB_NOTIFY_DIFF, on_change, NULL);
    }
    if (rc < 0) {
        log_err("Could not connect to the CIB manager: %s", pcmk_strerror(rc));
        return rc;
    }
    cib_on_lost(cib, on_lost, NULL);
    fencer_expect_configuration(fenced.fencer);
    fetch();
    return 0;
}

void fenced_cib_stop(void)
{
    cib_free(cib);
    cib = NULL;
    xml_free(next_root);
    next_root = NULL;
}
