/* One play of a plan on a copy of the CIB: after each step, deciding and simulated execution alternate until
 * nothing is left to do. */
#include "analysis/plan/parts.h"

#include "pengine/fence_reasons.h"
#include "pengine/primitives.h"
#include "pengine/simulate.h"
#include "pengine/summary.h"

/* Each connection, guest and score on the way takes a round or two. */
#define STEP_ROUNDS_MAX (2 * ROUNDS_MAX)
/* After so many rounds without a deed, what is left waits for something that does not come. */
#define QUIET_ENOUGH 2u

struct player {
    plan_t *plan;
    struct play *play;
    agents_t *agents;
    GHashTable *planned;     /* in this round: deed_key() -> GPtrArray of the deeds that are not done yet */
    GHashTable *unfenceable; /* in this round: names of nodes */
    GPtrArray *done;         /* in this round: struct deed */
    GPtrArray *expired;      /* in this round: a node and a resource in turns, whose failures are cleared */
    bool has_fenced;         /* in this round */
    bool has_event;          /* in this round: something happens after which the DC decides again */
    unsigned limit_s;        /* of this step */
    struct variant variant;
};

struct places lasting_places(plan_t *plan, struct places places)
{
    for (guint i = 0; i < places.v->len; i++) {
        struct place *place = &g_array_index(places.v, struct place, i);

        place->node = plan_keep(plan, place->node);
        place->host = plan_keep(plan, place->host);
    }
    return places;
}

/* ---- what a decision plans ---- */

static const char *deed_key(plan_t *plan, const char *resource, const char *task, const char *node)
{
    return plan_text(plan, "%.*s %s %s", (int)strcspn(resource, ":"), resource, task, node);
}

static bool is_done(const pe_action *a)
{
    return is_executed(a) && (a->flags & (AF_IN_GRAPH | AF_PSEUDO)) == AF_IN_GRAPH && a->node != NULL;
}

static bool is_deed(const pe_action *a)
{
    return is_done(a) && a->rsc != NULL && (rehearsal_is_move(a->task) || a->task == TASK_RELOAD);
}

static const pe_node *host_of(const pe_action *a)
{
    const pe_rsc *container = pe_node_container(a->node);
    bool leaves = a->task == TASK_STOP || a->task == TASK_DEMOTE;

    if (container == NULL) {
        return a->node;
    }
    const pe_node *host =
        leaves || container->assigned == NULL ? pe_current(container, NULL, NULL) : container->assigned;

    return host != NULL ? host : a->node;
}

static struct deed *new_deed(plan_t *plan, pe_sched *s, const pe_action *a)
{
    const pe_rsc *r = a->rsc, *outer = pe_outer(r);
    struct deed *deed = g_new0(struct deed, 1);
    bool has_instances = outer->variant == PE_CLONE || outer->variant == PE_BUNDLE;
    bool has_served = serving_node(r) == a->node && !(r->is_conn && outer != r && has_instances);
    bool migrates = is_executed(pe_find_first((pe_rsc *)r, TASK_MIGRATE_TO, NULL));

    g_ptr_array_add(plan->private->blocks, deed);
    deed->service = plan_keep(plan, outer->id);
    deed->resource = plan_keep(plan, name_of(s, r));
    deed->primitive = plan_keep(plan, primitive_id(r));
    deed->task = plan_keep(plan, a->task == TASK_RELOAD ? "reload" : a->task_text);
    deed->node = plan_keep(plan, a->node->name);
    deed->host = plan_keep(plan, host_of(a)->name);
    deed->ends_instance = a->task == TASK_STOP && has_served && !migrates;
    deed->interrupts =
        (a->task == TASK_DEMOTE && has_served) ||
        (deed->ends_instance && (!has_instances || (outer->variant == PE_CLONE && outer->unique)));
    const pe_node *guest = a->task == TASK_START && r->is_container ? guest_in(s, r) : NULL;

    deed->guest = guest != NULL ? plan_keep(plan, guest->name) : NULL;
    if (a->task == TASK_PROMOTE) {
        struct pe_rating rating = pe_rate(s, r->parent == pe_top(r) ? r : r->parent, a->node);

        deed->offer = (struct pe_rating){
            .has_score = rating.has_score, .score = rating.score, .fitness = rating.fitness};
    }
    return deed;
}

