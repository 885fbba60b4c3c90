/* Is the rehearsal right? A cluster that an administrator worked on comes to rest; what would become of its
 * services without one of its hosts is rehearsed; then that host loses its power, and they must be there. */
#include "tests/sim/cluster/rehearsals.h"

#include <string.h>
#include "analysis/rehearsal/rehearsal.h"

#define ACTS_MAX 12u
#define NOTICED_S 30u
#define QUIET_S 60u
#define REST_LIMIT_S 1500u

/* Until what just happened was noticed, which takes the ring its token and consensus timeouts, and the
 * scheduler has had nothing to do for a minute. */
static bool wait_for_quiet(struct world *c)
{
    uint64_t end = c->sim->now + REST_LIMIT_S * SIM_SECOND;
    uint64_t ring_ms = (uint64_t)c->sim->config.token + c->sim->config.consensus;

    cluster_advance(c, NOTICED_S * SIM_SECOND + ring_ms * (SIM_SECOND / 1000));
    do {
        cluster_advance(c, 5 * SIM_SECOND);
        if (!c->sim->failed && c->sim->now - c->last_scheduler_run > QUIET_S * SIM_SECOND) {
            return true;
        }
    } while (!c->sim->failed && c->sim->now < end);
    if (!c->sim->failed) {
        cluster_fail(c, NULL, "the scheduler never stopped");
    }
    return false;
}

static struct host *dc_of(struct world *c)
{
    for (unsigned i = 0; i < c->n; i++) {
        crmd_t *core = c->host[i].power ? controld_core(&c->host[i]) : NULL;

        if (core != NULL && crmd_is_dc(core)) {
            return &c->host[i];
        }
    }
    return NULL;
}

static void work_on_it(struct world *c)
{
    unsigned acts = (unsigned)sim_below(c->sim, ACTS_MAX);

    for (unsigned i = 0; i < acts; i++) {
        admin_act(c);
        cluster_advance(c, sim_below(c->sim, 20 * SIM_SECOND));
    }
    if (c->n > 2 && sim_chance(c->sim, 25)) {
        host_power_off(&c->host[sim_below(c->sim, c->n)], "power fails, and stays away");
    }
}

/* ---- where services are ---- */

/* The best state of any of its resources on that host. */
static enum service_state state_on(struct host *h, const xmlNode *resource)
{
    enum service_state best = SERVICE_STOPPED;

    if (xml_is(resource, "primitive")) {
        const struct service *service = h->power ? service_find(h, xml_id(resource)) : NULL;

        return service != NULL && (service->state == SERVICE_STARTED || service->state == SERVICE_PROMOTED)
                   ? service->state
                   : SERVICE_STOPPED;
    }
    xml_foreach(child, resource, NULL) {
        enum service_state state = state_on(h, child);

        best = MAX(best, state);
    }
    return best;
}

static void add(GString *text, const struct host *h, bool promoted)
{
    g_string_append_printf(text, " %s%s", h->name, promoted ? "*" : "");
}

/* A bundle is where its replicas' containers are. */
static enum service_state state_inside(struct world *c, const struct host *h, const xmlNode *bundle)
{
    for (unsigned i = c->n; i < c->n + c->remotes; i++) {
        if (guest_carrier(&c->host[i]) == h && state_on(&c->host[i], bundle) != SERVICE_STOPPED) {
            return SERVICE_STARTED;
        }
    }
    return SERVICE_STOPPED;
}

static enum service_state state_for(struct world *c, struct host *h, const xmlNode *resource)
{
    return xml_is(resource, "bundle") ? state_inside(c, h, resource) : state_on(h, resource);
}

/* What runs on a remote node without a connection is beyond the cluster, and so beyond the analysis. */
static bool is_compared(struct host *h)
{
    return !host_is_remote(h) || (!host_is_guest(h) && remote_router(h) != NULL);
}

static char *really(struct world *c, const xmlNode *resource)
{
    GString *text = g_string_new(NULL);

    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        struct host *h = &c->host[i];
        enum service_state state = state_for(c, h, resource);

        if (state != SERVICE_STOPPED && is_compared(h)) {
            add(text, &c->host[i], state == SERVICE_PROMOTED);
        }
    }
    return g_string_free(text, FALSE);
}

static char *rehearsed(struct world *c, const xmlNode *service)
{
    GString *text = g_string_new(NULL);

    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        const xmlNode *place = xml_find(service, "place", "node", c->host[i].name);

        if (place != NULL && is_compared(&c->host[i])) {
            add(text, &c->host[i], strcmp(xml_get(place, "role"), "Promoted") == 0);
        }
    }
    return g_string_free(text, FALSE);
}

static unsigned occurrences(const char *text, char sign)
{
    unsigned n = 0;

    for (; *text != '\0'; text++) {
        n += *text == sign;
    }
    return n;
}

/* A connection that is made again interrupts the transition, at a moment that nobody can foresee. The moves
 * that have begun by then decide where services without stickiness end. */
