/* A node's facts as lines of the record, and as words (node_facts.h). Pure. */
#include "config.h"
#include "tools/incidents/node_facts.h"

#include "lib/common/printable.h"
#include "lib/common/results.h"
#include "lib/common/text.h"

#define TEXT_MAX 255 /* bytes */

static const char *const kinds[FACT_KINDS] = {
    [FACT_HEARTBEAT] = "heartbeat",
    [FACT_PAUSED] = "paused",
    [FACT_LINK_DOWN] = "link-down",
    [FACT_LINK_UP] = "link-up",
    [FACT_TOKEN_LOST] = "token-lost",
    [FACT_PEER_JOINED] = "peer-joined",
    [FACT_PEER_LEFT] = "peer-left",
    [FACT_PEER_SILENT] = "peer-silent",
    [FACT_QUORUM_LOST] = "quorum-lost",
    [FACT_COROSYNC_STOP] = "corosync-stop",
    [FACT_COROSYNC_FAILED] = "corosync-failed",
    [FACT_COROSYNC_CRASHED] = "corosync-crashed",
    [FACT_COROSYNC_DIED] = "corosync-died",
    [FACT_COROSYNC_GONE] = "corosync-gone",
    [FACT_STACK_STARTED] = "stack-started",
    [FACT_STACK_STOPPING] = "stack-stopping",
    [FACT_STACK_STOPPED] = "stack-stopped",
    [FACT_DAEMON_HUNG] = "daemon-hung",
    [FACT_DAEMON_KILLED] = "daemon-killed",
    [FACT_DAEMON_EXITED] = "daemon-exited",
    [FACT_DAEMON_REPLACED] = "daemon-replaced",
    [FACT_PANIC] = "panic",
    [FACT_RECORDER_STARTED] = "recorder-started",
    [FACT_RECORDER_ENDED] = "recorder-ended",
    [FACT_NAMED] = "named",
    [FACT_HEARD] = "heard",
    [FACT_STALLED] = "stalled",
    [FACT_FROZEN] = "frozen",
    [FACT_OUT_OF_MEMORY] = "out-of-memory",
    [FACT_MACHINE_STOPPING] = "machine-stopping",
    [FACT_FENCING_ASKED] = "fencing-asked",
    [FACT_OWN_FENCING_ASKED] = "own-fencing-asked",
    [FACT_QUORUM_BACK] = "quorum-back",
};

static const char *const states[INTERFACE_STATES] = {NULL, "up", "no-carrier", "down", "no-address"};

const char *node_fact_name(enum fact_kind kind)
{
    return kinds[kind];
}

/* ---- lines ---- */

static void append_text(GString *line, const char *name, const char *text)
{
    if (text == NULL || *text == '\0') {
        return;
    }
    g_autofree char *cut = g_strndup(text, TEXT_MAX), *valid = printable_line(cut, TEXT_MAX);
    g_autofree char *escaped = g_markup_escape_text(valid, -1);

    g_string_append_printf(line, " %s=\"%s\"", name, escaped);
}

static void append_number(GString *line, const char *name, long long number)
{
    if (number != 0) {
        g_string_append_printf(line, " %s=\"%lld\"", name, number);
    }
}

char *node_fact_line(const struct node_fact *fact)
{
    GString *line = g_string_new("<fact");

    append_number(line, "at", fact->at);
    append_text(line, "kind", kinds[fact->kind]);
    append_text(line, "node", fact->node);
    append_text(line, "peer", fact->peer);
    append_number(line, "number", fact->number);
    append_text(line, "text", fact->text);
    append_text(line, "interface", fact->interface);
    append_text(line, "state", states[fact->state]);
    append_number(line, "alive", fact->alive);
    append_number(line, "unwritten", fact->unwritten);
    append_text(line, "sbd", fact->sbd ? "true" : NULL);
    g_string_append(line, "/>\n");
    return g_string_free(line, FALSE);
}

enum fact_kind node_fact_kind(const char *name)
{
    enum fact_kind kind = 0;

    while (kind < FACT_KINDS && !same_text(name, kinds[kind])) {
        kind++;
    }
    return kind;
}

enum interface_state node_fact_state(const char *name)
{
    for (enum interface_state state = 0; state < INTERFACE_STATES; state++) {
        if (same_text(name, states[state])) {
            return state;
        }
    }
    return INTERFACE_UNKNOWN;
}

/* ---- words ---- */

static char *interface_words(const struct node_fact *fact)
{
    const char *name = or_unknown(fact->interface);

    switch (fact->state) {
    case INTERFACE_UP: return g_strdup_printf("; interface %s was up", name);
    case INTERFACE_NO_CARRIER:
        return g_strdup_printf("; interface %s had no carrier (check its cable and switch port)", name);
    case INTERFACE_DOWN: return g_strdup_printf("; interface %s had been set down", name);
    case INTERFACE_NO_ADDRESS:
        return g_strdup_printf("; no interface had the address %s any more", or_unknown(fact->text));
    default: return g_strdup("");
    }
}