static void append_to(GHashTable *lists, const char *key, gpointer item)
{
    if (!g_hash_table_contains(lists, key)) {
        g_hash_table_insert(lists, (gpointer)key, g_ptr_array_new());
    }
    g_ptr_array_add(g_hash_table_lookup(lists, key), item);
}

static bool is_listed(const GArray *fencings, const char *node)
{
    for (guint i = 0; i < fencings->len; i++) {
        if (g_array_index(fencings, struct forecast_fencing, i).node == node) {
            return true;
        }
    }
    return false;
}

static void note_fencing(struct player *p, pe_sched *s, fence_survey_t *survey, const pe_action *a)
{
    const char *node = plan_keep(p->plan, a->node->name), *reason = pe_fence_reason(s, a);
    struct fence_request request = {.target = node, .allow_suicide = a->node->online};

    if (!fence_ask(survey, &request)->is_fenced) {
        g_hash_table_add(p->unfenceable, (gpointer)node);
    }
    if (reason != NULL && !is_listed(p->play->fencings, node)) {
        struct forecast_fencing fencing = {node, plan_keep(p->plan, reason), true};

        g_array_append_val(p->play->fencings, fencing);
    }
    p->limit_s += interval_parse(pe_option(s, "stonith-timeout"), NULL) / 1000;
}

/* Returns whether the transition does anything that could lead to another one. */
static bool note_plans(struct player *p, pe_sched *s)
{
    fence_survey_t *survey = fence_survey_new(s);
    bool has_work = false;

    for (uint32_t i = 0; i < s->actions.n; i++) {
        const pe_action *a = s->actions.v[i];

        if (is_deed(a)) {
            struct deed *deed = new_deed(p->plan, s, a);

            agents_expect(p->agents, s, a, deed);
            append_to(p->planned, deed_key(p->plan, a->rsc->id, a->task_text, a->node->name), deed);
            p->limit_s += pe_timeout_ms(s, a->rsc, a->task_text) / 1000;
        } else if (is_done(a) && a->task == TASK_STONITH) {
            note_fencing(p, s, survey, a);
        }
        bool connects = a->task == TASK_START && a->rsc != NULL && a->rsc->is_conn;

        p->has_event |= is_done(a) && (is_probe(a->task, a->interval) || connects || a->task == TASK_STONITH);
        has_work = has_work || (is_done(a) && a->interval == 0 && a->task != TASK_CANCEL);
    }
    fence_survey_free(survey);
    return has_work;
}

/* ---- its execution ---- */

static void on_event(void *arg, const struct pe_event *event)
{
    struct player *p = arg;

    if (event->kind == PE_EVENT_FENCING && !same_text(event->task, "on")) {
        p->has_fenced = true;
    } else if (event->kind == PE_EVENT_CLUSTER && same_text(event->task, "clear_failcount") &&
               event->rsc != NULL) {
        g_ptr_array_add(p->expired, (gpointer)plan_keep(p->plan, event->node));
        g_ptr_array_add(p->expired, (gpointer)plan_keep(p->plan, event->rsc));
    } else if (event->kind == PE_EVENT_RESOURCE) {
        GPtrArray *deeds =
            g_hash_table_lookup(p->planned, deed_key(p->plan, event->rsc, event->task, event->node));

        if (deeds != NULL && deeds->len > 0) {
            g_ptr_array_add(p->done, g_ptr_array_remove_index(deeds, 0));
        }
    }
}

static bool can_fence(void *arg, const char *node)
{
    const struct player *p = arg;

    return !g_hash_table_contains(p->unfenceable, node);
}

/* A simulated start leaves the digests of the real one before it, which would ask for a restart for ever. */
static void drop_stale_digests(const xmlNode *status)
{
    xml_foreach(state, status, "node_state") {
        xml_foreach(history, xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource") {
            xml_foreach(entry, history, "lrm_rsc_op") {
                if (same_text(xml_get(entry, "crm-debug-origin"), "crm_simulate")) {
                    xml_unset(entry, "op-restart-digest");
                    xml_unset(entry, "op-force-restart");
                    xml_unset(entry, "under-way");
                }
            }
        }
    }
}

static struct pe_input input_of(const struct player *p)
{
    return (struct pe_input){.cib = p->play->cib, .now = p->plan->input.now, .keep_notes = true};
}

