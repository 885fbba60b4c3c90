/* The words and the XML of a trouble (trouble.h). Pure. */
#include "config.h"
#include "tools/incidents/trouble.h"

#include "lib/common/config/agent_output.h"
#include "lib/common/shell_words.h"
#include "lib/common/text.h"

/* The attributes "kind", "fact" (or NULL) and "text" (to g_free()). */
struct wording {
    const char *kind, *fact;
    char *text;
};

G_GNUC_PRINTF(3, 4) static struct wording say(const char *kind, const char *fact, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    char *text = g_strdup_vprintf(format, arguments);

    va_end(arguments);
    return (struct wording){kind, fact, text};
}

static const char *task_of(const struct trouble *t)
{
    return same_text(t->event->operation.task, "asyncmon") ? "external check"
                                                           : or_unknown(t->event->operation.task);
}

static void append_requester(GString *text, const struct fencing_event *f)
{
    if (f->client != NULL) {
        g_string_append_printf(text, "; requested by %.*s on %s%s", (int)strcspn(f->client, "."), f->client,
                               or_unknown(f->origin),
                               g_str_has_prefix(f->client, "stonith-api.") ? " (the interface that DLM uses)"
                                                                           : "");
    } else if (f->why != NULL) {
        g_string_append_printf(text, "; %s %s", f->failed ? "requested because" : "reason:", f->why);
    }
}

/* The fencer has no time for the reset itself. If the target was in the ring, the result reaches the other
 * nodes only with the next ring. times: those of the request and the result, or empty. */
static struct wording say_fencing(const struct trouble *t, const char *times)
{
    const struct fencing_event *f = &t->event->fencing;
    g_autoptr(GString) text = g_string_new(f->unfencing ? "unfenced" : "fenced");

    if (!f->unfencing && f->action != NULL) {
        g_string_append_printf(text, " (%s)", f->action);
    }
    if (!f->failed && f->watchdog) {
        g_string_append(text, " by its own watchdog (sbd)");
    } else if (!f->failed && f->by != NULL) {
        g_string_append_printf(text, " by %s", f->by);
    }
    g_string_append_printf(text, "%s%s%s", times, f->passed_over != NULL ? ", after " : "",
                           text_or(f->passed_over, ""));
    if (f->exit_reason != NULL) {
        g_string_append_printf(text, ": %s", f->exit_reason);
    }
    for (const GSList *i = t->requests; i != NULL; i = i->next) {
        append_requester(text, &((const struct event *)i->data)->fencing);
    }
    return say(f->failed ? "fencing-failed" : "fenced", NULL, "%s %s %s", t->node,
               f->failed ? "could not be" : "was", text->str);
}

static struct wording say_fact(const struct node_fact *fact, const char *node, const char *at)
{
    g_autofree char *words = node_fact_words(fact);

    return say("own", node_fact_name(fact->kind), "%s%s: %s", node, at, words);
}

static struct wording say_no_quorum(const struct event *event)
{
    g_auto(GStrv) members = g_strsplit(text_or(event->members, event->witness), " ", -1);
    g_autofree char *names = names_text(&(GPtrArray){(gpointer *)members, g_strv_length(members)});

    return say("no-quorum", NULL, "the partition of %s lost quorum", names);
}

#define FOUND "a probe found %s already running on %s: "

static struct wording say_hint(const struct trouble *t, const char *node)
{
    g_autofree char *unit = NULL;

