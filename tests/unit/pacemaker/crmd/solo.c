/* The one controller of solo.h: its effects are recorded, and those that need an answer get one. */
#include "tests/unit/pacemaker/crmd/solo_private.h"

#include <stdio.h>
#include <stdlib.h>
#include "cib/document/perform.h"
#include "lib/common/log.h"
#include "lib/common/xml/message.h"

#define MAX_STEPS 20000

struct solo solo;

struct awaited {
    xmlNode *effect;
    deliver_fn deliver;
};

static GQueue due, held;      /* of struct awaited */
static GHashTable *deadlines; /* timer -> long long, on the scale of solo.now_ms */
static GString *log_text;
static const char *to_hold;
static bool fsa_woken, graph_woken;

const char *text(const char *format, ...)
{
    va_list args;

    va_start(args, format);
    g_autofree char *made = g_strdup_vprintf(format, args);
    va_end(args);
    return g_intern_string(made);
}

unsigned matches(xmlNode *root, const char *xpath)
{
    xpath_result_t *found = xpath_eval(root, xpath, NULL);

    assert_non_null(found);
    size_t count = xpath_count(found);

    xpath_free(found);
    return (unsigned)count;
}

/* ---- effects ---- */

static void deliver_message(xmlNode *effect, int rc);
static void deliver_cib_call(xmlNode *effect, int rc);
static void deliver_graph(xmlNode *effect, int rc);

void await_answer(xmlNode *effect, deliver_fn deliver)
{
    struct awaited *awaited = g_new(struct awaited, 1);

    *awaited = (struct awaited){xml_copy(effect), deliver};
    if (to_hold != NULL && matches(effect, text("self::%s", to_hold)) > 0) {
        to_hold = NULL;
        g_queue_push_tail(&held, awaited);
    } else {
        g_queue_push_tail(&due, awaited);
    }
}

static long long op_wall(void *arg)
{
    return WALL_START + solo.now_ms / 1000;
}

static struct iso_now op_rule_time(void *arg)
{
    return (struct iso_now){op_wall(arg), solo.utc_offset};
}

static long long op_mono(void *arg)
{
    return 1000000 + solo.now_ms;
}

static void op_cpu(void *arg, long long *sec, long long *usec)
{
    *sec = OWN_CPU_S;
    *usec = 0;
}

static void op_uuid(void *arg, char out[37])
{
    g_strlcpy(out, OWN_UUID, 37);
}

static void op_timestamp(void *arg, const char *format, char **stamp, long long *epoch, int *usec)
{
    *stamp = strdup("now");
    *epoch = op_wall(arg);
    *usec = 0;
}

static void op_wake_fsa(void *arg)
{
    fsa_woken = true;
}

static void op_wake_graph(void *arg)
{
    graph_woken = true;
}

static void op_timer_start(void *arg, unsigned id, unsigned ms)
{
    long long at = solo.now_ms + ms;

    g_hash_table_insert(deadlines, GUINT_TO_POINTER(id), g_memdup2(&at, sizeof at));
    if (id < CRMD_TIMER_DYNAMIC) {
        solo.timers[id] = ms;
    }
}

static void op_timer_stop(void *arg, unsigned id)
{
    op_timer_start(arg, id, 0);
    g_hash_table_remove(deadlines, GUINT_TO_POINTER(id));
}

static int op_cluster_connect(void *arg)
{
    crmd_set_identity(solo.core, 1, "node1", "1");
    return solo.cluster_rc;
}

static bool op_quorate(void *arg)
{
    return !solo.lacks_quorum;
}

static void op_send(void *arg, const char *to, enum cluster_msg_type type, const xmlNode *msg)
{
    xmlNode *effect = xml_add_copy(solo.effects, msg);

    xmlNodeSetName(effect, BAD_CAST xml_get(msg, "crm_task"));
    xml_set(effect, "to", to);
    if (xml_is(effect, "join_offer")) {
        solo.round = xml_int_or(msg, "join_id", -1);
    }
    if (to == NULL || same_text(to, "node1")) {
        await_answer(effect, deliver_message);
    }
}

static bool op_has_dropped(void *arg, uint32_t id)
{
    return id == solo.dropped_id;
}

static char *op_cluster_name(void *arg)
{
    return g_strdup(solo.cluster_name);
}

static bool op_watchdog(void *arg)
{
    return solo.watchdog;
}

static long long op_sbd_timeout(void *arg)
{
    return solo.sbd_ms;
}

static bool op_machine_is_stopping(void *arg)
{
    return solo.machine_is_stopping;
}

