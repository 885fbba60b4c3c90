/* Running actions of agents: preparation, environment, results (executor.md §6, §7). */
#include "config.h"
#include "lib/services/services.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/common/daemon/daemon.h"
#include "lib/common/log.h"
#include "lib/common/results.h"
#include "lib/common/time_format.h"
#include "lib/common/xml/xml.h"
#include "lib/services/agent_file.h"
#include "lib/services/agents.h"
#include "lib/common/printable.h"
#include "lib/common/config/secrets.h"
#include "lib/common/config/agent_output.h"
#include "lib/services/last_words.h"
#include "lib/services/proc.h"
#include "lib/services/systemd.h"
#include "lib/services/systemd_pace.h"

#define ENV_NAME_MAX 499u            /* longer names of environment variables are cut */
#define EXIT_REASON_MAX 128u
#define NAGIOS_ARGS_MAX 255u
#define SECRET_MAX 254u

struct svc {
    svc_result_t result;
    rsc_class_t class;               /* resolved */
    char *name;                      /* rsc_action_interval */
    char *action;
    char *path;                      /* executable, NULL for systemd */
    unsigned timeout_ms, interval_ms;
    proc_t *proc;
    GPtrArray *secrets;              /* among its parameters; NULL: a user reads its output */
    systemd_op_t *systemd;
    guint deferred;                  /* report of an immediate result */
    last_words_t *last_words;        /* NULL: none are wanted */
    bool (*wants_words)(const svc_result_t *result, void *arg);
    gint64 ended_us;
    svc_done_fn done;
    void *arg;
};

/* ---- results ---- */

/* The last exit reason that an agent wrote to stderr, or NULL (§6.7). Secrets are masked only behind the
 * prefix, which may look like a part of one. */
static char *exit_reason(const char *err, const GPtrArray *secrets)
{
    const char *last = NULL;

    for (const char *p = err; p != NULL && (p = strstr(p, EXIT_REASON_PREFIX)) != NULL; p++) {
        last = p;
    }
    if (last == NULL) {
        return NULL;
    }
    last += strlen(EXIT_REASON_PREFIX);
    g_autofree char *line = g_strndup(last, strcspn(last, "\n"));
    g_autofree char *masked = secrets != NULL ? secret_hide(line, secrets) : g_strdup(line);
    g_autofree char *shown = printable(masked, "\t");

    return shown[0] != '\0' ? g_strndup(shown, printable_cut(shown, EXIT_REASON_MAX)) : NULL;
}

/* The error that kept us from running it, as the reference words it (§6.1). */
static void set_errno_result(svc_result_t *result, int error, const char *name)
{
    switch (error) {
        case ENOENT:
        case EISDIR:
        case ENOTDIR:
        case EINVAL:
        case ENOEXEC:
            svc_result_setf(result, OCF_NOT_INSTALLED, EXEC_NOT_INSTALLED, "%s: %s", name,
                            pcmk_strerror(error));
            break;
        case EACCES:
        case EPERM:
            svc_result_setf(result, OCF_INSUFFICIENT_PRIV, EXEC_ERROR, "%s: %s", name, pcmk_strerror(error));
            break;
        default:
            svc_result_set(result, OCF_UNKNOWN_ERROR, EXEC_ERROR, pcmk_strerror(error));
            break;
    }
}

/* ---- secrets ---- */

/* First line of a small file, trailing blanks removed; false when it cannot be read. */
static bool read_secret_line(const char *path, char buffer[SECRET_MAX + 1])
{
    FILE *file = fopen(path, "re");
    bool ok = false;

    if (file != NULL) {
        ok = fgets(buffer, SECRET_MAX + 1, file) != NULL;
        fclose(file);
    }
    if (ok) {
        buffer[strcspn(buffer, "\n")] = '\0';
        g_strchomp(buffer);
    }
    return ok;
}

char *svc_secret_file(const char *rsc_id, const char *name, const char *value)
{
    return strcmp(value, SECRET_MARK) == 0 ? g_strdup_printf("%s/%s/%s", SECRETS_DIR, rsc_id, name) : NULL;
}

