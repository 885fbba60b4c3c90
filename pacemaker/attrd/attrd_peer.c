/* Messages of the other managers, the writer's election, nodes that come and go (messaging.md §5.6, §5.9). */
#include "config.h"

#include <string.h>
#include <strings.h>
#include "pacemaker/attrd/attrd_private.h"
#include "lib/common/log.h"
#include "lib/common/must_hold.h"
#include "lib/common/score.h"
#include "lib/common/xml/xml.h"
#include "lib/common/text.h"

#define ELECTION_PERIOD_MS 120000
#define AWAIT_WRITER_MS 2000
#define PROTOCOL_NAME_IDS 7

void send_message(attrd_t *a, const char *to, xmlNode *msg)
{
    xml_set(msg, "t", "attrd");
    xml_set(msg, "attr_version", ATTRD_PROTOCOL_VERSION);
    xml_set_int(msg, "attr_writer", election_state(a->election));
    election_introduce(msg);
    if (xml_get(msg, "confirm") == NULL && g_strcmp0(xml_get(msg, "task"), "confirm") != 0) {
        xml_set(msg, "confirm", "false");
    }
    a->ops->send(a->arg, to, msg, false);
}

bool attrd_is_writer(const attrd_t *a)
{
    return election_state(a->election) == ELECTION_WON;
}

const char *attrd_writer(const attrd_t *a)
{
    return a->writer;
}

void set_writer(attrd_t *a, const char *name)
{
    char *copy = g_strdup(name);

    g_free(a->writer);
    a->writer = copy;
}

void attrd_check(const attrd_t *a)
{
    must_hold(!attrd_is_writer(a) || (a->writer != NULL && strcasecmp(a->writer, a->own_name) == 0),
              "we are the attribute writer, and follow %s", a->writer != NULL ? a->writer : "nobody");
    must_hold(a->mark_under_way || (!a->sync_all && a->sync_to->len == 0),
              "%u nodes wait for values that nobody is about to send", a->sync_to->len);
}

static bool needs_election(const attrd_t *a)
{
    return a->writer == NULL && election_state(a->election) != ELECTION_IN_PROGRESS && !a->shutting_down;
}

static void start_election(attrd_t *a)
{
    log_info("Starting an election to determine the writer");
    election_vote(a->election);
}

/* A manager that starts among others first waits for the list that a writer sends to each newcomer. All
 * nodes answer a vote, so a vote of each newcomer would take the square of their number in messages. */
void elect_if_needed(attrd_t *a)
{
    bool newcomer = !a->informed && election_state(a->election) == ELECTION_START
                    && peers_active_count(a->peers) > 1;

    if (needs_election(a) && !newcomer) {
        start_election(a);
    } else if (needs_election(a) && !a->awaits_writer) {
        a->awaits_writer = true;
        a->ops->arm_election(a->arg, AWAIT_WRITER_MS);
    }
}

/* ---- nodes ---- */

/* Who erased a remote node's attributes from the CIB did so before it told us: a write under way brings them
 * back. */
static struct value *written_late(const attrd_t *a, const struct attribute *attribute, const char *node)
{
    const struct value *value = value_find(attribute, node);
    struct value *late = NULL;

    if (value != NULL && value->requested != NULL && attribute->call > 0
        && peers_find_remote(a->peers, node) != NULL) {
        late = value_copy(value);
        late->remote = late->ended = true;
    }
    return late;
}

struct forgotten {
    const attrd_t *a;
    const char *node;
};

static gboolean drop_value(gpointer key, gpointer data, gpointer arg)
{
    struct attribute *attribute = data;
    const struct forgotten *forgotten = arg;
    struct value *late = written_late(forgotten->a, attribute, forgotten->node);

    if (g_tree_remove(attribute->values, forgotten->node)) {
        log_debug("Removed %s[%s]", attribute->name, forgotten->node);
    }
    g_tree_remove(attribute->left, forgotten->node);
    if (late != NULL) {
        g_tree_insert(attribute->left, late->node, late);
        attribute->changed = true;
    }
    return FALSE;
}

static void forget_node(attrd_t *a, const char *node, const char *asker, bool reap)
{
    char *name = g_strdup(node);
    struct forgotten forgotten = {a, name};

    log_notice("Removing all %s attributes for peer %s", name, text_or(asker, "unknown"));
    g_tree_foreach(a->attributes, drop_value, &forgotten);
    note_departure(a, name);
    node_gone(a, name);
    erase_gone_nodes(a);
    if (reap) {
        peers_forget_remote(a->peers, name);
        peers_reap(a->peers, 0, name);
    }
    g_free(name);
}

