/* What every part needs of the controller: its flags and identity, and the reason and phase of its end. */
#include "pacemaker/crmd/base/base.h"

static guint name_hash(gconstpointer key)
{
    char *lower = g_ascii_strdown(key, -1);
    guint hash = g_str_hash(lower);

    g_free(lower);
    return hash;
}

static gboolean name_equal(gconstpointer a, gconstpointer b)
{
    return g_ascii_strcasecmp(a, b) == 0;
}

GHashTable *name_table(GDestroyNotify free_value)
{
    return g_hash_table_new_full(name_hash, name_equal, g_free, free_value);
}

void crmd_set_flag(struct crmd *c, unsigned flag)
{
    c->flags |= flag;
}

void crmd_clear_flag(struct crmd *c, unsigned flag)
{
    c->flags &= ~flag;
}

void crmd_set_identity(crmd_t *c, uint32_t id, const char *name, const char *uuid)
{
    c->id = id;
    replace_text(&c->name, name);
    replace_text(&c->uuid, uuid);
}

const char *crmd_state_name(const crmd_t *c)
{
    return fsa_state_name(c->state);
}

const char *crmd_dc(const crmd_t *c)
{
    return c->dc;
}

bool crmd_is_dc(const crmd_t *c)
{
    return crmd_has(c, F_THE_DC);
}

/* ---- the controller's end ---- */

/* clang-format off */
#define RUNNING   PHASE_RUNNING
#define JOINING   PHASE_JOINING
#define OVERDUE   PHASE_JOIN_OVERDUE
#define SHUTDOWN  PHASE_SHUTDOWN
#define ESCALATED PHASE_ESCALATED

static const struct {
    enum end_phase next[END_PHASES];
    enum end_reason reason; /* if the event comes while the controller is running */
} end_table[END_EVENTS] = {
    /*                     RUNNING   JOINING   OVERDUE    SHUTDOWN   ESCALATED */
    [ON_REQUEST]       = {{SHUTDOWN, SHUTDOWN, ESCALATED, SHUTDOWN,  ESCALATED}, END_REQUESTED},
    [ON_EARLY_REQUEST] = {{JOINING,  JOINING,  OVERDUE,   SHUTDOWN,  ESCALATED}, END_REQUESTED_EARLY},
    [ON_NO_SBD]        = {{SHUTDOWN, SHUTDOWN, ESCALATED, SHUTDOWN,  ESCALATED}, END_NO_SBD},
    [ON_STOPPING]      = {{SHUTDOWN, SHUTDOWN, ESCALATED, SHUTDOWN,  ESCALATED}, END_FORCED},
    [ON_ESCALATION]    = {{RUNNING,  OVERDUE,  OVERDUE,   ESCALATED, ESCALATED}, END_NO_REASON},
};
/* clang-format on */

void end_step(struct crmd *c, enum end_event event)
{
    if (c->end.phase == RUNNING) {
        c->end.reason = end_table[event].reason;
    }
    c->end.phase = end_table[event].next[c->end.phase];
}

bool is_shutting_down(const struct crmd *c)
{
    return c->end.phase == SHUTDOWN || c->end.phase == ESCALATED;
}

bool shutdown_is_escalated(const struct crmd *c)
{
    return c->end.phase == OVERDUE || c->end.phase == ESCALATED;
}

/* A node without sbd may be told to stop before its last probes have answered. What they find is left to one
 * more controller, and to no third: see former_overlooked(). */
bool end_minds_former(const struct crmd *c)
{
    return c->end.reason == END_REQUESTED_EARLY || (c->end.reason == END_NO_SBD && c->settings.first_life);
}

void stay_down(struct crmd *c)
{
    c->end.stays_down = true;
}

void crmd_quit(struct crmd *c, int status)
{
    if (c->stopped) {
        return;
    }
    if (status == CRM_EX_OK && crmd_has(c, F_IN_RECOVERY)) {
        log_err("Could not recover from internal error");
        status = CRM_EX_ERROR;
    }
    if (c->end.stays_down) {
        log_info("Inhibiting respawn by the launcher");
        status = CRM_EX_FATAL;
    }
    c->stopped = true;
    c->ops.quit(c->arg, status);
}

static void request_end(struct crmd *c, enum end_event event)
{
    static const char origin[] = "start_shutdown";

    if (is_shutting_down(c)) {
        log_err("Escalating shutdown");
        fsa_prepend(c, C_SHUTDOWN, I_ERROR, NULL, origin);
        return;
    }
    end_step(c, event);
    if (is_shutting_down(c)) {
        log_notice("Initiating controller shutdown sequence | limit=%ums",
                   fsa_timer_period(c, CRMD_TIMER_ESCALATION));
        fsa_append(c, C_SHUTDOWN, I_SHUTDOWN, NULL, origin);
    } else {
        log_notice("Joining before leaving: services of an earlier controller may run here");
    }
    fsa_timer_run(c, CRMD_TIMER_ESCALATION);
}

/* A node that leaves at once after corosync's crash is fenced, as upstream. But sbd may end with the stop,
 * and the fencing would then succeed without a reset. Only such a node joins first, because it may become
 * the DC, and fence the nodes that it has not seen. */
void start_shutdown(struct crmd *c)
{
    bool sbd_may_miss_it = c->settings.follows_corosync && c->ops.have_watchdog(c->arg);
    bool has_former = !c->settings.first_life || sbd_may_miss_it;
    bool former_may_run = has_former || c->end.reason == END_REQUESTED_EARLY;

    request_end(c, former_may_run && !c->first_join_done ? ON_EARLY_REQUEST : ON_REQUEST);
}

void shut_down_with_launcher(struct crmd *c)
{
    c->end.signal_is_due = true;
    request_end(c, ON_EARLY_REQUEST);
}

void shut_down_without_sbd(struct crmd *c)
{
    c->end.signal_is_due = true;
    request_end(c, ON_NO_SBD);
}

void crmd_shutdown_signal(crmd_t *c)
{
    if (!c->stopped && !c->end.signal_is_due) {
        start_shutdown(c);
    }
    c->end.signal_is_due = false;
}

/* ---- the attribute manager ---- */

/* Not during a shutdown: pacemakerd would no longer replace an attribute manager that hangs. */
bool attrd_await(struct crmd *c)
{
    if (is_shutting_down(c) || c->attrd_is_missing || !c->ops.attr_pending(c->arg)) {
        return false;
    }
    fsa_timer_run(c, CRMD_TIMER_ATTRD);
    return true;
}

/* Without fail counts a resource would be tried on the same node for ever, and without its attribute
 * "shutdown" a node would never leave. Upstream's DC ends so at the first update that fails. */
bool quit_without_attrd(struct crmd *c)
{
    if (!crmd_has(c, F_THE_DC) || !c->attrd_is_missing || !c->attrd_is_needed) {
        return false;
    }
    log_crit("Cannot record a failure or a shutdown without the attribute manager, giving up");
    crmd_quit(c, CRM_EX_FATAL);
    return true;
}
