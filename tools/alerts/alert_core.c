/* The life of an outage's entry, and the choice of the sender (alert_core.h). */
#include "tools/alerts/alert_core.h"

#include "lib/common/score.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"

constexpr unsigned ENTRIES_MAX = 100'000;
constexpr unsigned CLOSED_KEPT = 2'000;   /* they keep a returning node from repeating what is over */
constexpr unsigned PART_ENTRIES = 50;     /* of one message to the group */
constexpr int64_t REVIEW_MS = 15'000;     /* the diagnosis also depends on the time and on the fencer */
constexpr int64_t NUMBER_MAX = 1LL << 53; /* of what is received */

/* These numbers, and those of enum health, are stored and sent. */
enum phase : uint8_t {
    PHASE_PENDING, /* it has not lasted long enough */
    PHASE_DROPPED, /* it has ended before that */
    PHASE_OPENING, /* the agent is to report it, or its new state */
    PHASE_OPEN,
    PHASE_CLOSING, /* the agent is to report its end */
    PHASE_CLOSED,
};

struct entry {
    /* What all recorders know. */
    struct alert_call message;
    enum phase phase;
    enum health health, reported;
    bool is_start;  /* the subject was not well before it */
    int64_t bad_ms; /* in all, while it is pending */

    /* What this node keeps for itself. */
    int64_t counted_at;                /* bad_ms is of that time */
    int64_t steady_since, steady_from; /* when the health has changed: monotonic, and in epoch seconds */
    bool is_unsent, is_shared, is_running, was_hurried;
    unsigned calls;
    int64_t retry_at;
};

struct sighting {
    enum health health;
    bool is_starting;
    const char *state, *text;
};

struct alert_view {
    const char *cluster;
    bool has_quorum;
    GHashTable *sightings; /* subject -> struct sighting */
};

struct member {
    uint32_t pid;
    int64_t heard_at;
};

struct alert_core {
    GHashTable *entries; /* "RECIPIENT KEY" -> struct entry */
    GHashTable *members; /* node id -> struct member */
    GHashTable *well;    /* the subjects that were so in the last view */
    bool was_follower;   /* since the last view */
    bool has_quorum, is_unstored;
    int64_t quiet_until, next_view_at;
};

static void message_clear(struct alert_call *message)
{
    g_free(message->recipient);
    g_free(message->key);
    g_free(message->subject);
    g_free(message->state);
    g_free(message->text);
}

static struct alert_call message_copy(struct alert_call message)
{
    message.recipient = g_strdup(message.recipient);
    message.key = g_strdup(message.key);
    message.subject = g_strdup(message.subject);
    message.state = g_strdup(message.state);
    message.text = g_strdup(message.text);
    return message;
}

void alert_call_free(struct alert_call *call)
{
    message_clear(call);
    g_free(call);
}

static void entry_free(gpointer entry)
{
    message_clear(&((struct entry *)entry)->message);
    g_free(entry);
}

alert_core_t *alert_core_new(void)
{
    alert_core_t *core = g_new0(alert_core_t, 1);

    core->entries = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, entry_free);
    core->members = g_hash_table_new_full(nullptr, nullptr, nullptr, g_free);
    core->well = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, nullptr);
    return core;
}

void alert_core_free(alert_core_t *core)
{
    g_hash_table_unref(core->entries);
    g_hash_table_unref(core->members);
    g_hash_table_unref(core->well);
    g_free(core);
}

#define for_each(table, iter, key, value)                                                                    \
    GHashTableIter iter;                                                                                     \
    for (g_hash_table_iter_init(&iter, (table));                                                             \
         g_hash_table_iter_next(&iter, (gpointer *)(key), (gpointer *)(value));)

static char *pair(const char *recipient, const char *name)
{
    return g_strjoin(" ", recipient, name, nullptr);
}

static struct entry *entry_of(const alert_core_t *core, const struct alert_call *message)
{
    g_autofree char *id = pair(message->recipient, message->key);

    return g_hash_table_lookup(core->entries, id);
}

