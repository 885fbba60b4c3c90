/*
 * The cfg service: a reload on all nodes, and what became of it on each (services.md 3.2.1).
 *
 * Each node multicasts a report when its reload ends, or has to wait for a host name. The reports go into
 * cmap, where corosync-cfgtool reads them. Upstream nodes send none, and ignore them.
 */
#include "corosync/services/cfg.h"

#include <stdio.h>
#include <string.h>

#define RESOLVING_POLL_MS 100
#define SEND_RETRY_MS 10

/* The last reload that was requested. */
static struct {
    struct proto_source source; /* who requested it */
    bool client_waits;          /* on this node */
    enum cfg_reload_state state;
    engine_timer name_timer;
    engine_timer report_timer;
} reload;

/* ---- reports ---- */

static void publish(uint32_t nodeid, const char *state)
{
    char key[ICMAP_KEY_MAX + 1];

    snprintf(key, sizeof(key), PROTO_RELOAD_PREFIX "%u", nodeid);
    (void)icmap_set_string(engine_map(), key, state);
}

static void publish_asked(void)
{
    struct icmap_iter iter;
    const char *key;
    const uint32_t *members;
    size_t count = cfg_members(&members);

    icmap_iter_init(&iter, engine_map(), PROTO_RELOAD_PREFIX);
    while ((key = icmap_iter_next(&iter, NULL)) != NULL) {
        (void)icmap_delete(engine_map(), key);
    }
    for (size_t i = 0; i < count; i++) {
        publish(members[i], PROTO_RELOAD_ASKED);
    }
}

static void report_send(void *data)
{
    struct cfg_reload_report report = {.source = reload.source, .state = reload.state};

    (void)engine_reload_digest(&report.digest);
    reload.report_timer = 0;
    if (cfg_reload_report_send(&report) != 0) {
        reload.report_timer = engine_timer_add(SEND_RETRY_MS, report_send, NULL);
    }
}

static const char *verdict(const struct cfg_reload_report *report)
{
    uint64_t digest;

    switch (report->state) {
    case CFG_RELOAD_DONE:
        return engine_reload_digest(&digest) && digest != report->digest ? PROTO_RELOAD_DIFFERS
                                                                         : PROTO_RELOAD_DONE;
    case CFG_RELOAD_RESOLVING: return PROTO_RELOAD_RESOLVING;
    case CFG_RELOAD_UNRESOLVED: return PROTO_RELOAD_UNRESOLVED;
    default: return PROTO_RELOAD_REFUSED;
    }
}

void cfg_reload_reported(const struct cfg_reload_report *report, uint32_t nodeid)
{
    if (report->source.nodeid == reload.source.nodeid && report->source.conn == reload.source.conn) {
        publish(nodeid, verdict(report));
    }
}

/* ---- this node's reload ---- */

static void answer_client(cs_error_t error)
{
    struct ipc_conn *conn = reload.client_waits ? ipc_conn_find(reload.source.conn) : NULL;

    reload.client_waits = false;
    if (conn != NULL) {
        cfg_reload_answer(conn, error);
    }
}

static void enter(enum cfg_reload_state state)
{
    reload.state = state;
    engine_timer_delete(reload.report_timer);
    report_send(NULL);
}

static void finish(cs_error_t error)
{
    enter(error == CS_OK ? CFG_RELOAD_DONE : CFG_RELOAD_REFUSED);
    answer_client(error);
}

static void poll_name(void *data)
{
    cs_error_t error = engine_reload_resume();

    reload.name_timer = 0;
    if (error != CS_ERR_TRY_AGAIN && error != CS_ERR_NAME_NOT_FOUND) {
        finish(error);
        return;
    }
    if (error == CS_ERR_TRY_AGAIN) {
        reload.name_timer = engine_timer_add(RESOLVING_POLL_MS, poll_name, NULL);
        return;
    }
    log_msg(SUBSYS_CFG, LOG_ERR,
            "Cannot configure new interface definitions: failed to parse node address '%s'. The old "
            "configuration stays in force until the next reload",
            engine_reload_missing_name());
    enter(CFG_RELOAD_UNRESOLVED);
    answer_client(CS_ERR_INVALID_PARAM);
}

void cfg_reload_stop(void)
{
    engine_timer_delete(reload.name_timer);
    engine_timer_delete(reload.report_timer);
    reload.name_timer = reload.report_timer = 0;
    answer_client(CS_ERR_INTERRUPT);
}

bool cfg_reload_begin(uint32_t nodeid, uint64_t conn)
{
    bool crypto_changed = false;

    cfg_reload_stop();
    reload.source = (struct proto_source){.nodeid = nodeid, .conn = conn};
    reload.client_waits = nodeid == engine_nodeid();
    publish_asked();
    cs_error_t error = engine_reload(nodeid, &crypto_changed);

    if (error == CS_ERR_TRY_AGAIN) {
        enter(CFG_RELOAD_RESOLVING);
        reload.name_timer = engine_timer_add(RESOLVING_POLL_MS, poll_name, NULL);
    } else {
        finish(error);
    }
    return crypto_changed;
}
