/* The intents that begin and end a maintenance. The end takes the steps that doc/safety.md asks for. */
#include "analysis/plan/parts.h"
#include "lib/common/shell_words.h"

#include "pengine/primitives.h"

/* The id of a set that keeps a service in maintenance while the connections start, or while a node is
 * probed. */
#define AWAITS "-awaits-connections"

struct scope {
    const pe_rsc *rsc;   /* or NULL */
    const pe_node *node; /* or NULL */
    const char *id;      /* of rsc, as configured */
};

static bool look_up(plan_t *plan, const struct intent *intent, struct scope *scope)
{
    scope->id = plan_keep(plan, intent->resource);
    scope->rsc = scope->id != NULL ? known_resource(plan, scope->id) : NULL;
    scope->node = intent->node != NULL ? known_node(plan, intent->node) : NULL;
    return plan->obstacles->len == 0;
}

static struct aim aim_of(enum aim_kind kind, struct scope scope)
{
    return (struct aim){kind, scope.id, .node = scope.node != NULL ? scope.node->name : NULL};
}

static struct setting meta(xmlNode *element, const char *name)
{
    return (struct setting){element, "meta_attributes", name};
}

static struct setting maintenance_mode(const xmlNode *configuration)
{
    return (struct setting){xml_first(configuration, "crm_config"), "cluster_property_set",
                            "maintenance-mode"};
}

static bool is_not_true(const char *value)
{
    return !bool_true(value);
}

/* ---- on ---- */

static void begin_for_cluster(xmlNode *configuration, const struct step *step)
{
    (void)step;
    if (maintenance_mode(configuration).owner != NULL) {
        setting_put(maintenance_mode(configuration), "true");
    }
}

static void follow_parent(xmlNode *member)
{
    if (setting_has(meta(member, "maintenance"), is_not_true)) {
        setting_reset(meta(member, "maintenance"), "true");
    }
}

static void begin_for_resource(xmlNode *configuration, const struct step *step)
{
    xmlNode *element = resource_element(configuration, step->resource);

    if (element != NULL) {
        setting_put(meta(element, "maintenance"), "true");
        each_member(element, follow_parent);
    }
}

void intent_maintenance_on(plan_t *plan, const struct intent *intent)
{
    struct scope scope;
    struct step step = {.text = "set maintenance-mode=true",
                        plan->model->maintenance_mode ? NULL : begin_for_cluster};

    if (!look_up(plan, intent, &scope)) {
        return;
    }
    if (scope.node != NULL) {
        step = node_switch(plan, scope.node, "maintenance", "true");
    } else if (scope.rsc != NULL) {
        step = (struct step){plan_text(plan, "set maintenance=true for %s", scope.id), begin_for_resource,
                             .resource = scope.id};
    }
    step.aim = aim_of(AIM_UNMANAGED, scope);
    plan_add_step(plan, step);
}

/* ---- off: nodes that are away ---- */

/* Its connection does not start in maintenance-mode, and the last step waits for it. */
static bool comes_with_connection(const pe_sched *s, const pe_node *n)
{
    return n->conn != NULL && !node_is_present(n) && !is_disabled(s, n->conn) &&
           !is_disabled(s, pe_outer(n->conn));
}

static bool has_unknown_state(const pe_node *n)
{
    return n->type == PE_MEMBER && (n->pending || n->unclean);
}

static bool is_among(pe_sched *s, GPtrArray *names, const pe_rsc *r)
{
    return g_ptr_array_find_with_equal_func(names, name_of(s, r), g_str_equal, nullptr) ||
           g_ptr_array_find_with_equal_func(names, pe_outer(r)->id, g_str_equal, nullptr);
}

/* Whether the scheduler starts r only after the node's fencing, or holds it for that node's record. */
static bool waits_for_node(const pe_sched *s, const pe_rsc *r, const pe_node *n)
{
    bool is_recorded = false;

    for (uint32_t i = 0; i < s->doubts.n; i++) {
        const struct pe_doubt *doubt = &s->doubts.v[i];

        is_recorded |= doubt->node == n && doubt->left_on != nullptr && pe_outer(doubt->rsc) == pe_outer(r);
    }
    return (n->unclean || is_recorded) && s->stonith_enabled && r->req_fencing;
}

/* What is monitored and runs was not moved by hand. Further instances of an anonymous clone do no harm. */
static bool is_seen_running(const pe_rsc *r)
{
    const pe_rsc *top = pe_top(r);

    if (r->maint || (top->promotable && !is_promoted(top))) {
        return false;
    }
    return serves(r) || (top->variant == PE_CLONE && !top->unique);
}

