/* Joins a node's facts to the entries of its list (doc/incidents.md). Pure.
 *
 * The problem: a fenced node has its facts from before the reset, and learns of its loss and fencing only
 * when it is back, with the times of another node's clock.
 *
 * The rule: facts are joined by time, after all events have been read. Each line states one fact with its
 * own time, so it stays true even if it lands in a neighbouring entry. */
#include "config.h"
#include "tools/incidents/list_parts.h"

#include <stdlib.h>

#include "lib/common/results.h"
#include "lib/common/text.h"

#define BEFORE_S 120 /* for which the facts before a node's loss or fencing are listed */
#define SAME_S 5     /* within which facts count as simultaneous */
#define MAX_LINES 24 /* of this node's facts in one entry */
#define MAX_LOSSES 8 /* of another node in one entry, whose facts are listed */
#define LINKS 8
#define FLAPS 3   /* times that a link goes down, which make an incident */
#define TICK_S 10 /* between two marks that the record is complete */

struct join {
    incident_list_t *list;
    const struct node_fact *facts; /* in the order of their recording */
    bool *listed;                  /* for each of them */
    int count;
    const char *own; /* this node's name, or NULL */
};

/* When and how an entry says that a node went. */
struct departure {
    const struct trouble *first; /* NULL: the node did not go */
    long long at, end;           /* of all that is known of it */
    long long lost;              /* 0: no loss is recorded */
    long long asked;             /* for its fencing; 0: unknown */
    bool offline;                /* it went after that request */
    bool by_controller;          /* which alone has asked for a fencing, as it never does for a guest */
};

static struct departure departure_of(const struct entry *e, const char *node)
{
    struct departure d = {0};

    for (unsigned i = 0; i < e->troubles->len; i++) {
        const struct trouble *trouble = e->troubles->pdata[i];

        if (trouble_is_departure(trouble) && same_name(trouble->node, node)) {
            long long at = trouble->at;

            d.first = d.first != NULL ? d.first : trouble;
            d.lost = trouble->kind == TROUBLE_LOST ? at : d.lost;
            d.offline = d.offline || trouble->kind == TROUBLE_OFFLINE;
            d.by_controller = d.by_controller || (trouble->kind == TROUBLE_FENCING && !trouble->by_client);
            d.asked = earliest(d.asked, trouble->asked);
            d.at = earliest(d.at, earliest(at, d.asked));
            d.end = MAX(d.end, trouble->count > 1 ? e->end : at);
        }
    }
    return d;
}

/* Then the loss is no cause of the fencing, and probably its effect. The times are whole seconds. */
static bool was_asked_before(const struct departure *d, long long lost)
{
    return d->asked > 0 && d->asked + 1 < lost;
}

static void add_line(struct entry *e, enum trouble_kind kind, const char *node, long long at)
{
    entry_add(e, &(struct trouble){.kind = kind, .at = at, .node = node});
}

/* ---- what this node saw of another ---- */

/* The fact with which the peer left the ring, unless it has been back since; or -1. */
static int find_leaving(const struct join *j, const char *peer, long long lost)
{
    int found = -1;

    for (int i = 0; i < j->count; i++) {
        const struct node_fact *f = &j->facts[i];

        if (f->at < lost - BEFORE_S || f->at > lost + SAME_S || !same_name(f->peer, peer)) {
            continue;
        }
        if (f->kind == FACT_PEER_LEFT || f->kind == FACT_PEER_SILENT) {
            bool is_nearer = found < 0 || llabs(f->at - lost) < llabs(j->facts[found].at - lost);

            found = is_nearer ? i : found;
        } else if (f->kind == FACT_PEER_JOINED && f->at < lost - SAME_S) {
            found = -1;
        }
    }
    return found;
}

static struct join join_of(incident_list_t *list)
{
    return (struct join){
        .list = list, .facts = (const void *)list->facts->data, .count = (int)list->facts->len};
}

const struct node_fact *list_leaving_of(incident_list_t *list, const struct loss *loss)
{
    struct join j = join_of(list);
    int leaving = find_leaving(&j, loss->event->node, loss->at);

    return leaving >= 0 ? &j.facts[leaving] : NULL;
}

static bool is_of_link(const struct node_fact *f)
{
    return (f->kind == FACT_LINK_DOWN || f->kind == FACT_LINK_UP) && f->number >= 0 && f->number < LINKS;
}

