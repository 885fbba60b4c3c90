/* Routines that ask for no stop and no move. Each may begin while actions run. */
#include "tests/sim/cluster/healthy/model.h"

/* ---- refresh and cleanup ---- */

static struct host *some_node(struct healthy *m)
{
    struct host *h = &m->c->host[draw(m, m->c->n + m->c->remotes)];

    return h->leaving ? some_worker(m) : h;
}

static void refresh_all(struct healthy *m)
{
    admin_reprobe(console(m), NULL);
}

static void refresh_node(struct healthy *m)
{
    struct host *h = console(m);

    admin_reprobe(h, some_node(m));
}

/* With and without --node, and with --force for one member. */
static void refresh_resource(struct healthy *m)
{
    struct host *h = console(m);
    struct unit *u = some_unit(m);
    const struct host *only_node = chance(m, 40) ? some_node(m) : NULL;
    const struct member *only_member = chance(m, 20) ? &u->members[draw(m, u->n_members)] : NULL;

    note(h, "administrator: refreshes the resource %s", only_member != NULL ? only_member->id : u->id);
    for (struct host *node = m->c->host; node < m->c->host + m->c->n + m->c->remotes; node++) {
        if (node->leaving || (only_node != NULL && node != only_node)) {
            continue;
        }
        if (only_member != NULL) {
            admin_refresh_some(h, node->name, only_member->id);
        } else {
            admin_refresh_some(h, node->name, u->kind == BUNDLE && host_is_guest(node) ? "worker" : u->id);
        }
    }
}

static void clean_up(struct healthy *m)
{
    admin_cleanup_failed(console(m));
}

/* ---- maintenance ---- */

/* The administrator lets the probes end before the cluster takes over again. */
static void maybe_refresh(struct healthy *m)
{
    pass_up_to(m, 15);
    if (chance(m, 25)) {
        refresh_all(m);
        await_idle(m);
    }
}

static void maintain_resource(struct healthy *m)
{
    const struct unit *u = some_unit(m);
    bool is_unmanaged = chance(m, 40);
    const char *name = is_unmanaged ? "is-managed" : "maintenance";
    const struct unit *connection = unit_of_kind(m, CONNECTION);

    /* [disabled-beneath-unmanaged] The remote node would be fenced. */
    if (u->anywhere && connection != NULL && connection->is_disabled) {
        return;
    }
    set_meta(m, u, name, is_unmanaged ? "false" : "true");
    maybe_refresh(m);
    set_meta(m, u, name, is_unmanaged ? "true" : "false");
}

static bool has_disabled_connection(struct healthy *m, const struct host *h)
{
    const struct unit *connection = unit_of_kind(m, CONNECTION);

    return connection != NULL && connection->is_disabled && remote_router(host_find(m->c, REMOTE_NAME)) == h;
}

static bool is_last_host_of_connection(struct healthy *m, const struct host *h)
{
    const struct unit *connection = unit_of_kind(m, CONNECTION);
    unsigned other_hosts = m->workers - 1 - (m->in_standby != NULL && m->in_standby != h);

    return connection != NULL && remote_router(host_find(m->c, REMOTE_NAME)) == h &&
           (connection->is_disabled || other_hosts == 0);
}

static bool lacks_replica(struct healthy *m, struct unit *bundle)
{
    unsigned running = 0;

    for (unsigned i = 0; i < REPLICAS; i++) {
        foreach_copy(copy, m, &bundle->members[i]) {
            running += copy->role != DOWN;
        }
    }
    return running < REPLICAS;
}

/* A maintenance during the cluster's start holds instances back. Their late start restarts what is ordered
 * after the whole clone or bundle, as the configuration asks. */
static void release_followers_of_late_instances(struct healthy *m, const struct host *h)
{
    foreach_unit(u, m) {
        bool lacks_instance = is_cloned(u) && u->members[u->n_members - 1].on[h->index].role == DOWN;

        if (m->round == 0 && (lacks_instance || (u->kind == BUNDLE && lacks_replica(m, u)))) {
            release(m, u->followers);
        }
    }
}

