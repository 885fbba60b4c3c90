/* The loop of deciding and simulated execution (play.h). */
#include "analysis/play/parts.h"

#include "lib/common/op_key.h"
#include "pengine/fence_reasons.h"
#include "pengine/simulate.h"

/* Each connection, guest and score on the way takes a round or two. */
constexpr unsigned ROUNDS_MAX = 24;
/* After so many rounds without a deed, what is left waits for something that does not come. */
constexpr unsigned QUIET_ENOUGH = 2;

/* What is known of one decision and its transition. */
struct round {
    GHashTable *planned;     /* deed_key() -> GPtrArray of the deeds that are not done yet */
    GHashTable *unfenceable; /* names of nodes */
    GPtrArray *expired;      /* a node and a resource in turns, whose failures are cleared */
    uint32_t begin_ms;
    bool has_fenced;
    bool has_probed; /* that is an event only if the probe finds something */
    bool has_event;  /* something happens after which the DC decides again */
};

struct player {
    struct play_setup setup;
    struct round round;
    agents_t *agents;
    GPtrArray *all_deeds; /* also those that were only planned */
    GHashTable *firsts;   /* struct deed: see first_deed() */
    GHashTable *fenced;   /* names of nodes */
    uint32_t latest_ms;
    bool has_reasons; /* the last decision */
    diagnosis_t *diagnosis;
};

const struct play_setup *setup_of(const struct play *play)
{
    return &play->player->setup;
}

static const char *keep(const struct play *play, const char *text)
{
    return keep_in(setup_of(play)->texts, text);
}

bool task_is_move(enum pcmk_task task)
{
    return task == TASK_START || task == TASK_STOP || task == TASK_PROMOTE || task == TASK_DEMOTE ||
           task_is_migration(task);
}

/* All instances of a clone share their durations. */
char *duration_key(const char *resource, const char *task)
{
    return g_strdup_printf("%.*s %s", (int)rsc_id_length(resource), resource, task);
}

/* ---- what a decision plans ---- */

static char *deed_key(const char *resource, const char *task, const char *node)
{
    return g_strdup_printf("%.*s %s %s", (int)strcspn(resource, ":"), resource, task, node);
}

static bool is_done(const pe_action *a)
{
    return is_executed(a) && (a->flags & (AF_IN_GRAPH | AF_PSEUDO)) == AF_IN_GRAPH && a->node != nullptr;
}

static bool is_deed(const pe_action *a)
{
    return is_done(a) && a->rsc != nullptr && (task_is_move(a->task) || a->task == TASK_RELOAD);
}

static bool is_implied(const pe_action *a)
{
    return is_executed(a) && (a->flags & (AF_IN_GRAPH | AF_PSEUDO)) == (AF_IN_GRAPH | AF_PSEUDO) &&
           a->node != nullptr && a->rsc != nullptr && a->rsc->variant == PE_PRIMITIVE &&
           (a->task == TASK_STOP || a->task == TASK_DEMOTE);
}

static const pe_node *host_of(const pe_action *a)
{
    const pe_rsc *container = pe_node_container(a->node);
    bool leaves = a->task == TASK_STOP || a->task == TASK_DEMOTE;

    if (container == nullptr) {
        return a->node;
    }
    const pe_node *host = leaves || container->assigned == nullptr ? pe_current(container, nullptr, nullptr)
                                                                   : container->assigned;

    return host != nullptr ? host : a->node;
}

static struct deed *new_deed(const struct play *play, pe_sched *s, const pe_action *a)
{
    const pe_rsc *r = a->rsc, *outer = pe_outer(r);
    struct deed *deed = g_new0(struct deed, 1);
    bool has_instances = outer->variant == PE_CLONE || outer->variant == PE_BUNDLE;
    bool has_served = serving_node(r) == a->node && !(r->is_conn && outer != r && has_instances);
    bool migrates = is_executed(pe_find_first((pe_rsc *)r, TASK_MIGRATE_TO, nullptr));

