/*
 * The peers, the clock and the timers of one totem core (peers.h).
 */
#include "peers.h"

#include <inttypes.h>
#include <stdio.h>

#define NETMTU 1500

struct totem *node;
struct totem_config config;
struct totem_ops ops;
struct token token;
struct commit_entry entry_of[10];
struct seen seen;

static uint64_t now, due[TOTEM_TIMER_COUNT]; /* 0 = not armed */

/* ---- text ---- */

static void append(char *text, size_t size, const char *separator, const char *more)
{
    size_t used = strlen(text);
    int added = snprintf(text + used, size - used, "%s%s", used > 0 ? separator : "", more);

    assert_true((size_t)added < size - used);
}

void note(const char *format, ...)
{
    char text[100];
    va_list ap;

    va_start(ap, format);
    vsnprintf(text, sizeof(text), format, ap);
    va_end(ap);
    append(seen.effects, sizeof(seen.effects), ", ", text);
}

void forget_effects(void)
{
    seen.effects[0] = seen.log[0] = '\0';
    seen.hold_cancels = 0;
}

struct node_list list_of(const char *ids)
{
    struct node_list list = {0};

    for (; *ids != '\0'; ids++) {
        node_list_add(&list, (uint32_t)(*ids - '0'));
    }
    return list;
}

struct digits {
    char text[11];
};

static struct digits digits(const uint32_t *ids, unsigned n)
{
    struct digits result = {""};

    for (unsigned i = 0; i < n && i < sizeof(result.text) - 1; i++) {
        result.text[i] = (char)('0' + ids[i]);
    }
    return result;
}

static struct digits sorted(struct node_list list)
{
    node_list_sort(&list);
    return digits(list.id, list.n);
}

/* ---- the node's outputs ---- */

static void note_mcast(const uint8_t *p)
{
    assert_true(ring_equal(get_ring(p + MCAST_RING), totem_ring(node)));
    assert_int_equal(get32(p + MCAST_FROM), get32(p + HDR_NODEID));
    assert_int_equal(get32(p + MCAST_GUARANTEE), TOTEM_AGREED);
    if (p[HDR_ENCAPSULATED] == WIRE_ENCAPSULATED) {
        note("mcast %u of old %u", get32(p + MCAST_SEQ), get32(p + MCAST_SIZE + MCAST_SEQ));
    } else {
        note("mcast %u", get32(p + MCAST_SEQ));
    }
}

static void on_send_all(void *ctx, const void *frame, size_t len, uint32_t delay_max)
{
    const uint8_t *p = frame;

    assert_true(header_valid(p, len));
    assert_int_equal(get32(p + HDR_TARGET), 0);
    if (p[HDR_TYPE] == WIRE_JOIN) {
        assert_true(join_decode(&seen.join, p, len));
        note("%s %s/%s", seen.join.leave ? "leave" : "join", sorted(seen.join.proc).text,
             sorted(seen.join.failed).text);
    } else if (p[HDR_TYPE] == WIRE_MCAST) {
        note_mcast(p);
    } else if (p[HDR_TYPE] == WIRE_MERGE_DETECT) {
        note("merge detect");
    } else if (len == SIGN_SIZE) {
        assert_int_equal(p[HDR_TYPE], WIRE_HOLD_CANCEL);
        assert_int_equal(get32(p + HDR_NODEID), config.my_id);
        assert_true(ring_equal(get_ring(p + CANCEL_RING), totem_ring(node)));
        assert_int_equal(get32(p + SIGN_TAG), SIGN_TAG_VALUE);
        note("sign %s", p[SIGN_KIND] == SIGN_ASKS ? "asks" : "answers");
    } else {
        seen.hold_cancels++;
    }
}

