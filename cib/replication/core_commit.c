/* When an administrator's change is acknowledged (doc/terms.md). Pure.
 *
 * A change is executed when it is delivered; only its reply waits. In a round, every manager writes its copy
 * and says so. The reply is a success after a round whose message named the present term. A change that could
 * not name it, because an exchange was under way, the term was not promised on disk yet or is no majority's,
 * gets a further round with a message that changes nothing but the stamp. */
#include "config.h"
#include "cib/replication/core_private.h"

#include <inttypes.h>
#include <string.h>
#include "cib/cib_client.h"
#include "cib/document/ops.h"
#include "pacemaker/common/log.h"
#include "pacemaker/common/must_hold.h"
#include "pacemaker/common/results.h"

/* Of calls that wait, and of confirmations that are owed. */
#define MAX_WAITING 10000u
#define IN_EFFECT "The change is in effect, but not known to be durable: "

/* A change that a client of this node has asked for. */
struct call {
    xmlNode *reply;
    uint64_t mark;     /* that it left */
    bool needs_quorum; /* there was quorum when the client asked */
    uint64_t round;    /* number of its last one */
    char *key;         /* of that round's message; NULL while an exchange is under way */
    struct {
        bool delivered, in_term, by_request;
        bool covers_all;      /* it left no later change uncommitted */
        uint64_t mark, write; /* of this node after that message */
        struct place place;   /* its epoch and its count of changes then */
        GPtrArray *saved;     /* struct member: the peers that have it on disk */
    } is;
};

/* A confirmation that waits for the disk. */
struct owed {
    char *node, *key;
    uint64_t mark, write;
    bool in_term;
};

static void end_round(struct call *call)
{
    g_clear_pointer(&call->key, g_free);
    g_ptr_array_set_size(call->is.saved, 0);
    call->is.delivered = false;
}

static void call_free(gpointer data)
{
    struct call *call = data;

    g_free(call->key);
    g_ptr_array_unref(call->is.saved);
    xml_free(call->reply);
    g_free(call);
}

static void owed_free(gpointer data)
{
    struct owed *owed = data;

    g_free(owed->node);
    g_free(owed->key);
    g_free(owed);
}

void commit_clear(cib_core_t *core)
{
    g_queue_clear_full(&core->calls, call_free);
    g_queue_clear_full(&core->owed, owed_free);
}

/* ---- quorum and term ---- */

/* A member of unknown votes counts as one. */
static unsigned long long votes_present(const cib_core_t *core)
{
    const GPtrArray *members = core->exchange.members;
    unsigned long long votes = core->present - MIN(core->present, members->len);

    for (guint i = 0; i < members->len; i++) {
        votes += ((const struct member *)members->pdata[i])->votes;
    }
    return votes;
}

enum quorum {
    QUORUM_NONE,
    QUORUM_OF_NODES, /* but too few of them run a CIB manager, and can offer a disk */
    QUORUM_OF_MANAGERS,
};

/* Nobody has quorum beside a majority, unless a quorum device gives it to fewer nodes. */
static enum quorum ask_for_quorum(const cib_core_t *core)
{
    bool majority = core->exchange.phase == PHASE_SETTLED && core->exchange.term.kind == TERM_MAJORITY;
    struct cib_votes votes = {0};

    core->ops.votes(core->arg, &votes);
    if (majority && (votes.quorate || !votes.device)) {
        return QUORUM_OF_MANAGERS;
    }
    if (!votes.quorate) {
        return QUORUM_NONE;
    }
    return votes_present(core) + votes.spare >= votes.in_ring ? QUORUM_OF_MANAGERS : QUORUM_OF_NODES;
}

/* One that is silent may have a later copy. */
static bool all_have_answered(const cib_core_t *core)
{
    const GPtrArray *members = core->exchange.members;
    bool all = members->len >= core->present;

    for (guint i = 0; i < members->len && all; i++) {
        const struct member *member = members->pdata[i];

        all = member->dialect == DIALECT_PLAIN || member->dialect == DIALECT_CONFIRMS ||
              exchange_offer(core, member->name) != NULL;
    }
    return all;
}

