/* The resources and constraints of a seed. They come in families: a unit is tied only to earlier ones of its
 * own family, so that everything can run and some services are unrelated. */
#include "tests/sim/cluster/healthy/model.h"

#define FAMILIES_MAX 3u
#define FAMILY_MAX 4u

/* ---- resources ---- */

static struct unit *add_unit(struct healthy *m, enum unit_kind kind, const char *id)
{
    struct unit *u = &m->units[m->n_units];

    assert(m->n_units < UNITS_MAX);
    u->family = u->bit = 1U << m->n_units++;
    u->kind = kind;
    u->delay_s = chance(m, 60) ? 0 : 1 + draw(m, 15);
    g_strlcpy(u->id, id, sizeof u->id);
    return u;
}

static void add_member(struct healthy *m, struct unit *u, const char *id)
{
    struct member *p = &u->members[u->n_members++];

    g_strlcpy(p->id, id, sizeof p->id);
    p->unit = u;
    p->noisy = chance(m, 30) ? draw(m, 1U << ACTIONS) : 0;
    for (size_t i = 0; i < G_N_ELEMENTS(p->on); i++) {
        p->on[i] = (struct copy){.member = p, .host = &m->c->host[i]};
    }
}

static struct unit *add_primitive(struct healthy *m, enum unit_kind kind, const char *id)
{
    struct unit *u = add_unit(m, kind, id);

    add_member(m, u, id);
    u->migrates = chance(m, kind == MACHINE ? 70 : 35);
    return u;
}

static struct unit *add_collective(struct healthy *m, enum unit_kind kind, const char *stem, unsigned members)
{
    g_autofree char *id = g_strdup_printf("%s%02u", stem, m->n_units);
    struct unit *u = add_unit(m, kind, id);

    for (unsigned i = 0; i < members; i++) {
        g_autofree char *member = g_strdup_printf("%s%c", id, (char)('a' + i));

        add_member(m, u, member);
    }
    return u;
}

/* A probe always reports, because a restart of Pacemaker erases the node's attributes. */
static struct unit *add_clone(struct healthy *m, bool is_promotable)
{
    struct unit *u = is_promotable ? add_collective(m, PROMOTABLE, "db", 1)
                                   : add_collective(m, CLONE, "clone", chance(m, 25) ? 2 : 1);

    u->ordered = chance(m, 25);
    u->interleaved = chance(m, 50);
    u->notifies = chance(m, 45);
    u->clone_min = !is_promotable && chance(m, 30) ? 2 : 0;
    if (is_promotable || chance(m, 50)) {
        u->reports = 1U << PROBE | 1U << MONITOR | 1U << STOP | 1U << PROMOTE | 1U << DEMOTE;
        u->reports |= draw(m, 1U << ACTIONS);
    }
    return u;
}

static struct unit *add_service(struct healthy *m, unsigned clones_percent)
{
    g_autofree char *id = g_strdup_printf("app%02u", m->n_units);

    if (chance(m, clones_percent)) {
        return add_clone(m, chance(m, 45));
    }
    return chance(m, 30) ? add_collective(m, PLAIN, "group", 2 + draw(m, 2)) : add_primitive(m, PLAIN, id);
}

static struct unit *add_bundle(struct healthy *m)
{
    struct unit *u = add_unit(m, BUNDLE, "box");

    add_member(m, u, "box-docker-0");
    add_member(m, u, "box-docker-1");
    add_member(m, u, "worker");
    return u;
}

/* ---- constraints ---- */

static void expect_order(struct healthy *m, struct order order)
{
    assert(m->n_orders < ORDERS_MAX);
    m->orders[m->n_orders++] = order;
    if (order.kind == MANDATORY || order.minimum > 0) { /* clone-min makes any order mandatory */
        order.first->followers |= order.then->bit;
    }
    if (order.either != NULL) {
        order.either->followers |= order.then->bit;
    }
}

static void add_order(struct healthy *m, struct unit *first, struct unit *then)
{
    static const char *const kinds[] = {"Mandatory", "Optional", "Serialize"};
    struct order order = {.first = first, .then = then, .action = START, .kind = MANDATORY};

    if (chance(m, 35)) {
        order.kind = first->kind == PLAIN && then->kind == PLAIN && chance(m, 70) ? SERIALIZE : OPTIONAL;
    }
    if (first->kind == PROMOTABLE && !is_cloned(then) && chance(m, 85)) {
        order.action = PROMOTE;
    }
    order.symmetrical = order.kind != SERIALIZE && chance(m, 85);
    order.minimum = first->clone_min;
    g_string_append_printf(m->constraints,
                           "<rsc_order id='%s-order' first='%s' first-action='%s' then='%s' "
                           "then-action='start' kind='%s' symmetrical='%s'/>",
                           then->id, first->id, action_names[order.action], then->id, kinds[order.kind],
                           order.symmetrical ? "true" : "false");
    expect_order(m, order);
}