static void on_send_token(void *ctx, uint32_t target, const void *frame, size_t len)
{
    const uint8_t *p = frame;

    if (p[HDR_TYPE] == WIRE_COMMIT_TOKEN) {
        assert_true(commit_decode(&seen.commit, p, len));
        token = (struct token){.ring = seen.commit.ring};
        note("commit to %u", target);
    } else if (p[HDR_TYPE] == WIRE_ORF_TOKEN) {
        assert_true(token_decode(&token, p, len));
        note("token to %u", target);
    } else {
        note("probe to %u", target);
    }
}

static void on_arm(void *ctx, enum totem_timer timer, uint32_t ms)
{
    due[timer] = now + ms;
}

static void on_cancel(void *ctx, enum totem_timer timer)
{
    due[timer] = 0;
}

static void on_deliver(void *ctx, enum totem_group group, uint32_t from, const void *body, size_t len)
{
    note("deliver %.*s", (int)len, (const char *)body);
}

static void on_confchg(void *ctx, const struct totem_confchg *change)
{
    assert_true(ring_equal(change->ring, seen.commit.ring));
    note("%s %s%s%s%s%s", change->transitional ? "transitional" : "regular",
         digits(change->members, change->n_members).text, change->n_left > 0 ? " left " : "",
         digits(change->left, change->n_left).text, change->n_joined > 0 ? " joined " : "",
         digits(change->joined, change->n_joined).text);
    for (unsigned i = 0; i < change->n_members; i++) {
        entry_of[change->members[i]] = (struct commit_entry){.ring = change->ring, .received_flg = 1};
    }
}

static void on_persist(void *ctx, uint64_t ring_seq)
{
    note("store %" PRIu64, ring_seq);
}

static void on_log(void *ctx, int priority, const char *text)
{
    if (priority < LOG_DEBUG) {
        append(seen.log, sizeof(seen.log), "\n", text);
    }
}

static uint64_t on_now(void *ctx)
{
    return now;
}

struct totem_stats stats(void)
{
    struct totem_stats result;

    totem_stats(node, &result);
    return result;
}

int set_up(void **state)
{
    char err[256];

    blocks_in_use = 0;
    out_of_memory = false;
    ops = (struct totem_ops){
        .send_all = on_send_all,
        .send_token = on_send_token,
        .arm = on_arm,
        .cancel = on_cancel,
        .deliver = on_deliver,
        .confchg = on_confchg,
        .persist = on_persist,
        .log = on_log,
        .stat_now = on_now,
    };
    totem_config_defaults(&config);
    config.token = TOKEN_MS;
    config.netmtu = NETMTU;
    return totem_config_derive(&config, 2, &config, err, sizeof(err));
}

int tear_down(void **state)
{
    totem_free(node);
    node = NULL;
    assert_int_equal(blocks_in_use, 0);
    return 0;
}

/* ---- time ---- */

void pass(uint64_t ms)
{
    now += ms;
}

void expire(enum totem_timer timer)
{
    assert_true(due[timer] != 0);
    due[timer] = 0;
    forget_effects();
    totem_timer_expired(node, timer);
}

int due_in(enum totem_timer timer)
{
    if (due[timer] == 0) {
        return NOT_ARMED;
    }
    return due[timer] > now ? (int)(due[timer] - now) : 0;
}

const char *armed_timers(void)
{
    static const char *const names[TOTEM_TIMER_COUNT] = {"token", "warn",    "retrans",   "hold",
                                                         "merge", "join",    "consensus", "heartbeat",
                                                         "idle",  "silence", "apart"};
    static char text[100];

    text[0] = '\0';
    for (unsigned i = 0; i < TOTEM_TIMER_COUNT; i++) {
        if (due[i] != 0) {
            append(text, sizeof(text), " ", names[i]);
        }
    }
    return text;
}

/* ---- single inputs ---- */

void create(uint32_t id)
{
    totem_free(node);
    now = 1000000;
    memset(due, 0, sizeof(due));
    for (uint32_t peer = 1; peer < ROWS(entry_of); peer++) {
        entry_of[peer] = (struct commit_entry){.ring = {peer, 1}, .received_flg = 1};
    }
    config.my_id = id;
    node = totem_new(&config, &ops, NULL);
    assert_non_null(node);
    forget_effects();
}

