/* crm_resource: parameters, meta-attributes, utilization, and deleting a resource. */
#include "config.h"
#include "tools/resource/crm_resource.h"


#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <libxml/tree.h>

#include "lib/common/text.h"
#include "pengine/inspect.h"
#include "tools/cib/pairs.h"

static const char *set_tag(const struct res *r)
{
    return r->o.utilization ? "utilization" : r->o.meta ? "meta_attributes" : "instance_attributes";
}

xmlNode *res_configured(const struct res *r, const pe_rsc *rsc)
{
    char *path = g_strdup_printf("//resources//*[@id='%s']", xml_id(rsc->xml));
    xpath_result_t *found = xpath_eval(r->doc, path, NULL);
    xmlNode *xml = found != NULL && xpath_count(found) > 0 ? xpath_get(found, 0) : NULL;

    xpath_free(found);
    g_free(path);
    return xml;
}

static const char *value_in_effect(struct res *r, pe_node *node, const char *name)
{
    if (r->o.in_element) {
        return xml_get(r->rsc->xml, name);
    }
    if (r->o.utilization) {
        /* that of a bundle's primitive is counted for its container */
        const char *value = pe_table_get(&r->rsc->utilization, name);
        unsigned count;

        return value != NULL || !pe_bundled(r->rsc)
                   ? value
                   : pair_value(res_find_nvpair(r, r->rsc, "utilization", name, &count));
    }
    if (r->o.meta) {
        return pe_meta(r->rsc, name);
    }
    return pe_table_get(pe_params(r->s, r->rsc, node), name);
}

crm_exit_t res_cmd_get_parameter(struct res *r)
{
    const char *name = r->o.argument;
    unsigned places;
    pe_node *node = pe_current(r->rsc, &places, NULL);

    if (places > 1) {
        out_err(r->out, "%s is active on several nodes, so rules that ask for the node do not count for %s",
                r->rsc->id, name);
        node = NULL;
    }
    const char *value = value_in_effect(r, node, name);

    if (value == NULL) {
        out_err(r->out, "Attribute '%s' not found for '%s'", name,
                r->rsc->unique ? r->rsc->id : r->o.resource);
        return CRM_EX_OK;
    }
    out_list_begin(r->out, NULL, NULL, "Attributes");
    out_list_value(r->out, name, value);
    out_list_end(r->out);
    return CRM_EX_OK;
}

/* What a change does with a pair that is a reference */
enum references { REFERENCES_CHANGE, REFERENCES_STAY };

static xmlNode *find_nvpair(const struct res *r, const pe_rsc *rsc, const char *tag, const char *name,
                            enum references references, unsigned *count)
{
    xmlNode *found = NULL;

    *count = 0;
    xml_foreach(s, res_configured(r, rsc), tag) {
        if (r->o.set != NULL && g_strcmp0(xml_id(s), r->o.set) != 0) {
            continue;
        }
        xml_foreach(nv, s, "nvpair") {
            bool is_chosen = r->o.prop_id == NULL || g_strcmp0(xml_id(nv), r->o.prop_id) == 0;
            bool stays = references == REFERENCES_STAY && xml_id(nv) == NULL;

            if (is_chosen && !stays && g_strcmp0(pair_name(nv), name) == 0) {
                found = nv;
                (*count)++;
            }
        }
    }
    return found;
}

xmlNode *res_find_nvpair(const struct res *r, const pe_rsc *rsc, const char *tag, const char *name,
                         unsigned *count)
{
    return find_nvpair(r, rsc, tag, name, REFERENCES_CHANGE, count);
}

/* Whoever names a set or a pair means that one, whether it counts or not. */
static bool is_pair_chosen(const struct res *r)
{
    return r->o.set != NULL || r->o.prop_id != NULL;
}

/* The resource's sets with those of its template, in a document in which references can be followed. */
static xmlNode *copy_sets(const struct res *r, const pe_rsc *rsc, const char *tag)
{
    xmlNode *sets = xmlNewDocNode(r->doc->doc, NULL, BAD_CAST "sets", NULL);

    xml_foreach(set, rsc->xml, tag) {
        xml_add_copy(sets, set);
    }
    return sets;
}