static bool holds_connection(struct world *c, const struct host *h)
{
    for (unsigned i = c->n; i < c->n + c->remotes; i++) {
        if (remote_router(&c->host[i]) == h) {
            return true;
        }
    }
    return false;
}

/* The texts leave out the guest nodes. How many more instances those have than was foreseen. */
static int surplus_on_guests(struct world *c, const xmlNode *resource, const xmlNode *service)
{
    int surplus = 0;

    for (unsigned i = c->n; i < c->n + c->remotes; i++) {
        struct host *h = &c->host[i];

        if (host_is_guest(h) && !guest_is_container(h)) {
            surplus += state_for(c, h, resource) != SERVICE_STOPPED;
            surplus -= xml_find(service, "place", "node", h->name) != NULL;
        }
    }
    return surplus;
}

/* anywhere: only the numbers of instances, and of promoted ones, have to agree. */
static bool compare(struct world *c, const xmlNode *cib, const xmlNode *report, const xmlNode *failure,
                    bool anywhere)
{
    const xmlNode *resources = xml_first(xml_first(cib, "configuration"), "resources");

    xml_foreach(service, report, "service") {
        const xmlNode *fate = failure != NULL ? xml_find(failure, "service", "id", xml_id(service)) : NULL;
        char *told = rehearsed(c, fate != NULL ? fate : service);
        const xmlNode *resource = xml_find(resources, NULL, "id", xml_id(service));
        char *is = really(c, resource);
        int surplus = surplus_on_guests(c, resource, fate != NULL ? fate : service);
        bool as_many = (int)occurrences(told, ' ') == (int)occurrences(is, ' ') + surplus
                       && occurrences(told, '*') == occurrences(is, '*');

        if (strcmp(told, is) != 0 && !(anywhere && as_many)) {
            cluster_fail(c, NULL, "%s: %s runs on [%s ], not on [%s ]",
                         failure != NULL ? "rehearsed" : "before", xml_id(service), is, told);
        }
        g_free(told);
        g_free(is);
    }
    return !c->sim->failed;
}

/* ---- the run ---- */

static struct host *victim(struct world *c)
{
    struct host *h;

    do {
        h = &c->host[sim_below(c->sim, c->n)];
    } while (!h->power);
    return h;
}

static bool leaves_places_open(const xmlNode *failure)
{
    return xml_find(failure, "assumption", "text", REHEARSAL_OPEN_PLACES) != NULL;
}

bool rehearsal_is_right(struct world *c, struct host *h)
{
    struct host *dc = dc_of(c);
    XML_AUTO xmlNode *cib = xml_copy(based_cib(dc));
    struct rehearsal_input input = {.cib = cib, .now = {.epoch = host_wall(dc)}};
    struct rehearsal_failure failure = {.nodes = (const char *[]){h->name}, .n_nodes = 1};
    rehearsal_t *r = rehearsal_new(&input);
    XML_AUTO xmlNode *report = rehearsal_report(r), *fate = NULL;

    if (rehearsal_find_node(r, h->name) == NULL) {
        cluster_fail(c, h, "the rehearsal does not know the node");
    } else if (compare(c, cib, report, NULL, false)) {
        bool interrupted = holds_connection(c, h);

        fate = rehearse(r, &failure);
        host_power_off(h, "power fails, as it was rehearsed");
        if (wait_for_quiet(c)) {
            compare(c, cib, report, fate, interrupted && leaves_places_open(fate));
        }
    }
    rehearsal_free(r);
    return !c->sim->failed;
}

bool rehearsal_foresees(struct world *c, struct host *lost, const char *resource)
{
    XML_AUTO xmlNode *cib = xml_copy(based_cib(dc_of(c)));
    struct rehearsal_input input = {.cib = cib, .now = {.epoch = host_wall(dc_of(c))}};
    struct rehearsal_failure failure = {.nodes = (const char *[]){lost->name}, .n_nodes = 1};
    rehearsal_t *r = rehearsal_new(&input);
    XML_AUTO xmlNode *report = rehearsal_report(r), *outcome = rehearse(r, &failure);
    const xmlNode *fate = xml_find(outcome, "service", "id", resource);
    const xmlNode *resources = xml_first(xml_first(cib, "configuration"), "resources");
    g_autofree char *told = rehearsed(c, fate != NULL ? fate : xml_find(report, "service", "id", resource));
    g_autofree char *is = NULL;

    rehearsal_free(r);
    host_power_off(lost, "power fails, as it was rehearsed");
    wait_for_quiet(c);
    is = really(c, xml_find(resources, NULL, "id", resource));
    return strcmp(told, is) == 0;
}

bool rehearsal_run(struct world *c)
{
    plan_pick(c);
    c->plan.stays_off = true;
    c->plan.early = c->plan.newcomer = false;
    c->plan.device = false;             /* the CIB does not tell of its vote */
    c->plan.snipe = 0;
    if (!cluster_start(c)) {
        return false;
    }
    work_on_it(c);
    if (!wait_for_quiet(c)) {
        return false;
    }
    return dc_of(c) == NULL || rehearsal_is_right(c, victim(c));
}