/* Whether the end of that resource's maintenance could start a second copy of what runs on n. */
static bool risks_second_copy(pe_sched *s, const char *id, const pe_node *n, GPtrArray *left)
{
    g_autoptr(GPtrArray) primitives = primitives_in(s, id);

    for (guint i = 0; i < primitives->len; i++) {
        const pe_rsc *r = primitives->pdata[i];
        bool may_be_there = is_among(s, left, r) || (has_unknown_state(n) && !is_seen_running(r));

        if (may_be_there && !waits_for_node(s, r, n)) {
            return true;
        }
    }
    return false;
}

static void refuse_if_away(plan_t *plan, const pe_node *n, struct scope scope)
{
    g_autoptr(GPtrArray) left = services_left_on(plan->model, n);
    bool is_whole = scope.rsc == NULL && scope.node == NULL;
    bool is_risky = scope.rsc != nullptr ? risks_second_copy(plan->model, scope.id, n, left)
                                         : left->len > 0 || has_unknown_state(n);

    if ((is_whole && comes_with_connection(plan->model, n)) || !is_risky) {
        return;
    }
    plan_refuse(plan, OBSTACLE_NODE_AWAY, scope.id, n->name,
                "%s is away, and may still be running %s. Start the cluster there before you end the "
                "maintenance, or fence that node.",
                n->name, left->len > 0 ? list_text(plan->model, left) : "services");
}

/* ---- off: the settings ---- */

#define AWAITED_NODE "maintenance-with-node"

static void add_pair(xmlNode *set, const char *name, const char *value)
{
    xmlNode *pair = xml_add(set, "nvpair");

    xml_setf(pair, "id", "%s-%s", xml_id(set), name);
    xml_set(pair, "name", name);
    xml_set(pair, "value", value);
}

/* arg: the ids of the services. With a node, they wait for the end of its maintenance. */
static void begin_awaiting(xmlNode *configuration, const struct step *step)
{
    for (const char *const *id = step->arg; *id != NULL; id++) {
        xmlNode *element = resource_element(configuration, *id);
        g_autofree char *set_id = g_strconcat(*id, AWAITS, NULL);

        if (element == NULL || xml_find(element, "meta_attributes", "id", set_id) != NULL) {
            continue;
        }
        xmlNode *set = xml_add(element, "meta_attributes");

        xml_set(set, "id", set_id);
        xml_set(set, "score", "INFINITY");
        add_pair(set, "maintenance", "true");
        if (step->node != NULL) {
            add_pair(set, AWAITED_NODE, step->node);
        }
    }
}

static void await_connections(xmlNode *configuration, const struct step *step)
{
    begin_awaiting(configuration, step);
    setting_reset(maintenance_mode(configuration), "false");
}

static void end_awaiting(xmlNode *element)
{
    g_autofree char *set_id = g_strconcat(xml_id(element), AWAITS, NULL);

    xml_free(xml_find(element, "meta_attributes", "id", set_id));
}

static void end_awaiting_node(xmlNode *configuration, const struct step *step)
{
    xml_foreach(element, xml_first(configuration, "resources"), NULL) {
        g_autofree char *set_id = g_strconcat(xml_id(element), AWAITS, NULL);
        xmlNode *set = xml_find(element, "meta_attributes", "id", set_id);

        if (same_text(xml_get(xml_find(set, "nvpair", "name", AWAITED_NODE), "value"), step->node)) {
            xml_free(set);
        }
    }
}

static void end_for_cluster(xmlNode *configuration, const struct step *step)
{
    (void)step;
    each_member(xml_first(configuration, "resources"), end_awaiting);
    if (maintenance_mode(configuration).owner != NULL &&
        setting_has(maintenance_mode(configuration), bool_true)) {
        setting_reset(maintenance_mode(configuration), "false");
    }
}

static void manage(xmlNode *element)
{
    end_awaiting(element);
    if (setting_has(meta(element, "maintenance"), bool_true)) {
        setting_reset(meta(element, "maintenance"), "false");
    }
    if (setting_has(meta(element, "is-managed"), is_not_true)) {
        setting_put(meta(element, "is-managed"), "true");
    }
}