void start(uint32_t id, uint64_t stored_ring_seq)
{
    create(id);
    totem_start(node, stored_ring_seq);
}

void lose_token(void)
{
    expire(TOTEM_TIMER_TOKEN);
}

GROUP_HEADER(group_a, "a");

void queue_frames(unsigned n)
{
    static char body[NETMTU - 2 * MCAST_SIZE - PG_SIZE - 2 - sizeof(group_a)] = "mine";
    struct iovec iov = {.iov_base = body, .iov_len = sizeof(body)};

    for (unsigned i = 0; i < n; i++) {
        assert_int_equal(totem_send(node, TOTEM_GROUP_A, &iov, 1, TOTEM_AGREED), 0);
    }
}

void hand(const void *frame, size_t len)
{
    forget_effects();
    totem_recv(node, frame, len, 0);
}

void hand_join(const struct join *join, unsigned flags)
{
    uint8_t p[JOIN_MAX_SIZE];

    forget_effects();
    totem_recv(node, p, join_encode(join, p), flags);
}

void hand_commit(const struct commit *commit)
{
    uint8_t p[COMMIT_MAX_SIZE] = {0};

    hand(p, commit_encode(commit, commit->ring.rep, p));
}

void hand_token(const struct token *handed)
{
    uint8_t p[TOKEN_MAX_SIZE] = {0};

    hand(p, token_encode(handed, handed->ring.rep, p));
}

void join_at(uint64_t ring_seq, uint32_t from, const char *proc, const char *failed)
{
    hand_join(&(struct join){false, from, ring_seq, list_of(proc), list_of(failed)}, 0);
}

void join(uint32_t from, const char *proc, const char *failed)
{
    join_at(totem_ring(node).seq, from, proc, failed);
}

void leave(uint32_t from, const char *proc, const char *failed)
{
    hand_join(&(struct join){true, from, totem_ring(node).seq, list_of(proc), list_of(failed)}, 0);
}

void merge_detect(uint32_t from, struct totem_ring ring)
{
    uint8_t p[MERGE_SIZE];

    put_header(p, WIRE_MERGE_DETECT, 0, from);
    put32(p + MERGE_FROM, from);
    put_ring(p + MERGE_RING, ring);
    hand(p, sizeof(p));
}

static void put_mcast_header(uint8_t *p, uint8_t kind, uint32_t from, struct totem_ring ring, uint32_t seq)
{
    memset(p, 0, MCAST_SIZE);
    put_header(p, WIRE_MCAST, kind, from);
    put32(p + HDR_TARGET, 77); /* upstream's udpu nodes leave garbage there */
    put32(p + MCAST_FROM, from);
    put32(p + MCAST_SEQ, seq);
    put_ring(p + MCAST_RING, ring);
}

size_t put_mcast(uint8_t *p, uint32_t from, struct totem_ring ring, uint32_t seq)
{
    uint8_t *pg = p + MCAST_SIZE, *piece = pg + PG_SIZE + 2;
    size_t len = sizeof(group_a) + (size_t)snprintf((char *)piece + sizeof(group_a), 11, "%u", seq);

    put_mcast_header(p, WIRE_ORDINARY, from, ring, seq);
    memset(pg, 0, PG_SIZE);
    put16(pg + PG_COUNT, 1);
    put16(pg + PG_SIZE, (uint16_t)len);
    memcpy(piece, &group_a, sizeof(group_a));
    return (size_t)(piece - p) + len;
}

size_t put_wrapper(uint8_t *p, uint32_t seq, size_t inner_len)
{
    put_mcast_header(p, WIRE_ENCAPSULATED, 1, totem_ring(node), seq);
    return MCAST_SIZE + inner_len;
}

void mcast(uint32_t from, struct totem_ring ring, uint32_t seq)
{
    uint8_t p[FRAME_ROOM] = {0};

    hand(p, put_mcast(p, from, ring, seq));
}

