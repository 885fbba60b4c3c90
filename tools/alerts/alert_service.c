/* Gives the core of the alerts its views, keeps its entries on the disk, and runs the agents. */
#include "config.h"
#include "tools/alerts/alert_service.h"

#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "cib/document/version.h"
#include "cib/schema/schema.h"
#include "lib/common/config/node_state.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/daemon/local_time.h"
#include "lib/common/daemon/new_file.h"
#include "lib/common/printable.h"
#include "lib/common/time_format.h"
#include "lib/services/services.h"
#include "tools/alerts/alert_core.h"
#include "tools/alerts/process_group.h"
#include "tools/live/live_facts.h"

constexpr unsigned TICK_MS = 500;
constexpr unsigned IDLE_TICK_MS = 3000;
constexpr int64_t REST_FACTOR = 4; /* after a view, so many times as long as it took */
constexpr int64_t REST_MAX_MS = 10'000;
constexpr unsigned VIEW_TIMEOUT_S = 120; /* as the DC gives the scheduler */
constexpr unsigned OUTPUT_MAX = 1000;
#define TRIAL_TEXT "This is a test of the cluster's alerts."

static struct {
    xmlNode *const *cib;
    char *path;
    alert_core_t *core;
    GPtrArray *alerts; /* struct alert: those that ask for these messages */
    char *cluster;
    struct process_group group;
    uint32_t own;  /* 0: not in the group */
    bool has_view; /* since it became the sender */
    bool is_looking;
    struct cib_version known, looked_for; /* of the last view, and of the one that is being made */
    int64_t beat_at, looked_at, rests_until;
    unsigned sequence;
    guint timer;
    int store_rc;
} self;

/* A running agent. */
struct run {
    struct alert_call *call; /* nullptr: a trial */
    char *recipient, *trial;
};

static struct alert_now clocks(void)
{
    return (struct alert_now){g_get_monotonic_time() / 1000, g_get_real_time() / 1000};
}

static const xmlNode *own_state(void)
{
    g_autofree char *id = g_strdup_printf("%u", self.own);

    return xml_find(xml_first(*self.cib, "status"), "node_state", "id", id);
}

static void read_alerts(void)
{
    g_clear_pointer(&self.alerts, g_ptr_array_unref);
    self.alerts = alerts_parse(xml_first(xml_first(*self.cib, "configuration"), "alerts"), local_time_now());
    for (guint i = self.alerts->len; i-- > 0;) {
        if ((((const struct alert *)self.alerts->pdata[i])->kinds & ALERT_SERVICE) == 0) {
            g_ptr_array_remove_index(self.alerts, i);
        }
    }
}

/* ---- agents ---- */

static void begin_calls(void);

static void finish(struct run *run, const char *failure, const char *errors)
{
    g_autofree char *said = printable_line(errors, OUTPUT_MAX);

    g_strstrip(said);
    if (run->call == nullptr) {
        xmlNode *result = xml_new("result");

        xml_set(result, "trial", run->trial);
        xml_set(result, "recipient", run->recipient);
        xml_set(result, "failure", failure);
        xml_set(result, "errors", said);
        process_group_send_xml(&self.group, result);
    } else {
        g_autofree char *what = g_strdup_printf("%s (%s)", run->call->key, text_or(run->call->state, ""));
        bool repeats = alert_core_called(self.core, run->call, failure == nullptr, clocks());

        if (failure == nullptr) {
            g_printerr("Alert %s was sent to %s\n", what, run->recipient);
        } else {
            g_printerr("Alert %s was not sent to %s, and is %s: the agent %s. %s\n", what, run->recipient,
                       repeats ? "repeated later" : "given up", failure, said);
        }
    }
    g_free(run->recipient);
    g_free(run->trial);
    g_free(run);
}

static void agent_ended(const char *failure, const char *errors, void *run)
{
    finish(run, failure, errors);
    begin_calls();
}

static char *time_text(const char *format, time_t epoch)
{
    struct tm fields = {0};

    localtime_r(&epoch, &fields);
    return time_format(format, &fields, 0);
}