static void end_for_resource(xmlNode *configuration, const struct step *step)
{
    xmlNode *element = resource_element(configuration, step->resource);
    xmlNode *defaults = xml_first(configuration, "rsc_defaults");

    if (element == NULL) {
        return;
    }
    for (xmlNode *around = element; is_resource_element(around); around = around->parent) {
        manage(around);
    }
    each_member(element, manage);
    if (defaults != NULL && setting_has(meta(defaults, "maintenance"), bool_true)) {
        setting_put(meta(element, "maintenance"), "false");
    }
    if (defaults != NULL && setting_has(meta(defaults, "is-managed"), is_not_true)) {
        setting_put(meta(element, "is-managed"), "true");
    }
}

static bool carries_node(const pe_rsc *top)
{
    g_autoptr(GPtrArray) primitives = g_ptr_array_new();
    bool found = false;

    pe_add_primitives(top, primitives);
    for (guint i = 0; i < primitives->len; i++) {
        found = found || pe_carries_node(primitives->pdata[i]);
    }
    return found;
}

/* Until a remote or guest node is connected and probed, the cluster takes its services for stopped. */
static void connect_first(plan_t *plan)
{
    g_autoptr(GPtrArray) services = services_of(plan->model);
    g_autoptr(GPtrArray) ids = g_ptr_array_new();
    bool is_needed = false;

    for (uint32_t i = 0; i < plan->model->nodes.n; i++) {
        is_needed = is_needed || comes_with_connection(plan->model, plan->model->nodes.v[i]);
    }
    for (guint i = 0; i < services->len; i++) {
        if (!carries_node(services->pdata[i])) {
            g_ptr_array_add(ids, (gpointer)((const pe_rsc *)services->pdata[i])->id);
        }
    }
    if (is_needed && plan->model->maintenance_mode) {
        plan_add_step(plan, (struct step){"connect to the remote and guest nodes, while the services stay in "
                                          "maintenance",
                                          await_connections, .arg = (void *)plan_keep_list(plan, ids)});
    }
}

static bool ends_something(const plan_t *plan, const struct step *step)
{
    XML_AUTO xmlNode *edited = plan_edit(present_configuration(plan), NULL, step);
    XML_AUTO xmlNode *patch = plan_patch(plan->input.cib, edited);

    return patch != NULL || step->request != REQUEST_NONE;
}

static void note_resources(plan_t *plan, xmlNode *parent)
{
    xml_foreach(element, parent, NULL) {
        if (!is_resource_element(element)) {
            continue;
        }
        bool is_in_maintenance = setting_has(meta(element, "maintenance"), bool_true);

        if (is_in_maintenance || setting_has(meta(element, "is-managed"), is_not_true)) {
            g_autofree char *word = shell_word(xml_id(element));

            plan_note(plan,
                      plan_text(plan, "%s stays %s. `quorate maintenance off %s` ends that.", xml_id(element),
                                is_in_maintenance ? "in maintenance" : "unmanaged", word));
        } else {
            note_resources(plan, element);
        }
    }
}

/* The maintenances that do not end with that of the cluster. */
static void note_others(plan_t *plan, const struct step *last)
{
    XML_AUTO xmlNode *edited = plan_edit(present_configuration(plan), NULL, last);

    for (uint32_t i = 0; i < plan->model->nodes.n; i++) {
        const pe_node *n = plan->model->nodes.v[i];

        if (bool_true(pe_attr(n, "maintenance"))) {
            g_autofree char *word = shell_word(n->name);

            plan_note(plan,
                      plan_text(plan, "%s stays in maintenance. `quorate maintenance off %s` ends that.",
                                n->name, word));
        }
    }
    note_resources(plan, xml_first(edited, "resources"));
}

/* The guard of one scope. */
static void check_before_end(plan_t *plan, struct scope scope)
{
    struct aim aim = aim_of(AIM_MANAGED, scope);

    plan->private->data_at_stake = true;
    for (uint32_t i = 0; i < plan->model->nodes.n; i++) {
        const pe_node *n = plan->model->nodes.v[i];

        if (!node_is_present(n) && (scope.node == NULL || scope.node == n)) {
            refuse_if_away(plan, n, scope);
        }
    }
    note_unprobed(plan, &aim);
}

