/* pacemaker-based: the configuration on disk. A child process writes, one at a time, while the daemon goes
 * on; replies to changes of the configuration wait until they are written, so that no acknowledged change is
 * lost with the power. A write that fails is tried again until it works; meanwhile clients hear that their
 * changes are not saved, and the status section says so to everybody. */
#include "config.h"
#include "cib/daemon/based.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>
#include "cib/schema/schema.h"
#include "cib/document/store.h"
#include "cib/document/version.h"
#include "pacemaker/common/daemon/daemon.h"
#include "pacemaker/common/log.h"
#include "pacemaker/common/results.h"

/* A disk slower than this no longer holds up replies. */
#define HOLD_LIMIT_MS 5000u
#define MAX_HELD_REPLIES 10000u
/* Seconds until a failed write is tried again: doubled each time. */
#define RETRY_MIN 1u
#define RETRY_MAX 60u

struct held_reply {
    char *client_id;
    xmlNode *reply;
    bool sync;
    unsigned long long change;      /* may go out when this one is written */
};

static gint64 failing_since;        /* monotonic microseconds; 0 = the last write worked */
static unsigned retry_seconds;
static guint retry_timer;
static bool wanted;                 /* something to write that the running child does not have */
static pid_t writer;                /* 0 = none */
static unsigned long long changes, in_writer, written;
static uint64_t core_in_writer;     /* in_writer, as the core counts */
static bool start_pending;          /* the main loop starts a writer next */
static bool in_event;
static unsigned long long event_start;      /* value of changes when the present event began */
static GQueue held = G_QUEUE_INIT;
static guint hold_timer;

/* ---- replies that wait ---- */

static void held_free(struct held_reply *reply)
{
    g_free(reply->client_id);
    xml_free(reply->reply);
    g_free(reply);
}

static void release_replies(unsigned long long up_to, bool saved)
{
    struct held_reply *reply;

    while ((reply = g_queue_peek_head(&held)) != NULL && reply->change <= up_to) {
        long long rc = 0;

        g_queue_pop_head(&held);
        if (!saved && xml_get_int(reply->reply, "cib_rc", &rc) == 0 && rc == 0
            && !based_ipc_is_daemon(reply->client_id)) {
            xml_set_int(reply->reply, "cib_rc", -PCMK_ERR_CIB_SAVE);
        }
        based_ipc_deliver(NULL, reply->client_id, reply->reply, reply->sync);
        held_free(reply);
    }
    if (held.length == 0 && hold_timer != 0) {
        g_source_remove(hold_timer);
        hold_timer = 0;
    }
}

static gboolean hold_timed_out(gpointer data)
{
    (void)data;
    hold_timer = 0;
    if (failing_since == 0) {
        log_warn("The disk is slow: %u replies go out before their changes are written", held.length);
    }
    release_replies(changes, false);
    return G_SOURCE_REMOVE;
}

void based_disk_begin_event(void)
{
    in_event = true;
    event_start = changes;
}

void based_disk_end_event(void)
{
    in_event = false;
}

bool based_disk_hold_reply(const char *client_id, const xmlNode *reply, bool sync)
{
    struct held_reply *waiting;

    if (!in_event || changes == event_start || held.length >= MAX_HELD_REPLIES) {
        return false;
    }
    waiting = g_new0(struct held_reply, 1);
    waiting->client_id = g_strdup(client_id);
    waiting->reply = xml_copy(reply);
    waiting->sync = sync;
    waiting->change = changes;
    g_queue_push_tail(&held, waiting);
    if (hold_timer == 0) {
        hold_timer = g_timeout_add(HOLD_LIMIT_MS, hold_timed_out, NULL);
    }
    return true;
}

/* ---- writing ---- */

static int exit_code(int rc)
{
    switch (rc) {
    case 0: return CRM_EX_OK;
    case -PCMK_ERR_CIB_MODIFIED: return CRM_EX_DIGEST;
    case -PCMK_ERR_CIB_BACKUP:
    case -PCMK_ERR_CIB_SAVE: return CRM_EX_CANTCREAT;
    default: return CRM_EX_ERROR;
    }
}

static int write_now(void)
{
    g_autofree char *stamp = cib_core_stamp(based.core);

    return store_write_stamped(based.dir, cib_core_cib(based.core), stamp);
}

static void start_writer(void);

static gboolean start_wanted(gpointer data)
{
    (void)data;
    start_pending = false;
    if (wanted && writer == 0) {
        start_writer();
    }
    return G_SOURCE_REMOVE;
}

static gboolean try_again(gpointer data)
{
    retry_timer = 0;
    return start_wanted(data);
}

static void write_failed(const char *why)
{
    gint64 now = g_get_monotonic_time();

    if (failing_since == 0) {
        failing_since = now;
        retry_seconds = RETRY_MIN;
        log_err("The configuration cannot be written to disk: %s. Trying again until it can", why);
        cib_core_tell_unsaved(based.core, time(NULL));
    } else if (now - failing_since > HOLD_LIMIT_MS * G_TIME_SPAN_MILLISECOND) {
        release_replies(in_writer, false);
    }
    wanted = true;
    if (retry_timer == 0) {
        retry_timer = g_timeout_add_seconds(retry_seconds, try_again, NULL);
        retry_seconds = MIN(retry_seconds * 2, RETRY_MAX);
    }
}

