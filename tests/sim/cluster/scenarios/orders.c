/* Scenarios of an administrator who changes running resources, or says what has become of them. */
#include "tests/sim/cluster/scenarios/common.h"

#include "tests/sim/cluster/claims.h"
#include "tests/sim/cluster/shapes.h"

static const struct plan shapes = {.fencing = true, .singles = 1, .no_quorum_policy = "stop", .shapes = true};

static void refresh_everywhere(struct world *c)
{
    for (unsigned i = 0; i < c->n; i++) {
        admin_refresh_some(dc_of(c), c->host[i].name, SHAPE_PREFIX);
    }
    seconds(c, 30);
}

static void set_maintenance(struct world *c, bool on)
{
    admin_option(dc_of(c), "maintenance-mode", on ? "true" : "false");
    seconds(c, 30);
}

/* With a refresh, so that only claims remember the old names. */
static void reshape_in_maintenance(struct world *c, struct shape shape)
{
    set_maintenance(c, true);
    admin_reshape(dc_of(c), shape);
    seconds(c, 30);
    refresh_everywhere(c);
    set_maintenance(c, false);
}

static bool renamed_in_maintenance(struct world *c)
{
    struct host *h = host_of(c, "app");

    reshape_in_maintenance(c, (struct shape){.renamed = true});
    return expect(c, h != NULL && host_of(c, "app") == h, "the service was stopped under its old name");
}

static bool claims_are_right(struct world *c)
{
    const char *complaint = claims_at_rest(c);

    return expect(c, complaint == NULL, complaint);
}

/* From each kind of clone to each other kind, in a group and not, and to the other name and back. */
static bool every_shape(struct world *c, bool refreshes)
{
    static const enum cloning tour[] = {UNIQUE, ANONYMOUS, NOT_CLONED, ANONYMOUS, UNIQUE, NOT_CLONED};

    for (unsigned i = 0; i < 3 * G_N_ELEMENTS(tour); i++) {
        unsigned round = i / G_N_ELEMENTS(tour);
        struct shape shape = {.cloning = tour[i % G_N_ELEMENTS(tour)],
                              .grouped = round == 1,
                              .renamed = round == 2 && i % 2 == 0};

        if (refreshes) {
            reshape_in_maintenance(c, shape);
        } else {
            admin_reshape(dc_of(c), shape);
        }
        seconds(c, 60);
        if (!claims_are_right(c)) {
            return false;
        }
    }
    return expect(c, c->fencings == 0, "a node was fenced");
}

static bool reshaped(struct world *c)
{
    return every_shape(c, false);
}

static bool reshaped_and_refreshed(struct world *c)
{
    return every_shape(c, true);
}

static bool leaves_in_good_order(struct world *c, struct host *h)
{
    host_stop_pacemaker(h);
    seconds(c, 60);
    return expect(c, !h->power && c->fencings == 0, "the node did not leave, or was fenced");
}

static bool leaves_after_the_clone_became_anonymous(struct world *c)
{
    struct host *h;

    admin_reshape(dc_of(c), (struct shape){.cloning = UNIQUE});
    seconds(c, 60);
    h = host_of(c, "app:0");
    reshape_in_maintenance(c, (struct shape){.cloning = ANONYMOUS});
    return expect(c, h != NULL, "the clone did not start") && leaves_in_good_order(c, h);
}

/* The DC has claimed an instance for a node that runs another one, and ends before it sends the start. Then
 * the clone becomes anonymous. That node's history shows the claimed name as stopped, so no result comes. */
static bool claim_names_a_stopped_instance(struct world *c)
{
    struct host *dc = dc_of(c), *from, *to = NULL;

    admin_reshape(dc, (struct shape){.cloning = UNIQUE});
    seconds(c, 60);
    from = host_of(c, "app:2");
    admin_standby(dc, from->name, true);
    for (unsigned i = 0; i < 60000 && to == NULL; i++) {
        struct host *h = &c->host[i % c->n];

        cluster_advance(c, 100);
        to = h != from && crmd_has_claim(controld_core(not_dc(c)), "app:2", h->name, false) ? h : NULL;
    }
    daemon_kill(daemon_of(dc, CONTROLD));
    admin_reshape(dc, (struct shape){.cloning = ANONYMOUS});
    seconds(c, 120);
    return expect(c, to != NULL && host_of(c, "app:2") == NULL, "the instance was not only claimed") &&
           expect(c, !crmd_has_claim(controld_core(dc_of(c)), "app:2", to->name, false),
                  "its claim is left") &&
           reached(c, "Renaming the claim");
}

/* The order is given on the DC, or on the other node that is left. */
static bool moved_by_hand(struct world *c, bool on_dc)
{
    struct host *h = not_dc(c);

    if (!fetch(c, h)) {
        return false;
    }
    set_maintenance(c, true);
    if (!leaves_in_good_order(c, h)) {
        return false;
    }
    admin_refresh_offline(on_dc ? dc_of(c) : third(c, h, dc_of(c)), h->name);
    seconds(c, 1);
    set_maintenance(c, false);
    seconds(c, 60);
    return expect(c, c->fencings == 0, "the node was fenced") &&
           expect(c, host_of(c, "single1") != NULL, "the service does not run");
}

static bool moved_by_hand_and_told_the_dc(struct world *c)
{
    return moved_by_hand(c, true);
}

static bool moved_by_hand_and_told_a_member(struct world *c)
{
    return moved_by_hand(c, false);
}

const struct scenario orders_scenarios[] = {
    {"orders/rename", 1, 3, &shapes, renamed_in_maintenance,
     "a running resource is renamed and refreshed in maintenance mode"},
    {"orders/reshape", 2, 3, &shapes, reshaped, "a running resource is grouped, cloned and renamed"},
    {"orders/reshape-and-refresh", 3, 3, &shapes, reshaped_and_refreshed,
     "the same in maintenance mode, with a refresh each time"},
    {"orders/clone-becomes-anonymous", 4, 3, &shapes, leaves_after_the_clone_became_anonymous,
     "a node leaves after its unique clone has become anonymous"},
    {"orders/claim-of-stopped-instance", 11, 3, &shapes, claim_names_a_stopped_instance,
     "a unique clone becomes anonymous while an instance is claimed that has not started"},
    {"orders/offline-refresh-on-dc", 5, 3, &plain, moved_by_hand_and_told_the_dc,
     "a node that has left in maintenance mode is refreshed from the DC"},
    {"orders/offline-refresh-on-member", 6, 3, &plain, moved_by_hand_and_told_a_member,
     "the same from another node"},
    {0},
};
