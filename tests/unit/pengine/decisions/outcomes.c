/* What a user sees of the scheduler: the status that crm_mon shows, scores, messages and the graph. */
#include "scenario.h"

#include <stdlib.h>
#include <string.h>

#include "analysis/reasons/reasons.h"
#include "pengine/inspect.h"
#include "pengine/summary.h"

struct run {
    const char *facts;
    xmlNode *cib;
    pe_sched *shown, *decided; /* each is made when it is needed */
    GString *seen;             /* the answer to the question at hand, as a list with commas */
};

#define see(run, format, ...) g_string_append_printf((run)->seen, format ", ", __VA_ARGS__)

static void see_if(struct run *run, bool condition, const char *word)
{
    if (condition) {
        see(run, "%s", word);
    }
}

static void log_message(void *log, enum pe_severity severity, const char *function, const char *text)
{
    g_string_append_printf(log, "%s | ", text);
}

static void log_summary(void *log, const struct pe_summary_line *line)
{
    g_string_append_printf(log, "%s %s due to %s | ", line->change,
                           line->rsc != NULL ? line->rsc->id : line->node,
                           line->reason != NULL ? line->reason : "nothing");
}

static pe_sched *unpacked(xmlNode *cib, bool status_only, const struct pe_hooks *hooks)
{
    return pe_unpack(&(struct pe_input){
        .cib = cib, .now = {.epoch = SCENARIO_NOW}, .status_only = status_only, .hooks = hooks});
}

static pe_sched *shown(struct run *run)
{
    if (run->shown == NULL) {
        run->shown = unpacked(run->cib, true, NULL);
    }
    return run->shown;
}

static pe_sched *decide(xmlNode *cib, const struct pe_hooks *hooks)
{
    pe_sched *s = unpacked(cib, false, hooks);

    /* The histories do not have the digests of the parameters that a bundle generates. */
    s->as_configured = xml_first(xml_first(xml_first(cib, "configuration"), "resources"), "bundle") != NULL;
    pe_decide(s);
    return s;
}

static xmlNode *graph(struct run *run)
{
    if (run->decided == NULL) {
        run->decided = decide(run->cib, NULL);
    }
    return run->decided->graph;
}

/* ---- the status ---- */

static void node_status(struct run *run, const char *name)
{
    const pe_node *n = pe_node_by_name(shown(run), name);

    g_assert(n != NULL);
    see(run, "%s", n->online ? "online" : "offline");
    see_if(run, n->unclean, "unclean");
    see_if(run, n->pending, "pending");
    see_if(run, n->standby, n->standby_onfail ? "standby on-fail" : "standby");
    see_if(run, n->maintenance, "maintenance");
    see_if(run, n->shutdown, "shutdown");
}

static void resource_status(struct run *run, const char *id)
{
    static const char *const roles[] = {[ROLE_UNKNOWN] = "Stopped",
                                        [ROLE_STOPPED] = "Stopped",
                                        [ROLE_STARTED] = "Started",
                                        [ROLE_UNPROMOTED] = "Unpromoted",
                                        [ROLE_PROMOTED] = "Promoted"};
    const pe_rsc *r = pe_rsc_by_id(shown(run), id);

    if (r == NULL) {
        return;
    }
    see(run, "%s", roles[r->role]);
    for (uint32_t i = 0; i < r->running.n; i++) {
        see(run, "%s", r->running.v[i]->name);
    }
    see_if(run, r->failed, "failed");
    see_if(run, r->fail_ignored, "failure ignored");
    see_if(run, !r->managed, "unmanaged");
    see_if(run, r->blocked, "blocked");
    see_if(run, r->orphan, "orphan");
    see_if(run, r->lock_node != NULL, "locked");
    if (r->pending_task != NULL) {
        see(run, "pending %s %s", r->pending_task, r->pending_node->name);
    }
}

static void sound(struct run *run, const char *id)
{
    const pe_rsc *r = pe_rsc_by_id(shown(run), id);

    for (uint32_t i = 0; i < r->sound_on.n; i++) {
        see(run, "%s", r->sound_on.v[i]->name);
    }
}

static void failures(struct run *run, const char *unused)
{
    for (uint32_t i = 0; i < shown(run)->n_failed; i++) {
        const struct pe_failed_op *op = &shown(run)->failed[i];

        see(run, "%s %s %s", xml_get(op->xml, "operation"), op->key_rsc != NULL ? op->key_rsc : "?",
            op->node);
    }
}

