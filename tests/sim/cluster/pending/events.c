/* The events of the table. Each notes in the trial what it gives the cluster a reason to do. */
#include "tests/sim/cluster/pending/trial.h"

#define JOIN_S 3U    /* by then a node that starts has asked to join */
#define PAUSE_S 10U  /* between commands, since each may wake a controller for the one before */
#define OPTION_MS 50 /* by then the controllers have read an option */

static struct host *dc(const struct trial *t)
{
    return node_of_trial(t, DC_NODE);
}

/* With its guests. A remote node only loses its connection, and the operation that was pending there. */
void trial_disturb(struct trial *t, struct host *h)
{
    t->disturbed |= UINT64_C(1) << h->index;
    t->ends_dc = t->ends_dc || h == dc(t);
    t->is_released = t->is_released || h == t->place || h == t->host;
    for (unsigned i = t->c->n; i < t->c->n + t->c->remotes; i++) {
        if (host_is_guest(&t->c->host[i]) && guest_carrier(&t->c->host[i]) == h) {
            t->disturbed |= UINT64_C(1) << i;
        }
    }
}

/* ---- where an event has no meaning ---- */

static const char *needs_other_dc(enum place place)
{
    return place == ON_DC ? "the DC is the node itself, which has its own event" : NULL;
}

static const char *needs_connection(enum place place)
{
    return place == ON_DC || place == ON_MEMBER ? "a cluster node has no connection" : NULL;
}

static const char *needs_movable_connection(enum place place)
{
    return place == ON_REPLICA ? "a replica's connection stays with its container" : needs_connection(place);
}

static const char *needs_node_entry(enum place place)
{
    return place == ON_REPLICA ? "a replica is not put in standby" : NULL;
}

static const char *needs_remote_machine(enum place place)
{
    return place != ON_REMOTE ? "only a remote node shuts down apart from its host" : NULL;
}

/* ---- elections and joins ---- */

static void elect_same(struct trial *t)
{
    t->ends_dc = true;
    admin_elect(dc(t), dc(t));
}

static void elect_other(struct trial *t)
{
    t->ends_dc = true;
    admin_elect(dc(t), node_of_trial(t, SPARE_NODE));
}

static void join(struct trial *t)
{
    host_start_stack(node_of_trial(t, ABSENT_NODE));
}

static void refresh_on_dc(void *owner, void *rsc)
{
    struct host *h = dc(((struct world *)owner)->trial);

    admin_refresh_some(h, h->name, rsc);
}

static void join_and_refresh(struct trial *t)
{
    static char names[][16] = {STRANGER, NEIGHBOUR, "Fencing"};

    join(t);
    t->commands_end = t->c->sim->now + (JOIN_S + G_N_ELEMENTS(names) * PAUSE_S) * SIM_SECOND;
    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        world_task(t->c, (JOIN_S + i * PAUSE_S) * SIM_SECOND, refresh_on_dc, names[i], NULL);
    }
}

/* ---- losses ---- */

static void lose(struct trial *t, struct host *h)
{
    trial_disturb(t, h);
    t->lost = h;
    if (host_is_guest(h)) {
        service_die(guest_carrier(h), h->container);
    } else {
        host_power_off(h, "power fails");
    }
}

static void lose_dc(struct trial *t)
{
    lose(t, dc(t));
}

static void lose_node(struct trial *t)
{
    lose(t, t->place);
}

static void lose_host(struct trial *t)
{
    lose(t, t->host);
}

static void reconnect(void *owner, void *data)
{
    ((struct remote_line *)data)->cut = false;
}

/* The network to a machine fails silently for a while. A guest's connection is reset. */
static void lose_connection(struct trial *t)
{
    struct remote_line *line = &t->place->line[t->host->index];

    note(t->place, "loses its connection");
    trial_disturb(t, t->place);
    t->lost = t->place;
    if (host_is_guest(t->place)) {
        remote_closed(t->place);
    } else {
        line->cut = true;
        world_task(t->c, 40 * SIM_SECOND, reconnect, line, NULL);
    }
}

/* The migration of a guest erases its attributes, which is a known fault. */
static void move_connection(struct trial *t)
{
    t->is_moving = true;
    t->is_uncounted = host_is_guest(t->place);
    admin_prefer(dc(t), host_is_guest(t->place) ? t->place->container : t->place->name,
                 node_of_trial(t, SPARE_NODE)->name, "100000");
}

