/* Named runs: each tells what once went wrong, or what is worth looking at by itself. */
#include "tests/sim/cluster/stories.h"

static const struct plan plain = {
    .fencing = true, .promotable = true, .clone = true, .group = true, .ordering = true, .singles = 2,
    .no_quorum_policy = "stop",
};

/* Messages between the daemons of a host take long. */
static const struct plan busy = {
    .fencing = true, .singles = 2, .no_quorum_policy = "stop", .spread_us = 200000,
};

/* What cannot be stopped is left to the administrator. */
static const struct plan unfenced = {
    .singles = 1, .no_quorum_policy = "stop",
};

static const struct plan unfenced_and_busy = {
    .singles = 1, .no_quorum_policy = "stop", .spread_us = 200000,
};

static const struct plan frozen = {
    .singles = 1, .no_quorum_policy = "freeze",
};

/* Services that move live, and are a while at each start. */
static const struct plan moving = {
    .fencing = true, .singles = 1, .migration = true, .no_quorum_policy = "stop", .start_s = 15,
};

static const struct plan moving_unfenced = {
    .singles = 1, .migration = true, .no_quorum_policy = "stop", .start_s = 15,
};

static const struct plan two_moving_unfenced = {
    .singles = 2, .migration = true, .no_quorum_policy = "stop", .start_s = 18, .move_s = 2,
};

static const struct plan moving_slowly = {
    .fencing = true, .singles = 1, .migration = true, .no_quorum_policy = "stop", .move_s = 15,
};

/* A promotable service that takes long to say whether it runs. */
static const struct plan pensive = {
    .fencing = true, .promotable = true, .singles = 1, .no_quorum_policy = "stop", .monitor_s = 8,
};

/* Services that take long to start. */
static const struct plan slow = {
    .fencing = true, .singles = 2, .no_quorum_policy = "stop", .start_s = 15,
};

/* Hosts that are up again before the others miss them. */
static const struct plan quick = {
    .fencing = true, .singles = 2, .no_quorum_policy = "stop", .boot_ms = 300,
};

/* Hosts that are up again before their fence agent has answered. */
static const struct plan hasty = {
    .fencing = true, .singles = 2, .no_quorum_policy = "stop", .boot_ms = 5000, .switch_waits_ms = 12000,
};

static const struct plan very_hasty = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .boot_ms = 5000, .switch_waits_ms = 25000,
};

/* A quorum device has the vote that decides. */
static const struct plan judged = {
    .fencing = true, .singles = 2, .no_quorum_policy = "stop", .device = true, .stays_off = true,
};

static const struct plan judged_unfenced = {
    .singles = 1, .no_quorum_policy = "stop", .device = true,
};

/* A token time as in clouds. */
static const struct plan patient = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .token_ms = 10000, .network_late_ms = 600,
};

/* Failures expire after a minute. */
static const struct plan forgiving = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .start_s = 15, .failure_timeout = true,
};

static const struct plan forgiving_far = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .start_s = 15, .failure_timeout = true,
    .remote = true,
};

static const struct plan with_ticket = {
    .fencing = true, .singles = 2, .no_quorum_policy = "stop", .ticket = true,
};

static const struct plan with_remote = {
    .fencing = true, .singles = 2, .no_quorum_policy = "stop", .remote = true,
};

/* While there is chaos, fencing fails. */
static const struct plan with_remote_out_of_reach = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .remote = true, .remote_cuts = true,
    .fence_fails = 100,
};

static const struct plan with_remote_unfenced = {
    .fencing = true, .singles = 1, .no_quorum_policy = "stop", .remote = true, .remote_cuts = true,
    .remote_unfenced = true,
};

static const struct plan with_remote_first = {
    .singles = 1, .group = true, .ordering = true, .no_quorum_policy = "stop", .remote = true,
    .remote_cuts = true,
};

static const struct plan with_remote_frozen = {
    .singles = 2, .no_quorum_policy = "freeze", .remote = true,
};

static const struct plan with_guests = {
    .fencing = true, .singles = 2, .no_quorum_policy = "stop", .guest = true, .bundle = true,
};

static const struct plan moving_far = {
    .fencing = true, .singles = 1, .migration = true, .no_quorum_policy = "stop", .start_s = 15,
    .remote = true, .guest = true,
};

static const struct plan moving_far_slowly = {
    .fencing = true, .singles = 1, .migration = true, .no_quorum_policy = "stop", .move_s = 15,
    .remote = true,
};

static const struct plan moving_slowly_to_a_guest = {
    .fencing = true, .singles = 1, .migration = true, .no_quorum_policy = "stop", .move_s = 15,
    .guest = true,
};

static bool start(struct world *c, const struct plan *plan)
{
    c->plan = *plan;
    return cluster_start(c);
}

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

bool expect(struct world *c, bool ok, const char *what)
{
    if (!ok && !c->sim->failed) {
        cluster_fail(c, NULL, "%s", what);
    }
    return ok;
}

/* A node was down while the configuration changed. Its CIB once looked like the best one when it came back:
 * the synchronisation was refused, and the DC had to be elected again. */
static bool returning_node(struct world *c)
{
    struct host *h = not_dc(c);
    uint64_t before;

    host_power_off(h, "power fails");
    seconds(c, 3);
    admin_change(c, dc_of(c));
    before = c->elections;
    seconds(c, 90);
    if (!expect(c, h->power && c->changes->len == 1, "the node was not fenced by a reboot")) {
        return false;
    }
    return expect(c, c->elections == before, "the return of a node cost an election");
}

static struct host *host_of_promoted(struct world *c)
{
    for (unsigned i = 0; i < c->n; i++) {
        const struct service *db = service_find(&c->host[i], "db");

        if (db != NULL && db->state == SERVICE_PROMOTED) {
            return &c->host[i];
        }
    }
    return NULL;
}

/* The DC dies while another node is stopping, and that one becomes the DC. It once expected itself down
 * before its wish to stop was in the CIB, and its promoted instance was promoted elsewhere, too. */
static bool stopping_node_becomes_dc(struct world *c)
{
    struct host *dc = dc_of(c), *h = host_of_promoted(c);

    if (h == dc) {
        h = not_dc(c);
        daemon_kill(daemon_of(dc, CONTROLD));       /* another DC is elected */
        h->cpu_us = 20 * SIM_SECOND;
        seconds(c, 60);
        h = dc;
        dc = dc_of(c);
    }
    if (!expect(c, h != NULL && dc != NULL && h != dc, "the DC is where the database is promoted")) {
        return false;
    }
    h->cpu_us = 100 * SIM_SECOND;
    host_power_off(dc, "power fails");
    host_stop_pacemaker(h);
    seconds(c, 120);
    return expect(c, !h->power, "the node did not stop");
}

