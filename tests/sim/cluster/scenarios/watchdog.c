/* Scenarios of watchdog fencing. That no service runs twice is checked throughout. */
#include "tests/sim/cluster/scenarios/common.h"

#include "cib/cib_client.h"
#include "stonithd/devices/self_fencing.h"
#include "tests/sim/cluster/fencing.h"

static const struct plan self_fencing = {
    .fencing = true, .no_switch = true, .watchdog_s = 10, .singles = 1, .no_quorum_policy = "stop"};
static const struct plan self_fencing_far = {.fencing = true,
                                             .no_switch = true,
                                             .watchdog_s = 10,
                                             .singles = 1,
                                             .no_quorum_policy = "stop",
                                             .remote = true,
                                             .remote_cuts = true};
/* Without quorum services go on running, so that only a reset stops them. The option is set later. */
static const struct plan sbd_only = {
    .fencing = true, .no_switch = true, .sbd = true, .singles = 1, .no_quorum_policy = "freeze"};
static const struct plan sbd_only_mixed = {.fencing = true,
                                           .no_switch = true,
                                           .sbd = true,
                                           .singles = 1,
                                           .no_quorum_policy = "freeze",
                                           .upstream = 1U << 0};
static const struct plan switch_and_sbd = {
    .fencing = true, .watchdog_s = 10, .singles = 1, .no_quorum_policy = "stop"};
static const struct plan switch_and_disk = {.fencing = true,
                                            .watchdog_s = 10,
                                            .sbd_disk = true,
                                            .switch_late_ms = 20000,
                                            .singles = 1,
                                            .no_quorum_policy = "freeze"};

/* ---- steps ---- */

static void configure(struct world *c, const char *section, const char *text)
{
    XML_AUTO xmlNode *xml = xml_parse(text, NULL);
    struct host *h = c->host;

    while (!host_quorate(h)) {
        h++;
    }
    based_tool_call(h, CIB_OP_MODIFY, section, xml, CIB_OPT_CAN_CREATE, NULL, NULL);
}

static void set_option(struct world *c, const char *name, const char *value)
{
    g_autofree char *text = g_strdup_printf("<cluster_property_set id='cib-bootstrap-options'><nvpair "
                                            "id='opt-%s' name='%s' value='%s'/></cluster_property_set>",
                                            name, name, value);

    configure(c, "crm_config", text);
    seconds(c, 10);
}

static void set_timeout(struct world *c, const char *value)
{
    set_option(c, "stonith-watchdog-timeout", value);
}

/* In good order; the host comes up with the sbd that the plan gives it now. */
static void restart(struct world *c, struct host *h)
{
    host_stop_pacemaker(h);
    seconds(c, 60);
    host_power_on(h, SIM_SECOND);
    seconds(c, 60);
}

static void restart_remote(struct world *c, struct host *far)
{
    remote_ask_to_leave(far);
    seconds(c, 60);
    host_power_on(far, SIM_SECOND);
    seconds(c, 60);
    admin_cleanup(c, dc_of(c));
}

static struct host *without_sbd(struct world *c, struct host *h)
{
    c->plan.without_sbd |= 1U << h->index;
    restart(c, h);
    return h;
}

static bool bring(struct world *c, struct host *to)
{
    admin_move(dc_of(c), "single1", to->name);
    seconds(c, 60);
    return expect(c, host_of(c, "single1") == to, "the service is not where it is wanted");
}

static bool recovers_from(struct world *c, struct host *lost)
{
    isolate(lost);
    seconds(c, 120);
    return expect(c, lost->sbd.resets == 1, "the node was not reset once") &&
           expect(c, host_of(c, "single1") != NULL && host_of(c, "single1") != lost,
                  "the service was not recovered");
}

static bool stays_on(struct world *c, struct host *lost)
{
    isolate(lost);
    seconds(c, 120);
    return expect(c, host_of(c, "single1") == lost, "the service has left the node that nothing resets");
}

