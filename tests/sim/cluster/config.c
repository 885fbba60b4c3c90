/* What a seed chooses: resources, options, how often agents fail; and the configuration that follows. */
#include "tests/sim/cluster/fencing.h"

#include "tests/sim/cluster/busy/busy.h"
#include "tests/sim/cluster/healthy/healthy.h"
#include "tests/sim/cluster/pauses.h"
#include "tests/sim/cluster/pending/pending.h"
#include "tests/sim/cluster/shapes.h"

#define SINGLES_MAX 4u

/* Out of a stream of their own: seeds without guests have the course that they had before there were any. */
static void pick_guests(struct world *c)
{
    struct sim *s = c->sim;
    uint64_t others = s->rng;

    s->rng = s->seed * 0x9e3779b97f4a7c15ull + 11;
    c->plan.guest = sim_chance(s, c->guests);
    c->plan.bundle = sim_chance(s, c->guests);
    c->plan.remote_cuts = sim_chance(s, 60);
    c->plan.failures_demote = sim_chance(s, 30);
    s->rng = others;
}

/* A token time longer than a reboot; likewise out of a stream of its own. */
static void pick_token(struct world *c)
{
    struct sim *s = c->sim;
    uint64_t others = s->rng;

    s->rng = s->seed * 0x9e3779b97f4a7c15ull + 13;
    if (sim_chance(s, 10)) {
        c->plan.token_ms = (unsigned)(5000 + sim_below(s, 10000));
        c->plan.boot_ms = (unsigned)(200 + sim_below(s, c->plan.token_ms - 1000));
        c->plan.network_late_ms = (unsigned)sim_below(s, 1500);
    }
    s->rng = others;
}

void plan_pick(struct world *c)
{
    struct sim *s = c->sim;
    struct plan *p = &c->plan;

    p->fencing = sim_chance(s, 85);
    p->singles = (unsigned)(1 + sim_below(s, SINGLES_MAX));
    p->group = sim_chance(s, 60);
    p->clone = sim_chance(s, 50);
    p->promotable = sim_chance(s, 50);
    p->ordering = p->group && sim_chance(s, 60);
    p->no_quorum_policy = sim_chance(s, 75) ? "stop" : sim_chance(s, 50) ? "freeze" : "suicide";
    p->start_fails = sim_chance(s, 50) ? 0 : (unsigned)sim_below(s, 80);
    p->stop_fails = !p->fencing || sim_chance(s, 60) ? 0 : (unsigned)sim_below(s, 40);
    p->monitor_fails = sim_chance(s, 50) ? 0 : (unsigned)sim_below(s, 30);
    p->promote_fails = sim_chance(s, 60) ? 0 : (unsigned)sim_below(s, 60);
    p->hangs = sim_chance(s, 70) ? 0 : (unsigned)sim_below(s, 20);
    p->fence_fails = sim_chance(s, 70) ? 0 : (unsigned)sim_below(s, 40);
    p->fault_interval_ms = (unsigned)(2000 + sim_below(s, 40000));
    p->chaos_s = (unsigned)(40 + sim_below(s, c->n > 6 ? 30 : 250));
    if (sim_chance(s, 15)) {
        p->fault_interval_ms = (unsigned)(200 + sim_below(s, 3000));      /* a storm */
        p->chaos_s = MIN(p->chaos_s, 60);
    }
    p->spread_us = sim_chance(s, 60) ? 0 : (unsigned)sim_below(s, sim_chance(s, 50) ? 5000 : 200000);
    p->disk_ms = sim_chance(s, 80) ? 0 : (unsigned)sim_below(s, 2000);
    p->migration = sim_chance(s, 30);
    p->threshold = sim_chance(s, 70) ? 0 : (unsigned)(1 + sim_below(s, 3));
    p->failure_timeout = sim_chance(s, 30);
    p->start_not_fatal = sim_chance(s, 30);
    p->failures_fence = p->fencing && sim_chance(s, 10);
    p->snipe = sim_chance(s, 70) ? 0 : (unsigned)(300 + sim_below(s, 10000));
    p->early = sim_chance(s, 30) && c->n > 2;    /* tests/sim/README.md tells why not two */
    p->newcomer = sim_chance(s, 15);
    p->counted = true;              /* what is not counted may lose against a part that counted its status */
    p->admin = sim_chance(s, 80);
    p->power = sim_chance(s, 80);
    p->daemon_kills = sim_chance(s, 60);
    p->corosync_kills = sim_chance(s, 30);
    p->partitions = sim_chance(s, 60);
    p->clocks = sim_chance(s, 20);
    p->pauses = sim_chance(s, 30);
    p->device = c->n % 2 == 0 && sim_chance(s, 40);
    p->ticket = p->singles > 1 && sim_chance(s, 30);
    p->remote = c->n < SEED_HOSTS_MAX && sim_chance(s, 30);
    p->switch_waits_ms = sim_chance(s, 60) ? 0 : (unsigned)sim_below(s, 20000);
    p->boot_ms = sim_chance(s, 70) ? 0 : (unsigned)(200 + sim_below(s, 3000));
    pick_guests(c);
    pick_token(c);
}

