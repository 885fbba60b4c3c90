/* crm_resource --restart. It waits for its own subject, and looks at the result:
 *
 * 1. It keeps the subject stopped, by target-role or by a ban.
 * 2. It asks the forecast what that change stops, and waits until this has stopped.
 * 3. It takes the change back, whatever has happened.
 * 4. It waits until all that the change has disturbed runs again, and otherwise names what is still down. */
#include "config.h"
#include "tools/resource/crm_resource.h"

#include <errno.h>
#include <signal.h>
#include <string.h>

#include "lib/common/daemon/daemon.h"
#include "tools/resource/restart_wait.h"

#define META "meta_attributes"
#define TARGET_ROLE "target-role"
#define STOPPED "stopped" /* the shells write "Stopped", so their change can be told from this one */
#define ROLE_POLL_MS 200  /* while the promoted role is banned, another instance may take it */
#define SPARE_MS 5000     /* on top of the operations' timeouts */

struct restart {
    struct res *r;
    struct restart_subject subject;
    restart_wait_t *wait; /* NULL before the change */
    xmlNode *before;      /* the CIB without the change, until wait takes it */
    GHashTable *roles;    /* id of each resource whose target-role is changed -> the earlier one, or NULL */
    char *ban;            /* id of the constraint, or NULL */
    int64_t deadline;
    sigset_t held; /* the signals that would end the program */
    int signal;    /* the one of them that has come, or 0 */
};

/* ---- signals ---- */

/* An ignored signal (nohup) stays ignored. */
static void hold_signals(struct restart *x)
{
    static const int ends[] = {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGPIPE};

    sigemptyset(&x->held);
    for (size_t i = 0; i < G_N_ELEMENTS(ends); i++) {
        struct sigaction now;

        if (sigaction(ends[i], NULL, &now) == 0 && now.sa_handler != SIG_IGN) {
            sigaddset(&x->held, ends[i]);
        }
    }
    sigprocmask(SIG_BLOCK, &x->held, NULL);
}

/* Ends the program if a signal has come. */
static void release_signals(struct restart *x)
{
    if (x->signal != 0) {
        output_finish(x->r->out, (crm_exit_t)(128 + x->signal), true);
        (void)raise(x->signal);
    }
    sigprocmask(SIG_UNBLOCK, &x->held, NULL);
}

/* Pauses, and reads the CIB again. -EINTR after a signal. */
static int next_look(struct restart *x, int64_t pause_ms)
{
    int64_t left = x->deadline - res_now_ms();
    int64_t ms = CLAMP(left, 0, pause_ms);
    const struct timespec pause = {.tv_sec = (time_t)(ms / 1000), .tv_nsec = (long)(ms % 1000) * 1000000};
    int got = sigtimedwait(&x->held, NULL, &pause);

    if (got > 0) {
        x->signal = got;
        return -EINTR;
    }
    return res_refresh(x->r);
}

/* ---- the change ---- */

/* A member with a target-role of its own would keep running if only its parent were stopped. A role that is
 * "stopped" already may be the work of another restart, so it is neither written nor restored. */
static int set_roles(struct restart *x)
{
    g_autoptr(GPtrArray) holders = g_ptr_array_new();
    int rc = 0;

    res_add_members_with(x->r, x->r->rsc, META, TARGET_ROLE, RES_ALSO_SHARED, holders);
    g_ptr_array_add(holders, x->r->rsc);
    for (guint i = 0; i < holders->len && rc == 0; i++) {
        const pe_rsc *rsc = holders->pdata[i];
        const char *role = res_passing_value(x->r, rsc, TARGET_ROLE);

        if (role == NULL || g_ascii_strcasecmp(role, STOPPED) != 0) {
            g_hash_table_insert(x->roles, g_strdup(rsc->id), g_strdup(role));
            rc = res_write_passing(x->r, rsc, TARGET_ROLE, STOPPED);
        }
    }
    return rc;
}

static int restore_role(struct res *r, const char *id, const char *earlier)
{
    const pe_rsc *rsc = pe_rsc_by_id(r->s, id);
    bool is_unchanged = rsc != NULL && g_strcmp0(res_passing_value(r, rsc, TARGET_ROLE), STOPPED) == 0;

    return is_unchanged ? res_write_passing(r, rsc, TARGET_ROLE, earlier) : 0;
}

/* The CIB manager may have restarted since the last look. */
static int read_again(struct res *r)
{
    int rc = res_refresh(r);

    if (rc == -ENOTCONN) {
        (void)cib_disconnect(r->cib);
        rc = cib_connect(r->cib, program_name(), CIB_CHANNEL_RW);
        rc = rc == 0 ? res_refresh(r) : rc;
    }
    return rc;
}