static void tickets(struct run *run, const char *unused)
{
    pe_unpack_constraints(shown(run));
    for (uint32_t i = 0; i < shown(run)->n_tickets; i++) {
        const pe_ticket *t = shown(run)->tickets[i];

        see(run, "%s %s", t->id, t->granted ? "granted" : "revoked");
        see_if(run, t->standby, "standby");
        see_if(run, t->xml == NULL, "no state");
        for (uint32_t k = 0; k < t->state.n; k++) {
            see(run, "%s=%s", t->state.pairs[k].name, t->state.pairs[k].value);
        }
        if (t->last_granted >= 0) {
            see(run, "since %lld", (long long)t->last_granted);
        }
    }
}

static void warnings(struct run *run, const char *unused)
{
    for (uint32_t i = 0; i < shown(run)->doubts.n; i++) {
        const struct pe_doubt *doubt = &shown(run)->doubts.v[i];

        if (pe_doubt_needs_fencing(doubt)) {
            see(run, "%s %s", doubt->rsc->id, doubt->node->name);
        }
    }
}

static void banned(struct run *run, const char *id)
{
    pe_sched *s = unpacked(run->cib, false, NULL);
    const struct pe_node_table *scores = &pe_rsc_by_id(s, id)->allowed;

    pe_score(s);
    for (uint32_t i = 0; i < scores->n; i++) {
        if (scores->e[i].present && scores->e[i].score < 0) {
            see(run, "%s", s->nodes_by_index.v[i]->name);
        }
    }
    pe_free(s);
}

/* ---- the graph ---- */

static const xmlNode *action_of(const xmlNode *synapse)
{
    return xml_first(xml_first(synapse, "action_set"), NULL);
}

static const char *name_of(struct run *run, const xmlNode *synapse)
{
    const xmlNode *action = action_of(synapse);
    const char *task = xml_get(action, "operation"), *key = xml_get(action, "operation_key");
    const char *node = xml_get(action, "on_node"), *rsc = xml_id(xml_first(action, NULL));
    const char *fencing = xml_get(xml_first(action, "attributes"), "CRM_meta_stonith_action");

    if (node == NULL) {
        return pe_printf(run->decided, "(%s)", key);
    }
    if (rsc == NULL) {
        return pe_printf(run->decided, "%s %s", fencing != NULL ? fencing : task, node);
    }
    return pe_printf(run->decided, "%s %s %s", g_str_has_suffix(key, "_monitor_0") ? "probe" : task, rsc,
                     node);
}

static const xmlNode *synapse_named(struct run *run, const char *name)
{
    xml_foreach(synapse, graph(run), "synapse") {
        if (same_text(name_of(run, synapse), name)) {
            return synapse;
        }
    }
    return NULL;
}

static void actions(struct run *run, const char *pattern)
{
    xml_foreach(synapse, graph(run), "synapse") {
        const char *name = name_of(run, synapse);

        see_if(run, g_pattern_match_simple(pattern, name), name);
    }
}

static bool is_in_plan(struct run *run, const xmlNode *synapse)
{
    const char *task = xml_get(action_of(synapse), "operation");

    return name_of(run, synapse)[0] != '(' && !same_text(task, "monitor") && !same_text(task, "cancel");
}

static void plan(struct run *run, const char *unused)
{
    xml_foreach(synapse, graph(run), "synapse") {
        see_if(run, is_in_plan(run, synapse), name_of(run, synapse));
    }
}

static void runs(struct run *run, const char *unused)
{
    xml_foreach(synapse, graph(run), "synapse") {
        see_if(run, is_in_plan(run, synapse) && xml_get(synapse, "held-by") == NULL, name_of(run, synapse));
    }
}

static void probed(struct run *run, const char *id)
{
    g_autofree char *prefix = g_strdup_printf("probe %s ", id);

    xml_foreach(synapse, graph(run), "synapse") {
        see_if(run, g_str_has_prefix(name_of(run, synapse), prefix), xml_get(action_of(synapse), "on_node"));
    }
}

/* "NAME of ACTION" */
static void value(struct run *run, const char *text)
{
    g_auto(GStrv) parts = parts_of(text, " of ");
    g_autofree char *meta = g_strconcat("CRM_meta_", parts[0], NULL);
    const xmlNode *synapse = synapse_named(run, parts[1]), *action = action_of(synapse);
    const char *places[] = {xml_get(synapse, parts[0]), xml_get(action, parts[0]),
                            xml_get(xml_first(action, "attributes"), meta)};

    see_if(run, synapse == NULL, "no such action");
    see_if(run, same_text(parts[0], "pseudo") && xml_is(action, "pseudo_event"), "true");
    for (size_t i = 0; i < G_N_ELEMENTS(places); i++) {
        see_if(run, places[i] != NULL, places[i]);
    }
}

