/* Calls the agent through the executor's code, with what the cluster would pass. */
#include "config.h"
#include "tools/agent/tester.h"

#include <fcntl.h>
#include <glib-unix.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/common/score.h"
#include "lib/common/command/tool.h"
#include "lib/common/generation.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "lib/services/agents.h"
#include "lib/common/config/op_result.h"

#define DEFAULT_TIMEOUT_MS 20000u
#define MONITOR_INTERVAL_MS 10000u
#define LOOK_AHEAD_MS 200u   /* so long before a timeout, what still runs is noted */
#define UNKILLABLE_MS 10000u /* so long after it, a process that does not end is left behind */
#define SYSTEMD_PATH "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

/* ---- the environment ---- */

/* What /etc/default/pacemaker may set as well. */
static bool is_kept(const char *name)
{
    return g_str_has_prefix(name, "PCMK_") || g_str_has_prefix(name, "HA_") ||
           same_text(name, "OCF_FUNCTIONS_DIR") || same_text(name, "OCF_TRACE_RA") ||
           same_text(name, "LD_LIBRARY_PATH");
}

static char *own_file(const struct test *t, const char *name)
{
    return g_build_filename(t->folder, name, NULL);
}

/* For an agent that sets its promotion score or asks about the cluster: one node, with the resource. */
static char *first_cib(const struct test *t)
{
    return g_markup_printf_escaped(
        "<cib crm_feature_set='" CRM_FEATURE_SET "' validate-with='none' admin_epoch='0' epoch='1' "
        "num_updates='0' have-quorum='1' dc-uuid='1'><configuration><crm_config><cluster_property_set id='o'>"
        "<nvpair id='f' name='stonith-enabled' value='false'/></cluster_property_set></crm_config>"
        "<nodes><node id='1' uname='%s'/></nodes>"
        "<resources><primitive id='%s' class='ocf' provider='%s' type='%s'/></resources><constraints/>"
        "</configuration><status><node_state id='1' uname='%s' in_ccm='true' crmd='online' join='member' "
        "expected='member'/></status></cib>\n",
        g_get_host_name(), t->name, t->provider, t->type, g_get_host_name());
}

static gboolean on_signal(gpointer data)
{
    ((struct test *)data)->interrupted = true;
    family_thaw(); /* a stop that waits for the frozen service can then end */
    return G_SOURCE_CONTINUE;
}

bool calls_prepare(struct test *t)
{
    g_autofree char *log = own_file(t, "agent.log"), *cib = own_file(t, "cib.xml"), *text = first_cib(t);
    g_auto(GStrv) names = g_listenv();
    g_autoptr(GError) error = NULL;
    int nothing = open("/dev/null", O_RDONLY | O_CLOEXEC);

    t->calls = g_ptr_array_new();
    (void)dup2(nothing, STDIN_FILENO);
    close(nothing);
    if (!g_file_set_contents(log, "", 0, &error) || !g_file_set_contents(cib, text, -1, &error)) {
        out_tool_err(t->out, "%s", error->message);
        return false;
    }
    for (char **name = names; *name != NULL; name++) {
        if (!is_kept(*name)) {
            g_unsetenv(*name);
        }
    }
    setenv("PATH", SYSTEMD_PATH, 1);
    setenv("LC_ALL", "C", 1);
    setenv("OCF_OUTPUT_FORMAT", "text", 1);
    setenv("PCMK_service", "pacemaker-execd", 1);
    setenv("HA_LOGFILE", log, 1);
    setenv("OCF_TRACE_FILE", "/dev/stderr", 1);
    if (!t->live) {
        setenv("CIB_file", cib, 1);
        setenv(AGENT_TEST_VARIABLE, "1", 1);
    }
    umask(S_IWGRP | S_IWOTH | S_IROTH);
    (void)signal(SIGPIPE, SIG_IGN);
    g_unix_signal_add(SIGINT, on_signal, t);
    g_unix_signal_add(SIGTERM, on_signal, t);
    g_unix_signal_add(SIGHUP, on_signal, t);
    return chdir("/") == 0;
}

void calls_free(struct test *t)
{
    for (guint i = 0; i < t->calls->len; i++) {
        struct call *c = g_ptr_array_index(t->calls, i);

        svc_result_clear(&c->result);
        g_free(c->waited_for);
        g_free(c);
    }
    g_ptr_array_unref(t->calls);
}

bool has_promotion_score(const struct test *t)
{
    g_autofree char *path = own_file(t, "cib.xml"), *text = NULL;
    g_autofree char *name = g_markup_printf_escaped("name=\"master-%s\"", t->name);

    return g_file_get_contents(path, &text, NULL, NULL) && strstr(text, name) != NULL;
}

