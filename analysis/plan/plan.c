/* The life of a plan: its steps, their configurations, and then the forecast and the verdict. */
#include "analysis/plan/parts.h"

#include "cib/document/compare.h"

/* Until the step is written: what is temporary must not expire within the forecast. */
#define FAR_AWAY_S (INT64_C(3650) * 24 * 3600)

static const struct {
    const char *name;
    bool can_be_forced;
} obstacle_kinds[] = {
    [OBSTACLE_NO_SUCH_NAME] = {"no-such-name", false},
    [OBSTACLE_NOT_APPLICABLE] = {"not-applicable", false},
    [OBSTACLE_CANNOT_FORECAST] = {"cannot-forecast", true},
    [OBSTACLE_AIM_MISSED] = {"aim-missed", true},
    [OBSTACLE_FENCING] = {"fencing", true},
    [OBSTACLE_UNFIT_REPLICA] = {"unfit-replica", false},
    [OBSTACLE_SERVICE_DOWN] = {"service-down", true},
    [OBSTACLE_NO_PROMOTED] = {"no-promoted", true},
    [OBSTACLE_UNMANAGED_DEPENDENT] = {"unmanaged-dependent", true},
    [OBSTACLE_NODE_AWAY] = {"node-away", false},
    [OBSTACLE_NOT_PROBED] = {"not-probed", false},
    [OBSTACLE_NOT_CONFIRMABLE] = {"not-confirmable", false},
    [OBSTACLE_NO_SBD] = {"no-sbd", false},
    [OBSTACLE_STALE_PLAN] = {"stale-plan", false},
    [OBSTACLE_CHANGED_SINCE] = {"changed-since", false},
    [OBSTACLE_NO_FENCING] = {"no-fencing", true},
    [OBSTACLE_ADVICE] = {"advice", true},
};

const char *obstacle_name(enum obstacle_code code)
{
    return obstacle_kinds[code].name;
}

const char *plan_keep(plan_t *plan, const char *text)
{
    return text != NULL ? g_string_chunk_insert_const(plan->private->texts, text) : NULL;
}

const char *const *plan_keep_list(plan_t *plan, const GPtrArray *texts)
{
    const char **list = g_new0(const char *, texts->len + 1);

    for (guint i = 0; i < texts->len; i++) {
        list[i] = plan_keep(plan, texts->pdata[i]);
    }
    g_ptr_array_add(plan->private->blocks, (gpointer)list);
    return list;
}

const char *plan_text(plan_t *plan, const char *format, ...)
{
    va_list args;

    va_start(args, format);
    g_autofree char *text = g_strdup_vprintf(format, args);
    va_end(args);
    return plan_keep(plan, text);
}

void plan_note(plan_t *plan, const char *text)
{
    g_ptr_array_add(plan->notes, (gpointer)text);
}

void plan_refuse(plan_t *plan, enum obstacle_code code, const char *resource, const char *node,
                 const char *format, ...)
{
    va_list args;

    va_start(args, format);
    g_autofree char *text = g_strdup_vprintf(format, args);
    va_end(args);
    bool hides_risk = code == OBSTACLE_CANNOT_FORECAST && plan->private->data_at_stake;
    struct obstacle obstacle = {code,
                                plan_keep(plan, resource),
                                plan_keep(plan, node),
                                plan_keep(plan, text),
                                obstacle_kinds[code].can_be_forced && !hides_risk,
                                NULL};

    g_array_append_val(plan->obstacles, obstacle);
}

bool plan_is_refused(const plan_t *plan, bool force)
{
    for (guint i = 0; i < plan->obstacles->len; i++) {
        if (!force || !g_array_index(plan->obstacles, struct obstacle, i).can_be_forced) {
            return true;
        }
    }
    return false;
}

char *obstacles_text(const plan_t *plan)
{
    GString *text = g_string_new(NULL);

    for (guint i = 0; i < plan->obstacles->len; i++) {
        g_string_append_printf(text, "%s%s", i > 0 ? "\n" : "",
                               g_array_index(plan->obstacles, struct obstacle, i).text);
    }
    return g_string_free(text, FALSE);
}

bool plan_changes(const plan_t *plan)
{
    for (guint i = 0; i < plan->steps->len; i++) {
        if (plan_step(plan, i)->changes) {
            return true;
        }
    }
    return false;
}

