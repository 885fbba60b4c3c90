/* The shell in which fencers rehearse a request: a queue of events in place of network, clock and agents. */
#include "config.h"
#include "stonithd/fencer/rehearse_internal.h"

#include "lib/common/must_hold.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "stonithd/fencer/fencer_internal.h"

#define EVENTS_MAX 100000u /* a request that has not ended by then counts as failed */
#define START_S 1          /* an st_date of 0 means that an operation has not ended */
#define DEFAULT_TIMEOUT_S 60
#define TIMEOUT_MAX_S 86400
#define ASSUMED_SBD_MS 5000 /* sbd's default */
#define OPERATION_ID "rehearsal"

typedef struct shell shell_t;

typedef struct {
    shell_t *shell;
    const device_user_t *user;
    const peer_t *peer;
    fencer_t *fencer;
} node_t;

typedef struct {
    enum { EVENT_MESSAGE, EVENT_TIMER, EVENT_METADATA, EVENT_AGENT_END } kind;
    uint64_t id;
    int64_t due_s;
    const node_t *node; /* of a message: its sender */
    char *text;         /* the message's receiver or NULL; the agent's name; the agent's output */
    xmlNode *message;
    fencer_timer_t *timer;
    unsigned run_id;
    int exit_status;
} event_t;

struct shell {
    const trial_t *trial;
    fence_answer_t *answer;
    peers_t *peers;
    node_t *nodes; /* as in the trial */
    const fencing_op_t *op;
    GQueue events; /* event_t, the next first */
    uint64_t last_id;
    int64_t now_s;
};

/* ---- events ---- */

static uint64_t post(const node_t *node, unsigned after_s, event_t event)
{
    shell_t *shell = node->shell;
    GList *before = shell->events.tail;

    event.id = ++shell->last_id;
    event.due_s = shell->now_s + after_s;
    event.node = node;
    while (before != NULL && ((const event_t *)before->data)->due_s > event.due_s) {
        before = before->prev;
    }
    g_queue_insert_after(&shell->events, before, g_memdup2(&event, sizeof(event)));
    return event.id;
}

static void event_free(gpointer data)
{
    event_t *event = data;

    xml_free(event->message);
    g_free(event->text);
    g_free(event);
}

static xmlNode *metadata_of(const rehearser_t *r, const char *agent)
{
    static const char *const usual[] = {"on", "off", "reboot", "list", "status"};
    const xmlNode *known = r->metadata != NULL ? r->metadata(r->arg, agent) : NULL;

    if (known != NULL) {
        return xml_copy(known);
    }
    xmlNode *assumed = xml_new("resource-agent"), *actions = xml_add(assumed, "actions");

    for (size_t i = 0; i < G_N_ELEMENTS(usual); i++) {
        xml_set(xml_add(actions, "action"), "name", usual[i]);
    }
    return assumed;
}

static void deliver(const shell_t *shell, const event_t *event)
{
    for (guint i = 0; i < shell->trial->nodes->len; i++) {
        if (event->text == NULL || same_name(event->text, shell->nodes[i].user->name)) {
            fencer_on_message(shell->nodes[i].fencer, event->node->peer, event->message);
        }
    }
}

static void end_agent(const event_t *event)
{
    char no_errors[] = "";
    const proc_result_t end = {.exit_status = event->exit_status, .out = event->text, .err = no_errors};

    fencer_on_agent_end(event->node->fencer, event->run_id, 0, &end);
}

static void run_next_event(shell_t *shell)
{
    event_t *event = g_queue_pop_head(&shell->events);

    must_hold(event != NULL, "nothing ends the rehearsed fencing of %s", shell->trial->question->target);
    shell->now_s = event->due_s;
    switch (event->kind) {
    case EVENT_MESSAGE: deliver(shell, event); break;
    case EVENT_TIMER: fencer_on_timer(event->timer); break;
    case EVENT_METADATA:
        fencer_on_metadata(event->node->fencer, event->text,
                           metadata_of(shell->trial->rehearser, event->text), 0);
        break;
    case EVENT_AGENT_END: end_agent(event); break;
    }
    event_free(event);
}