static void lost_voter(attrd_t *a, const peer_t *peer)
{
    bool was_writer = a->writer != NULL && peer->name != NULL && strcasecmp(a->writer, peer->name) == 0;

    if (peer->id == a->own_id) {
        return;
    }
    election_peer_lost(a->election, peer->name, was_writer);
    if (was_writer) {
        log_notice("Lost attribute writer %s", peer->name);
        set_writer(a, NULL);
        elect_if_needed(a);
    } else if (election_state(a->election) == ELECTION_IN_PROGRESS) {
        /* it may have been the last whose answer is missing */
        election_check(a->election);
    }
}

void attrd_peer_changed(peers_t *peers, enum peer_change what, peer_t *peer, enum peer_state old_state,
                  uint32_t old_processes, void *arg)
{
    attrd_t *a = arg;

    if (peer->remote) {
        return;
    }
    if (what == PEER_STATE && peer->state == PEER_MEMBER && peer->name != NULL) {
        node_back(a, peer->name);
    }
    if (what == PEER_STATE && peer->state == PEER_MEMBER && attrd_is_writer(a) && peer->id != a->own_id) {
        sync_later(a, peer->name);
    } else if (what == PEER_STATE && peer->state == PEER_LOST) {
        if (peer->name != NULL) {
            node_left(a, peer->name);
            node_gone(a, peer->name);
            erase_gone_nodes(a);
        }
        lost_voter(a, peer);
    } else if (what == PEER_PROCESSES && (peer->processes & PEER_PROC_CPG) == 0) {
        lost_voter(a, peer);
    }
    review_waits(a);
}

/* ---- messages ---- */

static void handle_election(attrd_t *a, const peer_t *from, xmlNode *msg)
{
    enum election_state before = election_state(a->election);

    switch (election_count(a->election, msg)) {
        case ELECTION_START:
            set_writer(a, NULL);
            log_debug("Unsetting writer and starting a new election");
            if (!a->shutting_down) {
                election_vote(a->election);
            }
            break;
        case ELECTION_LOST:
            /* the sender is ahead of us: the best guess until the winner speaks */
            if (a->writer == NULL || before != ELECTION_LOST) {
                log_info("Election lost, presuming %s is writer for now", from->name);
                set_writer(a, from->name);
            }
            break;
        case ELECTION_IN_PROGRESS:
            election_check(a->election);
            break;
        default:
            break;
    }
}

static void handle_clear_failure(attrd_t *a, const peer_t *from, xmlNode *msg)
{
    const char *operation = xml_get(msg, "attr_clear_operation");
    char *pattern =
        failure_pattern(xml_get(msg, "attr_resource"), operation, xml_get(msg, "attr_clear_interval"));
    GPtrArray *names = attributes_matching(a, pattern);

    if (names == NULL) {
        log_warn("Ignoring invalid failure-clearing request | pattern=%s", pattern);
        g_free(pattern);
        return;
    }
    struct origin origin = {.from = from, .as_of = a->position};

    xml_set(msg, "task", "update");
    xml_unset(msg, "attr_value");
    for (guint i = 0; i < names->len; i++) {
        xml_set(msg, "attr_name", names->pdata[i]);
        apply_message(a, &origin, msg);
    }
    g_ptr_array_free(names, TRUE);
    g_free(pattern);
}

/* Is it what a manager says when it starts? */
static bool announces(const xmlNode *msg)
{
    const char *name = xml_get(msg, "attr_name");

    return name != NULL && strcmp(name, PROTOCOL_ATTRIBUTE) == 0 && xml_get(msg, "attr_host") != NULL
           && xml_get(msg, "attr_mark") == NULL;
}

void attrd_peer_message(attrd_t *a, const peer_t *from, xmlNode *msg)
{
    const char *task = xml_get(msg, "task"), *node = xml_get(msg, "attr_host");

    attrd_check(a);
    if (xml_get(msg, "crm_task") != NULL) {
        handle_election(a, from, msg);
        return;
    }
    if (a->shutting_down) {
        return;
    }
    if (g_strcmp0(task, "confirm") == 0) {
        handle_confirmation(a, from, msg);
        return;
    }
    if (election_is_foreign(msg) && int_parse(xml_get(msg, "attr_version"), 0) >= PROTOCOL_NAME_IDS) {
        a->name_ids = true;
    }
    a->position++;
    if (task == NULL) {
        log_warn("Ignoring a message without task from %s", from->name != NULL ? from->name : "unknown peer");
    } else if (strcmp(task, "update") == 0 || strcmp(task, "update-both") == 0 ||
               strcmp(task, "update-delay") == 0) {
        const struct origin origin = {.from = from, .as_of = a->position};

        if (announces(msg)) {
            node_returned(a, node, xml_get(msg, "attr_respawned") != NULL);
        }
        apply_message(a, &origin, msg);
        note_mark(a, from, msg);
    } else if (strcmp(task, "sync-response") == 0) {
        handle_sync(a, from, msg);
    } else if (strcmp(task, "sync") == 0) {
        sync_later(a, from->name);
    } else if (strcmp(task, "clear-failure") == 0) {
        handle_clear_failure(a, from, msg);
    } else if (strcmp(task, "peer-remove") == 0 && node != NULL) {
        forget_node(a, node, from->name, xml_get(msg, "reap") == NULL || xml_get_true(msg, "reap"));
    } else if (strcmp(task, "flush") != 0) {
        log_err("Processing peer message from %s: unknown task %s",
                from->name != NULL ? from->name : "unknown peer", task);
    }
    message_processed(a, from, msg);
    attrd_check(a);
}

