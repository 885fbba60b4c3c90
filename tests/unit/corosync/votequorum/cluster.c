/*
 * A cluster of votequorum cores (cluster.h).
 */
#include "tests/unit/corosync/votequorum/cluster.h"

#define QUEUE_MAX 256
#define TEXT_MAX 8192

struct message {
    uint32_t from;
    size_t size;
    union {
        proto_request header;
        struct vq_wire_nodeinfo nodeinfo;
        struct vq_wire_reconfigure reconfigure;
        struct vq_wire_qdevice_reg reg;
        struct vq_wire_qdevice_reconfigure rename;
    } as;
};

struct node nodes[NODES + 1];
struct vq_majority disk[NODES + 1];

static struct message queue[QUEUE_MAX];
static size_t queued;
static uint64_t ring_seq;
static char narration[TEXT_MAX];
static char sent[TEXT_MAX];

__attribute__((format(printf, 2, 3))) static void append(char *text, const char *format, ...)
{
    size_t used = strlen(text);
    va_list args;

    va_start(args, format);
    vsnprintf(text + used, TEXT_MAX - used, format, args);
    va_end(args);
}

static unsigned function_of(const struct message *message)
{
    return (unsigned)message->as.header.id & 0xffff;
}

static void describe(const struct message *message)
{
    static const char *const params[] = {[1] = "expected", [2] = "votes", [3] = "cancel"};
    const struct vq_wire_reconfigure *change = &message->as.reconfigure;

    append(sent, "%s", sent[0] != '\0' ? ", " : "");
    if (function_of(message) == VQ_FN_RECONFIGURE) {
        append(sent, "%s(%u)=%u", params[change->param], change->nodeid, change->value);
    } else if (function_of(message) == VQ_FN_QDEVICE_REG) {
        append(sent, "%s %s", message->as.reg.operation == 1 ? "register" : "unregister",
               message->as.reg.name);
    } else if (function_of(message) == VQ_FN_QDEVICE_RECONFIGURE) {
        append(sent, "rename %s %s", message->as.rename.old_name, message->as.rename.new_name);
    } else if (message->as.nodeinfo.nodeid == 0) {
        append(sent, "device=%u", message->as.nodeinfo.votes);
    } else {
        append(sent, "node %u", message->as.nodeinfo.nodeid);
    }
}

/* ---- effects ---- */

static int on_send(void *ctx, const void *msg, size_t size)
{
    struct node *node = ctx;

    if (node->no_room_for > 0 && --node->no_room_for == 0) {
        return -1;
    }
    assert_true(queued < QUEUE_MAX && size <= sizeof(queue[0].as));
    struct message *message = &queue[queued++];

    *message = (struct message){.from = node->id, .size = size};
    memcpy(&message->as, msg, size);
    assert_int_equal(message->as.header.id >> 16, VOTEQUORUM_SERVICE);
    assert_int_equal(message->as.header.size, size);
    if (function_of(message) == VQ_FN_NODEINFO && message->as.nodeinfo.nodeid != 0) {
        node->said = message->as.nodeinfo;
    }
    describe(message);
    return 0;
}

static void on_timer_start(void *ctx, enum vq_timer timer, uint32_t ms)
{
    ((struct node *)ctx)->timer[timer] = ms;
}

static void on_timer_stop(void *ctx, enum vq_timer timer)
{
    ((struct node *)ctx)->timer[timer] = 0;
}

static void on_quorum(void *ctx, bool quorate, const uint32_t *members, size_t count,
                      const struct totem_ring *ring)
{
    struct node *node = ctx;

    assert_true(ring->rep == node->ring.rep && ring->seq == node->ring.seq);
    node->quorate = quorate;
    append(narration, "%u %s:", node->id, quorate ? "quorate" : "blocked");
    for (size_t i = 0; i < count; i++) {
        append(narration, " %u", members[i]);
    }
    append(narration, "\n");
}

static void on_notify_quorum(void *ctx)
{
    struct node *node = ctx;

    node->quorate_for_trackers = vq_quorate(node->vq);
}

static void on_sync_resume(void *ctx)
{
    ((struct node *)ctx)->resumptions++;
}

static void on_notify_nodelist(void *ctx)
{
    struct node *node = ctx;
    const uint32_t *members = NULL;

    assert_int_equal(vq_members(node->vq, &members), node->partition_size);
    assert_memory_equal(members, node->partition, node->partition_size * sizeof(members[0]));
    assert_int_equal(vq_ring(node->vq).seq, node->ring.seq);
    node->nodelist_events++;
}

static void on_expected(void *ctx, uint32_t expected)
{
    ((struct node *)ctx)->expected_event = expected;
}

static void on_register_answer(void *ctx, cs_error_t error)
{
    ((struct node *)ctx)->register_answer = error;
}

static void on_publish(void *ctx, enum vq_value value, uint32_t number)
{
    ((struct node *)ctx)->published[value] = number;
}

/* The disk of a node. */
static void on_majority(void *ctx, const struct vq_majority *majority)
{
    disk[((struct node *)ctx)->id] = *majority;
}

static void on_log(void *ctx, int priority, const char *text)
{
    append(narration, "%u log: %s\n", ((struct node *)ctx)->id, text);
}

/* ---- events ---- */

static void queue_clear(void)
{
    queued = 0;
    sent[0] = '\0';
}

struct vq_config config_of(uint32_t n)
{
    return (struct vq_config){.have_nodelist = true,
                              .node_count = n,
                              .votes_sum = n,
                              .own_votes = 1,
                              .device_timeout = DEVICE_TIMEOUT_MS,
                              .device_sync_timeout = DEVICE_SYNC_TIMEOUT_MS,
                              .last_man_standing_window = WINDOW_MS};
}

