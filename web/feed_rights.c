/* quorate-web-feed: what its user may do, so that the page offers no more. */
#include "config.h"
#include "web/feed.h"

#include <errno.h>

#include "cib/cib_client.h"
#include "cib/document/acl.h"
#include "cib/document/env.h"
#include "lib/common/score.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"

static const char *truth(bool value)
{
    return value ? "true" : "false";
}

/* Only a clear refusal counts. */
static bool is_denied(cib_t *cib, const char *op, const char *section, char *text)
{
    constexpr unsigned answer_s = 10;
    const uint32_t options =
        CIB_OPT_SCOPE_LOCAL | CIB_OPT_DRYRUN | CIB_OPT_CAN_CREATE | CIB_OPT_QUORUM_OVERRIDE;
    XML_AUTO xmlNode *input = xml_parse_strict(text, strlen(text), NULL);

    g_free(text);
    return cib_call(cib, op, NULL, section, input, options, answer_s, NULL) == -EACCES;
}

static char *standby_of(const xmlNode *node)
{
    const char *id = text_or(xml_id(node), "1");

    return g_markup_printf_escaped(
        "<node id='%s'><instance_attributes id='nodes-%s'><nvpair "
        "id='nodes-%s-standby' name='standby' value='1'/></instance_attributes></node>",
        id, id, id);
}

static char *pin_of(const xmlNode *resource)
{
    const char *id = text_or(xml_id(resource), "none");

    return g_markup_printf_escaped("<rsc_location id='cli-prefer-%s' rsc='%s' node='any' score='1'/>", id,
                                   id);
}

/* The permissions may be hidden too. So the CIB manager is asked about each kind of change that the page
 * offers, by requests that change nothing. */
static bool is_only_reader(const xmlNode *configuration)
{
    static const char maintenance[] = "<cluster_property_set id='cib-bootstrap-options'><nvpair "
                                      "id='cib-bootstrap-options-maintenance-mode' name='maintenance-mode' "
                                      "value='1'/></cluster_property_set>";
    cib_t *cib = cib_new();
    bool is_reader =
        cib_connect(cib, "quorate-web", CIB_CHANNEL_RW) == 0 &&
        is_denied(cib, CIB_OP_MAY_CLEAN_UP, NULL, g_strdup("<cleanup only-failed='true' node=''/>")) &&
        is_denied(cib, CIB_OP_MAY_ACCESS, NULL, g_strdup("<write><state/></write>")) &&
        is_denied(cib, CIB_OP_MODIFY, "crm_config", g_strdup(maintenance)) &&
        is_denied(cib, CIB_OP_MODIFY, "nodes",
                  standby_of(xml_first(xml_first(configuration, "nodes"), NULL))) &&
        is_denied(cib, CIB_OP_MODIFY, "constraints",
                  pin_of(xml_first(xml_first(configuration, "resources"), NULL)));

    cib_free(cib);
    return is_reader;
}

/* The answer is kept for a while, since the feed reads the cluster after each change of its status. */
static bool is_known_as_reader(const xmlNode *cib)
{
    constexpr int64_t kept_us = 60LL * G_USEC_PER_SEC;
    static int64_t asked, epoch;
    static bool is_reader;
    int64_t now = g_get_monotonic_time(), present = int_parse(xml_get(cib, "epoch"), 0);

    if (asked == 0 || now - asked > kept_us || present != epoch) {
        is_reader = is_only_reader(xml_first(cib, "configuration"));
        asked = now;
        epoch = present;
    }
    return is_reader;
}

void feed_print_rights(output_t *out, xmlNode *cib, int rc, bool is_partial)
{
    const char *user = g_get_user_name();
    struct cib_env env;

    cib_env_init(&env, false);
    bool configure =
        cib != NULL && acl_might_write(&env, cib, user, NULL) && !(is_partial && is_known_as_reader(cib));
    xmlNode *resources = xml_first(xml_first(cib, "configuration"), "resources");
    bool status = configure && acl_might_write(&env, cib, user, xml_first(cib, "status"));
    bool cleanup = status || (configure && acl_might_write(&env, cib, user, resources));

    out_xml(out, "rights", "read", truth(rc != -EACCES), "configure", truth(configure), "cleanup",
            truth(cleanup), "status", truth(status), NULL);
}
