/* The exchange of stamps at each change of the membership (doc/design/cib-stamps.md, cib.md §7.6). Pure.
 *
 * Every manager sends one offer to all. All see the same offers in the same order, so they pick the same copy
 * and the same term at the same place among the messages. The winner sends its document as it is at that
 * place; who needs it holds later messages back until it is there. Nobody else waits. */
#include "config.h"
#include "cib/replication/core_private.h"

#include <inttypes.h>
#include <limits.h>
#include <string.h>
#include <strings.h>
#include "cib/document/ops.h"
#include "lib/common/log.h"
#include "lib/common/results.h"

/* So long a member may be silent before a ping finds out whether it knows of exchanges. */
#define PROBE_MS 200u
#define MAX_DEFERRED 10000u
#define MAX_RETRIES 5u
/* More updates than a copy can have counted between its offer and the end of the exchange. */
#define LEAD 1000

/* ---- members ---- */

static void member_free(gpointer data)
{
    g_free(((struct member *)data)->name);
    g_free(data);
}

static void message_free(gpointer data)
{
    xml_free(data);
}

void exchange_init(struct exchange *exchange)
{
    exchange->members = g_ptr_array_new_with_free_func(member_free);
    exchange->offers = g_array_new(FALSE, FALSE, sizeof(struct offer));
}

void exchange_clear(struct exchange *exchange)
{
    g_queue_clear_full(&exchange->deferred, message_free);
    g_array_unref(exchange->offers);
    g_ptr_array_unref(exchange->members);
}

struct member *exchange_member(const cib_core_t *core, const char *node)
{
    for (guint i = 0; node != NULL && i < core->exchange.members->len; i++) {
        struct member *member = core->exchange.members->pdata[i];

        if (strcasecmp(member->name, node) == 0) {
            return member;
        }
    }
    return NULL;
}

static struct member *add_member(cib_core_t *core, const char *node)
{
    struct member *member = exchange_member(core, node);

    if (member == NULL) {
        member = g_new(struct member, 1);
        *member = (struct member){.name = g_strdup(node), .votes = 1, .saved = -1};
        g_ptr_array_add(core->exchange.members, member);
    }
    return member;
}

static struct offer *offer_at(const cib_core_t *core, guint index)
{
    return &g_array_index(core->exchange.offers, struct offer, index);
}

static const struct offer *exchange_offer(const cib_core_t *core, const char *node)
{
    for (guint i = 0; node != NULL && i < core->exchange.offers->len; i++) {
        if (strcasecmp(offer_at(core, i)->node, node) == 0) {
            return offer_at(core, i);
        }
    }
    return NULL;
}

static bool lacks_stamps(const struct member *member)
{
    return member->dialect == DIALECT_PLAIN;
}

/* A member that has only just joined, and has said nothing yet, makes no command fail. */
bool exchange_all_keep_comments(const cib_core_t *core)
{
    for (guint i = 0; i < core->exchange.members->len; i++) {
        const struct member *member = core->exchange.members->pdata[i];

        if (!member->keeps_comments && member->dialect != DIALECT_UNKNOWN &&
            !core_is_me(core, member->name)) {
            return false;
        }
    }
    return true;
}

/* ---- the beginning ---- */

static bool has_status(const cib_core_t *core)
{
    return core->in_touch && xml_first(xml_first(core->cib, "status"), NULL) != NULL;
}

/* An offer that is still under way serves the next exchange as well: nothing is committed here meanwhile. */
static void send_offer(cib_core_t *core)
{
    XML_AUTO xmlNode *message = NULL;
    struct cib_version own = cib_version_of(core->cib, 0);
    struct cib_votes votes = {0};

    if (core->exchange.offer_under_way || core->status != 0) {
        return;
    }
    const xmlNode *configuration = xml_first(core->cib, "configuration"); /* NULL only without a schema */
    g_autofree char *digest =
        configuration != NULL ? xml_digest_v2(configuration, true, SPELLING_2_1_5) : NULL;

    core->ops.votes(core->arg, &votes);
    message = core_noop_new();
    xml_set(message, "cib_term_exchange", "offer");
    core_stamp_attach(core, message);
    xml_setf(message, "cib_nonce", "%" PRIx64, core->ops.random(core->arg));
    xml_set_int(message, "admin_epoch", own.admin_epoch);
    xml_set_int(message, "epoch", own.epoch);
    xml_set_int(message, "num_updates", own.num_updates);
    xml_set(message, "cib_config_digest", digest);
    xml_set_bool(message, "cib_has_status", has_status(core));
    xml_set_bool(message, "have-quorum", xml_get_true(core->cib, "have-quorum"));
    xml_set_int(message, "cib_votes", votes.own);
    xml_set_int(message, "cib_total_votes", votes.total);
    xml_set_int(message, "cib_nodelist", votes.nodelist);
    xml_set_int(message, "cib_hosts", votes.hosts);
    xml_set(message, "cib_keeps_comments", "true");
    core->exchange.offer_under_way = core_send(core, NULL, message) == 0;
}