/* What is seldom found takes several faults of few kinds, one soon after the other. */
void plan_roughen(struct world *c)
{
    struct sim *s = c->sim;
    struct plan *p = &c->plan;

    p->admin = p->power = p->daemon_kills = p->corosync_kills = p->partitions = p->clocks = p->pauses = true;
    p->remote = c->n < SEED_HOSTS_MAX && sim_chance(s, 60);
    p->migration = sim_chance(s, 50);
    p->fault_interval_ms = (unsigned)(1500 + sim_below(s, 10000));
    p->chaos_s = (unsigned)(40 + sim_below(s, 120));
    p->meddle = (unsigned)(100 + sim_below(s, 1000));
    if (sim_chance(s, 40)) {
        p->boot_ms = (unsigned)(200 + sim_below(s, 3000));
    }
    for (unsigned fault = 0; fault < FAULTS; fault++) {
        p->spared[fault] = sim_chance(s, 65);
    }
    p->spared[FAULT_SPLIT] = sim_chance(s, 20);
    p->spared[FAULT_HEAL] = false;
}

/* Or it takes faults of many kinds, in a cluster that has most of what can go wrong. */
void plan_thicken(struct world *c)
{
    struct sim *s = c->sim;
    struct plan *p = &c->plan;

    p->admin = p->daemon_kills = p->partitions = true;
    p->pauses = sim_chance(s, 50);
    p->clocks = sim_chance(s, 40);
    p->remote = c->n < SEED_HOSTS_MAX && sim_chance(s, 50);
    p->migration = sim_chance(s, 70);
    p->fault_interval_ms = (unsigned)(800 + sim_below(s, 5000));
    p->chaos_s = (unsigned)(60 + sim_below(s, 200));
    p->meddle = sim_chance(s, 50) ? 0 : (unsigned)(200 + sim_below(s, 1000));
}

/* ---- pieces of the document ---- */

void config_pair(xmlNode *parent, const char *prefix, const char *name, const char *value)
{
    xmlNode *nvpair = xml_add(parent, "nvpair");

    xml_setf(nvpair, "id", "%s-%s", prefix, name);
    xml_set(nvpair, "name", name);
    xml_set(nvpair, "value", value);
}

static xmlNode *set_of(xmlNode *parent, const char *kind, const char *id)
{
    xmlNode *set = xml_add(parent, kind);

    xml_set(set, "id", id);
    return set;
}

void config_default(xmlNode *configuration, const char *section, const char *name, const char *value)
{
    xmlNode *set = xml_add(xml_add(configuration, section), "meta_attributes");

    xml_set(set, "id", section);
    config_pair(set, section, name, value);
}

/* Meta attributes and more that single resources get. */
static void complete_single(const struct plan *p, xmlNode *rsc, const char *id)
{
    xmlNode *meta = set_of(rsc, "meta_attributes", id);
    xmlNode *monitor = xml_first(xml_first(rsc, "operations"), "op");

    xml_setf(meta, "id", "%s-meta", id);
    if (p->migration) {
        config_pair(meta, xml_id(meta), "allow-migrate", "true");
    }
    if (p->threshold > 0) {
        char text[16];

        snprintf(text, sizeof text, "%u", p->threshold);
        config_pair(meta, xml_id(meta), "migration-threshold", text);
    }
    if (p->failure_timeout) {
        config_pair(meta, xml_id(meta), "failure-timeout", "60s");
    }
    if (p->failures_fence) {
        xml_set(monitor, "on-fail", "fence");
    }
}

