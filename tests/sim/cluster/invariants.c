/* What must hold: some of it after every step, some every second, some at rest. */
#include "tests/sim/cluster/cluster.h"

#include <stdarg.h>
#include "cib/document/version.h"
#include "lib/common/text.h"
#include "tests/sim/cluster/by_hand.h"
#include "tests/sim/cluster/claims.h"
#include "tests/sim/cluster/controld.h"
#include "tests/sim/cluster/excuses.h"
#include "tests/sim/cluster/fencing.h"
#include "tests/sim/cluster/idle.h"
#include "tests/sim/cluster/pauses.h"
#include "tests/sim/cluster/pending/pending.h"
#include "tests/sim/cluster/shapes.h"

#define INQUORATE_LIMIT_US (400 * SIM_SECOND)
#define TWO_DCS_LIMIT_US (90 * SIM_SECOND)
#define QUIET_US (60 * SIM_SECOND)

/* ---- services ---- */

static bool exclusive(const char *name)
{
    return strncmp(name, "single", 6) == 0 || strcmp(name, "ip") == 0 || strcmp(name, "server") == 0
           || strcmp(name, "extra") == 0 || strcmp(name, "vm") == 0 || strncmp(name, "box-docker", 10) == 0
           || g_str_has_prefix(name, ADOPTED_PREFIX);
}

/* The host where a service is believed to run, or really does; NULL = nowhere. */
static struct host *runs_on(struct world *c, const char *name, const struct host *but)
{
    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        struct host *h = &c->host[i];
        const struct service *service = h->power && h != but ? service_find(h, name) : NULL;

        if (service_active(service) || (service != NULL && (service->died || service->half_received))) {
            return h;
        }
    }
    return NULL;
}

/* The guest has outlasted the status, and nobody connects to it while its host is in maintenance. */
static bool is_unmet_guest_in_maintenance(struct host *h, struct host *guest)
{
    struct world *c = h->cluster;
    const xmlNode *cib = based_cib(host_is_remote(h) && remote_router(h) != NULL ? remote_router(h) : h);

    if (cib == NULL || !host_is_guest(guest) || guest_carrier(guest) == NULL ||
        c->status_lost_at <= guest->powered_at || remote_router(guest) != NULL) {
        return false;
    }
    g_autofree char *query = g_strdup_printf(
        "/cib[not(status/node_state[@uname='%s']/lrm)]//node[@uname='%s']//nvpair[@name='maintenance']"
        "[@value='true']",
        guest->name, guest_carrier(guest)->name);
    xpath_result_t *found = xpath_eval((xmlNode *)cib, query, NULL);
    bool is_so = xpath_count(found) > 0;

    xpath_free(found);
    return is_so;
}

static const struct known_fault *cause_of_copy(struct host *h, struct host *other, const struct service *copy)
{
    if (copy->was_overlooked) {
        return KNOWN("former-values");
    }
    if (same_text(other->unheard_arrival, copy->name)) {
        return KNOWN("migration-unheard");
    }
    return is_unmet_guest_in_maintenance(h, other) ? KNOWN("guest-unmet-in-maintenance") : NULL;
}

static void check_exclusive(struct host *h, const struct service *service)
{
    struct world *c = h->cluster;

    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        struct host *other = &c->host[i];
        const struct service *copy = service_find(other, service->name);

        if (other != h && other->power && service_active(copy)) {
            fail_unless_known(c, cause_of_copy(h, other, copy), h, "%s starts while it is %s on %s",
                              service->name, service_state_name(copy->state), other->name);
        }
    }
}

static void check_promoted(struct host *h, const struct service *service)
{
    struct world *c = h->cluster;

    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        const struct service *other = c->host[i].power ? service_find(&c->host[i], service->name) : NULL;

        if (&c->host[i] != h && other != NULL && other->state == SERVICE_PROMOTED) {
            cluster_fail(c, h, "%s is promoted while it is promoted on %s", service->name, c->host[i].name);
        }
    }
}

static bool lost_lately(struct world *c)
{
    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        if (c->host[i].lost_power_at > 0 && c->sim->now - c->host[i].lost_power_at < 120 * SIM_SECOND) {
            return true;
        }
    }
    return false;
}

