/* The XML of the generated configuration. test_healthy_schema.py validates it. */
#include "tests/sim/cluster/healthy/model.h"

#define TIMEOUT "60s"

static xmlNode *add_element(xmlNode *parent, const char *name, const char *id, const char *suffix)
{
    xmlNode *element = xml_add(parent, name);

    xml_setf(element, "id", "%s%s", id, suffix);
    return element;
}

/* Never "false": a cloned group would inherit that for "ordered". */
static void add_flag(xmlNode *set, const char *name, bool value)
{
    if (value) {
        config_pair(set, xml_id(set), name, "true");
    }
}

static void add_number(xmlNode *set, const char *name, unsigned value)
{
    g_autofree char *text = g_strdup_printf("%u", value);

    if (value > 0) {
        config_pair(set, xml_id(set), name, text);
    }
}

static void add_primitive(xmlNode *parent, const struct member *p)
{
    const struct unit *u = p->unit;
    xmlNode *rsc = add_element(parent, "primitive", p->id, "");
    xmlNode *meta = add_element(rsc, "meta_attributes", p->id, "-meta");
    xmlNode *operations = xml_add(rsc, "operations");

    xml_set(rsc, "class", "ocf");
    xml_set(rsc, "provider", "pacemaker");
    xml_set(rsc, "type", u->kind == CONNECTION ? "remote" : "Service");
    add_number(add_element(rsc, "instance_attributes", p->id, "-params"), "reconnect_interval",
               u->reconnect_s);
    add_flag(meta, "allow-migrate", u->migrates);
    if (u->kind == MACHINE) {
        config_pair(meta, p->id, "remote-node", GUEST_NAME);
    }
    if (u->kind == PROMOTABLE) {
        config_operation(operations, p->id, "monitor", "19s", TIMEOUT, "Promoted");
    }
    config_operation(operations, p->id, "monitor", "20s", TIMEOUT,
                     u->kind == PROMOTABLE ? "Unpromoted" : NULL);
}

static xmlNode *add_clone(xmlNode *resources, const struct unit *u)
{
    xmlNode *clone = add_element(resources, "clone", u->id, "");
    xmlNode *meta = add_element(clone, "meta_attributes", u->id, "-meta");

    add_flag(meta, "promotable", u->kind == PROMOTABLE);
    add_flag(meta, "ordered", u->ordered);
    add_flag(meta, "interleave", u->interleaved);
    add_flag(meta, "notify", u->notifies);
    add_number(meta, "clone-min", u->clone_min);
    return clone;
}

static void add_unit(xmlNode *resources, struct unit *u)
{
    if (u->kind == BUNDLE) {
        config_bundle(resources);
        return;
    }
    xmlNode *parent = is_cloned(u) ? add_clone(resources, u) : resources;

    if (u->n_members > 1) {
        parent = add_element(parent, "group", u->id, is_cloned(u) ? "-group" : "");
    }
    foreach_member(p, u) {
        add_primitive(parent, p);
    }
}

static void add_constraints(struct healthy *m, xmlNode *constraints)
{
    g_autofree char *text = g_strconcat("<constraints>", m->constraints->str, "</constraints>", NULL);
    XML_AUTO xmlNode *generated = xml_parse(text, NULL);

    xml_foreach(constraint, generated, NULL) {
        xml_add_copy(constraints, constraint);
    }
    foreach_unit(u, m) {
        if (!u->anywhere && m->c->plan.remote) {
            config_ban(constraints, u->id, REMOTE_NAME);
        }
        if (!u->anywhere && m->c->plan.guest) {
            config_ban(constraints, u->id, GUEST_NAME);
        }
    }
}

static void add_spare(xmlNode *nodes, const struct host *spare)
{
    xmlNode *node = add_element(nodes, "node", spare->uuid, "");

    xml_set(node, "uname", spare->name);
    add_flag(add_element(node, "instance_attributes", "nodes-", spare->uuid), "standby", true);
}

void healthy_configure(struct world *c, xmlNode *configuration)
{
    struct healthy *m = c->healthy;

    if (m->spare != NULL) {
        add_spare(xml_first(configuration, "nodes"), m->spare);
    }
    foreach_unit(u, m) {
        add_unit(xml_first(configuration, "resources"), u);
    }
    add_constraints(m, xml_first(configuration, "constraints"));
    config_default(configuration, "op_defaults", "timeout", TIMEOUT);
    config_default(configuration, "rsc_defaults", "resource-stickiness", "1000");
}
