/* Scenarios of controllers that elect a DC and join it. Nobody is fenced, so that every node goes on. */
#include "tests/sim/cluster/scenarios/common.h"

static const struct plan bare = {.no_quorum_policy = "stop"};

static const xmlNode *state_of(struct host *reader, const struct host *h)
{
    return xml_find(xml_first(based_cib(reader), "status"), "node_state", "id", h->uuid);
}

static bool has(const xmlNode *element, const char *name, const char *value)
{
    return g_strcmp0(xml_get(element, name), value) == 0;
}

/* The expected state stays "member" when a node is lost. */
static bool is_shown(struct host *reader, const struct host *h, bool present)
{
    const xmlNode *state = state_of(reader, h);

    return expect(h->cluster,
                  has(state, "in_ccm", present ? "true" : "false") &&
                      has(state, "crmd", present ? "online" : "offline") &&
                      has(state, "join", present ? "member" : "down") && has(state, "expected", "member"),
                  "the CIB has a wrong state of a node") &&
           expect(h->cluster, (xml_first(state, "transient_attributes") != NULL) == present,
                  "a member has no attributes, or a lost node has some");
}

static bool nobody_waits(struct world *c)
{
    for (unsigned i = 0; i < c->n; i++) {
        const crmd_t *core = controld_core(&c->host[i]);

        if (core != NULL && strcmp(crmd_state_name(core), crmd_is_dc(core) ? "S_IDLE" : "S_NOT_DC") != 0) {
            cluster_fail(c, &c->host[i], "the controller is in %s", crmd_state_name(core));
        }
    }
    return !c->sim->failed;
}

/* The hosts that have power are one cluster, and know that the others are lost. */
static bool all_agree(struct world *c)
{
    struct host *dc = dc_of(c);
    bool ok = expect(c, dc != NULL, "there is no DC") && nobody_waits(c);

    for (struct host *h = c->host; ok && h < c->host + c->n; h++) {
        ok = is_shown(dc, h, h->power);
        if (ok && h->power) {
            ok = expect(c, controld_core(h) != NULL && g_strcmp0(crmd_dc(controld_core(h)), dc->name) == 0,
                        "a node does not follow the DC") &&
                 expect(c, has(based_cib(h), "dc-uuid", dc->uuid) && has(based_cib(h), "have-quorum", "1"),
                        "a CIB lacks the DC or its quorum");
        }
    }
    return ok;
}

static bool dc_fails(struct world *c)
{
    if (!all_agree(c)) {
        return false;
    }
    host_power_off(dc_of(c), "power fails");
    seconds(c, 30);
    return all_agree(c);
}

static bool dc_leaves(struct world *c)
{
    struct host *dc = dc_of(c), *next = not_dc(c);

    host_stop_pacemaker(dc);
    seconds(c, 30);
    return expect(c, !dc->power && dc_of(c) == next, "the other node has not taken over") &&
           nobody_waits(c) &&
           expect(c, has(state_of(next, dc), "expected", "down"), "the former DC is still expected");
}

static bool member_returns(struct world *c)
{
    struct host *h = not_dc(c);
    uint64_t elections = c->elections;

    host_power_off(h, "power fails");
    seconds(c, 30);
    if (!all_agree(c)) {
        return false;
    }
    host_power_on(h, SIM_SECOND);
    seconds(c, 60);
    return all_agree(c) && expect(c, c->elections == elections, "a node that joined has caused an election");
}

static bool fails_while_it_joins(struct world *c)
{
    struct host *h = not_dc(c);
    bool joined = false;

    host_power_off(h, "power fails");
    seconds(c, 30);
    for (unsigned ms = 0; !joined && ms < 30000 && !c->sim->failed; ms += 1 + ms / 2) {
        host_power_on(h, SIM_SECOND);
        for (unsigned i = 0; i < 60000 && controld_core(h) == NULL; i++) {
            cluster_advance(c, SIM_MS);
        }
        cluster_advance(c, ms * SIM_MS);
        joined = has_joined(c, h);
        host_power_off(h, "power fails");
        seconds(c, 30);
        nobody_waits(c);
    }
    return expect(c, joined, "the node has never joined");
}

/* Its copy of the CIB may be the one that all get later, so it must not keep the attributes of the others. */
static bool each_is_cut_off(struct world *c)
{
    for (struct host *h = c->host; h < c->host + c->n && !c->sim->failed; h++) {
        isolate(h);
        seconds(c, 30);
        nobody_waits(c);
        expect(c, crmd_is_dc(controld_core(h)) && has(based_cib(h), "have-quorum", "0"),
               "a lone node is not a DC without quorum");
        for (unsigned other = 0; other < c->n; other++) {
            is_shown(h, &c->host[other], other == h->index);
        }
        memset(c->sim->link, 0, sizeof c->sim->link);
        seconds(c, 30);
        all_agree(c);
    }
    return reached(c, "Another DC detected");
}

static unsigned roll(struct world *c, unsigned sides)
{
    return (unsigned)draw_below(c, STREAM_FAULTS, sides);
}

/* side has a bit for each host. */
static void partition(struct world *c, unsigned side)
{
    for (unsigned a = 0; a < c->n; a++) {
        for (unsigned b = 0; b < c->n; b++) {
            c->sim->link[a][b].cut = ((side >> a) & 1) != ((side >> b) & 1);
        }
    }
}

static void random_event(struct world *c)
{
    struct host *h = &c->host[roll(c, c->n)];

    if (!h->power) {
        host_power_on(h, SIM_SECOND);
        return;
    }
    switch (roll(c, 4)) {
    case 0: host_power_off(h, "power fails"); break;
    case 1: host_stop_pacemaker(h); break;
    case 2: partition(c, roll(c, 1u << c->n)); break;
    default: partition(c, 0); break;
    }
}

/* A random run looks for rest only after it has repaired everything. */
static bool rests_without_repair(struct world *c)
{
    static const unsigned longest_ms[] = {60, 3000, 3000, 20000};

    for (unsigned round = 0; round < 20 && nobody_waits(c); round++) {
        for (unsigned event = 0; event < 5; event++) {
            random_event(c);
            cluster_advance(c, roll(c, longest_ms[roll(c, G_N_ELEMENTS(longest_ms))]) * SIM_MS);
        }
        seconds(c, 60);
    }
    return nobody_waits(c);
}

const struct scenario membership_scenarios[] = {
    {"membership/dc-fails", 1, 3, &bare, dc_fails, "three nodes agree on a DC, and two on the next"},
    {"membership/dc-leaves", 1, 2, &bare, dc_leaves, "a DC that shuts down is not expected back"},
    {"membership/member-returns", 1, 3, &bare, member_returns, "a lost member joins without an election"},
    {"membership/fails-in-join", 1, 3, &bare, fails_while_it_joins,
     "a node that fails while it joins is not awaited"},
    {"membership/each-cut-off", 1, 4, &bare, each_is_cut_off,
     "each node leads a partition of its own, and returns"},
    {"membership/unrepaired", 1, 5, &bare, rests_without_repair,
     "controllers come to rest whoever is missing"},
    {0},
};