static void begin(cib_core_t *core)
{
    struct exchange *exchange = &core->exchange;

    g_array_set_size(exchange->offers, 0);
    exchange->phase = PHASE_COLLECTING;
    exchange->probed = exchange->closing = false;
}

void exchange_again(cib_core_t *core)
{
    if (core->exchange.phase == PHASE_SETTLED || core->exchange.phase == PHASE_OUT) {
        core->exchange.phase = PHASE_OUT;
        send_offer(core);
    }
}

static void deliver_deferred(cib_core_t *core)
{
    while (core->exchange.phase != PHASE_COPYING && core->exchange.deferred.length > 0) {
        XML_AUTO xmlNode *message = g_queue_pop_head(&core->exchange.deferred);

        core_deliver(core, message);
    }
}

/* Goes on with the document that is here. */
static void drop_out(cib_core_t *core, bool retry)
{
    core->exchange.phase = PHASE_OUT;
    deliver_deferred(core);
    if (retry && core->exchange.retries++ < MAX_RETRIES) {
        exchange_again(core);
    }
}

void cib_core_peer_changed(cib_core_t *core, const char *node, bool joined)
{
    if (core->exchange.phase == PHASE_COPYING) {
        drop_out(core, false);
    }
    core->present = joined ? core->present + 1 : MAX(core->present, 1) - 1;
    core->exchange.retries = 0;
    core->exchange.joined = core->exchange.joined || joined;
    begin(core);
    if (node != NULL && joined) {
        add_member(core, node);
    } else if (node != NULL) {
        g_ptr_array_remove(core->exchange.members, exchange_member(core, node));
    }
    send_offer(core);
}

/* ---- the end ---- */

/* Peers without stamps have their say by version, as upstream has it. */
static void meet_the_others(cib_core_t *core)
{
    for (guint i = 0; i < core->exchange.members->len; i++) {
        const struct member *member = core->exchange.members->pdata[i];

        if (!lacks_stamps(member)) {
            continue;
        }
        if (!core->in_touch) {
            core_ask_for_copy(core, member->name);
        } else if (core->exchange.joined) {
            core_compare_at_once(core);
        }
        return;
    }
    core_compare_later(core);
}

/* A majority writes its promise at once, so that the first change of the term takes only one write. */
static void settle(cib_core_t *core)
{
    struct exchange *exchange = &core->exchange;

    exchange->phase = PHASE_SETTLED;
    exchange->retries = 0;
    exchange->step = exchange->committed = 0;
    exchange->commit_under_way = false;
    for (guint i = 0; i < exchange->members->len; i++) {
        struct member *member = exchange->members->pdata[i];

        member->in_term = exchange_offer(core, member->name) != NULL;
        member->saved = -1;
    }
    stamp_enter_term(&core->stamp, &exchange->verdict);
    if (commit_in_majority(core)) {
        core_write(core);
    }
    meet_the_others(core);
    core->in_touch = true;
    exchange->joined = false;
    calls_term_begins(core);
}

/* Stamps do not record what daemons write, such as the entries of nodes. So two copies can differ although
 * their stamps and versions are equal, and only the digests show it. */
static bool needs_copy(const struct offer *offer, const struct offer *winner)
{
    bool have_digests = offer->digest[0] != '\0' && winner->digest[0] != '\0';

    return offer->stamp.marks[0] != winner->stamp.marks[0] || offer->has_status != winner->has_status ||
           cib_version_compare(&offer->version, &winner->version) != 0 ||
           (have_digests && strcmp(offer->digest, winner->digest) != 0);
}

