/* Which services must run. The scheduler is not asked: a healthy node can run a service unless the
 * administrator or a failed start or stop has forbidden that. */
#include "lib/common/text.h"
#include "tests/sim/cluster/unattended/unattended.h"

static const char *const singles[] = {"single1", "single2", "single3", "single4"};

static bool has_pair(const xmlNode *parent, const char *name, const char *value)
{
    xml_foreach(child, parent, NULL) {
        bool matches = same_text(xml_get(child, "name"), name) && same_text(xml_get(child, "value"), value);

        if (matches || has_pair(child, name, value)) {
            return true;
        }
    }
    return false;
}

static bool may_run_on(struct host *h, const char *name)
{
    const xmlNode *cib = based_cib(h), *configuration = xml_first(cib, "configuration");
    const xmlNode *node = xml_find(xml_first(configuration, "nodes"), "node", "id", h->uuid);
    const xmlNode *rsc = xml_find(xml_first(configuration, "resources"), "primitive", "id", name);
    const xmlNode *state = xml_find(xml_first(cib, "status"), "node_state", "id", h->uuid);
    g_autofree char *failed_starts = g_strdup_printf("fail-count-%s#start_0", name);
    g_autofree char *failed_stops = g_strdup_printf("fail-count-%s#stop_0", name);
    const xmlNode *attributes = xml_first(state, "transient_attributes");

    return h->lasting == NO_LASTING_FAULT && !has_pair(node, "standby", "on") &&
           !has_pair(rsc, "target-role", "Stopped") && !has_pair(attributes, failed_starts, "INFINITY") &&
           !has_pair(attributes, failed_stops, "INFINITY");
}

/* A copy on a faulty node counts while that node belongs to the majority. */
static bool is_in_state(struct host *h, const char *name, enum service_state state)
{
    const struct service *service = service_find(h, name);

    return service != NULL && service->state == state && (host_is_remote(h) || host_quorate(h));
}

static bool is_anywhere(struct world *c, const char *name, enum service_state state)
{
    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        if (is_in_state(&c->host[i], name, state)) {
            return true;
        }
    }
    return false;
}

static bool runs_on(struct host *h, const char *name)
{
    return is_in_state(h, name, SERVICE_STARTED) || is_in_state(h, name, SERVICE_PROMOTED);
}

static bool lacks_single(struct host *h, const char *name)
{
    return !is_anywhere(h->cluster, name, SERVICE_STARTED) && may_run_on(h, name);
}

static bool lacks_instance(struct host *h, const char *name)
{
    return !runs_on(h, name) && may_run_on(h, name);
}

static bool lacks_group(struct host *h)
{
    const struct plan *p = &h->cluster->plan;
    bool is_ordered = !p->ordering || is_anywhere(h->cluster, "single1", SERVICE_STARTED);
    bool is_colocated = !p->ordering || !p->promotable || is_in_state(h, "db", SERVICE_PROMOTED);

    return is_ordered && is_colocated && may_run_on(h, "ip") &&
           (lacks_single(h, "ip") || lacks_single(h, "server"));
}

/* A node takes one replica. */
static bool lacks_replica(struct host *h)
{
    return !runs_on(h, "box-docker-0") && !runs_on(h, "box-docker-1") &&
           ((lacks_single(h, "box-docker-0") && may_run_on(h, "box-0")) ||
            (lacks_single(h, "box-docker-1") && may_run_on(h, "box-1")));
}

static const char *missing_for(struct host *h)
{
    const struct plan *p = &h->cluster->plan;
    const struct {
        const char *name;
        bool is_missing;
    } others[] = {
        {"the group", p->group && lacks_group(h)},
        {"an instance of store", p->clone && lacks_instance(h, "store")},
        {"an instance of db", p->promotable && lacks_instance(h, "db")},
        {"the promoted db",
         p->promotable && !is_anywhere(h->cluster, "db", SERVICE_PROMOTED) && may_run_on(h, "db")},
        {"vm", p->guest && lacks_single(h, "vm") && may_run_on(h, GUEST_NAME)},
        {"a replica of box", p->bundle && lacks_replica(h)},
    };

    assert(p->singles <= G_N_ELEMENTS(singles));
    for (unsigned i = 0; i < p->singles; i++) {
        if (lacks_single(h, singles[i])) {
            return singles[i];
        }
    }
    for (size_t i = 0; i < G_N_ELEMENTS(others); i++) {
        if (others[i].is_missing) {
            return others[i].name;
        }
    }
    return NULL;
}

const char *services_missing(struct world *c)
{
    const char *missing = NULL;

    for (unsigned i = 0; i < c->n && missing == NULL; i++) {
        missing = missing_for(&c->host[i]);
    }
    return missing;
}

void services_kill_one(struct world *c)
{
    static const char *const names[] = {"single1", "single2", "ip", "server", "store", "db", "vm"};
    uint64_t places = c->n * G_N_ELEMENTS(names), first = draw_below(c, STREAM_FAULTS, places);

    for (uint64_t i = first; i < first + places; i++) {
        struct host *h = &c->host[i % c->n];
        const char *name = names[i % places / c->n];

        if (h->lasting == NO_LASTING_FAULT && runs_on(h, name) && service_find(h, name)->agent == NULL) {
            service_die(h, name);
            return;
        }
    }
}
