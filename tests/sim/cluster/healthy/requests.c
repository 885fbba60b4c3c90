/* What the administrator asks for. A request releases the services that it may stop or move. */
#include "tests/sim/cluster/healthy/model.h"

void set_meta(struct healthy *m, const struct unit *u, const char *name, const char *value)
{
    const char *element = u->kind == BUNDLE  ? "bundle"
                          : is_cloned(u)     ? "clone"
                          : u->n_members > 1 ? "group"
                                             : "primitive";
    g_autofree char *text =
        g_strdup_printf("<%s id='%s'><meta_attributes id='%s-admin'><nvpair id='%s-admin-%s' "
                        "name='%s' value='%s'/></meta_attributes></%s>",
                        element, u->id, u->id, u->id, name, name, value, element);

    admin_modify(console(m), "resources", text);
}

static void disable(struct healthy *m, struct unit *u)
{
    release(m, u->bit | residents_of(m, u));
    u->is_disabled = true;
    set_meta(m, u, "target-role", "Stopped");
}

/* Of a promotable clone, this is a switchover. */
static void move(struct healthy *m, const struct unit *u)
{
    enum role role = u->kind == PROMOTABLE ? PROMOTED : STARTED;
    const struct host *to;

    do {
        to = &m->c->host[draw(m, m->c->n + m->c->remotes)];
    } while (!may_run_on(m, u, to) || (true_role(&u->members[0].on[to->index]) == role && chance(m, 90)));

    g_autofree char *text =
        g_strdup_printf("<rsc_location id='cli-prefer-%s' rsc='%s' role='%s' node='%s' "
                        "score='INFINITY'/>",
                        u->id, u->id, role == PROMOTED ? "Promoted" : "Started", to->name);

    release(m, u->bit | u->attracts); /* its preference counts for their promotion */
    admin_modify(console(m), "constraints", text);
}

static void evacuate(struct healthy *m, struct host *h)
{
    release(m, units_on(m, h));
    if (chance(m, 50)) {
        stack_restart(m, h);
    } else {
        m->in_standby = h;
        admin_standby(console(m), h->name, true);
    }
}

void request_something(struct healthy *m)
{
    struct unit *u = some_unit(m);

    if (chance(m, 15)) {
        evacuate(m, some_worker(m));
    } else if (u->kind == CLONE || u->kind == BUNDLE || chance(m, 20)) {
        disable(m, u);
    } else {
        move(m, u);
    }
}

void requests_undo(struct healthy *m)
{
    foreach_unit(u, m) {
        u->is_disabled = false;
    }
    if (m->in_standby != NULL) {
        admin_standby(console(m), m->in_standby->name, false);
        m->in_standby = NULL;
    }
    admin_tidy(console(m));
}