xmlNode *present_configuration(const plan_t *plan)
{
    return xml_first(plan->input.cib, "configuration");
}

void plan_add_step(plan_t *plan, struct step step)
{
    step.until = plan->input.now.epoch + FAR_AWAY_S;
    g_array_append_val(plan->steps, step);
}

xmlNode *plan_edit(const xmlNode *configuration, const struct step *earlier, const struct step *step)
{
    xmlNode *edited = xml_copy(configuration);

    if (earlier != NULL && earlier->take_back != NULL) {
        earlier->take_back(edited, earlier);
    }
    if (step != NULL && step->edit != NULL) {
        step->edit(edited, step);
    }
    return edited;
}

static void refuse_conflicts(plan_t *plan, const struct step *earlier, const struct step *step)
{
    XML_AUTO xmlNode *found = plan_edit(plan->configuration, earlier, NULL);
    g_autofree char *names = step->conflicts(found, step);

    if (names != NULL) {
        plan_refuse(plan, OBSTACLE_CHANGED_SINCE, NULL, NULL, "This has changed since the plan was made: %s.",
                    names);
    }
}

static void make_configurations(plan_t *plan)
{
    const struct step *earlier = plan->private->earlier;

    for (guint i = 0; i < plan->steps->len; i++) {
        struct step *step = plan_step(plan, i);
        xmlNode *edited = plan_edit(plan->configuration, earlier, step);

        if (step->conflicts != NULL && plan->private->earlier != NULL) {
            refuse_conflicts(plan, earlier, step);
        }
        step->changes = step->request != REQUEST_NONE || !tree_equal(plan->configuration, edited);
        g_ptr_array_add(plan->private->configurations, edited);
        plan->configuration = edited;
        earlier = step;
    }
}

struct play *play_so_far(plan_t *plan)
{
    make_configurations(plan);
    struct play *play = play_new(plan, AS_USUAL, true);

    plan->configuration = present_configuration(plan);
    g_ptr_array_set_size(plan->private->configurations, 0);
    return play;
}

static void clear_step(gpointer data)
{
    const struct step *step = data;

    if (step->free_arg != NULL) {
        step->free_arg(step->arg);
    }
}

static void free_xml(gpointer xml)
{
    xml_free(xml);
}

static plan_t *begin(const struct plan_input *input)
{
    plan_t *plan = g_new0(plan_t, 1);
    struct plan_private *own = g_new0(struct plan_private, 1);

    plan->input = *input;
    plan->private = own;
    plan->steps = g_array_new(FALSE, FALSE, sizeof(struct step));
    g_array_set_clear_func(plan->steps, clear_step);
    plan->obstacles = g_array_new(FALSE, FALSE, sizeof(struct obstacle));
    plan->notes = g_ptr_array_new();
    plan->removed_pins = g_ptr_array_new();
    plan->configuration = present_configuration(plan);
    own->texts = g_string_chunk_new(4096);
    own->blocks = g_ptr_array_new_with_free_func(g_free);
    own->configurations = g_ptr_array_new_with_free_func(free_xml);
    own->fencings = g_hash_table_new_full(NULL, NULL, NULL, g_free);
    own->attributes = g_ptr_array_new();
    own->scheduled =
        input->as_scheduled != NULL ? input->as_scheduled(input->cib, &own->upgraded) : input->cib;
    if (!input->is_live && records_nothing(own->scheduled)) {
        own->scheduled = settled_copy(own->scheduled, input->now, input->sanitized);
        xml_free(own->upgraded);
        own->upgraded = own->scheduled;
    }
    plan->model = pe_unpack(
        &(struct pe_input){.cib = own->scheduled, .now = input->now, .sanitized = input->sanitized});
    return plan;
}

static void remove_descriptions(xmlNode *element)
{
    xml_unset(element, "description");
    xml_foreach(child, element, nullptr) {
        remove_descriptions(child);
    }
}

/* A description is only for people, so it defines nothing. */
static bool differ(const xmlNode *a, const xmlNode *b)
{
    if (tree_equal(a, b)) {
        return false;
    }
    if (a == nullptr || b == nullptr) {
        return true;
    }
    XML_AUTO xmlNode *plain_a = xml_copy(a);
    XML_AUTO xmlNode *plain_b = xml_copy(b);

    remove_descriptions(plain_a);
    remove_descriptions(plain_b);
    return !tree_equal(plain_a, plain_b);
}