void config_operation(xmlNode *operations, const char *rsc, const char *name, const char *interval,
                      const char *timeout, const char *role)
{
    xmlNode *op = xml_add(operations, "op");

    xml_setf(op, "id", "%s-%s-%s", rsc, name, interval);
    xml_set(op, "name", name);
    xml_set(op, "interval", interval);
    xml_set(op, "timeout", timeout);
    xml_set(op, "role", role);
}

static xmlNode *primitive(xmlNode *parent, const char *id, const char *type)
{
    xmlNode *rsc = xml_add(parent, "primitive");
    xmlNode *operations;

    xml_set(rsc, "id", id);
    xml_set(rsc, "class", "ocf");
    xml_set(rsc, "provider", "pacemaker");
    xml_set(rsc, "type", type);
    operations = xml_add(rsc, "operations");
    if (strcmp(type, "Stateful") == 0) {
        config_operation(operations, id, "monitor", "11s", "20s", "Promoted");
        config_operation(operations, id, "monitor", "13s", "20s", "Unpromoted");
        config_operation(operations, id, "promote", "0s", "20s", NULL);
        config_operation(operations, id, "demote", "0s", "20s", NULL);
    } else {
        config_operation(operations, id, "monitor", "10s", "20s", NULL);
    }
    config_operation(operations, id, "start", "0s", "20s", NULL);
    config_operation(operations, id, "stop", "0s", "20s", NULL);
    return rsc;
}

static xmlNode *with_meta(xmlNode *parent, const char *element, const char *id)
{
    xmlNode *node = xml_add(parent, element);

    xml_set(node, "id", id);
    return node;
}

static void add_remote(const struct plan *p, xmlNode *resources)
{
    xmlNode *rsc = primitive(resources, REMOTE_NAME, "remote");
    g_autofree char *interval = g_strdup_printf("%us", p->reconnect_s);

    if (p->reconnect_s > 0) {
        config_pair(set_of(rsc, "instance_attributes", "params"), "params", "reconnect_interval", interval);
    }
}

/* A virtual machine that is a node itself. */
static void add_guest(const struct plan *p, xmlNode *resources)
{
    xmlNode *meta = set_of(primitive(resources, "vm", "VirtualDomain"), "meta_attributes", "vm-meta");

    config_pair(meta, "vm", "remote-node", GUEST_NAME);
    if (p->migration) {
        config_pair(meta, "vm", "allow-migrate", "true");
    }
}

void config_bundle(xmlNode *resources)
{
    xmlNode *bundle = with_meta(resources, "bundle", "box");
    xmlNode *docker = xml_add(bundle, "docker");

    xml_set(docker, "image", "box:latest");
    xml_set_int(docker, "replicas", REPLICAS);
    xml_set(xml_add(bundle, "network"), "ip-range-start", "192.0.2.10");
    primitive(bundle, "worker", "Dummy");
}

static void add_resources(struct world *c, xmlNode *resources)
{
    const struct plan *p = &c->plan;
    xmlNode *node, *meta;
    char id[24];

    if (p->remote) {
        add_remote(p, resources);
    }
    for (unsigned i = 0; i < p->singles; i++) {
        snprintf(id, sizeof id, "single%u", i + 1);
        complete_single(p, primitive(resources, id, "Dummy"), id);
    }
    if (p->group) {
        node = with_meta(resources, "group", "web");
        primitive(node, "ip", "Dummy");
        primitive(node, "server", "Dummy");
    }
    if (p->clone) {
        node = with_meta(resources, "clone", "store-clone");
        primitive(node, "store", "Dummy");
    }
    if (p->promotable) {
        node = with_meta(resources, "clone", "db-clone");
        meta = set_of(node, "meta_attributes", "db-clone-meta");
        config_pair(meta, "db-clone", "promotable", "true");
        node = xml_first(primitive(node, "db", "Stateful"), "operations");
        xml_set(xml_find(node, "op", "role", "Promoted"), "on-fail", p->failures_demote ? "demote" : NULL);
    }
    if (p->guest) {
        add_guest(p, resources);
    }
    if (p->bundle) {
        config_bundle(resources);
    }
    if (p->shapes) {
        shape_add(resources, (struct shape){0});
    }
}

void config_ban(xmlNode *constraints, const char *rsc, const char *name)
{
    xmlNode *node = xml_add(constraints, "rsc_location");

    xml_setf(node, "id", "%s-%s", rsc, name);
    xml_set(node, "rsc", rsc);
    xml_set(node, "node", name);
    xml_set(node, "score", "-INFINITY");
}

