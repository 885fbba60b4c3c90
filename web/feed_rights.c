/* quorate-web-feed: what its user may do, so that the page offers no more. */
#include "config.h"
#include "web/feed.h"

#include <errno.h>

#include "cib/document/acl.h"
#include "cib/document/env.h"
#include "lib/common/xml/xml.h"

static const char *truth(bool value)
{
    return value ? "true" : "false";
}

void feed_print_rights(output_t *out, xmlNode *cib, int rc)
{
    const char *user = g_get_user_name();
    struct cib_env env;

    cib_env_init(&env, false);
    bool configure = cib != NULL && acl_might_write(&env, cib, user, NULL);
    xmlNode *resources = xml_first(xml_first(cib, "configuration"), "resources");
    bool status = configure && acl_might_write(&env, cib, user, xml_first(cib, "status"));
    bool cleanup = status || (configure && acl_might_write(&env, cib, user, resources));

    out_xml(out, "rights", "read", truth(rc != -EACCES), "configure", truth(configure), "cleanup",
            truth(cleanup), "status", truth(status), NULL);
}
