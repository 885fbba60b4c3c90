/* Why a node is not fenced yet, and whether an administrator may confirm that it is off. */
#include "analysis/diagnosis/parts.h"

#include "lib/common/config/node_state.h"

fence_survey_t *survey_of(diagnosis_t *d)
{
    if (d->fencing == NULL) {
        d->fencing = fence_survey_new(d->s);
    }
    return d->fencing;
}

static const fence_answer_t *rehearsed(diagnosis_t *d, const pe_node *n)
{
    return fence_ask(survey_of(d), &(struct fence_request){.target = n->name});
}

static bool may_be_fenced(pe_sched *s, const pe_node *n)
{
    struct pe_hooks hooks = s->hooks;
    bool may;

    s->hooks = (struct pe_hooks){0}; /* the scheduler has logged what there is to log */
    may = pe_can_fence(s, (pe_node *)n);
    s->hooks = hooks;
    return may;
}

static bool can_be_fenced(diagnosis_t *d, const pe_node *n)
{
    return may_be_fenced(d->s, n) && (pe_is_guest(n) || rehearsed(d, n)->is_fenced);
}

struct diagnosis_fencings fencings_of(const diagnosis_t *d, const pe_node *n)
{
    return d->live.fencings != NULL && !pe_is_guest(n) ? d->live.fencings(d->live.arg, n->name)
                                                       : (struct diagnosis_fencings){0};
}

/* ---- the confirmation ---- */

/* A cluster node is a member as long as its corosync is, whatever has become of its Pacemaker. */
static bool is_member(const pe_node *n)
{
    if (n->type == PE_REMOTE) {
        return n->online;
    }
    return node_state_is_member(n->state) || node_state_controller_online(n->state);
}

/* The cluster believes stonith_admin --confirm unchecked, and starts the node's services elsewhere. So every
 * tool that offers that command takes its permission from here. */
enum diagnosis_confirmation confirmation_of(const diagnosis_t *d, const pe_node *n)
{
    if (is_member(n)) {
        return CONFIRMATION_MEMBER;
    }
    if (!d->s->quorum) {
        return CONFIRMATION_NO_QUORUM;
    }
    const struct diagnosis_fencings fencings = fencings_of(d, n);

    if (fencings.is_pending) {
        return CONFIRMATION_PENDING;
    }
    return d->is_simulated || fencings.is_unknown ? CONFIRMATION_UNKNOWN : CONFIRMATION_POSSIBLE;
}

static void offer_confirmation(struct inquiry *q, const pe_node *n)
{
    if (confirmation_of(q->d, n) == CONFIRMATION_POSSIBLE) {
        offer(q, NULL, REMEDY_CONFIRM, .node = n->name);
    }
}

static void tell_if_alive(struct inquiry *q, const pe_node *n, const char *way_on)
{
    /* A simulated failure leaves the controller's entry as it was. */
    bool is_supposed_lost = q->d->is_simulated && !node_state_is_member(n->state);

    if (is_member(n) && !is_supposed_lost) {
        /* a remote node may count as a member after its connection has failed */
        tell(q, (struct clause){WHY_NODE_ALIVE, .node = n, .value = n->type == PE_REMOTE ? "may be" : "is",
                                .detail = way_on});
    }
}

/* For a node whose fencing does not come about by itself. */
static void tell_way_on(struct inquiry *q, const pe_node *n)
{
    offer_confirmation(q, n);
    tell_if_alive(q, n, ": repair the fencing, or cut the power and ask again");
}

/* ---- an unclean node ---- */

#define NOT_FENCED "is not fenced (see above)"

/* Those of which the rehearsal only assumes that they know the node. */
static GPtrArray *assumed_devices(const fence_answer_t *answer)
{
    GPtrArray *names = g_ptr_array_new();

    for (guint i = 0; i < answer->unlisted->len; i++) {
        g_ptr_array_add(names, ((const device_t *)answer->unlisted->pdata[i])->id);
    }
    return names;
}

/* "3 times through power". The fencer's history does not say which device has failed. So a device is named
 * only if the fencer has used some, and has no other for the node. */
