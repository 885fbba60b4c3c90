/* What the tester does to an agent, in order. A step returns false when the next ones would only repeat its
 * finding. */
#include "config.h"
#include "tools/agent/tester.h"

#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>

#include "lib/common/score.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "lib/services/agent_file.h"

#define ROUND_MS 100u
#define DYING_MS 1000u    /* a process may need so long to exit after it has given up its work */
#define PATIENCE_MS 8000u /* what has not happened by then counts as not happening */
#define HUNG_STOP "the stop of a hung service"
#define NO_PROCESS "start has left no process of its own"

static bool declares(const struct test *t, const char *action)
{
    return agent_action(t->metadata, action, NULL) != NULL;
}

static void report_failure(struct test *t, const struct call *c, const char *id)
{
    g_autofree char *detail =
        c->waited_for != NULL ? g_strdup_printf("It was waiting for: %s", c->waited_for) : NULL;

    if (c->result.status != EXEC_TIMEOUT) {
        report(t, id, c, NULL);
    } else if (same_text(c->action, "start")) {
        report(t, "start-foreground", c, detail);
    } else if (same_text(c->action, "monitor") || same_text(c->action, "stop") ||
               same_text(c->action, "promote") || same_text(c->action, "demote")) {
        report(t, "timeout", c, detail);
    } else {
        report(t, id, c, detail);
    }
}

static bool expect(struct test *t, const struct call *c, int rc, const char *id)
{
    if (!returned(c, rc)) {
        report_failure(t, c, id);
    }
    return returned(c, rc) && !t->interrupted;
}

static gint64 deadline(unsigned ms)
{
    return g_get_monotonic_time() + (gint64)ms * 1000;
}

/* Pauses, unless the time is over. */
static bool waits_until(const struct test *t, gint64 end, unsigned round_ms)
{
    if (t->interrupted || g_get_monotonic_time() >= end) {
        return false;
    }
    pause_ms(round_ms);
    return true;
}

static bool monitor_comes_to(struct test *t, int rc)
{
    for (gint64 end = deadline(PATIENCE_MS); waits_until(t, end, 10 * ROUND_MS);) {
        if (returned(call_monitor(t, "a while later"), rc)) {
            return true;
        }
    }
    return false;
}

static bool family_ends(const struct test *t, unsigned ms)
{
    for (gint64 end = deadline(ms); !family_is_empty();) {
        if (!waits_until(t, end, ROUND_MS)) {
            return false;
        }
    }
    return true;
}

static char *about(const struct member *member, const char *what)
{
    return g_strdup_printf("Process %d %s: %s", (int)member->pid, what, member->command);
}

/* NULL: none is left. */
static char *about_first(const char *what)
{
    g_autoptr(GArray) family = family_list();

    return family->len > 0 ? about(&g_array_index(family, struct member, 0), what) : NULL;
}

/* ---- before the first start ---- */

bool inspect_agent(struct test *t)
{
    g_autoptr(GPtrArray) of_file = agent_flaws_new(), of_metadata = agent_flaws_new();

    agent_flaws_of_file(of_file, t->path);
    const struct agent_flaw *worst = agent_flaws_worst(of_file);
    bool is_fatal = worst != NULL && worst->weight == FLAW_FATAL;

    /* What the cluster does about such a file depends on the executor's result for it. */
    report_flaws(t, of_file, is_fatal ? call(t, "meta-data", "to see how the execution fails") : NULL);
    if (worst != NULL) {
        return false;
    }
    const struct call *c = call(t, "meta-data", "without parameters");

    t->metadata = agent_flaws_of_metadata(of_metadata, returned(c, OCF_OK) ? c->result.out : NULL);
    report_flaws(t, of_metadata, c);
    return !t->interrupted;
}

/* NULL: none is missing. */
static char *about_missing_parameter(const struct test *t)
{
    const xmlNode *root = t->metadata != NULL ? xmlDocGetRootElement(t->metadata) : NULL;

    xml_foreach(parameter, xml_first(root, "parameters"), "parameter") {
        const char *name = xml_get(parameter, "name");

        if (name != NULL && xml_get_true(parameter, "required") && !g_hash_table_contains(t->params, name)) {
            return g_strdup_printf("The required parameter %s was not given.", name);
        }
    }
    return NULL;
}