static const char *has_not_moved(struct trial *t)
{
    return remote_router(t->place) == t->host ? "the connection has not moved" : NULL;
}

/* ---- crashes ---- */

static void crash(struct host *h, enum part part)
{
    note(h, "kill -9 of %s", part_name((int)part));
    daemon_kill(daemon_of(h, part));
}

/* The controller ends too, and upstream may fence its node. */
static void crash_with_controller(struct trial *t, struct host *h, enum part part)
{
    trial_disturb(t, h);
    t->is_erased = t->is_erased || h == t->host;
    crash(h, part);
}

static void crash_cib_manager(struct trial *t)
{
    crash_with_controller(t, t->host, BASED);
}

static void crash_executor(struct trial *t)
{
    crash_with_controller(t, t->host, EXECD);
}

static void crash_controller(struct trial *t)
{
    crash_with_controller(t, t->host, CONTROLD);
}

static void crash_dc_controller(struct trial *t)
{
    crash_with_controller(t, dc(t), CONTROLD);
}

static void crash_fencer(struct trial *t)
{
    crash(t->host, FENCED);
}

static void crash_attribute_manager(struct trial *t)
{
    crash(t->host, ATTRD);
}

/* The DC's controller ends with it. */
static void crash_scheduler(struct trial *t)
{
    crash_with_controller(t, dc(t), SCHEDULERD);
}

static void crash_corosync(struct trial *t)
{
    trial_disturb(t, t->host);
    t->is_erased = true;
    note(t->host, "kill -9 of corosync");
    host_kill_corosync(t->host);
}

static void crash_remote_executor(struct trial *t)
{
    trial_disturb(t, t->place);
    t->lost = t->place;
    crash(t->place, EXECD);
}

/* ---- commands ---- */

static void refresh(struct trial *t)
{
    t->is_erased = t->is_uncounted = true;
    admin_refresh_some(dc(t), t->place->name, t->subject);
}

static void refresh_node(struct trial *t)
{
    t->is_erased = t->is_uncounted = true;
    admin_reprobe(dc(t), t->place);
}

static void clean_up(struct trial *t)
{
    t->is_erased = t->is_uncounted = true;
    admin_cleanup(t->c, dc(t));
}

static void delete_subject(struct trial *t)
{
    t->is_deleted = t->is_released = t->is_uncounted = true;
    admin_delete(dc(t), "//primitive[@id='" SUBJECT "'] | //*[@id='box'] | "
                        "//constraints/*[starts-with(@id,'tie-') or @rsc='" SUBJECT "']");
}

/* As pcs and crmsh do it. */
static void edit_standby(struct trial *t, const struct host *h)
{
    g_autofree char *text = g_strdup_printf(
        "<node id='%s' uname='%s'%s><instance_attributes id='nodes-%s'><nvpair id='nodes-%s-standby' "
        "name='standby' value='on'/></instance_attributes></node>",
        h->uuid, h->name, host_is_remote(h) ? " type='remote'" : "", h->uuid, h->uuid);

    t->needs_no_join = true;
    based_cibadmin_modify(dc(t), "nodes", text);
}

static void stand_by(struct trial *t)
{
    trial_disturb(t, t->place);
    edit_standby(t, t->place);
}

static void stand_by_elsewhere(struct trial *t)
{
    edit_standby(t, node_of_trial(t, ABSENT_NODE));
}

/* As "crm node standby NODE reboot", where crm_standby has been used before. */
static void stand_by_until_reboot(struct trial *t)
{
    const struct host *h = t->host;
    g_autofree char *text = g_strdup_printf(
        "<node_state id='%s'><transient_attributes id='%s'><instance_attributes id='status-%s'>"
        "<nvpair id='status-%s-standby' name='standby' value='on'/>"
        "</instance_attributes></transient_attributes></node_state>",
        h->uuid, h->uuid, h->uuid, h->uuid);

    trial_disturb(t, t->host);
    admin_attribute(t->host, "standby", "off");
    cluster_advance(t->c, OPTION_MS * SIM_MS);
    based_cibadmin_modify(dc(t), "status", text);
}

static const char *place_is_in_use(struct trial *t)
{
    return host_has_services(t->place) ? "the node in standby runs services" : NULL;
}