/* A model points into the status, which the remedy changes. */
static void apply_remedy(struct player *p, struct remedy remedy)
{
    XML_AUTO xmlNode *before = xml_copy(p->play->cib);
    pe_sched *model = pe_unpack(&(struct pe_input){.cib = before, .now = p->plan->input.now});

    remedy_apply(&remedy, p->play->cib, model);
    pe_free(model);
}

/* Takes the decision. Returns whether anything has changed its role or place. */
static bool execute(struct player *p, pe_sched *s)
{
    xmlNode *status = xml_first(p->play->cib, "status");

    p->has_fenced = false;
    record_unfencing(s, status);
    pe_simulate(&(struct pe_simulation){.graph = s->graph,
                                        .cib = p->play->cib,
                                        .model = s,
                                        .now = p->plan->input.now.epoch,
                                        .event = on_event,
                                        .can_fence = can_fence,
                                        .delete_histories = true,
                                        .ends_at_connections = true,
                                        .arg = p});
    pe_free(s);
    drop_stale_digests(status);
    for (guint i = 0; i < p->done->len; i++) {
        struct deed *deed = p->done->pdata[i];

        g_ptr_array_add(p->play->deeds, deed);
        p->has_event |= agents_act(p->agents, deed, status);
        if (deed->guest != NULL) { /* what was left unmanaged there has ended with the container */
            xml_free(xml_first(xml_find(status, "node_state", "uname", deed->guest), "lrm"));
        }
    }
    for (guint i = 0; i < p->expired->len; i += 2) {
        apply_remedy(p, (struct remedy){REMEDY_CLEANUP, .node = p->expired->pdata[i],
                                        .resource = p->expired->pdata[i + 1]});
    }
    return p->has_fenced || p->done->len > 0;
}

static bool is_beginning(const xmlNode *synapse)
{
    const char *task = xml_get(xml_first(xml_first(synapse, "action_set"), "rsc_op"), "operation");

    return same_text(task, "start") || same_text(task, "promote");
}

static bool has_ending_and_beginning(const xmlNode *graph)
{
    bool ends = false, begins = false;

    xml_foreach(synapse, graph, "synapse") {
        const char *task = xml_get(xml_first(xml_first(synapse, "action_set"), "rsc_op"), "operation");

        ends = ends || same_text(task, "stop") || same_text(task, "demote");
        begins = begins || is_beginning(synapse);
    }
    return ends && begins;
}

static void drop_beginnings(xmlNode *graph)
{
    for (xmlNode *synapse = xml_first(graph, "synapse"), *next; synapse != NULL; synapse = next) {
        next = xml_next(synapse, "synapse");
        if (is_beginning(synapse)) {
            xml_free(synapse);
        }
    }
}

static pe_sched *decide(struct player *p, bool *has_work)
{
    struct pe_input input = input_of(p);
    pe_sched *s = pe_schedule(&input);

    g_hash_table_remove_all(p->planned);
    g_hash_table_remove_all(p->unfenceable);
    g_ptr_array_set_size(p->done, 0);
    g_ptr_array_set_size(p->expired, 0);
    p->has_event = false;
    mark_stuck_actions(s);
    *has_work = note_plans(p, s);
    return s;
}

/* Leaves the last decision in play->end. */
static void come_to_rest(struct player *p)
{
    unsigned quiet = 0;
    bool was_cut = false;

    p->has_event = true; /* the step itself */
    for (unsigned round = 0;; round++) {
        bool is_due = p->has_event || was_cut, has_work = false;
        pe_sched *s = decide(p, &has_work);
        bool is_mixed = has_ending_and_beginning(s->graph);

        p->play->lacks_event |= !is_due && has_work && quiet == 0;
        has_work = has_work && (is_due || p->variant.timing != DECIDES_ONLY_ON_EVENTS);
        if (!has_work || quiet == QUIET_ENOUGH || round == STEP_ROUNDS_MAX) {
            p->play->comes_to_rest = p->play->comes_to_rest && round < STEP_ROUNDS_MAX;
            p->play->end = s;
            return;
        }
        was_cut = !was_cut && is_mixed && p->variant.timing == DECIDES_AFTER_STOPS;
        if (was_cut) {
            drop_beginnings(s->graph);
        }
        quiet = execute(p, s) ? 0 : quiet + 1;
        p->play->has_event |= is_mixed && p->has_event;
    }
}