/* It also decides whether the agent is tested in a promotable clone. */
static bool validates(struct test *t)
{
    t->promotable = declares(t, "promote") && declares(t, "demote");
    if (!declares(t, "validate-all")) {
        return true;
    }
    const struct call *c = call(t, "validate-all", "before the first start");

    if (!returned(c, OCF_OK) && t->promotable) {
        t->promotable = false;
        c = call(t, "validate-all", "outside a promotable clone");
        if (returned(c, OCF_OK)) {
            report_unchecked(t, "promotion", "validate-all rejects these parameters in a promotable clone");
        }
    }
    if (!returned(c, OCF_OK)) {
        g_autofree char *missing = about_missing_parameter(t);

        report(t, "validate-fails", c, missing);
    }
    return returned(c, OCF_OK) || returned(c, OCF_UNIMPLEMENTED);
}

static bool is_stopped_at_first(struct test *t)
{
    const struct call *c = call(t, "monitor", "before the first start");

    if (returned(c, OCF_OK) || returned(c, OCF_RUNNING_PROMOTED)) {
        out_tool_err(t->out,
                     "The first probe says that the service runs, so nothing is done to it. Stop it, or "
                     "choose another with -n and -o. If it does not run, monitor is wrong: it must "
                     "return 7.");
        t->refused = true;
        return false;
    }
    if (!expect(t, c, OCF_NOT_RUNNING, "probe-fails")) {
        return false;
    }
    t->belief = IS_STOPPED;
    (void)expect(t, call(t, "no-such-action", "to see that it is refused"), OCF_UNIMPLEMENTED,
                 "unknown-action");
    (void)expect(t, call(t, "stop", "before the first start"), OCF_OK, "stop-twice");
    return !t->interrupted;
}

/* ---- start ---- */

static void notify(struct test *t, const char *type, const char *action)
{
    g_autoptr(GPtrArray) more = g_ptr_array_new_with_free_func(g_free);

    if (!t->promotable || !declares(t, "notify")) {
        return;
    }
    g_ptr_array_add(more, g_strdup_printf("CRM_meta_notify_type=%s", type));
    g_ptr_array_add(more, g_strdup_printf("CRM_meta_notify_operation=%s", action));
    g_ptr_array_add(more, g_strdup_printf("CRM_meta_notify_%s_resource=%s:0", action, t->name));
    g_ptr_array_add(more, g_strdup_printf("CRM_meta_notify_%s_uname=%s", action, g_get_host_name()));
    g_ptr_array_add(more, NULL);
    g_autofree char *when = g_strdup_printf("%s %s", same_text(type, "pre") ? "before" : "after", action);

    (void)expect(t, call_with(t, "notify", 0, when, (const char *const *)more->pdata), OCF_OK,
                 "notify-fails");
}

static bool starts(struct test *t)
{
    if (!expect(t, call(t, "start", "while the service is stopped"), OCF_OK, "start-fails")) {
        return false;
    }
    const struct call *c = call_monitor(t, "directly after the start");

    if (returned(c, OCF_OK)) {
        return true;
    }
    if (c->result.status == EXEC_TIMEOUT || returned(c, OCF_RUNNING_PROMOTED)) {
        report_failure(t, c, t->promotable ? "start-promotes" : "monitor-misses-service");
        return false;
    }
    if (monitor_comes_to(t, OCF_OK)) {
        report(t, "start-early", c, "A later monitor succeeded.");
        return true;
    }
    g_autofree char *detail = about_first("runs");

    report(t, detail != NULL ? "monitor-misses-service" : "start-starts-nothing", c, detail);
    return false;
}

static const struct member *find_member(const GArray *family, pid_t pid)
{
    for (guint i = 0; i < family->len; i++) {
        if (g_array_index(family, struct member, i).pid == pid) {
            return &g_array_index(family, struct member, i);
        }
    }
    return NULL;
}