static void run_agent(const struct alert *alert, const struct alert_call *message, struct run run)
{
    g_autofree char *at = time_text(alert->format, message->at);
    g_autofree char *since = time_text("%Y-%m-%dT%H:%M:%S%z", message->since);
    g_autoptr(GHashTable) values =
        alert_values_new(alert, "service", &(struct alert_time){at, message->at, 0});
    g_auto(GStrv) subject = g_strsplit(message->subject, "/", 2);
    const char *name = subject[0] != nullptr ? subject[1] : nullptr;

    alert_put(values, "cluster", self.cluster);
    alert_put(values, "subject", subject[0]);
    alert_put(values, "rsc", same_text(subject[0], "service") ? name : nullptr);
    alert_put(values, "node", same_text(subject[0], "node") ? name : nullptr);
    alert_put(values, "state", message->state);
    alert_put(values, "desc", message->text);
    alert_put(values, "key", message->key);
    alert_put(values, "since", since);
    alert_put_int(values, "since_epoch", message->since);
    alert_put_int(values, "timeout", alert->timeout_ms);
    alert_put_int(values, "node_sequence", ++self.sequence);
    alert_put_all(values, alert->environment);
    run.recipient = g_strdup(alert->recipient_id);

    struct run *kept = g_memdup2(&run, sizeof(run));
    int rc = svc_alert_start(alert->id, alert->path, alert->timeout_ms, values, agent_ended, kept);

    if (rc < 0) {
        g_autofree char *failure = g_strdup_printf("%s cannot be run: %s", alert->path, g_strerror(-rc));

        finish(kept, failure, "");
    }
}

static void begin_calls(void)
{
    if (!self.has_view || !alert_core_sends(self.core, self.own, clocks())) {
        return;
    }
    g_autoptr(GPtrArray) calls = alert_core_calls(self.core, self.alerts, clocks());

    for (guint i = 0; i < calls->len; i++) {
        struct alert_call *call = calls->pdata[i];

        run_agent(alert_for_recipient(self.alerts, call->recipient), call, (struct run){.call = call});
    }
}

static void run_trial(const xmlNode *request)
{
    const char *id = xml_get(request, "alert"), *trial = text_or(xml_get(request, "trial"), "");
    int64_t now = epoch_seconds();
    g_autofree char *key = g_strdup_printf("%s/test/%" G_GINT64_FORMAT, text_or(self.cluster, ""), now);
    const struct alert_call message = {
        .key = key, .subject = "test", .state = "test", .text = TRIAL_TEXT, .since = now, .at = now};
    xmlNode *accepted = xml_new("accepted");
    unsigned calls = 0;

    read_alerts();
    for (guint i = 0; i < self.alerts->len; i++) {
        const struct alert *alert = self.alerts->pdata[i];

        if (same_text(alert->id, id)) {
            calls++;
            run_agent(alert, &message, (struct run){.trial = g_strdup(trial)});
        }
    }
    xml_set(accepted, "trial", trial);
    xml_set(accepted, "node", xml_get(own_state(), "uname"));
    xml_set_int(accepted, "calls", calls);
    process_group_send_xml(&self.group, accepted);
}

/* ---- the group ---- */

/* A node that has not joined the cluster may have an old CIB, so it does not offer to send. */
static void beat(void)
{
    if (node_state_controller_online(own_state())) {
        xmlNode *message = xml_new("beat");

        xml_set_bool(message, "sends", self.has_view);
        process_group_send_xml(&self.group, message);
        self.beat_at = clocks().ms + ALERT_BEAT_MS;
    }
}

static void received(const xmlNode *message, uint32_t node, uint32_t pid)
{
    if (xml_is(message, "beat") && alert_core_heard(self.core, node, pid, clocks())) {
        self.beat_at = 0;
    } else if (xml_is(message, "outages")) {
        alert_core_receive(self.core, message, clocks());
    } else if (xml_is(message, "trial") && xml_get_unsigned(message, "to") == self.own) {
        run_trial(message);
    }
}

static void changed(cpg_handle_t, const struct cpg_name *, const struct cpg_address *, size_t,
                    const struct cpg_address *left, size_t n_left, const struct cpg_address *joined,
                    size_t n_joined)
{
    for (size_t i = 0; i < n_left; i++) {
        alert_core_left(self.core, left[i].nodeid, left[i].pid);
    }
    for (size_t i = 0; i < n_joined; i++) {
        alert_core_joined(self.core, joined[i].nodeid, clocks());
        self.beat_at = 0;
    }
}

static void leave(void)
{
    process_group_leave(&self.group);
    alert_core_disconnected(self.core);
    self.own = 0;
    self.has_view = false;
}

/* ---- views, and the disk ---- */

static bool write_view(int file)
{
    xmlNode *converted = nullptr;
    diagnosis_t *d = diagnosis_new(
        &(struct pe_input){.cib = schema_as_scheduled(*self.cib, &converted), .now = local_time_now()});

    live_facts_for(d, *self.cib);
    return dprintf(file, "%s", xml_text(alert_view_of(d))) > 0;
}