/* ---- steps ---- */

static void configure(struct player *p, const xmlNode *configuration)
{
    const struct plan_input *input = &p->plan->input;
    xmlNode *old = xml_first(p->play->cib, "configuration"), *upgraded = NULL;

    xmlAddPrevSibling(old, xml_add_copy(p->play->cib, configuration));
    xml_free(old);
    xml_set(p->play->cib, "validate-with", xml_get(input->cib, "validate-with"));
    if (input->as_scheduled != NULL && input->as_scheduled(p->play->cib, &upgraded) != p->play->cib) {
        xml_free(p->play->cib);
        p->play->cib = upgraded;
    }
}

/* The probes are taken to find what is recorded. But a monitor that has found an unmanaged resource stopped
 * would count as a failure once that is managed, and is forgotten. */
static void forget_stopped(struct player *p, const struct step *step)
{
    g_autoptr(GArray) probes = plan_probes(p->plan->model, step);

    for (guint i = 0; i < probes->len; i++) {
        const struct probe *probe = &g_array_index(probes, struct probe, i);
        const char *name = text_or(probe->rsc->hname, probe->rsc->id);
        const xmlNode *known = pe_history_on(p->plan->model, probe->node->name, name)->xml;

        if (!pe_runs_on(probe->rsc, probe->node) && known != NULL &&
            xmlChildElementCount((xmlNode *)known) > 1) {
            const xmlNode *state =
                xml_find(xml_first(p->play->cib, "status"), "node_state", "uname", probe->node->name);

            xml_free(
                xml_find(xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource", "id", name));
        }
    }
}

static void grant_request(struct player *p, const struct step *step)
{
    if (step->request == REQUEST_PROBE) {
        forget_stopped(p, step);
    } else if (step->cleanups != NULL) {
        for (guint i = 0; i < step->cleanups->len; i++) {
            const struct cleanup *one = &g_array_index(step->cleanups, struct cleanup, i);

            apply_remedy(p, (struct remedy){REMEDY_CLEANUP, .resource = one->service, .node = one->node});
        }
    } else if (step->request == REQUEST_CLEANUP) {
        apply_remedy(p, (struct remedy){REMEDY_CLEANUP, .resource = step->resource});
    } else if (step->request == REQUEST_CONFIRM_OFF) {
        apply_remedy(p, (struct remedy){REMEDY_CONFIRM, .node = step->node});
        pe_sim_node_event(p->plan->model, p->play->cib, step->node, PE_NODE_DOWN, false);
    } else if (step->request == REQUEST_UNSET) {
        const xmlNode *state = xml_find(xml_first(p->play->cib, "status"), "node_state", "uname", step->node);

        xml_foreach(set, xml_first(state, "transient_attributes"), "instance_attributes") {
            xml_free(xml_find(set, "nvpair", "name", step->name));
        }
    }
}

static void play_step(struct player *p, guint number)
{
    struct step *step = plan_step(p->plan, number);

    pe_free(p->play->end);
    configure(p, p->plan->private->configurations->pdata[number]);
    grant_request(p, step);
    p->limit_s = 0;
    come_to_rest(p);
    if (p->variant.conduct != AGENTS_AS_USUAL || p->variant.timing != DECIDES_UNTIL_REST) {
        return;
    }
    diagnosis_t *d = diagnosis_of_decision(p->play->end);

    step->limit_s = p->limit_s;
    if (p->play->missed == NULL && !aim_holds(d, &step->aim)) {
        p->play->missed = plan_keep(p->plan, aim_obstacle(d, &step->aim, true));
        p->play->missed_step = number;
    }
    diagnosis_free(d);
}

/* ---- the end ---- */

/* To add a resource that is disabled is not to ask that anything stops. */
static bool is_newly_disabled(const plan_t *plan, const pe_sched *end, const struct diagnosis_cause *cause)
{
    if (!same_text(cause->code, "target-role") && !same_text(cause->code, "removed")) {
        return false;
    }
    g_autoptr(GPtrArray) former = resources_named(plan->model, text_or(cause->resource, ""));
    g_autoptr(GPtrArray) later = resources_named(end, text_or(cause->resource, ""));

    if (former->len > 0) {
        return !is_disabled(plan->model, former->pdata[0]);
    }
    return later->len == 0 || was_enabled(plan, later->pdata[0]);
}

/* The diagnosis speaks of the end as the present. A reader must not take the planned standby for a fact. */
static const char *as_supposed(plan_t *plan, const char *reason)
{
    g_autoptr(GString) text = g_string_new(reason);

    if (plan_step(plan, 0)->aim.kind == AIM_NODE_EMPTY && plan_step(plan, 0)->changes) {
        g_string_replace(text, " is in standby", " would be in standby", 0);
        g_string_replace(text, " are in standby", " would be in standby", 0);
    }
    return reason != NULL ? plan_keep(plan, text->str) : NULL;
}

static void diagnose(plan_t *plan, diagnosis_t *d, const pe_rsc *r, struct destiny *destiny)
{
    const struct diagnosis_finding *f = finding_of(d, r);
    const char *blocked = blocked_text(d, r);

    destiny->is_blocked = blocked != NULL;
    destiny->is_down = f->should_run && (!f->active || f->lacks_promoted);
    destiny->is_excused = lost_only_disabled(r, f);
    for (size_t i = 0; i < f->n_causes; i++) {
        destiny->is_excused = destiny->is_excused || is_newly_disabled(plan, d->s, &f->causes[i]);
    }
    if (destiny->is_down) {
        const struct diagnosis_cause *cause = cause_up_to_agent(f);

        destiny->awaits = cause != NULL ? plan_keep(plan, text_or(cause->source, "an attribute")) : NULL;
    }
    destiny->reason = as_supposed(plan, destiny->is_down || blocked == NULL ? f->reason : blocked);
}

static const char *unstarted_in(const struct player *p, const pe_rsc *top)
{
    g_autoptr(GPtrArray) primitives = g_ptr_array_new();

    pe_add_primitives(top, primitives);
    for (guint i = 0; i < primitives->len; i++) {
        const char *id = primitive_id(primitives->pdata[i]);

        if (is_added(p->play->lineage, id) && !is_disabled(p->play->end, primitives->pdata[i]) &&
            !runs_in(p->play->end, id)) {
            return plan_keep(p->plan, top->variant == PE_BUNDLE ? top->id : id);
        }
    }
    return NULL;
}

static struct destiny *add_destiny(struct player *p, const char *id, const pe_rsc *r)
{
    struct destiny *destiny = g_new0(struct destiny, 1);

    destiny->id = plan_keep(p->plan, id);
    destiny->kind = service_kind(r);
    destiny->is_service = is_service(r);
    destiny->has_instances = r->variant == PE_CLONE || r->variant == PE_BUNDLE;
    destiny->deeds = g_ptr_array_new();
    g_ptr_array_add(p->play->destinies, destiny);
    g_hash_table_insert(p->play->by_id, (gpointer)destiny->id, destiny);
    return destiny;
}

static GPtrArray *top_resources(const pe_sched *s)
{
    GPtrArray *tops = g_ptr_array_new();

    for (uint32_t i = 0; i < s->resources.n; i++) {
        g_ptr_array_add(tops, s->resources.v[i]);
    }
    g_ptr_array_sort(tops, by_configuration);
    return tops;
}

static void add_deleted(struct player *p, const char *id, const pe_rsc *r)
{
    if (!g_hash_table_contains(p->play->by_id, id)) {
        struct destiny *destiny = add_destiny(p, id, r);

        destiny->is_deleted = destiny->is_excused = true;
        destiny->after.v = g_array_new(FALSE, FALSE, sizeof(struct place));
    }
}

/* Of a service that is regrouped, only the primitives that no other one takes are deleted. */
static void add_remains(struct player *p, const pe_rsc *top)
{
    g_autoptr(GPtrArray) primitives = g_ptr_array_new();

    pe_add_primitives(top, primitives);
    for (guint i = 0; i < primitives->len; i++) {
        const pe_rsc *r = primitives->pdata[i];
        const char *heir = heir_of(p->play->lineage, primitive_id(r), top->id);

        add_deleted(p, heir, same_text(heir, top->id) ? top : r);
    }
}

static void assign_deeds(struct player *p)
{
    for (guint i = 0; i < p->play->deeds->len; i++) {
        struct deed *deed = p->play->deeds->pdata[i];
        struct destiny *destiny =
            g_hash_table_lookup(p->play->by_id, heir_of(p->play->lineage, deed->primitive, deed->service));

        if (destiny != NULL) {
            g_ptr_array_add(destiny->deeds, deed);
        }
    }
}

static void conclude(struct player *p)
{
    pe_sched *s = p->play->end;
    diagnosis_t *d = diagnosis_of_decision(s);
    g_autoptr(GPtrArray) last = top_resources(s);
    g_autoptr(GPtrArray) first = top_resources(p->plan->model);

    p->play->lineage = lineage_new(p->plan, s);
    for (guint i = 0; i < last->len; i++) {
        const pe_rsc *r = last->pdata[i];

        if (!r->orphan || r->running.n > 0) {
            struct destiny *destiny = add_destiny(p, r->id, r);

            destiny->is_deleted = r->orphan;
            destiny->after = lasting_places(p->plan, places_of(r, s));
            diagnose(p->plan, d, r, destiny);
            destiny->unstarted = destiny->is_down ? unstarted_in(p, r) : NULL;
        }
    }
    for (guint i = 0; i < first->len; i++) {
        const pe_rsc *r = first->pdata[i];

        if (is_regrouped(p->play->lineage, r->id)) {
            add_remains(p, r);
        } else if (!r->orphan || r->running.n > 0) {
            add_deleted(p, r->id, r);
        }
    }
    assign_deeds(p);
    diagnosis_free(d);
}

static void free_destiny(gpointer data)
{
    struct destiny *destiny = data;

    places_free(&destiny->after);
    g_ptr_array_unref(destiny->deeds);
    g_free(destiny);
}

static GHashTable *new_lists(void)
{
    return g_hash_table_new_full(g_str_hash, g_str_equal, NULL, (GDestroyNotify)g_ptr_array_unref);
}

struct play *play_new(plan_t *plan, struct variant variant, bool with_steps)
{
    struct play *play = g_new(struct play, 1);
    g_autoptr(GHashTable) planned = new_lists();
    g_autoptr(GHashTable) unfenceable = g_hash_table_new(g_str_hash, g_str_equal);
    g_autoptr(GPtrArray) done = g_ptr_array_new();
    g_autoptr(GPtrArray) expired = g_ptr_array_new();
    struct player p = {plan,
                       play,
                       agents_new(plan, variant.conduct),
                       planned,
                       unfenceable,
                       done,
                       .expired = expired,
                       .variant = variant};

    *play = (struct play){.destinies = g_ptr_array_new_with_free_func(free_destiny),
                          .by_id = g_hash_table_new(g_str_hash, g_str_equal),
                          .deeds = g_ptr_array_new(),
                          .fencings = g_array_new(FALSE, FALSE, sizeof(struct forecast_fencing)),
                          .comes_to_rest = true,
                          .cib = xml_copy(plan->private->scheduled)};
    if (xml_first(play->cib, "status") == NULL) {
        xml_add(play->cib, "status");
    }
    if (with_steps && plan->steps->len > 0) {
        play_step(&p, 0);
        for (guint i = 1; i < plan->steps->len; i++) {
            play_step(&p, i);
        }
    } else {
        come_to_rest(&p);
    }
    conclude(&p);
    play->variables = g_ptr_array_ref((GPtrArray *)agents_variables(p.agents));
    agents_free(p.agents);
    return play;
}

bool destiny_has_deed(const struct destiny *destiny, const struct deed *wanted)
{
    for (guint i = 0; destiny != NULL && i < destiny->deeds->len; i++) {
        const struct deed *deed = destiny->deeds->pdata[i];

        if (deed->resource == wanted->resource && deed->task == wanted->task && deed->node == wanted->node) {
            return true;
        }
    }
    return false;
}

void play_free(struct play *play)
{
    if (play == NULL) {
        return;
    }
    g_ptr_array_unref(play->destinies);
    g_hash_table_unref(play->by_id);
    g_ptr_array_unref(play->deeds);
    g_array_unref(play->fencings);
    g_ptr_array_unref(play->variables);
    lineage_free(play->lineage);
    pe_free(play->end);
    xml_free(play->cib);
    g_free(play);
}
