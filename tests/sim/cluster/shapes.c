/* A resource that the administrator renames, groups, ungroups, clones and unclones while it runs. Each name
 * that an executor has for it is a service of its own. */
#include "tests/sim/cluster/shapes.h"

#include "lib/common/text.h"
#include "tests/sim/cluster/truth.h"

#define STREAM STREAM_ADMIN

#define SEEDS_PERCENT 25u
#define PAUSE_MAX_US (30 * SIM_SECOND)

static const unsigned instances[CLONINGS] = {[NOT_CLONED] = 1, [ANONYMOUS] = 2, [UNIQUE] = 3};

/* Out of a stream of its own, so that the other seeds keep their course. */
void plan_pick_shapes(struct world *c)
{
    struct sim *s = c->sim;
    uint64_t others = s->rng;

    s->rng = s->seed * 0x9e3779b97f4a7c15ull + 23;
    c->plan.shapes = sim_chance(s, SEEDS_PERCENT);
    s->rng = others;
}

/* ---- the configuration ---- */

static xmlNode *add_with_id(xmlNode *parent, const char *element, const char *id)
{
    xmlNode *xml = xml_add(parent, element);

    xml_set(xml, "id", id);
    return xml;
}

static void add_meta(xmlNode *set, const char *name, unsigned value)
{
    xmlNode *pair = xml_add(set, "nvpair");

    xml_setf(pair, "id", "app-%s", name);
    xml_set(pair, "name", name);
    xml_set_int(pair, "value", value);
}

void shape_add(xmlNode *resources, struct shape shape)
{
    xmlNode *xml = resources;

    if (shape.cloning != NOT_CLONED) {
        xmlNode *meta;

        xml = add_with_id(xml, "clone", "app-clone");
        meta = add_with_id(xml, "meta_attributes", "app-meta");
        add_meta(meta, "globally-unique", shape.cloning == UNIQUE);
        add_meta(meta, "clone-max", instances[shape.cloning]);
        add_meta(meta, "clone-node-max", shape.cloning == UNIQUE ? 2 : 1);
    }
    if (shape.grouped) {
        xml = add_with_id(xml, "group", "app-group");
    }
    xml = add_with_id(xml, "primitive", shape.renamed ? "app-new" : "app");
    xml_set(xml, "class", "ocf");
    xml_set(xml, "provider", "pacemaker");
    xml_set(xml, "type", "Dummy");
    xml = add_with_id(xml_add(xml, "operations"), "op", "app-monitor");
    xml_set(xml, "name", "monitor");
    xml_set(xml, "interval", "10s");
}

static xmlNode *resources_of(struct host *h)
{
    return xml_first(xml_first(based_cib(h), "configuration"), "resources");
}

static xmlNode *top_in(const xmlNode *resources)
{
    xml_foreach(rsc, resources, NULL) {
        if (g_str_has_prefix(xml_id(rsc), SHAPE_PREFIX)) {
            return rsc;
        }
    }
    return NULL;
}

static struct shape shape_of(const xmlNode *xml)
{
    struct shape shape = {0};

    if (xml_is(xml, "clone")) {
        const xmlNode *pair =
            xml_find(xml_first(xml, "meta_attributes"), "nvpair", "name", "globally-unique");

        shape.cloning = xml_get_true(pair, "value") ? UNIQUE : ANONYMOUS;
        xml = xml->last;
    }
    shape.grouped = xml_is(xml, "group");
    shape.renamed = !same_text(xml_id(shape.grouped ? xml->last : xml), "app");
    return shape;
}

/* ---- the administrator ---- */

static bool changes_names(const xmlNode *top, struct shape shape)
{
    if (top == NULL) {
        return false;
    }
    const struct shape old = shape_of(top);

    return old.renamed != shape.renamed || (old.cloning == UNIQUE) != (shape.cloning == UNIQUE);
}

void admin_reshape(struct host *h, struct shape shape)
{
    static const char *const words[CLONINGS] = {"not cloned", "an anonymous clone", "a unique clone"};
    xmlNode *resources XML_AUTO = xml_copy(resources_of(h));

    note(h, "administrator: %s is %s and %s", shape.renamed ? "app-new" : "app",
         shape.grouped ? "in a group" : "in no group", words[shape.cloning]);
    if (changes_names(top_in(resources), shape)) {
        truth_mishap(h, MISHAP_RENAMED);
    }
    xml_free(top_in(resources));
    shape_add(resources, shape);
    admin_replace(h, "resources", resources);
}

static void change_one_thing(struct host *h)
{
    struct world *c = h->cluster;
    struct shape shape = shape_of(top_in(resources_of(h)));
    uint64_t dice = draw_below(c, STREAM, 4);

    if (dice == 0) {
        shape.renamed = !shape.renamed;
    } else if (dice == 1) {
        shape.grouped = !shape.grouped;
    } else {
        shape.cloning = (enum cloning)((shape.cloning + 1 + draw_below(c, STREAM, CLONINGS - 1)) % CLONINGS);
    }
    admin_reshape(h, shape);
}

static void next_change(void *owner, void *data)
{
    struct world *c = owner;
    struct host *h;

    if (!c->chaos) {
        return;
    }
    h = &c->host[draw_below(c, STREAM, c->n)];
    if (admin_can_work(h) && top_in(resources_of(h)) != NULL) {
        bool refreshes = draw_chance(c, STREAM, 40);

        change_one_thing(h);
        for (unsigned i = 0; refreshes && i < c->n; i++) {
            admin_refresh_some(h, c->host[i].name, SHAPE_PREFIX);
        }
    }
    world_task(c, draw_below(c, STREAM, PAUSE_MAX_US), next_change, NULL, NULL);
}

void shapes_start_changes(struct world *c)
{
    if (c->plan.shapes) {
        world_task(c, 0, next_change, NULL, NULL);
    }
}

/* ---- what must hold ---- */

bool shape_is_forgotten(const struct host *h, const char *service)
{
    return g_str_has_prefix(service, SHAPE_PREFIX) && !execd_monitors(h, service);
}

const char *shapes_at_rest(struct world *c)
{
    static char complaint[100];
    unsigned running = 0, wanted;

    if (!c->plan.shapes) {
        return NULL;
    }
    for (unsigned i = 0; i < c->n; i++) {
        GHashTableIter iter;
        gpointer name, service;

        g_hash_table_iter_init(&iter, c->host[i].services);
        while (g_hash_table_iter_next(&iter, &name, &service)) {
            running += g_str_has_prefix(name, SHAPE_PREFIX) && service_active(service) &&
                       !shape_is_forgotten(&c->host[i], name);
        }
    }
    wanted = instances[shape_of(top_in(resources_of(&c->host[0]))).cloning];
    snprintf(complaint, sizeof complaint, "%u instances of app run, not %u", running, wanted);
    return running == wanted ? NULL : complaint;
}
