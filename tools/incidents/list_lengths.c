/* How long an outage has lasted. Pure.
 *
 * The problem: the record shows when the cluster took a service for down. A node that is cut off may run
 * it until its fencing, and another partition may start and stop it unseen.
 *
 * The rule: the upper end counts all time in which the service may have been down. The lower end counts
 * only from when no node that is out of sight can have run it. */
#include "config.h"
#include "tools/incidents/list_parts.h"

#include "pacemaker/common/text.h"

#define ROUNDING_S 1
#define LINK_SHARE 4 /* a link goes down within about that part of the time in which a ring misses a node */

/* A node can be reset, return and run services before the result of its fencing arrives. It then leaves the
 * ring in order, and its services go on. Its leave message shows that it had power. */
static bool has_outlived(incident_list_t *list, const struct loss *loss, const struct event *fencing)
{
    const struct node_fact *leaving = list_leaving_of(list, loss);

    if (leaving == NULL || leaving->kind != FACT_PEER_LEFT) {
        return false;
    }
    return leaving->at > fencing->at || (leaving->at == fencing->at && loss->recorded_after == fencing);
}

/* From when that node has run nothing; G_MAXINT64 if the entry does not show that. */
static long long silenced_at(incident_list_t *list, const struct entry *e, const struct loss *loss)
{
    long long at = loss->event->loss.written_off ? loss->at : G_MAXINT64;

    for (unsigned i = 0; i < e->fencings->len; i++) {
        const struct event *event = e->fencings->pdata[i];
        bool is_of_loss = event->at >= loss->at || event == loss->fencing;

        if (is_of_loss && !event->fencing.failed && same_name(event->node, loss->event->node) &&
            !has_outlived(list, loss, event)) {
            at = MIN(at, event->at);
        }
    }
    return at;
}

/* While a machine pauses, none of its monitors runs, and it misses no node. Returns how long that was since
 * the last look.
 * A pause is recorded at its end, and perhaps twice: by corosync and by the recorder. */
static long long paused_before(const incident_list_t *list, const struct spell *spell)
{
    const struct event *down = spell->down;
    long long unwatched = down->unnoticed + down->service.untimed;
    long long paused = 0, counted_from = down->at;

    for (unsigned i = list->pauses->len; unwatched > 0 && i > 0; i--) {
        const struct node_fact *pause = &((const struct event *)list->pauses->pdata[i - 1])->fact;
        long long begin = pause->at - pause->number / 1000, end = MIN(pause->at, counted_from);
        bool is_since_run = end + ROUNDING_S >= down->at - unwatched - paused;

        if (begin < end && is_since_run && (spell->loss != NULL || same_name(pause->node, down->node))) {
            paused += end - begin;
            counted_from = begin;
        }
    }
    return paused;
}

/* The first sign of the loss in the record, without the ring's facts. A node that was reset and is back in
 * the ring leaves the CIB only with the result of its fencing. And the DC's note may be of a later loss. */
static long long first_sign(const struct spell *spell, bool was_seen_leaving)
{
    const struct event *fencing = was_seen_leaving ? NULL : spell->loss->recorded_after;
    long long at = MIN(spell_begin(spell), spell->down->at);
    bool went_with_result =
        fencing != NULL && same_name(fencing->node, spell->down->node) && fencing->at + ROUNDING_S >= at;

    return went_with_result && !spell->loss->event->remote ? earliest(fencing->fencing.asked, at) : at;
}

/* The CIB shows a loss only while there is a DC, so the ring may have had it much earlier. And the ring
 * takes longer than its timeouts if other nodes come or go meanwhile; the links do not. */
static long long earliest_begin(incident_list_t *list, const struct spell *spell)
{
    if (spell->loss == NULL) {
        return spell->down->at - spell->down->unnoticed - paused_before(list, spell);
    }
    const struct node_fact *leaving = list_leaving_of(list, spell->loss);
    long long lost_at = first_sign(spell, leaving != NULL);
    bool was_late = leaving != NULL && leaving->at + ROUNDING_S < lost_at;
    bool was_silent = leaving != NULL && leaving->kind == FACT_PEER_SILENT;
    bool was_announced = leaving != NULL && leaving->kind == FACT_PEER_LEFT; /* so no timeout has passed */
    long long unnoticed = was_announced ? spell->down->service.stopping : spell->down->unnoticed;
    long long begin = (was_late ? leaving->at : lost_at) - unnoticed - paused_before(list, spell);
    long long unreachable = was_silent ? list_unreachable_since(list, leaving, unnoticed) : 0;

    return unreachable > 0 ? MIN(begin, unreachable - spell->down->unnoticed / LINK_SHARE) : begin;
}

static long long sure_begin(incident_list_t *list, const struct outage *outage, const struct spell *spell)
{
    const struct entry *e = outage->entry;
    long long begin = spell_begin(spell);

    for (unsigned i = 0; i < e->losses->len; i++) {
        const struct loss *loss = e->losses->pdata[i];
        bool may_have_instance = outage->of_instances && !outage->promoted && loss->at <= spell->down->at;

        if ((spell->loss != NULL && loss == spell->loss) || may_have_instance) {
            begin = MAX(begin, silenced_at(list, e, loss));
        }
    }
    return begin;
}

