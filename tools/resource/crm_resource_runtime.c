/* crm_resource: what changes the cluster's state: forgetting history,
 * injecting failures, waiting, restarting. */
#include "config.h"
#include "tools/resource/crm_resource.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "pacemaker/attrd/attrd_client.h"
#include "pacemaker/common/daemon/daemon.h"
#include "pacemaker/common/xml/xml.h"
#include "pengine/inspect.h"
#include "pengine/summary.h"
#include "tools/resource/controller_rsc.h"
#include "tools/status/status.h"

#define REPLY_TIMEOUT_MS 60000
#define WAIT_DEFAULT_MS (60 * 60 * 1000)
#define POLL_SECONDS 2

/* ---- forgetting ---- */

struct forget {
    struct res *r;
    controller_client_t *controller;   /* NULL: working on a file */
    unsigned replies;                  /* expected */
    bool failures_only;
    bool dry_run;
};

static struct controller_rsc controller_rsc_of(const pe_rsc *rsc)
{
    const char *id = rsc->hname != NULL ? rsc->hname : rsc->unique ? rsc->id : xml_id(rsc->xml);

    return (struct controller_rsc){.id = id,
                                   .long_id = strcmp(id, rsc->id) != 0 ? rsc->id : NULL,
                                   .standard = rsc->class,
                                   .provider = rsc->provider,
                                   .type = rsc->type};
}

/* The cluster node whose controller handles a node: itself, or where the remote node's connection runs. */
static const char *router_of(const pe_node *n)
{
    if (n->type == PE_REMOTE && n->conn != NULL && n->conn->running.n > 0) {
        return n->conn->running.v[0]->name;
    }
    return n->name;
}

static bool operation_matches(const struct res *r, const xmlNode *op)
{
    const char *key = xml_get(op, "operation_key"), *rsc, *task;
    uint32_t interval;

    if (r->o.operation == NULL) {
        return true;
    }
    if (!pe_parse_op_key(r->s, key != NULL ? key : xml_id(op), &rsc, &task, &interval) ||
        strcmp(task, r->o.operation) != 0) {
        return false;
    }
    return r->o.interval == NULL || interval_parse(r->o.interval, NULL) == interval;
}

static bool has_failure(const struct res *r, const pe_rsc *rsc, const pe_node *n)
{
    struct controller_rsc c = controller_rsc_of(rsc);

    for (uint32_t i = 0; i < r->s->n_failed; i++) {
        const struct pe_failed_op *f = &r->s->failed[i];

        if (strcasecmp(f->node, n->name) == 0 &&
            (strcmp(f->rsc_id, c.id) == 0 || strcmp(f->rsc_id, rsc->id) == 0) &&
            operation_matches(r, f->xml)) {
            return true;
        }
    }
    return false;
}

static int forget_on(struct forget *f, pe_rsc *rsc, pe_node *n)
{
    struct res *r = f->r;
    struct controller_rsc c = controller_rsc_of(rsc);
    int rc;

    if (f->dry_run) {
        out_info(r->out, "Dry run: skipping clean-up of %s on %s due to CIB_file", rsc->id, n->name);
        return 0;
    }
    rc = attrd_client_clear_failures(n->name, c.id, r->o.operation, r->o.interval, NULL,
                                     n->type == PE_REMOTE ? ATTRD_REMOTE : ATTRD_NONE);
    if (rc != 0) {
        out_tool_err(r->out, "Unable to clean up %s failures on %s: %s", rsc->id, n->name, pcmk_strerror(rc));
        return rc;
    }
    if (!f->failures_only || has_failure(r, rsc, n)) {
        rc = n->online ? controller_forget(f->controller, n->name, router_of(n), &c)
                       : controller_forget_offline(f->controller, n->name, &c);
        f->replies += rc == 0;
    }
    if (rc != 0) {
        out_tool_err(r->out, "Cleaned %s failures on %s, but unable to clean history: %s",
                     rsc->id, n->name, pcmk_strerror(rc));
    } else {
        out_info(r->out, "Cleaned up %s on %s", rsc->id, n->name);
    }
    return rc;
}