static bool op_sbd_has_disk(void *arg)
{
    return solo.sbd_has_disk;
}

static int op_ok(void *arg)
{
    return 0;
}

static void op_nothing(void *arg)
{
}

static void op_cib_call(void *arg, const struct crmd_cib_call *call)
{
    xmlNode *effect = xml_add(solo.effects, call->op);

    xml_set_int(effect, "call", call->id);
    xml_set_int(effect, "options", call->options);
    xml_set(effect, "section", call->section);
    xml_set(effect, "host", call->host);
    xml_set(effect, "user", call->user);
    if (call->data != NULL) {
        xml_add_copy(effect, call->data);
    }
    await_answer(effect, deliver_cib_call);
}

static bool op_ipc_send(void *arg, const char *client, const xmlNode *msg)
{
    if (!same_text(client, "client")) {
        return false;
    }
    xml_add_copy(xml_add(solo.effects, "to_client"), msg);
    return true;
}

static int op_alert(void *arg, const char *id, const char *path, unsigned timeout_ms, GHashTable *params)
{
    xml_set(xml_add(solo.effects, "alert"), "kind", g_hash_table_lookup(params, "CRM_alert_kind"));
    return 0;
}

static int op_sched_connect(void *arg)
{
    return solo.scheduler_rc;
}

static int op_sched_send(void *arg, const xmlNode *msg)
{
    xmlNode *effect = xml_add(solo.effects, "pe_calc");

    xml_free(solo.input);
    solo.input = xml_copy(message_data(msg));
    xml_copy_attrs(effect, msg);
    await_answer(effect, deliver_graph);
    return 0;
}

static void op_fencer_connect(void *arg)
{
    xml_add(solo.effects, "fencer_connect");
}

static void op_fencer_sync(void *arg)
{
    xml_add(solo.effects, "fencer_sync");
}

static int op_fence(void *arg, const char *target, const char *action, unsigned timeout_s, int delay_s,
                    bool suicide, const char *why)
{
    xmlNode *effect = xml_add(solo.effects, "fence");

    xml_set(effect, "target", target);
    xml_set(effect, "action", action);
    xml_set_int(effect, "timeout", timeout_s);
    xml_set_int(effect, "delay", delay_s);
    xml_set_int(effect, "suicide", suicide);
    return solo.fencer_rc < 0 ? solo.fencer_rc : ++solo.fence_call;
}

static void op_attr_update(void *arg, const char *node, bool remote, const struct crmd_attr *attrs, size_t n)
{
    for (size_t i = 0; i < n; i++) {
        xmlNode *effect = xml_add(solo.effects, "attribute");

        xml_set(effect, "node", node);
        xml_set(effect, "name", attrs[i].name);
        xml_set(effect, "value", attrs[i].value);
        xml_set_int(effect, "remote", remote);
    }
}

static void op_attr_clear(void *arg, const char *node, bool remote, const char *rsc, const char *op,
                          const char *interval)
{
    xmlNode *effect = xml_add(solo.effects, "clear_failure");

    xml_set(effect, "node", node);
    xml_set(effect, "rsc", rsc);
}

static void op_attr_purge(void *arg, const char *node)
{
    xml_set(xml_add(solo.effects, "purge"), "node", node);
}

static bool op_attr_pending(void *arg)
{
    return solo.attrd_is_slow;
}

static void op_attr_refresh(void *arg)
{
    xml_add(solo.effects, "refresh");
}

static void op_panic(void *arg)
{
    xml_add(solo.effects, "panic");
}

static void op_quit(void *arg, int status)
{
    solo.has_quit = true;
    xml_set_int(xml_add(solo.effects, "quit"), "status", status);
}