static char *load_secret(const char *rsc_id, const char *name)
{
    char value[SECRET_MAX + 1], signature[SECRET_MAX + 1];
    char *path = svc_secret_file(rsc_id, name, SECRET_MARK);
    char *sign_path = g_strdup_printf("%s.sign", path);
    char *digest = NULL, *result = NULL;

    if (strchr(name, '/') == NULL && strchr(rsc_id, '/') == NULL && read_secret_line(path, value)
        && read_secret_line(sign_path, signature)) {
        digest = md5_hex(value, strlen(value));
        if (strcasecmp(digest, signature) == 0) {
            result = g_strdup(value);
        }
    }
    if (result == NULL) {
        log_err("Cannot load secret %s of resource %s from %s", name, rsc_id, path);
    }
    free(digest);
    g_free(sign_path);
    g_free(path);
    return result;
}

bool svc_load_secrets(const char *rsc_id, GHashTable *params)
{
    GHashTableIter iter;
    gpointer name, value;
    bool ok = true;

    if (params == NULL) {
        return true;
    }
    g_hash_table_iter_init(&iter, params);
    while (g_hash_table_iter_next(&iter, &name, &value)) {
        char *secret = strcmp(value, SECRET_MARK) == 0 ? load_secret(rsc_id, name) : NULL;

        if (secret != NULL) {
            g_hash_table_iter_replace(&iter, secret);
        } else if (strcmp(value, SECRET_MARK) == 0) {
            ok = false;
        }
    }
    return ok;
}

/* ---- environment and arguments ---- */

static char **set_env(char **env, const char *name, const char *value)
{
    char *cut = g_strndup(name, ENV_NAME_MAX);

    if (cut[0] != '\0' && strchr(cut, '=') == NULL) {
        env = g_environ_setenv(env, cut, value, TRUE);
    }
    g_free(cut);
    return env;
}

char **svc_ocf_environment(char **env, const svc_request_t *req)
{
    GHashTable *params = req->params;
    GHashTableIter iter;
    gpointer name, value;

    if (params != NULL) {
        g_hash_table_iter_init(&iter, params);
        while (g_hash_table_iter_next(&iter, &name, &value)) {
            char *variable = strcmp(name, "OCF_CHECK_LEVEL") == 0
                                 ? g_strdup(name)
                                 : g_strdup_printf("OCF_RESKEY_%s", (char *)name);
            env = set_env(env, variable, value);
            g_free(variable);
        }
    }
    env = set_env(env, "OCF_RA_VERSION_MAJOR", "1");
    env = set_env(env, "OCF_RA_VERSION_MINOR", "1");
    env = set_env(env, "OCF_ROOT", OCF_ROOT);
    env = set_env(env, "OCF_EXIT_REASON_PREFIX", EXIT_REASON_PREFIX);
    env = set_env(env, "OCF_RESOURCE_INSTANCE", req->rsc_id);
    env = set_env(env, "OCF_RESOURCE_TYPE", req->agent);
    env = set_env(env, "OCF_RESOURCE_PROVIDER", req->provider);
    return env;
}

/* Arguments of a nagios plug-in; NULL with E2BIG when there are too many. */
static char **nagios_arguments(const svc_request_t *req, const char *path, int *error)
{
    GPtrArray *args = g_ptr_array_new_with_free_func(g_free);
    GHashTableIter iter;
    gpointer name, value;

    g_ptr_array_add(args, g_strdup(path));
    if (strcasecmp(req->action, "monitor") == 0 && req->interval_ms == 0) {
        g_ptr_array_add(args, g_strdup("--version"));
    } else if (req->params != NULL) {
        g_hash_table_iter_init(&iter, req->params);
        while (g_hash_table_iter_next(&iter, &name, &value)) {
            if (strcmp(name, "crm_feature_set") != 0 && strstr(name, "CRM_meta_") == NULL) {
                g_ptr_array_add(args, g_strdup_printf("--%s", (char *)name));
                g_ptr_array_add(args, g_strdup(value));
            }
        }
    }
    if (args->len > NAGIOS_ARGS_MAX) {
        g_ptr_array_unref(args);
        *error = E2BIG;
        return NULL;
    }
    g_ptr_array_add(args, NULL);
    return (char **)g_ptr_array_free(args, FALSE);
}

char *svc_agent_path(rsc_class_t class, const char *provider, const char *agent)
{
    switch (class) {
        case CLASS_OCF:
            return g_build_filename(OCF_RESOURCE_PATH, provider, agent, NULL);
        case CLASS_LSB:
            return agent[0] == '/' ? g_strdup(agent) : g_build_filename(LSB_DIR, agent, NULL);
        case CLASS_NAGIOS:
            return agent[0] == '/' ? g_strdup(agent) : g_build_filename(NAGIOS_DIR, agent, NULL);
        default:
            return NULL;
    }
}