/* The managers present may commit changes, as soon as a majority's term is promised. */
static bool may_commit(const cib_core_t *core, enum quorum quorum)
{
    return core->exchange.phase == PHASE_SETTLED && quorum == QUORUM_OF_MANAGERS &&
           (core->exchange.term.kind == TERM_MAJORITY || all_have_answered(core));
}

/* saved: NULL, or the state of the copy that is known to be on all disks. */
static void name_term(const cib_core_t *core, xmlNode *message, const struct place *saved)
{
    const struct exchange *exchange = &core->exchange;
    enum quorum quorum = ask_for_quorum(core);

    xml_set_bool(message, "cib_quorate", quorum != QUORUM_NONE);
    if (!may_commit(core, quorum) || (exchange->term.kind == TERM_MAJORITY && !exchange->open)) {
        return;
    }
    if (stamp_saves_first(&exchange->term, exchange->offers->len)) {
        if (saved == NULL) {
            return;
        }
        xml_set_int(message, "cib_saved_epoch", saved->epoch);
        xml_set_int(message, "cib_saved_count", saved->count);
    }
    xml_set_int(message, "cib_term", exchange->term.number);
}

void commit_name_term(cib_core_t *core, xmlNode *request)
{
    name_term(core, request, NULL);
}

/* A message that was sent in an earlier term comes before its sender's next offer. */
static bool names_term(const cib_core_t *core, const xmlNode *message)
{
    long long term = -1;

    return xml_get_int(message, "cib_term", &term) == 0 && term == core->exchange.term.number &&
           exchange_shares_term(core, xml_get(message, "src"));
}

void commit_stamp(cib_core_t *core, const xmlNode *request)
{
    struct place saved = {xml_int_or(request, "cib_saved_epoch", core->stamp.changed.epoch),
                          xml_int_or(request, "cib_saved_count", core->stamp.changed.count)};

    if (names_term(core, request)) {
        core->exchange.open = true;
        stamp_commit_saved(&core->stamp, &core->exchange.term, cib_version_of(core->cib, 0).epoch, saved);
    }
}

/* ---- messages ---- */

static char *key_of(const xmlNode *message)
{
    const char *client = xml_get(message, "cib_clientid"), *call = xml_get(message, "cib_callid");

    return g_strdup_printf("%s/%s", client != NULL ? client : "", call != NULL ? call : "");
}

/* what: "saved", "unsaved", or to this node itself "overdue". mark: NULL unless both share the term. */
static void tell(cib_core_t *core, const char *node, const char *what, const char *key, const uint64_t *mark)
{
    XML_AUTO xmlNode *message = core_noop_new();

    xml_set(message, "cib_host", node);
    xml_set(message, "cib_confirmation", what);
    xml_set(message, "cib_confirmed_call", key);
    if (mark != NULL) {
        xml_setf(message, "cib_mark", "%" PRIx64, *mark);
    }
    core_send(core, node, message);
}

void cib_core_ask(const cib_core_t *core, xmlNode *request)
{
    const struct cib_op *op = cib_op_find(xml_get(request, "cib_op"));

    xml_unset(request, "cib_confirm");
    if (op != NULL && op->modifies && op->fn != NULL && strcmp(op->name, CIB_OP_UPGRADE) != 0 &&
        !section_is_status(xml_get(request, "cib_section")) &&
        (cib_request_options(request) & (CIB_OPT_DISCARD_REPLY | CIB_OPT_DRYRUN)) == 0) {
        xml_set_int(request, "cib_confirm", core->present);
    }
}

/* ---- calls of this node's clients ---- */

static struct call *find_call(const cib_core_t *core, const char *key)
{
    for (const GList *item = core->calls.head; item != NULL && key != NULL; item = item->next) {
        if (g_strcmp0(((struct call *)item->data)->key, key) == 0) {
            return item->data;
        }
    }
    return NULL;
}

static void answer(cib_core_t *core, struct call *call)
{
    g_queue_remove(&core->calls, call);
    core_reply_to_client(core, call->reply, call->reply);
    call_free(call);
}

