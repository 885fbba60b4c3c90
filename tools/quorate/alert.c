/* quorate alert test ID: the sender of the alerts about services runs the agent with a trial message. */
#include "config.h"
#include "tools/quorate/parts.h"

#include <stdio.h>

#include "lib/common/command/tool.h"
#include "lib/common/config/alert_config.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/daemon/local_time.h"
#include "tools/alerts/process_group.h"

constexpr unsigned PATIENCE_MS =
    45'000; /* for a sender; beyond the time after which a hung one is replaced */

static struct {
    struct process_group group;
    const char *alert;
    char trial[37];
    bool is_sent, is_over;
    char *node;
    int calls; /* -1: not accepted yet */
    GPtrArray *results;
} self;

static void received(const xmlNode *message, uint32_t node, uint32_t)
{
    if (xml_is(message, "beat") && xml_get_true(message, "sends") && !self.is_sent) {
        xmlNode *request = xml_new("trial");

        xml_set(request, "trial", self.trial);
        xml_set(request, "alert", self.alert);
        xml_set_int(request, "to", node);
        process_group_send_xml(&self.group, request);
        self.is_sent = true;
    }
    if (!same_text(xml_get(message, "trial"), self.trial)) {
        return;
    }
    if (xml_is(message, "accepted")) {
        replace_text(&self.node, xml_get(message, "node"));
        self.calls = xml_int_or(message, "calls", 0);
    } else if (xml_is(message, "result")) {
        g_ptr_array_add(self.results, xml_copy(message));
    }
    self.is_over = self.calls >= 0 && self.results->len >= (guint)self.calls;
}

static void give_up(void)
{
    self.is_over = true;
}

static gboolean time_is_up(gpointer is_for_sender)
{
    self.is_over = self.is_over || is_for_sender == nullptr || !self.is_sent;
    return G_SOURCE_CONTINUE;
}

/* The longest timeout of the alert's recipients; 0 after report_error(). */
static unsigned check_alert(const struct invocation *call, const xmlNode *cib, int *status)
{
    const xmlNode *section = xml_first(xml_first(cib, "configuration"), "alerts");
    g_autoptr(GPtrArray) alerts = alerts_parse(section, local_time_now());
    bool is_enabled = false;
    unsigned timeout_ms = 0;

    for (guint i = 0; i < alerts->len; i++) {
        const struct alert *alert = alerts->pdata[i];

        if (same_text(alert->id, self.alert)) {
            is_enabled = true;
            timeout_ms = MAX(timeout_ms, (alert->kinds & ALERT_SERVICE) != 0 ? alert->timeout_ms : 0);
        }
    }
    if (xml_find(section, "alert", "id", self.alert) == nullptr) {
        *status = report_error(call, CRM_EX_NOSUCH, "There is no alert %s.", self.alert);
    } else if (!is_enabled) {
        *status = report_error(call, QUORATE_REFUSED, "The alert %s is disabled.", self.alert);
    } else if (timeout_ms == 0) {
        *status =
            report_error(call, QUORATE_REFUSED,
                         "The alert %s does not ask for messages about services. Set its meta-attribute "
                         "service-alerts to true or only.",
                         self.alert);
    }
    return timeout_ms;
}

static int print_results(const struct invocation *call)
{
    json_t *calls = json_array();
    int status = QUORATE_DONE;

    for (guint i = 0; i < self.results->len; i++) {
        const xmlNode *result = self.results->pdata[i];
        const char *failure = xml_get(result, "failure"), *errors = text_or(xml_get(result, "errors"), "");
        const char *recipient = text_or(xml_get(result, "recipient"), "?");

        status = failure != nullptr ? QUORATE_FAILED : status;
        say(call, "%s: on %s, the agent %s.", recipient, text_or(self.node, "?"),
            text_or(failure, "has succeeded"));
        if (errors[0] != '\0') {
            say(call, DIAGNOSIS_QUOTE "%s", errors);
        }
        json_array_append_new(calls, json_pack("{so so so}", "recipient", json_text(recipient), "failure",
                                               json_text(failure), "errors", json_text(errors)));
    }
    json_t *object = json_pack("{ss so so}", "result", status == QUORATE_DONE ? "done" : "failed", "node",
                               json_text(self.node), "calls", calls);

    (call->json ? print_json : json_decref)(object);
    return status;
}

static int await_results(const struct invocation *call, unsigned timeout_ms)
{
    guint for_sender = g_timeout_add(PATIENCE_MS, time_is_up, &self);
    guint for_agents = g_timeout_add(2 * PATIENCE_MS + timeout_ms, time_is_up, nullptr);

    while (!self.is_over) {
        g_main_context_iteration(nullptr, TRUE);
    }
    g_source_remove(for_sender);
    g_source_remove(for_agents);
    if (!self.is_sent) {
        return report_error(call, QUORATE_TIMED_OUT,
                            "No node sends alerts about services. Does quorate-incidents.service run?");
    }
    if (self.calls < 0 || self.results->len < (guint)self.calls) {
        return report_error(call, QUORATE_TIMED_OUT,
                            "The node that sends the alerts has reported no result.");
    }
    if (self.calls == 0) {
        return report_error(call, QUORATE_FAILED, "On %s, which sends the alerts, %s does not ask for them.",
                            text_or(self.node, "?"), self.alert);
    }
    return print_results(call);
}

static int run_alert(const struct invocation *call)
{
    int status = QUORATE_DONE;

    if (!same_text(call->words[0], "test")) {
        return report_error(call, CRM_EX_USAGE, "Usage: quorate alert %s", call->subcommand->usage);
    }
    XML_AUTO xmlNode *cib = read_cib(call, nullptr, &status);

    self.alert = call->words[1];
    self.group = (struct process_group){.receive_xml = received, .lost = give_up};
    unsigned timeout_ms = cib != nullptr ? check_alert(call, cib, &status) : 0;

    if (timeout_ms == 0) {
        return status;
    }
    if (tool_is_elsewhere() || tool_copy_variable() != nullptr ||
        process_group_join(&self.group, ALERT_GROUP) == 0) {
        return report_error(call, CRM_EX_DISCONNECT,
                            "An alert can only be tested on a running cluster node.");
    }
    g_autoptr(GPtrArray) results = g_ptr_array_new_with_free_func((GDestroyNotify)xml_free);

    uuid_text(self.trial);
    self.results = results;
    self.calls = -1;
    status = await_results(call, timeout_ms);
    process_group_leave(&self.group);
    g_free(self.node);
    return status;
}

const struct subcommand subcommand_alert = {
    .name = "alert",
    .usage = "test ID",
    .summary = "Send a trial message about services, and show the agent's result",
    .run = run_alert,
    .words = {WORD_TEST, WORD_ALERT},
};