static const char *failures_text(diagnosis_t *d, const pe_node *n, const struct diagnosis_fencings *fencings)
{
    const char *times = fencings->failed == 1 ? "once" : pe_printf(d->s, "%u times", fencings->failed);
    g_autoptr(GPtrArray) assumed = assumed_devices(rehearsed(d, n));
    g_autoptr(GPtrArray) names = rehearsed(d, n)->is_fenced ? fence_device_names(d->fencing, n->name) : NULL;

    if (fencings->found_no_device && assumed->len > 0) {
        return pe_printf(d->s,
                         "%s, because the fencer found no device for it (if %s lists the machine under "
                         "another name, set its pcmk_host_map)",
                         times, list_text(d->s, assumed));
    }
    if (fencings->found_no_device) {
        return pe_printf(d->s, "%s, because the fencer found no device for it", times);
    }
    if (names == NULL || names->len == 0) {
        return times;
    }
    bool are_known = names->len == 1 || fence_devices_all_name(d->fencing, n->name);

    return are_known ? pe_printf(d->s, "%s through %s", times, list_text(d->s, names)) : times;
}

/* The DC then asks for the next attempt only after a pause that grows, or after a change. */
static bool has_given_up(const diagnosis_t *d, const struct diagnosis_fencings *fencings)
{
    int attempts = score_parse(pe_option(d->s, "fencing-max-attempts"), NULL);

    return !fencings->is_pending && attempts > 0 && fencings->failed >= (unsigned)attempts &&
           d->live.dc_is_idle != NULL && d->live.dc_is_idle(d->live.arg);
}

static void why_fencing_fails(struct inquiry *q, const pe_node *n, const struct diagnosis_fencings *fencings)
{
    const char *failures = failures_text(q->d, n, fencings);
    const char *way_on = confirmation_of(q->d, n) == CONFIRMATION_PENDING
                             ? ": repair the device, or make sure that the node is off and ask again when "
                               "the attempts have ended"
                             : NULL;
    bool is_given_up = has_given_up(q->d, fencings);

    if (is_given_up) {
        way_on = ", and the cluster now pauses between attempts (stonith-max-attempts)";
    }
    tell(q, (struct clause){WHY_FENCING_FAILED, .node = n, .briefly = NOT_FENCED, .after = way_on,
                            .evidence = fencings->words != NULL ? pe_strdup(q->s, fencings->words) : NULL,
                            .says =
                                fencings->is_pending
                                    ? pe_printf(q->s, "is being fenced again, after failing %s", failures)
                                    : pe_printf(q->s, "has to be fenced, but that has failed %s", failures)});
    if (is_given_up) {
        offer_outside(q, "To try again when the device works", "stonith_admin",
                      same_text(q->s->stonith_action, "reboot") ? "--reboot" : "--fence", n->name);
    }
    tell_way_on(q, n);
}

static void why_cannot_fence(struct inquiry *q, const pe_node *n)
{
    const pe_sched *s = q->s;

    tell(q, (struct clause){WHY_CANNOT_FENCE, .node = n, .briefly = NOT_FENCED,
                            .value = pe_is_guest(n)            ? "neither can its host"
                                     : !s->stonith_enabled     ? "stonith-enabled is false"
                                     : !s->fence_device_exists ? "there is no fence device"
                                     : !may_be_fenced(q->s, n) ? "without quorum"
                                                               : rehearsed(q->d, n)->why_not});
    if (pe_is_guest(n) || !s->stonith_enabled) {
        return;
    }
    if (s->fence_device_exists && !may_be_fenced(q->s, n)) {
        why_quorum_is_missing(q);
        return;
    }
    const pe_rsc *device = fence_disabled_device(survey_of(q->d), n->name);

    if (device != NULL) {
        offer_meta(q, "To let the cluster fence it",
                   &(struct clause){.rsc = device, .value = pe_meta(device, "target-role")},
                   (struct remedy){REMEDY_META, .name = "target-role", .value = "Started"});
    }
    tell_way_on(q, n);
}

/* What the rehearsal of a fencing that is possible could not know, or NULL. */
static const char *assumption_of(diagnosis_t *d, const pe_node *n)
{
    if (pe_is_guest(n)) {
        return NULL;
    }
    const fence_answer_t *answer = rehearsed(d, n);
    g_autoptr(GPtrArray) names = assumed_devices(answer);

    if (names->len > 0) {
        return pe_printf(d->s, " (assuming that %s can do that)", list_text(d->s, names));
    }
    return answer->assumes_sbd ? " (assuming that sbd runs there)" : NULL;
}

