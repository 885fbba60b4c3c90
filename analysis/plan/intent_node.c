/* The intents standby, unstandby and confirm-off. */
#include "analysis/plan/parts.h"

/* In these steps, arg is the node in the plan's model. */

static xmlNode *node_element(const xmlNode *configuration, const pe_node *n)
{
    xml_foreach(element, xml_first(configuration, "nodes"), "node") {
        if (same_name(xml_get(element, "uname"), n->name)) {
            return element;
        }
    }
    return NULL;
}

/* A remote or guest node has no element until it gets an attribute. */
static void set_attribute(xmlNode *configuration, const struct step *step)
{
    const pe_node *n = step->arg;
    xmlNode *element = node_element(configuration, n);

    if (element == NULL && xml_first(configuration, "nodes") != NULL) {
        element = xml_add(xml_first(configuration, "nodes"), "node");
        xml_set(element, "id", n->id);
        xml_set(element, "uname", n->name);
        xml_set(element, "type", n->type == PE_REMOTE ? "remote" : NULL);
    }
    if (element != NULL) {
        setting_put((struct setting){element, "instance_attributes", step->name}, step->value);
    }
}

static void unset_attribute(xmlNode *configuration, const struct step *step)
{
    struct setting setting = {node_element(configuration, step->arg), "instance_attributes", step->name};

    if (setting.owner != NULL && setting_has(setting, bool_true)) {
        setting_reset(setting, "false");
    }
}

struct step node_switch(plan_t *plan, const pe_node *n, const char *name, const char *value)
{
    bool is_set = bool_true(pe_attr(n, name));
    bool is_transient_now = is_transient(n, name);
    bool is_lasting = is_set && !is_transient_now;
    struct step step = {.node = n->name, .name = name, .value = value, .arg = (void *)n};

    if (value != NULL) {
        step.text = plan_text(plan, "set %s=%s for %s", name, value, n->name);
        step.edit = is_lasting ? NULL : set_attribute;
    } else {
        step.text = plan_text(plan, "remove the attribute %s of %s", name, n->name);
        step.edit = unset_attribute;
    }
    /* a transient value goes before the permanent one */
    if (is_transient_now && is_set != (value != NULL)) {
        step.request = REQUEST_UNSET;
    }
    return step;
}

static void add_standby(plan_t *plan, const struct intent *intent, const char *value, enum aim_kind aim)
{
    const pe_node *n = known_node(plan, intent->node);

    if (n != NULL) {
        struct step step = node_switch(plan, n, "standby", value);

        step.aim = (struct aim){aim, .node = n->name};
        plan_add_step(plan, step);
    }
}

void intent_standby(plan_t *plan, const struct intent *intent)
{
    add_standby(plan, intent, "on", AIM_NODE_EMPTY);
}

void intent_unstandby(plan_t *plan, const struct intent *intent)
{
    add_standby(plan, intent, NULL, AIM_NODE_ACTIVE);
}

static enum diagnosis_confirmation confirmation(const plan_t *plan, const pe_node *n)
{
    diagnosis_t *d =
        diagnosis_new(&(struct pe_input){.cib = plan->private->scheduled, .now = plan->input.now});

    if (plan->input.consult != NULL) {
        plan->input.consult(d, plan->input.arg);
    }
    enum diagnosis_confirmation answer = diagnosis_of_node(d, n->name)->confirmation;

    diagnosis_free(d);
    return answer;
}

void intent_confirm_off(plan_t *plan, const struct intent *intent)
{
    static const char *const objections[] = {
        [CONFIRMATION_NOT_NEEDED] = "The cluster does not wait for its fencing.",
        [CONFIRMATION_MEMBER] = "It is still a member of the cluster, so it is not switched off.",
        [CONFIRMATION_NO_QUORUM] = "This partition has no quorum. The services may run in the other one.",
        [CONFIRMATION_PENDING] = "Its fencing is under way. Wait for the result.",
        [CONFIRMATION_UNKNOWN] = "The fencer does not say whether it is fencing that node.",
    };
    const pe_node *n = known_node(plan, intent->node);

    if (n == NULL) {
        return;
    }
    enum diagnosis_confirmation answer = confirmation(plan, n);

    if (answer != CONFIRMATION_POSSIBLE) {
        plan_refuse(plan, OBSTACLE_NOT_CONFIRMABLE, NULL, n->name, "%s cannot be confirmed as off. %s",
                    n->name, objections[answer]);
        return;
    }
    plan->private->data_at_stake = true;
    plan_add_step(plan, (struct step){plan_text(plan,
                                                "tell the cluster that %s is off. If it is not, its services "
                                                "will run twice, and can destroy their data",
                                                n->name),
                                      .request = REQUEST_CONFIRM_OFF, .node = n->name,
                                      .aim = {AIM_NODE_DOWN, .node = n->name}});
}
