/* The reasons of a whole decision, and what is remembered of them: one move often takes several decisions. */
#include "analysis/reasons/reasons.h"

#include "analysis/reasons/trace.h"
#include "lib/common/config/history_entry.h"

/* Beyond these, the rest of a decision gets no reasons. The next decision may be waiting. */
#define MAX_WORK 5000000u
#define MAX_BYTES (2u * 1024 * 1024)

/* Whether a change of the configuration can bring it about. */
static bool is_configured(enum pe_why root)
{
    static const char *const events[] = {"failure", "threshold", "multiple-active", "migration",
                                         "node",    "quorum",    "shutdown",        NULL};

    return !g_strv_contains(events, cause_row(root)->recorded);
}

/* Why a resource leaves a node, or its role there. Its texts are interned in struct departures. */
struct reason {
    const char *node, *plan, *text;
    const char *after, *version; /* the configurations between which it arose; NULL: there was no change */
    const char *source;          /* tells two causes of one kind apart */
    const char *follows;         /* the earlier member of its group that takes it along, or NULL */
    int transition;              /* in which it arose */
    enum pe_why root;
    bool planned;
};

struct departures {
    GStringChunk *texts;
    GHashTable *reasons; /* "RESOURCE NODE" -> struct reason */
    unsigned restarts;
};

struct reasons {
    int transition; /* of the previous decision, as are the others */
    struct snapshot snapshot;
    struct departures departures;
};

/* The work on one decision. */
struct round {
    struct reader reader;
    struct comparison compared;
    const struct departures *before;
    struct departures now;
    GHashTable *resources; /* struct reason, by its value -> GString of their names */
    GPtrArray *told;       /* those reasons, in the order of their actions */
    GString *text;
    size_t bytes;
};

static struct departures departures_new(void)
{
    return (struct departures){.texts = g_string_chunk_new(4096),
                               .reasons = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free)};
}

reasons_t *reasons_new(void)
{
    reasons_t *reasons = g_new0(reasons_t, 1);

    reasons->departures = departures_new();
    return reasons;
}

static void forget(reasons_t *reasons)
{
    news_clear(&reasons->snapshot);
    g_string_chunk_free(reasons->departures.texts);
    g_hash_table_unref(reasons->departures.reasons);
}

void reasons_free(reasons_t *reasons)
{
    if (reasons != NULL) {
        forget(reasons);
        g_free(reasons);
    }
}

/* ---- collecting ---- */

static const char *history_name(pe_sched *s, const pe_rsc *r)
{
    return r->hname != NULL ? r->hname : name_of(s, r);
}

static char *key_of(pe_sched *s, const pe_rsc *r, const pe_node *n)
{
    return g_strconcat(history_name(s, r), " ", n->name, NULL);
}

static const struct reason *remember(struct round *round, const char *key, struct reason reason)
{
    const char **texts[] = {&reason.node,    &reason.plan,   &reason.text,   &reason.after,
                            &reason.version, &reason.source, &reason.follows};

    for (size_t i = 0; i < G_N_ELEMENTS(texts); i++) {
        *texts[i] = *texts[i] != NULL ? g_string_chunk_insert_const(round->now.texts, *texts[i]) : NULL;
    }
    struct reason *kept = g_memdup2(&reason, sizeof(reason));

    round->now.restarts += same_text(reason.plan, "restart");
    g_hash_table_insert(round->now.reasons, g_strdup(key), kept);
    return kept;
}

static guint reason_hash(gconstpointer reason)
{
    return g_direct_hash(((const struct reason *)reason)->text);
}

static gboolean reason_equal(gconstpointer a, gconstpointer b)
{
    const struct reason *x = a, *y = b;

    return x->text == y->text && x->node == y->node && x->plan == y->plan && x->version == y->version &&
           x->planned == y->planned;
}

static void publish(struct round *round, const pe_rsc *r, const struct reason *reason)
{
    const char *name = history_name(round->reader.s, r);
    GString *names = g_hash_table_lookup(round->resources, reason);

    round->bytes += strlen(name);
    if (names != NULL) {
        g_string_append(g_string_append_c(names, ' '), name);
        return;
    }
    round->bytes += strlen(reason->text);
    g_hash_table_insert(round->resources, (void *)reason, g_string_new(name));
    g_ptr_array_add(round->told, (void *)reason);
}

