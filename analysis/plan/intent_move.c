/* The intents that work with location constraints: move, switchover, pin, ban and clear. */
#include "analysis/plan/parts.h"

#include "analysis/plan/cli_constraints.h"

/* In these steps, name is the constraint's id, and value its role. */

static void remove_constraint(xmlNode *configuration, const struct step *step)
{
    xml_free(xml_find(constraints_in(configuration), "rsc_location", "id", step->name));
}

/* node NULL: all. */
static void remove_constraints(xmlNode *configuration, const char *prefix, const char *resource,
                               const char *node)
{
    for (xmlNode *location = xml_first(constraints_in(configuration), "rsc_location"), *next;
         location != NULL; location = next) {
        next = xml_next(location, "rsc_location");
        if (cli_constraint_is_for(location, resource, node) && g_str_has_prefix(xml_id(location), prefix)) {
            xml_free(location);
        }
    }
}

/* The pin of a member holds its whole group. So the pins within one top-level resource count as one. These
 * are the ones beside the resource's own: xmlNode, to g_ptr_array_unref(). */
static GPtrArray *other_pins(const xmlNode *configuration, const char *resource)
{
    const xmlNode *top = outermost_element(resource_element(configuration, resource));
    g_autofree char *own = cli_prefer_id(resource);
    GPtrArray *pins = g_ptr_array_new();

    xml_foreach(location, xml_first(configuration, "constraints"), "rsc_location") {
        const char *id = text_or(xml_id(location), ""), *pinned = xml_get(location, "rsc");

        if (top != NULL && pinned != NULL && g_str_has_prefix(id, CLI_PREFER) && !same_text(id, own) &&
            outermost_element(resource_element(configuration, pinned)) == top) {
            g_ptr_array_add(pins, location);
        }
    }
    return pins;
}

static void remove_other_pins(xmlNode *configuration, const char *resource)
{
    g_autoptr(GPtrArray) pins = other_pins(configuration, resource);

    for (guint i = 0; i < pins->len; i++) {
        xml_free(pins->pdata[i]);
    }
}

/* For the end of a step's text. */
static const char *other_pins_text(plan_t *plan, const char *resource)
{
    g_autoptr(GPtrArray) pins = other_pins(present_configuration(plan), resource);

    for (guint i = 0; i < pins->len; i++) {
        pins->pdata[i] = (gpointer)xml_id(pins->pdata[i]);
    }
    return pins->len > 0 ? plan_text(plan, ", and remove %s", list_text(plan->model, pins)) : "";
}

/* An earlier constraint of that id keeps its place, so that writing the same one again changes nothing. */
static void replace_earlier(xmlNode *added)
{
    xmlNode *earlier = xml_find(added->parent, "rsc_location", "id", xml_id(added));

    if (earlier != added) {
        xmlReplaceNode(earlier, added);
        xmlFreeNode(earlier);
    }
}

static void prefer(xmlNode *configuration, const struct step *step)
{
    char end[48];
    struct cli_constraint c = {step->resource, step->node, step->value, step->take_back != NULL ? end : NULL};

    until_text(step, end);
    remove_other_pins(configuration, step->resource);
    replace_earlier(cli_add_prefer(constraints_in(configuration), &c));
}

/* The scheduler ignores the role of a constraint that has a rule. For a clone that is welcome: an instance
 * whose score turns negative meanwhile is then not promoted. In a bundle it would draw a container to that
 * node. */
static void prefer_replica(xmlNode *configuration, const struct step *step)
{
    prefer(configuration, step);
    xmlNode *location = xml_find(constraints_in(configuration), "rsc_location", "id", step->name);

    xml_set(xml_first(location, "rule"), "role", step->value);
}

static void pin(xmlNode *configuration, const struct step *step)
{
    remove_constraints(configuration, CLI_BAN, step->resource, step->node);
    prefer(configuration, step);
}

static void ban(xmlNode *configuration, const struct step *step)
{
    struct cli_constraint c = {step->resource, step->node, step->value, NULL};

    replace_earlier(cli_add_ban(constraints_in(configuration), step->name, &c));
}

static void clear_members(xmlNode *configuration, const xmlNode *element)
{
    xml_foreach(member, element, NULL) {
        if (is_resource_element(member)) {
            remove_hold(configuration, xml_id(member));
            remove_constraints(configuration, "", xml_id(member), NULL);
            clear_members(configuration, member);
        }
    }
}