static void fail(cib_core_t *core, struct call *call, int rc, const char *why)
{
    log_warn("%s", why);
    xml_free(xml_first(call->reply, "cib_calldata"));
    xml_add_taken(xml_add(call->reply, "cib_calldata"), core_failure_new(call->reply, why));
    xml_set_int(call->reply, "cib_rc", rc);
    answer(core, call);
}

/* The commit rule. An earlier release confirms requests, but has no stamp to count in a majority's term. */
static bool is_durable(const cib_core_t *core, const struct call *call)
{
    const struct exchange *exchange = &core->exchange;
    bool majority = exchange->term.kind == TERM_MAJORITY, all = exchange->members->len >= core->present;
    unsigned long long votes = 0;

    if (!call->is.delivered || core->written < call->is.write) {
        return false;
    }
    for (guint i = 0; i < exchange->members->len; i++) {
        const struct member *member = exchange->members->pdata[i];
        bool stamps = exchange_offer(core, member->name) != NULL;
        bool confirms =
            member->dialect != DIALECT_PLAIN && (member->dialect != DIALECT_CONFIRMS || call->is.by_request);

        if (core_is_me(core, member->name) || g_ptr_array_find(call->is.saved, member, NULL)) {
            votes += stamps || !majority ? member->votes : 0;
        } else if (confirms) {
            all = false;
        }
    }
    return stamp_is_durable((unsigned)MIN(votes, UINT32_MAX), exchange->total, all && !majority);
}

static void acknowledge(cib_core_t *core, struct call *call)
{
    const struct term *term = &core->exchange.term;
    bool committed = call->is.in_term && core->exchange.phase == PHASE_SETTLED &&
                     (term->kind != TERM_MAJORITY || (core->exchange.open && core->promised == term->number));

    must_hold(is_durable(core, call), "a change is acknowledged that a quorum of disks does not have");
    must_hold(committed || !call->needs_quorum, "a change is acknowledged outside of term %lld",
              term->number);
    core->durable_mark = committed && call->is.covers_all ? call->is.mark : core->durable_mark;
    answer(core, call);
}

/* The round's message has come back, and was executed. */
static void begin_round(cib_core_t *core, struct call *call, const xmlNode *message, bool by_request)
{
    call->is.delivered = true;
    call->is.in_term = names_term(core, message);
    call->is.by_request = by_request;
    call->is.covers_all = core->stamp.committed.count == core->stamp.changed.count;
    call->is.mark = core->stamp.mark;
    call->is.place = (struct place){cib_version_of(core->cib, 0).epoch, core->stamp.changed.count};
    call->is.write = core->writes;
}

/* durable: its last round was. */
static void send_round(cib_core_t *core, struct call *call, bool durable)
{
    XML_AUTO xmlNode *message = core_noop_new();

    end_round(call);
    call->round = ++core->rounds;
    xml_set(message, "cib_confirmation", "commit");
    xml_set(message, "cib_clientid", "round");
    xml_setf(message, "cib_callid", "%" PRIu64, call->round);
    name_term(core, message, durable ? &call->is.place : NULL);
    call->key = key_of(message);
    core_send(core, NULL, message);
}

/* Where the nodes have quorum but their CIB managers have not, the call waits: the others may be starting. */
static void advance(cib_core_t *core, struct call *call)
{
    enum quorum quorum;
    bool durable;

    if (core->exchange.phase != PHASE_SETTLED) {
        end_round(call);
        return;
    }
    durable = is_durable(core, call);
    if (durable && call->is.in_term) {
        acknowledge(core, call);
        return;
    }
    if (!durable && call->key != NULL) {
        return;
    }
    quorum = ask_for_quorum(core);
    if (quorum == QUORUM_NONE && call->needs_quorum) {
        fail(core, call, -PCMK_ERR_NO_QUORUM, IN_EFFECT "quorum was lost, and the others may undo it");
    } else if (quorum == QUORUM_NONE && durable) {
        acknowledge(core, call);
    } else if (!durable || may_commit(core, quorum)) {
        core->exchange.open = core->exchange.open || durable; /* each of those writes had the promise */
        send_round(core, call, durable);
    }
}