static void write_succeeded(void)
{
    if (failing_since != 0) {
        log_notice("The configuration is written to disk again");
    }
    failing_since = 0;
    written = in_writer;
    release_replies(written, true);
    cib_core_written(based.core, core_in_writer);
    cib_core_tell_unsaved(based.core, 0);
}

static void writer_ended(pid_t pid, int exit_status, int signo, bool timed_out, void *arg)
{
    char why[64];

    (void)pid;
    (void)timed_out;
    (void)arg;
    writer = 0;
    if (signo != 0) {
        g_snprintf(why, sizeof(why), "the writer was killed by signal %d", signo);
        write_failed(why);
    } else if (exit_status != 0) {
        write_failed(crm_exit_str(exit_status));
    } else {
        write_succeeded();
        start_wanted(NULL);
    }
}

static void start_writer(void)
{
    pid_t pid;

    wanted = false;
    in_writer = changes;
    core_in_writer = cib_core_writes(based.core);
    pid = fork();
    if (pid == 0) {
        /* only files from here on: connections belong to the parent */
        _exit(exit_code(write_now()));
    }
    if (pid < 0) {
        write_failed(strerror(errno));
        return;
    }
    writer = pid;
    child_watch(pid, 0, false, "CIB writer", writer_ended, NULL);
}

void based_disk_write(void *arg)
{
    (void)arg;
    changes++;
    if (writer == 0 && !start_pending) {
        start_pending = true;
        g_idle_add_full(G_PRIORITY_HIGH, start_wanted, NULL, NULL);
    }
    wanted = true;
}

/* At once and not in a child: the next write replaces cib.xml. */
void based_disk_keep_replaced(void *arg, const xmlNode *cib, const char *by)
{
    struct cib_version version = cib_version_of(cib, 0);
    g_autofree char *path = NULL;
    int rc = store_keep_replaced(based.dir, cib, &path);

    (void)arg;
    by = by != NULL ? by : "an unknown node";
    if (rc == 0) {
        log_warn("Configuration %lld.%lld is replaced by a copy from %s that may lack some of its changes: "
                 "it is kept as %s", version.admin_epoch, version.epoch, by, path);
    } else {
        log_err("Configuration %lld.%lld is replaced by a copy from %s that may lack some of its changes, "
                "and could not be kept as %s: %s", version.admin_epoch, version.epoch, by, path,
                strerror(-rc));
    }
}

void based_disk_finish(void)
{
    int status;

    if (writer != 0 && waitpid(writer, &status, 0) == writer) {
        wanted = wanted || !WIFEXITED(status) || WEXITSTATUS(status) != 0;
    }
    if (wanted && based.core != NULL && write_now() != 0) {
        log_err("The last changes of the configuration could not be written");
    }
    if (hold_timer != 0) {
        g_source_remove(hold_timer);
        hold_timer = 0;
    }
    if (retry_timer != 0) {
        g_source_remove(retry_timer);
        retry_timer = 0;
    }
    while (held.length > 0) {
        held_free(g_queue_pop_head(&held));
    }
}

/* ---- reading ---- */

static void complete(xmlNode *cib)
{
    static const char *const versions[] = {"admin_epoch", "epoch", "num_updates"};
    g_autofree char *features = g_strdup(xml_get(cib, "crm_feature_set"));
    xmlNode *status;

    while (!based.alone && (status = xml_first(cib, "status")) != NULL) {
        xml_free(status);
    }
    if (xml_first(cib, "status") == NULL) {
        xml_add(cib, "status");
    }
    for (size_t i = 0; i < G_N_ELEMENTS(versions); i++) {
        if (xml_get(cib, versions[i]) == NULL) {
            xml_set(cib, versions[i], "0");
        }
    }
    xml_unset(cib, "dc-uuid");                  /* that was then */
    /* a daemon of a later generation ran here before: older members would refuse a copy with its mark */
    if (cib_lower_mark(cib, CRM_FEATURE_SET)) {
        log_notice("Taking the configuration of feature set %s as one of ours, %s", features,
                   CRM_FEATURE_SET);
    }
}

xmlNode *based_disk_load(int *status)
{
    xmlNode *cib;

    *status = store_load(based.dir, &cib);
    if (*status == -PCMK_ERR_CIB_MODIFIED) {
        return NULL;
    }
    if (cib == NULL) {
        log_warn("Continuing with an empty configuration");
        cib = cib_empty(0);
    }
    complete(cib);
    if (*status == 0) {
        *status = schema_validate(cib, NULL, NULL);
        if (*status != 0) {
            log_err("The configuration does not conform to its schema %s: it cannot be used",
                    xml_get(cib, "validate-with"));
        }
    }
    return cib;
}