char *res_providing_set(const struct res *r, const pe_rsc *rsc, const char *tag, const char *name)
{
    xmlNode *sets = copy_sets(r, rsc, tag);
    const xmlNode *pair = is_pair_chosen(r) ? NULL : pair_in_sets(sets, tag, name);
    char *id = pair != NULL ? g_strdup(text_or(xml_id(pair->parent), "")) : NULL;

    xmlFreeNode(sets);
    return id;
}

/* old: the pair that would be changed, or NULL. A new pair stands last in its set, where a reference of that
 * name wins. */
static bool is_outranked(struct res *r, const pe_rsc *rsc, const char *tag, const xmlNode *old,
                         const xmlNode *wanted)
{
    const char *name = xml_get(wanted, "name"), *set_id = xml_id(wanted->parent);
    xmlNode *sets = copy_sets(r, rsc, tag);
    const xmlNode *winner = pair_outranking(sets, tag, name, set_id, NULL);

    if (winner == NULL && old == NULL) {
        winner = pair_in_set(xml_find(sets, tag, "id", set_id), name);
    }
    bool loses = winner != NULL && g_strcmp0(pair_value(winner), xml_get(wanted, "value")) != 0;

    if (loses) {
        out_tool_err(r->out, "A new value would not count for %s, which shares its %s through the set %s",
                     xml_id(rsc->xml), name, text_or(xml_id(winner->parent), ""));
    }
    xmlFreeNode(sets);
    return loses;
}

/* In an XML result. As in Pacemaker 3.0, a set is named only if it was chosen now. */
static void report_setting(struct res *r, const xmlNode *change, bool names_set)
{
    if (r->settings == NULL) {
        r->settings = out_xml(r->out, "resource-settings", NULL);
    }
    if (r->settings != NULL) {
        xmlNode *copy = xmlAddChild(r->settings, xmlDocCopyNode((xmlNode *)change, r->settings->doc, 1));
        xmlNode *pair = xml_first(xml_first(copy, NULL), "nvpair");
        g_autofree char *name = g_strdup(xml_get(pair, "name"));

        /* upstream has the name last */
        xml_unset(pair, "name");
        xml_set(pair, "name", name);
        if (!names_set) {
            xml_unset(xml_first(copy, NULL), "id");
        }
    }
}

static char *pair_id(const struct res *r, const xmlNode *set, const char *set_id, const char *name)
{
    g_autofree char *usual = g_strdup_printf("%s-%s", set_id, name);

    return r->o.prop_id != NULL ? g_strdup(r->o.prop_id) : pair_free_id(set, usual);
}

/* A reference gives way to a pair of the resource's own, and what it refers to stays. */
static int set_nvpair(struct res *r, const pe_rsc *rsc, const char *tag, const xmlNode *old, const char *name,
                      const char *value)
{
    const xmlNode *element = rsc->xml;
    xmlNode *change XML_AUTO = xml_new(xml_name(element));
    xmlNode *set = xml_add(change, tag), *pair = xml_add(set, "nvpair");
    bool names_set = old == NULL || r->o.set != NULL;
    bool has_ids = old == NULL || (xml_id(old) != NULL && xml_id(old->parent) != NULL);

    xml_set(change, "id", xml_id(element));
    xml_set(set, "id", old != NULL ? xml_id(old->parent) : r->o.set);
    if (xml_id(set) == NULL) {
        xml_setf(set, "id", "%s-%s", xml_id(element), tag);
    }
    g_autofree char *new_id = pair_id(r, xml_find(element, tag, "id", xml_id(set)), xml_id(set), name);

    xml_set(pair, "id", text_or(xml_id(old), new_id));
    xml_set(pair, "name", name);
    xml_set(pair, "value", value);
    if (!is_pair_chosen(r) && is_outranked(r, rsc, tag, old, pair)) {
        return -ENOTUNIQ;
    }
    int rc = has_ids ? cib_modify(r->cib, "resources", change, CIB_OPT_CAN_CREATE)
                     : pair_replace(r->cib, old, pair, 0);

    if (rc == 0) {
        out_info(r->out, "Set '%s' option: id=%s%s%s name=%s value=%s", xml_id(element), xml_id(pair),
                 names_set ? " set=" : "", names_set ? xml_id(set) : "", name, value);
        report_setting(r, change, names_set);
    }
    return rc;
}

