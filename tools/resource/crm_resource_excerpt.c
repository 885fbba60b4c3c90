/* The part of the CIB that decides the parameters of one primitive. Agents ask for their own in each monitor,
 * which should not cost more in a large cluster. The scheduler reads the excerpt as it reads a whole CIB. */
#include "config.h"

#include <errno.h>
#include <string.h>

#include "cib/document/acl.h"
#include "cib/schema/schema.h"
#include "tools/resource/crm_resource.h"

#define RESOURCES "/cib/configuration/resources"

static int add_part(cib_t *cib, const char *path, xmlNode *parent)
{
    XML_AUTO xmlNode *part = NULL;
    int rc = cib_query(cib, path, CIB_OPT_XPATH | CIB_OPT_SCOPE_LOCAL, &part);

    if (rc == 0) {
        xml_add_copy(parent, part);
    }
    return rc;
}

/* Those that the resource or its members use. */
static bool add_templates(cib_t *cib, const xmlNode *resource, xmlNode *resources)
{
    const char *id = xml_get(resource, "template");

    if (id != NULL && xml_find(resources, "template", "id", id) == NULL) {
        g_autofree char *path = g_strdup_printf(RESOURCES "/template[@id='%s']", id);

        return add_part(cib, path, resources) == 0;
    }
    xml_foreach(child, resource, NULL) {
        if (!add_templates(cib, child, resources)) {
            return false;
        }
    }
    return true;
}

/* The primitive, within its group or clone. */
static bool add_resource(cib_t *cib, const char *id, xmlNode *resources)
{
    g_autofree char *path =
        g_strdup_printf(RESOURCES "//primitive[@id='%s']/ancestor-or-self::*[parent::resources]", id);

    return add_part(cib, path, resources) == 0 && add_templates(cib, xml_first(resources, NULL), resources);
}

static bool add_defaults(cib_t *cib, xmlNode *configuration)
{
    int rc = add_part(cib, "/cib/configuration/rsc_defaults", configuration);

    return (rc == 0 || rc == -ENXIO) && add_part(cib, "/cib/configuration/crm_config", configuration) == 0;
}

/* A rule may ask for the node on which the resource runs, and a reference may lead anywhere. The
 * meta-attributes of an instance depend on the number of nodes. */
static bool depends_on_rest(const xmlNode *xml, bool for_meta)
{
    bool has_instances = xml_is(xml, "clone") || xml_is(xml, "master") || xml_is(xml, "bundle");

    if (xml_is(xml, "rule") || xml_get(xml, "id-ref") != NULL || (has_instances && for_meta)) {
        return true;
    }
    xml_foreach(child, xml, NULL) {
        if (depends_on_rest(child, for_meta)) {
            return true;
        }
    }
    return false;
}

xmlNode *res_excerpt(const struct res *r)
{
    xmlNode *root = NULL;

    /* For a user with ACLs, the CIB manager filters the whole CIB for each query. Agents run as root. */
    if (acl_binds(g_get_user_name())) {
        return NULL;
    }
    if (r->o.node != NULL || strchr(r->o.resource, '\'') != NULL ||
        cib_query(r->cib, NULL, CIB_OPT_NO_CHILDREN | CIB_OPT_SCOPE_LOCAL, &root) != 0) {
        return NULL;
    }
    xmlNode *configuration = xml_add(root, "configuration");

    /* Only a whole CIB can be upgraded. */
    if (!schema_is_outdated(root) &&
        add_resource(r->cib, r->o.resource, xml_add(configuration, "resources")) &&
        add_defaults(r->cib, configuration) && !depends_on_rest(configuration, r->o.meta)) {
        return root;
    }
    xml_free(root);
    return NULL;
}
