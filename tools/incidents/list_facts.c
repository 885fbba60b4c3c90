/* Joins the facts of each node to the entries (doc/incidents.md). Pure.
 *
 * A fault is an incident of its node. Any other fact is kept until a later one cancels it, as a link that
 * comes up cancels its failure. If the node is lost or fenced before that, the fact is listed there. */
#include "config.h"
#include "tools/incidents/list_parts.h"

#include "lib/common/results.h"
#include "lib/common/text.h"

constexpr unsigned MAX_KEPT = 256;
constexpr unsigned MAX_LINES = 24; /* of facts in one entry */
/* These two are by the clock of one node. */
constexpr long long FLAP_S = 120;   /* between the failures of a link that make an incident */
constexpr long long MOMENT_S = 120; /* for which a fact that nothing cancels is kept */
constexpr unsigned FLAPS = 3;

struct fact_state {
    GPtrArray *kept;  /* events */
    GPtrArray *flaps; /* the events of links that have failed lately, and of their recovery */
    const struct node_fact *last;
    const struct event *after_hole; /* the latest fact that follows unwritten ones, until an entry says so */
    const char *boot;
    const struct node_fact *heard; /* a corosync that reports, since the boot; or NULL */
    bool has_restarted;            /* since its lasting incident began */
};

void fact_state_free(struct fact_state *facts)
{
    if (facts != nullptr) {
        g_ptr_array_unref(facts->kept);
        g_ptr_array_unref(facts->flaps);
        g_free(facts);
    }
}

static const struct node_fact *fact_at(const GPtrArray *events, unsigned i)
{
    return &((const struct event *)events->pdata[i])->fact;
}

/* ---- kinds ---- */

static bool is_pause(const struct node_fact *f)
{
    return f->kind == FACT_PAUSED || f->kind == FACT_STALLED || f->kind == FACT_FROZEN;
}

static bool is_corosync_lost(const struct node_fact *f)
{
    return f->kind == FACT_COROSYNC_DIED || f->kind == FACT_COROSYNC_GONE;
}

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

static bool is_of_ring(const struct node_fact *f)
{
    return f->peer != nullptr || f->kind == FACT_TOKEN_LOST || f->kind == FACT_FENCING_ASKED;
}

/* It holds until another fact cancels it. */
static bool is_lasting(const struct node_fact *f)
{
    return f->kind == FACT_LINK_DOWN || f->kind == FACT_PEER_SILENT || f->kind == FACT_PEER_LEFT ||
           f->kind == FACT_QUORUM_LOST || f->kind == FACT_COROSYNC_STOP || f->kind == FACT_STACK_STOPPING ||
           f->kind == FACT_STACK_STOPPED || f->kind == FACT_MACHINE_STOPPING;
}

static bool cancels(const struct node_fact *f, const struct node_fact *earlier)
{
    switch (f->kind) {
    case FACT_HEARD:
        return is_of_ring(earlier) || earlier->kind == FACT_QUORUM_LOST ||
               earlier->kind == FACT_COROSYNC_STOP;
    case FACT_STACK_STARTED: return !is_of_ring(earlier);
    case FACT_LINK_UP:
        return earlier->kind == FACT_LINK_DOWN && same_name(earlier->peer, f->peer) &&
               earlier->number == f->number;
    case FACT_PEER_JOINED:
        return earlier->peer != nullptr ? same_name(earlier->peer, f->peer) && earlier->kind != FACT_LINK_DOWN
                                        : is_of_ring(earlier);
    case FACT_QUORUM_BACK: return earlier->kind == FACT_QUORUM_LOST;
    default: return false;
    }
}

/* ---- lines ---- */

static struct trouble *own_line(const struct entry *e, const char *node, enum fact_kind kind)
{
    for (unsigned i = 0; i < e->troubles->len; i++) {
        struct trouble *t = e->troubles->pdata[i];

        if (t->kind == OWN_FACT && t->fact.kind == kind && same_text(t->node, node)) {
            return t;
        }
    }
    return nullptr;
}

