/* A cluster that is never at rest. Two services fail again after each slow start, two long groups are
 * started and stopped, and a resource with a slow probe is refreshed. Meanwhile other services die, and one
 * node at a time loses power or shuts down. No constraint joins two of these resources. */
#include "tests/sim/cluster/busy/busy.h"

#include "lib/common/op_key.h"
#include "lib/common/results.h"
#include "lib/common/text.h"
#include "tests/sim/cluster/incidents.h"

#define STREAM STREAM_FAULTS
#define GROUP_LENGTH 5u
#define QUICK_US (20 * SIM_MS)
#define RUN_US (600 * SIM_SECOND)
#define HAS_RULE "single3"
#define SLOW_TO_PROBE "single4"

static const char *const long_groups[] = {"erp", "mail"};
static const char *const keep_failing[] = {"single1", "single2", NULL};
static const char *const may_die[] = {HAS_RULE, "ip", "server", "store", "db", "erp1", "mail3"};

/* ---- the cluster ---- */

void plan_busy(struct world *c)
{
    c->plan = (struct plan){
        .busy = true,
        .fencing = true,
        .counted = true,
        .no_quorum_policy = "stop",
        .singles = 4,
        .group = true,
        .clone = true, /* so that every node has something to stop */
        .promotable = c->plan.promotable,
    };
}

static void add_long_group(xmlNode *resources, const char *name)
{
    xmlNode *group = xml_add(resources, "group");

    xml_set(group, "id", name);
    for (unsigned i = 1; i <= GROUP_LENGTH; i++) {
        xmlNode *member = xml_add(group, "primitive");

        xml_setf(member, "id", "%s%u", name, i);
        xml_set(member, "class", "ocf");
        xml_set(member, "provider", "pacemaker");
        xml_set(member, "type", "Dummy");
        config_operation(xml_add(member, "operations"), xml_id(member), "monitor", "10s", "20s", NULL);
    }
}

void busy_configure(xmlNode *configuration)
{
    xmlNode *options = xml_find(xml_first(configuration, "crm_config"), "cluster_property_set", "id",
                                "cib-bootstrap-options");
    XML_AUTO xmlNode *rule = xml_parse("<rsc_location id='net' rsc='" HAS_RULE "'>"
                                       "<rule id='net-rule' score='-INFINITY'>"
                                       "<expression id='net-down' attribute='down' operation='defined'/>"
                                       "</rule></rsc_location>",
                                       NULL);

    for (size_t i = 0; i < G_N_ELEMENTS(long_groups); i++) {
        add_long_group(xml_first(configuration, "resources"), long_groups[i]);
    }
    xml_add_copy(xml_first(configuration, "constraints"), rule);
    config_pair(options, "opt", "node-action-limit", "64");
    config_default(configuration, "rsc_defaults", "resource-stickiness", "1000");
}

/* ---- the agents ---- */

static const char *family_of(const char *rsc)
{
    g_autofree char *name = g_strndup(rsc, rsc_id_length(rsc));

    for (size_t i = 0; i < G_N_ELEMENTS(long_groups); i++) {
        if (g_str_has_prefix(name, long_groups[i])) {
            return long_groups[i];
        }
    }
    return same_text(name, "ip") || same_text(name, "server") ? "web" : g_intern_string(name);
}

uint64_t busy_call_begins(struct host *h, const lrmd_op_t *op)
{
    struct world *c = h->cluster;
    bool is_monitor = same_text(op->action, "monitor"), is_probe = is_monitor && op->interval_ms == 0;
    bool is_slow =
        is_probe ? same_text(op->rsc->id, SLOW_TO_PROBE) : !is_monitor && !same_text(op->action, "notify");
    uint64_t us =
        is_slow && c->delays != NULL ? SIM_SECOND + draw_below(c, STREAM_AGENTS, 17 * SIM_SECOND) : QUICK_US;

    if (c->delays != NULL && (is_probe || !is_monitor)) {
        delays_see_call(h, family_of(op->rsc->id), op->action, us);
    }
    return us;
}

