/* What goes wrong in a failure although the scheduler plans a recovery: fencing that is impossible or likely
 * to fail, nodes that fence each other or reset themselves, and services that run twice because nothing
 * fences. */
#include "analysis/rehearsal/rehearsal_parts.h"

#include <string.h>

#include "lib/common/shell_words.h"
#include "lib/common/xml/xml.h"
#include "pengine/model/pe.h"
#include "stonithd/devices/device.h"

/* Takes text. */
static xmlNode *add_risk(xmlNode *failure, const char *code, char *text, const char *remedy)
{
    xmlNode *risk = xml_add(failure, "risk");

    xml_set(risk, "code", code);
    xml_set(risk, "text", text);
    xml_set(risk, "remedy", remedy);
    g_free(text);
    return risk;
}

/* ---- fencing that fails ---- */

static void add_failed_device(const char *target, const char *id, xmlNode *failure)
{
    g_autofree char *word = shell_word(id);
    g_autofree char *remedy = g_strdup_printf("When the device works again: quorate cleanup %s", word);
    char *text = g_strdup_printf("Fencing %s will probably fail: the device %s has failed, and %s has no "
                                 "other that works",
                                 target, id, target);

    xml_set(add_risk(failure, "device-failed", text, remedy), "node", target);
}

static char *remedy_for(const char *target, const pe_rsc *disabled, bool has_none)
{
    if (disabled != NULL) {
        return shell_command((const char *[]){"quorate", "start", xml_id(disabled->xml), NULL});
    }
    return g_strdup_printf("%s a fence device for %s that the other nodes may use",
                           has_none ? "Configure" : "Correct that, or configure", target);
}

static void add_cannot_fence(const rehearsal_t *r, const char *target, const fence_answer_t *answer,
                             xmlNode *failure)
{
    const pe_rsc *disabled = fence_disabled_device(r->fencing, target);
    bool has_none = answer->outcome == FENCE_NO_DEVICE && disabled == NULL;
    g_autofree char *why = has_none ? g_strdup("") : g_strdup_printf(" (%s)", answer->why_not);
    g_autofree char *remedy = remedy_for(target, disabled, has_none);
    char *text = g_strdup_printf("%s cannot be fenced%s: once it is lost, nothing is started or recovered "
                                 "any more",
                                 target, why);

    xml_set(add_risk(failure, "cannot-fence", text, remedy), "node", target);
}

static void add_assumptions(const char *target, const fence_answer_t *answer, xmlNode *failure)
{
    for (guint i = 0; i < answer->unlisted->len; i++) {
        const device_t *device = answer->unlisted->pdata[i];

        xml_setf(xml_add(failure, "assumption"), "text", "Fence device %s can fence every node (%s)",
                 device->id,
                 device->targets->len == 0 ? "its configuration names none" : "only its agent knows");
    }
    if (answer->assumes_sbd) {
        xml_setf(xml_add(failure, "assumption"), "text", "sbd runs on %s, which has not recorded that",
                 target);
    }
}

static void check_fencing(const rehearsal_t *r, const struct rehearsal_failure *what, const pe_node *n,
                          xmlNode *failure)
{
    struct fence_request request = {
        .target = n->name, .lost = (const char *const *)what->nodes, .n_lost = what->n_nodes};
    const fence_answer_t *answer = fence_ask(r->fencing, &request);

    if (answer->is_fenced) {
        request.agents = AGENTS_AS_RECORDED;
        answer = fence_ask(r->fencing, &request);
    }
    if (answer->is_fenced) {
        add_assumptions(n->name, answer, failure);
    } else if (answer->outcome == FENCE_DEVICE_FAILED) {
        add_failed_device(n->name, answer->failed->id, failure);
    } else {
        add_cannot_fence(r, n->name, answer, failure);
    }
}

/* ---- both sides go on ---- */

static bool both_go_on(const rehearsal_t *r, const struct rehearsal_failure *what)
{
    return r->present->no_quorum_policy == QUORUM_IGNORE || quorum_on_both_sides(r, what);
}

/* Seconds until the target is switched off. -1: there is no race for it, since the delay is random, or no
 * device cuts its power. */
static int64_t fixed_delay(const rehearsal_t *r, const pe_node *target)
{
    const GPtrArray *devices = fence_ask_if_lost(r->fencing, target->name, AGENTS_WORK)->devices;
    const device_t *device = devices->len > 0 ? devices->pdata[0] : NULL;

    if (device == NULL || device->automatic_unfencing) {
        return -1;
    }
    const struct fence_delay delay = device_whole_delay(device, target->name);

    return delay.most_s > delay.least_s ? -1 : delay.most_s;
}

static bool would_race(const rehearsal_t *r, const pe_node *one, const pe_node *other)
{
    int64_t delay = fixed_delay(r, one);

    if (r->present->priority_fencing_delay > 0 && one->priority != other->priority) {
        return false;
    }
    return delay >= 0 && delay == fixed_delay(r, other);
}

