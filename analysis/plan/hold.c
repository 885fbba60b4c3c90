/* A hold keeps resources stopped for a restart, or before their deletion. It has an end date, so that they
 * start again if the command dies.
 *
 * It is a ban from all nodes, which `crm_resource --clear` removes like any other. A ban cannot name a member
 * of a cloned group, and some users may write only meta-attributes. It also wipes out the preferences by
 * which the resource keeps others in place. In these cases the hold is a set with target-role. That is the
 * second choice, since other tools would take a leftover set for the resource's own setting. */
#include "analysis/plan/parts.h"

#include "analysis/diagnosis/reader.h"
#include "analysis/plan/cli_constraints.h"

#define HOLD HOLD_SUFFIX

struct hold {
    const char *const *banned, *const *disabled;
};

xmlNode *constraints_in(xmlNode *configuration)
{
    xmlNode *constraints = xml_first(configuration, "constraints");

    return constraints != NULL ? constraints : xml_add(configuration, "constraints");
}

void until_text(const struct step *step, char out[48])
{
    struct iso_time end = iso_from_epoch(step->until, 0);

    iso_text(&end, out);
}

static xmlNode *add_rule(xmlNode *parent, const char *score, const struct step *step)
{
    xmlNode *rule = xml_add(parent, "rule"), *date = xml_add(rule, "date_expression");
    char end[48];

    until_text(step, end);
    xml_setf(rule, "id", "%s-rule", xml_id(parent));
    xml_set(rule, "score", score);
    xml_setf(date, "id", "%s-lifetime", xml_id(parent));
    xml_set(date, "operation", "lt");
    xml_set(date, "end", end);
    return rule;
}

static xmlNode *ban(xmlNode *configuration, const char *id, const struct step *step)
{
    xmlNode *location = xml_add(constraints_in(configuration), "rsc_location");

    xml_setf(location, "id", CLI_BAN "%s" HOLD, id);
    xml_set(location, "rsc", id);
    add_rule(location, "-INFINITY", step);
    return location;
}

/* A member's own target-role goes before that of its group. */
static void disable(xmlNode *element, const struct step *step)
{
    xmlNode *first = xml_first(element, "meta_attributes"), *set = xml_add(element, "meta_attributes");

    xml_setf(set, "id", "%s" HOLD, xml_id(element));
    xml_set(set, "score", "INFINITY");
    add_rule(set, "INFINITY", step);
    xmlNode *pair = xml_add(set, "nvpair");

    xml_setf(pair, "id", "%s-target-role", xml_id(set));
    xml_set(pair, "name", "target-role");
    xml_set(pair, "value", "Stopped");
    if (first != NULL) {
        xmlAddPrevSibling(first, set);
    }
    xml_foreach(member, element, NULL) {
        if (is_resource_element(member)) {
            disable(member, step);
        }
    }
}

static void enable(xmlNode *element)
{
    g_autofree char *id = g_strconcat(xml_id(element), HOLD, NULL);

    xml_free(xml_find(element, "meta_attributes", "id", id));
}

void remove_hold(xmlNode *configuration, const char *id)
{
    g_autofree char *ban_id = g_strconcat(CLI_BAN, id, HOLD, NULL);
    xmlNode *element = resource_element(configuration, id);

    xml_free(xml_find(xml_first(configuration, "constraints"), "rsc_location", "id", ban_id));
    if (element != NULL) {
        enable(element);
        each_member(element, enable);
    }
}

/* That of a move cannot be told from one of crm_resource --move --lifetime, which is temporary too. */
static void release(xmlNode *configuration, const struct step *step)
{
    for (const char *const *id = step->aim.resources; *id != NULL; id++) {
        remove_hold(configuration, *id);
    }
}

static void hold(xmlNode *configuration, const struct step *step)
{
    const struct hold *held = step->arg;

    release(configuration, step);
    for (const char *const *id = held->banned; *id != NULL; id++) {
        if (resource_element(configuration, *id) != NULL) {
            ban(configuration, *id, step);
        }
    }
    for (const char *const *id = held->disabled; *id != NULL; id++) {
        xmlNode *element = resource_element(configuration, *id);

        if (element != NULL) {
            remove_hold(configuration, *id); /* it may be a member of one before it */
            disable(element, step);
        }
    }
}

bool plan_may_ban(const plan_t *plan, const char *id)
{
    if (plan->input.may_write == NULL) {
        return true;
    }
    XML_AUTO xmlNode *cib = xml_new("cib");

    xml_copy_attrs(cib, plan->input.cib);
    xmlNode *configuration = xml_add_copy(cib, present_configuration(plan));

    return plan->input.may_write(cib, ban(configuration, id, &(struct step){0}));
}

static bool does_more(const struct play *play, const struct play *other)
{
    for (guint i = 0; i < play->destinies->len; i++) {
        const struct destiny *destiny = play->destinies->pdata[i];

        for (guint k = 0; k < destiny->deeds->len; k++) {
            if (!destiny_has_deed(g_hash_table_lookup(other->by_id, destiny->id), destiny->deeds->pdata[k])) {
                return true;
            }
        }
    }
    return false;
}

/* held: that of the plan's last step. all: its resources. */
static void avoid_harmful_bans(plan_t *plan, struct hold *held, const char *const *all)
{
    static const char *const none[] = {NULL};
    struct hold with_bans = *held;
    struct play *banning = play_so_far(plan);

    *held = (struct hold){none, all};
    struct play *disabling = play_so_far(plan);

    if (!does_more(banning, disabling)) {
        *held = with_bans;
    }
    play_free(banning);
    play_free(disabling);
}

void plan_add_hold(plan_t *plan, const char *const *ids, const char *text)
{
    g_autoptr(GPtrArray) all = g_ptr_array_new();
    g_autoptr(GPtrArray) banned = g_ptr_array_new();
    g_autoptr(GPtrArray) disabled = g_ptr_array_new();
    struct hold *held = g_new(struct hold, 1);

    for (; *ids != NULL; ids++) {
        g_autoptr(GPtrArray) named = resources_named(plan->model, *ids);
        bool is_cloned = named->len > 0 && placed_as(named->pdata[0]) != named->pdata[0];

        g_ptr_array_add(all, (gpointer)*ids);
        g_ptr_array_add(is_cloned || !plan_may_ban(plan, *ids) ? disabled : banned, (gpointer)*ids);
    }
    *held = (struct hold){plan_keep_list(plan, banned), plan_keep_list(plan, disabled)};
    plan_add_step(plan, (struct step){.text = text,
                                      .edit = hold,
                                      .take_back = release,
                                      .arg = held,
                                      .free_arg = g_free,
                                      .aim = {AIM_STOPPED, .resources = plan_keep_list(plan, all)}});
    if (banned->len > 0) {
        avoid_harmful_bans(plan, held, plan_keep_list(plan, all));
    }
}

static void release_on_node(xmlNode *configuration, const struct step *step)
{
    remove_hold(configuration, step->resource);
}

static void hold_on_node(xmlNode *configuration, const struct step *step)
{
    g_autofree char *id = g_strconcat(CLI_BAN, step->resource, HOLD, NULL);
    char end[48];

    until_text(step, end);
    remove_hold(configuration, step->resource);
    cli_add_ban(constraints_in(configuration), id,
                &(struct cli_constraint){step->resource, step->node, "Started", end});
}

void plan_add_hold_on(plan_t *plan, const char *id, const char *node, const char *text)
{
    plan_add_step(plan, (struct step){text, hold_on_node, .resource = id, .node = node,
                                      .take_back = release_on_node, .aim = {AIM_NOT_ON, id, .node = node}});
}
