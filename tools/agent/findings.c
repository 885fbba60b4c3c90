/* What the tester can find, and how it says so. quorate-test-agent(8) lists the ids. */
#include "config.h"
#include "tools/agent/tester.h"

#include <string.h>

#include "lib/common/must_hold.h"
#include "lib/common/printable.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "lib/common/config/op_result.h"

#define RUNS "An agent is an executable file."
#define UNDESCRIBED                                                                                          \
    "It could not tell which parameters are secret or can be reloaded. pcs may refuse the agent."
#define TOOLS_MIND "It would run the agent, but the tools that configure it may refuse."
#define STOPS "stop returns 0 only when the service has ended completely."
#define STARTS "start returns 0 only when the service is ready."
#define RUNS_TWICE "It would start the service on another node while it is still active here."
#define REPORTS                                                                                              \
    "monitor returns 0 for a service that runs, 7 for one that is stopped, and 8 for a promoted one."

enum severity { ERROR, WARNING, NOTE };

static const char *const severities[] = {[ERROR] = "error", [WARNING] = "warning", [NOTE] = "note"};

static const struct kind {
    const char *id;
    enum severity severity; /* a flaw has its own, and its own summary */
    const char *summary, *ocf;
    const char *effect; /* NULL: the scheduler is asked */
} kinds[] = {
    {"file", ERROR, NULL, RUNS, NULL},
    {"mode", ERROR, NULL, RUNS, NULL},
    {"line-ends", ERROR, NULL, RUNS, NULL},
    {"interpreter", ERROR, NULL, RUNS, NULL},
    {"byte-order-mark", ERROR, NULL, RUNS, "It would run the file with /bin/sh, whatever its language."},
    {"syntax", ERROR, NULL, RUNS,
     "Each action that gets that far would fail. If stop does, the node is fenced."},
    {"private-file", NOTE, NULL, "meta-data works for every user.",
     "The controller asks for the metadata as hacluster, and may get none."},
    {"metadata-missing", ERROR, NULL, "meta-data prints XML and returns 0, without any parameter.",
     UNDESCRIBED},
    {"metadata-no-xml", ERROR, NULL,
     "meta-data prints XML and nothing else. In its text, & is written &amp; and < is &lt;.", UNDESCRIBED},
    {"metadata-invalid", ERROR, NULL, "The metadata follows the standard's schema.", TOOLS_MIND},
    {"ocf-version", ERROR, NULL,
     "<version> is that of the standard, 1.0 or 1.1. The agent's own is an attribute of <resource-agent>.",
     "It would guess by which rules to reload the resource. pcs refuses a version that it does not know."},
    {"action-undeclared", ERROR, NULL,
     "start, stop, monitor and meta-data are declared. Promotion and migration need both their actions.",
     "The tools would configure no timeout for that action, and without a monitor no failure is noticed."},
    {"never-reloaded", NOTE, NULL, "A reload needs version 1.1, reload-agent and reloadable=\"1\".",
     "It would restart the service when a parameter changes."},

    {"timeout", ERROR, "An action does not return in time.",
     "An action ends within the timeout that the metadata advises.", NULL},
    {"start-foreground", ERROR, "start does not return.",
     "start returns when the service is ready, and leaves it running in the background.", NULL},
    {"too-slow", ERROR, "An action takes longer than the metadata advises.",
     "The advised timeout is enough for the action.",
     "With that timeout, it would take the action for failed."},
    {"slow", NOTE, "An action takes more than half of the advised timeout.",
     "The advised timeout is enough for the action.", "On a busy node, it may take the action for failed."},
    {"unknown-action", NOTE, "An action that the agent does not know gets another code than 3.",
     "3 is the code for an action that is not implemented.",
     "It would misread the answer if such an action were configured."},
    {"needs-cluster", NOTE,
     "The agent asks the cluster, which was made up. Repeat the test on a node with --live.",
     "An agent may use the cluster's commands.", "The errors above may not occur there."},
    {"validate-fails", ERROR, "validate-all rejects the parameters. Are those given with -o right?",
     "validate-all returns 0 for parameters with which the service can run.",
     "It does not call validate-all, but the tools do, and the start is likely to fail as well."},
    {"probe-fails", ERROR, "A probe fails, so the test cannot know that the service is stopped.",
     "monitor returns 7 for a service that is stopped, also before its first start.", NULL},
    {"probe-without-program", ERROR, "A probe fails on a node that lacks the service's program.",
     "Every node is probed. Where the service is not installed, monitor returns 7 or 5.", NULL},
    {"start-fails", ERROR, "start fails.", "start returns 0 when the service runs.", NULL},
    {"start-early", ERROR, "start returns before the service is ready.", STARTS, NULL},
    {"start-starts-nothing", ERROR, "start succeeds, but no process runs, and monitor finds no service.",
     STARTS, NULL},
    {"monitor-misses-service", ERROR, "monitor does not find the service that start has started.", REPORTS,
     NULL},
    {"monitor-unsteady", ERROR, "monitor changes its answer although nothing was done.", REPORTS, NULL},
    {"probe-misses-service", ERROR, "A probe does not find the service that runs.", REPORTS, RUNS_TWICE},
    {"deep-monitor", NOTE, "A monitor with a declared check level fails.",
     "A monitor of each declared depth succeeds for a sound service.", NULL},
    {"start-twice", ERROR, "start fails if the service runs already.",
     "start succeeds if the service runs already.", NULL},
    {"second-copy", ERROR, "start starts a second copy if the service runs already.",
     "start does nothing if the service runs already.",
     "It repeats a start whose result was lost. A later stop would then leave a copy running."},
    {"keeps-pipes", ERROR, "The service keeps the agent's output open. Redirect it to a file or /dev/null.",
     "start leaves the service running by itself.",
     "It closes those pipes when start returns, so the service gets SIGPIPE when it next prints."},
    {"stop-fails", ERROR, "stop fails.", "stop returns 0 when the service has ended.", NULL},
    {"stop-twice", ERROR, "stop fails if the service is stopped already.",
     "stop returns 0, and not 7, if the service is stopped already.", NULL},
    {"stop-early", ERROR, "stop returns before the service has ended.", STOPS, RUNS_TWICE},
    {"stop-stops-nothing", ERROR, "stop succeeds, but the service still runs.", STOPS, RUNS_TWICE},
    {"survivor", ERROR, "A process of the service outlives the stop.", STOPS, RUNS_TWICE},
    {"monitor-after-stop", ERROR, "monitor does not report a stopped service as stopped.", REPORTS, NULL},
    {"monitor-misses-death", ERROR, "monitor does not notice that the service was killed.",
     "monitor returns 0 only if the service works.",
     "It would show the service as running, and never recover it."},
    {"stop-after-death", ERROR, "stop fails after the service was killed.",
     "stop also cleans up after a service that has failed, and returns 0.", NULL},
    {"start-after-death", ERROR, "The service does not start again after it was killed and stopped.",
     "start works after a stop, whatever came before.", NULL},
    {"stop-leaves-hung", ERROR, "stop succeeds while a hung service is still there.", STOPS, RUNS_TWICE},
    {"stop-fails-hung", WARNING,
     "stop does not end a hung service. Send KILL before the timeout, unless fencing is what you want.",
     "stop also ends a service that has failed, and returns 0.", NULL},
    {"stop-leaves-helper", NOTE, "stop kills a hung service, and relies on another process to end by itself.",
     STOPS, "If that process hangs too, it would be left here while the service starts on another node."},
    {"start-promotes", ERROR, "The service is promoted after its start.",
     "start leaves a promotable service unpromoted.", NULL},
    {"no-score", NOTE, "The agent has set no promotion score (crm_attribute --promotion).",
     "The standard leaves it to the cluster which instance is promoted.",
     "It would promote no instance, unless a constraint gives a score."},
    {"promote-fails", ERROR, "promote fails.", "promote returns 0 when the service is promoted.", NULL},
    {"promote-twice", ERROR, "promote fails if the service is promoted already.",
     "promote succeeds if the service is promoted already.", NULL},
    {"monitor-promoted", ERROR, "monitor does not report a promoted service as promoted.", REPORTS, NULL},
    {"demote-fails", ERROR, "demote fails.", "demote returns 0 when the service runs unpromoted.", NULL},
    {"demote-twice", ERROR, "demote fails if the service is unpromoted already.",
     "demote succeeds if the service is unpromoted already.", NULL},
    {"monitor-demoted", ERROR, "After demote, monitor does not report an unpromoted service.", REPORTS, NULL},
    {"notify-fails", ERROR, "notify fails.", "notify does not fail.",
     "It ignores the result, so that what notify should have done is missed silently."},
    {"reload-fails", ERROR, "A reload fails, or ends the service.",
     "A declared reload returns 0, and the service keeps running.",
     "A change of a parameter would count as a failure of the service."},
};