static bool has_ended(const shell_t *shell)
{
    return shell->op != NULL && (shell->op->state == FENCING_DONE || shell->op->state == FENCING_FAILED);
}

/* ---- effects; arg is the node ---- */

static void fx_send(void *arg, const char *to, const xmlNode *msg)
{
    const node_t *node = arg;

    if (!has_ended(node->shell)) {
        post(node, 0, (event_t){.kind = EVENT_MESSAGE, .text = g_strdup(to), .message = xml_copy(msg)});
    }
}

static void fx_reply(void *arg, const char *client_id, unsigned options, const xmlNode *msg)
{
}

static uint64_t fx_arm(void *arg, fencer_timer_t *timer, unsigned seconds)
{
    return post(arg, seconds, (event_t){.kind = EVENT_TIMER, .timer = timer});
}

static void fx_disarm(void *arg, uint64_t handle)
{
    GQueue *events = &((node_t *)arg)->shell->events;

    for (GList *item = events->head; item != NULL; item = item->next) {
        if (((const event_t *)item->data)->id == handle) {
            event_free(item->data);
            g_queue_delete_link(events, item);
            return;
        }
    }
}

static int64_t fx_now_us(void *arg)
{
    return ((const node_t *)arg)->shell->now_s * G_USEC_PER_SEC;
}

static void fx_uuid(void *arg, char out[37])
{
    g_strlcpy(out, OPERATION_ID, 37);
}

static unsigned fx_longest_delay(void *arg, unsigned limit)
{
    return limit - 1;
}

/* The fencer is the watchdog's agent itself, and needs no metadata for it. */
static bool fx_agent_exists(void *arg, const char *agent)
{
    return !same_text(agent, FENCE_WATCHDOG_AGENT);
}

static bool fx_read_metadata(void *arg, const char *agent, unsigned timeout_s)
{
    post(arg, 0, (event_t){.kind = EVENT_METADATA, .text = g_strdup(agent)});
    return true;
}

/* The original of a fencer's device. NULL: it is the implicit watchdog. */
static device_t *configured_device(const node_t *node, const char *id)
{
    for (guint i = 0; i < node->user->devices->len; i++) {
        const shared_device_t *shared = node->user->devices->pdata[i];

        if (same_text(shared->device->id, id)) {
            return shared->device;
        }
    }
    return NULL;
}

static void record_switching(const node_t *node, device_t *device, bool succeeds)
{
    fence_answer_t *answer = node->shell->answer;
    const fencing_op_t *op = node->shell->op;

    if (answer->level != op->level) {
        answer->level = op->level;
        g_ptr_array_set_size(answer->devices, 0);
    }
    if (succeeds) {
        g_ptr_array_add(answer->devices, device);
        answer->by = node->user->name;
    } else if (answer->failed == NULL) {
        answer->failed = device;
    }
}

static bool fx_run_agent(void *arg, const fencer_run_t *run, fence_result_t *failure)
{
    const node_t *node = arg;
    const fence_question_t *q = node->shell->trial->question;
    device_t *device = configured_device(node, run->device->id);

    must_hold(device != NULL, "an agent runs for %s, which is not configured", run->device->id);
    enum fence_agent_mode mode = agent_mode(q, device, node->user->name);
    bool has_target = mode != FENCE_AGENT_LACKS_TARGET, succeeds = mode == FENCE_AGENT_WORKS;
    const char *output = "";

    if (same_text(run->call.action, "list")) {
        succeeds = true;
        output = has_target ? text_or(device_alias(device, q->target), q->target) : "";
    } else if (same_text(run->call.action, "status")) {
        succeeds = has_target;
    } else if (node->shell->op->phase != PHASE_ON) {
        record_switching(node, device, succeeds);
    }
    const event_t end = {.kind = EVENT_AGENT_END,
                         .run_id = run->id,
                         .exit_status = succeeds ? 0 : 1,
                         .text = g_strdup(output)};

    post(node, 0, end);
    return true;
}

static long long fx_own_sbd_ms(void *arg)
{
    return ASSUMED_SBD_MS;
}

static void fx_reset_self(void *arg)
{
    const node_t *node = arg;

    fencing_member_left(node->shell->nodes[0].fencer->core, node->user->name);
}