/* A controller dies, and the next one does before the agents have said what runs there, while the node stops.
 * An instance was once promoted elsewhere, too; and the node did not stop, for its attribute manager did not
 * know that it was to. */
static bool forgotten_twice(struct world *c)
{
    struct host *h = host_of_promoted(c);

    if (h == dc_of(c)) {
        not_dc(c)->cpu_us = 100 * SIM_SECOND;
        daemon_kill(daemon_of(h, CONTROLD));        /* another DC is elected */
        seconds(c, 60);
    }
    if (!expect(c, h != NULL && h != dc_of(c), "the DC is where the database is promoted")) {
        return false;
    }
    daemon_kill(daemon_of(h, CONTROLD));
    seconds(c, 7);
    host_stop_pacemaker(h);
    seconds(c, 1);
    host_kill_corosync(h);
    for (unsigned i = 0; i < 120 && h->power; i++) {
        seconds(c, 1);
    }
    return expect(c, !h->power, "the node did not stop");
}

/* A new DC whose scheduler is not there for a moment once began the join anew without a pause until it
 * was. */
static bool scheduler_is_away(struct world *c)
{
    struct host *h = not_dc(c);
    uint64_t before = c->offers;

    h->cpu_us = 100 * SIM_SECOND;
    daemon_kill(daemon_of(dc_of(c), CONTROLD));
    for (unsigned i = 0; i < 80 && !c->sim->failed; i++) {
        daemon_kill(daemon_of(h, SCHEDULERD));
        cluster_advance(c, i % 2 == 0 ? SIM_MS : 20 * SIM_MS);
    }
    seconds(c, 60);
    return expect(c, dc_of(c) != NULL && c->offers < before + 5 * c->n,
                  "the join began anew again and again");
}

/* The DC's host loses its power: its services run elsewhere, after it was fenced. */
static bool dc_dies(struct world *c)
{
    struct host *h = dc_of(c);
    uint64_t before = c->fencings;

    host_power_off(h, "power fails");
    seconds(c, 120);
    return expect(c, c->fencings > before, "the DC was not fenced");
}

/* A change that only creates something in the configuration is not counted in the epoch, and was once not
 * written to disk: the power failed everywhere, and it was gone. */
static bool created_and_dark(struct world *c)
{
    admin_change(c, &c->host[0]);
    seconds(c, 10);
    for (unsigned i = 0; i < c->n; i++) {
        host_power_off(&c->host[i], "power fails everywhere");
    }
    seconds(c, 1);
    for (unsigned i = 0; i < c->n; i++) {
        host_power_on(&c->host[i], (1 + i) * SIM_SECOND);
    }
    return expect(c, c->changes->len == 1 && ((struct change *)g_ptr_array_index(c->changes, 0))->counts,
                  "the change was not acknowledged");
}

/* A clean-up notes its time in the configuration. In a part without quorum that once made its copy win over
 * what had been changed elsewhere meanwhile. */
static bool cleaned_up_without_quorum(struct world *c)
{
    struct host *dc = dc_of(c), *h = not_dc(c);

    admin_move(dc, "single1", h->name);
    seconds(c, 60);
    service_die(h, "single1");
    seconds(c, 60);
    isolate(h);
    for (unsigned i = 0; i < 60000 && host_quorate(h); i++) {
        cluster_advance(c, SIM_MS);
    }
    if (!expect(c, h->power && !host_quorate(h), "the node that is cut off is not there")) {
        return false;
    }
    admin_cleanup(c, h);
    admin_change(c, dc);
    seconds(c, 60);
    memset(c->sim->link, 0, sizeof c->sim->link);
    return expect(c, c->changes->len == 1 && ((struct change *)g_ptr_array_index(c->changes, 0))->counts,
                  "the change was not acknowledged");
}

static bool every_daemon_dies(struct world *c)
{
    for (unsigned i = 0; i < c->n; i++) {
        for (unsigned part = 0; part < PARTS; part++) {
            daemon_kill(&c->host[i].daemon[part]);
            seconds(c, 45);
        }
    }
    return true;
}