static void check_race(const rehearsal_t *r, const struct rehearsal_failure *what, xmlNode *failure)
{
    for (size_t i = 0; i < what->n_nodes; i++) {
        const pe_node *lost = pe_node_by_name(r->present, what->nodes[i]);

        for (guint k = 0; lost->type == PE_MEMBER && k < r->nodes->len; k++) {
            const pe_node *other = r->nodes->pdata[k];

            if (other->type == PE_MEMBER && !failure_loses(what, other->name) && would_race(r, lost, other)) {
                add_risk(failure, "fence-race",
                         g_strdup_printf("%s and %s may switch each other off: both go on, and neither is "
                                         "fenced later than the other",
                                         lost->name, other->name),
                         "Set pcmk_delay_base for one of them, or priority-fencing-delay together with a "
                         "priority for the main resource");
                return;
            }
        }
    }
}

static size_t members_lost(const rehearsal_t *r, const struct rehearsal_failure *what)
{
    size_t members = 0;

    for (size_t i = 0; i < what->n_nodes; i++) {
        members += pe_node_by_name(r->present, what->nodes[i])->type == PE_MEMBER;
    }
    return members;
}

bool risk_of_reset(const rehearsal_t *r, const struct rehearsal_failure *what, enum votes_outcome votes,
                   xmlNode *failure)
{
    size_t members = members_lost(r, what);
    const char *why = sbd_resets_remaining(r->sbd, quorum_has_two_node(r), votes != VOTES_LOST);

    /* sbd leaves a node alone that has never had quorum */
    if (why == NULL || members == 0 || members == r->online || !r->present->quorum) {
        return false;
    }
    add_risk(failure, "sbd-reset", g_strdup_printf("No node remains: %s", why), SBD_RESET_REMEDY);
    return true;
}

void risks_of_fencing(const rehearsal_t *r, const struct rehearsal_failure *what, xmlNode *failure)
{
    size_t members = members_lost(r, what);

    /* where no node is left, none would fence */
    for (size_t i = 0; r->present->stonith_enabled && members < r->online && i < what->n_nodes; i++) {
        const pe_node *n = pe_node_by_name(r->present, what->nodes[i]);

        if (n->type == PE_MEMBER || (pe_is_remote(n) && n->running.n > 0)) {
            check_fencing(r, what, n, failure);
        }
    }
    if (!what->split || members == 0 || !both_go_on(r, what)) {
        return;
    }
    if (r->present->stonith_enabled) {
        check_race(r, what, failure);
    } else if (!rehearsal_two_equals(r)) {
        /* of two equals both sides are played, and name their services */
        add_risk(failure, "split-brain",
                 g_strdup("Each side would start all services that may run there, since no-quorum-policy is "
                          "ignore and nothing fences"),
                 NULL);
    }
}

/* ---- services that run twice ---- */

/* Instances of an anonymous clone are meant to run in many places, unless they are promoted. */
static bool is_single(const pe_rsc *service, const struct place *place)
{
    return service->variant <= PE_GROUP || place->role == ROLE_PROMOTED ||
           (service->variant == PE_CLONE && service->unique);
}

static bool has_place(const struct places *places, const struct place *place)
{
    for (guint i = 0; i < places->v->len; i++) {
        const struct place *known = &g_array_index(places->v, struct place, i);

        if (known->node == place->node && known->role == place->role) {
            return true;
        }
    }
    return false;
}

/* A place of these that the others lack, on a lost node or on one that remains; or NULL. */
static const struct place *only_in(const struct places *these, const struct places *others,
                                   const pe_rsc *service, const struct rehearsal_failure *what, bool lost)
{
    for (guint i = 0; i < these->v->len; i++) {
        const struct place *place = &g_array_index(these->v, struct place, i);

        if (is_single(service, place) && failure_loses(what, place->node) == lost &&
            !has_place(others, place)) {
            return place;
        }
    }
    return NULL;
}

static const pe_rsc *file_system_of(const pe_rsc *r)
{
    const pe_rsc *found = r->variant == PE_PRIMITIVE && g_strcmp0(r->type, "Filesystem") == 0 ? r : NULL;

    for (uint32_t i = 0; found == NULL && r->variant == PE_GROUP && i < r->children.n; i++) {
        found = file_system_of(r->children.v[i]);
    }
    return found;
}

void risk_of_running_twice(const rehearsal_t *r, const struct rehearsal_failure *what, guint number,
                           const struct places *after, xmlNode *failure)
{
    const pe_rsc *service = r->services->pdata[number], *mount = file_system_of(service);
    const struct place *old, *new;
    GString *text;

    if (!what->split || r->present->stonith_enabled) {
        return;
    }
    old = only_in(&r->places[number], after, service, what, true);
    new = only_in(after, &r->places[number], service, what, false);
    if (old == NULL || new == NULL) {
        return;
    }
    text = g_string_new(NULL);
    g_string_printf(text, "%s would %s on both %s and %s", service->id,
                    old->role == ROLE_PROMOTED ? "be promoted" : "run", old->node, new->node);
    if (!both_go_on(r, what) && r->present->no_quorum_policy != QUORUM_FREEZE) {
        g_string_append_printf(text, " until %s has stopped it", old->node);
    }
    if (mount != NULL) {
        g_string_append_printf(text, ", and %s be mounted twice", mount->id);
    }
    g_string_append(text, ", since nothing fences");
    xml_set(add_risk(failure, "runs-twice", g_string_free(text, FALSE),
                     "Configure a fence device, then: crm_attribute -n stonith-enabled -v true"),
            "service", service->id);
}