static void maintain_node(struct healthy *m)
{
    struct host *h = some_worker(m);

    admin_node_attribute(console(m), h->name, "maintenance", "true");
    maybe_refresh(m);
    if (chance(m, 50)) {
        await_idle(m);
        m->left_connection |= is_last_host_of_connection(m, h);
        stack_restart(m, h);
        await_idle(m);
    }
    release_followers_of_late_instances(m, h);
    admin_node_attribute(console(m), h->name, "maintenance", "false");
}

static void maintain_cluster(struct healthy *m)
{
    admin_option(console(m), "maintenance-mode", "true");
    maybe_refresh(m);
    for (unsigned left = draw(m, 3); left > 0; left--) {
        await_idle(m);
        if (chance(m, 25)) {
            stacks_restart_all(m);
        } else {
            struct host *h = some_worker(m);

            m->left_connection |= has_disabled_connection(m, h);
            stack_restart(m, h);
        }
        await_idle(m);
        if (chance(m, 50)) {
            spare_takes_a_step(m);
        }
    }
    admin_option(console(m), "maintenance-mode", "false");
}

/* ---- the CIB ---- */

static void push_unchanged(struct healthy *m)
{
    static const char *const sections[] = {"cib", "configuration", "resources", "constraints"};
    const char *section = sections[draw(m, G_N_ELEMENTS(sections))];
    struct host *h = console(m);

    note(h, "administrator: pushes the %s unchanged", section);
    if (m->c->sim->failed) {
        return;
    }
    if (same_text(section, "cib")) {
        admin_replace(h, NULL, based_cib(h));
    } else {
        admin_replace(h, section, xml_find_below(based_cib(h), section, 1));
    }
}

/* A replacement that changes the nodes section causes one. The controller that has worked most wins. */
static void cause_election(struct healthy *m)
{
    struct host *h = console(m);

    if (m->c->sim->failed) {
        return;
    }
    XML_AUTO xmlNode *nodes = xml_copy(xml_find_below(based_cib(h), "nodes", 1));

    note(h, "administrator: replaces the nodes section");
    xml_set_int(xml_first(nodes, "node"), "description", ++m->serial);
    if (chance(m, 25)) {
        h->cpu_us += 100 * SIM_SECOND;
    }
    admin_replace(h, "nodes", nodes);
}

static void reload(struct healthy *m)
{
    const struct unit *u = some_unit(m);
    const char *id = u->members[u->kind == BUNDLE ? REPLICAS : draw(m, u->n_members)].id;
    const char *name = u->kind == CONNECTION ? "reconnect_interval" : "level";
    g_autofree char *text = g_strdup_printf("<primitive id='%s'><instance_attributes id='%s-params'><nvpair "
                                            "id='%s-params-%s' name='%s' value='%u'/></instance_attributes>"
                                            "</primitive>",
                                            id, id, id, name, name, 60 + ++m->serial);

    m->reloaded |= u->bit;
    admin_modify(console(m), "resources", text);
}

static void add_or_delete_resource(struct healthy *m)
{
    struct host *h = console(m);

    admin_extra(h, chance(m, 70));
}

/* ---- attributes ---- */

static void set_attribute(struct healthy *m)
{
    g_autofree char *value = g_strdup_printf("%u", ++m->serial);

    admin_attribute(console(m), "attribute0", value);
}

/* An attribute that rules need is 0 for less than its delay, often while a node comes or goes. */
static void dip_attribute(struct healthy *m)
{
    const struct host *h = some_worker(m);

    foreach_unit(u, m) {
        struct copy *copy = &u->members[0].on[h->index];

        if (u->kind == CLONE && u->delay_s > 1 && copy->value > 0 && !copy->dips) {
            attribute_dip(m, copy, (u->delay_s - 1) * SIM_SECOND);
        }
    }
    spare_takes_a_step(m);
}

void do_a_routine(struct healthy *m)
{
    static void (*const routines[])(struct healthy *) = {
        refresh_all,
        refresh_node,
        refresh_resource,
        clean_up,
        maintain_resource,
        maintain_node,
        maintain_cluster,
        push_unchanged,
        cause_election,
        reload,
        reload,
        add_or_delete_resource,
        set_attribute,
        dip_attribute,
        spare_takes_a_step,
        spare_takes_a_step,
    };

    routines[draw(m, G_N_ELEMENTS(routines))](m);
}
