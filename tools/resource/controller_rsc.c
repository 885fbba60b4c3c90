/* Requests to the controller about one resource's history. */
#include "config.h"
#include "tools/resource/controller_rsc.h"

#include <glib.h>
#include <string.h>
#include <unistd.h>

#include "lib/common/xml/message.h"
#include "lib/common/xml/xml.h"
#include "lib/common/transition_key.h"

struct controller_rsc controller_rsc_of(const pe_rsc *rsc)
{
    const char *id = rsc->hname != NULL ? rsc->hname : rsc->unique ? rsc->id : xml_id(rsc->xml);

    return (struct controller_rsc){.id = id,
                                   .long_id = strcmp(id, rsc->id) != 0 ? rsc->id : NULL,
                                   .standard = rsc->class,
                                   .provider = rsc->provider,
                                   .type = rsc->type};
}

bool remote_is_connected(const pe_node *remote)
{
    return remote->conn != NULL && remote->conn->running.n > 0;
}

const char *router_of(const pe_node *n)
{
    if (n->type == PE_REMOTE && remote_is_connected(n)) {
        return n->conn->running.v[0]->name;
    }
    return n->name;
}

static int send_with(controller_client_t *client, const char *task, const char *router, const xmlNode *data)
{
    xmlNode *request XML_AUTO = controller_new_request(client, task, SYS_CRMD, router);

    message_add_child(request, "crm_xml", data);
    return controller_tell(client, request);
}

/* router NULL: the request is about the CIB alone. */
static int resource_request(controller_client_t *client, const char *task, const char *node,
                            const char *router, const struct controller_rsc *rsc)
{
    xmlNode *data XML_AUTO = xml_new("rsc_op");
    g_autofree char *key = transition_key_text(0, (int)getpid(), 0, "xxxxxxxx-xrsc-opxx-xcrm-resourcexxxx");
    xmlNode *primitive, *attributes;

    xml_set(data, "transition-key", key);
    xml_set(data, "on_node", node);
    if (router == NULL) {
        xml_set(data, "mode", "cib");
    } else if (g_ascii_strcasecmp(router, node) != 0) {
        xml_set(data, "router_node", router);
    }
    primitive = xml_add(data, "primitive");
    xml_set(primitive, "id", rsc->id);
    xml_set(primitive, "long-id", rsc->long_id);
    xml_set(primitive, "class", rsc->standard);
    xml_set(primitive, "provider", rsc->provider);
    xml_set(primitive, "type", rsc->type);
    attributes = xml_add(data, "attributes");
    xml_set(attributes, "crm_feature_set", CRM_FEATURE_SET);
    xml_set(attributes, "CRM_meta_timeout", "60000");
    return send_with(client, task, router, data);
}

int controller_forget(controller_client_t *client, const char *node, const char *router,
                      const struct controller_rsc *rsc)
{
    return resource_request(client, "lrm_delete", node, router, rsc);
}

int controller_forget_offline(controller_client_t *client, const char *node, const struct controller_rsc *rsc)
{
    return resource_request(client, "lrm_delete", node, NULL, rsc);
}

int controller_fail(controller_client_t *client, const char *node, const char *router,
                    const struct controller_rsc *rsc)
{
    return resource_request(client, "lrm_fail", node, router, rsc);
}

int controller_reprobe(controller_client_t *client, const char *node, const char *router)
{
    xmlNode *data XML_AUTO = xml_new("data_for_probe_again");

    xml_set(data, "on_node", node);
    if (router != NULL && node != NULL && g_ascii_strcasecmp(router, node) != 0) {
        xml_set(data, "router_node", router);
    }
    return send_with(client, "probe_again", router, data);
}