/* ---- parameters ---- */

static void put(GHashTable *params, const char *name, const char *value)
{
    g_hash_table_insert(params, g_strdup(name), g_strdup(value));
}

static void put_all(GHashTable *params, const char *const *pairs)
{
    for (; pairs != NULL && *pairs != NULL; pairs++) {
        size_t length = strcspn(*pairs, "=");

        g_hash_table_insert(params, g_strndup(*pairs, length), g_strdup(*pairs + length + 1));
    }
}

/* Where the instance is, in the lists that each action of a clone with notifications gets. */
static void put_lists(const struct test *t, GHashTable *params)
{
    const struct {
        const char *name;
        bool has_it;
    } lists[] = {
        {"active", t->belief >= IS_STARTED},     {"inactive", t->belief < IS_STARTED},
        {"promoted", t->belief == IS_PROMOTED},  {"master", t->belief == IS_PROMOTED},
        {"unpromoted", t->belief == IS_STARTED}, {"slave", t->belief == IS_STARTED},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(lists); i++) {
        g_hash_table_insert(params, g_strdup_printf("CRM_meta_notify_%s_resource", lists[i].name),
                            lists[i].has_it ? g_strdup_printf("%s:0", t->name) : g_strdup(" "));
        g_hash_table_insert(params, g_strdup_printf("CRM_meta_notify_%s_uname", lists[i].name),
                            g_strdup(lists[i].has_it ? g_get_host_name() : " "));
    }
    put(params, "CRM_meta_notify_all_uname", g_get_host_name());
    put(params, "CRM_meta_notify_available_uname", g_get_host_name());
}

static void put_clone(const struct test *t, const struct call *c, GHashTable *params)
{
    static const char *const settings[] = {
        "CRM_meta_clone=0",           "CRM_meta_clone_max=2",           "CRM_meta_clone_node_max=1",
        "CRM_meta_promoted_max=1",    "CRM_meta_promoted_node_max=1",   "CRM_meta_master_max=1",
        "CRM_meta_master_node_max=1", "CRM_meta_globally_unique=false", NULL};
    bool notifies = agent_action(t->metadata, "notify", NULL) != NULL;

    put_all(params, settings);
    put(params, "CRM_meta_notify", notifies ? "true" : "false");
    if (c->interval_ms > 0) {
        put(params, "CRM_meta_role", t->belief == IS_PROMOTED ? "Promoted" : "Unpromoted");
    } else if (notifies && !same_text(c->action, "monitor")) {
        put_lists(t, params);
    }
}

static GHashTable *params_of(const struct test *t, const struct call *c, const char *const *more)
{
    GHashTable *params = rsc_params_new();
    GHashTableIter given;
    gpointer name, value;

    if (same_text(c->action, "meta-data")) { /* the tools ask before there is a resource */
        return params;
    }
    put(params, "crm_feature_set", CRM_FEATURE_SET);
    put(params, "CRM_meta_on_node", g_get_host_name());
    put(params, "CRM_meta_on_node_uuid", "1");
    g_hash_table_insert(params, g_strdup("CRM_meta_timeout"), g_strdup_printf("%u", c->limit_ms));
    if (c->interval_ms > 0) {
        put(params, "CRM_meta_name", c->action);
        g_hash_table_insert(params, g_strdup("CRM_meta_interval"), g_strdup_printf("%u", c->interval_ms));
    } else if (same_text(c->action, "monitor")) {
        put(params, "CRM_meta_op_target_rc", "7");
    }
    if (t->promotable) {
        put_clone(t, c, params);
    }
    put_all(params, more);
    for (g_hash_table_iter_init(&given, t->params); g_hash_table_iter_next(&given, &name, &value);) {
        put(params, name, value);
    }
    return params;
}

unsigned advised_ms(const struct test *t, const char *action)
{
    int64_t longest = 0;

    for (const xmlNode *declared = NULL; (declared = agent_action(t->metadata, action, declared)) != NULL;) {
        longest = MAX(longest, msec_parse(xml_get(declared, "timeout")));
    }
    return (unsigned)MIN(longest, G_MAXINT / 2);
}

/* ---- running ---- */

struct waiting {
    struct call *call;
    svc_t *svc; /* NULL: it has ended */
    guint look, patience;
};

static bool always(const svc_result_t *result, void *arg)
{
    (void)result;
    (void)arg;
    return true;
}

static void on_done(svc_t *svc, svc_result_t *result, void *arg)
{
    struct waiting *w = arg;

    (void)svc;
    w->call->result = *result;
    *result = (svc_result_t){0};
    w->svc = NULL;
}