    g_ptr_array_add(play->player->all_deeds, deed);
    deed->service = keep(play, outer->id);
    deed->resource = keep(play, name_of(s, r));
    deed->primitive = keep(play, primitive_id(r));
    deed->task = keep(play, a->task == TASK_RELOAD ? "reload" : a->task_text);
    deed->node = keep(play, a->node->name);
    deed->host = keep(play, host_of(a)->name);
    deed->step = play->step;
    deed->ends_instance = a->task == TASK_STOP && has_served && !migrates;
    deed->interrupts =
        (a->task == TASK_DEMOTE && has_served) ||
        (deed->ends_instance && (!has_instances || (outer->variant == PE_CLONE && outer->unique)));
    const pe_node *guest = a->task == TASK_START && r->is_container ? guest_in(s, r) : nullptr;

    deed->guest = guest != nullptr ? keep(play, guest->name) : nullptr;
    if (a->task == TASK_PROMOTE) {
        struct pe_rating rating = pe_rate(s, r->parent == pe_top(r) ? r : r->parent, a->node);

        deed->offer = (struct pe_rating){
            .has_score = rating.has_score, .score = rating.score, .fitness = rating.fitness};
    }
    return deed;
}

static void note_deed(struct play *play, pe_sched *s, const pe_action *a)
{
    struct player *p = play->player;
    struct deed *deed = new_deed(play, s, a);
    g_autofree char *key = deed_key(a->rsc->id, a->task_text, a->node->name);
    GPtrArray *alike = g_hash_table_lookup(p->round.planned, key);

    if (alike == nullptr) {
        alike = g_ptr_array_new();
        g_hash_table_insert(p->round.planned, g_steal_pointer(&key), alike);
    }
    g_ptr_array_add(alike, deed);
    if (!p->setup.is_brief) {
        agents_expect(p->agents, s, a, deed);
        play->limit_s += pe_timeout_ms(s, a->rsc, a->task_text) / 1000;
    }
}

static bool is_unfencing(const pe_action *a)
{
    return a->task == TASK_STONITH && same_text(pe_table_get(&a->meta, "stonith_action"), "on");
}

/* A clause; nullptr: it succeeds. A node may have to unfence itself. What the fencer has tried in vain is
 * taken to fail again. */
static const char *why_fencing_fails(const struct play *play, fence_survey_t *survey, const pe_action *a)
{
    const struct play_setup *setup = setup_of(play);

    if (setup->fences_all) {
        return nullptr;
    }
    const fence_answer_t *answer =
        fence_ask(survey, &(struct fence_request){.target = a->node->name,
                                                  .lost = setup->lost,
                                                  .n_lost = setup->n_lost,
                                                  .agents = setup->devices,
                                                  .allow_suicide = is_unfencing(a)});

    if (!answer->is_fenced) {
        return keep(play, answer->why_not);
    }
    bool has_failed = setup->fencings != nullptr && !is_unfencing(a) &&
                      setup->fencings(setup->arg, a->node->name).failed > 0;

    return has_failed ? "the attempts so far have failed" : nullptr;
}

const struct play_fencing *play_fencing_of(const struct play *play, const char *node)
{
    for (guint i = 0; i < play->fencings->len; i++) {
        if (same_text(g_array_index(play->fencings, struct play_fencing, i).node, node)) {
            return &g_array_index(play->fencings, struct play_fencing, i);
        }
    }
    return nullptr;
}

static void note_fencing(struct play *play, pe_sched *s, fence_survey_t *survey, const pe_action *a)
{
    struct play_fencing fencing = {keep(play, a->node->name), keep(play, pe_fence_reason(s, a)),
                                   why_fencing_fails(play, survey, a)};

    play->limit_s += interval_parse(pe_option(s, "stonith-timeout"), nullptr) / 1000;
    if (fencing.fails != nullptr) {
        g_hash_table_add(play->player->round.unfenceable, (gpointer)fencing.node);
    }
    if (fencing.reason == nullptr) {
        return;
    }
    struct play_fencing *known = (struct play_fencing *)play_fencing_of(play, fencing.node);

    if (known == nullptr) {
        g_array_append_val(play->fencings, fencing);
    } else if (known->fails != nullptr) {
        known->fails = fencing.fails;
    }
}