/* What a node sees of several peers at once is one line. */
static bool add_peer(incident_list_t *list, struct entry *e, const struct node_fact *f)
{
    for (unsigned i = 0; f->peer != nullptr && i < e->troubles->len; i++) {
        struct trouble *t = e->troubles->pdata[i];
        bool is_alike = t->kind == OWN_FACT && t->fact.kind == f->kind && t->fact.number == f->number &&
                        t->fact.state == f->state && same_text(t->node, f->node) && t->fact.peer != nullptr;

        if (is_alike && t->at == f->at && t->count == 1 && !same_text(t->fact.peer, f->peer)) {
            g_autofree char *peers = g_strconcat(t->fact.peer, ", ", f->peer, nullptr);

            g_hash_table_remove(e->distinct, t);
            t->fact.peer = g_string_chunk_insert_const(list->texts, peers);
            g_hash_table_add(e->distinct, t);
            return true;
        }
    }
    return false;
}

static void add_own(incident_list_t *list, struct entry *e, const struct node_fact *f)
{
    struct trouble line = {OWN_FACT, f->at, f->node, .fact = *f};
    const struct trouble *hung = own_line(e, f->node, FACT_DAEMON_HUNG);
    struct trouble *without_quorum = own_line(e, f->node, FACT_QUORUM_LOST);

    if (f->kind == FACT_QUORUM_BACK && without_quorum != nullptr) {
        without_quorum->fact.sbd = false; /* it was not reset for that */
    }
    /* a daemon that hung is ended by a signal */
    if (!node_fact_is_listed(f) || add_peer(list, e, f) ||
        (f->kind == FACT_DAEMON_KILLED && hung != nullptr && same_text(hung->fact.text, f->text))) {
        return;
    }
    /* many pauses must not push out the end of corosync */
    if (e->troubles->len > MAX_LINES && !g_hash_table_contains(e->distinct, &line) &&
        own_line(e, f->node, f->kind) != nullptr) {
        e->more_troubles++;
    } else {
        entry_add(e, &line);
    }
}

static void add_hole(struct entry *e, struct fact_state *facts, const struct event *event)
{
    const struct event *next = g_steal_pointer(&facts->after_hole);

    if (next != nullptr && event->tick - next->tick <= MOMENT_S * 1000) {
        entry_add(e, &(struct trouble){OWN_UNWRITTEN, .at = next->fact.unwritten, .node = next->fact.node});
    }
}

/* A fact about a peer that is outside the witness's ring too says nothing of this loss. */
static void add_kept(incident_list_t *list, struct entry *e, struct fact_state *facts,
                     const struct event *event, bool with_ring)
{
    add_hole(e, facts, event);
    for (unsigned i = 0; i < facts->kept->len;) {
        const struct event *kept = facts->kept->pdata[i];
        const struct node_fact *f = &kept->fact;
        bool is_of_outsider =
            f->peer != nullptr && event->members != nullptr && !has_word(event->members, f->peer);

        if (is_of_outsider || (is_of_ring(f) && !with_ring)) {
            i++;
            continue;
        }
        if (is_lasting(f) || event->tick - kept->tick <= MOMENT_S * 1000) {
            add_own(list, e, f);
        }
        g_ptr_array_remove_index(facts->kept, i);
    }
}

/* How the witness of the loss saw the node leave its ring. If the fencing came first, that is no cause. */
static void add_seen(struct entry *e, const struct fact_state *facts, const struct event *loss)
{
    long long asked = loss->loss.offline ? loss->loss.asked : 0;

    if (asked > 0 && !loss->loss.returned) {
        entry_add(e, &(struct trouble){SEEN_MEMBER, .at = asked, .node = loss->node});
    }
    for (unsigned i = 0; facts != nullptr && i < facts->kept->len; i++) {
        const struct node_fact *f = fact_at(facts->kept, i);

        if (!same_name(f->peer, loss->node) || (loss->loss.offline && f->at >= asked)) {
            continue;
        }
        if (f->kind == FACT_LINK_DOWN) {
            entry_add(e, &(struct trouble){SEEN_LINK_DOWN, f->at, loss->node, .fact = *f});
        } else if (f->kind == FACT_PEER_LEFT || f->kind == FACT_PEER_SILENT) {
            entry_add(e, &(struct trouble){f->kind == FACT_PEER_LEFT ? SEEN_LEAVE : SEEN_SILENCE, .at = f->at,
                                           .node = loss->node});
        }
    }
}

