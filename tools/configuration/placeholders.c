/* Takes the secrets out of an export, and puts them back into a file (configuration.h). Pure. */
#include "config.h"
#include "tools/configuration/configuration.h"

#include "lib/common/config/secrets.h"
#include "lib/common/text.h"

static void mask(xmlNode *element, GHashTable *declared)
{
    for (const xmlAttr *a = element->properties; a != NULL; a = a->next) {
        const char *name = (const char *)a->name, *value = xml_attr_value(a);

        /* The mark of cibsecret is no secret, and a restore needs it. */
        if (secret_attribute(element, name, declared) && !same_text(value, SECRET_MARK)) {
            xml_set(element, name, PLACEHOLDER);
        }
    }
    xml_foreach(child, element, NULL) {
        mask(child, declared);
    }
}

char *configuration_export(const xmlNode *cib, bool with_nodes, GHashTable *declared)
{
    XML_AUTO xmlNode *owned = configuration_owned(xml_first(cib, "configuration"), with_nodes);

    secret_declared_by_references(declared, xml_first(cib, "configuration"));
    mask(owned, declared);
    XML_AUTO xmlNode *document = configuration_document(owned, xml_get(cib, "validate-with"));

    return xml_text_pretty(document);
}

/* Also the shorter and longer ones of the log, of crm_report and of the web view. */
static bool is_placeholder(const char *value)
{
    return g_str_has_prefix(value, SECRET_MASK) && value[strspn(value, "*")] == '\0';
}

/* The nearest element with an id that is no mere set of values, or else the section. */
static const xmlNode *owner_of(const xmlNode *element)
{
    if (xml_is(element, "nvpair")) {
        element = element->parent->parent;
    }
    while (xml_id(element) == NULL && !xml_is(element->parent, "configuration")) {
        element = element->parent;
    }
    return element;
}

static char *owner_name(const xmlNode *element)
{
    const xmlNode *owner = owner_of(element);

    return g_strjoin(" ", xml_name(owner), text_or(xml_get(owner, "uname"), xml_id(owner)), NULL);
}

/* What a placeholder stands for, whatever ids a tool has given to the setting and its set. */
static char *place_of(const xmlNode *element)
{
    g_autofree char *owner = owner_name(element);

    if (xml_is(element, "nvpair")) {
        return g_strjoin("\n", owner, xml_name(element->parent), xml_get(element, "name"), NULL);
    }
    return g_strjoin("\n", owner, xml_name(element), NULL);
}

struct filling {
    GHashTable *by_place; /* the elements of the present configuration, in a GPtrArray for each place */
    GHashTable *by_id;
    GHashTable *file_ids;
    GString *missing;
};

static void index_ids(GHashTable *ids, const xmlNode *parent)
{
    xml_foreach(element, parent, NULL) {
        if (xml_id(element) != NULL) {
            g_hash_table_insert(ids, (gpointer)xml_id(element), element);
        }
        index_ids(ids, element);
    }
}

static void index_places(GHashTable *places, const xmlNode *parent)
{
    xml_foreach(element, parent, NULL) {
        g_autofree char *place = place_of(element);
        GPtrArray *there = g_hash_table_lookup(places, place);

        if (there == NULL) {
            there = g_ptr_array_new();
            g_hash_table_insert(places, g_steal_pointer(&place), there);
        }
        g_ptr_array_add(there, element);
        index_places(places, element);
    }
}

/* The element of the present configuration whose secret the file means, or NULL. A wrong password is worse
 * than a refusal, so an id alone decides only after a rename. */
static const xmlNode *counterpart(const struct filling *filling, const xmlNode *element)
{
    g_autofree char *place = place_of(element);
    GPtrArray *there = g_hash_table_lookup(filling->by_place, place);
    xmlNode *same_id = g_hash_table_lookup(filling->by_id, text_or(xml_id(element), ""));

    if (there != NULL && there->len == 1) {
        return there->pdata[0];
    }
    /* Sets with rules can give one parameter several values. */
    if (there != NULL) {
        return g_ptr_array_find(there, same_id, NULL) ? same_id : NULL;
    }
    bool is_same_setting =
        xml_is(same_id, xml_name(element)) && same_text(xml_get(same_id, "name"), xml_get(element, "name"));
    const char *former_owner = is_same_setting ? xml_id(owner_of(same_id)) : NULL;

    return former_owner != NULL && !g_hash_table_contains(filling->file_ids, former_owner) ? same_id : NULL;
}

static void fill_attribute(struct filling *filling, xmlNode *element, const char *name)
{
    const char *value = xml_get(element, name);
    bool is_masked_in_part = strstr(value, SECRET_MASK) != NULL && secret_inside(value);

    if (!is_placeholder(value) && !is_masked_in_part) {
        return;
    }
    const char *present = xml_get(counterpart(filling, element), name);
    g_autofree char *masked = present != NULL ? secret_hide_inside(present) : NULL;

    if (present != NULL && (is_placeholder(value) || same_text(value, masked) || same_text(value, present))) {
        xml_set(element, name, present);
        return;
    }
    g_autofree char *owner = owner_name(element);

    g_string_append_printf(filling->missing, "%s%s of %s", filling->missing->len > 0 ? ", " : "",
                           xml_is(element, "nvpair") ? text_or(xml_get(element, "name"), name) : name, owner);
}

static void fill(struct filling *filling, xmlNode *parent)
{
    xml_foreach(element, parent, NULL) {
        for (const xmlAttr *a = element->properties; a != NULL; a = a->next) {
            if (!same_text((const char *)a->name, "id")) {
                fill_attribute(filling, element, (const char *)a->name);
            }
        }
        fill(filling, element);
    }
}

bool placeholders_fill(xmlNode *file, const xmlNode *present, char **error)
{
    g_autoptr(GHashTable) by_place =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)g_ptr_array_unref);
    g_autoptr(GHashTable) by_id = g_hash_table_new(g_str_hash, g_str_equal);
    g_autoptr(GHashTable) file_ids = g_hash_table_new(g_str_hash, g_str_equal);
    g_autoptr(GString) missing = g_string_new(NULL);

    index_places(by_place, present);
    index_ids(by_id, present);
    index_ids(file_ids, file);
    fill(&(struct filling){by_place, by_id, file_ids, missing}, file);
    if (missing->len > 0) {
        *error =
            g_strdup_printf("The file has a placeholder for a secret that the cluster does not have: %s. "
                            "Give the real value in its place for this one apply.",
                            missing->str);
    }
    return missing->len == 0;
}
