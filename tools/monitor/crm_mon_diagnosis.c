/* crm_mon: the section "diagnosis". */
#include "config.h"
#include "tools/monitor/crm_mon.h"

#include "analysis/diagnosis/diagnosis.h"
#include "analysis/plan/effects.h"
#include "cib/cib_view.h"
#include "lib/common/xml/xml.h"
#include "tools/live/live_facts.h"

static void add_named(GPtrArray *findings, diagnosis_t *d, const char *const *names,
                      const struct diagnosis_finding *(*find)(diagnosis_t *d, const char *name))
{
    for (; names != NULL && *names != NULL; names++) {
        const struct diagnosis_finding *f = find(d, *names);

        if (f != NULL) {
            g_ptr_array_add(findings, (gpointer)f);
        }
    }
}

/* A resource that is down is on no node, so --node does not hide it. */
static GPtrArray *chosen(const struct status_view *v, diagnosis_t *d)
{
    GPtrArray *findings = g_ptr_array_new();

    foresee_remedies(d, true);
    add_named(findings, d, v->only.resources, diagnosis_of_resource);
    add_named(findings, d, v->only.nodes, diagnosis_of_node);
    foresee_remedies(d, false);
    g_autoptr(GPtrArray) all = diagnosis_all(d);

    for (guint i = 0; i < all->len; i++) {
        const struct diagnosis_finding *f = all->pdata[i];

        if ((f->of_node ? v->only.nodes : v->only.resources) == NULL) {
            g_ptr_array_add(findings, all->pdata[i]);
        }
    }
    return findings;
}

static void count_resources(const GPtrArray *findings, unsigned counts[DIAGNOSIS_STATES])
{
    for (guint i = 0; i < findings->len; i++) {
        const struct diagnosis_finding *f = findings->pdata[i];

        counts[f->state] += !f->of_node;
    }
}

static void print_xml(output_t *out, const GPtrArray *findings)
{
    xmlNode *report = out_xml(out, "diagnosis", NULL);
    unsigned counts[DIAGNOSIS_STATES] = {0};

    count_resources(findings, counts);
    for (int state = 0; state < DIAGNOSIS_STATES; state++) {
        xml_set_int(report, diagnosis_state_name((enum diagnosis_state)state), counts[state]);
    }
    for (guint i = 0; i < findings->len; i++) {
        diagnosis_add_finding(report, findings->pdata[i]);
    }
}

static void print_counts(output_t *out, const GPtrArray *findings)
{
    g_autoptr(GString) text = g_string_new(NULL);
    unsigned counts[DIAGNOSIS_STATES] = {0};

    count_resources(findings, counts);
    for (int state = DIAGNOSIS_STATES - 1; state >= 0; state--) {
        if (counts[state] > 0) {
            g_string_append_printf(text, "%s%u %s", text->len > 0 ? ", " : "", counts[state],
                                   diagnosis_state_name((enum diagnosis_state)state));
        }
    }
    out_list_item(out, NULL, "Resources: %s", text->len > 0 ? text->str : "none");
}

/* Of findings with one cause: the first line of the first, the summaries of the others, and the remedies. */
static void print_problem(output_t *out, const GPtrArray *findings, GHashTable *told)
{
    g_autofree char *text = diagnosis_text_once(findings->pdata[0], told);
    g_auto(GStrv) lines = g_strsplit(text, "\n", -1);

    out_list_item(out, NULL, "%s", lines[0]);
    out_list_begin(out, NULL, NULL, NULL);
    for (guint i = 1; i < findings->len; i++) {
        const struct diagnosis_finding *f = findings->pdata[i];

        out_list_item(out, NULL, "For the same reason, %s.", f->summary);
    }
    for (char **line = lines + 1; *line != NULL; line++) {
        out_list_item(out, NULL, "%s", *line);
    }
    out_list_end(out);
}

/* An array of findings for each cause. */
static GPtrArray *problems_of(const GPtrArray *findings)
{
    GPtrArray *problems = g_ptr_array_new_with_free_func((GDestroyNotify)g_ptr_array_unref);
    g_autoptr(GHashTable) by_cause = g_hash_table_new(g_str_hash, g_str_equal);

    for (guint i = 0; i < findings->len; i++) {
        const struct diagnosis_finding *f = findings->pdata[i];
        GPtrArray *problem = f->cause_key != NULL ? g_hash_table_lookup(by_cause, f->cause_key) : NULL;

        if (f->state <= DIAGNOSIS_PROMOTED) {
            continue;
        }
        if (problem == NULL) {
            problem = g_ptr_array_new();
            g_ptr_array_add(problems, problem);
        }
        if (f->cause_key != NULL) {
            g_hash_table_insert(by_cause, (char *)f->cause_key, problem);
        }
        g_ptr_array_add(problem, findings->pdata[i]);
    }
    return problems;
}

static void print_list(output_t *out, const GPtrArray *findings)
{
    g_autoptr(GPtrArray) problems = problems_of(findings);
    g_autoptr(GHashTable) told = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);

    out_list_begin(out, NULL, NULL, "Diagnosis");
    print_counts(out, findings);
    for (guint i = 0; i < problems->len; i++) {
        print_problem(out, problems->pdata[i], told);
    }
    out_list_end(out);
}

void mon_print_diagnosis(const struct status_view *v, const struct pe_input *input, bool live)
{
    if (live && cib_view_is_partial("crm_mon")) {
        out_xml(v->out, "diagnosis", "partial", "true", NULL);
        out_info(v->out, "%s, so there is no diagnosis.", CIB_VIEW_IS_PARTIAL);
        return;
    }
    diagnosis_t *d = diagnosis_new(input);
    g_autoptr(live_facts_t) facts = live ? live_facts_for(d, input->cib) : NULL;

    g_autoptr(GPtrArray) findings = chosen(v, d);

    if (v->out->kind == OUTPUT_XML) {
        print_xml(v->out, findings);
    } else {
        print_list(v->out, findings);
    }
    diagnosis_free(d);
}