/* The node had asked, without a delay, for the fencing of the node that has now fenced it. */
static void add_race(struct entry *e, const struct event *fencing)
{
    const struct trouble *request = own_line(e, fencing->node, FACT_FENCING_ASKED);

    if (request != nullptr && request->fact.number == 1 &&
        same_name(request->fact.text, fencing->fencing.by) && !fencing->fencing.failed &&
        !fencing->fencing.watchdog) {
        entry_add(e, &(struct trouble){HINT_RACE, fencing->at, fencing->node, .fact = request->fact});
    }
}

/* A ring that has lost another node has thereby explained its lost token. */
static void forget_tokens(incident_list_t *list, const struct event *loss)
{
    GHashTableIter iter;
    gpointer value;

    for (g_hash_table_iter_init(&iter, list->nodes); g_hash_table_iter_next(&iter, nullptr, &value);) {
        const struct node_state *n = value;

        for (unsigned i = n->facts != nullptr && has_word(loss->members, n->name) ? n->facts->kept->len : 0;
             i > 0; i--) {
            if (fact_at(n->facts->kept, i - 1)->kind == FACT_TOKEN_LOST) {
                g_ptr_array_remove_index(n->facts->kept, i - 1);
            }
        }
    }
}

/* An agent outlives its fencer, and a fencer that has restarted knows no earlier request. So the witness of
 * the loss may not know that some node had asked for the fencing. */
static bool follows_request(const incident_list_t *list, const struct event *loss)
{
    GHashTableIter iter;
    gpointer value;

    for (g_hash_table_iter_init(&iter, list->nodes); g_hash_table_iter_next(&iter, nullptr, &value);) {
        const struct fact_state *facts = ((const struct node_state *)value)->facts;

        for (unsigned i = 0; facts != nullptr && i < facts->kept->len; i++) {
            const struct node_fact *f = fact_at(facts->kept, i);

            if (f->kind == FACT_FENCING_ASKED && same_name(f->text, loss->node) && f->at < loss->at) {
                return true;
            }
        }
    }
    return false;
}

/* No ring reports the return of a remote node. */
void list_forget_requests(incident_list_t *list, const char *target)
{
    GHashTableIter iter;
    gpointer value;

    for (g_hash_table_iter_init(&iter, list->nodes); g_hash_table_iter_next(&iter, nullptr, &value);) {
        const struct fact_state *facts = ((const struct node_state *)value)->facts;

        for (unsigned i = facts != nullptr ? facts->kept->len : 0; i > 0; i--) {
            const struct node_fact *f = fact_at(facts->kept, i - 1);

            if (f->kind == FACT_FENCING_ASKED && same_name(f->text, target)) {
                g_ptr_array_remove_index(facts->kept, i - 1);
            }
        }
    }
}

void list_add_facts_of(incident_list_t *list, struct entry *e, const struct event *event)
{
    struct fact_state *own = list_node(list, event->node)->facts;
    const struct trouble shutdown = {SEEN_SHUTDOWN, .at = event->shutdown, .node = event->node};

    if (own != nullptr) {
        add_kept(list, e, own, event, true);
    }
    if (event->shutdown > 0 && !g_hash_table_contains(e->distinct, &shutdown)) {
        entry_add(e, &shutdown);
    }
    if (event->kind == EVENT_LOST) {
        struct trouble *line = list_node(list, event->node)->loss->trouble;

        line->incomplete |= line->kind == TROUBLE_LOST && follows_request(list, event);
        add_seen(e, list_node(list, event->witness)->facts, event);
        forget_tokens(list, event);
    }
}

/* ---- facts ---- */