static void add_order_of_sets(struct healthy *m, struct unit *a, struct unit *b, struct unit *then)
{
    bool needs_both = chance(m, 70), is_sequential = needs_both && chance(m, 70);
    struct order order = {.first = b, .then = then, .action = START, .symmetrical = true};

    g_string_append_printf(m->constraints,
                           "<rsc_order id='%s-order' kind='Mandatory'><resource_set id='%s-firsts' "
                           "sequential='%s' require-all='%s'><resource_ref id='%s'/><resource_ref id='%s'/>"
                           "</resource_set><resource_set id='%s-thens'><resource_ref id='%s'/></resource_set>"
                           "</rsc_order>",
                           then->id, then->id, is_sequential ? "true" : "false",
                           needs_both ? "true" : "false", a->id, b->id, then->id, then->id);
    order.either = needs_both ? NULL : a;
    expect_order(m, order);
    if (needs_both) {
        order.first = a;
        order.then = is_sequential ? b : then;
        expect_order(m, order);
    }
}

static void add_colocation(struct healthy *m, struct unit *primary, struct unit *u)
{
    if (primary->kind == PLAIN && chance(m, 30)) {
        g_string_append_printf(m->constraints,
                               "<rsc_colocation id='%s-with' score='INFINITY'><resource_set id='%s-together'>"
                               "<resource_ref id='%s'/><resource_ref id='%s'/></resource_set>"
                               "</rsc_colocation>",
                               u->id, u->id, primary->id, u->id);
    } else {
        g_string_append_printf(
            m->constraints, "<rsc_colocation id='%s-with' rsc='%s' with-rsc='%s' score='INFINITY'%s/>", u->id,
            u->id, primary->id,
            primary->kind == PROMOTABLE && !is_cloned(u) ? " with-rsc-role='Promoted'" : "");
    }
    primary->followers |= u->bit;
    u->attracts |= primary->attracts | (primary->kind == PROMOTABLE ? primary->bit : 0);
    if (primary->kind != CLONE && !is_cloned(u)) { /* a dependent that has to move takes its primary along */
        u->followers |= primary->bit;
    }
}

static void add_rule(struct healthy *m, struct unit *sensor, struct unit *u)
{
    const char *attribute = sensor->members[0].id;

    g_string_append_printf(
        m->constraints,
        "<rsc_location id='%s-needs' rsc='%s'><rule id='%s-rule' score='-INFINITY' "
        "boolean-op='or'><expression id='%s-unset' attribute='%s' operation='not_defined'/>"
        "<expression id='%s-zero' attribute='%s' operation='eq' value='0'/></rule>"
        "</rsc_location>",
        u->id, u->id, u->id, u->id, attribute, u->id, attribute);
    u->sensor = sensor;
    sensor->followers |= u->bit;
}

/* The units from `eldest` to the one before u are its family. */
static void tie(struct healthy *m, struct unit *eldest, struct unit *u)
{
    struct unit *other = eldest + draw(m, (unsigned)(u - eldest));
    bool can_be_together = other->kind != BUNDLE && (is_cloned(other) || !is_cloned(u));

    if (other->kind == CLONE && other->reports != 0 && chance(m, 60)) {
        add_rule(m, other, u);
        return;
    }
    if (other > eldest && chance(m, 50)) {
        add_order_of_sets(m, other - 1, other, u);
    } else if (chance(m, 90)) {
        add_order(m, other, u);
    }
    if (can_be_together && chance(m, 50)) {
        add_colocation(m, other, u);
    }
}

static void add_family(struct healthy *m, struct unit *eldest, unsigned more)
{
    for (unsigned i = 0; i < more; i++) {
        struct unit *u = add_service(m, is_cloned(eldest) ? 30 : 10);

        u->anywhere = eldest->anywhere;
        /* An interleaved instance needs a replica on its node, and the bundle has two. */
        u->interleaved = u->interleaved && (eldest->kind != BUNDLE || m->workers <= 2);
        eldest->family |= u->bit;
        tie(m, eldest, u);
    }
    for (unsigned i = 1; i <= more; i++) {
        eldest[i].family = eldest->family;
    }
}

/* Far less than the stickiness, so it counts only for a start. */
static void add_preference(struct healthy *m, const struct unit *u)
{
    const char *remote = m->c->plan.guest ? GUEST_NAME : REMOTE_NAME;

    g_string_append_printf(m->constraints, "<rsc_location id='%s-likes' rsc='%s' node='%s' score='20'/>",
                           u->id, u->id, u->anywhere && chance(m, 50) ? remote : some_worker(m)->name);
}

void generate(struct healthy *m)
{
    const struct plan *plan = &m->c->plan;
    unsigned families = plan->guest || plan->bundle ? 2 : 2 + draw(m, FAMILIES_MAX - 1);

    if (plan->remote) {
        struct unit *connection = add_primitive(m, CONNECTION, REMOTE_NAME);

        connection->reconnect_s = chance(m, 50) ? 60 : 0;
    }
    if (plan->guest) {
        struct unit *machine = add_primitive(m, MACHINE, "vm");

        add_family(m, machine, chance(m, 25));
    }
    if (plan->bundle) {
        struct unit *bundle = add_bundle(m);

        add_family(m, bundle, chance(m, 40));
    }
    for (unsigned i = 0; i < families; i++) {
        struct unit *eldest = add_service(m, 65);

        eldest->anywhere = (plan->remote || plan->guest) && chance(m, 60);
        add_family(m, eldest, draw(m, FAMILY_MAX));
    }
    foreach_unit(u, m) {
        if (u->kind == PLAIN && chance(m, 50)) {
            add_preference(m, u);
        }
    }
}
