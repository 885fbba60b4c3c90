/* A shell around node1's whole fencer (shell.h). */
#include "config.h"
#include "tests/unit/stonithd/fencer/shell.h"

#include <errno.h>

#include "lib/common/text.h"
#include "stonithd/core/fencing_core.h"

#define SLOTS 16
#define tell(...) g_string_append_printf(own.narration, __VA_ARGS__)

struct shell shell;

static struct {
    peers_t *peers;
    xmlNode *cib;
    int64_t now_s;
    GString *narration, *taken;
    GQueue unread; /* char *: agents whose metadata is due */
    struct {
        fencer_timer_t *timer;
        uint64_t handle;
        int64_t due_s;
    } timers[SLOTS]; /* the oldest first */
    struct {
        unsigned id;
        char device[16];
    } runs[SLOTS];
    size_t timer_count, run_count;
    unsigned serial;
} own;

/* ---- effects ---- */

static void fx_send(void *arg, const char *node, const xmlNode *msg)
{
    const xmlNode *offer = xml_find_with(msg, "st-available-devices", FENCE_SEARCH_DEPTH);

    xml_free(shell.sent);
    shell.sent = xml_copy(msg);
    if (offer != NULL) {
        tell("offer");
        xml_foreach(device, offer, NULL) {
            tell(" %s%s", xml_id(device), xml_get_true(device, "st_monitor_verified") ? "*" : "");
        }
        tell("\n");
    } else if (xml_is(msg, "st-reply")) {
        const char *reason = xml_get(msg, "exit-reason");

        tell("%s hears %s/%s of %s%s%s%s\n", text_or(node, "everybody"), field(msg, "rc-code"),
             field(msg, "op-status"), field(msg, "st_device_id"),
             xml_get_true(msg, "st_op_merged") ? " merged" : "", reason != NULL ? ": " : "",
             text_or(reason, ""));
    }
}

static void fx_reply(void *arg, const char *client_id, unsigned options, const xmlNode *msg)
{
    if (same_text(client_id, "executor")) {
        xml_free(shell.sent);
        shell.sent = xml_copy(msg);
    } else {
        fx_send(arg, client_id, msg);
    }
}

static void fx_notify(void *arg, const char *type, const xmlNode *msg)
{
    g_string_append_printf(shell.notices, "%s(%s) ", type, field(msg, "st_device_id"));
    if (same_text(type, ST_NOTIFY_FENCE)) {
        xml_free(shell.notice);
        shell.notice = xml_copy(msg);
    }
}

static uint64_t fx_arm(void *arg, fencer_timer_t *timer, unsigned seconds)
{
    size_t i = own.timer_count++;

    assert_true(i < SLOTS);
    own.timers[i].timer = timer;
    own.timers[i].due_s = own.now_s + seconds;
    own.timers[i].handle = ++own.serial;
    return own.serial;
}

static void fx_disarm(void *arg, uint64_t handle)
{
    for (size_t i = 0; i < own.timer_count; i++) {
        if (own.timers[i].handle == handle) {
            memmove(&own.timers[i], &own.timers[i + 1], (--own.timer_count - i) * sizeof(own.timers[0]));
            return;
        }
    }
    fail_msg("a timer is disarmed that does not run");
}

static int64_t fx_monotonic_us(void *arg)
{
    return own.now_s * G_USEC_PER_SEC;
}

static int64_t fx_wall_us(void *arg)
{
    return (own.now_s + shell.clock_step_s) * G_USEC_PER_SEC;
}

static void fx_uuid(void *arg, char out[37])
{
    g_snprintf(out, 37, "%u", ++own.serial);
}

static unsigned fx_highest_below(void *arg, unsigned limit)
{
    assert_true(limit > 0);
    return limit - 1;
}

static bool fx_agent_exists(void *arg, const char *agent)
{
    return same_text(agent, "fence_watchdog") ? shell.has_watchdog_agent : !same_text(agent, "fence_missing");
}