/* By this host's CIB the resource runs on the remote node, whose connection is being made again. */
static bool is_behind_new_connection(struct host *h, const char *name)
{
    g_autofree char *path = g_strdup_printf(
        "//status[.//lrm_rsc_op[@operation_key='" REMOTE_NAME "_start_0'][@op-status=-1]]"
        "/node_state[@uname='" REMOTE_NAME "']//lrm_rsc_op[@id='%s_last_0'][@operation!='stop'][@rc-code=0]",
        name);

    if (host_is_remote(h) || based_cib(h) == NULL) {
        return false;
    }
    xpath_result_t *found = xpath_eval((xmlNode *)based_cib(h), path, NULL);
    bool is_behind = xpath_count(found) > 0;

    xpath_free(found);
    return is_behind;
}

/* B never starts before A. But a start that was sent before the ring missed A's host is carried out, and with
 * the slowest agents, daemons and token that takes up to two minutes: so long the check pauses. A start
 * that has waited in a paused daemon is late too. */
static void check_order(struct host *h, const char *first, const char *then)
{
    bool was_held = h->cluster->plan.unattended && h->cluster->sim->now < h->cluster->next_pause_at;

    if (runs_on(h->cluster, first, NULL) != NULL || was_held || lost_lately(h->cluster)) {
        return;
    }
    if (is_behind_new_connection(h, first)) {
        excuse(h->cluster, KNOWN("start-before-reconnection"));
    } else {
        cluster_fail(h->cluster, h, "%s starts although %s runs nowhere", then, first);
    }
}

void invariants_service_changed(struct host *h, const struct service *service, enum service_state old)
{
    const struct plan *plan = &h->cluster->plan;

    if (!h->power) {
        return;
    }
    pauses_check_service(h, service);
    if (old == SERVICE_STOPPED && plan->fencing &&
        (exclusive(service->name) || pending_is_single(service->name))) {
        check_exclusive(h, service);
    }
    if (service->state == SERVICE_PROMOTED && plan->fencing) {
        check_promoted(h, service);
    }
    if (old == SERVICE_STOPPED && strcmp(service->name, "server") == 0) {
        check_order(h, "ip", "server");
    }
    if (old == SERVICE_STOPPED && strcmp(service->name, "ip") == 0 && plan->ordering) {
        check_order(h, "single1", "ip");
    }
}

/* ---- every second ---- */

static const char *running_service(struct host *h)
{
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, h->services);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        if (service_active(value) && !shape_is_forgotten(h, ((struct service *)value)->name)) {
            return ((struct service *)value)->name;
        }
    }
    return NULL;
}

/* The DC of that partition decides nothing, and so stops nothing, while it waits for a fencing or an
 * unfencing. With a long stonith-timeout, an agent that hangs takes longer than INQUORATE_LIMIT_US. */
static bool awaits_slow_fence_agent(const struct host *h)
{
    struct world *c = h->cluster;

    if (!c->fence->long_timeout || c->sim->now >= c->fence->busy_until) {
        return false;
    }
    for (struct host *dc = c->host; dc < c->host + c->n; dc++) {
        bool is_its_dc = controld_core(dc) != NULL && crmd_is_dc(controld_core(dc)) &&
                         dc->node->installed == h->node->installed;

        if (is_its_dc && g_hash_table_size(dc->controld->fence_calls) > 0) {
            return true;
        }
    }
    return false;
}

static void check_quorum(struct host *h)
{
    struct world *c = h->cluster;
    const char *service;

    if (!h->power || !h->node->alive || h->node->quorate || h->node->paused_until > c->sim->now
        || !daemon_of(h, CONTROLD)->running) {
        h->inquorate_since = 0;
        return;
    }
    if (h->inquorate_since == 0 || awaits_slow_fence_agent(h)) {
        h->inquorate_since = c->sim->now;
    }
    service = running_service(h);
    if (service != NULL && strcmp(c->plan.no_quorum_policy, "stop") == 0 && h->stop_failed_at == 0
        && c->sim->now - h->inquorate_since > INQUORATE_LIMIT_US) {
        cluster_fail(c, h, "%s still runs without quorum", service);
    }
}

/* A controller that is paused cannot give up the role. */
static bool is_dc(struct host *h)
{
    return h->power && h->node->alive && controld_core(h) != NULL && crmd_is_dc(controld_core(h))
           && daemon_of(h, CONTROLD)->paused_until == 0;
}

static void check_dcs(struct world *c)
{
    bool two = false;

    for (unsigned i = 0; i < c->n; i++) {
        for (unsigned j = i + 1; j < c->n; j++) {
            two = two || (is_dc(&c->host[i]) && is_dc(&c->host[j])
                          && c->host[i].node->installed == c->host[j].node->installed);
        }
    }
    if (!two) {
        c->two_dcs_since = 0;
    } else if (c->two_dcs_since == 0) {
        c->two_dcs_since = c->sim->now;
    } else if (c->sim->now - c->two_dcs_since > TWO_DCS_LIMIT_US) {
        cluster_fail(c, NULL, "two DCs in one membership");
    }
}

