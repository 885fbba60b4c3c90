/* What a cluster would do about a result: the scheduler is asked, on a cluster of two nodes that is made
 * up. */
#include "config.h"
#include "tools/agent/tester.h"

#include <string.h>

#include "lib/common/generation.h"
#include "lib/common/text.h"
#include "lib/common/transition_key.h"
#include "lib/common/xml/xml.h"
#include "pengine/simulate.h"

#define NODE_STATE(name)                                                                                     \
    "<node_state id='" name "' uname='" name                                                                 \
    "' in_ccm='true' crmd='online' join='member' expected='member'>"                                         \
    "<transient_attributes id='" name "'><instance_attributes id='status-" name "'>"                         \
    "<nvpair id='score-" name "' name='master-r' value='10'/></instance_attributes></transient_attributes>"  \
    "<lrm id='" name "'><lrm_resources><lrm_resource id='r' class='ocf' provider='any' type='any'/>"         \
    "</lrm_resources></lrm></node_state>"

static const char cluster[] =
    "<cib crm_feature_set='" CRM_FEATURE_SET "' have-quorum='1' dc-uuid='other'><configuration><crm_config/>"
    "<nodes><node id='here' uname='here'/><node id='other' uname='other'/></nodes>"
    "<resources><primitive id='power' class='stonith' type='any'/>%s"
    "<primitive id='r' class='ocf' provider='any' type='any'/>%s</resources>"
    "<constraints><rsc_location id='l' rsc='%s' node='here' score='100'/></constraints></configuration>"
    "<status>" NODE_STATE("here") NODE_STATE("other") "</status></cib>";
static const char promotable[] =
    "<clone id='all'><meta_attributes id='m'><nvpair id='p' name='promotable' value='true'/>"
    "<nvpair id='n' name='clone-max' value='1'/></meta_attributes>";

static xmlNode *state_of(xmlNode *cib, const char *node)
{
    return xml_find(xml_first(cib, "status"), "node_state", "id", node);
}

