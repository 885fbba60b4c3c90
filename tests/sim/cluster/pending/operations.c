/* The operations of the table, and what an administrator or agent does to make each of them run. */
#include "tests/sim/cluster/pending/trial.h"

static struct host *console(const struct trial *t)
{
    return node_of_trial(t, DC_NODE);
}

/* Both restart, so whichever comes second still has its old address while the first is stopped. */
static void change_address(struct trial *t)
{
    t->address = g_intern_string("new");
    admin_parameter(console(t), t->subject, "address", t->address);
    if (same_text(t->subject, SUBJECT)) {
        admin_parameter(console(t), PARTNER, "address", t->address);
    }
}

static void change_setting(struct trial *t)
{
    t->setting = g_intern_string("new");
    admin_parameter(console(t), t->subject, "setting", t->setting);
}

/* The agents exchange their promotion scores. */
static void switch_over(struct trial *t)
{
    struct host *pair[2] = {0};
    unsigned found = 0;

    for (unsigned i = 0; i < t->c->n + t->c->remotes && found < 2; i++) {
        if (service_active(service_find(&t->c->host[i], INSTANCE))) {
            pair[found++] = &t->c->host[i];
        }
    }
    assert(found == 2);
    unsigned bonus = pair[0]->promotion_bonus;

    pair[0]->promotion_bonus = pair[1]->promotion_bonus;
    pair[1]->promotion_bonus = bonus;
    service_set_score(pair[0], INSTANCE, true);
    service_set_score(pair[1], INSTANCE, true);
}

static void refresh(struct trial *t)
{
    admin_refresh_some(console(t), t->place->name, t->subject);
}

/* A score above the stickiness moves it, and leaves it free to go elsewhere after a failure. */
static void migrate(struct trial *t)
{
    const struct host *target = t->cell.operation->begins_on_spare ? t->place : node_of_trial(t, SPARE_NODE);

    t->is_released = true;
    admin_prefer(console(t), SUBJECT, target->name, "5000");
}

const struct operation operations[] = {
    {"start", "start", change_address, PARTNER_AFTER, .is_counted = true},
    {"stop", "stop", change_address, PARTNER_BEFORE, .is_counted = true},
    {"promote", "promote", switch_over, .is_promotable = true, .begins_on_spare = true, .is_counted = true},
    {"demote", "demote", switch_over, .is_promotable = true, .is_counted = true},
    {"monitor", "monitor", NULL, PARTNER_AFTER, .is_counted = true},
    {"monitor-promoted", "monitor", .is_promotable = true, .is_counted = true},
    {"probe", "monitor", refresh, .tie = PARTNER_BESIDE},
    {"reload", "reload-agent", change_setting, .tie = PARTNER_BESIDE},
    {"notify", "notify", switch_over, .is_promotable = true, .begins_on_spare = true},
    {"migrate-to", "migrate_to", migrate, .is_migration = true},
    {"migrate-from", "migrate_from", migrate, .is_migration = true, .begins_on_spare = true},
    {0},
};