static void probe_first(plan_t *plan, const struct aim *aim, const char *const *spared)
{
    struct step step = {"probe where the services really run",
                        .request = REQUEST_PROBE,
                        .resource = aim->resource,
                        .node = aim->node,
                        .managed = aim->resources,
                        .spared = spared};
    bool is_of_resources = aim->resource != NULL || aim->resources != NULL;

    if (plan->input.may_write != NULL &&
        !plan->input.may_write(plan->input.cib, xml_first(plan->input.cib, "status"))) {
        plan_refuse(
            plan, OBSTACLE_NOT_PROBED, aim->resource, aim->node,
            "A maintenance ends with probes, and they need the right to write the status section, which "
            "you lack. Ask an administrator to run this command. If nothing was started, stopped or "
            "promoted by hand, you can instead remove the setting with %s.",
            is_of_resources ? "`crm_resource --meta --delete-parameter`" : "`crm_attribute --delete`");
    }
    plan_add_step(plan, step);
}

/* A node's maintenance protects only what is recorded as active there. A service that its probes find stopped
 * would start elsewhere at once, before anybody has seen the new plan. So the step that probes first puts the
 * node's services in maintenance themselves. Returns whether there are any. */
static bool keep_during_probes(plan_t *plan, const pe_node *n)
{
    struct step *probing = plan_step(plan, plan->steps->len - 1);
    g_autoptr(GPtrArray) ids = g_ptr_array_new();
    g_autoptr(GHashTable) seen = g_hash_table_new(NULL, NULL);
    bool may_keep =
        plan->input.may_write == NULL ||
        plan->input.may_write(plan->input.cib, xml_first(present_configuration(plan), "resources"));

    for (uint32_t i = 0; may_keep && i < n->running.n; i++) {
        const pe_rsc *top = pe_outer(n->running.v[i]);
        bool can_move = top->variant != PE_CLONE || top->unique || top->promotable;

        if (g_hash_table_add(seen, (gpointer)top) && is_service(top) && can_move && !carries_node(top)) {
            g_ptr_array_add(ids, (gpointer)top->id);
        }
    }
    if (ids->len > 0) {
        probing->edit = begin_awaiting;
        probing->arg = (void *)plan_keep_list(plan, ids);
    }
    return ids->len > 0;
}

void intent_maintenance_off(plan_t *plan, const struct intent *intent)
{
    struct scope scope;
    struct step last = {.text = "end the maintenance of the cluster", end_for_cluster};

    if (!look_up(plan, intent, &scope)) {
        return;
    }
    if (scope.node != NULL) {
        last = node_switch(plan, scope.node, "maintenance", NULL);
    } else if (scope.rsc != NULL) {
        last = (struct step){plan_text(plan, "let the cluster manage %s", scope.id), end_for_resource,
                             .resource = scope.id};
    }
    last.aim = aim_of(AIM_MANAGED, scope);
    if (scope.rsc == NULL && scope.node == NULL) {
        note_others(plan, &last);
    }
    struct step release = {"let the cluster manage its services", end_awaiting_node, .node = last.aim.node};
    bool needs_release = scope.node != NULL && ends_something(plan, &release);

    if (!ends_something(plan, &last) && !needs_release) {
        plan_add_step(plan, last);
        return;
    }
    check_before_end(plan, scope);
    if (plan->input.is_live) {
        probe_first(plan, &last.aim, nullptr);
        needs_release = (scope.node != NULL && keep_during_probes(plan, scope.node)) || needs_release;
    }
    if (scope.rsc == NULL && scope.node == NULL && plan->input.is_live) {
        connect_first(plan);
    }
    plan_add_step(plan, last);
    if (needs_release) {
        plan_add_step(plan, release);
    }
}

/* A connection that is managed again ends the maintenance of its node. */
static void check_nodes_of(plan_t *plan, const pe_rsc *r)
{
    for (uint32_t i = 0; i < plan->model->nodes.n; i++) {
        const pe_node *n = plan->model->nodes.v[i];

        if (is_unmanaged_with(n, r->id)) {
            check_before_end(plan, (struct scope){.node = n});
        }
    }
}

const char *const *plan_add_probes(plan_t *plan, const char *const *ids, const xmlNode *after)
{
    g_autoptr(GPtrArray) services = g_ptr_array_new();

    for (; *ids != NULL; ids++) {
        const pe_rsc *r = pe_rsc_by_id(plan->model, *ids);

        if (r != NULL) {
            check_before_end(plan, (struct scope){.rsc = r, .id = plan_keep(plan, *ids)});
            check_nodes_of(plan, r);
            g_ptr_array_add(services, (gpointer)*ids);
        }
    }
    if (services->len == 0) {
        return NULL;
    }
    const char *const *kept = plan_keep_list(plan, services);

    if (plan->input.is_live) {
        probe_first(plan, &(struct aim){AIM_MANAGED, .resources = kept},
                    spare_for_reloads(plan, kept, after));
    }
    return kept;
}