static bool is_named(struct world *c, const struct host *asked, const struct host *h)
{
    XML_AUTO xmlNode *cib = xml_copy(based_cib(&c->host[asked->index]));
    g_autoptr(GPtrArray) problems = self_fencing_problems(cib, (struct iso_now){0});
    bool named = false;

    g_ptr_array_extend_and_steal(problems, self_fencing_delays(cib, (struct iso_now){0}));
    for (guint i = 0; i < problems->len; i++) {
        named = named || g_str_has_prefix(g_ptr_array_index(problems, i), h->name);
    }
    return expect(c, named, "the tools would not name the node");
}

static void cold_start_without(struct world *c, const struct host *missing)
{
    for (unsigned i = 0; i < c->n; i++) {
        host_power_off(&c->host[i], "power fails everywhere");
    }
    for (unsigned i = 0; i < c->n; i++) {
        if (i != missing->index) {
            host_power_on(&c->host[i], SIM_SECOND);
        }
    }
    seconds(c, 120);
}

/* ---- nodes that have sbd ---- */

static bool watchdog_resets_the_dc(struct world *c)
{
    struct host *dc = dc_of(c);

    for (unsigned i = 0; i < c->n; i++) {
        daemon_kill(daemon_of(&c->host[i], FENCED));
    }
    return bring(c, dc) && recovers_from(c, dc);
}

static bool watchdog_resets_without_corosync(struct world *c)
{
    struct host *h = not_dc(c);

    if (!bring(c, h)) {
        return false;
    }
    node_crash(c->sim, h->node);
    return recovers_from(c, h);
}

/* The others have begun to wait for its watchdog, which never fires. Its return looks like that of
 * [watchdog-target-returns]. */
static bool watchdog_target_returns_in_time(struct world *c)
{
    struct host *h = not_dc(c);

    set_timeout(c, "10");
    if (!bring(c, h)) {
        return false;
    }
    isolate(h);
    for (unsigned waited = 0; waited < 60 && host_quorate(h); waited++) {
        seconds(c, 1);
    }
    seconds(c, 1);
    for (unsigned i = 0; i < c->n; i++) {
        c->sim->link[h->index][i].cut = c->sim->link[i][h->index].cut = false;
    }
    seconds(c, 120);
    return expect(c, h->sbd.resets == 0 && host_of(c, "single1") == h, "the service has not stayed");
}

static bool is_reset_once(struct world *c, struct host *h)
{
    seconds(c, 120);
    return reached(c, "is still a member") &&
           expect(c, h->sbd.resets == 1 && c->fencings == 1, "not just that node was reset") &&
           expect(c, h->successes_reported > 0 && h->failures_reported == 0, "the fencing has failed");
}

/* Its fencer has not heard of the new option yet, and so lacks the device. sbd sees a healthy node. */
static bool target_refuses_the_reset(struct world *c)
{
    struct host *h = not_dc(c);

    if (!bring(c, h)) {
        return false;
    }
    daemon_pause(daemon_of(h, BASED), c->sim->now + 8 * SIM_SECOND);
    admin_option(dc_of(c), "stonith-watchdog-timeout", "10");
    seconds(c, 4);
    admin_fence(dc_of(c), h->name);
    return is_reset_once(c, h) && reached(c, "answered instead of resetting itself");
}

static void order_reset_unread(struct world *c, struct host *h)
{
    admin_fence(dc_of(c), h->name);
    for (unsigned steps = 0; steps < 100000 && !has_logged(c, "to self-fence"); steps++) {
        cluster_advance(c, SIM_MS / 100);
    }
    daemon_pause(daemon_of(h, FENCED), c->sim->now + 24 * SIM_SECOND);
}

static bool target_reads_the_order_late(struct world *c)
{
    struct host *h = not_dc(c);

    if (!bring(c, h)) {
        return false;
    }
    order_reset_unread(c, h);
    return is_reset_once(c, h);
}