#define NOT_EXECUTED "Child process was unable to execute file"

/* What the child does when exec fails; runs between fork and exec. */
static int child_exec_failed(int error, void *arg)
{
    const svc_t *svc = arg;
    svc_result_t result = {0};

    if (svc->class == CLASS_OCF) {
        const char text[] = EXIT_REASON_PREFIX NOT_EXECUTED "\n";
        ssize_t ignored = write(STDERR_FILENO, text, sizeof(text) - 1);
        (void)ignored;
    }
    set_errno_result(&result, error, "");
    int rc = result.rc;
    if (svc->class == CLASS_LSB && strcasecmp(svc->action, "status") == 0) {
        rc = rc == OCF_NOT_INSTALLED ? 150 : rc == OCF_INSUFFICIENT_PRIV ? 151 : 4;
    }
    return rc;
}

/* ---- running ---- */

static bool request_complete(const svc_request_t *req)
{
    return req->rsc_id != NULL && req->standard != NULL && req->agent != NULL && req->action != NULL
           && (!rsc_class_has_provider(req->standard) || req->provider != NULL);
}

/* Fill in svc->path, or its result when it cannot run; true = go on. */
static bool svc_prepare(svc_t *svc, const svc_request_t *req)
{
    struct stat st;

    if (!request_complete(req)) {
        svc_result_set(&svc->result, OCF_UNKNOWN_ERROR, EXEC_ERROR_FATAL,
                       "Required agent or action information missing");
        return false;
    }
    svc->class = rsc_class_resolve(rsc_class(req->standard), req->agent);
    svc->action = g_strdup(rsc_class_action(svc->class, req->action));
    svc->name = g_strdup_printf("%s_%s_%u", req->rsc_id, req->action, req->interval_ms);
    if (svc->class == CLASS_SYSTEMD) {
        return true;
    }
    if (svc->class == CLASS_NAGIOS && strcasecmp(req->action, "stop") == 0) {
        svc_result_set(&svc->result, OCF_OK, EXEC_DONE, NULL);
        return false;
    }
    svc->path = req->path != NULL ? g_strdup(req->path)
                                  : svc_agent_path(svc->class, req->provider, req->agent);
    if (svc->path != NULL && stat(svc->path, &st) == 0) {
        return true;
    }
    /* An OCF agent that cannot be looked up is not installed, whatever the reason. Any other result would
     * also fail the stop that follows the probe, and get the node fenced. */
    svc->result.unprepared = svc->path == NULL || svc->class == CLASS_OCF;
    if (svc->result.unprepared) {
        set_errno_result(&svc->result, ENOENT, req->agent);
    } else {
        set_errno_result(&svc->result, errno, svc->path);
    }
    if (svc->class == CLASS_NAGIOS) {
        svc->result.poll = true;
        svc->result.rc = OCF_UNKNOWN_ERROR;         /* a missing plug-in is "state unknown" for this class */
    }
    return false;
}

static bool on_fail_is_block(const svc_request_t *req)
{
    const char *on_fail = req->params != NULL ? g_hash_table_lookup(req->params, "CRM_meta_on_fail") : NULL;

    return on_fail != NULL && strcmp(on_fail, "block") == 0;
}

/* Build the command in spec (what it points to is released with free_spec()). 0 or errno. */
static int build_spec(svc_t *svc, const svc_request_t *req, proc_spec_t *spec)
{
    int error = 0;

    *spec = (proc_spec_t){
        .name = svc->name,
        .path = svc->path,
        .timeout_ms = req->timeout_ms,
        .kill_child_only = on_fail_is_block(req),
        .exec_failed = child_exec_failed,
        .exec_failed_arg = svc,
        .watcher = req->watcher,
    };
    if (svc->class == CLASS_NAGIOS) {
        spec->argv = nagios_arguments(req, svc->path, &error);
        return error;
    }
    char *const argv[] = {svc->path, svc->action, NULL};
    spec->argv = g_strdupv((char **)argv);
    if (svc->class == CLASS_OCF) {
        spec->envp = svc_ocf_environment(g_get_environ(), req);
    }
    return 0;
}

