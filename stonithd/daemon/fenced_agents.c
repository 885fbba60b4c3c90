/* pacemaker-fenced: runs the agents that the fencer asks for (fencer.md §4.2, §6.3). */
#include "config.h"
#include "stonithd/daemon/fenced.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#include "lib/common/log.h"
#include "lib/common/results.h"
#include "lib/common/xml/xml.h"
#include "lib/services/services.h"

bool fenced_agent_exists(void *arg, const char *agent)
{
    return fence_agent_exists(agent);
}

bool fenced_load_secrets(void *arg, const char *device, GHashTable *params)
{
    return svc_load_secrets(device, params);
}

/* ---- metadata ---- */

typedef struct {
    char *agent;
    proc_t *proc;
} reader_t;

static GList *readers;

static void reader_free(reader_t *reader)
{
    readers = g_list_remove(readers, reader);
    g_free(reader->agent);
    g_free(reader);
}

static void on_metadata(proc_t *proc, proc_result_t *run, void *arg)
{
    reader_t *reader = arg;
    g_autofree char *text = NULL;
    int rc = fence_agent_take_metadata(reader->agent, run, &text);

    if (rc < 0) {
        fencer_on_metadata(fenced.fencer, reader->agent, NULL, rc);
    } else {
        fencer_on_metadata(fenced.fencer, reader->agent, fence_agent_parse_metadata(text), -EPROTO);
    }
    reader_free(reader);
}

bool fenced_read_metadata(void *arg, const char *agent, unsigned timeout_s)
{
    reader_t *reader = g_new(reader_t, 1);

    reader->agent = g_strdup(agent);
    reader->proc = fence_agent_start_metadata(agent, timeout_s, on_metadata, reader);
    if (reader->proc == NULL) {
        reader_free(reader);
        return false;
    }
    readers = g_list_prepend(readers, reader);
    return true;
}

/* An agent that fences may finish. */
void fenced_agents_stop(void)
{
    while (readers != NULL) {
        reader_t *reader = readers->data;

        proc_kill(reader->proc);
        reader_free(reader);
    }
}

/* ---- actions ---- */

static void on_agent_end(proc_t *proc, proc_result_t *end, void *run_id)
{
    fencer_on_agent_end(fenced.fencer, GPOINTER_TO_UINT(run_id), (int)proc_pid(proc), end);
}

static void set_not_started(fence_result_t *failure, const char *path, int error)
{
    g_autofree char *reason = g_strdup_printf("%s: %s", path, pcmk_strerror(error));

    if (error == ENOENT || error == ENOTDIR || error == EISDIR) {
        fence_result_set(failure, CRM_EX_NOT_INSTALLED, EXEC_NOT_INSTALLED, reason);
    } else {
        fence_result_set(failure, error == EACCES ? CRM_EX_INSUFFICIENT_PRIV : CRM_EX_ERROR, EXEC_ERROR,
                         reason);
    }
}

bool fenced_run_agent(void *arg, const fencer_run_t *run, fence_result_t *failure)
{
    g_autofree char *refusal = NULL;
    g_autofree char *input = fence_agent_input(&run->call, &refusal);

    if (input == NULL) {
        log_err("Not running '%s' of %s: %s", run->call.action, run->device->id, refusal);
        fence_result_set(failure, CRM_EX_ERROR, EXEC_ERROR, refusal);
        return false;
    }
    g_autofree char *path = fence_agent_path(run->call.agent);
    const proc_spec_t spec = {
        .name = run->call.agent,
        .path = path,
        .input = input,
        .timeout_ms = run->timeout_s * 1000,
        .output_max = strcmp(run->call.action, "list") == 0 ? DEVICE_LIST_MAX : 0,
    };
    struct stat st;
    int error = stat(path, &st) < 0 ? errno : 0;
    proc_t *proc = error == 0 ? proc_start(&spec, on_agent_end, GUINT_TO_POINTER(run->id), &error) : NULL;

    if (proc == NULL) {
        set_not_started(failure, path, error);
        return false;
    }
    log_debug("Operation '%s' using %s runs as process %d for %us", run->call.action, run->device->id,
              (int)proc_pid(proc), run->timeout_s);
    return true;
}
