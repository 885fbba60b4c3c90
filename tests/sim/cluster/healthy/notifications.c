/* An instance that was notified before an action is notified after it, unless it has stopped itself. */
#include "tests/sim/cluster/healthy/model.h"

static void take_notification(struct copy *copy, GHashTable *params)
{
    action_set action = 1U << action_named(g_hash_table_lookup(params, "CRM_meta_notify_operation"));

    if (same_text(g_hash_table_lookup(params, "CRM_meta_notify_type"), "pre")) {
        copy->announced |= action;
    } else {
        copy->announced &= ~action;
        copy->owed &= ~action;
    }
}

void notifications_see_call(struct healthy *m, struct copy *copy, GHashTable *params)
{
    if (copy->call == NOTIFY) {
        take_notification(copy, params);
        return;
    }
    if (copy->call == STOP || copy->call == START) {
        copy->announced = copy->owed = 0;
    }
    foreach_copy(other, m, copy->member) {
        other->owed |= other->announced & 1U << copy->call;
    }
}

static void check_copy(struct healthy *m, struct copy *copy)
{
    if (copy->owed != 0 && true_role(copy) != DOWN) {
        harm_report(m, LOST_NOTIFICATION, copy, "gets no post-%s", action_names[__builtin_ctz(copy->owed)]);
    }
    copy->announced = copy->owed = 0;
}

void notifications_check_idle(struct healthy *m)
{
    excuses_see_idle(m);
    foreach_unit(u, m) {
        foreach_member(p, u) {
            foreach_copy(copy, m, p) {
                check_copy(m, copy);
            }
        }
    }
}
