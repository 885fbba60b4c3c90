/* Election of the DC and the attribute writer (election.h, messaging.md §4). */
#include "config.h"

#include "lib/cluster/election.h"
#include <glib.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include "lib/common/log.h"
#include "lib/common/xml/message.h"
#include "lib/common/must_hold.h"
#include "lib/common/score.h"
#include "lib/common/xml/xml.h"

#define DAMPENING_SEC 2         /* after a loss, and the life of a cached CPU time */
#define SLOW_ELECTION_SEC 10    /* after a loss, the CPU time stays what it was */
#define STORM_WINDOW_SEC 2
#define VOTERS_MAX 65536u
#define FEATURE_SET_SIZE 32
#define FOLLOWS "quorate-follows"

struct election {
    char *name, *own_name;
    uint32_t own_id;
    peers_t *peers;
    unsigned period_ms;
    const election_ops_t *ops;
    void *arg;
    enum election_state state;
    unsigned round;             /* our counter */
    bool heard;                 /* our vote has come back to us, too */
    char **voters;              /* names of nodes that answered our vote */
    size_t voter_count, voter_capacity;
    bool has_lost;
    long long last_loss;        /* seconds, when has_lost */
    bool age_known;
    long long age_sec, age_usec, age_expiry;
    long long storm_start;
    unsigned storm_passes;
    bool storm_reported;
    GHashTable *foreign;        /* lower-case name -> feature set, of the foreign peers in the group */
    bool leads_newer;
    bool contending;            /* we have voted, and neither won nor lost since */
    char voted_with[FEATURE_SET_SIZE];  /* "" before our first vote */
};

/* A received vote or no-vote, taken apart. */
struct vote {
    bool is_vote;               /* vote, not no-vote */
    const char *from, *version, *owner;
    long long round, age_sec, age_usec;
};

election_t *election_new(const char *name, peers_t *peers, uint32_t own_id, const char *own_name,
                         unsigned period_ms, const election_ops_t *ops, void *arg)
{
    election_t *e = g_malloc0(sizeof(*e));

    e->name = g_strdup(name);
    e->own_name = g_strdup(own_name);
    e->own_id = own_id;
    e->peers = peers;
    e->period_ms = period_ms;
    e->ops = ops;
    e->arg = arg;
    e->foreign = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    return e;
}

static void drop_votes(election_t *e)
{
    for (size_t i = 0; i < e->voter_count; i++) {
        free(e->voters[i]);
    }
    e->voter_count = 0;
}

void election_free(election_t *e)
{
    if (e == NULL) {
        return;
    }
    drop_votes(e);
    g_hash_table_destroy(e->foreign);
    free(e->voters);
    free(e->name);
    free(e->own_name);
    free(e);
}

void election_set_period(election_t *e, unsigned ms)
{
    e->period_ms = ms;
}

enum election_state election_state(const election_t *e)
{
    return e->state;
}

void election_stop_timer(election_t *e)
{
    e->ops->cancel(e->arg);
}

void election_reset(election_t *e)
{
    drop_votes(e);
    election_stop_timer(e);
}

static size_t find_voter(const election_t *e, const char *name)
{
    for (size_t i = 0; i < e->voter_count; i++) {
        if (strcasecmp(e->voters[i], name) == 0) {
            return i;
        }
    }
    return e->voter_count;
}

static void record_voter(election_t *e, const char *name)
{
    if (find_voter(e, name) < e->voter_count || e->voter_count >= VOTERS_MAX) {
        return;
    }
    if (e->voter_count == e->voter_capacity) {
        e->voter_capacity = e->voter_capacity > 0 ? 2 * e->voter_capacity : 8;
        e->voters = g_realloc(e->voters, e->voter_capacity * sizeof(*e->voters));
    }
    e->voters[e->voter_count++] = g_strdup(name);
}

static void remove_voter(election_t *e, const char *name)
{
    size_t i = find_voter(e, name);

    if (i < e->voter_count) {
        free(e->voters[i]);
        e->voters[i] = e->voters[--e->voter_count];
    }
}