static struct entry *entry_add(alert_core_t *core, const struct alert_call *message)
{
    struct entry *e = g_new0(struct entry, 1);

    e->message = message_copy(*message);
    g_hash_table_insert(core->entries, pair(message->recipient, message->key), e);
    return e;
}

static bool is_bad(enum health health)
{
    return health >= HEALTH_DEGRADED;
}

static bool is_over(enum health health)
{
    return health == HEALTH_WELL || health == HEALTH_INTENDED;
}

static bool is_announced(enum phase phase)
{
    return phase >= PHASE_OPENING;
}

/* ---- the sender ---- */

void alert_core_joined(alert_core_t *core, uint32_t node, struct alert_now now)
{
    if (!g_hash_table_contains(core->members, GUINT_TO_POINTER(node))) {
        core->quiet_until = now.ms + ALERT_MERGE_MS;
    }
}

bool alert_core_heard(alert_core_t *core, uint32_t node, uint32_t pid, struct alert_now now)
{
    const struct member member = {pid, now.ms};
    struct entry *e;

    alert_core_joined(core, node, now);
    if (!g_hash_table_insert(core->members, GUINT_TO_POINTER(node), g_memdup2(&member, sizeof(member)))) {
        return false;
    }
    for_each(core->entries, iter, nullptr, &e) {
        e->is_unsent = true;
    }
    return true;
}

void alert_core_left(alert_core_t *core, uint32_t node, uint32_t pid)
{
    const struct member *member = g_hash_table_lookup(core->members, GUINT_TO_POINTER(node));

    if (member != nullptr && member->pid == pid) {
        g_hash_table_remove(core->members, GUINT_TO_POINTER(node));
    }
}

/* What was seen before a gap says nothing about the time in it. */
void alert_core_disconnected(alert_core_t *core)
{
    struct entry *e;

    g_hash_table_remove_all(core->members);
    g_hash_table_remove_all(core->well);
    core->was_follower = false;
    core->next_view_at = 0;
    for_each(core->entries, iter, nullptr, &e) {
        e->health = HEALTH_UNKNOWN;
        if (!is_announced(e->phase)) {
            g_hash_table_iter_remove(&iter);
        }
    }
}

/* The lowest node id that was heard lately. All hear the same in the same order, so they agree. */
bool alert_core_sends(alert_core_t *core, uint32_t own, struct alert_now now)
{
    uint64_t lowest = UINT64_MAX;
    const struct member *member;
    gpointer node;

    if (now.ms < core->quiet_until) {
        return false;
    }
    for_each(core->members, iter, &node, &member) {
        if (now.ms - member->heard_at < ALERT_SILENCE_MS) {
            lowest = MIN(lowest, GPOINTER_TO_UINT(node));
        }
    }
    core->was_follower = core->was_follower || lowest < own;
    return lowest == own;
}

/* ---- judging ---- */

/* With the time in the version, what a stale node has sent since outranks what it had missed. */
static void enter(alert_core_t *core, struct entry *e, enum phase phase, struct alert_now now)
{
    e->phase = phase;
    e->message.version = MAX(e->message.version + 1, now.epoch_ms);
    e->is_unsent = true;
    e->is_shared = e->was_hurried = false;
    e->calls = 0;
    e->retry_at = 0;
    core->is_unstored = core->is_unstored || is_announced(phase);
}

static void report(alert_core_t *core, struct entry *e, const struct sighting *seen, struct alert_now now)
{
    bool closes = is_over(seen->health);

    replace_text(&e->message.state, !closes ? seen->state : seen->health == HEALTH_WELL ? "back" : "closed");
    replace_text(&e->message.text, seen->text);
    e->message.at = closes ? e->steady_from : now.epoch_ms / 1000;
    e->reported = seen->health;
    enter(core, e, closes ? PHASE_CLOSING : PHASE_OPENING, now);
}

static void count_time(struct entry *e, struct alert_now now)
{
    e->bad_ms += e->phase == PHASE_PENDING && is_bad(e->health) ? now.ms - e->counted_at : 0;
    e->counted_at = now.ms;
}