static int delete_nvpair(struct res *r, const xmlNode *rsc, const xmlNode *old)
{
    int rc = pair_delete(r->cib, "resources", old, 0);

    if (rc == 0) {
        out_info(r->out, "Deleted '%s' option: %s=%s%s%s name=%s", xml_id(rsc), pair_key(old),
                 pair_key_value(old), r->o.set != NULL ? " set=" : "", text_or(r->o.set, ""), pair_name(old));
    }
    return rc;
}

/* Sets the pair (value not NULL) or removes it. */
static int write_nvpair(struct res *r, const pe_rsc *rsc, const char *tag, const char *name,
                        const char *value, enum references references)
{
    unsigned count;
    const xmlNode *old = find_nvpair(r, rsc, tag, name, references, &count);

    if (count > 1) {
        out_info(r->out, "Multiple attributes match name=%s", name);
        out_info(r->out, "A value for '%s' already exists in several sets; "
                 "choose one with --set-name or --nvpair", name);
        return -ENOTUNIQ;
    }
    if (value != NULL) {
        return set_nvpair(r, rsc, tag, old, name, value);
    }
    return old != NULL ? delete_nvpair(r, rsc->xml, old) : 0;
}

int res_write_passing(struct res *r, const pe_rsc *rsc, const char *name, const char *value)
{
    return write_nvpair(r, rsc, "meta_attributes", name, value, REFERENCES_STAY);
}

const char *res_passing_value(const struct res *r, const pe_rsc *rsc, const char *name)
{
    unsigned count;

    return xml_get(find_nvpair(r, rsc, "meta_attributes", name, REFERENCES_STAY, &count), "value");
}

/* What is not there needs no deletion. But a value that the resource only shares is there, and stays. */
static void warn_if_only_shared(struct res *r, const pe_rsc *named, const GPtrArray *holders)
{
    unsigned count;

    for (guint k = 0; k < holders->len; k++) {
        if (res_find_nvpair(r, holders->pdata[k], set_tag(r), r->o.argument, &count) != NULL) {
            return;
        }
    }
    g_autofree char *set = res_providing_set(r, named, set_tag(r), r->o.argument);

    if (set != NULL) {
        out_tool_err(r->out, "%s has its %s from the shared set %s, and it can be deleted only there",
                     xml_id(named->xml), r->o.argument, set);
    }
}

/* With --recursive, a value is also given to everything that must be where this is. */
static int write_recursive(struct res *r, const pe_rsc *rsc, const char *value, GHashTable *seen)
{
    int rc = 0;

    if (!g_hash_table_add(seen, (gpointer)rsc)) {
        return 0;
    }
    g_autoptr(GPtrArray) holders = res_holders(r, rsc, set_tag(r), value != NULL ? "update" : "delete");

    if (value == NULL) {
        warn_if_only_shared(r, rsc, holders);
    } else if (r->o.meta) {
        res_warn_of_sharing_members(r, rsc, value);
    }
    for (guint k = 0; rc == 0 && k < holders->len; k++) {
        const pe_rsc *holder = holders->pdata[k];
        bool is_member = k + 1 < holders->len;

        rc = write_nvpair(r, holder, set_tag(r), r->o.argument, value, REFERENCES_CHANGE);
        if (rc == -EACCES && is_member) {
            out_tool_err(r->out, "%s keeps its own %s, which you may not change", holder->id, r->o.argument);
            rc = 0;
        } else if (rc == -ENOTUNIQ && is_member) {
            out_tool_err(r->out, "%s keeps its own %s", xml_id(holder->xml), r->o.argument);
            rc = 0;
        }
    }
    for (guint k = 0; r->o.recursive && r->o.meta && value != NULL && k < holders->len; k++) {
        const pe_rsc *holder = holders->pdata[k];

        for (uint32_t i = 0; rc == 0 && i < holder->with_this.n; i++) {
            const pe_colocation *c = holder->with_this.v[i];

            rc = c->score > 0 ? write_recursive(r, c->dependent, value, seen) : 0;
        }
    }
    return rc;
}