/* Our CPU time: kept while an election may be going on, which would otherwise change its own outcome again
 * and again where nodes are slow. */
static void own_age(election_t *e, long long *sec, long long *usec)
{
    long long now = e->ops->now(e->arg);
    bool electing = e->contending || (e->has_lost && now <= e->last_loss + SLOW_ELECTION_SEC);

    if (!e->age_known || (now > e->age_expiry && !electing)) {
        e->ops->cpu_time(e->arg, &e->age_sec, &e->age_usec);
        e->age_known = true;
    }
    e->age_expiry = now + DAMPENING_SEC;
    *sec = e->age_sec;
    *usec = e->age_usec;
}

static const peer_t *own_peer(const election_t *e)
{
    return peers_find(e->peers, e->own_id, e->own_name);
}

/* ---- the feature set of our votes ---- */

void election_introduce(xmlNode *msg)
{
    xml_set(msg, FOLLOWS, OWN_FEATURE_SET);
}

bool election_is_foreign(const xmlNode *msg)
{
    return xml_get(msg, FOLLOWS) == NULL;
}

void election_lead_newer(election_t *e, bool lead)
{
    e->leads_newer = lead;
}

static void forget_generation(election_t *e, const char *name)
{
    g_autofree char *key = g_ascii_strdown(name, -1);

    g_hash_table_remove(e->foreign, key);
}

void election_note_sender(election_t *e, const xmlNode *msg)
{
    const char *from = xml_get(msg, "src"), *version = xml_get(msg, "version");

    if (from == NULL || version == NULL || !peer_active(peers_find(e->peers, 0, from))) {
        return;
    }
    if (election_is_foreign(msg)) {
        g_hash_table_replace(e->foreign, g_ascii_strdown(from, -1), g_strndup(version, FEATURE_SET_SIZE - 1));
    } else {
        forget_generation(e, from);
    }
}

const char *election_oldest_foreign(const election_t *e)
{
    const char *lowest = NULL;
    GHashTableIter iter;
    gpointer version;

    g_hash_table_iter_init(&iter, e->foreign);
    while (g_hash_table_iter_next(&iter, NULL, &version)) {
        if (lowest == NULL || feature_set_compare(version, lowest) < 0) {
            lowest = version;
        }
    }
    return lowest;
}

/* The lowest feature set wins. We tie with the oldest foreign peer, so that a cluster keeps its leader when
 * one of our nodes joins it, but only with a peer that we could follow. */
static const char *wanted_feature_set(const election_t *e)
{
    const char *lowest = e->leads_newer ? NULL : election_oldest_foreign(e);
    bool newer = feature_set_compare(lowest, CRM_FEATURE_SET) > 0;

    return newer && generation_followed(lowest) ? lowest : CRM_FEATURE_SET;
}

/* Others judge us by the vote that we sent. If we judged them by a higher number, both sides could lose. */
static const char *own_feature_set(const election_t *e)
{
    return e->contending ? e->voted_with : wanted_feature_set(e);
}

static void choose_feature_set(election_t *e)
{
    const char *wanted = wanted_feature_set(e);

    if (!e->contending || feature_set_compare(wanted, e->voted_with) < 0) {
        g_strlcpy(e->voted_with, wanted, sizeof(e->voted_with));
    }
    e->contending = true;
}

/* ---- voting and counting ---- */

void election_vote(election_t *e)
{
    const peer_t *self = own_peer(e);
    long long sec = 0, usec = 0;

    if (!peer_active(self)) {
        log_debug("%s: not voting, we are not part of the cluster", e->name);
        return;
    }
    election_reset(e);
    e->state = ELECTION_IN_PROGRESS;
    e->round++;
    e->heard = false;

    xmlNode *vote = message_request("vote", NULL, NULL, SYS_CRMD, SYS_CRMD, NULL);

    own_age(e, &sec, &usec);
    choose_feature_set(e);
    xml_set(vote, "version", e->voted_with);
    election_introduce(vote);
    xml_setf(vote, "election-owner", "%u", (unsigned)e->own_id);
    xml_set_int(vote, "election-id", e->round);
    xml_set_int(vote, "election-age-sec", sec);
    xml_set_int(vote, "election-age-nano-sec", usec);
    log_debug("%s round %u: voting", e->name, e->round);
    e->ops->send(e->arg, NULL, vote);
    e->ops->arm(e->arg, e->period_ms);
}

