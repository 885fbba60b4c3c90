/* The invariant of claims (doc/claims.md): where a service is active or promoted, the DC of the quorate
 * partition has a claim for it, or does not know the state of that node. A run fails when the evidence is
 * lost, whether or not a second start follows. */
#include "tests/sim/cluster/claims.h"

#include "pacemaker/common/config/claim.h"
#include "pacemaker/common/config/node_state.h"

static bool cib_has_claim(const xmlNode *cib, const char *rsc, const char *node, bool promoted)
{
    xml_foreach(claim, claims_of(cib), "claim") {
        if (same_text(xml_get(claim, "rsc"), rsc) && same_text(xml_get(claim, "node"), node) &&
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

/* Not a DC that is cut off and has yet to notice, nor one whose partition has just met another. */
static bool decides(struct host *h)
{
    struct world *c = h->cluster;
    crmd_t *core = h->power && h->node->alive ? controld_core(h) : NULL;

    if (core == NULL || !crmd_is_dc(core) || !host_quorate(h) ||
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

static void check_host(struct host *dc, struct host *h)
{
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, h->services);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct service *service = value;
        bool promoted = service->state == SERVICE_PROMOTED;

        if (service_active(service) && !crmd_has_claim(controld_core(dc), service->name, h->name, promoted) &&
            !cib_has_claim(based_cib(dc), service->name, h->name, promoted) &&
            !is_unknown(based_cib(dc), h, service->name)) {
            cluster_fail(h->cluster, dc, "%s is %s on %s without a claim", service->name,
                         service_state_name(service->state), h->name);
        }
    }
}

void claims_check(struct world *c, const struct daemon *d)
{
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

/* What runs has a claim in the CIB, and nothing else has. */
const char *claims_at_rest(struct world *c)
{
    static char complaint[200];
    const xmlNode *cib = based_cib(&c->host[0]);

    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        GHashTableIter iter;
        gpointer value;

        g_hash_table_iter_init(&iter, c->host[i].services);
        while (g_hash_table_iter_next(&iter, NULL, &value)) {
            const struct service *service = value;
            bool claimed = cib_has_claim(cib, service->name, c->host[i].name, false);
            bool promoted = cib_has_claim(cib, service->name, c->host[i].name, true);

            if (strcmp(service->name, "extra") != 0 &&
                (claimed != service_active(service) || promoted != (service->state == SERVICE_PROMOTED))) {
                snprintf(complaint, sizeof complaint, "%s is %s on %s, which its claims do not say",
                         service->name, service_state_name(service->state), c->host[i].name);
                return complaint;
            }
        }
    }
    return NULL;
}
