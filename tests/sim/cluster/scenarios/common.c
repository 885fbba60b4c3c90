/* The plans and steps that scenarios of several subjects use. */
#include "tests/sim/cluster/scenarios/common.h"

const struct plan plain = {.fencing = true,
                           .promotable = true,
                           .clone = true,
                           .group = true,
                           .ordering = true,
                           .singles = 2,
                           .no_quorum_policy = "stop"};

const struct plan unfenced = {.singles = 1, .no_quorum_policy = "stop"};

const struct plan moving = {
    .fencing = true, .singles = 1, .migration = true, .no_quorum_policy = "stop", .start_s = 15};

const struct plan quick = {.fencing = true, .singles = 2, .no_quorum_policy = "stop", .boot_ms = 300};

const struct plan judged_unfenced = {.singles = 1, .no_quorum_policy = "stop", .device = true};

const struct plan sluggish = {.fencing = true,
                              .singles = 2,
                              .no_quorum_policy = "stop",
                              .switch_late_ms = 3000,
                              .switch_waits_ms = 15000};

void seconds(struct world *c, unsigned s)
{
    cluster_advance(c, s * SIM_SECOND);
}

struct host *dc_of(struct world *c)
{
    for (unsigned i = 0; i < c->n; i++) {
        if (controld_core(&c->host[i]) != NULL && crmd_is_dc(controld_core(&c->host[i]))) {
            return &c->host[i];
        }
    }
    return NULL;
}

struct host *not_dc(struct world *c)
{
    return dc_of(c) == &c->host[0] ? &c->host[1] : &c->host[0];
}

void isolate(const struct host *h)
{
    struct sim *s = h->cluster->sim;

    for (unsigned i = 0; i < h->cluster->n; i++) {
        s->link[h->index][i].cut = s->link[i][h->index].cut = true;
    }
}

struct host *host_of_promoted(struct world *c)
{
    for (unsigned i = 0; i < c->n; i++) {
        const struct service *db = service_find(&c->host[i], "db");

        if (db != NULL && db->state == SERVICE_PROMOTED) {
            return &c->host[i];
        }
    }
    return NULL;
}

struct host *host_of(struct world *c, const char *name)
{
    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        if (c->host[i].power && service_active(service_find(&c->host[i], name))) {
            return &c->host[i];
        }
    }
    return NULL;
}

struct host *third(struct world *c, const struct host *a, const struct host *b)
{
    struct host *h = &c->host[0];

    while (h == a || h == b) {
        h++;
    }
    return h;
}

bool move(struct world *c, struct host *to)
{
    admin_move(dc_of(c), "single1", to->name);
    for (unsigned i = 0; i < 20000 && !c->sim->failed && host_of(c, "single1") != to; i++) {
        cluster_advance(c, SIM_MS);
    }
    return expect(c, host_of(c, "single1") == to, "the service did not move");
}

struct host *break_migration(struct world *c)
{
    struct host *source = not_dc(c), *target = third(c, source, dc_of(c));

    fetch(c, source);
    admin_move(target, "single1", target->name);
    seconds(c, 5);
    host_power_off(source, "power fails");
    return target;
}

bool fetch(struct world *c, struct host *to)
{
    admin_move(to, "single1", to->name);
    seconds(c, 200);
    return expect(c, host_of(c, "single1") == to, "the service did not arrive where it is wanted");
}

static bool runs_a_transition(struct host *h)
{
    return strcmp(crmd_state_name(controld_core(h)), "S_TRANSITION_ENGINE") == 0;
}

void return_before_the_cut(struct world *c, struct host *h, struct host *winner)
{
    struct host *dc = dc_of(c);

    winner->cpu_us += 100 * SIM_SECOND;
    isolate(h);
    for (unsigned i = 0; i < 60000 && !runs_a_transition(dc); i++) {
        cluster_advance(c, SIM_MS);
    }
    seconds(c, 1);
    memset(c->sim->link, 0, sizeof c->sim->link);
    seconds(c, 120);
}

bool has_joined(struct world *c, struct host *h)
{
    return controld_core(h) != NULL && strcmp(crmd_state_name(controld_core(h)), "S_NOT_DC") == 0 &&
           h->node->installed->members.n == c->n;
}

static gboolean has_text(gpointer format, gpointer value, gpointer text)
{
    return strstr(format, text) != NULL;
}

bool has_logged(struct world *c, const char *text)
{
    return g_hash_table_find(c->logged, has_text, (gpointer)text) != NULL;
}

bool reached(struct world *c, const char *text)
{
    g_autofree char *what = g_strdup_printf("no daemon has logged \"%s\"", text);

    return expect(c, has_logged(c, text), what);
}

struct host *busy_member(struct world *c)
{
    struct host *h = not_dc(c);

    admin_move(h, "single1", h->name);
    seconds(c, 30);
    return h;
}