static bool fx_read_metadata(void *arg, const char *agent, unsigned timeout_s)
{
    if (g_str_has_prefix(agent, "fence_slow") || same_text(agent, "fence_watchdog") ||
        !fx_agent_exists(arg, agent)) {
        tell("read %s\n", agent);
    } else {
        g_queue_push_tail(&own.unread, g_strdup(agent));
    }
    return fx_agent_exists(arg, agent);
}

static bool fx_run_agent(void *arg, const fencer_run_t *run, fence_result_t *failure)
{
    const fence_call_t *call = &run->call;

    if (!fx_agent_exists(arg, call->agent)) {
        fence_result_set(failure, CRM_EX_ERROR, EXEC_NOT_INSTALLED, NULL);
        return false;
    }
    size_t i = own.run_count++;

    assert_true(i < SLOTS);
    own.runs[i].id = run->id;
    g_strlcpy(own.runs[i].device, run->device->id, sizeof(own.runs[i].device));
    tell("run %s %s %s %us\n", run->device->id, call->action, text_or(call->target, "-"), run->timeout_s);
    g_snprintf(shell.passed, sizeof(shell.passed), "%s %u %s", text_or(call->alias, "-"), call->nodeid,
               text_or(g_hash_table_lookup(call->params, "password"), "-"));
    return true;
}

static long long fx_own_sbd_ms(void *arg)
{
    return 4000;
}

static bool fx_runs_pacemaker(void *arg, uint32_t id)
{
    return shell.peers_run_pacemaker;
}

static void fx_reset_self(void *arg)
{
    tell("reset\n");
}

/* ---- the shell's life ---- */

int shell_begin(void **state)
{
    static const char *const names[] = {"node1", "node2", "node3"};

    g_log_set_always_fatal(G_LOG_LEVEL_CRITICAL);
    memset(&own, 0, sizeof(own));
    own.now_s = 30;
    own.narration = g_string_new(NULL);
    own.taken = g_string_new(NULL);
    own.peers = peers_new(false, NULL);
    for (unsigned i = 0; i < G_N_ELEMENTS(names); i++) {
        peers_set_processes(own.peers, peers_get(own.peers, i + 1, names[i]), PEER_PROC_CPG);
    }
    shell = (struct shell){.notices = g_string_new(NULL)};
    shell.effects = (fencer_effects_t){
        .send = fx_send,
        .reply = fx_reply,
        .notify = fx_notify,
        .arm = fx_arm,
        .disarm = fx_disarm,
        .wall_us = fx_wall_us,
        .monotonic_us = fx_monotonic_us,
        .uuid = fx_uuid,
        .random_below = fx_highest_below,
        .agent_exists = fx_agent_exists,
        .read_metadata = fx_read_metadata,
        .run_agent = fx_run_agent,
        .own_sbd_ms = fx_own_sbd_ms,
        .reset_self = fx_reset_self,
        .runs_pacemaker = fx_runs_pacemaker,
    };
    shell.fencer = fencer_new("node1", 1, own.peers, &shell.effects, NULL);
    return 0;
}

void shut_down(void)
{
    if (shell.fencer != NULL) {
        fencer_free(shell.fencer);
        shell.fencer = NULL;
    }
    assert_int_equal(own.timer_count, 0);
}

int shell_end(void **state)
{
    shut_down();
    peers_free(own.peers);
    xml_free(own.cib);
    xml_free(shell.sent);
    xml_free(shell.notice);
    g_string_free(shell.notices, TRUE);
    g_string_free(own.narration, TRUE);
    g_string_free(own.taken, TRUE);
    return 0;
}

void start_over(void)
{
    shell_end(NULL);
    shell_begin(NULL);
}

void stand_alone(void)
{
    shut_down();
    shell.fencer = fencer_new("localhost", 1, NULL, &shell.effects, NULL);
}

/* ---- events ---- */

