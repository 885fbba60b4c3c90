/* What the nodes' lists of incidents say of a lost node, compared with the fault that it really had. An
 * answer is right if a list names the fault, vague if none does, and false if one names another. */
#include "tests/sim/cluster/scenarios/common.h"

#include "lib/common/text.h"
#include "tests/sim/cluster/recorders.h"

/* With one service, a stop can fail only on the node that has it. */
static const struct plan switched = {.fencing = true, .singles = 1, .no_quorum_policy = "stop"};
static const struct plan with_remote = {
    .fencing = true, .remote = true, .singles = 4, .no_quorum_policy = "stop"};
static const struct plan watched = {
    .fencing = true, .no_switch = true, .watchdog_s = 10, .singles = 1, .no_quorum_policy = "stop"};

/* Each is a statement about the cause. */
static const char *const claims[] = {
    "halts or is reset",      "firewalls",
    "corosync died",          "was shut down",
    "not been scheduled",     "ended by signal",
    "had asked to shut down", "failed there",
    "requested by",           "still in the ring",
    "startup-fencing",        "left the cluster",
    "had lost contact",       "no longer part of the cluster",
};

/* ---- faults ---- */

static void power_fails(struct host *h)
{
    host_power_off(h, "power fails");
}

static void resets(struct host *h)
{
    host_power_off(h, "crashes");
    host_power_on(h, 2 * SIM_SECOND);
}

static void is_cut_off(struct host *h)
{
    isolate(h);
}

static void receives_nothing(struct host *h)
{
    network_cut_node(h->cluster->sim, h->node, false, true);
}

static void pause_for(struct host *h, uint64_t us)
{
    h->node->paused_at = h->cluster->sim->now;
    h->node->paused_until = h->node->paused_at + us;
}

static void pauses(struct host *h)
{
    const struct totem_config *ring = &h->cluster->sim->config;

    pause_for(h, (ring->token + ring->consensus + 200) * SIM_MS);
}

static void freezes(struct host *h)
{
    pause_for(h, 60 * SIM_SECOND);
}

static void corosync_dies(struct host *h)
{
    node_crash(h->cluster->sim, h->node);
    recorders_report(h, FACT_COROSYNC_DIED, 0, NULL);
}

/* Without the node's own fact, so that only the leave message can give the answer. */
static void corosync_stops(struct host *h)
{
    node_leave(h->cluster->sim, h->node);
    recorders_report(h, FACT_COROSYNC_GONE, 0, NULL);
}

static void controller_dies(struct host *h)
{
    daemon_kill(daemon_of(h, CONTROLD));
}

static void is_fenced_by_hand(struct host *h)
{
    admin_fence(&h->cluster->host[0], h->name);
}

static void stop_fails_in_shutdown(struct host *h)
{
    struct world *c = h->cluster;

    c->plan.stop_fails = 1000;
    c->chaos = true;
    host_stop_pacemaker(h);
    for (unsigned i = 0; i < 1000 && h->stop_failed_at == 0; i++) {
        cluster_advance(c, 10 * SIM_MS);
    }
    c->chaos = false;
    c->plan.stop_fails = 0;
}

static void power_fails_in_shutdown(struct host *h)
{
    h->cluster->plan.hangs = 1000;
    h->cluster->chaos = true;
    host_stop_pacemaker(h);
    cluster_advance(h->cluster, 300 * SIM_MS);
    h->cluster->chaos = false;
    h->cluster->plan.hangs = 0;
    power_fails(h);
}

static const struct fault {
    const char *name;
    void (*strike)(struct host *h);
    const char *right; /* the claim that names it */
    const char *also;  /* other claims that are true then */
    bool may_be_vague; /* the node may be reset before it can record anything */
} faults[] = {
#define LOST "no longer part of the cluster, "
    {"power failure", power_fails, "halts or is reset", LOST, false},
    {"quick reset", resets, "halts or is reset", LOST "still in the ring", true},
    {"cut", is_cut_off, "firewalls", LOST "had lost contact", false},
    {"one-way cut", receives_nothing, "firewalls", LOST "had lost contact", false},
    {"pause", pauses, "not been scheduled", LOST "had lost contact, halts or is reset", true},
    {"pause until the fencing", freezes, "not been scheduled", LOST "halts or is reset", true},
    {"corosync killed", corosync_dies, "corosync died", LOST, false},
    {"corosync stopped", corosync_stops, "was shut down", LOST, false},
    {"controller killed", controller_dies, "ended by signal", "still in the ring", false},
    {"fenced by hand", is_fenced_by_hand, "requested by", LOST "still in the ring", false},
    {"failed stop", stop_fails_in_shutdown, "failed there", LOST "still in the ring, had asked to shut down",
     false},
    {"unfinished shutdown", power_fails_in_shutdown, "had asked to shut down", LOST, true},
    {"shutdown", host_stop_pacemaker, "left the cluster", "", false},
};