static void record(xmlNode *state, const struct call *c, int expected)
{
    xmlNode *history = xml_first(xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource");
    int number = (int)xmlChildElementCount(history) + 1;
    xmlNode *op = xml_add(history, "lrm_rsc_op");
    g_autofree char *id = g_strdup_printf("r_%s_%u", c->action, c->interval_ms);
    g_autofree char *key = transition_key_text(number, number, expected, TRANSITION_NO_UUID);

    xml_set(op, "id", id);
    xml_set(op, "operation", c->action);
    xml_set(op, "transition-key", key);
    xml_set_int(op, "interval", c->interval_ms);
    xml_set_int(op, "call-id", number);
    xml_set_int(op, "rc-code", c->result.rc);
    xml_set_int(op, "op-status", c->result.status);
}

static void record_success(xmlNode *state, const char *action, int rc)
{
    record(state, &(struct call){.action = action, .result = {.rc = rc, .status = EXEC_DONE}}, rc);
}

static void record_failure(xmlNode *state, const struct call *c)
{
    int running = same_text(c->action, "monitor") && c->before == IS_PROMOTED ? OCF_RUNNING_PROMOTED : OCF_OK;

    record(state, c, is_probe(task_named(c->action), c->interval_ms) ? OCF_NOT_RUNNING : running);
    if (same_text(c->action, "start")) { /* as start-failure-is-fatal has the DC do */
        xmlNode *pair =
            xml_add(xml_first(xml_first(state, "transient_attributes"), "instance_attributes"), "nvpair");

        xml_set(pair, "id", "count");
        xml_set(pair, "name", "fail-count-r#start_0");
        xml_set(pair, "value", "INFINITY");
    }
}

static xmlNode *cluster_after(const struct call *c)
{
    const struct call *first = c->after != NULL ? c->after : c;
    g_autofree char *text = g_strdup_printf(cluster, c->promotable ? promotable : "",
                                            c->promotable ? "</clone>" : "", c->promotable ? "all" : "r");
    xmlNode *cib = xml_parse(text, NULL), *here = state_of(cib, "here");

    record_success(state_of(cib, "other"), "monitor", OCF_NOT_RUNNING);
    if (!is_probe(task_named(first->action), first->interval_ms) && !same_text(first->action, "start")) {
        record_success(here, "start", OCF_OK);
    }
    if (first->before == IS_PROMOTED && !same_text(first->action, "promote")) {
        record_success(here, "promote", OCF_OK);
    }
    record_failure(here, first);
    if (c != first) {
        record_failure(here, c);
    }
    return cib;
}

struct outcome {
    GPtrArray *steps;
    bool fences, stops, starts, moves;
};

static void on_event(void *arg, const struct pe_event *event)
{
    struct outcome *o = arg;
    bool is_here = same_text(event->node, "here");

    o->fences = o->fences || event->kind == PE_EVENT_FENCING;
    if (event->kind != PE_EVENT_RESOURCE || event->rsc[0] != 'r') {
        return;
    }
    if (same_text(event->task, "start")) {
        o->starts = true;
        o->moves = !is_here;
        g_ptr_array_add(o->steps, g_strdup(is_here ? "started here" : "started on another node"));
    } else if (same_text(event->task, "stop")) {
        o->stops = true;
        g_ptr_array_add(o->steps, g_strdup("stopped"));
    } else if (same_text(event->task, "promote") || same_text(event->task, "demote")) {
        g_ptr_array_add(o->steps, g_strdup_printf("%sd", event->task));
    }
}

static char *sentence(const struct outcome *o)
{
    GString *text = g_string_new("The service would be ");

    if (o->fences || o->steps->len == 0) {
        g_string_assign(text, o->fences ? "This node would be fenced." : "It would do nothing about it.");
        return g_string_free(text, FALSE);
    }
    for (guint i = 0; i < o->steps->len; i++) {
        g_string_append_printf(text, "%s%s",
                               i == 0                  ? ""
                               : i + 1 < o->steps->len ? ", "
                                                       : " and ",
                               (const char *)g_ptr_array_index(o->steps, i));
    }
    if (o->moves || (o->stops && !o->starts)) {
        g_string_append_printf(text, ", and stay off %s node until a cleanup", o->moves ? "this" : "every");
    }
    return g_string_free(g_string_append_c(text, '.'), FALSE);
}

/* Its steps are the caller's. */
static struct outcome outcome_of(const struct call *c)
{
    XML_AUTO xmlNode *cib = cluster_after(c);
    struct outcome outcome = {.steps = g_ptr_array_new_with_free_func(g_free)};
    pe_sched *s = pe_schedule(&(struct pe_input){.cib = cib});

    (void)pe_simulate(&(struct pe_simulation){
        .graph = s->graph, .cib = cib, .model = s, .event = on_event, .arg = &outcome});
    pe_free(s);
    return outcome;
}

char *cluster_reaction(const struct call *c)
{
    struct outcome outcome = outcome_of(c);
    char *text = sentence(&outcome);

    g_ptr_array_unref(outcome.steps);
    return text;
}

static char *clause(const struct call *c)
{
    char *text = cluster_reaction(c);

    text[0] = g_ascii_tolower(text[0]);
    return text;
}

char *cluster_reaction_to_file(const struct call *any)
{
    if (returned(any, OCF_OK)) {
        return g_strdup("It would take the service for running, although nothing has started it.");
    }
    const struct call probe = {.action = "monitor", .result = any->result};
    struct call stop = {.action = "stop", .result = any->result};
    struct outcome probed = outcome_of(&probe);

    g_ptr_array_unref(probed.steps);
    if (probed.stops) {
        stop.after = &probe;
        g_autofree char *after_both = clause(&stop);

        return g_strdup_printf(
            "Its probe would fail, and then its stop. Even if the service never ran here, %s", after_both);
    }
    g_autofree char *after_probe = clause(&probe), *after_stop = clause(&stop);

    return g_strdup_printf("After a probe, even if the service runs here, %s After a stop, %s", after_probe,
                           after_stop);
}
