/* Where the executor's hints come from (hint_sources.h). */
#include "config.h"
#include "lrmd/daemon/hint_sources.h"

#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "lib/common/daemon/daemon.h"
#include "lib/common/log.h"
#include "lib/common/score.h"
#include "lib/common/text.h"
#include "lib/services/watcher_report.h"
#include "lrmd/daemon/address_watch.h"

static constexpr char WATCHER_PROGRAM[] = PCMK_DAEMON_DIR "/" WATCHER_NAME;
static constexpr rlim_t DESCRIPTORS_FOR_EACH_WATCHER = 8; /* so they take an eighth of them at most */

/* What is watched while a recurring monitor exists. */
struct subject {
    services_unit_watch *unit;
    address_watch_t *address;
};

static lrmd_core_t *core;    /* NULL: hints are off */
static GHashTable *subjects; /* lrmd_op_t -> struct subject */
static GHashTable *watchers; /* resource id -> watcher_t. By name, since a server outlives a cleanup. */

static void subject_free(gpointer data)
{
    struct subject *subject = data;

    g_clear_pointer(&subject->unit, services_unwatch_unit);
    g_clear_pointer(&subject->address, address_watch_free);
    g_free(subject);
}

void hint_sources_init(lrmd_core_t *executor)
{
    const char *setting = env_option("crash_hints");

    if (setting != nullptr && !bool_true(setting)) {
        log_notice("Only regular monitors will notice a crash: PCMK_crash_hints is '%s'", setting);
        return;
    }
    core = executor;
    subjects = g_hash_table_new_full(nullptr, nullptr, nullptr, subject_free);
    watchers = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)watcher_free);
}

void hint_sources_end(void)
{
    core = nullptr;
    g_clear_pointer(&subjects, g_hash_table_unref);
    g_clear_pointer(&watchers, g_hash_table_unref);
}

/* ---- units and addresses ---- */

static void on_unit_crashed(void *rsc)
{
    lrmd_core_hint(rsc, "its unit has failed");
}

static void on_address_deleted(void *rsc)
{
    lrmd_core_hint(rsc, "its address was deleted");
}

static void watch_subject(lrmd_op_t *monitor, rsc_class_t class)
{
    const struct lrmd_agent *agent = &monitor->call.agent;
    const char *address = g_hash_table_lookup(monitor->call.params, "ip");
    struct subject subject = {};

    if (class == CLASS_SYSTEMD) {
        subject.unit = services_watch_unit(agent->type, on_unit_crashed, monitor->rsc);
    } else if (class == CLASS_OCF && same_text(agent->type, "IPaddr2") && address != nullptr) {
        subject.address = address_watch_new(address, monitor->rsc->type, on_address_deleted, monitor->rsc);
    }
    g_hash_table_insert(subjects, monitor, g_memdup2(&subject, sizeof(subject)));
}

void hint_sources_retire(const lrmd_op_t *op)
{
    if (core != nullptr) {
        g_hash_table_remove(subjects, op);
    }
}

/* ---- servers of agents ---- */

static void on_server_crashed(pid_t pid, int status, void *rsc_id)
{
    lrmd_rsc_t *rsc = lrmd_core_find(core, rsc_id);
    g_autofree char *reason =
        WIFEXITED(status)
            ? g_strdup_printf("its process %d has exited with status %d", (int)pid, WEXITSTATUS(status))
            : g_strdup_printf("its process %d was ended by SIG%s", (int)pid, sigabbrev_np(WTERMSIG(status)));

    if (rsc == nullptr) {
        return;
    }
    /* A script may end its server with KILL, and a server may answer TERM with an error status. */
    if (watcher_finds_stop(rsc->type)) {
        log_info("Leaving %s to its monitor: %s, but its agent is stopping a server", rsc->id, reason);
    } else {
        lrmd_core_hint(rsc, reason);
    }
}

static bool has_descriptor(void)
{
    struct rlimit limit;

    return getrlimit(RLIMIT_NOFILE, &limit) == 0 &&
           watcher_count() < limit.rlim_cur / DESCRIPTORS_FOR_EACH_WATCHER;
}

static watcher_t *watch_start(const lrmd_op_t *op, rsc_class_t class)
{
    if ((class != CLASS_OCF && class != CLASS_LSB) || access(WATCHER_PROGRAM, X_OK) < 0 ||
        !has_descriptor()) {
        return nullptr;
    }
    g_autofree char *path = svc_agent_path(class, op->call.agent.provider, op->call.agent.type);

    if (!watcher_suits(path)) {
        log_info("Not watching the processes of %s: its agent may look at their parent", op->rsc->id);
        return nullptr;
    }
    char *rsc_id = g_strdup(op->rsc->id);
    watcher_t *watcher = watcher_new(WATCHER_PROGRAM, on_server_crashed, rsc_id);

    g_hash_table_insert(watchers, rsc_id, watcher);
    return watcher;
}

watcher_t *hint_sources_prepare(lrmd_op_t *op)
{
    const struct lrmd_call *call = &op->call;
    bool starts = same_word(call->action, "start");
    bool recurs = op->interval_ms > 0 && same_word(call->action, "monitor");

    if (core == nullptr || call->agent.type == nullptr) {
        return nullptr;
    }
    /* A stop sees the processes as it would without a watcher, so no watcher can make it miss a server. */
    if (starts || same_word(call->action, "stop")) {
        g_hash_table_remove(watchers, op->rsc->id);
    }
    if (!starts && (!recurs || g_hash_table_contains(subjects, op))) {
        return nullptr;
    }
    rsc_class_t class = rsc_class_resolve(rsc_class(call->agent.standard), call->agent.type);

    if (starts) {
        return watch_start(op, class);
    }
    watch_subject(op, class);
    return nullptr;
}