static void add_boot(incident_list_t *list, struct node_state *n, const struct event *event)
{
    const struct node_fact *f = &event->fact, *last = n->facts->last;
    bool is_sudden =
        f->unwritten == 0 && last->kind != FACT_RECORDER_ENDED && last->kind != FACT_STACK_STOPPED;
    struct trouble line = {is_sudden ? OWN_SUDDEN_BOOT : OWN_BOOT, f->number, f->node, .fact = *f};
    struct event end = *event;

    end.at = line.fact.alive = MAX(f->alive, last->at);
    line.fact.sbd = n->facts->heard != nullptr && n->facts->heard->sbd;
    line.is_heard = n->facts->heard != nullptr;
    if (is_sudden || n->incident_lasts) {
        struct entry *e = list_take_unseen(list, n, &end);

        add_kept(list, e, n->facts, &end, n->loss == nullptr);
        entry_add(e, &line);
    }
    g_ptr_array_set_size(n->facts->kept, 0);
    n->facts->heard = nullptr;
}

void list_forget_facts(struct node_state *n, const char *boot)
{
    if (n->facts != nullptr && !same_text(n->facts->boot, boot)) {
        g_ptr_array_set_size(n->facts->kept, 0);
    }
}

/* Whether the link has gone down again and again, while its peer stayed in the ring. */
static bool note_flap(struct fact_state *facts, const struct event *event)
{
    const struct node_fact *f = &event->fact;
    bool is_of_link = f->kind == FACT_LINK_DOWN || f->kind == FACT_LINK_UP;
    unsigned downs = f->kind == FACT_LINK_DOWN;
    long long later = f->at;

    for (unsigned i = facts->flaps->len; i > 0; i--) {
        const struct node_fact *other = fact_at(facts->flaps, i - 1);
        bool is_same = same_name(other->peer, f->peer) && (!is_of_link || other->number == f->number);

        if (f->kind == FACT_HEARD || facts->flaps->len > MAX_KEPT ||
            (is_same && (!is_of_link || later - other->at > FLAP_S))) {
            g_ptr_array_remove_index(facts->flaps, i - 1);
        } else if (is_same && other->kind == FACT_LINK_DOWN) {
            downs++;
            later = other->at;
        }
    }
    if (is_of_link) {
        g_ptr_array_add(facts->flaps, (gpointer)event);
    }
    return f->kind == FACT_LINK_DOWN && downs >= FLAPS;
}

static void add_flaps(struct entry *e, struct fact_state *facts, const struct node_fact *last)
{
    const struct trouble line = {OWN_FACT, .node = last->node, .fact = *last};
    bool is_listed = g_hash_table_contains(e->distinct, &line);

    for (unsigned i = 0; !is_listed && i + 1 < facts->flaps->len; i++) {
        const struct node_fact *f = fact_at(facts->flaps, i);

        if (same_name(f->peer, last->peer) && f->number == last->number) {
            entry_add(e, &(struct trouble){OWN_FACT, f->at, f->node, .fact = *f});
            e->at = MIN(e->at, f->at);
        }
    }
}

/* What a node that is away sees after its boot is no cause of its loss. */
static bool is_of_absence(const struct node_state *n, const struct node_fact *f)
{
    bool is_of_outsider = f->peer != nullptr && n->loss != nullptr && n->loss->event->members != nullptr &&
                          !has_word(n->loss->event->members, f->peer);

    return n->incident_lasts && (n->loss != nullptr || n->is_down) && !n->facts->has_restarted &&
           !is_of_outsider;
}

static void cancel_kept(struct fact_state *facts, const struct event *event)
{
    for (unsigned i = facts->kept->len; i > 0; i--) {
        const struct node_fact *earlier = fact_at(facts->kept, i - 1);
        bool is_stale = !is_lasting(earlier) && event->fact.at - earlier->at > MOMENT_S;

        /* a link may have come up unrecorded */
        if (cancels(&event->fact, earlier) || is_stale || event->fact.unwritten > 0 ||
            i + MAX_KEPT <= facts->kept->len) {
            g_ptr_array_remove_index(facts->kept, i - 1);
        }
    }
}

