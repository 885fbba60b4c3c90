/* The one failure of a round: a service dies, or an operation fails. A stop never fails, since that gets the
 * node fenced with all its services. */
#include "tests/sim/cluster/healthy/model.h"

#define MONITOR_SEES_US (32 * SIM_SECOND) /* its interval, and the slowest agent */
#define CONTAINER_SEES_US (72 * SIM_SECOND)

static void release_failed(struct healthy *m, const struct unit *u)
{
    release(m, u->bit | residents_of(m, u));
}

static void kill_a_service(struct healthy *m)
{
    struct unit *u = some_unit(m);
    struct member *p = &u->members[draw(m, u->n_members)];
    unsigned hosts = m->c->n + m->c->remotes, first = draw(m, hosts);

    for (unsigned i = 0; i < hosts; i++) {
        struct copy *copy = &p->on[(first + i) % hosts];

        if (copy->role != DOWN && running_call(copy) == NO_ACTION) {
            release_failed(m, u);
            service_die(copy->host, p->id);
            m->busy_until = MAX(m->busy_until,
                                m->c->sim->now + (u->kind == BUNDLE ? CONTAINER_SEES_US : MONITOR_SEES_US));
            return;
        }
    }
}

void failure_comes(struct healthy *m)
{
    switch (draw(m, 3)) {
    case 0: kill_a_service(m); break;
    case 1: m->doomed = 1U << MONITOR; break;
    default:
        m->doomed = 1U << START | 1U << PROMOTE | 1U << DEMOTE | 1U << MIGRATE_TO | 1U << MIGRATE_FROM;
        break;
    }
}

bool failure_hits(struct healthy *m, const struct copy *copy)
{
    if ((m->doomed & 1U << copy->call) == 0) {
        return false;
    }
    note(copy->host, "this %s of %s fails", action_names[copy->call], copy->member->id);
    m->doomed = 0;
    m->busy_until = MAX(m->busy_until, m->c->sim->now + MONITOR_SEES_US);
    release_failed(m, copy->member->unit);
    return true;
}