/* The ring misses it shortly before the first wait ends, and its sbd needs 5 s from then. That is the
 * reason for [watchdog-wait-begins-late]. */
static bool target_is_cut_off_with_the_order_unread(struct world *c)
{
    struct host *h = not_dc(c);

    if (!bring(c, h)) {
        return false;
    }
    order_reset_unread(c, h);
    seconds(c, 2);
    return recovers_from(c, h) && expect(c, h->successes_reported > 0, "the node does not count as fenced");
}

/* The reason for [watchdog-target-without-fencer]: nothing resets this node. */
static bool member_has_no_fencer(struct world *c)
{
    struct host *h = not_dc(c);

    if (!bring(c, h)) {
        return false;
    }
    h->launcher_hangs = true; /* and no systemd watches it */
    daemon_kill(daemon_of(h, FENCED));
    seconds(c, 2);
    admin_fence(dc_of(c), h->name);
    seconds(c, 50);
    bool is_spared = h->successes_reported == 0 && h->sbd.resets == 0;

    host_power_off(h, "is switched off by the administrator");
    return reached(c, "is still a member") && expect(c, is_spared, "the member counts as fenced");
}

static bool switch_loses_power_too(struct world *c)
{
    struct host *h = not_dc(c);

    if (!bring(c, h)) {
        return false;
    }
    fence_device_find(c, "Fencing")->health = HANGS;
    host_power_off(h, "power fails");
    seconds(c, 60);
    fence_device_find(c, "Fencing")->health = WORKS;
    return reached(c, "unless %s answers first") &&
           expect(c, host_of(c, "single1") != NULL, "the service was not recovered");
}

static bool watchdog_at_a_cold_start(struct world *c)
{
    cold_start_without(c, &c->host[2]);
    return expect(c, host_of(c, "single1") != NULL, "the missing node has sbd, but holds the cluster up");
}

/* Twice the fencer's own 5 s would be too short for it. */
static bool watchdog_is_slower_on_the_target(struct world *c)
{
    struct host *h = not_dc(c);

    c->plan.slow_sbd = 1U << h->index;
    restart(c, h);
    set_timeout(c, "-1");
    return bring(c, h) && recovers_from(c, h);
}

static bool watchdog_resets_an_upstream_node(struct world *c)
{
    set_timeout(c, "10");
    return bring(c, &c->host[0]) && recovers_from(c, &c->host[0]);
}

static bool watchdog_resets_a_remote_node(struct world *c)
{
    struct host *far = host_find(c, REMOTE_NAME);

    if (!bring(c, far)) {
        return false;
    }
    for (unsigned i = 0; i < c->n; i++) {
        far->line[i].cut = true;
    }
    seconds(c, 200);
    return expect(c, host_of(c, "single1") != NULL && host_of(c, "single1") != far,
                  "the service was not recovered");
}

static bool is_fenced_when_cut_off(struct world *c, struct host *far)
{
    for (unsigned i = 0; i < c->n; i++) {
        far->line[i].cut = true;
    }
    seconds(c, 70);
    return expect(c, far->successes_reported > 0, "the node does not count as fenced");
}

static bool remote_service_was_stopped_by_hand(struct world *c)
{
    struct host *far = host_find(c, REMOTE_NAME);

    if (!bring(c, far)) {
        return false;
    }
    service_set_by_hand(far, "single1", SERVICE_STOPPED);
    return is_fenced_when_cut_off(c, far) && expect(c, far->sbd.resets == 1, "the node was not reset once");
}

static bool idle_remote_node_is_spared(struct world *c)
{
    struct host *far = host_find(c, REMOTE_NAME);

    return bring(c, far) && bring(c, dc_of(c)) && is_fenced_when_cut_off(c, far) &&
           expect(c, far->sbd.resets == 0, "the node was reset");
}