static bool has_lasted(alert_core_t *core, int64_t so_far, int64_t needed, struct alert_now now)
{
    if (so_far < needed) {
        core->next_view_at = MIN(core->next_view_at, now.ms + needed - so_far);
    }
    return so_far >= needed;
}

/* The bad times of a subject that flaps add up, since only a lasting recovery ends the outage. */
static void judge_pending(alert_core_t *core, struct entry *e, const struct sighting *seen, int64_t delay_ms,
                          struct alert_now now)
{
    if (is_bad(seen->health)) {
        int64_t grace_ms = e->is_start && seen->is_starting ? ALERT_START_GRACE_MS : 0;

        if (has_lasted(core, e->bad_ms, delay_ms + grace_ms, now)) {
            report(core, e, seen, now);
        }
    } else if (seen->health != HEALTH_WELL || e->is_start ||
               has_lasted(core, now.ms - e->steady_since, ALERT_SETTLE_MS, now)) {
        enter(core, e, PHASE_DROPPED, now);
    }
}

/* A service that was reported as degraded may go down days later, so a lasting change is reported too. */
static void judge_open(alert_core_t *core, struct entry *e, const struct sighting *seen, int64_t delay_ms,
                       struct alert_now now)
{
    bool has_changed = is_bad(seen->health) && seen->health != HEALTH_CRASHING && seen->health != e->reported;
    int64_t needed = has_changed ? MAX(delay_ms, ALERT_SETTLE_MS) : ALERT_SETTLE_MS;

    if ((has_changed || is_over(seen->health)) && has_lasted(core, now.ms - e->steady_since, needed, now)) {
        report(core, e, seen, now);
    }
}

/* The message about the end has to wait for this one. And what has ended the outage, such as a repaired
 * network, may have brought the receiver back too. So one further call is made at once. */
static void judge_undelivered(alert_core_t *core, struct entry *e, struct alert_now now)
{
    bool is_waiting = now.ms < e->retry_at && !e->was_hurried;

    if (is_waiting && is_over(e->health) &&
        has_lasted(core, now.ms - e->steady_since, ALERT_SETTLE_MS, now)) {
        e->was_hurried = true;
        e->retry_at = 0;
        e->calls--;
    }
}

static void judge_entry(alert_core_t *core, struct entry *e, const struct alert_view *view, int64_t delay_ms,
                        struct alert_now now)
{
    const struct sighting *seen = g_hash_table_lookup(view->sightings, e->message.subject);
    g_autofree char *gone = seen == nullptr
                                ? g_strdup_printf("The configuration no longer has %s.", e->message.subject)
                                : nullptr;
    const struct sighting missing = {view->has_quorum ? HEALTH_INTENDED : HEALTH_UNKNOWN, .text = gone};

    seen = seen != nullptr ? seen : &missing;
    count_time(e, now);
    if (seen->health != e->health || core->was_follower) {
        e->health = seen->health;
        e->steady_since = now.ms;
        e->steady_from = now.epoch_ms / 1000;
        if (e->phase == PHASE_PENDING) {
            enter(core, e, PHASE_PENDING, now);
        }
    }
    if (e->phase == PHASE_PENDING) {
        judge_pending(core, e, seen, delay_ms, now);
    } else if (e->phase == PHASE_OPENING) {
        judge_undelivered(core, e, now);
    } else if (e->phase == PHASE_OPEN) {
        judge_open(core, e, seen, delay_ms, now);
    }
    core->next_view_at = MIN(core->next_view_at, now.ms + REVIEW_MS);
}

static void begin(alert_core_t *core, const struct alert *alert, const struct alert_view *view, char *subject,
                  struct alert_now now)
{
    struct alert_call message = {alert->recipient_id, .subject = subject, .since = now.epoch_ms / 1000};
    g_autofree char *key = nullptr;

    for (int64_t n = message.since; key == nullptr || entry_of(core, &message) != nullptr; n++) {
        g_free(key);
        message.key = key = g_strdup_printf("%s/%s/%" G_GINT64_FORMAT, view->cluster, subject, n);
    }
    struct entry *e = entry_add(core, &message);