void invariants_tick(struct world *c)
{
    sbd_tick(c);
    for (unsigned i = 0; i < c->n; i++) {
        c->host[i].is_unmet = c->host[i].is_unmet && !admin_can_work(&c->host[i]);
        check_quorum(&c->host[i]);
        idle_check(&c->host[i]);
    }
    check_dcs(c);
}

/* ---- at rest ---- */

static char complaint[300];

static const char *wrong(const char *format, ...) __attribute__((format(printf, 1, 2)));

static const char *wrong(const char *format, ...)
{
    va_list ap;

    va_start(ap, format);
    vsnprintf(complaint, sizeof complaint, format, ap);
    va_end(ap);
    return complaint;
}

static const char *rest_of_daemons(struct world *c)
{
    for (unsigned i = 0; i < c->n; i++) {
        struct host *h = &c->host[i];

        if (!h->power || !h->node->alive || h->launcher == NULL) {
            return wrong("%s is down", h->name);
        }
        if (h->cut_off) {
            return wrong("%s is not unfenced", h->name);
        }
        if (h->node->installed != c->host[0].node->installed) {
            return wrong("%s is in another ring", h->name);
        }
        for (unsigned part = 0; part < PARTS; part++) {
            if (!h->daemon[part].serving) {
                return wrong("%s does not serve on %s", part_name((int)part), h->name);
            }
        }
    }
    return NULL;
}

static const char *rest_of_remote(struct world *c)
{
    for (unsigned i = c->n; i < c->n + c->remotes; i++) {
        if (remote_router(&c->host[i]) == NULL) {
            return wrong("%s is not connected", c->host[i].name);
        }
    }
    return NULL;
}

static const char *rest_of_controllers(struct world *c)
{
    const char *dc = NULL;
    unsigned dcs = 0;

    for (unsigned i = 0; i < c->n; i++) {
        crmd_t *core = controld_core(&c->host[i]);

        if (core == NULL || crmd_dc(core) == NULL || (dc != NULL && strcmp(dc, crmd_dc(core)) != 0)) {
            return wrong("%s follows %s", c->host[i].name,
                         core != NULL && crmd_dc(core) != NULL ? crmd_dc(core) : "nobody");
        }
        dc = crmd_dc(core);
        dcs += crmd_is_dc(core);
        if (strcmp(crmd_state_name(core), crmd_is_dc(core) ? "S_IDLE" : "S_NOT_DC") != 0) {
            return wrong("the controller of %s is in %s", c->host[i].name, crmd_state_name(core));
        }
    }
    return dcs == 1 ? NULL : wrong("there are %u DCs", dcs);
}

/* One that a joining node has reported counts while the result that it will replace stands. The copy of that
 * result as the last failure is never replaced. */
const char *invariants_pending_operation(const xmlNode *cib)
{
    static const char path[] =
        "//lrm_rsc_op[@op-status='-1'][@interval='0'][@operation!='monitor']"
        "|//pending_op[@replaces=../lrm_rsc_op[not(contains(@id,'_last_failure_'))]/@transition-magic"
        " or (@replaces='' and not(@id=../lrm_rsc_op/@id))]";
    xpath_result_t *found = xpath_eval((xmlNode *)(uintptr_t)cib, path, NULL);
    const char *key = xpath_count(found) > 0 ? xml_get(xpath_get(found, 0), "operation_key") : NULL;

    xpath_free(found);
    return key;
}

/* What nobody is doing must not seem to be under way: its resource would be left alone. */
static const char *rest_of_histories(struct world *c)
{
    const char *key = invariants_pending_operation(based_cib(&c->host[0]));

    return key != NULL ? wrong("%s seems to be under way", key) : NULL;
}

static const char *rest_of_cibs(struct world *c)
{
    char *first = cib_digest(based_cib(&c->host[0]), CRM_FEATURE_SET, SPELLING_2_1_5);
    const char *result = NULL;

    for (unsigned i = 1; i < c->n && result == NULL; i++) {
        char *other = cib_digest(based_cib(&c->host[i]), CRM_FEATURE_SET, SPELLING_2_1_5);

        if (strcmp(first, other) != 0) {
            result = wrong("the CIB of %s differs from that of node1", c->host[i].name);
        }
        free(other);
    }
    free(first);
    for (unsigned i = 0; i < c->n && result == NULL; i++) {
        const xmlNode *status = xml_first(based_cib(&c->host[0]), "status");
        const xmlNode *state = xml_find(status, "node_state", "id", c->host[i].uuid);

        if (g_strcmp0(xml_get(state, "join"), "member") != 0
            || g_strcmp0(xml_get(state, "crmd"), "online") != 0) {
            result = wrong("the CIB does not show %s as a member", c->host[i].name);
        }
    }
    return result;
}