static bool rolling_stop(struct world *c)
{
    for (unsigned i = 0; i < c->n; i++) {
        host_stop_pacemaker(&c->host[i]);
        seconds(c, 60);
        if (!expect(c, !c->host[i].power, "an orderly stop takes more than a minute")) {
            return false;
        }
        host_power_on(&c->host[i], SIM_SECOND);
        seconds(c, 60);
    }
    return expect(c, c->fencings == 0, "a node that stopped in good order was fenced");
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

/* Neither a nor b. */
struct host *third(struct world *c, const struct host *a, const struct host *b)
{
    struct host *h = &c->host[0];

    while (h == a || h == b) {
        h++;
    }
    return h;
}

/* Live; the source still has to forget it when this returns. False: it did not move. */
bool move(struct world *c, struct host *to)
{
    admin_move(dc_of(c), "single1", to->name);
    for (unsigned i = 0; i < 20000 && !c->sim->failed && host_of(c, "single1") != to; i++) {
        cluster_advance(c, SIM_MS);
    }
    return expect(c, host_of(c, "single1") == to, "the service did not move");
}

/* It is to run on a third node, and no other may start it before it is stopped. */
bool fetch(struct world *c, struct host *to)
{
    admin_move(to, "single1", to->name);
    seconds(c, 200);
    return expect(c, host_of(c, "single1") == to, "the service did not arrive where it is wanted");
}

/* Only the source's history told that the service had moved; it was erased, and the service started again. */
static bool source_forgets(struct world *c)
{
    struct host *source = host_of(c, "single1"), *target = third(c, source, dc_of(c));

    if (!move(c, target)) {
        return false;
    }
    daemon_kill(daemon_of(source, CONTROLD));
    return fetch(c, third(c, source, target));
}

static bool source_is_fenced(struct world *c)
{
    struct host *source = third(c, dc_of(c), host_of(c, "single1")), *target = third(c, source, dc_of(c));

    if (!move(c, source)) {
        return false;
    }
    seconds(c, 60);
    if (!move(c, target)) {
        return false;
    }
    admin_move(dc_of(c), "single1", third(c, source, target)->name);
    cluster_advance(c, 5 * SIM_MS);
    host_power_off(source, "power fails");
    return fetch(c, third(c, source, target));
}

static bool knows_of_move(struct host *h, const struct host *to)
{
    char *path = g_strdup_printf("//lrm_rsc_op[@operation='migrate_to'][@op-status='0']"
                                 "[@migrate_target='%s']", to->name);
    xpath_result_t *found = xpath_eval((xmlNode *)based_cib(h), path, NULL);
    bool known = xpath_count(found) > 0;

    xpath_free(found);
    g_free(path);
    return known;
}

/* The first move took two transitions, and seemed unfinished when all rejoined: they forgot what was known of
 * the DC, where it had come to. But it had already moved on, and now the DC was out of reach. */
static bool moves_on(struct world *c)
{
    struct host *dc = dc_of(c), *source = third(c, dc, NULL), *target = third(c, dc, source);

    if (host_of(c, "single1") != source && !move(c, source)) {
        return false;
    }
    seconds(c, 60);
    if (!move(c, dc)) {
        return false;
    }
    admin_change(c, dc);
    seconds(c, 60);
    if (!move(c, target)) {
        return false;
    }
    for (unsigned i = 0; i < 1000 && !knows_of_move(target, target); i++) {
        cluster_advance(c, SIM_MS / 10);
    }
    isolate(dc);
    return fetch(c, &c->host[c->n - 1] == dc ? &c->host[c->n - 2] : &c->host[c->n - 1]);
}

/* The arrival of the first move was taken for that of the last one. */
static bool moves_again(struct world *c)
{
    struct host *source = host_of(c, "single1"), *target = third(c, source, NULL);

    for (unsigned i = 0; i < 2; i++) {
        if (!move(c, target)) {
            return false;
        }
        seconds(c, 60);
        if (!move(c, source)) {
            return false;
        }
        seconds(c, 60);
    }
    return move(c, target) && fetch(c, third(c, source, target));
}

/* A clean-up erased the source's history, which alone told that the service had moved: it was started there
 * again. */
static bool source_is_cleaned_up(struct world *c)
{
    struct host *source = host_of(c, "single1"), *target;

    service_die(source, "single1");
    seconds(c, 60);
    source = host_of(c, "single1");
    target = third(c, source, dc_of(c));
    if (!move(c, target)) {
        return false;
    }
    admin_move(dc_of(c), "single1", third(c, source, target)->name);
    cluster_advance(c, 5 * SIM_MS);
    admin_cleanup(c, source);
    return fetch(c, third(c, source, target));
}

/* "Not running" is what the target had said long before, but by its clock that was after the move. */
static bool clocks_differ(struct world *c)
{
    struct host *source = host_of(c, "single1"), *target = third(c, source, dc_of(c));

    source->wall_offset -= 900;
    target->wall_offset += 900;
    if (!move(c, target)) {
        return false;
    }
    admin_move(dc_of(c), "single1", third(c, source, target)->name);
    cluster_advance(c, 5 * SIM_MS);
    return fetch(c, third(c, source, target));
}

static bool move_on_meanwhile(struct world *c, struct host *target, unsigned after_ms)
{
    struct host *source = host_of(c, "single1");

    admin_move(dc_of(c), "single1", target->name);
    cluster_advance(c, after_ms * SIM_MS);
    return fetch(c, third(c, source, target));
}

/* ... or in the very transition that moved it, which is given up meanwhile. */
static bool clocks_differ_after_a_probe(struct world *c)
{
    struct host *source = host_of(c, "single1"), *target = third(c, source, dc_of(c));

    source->wall_offset -= 900;
    target->wall_offset += 900;
    admin_refresh(target, target->name);
    return move_on_meanwhile(c, target, 120);
}

/* ... or it had said so to another DC, or to the same before its controller died. */
static bool clocks_differ_for_the_next_dc(struct world *c)
{
    struct host *old = dc_of(c), *source = host_of(c, "single1"), *target = third(c, old, source);

    daemon_kill(daemon_of(old, CONTROLD));
    seconds(c, 60);
    source->wall_offset -= 900;
    target->wall_offset += 900;
    return move_on_meanwhile(c, target, 40);
}

/* The new DC did not ask for the start that is under way, and asked another node for one. */
static bool dc_dies_in_a_start(struct world *c)
{
    struct host *dc = dc_of(c), *h = third(c, dc, NULL);

    admin_role(dc, "single1", "Stopped");
    admin_move(dc, "single1", h->name);
    seconds(c, 60);
    admin_role(dc, "single1", "Started");
    for (unsigned i = 0; i < 20000 && host_of(c, "single1") == NULL; i++) {
        cluster_advance(c, SIM_MS);
    }
    admin_move(h, "single1", third(c, dc, h)->name);
    daemon_kill(daemon_of(dc, CONTROLD));
    seconds(c, 60);
    return fetch(c, third(c, dc, h));
}

static bool is_starting(struct world *c, const char *name)
{
    struct host *h = host_of(c, name);

    return h != NULL && service_find(h, name)->state == SERVICE_STARTING;
}

/* What failed once stayed down until all that was under way had ended. */
static bool fails_while_another_starts(struct world *c)
{
    admin_role(dc_of(c), "single2", "Stopped");
    seconds(c, 60);
    admin_role(dc_of(c), "single2", "Started");
    seconds(c, 1);
    if (!expect(c, host_of(c, "single1") && is_starting(c, "single2"), "the services are not there")) {
        return false;
    }
    service_die(host_of(c, "single1"), "single1");
    seconds(c, 13);                 /* a monitor sees it after 10 s at most, the start takes 15 s */
    return expect(c, is_starting(c, "single2") && is_starting(c, "single1"),
                  "the repair of a service waits for the start of another");
}

/* An administrator reboots a node that is back at once. */
static bool returns_at_once(struct world *c)
{
    struct host *h = not_dc(c);

    admin_fence(dc_of(c), h->name);
    seconds(c, 90);
    return expect(c, c->fencings == 1, "the node was fenced again");
}

static bool serves(struct world *c, struct host *h)
{
    return controld_core(h) != NULL && strcmp(crmd_state_name(controld_core(h)), "S_NOT_DC") == 0
           && h->node->installed->members.n == c->n;
}

/* The attribute manager wrote once more that a node wants to leave when it had left. It was sent away when it
 * came back, and stayed down. */
static bool returns_with_an_old_wish(struct world *c)
{
    struct host *h = not_dc(c);

    host_stop_pacemaker(h);
    seconds(c, 60);
    admin_wish(dc_of(c), h);
    seconds(c, 10);
    host_power_on(h, SIM_SECOND);
    seconds(c, 60);
    return expect(c, serves(c, h), "the node does not serve");
}

/* It was told that it had been fenced, and stopped until somebody started it by hand. */
static bool returns_before_the_answer(struct world *c)
{
    struct host *h = not_dc(c);

    host_power_off(h, "power fails");
    seconds(c, 120);
    return expect(c, c->fencings == 1, "the node was not fenced once")
           && expect(c, serves(c, h), "the node does not serve");
}

static bool reboots_before_the_answer(struct world *c)
{
    struct host *h = not_dc(c);

    admin_fence(dc_of(c), h->name);
    seconds(c, 120);
    return expect(c, c->fencings == 1, "the node was not fenced once")
           && expect(c, serves(c, h), "the node does not serve");
}

/* The next DC knows nothing of that fencing, and gives the node a service. When it is lost again the old
 * answer once counted, also for the new request: the service was started a second time. */
static bool lost_again_before_the_answer(struct world *c)
{
    struct host *h = not_dc(c), *dc = dc_of(c);

    admin_move(dc, "single1", h->name);
    seconds(c, 30);
    admin_fence(dc, h->name);
    seconds(c, 10);
    daemon_kill(daemon_of(dc, CONTROLD));
    seconds(c, 8);
    if (!expect(c, c->fencings == 1 && host_of(c, "single1") == h, "the node does not serve again")) {
        return false;
    }
    isolate(h);
    h->node->paused_until = c->sim->now + 60 * SIM_SECOND;
    seconds(c, 120);
    return expect(c, c->fencings == 2, "the node was not fenced anew");
}

/* Two of five: what the second one ran is started only after it was fenced, too. */
static bool lost_with_the_dc(struct world *c)
{
    struct host *dc = dc_of(c), *h = not_dc(c);

    host_power_off(dc, "power fails");
    host_power_off(h, "power fails");
    seconds(c, 120);
    return expect(c, c->fencings >= 2, "not both nodes were fenced");
}

/* One of two nodes comes back, knows of no status, and loses the other before there is a DC again. It once
 * took it for one that had left in good order, and started its services beside it. */
static bool lost_without_a_dc(struct world *c)
{
    struct host *h = not_dc(c), *other = dc_of(c);

    host_stop_pacemaker(h);
    seconds(c, 60);
    host_power_on(h, SIM_SECOND);
    for (unsigned i = 0; i < 60000 && controld_core(h) == NULL; i++) {
        cluster_advance(c, SIM_MS);
    }
    daemon_kill(daemon_of(other, CONTROLD));
    seconds(c, 3);
    if (!expect(c, controld_core(h) && controld_core(other) && dc_of(c) == NULL, "there is a DC")) {
        return false;
    }
    c->sim->link[0][1].cut = c->sim->link[1][0].cut = true;
    seconds(c, 120);
    memset(c->sim->link, 0, sizeof c->sim->link);
    return expect(c, c->fencings >= 1, "nobody was fenced");
}

/* Two nodes have met, but their controllers have not when the network fails. Each once took the other for one
 * that does nothing, and both started all services. */
static bool split_while_starting(struct world *c)
{
    for (unsigned i = 0; i < 2; i++) {
        host_power_off(&c->host[i], "power fails");
        host_power_on(&c->host[i], SIM_SECOND);
    }
    for (unsigned i = 0; i < 60000 && (!controld_core(&c->host[0]) || !controld_core(&c->host[1])); i++) {
        cluster_advance(c, SIM_MS);
    }
    c->sim->link[0][1].cut = c->sim->link[1][0].cut = true;
    seconds(c, 120);
    memset(c->sim->link, 0, sizeof c->sim->link);
    return expect(c, c->fencings >= 1, "nobody was fenced");
}

/* The DC does not run for a while. The next one came back only then, and took it for one that had left in
 * good order. The old DC is in standby, so that no history of a service gives another reason to fence it. */
static bool lost_unseen_by_the_next_dc(struct world *c)
{
    struct host *dc = dc_of(c), *next = third(c, dc, NULL), *witness = third(c, dc, next);
    bool known = false;
    uint64_t before;

    admin_standby(dc, dc->name, true);
    seconds(c, 60);
    c->chaos = true;                /* the old DC shall not get the next one fenced */
    c->plan.fence_fails = 1000;
    host_kill_corosync(next);
    cluster_advance(c, 1150 * SIM_MS);
    daemon_kill(daemon_of(witness, BASED));
    for (unsigned i = 0; i < 60000 && !known; i++) {
        cluster_advance(c, SIM_MS);
        known = controld_core(witness) && strcmp(crmd_state_name(controld_core(witness)), "S_PENDING") == 0
                && crmd_dc(controld_core(witness)) != NULL;
    }
    c->chaos = false;
    before = c->fencings;
    dc->node->paused_at = c->sim->now;
    dc->node->paused_until = c->sim->now + 60 * SIM_SECOND;
    for (unsigned i = 0; i < 60000 && controld_core(next) == NULL; i++) {
        cluster_advance(c, SIM_MS);
    }
    next->cpu_us = 100 * SIM_SECOND;
    seconds(c, 30);
    return expect(c, known && dc_of(c) == next, "the node that never met the DC is not the next one")
           && expect(c, c->fencings > before, "the lost DC was not fenced");
}

/* A removed resource could not be stopped. The clean-up that was to have it stopped made all forget it. */
static bool removed_and_cleaned_up(struct world *c)
{
    struct host *h;

    admin_extra(dc_of(c), true);
    seconds(c, 60);
    h = host_of(c, "extra");
    c->chaos = true;
    c->plan.stop_fails = 1000;
    admin_extra(dc_of(c), false);
    seconds(c, 60);
    c->chaos = false;
    if (!expect(c, h != NULL && h->stop_failed_at > 0, "the resource did not fail to stop")) {
        return false;
    }
    admin_cleanup(c, dc_of(c));
    seconds(c, 60);
    return expect(c, host_of(c, "extra") == NULL, "the resource that was removed still runs");
}

static struct host *where_active(struct world *c, const char *name)
{
    for (unsigned i = 0; i < c->n; i++) {
        if (service_active(service_find(&c->host[i], name))) {
            return &c->host[i];
        }
    }
    return NULL;
}

/* What failed to start and to stop may run all the same, and nobody stopped it any more. */
static bool removed_after_it_failed(struct world *c)
{
    c->chaos = true;
    c->plan.start_fails = c->plan.stop_fails = 1000;
    admin_extra(dc_of(c), true);
    seconds(c, 60);
    for (unsigned i = 0; i < 10 && where_active(c, "extra") == NULL; i++) {
        admin_cleanup(c, dc_of(c));             /* the next start may fail half way */
        seconds(c, 60);
    }
    c->chaos = false;
    if (!expect(c, where_active(c, "extra") != NULL, "each failed start left nothing")) {
        return false;
    }
    admin_extra(dc_of(c), false);
    seconds(c, 10);
    admin_cleanup(c, dc_of(c));
    seconds(c, 60);
    return expect(c, where_active(c, "extra") == NULL, "the resource that was removed still runs");
}

/* It was still starting when it was refreshed and removed: the refresh, which waited for the start, made all
 * forget what then ran. */
static bool removed_while_it_starts(struct world *c)
{
    struct host *h = NULL;

    admin_extra(dc_of(c), true);
    for (unsigned i = 0; i < 30 && h == NULL; i++) {
        seconds(c, 1);
        h = where_active(c, "extra");
    }
    if (!expect(c, h != NULL, "the resource does not start")) {
        return false;
    }
    admin_refresh(dc_of(c), h->name);
    seconds(c, 1);
    admin_extra(dc_of(c), false);
    seconds(c, 60);
    return expect(c, !service_active(service_find(h, "extra")), "the resource that was removed still runs");
}

/* There was no DC to look for it before it was removed. */
static bool removed_after_a_refresh(struct world *c)
{
    struct host *h;

    admin_move(dc_of(c), "single1", dc_of(c)->name);
    admin_extra(dc_of(c), true);
    seconds(c, 30);
    h = where_active(c, "extra");
    if (!expect(c, h != NULL && h != dc_of(c), "the resource does not start beside the DC")) {
        return false;
    }
    daemon_kill(daemon_of(dc_of(c), CONTROLD));
    admin_refresh(h, h->name);
    cluster_advance(c, 30 * SIM_MS);
    admin_extra(h, false);
    seconds(c, 60);
    return expect(c, !service_active(service_find(h, "extra")), "the resource that was removed still runs");
}

/* No agent is named for it, so each probe failed, was not recorded, and was asked for again at once. */
static bool resource_without_agent(struct world *c)
{
    uint64_t before;

    admin_role(dc_of(c), "incomplete", "Stopped");
    before = c->scheduler_runs;
    seconds(c, 60);
    return expect(c, c->scheduler_runs < before + 5, "the scheduler is asked again and again");
}

/* By the DC's clock its failure had expired when it was recorded, so that the service was probed again. */
static bool probe_fails_in_the_past(struct world *c)
{
    struct host *h = host_of(c, "single1");
    uint64_t before;

    h->wall_offset -= 900;
    c->plan.monitor_fails = 1000;
    c->chaos = true;
    admin_refresh(dc_of(c), h->name);
    seconds(c, 20);
    before = c->scheduler_runs;
    seconds(c, 60);
    c->chaos = false;
    return expect(c, c->scheduler_runs < before + 30, "the scheduler is asked again and again");
}

static bool probe_fails_in_the_past_of_a_remote_node(struct world *c)
{
    struct host *remote = host_find(c, REMOTE_NAME);

    admin_move(dc_of(c), "single1", REMOTE_NAME);
    seconds(c, 60);
    return expect(c, host_of(c, "single1") == remote, "the service did not move")
        && probe_fails_in_the_past(c);
}

/* The executor did not know it any more when its agent's metadata had been read: the controller gave up. */
static bool refreshed_before_it_starts(struct world *c)
{
    struct host *h = host_of(c, "single1");
    unsigned life = daemon_of(h, CONTROLD)->life;

    for (unsigned ms = 20; ms <= 200; ms += 20) {
        admin_role(h, "single1", "Stopped");
        seconds(c, 20);
        admin_role(h, "single1", "Started");
        cluster_advance(c, ms * SIM_MS);
        admin_refresh(h, h->name);
        seconds(c, 20);
    }
    return expect(c, daemon_of(h, CONTROLD)->life == life, "the controller ended");
}

static bool halves_with_a_device(struct world *c)
{
    struct sim *s = c->sim;

    s->link[0][1].cut = s->link[1][0].cut = true;
    seconds(c, 120);
    memset(s->link, 0, sizeof s->link);
    return expect(c, c->host[0].power != c->host[1].power, "not exactly one of the two was fenced")
           && expect(c, host_quorate(&c->host[c->host[1].power]), "the one that is left has no quorum")
           && expect(c, host_of(c, "single1") && host_of(c, "single2"), "a service does not run");
}

/* What is granted outlives the DC, and what is revoked stops. */
static bool ticket_comes_and_goes(struct world *c)
{
    if (!expect(c, host_of(c, "single2") == NULL, "the service runs without its ticket")) {
        return false;
    }
    admin_ticket(dc_of(c), true);
    seconds(c, 60);
    host_power_off(dc_of(c), "power fails");
    seconds(c, 120);
    if (!expect(c, host_of(c, "single2") != NULL, "the service does not run with its ticket")) {
        return false;
    }
    admin_ticket(dc_of(c), false);
    seconds(c, 60);
    return expect(c, host_of(c, "single2") == NULL, "the service runs though its ticket was revoked");
}

/* All forgot the status, and the host of the promoted instance did not come back to tell: it counted as one
 * that is just starting, and another instance was promoted. */
static bool promoted_on_a_pending_node(struct world *c)
{
    struct host *promoted = host_of_promoted(c);

    for (unsigned i = 0; i < c->n; i++) {
        daemon_kill(daemon_of(&c->host[i], BASED));
    }
    for (unsigned i = 0; i < 30000; i++) {
        cluster_advance(c, SIM_MS);
        if (daemon_of(promoted, CONTROLD)->running) {
            daemon_kill(daemon_of(promoted, CONTROLD));
        }
    }
    host_power_off(promoted, "is switched off, for its launcher has given up");
    return true;
}

/* A node that had started alone met the one with the services, whose controller died before it had joined.
 * When that node was lost, too, it counted as one that had never run anything. */
static bool dies_when_it_is_met(struct world *c)
{
    struct host *active = host_of(c, "single1"), *other = third(c, active, NULL);

    host_power_off(other, "power fails");
    isolate(other);
    seconds(c, 90);
    memset(c->sim->link, 0, sizeof c->sim->link);
    for (unsigned i = 0; i < 600000 && !host_quorate(other); i++) {
        cluster_advance(c, SIM_MS / 10);
    }
    for (unsigned i = 0; i < 100; i++) {
        if (daemon_of(active, BASED)->running) {
            daemon_kill(daemon_of(active, BASED));
        }
        cluster_advance(c, SIM_MS);
    }
    active->node->paused_at = c->sim->now;
    active->node->paused_until = c->sim->now + 60 * SIM_SECOND;
    seconds(c, 70);
    return true;
}

/* A node that was apart comes back with the newer CIB. Its controller had not been there to erase what the
 * others had, one of which has begun a new life since: its old attributes stayed, though nobody knew them. */
static bool attributes_of_an_earlier_life(struct world *c)
{
    struct host *apart = not_dc(c), *h = third(c, apart, dc_of(c));

    admin_attribute(h, "attribute0", "5");
    seconds(c, 10);
    isolate(apart);
    for (unsigned i = 0; i < 60; i++) {
        daemon_kill(daemon_of(apart, CONTROLD));
        cluster_advance(c, 100 * SIM_MS);
    }
    host_kill_corosync(h);
    for (unsigned i = 0; i < 6; i++) {
        seconds(c, 10);
        admin_role(apart, "single1", i % 2 == 0 ? "Stopped" : "Started");
    }
    memset(c->sim->link, 0, sizeof c->sim->link);
    return true;
}

/* A daemon of a node that is asked to stop dies after so long. False: its service was not stopped. */
static bool leaves_without(struct world *c, struct host *h, enum part part, unsigned after_ms)
{
    bool active = true;

    cluster_advance(c, after_ms * SIM_MS);
    daemon_kill(daemon_of(h, part));
    for (unsigned i = 0; i < 120000 && h->power && !c->sim->failed; i++) {
        active = service_active(service_find(h, "single1"));
        cluster_advance(c, SIM_MS);
    }
    return expect(c, !h->power, "the node did not stop")
           && expect(c, !active, "the service still ran when the node had stopped");
}

/* Two halves without quorum. One stops the service before it has come there, and the other forgets where it
 * went: its controllers die one after the other. */
static bool arrives_after_its_stop(struct world *c)
{
    struct host *source = host_of(c, "single1"), *target = third(c, source, NULL);
    struct host *beside = third(c, source, target);

    admin_move(dc_of(c), "single1", target->name);
    seconds(c, 2);
    for (unsigned i = 0; i < c->n; i++) {
        for (unsigned k = 0; k < c->n; k++) {
            bool here = &c->host[i] == source || &c->host[i] == beside;

            c->sim->link[i][k].cut = here != (&c->host[k] == source || &c->host[k] == beside);
        }
    }
    seconds(c, 60);
    if (!expect(c, host_of(c, "single1") == target, "the service has not come to its target")) {
        return false;
    }
    daemon_kill(daemon_of(beside, CONTROLD));
    seconds(c, 20);
    daemon_kill(daemon_of(source, CONTROLD));
    seconds(c, 3);
    memset(c->sim->link, 0, sizeof c->sim->link);
    for (unsigned i = 0; i < 60000 && !host_quorate(source); i++) {
        cluster_advance(c, SIM_MS);
    }
    admin_move(source, "single1", source->name);
    return true;
}

/* Its new controller, which had not joined yet, knew of no move, and erased the CIB's record of it. */
static bool source_is_refreshed_before_it_joins(struct world *c)
{
    struct host *source = host_of(c, "single1"), *target = third(c, source, dc_of(c));

    if (!move(c, target)) {
        return false;
    }
    admin_move(target, "single1", third(c, source, target)->name);
    daemon_kill(daemon_of(source, CONTROLD));
    while (!c->sim->failed && (controld_core(source) == NULL || !daemon_of(source, CONTROLD)->serving)) {
        cluster_advance(c, SIM_MS / 10);
    }
    admin_refresh(source, source->name);
    return fetch(c, third(c, source, target));
}

/* The first half of a live move; the rest waits for another service to start, and for a new decision. */
static void begin_to_move(struct world *c, struct host *to)
{
    admin_role(dc_of(c), "single2", "Stopped");
    seconds(c, 30);
    admin_role(dc_of(c), "single2", "Started");
    admin_move(dc_of(c), "single1", to->name);
    seconds(c, 1);
    admin_change(c, dc_of(c));
    seconds(c, 2);
}

/* It might have come to a node after its stop there, so what that node told when it returned was dropped:
 * also that the service had moved on from there. It was started a second time. */
static bool moves_on_from_a_doubted_node(struct world *c)
{
    struct host *doubted = &c->host[3], *source = &c->host[1];      /* in the order of the status */

    admin_move(dc_of(c), "single2", dc_of(c)->name);
    admin_move(dc_of(c), "single1", source->name);
    seconds(c, 60);
    begin_to_move(c, doubted);
    seconds(c, 60);
    begin_to_move(c, &c->host[2]);
    isolate(doubted);
    seconds(c, 8);
    memset(c->sim->link, 0, sizeof c->sim->link);
    return fetch(c, source);
}

static bool stops_without(struct world *c, struct host *h, enum part part, unsigned after_ms)
{
    admin_move(h, "single1", h->name);
    seconds(c, 90);
    if (!expect(c, host_of(c, "single1") == h, "the service does not run where it is wanted")) {
        return false;
    }
    host_stop_pacemaker(h);
    if (!leaves_without(c, h, part, after_ms)) {
        return false;
    }
    seconds(c, 30);
    if (!expect(c, host_of(c, "single1") != NULL, "the service runs nowhere")) {
        return false;
    }
    host_power_on(h, SIM_SECOND);
    seconds(c, 60);
    return true;
}

/* The controller gives up with the daemons that it needs, and its services once ran on: without fencing they
 * were started a second time elsewhere. */
static bool stops_though_daemons_die(struct world *c)
{
    static const enum part needed[] = {BASED, EXECD, CONTROLD};

    for (unsigned i = 0; i < G_N_ELEMENTS(needed); i++) {
        if (!stops_without(c, not_dc(c), needed[i], 2) || !stops_without(c, not_dc(c), needed[i], 30)
            || !stops_without(c, dc_of(c), needed[i], 2) || !stops_without(c, dc_of(c), needed[i], 30)) {
            return false;
        }
    }
    return true;
}

static bool all_stop_without(struct world *c, enum part part, unsigned after_ms)
{
    struct host *h = host_of(c, "single1");

    for (unsigned i = 0; i < c->n; i++) {
        host_stop_pacemaker(&c->host[i]);
    }
    if (!leaves_without(c, h, part, after_ms)) {
        return false;
    }
    seconds(c, 60);
    for (unsigned i = 0; i < c->n; i++) {
        if (!expect(c, !c->host[i].power, "not all nodes stopped")) {
            return false;
        }
        host_power_on(&c->host[i], SIM_SECOND);
    }
    seconds(c, 90);
    return expect(c, host_of(c, "single1") != NULL, "the service runs nowhere");
}

static bool all_stop_though_daemons_die(struct world *c)
{
    static const enum part needed[] = {BASED, EXECD, CONTROLD};

    for (unsigned i = 0; i < G_N_ELEMENTS(needed); i++) {
        if (!all_stop_without(c, needed[i], 2) || !all_stop_without(c, needed[i], 30)) {
            return false;
        }
    }
    return true;
}

/* Nobody else is left, and there is no quorum. */
static bool last_stops_though_daemons_die(struct world *c)
{
    static const enum part needed[] = {BASED, EXECD, CONTROLD};

    for (unsigned i = 0; i < G_N_ELEMENTS(needed); i++) {
        struct host *h = host_of(c, "single1");

        for (unsigned other = 0; other < c->n; other++) {
            if (&c->host[other] != h) {
                host_stop_pacemaker(&c->host[other]);
            }
        }
        seconds(c, 60);
        if (!expect(c, h->power && !host_quorate(h) && host_of(c, "single1") == h, "the service has stopped")
            || !all_stop_without(c, needed[i], 2)) {
            return false;
        }
    }
    return true;
}

/* The record of the move reached its CIB alone. The service left all the same, and the others, who had fenced
 * the DC, started it again. */
static bool cut_off_before_its_move(struct world *c)
{
    struct host *dc = dc_of(c), *target = not_dc(c);
    uint64_t decisions;

    if (!fetch(c, dc)) {
        return false;
    }
    decisions = c->scheduler_runs;
    admin_move(dc, "single1", target->name);
    while (c->scheduler_runs == decisions && !c->sim->failed) {
        cluster_advance(c, 100);
    }
    isolate(dc);
    return fetch(c, third(c, dc, target));
}

/* It still believed in its quorum, and came back with a higher epoch than the others. */
static bool cleaned_up_before_the_split_shows(struct world *c)
{
    struct host *h = not_dc(c);
    int epoch = 0;

    if (!fetch(c, h)) {
        return false;
    }
    for (unsigned round = 0; round < 2; round++) {      /* the first note of a clean-up is not counted */
        service_die(h, "single1");
        seconds(c, 60);
        epoch = xml_int_or(based_cib(h), "epoch", 0);
        if (round > 0) {
            isolate(h);
        }
        admin_cleanup(c, h);
        seconds(c, 20);
    }
    return expect(c, xml_int_or(based_cib(h), "epoch", 0) == epoch, "the configuration has changed");
}

static const struct {
    const char *name;
    unsigned nodes;
    bool (*run)(struct world *c);
    const struct plan *plan;
} stories[] = {
    {"a node returns with an older CIB without an election", 3, returning_node, &plain},
    {"the DC's power fails", 3, dc_dies, &plain},
    {"a stopping node becomes the DC", 3, stopping_node_becomes_dc, &plain},
    {"the scheduler of a new DC is away", 3, scheduler_is_away, &plain},
    {"a created object survives a power failure everywhere", 3, created_and_dark, &plain},
    {"a clean-up without quorum leaves the configuration alone", 3, cleaned_up_without_quorum, &plain},
    {"each daemon of each node dies", 3, every_daemon_dies, &plain},
    {"a rolling stop and start fences nobody", 4, rolling_stop, &plain},
    {"a service has moved when its source's controller dies", 4, source_forgets, &moving},
    {"a service has moved when its source is fenced", 4, source_is_fenced, &moving},
    {"a service has moved on from a DC that is out of reach", 5, moves_on, &moving_unfenced},
    {"a service has moved when its source is cleaned up", 4, source_is_cleaned_up, &moving},
    {"a service has moved to a node whose clock is ahead", 4, clocks_differ, &moving},
    {"a service has moved to a node whose clock is ahead and that was just probed", 4,
     clocks_differ_after_a_probe, &moving},
    {"a service has moved to a node whose clock is ahead and that another DC had probed", 4,
     clocks_differ_for_the_next_dc, &moving},
    {"a service moves there and back again and again", 3, moves_again, &moving},
    {"the DC dies while a service starts", 3, dc_dies_in_a_start, &moving},
    {"a service is repaired while another starts", 3, fails_while_another_starts, &slow},
    {"a node that is back at once is not fenced again", 3, returns_at_once, &quick},
    {"a node that was lost returns before its fence agent answers", 3, returns_before_the_answer, &hasty},
    {"a node that is rebooted returns before its fence agent answers", 3, reboots_before_the_answer, &hasty},
    {"a node is lost with the DC", 5, lost_with_the_dc, &plain},
    {"a node is lost while there is no DC", 2, lost_without_a_dc, &plain},
    {"two nodes are split while their controllers start", 2, split_while_starting, &plain},
    {"a DC is lost that the next one never met", 3, lost_unseen_by_the_next_dc, &busy},
    {"a removed resource that failed to stop is cleaned up", 3, removed_and_cleaned_up, &unfenced},
    {"a resource that fails to start and stop is removed and cleaned", 3, removed_after_it_failed, &unfenced},
    {"a resource is refreshed and removed while it starts", 3, removed_while_it_starts, &slow},
    {"a resource is removed after a refresh, before it is looked for", 3, removed_after_a_refresh, &plain},
    {"a resource names no agent", 3, resource_without_agent, &plain},
    {"a probe fails on a node whose clock is behind", 3, probe_fails_in_the_past, &forgiving},
    {"a probe fails on a remote node whose clock is behind", 3, probe_fails_in_the_past_of_a_remote_node,
     &forgiving_far},
    {"a resource is refreshed when it is about to start", 3, refreshed_before_it_starts, &plain},
    {"two nodes with a quorum device are split", 2, halves_with_a_device, &judged},
    {"a remote node and the host of its connection are lost", 3, remote_node_is_lost, &with_remote},
    {"the history of a remote node comes from another part", 3, remote_history_from_another_part,
     &with_remote_frozen},
    {"attributes of an earlier life come from another part", 3, attributes_of_an_earlier_life, &unfenced},
    {"a service has moved from a remote node to a guest", 3, moves_to_a_guest, &moving_far},
    {"a guest is lost, and its host", 3, guest_is_lost, &with_guests},
    {"a replica of a bundle is lost, and its host", 3, replica_is_lost, &with_guests},
    {"a ticket is granted and revoked", 3, ticket_comes_and_goes, &with_ticket},
    {"a service has moved from a remote node when the host of its connection is lost", 3,
     connection_moves_after_a_service, &moving_far},
    {"a service has moved from a remote node that is refreshed", 3, refreshed_after_a_service_moved,
     &moving_far},
    {"an old wish to leave does not count", 3, returns_with_an_old_wish, &plain},
    {"a node stops in good order though its daemons die", 3, stops_though_daemons_die, &unfenced},
    {"a busy node stops in good order though its daemons die", 3, stops_though_daemons_die,
     &unfenced_and_busy},
    {"all nodes stop in good order though daemons die", 3, all_stop_though_daemons_die, &unfenced},
    {"the last node stops in good order though its daemons die", 3, last_stops_though_daemons_die, &frozen},
    {"a controller dies twice where a service is promoted", 3, forgotten_twice, &pensive},
    {"a service comes to a node where it was stopped, out of reach", 4, arrives_after_its_stop,
     &moving_slowly},
    {"a rebooted node is lost again before its fence agent answers", 3, lost_again_before_the_answer,
     &very_hasty},
    {"a move from a remote node outlasts two connections", 3, move_outlasts_two_connections,
     &moving_far_slowly},
    {"a part without quorum moves nothing to a remote node", 3, frozen_part_has_a_remote_node,
     &with_remote_frozen},
    {"a DC that is cut off moves nothing live", 3, cut_off_before_its_move, &moving},
    {"a clean-up right after a split leaves the configuration alone", 3, cleaned_up_before_the_split_shows,
     &unfenced},
    {"a remote node of which nothing is known is out of reach", 3, remote_node_is_out_of_reach,
     &with_remote_out_of_reach},
    {"a service is promoted on a node that has not joined", 3, promoted_on_a_pending_node, &plain},
    {"a service has moved on from a node whose account is doubted", 4, moves_on_from_a_doubted_node,
     &two_moving_unfenced},
    {"a controller from another part dies before it has joined", 2, dies_when_it_is_met, &quick},
    {"a remote node is out of reach when the cluster starts", 3, remote_node_is_out_of_reach_at_the_start,
     &with_remote_out_of_reach},
    {"a remote node that nothing can fence is off when the cluster starts", 3,
     remote_node_without_a_device_is_off, &with_remote_unfenced},
    {"a service has moved when its source is refreshed before it has joined", 4,
     source_is_refreshed_before_it_joins, &moving},
    {"a node that is no longer heard acknowledges no change", 3, change_is_not_heard, &plain},
    {"an acknowledged change outlives the node that was asked", 3, change_outlives_its_node, &plain},
    {"a service on a remote node is monitored after its connection has moved", 3,
     monitors_outlast_their_connection, &with_remote},
    {"a connection ends just before another host takes it over", 3, connection_ends_before_it_is_taken_over,
     &with_remote},
    {"an acknowledged change has the epoch of one that only one node wrote", 3, two_changes_have_one_epoch,
     &unfenced},
    {"a guest's connection fails while a service moves there", 3, moves_to_a_guest_whose_connection_fails,
     &moving_slowly_to_a_guest},
    {"what comes after a service on a remote node waits for the connection that is being made", 3,
     remote_history_is_old_while_connecting, &with_remote_first},
    {"two nodes stop and start in every order around a change", 2, nodes_stop_and_start_in_every_order,
     &unfenced},
    {"two nodes with a quorum device stop and start in every order around a change", 2,
     nodes_stop_and_start_in_every_order, &judged_unfenced},
    {"three nodes stop and start in every order around a change", 3, nodes_stop_and_start_in_every_order,
     &unfenced},
    {"three nodes stop and start in every order around a change, one with a new disk", 3,
     nodes_start_in_every_order_with_a_new_disk, &unfenced},
    {"each of two nodes is changed while the other is stopped", 2, each_node_is_changed_alone, &unfenced},
    {"the peers' disks are slow, and then the only one with a change is lost", 3,
     peers_are_slow_and_a_disk_is_lost, &unfenced},
    {"one disk is full, and then most are", 3, disks_are_full, &unfenced},
    {"two nodes acknowledge what both disks have", 2, one_of_two_disks_is_slow, &unfenced},
    {"the power of all nodes fails during changes", 3, power_fails_during_changes, &unfenced},
    {"a copy of a higher epoch has grown apart", 3, higher_epoch_has_grown_apart, &unfenced},
    {"a power failure takes the ring's number back", 3, ring_numbers_are_lost, &unfenced},
    {"a CIB manager is asked for a change before it has met the others", 3,
     manager_has_not_met_the_others, &unfenced},
    {"a partition without quorum makes more changes than the others", 3,
     partition_without_quorum_is_changed, &unfenced},
    {"a stale node has quorum alone by two_node", 2, stale_node_has_quorum_alone, &unfenced},
    {"a stale node has quorum alone by a quorum device", 2, stale_node_has_quorum_alone, &judged_unfenced},
    {"a stale node has quorum with one whose disk is new", 3,
     stale_node_has_quorum_with_a_new_disk, &unfenced},
    {"a copy has grown apart in a half with the quorum device's vote", 4, half_has_grown_apart,
     &judged_unfenced},
    {"a copy that has grown apart in a half meets a later half", 4, half_meets_an_earlier_half,
     &judged_unfenced},
    {"a change that has failed is repeated on each node", 3, failed_change_is_repeated_elsewhere, &unfenced},
    {"a node that reboots within the token time is fenced once", 3, reboots_within_the_token_time, &patient},
    {"the DC is reset by its watchdog after all fencers have restarted", 3, watchdog_resets_the_dc,
     &self_fencing},
    {"a node without corosync is reset by its watchdog", 3, watchdog_resets_without_corosync, &self_fencing},
    {"a node has quorum again before its watchdog fires", 3, watchdog_target_returns_in_time, &sbd_only},
    {"a node with sbd is missing at a cold start", 3, watchdog_at_a_cold_start, &self_fencing},
    {"a negative watchdog timeout follows the target's sbd", 3, watchdog_is_slower_on_the_target, &sbd_only},
    {"watchdog fencing by its new name", 3, watchdog_by_its_new_name, &sbd_only},
    {"upstream does not see the new name", 3, upstream_has_not_checked_its_sbd, &sbd_only_mixed},
    {"upstream sees only the former name", 3, upstream_still_counts_on_the_watchdog, &sbd_only_mixed},
    {"an upstream node is reset by its watchdog", 3, watchdog_resets_an_upstream_node, &sbd_only_mixed},
    {"a remote node is reset by its watchdog", 3, watchdog_resets_a_remote_node, &self_fencing_far},
    {"watchdog fencing is turned on while a node lacks sbd", 3, sbd_was_forgotten, &sbd_only},
    {"a node without sbd leaves a mixed cluster in good order", 3, sbd_was_forgotten_beside_upstream,
     &sbd_only_mixed},
    {"watchdog fencing is turned on while no node has sbd", 3, sbd_runs_nowhere, &sbd_only},
    {"a node returns with too slow an sbd", 3, sbd_is_too_slow, &self_fencing},
    {"sbd stops on a node that runs a service", 3, sbd_stops_later, &self_fencing},
    {"sbd stops on a node that is cut off", 3, sbd_stops_when_cut_off, &sbd_only},
    {"a node whose sbd was never seen is not counted on", 3, sbd_was_never_seen, &sbd_only},
    {"a node that fence_watchdog does not list needs no sbd", 3, sbd_is_not_expected, &sbd_only},
    {"a remote node returns without sbd", 3, sbd_is_missing_on_a_remote_node, &self_fencing_far},
};

unsigned stories_count(void)
{
    return G_N_ELEMENTS(stories);
}

const char *stories_name(unsigned story)
{
    return stories[story].name;
}

unsigned stories_nodes(unsigned story)
{
    return stories[story].nodes;
}

bool story_run(struct world *c, unsigned story)
{
    return start(c, stories[story].plan) && stories[story].run(c) && !c->sim->failed && cluster_calm(c)
           && changes_are_kept(c);
}
