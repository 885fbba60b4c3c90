/* The intent restart. A clone is restarted instance by instance, unless that interrupts more. */
#include "analysis/plan/parts.h"

#include "cib/document/compare.h"

static bool is_active(const pe_sched *s, const char *id)
{
    g_autoptr(GPtrArray) named = resources_named(s, id);

    for (guint i = 0; i < named->len; i++) {
        if (pe_active(named->pdata[i], false)) {
            return true;
        }
    }
    return false;
}

static void add_restart_at_once(plan_t *plan, const char *id)
{
    plan_add_hold(plan, (const char *[]){id, nullptr}, plan_text(plan, "stop %s", id));
    plan_add_step(plan,
                  (struct step){plan_text(plan, "start %s again", id), .aim = {AIM_RUNS, .resource = id}});
}

/* ---- instance by instance ---- */

static void add_instance(plan_t *plan, const pe_rsc *clone, const char *node)
{
    plan_add_hold_on(plan, clone->id, node, plan_text(plan, "stop %s on %s", clone->id, node));
    plan_add_step(plan, (struct step){"start it again", .resource = clone->id, .node = node,
                                      .aim = {AIM_RUNS, .resource = clone->id}, .is_checkpoint = true});
}

/* Of those in that role. The places are in the order of their nodes. */
static void add_instances(plan_t *plan, const pe_rsc *clone, const struct places *places, bool promoted)
{
    for (guint i = 0; i < places->v->len; i++) {
        const struct place *place = &g_array_index(places->v, struct place, i);
        bool is_last_there = i + 1 == places->v->len || place[1].node != place->node;

        if (is_last_there && (place->role == ROLE_PROMOTED) == promoted) {
            add_instance(plan, clone, place->node);
        }
    }
}

static bool leaves_trace(const plan_t *plan)
{
    XML_AUTO xmlNode *left = xml_copy(present_configuration(plan));

    for (guint i = 0; i < plan->steps->len; i++) {
        xmlNode *next = plan_edit(left, i > 0 ? plan_step(plan, i - 1) : nullptr, plan_step(plan, i));

        xml_free(left);
        left = next;
    }
    return !tree_equal(left, present_configuration(plan));
}

/* With several promoted instances, the others go on working while one is restarted. Returns NULL, or a clause
 * on why it cannot be done. */
static const char *add_restart_in_turns(plan_t *plan, const pe_rsc *clone, const struct places *places)
{
    unsigned primaries = 0;

    for (guint i = 0; i < places->v->len; i++) {
        primaries += g_array_index(places->v, struct place, i).role == ROLE_PROMOTED;
    }
    add_instances(plan, clone, places, false);
    if (primaries == 1) {
        intent_switchover(plan, &(struct intent){.resource = clone->id});
    }
    if (plan->obstacles->len > 0) {
        return "no replica could take over";
    }
    if (primaries == 1) { /* the next hold removes the constraint, so that the role cannot fall back */
        g_array_set_size(plan->steps, plan->steps->len - 1);
    }
    add_instances(plan, clone, places, true);
    return leaves_trace(plan) ? "a switchover would remove its pin" : nullptr;
}

static void drop_steps(plan_t *plan)
{
    g_array_set_size(plan->steps, 0);
    g_array_set_size(plan->obstacles, 0);
    plan->private->data_at_stake = false;
}

/* How often the users of a service notice: each time that one of its primitives stops or is demoted.
 * Instances that are alike count once, if all of them stop together. */
static unsigned interruptions_of(const struct destiny *destiny, bool stop_together)
{
    g_autoptr(GHashTable) counts = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, nullptr);
    unsigned most = 0;

    for (guint i = 0; i < destiny->deeds->len; i++) {
        const struct deed *deed = destiny->deeds->pdata[i];
        g_autofree char *key =
            g_strjoin(" ", deed->resource, deed->task, destiny->has_instances ? deed->node : "", nullptr);
        unsigned count = GPOINTER_TO_UINT(g_hash_table_lookup(counts, key)) + 1;

        if (deed->interrupts) {
            g_hash_table_insert(counts, g_steal_pointer(&key), GUINT_TO_POINTER(count));
            most = MAX(most, count);
        }
        most = MAX(most, deed->ends_instance && stop_together ? 1U : 0U);
    }
    return most;
}

struct cost {
    unsigned interruptions;
    bool reaches_aims;
};

static struct cost cost_so_far(plan_t *plan, bool is_at_once)
{
    struct play *play = play_so_far(plan);
    struct cost cost = {.reaches_aims = play->missed == nullptr && play->comes_to_rest};

    for (guint i = 0; i < play->destinies->len; i++) {
        cost.interruptions += interruptions_of(play->destinies->pdata[i], is_at_once);
    }
    play_free(play);
    return cost;
}

/* Leaves the steps in the plan, or returns a clause on why all at once is better. */
static const char *try_turns(plan_t *plan, const pe_rsc *clone, const char *id, const struct places *places)
{
    add_restart_at_once(plan, id);
    struct cost at_once = cost_so_far(plan, true);

    drop_steps(plan);
    const char *objection = add_restart_in_turns(plan, clone, places);

    if (objection == nullptr) {
        struct cost in_turns = cost_so_far(plan, false);

        objection = !in_turns.reaches_aims ? "the cluster would not restart one instance after the other"
                    : in_turns.interruptions > at_once.interruptions ? "that interrupts less"
                                                                     : nullptr;
    }
    if (objection != nullptr) {
        drop_steps(plan);
    }
    return objection;
}

/* Returns whether it has added the steps. A ban cannot name a member of a cloned group. */
static bool restart_in_turns(plan_t *plan, const pe_rsc *r, const char *id)
{
    const pe_rsc *clone = placed_as(r);
    bool has_instances = clone->variant == PE_CLONE || clone->variant == PE_BUNDLE;
    bool is_member = r->parent != nullptr && r->parent->variant == PE_GROUP;

    if (!has_instances || is_member || plan->input.blind != nullptr || !plan_may_ban(plan, clone->id)) {
        return false;
    }
    struct places places = places_of(clone, plan->model);
    bool has_several = places.v->len > 1 && g_array_index(places.v, struct place, 0).node !=
                                                g_array_index(places.v, struct place, places.v->len - 1).node;
    const char *objection = has_several ? try_turns(plan, clone, id, &places) : nullptr;

    places_free(&places);
    if (objection != nullptr) {
        plan_note(plan, plan_text(plan, "All instances of %s are restarted at once, because %s.", clone->id,
                                  objection));
    }
    return has_several && objection == nullptr;
}

static void restart(plan_t *plan, const struct intent *intent, bool is_at_once)
{
    const char *id = plan_keep(plan, intent->resource);
    const pe_rsc *r = known_resource(plan, id);

    if (r == nullptr) {
        return;
    }
    if (!is_active(plan->model, id)) {
        plan_refuse(plan, OBSTACLE_NOT_APPLICABLE, id, nullptr,
                    "%s does not run, so it cannot be restarted. Use start, or cleanup after a failure.", id);
    } else if (is_at_once || !restart_in_turns(plan, r, id)) {
        add_restart_at_once(plan, id);
    }
}

void intent_restart(plan_t *plan, const struct intent *intent)
{
    restart(plan, intent, false);
}

void intent_restart_at_once(plan_t *plan, const struct intent *intent)
{
    restart(plan, intent, true);
}