/* executors_begin() adds the others. */
static struct crmd_ops ops = {
    .wall = op_wall,
    .rule_time = op_rule_time,
    .mono_ms = op_mono,
    .cpu_time = op_cpu,
    .uuid = op_uuid,
    .timestamp = op_timestamp,
    .wake_fsa = op_wake_fsa,
    .wake_graph = op_wake_graph,
    .timer_start = op_timer_start,
    .timer_stop = op_timer_stop,
    .cluster_connect = op_cluster_connect,
    .cluster_disconnect = op_nothing,
    .cluster_quorate = op_quorate,
    .cluster_send = op_send,
    .cluster_has_dropped = op_has_dropped,
    .cluster_name = op_cluster_name,
    .have_watchdog = op_watchdog,
    .cib_connect = op_ok,
    .cib_disconnect = op_nothing,
    .cib_call = op_cib_call,
    .ipc_open = op_ok,
    .ipc_close = op_nothing,
    .ipc_send = op_ipc_send,
    .exec_connect = op_ok,
    .exec_disconnect = op_nothing,
    .exec_alert = op_alert,
    .sched_connect = op_sched_connect,
    .sched_disconnect = op_nothing,
    .sched_send = op_sched_send,
    .fencer_connect = op_fencer_connect,
    .fencer_disconnect = op_nothing,
    .fencer_fence = op_fence,
    .fencer_sync_history = op_fencer_sync,
    .attr_clear_failure = op_attr_clear,
    .attr_update = op_attr_update,
    .attr_purge = op_attr_purge,
    .attr_refresh = op_attr_refresh,
    .attr_pending = op_attr_pending,
    .sbd_timeout_ms = op_sbd_timeout,
    .sbd_has_disk = op_sbd_has_disk,
    .machine_is_stopping = op_machine_is_stopping,
    .panic = op_panic,
    .quit = op_quit,
};

/* ---- answers ---- */

/* call 0: the change is another client's. */
static int perform(int call, struct cib_change change)
{
    static struct cib_env env;
    struct cib_result result = {0};

    change.privileged = change.count_versions = true;
    change.origin = change.client = "test";
    cib_perform(&env, &change, solo.cib, &result);

    XML_AUTO xmlNode *output = result.output != NULL ? xml_copy(result.output) : NULL;
    int rc = result.rc;
    bool is_real = (change.options & CIB_DRYRUN) == 0;

    if (is_real && rc == 0 && result.cib != NULL) {
        xml_free(result.cib != solo.cib ? solo.cib : NULL);
        solo.cib = g_steal_pointer(&result.cib);
    }
    if (is_real) {
        crmd_cib_diff(solo.core, rc, result.patch);
    }
    cib_result_clear(&result);
    if (call != 0) {
        crmd_cib_reply(solo.core, call, rc, output);
    }
    return rc;
}

static void deliver_message(xmlNode *effect, int rc)
{
    crmd_cluster_message(solo.core, "node1", effect);
}

static void deliver_graph(xmlNode *effect, int rc)
{
    XML_AUTO xmlNode *graph = take_graph(xml_int_or(effect, "next-transition", 0));
    XML_AUTO xmlNode *reply = message_reply(effect, graph);

    xml_set(reply, "crm-tgraph-in", "input");
    crmd_sched_reply(solo.core, reply);
}

static void deliver_cib_call(xmlNode *effect, int rc)
{
    int call = xml_int_or(effect, "call", 0);

    if (rc != 0 || strstr("cib_sync cib_master cib_slave", xml_name(effect)) != NULL) {
        crmd_cib_reply(solo.core, call, rc, NULL);
    } else {
        perform(call, (struct cib_change){.op = xml_name(effect),
                                          .section = xml_get(effect, "section"),
                                          .user = xml_get(effect, "user"),
                                          .options = xml_get_unsigned(effect, "options"),
                                          .input = xml_first(effect, NULL)});
    }
}

static void awaited_free(void *data)
{
    struct awaited *awaited = data;

    xml_free(awaited->effect);
    g_free(awaited);
}

static void deliver_first(GQueue *queue, int rc)
{
    struct awaited *awaited = g_queue_pop_head(queue);

    awaited->deliver(awaited->effect, rc);
    awaited_free(awaited);
}

void settle(void)
{
    for (unsigned step = 0; !solo.busy; step++) {
        assert_true(step < MAX_STEPS);
        if (fsa_woken) {
            fsa_woken = false;
            crmd_run_fsa(solo.core);
        } else if (!g_queue_is_empty(&due)) {
            deliver_first(&due, 0);
        } else if (graph_woken) {
            graph_woken = false;
            crmd_run_graph(solo.core);
        } else {
            return;
        }
    }
}

void hold(const char *xpath)
{
    to_hold = xpath;
}

void answer(int rc)
{
    assert_false(g_queue_is_empty(&held));
    deliver_first(&held, rc);
    settle();
}

static void fire(unsigned timer)
{
    op_timer_stop(NULL, timer);
    if (timer == CRMD_TIMER_THROTTLE) {
        crmd_load(solo.core, 0, 0.1);
    }
    crmd_timer(solo.core, timer);
    settle();
}

void expire(enum crmd_timer timer)
{
    assert_true(solo.timers[timer] > 0);
    fire(timer);
}