static int forget_resource(struct forget *f, pe_rsc *rsc)
{
    struct res *r = f->r;
    int rc = 0;

    for (uint32_t i = 0; i < rsc->children.n && rc == 0; i++) {
        rc = forget_resource(f, rsc->children.v[i]);
    }
    if (rsc->children.n > 0 || rc != 0) {
        return rc;
    }
    if (rsc->variant == PE_BUNDLE) {
        for (uint32_t i = 0; i < rsc->bundle->n && rc == 0; i++) {
            pe_rsc *const parts[] = {rsc->bundle->replicas[i].ip, rsc->bundle->replicas[i].child,
                                     rsc->bundle->replicas[i].container, rsc->bundle->replicas[i].remote};

            for (int k = 0; k < 4 && rc == 0; k++) {
                rc = parts[k] != NULL ? forget_resource(f, parts[k]) : 0;
            }
        }
        return rc;
    }
    if (rsc->variant != PE_PRIMITIVE) {
        return 0;
    }
    if (r->node != NULL) {
        return forget_on(f, rsc, r->node);
    }
    for (uint32_t i = 0; i < r->s->nodes.n && rc == 0; i++) {
        pe_node *n = r->s->nodes.v[i];

        /* To forget on an offline node is to say that nothing runs there, so it has to be named. */
        if (n->online && pe_known_on(rsc, n)) {
            rc = forget_on(f, rsc, n);
        }
    }
    return rc;
}

static void got_reply(unsigned remaining, void *arg)
{
    struct res *r = arg;

    out_info(r->out, "... got reply%s", remaining == 0 ? " (done)" : "");
}

static crm_exit_t wait_replies(struct forget *f)
{
    unsigned n = f->replies;
    int rc;

    if (n == 0) {
        return CRM_EX_OK;
    }
    out_info(f->r->out, "Waiting for %u repl%s from the controller", n, n == 1 ? "y" : "ies");
    rc = controller_wait(f->controller, n, REPLY_TIMEOUT_MS, got_reply, f->r);
    if (rc == -ETIMEDOUT) {
        out_tool_err(f->r->out, "Aborting because no messages received in %d seconds",
                     REPLY_TIMEOUT_MS / 1000);
    } else if (rc == -EACCES) {
        out_tool_err(f->r->out, "The controller has refused the request of user %s: %s", g_get_user_name(),
                     pcmk_strerror(rc));
    }
    return pcmk_rc_to_exit(rc);
}

/* A command on a file or a shadow copy must not reach the live cluster. */
static crm_exit_t forget_open(struct forget *f)
{
    struct res *r = f->r;
    int rc = 0;

    f->dry_run = !cib_is_daemon(r->cib);
    if (!f->dry_run) {
        f->controller = controller_open("crmd", program_name(), r->out, &rc);
        if (f->controller == NULL) {
            return CRM_EX_DISCONNECT;
        }
    }
    return CRM_EX_OK;
}

static crm_exit_t forget_close(struct forget *f, int rc)
{
    crm_exit_t status = pcmk_rc_to_exit(rc);

    if (rc == 0 && f->controller != NULL) {
        status = wait_replies(f);
    }
    controller_close(f->controller);
    return status;
}

/* Fail counts of all resources, on the node that was named or on all nodes. 0 or -errno. */
static int clear_failures(const struct res *r, const char *operation, const char *interval)
{
    bool remote = r->node != NULL && r->node->type == PE_REMOTE;
    const char *node = r->node != NULL ? r->node->name : NULL;

    return attrd_client_clear_failures(node, NULL, operation, interval, NULL,
                                       remote ? ATTRD_REMOTE : ATTRD_NONE);
}

static int forget_all(struct forget *f)
{
    struct res *r = f->r;
    const char *where = r->node != NULL ? r->node->name : "all nodes";
    int rc;

    if (f->dry_run) {
        out_info(r->out, "Dry run: skipping clean-up of %s due to CIB_file", where);
        return 0;
    }
    rc = clear_failures(r, r->o.operation, r->o.interval);
    if (rc != 0) {
        out_tool_err(r->out, "Unable to clean up all failures: %s", pcmk_strerror(rc));
        return rc;
    }
    for (uint32_t i = 0; i < r->s->n_failed && rc == 0; i++) {
        const struct pe_failed_op *failed = &r->s->failed[i];
        pe_node *n = pe_node_by_name(r->s, failed->node);
        pe_rsc *rsc = pe_rsc_by_id(r->s, failed->rsc_id);

        if (n == NULL || rsc == NULL || !n->online || (r->node != NULL && r->node != n) ||
            !operation_matches(r, failed->xml)) {
            continue;
        }
        struct controller_rsc c = controller_rsc_of(rsc);

        rc = controller_forget(f->controller, n->name, router_of(n), &c);
        f->replies += rc == 0;
    }
    if (rc == 0) {
        out_info(r->out, "Cleaned up all resources on %s", where);
    }
    return rc;
}

