/* The steps from the present configuration to another one, and what a plan shows of them (reconfigure.h). */
#include "config.h"
#include "tools/quorate/reconfigure.h"

#include "cib/document/compare.h"
#include "cib/schema/schema.h"
#include "lib/common/config/cluster_options.h"
#include "lib/common/config/secrets.h"
#include "lib/common/log.h"
#include "lib/common/text.h"
#include "lib/services/agents.h"
#include "stonithd/devices/self_fencing.h"
#include "tools/cib/verify_host.h"
#include "tools/configuration/configuration.h"
#include "tools/configuration/review.h"
#include "tools/configuration/steps.h"

/* What was found for the latest plan. */
struct findings {
    const struct reconfiguration *how;
    GPtrArray *differences;
    GPtrArray *advice; /* struct advice: all of the wanted configuration; NULL without differences */
    GHashTable *shown; /* those of them that are new, or are obstacles */
};

static void findings_clear(struct findings *found)
{
    g_clear_pointer(&found->differences, g_ptr_array_unref);
    g_clear_pointer(&found->advice, g_ptr_array_unref);
    g_clear_pointer(&found->shown, g_hash_table_unref);
}

/* Of that configuration in the cluster of the CIB. The nodes keep their states and attributes, but have
 * no histories. */
static review_t *review_of(const xmlNode *cib, const xmlNode *configuration, struct iso_now now)
{
    XML_AUTO xmlNode *draft = configuration_document(configuration, NULL);
    xmlNode *upgraded = NULL;

    xml_copy_attrs(draft, cib);
    xml_foreach(state, xml_first(cib, "status"), "node_state") {
        xmlNode *copy = xml_add(xml_first(draft, "status"), "node_state");

        xml_copy_attrs(copy, state);
        xml_foreach(attributes, state, "transient_attributes") {
            xml_add_copy(copy, attributes);
        }
    }
    schema_as_scheduled(draft, &upgraded);
    return review_new(upgraded != NULL ? upgraded : g_steal_pointer(&draft), now);
}

GHashTable *private_parameters(const xmlNode *cib)
{
    GHashTable *declared = secret_declared_new();

    declare_private_parameters(declared, xml_first(cib, "configuration"), xml_first(cib, "status"));
    return declared;
}

/* What an agent or the fencer's code logs meanwhile is not for the user. */
static void find_advice(struct findings *found, const review_t *before, const review_t *after)
{
    const struct advice_host host = verify_host(after->model);
    log_sink_fn sink = log_set_sink(NULL);

    found->shown = g_hash_table_new(NULL, NULL);
    found->advice = review_advice(before, after, &host, found->shown);
    log_set_sink(sink);
}

/* The forecast takes every operation to succeed, but the advice knows some that will not. An old prediction
 * of a failure counts if the change starts that resource, which has not disproved it by running. */
static void judge_advice(plan_t *plan, const struct intent *intent)
{
    static const char *const harms[] = {[HARM_FAILED_START] = "a failed start",
                                        [HARM_FAILURE] = "a failure",
                                        [HARM_FENCING] = "a fencing",
                                        [HARM_SECOND_COPY] = "a second copy",
                                        [HARM_IGNORED_CHECK] = "a health check that is ignored"};
    const struct findings *found = intent->arg;
    g_autoptr(GHashTable) told = g_hash_table_new(NULL, NULL);

    for (guint i = 0; found->advice != NULL && i < found->advice->len; i++) {
        struct advice *a = found->advice->pdata[i];
        const char *name = plan_text(plan, "%s:%s", a->id, a->subject);
        bool is_failure = a->harm == HARM_FAILED_START || a->harm == HARM_FAILURE;

        if (is_failure && plan_brings_up(plan, a->subject)) {
            g_hash_table_add(found->shown, a);
        }
        if (a->harm == HARM_NONE || !g_hash_table_contains(found->shown, a) ||
            !g_hash_table_add(told, (gpointer)name)) {
            continue;
        }
        if (is_failure && !plan_expect_failure(plan, a->subject) && a->harm == HARM_FAILED_START) {
            continue;
        }
        plan_refuse(plan, OBSTACLE_ADVICE, a->subject, NULL, "The advice [%s] predicts %s.", name,
                    harms[a->harm]);
    }
}

/* ---- the steps ---- */