void message(uint32_t from, uint32_t seq)
{
    mcast(from, totem_ring(node), seq);
}

void foreign_merge_detect(uint32_t from)
{
    merge_detect(from, (struct totem_ring){from, 2});
}

void foreign_mcast(uint32_t from)
{
    mcast(from, (struct totem_ring){from, 2}, 1);
}

/* ---- peers that follow the protocol ---- */

struct commit first_round(const char *members)
{
    struct commit commit = {.addr = list_of(members)};

    commit.ring = (struct totem_ring){commit.addr.id[0], totem_ring(node).seq + 4};
    for (; commit.index < commit.addr.n && commit.addr.id[commit.index] < config.my_id; commit.index++) {
        commit.entry[commit.index] = entry_of[commit.addr.id[commit.index]];
    }
    commit.token_seq = commit.index;
    if (config.silence > 0) {
        commit.promise = (struct promise){commit.index, config.silence, config.silence_consensus};
    }
    return commit;
}

struct commit next_round(void)
{
    struct commit commit = seen.commit;

    for (; commit.index < commit.addr.n; commit.index++) {
        commit.entry[commit.index] = entry_of[commit.addr.id[commit.index]];
        commit.promise.count += commit.promise.count > 0;
    }
    commit.token_seq += commit.addr.n - 1;
    return commit;
}

void rotate(void)
{
    token.token_seq += seen.commit.addr.n - 1;
    hand_token(&token);
    if (due[TOTEM_TIMER_IDLE] != 0) {
        expire(TOTEM_TIMER_IDLE);
    }
}

void rotate_times(unsigned n)
{
    for (unsigned i = 0; i < n; i++) {
        rotate();
    }
}

void rotate_with(uint32_t seq, uint32_t aru)
{
    token.seq = seq;
    token.aru = aru;
    token.aru_addr = aru == seq ? 0 : 1;
    rotate();
}

static void agree(void)
{
    struct join same = seen.join;
    struct node_list live;

    expire(TOTEM_TIMER_JOIN);
    hand_join(&same, 0);
    node_list_minus(&live, &same.proc, &same.failed);
    for (unsigned i = 0; i < live.n && totem_state(node) == TOTEM_GATHER; i++) {
        same.from = live.id[i];
        hand_join(&same, 0);
    }
    if (node_list_min(&live) != config.my_id && totem_state(node) == TOTEM_GATHER) {
        struct commit commit = first_round(sorted(live).text);

        hand_commit(&commit);
    }
}

void advance_to(enum totem_state state)
{
    for (unsigned steps = 0; totem_state(node) != state; steps++) {
        bool starts_ring = totem_ring(node).rep == config.my_id && strstr(seen.effects, "commit") != NULL;

        assert_true(steps < 20);
        if (totem_state(node) == TOTEM_GATHER) {
            agree();
        } else if (totem_state(node) == TOTEM_COMMIT || starts_ring) {
            struct commit commit = next_round();

            hand_commit(&commit);
            assert_string_not_equal(seen.effects, "");
        } else {
            rotate();
        }
    }
}

void settle(void)
{
    advance_to(TOTEM_OPERATIONAL);
    rotate();
    totem_trans_ack(node);
    forget_effects();
}

void ring_of(uint32_t id, const char *members)
{
    start(id, 0);
    for (; *members != '\0'; members++) {
        foreign_merge_detect((uint32_t)(*members - '0'));
    }
    settle();
}

void ring_in_state(uint32_t id, const char *members, enum totem_state state)
{
    ring_of(id, members);
    if (state != TOTEM_OPERATIONAL) {
        lose_token();
        advance_to(state);
    }
}

void fail_to_receive(void)
{
    token.seq += 1000;
    rotate_times(PATIENCE_VISITS + 2);
    pass(PATIENCE_MS + 1);
    rotate();
    expect_state(TOTEM_GATHER);
}