const char *attribute_of(struct host *h, const char *name, const char *node, char *value, size_t size)
{
    xmlNode *request = xml_new("attrd_request"), *reply = NULL;

    xml_set(request, "t", "attrd");
    xml_set(request, "task", "query");
    xml_set(request, "attr_name", name);
    g_strlcpy(value, "", size);
    if (attrd_call(h, request, &reply) == 0 && reply != NULL) {
        const xmlNode *entry = xml_find(reply, "node", "attr_host", node);

        g_strlcpy(value, xml_get(entry, "attr_value") != NULL ? xml_get(entry, "attr_value") : "", size);
    }
    xml_free(reply);
    return value;
}

static const char *attribute_in_cib(struct host *h, const char *name, const struct host *node)
{
    const xmlNode *state = xml_find(xml_first(based_cib(h), "status"), "node_state", "id", node->uuid);
    const xmlNode *set = xml_first(xml_first(state, "transient_attributes"), "instance_attributes");
    const char *value = xml_get(xml_find(set, "nvpair", "name", name), "value");

    return value != NULL ? value : "";
}

static const char *rest_of_attributes(struct world *c)
{
    static const char *const names[] = {
        "attribute0", "attribute1", "attribute2", "master-db", "#feature-set",
    };
    char first[100], other[100];

    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        for (unsigned node = 0; node < c->n; node++) {
            attribute_of(&c->host[0], names[i], c->host[node].name, first, sizeof first);
            for (unsigned j = 1; j < c->n; j++) {
                attribute_of(&c->host[j], names[i], c->host[node].name, other, sizeof other);
                if (strcmp(first, other) != 0) {
                    return wrong("%s of %s is '%s' on node1 and '%s' on %s", names[i], c->host[node].name,
                                 first, other, c->host[j].name);
                }
            }
            if (strcmp(first, attribute_in_cib(&c->host[0], names[i], &c->host[node])) != 0) {
                return wrong("%s of %s is '%s' but '%s' in the CIB", names[i], c->host[node].name, first,
                             attribute_in_cib(&c->host[0], names[i], &c->host[node]));
            }
        }
    }
    return NULL;
}

static unsigned count(struct world *c, const char *name, enum service_state state)
{
    unsigned n = 0;

    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        const struct service *service = service_find(&c->host[i], name);

        n += service != NULL && service->state == state;
    }
    return n;
}

/* The nodes that a service runs on, in words. */
static const char *places(struct world *c, const char *name)
{
    static char text[300];
    size_t used = 0;

    text[0] = '\0';
    for (unsigned i = 0; i < c->n + c->remotes && used < sizeof text; i++) {
        const struct service *service = service_find(&c->host[i], name);

        if (service != NULL && service->state == SERVICE_STARTED) {
            used += (size_t)snprintf(text + used, sizeof text - used, " %s", c->host[i].name);
        }
    }
    return used > 0 ? text : " no node";
}

/* A resource that was removed must be stopped, unless the administrator has released it by a cleanup. */
static const struct host *left_over(struct world *c, const char *name)
{
    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        if (service_active(service_find(&c->host[i], name)) && c->host[i].extra_released_at == 0) {
            return &c->host[i];
        }
    }
    return NULL;
}

static bool has_ticket(struct world *c)
{
    const xmlNode *tickets = xml_first(xml_first(based_cib(&c->host[0]), "status"), "tickets");

    return xml_get_true(xml_find(tickets, "ticket_state", "id", "site"), "granted");
}