static void refuse_errors(plan_t *plan, enum obstacle_code code, const review_t *before,
                          const review_t *after)
{
    g_autoptr(GPtrArray) errors = review_new_errors(before, after);

    for (guint i = 0; i < errors->len; i++) {
        plan_refuse(plan, code, NULL, NULL, "The scheduler finds an error in the file: %s.",
                    (const char *)errors->pdata[i]);
    }
}

/* The end of a maintenance has its own guard and its own steps, which probe with the present configuration.
 * So nothing else may change with it. Each end is one of the differences. Returns whether one ends. */
static bool end_maintenances(plan_t *plan, const review_t *before, const review_t *after, guint differences)
{
    g_autoptr(GArray) ended = review_ended_maintenances(before, after);

    for (guint i = 0; i < ended->len; i++) {
        const struct maintenance *m = &g_array_index(ended, struct maintenance, i);
        const char *resource = m->resource != NULL ? plan_text(plan, "%s", m->resource) : NULL;
        const char *node = m->node != NULL ? plan_text(plan, "%s", m->node) : NULL;

        if (differences == ended->len) {
            intent_maintenance_off(plan, &(struct intent){.resource = resource, .node = node});
            continue;
        }
        plan_refuse(plan, OBSTACLE_NOT_APPLICABLE, resource, node,
                    "The maintenance of %s would end together with other changes. End it first with `quorate "
                    "maintenance off`, or apply a file that keeps it.",
                    text_or(resource, text_or(node, "the cluster")));
    }
    return ended->len > 0;
}

/* An unmanaged service may have been moved by hand too. Returns the field managed of the last step. */
static const char *const *probe_unmanaged(plan_t *plan, const review_t *before, const review_t *after)
{
    g_autoptr(GPtrArray) ids = review_managed_again(before, after);

    g_ptr_array_add(ids, NULL);
    return plan_add_probes(plan, (const char *const *)ids->pdata, after->cib);
}

/* have-watchdog speaks for the DC. A guest is fenced without sbd. */
static char *objection_of(const pe_sched *s, const pe_node *n, const review_t *before, const review_t *after)
{
    if ((n->type != PE_MEMBER && !pe_is_remote(n)) || pe_node_by_name(after->model, n->name) == NULL) {
        return NULL;
    }
    return self_fencing_objection(before->cib, after->cib, n->name, n->is_dc && s->have_watchdog, s->now);
}

/* A node that is asked for an sbd that it lacks leaves the cluster, and beside a node of upstream all of them
 * do. A CIB without have-watchdog has never been in a cluster, so it has no records. */
static void refuse_without_sbd(plan_t *plan, const review_t *before, const review_t *after)
{
    static const char way_on[] =
        " A remote node, or a node that runs upstream, may have sbd without reporting it. Then say so with "
        "`crm_attribute --node NODE --name " SBD_ATTRIBUTE " --update assumed`.";
    const pe_sched *s = plan->model;
    bool has_run = plan->input.is_live || cluster_option_in(before->cib, s->now, "have-watchdog") != NULL;
    bool lacks_record = false;
    g_autoptr(GString) objections = g_string_new(NULL);

    for (uint32_t i = 0; has_run && i < s->nodes.n; i++) {
        g_autofree char *objection = objection_of(s, s->nodes.v[i], before, after);

        if (objection != NULL) {
            g_string_append_printf(objections, " %s.", objection);
            lacks_record = lacks_record || sbd_recorded(after->cib, s->nodes.v[i]->name) == SBD_UNKNOWN;
        }
    }
    if (objections->len > 0) {
        plan_refuse(plan, OBSTACLE_NO_SBD, NULL, NULL,
                    "With watchdog fencing, a node without a suitable sbd stops its services and leaves the "
                    "cluster.%s Set up sbd first.%s",
                    objections->str, lacks_record ? way_on : "");
    }
}

static void add_guarded_steps(plan_t *plan, const review_t *before, const review_t *after,
                              const xmlNode *wanted, guint differences, const char *text)
{
    refuse_without_sbd(plan, before, after);
    bool ends_maintenance = end_maintenances(plan, before, after, differences);
    const char *const *managed = ends_maintenance ? NULL : probe_unmanaged(plan, before, after);

    configuration_add_steps(plan, wanted, text, managed);
}