static const fencer_effects_t effects = {
    .send = fx_send,
    .reply = fx_reply,
    .arm = fx_arm,
    .disarm = fx_disarm,
    .wall_us = fx_now_us,
    .monotonic_us = fx_now_us,
    .uuid = fx_uuid,
    .random_below = fx_longest_delay,
    .agent_exists = fx_agent_exists,
    .read_metadata = fx_read_metadata,
    .run_agent = fx_run_agent,
    .own_sbd_ms = fx_own_sbd_ms,
    .reset_self = fx_reset_self,
};

/* ---- the trial ---- */

static void start_node(shell_t *shell, guint index)
{
    const trial_t *trial = shell->trial;
    const device_user_t *user = trial->nodes->pdata[index];
    peer_t *peer = peers_get(shell->peers, index + 1, user->name);
    node_t *node = &shell->nodes[index];
    g_autoptr(GPtrArray) devices = g_ptr_array_new();

    peers_set_processes(shell->peers, peer, PEER_PROC_CPG);
    *node = (node_t){shell, user, peer, fencer_new(user->name, 0, shell->peers, &effects, node)};
    for (guint i = 0; i < user->devices->len; i++) {
        const shared_device_t *shared = user->devices->pdata[i];

        if (shared == user->watchdog || g_ptr_array_find(trial->devices, shared, NULL)) {
            device_t *device = device_copy(shared->device);

            /* The cluster runs and monitors a device where it works, and fencers prefer that node. */
            device->verified = agent_mode(trial->question, shared->device, user->name) == FENCE_AGENT_WORKS;
            g_ptr_array_add(devices, device);
        }
    }
    fencer_configure_located(node->fencer, trial->rehearser->excerpt, trial->rehearser->watchdog_ms, devices);
}

static void send_request(shell_t *shell)
{
    const fence_question_t *q = shell->trial->question;
    fencer_t *asker = shell->nodes[0].fencer;
    fence_message_t request = {
        .kind = ST_FENCE,
        .op = fence_kind_name(ST_FENCE),
        .caller.name = CONTROLLER_CLIENT "0",
        .caller.options = shell->trial->allow_suicide ? ST_OPT_ALLOW_SUICIDE : ST_OPT_NONE,
        .target = q->target,
        .action = text_or(q->action, "reboot"),
        .timeout_s = q->timeout_s > 0 ? (int)MIN(q->timeout_s, TIMEOUT_MAX_S) : DEFAULT_TIMEOUT_S,
    };

    if (shell->trial->levels != NULL) {
        topology_set(fencing_topology(asker->core), q->target, shell->trial->levels);
    }
    fencer_on_request(asker, &request, true);
    shell->op = fencing_find(asker->core, OPERATION_ID);
    must_hold(shell->op != NULL, "the rehearsed request to fence %s has made no operation", q->target);
}

static void read_result(const shell_t *shell)
{
    fence_answer_t *answer = shell->answer;

    answer->is_fenced = shell->op->state == FENCING_DONE;
    bool by_devices = answer->is_fenced && answer->devices->len > 0 && answer->level == shell->op->level;

    if (!by_devices) {
        g_ptr_array_set_size(answer->devices, 0);
        answer->level = 0;
        answer->by = answer->is_fenced ? shell->nodes[0].user->name : NULL;
    }
}

void trial_run(const trial_t *trial, fence_answer_t *answer)
{
    g_autofree node_t *nodes = g_new0(node_t, trial->nodes->len);
    shell_t shell = {
        .trial = trial, .answer = answer, .peers = peers_new(false, NULL), .nodes = nodes, .now_s = START_S};

    g_ptr_array_set_size(answer->devices, 0);
    answer->failed = NULL;
    for (guint i = 0; i < trial->nodes->len; i++) {
        start_node(&shell, i);
    }
    send_request(&shell);
    for (unsigned i = 0; i < EVENTS_MAX && !has_ended(&shell); i++) {
        run_next_event(&shell);
    }
    read_result(&shell);
    shell.op = NULL;
    for (guint i = 0; i < trial->nodes->len; i++) {
        fencer_free(nodes[i].fencer);
    }
    g_queue_clear_full(&shell.events, event_free);
    peers_free(shell.peers);
}