static void win(election_t *e)
{
    must_hold(e->state == ELECTION_IN_PROGRESS, "%s is won, and nobody holds it", e->name);
    e->contending = false;
    election_stop_timer(e);
    drop_votes(e);
    e->state = ELECTION_WON;
    log_info("%s round %u: won", e->name, e->round);
    e->ops->won(e->arg);
}

bool election_check(election_t *e)
{
    unsigned active = peers_active_count(e->peers);

    if (e->voter_count == 0) {
        log_trace("%s: no votes yet", e->name);
        return false;
    }
    if (e->voter_count < active) {
        log_debug("%s round %u: still waiting on %u of %u votes", e->name, e->round,
                  active - (unsigned)e->voter_count, active);
        return false;
    }
    if (e->voter_count > active) {
        log_warn("%s round %u: %zu votes from %u active nodes", e->name, e->round, e->voter_count, active);
    }
    win(e);
    return true;
}

void election_timer_expired(election_t *e)
{
    log_info("%s round %u: declaring local node as winner after timeout", e->name, e->round);
    win(e);
}

void election_peer_lost(election_t *e, const char *name, bool was_leader)
{
    if (name != NULL) {
        remove_voter(e, name);
        forget_generation(e, name);
    }
    if (was_leader) {
        e->has_lost = false;
    }
}

static bool parse_vote(const xmlNode *msg, struct vote *vote)
{
    const char *task = xml_get(msg, "crm_task");

    *vote = (struct vote){
        .from = xml_get(msg, "src"),
        .version = xml_get(msg, "version"),
        .owner = xml_get(msg, "election-owner"),
        .age_sec = -1,
        .age_usec = -1,
    };
    if (task == NULL || vote->from == NULL || vote->version == NULL || vote->owner == NULL ||
        xml_get_int(msg, "election-id", &vote->round) != 0 || vote->round < 0) {
        return false;
    }
    vote->is_vote = strcmp(task, "vote") == 0;
    if (!vote->is_vote) {
        return strcmp(task, "no-vote") == 0;
    }
    return xml_get_int(msg, "election-age-sec", &vote->age_sec) == 0 && vote->age_sec >= 0 &&
           xml_get_int(msg, "election-age-nano-sec", &vote->age_usec) == 0 && vote->age_usec >= 0;
}

/* Rows 6-11 of the table: true when we are ahead of the sender. reason says why, for the log. */
static bool we_are_ahead(election_t *e, const struct vote *vote, const char **reason)
{
    long long sec = 0, usec = 0;
    int version = version_compare(vote->version, own_feature_set(e));

    if (version != 0) {
        *reason = "version";
        return version > 0;
    }
    own_age(e, &sec, &usec);
    if (sec != vote->age_sec || usec != vote->age_usec) {
        *reason = "CPU time";
        return sec > vote->age_sec || (sec == vote->age_sec && usec > vote->age_usec);
    }
    *reason = "name";
    return strcasecmp(e->own_name, vote->from) <= 0;
}

static void watch_storm(election_t *e, long long now)
{
    unsigned peers = peers_count(e->peers, false) + 1;

    if (now > e->storm_start + STORM_WINDOW_SEC) {
        e->storm_start = now;
        e->storm_passes = 0;
        e->storm_reported = false;
    }
    if (++e->storm_passes > peers * peers && !e->storm_reported) {
        log_warn("%s storm detected: %u passed votes within %d seconds", e->name, e->storm_passes,
                 STORM_WINDOW_SEC);
        e->storm_reported = true;
    }
}