/* NULL: no process that began since runs beside an older one with the same command. */
static char *about_second_copy(const GArray *before)
{
    g_autoptr(GArray) now = family_list();

    for (guint i = 0; i < now->len; i++) {
        const struct member *fresh = &g_array_index(now, struct member, i);

        for (guint k = 0; fresh->is_root && find_member(before, fresh->pid) == NULL && k < now->len; k++) {
            const struct member *old = &g_array_index(now, struct member, k);

            if (old->is_root && find_member(before, old->pid) != NULL &&
                same_text(old->command, fresh->command)) {
                return about(fresh, "runs beside the first");
            }
        }
    }
    return NULL;
}

static char *about_kept_pipes(const GArray *before)
{
    g_autoptr(GArray) family = family_list();

    (void)before;
    for (guint i = 0; i < family->len; i++) {
        const struct member *member = &g_array_index(family, struct member, i);

        if (family_writes_to_nobody(family, member->pid) && !family_is_filter(member->pid)) {
            return about(member, "has a pipe that nobody reads");
        }
    }
    return NULL;
}

/* A helper that soon ends by itself is no finding, so what is seen has to last. */
static char *lasting(const struct test *t, char *(*look)(const GArray *before), const GArray *before)
{
    char *seen = look(before);

    for (gint64 end = deadline(PATIENCE_MS / 2); seen != NULL && waits_until(t, end, ROUND_MS);) {
        g_free(seen);
        seen = look(before);
    }
    return seen;
}

static bool starts_twice(struct test *t, const struct call *first)
{
    g_autofree char *pipes = lasting(t, about_kept_pipes, NULL);

    if (pipes != NULL) {
        report(t, "keeps-pipes", first, pipes);
    }
    if (!expect(t, call_monitor(t, "for the second time"), OCF_OK, "monitor-unsteady")) {
        return false;
    }
    (void)expect(t, call(t, "monitor", "while the service runs"), OCF_OK, "probe-misses-service");
    g_autoptr(GArray) before = family_list();
    const struct call *c = call(t, "start", "while the service runs");

    if (!expect(t, c, OCF_OK, "start-twice")) {
        return !t->interrupted;
    }
    pause_ms(ROUND_MS); /* for a child to become what it executes */
    g_autofree char *copy = lasting(t, about_second_copy, before);

    if (copy != NULL) {
        report(t, "second-copy", c, copy);
    }
    return copy == NULL && expect(t, call_monitor(t, "after the second start"), OCF_OK, "monitor-unsteady");
}

/* ---- while it runs ---- */

static void monitors_deeply(struct test *t)
{
    for (const xmlNode *action = NULL; (action = agent_action(t->metadata, "monitor", action)) != NULL;) {
        int depth = xml_int_or(action, "depth", 0);
        g_autofree char *level = g_strdup_printf("OCF_CHECK_LEVEL=%d", depth);
        g_autofree char *when = g_strdup_printf("with %s", level);

        if (depth > 0) {
            (void)expect(t, call_with(t, "monitor", 60000, when, (const char *[]){level, NULL}), OCF_OK,
                         "deep-monitor");
        }
    }
}

static bool reloads(struct test *t)
{
    static const char *const actions[] = {"reload-agent", "reload"};

    for (size_t i = 0; i < G_N_ELEMENTS(actions); i++) {
        if (declares(t, actions[i]) &&
            expect(t, call(t, actions[i], "while the service runs"), OCF_OK, "reload-fails") &&
            !expect(t, call_monitor(t, "after the reload"), OCF_OK, "reload-fails")) {
            return false;
        }
    }
    return !t->interrupted;
}

/* After a promote or demote. ids: of its failure, a wrong role, and the failure of a second one. */
static bool has_role(struct test *t, const struct call *c, int rc, const char *const ids[3])
{
    g_autofree char *when = g_strdup_printf("directly after %s", c->action);

    if (!expect(t, c, OCF_OK, ids[0])) {
        return false;
    }
    notify(t, "post", c->action);
    if (!expect(t, call_monitor(t, when), rc, ids[1])) {
        return false;
    }
    (void)expect(t, call(t, c->action, "for the second time"), OCF_OK, ids[2]);
    return !t->interrupted;
}

