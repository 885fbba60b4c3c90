/* Which part of the configuration a file decides, and what an apply makes of the rest (configuration.h).
 *
 * Agents and daemons write into the configuration too, and a file cannot know what they will write. So both
 * the file and the present configuration are reduced to the part that the administrator owns. The delta
 * between those two parts is then applied to the whole. Pure. */
#include "config.h"
#include "tools/configuration/configuration.h"

#include "analysis/advice/advice.h"
#include "analysis/diagnosis/reader.h"
#include "analysis/plan/plan.h"
#include "lib/common/config/cluster_options.h"
#include "lib/common/config/node_records.h"
#include "lib/common/printable.h"
#include "lib/common/text.h"
#include "tools/configuration/delta.h"

static const struct {
    const char *name;
    bool is_required;
} sections[] = {
    {"crm_config", true},    {"nodes", true},        {"resources", true},         {"constraints", true},
    {"rsc_defaults", false}, {"op_defaults", false}, {"fencing-topology", false}, {"tags", false},
    {"alerts", false},       {"acls", false},
};

static const struct cluster_option *option_named(const char *name)
{
    for (size_t i = 0; i < cluster_options_count; i++) {
        if (same_text(cluster_options[i].legacy_name, name)) {
            return &cluster_options[i];
        }
    }
    return cluster_option_find(name);
}

/* The DC takes cluster-name from corosync.conf, and each cleanup sets last-lrm-refresh. */
static bool is_set_by_daemon(const char *name)
{
    const struct cluster_option *option = option_named(name);

    return (option != NULL && (option->flags & OPTION_GENERATED) != 0) || same_text(name, "cluster-name") ||
           same_text(name, "last-lrm-refresh");
}

static bool is_administrators_property(const char *name)
{
    return !is_set_by_daemon(name) && (option_named(name) != NULL || same_text(name, ADVICE_SILENCED));
}

static bool is_left_alone(const xmlNode *element);

/* A set without a value of the administrator's. */
static bool is_foreign_set(const xmlNode *set)
{
    xml_foreach(pair, set, "nvpair") {
        if (!is_left_alone(pair)) {
            return false;
        }
    }
    return xml_get(set, "id-ref") == NULL;
}

static bool is_node_attributes(const xmlNode *element)
{
    return xml_is(element, "instance_attributes") && xml_is(element->parent, "node");
}

static bool is_left_alone(const xmlNode *element)
{
    const char *name = xml_is(element, "nvpair") ? xml_get(element, "name") : NULL;

    if (name != NULL && xml_is(element->parent, "cluster_property_set")) {
        return !is_administrators_property(name);
    }
    /* Some agents, such as PAF, keep their promotion scores in permanent node attributes. */
    if (name != NULL && is_node_attributes(element->parent)) {
        return g_str_has_prefix(name, "master-") || node_attribute_is_record(name);
    }
    if (xml_is(element, "cluster_property_set") || is_node_attributes(element)) {
        return is_foreign_set(element);
    }
    /* It keeps an outdated copy of the data from being promoted. */
    bool is_of_drbd = xml_is(element, "rsc_location") && author_of(element) == AUTHOR_DRBD;

    return is_of_drbd || is_temporary(element);
}

/* What names the element comes first, and the rest is sorted. Each tool has an order of its own. */
static gint by_importance(gconstpointer a, gconstpointer b)
{
    static const char *const first[] = {"id", "name", "uname"};
    const char *one = *(const char *const *)a, *other = *(const char *const *)b;

    for (size_t i = 0; i < G_N_ELEMENTS(first); i++) {
        if (same_text(one, first[i]) || same_text(other, first[i])) {
            return same_text(other, first[i]) - same_text(one, first[i]);
        }
    }
    return strcmp(one, other);
}

static void add_owned(xmlNode *parent, const xmlNode *element)
{
    if (is_left_alone(element)) {
        return;
    }
    xmlNode *copy = xml_add(parent, xml_name(element));
    g_autoptr(GPtrArray) names = g_ptr_array_new();

    for (const xmlAttr *a = element->properties; a != NULL; a = a->next) {
        g_ptr_array_add(names, (gpointer)a->name);
    }
    g_ptr_array_sort(names, by_importance);
    for (guint i = 0; i < names->len; i++) {
        xml_set(copy, names->pdata[i], xml_get(element, names->pdata[i]));
    }
    xml_foreach(child, element, NULL) {
        add_owned(copy, child);
    }
}

xmlNode *configuration_owned(const xmlNode *configuration, bool with_nodes)
{
    xmlNode *owned = xml_new("configuration");

    for (size_t i = 0; i < G_N_ELEMENTS(sections); i++) {
        const char *name = sections[i].name;
        const xmlNode *section = xml_first(configuration, name);
        bool has_content = xml_first(section, NULL) != NULL && (with_nodes || !same_text(name, "nodes"));

        if (has_content) {
            add_owned(owned, section);
        } else if (sections[i].is_required) {
            xml_add(owned, name);
        }
    }
    return owned;
}