crm_exit_t res_cmd_cleanup(struct res *r)
{
    struct forget f = {.r = r, .failures_only = true};
    crm_exit_t status = forget_open(&f);
    int rc;

    if (status != CRM_EX_OK) {
        return status;
    }
    if (r->rsc != NULL) {
        pe_rsc *rsc = r->o.force ? r->rsc : pe_top(r->rsc);

        rc = forget_resource(&f, rsc);
        if (rc == 0) {
            res_show_checks(r, rsc);
        }
    } else {
        rc = forget_all(&f);
    }
    return forget_close(&f, rc);
}

crm_exit_t res_cmd_refresh(struct res *r)
{
    struct forget f = {.r = r};
    crm_exit_t status = forget_open(&f);
    int rc = 0;

    if (status != CRM_EX_OK) {
        return status;
    }
    if (r->rsc != NULL) {
        pe_rsc *rsc = r->o.force ? r->rsc : pe_top(r->rsc);

        rc = forget_resource(&f, rsc);
        if (rc == 0) {
            res_show_checks(r, rsc);
        }
    } else if (f.dry_run) {
        out_info(r->out, "Dry run: skipping clean-up of %s due to CIB_file",
                 r->node != NULL ? r->node->name : "all nodes");
    } else {
        rc = clear_failures(r, NULL, NULL);
        if (rc != 0) {
            out_tool_err(r->out, "Unable to clean up all failures: %s", pcmk_strerror(rc));
        } else {
            rc = controller_reprobe(f.controller, r->node != NULL ? r->node->name : NULL,
                                    r->node != NULL ? router_of(r->node) : NULL);
            f.replies += rc == 0;
        }
    }
    return forget_close(&f, rc);
}

crm_exit_t res_cmd_fail(struct res *r)
{
    struct forget f = {.r = r};
    crm_exit_t status;
    struct controller_rsc c;

    if (r->rsc->variant != PE_PRIMITIVE) {
        out_tool_err(r->out, "We can only process primitive resources, not %s", r->o.resource);
        return CRM_EX_INVALID_PARAM;
    }
    status = forget_open(&f);
    if (status != CRM_EX_OK) {
        return status;
    }
    if (f.dry_run) {
        out_info(r->out, "Dry run: skipping failure of %s on %s due to CIB_file", r->rsc->id, r->node->name);
        return CRM_EX_OK;
    }
    c = controller_rsc_of(r->rsc);
    f.replies = 1;
    return forget_close(&f, controller_fail(f.controller, r->node->name, router_of(r->node), &c));
}

/* ---- waiting ---- */

/* Whether the cluster still has something to do, as the scheduler sees it; prints it when print is set. */
static bool is_busy(struct res *r, bool print)
{
    struct pe_input input = {.cib = r->scheduled, .now = r->s->now};
    pe_sched *s = pe_schedule(&input);
    bool busy = !pe_at_rest(s);
    unsigned n = 0;

    for (uint32_t i = 0; print && i < s->actions.n; i++) {
        const pe_action *a = s->actions.v[i];

        if (!pe_action_left(a)) {
            continue;
        }
        if (n++ == 0) {
            out_list_begin(r->out, NULL, NULL, "Pending actions");
        }
        out_list_item(r->out, NULL, "Action %d: %s%s%s", a->id, a->key, a->node != NULL ? "\ton " : "",
                      a->node != NULL ? a->node->name : "");
    }
    pe_free(s);
    if (n > 0) {
        out_list_end(r->out);
    }
    return busy;
}