static bool promotes(struct test *t)
{
    if (!t->promotable) {
        return true;
    }
    bool has_score = t->live || has_promotion_score(t);

    if (t->live) {
        report_unchecked(t, "the promotion score", "--live was given");
    }
    notify(t, "pre", "promote");
    const struct call *c = call(t, "promote", "while the service is unpromoted");

    if (returned(c, OCF_NOT_CONFIGURED) && !has_score) {
        report_unchecked(t, "promotion", "promote says that these parameters are not meant for it");
        t->belief = IS_STARTED;
        t->promotable = false;
        return true;
    }
    if (!has_score) {
        report(t, "no-score", NULL, NULL);
    }
    if (!has_role(t, c, OCF_RUNNING_PROMOTED,
                  (const char *[]){"promote-fails", "monitor-promoted", "promote-twice"})) {
        return false;
    }
    notify(t, "pre", "demote");
    return has_role(t, call(t, "demote", "while the service is promoted"), OCF_OK,
                    (const char *[]){"demote-fails", "monitor-demoted", "demote-twice"});
}

/* ---- stop ---- */

/* false: something of it still runs. */
static bool has_ended(struct test *t, const struct call *stop)
{
    bool was_prompt = family_ends(t, DYING_MS);
    g_autofree char *late = about_first("still ran a second later");
    const struct call *c = call(t, "monitor", "after the stop");
    bool seems_active = returned(c, OCF_OK) || returned(c, OCF_RUNNING_PROMOTED);

    if (!was_prompt && !family_ends(t, PATIENCE_MS)) {
        g_autofree char *detail = about_first("still runs");

        report(t, seems_active ? "stop-stops-nothing" : "survivor", stop, detail);
        return false;
    }
    if (!was_prompt) {
        report(t, "stop-early", stop, late);
    } else if (seems_active) {
        bool ends = monitor_comes_to(t, OCF_NOT_RUNNING);

        report(t, ends ? "stop-early" : "stop-stops-nothing", stop,
               ends ? "A monitor found the service afterwards, and a later one did not."
                    : "monitor still finds the service. If it has ended, monitor is wrong.");
        return ends;
    } else {
        (void)expect(t, c, OCF_NOT_RUNNING, "monitor-after-stop");
    }
    return !t->interrupted;
}

static bool stops(struct test *t)
{
    notify(t, "pre", "stop");
    const struct call *c = call(t, "stop", "while the service runs");

    if (!expect(t, c, OCF_OK, "stop-fails") || !has_ended(t, c)) {
        return false;
    }
    (void)expect(t, call(t, "stop", "for the second time"), OCF_OK, "stop-twice");
    return !t->interrupted;
}

/* ---- the service dies ---- */

/* NULL: the service has none that the agent does not need itself. */
static char *service_program(const struct test *t)
{
    g_autoptr(GArray) family = family_list();
    g_auto(GStrv) interpreter = agent_file_interpreter(t->path);
    g_autofree char *needed = interpreter != NULL ? g_find_program_in_path(interpreter[0]) : NULL;

    for (guint i = 0; i < family->len; i++) {
        const struct member *member = &g_array_index(family, struct member, i);
        char *program = member->is_root ? family_program(member->pid) : NULL;

        if (program != NULL && !is_same_file(program, t->path) && !is_same_file(program, "/bin/sh") &&
            !is_same_file(program, text_or(needed, "/bin/sh"))) {
            return program;
        }
        g_free(program);
    }
    return NULL;
}

static bool survives_kill(struct test *t)
{
    family_kill();
    const struct call *monitor = call_monitor(t, "after the service was killed");
    bool noticed = !returned(monitor, OCF_OK) && !returned(monitor, OCF_RUNNING_PROMOTED);

    if (!noticed || monitor->result.status == EXEC_TIMEOUT) {
        report_failure(t, monitor, "monitor-misses-death");
    }
    const struct call *stop = call(t, "stop", "after the service was killed");

    return expect(t, stop, OCF_OK, "stop-after-death") &&
           expect(t, call(t, "start", "after the service was killed and stopped"), OCF_OK,
                  "start-after-death") &&
           (g_hash_table_contains(t->reported, "start-early")
                ? monitor_comes_to(t, OCF_OK)
                : expect(t, call_monitor(t, "after that start"), OCF_OK, "start-after-death"));
}