/* The executor reports only the first of equal results. */
void busy_call_ends(struct host *h, const char *rsc, const char *action, int rc)
{
    struct service *service = service_find(h, rsc);
    bool has_failed = same_text(action, "monitor") && service->died && rc != OCF_OK;

    if (h->cluster->delays == NULL) {
        return;
    }
    if (has_failed && !service->was_found_dead) {
        delays_see_trouble(h, SERVICE_HAS_FAILED, family_of(rsc));
    }
    if (same_text(action, "demote") && rc != OCF_OK) {
        delays_see_failed_action(h->cluster);
    }
    service->was_found_dead = has_failed || (service->was_found_dead && service->died);
    if (same_text(action, "start") && g_strv_contains(keep_failing, rsc)) {
        service_die(h, rsc);
    }
}

/* ---- what happens ---- */

/* One node at a time is away, so the others keep their quorum. */
static bool is_whole(struct world *c)
{
    for (struct host *h = c->host; h < c->host + c->n; h++) {
        const struct service *store = service_find(h, "store");

        if (h->leaving || !admin_can_work(h) || store == NULL || store->state != SERVICE_STARTED) {
            return false;
        }
    }
    return true;
}

static void strike_node(struct host *h)
{
    if (draw_chance(h->cluster, STREAM, 50)) {
        host_power_off(h, "power fails");
        delays_see_trouble(h, NODE_IS_LOST, NULL);
    } else {
        host_stop_stack(h);
        delays_see_trouble(h, NODE_WANTS_TO_LEAVE, NULL);
    }
}

static void set_role_of_groups(struct host *h, const char *role)
{
    for (size_t i = 0; i < G_N_ELEMENTS(long_groups); i++) {
        g_autofree char *first = g_strdup_printf("%s1", long_groups[i]);

        admin_role(h, first, role);
    }
}

static void kill_everywhere(struct world *c, const char *rsc)
{
    for (struct host *h = c->host; h < c->host + c->n; h++) {
        service_die(h, rsc);
    }
}

static void something_happens(struct world *c)
{
    struct host *h = &c->host[draw_below(c, STREAM, c->n)];
    unsigned dice = (unsigned)draw_below(c, STREAM, 100);

    host_start_stack(h);
    if (dice < 45) {
        kill_everywhere(c, may_die[draw_below(c, STREAM, G_N_ELEMENTS(may_die))]);
    } else if (dice < 70 && is_whole(c)) {
        strike_node(h);
    } else if (dice < 85 && admin_can_work(h)) {
        set_role_of_groups(h, draw_chance(c, STREAM, 50) ? "Started" : "Stopped");
    } else if (admin_can_work(h)) {
        admin_refresh_some(h, h->name, SLOW_TO_PROBE);
    }
}

static void let_time_pass(struct world *c, uint64_t us)
{
    for (uint64_t end = c->sim->now + us; c->sim->now < end && !c->sim->failed;) {
        cluster_advance(c, DELAYS_POLL_US);
        delays_check(c);
    }
}

bool busy_run(struct world *c)
{
    if (!cluster_start(c)) {
        return false;
    }
    c->delays = delays_new();
    incidents_watch(c);
    if (draw_chance(c, STREAM, 60)) {
        kill_everywhere(c, keep_failing[0]);
        kill_everywhere(c, keep_failing[1]);
    }
    for (uint64_t end = c->sim->now + RUN_US; c->sim->now < end && !c->sim->failed;) {
        let_time_pass(c, draw_below(c, STREAM, 40 * SIM_SECOND));
        something_happens(c);
    }
    if (!c->sim->failed && delays_judged(c) == 0) {
        cluster_fail(c, NULL, "no first step was judged");
    }
    incidents_unwatch(c);
    delays_free(g_steal_pointer(&c->delays));
    return !c->sim->failed;
}