static bool is_exhausted(const struct round *round)
{
    return round->reader.work > MAX_WORK || round->bytes > MAX_BYTES;
}

static struct trace trace_begin(struct round *round)
{
    return (struct trace){.reader = &round->reader,
                          .compared = &round->compared,
                          .s = round->reader.s,
                          .text = g_string_truncate(round->text, 0)};
}

static struct reason reason_from(struct trace *t, const pe_node *n, const char *plan)
{
    struct reason reason = {n->name, plan, .root = t->root, .planned = t->planned};

    reason.transition = t->s->transition_id;
    reason.source = t->source != NULL ? t->source : pe_strdup(t->s, t->text->str + t->last_clause);
    reason.follows = t->follows != NULL ? history_name(t->s, t->follows) : NULL;
    if (t->news != NULL) {
        trace_say(t, "%s", t->news);
    }
    if (t->text->len == 0) {
        trace_say(t, "the scheduler has noted no cause");
    }
    if (t->text->len > REASON_MAX_TEXT) {
        const char *end = g_utf8_find_prev_char(t->text->str, t->text->str + REASON_MAX_TEXT - strlen("..."));

        g_string_append(g_string_truncate(t->text, end != NULL ? (gsize)(end - t->text->str) : 0), "...");
    }
    if (is_configured(t->root) && news_of_configuration(t->compared)) {
        reason.after = t->compared->before->version;
        reason.version = t->compared->now->version;
    }
    reason.text = t->text->str;
    return reason;
}

/* ---- stops and demotions ---- */

static const char *plan_of(const pe_action *a)
{
    const pe_action *start = trace_required(a->rsc, TASK_START, NULL);

    if (a->task == TASK_DEMOTE) {
        return "demote";
    }
    if (start == NULL || (start->flags & AF_RUNNABLE) == 0 || a->rsc->assigned == NULL) {
        return "stop";
    }
    if (a->rsc->assigned == a->node) {
        return "restart";
    }
    return a->rsc->upset == UPSET_MULTIPLE ? "stop" : "move";
}

/* A migration ends with a stop. A demotion before a stop has the stop's reason. A fencing has its own. */
static bool is_departure(const pe_action *a)
{
    if ((a->task != TASK_STOP && a->task != TASK_DEMOTE) || (a->flags & (AF_OPTIONAL | AF_PSEUDO)) != 0) {
        return false;
    }
    return a->node != NULL && a->rsc != NULL && a->rsc->variant == PE_PRIMITIVE &&
           (a->task == TASK_STOP || trace_required(a->rsc, TASK_STOP, a->node) == NULL);
}

/* No decision follows a transition that has gone as planned. */
static bool has_been_executed(pe_sched *s, const struct reason *earlier, const pe_action *a)
{
    if (same_text(earlier->plan, "move") || same_text(earlier->plan, "stop")) {
        return false; /* or it would not be there */
    }
    struct history_entry latest = pe_latest_entry(pe_history_on(s, a->node->name, history_name(s, a->rsc)));

    return (latest.task == TASK_START || latest.task == TASK_PROMOTE) &&
           latest.transition >= earlier->transition;
}

/* A plan that is made again keeps its first reason, which knew what was new. */
static bool goes_on(pe_sched *s, const struct reason *earlier, const struct reason *reason,
                    const pe_action *a)
{
    if (earlier == NULL || has_been_executed(s, earlier, a)) {
        return false;
    }
    bool ends_migration = (a->flags & AF_DANGLE) != 0 && !a->rsc->failed;
    bool is_same = same_text(earlier->source, reason->source) && same_text(earlier->plan, reason->plan);

    return a->rsc->stop_under_way || ends_migration || is_same;
}

static void add_departure(struct round *round, const pe_action *a)
{
    g_autofree char *key = key_of(round->reader.s, a->rsc, a->node);
    const struct reason *earlier = g_hash_table_lookup(round->before->reasons, key);
    struct trace t = trace_begin(round);

    if (g_hash_table_contains(round->now.reasons, key)) {
        return;
    }
    trace_action(&t, a);
    struct reason reason = reason_from(&t, a->node, plan_of(a));

    publish(round, a->rsc, remember(round, key, goes_on(t.s, earlier, &reason, a) ? *earlier : reason));
}

