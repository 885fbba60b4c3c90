/* The order between units and the cluster (systemd_order.h). */
#include "config.h"
#include "lib/services/systemd_order.h"

#include <string.h>

#include "lib/common/log.h"
#include "lib/services/proc.h"
#include "lib/services/systemd_dropin.h"

const char *const systemd_cluster_units[] = {"pacemaker.service", "pacemaker_remote.service", NULL};

bool systemd_order_names_cluster(const unit_t *unit)
{
    for (guint i = 0; i < unit->related->len; i++) {
        if (g_strv_contains(systemd_cluster_units, unit->related->pdata[i])) {
            return true;
        }
    }
    return false;
}

static bool conflicts_with(const unit_t *unit, const char *target)
{
    return g_ptr_array_find_with_equal_func(unit->conflicts, target, g_str_equal, NULL);
}

/* Every service requires its slice, and many the root file system. A shutdown stops neither. */
static bool is_stopped_with_another(const unit_t *unit)
{
    for (guint i = 0; i < unit->needs->len; i++) {
        if (!g_str_has_suffix(unit->needs->pdata[i], ".slice") &&
            strcmp(unit->needs->pdata[i], "-.mount") != 0) {
            return true;
        }
    }
    return false;
}

/* systemd looks for cycles only among the units that have a job. */
static bool gets_job_at_shutdown(const unit_t *unit)
{
    bool is_stopped_then = conflicts_with(unit, "shutdown.target") || conflicts_with(unit, "umount.target") ||
                           is_stopped_with_another(unit);

    return is_stopped_then && !systemd_unit_is_down(unit);
}

bool systemd_order_closes_cycle(const GPtrArray *units)
{
    for (guint i = 0; i < units->len; i++) {
        const unit_t *unit = units->pdata[i];

        if (g_strv_contains(systemd_cluster_units, unit->name) && gets_job_at_shutdown(unit)) {
            return true;
        }
    }
    return false;
}

/* The resource's own unit may be yet to start. The cluster is itself ordered after the early boot, which has
 * most of a host's units. */
static bool may_follow_cluster(const unit_t *from, const char *earlier)
{
    static const char *const early_boot[] = {"basic.target", "sysinit.target",          "local-fs.target",
                                             "system.slice", "systemd-journald.socket", NULL};

    if (g_strv_contains(systemd_cluster_units, from->name) || g_strv_contains(early_boot, earlier)) {
        return false;
    }
    return !from->was_followed || gets_job_at_shutdown(from);
}

const survey_plan_t systemd_earlier_units = {
    .questions = {ASK_JOB, ASK_STATE, ASK_CONFLICTS, ASK_REQUIRES, ASK_BINDS_TO, ASK_PART_OF, ASK_AFTER},
    .follows = may_follow_cluster};

static bool may_hold_up(const unit_t *from, const char *later)
{
    return systemd_unit_has_job(from) && !g_strv_contains(systemd_cluster_units, later);
}

const survey_plan_t systemd_later_units = {.questions = {ASK_JOB, ASK_STATE, ASK_NAMES, ASK_BEFORE},
                                           .follows = may_hold_up};

/* The drop-in is under the name that the resource uses, which may be an alias. */
static bool remove_order(const unit_t *unit)
{
    bool changed = systemd_dropin_remove_order(unit->name);

    for (guint i = 0; i < unit->names->len; i++) {
        changed = systemd_dropin_remove_order(unit->names->pdata[i]) || changed;
    }
    return changed;
}

bool systemd_order_release(const GPtrArray *units)
{
    const unit_t *awaited = units->pdata[0];
    bool changed = false;

    for (guint i = 0; i < units->len; i++) {
        const unit_t *unit = units->pdata[i];

        if (systemd_unit_has_job(unit) && remove_order(unit)) {
            log_warn("%s no longer waits for the cluster to stop, because the cluster waits for %s",
                     unit->name, awaited->name);
            changed = true;
        }
    }
    return changed;
}

static bool is_before_any(const unit_t *unit, GHashTable *names)
{
    for (guint i = 0; i < unit->related->len; i++) {
        if (g_hash_table_contains(names, unit->related->pdata[i])) {
            return true;
        }
    }
    return false;
}

/* The names of those whose jobs wait for the cluster's, directly or through others. */
static GHashTable *held_by_cluster(const GPtrArray *units)
{
    GHashTable *held = g_hash_table_new(g_str_hash, g_str_equal);

    for (bool has_grown = true; has_grown;) {
        has_grown = false;
        for (guint i = 0; i < units->len; i++) {
            const unit_t *unit = units->pdata[i];
            bool waits = systemd_order_names_cluster(unit) || is_before_any(unit, held);

            if (waits && systemd_unit_has_job(unit) && !systemd_unit_is_down(unit)) {
                has_grown = g_hash_table_add(held, unit->name) || has_grown;
            }
        }
    }
    return held;
}

bool systemd_order_awaits_only_cluster(const GPtrArray *units)
{
    const unit_t *first = units->pdata[0];
    g_autoptr(GHashTable) held = held_by_cluster(units);

    for (guint i = 1; i < units->len; i++) {
        const unit_t *unit = units->pdata[i];
        bool stops_by_itself = systemd_unit_has_job(unit) && !systemd_unit_is_down(unit) &&
                               !g_hash_table_contains(held, unit->name);

        if (stops_by_itself &&
            g_ptr_array_find_with_equal_func(first->related, unit->name, g_str_equal, NULL)) {
            return false;
        }
    }
    return g_hash_table_contains(held, first->name);
}

/* These are all verbs of systemctl that make a job for the units that they name, with the old synonyms. The
 * others must not count: an agent that only asks whether a unit is active may still need it. */
static void add_awaited(GPtrArray *names, const char *const *command)
{
    static const char *const waiting[] = {"start",
                                          "stop",
                                          "condstop",
                                          "restart",
                                          "try-restart",
                                          "condrestart",
                                          "reload",
                                          "condreload",
                                          "force-reload",
                                          "reload-or-restart",
                                          "reload-or-try-restart",
                                          "try-reload-or-restart",
                                          "isolate",
                                          NULL};
    static const char *const waiting_with_now[] = {"disable", "enable", "reenable", "mask", NULL};

    if (command[0] == NULL || !g_str_has_suffix(command[0], "systemctl") ||
        g_strv_contains(command, "--no-block")) {
        return;
    }
    bool has_now = g_strv_contains(command, "--now"), after_verb = false;

    for (const char *const *word = command; *word != NULL; word++) {
        if (!after_verb) {
            after_verb =
                g_strv_contains(waiting, *word) || (has_now && g_strv_contains(waiting_with_now, *word));
        } else if (**word != '-') {
            if (strchr(*word, '.') != NULL) { /* a suffix, or a name such as php8.2-fpm */
                g_ptr_array_add(names, g_strdup(*word));
            }
            g_ptr_array_add(names, g_strconcat(*word, ".service", NULL));
        }
    }
}

char **systemd_order_awaited(const GPtrArray *units)
{
    GPtrArray *names = g_ptr_array_new();

    for (guint i = 0; i < units->len; i++) {
        const unit_t *unit = units->pdata[i];

        for (guint k = 0; k < unit->processes->len; k++) {
            g_auto(GStrv) command = proc_command((pid_t)g_array_index(unit->processes, uint32_t, k));

            add_awaited(names, (const char *const *)command);
        }
    }
    g_ptr_array_add(names, NULL);
    return (char **)g_ptr_array_free(names, FALSE);
}