static void set_fields(xmlNode *node, const char *fields)
{
    g_auto(GStrv) words = g_strsplit(fields, " ", -1);

    for (char **word = words; *word != NULL; word++) {
        char *value = strchr(*word, '=');

        if (value == NULL) {
            xml_unset(node, *word);
        } else {
            *value = '\0';
            xml_set(node, *word, value + 1);
        }
    }
}

static xmlNode *metadata_of(const char *agent)
{
    static const struct {
        const char *agents, *action;
    } known[] = {
        {"fence_plain fence_list", "name=on"}, {"fence_plain fence_list", "name=reboot"},
        {"fence_list", "name=list"},           {"fence_list fence_status", "name=status"},
        {"fence_key", "name=on automatic=1"},
    };
    xmlNode *metadata = xml_new("resource-agent"), *actions = xml_add(metadata, "actions");

    xml_set(xml_add(actions, "action"), "name", "off");
    for (size_t i = 0; i < G_N_ELEMENTS(known); i++) {
        if (strstr(known[i].agents, agent) != NULL) {
            set_fields(xml_add(actions, "action"), known[i].action);
        }
    }
    if (same_text(agent, "fence_list")) {
        xml_set(xml_add(xml_add(metadata, "parameters"), "parameter"), "name", "nodeid");
    }
    return metadata;
}

static bool fire_due_timer(void)
{
    for (size_t i = 0; i < own.timer_count; i++) {
        fencer_timer_t *timer = own.timers[i].timer;

        if (own.timers[i].due_s <= own.now_s) {
            fx_disarm(NULL, own.timers[i].handle);
            fencer_on_timer(timer);
            return true;
        }
    }
    return false;
}

/* Passes on the events that take no time. */
static void settle(void)
{
    do {
        while (!g_queue_is_empty(&own.unread)) {
            g_autofree char *agent = g_queue_pop_head(&own.unread);

            fencer_on_metadata(shell.fencer, agent, metadata_of(agent), 0);
        }
    } while (fire_due_timer());
}

void pass(unsigned seconds)
{
    for (unsigned i = 0; i < seconds; i++) {
        own.now_s++;
        settle();
    }
}

void metadata_ends(const char *agent, bool succeeds)
{
    fencer_on_metadata(shell.fencer, agent, succeeds ? metadata_of(agent) : NULL, succeeds ? 0 : -ETIME);
    settle();
}

void configure(const char *sections)
{
    g_autofree char *text = g_strdup_printf(
        "<cib><configuration><nodes><node id='1' uname='node1'/></nodes>%s</configuration></cib>", sections);
    xmlNode *cib = xml_parse(text, NULL);

    fencer_configure(shell.fencer, cib, (struct iso_now){.epoch = 1000});
    xml_free(own.cib);
    own.cib = cib;
    settle();
}

void take_request(const xmlNode *xml, bool privileged)
{
    g_autoptr(fence_message_t) request = fence_message_read(xml, SENT_BY_CLIENT, NULL);

    fencer_on_request(shell.fencer, request, privileged);
}

static bool change_device(const char *op, const char *id, const char *agent, const char *params)
{
    XML_AUTO xmlNode *request = xml_new("stonith_command");
    xmlNode *device = xml_add(request, "st_device_id");

    xml_set(request, "st_op", op);
    xml_set(request, "st_clientid", "executor");
    xml_set(device, "id", id);
    xml_set(device, "agent", agent);
    set_fields(xml_add(device, "attributes"), params);
    take_request(request, true);
    bool succeeded = same_text(xml_get(shell.sent, "rc-code"), "0");

    settle();
    return succeeded;
}

bool add_device(const char *id, const char *agent, const char *params)
{
    return change_device("st_device_register", id, agent, params);
}

void remove_device(const char *id)
{
    assert_true(change_device("st_device_remove", id, NULL, ""));
}