xmlNode *configuration_document(const xmlNode *configuration, const char *schema)
{
    xmlNode *cib = xml_new("cib");

    xml_set(cib, "validate-with", schema);
    xml_set(cib, "admin_epoch", "0");
    xml_set(cib, "epoch", "0");
    xml_set(cib, "num_updates", "0");
    xml_add_copy(cib, configuration);
    xml_add(cib, "status");
    return cib;
}

/* ---- an apply ---- */

static xmlNode *node_named(const xmlNode *nodes, const char *name)
{
    xml_foreach(node, nodes, "node") {
        if (same_name(xml_get(node, "uname"), name)) {
            return node;
        }
    }
    return NULL;
}

/* The controller writes the entries of the cluster's nodes, so a file only decides what is in them. Of the
 * nodes that the cluster lacks, it can add remote nodes. */
static bool align_nodes(xmlNode *file, const xmlNode *present, char **error)
{
    XML_AUTO xmlNode *listed = xml_copy(xml_first(file, "nodes"));
    xmlNode *aligned = xml_first(file, "nodes");

    xmlNodeSetContent(aligned, NULL);
    xml_foreach(node, xml_first(present, "nodes"), "node") {
        xmlNode *wanted = node_named(listed, xml_get(node, "uname"));

        if (wanted != NULL) {
            xml_set(wanted, "id", xml_id(node));
            xml_set(wanted, "uname", xml_get(node, "uname"));
            xml_set(wanted, "type", xml_get(node, "type"));
        }
        xml_add_copy(aligned, wanted != NULL ? wanted : node);
        xml_free(wanted);
    }
    xml_foreach(node, listed, "node") {
        if (!same_text(xml_get(node, "type"), "remote")) {
            *error =
                g_strdup_printf("The file has the node %s, which the cluster lacks. Add that node to the "
                                "cluster first, or delete it from the file.",
                                text_or(xml_get(node, "uname"), "without a name"));
            return false;
        }
        xml_add_copy(aligned, node);
    }
    return true;
}

static bool has_id(const xmlNode *parent, const char *id)
{
    xml_foreach(child, parent, NULL) {
        if (same_text(xml_id(child), id) || has_id(child, id)) {
            return true;
        }
    }
    return false;
}

/* A constraint that is left alone must still go with its resource. */
static void delete_dangling(xmlNode *wanted)
{
    for (xmlNode *c = xml_first(xml_first(wanted, "constraints"), NULL), *next = NULL; c != NULL; c = next) {
        const char *resource = xml_get(c, "rsc");

        next = xml_next(c, NULL);
        if (is_left_alone(c) && resource != NULL && !has_id(xml_first(wanted, "resources"), resource)) {
            xml_free(c);
        }
    }
}

xmlNode *configuration_wanted(const xmlNode *present, const xmlNode *file, bool with_nodes, char **error)
{
    XML_AUTO xmlNode *from = configuration_owned(present, with_nodes);
    XML_AUTO xmlNode *to = configuration_owned(file, with_nodes);

    if (!align_nodes(to, from, error) || !placeholders_fill(to, from, error)) {
        return NULL;
    }
    XML_AUTO xmlNode *delta = delta_between(from, to);
    xmlNode *wanted = xml_copy(present);

    /* The delta was made from this very configuration, so nothing has changed since. */
    g_ptr_array_unref(delta_apply(wanted, delta));
    delete_dangling(wanted);
    return wanted;
}

static bool has_property(const xmlNode *configuration, const xmlNode *pair)
{
    xml_foreach(set, xml_first(configuration, "crm_config"), "cluster_property_set") {
        const xmlNode *other = xml_find(set, "nvpair", "name", xml_get(pair, "name"));

        if (other != NULL && same_text(xml_get(other, "value"), xml_get(pair, "value"))) {
            return true;
        }
    }
    return false;
}

GPtrArray *configuration_left_alone(const xmlNode *present, const xmlNode *file)
{
    GPtrArray *notes = g_ptr_array_new_with_free_func(g_free);

    xml_foreach(set, xml_first(file, "crm_config"), "cluster_property_set") {
        xml_foreach(pair, set, "nvpair") {
            const char *name = xml_get(pair, "name");

            if (is_left_alone(pair) && !is_set_by_daemon(name) && !has_property(present, pair)) {
                g_autofree char *shown = printable(name, "");

                g_ptr_array_add(notes, g_strdup_printf("The file's property %s is not applied, because it is "
                                                       "no cluster option.",
                                                       shown));
            }
        }
    }
    return notes;
}
