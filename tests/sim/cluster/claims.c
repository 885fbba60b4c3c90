/* The invariant of claims (doc/design/claims.md): where a service is active or promoted, the DC of the
 * quorate partition has a claim for it, or does not know the state of that node. A run fails when the
 * evidence is lost, whether or not a second start follows. */
#include "tests/sim/cluster/claims.h"

#include "lib/common/config/claim.h"
#include "lib/common/config/node_state.h"
#include "lib/common/op_key.h"
#include "tests/sim/cluster/excuses.h"
#include "tests/sim/cluster/shapes.h"

/* An executor may know the instance of an anonymous clone by the number that it had in a unique one. */
static bool stands_for(const char *claimed, const char *service)
{
    size_t length = rsc_id_length(service);

    return strcmp(claimed, service) == 0 ||
           (strlen(claimed) == length && strncmp(claimed, service, length) == 0);
}

static bool cib_has_claim(const xmlNode *cib, const char *rsc, const char *node, bool promoted)
{
    xml_foreach(claim, claims_of(cib), "claim") {
        if (stands_for(xml_get(claim, "rsc"), rsc) && same_text(xml_get(claim, "node"), node) &&
            !claim_is_released(claim) && (!promoted || claim_is_for_promotion(claim))) {
            return true;
        }
    }
    return false;
}

static bool is_in_ring_of(const struct host *h, const struct host *other)
{
    return node_list_has(&h->node->installed->members, other->node->id);
}

static bool knows_of_arrival(struct host *h, const struct host *target, const char *rsc)
{
    xml_foreach(claim, claims_of(based_cib(h)), "claim") {
        if (stands_for(xml_get(claim, "rsc"), rsc) && same_text(xml_get(claim, "node"), target->name) &&
            xml_get(claim, "from") != NULL && !claim_is_released(claim)) {
            return true;
        }
    }
    return false;
}

void claims_see_migration(struct host *source, struct host *target, const char *rsc)
{
    bool is_own_request =
        !host_is_remote(source) && controld_core(source) != NULL && crmd_is_dc(controld_core(source));

    if (is_own_request && !host_is_remote(target) && is_in_ring_of(source, target) &&
        knows_of_arrival(source, target, rsc)) {
        target->unheard_arrival = g_intern_string(rsc);
    }
}

static void hear_of_arrivals(struct world *c)
{
    for (struct host *h = c->host; h < c->host + c->n; h++) {
        if (h->unheard_arrival == NULL) {
            continue;
        }
        const struct service *service = service_find(h, h->unheard_arrival);
        bool is_there = service != NULL && (service_active(service) || service->half_received);

        if (!is_there || knows_of_arrival(h, h, h->unheard_arrival)) {
            h->unheard_arrival = NULL;
        }
    }
}

/* Not a DC that is paused, or cut off and has yet to notice, nor one whose partition has just met another. */
static bool decides(struct host *h)
{
    struct world *c = h->cluster;
    crmd_t *core = h->power && h->node->alive ? controld_core(h) : NULL;
    bool is_paused = h->node->paused_until > c->sim->now;

    if (core == NULL || is_paused || !crmd_is_dc(core) || !host_quorate(h) ||
        strcmp(crmd_state_name(core), "S_TRANSITION_ENGINE") != 0) {
        return false;
    }
    for (unsigned i = 0; i < c->n; i++) {
        struct host *other = &c->host[i];
        crmd_t *others = controld_core(other);

        if (!other->power || !other->node->alive) {
            continue;
        }
        if (other->node->installed != h->node->installed ? host_quorate(other) || is_in_ring_of(h, other)
                                                         : others && !same_text(crmd_dc(others), h->name)) {
            return false;
        }
    }
    return true;
}

/* The node has to be fenced or probed before anything starts, or the history itself does not say
 * "stopped". */