static long long plus(long long number, long long more)
{
    return MIN(number, LLONG_MAX - more) + more;
}

/* Clients, controllers and upstream know only versions, so the winner must have the highest. True: it has
 * not, and everybody gets it under *version. */
static bool needs_higher_version(const cib_core_t *core, const struct offer *winner,
                                 struct cib_version *version)
{
    *version = winner->version;
    for (guint i = 0; i < core->exchange.offers->len; i++) {
        const struct offer *loser = offer_at(core, i);
        int order = cib_version_compare(&loser->version, &winner->version);
        bool same = loser->stamp.marks[0] == winner->stamp.marks[0];
        struct cib_version above = loser->version;

        if (same && core_same_epoch(&loser->version, &winner->version)) {
            above.num_updates = plus(above.num_updates, LEAD);
        } else {
            above = (struct cib_version){above.admin_epoch, plus(above.epoch, 1), 0};
        }
        if ((order > 0 || (order == 0 && !same)) && cib_version_compare(&above, version) > 0) {
            *version = above;
        }
    }
    return cib_version_compare(version, &winner->version) > 0;
}

/* version: NULL, or that under which it goes to all. */
static void send_winning_copy(cib_core_t *core, const struct offer *winner, const struct cib_version *version)
{
    XML_AUTO xmlNode *raised = version != NULL ? xml_copy(core->cib) : NULL, *message = NULL;

    if (raised != NULL) {
        xml_set_int(raised, "epoch", version->epoch);
        xml_set_int(raised, "num_updates", version->num_updates);
        message = core_copy_new(core, raised);
        xml_set(message, "cib_term_exchange", "copy");
        core_send(core, NULL, message);
        return;
    }
    for (guint i = 0; i < core->exchange.offers->len; i++) {
        if (needs_copy(offer_at(core, i), winner)) {
            message = message != NULL ? message : core_copy_new(core, core->cib);
            xml_set(message, "cib_term_exchange", "copy");
            core_send(core, offer_at(core, i)->node, message);
        }
    }
}

static void log_verdict(const cib_core_t *core)
{
    const struct exchange *exchange = &core->exchange;
    const struct offer *winner = exchange->verdict.winner, *overruled = exchange->verdict.overruled;

    if (overruled != NULL) {
        log_notice("The CIB of %s (%lld.%lld.%lld) wins by its changes with quorum: that of %s "
                   "(%lld.%lld.%lld) lacks one of them",
                   winner->node, winner->version.admin_epoch, winner->version.epoch,
                   winner->version.num_updates, overruled->node, overruled->version.admin_epoch,
                   overruled->version.epoch, overruled->version.num_updates);
    }
    log_info("%u of %u CIB managers go on with the copy of %s (%lld.%lld.%lld) in term %lld, %s a majority",
             exchange->offers->len, core->present, winner->node, winner->version.admin_epoch,
             winner->version.epoch, winner->version.num_updates, exchange->verdict.term.number,
             exchange->verdict.term.state == TERM_OPEN ? "with" : "without");
}

static void decide(cib_core_t *core)
{
    struct exchange *exchange = &core->exchange;
    const struct offer *winner, *own = exchange_offer(core, core->own_name);
    struct cib_version version;
    bool to_all;

    exchange->total = 0;
    for (guint i = 0; i < exchange->offers->len; i++) {
        exchange->total = MAX(exchange->total, offer_at(core, i)->total);
    }
    stamp_decide(offer_at(core, 0), exchange->offers->len, &exchange->verdict);
    winner = exchange->verdict.winner;
    to_all = needs_higher_version(core, winner, &version);
    log_verdict(core);
    if (own == winner) {
        send_winning_copy(core, winner, to_all ? &version : NULL);
    }
    if (own == NULL) {
        exchange->phase = PHASE_OUT; /* its offer is late, and begins the next exchange */
    } else if (to_all || needs_copy(own, winner)) {
        exchange->phase = PHASE_COPYING;
        core->ops.arm_timer(core->arg, CIB_TIMER_EXCHANGE, CIB_EXCHANGE_PATIENCE_MS);
    } else {
        settle(core);
    }
}

