/* The cluster of a cell. Constraints pin each resource to its place until the cluster is at rest. */
#include "tests/sim/cluster/pending/trial.h"

#define BOOT_MS 5000U
#define TOKEN_MS 3000U
#define PROMOTION_BONUS 100000U /* it outweighs the stickiness */

const char pending_metadata[] =
    "<resource-agent name='Service'><version>1.1</version><parameters><parameter name='address'/>"
    "<parameter name='setting' reloadable='1'/></parameters><actions><action name='reload-agent'/>"
    "<action name='notify'/></actions></resource-agent>";

static void add_text(xmlNode *parent, const char *format, ...) __attribute__((format(printf, 2, 3)));

static void add_text(xmlNode *parent, const char *format, ...)
{
    va_list ap;

    va_start(ap, format);
    g_autofree char *text = g_strdup_vprintf(format, ap);
    va_end(ap);
    XML_AUTO xmlNode *element = xml_parse(text, NULL);

    xml_add_copy(parent, element);
}

static xmlNode *add_set(xmlNode *owner, const char *kind, const char *suffix)
{
    xmlNode *set = xml_add(owner, kind);

    xml_setf(set, "id", "%s-%s", xml_id(owner), suffix);
    return set;
}

static xmlNode *add_primitive(xmlNode *parent, const char *id, const char *type)
{
    g_autofree char *timeout = g_strdup_printf("%us", same_text(type, "remote") ? 20 : TIMEOUT_S);
    xmlNode *rsc = xml_add(parent, "primitive"), *ops = xml_add(rsc, "operations");

    xml_set(rsc, "id", id);
    xml_set(rsc, "class", "ocf");
    xml_set(rsc, "provider", "pacemaker");
    xml_set(rsc, "type", type);
    config_operation(ops, id, "monitor", "10s", timeout, NULL);
    if (same_text(type, "Stateful")) {
        config_operation(ops, id, "monitor", "9s", timeout, "Promoted");
    }
    if (same_text(type, "remote")) {
        config_operation(ops, id, "start", "0s", timeout, NULL);
        config_operation(ops, id, "stop", "0s", timeout, NULL);
    }
    return rsc;
}

static xmlNode *add_service(const struct trial *t, xmlNode *parent, const char *id, const char *type)
{
    xmlNode *rsc = add_primitive(parent, id, type), *params = add_set(rsc, "instance_attributes", "params");

    config_pair(params, id, "address", t->address);
    config_pair(params, id, "setting", t->setting);
    return rsc;
}

static void pin(xmlNode *constraints, const char *rsc, const struct host *h, const char *score)
{
    add_text(constraints, "<rsc_location id='pin-%s-%s' rsc='%s' node='%s' score='%s'/>", rsc, h->name, rsc,
             h->name, score);
}

static void add_partner(const struct trial *t, xmlNode *resources, xmlNode *constraints)
{
    enum tie tie = t->cell.operation->tie;

    if (tie == NO_PARTNER) {
        return;
    }
    xmlNode *meta = add_set(add_service(t, resources, PARTNER, "Dummy"), "meta_attributes", "meta");

    /* its own stickiness would hold the subject, too */
    config_pair(meta, PARTNER, "resource-stickiness", tie == PARTNER_BESIDE ? "0" : "1000");
    add_text(constraints,
             "<rsc_colocation id='tie-place' rsc='" PARTNER "' with-rsc='" SUBJECT "' score='INFINITY'/>");
    if (tie != PARTNER_BESIDE) {
        add_text(constraints, "<rsc_order id='tie-order' first='%s' then='%s'/>",
                 tie == PARTNER_BEFORE ? PARTNER : SUBJECT, tie == PARTNER_BEFORE ? SUBJECT : PARTNER);
    }
}

static void add_single(const struct trial *t, xmlNode *resources, xmlNode *constraints)
{
    const struct operation *op = t->cell.operation;
    struct host *spare = node_of_trial(t, SPARE_NODE);
    xmlNode *rsc = add_service(t, resources, SUBJECT, "Dummy");

    if (op->is_migration) {
        config_pair(add_set(rsc, "meta_attributes", "meta"), SUBJECT, "allow-migrate", "true");
    }
    pin(constraints, SUBJECT, op->begins_on_spare ? spare : t->place, "INFINITY");
    add_text(constraints, "<rsc_location id='tie-spare' rsc='" SUBJECT "' node='%s' score='100'/>",
             spare->name);
    add_partner(t, resources, constraints);
}

/* It has two instances: in the place, and on the spare node. */
static void add_collective(const struct trial *t, xmlNode *resources, xmlNode *constraints)
{
    bool is_bundle = t->cell.place == ON_REPLICA, is_promotable = t->cell.operation->is_promotable;
    xmlNode *rsc = xml_add(resources, is_bundle ? "bundle" : "clone");

    xml_set(rsc, "id", "box");
    xmlNode *meta = add_set(rsc, "meta_attributes", "meta");

    config_pair(meta, "box", "notify", same_text(t->cell.operation->action, "notify") ? "true" : "false");
    if (is_bundle) {
        add_text(rsc, "<docker image='box:latest' replicas='%u' promoted-max='%d'/>", REPLICAS,
                 is_promotable);
        add_text(rsc, "<network control-port='3121' ip-range-start='192.0.2.10'/>");
    } else {
        config_pair(meta, "box", "promotable", "true");
        config_pair(meta, "box", "clone-max", "2");
    }
    add_service(t, rsc, INSTANCE, is_promotable ? "Stateful" : "Dummy");
    for (unsigned i = 0; i < t->c->n; i++) {
        if (i != SPARE_NODE && &t->c->host[i] != (is_bundle ? t->host : t->place)) {
            pin(constraints, "box", &t->c->host[i], "-INFINITY");
        }
    }
}

