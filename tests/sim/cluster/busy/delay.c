/* Once the DC knows of a trouble, it begins nothing until the actions that are in flight have ended. It then
 * decides once, and begins the first step for that trouble. The check looks at the agents' calls and the
 * requests to the fencer, and knows nothing of graphs. */
#include "tests/sim/cluster/busy/busy.h"

#include "lib/common/text.h"
#include "tests/sim/cluster/controld.h"

#define NEWS_US (150 * SIM_MS)       /* for news to reach the DC, and its last requests the agents */
#define DECISION_US (2 * SIM_SECOND) /* a decision, and the quick probes and notifications before a step */

struct trouble {
    enum trouble_kind kind;
    struct host *host;
    const char *family;
    uint64_t known_at;              /* 0: no DC has missed the node yet */
    struct host *dc;                /* the one that learnt of it, until there is an election or a join */
    uint64_t busy_until[HOSTS_MAX]; /* when each host's actions end that were in flight then */
    bool awaits_fencing;            /* one was in flight then, and still is */
    bool was_decided_at_once;       /* those actions had ended, and the DC has decided within NEWS_US */
    uint64_t excused_until;
};

struct delays {
    GQueue troubles;
    uint64_t busy_until[HOSTS_MAX]; /* when each host's present calls end */
    const struct host *dc;
    uint64_t foreign_until; /* when the calls end that an earlier DC has requested */
    uint64_t failed_at;     /* of the last action that does not recur */
    unsigned judged;
};

struct delays *delays_new(void)
{
    return g_new0(struct delays, 1);
}

void delays_free(struct delays *delays)
{
    g_queue_clear_full(&delays->troubles, g_free);
    g_free(delays);
}

unsigned delays_judged(const struct world *c)
{
    return c->delays->judged;
}

/* ---- the DC ---- */

/* NULL during an election or a join. */
static struct host *working_dc(struct world *c)
{
    static const char *const states[] = {"S_IDLE", "S_POLICY_ENGINE", "S_TRANSITION_ENGINE", NULL};

    for (struct host *h = c->host; h < c->host + c->n; h++) {
        if (controld_core(h) != NULL && g_strv_contains(states, crmd_state_name(controld_core(h)))) {
            return h;
        }
    }
    return NULL;
}

static bool is_fencing(const struct host *dc)
{
    return dc != NULL && g_hash_table_size(dc->controld->fence_calls) > 0;
}

static bool has_missed(struct host *dc, const struct host *h)
{
    const peer_t *peer = dc != NULL ? peers_find(daemon_of(dc, CONTROLD)->peers, 0, h->name) : NULL;

    return dc != NULL && (peer == NULL || peer->state == PEER_LOST);
}

/* The ring delivers nothing meanwhile. */
static bool awaits_dead_node(struct world *c, struct host *dc)
{
    for (const struct host *h = c->host; h < c->host + c->n; h++) {
        if (!h->power && !has_missed(dc, h)) {
            return true;
        }
    }
    return false;
}

/* The two exceptions. Upstream has both. */
static bool is_excused(struct world *c, struct host *dc)
{
    bool is_electing = dc == NULL;

    return is_electing || awaits_dead_node(c, dc);
}

/* ---- troubles ---- */

static const char *text_of(const struct trouble *t)
{
    static char text[80];

    if (t->kind == SERVICE_HAS_FAILED) {
        g_snprintf(text, sizeof text, "the failure of %s on %s", t->family, t->host->name);
    } else {
        g_snprintf(text, sizeof text, "the %s of %s", t->kind == NODE_IS_LOST ? "loss" : "shutdown",
                   t->host->name);
    }
    return text;
}

static void becomes_known(struct world *c, struct trouble *t)
{
    t->known_at = c->sim->now;
    t->dc = working_dc(c);
    t->awaits_fencing = is_fencing(t->dc);
    memcpy(t->busy_until, c->delays->busy_until, sizeof t->busy_until);
    note(t->host, "the DC learns of %s", text_of(t));
}

static uint64_t end_of_flight(const struct world *c, const struct trouble *t)
{
    uint64_t end = t->known_at;

    for (unsigned i = 0; i < c->n; i++) {
        end = MAX(end, t->busy_until[i]);
    }
    return end;
}

static void close_trouble(struct delays *delays, struct trouble *t, bool is_judged)
{
    delays->judged += is_judged;
    g_queue_remove(&delays->troubles, t);
    g_free(t);
}

/* Its calls have ended with it. Its fencing takes the place of the steps for its other troubles. */
static void forget_host(struct delays *delays, const struct host *h)
{
    delays->busy_until[h->index] = 0;
    for (GList *item = delays->troubles.head, *next; item != NULL; item = next) {
        struct trouble *t = item->data;

        next = item->next;
        t->busy_until[h->index] = 0;
        if (t->host == h) {
            close_trouble(delays, t, false);
        }
    }
}

void delays_see_trouble(struct host *h, enum trouble_kind kind, const char *family)
{
    struct world *c = h->cluster;
    struct trouble *t = g_new(struct trouble, 1);

    *t = (struct trouble){.kind = kind, .host = h, .family = family};
    if (kind == NODE_IS_LOST) {
        forget_host(c->delays, h);
    } else {
        becomes_known(c, t);
    }
    g_queue_push_tail(&c->delays->troubles, t);
}

