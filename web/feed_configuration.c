/* The configuration as the page may show it: without secrets. */
#include "config.h"
#include "web/feed.h"

#include <glib.h>
#include <string.h>

#include "pacemaker/common/config/secrets.h"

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

xmlNode *feed_configuration(const xmlNode *cib)
{
    static const char *const sections[] = {"crm_config",   "nodes",       "resources",       "constraints",
                                           "rsc_defaults", "op_defaults", "fencing-topology"};
    xmlNode *shown = xml_new("configuration");
    g_autoptr(GHashTable) declared = secret_declared_new();

    secret_declared_add(declared, xml_first(cib, "status"));
    for (size_t i = 0; i < G_N_ELEMENTS(sections); i++) {
        const xmlNode *section = xml_first(xml_first(cib, "configuration"), sections[i]);

        if (section != NULL) {
            add_masked(shown, section, declared);
        }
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
    g_autoptr(GHashTable) declared = secret_declared_new();

    xmlFree(clear);
    if (resource == NULL) {
        return false;
    }
    secret_declared_add(declared, xml_first(cib, "status"));
    add_masked(holder, resource, declared);
    g_autofree char *masked = xml_text_pretty(xml_first(holder, NULL));

    xmlNodeSetContent(block, NULL);
    xmlAddChild(block, xmlNewCDataBlock(block->doc, BAD_CAST masked, (int)strlen(masked)));
    return true;
}
