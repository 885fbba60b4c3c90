/* Which resources are connections to remote, guest and bundle nodes. */
#ifndef PCMK_CONNECTION_H
#define PCMK_CONNECTION_H

#include "lib/common/text.h"
#include "lib/common/xml/xml.h"

static inline bool agent_is_connection(const char *class, const char *provider, const char *type)
{
    return same_word(type, "remote") && same_word(provider, "pacemaker") && same_word(class, "ocf");
}

/* A <primitive> of the configuration or of an action, or an <lrm_resource>. */
static inline bool xml_is_connection(const xmlNode *resource)
{
    return agent_is_connection(xml_get(resource, "class"), xml_get(resource, "provider"),
                               xml_get(resource, "type"));
}

#endif
