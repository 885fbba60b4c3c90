/* Joins a node's facts to the entries of its list (doc/incidents.md). Pure.
 *
 * The problem: a fenced node has its facts from before the reset, and learns of its loss and fencing only
 * when it is back, with the times of another node's clock.
 *
 * The rule: facts are joined by time, after all events have been read. Each line states one fact with its
 * own time, so it stays true even if it lands in a neighbouring entry. */
#include "config.h"
#include "tools/incidents/list_parts.h"
#include "tools/incidents/node_facts.h"

#include <stdlib.h>

#include "pacemaker/common/text.h"

#define BEFORE_S 120 /* for which the facts before a node's loss or fencing are listed */
#define SAME_S 5     /* within which facts count as simultaneous */
#define MAX_LINES 24 /* of this node's facts in one entry */
#define MAX_LOSSES 8 /* of another node in one entry, whose facts are listed */
#define LINKS 8

struct join {
    incident_list_t *list;
    time_text_fn time_text;
    struct node_fact *facts; /* in the order of their recording */
    bool *listed;            /* for each of them */
    int count;
    const char *own; /* this node's name, or NULL */
};

/* When and how an entry says that a node went. */
struct departure {
    xmlNode *first;    /* its first <trouble>; NULL: the node did not go */
    long long at, end; /* of all that is known of it */
    long long lost;    /* 0: no loss is recorded */
    long long asked;   /* for its fencing; 0: unknown */
};

static bool is_departure(const xmlNode *trouble)
{
    const char *kind = xml_get(trouble, "kind");

    return (same_text(kind, "lost") || same_text(kind, "fenced") || same_text(kind, "fencing-failed")) &&
           !xml_get_true(trouble, "unfencing");
}

static long long earliest(long long a, long long b)
{
    return a > 0 && b > 0 ? MIN(a, b) : MAX(a, b);
}

static struct departure departure_of(const struct entry *e, const char *node)
{
    struct departure d = {0};

    xml_foreach(trouble, e->xml, "trouble") {
        if (is_departure(trouble) && same_name(xml_get(trouble, "node"), node)) {
            long long at = event_number(trouble, "at");

            d.first = d.first != NULL ? d.first : trouble;
            d.lost = same_text(xml_get(trouble, "kind"), "lost") ? at : d.lost;
            d.asked = earliest(d.asked, event_number(trouble, "asked"));
            d.at = earliest(d.at, earliest(at, d.asked));
            d.end = MAX(d.end, event_number(trouble, "count") > 1 ? e->end : at);
        }
    }
    return d;
}

/* Then the loss is no cause of the fencing, and probably its effect. The times are whole seconds. */
static bool was_asked_before(const struct departure *d, long long lost)
{
    return d->asked > 0 && d->asked + 1 < lost;
}

/* ---- lines ---- */

/* Without the date if that is the entry's. */
static const char *clock_text(const struct join *j, const struct entry *e, long long at, char out[48])
{
    char of_entry[48];
    size_t date = strcspn(j->time_text(at, out), " ") + 1;

    return strncmp(out, j->time_text(e->at, of_entry), date) == 0 ? out + date : out;
}