static void viewed(GPid, gint status, gpointer file)
{
    g_autoptr(GMappedFile) text =
        status == 0 ? g_mapped_file_new_from_fd(GPOINTER_TO_INT(file), FALSE, nullptr) : nullptr;
    XML_AUTO xmlNode *view = text != nullptr ? xml_parse_strict(g_mapped_file_get_contents(text),
                                                                g_mapped_file_get_length(text), nullptr)
                                             : nullptr;
    const struct alert_now now = clocks();

    close(GPOINTER_TO_INT(file));
    self.is_looking = false;
    self.rests_until = now.ms + MIN(REST_FACTOR * (now.ms - self.looked_at), REST_MAX_MS);
    if (view == nullptr) {
        g_printerr("The diagnosis for the alerts has failed (wait status %d)\n", status);
        self.rests_until = now.ms + REST_MAX_MS;
        self.has_view = false;
    } else if (alert_core_sends(self.core, self.own, now)) {
        alert_core_judge(self.core, view, self.alerts, now);
        replace_text(&self.cluster, xml_get(view, "cluster"));
        self.known = self.looked_for;
        self.beat_at = self.has_view ? self.beat_at : 0;
        self.has_view = true;
    }
}

/* In a child, since the scheduler takes time and memory, and the diagnosis may wait for a daemon. */
static void look(void)
{
    const struct cib_version version = cib_version_of(*self.cib, 0);
    const struct alert_now now = clocks();
    bool is_wanted = !self.has_view || cib_version_compare(&version, &self.known) != 0 ||
                     alert_core_wants_view(self.core, now);

    if (!is_wanted || self.is_looking || now.ms < self.rests_until) {
        return;
    }
    int file = memfd_create("view", MFD_CLOEXEC);
    pid_t pid = file >= 0 ? process_fork() : -1;

    if (pid == 0) {
        (void)signal(SIGTERM, SIG_DFL);
        process_drop_sockets(-1);
        process_allow_deep_recursion();
        alarm(VIEW_TIMEOUT_S);
        _exit(write_view(file) ? 0 : 1);
    }
    self.is_looking = true;
    self.looked_at = now.ms;
    self.looked_for = version;
    if (pid > 0) {
        g_child_watch_add(pid, viewed, GINT_TO_POINTER(file));
    } else {
        viewed(0, -1, GINT_TO_POINTER(file));
    }
}

/* A full disk must not hold up a message, and the other nodes have the entries too. */
static void store(void)
{
    XML_AUTO xmlNode *outages = alert_core_to_store(self.core);

    if (outages != nullptr) {
        g_autofree char *text = xml_text_pretty(outages);
        int rc = file_replace(self.path, text, strlen(text), 0600);

        if (rc != 0 && rc != self.store_rc) {
            g_printerr("Cannot keep the state of the alerts in %s: %s\n", self.path, g_strerror(-rc));
        }
        self.store_rc = rc;
    }
}

static void work(void)
{
    if (alert_core_sends(self.core, self.own, clocks())) {
        look();
    } else {
        self.has_view = false;
    }
    store();
    if (self.group.waiting.length == 0) {
        if (clocks().ms >= self.beat_at) {
            beat();
        }
        for (xmlNode *part; (part = alert_core_to_send(self.core, clocks())) != nullptr;) {
            process_group_send_xml(&self.group, part);
        }
    }
    begin_calls();
}

static gboolean tick(gpointer)
{
    read_alerts();
    if (self.alerts->len == 0 && self.own != 0) {
        leave();
    } else if (self.alerts->len > 0 && self.own == 0) {
        self.own = process_group_join(&self.group, ALERT_GROUP);
    } else if (self.own != 0) {
        work();
    }
    self.timer = g_timeout_add(self.alerts->len > 0 ? TICK_MS : IDLE_TICK_MS, tick, nullptr);
    return G_SOURCE_REMOVE;
}

void alert_service_start(const char *folder, xmlNode *const *cib)
{
    g_autofree char *text = nullptr;
    gsize length = 0;

    self.cib = cib;
    self.group = (struct process_group){.receive_xml = received, .members_changed = changed, .lost = leave};
    self.path = g_build_filename(folder, "alerts", nullptr);
    self.core = alert_core_new();
    if (g_file_get_contents(self.path, &text, &length, nullptr)) {
        XML_AUTO xmlNode *outages = xml_parse_strict(text, length, nullptr);

        if (outages == nullptr) {
            g_printerr("%s is damaged. The other nodes know which alerts are open.\n", self.path);
        }
        alert_core_receive(self.core, outages, clocks());
    }
    tick(nullptr);
}

/* An agent that still runs is ended by systemd, and the next sender repeats its message. */
void alert_service_stop(void)
{
    if (self.core == nullptr) {
        return;
    }
    store();
    process_group_leave(&self.group);
    g_clear_handle_id(&self.timer, g_source_remove);
    g_clear_pointer(&self.core, alert_core_free);
    g_clear_pointer(&self.alerts, g_ptr_array_unref);
    g_clear_pointer(&self.cluster, g_free);
    g_clear_pointer(&self.path, g_free);
}
