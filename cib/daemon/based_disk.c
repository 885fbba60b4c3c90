/* pacemaker-based: the configuration on disk. A child process writes, one at a time, while the daemon goes
 * on. A write that fails is tried again until it works; meanwhile the status section says so to everybody. */
#include "config.h"
#include "cib/daemon/based.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/wait.h>
#include <unistd.h>
#include "cib/schema/schema.h"
#include "cib/document/store.h"
#include "cib/document/version.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/log.h"
#include "lib/common/results.h"

/* Seconds until a failed write is tried again: doubled each time. */
#define RETRY_MIN 1u
#define RETRY_MAX 60u
#define LOAD_PATIENCE_MS 5000u
#define LOAD_RETRY_MS 50u

static unsigned retry_seconds;      /* 0 = the last write worked */
static guint retry_timer;
static bool wanted;                 /* something to write that the running child does not have */
static pid_t writer;                /* 0 = none */
static struct cib_version written;  /* by that child */
static bool is_usable;              /* what was loaded; otherwise the files stay as they are */
static bool start_pending;          /* the main loop starts a writer next */

/* ---- writing ---- */

static int exit_code(int rc)
{
    switch (rc) {
    case 0: return CRM_EX_OK;
    case -PCMK_ERR_CIB_MODIFIED: return CRM_EX_DIGEST;
    case -PCMK_ERR_CIB_SAVE: return CRM_EX_CANTCREAT;
    default: return CRM_EX_ERROR;
    }
}

/* A writer can outlive its daemon. The lock keeps it from replacing what the next daemon has written. */
static int write_now(void)
{
    g_autofree char *stamp = cib_core_stamp(based.core);
    int folder = open(based.dir, O_RDONLY | O_CLOEXEC);

    (void)TEMP_FAILURE_RETRY(flock(folder, LOCK_EX));
    int rc = store_write_stamped(based.dir, cib_core_cib(based.core), stamp);

    close(folder);
    return rc;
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
    if (retry_seconds == 0) {
        retry_seconds = RETRY_MIN;
        log_err("The configuration cannot be written to disk: %s. Trying again until it can", why);
    }
    wanted = true;
    if (retry_timer == 0) {
        retry_timer = g_timeout_add_seconds(retry_seconds, try_again, NULL);
        retry_seconds = MIN(retry_seconds * 2, RETRY_MAX);
    }
    cib_core_tell_unsaved(based.core, time(NULL));
    cib_core_write_ends(based.core, false);
}

static void write_succeeded(void)
{
    if (retry_seconds != 0) {
        log_notice("The configuration is written to disk again");
    }
    log_info("Wrote version %lld.%lld.0 of the CIB to disk", written.admin_epoch, written.epoch);
    retry_seconds = 0;
    cib_core_write_ends(based.core, true);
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
    written = cib_version_of(cib_core_cib(based.core), 0);
    pid_t pid;

    wanted = false;
    cib_core_write_begins(based.core);
    pid = fork();
    if (pid == 0) {
        process_drop_sockets(-1);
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
    if (!is_usable) {
        return;
    }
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
    if (retry_timer != 0) {
        g_source_remove(retry_timer);
        retry_timer = 0;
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
        log_notice("Changing the feature set of the stored CIB from %s to %s", features,
                   CRM_FEATURE_SET);
    }
}

/* If that writer is stuck, the files are as after a power cut. */
static void await_earlier_writer(void)
{
    int folder = open(based.dir, O_RDONLY | O_CLOEXEC);

    for (unsigned ms = 0; flock(folder, LOCK_SH | LOCK_NB) != 0 && errno == EAGAIN; ms += LOAD_RETRY_MS) {
        if (ms >= LOAD_PATIENCE_MS) {
            log_warn("Reading the configuration although an earlier CIB manager is still writing it");
            break;
        }
        g_usleep(LOAD_RETRY_MS * G_TIME_SPAN_MILLISECOND);
    }
    close(folder);
}

xmlNode *based_disk_load(int *status)
{
    xmlNode *cib;

    await_earlier_writer();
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
    is_usable = *status == 0;
    return cib;
}