/* ---- the service hangs ---- */

/* What a stop has left of the frozen processes. A process that has been sent KILL runs no further. */
struct remains {
    const struct member *any;
    const struct member *told; /* one that was told to end, and not waited for */
    bool is_everything;
};

static struct remains remains_of(const GArray *frozen)
{
    struct remains remains = {0};
    guint count = 0;

    for (guint i = 0; i < frozen->len; i++) {
        const struct member *member = &g_array_index(frozen, struct member, i);

        if (family_has_pending(member->pid, SIGKILL) || !family_has(member->pid)) {
            continue;
        }
        count++;
        remains.any = remains.any != NULL ? remains.any : member;
        if (remains.told == NULL && family_was_told_to_end(member->pid)) {
            remains.told = member;
        }
    }
    remains.is_everything = count > 0 && count == frozen->len;
    return remains;
}

/* The service is still frozen, and that stop has returned 0. Some processes end when the main one is gone, as
 * a logger or a wrapper does. They could not while they were frozen, so they get the time now. */
static void judge_hung_stop(struct test *t, const struct call *stop, const GArray *frozen)
{
    struct remains remains = remains_of(frozen);
    const struct member *left = remains.told != NULL ? remains.told : remains.any;

    family_thaw();
    if (left == NULL) {
        (void)has_ended(t, stop);
    } else if (remains.told != NULL || remains.is_everything) {
        g_autofree char *detail = about(left, "was still there when stop returned");

        report(t, "stop-leaves-hung", stop, detail);
    } else if (family_ends(t, PATIENCE_MS)) {
        g_autofree char *detail = about(left, "ended only after it was thawed");

        report(t, "stop-leaves-helper", stop, detail);
    } else {
        g_autofree char *detail = about_first("still runs, after stop has killed another");

        report(t, "stop-leaves-hung", stop, detail);
    }
}

static void stops_when_hung(struct test *t)
{
    if (g_hash_table_contains(t->reported, "stop-early")) {
        report_unchecked(t, HUNG_STOP, "stop does not even wait for one that works");
        return;
    }
    if (!starts(t)) {
        return;
    }
    notify(t, "post", "start");
    notify(t, "pre", "stop");
    if (t->interrupted) {
        return;
    }
    int rc = family_freeze();

    if (rc < 0) {
        g_autofree char *why = g_strdup_printf("it cannot be frozen (ptrace: %s)", g_strerror(-rc));

        report_unchecked(t, HUNG_STOP, why);
        return;
    }
    g_autoptr(GArray) frozen = family_list();
    const struct call *stop = call(t, "stop", "while the service's processes are frozen");

    if (frozen->len == 0) {
        report_unchecked(t, HUNG_STOP, NO_PROCESS);
    } else if (returned(stop, OCF_OK)) {
        judge_hung_stop(t, stop, frozen);
    } else {
        report(t, "stop-fails-hung", stop, NULL);
    }
    family_thaw();
    (void)family_ends(t, DYING_MS); /* it now gets the signals that stop has sent */
}

/* ---- a node without the service ---- */

/* For this process and its children, from now on. */
static bool hide(const char *program)
{
    return unshare(CLONE_NEWNS) == 0 && mount(NULL, "/", NULL, MS_REC | MS_SLAVE, NULL) == 0 &&
           mount("/dev/null", program, NULL, MS_BIND, NULL) == 0;
}

static void probes_without(struct test *t, const char *program)
{
    g_autofree char *when = g_strdup_printf("without %s", text_or(program, "the programs that it looks for"));

    if (program == NULL) {
        setenv("OCF_TESTER_FAIL_HAVE_BINARY", "1",
               1); /* for have_binary and check_binary of ocf-shellfuncs */
    } else if (!hide(program)) {
        report_unchecked(t, "a probe without the service's program", "hiding that needs the rights of root");
        return;
    }
    const struct call *probe = call(t, "monitor", when);

    if (returned(probe, OCF_NOT_RUNNING) || returned(probe, OCF_NOT_INSTALLED) ||
        returned(probe, OCF_INVALID_PARAM) || g_hash_table_contains(t->reported, "monitor-after-stop")) {
        return;
    }
    struct call *stop = call(t, "stop", "as the cluster would after that probe");

    stop->after = probe;
    report(t, "probe-without-program", returned(stop, OCF_OK) ? probe : stop, NULL);
}