/* Nothing resets the node that was left, so nobody may count on that until it is connected again. */
static bool is_left_and_lost(struct world *c, struct host *far, void (*leave)(struct world *c, bool left))
{
    leave(c, true);
    seconds(c, 60);
    if (!expect(c, remote_router(far) == NULL, "the node is still connected")) {
        return false;
    }
    for (unsigned i = 0; i < c->n; i++) {
        far->line[i].cut = true;
    }
    leave(c, false);
    seconds(c, 400);
    return expect(c, far->sbd.resets == 0, "the node was reset") &&
           expect(c, far->successes_reported > 0, "the node does not count as fenced") &&
           expect(c, host_of(c, "single1") == far, "the service has left the node");
}

static void stop_host_in_maintenance(struct world *c, bool left)
{
    struct host *router = remote_router(host_find(c, REMOTE_NAME));

    set_option(c, "maintenance-mode", left ? "true" : "false");
    if (left) {
        host_stop_pacemaker(router);
    }
}

static void disable_beside_unmanaged(struct world *c, bool left)
{
    admin_meta(dc_of(c), "single1", "is-managed", left ? "false" : "true");
    seconds(c, 10);
    admin_role(dc_of(c), REMOTE_NAME, left ? "Stopped" : "Started");
}

static bool remote_node_is_left_in_maintenance(struct world *c)
{
    struct host *far = host_find(c, REMOTE_NAME);

    return bring(c, far) && is_left_and_lost(c, far, stop_host_in_maintenance);
}

static bool remote_node_is_left_with_unmanaged(struct world *c)
{
    struct host *far = host_find(c, REMOTE_NAME);

    return bring(c, far) && is_left_and_lost(c, far, disable_beside_unmanaged);
}

/* ---- nodes that lack it ---- */

static bool sbd_was_forgotten(struct world *c)
{
    struct host *h = without_sbd(c, not_dc(c));

    if (!bring(c, h)) {
        return false;
    }
    set_timeout(c, "10");
    return expect(c, h->launcher == NULL, "the node still takes part") && is_named(c, dc_of(c), h) &&
           stays_on(c, h);
}

static bool sbd_was_forgotten_beside_upstream(struct world *c)
{
    struct host *h = without_sbd(c, &c->host[2]);

    if (!bring(c, h)) {
        return false;
    }
    set_timeout(c, "10");
    seconds(c, 60);
    return expect(c, h->launcher == NULL && !host_has_services(h), "the node has not left in good order") &&
           expect(c, host_of(c, "single1") != NULL, "the service runs nowhere");
}

static struct host *holder_where_sbd_runs_nowhere(struct world *c)
{
    for (unsigned i = 0; i < c->n; i++) {
        without_sbd(c, &c->host[i]);
    }
    set_timeout(c, "10");
    return host_of(c, "single1");
}

static bool sbd_runs_nowhere(struct world *c)
{
    struct host *holder = holder_where_sbd_runs_nowhere(c);

    seconds(c, 60);
    for (unsigned i = 0; i < c->n; i++) {
        if (!expect(c, c->host[i].launcher != NULL, "a node has left") ||
            !is_named(c, dc_of(c), &c->host[i])) {
            return false;
        }
    }
    return stays_on(c, holder);
}

static bool sbd_is_too_slow(struct world *c)
{
    struct host *h = not_dc(c);

    c->plan.slow_sbd = 1U << h->index;
    admin_move(dc_of(c), "single1", h->name);
    restart(c, h);
    return expect(c, h->launcher == NULL && host_of(c, "single1") != h, "the node takes part") &&
           is_named(c, dc_of(c), h);
}