/* Returns whether the transition does anything that could lead to another one. */
static bool note_plans(struct play *play, pe_sched *s)
{
    struct player *p = play->player;
    fence_survey_t *own = fence_survey_new(s);
    bool has_work = false;

    for (uint32_t i = 0; i < s->actions.n; i++) {
        const pe_action *a = s->actions.v[i];

        if (is_deed(a)) {
            note_deed(play, s, a);
        } else if (is_implied(a) && !p->setup.is_brief) {
            g_ptr_array_add(play->implied, new_deed(play, s, a));
        } else if (is_done(a) && a->task == TASK_STONITH) {
            note_fencing(play, s, p->setup.fencing != nullptr ? p->setup.fencing : own, a);
        }
        bool connects = a->task == TASK_START && a->rsc != nullptr && a->rsc->is_conn;

        p->round.has_event |= is_done(a) && (connects || a->task == TASK_STONITH);
        p->round.has_probed |= is_done(a) && is_probe(a->task, a->interval);
        has_work = has_work || (is_done(a) && a->interval == 0 && a->task != TASK_CANCEL);
    }
    fence_survey_free(own);
    return has_work;
}

/* ---- its execution ---- */

static guint deed_hash(gconstpointer data)
{
    const struct deed *deed = data;

    return (g_direct_hash(deed->resource) * 31 + g_direct_hash(deed->node)) * 31 + g_str_hash(deed->task);
}

static gboolean deed_equal(gconstpointer one, gconstpointer other)
{
    const struct deed *a = one, *b = other;

    return a->resource == b->resource && a->node == b->node && same_text(a->task, b->task);
}

const struct deed *first_deed(const struct play *play, const char *resource, const char *task,
                              const char *node)
{
    return g_hash_table_lookup(play->player->firsts,
                               &(struct deed){.resource = resource, .task = task, .node = node});
}

static void note_done(struct play *play, const struct pe_event *event)
{
    struct player *p = play->player;
    g_autofree char *key = deed_key(event->rsc, event->task, event->node);
    GPtrArray *alike = g_hash_table_lookup(p->round.planned, key);

    if (alike == nullptr || alike->len == 0) {
        return;
    }
    struct deed *deed = g_ptr_array_remove_index(alike, 0), *first = g_hash_table_lookup(p->firsts, deed);

    deed->done_ms = p->round.begin_ms + event->done;
    deed->number = play->deeds->len;
    g_ptr_array_add(play->deeds, deed);
    if (first == nullptr) {
        first = deed;
        g_hash_table_add(p->firsts, first);
    }
    first->last_number = deed->number;
}

static void on_event(void *arg, const struct pe_event *event)
{
    struct play *play = arg;
    struct player *p = play->player;
    gpointer node = (gpointer)keep(play, event->node);

    p->latest_ms = MAX(p->latest_ms, p->round.begin_ms + event->done);
    if (node != nullptr) {
        g_hash_table_add(play->touched, node);
    }
    if (event->kind == PE_EVENT_FENCING && !same_text(event->task, "on")) {
        p->round.has_fenced |= g_hash_table_add(p->fenced, node);
    } else if (event->kind == PE_EVENT_CLUSTER && same_text(event->task, "clear_failcount") &&
               event->rsc != nullptr) {
        g_ptr_array_add(p->round.expired, node);
        g_ptr_array_add(p->round.expired, (gpointer)keep(play, event->rsc));
    } else if (event->kind == PE_EVENT_RESOURCE) {
        note_done(play, event);
    }
}

static bool can_fence(void *arg, const char *node)
{
    const struct play *play = arg;

    return !g_hash_table_contains(play->player->round.unfenceable, node);
}

static uint32_t duration(void *arg, const char *resource, const char *task)
{
    g_autofree char *key = duration_key(resource, task);

    return GPOINTER_TO_UINT(g_hash_table_lookup(setup_of(arg)->durations, key));
}