static const char *host_is_in_use(struct trial *t)
{
    return t->host->fencings == 0 && host_has_services(t->host) ? "the node in standby runs services" : NULL;
}

static void maintain(struct trial *t)
{
    t->is_suspended = true;
    admin_option(dc(t), "maintenance-mode", "true");
}

static void end_maintenance(struct trial *t)
{
    admin_option(dc(t), "maintenance-mode", "false");
}

/* ---- shutdowns ---- */

static void shut_down_host(struct trial *t)
{
    trial_disturb(t, t->host);
    t->is_suspended = t->cell.has_lock;
    t->is_uncounted = true;
    host_stop_pacemaker(t->host);
}

static void check_escalation(void *owner, void *data)
{
    struct host *h = data;

    if (h->leaving && controld_core(h) != NULL) {
        cluster_fail(owner, h, "[late] the controller outlasts shutdown-escalation");
    }
}

static void escalate(struct trial *t)
{
    g_autofree char *limit = g_strdup_printf("%us", ESCALATION_S);

    admin_option(dc(t), "shutdown-escalation", limit);
    cluster_advance(t->c, OPTION_MS * SIM_MS);
    shut_down_host(t);
    world_task(t->c, (ESCALATION_S + 5) * SIM_SECOND, check_escalation, t->host, NULL);
}

static const char *host_is_leaving(struct trial *t)
{
    return t->host->power && t->host->leaving ? "the node has not finished its shutdown" : NULL;
}

static void start_host(struct trial *t)
{
    host_power_on(t->host, SIM_SECOND);
}

static void shut_down_remote(struct trial *t)
{
    trial_disturb(t, t->place);
    t->is_suspended = t->is_uncounted = true;
    remote_ask_to_leave(t->place);
}

static const char *remote_is_leaving(struct trial *t)
{
    return t->place->leaving && remote_router(t->place) != NULL ? "the node has not finished its shutdown"
                                                                : NULL;
}

/* The cluster does not notice by itself that a remote node is back. */
static void start_remote(struct trial *t)
{
    if (t->place->leaving) {
        host_power_off(t->place, "has stopped in good order");
        host_power_on(t->place, SIM_MS);
    }
    cluster_advance(t->c, SIM_SECOND);
    admin_cleanup_failed(dc(t));
    admin_change(t->c, dc(t));
}

const struct table_event table_events[] = {
    {"election", .strike = elect_same},
    {"dc-changes", .strike = elect_other},
    {"join", .strike = join},
    {"join-and-refresh", .strike = join_and_refresh},
    {"dc-lost", lose_dc, .lacks_meaning = needs_other_dc},
    {"node-lost", .strike = lose_node},
    {"host-lost", lose_host, .lacks_meaning = needs_connection},
    {"connection-lost", lose_connection, .lacks_meaning = needs_connection},
    {"connection-moves", move_connection, needs_movable_connection, .is_unfinished = has_not_moved},
    {"based-crashes", .strike = crash_cib_manager},
    {"fenced-crashes", .strike = crash_fencer},
    {"execd-crashes", .strike = crash_executor},
    {"attrd-crashes", .strike = crash_attribute_manager},
    {"schedulerd-crashes", .strike = crash_scheduler},
    {"controld-crashes", .strike = crash_controller},
    {"dc-controld-crashes", crash_dc_controller, .lacks_meaning = needs_other_dc},
    {"corosync-crashes", .strike = crash_corosync},
    {"remoted-crashes", crash_remote_executor, .lacks_meaning = needs_connection},
    {"refresh", .strike = refresh},
    {"node-refresh", .strike = refresh_node},
    {"cleanup", .strike = clean_up},
    {"deletion", .strike = delete_subject},
    {"standby", stand_by, needs_node_entry, .is_unfinished = place_is_in_use},
    {"standby-elsewhere", .strike = stand_by_elsewhere},
    {"standby-until-reboot", stand_by_until_reboot, .is_unfinished = host_is_in_use},
    {"maintenance", maintain, .undo = end_maintenance},
    {"shutdown", shut_down_host, NULL, host_is_leaving, start_host},
    {"escalation", escalate, NULL, host_is_leaving, start_host},
    {"remote-shutdown", shut_down_remote, needs_remote_machine, remote_is_leaving, start_remote},
    {0},
};
