/* The configuration as the page may show it: without secrets. */
#include "config.h"
#include "web/feed.h"

#include <glib.h>
#include <string.h>

#include "pacemaker/common/xml/xml.h"

#define MASK "********"
#define SECRET_WORDS "pass|pwd|secret|token|credential|community|key(?![a-z])|auth(?![a-z])"

struct secrets {
    GRegex *name;        /* of a parameter whose value is a secret */
    GRegex *value;       /* that has a secret inside: a URL with a password, or an option that gives one */
    GHashTable *private; /* names of the parameters that agents declare as private */
};

/* The controller records them with each operation. */
static void find_private(const xmlNode *element, GHashTable *names)
{
    const char *list = xml_get(element, "op-secure-params");

    if (list != NULL) {
        g_auto(GStrv) words = g_strsplit(list, " ", -1);

        for (size_t i = 0; words[i] != NULL; i++) {
            g_hash_table_add(names, g_strdup(words[i]));
        }
    }
    xml_foreach(child, element, NULL) {
        find_private(child, names);
    }
}

static bool is_secret(const struct secrets *secrets, const xmlNode *element, const xmlAttr *attribute)
{
    const char *name = xml_get(element, "name");
    bool of_parameter = name != NULL && strcmp((const char *)attribute->name, "value") == 0;

    if (of_parameter &&
        (g_hash_table_contains(secrets->private, name) || g_regex_match(secrets->name, name, 0, NULL))) {
        return true;
    }
    return g_regex_match(secrets->value, xml_attr_value(attribute), 0, NULL);
}

/* Comments are left out: they may hold anything. */
static void add_masked(xmlNode *parent, const xmlNode *element, const struct secrets *secrets)
{
    xmlNode *copy = xml_add(parent, xml_name(element));

    for (const xmlAttr *attribute = element->properties; attribute != NULL; attribute = attribute->next) {
        xml_set(copy, (const char *)attribute->name,
                is_secret(secrets, element, attribute) ? MASK : xml_attr_value(attribute));
    }
    xml_foreach(child, element, NULL) {
        add_masked(copy, child, secrets);
    }
}

xmlNode *feed_configuration(const xmlNode *cib)
{
    static const char *const sections[] = {"crm_config",   "nodes",       "resources",       "constraints",
                                           "rsc_defaults", "op_defaults", "fencing-topology"};
    xmlNode *shown = xml_new("configuration");
    struct secrets secrets = {
        .name = g_regex_new(SECRET_WORDS, G_REGEX_CASELESS, 0, NULL),
        .value = g_regex_new("://[^/@\\s]*:[^@\\s]*@|(" SECRET_WORDS ")\\w{0,32}\\s*[=:]|"
                             "(^|\\s)--?[\\w-]{0,32}(" SECRET_WORDS ")",
                             G_REGEX_CASELESS, 0, NULL),
        .private = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL),
    };

    find_private(cib, secrets.private);
    for (size_t i = 0; i < G_N_ELEMENTS(sections); i++) {
        const xmlNode *section = xml_first(xml_first(cib, "configuration"), sections[i]);

        if (section != NULL) {
            add_masked(shown, section, &secrets);
        }
    }
    g_regex_unref(secrets.name);
    g_regex_unref(secrets.value);
    g_hash_table_unref(secrets.private);
    return shown;
}