static long long now_ms(void)
{
    struct timespec t;

    clock_gettime(CLOCK_MONOTONIC, &t);
    return (long long)t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

/* Signals that are held back while a resource is stopped because of us, and the one that came. */
static sigset_t held_back;
static int interrupted;

/* An ignored signal (nohup) stays ignored. */
static void hold_signals(void)
{
    static const int ends[] = {SIGINT, SIGTERM, SIGHUP};

    sigemptyset(&held_back);
    for (size_t i = 0; i < G_N_ELEMENTS(ends); i++) {
        struct sigaction now;

        if (sigaction(ends[i], NULL, &now) == 0 && now.sa_handler != SIG_IGN) {
            sigaddset(&held_back, ends[i]);
        }
    }
    sigprocmask(SIG_BLOCK, &held_back, NULL);
}

/* Ends the program when a signal came. */
static void let_signals_through(void)
{
    if (interrupted != 0) {
        raise(interrupted);
    }
    sigprocmask(SIG_UNBLOCK, &held_back, NULL);
    sigemptyset(&held_back);
}

/* -EINTR when a signal that is held back ends the pause. */
static int wait_a_little(void)
{
    const struct timespec pause = {.tv_sec = POLL_SECONDS};
    int got = sigtimedwait(&held_back, NULL, &pause);

    interrupted = got > 0 ? got : 0;
    return got > 0 ? -EINTR : 0;
}

static int wait_idle(struct res *r, long long until)
{
    for (;;) {
        int rc = res_refresh(r);

        if (rc != 0) {
            return rc;
        }
        if (!is_busy(r, false)) {
            return 0;
        }
        if (now_ms() >= until) {
            is_busy(r, true);
            return -ETIME;
        }
        rc = wait_a_little();
        if (rc != 0) {
            return rc;
        }
    }
}

static long long limit_of(const struct res *r)
{
    return now_ms() + (r->o.timeout_ms > 0 ? (long long)r->o.timeout_ms : WAIT_DEFAULT_MS);
}

crm_exit_t res_cmd_wait(struct res *r)
{
    return pcmk_rc_to_exit(wait_idle(r, limit_of(r)));
}

/* ---- restart ---- */

struct restart {
    struct res *r;
    char *id;               /* of the primitive, group, clone or bundle */
    GPtrArray *holders;     /* ids of it and of its members with a target-role of their own */
    GPtrArray *roles;       /* their own target-role before, or NULL */
    const char *node;       /* only the instance there; NULL = wherever it runs */
    long long until;        /* ms */
};

static bool runs(const struct restart *x)
{
    const pe_rsc *rsc = pe_rsc_by_id(x->r->s, x->id);

    for (uint32_t i = 0; rsc != NULL && i < rsc->running.n; i++) {
        if (x->node == NULL || strcmp(rsc->running.v[i]->name, x->node) == 0) {
            return true;
        }
    }
    return false;
}

/* A member with a target-role of its own would keep running if only its parent were stopped. */
static void remember_roles(struct restart *x)
{
    g_autoptr(GPtrArray) holders = g_ptr_array_new();

    res_add_members_with(x->r, x->r->rsc, "meta_attributes", "target-role", holders);
    g_ptr_array_add(holders, x->r->rsc);
    x->holders = g_ptr_array_new_with_free_func(g_free);
    x->roles = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < holders->len; i++) {
        const pe_rsc *rsc = holders->pdata[i];
        unsigned count;
        const xmlNode *pair = res_find_nvpair(x->r, rsc, "meta_attributes", "target-role", &count);

        g_ptr_array_add(x->holders, g_strdup(rsc->id));
        g_ptr_array_add(x->roles, g_strdup(xml_get(pair, "value")));
    }
}

/* role NULL: as they were. One failure does not keep the others from being restored. */
static int write_roles(struct restart *x, const char *role)
{
    int first_failure = 0;

    for (guint i = 0; i < x->holders->len && (first_failure == 0 || role == NULL); i++) {
        const pe_rsc *rsc = pe_rsc_by_id(x->r->s, x->holders->pdata[i]);
        const char *value = role != NULL ? role : x->roles->pdata[i];
        int rc = rsc != NULL ? res_write_nvpair(x->r, rsc, "meta_attributes", "target-role", value) : 0;

        first_failure = first_failure != 0 ? first_failure : rc;
    }
    return first_failure;
}

