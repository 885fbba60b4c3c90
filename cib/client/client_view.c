/* Finds out whether a user sees the whole CIB (cib_view.h). */
#include "config.h"
#include "cib/cib_view.h"

#include "cib/document/version.h"
#include "lib/common/command/tool.h"
#include "lib/common/config/acl_user.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"

/* In a busy cluster the status can change between two calls. */
constexpr int ATTEMPTS_MAX = 50;

/* Only a user whom no permission binds can act as another one. */
const char *cib_acting_user(void)
{
    return acl_binds(g_get_user_name()) ? g_get_user_name()
                                        : text_or(g_getenv("CIB_user"), g_get_user_name());
}

static bool may_be_bound(void)
{
    return tool_is_elsewhere() || acl_binds(cib_acting_user());
}

/* The answer to a ping has the digest of the whole CIB. False: the CIB has changed since the query. */
static bool compare_digest(cib_t *cib, const xmlNode *xml, bool *is_partial)
{
    XML_AUTO xmlNode *answer = nullptr;
    int rc = cib_call(cib, CIB_OP_PING, nullptr, nullptr, nullptr, CIB_OPT_SCOPE_LOCAL, 0, &answer);
    const xmlNode *root = xml_find_below(answer, "cib", 1);
    const char *digest = xml_get(answer, "digest");

    *is_partial =
        rc != 0 || digest == nullptr || !cib_has_digest(xml, xml_get(answer, "crm_feature_set"), digest);
    if (!*is_partial || root == nullptr || xml_get(xml, "epoch") == nullptr) {
        return true;
    }
    struct cib_version pinged = cib_version_of(root, 0), read = cib_version_of(xml, 0);

    return cib_version_compare(&pinged, &read) == 0;
}

int cib_query_view(cib_t *cib, xmlNode **xml, bool *is_partial)
{
    *is_partial = false;
    for (int attempt = 1;; attempt++) {
        int rc = cib_query(cib, nullptr, CIB_OPT_SCOPE_LOCAL, xml);

        if (rc != 0 || !cib_is_daemon(cib) || !may_be_bound() || compare_digest(cib, *xml, is_partial) ||
            attempt == ATTEMPTS_MAX) {
            return rc;
        }
        g_clear_pointer(xml, xml_free);
    }
}

bool cib_view_is_partial(const char *program)
{
    if (tool_copy_variable() != nullptr || !may_be_bound()) {
        return false;
    }
    cib_t *cib = cib_new();
    XML_AUTO xmlNode *xml = nullptr;
    bool is_partial = false;
    bool is_read =
        cib_connect(cib, program, CIB_CHANNEL_RW) == 0 && cib_query_view(cib, &xml, &is_partial) == 0;

    cib_free(cib);
    return is_read && is_partial;
}