/* The first timer that is due by *at, which becomes its deadline. False if there is none. */
static bool next_timer(unsigned *timer, long long *at)
{
    GHashTableIter iter;
    gpointer id, value;
    bool found = false;

    for (g_hash_table_iter_init(&iter, deadlines); g_hash_table_iter_next(&iter, &id, &value);) {
        const long long *deadline = value;

        if (*deadline < *at || (*deadline == *at && (!found || GPOINTER_TO_UINT(id) < *timer))) {
            *at = *deadline;
            *timer = GPOINTER_TO_UINT(id);
            found = true;
        }
    }
    return found;
}

void pass(unsigned ms)
{
    long long end = solo.now_ms + ms;
    unsigned timer = 0, steps = 0;

    settle();
    for (long long at = end; !solo.has_quit && next_timer(&timer, &at); at = end) {
        steps++;
        assert_true(steps < MAX_STEPS);
        solo.now_ms = MAX(solo.now_ms, at);
        fire(timer);
    }
    solo.now_ms = end;
}

void cib_modify(const char *section, const char *xml)
{
    XML_AUTO xmlNode *input = xml_parse_strict(xml, strlen(xml), NULL);
    struct cib_change change = {
        .op = "cib_modify", .section = section, .options = CIB_CAN_CREATE, .input = input};

    assert_int_equal(perform(0, change), 0);
    settle();
}

void cib_delete(const char *xpath)
{
    struct cib_change change = {.op = "cib_delete", .section = xpath, .options = CIB_XPATH | CIB_MULTIPLE};

    assert_true(matches(solo.cib, xpath) > 0);
    assert_int_equal(perform(0, change), 0);
    settle();
}

/* ---- the log ---- */

static void keep_log(const struct log_site *site, va_list args)
{
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
    g_autofree char *line = g_strdup_vprintf(site->format, args);
#pragma GCC diagnostic pop

    g_string_append_printf(log_text, "%s\n", line);
    if (getenv("CRMD_TEST_VERBOSE") != NULL) {
        fprintf(stderr, "%s\n", line);
    }
#ifndef FUZZING_BUILD_MODE_UNSAFE_FOR_PRODUCTION
    assert_false(g_str_has_prefix(line, "Characters left over")); /* it misreads a value of its own */
#endif
}

unsigned logged(const char *part)
{
    unsigned count = 0;

    for (const char *at = strstr(log_text->str, part); at != NULL; at = strstr(at + 1, part)) {
        count++;
    }
    return count;
}

const char *first_not_logged(const char *const *parts)
{
    for (const char *at = log_text->str; *parts != NULL; parts++) {
        at = strstr(at, *parts);
        if (at == NULL) {
            return *parts;
        }
        at += strlen(*parts);
    }
    return "";
}

/* ---- the controller's life ---- */

void forget(void)
{
    if (solo.effects != NULL && getenv("CRMD_TEST_VERBOSE") != NULL) {
        g_autofree char *effects = xml_text_pretty(solo.effects);

        fputs(effects, stderr);
    }
    xml_free(solo.effects);
    solo.effects = xml_new("effects");
    log_text = log_text != NULL ? g_string_truncate(log_text, 0) : g_string_new(NULL);
}

int solo_end(void **state)
{
    forget();
    crmd_free(solo.core);
    if (solo.peers != NULL) {
        peers_free(solo.peers);
    }
    xml_free(take_graph(0));
    xml_free(solo.effects);
    xml_free(solo.cib);
    xml_free(solo.input);
    g_queue_clear_full(&due, awaited_free);
    g_queue_clear_full(&held, awaited_free);
    if (deadlines != NULL) {
        g_hash_table_destroy(deadlines);
        deadlines = NULL;
    }
    executors_end();
    to_hold = NULL;
    solo = (struct solo){0};
    return 0;
}

void create(struct crmd_settings settings)
{
    solo_end(NULL);
    log_set_sink(keep_log);
    deadlines = g_hash_table_new_full(NULL, NULL, NULL, g_free);
    executors_begin(&ops);
    settings.cib_timeout_s = 30;
    settings.cores = 4;
    settings.pid = 1;
    settings.dc_version = "2.1.5-test";
    solo.cib = xml_parse("<cib crm_feature_set='3.16.1' validate-with='pacemaker-3.9' admin_epoch='0' "
                         "epoch='10' num_updates='0'><configuration><crm_config/><nodes/><resources/>"
                         "<constraints/></configuration><status/></cib>",
                         NULL);
    solo.peers = peers_new(false, NULL);
    forget();
    solo.core = crmd_new(&settings, solo.peers, &ops, NULL);
    crmd_start(solo.core);
}