    e->is_start = !core->was_follower && !g_hash_table_contains(core->well, subject);
    judge_entry(core, e, view, alert->delay_ms, now);
}

/* Returns the "RECIPIENT SUBJECT" of the outages that go on. Two senders may each have begun an entry for one
 * outage. Those that are announced must all be closed, but a further pending one is dropped. */
static GHashTable *judge_known(alert_core_t *core, const struct alert_view *view, const GPtrArray *alerts,
                               struct alert_now now)
{
    static const enum phase order[] = {PHASE_OPENING, PHASE_OPEN, PHASE_PENDING};
    GHashTable *going_on = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, nullptr);
    struct entry *e;

    for (size_t i = 0; i < G_N_ELEMENTS(order); i++) {
        for_each(core->entries, iter, nullptr, &e) {
            if (e->phase != order[i]) {
                continue;
            }
            const struct alert *alert = alert_for_recipient(alerts, e->message.recipient);
            bool is_first = g_hash_table_add(going_on, pair(e->message.recipient, e->message.subject));

            if (e->phase == PHASE_PENDING && (alert == nullptr || !is_first)) {
                enter(core, e, PHASE_DROPPED, now);
            } else if (alert != nullptr) {
                judge_entry(core, e, view, alert->delay_ms, now);
            }
        }
    }
    return going_on;
}

static GHashTable *read_sightings(const xmlNode *view)
{
    GHashTable *sightings = g_hash_table_new_full(g_str_hash, g_str_equal, nullptr, g_free);

    xml_foreach(xml, view, "sighting") {
        const struct sighting seen = {(enum health)xml_get_unsigned(xml, "health"),
                                      xml_get_true(xml, "starting"), xml_get(xml, "state"),
                                      xml_get(xml, "text")};

        g_hash_table_insert(sightings, (char *)xml_get(xml, "subject"), g_memdup2(&seen, sizeof(seen)));
    }
    return sightings;
}

void alert_core_judge(alert_core_t *core, const xmlNode *xml, const GPtrArray *alerts, struct alert_now now)
{
    g_autoptr(GHashTable) sightings = read_sightings(xml);
    const struct alert_view *view =
        &(struct alert_view){xml_get(xml, "cluster"), xml_get_true(xml, "quorum"), sightings};
    const struct sighting *seen;
    char *subject;

    core->has_quorum = view->has_quorum;
    core->next_view_at = now.ms + 4 * REVIEW_MS;
    g_autoptr(GHashTable) going_on = judge_known(core, view, alerts, now);
    GHashTable *well = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, nullptr);

    for_each(view->sightings, iter, &subject, &seen) {
        for (guint i = 0; is_bad(seen->health) && i < alerts->len; i++) {
            const struct alert *alert = alerts->pdata[i];
            g_autofree char *id = pair(alert->recipient_id, subject);

            if (!g_hash_table_contains(going_on, id) && g_hash_table_size(core->entries) < ENTRIES_MAX) {
                begin(core, alert, view, subject, now);
            }
        }
        if (seen->health == HEALTH_WELL) {
            g_hash_table_add(well, g_strdup(subject));
        }
    }
    g_hash_table_unref(core->well);
    core->well = well;
    core->was_follower = false;
}

bool alert_core_wants_view(const alert_core_t *core, struct alert_now now)
{
    return core->was_follower || now.ms >= core->next_view_at;
}

/* ---- calling agents ---- */

/* Without quorum, the other nodes may have moved on with the entries of services. */
static bool is_due(const alert_core_t *core, const struct entry *e, struct alert_now now)
{
    bool has_message = e->phase == PHASE_OPENING || e->phase == PHASE_CLOSING;
    bool is_ours = core->has_quorum || same_text(e->message.subject, ALERT_QUORUM);

    return has_message && is_ours && e->is_shared && !e->is_running && now.ms >= e->retry_at;
}

