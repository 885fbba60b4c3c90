/* The parameters of a resource against its agent's metadata. */
#include "pengine/advice/parts.h"

#include "pacemaker/common/output/meta_options.h"

/* The cluster or the agents' shell library reads it; or it is judged with the names of options. */
static bool is_for_others(const pe_rsc *r, const char *name)
{
    static const char *const common[] = {"trace_ra", "trace_file", "trace_dir", "OCF_CHECK_LEVEL", NULL};

    if (g_strv_contains(common, name) || g_str_has_prefix(name, "CRM_meta_")) {
        return true;
    }
    if (r->fencedev && (g_str_has_prefix(name, "pcmk_") || same_text(name, "provides"))) {
        return true;
    }
    return strchr(name, '-') != NULL && (meta_option_find(name) != NULL || cluster_option_find(name) != NULL);
}

static bool is_set(const struct pe_table *set, const char *name)
{
    return name != NULL && pe_table_get(set, name) != NULL;
}

static bool is_missing(struct adviser *a, pe_rsc *r, const xmlNode *parameters, const xmlNode *parameter)
{
    static const char *const from_fencer[] = {"action", "port", "plug", "nodename", NULL};
    const char *name = xml_get(parameter, "name");
    const char *fallback = xml_get(xml_first(parameter, "content"), "default");
    const struct pe_table *set = pe_params(a->s, r, NULL);

    if (name == NULL || !xml_get_true(parameter, "required") || xml_get_true(parameter, "deprecated") ||
        xml_first(parameter, "deprecated") != NULL || (fallback != NULL && fallback[0] != '\0') ||
        (r->fencedev && g_strv_contains(from_fencer, name))) {
        return false;
    }
    xml_foreach(old, parameters, "parameter") {
        const xmlNode *successors = xml_first(old, "deprecated");

        if (xml_find(successors, "replaced-with", "name", name) != NULL &&
            is_set(set, xml_get(old, "name"))) {
            return false;
        }
    }
    bool by_rule = r->params_have_rules == 2;

    return !by_rule && !is_set(set, name) && !is_set(set, xml_get(parameter, "obsoletes"));
}

/* Returns the parameter that was probably meant, or NULL. */
static const char *report_unknown(struct adviser *a, const pe_rsc *r, const xmlNode *parameters,
                                  const xmlNode *pair)
{
    const char *name = xml_get(pair, "name"), *id = configured_id(r);
    struct nearest nearest = {.wrong = name};

    xml_foreach(parameter, parameters, "parameter") {
        consider(&nearest, xml_get(parameter, "name"));
    }
    /* The agent may read it all the same, so it is neither deleted nor put in the place of another. */
    bool is_free = nearest.name != NULL && !is_set(pe_params(a->s, (pe_rsc *)r, NULL), nearest.name);
    const struct remedy *remedy = is_free ? renaming(a, pair, nearest.name) : NULL;
    const char *hint = nearest.name != NULL             ? words(a, " Is %s meant?", nearest.name)
                       : meta_option_find(name) != NULL ? " There is a meta-attribute of that name."
                                                        : " Delete it if the agent does not read it.";

    advise(a, "unknown-parameter", id, remedy,
           "The parameter %s of %s is not in the metadata of %s, so it probably has no effect.%s", name, id,
           agent_of(a, r), hint);
    return nearest.name;
}

static void check_parameters(struct adviser *a, pe_rsc *r, const xmlNode *parameters)
{
    g_autoptr(GHashTable) misspelt = g_hash_table_new(g_direct_hash, g_direct_equal);
    const char *id = configured_id(r);

    xml_foreach(set, r->xml, "instance_attributes") {
        xml_foreach(pair, set, "nvpair") {
            const char *name = xml_get(pair, "name");

            if (name != NULL && xml_id(pair) != NULL &&
                xml_find(parameters, "parameter", "name", name) == NULL && !is_for_others(r, name) &&
                (a->host->reads == NULL || !a->host->reads(a->host->arg, r, name))) {
                g_hash_table_add(misspelt, (void *)report_unknown(a, r, parameters, pair));
            }
        }
    }
    xml_foreach(parameter, parameters, "parameter") {
        const char *name = xml_get(parameter, "name");

        if (is_missing(a, r, parameters, parameter) && !g_hash_table_contains(misspelt, name)) {
            advise(
                a, "missing-parameter", id, NULL,
                "%s lacks the parameter %s, which %s requires: it will probably fail on every node. Set it "
                "with crm_resource --set-parameter.",
                id, name, agent_of(a, r));
        }
    }
}

void advise_on_parameters(struct adviser *a)
{
    for (guint i = 0; i < a->primitives->len; i++) {
        pe_rsc *r = g_ptr_array_index(a->primitives, i);
        const xmlNode *parameters = xml_first(metadata_of(a, r), "parameters");

        if (parameters != NULL) {
            check_parameters(a, r, parameters);
        }
    }
}