static void clear(xmlNode *configuration, const struct step *step)
{
    clear_members(configuration, resource_element(configuration, step->resource));
    remove_other_pins(configuration, step->resource);
    remove_hold(configuration, step->resource);
    remove_constraints(configuration, "", step->resource, NULL);
    remove_constraints(configuration, "", step->name, NULL);
}

static const char *prefer_id(plan_t *plan, const pe_rsc *r)
{
    g_autofree char *id = cli_prefer_id(r->id);

    return plan_keep(plan, id);
}

static const char *promoted_role(const plan_t *plan)
{
    return plan->input.has_old_roles ? "Master" : "Promoted";
}

/* node: that the constraint names. For a replica of a bundle it is not the one that the aim names. */
static void add_move(plan_t *plan, const pe_rsc *r, const pe_node *node, struct aim aim)
{
    const char *id = prefer_id(plan, r);
    bool replaces = xml_find(xml_first(present_configuration(plan), "constraints"), NULL, "id", id) != NULL;
    bool promotes = aim.kind == AIM_PROMOTED_ON;
    g_autoptr(GPtrArray) pins = other_pins(present_configuration(plan), r->id);

    if (replaces) {
        g_ptr_array_add(plan->removed_pins, (gpointer)id);
    }
    for (guint i = 0; i < pins->len; i++) {
        g_ptr_array_add(plan->removed_pins, (gpointer)plan_keep(plan, xml_id(pins->pdata[i])));
    }
    plan->private->data_at_stake = true;
    plan_add_step(plan,
                  (struct step){plan_text(plan, "%s %s %s %s with the constraint %s%s%s",
                                          promotes ? "promote" : "move", r->id, promotes ? "on" : "to",
                                          aim.node, id, replaces ? ", in the place of the present one" : "",
                                          other_pins_text(plan, r->id)),
                                pe_is_bundle_node(node) && promotes ? prefer_replica : prefer,
                                .take_back = remove_constraint, .resource = r->id, .node = node->name,
                                .name = id, .value = promotes ? promoted_role(plan) : "Started", .aim = aim});
    plan_add_step(plan, (struct step){plan_text(plan, "remove the constraint %s", id), .aim = aim});
}

static void add_nothing(plan_t *plan, struct aim aim)
{
    plan_add_step(plan, (struct step){"change nothing", .aim = aim});
}

/* ---- switchover ---- */

static const struct pe_rating *best_standby(const GArray *ratings)
{
    const struct pe_rating *best = NULL;

    for (guint i = 0; i < ratings->len; i++) {
        const struct pe_rating *one = &g_array_index(ratings, struct pe_rating, i);
        bool is_candidate =
            !is_promoted(one->instance) && one->fitness != PE_UNFIT && pe_node_available(one->host, 0, false);

        if (is_candidate && (best == NULL || one->score > best->score)) {
            best = one;
        }
    }
    return best;
}

static const struct pe_rating *replica_on(const GArray *ratings, const pe_node *n)
{
    for (guint i = 0; i < ratings->len; i++) {
        const struct pe_rating *one = &g_array_index(ratings, struct pe_rating, i);

        if (one->host == n || one->node == n) {
            return one;
        }
    }
    return NULL;
}

static const char *score_words(plan_t *plan, const struct pe_rating *rating)
{
    return rating->has_score ? plan_text(plan, "score %s", number_text(plan->model, rating->score))
                             : "no score";
}

static void refuse_unfit(plan_t *plan, const pe_rsc *r, const struct pe_rating *unfit, const GArray *ratings)
{
    const struct pe_rating *best = best_standby(ratings);

    plan_refuse(
        plan, OBSTACLE_UNFIT_REPLICA, r->id, unfit->host->name,
        "The agent does not offer %s for promotion (%s).%s", unfit->host->name, score_words(plan, unfit),
        best != NULL ? plan_text(plan, " %s is fit (%s).", best->host->name, score_words(plan, best)) : "");
}

static void refuse_all(plan_t *plan, const pe_rsc *r, const GArray *ratings)
{
    for (guint i = 0; i < ratings->len; i++) {
        const struct pe_rating *one = &g_array_index(ratings, struct pe_rating, i);

        if (!is_promoted(one->instance) && one->fitness == PE_UNFIT) {
            refuse_unfit(plan, r, one, ratings);
        }
    }
    if (plan->obstacles->len == 0) {
        plan_refuse(plan, OBSTACLE_NOT_APPLICABLE, r->id, NULL, "%s has no replica that could take over.",
                    r->id);
    }
}