static const struct kind *kind_of(const char *id)
{
    size_t i = 0;

    while (i < G_N_ELEMENTS(kinds) && !same_text(kinds[i].id, id)) {
        i++;
    }
    must_hold(i < G_N_ELEMENTS(kinds), "each finding has a kind");
    return &kinds[i];
}

static const char *name_of(const struct call *c)
{
    return task_word(c->action, c->interval_ms);
}

static char *result_text(const struct call *c)
{
    const svc_result_t *result = &c->result;

    if (result->status != EXEC_DONE) {
        return g_strdup(text_or(result->reason, exec_status_str(result->status)));
    }
    return g_strdup_printf("%d (%s)%s%s", result->rc, ocf_exit_str(result->rc),
                           result->reason != NULL ? ": " : "", text_or(result->reason, ""));
}

static void print_lines(struct test *t, const char *text)
{
    g_autofree char *shown = printable(text_or(text, ""), "\t\n");
    g_auto(GStrv) lines = g_strsplit(g_strchomp(shown), "\n", -1);

    for (char **line = lines; *line != NULL; line++) {
        fprintf(t->out->dest, "              | %s\n", *line);
    }
}

static void add_text(output_t *out, const char *name, const char *text)
{
    if (text != NULL) {
        xmlNodeAddContent(out_xml(out, name, NULL), (const xmlChar *)text);
    }
}