/* As after any failure, the DC may decide before the fail count has come, and then waits for those calls. */
void delays_see_failed_action(struct world *c)
{
    c->delays->failed_at = c->sim->now;
}

/* ---- the checks ---- */

static bool is_first_step(const struct trouble *t, const struct host *h, const char *family,
                          const char *action)
{
    bool takes_down = same_text(action, "stop") || same_text(action, "demote");

    if (t->kind == SERVICE_HAS_FAILED) {
        /* What a probe has found stopped needs no stop. */
        bool starts_again = same_text(action, "start") && h == t->host;

        return (takes_down || starts_again || same_text(action, "monitor")) && same_text(family, t->family);
    }
    return takes_down && t->kind == NODE_WANTS_TO_LEAVE && h == t->host;
}

/* An action that begins early is one more for which the next trouble has to wait. */
static void check_not_early(struct world *c, const struct trouble *t, const char *family, const char *action)
{
    bool follows_an_action = same_text(action, "notify");
    bool has_requested_all = t->dc != NULL && t->known_at > c->delays->foreign_until;

    if (has_requested_all && c->sim->now < end_of_flight(c, t) && !follows_an_action) {
        cluster_fail(c, t->dc, "[early] %s of %s begins after %s, while older actions are in flight", action,
                     family, text_of(t));
    }
}

void delays_see_call(struct host *h, const char *family, const char *action, uint64_t us)
{
    struct world *c = h->cluster;
    uint64_t end = c->sim->now + us;

    c->delays->busy_until[h->index] = MAX(c->delays->busy_until[h->index], end);
    for (GList *item = c->delays->troubles.head, *next; item != NULL; item = next) {
        struct trouble *t = item->data;

        next = item->next;
        if (t->known_at == 0) {
            continue;
        }
        /* A request of this DC may have waited in the executor for a call of an earlier one. */
        if (c->sim->now <= MAX(t->known_at, c->delays->foreign_until) + NEWS_US) {
            t->was_decided_at_once |= c->last_scheduler_run > end_of_flight(c, t);
            t->busy_until[h->index] = MAX(t->busy_until[h->index], end);
        } else if (c->sim->now <= c->delays->failed_at + NEWS_US && c->sim->now > end_of_flight(c, t)) {
            t->excused_until = MAX(t->excused_until, end);
        } else if (!t->was_decided_at_once) {
            check_not_early(c, t, family, action);
        }
        if (is_first_step(t, h, family, action)) {
            close_trouble(c->delays, t, true);
        }
    }
}

static void check_not_late(struct world *c, struct trouble *t, struct host *dc)
{
    bool is_news = c->sim->now <= t->known_at + NEWS_US + DELAYS_POLL_US;

    /* The news is still on its way. The DC may miss the dead node first, and request its fencing. */
    if (is_news && t->kind != NODE_IS_LOST && dc != NULL && awaits_dead_node(c, dc)) {
        t->known_at = c->sim->now;
    }
    t->dc = t->dc == dc ? dc : NULL;
    t->awaits_fencing = (t->awaits_fencing || is_news) && is_fencing(dc);
    if (t->awaits_fencing || is_excused(c, dc)) {
        t->excused_until = MAX(t->excused_until, c->sim->now);
    }
    if (c->sim->now > MAX(end_of_flight(c, t), t->excused_until) + DECISION_US) {
        cluster_fail(c, dc, "[late] nothing has begun for %s, %u s ago", text_of(t),
                     (unsigned)((c->sim->now - t->known_at) / SIM_SECOND));
    }
}

/* A new DC does not wait for the actions of an earlier one. */
static void note_dc(struct world *c, const struct host *dc)
{
    if (dc != NULL && dc == c->delays->dc) {
        return;
    }
    c->delays->dc = dc;
    for (unsigned i = 0; i < c->n; i++) {
        c->delays->foreign_until = MAX(c->delays->foreign_until, c->delays->busy_until[i]);
    }
}

/* The stop of a clone is ordered after the fencing of a node that has an instance. */
static bool is_answered_by_fencing(const struct trouble *t, const struct host *dc)
{
    bool is_of_clone = same_text(t->family, "store") || same_text(t->family, "db");

    if (t->kind == NODE_IS_LOST) {
        return is_fencing(dc) || t->host->power;
    }
    return is_of_clone && is_fencing(dc) && !t->awaits_fencing;
}

void delays_check(struct world *c)
{
    struct host *dc = working_dc(c);

    note_dc(c, dc);
    for (GList *item = c->delays->troubles.head, *next; item != NULL; item = next) {
        struct trouble *t = item->data;

        next = item->next;
        if (is_answered_by_fencing(t, dc)) {
            close_trouble(c->delays, t, true);
        } else if (t->known_at != 0) {
            check_not_late(c, t, dc);
        } else if (has_missed(dc, t->host)) {
            becomes_known(c, t);
        }
    }
}