/* The timer runs for the oldest call, and again for each of its rounds. */
void commit_review(cib_core_t *core)
{
    const struct call *oldest;

    for (GList *item = core->owed.head; item != NULL && core->exchange.phase != PHASE_SETTLED;
         item = item->next) {
        ((struct owed *)item->data)->in_term = false; /* it must not count for a round of the next term */
    }
    for (GList *item = core->calls.head, *next; item != NULL; item = next) {
        next = item->next;
        advance(core, item->data);
    }
    oldest = g_queue_peek_head(&core->calls);
    if (oldest != NULL && oldest->round != core->timed_round) {
        core->timed_round = oldest->round;
        core->ops.arm_timer(core->arg, CIB_TIMER_COMMIT, CIB_COMMIT_PATIENCE_MS);
    }
}

void commit_replaced(cib_core_t *core)
{
    for (GList *item = core->calls.head, *next; item != NULL; item = next) {
        struct call *call = item->data;

        next = item->next;
        if (!core_has_mark(core, call->mark)) {
            fail(core, call, -PCMK_ERR_NO_QUORUM,
                 "The change was made, but another node's copy has replaced this one and may lack it");
        }
    }
    commit_review(core);
}

/* A ring that breaks up is as silent as a slow disk. A message to this node itself comes back when the ring
 * works, and after the news of who has left. */
void commit_timer(cib_core_t *core)
{
    g_autofree char *round = g_strdup_printf("%" PRIu64, core->timed_round);

    if (core->calls.length > 0) {
        tell(core, core->own_name, "overdue", round, NULL);
    }
}

/* Later calls wait for the same disks. An exchange has limits of its own, and ends in a new round. */
static void take_overdue(cib_core_t *core, const char *round)
{
    struct call *call = g_queue_peek_head(&core->calls);

    if (call == NULL || round == NULL || g_ascii_strtoull(round, NULL, 10) != call->round) {
        return;
    }
    if (core->exchange.phase == PHASE_COLLECTING) {
        core->ops.arm_timer(core->arg, CIB_TIMER_COMMIT, CIB_COMMIT_PATIENCE_MS);
        return;
    }
    while ((call = g_queue_peek_head(&core->calls)) != NULL) {
        if (core->written < call->is.write) {
            fail(core, call, -PCMK_ERR_CIB_SAVE, IN_EFFECT "this node could not write it to disk in time");
        } else if (is_durable(core, call)) {
            fail(core, call, -PCMK_ERR_NO_QUORUM, IN_EFFECT "Pacemaker runs and answers on too few nodes");
        } else {
            fail(core, call, -PCMK_ERR_NO_QUORUM, IN_EFFECT "too few nodes have written it to disk in time");
        }
    }
}

/* Another mark shows that the copies have diverged in spite of the exchange. */
static void take_confirmation(cib_core_t *core, const xmlNode *message, bool saved)
{
    struct member *member = exchange_member(core, xml_get(message, "src"));
    struct call *call = find_call(core, xml_get(message, "cib_confirmed_call"));
    const char *mark = xml_get(message, "cib_mark");

    if (call == NULL || member == NULL || !call->is.delivered) {
        return;
    }
    if (mark != NULL && g_ascii_strtoull(mark, NULL, 16) != call->is.mark) {
        log_notice("The configuration of %s has other changes than the one here", member->name);
        exchange_again(core);
    } else if (saved && (mark != NULL || member->dialect == DIALECT_CONFIRMS) &&
               !g_ptr_array_find(call->is.saved, member, NULL)) {
        g_ptr_array_add(call->is.saved, member);
        commit_review(core);
    }
}

static void begin_call(cib_core_t *core, const xmlNode *request, const xmlNode *reply, bool changed)
{
    struct call *call = g_new0(struct call, 1);

    call->reply = xml_copy(reply);
    call->mark = core->stamp.mark;
    call->needs_quorum = xml_get_true(request, "cib_quorate");
    call->round = ++core->rounds;
    call->is.saved = g_ptr_array_new();
    if (changed) {
        call->key = key_of(request);
        begin_round(core, call, request, true);
    }
    g_queue_push_tail(&core->calls, call);
    if (core->calls.length > MAX_WAITING) {
        fail(core, g_queue_peek_head(&core->calls), -PCMK_ERR_NO_QUORUM, IN_EFFECT "too many changes wait");
    }
    if (core->exchange.phase == PHASE_OUT) {
        exchange_again(core);
    }
    commit_review(core);
}