/* Takes the text. */
static void add_line(struct entry *e, const char *kind, const char *node, const char *fact, long long at,
                     char *text)
{
    XML_AUTO xmlNode *event = xml_new("fact");

    xml_set_int(event, "at", at);
    xml_set(event, "node", node);
    xml_set(add_trouble(e, event, kind, text), "fact", fact);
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

/* Those that were down when the peer left the ring, and had gone down before that time. */
static void add_links(const struct join *j, struct entry *e, int leaving, long long before)
{
    const struct node_fact *latest[LINKS] = {0};
    const char *peer = j->facts[leaving].peer;
    char room[48];

    for (int i = leaving; i >= 0 && j->facts[i].kind != FACT_HEARD; i--) {
        const struct node_fact *f = &j->facts[i];
        bool of_link = (f->kind == FACT_LINK_DOWN || f->kind == FACT_LINK_UP) && same_name(f->peer, peer);

        if (of_link && f->number >= 0 && f->number < LINKS && latest[f->number] == NULL) {
            latest[f->number] = f;
        }
    }
    for (int link = 0; link < LINKS; link++) {
        const struct node_fact *f = latest[link];

        if (f != NULL && f->kind == FACT_LINK_DOWN && f->at <= before) {
            add_line(
                e, "seen", peer, node_fact_name(f->kind), f->at,
                g_strdup_printf("link %d to %s went down at %s", link, peer, clock_text(j, e, f->at, room)));
        }
    }
}

static void add_leaving(const struct join *j, struct entry *e, const struct departure *d, int leaving)
{
    const struct node_fact *f = &j->facts[leaving];
    char room[48];

    if (was_asked_before(d, f->at)) {
        add_links(j, e, leaving, d->asked - 1);
        add_line(e, "seen", f->peer, "member", d->asked,
                 g_strdup_printf("%s was still in the ring when its fencing was requested at %s", f->peer,
                                 clock_text(j, e, d->asked, room)));
    } else if (f->kind == FACT_PEER_LEFT) {
        add_line(e, "seen", f->peer, node_fact_name(f->kind), f->at,
                 g_strdup_printf("corosync on %s was shut down: it sent its leave message at %s", f->peer,
                                 clock_text(j, e, f->at, room)));
    } else {
        add_links(j, e, leaving, f->at);
        add_line(e, "seen", f->peer, node_fact_name(f->kind), f->at,
                 g_strdup_printf("%s dropped out of the ring at %s without a leave message; from outside, a "
                                 "network fault looks the same as a node that has halted",
                                 f->peer, clock_text(j, e, f->at, room)));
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
    xml_foreach(fencing, e->node_events, "fencing") {
        if (same_name(xml_get(fencing, "node"), peer) && event_number(fencing, "asked") > joined + 1) {
            asked = earliest(asked, event_number(fencing, "asked"));
        }
    }
    return asked;
}

/* A node that is lost again soon after its return stays in the same entry. listed: its first leaving. */
static void add_later_leavings(const struct join *j, struct entry *e, const char *peer, int listed)
{
    unsigned losses = 0;

    xml_foreach(loss, e->node_events, "lost") {
        if (!same_name(xml_get(loss, "node"), peer)) {
            continue;
        }
        losses++;
        if (losses == 1 || losses > MAX_LOSSES) {
            continue;
        }
        int leaving = find_leaving(j, peer, event_number(loss, "at"));

        if (leaving > listed) {
            add_leaving(j, e, &(struct departure){.asked = asked_since_join(j, e, leaving)}, leaving);
            listed = leaving;
        }
    }
}

static void add_peer(const struct join *j, struct entry *e, const char *peer, const struct departure *d)
{
    long long shutdown = event_number(d->first, "shutdown");
    int leaving = find_leaving(j, peer, d->lost > 0 ? d->lost : d->end);
    char room[48];

    if (shutdown > 0) {
        add_line(e, "seen", peer, "shutdown", shutdown,
                 g_strdup_printf("%s had asked to shut down at %s, and had not finished", peer,
                                 clock_text(j, e, shutdown, room)));
    }
    if (leaving >= 0) {
        add_leaving(j, e, d, leaving);
    }
    add_later_leavings(j, e, peer, leaving);
    if (xml_get_true(d->first, "remote")) {
        add_line(e, "hint", peer, NULL, d->at,
                 g_strdup_printf("%s is a remote node, of which the cluster sees only the connection: run "
                                 "\"journalctl -u pacemaker_remote\" there",
                                 peer));
    } else if (j->own != NULL && j->facts[0].at <= d->end) {
        add_line(e, "hint", peer, NULL, d->at,
                 g_strdup_printf("for what %s saw itself, run crm_incidents there when it is back", peer));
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
    return is_boot(j, i) && j->facts[i - 1].kind != FACT_RECORDER_ENDED &&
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

/* The peers of this fact and of equal ones at the same time, which count as listed. To g_free(). */
static char *take_peers(const struct join *j, int i)
{
    const struct node_fact *f = &j->facts[i];
    GString *peers = g_string_new(f->peer);

    for (int k = i + 1; f->peer != NULL && k < j->count && llabs(j->facts[k].at - f->at) <= 1; k++) {
        const struct node_fact *other = &j->facts[k];
        bool equal = other->kind == f->kind && other->number == f->number && other->state == f->state;

        if (equal && other->peer != NULL && !same_text(other->peer, f->peer)) {
            g_string_append_printf(peers, ", %s", other->peer);
            j->listed[k] = true;
        }
    }
    return g_string_free(peers, FALSE);
}

/* To g_free(); NULL: the fact gets no line. */
static char *own_words(const struct join *j, const struct entry *e, int i)
{
    g_autofree char *peers = take_peers(j, i);
    struct node_fact all = j->facts[i];
    char room[48];

    if (is_sudden_boot(j, i)) {
        return g_strdup_printf("the machine booted; it had recorded no shutdown, and last recorded at %s",
                               clock_text(j, e, begin_of(j, i), room));
    }
    if (is_boot(j, i)) {
        return g_strdup("the machine booted");
    }
    all.peer = peers;
    return is_mere_effect(j, i) ? NULL : node_fact_words(&all);
}

/* What the lines of one entry have said. */
struct account {
    unsigned lines;
    bool paused;
    bool unreached;        /* the ring failed while the interface was up */
    bool interface_failed; /* or while it was not */
    int first;             /* the fact of the first line, apart from a start */
};

static void add_own(const struct join *j, struct entry *e, int i, struct account *account)
{
    const struct node_fact *f = &j->facts[i];
    g_autofree char *words = j->listed[i] ? NULL : own_words(j, e, i);
    long long at = is_boot(j, i) ? f->number : f->at;
    const char *node = text_or(j->own, "this node");
    char room[48];

    j->listed[i] = true;
    if (words == NULL) {
        return;
    }
    account->first = account->first < 0 && f->kind != FACT_STACK_STARTED ? i : account->first;
    account->paused = account->paused || is_pause(f);
    account->unreached = account->unreached || f->state == INTERFACE_UP;
    account->interface_failed = account->interface_failed || node_fact_blames_interface(f);
    /* a link that flaps must not push out the end of corosync */
    if (++account->lines > MAX_LINES &&
        xml_find(e->xml, "trouble", "fact", node_fact_name(f->kind)) != NULL) {
        xml_set_int(e->xml, "more-troubles", event_number(e->xml, "more-troubles") + 1);
        return;
    }
    add_line(e, "own", j->own, node_fact_name(f->kind), at,
             g_strdup_printf("%s at %s: %s", node, clock_text(j, e, at, room), words));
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
    if (heard != NULL) {
        add_line(
            e, "hint", j->own, "halted", d->at,
            g_strdup_printf("%s recorded no fault of its network or daemons, as when a machine halts or is "
                            "reset at once: see the logs of its %skernel, and hardware or hypervisor",
                            j->own, heard->sbd ? "sbd, " : ""));
    } else if (account->unreached && !account->interface_failed && !account->paused) {
        add_line(
            e, "hint", j->own, "unreached", d->at,
            g_strdup_printf("%s was running with its interface up when its ring failed: if the other nodes "
                            "were running too, check the network and firewalls between them",
                            j->own));
    }
}

static void add_own_departure(const struct join *j, struct entry *e, const struct departure *d)
{
    struct account account = {.first = -1};
    int started = 0;

    for (int i = 0; i < j->count; i++) {
        enum fact_kind kind = j->facts[i].kind;
        bool is_start = kind == FACT_RECORDER_STARTED || kind == FACT_STACK_STARTED || kind == FACT_HEARD;

        started = is_start && j->facts[i].at < d->at ? i : started;
    }
    for (int i = 0; i < j->count; i++) {
        const struct node_fact *f = &j->facts[i];
        /* the start of a life that went well says nothing, nor does what came before it */
        bool is_over = i <= started && j->facts[started].at < d->at - QUIET_S;
        bool is_near = f->at >= d->at - BEFORE_S || (is_lasting(f) && i > started);

        if (is_near && !is_over && begin_of(j, i) <= d->end + SAME_S) {
            add_own(j, e, i, &account);
        }
    }
    add_own_hint(j, e, d, &account);
}

static void add_departures(const struct join *j, struct entry *e)
{
    struct departure own = departure_of(e, j->own);

    if (own.first != NULL) {
        add_own_departure(j, e, &own);
        return;
    }
    xml_foreach(trouble, e->xml, "trouble") {
        if (is_departure(trouble)) {
            struct departure d = departure_of(e, xml_get(trouble, "node"));

            if (d.first == trouble) {
                add_peer(j, e, xml_get(trouble, "node"), &d);
            }
        }
    }
}

/* ---- faults of this node that no loss or fencing has followed ---- */

static bool is_daemon_fault(const struct node_fact *f)
{
    return f->kind == FACT_DAEMON_HUNG || f->kind == FACT_DAEMON_KILLED || f->kind == FACT_DAEMON_EXITED;
}

static bool is_fault(const struct join *j, int i)
{
    const struct node_fact *f = &j->facts[i];

    return is_daemon_fault(f) || f->kind == FACT_PAUSED || f->kind == FACT_STALLED || f->kind == FACT_PANIC ||
           is_corosync_lost(f) || node_fact_blames_interface(f) || is_sudden_boot(j, i);
}

static struct entry *incident_at(incident_list_t *list, long long at, long long end)
{
    XML_AUTO xmlNode *event = xml_new("fact");

    for (unsigned i = list->entries->len; i > 0; i--) {
        struct entry *e = list->entries->pdata[i - 1];

        if (e->incident && end >= e->at - QUIET_S && at <= e->end + QUIET_S) {
            return e;
        }
    }
    xml_set_int(event, "at", at);
    return entry_for(list, event, true);
}

/* What the ring does meanwhile has nothing to do with a daemon that fails. */
static bool is_related(const struct node_fact *f, const struct node_fact *fault)
{
    bool of_ring = f->peer != NULL || f->kind == FACT_TOKEN_LOST || f->kind == FACT_FENCING_ASKED;

    if (f->kind == FACT_STACK_STARTED) {
        return f->at > fault->at;
    }
    return !of_ring || !is_daemon_fault(fault);
}

static void add_fault(const struct join *j, int fault)
{
    long long at = begin_of(j, fault), end = is_boot(j, fault) ? at : j->facts[fault].at;
    struct entry *e = incident_at(j->list, at, end);
    struct account account = {.first = -1};
    int i = fault;

    xml_foreach(trouble, e->xml, "trouble") {
        account.lines += same_text(xml_get(trouble, "kind"), "own");
    }
    while (i > 0 && !j->listed[i - 1] && j->facts[i - 1].at >= at - QUIET_S && j->facts[i - 1].at <= end) {
        i--;
    }
    for (; i <= fault || (i < j->count && llabs(begin_of(j, i) - end) <= QUIET_S); i++) {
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

void list_add_fact(incident_list_t *list, const xmlNode *event)
{
    xml_add_copy(list->facts, event);
}

void incident_list_join_facts(incident_list_t *list, time_text_fn time_text)
{
    unsigned long most = xmlChildElementCount(list->facts) + 1;
    struct node_fact *facts = g_new0(struct node_fact, most);
    bool *listed = g_new0(bool, most);
    struct join j = {.list = list, .time_text = time_text, .facts = facts, .listed = listed};
    unsigned entries = list->entries->len;

    xml_foreach(event, list->facts, "fact") {
        if (node_fact_read(event, &facts[j.count])) {
            j.own = text_or(facts[j.count++].node, j.own);
        }
    }
    for (unsigned i = 0; i < entries; i++) {
        add_departures(&j, list->entries->pdata[i]);
    }
    for (int i = 0; i < j.count; i++) {
        if (!listed[i] && is_fault(&j, i)) {
            add_fault(&j, i);
        }
    }
    if (list->entries->len > entries) {
        g_ptr_array_sort(list->entries, earlier_first);
    }
    g_free(facts);
    g_free(listed);
}