static void recheck(struct run *run, const char *unused)
{
    const char *when = xml_get(graph(run), "recheck-by");

    see_if(run, when != NULL, when);
}

static void renamed(struct run *run, const char *unused)
{
    xml_foreach(xml, graph(run), "misnamed_claim") {
        const char *name = xml_get(xml, "name");

        see_if(run, xml_id(xml) == NULL, "no id");
        see(run, "%s on %s to %s", xml_get(xml, "rsc"), xml_get(xml, "node"),
            name != NULL ? name : "nothing");
    }
}

static void add_awaited(GHashTable *awaited, const xmlNode *synapse)
{
    xml_foreach(trigger, xml_first(synapse, "inputs"), "trigger") {
        xml_foreach(other, synapse->parent, "synapse") {
            if (same_text(xml_id(action_of(other)), xml_id(xml_first(trigger, NULL))) &&
                g_hash_table_add(awaited, other)) {
                add_awaited(awaited, other);
            }
        }
    }
}

static bool is_ready(GHashTable *done, const xmlNode *synapse)
{
    xml_foreach(trigger, xml_first(synapse, "inputs"), "trigger") {
        if (!g_hash_table_contains(done, xml_id(xml_first(trigger, NULL)))) {
            return false;
        }
    }
    return true;
}

/* The actions that a controller would never get to. */
static void stuck(struct run *run, const char *unused)
{
    g_autoptr(GHashTable) done = g_hash_table_new(g_str_hash, g_str_equal);
    unsigned before;

    do {
        before = g_hash_table_size(done);
        xml_foreach(synapse, graph(run), "synapse") {
            if (is_ready(done, synapse)) {
                g_hash_table_add(done, (char *)xml_id(action_of(synapse)));
            }
        }
    } while (g_hash_table_size(done) > before);
    xml_foreach(synapse, graph(run), "synapse") {
        see_if(run, !is_ready(done, synapse), name_of(run, synapse));
    }
}

/* Every action of the chain is in the graph. Each waits for the one before, or each does not. */
static bool is_chain(struct run *run, const char *text, const char *sign, bool waits)
{
    g_auto(GStrv) names = parts_of(text, sign);

    actions(run, "*");
    for (char **name = names; name[1] != NULL; name++) {
        const xmlNode *first = synapse_named(run, name[0]), *then = synapse_named(run, name[1]);
        g_autoptr(GHashTable) awaited = g_hash_table_new(NULL, NULL);

        if (first == NULL || then == NULL) {
            return false;
        }
        add_awaited(awaited, then);
        if ((bool)g_hash_table_contains(awaited, first) != waits) {
            return false;
        }
    }
    return true;
}

/* ---- the reasons ---- */

/* The scheduler decides at each "then", and at the end. */
static xmlNode *last_reasons(const struct run *run)
{
    g_auto(GStrv) stages = g_strsplit(run->facts, "; then", 0);
    g_autoptr(GString) facts = g_string_new(NULL);
    reasons_t *reasons = reasons_new();
    xmlNode *decision = NULL;

    for (int i = 0; stages[i] != NULL; i++) {
        g_string_append_printf(facts, "; then; %s", stages[i]);
        XML_AUTO xmlNode *cib = cib_of_facts(facts->str);
        pe_sched *s = pe_schedule(&(struct pe_input){
            .cib = cib, .now = {.epoch = pe_cib_time(cib)}, .keep_notes = true, .transition_id = i});

        xml_free(decision);
        decision = reasons_of(reasons, s);
        pe_free(s);
    }
    reasons_free(reasons);
    return decision;
}

static void why(struct run *run, const char *id)
{
    XML_AUTO xmlNode *decision = last_reasons(run);

    xml_foreach(reason, decision, "reason") {
        g_auto(GStrv) ids = parts_of(xml_get(reason, "resources"), " ");

        if (g_strv_contains((const char *const *)ids, id)) {
            see(run, "%s %s %s%s %s", xml_get(reason, "plan"), xml_get(reason, "node"),
                xml_get(reason, "cause"), xml_get_true(reason, "planned") ? " planned" : "",
                text_or(xml_get(reason, "version"), ""));
        }
    }
}

