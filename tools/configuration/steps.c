/* The steps to a whole configuration, and the way back from a command's own writes (steps.h). Pure. */
#include "config.h"
#include "tools/configuration/steps.h"

#include "tools/configuration/configuration.h"
#include "tools/configuration/delta.h"

/* A resource that is deleted while it runs is stopped without its orders and its operations' timeouts. */
static void stop_deleted(plan_t *plan, const xmlNode *present, const xmlNode *wanted)
{
    g_autoptr(GPtrArray) deleted = configuration_deleted(present, wanted);
    bool is_active = false;

    for (guint i = 0; i < deleted->len; i++) {
        const pe_rsc *r = pe_rsc_by_id(plan->model, deleted->pdata[i]);

        is_active = is_active || r == NULL || pe_outer(r)->running.n > 0;
    }
    if (is_active) {
        g_ptr_array_add(deleted, NULL);
        g_autofree char *names = g_strjoinv(", ", (char **)deleted->pdata);

        plan_add_hold(plan, (const char *const *)deleted->pdata, plan_text(plan, "stop %s", names));
    }
}

static void edit_with_delta(xmlNode *configuration, const struct step *step)
{
    g_ptr_array_unref(delta_apply(configuration, step->arg));
}

static char *conflicts_with_delta(const xmlNode *configuration, const struct step *step)
{
    XML_AUTO xmlNode *draft = xml_copy(configuration);
    g_autoptr(GPtrArray) conflicts = delta_apply(draft, step->arg);

    return conflicts->len > 0 ? delta_conflicts_text(conflicts) : NULL;
}

/* It begins with what the steps so far leave, so that only the changes of others conflict with it. */
static xmlNode *last_delta(const plan_t *plan, const xmlNode *present, const xmlNode *wanted)
{
    XML_AUTO xmlNode *left = xml_copy(present);

    for (guint i = 0; plan->steps->len > 0 && i <= plan->steps->len; i++) {
        xmlNode *next = plan_edit(left, i > 0 ? plan_step(plan, i - 1) : NULL,
                                  i < plan->steps->len ? plan_step(plan, i) : NULL);

        xml_free(left);
        left = next;
    }
    return delta_between(left, wanted);
}

void configuration_add_steps(plan_t *plan, const xmlNode *wanted, const char *text,
                             const char *const *managed)
{
    const xmlNode *present = xml_first(plan->input.cib, "configuration");

    stop_deleted(plan, present, wanted);
    plan_add_step(plan, (struct step){.text = text,
                                      .edit = edit_with_delta,
                                      .managed = managed,
                                      .conflicts = conflicts_with_delta,
                                      .arg = last_delta(plan, present, wanted),
                                      .free_arg = (GDestroyNotify)xml_free});
}

void own_writes_add(struct own_writes *own, const xmlNode *before, const xmlNode *after)
{
    if (own->found == nullptr) {
        *own = (struct own_writes){xml_copy(before), xml_copy(before)};
    }
    XML_AUTO xmlNode *delta = delta_between(before, after);

    g_ptr_array_unref(delta_apply(own->made, delta));
}

void own_writes_clear(struct own_writes *own)
{
    xml_free(own->found);
    xml_free(own->made);
    *own = (struct own_writes){};
}

xmlNode *own_writes_reverted(const struct own_writes *own, plan_t *plan)
{
    XML_AUTO xmlNode *reverted = xml_copy(xml_first(plan->input.cib, "configuration"));

    if (own->found == nullptr) {
        return g_steal_pointer(&reverted);
    }
    XML_AUTO xmlNode *delta = delta_between(own->made, own->found);
    g_autoptr(GPtrArray) conflicts = delta_apply(reverted, delta);

    if (conflicts->len > 0) {
        g_autofree char *names = delta_conflicts_text(conflicts);

        plan_refuse(plan, OBSTACLE_CHANGED_SINCE, nullptr, nullptr,
                    "Somebody has changed this meanwhile: %s.", names);
        return nullptr;
    }
    return g_steal_pointer(&reverted);
}