static void free_spec(proc_spec_t *spec)
{
    g_strfreev((char **)spec->argv);
    g_strfreev((char **)spec->envp);
}

static void log_streams(const svc_t *svc, const proc_result_t *run)
{
    if (run->err[0] != '\0') {
        log_info("%s stderr: %s", svc->name, run->err);
    }
    if (run->out[0] != '\0') {
        log_debug("%s stdout: %s", svc->name, run->out);
    }
}

static void mask_stream(char **stream, const GPtrArray *secrets)
{
    g_autofree char *written = *stream;

    *stream = secret_hide(written, secrets);
}

/* The child has only the errno, which is ENOENT for DOS line ends and for a missing interpreter. */
static void explain_unexecuted(svc_t *svc)
{
    g_autofree char *why = NULL;

    if (g_strcmp0(svc->result.reason, NOT_EXECUTED) == 0 && agent_file_fault(svc->path, &why) != FILE_SOUND) {
        svc_result_setf(&svc->result, svc->result.rc, EXEC_DONE, NOT_EXECUTED ": %s", why);
    }
}

/* Turn the end of the process into a result. */
static void set_run_result(svc_t *svc, proc_result_t *run)
{
    g_autofree char *reason = svc->class == CLASS_OCF ? exit_reason(run->err, svc->secrets) : NULL;
    char text[64];

    if (svc->secrets != NULL) {
        mask_stream(&run->err, svc->secrets);
    }
    if (svc->secrets != NULL && strcmp(svc->action, "meta-data") != 0) { /* a program reads that */
        mask_stream(&run->out, svc->secrets);
    }
    log_streams(svc, run);
    if (run->timed_out) {
        svc_result_setf(&svc->result, OCF_UNKNOWN_ERROR, EXEC_TIMEOUT,
                        "Resource agent did not complete within %s",
                        interval_text(svc->timeout_ms, text, sizeof(text)));
    } else if (run->signo != 0) {
        svc_result_setf(&svc->result, OCF_UNKNOWN_ERROR, EXEC_ERROR,
                        "Resource agent interrupted by %s signal", strsignal(run->signo));
    } else {
        int rc = rsc_class_exit(svc->class, svc->action, run->exit_status);

        svc_result_set(&svc->result, rc, EXEC_DONE, reason);
        explain_unexecuted(svc);
    }
    if (run->out[0] != '\0') {
        svc->result.out = run->out;
        run->out = NULL;
    }
    if (run->err[0] != '\0') {
        svc->result.err = run->err;
        run->err = NULL;
    }
}

/* A nagios probe only shows that the plug-in is there; a start fails until what it looks at has come up. */
static void adjust_nagios(svc_t *svc)
{
    svc->result.poll = svc->class == CLASS_NAGIOS && svc->result.rc != OCF_OK;
    if (svc->class == CLASS_NAGIOS && svc->result.status == EXEC_DONE && svc->result.rc == OCF_OK
        && svc->interval_ms == 0 && strcasecmp(svc->action, "monitor") == 0) {
        svc->result.rc = OCF_NOT_RUNNING;
    }
}

static void svc_free(svc_t *svc)
{
    last_words_free(svc->last_words);
    g_clear_pointer(&svc->secrets, g_ptr_array_unref);
    if (svc->deferred != 0) {
        g_source_remove(svc->deferred);
    }
    svc_result_clear(&svc->result);
    g_free(svc->name);
    g_free(svc->action);
    g_free(svc->path);
    g_free(svc);
}

static void svc_report(void *arg)
{
    svc_t *svc = arg;

    svc->result.collecting_ms = (unsigned)((g_get_monotonic_time() - svc->ended_us) / 1000);
    svc->done(svc, &svc->result, svc->arg);
    svc_free(svc);
}

static void svc_finish(svc_t *svc)
{
    svc->ended_us = g_get_monotonic_time();
    if (svc->last_words != NULL && svc->wants_words(&svc->result, svc->arg)) {
        last_words_collect(svc->last_words, &svc->result, svc->secrets, svc_report, svc);
    } else {
        svc_report(svc);
    }
}

static gboolean on_deferred(gpointer data)
{
    svc_t *svc = data;

    svc->deferred = 0;
    svc_finish(svc);
    return G_SOURCE_REMOVE;
}