static void record_unfencings(struct play *play, const pe_sched *s, const xmlNode *status)
{
    for (uint32_t i = 0; i < s->actions.n; i++) {
        const pe_action *a = s->actions.v[i];

        if (is_unfencing(a) && is_done(a) && can_fence(play, a->node->name)) {
            record_unfencing(a, status);
            g_hash_table_add(play->touched, (gpointer)keep(play, a->node->name));
        }
    }
}

/* A simulated start leaves the digests of the real one before it, which would ask for a restart for ever. */
static void drop_stale_digests(xmlNode *entry)
{
    xml_unset(entry, "op-restart-digest");
    xml_unset(entry, "op-force-restart");
    xml_unset(entry, "under-way");
}

/* A simulated result belongs to no transition, so only its time shows that it follows a real migration from
 * another node. If that has begun in this second, it would seem unfinished after each simulated stop. */
static void backdate_migration(xmlNode *entry, int64_t now)
{
    if (same_text(xml_get(entry, "operation"), "migrate_to") &&
        int_parse(xml_get(entry, "last-rc-change"), 0) >= now) {
        xml_set_int(entry, "last-rc-change", now - 1);
    }
}

static void adjust_histories(const struct play *play, const xmlNode *status)
{
    xml_foreach(state, status, "node_state") {
        if (!g_hash_table_contains(play->touched, text_or(xml_get(state, "uname"), ""))) {
            continue;
        }
        xml_foreach(history, xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource") {
            xml_foreach(entry, history, "lrm_rsc_op") {
                if (same_text(xml_get(entry, "crm-debug-origin"), "crm_simulate")) {
                    drop_stale_digests(entry);
                } else {
                    backdate_migration(entry, setup_of(play)->now.epoch);
                }
            }
        }
    }
}

/* A model points into the status, which the cleanups change. */
static void forget_expired(const struct play *play)
{
    const GPtrArray *expired = play->player->round.expired;

    if (expired->len == 0) {
        return;
    }
    XML_AUTO xmlNode *before = xml_copy(play->cib);
    pe_sched *model = pe_unpack(&(struct pe_input){.cib = before, .now = setup_of(play)->now});

    for (guint i = 0; i < expired->len; i += 2) {
        remedy_apply(
            &(struct remedy){REMEDY_CLEANUP, .node = expired->pdata[i], .resource = expired->pdata[i + 1]},
            play->cib, model);
    }
    pe_free(model);
}

/* Takes the decision. Returns whether anything has changed its role or place. */
static bool execute(struct play *play, pe_sched *s)
{
    struct player *p = play->player;
    xmlNode *status = xml_first(play->cib, "status");
    guint first = play->deeds->len;

    p->round.begin_ms = p->latest_ms;
    record_unfencings(play, s, status);
    pe_simulate(&(struct pe_simulation){.graph = s->graph,
                                        .cib = play->cib,
                                        .model = s,
                                        .failures = p->setup.failures,
                                        .now = p->setup.now.epoch,
                                        .event = on_event,
                                        .duration = p->setup.durations != nullptr ? duration : nullptr,
                                        .can_fence = can_fence,
                                        .delete_histories = true,
                                        .ends_at_connections = true,
                                        .arg = play});
    pe_free(s);
    adjust_histories(play, status);
    for (guint i = first; i < play->deeds->len; i++) {
        const struct deed *deed = play->deeds->pdata[i];

        p->round.has_event |= agents_act(p->agents, deed, status);
        if (deed->guest != nullptr) { /* what was left unmanaged there has ended with the container */
            xml_free(xml_first(xml_find(status, "node_state", "uname", deed->guest), "lrm"));
            g_hash_table_add(play->touched, (gpointer)deed->guest);
        }
    }
    forget_expired(play);
    return p->round.has_fenced || play->deeds->len > first;
}

/* ---- the rounds ---- */

static const char *task_of(const xmlNode *synapse)
{
    return xml_get(xml_first(xml_first(synapse, "action_set"), "rsc_op"), "operation");
}

static bool is_beginning(const xmlNode *synapse)
{
    return same_text(task_of(synapse), "start") || same_text(task_of(synapse), "promote");
}