    switch (t->kind) {
    case HINT_FOUND:
        unit = t->event->unit != NULL ? shell_word(t->event->unit) : NULL;
        return unit != NULL
                   ? say("hint", "found",
                         FOUND "run \"systemctl is-enabled %s\" there, to see whether it starts at boot",
                         t->resource, node, unit)
                   : say("hint", "found", FOUND "check whether something outside the cluster starts it there",
                         t->resource, node);
    case HINT_ON_FAIL:
        return say("hint", "on-fail", "the %s of %s has %s %s", t->event->on_fail.task, t->resource,
                   t->event->on_fail.fences
                       ? "on-fail=fence, so its failure called for the fencing of"
                       : "on-fail=block, so the cluster did not recover it from its failure on",
                   node);
    case HINT_RACE:
        return say("hint", "fence-race",
                   "%s lost a fence race against %s, and no delay was set; pcmk_delay_base or "
                   "priority-fencing-delay chooses the winner",
                   node, t->fact.text);
    case HINT_UNRECORDED:
        return say("hint", "unrecorded",
                   "the record of %s ends well before its loss, so it shows no cause; check whether "
                   "its disk hung or was read-only",
                   node);
    case HINT_UNNOTICED:
        return say("hint", "unnoticed",
                   "%s may have been down in the gap before %s %s was noticed, since its other "
                   "instances had only just started",
                   t->resource, t->event->kind == EVENT_FAILED ? "its failure on" : "the loss of", node);
    case HINT_REMOTE:
        return say("hint", NULL,
                   "%s is a remote node, of which the cluster sees only the connection: run "
                   "\"journalctl -u pacemaker_remote\" there",
                   node);
    case HINT_AWAITED:
        return say("hint", NULL, "what %s saw itself will be listed here when it is back", node);
    case HINT_HALTED:
        return say(
            "hint", "halted",
            "%s recorded no fault of its network or daemons, as when a machine halts or is "
            "reset at once, or its disk fails; see the logs of its %skernel, and hardware or hypervisor",
            node, t->fact.sbd ? "sbd, " : "");
    case HINT_UNREACHED:
        return say("hint", "unreached",
                   "%s saw its ring fail while its interface was up; if the other nodes "
                   "were running, check the network and firewalls between them",
                   node);
    default: return (struct wording){0};
    }
}

/* at: " at TIME" for the trouble's time. more: the same for fact.alive, or the times of a fencing. */
static struct wording wording_of(const struct trouble *t, const char *at, const char *more)
{
    const char *node = text_or(t->node, "this node"), *fact = node_fact_name(t->fact.kind);

    switch (t->kind) {
    case TROUBLE_FAILED:
        return say("failed", NULL, "%s of %s on %s failed (%s)%s%s", task_of(t), t->resource, node,
                   text_or(t->event->operation.result, "unknown"),
                   t->event->operation.exit_reason != NULL ? ": " : "",
                   text_or(t->event->operation.exit_reason, ""));
    case TROUBLE_MULTIPLE:
        return say("multiple", NULL, "%s was active on several nodes, by its latest results on %s",
                   t->resource, t->event->nodes);
    case TROUBLE_LOST: return say("lost", NULL, "%s was lost%s", node, t->incomplete ? " or fenced" : "");
    case TROUBLE_OFFLINE: return say("offline", NULL, "%s went offline during its fencing", node);
    case TROUBLE_RETURNED:
        return say("offline", NULL, "%s had returned, but counted as down again when its fencing ended",
                   node);
    case TROUBLE_LOCKS:
        return say("locks", NULL, "%s ran DLM, whose users wait until a lost node is fenced", node);
    case TROUBLE_LEFT: return say("left", NULL, "%s left the cluster", node);
    case TROUBLE_JOINED: return say("joined", NULL, "%s joined the cluster", node);
    case TROUBLE_NO_QUORUM: return say_no_quorum(t->event);
    case TROUBLE_DOWN:
    case TROUBLE_UP:
        return say(t->kind == TROUBLE_UP ? "up" : "down", NULL, "%s %s%s on %s", t->resource,
                   t->kind == TROUBLE_UP ? "counted as " : "no longer counted as ",
                   t->event->operation.role == PROMOTED ? "promoted" : "running", node);
    case TROUBLE_FENCING: return say_fencing(t, more);
    case SEEN_SHUTDOWN:
        return say("seen", "shutdown", "%s had asked to shut down%s, and had not finished", node, at);
    case SEEN_LINK_DOWN: return say("seen", fact, "link %lld to %s went down%s", t->fact.number, node, at);
    case SEEN_MEMBER:
        return say("seen", "member", "%s was still in the ring when its fencing was requested%s", node, at);
    case SEEN_LEAVE:
        return say("seen", "peer-left", "corosync on %s was shut down: it sent its leave message%s", node,
                   at);
    case SEEN_SILENCE:
        return say("seen", "peer-silent",
                   "%s dropped out of the ring%s without a leave message; from outside, a network fault "
                   "looks the same as a node that has halted",
                   node, at);
    case OWN_FACT: return say_fact(&t->fact, node, at);
    case OWN_BOOT: return say("own", fact, "%s%s: the machine booted", node, at);
    case OWN_SUDDEN_BOOT:
        return say("own", fact, "%s%s: the machine booted; it had recorded no shutdown, and last recorded%s",
                   node, at, more);
    case OWN_FENCED_ALIVE:
        return say("own", fact, "%s%s: Pacemaker stopped because it learned of its own fencing", node, at);
    case OWN_UNWRITTEN:
        return say("own", "unwritten",
                   "%s%s: it could not write to its disk, so some of what it saw until then is missing", node,
                   at);
    default: return say_hint(t, node);
    }
}