/* Those that were down when the peer left the ring, and had gone down before that time. */
static void add_links(const struct join *j, struct entry *e, int leaving, long long before)
{
    const struct node_fact *latest[LINKS] = {0};
    const char *peer = j->facts[leaving].peer;

    for (int i = leaving; i >= 0 && j->facts[i].kind != FACT_HEARD; i--) {
        const struct node_fact *f = &j->facts[i];

        if (is_of_link(f) && same_name(f->peer, peer) && latest[f->number] == NULL) {
            latest[f->number] = f;
        }
        if (f->unwritten > 0) { /* a link may have come up unrecorded */
            break;
        }
    }
    for (int link = 0; link < LINKS; link++) {
        const struct node_fact *f = latest[link];

        if (f != NULL && f->kind == FACT_LINK_DOWN && f->at <= before) {
            entry_add(e, &(struct trouble){SEEN_LINK_DOWN, f->at, peer, .fact = *f});
        }
    }
}

static void add_leaving(const struct join *j, struct entry *e, const struct departure *d, int leaving)
{
    const struct node_fact *f = &j->facts[leaving];

    if (was_asked_before(d, f->at)) {
        add_links(j, e, leaving, d->asked - 1);
        add_line(e, SEEN_MEMBER, f->peer, d->asked);
    } else if (f->kind == FACT_PEER_LEFT) {
        add_line(e, SEEN_LEAVE, f->peer, f->at);
    } else {
        add_links(j, e, leaving, f->at);
        add_line(e, SEEN_SILENCE, f->peer, f->at);
    }
}

/* The first request for the peer's fencing since it last joined the ring before that fact; or 0. A request
 * within a second of the join may be for the loss before it. */
static long long asked_since_join(const struct join *j, const struct entry *e, int leaving)
{
    const char *peer = j->facts[leaving].peer;
    long long joined = 0, asked = 0;

    for (int i = 0; i < leaving; i++) {
        if (j->facts[i].kind == FACT_PEER_JOINED && same_name(j->facts[i].peer, peer)) {
            joined = j->facts[i].at;
        }
    }
    for (unsigned i = 0; i < e->fencings->len; i++) {
        const struct event *event = e->fencings->pdata[i];

        if (same_name(event->node, peer) && event->fencing.asked > joined + 1) {
            asked = earliest(asked, event->fencing.asked);
        }
    }
    return asked;
}

/* A node that is lost again soon after its return stays in the same entry. listed: its first leaving. */
static void add_later_leavings(const struct join *j, struct entry *e, const char *peer, int listed)
{
    unsigned losses = 0;

    for (unsigned i = 0; i < e->losses->len; i++) {
        const struct loss *loss = e->losses->pdata[i];

        if (!same_name(loss->event->node, peer)) {
            continue;
        }
        losses++;
        if (losses == 1 || losses > MAX_LOSSES || loss->trouble->kind == TROUBLE_RETURNED) {
            continue;
        }
        int leaving = find_leaving(j, peer, loss->at);

        if (leaving > listed) {
            add_leaving(j, e, &(struct departure){.asked = asked_since_join(j, e, leaving)}, leaving);
            listed = leaving;
        }
    }
}

static void add_peer(const struct join *j, struct entry *e, const char *peer, const struct departure *d)
{
    long long shutdown = d->first->shutdown;
    int leaving = find_leaving(j, peer, d->lost > 0 ? d->lost : d->end);

    if (shutdown > 0) {
        add_line(e, SEEN_SHUTDOWN, peer, shutdown);
    }
    /* if the fencing came first, the way in which the node left the ring is no cause */
    if (leaving >= 0 && (d->lost > 0 || !d->offline || was_asked_before(d, j->facts[leaving].at))) {
        add_leaving(j, e, d, leaving);
    }
    add_later_leavings(j, e, peer, leaving);
    if (d->first->remote && d->by_controller) {
        add_line(e, HINT_REMOTE, peer, d->at);
    } else if (!d->first->remote && j->own != NULL && j->facts[0].at <= d->end) {
        add_line(e, HINT_ASK_THERE, peer, d->at);
    }
}

/* ---- what this node saw of itself ---- */

static bool is_pause(const struct node_fact *f)
{
    return f->kind == FACT_PAUSED || f->kind == FACT_STALLED || f->kind == FACT_FROZEN;
}

static bool is_corosync_lost(const struct node_fact *f)
{
    return f->kind == FACT_COROSYNC_DIED || f->kind == FACT_COROSYNC_GONE;
}