static enum election_state lose(election_t *e, const struct vote *vote, long long now)
{
    xmlNode *no_vote = message_request("no-vote", NULL, vote->from, SYS_CRMD, SYS_CRMD, NULL);

    e->has_lost = true;
    e->last_loss = now;
    e->contending = false;
    election_reset(e);
    election_introduce(no_vote);
    xml_set(no_vote, "election-owner", vote->owner);
    xml_set_int(no_vote, "election-id", vote->round);
    e->ops->send(e->arg, vote->from, no_vote);
    e->state = ELECTION_LOST;
    return e->state;
}

static enum election_state pass(election_t *e)
{
    e->has_lost = false;
    election_stop_timer(e);
    e->state = ELECTION_START;
    return e->state;
}

/* Rows 5-5c: an answer to a vote, or our own vote coming back. */
static enum election_state count_answer(election_t *e, const struct vote *vote, bool ours)
{
    if (!ours) {
        log_warn("%s round %lld (owner %s): ignoring the %s of %s: it answers another node's vote", e->name,
                 vote->round, vote->owner, vote->is_vote ? "vote" : "no-vote", vote->from);
        return ELECTION_ERROR;
    }
    e->heard = e->heard || vote->is_vote;
    if (e->state == ELECTION_IN_PROGRESS) {
        record_voter(e, vote->from);
        log_debug("%s round %lld: recorded %s of %s", e->name, vote->round,
                  vote->is_vote ? "vote" : "no-vote", vote->from);
    }
    return e->state;
}

enum election_state election_count(election_t *e, xmlNode *msg)
{
    struct vote vote;
    long long now = e->ops->now(e->arg);
    const char *reason = NULL;

    if (!parse_vote(msg, &vote)) {
        log_warn("%s: ignoring an invalid %s of %s", e->name,
                 xml_get(msg, "crm_task") ? xml_get(msg, "crm_task") : "vote",
                 xml_get(msg, "src") ? xml_get(msg, "src") : "an unknown node");
        return ELECTION_ERROR;
    }
    const peer_t *self = own_peer(e);
    const peer_t *sender = peers_find(e->peers, 0, vote.from);
    bool ours = self != NULL && self->uuid != NULL && strcmp(self->uuid, vote.owner) == 0;
    bool from_us = strcasecmp(vote.from, e->own_name) == 0;

    election_note_sender(e, msg);
    if (!e->ops->may_win(e->arg)) {
        reason = "not eligible";
    } else if (!peer_active(self)) {
        reason = "not part of the cluster";
    } else if (ours && vote.round != (long long)e->round) {
        log_debug("%s: ignoring the %s of %s: round %lld is superseded by %u", e->name,
                  vote.is_vote ? "vote" : "no-vote", vote.from, vote.round, e->round);
        return e->state;
    } else if (!peer_active(sender)) {
        log_info("%s round %lld: ignoring the vote of %s: not active here", e->name, vote.round, vote.from);
        return e->state;
    } else if (!vote.is_vote || from_us) {
        return count_answer(e, &vote, ours);
    } else if (we_are_ahead(e, &vote, &reason)) {
        if (e->state == ELECTION_IN_PROGRESS && !e->heard) {
            /* All get messages in one order, so the sender gets our vote after its own, and loses. A new vote
             * for each that comes first would make all who are ahead of us vote anew, and so on. */
            log_debug("%s round %lld (owner %s): our vote is under way", e->name, vote.round, vote.owner);
            return e->state;
        }
        watch_storm(e, now);
        if (!e->has_lost || now > e->last_loss + DAMPENING_SEC) {
            log_info("%s round %lld (owner %s): pass: %s %s", e->name, vote.round, vote.owner, vote.from,
                     reason);
            return pass(e);
        }
        log_info("%s round %lld (owner %s): ignoring our advantage over %s shortly after a loss", e->name,
                 vote.round, vote.owner, vote.from);
        return lose(e, &vote, now);
    }
    log_info("%s round %lld (owner %s): lost to %s: %s", e->name, vote.round, vote.owner, vote.from, reason);
    return lose(e, &vote, now);
}