/* An element's path as patches have it; g_free(). */
static char *patch_path(const xmlNode *element)
{
    GString *path = g_string_new(NULL);

    for (; element != NULL && element->type == XML_ELEMENT_NODE; element = element->parent) {
        const char *id = xml_id(element);
        g_autofree char *step = id != NULL ? g_strdup_printf("/%s[@id='%s']", xml_name(element), id)
                                           : g_strdup_printf("/%s", xml_name(element));

        g_string_prepend(path, step);
    }
    return g_string_free(path, FALSE);
}

/* The CIB has no call that removes one attribute, and a replacement of the whole resource would undo what
 * others have changed inside it since the query. A patch leaves the element's children alone. */
static int remove_from_element(struct res *r, const char *name)
{
    const xmlNode *element = res_configured(r, r->rsc);

    if (xml_get(element, name) == NULL) {
        return 0;
    }
    g_autofree char *path = patch_path(element);
    xmlNode *patch XML_AUTO = xml_new("diff");
    xmlNode *change = xml_add(patch, "change");
    xmlNode *unset = xml_add(xml_add(change, "change-list"), "change-attr");
    xmlNode *result = xml_add(xml_add(change, "change-result"), xml_name(element));

    xml_set(patch, "format", "2");
    xml_set(change, "operation", "modify");
    xml_set(change, "path", path);
    xml_set(unset, "name", name);
    xml_set(unset, "operation", "unset");
    xml_copy_attrs(result, element);
    xml_unset(result, name);
    return cib_call(r->cib, CIB_OP_APPLY_DIFF, NULL, NULL, patch, 0, 0, NULL);
}

/* --element: set (value not NULL) or remove an attribute of the resource's own element. */
static crm_exit_t write_element(struct res *r, const char *value)
{
    const char *name = r->o.argument;
    int rc;

    if (xmlValidateName(BAD_CAST name, 0) != 0) {
        out_tool_err(r->out, "'%s' cannot be the name of an XML attribute", name);
        return CRM_EX_CONFIG;
    }
    if (strcmp(name, "id") == 0) {
        out_tool_err(r->out, "The id of a resource cannot be changed");
        return value != NULL ? CRM_EX_NOSUCH : CRM_EX_CONFIG;
    }
    if (value != NULL) {
        xmlNode *change XML_AUTO = xml_new(xml_name(r->rsc->xml));

        xml_set(change, "id", xml_id(r->rsc->xml));
        xml_set(change, name, value);
        rc = cib_modify(r->cib, "resources", change, 0);
    } else {
        rc = remove_from_element(r, name);
    }
    if (rc == 0 && value != NULL) {
        out_info(r->out, "Set attribute: name=%s value=%s", name, value);
    } else if (rc == 0) {
        out_info(r->out, "Deleted attribute: %s", name);
    }
    return pcmk_rc_to_exit(rc);
}

static crm_exit_t write_parameter(struct res *r, const char *value)
{
    GHashTable *seen;
    int rc;

    if (res_configured(r, r->rsc) == NULL) {
        out_tool_err(r->out, "'%s' is a part of '%s' and has no configuration of its own", r->o.resource,
                     pe_outer(r->rsc)->id);
        return CRM_EX_NOSUCH;
    }
    if (r->o.in_element) {
        return write_element(r, value);
    }
    seen = g_hash_table_new(NULL, NULL);
    if (r->o.recursive) {
        pe_unpack_constraints(r->s);
    }
    rc = write_recursive(r, r->rsc, value, seen);
    g_hash_table_unref(seen);
    return pcmk_rc_to_exit(rc);
}