/* ---- members that make no offer ---- */

/* Tells all to go on without the offers that are missing, and who will never make one. */
static void close_exchange(cib_core_t *core)
{
    XML_AUTO xmlNode *message = core_noop_new();

    xml_set(message, "cib_term_exchange", "close");
    for (guint i = 0; i < core->exchange.members->len; i++) {
        const struct member *member = core->exchange.members->pdata[i];

        if (lacks_stamps(member)) {
            xml_set(xml_add(message, "unstamped"), "uname", member->name);
        } else if (exchange_offer(core, member->name) == NULL) {
            log_warn("The CIB manager of %s does not answer: going on without its copy", member->name);
        }
    }
    core->exchange.closing = true;
    core_send(core, NULL, message);
}

bool exchange_leads(const cib_core_t *core)
{
    return core->exchange.offers->len > 0 && core_is_me(core, offer_at(core, 0)->node);
}

static void close_if_complete(cib_core_t *core)
{
    unsigned heard = core->exchange.offers->len;

    if (core->exchange.phase != PHASE_COLLECTING || core->exchange.closing || !exchange_leads(core)) {
        return;
    }
    for (guint i = 0; i < core->exchange.members->len; i++) {
        heard += lacks_stamps(core->exchange.members->pdata[i]);
    }
    if (heard >= core->present) {
        close_exchange(core);
    }
}

/* Everybody answers a ping, and the answer shows the dialect. */
static void probe(cib_core_t *core)
{
    if (core->exchange.members->len < core->present) {
        core_ping(core, NULL, 0);
        return;
    }
    for (guint i = 0; i < core->exchange.members->len; i++) {
        const struct member *member = core->exchange.members->pdata[i];

        if (member->dialect == DIALECT_UNKNOWN) {
            core_ping(core, member->name, 0);
        }
    }
}

void exchange_timer(cib_core_t *core)
{
    struct exchange *exchange = &core->exchange;
    bool collecting = exchange->phase == PHASE_COLLECTING && exchange_offer(core, core->own_name) != NULL;

    if (exchange->phase == PHASE_COPYING) {
        log_warn("The CIB manager of %s has not sent its copy: going on without it",
                 exchange->verdict.winner->node);
        drop_out(core, true);
    } else if (collecting && exchange_leads(core) && !exchange->probed) {
        exchange->probed = true;
        probe(core);
        core->ops.arm_timer(core->arg, CIB_TIMER_EXCHANGE, CIB_EXCHANGE_PATIENCE_MS);
    } else if (collecting && !exchange->closing) {
        close_exchange(core);
    }
}

/* ---- messages ---- */

static unsigned number_in(const xmlNode *message, const char *name)
{
    long long number = 0;

    return xml_get_int(message, name, &number) == 0 && number >= 0 && number <= UINT32_MAX ? number : 0;
}

static void take_offer(cib_core_t *core, struct member *member, const xmlNode *message)
{
    const char *nonce = xml_get(message, "cib_nonce"), *digest = xml_get(message, "cib_config_digest");
    struct offer offer = {
        .node = member->name,
        .version = cib_version_of(message, 0),
        .has_status = xml_get_true(message, "cib_has_status"),
        .had_quorum = xml_get_true(message, "have-quorum"),
        .votes = number_in(message, "cib_votes"),
        .total = number_in(message, "cib_total_votes"),
        .nodelist = {number_in(message, "cib_nodelist"), number_in(message, "cib_hosts")},
        .nonce = nonce != NULL ? g_ascii_strtoull(nonce, NULL, 16) : 0,
    };
    bool own = core_is_me(core, member->name);

    g_strlcpy(offer.digest, digest != NULL ? digest : "", sizeof(offer.digest));
    if (!core_stamp_read(message, &offer)) {
        log_err("Ignoring an offer with a malformed stamp from %s", member->name);
        return;
    }
    if (core->exchange.phase != PHASE_COLLECTING || exchange_offer(core, member->name) != NULL) {
        begin(core);
        send_offer(core);
    }
    member->votes = offer.votes;
    member->keeps_comments = xml_get_true(message, "cib_keeps_comments");
    g_array_append_val(core->exchange.offers, offer);
    if (own) {
        core->exchange.offer_under_way = false;
        core->ops.arm_timer(core->arg, CIB_TIMER_EXCHANGE,
                            exchange_leads(core) ? PROBE_MS : CIB_EXCHANGE_PATIENCE_MS);
    }
    if (core->exchange.offers->len >= core->present) {
        decide(core);
    }
}