static bool has_ending_and_beginning(const xmlNode *graph)
{
    bool ends = false, begins = false;

    xml_foreach(synapse, graph, "synapse") {
        ends = ends || same_text(task_of(synapse), "stop") || same_text(task_of(synapse), "demote");
        begins = begins || is_beginning(synapse);
    }
    return ends && begins;
}

static const char *resource_of(const xmlNode *synapse)
{
    return xml_id(xml_first(xml_first(xml_first(synapse, "action_set"), "rsc_op"), "primitive"));
}

static bool awaits_operation(const xmlNode *synapse)
{
    xml_foreach(trigger, xml_first(synapse, "inputs"), "trigger") {
        if (xml_first(trigger, "rsc_op") != nullptr) {
            return true;
        }
    }
    return false;
}

static void drop_later_actions(xmlNode *graph)
{
    for (xmlNode *synapse = xml_first(graph, "synapse"), *next; synapse != nullptr; synapse = next) {
        next = xml_next(synapse, "synapse");
        if (awaits_operation(synapse)) {
            xml_free(synapse);
        }
    }
}

static void drop_beginnings(xmlNode *graph, enum timing timing)
{
    g_autoptr(GHashTable) stopped = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, nullptr);

    xml_foreach(synapse, graph, "synapse") {
        if (same_text(task_of(synapse), "stop")) {
            g_hash_table_add(stopped, g_strdup(resource_of(synapse)));
        }
    }
    for (xmlNode *synapse = xml_first(graph, "synapse"), *next; synapse != nullptr; synapse = next) {
        next = xml_next(synapse, "synapse");
        if (is_beginning(synapse) &&
            (timing == DECIDES_AFTER_STOPS || g_hash_table_contains(stopped, resource_of(synapse)))) {
            xml_free(synapse);
        }
    }
}

/* Connections to remote nodes that are lost cannot be made anywhere. The cluster starts a guest again. */
static void cut_connections(const struct play_setup *setup, pe_sched *s)
{
    for (size_t i = 0; i < setup->n_lost; i++) {
        pe_node *n = pe_node_by_name(s, setup->lost[i]);

        if (n != nullptr && n->conn != nullptr && !pe_is_guest(n)) {
            pe_ban(s, n->conn, nullptr, WHY_REMOTE_LOST);
        }
    }
}

static void begin_round(struct round *round)
{
    g_hash_table_remove_all(round->planned);
    g_hash_table_remove_all(round->unfenceable);
    g_ptr_array_set_size(round->expired, 0);
    round->has_event = round->has_fenced = round->has_probed = false;
}

/* The first decision of a brief play has no reasons, and so is never its last. */
static pe_sched *decide(struct play *play, bool is_first, bool *has_work)
{
    struct player *p = play->player;
    const struct play_setup *setup = &p->setup;
    bool is_opening = setup->is_brief && is_first;
    pe_sched *s = pe_unpack(&(struct pe_input){
        .cib = play->cib, .now = setup->now, .sanitized = setup->sanitized, .keep_notes = !is_opening});

    begin_round(&p->round);
    if (setup->is_brief) {
        s->keep_notes = !is_first && setup->has_loss != nullptr && setup->has_loss(setup->arg, s);
        s->startup_probes = false;
        s->as_configured = setup->as_configured;
    }
    p->has_reasons = s->keep_notes;
    cut_connections(setup, s);
    pe_place(s);
    if (!is_first && !p->has_reasons && rest_is_certain(s)) {
        *has_work = false;
        return s;
    }
    pe_plan(s);
    mark_stuck_actions(s);
    *has_work = note_plans(play, s) || is_opening;
    return s;
}