/* A forgotten --meta would change the parameters, and so restart the resource. */
static bool refuses_as_meta(struct res *r)
{
    const pe_rsc *top = pe_top(r->rsc);
    unsigned count;

    if (r->o.meta || r->o.utilization || r->o.in_element || r->o.force) {
        return false;
    }
    const xmlNode *pair = res_find_nvpair(r, top, "meta_attributes", r->o.argument, &count);

    if (pair != NULL) {
        out_err(r->out, "WARNING: '%s' has a meta-attribute '%s' (%s=%s)", top->id, r->o.argument,
                pair_key(pair), pair_key_value(pair));
        out_err(r->out, "Add --meta to change it, or --force to set a parameter of the same name");
    }
    return pair != NULL;
}

crm_exit_t res_cmd_set_parameter(struct res *r)
{
    if (r->o.value == NULL || *r->o.value == '\0') {
        out_tool_err(r->out, "You need to supply a value with the -v option");
        return CRM_EX_USAGE;
    }
    return refuses_as_meta(r) ? CRM_EX_MULTIPLE : write_parameter(r, r->o.value);
}

crm_exit_t res_cmd_delete_parameter(struct res *r)
{
    r->deletes = true;
    return write_parameter(r, NULL);
}

/* ---- attributes of the resource's element ---- */

crm_exit_t res_cmd_get_property(struct res *r)
{
    const char *value = xml_get(r->rsc->xml, r->o.argument);

    if (value == NULL) {
        return CRM_EX_OK;
    }
    if (r->out->kind == OUTPUT_XML) {
        out_list_begin(r->out, NULL, NULL, "properties");
        out_list_value(r->out, r->o.argument, value);
        out_list_end(r->out);
    } else {
        out_indented(r->out, "%s\n", value);
    }
    return CRM_EX_OK;
}

crm_exit_t res_cmd_set_property(struct res *r)
{
    xmlNode *top XML_AUTO = NULL;

    if (r->o.element == NULL) {
        out_tool_err(r->out, "Must specify -t with resource type");
        return CRM_EX_NOSUCH;
    }
    if (r->o.value == NULL || *r->o.value == '\0') {
        out_tool_err(r->out, "Must supply -v with new value");
        return CRM_EX_NOSUCH;
    }
    if (xmlValidateName(BAD_CAST r->o.argument, 0) != 0 || xmlValidateName(BAD_CAST r->o.element, 0) != 0) {
        return CRM_EX_CONFIG;
    }
    top = xml_new(r->o.element);
    xml_set(top, "id", r->o.resource);
    xml_set(top, r->o.argument, r->o.value);
    return pcmk_rc_to_exit(cib_modify(r->cib, "resources", top, 0));
}

crm_exit_t res_cmd_delete(struct res *r)
{
    xmlNode *gone XML_AUTO = NULL;

    if (r->rsc == NULL) {
        out_tool_err(r->out, "Resource '%s' not found", r->o.resource);
        return CRM_EX_NOSUCH;
    }
    if (r->o.element == NULL) {
        out_tool_err(r->out, "You need to specify a resource type with -t");
        return CRM_EX_NOSUCH;
    }
    const xmlNode *element = res_configured(r, r->rsc);

    if (element == NULL || g_ascii_strcasecmp(xml_name(element), r->o.element) != 0 ||
        strcmp(xml_id(element), r->o.resource) != 0) {
        out_tool_err(r->out, "The configuration has no %s with the id '%s'", r->o.element, r->o.resource);
        return CRM_EX_NOSUCH;
    }
    gone = xml_new(r->o.element);
    xml_set(gone, "id", r->o.resource);
    return pcmk_rc_to_exit(cib_delete(r->cib, "resources", gone, 0));
}