/* Its record is all that the others know of it. The wait for it is longer than stonith-timeout. */
static bool slow_node_is_missing(struct world *c)
{
    struct host *h = not_dc(c);

    c->plan.slow_sbd = 1U << h->index;
    set_option(c, "stonith-timeout", "20");
    set_timeout(c, "60");
    restart(c, h);
    host_stop_pacemaker(h);
    seconds(c, 60);
    set_timeout(c, "10");
    cold_start_without(c, h);
    return expect(c, host_of(c, "single1") != NULL, "the missing node has sbd, but holds the cluster up") &&
           is_named(c, dc_of(c), h);
}

/* All nodes stay, since none has a suitable sbd. */
static void slow_everywhere(struct world *c)
{
    c->plan.slow_sbd = ~0U;
    set_timeout(c, "0");
    for (unsigned i = 0; i < c->n; i++) {
        restart(c, &c->host[i]);
    }
}

static bool slow_node_is_lost(struct world *c)
{
    slow_everywhere(c);
    set_timeout(c, "10");
    return bring(c, &c->host[0]) && recovers_from(c, &c->host[0]);
}

/* The others count on its record, so the node must do what its sbd would have done. */
static bool slow_sbd_stops_when_cut_off(struct world *c)
{
    struct host *h = &c->host[0];

    slow_everywhere(c);
    set_timeout(c, "10");
    if (!bring(c, h)) {
        return false;
    }
    isolate(h);
    h->sbd.timeout_s = 0;
    seconds(c, 150);
    return expect(c, host_of(c, "single1") != NULL && host_of(c, "single1") != h,
                  "the service was not recovered");
}

static bool slow_remote_node_is_lost(struct world *c)
{
    struct host *far = host_find(c, REMOTE_NAME);

    slow_everywhere(c);
    far->sbd.timeout_s = c->host[0].sbd.timeout_s;
    admin_move(dc_of(c), REMOTE_NAME, remote_router(far) == &c->host[0] ? c->host[1].name : c->host[0].name);
    seconds(c, 30);
    set_timeout(c, "10");
    return watchdog_resets_a_remote_node(c);
}

static bool sbd_stops_later(struct world *c)
{
    struct host *h = not_dc(c);

    if (!bring(c, h)) {
        return false;
    }
    h->sbd.timeout_s = 0;
    seconds(c, 60);
    return expect(c, h->launcher == NULL && !host_has_services(h), "the node has not left in good order") &&
           is_named(c, dc_of(c), h);
}

/* The others never hear of it, so the node must do what its sbd would have done. */
static bool sbd_stops_when_cut_off(struct world *c)
{
    struct host *h = not_dc(c);

    set_timeout(c, "10");
    if (!bring(c, h)) {
        return false;
    }
    isolate(h);
    h->sbd.timeout_s = 0;
    seconds(c, 120);
    return expect(c, host_of(c, "single1") != NULL && host_of(c, "single1") != h,
                  "the service was not recovered");
}

static bool sbd_is_not_expected(struct world *c)
{
    struct host *h = without_sbd(c, &c->host[2]);

    configure(c, "resources",
              "<primitive id='watchdog' class='stonith' type='fence_watchdog'><instance_attributes id='w'>"
              "<nvpair id='w-hosts' name='pcmk_host_list' value='node1 node2'/></instance_attributes>"
              "</primitive>");
    seconds(c, 10);
    set_timeout(c, "10");
    return bring(c, h) && stays_on(c, h);
}

static bool sbd_is_missing_on_a_remote_node(struct world *c)
{
    struct host *far = host_find(c, REMOTE_NAME);

    if (!bring(c, far)) {
        return false;
    }
    c->plan.without_sbd = 1U << far->index;
    host_power_off(far, "power fails");
    host_power_on(far, SIM_SECOND);
    seconds(c, 200);
    return expect(c, host_of(c, "single1") != NULL && host_of(c, "single1") != far,
                  "the node runs services") &&
           is_named(c, dc_of(c), far);
}