/* One failure does not keep the other roles from being restored. */
static int take_back(struct restart *x)
{
    struct res *r = x->r;
    const int read_rc = read_again(r);
    int result = read_rc;
    GHashTableIter iter;
    gpointer id, earlier;

    if (x->ban != NULL) {
        result = read_rc == 0 ? res_remove_location(r, x->ban) : read_rc;
        if (result != 0) {
            out_err(r->out, "Could not remove the constraint %s: %s", x->ban, pcmk_strerror(result));
        }
    }
    g_hash_table_iter_init(&iter, x->roles);
    while (g_hash_table_iter_next(&iter, &id, &earlier)) {
        int rc = read_rc == 0 ? restore_role(r, id, earlier) : read_rc;

        if (rc != 0) {
            out_err(r->out, "Could not restore the target-role of %s, which stays stopped: %s",
                    (const char *)id, pcmk_strerror(rc));
            result = rc;
        }
    }
    return result;
}

/* Whether a target-role that was written does not count. */
static bool keeps_a_role(const struct restart *x)
{
    GHashTableIter iter;
    gpointer id;

    g_hash_table_iter_init(&iter, x->roles);
    while (g_hash_table_iter_next(&iter, &id, NULL)) {
        const pe_rsc *rsc = pe_rsc_by_id(x->r->s, id);

        if (rsc != NULL && g_strcmp0(pe_meta(rsc, TARGET_ROLE), STOPPED) != 0) {
            return true;
        }
    }
    return false;
}

/* The new configuration meets the old status, so that all that differs is due to the change. *stops:
 * whether it stops any of the subject. *look: all that it stops. */
static int ask_scheduler(struct restart *x, bool *stops, struct wait_look *look)
{
    g_autoptr(GPtrArray) left_alone = g_ptr_array_new_with_free_func(g_free);
    int rc = res_refresh(x->r);

    if (rc != 0) {
        return rc;
    }
    const xmlNode *held = xml_first(x->r->scheduled, "configuration");
    xmlNode *cib XML_AUTO = xml_copy(x->before);
    bool is_role_ignored = x->subject.node == NULL && keeps_a_role(x);

    xml_free(xml_first(cib, "configuration"));
    xml_add_copy(cib, held);
    x->wait = wait_new(g_steal_pointer(&x->before), x->r->s->now, held, &x->subject, left_alone);
    *stops = wait_stops_subject(x->wait);
    *look = wait_stopping(x->wait, cib, x->r->s->now);
    for (guint i = 0; i < left_alone->len; i++) {
        out_err(x->r->out, "The cluster does not stop %s, which %s", (const char *)left_alone->pdata[i],
                is_role_ignored ? "has a rule that decides its target-role" : "is unmanaged or blocked");
    }
    return 0;
}

/* ---- waiting ---- */

static void clear_look(struct wait_look *look)
{
    if (look->names != NULL) {
        g_ptr_array_unref(look->names);
    }
    *look = (struct wait_look){0};
}

static void look_again(struct restart *x,
                       struct wait_look (*look_at)(restart_wait_t *, xmlNode *, struct iso_now),
                       struct wait_look *look)
{
    clear_look(look);
    *look = look_at(x->wait, x->r->scheduled, x->r->s->now);
}

static void print_names(const struct restart *x, const struct wait_look *look)
{
    for (guint i = 0; i < look->names->len; i++) {
        out_info(x->r->out, " * %s", (const char *)look->names->pdata[i]);
    }
}

static void say_waiting(const struct restart *x, const struct wait_look *look, const char *what)
{
    if (x->subject.node == NULL && look->names->len > 0) {
        out_info(x->r->out, "Waiting for %u resources to %s:", look->names->len, what);
        print_names(x, look);
    }
}

/* One line, which --quiet and XML have, too. */
static void say_remaining(const struct restart *x, const struct wait_look *look, const char *phase,
                          const char *state)
{
    g_autoptr(GString) names = g_string_new(NULL);

    for (guint i = 0; i < look->names->len; i++) {
        g_string_append_printf(names, "%s%s", i > 0 ? ", " : "", (const char *)look->names->pdata[i]);
    }
    out_err(x->r->out, "Could not complete %s of %s, %u resources remaining%s%s", phase, x->subject.id,
            look->names->len, names->len > 0 ? state : "", names->str);
}

/* While it waits, the change keeps services down. So it ends as soon as the cluster has nothing left to stop,
 * as after a stop that has failed and blocks. */
static int wait_stopped(struct restart *x, struct wait_look *look)
{
    int rc = 0;

    say_waiting(x, look, "stop");
    while (rc == 0 && look->names->len > 0 && look->has_work && res_now_ms() < x->deadline) {
        rc = next_look(x, x->subject.promoted ? ROLE_POLL_MS : RES_POLL_MS);
        look_again(x, wait_stopping, look);
    }
    if (rc == 0 && (look->has_subject || (look->names->len > 0 && look->has_work))) {
        rc = -ETIME;
    }
    if (rc != 0) {
        say_remaining(x, look, "shutdown", "; not stopped: ");
    }
    return rc;
}

/* A service for which nothing is scheduled may yet start, as when an agent sets an attribute. With --timeout
 * it has all that time. Without, it has the time of its operations since the cluster last had work. */
