/* The DC's election, and what its winner writes (controller.md §3.1-§3.3). The election itself is
 * lib/cluster's. */
#include "pacemaker/crmd/membership/membership_private.h"

/* More CPU time than any controller has used. The sum still fits into 32 bits. */
static constexpr long long FIRST_RANK_S = 1000000000;

static void elect_send(void *arg, const char *to_name, xmlNode *msg)
{
    struct crmd *c = arg;

    c->ops.cluster_send(c->arg, to_name, CMSG_CRMD, msg);
    xml_free(msg);
}

static void elect_arm(void *arg, unsigned ms)
{
    fsa_timer_halt(arg, CRMD_TIMER_ELECTION);
    fsa_timer_run_for(arg, CRMD_TIMER_ELECTION, ms);
}

static void elect_cancel(void *arg)
{
    fsa_timer_halt(arg, CRMD_TIMER_ELECTION);
}

static void elect_won(void *arg)
{
    FSA_INTERNAL((struct crmd *)arg, I_ELECTION_DC);
}

static bool elect_may_win(void *arg)
{
    const struct crmd *c = arg;

    return c->state != S_STARTING;
}

static void elect_cpu_time(void *arg, long long *sec, long long *usec)
{
    struct crmd *c = arg;

    c->ops.cpu_time(c->arg, sec, usec);
    if (c->members->ranks_first(c)) {
        *sec += FIRST_RANK_S;
    }
}

static long long elect_now(void *arg)
{
    struct crmd *c = arg;

    return c->ops.mono_ms(c->arg) / 1000;
}

void elect_init(struct crmd *c, bool (*ranks_first)(const struct crmd *c))
{
    static const election_ops_t ops = {
        .send = elect_send,
        .arm = elect_arm,
        .cancel = elect_cancel,
        .won = elect_won,
        .may_win = elect_may_win,
        .cpu_time = elect_cpu_time,
        .now = elect_now,
    };

    c->members->ranks_first = ranks_first;
    if (c->members->election == NULL) {
        c->members->election = election_new("election-DC", c->peers, c->id, c->name, 60 * 1000, &ops, c);
        election_lead_newer(c->members->election, c->settings.lead_newer);
    }
}

void elect_options(struct crmd *c)
{
    if (c->members->election) {
        election_set_period(c->members->election, option_ms(c, "election-timeout"));
    }
}

void elect_stop_timer(struct crmd *c)
{
    if (c->members->election) {
        election_stop_timer(c->members->election);
    }
}

void elect_timer_expired(struct crmd *c)
{
    election_timer_expired(c->members->election);
}

void elect_note_sender(struct crmd *c, const xmlNode *msg)
{
    if (c->members->election) {
        election_note_sender(c->members->election, msg);
    }
}

bool elect_peers_have(const struct crmd *c, enum trait trait)
{
    const char *oldest = c->members->election ? election_oldest_foreign(c->members->election) : NULL;

    return oldest == NULL || generation_has(oldest, trait);
}

void elect_peer_lost(struct crmd *c, const char *name)
{
    if (c->members->election) {
        election_peer_lost(c->members->election, name, same_name(name, c->dc));
    }
}

void elect_local_secondary(struct crmd *c)
{
    core_cib_call(c, "cib_slave", NULL, NULL, CIB_SCOPE_LOCAL, NULL, NULL, NULL);
}

void act_election_vote(struct crmd *c, const struct fsa_entry *entry)
{
    (void)entry;
    switch (c->state) {
        case S_STARTING:
        case S_RECOVERY:
        case S_STOPPING:
        case S_TERMINATE:
            log_warn("Not voting in election, we're in state %s", fsa_state_name(c->state));
            FSA_INTERNAL(c, crmd_has(c, F_THE_DC) ? I_RELEASE_DC : I_PENDING);
            return;
        default:
            election_vote(c->members->election);
    }
}

static void election_lost(struct crmd *c)
{
    set_dc(c, NULL, NULL);
    if (crmd_has(c, F_THE_DC)) {
        FSA_INTERNAL(c, I_RELEASE_DC);
        elect_local_secondary(c);
    } else if (c->state != S_STARTING) {
        FSA_INTERNAL(c, I_PENDING);
    }
}