/* ---- calls of the peers' clients ---- */

static void owe(cib_core_t *core, const xmlNode *message, bool written)
{
    const char *node = xml_get(message, "src");
    bool in_term = exchange_shares_term(core, node);
    g_autofree char *key = key_of(message);
    struct owed *owed;

    if (!written || core->owed.length >= MAX_WAITING) {
        tell(core, node, "unsaved", key, in_term ? &core->stamp.mark : NULL);
        return;
    }
    owed = g_new(struct owed, 1);
    *owed = (struct owed){g_strdup(node), g_steal_pointer(&key), core->stamp.mark, core->writes, in_term};
    g_queue_push_tail(&core->owed, owed);
}

uint64_t cib_core_writes(const cib_core_t *core)
{
    return core->writes;
}

void cib_core_written(cib_core_t *core, uint64_t writes)
{
    struct owed *owed;

    core->written = MAX(core->written, writes);
    while ((owed = g_queue_peek_head(&core->owed)) != NULL && owed->write <= writes) {
        if (exchange_member(core, owed->node) != NULL) {
            tell(core, owed->node, "saved", owed->key, owed->in_term ? &owed->mark : NULL);
        }
        owed_free(g_queue_pop_head(&core->owed));
    }
    commit_review(core);
}

/* ---- what the process group delivers ---- */

/* A request that changes nothing may repeat one that has failed, on any node: it is no safer than that. */
bool commit_executed(cib_core_t *core, const xmlNode *request, const xmlNode *reply, enum effect effect)
{
    const char *node = xml_get(request, "src");
    bool changed = effect == EFFECT_CONFIGURATION;
    bool repeats = effect == EFFECT_NONE && xml_int_or(reply, "cib_rc", 0) == 0 &&
                   xml_get_true(request, "cib_quorate") && core->stamp.mark != core->durable_mark;

    if (node == NULL || xml_get(request, "cib_confirm") == NULL) {
        return false;
    }
    if (!core_is_me(core, node)) {
        owe(core, request, changed);
        return false;
    }
    if (changed || repeats) {
        begin_call(core, request, reply, changed);
    }
    return changed || repeats;
}

static void take_round(cib_core_t *core, const xmlNode *message)
{
    const char *node = xml_get(message, "src");
    g_autofree char *key = key_of(message);
    struct call *call = find_call(core, key);

    if (!exchange_shares_term(core, node)) {
        return;
    }
    commit_stamp(core, message);
    core_write(core);
    if (!core_is_me(core, node)) {
        owe(core, message, true);
    } else if (call != NULL) {
        begin_round(core, call, message, false);
    }
}

/* A change that was meant for a majority and has come to fewer than half is better not made at all. */
static bool is_refused(cib_core_t *core, const xmlNode *request)
{
    long long total = core->exchange.total;

    if (xml_int_or(request, "cib_confirm", 0) <= total / 2 || 2 * (long long)votes_present(core) >= total) {
        return false;
    }
    if (core_is_me(core, xml_get(request, "src"))) {
        log_warn("A change is not made: only %llu of %lld votes are left", votes_present(core), total);
        cib_core_refuse(core, request, -PCMK_ERR_NO_QUORUM,
                        "The change is not made: most nodes were lost while it was on its way");
    }
    return true;
}

bool commit_take(cib_core_t *core, const xmlNode *message)
{
    const char *what = xml_get(message, "cib_confirmation");

    if (what == NULL || g_strcmp0(xml_get(message, "cib_op"), CIB_OP_NOOP) != 0) {
        return is_refused(core, message);
    }
    if (strcmp(what, "commit") == 0) {
        take_round(core, message);
    } else if (strcmp(what, "overdue") != 0) {
        take_confirmation(core, message, strcmp(what, "saved") == 0);
    } else if (core_is_me(core, xml_get(message, "src"))) {
        take_overdue(core, xml_get(message, "cib_confirmed_call"));
    }
    return true;
}