static void follows(struct run *run, const char *id)
{
    XML_AUTO xmlNode *decision = last_reasons(run);

    xml_foreach(reason, decision, "reason") {
        g_auto(GStrv) ids = parts_of(xml_get(reason, "resources"), " ");

        if (g_strv_contains((const char *const *)ids, id) && xml_get(reason, "follows") != NULL) {
            see(run, "%s", xml_get(reason, "follows"));
        }
    }
}

static bool is_in_reasons(struct run *run, const char *text)
{
    XML_AUTO xmlNode *decision = last_reasons(run);

    xml_foreach(reason, decision, "reason") {
        see(run, "%s", xml_get(reason, "text"));
    }
    return strstr(run->seen->str, text) != NULL;
}

/* ---- comparing ---- */

static unsigned times_said(struct run *run, const char *text)
{
    pe_sched *s =
        decide(run->cib, &(struct pe_hooks){.message = log_message, .least = PE_INFO, .arg = run->seen});
    unsigned times = 0;

    pe_summary(s, log_summary, run->seen);
    pe_free(s);
    for (const char *at = run->seen->str; (at = strstr(at, text)) != NULL; at++) {
        times++;
    }
    return times;
}

static int by_text(const void *a, const void *b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

static char *sorted(const char *list)
{
    g_auto(GStrv) items = parts_of(*list != '\0' ? list : "none", ",");

    qsort(items, g_strv_length(items), sizeof(*items), by_text);
    return g_strjoinv(",", items);
}

static void ask(struct run *run, const char *question)
{
    static const struct {
        const char *word;
        void (*answer)(struct run *run, const char *subject);
    } kinds[] = {
        {"node", node_status}, {"rsc", resource_status}, {"sound", sound},   {"failures", failures},
        {"tickets", tickets},  {"warnings", warnings},   {"banned", banned}, {"actions", actions},
        {"plan", plan},        {"runs", runs},           {"probed", probed}, {"value", value},
        {"recheck", recheck},  {"renamed", renamed},     {"stuck", stuck},   {"why", why},
        {"follows", follows},
    };
    g_auto(GStrv) words = g_strsplit(question, " ", 2);

    for (size_t i = 0; i < G_N_ELEMENTS(kinds); i++) {
        if (same_text(words[0], kinds[i].word)) {
            kinds[i].answer(run, words[1]);
            return;
        }
    }
    g_error("'%s' is no question", question);
}

static bool has_answer(struct run *run, const char *outcome)
{
    g_auto(GStrv) parts = parts_of(outcome, ": ");

    if (g_strv_length(parts) != 2) {
        g_error("'%s' is no outcome", outcome);
    }
    ask(run, parts[0]);
    g_autofree char *seen = sorted(run->seen->str), *expected = sorted(parts[1]);

    return same_text(seen, expected);
}

static bool holds(struct run *run, const char *outcome)
{
    if (g_str_has_prefix(outcome, "says ")) {
        return times_said(run, outcome + strlen("says ")) == 1;
    }
    if (g_str_has_prefix(outcome, "never says ")) {
        return times_said(run, outcome + strlen("never says ")) == 0;
    }
    if (g_str_has_prefix(outcome, "because ")) {
        return is_in_reasons(run, outcome + strlen("because "));
    }
    if (g_str_has_prefix(outcome, "not because ")) {
        return !is_in_reasons(run, outcome + strlen("not because "));
    }
    if (strstr(outcome, " !< ") != NULL) {
        return is_chain(run, outcome, " !< ", false);
    }
    return strstr(outcome, " < ") != NULL ? is_chain(run, outcome, " < ", true) : has_answer(run, outcome);
}

static void expect(struct run *run, const char *outcome, GString *missed)
{
    g_string_truncate(run->seen, 0);
    if (!holds(run, outcome)) {
        g_string_append_printf(missed, "#   expected \"%s\", but saw: %s\n", outcome, run->seen->str);
    }
}

char *missed_outcomes(const char *facts, const char *outcomes)
{
    XML_AUTO xmlNode *cib = cib_of_facts(facts);
    g_auto(GStrv) list = parts_of(outcomes, ";");
    g_autoptr(GString) seen = g_string_new(NULL);
    GString *missed = g_string_new(NULL);
    struct run run = {.facts = facts, .cib = cib, .seen = seen};

    for (char **outcome = list; *outcome != NULL; outcome++) {
        expect(&run, *outcome, missed);
    }
    if (run.decided != NULL && strstr(outcomes, "stuck: ") == NULL) {
        expect(&run, "stuck: none", missed);
    }
    pe_free(run.shown);
    pe_free(run.decided);
    return g_string_free(missed, FALSE);
}