/* A busy controller finds several votes in its queue, and its own goes out behind them. One answers them
 * all. With one for each, slow nodes would keep each other voting, and all others answering. */
static bool is_about_to_vote(struct crmd *c)
{
    return election_state(c->members->election) == ELECTION_START && fsa_is_queued(c, I_ELECTION);
}

void act_election_count(struct crmd *c, const struct fsa_entry *entry)
{
    if (entry->msg == NULL || c->members->election == NULL) {
        return;
    }
    if (!crmd_has(c, F_MEMBERSHIP)) {
        if (c->state != S_STARTING) {
            log_err("Ignoring election message before there is a membership | state=%s",
                    fsa_state_name(c->state));
        }
        return;
    }
    bool about_to_vote = is_about_to_vote(c);

    switch (election_count(c->members->election, entry->msg)) {
        case ELECTION_START:
            election_reset(c->members->election);
            if (!about_to_vote) {
                FSA_INTERNAL(c, I_ELECTION);
            }
            break;
        case ELECTION_LOST:
            election_lost(c);
            break;
        default:
            break;
    }
}

void act_election_check(struct crmd *c, const struct fsa_entry *entry)
{
    (void)entry;
    if (c->state == S_ELECTION) {
        election_check(c->members->election);
    }
}

static void takeover_options(struct crmd *c)
{
    cib_set_option(c, "have-watchdog", c->ops.have_watchdog(c->arg) ? "true" : "false", NULL);
    dc_version_takeover(c);
    cib_set_option(c, "cluster-infrastructure", "corosync", NULL);
    if (option_text(c, "cluster-name") == NULL) {
        char *name = c->ops.cluster_name(c->arg);

        if (name && name[0]) {
            cib_set_option(c, "cluster-name", name, NULL);
        }
        free(name);
    }
}

void elect_take_over(struct crmd *c)
{
    election_reset(c->members->election);
    core_cib_call(c, "cib_master", NULL, NULL, CIB_SCOPE_LOCAL, NULL, NULL, NULL);
    takeover_options(c);
    erase_lost_attributes(c);
}

/* ---- a first start does not wait for a DC that cannot be there ----
 *
 * Every controller announces itself when it starts without a DC. When all nodes of corosync's node
 * list are here and each has announced itself, nobody is the DC and nobody is missing: there is
 * no node that dc-deadtime could wait for. A DC never announces itself, so this holds among
 * controllers of other makes, too.
 *
 * After a power failure that time also lets storage, name servers and remote nodes boot before the
 * first start needs them. So only a cluster that has never had a DC may skip it. */

struct presence {
    const struct crmd *c;
    unsigned configured;
    bool complete;
};

static void check_presence(peer_t *peer, void *arg)
{
    struct presence *presence = arg;

    if (!peer->configured) {
        return;
    }
    presence->configured++;
    if (!peer_active(peer) || peer->name == NULL
        || !g_hash_table_contains(presence->c->members->announced, peer->name)) {
        presence->complete = false;
    }
}

void elect_if_complete(struct crmd *c)
{
    struct presence presence = {c, 0, true};

    if (c->state != S_PENDING || c->dc || is_shutting_down(c)
        || g_hash_table_size(c->members->announced) == 0) {
        return;
    }
    peers_foreach(c->peers, check_presence, &presence);
    if (presence.configured > 0 && presence.complete && !option_is_set(c, "dc-version")) {
        log_notice("All %u configured nodes are here and none is the DC: electing one now",
                   presence.configured);
        g_hash_table_remove_all(c->members->announced);
        FSA_INTERNAL(c, I_ELECTION);
    }
}

void elect_announced(struct crmd *c, const char *name)
{
    if (c->dc == NULL && peers_find(c->peers, 0, name)) {
        g_hash_table_add(c->members->announced, g_strdup(name));
        elect_if_complete(c);
        c->ops.wake_fsa(c->arg);
    }
}