/* What the fencer is doing counts before what the configuration seems to allow. */
void why_unclean(struct inquiry *q, const pe_node *n)
{
    const struct diagnosis_fencings fencings = fencings_of(q->d, n);

    why_failure_fences(q, n);
    why_ticket_fences(q, n);
    if (!fencings.is_pending && !can_be_fenced(q->d, n)) {
        why_cannot_fence(q, n);
    } else if (fencings.failed > 0) {
        why_fencing_fails(q, n, &fencings);
    } else if (fencings.is_pending) {
        tell(q,
             (struct clause){WHY_FENCING, .node = n, .says = "is being fenced", .say = "are being fenced"});
    } else {
        tell(q, (struct clause){WHY_FENCING, .node = n, .detail = assumption_of(q->d, n)});
        why_fencing_waits(q, n);
    }
}

/* ---- claims ---- */

static void why_left(struct inquiry *q, const pe_rsc *r, const struct pe_doubt *doubt)
{
    const pe_node *machine = doubt->left_on;
    struct clause clause = in_present(q->s, (struct clause){WHY_LEFT_RUNNING, .rsc = r, .node = machine});

    if (doubt->former_name != NULL) {
        clause.says = pe_printf(q->s, "may be a new name for %s, which %s", doubt->former_name, clause.says);
    }
    tell(q, clause);
    offer_outside(q, pe_printf(q->s, "To let the cluster find it, run this on %s", machine->name),
                  "systemctl", "start", machine->type == PE_REMOTE ? "pacemaker_remote" : "pacemaker");
    if (machine->conn != NULL && machine->conn->assigned == NULL) {
        offer(q, "Then, if its connection has failed", REMEDY_CLEANUP, .resource = machine->conn->id);
    }
    offer_confirmation(q, machine);
}

/* A resource may wait for its own doubts, or together with one that it is colocated with. */
void why_claimed(struct inquiry *q, const pe_rsc *r)
{
    if (r->waits_for != NULL && !same_name_of(q->s, r->waits_for->rsc, r)) {
        r = r->waits_for->rsc;
    }
    for (uint32_t i = 0; i < q->s->doubts.n; i++) {
        const struct pe_doubt *doubt = &q->s->doubts.v[i];
        const pe_node *n = doubt->node;
        bool lost = pe_doubt_needs_fencing(doubt);

        if (!same_name_of(q->s, doubt->rsc, r)) {
            continue;
        }
        if (doubt->left_on != NULL) {
            why_left(q, r, doubt);
            continue;
        }
        if (!lost && !n->pending) {
            continue;
        }
        tell(q, (struct clause){WHY_CLAIM, xml_id(doubt->claim), .rsc = r, .node = n});
        if (lost && !(n->unclean && can_be_fenced(q->d, n))) {
            offer_confirmation(q, n);
        }
        why_unavailable(q, n);
        if (lost && !n->unclean) {
            tell_if_alive(q, n, ": start Pacemaker there");
        }
    }
}

/* A part of r that stays as it is only because it has to wait; or NULL. */
static const pe_rsc *deferring_part(const pe_rsc *r, bool has_change)
{
    has_change = has_change || r->has_deferred_change;
    for (uint32_t i = 0; i < r->children.n; i++) {
        const pe_rsc *part = deferring_part(r->children.v[i], has_change);

        if (part != NULL) {
            return part;
        }
    }
    if (r->variant == PE_BUNDLE && r->bundle->child != NULL) {
        return deferring_part(r->bundle->child, false);
    }
    return has_change && r->held_on != NULL && r->assigned == r->held_on ? r : NULL;
}

const char *deferral_text(diagnosis_t *d, const pe_rsc *r)
{
    const pe_rsc *part = deferring_part(r, false);
    struct inquiry q;

    if (part == NULL) {
        return NULL;
    }
    inquiry_begin(&q, d);
    why_claimed(&q, part);
    const char *reason = reason_text(&q, NULL, NULL);

    inquiry_end(&q);
    return pe_printf(d->s, "%s is not moved, restarted or demoted for now%s%s", name_of(d->s, part),
                     reason != NULL ? ", because " : "", text_or(reason, ""));
}