GPtrArray *alert_core_calls(alert_core_t *core, const GPtrArray *alerts, struct alert_now now)
{
    g_autoptr(GHashTable) running = g_hash_table_new(g_str_hash, g_str_equal); /* recipient -> number */
    GPtrArray *calls = g_ptr_array_new();
    struct entry *e;

    for_each(core->entries, counter, nullptr, &e) {
        if (e->is_running) {
            unsigned n = GPOINTER_TO_UINT(g_hash_table_lookup(running, e->message.recipient));

            g_hash_table_insert(running, e->message.recipient, GUINT_TO_POINTER(n + 1));
        }
    }
    for_each(core->entries, iter, nullptr, &e) {
        unsigned n = GPOINTER_TO_UINT(g_hash_table_lookup(running, e->message.recipient));

        if (n < ALERT_RUNNING_MAX && is_due(core, e, now) &&
            alert_for_recipient(alerts, e->message.recipient) != nullptr) {
            struct alert_call call = message_copy(e->message);

            call.closes = e->phase == PHASE_CLOSING;
            e->is_running = true;
            g_hash_table_insert(running, e->message.recipient, GUINT_TO_POINTER(n + 1));
            g_ptr_array_add(calls, g_memdup2(&call, sizeof(call)));
        }
    }
    return calls;
}

bool alert_core_called(alert_core_t *core, struct alert_call *call, bool succeeded, struct alert_now now)
{
    struct entry *e = entry_of(core, call); /* it is kept while its agent runs */
    bool is_current = e->message.version == call->version;
    bool repeats = is_current && !succeeded && ++e->calls < ALERT_CALLS_MAX;
    /* Another sender has reported the end meanwhile, so the recipient may have got that first. */
    bool is_overtaken = !call->closes && e->phase >= PHASE_CLOSING;

    e->is_running = false;
    if (repeats) {
        e->retry_at = now.ms + (ALERT_RETRY_MS << (e->calls - 1));
    } else if (is_current || is_overtaken) {
        replace_text(&e->message.text, nullptr);
        enter(core, e, call->closes ? PHASE_CLOSED : PHASE_OPEN, now);
    }
    alert_call_free(call);
    return repeats;
}

/* ---- the disk and the other recorders ---- */

static void add_entry(xmlNode *outages, const struct entry *e)
{
    xmlNode *xml = xml_add(outages, "outage");

    xml_set(xml, "recipient", e->message.recipient);
    xml_set(xml, "key", e->message.key);
    xml_set(xml, "subject", e->message.subject);
    xml_set(xml, "state", e->message.state);
    xml_set(xml, "text", e->message.text);
    xml_set_int(xml, "since", e->message.since);
    xml_set_int(xml, "at", e->message.at);
    xml_set_int(xml, "version", e->message.version);
    xml_set_int(xml, "phase", e->phase);
    xml_set_int(xml, "health", e->health);
    xml_set_int(xml, "reported", e->reported);
    xml_set_int(xml, "bad-ms", e->bad_ms);
    xml_set_bool(xml, "start", e->is_start);
}

static int latest_first(gconstpointer a, gconstpointer b)
{
    int64_t x = (*(struct entry *const *)a)->message.version,
            y = (*(struct entry *const *)b)->message.version;

    return (x < y) - (x > y);
}

static void forget_oldest_closed(alert_core_t *core)
{
    g_autoptr(GPtrArray) closed = g_ptr_array_new();
    struct entry *e;

    for_each(core->entries, iter, nullptr, &e) {
        if (e->phase == PHASE_CLOSED && !e->is_unsent && !e->is_running) {
            g_ptr_array_add(closed, e);
        }
    }
    g_ptr_array_sort(closed, latest_first);
    for (guint i = CLOSED_KEPT; i < closed->len; i++) {
        e = closed->pdata[i];
        g_autofree char *id = pair(e->message.recipient, e->message.key);

        g_hash_table_remove(core->entries, id);
    }
}

xmlNode *alert_core_to_store(alert_core_t *core)
{
    const struct entry *e;

    if (!core->is_unstored) {
        return nullptr;
    }
    xmlNode *outages = xml_new("outages");

    core->is_unstored = false;
    forget_oldest_closed(core);
    for_each(core->entries, iter, nullptr, &e) {
        if (is_announced(e->phase)) {
            add_entry(outages, e);
        }
    }
    return outages;
}