char *at_words(time_text_fn time_text, long long at, long long entry_at)
{
    char text[48], of_entry[48];
    size_t date = strcspn(time_text(at, text), " ") + 1;

    return g_strconcat(" at ", strncmp(text, time_text(entry_at, of_entry), date) == 0 ? text + date : text,
                       NULL);
}

/* For wording_of(). To g_free(). */
static char *more_times(const struct trouble *t, time_text_fn time_text, long long entry_at, const char *at)
{
    if (t->kind != TROUBLE_FENCING) {
        return at_words(time_text, t->fact.alive, entry_at);
    }
    g_autofree char *asked = at_words(time_text, t->asked, entry_at);
    bool is_slow = trouble_is_fenced(t) && is_slow_fencing(t->asked, t->at);

    return is_slow ? g_strdup_printf(" between%s and%s", asked + strlen(" at"), at + strlen(" at"))
                   : g_strdup("");
}

void trouble_report(xmlNode *entry, const struct trouble *t, time_text_fn time_text, long long entry_at)
{
    g_autofree char *at = at_words(time_text, t->at, entry_at),
                    *more = more_times(t, time_text, entry_at, at);
    struct wording wording = wording_of(t, at, more), brief = wording_of(t, "", more);
    xmlNode *xml = xml_add(entry, "trouble");

    xml_set(xml, "kind", wording.kind);
    xml_set_int(xml, "at", t->at);
    xml_set(xml, "node", t->node);
    xml_set(xml, "resource", t->resource);
    xml_set(xml, "text", wording.text);
    xml_set(xml, "brief", same_text(brief.text, wording.text) ? NULL : brief.text);
    xml_set_int(xml, "count", t->count);
    set_if_positive(xml, "last", t->count > 1 ? t->last : 0);
    xml_set(xml, "fact", wording.fact);
    set_if_positive(xml, "asked", t->asked);
    set_if_positive(xml, "recorded-until", t->kind == OWN_SUDDEN_BOOT ? t->fact.alive : 0);
    set_if_positive(xml, "shutdown", t->shutdown);
    set_if_true(xml, "incomplete", t->incomplete);
    set_if_true(xml, "remote", t->remote);
    set_if_true(xml, "unfencing", t->kind == TROUBLE_FENCING && t->event->fencing.unfencing);
    if (trouble_is_fenced(t)) {
        g_autofree char *cause = say_fencing(t, "").text;

        xml_set(xml, "cause", cause);
    } else if (trouble_is_self_fencing(t)) {
        xml_setf(xml, "cause", "%s requested its own fencing; reason: %s", text_or(t->node, "this node"),
                 or_unknown(t->fact.text));
    } else if (t->kind == TROUBLE_FAILED) {
        g_autofree char *output = output_unescape(t->event->operation.output, OUTPUT_LINE_MAX);

        xml_set(xml, "output", output);
        if (t->count == 1 && !same_text(t->event->operation.task, "monitor")) { /* whose time is its end */
            xml_set_int(xml, "end", t->at + t->event->took_ms / 1000);
        }
    }
    g_free(wording.text);
    g_free(brief.text);
}