static void add_call(output_t *out, const struct call *c)
{
    xmlNode *xml = out_xml_push(out, "call", "action", c->action, "when", c->when, "exit-reason",
                                c->result.reason, NULL);

    xml_set_int(xml, "interval-ms", c->interval_ms);
    xml_set_int(xml, "rc-code", c->result.rc);
    xml_set_int(xml, "op-status", c->result.status);
    xml_set_int(xml, "time-ms", c->took_ms);
    xml_set_int(xml, "timeout-ms", c->limit_ms);
    add_text(out, "output", c->result.words);
    out_xml_pop(out);
}

void report_call(struct test *t, const struct call *c)
{
    if (t->out->kind == OUTPUT_XML) {
        add_call(t->out, c);
    } else if (t->verbose) {
        g_autofree char *result = result_text(c);

        fprintf(t->out->dest, "%s, %s: %s, in %.1f s\n", name_of(c), c->when, result, c->took_ms / 1000.0);
        if (g_getenv("OCF_TRACE_RA") != NULL) {
            print_lines(t, c->result.err);
        } else if (!same_text(c->action, "meta-data")) {
            print_lines(t, c->result.words);
        }
        fflush(t->out->dest);
    }
}

static void print_call(struct test *t, const struct call *c)
{
    g_autofree char *result = result_text(c);

    fprintf(t->out->dest, "    Called:   %s, %s\n    Returned: %s\n", name_of(c), c->when, result);
    print_lines(t, c->result.words);
}

struct finding {
    const struct kind *kind;
    enum severity severity;
    const char *summary, *detail;
    const struct call *call;
    const char *weight; /* of a flaw for which the cluster's tools look, or NULL */
    const char *effect; /* in place of that of its kind, or NULL */
};

static void print_finding(struct test *t, const struct finding *f, const char *effect)
{
    FILE *to = t->out->dest;

    fprintf(to, "\n%s [%s]: %s\n", severities[f->severity], f->kind->id, f->summary);
    if (f->call != NULL && f->call->after != NULL) {
        print_call(t, f->call->after);
    }
    if (f->call != NULL) {
        print_call(t, f->call);
    }
    if (f->detail != NULL) {
        fprintf(to, "    Seen:     %s\n", f->detail);
    }
    fprintf(to, "    OCF 1.1:  %s\n    Cluster:  %s\n", f->kind->ocf, effect);
    fflush(to);
}

static void add_finding(output_t *out, const struct finding *f, const char *effect)
{
    out_xml_push(out, "finding", "id", f->kind->id, "severity", severities[f->severity], "weight", f->weight,
                 NULL);
    add_text(out, "summary", f->summary);
    if (f->call != NULL && f->call->after != NULL) {
        add_call(out, f->call->after);
    }
    if (f->call != NULL) {
        add_call(out, f->call);
    }
    add_text(out, "seen", f->detail);
    add_text(out, "ocf", f->kind->ocf);
    add_text(out, "cluster", effect);
    out_xml_pop(out);
}

static void say(struct test *t, const struct finding *f)
{
    const char *known = text_or(f->effect, f->kind->effect);
    g_autofree char *effect = known != NULL ? g_strdup(known) : cluster_reaction(f->call);

    t->errors += f->severity == ERROR;
    t->warnings += f->severity == WARNING;
    t->notes += f->severity == NOTE;
    if (t->out->kind == OUTPUT_XML) {
        add_finding(t->out, f, effect);
    } else if (f->severity == ERROR || !t->out->quiet) {
        print_finding(t, f, effect);
    }
}

void report(struct test *t, const char *id, const struct call *c, const char *detail)
{
    const struct kind *kind = kind_of(id);

    if (!t->interrupted && g_hash_table_add(t->reported, (char *)kind->id)) {
        say(t, &(struct finding){kind, kind->severity, kind->summary, detail, c, NULL, NULL});
    }
}

void report_flaws(struct test *t, const GPtrArray *flaws, const struct call *c)
{
    for (guint i = 0; i < flaws->len && !t->interrupted; i++) {
        const struct agent_flaw *flaw = g_ptr_array_index(flaws, i);
        g_autofree char *summary = g_strdup_printf("%s.", flaw->text);
        const char *weight = flaw->weight == FLAW_FATAL     ? "fatal"
                             : flaw->weight == FLAW_HARMFUL ? "harmful"
                                                            : NULL;
        const struct kind *kind = kind_of(flaw->id);
        g_autofree char *effect = kind->effect == NULL ? cluster_reaction_to_file(c) : NULL;

        summary[0] = g_ascii_toupper(summary[0]);
        say(t, &(struct finding){kind, flaw->weight == FLAW_ADVISABLE ? NOTE : ERROR, summary, NULL,
                                 same_text(flaw->id, "metadata-missing") ? c : NULL, weight, effect});
    }
}

void report_unchecked(struct test *t, const char *what, const char *why)
{
    if (t->interrupted) {
        return;
    }
    t->unchecked++;
    out_xml(t->out, "not-checked", "what", what, "why", why, NULL);
    out_info(t->out, "\nnot checked: %s, because %s.", what, why);
}
