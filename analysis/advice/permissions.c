/* Permissions of the access control lists that do not do what they say. */
#include "analysis/advice/parts.h"

#include "cib/document/acl.h"

void advise_on_permissions(struct adviser *a)
{
    g_autoptr(GPtrArray) permissions = acl_permissions(a->cib);

    for (guint i = 0; i < permissions->len; i++) {
        const xmlNode *permission = permissions->pdata[i];

        if (acl_permission_is_invalid(a->cib, permission)) {
            const char *id = text_or(xml_id(permission), "without id");
            const char *role = text_or(xml_id(permission->parent), "without id");
            const char *effect = same_text(acl_permission_kind(permission), "deny")
                                     ? "While enable-acl is true, it denies everything to the role's users."
                                     : "It grants nothing.";
            g_autofree char *xpath = acl_permission_xpath(permission);

            advise(a, "invalid-permission", id, nullptr,
                   "The permission %s of the ACL role %s has the invalid XPath \"%s\". %s Correct the XPath.",
                   id, role, xpath, effect);
        }
    }
}