static const char *rest_of_services(struct world *c)
{
    char name[24];

    if (c->trial != NULL) {
        return pending_services(c);
    }
    for (unsigned i = 0; i < c->plan.singles; i++) {
        bool ticket = i + 1 < c->plan.singles || !c->plan.ticket || has_ticket(c);

        snprintf(name, sizeof name, "single%u", i + 1);
        if (count(c, name, SERVICE_STARTED) != ticket) {
            return wrong("%s runs on%s%s", name, places(c, name), ticket ? "" : " without its ticket");
        }
    }
    for (unsigned i = 0; i < c->adopted; i++) {
        snprintf(name, sizeof name, ADOPTED_PREFIX "%u", i + 1);
        if (count(c, name, SERVICE_STARTED) != 1) {
            return wrong("%s runs on%s", name, places(c, name));
        }
    }
    const struct host *forgetful = left_over(c, "extra");

    if (forgetful != NULL && forgetful->search_was_dropped) {
        excuse(c, KNOWN("deleted-on-moving-remote"));
    } else if (forgetful != NULL) {
        return wrong("the resource that was removed still runs on %s", forgetful->name);
    }
    if (c->plan.guest && count(c, "vm", SERVICE_STARTED) != 1) {
        return wrong("the virtual machine runs on %u nodes", count(c, "vm", SERVICE_STARTED));
    }
    if (c->plan.bundle && count(c, "worker", SERVICE_STARTED) != REPLICAS) {
        return wrong("%u of the bundle's replicas run", count(c, "worker", SERVICE_STARTED));
    }
    if (c->plan.group && (count(c, "ip", SERVICE_STARTED) != 1 || count(c, "server", SERVICE_STARTED) != 1)) {
        return wrong("the group runs on %u nodes", count(c, "server", SERVICE_STARTED));
    }
    if (c->plan.clone && count(c, "store", SERVICE_STARTED) != c->n) {
        return wrong("the clone runs on %u nodes", count(c, "store", SERVICE_STARTED));
    }
    if (c->plan.promotable
        && (count(c, "db", SERVICE_PROMOTED) != 1 || count(c, "db", SERVICE_STARTED) != c->n - 1)) {
        return wrong("the database is promoted on %u nodes, started on %u", count(c, "db", SERVICE_PROMOTED),
                     count(c, "db", SERVICE_STARTED));
    }
    return NULL;
}

/* Whether the service has some monitor, and each that is configured for its role. */
static bool has_its_monitors(struct host *h, const struct service *service)
{
    g_autofree char *path = g_strdup_printf(
        "/cib/configuration//primitive[@id='%.*s']/operations/op[@name='monitor'][%s(@role='Promoted')]",
        (int)strcspn(service->name, ":"), service->name, service->state == SERVICE_PROMOTED ? "" : "not");
    xpath_result_t *found = xpath_eval((xmlNode *)(uintptr_t)based_cib(&h->cluster->host[0]), path, NULL);
    bool has_all = execd_monitors(h, service->name);

    for (size_t i = 0; has_all && i < xpath_count(found); i++) {
        const char *interval = xml_get(xpath_get(found, i), "interval");

        has_all = execd_monitors_every(h, service->name, interval_parse(interval, NULL));
    }
    xpath_free(found);
    return has_all;
}

/* Nobody would notice the end of a service without a monitor. */
static const char *rest_of_monitors(struct world *c)
{
    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        GHashTableIter iter;
        gpointer value;

        g_hash_table_iter_init(&iter, c->host[i].services);
        while (g_hash_table_iter_next(&iter, NULL, &value)) {
            const struct service *service = value;

            if (service_active(service) && strcmp(service->name, "extra") != 0
                && !shape_is_forgotten(&c->host[i], service->name)
                && !has_its_monitors(&c->host[i], service)) {
                return wrong("%s is not monitored on %s", service->name, c->host[i].name);
            }
        }
    }
    return NULL;
}

bool invariants_idle(struct world *c, uint64_t us)
{
    return c->sim->now - c->last_scheduler_run >= us && rest_of_daemons(c) == NULL &&
           rest_of_controllers(c) == NULL;
}

bool invariants_standing(struct world *c)
{
    return invariants_idle(c, QUIET_US) && rest_of_remote(c) == NULL && rest_of_histories(c) == NULL &&
           rest_of_cibs(c) == NULL;
}

const char *invariants_records(struct world *c)
{
    const char *result = rest_of_monitors(c);

    result = result != NULL ? result : rest_of_histories(c);
    return result != NULL ? result : claims_at_rest(c);
}

const char *invariants_rest(struct world *c, bool *moving)
{
    const char *(*const rests[])(struct world *) = {    /* what takes long to find out comes last */
        rest_of_daemons, rest_of_controllers, rest_of_remote, rest_of_services, rest_of_monitors,
        shapes_at_rest, rest_of_attributes, rest_of_histories, claims_at_rest, rest_of_cibs,
        idle_at_rest,
    };

    *moving = c->sim->now - c->last_scheduler_run < QUIET_US;
    if (*moving) {
        return wrong("the scheduler ran a moment ago");
    }
    for (size_t i = 0; i < G_N_ELEMENTS(rests); i++) {
        const char *result = rests[i](c);

        if (result != NULL) {
            return result;
        }
    }
    return NULL;
}