static char *ring_words(const struct node_fact *fact)
{
    g_autofree char *interface = interface_words(fact);
    const char *peer = or_unknown(fact->peer);
    double seconds = (double)fact->number / 1000;

    switch (fact->kind) {
    case FACT_PAUSED: return g_strdup_printf("corosync had not been scheduled for %.1f s", seconds);
    case FACT_STALLED:
        return g_strdup_printf(
            "corosync hung or was not scheduled for at least %.1f s, while the machine ran", seconds);
    case FACT_FROZEN:
        return g_strdup_printf("the machine had been paused or overloaded: the recorder woke %.1f s late",
                               seconds);
    case FACT_LINK_DOWN: return g_strdup_printf("link %lld to %s went down%s", fact->number, peer, interface);
    case FACT_LINK_UP: return g_strdup_printf("link %lld to %s came up again", fact->number, peer);
    case FACT_TOKEN_LOST: return g_strdup_printf("the token was lost%s", interface);
    case FACT_PEER_LEFT: return g_strdup_printf("%s left the ring in order", peer);
    case FACT_PEER_SILENT: return g_strdup_printf("it was still running, and had lost contact with %s", peer);
    case FACT_QUORUM_LOST:
        return g_strconcat("it lost quorum", fact->sbd ? ", for which its sbd may reset it" : "", NULL);
    case FACT_QUORUM_BACK: return g_strdup("it had quorum again");
    case FACT_FENCING_ASKED: return g_strdup_printf("it requested the fencing of %s", or_unknown(fact->text));
    case FACT_OWN_FENCING_ASKED:
        return g_strconcat("it requested its own fencing", fact->text != NULL ? "; reason: " : NULL,
                           fact->text, NULL);
    default: return NULL;
    }
}

bool node_fact_is_rejoining(const struct node_fact *fact)
{
    return fact->number == CRM_EX_TEMPFAIL && same_text(fact->text, "pacemaker-controld");
}

static char *process_words(const struct node_fact *fact)
{
    const char *text = or_unknown(fact->text);
    int number = (int)MIN(fact->number, G_MAXINT);

    switch (fact->kind) {
    case FACT_COROSYNC_STOP: return g_strdup_printf("corosync was shut down %s", text);
    case FACT_COROSYNC_FAILED:
        return g_strdup_printf("corosync exited with status %d after an error", number);
    case FACT_COROSYNC_CRASHED:
        return g_strdup_printf("corosync crashed with signal %d (%s)", number, g_strsignal(number));
    case FACT_COROSYNC_DIED: return g_strdup("corosync died without a shutdown, while the machine ran");
    case FACT_COROSYNC_GONE:
        return g_strdup("Pacemaker was still running, and lost its connection to corosync");
    case FACT_STACK_STARTED: return g_strdup("Pacemaker was started");
    case FACT_STACK_STOPPING: return g_strdup("Pacemaker was asked to stop");
    case FACT_STACK_STOPPED:
        return g_strdup(number != 0 ? "Pacemaker stopped after a fatal error" : "Pacemaker stopped");
    case FACT_DAEMON_HUNG: return g_strdup_printf("%s did not answer, so pacemakerd killed it", text);
    case FACT_DAEMON_KILLED:
        return g_strdup_printf("%s was ended by signal %d (%s)", text, number, g_strsignal(number));
    case FACT_DAEMON_EXITED:
        return number < 0 ? g_strdup_printf("%s ended unexpectedly", text)
                          : g_strdup_printf("%s exited with status %d (%s)", text, number,
                                            node_fact_is_rejoining(fact) ? "to join again"
                                                                         : crm_exit_str((crm_exit_t)number));
    case FACT_DAEMON_REPLACED: return g_strdup_printf("%s was started again", text);
    case FACT_PANIC: return g_strdup_printf("Pacemaker began to reset the machine because of %s", text);
    case FACT_OUT_OF_MEMORY:
        return g_strdup_printf("the kernel's out-of-memory killer had ended a process in the last %d s",
                               number);
    case FACT_MACHINE_STOPPING: return g_strdup("the machine was being shut down or rebooted");
    default: return NULL;
    }
}

char *node_fact_words(const struct node_fact *fact)
{
    char *words = ring_words(fact);

    return words != NULL ? words : process_words(fact);
}

bool node_fact_is_listed(const struct node_fact *fact)
{
    g_autofree char *words = node_fact_words(fact);

    return words != NULL;
}