/* One that was meant for an earlier exchange comes before its sender's offer. */
static void take_close(cib_core_t *core, const char *node, const xmlNode *message)
{
    if (core->exchange.phase != PHASE_COLLECTING || exchange_offer(core, node) == NULL) {
        return;
    }
    xml_foreach(entry, message, "unstamped") {
        const char *name = xml_get(entry, "uname");
        bool has_room = core->exchange.members->len < core->present;
        struct member *member =
            name != NULL && has_room ? add_member(core, name) : exchange_member(core, name);

        if (member != NULL && member->dialect == DIALECT_UNKNOWN) {
            member->dialect = DIALECT_PLAIN;
        }
    }
    decide(core);
}

bool exchange_take(cib_core_t *core, const xmlNode *message)
{
    const char *node = xml_get(message, "src"), *what = xml_get(message, "cib_term_exchange");
    struct member *member = node != NULL ? add_member(core, node) : NULL;

    if (member == NULL) {
        return what != NULL;
    }
    member->dialect =
        MAX(member->dialect, xml_get_true(message, "cib_terms") ? DIALECT_STAMPS : DIALECT_PLAIN);
    if (member->dialect == DIALECT_STAMPS && g_strcmp0(what, "offer") == 0) {
        take_offer(core, member, message);
    } else if (g_strcmp0(what, "close") == 0) {
        take_close(core, node, message);
    }
    close_if_complete(core);
    return what != NULL;
}

/* A node that has just started has no status to give, and that of a node without quorum lacks the tickets
 * which the others have been granted. True: the copy has got the status that is here. */
static bool keep_status(const cib_core_t *core, xmlNode *message)
{
    xmlNode *copy = (xmlNode *)cib_request_input(message);
    const struct offer *own = exchange_offer(core, core->own_name), *winner = core->exchange.verdict.winner;
    bool outranks = own != NULL && own->had_quorum && stamp_has_mark(&own->stamp, winner->stamp.committed) &&
                    stamp_order_statuses(own, winner) > 0;

    if (copy == NULL || !has_status(core) || (winner->has_status && !outranks)) {
        return false;
    }
    xml_free(xml_first(copy, "status"));
    xml_add_copy(copy, xml_first(core->cib, "status"));
    xml_set(copy, "have-quorum", xml_get(core->cib, "have-quorum"));
    xml_set(copy, "dc-uuid", xml_get(core->cib, "dc-uuid"));
    xml_set_int(copy, "num_updates", plus(cib_version_of(copy, 0).num_updates, LEAD));
    xml_unset(message, "digest");
    return true;
}

static void take_copy(cib_core_t *core, xmlNode *message)
{
    bool status_kept = keep_status(core, message);
    int rc = core_execute_copy(core, message);

    if (rc != 0) {
        log_warn("Could not take the copy of %s: %s", core->exchange.verdict.winner->node, pcmk_strerror(rc));
        drop_out(core, rc == -PCMK_ERR_OLD_DATA);
    } else if (status_kept) {
        stamp_enter_term(&core->stamp, &core->exchange.verdict);
        drop_out(core, true); /* the next exchange brings the status to the others */
    } else {
        settle(core);
        deliver_deferred(core);
    }
}

bool exchange_defers(cib_core_t *core, xmlNode *message)
{
    const char *node = xml_get(message, "src");

    if (core->exchange.phase != PHASE_COPYING) {
        return false;
    }
    if (g_strcmp0(xml_get(message, "cib_term_exchange"), "copy") == 0 && node != NULL &&
        strcasecmp(node, core->exchange.verdict.winner->node) == 0) {
        take_copy(core, message);
        return true;
    }
    g_queue_push_tail(&core->exchange.deferred, xml_copy(message));
    if (core->exchange.deferred.length >= MAX_DEFERRED) {
        drop_out(core, true);
    }
    return true;
}

bool cib_core_awaits_copy(const cib_core_t *core)
{
    return core->status == 0 && (!core->in_touch || core->awaits_copy);
}