/* ---- election effects ---- */

static void send_vote(void *arg, const char *to, xmlNode *msg)
{
    attrd_t *a = arg;

    a->ops->send(a->arg, to, msg, true);
    xml_free(msg);
}

static void arm_election(void *arg, unsigned ms)
{
    attrd_t *a = arg;

    a->ops->arm_election(a->arg, ms);
}

static void cancel_election(void *arg)
{
    attrd_t *a = arg;

    a->ops->cancel_election(a->arg);
}

static void won(void *arg)
{
    attrd_t *a = arg;

    log_notice("Recorded local node as attribute writer (was %s)", a->writer != NULL ? a->writer : "unset");
    set_writer(a, a->own_name);
    a->foreign_writer = false;
    now_informed(a);
    sync_later(a, NULL);
    erase_gone_nodes(a);
    write_attributes(a, true, false);
    a->ops->read_own(a->arg);       /* an earlier writer may have left there what we never heard of */
}

static bool may_win(void *arg)
{
    return !((attrd_t *)arg)->shutting_down;
}

static void cpu_time(void *arg, long long *sec, long long *usec)
{
    attrd_t *a = arg;

    a->ops->cpu_time(a->arg, sec, usec);
}

static long long now(void *arg)
{
    attrd_t *a = arg;

    return a->ops->now(a->arg);
}

void attrd_stand_alone(attrd_t *a)
{
    a->stand_alone = true;
}

void attrd_lead_newer(attrd_t *a, bool lead)
{
    election_lead_newer(a->election, lead);
}

void attrd_election_timer_expired(attrd_t *a)
{
    if (election_state(a->election) == ELECTION_IN_PROGRESS) {
        election_timer_expired(a->election);
    } else if (needs_election(a)) {
        start_election(a);
    }
}

attrd_t *attrd_new(peers_t *peers, uint32_t own_id, const char *own_name, const attrd_ops_t *ops, void *arg)
{
    static const election_ops_t election_ops = {
        .send = send_vote,
        .arm = arm_election,
        .cancel = cancel_election,
        .won = won,
        .may_win = may_win,
        .cpu_time = cpu_time,
        .now = now,
    };
    attrd_t *a = g_new0(attrd_t, 1);

    a->peers = peers;
    a->own_id = own_id;
    a->own_name = g_strdup(own_name);
    a->ops = ops;
    a->arg = arg;
    a->minimum_protocol = -1;
    a->attributes = attributes_new();
    a->gone = gone_nodes_new();
    a->direct = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    a->waits = waits_new();
    a->sync_to = g_ptr_array_new_with_free_func(g_free);
    a->election =
        election_new("election-attrd", peers, own_id, own_name, ELECTION_PERIOD_MS, &election_ops, a);
    peers_on_change(peers, attrd_peer_changed, a);
    return a;
}

void attrd_free(attrd_t *a)
{
    if (a == NULL) {
        return;
    }
    peers_on_change(a->peers, NULL, NULL);
    election_free(a->election);
    g_tree_destroy(a->attributes);
    for (unsigned i = 0; i < MARKS_MAX; i++) {
        g_free(a->marks[i].id);
    }
    for (unsigned i = 0; i < DEPARTURES_MAX; i++) {
        g_free(a->departures[i].node);
    }
    g_ptr_array_unref(a->sync_to);
    g_ptr_array_unref(a->gone);
    g_hash_table_unref(a->direct);
    g_ptr_array_unref(a->waits);
    xml_free(a->in_cib);
    g_free(a->in_cib_mark);
    g_free(a->own_name);
    g_free(a->writer);
    g_free(a);
}

void attrd_start(attrd_t *a)
{
    announce(a, NULL);
}

void attrd_shut_down(attrd_t *a)
{
    a->shutting_down = true;
    election_reset(a->election);
}