xmlNode *alert_core_to_send(alert_core_t *core, struct alert_now now)
{
    xmlNode *outages = nullptr;
    unsigned n = 0;
    struct entry *e;

    for_each(core->entries, iter, nullptr, &e) {
        if (!e->is_unsent) {
            continue;
        }
        outages = outages != nullptr ? outages : xml_new("outages");
        e->is_unsent = false;
        count_time(e, now);
        add_entry(outages, e);
        if (e->phase == PHASE_DROPPED) {
            g_hash_table_iter_remove(&iter);
        }
        if (++n == PART_ENTRIES) {
            break;
        }
    }
    return outages;
}

/* -1: it is missing, or out of range. */
static int64_t number(const xmlNode *xml, const char *name, int64_t most)
{
    long long value = int_parse(xml_get(xml, name), -1);

    return value >= 0 && value <= most ? value : -1;
}

/* Above 0: the received one wins. What is announced outranks what is not, so that its end is reported. Of
 * equal versions the earlier phase wins, which can only repeat a message. */
static int compare(enum phase phase, int64_t version, const struct entry *known)
{
    if (is_announced(phase) != is_announced(known->phase)) {
        return is_announced(phase) ? 1 : -1;
    }
    if (version != known->message.version) {
        return version > known->message.version ? 1 : -1;
    }
    return (int)known->phase - (int)phase;
}

static void receive_entry(alert_core_t *core, const xmlNode *xml, struct alert_now now)
{
    const struct alert_call got = {
        .recipient = (char *)xml_get(xml, "recipient"),
        .key = (char *)xml_get(xml, "key"),
        .subject = (char *)xml_get(xml, "subject"),
        .state = (char *)xml_get(xml, "state"),
        .text = (char *)xml_get(xml, "text"),
        .since = number(xml, "since", NUMBER_MAX),
        .at = number(xml, "at", NUMBER_MAX),
        .version = number(xml, "version", NUMBER_MAX),
    };
    int64_t phase = number(xml, "phase", PHASE_CLOSED), bad_ms = number(xml, "bad-ms", NUMBER_MAX);
    int64_t health = number(xml, "health", HEALTH_DOWN), reported = number(xml, "reported", HEALTH_DOWN);
    bool has_texts = got.recipient != nullptr && got.key != nullptr && got.subject != nullptr;
    bool has_times = got.since >= 0 && got.at >= 0 && got.version >= 0 && bad_ms >= 0;

    if (!has_texts || !has_times || phase < 0 || health < 0 || reported < 0) {
        return;
    }
    struct entry *e = entry_of(core, &got);
    int rank = e != nullptr ? compare((enum phase)phase, got.version, e) : 1;

    if (rank == 0) {
        e->is_shared = true;
    }
    if (rank <= 0 || (e == nullptr && g_hash_table_size(core->entries) >= ENTRIES_MAX)) {
        return;
    }
    if (phase == PHASE_DROPPED) {
        g_autofree char *id = pair(got.recipient, got.key);

        g_hash_table_remove(core->entries, id);
        return;
    }
    e = e != nullptr ? e : entry_add(core, &got);
    message_clear(&e->message);
    *e = (struct entry){message_copy(got),
                        (enum phase)phase,
                        phase == PHASE_PENDING ? (enum health)health : HEALTH_UNKNOWN,
                        (enum health)reported,
                        .is_start = xml_get_true(xml, "start"),
                        .bad_ms = bad_ms,
                        .counted_at = now.ms,
                        .steady_since = now.ms,
                        .is_shared = true,
                        .is_running = e->is_running};
    core->is_unstored = core->is_unstored || is_announced(e->phase);
    core->next_view_at = 0;
}

void alert_core_receive(alert_core_t *core, const xmlNode *outages, struct alert_now now)
{
    xml_foreach(xml, outages, "outage") {
        receive_entry(core, xml, now);
    }
}