/* Only a connection could tell the cluster that sbd is back. After the failed stop it waits for fencing. */
static bool remote_node_is_lost_without_sbd(struct world *c)
{
    struct host *far = host_find(c, REMOTE_NAME);

    expect_fault(KNOWN("remote-without-sbd"));
    set_timeout(c, "0");
    c->plan.without_sbd = 1U << far->index;
    restart_remote(c, far);
    if (!bring(c, far)) {
        return false;
    }
    remote_ask_to_leave(far);
    host_power_off(far, "power fails");
    set_timeout(c, "10");
    seconds(c, 60);
    c->plan.without_sbd = 0;
    host_power_on(far, SIM_SECOND);
    seconds(c, 200);
    return expect(c, far->successes_reported == 0, "the node counts as fenced") &&
           expect(c, host_of(c, "single1") == NULL, "the service was recovered without fencing") &&
           cluster_calm(c) && reached(c, "Received manual confirmation");
}

/* ---- missing records ---- */

static void erase_record(struct world *c, const struct host *h)
{
    XML_AUTO xmlNode *cib = xml_copy(based_cib(dc_of(c)));
    XML_AUTO xmlNode *pair = xml_copy(sbd_record_pair(cib, h->name));

    if (expect(c, pair != NULL, "there is no record to erase")) {
        based_tool_call(dc_of(c), CIB_OP_DELETE, "nodes", pair, 0, NULL, NULL);
    }
}

static bool has_record(struct host *asked, const struct host *h)
{
    XML_AUTO xmlNode *cib = xml_copy(based_cib(asked));

    return sbd_recorded(cib, h->name) != SBD_UNKNOWN;
}

static bool record_of_an_absent_node_is_erased(struct world *c)
{
    struct host *h = not_dc(c);

    host_power_off(h, "power fails");
    seconds(c, 60);
    erase_record(c, h);
    seconds(c, 30);
    cold_start_without(c, h);
    return expect(c, !has_record(dc_of(c), h), "the record is back") &&
           expect(c, host_of(c, "single1") != NULL, "the missing node has sbd, but holds the cluster up");
}

static bool record_of_a_remote_node_is_erased(struct world *c)
{
    struct host *far = host_find(c, REMOTE_NAME);

    if (!bring(c, far)) {
        return false;
    }
    host_power_off(far, "power fails");
    for (unsigned waited = 0; waited < 200; waited++) {
        if (has_record(dc_of(c), far)) {
            erase_record(c, far);
        }
        seconds(c, 1);
    }
    return expect(c, !has_record(dc_of(c), far), "the record is back") &&
           expect(c, host_of(c, "single1") != NULL, "the service was not recovered");
}

static bool record_of_a_member_is_erased(struct world *c)
{
    struct host *h = holder_where_sbd_runs_nowhere(c);

    erase_record(c, h);
    seconds(c, 30);
    return expect(c, h->launcher != NULL && host_has_services(h), "the node has left") &&
           is_named(c, dc_of(c), h);
}

/* It has no sbd and can no longer say so. */
static bool record_is_erased_before_a_cut(struct world *c)
{
    struct host *h = holder_where_sbd_runs_nowhere(c), *other = &c->host[(h->index + 1) % c->n];

    erase_record(c, h);
    for (unsigned steps = 0; steps < 10000 && has_record(h, h); steps++) {
        cluster_advance(c, SIM_MS / 100);
    }
    isolate(h);
    seconds(c, 120);
    return expect(c, !has_record(other, h), "the record is back") &&
           expect(c, !host_has_services(h), "the service runs on a node that counts as fenced");
}

/* Its sbd runs, but never resets it. */
static bool upstream_remote_node_is_recorded(struct world *c)
{
    struct host *far = host_find(c, REMOTE_NAME);

    c->plan.upstream = 1U << far->index;
    host_power_off(far, "power fails");
    host_power_on(far, SIM_SECOND);
    seconds(c, 200);
    return bring(c, far) && is_named(c, dc_of(c), far);
}

/* ---- the option's new name, which an upstream node does not see ---- */