void list_add_fact(incident_list_t *list, const struct event *event)
{
    const struct node_fact *f = &event->fact;
    struct node_state *n = list_node(list, f->node);

    if (n->facts == nullptr) {
        n->facts = g_memdup2(&(struct fact_state){.kept = g_ptr_array_new(), .flaps = g_ptr_array_new()},
                             sizeof(*n->facts));
    }
    struct fact_state *facts = n->facts;
    struct entry *e = node_incident(n, event);
    bool is_flapping = note_flap(facts, event);

    facts->after_hole = f->unwritten > 0 ? event : facts->after_hole;
    if (e != nullptr) {
        add_hole(e, facts, event);
    }
    if (f->kind == FACT_RECORDER_STARTED && facts->boot != nullptr && !same_text(facts->boot, f->text)) {
        add_boot(list, n, event);
    }
    cancel_kept(facts, event);
    facts->boot = f->kind == FACT_RECORDER_STARTED ? text_or(f->text, "") : facts->boot;
    facts->heard = f->kind == FACT_HEARD ? f : facts->heard;
    facts->has_restarted = n->incident_lasts && (facts->has_restarted || f->kind == FACT_HEARD ||
                                                 f->kind == FACT_RECORDER_STARTED);
    facts->last = f;
    if (e != nullptr && is_of_absence(n, f)) {
        add_own(list, e, f);
    } else if (node_fact_is_fault(f) || is_flapping) {
        n->incident = e = entry_take(list, e, event, true);
        e->at = is_pause(f) ? MIN(e->at, f->at - f->number / 1000) : e->at;
        /* its loss may follow much later */
        n->incident_lasts = n->incident_lasts || is_corosync_lost(f) || f->kind == FACT_OWN_FENCING_ASKED;
        if (is_flapping) {
            add_flaps(e, facts, f);
        }
        add_kept(list, e, facts, event,
                 !is_daemon_fault(f) && !is_flapping && !node_fact_blames_interface(f));
        add_own(list, e, f);
    } else if (e != nullptr && entry_is_recent(e, event) && !n->is_absent && e->losses->len == 0 &&
               (f->kind == FACT_DAEMON_REPLACED ||
                (f->kind == FACT_LINK_UP && own_line(e, f->node, FACT_LINK_DOWN) != nullptr))) {
        add_own(list, e, f);
    } else if (node_fact_is_listed(f) && f->kind != FACT_LINK_UP && f->kind != FACT_QUORUM_BACK &&
               f->kind != FACT_STACK_STARTED) {
        g_ptr_array_add(facts->kept, (gpointer)event);
    }
}

/* ---- conclusions ---- */

/* What a node's own lines in one entry say. */
struct account {
    unsigned causes;            /* lines from before its boot */
    const struct trouble *boot; /* without a shutdown; or NULL */
    long long ring_failed_at;   /* the last time; or 0 */
    bool paused, is_incomplete;
    bool unreached;        /* a link or the token failed while the interface was up */
    bool interface_failed; /* or while it was not */
};

static struct account account_of(const struct entry *e, const char *node)
{
    struct account a = {};

    for (unsigned i = 0; i < e->troubles->len; i++) {
        const struct trouble *t = e->troubles->pdata[i];

        if (trouble_is_own(t) && same_text(t->node, node)) {
            a.causes += a.boot == nullptr && t->kind != OWN_SUDDEN_BOOT;
            a.boot = a.boot == nullptr && t->kind == OWN_SUDDEN_BOOT ? t : a.boot;
            a.paused = a.paused || (t->kind == OWN_FACT && is_pause(&t->fact));
            if (t->fact.kind == FACT_TOKEN_LOST || t->fact.kind == FACT_PEER_SILENT) {
                a.ring_failed_at = MAX(a.ring_failed_at, t->last);
            }
            a.is_incomplete = a.is_incomplete || t->kind == OWN_UNWRITTEN;
            a.unreached = a.unreached || t->fact.state == INTERFACE_UP;
            a.interface_failed = a.interface_failed || node_fact_blames_interface(&t->fact);
        }
    }
    return a;
}

/* Where to look next, if the facts of a lost node leave that open. Each hint rests on the absence of a
 * fact. */
