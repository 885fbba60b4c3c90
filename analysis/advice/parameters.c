/* The parameters of a resource against its agent's metadata. */
#include "analysis/advice/parts.h"

#include "lib/common/config/secrets.h"
#include "lib/common/output/meta_options.h"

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

/* The library of the fence agents takes a hyphen for an underscore. */
static bool same_parameter(const pe_rsc *r, const char *one, const char *other)
{
    if (one == NULL || other == NULL || !r->fencedev || !g_str_has_prefix(r->type, "fence_")) {
        return one != NULL && same_text(one, other);
    }
    g_autofree char *a = g_strdelimit(g_strdup(one), "-", '_'), *b = g_strdelimit(g_strdup(other), "-", '_');

    return same_text(a, b);
}

static bool is_set(struct adviser *a, pe_rsc *r, const char *name)
{
    const struct pe_table *set = pe_params(a->s, r, NULL);

    for (uint32_t i = 0; i < set->n; i++) {
        if (set->pairs[i].value != NULL && same_parameter(r, set->pairs[i].name, name)) {
            return true;
        }
    }
    return false;
}

static bool is_described(const pe_rsc *r, const xmlNode *parameters, const char *name)
{
    xml_foreach(parameter, parameters, "parameter") {
        if (same_parameter(r, xml_get(parameter, "name"), name)) {
            return true;
        }
    }
    return false;
}

static bool is_missing(struct adviser *a, pe_rsc *r, const xmlNode *parameters, const xmlNode *parameter)
{
    static const char *const from_fencer[] = {"action", "port", "plug", "nodename", NULL};
    const char *name = xml_get(parameter, "name");
    const char *fallback = xml_get(xml_first(parameter, "content"), "default");

    if (name == NULL || !xml_get_true(parameter, "required") || xml_get_true(parameter, "deprecated") ||
        xml_first(parameter, "deprecated") != NULL || (fallback != NULL && fallback[0] != '\0') ||
        (r->fencedev && g_strv_contains(from_fencer, name))) {
        return false;
    }
    xml_foreach(old, parameters, "parameter") {
        const xmlNode *successors = xml_first(old, "deprecated");

        if (xml_find(successors, "replaced-with", "name", name) != NULL &&
            is_set(a, r, xml_get(old, "name"))) {
            return false;
        }
    }
    if (is_set(a, r, name) || is_set(a, r, xml_get(parameter, "obsoletes"))) {
        return false;
    }
    bool by_rule = r->params_have_rules == 2;

    return !by_rule;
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
    bool is_free = nearest.name != NULL && !is_set(a, (pe_rsc *)r, nearest.name);
    const struct remedy *remedy = is_free ? renaming(a, pair, nearest.name) : NULL;
    const char *hint = nearest.name != NULL             ? words(a, " Is %s meant?", nearest.name)
                       : meta_option_find(name) != NULL ? " There is a meta-attribute of that name."
                                                        : " Delete it if the agent does not read it.";
    bool is_required = is_free && is_missing(a, (pe_rsc *)r, parameters,
                                             xml_find(parameters, "parameter", "name", nearest.name));

    advise(a, is_required ? "misspelt-required" : "unknown-parameter", id, remedy,
           "The parameter %s of %s is not in the metadata of %s, so it probably has no effect.%s%s", name, id,
           agent_of(a, r), hint, is_required ? " The agent requires that one." : "");
    return nearest.name;
}

static void check_parameters(struct adviser *a, pe_rsc *r, const xmlNode *parameters)
{
    g_autoptr(GHashTable) misspelt = g_hash_table_new(g_direct_hash, g_direct_equal);
    const char *id = configured_id(r);

    xml_foreach(set, r->xml, "instance_attributes") {
        xml_foreach(pair, set, "nvpair") {
            const char *name = xml_get(pair, "name");

            if (name != NULL && xml_id(pair) != NULL && !is_described(r, parameters, name) &&
                !is_for_others(r, name) &&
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

/* crmsh, the web view and crm_report show stars for a secret, and their text can be loaded again. */
static void check_stars(struct adviser *a, const xmlNode *parent, const char *owner)
{
    xml_foreach(element, parent, NULL) {
        if (xml_is(element, "nvpair") &&
            strstr(text_or(xml_get(element, "value"), ""), SECRET_MASK) != NULL) {
            advise(
                a, "masked-value", owner, NULL,
                "%s of %s has stars in its value, as crm configure show prints them for a password. If such "
                "a text was loaded, the password is lost: set it again.",
                text_or(xml_get(element, "name"), "A value"), owner);
        }
        bool is_set = xml_first(element, "nvpair") != NULL;

        check_stars(a, element,
                    is_set ? owner
                           : text_or(xml_get(element, "uname"), text_or(xml_id(element), xml_name(element))));
    }
}

void advise_on_parameters(struct adviser *a)
{
    check_stars(a, xml_first(a->cib, "configuration"), "configuration");
    for (guint i = 0; i < a->primitives->len; i++) {
        pe_rsc *r = g_ptr_array_index(a->primitives, i);
        const xmlNode *parameters = xml_first(metadata_of(a, r), "parameters");

        if (parameters != NULL) {
            check_parameters(a, r, parameters);
        }
    }
}