static gboolean on_nearly_over(gpointer data)
{
    struct waiting *w = data;
    g_autoptr(GArray) family = family_list();

    w->look = 0;
    for (guint i = 0; i < family->len; i++) {
        const struct member *member = &g_array_index(family, struct member, i);
        pid_t group = getpgid(member->pid);

        /* the first child of the agent, which leads a group and is no orphan */
        for (guint k = 0; w->call->waited_for == NULL && group != member->pid && k < family->len; k++) {
            const struct member *leader = &g_array_index(family, struct member, k);

            if (leader->pid == group && !leader->is_root) {
                w->call->waited_for = g_strdup(member->command);
            }
        }
    }
    return G_SOURCE_REMOVE;
}

static void give_up(struct waiting *w, int status, const char *reason)
{
    svc_cancel(w->svc);
    w->svc = NULL;
    svc_result_set(&w->call->result, OCF_UNKNOWN_ERROR, status, reason);
}

static gboolean on_unkillable(gpointer data)
{
    struct waiting *w = data;

    w->patience = 0;
    if (w->svc != NULL) {
        give_up(w, EXEC_TIMEOUT, "The agent did not end although it was killed");
    }
    return G_SOURCE_REMOVE;
}

static void run(struct test *t, struct call *c, GHashTable *params)
{
    const svc_request_t request = {.rsc_id = t->name,
                                   .standard = "ocf",
                                   .provider = t->provider,
                                   .agent = t->type,
                                   .path = t->path,
                                   .action = c->action,
                                   .interval_ms = c->interval_ms,
                                   .timeout_ms = c->limit_ms,
                                   .params = params,
                                   .wants_words = always};
    struct waiting w = {.call = c};
    gint64 begin = g_get_monotonic_time();

    w.svc = svc_start(&request, on_done, &w);
    w.look = g_timeout_add(c->limit_ms - MIN(LOOK_AHEAD_MS, c->limit_ms), on_nearly_over, &w);
    w.patience = g_timeout_add(c->limit_ms + UNKILLABLE_MS, on_unkillable, &w);
    while (w.svc != NULL) {
        g_main_context_iteration(NULL, TRUE);
        if (w.svc != NULL && t->interrupted && !same_text(c->action, "stop") &&
            !same_text(c->action, "demote")) {
            give_up(&w, EXEC_CANCELLED, NULL);
        }
    }
    c->took_ms = (unsigned)((g_get_monotonic_time() - begin) / 1000);
    g_clear_handle_id(&w.look, g_source_remove);
    g_clear_handle_id(&w.patience, g_source_remove);
}

bool returned(const struct call *c, int rc)
{
    int got = same_text(c->action, "monitor") ? rc_undegraded(c->result.rc) : c->result.rc;

    return c->result.status == EXEC_DONE && got == rc;
}

static enum belief belief_after(const struct call *c)
{
    if (same_text(c->action, "start")) {
        return MAX(c->before, IS_STARTED);
    }
    if (same_text(c->action, "promote")) {
        return IS_PROMOTED;
    }
    if (same_text(c->action, "demote") && returned(c, OCF_OK)) {
        return IS_STARTED;
    }
    return same_text(c->action, "stop") && returned(c, OCF_OK) ? IS_STOPPED : c->before;
}

struct call *call_with(struct test *t, const char *action, unsigned interval_ms, const char *when,
                       const char *const *more)
{
    struct call *c = g_new0(struct call, 1);
    unsigned limit_ms = t->timeout_ms > 0 ? t->timeout_ms : advised_ms(t, action);

    *c = (struct call){.action = action,
                       .when = g_intern_string(when),
                       .interval_ms = interval_ms,
                       .before = t->belief,
                       .promotable = t->promotable,
                       .limit_ms = limit_ms > 0 ? limit_ms : DEFAULT_TIMEOUT_MS};
    g_autoptr(GHashTable) params = params_of(t, c, more);

    run(t, c, params);
    t->belief = belief_after(c);
    g_ptr_array_add(t->calls, c);
    report_call(t, c);
    return c;
}

struct call *call(struct test *t, const char *action, const char *when)
{
    return call_with(t, action, 0, when, NULL);
}

struct call *call_monitor(struct test *t, const char *when)
{
    return call_with(t, "monitor", MONITOR_INTERVAL_MS, when, NULL);
}

void pause_ms(unsigned ms)
{
    g_usleep((gulong)ms * 1000);
    (void)g_main_context_iteration(NULL, FALSE);
}