/* ---- restarts that end elsewhere ---- */

/* A resource was stopped for a restart, and only then is its node ruled out, as by a fail count that has
 * come after the failure. No further stop could carry that reason. */
static void follow_restart(struct round *round, const pe_rsc *r, const pe_node *n)
{
    g_autofree char *key = key_of(round->reader.s, r, n);
    const struct reason *earlier = g_hash_table_lookup(round->before->reasons, key);
    struct trace t = trace_begin(round);

    round->reader.work++;
    if (earlier == NULL || !same_text(earlier->plan, "restart") ||
        g_hash_table_contains(round->now.reasons, key)) {
        return;
    }
    if (r->assigned == n) {
        remember(round, key, *earlier);
    } else if (r->unique || !pe_entry_available(&pe_top(r)->allowed, n, true)) {
        trace_not_placed(&t, r, n);
        publish(round, r, remember(round, key, reason_from(&t, n, "keep-off")));
    }
}

static void follow_restarts(struct round *round, const struct pe_rsc_vec *resources)
{
    for (uint32_t i = 0; i < resources->n && !is_exhausted(round); i++) {
        const pe_rsc *r = resources->v[i];
        bool is_stopped = r->variant == PE_PRIMITIVE && r->running.n == 0 && r->managed;

        for (uint32_t k = 0; is_stopped && k < round->reader.s->nodes.n; k++) {
            follow_restart(round, r, round->reader.s->nodes.v[k]);
        }
        follow_restarts(round, &r->children);
    }
}

/* ---- the decision ---- */

static xmlNode *decision_xml(const struct round *round)
{
    xmlNode *decision = xml_new("decision");

    xml_set_int(decision, "transition", round->reader.s->transition_id);
    xml_set(decision, "dc", round->reader.s->dc_uuid);
    for (guint i = 0; i < round->told->len; i++) {
        const struct reason *reason = round->told->pdata[i];
        const GString *names = g_hash_table_lookup(round->resources, reason);
        xmlNode *xml = xml_add(decision, "reason");

        xml_set(xml, "resources", names->str);
        xml_set(xml, "node", reason->node);
        xml_set(xml, "plan", reason->plan);
        xml_set(xml, "cause", cause_row(reason->root)->recorded);
        xml_set(xml, "text", reason->text);
        xml_set(xml, "planned", reason->planned ? "true" : NULL);
        xml_set(xml, "follows", reason->follows);
        xml_set(xml, "after", reason->after);
        xml_set(xml, "version", reason->version);
    }
    return decision;
}

static void free_names(gpointer names)
{
    g_string_free(names, TRUE);
}

xmlNode *reasons_of(reasons_t *reasons, pe_sched *s)
{
    if (s->transition_id != reasons->transition + 1) { /* another DC has decided in between */
        forget(reasons);
        reasons->departures = departures_new();
    }
    struct snapshot snapshot = news_gather(s);
    g_autoptr(GHashTable) resources = g_hash_table_new_full(reason_hash, reason_equal, NULL, free_names);
    g_autoptr(GPtrArray) told = g_ptr_array_new();
    g_autoptr(GString) text = g_string_new(NULL);
    struct round round = {.reader = {.s = s},
                          .compared = {.before = &reasons->snapshot, .now = &snapshot},
                          .before = &reasons->departures,
                          .now = departures_new(),
                          .resources = resources,
                          .told = told,
                          .text = text};

    for (uint32_t i = 0; i < s->actions.n && !is_exhausted(&round); i++) {
        if (is_departure(s->actions.v[i])) {
            add_departure(&round, s->actions.v[i]);
        }
    }
    if (round.before->restarts > 0) {
        follow_restarts(&round, &s->resources);
    }
    reader_clear(&round.reader);
    forget(reasons);
    *reasons = (reasons_t){s->transition_id, snapshot, round.now};
    return told->len > 0 ? decision_xml(&round) : NULL;
}