/* It holds until the stack is started again. */
static bool is_lasting(const struct node_fact *f)
{
    return is_corosync_lost(f) || f->kind == FACT_COROSYNC_STOP || f->kind == FACT_STACK_STOPPING ||
           f->kind == FACT_STACK_STOPPED || f->kind == FACT_MACHINE_STOPPING;
}

/* The recorder's start before that one, or NULL. */
static const struct node_fact *start_before(const struct join *j, int i)
{
    while (--i >= 0) {
        if (j->facts[i].kind == FACT_RECORDER_STARTED) {
            return &j->facts[i];
        }
    }
    return NULL;
}

static bool is_boot(const struct join *j, int i)
{
    const struct node_fact *f = &j->facts[i];

    if (f->kind != FACT_RECORDER_STARTED || i == 0) {
        return false;
    }
    const struct node_fact *before = start_before(j, i);

    return before != NULL ? !same_text(before->text, f->text) : f->number > j->facts[i - 1].at;
}

static bool is_sudden_boot(const struct join *j, int i)
{
    return is_boot(j, i) && j->facts[i].unwritten == 0 && j->facts[i - 1].kind != FACT_RECORDER_ENDED &&
           j->facts[i - 1].kind != FACT_STACK_STOPPED;
}

/* A pause, and the time in which the machine was down, are recorded at their ends. */
static long long begin_of(const struct join *j, int i)
{
    const struct node_fact *f = &j->facts[i];

    if (f->kind == FACT_RECORDER_STARTED && i > 0) {
        return MAX(f->alive, j->facts[i - 1].at);
    }
    return is_pause(f) ? f->at - f->number / 1000 : f->at;
}

/* Pacemaker's daemons exit with corosync, and one that hung is ended by a signal. */
static bool is_mere_effect(const struct join *j, int i)
{
    const struct node_fact *f = &j->facts[i];

    for (int k = MAX(0, i - MAX_LINES); k < MIN(j->count, i + MAX_LINES); k++) {
        const struct node_fact *other = &j->facts[k];
        bool with_corosync =
            f->kind == FACT_DAEMON_EXITED && is_corosync_lost(other) && other->at <= f->at + 1;
        bool had_hung = f->kind == FACT_DAEMON_KILLED && other->kind == FACT_DAEMON_HUNG &&
                        same_text(other->text, f->text);

        if ((with_corosync || had_hung) && llabs(other->at - f->at) <= SAME_S) {
            return true;
        }
    }
    return false;
}

/* The peers of this fact and of equal ones at the same time, which count as listed. */
static const char *take_peers(const struct join *j, int i)
{
    const struct node_fact *f = &j->facts[i];
    g_autoptr(GString) peers = g_string_new(f->peer);

    for (int k = i + 1; f->peer != NULL && k < j->count && llabs(j->facts[k].at - f->at) <= 1; k++) {
        const struct node_fact *other = &j->facts[k];
        bool equal = other->kind == f->kind && other->number == f->number && other->state == f->state;

        if (equal && other->peer != NULL && !same_text(other->peer, f->peer)) {
            g_string_append_printf(peers, ", %s", other->peer);
            j->listed[k] = true;
        }
    }
    return f->peer != NULL ? g_string_chunk_insert_const(j->list->texts, peers->str) : NULL;
}

/* A controller that learns of its own node's fencing exits with this status. */
static bool is_exit_after_fencing(const struct join *j, const struct entry *e, const struct node_fact *f)
{
    if (f->kind != FACT_DAEMON_EXITED || f->number != CRM_EX_FATAL ||
        !same_text(f->text, "pacemaker-controld")) {
        return false;
    }
    for (unsigned i = 0; i < e->fencings->len; i++) {
        const struct event *event = e->fencings->pdata[i];

        if (!event->fencing.failed && same_name(event->node, j->own) && llabs(f->at - event->at) <= SAME_S) {
            return true;
        }
    }
    return false;
}

/* After that exit pacemakerd stops the other daemons and corosync. They count as listed. */
static void take_stops(const struct join *j, int exited)
{
    for (int i = exited + 1; i < j->count && j->facts[i].at <= j->facts[exited].at + QUIET_S; i++) {
        enum fact_kind kind = j->facts[i].kind;

        if (kind == FACT_STACK_STARTED) {
            return;
        }
        j->listed[i] = j->listed[i] || kind == FACT_STACK_STOPPED || kind == FACT_COROSYNC_STOP;
    }
}