static int wait_started(struct restart *x)
{
    struct wait_look look = {0};
    int64_t worked = res_now_ms();
    int rc = res_refresh(x->r); /* the last CIB still has the change, and so no work */

    look_again(x, wait_starting, &look);
    say_waiting(x, &look, "start again");
    while (rc == 0 && look.names->len > 0) {
        int64_t now = res_now_ms();

        worked = look.has_work ? now : worked;
        bool is_stalled = look.is_hopeless || now - worked > (int64_t)wait_limit_s(x->wait) * 1000 + SPARE_MS;

        rc = (is_stalled && x->r->o.timeout_ms == 0) || now >= x->deadline ? -ETIME
                                                                           : next_look(x, RES_POLL_MS);
        look_again(x, wait_starting, &look);
    }
    if (rc != 0) {
        say_remaining(x, &look, "restart", "; still down: ");
    }
    clear_look(&look);
    return rc;
}

static void name_what_is_down(struct restart *x)
{
    struct wait_look look = {0};

    if (x->wait == NULL) {
        return;
    }
    look_again(x, wait_starting, &look);
    for (guint i = 0; i < look.names->len; i++) {
        out_err(x->r->out, "%s is still down, or not fully up", (const char *)look.names->pdata[i]);
    }
    clear_look(&look);
}

/* ---- the command ---- */

static crm_exit_t restart(struct restart *x)
{
    bool stops = true;
    struct wait_look look = {0};
    int rc = x->subject.node != NULL ? res_keep_off(x->r, &x->ban) : set_roles(x);
    bool has_changed = rc == 0;

    if (rc == 0) {
        rc = ask_scheduler(x, &stops, &look);
    }
    if (!stops) {
        out_tool_err(x->r->out, "%s cannot be restarted: the cluster would not stop it", x->subject.id);
    } else if (rc == 0) {
        rc = wait_stopped(x, &look);
    } else {
        out_tool_err(x->r->out, "Could not complete restart of %s: %s", x->subject.id, pcmk_strerror(rc));
    }
    clear_look(&look);
    if (rc == -EACCES && !has_changed) {
        g_clear_pointer(&x->ban, g_free);
    }
    int restored = take_back(x);

    if (stops && rc == 0 && restored == 0) {
        return pcmk_rc_to_exit(wait_started(x));
    }
    name_what_is_down(x);
    return stops ? pcmk_rc_to_exit(rc != 0 ? rc : restored) : CRM_EX_UNSAFE;
}

/* The parts of a bundle have no configuration of their own, and a clone and its content count as one
 * resource. A member of a cloned group restarts alone, except on one node: a ban is for all members. */
static pe_rsc *subject_of(const struct res *r)
{
    pe_rsc *outer = pe_outer(r->rsc);
    bool is_whole =
        outer->variant == PE_BUNDLE || (pe_is_clone(outer) && (r->rsc->parent == outer || r->node != NULL));

    return is_whole ? outer : r->rsc;
}

/* Returns whether the subject is active. */
static bool find_subject(struct restart *x)
{
    struct res *r = x->r;
    bool has_instances = r->rsc->variant == PE_CLONE || r->rsc->variant == PE_BUNDLE;

    if (!subject_is_active(r->s, &x->subject, false)) {
        return false;
    }
    if (!has_instances) {
        x->subject.node = NULL; /* -N only says where it has to be running */
    }
    x->subject.promoted = x->subject.node != NULL && r->o.promoted;
    return subject_is_active(r->s, &x->subject, false);
}

static crm_exit_t say_inactive(const struct restart *x)
{
    const struct restart_subject *subject = &x->subject;

    if (subject->promoted) {
        out_err(x->r->out, "%s is not promoted on %s, so there is no role to restart", subject->id,
                subject->node);
        return CRM_EX_OK;
    }
    out_err(x->r->out, "%s is not running %s%s and so cannot be restarted", subject->id,
            subject->node != NULL ? "on " : "anywhere", subject->node != NULL ? subject->node : "");
    return CRM_EX_NOSUCH;
}

crm_exit_t res_cmd_restart(struct res *r)
{
    g_autofree char *node = r->node != NULL ? g_strdup(r->node->name) : NULL;
    struct restart x = {.r = r, .deadline = res_deadline(r)};
    crm_exit_t status = CRM_EX_UNSAFE;

    r->rsc = subject_of(r);
    g_free(r->o.resource);
    r->o.resource = g_strdup(xml_id(r->rsc->xml));
    x.subject = (struct restart_subject){.id = r->o.resource, .node = node};
    if (!find_subject(&x)) {
        return say_inactive(&x);
    }
    if (!subject_is_active(r->s, &x.subject, true)) {
        out_tool_err(r->out, "%s cannot be restarted: it is unmanaged, so the cluster would not stop it",
                     r->o.resource);
    } else {
        x.roles = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
        x.before = xml_copy(r->scheduled);
        hold_signals(&x);
        status = restart(&x);
        release_signals(&x);
        g_hash_table_unref(x.roles);
    }
    g_free(x.ban);
    xml_free(x.before);
    wait_free(x.wait);
    return status;
}