static bool is_seen_from(const incident_list_t *list, const struct spell *spell, long long from)
{
    bool is_in_order = spell->end + ROUNDING_S >= from; /* an old history may come back after a merge */
    bool is_recorded = list->replayed || !list_meets_gap(list, from, spell->end);

    return is_in_order && is_recorded && spell->seen_since < from;
}

static bool was_being_fenced(const struct entry *e, const struct node_fact *silence)
{
    for (unsigned i = 0; i < e->fencings->len; i++) {
        const struct event *event = e->fencings->pdata[i];
        bool is_near = event->fencing.asked + ROUNDING_S < silence->at && silence->at <= event->at + QUIET_S;

        if (is_near && same_name(event->node, silence->peer)) {
            return true;
        }
    }
    return false;
}

static bool concerns(const struct event *unheard, const struct outage *outage, const struct spell *spell)
{
    if (unheard->kind == EVENT_FAILED) {
        return same_text(unheard->resource, outage->resource);
    }
    return same_text(unheard->node, spell->down->node) || same_text(unheard->node, outage->to);
}

/* Whether the cluster may have tried to start the service at that time of the spell. */
static bool may_start_at(const incident_list_t *list, const struct outage *outage, const struct spell *spell,
                         long long at)
{
    bool is_during = at > spell_begin(spell) + ROUNDING_S && at <= spell->end;

    return is_during && !outage_is_disabled_at(list, outage, at);
}

/* A node that drops out meanwhile may take the result of a start with it. A remote node counts only if the
 * service runs there before or after. And an operation whose result never came may have succeeded. */
static bool may_lack_start(const incident_list_t *list, const struct outage *outage,
                           const struct spell *spell)
{
    for (unsigned i = 0; i < list->silences->len; i++) {
        const struct event *event = list->silences->pdata[i];

        if (may_start_at(list, outage, spell, event->at) && !was_being_fenced(outage->entry, &event->fact)) {
            return true;
        }
    }
    for (unsigned i = 0; i < list->unheard->len; i++) {
        const struct event *event = list->unheard->pdata[i];

        if (may_start_at(list, outage, spell, event->at) && concerns(event, outage, spell)) {
            return true;
        }
    }
    return false;
}

/* Whether this node has seen the service go down. It may have missed a start after that, which would only
 * make the outage shorter. */
static bool has_known_begin(const incident_list_t *list, const struct spell *spell, long long from)
{
    bool is_in_order = spell->end + ROUNDING_S >= spell_begin(spell);
    bool is_recorded = list->replayed || !list_meets_gap(list, from, spell_begin(spell));

    return is_in_order && is_recorded && !spell->down->service.found;
}

static void measure_open(incident_list_t *list, struct outage *outage, const struct spell *spell)
{
    long long certain = sure_begin(list, outage, spell);

    outage->since = spell_begin(spell);
    if (certain != G_MAXINT64) {
        outage->certain = certain;
    } else if (spell->loss != NULL &&
               g_hash_table_lookup(list->unfenced, spell->down->node) == outage->entry) {
        outage->may_run_on = spell->down->node;
    }
}

void outage_measure(incident_list_t *list, struct outage *outage)
{
    const struct spell *spells = (const void *)outage->spells->data;
    unsigned sure_times = 0;

    outage->first = spell_begin(&spells[0]);
    outage->earliest = earliest_begin(list, &spells[0]);
    for (unsigned i = 0; i < outage->spells->len; i++) {
        const struct spell *spell = &spells[i];
        /* a node may come back with the history of its previous life, or only until its fencing */
        long long from = i > 0 && spells[i - 1].resumed ? spells[i - 1].end : earliest_begin(list, spell);

        if (outage->open && i + 1 == outage->spells->len) {
            measure_open(list, outage, spell);
            sure_times++;
            break;
        }
        bool repeats = i > 0 && spell_begin(spell) + ROUNDING_S < spells[i - 1].end;
        bool is_seen =
            !repeats && is_seen_from(list, spell, spell_begin(spell)) && !may_lack_start(list, outage, spell);
        bool is_sure = is_seen && !spell->resumed;
        long long sure_from = sure_begin(list, outage, spell);
        long long least = is_sure ? spell->end - MIN(spell->end, sure_from) : 0;
        /* a lost node that was not fenced by then may have run it all the time, or not */
        bool count_is_unsure =
            is_sure && sure_from > MAX(spell->end, spell_begin(spell)) && outage->spells->len > 1;

        outage->seconds += least;
        outage->unnoticed += MAX(0, spell->end - from - least);
        outage->untimed += spell->down->service.untimed;
        if (!is_seen || count_is_unsure || spell->down->service.found ||
            !is_seen_from(list, spell, outage->earliest - spells[0].down->service.untimed)) {
            outage->incomplete = true;
        }
        /* what this node has not seen between two spells may have been a third */
        bool may_lack_spell = i > 0 && outage->incomplete;

        outage->unbounded |= repeats || may_lack_spell || !has_known_begin(list, spell, from);
        outage->incomplete = outage->incomplete || outage->unbounded;
        /* a stop that is found late can be dated after the start that has followed it */
        bool has_lasted = spell->end >= spell_begin(spell);

        sure_times += is_sure && has_lasted && !count_is_unsure && (i == 0 || !spell->down->service.found);
    }
    outage->times = MAX(1, sure_times);
}