/* Whether the node had quorum again after that loss, before its corosync or the machine was started anew. */
static bool regains_quorum(const struct join *j, int lost)
{
    for (int i = lost + 1; i < j->count && j->facts[i].kind != FACT_HEARD && !is_boot(j, i); i++) {
        if (j->facts[i].kind == FACT_QUORUM_BACK) {
            return true;
        }
    }
    return false;
}

static struct trouble own_line(const struct join *j, const struct entry *e, int i)
{
    struct trouble line = {.kind = OWN_FACT, .at = j->facts[i].at, .node = j->own, .fact = j->facts[i]};

    line.fact.peer = take_peers(j, i);
    if (line.fact.kind == FACT_QUORUM_LOST && regains_quorum(j, i)) {
        line.fact.sbd = false; /* it was not reset for that */
    }
    if (is_boot(j, i)) {
        line.kind = is_sudden_boot(j, i) ? OWN_SUDDEN_BOOT : OWN_BOOT;
        line.at = line.fact.number;
        line.fact.alive = begin_of(j, i);
    } else if (is_exit_after_fencing(j, e, &line.fact)) {
        line.kind = OWN_FENCED_ALIVE;
        take_stops(j, i);
    }
    return line;
}

static bool lists_fact(const struct entry *e, enum fact_kind kind)
{
    for (unsigned i = 0; i < e->troubles->len; i++) {
        const struct trouble *t = e->troubles->pdata[i];

        if (trouble_is_own(t) && t->fact.kind == kind) {
            return true;
        }
    }
    return false;
}

/* What the lines of one entry have said. */
struct account {
    unsigned lines;
    bool paused, ring_failed;
    bool unreached;        /* a link or the token failed while the interface was up */
    bool interface_failed; /* or while it was not */
    int first;             /* the fact of the first line, apart from a start */
};

static void add_own(const struct join *j, struct entry *e, int i, struct account *account)
{
    const struct node_fact *f = &j->facts[i];

    if (j->listed[i]) {
        return;
    }
    struct trouble line = own_line(j, e, i);

    j->listed[i] = true;
    if (line.kind == OWN_FACT && (!node_fact_is_listed(f) || is_mere_effect(j, i))) {
        return;
    }
    account->first = account->first < 0 && f->kind != FACT_STACK_STARTED ? i : account->first;
    e->unobserved = e->unobserved || f->kind == FACT_STACK_STOPPED || is_corosync_lost(f);
    account->paused = account->paused || is_pause(f);
    account->unreached = account->unreached || f->state == INTERFACE_UP;
    account->ring_failed = account->ring_failed || f->kind == FACT_TOKEN_LOST || f->kind == FACT_PEER_SILENT;
    account->interface_failed = account->interface_failed || node_fact_blames_interface(f);
    if (line.kind == OWN_SUDDEN_BOOT) {
        list_add_outages_of_boot(j->list, e, j->own, line.fact.alive, line.at);
    }
    /* many pauses must not push out the end of corosync */
    if (!g_hash_table_contains(e->distinct, &line) && ++account->lines > MAX_LINES &&
        lists_fact(e, f->kind)) {
        e->more_troubles++;
        return;
    }
    entry_add(e, &line);
}

/* The fact that shows that a corosync was reporting before that start of the recorder; or NULL. */
static const struct node_fact *heard_before(const struct join *j, int start)
{
    for (int i = start - 1; i >= 0 && j->facts[i].kind != FACT_RECORDER_STARTED; i--) {
        if (j->facts[i].kind == FACT_HEARD) {
            return &j->facts[i];
        }
    }
    return NULL;
}

/* A disk that hangs or is read-only takes no mark. The record then ends while the node is still a member. */
static bool ends_early(const struct join *j, const struct entry *e, const struct departure *d)
{
    long long noticing = e->note != NULL && e->note->loss.noticing > 0 ? e->note->loss.noticing : QUIET_S;

    for (int i = 0; i < j->count; i++) {
        if (j->facts[i].at >= d->at) {
            long long silence = d->at - begin_of(j, i);

            return is_sudden_boot(j, i) && silence > noticing + TICK_S + SAME_S && silence <= BEFORE_S;
        }
    }
    return false;
}

