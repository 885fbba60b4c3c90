/* The steps of a plan in a play: each is written into a copy of the CIB, which then comes to rest. */
#include "analysis/plan/parts.h"

#include "pengine/primitives.h"
#include "pengine/simulate.h"

/* ---- the setup ---- */

static bool is_permanent(const xmlNode *configuration, const char *name)
{
    xml_foreach(node, xml_first(configuration, "nodes"), "node") {
        if (setting_has((struct setting){node, "instance_attributes", name}, nullptr)) {
            return true;
        }
    }
    return false;
}

static void add_attributes_read(plan_t *plan, const xmlNode *element)
{
    const char *name = xml_get(element, xml_is(element, "expression") ? "attribute" : "score-attribute");

    if (name != nullptr && name[0] != '#' && !is_permanent(plan->configuration, name) &&
        !g_ptr_array_find(plan->private->attributes, plan_keep(plan, name), nullptr)) {
        g_ptr_array_add(plan->private->attributes, (gpointer)plan_keep(plan, name));
    }
    xml_foreach(child, element, nullptr) {
        add_attributes_read(plan, child);
    }
}

/* Only an unclean node is being fenced. The daemons are asked once, so that all plays get the same answer. */
static struct diagnosis_fencings fencings_so_far(void *arg, const char *node)
{
    plan_t *plan = arg;
    const pe_node *n = pe_node_by_name(plan->model, node);

    if (n == nullptr || !n->unclean || plan->input.consult == nullptr) {
        return (struct diagnosis_fencings){};
    }
    struct diagnosis_fencings *known = g_hash_table_lookup(plan->private->fencings, n);

    if (known == nullptr) {
        diagnosis_t *d = diagnosis_of_decision(plan->model);

        plan->input.consult(d, plan->input.arg);
        const struct diagnosis_fencings answer = fencings_of(d, n);

        known = g_new(struct diagnosis_fencings, 1);
        *known = (struct diagnosis_fencings){.failed = answer.failed,
                                             .words = plan_keep(plan, answer.words),
                                             .found_no_device = answer.found_no_device};
        g_hash_table_insert(plan->private->fencings, (gpointer)n, known);
        diagnosis_free(d);
    }
    return *known;
}

struct play_setup setup_for(plan_t *plan, struct variant variant)
{
    const struct step *first = plan->steps->len > 0 ? plan_step(plan, 0) : nullptr;
    bool begins_standby = first != nullptr && first->aim.kind == AIM_NODE_EMPTY && first->changes;

    add_attributes_read(plan, xml_first(plan->configuration, "constraints"));
    return (struct play_setup){.now = plan->input.now,
                               .sanitized = plan->input.sanitized,
                               .present = plan->model,
                               .texts = plan->private->texts,
                               .variant = variant,
                               .attributes = plan->private->attributes,
                               .durations = plan->input.durations,
                               .standby = begins_standby ? first->aim.node : nullptr,
                               .devices = AGENTS_AS_RECORDED,
                               .fencings = fencings_so_far,
                               .arg = plan};
}

/* ---- steps ---- */

/* A model points into the status, which the remedy changes. */
static void apply_remedy(plan_t *plan, struct play *play, struct remedy remedy)
{
    XML_AUTO xmlNode *before = xml_copy(play->cib);
    pe_sched *model = pe_unpack(&(struct pe_input){.cib = before, .now = plan->input.now});

    remedy_apply(&remedy, play->cib, model);
    pe_free(model);
}

static void configure(plan_t *plan, struct play *play, const xmlNode *configuration)
{
    const struct plan_input *input = &plan->input;
    xmlNode *old = xml_first(play->cib, "configuration"), *upgraded = nullptr;

    xmlAddPrevSibling(old, xml_add_copy(play->cib, configuration));
    xml_free(old);
    xml_set(play->cib, "validate-with", xml_get(input->cib, "validate-with"));
    if (input->as_scheduled != nullptr && input->as_scheduled(play->cib, &upgraded) != play->cib) {
        xml_free(play->cib);
        play->cib = upgraded;
    }
}

/* The probes are taken to find what is recorded. But a monitor that has found an unmanaged resource stopped
 * would count as a failure once that is managed, and is forgotten. */