static xmlNode *new_request(const char *op, const char *fields)
{
    xmlNode *request = xml_new("stonith_command");

    xml_set(request, "st_op", op);
    set_fields(request, "st_target=node3 st_device_action=off st_timeout=10 st_delay=0 st_clientid=client "
                        "st_clientname=c1");
    set_fields(request, fields);
    return request;
}

void client_asks(const char *op, const char *fields)
{
    XML_AUTO xmlNode *request = new_request(op, fields);

    take_request(request, true);
    settle();
}

void peer_asks(const char *peer, const char *op, const char *fields)
{
    XML_AUTO xmlNode *request = new_request(op, fields);

    fencer_on_message(shell.fencer, peers_find(own.peers, 0, peer), request);
    settle();
}

void order(const char *fields)
{
    peer_asks("node2", "st_fence", fields);
}

void query(const char *fields)
{
    peer_asks("node2", "st_query", fields);
}

void loop_back(void)
{
    XML_AUTO xmlNode *msg = xml_copy(shell.sent);

    fencer_on_message(shell.fencer, peers_find(own.peers, 1, NULL), msg);
    settle();
}

void joins(const char *node)
{
    peer_t *peer = peers_find(own.peers, 0, node);

    peers_set_processes(own.peers, peer, PEER_PROC_CPG);
    fencer_on_peer_change(shell.fencer, PEER_PROCESSES, peer, 0);
}

void joins_unnamed(const char *node)
{
    peer_t *peer = peers_find(own.peers, 0, node);
    const peer_t unnamed = {.id = peer->id, .processes = PEER_PROC_CPG};

    peers_set_processes(own.peers, peer, PEER_PROC_CPG);
    fencer_on_peer_change(shell.fencer, PEER_PROCESSES, &unnamed, 0);
    fencer_on_peer_change(shell.fencer, PEER_NAME, peer, PEER_PROC_CPG);
}

void leaves(const char *node)
{
    peer_t *peer = peers_find(own.peers, 0, node);

    peers_set_processes(own.peers, peer, 0);
    fencer_on_peer_change(shell.fencer, PEER_PROCESSES, peer, PEER_PROC_CPG);
}

void goes_dark(const char *node)
{
    departure_step(peers_find(own.peers, 0, node), ON_PROCESS_VANISHED);
    leaves(node);
}

void agent_ends(const char *device, proc_result_t end)
{
    char nothing[] = "";

    end.out = end.out != NULL ? end.out : nothing;
    end.err = end.err != NULL ? end.err : nothing;
    for (size_t i = 0; i < own.run_count; i++) {
        unsigned id = own.runs[i].id;

        if (same_text(own.runs[i].device, device)) {
            memmove(&own.runs[i], &own.runs[i + 1], (--own.run_count - i) * sizeof(own.runs[0]));
            fencer_on_agent_end(shell.fencer, id, 1, &end);
            settle();
            return;
        }
    }
    fail_msg("no agent runs for %s", device);
}

void agent_exits(const char *device, int status)
{
    agent_ends(device, (proc_result_t){.exit_status = status});
}

void agent_prints(const char *device, const char *output)
{
    g_autofree char *out = g_strdup(output);

    agent_ends(device, (proc_result_t){.out = out});
}

/* ---- observations ---- */

void forget(void)
{
    g_string_truncate(own.narration, 0);
    g_string_truncate(shell.notices, 0);
}

const char *take_narration(void)
{
    g_string_assign(own.taken, own.narration->str);
    g_string_truncate(own.narration, 0);
    return own.taken->str;
}

const char *field(const xmlNode *message, const char *name)
{
    return text_or(xml_get(xml_find_with(message, name, FENCE_SEARCH_DEPTH), name), "-");
}

void expect_fields(const xmlNode *message, const char *fields)
{
    XML_AUTO xmlNode *expected = xml_new("fields");

    set_fields(expected, fields);
    for (const xmlAttr *attr = expected->properties; attr != NULL; attr = attr->next) {
        assert_string_equal(field(message, (const char *)attr->name), xml_attr_value(attr));
    }
}