void play_to_rest(struct play *play)
{
    struct player *p = play->player;
    enum timing timing = p->setup.variant.timing;
    unsigned quiet = 0;
    bool was_cut = false;

    play->limit_s = 0;
    p->round.has_event = true; /* the step or the failure */
    for (unsigned round = 0;; round++) {
        bool is_due = p->round.has_event || was_cut, has_work = false;
        pe_sched *s = decide(play, round == 0, &has_work);

        play->lacks_event |= !is_due && has_work && quiet == 0;
        has_work = has_work && (is_due || timing != DECIDES_ONLY_ON_EVENTS);
        if (!has_work || quiet == QUIET_ENOUGH || round == ROUNDS_MAX) {
            play->comes_to_rest = play->comes_to_rest && round < ROUNDS_MAX;
            play->end = s;
            return;
        }
        bool is_mixed = has_ending_and_beginning(s->graph);

        was_cut = !was_cut && is_mixed && timing != DECIDES_UNTIL_REST && timing != DECIDES_ONLY_ON_EVENTS;
        if (was_cut && timing == DECIDES_EARLY) {
            drop_later_actions(s->graph);
        } else if (was_cut) {
            drop_beginnings(s->graph, timing);
        }
        quiet = execute(play, s) ? 0 : quiet + 1;
        play->has_event |= is_mixed && (p->round.has_event || p->round.has_probed);
    }
}

/* ---- its life ---- */

struct play *play_begin(const struct play_setup *setup)
{
    struct play *play = g_new(struct play, 1);
    struct player *p = g_new(struct player, 1);

    *p = (struct player){
        .setup = *setup,
        .round.planned =
            g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)g_ptr_array_unref),
        .round.unfenceable = g_hash_table_new(g_str_hash, g_str_equal),
        .round.expired = g_ptr_array_new(),
        .all_deeds = g_ptr_array_new_with_free_func(g_free),
        .firsts = g_hash_table_new(deed_hash, deed_equal),
        .fenced = g_hash_table_new(nullptr, nullptr),
    };
    p->agents = agents_new(&p->setup);
    *play = (struct play){.cib = setup->cib,
                          .deeds = g_ptr_array_new(),
                          .implied = g_ptr_array_new(),
                          .fencings = g_array_new(FALSE, FALSE, sizeof(struct play_fencing)),
                          .touched = g_hash_table_new(g_str_hash, g_str_equal),
                          .comes_to_rest = true,
                          .player = p};
    if (xml_first(play->cib, "status") == nullptr) {
        xml_add(play->cib, "status");
    }
    return play;
}

void play_resume(struct play *play)
{
    g_clear_pointer(&play->player->diagnosis, diagnosis_free);
    g_clear_pointer(&play->end, pe_free);
}

diagnosis_t *play_diagnosis(const struct play *play)
{
    struct player *p = play->player;

    if (p->diagnosis != nullptr || !p->has_reasons) {
        return p->diagnosis;
    }
    p->diagnosis = diagnosis_of_decision(play->end);
    p->diagnosis->supposed_standby = p->setup.standby;
    diagnosis_consult(p->diagnosis,
                      &(struct diagnosis_live){.fencings = p->setup.fencings, .arg = p->setup.arg});
    for (size_t i = 0; i < p->setup.n_lost; i++) {
        diagnosis_suppose_lost(p->diagnosis, p->setup.lost[i]);
    }
    return p->diagnosis;
}

const GPtrArray *play_variables(const struct play *play)
{
    return agents_variables(play->player->agents);
}

void play_free(struct play *play)
{
    if (play == nullptr) {
        return;
    }
    struct player *p = play->player;

    g_clear_pointer(&play->destinies, g_ptr_array_unref);
    g_clear_pointer(&play->by_id, g_hash_table_unref);
    g_clear_pointer(&play->lineage, lineage_free);
    play_resume(play);
    if (!p->setup.is_brief) {
        xml_free(play->cib);
    }
    g_ptr_array_unref(play->deeds);
    g_ptr_array_unref(play->implied);
    g_array_unref(play->fencings);
    g_hash_table_unref(play->touched);
    g_hash_table_unref(p->round.planned);
    g_hash_table_unref(p->round.unfenceable);
    g_ptr_array_unref(p->round.expired);
    g_hash_table_unref(p->firsts);
    g_hash_table_unref(p->fenced);
    g_ptr_array_unref(p->all_deeds);
    agents_free(p->agents);
    g_free(p);
    g_free(play);
}