/* Where to look next, if the facts of a lost node leave that open. */
static void add_own_hint(const struct join *j, struct entry *e, const struct departure *d,
                         const struct account *account)
{
    bool ended_at_once = account->first >= 0 && is_sudden_boot(j, account->first) &&
                         begin_of(j, account->first) <= d->at &&
                         begin_of(j, account->first) >= d->at - BEFORE_S;
    const struct node_fact *heard = ended_at_once ? heard_before(j, account->first) : NULL;

    if (d->lost == 0 || was_asked_before(d, d->lost)) {
        return;
    }
    /* only the next fact would say that some could not be written */
    bool has_later_fact = j->count > 0 && j->facts[j->count - 1].at >= d->at;

    if (ends_early(j, e, d)) {
        add_line(e, HINT_UNRECORDED, j->own, d->at);
    } else if (heard != NULL && has_later_fact) {
        entry_add(e, &(struct trouble){HINT_HALTED, d->at, j->own, .fact = *heard});
    } else if (account->ring_failed && account->unreached && !account->interface_failed && !account->paused &&
               has_later_fact) {
        add_line(e, HINT_UNREACHED, j->own, d->at);
    }
}

/* When the last fact could not be written, if some of that departure may be missing; else 0. */
static long long unwritten_at(const struct join *j, const struct departure *d)
{
    for (int i = 0; i < j->count; i++) {
        bool began_before = i == 0 || j->facts[i - 1].at <= d->end + SAME_S;

        if (began_before && j->facts[i].unwritten > MAX(0, d->at - BEFORE_S)) {
            return j->facts[i].unwritten;
        }
    }
    return 0;
}

/* This node had asked, without a delay, for the fencing of the node that then fenced it. */
static void add_race(const struct join *j, struct entry *e, const struct node_fact *request)
{
    if (request->kind != FACT_FENCING_ASKED || request->number != 1 || request->text == NULL) {
        return;
    }
    for (unsigned i = 0; i < e->fencings->len; i++) {
        const struct event *event = e->fencings->pdata[i];
        bool is_mutual = same_name(event->node, j->own) && same_name(event->fencing.by, request->text);

        if (is_mutual && !event->fencing.failed && !event->fencing.watchdog &&
            llabs(event->fencing.asked - request->at) <= SAME_S) {
            entry_add(e, &(struct trouble){HINT_RACE, event->at, j->own, .fact = *request});
            return;
        }
    }
}

static bool is_of_ring(const struct node_fact *f)
{
    return f->peer != NULL || f->kind == FACT_TOKEN_LOST || f->kind == FACT_FENCING_ASKED;
}

static void add_own_departure(const struct join *j, struct entry *e, const struct departure *d)
{
    struct account account = {.first = -1};
    long long unwritten = unwritten_at(j, d);
    long long calm_before = d->lost > 0 ? d->at - QUIET_S : d->at - SAME_S;
    int started = 0, rejoined = -1;

    for (int i = 0; i < j->count; i++) {
        enum fact_kind kind = j->facts[i].kind;
        bool is_start = kind == FACT_RECORDER_STARTED || kind == FACT_STACK_STARTED || kind == FACT_HEARD;

        started = is_start && j->facts[i].at < d->at ? i : started;
        rejoined = kind == FACT_PEER_JOINED && j->facts[i].at < calm_before ? i : rejoined;
    }
    for (int i = 0; i < j->count; i++) {
        const struct node_fact *f = &j->facts[i];
        /* the start of a life that went well says nothing, nor does what came before it, nor a ring that
         * was repaired */
        bool is_over =
            (i <= started && j->facts[started].at < d->at - QUIET_S) || (i < rejoined && is_of_ring(f));
        bool is_near = f->at >= d->at - BEFORE_S || (is_lasting(f) && i > started);

        if (is_near && !is_over && begin_of(j, i) <= d->end + SAME_S) {
            add_own(j, e, i, &account);
            add_race(j, e, f);
        }
    }
    if (unwritten > 0) { /* each hint rests on the absence of some fact */
        add_line(e, OWN_UNWRITTEN, j->own, unwritten);
    } else {
        add_own_hint(j, e, d, &account);
    }
}

static void add_departures(const struct join *j, struct entry *e)
{
    struct departure own = departure_of(e, j->own);

    if (own.first != NULL) {
        add_own_departure(j, e, &own);
        return;
    }
    for (unsigned i = 0; i < e->troubles->len; i++) {
        const struct trouble *trouble = e->troubles->pdata[i];

        if (trouble_is_departure(trouble)) {
            struct departure d = departure_of(e, trouble->node);

            if (d.first == trouble) {
                add_peer(j, e, trouble->node, &d);
            }
        }
    }
}