/* ---- the comparison ---- */

static void check_line(struct host *reader, const struct fault *fault, const xmlNode *line)
{
    const char *text = xml_get(line, "text");
    bool has_reason =
        strstr(text, "; reason: ") != NULL || strstr(text, "; requested by stonith_admin") != NULL;

    for (size_t i = 0; i < G_N_ELEMENTS(claims); i++) {
        bool is_true = same_text(claims[i], fault->right) || strstr(fault->also, claims[i]) != NULL;

        if (strstr(text, claims[i]) != NULL && !is_true) {
            cluster_fail(reader->cluster, reader, "%s: the list says: %s", fault->name, text);
        }
    }
    if (same_text(xml_get(line, "kind"), "fenced") && !has_reason) {
        cluster_fail(reader->cluster, reader, "%s: the reason is missing: %s", fault->name, text);
    }
}

/* Whether the reader's list names the fault. */
static bool check_list(struct host *reader, const struct host *victim, const struct fault *fault)
{
    XML_AUTO xmlNode *list = recorders_list(reader);
    bool right = false;

    xml_foreach(entry, list, NULL) {
        xml_foreach(line, entry, "trouble") {
            note(reader, "lists (%s of %s): %s", fault->name, victim->name, xml_get(line, "text"));
            if (same_text(xml_get(line, "node"), victim->name)) {
                check_line(reader, fault, line);
                right = right || strstr(xml_get(line, "text"), fault->right) != NULL;
            }
        }
    }
    return right;
}

/* Whether the answer is right. */
static bool try_fault(struct world *c, struct host *victim, const struct fault *fault)
{
    uint64_t fencings = c->fencings;
    bool right = false;

    recorders_start(c);
    admin_move(dc_of(c), "single1", victim->name); /* so that it has something to stop */
    seconds(c, 40 + (unsigned)sim_below(c->sim, 10));
    fault->strike(victim);
    for (unsigned i = 0; i < 60 && c->fencings == fencings; i++) {
        seconds(c, 1);
    }
    seconds(c, 3);
    cluster_calm(c);
    for (unsigned i = 0; i < c->n; i++) {
        right = check_list(&c->host[i], victim, fault) || right;
    }
    recorders_stop(c);
    if (!right && !fault->may_be_vague) {
        cluster_fail(c, victim, "%s: no list names the fault", fault->name);
    }
    return right;
}

static bool every_fault(struct world *c)
{
    unsigned tried = 0, right = 0;

    for (; tried < 2 * G_N_ELEMENTS(faults) && !c->sim->failed; tried++) {
        right += try_fault(c, tried % 2 == 0 ? dc_of(c) : not_dc(c), &faults[tried / 2]);
    }
    printf("# of %u answers %u are right and %u vague\n", tried, right, tried - right);
    return !c->sim->failed;
}

/* The node stays away while the others start again. */
static bool absent_at_the_start(struct world *c)
{
    static const struct fault absent = {"absent", NULL, "startup-fencing", "halts or is reset", false};
    bool right = true;

    recorders_start(c);
    seconds(c, 40);
    for (unsigned i = 0; i < c->n; i++) {
        host_power_off(&c->host[i], "power fails");
    }
    for (unsigned i = 1; i < c->n; i++) {
        host_power_on(&c->host[i], SIM_SECOND);
    }
    seconds(c, 200);
    for (unsigned i = 0; i < c->n; i++) {
        right = check_list(&c->host[i], &c->host[0], &absent) && right;
    }
    recorders_stop(c);
    return expect(c, right, "not every list names startup fencing");
}

static bool remote_node_fails(struct world *c)
{
    static const struct fault gone = {"remote node", NULL, "is a remote node", "", false};
    struct host *far = host_find(c, REMOTE_NAME);

    recorders_start(c);
    power_fails(far);
    seconds(c, 300);
    bool right = check_list(not_dc(c), far, &gone);

    recorders_stop(c);
    return expect(c, right, "the list does not say where to look for a remote node");
}

const struct scenario losses_scenarios[] = {
    {"losses/power-switch", 1, 3, &switched, every_fault, "the lists name no false cause for a lost node"},
    {"losses/watchdog", 2, 3, &watched, every_fault, "the same with fencing by watchdog"},
    {"losses/startup-fencing", 3, 3, &switched, absent_at_the_start,
     "every list has the reason of a fencing at the cluster's start"},
    {"losses/remote", 4, 3, &with_remote, remote_node_fails, "the fencing of a remote node has its reason"},
    {0},
};
