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

/* From when that node has run nothing; G_MAXINT64 if the entry does not show that. */
static long long silenced_at(const struct entry *e, const struct loss *loss)
{
    long long at = loss->event->loss.written_off ? loss->at : G_MAXINT64;

    for (unsigned i = 0; i < e->fencings->len; i++) {
        const struct event *event = e->fencings->pdata[i];
        bool is_of_loss = event->at >= loss->at || event == loss->fencing;

        if (is_of_loss && !event->fencing.failed && same_name(event->node, loss->event->node)) {
            at = MIN(at, event->at);
        }
    }
    return at;
}

static long long begin_of(const struct spell *spell)
{
    return spell->loss != NULL ? spell->loss->at : spell->down->at;
}

/* The CIB shows a loss only while there is a DC, so the ring may have had it much earlier. */
static long long earliest_begin(incident_list_t *list, const struct spell *spell)
{
    const struct node_fact *leaving = spell->loss != NULL ? list_leaving_of(list, spell->loss) : NULL;
    bool was_late = leaving != NULL && leaving->at + ROUNDING_S < begin_of(spell);

    return (was_late ? leaving->at : begin_of(spell)) - spell->down->unnoticed;
}

static long long sure_begin(const struct outage *outage, const struct spell *spell)
{
    const struct entry *e = outage->entry;
    long long begin = begin_of(spell);

    for (unsigned i = 0; i < e->losses->len; i++) {
        const struct loss *loss = e->losses->pdata[i];
        bool may_have_instance = outage->of_instances && !outage->promoted && loss->at <= spell->down->at;

        if ((spell->loss != NULL && loss == spell->loss) || may_have_instance) {
            begin = MAX(begin, silenced_at(e, loss));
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

/* A node that drops out meanwhile may take the result of a start with it. */
static bool may_lack_start(const incident_list_t *list, const struct entry *e, const struct spell *spell)
{
    for (unsigned i = 0; i < list->silences->len; i++) {
        const struct event *event = list->silences->pdata[i];

        if (event->at > begin_of(spell) + ROUNDING_S && event->at <= spell->end &&
            !was_being_fenced(e, &event->fact)) {
            return true;
        }
    }
    return false;
}

static void measure_open(const incident_list_t *list, struct outage *outage, const struct spell *spell)
{
    long long certain = sure_begin(outage, spell);

    outage->since = begin_of(spell);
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

    outage->first = begin_of(&spells[0]);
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
        bool repeats = i > 0 && begin_of(spell) + ROUNDING_S < spells[i - 1].end;
        bool is_seen = !repeats && is_seen_from(list, spell, begin_of(spell)) &&
                       !may_lack_start(list, outage->entry, spell);
        bool is_sure = is_seen && !spell->resumed;
        long long least = is_sure ? spell->end - MIN(spell->end, sure_begin(outage, spell)) : 0;

        outage->seconds += least;
        outage->unnoticed += MAX(0, spell->end - from - least);
        outage->untimed += spell->down->service.untimed;
        if (!is_seen || spell->down->service.found ||
            !is_seen_from(list, spell, outage->earliest - spells[0].down->service.untimed)) {
            outage->incomplete = true;
        }
        /* a stop that is found late can be dated after the start that has followed it */
        bool has_lasted = spell->end >= begin_of(spell);

        sure_times += is_sure && has_lasted && (i == 0 || !spell->down->service.found);
    }
    outage->times = MAX(1, sure_times);
}