/* ---- faults of this node that no loss or fencing has followed ---- */

static bool is_daemon_fault(const struct node_fact *f)
{
    return f->kind == FACT_DAEMON_HUNG || f->kind == FACT_DAEMON_KILLED ||
           (f->kind == FACT_DAEMON_EXITED && !node_fact_is_rejoining(f));
}

bool node_fact_is_fault(const struct node_fact *f)
{
    return is_daemon_fault(f) || f->kind == FACT_PAUSED || f->kind == FACT_STALLED || f->kind == FACT_PANIC ||
           is_corosync_lost(f) || f->kind == FACT_OWN_FENCING_ASKED || node_fact_blames_interface(f);
}

/* The last time that this link went down, if it did so again and again while its peer stayed in the ring;
 * or -1. */
static int last_flap(const struct join *j, int first)
{
    const struct node_fact *down = &j->facts[first];
    int last = first, times = 1;

    if (down->kind != FACT_LINK_DOWN) {
        return -1;
    }
    for (int i = first + 1; i < j->count && j->facts[i].at <= j->facts[last].at + BEFORE_S; i++) {
        const struct node_fact *f = &j->facts[i];
        bool is_of_peer = same_name(f->peer, down->peer);

        if (f->kind == FACT_HEARD || (is_of_peer && !is_of_link(f))) {
            break;
        }
        if (is_of_peer && f->kind == FACT_LINK_DOWN && f->number == down->number) {
            last = i;
            times++;
        }
    }
    return times >= FLAPS ? last : -1;
}

static struct entry *incident_at(incident_list_t *list, long long at, long long end)
{
    for (unsigned i = list->entries->len; i > 0; i--) {
        struct entry *e = list->entries->pdata[i - 1];

        if (e->incident && end >= e->at - QUIET_S && at <= e->end + QUIET_S) {
            return e;
        }
    }
    return entry_for(list, &(struct event){.kind = EVENT_FACT, .at = at}, true);
}

/* What the ring does meanwhile has nothing to do with a daemon that fails. */
static bool is_related(const struct node_fact *f, const struct node_fact *fault)
{
    if (f->kind == FACT_STACK_STARTED) {
        return f->at > fault->at;
    }
    return !is_of_ring(f) || !is_daemon_fault(fault);
}

/* last: the fact up to which the fault has gone on. */
static void add_fault(const struct join *j, int fault, int last)
{
    long long at = begin_of(j, fault), end = is_boot(j, fault) ? at : j->facts[last].at;
    struct entry *e = incident_at(j->list, at, end);
    struct account account = {.first = -1};
    int i = fault;

    for (unsigned k = 0; k < e->troubles->len; k++) {
        account.lines += trouble_is_own(e->troubles->pdata[k]);
    }
    while (i > 0 && !j->listed[i - 1] && j->facts[i - 1].at >= at - QUIET_S && j->facts[i - 1].at <= end) {
        i--;
    }
    for (; i <= last || (i < j->count && llabs(begin_of(j, i) - end) <= QUIET_S); i++) {
        if (is_related(&j->facts[i], &j->facts[fault])) {
            add_own(j, e, i, &account);
        }
    }
    e->end = MAX(e->end, end);
}

static int earlier_first(gconstpointer a, gconstpointer b)
{
    const struct entry *x = *(struct entry *const *)a, *y = *(struct entry *const *)b;

    return (x->at > y->at) - (x->at < y->at);
}

void list_join_facts(incident_list_t *list)
{
    bool *listed = g_new0(bool, list->facts->len + 1);
    struct join j = join_of(list);
    unsigned entries = list->entries->len;

    j.listed = listed;
    for (int i = 0; i < j.count; i++) {
        j.own = text_or(j.facts[i].node, j.own);
    }
    for (unsigned i = 0; i < entries; i++) {
        add_departures(&j, list->entries->pdata[i]);
    }
    for (int i = 0; i < j.count; i++) {
        int flap = listed[i] ? -1 : last_flap(&j, i);

        if (!listed[i] && (flap >= 0 || node_fact_is_fault(&j.facts[i]) || is_sudden_boot(&j, i))) {
            add_fault(&j, i, MAX(i, flap));
        }
    }
    if (list->entries->len > entries) {
        g_ptr_array_sort(list->entries, earlier_first);
    }
    g_free(listed);
}
