/* Changing a setting in the attribute sets of a resource, a node or the cluster. A set can have a rule, and
 * sets and nvpairs can be shared by id-ref. Those are never changed: a set with the highest score overrules
 * them for this owner. */
#include "analysis/plan/parts.h"

static xmlNode *configuration_around(const xmlNode *element)
{
    while (!xml_is(element, "configuration")) {
        element = element->parent;
    }
    return (xmlNode *)element;
}

static xmlNode *find_by(const xmlNode *parent, const char *attribute, const char *value)
{
    xml_foreach(child, parent, NULL) {
        xmlNode *found =
            same_text(xml_get(child, attribute), value) ? child : find_by(child, attribute, value);

        if (found != NULL) {
            return found;
        }
    }
    return NULL;
}

char *unused_id(const xmlNode *configuration, const char *stem)
{
    char *id = pe_safe_id(g_strdup(stem));

    for (unsigned n = 2; find_by(configuration, "id", id) != NULL; n++) {
        g_free(id);
        id = pe_safe_id(g_strdup_printf("%s-%u", stem, n));
    }
    return id;
}

static const xmlNode *resolved(const xmlNode *element)
{
    const char *reference = xml_get(element, "id-ref");

    return reference != NULL ? find_by(configuration_around(element), "id", reference) : element;
}

static bool is_own(const xmlNode *element)
{
    return xml_id(element) != NULL &&
           find_by(configuration_around(element), "id-ref", xml_id(element)) == NULL;
}

static bool is_plain_set(const xmlNode *set)
{
    return xml_first(set, "rule") == NULL && is_own(set);
}

/* A reference can give the nvpair another name. */
static bool defines(const xmlNode *pair, const char *name)
{
    return same_text(text_or(xml_get(pair, "name"), xml_get(resolved(pair), "name")), name);
}

static const xmlNode *template_of(const xmlNode *owner)
{
    const char *id = xml_get(owner, "template");

    return id != NULL ? xml_find(xml_first(configuration_around(owner), "resources"), "template", "id", id)
                      : NULL;
}

static bool sets_have(const xmlNode *owner, struct setting setting, bool (*test)(const char *value))
{
    xml_foreach(set, owner, setting.sets) {
        xml_foreach(pair, resolved(set), "nvpair") {
            if (defines(pair, setting.name) && (test == NULL || test(xml_get(resolved(pair), "value")))) {
                return true;
            }
        }
    }
    return false;
}

bool setting_has(struct setting setting, bool (*test)(const char *value))
{
    return sets_have(setting.owner, setting, test) || sets_have(template_of(setting.owner), setting, test);
}

/* The nvpairs that may be changed. Returns whether there are others. */
static bool sort_pairs(struct setting setting, GPtrArray *plain)
{
    bool has_others = false;

    xml_foreach(set, setting.owner, setting.sets) {
        xml_foreach(pair, resolved(set), "nvpair") {
            if (!defines(pair, setting.name)) {
                continue;
            }
            if (is_plain_set(set) && is_own(pair)) {
                g_ptr_array_add(plain, pair);
            } else {
                has_others = true;
            }
        }
    }
    return has_others;
}

/* The ids are those that crm_attribute and crm_resource choose. */
static xmlNode *add_set(struct setting setting)
{
    g_autofree char *stem = xml_is(setting.owner, "crm_config") ? g_strdup("cib-bootstrap-options")
                            : xml_is(setting.owner, "node")
                                ? g_strconcat("nodes-", xml_id(setting.owner), NULL)
                                : g_strconcat(xml_id(setting.owner), "-", setting.sets, NULL);
    g_autofree char *id = unused_id(configuration_around(setting.owner), stem);
    xmlNode *set = xml_add(setting.owner, setting.sets);

    xml_set(set, "id", id);
    return set;
}

static bool is_overruling(const xmlNode *set)
{
    return same_text(xml_get(set, "score"), "INFINITY");
}

static xmlNode *set_for(struct setting setting, bool overrules)
{
    xmlNode *first = xml_first(setting.owner, setting.sets);

    xml_foreach(set, setting.owner, setting.sets) {
        if (is_plain_set(set) && (!overrules || (set == first && is_overruling(set)))) {
            return set;
        }
    }
    xmlNode *added = add_set(setting);

    if (overrules) {
        xml_set(added, "score", "INFINITY");
    }
    if (overrules && first != NULL) {
        xmlAddPrevSibling(first, added);
    }
    return added;
}

void setting_put(struct setting setting, const char *value)
{
    g_autoptr(GPtrArray) plain = g_ptr_array_new();
    bool overrules = sort_pairs(setting, plain);

    for (guint i = 0; i < plain->len; i++) {
        xml_set(plain->pdata[i], "value", value);
    }
    if (plain->len > 0 && !overrules) {
        return;
    }
    xmlNode *set = set_for(setting, overrules);

    if (xml_find(set, "nvpair", "name", setting.name) == NULL) {
        g_autofree char *stem = g_strconcat(xml_id(set), "-", setting.name, NULL);
        g_autofree char *id = unused_id(configuration_around(set), stem);
        xmlNode *pair = xml_add(set, "nvpair");

        xml_set(pair, "id", id);
        xml_set(pair, "name", setting.name);
        xml_set(pair, "value", value);
    }
}

void setting_reset(struct setting setting, const char *default_value)
{
    g_autoptr(GPtrArray) plain = g_ptr_array_new();

    if (sort_pairs(setting, plain) || sets_have(template_of(setting.owner), setting, NULL)) {
        setting_put(setting, default_value);
        return;
    }
    for (guint i = 0; i < plain->len; i++) {
        xml_free(plain->pdata[i]);
    }
}

void each_member(xmlNode *resource, void (*fn)(xmlNode *element))
{
    xml_foreach(child, resource, NULL) {
        if (is_resource_element(child)) {
            fn(child);
            each_member(child, fn);
        }
    }
}