void pending_configure(struct world *c, xmlNode *configuration)
{
    struct trial *t = c->trial;
    xmlNode *resources = xml_first(configuration, "resources");
    xmlNode *constraints = xml_first(configuration, "constraints");
    g_autofree char *timeout = g_strdup_printf("%us", TIMEOUT_S);

    config_pair(xml_first(xml_first(configuration, "crm_config"), NULL), "opt", "shutdown-lock",
                t->cell.has_lock ? "true" : "false");
    config_default(configuration, "rsc_defaults", "resource-stickiness", "1000");
    config_default(configuration, "op_defaults", "timeout", timeout);
    if (t->cell.place == ON_REMOTE) {
        add_primitive(resources, REMOTE_NAME, "remote");
        pin(constraints, REMOTE_NAME, t->host, "INFINITY");
    } else if (t->cell.place == ON_GUEST) {
        xmlNode *meta = add_set(add_primitive(resources, "vm", "VirtualDomain"), "meta_attributes", "meta");

        config_pair(meta, "vm", "remote-node", GUEST_NAME);
        config_pair(meta, "vm", "allow-migrate", "true");
        pin(constraints, "vm", t->host, "INFINITY");
    }
    if (same_text(t->subject, SUBJECT)) {
        add_single(t, resources, constraints);
    } else {
        add_collective(t, resources, constraints);
    }
    add_primitive(resources, NEIGHBOUR, "Dummy");
    pin(constraints, NEIGHBOUR, t->cell.place == ON_REPLICA ? t->host : t->place, "INFINITY");
    add_primitive(resources, STRANGER, "Dummy");
    pin(constraints, STRANGER, node_of_trial(t, SPARE_NODE), "INFINITY");
}

bool pending_is_single(const char *service)
{
    static const char *const names[] = {SUBJECT, PARTNER, NEIGHBOUR, STRANGER, NULL};

    return g_strv_contains(names, service);
}

/* ---- the start ---- */

static void cast(struct trial *t)
{
    enum place place = t->cell.place;
    struct world *c = t->c;

    t->host = node_of_trial(t, place == ON_DC ? DC_NODE : MEMBER_NODE);
    t->place = place == ON_DC || place == ON_MEMBER ? t->host : &c->host[c->n];
    t->subject = t->cell.operation->is_promotable || place == ON_REPLICA ? INSTANCE : SUBJECT;
    t->address = t->setting = g_intern_string("old");
    c->plan = (struct plan){
        .fencing = true,
        .no_quorum_policy = "stop",
        .remote = place == ON_REMOTE,
        .guest = place == ON_GUEST,
        .bundle = place == ON_REPLICA,
        .remote_cuts = true,
        .boot_ms = BOOT_MS,
        .token_ms = TOKEN_MS,
    };
}

/* Which replica runs on which host is the scheduler's choice. */
static struct host *instance_host(const struct trial *t, struct host *h)
{
    for (unsigned i = 0; t->cell.place == ON_REPLICA && i < REPLICAS; i++) {
        if (guest_carrier(&t->c->host[t->c->n + i]) == h) {
            return &t->c->host[t->c->n + i];
        }
    }
    return h;
}

static void choose_promoted(struct trial *t)
{
    struct host *spare = instance_host(t, node_of_trial(t, SPARE_NODE));
    struct host *first = t->cell.operation->begins_on_spare ? spare : t->place;

    first->promotion_bonus = PROMOTION_BONUS;
    service_set_score(first, INSTANCE, true);
}

bool trial_start_cluster(struct trial *t)
{
    struct world *c = t->c;
    struct host *absent = node_of_trial(t, ABSENT_NODE);
    struct host *dc = node_of_trial(t, t->cell.has_new_dc ? SPARE_NODE : DC_NODE);

    cast(t);
    cluster_begin(c);
    dc->cpu_us += 100 * SIM_SECOND;
    if (!cluster_rests(c)) {
        return false;
    }
    if (t->cell.place == ON_REPLICA) {
        t->place = instance_host(t, t->host);
    }
    if (t->cell.operation->is_promotable) {
        choose_promoted(t);
    }
    absent->keeps_corosync = true;
    host_stop_stack(absent);
    cluster_advance(c, 10 * SIM_SECOND);
    admin_delete(dc, "//rsc_location[starts-with(@id,'pin-')]");
    admin_elect(dc, dc);
    cluster_advance(c, 13 * SIM_SECOND); /* a loser stays one for 10 s */
    t->first_life = daemon_of(t->host, CONTROLD)->life;
    if (!crmd_is_dc(controld_core(dc)) || (t->place != t->host && remote_router(t->place) != t->host)) {
        cluster_fail(c, NULL, "the DC or the connection is not where the cell needs it");
    }
    return !c->sim->failed;
}

void trial_shorten_probes(struct trial *t)
{
    struct host *console = node_of_trial(t, DC_NODE);
    g_autofree char *time = g_strdup_printf("%us", PROBE_S);
    g_autofree char *probe = g_strdup_printf(
        "<primitive id='%s'><operations><op id='probe' name='monitor' interval='0' timeout='%s'/>"
        "</operations></primitive>",
        t->subject, time);

    admin_option(console, "cluster-delay", time);
    admin_modify(console, "resources", probe);
    cluster_advance(t->c, 5 * SIM_SECOND);
}
