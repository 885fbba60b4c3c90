/* The configuration as the page may show it: without secrets. */
#include "config.h"
#include "web/feed.h"

#include <glib.h>
#include <string.h>

#include "lib/common/config/secrets.h"
#include "lib/services/agents.h"

#define MASK "********"

/* Comments are left out: they may hold anything. */
static void add_masked(xmlNode *parent, const xmlNode *element, GHashTable *declared)
{
    xmlNode *copy = xml_add(parent, xml_name(element));

    for (const xmlAttr *attribute = element->properties; attribute != NULL; attribute = attribute->next) {
        xml_set(copy, (const char *)attribute->name,
                secret_attribute(element, (const char *)attribute->name, declared)
                    ? MASK
                    : xml_attr_value(attribute));
    }
    xml_foreach(child, element, NULL) {
        add_masked(copy, child, declared);
    }
}

static GHashTable *declared_in(const xmlNode *cib)
{
    GHashTable *declared = secret_declared_new();

    declare_private_parameters(declared, xml_first(cib, "configuration"), xml_first(cib, "status"));
    secret_declared_by_references(declared, xml_first(cib, "configuration"));
    return declared;
}

xmlNode *feed_configuration(const xmlNode *cib)
{
    static const char *const settings[] = {"validate-with", "remote-tls-port", "remote-clear-port",
                                           "no-quorum-panic"};
    xmlNode *shown = xml_new("configuration"), *root = xml_add(shown, "cib");
    g_autoptr(GHashTable) declared = declared_in(cib);

    for (size_t i = 0; i < G_N_ELEMENTS(settings); i++) {
        xml_set(root, settings[i], xml_get(cib, settings[i]));
    }
    xml_foreach(section, xml_first(cib, "configuration"), NULL) {
        add_masked(shown, section, declared);
    }
    return shown;
}

bool feed_mask_resource(xmlNode *result, const xmlNode *cib)
{
    xmlNode *block = xml_first(xml_first(result, "resource_config"), "xml");

    if (block == NULL) {
        return result != NULL;
    }
    xmlChar *clear = xmlNodeGetContent(block);
    XML_AUTO xmlNode *resource = xml_parse_input((const char *)clear, NULL), *holder = xml_new("holder");
    g_autoptr(GHashTable) declared = declared_in(cib);

    xmlFree(clear);
    if (resource == NULL) {
        return false;
    }
    add_masked(holder, resource, declared);
    g_autofree char *masked = xml_text_pretty(xml_first(holder, NULL));

    xmlNodeSetContent(block, NULL);
    xmlAddChild(block, xmlNewCDataBlock(block->doc, BAD_CAST masked, (int)strlen(masked)));
    return true;
}

void feed_mask_node_attributes(xmlNode *result)
{
    xml_foreach(node, xml_first(result, "node_attributes"), "node") {
        xml_foreach(attribute, node, "attribute") {
            const char *value = xml_get(attribute, "value");

            if (secret_node_attribute_shown(xml_get(attribute, "name"), value) != value) {
                xml_set(attribute, "value", MASK);
            }
        }
    }
}