static void switch_over(plan_t *plan, const pe_rsc *r, const pe_node *n)
{
    g_autoptr(GArray) ratings = pe_ratings(plan->model, r);
    const struct pe_rating *target = n != NULL ? replica_on(ratings, n) : best_standby(ratings);

    if (target == NULL && n == NULL) {
        refuse_all(plan, r, ratings);
    } else if (target == NULL) {
        plan_refuse(plan, OBSTACLE_NOT_APPLICABLE, r->id, n->name, "%s has no replica on %s.", r->id,
                    n->name);
    } else if (is_promoted(target->instance)) {
        add_nothing(plan, (struct aim){AIM_PROMOTED_ON, r->id, .node = target->host->name});
    } else if (target->fitness == PE_UNFIT) {
        refuse_unfit(plan, r, target, ratings);
    } else {
        add_move(plan, r, target->node, (struct aim){AIM_PROMOTED_ON, r->id, .node = target->host->name});
    }
}

void intent_switchover(plan_t *plan, const struct intent *intent)
{
    const pe_rsc *r = known_resource(plan, intent->resource);
    const pe_node *n = r != NULL && intent->node != NULL ? known_node(plan, intent->node) : NULL;

    if (plan->obstacles->len > 0 || r == NULL) {
        return;
    }
    if (promotable_of(placed_as(r)) == NULL) {
        plan_refuse(plan, OBSTACLE_NOT_APPLICABLE, intent->resource, NULL,
                    "%s is not promotable. Use move for it.", intent->resource);
        return;
    }
    switch_over(plan, placed_as(r), n);
}

/* ---- the others ---- */

/* False after a refusal. */
static bool look_up(plan_t *plan, const struct intent *intent, const pe_rsc **r, const pe_node **n)
{
    *r = known_resource(plan, intent->resource);
    *n = *r != NULL ? known_node(plan, intent->node) : NULL;
    if (*n == NULL) {
        return false;
    }
    *r = placed_as(*r);
    return true;
}

static bool is_on(plan_t *plan, const pe_rsc *r, const pe_node *n)
{
    struct places now = places_of(r, plan->model);
    bool found = false;

    for (guint i = 0; i < now.v->len; i++) {
        found = found || g_array_index(now.v, struct place, i).node == n->name;
    }
    places_free(&now);
    return found;
}

void intent_move(plan_t *plan, const struct intent *intent)
{
    const pe_rsc *r;
    const pe_node *n;

    if (!look_up(plan, intent, &r, &n)) {
        return;
    }
    struct aim aim = {AIM_RUNS_ON, r->id, .node = n->name};

    if (!is_on(plan, r, n)) {
        add_move(plan, r, n, aim);
    } else if (promotable_of(r) != NULL) {
        switch_over(plan, r, n);
    } else {
        add_nothing(plan, aim);
    }
}

void intent_pin(plan_t *plan, const struct intent *intent)
{
    const pe_rsc *r;
    const pe_node *n;

    if (look_up(plan, intent, &r, &n)) {
        /* for a disabled resource, the pin says where it will start */
        enum aim_kind kind = is_disabled(plan->model, r) ? AIM_REST : AIM_RUNS_ON;

        plan->private->data_at_stake = true;
        plan_add_step(plan,
                      (struct step){plan_text(plan, "keep %s on %s with the constraint %s%s", r->id, n->name,
                                              prefer_id(plan, r), other_pins_text(plan, r->id)),
                                    pin, .resource = r->id, .node = n->name, .value = "Started",
                                    .aim = {kind, r->id, .node = n->name}});
    }
}

void intent_ban(plan_t *plan, const struct intent *intent)
{
    const pe_rsc *r;
    const pe_node *n;

    if (look_up(plan, intent, &r, &n)) {
        g_autofree char *id = cli_ban_id(r->id, n->name);

        plan_add_step(
            plan, (struct step){plan_text(plan, "keep %s off %s with the constraint %s", r->id, n->name, id),
                                ban, .resource = r->id, .node = n->name, .name = plan_keep(plan, id),
                                .value = "Started", .aim = {AIM_NOT_ON, r->id, .node = n->name}});
    }
}

void intent_clear(plan_t *plan, const struct intent *intent)
{
    const char *id = plan_keep(plan, intent->resource);
    const pe_rsc *r = known_resource(plan, id);

    if (r != NULL) {
        plan_add_step(plan, (struct step){plan_text(plan, "remove the pins and bans of %s%s", id,
                                                    other_pins_text(plan, id)),
                                          clear, .resource = id, .name = placed_as(r)->id});
    }
}