static bool is_unknown(const xmlNode *cib, const struct host *h, const char *rsc)
{
    const xmlNode *state = xml_find(xml_first(cib, "status"), "node_state", "uname", h->name);
    const xmlNode *history =
        xml_find(xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource", "id", rsc);

    if (!host_is_remote(h) && !node_state_controller_online(state)) {
        return !same_text(xml_get(state, "expected"), "down") || node_state_is_member(state);
    }
    xml_foreach(op, history, "lrm_rsc_op") {
        int rc = xml_int_or(op, "rc-code", OCF_UNKNOWN);

        if (g_str_has_suffix(xml_id(op), "_last_0") &&
            rc == (same_text(xml_get(op, "operation"), "stop") ? OCF_OK : OCF_NOT_RUNNING)) {
            return false;
        }
    }
    return true;
}

/* The resource was removed, and only its executor remembers it. The check at rest sees whether it is stopped.
 */
static bool is_removed_and_forgotten(const xmlNode *cib, const struct host *h, const char *rsc)
{
    const xmlNode *resources = xml_first(xml_first(cib, "configuration"), "resources");

    return same_text(rsc, "extra") && h->history_lost_at != 0 && xml_find(resources, NULL, "id", rsc) == NULL;
}

static const struct known_fault *cause_of_missing_claim(const struct host *h, const struct service *service)
{
    if (service->was_overlooked) {
        return KNOWN("former-values");
    }
    return same_text(h->unheard_arrival, service->name) ? KNOWN("migration-unheard") : NULL;
}

static void check_host(struct host *dc, struct host *h)
{
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, h->services);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct service *service = value;
        bool promoted = service->state == SERVICE_PROMOTED;

        if (service_active(service) && !service->by_hand && !shape_is_forgotten(h, service->name) &&
            !crmd_has_claim(controld_core(dc), service->name, h->name, promoted) &&
            !cib_has_claim(based_cib(dc), service->name, h->name, promoted) &&
            !sbd_records_left(based_cib(dc), h, service->name) &&
            !is_removed_and_forgotten(based_cib(dc), h, service->name) &&
            !is_unknown(based_cib(dc), h, service->name)) {
            fail_unless_known(h->cluster, cause_of_missing_claim(h, service), dc,
                              "%s is %s on %s without a claim", service->name,
                              service_state_name(service->state), h->name);
        }
    }
}

void claims_check(struct world *c, const struct daemon *d)
{
    hear_of_arrivals(c);
    for (unsigned i = 0; i < c->n && c->plan.fencing; i++) {
        if (!decides(&c->host[i]) || !daemon_of(&c->host[i], BASED)->serving) {
            continue;
        }
        for (unsigned k = 0; k < c->n + c->remotes; k++) {
            if (c->host[k].power) {
                check_host(&c->host[i], &c->host[k]);
            }
        }
    }
}

static bool is_watched(const struct host *h, const struct service *service)
{
    return service_active(service) && !shape_is_forgotten(h, service->name);
}

static bool is_true(struct world *c, const xmlNode *claim)
{
    const struct host *h = host_find(c, xml_get(claim, "node"));
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, h->services);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct service *service = value;

        if (stands_for(xml_get(claim, "rsc"), service->name) && is_watched(h, service) &&
            (!claim_is_for_promotion(claim) || service->state == SERVICE_PROMOTED)) {
            return true;
        }
    }
    return false;
}

/* What runs has a claim in the CIB, and nothing else has. */
const char *claims_at_rest(struct world *c)
{
    static char complaint[200];
    const xmlNode *cib = based_cib(&c->host[0]);

    xml_foreach(claim, claims_of(cib), "claim") {
        if (!claim_is_released(claim) && !is_true(c, claim)) {
            snprintf(complaint, sizeof complaint, "a claim for %s on %s is left", xml_get(claim, "rsc"),
                     xml_get(claim, "node"));
            return complaint;
        }
    }
    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        const struct host *h = &c->host[i];
        GHashTableIter iter;
        gpointer value;

        g_hash_table_iter_init(&iter, h->services);
        while (g_hash_table_iter_next(&iter, NULL, &value)) {
            const struct service *service = value;

            if (strcmp(service->name, "extra") != 0 && is_watched(h, service) &&
                !cib_has_claim(cib, service->name, h->name, service->state == SERVICE_PROMOTED)) {
                snprintf(complaint, sizeof complaint, "%s is %s on %s, which its claims do not say",
                         service->name, service_state_name(service->state), h->name);
                return complaint;
            }
        }
    }
    return NULL;
}