/* ---- for a heading ---- */

/* Of one second, a fault comes before the fencing or the loss of quorum that it causes. 0: it is no cause. */
static int weight_of(const struct trouble *t)
{
    switch (t->kind) {
    case TROUBLE_FAILED:
    case TROUBLE_MULTIPLE:
    case TROUBLE_LOST: return 3;
    case TROUBLE_FENCING: return t->event->fencing.unfencing && !t->event->fencing.failed ? 0 : 2;
    case TROUBLE_NO_QUORUM:
    case OWN_SUDDEN_BOOT: return 1;
    case OWN_FACT:
        return trouble_is_self_fencing(t)                               ? 2
               : node_fact_is_fault(&t->fact) || trouble_is_flapping(t) ? 4
                                                                        : 0;
    default: return 0;
    }
}

static long long begin_of(const struct trouble *t)
{
    return t->kind == TROUBLE_FENCING ? MIN(earliest(t->asked, t->at) + 1, t->at) : t->at;
}

static char *cause_text(const struct trouble *t)
{
    const char *node = text_or(t->node, "this node");

    if (trouble_is_flapping(t)) {
        return g_strdup_printf("link %lld from %s to %s went down %u times", t->fact.number, node,
                               or_unknown(t->fact.peer), t->count);
    }
    if (trouble_is_self_fencing(t)) {
        return g_strdup_printf("%s requested its own fencing", node);
    }
    switch (t->kind) {
    case TROUBLE_FAILED: return g_strdup_printf("%s of %s on %s failed", task_of(t), t->resource, node);
    case TROUBLE_MULTIPLE: return g_strdup_printf("%s was active on several nodes", t->resource);
    case TROUBLE_FENCING:
        if (!t->event->fencing.failed) {
            return g_strdup_printf("%s was fenced", node);
        }
        return g_strdup_printf("the %sfencing of %s failed", t->event->fencing.unfencing ? "un" : "", node);
    case OWN_SUDDEN_BOOT: return g_strdup_printf("%s booted without a shutdown", node);
    default: return wording_of(t, "", "").text;
    }
}

/* How well it says what became of its node; 0: not at all. */
static int rank_of_fate(const struct trouble *t)
{
    if (trouble_is_fenced(t)) {
        return 4;
    }
    if (t->kind == TROUBLE_FENCING) {
        return trouble_is_departure(t) ? 2 : 0;
    }
    return trouble_is_self_fencing(t) ? 3 : t->kind == TROUBLE_LOST;
}

static bool follows_loss(const GPtrArray *troubles, const struct trouble *fate)
{
    for (unsigned i = 0; fate->kind == TROUBLE_FENCING && i < troubles->len; i++) {
        const struct trouble *t = troubles->pdata[i];

        if (t->kind == TROUBLE_LOST && !t->incomplete && same_name(t->node, fate->node) &&
            t->at <= fate->at) {
            return true;
        }
    }
    return false;
}

static bool has_name(GPtrArray *names, const char *name)
{
    return g_ptr_array_find_with_equal_func(names, text_or(name, ""), g_str_equal, NULL);
}

/* The nodes of which the same can be said. */
static GPtrArray *nodes_with_fate(const GPtrArray *troubles, const struct trouble *fate)
{
    GPtrArray *nodes = g_ptr_array_new();

    for (unsigned i = 0; i < troubles->len; i++) {
        const struct trouble *t = troubles->pdata[i];

        if (rank_of_fate(t) == rank_of_fate(fate) && t->node != NULL && t->incomplete == fate->incomplete &&
            !has_name(nodes, t->node) && follows_loss(troubles, t) == follows_loss(troubles, fate)) {
            g_ptr_array_add(nodes, (gpointer)t->node);
        }
    }
    return nodes;
}

