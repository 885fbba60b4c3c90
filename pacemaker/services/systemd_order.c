/* The order between units and the cluster (systemd_order.h). */
#include "config.h"
#include "pacemaker/services/systemd_order.h"

#include "pacemaker/common/log.h"
#include "pacemaker/services/systemd_dropin.h"

const char *const systemd_cluster_units[] = {"pacemaker.service", "pacemaker_remote.service", NULL};

static bool names_cluster(const unit_t *unit)
{
    for (guint i = 0; i < unit->related->len; i++) {
        if (g_strv_contains(systemd_cluster_units, unit->related->pdata[i])) {
            return true;
        }
    }
    return false;
}

bool systemd_order_reaches_cluster(const GPtrArray *units)
{
    for (guint i = 0; i < units->len; i++) {
        if (names_cluster(units->pdata[i])) {
            return true;
        }
    }
    return false;
}

/* The cluster is itself ordered after the early boot, which has most of a host's units. */
static bool may_follow_cluster(const unit_t *from, const char *earlier)
{
    static const char *const early_boot[] = {"basic.target", "sysinit.target",          "local-fs.target",
                                             "system.slice", "systemd-journald.socket", NULL};

    return !names_cluster(from) && !g_strv_contains(early_boot, earlier);
}

const survey_plan_t systemd_earlier_units = {.questions = {ASK_AFTER}, .follows = may_follow_cluster};

static bool may_hold_up(const unit_t *from, const char *later)
{
    return systemd_unit_has_job(from) && !g_strv_contains(systemd_cluster_units, later);
}

const survey_plan_t systemd_later_units = {.questions = {ASK_JOB, ASK_NAMES, ASK_BEFORE},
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
            log_notice("%s no longer waits for the cluster to stop, because the cluster waits for %s",
                       unit->name, awaited->name);
            changed = true;
        }
    }
    return changed;
}