static bool watchdog_by_its_new_name(struct world *c)
{
    struct host *h = not_dc(c);

    set_option(c, "fencing-watchdog-timeout", "10");
    return bring(c, h) && recovers_from(c, h);
}

static bool upstream_is_reset_by_the_new_name(struct world *c)
{
    set_option(c, "fencing-watchdog-timeout", "10");
    return bring(c, &c->host[0]) && recovers_from(c, &c->host[0]);
}

static bool upstream_still_counts_on_the_watchdog(struct world *c)
{
    struct host *h = without_sbd(c, &c->host[2]);

    set_option(c, "fencing-watchdog-timeout", "0");
    set_timeout(c, "10");
    seconds(c, 60);
    return expect(c, h->launcher == NULL, "the node without sbd still takes part");
}

/* The node keeps its disk and its service, so only the switch ends that. */
static bool disk_spares_the_node(struct world *c)
{
    struct host *h = not_dc(c);

    if (!bring(c, h)) {
        return false;
    }
    isolate(h);
    seconds(c, 120);
    return expect(c, h->sbd.resets == 0 && h->fencings > 0, "the switch has not fenced the node") &&
           expect(c, host_of(c, "single1") != NULL && host_of(c, "single1") != h,
                  "the service was not recovered");
}

const struct scenario watchdog_scenarios[] = {
    {"watchdog/dc", 90, 3, &self_fencing, watchdog_resets_the_dc,
     "the DC is reset by its watchdog after all fencers have restarted"},
    {"watchdog/no-corosync", 91, 3, &self_fencing, watchdog_resets_without_corosync,
     "a node without corosync is reset by its watchdog"},
    {"watchdog/quorum-returns", 92, 3, &sbd_only, watchdog_target_returns_in_time,
     "a node has quorum again before its watchdog fires"},
    {"watchdog/order-refused", 92, 3, &sbd_only, target_refuses_the_reset,
     "a member answers instead of resetting itself, and its sbd does not act"},
    {"watchdog/order-unread", 92, 3, &self_fencing, target_reads_the_order_late,
     "a member's fencer pauses for longer than the wait for its watchdog"},
    {"watchdog/order-cut-off", 92, 3, &self_fencing, target_is_cut_off_with_the_order_unread,
     "a member is cut off before it has read the order to reset itself"},
    {"watchdog/no-fencer", 92, 3, &self_fencing, member_has_no_fencer,
     "a member whose fencer does not start again is to be reset"},
    {"watchdog/dead-switch", 92, 3, &switch_and_sbd, switch_loses_power_too,
     "a node loses its power together with its switch, whose agent hangs"},
    {"watchdog/disk-and-slow-switch", 92, 3, &switch_and_disk, disk_spares_the_node,
     "a node whose sbd has a disk is cut off, and its switch is slower than the watchdog's timeout"},
    {"watchdog/cold-start", 93, 3, &self_fencing, watchdog_at_a_cold_start,
     "a node with sbd is missing at a cold start"},
    {"watchdog/negative-timeout", 94, 3, &sbd_only, watchdog_is_slower_on_the_target,
     "a negative watchdog timeout follows the target's sbd"},
    {"watchdog/new-option-name", 95, 3, &sbd_only, watchdog_by_its_new_name,
     "watchdog fencing is configured by the option's new name"},
    {"watchdog/upstream-new-name", 96, 3, &sbd_only_mixed, upstream_is_reset_by_the_new_name,
     "an upstream node does not see the option's new name"},
    {"watchdog/upstream-former-name", 97, 3, &sbd_only_mixed, upstream_still_counts_on_the_watchdog,
     "an upstream node sees only the option's former name"},
    {"watchdog/upstream-node", 98, 3, &sbd_only_mixed, watchdog_resets_an_upstream_node,
     "an upstream node is reset by its watchdog"},
    {"watchdog/remote-node", 99, 3, &self_fencing_far, watchdog_resets_a_remote_node,
     "a remote node is reset by its watchdog"},
    {"watchdog/remote-stopped-by-hand", 99, 3, &self_fencing_far, remote_service_was_stopped_by_hand,
     "a remote node whose only service was stopped by hand is cut off, and is reset"},
    {"watchdog/remote-idle", 99, 3, &self_fencing_far, idle_remote_node_is_spared,
     "a remote node whose service has moved away is cut off, and is not reset"},
    {"watchdog/remote-left", 99, 3, &self_fencing_far, remote_node_is_left_in_maintenance,
     "the host of a connection stops in maintenance, and the remote node is then cut off"},
    {"watchdog/remote-left-unmanaged", 99, 3, &self_fencing_far, remote_node_is_left_with_unmanaged,
     "a connection stops beside an unmanaged service, and the remote node is then cut off"},
    {"watchdog/sbd-missing", 100, 3, &sbd_only, sbd_was_forgotten,
     "watchdog fencing is turned on while a node lacks sbd"},
    {"watchdog/sbd-missing-mixed", 101, 3, &sbd_only_mixed, sbd_was_forgotten_beside_upstream,
     "a node without sbd leaves a mixed cluster cleanly"},
    {"watchdog/sbd-nowhere", 102, 3, &sbd_only, sbd_runs_nowhere,
     "watchdog fencing is turned on while no node has sbd"},
    {"watchdog/sbd-too-slow", 103, 3, &self_fencing, sbd_is_too_slow, "a node returns with too slow an sbd"},
    {"watchdog/slow-missing", 103, 3, &self_fencing, slow_node_is_missing,
     "the timeout is lowered below the record of a node that is missing at a cold start"},
    {"watchdog/slow-lost", 103, 3, &sbd_only, slow_node_is_lost,
     "a node whose sbd is slower than the timeout is cut off"},
    {"watchdog/slow-stops-cut-off", 103, 3, &sbd_only, slow_sbd_stops_when_cut_off,
     "a slow sbd stops on a node that is cut off"},
    {"watchdog/slow-remote", 103, 3, &self_fencing_far, slow_remote_node_is_lost,
     "a remote node whose sbd is slower than the timeout is cut off"},
    {"watchdog/sbd-stops", 104, 3, &self_fencing, sbd_stops_later, "sbd stops on a node that runs a service"},
    {"watchdog/sbd-stops-cut-off", 105, 3, &sbd_only, sbd_stops_when_cut_off,
     "sbd stops on a node that is cut off"},
    {"watchdog/sbd-not-needed", 107, 3, &sbd_only, sbd_is_not_expected,
     "a node that fence_watchdog does not list needs no sbd"},
    {"watchdog/sbd-missing-remote", 108, 3, &self_fencing_far, sbd_is_missing_on_a_remote_node,
     "a remote node returns without sbd"},
    {"watchdog/remote-lost-without-sbd", 108, 3, &self_fencing_far, remote_node_is_lost_without_sbd,
     "a remote node is lost without sbd and returns with it, and the administrator must confirm"},
    {"watchdog/record-erased", 106, 3, &self_fencing, record_of_an_absent_node_is_erased,
     "a node whose record was erased is missing at a cold start"},
    {"watchdog/record-erased-remote", 106, 3, &self_fencing_far, record_of_a_remote_node_is_erased,
     "the record of a lost remote node is erased"},
    {"watchdog/record-erased-member", 106, 3, &sbd_only, record_of_a_member_is_erased,
     "a member without sbd writes its erased record again"},
    {"watchdog/record-erased-cut-off", 106, 3, &sbd_only, record_is_erased_before_a_cut,
     "a node without sbd is cut off before it has written its erased record again"},
    {"watchdog/upstream-remote", 106, 3, &self_fencing_far, upstream_remote_node_is_recorded,
     "an upstream remote node is recorded as one that sbd does not reset"},
    {0},
};