static char *fate_text(const GPtrArray *troubles, const struct trouble *fate, const GPtrArray *nodes)
{
    g_autofree char *names = names_text(nodes);

    if (follows_loss(troubles, fate)) {
        return g_strdup_printf("%s %s lost and %sfenced", names, nodes->len > 1 ? "were" : "was",
                               trouble_is_fenced(fate) ? "" : "could not be ");
    }
    if (nodes->len > 1 && fate->kind == TROUBLE_LOST) {
        return g_strdup_printf("%s were lost%s", names, fate->incomplete ? " or fenced" : "");
    }
    if (nodes->len > 1 && fate->kind == TROUBLE_FENCING) {
        return g_strdup_printf("%s %s fenced", names, trouble_is_fenced(fate) ? "were" : "could not be");
    }
    return cause_text(fate);
}

/* Takes of_lead. is_of_one: that names only the node of lead. */
static char *joined_causes(char *of_lead, bool is_of_one, const struct trouble *lead,
                           const struct trouble *other)
{
    if (other == NULL) {
        return of_lead;
    }
    bool is_its_own = same_name(other->node, lead->node);
    bool led_to_it = is_of_one && rank_of_fate(lead) > 0 && !lead->by_client && other->at <= begin_of(lead) &&
                     (is_its_own || same_name(other->fact.peer, lead->node));
    bool is_own_fact = led_to_it && other->kind == OWN_FACT && is_its_own && !trouble_is_flapping(other);
    g_autofree char *of_other = is_own_fact ? node_fact_words(&other->fact) : cause_text(other);
    char *text = g_strconcat(of_lead, led_to_it ? " after " : ", and ", of_other, NULL);

    g_free(of_lead);
    return text;
}

/* What became of a node that is not among those; or NULL. */
static const struct trouble *further_fate(const GPtrArray *troubles, GPtrArray *nodes)
{
    for (unsigned i = 0; i < troubles->len; i++) {
        const struct trouble *t = troubles->pdata[i];

        if (rank_of_fate(t) > 0 && t->node != NULL && !has_name(nodes, t->node)) {
            return t;
        }
    }
    return NULL;
}

/* Of several failures, it is a stop that calls for a fencing. */
static const struct trouble *failure_before(const GPtrArray *troubles, const struct trouble *fate,
                                            const struct trouble *first)
{
    for (unsigned i = 0; i < troubles->len; i++) {
        const struct trouble *t = troubles->pdata[i];
        bool is_stop = t->kind == TROUBLE_FAILED && same_text(task_of(t), "stop");

        if (is_stop && same_name(t->node, fate->node) && t->at <= begin_of(fate)) {
            return t;
        }
    }
    return first;
}

char *trouble_causes(const GPtrArray *troubles, const char *resource)
{
    const struct trouble *fate = NULL, *first = NULL, *own = NULL;

    for (unsigned i = 0; i < troubles->len; i++) {
        const struct trouble *t = troubles->pdata[i];
        bool precedes = first == NULL || begin_of(t) < begin_of(first) ||
                        (begin_of(t) == begin_of(first) && weight_of(t) > weight_of(first));

        fate = rank_of_fate(t) > (fate != NULL ? rank_of_fate(fate) : 0) ? t : fate;
        first = weight_of(t) > 0 && precedes ? t : first;
        own = own == NULL && t->kind == TROUBLE_FAILED && same_text(t->resource, resource) ? t : own;
    }
    if (first == NULL) {
        return NULL;
    }
    if (fate == NULL) {
        return joined_causes(cause_text(first), true, first,
                             same_text(first->resource, resource) ? NULL : own);
    }
    if (first->kind == TROUBLE_FAILED) {
        first = failure_before(troubles, fate, first);
    }
    g_autoptr(GPtrArray) nodes = nodes_with_fate(troubles, fate);
    const struct trouble *further = further_fate(troubles, nodes), *other = first;

    if (weight_of(first) == 1 || first == fate || (rank_of_fate(first) > 0 && has_name(nodes, first->node))) {
        other = further != NULL ? further : own; /* the first says no more */
    }
    return joined_causes(fate_text(troubles, fate, nodes), nodes->len <= 1, fate, other);
}