/* Remote nodes run only single resources. */
static void keep_off_all(const struct plan *p, xmlNode *constraints, const char *remote)
{
    if (p->shapes) {
        config_ban(constraints, SHAPE_PREFIX, remote);
        xml_unset(constraints->last, "rsc");
        xml_set(constraints->last, "rsc-pattern", "^" SHAPE_PREFIX);
    }
    if (p->group) {
        config_ban(constraints, "web", remote);
    }
    if (p->clone) {
        config_ban(constraints, "store-clone", remote);
    }
    if (p->promotable) {
        config_ban(constraints, "db-clone", remote);
    }
}

static void add_constraints(struct world *c, xmlNode *constraints)
{
    xmlNode *node;

    if (c->plan.remote) {
        keep_off_all(&c->plan, constraints, REMOTE_NAME);
    }
    if (c->plan.guest) {
        keep_off_all(&c->plan, constraints, GUEST_NAME);
    }
    if (c->plan.ticket) {
        node = xml_add(constraints, "rsc_ticket");
        xml_set(node, "id", "last-needs-site");
        xml_setf(node, "rsc", "single%u", c->plan.singles);
        xml_set(node, "ticket", "site");
        xml_set(node, "loss-policy", "stop");
    }
    if (!c->plan.ordering) {
        return;
    }
    node = xml_add(constraints, "rsc_order");
    xml_set(node, "id", "single1-then-web");
    xml_set(node, "first", "single1");
    xml_set(node, "then", "web");
    if (c->plan.promotable) {
        node = xml_add(constraints, "rsc_colocation");
        xml_set(node, "id", "web-with-db");
        xml_set(node, "rsc", "web");
        xml_set(node, "with-rsc", "db-clone");
        xml_set(node, "with-rsc-role", "Promoted");
        xml_set(node, "score", "INFINITY");
    }
}

xmlNode *config_new(struct world *c)
{
    const struct plan *p = &c->plan;
    xmlNode *cib = xml_new("cib"), *configuration, *options, *set;

    xml_set(cib, "crm_feature_set", CRM_FEATURE_SET);
    xml_set(cib, "validate-with", "pacemaker-3.9");
    xml_set(cib, "epoch", "10");
    xml_set(cib, "num_updates", "0");
    xml_set(cib, "admin_epoch", "0");
    configuration = xml_add(cib, "configuration");
    options = xml_add(configuration, "crm_config");
    if (p->counted) {
        set_of(options, "cluster_property_set", "changes");
    }
    set = set_of(options, "cluster_property_set", "cib-bootstrap-options");
    config_pair(set, "opt", "stonith-enabled", p->fencing ? "true" : "false");
    config_pair(set, "opt", "no-quorum-policy", p->no_quorum_policy);
    if (p->stays_off) {
        config_pair(set, "opt", "stonith-action", "off");
    }
    if (p->watchdog_s != 0) {
        char text[16];

        snprintf(text, sizeof text, "%d", p->watchdog_s);
        config_pair(set, "opt", "stonith-watchdog-timeout", text);
    }
    if (p->pending_timeout_s > 0) {
        g_autofree char *text = g_strdup_printf("%us", p->pending_timeout_s);

        config_pair(set, "opt", "node-pending-timeout", text);
    }
    config_pair(set, "opt", "dc-deadtime", "5s");
    config_pair(set, "opt", "stonith-timeout", c->fence->long_timeout ? "900s" : "30s");
    config_pair(set, "opt", "start-failure-is-fatal", p->start_not_fatal ? "false" : "true");
    config_pair(set, "opt", "cluster-recheck-interval", p->unattended ? "0" : "5min");
    xml_add(configuration, "nodes");
    xml_add(configuration, "resources");
    xml_add(configuration, "constraints");
    if (p->healthy) {
        fence_plan_configure(c, configuration);
        healthy_configure(c, configuration);
    } else if (c->trial != NULL) {
        fence_plan_configure(c, configuration);
        pending_configure(c, configuration);
    } else {
        add_constraints(c, xml_first(configuration, "constraints"));
        fence_plan_configure(c, configuration);
        add_resources(c, xml_first(configuration, "resources"));
    }
    if (p->only_pauses) {
        pauses_configure(configuration);
    }
    if (p->busy) {
        busy_configure(configuration);
    }
    xml_add(cib, "status");
    return cib;
}