static void svc_defer(svc_t *svc)
{
    svc->deferred = g_idle_add_full(G_PRIORITY_DEFAULT, on_deferred, svc, NULL);
}

static void on_proc_done(proc_t *proc, proc_result_t *run, void *arg)
{
    svc_t *svc = arg;

    svc->proc = NULL;
    g_clear_pointer(&svc->systemd, systemd_abandon);
    if (strcasecmp(svc->action, rsc_class_action(svc->class, "monitor")) != 0) {
        systemd_files_may_have_changed();
    }
    set_run_result(svc, run);
    adjust_nagios(svc);
    svc_finish(svc);
}

static void on_systemd_done(systemd_op_t *op, svc_result_t *result, void *arg)
{
    svc_t *svc = arg;

    svc->systemd = NULL;
    svc->result = *result;
    *result = (svc_result_t){0};
    svc_finish(svc);
}

/* The request with secrets in place of marks. false: result set, do not run. */
static bool resolve_secrets(svc_t *svc, svc_request_t *req, GHashTable **copy)
{
    *copy = NULL;
    if (req->params == NULL) {
        return true;
    }
    req->params = *copy = rsc_params_copy(req->params);
    if (svc->class == CLASS_LSB) { /* an init script gets no parameters */
        return true;
    }
    if (!svc_load_secrets(req->rsc_id, *copy) && strcasecmp(req->action, "stop") != 0) {
        svc_result_set(&svc->result, OCF_INVALID_PARAM, EXEC_DONE, "Unable to load CIB secrets");
        return false;
    }
    return true;
}

static void start_program(svc_t *svc, const svc_request_t *original)
{
    svc_request_t req = *original;
    GHashTable *params = NULL;
    proc_spec_t spec = {0};
    int error = 0;

    if (!resolve_secrets(svc, &req, &params)) {
        svc_defer(svc);
    } else {
        g_autoptr(GHashTable) declared = secret_declared_new();

        secret_declared_by_list(declared, req.private_names);
        svc->secrets = secret_values(params, original->params, declared);
        error = build_spec(svc, &req, &spec);
        if (error == 0) {
            svc->proc = proc_start(&spec, on_proc_done, svc, &error);
        }
        if (svc->proc == NULL) {
            set_errno_result(&svc->result, error, svc->path);
            svc_defer(svc);
        } else {
            svc->systemd = systemd_watch_agent(original);
        }
        free_spec(&spec);
    }
    if (params != NULL) {
        g_hash_table_unref(params);
    }
}

svc_t *svc_start(const svc_request_t *request, svc_done_fn done, void *arg)
{
    svc_t *svc = g_new0(svc_t, 1);

    svc->done = done;
    svc->arg = arg;
    svc->timeout_ms = request->timeout_ms;
    svc->interval_ms = request->interval_ms;
    if (!svc_prepare(svc, request)) {
        svc_defer(svc);
        return svc;
    }
    svc->wants_words = request->wants_words;
    if (svc->class == CLASS_SYSTEMD) {
        svc->systemd = systemd_start(request, on_systemd_done, svc);
    } else {
        svc->last_words = svc->wants_words != NULL ? last_words_new(request, svc->class, svc->path) : NULL;
        start_program(svc, request);
    }
    return svc;
}

pid_t svc_pid(const svc_t *svc)
{
    return svc->proc != NULL ? proc_pid(svc->proc) : 0;
}

void svc_cancel(svc_t *svc)
{
    if (svc->proc != NULL) {
        proc_kill(svc->proc);
    }
    if (svc->systemd != NULL) {
        systemd_abandon(svc->systemd);
    }
    svc_free(svc);
}

static void run_program(svc_t *svc, const svc_request_t *original)
{
    svc_request_t req = *original;
    GHashTable *params = NULL;
    proc_spec_t spec = {0};
    proc_result_t run = {0};

    if (resolve_secrets(svc, &req, &params)) {
        int error = build_spec(svc, &req, &spec);

        /* No stop follows an action that a user has forced, so a server that is still coming up lives on. */
        spec.kill_child_only = strcmp(req.action, "meta-data") != 0;
        if (error == 0) {
            error = proc_run(&spec, &run);
        }
        if (error != 0) {
            set_errno_result(&svc->result, error, svc->path);
        } else {
            set_run_result(svc, &run);
            adjust_nagios(svc);
        }
        free_spec(&spec);
    }
    proc_result_clear(&run);
    if (params != NULL) {
        g_hash_table_unref(params);
    }
}