/* Keep it stopped, by a ban where only one instance is meant. */
static int stop_it(struct restart *x)
{
    if (x->node != NULL) {
        return res_keep_off(x->r, x->node);
    }
    return write_roles(x, "stopped");
}

static int let_it_start(struct restart *x)
{
    int rc = res_refresh(x->r);

    if (rc != 0) {
        return rc;
    }
    return x->node != NULL ? res_let_back(x->r, x->node) : write_roles(x, NULL);
}

static void say_waiting(const struct restart *x, const char *what)
{
    if (x->node == NULL) {
        out_info(x->r->out, "Waiting for 1 resources to %s:\n * %s", what, x->id);
    }
}

/* Stop it and wait; whatever happens, it must not stay stopped because of us. */
static int stop_for_a_while(struct restart *x)
{
    int rc, restored;

    hold_signals();
    rc = stop_it(x);
    if (rc == 0) {
        say_waiting(x, "stop");
        rc = wait_idle(x->r, x->until);
    }
    while (rc == 0 && runs(x) && now_ms() < x->until) {
        rc = wait_a_little();
        rc = rc != 0 ? rc : wait_idle(x->r, x->until);
    }
    if (rc == -EINTR) {
        out_err(x->r->out, "Interrupted: %s may start again", x->id);
    }
    restored = let_it_start(x);
    let_signals_through();
    return rc != 0 ? rc : restored;
}

static int restart(struct restart *x)
{
    int rc = stop_for_a_while(x);

    if (rc == 0) {
        say_waiting(x, "start again");
        rc = wait_idle(x->r, x->until);
    }
    return rc;
}

/* A primitive of it that the cluster would not stop, or NULL. */
static const pe_rsc *unmanaged_part(const pe_rsc *rsc, const pe_node *where)
{
    const pe_rsc *found = NULL;

    for (uint32_t i = 0; i < rsc->children.n && found == NULL; i++) {
        found = unmanaged_part(rsc->children.v[i], where);
    }
    for (uint32_t i = 0; rsc->variant == PE_BUNDLE && i < rsc->bundle->n && found == NULL; i++) {
        found = unmanaged_part(rsc->bundle->replicas[i].container, where);
    }
    if (rsc->variant != PE_PRIMITIVE || rsc->managed || rsc->running.n == 0 ||
        (where != NULL && !pe_runs_on(rsc, where))) {
        return found;
    }
    return rsc;
}

crm_exit_t res_cmd_restart(struct res *r)
{
    struct restart x = {.r = r, .until = limit_of(r)};
    const pe_rsc *unmanaged;
    int rc;

    if (pe_top(r->rsc)->variant == PE_CLONE || pe_top(r->rsc)->variant == PE_BUNDLE) {
        r->rsc = pe_top(r->rsc);
        g_free(r->o.resource);
        r->o.resource = g_strdup(r->rsc->id);
        x.node = r->o.node;
    }
    if (r->rsc->running.n == 0 || (r->o.node != NULL && (r->node == NULL || !pe_runs_on(r->rsc, r->node)))) {
        if (r->o.node != NULL) {
            out_err(r->out, "%s is not running on %s and so cannot be restarted", r->o.resource, r->o.node);
        } else {
            out_err(r->out, "%s is not running anywhere and so cannot be restarted", r->o.resource);
        }
        return CRM_EX_NOSUCH;
    }
    unmanaged = unmanaged_part(r->rsc, r->node);
    if (unmanaged != NULL) {
        out_tool_err(r->out, "%s cannot be restarted: %s is unmanaged, so the cluster would not stop it",
                     r->o.resource, unmanaged->id);
        return CRM_EX_UNSAFE;
    }
    r->o.meta = TRUE;
    x.id = g_strdup(xml_id(r->rsc->xml));
    remember_roles(&x);
    rc = restart(&x);
    if (rc != 0) {
        out_tool_err(r->out, "Could not complete restart of %s: %s", x.id, pcmk_strerror(rc));
    }
    g_free(x.id);
    g_ptr_array_unref(x.holders);
    g_ptr_array_unref(x.roles);
    return pcmk_rc_to_exit(rc);
}
