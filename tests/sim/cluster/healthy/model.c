/* Questions about the generated configuration and its services. */
#include "tests/sim/cluster/healthy/model.h"

const char *const action_names[ACTIONS] = {
    "nothing",      "start",        "stop",   "promote", "demote",  "migrate_to",
    "migrate_from", "reload-agent", "notify", "probe",   "monitor",
};

enum action action_named(const char *name)
{
    for (enum action action = START; action < ACTIONS; action++) {
        if (same_text(name, action_names[action])) {
            return action;
        }
    }
    return NO_ACTION;
}

unsigned draw(struct healthy *m, unsigned limit)
{
    return (unsigned)draw_below(m->c, STREAM_ADMIN, limit);
}

bool chance(struct healthy *m, unsigned percent)
{
    return draw_chance(m->c, STREAM_ADMIN, percent);
}

struct unit *some_unit(struct healthy *m)
{
    return &m->units[draw(m, m->n_units)];
}

struct host *some_worker(struct healthy *m)
{
    return &m->c->host[draw(m, m->workers)];
}

struct unit *unit_of_kind(struct healthy *m, enum unit_kind kind)
{
    foreach_unit(u, m) {
        if (u->kind == kind) {
            return u;
        }
    }
    return NULL;
}

bool is_cloned(const struct unit *u)
{
    return u->kind == CLONE || u->kind == PROMOTABLE;
}

bool may_run_on(const struct healthy *m, const struct unit *u, const struct host *h)
{
    if (!host_is_remote(h)) {
        return h != m->spare;
    }
    return u->anywhere && !(host_is_guest(h) && guest_is_container(h));
}

struct copy *copy_find(struct healthy *m, const struct host *h, const char *rsc)
{
    foreach_unit(u, m) {
        foreach_member(p, u) {
            if (same_text(p->id, rsc)) {
                return &p->on[h->index];
            }
        }
    }
    return NULL;
}

struct copy *base_of(struct healthy *m, struct host *h)
{
    if (!host_is_remote(h)) {
        return NULL;
    }
    const struct host *below = host_is_guest(h) ? guest_carrier(h) : remote_router(h);

    return below != NULL ? copy_find(m, below, host_is_guest(h) ? h->container : h->name) : NULL;
}

enum role true_role(const struct copy *copy)
{
    if (copy->member->unit->kind == CONNECTION) {
        return remote_router(host_find(copy->host->cluster, REMOTE_NAME)) == copy->host ? STARTED : DOWN;
    }
    const struct service *service = service_find(copy->host, copy->member->id);

    if (!service_active(service) || service->state == SERVICE_FAILED) {
        return DOWN;
    }
    return service->state == SERVICE_PROMOTED ? PROMOTED : STARTED;
}

enum action running_call(const struct copy *copy)
{
    return copy->boot == copy->host->boot ? copy->call : NO_ACTION;
}

static bool runs_as_configured(struct healthy *m, struct member *p)
{
    enum role best = DOWN;

    foreach_copy(copy, m, p) {
        best = MAX(best, true_role(copy));
        if (is_cloned(p->unit) && may_run_on(m, p->unit, copy->host) && true_role(copy) == DOWN) {
            return false;
        }
    }
    return best == (p->unit->kind == PROMOTABLE ? PROMOTED : STARTED);
}

const struct member *missing_service(struct healthy *m)
{
    foreach_unit(u, m) {
        foreach_member(p, u) {
            if (!runs_as_configured(m, p)) {
                return p;
            }
        }
    }
    return NULL;
}

unit_set units_on(struct healthy *m, const struct host *h)
{
    unit_set units = 0;

    foreach_unit(u, m) {
        foreach_member(p, u) {
            if (true_role(&p->on[h->index]) != DOWN) {
                units |= u->bit;
            }
        }
    }
    return units;
}

unit_set with_followers(struct healthy *m, unit_set units)
{
    unit_set more = units;

    foreach_unit(u, m) {
        if ((units & u->bit) != 0) {
            more |= u->followers;
        }
    }
    return more == units ? units : with_followers(m, more);
}

unit_set residents_of(struct healthy *m, const struct unit *node)
{
    unit_set units = 0;

    foreach_unit(u, m) {
        if (u->anywhere && (node->kind == MACHINE || node->kind == CONNECTION)) {
            units |= u->bit;
        }
    }
    return units;
}

/* A connection moves beneath its node's services, and so does a machine that migrates live. */
void release(struct healthy *m, unit_set units)
{
    const struct unit *machine = unit_of_kind(m, MACHINE);

    m->released |= with_followers(m, units);
    if (machine != NULL && (m->released & machine->bit) != 0 && !machine->migrates) {
        m->released |= residents_of(m, machine);
    }
}