void svc_run(const svc_request_t *request, svc_result_t *result)
{
    svc_t *svc = g_new0(svc_t, 1);

    svc->timeout_ms = request->timeout_ms;
    svc->interval_ms = request->interval_ms;
    if (svc_prepare(svc, request)) {
        if (svc->class == CLASS_SYSTEMD) {
            systemd_run(request, &svc->result);
        } else {
            run_program(svc, request);
        }
    }
    *result = svc->result;
    svc->result = (svc_result_t){0};
    svc_free(svc);
}

/* ---- alerts ---- */

struct svc_alert {
    char *id;
    unsigned timeout_ms;
    GPtrArray *secrets;
    svc_alert_done_fn done;
    void *arg;
};

/* Beside its parameters, an alert agent gets its recipient, and may get the value of a node attribute. */
static GPtrArray *alert_secrets(GHashTable *env)
{
    const char *attribute = g_hash_table_lookup(env, "CRM_alert_attribute_name");
    const char *value = g_hash_table_lookup(env, "CRM_alert_attribute_value");
    const char *recipient = g_hash_table_lookup(env, "CRM_alert_recipient");
    GPtrArray *secrets = secret_values(env, NULL, NULL);

    if (recipient != NULL && !g_path_is_absolute(recipient)) {
        g_ptr_array_add(secrets, g_strdup(recipient));
    }
    if (secret_node_attribute_shown(attribute, value) != value) {
        g_ptr_array_add(secrets, g_strdup(value));
    }
    return secrets;
}

static void on_alert_done(proc_t *proc, proc_result_t *run, void *arg)
{
    svc_alert_t *alert = arg;
    g_autofree char *failure = NULL;

    if (run->timed_out) {
        log_warn("Alert agent %s did not complete within %ums", alert->id, alert->timeout_ms);
        failure = g_strdup_printf("was killed at its timeout of %g s", alert->timeout_ms / 1000.0);
    } else if (run->signo != 0) {
        log_warn("Alert agent %s interrupted by %s signal", alert->id, strsignal(run->signo));
        failure = g_strdup_printf("was ended by a signal (%s)", strsignal(run->signo));
    } else {
        log_debug("Alert agent %s ended with status %d", alert->id, run->exit_status);
        failure = run->exit_status != 0 ? g_strdup_printf("exited with status %d", run->exit_status) : NULL;
    }
    if (run->err[0] != '\0') {
        mask_stream(&run->err, alert->secrets);
        log_info("%s stderr: %s", alert->id, run->err);
    }
    g_ptr_array_unref(alert->secrets);
    if (alert->done != NULL) {
        alert->done(failure, run->err, alert->arg);
    }
    g_free(alert->id);
    g_free(alert);
}

int svc_alert_start(const char *id, const char *path, unsigned timeout_ms, GHashTable *env,
                    svc_alert_done_fn done, void *arg)
{
    proc_spec_t spec = {.name = id, .path = path, .timeout_ms = timeout_ms, .as_user = getuid() == 0};
    GHashTableIter iter;
    gpointer name, value;
    struct stat st;
    int rc = stat(path, &st) < 0 || access(path, X_OK) < 0 ? -errno : 0;

    if (rc == 0 && spec.as_user) {
        rc = daemon_user_ids(&spec.uid, &spec.gid);
    }
    if (rc < 0) {
        log_warn("Cannot run alert agent %s (%s): %s", id, path, strerror(-rc));
        return rc;
    }
    char **variables = g_get_environ();
    g_hash_table_iter_init(&iter, env);
    while (g_hash_table_iter_next(&iter, &name, &value)) {
        variables = set_env(variables, name, value);
    }
    spec.envp = variables;
    svc_alert_t *alert = g_new0(svc_alert_t, 1);
    *alert = (svc_alert_t){.id = g_strdup(id), .timeout_ms = timeout_ms, .done = done, .arg = arg};
    if (proc_start(&spec, on_alert_done, alert, &rc) == NULL) {
        log_warn("Cannot run alert agent %s (%s): %s", id, path, strerror(rc));
        g_free(alert->id);
        g_free(alert);
        rc = -rc;
    } else {
        alert->secrets = alert_secrets(env);
        rc = 0;
    }
    g_strfreev(variables);
    return rc;
}