const char *node_start(uint32_t id, const struct vq_config *config)
{
    struct node *node = &nodes[id];
    const struct vq_ops ops = {
        .ctx = node,
        .send = on_send,
        .timer_start = on_timer_start,
        .timer_stop = on_timer_stop,
        .quorum = on_quorum,
        .notify_quorum = on_notify_quorum,
        .notify_nodelist = on_notify_nodelist,
        .notify_expected_votes = on_expected,
        .sync_resume = on_sync_resume,
        .register_answer = on_register_answer,
        .publish = on_publish,
        .majority = on_majority,
        .log = on_log,
    };
    struct vq_config present = *config;

    node_crash(id);
    *node = (struct node){.id = id, .partition = {id}, .partition_size = 1};
    for (size_t i = 0; i < COUNT(node->published); i++) {
        node->published[i] = UNPUBLISHED;
    }
    node->vq = vq_new(id, &ops);
    assert_non_null(node->vq);
    present.majority = disk[id];
    return vq_start(node->vq, &present);
}

void node_crash(uint32_t id)
{
    vq_free(nodes[id].vq);
    nodes[id] = (struct node){0};
}

void cluster_start(uint32_t n, const struct vq_config *config)
{
    cluster_end(NULL);
    for (uint32_t id = 1; id <= n; id++) {
        assert_null(node_start(id, config));
    }
    queue_clear();
    take_narration();
}

int cluster_end(void **state)
{
    for (uint32_t id = 1; id <= NODES; id++) {
        node_crash(id);
    }
    memset(disk, 0, sizeof(disk));
    ring_seq = 0;
    queue_clear();
    take_narration();
    return 0;
}

void reload(const struct vq_config *config)
{
    for (uint32_t id = 1; id <= NODES; id++) {
        if (nodes[id].id != 0) {
            vq_reconfigure(nodes[id].vq, config);
        }
    }
    deliver();
}

void sync_begin(const char *ids)
{
    queue_clear();
    ring_seq++;
    for (const char *id = ids; *id != '\0'; id++) {
        struct node *node = &nodes[*id - '0'];

        node->partition_size = strlen(ids);
        for (size_t i = 0; i < node->partition_size; i++) {
            node->partition[i] = (uint32_t)(ids[i] - '0');
        }
        node->ring = (struct totem_ring){.rep = node->partition[0], .seq = ring_seq};
        vq_sync_init(node->vq, node->partition, node->partition_size, &node->ring);
    }
}

void sync_finish(const char *ids)
{
    for (const char *id = ids; *id != '\0'; id++) {
        assert_int_equal(vq_sync_process(nodes[*id - '0'].vq), 0);
    }
    deliver();
    for (const char *id = ids; *id != '\0'; id++) {
        vq_sync_activate(nodes[*id - '0'].vq);
    }
    deliver();
}

void form(const char *ids)
{
    sync_begin(ids);
    sync_finish(ids);
}

const char *subset(uint32_t n, unsigned bits)
{
    static char ids[NODES + 1];
    size_t count = 0;

    for (uint32_t id = 1; id <= n; id++) {
        if ((bits >> (id - 1) & 1) != 0) {
            ids[count++] = (char)('0' + id);
        }
    }
    ids[count] = '\0';
    return ids;
}

static void deliver_one(const struct message *message)
{
    const struct node *from = &nodes[message->from];

    for (size_t i = 0; i < from->partition_size; i++) {
        struct node *to = &nodes[from->partition[i]];

        if (to->id != 0 && to->ring.seq == from->ring.seq) {
            vq_receive(to->vq, function_of(message), &message->as, message->size, from->id);
        }
    }
}

void deliver(void)
{
    for (size_t i = 0; i < queued; i++) {
        deliver_one(&queue[i]);
    }
    queue_clear();
}

void deliver_latest_first(void)
{
    assert_true(queued > 1);
    struct message latest = queue[--queued];

    deliver_one(&latest);
    deliver();
}

void hear(const struct vq_wire_nodeinfo *message)
{
    vq_receive(nodes[1].vq, VQ_FN_NODEINFO, message, sizeof(*message), message->nodeid);
}

void timer_ends(enum vq_timer timer)
{
    for (uint32_t id = 1; id <= NODES; id++) {
        if (nodes[id].timer[timer] != 0) {
            nodes[id].timer[timer] = 0;
            vq_timer_expired(nodes[id].vq, timer);
        }
    }
}

/* ---- observations ---- */

struct vq_info info_of(uint32_t id, uint32_t about)
{
    struct vq_info info = {0};

    assert_int_equal(vq_get_info(nodes[id].vq, about, &info), CS_OK);
    assert_int_equal(info.nodeid, about != 0 ? about : id);
    return info;
}

uint32_t quorum_of(uint32_t id)
{
    return info_of(id, 0).quorum;
}

bool shows(uint32_t id, uint32_t flag)
{
    return (info_of(id, 0).flags & flag) != 0;
}

static const char *take(char *text)
{
    static char taken[TEXT_MAX];

    memcpy(taken, text, strlen(text) + 1);
    text[0] = '\0';
    return taken;
}

const char *take_narration(void)
{
    return take(narration);
}

const char *take_sent(void)
{
    return take(sent);
}

const char *quorate_nodes(void)
{
    static char ids[TEXT_MAX];

    ids[0] = '\0';
    for (uint32_t id = 1; id <= NODES; id++) {
        if (nodes[id].id != 0) {
            assert_int_equal(nodes[id].quorate_for_trackers, nodes[id].quorate);
            assert_int_equal(shows(id, VOTEQUORUM_INFO_QUORATE), nodes[id].quorate);
        }
        if (nodes[id].quorate) {
            append(ids, "%u", id);
        }
    }
    return ids;
}