static void forget_stopped(plan_t *plan, struct play *play, const struct step *step)
{
    g_autoptr(GArray) probes = plan_probes(plan->model, step);

    for (guint i = 0; i < probes->len; i++) {
        const struct probe *probe = &g_array_index(probes, struct probe, i);
        const char *name = text_or(probe->rsc->hname, probe->rsc->id);
        const xmlNode *known = pe_history_on(plan->model, probe->node->name, name)->xml;

        if (!pe_runs_on(probe->rsc, probe->node) && known != nullptr &&
            xmlChildElementCount((xmlNode *)known) > 1) {
            const xmlNode *state =
                xml_find(xml_first(play->cib, "status"), "node_state", "uname", probe->node->name);

            xml_free(
                xml_find(xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource", "id", name));
        }
    }
}

static void grant_request(plan_t *plan, struct play *play, const struct step *step)
{
    if (step->request == REQUEST_PROBE) {
        forget_stopped(plan, play, step);
    } else if (step->cleanups != nullptr) {
        for (guint i = 0; i < step->cleanups->len; i++) {
            const struct cleanup *one = &g_array_index(step->cleanups, struct cleanup, i);

            apply_remedy(plan, play,
                         (struct remedy){REMEDY_CLEANUP, .resource = one->service, .node = one->node});
        }
    } else if (step->request == REQUEST_CLEANUP) {
        apply_remedy(plan, play, (struct remedy){REMEDY_CLEANUP, .resource = step->resource});
    } else if (step->request == REQUEST_CONFIRM_OFF) {
        apply_remedy(plan, play, (struct remedy){REMEDY_CONFIRM, .node = step->node});
        pe_sim_node_event(plan->model, play->cib, step->node, PE_NODE_DOWN, false);
    } else if (step->request == REQUEST_UNSET) {
        const xmlNode *state = xml_find(xml_first(play->cib, "status"), "node_state", "uname", step->node);

        xml_foreach(set, xml_first(state, "transient_attributes"), "instance_attributes") {
            xml_free(xml_find(set, "nvpair", "name", step->name));
        }
    }
}

static void check_aim(plan_t *plan, struct play *play, guint number)
{
    struct step *step = plan_step(plan, number);

    step->limit_s = play->limit_s;
    if (play->missed == nullptr && !aim_holds(play_diagnosis(play), &step->aim)) {
        play->missed = plan_keep(plan, aim_obstacle(play_diagnosis(play), &step->aim, true));
        play->missed_step = number;
    }
}

struct play *play_steps(plan_t *plan, struct play_setup setup, bool with_steps)
{
    bool is_usual = setup.variant.conduct == AGENTS_AS_USUAL && setup.variant.timing == DECIDES_UNTIL_REST &&
                    setup.failures == nullptr;

    setup.cib = xml_copy(plan->private->scheduled);
    struct play *play = play_begin(&setup);

    if (!with_steps || plan->steps->len == 0) {
        play_to_rest(play);
        return play;
    }
    for (guint i = 0; i < plan->steps->len; i++) {
        play->step = i;
        play_resume(play);
        configure(plan, play, plan->private->configurations->pdata[i]);
        grant_request(plan, play, plan_step(plan, i));
        play_to_rest(play);
        if (is_usual) {
            check_aim(plan, play, i);
        }
    }
    return play;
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

static const char *unstarted_in(plan_t *plan, const struct play *play, const pe_rsc *top)
{
    g_autoptr(GPtrArray) primitives = g_ptr_array_new();

    pe_add_primitives(top, primitives);
    for (guint i = 0; i < primitives->len; i++) {
        const char *id = primitive_id(primitives->pdata[i]);

        if (is_added(play->lineage, id) && !is_disabled(play->end, primitives->pdata[i]) &&
            !runs_in(play->end, id)) {
            return plan_keep(plan, top->variant == PE_BUNDLE ? top->id : id);
        }
    }
    return nullptr;
}

static void judge_destiny(plan_t *plan, struct play *play, struct destiny *destiny, GHashTable *judged);

/* The diagnosis follows a chain of dependencies only so far. The finding of its last link goes on. */
static bool is_excused_further_on(plan_t *plan, struct play *play, const struct diagnosis_finding *f,
                                  GHashTable *judged)
{
    for (size_t i = 1; i < f->n_causes; i++) {
        const char *last = same_text(f->causes[i].code, "long-chain") ? f->causes[i - 1].resource : nullptr;
        const pe_rsc *r = pe_rsc_by_id(play->end, last);
        struct destiny *link = r != nullptr ? g_hash_table_lookup(play->by_id, pe_outer(r)->id) : nullptr;

        if (link != nullptr) {
            judge_destiny(plan, play, link, judged);
            if (link->is_excused) {
                return true;
            }
        }
    }
    return false;
}

static void judge_destiny(plan_t *plan, struct play *play, struct destiny *destiny, GHashTable *judged)
{
    const struct diagnosis_finding *f = g_hash_table_add(judged, destiny) ? play_diagnose(destiny) : nullptr;

    if (f == nullptr) {
        return;
    }
    const char *blocked = blocked_text(play_diagnosis(play), destiny->rsc);

    destiny->is_blocked = blocked != nullptr;
    destiny->is_excused = lost_only_disabled(destiny->rsc, f);
    for (size_t i = 0; i < f->n_causes; i++) {
        destiny->is_excused = destiny->is_excused || is_newly_disabled(plan, play->end, &f->causes[i]);
    }
    destiny->is_excused = destiny->is_excused || is_excused_further_on(plan, play, f, judged);
    if (destiny->is_down) {
        destiny->unstarted = unstarted_in(plan, play, destiny->rsc);
    } else if (blocked != nullptr) {
        destiny->reason = plan_keep(plan, blocked);
    }
}

struct play *play_new(plan_t *plan, struct variant variant, bool with_steps)
{
    struct play *play = play_steps(plan, setup_for(plan, variant), with_steps);
    g_autoptr(GHashTable) judged = g_hash_table_new(nullptr, nullptr);

    play_conclude(play);
    for (guint i = 0; i < play->destinies->len; i++) {
        judge_destiny(plan, play, play->destinies->pdata[i], judged);
    }
    return play;
}