static void add_hint(incident_list_t *list, struct entry *e, const struct loss *loss)
{
    const struct event *event = loss->event;
    const struct node_state *n = list_node(list, event->node);
    const struct account a = account_of(e, n->name);
    struct trouble hint = {HINT_AWAITED, event->at, .node = n->name};

    if (n->facts == nullptr || a.is_incomplete || loss->trouble->kind != TROUBLE_LOST) {
        return;
    }
    if (n->loss == loss && (n->last == nullptr || n->last->index < event->index)) {
        hint.kind = HINT_AWAITED;
    } else if (a.boot != nullptr &&
               (a.boot->at <= loss->earlier_boot || a.boot->at + longest_silence(event) < event->at)) {
        return; /* these lines are of an earlier loss */
    } else if (a.boot != nullptr && a.causes == 0 &&
               event->at - a.boot->fact.alive > longest_silence(event)) {
        hint.kind = HINT_UNRECORDED;
    } else if (a.boot != nullptr && a.boot->is_heard && a.causes == 0) {
        hint = (struct trouble){HINT_HALTED, event->at, n->name, .fact = {.sbd = a.boot->fact.sbd}};
    } else if (a.ring_failed_at > loss->earlier_boot && a.unreached && !a.interface_failed && !a.paused) {
        hint.kind = HINT_UNREACHED;
    } else {
        return;
    }
    if (!g_hash_table_contains(e->distinct, &hint)) {
        entry_add(e, &hint);
    }
}

/* A controller that learns of its own node's fencing exits with this status, and pacemakerd then stops. */
static void explain_exit(struct entry *e, const struct event *fencing)
{
    struct trouble *exited = own_line(e, fencing->node, FACT_DAEMON_EXITED);

    if (exited == nullptr || fencing->fencing.failed || exited->fact.number != CRM_EX_FATAL ||
        !same_text(exited->fact.text, "pacemaker-controld") || exited->at < fencing->fencing.asked) {
        return;
    }
    g_hash_table_remove(e->distinct, exited);
    exited->kind = OWN_FENCED_ALIVE;
    for (unsigned i = 0; i < e->troubles->len; i++) {
        struct trouble *t = e->troubles->pdata[i];

        t->is_effect =
            t->is_effect || (t->kind == OWN_FACT && same_text(t->node, fencing->node) &&
                             (t->fact.kind == FACT_STACK_STOPPED || t->fact.kind == FACT_COROSYNC_STOP));
    }
}

static void finish_entry(incident_list_t *list, struct entry *e)
{
    for (unsigned i = 0; i < e->fencings->len; i++) {
        const struct event *fencing = e->fencings->pdata[i];
        const struct trouble remote = {HINT_REMOTE, fencing->at, .node = fencing->node};

        explain_exit(e, fencing);
        add_race(e, fencing);
        if (fencing->remote && fencing->fencing.client == nullptr &&
            !g_hash_table_contains(e->distinct, &remote)) {
            entry_add(e, &remote);
        }
    }
    for (unsigned i = e->troubles->len; i > 0; i--) {
        struct trouble *t = e->troubles->pdata[i - 1];
        /* Pacemaker's daemons exit with corosync */
        bool with_corosync = t->kind == OWN_FACT && t->fact.kind == FACT_DAEMON_EXITED &&
                             (own_line(e, t->node, FACT_COROSYNC_DIED) != nullptr ||
                              own_line(e, t->node, FACT_COROSYNC_GONE) != nullptr);

        if (t->is_effect || with_corosync) {
            g_hash_table_remove(e->distinct, t);
            g_ptr_array_remove_index(e->troubles, i - 1);
        }
    }
    for (unsigned i = 0; i < e->losses->len; i++) {
        const struct loss *loss = e->losses->pdata[i];
        const char *node = loss->event->node;
        bool may_have_asked =
            own_line(e, node, FACT_OWN_FENCING_ASKED) != nullptr || account_of(e, node).is_incomplete;

        /* the witness of the loss may not have heard of that request */
        loss->trouble->incomplete |= loss->trouble->kind == TROUBLE_LOST && may_have_asked;
        add_hint(list, e, loss);
    }
}

void list_finish_facts(incident_list_t *list)
{
    for (unsigned i = 0; i < list->entries->len; i++) {
        finish_entry(list, list->entries->pdata[i]);
    }
}