/* ---- all of it ---- */

static void check_times(struct test *t)
{
    for (guint i = 0; i < t->calls->len; i++) {
        const struct call *c = g_ptr_array_index(t->calls, i);
        unsigned advised = advised_ms(t, c->action);
        g_autofree char *detail =
            g_strdup_printf("It took %.1f s of %.1f s.", c->took_ms / 1000.0, advised / 1000.0);

        if (advised > 0 && c->result.status == EXEC_DONE && c->took_ms > advised / 2) {
            report(t, c->took_ms > advised ? "too-slow" : "slow", c, detail);
        }
    }
}

/* Whatever was found, the service is stopped as well as the agent can. */
static void clean_up(struct test *t)
{
    bool was_left = !family_is_empty();

    if (t->belief == IS_PROMOTED) {
        (void)call(t, "demote", "to clean up");
    }
    if (t->belief > IS_STOPPED || was_left) {
        bool is_stopped = returned(call(t, "stop", "to clean up"), OCF_OK);

        if (!family_is_empty()) {
            family_kill();
            is_stopped = returned(call(t, "stop", "to clean up, after the service was killed"), OCF_OK);
        }
        if (!is_stopped || g_hash_table_contains(t->reported, "stop-stops-nothing")) {
            out_err(t->out, "The agent could not stop its service. The processes that it has started were "
                            "sent KILL, but remove by hand whatever else it has set up.");
        }
    }
}

/* What the test has shown of the service. */
struct service {
    char *program; /* as service_program() gives it */
    bool has_processes;
};

static bool runs_through(struct test *t, struct service *service)
{
    guint first = t->calls->len;

    if (!starts(t)) {
        return false;
    }
    notify(t, "post", "start");
    if (!starts_twice(t, g_ptr_array_index(t->calls, first))) {
        return false;
    }
    service->program = service_program(t);
    monitors_deeply(t);
    if (!reloads(t) || !promotes(t) || !stops(t) || !starts(t)) {
        return false;
    }
    service->has_processes = !family_ends(t, 3 * DYING_MS);
    if (!service->has_processes) {
        report_unchecked(t, "the death of the service", NO_PROCESS);
        report_unchecked(t, HUNG_STOP, NO_PROCESS);
    } else if (!survives_kill(t)) {
        return false;
    }
    const struct call *last = call(t, "stop", "at the end");

    return expect(t, last, OCF_OK, "stop-fails") && has_ended(t, last);
}

static void exercise(struct test *t)
{
    struct service service = {0};

    if (!validates(t) || !is_stopped_at_first(t)) {
        report_unchecked(t, EXERCISE, "the service was not touched");
        return;
    }
    bool is_through = runs_through(t, &service);
    g_autofree char *program = service.program;

    check_times(t); /* before a stop that may rightly use most of its timeout */
    if (is_through && service.has_processes) {
        stops_when_hung(t);
    }
    clean_up(t);
    if (is_through) {
        probes_without(t, program);
    } else {
        report_unchecked(t, "the later steps", "they would only repeat the last error");
    }
    if (declares(t, "migrate_to")) {
        report_unchecked(t, "live migration", "it needs a second node");
    }
    if (declares(t, "notify") && !t->promotable) {
        report_unchecked(t, "notify", "the agent was not run in a promotable clone");
    }
}

/* Commands that need more than the made-up cluster has. */
static bool may_need_cluster(const struct test *t)
{
    g_autofree char *text = NULL;

    return g_file_get_contents(t->path, &text, NULL, NULL) &&
           g_regex_match_simple("\\b(crm_mon|crm_resource|stonith_admin|corosync-\\w+|dlm_tool)\\b", text,
                                G_REGEX_RAW, 0);
}

void exercise_agent(struct test *t)
{
    unsigned errors = t->errors;

    exercise(t);
    if (t->errors > errors && !t->live && may_need_cluster(t)) {
        report(t, "needs-cluster", NULL, NULL);
    }
}
