/* What every part needs of the controller: its flags and identity, and how it begins to stop or quits. */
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

void crmd_quit(struct crmd *c, int status)
{
    if (c->stopped) {
        return;
    }
    if (status == CRM_EX_OK && crmd_has(c, F_IN_RECOVERY)) {
        log_err("Could not recover from internal error");
        status = CRM_EX_ERROR;
    }
    if (crmd_has(c, F_STAYDOWN)) {
        log_info("Inhibiting respawn by the launcher");
        status = CRM_EX_FATAL;
    }
    c->stopped = true;
    c->ops.quit(c->arg, status);
}

/* Services of an earlier controller may run here, and this one has not joined yet (see former.c). */
static bool former_may_run(const struct crmd *c)
{
    return (c->settings.leaving || !c->settings.first_life) && !c->first_join_done;
}

void start_shutdown(struct crmd *c)
{
    unsigned limit = fsa_timer_period(c, CRMD_TIMER_ESCALATION);

    if (crmd_has(c, F_SHUTDOWN)) {
        log_err("Escalating shutdown");
        fsa_prepend(c, C_SHUTDOWN, I_ERROR, NULL, __func__);
        return;
    }
    if (former_may_run(c)) {
        log_notice("Joining before leaving: services of an earlier controller may run here");
        c->leaves_after_join = true;
        fsa_timer_run(c, CRMD_TIMER_ESCALATION);
        return;
    }
    crmd_set_flag(c, F_SHUTDOWN);
    log_notice("Initiating controller shutdown sequence | limit=%ums", limit);
    fsa_append(c, C_SHUTDOWN, I_SHUTDOWN, NULL, __func__);
    fsa_timer_run(c, CRMD_TIMER_ESCALATION);
}

/* Not during a shutdown: pacemakerd would no longer replace an attribute manager that hangs. */
bool attrd_await(struct crmd *c)
{
    if (crmd_has(c, F_SHUTDOWN) || c->attrd_is_missing || !c->ops.attr_pending(c->arg)) {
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