static void add_steps(plan_t *plan, const struct intent *intent)
{
    struct findings *found = intent->arg;
    const struct reconfiguration *how = found->how;
    const xmlNode *cib = plan->input.cib, *present = xml_first(cib, "configuration");
    XML_AUTO xmlNode *wanted = how->wanted(plan, present, how->arg);
    g_autofree char *error = NULL;

    findings_clear(found);
    if (wanted == NULL || tree_equal(present, wanted)) {
        return;
    }
    if (!configuration_conforms(wanted, xml_get(cib, "validate-with"), &error)) {
        plan_refuse(plan, OBSTACLE_NOT_APPLICABLE, NULL, NULL, "%s", error);
        return;
    }
    g_autoptr(review_t) before = review_of(cib, present, plan->input.now);
    g_autoptr(review_t) after = review_of(cib, wanted, plan->input.now);

    if (review_passes_limit(before, after)) {
        refuse_errors(plan, OBSTACLE_NOT_APPLICABLE, before, after);
        return;
    }
    g_autoptr(GHashTable) declared = private_parameters(cib);

    declare_private_parameters(declared, wanted, xml_first(cib, "status"));
    found->differences = configuration_differences(present, wanted, declared);
    if (found->differences->len == 0) {
        return;
    }
    find_advice(found, before, after);
    if (how->refuses_errors) {
        refuse_errors(plan, OBSTACLE_AIM_MISSED, before, after);
    }
    add_guarded_steps(plan, before, after, wanted, found->differences->len, how->text);
}

/* It has the guards of any other configuration. But advice that returns with it is no reason to keep a change
 * that has failed. */
void add_reversal(plan_t *plan, const struct own_writes *own)
{
    const xmlNode *cib = plan->input.cib, *present = xml_first(cib, "configuration");
    XML_AUTO xmlNode *wanted = own_writes_reverted(own, plan);

    if (wanted == NULL || tree_equal(present, wanted)) {
        return;
    }
    g_autoptr(review_t) before = review_of(cib, present, plan->input.now);
    g_autoptr(review_t) after = review_of(cib, wanted, plan->input.now);
    g_autoptr(GHashTable) declared = secret_declared_new();
    g_autoptr(GPtrArray) differences = configuration_differences(present, wanted, declared);

    add_guarded_steps(plan, before, after, wanted, differences->len, "restore the configuration");
}

/* ---- what is shown ---- */

static json_t *show_lines(GString *text, const GPtrArray *lines, const char *indent)
{
    json_t *array = json_array();

    for (guint i = 0; lines != NULL && i < lines->len; i++) {
        g_string_append_printf(text, "%s%s\n", indent, (const char *)lines->pdata[i]);
        json_array_append_new(array, json_text(lines->pdata[i]));
    }
    return array;
}

static json_t *show_advice(GString *text, const struct findings *found)
{
    const GPtrArray *all = found->advice;
    json_t *array = json_array();

    for (guint i = 0; all != NULL && i < all->len; i++) {
        const struct advice *a = all->pdata[i];

        if (!g_hash_table_contains(found->shown, a)) {
            continue;
        }
        g_string_append_printf(text, "%s  [%s:%s] %s\n", json_array_size(array) == 0 ? "New advice:\n" : "",
                               a->id, a->subject, a->text);
        json_array_append_new(array, json_pack("{s:s, s:o, s:o}", "id", a->id, "subject",
                                               json_text(a->subject), "text", json_text(a->text)));
    }
    return array;
}

static void describe(const plan_t *plan, GString *text, json_t *object, void *arg)
{
    const struct findings *found = arg;

    (void)plan;
    if (found->differences != NULL && found->differences->len > 0) {
        g_string_append(text, "Differences:\n");
    }
    json_object_set_new(object, "differences", show_lines(text, found->differences, "  "));
    json_auto_t *notes = show_lines(text, found->how->notes, "");

    json_array_extend(notes, json_object_get(object, "notes"));
    json_object_set(object, "notes", notes);
    json_object_set_new(object, "advice", show_advice(text, found));
}

int reconfigure(const struct invocation *call, const struct reconfiguration *how)
{
    struct findings found = {.how = how};
    int status = change_run(
        call, &(struct change){.intent = {.add_steps = add_steps, .arg = &found, .judge = judge_advice},
                               .describe = describe,
                               .arg = &found,
                               .only_compares = how->only_compares});

    findings_clear(&found);
    return status;
}