static bool changes_section(const plan_t *plan, const char *name)
{
    return differ(xml_first(present_configuration(plan), name), xml_first(plan->configuration, name));
}

/* A default or a template may count for any resource. */
GHashTable *plan_redefines(const plan_t *plan)
{
    const xmlNode *resources = xml_first(plan->configuration, "resources");
    g_autoptr(GHashTable) before = g_hash_table_new(g_str_hash, g_str_equal);
    GHashTable *redefined = g_hash_table_new(g_str_hash, g_str_equal);
    bool is_each = changes_section(plan, "op_defaults") || changes_section(plan, "rsc_defaults");

    xml_foreach(element, xml_first(present_configuration(plan), "resources"), nullptr) {
        g_hash_table_insert(before, (gpointer)text_or(xml_id(element), ""), element);
    }
    xml_foreach(element, resources, "template") {
        const xmlNode *earlier = g_hash_table_lookup(before, text_or(xml_id(element), ""));

        is_each = is_each || (earlier != nullptr && differ(earlier, element));
    }
    xml_foreach(element, resources, nullptr) {
        const char *id = text_or(xml_id(element), "");

        if (is_each || differ(g_hash_table_lookup(before, id), element)) {
            g_hash_table_add(redefined, (gpointer)id);
        }
    }
    return redefined;
}

bool plan_edits_resource(const plan_t *plan, const char *id)
{
    return differ(xml_find(xml_first(present_configuration(plan), "resources"), nullptr, "id", id),
                  xml_find(xml_first(plan->configuration, "resources"), nullptr, "id", id));
}

static void foresee_and_judge(plan_t *plan)
{
    plan->private->redefined = plan_redefines(plan);
    if (plan->steps->len > 0 && plan->input.blind != NULL) {
        plan_refuse(plan, OBSTACLE_CANNOT_FORECAST, NULL, NULL, "No forecast can be made. %s",
                    plan->input.blind);
    } else if (plan->steps->len > 0) {
        struct play *usual = play_new(plan, AS_USUAL, true);

        plan->forecast = forecast_new(plan, usual);
        judge_play(plan, usual);
        play_free(usual);
    }
}

plan_t *plan_draft(const struct plan_input *input, const struct intent *intent)
{
    plan_t *plan = begin(input);

    if (intent->add_steps != NULL) {
        intent->add_steps(plan, intent);
    }
    make_configurations(plan);
    return plan;
}

plan_t *plan_new(const struct plan_input *input, const struct intent *intent)
{
    plan_t *plan = plan_draft(input, intent);

    foresee_and_judge(plan);
    if (intent->judge != NULL) {
        intent->judge(plan, intent);
    }
    set_plan_id(plan);
    return plan;
}

plan_t *plan_remainder(const struct plan_input *input, const plan_t *earlier, guint first)
{
    plan_t *plan = begin(input);

    plan->private->earlier = plan_step(earlier, first - 1);
    plan->private->data_at_stake = earlier->private->data_at_stake;
    for (guint i = first; i < earlier->steps->len; i++) {
        struct step borrowed = *plan_step(earlier, i);

        borrowed.free_arg = NULL;
        plan_add_step(plan, borrowed);
    }
    make_configurations(plan);
    foresee_and_judge(plan);
    set_plan_id(plan);
    return plan;
}

void plan_free(plan_t *plan)
{
    if (plan == NULL) {
        return;
    }
    forecast_free(plan->forecast);
    g_array_unref(plan->steps);
    g_array_unref(plan->obstacles);
    g_ptr_array_unref(plan->notes);
    g_ptr_array_unref(plan->removed_pins);
    pe_free(plan->model);
    xml_free(plan->private->upgraded);
    g_ptr_array_unref(plan->private->configurations);
    g_ptr_array_unref(plan->private->blocks);
    g_clear_pointer(&plan->private->redefined, g_hash_table_unref);
    g_hash_table_unref(plan->private->fencings);
    g_ptr_array_unref(plan->private->attributes);
    g_string_chunk_free(plan->private->texts);
    g_free(plan->private);
    g_free(plan);
}
